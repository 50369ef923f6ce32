"""The lock file, the skips that continuous integration accepts, and the lists in validation/."""

import re
import shutil
import subprocess
import sys
import tomllib

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from tests.support import ROOT
from validation.tools.third_party import MANIFEST, SHARED


def test_the_lock_file_pins_every_dependency():
    """A host or a path in the lock file is no valid pin, and fails here too."""
    lines = (ROOT / "requirements.lock").read_text().splitlines()
    pins = [line.split(" ;")[0].split("==") for line in lines if not line.startswith("#")]
    project = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
    for group in [project["dependencies"], *project["optional-dependencies"].values()]:
        for needed in map(Requirement, group):
            versions = [v for name, v in pins if name == canonicalize_name(needed.name)]
            assert versions or needed.name == "fowtio", f"run make lock: {needed}"
            assert all(v in needed.specifier for v in versions), f"run make lock: {needed}"


@pytest.fixture
def python(tmp_path, monkeypatch):
    """Return a runner of Python in the temporary folder, which also is FOWTIO_SHARED."""
    monkeypatch.setenv("FOWTIO_SHARED", str(tmp_path))
    monkeypatch.setenv("PYTHONPATH", str(ROOT))

    def run(*arguments):
        command = [sys.executable, *arguments]
        return subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)

    return run


@pytest.mark.extended
def test_only_unexpected_skips_fail_continuous_integration(tmp_path, python):
    (tmp_path / "test_module.py").write_text("import pytest\npytest.importorskip('absent')\n")
    (tmp_path / "test_functions.py").write_text(
        "import pytest\n"
        "def test_browser(): pytest.skip()\n"
        "@pytest.mark.parametrize('importer', ['ecospy-2.0'])\n"
        "def test_a_tuned_mass(importer): pytest.skip()\n"
        "def test_known_fault(): pytest.xfail()\n"
    )

    python("-m", "pytest", "--junitxml=report.xml")
    done = python(ROOT / ".ci" / "check_skips.py", "report.xml")
    assert done.returncode == 1
    named = {line.split()[1] for line in done.stderr.splitlines() if line.startswith("error")}
    assert named == {"test_module", "test_browser"}


@pytest.mark.parametrize(("body", "status"), [("pass", 0), ("pytest.skip()", 1)])
@pytest.mark.slow
def test_a_skip_is_excused_only_by_an_absent_folder(tmp_path, python, body, status):
    (tmp_path / "formats").mkdir()
    shutil.copy(ROOT / "tests/conftest.py", tmp_path)
    (tmp_path / "test_folders.py").write_text(
        "import pytest\n"
        "@pytest.mark.reference('formats')\n"
        f"def test_present(): {body}\n"
        "@pytest.mark.reference('formats', 'decks')\n"
        "def test_absent(): assert False\n",
        encoding="utf-8",
    )
    assert python("-m", "pytest", "--junitxml=report.xml").returncode == 0
    done = python(ROOT / ".ci/check_skips.py", "report.xml")
    assert done.returncode == status
    assert re.findall(r"(\d+)  (.+)", done.stdout) == [("1", "decks")]


@pytest.mark.extended
@pytest.mark.parametrize(("case", "outcome"), [("oc4", "1 passed, 2 desel"), ("oc5", "no cases")])
def test_only_the_named_cases_stay_in_continuous_integration(tmp_path, python, case, outcome):
    shutil.copy(ROOT / "tests/conftest.py", tmp_path)
    (tmp_path / "test_cases.py").write_text(
        "import pytest\n"
        "@pytest.mark.parametrize('floater', ['spar', 'oc4', 'barge'])\n"
        f"@pytest.mark.ci_cases('{case}')\n"
        "def test_floater(floater): assert floater == 'oc4'\n",
        encoding="utf-8",
    )
    assert outcome in python("-m", "pytest", "-m", "not slow").stdout


def test_a_shared_folder_that_is_named_must_exist(python, monkeypatch):
    monkeypatch.setenv("FOWTIO_SHARED", "misspelt")
    done = python(ROOT / "validation/tools/third_party.py")
    assert done.returncode == 1
    assert "misspelt" in done.stderr


def test_every_third_party_source_has_a_repository_a_commit_and_a_licence():
    for sources in MANIFEST.values():
        for source in sources:
            if source["repository"] != "none":
                assert {"commit", "licence"} <= set(source), source


@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=pytest.mark.reference(name)) for name in MANIFEST]
)
def test_the_manifest_covers_the_third_party_folder(name):
    folder = SHARED / name
    listed = {folder / "README.md", folder / "LICENSE", folder / "run_all.sh"}  # no test reads them
    for source in MANIFEST[name]:
        for pattern in source["files"]:
            listed.update(folder.glob(pattern))
    files = [path for path in folder.rglob("*") if path.is_file()]
    assert [path for path in files if listed.isdisjoint([path, *path.parents])] == []


def test_the_readme_of_validation_lists_every_folder_script_and_tool():
    folder = ROOT / "validation"
    text = (folder / "README.md").read_text(encoding="utf-8")
    listed = set(re.findall(r"^\| `(.+?)/?` \|", text, re.MULTILINE))
    patterns = ("[a-z]*", "scripts/[a-z]*", "tools/[a-z]*")
    present = {path.relative_to(folder).as_posix() for p in patterns for path in folder.glob(p)}
    assert listed == present - {"README.md"}
    assert [link for link in re.findall(r"\]\((.+?)\)", text) if not (folder / link).exists()] == []
