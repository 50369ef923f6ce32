"""The embedded case against OpenFAST 5.0 in wind, waves and decay tests, and its report."""

import json
import re
from copy import copy
from dataclasses import replace

import numpy as np
import openpyxl
import pandas as pd
import pytest
from PIL import Image

import fowtio
from fowtio.errors import CaseError
from fowtio.formats.file_log import logged_command
from fowtio.report.folder import write_document
from fowtio.report.html import to_html
from fowtio.study.references import matches
from fowtio.validation import overlays
from fowtio.validation.against_reference import validate_reference
from fowtio.validation.coverage import not_covered
from fowtio.validation.decay import compare_decay
from fowtio.validation.figures import _rao_result
from fowtio.validation.report import _spectra_files, validation_document
from fowtio.validation.study import StudyValidation, note_records

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def wind(oc4):
    """Three seeds of 3600 s in turbulent wind of 11 m/s and waves."""
    return validate_reference(oc4, oc4.model.source.study.references[1])


@pytest.fixture(scope="module")
def steady(oc4):
    return validate_reference(oc4, oc4.model.source.study.references[2])


@pytest.fixture(scope="module")
def decays(oc4):
    return [compare_decay(oc4, d) for d in oc4.model.source.study.decays]


def of(found, name):
    return next(c for c in found.channels if c.name == name)


# --- wind and waves -------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("channel", "std", "tolerance"),
    [
        ("PtfmSurge", 1.9772, 0.03),
        ("PtfmHeave", 0.08696, 0.03),
        ("PtfmPitch", np.radians(0.62454), 0.03),
        ("TTDspFA", 0.070061, 0.05),
        ("TwrBsFxt", 177.05e3, 0.05),
        ("TwrBsMyt", 13084e3, 0.05),
        ("T[2]", 1.5807e5, 0.05),
    ],
)
def test_deviations_in_wind_and_waves(wind, channel, std, tolerance):
    """In the wind that the rotor felt: 3 % for motions, 5 % for the tower."""
    c = of(wind, channel)
    assert c.std_reference == pytest.approx(std, rel=1e-3)
    assert abs(c.std_error) < tolerance
    assert abs(c.mean - c.mean_reference) < 0.02 * max(abs(c.mean_reference), std)


def test_the_state_s_own_wind_is_inside_the_seeds_interval(wind):
    """Nothing taken from the records: within the 95 % interval of three seeds, 7 to 26 %."""
    for name, tolerance in (
        ("PtfmHeave", 0.03),
        ("PtfmPitch", 0.03),
        ("TTDspFA", 0.05),
        ("TwrBsFxt", 0.05),
        ("TwrBsMyt", 0.05),
    ):
        assert abs(of(wind, name).prediction.std_error) < tolerance, name
    for name in ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TTDspFA", "TwrBsFxt", "TwrBsMyt", "T[2]"):
        c = of(wind, name)
        assert abs(c.prediction.std_error) < c.interval, name
        assert c.prediction_verdict in ("pass", "inconclusive")


def test_histories_follow_from_waves_and_thrust(wind):
    """Surge, heave and pitch of the reference are predicted in time: correlation above 0.98.

    The replay adds its own sample of the unknown wind, which squares that correlation.
    """
    for name in ("PtfmSurge", "PtfmHeave", "PtfmPitch", "T[2]"):
        assert of(wind, name).correlation_same_waves > 0.98**2


def test_motion_and_thrust_move_the_mean(wind, steady):
    """In turbulence surge is less by the mean thrust."""
    assert abs(of(steady, "PtfmSurge").mean_error) < 0.006
    assert of(wind, "PtfmSurge").mean_error_rest > 0.015
    assert abs(of(wind, "PtfmSurge").mean_error) < 0.006
    for line in (
        "T[1]",
        "T[2]",
        "T[3]",
    ):  # the mean tension of a moving floater: half the curvature times the variance
        assert abs(of(wind, line).mean_error) < 0.002, line


def test_means_alone_are_judged_in_steady_wind(steady):
    assert steady.kind == "mean"
    assert steady.passed
    assert of(steady, "PtfmPitch").verdict == "pass"
    assert of(steady, "PtfmYaw").verdict == "not evaluated"


def test_a_pass_of_means_alone_says_that_it_covers_no_dynamics(oc4, steady):
    study = StudyValidation(operating_points=oc4, comparisons=(steady,))
    assert any(phrase.startswith("the dynamic response") for phrase in not_covered(study))


# --- decays ---------------------------------------------------------------------------------------


@pytest.mark.parametrize(("k", "period"), [(0, 112.95), (1, 17.064), (2, 25.587), (3, 2.3103)])
def test_periods_of_decays(decays, k, period):
    """The fit gives the periods counted from zero crossings (0.1 %), the model those to 0.3 %."""
    assert decays[k].period_reference == pytest.approx(period, rel=1e-3)
    assert abs(decays[k].period_error) < 3e-3
    assert decays[k].passed


@pytest.mark.parametrize("k", [0, 1, 2])
def test_damping_of_decays(decays, k):
    """At half the first amplitude, where linear and quadratic damping need not be told apart: 2
    %.
    """
    assert abs(decays[k].damping_error) < 0.02
    assert decays[k].fit.residual < 1e-3


# --- what is written ------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def written(oc4, oc4_validation, wind, steady, decays, tmp_path_factory):
    folder = tmp_path_factory.mktemp("validation") / "out"
    study = StudyValidation(
        operating_points=oc4, comparisons=(oc4_validation, wind, steady), decays=tuple(decays)
    )
    with logged_command():
        note_records(oc4.model.source.study)
        return folder, write_document(validation_document(study), folder, images=True).files


def test_report_is_one_page_with_everything(written):
    folder, files = written
    page = (folder / "validation.html").read_text()
    assert " thesis" not in page
    assert "http://" not in page.replace("http://www.w3.org", "")
    assert page.count("<figure id") == len([f for f in files if f.suffix == ".svg"])
    assert "reference/ww11_s1.outb" in page
    assert "reference/decay_heave.outb" in page
    assert "fowtio validate oc4.fowt -o validation" in page
    assert len(re.findall(r"[0-9a-f]{64}", page)) > 30
    raos, overview = (part.split("</table>")[0] for part in page.split('<div class="heat">')[2:4])
    assert raos.count('title="pass; tolerance') == 26  # magnitudes and phases in white noise
    assert overview.count('title="pass; tolerance') > 25
    assert 'title="fail' not in overview
    assert "whose effect on the results is small" in page
    assert not re.search(r"\bnan\b", re.sub(r"<svg.*?</svg>", "", page, flags=re.S))


def test_workbook_has_the_same_numbers(written, wind):
    book = openpyxl.load_workbook(written[0] / "validation.xlsx", read_only=True)
    assert {
        "Overview",
        "white_noise",
        "operating",
        "operating (2)",
        "Decay tests",
        "Provenance",
    } <= set(book.sheetnames)
    rows = list(book["operating"].iter_rows(values_only=True))
    head = next(r for r in rows if "σ error [%]" in r)
    pitch = next(r for r in rows[rows.index(head) :] if r[0] == "PtfmPitch")
    assert pitch[head.index("σ error [%]")] == pytest.approx(
        100 * of(wind, "PtfmPitch").prediction.std_error
    )


def test_pictures_are_drawn(written):
    pictures = [f for f in written[1] if f.suffix == ".png"]
    assert len(pictures) == 16
    for f in pictures:
        image = np.asarray(Image.open(f).convert("L"))
        assert image.shape[1] > 1000
        assert 0.01 < (image < 128).mean() < 0.3


def test_a_heading_with_a_comma_is_one_column(written):
    table = pd.read_csv(next(written[0].glob("*_spectra.csv")))
    assert "PtfmHeave model, waves alone [(m)²/Hz]" in table
    assert table.iloc[:, -1].notna().any()


def test_tables_for_other_programs(written, oc4_validation):
    table = pd.read_csv(written[0] / "white_noise_waves.csv")
    at = np.argmin(np.abs(table["Frequency [Hz]"] - 0.1))
    f = oc4_validation.estimate.frequency
    assert table["PtfmHeave model [m/m]"][at] == pytest.approx(
        oc4_validation.replay.rao.magnitude[np.argmin(np.abs(f - 0.1)), 1], rel=1e-4
    )


@pytest.mark.slow
def test_command_for_the_rigid_tower(cli, oc4_folder, tmp_path):
    """White noise without the tower mode: within tolerance, with the documented keys."""
    result = cli(
        "validate",
        oc4_folder / "oc4_rigid_tower.fowt",
        "-o",
        tmp_path / "out",
        "--no-quadratic",
        "--no-figures",
        "--json",
    )
    assert result.code == 0, result.err
    document = json.loads(result.out)
    assert {c["std_verdict"] for c in document["channels"].values()} == {"pass"}
    assert {
        "std_error",
        "rao_error",
        "peak_error",
        "peak_frequency_error",
        "coherence_mean",
    } <= set(document["channels"]["PtfmSurge"])
    assert "TTDspFA" not in document["channels"]
    assert (tmp_path / "out" / "validation.html").is_file()


# --- the study's tables ---------------------------------------------------------------------------


@pytest.fixture
def study(oc4_folder, tmp_path):
    """Return a maker of the embedded study with changes, its paths made absolute."""

    def make(*changes):
        text = (oc4_folder / "oc4.fowt").read_text()
        for old, new in changes:
            assert old in text
            text = text.replace(old, new)
        for part in ("input/", "linearisation/", "reference/"):
            text = text.replace(f'"{part}', f'"{oc4_folder}/{part}')
        path = tmp_path / "study.fowt"
        path.write_text(text)
        return path

    return make


def test_tables_of_the_study_are_read(study):
    path = study(
        (
            "END of study",
            "--- CHANNELS ---\n2 NChan\nChannel NameInFile Factor\n(-) (-) (-)\nT[#] FairTen# "
            "-\nPtfmSurge X 0.001\nEND of study",
        )
    )
    case = fowtio.load(path)
    reference = case.references[0]
    assert [c[:3] for c in reference.channels] == [
        ("T[#]", "FairTen#", 0.0),
        ("PtfmSurge", "X", 0.001),
    ]
    assert (reference.tolerance_of("TwrBsMyt").std, reference.tolerance_of("TwrBsMyt").rao) == (
        0.03,
        pytest.approx(0.022),
    )
    assert reference.tolerance_of("PtfmHeave").std == 0.02
    assert case.references[1].tolerance_of("TwrBsMyt").std == 0.05
    assert case.references[1].tolerance_of("PtfmYaw").std is None
    assert case.references[1].tolerance_of("PtfmPitch").mean == 0.02
    assert [d.channel for d in case.decays] == ["PtfmSurge", "PtfmHeave", "PtfmPitch", "TTDspFA"]


@pytest.mark.parametrize(
    ("change", "words"),
    [
        (
            ("operating     PtfmSurge   3.0", "elsewhere     PtfmSurge   3.0"),
            "line 53: elsewhere: no reference time series of this load case",
        ),
        (
            ("operating     PtfmSurge   3.0", "operating     PtfmSurge   -3.0"),
            "line 53: Std is -3.0, expected a number above 0",
        ),
        (("operating     PtfmSurge   3.0", "operating     PtfmSurge   x"), "line 53: Std is 'x'"),
        (("decay_surge", "decay_sway"), "line 64: DecayFile is "),
        (
            (
                "END of study",
                "--- CHANNELS ---\n1 NChan\nChannel NameInFile Factor\n(-) (-) (-)\nT[#] Tension "
                "-\nEND of study",
            ),
            "# must stand in both",
        ),
    ],
)
def test_mistakes_in_the_tables_are_named(study, change, words):
    with pytest.raises(CaseError, match=re.escape(words)):
        fowtio.load(study(change))


@pytest.mark.parametrize(
    ("pattern", "name", "yes"),
    [
        ("T[*", "T[2]", True),
        ("*", "PtfmYaw", True),
        ("Ptfm*", "TTDspFA", False),
        ("T[2]", "T[2]", True),
        ("t[2]", "T2", False),
    ],
)
def test_patterns(pattern, name, yes):
    assert matches(pattern, name) is yes


@pytest.mark.slow
def test_a_figure_says_if_an_rao_is_not_evaluated(oc4):
    comparison = validate_reference(oc4, oc4.model.source.study.references[0])
    surge = of(comparison, "PtfmSurge")
    assert _rao_result(comparison, surge).endswith("%: pass")
    small = replace(surge, checks=tuple(replace(c, negligible=True) for c in surge.checks))
    assert _rao_result(comparison, small) == "not evaluated"


def test_a_report_without_decay_tests_does_not_announce_them(oc4, steady):
    document = validation_document(
        StudyValidation(operating_points=oc4, comparisons=(steady,), decays=())
    )
    assert not re.search(r"</span>[^<]*[Dd]ecay|Errors of the decay", to_html(document, {}, {}))


def test_a_report_of_decays_alone_opens_with_them_and_names_its_limits(oc4, decays):
    study = StudyValidation(operating_points=oc4, comparisons=(), decays=tuple(decays[:1]))
    _, remark, figure, _ = validation_document(study).cover.opening
    assert f"waves and wind (only decays of {decays[0].channel} are compared)" in remark
    assert figure.group == "decays"


def test_load_cases_with_similar_names_keep_their_own_figures_and_files(oc4, oc4_validation):
    plus, minus = (replace(oc4_validation, case=name) for name in ("heading +30", "heading -30"))
    study = StudyValidation(operating_points=oc4, comparisons=(plus, minus), decays=())
    assert len(_spectra_files(study)) == 2
    assert overlays.overlay(plus, "").group != overlays.overlay(minus, "").group


@pytest.mark.extended
def test_statistics_are_drawn_over_the_wind_speed(oc4_validation, monkeypatch):
    """One comparison stands for three wind speeds."""
    speeds = {copy(oc4_validation): speed for speed in (8.0, 12.0, 16.0)}
    monkeypatch.setattr(overlays, "wind_speeds", lambda study: speeds)
    (drawing,) = overlays.over_wind_speed(None, "OpenFAST")
    surge = next(c.prediction for c in oc4_validation.channels if c.name == "PtfmSurge")
    model, reference = drawing.figure.panels[1].plots[0].curves
    assert model.x.tolist() == reference.x.tolist() == [8, 12, 16]
    assert (model.y[0], reference.y[0]) == pytest.approx((surge.std, surge.std_reference))
    assert "PtfmSurge" in oc4_validation._repr_html_()
