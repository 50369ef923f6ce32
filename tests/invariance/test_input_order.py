"""The order of mooring lines, of hull members and of their ends does not change the results."""

import pandas as pd
import pytest

from tests.support.floaters import load_case, renumber_lines

pytestmark = pytest.mark.extended

LINE_MODELS = pytest.mark.parametrize("lines", ["quasi_static", "dynamic"])
LAYOUTS = pytest.mark.parametrize("layout", ["plain", "clump_weight"])


def with_moordyn(deck, layout):
    """Give OC4 three unequal lines. A clump weight divides line 2 into lines 2 and 4."""
    deck.set("main.fst", CompMooring=3, MooringFile="MoorDyn.dat")
    with deck.table("MoorDyn.dat", "UnstrLen") as table:
        table["UnstrLen"] += [5, 0, -5]
        if layout == "clump_weight":
            table.loc[1, ["AttachA", "UnstrLen"]] = 7, 135
            table.loc[3] = [4, "chain", 2, 7, 700.0, 30, "-"]
    if layout == "clump_weight":
        with deck.table("MoorDyn.dat", "Attachment") as points:
            points.loc[6] = [7, "Free", -155.0, 0.0, -85.0, 8000, 1, 0, 0]
    return deck


def reverse_rows(table: pd.DataFrame, columns) -> None:
    for column in columns:
        table[column] = table[column].to_numpy()[::-1]


def reverse_lines(deck, file):
    """Reverse the table of lines, and return their former numbers."""
    with deck.table(file, "UnstrLen") as table:
        reverse_rows(table, table.columns.drop("ID"))
    return list(table.ID)[::-1]


@LINE_MODELS
@pytest.mark.ci_cases("quasi_static")
def test_order_of_map_lines(floater, assert_same, lines):
    deck, case = floater("iti_barge"), load_case("parked", LineDynamics=lines)
    expected = renumber_lines(deck.run(case), reverse_lines(deck, "MAP.dat"))
    assert_same(deck.run(case), expected)


@LINE_MODELS
@LAYOUTS
@pytest.mark.slow
def test_order_of_moordyn_lines(floater, assert_same, layout, lines):
    deck, case = with_moordyn(floater(), layout), load_case("parked", LineDynamics=lines)
    expected = renumber_lines(deck.run(case), reverse_lines(deck, "MoorDyn.dat"))
    assert_same(deck.run(case), expected)


@LINE_MODELS
@pytest.mark.parametrize(
    ("layout", "line"), [("plain", 2), ("clump_weight", 2), ("clump_weight", 4)]
)
@pytest.mark.slow
def test_order_of_line_ends(floater, assert_same, layout, line, lines):
    deck, case = with_moordyn(floater(), layout), load_case("parked", LineDynamics=lines)
    expected, ends = deck.run(case), ["AttachA", "AttachB"]
    with deck.table("MoorDyn.dat", "UnstrLen") as table:
        table.loc[line - 1, ends] = table.loc[line - 1, ends[::-1]].tolist()
    a, b = f"T_a[{line}]", f"T[{line}]"  # MoorDyn's AnchTen is at end A, its FairTen at end B
    assert_same(deck.run(case), expected.rename({a: b, b: a}))


@pytest.mark.slow
@pytest.mark.parametrize("features", ["waves", "current+qtf"])
def test_order_of_members_and_their_ends(floater, assert_same, features):
    """Each member of OC4 has the same section and coefficients at both ends."""
    deck, case = floater(), load_case(features)
    expected = deck.run(case)
    with deck.table("HydroDyn.dat", "MJointID1") as table:
        reverse_rows(table, table.columns)
        table[["MJointID1", "MJointID2"]] = table[["MJointID2", "MJointID1"]].to_numpy()
    assert_same(deck.run(case), expected)
