"""Unsteady aerofoils against closed forms and OpenFAST 5.0.0's unsteady aero driver.

`validation/scripts/unsteady_aerofoils.py` writes the driver's results.
"""

from dataclasses import replace
from functools import cache
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from scipy.special import hankel2

from fowtio.formats.deck.aerofoils import aerofoil_constants, polar_table
from fowtio_model.turbine.aero.blade_element import BladeSections
from fowtio_model.turbine.aero.unsteady import MODELS, UnsteadyAerofoils, unsteady_slopes
from fowtio_model.turbine.aero.unsteady_in_time import unsteady_coefficients
from tests.support import ROOT

VALIDATION = ROOT / "validation"
DRIVER = pd.read_csv(Path(__file__).with_name("unsteady_aerofoils.csv"))
CHORD, SPEED, AMPLITUDE = 3.0, 60.0, np.radians(2.0)  # of the driver's runs
ANGLE, COLUMNS = np.radians(np.arange(-720, 721) / 4), (0, 1, 2)


@cache
def sections(aerofoil: str, model: int, n: int) -> tuple[BladeSections, UnsteadyAerofoils]:
    case, name = aerofoil.split("/")
    path = VALIDATION / case / "input" / f"Airfoil_{name}.dat"
    angle, *polar = polar_table(path, COLUMNS)
    lift, drag = (np.tile(np.interp(ANGLE, angle, c), (n, 1)) for c in polar)
    ones = np.ones(n)
    blade = BladeSections(
        radius=ones, chord=CHORD * ones, twist=ones, angle=ANGLE, lift=lift, drag=drag
    )
    constants = {k: np.array([v] * n) for k, v in aerofoil_constants(path, model, COLUMNS).items()}
    return blade, UnsteadyAerofoils(model=model, active=ones, **constants)


def response(blade, unsteady, degrees, reduced, **options):
    omega, speed = 2 * SPEED / CHORD * np.asarray(reduced), np.full(len(degrees), SPEED)
    return unsteady_slopes(blade, unsteady, np.radians(degrees), speed, omega, **options)


@pytest.mark.parametrize(("aerofoil", "model"), list(DRIVER.groupby(["aerofoil", "model"]).groups))
def test_first_harmonics_of_the_driver(aerofoil, model):
    """Errors are fractions of the lift slope 2π. The driver's lowest frequency is its static."""
    rows = DRIVER[(DRIVER.aerofoil == aerofoil) & (DRIVER.model == model)]
    means, reduced = rows["mean"].unique(), rows.reduced.unique()
    driver = np.ascontiguousarray(rows.iloc[:, 4:]).view(complex).reshape(len(means), -1, 2)
    driver = (driver - driver[:, :1].real).swapaxes(0, 1)
    found = response(*sections(aerofoil, model, len(means)), means, reduced, amplitude=AMPLITUDE)
    lift, drag = np.moveaxis(np.abs(found - driver), -1, 0) / (2 * np.pi)

    attached = means <= 4
    assert drag[:, attached].max() < 0.015  # half the aim for the lift, as it sets edgewise damping
    assert lift[:, means == 4].max() < 0.02  # design angle; the driver's time step gives 0.009
    # Near zero lift the separation point is a ratio of small numbers. AeroDyn's value then depends
    # on the rows of the polar (models 4 to 6) or on its switched time constant (2 and 3).
    assert lift[:, attached].max() < 0.12
    if model in (2, 3):
        assert lift[np.ix_(reduced <= 0.1, means <= 8)].max() < 0.03  # the aim
    # Near stall the switched time constants and the omitted vortex lift are not linear.
    stalled = (means == 12) & aerofoil.endswith("DU25")  # 2 deg above the maximum lift
    assert lift[:, ~stalled].max() < 0.15
    assert lift.max() < 0.3
    assert drag.max() < 0.1


def flat_plate():
    """With the constants of R. T. Jones, which are within 0.015 of Theodorsen's function."""
    blade, unsteady = sections("iea15mw/21", 4, 1)
    blade = replace(blade, lift=2 * np.pi * ANGLE[None], drag=0 * blade.drag)
    unsteady = replace(unsteady, slope=[2 * np.pi], zero_lift_angle=[0], zero_lift_drag=[0])
    return blade, replace(unsteady, wake_gains=[[0.165, 0.335]], wake_rates=[[0.0455, 0.3]])


def test_a_flat_plate_follows_theodorsen():
    blade, unsteady = flat_plate()
    k = np.geomspace(0.01, 1, 9)
    theodorsen = hankel2(1, k) / (hankel2(1, k) + 1j * hankel2(0, k))
    lift = response(blade, unsteady, [3.0], k)[:, 0, 0]
    assert np.abs(1 + lift / (2 * np.pi) - theodorsen).max() < 0.016


@pytest.mark.parametrize("model", MODELS)
def test_the_response_is_real_bounded_and_zero_when_steady(model):
    """DU40 has lift of the wrong sign near the fitted zero-lift angle."""
    degrees = np.r_[-180, -90, np.arange(-8, 2, 0.7), 20, 44, 46, 180]
    blade, unsteady = sections("oc4_deepcwind/DU40", model, len(degrees))
    zero, forward, backward, fast = response(blade, unsteady, degrees, [0, 0.1, -0.1, 1e6])
    assert not zero.any()
    assert not forward[np.abs(degrees) > 45].any()
    np.testing.assert_allclose(backward, forward.conj(), atol=1e-12)  # rounding
    assert np.abs([forward, fast]).max() < 4 * np.pi  # the order of the static slope
    inactive = replace(unsteady, active=np.zeros(len(degrees)))
    assert not response(blade, inactive, degrees, [0.1]).any()


def harmonics_in_time(blade, unsteady, degrees, reduced, amplitude):
    """Return the first harmonics (n, 2) of Cl and Cd per radian, in the last of ten cycles."""
    phase = 2 * np.pi * np.arange(1000) / 100
    attack = np.radians(degrees) + amplitude * np.cos(phase)[:, None]
    step = phase[1] * CHORD / (2 * SPEED * reduced)
    series = unsteady_coefficients(blade, unsteady, attack, np.full_like(attack, SPEED), step)
    return 2 * np.fft.rfft(series[:, -100:], axis=1, norm="forward")[:, 1].T / amplitude


@pytest.mark.parametrize(("aerofoil", "model"), list(DRIVER.groupby(["aerofoil", "model"]).groups))
def test_time_series_against_the_driver(aerofoil, model):
    """The limits are those of the linearisation, but here the static slopes count too."""
    cases = DRIVER[(DRIVER.aerofoil == aerofoil) & (DRIVER.model == model)]
    for reduced, rows in cases[cases["mean"] <= 8].groupby("reduced"):  # without a vortex
        means = rows["mean"].to_numpy()
        driver = np.ascontiguousarray(rows.iloc[:, 4:]).view(complex)
        ours = harmonics_in_time(*sections(aerofoil, model, len(means)), means, reduced, AMPLITUDE)
        lift, drag = np.abs(ours - driver).T / (2 * np.pi)
        assert lift[means == 4] < 0.02
        assert lift.max() < 0.12
        assert drag[means <= 4].max() < 0.015


def test_the_lift_after_a_step_follows_wagner():
    """Garrick's approximation (s + 2) / (s + 4) is within 0.025 of that of R. T. Jones."""
    blade, unsteady = flat_plate()
    semichords = np.arange(0.0, 40.0, 0.05)
    attack = 0.02 * (semichords[:, None] > 0)
    step = semichords[1] * CHORD / (2 * SPEED)
    lift = unsteady_coefficients(blade, unsteady, attack, np.full_like(attack, SPEED), step)[0]
    wagner = (semichords + 2) / (semichords + 4)
    assert lift[1:, 0] / (2 * np.pi * 0.02) == pytest.approx(wagner[1:], abs=0.025)


@pytest.mark.parametrize("model", MODELS)
def test_time_series_have_the_polar_beyond_the_cut_out(model):
    blade, unsteady = sections("oc4_deepcwind/DU40", model, 1)
    attack = ANGLE[:, None]
    series = unsteady_coefficients(blade, unsteady, attack, np.full_like(attack, SPEED), 0.1)
    beyond = np.abs(ANGLE) > unsteady.cutout
    assert series[0, beyond, 0] == pytest.approx(blade.lift[0, beyond], abs=1e-9)
    assert np.isfinite(series).all()
