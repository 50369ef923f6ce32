"""Channels over time, as every reader of time series returns them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import compress
from pathlib import Path
from textwrap import shorten
from typing import NamedTuple

import numpy as np
import scipy

from fowtio.errors import FormatError
from fowtio.formats.format import Format
from fowtio.lazy import pd
from fowtio_model.catalogue import channel_index
from fowtio_model.describe import brief_repr

_UNEVEN, _FEWEST_UNEVEN = 0.02, 10  # of the mean time step, and the number of such steps
_ROUNDED_STEPS = 12  # two in each decade of the times
_LISTED = 60  # channels in a summary


class Gap(NamedTuple):
    """Times [s] of a channel between which its values are missing."""

    channel: str
    start: float
    end: float


@dataclass(frozen=True, eq=False, kw_only=True)
class TimeSeries:
    """Channels over time.

    Attributes
    ----------
    time : (n,) array
        [s]
    data : (n, channels) array
    trailing_bytes : int
        Bytes of a binary file behind its last step, as when it was written over a longer one.
    gaps : tuple of Gap
        Missing values of a table, which `data` interpolates linearly.
    dropouts : tuple of Gap
        Where a channel of a table stands still and then jumps. `data` keeps these values.
    notes : tuple of str
        What the reader omitted or assumed.
    invalid : tuple of str
        Channels of the file that are left out, because they contain NaN or infinity.
    repeated : tuple of str
        Names that the file gives to different columns, such as those that OpenFAST has cut to ten
        characters. In `names`, these columns are numbered, as in "NAME:2".
    reading : tuple of (str, str)
        How a table was understood: its sheet, columns and rows.
    """

    time: np.ndarray
    data: np.ndarray
    names: tuple[str, ...]
    units: tuple[str, ...]
    description: str = ""
    source: str = ""
    trailing_bytes: int = 0
    gaps: tuple[Gap, ...] = ()
    dropouts: tuple[Gap, ...] = ()
    notes: tuple[str, ...] = ()
    invalid: tuple[str, ...] = ()
    repeated: tuple[str, ...] = ()
    reading: tuple[tuple[str, str], ...] = ()

    __repr__ = brief_repr

    def to_pandas(self) -> pd.DataFrame:
        """Return the channels as columns over time, in the units of the file.

        Returns
        -------
        pandas.DataFrame
            `attrs["units"]` holds the unit of every column.
        """

        table = pd.DataFrame(
            self.data, index=pd.Index(self.time, name="Time"), columns=list(self.names)
        )
        table.attrs["units"] = dict(zip(self.names, self.units, strict=True))
        return table

    def channel(self, name: str) -> np.ndarray:
        """Return one channel by its name.

        Parameters
        ----------
        name : str
            Name of the channel. Its case matters only if another channel differs by it alone.

        Returns
        -------
        (n,) array
            The value at each time, in the unit of the file.

        Raises
        ------
        FormatError
            The series has no channel of that name, or several.
        """
        return self.data[:, self._index(name)]

    def unit(self, name: str) -> str:
        """Return the unit of a channel.

        Parameters
        ----------
        name : str
            Name of the channel. Its case matters only if another channel differs by it alone.

        Returns
        -------
        str
            As written, without brackets.

        Raises
        ------
        FormatError
            The series has no channel of that name, or several.
        """
        return self.units[self._index(name)]

    def _index(self, name: str) -> int:
        if name in self.names:
            return self.names.index(name)
        if name.lower() in map(str.lower, self.invalid):
            hint = "Was the simulation unstable? A study can exclude the channel in table CHANNELS"
            found = f"NaN or infinity in {name}"
            raise FormatError(self.source, expected="finite numbers", found=found, hint=hint)
        # A repeated name stands for all of its numbered columns.
        is_repeated = name.lower() in map(str.lower, self.repeated)
        spellings = (n.rpartition(":")[0] if is_repeated else n for n in self.names)
        columns = [k for k, spelling in enumerate(spellings) if spelling.lower() == name.lower()]
        if columns and (is_repeated or not _are_equal(self.data[:, columns])):
            found = " and ".join(self.names[k] for k in columns)
            hint = "Give one of these names; a study does so in table CHANNELS"
            raise FormatError(self.source, expected=f"one channel {name}", found=found, hint=hint)
        if not columns:
            with suppress(KeyError):
                return channel_index(name, self.names)
            raise FormatError(
                self.source, expected=f"a channel {name}", found=", ".join(self.names[:12]) + " ..."
            )
        return columns[0]


def _are_equal(columns: np.ndarray) -> bool:
    """Return whether all columns (n, k) have the same values."""
    return all(np.array_equal(columns[:, 0], other, equal_nan=True) for other in columns.T[1:])


def distinct_names(names: Sequence[str], data: np.ndarray) -> list[str]:
    """Number the columns (n, channels) that have one name but different values, as in "NAME:2"."""
    distinct = list(names)
    for name in (name for name, count in Counter(names).items() if count > 1):
        columns = [k for k, other in enumerate(names) if other == name]
        if not _are_equal(data[:, columns]):
            for number, k in enumerate(columns, start=1):
                distinct[k] = f"{name}:{number}"
    return distinct


def checked_series(
    path: str | Path,
    time: np.ndarray,
    data: np.ndarray,
    names: Sequence[str],
    units: Sequence[str],
    description: str,
) -> TimeSeries:
    """Return a time series after the checks that all formats share.

    A channel with NaN or infinity is left out, so that it is an error only for those who need it.
    Likewise, different columns of one name are numbered (`distinct_names`).

    Parameters
    ----------
    time : (n,) array
        Time of each sample [s].
    data : (n, channels) array
        Values of the channels. Both arrays are made read-only.

    Raises
    ------
    FormatError
        Time does not ascend, or no channel is finite.
    """
    notes: tuple[str, ...] = ()
    if (uniform := _before_rounding(time)) is not None:
        time = uniform
        notes = (f"the times are rounded, and are replaced by steps of {time[1] - time[0]:.6g} s",)
    for k in np.flatnonzero(~(np.diff(time) > 0)):
        raise FormatError(
            path, expected="time that ascends", found=f"{time[k + 1]:g} s after {time[k]:g} s"
        )
    written, names = names, distinct_names(names, data)
    repeated = tuple(dict.fromkeys(a for a, b in zip(written, names, strict=True) if a != b))
    if repeated:
        listed = shorten(", ".join(repeated), 120, placeholder=" …")
        notes += (f"different channels of one name get the suffixes :1, :2 and so on: {listed}",)

    is_finite = np.isfinite(data).all(axis=0)
    invalid = tuple(compress(names, ~is_finite))
    if invalid:
        if not is_finite.any():
            found = f"NaN or infinity in {invalid[0]}"
            raise FormatError(path, expected="finite numbers", found=found)
        data = data[:, is_finite]
        listed = shorten(", ".join(invalid), 120, placeholder=" …")
        notes += (f"channels with NaN or infinity are omitted: {listed}",)
    for array in (time, data):
        array.setflags(write=False)
    return TimeSeries(
        time=time,
        data=data,
        names=tuple(compress(names, is_finite)),
        units=tuple(compress(units, is_finite)),
        description=description,
        source=str(path),
        notes=notes,
        invalid=invalid,
        repeated=repeated,
    )


def _before_rounding(time: np.ndarray) -> np.ndarray | None:
    """Return equally spaced times, if the uneven steps of a file come from rounding these."""
    steps = np.diff(time)
    if len(steps) < 2 or not (steps >= 0).all():
        return None
    # A few uneven steps are repeated or missing rows.
    if np.count_nonzero(np.abs(steps - steps.mean()) > _UNEVEN * steps.mean()) < _FEWEST_UNEVEN:
        return None

    # If all times occur equally often, the rows are repeated, unless they advance by a last digit.
    _, counts = np.unique(time, return_counts=True)
    exponent = np.log10(steps.max())
    if len(set(counts[1:-1])) == 1 and counts[1] > 1 and abs(exponent - round(exponent)) > 1e-3:
        return None

    # Rounding leaves few different steps, unlike the jitter of a clock or an adaptive solver.
    _, occurrences = np.unique(np.round(steps / steps.mean(), 3), return_counts=True)
    if steps.all() and np.sort(occurrences)[-_ROUNDED_STEPS:].sum() < 0.9 * len(steps):
        return None

    # The error of rounding is half a digit, to which that of the fit is added.
    allowed = 0.7 * _last_digit(steps) + 0.01 * steps.mean()
    index = np.arange(len(time))
    uniform = np.polynomial.Polynomial.fit(index, time, deg=1, w=1 / allowed)(index)
    return uniform if (np.abs(time - uniform) <= allowed).all() else None


def _last_digit(steps: np.ndarray) -> np.ndarray:
    """Return the largest unit [s] to which each time may have been rounded.

    The digits of the times tell nothing once these were shifted or scaled, but their steps do.
    """
    # Each step is a multiple of the unit, which can only grow towards the ends of a record.
    advances = np.pad(np.where(steps > 0, steps, steps.max()), 1, mode="edge")
    before, after = np.minimum.accumulate(advances), np.minimum.accumulate(advances[::-1])[::-1]
    largest = np.maximum(before[:-1], after[1:])
    if (steps == 0).any():
        return largest
    # Otherwise the steps alternate between two values that differ by the unit. A jump in the steps
    # counts only if it is frequent, so that a missing row is not taken for it.
    jumps = np.abs(np.diff(advances))
    window = max(len(jumps) // 4, 4 * _FEWEST_UNEVEN)
    return np.minimum(
        largest, scipy.ndimage.rank_filter(jumps, -_FEWEST_UNEVEN, size=window, mode="constant")
    )


def describe_series(series: TimeSeries) -> list[tuple[str, str]]:
    """Return a summary of a time series.

    Returns
    -------
    list of (str, str)
        Label and text.
    """
    step = float(np.median(np.diff(series.time))) if len(series.time) > 1 else 0.0
    names = ", ".join(
        f"{n} ({u})" if u else n for n, u in zip(series.names[:_LISTED], series.units, strict=False)
    )
    return [
        (
            "time",
            (
                f"{series.time[0]:g} to {series.time[-1]:g} s, {len(series.time)} samples, step"
                f" {step:g} s"
            ),
        ),
        (
            "channels",
            f"{len(series.names)}: {names}" + (", ..." if len(series.names) > _LISTED else ""),
        ),
        ("description", series.description or "none"),
        *(row for row in series.reading if row[0] != "columns"),  # these are the channels
    ]


def series_problems(series: TimeSeries) -> list[str]:
    """Return what is doubtful in a time series."""
    problems = list(series.notes)
    steps = np.diff(series.time)
    if series.gaps:
        name, start, end = max(series.gaps, key=lambda gap: gap.end - gap.start)
        problems.append(
            f"missing values are interpolated linearly; the longest gap is from {start:g} to"
            f" {end:g} s in {name}"
        )
    if series.trailing_bytes:
        problems.append(
            f"{series.trailing_bytes} bytes behind the last sample that the header counts: written"
            " over a longer file?"
        )
    if len(steps) and np.ptp(steps) > 1e-3 * np.median(steps):
        problems.append(f"the time step varies from {steps.min():g} to {steps.max():g} s")
    unitless = [n for n, u in zip(series.names, series.units, strict=True) if not u]
    if unitless:
        problems.append(
            f"{len(unitless)} {'channel' if len(unitless) == 1 else 'channels'} without a unit:"
            f" {', '.join(unitless[:6])}{', ...' if len(unitless) > 6 else ''}"
        )
    return problems


def series_format(
    name: str, recognises: Callable[[Path, bytes], bool], read: Callable[[Path], TimeSeries]
) -> Format:
    """Return a file format with the summary that all time series share."""
    return Format(
        name=name,
        recognises=recognises,
        read=read,
        describe=describe_series,
        problems=series_problems,
    )
