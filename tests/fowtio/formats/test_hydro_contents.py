"""Readers separate weight and additional matrices from buoyancy, and recompute printed RAOs."""

import re
from dataclasses import replace

import numpy as np
import pytest

from fowtio.formats.hydro.common import hydro_problems
from fowtio.formats.hydro.read import read_hydro
from fowtio_model.conventions import rigid_mass
from fowtio_model.hydro.contents import WEIGHT
from fowtio_model.hydro.evidence import rao_errors
from tests.support.hydro_samples import put, synthetic
from tests.support.hydro_writers import ah1_text
from validation.tools.third_party import SHARED

# A cylinder of radius 9 m and draft 48 m, with its centre of gravity 32 m below still water
AREA, VOLUME, RHO, G = np.pi * 81, np.pi * 81 * 48, 1025.0, 9.80665
BUOYANCY = np.pi * 9**4 / 4 - 24 * VOLUME  # C55 / (ρ g)
RADII = "-32.0\n Radii of gyration: 40 0 0\n 0 40 0\n 0 0 7"


def cylinder(folder, mass, centre, spring=0.0, origin=0.0):
    """Write a .out file with invented loads, and the RAOs in surge and pitch; masses per ρ."""
    tilt = BUOYANCY + 32 * mass
    text = f""" WAMIT
  Period       Time
 Gravity: {G} Length scale: 1.0
 Water depth: infinite Water density: {RHO}
 XBODY = {origin} YBODY = 0 ZBODY = {origin} PHIBODY = {origin}
 Volumes (VOLX,VOLY,VOLZ): {VOLUME} {VOLUME} {VOLUME}
 Center of Buoyancy (Xb,Yb,Zb): 0 0 -24
 C(3,3),C(3,4),C(3,5): {AREA} 0 0
 C(4,4),C(4,5),C(4,6): {tilt} 0 0
 C(5,5),C(5,6): {tilt} 0
 Center of Gravity  (Xg,Yg,Zg): {centre}
"""
    for w in (0.1, 0.3, 0.6):
        inertia = mass * np.array([[1, -32], [-32, 1600]]) + (1e4 - 10j) * np.eye(2)
        force = np.array([100j, -2000j])
        raos = np.linalg.solve(np.diag([spring, G * tilt]) - w**2 * inertia, G * force)
        text += f"\n Wave period (sec) = {2 * np.pi / w}\n ADDED-MASS\n"
        text += "".join(f" {k} {k} 1e4 10\n" for k in range(1, 7))
        tables = {"DIFFRACTION EXCITING FORCES": force, "RESPONSE AMPLITUDE OPERATORS": raos}
        for title, values in tables.items():
            text += f"\n {title}\n Wave Heading (deg) : 0\n"
            for k, value in zip((1, 5), values, strict=True):
                text += f" {k} {abs(value)} {np.angle(value, deg=True)}\n"
    return put(folder / "hull.out", text)


def assert_right(hydro):
    assert hydro.hydrostatic_stiffness[4, 4] == pytest.approx(RHO * G * BUOYANCY)
    assert rao_errors(hydro).max() < 1e-6  # the file has all digits


def rows(matrix):
    return "\n".join(" ".join(map(str, row)) for row in RHO * matrix)


def test_a_free_body_with_only_the_height_of_its_centre_of_gravity(tmp_path):
    assert_right(read_hydro(cylinder(tmp_path, VOLUME, RADII)))
    assert rao_errors(read_hydro(cylinder(tmp_path, VOLUME, RADII, origin=-20))).max() < 1e-6


def test_raos_of_other_matrices_are_a_problem(tmp_path):
    hydro = read_hydro(cylinder(tmp_path, VOLUME, RADII, spring=100.0))
    assert any("RAO" in text for text in hydro_problems(hydro))


def test_the_mass_of_a_body_on_tendons(tmp_path):
    mass = 0.74 * VOLUME
    matrix = rows(rigid_mass(mass, [0, 0, -32], mass * (1600 - 32**2) * np.eye(3)))
    printed = f"0 0 -32\n Global body and external mass matrix:\n{matrix}"
    assert_right(read_hydro(cylinder(tmp_path, mass, printed)))

    path = cylinder(tmp_path, mass, "0 0 -32", spring=100.0)
    springs = rows(np.diag([100.0, 0, 0, 0, 0, 0]))
    control = f"Title\n1 0 1 1\n{RHO} RHO\n0 0 -32 XCG\n1 IMASS\n{matrix}\n0\n1\n{springs}\n0\n0\n"
    put(tmp_path / "hull.frc", control)
    assert_right(read_hydro(path))
    put(tmp_path / "hull.frc", control.replace("-32 XCG", "0 XCG"))  # of another run
    assert read_hydro(path).contents.may_include == WEIGHT
    stated = read_hydro(path, weight=(RHO * mass, [0, 0, -32]))
    assert stated.hydrostatic_stiffness[4, 4] == pytest.approx(RHO * G * BUOYANCY)


def test_the_diagonal_damping_of_a_database(tmp_path):
    text = re.sub(r"(FIDD\s+1\s+)\S+", r"\g<1>7.0", ah1_text(synthetic(), (0, 0, -2)))
    damping = read_hydro(put(tmp_path / "h.AH1", text)).contents.additional["damping"]
    assert damping[[0, 0, 4], [0, 4, 4]] == pytest.approx([7, -14, 28])


@pytest.mark.reference("formats")
@pytest.mark.parametrize("name", ["box1", "cylinder"])
def test_the_raos_that_aqwa_printed(name):
    hydro = read_hydro(SHARED / f"formats/aqwa/{name}.LIS")
    assert not hydro.contents.additional
    assert rao_errors(hydro).max() < 0.005  # forces have three digits
    assert rao_errors(replace(hydro, excitation=hydro.excitation.conj())).max() > 1


@pytest.mark.parametrize("padding", ["", "      "])
def test_titles_of_a_listing_may_have_any_blanks(tmp_path, padding):
    mass = rigid_mass(VOLUME, [0, 0, -32], VOLUME * (1600 - 32**2) * np.eye(3))
    printed = f"0 0 -32\n Global body and external mass matrix:\n{rows(mass)}"
    printed += f"\n Global external stiffness matrix:\n\n{rows(np.diag([100.0, 0, 0, 0, 0, 0]))}"
    path = cylinder(tmp_path, VOLUME, printed, spring=100.0)
    put(path, re.sub(" *([:=])", rf"{padding}\1", path.read_text()))
    hydro = read_hydro(path)
    assert_right(hydro)
    assert hydro.contents.additional["stiffness"][0, 0] == pytest.approx(100 * RHO)
