"""FAST v7 linearisation files of both orders, written here in their layout from known matrices."""

import re
from itertools import pairwise

import numpy as np
import pytest

from fowtio.errors import FormatError
from fowtio.formats.openfast.fast7 import read_fast7_lin
from tests.support.fast7_samples import AZIMUTHS, SAMPLE, model, text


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


@pytest.mark.parametrize("order", [1, 2])
@pytest.mark.parametrize("outputs", [0, 2])
def test_the_last_row_of_no_list_or_block_may_be_repeated(tmp_path, order, outputs):
    models = [model(2, 1, outputs) for _ in range(AZIMUTHS)]
    lines = text(order, 2, 1, outputs, models).splitlines()
    is_row = [bool(re.match(r"\s*(-?\d|(Row|Row/column|Column) +\d+ =)", line)) for line in lines]
    last_rows = [k for k, pair in enumerate(pairwise([*is_row, False])) if pair == (True, False)]
    assert len(last_rows) == 3 + AZIMUTHS + bool(outputs) * (1 + AZIMUTHS)
    for k in last_rows:
        with pytest.raises(FormatError, match=r"only \d+ rows") as error:
            read(tmp_path, "\n".join([*lines[: k + 1], *lines[k:]]))
        assert error.value.line == k + 2
