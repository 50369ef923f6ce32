"""Second-order waves of a deck in the main job: mean offset, slow motion, notes and alerts."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.formats.hydro.wamit_qtf import write_member_drift, write_wamit_drift
from fowtio.results.checks import operating_point_alerts
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.excitation import input_spectra
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.environment.sea import SeaState, moments, wave_spectrum
from fowtio_model.loads.channels import channel_mean
from fowtio_model.mooring.system import mooring_state
from fowtio_model.system.assemble import equilibrium
from fowtio_model.system.response import solve
from tests.support import ROOT
from tests.support import openfast_samples as samples

pytestmark = pytest.mark.extended

STUDY = """------- FOWTIO STUDY FILE -----
storm with mean drift
------- MODEL -----
"oc4.fst"  Deck
------- LOAD CASES --------------
1  NStates
Name   Spectrum  Hs   Tp    Gamma  WaveDir
(-)    (-)       (m)  (s)   (-)    (deg)
storm  jonswap   8.0  12.0  2.0    {heading}
------- OPTIONS -----
"{use}"  WaveDrift
"{lines}"  LineDynamics
END of study
"""
OMEGA = np.linspace(0.1, 3.0, 59)
DRIFT = 1.5  # m: 1.5 ρ g a² in surge for all waves


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    fst = samples.copy_deck(tmp_path_factory.mktemp("drift") / "deck")
    force = np.zeros((1, len(OMEGA), 2))
    force[..., 0] = DRIFT
    write_wamit_drift(fst.parent / "hydro" / "oc4.8", OMEGA, np.zeros(1), force)
    samples.set_value(fst.parent / "HydroDyn.dat", "NewmanApp", "8")
    return fst.parent


def solved(folder, use="full", heading=0.0, lines="deck"):
    path = folder / f"{use}_{heading:g}_{lines}.fowt"
    path.write_text(STUDY.format(use=use, heading=heading, lines=lines))
    model = assemble_study(fowtio.load(path))
    return model, solve_cases(model)[0]


def test_drift_moves_the_mean_and_adds_slow_surge(folder):
    """The mean force is DRIFT ρ g Hs²/8, less 0.5 % above the data, and what drag holds of it.

    It is balanced by the mean force of the moorings over the motion.
    """
    (model, drifting), (_, first) = solved(folder), solved(folder, "none")
    assert model.model.drift.source == "oc4.8, Newman's approximation"
    sea = model.cases[0].sea
    variance = moments(wave_spectrum(sea, OMEGA), OMEGA, 0)
    force = 2 * DRIFT * 1025 * 9.80665 * variance
    surge = drifting.channels.index("PtfmSurge")
    response, rest = drifting.response, drifting.point.mean.mooring
    held = response.drift_drag.mean_force[0]
    assert -0.1 * force < held < 0
    half = np.random.default_rng(0).multivariate_normal(
        np.zeros(6), response.covariance[:6, :6], 1000
    )
    at = rest.offset + response.offset[:6] + np.concatenate([half, -half])
    pulled = rest.force - mooring_state(drifting.point.system.mooring, at).force.mean(axis=0)
    assert pulled[0] == pytest.approx(force + held, rel=0.01)
    assert drifting.statistics.std[surge] > 1.2 * first.statistics.std[surge]
    assert drifting.statistics.skewness[surge] > 0.1
    heave = drifting.channels.index("PtfmHeave")
    assert drifting.statistics.std[heave] == pytest.approx(first.statistics.std[heave], rel=0.02)


def test_moving_lines_damp_slow_drift(folder):
    """Drag in wave groups acts on more motions than the drift force, in surge alone."""
    (_, fixed), (_, moving) = solved(folder), solved(folder, lines="dynamic")
    surge = fixed.channels.index("PtfmSurge")
    assert 0.5 < moving.statistics.std[surge] / fixed.statistics.std[surge] < 0.95


@pytest.mark.slow
def test_what_was_used_is_said(folder):
    texts = [str(a) for a in operating_point_alerts(solved(folder, heading=30.0)[0])]
    assert any("no second-order wave forces for its heading of 30°" in t for t in texts)
    assert any("oc4.8, Newman's approximation" in t for t in texts)
    left_out = [str(a) for a in operating_point_alerts(solved(folder, "none")[0])]
    assert any("omitted (WaveDrift none)" in t for t in left_out)
    samples.set_value(folder / "HydroDyn.dat", "SumQTF", "12")
    missing = {a.code: str(a) for a in operating_point_alerts(solved(folder, heading=0.0)[0])}
    assert "oc4.12s" in missing["second_order_file"]


@pytest.mark.slow
def test_forces_of_members_for_a_file_that_is_missing(folder):
    """The file that a run writes of them is the missing one: surge and pitch are the same with it.

    At every second frequency, which changes both by less than 1 %.
    """
    samples.set_value(folder / "HydroDyn.dat", "NewmanApp", "0")
    samples.set_value(folder / "HydroDyn.dat", "DiffQTF", "12")
    model, estimated = solved(folder)
    assert "estimated from the members of the hull" in " ".join(
        map(str, operating_point_alerts(model))
    )
    write_member_drift(solve_cases(model)[0].drift, model.model.hydro, folder / "hydro" / "oc4.12d")
    model, read = solved(folder)
    assert model.model.drift.source == "oc4.12d, full difference-frequency transfer functions"
    for name in ("PtfmSurge", "PtfmPitch"):
        k = read.channels.index(name)
        assert read.statistics.std[k] == pytest.approx(estimated.statistics.std[k], rel=0.01)


def test_the_members_take_the_mean_surge_force_of_a_file(folder):
    """The file has no pitch moment, which the members therefore supply."""
    samples.set_value(folder / "HydroDyn.dat", "DiffQTF", "0")
    samples.set_value(folder / "HydroDyn.dat", "NewmanApp", "8")
    drift = solved(folder, "members")[1].drift
    (mean,) = drift.mean
    in_file = (drift.omega > OMEGA[1]) & (drift.omega < OMEGA[-2])
    assert mean[in_file, 0] == pytest.approx(DRIFT * 1025 * 9.80665)
    assert np.all(mean[in_file, 4] != 0)


@pytest.mark.slow
@pytest.mark.parametrize(("study", "error"), [("mit_tlp/tlp", 1e-3), ("oc4_deepcwind/oc4", 0.04)])
def test_tensions_of_a_floater_that_is_pushed_aside(study, error):
    """By 2 m against the equilibrium with exact catenaries; tension legs pull the hull down.

    OC4's stiffness in surge grows by 3 % on the way.
    """
    validation = ROOT / "validation"
    model = assemble_study(fowtio.load(validation / f"{study}.fowt"), speeds=[0.0])
    point, system = model.points[0], model.points[0].system
    push = np.zeros(len(system.dofs))
    push[0] = 2 * point.mean.stiffness[0, 0]
    aside = widen(ConstantMatrices("push", PLATFORM_DOFS, force=push[:6]), system.dofs)
    exact = equilibrium(replace(system, parts=(*system.parts, aside))).mooring.fairlead_tension
    lines = [f"T[{k}]" for k in range(1, len(exact) + 1)]
    drive = replace(input_spectra(OMEGA[::50], SeaState(kind="still")), mean_force=push[:6])
    found = channel_mean(point.outputs.select(lines), solve(system, point.mean, drive))
    change = exact - point.mean.mooring.fairlead_tension
    assert found - exact == pytest.approx(0 * exact, abs=error * np.abs(change).max())
