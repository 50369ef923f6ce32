"""Tables of load cases: what is read, and how wrong ones are refused."""

import numpy as np
import openpyxl
import pytest

from fowtio.cli.inspection import inspection_document
from fowtio.errors import CaseError, FowtioError
from fowtio.study.load_case_table import read_load_cases
from fowtio.study.load_cases import Operation, Parked

TABLE = """DLC,WindSpeed [m/s],Turbulence,Hs (m),Tp,WaveDir,Hours,Safety,Turbine,YawError
1.2,8,B,1.5,7.5,30,1200,0,,
1.3,12,ETM-B,2.5,9,,,1.35,,
6.1,38,11,9,13,,,1.35,parked,8
"""


def read(folder, text, name="cases.csv"):
    (folder / name).write_text(text)
    return read_load_cases(folder / name)


def test_columns_in_their_units(tmp_path):
    normal, gusty, storm = read(tmp_path, TABLE)
    assert normal.name == "line 2"
    assert (normal.design_case, normal.hours, normal.safety) == ("1.2", 1200, 0)
    assert normal.sea.heading == pytest.approx(np.radians(30))
    assert gusty.operation == Operation(12, "ETM-B")
    assert storm.turbulence == pytest.approx(0.11)
    assert storm.parked == Parked(yaw_error=pytest.approx(np.radians(8)))


def test_semicolons_with_decimal_commas_and_workbooks(tmp_path):
    expected = [s.operation for s in read(tmp_path, TABLE)]
    text = TABLE.replace(",", ";").replace(".", ",")
    found = read(tmp_path, text)
    assert [s.operation for s in found] == expected
    assert found[0].sea.significant_height == 1.5
    book = openpyxl.Workbook()
    for line in TABLE.splitlines():
        cells = [c if not c.replace(".", "").isdigit() else float(c) for c in line.split(",")]
        book.active.append([c or None for c in cells])
    book.save(tmp_path / "cases.xlsx")
    assert [s.operation for s in read_load_cases(tmp_path / "cases.xlsx")] == expected


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("1.5,7.5", "1.5,long", r"line 2: Tp is 'long', expected a number above 0"),
        ("12,ETM-B,2.5", "12,ETM-B,-2.5", r"line 3: Hs is -2.5, expected a number of 0 or more"),
        ("12,ETM-B", "12,Z", r"line 3: Turbulence is 'Z', expected a class"),
        ("2.5,9,", "2.5,,", r"line 3: .*Tp is missing"),
        ("WindSpeed [m/s]", "WindSped", r"line 1: unknown column 'WindSped'; did you mean WindSp"),
        ("DLC,WindSpeed [m/s]", "DLC,Spectrum", r"no column WindSpeed"),
        ("1.35,parked,8", "1.35,parked,8,9", r"line 4: expected 10 columns"),
        ("30,1200", "30,12000", r"Hours add up to 12000; a year has 8784"),
        (TABLE, "Hs/Tp,6,8\n1,10,20\n", r"Scatter matrices are not read"),
        (
            TABLE,
            "Name,WindSpeed,Hs,Tp,Hours\na,8,1,7,900\na,8,3,9,50\n",
            r"line 3: .*different Hours",
        ),
        (TABLE.partition("\n")[2], "", r"expected headings and a load case in each row"),
    ],
)
def test_wrong_tables_are_refused_with_line_and_column(tmp_path, old, new, words):
    assert old in TABLE
    with pytest.raises(FowtioError, match=words):
        read(tmp_path, TABLE.replace(old, new))


def test_check_describes_a_table(tmp_path):
    (tmp_path / "cases.csv").write_text(TABLE)
    rows = inspection_document(tmp_path / "cases.csv").data
    assert rows["load cases"] == "3"
    assert rows["design load cases"] == "1.2, 1.3, 6.1"
    assert rows["hours in a year"] == "1200"
    assert rows["turbulence"] == "IEC class B"
    assert "Hours add up to 1200" in rows["warning"]


def test_files_that_are_no_table(tmp_path):
    (tmp_path / "a.xlsx").write_bytes(b"PK nothing")
    with pytest.raises(FowtioError, match="readable workbook"):
        read_load_cases(tmp_path / "a.xlsx")
    for name in ("none.csv", "none.xlsx"):
        with pytest.raises(FowtioError, match="does not exist"):
            read_load_cases(tmp_path / name)


def test_a_repeated_name_does_not_lose_its_safety_factor(tmp_path):
    path = tmp_path / "cases.csv"
    path.write_text("Name,WindSpeed,Hs,Tp,Hours,Safety\nu11,11,3,8,8760,0\nu11,11,9,13,0,1.35\n")
    with pytest.raises(CaseError, match="Safety"):
        read_load_cases(path)


def test_the_position_of_a_parked_rotor_applies_in_calm_air(tmp_path):
    rows = "WindSpeed,Hs,Tp,Turbine,BladePitch,Azimuth\n0,2,9,parked,0,90\n0,2,9,parked,90,\n"
    given, default = read(tmp_path, rows)
    assert given.parked == Parked(blade_pitch=0.0, azimuth=pytest.approx(np.pi / 2))
    assert default.parked is None
