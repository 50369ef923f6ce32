"""Blade-element momentum theory: closed forms, and OpenFAST's thrust of the NREL 5 MW turbine."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio.formats.deck.deck import read_deck
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio_model.turbine.aero.blade_element import (
    BladeElementRotor,
    BladeSections,
    WakeModel,
    blade_performance,
    rotor_loads,
)
from fowtio_model.turbine.aero.performance import operating_turbine, rotor_derivatives
from validation.scripts.rotor_table import write_rotor_table

ANGLE = np.radians(np.arange(-720, 721) / 4)


@pytest.fixture(scope="module")
def rotor(oc4_folder):
    deck = read_deck(oc4_folder / "input" / "operating.fst")
    return deck.read_aerodynamics().blade_elements(deck.elastodyn.structure.rotor)


def test_thrust_is_that_of_openfast(rotor):
    """Rigid blades in steady wind: the table of linearisations in
    validation/oc4_deepcwind/README.md.
    """
    wind = np.array([8.0, 11.0, 11.4, 14.0, 18.0, 24.0])
    speed = np.array([9.156, 11.89, 12.1, 12.1, 12.1, 12.1]) * np.pi / 30
    pitch = np.radians([0.0, 0.0, 0.0, 8.70, 14.92, 22.35])
    expected = np.array([382.6, 696.9, 738.9, 443.8, 333.0, 248.8]) * 1e3
    # aerofoil tables thinned to 0.004 of the lift; wind along the disk at two azimuths
    np.testing.assert_allclose(rotor_loads(rotor, wind, speed, pitch).thrust, expected, rtol=6e-3)


def test_lateral_wind_acts_as_in_openfast(rotor, oc4_folder):
    """Side force [N] and tilt moment [N m] at the yaw bearing per m/s of lateral wind. OpenFAST
    5.0, rigid turbine in steady wind with and without 5 deg of lateral flow, with the polars of
    this deck.
    """
    structure = read_deck(oc4_folder / "input" / "operating.fst").elastodyn.structure
    performance = blade_performance(rotor, rotor_speed=1.0)
    for wind, rpm, pitch, force, moment in (
        (8.0, 9.2, 0.0, 700.0, 101e3),
        (12.0, 12.1, 3.9, 1270.0, 65e3),
        (18.0, 12.1, 14.92, 4460.0, -293e3),
    ):
        point = rotor_derivatives(performance, wind, rpm * np.pi / 30, np.radians(pitch))
        found = operating_turbine(structure, (), point).lateral_force
        # a tenth of the largest values: the model spreads drag evenly over the blade and has no
        # skewed wake
        assert found[1] == pytest.approx(force, abs=500.0)
        assert found[4] == pytest.approx(moment, abs=30e3)


def test_largest_power_is_the_published_one(rotor, tmp_path):
    """NREL/TP-500-38060, section 7.2: 0.482 at a tip speed ratio of 7.55 and no pitch."""
    found = blade_performance(rotor, rotor_speed=1.0)
    ratio, pitch = np.unravel_index(np.argmax(found.power), found.power.shape)
    assert found.power.max() == pytest.approx(0.482, rel=0.01)  # another version of AeroDyn
    assert found.tip_speed_ratio[ratio] == pytest.approx(7.55, abs=0.25)  # the grid's step
    assert abs(np.degrees(found.pitch[pitch])) <= 1.25  # the grid's step
    write_rotor_table(tmp_path / "rotor.txt", found, "NREL 5 MW")
    table = read_rotor_table(tmp_path / "rotor.txt")
    np.testing.assert_allclose(table.thrust[0], found.thrust, atol=1e-6)  # digits of the file
    # ROSCO reads by position: numbers from line 13, four lines between two tables
    lines = (tmp_path / "rotor.txt").read_text().splitlines()
    first = [12 + k * (len(found.tip_speed_ratio) + 4) for k in range(3)]
    assert all(not lines[k - 1] and "oefficient" in lines[k - 2] and lines[k] for k in first)


def test_ideal_rotor_reaches_the_limit_of_betz():
    """Blades of the optimal shape at a high speed, without drag and losses: axial induction of
    1/3.
    """
    radius, ratio = np.linspace(5.0, 60.0, 40), 12.0
    local = ratio * radius / radius[-1]
    # optimum without wake rotation: tan(inflow) = 2/3 over the local speed ratio, lift of 1
    inflow = np.arctan(2 / 3 / local)
    chord = 8 / 9 * 2 * np.pi * radius / 3 / (local * np.hypot(local, 2 / 3))
    lift = np.tile(2 * np.pi * ANGLE, (40, 1))
    blade = BladeSections(
        radius=radius,
        chord=chord,
        twist=inflow - 1 / (2 * np.pi),
        angle=ANGLE,
        lift=lift,
        drag=0 * lift,
    )
    wake = WakeModel(tip_loss=False, hub_loss=False, rotation=False)
    loads = rotor_loads(BladeElementRotor(blade=blade, wake=wake), 10.0, ratio / 6, 0.0)
    area = np.pi * (radius[-1] ** 2 - radius[0] ** 2)
    power = float(loads.torque) * ratio / 6 / (1.225 / 2 * area * 1000)
    assert power == pytest.approx(16 / 27, rel=2e-3)  # trapezoidal rule over 40 sections
    assert float(loads.thrust) / (1.225 / 2 * area * 100) == pytest.approx(8 / 9, rel=2e-3)


def test_losses_and_ends(rotor):
    """Without losses the thrust is larger; loads of the ends matter where the blade is pitched."""
    plain = replace(rotor, wake=replace(rotor.wake, tip_loss=False, hub_loss=False))
    free = replace(rotor, wake=replace(rotor.wake, free_ends=True))
    thrust = [float(rotor_loads(r, 18.0, 1.267, 0.26).thrust) for r in (rotor, plain, free)]
    assert thrust[1] > thrust[2] > thrust[0]
