"""The peak offset and the peak tension after a line failure."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import asdict, dataclass

import numpy as np

from fowtio.events import LineFailure
from fowtio.formats.timeseries import TimeSeries
from fowtio.formats.units import channel_unit
from fowtio_model.catalogue import channel_index
from fowtio_model.mooring.connections import after_failure
from fowtio_model.mooring.network import MooringSystem
from fowtio_model.mooring.system import tension_names

_MOTIONS = ("PtfmSurge", "PtfmSway", "PtfmYaw")
_END = 0.02  # of the time after the failure; it holds a wave


@dataclass(frozen=True, kw_only=True)
class FailurePeaks:
    """The largest values from a failure on, and their times, in SI units.

    Attributes
    ----------
    lost_lines : list of int
        The numbers of the failed line and of those that are lost with it.
    offset : float
        Horizontal distance of the platform from its undisplaced position.
    is_drifting : bool
        Whether the peak offset lies at the end of the time series.
    tension_channel : str
        The channel of the largest tension of a remaining line; empty if none remains.
    """

    lost_lines: list[int]
    time_of_failure: float
    offset: float
    time_of_offset: float
    is_drifting: bool = False
    tension: float = 0.0
    time_of_tension: float = 0.0
    line_of_tension: int = 0
    tension_channel: str = ""

    @property
    def channels(self) -> list[str]:
        """The channels that show the drift and the peak tension."""
        return [*_MOTIONS, self.tension_channel]

    def data(self) -> dict:
        """Return the values for a JSON document."""
        return asdict(self)

    def sentences(self) -> list[str]:
        """Return the values in words."""
        numbers = ", ".join(map(str, self.lost_lines))
        lost = f"Lines {numbers} are" if len(self.lost_lines) > 1 else f"Line {numbers} is"
        tension = "No line remains."
        if self.tension_channel:
            tension = (
                f"The peak tension of the remaining lines is {self.tension / 1e3:.5g} kN, in line"
                f" {self.line_of_tension} at {self.time_of_tension:.1f} s."
            )
        drift = "The offset still grows at the end, so both peaks may come later. Simulate longer."
        return [
            f"{lost} lost at {self.time_of_failure:g} s. The peak offset is then"
            f" {self.offset:.4g} m, at {self.time_of_offset:.1f} s. {tension}",
            *([drift] if self.is_drifting else []),
        ]


def failure_peaks(event: LineFailure, mooring: MooringSystem, series: TimeSeries) -> FailurePeaks:
    """Return the peaks in a time series of fowtio or OpenFAST, whose intact `mooring` is given."""
    lines = np.arange(len(mooring.line_names))
    remaining = after_failure(mooring, lines, event.line - 1)
    first = min(int(np.searchsorted(series.time, event.time)), len(series.time) - 1)
    time = series.time[first:]

    def in_si(name: str) -> np.ndarray:
        _, factor = channel_unit(series.unit(name)) or ("", 1.0)
        return factor * series.channel(name)[first:].astype(float)

    horizontal = [in_si(name) for name in _MOTIONS[:2] if name in series.names]  # unless locked
    offset = np.linalg.norm([0 * time, *horizontal], axis=0)
    # Either end of a line can be the upper one.
    names = tension_names(len(lines))
    tensions = {}
    for channel in series.names:
        with suppress(KeyError):  # it is no tension
            if (line := channel_index(channel, names) % len(lines)) in remaining:
                tensions[line + 1, channel] = in_si(channel)
    of_tension: dict = {}
    if tensions:
        (line, channel), tension = max(tensions.items(), key=lambda item: item[1].max())
        of_tension = {"tension": float(tension.max()), "time_of_tension": time[tension.argmax()]}
        of_tension |= {"line_of_tension": line, "tension_channel": channel}
    return FailurePeaks(
        lost_lines=(np.setdiff1d(lines, remaining) + 1).tolist(),
        time_of_failure=event.time,
        offset=float(offset.max()),
        time_of_offset=float(time[offset.argmax()]),
        is_drifting=bool(offset.argmax() >= (1 - _END) * (len(offset) - 1)),
        **of_tension,
    )
