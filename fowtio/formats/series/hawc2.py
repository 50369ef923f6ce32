"""HAWC2 results: a .sel file that lists the channels, and a .dat file, text or binary.

A binary file holds one channel after another as 16-bit integers, each with a scale factor.
"""

from __future__ import annotations

import re
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.text import find_file, number_table, read_bytes, read_lines
from fowtio.formats.timeseries import TimeSeries, checked_series, series_format

_COUNTS = re.compile(r"\s*([1-9]\d*)\s+([1-9]\d*)\s+(\d+\.?\d*)\s+(ASCII|BINARY)\s*", re.IGNORECASE)
_NAME, _UNIT = slice(12, 43), slice(43, 54)  # characters of a channel's line


def read_hawc2(path: str | Path) -> TimeSeries:
    """Read the pair of files by the name of either. Channels are named like "17: Mx coo: tower".

    Raises
    ------
    FormatError
        A file is missing, or the data do not have the size that the .sel file states.
    """
    header, results = hawc2_files(Path(path))
    lines = read_lines(header)
    for counts_line, line in enumerate(lines):
        if counts := _COUNTS.fullmatch(line):
            break
    else:
        raise FormatError(header, expected="a line with scans, channels, time and ASCII or BINARY")
    # A scan is a time step, and `count` is the number of channels.
    scans, count, duration = int(counts[1]), int(counts[2]), float(counts[3])
    channels = [line for line in lines[counts_line + 1 :] if line[: _NAME.start].strip().isdigit()]
    if len(channels) != count:
        raise FormatError(
            header, counts_line + 1, f"a list of {count} channels", str(len(channels))
        )

    if not results.is_file():
        hint = "Add that file, which holds the values"
        raise FormatError(header, None, f"{results.name} beside it", "none", hint)
    binary = counts[4].upper() == "BINARY"
    if binary:
        data = _unpacked(results, scans, count) * _scale_factors(header, lines, count)
    else:
        data, _ = number_table(results, read_lines(results), 1, (count,), "a row of results")
        if len(data) != scans:
            raise FormatError(results, None, f"{scans} rows", str(len(data)), "Did the run finish?")

    time = np.arange(1, scans + 1) * duration / scans
    time_columns = [k for k, line in enumerate(channels) if line[_NAME].strip().lower() == "time"]
    if time_columns:
        recorded = data[:, time_columns[0]]
        # 16 bits cannot resolve the steps of a long run, so a binary file gives only the offset.
        time = time + np.mean(recorded - time) if binary else recorded

    signals = [k for k in range(count) if k not in time_columns]
    names = [f"{k + 1}: {' '.join(channels[k][_NAME].split())}" for k in signals]
    units = [channels[k][_UNIT].strip() for k in signals]
    version = next((line.partition(":")[2].strip() for line in lines if "Version" in line), "")
    return checked_series(path, time, data[:, signals], names, units, version)


def hawc2_files(path: Path) -> list[Path]:
    """Return the .sel and .dat file of a result."""
    return [_sibling(path, suffix) for suffix in (".sel", ".dat")]


def _sibling(path: Path, suffix: str) -> Path:
    return find_file(path.parent, path.stem + suffix) or path.with_suffix(suffix)


def _unpacked(path: Path, scans: int, count: int) -> np.ndarray:
    content = read_bytes(path)
    if len(content) != 2 * scans * count:
        expected = f"{2 * scans * count} bytes for {scans} scans of {count} channels"
        raise FormatError(path, None, expected, f"{len(content)} bytes", "Did the run finish?")
    return np.frombuffer(content, "<i2").reshape(count, scans).T


def _scale_factors(path: Path, lines: list[str], count: int) -> np.ndarray:
    start = next((k + 1 for k, line in enumerate(lines) if "Scale factors" in line), len(lines))
    factors, _ = number_table(path, lines[start:], start + 1, (1,), "a scale factor")
    if len(factors) != count:
        raise FormatError(path, start, f"{count} scale factors", str(len(factors)))
    return factors[:, 0]


def _recognises(path: Path, head: bytes) -> bool:
    return (
        bool(head) and path.suffix.lower() in (".sel", ".dat") and _sibling(path, ".sel").is_file()
    )


HAWC2 = series_format("HAWC2 time series (.sel, .dat)", _recognises, read_hawc2)
