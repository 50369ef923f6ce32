"""Scatter matrices of wave height and period, as the rows of a table of load cases."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import zip_longest
from pathlib import Path

from fowtio.alerts import INFO, WARNING, Alert
from fowtio.errors import FormatError
from fowtio.formats.metocean.columns import QUANTITIES
from fowtio.formats.text import is_number, number
from model.conventions import HOURS_PER_YEAR

Rows = list[tuple[int, list[str]]]
"""Line and cells of the rows of a table, the headings first."""

WindClass = tuple[float, float, float]
"""Wind speed [m/s] of a class, and the probabilities of less wind than its two ends."""

_DECIMAL = r"\d+(?:[.,]\d+)?"
_CLASS = re.compile(rf"({_DECIMAL})(?:\s*(?:-|–|to)\s*({_DECIMAL}))?")
_AXIS = re.compile(r"(?<![a-z])(hs|hm0|tp|tz|tm02)(?![a-z])\s*([\[(][a-z]+[\])])?", re.IGNORECASE)
_WIND = re.compile(
    rf"\b(?:wind ?speed|[uv](?:hub)?)\s*[=:]?\s*({_CLASS.pattern})\s*(.*)", re.IGNORECASE
)
_PAIRING = (
    "Wind and waves are paired by equal probability of exceedance: the highest seas of the scatter"
    " matrix occur in the strongest wind of the Weibull distribution. Both distributions are kept."
)
_TOTALS = ("sum", "total", "all", "σ")


def is_scatter_matrix(headings: list[str]) -> bool:
    """Return whether the headings of a table are classes of a wave height or period."""
    return len(headings) > 1 and bool(_CLASS.fullmatch(headings[1]))


def scatter_rows(
    path: Path, rows: Rows, winds: Sequence[WindClass] = ()
) -> tuple[Rows, list[Alert]]:
    """Convert scatter matrices to a table with a load case for each non-zero cell, with alerts.

    The corner of a matrix names the quantity of its rows, that of its columns, and optionally a
    wind speed, as in "Hs / Tp U=12". Several matrices follow one another. A matrix without a wind
    speed is divided among the classes of `winds`, if there are any.

    Raises
    ------
    FormatError
        A corner, a class or an entry cannot be read, an entry has no class, or all are zero.
    """
    heading_line, (corner, *_) = rows[0]
    axes = _axes(path, heading_line, corner)
    # An entry has its line, its classes (wind speed, row, column), and its value.
    entries = list(_entries(path, rows, axes))
    total = sum(occurrence for _, _, occurrence in entries)
    if not total:
        raise FormatError(path, heading_line, expected="a scatter matrix with entries above zero")
    note = f"The entries of the scatter matrix add up to {total:.6g}, which is taken as all time."
    alerts = [Alert(severity=INFO, code="load_table", message=note), *_conditional_alerts(entries)]
    alerts += _ambiguity_alerts(rows, entries)

    if winds:
        if any(wind for _, (wind, _, _), _ in entries):
            raise FormatError(path, heading_line, expected="a matrix without wind beside --weibull")
        rows_are_heights = axes[0].startswith(("H", "h"))
        height_index = 1 if rows_are_heights else 2
        entries = list(_with_wind(entries, height_index, winds))
        alerts.append(Alert(severity=INFO, code="load_table", message=_PAIRING))

    table = [(heading_line, ["Name", "WindSpeed", *axes, "Hours"])]
    line_of_name: dict[str, int] = {}
    for line, cells, occurrence in entries:
        labels = ("U", *(axis.split()[0] for axis in axes))
        name = "_".join(label + cell for label, cell in zip(labels, cells, strict=True) if cell)
        if first := line_of_name.get(name):
            repeated = f"{name}, as in line {first}"
            hint = "Add up the entries of equal classes"
            raise FormatError(path, line, expected="each class once", found=repeated, hint=hint)
        line_of_name[name] = line
        table.append((line, [name, *cells, repr(HOURS_PER_YEAR * occurrence / total)]))
    return table, alerts


def _with_wind(
    entries: list[tuple[int, list[str], float]], height_index: int, winds: Sequence[WindClass]
) -> Iterator[tuple[int, list[str], float]]:
    """Divide every entry among the wind speeds that have the same quantiles as its Hs.

    An entry has a line number, `cells` (wind speed, row bin, column bin) and an occurrence.
    `height_index` is that of Hs among the cells. Each of the `winds` has a speed and the cumulative
    probabilities at the ends of its bin. At a given Hs, the period is independent of the wind.
    """
    total = sum(occurrence for _, _, occurrence in entries)
    for line, cells, occurrence in entries:
        wave_height = float(cells[height_index])
        # This Hs spans the cumulative probabilities from low to high.
        low = sum(x for _, other, x in entries if float(other[height_index]) < wave_height) / total
        high = (
            sum(x for _, other, x in entries if float(other[height_index]) <= wave_height) / total
        )
        for speed, start, end in winds:
            overlap = min(high, end) - max(low, start)
            if overlap > 1e-12:  # less is a rounding error
                yield line, [f"{speed:g}", *cells[1:]], occurrence * overlap / (high - low)


def _warning(message: str, remedy: str) -> Alert:
    return Alert(severity=WARNING, code="load_table", message=message, remedy=remedy)


def _ambiguity_alerts(rows: Rows, entries: list[tuple[int, list[str], float]]) -> Iterator[Alert]:
    """Yield warnings for what may be misread in a scatter matrix.

    These are a stray number in a top left cell (corner), a class of 0, and percentages that add up
    to less than 98. Each of the `entries` is a line number, its cells and its occurrence.
    """
    for line, (first, *_) in rows:
        # A digit that belongs to neither the name of a quantity nor the wind speed
        if _AXIS.search(first) and re.search(r"\d", _WIND.sub("", _AXIS.sub("", first))):
            text = f"A number in the corner {first!r} (line {line}) has no effect."
            yield _warning(text, "Write a wind speed as U=12. Other conditions need a table.")
    # The cells of an entry are its wind speed, then the classes of its row and column.
    if any("0" in cells[1:] for _, cells, _ in entries):
        text = (
            "The seas may be too low, because the scatter matrix has a class of 0. fowtio takes a"
            " single value as the middle of its class."
        )
        yield _warning(text, "If the values are the lower ends, write ranges such as 0-1.")
    total = sum(entry for _, _, entry in entries)
    if total < 98 and any(cell.endswith("%") for _, cells in rows for cell in cells[1:]):
        text = (
            f"The entries of the scatter matrix add up to {total:.3g} %, and are scaled to 100 %."
        )
        yield _warning(text, "Add the missing sea states and wind speeds.")


def _conditional_alerts(entries: list[tuple[int, list[str], float]]) -> Iterator[Alert]:
    """Warn if the matrix of every wind speed adds up to 1 or 100 % by itself.

    Each of the `entries` is a line number, its bins (wind speed, row, column) and its occurrence.
    """
    sums: dict[str, float] = defaultdict(float)
    for _, (wind_speed, _, _), entry in entries:
        sums[wind_speed] += entry
    if len(sums) < 2:
        return
    for whole in (1, 100):
        if all(abs(total / whole - 1) < 0.02 for total in sums.values()):
            text = (
                "All wind speeds are taken as equally frequent, because each matrix adds up to"
                f" {whole}."
            )
            yield _warning(text, "Multiply each matrix by the probability of its wind speed.")


def _axes(path: Path, line: int, corner: str) -> list[str]:
    """Return the headings of the quantities of rows and columns."""
    quantities = _AXIS.findall(corner)
    if sorted(name[0].lower() for name, _ in quantities) != ["h", "t"]:
        expected = "the quantities of the rows and columns of a scatter matrix, such as Hs / Tp"
        raise FormatError(path, line, expected=expected, found=corner or "an empty corner")
    return [f"{name} {unit}".strip() for name, unit in quantities]


def _entries(path: Path, rows: Rows, axes: list[str]) -> Iterator[tuple[int, list[str], float]]:
    """Yield line number, [wind speed, row bin, column bin] and value of each non-zero cell.

    Bins are given by their midpoints. `axes` names the quantities of rows and columns, such as Hs
    and Tp, which the top left cell (corner) of every matrix must repeat.
    """
    wind, columns = "", list[str | None]()
    for line, (first, *cells) in rows:
        if _AXIS.search(first):  # a corner begins a new matrix
            if _axes(path, line, first) != axes:
                raise FormatError(path, line, expected=" / ".join(axes), found=first)
            wind = _wind_speed(path, line, first)
            # A column without a heading is None, and one of sums is "".
            columns = [_middle(path, line, cell) if cell else None for cell in cells]
        elif row := _middle(path, line, first):
            for column, cell in zip_longest(columns, cells):
                text = "0" if cell in (None, "", "-") else cell.removesuffix("%").strip()
                if not is_number(text) or number(text) < 0:
                    raise FormatError(path, line, expected="an entry of 0 or more", found=cell)
                if column is None and number(text):
                    raise FormatError(path, line, expected="a class or Sum above it", found=cell)
                if column and number(text):
                    yield line, [wind, row, column], number(text)


def _wind_speed(path: Path, line: int, corner: str) -> str:
    """Return the wind speed [m/s] in the top left cell of a scatter matrix; empty without one.

    For a range, as in "Hs / Tp U=11-13 m/s", it is the midpoint.
    """
    if not (match := _WIND.search(_AXIS.sub("", corner))):
        return ""
    speed_class, _, _, written_unit = match.groups()
    units = QUANTITIES["wind_speed"].units
    unit = written_unit.strip("[]()\\/,;: ").lower() or "m/s"
    if unit not in units:
        expected = "the wind speed at hub height, such as U=12 or U=11-13 m/s"
        raise FormatError(path, line, expected=expected, found=corner)
    return f"{float(_middle(path, line, speed_class)) * units[unit]:g}"


def _middle(path: Path, line: int, cell: str) -> str:
    """Return the midpoint of a scatter-matrix bin such as "1.5" or "1-2"; empty for a total."""
    if cell.lower().strip() in _TOTALS:
        return ""
    if not (match := _CLASS.fullmatch(cell.strip())):
        raise FormatError(path, line, expected="a class such as 1.5 or 1-2", found=cell or "none")
    ends = [float(end.replace(",", ".")) for end in match.groups() if end]
    return f"{sum(ends) / len(ends):g}"
