"""A reused value is the one that would be computed, and a changed input is never missed."""

import gc
import weakref
from dataclasses import dataclass, replace
from unittest.mock import Mock

import numpy as np
import pytest

import fowtio
from fowtio import cache
from fowtio.analysis.analyse import solve_model
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.forces import Force
from fowtio_model.loads.periodic import Harmonics
from fowtio_model.values import fingerprint

pytestmark = pytest.mark.extended

SETTINGS = fowtio.Settings(frequency_count=100, realisations=16, wind_grid=5, del_method="dirlik")
VALUE = {"a": (Harmonics(fundamental=1.0, orders=np.array([1]), amplitude=np.array([2j])), None)}


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.setenv(cache.CACHE_VARIABLE, str(tmp_path / "cache"))
    monkeypatch.delenv(cache.REUSE_VARIABLE, raising=False)
    monkeypatch.delenv(cache.SIZE_VARIABLE, raising=False)
    cache.forget()
    return tmp_path / "cache" / "values"


@pytest.mark.slow
def test_results_are_the_same_computed_kept_and_stored(oc4_folder, folder):
    model = fowtio.build(oc4_folder / "oc4_operating.fowt")
    case = model.source.load_cases[-1]

    def result():
        (item,) = solve_model(model, [case], SETTINGS).case_results
        return item.point, fingerprint(item.all_statistics, item.response.motion)

    with cache.without_reuse():
        _, expected = result()
    assert not folder.exists()
    (point, first), (same, second) = result(), result()
    written = {file: file.stat().st_mtime_ns for file in folder.iterdir()}
    cache.forget()
    other, third = result()
    assert first == second == third == expected
    assert point is same is not other
    assert any(file.name.startswith("simulation") for file in written)
    assert written == {file: file.stat().st_mtime_ns for file in folder.iterdir()}
    assert replace(point, notes=()).key is None
    (longer,) = solve_operating_points(model.with_value("mooring.length", 840.0), [case], SETTINGS)
    assert longer.key != point.key
    assert longer.mean_offset["surge"] > point.mean_offset["surge"]


@pytest.mark.slow
def test_a_copy_of_a_study_shares_its_simulations_but_names_its_own_files(tmp_path, folder):
    stored = []
    for name in ("first", "second"):
        study, _ = fowtio.start_study(tmp_path / name)
        model = fowtio.build(study.with_name("oc4_operating.fowt"))
        (result,) = solve_model(model, model.source.load_cases[-1:], SETTINGS).case_results
        assert name in result.point.controlled.rotor_and_controller.controller.source
        stored.append(set(folder.iterdir()))
    assert stored[0] == stored[1]


@pytest.mark.slow
def test_an_operating_point_is_released_without_the_garbage_collector(oc4_folder):
    """The commands search for reference cycles rarely, and a turbine holds tens of megabytes."""
    model = fowtio.build(oc4_folder / "oc4_operating.fowt")
    gc.disable()
    try:
        (point,) = solve_model(model, model.source.load_cases[-1:], SETTINGS).points
        turbine = weakref.ref(point.system.linear_turbine)
        del point
        cache.forget()
        assert turbine() is None
    finally:
        gc.enable()


def test_keys_tell_shapes_types_and_every_element_apart():
    long, changed = np.zeros(5000), 1.0 * (np.arange(5000) == 2500)
    values = [long, long.reshape(2, -1), long.astype(int), {"a": long}, {"a": changed}]
    values += [((1,), 2), ((1, 2),), (12,), "12", None]
    assert len({cache.content_key(value) for value in values} - {None}) == len(values)


def test_code_of_the_user_has_no_key():
    @dataclass(frozen=True)
    class Spring(Force):
        stiffness: float

    assert cache.content_key((1.0, Spring(2.0))) is None
    assert cache.content_key(lambda: 1) is None


@pytest.mark.parametrize(
    "damage", [lambda b: b"", lambda b: b[:-40], lambda b: b.replace(b"Harmonics", b"Harmonicz")]
)
def test_damaged_file_is_replaced(folder, damage):
    compute = Mock(return_value=VALUE)
    cache.disk_cached("test", "1", compute)
    (file,) = folder.iterdir()
    file.write_bytes(damage(file.read_bytes()))
    for _ in range(2):
        cache.forget()
        assert fingerprint(cache.disk_cached("test", "1", compute)) == fingerprint(VALUE)
    assert compute.call_count == 2


def test_folder_that_cannot_be_written_is_not_used(folder):
    folder.parent.write_text("a file in place of the folder")
    assert cache.disk_cached("test", "1", lambda: VALUE) is VALUE


def test_folder_and_memory_are_bounded(folder, monkeypatch):
    monkeypatch.setattr(cache, "MAX_BYTES", 25_000)
    compute = Mock(return_value=np.zeros(1000))
    for key in "12345":
        cache.disk_cached("test", key, compute)
    assert len(list(folder.iterdir())) == 2  # of 8000 bytes and their headers
    for key in "1213":
        cache.memory_cached("few", key, compute, 2)
    assert compute.call_count == 5 + 3
    cache.memory_cached("few", "2", compute, 2)
    assert compute.call_count == 5 + 4
