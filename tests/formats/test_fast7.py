"""FAST v7 linearisation files of both orders, written here in their layout from known matrices."""

import numpy as np
import pytest
from fast7_samples import fast7_text

from fowtio.errors import FormatError
from fowtio.formats.openfast.fast7 import read_fast7_lin

RNG = np.random.default_rng(11)
Q, AZIMUTHS = 3, 2
DOFS = (
    "Platform horizontal surge translation DOF (internal DOF index = DOF_Sg)",
    "1st tower fore-aft bending mode DOF (internal DOF index = DOF_TFA1)",
    "1st flapwise bending-mode DOF of blade 2 (internal DOF index = DOF_BF(2,1))",
)
CONTROLS = (
    "electrical generator torque       (N·m)   4.30930E+04 op",
    "individual pitch of blade 1       (rad)   5.00000E-02 op",
)
WINDS = ("horizontal hub-height wind speed  (m/s) : See selected wind file for op",)
OUTPUTS = ("PtfmSurge  (m)", "TwrBsMyt  (kN·m)")


def model(u, w, y):
    """Random matrices of one azimuth; those of first order follow from those of second."""
    mass = RNG.normal(size=(Q, Q))
    mass = mass @ mass.T + 5 * np.eye(Q)
    out = {
        "M": mass,
        "C": RNG.normal(size=(Q, Q)),
        "K": RNG.normal(size=(Q, Q)),
        "F": RNG.normal(size=(Q, u)),
        "Fd": RNG.normal(size=(Q, w)),
        "DspC": RNG.normal(size=(y, Q)),
        "VelC": RNG.normal(size=(y, Q)),
        "D": RNG.normal(size=(y, u)),
        "Dd": RNG.normal(size=(y, w)),
        "op": RNG.normal(size=(3, Q)),
        "yop": RNG.normal(size=y),
    }
    inverse = np.linalg.inv(mass)
    out["A"] = np.block([[np.zeros((Q, Q)), np.eye(Q)], [-inverse @ out["K"], -inverse @ out["C"]]])
    forces = np.hstack([out["F"], out["Fd"]])
    out["B"] = np.vstack([np.zeros_like(forces), inverse @ forces])
    return out


def text(order, u, w, y, models, delimiter="\t"):
    return fast7_text(order, DOFS, CONTROLS[:u], WINDS[:w], OUTPUTS[:y], models, delimiter)


def read(tmp_path, content):
    path = tmp_path / "a.lin"
    path.write_bytes(content.encode("latin-1"))
    return read_fast7_lin(path)


@pytest.mark.parametrize("order", [1, 2])
@pytest.mark.parametrize(("u", "w", "y"), [(2, 1, 2), (0, 1, 1), (2, 0, 0), (0, 0, 0)])
@pytest.mark.parametrize("delimiter", ["\t", " "])
def test_what_is_written_comes_back(tmp_path, order, u, w, y, delimiter):
    models = [model(u, w, y) for _ in range(AZIMUTHS)]
    records = read(tmp_path, text(order, u, w, y, models, delimiter))
    assert len(records) == AZIMUTHS
    for k, (lin, m) in enumerate(zip(records, models, strict=True)):
        # five digits were written; second order goes through the inverse of a mass matrix with a
        # condition number below 10
        tolerance = {"rtol": 1e-4, "atol": 1e-3 if order == 2 else 1e-5}
        np.testing.assert_allclose(lin.A, m["A"], **tolerance)
        np.testing.assert_allclose(lin.B, m["B"], **tolerance)
        np.testing.assert_allclose(lin.C, np.hstack([m["DspC"], m["VelC"]]), rtol=1e-4)
        np.testing.assert_allclose(lin.D, np.hstack([m["D"], m["Dd"]]), rtol=1e-4)
        np.testing.assert_allclose(
            lin.state_point, np.concatenate([m["op"][2], m["op"][1]]), rtol=1e-4
        )
        assert lin.azimuth == pytest.approx(2 * np.pi * k / AZIMUTHS, abs=1e-9)
        if order == 2:
            np.testing.assert_allclose(lin.jacobians["M"], m["M"], rtol=1e-4)
    lin = records[0]
    assert lin.state_dof == ("surge", "tower_fa1", "blade2_flap1") * 2
    assert lin.state_rotating.tolist() == [0, 0, 1] * 2
    assert lin.rotor_speed == 1.26711
    if u:
        assert lin.input_names[1].startswith("individual pitch of blade 1")
        assert lin.input_point[:2] == (43093.0, 0.05)
        assert lin.input_rotating[:2].tolist() == [0, 1]
    if w:
        assert lin.input_names[-1].startswith("horizontal hub-height wind speed")
        assert np.isnan(lin.input_point[-1])


SAMPLE = text(1, 2, 1, 2, [model(2, 1, 2) for _ in range(AZIMUTHS)])


def test_every_line_cut_off_is_noticed(tmp_path):
    lines = SAMPLE.rstrip().split("\n")
    for k in range(len(lines)):
        with pytest.raises(FormatError):
            read(tmp_path, "\n".join(lines[:k]) + "\n")


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("NAzimStep     2", "NAzimStep     3"),
        ("MdlOrder                   1", "MdlOrder                   3"),
        ("DOFs                       3", "DOFs                       4"),
        ("NInputs                     2", "NInputs                     1"),
        ("NDisturbs          1", "NDisturbs          x"),
        ("Row/column  2", "Row/column  7"),
        ("E+00\t|", "NaN\t|"),
        ("1.26711E+00", "*****"),
    ],
)
def test_what_does_not_fit_is_refused(tmp_path, old, new):
    assert old in SAMPLE, old
    with pytest.raises(FormatError):
        read(tmp_path, SAMPLE.replace(old, new, 1))
