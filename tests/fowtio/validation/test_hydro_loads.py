"""The hydrodynamic loads against OpenFAST's, and the load that a validation names as the cause."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.study.references import Reference
from fowtio.validation.hydro_loads import _integrated_angular_velocity, differing_loads, load_causes
from fowtio_model.catalogue import (
    FIRST_ORDER,
    HYDRO_LOADS,
    HYDROSTATICS,
    RADIATION,
    SECOND_ORDER,
    TOTAL_LOAD,
)
from validation.scripts import hydro_loads as script

OC4_RECORD = script.RECORDS / "oc4_loads.outb"

pytestmark = pytest.mark.extended


def test_the_pitch_of_a_yawed_hull_is_partly_a_rotation_about_the_fixed_x_axis():
    pitch, yaw = np.linspace(0.0, 0.2, 50), 0.5
    angles = _integrated_angular_velocity({"PtfmPitch": pitch, "PtfmYaw": np.full(50, yaw)})
    assert angles == pytest.approx(np.outer(pitch, [-np.sin(yaw), np.cos(yaw), 0.0]), abs=1e-12)


@pytest.mark.slow
@pytest.mark.parametrize("floater", script.DECKS)
def test_the_replayed_loads_are_those_of_openfast(floater):
    """5 % is half of the default tolerance; HydroDyn's finite radiation memory takes up to 2 %."""
    comparison = script.compared(floater)
    for load in (TOTAL_LOAD, FIRST_ORDER, RADIATION, HYDROSTATICS):
        errors = script.largest_errors(comparison, load)
        assert abs(errors["std"]) < 0.05
        assert abs(errors.get("mean", 0.0)) < 0.05
    assert comparison.groups["hydrodynamic loads"] != "fail"
    assert not list(load_causes([comparison]))


@pytest.mark.ci_cases("surge excitation-wave excitation")
@pytest.mark.parametrize(
    ("planted", "load"),
    list(zip(script.PLANTED, ("wave excitation", "radiation", "hydrostatics"), strict=True)),
)
def test_a_wrong_coefficient_names_its_own_load_and_no_other(planted, load):
    comparison = script.compared("oc4", planted)
    assert comparison.verdict == "fail"
    (sentence,) = load_causes([comparison])
    assert sentence.startswith(f"One cause is the {load}:")


def compared_with(series):
    reference = Reference(case=script.CASE.name, files=(), discard=script.TRANSIENT)
    model = fowtio.build(script.study_of("oc4"))
    return fowtio.validate(model, reference, series=series, quadratic_drag=False)


@pytest.mark.slow
def test_old_names_are_understood_and_a_missing_motion_is_stated():
    series = fowtio.read_timeseries(OC4_RECORD)
    old = {"B1RdtFzi": "RdtnFzi", "B1HdSMyi": "HdrStcMyi", "B1WvsF1xi": "WavesF1xi"}
    names = [old.get(name, name).replace("PtfmHeave", "Other") for name in series.names]
    comparison = compared_with(replace(series, names=tuple(names)))
    channels = {channel.name: channel for channel in comparison.channels}
    assert {name: channels[name].name_in_files for name in old} == old
    assert channels["B1WvsF1xi"].replay_verdict == "pass"
    assert channels["B1RdtFzi"].verdict == "not evaluated"
    assert any("the records lack PtfmHeave" in finding.text for finding in comparison.findings)


def test_spectra_and_simulation_have_the_same_loads_with_slow_drift(oc4_folder):
    """The simulation adds up the forces in time. An hour of slow drift scatters by up to 15 %."""
    model = fowtio.build(oc4_folder / "oc4_drift.fowt").with_hydro_loads(True)
    case = fowtio.load(oc4_folder / "oc4_drift.fowt").cases[0]
    (result,) = fowtio.analyse(model, [case])
    simulated = fowtio.simulate(model, case, duration=3600.0).to_pandas()
    for name in ("HydroFxi", "HydroMyi", HYDRO_LOADS[SECOND_ORDER][0]):
        in_si = 1e3 * simulated[name].std()  # the table has kN and kN m
        assert in_si == pytest.approx(result.statistics[name].std, rel=0.15)

    # In calm air, the mean load of the water is all that the moorings resist in surge.
    restoring = result.response.restoring.force[0]
    assert result.statistics["HydroFxi"].mean == pytest.approx(-restoring, rel=0.01)
    assert result.statistics["B1WvsF2xi"].mean > 0


def test_a_fixed_hull_has_the_wave_force_of_its_table(oc4_folder):
    model = fowtio.build(oc4_folder / "input" / "oc4.fst").with_hydro_loads(True)
    model = replace(model, dofs=("tower_fa1",)).with_value("options.drag_model", "none")
    hydro = model.hydro
    k = int(np.abs(hydro.omega - 0.6).argmin())
    settings = fowtio.Settings(frequencies=tuple(hydro.omega[k - 5 : k + 5] / (2 * np.pi)))
    case = replace(script.CASE, sea=replace(script.SEA, heading=0.0))
    (result,) = fowtio.analyse(model, [case], settings)
    rao = result.rao.sel(channel="B1WvsF1xi").isel(heading=0, frequency=5)
    expected = hydro.excitation[np.abs(hydro.heading).argmin(), k, 0]
    assert complex(rao) == pytest.approx(expected, rel=1e-4)  # single precision
    assert result.statistics["B1RdtFxi"].std == 0


@pytest.mark.slow
def test_a_wrong_displaced_volume_is_named():
    model = fowtio.build(script.study_of("oc4")).scaled("hydro.volume", 1.03)
    reference = Reference(case=script.CASE.name, files=(OC4_RECORD,), discard=script.TRANSIENT)
    assert differing_loads(fowtio.validate(model, reference, quadratic_drag=False)) == [
        "hydrostatics"
    ]


@pytest.mark.slow
def test_the_coefficients_are_not_blamed_for_a_motion_that_the_model_lacks():
    model = fowtio.build(replace(script.study_of("oc4"), dofs=("surge", "heave", "pitch")))
    reference = Reference(case=script.CASE.name, files=(OC4_RECORD,), discard=script.TRANSIENT)
    comparison = fowtio.validate(model, reference, quadratic_drag=False)
    assert comparison.verdict != "pass"
    assert not differing_loads(comparison)
