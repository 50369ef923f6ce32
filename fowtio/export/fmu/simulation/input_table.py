"""The inputs of an FMU from a table over time."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.export.fmu.names import COMMAND_MODE, COMMAND_MODES, COMMANDS, input_name
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.formats.series.columns import read_columns
from fowtio.formats.series.table import table_series
from fowtio.formats.timeseries import TimeSeries
from fowtio.formats.units import channel_unit
from fowtio.progress import log

_MODE = input_name(COMMAND_MODE)[0]
_FAILED = "Mooring.Failed"
_COMMANDS = [input_name(column)[0] for column in COMMANDS]  # with the mode


def read_input_table(path: str | Path) -> TimeSeries:
    """Read delimited text or a workbook. Unlike those of a record, its rows may be far apart."""
    table = table_series(read_columns(path), codes=())  # the values are not measured
    for note in table.notes:
        log.warning(f"{path}: {note}")
    return table


def table_inputs(runner: Runner, table: TimeSeries, time: np.ndarray) -> dict[str, np.ndarray]:
    """Return the columns in SI units at times (t,) [s]: linear between the rows, constant beyond.

    Generator.CommandMode keeps its value until the next row. So do its commands where that row
    changes the mode. Mooring.Failed is never interpolated either.

    Raises
    ------
    FormatError
        A column is no input of the FMU, has the unit of another quantity, or a discrete value
        that its input does not take.
    """
    offered = runner.names("input")
    inputs = {}
    for name in table.names:
        if name not in offered:
            hint = f"Its inputs are: {', '.join(offered) or 'none'}"
            raise FormatError(table.source, None, f"an input of {runner.path.name}", name, hint)
        # The FMU needs the wave elevation in advance.
        ahead = runner.constant("Wave.TimeShift") if name.startswith("Wave.Elevation") else 0.0
        values = table.channel(name) * _factor_to_si(
            table, name, runner.variables[name].unit or "1"
        )
        inputs[name] = np.interp(time + ahead, table.time, values)
        if name in _COMMANDS and _MODE in table.names:
            inputs[name] = _held_at_switches(table, time, values, inputs[name])
        elif runner.variables[name].variability == "discrete":
            inputs[name] = _switch(table, name, time)
    return inputs


def _switch(table: TimeSeries, name: str, time: np.ndarray) -> np.ndarray:
    """Return a column of zeros and ones at times [s], which keeps its value until the next row."""
    values = table.channel(name)
    if len(unknown := np.setdiff1d(values, [0, 1])):
        raise FormatError(table.source, expected=f"{name} 0 or 1", found=f"{unknown[0]:g}")
    if name.startswith(_FAILED) and (np.diff(values) < 0).any():
        expected = f"{name} 1 from the failure on, because a line does not mend"
        raise FormatError(table.source, expected=expected, found="a return to 0")
    return values[_last_rows(table, time)]


def _last_rows(table: TimeSeries, time: np.ndarray) -> np.ndarray:
    """Return the index of the last row that each time [s] has reached, or else of the first."""
    rounding = 1e-9 * time[-1]  # a time step that ends on a row must not miss it
    return np.maximum(np.searchsorted(table.time, time + rounding, side="right") - 1, 0)


def _held_at_switches(
    table: TimeSeries, time: np.ndarray, values: np.ndarray, interpolated: np.ndarray
) -> np.ndarray:
    """Return a command at times [s], but with the `values` of the last row until a mode changes."""
    modes = table.channel(_MODE)
    if len(unknown := np.setdiff1d(modes, range(len(COMMAND_MODES)))):
        expected = f"{_MODE} {input_name(COMMAND_MODE)[1]}"
        raise FormatError(table.source, expected=expected, found=f"{unknown[0]:g}")
    row = _last_rows(table, time)
    switches = np.append(np.diff(modes) != 0, False)
    return np.where(switches[row], values[row], interpolated)


def _factor_to_si(table: TimeSeries, name: str, si_unit: str) -> float:
    """Return the factor from a column's unit to `si_unit`, which must have the same dimension."""
    unit = table.unit(name)
    if unit in ("", "-", si_unit):
        return 1.0
    given, needed = channel_unit(unit), channel_unit(si_unit)  # each is (dimension, factor)
    if given is None or needed is None or given[0] != needed[0]:
        expected = f"{name} in {si_unit} or another unit of that quantity"
        raise FormatError(table.source, expected=expected, found=unit)
    _, factor = given
    return factor
