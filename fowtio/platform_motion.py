"""A prescribed motion of the platform: a record, or sinusoids."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from pathlib import Path
from typing import ClassVar

import numpy as np

from fowtio.alerts import WARNING, Alert, with_count
from fowtio.errors import FormatError, ModelError
from fowtio.formats.series.channels import WIND
from fowtio.formats.series.read import read_timeseries
from fowtio.formats.series.record import PLATFORM, Record, RecordSetup, file_name, read_record
from fowtio.formats.timeseries import TimeSeries
from fowtio_model.conventions import PLATFORM_DOFS, dof_unit
from fowtio_model.reuse import cached_property
from fowtio_model.timeseries.derivatives import bridged, with_derivatives
from fowtio_model.timeseries.measurement import GAP, resample

LARGEST_ANGLE = 0.5  # rad; larger angles were probably meant in degrees
AZIMUTH = "Azimuth"
LONGEST_GAP = 2.0  # s; beyond it, the error of a bridge in random waves exceeds a tenth of the load
_MOST_MISSING = 0.2  # of a record, so that its gaps have motion around them
_PERIODS = 10  # of the slowest sinusoid in a default duration


@dataclass(frozen=True)
class Oscillation:
    """The motion amplitude × sin(2π t / period + phase) of one degree of freedom [m, rad, s]."""

    dof: str
    amplitude: float
    period: float
    phase: float = 0.0

    def __post_init__(self) -> None:
        if self.dof not in PLATFORM_DOFS:
            raise ModelError(f"{self.dof!r} is no motion; expected {', '.join(PLATFORM_DOFS)}")
        if not (0 < self.period < np.inf and np.isfinite([self.amplitude, self.phase]).all()):
            raise ModelError(
                f"the {self.dof} motion has a period of {self.period:g} s; expected a positive"
                " period, and a finite amplitude and phase"
            )
        if dof_unit(self.dof) == "rad" and abs(self.amplitude) > LARGEST_ANGLE:
            raise ModelError(
                f"the amplitude of {self.dof} is {self.amplitude:.3g} rad"
                f" ({np.degrees(self.amplitude):.0f}°); expected at most {LARGEST_ANGLE} rad,"
                " because the turbine is linear in its rotations"
            )

    def with_derivatives(self, time: np.ndarray) -> np.ndarray:
        """Return displacement, velocity and acceleration (3, times) at times [s]."""
        omega = 2 * np.pi / self.period
        phasor = self.amplitude * np.exp(1j * (omega * time + self.phase))
        return ((1j * omega) ** np.arange(3)[:, None] * phasor).imag


@dataclass(frozen=True, eq=False)
class PlatformMotion:
    """A motion of the platform's reference point, on which the turbine's loads have no effect.

    Attributes
    ----------
    source : str, Path, TimeSeries or sequence of Oscillation
        A time series with some of PtfmSurge ... PtfmYaw, or oscillations about the mean position.
        Any other motion stays in the mean position of the load case.
    """

    name: ClassVar[str] = "motion"
    source: str | Path | TimeSeries | Sequence[Oscillation]

    def __post_init__(self) -> None:
        if not self.is_recorded and not (
            isinstance(self.source, list | tuple)
            and self.source
            and all(isinstance(part, Oscillation) for part in self.source)
        ):
            raise ModelError(
                f"the motion is {self.source!r}; expected a time series, its file, or a list such"
                ' as [Oscillation("pitch", 0.035, 20.0)]'
            )

    @property
    def is_recorded(self) -> bool:
        """Whether the motion comes from a time series."""
        return isinstance(self.source, str | Path | TimeSeries)

    @property
    def oscillations(self) -> tuple[Oscillation, ...]:
        """The sinusoids; none for a time series."""
        return () if isinstance(self.source, str | Path | TimeSeries) else tuple(self.source)

    @cached_property
    def series(self) -> TimeSeries | None:
        """The time series as it was read; None for sinusoids."""
        if isinstance(self.source, str | Path):
            return read_timeseries(self.source)
        return self.source if isinstance(self.source, TimeSeries) else None

    @cached_property
    def record(self) -> Record | None:
        """Its motions, wind and azimuth in SI units; FormatError if it has no motion."""
        if self.series is None:
            return None
        record = read_record(self.series, RecordSetup(), PLATFORM | {WIND: "m/s", AZIMUTH: "rad"})
        if not PLATFORM.keys() & record.values.keys():
            expected = f"at least one of the channels {', '.join(PLATFORM)}"
            found = ", ".join(self.series.names[:8])
            raise FormatError(self.series.source, expected=expected, found=found)
        return record

    @cached_property
    def _positions(self) -> dict[str, tuple[np.ndarray, float]]:
        """The recorded positions without gaps and their step [s], by channel."""
        assert self.record is not None
        recorded = PLATFORM.keys() & self.record.values.keys()
        return {channel: _without_gaps(self.record, channel) for channel in sorted(recorded)}

    @cached_property
    def alerts(self) -> tuple[Alert, ...]:
        """The defects of a time series; FormatError if a gap is too long."""
        if self.series is None or (record := self.record) is None:
            return ()
        texts = list(self.series.notes)
        if gaps := [gap for gap in record.gaps if gap.channel in self._positions]:
            channel, start, end = max(gaps, key=lambda gap: gap.end - gap.start)
            texts.append(
                "the loads are uncertain where missing values are bridged. The longest gap is from"
                f" {start:g} to {end:g} s in {record.origins[channel].name}"
            )
        # A table of motions alone has no other columns. In a larger one, a motion may be misspelt.
        used = {origin.name for origin in record.origins.values()}
        absent = [dof for dof in PLATFORM_DOFS if dof not in self.dofs]
        is_alone = len(self.series.names) <= len(PLATFORM)
        others = (name for name in self.series.names if name not in used)
        if unused := [n for n in others if is_alone or _resembles(n, absent)]:
            texts.append(
                f"the motion omits {', '.join(unused)}, because the known names are"
                f" {', '.join(PLATFORM)}"
            )
        file = file_name(record.source)
        return tuple(
            Alert(severity=WARNING, code="reference_data", message=f"{file}: {text}.")
            for text in texts
        )

    @property
    def dofs(self) -> list[str]:
        """The motions that are prescribed."""
        if self.record is None:
            return list(dict.fromkeys(part.dof for part in self.oscillations))
        channels = zip(PLATFORM_DOFS, PLATFORM, strict=True)
        return [dof for dof, channel in channels if channel in self.record.values]

    @property
    def duration(self) -> float:
        """The length of the time series, or some periods of the slowest sinusoid [s]."""
        if self.record is None:
            return _PERIODS * max(part.period for part in self.oscillations)
        return float(np.ptp(self.record.time))

    def at(self, time: np.ndarray, mean: np.ndarray) -> np.ndarray:
        """Return positions, velocities and accelerations (3, 6, times) of the platform.

        `time` [s] counts from the start of a time series, and `mean` (6,) is the mean position.
        Raises ModelError if the time series is too short.
        """
        motion = np.zeros((3, len(PLATFORM_DOFS), len(time)))
        motion[0] = mean[:, None]
        for part in self.oscillations:
            motion[:, PLATFORM_DOFS.index(part.dof)] += part.with_derivatives(time)
        if (record := self.record) is not None:
            if time[-1] > self.duration + record.step:
                raise ModelError(
                    f"{record.source} lasts {self.duration:g} s, but {time[-1]:g} s are to be"
                    " simulated; shorten or omit the duration"
                )
            for k, channel in enumerate(PLATFORM):
                if channel in record.values:
                    motion[:, k] = with_derivatives(*self._positions[channel], time)
        return motion


def _resembles(name: str, dofs: Sequence[str]) -> bool:
    """Return whether a word of a column's name is nearly that of one of some motions."""
    words = re.findall("[a-z]+", re.sub("ptfm|platform", " ", name.lower()))
    return any(get_close_matches(word, dofs, cutoff=0.8) for word in words)


def _without_gaps(record: Record, channel: str) -> tuple[np.ndarray, float]:
    """Return the positions of a motion with bridged gaps, and their step [s].

    Raises
    ------
    FormatError
        Too much is missing.
    """
    time, position = record.time, record.values[channel]
    is_known = np.full(len(time), True)
    gaps = [gap for gap in record.gaps if gap.channel == channel]
    if not gaps:
        return position, record.step
    for _, start, end in gaps:  # these are the times of known samples, except at the record's ends
        first, last = np.searchsorted(time, [start + record.step / 2, end - record.step / 2])
        is_known[first - (first == 1) : last + (last >= len(time) - 1)] = False

    # A motion may be sampled more rarely than the other columns of its table.
    known = time[is_known]
    step = float(np.median(np.diff(known))) if len(known) > 1 else record.step
    edges = np.array([time[0] - step, *known, time[-1] + step])
    lost = np.diff(edges) - step
    is_gap = lost > (GAP - 1) * step
    is_gap[[0, -1]] = lost[[0, -1]] > step / 2
    k = np.argmax(lost * is_gap)
    is_long = is_gap[k] and lost[k] > LONGEST_GAP + step / 2
    if is_long or lost[is_gap].sum() > _MOST_MISSING * np.ptp(time):
        start, end = edges[k : k + 2].clip(time[0], time[-1])
        raise FormatError(
            record.source,
            expected=f"gaps of at most {LONGEST_GAP:g} s and {_MOST_MISSING:.0%} of the time",
            found=f"{with_count(int(is_gap.sum()), 'gap')} in {record.origins[channel].name}",
            hint=f"The longest is from {start:g} to {end:g} s. Its cells are empty, repeat one"
            " value, or have no rows. Fill them, or cut the record there",
        )
    even = np.arange(time[0], time[-1] + step / 2, step)
    after_sample = np.searchsorted(edges, even + 1e-3 * step) - 1
    missing = is_gap[after_sample] & (even - edges[after_sample] > 1e-3 * step)
    return bridged(resample(even, known, position[is_known]), step, missing), step
