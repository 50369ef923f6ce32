"""Real FAST v7 linearisations of the OC3 spar against FAST v7's simulations of it."""

import re
from dataclasses import replace

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.errors import CaseError
from fowtio.formats.openfast.fast7 import read_records
from fowtio.results.checks import operating_point_alerts
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.study_file import LinearisationEntry
from fowtio.study.turbine import lin_files
from tests.support import ROOT
from tests.support.lin_samples import planar, without_outputs
from tests.support.models import with_matrices

SPAR = ROOT / "validation" / "oc3_spar"
SIMULATED = pd.read_csv(SPAR / "fast7/simulated.csv", index_col="wind_speed")
FORMS = ("system", "without_water", "turbine", "upright")
COARSE = fowtio.Settings(frequency_count=150, del_method="dirlik")


def study(form, *speeds, **columns):
    """Return the bundled study with all motions free, and with the files of one form."""
    bundled = fowtio.load(SPAR / "oc3_fast7.fowt")
    parked = LinearisationEntry(wind_speed=0.0, files=(SPAR / f"fast7/{form}/U0.lin",))
    rows = [
        LinearisationEntry(wind_speed=u, files=(SPAR / f"fast7/{form}/U{u}.lin",), **columns)
        for u in speeds
    ]
    cases = tuple(replace(bundled.cases[0], name=f"U{u}", wind_speed=float(u)) for u in speeds)
    return replace(bundled, dofs=None, linearisations=(parked, *rows), cases=cases, references=())


def assert_simulated(result, tolerance=0.05):
    """The upright forms have the thrust of an upright rotor, which is up to 2 % too large.

    The standard deviations of the simulations are those of 25 minutes, with an error of 5 %.
    """
    truth = SIMULATED.loc[result.case.wind_speed]
    statistics = result.statistics.select(["PtfmSurge", "PtfmPitch", "TwrBsMyt", "PtfmHeave"])
    units = np.array([1.0, np.degrees(1.0), 1e-6])
    expected = truth[["surge_m", "pitch_deg", "tower_moment_MNm"]].to_numpy(float)
    assert units * statistics.mean[:3] == pytest.approx(expected, rel=tolerance)
    assert statistics.mean[3] == pytest.approx(truth["heave_m"], abs=0.03)  # 1 t of 8066 t
    if truth.notna().all():
        expected = truth[["pitch_std_deg", "tower_moment_std_MNm"]].to_numpy(float)
        assert (units * statistics.std[:3])[1:] == pytest.approx(expected, rel=0.08)


def analysed(case):
    return fowtio.analyse(fowtio.build(case), settings=COARSE)


def warning_codes(results):
    return {alert.code for alert in operating_point_alerts(results) if alert.severity != "info"}


@pytest.fixture
def change(monkeypatch):
    """Return a function that makes all records pass through a change as they are read."""

    def install(changed):
        monkeypatch.setattr(lin_files, "read_records", lambda p: map(changed, read_records(p)))

    return install


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.slow
def test_every_form_gives_the_simulated_floater(form):
    results = analysed(study(form, 7, 9, 18))
    for result in results:
        assert_simulated(result)
    assert not warning_codes(results) & {"linearisation", "balance"}


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.extended
def test_the_thrust_alone_suffices_as_an_output(form, change):
    change(lambda record: without_outputs(record, "TwrBs"))
    assert_simulated(analysed(study(form, 18))[0])


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.extended
def test_planar_files_name_the_missing_damping(form, change):
    change(planar)
    results = analysed(study(form, 9))
    assert_simulated(results[0])
    assert "yaw" in results[0].point.system.dofs
    assert "missing_motions" in warning_codes(results)


@pytest.mark.extended
def test_a_missing_thrust_is_estimated_with_a_warning_or_given(change):
    change(lambda record: without_outputs(record, "RotThrust"))
    estimated = analysed(study("without_water", 18))
    assert_simulated(estimated[0], tolerance=0.1)  # as the warning states
    assert "linearisation" in warning_codes(estimated)
    given = analysed(study("without_water", 18, thrust=333e3))  # OpenFAST's, see oc4_deepcwind
    assert_simulated(given[0])
    assert "linearisation" not in warning_codes(given)


def test_planar_files_without_the_thrust_ask_for_it_in_the_words_of_fast_v7(change):
    change(lambda record: planar(without_outputs(record, "RotThrust")))
    with pytest.raises(CaseError, match=r"Thrust is missing.*RotThrust") as error:
        fowtio.build(study("without_water", 18))
    assert "LinInputs" not in str(error.value)


@pytest.mark.extended
def test_first_order_files_with_undeflected_blades_need_elastodyn():
    row = LinearisationEntry(wind_speed=18.0, files=(SPAR / "fast7/flexible_first_order_U18.lin",))
    case = replace(study("system", 18), linearisations=(row,))
    with pytest.raises(CaseError, match=r"EDFile is missing.*MdlOrder 2"):
        fowtio.build(case)
    elastodyn = fowtio.read_deck(SPAR / "input/oc3.fst").elastodyn.path
    case = replace(case, geometry={}, parts=replace(case.parts, elastodyn=elastodyn))
    results = analysed(with_matrices(case))
    assert_simulated(results[0], tolerance=0.1)  # as the warning on the thrust states
    assert "linearisation" in warning_codes(results)
    # The file does not state its blade pitch of 15 deg; with 0 deg, this force is 8 % too small.
    rigid = fowtio.build(study("system", 18)).turbines[0].points[1].matrices
    flexible = results.model.turbines[0].points[0].matrices
    assert flexible.wind_force[0] == pytest.approx(rigid.wind_force[0], rel=0.01)


@pytest.mark.parametrize("stated", [0.0, 18.0])
def test_a_wrong_wind_speed_is_noticed(stated):
    case = study("system", 9)
    row = replace(case.linearisations[1], wind_speed=stated)
    model = fowtio.build(replace(case, linearisations=(row,), cases=study("system", 18).cases))
    assert "Check WindSpeed" in str(model.turbines[0].points[0].notes)


def test_a_missing_wind_input_is_a_warning(change):
    change(lambda record: replace(record, input_names=("none",) * len(record.input_names)))
    alerts = operating_point_alerts(assemble_study(study("system", 9)))
    assert [a.severity for a in alerts if "Disturbnc 1" in a.remedy] == ["warning"]


@pytest.mark.extended
def test_a_large_imbalance_is_one_warning_for_every_wind():
    case = study("turbine", 9, 18)
    light = replace(case, parts=replace(case.parts, platform_mass=6.9e6))  # 7 % of the buoyancy
    (alert,) = (a for a in operating_point_alerts(assemble_study(light)) if a.code == "balance")
    assert (alert.severity, alert.states) == ("warning", ("U9", "U18"))
    assert re.findall(r"(\d+) %", alert.message) == ["7"]
