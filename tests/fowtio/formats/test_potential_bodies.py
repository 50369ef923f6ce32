"""Potential-flow bodies and additional loads of HydroDyn, against stored runs of its driver."""

import json
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.formats.deck.qtf import deck_drift, deck_sum_forces
from fowtio.resources import case_folder
from fowtio_model.hydro.bodies import HydroBody, body_motions
from fowtio_model.hydro.coefficients import excitation_at, radiation_at
from fowtio_model.hydro.drag.linearisation import QuadraticDamping
from fowtio_model.turbine.structure.contributions import hydrostatic_contribution
from tests.support import openfast_samples as samples
from tests.support.potential_cases import (
    CASES,
    DURATION,
    HEADING,
    REFERENCE,
    VELOCITIES,
    WAVES,
    as_real,
    write_deck,
)


def loads_of(deck) -> dict:
    module, hydro = deck.hydrodyn, deck_hydro(deck)
    omega, heading = 2 * np.pi * WAVES / DURATION, np.radians(HEADING)
    buoyancy = hydrostatic_contribution(hydro, "")
    (mass,), (radiation,) = radiation_at(hydro, omega[:1])
    quadratic = QuadraticDamping(module.quadratic_damping, module.quadratic_motion)
    out = {
        "static": buoyancy.force + module.preload,
        "stiffness": buoyancy.stiffness + module.stiffness,
        "mass": mass,
        "damping": (quadratic.force(VELOCITIES.T) - (module.damping + radiation) @ VELOCITIES.T).T,
        "excitation": excitation_at(hydro, omega, heading),
    }
    if drift := deck_drift(deck):
        out["mean"] = drift.at_heading(drift.mean, heading)[1:3].sum(axis=0)
    for name, qtf in (("difference", drift), ("sum", deck_sum_forces(deck))):
        if qtf and qtf.transfer is not None:
            out[name] = 2 * qtf.at_heading(qtf.transfer, heading)[2, 1]
    return out


@pytest.mark.parametrize("name", CASES)
@pytest.mark.extended
def test_loads_equal_those_of_hydrodyn(tmp_path, name, subtests):
    found = loads_of(fowtio.read_deck(write_deck(tmp_path, CASES[name])))
    for load, expected in json.loads(REFERENCE.read_text())[name].items():
        with subtests.test(load):
            # The driver has single precision, and its stiffness comes from finite steps.
            noise = 20 + 1e-4 * np.abs(expected).max()
            np.testing.assert_allclose(as_real(found.get(load, 0)), expected, rtol=1e-3, atol=noise)


def test_switches_are_reported_and_do_not_apply_to_a_linearisation_deck(tmp_path):
    deck = write_deck(tmp_path, CASES["no_excitation"])
    notes = deck_hydro(fowtio.read_deck(deck)).notes
    assert [note.text.split("(")[1] for note in notes] == ["ExctnMod 0)", "RdtnMod 0)"]
    samples.set_value(deck, "Linearize", "True")
    hydro = deck_hydro(fowtio.read_deck(deck))
    assert hydro.excitation.any()
    assert hydro.radiation_damping.any()


def test_additional_loads_need_potential_flow(tmp_path):
    module = fowtio.read_deck(write_deck(tmp_path, CASES["no_excitation"] | {"PotMod": 0})).hydrodyn
    assert not np.any([module.stiffness, module.damping, module.quadratic_damping])
    assert not module.preload.any()


@pytest.mark.parametrize("count", [1, 2])
@pytest.mark.slow
def test_quadratic_damping_acts_at_its_own_point(count):
    """At z = -70 m the spar hardly moves. OpenFAST 5 reduces its surge by 0.3 % above 0.05 Hz.

    With the start transient it is 0.9 %, which sets the tolerance. A matrix that is moved to the
    origin like a linear one raises the surge by 8 %.
    """
    model = fowtio.build(fowtio.load(case_folder("oc3_spar") / "input/oc3.fst"))
    (case,) = model.source.load_cases
    case = replace(case, sea=replace(case.sea, significant_height=6.0))
    damped = replace(
        model,
        quadratic_damping=np.diag([2e6 / count, 0, 0, 0, 0, 0] * count),
        quadratic_motion=body_motions([HydroBody(position=np.array([0, 0, -70.0]))] * count),
    )

    def std(floater, channel):
        return fowtio.analyse(floater, [case]).to_pandas().loc[case.name, "std"][channel]

    before, after = std(model, "PtfmSurge"), std(damped, "PtfmSurge")
    assert after / before == pytest.approx(0.728 / 0.730, abs=0.006)
    # In pure pitch, a damper at the arm r equals a rotational one of B r³.
    equal = replace(model, quadratic_damping=np.diag([0, 0, 0, 0, 2e6 * 70**3, 0]))
    free, found, expected = (
        std(replace(m, dofs=("pitch",)), "PtfmPitch") for m in (model, damped, equal)
    )
    assert found - free == pytest.approx(expected - free, rel=1e-2)  # the solver's tolerance
