"""Moorings, masses and currents that are described in two ways give one result."""

import re
import shutil
from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest

import fowtio
from fowtio.formats.openfast.input import read_input
from fowtio_model.conventions import lever_stiffness
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.mooring.network import usual_dynamics
from fowtio_model.turbine.structure.contributions import (
    hydrostatic_contribution,
    platform_contribution,
)
from fowtio_model.turbine.structure.tower import TOWER_MODES, tower_modes
from tests.support.openfast_samples import set_value

STORM = fowtio.LoadCase(
    name="storm",
    wind_speed=0.0,
    turbulence=None,
    sea=fowtio.SeaState(significant_height=9.0, peak_period=13.0),
    safety=1.35,
)


@pytest.fixture
def deck(oc4_folder, tmp_path):
    return shutil.copytree(oc4_folder / "input", tmp_path / "deck")


def test_a_chain_has_the_same_drag_by_either_diameter():
    """Studless chain has 19.9 t/m³ times its nominal diameter squared, and a C_d of 2.4."""
    nominal = 0.1
    diameter = np.array([nominal, 1.8 * nominal])
    lines = usual_dynamics(np.full(2, 19.9e3 * nominal**2), diameter)
    assert lines.drag * diameter == pytest.approx(2.4 * nominal, rel=0.003)
    assert lines.axial_drag * np.pi * diameter == pytest.approx(1.15 * nominal, rel=0.003)
    assert lines.added_mass * diameter**2 == pytest.approx((1.8 * nominal) ** 2, rel=0.005)


@pytest.mark.slow
def test_a_line_may_be_listed_from_either_end(deck):
    def found():
        results = fowtio.analyse(fowtio.build(deck / "moordyn.fst"), [STORM])
        study = fowtio.fatigue_study(results[0].model, cases=[STORM])
        codes = [{a.code for a in r.alerts if a.severity == "warning"} for r in (results, study)]
        return codes, study.criteria["Line tension"].value

    codes, tension = found()
    text = (deck / "MoorDyn.dat").read_text()
    text, count = re.subn(r"(?m)^(\d +chain +)(\d)( +)(\d)", r"\1\4\3\2", text)
    assert count == 3
    (deck / "MoorDyn.dat").write_text(text)
    assert found() == (codes, pytest.approx(tension, rel=1e-3))


def test_a_point_mass_of_the_tower_is_that_of_its_element(deck):
    plain = fowtio.build(deck / "oc4.fst").tower
    path = deck / "ElastoDyn_Tower.dat"
    set_value(path, "NTwCMass", "2")
    path.write_text(path.read_text() + "TwCMassHtFract TwCMass\n(-) (kg)\n0.72 1e5\n1.0 2e3\n")
    tower = fowtio.build(deck / "oc4.fst").tower
    assert tower.mass == pytest.approx(plain.mass + 1.02e5)
    assert np.array_equal(tower.mass_density, plain.mass_density)  # which gives its sections

    modes = tower_modes(tower, TOWER_MODES)
    added = modes.mass - tower_modes(plain, TOWER_MODES).mass
    height = tower.base_height + tower.length * (0.72 * 1e5 + 2e3) / 1.02e5
    assert added.sum() == pytest.approx(1.02e5)
    assert added @ modes.height / 1.02e5 == pytest.approx(
        height, abs=tower.length / tower.nodes / 2
    )


@pytest.mark.extended
def test_openfast_gets_all_parts_of_a_current(deck, tmp_path, cli):
    (tmp_path / "a.fowt").write_text(
        '--- FOWTIO STUDY FILE\nTide\n"deck/oc4.fst" Deck\n'
        "Name Hs Tp Current NearCurrent NearDir NearDepth UniformCurrent UniformDir\n"
        "tide 2  10 0.1     0.5         30      15        0.6            -90\nEND\n"
    )
    assert cli("openfast", tmp_path / "a.fowt", "--input-only", "-o", tmp_path / "out").code == 0
    sea = read_input(read_input(next((tmp_path / "out").glob("tide*/*.fst"))).file("SeaStFile"))
    names = "CurrSSV0 CurrNSV0 CurrNSDir CurrNSRef CurrDIV CurrDIDir"
    assert [sea.number(name) for name in names.split()] == [0.1, 0.5, 30, 15, 0.6, -90]


@pytest.mark.extended
@pytest.mark.parametrize("curve", [("9999.9E-9",) * 3, ("600", "0.05", "10")])
def test_a_torque_curve_is_followed_from_the_initial_speed(deck, curve):
    """Both give 28 kN m from 12.1 rpm on. The means are those of OpenFAST 5.0.0 in still water."""
    values = dict(zip(("VS_RtGnSp", "VS_Rgn2K", "VS_SlPc"), curve, strict=True))
    for name, value in (values | {"PCMode": "0", "VSContrl": "1", "VS_RtTq": "28000"}).items():
        set_value(deck / "ServoDyn.dat", name, value)
    case = replace(STORM, wind_speed=10.0, sea=fowtio.SeaState(kind="still"))
    results = fowtio.analyse(fowtio.build(deck / "operating.fst"), [case])
    means = [results[0].statistics[name].mean for name in ("PtfmSurge", "TwrBsMyt")]
    assert means == pytest.approx([7.70, 66.9e6], rel=0.02)
    assert "operation" not in {alert.code for alert in results.alerts}


@pytest.mark.parametrize(("version", "corner"), [("2.10", 0.02), ("2.9", 0.2)])
def test_rosco_filters_the_measured_wind_as_its_version_does(deck, version, corner):
    """See WindSpeedEstimator in ROSCO's ControllerBlocks.f90."""
    path = deck / "DISCON.IN"
    text = re.sub(r"(?m)^\S+(?=\s+! F_WECornerFreq)", "0.2", path.read_text())
    path.write_text(
        text if version == "2.10" else re.sub(r".*! F_VSRefSpdCornerFreq.*\n", "", text)
    )
    measured = fowtio.read(path).controller.estimator.measured
    assert np.roots(measured.denominator) == pytest.approx([-corner])


def three_columns(path, shift):
    """Write a hull with the tower on a column, whose centre lies at `shift` in the file."""

    def at(radius, azimuth, z):
        x, y = radius * np.array([np.cos(azimuth), np.sin(azimuth)]) + shift
        return f"[{x:.4f}, {y:.4f}, {z}]"

    corners = np.radians([180, 60, -60])
    text = 'kind = "members"\n'
    for k, (a, b) in enumerate(zip(corners, np.roll(corners, 1), strict=True)):
        for name, joints, section in (
            ("column", f"{at(30, a, -20)}, {at(30, a, 13)}", "diameter = 12.0"),
            ("pontoon", f"{at(30, a, -18)}, {at(30, b, -18)}", "sides = [7.0, 4.0]"),
        ):
            text += f'[[members]]\nname = "{name} {k}"\njoints = [{joints}]\n{section}\n'
            text += 'wall = 0.03\nballast = "variable"\n'
    text += f"[[masses]]\njoint = {at(30, corners[1], 13)}\nmass = 5e4\n"
    text += f"[tower]\njoint = {at(30, corners[0], 13)}\n"
    text += "[mooring]\nline_length = 838.0\nline_diameter = 0.09\n"
    text += f"fairleads = [{', '.join(at(36, a, -14) for a in corners)}]\n"
    text += f"anchors = [{', '.join(at(837.6, a, -200) for a in corners)}]\n"
    path.write_text(text)
    return path


BEAM_WIND = replace(
    STORM,
    wind_speed=11.0,
    wind_heading=np.pi / 2,
    sea=fowtio.SeaState(significant_height=4.0, peak_period=10.0, heading=np.pi / 2),
)


@pytest.mark.slow
def test_a_hull_file_may_have_any_origin(tmp_path):
    def found(name, shift):
        hull = three_columns(tmp_path / f"{name}.toml", shift)
        model = fowtio.build(fowtio.new_study(hull, tmp_path / name, tune=False).study)
        table = fowtio.analyse(model, [BEAM_WIND])[0].to_pandas()
        criteria = fowtio.fatigue_study(model, cases=[BEAM_WIND]).criteria
        return table["mean"], table["std"], [c.value or 0.0 for c in criteria.values()]

    mean, std, criteria = found("centre", (0.0, 0.0))
    moved_mean, moved_std, moved_criteria = found("corner", (30.0, -7.3))
    assert abs(np.degrees(mean["PtfmYaw"])) > 5
    assert (abs(moved_mean - mean) <= 1e-3 * (std + abs(mean))).all()
    assert moved_std.to_numpy() == pytest.approx(std.to_numpy(), rel=2e-3)
    assert moved_criteria == pytest.approx(criteria, rel=2e-3)


def test_buoyancy_and_weight_balance_about_any_origin():
    """An upright body whose weight acts above its centre of buoyancy may yaw freely."""
    centre = np.array([30.0, -7.0, 0.0])
    body = RigidBody(mass=1025e4, centre=centre, inertia=np.eye(3))
    hydro = SimpleNamespace(
        density=1025.0, gravity=9.81, volume=1e4, centre_of_buoyancy=centre - [0, 0, 10]
    )
    buoyancy = np.array([[0.0, 0.0, 1025e4 * 9.81]])
    hydro.hydrostatic_stiffness = lever_stiffness(centre[None], buoyancy)
    angles = np.array([0.05, -0.08, 0.4])
    parts = (
        hydrostatic_contribution(hydro, "", angles),
        platform_contribution(body, 9.81, "", angles),
    )
    load, stiffness = map(
        np.add, *(part.static(np.r_[0, 0, 0, angles]) for part in parts), strict=True
    )
    assert load == pytest.approx(0.0, abs=1.0)
    assert stiffness == pytest.approx(0.0, abs=1.0)


@pytest.mark.slow
def test_a_chain_gives_the_same_loads_by_either_diameter(deck):
    """The same mass less the same buoyancy, with the diameter of its volume in the second file."""

    def found():
        study = replace(fowtio.load(deck / "oc4.fst"), cases=(STORM,))
        options = replace(study.options, line_dynamics="dynamic")
        model = fowtio.build(replace(study, options=options))
        std = fowtio.analyse(model)[0].statistics["T[2]"].std
        return std, fowtio.fatigue_study(model).criteria["Line tension"].value

    nominal = found()
    volumetric = np.sqrt(4 / np.pi * 113.35 / 7850)
    mass = 113.35 + 1025 * np.pi / 4 * (volumetric**2 - 0.0766**2)
    path = deck / "MAP.dat"
    text, count = re.subn(
        r"0\.0766( +)113\.35", rf"{volumetric:.4f}\g<1>{mass:.2f}", path.read_text()
    )
    assert count == 1
    path.write_text(text)
    assert found() == pytest.approx(nominal, rel=0.03)


@pytest.mark.slow
def test_a_hand_over_keeps_the_current_of_its_load_case(deck, tmp_path, cli):
    (tmp_path / "a.fowt").write_text(
        '--- FOWTIO STUDY FILE\nTide\n"deck/oc4.fst" Deck\n'
        "Name Hs Tp Safety Current NearCurrent NearDir NearDepth UniformCurrent UniformDir\n"
        "tide 4  10 1.35   0.1     0.5         30      15        0.6            -90\nEND\n"
    )
    cli("loads", tmp_path / "a.fowt", "--no-figures", "-o", tmp_path / "out")
    (original,) = fowtio.load(tmp_path / "a.fowt").cases
    copy, *_ = fowtio.load(tmp_path / "out" / "handover.fowt").cases
    assert vars(copy.current) == pytest.approx(vars(original.current))
