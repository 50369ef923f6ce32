"""Tables of load cases and scatter matrices, in text files and workbooks."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert, with_count
from fowtio.analysis.load_case import LoadCase
from fowtio.errors import FormatError, ModelError
from fowtio.formats.csv_file import as_cell
from fowtio.formats.format import read_head
from fowtio.formats.metocean.columns import measurement_height, plain_name, quantities_of
from fowtio.formats.tables.layout import COMMENT
from fowtio.formats.tables.read import read_table
from fowtio.formats.tables.table import CellTable, listed
from fowtio.formats.text import is_number, number
from fowtio.study.load_cases import (
    LOAD_CASES,
    NOISE_BAND,
    SHUTDOWN_COLUMNS,
    TURBULENCE,
    load_case_row,
    parse_load_cases,
)
from fowtio.study.scatter_matrix import AXIS, WindClass, is_scatter_matrix, scatter_columns
from fowtio.study.schemas.columns import NamedColumns, spreadsheet_columns
from fowtio.study.schemas.kinds import TEXT
from fowtio.study.schemas.kinds import number as number_kind
from fowtio.study.schemas.schema import REQUIRED, Schema, Value
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.environment.sea import peak_period_of

LEAP_YEAR_HOURS = 8784
MIN_COVERAGE = 0.8  # of a year; 4 to 25 m/s is 80 % of a Rayleigh wind with a mean of 7.5 m/s
_UNLIKE_STUDY: dict[str, dict[str, Any]] = {
    "Name": {
        "default": None,
        "help": "name; -: the line of the row",
        "kind": replace(TEXT, options=("default", "none", "unknown")),
    },
    "WindSpeed": {"default": REQUIRED},
}
_COLUMNS = (
    *(replace(column, **_UNLIKE_STUDY.get(column.name, {})) for column in LOAD_CASES.columns),
    *SHUTDOWN_COLUMNS,
)
_TABLE = replace(LOAD_CASES, columns=_COLUMNS)
LOAD_CASE_FILE = Schema(what="table of load cases", sections={"": (_TABLE, *NOISE_BAND)})

_PROBABILITY, _TZ = "Probability", "Tz"
_BY_NAME = {
    column.name.lower(): column
    for column in (
        *_COLUMNS,
        Value(_PROBABILITY, "", number_kind()),
        Value(_TZ, "", number_kind("s")),
    )
}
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
_RAREST_WIND = 1e-4  # probability of exceedance, about an hour in a year
_LARGEST_PERIOD_RATIO = 3.0  # Tp / Tz; it is 1.4 for one peak, and more beside a swell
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
    cut_in: float = 4.0
    cut_out: float = 25.0
    wind_height: float | None = None
    shear: float = 0.14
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
    """The load cases of a file, with `alerts` and a `reading` that say how it was understood."""

    alerts: tuple[Alert, ...] = ()
    reading: tuple[tuple[str, str], ...] = ()


def read_load_cases(path: str | Path, conditions: Conditions | None = None) -> LoadCases:
    """Read the load cases of a table or of Hs-Tp scatter matrices.

    Parameters
    ----------
    path : str or Path
        Delimited text (.csv), or a workbook (.xlsx).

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
    table = read_table(path, _unit_of, _meaning_of, is_wanted=_is_wanted)
    if is_scatter_matrix(table):
        sheets = (read_table(path, _unit_of, sheet=t.sheet.name) for t in table.other_sheets)
        columns, alerts = scatter_columns(table, sheets, conditions.wind_classes())
        if conditions.wind_speed is None and not any(columns.cells["WindSpeed"]):
            alerts.append(_note("The scatter matrix has no wind, so the turbine is parked."))
            conditions = replace(conditions, wind_speed=0.0)
    else:
        columns, alerts = _table_columns(table), []
        if conditions.weibull:
            alerts.append(_note(f"The wind distribution has no effect on the table {path.name}."))
    reading = columns.table.describe(columns.meanings)
    alerts += [_note(f"{path.name}: {text}.", WARNING) for text in columns.omissions()]
    alerts += [_note(f"{path.name}: {text}.") for text in columns.table.notes()]

    # Convert the columns to those of a study file, and read them in the same way.
    completion = _Completion(columns)
    alerts += [*completion.derive(), *completion.complete(conditions)]
    contents = columns.contents(LOAD_CASE_FILE)
    cases = LoadCases(parse_load_cases(contents))
    hours = sum(case.hours for case in cases)
    if hours > LEAP_YEAR_HOURS:
        text = f"Hours add up to {hours:g}; a year has {LEAP_YEAR_HOURS} at most"
        contents.problem("cases", f"{text}. Divide the hours of a lifetime by its years")
    contents.raise_problems()
    if joined := [case.name for case in cases if len(case.seas) > 1]:
        alerts.append(_note(f"These load cases have several simultaneous seas: {listed(joined)}."))
    cases.alerts, cases.reading = tuple(alerts), tuple(reading)
    return cases


def case_columns(path: Path) -> set[str]:
    """Return the columns of a table of load cases that a file has; "Hours" for a scatter matrix."""
    try:
        table = read_table(path, _unit_of, head=read_head(path), is_wanted=_is_wanted)
    except FormatError:
        return set()
    if is_scatter_matrix(table) and table.layout.known:
        return {"Hours"}
    return {column.name for column in map(_column, table.names) if column}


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
    text = io.StringIO()
    headings = [f"{c.name} [{c.kind.unit}]" if c.kind.unit else c.name for c in columns]
    csv.writer(text, lineterminator="\n").writerow(headings)
    for row in rows:
        cells = ("" if row.get(c.key) is None else c.kind.write(row[c.key]) for c in columns)
        quoting: Any = csv.QUOTE_ALL if str(row["name"]).startswith(COMMENT) else csv.QUOTE_MINIMAL
        csv.writer(text, lineterminator="\n", quoting=quoting).writerow(map(as_cell, cells))
    return text.getvalue()


def _note(text: str, severity: str = INFO) -> Alert:
    return Alert(severity=severity, code="load_table", message=text)


def _column(name: str) -> Value | None:
    """Return the column that has a name, or a synonym such as those of metocean records."""
    plain = plain_name(name)
    names = [plain.replace(" ", "")]
    names += [column for form, column in _OTHER_NAMES.items() if re.fullmatch(form, plain)]
    names += [_OF_RECORDS.get(quantity, "") for quantity in quantities_of(name)]
    return next((_BY_NAME[name.lower()] for name in names if name.lower() in _BY_NAME), None)


def _unit_of(name: str) -> str | None:
    """Return the unit of a column, or none for the corner of a scatter matrix."""
    if column := _column(name):
        return "%" if column.name == _PROBABILITY else column.kind.unit
    return "" if AXIS.match(name) else None


def _meaning_of(name: str) -> str:
    return column.name if (column := _column(name)) else name.lower()


def _is_wanted(table: CellTable) -> bool:
    return table.layout.known > 1 or (table.layout.known > 0 and is_scatter_matrix(table))


def _table_columns(table: CellTable) -> NamedColumns:
    """Return the cells of a table of load cases in the units of a study."""
    if not table.lines:
        raise table.error(None, "headings and a load case in each row below them", "no rows")
    columns = spreadsheet_columns(table, _column, _TABLE)
    for k, name in columns.meanings.items():
        if name == "WindSpeed" and measurement_height(table.headings[k]):
            raise table.error(None, "the wind speed at hub height, as WindSpeed", table.headings[k])
    return columns


class _Completion:
    """Derives the columns of a study file that a table lacks."""

    def __init__(self, columns: NamedColumns) -> None:
        self.table, self.lines = columns.table, columns.lines
        self.cells, self.units = columns.cells, columns.units

    def _error(
        self, expected: str, actual: str, hint: str = "", row: int | None = None
    ) -> FormatError:
        return self.table.error(None if row is None else self.lines[row], expected, actual, hint)

    def _numbers(self, name: str, cells: list[str]) -> list[float]:
        for k, cell in enumerate(cells):
            if cell not in ("", "-") and not (is_number(cell) and number(cell) >= 0):
                raise self._error(f"a number of 0 or more under {name}", cell, row=k)
        return [number(cell) if is_number(cell) else 0.0 for cell in cells]

    def derive(self) -> Iterator[Alert]:
        """Replace the column Probability by Hours and Tz by Tp; yield notes on the reading."""
        if _PROBABILITY in self.cells and "Hours" in self.cells:
            raise self._error(f"a column of Hours or one of {_PROBABILITY}", "both")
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
            given = self._numbers("Tp", self.cells.get("Tp", [""] * len(periods)))
            for k, (peak, mean) in enumerate(zip(given, periods, strict=True)):
                if peak and mean and not 1 <= peak / mean <= _LARGEST_PERIOD_RATIO:
                    expected = f"a Tp of 1 to {_LARGEST_PERIOD_RATIO:g} times Tz"
                    raise self._error(expected, f"{peak:g} and {mean:g} s", row=k)
            periods = [0.0 if peak else mean for peak, mean in zip(given, periods, strict=True)]
            periods = peak_period_of(heights, periods, self._peak_factors(periods)).tolist()
            if (unit := self.units.pop(_TZ)) != "s":
                raise self._error("Tz in seconds", f"[{unit}]")
            if self._fill("Tp", [f"{period:.6g}" if period else "" for period in periods]):
                yield _note("Tp follows from Tz for the spectrum and the peak factor of each row.")
            if any(given):
                yield _note("Tz has no effect in the rows that give Tp.")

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
        # A row +NAME is a further sea of a load case, which counts once.
        is_further = [name.startswith("+") and name[1:] in names for name in names]
        total = sum(x for x, further in zip(values, is_further, strict=True) if not further)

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
