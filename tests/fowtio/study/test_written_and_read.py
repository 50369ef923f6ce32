"""What fowtio writes, it reads back unchanged. No cell of a study's row is lost."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

import fowtio
from fowtio.errors import CaseError
from fowtio.formats.csv_file import as_cell, from_cell
from fowtio.formats.registry import inspect
from fowtio.formats.text import decoded
from fowtio.lifetime.handover import Handover
from fowtio.study.load_case_table import load_cases_text, read_load_cases
from fowtio.study.load_cases import LOAD_CASES, NOISE_BAND, parse_load_cases
from fowtio.study.schemas.reading import read_by_schema
from fowtio.study.schemas.schema import Schema

PIECES = [
    *"#%!+-=@'\" ,;|\t\\()[]/*.0é−€\N{NO-BREAK SPACE}a",
    *("#2", "---", "END", "none", "default", "NaN", "1e5", "007", "2,5", "1.700", "Total"),
    *("Hs", "Tp", "Deck", "NStates", "NFreq", "m", "N"),
]
TEXTS = st.lists(st.sampled_from(PIECES), max_size=4).map("".join)
NAMES = st.lists(TEXTS, min_size=1, max_size=6, unique=True)
SEA = fowtio.SeaState(significant_height=2.5, peak_period=9.123456789)
CASES_ONLY = Schema(what="study", title="STUDY", sections={"": (LOAD_CASES, *NOISE_BAND)})
quickly = settings(max_examples=60, derandomize=True, deadline=None, database=None)


def cases_named(names):
    case = fowtio.LoadCase(name="", wind_speed=0.0, turbulence=None, sea=SEA, design_case="1.10")
    return [replace(case, name=name, hours=k + 0.125) for k, name in enumerate(names)]


def values(cases):
    return [(c.name, c.design_case, c.hours, c.sea.peak_period, len(c.seas)) for c in cases]


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("written")


@quickly
@given(TEXTS)
def test_a_guarded_cell(text):
    assert from_cell(as_cell(text).strip()) == text


@quickly
@given(NAMES)
def test_a_table_of_load_cases(folder, names):
    cases = cases_named(names)
    (folder / "a.csv").write_text(load_cases_text(cases), "utf-8")
    assert values(read_load_cases(folder / "a.csv")) == values(cases)


@quickly
@given(NAMES)
@pytest.mark.parametrize("source", ["input/oc4.fst", "oc4.fowt"], ids=["new study", "edited study"])
def test_a_hand_over(folder, oc4_folder, source, names):
    cases = cases_named(names)
    study = SimpleNamespace(path=oc4_folder / source, title="A title")
    handover = Handover(study=study, cases=cases, governs={}, errors={}, changed=(), failed=())
    (folder / "a.fowt").write_text(handover.text(folder), "utf-8")
    contents = read_by_schema(CASES_ONLY, folder / "a.fowt")
    assert values(parse_load_cases(contents)) == values(cases)
    assert contents.is_valid("cases")


def test_a_name_cannot_break_its_line():
    with pytest.raises(ValueError, match="one line"):
        cases_named(["a\nb"])


def study_with(folder, table):
    (folder / "b.fowt").write_text(f"--- STUDY ---\nA title\n{table}\nEND\n", "utf-8")
    contents = read_by_schema(CASES_ONLY, folder / "b.fowt")
    cases = parse_load_cases(contents)
    contents.raise_problems()
    return cases


@pytest.mark.parametrize(
    ("table", "words"),
    [
        ("Name WindSpeed Hs Tp\nsea 0 2,5 9", "line 4: Hs is '2,5'.*decimal point"),
        ("Name WindSpeed Hs Tp Gamma\nsea 0 2,5 9", "line 4: expected 5 columns"),
        ("Name WindSpeed Hs Tp\nsea,0,2,5,9", "line 4: expected 4 columns"),
        ("Name WindSpeed Hs Tp\nDLC 6.1 12 3 9", "line 4: expected 4 columns"),
        ("Name WindSpeed Hs Tp Gamma\nDLC 6.1 12 3 9 -", "line 4: expected 5 columns"),
        ("Name Hs Tp Hs\nsea 2 9 3", "line 3: expected one column of Hs"),
        ("Name Hs Tp Ice\nsea 2.5 9 0.1", "line 3: unknown column 'Ice'"),
    ],
)
def test_a_shifted_row_of_a_study_is_refused(folder, table, words):
    with pytest.raises(CaseError, match=words):
        study_with(folder, table)


@pytest.mark.parametrize(
    ("table", "warning"),
    [
        ("Name Hs Tp\n(-) (cm) (s)\nsea 250 9", ""),
        ("Name Hs Tp\n[-] [m] [s]\nsea,2.5,9", ""),
        ("Name Hs Tp Remarks\nsea 2.5 9 measured ! in 1997", ""),
        ("Name Hs Tp\nsea 2.5 9 - 50 years", ""),
        ("Name Hs Tp\nsea 2.5 9 parked", "line 4: 'parked' is ignored"),
        ("Name Hs Tp\nsea 2.5 9\n#2 9 13", "line 5 is left out as a comment"),
        ("Name Hs Tp Ice\nsea 2.5 9 thin", "the unknown column 'Ice' has no effect"),
    ],
)
def test_a_cell_of_a_study_is_used_or_reported(folder, caplog, table, warning):
    (case,) = study_with(folder, table)
    assert (case.sea.significant_height, case.sea.peak_period) == (2.5, 9)
    assert warning in caplog.text if warning else not caplog.text


def test_a_spectrum_may_have_decimal_commas(folder):
    (folder / "sea.txt").write_text("f;S\n0,4;0 # lowest\n0,5;10\n0,6;0\n")
    (case,) = study_with(folder, "Name Spectrum\nsea sea.txt")
    assert (case.sea.height, case.sea.period) == pytest.approx((4.0, 2.0))


def test_a_decimal_comma_does_not_shift_the_columns_of_a_mooring_file(folder, oc4_folder):
    text = (oc4_folder / "input/MAP.dat").read_text()
    assert "0.0766" in text
    (folder / "MAP.dat").write_text(text.replace("0.0766", "0,0766"))
    (problem,) = inspect(folder / "MAP.dat").problems
    assert "'0,0766' is not a finite number; write a decimal point" in problem


@quickly
@given(st.text("aZ1,; \n", max_size=30), st.sampled_from("°–€üéø²µ"), st.integers(0, 3000))
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
def test_text_in_the_encodings_of_editors(encoding, start, letter, rows):
    text = start + "1.5,2\n" * rows + f"{letter} end"
    assert decoded(text.encode(encoding)) == text


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
@pytest.mark.parametrize("name", ["input/MAP.dat", "linearisation/parked/main.1.lin"])
def test_other_files_are_recognised_in_these_encodings(folder, oc4_folder, name, encoding):
    (folder / "copy").write_text((oc4_folder / name).read_text("utf-8"), encoding)
    assert inspect(folder / "copy").rows == inspect(oc4_folder / name).rows
