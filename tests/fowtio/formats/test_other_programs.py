"""Decks as openfast_io and later versions of OpenFAST write them, and unusual values in them."""

import shutil
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.errors import FormatError
from fowtio.formats.deck.coverage.entries import input_coverage, omissions
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.seastate import read_seastate
from fowtio.formats.deck.turbine.elastodyn import read_elastodyn
from fowtio.formats.openfast.input import read_input
from fowtio.formats.registry import inspect
from fowtio.openfast.runs import Plan, write_runs
from fowtio.results.checks import operating_point_alerts
from fowtio.study.building.operating_points import check_study
from fowtio_model.environment.current import Current, current_velocity
from fowtio_model.mooring.system import mooring_state
from tests.support import ROOT
from tests.support.folders import change
from validation.tools.third_party import SHARED

HEIGHTS = np.array([0.0, -5.0, -15.0, -100.0])


@pytest.fixture
def deck(oc4_folder, tmp_path):
    return shutil.copytree(oc4_folder / "input", tmp_path / "deck")


def replace_text(path, old, new):
    text = path.read_text()
    assert old in text
    path.write_text(text.replace(old, new))
    return path


def add_after(path, name, *lines):
    text = path.read_text().split("\n")
    end = read_input(path).line(name)
    path.write_text("\n".join([*text[:end], *lines, *text[end:]]))


def omitted(primary):
    return {entry.name for entry in omissions(input_coverage("main", primary))}


@pytest.mark.extended
def test_the_deck_that_openfast_io_wrote_is_the_original(deck):
    """openfast_io 5.0.0 read moordyn.fst and wrote these files; their descriptions are cut off."""
    shutil.copytree(ROOT / "tests/support/data/openfast_io", deck, dirs_exist_ok=True)
    assert omitted(deck / "io.fst") == omitted(deck / "moordyn.fst")
    written, original = (check_study(deck / name) for name in ("io.fst", "moordyn.fst"))
    assert written.points[0].modes.frequency == pytest.approx(original.points[0].modes.frequency)
    assert {a.code for a in operating_point_alerts(written)} <= {
        a.code for a in operating_point_alerts(original)
    }


def test_inputs_of_version_5_1_are_reported_only_if_they_are_on(deck):
    before = omitted(deck / "operating.fst")
    add_after(deck / "SeaState.dat", "CurrDIDir", '"unused" CurrFile - profile')
    add_after(deck / "HydroDyn.dat", "PtfmCOByt", "0 FKMod - switch", '"unused" GeoFile - mesh')
    support = ("0 GSPotent - a", "0 GSShadow - b", "False GSAero - c", "0 NumGSJoints - d")
    add_after(deck / "AeroDyn.dat", "TwrAero", *support)
    assert omitted(deck / "operating.fst") == before
    change(deck / "HydroDyn.dat", FKMod=1)
    change(deck / "AeroDyn.dat", GSAero=True)
    assert omitted(deck / "operating.fst") - before == {"FKMod", "GSAero"}


def test_a_tabulated_current_is_linear_and_constant_beyond_its_ends(deck):
    add_after(deck / "SeaState.dat", "CurrDIDir", '"current.dat" CurrFile - profile')
    change(deck / "SeaState.dat", CurrMod=3)
    (deck / "current.dat").write_text("z u v\n-1 1.0 0.0\n-9 0.6 0.2\n-21 0.0 -0.4\n")
    current = read_deck(deck / "oc4.fst").sea.current
    u, v = np.array([[1.0, 0.8, 0.3, 0.0], [0.0, 0.1, -0.1, -0.4]])
    assert current_velocity(current, HEIGHTS).T[:2] == pytest.approx(np.array([u, v]))
    turned = current.turned(lambda heading: heading + np.pi / 2)
    assert current_velocity(turned, HEIGHTS).T[:2] == pytest.approx(np.array([-v, u]))
    assert "CurrMod" not in omitted(deck / "oc4.fst")

    (deck / "current.dat").write_text("0 1 0\n10 1 0\n")
    with pytest.raises(FormatError, match="heights that descend"):
        read_seastate(deck / "SeaState.dat")


@pytest.mark.filterwarnings("error")
def test_a_current_needs_no_surface_layer():
    current = Current(depth_independent=1.0, near_surface_depth=0.0)
    assert current_velocity(current, HEIGHTS)[:, 0] == pytest.approx(1.0)


def runs_in_currents(deck, folder):
    """Write runs of a deck whose current has the direction DEFAULT, and no surface layer."""
    change(deck / "SeaState.dat", CurrMod=1, CurrSSV0=1.0, CurrNSRef=0, WvCrntMod=2)
    (deck / "a.fowt").write_text(
        "--- FOWTIO STUDY FILE\nCurrents\noc4.fst Deck\n"
        "Name Spectrum Hs Tp WaveDir Current NearCurrent UniformCurrent\n"
        "beam jonswap 0.1 10 90 0 0 0\ncalm still 0 - 0 0 0 0\nebb still 0 - 0 0.1 -0.3 -0.6\nEND\n"
    )
    return write_runs(fowtio.load(deck / "a.fowt"), folder, Plan(duration=20.0, transient=0.0))[1]


@pytest.mark.extended
def test_openfast_gets_the_current_that_was_solved(deck, tmp_path):
    """The limits are those of SeaState's error messages in OpenFAST 5.0."""
    for run in runs_in_currents(deck, tmp_path / "runs"):
        written = read_seastate(tmp_path / "runs" / run.name / "SeaSt.dat")
        solved = run.case.current or Current(sub_surface=1.0)
        expected = current_velocity(replace(solved, depth=200.0), HEIGHTS)
        found = current_velocity(replace(written.current, depth=200.0), HEIGHTS)
        assert found == pytest.approx(expected, abs=1e-9)
        assert not written.input.is_default("CurrSSDir")
        assert written.input.vector("CurrSSV0", "CurrNSV0", "CurrDIV").min() >= 0
        assert written.input.number("CurrNSRef") > 0
        assert written.interaction < 2  # which needs waves along the current


@pytest.mark.parametrize(
    ("tower", "elements"),
    [
        ({"TowerHt": 87.6, "TowerBsHt": 10, "TwrNodes": 20}, [2, 3, 6, 8, 10, 12, 13, 15, 17]),
        ({"TowerHt": 144.386, "TowerBsHt": 15, "TwrNodes": 20}, [1, 3, 5, 7, 10, 12, 14, 16, 18]),
        ({"TowerHt": 115.63, "TowerBsHt": 11, "TwrNodes": 40}, [4, 8, 12, 16, 20, 24, 27, 31, 35]),
    ],
)
def test_tower_masses_on_boundaries_lie_in_the_elements_of_elastodyn(deck, tower, elements):
    """The elements, from 0, are those with a larger TMassDen in the summary of OpenFAST 5.0.0."""
    path = change(deck / "ElastoDyn_Tower.dat", NTwCMass=9)
    rows = "".join(f"0.{k} 1e6\n" for k in range(1, 10))
    path.write_text(f"{path.read_text()}TwCMassHtFract TwCMass\n(-) (kg)\n{rows}")
    found = read_elastodyn(change(deck / "ElastoDyn.dat", **tower), 9.80665).structure.tower
    assert np.flatnonzero(found.point_mass_of(found.nodes)).tolist() == elements


def test_a_soft_spring_may_stretch_to_several_times_its_length(deck):
    """Each line is weightless in water, so its tension is EA times its strain."""
    path = replace_text(deck / "MoorDyn.dat", "835.35", "300.00")
    system = replace(
        read_deck(deck / "moordyn.fst").mooring,
        axial_stiffness=np.full(3, 6e5),
        mass_per_length=np.full(3, 1025 * np.pi / 4 * 0.0766**2 + 1e-3),
    )
    strain = np.hypot(837.6 - 40.868, 200 - 14) / 300 - 1
    assert mooring_state(system, np.zeros(6)).fairlead_tension == pytest.approx(6e5 * strain, 1e-4)
    assert "cannot reach" in inspect(path).problems[0]  # as a chain


@pytest.mark.parametrize("name", ["MAP.dat", "MoorDyn.dat"])
def test_the_check_of_a_mooring_file_solves_its_lines(deck, name):
    assert not inspect(deck / name).problems
    assert "cannot reach" in inspect(replace_text(deck / name, "835.35", "83.535")).problems[0]


def test_the_check_of_hydrodyn_names_missing_coefficients(deck):
    assert not inspect(deck / "HydroDyn.dat").problems
    (deck / "hydro" / "oc4.3").unlink()
    assert "oc4.3" in inspect(deck / "HydroDyn.dat").problems[0]


def test_a_file_that_is_only_parsed_is_not_called_free_of_problems(deck, cli):
    assert "no problems" not in cli("check", deck / "ElastoDyn_Tower.dat").out


@pytest.mark.reference("formats")
@pytest.mark.parametrize(
    ("name", "words"), [("BAR_URC_EDBD.1", "BeamDyn"), ("ws03.0.1", "lacks the wind loads")]
)
def test_the_check_of_a_linearisation_says_what_a_study_would_refuse(cli, name, words):
    assert words in cli("check", SHARED / f"formats/openfast_lin/{name}.lin", "--json").out


@pytest.mark.parametrize(("inertia", "is_reported"), [(0, True), (1, False)])
def test_the_inertia_of_a_coupled_body_differs_only_without_inertialf(deck, inertia, is_reported):
    """See Body_GetCoupledForce in MoorDyn's source."""
    path = deck / "MoorDyn.dat"
    body = (
        "--- BODIES ---\nID Attachment X0 Y0 Z0 r0 p0 y0 Mass CG I Volume CdA Ca\n(-)\n"
        "1 Coupled 0 0 0 0 0 0 1.5e6 0 0 0 0 0\n"
    )
    add_after(path, "dtM", f"{inertia} inertialF - switch")
    head, rule, rest = path.read_text().partition("\n---")
    path.write_text(f"{head}\n{body}{rule[1:]}{rest}")
    assert ("Mass" in omitted(deck / "moordyn.fst")) == is_reported
