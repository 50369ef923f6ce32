"""Files as basins and today's programs write them, and names as spreadsheets read them."""

import csv
import re

import h5py
import numpy as np
import pandas as pd
import pytest

import fowtio
from fowtio.errors import FormatError
from fowtio.formats.csv_file import write_csv
from fowtio.formats.hydro.read import read_hydro
from fowtio.formats.openfast.linearisation import read_linearisation
from fowtio.study.load_case_table import load_cases_text, read_load_cases
from fowtio_model.environment.sea import regular_wave
from fowtio_model.turbine.linearisation.turbine import output_index
from tests.support.models import shared_model

TIME = 850 + 0.005 * np.sqrt(70) * np.arange(7000)  # 200 Hz at a scale of 1:70


def record(tmp_path, times, heading="Time (s),Pitch (deg)", separator=","):
    path = tmp_path / "record.txt"
    rows = (f"{time}{separator}{np.cos(k):.3f}" for k, time in enumerate(times))
    path.write_text("\n".join([heading, *rows, ""]))
    return fowtio.read_timeseries(path)


@pytest.mark.parametrize("digits", [".5g", ".1f", ".2f", ".3e"])
def test_rounded_times_become_equally_spaced(tmp_path, digits):
    series = record(tmp_path, [format(time, digits) for time in TIME])
    assert series.time == pytest.approx(TIME, abs=0.004)  # a tenth of a step


@pytest.mark.parametrize("digits", [".5g", ".1f", ".2f"])
@pytest.mark.parametrize("cut", [np.s_[:], np.s_[:3600], np.s_[:3590], np.s_[3500:], np.s_[5001:]])
@pytest.mark.parametrize("scale", [1.0, 70**-0.5])
def test_rounded_times_may_be_cut_shifted_and_scaled(tmp_path, digits, cut, scale):
    rounded = np.array([float(format(time, digits)) for time in TIME[cut]])
    series = record(tmp_path, scale * (rounded - rounded[0] + 0.1234))
    assert np.diff(series.time) == pytest.approx(scale * (TIME[1] - TIME[0]), rel=1e-4)


@pytest.mark.parametrize("times", [np.delete(TIME, np.s_[500:520]), np.repeat(TIME / 10, 3)])
def test_a_gap_or_repeated_rows_are_not_taken_for_rounding(tmp_path, times):
    with pytest.raises(FormatError, match="ascends"):
        record(tmp_path, [f"{time:.5g}" if time > 500 else f"{time:.4f}" for time in times])


@pytest.mark.parametrize("separator", ["\t", ",", ";", "  "])
@pytest.mark.parametrize(
    "heading", ["Time (s) Pitch (deg)", "Time Pitch\n[s] [deg]", "Time (s), Pitch (deg)"]
)
def test_headings_may_have_another_separator_than_the_rows(tmp_path, heading, separator):
    series = record(tmp_path, np.arange(20) / 8, heading, separator)
    assert (series.names, series.units) == (("Pitch",), ("deg",))


@pytest.mark.parametrize("read", [fowtio.read, fowtio.read_timeseries, read_hydro])
@pytest.mark.parametrize(
    ("program", "name", "attributes"),
    [
        ("SIMA", "Condition/Dynamic/Surge", {"start": 0.0, "delta": 0.1}),
        ("HAWC2", "block0000/data", {}),
        ("BEMIO", "simulation_parameters/w", {}),
    ],
)
def test_the_program_of_an_hdf5_file_is_named(tmp_path, read, program, name, attributes):
    with h5py.File(tmp_path / "results.h5", "w") as file:
        file.create_dataset(name, data=np.ones(9)).attrs.update(attributes)
    with pytest.raises(FormatError, match=f"HDF5 file of {program}"):
        read(tmp_path / "results.h5")


@pytest.mark.parametrize("before", [r"Order of outputs:\n.*\n.*\n +1 +", r"\nC: .*\n *"])
def test_an_output_with_nan_is_unknown(oc4_folder, tmp_path, before):
    source = oc4_folder / "linearisation/turbine/U08/m.1.lin"
    (tmp_path / "m.lin").write_text(re.sub(rf"({before})\S+", r"\1NaN", source.read_text()))
    original, found = read_linearisation(source), read_linearisation(tmp_path / "m.lin")
    first, second = (name.split()[1].strip(",") for name in original.output_names[:2])
    assert output_index(found, first) is None
    assert np.array_equal(found.C[output_index(found, second)], original.C[1])


def test_no_name_becomes_a_formula(tmp_path):
    table = pd.DataFrame({"@name": ["=2+3", "+a", "-b", "-", "c"], "value": -1.5})
    rows = list(csv.reader(write_csv(table, tmp_path / "a.csv").read_text().splitlines()))
    assert [row[0] for row in rows] == ["'@name", "'=2+3", "'+a", "'-b", "-", "c"]
    assert rows[1][1] == "-1.5"


def test_guarded_names_are_read_back(tmp_path):
    record(tmp_path, np.arange(20) / 8, "Time (s),-PtfmPitch (deg)")
    fowtio.convert(tmp_path / "record.txt", tmp_path / "a.csv")
    assert "'-PtfmPitch" in (tmp_path / "a.csv").read_text()
    assert fowtio.read_timeseries(tmp_path / "a.csv").names == ("-PtfmPitch",)

    case = fowtio.LoadCase(name="=a,b", wind_speed=0, turbulence=None, sea=regular_wave(2, 9))
    (tmp_path / "b.csv").write_text(load_cases_text([case]))
    (found,) = read_load_cases(tmp_path / "b.csv")
    assert (found.name, found.sea.band) == (case.name, pytest.approx(case.sea.band))


@pytest.mark.parametrize(("heading", "period"), [("f (Hz) S", 2.0), ("ω (rad/s) S", 4 * np.pi)])
def test_the_heading_of_a_spectrum_gives_its_unit(tmp_path, heading, period):
    (tmp_path / "sea.txt").write_text(f"{heading}\n0.4 0\n0.5 10\n0.6 0\n", "utf-8")
    (tmp_path / "a.csv").write_text("Name,WindSpeed,Spectrum\na,0,sea.txt\n")
    (case,) = read_load_cases(tmp_path / "a.csv")
    assert (case.sea.height, case.sea.period) == pytest.approx((4.0, period))


@pytest.mark.extended
def test_a_horizontal_basin_mooring_has_the_stiffness_of_its_springs(oc4_folder):
    """Three taut lines above the water give 3/2 (EA / L0 + T / L) in surge."""
    model = shared_model(oc4_folder / "input/oc4.fst")
    position = np.array(model.mooring.position)
    position[:, 2] = 10.0
    span = np.ptp(np.hypot(*position[:, :2].T))
    for name, value in (("MassDen", 0.1), ("Diam", 0.001), ("EA", 2e7), ("UnstrLen", span - 30)):
        model = model.with_value(name, value)
    model = model.with_value("mooring.position", position)
    spring = 2e7 / (span - 30)
    (result,) = fowtio.analyse(model)
    expected = 1.5 * spring * (1 + 30 / span)
    assert result.point.matrices.stiffness[0, 0] == pytest.approx(expected, rel=1e-3)  # the sag


@pytest.mark.extended
def test_mbc_warns_of_the_rotating_states_of_beamdyn(oc4_folder, tmp_path, cli):
    for file in (oc4_folder / "linearisation/floating/U18").glob("*.lin"):
        text = re.sub(r"ED (?=.*bending-mode DOF of blade (\d))", r"BD_\1 ", file.read_text())
        (tmp_path / file.name).write_text(re.sub(r"(?<=DOF) of blade \d", "", text))
    assert '"beamdyn_states"' in cli("mbc", tmp_path, "--json", "-o", tmp_path / "out").out


def test_frequent_gaps_are_not_taken_for_rounding(tmp_path):
    times = np.arange(0, 3600, 0.5)
    times = times[times % 60 < 55]
    assert record(tmp_path, times).time == pytest.approx(times)
