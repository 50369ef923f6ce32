"""Hs and Tp beside a tabulated spectrum."""

import pytest

import fowtio
from fowtio.errors import CaseError


@pytest.fixture
def load(oc4_folder, tmp_path):
    """The spectrum is a triangle of 1 m² about 0.1 Hz, so Hs is 4 m and Tp is 10 s."""
    (tmp_path / "sea.txt").write_text("0.05 0\n0.1 20\n0.15 0\n")

    def with_cells(cells):
        path = tmp_path / "study.fowt"
        head = f'--- FOWTIO STUDY FILE ---\ntest\n"{oc4_folder}/input/oc4.fst" Deck\n'
        path.write_text(f"{head}--- LOAD CASES ---\nName Spectrum Hs Tp\nsea sea.txt {cells}\n")
        return fowtio.load(path)

    return with_cells


@pytest.mark.parametrize("cells", ["- -", "4.1 10.5"])
def test_nominal_values_are_accepted(load, cells):
    assert load(cells).cases[0].sea.kind == "table"


@pytest.mark.parametrize(("cells", "words"), [("8 -", "file has 4 m"), ("4 14", "file has 10 s")])
def test_contradicting_values_are_refused(load, cells, words):
    with pytest.raises(CaseError, match=words):
        load(cells)
