"""The columns of a metocean record in a text file, a workbook or netCDF."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path

from fowtio.errors import FormatError
from fowtio.formats.bounded import load_dataset
from fowtio.formats.format import read_head
from fowtio.formats.metocean.columns import (
    angle_unit,
    quantities_of,
    split_heading,
    unit_of_quantity,
)
from fowtio.formats.metocean.times import TIME_PARTS, is_time
from fowtio.formats.tables.cells import split
from fowtio.formats.tables.table import CellTable, read_table
from fowtio.formats.units import is_unit
from fowtio.lazy import pd

type TableWithUnits = tuple[pd.DataFrame, dict[str, str]]
_NETCDF = (b"CDF", b"\x89HDF")


def record_columns(path: Path) -> tuple[pd.DataFrame, dict[str, str], CellTable | None]:
    """Return the cells and the units of a record by heading, and its table unless it is netCDF.

    Raises
    ------
    FormatError
        The file is damaged, or has no table with headings and rows.
    """
    if read_head(path).startswith(_NETCDF):
        return *_netcdf(path), None
    table = read_table(path, _unit_of)
    if not table.lines:
        raise table.error(None, "rows below the headings", "none")
    # A first column without a heading numbers the rows.
    columns = enumerate(zip(table.headings, table.columns(), strict=True))
    cells = {h or f"column {k + 1}": c for k, (h, c) in columns if h or (k and any(c))}
    known = [
        heading for heading in table.headings if _unit_of(split_heading(heading)[0]) is not None
    ]
    if len(set(known)) < len(known):
        raise table.error(None, "different headings", ", ".join(table.headings))
    table.require_values([cells[heading] for heading in known])
    numeric = [heading for heading in cells if not is_time(heading)]
    cells.update(zip(numeric, table.decimals([cells[h] for h in numeric], small=True), strict=True))
    units = {
        h: unit
        for h, unit in zip(table.headings, table.layout.units, strict=True)
        if unit.strip("-") and unit != h
    }
    return pd.DataFrame(cells, dtype=object), _legend_units(table) | units, table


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
    return "" if _names_time(name) else unit_of_quantity(name)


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
