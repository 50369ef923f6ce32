"""The contents of the wheel, and what `import fowtio` does in a user's process."""

import subprocess
import sys
from pathlib import Path

import pytest
from hatchling.builders.wheel import WheelBuilder

from fowtio.design.floater.examples import EXAMPLES
from tests.support import ROOT


@pytest.fixture(scope="module")
def wheel() -> dict[Path, Path]:
    """The path in the wheel of each file of the clone that is shipped."""
    files = WheelBuilder(str(ROOT)).recurse_included_files()
    return {Path(file.path): Path(file.distribution_path) for file in files}


def files_below(paths) -> set[Path]:
    below = {file.resolve() for path in paths for file in (path, *path.rglob("*"))}
    return {file for file in below if file.is_file() and "__pycache__" not in file.parts}


def test_the_wheel_has_both_packages_and_no_other(wheel):
    assert not files_below(ROOT / name for name in ("fowtio", "model", "templates")) - set(wheel)
    assert {path.parts[0] for path in wheel.values()} == {"fowtio", "fowtio_model"}


def files_of_example(name: str) -> set[Path]:
    location, patterns = EXAMPLES[name]
    study = ROOT / "validation" / location
    by_pattern = [files_below(study.parent.glob(p)) for p in (study.name, *patterns.split())]
    assert all(by_pattern), name
    return set().union(*by_pattern)


@pytest.mark.parametrize("name", EXAMPLES)
def test_the_wheel_has_the_files_of_every_example(name, wheel):
    """`fowtio init` must write the same study from a wheel as from a clone."""
    assert not files_of_example(name) - set(wheel)


def test_the_wheel_has_no_data_that_no_command_needs(wheel):
    """Beside the examples, these are the turbines, the sites and the database of coefficients."""
    cases = ROOT / "validation"
    others = "dtu10mw", "iea15mw", "iea22mw", "sites", "semi_10mw/semi_database.nc"
    needed = files_below(cases / name for name in others).union(*map(files_of_example, EXAMPLES))
    shipped = {file for file in wheel if file.is_relative_to(cases) and file.name != "README.md"}
    assert sorted(shipped - needed) == []


def run_script(folder: Path, text: str) -> subprocess.CompletedProcess:
    (folder / "script.py").write_text(text, encoding="utf-8")
    return subprocess.run([sys.executable, "script.py"], capture_output=True, text=True, cwd=folder)


def test_a_folder_of_data_named_model_does_no_harm(tmp_path):
    (tmp_path / "model").mkdir()
    (tmp_path / "model" / "main.fst").touch()
    done = run_script(tmp_path, "import fowtio; fowtio.SeaState")
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("file", [Path("model.py"), Path("model/__init__.py")], ids=str)
def test_a_users_module_named_model_works_beside_fowtio(file, tmp_path):
    (tmp_path / file).parent.mkdir(exist_ok=True)
    (tmp_path / file).write_text("HEIGHT = 3.0", encoding="utf-8")
    sea = "fowtio.SeaState(significant_height=model.HEIGHT, peak_period=9.0)"
    done = run_script(tmp_path, f"import fowtio, model; print({sea}.significant_height)")
    assert done.stdout == "3.0\n", done.stderr


def test_the_import_leaves_the_allocator_alone(tmp_path):
    """glibc raises its thresholds for the whole process when a large block is freed."""
    script = (
        "import os, tracemalloc; before = dict(os.environ); tracemalloc.start(); import fowtio;"
        "assert os.environ == before; print(tracemalloc.get_traced_memory()[1])"
    )
    peak = int(run_script(tmp_path, script).stdout)
    assert peak < 8e6  # bytes; the imported modules take about 2 MB, and that block took 31 MB
