"""Load case tables and scatter matrices: comma-separated text or the first sheet of a workbook."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import INFO, Alert, with_count
from fowtio.analysis.load_case import LoadCase
from fowtio.errors import FormatError, ModelError
from fowtio.formats.bounded import open_workbook, sheet_rows
from fowtio.formats.csv_file import as_cell, from_cell
from fowtio.formats.metocean.columns import (
    QUANTITIES,
    measurement_height,
    quantities_of,
    split_heading,
)
from fowtio.formats.text import is_number, number, read_lines
from fowtio.study.load_cases import (
    LOAD_CASES,
    NOISE_BAND,
    SHUTDOWN_COLUMNS,
    TURBULENCE,
    load_case_row,
    parse_load_cases,
)
from fowtio.study.scatter_matrix import Rows, WindClass, is_scatter_matrix, scatter_rows
from fowtio.study.schemas.schema import REQUIRED, Schema, read_table
from fowtio.study.site import Site
from model.conventions import HOURS_PER_YEAR
from model.environment.sea import peak_period_of

LEAP_YEAR_HOURS = 8784
MIN_COVERAGE = 0.8  # of a year; 4 to 25 m/s is 80 % of a Rayleigh wind with a mean of 7.5 m/s
_UNLIKE_STUDY: dict[str, dict[str, Any]] = {
    "Name": {"default": None, "help": "name; -: the line of the row"},
    "WindSpeed": {"default": REQUIRED},
}
_COLUMNS = (
    *(replace(column, **_UNLIKE_STUDY.get(column.name, {})) for column in LOAD_CASES.columns),
    *SHUTDOWN_COLUMNS,
)
LOAD_CASE_FILE = Schema(
    what="table of load cases",
    sections={
        "": (replace(LOAD_CASES, name="load cases", columns=_COLUMNS, minimum=1), *NOISE_BAND)
    },
)
_DIGITS = 7  # significant ones in a written table

_PROBABILITY, _TZ = "Probability", "Tz"
_OTHER_NAMES = {
    r"(load )?case( name)?": "Name",
    r"hours? ?(per|/) ?y(ea)?r": "Hours",
    r"prob(ability|\.)?( of occurrence)?|occurrence|share": _PROBABILITY,
    r"(partial )?safety factor": "Safety",
}
_OF_RECORDS = {  # directions are left out, because those of a record are compass bearings
    "wind_speed": "WindSpeed",
    "turbulence_intensity": "Turbulence",
    "significant_height": "Hs",
    "peak_period": "Tp",
    "zero_crossing_period": _TZ,
    "current_speed": "Current",
}
_UNITS = {  # size of other units, by the unit of a column
    "m/s": QUANTITIES["current_speed"].units,
    "m": QUANTITIES["significant_height"].units,
    "s": QUANTITIES["peak_period"].units,
    "deg": {
        u: x / QUANTITIES["wave_heading"].units["deg"]
        for u, x in QUANTITIES["wave_heading"].units.items()
    },
    "h": dict.fromkeys(("hr", "hours", "h/yr", "h/year", "h/a"), 1.0),
}
_DECIMAL_COMMA = re.compile(r"^([-+]?\d+),(\d+ ?%?)$")
_THOUSANDS = re.compile(r"[1-9]\d{0,2}\.\d{3}")
_RAREST_WIND = 1e-4  # probability of exceedance, about an hour in a year
_ROUNDING = 0.02  # by which rounded probabilities may add up to more than 1


@dataclass(frozen=True, kw_only=True)
class Conditions:
    """What a table of load cases or a hindcast record does not say.

    Attributes
    ----------
    wind_speed : float or None
        At hub height [m/s], for rows without one, such as those of a scatter matrix.
    weibull : (float, float) or None
        Scale [m/s] and shape of the wind speed at hub height, for a matrix or record without wind.
    turbulence : str, float or None
        As in `LoadCase`, for rows without one. A record has class B by default.
    cut_in, cut_out : float
        The turbine idles outside this range [m/s], unless a row says otherwise.
    wind_height : float or None
        Of the wind speeds of a record [m]; None: as in their heading, or else the hub height.
    shear : float
        Power-law exponent that converts these to the hub height.
    x_bearing : float
        Compass bearing of the floater's +x axis [deg], for the directions of a record.

    Raises
    ------
    ModelError
        A value is out of range.
    """

    wind_speed: float | None = None
    weibull: tuple[float, float] | None = None
    turbulence: str | float | None = None
    cut_in: float = Site.cut_in
    cut_out: float = Site.cut_out
    wind_height: float | None = None
    shear: float = Site.shear
    x_bearing: float = 90.0

    def __post_init__(self) -> None:
        speeds = f"{self.cut_in:g} and {self.cut_out:g} m/s"
        scale, shape = self.weibull or (10.0, 2.0)  # without a distribution, values that pass
        for valid, text in (
            (2 < scale < 20, "the Weibull scale comes first, and must be from 2 to 20 m/s"),
            (1 <= shape <= 5, "the Weibull shape must be from 1 to 5"),
            (None in (self.weibull, self.wind_speed), "give a wind speed or --weibull, not both"),
            (0 <= self.cut_in < self.cut_out, f"cut-in and cut-out are {speeds}; they must ascend"),
            (0 <= (self.wind_speed or 0) < 100, "the wind speed must be from 0 to 100 m/s"),
            (self.wind_height is None or self.wind_height > 0, "the wind height must be above 0"),
            (0 <= self.shear <= 1, "the shear exponent must be from 0 to 1"),
            (abs(self.x_bearing) <= 360, "the bearing of the x axis must be within ±360°"),
        ):
            if not valid:
                raise ModelError(text)

    def wind_classes(self) -> list[WindClass]:
        """Return the Weibull distribution in classes of 2 m/s, split at cut-in and cut-out.

        Each class is its middle wind speed [m/s] and the cumulative probabilities at its two edges.
        """
        if self.weibull is None:
            return []
        scale, shape = self.weibull
        highest = scale * (-np.log(_RAREST_WIND)) ** (1 / shape)
        edges = np.union1d(np.arange(0.0, highest + 2, 2.0), [self.cut_in, self.cut_out])
        cdf = 1 - np.exp(-((edges / scale) ** shape))
        cdf[edges >= highest] = 1.0  # the last class includes all higher wind
        middles = (edges[:-1] + edges[1:]) / 2
        return list(zip(middles.tolist(), cdf[:-1].tolist(), cdf[1:].tolist(), strict=True))

    def idles(self, wind_speed: Any) -> Any:
        """Return whether wind speeds (...) [m/s] lie outside the operating range."""
        return (wind_speed < self.cut_in) | (wind_speed > self.cut_out)


class LoadCases(tuple[LoadCase, ...]):
    """The load cases of a file, with `alerts` that say how it was read."""

    alerts: tuple[Alert, ...] = ()


def read_load_cases(path: str | Path, conditions: Conditions | None = None) -> LoadCases:
    """Read the load cases of a table or of Hs-Tp scatter matrices.

    Parameters
    ----------
    path : str or Path
        Text with commas, semicolons or tabs between the columns (.csv), or a workbook (.xlsx).

    Raises
    ------
    CaseError
        With all problems of the table.
    FormatError
        The file does not exist or is no table.

    Examples
    --------
    >>> from fowtio.study.load_case_table import read_load_cases
    >>> cases = read_load_cases("validation/oc4_deepcwind/load_cases.csv")
    """
    path = Path(path)
    conditions = conditions or Conditions()
    alerts = list[Alert]()
    rows = table_rows(path)
    if len(rows) < 2:
        raise FormatError(path, expected="headings and a load case in each row below them")

    _, headings = rows[0]
    if is_scatter_matrix(headings):
        rows, alerts = scatter_rows(path, rows, conditions.wind_classes())
        has_wind = any(wind_speed for _, (_, wind_speed, *_) in rows[1:])
        if conditions.wind_speed is None and not has_wind:
            alerts.append(_note("The scatter matrix has no wind, so the turbine is parked."))
            conditions = replace(conditions, wind_speed=0.0)
    elif conditions.weibull:
        alerts.append(_note(f"The wind distribution has no effect on the table {path.name}."))

    # Convert the columns to those of a study file, and read them in the same way.
    table = _Columns(path, rows)
    alerts += [*table.derive(), *table.complete(conditions)]
    contents = read_table(LOAD_CASE_FILE, path, table.rows())
    cases = LoadCases(parse_load_cases(contents))
    hours = sum(case.hours for case in cases)
    if hours > LEAP_YEAR_HOURS:
        text = f"Hours add up to {hours:g}; a year has {LEAP_YEAR_HOURS} at most"
        contents.problem("cases", f"{text}. Divide the hours of a lifetime by its years")
    contents.raise_problems()
    cases.alerts = tuple(alerts)
    return cases


def load_cases_text(cases: Sequence[LoadCase]) -> str:
    """Return the text of a table of load cases (.csv), which `read_load_cases` can read.

    Only the first sea of each load case is written.
    """
    rows = [
        load_case_row(case)
        | {"design_case": case.design_case, "hours": case.hours, "safety": case.safety}
        for case in cases
    ]
    columns = [
        column for column in _COLUMNS if any(row.get(column.key) is not None for row in rows)
    ]
    columns.sort(key=lambda column: column.name not in ("Name", "DLC"))  # these two come first
    lines = [[f"{c.name} [{c.kind.unit}]" if c.kind.unit else c.name for c in columns]]
    for row in rows:
        cells = ("" if row.get(c.key) is None else c.kind.write(row[c.key]) for c in columns)
        lines.append([f"{number(cell):.{_DIGITS}g}" if is_number(cell) else cell for cell in cells])
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows(map(as_cell, line) for line in lines)
    return text.getvalue()


def _note(text: str) -> Alert:
    return Alert(severity=INFO, code="load_table", message=text)


def column_name(heading: str) -> str | None:
    """Return the standard name of the column with a heading, or None if it is unknown.

    The heading may be that name itself, a synonym, or the name of a quantity in metocean records.
    """
    name, _ = split_heading(heading)
    known = {column.name.lower(): column.name for column in _COLUMNS}
    names = [known.get(name.replace(" ", ""))]
    names += [column for form, column in _OTHER_NAMES.items() if re.fullmatch(form, name)]
    names += [_OF_RECORDS.get(quantity) for quantity in quantities_of(heading)]
    return next(filter(None, names), None)


class _Columns:
    """The cells of a table by column, brought to the names and units of a study file.

    Whatever cannot be converted stays as it is, so that `read_table` reports it with the rest.
    """

    def __init__(self, path: Path, rows: Rows) -> None:
        """Sort the cells of `rows`, each a line number with its cells, by their headings."""
        (self.heading_line, headings), *body = rows
        self.path = path
        self.lines = [line for line, _ in body]
        self.cells: dict[str, list[str]] = {}
        self.units: dict[str, str] = {}

        # A unit stands in its heading, or in a second row that has nothing but brackets.
        units = [split_heading(heading)[1] for heading in headings]
        if len(body) > 1 and all(re.fullmatch(r"([\[(].*[\])])?", cell) for cell in body[0][1]):
            _, unit_row = body.pop(0)
            self.lines = self.lines[1:]
            below = [cell[1:-1].lower() for cell in unit_row] + [""] * len(units)
            units = [unit or unit_below for unit, unit_below in zip(units, below, strict=False)]

        for k, (heading, unit) in enumerate(zip(headings, units, strict=True)):
            cells = [row[k].strip() if k < len(row) else "" for _, row in body]
            name = column_name(heading)
            if name == "WindSpeed" and measurement_height(heading):
                raise self._error("the wind speed at hub height, as WindSpeed", heading)
            if name in self.cells:
                raise self._error(f"one column of {name}", ", ".join(headings))
            if name:
                self.cells[name], self.units[name] = self._converted(name, unit, cells)
            elif heading or any(cells):
                self.cells[heading] = cells

    @staticmethod
    def _converted(name: str, unit: str, cells: list[str]) -> tuple[list[str], str]:
        """Return the cells of the column `name`, converted from the `unit` of their heading.

        The second result is empty after a conversion, and otherwise the `unit`, to be checked
        later.
        """
        column_unit = next((c.kind.unit for c in _COLUMNS if c.name == name), "")
        factor = _UNITS.get("s" if name == _TZ else column_unit, {}).get(unit)
        if name == "Turbulence" and unit in ("fraction", "-"):
            # Intensities that are all below 1 are fractions, whereas the column is in per cent.
            values = [number(cell) for cell in cells if is_number(cell)]
            factor = 100.0 if max(values, default=0.0) < 1 else None
        if factor is not None:
            unit = ""
            cells = [repr(number(cell) * factor) if is_number(cell) else cell for cell in cells]
        if name == "Turbulence":
            cells = [cell.removesuffix("%").strip() for cell in cells]
        return cells, unit

    def _error(
        self, expected: str, actual: str, hint: str = "", row: int | None = None
    ) -> FormatError:
        line = self.heading_line if row is None else self.lines[row]
        return FormatError(self.path, line, expected=expected, found=actual, hint=hint)

    def _numbers(self, name: str, cells: list[str]) -> list[float]:
        for k, cell in enumerate(cells):
            if cell not in ("", "-") and not (is_number(cell) and number(cell) >= 0):
                raise self._error(f"a number of 0 or more under {name}", cell, row=k)
        return [number(cell) if is_number(cell) else 0.0 for cell in cells]

    def derive(self) -> Iterator[Alert]:
        """Replace the column Probability by Hours and Tz by Tp; yield notes on the reading."""
        for given, derived in ((_PROBABILITY, "Hours"), (_TZ, "Tp")):
            if given in self.cells and derived in self.cells:
                raise self._error(f"a column of {derived} or one of {given}", "both")
        if _PROBABILITY in self.cells:
            yield self._add_hours(self.cells.pop(_PROBABILITY), self.units.pop(_PROBABILITY))
        if {"WindDir", "WaveDir", "CurrentDir"} & set(self.cells):
            yield _note(
                "The directions of the table are those of propagation, counter-clockwise from +x."
                " They are not compass bearings."
            )
        if _TZ in self.cells and "Hs" in self.cells:
            heights = self._numbers("Hs", self.cells["Hs"])
            periods = self._numbers(_TZ, self.cells.pop(_TZ))
            periods = peak_period_of(heights, periods, self._peak_factors(periods)).tolist()
            self.cells["Tp"] = [f"{period:.6g}" if period else "" for period in periods]
            self.units["Tp"] = self.units.pop(_TZ)
            yield _note("Tp follows from Tz for the spectrum and the peak factor of each row.")

    def _peak_factors(self, periods: list[float]) -> list[float]:
        """Return the JONSWAP peak factor of each row, for converting its Tz (`periods`) to Tp.

        It is 1 for a Pierson-Moskowitz spectrum, and 0 stands for the default.
        """
        empty = [""] * len(periods)
        gammas = [number(c) if is_number(c) else 0.0 for c in self.cells.get("Gamma", empty)]
        for k, spectrum in enumerate(self.cells.get("Spectrum", empty)):
            if spectrum.lower() in ("pm", "pierson_moskowitz"):
                gammas[k] = 1.0
            elif spectrum.lower() == "torsethaugen" and periods[k]:
                raise self._error("Tp for a Torsethaugen spectrum", _TZ, row=k)
        return gammas

    def _add_hours(self, cells: list[str], unit: str) -> Alert:
        """Set the column Hours from cells with probabilities, and return a note on their sum."""
        if unit not in ("", "-", "%"):
            raise self._error("probabilities in [%] or [-]", f"[{unit}]")
        values = self._numbers(_PROBABILITY, [cell.removesuffix("%").strip() for cell in cells])
        names = self.cells.get("Name", [""] * len(cells))
        by_case: dict[str | int, float] = {}
        for k, (name, value) in enumerate(zip(names, values, strict=True)):
            # Rows of one name (or +NAME) are seas of one load case, which counts once.
            by_case.setdefault(name.removeprefix("+") or k, value)
        total = sum(by_case.values())

        # Without a unit, a sum above 2 is taken to be in per cent.
        in_percent = unit == "%" or any(cell.endswith("%") for cell in cells)
        whole = 100.0 if in_percent or (not unit and total > 2) else 1.0
        text = f"{total:.4g} %" if whole == 100 else f"{total:.4g}"
        if total > whole * (1 + _ROUNDING):
            hint = "Divide counts by their sum"
            raise self._error("probabilities that add up to at most 1 or 100 %", text, hint)
        # A sum that rounding has made too large is scaled down to one year.
        self.cells["Hours"] = [repr(HOURS_PER_YEAR * x / max(whole, total)) for x in values]
        return _note(f"The probabilities add up to {text}; a year has {HOURS_PER_YEAR:g} hours.")

    def complete(self, conditions: Conditions) -> Iterator[Alert]:
        """Fill the empty cells of WindSpeed and Turbulence from `conditions`, and yield notes.

        Unless a row says otherwise, the turbine idles below cut-in and above cut-out.
        """
        for name, value, write in (
            ("WindSpeed", conditions.wind_speed, repr),
            ("Turbulence", conditions.turbulence, TURBULENCE.write),
        ):
            if value is not None and not self._fill(name, [write(value)] * len(self.lines)):
                yield _note(f"The default of {name} has no effect, because every row has its own.")
        speeds = [number(c) if is_number(c) else 0.0 for c in self.cells.get("WindSpeed", ())]
        idling = ["idling" if speed and conditions.idles(speed) else "" for speed in speeds]
        if any(idling) and (count := self._fill("Turbine", idling)):
            yield _note(
                f"The turbine idles in {with_count(count, 'row')} outside its operating range of "
                f"{conditions.cut_in:g} to {conditions.cut_out:g} m/s (--cut-in, --cut-out)."
            )

    def _fill(self, name: str, values: list[str]) -> int:
        """Put values into the empty cells of a column, and return how many."""
        cells = self.cells.setdefault(name, [""] * len(values))
        empty = [k for k, cell in enumerate(cells) if cell in ("", "-") and values[k]]
        for k in empty:
            cells[k] = values[k]
        return len(empty)

    def rows(self) -> Rows:
        """Return line and cells of the headings and of every row."""
        headings = [f"{n} [{self.units[n]}]" if self.units.get(n) else n for n in self.cells]
        body = zip(self.lines, map(list, zip(*self.cells.values(), strict=True)), strict=True)
        return [(self.heading_line, headings), *body]


def table_rows(path: Path) -> list[tuple[int, list[str]]]:
    """Return the line number and the cells of each row of a .csv or .xlsx file, headings first.

    Titles above the headings, which fill only their first cell, are skipped. A row with more values
    than there are headings raises FormatError.
    """
    rows = _workbook(path) if path.suffix.lower() in (".xlsx", ".xlsm") else _text(path)
    start = next((k for k, (_, cells) in enumerate(rows) if any(cells[1:])), 0)
    if not any(column_name(cells[0]) for _, cells in rows[:start]):
        rows = rows[start:]  # the rows above are titles, and not a table of a single column
    match rows:
        case [(_, above), (line, [corner, *classes]), *entries] if sum(map(bool, above)) == 1:
            # A scatter matrix may name the quantity of its columns alone in a row above them, such
            # as "Tp". Drop that row, and join the name to the top left cell, as in "Hs / Tp".
            rows = [(line, [" / ".join([corner, *filter(None, above)]), *classes]), *entries]

    for at, cells in rows[1:]:
        _, headings = rows[0]
        count = len(headings)
        if any(cells[count:]):
            raise FormatError(path, at, expected=f"{count} columns", found=", ".join(cells))
    return rows


def _text(path: Path) -> list[tuple[int, list[str]]]:
    """Return the line number and the cells of each row of a text table, without # comments.

    The first line with a tab, semicolon or comma decides the separator. With semicolons, a comma is
    the decimal sign.
    """
    lines = read_lines(path)
    heading = next((x for x in lines if not x.startswith("#") and re.search("[\t;,]", x)), "")
    separator = next((s for s in "\t;," if s in heading), ",")
    rows = []
    for line, text in enumerate(lines, start=1):
        cells = [
            from_cell(cell.strip()) for cell in next(csv.reader([text], delimiter=separator), [])
        ]
        if any(cells) and not text.startswith("#"):
            rows.append((line, cells))
    return _decimal_points(path, rows) if separator == ";" else rows


def _decimal_points(path: Path, rows: Rows) -> Rows:
    """Replace decimal commas by points; raise FormatError if they are mixed with "1.000"."""
    if any(_DECIMAL_COMMA.match(cell) for _, cells in rows for cell in cells):
        for line, cells in rows:
            for cell in filter(_THOUSANDS.fullmatch, cells):
                expected = "decimal commas throughout, and no separator of thousands"
                raise FormatError(path, line, expected=expected, found=cell)
    return [(line, [_DECIMAL_COMMA.sub(r"\1.\2", c) for c in cells]) for line, cells in rows]


def _workbook(path: Path) -> list[tuple[int, list[str]]]:
    """Row number and cells of every row of the first sheet that has any."""
    with open_workbook(path) as book:
        rows = [list(map(_cell_text, row)) for row in sheet_rows(path, book.worksheets[0])]
    width = max(map(len, rows), default=0)
    numbered = enumerate(rows, start=1)
    return [(line, cells + [""] * (width - len(cells))) for line, cells in numbered if any(cells)]


def _cell_text(cell: Any) -> str:
    """Return a cell as text; Excel stores 14 % as 0.14 with a per cent format."""
    if isinstance(cell.value, int | float) and "%" in re.sub(r'".*?"|\\.', "", cell.number_format):
        return f"{100 * cell.value:.15g}%"
    return "" if cell.value is None else str(cell.value)
