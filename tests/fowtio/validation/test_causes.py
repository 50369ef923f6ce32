"""The search for causes. Each model differs in a known way from a record of OpenFAST."""

import json
import re
import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.errors import CaseError
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.output import write_outb
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.load_case_table import read_load_cases
from fowtio.study.references import Reference
from fowtio.validation.causes import search
from fowtio.validation.causes.changes import conditions
from fowtio.validation.causes.report import summary
from fowtio.validation.study import validate_records, validate_study
from tests.support.models import shared_model

STUDY = """--- FOWTIO STUDY FILE ---
OC4 in a storm
"input/moordyn.fst"  Deck
7  DOFs
{line}
END
"""


@pytest.fixture
def storm(oc4_folder, tmp_path):
    """A record with MoorDyn and without second-order forces, and a writer of studies for it."""
    shutil.copytree(oc4_folder / "input", tmp_path / "input")

    def study_with(line):
        (tmp_path / "storm.fowt").write_text(STUDY.format(line=line), "utf-8")
        return tmp_path / "storm.fowt"

    return oc4_folder / "reference/storm_moordyn.outb", study_with


@pytest.mark.extended
def test_the_line_of_the_study_does_what_the_report_says(cli, storm, tmp_path):
    record, study_with = storm
    drift = '"input/second_order.12d"  DriftFile'
    options = "--discard", "0", "--no-figures", "--json", "-o", tmp_path / "out"
    result = cli("validate", study_with(drift), record, *options)
    data = json.loads(result.out)
    cause = data["references"][0]["causes"][0]
    assert (result.code, data["verdict"]) == (3, "fail")  # that of the model as given
    assert (cause["subject"], cause["established"]) == ("second-order wave forces", True)
    first_page = (tmp_path / "out/validation.html").read_text("utf-8").split("</section>")[0]
    assert "second-order wave forces" in first_page

    mended = study_with(f"{drift}\n{cause['setting']}")
    validation = validate_records(mended, record, tmp_path, discard=0.0, causes=False)
    assert validation.comparisons[0].failures == cause["failed_after"] < cause["failed_before"]


@pytest.mark.slow
def test_a_wrong_mass_is_unexplained(storm, tmp_path):
    record, study_with = storm
    structure = tmp_path / "input/ElastoDyn.dat"
    structure.write_text(set_values(structure.read_text("utf-8"), {"PtfmMass": "1.4e7"}), "utf-8")
    (comparison,) = validate_records(study_with(""), record, tmp_path).comparisons
    assert comparison.failures
    assert not any(cause.established for cause in comparison.causes)
    assert {"current", "line dynamics"} <= set(comparison.search.tried)
    assert summary([comparison])[0] == f"No cause was established for {comparison.title}."
    assert comparison.groups["platform motions"] == "fail"


@pytest.mark.extended
def test_an_interrupted_search_leaves_the_report(cli, storm, tmp_path, monkeypatch):
    def interrupt(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(search, "_Experiments", interrupt)
    record, study_with = storm
    study = study_with("quasi_static  LineDynamics")
    result = cli(
        "validate", study, record, "--no-figures", "--no-quadratic", "-o", tmp_path / "out"
    )
    assert "moorings: fail" in result.err
    assert "Validation: fail" in (tmp_path / "out/validation.html").read_text("utf-8")


@pytest.mark.extended
def test_the_only_trial_is_that_of_the_failing_group(storm, tmp_path, monkeypatch):
    monkeypatch.setattr(search, "MOST_TRIALS", 1)
    record, study_with = storm
    study = study_with("quasi_static  LineDynamics")
    (found,) = validate_records(study, record, tmp_path, quadratic_drag=False).comparisons
    assert found.search.tried == ("line dynamics",)
    assert "current" in found.search.untried
    assert found.causes[0].established

    # A change that helps is named on the first page even if it is not established as the cause.
    doubted = replace(found.causes[0], doubt="another change helps too")
    unexplained = replace(found, search=replace(found.search, causes=(doubted,)))
    assert any("However" in text and doubted.subject in text for text in summary([unexplained]))


@pytest.mark.slow
def test_a_current_that_only_imitates_missing_drag_is_not_established(oc4_folder, tmp_path):
    """A current damps the surge too. A cross current would also make the floater sway."""
    for name in ("input", "linearisation"):
        shutil.copytree(oc4_folder / name, tmp_path / name)
    text = (oc4_folder / "oc4_files.fowt").read_text("utf-8")
    model = re.sub(r"\b0\.6[18]\b", "0.3", text[: text.index("---------------------- LOAD CASES")])
    (tmp_path / "low_drag.fowt").write_text(f"{model}END\n", "utf-8")
    records = [oc4_folder / f"reference/wn7_s{seed}.outb" for seed in (1, 2)]
    (comparison,) = validate_records(
        tmp_path / "low_drag.fowt", records, tmp_path, discard=2000.0, tolerance=0.05
    ).comparisons
    (current,) = (cause for cause in comparison.causes if cause.subject == "current")
    assert current.doubt
    assert not any(cause.established for cause in comparison.causes)

    def swaying(channel):
        prediction = replace(channel.prediction, std=0.5)
        return replace(channel, prediction=prediction) if channel.name == "PtfmSway" else channel

    in_cross_current = replace(
        comparison,
        channels=tuple(map(swaying, comparison.channels)),
        constant=tuple(map(swaying, comparison.constant)),
    )
    assert "it moves PtfmSway" in search._objection(comparison, in_cross_current)


@pytest.mark.extended
def test_a_wrong_wave_height_is_not_taken_for_another_heading(oc4_folder, tmp_path):
    """The record has Hs 9 m in head seas. Without its elevation, oblique waves fit it too."""
    sea = fowtio.SeaState(significant_height=11.5, peak_period=13.0, gamma=3.3)
    case = fowtio.LoadCase(name="storm", wind_speed=0.0, turbulence=None, sea=sea)
    points = assemble_study(fowtio.load(oc4_folder / "oc4_files.fowt"), cases=[case])
    whole = fowtio.read_timeseries(oc4_folder / "reference/storm_moordyn.outb")
    names = "PtfmSurge", "PtfmHeave", "PtfmPitch", "TwrBsMyt", "TTDspFA"
    kept = [whole.names.index(name) for name in names]
    units = tuple(whole.units[k] for k in kept)
    record = replace(whole, data=whole.data[:, kept], names=names, units=units)
    reference = Reference(case="storm", files=(write_outb(record, tmp_path / "a.outb"),), discard=0)
    comparison = search.with_causes(points, fowtio.validate(points, reference))
    assert [cause.subject for cause in comparison.causes if cause.established] == ["wave height"]


@pytest.mark.slow
def test_a_case_that_does_not_fail_costs_no_experiment(oc4_folder, monkeypatch):
    monkeypatch.setattr(search, "_Experiments", None)
    study = fowtio.load(oc4_folder / "oc4_moordyn.fowt")
    study = replace(study, references=study.references[:1], decays=())
    (comparison,) = validate_study(study, quadratic_drag=False).comparisons
    assert (comparison.failures, comparison.search) == (0, None)


@pytest.mark.parametrize(("in_deck", "option"), [("True", "no"), ("False", "yes")])
@pytest.mark.extended
def test_tower_drag_overrides_the_deck(in_deck, option, oc4_folder, tmp_path):
    folder = shutil.copytree(oc4_folder / "input", tmp_path / "input")
    aerodyn = folder / "AeroDyn.dat"
    aerodyn.write_text(set_values(aerodyn.read_text("utf-8"), {"TwrAero": in_deck}), "utf-8")
    study = fowtio.load(folder / "operating.fst")
    study = replace(study, options=replace(study.options, tower_drag=option))
    assert (fowtio.build(study).aerodynamics.tower is not None) == (option == "yes")


def test_tower_drag_needs_aerodyn(oc4_folder):
    study = fowtio.load(oc4_folder / "input/moordyn.fst")
    with pytest.raises(CaseError, match="TowerDrag yes needs AeroDyn"):
        fowtio.build(replace(study, options=replace(study.options, tower_drag="yes")))


@pytest.mark.extended
@pytest.mark.parametrize("turbine", ["operating", "parked"])
def test_each_change_of_the_wind_is_that_of_its_cell_in_the_table(oc4_folder, tmp_path, turbine):
    def case_with(**changed):
        cells = {"WindSpeed": 18, "Turbulence": "C", "Turbine": turbine, "Hs": 2, "Tp": 9} | changed
        table = tmp_path / "cases.csv"
        table.write_text("\n".join(",".join(map(str, row)) for row in (cells, cells.values())))
        return read_load_cases(table)[0]

    def wind(case):
        rotor = case.parked or case
        pitch = case.parked and case.parked.blade_pitch
        return case.turbulence, case.wind_heading, case.shear, rotor.yaw_error, pitch

    model = shared_model(oc4_folder / "oc4_operating.fowt")
    settings = fowtio.Settings(realisations=16, wind_grid=9, frequency_count=100)
    (result,) = fowtio.analyse(model, [case_with()], settings)
    varied = list(conditions(result, known=("current", "waves", "wave heading")))
    subjects = {"turbulence", "yaw error", "wind direction", "wind shear"}
    assert {c.subject for c in varied} == subjects | (
        {"blade pitch"} if result.case.parked else set()
    )
    for condition in varied:
        assert np.all(condition.coordinates != 0)  # the present value is no change
        for change in condition.changes[::4]:
            column, value, *_ = change.setting.split()
            assert wind(change.case) == pytest.approx(wind(case_with(**{column: value})))
