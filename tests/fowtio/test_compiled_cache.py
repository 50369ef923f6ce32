"""Compiled functions run whatever the state of their cache."""

import runpy
import sys
from functools import partial
from types import ModuleType

import numba
import pytest

from fowtio.cache import CACHE_VARIABLE

pytestmark = pytest.mark.extended

SOURCE = """
from fowtio_model.compiled import compiled

@compiled
def double(x):
    if x < 0:
        raise ValueError("negative")
    return 2 * x
"""


@pytest.fixture
def imported(tmp_path, monkeypatch):
    """Return a function that imports `double` as a new process would."""
    monkeypatch.setattr(numba.config, "CACHE_DIR", "")
    monkeypatch.setenv(CACHE_VARIABLE, str(tmp_path / "cache/fowtio"))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setitem(sys.modules, "loops", ModuleType("loops"))
    (tmp_path / "loops.py").write_text(SOURCE)
    return lambda: runpy.run_path(str(tmp_path / "loops.py"), run_name="loops")["double"]


@pytest.mark.parametrize("suffix", ["nbi", "nbc"])
def test_a_damaged_file_is_replaced(imported, tmp_path, suffix):
    imported()(1)
    (file,) = tmp_path.glob(f"__pycache__/*.{suffix}")
    file.write_bytes(file.read_bytes()[:40])
    assert imported()(2) == 4
    assert file.stat().st_size > 40
    with pytest.raises(ValueError, match="negative"):
        imported()(-1)


@pytest.mark.parametrize("blocked", [["__pycache__"], ["__pycache__", "cache"]])
def test_a_folder_that_cannot_be_written_is_passed_over(imported, tmp_path, blocked):
    for name in blocked:
        (tmp_path / name).touch()
    assert imported()(2) == 4
    assert any(tmp_path.glob("cache/fowtio/compiled/*/*.nbc")) == ("cache" not in blocked)


def test_a_read_only_installation_gives_its_compiled_code(imported, tmp_path, monkeypatch):
    imported()(1)
    monkeypatch.setattr("fowtio.cache.is_writable", lambda folder: False)
    with numba.core.event.install_recorder("numba:compile") as compilations:
        assert imported()(2) == 4
    assert not compilations.buffer


def test_changed_machine_code_is_not_run(imported, tmp_path, monkeypatch):
    at_exit = []
    monkeypatch.setattr("atexit.register", lambda *call: at_exit.append(call))
    imported()(1)
    next(partial(*call) for call in at_exit if call[0].__module__ == "fowtio.cache")()
    (file,) = tmp_path.glob("__pycache__/*.nbc")
    file.write_bytes(file.read_bytes() + b"unnoticed by Numba")
    assert imported()(2) == 4
    assert b"unnoticed" not in file.read_bytes()
