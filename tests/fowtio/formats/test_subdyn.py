"""SubDyn as others write it: any headings, cables, joints that turn, and the tower in the frame."""

import re
import shutil
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest
from scipy.linalg import eigh

import fowtio
from fowtio.errors import FormatError, ModelError
from fowtio.formats.deck.coverage.entries import input_coverage
from fowtio.formats.deck.subdyn import read_subdyn
from fowtio.formats.openfast.edit import set_values
from fowtio.formats.recording import recording
from fowtio_model.conventions import rigid_mass
from fowtio_model.hull.frame import Beam, BeamFrame, Hinge
from fowtio_model.hull.sections import tube_section
from validation.scripts.elastic_hull import CASE

STAYS = Path(__file__).with_name("stays.dat").read_text()


def read(folder, text):
    (folder / "SubDyn.dat").write_text(text)
    return read_subdyn(folder / "SubDyn.dat")


def with_rows(text, count, *rows):
    """Return a file with further rows at the top of the table below a count."""
    added = "".join(f"{row}\n" for row in rows)
    pattern = rf"(\d+)( +{count}\b.*\n.*\n.*\n)"
    return re.sub(pattern, lambda match: f"{int(match[1]) + len(rows)}{match[2]}{added}", text)


def with_joints(joints):
    """Return the stayed spar with other columns from JointType on, by JointID."""
    text = STAYS
    for joint, columns in joints.items():
        text = re.sub(rf"(?m)^({joint}( \S+){{3}}) 1 0 0 0 0$", rf"\1 {columns}", text)
    return text


def clamped_hertz(hull):
    mesh = hull.frame.mesh
    bodies = [*mesh.masses, *(mass.body for mass in hull.masses)]
    points = np.array([body.centre for body in bodies])
    masses = np.array([rigid_mass(body.mass, np.zeros(3), body.inertia) for body in bodies])
    squared_times = eigh(mesh.mass_matrix(points, points, masses), mesh.stiffness)[0]
    return squared_times[::-1][:5] ** -0.5 / (2 * np.pi)


@pytest.mark.parametrize(
    ("joints", "members", "hertz"),
    [
        ({}, [], [0.149788, 0.149789, 1.97175, 2.01788, 2.01788]),
        ({2: "3 1 2 0.5 3e9"}, [], [0.094327, 0.149789, 1.91519, 1.98919, 2.01788]),
        ({2: "2 0 0 0 0"}, [], [0.088294, 0.088294, 1.94795, 1.94795, 1.97175]),
        ({2: "4 0 0 0 1e9", 5: "2 0 0 0 2e10"}, [], [0.086284, 0.086285, 0.43340, 1.0643, 1.0643]),
        (
            {3: "3 1 2 0 1e9"},
            ["16 3 11 1 1 1c 0", "17 3 9 1 1 2 0"],
            [0.101032, 0.153968, 1.91855, 2.01843, 2.03103],
        ),
    ],
)
def test_cables_and_joints_have_the_frequencies_of_subdyn(tmp_path, joints, members, hertz):
    """CB_frequencies of SubDyn 5.0.0, whose mass matrix lacks the shear deformation."""
    hull = read(tmp_path, with_rows(with_joints(joints), "NMembers", *members)).hull
    assert clamped_hertz(hull) == pytest.approx(hertz, rel=1e-3)


def test_a_mechanism_is_named(tmp_path):
    hull = read(tmp_path, with_joints({5: "3 0 1 0 0"})).hull
    with pytest.raises(ValueError, match=r"motion of member 5, 6$"):
        _ = hull.frame.mesh


def test_a_strut_between_balls_may_spin():
    """It passes no shear, so each of the two beams that hold it deflects as a cantilever."""
    tube = tube_section(210e9, 80e9, 7850.0, 1.0, 0.02)
    mesh = BeamFrame(
        joints=np.outer(range(4), [0.0, 0.0, 10.0]),
        beams=tuple(Beam(str(k), (k, k + 1), np.eye(3), (tube,)) for k in range(3)),
        base=(0, 3),
        hinges=tuple(Hinge(joint, "ball", np.zeros(3)) for joint in (1, 2)),
    ).mesh
    tip = mesh.unit.at([0.0, 0.0, 10.0])[0, 0]
    expected = 10**3 / (3 * tube.rigidity[4]) + 10 / tube.rigidity[0]
    assert tip @ np.linalg.solve(mesh.stiffness, tip) == pytest.approx(expected, rel=1e-9, abs=0)


@pytest.mark.parametrize("columns", ["7 0 0 0 0", "3 0 0 0 1e9", "4 0 0 0 -1"])
def test_an_impossible_joint_is_refused_with_its_line(tmp_path, columns):
    with pytest.raises(FormatError, match="line 31"):
        read(tmp_path, with_joints({2: columns}))


@pytest.mark.parametrize("rename", [reversed, lambda names: (f"{name}1" for name in names)])
def test_the_headings_of_the_tables_have_no_effect(tmp_path, rename):
    text = with_joints({2: "3 0 1 0 3e9"})
    expected = clamped_hertz(read(tmp_path, text).hull)
    text = re.sub(r"(?<= - rows\n).*", lambda match: " ".join(rename(match[0].split())), text)
    with recording() as record:
        assert clamped_hertz(read(tmp_path, text).hull) == pytest.approx(expected)
    entries = input_coverage("subdyn", tmp_path / "SubDyn.dat", record)
    assert [entry for entry in entries if entry.state not in ("used", "no effect")] == []


@pytest.mark.extended
def test_pretension_relaxes_as_it_shortens_the_member_beside_it(tmp_path):
    """A cable as stiff as the mast along which it runs keeps half of its pretension."""
    shutil.copytree(CASE / "input", tmp_path, dirs_exist_ok=True)
    stiffness = 2e11 * np.pi / 4 * 0.1**2
    text = with_rows((tmp_path / "SubDyn.dat").read_text(), "NJoints", "99 0 0 15 1 0 0 0 0")
    text = with_rows(text, "NMembers", "98 1 99 9 9 1c 0", "99 1 99 9 9 2 0")
    text = with_rows(text, "NPropSetsCyl", "9 2e11 8e10 1 0.1 0")
    text = with_rows(text, "NCablePropSets", f"9 {stiffness - 1e6} 0.001 1e6")
    (tmp_path / "SubDyn.dat").write_text(text)
    study = fowtio.load(tmp_path / "main.fst")
    study = replace(study, options=replace(study.options, member_loads=(98, 99)))
    statistics = fowtio.analyse(fowtio.build(study))[0].statistics
    forces = [statistics[name].mean for name in ("M98J1FKze", "M99J1FKze", "M99J2FKze")]
    assert forces == pytest.approx([-5e5, 5e5, 5e5], abs=1.0)  # both weigh 0.4 N


@pytest.fixture(scope="module")
def tower_in_subdyn(tmp_path_factory):
    """Return the study of the elastic OC4 with all but the top metre of its tower in SubDyn."""
    folder = tmp_path_factory.mktemp("tower") / CASE.name
    shutil.copytree(CASE.parent / "oc4_deepcwind/input", folder.parent / "oc4_deepcwind/input")
    shutil.copytree(CASE / "input", folder / "input")
    subdyn, elastodyn = folder / "input/SubDyn.dat", folder / "input/ElastoDyn_Operation.dat"
    text = subdyn.read_text().replace("\n1 1 1 1 1 1 1 1", "\n99 1 1 1 1 1 1 1")
    text = with_rows(text, "NJoints", "98 0 0 48.3 1 0 0 0 0", "99 0 0 86.6 1 0 0 0 0")
    text = with_rows(text, "NMembers", "98 98 1 8 7 1c 0", "99 98 99 8 9 1c 0")
    for label, tube in enumerate(["6.5 0.027", "5.202 0.02305", "3.904 0.0191"], start=7):
        text = with_rows(text, "NPropSetsCyl", f"{label} 2.1e11 8.08e10 8500 {tube}")
    subdyn.write_text(text)
    values = dict.fromkeys(["TwFADOF1", "TwFADOF2", "TwSSDOF1", "TwSSDOF2"], "False")
    values |= dict.fromkeys(["TowerBsHt", "PtfmRefzt", "PtfmCMzt"], "86.6")
    elastodyn.write_text(set_values(elastodyn.read_text(), values))
    return fowtio.load(shutil.copy(CASE / "oc4_elastic.fowt", folder))


@pytest.mark.slow
def test_a_tower_in_subdyn_is_tuned_by_its_real_base(tower_in_subdyn):
    """Its DEL is that with the tower in ElastoDyn, but for shear, torsion and the tower's drag."""
    options = {"search": False, "cases": ["op14"], "wind_speeds": [14.0]}
    model = fowtio.build(tower_in_subdyn)
    assert model.base_moment_channels == ("M98J2MKye", "M98J2MKxe")
    expected = fowtio.tune(fowtio.build(CASE / "oc4_elastic.fowt"), **options).before.fatigue
    assert fowtio.tune(model, **options).before.fatigue == pytest.approx(expected, rel=0.03)
    with pytest.raises(ModelError, match="in SubDyn"):
        fowtio.tune(replace(model, hull=None), **options)


@pytest.mark.extended
def test_a_tower_in_subdyn_is_judged_by_its_members(tower_in_subdyn):
    model = fowtio.build(tower_in_subdyn)
    study = fowtio.fatigue_study(model, cases=model.cases[:2])
    assert "tower_in_subdyn" in {alert.code for alert in study.alerts}
    assert study.criteria["Tower fatigue life"].where in ("M98J1", "M98J2", "M99J1")
    rigid = fowtio.fatigue_study(replace(model, hull=None), cases=model.cases[:2])
    assert rigid.has_verdict
    assert rigid.criteria["Tower fatigue life"].value is None
