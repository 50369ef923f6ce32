"""Arrays in temporary files, released load cases, and the refusal of jobs that cannot fit."""

import tempfile
from types import SimpleNamespace
from unittest.mock import patch

import numpy as np
import pytest
import scipy
import xarray as xr

import fowtio
from fowtio import capacity, scratch
from fowtio.errors import OutputError
from fowtio.formats.results import read_results
from fowtio.results.simulation import simulated_series
from fowtio_model.environment.wind import WindState
from fowtio_model.environment.wind_field import random_field
from fowtio_model.environment.wind_grid import WindGrid
from tests.fowtio.cli.test_write_paths import file_size_limit


def small_field(allocate):
    """Return 160 s on nine nodes, which are four pieces in time."""
    wind = WindState(mean_speed=10.0, hub_height=90.0, turbulence_intensity=0.15)
    hub, rng = np.array([0, 0, 90.0]), np.random.default_rng(0)
    return random_field(wind, WindGrid(3, 80.0, 80.0), hub, 160.0, rng, allocate)


def test_a_field_in_a_file_is_interpolated_as_the_whole_field_by_scipy():
    """The times cross the ends of all pieces and of the period; the field has single precision."""
    time = np.arange(-5.0, 170.0, 0.037)
    position = np.tile([0.0, 10.0, 70.0], (len(time), 1))
    indices = np.broadcast_arrays(time / 0.1, 0.5, 1.25)  # of time, height and side
    whole = np.moveaxis(small_field(np.empty).varying(slice(None)), -1, 0)
    expected = [scipy.ndimage.map_coordinates(u, indices, order=1, mode="grid-wrap") for u in whole]
    found = small_field(scratch.FileArray).turbulence(time, position)
    np.testing.assert_allclose(found.T, expected, atol=1e-5)


def test_stored_arrays_come_back_and_leave_no_file(tmp_path):
    """The second group moves the store from the memory to a file."""
    groups = [[np.arange(6.0).reshape(2, 3).T, np.array(0.5)], [np.full(999, 1j), np.zeros((0, 2))]]
    with (
        patch.object(tempfile, "tempdir", str(tmp_path)),
        patch.object(scratch, "_STORE_IN_MEMORY", 1000),
    ):
        store = scratch.ArrayStore()
        numbers = [store.add(*group) for group in groups]
    for number, group in zip(numbers, groups, strict=True):
        for found, expected in zip(store[number], group, strict=True):
            np.testing.assert_array_equal(found, expected, strict=True)
    del store
    assert not list(tmp_path.iterdir())


def test_a_full_temporary_folder_is_reported():
    array = scratch.FileArray((100, 2), float)
    with pytest.raises(OutputError, match="TMPDIR"), file_size_limit(100):
        array[:] = np.ones((100, 2))


def test_the_limit_of_a_container_counts(tmp_path):
    pytest.importorskip("resource", reason="Windows has no control groups")
    (tmp_path / "unlimited").write_text("max\n")
    (tmp_path / "limited").write_text("1000000\n")
    with patch.object(capacity, "_CONTAINER_LIMITS", [*tmp_path.iterdir(), tmp_path / "absent"]):
        assert capacity.memory_limit() == 1e6


def test_a_misspelt_temporary_folder_is_not_passed_over(tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path / "scratsh"))
    with pytest.raises(fowtio.ModelError, match=r"TMPDIR is .*scratsh, which is not a folder"):
        capacity.require_capacity("a job", 0.0, str, temporary=1e9)


def test_a_job_needs_room_for_its_temporary_files():
    """A quarter of the job would fill the disk, and the remedy leaves half of that free."""
    with patch("shutil.disk_usage", return_value=SimpleNamespace(free=1e9)):
        capacity.require_capacity("a job", 0.0, str, temporary=1e9)
        with pytest.raises(fowtio.ModelError, match=r"4\.0 GB of temporary.*TMPDIR.* 0\.125$"):
            capacity.require_capacity("a job", 0.0, str, temporary=4e9)


@pytest.mark.parametrize(
    ("options", "remedy"),
    [({"duration": 1e7}, "several seeds"), ({"duration": 600.0, "step": 1e-7}, "longer time step")],
)
def test_a_simulation_that_cannot_fit_is_refused(oc4_loads, options, remedy):
    with (
        patch.object(capacity, "memory_limit", return_value=16e9),
        pytest.raises(fowtio.ModelError, match=f"GB of memory.*{remedy}"),
    ):
        simulated_series(oc4_loads["operating"], **options)


@pytest.mark.parametrize(("command", "remedy"), [("simulate", "--duration"), ("run", "NFreq")])
def test_the_advice_on_a_lack_of_memory_fits_the_command(cli, command, remedy):
    with patch("fowtio.cli.program.app", side_effect=MemoryError):
        found = cli(command)
    assert found.code == 1
    assert remedy in found.err


@pytest.mark.slow
@pytest.mark.parametrize("words", ["run", "simulate --release heave=2 --duration 1e7"])
def test_a_run_or_an_event_that_cannot_fit_is_refused(cli, oc4_folder, tmp_path, words):
    with patch.object(capacity, "memory_limit", return_value=1e6):
        found = cli(*words.split(), oc4_folder / "oc4.fowt", "-o", tmp_path / "out")
    assert found.code == 1
    assert "GB of memory" in found.err
    assert not (tmp_path / "out").exists()


@pytest.mark.extended
def test_a_simulation_in_temporary_files_equals_one_in_memory(oc4_loads):
    expected = simulated_series(oc4_loads["storm"], 300.0)
    with patch.object(scratch, "IN_MEMORY", 0):
        found = simulated_series(oc4_loads["storm"], 300.0)
    np.testing.assert_allclose(found.data, expected.data, rtol=1e-6, atol=1e-6)  # single precision


@pytest.mark.slow
@pytest.mark.parametrize("name", ["oc4.fowt", "oc4_operating.fowt", "oc4_moordyn.fowt"])
def test_released_load_cases_give_the_file_of_whole_ones(cli, oc4_folder, tmp_path, name):
    assert cli("run", oc4_folder / name, "--no-figures", "-o", tmp_path).code == 0
    found = read_results(tmp_path / "results.nc")
    expected = fowtio.run_study(oc4_folder / name).to_xarray()
    xr.testing.assert_allclose(found, expected, rtol=1e-9, atol=1e-9)  # rounding
    assert found.attrs["alerts"] == expected.attrs["alerts"]


def test_many_points_at_many_frequencies_are_refused_at_once(cli, oc4_folder, tmp_path):
    points = "".join(f"p{k} {k} 0 10\n" for k in range(300))
    (tmp_path / "a.fowt").write_text(
        f'--- FOWTIO STUDY FILE\nA\n"{oc4_folder}/input/oc4.fst" Deck\n20000 NFreq\n'
        f"--- POINTS ---\nName X Y Z\n{points}END"
    )
    with patch.object(capacity, "memory_limit", return_value=8e9):
        assert "POINTS" in cli("run", tmp_path / "a.fowt", "-o", tmp_path / "out").err


def test_a_range_of_millions_of_periods_is_refused(cli):
    found = cli("convert", "results.nc", "a.4", "--periods", "4:30:0.000001")
    assert found.code == 2
    assert "larger step" in found.err
