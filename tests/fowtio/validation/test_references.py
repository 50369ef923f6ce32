"""Raw model tests, tables of spectra and RAOs, and the agreement of all statements of a verdict."""

import json
import re
from dataclasses import replace

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.alerts import Alert
from fowtio.errors import FormatError, ModelError
from fowtio.report.serialise import plain
from fowtio.study.references import Reference, Tolerance
from fowtio.validation.bands import SLOW, BandError
from fowtio.validation.criteria import Check, negligible, small_difference
from fowtio.validation.differences import case_remark
from fowtio.validation.reference.records import reference_records
from fowtio.validation.report import validation_document
from fowtio.validation.statements import headline
from fowtio.validation.study import StudyValidation, validate_study
from fowtio_model.timeseries.sampling import SamplingError
from tests.support import ROOT
from validation.tools.third_party import SHARED

pytestmark = pytest.mark.extended

STUDY = """--- FOWTIO STUDY FILE ---
Model test
"{deck}" Deck
relative DragModel
1 NStates
Name Spectrum Hs Tp
sea {spectrum} 4 10
---
{count} NRef
Case RefFiles FroudeScale DensityRatio Window Zero Use
{rows}
---
3 NChan
Channel NameInFile Unit Sign
Wave1Elev Pegel mm -
PtfmHeave "Z unten" mm -1
T[#] Seil# - -
END
"""
ROW = 'sea test.csv 64 1.025 "100 2600" "0 90" -'
SEA = Reference(case="sea")


@pytest.fixture(scope="module")
def study(oc4_folder, tmp_path_factory):
    path = tmp_path_factory.mktemp("basin") / "study.fowt"

    def write(*rows, spectrum="jonswap"):
        deck, text = fowtio.load(oc4_folder / "oc4.fowt").deck, "\n".join(rows)
        path.write_text(STUDY.format(deck=deck, spectrum=spectrum, count=len(rows), rows=text))
        return path

    return write


@pytest.fixture(scope="module")
def results(study):
    return fowtio.analyse(fowtio.build(fowtio.load(study())))


@pytest.fixture(scope="module")
def frame(results, study):
    """A realisation of the model, also written at 1:64 with sensor offsets after 100 s at rest."""
    table = results[0].time_series(2500.0, 0.5).to_pandas()[["Wave1Elev", "PtfmHeave", "T[2]"]]
    rest = [0, *results[0].point.outputs.select(["PtfmHeave", "T[2]"]).mean]
    values = np.vstack([np.zeros((200, 3)), table - rest]) / [0.064, -0.064, 1.025 * 64**3]
    time = pd.Index(np.arange(len(values)) * 62.5, name="Zeit [ms]")
    raw = pd.DataFrame(values + 7, time, ["Pegel", "Z unten", "Seil2 [N]"])
    raw.to_csv(study().with_name("test.csv"), sep=";", decimal=",")
    return table


@pytest.mark.slow
def test_a_raw_model_test_from_the_study_file_alone(cli, study, frame, tmp_path):
    path = study(ROW, spectrum="reference")
    done = cli("validate", path, "--json", "--no-quadratic", "--no-figures", "-o", tmp_path / "out")
    found = json.loads(done.out)
    assert (done.code, found["verdict"], found["passed"]) == (0, "pass", True)
    assert "Validation: pass" in (tmp_path / "out/validation.html").read_text()
    compared = fowtio.compare([path, path.with_name("test.csv")]).sources[1].sides[0]
    for name in ("PtfmHeave", "T[2]"):
        assert found["channels"][name]["std_reference"] == pytest.approx(np.std(frame[name]))
        assert compared.value(name, "std") == pytest.approx(np.std(frame[name]))


@pytest.mark.parametrize(
    ("spectrum", "words"), [("jonswap", r"a scale near 6\d"), ("reference", "implausible")]
)
def test_a_forgotten_scale_is_refused(study, frame, spectrum, words):
    with pytest.raises(ModelError, match=words):
        validate_study(fowtio.load(study("sea test.csv - - - - -", spectrum=spectrum)))


def test_data_of_a_calibration_do_not_validate(study, frame):
    rows = (ROW[:-1] + "calibration", ROW.replace("100 2600", "2545 2600"))
    found = validate_study(fowtio.load(study(*rows)), quadratic_drag=False)
    assert (found.comparisons[0].verdict, found.cases()) == ("pass", [])
    assert validation_document(found).cover.verdicts[0].title == "Validation: inconclusive"


@pytest.mark.parametrize(
    ("code", "in_time", "named"),
    [
        ("undamped", 0.095, "8 to 14 s differs by 30 %"),
        ("undamped", np.nan, "8 to 14 s differs by 30 %"),
        ("undamped", 50.0, "slow motions differs by 5738 %"),  # the record confirms it
        ("another", 0.095, "slow motions differs by 5738 %"),
    ],
)
def test_the_headline_passes_over_a_resonance_that_no_record_reaches(
    results, frame, code, in_time, named
):
    comparison = fowtio.validate(results, SEA, series=frame[["T[2]"]].iloc[:400])
    errors = {SLOW: (57.38, in_time), "wave periods of 8 to 14 s": (0.3, 0.28)}
    common = {"frequencies": (0.0, 1.0), "quantity": "rao"}
    channel = replace(
        comparison.channels[0],
        rao_bands=tuple(
            BandError(band=band, error=linear, with_quadratic_drag=replayed, **common)
            for band, (linear, replayed) in errors.items()
        ),
        checks=tuple(
            Check(stage="rao", channel="T[2]", quantity="rao", band=band, error=e, tolerance=0.1)
            for band, (e, _) in errors.items()
        ),
    )
    alert = Alert(severity="warning", code=code, message="The surge keeps growing.")
    comparison = replace(comparison, channels=(channel,), alerts=(alert,))
    found = StudyValidation(operating_points=results.analysed, comparisons=(comparison,))
    for text in (headline(found).reason, case_remark(comparison), found.groups[0].statement):
        assert named in text


@pytest.mark.parametrize(
    ("factor", "rows", "verdict", "passed"),
    [(1, None, "pass", True), (4 / 3, None, "fail", False), (1, 110, "inconclusive", None)],
)
def test_headline_table_json_and_exit_status_agree(results, frame, factor, rows, verdict, passed):
    """The failure is a mean that is 25 % low, while σ and DEL are right."""
    data = frame[["PtfmHeave", "T[2]"]].iloc[:rows].copy()
    data["T[2]"] += (factor - 1) * data["T[2]"].mean()
    comparison = fowtio.validate(results, SEA, series=data)
    found = StudyValidation(operating_points=results.analysed, comparisons=(comparison,))
    document, (table,) = validation_document(found), comparison.tables
    keys, cover = plain(document), document.cover.verdicts[0]
    assert (keys["verdict"], keys["passed"]) == (verdict, passed)
    assert cover.title == f"Validation: {verdict}"
    assert document.passed == (verdict != "fail")
    assert validation_document(found, strict=True).passed == (verdict == "pass")
    if verdict == "pass":
        errors = [e for q in ("σ", "DEL") for e in table.column(f"{q} error") if e]
        assert f"within {np.ceil(10 * max(map(abs, errors))) / 10} %" in cover.reason
    if verdict == "inconclusive":
        assert re.search(r"inconclusive difference .* \d.* instead of .*\d %", keys["headline"])
    if verdict == "fail":
        assert table.column("Verdict")[-1] == "fail: mean"
        assert re.search(r"mean of T\[2\] is 1.1\d\d kN instead of 1.4\d\d kN", keys["headline"])
        groups = {name: group["verdict"] for name, group in keys["groups"].items()}
        assert groups["moorings"] == "fail" != groups["platform motions"]


@pytest.mark.parametrize(
    ("error", "verdict"),
    [(-0.09, "pass"), (0.14, "inconclusive"), (-0.16, "fail"), (np.nan, "inconclusive")],
)
def test_verdict_of_a_check(error, verdict):
    check = Check(
        stage="", channel="", quantity="", error=error, tolerance=0.1, sampling=SamplingError(0.05)
    )
    assert check.verdict == verdict
    assert replace(check, obstacle="poor fit").verdict == "inconclusive"


def test_sway_is_negligible_beside_surge_but_heave_is_not():
    mean = {"PtfmSurge": 8.0, "PtfmSway": 1.0, "PtfmHeave": 0.03, "GenTq": 4e4}
    std = {"PtfmSurge": 2.0, "PtfmSway": 0.1, "PtfmHeave": 0.1, "GenTq": 1.0}
    expected = {("PtfmSway", "std"), ("PtfmHeave", "mean"), ("GenTq", "std")}
    assert negligible(mean, std, 90.0) == expected


@pytest.mark.parametrize("scale", [1, 1 / 50])
def test_small_differences_scale_with_the_floater(scale):
    """1 % of a quarter of the hub height, and of the mean plus 4 σ of the main component."""
    mean = {"PtfmSurge": 0.3 * scale, "TwrBsMyt": 40.0, "TwrBsMxt": 5.0}
    std = {"PtfmSurge": 0.2 * scale, "TwrBsMyt": 25.0, "TwrBsMxt": 1.0}
    differences = [small_difference(name, mean, std, 90 * scale) for name in mean]
    assert differences == pytest.approx([0.225 * scale, 1.4, 1.4])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("difference", "named", "verdict"),
    [(0.09, "*", "not evaluated"), (0.5, "*", "fail"), (0.09, "PtfmSurge", "fail")],
)
def test_a_small_difference_of_means_does_not_fail(results, difference, named, verdict):
    """A current of 0.2 m/s moves the floater by half a metre, so 9 cm exceed the tolerance."""
    case = replace(results.cases[0], current=fowtio.Current(depth_independent=0.2, depth=200.0))
    moved = fowtio.analyse(results.model, [case])
    record = moved[0].time_series(2500.0, 0.5).to_pandas()[["PtfmSurge"]]
    mean = moved[0].statistics.select(["PtfmSurge"]).mean[0]
    reference = replace(SEA, tolerances=(Tolerance(channel=named, std=0.05),))
    found = fowtio.validate(moved, reference, series=record - record.mean() + mean + difference)
    assert found.channels[0].mean_error < -0.1
    assert found.channels[0].mean_verdict == verdict


def test_tables_of_raos_and_spectra_at_model_scale(results, tmp_path):
    """At 1:64, with a pitch RAO that is 25 % too large. The grid moves the model by under 0.1 %."""
    item, inside = results[0], (results[0].solution.omega > 0.3) & (results[0].solution.omega < 2)
    pitch, moment = (item.solution.channels.index(name) for name in ("PtfmPitch", "TwrBsMyt"))
    columns = {
        "Period (s)": 2 * np.pi / item.solution.omega / 8,
        "Pitch RAO (deg/cm)": 1.25
        * 0.64
        * np.degrees(abs(item.solution.channels.to_wave[0, :, pitch])),
        "Pitch phase (deg)": 0.0,
        "TwrBsMyt PSD ((N m)^2/Hz)": item.solution.spectra[:, moment] * 2 * np.pi / 64**8.5,
    }
    table, reference = pd.DataFrame(columns)[inside], replace(SEA, scale=64)
    table.to_csv(tmp_path / "table.csv", index=False)
    found = fowtio.validate(results, reference, series=tmp_path / "table.csv")
    assert [c.quantity for c in found.checks] == [*["rao"] * 5, "std", "std", "equivalent"]
    assert [c.error for c in found.checks] == pytest.approx([*[0.2] * 5, -0.2, 0, 0], abs=1e-3)
    document = validation_document(
        StudyValidation(operating_points=results.analysed, comparisons=(found,))
    )
    assert (plain(document)["verdict"], len(list(document.drawings()))) == ("fail", 1)
    with pytest.raises(ModelError, match="FroudeScale"):
        fowtio.validate(results, SEA, series=table)
    with pytest.raises(FormatError, match="Heave has the unit ''"):
        fowtio.validate(results, reference, series=table.assign(Heave=1.0))


def test_the_hub_wind_is_that_along_the_wind_direction(results, frame):
    case = replace(results.cases[0], wind_speed=20.0, wind_heading=1.0, parked=fowtio.Parked())
    result = fowtio.analyse(results.model, [case])[0].solution
    u, v = np.random.default_rng(0).normal([20, 0], 2, (len(frame), 2)).T
    wind = (u + 1j * v) * np.exp(1j)
    both = frame.assign(**{"Wind1VelX (m/s)": wind.real, "Wind1VelY (m/s)": wind.imag})
    np.testing.assert_allclose(reference_records(SEA, result, [both]).wind[0], u)
    alone = reference_records(SEA, result, [both.iloc[:, :-1]])
    assert alone.wind is None
    assert "Wind1VelY" in alone.findings[-1].text


@pytest.mark.reference("reference/external/basin_waves")
@pytest.mark.slow
def test_the_documented_basin_study(tmp_path):
    """The raw file gives σ of the records that were processed independently, to their 3 digits."""
    folder = SHARED / "reference/external/basin_waves"
    page = (ROOT / "docs/how-to/validate.md").read_text()
    (tmp_path / "raw.fowt").write_text(re.search(r"-+ FOWTIO STUDY.*?\nEND", page, re.DOTALL)[0])
    for name in ("deck", "model_scale.csv"):
        (tmp_path / name).symlink_to(folder / name)
    found = validate_study(fowtio.load(tmp_path / "raw.fowt"), quadratic_drag=False, causes=False)
    expected = [(0.504, 0.198, 0.185), (1.191, 0.655, 0.431), (1.513, 0.939, 0.480)]
    for comparison, values in zip(found.comparisons, expected, strict=True):
        std = {c.name: c.std_reference for c in comparison.channels}
        measured = std["PtfmSurge"], std["PtfmHeave"], np.degrees(std["PtfmPitch"])
        assert measured == pytest.approx(values, rel=0.003)
        assert not comparison.evidence.has_errors
