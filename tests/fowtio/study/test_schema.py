"""One description of an input file: what it reads, what it refuses, what it writes, what it
documents.
"""

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from fowtio.errors import CaseError, FormatError
from fowtio.study.schemas.kinds import FILE, FILES, FLAG, TEXT, WORDS, choice, number, numbers
from fowtio.study.schemas.reading import read_by_schema
from fowtio.study.schemas.schema import Schema, TableSchema, Value, check_mapping
from fowtio.study.schemas.writing import text_by_schema
from validation.tools.pages import entry_list

SCHEMA = Schema(
    what="boat file",
    title="BOAT FILE",
    suffix=".boat",
    hint="Ask a sailor",
    sections={
        "HULL": (
            Value("Length", "length", number("m", above=0), "length over all"),
            Value("Heel", "heel", number("deg", minimum=-90, maximum=90), "heel", 0.0),
            Value("NMasts", "masts", number(whole=True, minimum=0), "masts", 1),
            Value("Rig", "rig", choice(("sloop", "none"), {"bermudan": "sloop"}), "rig", "sloop"),
            Value("Painted", "painted", FLAG, "whether the hull is painted", True),
            Value("Plan", "plan", FILE, "drawing", None),
            Value("Logs", "logs", FILES, "log books", ()),
            Value("Stations", "stations", numbers("m"), "frames", ()),
        ),
        "CREW": (
            TableSchema(
                "NCrew",
                "crew",
                "CREW",
                (
                    Value("Name", "name", TEXT, "name"),
                    Value("Share", "share", number("%", minimum=0, maximum=100), "share"),
                    Value("Duties", "duties", WORDS, "duties", None),
                ),
            ),
            TableSchema(
                "NSails", "sails", "SAILS", (Value("Area", "area", number("m2")),), number()
            ),
        ),
    },
)
TEXT_OF_ALL = """\
------- BOAT FILE ------
Dinghy of 4 Length
------- HULL -----------
12.5  length  - the names' case does not matter (m)
-30   Heel    - (deg)
"Bermudan"  Rig - a word for sloop
plans\\A.DXF  Plan - drawing
0.5, 1 2.5   Stations - (m)
------- CREW -----------
2     NCrew   - sailors
Share  Name          Duties
(%)    (-)           (-)
7      "Anne Bonny"  "cook helm"
! the captain
93     deck          -          ! named as nothing in the file
1     NSails  - directly below the table
Area   Reefs
20     2
END of boat file
"""


@pytest.fixture
def read(tmp_path):
    """Return a reader of a text as a boat file."""
    (tmp_path / "plans").mkdir()
    (tmp_path / "plans" / "a.dxf").write_text("lines")

    def read(text):
        path = tmp_path / "x.boat"
        path.write_text(text)
        return read_by_schema(SCHEMA, path)

    return read


@pytest.mark.parametrize(
    "after", ["1 NSails", "1 NSails ! sails", "1 NSails of linen", "2 NMasts\n1 NSails"]
)
def test_a_line_after_a_table_needs_no_comment_or_rule(read, after):
    boat = read(TEXT_OF_ALL.replace("1     NSails  - directly below the table", after))
    boat.raise_problems()
    assert [len(boat.values[name]) for name in ("crew", "sails")] == [2, 1]


@pytest.mark.parametrize("above", ["", "! the sailors", "NCrew", "NCrew - sailors"])
def test_tables_need_no_number_of_rows(read, above):
    text = TEXT_OF_ALL.replace("2     NCrew   - sailors", above)
    text = text.replace("1     NSails  - directly below the table", "------- ANY TITLE")
    boat = read(text + "The name of the boat is not decided.\n")
    boat.raise_problems()
    assert boat.values == read(TEXT_OF_ALL).values


def test_a_table_without_a_count_is_recognised_despite_a_misspelt_column(read):
    boat = read("--- BOAT FILE\n\n3 Length\nSahre Name Duties\n7 Anne -\n")
    assert [(p.line, p.text) for p in boat.problems] == [
        (
            4,
            "unknown column 'Sahre'; did you mean Share? "
            "(a column without effect is called Remarks)",
        )
    ]


def test_values_and_tables_are_read_in_si(read, tmp_path):
    boat = read(TEXT_OF_ALL)
    boat.raise_problems()
    assert boat.title == "Dinghy of 4 Length"
    assert boat["length"] == 12.5
    assert boat["heel"] == pytest.approx(-np.pi / 6)
    assert boat["plan"] == tmp_path / "plans" / "a.dxf"
    assert boat["stations"] == (0.5, 1.0, 2.5)
    assert (boat["rig"], boat["masts"], boat["painted"], boat["logs"]) == ("sloop", 1, True, ())
    assert boat["crew"] == (
        {"name": "Anne Bonny", "share": 0.07, "duties": ("cook", "helm"), "line": 13},
        {"name": "deck", "share": 0.93, "duties": None, "line": 15},
    )
    assert boat["sails"] == ({"area": 20.0, "Reefs": 2.0, "line": 18},)
    assert boat.lines["sails"] == 16


@pytest.mark.parametrize(
    "crew",
    [
        "0 NCrew - none\n",
        "0 NCrew - none\nName Share\n",
        "0 NCrew - none\nName Share\n(-) (%)\n",
        "",
        "! 1 NCrew - not this time\n",
    ],
)
@pytest.mark.parametrize("between", ["", "-------- SAILS ------\n", "\n\n"])
def test_empty_tables_with_and_without_rules(read, crew, between):
    """An empty table needs no header, and what follows it needs no rule before it."""
    boat = read(f"--- BOAT FILE\n\n3 Length - m\n{crew}{between}1 NSails - x\nArea\n(m2)\n9\nEND")
    boat.raise_problems()
    assert boat["crew"] == ()
    assert boat["sails"] == ({"area": 9.0, "line": boat.lines["sails"] + 3},)


@pytest.mark.parametrize(
    ("old", "new", "line", "said"),
    [
        ("12.5  length", "12.5  lenght", 4, "unknown name lenght; did you mean Length?"),
        ("12.5  length", "-1  length", 4, "Length is -1, expected a number above 0"),
        ("12.5  length", "long  length", 4, "Length is 'long', expected a number"),
        ("-30 ", "-100", 5, "Heel is -100, expected a number from -90 to 90"),
        ("-30   Heel", "1.5  NMasts", 5, "NMasts is 1.5, expected a whole number of 0 or more"),
        ("-30   Heel", "yes  Painted", 5, "Painted is 'yes', expected True or False"),
        ("-30   Heel", "13  Length", 5, "Length is given twice, here and in line 4"),
        ("-30   Heel", '"b*.log" Logs', 5, "Logs is 'b*.log', expected existing files"),
        ('"Bermudan"', "sloup", 6, "expected one of bermudan, sloop, none; did you mean sloop?"),
        ("A.DXF", "b.dxf", 7, "b.dxf does not exist"),
        ("0.5, 1 2.5", '"0.5 1 x"', 8, "Stations is '0.5 1 x', expected numbers"),
        ("2     NCrew", "3     NCrew", 10, "table CREW has 2 rows, but NCrew is 3"),
        ("2     NCrew", "1     NCrew", 10, "table CREW has 2 rows, but NCrew is 1"),
        ("2     NCrew", "two   NCrew", 10, "NCrew is 'two', expected a whole number"),
        ("Share  Name", "Sahre  Name", 11, "unknown column 'Sahre'; did you mean Share?"),
        ("Duties", "Dutties", 11, "unknown column 'Dutties'; did you mean Duties?"),
        ("Share  Name", "Part  Name", 11, "table CREW has no column Share"),
        ("\n93     deck          -", "\n93", 15, "expected 3 columns"),
        ("\n93 ", "\n930", 15, "Share is 930, expected a number from 0 to 100"),
        ("20     2", "20     x", 18, "Reefs is 'x', expected a number"),
    ],
)
def test_problems_have_their_line(read, old, new, line, said):
    assert old in TEXT_OF_ALL
    boat = read(TEXT_OF_ALL.replace(old, new, 1))
    with pytest.raises(CaseError) as error:
        boat.raise_problems()
    assert any(said in p.text and p.line == line for p in error.value.problems), str(error.value)


def test_all_problems_are_reported_together(read):
    boat = read("--- BOAT FILE\n\n1 Lenght - m\n2 Heell - deg\n9 NMasts - 9\nx Painted - x\nEND")
    assert len(boat.problems) == 4  # two names, a flag, and the length that is missing
    assert not boat.is_valid("length")
    assert boat.is_valid("masts", "heel")


def test_notes_may_follow_the_end(read):
    boat = read("--- BOAT FILE\n\n3 Length - m\nEND of file\nBuilt in 3 Weeks - by hand\n")
    boat.raise_problems()


def test_files_of_another_kind_are_refused(read, tmp_path):
    with pytest.raises(FormatError, match=r"line 1: expected '--- BOAT FILE ---'.*Ask a sailor"):
        read("--- CAR FILE\n")
    with pytest.raises(FormatError, match=r"nothing\.boat: .*does not exist"):
        read_by_schema(SCHEMA, tmp_path / "nothing.boat")


def test_toml_is_checked_by_the_same_schema(tmp_path):
    text = 'length = 12\nheel = true\nstations = [0, 1.5]\nrigg = "sloop"\nmasts = "none"\n'
    data = {"length": 12, "heel": True, "stations": [0, 1.5], "rigg": "sloop", "nmasts": "none"}
    boat = check_mapping(SCHEMA, tmp_path / "x.toml", data, text)
    assert boat["length"] == 12.0
    assert boat["stations"] == (0.0, 1.5)
    assert [(p.line, p.text.split(",")[0]) for p in boat.problems] == [
        (4, "unknown name rigg; did you mean Rig?"),
        (2, "Heel is True"),
        (None, "NMasts is 'none'"),
    ]


finite = st.floats(-1e6, 1e6).map(lambda x: float(f"{x:.6g}"))
names = st.text("abcXYZ_ ", min_size=1, max_size=9).filter(lambda t: t.strip() == t)


@given(
    length=st.floats(0.01, 1e9),
    heel=st.none() | st.floats(-1.5, 1.5),
    crew=st.lists(st.tuples(names, st.floats(0, 1)), max_size=4),
    stations=st.lists(finite, min_size=1, max_size=4),
)
@pytest.mark.extended
def test_what_is_written_reads_back(tmp_path_factory, length, heel, crew, stations):
    values = {
        "length": length,
        "heel": heel,
        "stations": tuple(stations),
        "crew": [{"name": name, "share": share} for name, share in crew],
        "sails": [],
    }
    path = tmp_path_factory.getbasetemp() / "written.boat"
    path.write_text(text_by_schema(SCHEMA, "written by a test", values))
    boat = read_by_schema(SCHEMA, path)
    boat.raise_problems()
    assert boat["length"] == pytest.approx(length, rel=1e-14)
    assert boat["heel"] == pytest.approx(heel or 0.0, rel=1e-14, abs=1e-300)
    assert boat["stations"] == pytest.approx(stations, rel=1e-14)
    assert [row["name"] for row in boat["crew"]] == [name for name, _ in crew]
    assert [row["share"] for row in boat["crew"]] == pytest.approx([s for _, s in crew], rel=1e-14)


def test_reference_page_names_everything():
    page = entry_list(SCHEMA.items().values())
    assert "- `Length` (m, above 0; required): length over all." in page
    assert "- `NMasts` (whole number of 0 or more): masts. Default: 1." in page
    assert "- `Share` (%, from 0 to 100; required): share." in page
    assert "`CREW`" in page


def test_a_surplus_cell_does_not_fill_absent_columns(read):
    text = "--- BOAT FILE\n\n3 Length\n1 NCrew\nName Share\nAnne 7"
    assert read(f"{text} cook\n")["crew"] == read(f"{text}\n")["crew"] != ()
