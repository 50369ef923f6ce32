"""Tables of load cases: what is read, and how wrong ones are refused."""

import re
import shutil

import numpy as np
import openpyxl
import pytest

import fowtio
from fowtio.analysis.load_case import Operation
from fowtio.cli.inspection import inspection_document
from fowtio.errors import CaseError, FormatError, FowtioError
from fowtio.study.load_case_table import Conditions, read_load_cases
from fowtio.study.load_cases import Parked, load_case_row
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE
from fowtio_model.environment.sea import moments, wave_spectrum

TABLE = """DLC,WindSpeed [m/s],Turbulence,Hs (m),Tp,WaveDir,Hours,Safety,Turbine,YawError
1.2,8,B,1.5,7.5,30,1200,0,,
1.3,12,ETM-B,2.5,9,,,1.35,,
6.1,38,11,9,13,,,1.35,parked,8
"""


def read(folder, text, name="cases.csv", **conditions):
    (folder / name).write_text(text)
    return read_load_cases(folder / name, Conditions(**conditions))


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
        (TABLE, ",6,8\n1,10,20\n", r"line 1: expected the quantities of the rows and columns"),
        (TABLE, "Hs/Tp,6,8\n1,10,many\n", r"line 2: expected an entry of 0 or more"),
        (TABLE, "Hs/Tp,6,8\n>5,10,2\n", r"line 2: expected a class such as"),
        (TABLE, "U,Hs,Tp,Probability\n8,1,7,300\n", r"add up to at most 1 or 100 %"),
        (TABLE, "U,Hs,Tp,Probability,Hours\n8,1,7,1,5\n", r"Hours or one of Probability"),
        (TABLE, "U,Vhub,Hs,Tp\n8,8,1,7\n", r"one column of WindSpeed"),
        (TABLE, "U10,Hs,Tp\n8,1,7\n", r"wind speed at hub height"),
        (TABLE, "U,Hs,Tp,Hours\n8,1,7,13%\n", r"line 2: Hours is in \[%\]"),
        (
            TABLE,
            "Name,WindSpeed,Hs,Tp,Hours\na,8,1,7,900\n+a,8,3,9,50\n",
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
    assert "Hours add up to 1200" in rows["warning"][0]


def test_files_that_are_no_table(tmp_path):
    (tmp_path / "a.xlsx").write_bytes(b"PK nothing")
    with pytest.raises(FowtioError, match="readable workbook"):
        read_load_cases(tmp_path / "a.xlsx")
    for name in ("none.csv", "none.xlsx"):
        with pytest.raises(FowtioError, match="does not exist"):
            read_load_cases(tmp_path / name)


def test_a_further_sea_does_not_lose_its_safety_factor(tmp_path):
    path = tmp_path / "cases.csv"
    path.write_text("Name,WindSpeed,Hs,Tp,Hours,Safety\nu11,11,3,8,8760,0\n+u11,11,9,13,0,1.35\n")
    with pytest.raises(CaseError, match="Safety"):
        read_load_cases(path)


def test_the_position_of_a_parked_rotor_applies_in_calm_air(tmp_path):
    rows = "WindSpeed,Hs,Tp,Turbine,BladePitch,Azimuth\n0,2,9,parked,0,90\n0,2,9,parked,,\n"
    given, default = read(tmp_path, rows)
    assert given.parked == Parked(blade_pitch=0.0, azimuth=pytest.approx(np.pi / 2))
    assert default.parked is None


def test_other_names_and_units_are_converted(tmp_path):
    text = "Vhub (kn),TI [-],Hm0 [ft],Peak period,WaveDir [rad]\n20,0.14,10,9,1\n"
    (case,) = read(tmp_path, text)
    assert (case.wind_speed, case.turbulence) == pytest.approx((20 * 1852 / 3600, 0.14))
    sea = case.sea
    assert (sea.significant_height, sea.peak_period, sea.heading) == pytest.approx((3.048, 9, 1))
    (case,) = read(tmp_path, "WindSpeed,Hs,Tp\n(km/h),(cm),(s)\n36,150,8\n")
    assert (case.wind_speed, case.sea.significant_height) == pytest.approx((10, 1.5))


@pytest.mark.parametrize(
    ("heading", "first", "second"),
    [
        ("Probability", "0.25", "0.75"),
        ("Probability", "25", "75"),
        ("Prob", "25 %", "75%"),
        ("Occurrence (%)", "25.1", "75.3"),
        ("Hours per year", "2191.5", "6574.5"),
    ],
)
def test_probabilities_become_hours(tmp_path, heading, first, second):
    cases = read(tmp_path, f"U,Hs,Tp,{heading}\n8,1,7,{first}\n12,2,8,{second}\n")
    assert [case.hours for case in cases] == pytest.approx([8766 / 4, 3 * 8766 / 4])


def test_missing_probability_is_not_made_up(tmp_path):
    text = "Name,U,Hs,Tp,Probability [%]\na,8,1,7,0.5\n+a,8,1,14,0.5\n"
    assert [case.hours for case in read(tmp_path, text)] == pytest.approx([43.83])


def test_the_per_cent_format_of_excel(tmp_path):
    book = openpyxl.Workbook()
    for row in (["WindSpeed", "Turbulence", "Hs", "Tp", "Probability"], [8, 0.14, 1, 7, 0.9]):
        book.active.append(row)
    book.active["B2"].number_format = book.active["E2"].number_format = "0.0%"
    book.save(tmp_path / "cases.xlsx")
    (case,) = read_load_cases(tmp_path / "cases.xlsx")
    assert (case.turbulence, case.hours) == pytest.approx((0.14, 0.9 * 8766))


@pytest.mark.parametrize("period", [4.5, 5.6, 9.0])
def test_tz_is_that_of_the_spectrum(tmp_path, period):
    """For gamma of 5, 2.3 and 1; the polynomial of DNV-RP-C205 is a fit within 0.5 %."""
    (case,) = read(tmp_path, f"U,Hs,Tz\n8,3,{period}\n")
    omega = np.geomspace(0.1, 100, 4000)
    m0, m2 = moments(wave_spectrum(case.sea, omega), omega, (0, 2))
    assert 2 * np.pi * np.sqrt(m0 / m2) == pytest.approx(period, rel=0.005)


def test_scatter_matrices(tmp_path):
    def cells(cases):
        return [
            (c.wind_speed, c.sea.significant_height, c.sea.peak_period, round(c.hours / 876.6, 9))
            for c in cases
        ]

    plain = read(tmp_path, "Hs \\ Tp,6,8,Sum\n0-2,10,,10\n2-4,0,40,40\nSum,10,40,50\n")
    assert cells(plain) == [(0, 1, 6, 2), (0, 3, 8, 8)]
    assert any("no wind" in alert.message for alert in plain.alerts)
    turned = read(tmp_path, "Tp [s] / Hs [m],1,3\n6,2,0\n8,0,8\n", wind_speed=9, turbulence="C")
    assert cells(turned) == [(9, 1, 6, 2), (9, 3, 8, 8)]
    assert turned[0].turbulence == "C"
    blocks = read(tmp_path, "Hs/Tp U=8;6\n1;0,3\n\nHs/Tp U=30;9\n5;0,7\n")
    assert cells(blocks) == [(8, 1, 6, 3), (30, 5, 9, 7)]


@pytest.mark.parametrize(
    "text",
    [
        "Hs/Tp,6,8\n1,3,1\n3,0,6\n",
        "Tp/Hs,1,3\n6,3,0\n8,1,6\n",
        "Site A,,,\n,Tp [s],,\nHs [m],5-7,7-9,Total\n0-2,3,1,4\n2-4,,6,6\nTotal,3,7,10\n",
    ],
)
def test_a_weibull_wind_is_paired_with_the_waves_by_its_quantiles(tmp_path, text):
    """The lower seas have 40 % of the time, and 40 % of the wind is below 7.15 m/s."""
    cases = read(tmp_path, text, weibull=(10.0, 2.0), turbulence="B")
    speed, height, period, hours = np.transpose(
        [(c.wind_speed, c.sea.significant_height, c.sea.peak_period, c.hours) for c in cases]
    )
    share = hours / 8766
    assert [share.sum(), share[height == 1].sum(), share[period == 6].sum()] == pytest.approx(
        [1, 0.4, 0.3]
    )
    for edge in (4, 12, 25):
        assert share[speed > edge].sum() == pytest.approx(np.exp(-((edge / 10) ** 2)))
    assert speed[height == 1].max() == speed[height == 3].min() == 7
    assert [bool(case.parked) for case in cases] == list((speed < 4) | (speed > 25))
    with pytest.raises(FormatError, match="without wind"):
        read(tmp_path, "Hs/Tp U=8,6\n1,3\n", weibull=(10.0, 2.0))


def test_the_turbine_idles_outside_its_range_unless_the_row_says_otherwise(tmp_path):
    text = "U,Hs,Tp,Turbine\n0,1,7,\n3,1,7,\n4,1,7,\n25,1,7,\n26,1,7,\n26,1,7,operating\n"
    idling, cases = Parked(idling=True), read(tmp_path, text)
    assert [case.parked for case in cases] == [None, idling, None, None, idling, None]
    assert "idles in 2 rows" in cases.alerts[0].message
    assert not any(case.parked for case in read(tmp_path, text, cut_in=3, cut_out=30))


@pytest.mark.parametrize("line", ["HeelLimit 1", "HeelLimit = 1", "HeelLimit=1"])
def test_a_name_before_its_value_is_not_ignored(tmp_path, oc4_folder, line):
    path = tmp_path / "study.fowt"
    path.write_text(f'--- FOWTIO STUDY FILE ---\nT\n"{oc4_folder}/input/oc4.fst" Deck\n{line}\n')
    with pytest.raises(CaseError, match=r"line 4.*HeelLimit"):
        fowtio.load(path)


@pytest.mark.parametrize(
    ("cells", "parked"),
    [
        ("parked,90,", Parked(blade_pitch=np.pi / 2)),
        ("idling,90,", Parked(blade_pitch=np.pi / 2, idling=True)),
        (",90,", Parked(blade_pitch=np.pi / 2)),
        ("parked,0,", Parked(blade_pitch=0.0)),
        ("parked,-,0", None),
    ],
)
def test_a_blade_pitch_in_calm_air_is_read_and_written(tmp_path, oc4_folder, cells, parked):
    (case,) = read(tmp_path, f"WindSpeed,Hs,Tp,Turbine,BladePitch,YawError\n0,6,11,{cells}\n")
    assert case.parked == parked
    values = {"deck": oc4_folder / "input" / "oc4.fst", "cases": [load_case_row(case)]}
    (tmp_path / "a.fowt").write_text(text_by_schema(STUDY_FILE, "Calm", values))
    assert fowtio.load(tmp_path / "a.fowt").cases[0].parked == parked


def test_a_short_crested_sea_is_written_with_its_spreading(tmp_path, oc4_folder):
    (case,) = read(tmp_path, "WindSpeed,Hs,Tp,Spreading,SpreadRange\n0,6,11,2,90\n")
    values = {"deck": oc4_folder / "input" / "oc4.fst", "cases": [load_case_row(case)]}
    (tmp_path / "a.fowt").write_text(text_by_schema(STUDY_FILE, "Spread", values))
    sea = fowtio.load(tmp_path / "a.fowt").cases[0].sea
    assert (sea.spreading, sea.spreading_range) == pytest.approx((2.0, np.pi / 2))


def test_a_value_above_its_maximum_is_told_that_maximum(tmp_path):
    with pytest.raises(CaseError, match="SpreadRange is 400, expected a number above 0, up to 360"):
        read(tmp_path, "WindSpeed,Hs,Tp,Spreading,SpreadRange\n0,6,11,2,400\n")


def test_a_safety_of_one_is_not_taken_for_an_empty_cell(tmp_path):
    table = "Name,WindSpeed,Hs,Tp,Safety\nstorm,0,6,11,1.35\n+storm,0,2,16,"
    assert read(tmp_path, table)[0].safety == 1.35
    with pytest.raises(CaseError, match="different Hours or Safety"):
        read(tmp_path, table + "1")


def test_a_heading_of_zero_is_not_replaced_by_that_of_the_deck(tmp_path, oc4_folder):
    folder = shutil.copytree(oc4_folder / "input", tmp_path / "input")
    row = {"name": "a", "spectrum": "deck", "heading": 0.0}
    study = tmp_path / "a.fowt"
    study.write_text(
        text_by_schema(STUDY_FILE, "Sea", {"deck": folder / "oc4.fst", "cases": [row]})
    )
    assert fowtio.load(study).cases[0].sea.heading == 0
    sea = folder / "SeaState.dat"
    sea.write_text(re.sub(r"(?m)^ *\S+ +WaveDir ", "30 WaveDir ", sea.read_text()))
    with pytest.raises(CaseError, match="from the deck"):
        fowtio.load(study)


def test_a_wind_speed_of_zero_excludes_a_distribution():
    with pytest.raises(FowtioError, match="not both"):
        Conditions(wind_speed=0.0, weibull=(10.0, 2.0))
