"""A folder gives the floater of its deck, whichever further files lie in it.

The folder has one linearisation of the OC4 semisubmersible, its MAP++ file and its coefficients.
"""

import re
import shutil
from dataclasses import replace

import pytest

import fowtio
from fowtio.formats.hydro.wamit import write_wamit
from fowtio.resources import case_folder
from fowtio.results.report.agreement import study_agreement
from fowtio.study.from_files import write_files_study
from tests.support.folders import change, flat_copy
from tests.support.hydro_formats import written
from tests.support.models import shared_model

pytestmark = pytest.mark.extended

OC4, SPAR = case_folder("oc4_deepcwind"), case_folder("oc3_spar")
INPUT, LINEARISED = OC4 / "input", OC4 / "linearisation"


def copy(folder, source, pattern, prefix=""):
    folder.mkdir(exist_ok=True)
    for file in source.glob(pattern):
        shutil.copyfile(file, folder / f"{prefix}{file.name}")


def with_controller_but_no_table(folder):
    copy(folder / "U12", LINEARISED / "free_generator/U12", "*.lin")
    copy(folder, INPUT, "DISCON.IN")


def with_turbine_alone(folder):
    copy(folder / "A", LINEARISED / "turbine/parked", "*.lin")
    copy(folder / "B", LINEARISED / "turbine/U14", "*.lin")


FURTHER_FILES = {
    "wind_without_masses": lambda f: copy(f / "U12", LINEARISED / "floating/U12", "*.lin"),
    "turbine_alone": with_turbine_alone,
    "controller": with_controller_but_no_table,
    "other_hull": lambda f: copy(f, SPAR / "input/hydro", "oc3.*", prefix="A_"),
    "other_lines": lambda f: copy(f, SPAR / "input", "MAP.dat", prefix="A_"),
    # The decks of OpenFAST's tests have the ballast of OC4 in HydroDyn's file.
    "no_ballast": lambda f: change(flat_copy(INPUT / "ElastoDyn.dat", f), PtfmMass=3.85218e6),
    "other_point": lambda f: change(
        flat_copy(INPUT / "ElastoDyn.dat", f), PtfmMass=3.85218e6, PtfmRefzt=5.0
    ),
    "other_nacelle": lambda f: change(flat_copy(INPUT / "ElastoDyn.dat", f), NacMass=280e3),
}


@pytest.fixture
def folder(tmp_path):
    copy(tmp_path / "files", LINEARISED / "floating/U00", "*.lin")
    copy(tmp_path / "files", INPUT, "MAP.dat")
    return tmp_path / "files"


@pytest.fixture
def deck():
    return shared_model(INPUT / "oc4.fst")


def assert_same_floater(model, deck):
    assert model.depth == deck.depth
    assert model.hydro.volume == pytest.approx(deck.hydro.volume, abs=1.0)  # 3 mm of draft
    assert model.platform.mass == pytest.approx(deck.platform.mass, rel=1e-4)
    assert model.platform.centre == pytest.approx(deck.platform.centre, abs=0.02)
    assert model.hydro.added_mass[0] == pytest.approx(deck.hydro.added_mass[0], rel=1e-4, abs=1e4)
    assert model.mooring.length == pytest.approx(deck.mooring.length)
    assert model.additional is None


@pytest.mark.ci_cases("wind_without_masses")
@pytest.mark.parametrize("name", FURTHER_FILES)
def test_a_further_file_changes_no_value_of_the_floater(name, folder, deck, tmp_path):
    copy(folder, INPUT / "hydro", "oc4.*")
    FURTHER_FILES[name](folder)
    assert_same_floater(fowtio.build(write_files_study(folder, tmp_path)[0]), deck)


@pytest.mark.ci_cases("nemoh")
@pytest.mark.parametrize("kind", ["nemoh", "wamit", "capytaine", "ah1"])
def test_the_format_of_the_coefficients_changes_no_value(kind, folder, deck, tmp_path):
    """Nemoh gives no added mass at infinite frequency, and these WAMIT tables have ULEN 2 m."""
    written(kind, deck.hydro, folder)
    study, notes = write_files_study(folder, tmp_path)
    assert_same_floater(fowtio.build(study), deck)
    assert study_agreement(study).holds
    assert all(isinstance(note, str) for note in notes)


def test_the_added_mass_gives_the_density_of_the_water(folder, deck, tmp_path):
    """The same added mass is 2.5 % more if it is divided by the density of fresh water."""
    write_wamit(replace(deck.hydro, density=1000.0), folder / "fresh", length=30.0)
    (folder / "MAP.dat").unlink()
    text = write_files_study(folder, tmp_path)[0].read_text()
    assert re.findall(r"(?m)^(\d+) +(WtrDens|HydroULEN)", text) == [
        ("1000", "WtrDens"),
        ("30", "HydroULEN"),
    ]


def test_the_platform_needs_no_coefficients(folder, deck, tmp_path):
    text = write_files_study(folder, tmp_path)[0].read_text()
    assert re.findall(r"UNKNOWN +(\w+)", text) == ["HydroFile"]
    mass = float(re.search(r"(\d+) +PtfmMass", text)[1])
    assert mass == pytest.approx(deck.platform.mass, rel=1e-4)
