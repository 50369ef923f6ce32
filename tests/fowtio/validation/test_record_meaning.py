"""Records are what their programs mean, and their wind comes from the best evidence."""

import re
import shutil
import subprocess
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.errors import FormatError
from fowtio.formats.openfast.turbsim import hub_wind, read_turbsim
from fowtio.formats.openfast.turbsim_text import read_nominal_wind
from fowtio.formats.series.channels import ChannelName
from fowtio.formats.series.record import PLATFORM, RecordSetup, read_record
from fowtio.formats.series.spectra import read_frequency_table
from fowtio.openfast.turbsim import _FORM
from fowtio.validation.inference.names import case_names
from fowtio.validation.inference.report import origins_table
from fowtio.validation.inference.study import infer_study
from fowtio.validation.reference.records import _with_wind_at_hub, reference_records
from fowtio_model.timeseries.estimation import estimate
from fowtio_model.timeseries.measurement import wave_spectrum

needs_turbsim = pytest.mark.skipif(not shutil.which("turbsim"), reason="needs TurbSim")
TIME = np.arange(0.0, 600.0, 0.5)


def set_inputs(path, **values):
    text = path.read_text("utf-8")
    for name, value in values.items():
        text, count = re.subn(rf"^\s*\S+(\s+{name}\s)", rf"{value}\1", text, flags=re.M)
        assert count == 1
    path.write_text(text, "utf-8")


def turbsim(path, **changes):
    """Make a field of class B at 12 m/s, whose hub lies between four grid points."""
    grid = {"points": 6, "lateral_points": 6, "hub": 90, "height": 150, "width": 150}
    wind = {"speed": 12, "intensity": "B", "shear": 0.14, "decay": '"default"'}
    path.write_text(_FORM.format(title="test", seed=1, step=0.5, duration=600, **grid, **wind))
    set_inputs(path, **changes)
    subprocess.run(["turbsim", path.name], cwd=path.parent, check=True, capture_output=True)
    return hub_wind(read_turbsim(path.with_suffix(".bts")))[:, 0]


def write_record(path, wind=None):
    columns = {"Time (s)": TIME, "Wave1Elev (m)": 0.0, "RotSpeed (rpm)": 12.0 + np.sin(TIME)}
    if wind is not None:
        columns["Wind1VelX (m/s)"] = wind
    pd.DataFrame(columns).to_csv(path, index=False)
    return path


@pytest.fixture
def cases_of(oc4_folder, tmp_path):
    deck = fowtio.load(oc4_folder / "input/operating.fst")
    return lambda *paths: infer_study(deck, paths, tmp_path / "out").cases


@pytest.fixture
def run(oc4_folder, tmp_path):
    """The folder of a deck `operating.fst` in still water, with the wind field `field.bts`."""
    folder = shutil.copytree(oc4_folder / "input", tmp_path / "run")
    set_inputs(folder / "SeaState.dat", WaveMod=0)
    set_inputs(folder / "InflowWind.dat", WindType=3, FileName_BTS='"field.bts"')
    return folder


@needs_turbsim
@pytest.mark.parametrize(
    "changes",
    [
        {"IEC_WindType": '"2ETM"', "RefHt": 10, "URef": 9, "PLExp": '"default"'},
        {"IEC_WindType": '"1EWM50"', "PLExp": '"default"'},
        {"IEC_WindType": '"2EWM1"', "RefHt": 50},
        {"IECturbc": 11, "WindProfileType": '"LOG"', "RefHt": 10},
        {"IECstandard": 3, "WindProfileType": '"IEC"', "RefHt": 10, "PLExp": '"default"'},
        {"WindProfileType": '"IEC"', "RefHt": 50, "IECturbc": '"A"'},
        {"IECstandard": '"1-ED2"', "HFlowAng": 15},
        {"IECstandard": 1, "TurbModel": '"IECVKM"'},
    ],
)
def test_an_input_means_what_turbsim_writes_in_its_summary(changes, tmp_path):
    turbsim(tmp_path / "a.inp", NumGrid_Z=3, NumGrid_Y=3, **changes)
    given, summary = (read_nominal_wind(tmp_path / name) for name in ("a.inp", "a.sum"))
    # The summary has three decimals, and fits the exponent of a logarithm over half of the rotor.
    assert given[2:] == pytest.approx(summary[2:], abs=0.006)


@needs_turbsim
def test_the_turbulence_comes_from_the_best_evidence(cases_of, run):
    """IEC 61400-1 gives class B a σ of 0.14 (0.75 × 12 + 5.6) = 2.044 m/s."""
    hub = turbsim(run / "field.inp")
    record = write_record(run / "operating.csv", hub)
    summary = (run / "field.sum").read_text()
    of_grid = float(re.search(r"all grid points:\s+u component: *(\S+)", summary)[1])
    assert hub.std() < 0.9 * of_grid
    for origin, std, file in (
        ("TurbSim summary", 2.044, "field.sum"),
        ("TurbSim input", 2.044, "field.inp"),
        ("wind field", of_grid, "field.bts"),
    ):
        (case,) = cases_of(record)
        assert (case.origins["turbulence"], case.turbulence) == (origin, "B")
        assert case.wind.std == pytest.approx(std, rel=0.005)  # the summary averages σ, not σ²
        assert "turbulence" not in case.assumptions
        assert f"turbulence ({origin})" in str(vars(origins_table([case])))
        (run / file).unlink()
    (case,) = cases_of(record)
    assert case.origins["turbulence"] == "channels"
    assert "too low" in case.assumptions["turbulence"]


@needs_turbsim
def test_turbsims_input_replaces_a_deleted_field_and_the_wind_channel(cases_of, run):
    turbsim(run / "field.txt", IECturbc=16.5, HFlowAng=10)
    for name in ("field.bts", "field.sum"):
        (run / name).unlink()
    (case,) = cases_of(write_record(run / "operating.csv"))
    wind = case.wind.speed, case.turbulence, case.wind.shear, np.degrees(case.wind.heading)
    assert wind == pytest.approx((12, 0.165, 0.14, 10))


@needs_turbsim
def test_an_input_that_was_edited_after_the_run_is_not_used(cases_of, run):
    record = write_record(run / "operating.csv", turbsim(run / "field.inp"))
    (run / "field.sum").unlink()
    set_inputs(run / "field.inp", IEC_WindType='"1ETM"')
    (case,) = cases_of(record)
    assert (case.origins["turbulence"], case.turbulence) == ("wind field", "B")
    assert any("field.inp" in remark for remark in case.remarks)


@needs_turbsim
def test_without_a_deck_only_an_unambiguous_file_of_turbsim_is_used(cases_of, tmp_path):
    turbsim(tmp_path / "rated.inp", URef=11.4)
    record = write_record(tmp_path / "a.csv", turbsim(tmp_path / "above.inp"))
    (case,) = cases_of(record)
    assert (case.wind.speed, case.turbulence) == (12, "B")
    turbsim(tmp_path / "other.inp", IECturbc='"C"')
    (case,) = cases_of(record)
    assert case.origins["turbulence"] == "channels"
    assert "other.sum" in case.remarks[0]


@needs_turbsim
def test_stated_wind_speeds_decide_on_seeds(cases_of, tmp_path):
    runs = {"u12_s1": 12, "u12_s2": 12, "u11.8_s3": 11.8}
    for seed, (name, speed) in enumerate(runs.items()):
        wind = turbsim(tmp_path / f"{name}.inp", URef=speed, RandSeed1=seed)
        write_record(tmp_path / f"{name}.csv", wind + 0.5 * seed)  # as in a part of the field
    found = [(case.name, case.wind.speed) for case in cases_of(tmp_path)]
    assert found == [("u11p8_s3", 11.8), ("u12", 12)]


@pytest.mark.extended
def test_neighbouring_recorded_wind_speeds_are_not_seeds(cases_of, tmp_path):
    for seed, speed in enumerate((11.4, 12.0, 12.1)):
        gusts = np.random.default_rng(seed).normal(0.0, 1.8, len(TIME))
        write_record(tmp_path / f"{seed}.csv", speed + gusts - gusts.mean())
    assert [len(case.records) for case in cases_of(tmp_path)] == [1, 2]


@pytest.mark.parametrize(
    ("files", "names"),
    [
        (["r/U11.4.outb", "r/U12_Seed11.outb r/U12_Seed12.outb"], "u11p4 u12"),
        (["r/op12.outb r/op12_s3.outb", "r/s1_storm.out r/s2_storm.out"], "op12 storm"),
        (["calm/main.outb", "storm_s1/main.outb storm_s2/main.outb"], "calm storm"),
        (["a/1/x.out a/2/x.out", "b/1/x.out b/2/x.out"], "a b"),
        (["a/u8.out", "a/u9.out", "b/u8.out", "b/u9.out"], "a_u8 a_u9 b_u8 b_u9"),
        (["r/IEA-15-240-RWT-UMaineSemi_DLC11_U12.outb"], "15_240_rwt_umainesemi_dlc11_u12"),
        (["r/s1.out r/s2.out", "r/s3.out r/s4.out"], "waves waves_no2"),
    ],
)
def test_load_cases_are_named_after_their_files(files, names):
    seeds = [[Path("/runs", name) for name in case.split()] for case in files]
    assert case_names(seeds, ["waves"] * len(files)) == names.split()


def test_translations_along_tilted_axes():
    """OpenFAST 5.0 writes PtfmTDzt = 0.6976 m for a surge of 10 m and a pitch of 4°."""
    tilted = {"PtfmTDxt (m)": 9.9756, "PtfmTDyt (m)": 0.0, "PtfmTDzt (m)": 0.6976}
    angles = {"PtfmRoll (deg)": 0.0, "PtfmPitch (deg)": 4.0, "PtfmYaw (deg)": 0.0}
    table = pd.DataFrame({"Time (s)": TIME, **tilted, **angles})
    values = read_record(table, RecordSetup(), PLATFORM).values
    assert (values["PtfmSurge"][0], values["PtfmHeave"][0]) == pytest.approx((10, 0), abs=1e-4)

    excluded = RecordSetup(channels=(ChannelName("PtfmHeave", ""),))
    assert "PtfmHeave" not in read_record(table, excluded, PLATFORM).values
    table["PtfmTDzi (m)"] = 0.25
    record = read_record(table.drop(columns="PtfmYaw (deg)"), RecordSetup(), PLATFORM)
    assert (record.values["PtfmHeave"][0], "PtfmSurge" in record.values) == (0.25, False)
    assert [finding.subject for finding in record.findings] == ["PtfmSurge", "PtfmSway"]


def test_every_repeated_column_is_checked(tmp_path):
    (tmp_path / "a.csv").write_text("Time (s),A (m),A (m),B (m),B (m)\n0,1,1,2,3\n1,1,1,2,3\n")
    series = fowtio.read_timeseries(tmp_path / "a.csv")
    assert [series.channel(name)[0] for name in ("A", "B:1", "B:2")] == [1, 2, 3]
    with pytest.raises(FormatError, match="B:1 and B:2"):
        series.channel("B")


@pytest.mark.parametrize("invalid", ["NaN", "-Infinity", "*********"])
def test_an_invalid_number_matters_only_in_a_channel_that_is_used(invalid, tmp_path):
    path = tmp_path / "a.out"
    heading = "\nOpenFAST\n\nTime\tPtfmSway\tPtfmSurge\n(s)\t(m)\t(m)\n"
    path.write_text(f"{heading}0.0\t1.0\t2.0\n1.0\t{invalid}\t3.0\n")
    assert list(read_record(path, RecordSetup(), {"PtfmSurge": "m"}).values["PtfmSurge"]) == [2, 3]
    with pytest.raises(FormatError, match="PtfmSway"):
        read_record(path, RecordSetup(), PLATFORM)


@pytest.mark.parametrize(
    ("heading", "omega"),
    [("omega (1/s)", 1.0), ("Angular frequency (1/s)", 1.0), ("f (1/s)", 2 * np.pi)],
)
def test_the_name_tells_what_one_per_second_means(heading, omega):
    table = pd.DataFrame({heading: [1.0, 2.0], "Surge (m/m)": [1.0, 0.5]})
    assert read_frequency_table(table, RecordSetup(), PLATFORM).omega[0] == pytest.approx(omega)


def test_seeds_are_weighted_by_their_length():
    """The statistics are those of all samples together."""
    seeds = [3 * np.sin(0.2 * np.pi * TIME[:400]), np.sin(0.2 * np.pi * TIME)]
    together = np.concatenate(seeds)
    found = estimate(seeds, [seed[:, None] + seed.std() for seed in seeds], 0.5, 50.0)
    mean = (400 * 3 + 1200) / 1600 / np.sqrt(2)
    assert (found.std[0], found.mean[0]) == pytest.approx((together.std(), mean))
    omega, density = wave_spectrum(seeds, 0.5)
    assert density.sum() * np.diff(omega)[0] == pytest.approx(together.var(), rel=1e-3)


def test_a_wind_from_a_low_mast_gains_in_the_mean_but_not_in_turbulence(oc4, oc4_loads):
    reference, result = oc4.model.source.study.references[-1], oc4_loads["operating"]
    result = replace(result, case=replace(result.case, shear=0.14))
    at_mast = 8.0 + np.sin(TIME)
    records = replace(reference_records(reference, result), wind=[at_mast])
    (raised,) = _with_wind_at_hub(records, 10.0, result).wind
    assert raised.mean() / at_mast.mean() == pytest.approx(9**0.14, rel=1e-3)
    assert raised.std() == pytest.approx(at_mast.std())
