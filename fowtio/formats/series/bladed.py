"""Bladed results: for each output group a header NAME.%NN and data NAME.$NN, text or binary.

The variable varies fastest, then the station, then time. Values are in SI units, which the header
gives as dimensions, such as FL for force times length.
"""

from __future__ import annotations

import glob
import re
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.text import number_table, read_bytes, read_lines
from fowtio.formats.timeseries import TimeSeries, checked_series, series_format

_SUFFIX = re.compile(r"\.([%$]\d+|\$PJ)", re.IGNORECASE)
_UNITS = {"L": "m", "T": "s", "A": "rad", "F": "N", "P": "W", "M": "kg", "N": "-"}
_TYPES = {"R*4": "<f4", "R*8": "<f8", "I*4": "<i4"}
_Header = dict[str, list[list[str]]]  # the values of each line with a keyword


def read_bladed(path: str | Path) -> TimeSeries:
    """Read all output groups of a run by the name of any of its files.

    Channels at stations are named like "Blade 1 Mx (Root axes) at 20.2". A name that occurs in
    several groups is preceded by the label of its group.

    Raises
    ------
    FormatError
        The run has no output group over time, or a header or data file is incomplete.
    """
    path = Path(path)
    headers = bladed_files(path)[::2]  # header and data files alternate
    groups = {file: group for file in headers if (group := _read_group(file))}
    if not groups:
        raise FormatError(path, expected=f"a header {path.stem}.%NN of results over time")

    # The group of the given file sets the time axis, or else the longest group does.
    longest = max(groups.values(), key=lambda group: len(group.time))
    given_header = path.with_suffix(path.suffix.replace("$", "%"))
    time = groups.get(given_header, longest).time
    groups = {file: g for file, g in groups.items() if np.array_equal(g.time, time)}

    labelled_names = [(g.description, name) for g in groups.values() for name in g.names]
    names = [name for _, name in labelled_names]
    series = checked_series(
        path,
        time,
        np.hstack([g.data for g in groups.values()]),
        [name if names.count(name) == 1 else f"{label}: {name}" for label, name in labelled_names],
        [unit for g in groups.values() for unit in g.units],
        "Bladed: " + "; ".join(g.description for g in groups.values()),
    )
    omitted = ", ".join(file.name for file in headers if file not in groups)
    note = f"output groups without this time axis are omitted: {omitted}"
    return replace(series, notes=(*series.notes, note)) if omitted else series


def bladed_files(path: Path) -> list[Path]:
    """Return header and data file of each output group of a run, in turn."""
    headers = sorted(path.parent.glob(f"{glob.escape(path.stem)}.%[0-9]*"))
    return [file.with_suffix(f".{sign}{file.suffix[2:]}") for file in headers for sign in "%$"]


def _read_group(path: Path) -> TimeSeries | None:
    """Read the output group of a header file; return None unless its last axis is time."""
    header: _Header = {}
    for line in read_lines(path):
        # A line is a keyword followed by words or quoted texts.
        key, *values = [token.strip("'") for token in re.findall(r"'[^']*'|\S+", line)] or [""]
        header.setdefault(key, []).append(values)
    if "DIMENS" in header and header.get("AXISLAB", [[]])[-1] != ["Time"]:
        return None
    data_file = path.with_suffix(path.suffix.replace("%", "$"))
    if not data_file.is_file():
        hint = "Add that file, which holds the values"
        raise FormatError(path, None, f"{data_file.name} beside it", "none", hint)
    try:
        return _group(data_file, header)
    except (KeyError, IndexError, ValueError) as error:
        raise FormatError(path, None, "a complete Bladed header", f"a fault at {error}") from None


def _group(path: Path, header: _Header) -> TimeSeries:
    """Read the data file of an output group, with a channel for each variable at each station.

    `header[keyword]` has one list of values for each line with that keyword.
    """
    variables, *stations, steps = map(int, header["DIMENS"][0])
    names = header["VARIAB"][0]
    units = [_unit(code) for code in header["VARUNIT"][0]]
    if stations:
        # Stations are labelled by their names, or else by their coordinates.
        ticks = header.get("AXITICK") or [
            [f"{v:g}" for v in _axis(header, index=0, count=stations[0])]
        ]
        names = [f"{name} at {tick}" for tick in ticks[0] for name in names]
        units = units * stations[0]
    time = _axis(header, index=-1, count=steps)
    if not len(names) == len(units) == variables * np.prod(stations) or len(time) != steps:
        raise ValueError("DIMENS")

    if header["ACCESS"][0] == ["D"]:  # direct access: a binary file
        content = read_bytes(path)
        kind = np.dtype(_TYPES[header["FORMAT"][0][0]])
        data = np.frombuffer(content, kind, len(content) // kind.itemsize).astype(float)
    else:
        data, _ = number_table(path, read_lines(path), 1, (variables,), "a row of results")
    if data.size != steps * len(names):
        expected = f"{steps} time steps of {len(names)} values"
        raise FormatError(path, None, expected, f"{data.size} values", "Did the run finish?")
    return TimeSeries(
        time=time,
        data=data.reshape(steps, -1),
        names=tuple(names),
        units=tuple(units),
        description=header["GENLAB"][0][0],
    )


def _axis(header: _Header, index: int, count: int) -> np.ndarray:
    """Values of the first or last axis, which are listed or evenly spaced."""
    if header["AXIMETH"][index] == ["3"]:
        return np.array(header["AXIVAL"][index], dtype=float)
    start, step = (float(f"{float(header[key][index][0]):.7g}") for key in ("MIN", "STEP"))
    return start + step * np.arange(count)


def _unit(code: str) -> str:
    """SI unit of a dimension code: N m for FL, m/s^2 for L/TT."""

    def product(letters: str) -> str:
        powers = {_UNITS.get(letter, letter): letters.count(letter) for letter in letters}
        return " ".join(unit if n == 1 else f"{unit}^{n}" for unit, n in powers.items())

    return "/".join(map(product, code.split("/")))


def _recognises(path: Path, head: bytes) -> bool:
    return bool(head and _SUFFIX.fullmatch(path.suffix))


BLADED = series_format("Bladed time series (.%NN, .$NN)", _recognises, read_bladed)
