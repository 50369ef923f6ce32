"""Studies, results, time series and spectra of RAFT beside each other."""

from __future__ import annotations

import json
import shutil

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.alerts import WARNING, Alert
from fowtio.formats.raft import read_raft_spectra
from fowtio.formats.results import write_netcdf
from fowtio.formats.series.table import write_series_csv
from fowtio.validation.compare.report import case_table, period_table
from tests.support.models import results_of

pytestmark = pytest.mark.extended

OMEGA = np.arange(0.3, 1.5, 0.01)


@pytest.fixture(scope="module")
def folder(oc4, oc4_loads, tmp_path_factory):
    """Results of the embedded study, the same with 10 % more motion, a record and spectra of the
    storm.
    """
    path = tmp_path_factory.mktemp("compare")
    loads = [oc4_loads["white_noise"], oc4_loads["storm"]]
    data = results_of(loads).with_alerts(()).dataset()
    write_netcdf(path / "old.nc", data)
    (path / "new").mkdir()
    write_netcdf(path / "new" / "results.nc", data.assign(1.1 * data[["std", "expected_maximum"]]))
    write_series_csv(
        results_of(loads)["storm"].time_series(duration=3600.0, seed=3), path / "record.csv"
    )
    rows = [f"{w:.5f}\t1.00000\t4.00000\t9.00000" for w in OMEGA]
    heading = (
        "Frequency [rad/s]\t wave_PSD [m^2*s/rad]\t surge_PSD [m^2*s/rad]\t pitch_PSD [deg^2*s/rad]"
    )
    (path / "raft.txt").write_text("\n".join([heading, *rows]) + "\n")
    return path


@pytest.mark.slow
def test_results_with_common_states(folder):
    found = fowtio.compare([folder / "old.nc", folder / "new"])
    assert found.labels == ("old", "new")
    assert [state.name for state in found.cases] == ["white_noise", "storm"]
    assert not found.alerts
    periods = period_table(found)
    assert set(periods.column("Diff.")) == {0.0}
    table = case_table(found, found.cases[1], ["PtfmPitch", "TwrBsMyt"], ["std"])
    np.testing.assert_allclose(table.column("Diff."), 10.0)


@pytest.mark.slow
def test_a_record_finds_its_state(folder, oc4_loads):
    found = fowtio.compare([folder / "record.csv", folder / "old.nc"], discard=0.0)
    (state,) = found.cases
    record, model = state.sides
    assert model.case == "storm"
    assert not found.alerts
    # one hour of a storm: 300 waves give standard deviations within some per cent
    assert record.value("PtfmHeave", "std") == pytest.approx(
        model.value("PtfmHeave", "std"), rel=0.1
    )
    assert record.wave_height == pytest.approx(model.wave_height, rel=0.05)
    # the transfer function estimated from the record is the model's where the waves have energy
    at = 2 * np.pi / 12.0
    heave = [
        abs(np.interp(at, s.transfer.omega, s.transfer.channel("PtfmHeave"))) for s in state.sides
    ]
    assert heave[0] == pytest.approx(heave[1], rel=0.1)


@pytest.mark.parametrize("amplitude", [0.0, 2.0])
def test_records_without_waves_keep_the_means_of_channels_at_rest(cli, tmp_path, amplitude):
    time = np.arange(0, 2000, 0.5)
    surge = 5 + amplitude * np.sin(0.2 * np.pi * time)
    record = pd.DataFrame({"Time (s)": time, "Surge (m)": surge, "ANCHTEN1 (kN)": 900.0})
    files = tmp_path / "a.csv", tmp_path / "b.csv"
    for file in files:
        record.to_csv(file, index=False)
    side = fowtio.compare(files).cases[0].sides[0]
    assert side.value("PtfmSurge", "std") == pytest.approx(amplitude / np.sqrt(2))
    assert side.value("T_a[1]", "mean") == 900e3
    result = cli("compare", *files, "-o", tmp_path / "out")
    assert result.code == 0, result.err


def test_spectra_of_raft(folder):
    """Constant spectra: the variance is their height times the band."""
    content = read_raft_spectra(folder / "raft.txt")
    assert content.names == ("PtfmSurge", "PtfmPitch")
    found = fowtio.compare([folder / "old.nc", folder / "raft.txt"], case="storm")
    side = found.cases[0].sides[1]
    band = OMEGA[-1] - OMEGA[0]
    assert side.value("PtfmSurge", "std") == pytest.approx(2 * band**0.5)
    assert side.value("PtfmPitch", "std") == pytest.approx(np.radians(3) * band**0.5)
    np.testing.assert_allclose(side.transfer.channel("PtfmPitch"), 3.0)
    assert side.value("PtfmSurge", "mean") is None
    assert [alert.code for alert in found.alerts] == ["conditions_differ"]


@pytest.mark.slow
def test_command_writes_report_and_json(cli, folder, tmp_path):
    arguments = [
        "compare",
        folder / "old.nc",
        folder / "new",
        "--no-figures",
        "-o",
        tmp_path / "out",
    ]
    found = json.loads(cli(*arguments, "--json").out)
    pitch = found["states"]["storm"]["channels"]["PtfmPitch"]
    assert pitch["new"]["std"] == pytest.approx(1.1 * pitch["old"]["std"])
    written = {p.name for p in (tmp_path / "out").iterdir()}
    assert written == {"comparison.html", "comparison.xlsx", ".comparison.sha256"}
    assert (
        "no load case 'calm'; there are white_noise, storm" in cli(*arguments, "--case", "calm").err
    )


def test_other_files_are_refused(cli, folder, oc4_folder):
    found = cli("compare", folder / "old.nc", oc4_folder / "input" / "MAP.dat")
    assert found.code == 1
    assert "expected a study, a deck, results of fowtio" in found.err


def test_the_report_has_the_alerts_of_a_model_and_the_options(folder, oc4, oc4_loads, cli):
    loads = [oc4_loads["storm"]]
    alert = Alert(severity=WARNING, code="not_modelled", message="Not modelled: TeetMod.")
    write_netcdf(folder / "teeter.nc", results_of(loads).with_alerts([alert]).dataset())
    files = folder / "old.nc", folder / "teeter.nc"
    assert cli("compare", *files, "--case", "storm", "-o", folder / "out").code == 0
    page = (folder / "out" / "comparison.html").read_text(encoding="utf-8")
    assert "<h3>teeter</h3><ul><li>warning: Not modelled: TeetMod.</li>" in page
    assert "fowtio compare old.nc teeter.nc -o results --case storm<" in page


def test_a_deck_takes_the_conditions_of_a_record(oc4_folder):
    """The deck has white noise, and the record a storm. 5 % is the target against other codes."""
    sources = oc4_folder / "input/oc4.fst", oc4_folder / "reference/storm_moordyn.outb"
    comparison = fowtio.compare(sources)
    model, record = (side.value("TwrBsMyt", "std") for side in comparison.cases[0].sides)
    assert model == pytest.approx(record, rel=0.05)
    assert [alert.code for alert in comparison.alerts] == ["omitted_physics"]  # not the conditions


def test_a_folder_of_records_is_validated(cli, oc4_folder, tmp_path):
    shutil.copy(oc4_folder / "reference/decay_heave.outb", tmp_path)
    result = cli(
        "compare", oc4_folder / "input/oc4.fst", tmp_path, "--json", "-o", tmp_path / "out"
    )
    assert json.loads(result.out)["decays"]["PtfmHeave"]["verdict"] == "pass"


@pytest.mark.slow
def test_natural_periods_are_those_of_the_compared_case(oc4, oc4_loads, tmp_path):
    result = oc4_loads["operating"]
    path = tmp_path / "a.nc"
    write_netcdf(path, results_of([oc4_loads["storm"], result]).with_alerts(()).dataset())
    comparison = fowtio.compare({"a": path, "b": path}, case="operating")
    modes = result.point.modes
    expected = 2 * np.pi / modes.frequency[modes.names.index("surge")]
    assert [s.periods["surge"] for s in comparison.sources] == pytest.approx([expected] * 2)


@pytest.mark.slow
@pytest.mark.parametrize(("turn", "differs"), [(60.0, True), (360.0, False)])
def test_different_wave_headings_are_reported(oc4, oc4_loads, folder, tmp_path, turn, differs):
    data = results_of([oc4_loads["storm"]]).with_alerts(()).dataset()
    write_netcdf(tmp_path / "a.nc", data.assign(sea_heading=data.sea_heading + np.radians(turn)))
    alerts = fowtio.compare([folder / "old.nc", tmp_path / "a.nc"]).alerts
    assert any("wave headings" in alert.message for alert in alerts) == differs


def test_a_record_is_compared_with_the_case_that_the_study_gives_it(oc4_folder, tmp_path):
    record = oc4_folder / "reference/wn7_s1.outb"
    study = tmp_path / "study.fowt"
    study.write_text(
        f'--- FOWTIO STUDY FILE ---\ntest\n"{oc4_folder}/input/oc4.fst" Deck\n'
        "--- LOAD CASES ---\nName Spectrum Hs WaveDir\n"
        "beam white_noise 1.77 90\nhead white_noise 1.77 0\n"
        f'--- REFERENCES ---\nCase RefFiles Discard\nhead "{record}" 2000\n'
    )
    assert fowtio.compare([study, record]).cases[0].sides[0].case == "head"
