"""Strip theory, from the input files to the loads, against hydrodyn_driver of OpenFAST 5.0.0."""

import json
from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest

import fowtio
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.formats.deck.qtf import stretches_waves
from fowtio.resources import case_folder
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.excitation import input_spectra
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.settings import Settings
from fowtio_model.dynamics.solve import solve
from fowtio_model.environment.current import Current, current_velocity
from fowtio_model.frequencies import integration_weights
from fowtio_model.hydro.coefficients import excitation_at
from fowtio_model.hydro.drag.elements import steady_drag
from fowtio_model.hydro.qtf import QTF
from fowtio_model.hydro.strip.drag import drag_members, surface_drag
from fowtio_model.system.response import drag_forces
from fowtio_model.turbine.structure.contributions import (
    hydrostatic_contribution,
    platform_contribution,
)
from tests.support import driver_cases as cases
from tests.support.hydro_cases import with_wave_drift

STORED = json.loads(cases.REFERENCE.read_text())
ARM = np.repeat([1.0, 10.0], 3)  # m, which makes moments comparable with forces
NO_DRIFT = QTF(
    omega=np.array([0.1, 3.0]),
    step=0.01,
    heading=np.array([-np.pi, np.pi]),
    mean=np.zeros((2, 2, 6)),
    transfer=None,
    band=(0.0, np.inf),
    source="",
)


def error(found, expected, scale=1.0):
    return np.abs((found - expected) / scale).max() / np.abs(np.divide(expected, scale)).max()


def current_at(deck, z):
    return current_velocity(replace(deck.sea.current or Current(), depth=deck.depth), z)


def platform(deck):
    return platform_contribution(deck.elastodyn.structure.platform, deck.gravity, "")


@pytest.fixture(scope="module")
def bare():
    return platform(read_deck(case_folder("oc3_spar") / "input" / "oc3.fst"))


@pytest.mark.parametrize("name", cases.MEMBERS)
def test_loads_on_members(tmp_path, bare, name):
    deck, stored = read_deck(cases.write_deck(tmp_path, cases.MEMBERS[name])), STORED[name]
    hydro, body = deck_hydro(deck), platform(deck)
    water, drag = hydrostatic_contribution(hydro, ""), drag_members(deck.hydrodyn.members, 1025.0)
    flow, square = current_at(deck, drag.position[:, 2]), np.outer(ARM, ARM)
    waves = excitation_at(hydro, cases.OMEGA, np.radians(cases.HEADING))
    found = {
        "static": (water.force + body.force - bare.force, ARM),
        "stiffness": (water.stiffness + body.stiffness - bare.stiffness, square),
        "mass": (hydro.added_mass[0] + body.mass - bare.mass, square),
        "drag": (np.array([steady_drag(drag, flow - v) for v in cases.VELOCITIES]), ARM),
        "waves": (waves.view(float), ARM.repeat(2)),
    }
    if name in ("grown_cone", "flooded_cone"):  # HydroDyn's moment of inertia of a cone is wrong
        found["mass"], stored = (found["mass"][0][:3], ARM), stored | {"mass": stored["mass"][:3]}
    errors = {key: error(value, stored[key], scale) for key, (value, scale) in found.items()}
    # HydroDyn lumps the loads at nodes 0.25 m apart, on 18 m of draft, and interpolates the waves.
    assert max(errors.values()) < 0.01, errors


@pytest.mark.parametrize("with_qtf", [pytest.param(False, marks=pytest.mark.extended), True])
@pytest.mark.parametrize("name", cases.DRAG)
def test_drag_in_irregular_waves(tmp_path, name, with_qtf):
    """The member is held by stiff springs, whose deflection measures the force."""
    deck = read_deck(cases.write_deck(tmp_path, cases.DRAG_ONLY | cases.DRAG[name], **cases.STORM))
    drag, surface = drag_members(deck.hydrodyn.members, 1025.0), None
    if stretches_waves(deck):
        surface = surface_drag(deck.hydrodyn.members, deck.density, deck.gravity, deck.depth)
    flow, stiffness = current_at(deck, drag.position[:, 2]), 1e11
    system = SimpleNamespace(
        drag=drag,
        hull=None,
        hydro=deck,
        doppler=(),
        quadratic_motion=np.eye(6),
        current=flow if flow.any() else None,
        quadratic_damping=np.zeros((6, 6)),
        surface_drag=surface and replace(surface, current=current_at(deck, 0.0)),
    )
    springs = ConstantMatrices("springs", PLATFORM_DOFS, stiffness=stiffness * np.eye(6))
    omega = np.arange(0.005, 3.0, 0.01)
    forces = [springs, *drag_forces(system, "third_order")]
    waves = input_spectra(omega, deck.sea.sea)
    if with_qtf:
        waves = with_wave_drift(waves, NO_DRIFT, deck.sea.sea)
    response = solve(forces, waves, Settings())
    slow = np.einsum("nii->i", response.incoherent[omega < cases.SLOW]).real * 0.01
    found = {
        "mean": steady_drag(drag, flow) + stiffness * response.offset,
        "std": stiffness * np.sqrt(np.diag(response.covariance)),
        "slow_std": stiffness * np.sqrt(slow),
    }
    # One record has about 100 (filters) or 2,000 waves. That fixes a mean, which follows from the
    # variance, to 2 % of σ. σ and its slow part depend on the highest waves and groups.
    limits = {"mean": 0.02, "std": 0.1, "slow_std": 0.1}
    if (
        surface
    ):  # The velocity at still water is also used in troughs, and sum frequencies are omitted.
        limits = limits | {"mean": 0.03} if with_qtf else {"mean": 0.03}
    for key, limit in limits.items():
        stored = STORED[name]
        assert found[key][:3] == pytest.approx(stored[key], abs=limit * max(stored["std"])), key


@pytest.mark.extended
@pytest.mark.parametrize("name", cases.SEAS)
def test_sea_of_a_deck(tmp_path, name):
    model = fowtio.build(cases.write_sea(tmp_path, cases.SEAS[name]))
    results = fowtio.analyse(model, settings=model.settings.linear)
    waves, hydro = results[0].response.excitation, results[0].point.system.hydro
    variance = waves.wave_spectrum * integration_weights(waves.omega)
    force = np.tensordot(variance, np.abs(excitation_at(hydro, waves.omega, waves.heading)) ** 2)
    # SeaState has 600 s of discrete frequencies, and assigns its 25 directions to them at random.
    assert np.sqrt(variance.sum()) == pytest.approx(STORED[name]["elevation"], rel=0.01)
    assert np.sqrt(force[:5]) == pytest.approx(STORED[name]["force"], rel=0.03)
    assert "unread_input" not in {alert.code for alert in results.alerts}
