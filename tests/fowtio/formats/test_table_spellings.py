"""Every spelling of every kind of table, as text and as a workbook, gives the clean result."""

import csv
import io
import re
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from zipfile import ZipFile

import numpy as np
import openpyxl
import pytest
import xlsxwriter

import fowtio
from fowtio.cli.inspection import inspection_document
from fowtio.errors import FowtioError
from fowtio.formats.metocean.columns import measurement_height
from fowtio.formats.metocean.record import metocean_problems, read_metocean, write_metocean
from fowtio.lifetime.moorings.settings import read_line_strength
from fowtio.lifetime.sources import read_cases

KNOT, FOOT = 1852 / 3600, 0.3048
START = datetime(2020, 3, 13, 22)


def load_cases(path):
    cases = read_cases([path], 100.0)
    seas = [(case.sea.significant_height, case.sea.peak_period) for case in cases]
    values = [(c.wind_speed, *sea, c.hours, c.safety) for c, sea in zip(cases, seas, strict=True)]
    return values, [alert.message for alert in cases.alerts]


def strengths(path):
    rows = read_line_strength(path)
    return [(*map(int, r.lines), r.diameter, r.breaking_load, r.fatigue_factor) for r in rows], []


def hindcast(path):
    record = read_metocean(path)
    assert len(read_cases([path], 100.0)) == len(record.complete())
    hours = (record.time - np.datetime64(START)) / np.timedelta64(1, "h")
    values = np.column_stack([hours, *record.values.values()])
    return values, [*record.report.notes, *metocean_problems(record)]


def series(path):
    found = fowtio.read(path)
    assert found.units[:2] == ("ft", "kN")
    return np.column_stack([found.time, found.data[:, :2]]), found.notes


@dataclass(frozen=True)
class Kind:
    """A clean table and its values in SI. Its last column is one of numbers above 1000."""

    read: object
    names: list
    units: list
    rows: list
    expected: list


KINDS = {
    "load cases": Kind(
        load_cases,
        ["Name", "WindSpeed", "Hs", "Tp", "Safety", "Hours"],
        ["", "kn", "ft", "s", "", "h"],
        [["low", 20, 2.5, 9, 1.35, 1700], ["high", 30, 10, 12.5, 1.35, 1700]],
        [(20 * KNOT, 2.5 * FOOT, 9, 1700, 1.35), (30 * KNOT, 10 * FOOT, 12.5, 1700, 1.35)],
    ),
    "scatter matrix": Kind(
        load_cases,
        ["Hs [ft] / Tp U=8", "5-7", "7-9"],
        [],
        [["0-2", 0.5, 1700], ["2-4", 599.5, 1700]],
        [
            (8, height * FOOT, period, 8766 * count / 4000, 1)
            for height, period, count in ((1, 6, 0.5), (1, 8, 1700), (3, 6, 599.5), (3, 8, 1700))
        ],
    ),
    "strengths": Kind(
        strengths,
        ["Lines", "Component", "Diameter", "DFF", "MBL"],
        ["", "", "mm", "", "kN"],
        [["1 2", "studless_chain", 84.5, 10, 1700], ["3 4", "polyester", 160, 2.5, 1700]],
        [(1, 2, 0.0845, 1.7e6, 10), (3, 4, 0.16, 1.7e6, 2.5)],
    ),
    "hindcast": Kind(
        hindcast,
        ["time", "wind speed", "wave height", "Tp", "pressure"],
        ["", "knots", "ft", "s", "hPa"],
        [[START + timedelta(hours=k), 20 + k, 2.5, 9.5, 1700] for k in range(4)],
        [(k, (20 + k) * KNOT, 2.5 * FOOT, 9.5) for k in range(4)],
    ),
    "time series": Kind(
        series,
        ["Time", "Surge", "Tension"],
        ["s", "ft", "kN"],
        [[0.5 * k, k - 1.5, 1700] for k in range(4)],
        [(0.5 * k, k - 1.5, 1700) for k in range(4)],
    ),
}


def headed(kind, form="{} ({})"):
    pairs = zip(kind.names, kind.units or [""] * 9, strict=False)
    return [[form.format(n, u) if u else n for n, u in pairs], *map(list, kind.rows)]


def unit_row(kind, form="{}"):
    return [form.format(unit or "-") for unit in kind.units]


def with_column(rows, heading, cell):
    return [[*rows[0], heading], *([*row, cell] for row in rows[1:])]


def remarks(kind, cell):
    return with_column(headed(kind), "Remarks", cell)


LAYOUTS = {
    "clean": headed,
    "title rows": lambda k: [["Wind, waves; Hs and Tp"], ["Depth", 200], [], *headed(k)],
    "empty rows": lambda k: [[], *headed(k)[:2], [], *headed(k)[2:], [], []],
    "empty first column": lambda k: [["", *row] for row in headed(k)],
    "closing remark": lambda k: [*headed(k), [], ["Küste – 5 € for the data"]],
    "remarks": lambda k: remarks(k, "see note"),
    "quoted separators": lambda k: remarks(k, 'buoy 3, "north"; 2 m|s'),
    "line break in a cell": lambda k: remarks(k, "first\nsecond"),
    "spaced thousands": lambda k: [
        [*row[:-1], str(row[-1]).replace("17", "1\xa07")] for row in headed(k)
    ],
    "wrapped headings": lambda k: headed(k, "{}\n[{}]"),
    "repeated headings": lambda k: [*headed(k)[:2], *headed(k)[: bool(k.units)], *headed(k)[2:]],
    "capitals": lambda k: headed(replace(k, names=[name.upper() for name in k.names])),
    "units after a slash": lambda k: headed(k, "{} / {}"),
    "units below": lambda k: [k.names, unit_row(k), *k.rows],
    "units in brackets below": lambda k: [k.names, unit_row(k, "[{}]"), *k.rows],
    "units above": lambda k: [unit_row(k), k.names, *k.rows],
    "a unit with a digit": lambda k: [
        [*k.names, "Remarks"], [*unit_row(k), "kg/m3"], *([*row, "x"] for row in k.rows)
    ],
    "units in the cells": lambda k: [
        k.names,
        *([f"{c} {u}" if u else c for c, u in zip(row, k.units, strict=True)] for row in k.rows),
    ],
    "units in a title": lambda k: [
        *([f"{n} in {u}"] for n, u in zip(k.names, k.units, strict=True) if u), k.names, *k.rows
    ],
    "units without brackets": lambda k: headed(k, "{} {}"),
    "units in the name": lambda k: headed(k, "{}_{}"),
}  # fmt: skip
FILES = {
    "csv": {},
    "semicolons": {"separator": ";"},
    "semicolons, decimal commas": {"separator": ";", "decimal": ","},
    "tabs, decimal commas": {"separator": "\t", "decimal": ","},
    "quoted decimal commas": {"decimal": ","},
    "all quoted": {"quoting": csv.QUOTE_ALL},
    "byte-order mark": {"encoding": "utf-8-sig"},
    "UTF-16": {"encoding": "utf-16", "separator": "\t"},
    "Windows-1252": {"encoding": "cp1252"},
    "workbook": {"workbook": True},
}


def book_of(**sheets):
    book = openpyxl.Workbook()
    book.remove(book.active)
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        for row in rows:
            sheet.append([None if cell == "" else cell for cell in row])
    return book


def saved(folder, book):
    book.save(folder / "table.xlsx")
    return folder / "table.xlsx"


def written(folder, rows, separator=",", decimal=".", encoding="utf-8", workbook=False, **options):
    """Write rows as a spreadsheet does, which fills them to one width."""
    if workbook:
        return saved(folder, book_of(data=rows))
    width = max(map(len, rows))
    text = io.StringIO()
    csv.writer(text, delimiter=separator, **options).writerows(
        [str(c).replace(".", decimal) if isinstance(c, float) else c for c in row]
        + [""] * (width - len(row))
        for row in rows
    )
    (folder / "table.csv").write_bytes(text.getvalue().encode(encoding))
    return folder / "table.csv"


def check(kind, path):
    values, messages = kind.read(path)
    np.testing.assert_allclose(values, kind.expected, rtol=1e-12)
    return " ".join(messages)


def applies(kind, layout):
    """A scatter matrix has its units in its corner."""
    return bool(KINDS[kind].units) or "unit" not in layout


@pytest.mark.parametrize(
    ("kind", "layout"), [(k, layout) for k in KINDS for layout in LAYOUTS if applies(k, layout)]
)
def test_a_spelling_gives_the_clean_result_in_every_file(tmp_path, kind, layout, subtests):
    for name, options in FILES.items():
        with subtests.test(name):
            check(KINDS[kind], written(tmp_path, LAYOUTS[layout](KINDS[kind]), **options))


each_kind = pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)
of_loads = pytest.mark.parametrize("kind", [k for k in KINDS if k != "hindcast"])


@of_loads
@pytest.mark.parametrize(
    ("number", "options"),
    [
        ("1.700", {"separator": ";", "decimal": ","}),
        ("1.700", {"separator": "\t", "decimal": ","}),
        ("1,700", {"separator": "\t"}),
        ("1,700", {}),
        ("1,700", {"workbook": True}),
        ("1.700,0", {"separator": ";", "decimal": ","}),
    ],
)
def test_a_separator_of_thousands_is_not_guessed(tmp_path, kind, number, options):
    rows = headed(KINDS[kind])
    rows[2][-1] = number
    with pytest.raises(FowtioError, match=f"line 3: .*no separator of thousands, found '{number}'"):
        KINDS[kind].read(written(tmp_path, rows, **options))


def test_whole_numbers_with_semicolons_do_not_show_the_decimal_sign(tmp_path):
    rows = [["WindSpeed", "Hs", "Tp", "DLC", "Hours"], [8, 2, 9, "1.2", "1.700"]]
    with pytest.raises(FowtioError, match="thousands"):
        load_cases(written(tmp_path, rows, separator=";"))
    rows[1][1] = 2.5
    assert load_cases(written(tmp_path, rows, separator=";"))[0] == [(8, 2.5, 9, 1.7, 1)]


@each_kind
def test_a_surplus_value_is_refused_with_its_line(tmp_path, kind):
    path = written(tmp_path, headed(kind))
    lines = path.read_text().splitlines()
    lines[2] = lines[2].replace(".5", ",5", 1)
    path.write_text("\n".join(lines))
    with pytest.raises(FowtioError, match="line 3"):
        kind.read(path)


@each_kind
def test_hidden_sheets_and_notes_are_passed_over_and_named(tmp_path, kind, caplog):
    old = [[*row[:-1], 1] for row in headed(kind)[1:]]
    notes = [["Hs", "significant wave height"], ["Tp", "peak period"], ["Lines", "MBL"]]
    book = book_of(old=[headed(kind)[0], *old, *old], notes=notes, data=headed(kind))
    book["old"].sheet_state = "hidden"
    assert "'old' (hidden), 'notes'" in check(kind, saved(tmp_path, book)) + caplog.text


@each_kind
def test_a_further_table_is_named(tmp_path, kind, caplog):
    path = saved(tmp_path, book_of(data=headed(kind), variant=headed(kind)))
    assert "these sheets are not read: 'variant'. Copy" in check(kind, path) + caplog.text


@each_kind
def test_a_merged_cell_holds_for_all_its_rows(tmp_path, kind):
    book = book_of(data=[["A title"], *headed(kind)])
    column = 4 if kind.read is hindcast else len(kind.names)
    book.active.merge_cells(None, 3, column, 2 + len(kind.rows), column)
    book.active.merge_cells(None, 1, 1, 1, column)
    check(kind, saved(tmp_path, book))


@each_kind
@pytest.mark.parametrize("stored", [None, 0, "value"])
def test_a_formula_needs_a_stored_value(tmp_path, kind, stored):
    """openpyxl stores no value, and XlsxWriter stores 0 unless it is given one."""
    rows = headed(kind)
    column = 3 if kind.read is hindcast else len(kind.names) - 1
    value, rows[2][column] = rows[2][column], f"={rows[2][column]}"
    path = saved(tmp_path, book_of(data=rows))
    if stored is not None:
        with xlsxwriter.Workbook(path, {"default_date_format": "yyyy-mm-dd hh:mm"}) as book:
            sheet = book.add_worksheet("data")
            for k, row in enumerate(rows):
                sheet.write_row(k, 0, row)
            sheet.write_formula(2, column, rows[2][column], value=stored and value)
    if stored:
        check(kind, path)
    else:
        with pytest.raises(FowtioError, match=r"sheet 'data', line 3: .*without a stored value"):
            kind.read(path)


@each_kind
@pytest.mark.parametrize("workbook", [False, True])
def test_check_shows_how_a_table_is_understood(tmp_path, kind, workbook):
    rows = [*headed(kind), ["End of the table"]]
    data = inspection_document(written(tmp_path, rows, workbook=workbook)).data
    assert data.get("sheet") == ("data" if workbook else None)
    assert re.search(r"[\[(](ft|mm)", data.get("channels") or data["columns"])
    assert data["table rows"] == f"{len(kind.rows)} used, 1 left out"


text_and_workbook = pytest.mark.parametrize("options", [{"separator": ";"}, {"workbook": True}])


@text_and_workbook
@pytest.mark.parametrize(
    "columns",
    [
        {"time": "%d-%b-%Y %H:%M"},
        {"time": "%d %B %Y, %H:%M:%S"},
        {"time": "%b %d, %Y %I:%M %p"},
        {"time": "%d. Mär %y %H:%M"},
        {"time": "%Y/%m/%d %H:%M"},
        {"Datum": "%d.%m.%Y", "Uhrzeit": "%H:%M"},
        {"Date": "%Y-%m-%d", "Hour": "%H"},
        {"Date": "%Y%m%d", "Time": "%H%M"},
        {"Time": "%I:%M:%S %p", "Date": "%m/%d/%Y"},
        {"time": "%d/%m/%Y - %Hh%M"},
        {"time": "%d.%m.%Y %H:%M:%S,000 GMT"},
        {"time": "%Y-%m-%d %H%M%S"},
        {"Date": "%Y-%m-%d", "Time": "%H"},
        {"Date": "%Y-%m-%d", "Hour": "%H", "Minute": "%M"},
        {"Jahr": "%Y", "Monat": "%m", "Tag": "%d", "Uhrzeit": "%H.%M"},
        {"Year": "%Y", "Month": "%b", "Day": "%d", "Hour": "%H"},
    ],
    ids=str,
)
def test_times_of_a_hindcast(tmp_path, columns, options):
    kind = KINDS["hindcast"]
    headings, *rows = headed(kind)
    rows = [[*map(row[0].strftime, columns.values()), *row[1:]] for row in rows]
    check(kind, path := written(tmp_path, [[*columns, *headings[1:]], *rows], **options))
    assert "Metocean" in inspection_document(path).data["format"]


@text_and_workbook
def test_hours_may_count_from_1_to_24(tmp_path, options):
    kind = KINDS["hindcast"]
    headings, *rows = headed(kind)
    before = [row[0] - timedelta(hours=1) for row in rows]
    rows = [[t.date(), t.hour + 1, *row[1:]] for t, row in zip(before, rows, strict=True)]
    check(kind, written(tmp_path, [["Date", "Hour", *headings[1:]], *rows], **options))


@text_and_workbook
@pytest.mark.parametrize(
    "forms",
    [["%d-%b-%Y %H:%M:%S.%f"], ["%d.%m.%Y", "%H:%M:%S.%f"], ["%M:%S.%f"], ["%I:%M:%S.%f %p"]],
)
def test_times_of_a_series(tmp_path, forms, options):
    kind = KINDS["time series"]
    headings, *rows = headed(kind)
    start = datetime(2020, 1, 1, 23, 59, 59)
    rows = [[*map((start + timedelta(0, row[0])).strftime, forms), *row[1:]] for row in rows]
    headings[:1] = ["Date", "Time"][-len(forms) :]
    check(kind, written(tmp_path, [headings, *rows], **options))


@text_and_workbook
@pytest.mark.parametrize("kind", ["hindcast", "time series"])
@pytest.mark.parametrize("code", [999, -999.9, -9999.9, -32768, 1e30, "NaN", "#N/A", "n/a", ""])
def test_a_missing_value_is_no_data(tmp_path, kind, code, options):
    kind = KINDS[kind]
    rows, expected = headed(kind), np.array(kind.expected)
    rows[2][1] = code
    if kind.read is hindcast:  # a series is interpolated instead
        expected[1, 1] = np.nan
    check(replace(kind, expected=expected), written(tmp_path, rows, **options))


def test_a_code_that_can_be_true_is_kept_and_reported(tmp_path):
    kind = KINDS["hindcast"]
    rows = headed(kind)
    rows[2][1] = 99
    values, messages = hindcast(written(tmp_path, rows))
    assert values[1, 1] == 99 * KNOT
    assert any("99 under wind speed (knots) is used as a true value" in m for m in messages)

    for level, share in ((60, 0.5), (60, 0.02), (0, 0.1), (3, 0.5)):
        pitch = np.where(np.arange(100) < 100 * share, 99, level)
        rows = [["Time (s)", "Pitch (deg)"], *enumerate(pitch)]
        found = fowtio.read_timeseries(written(tmp_path, rows))
        np.testing.assert_array_equal(found.data[:, 0], pitch)
        assert "used as a true value" in found.notes[0]


def test_the_unit_of_a_time_may_stand_in_a_title_or_be_msec(tmp_path):
    for text in ("Time in ms\nTime a b", "Time (msec) a b"):
        (tmp_path / "a.txt").write_text(f"{text}\n0 1 2\n50 3 4\n")
        assert fowtio.read_timeseries(tmp_path / "a.txt").time[1] == 0.05


@pytest.mark.parametrize("separator", [" ", ","])
def test_a_hindcast_may_have_groups_of_headings_and_compass_points(tmp_path, separator):
    """The layout is that of MET Norway's NORA10."""
    lines = [
        "                             TOTAL SEA      WIND SEA        SWELL",
        "YEAR  M  D  H   W10  W100   HS   TP DIRM    HS   TP    HS   TP",
        "2001  3  1  0   8.0  10.0  2.5  9.0  NNE   1.5  5.0   2.0 11.0",
        "2001  3  1  3   9.0  11.0  2.5  9.0    W   1.5  5.0   2.0 11.0",
    ]
    if separator == ",":
        lines = [",,,,,,Total sea,,,Wind sea,,Swell,", *(",".join(x.split()) for x in lines[1:])]
    (tmp_path / "a.txt").write_text("\n".join(lines) + "\n")
    first = {name: values[0] for name, values in fowtio.read(tmp_path / "a.txt").values.items()}
    assert first == pytest.approx(
        {"wind_speed": 10, "significant_height": 2.5, "peak_period": 9}
        | {"wave_heading": np.radians(247.5), "wind_sea_height": 1.5, "wind_sea_period": 5}
        | {"swell_height": 2, "swell_period": 11}
    )


def test_the_comments_of_a_hindcast_count_and_a_conversion_keeps_its_height(tmp_path):
    comments = "# mwd: mean wave direction, towards (deg)\n# missing value: 9.99\n"
    rows = "time,Wind speed at 330 ft,Hs,mwd\n2020-01-01,8,2,90\n2020-01-02,9,9.99,90\n"
    (tmp_path / "a.csv").write_text(comments + rows)
    record = read_metocean(tmp_path / "a.csv")
    np.testing.assert_allclose(record["wave_heading"], 0, atol=1e-12)  # towards the east
    np.testing.assert_array_equal(record["significant_height"], [2, np.nan])
    converted = read_metocean(write_metocean(record, tmp_path / "b.csv"))
    assert measurement_height(converted.column_name("wind_speed")) == pytest.approx(330 * FOOT)


def test_a_note_on_a_cell_and_a_merged_number_are_not_passed_over(tmp_path):
    book = book_of(data=[["Name", "WindSpeed", "Hs", "Tp"], ["a", 8, 2, 9], [6.1]])
    book.active.merge_cells("A3:D3")
    with pytest.raises(FowtioError, match="line 3: WindSpeed is missing"):
        load_cases(saved(tmp_path, book))
    book.active["C1"].comment = openpyxl.comments.Comment("in feet", "")
    with pytest.raises(FowtioError, match="Hs may be in m or in feet"):
        load_cases(saved(tmp_path, book))


def test_comments_do_not_decide_the_separator(tmp_path):
    """Norkyst describes each of its many columns in a comment with semicolons."""
    legend = [f"#salt_{k}m;sea_water_salinity;salinity;0.001" for k in range(250)]
    rows = [f"2001-03-0{day} 00:00,0.{day}" for day in (1, 2, 3)]
    (tmp_path / "a.csv").write_text("\n".join([*legend, "time,current_speed_0m", *rows, ""]))
    assert fowtio.read(tmp_path / "a.csv")["current_speed"].tolist() == [0.1, 0.2, 0.3]


@pytest.mark.parametrize("later", ["time,Tp,Hs", "#time,Tp,Hs", "UTC,ft,s"])
def test_a_hindcast_cannot_change_its_columns(tmp_path, later):
    rows = "2020-01-01 00:00,2,9", later, "2020-01-01 01:00,9,2"
    (tmp_path / "a.csv").write_text("\n".join(["time,Hs,Tp", *rows]))
    with pytest.raises(FowtioError, match="line 3: expected the headings and units of line 1"):
        read_metocean(tmp_path / "a.csv")


def test_a_formula_is_found_under_any_prefix_of_the_xml(tmp_path):
    path = saved(
        tmp_path, book_of(data=[["WindSpeed", "Hs", "Tp", "Current"], [0, 7, 12, "=0.4*3"]])
    )
    with ZipFile(path) as plain, ZipFile(tmp_path / "b.xlsx", "w") as prefixed:
        for name in plain.namelist():
            data = plain.read(name)
            if "worksheets/sheet" in name:
                data = re.sub(rb"<(/?)(?=[a-z])", rb"<\1x:", data).replace(b"xmlns=", b"xmlns:x=")
            prefixed.writestr(name, data)
    with pytest.raises(FowtioError, match=r"line 2: .*without a stored value"):
        load_cases(tmp_path / "b.xlsx")


def test_a_design_load_case_may_have_a_decimal_comma(tmp_path):
    path = written(tmp_path, [["WindSpeed", "Hs", "Tp", "DLC"], [8, 2, 9, 1.6]], ";", ",")
    assert read_cases([path], 100.0)[0].design_case == "1.6"


def test_a_code_among_similar_values_is_data(tmp_path):
    kind = KINDS["hindcast"]
    rows = [[row[0], 96 + k, *row[2:]] for k, row in enumerate(kind.rows)]
    assert hindcast(written(tmp_path, [headed(kind)[0], *rows]))[0][3, 1] == 99 * KNOT


@text_and_workbook
@pytest.mark.parametrize(
    "rows",
    [
        [["Hs [ft] / Tp U=8", "<7", "7-9"], ["< 2", 0.5, 1700], ["2-4", 599.5, 1700]],
        [["Hs [ft] / Tp U=8", 6, "≥7"], ["0–2", 0.5, 1700], ["2+", 599.5, 1700]],
        [
            ["U = 8 m/s"],
            ["Hs in ft \\ Tp in s", "5-7 s", "7-9 s"],
            [1, 0.5, 1700],
            [3, 599.5, 1700],
        ],
        [["Hs / Tp U=8", "(5,7]", "(7, 9]"], ["ft", "s", "s"], [1, 0.5, 1700], [3, 599.5, 1700]],
        [["Hs in ft, Tp in s"], ["Hs / Tp U=8", 6, 8], [1, 0.5, 1700], [3, 599.5, 1700]],
        [["Hs [ft] / Tp U=8", "<7", "<9"], ["<2", 0.5, 1700], ["<4", 599.5, 1700]],
        [["Hs [ft] / Tp U=8", 6, 8], [1, "<1", 1700], [3, 599.5, 1700]],
        [
            ["Hs [ft] / Tp U=8", 6, 8],
            [1, 0.5, 1700, 1700.5],
            [3, 599.5, 1700, 2299.5],
            ["", 600, 3400, 4000],
        ],
        [["Hs [ft] / Tp U=8", "", 6, 8], [0, 2, 0.5, 1700], [2, 4, 599.5, 1700]],
        [
            ["U=8"],
            ["Hs [ft]", "Tp from", 5, 7],
            ["", "to", 7, 9],
            [0, 2, 0.5, 1700],
            [2, 4, 599.5, 1700],
        ],
        [["U=8", "", "Tp"], ["", "", 6, 8], ["Hs (ft)", 1, 0.5, 1700], ["", 3, 599.5, 1700]],
    ],
)
def test_open_classes_and_labels_of_a_scatter_matrix(tmp_path, rows, options):
    check(KINDS["scatter matrix"], written(tmp_path, rows, **options))


def test_the_sheets_of_several_wind_speeds_are_joined(tmp_path):
    sheets = {"U=8": [["Hs / Tp", 9], [1.5, 70]], "rough": [["Hs / Tp U=18", 9], [4.5, 30]]}
    values, _ = load_cases(saved(tmp_path, book_of(**sheets)))
    np.testing.assert_allclose(values, [(8, 1.5, 9, 6136.2, 1), (18, 4.5, 9, 2629.8, 1)])


@pytest.mark.parametrize(
    ("rows", "names", "warns"),
    [
        ("mild,0,3,9\n#2,0,9,13", ["mild", "#2"], False),
        ("#1,0,3,9\n!,0,9,13", ["#1", "!"], False),
        ('mild,0,3,9\n"#A",0,9,13', ["mild", "#A"], False),
        ("mild,0,3,9\n#A,0,9,13", ["mild"], True),
        ("1,0,3,9\n#2,0,9,13", ["1"], True),
        ("a,0,3,9\nb,0,2,8\nTotal,0,5,17", ["a", "b"], False),
        (
            "a,0,3,9\nb,0,2,8\nSubtotal,,5,\nc,0,1,7\nSum storms,,1,\nTotal,,6,",
            ["a", "b", "c"],
            False,
        ),
        ("a,0,3,9\nb,0,2,8\nTotal,0,4,9", ["a", "b", "Total"], False),
        ("mild,0,3,9\n# A,0,9,13\nTotal,,,9", ["mild"], False),
        ("mild,0,3,9\n#12ms,0,9,13", ["mild"], True),
        ("a,0,3,9\nb,0,2,8\nAll,0,3,8", ["a", "b", "All"], False),
    ],
)
def test_names_and_comments(tmp_path, rows, names, warns):
    (tmp_path / "a.csv").write_text(f"Name,WindSpeed,Hs,Tp\n{rows}\n")
    cases = read_cases([tmp_path / "a.csv"], 100.0)
    assert [case.name for case in cases] == names
    assert any(alert.severity == "warning" for alert in cases.alerts) == warns


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("WindSpeed,Hs,Tp,Status\n8,2,9,parked", "unknown column 'Status'"),
        ("WindSpeed,Hs,Tp,Tide\n8,2,9,+2.5 m", "unknown column 'Tide'"),
        ("Name WindSpeed Hs Tp Hours\na 8 2 9 100\nb 8 2 100", "line 3: expected 5 columns"),
        ("Hs/Tp 6 8\n1 10 20\n2    15", "line 3: expected 0 in the empty cells"),
        ("Hs/Tp,,6,8\n8,1,10,20", "line 2: expected one column of classes"),
        ("Hs/Tp,,6,8\n1,2,10,20\n1,3,5,5", "line 3: expected one column of classes"),
        ("Hs/Tp,6,8\n1,10,20\n2,5,5\n,40,25", "line 4: expected a class"),
        ("Hs/Tp,6,8\n<1,10,20\n<2,30,45\n<3,40,60", "look cumulative"),
        ("Gamma,3.3\nWindSpeed,Hs,Tp\n8,2,7", "line 1: expected no input above the headings"),
        ("Name,WindSpeed,Hs,Tp\na,8,2,7\nb,10,4,9\nMean,9,3,8", "line 4: .*Mean of the rows"),
        ("WindSpeed,Hs,Tp,Remarks\n8,2,7,Hs in ft", "line 2: .*one unit for Hs"),
        ("WindSpeed,Hs,Tp,Tz\n8,2,7,9", "line 2: expected a Tp of 1 to 3 times Tz"),
        ("WindSpeed,Hs,Tp\n8,2,9\nWindSpeed,Tp,Hs\n8,9,2", "line 3: expected the headings"),
        ("Name,WindSpeed,Hs,Tp\nDLC6.1,0,9,13\nDLC6.1,0,9,14", r"line 3: .*\+DLC6.1"),
        ("Hs/Tp,05-Jul,07-Sep\n1,10,20", "a class such as 1.5 or 1-2, found '05-Jul'"),
        ("Hs/Tp\t6\t8\n1\t1.200\t800", "thousands"),
        ("WindSpeed,Hs,Tp,\n8,2,9,1.35", "unknown column 'column 4'"),
        ("WindSpeed,Hs,Tp,Safety\n8,2,9,#REF!", "line 2: Safety is '#REF!'"),
        ("WindSpeed,Hs,Tp,Safety\n8,2,9,\n8,2,5,9,", "line 3: expected 4 columns"),
        ("WindSpeed,Hs (m),Tp\nm/s,ft,s\n8,2,9", "one unit for Hs, found 'm and ft'"),
    ],
)
def test_a_cell_that_may_be_an_input_is_not_dropped(tmp_path, text, words):
    (tmp_path / "a.csv").write_text(text)
    with pytest.raises(FowtioError, match=words):
        load_cases(tmp_path / "a.csv")


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("WindSpeed,Hs,Tp,Remarks\n8,1,5,7\n9,3,8,ok", "numbers under Remarks (lines 2)"),
        ("WindSpeed,Hs,Tp,State\n8,1,7,Standstill", "unknown column 'State' has no effect"),
    ],
)
def test_a_doubtful_remark_gives_a_warning(tmp_path, text, words):
    (tmp_path / "a.csv").write_text(text)
    alerts = read_cases([tmp_path / "a.csv"], 100.0).alerts
    assert any(words in alert.message for alert in alerts if alert.severity == "warning")


@pytest.mark.parametrize(
    "text",
    [
        'Name,WindSpeed,Hs,Tp,Remarks\na,8,2,7,"\nb,9,3,8,"',
        "Name,WindSpeed,Hs,Tp\n#1,8,2,7\n#2,9,3,8",
        ",WindSpeed,Hs,Tp\n0,8,2,7\n1,9,3,8",
        "WindSpeed;TI;Hs;Tp\n8;14,5\xa0%;2;7\n9;12\xa0%;3;8",
    ],
    ids=["ditto marks", "numbered", "index of pandas", "French"],
)
def test_check_reads_both_rows(tmp_path, text):
    (tmp_path / "a.csv").write_text(text, "utf-8")
    data = inspection_document(tmp_path / "a.csv").data
    assert (data["load cases"], data["Hs"], data["Tp"]) == ("2", "2 to 3 m", "7 to 8 s")


def test_an_open_class_beside_centres_has_their_spacing(tmp_path):
    values, _ = load_cases(written(tmp_path, [["Hs / Tp", 9], [1, 1], [2, 1], [">3", 1]]))
    assert [height for _, height, *_ in values] == [1, 2, 3.5]


def test_thousands_are_sought_in_the_whole_of_a_series(tmp_path):
    def forces(text):
        rows = [["Time (s)", "Force (kN)"], *([k, text(700 + k)] for k in range(400))]
        return fowtio.read_timeseries(written(tmp_path, rows, separator=";")).data[:, 0]

    assert forces(lambda value: f"{1 + value / 1000:.3f}")[-1] == 2.099
    with pytest.raises(FowtioError, match=r"line 302: .*thousands"):
        forces(lambda value: f"{value:,}".replace(",", "."))


def test_a_column_of_a_hindcast_without_a_heading_is_reported(tmp_path):
    rows = with_column(headed(KINDS["hindcast"]), "", 0.4)
    assert read_metocean(written(tmp_path, rows)).report.unused == ("pressure (hPa)", "column 6")
