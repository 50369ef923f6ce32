"""The columns of a metocean record in a text file, a workbook or netCDF."""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import replace
from itertools import pairwise
from pathlib import Path
from statistics import fmean

from fowtio.errors import FormatError
from fowtio.formats.bounded import load_dataset
from fowtio.formats.format import read_head
from fowtio.formats.metocean.columns import (
    HEADINGS,
    angle_unit,
    meaning_of,
    quantities_of,
    split_heading,
    stated_sense,
    unit_of_quantity,
)
from fowtio.formats.metocean.times import TIME_PARTS, is_time
from fowtio.formats.tables.cells import split
from fowtio.formats.tables.read import read_table
from fowtio.formats.tables.table import CellTable
from fowtio.formats.units import is_unit, split_unit
from fowtio.lazy import pd

type TableWithUnits = tuple[pd.DataFrame, dict[str, str]]
_NETCDF = (b"CDF", b"\x89HDF")
_GROUP = re.compile(
    r"(total |combined |wind ?)(sea|waves?)|total|(total )?swell ?\d?", re.IGNORECASE
)
_OF_WAVES = re.compile(r"hs|hm0|t[pmze]\w{0,2}|dir[pm]?|[pm]dir|direction|height|period")


def record_columns(path: Path) -> tuple[pd.DataFrame, dict[str, str], CellTable | None]:
    """Return the cells and the units of a record by heading, and its table unless it is netCDF.

    Raises
    ------
    FormatError
        The file is damaged, or has no table with headings and rows.
    """
    if read_head(path).startswith(_NETCDF):
        return *_netcdf(path), None
    table = read_table(path, _unit_of, meaning_of)
    if not table.lines:
        raise table.error(None, "rows below the headings", "none")
    table = _with_group_headings(table)
    columns, stated = table.columns(), list(table.units)
    for k in (k for k, heading in enumerate(table.headings) if quantities_of(heading)):
        columns[k], stated[k] = table.in_one_unit(k, columns[k])
    # A first column without a heading numbers the rows.
    pairs = enumerate(zip(table.headings, columns, strict=True))
    cells = {h or f"column {k + 1}": c for k, (h, c) in pairs if h or (k and any(c))}
    known = [
        heading for heading in table.headings if _unit_of(split_heading(heading)[0]) is not None
    ]
    if len(set(known)) < len(known):
        raise table.error(None, "different headings", ", ".join(table.headings))
    table.require_values([cells[heading] for heading in known])
    numeric = [heading for heading in cells if not is_time(heading)]
    cells.update(zip(numeric, table.decimals([cells[h] for h in numeric], small=True), strict=True))
    units = {h: unit for h, unit in zip(table.headings, stated, strict=True) if unit.strip("-")}
    for heading in (h for h in known if set(quantities_of(h)) & set(HEADINGS)):
        if sense := stated_sense(heading, table.sheet.lines[: table.layout.heading]):
            units[heading] = f"{units.get(heading, 'deg')} {sense}"
    return pd.DataFrame(cells, dtype=object), units | _legend_units(table), table


def _with_group_headings(table: CellTable) -> CellTable:
    """Return a table whose headings begin with the name of their group, such as "SWELL HS".

    The names of the groups stand in the line above, as in MET Norway's NORA10.
    """
    layout, headings = table.layout, table.headings
    above, own = table.sheet.lines[max(layout.heading - 1, 0)], table.sheet.lines[layout.heading]
    names = [split_heading(heading)[0] for heading in headings]
    if layout.separator == " ":  # each name stands above the middle of its columns
        groups = {m[0]: fmean(m.span()) for m in re.finditer(r"\S+(?: \S+)*", above)}
        places = [fmean(match.span()) for match in re.finditer(r"\S+(?: ?[(\[]\S+)?", own)]
    else:  # or above the first of them
        groups = {cell: k for k, cell in enumerate(split(above, layout.separator)) if cell}
        places = list(range(len(headings)))
    if len(places) != len(headings) or not any(map(_GROUP.fullmatch, groups)) or above is own:
        return table

    # A heading that comes again begins the next group of waves.
    joined = list(headings)
    waves = [k for k, name in enumerate(names) if _OF_WAVES.fullmatch(name)]
    starts = [k for k in waves if names[k] == names[waves[0]]]
    for start, end in pairwise([*starts, len(names)]):
        members = [k for k in waves if start <= k < end]
        middle = fmean([places[k] for k in members]) if layout.separator == " " else start
        group = min(groups, key=lambda name: abs(groups[name] - middle))
        for k in members if not re.match("total|combined", group, re.IGNORECASE) else ():
            joined[k] = f"{group} {headings[k]}"
    return replace(table, headings=tuple(joined), names=tuple(split_unit(h)[0] for h in joined))


def is_record(path: Path, head: bytes) -> bool:
    """Return whether a file is netCDF, or a table whose headings name a time and a quantity."""
    if head.startswith(_NETCDF):
        return True
    with suppress(FormatError):
        headings = read_table(path, _unit_of, head=head).headings
        return any(map(_names_time, headings)) and any(map(quantities_of, headings))
    return False


def _names_time(heading: str) -> bool:
    return is_time(heading) or split_heading(heading.lstrip("#"))[0] in TIME_PARTS["year"]


def _unit_of(name: str) -> str | None:
    """Return the unit that a column has by default, or None for an unknown one."""
    unit = "" if _names_time(name) else unit_of_quantity(name)
    return "deg" if unit == "rad" else unit


def _legend_units(table: CellTable) -> dict[str, str]:
    """Return the units by heading that the comments above a table give.

    An example is "#thq;sea_surface_wave_to_direction;Total mean wave direction;degree".
    """
    rows = (split(line.lstrip("# "), ";") for line in table.sheet.lines[: table.layout.heading])
    return {
        heading: _unit_and_sense(unit, standard_name)
        for heading, standard_name, _, unit in (row for row in rows if len(row) == 4)
        if is_unit(angle_unit(unit))
    }


def _unit_and_sense(unit: str, standard_name: str) -> str:
    """Return a unit, followed by "from" or "to" if the CF name of a direction says which."""
    sense = re.search(r"_(from|to)_direction", standard_name)
    return f"{unit.lower()} {sense[1]}" if sense else unit.lower()


def _netcdf(path: Path) -> TableWithUnits:
    """Return the variables over time at a single location as a DataFrame, and their units."""
    data = load_dataset(path, "a readable netCDF file", decode_timedelta=False).squeeze(drop=True)
    time = next((n for n in data.variables if is_time(str(n)) or data[n].dtype.kind == "M"), None)
    if time is None:
        raise FormatError(
            path, expected="a variable of time", found=", ".join(map(str, data.variables))
        )

    # A variable over height becomes one variable for each height, such as wind_speed_100m.
    for name in [n for n in data.data_vars if "height" in data[n].dims]:
        levels = {f"{name}_{z:g}m": data[name].sel(height=z, drop=True) for z in data.height.values}
        data = data.drop_vars([name]).assign(levels)
    gridded = [str(n) for n in data.data_vars if data[n].ndim > 1 and quantities_of(str(n))]
    if gridded:
        dims = ", ".join(f"{d} ({s})" for d, s in data.sizes.items())
        raise FormatError(
            path,
            expected="one place",
            found=f"{', '.join(gridded)} over {dims}",
            hint="Select one point first",
        )

    over_time = [n for n in data.data_vars if data[n].dims == data[time].dims and n != time]
    units = {
        str(n): _unit_and_sense(
            *(str(data[n].attrs.get(k, "")) for k in ("units", "standard_name"))
        )
        for n in over_time
    }
    table = data[[*over_time]].to_dataframe().reset_index().rename(columns=str)
    return table, units
