"""The scorecard: its criterion, its references, and its command from records to report."""

import os
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.analysis.load_case_points import named_case
from fowtio.errors import ModelError
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.timeseries import TimeSeries
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE, load
from tests.support import ROOT
from validation.tools.scorecard import draw, references, report, score, simulate
from validation.tools.scorecard.tables import peak_score

pytestmark = pytest.mark.extended

FOLDER = ROOT / report.FOLDER
REFERENCE = {"mean": -8.0, "std": 2.0, "del": 4.0, "maximum": 0.0, "minimum": -16.0}


def scored(interval=0.0, channel="PtfmSurge", **model):
    intervals = {f"{key}_interval": interval for key in score.TOLERANCES}
    reference = pd.DataFrame([REFERENCE | intervals | {"unit": "m"}], ["PtfmSurge"])
    channels = score.score_channels(pd.DataFrame([REFERENCE | model], [channel]), reference)
    return pd.concat({"a": channels}, names=["case", "channel"])


def sine_record():
    """Return 3 + 2 sin(2π 0.1 Hz t) in every channel, after a transient of another size."""
    time = np.arange(0, 1100.1, 0.25)
    units = references.CHANNELS | {"PtfmPitch": "deg", "FAIRTEN1": "kN", "ANCHTEN1": "N"}
    signal = 3 + np.where(time > 200, 2, 9) * np.sin(2 * np.pi * 0.1 * time)
    data = np.tile(signal[:, None], len(units))
    return TimeSeries(time=time, data=data, names=tuple(units), units=tuple(units.values()))


@pytest.fixture
def spar(tmp_path):
    """A copy of the spar's study with all files of its deck."""
    for name in ("scorecard/spar_5mw", "scorecard/turbines", "oc3_spar", "oc4_deepcwind/input"):
        shutil.copytree(ROOT / "validation" / name, tmp_path / name)
    return tmp_path / "scorecard/spar_5mw/study.fowt"


@pytest.mark.parametrize(
    ("change", "verdict"),
    [
        ({"mean": -8.29}, "holds"),  # 3 % of 8 + 2
        ({"mean": -7.69}, "fails"),
        ({"std": 2.09}, "holds"),
        ({"std": 1.89}, "fails"),
        ({"del": 4.21}, "fails"),
        ({"del": 4.29, "interval": 0.1}, "holds"),
        ({"del": 4.31, "interval": 0.1}, "fails"),
        ({"maximum": 50.0}, "holds"),
        ({"std": np.inf}, "fails"),
        ({"del": np.nan}, "missing"),
        ({"channel": "PtfmSway"}, "missing"),
    ],
)
def test_the_criterion(change, verdict):
    assert scored(**change)["verdict"].item() == verdict


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({"std": 2.06}, "worse: a PtfmSurge: std_error 2.0 → 3.0 %"),
        ({"std": 2.02}, "better: a PtfmSurge: std_error 2.0 → 1.0 %"),
        ({"channel": "PtfmSway"}, "worse: a PtfmSurge: holds → missing"),
        ({"std": 2.04, "maximum": 1.6}, "worse: a PtfmSurge: maximum_error 0.0 → 10.0 %"),
        ({"std": 2.04, "maximum": np.nan}, "worse: a PtfmSurge: maximum_error 0.0 → nan %"),
    ],
)
def test_every_change_from_the_baseline_is_listed(change, expected):
    assert score.changes(scored(std=2.04), scored(**change)) == [expected]


def test_a_removed_load_case_is_a_change():
    both = pd.concat([scored(), scored().rename(index={"a": "b"})])
    assert score.changes(both, scored()) == ["worse: b PtfmSurge: holds → not scored"]


def test_stored_statistics_of_a_sine(spar, tmp_path):
    """The tolerance is the width of one of the 256 rainflow classes."""
    case = load(spar)
    storm = case.cases[2]
    spar.with_name("storm.nc").unlink()
    for seed in ("s1", "seed2"):
        simulate.store_record(case, storm, write_outb(sine_record(), tmp_path / f"{seed}.outb"))
    stored = references.read_reference(case, storm)
    assert list(stored.seed.values) == ["s1", "seed2"]
    found = references.pooled_statistics(stored, 3600)[list(score.STATISTICS)]
    for name, factor, m in (("PtfmPitch", np.pi / 180, 4), ("T[1]", 1e3, 4), ("RootMxb1", 1, 10)):
        expected = factor * np.array([3, np.sqrt(2), 4 * 0.1 ** (1 / m), 5, 1])
        assert found.loc[name].values == pytest.approx(expected, rel=1 / 256)
    assert "T_a[1]" in found.index
    assert "GenPwr" not in found.index


def test_an_unstable_record_is_not_stored(spar, tmp_path):
    case, series = load(spar), sine_record()
    spar.with_name("storm.nc").unlink()
    growing = replace(series, data=(series.data - 3) * np.exp(series.time[:, None] / 200))
    with pytest.raises(ModelError, match="indicates an instability"):
        simulate.store_record(case, case.cases[2], write_outb(growing, tmp_path / "s1.outb"))
    assert not spar.with_name("storm.nc").exists()


def test_a_record_without_a_channel_is_refused():
    series, state = sine_record(), load(FOLDER / "spar_5mw/study.fowt").cases[0]
    with pytest.raises(ModelError, match="PtfmSurge is missing"):
        references.reduce_record(replace(series, names=("x", *series.names[1:])), state, 200)


@pytest.mark.ci_cases("../../oc3_spar/input/hydro/oc3.3-7-8")
@pytest.mark.parametrize(
    ("file", "old", "new"),
    [
        ("study.fowt", "8.2", "8.3"),
        ("ElastoDyn.dat", "True   EdgeDOF", "False  EdgeDOF"),
        ("../../oc3_spar/input/MAP.dat", "902.2", "903.2"),
        ("../../oc3_spar/input/hydro/oc3.3", "7", "8"),
        ("../../oc4_deepcwind/input/DISCON.IN", "-700.0", "-600.0"),
    ],
)
def test_a_changed_input_invalidates_the_reference(spar, file, old, new):
    main, path = spar.with_name("main.fst"), spar.parent / file
    main.write_text(main.read_text().replace("- time step", "- comment 2 on the time step"))
    assert references.read_reference(load(spar), load(spar).cases[0]).seed.size
    path.write_text(path.read_text().replace(old, new))
    with pytest.raises(ModelError, match="has changed since OpenFAST was run"):
        references.read_reference(load(spar), load(spar).cases[0])


@pytest.mark.parametrize("floater", draw.FLOATERS)
def test_studies_are_as_drawn_with_all_degrees_of_freedom(floater):
    text = (FOLDER / floater / score.STUDY).read_text()
    assert text == draw.study_text(floater, Path("main.fst"))
    assert draw.draw_load_cases(1)[floater] != draw.draw_load_cases()[floater]
    elastodyn = read_input(read_input(FOLDER / floater / "main.fst").file("EDFile"))
    locked = {name for name in elastodyn.entries if "dof" in name and not elastodyn.flag(name)}
    assert locked == {"teetdof", "pitchdof"}


def test_the_documentation_has_the_figures_of_the_baseline():
    for name, text in report.generated_pages(ROOT).items():
        assert (ROOT / name).read_text(encoding="utf-8") == text, "run make scorecard ACCEPT=1"


@pytest.mark.slow
def test_the_command_reports_a_channel_that_became_worse(tmp_path):
    baseline = score.read_scores(ROOT / report.BASELINE).filter(like="spar_5mw", axis=0)
    baseline.loc[("spar_5mw/high", "NcIMUTAys"), "del_error"] = 0.0
    score.write_scores(baseline, tmp_path / "baseline.csv")
    command = ["score", FOLDER / "spar_5mw", "--baseline", "baseline.csv", "-o", "out"]
    done = subprocess.run(
        [sys.executable, "-m", "validation.tools.scorecard", *command],
        cwd=tmp_path,
        env=os.environ | {"PYTHONPATH": str(ROOT)},
        capture_output=True,
        text=True,
    )
    assert done.returncode == 3, done.stderr
    assert "worse: spar_5mw/high NcIMUTAys: del_error 0.0" in done.stdout
    assert done.stdout.count("worse:") == 1
    assert "spar_5mw/storm" in (tmp_path / "out/scorecard.html").read_text(encoding="utf-8")
    assert score.read_scores(tmp_path / "out/scorecard.csv").index.equals(baseline.index)


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("openfast") is None, reason="OpenFAST is not installed")
def test_a_reference_is_made_with_openfast(tmp_path, monkeypatch):
    """Heave of the barge without wind or drag is linear, so σ must agree without the interval."""
    shutil.copytree(ROOT / "validation/iti_barge/input", tmp_path / "input")
    deck, study = tmp_path / "input/iti.fst", tmp_path / score.STUDY
    deck.write_text(set_values(deck.read_text(), {"DT": "0.1"}))
    row = {"name": "sea", "significant_height": 1.0, "peak_period": 14.0}
    study.write_text(text_by_schema(STUDY_FILE, "Barge", {"deck": deck, "cases": [row]}))
    plan = simulate.reference_plan
    monkeypatch.setattr(simulate, "reference_plan", lambda *a: replace(plan(*a), duration=600.0))
    case = load(study)
    for program in (Path(shutil.which("openfast")), Path("not needed for a stored seed")):
        simulate.complete_reference(
            case, case.cases[0], tmp_path / "runs", program, seeds=1, jobs=1
        )
    (found,) = score.score_study("barge", case)
    assert abs(found.channels.loc["PtfmHeave", "std_error"]) < score.TOLERANCES["std"]


def alert_codes(floater, name):
    study = load(FOLDER / floater / "study.fowt")
    case = named_case(study.cases, name)
    alerts = fowtio.analyse(fowtio.build(study), [case]).alerts
    return {alert.code for alert in alerts}, references.read_reference(study, case)


@pytest.mark.slow
@pytest.mark.parametrize("floater", ["semi_5mw", "semi_15mw"])
def test_the_alert_of_an_idling_rotor_at_rest_agrees_with_openfast(floater):
    """The rotor rests if it turns by less than the spacing of its blades in a batch of 300 s."""
    codes, reference = alert_codes(floater, "storm")
    revolutions = abs(reference.batch_mean.sel(channel="RotSpeed")) * 300 / (2 * np.pi)
    assert ("idling_at_rest" in codes) == bool(revolutions.min() < 1 / 3)


@pytest.mark.slow
def test_the_alert_of_an_idling_rotor_at_rest_names_the_thrust():
    """Where the rotor stops matters: two azimuths differ by more than the averaged thrust."""
    study = load(FOLDER / "semi_5mw" / "study.fowt")
    model, storm = fowtio.build(study), named_case(study.cases, "storm")
    idling = fowtio.analyse(model, [storm])
    (alert,) = [alert for alert in idling.alerts if alert.code == "idling_at_rest"]
    assert "RtAeroFxh" in alert.channels

    def locked_at(azimuth):
        parked = replace(storm.parked, idling=False, azimuth=np.radians(azimuth))
        return fowtio.analyse(model, [replace(storm, parked=parked)])

    def mean_thrust(results):
        return results[0].statistics.select(["RtAeroFxh"]).mean.item()

    assert mean_thrust(locked_at(30)) - mean_thrust(locked_at(90)) > mean_thrust(idling) > 0


@pytest.mark.slow
@pytest.mark.parametrize(("name", "expected"), [("low", True), ("high", False)])
def test_the_turbulent_wake_state_is_reported_at_low_wind_speed(name, expected):
    assert ("turbulent_wake" in alert_codes("semi_22mw", name)[0]) == expected


@pytest.mark.slow
@pytest.mark.parametrize(("floater", "expected"), [("semi_22mw", True), ("semi_15mw", False)])
def test_a_fine_pitch_that_is_rounded_down_is_reported(floater, expected):
    """0.02182 rad is 0.0218199994 in single precision, whereas 0 is exact."""
    assert ("minimum_pitch" in alert_codes(floater, "low")[0]) == expected


def test_a_peak_is_the_larger_extreme_of_a_design_channel():
    """The model chooses the side, and a study of .lin files does not count its record again."""
    names = "PtfmPitch", "T[1]", "RootMxb1", "PtfmHeave"
    cases = "spar_5mw/low", "spar_5mw_files/low"
    channels = pd.MultiIndex.from_product([cases, names], names=["case", "channel"])
    columns = ["maximum_fowtio", "minimum_fowtio", "maximum_error", "minimum_error"]
    rows = [[5, -1, 2, 40], [9, 3, 12, 0], [1, -4, 0, 20], [2, -1, -50, 0]]
    text = peak_score(pd.DataFrame(2 * rows, channels, columns))
    assert (
        text
        == "Of 3 peaks of design channels, 1 are within 10 %, 1 are too low and 1 are too high."
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("code", "channel", "words", "statistic", "wrong", "right"),
    [
        ("blade_stall", "RootMxb1", "RootMxb1", "del", "spar_5mw/storm", "semi_15mw/storm"),
        ("taut_line", "T[1]", "line 1", "maximum", "semi_10mw/storm", "spar_5mw/storm"),
    ],
)
def test_a_linear_load_that_is_a_tenth_below_openfast_is_named(
    code, channel, words, statistic, wrong, right
):
    for name in (wrong, right):
        floater, case = name.split("/")
        study = load(FOLDER / floater / "study.fowt")
        cases = (named_case(study.cases, case),)
        (scored,) = score.score_study(
            floater, replace(study, cases=cases, settings=study.settings.linear)
        )
        warning = dict(zip(scored.codes, scored.alerts, strict=True)).get(code, "")
        error = scored.channels.loc[channel, f"{statistic}_error"]
        assert (error < -10) == (words in warning) == (name == wrong)
        assert bool(warning) == (name == wrong)
