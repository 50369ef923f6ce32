"""A changed number or unit alters what is read or is refused with its line; no row gets lost."""

import random
import re

import numpy as np
import openpyxl
import pytest

import fowtio
from fowtio.errors import FowtioError
from fowtio.formats.metocean.record import read_metocean
from fowtio.lifetime.moorings.settings import read_line_strength
from fowtio.study.load_case_table import read_load_cases
from fowtio.study.schemas.reading import read_by_schema
from fowtio.study.schemas.writing import EditedFile
from fowtio.study.study_file import STUDY_FILE

FOOT, KNOT = 0.3048, 1852 / 3600
HEAD = "--- FOWTIO STUDY FILE ---\nA title\n"
STUDY = f"""{HEAD}------- MODEL -------
200          WtrDpth    - water depth (m)
1.3e7        PtfmMass   ! in kg
"0.5 0.2 -13" PtfmCM    - (m)
1.25         OverspeedLimit - (-)
8            HeelLimit  [deg]
------- LOAD CASES -------
Name   WindSpeed  Turbulence  Hs   Tp    WaveDir  Turbine  Hours  Safety
(-)    (m/s)      (%)         (m)  (s)   (deg)    (-)      (h)    (-)
swell  12         14          2.5  9.5   15       parked   4000   1.1
y1     30         11          6.5  12.5  25       idling   20     1.35
+y1    30         11          1.5  16    70       idling   -      -
y50    42         12          9.5  13.5  35       parked   2      1.25
------- POINTS -------
Name  X[m]  Y[m]  Z[m]
boat  10    4     5
hook  -3    2     11
------- VARIANTS -------
Variant  Input     Value  Factor
         (-)       (kg)   (%)
light    NacMass   2.2e5  -
heavy    PtfmMass  -      102
------- PUBLISHED PERIODS -------
Mode   Period (s)
heave  17.5
pitch  26.8
END
"""


def of_study(path):
    study = fowtio.load(path)
    parts = study.parts
    return (
        (parts.depth, parts.platform_mass, list(parts.platform_centre)),
        (study.limits.heel_limit, study.design_basis, study.published),
        of_cases(study.cases),
        [(p.name, tuple(p.position)) for p in study.options.extras.points],
        [(v.variant, v.name, v.value, v.factor) for v in study.variants],
    )


def of_cases(cases):
    def seas(case):
        return [(s.significant_height, s.peak_period, s.heading) for s in case.seas]

    return [(c.name, c.wind_speed, c.turbulence, c.hours, c.safety, seas(c)) for c in cases]


def of_strengths(path):
    return [(r.lines, r.diameter, r.breaking_load) for r in read_line_strength(path)]


def of_hindcast(path):
    record = read_metocean(path)
    return {name: values.round(9).tolist() for name, values in record.values.items()}


def of_series(path):
    series = fowtio.read_timeseries(path)
    return series.time.tolist(), series.data.tolist(), series.units


def of_table(path):
    return of_cases(read_load_cases(path))


SAMPLES = {
    "study": ("a.fowt", of_study, STUDY),
    "load cases": (
        "a.csv",
        of_table,
        "Wind in m/s\nName,WindSpeed,TI [%],Hs,Tp,WaveDir,Hours\n,,,(m),(s),(deg),(h)\n"
        "low,8,18,1.5,7.5,15,4000\nmid,14,15,2.5,8.5,25,3000\nhigh,22,13,4.5,10.5,35,500\n",
    ),
    "load cases between blanks": (
        "a.txt",
        of_table,
        "# Hs (m)\nName WindSpeed Hs Tp Hours\n(m/s) (m) (s) (h)\nlow 8 1.5 7.5 4000\n"
        "high 22 4.5 10.5 500\n",
    ),
    "scatter matrix": (
        "a.csv",
        of_table,
        "Wave heights in m\nHs / Tp (s),6,9\n1.5,30,12\n2.5,17,41\n",
    ),
    "strengths": (
        "a.csv",
        of_strengths,
        "Lines;Component;Diameter (m);MBL [kN]\n1;polyester;0,16;7100\n2;polyester;0,18;9200\n",
    ),
    "hindcast": (
        "a.csv",
        of_hindcast,
        "# WSPD: wind speed (m/s)\nTime,WSPD,WVHT (m),DPD (s)\n2020-01-01T00:00,8.5,1.5,7.5\n"
        "2020-01-01T03:00,9.5,2.5,8.5\n2020-01-01T06:00,10.5,3.5,9.5\n",
    ),
    "time series": (
        "a.csv",
        of_series,
        "Time in s\nTime,Surge (m),Pitch (deg)\n0.0,1.5,2.5\n2,3.5,4.5\n4,5.5,6.5\n",
    ),
}
NUMBER = re.compile(r"(?<![\w.:+-])-?(?!0\.0\b|2020)\d+([.,]\d+(?=;)|\.\d+)?(e\d)?(?![\w:])")
UNIT = re.compile(r"(?<=[(\[])[^()\[\]]+(?=[)\]])|(?<= in )[\w/]+")
SIMILAR = {"m": "ft", "m/s": "knots", "s": "ms", "deg": "rad", "kg": "t", "kN": "MN", "h": "min"}
OTHERS = ("ft", "cm", "km/h", "rad", "t", "MN", "min", "%", "rpm")
each_sample = pytest.mark.parametrize(("name", "read", "text"), SAMPLES.values(), ids=SAMPLES)


def outcome(path, read, text):
    path.write_text(text)
    try:
        return read(path)
    except FowtioError as error:
        return error


@each_sample
def test_a_changed_number_or_unit_is_used_or_refused_with_its_line(tmp_path, name, read, text):
    rng = random.Random(148)
    clean = outcome(tmp_path / name, read, text)
    assert not isinstance(clean, FowtioError), clean
    changes = [
        (match, f"{float(match[0].replace(',', '.')) * rng.uniform(1.05, 1.3):.4g}")
        for match in NUMBER.finditer(text)
    ]
    for match in UNIT.finditer(text):
        # A title may speak of anything, so only a unit of the same dimension must count there.
        is_title = text.count("\n", 0, match.start()) == 0
        other = rng.choice([unit for unit in OTHERS if unit != match[0]])
        units = {SIMILAR.get(match[0], other), *([] if is_title else [other])}
        changes += [(match, unit) for unit in sorted(units)]
    assert len(changes) >= 8
    for match, new in changes:
        line = text.count("\n", 0, match.start()) + 1
        found = outcome(tmp_path / name, read, text[: match.start()] + new + text[match.end() :])
        change = f"{match[0]} to {new} in line {line}"
        assert found != clean, change
        if isinstance(found, FowtioError):
            assert re.search(rf"line \d|{re.escape(new)}", str(found)), change


INSERTIONS = (
    *("", "   ", "-" * 30, "=====", "------- storms -------", "--- 50 years, 3 hours ---"),
    *("Storms", "Severe seas:", "50-year storms", "DLC6.1", "# checked in 2024", "! 0 1 2 3"),
)


@each_sample
def test_subheadings_blank_lines_and_rules_lose_no_row(tmp_path, name, read, text):
    rng = random.Random(148)
    clean = outcome(tmp_path / name, read, text)
    lines = text.splitlines()
    rows = [k for k, line in enumerate(lines) if k > 1 and NUMBER.search(line)]
    rows = [k for k in rows if not re.search(r" - [(w]|!|\[", lines[k])]  # these are entries
    for insertion in INSERTIONS * 2:
        k = rng.choice(rows)
        found = outcome(tmp_path / name, read, "\n".join([*lines[:k], insertion, *lines[k:], ""]))
        # Words that fill the columns of a table may be a row.
        is_refused = isinstance(found, FowtioError) and f"line {k + 1}" in str(found)
        assert found == clean or (is_refused and re.match(r"\w", insertion)), (insertion, k)


def study(tmp_path, body, title="A title"):
    (tmp_path / "a.fowt").write_text(f"--- FOWTIO STUDY FILE ---\n{title}\n{body}\n", "utf-8")
    return fowtio.load(tmp_path / "a.fowt")


@pytest.mark.parametrize(
    "table",
    [
        "Name Hs Tp\n(-) (ft) (s)\na 10 9",
        "Name Hs Tp\n(ft) (s)\na 10 9",
        "Name Hs Tp\n(ft)\na 10 9",
        "Name Hs Tp\n- ft s\na 10 9",
        "Name\tHs\tTp\n\t[ft]\t[s]\na\t10\t9",
        "Name Hs[ft] Tp\na 10 9",
        "Name, Hs (ft), Tp (s)\na, 10, 9",
        "Name Hs_ft Tp\na 10 9",
        "Name Hs Tp\na 10ft 9",
        'Name Hs Tp\n(-) (m) (s)\na "10 ft" 9',
        "! Wave heights in feet\n--- LOAD CASES ---\nName Hs Tp\na 10 9",
        "! Hs and WaterLevel in ft\nName Hs Tp WaterLevel\na 10 9 1",
        "Name Hs Tp\n(-) (') (s)\nMild and calm\na 10 9",
        "! Hs in feet\nName Hs Tp\na 10 9",
        "--- LOAD CASES, Hs in ft ---\nName Hs Tp\na 10 9",
        "Name Hs Tp ! Hs: ft\na 10 9",
        "! converted from metres\nName Hs Tp\n(-) (ft) (s)\na 10 9",
        "Name Hs Tp\n(-) (ft) (s)\nb 1 5\n--- storms ---\nName Hs Tp\n(-) (ft) (s)\na 10 9",
    ],
)
def test_a_unit_of_a_column_is_applied(tmp_path, table):
    sea = study(tmp_path, f"{table}\nEND").cases[-1].sea
    assert (sea.significant_height, sea.peak_period) == pytest.approx((10 * FOOT, 9))


@pytest.mark.parametrize(
    "entry",
    [
        "500 WtrDpth - water depth (ft)",
        "500 WtrDpth [ft]",
        "500 WtrDpth ! in feet",
        "500 WtrDpth - feet below the sea level",
        '"500 ft" WtrDpth',
        "6000 WtrDpth - depth, inches",
        "! WtrDpth in ft\n500 WtrDpth",
        "152.4 WtrDpth - 500 ft, converted from feet (m)",
    ],
)
def test_a_unit_of_an_entry_is_applied(tmp_path, entry):
    assert study(tmp_path, entry).parts.depth == pytest.approx(152.4)


@pytest.mark.parametrize(
    ("body", "words"),
    [
        ("Name Hs Tp\na 2 9\nEND\nb 6 12", "line 6: .*below END"),
        ("Name Hs Tp\na 2 9\n60 NFreq\nb 6 12", "line 6: .*no table"),
        ("Name Hs Tp\na 2 9\n--- POINTS ---\nb 6 12", "line 6: .*no table"),
        ("Name Hs Tp\na 2 9\n--- OPTIONS ---\n60 NFrq", "line 6: .*did you mean NFreq"),
        ("Name Hs Tp Turbine\na 2 9 parked\nb parked", "line 5: expected 4 columns"),
        ("Name Hs Tp\na 2 9\n-----\nName Tp Hs\nb 12 6", "line 6: .*twice"),
        ("Name Hs Tp\n(-) (m) (s)\na 2 9\nName Hs Tp\n(-) (ft) (s)\nb 6 12", "line 7"),
        ("Name Hs Tp\n(-) (m) (s)\na 2 9\n(-) (ft) (s)\nb 6 12", "line 6"),
        ("Name Hs Tp\n(-) (cubits) (s)\na 2 9", r"line 4: Hs is in \[cubits\]"),
        ("Name X Y Z\n(ft) (m)\na 1 2 3", "line 4"),
        ("Name Hs Tp\na 2 9 ft", "line 4: expected 3 columns"),
        ("Name Hs Tp\na 2 9 ! in feet", "line 4: .*Hs may be in m or in feet"),
        ("! Hs in ft\nName Hs Tp\n(-) (m) (s)\na 2 9", "line 3: .*one unit for Hs"),
        ("! all in ft\nName Hs Tp\n(-) (m) (s)\na 2 9", "line 3: .*one unit for Hs"),
        ("Name Hs Tp\na 2 9\n--- Hs in ft ---\nb 20 9", "line 5: .*one unit for Hs"),
        ("Name Hs Tp\na 2 9\n! Hs in ft", "line 5: .*one unit for Hs"),
        ("! Z in ft\nName X Y Z\na 1 2 3", "line 3: .*X may be in m or in ft"),
        ("Name WindSpeed Turbulence\n(-) (m/s) (-)\na 8 0.14", "line 4: .*fraction or in per"),
        ("--- MODEL, all in feet ---\n500 WtrDpth", "line 4: WtrDpth may be in m or in feet"),
        ("500 WtrDpth - depth (s)", r"line 3: WtrDpth is in \[s\]"),
        ("500 WtrDpth - depth (m) ! in ft", "line 3: WtrDpth may be in m or in ft"),
        ('"1 1 1 1 1 1" AddBLin - in kN s/m', "line 3: AddBLin is in"),
        ('"6.5 27" TowerBsTube - (m, mm)', "line 3: TowerBsTube may be in m or in mm"),
        ("13473 PtfmMass - (1000 kg)", "line 3: PtfmMass is in"),
        ("13473 PtfmMass - short tons", "line 3: PtfmMass is in"),
        ("10 OffsetLimit - % of the depth", "line 3: OffsetLimit is in"),
        ('! all in kN\n"1 1 1 1 1 1" AddBLin', "line 4: AddBLin may be in"),
        ("! Hs in ft\n60 NFreq\n--- LOAD CASES ---\nName Hs Tp\na 2 9", "line 3: .*Hs may be"),
        ("! US units\nName Hs Tp\na 2 9", "line 3: .*Hs may be"),
        ("Name X Y Z (ft)\na 1 2 3", "line 3: .*X may be"),
        ("Name Hs Tp\n(-) (m2) (s)\na 2 9", "line 4: Hs is in"),
        ("! masses in t\nVariant Input Value\na NacMass 260", "line 5: .*kg or in t"),
        ("Variant Input Value\na UnstrLen 2750 ! ft", "line 4: .*m or in ft"),
        ("Name Hs Tp\nstorm 2 9\n+swell 6 12", "line 5: .*no load case 'swell'"),
        ("200 WtrDpth 300", "line 3: a number follows"),
        ("Variant Input Value Factor\n(-) (-) (ft) (-)\na NacMass 260 -", "line 4: Value is in"),
        ("Name Hs Tp\nstorm 2 9\nstorm 6 12", r"line 5: line 4 .*storm-2.*\+storm"),
        ("Name Hs Tp\nstorm 2 9\n+strom 6 12", "line 5: .*did you mean storm"),
    ],
)
def test_what_is_not_used_is_refused_with_its_line(tmp_path, body, words):
    with pytest.raises(FowtioError, match=words):
        study(tmp_path, body)


def test_the_title_of_a_study_holds_no_input(tmp_path):
    with pytest.raises(FowtioError, match="line 2: the second line is the title"):
        study(tmp_path, "60 NFreq", title="200 WtrDpth")
    with pytest.raises(FowtioError, match=r"line 2: .*Hs may be in m or in feet"):
        study(tmp_path, "Name Hs Tp\na 2 9", title="Wave heights in feet")
    assert study(tmp_path, "200 WtrDpth", title="Wave heights in feet").parts.depth == 200
    assert study(tmp_path, "3 Duration - hours").settings.duration == 10800
    assert study(tmp_path, "Name Hs Tp\na 2 9", title="In 650 ft of water, at 50 knots").cases


def test_a_variant_has_the_unit_of_its_input(tmp_path):
    rows = 'a NacMass 260 -\nb UnstrLen.1 "2750 ft" -\n--- more ---\nc PtfmMass - 102'
    changes = study(tmp_path, f"Variant Input Value Factor\n(-) (-) (t) (%)\n{rows}").variants
    assert [c.value or c.factor for c in changes] == [(260e3,), (838.2,), 1.02]


def test_an_edited_study_keeps_the_rows_below_a_subheading(tmp_path):
    table = "Name X Y Z\n     (ft) (ft) (ft)\na 1 2 3\n--- top ---\nName X Y Z\nb 4 5 6"
    (tmp_path / "a.fowt").write_text(f"{HEAD}{table}\nEND\n")
    file = EditedFile.for_folder(STUDY_FILE, tmp_path / "a.fowt", tmp_path)
    file.set_column("points", "Part", {5: "hull", 8: "tower"})
    (tmp_path / "b.fowt").write_text(file.text())
    rows = read_by_schema(STUDY_FILE, tmp_path / "b.fowt")["points"]
    assert [(row["z"], row["part"]) for row in rows] == [(0.9144, "hull"), (1.8288, "tower")]


def table(tmp_path, text):
    (tmp_path / "a.csv").write_text(text, "utf-8")
    return read_load_cases(tmp_path / "a.csv")


@pytest.mark.parametrize(
    "text",
    [
        "Load cases (wind in knots, wave heights in ft)\nWindSpeed,Hs,Tp\n20,10,9",
        '"Units: wind speed in knots; Hs in feet"\nVhub,Hm0,Tp\n20,10,9',
        "WindSpeed,Hs,Tp\n20,10,9\n# Hs (ft), wind speed [kn]",
        "WindSpeed,Hs,Tp,WaveDir\n20 kn,10 ft,9 s,0°",
        "WindSpeed (kn);Hs;Tp;Tz\n20;10,0 ft;9;7",
        "Wave heights in feet\nHs / Tp U=20 kn,9\n10,1",
        "Hs / Tp U=20 kn,9 s\n9-11 ft,1",
        "Water depth,3000,ft\nWindSpeed (kn),Hs,Tp\n20,3.048,9",
        "# wind in knots\nHs (ft) / Tp U=20,9\n10,1",
    ],
)
def test_units_in_the_titles_comments_and_cells_of_a_table(tmp_path, text):
    (case,) = table(tmp_path, text)
    found = case.wind_speed, case.sea.significant_height, case.sea.peak_period
    assert found == pytest.approx((20 * KNOT, 10 * FOOT, 9), rel=1e-5)


@pytest.mark.parametrize(
    "title",
    [
        "Depth in feet",
        "Current in knots",
        "Units: knots and feet",
        "Hs in ft were converted to metres",
        "All heights in cm",
    ],
)
def test_a_unit_that_may_belong_to_a_column_is_refused(tmp_path, title):
    with pytest.raises(FowtioError, match="line 1: expected one unit for"):
        table(tmp_path, f"{title}\nWindSpeed,Hs,Tp\n20,10,9")
    assert table(tmp_path, "Depth in feet\nWindSpeed (m/s),Hs (m),Tp\n20,10,9")


@pytest.mark.parametrize(
    "title",
    ["Loads in kN", "650 ft of water", "Durations in hours", "Case(s) in N Atlantic, hh:mm", "(%)"],
)
def test_other_words_of_a_title_change_nothing(tmp_path, title):
    (case,) = table(tmp_path, f"# {title} of the site\nWindSpeed,Hs,Tp\n20,10,9")
    assert (case.wind_speed, case.sea.significant_height, case.sea.peak_period) == (20, 10, 9)


@pytest.mark.parametrize(
    ("value", "form"), [(10, '0.0" ft"'), (10, r"0\ \f\t"), (10, 'General "ft"'), (1e4, '0,"ft"')]
)
def test_the_unit_of_a_cell_format_is_applied(tmp_path, value, form):
    book = openpyxl.Workbook()
    for row in (["Time", "WindSpeed", "Hs", "Tp"], *([f"2020-01-0{k}", 8, value, 9] for k in "12")):
        book.active.append(row)
        book.active.cell(book.active.max_row, 3).number_format = form
    book.save(tmp_path / "record.xlsx")
    heights = read_metocean(tmp_path / "record.xlsx")["significant_height"]
    book.active.delete_cols(1)
    book.save(tmp_path / "cases.xlsx")
    seas = [case.sea.significant_height for case in read_load_cases(tmp_path / "cases.xlsx")]
    np.testing.assert_allclose([*heights, *seas], 10 * FOOT)


def test_a_stated_fraction_may_exceed_one(tmp_path):
    """The normal turbulence of class A is 0.16 (0.75 U + 5.6) / U (IEC 61400-1)."""
    cases = table(tmp_path, "WindSpeed,TI [-],Hs,Tp\n1,1.016,1,7\n8,0.232,1,7")
    assert [case.turbulence for case in cases] == pytest.approx([1.016, 0.232])
