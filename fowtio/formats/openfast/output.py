"""Time series of OpenFAST and its modules.

Binary .outb (FileFmtID 1 to 4), text .out (HydroDyn, MoorDyn, MAP).

Source of the binary layout: WrBinFAST in the NWTC Library's documentation (little-endian; packed
16-bit integers with a slope and an offset per channel, or plain doubles).
"""

from __future__ import annotations

import re
import struct
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.atomic import atomic_file, write_file
from fowtio.errors import FormatError, ModelError
from fowtio.formats.format import head_lines
from fowtio.formats.openfast.input import heading_index
from fowtio.formats.text import number_table, numbers, read_bytes, read_lines
from fowtio.formats.timeseries import TimeSeries, checked_series, series_format

SHORT_NAME = 10  # characters of a name and unit in FileFmtID 1 to 3
_INVALID = re.compile(r"[-+]?(nan|inf|infinity)|\*+", re.IGNORECASE)  # as Fortran writes them
_LOW, _RANGE = -32768, 65535  # of 16-bit integers
_WITH_TIME, _WITHOUT_TIME, _UNCOMPRESSED, _LONG_NAMES = 1, 2, 3, 4


def read_output(path: str | Path) -> TimeSeries:
    """Return the time series of an OpenFAST .outb or .out file, recognised by content.

    Raises
    ------
    FormatError
        The file is missing, incomplete or of another kind, or its time does not ascend.
    """
    path = Path(path)
    data = read_bytes(path)
    return _read_binary(path, data) if _is_outb(data) else _read_text(path)


def _is_outb(head: bytes) -> bool:
    """Return whether the first bytes are those of a binary output file of OpenFAST."""
    return len(head) > 1 and struct.unpack("<h", head[:2])[0] in (
        _WITH_TIME,
        _WITHOUT_TIME,
        _UNCOMPRESSED,
        _LONG_NAMES,
    )


class _Buffer:
    """Reads values one after another and says what was being read when the file ends."""

    def __init__(self, path: Path, data: bytes) -> None:
        self.path, self.data, self.at = path, data, 0

    def take(self, kind: str, count: int, what: str) -> np.ndarray:
        """Read the next `count` values of the numpy type `kind`; `what` names them in an error."""
        dtype = np.dtype(kind)
        end = self.at + count * dtype.itemsize
        if count < 0 or end > len(self.data):
            raise FormatError(
                self.path,
                expected=f"{count} values of {what} at byte {self.at}",
                found=f"a file of {len(self.data)} bytes",
                hint="Is the file complete?",
            )
        out = np.frombuffer(self.data, dtype, count, self.at)
        self.at = end
        return out

    def scalar(self, kind: str, what: str) -> Any:
        return self.take(kind, 1, what)[0]

    def finite_pair(self, what: str) -> np.ndarray:
        values = self.take("<f8", 2, what)
        if not np.all(np.isfinite(values)):
            raise FormatError(self.path, expected=f"finite {what}", found="NaN or infinity")
        return values

    def text(self, length: int, what: str) -> str:
        return self.take("<u1", length, what).tobytes().decode("latin-1").strip()


def _read_binary(path: Path, content: bytes) -> TimeSeries:
    """Return the time series in the bytes of an .outb file with FileFmtID 1 to 4.

    FileFmtID 1 stores the times, and the others a start and a step. FileFmtID 3 stores doubles, and
    the others 16-bit integers with a slope and an offset for each channel. Only FileFmtID 4 states
    the length of the names.
    """
    buffer = _Buffer(path, content)
    file_id = int(buffer.scalar("<i2", "FileFmtID"))
    name_length = int(buffer.scalar("<i2", "name length")) if file_id == _LONG_NAMES else SHORT_NAME
    channels, samples = (
        int(buffer.scalar("<i4", what)) for what in ("number of channels", "number of time steps")
    )
    if not (0 < channels < 100_000 and 0 < samples < 2**31 and 0 < name_length < 1000):
        raise FormatError(
            path,
            expected="counts of an .outb header",
            found=f"{channels} channels, {samples} steps",
        )
    if file_id == _WITH_TIME:
        time_scale, time_offset = buffer.finite_pair("time scale and offset")
        if time_scale == 0:
            raise FormatError(path, expected="a time scale other than zero", found="0")
    else:
        time_start, time_step = buffer.finite_pair("first time and time step")
    if file_id != _UNCOMPRESSED:
        with np.errstate(invalid="ignore"):  # a channel with NaN is left out below
            slope = buffer.take("<f4", channels, "channel slopes").astype(float)
            offset = buffer.take("<f4", channels, "channel offsets").astype(float)

    # The names and units begin with those of the time.
    description = buffer.text(int(buffer.scalar("<i4", "length of the description")), "description")
    names = [buffer.text(name_length, "channel names") for _ in range(channels + 1)]
    units = [buffer.text(name_length, "channel units").strip("()[]") for _ in range(channels + 1)]
    if file_id == _WITH_TIME:
        time = (buffer.take("<i4", samples, "packed time") - time_offset) / time_scale

    kind = "<f8" if file_id == _UNCOMPRESSED else "<i2"
    packed = buffer.take(kind, samples * channels, "channel data").reshape(samples, channels)
    if file_id != _WITH_TIME:  # only now is the number of samples known to fit the file
        time = time_start + time_step * np.arange(samples)
    if file_id != _UNCOMPRESSED:
        # A channel with NaN or infinity has no valid scale.
        is_scaled = np.isfinite([slope, offset]).all(axis=0) & (slope != 0)
        data = (packed - offset) / np.where(is_scaled, slope, np.nan)
    else:
        data = packed.astype(float)
    series = checked_series(path, time, data, names[1:], units[1:], description)
    return replace(series, trailing_bytes=len(content) - buffer.at)


def primary_file(record: Path) -> Path | None:
    """Return the primary file of the run that wrote a record, or None.

    OpenFAST gives its output the name of the primary file. `fowtio openfast` keeps the input of
    each run in a folder with the name of its record.
    """
    candidates = record.with_suffix(".fst"), record.with_suffix("") / "main.fst"
    return next((path for path in candidates if path.is_file()), None)


def _read_text(path: Path) -> TimeSeries:
    """Read an .out file: a description, channel names, optional units, and rows of numbers."""
    lines = read_lines(path)
    head = heading_index(lines[:50], "Time")
    if head is None or head + 1 >= len(lines):
        raise FormatError(
            path,
            expected="a heading line that begins with Time",
            found=next(x for x in lines if x.strip()),
        )
    names = _columns(lines[head])
    first = head + 1
    try:
        numbers(lines[first])  # raises ValueError if this is a line of units
        units = [""] * len(names)
    except ValueError:
        units = [u.strip("()[]") for u in _columns(lines[first])]
        first += 1
    if len(units) != len(names):
        raise FormatError(path, first, expected=f"{len(names)} units", found=lines[first - 1])

    while not lines[-1].strip() or "was closed on" in lines[-1]:  # HydroDyn's closing line
        lines.pop()
    rows, invalid_columns = _without_invalid_numbers(lines[first:])
    table, _ = number_table(path, rows, first + 1, (len(names),), "a row of time series")
    if not table.size:
        raise FormatError(path, first, expected="rows of numbers", found="none")
    table[:, [k for k in invalid_columns if k < len(names)]] = np.nan
    return checked_series(
        path, table[:, 0], table[:, 1:], names[1:], units[1:], " ".join(lines[:head]).strip()
    )


def _without_invalid_numbers(lines: list[str]) -> tuple[list[str], set[int]]:
    """Return lines with zeros for NaN, infinity and overflows, and the columns that had these."""
    rows, columns = list(lines), set()
    for row, line in enumerate(lines):
        if "n" in line or "N" in line or "*" in line:  # much faster than the pattern
            cells = line.split()
            invalid = {k for k, cell in enumerate(cells) if _INVALID.fullmatch(cell)}
            rows[row] = " ".join("0" if k in invalid else cell for k, cell in enumerate(cells))
            columns |= invalid
    return rows, columns


def _columns(line: str) -> list[str]:
    """Return the headings of a line, between tabs when it has any."""
    return (
        [part.strip() for part in line.strip().split("\t")]
        if "\t" in line.strip()
        else line.split()
    )


def write_outb(series: TimeSeries, path: str | Path) -> Path:
    """Write a time series as OpenFAST's binary output file.

    The values are packed into 16-bit integers, as by OpenFAST's default (FileFmtID 2, or 4 for
    names of more than ten characters), which resolve 1/65535 of a channel's range. Doubles are
    written (3) if a range is too small beside its mean, and the times too (1) if their steps vary.

    Raises
    ------
    ModelError
        No form of the format fits.
    """
    return write_file(path, outb_bytes(series))


def outb_bytes(series: TimeSeries) -> bytes:
    """Return a time series as the content of an .outb file.

    Raises
    ------
    ModelError
        The series needs two of long names, varying time steps and double precision; each FileFmtID
        offers at most one of these.
    """
    name_length = max(
        len(text.encode("latin-1", "replace"))
        for text in (*series.names, *(f"({u})" for u in series.units))
    )
    has_even_steps = _even(series.time)
    slope, offset, packed = _packed(series.data)
    # Packing must lose no more than the rounding to half an integer step.
    packs_well = np.all(
        np.abs((packed - offset) / slope - series.data) <= 0.51 * _resolution(series.data)
    )
    if not has_even_steps:
        file_id = _WITH_TIME
    elif not packs_well:
        file_id = _UNCOMPRESSED
    else:
        file_id = _LONG_NAMES if name_length > SHORT_NAME else _WITHOUT_TIME
    names_fit = name_length <= SHORT_NAME or file_id == _LONG_NAMES
    values_fit = packs_well or file_id == _UNCOMPRESSED
    if not (names_fit and values_fit):
        raise ModelError(
            "no form of .outb takes names of more than 10 characters together with varying time"
            " steps, nor with a range far below the mean; write .csv, .nc or .out"
        )

    # The header has the sizes, the time axis, the scales of the channels, and the texts.
    name_length = max(name_length, SHORT_NAME)
    count, channels = series.data.shape
    chunks = [np.int16(file_id).tobytes()]
    if file_id == _LONG_NAMES:
        chunks.append(np.int16(name_length).tobytes())
    chunks.append(np.array([channels, count], dtype="<i4").tobytes())
    if file_id == _WITH_TIME:
        *timing, time = _packed_time(series.time)
    else:
        step = (series.time[-1] - series.time[0]) / (count - 1) if count > 1 else 1.0
        timing = [series.time[0], step]
    chunks.append(np.array(timing, dtype="<f8").tobytes())
    if file_id != _UNCOMPRESSED:
        chunks += [slope.astype("<f4").tobytes(), offset.astype("<f4").tobytes()]
    text = series.description.encode("latin-1", "replace")
    chunks += [np.int32(len(text)).tobytes(), text]
    chunks += [_field(n, name_length) for n in ("Time", *series.names)]
    chunks += [_field(f"({u})", name_length) for u in ("s", *series.units)]

    if file_id == _WITH_TIME:
        chunks.append(time.tobytes())
    samples = series.data.astype("<f8") if file_id == _UNCOMPRESSED else packed.astype("<i2")
    chunks.append(samples.tobytes())
    return b"".join(chunks)


def write_out(series: TimeSeries, path: str | Path) -> Path:
    """Write a time series as OpenFAST's text output file, separated by tabs, nine digits.

    Raises
    ------
    ModelError
        A name has a tab or line end.
    """
    for name in (*series.names, *series.units):
        if "\t" in name or "\n" in name:
            raise ModelError(
                f"the name {name!r} has a tab or line end, which a text output file cannot hold"
            )
    description = " ".join(series.description.split())
    head = (
        "\t".join(["Time", *series.names])
        + "\n"
        + "\t".join(f"({u})" for u in ("s", *series.units))
    )
    table = np.column_stack([series.time, series.data])
    if description.lower().startswith("time"):
        description = f": {description}"  # a line that begins with Time is the heading
    with atomic_file(path) as temporary, temporary.open("w", encoding="utf-8") as stream:
        stream.write(f"\n  {description}\n\n{head}\n")
        np.savetxt(stream, table, fmt="%.9g", delimiter="\t")
    return Path(path)


def _resolution(data: np.ndarray) -> np.ndarray:
    """Return the step of the 16-bit integers for each channel of data (samples, channels).

    A constant channel has the resolution of single precision instead.
    """
    return np.maximum(
        np.ptp(data, axis=0) / _RANGE,
        2.0**-23 * np.abs(data).max(axis=0) * (np.ptp(data, axis=0) == 0),
    )


def _packed(data: np.ndarray) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return slope and offset (single precision as stored) and integers for each channel.

    Value = (integer - offset)/slope.
    """
    low, extent = data.min(axis=0), np.ptp(data, axis=0)
    size = np.abs(low)
    # A varying channel spans all 16-bit integers. A constant one is stored as ±16384, or as 0.
    constant_slope = np.where(size > 0, 16384 / np.where(size > 0, size, 1.0), 1.0)
    varies = extent > 0
    with np.errstate(over="ignore"):
        slope = (
            np.where(varies, _RANGE / np.where(varies, extent, 1.0), constant_slope)
            .astype(np.float32)
            .astype(float)
        )
        slope = np.where(np.isfinite(slope), slope, 1.0)
        offset = np.where(varies, _LOW - slope * low, 0.0).astype(np.float32).astype(float)
        packed = np.clip(np.round(slope * data + offset), _LOW, _LOW + _RANGE)
    return np.where(slope == 0, 1.0, slope), offset, packed


def _even(time: np.ndarray) -> bool:
    """Return whether times are first + step x number, to a thousandth of a step."""
    if len(time) < 2:
        return True
    step = (time[-1] - time[0]) / (len(time) - 1)
    return bool(np.abs(time - time[0] - step * np.arange(len(time))).max() < 1e-3 * step)


def _packed_time(time: np.ndarray) -> tuple[float, float, np.ndarray]:
    """Return scale, offset and 32-bit integers of times, with time = (integer - offset)/scale."""
    scale = (2.0**32 - 2) / max(time[-1] - time[0], 1e-9)
    offset = -(2.0**31 - 1) - scale * time[0]
    return scale, offset, np.round(scale * time + offset).astype("<i4")


def _field(text: str, width: int) -> bytes:
    return text.encode("latin-1", "replace")[:width].ljust(width)


def _recognises(path: Path, head: bytes) -> bool:
    """Return whether a file begins with a plausible .outb header, or with OpenFAST's headings."""
    if _is_outb(head):
        start = 4 if head[:2] == b"\x04\x00" else 2  # FileFmtID 4 adds the length of names
        channels, steps = (
            struct.unpack_from("<ii", head, start) if len(head) >= start + 8 else (0, 0)
        )
        return 0 < channels < 100_000 and steps > 0

    lines = head_lines(head)
    heading = heading_index(lines[:50], "Time")
    if heading is None or heading + 1 >= len(lines) or len(_columns(lines[heading])) < 2:
        return False
    units = _columns(lines[heading + 1])
    suffix = path.suffix.lower()
    lacks_brackets = "(" not in lines[heading + 1]
    foreign = suffix in (".csv", ".tsv", ".txt") or (lacks_brackets and suffix != ".out")
    if foreign or "," in "".join(lines[heading + 2 : heading + 5]):
        return False  # a user's table, which may have gaps and decimal commas
    has_all_units = len(units) == len(_columns(lines[heading]))
    return has_all_units and units[0].strip("()[]").lower() in ("s", "sec")


OPENFAST_OUT = series_format("OpenFAST time series (.outb, .out)", _recognises, read_output)
