"""A result depends only on the model, its load case and the settings, in every command."""

import gc
import json
import weakref
from dataclasses import replace

import numpy as np
import openpyxl
import pandas as pd
import pytest

import fowtio
from fowtio.analysis.analyse import iter_results
from fowtio.lifetime.load_table import load_table
from fowtio.report.serialise import plain
from fowtio.validation.compare.sources import read_source
from fowtio_model.loads.statistics import ESTIMATES
from fowtio_model.turbine.aero.aerodynamics import Parked

STUDY = """--- FOWTIO STUDY FILE ---
One operating case and one storm, with settings that are not the defaults
"{deck}" Deck
300 NFreq
10800 Duration
16 NRealisations
7 Seed
True StandardErrors
True AllComponents - which fowtio loads always computes
41 64.3 79.8 TowerSections - and these too
-----
2 NStates
Name WindSpeed Turbulence Hs Tp WaveDir Turbine DLC Hours
(-) (m/s) (-) (m) (s) (deg) (-) (-) (h)
rated 12 ETM-A 2.5 9 30 operating 1.3 8760
storm 42 11 15 14 0 parked 6.1 0
END
"""


def load_case(name, speed=0.0, height=5.0, period=11.0, heading=0.5, **more):
    sea = fowtio.SeaState(significant_height=height, peak_period=period, heading=heading)
    turbulence = "B" if speed else None
    return fowtio.LoadCase(name=name, wind_speed=speed, turbulence=turbulence, sea=sea, **more)


def assert_same(found, expected):
    """Within 0.2 %, the project's limit; means and extremes relative to |value| + σ."""
    assert found.names == expected.names
    for key in ESTIMATES:
        value = getattr(expected, key)
        scale = np.abs(value) + expected.std * (key not in ("std", "equivalent_range"))
        wrong = ~(np.abs(getattr(found, key) - value) <= 2e-3 * scale)
        assert not wrong.any(), (key, np.array(found.names)[wrong])


@pytest.fixture(scope="module")
def study(oc4_folder, tmp_path_factory):
    path = tmp_path_factory.mktemp("analyse") / "two.fowt"
    path.write_text(STUDY.format(deck=(oc4_folder / "input/operating.fst").as_posix()))
    return fowtio.load(path)


@pytest.fixture(scope="module")
def results(study):
    return fowtio.analyse(fowtio.build(study))


@pytest.fixture(scope="module")
def mixed(oc4):
    """Load cases that differ in their frequency grids and channels."""
    cases = [load_case("operating", 11.0), load_case("parked", 11.0, parked=Parked())]
    return fowtio.analyse(oc4.model, cases)


@pytest.mark.extended
def test_run_loads_and_python_agree(cli, study, results, tmp_path):
    run, loads = (
        json.loads(cli(name, study.path, *own, "--json", "--no-figures", "-o", tmp_path / name).out)
        for name, *own in (["run"], ["loads", "--as-is"])
    )
    for (name, channel), row in results.to_pandas(resultants=True).iterrows():
        state, design = run["states"][name], loads["design"][channel]
        found = (state["statistics"] | state["resultants"])[channel]
        assert found == pytest.approx(plain(dict(row)))
        extreme = max(row.expected_maximum, row.expected_minimum, key=abs)
        by_design_case = design["extreme_by_design_case"]
        assert by_design_case.get(results[name].case.design_case, 0) == pytest.approx(extreme)
        for key in ("equivalent_range", "equivalent_range_standard_error") * (name == "rated"):
            assert design[key] == pytest.approx(row[key])
    serious = [
        {
            (a["code"], name)
            for cause in alerts
            for a in (cause, *cause["related"])
            for name in a["states"]
            if a["severity"] != "info"
        }
        for alerts in (run["alerts"], loads["alerts"], plain(results.alerts))
    ]
    # In design loads, these are a criterion and a deficit of the model.
    not_in_loads = {("overspeed", "rated"), ("omitted_physics", "storm")}
    assert serious[0] == serious[2] >= {("air_gap", "storm"), *not_in_loads}
    assert serious[1] == serious[0] - not_in_loads
    (overspeed,) = (row for row in loads["criteria"] if row["name"] == "Overspeed")
    assert overspeed["utilisation"] > 1
    expected = fowtio.Settings(
        frequency_count=300, duration=10800, realisations=16, seed=7, standard_errors=True
    )
    assert fowtio.Settings(**run["settings"]) == fowtio.Settings(**loads["settings"]) == expected


@pytest.mark.slow
def test_the_files_hold_settings_standard_errors_and_one_mean_power(results, tmp_path):
    fowtio.write_results(results, tmp_path, figures=False)
    power = results.to_pandas().loc["rated", "GenPwr"]
    assert power.std_standard_error > 0
    data = fowtio.read(tmp_path / "results.nc")
    assert fowtio.Settings(**json.loads(data.settings)) == results.settings
    assert data.std_standard_error.sel(case="rated", channel="GenPwr") == power.std_standard_error
    book = openpyxl.load_workbook(tmp_path / "results.xlsx")

    def numbers(sheet, label):
        row = next(row for row in book[sheet].values if row[:2] == ("rated", label))
        return [1e6 * value for value in row if isinstance(value, int | float)][:2]

    assert numbers("Rotor", "Generator power [MW]") == pytest.approx(
        power[["mean", "std"]].tolist()
    )
    assert numbers("Statistics", "GenPwr") == numbers("Rotor", "Generator power [MW]")
    sheet = pd.read_excel(tmp_path / "results.xlsx", "Statistics", header=1, index_col=[0, 1])
    assert sheet.index.names == results.to_pandas().index.names == ["case", "channel"]
    assert [name.removesuffix(" [s]") for name in sheet] == list(power.index)
    assert set(power.index) <= set(data.variables)
    in_megawatts = sheet.std_standard_error["rated", "GenPwr"]
    assert 1e6 * in_megawatts == pytest.approx(power.std_standard_error)
    assert ("Seed", "7") in [row[:2] for row in book["Settings"].values]
    page = (tmp_path / "report.html").read_text("utf-8")
    assert "NRealisations" in page
    assert "Standard errors of the statistics" in page


@pytest.mark.slow
def test_a_closed_loop_case_among_other_seas(results):
    case = results["rated"].case
    others = [replace(case, sea=replace(case.sea, significant_height=h)) for h in (0.5, 2.4, 7.0)]
    table = load_table(results.model, [*others, case], results.settings)
    assert_same(table.statistics.take(3), results["rated"].all_statistics)


@pytest.mark.slow
def test_a_case_among_many_wind_speeds(oc4):
    """A table with more than 40 wind speeds is solved in several parts, each at its own speeds."""
    model = oc4.model.with_value("options.drag_model", "relative")
    settings = fowtio.Settings(frequencies=np.linspace(0.005, 0.5, 60))
    cases = [load_case(str(k), speed) for k, speed in enumerate(np.linspace(20.4, 8.4, 41))]
    table = load_table(model, cases, settings)
    for k in (0, 40):
        (alone,) = fowtio.analyse(model, [cases[k]], settings)
        assert_same(table.statistics.take(k), alone.all_statistics)


@pytest.mark.slow
def test_a_parked_case_has_its_own_operating_point(oc4, mixed):
    """The study operates at this wind speed. Feathered blades have a small part of that thrust."""
    (parked,) = fowtio.analyse(oc4.model, [mixed["parked"].case])
    assert_same(parked.all_statistics, mixed["parked"].all_statistics)
    mean = mixed.to_pandas()["mean"].xs("TwrBsMyt", level="channel")
    assert abs(mean["parked"]) < 0.05 * mean["operating"]


def test_a_wind_beyond_the_turbine_data_is_refused(oc4):
    with pytest.raises(fowtio.ModelError, match="5 m/s"):
        fowtio.analyse(oc4.model, [load_case("light", 5.0)])


@pytest.mark.extended
def test_each_load_case_keeps_its_grid_and_channels_in_the_files(mixed, tmp_path):
    assert not np.array_equal(mixed[0].solution.omega, mixed[1].solution.omega)
    assert mixed[0].solution.channels.names != mixed[1].solution.channels.names
    fowtio.write_results(mixed, tmp_path / "out", figures=False, report=False)
    path = tmp_path / "out/results.nc"
    data = fowtio.read(path)
    data[["wind_psd", "std"]].to_netcdf(tmp_path / "small.nc", engine="h5netcdf")
    fowtio.convert(tmp_path / "small.nc", tmp_path / "csv")
    table = pd.read_csv(tmp_path / "csv/wind_psd.csv", index_col="case").dropna()
    for item, side in zip(mixed, read_source(path, "file").sides, strict=True):
        pitch = data.psd.sel(case=item.case.name, channel="PtfmPitch")
        assert 1 / pitch.idxmax() == pytest.approx(item.peak_period[side.names.index("PtfmPitch")])
        # The file holds Hz and periods, so each value is rounded twice.
        np.testing.assert_allclose(side.spectra.omega, item.solution.omega, rtol=1e-15)
        np.testing.assert_allclose(side.spectra.values, item.solution.spectra, rtol=1e-15)
        natural = sorted(side.spectra.natural.values())
        np.testing.assert_allclose(natural, sorted(item.point.modes.frequency), rtol=1e-15)
        np.testing.assert_allclose(2 * np.pi * table.frequency[item.case.name], item.solution.omega)


@pytest.mark.extended
def test_results_of_a_model_without_files_are_written(oc4, mixed, tmp_path):
    model = replace(oc4.model, source=None)
    found = fowtio.analyse(model, [load_case("sea")])
    fowtio.write_results(found, tmp_path, figures=False)
    assert fowtio.read(tmp_path / "results.nc").title == "Model built in Python"
    with pytest.raises(TypeError, match="analyse returns"):
        fowtio.write_results(mixed.case_results, tmp_path)


@pytest.mark.extended
def test_solved_batches_are_released(oc4, monkeypatch):
    monkeypatch.setattr("fowtio.analysis.batches.BATCH_FREQUENCIES", 1)
    operating_points = oc4.with_cases(
        [load_case(str(height), height=height) for height in (1.0, 2.0, 3.0)]
    )
    stream = iter_results(operating_points)
    first = weakref.ref(next(stream).response.motion.base)
    next(stream)
    gc.collect()
    assert first() is None


def test_a_failed_iteration_names_load_case_force_and_residual(oc4):
    with pytest.raises(fowtio.ModelError, match=r"load case 'high'.*drag.*residual \d.*MaxIter"):
        fowtio.analyse(oc4.model, [load_case("high")], fowtio.Settings(max_iterations=1))


def test_invalid_settings_are_listed_together():
    with pytest.raises(ValueError, match=r"seed is 1.5.*duration is nan.*not below.*ascending"):
        fowtio.Settings(
            seed=1.5, duration=np.nan, frequency_low=2, frequency_high=1, frequencies=[2, 1]
        )
