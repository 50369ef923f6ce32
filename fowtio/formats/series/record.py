"""From a raw time series to a record: the model's channels in SI units, at the model's scale."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path, PureWindowsPath
from typing import TYPE_CHECKING

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.format import read_head
from fowtio.formats.series.bladed import BLADED, bladed_files
from fowtio.formats.series.channels import (
    ERROR,
    NOTE,
    WAVE,
    WIND,
    WIND_Y,
    ChannelFinding,
    ChannelName,
    FileChannel,
    file_channels,
    find_channel,
)
from fowtio.formats.series.hawc2 import HAWC2, hawc2_files
from fowtio.formats.series.line_ends import end_tensions
from fowtio.formats.timeseries import Gap, TimeSeries
from fowtio.formats.units import channel_unit, froude_factor
from fowtio_model.catalogue import Location, located_at
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.loads.channels import MOTION_CHANNELS, ROTOR_CHANNELS
from fowtio_model.timeseries.measurement import (
    GAP,
    Propagation,
    at_origin,
    displacement_by,
    in_inertial_axes,
    resample,
)

if TYPE_CHECKING:
    from fowtio.formats.series.read import SeriesSource

PLATFORM = dict(MOTION_CHANNELS[dof] for dof in PLATFORM_DOFS)
NEVER_ZEROED = (*ROTOR_CHANNELS, "RtAeroMxh", WIND, WIND_Y)
# ElastoDyn's translations along the tilted axes of the platform, which mix surge, sway and heave
_TILTED = {"PtfmSurge": "PtfmTDxt", "PtfmSway": "PtfmTDyt", "PtfmHeave": "PtfmTDzt"}
ZEROED, MEAN_REMOVED = "zeroed", "mean"
MIN_SAMPLES = 100  # for statistics
MAX_GAPS = 0.02  # of the duration; interpolating that much lowers σ by up to 1 %


@dataclass(frozen=True, kw_only=True)
class RecordSetup:
    """How a reference was recorded. Times and positions are at the scale of the study.

    Attributes
    ----------
    channels : tuple of ChannelName
        Names, units and signs in the files.
    scale, density_ratio : float
        Length and water density of the study over those of the files, for Froude scaling.
    window : (float, float) or None
        Start and end of the part to use [s].
    zero : (float, float), str or None
        Start and end of a time at rest [s], whose means are subtracted. "zeroed": the files are
        already relative to rest. "mean": the mean values have no meaning and are removed.
    sensor : (3) tuple of float
        Point whose translations were recorded, from the platform reference point [m].
    probe : (2) tuple of float
        Horizontal position of the wave probe [m].
    wind_height : float or None
        Height at which the wind was recorded [m]; None for that of the hub.
    """

    channels: tuple[ChannelName, ...] = ()
    scale: float = 1.0
    density_ratio: float = 1.0
    window: tuple[float, float] | None = None
    zero: tuple[float, float] | str | None = None
    sensor: tuple[float, float, float] = (0.0, 0.0, 0.0)
    probe: tuple[float, float] = (0.0, 0.0)
    wind_height: float | None = None
    sheet: str = ""

    def __post_init__(self) -> None:
        if not (self.scale > 0 and self.density_ratio > 0):
            raise ValueError("scale and density_ratio must be above 0")
        if isinstance(self.zero, str) and self.zero not in (ZEROED, MEAN_REMOVED):
            raise ValueError(f"zero is {self.zero!r}, expected two times, 'zeroed' or 'mean'")


@dataclass(frozen=True, eq=False, kw_only=True)
class Record:
    """Channels of the model in one file.

    Attributes
    ----------
    time : (t,) array
        Evenly spaced [s].
    values : dict of str to (t,) array
        By the model's names, in SI units.
    origins : dict of str to FileChannel
        Where each channel came from.
    names_in_file : tuple of str
        All channels of the file.
    gaps : tuple of Gap
        Where `values` are interpolated linearly or have dropped out, by the model's names.
    """

    source: str
    description: str
    time: np.ndarray
    values: dict[str, np.ndarray]
    origins: dict[str, FileChannel]
    names_in_file: tuple[str, ...]
    findings: tuple[ChannelFinding, ...]
    gaps: tuple[Gap, ...] = ()

    @property
    def step(self) -> float:
        """Time step [s]."""
        return float(f"{np.ptp(self.time) / (len(self.time) - 1):.12g}")

    def at_step(self, step: float) -> Record:
        """Return the record with another time step [s]."""
        time, values = _evenly(self.time, self.values, step)
        return replace(self, time=time, values=values)


def read_record(
    source: SeriesSource,
    recording: RecordSetup,
    units: Mapping[str, str],
    propagation: Propagation | None = None,
    mooring_file: Path | None = None,
) -> Record:
    """Read channels and apply units, signs, Froude scale, zeroing, positions and time window.

    Parameters
    ----------
    recording : RecordSetup
        Channel names, scale, time windows and sensor positions of the test or simulation.
    units : mapping
        SI unit of each wanted channel. Channels that the file lacks are left out.
    propagation : Propagation, optional
        Without it, the wave elevation remains that at the probe.
    mooring_file : Path, optional
        That of the model, for tensions that are named after MoorDyn's nodes; see `end_tensions`.

    Raises
    ------
    FormatError
        The file cannot be read, a unit is missing or wrong, or a window is outside the record.
    """
    series = _read(source, recording)

    # Translations that were measured away from the reference point need the rotations too.
    translations = list(PLATFORM)[:3]
    rotation_units = dict(list(PLATFORM.items())[3:])
    needs_transfer = any(recording.sensor) and any(name in units for name in translations)
    needed_units = {**rotation_units, **units} if needs_transfer else units
    series, findings = _with_inertial_translations(series, needed_units, recording.channels)
    given = recording.channels
    if located_at(units, Location.FAIRLEAD, Location.ANCHOR):
        tensions, tension_findings = end_tensions(series, mooring_file, given)
        given = (*given, *tensions)
        findings += tension_findings
    origins, channel_findings = file_channels(series, needed_units, given)
    findings += channel_findings

    # From here on, values and times are in SI units at full scale.
    scale, ratio = recording.scale, recording.density_ratio
    values = {
        name: series.channel(c.name) * c.factor * froude_factor(needed_units[name], scale, ratio)
        for name, c in origins.items()
    }
    time = series.time * np.sqrt(scale)
    in_window = _inside(series.source, time, recording.window, "Window")

    # The zero of a channel is its mean over a time of rest, or over the window itself.
    if recording.zero not in (None, ZEROED):
        zero_window = recording.window if isinstance(recording.zero, str) else recording.zero
        at_rest = _inside(series.source, time, zero_window, "Zero")
        values |= {n: y - y[at_rest].mean() for n, y in values.items() if n not in NEVER_ZEROED}
        if recording.zero != MEAN_REMOVED:
            findings += _not_at_rest(values, at_rest, in_window)

    if needs_transfer:
        values |= _at_reference_point(series.source, values, recording.sensor)

    # Spectra, and the transfer of the waves from the probe to the origin, need even time steps.
    findings += _time_findings(series, series.time[in_window], [c.name for c in origins.values()])
    jumps = _jumps(series.time[in_window])
    gaps = [
        Gap(name, *np.sqrt(scale) * np.array([gap.start, gap.end]))
        for name, column in origins.items()
        for gap in (*jumps, *(g for g in series.gaps + series.dropouts if g.channel == column.name))
    ]
    step = float(np.median(np.diff(time[in_window])))
    time, values = _evenly(
        time[in_window], {n: values[n][in_window] for n in units if n in values}, step
    )
    if propagation and WAVE in values and any(recording.probe):
        values[WAVE] = at_origin(values[WAVE], step, recording.probe, propagation)
    return Record(
        source=series.source,
        description=series.description,
        time=time,
        values=values,
        origins=origins,
        names_in_file=(*series.names, *series.invalid),
        findings=tuple(findings),
        gaps=tuple(gaps),
    )


def file_name(path: str) -> str:
    """Return the last part of a path written on any system."""
    return PureWindowsPath(path).name


def series_files(path: Path) -> list[Path]:
    """Return all files that `read_timeseries` reads for a path."""
    head = read_head(path)
    if HAWC2.recognises(path, head):
        return hawc2_files(path)
    return (
        [f for f in bladed_files(path) if f.is_file()] if BLADED.recognises(path, head) else [path]
    )


def channel_names(source: SeriesSource, recording: RecordSetup) -> tuple[str, ...]:
    """Return the names of the channels in a time series; raise FormatError."""
    return _read(source, recording).names


def _read(source: SeriesSource, recording: RecordSetup) -> TimeSeries:
    """Read a time series with the sheet, time column and time unit that the setup names."""
    from fowtio.formats.series.read import read_timeseries  # studies load without pandas and xarray

    # The study's table CHANNELS may have a row for the time. Its factor and the SI factor of its
    # unit (`unit[1]`) give the seconds per unit of the file.
    row = next((c for c in recording.channels if c.channel.lower() == "time"), ChannelName("", ""))
    unit = channel_unit(row.unit) if row.unit else None
    seconds = (row.factor or 1.0) * unit[1] if unit else row.factor
    return read_timeseries(source, sheet=recording.sheet, time=row.name, seconds=seconds)


def _with_inertial_translations(
    series: TimeSeries, wanted: Mapping[str, str], given: Sequence[ChannelName]
) -> tuple[TimeSeries, list[ChannelFinding]]:
    """Add the wanted translations that a series has only along tilted axes, or note why it cannot.

    `given` is the study's table CHANNELS, whose rows take precedence.
    """
    assigned = {row.channel.lower() for row in given}
    lacking = [
        name
        for name, tilted in _TILTED.items()
        if name in wanted
        and name.lower() not in assigned
        and not find_channel(name, (*series.names, *series.invalid), given)
        and find_channel(tilted, series.names, given)
    ]
    if not lacking:
        return series, []

    units = {_TILTED.get(name, name): unit for name, unit in PLATFORM.items()}
    columns, _ = file_channels(series, units, given)
    if missing := [name for name in units if name not in columns]:
        text = (
            "it is not compared, because {} is along a tilted axis of the platform, and the"
            f" conversion needs {', '.join(missing)}"
        )
        return series, [ChannelFinding(NOTE, name, text.format(_TILTED[name])) for name in lacking]

    motions = np.column_stack([series.channel(c.name) * c.factor for c in columns.values()])
    inertial = dict(zip(_TILTED, in_inertial_axes(motions[:, :3], motions[:, 3:]).T, strict=True))
    sources = {column.name for column in columns.values()}
    gaps = [g._replace(channel=n) for n in lacking for g in series.gaps if g.channel in sources]
    series = replace(
        series,
        data=np.column_stack([series.data, *(inertial[name] for name in lacking)]),
        names=(*series.names, *lacking),
        units=(*series.units, *["m"] * len(lacking)),
        gaps=(*series.gaps, *gaps),
    )
    text = "it is converted from PtfmTDxt, PtfmTDyt and PtfmTDzt with the rotations of the platform"
    return series, [ChannelFinding(NOTE, name, text) for name in lacking]


def _inside(
    source: str, time: np.ndarray, window: tuple[float, float] | None, setting: str
) -> np.ndarray:
    """Return the mask of the times within a window (start, end) [s]; None selects all times.

    The window may exceed the record by 1 % of its own length. Otherwise FormatError names the file
    `source` and the study's input `setting`.
    """
    start, end = window or (time[0], time[-1])
    inside = (time >= start) & (time <= end)
    slack = 0.01 * (end - start)
    if inside.sum() > 1 and start >= time[0] - slack and end <= time[-1] + slack:
        return inside
    expected = f"samples from {start:g} to {end:g} s ({setting})" if window else "several samples"
    hint = "Times in a study are those of the file multiplied by the square root of FroudeScale"
    raise FormatError(source, None, expected, f"{time[0]:g} to {time[-1]:g} s", hint)


def _not_at_rest(
    values: dict[str, np.ndarray], at_rest: np.ndarray, in_window: np.ndarray
) -> list[ChannelFinding]:
    """Return a note if the waves during zeroing exceed a quarter of those in the analysed time.

    `at_rest` and `in_window` are the masks of the samples in these two periods.
    """
    waves = values.get(WAVE)
    if waves is None or waves[at_rest].std() <= 0.25 * waves[in_window].std():
        return []
    text = (
        f"the water is not still in this time: σ of the elevation is {waves[at_rest].std():.2g} m"
    )
    return [ChannelFinding(NOTE, "Zero", text)]


def _at_reference_point(
    source: str, values: dict[str, np.ndarray], sensor: tuple[float, float, float]
) -> dict[str, np.ndarray]:
    """Return the translations of the platform reference point, from those measured at a sensor.

    `sensor` is its position relative to that point [m]. The displacement that roll, pitch and yaw
    cause there is subtracted. `source` names the file in the error for a missing rotation.
    """
    translations = list(PLATFORM)[:3]
    rotations = list(PLATFORM)[3:]
    present = [k for k, name in enumerate(translations) if name in values]

    # A rotation may be absent if it does not move the sensor along any measured axis.
    lever = np.cross(np.eye(3), sensor)  # (rotations, translations) [m/rad]
    needed = [name for k, name in enumerate(rotations) if lever[k, present].any()]
    lacking = [name for name in needed if name not in values]
    if lacking:
        expected = f"{', '.join(lacking)}, to transfer the motions of Sensor to the reference point"
        raise FormatError(source, expected=expected, hint="Name these channels in table CHANNELS")

    angles = np.column_stack(np.broadcast_arrays(*(values.get(name, 0.0) for name in rotations)))
    shift = displacement_by(angles, sensor)
    return {translations[k]: values[translations[k]] - shift[:, k] for k in present}


def _evenly(
    time: np.ndarray, values: dict[str, np.ndarray], step: float
) -> tuple[np.ndarray, dict[str, np.ndarray]]:
    """Return time and channels resampled at a step [s], unless they already have that step."""
    if np.abs(np.diff(time) - step).max() < 0.01 * step:
        return time, values
    even = np.arange(time[0], time[-1] + 1e-6 * step, step)
    return even, {name: resample(even, time, y) for name, y in values.items()}


def _jumps(time: np.ndarray) -> list[Gap]:
    """Return where rows are missing."""
    steps = np.diff(time)
    late = np.flatnonzero(steps > GAP * np.median(steps))
    return [Gap("all channels", *time[k : k + 2]) for k in late]


def _time_findings(series: TimeSeries, time: np.ndarray, names: list[str]) -> list[ChannelFinding]:
    """Return the reader's notes, and findings on uneven steps and on gaps in the named channels.

    `time` is the analysed part of `series.time`, before Froude scaling.
    """
    file = file_name(series.source)
    findings = [ChannelFinding(NOTE, file, note) for note in series.notes]
    steps = np.diff(time)
    usual_step = np.median(steps)
    if np.abs(steps - usual_step).max() >= 0.01 * usual_step:
        text = (
            f"time steps of {steps.min():g} to {steps.max():g} s are resampled at {usual_step:g} s"
        )
        findings.append(ChannelFinding(NOTE, file, text))

    # A gap is a jump of the time, or a run of missing values in one channel.
    jumps = _jumps(time)
    for name in ("all channels", *names):
        ends = [(gap.start, gap.end) for gap in (*jumps, *series.gaps) if gap.channel == name]
        start, end = np.reshape(ends, (-1, 2)).clip(time[0], time[-1]).T
        missing_time = np.maximum(end - start - usual_step, 0).sum()
        fraction = missing_time / np.ptp(time)
        if fraction:
            k = np.argmax(end - start)
            severe = fraction > MAX_GAPS
            text = (
                f"gaps in {name} are interpolated over {100 * fraction:.2g} % of the duration; the"
                f" longest is from {start[k]:g} to {end[k]:g} s of the file"
            )
            remedy = ". Choose a Window without them" if severe else ""
            findings.append(ChannelFinding(ERROR if severe else NOTE, file, text + remedy))
    return findings
