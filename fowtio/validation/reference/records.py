"""Time series of another code: the model's channels in SI, on one time step."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np
import scipy

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import assemble_model
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.errors import ModelError
from fowtio.formats.series.channels import (
    NOTE,
    THRUST,
    WAVE,
    WIND,
    WIND_Y,
    ChannelFinding,
    FileChannel,
)
from fowtio.formats.series.read import SeriesSource
from fowtio.formats.series.record import (
    MEAN_REMOVED,
    MIN_SAMPLES,
    NEVER_ZEROED,
    Record,
    file_name,
    read_record,
)
from fowtio.study.building.source import source_of
from fowtio.study.references import Reference
from fowtio.validation.reference.missing_parts import Lack, lacking_parts
from fowtio_model.catalogue import Location, definition, si_units
from fowtio_model.environment.sea import SeaState
from fowtio_model.loads.channels import MOTION_CHANNELS, ROTOR_CHANNELS
from fowtio_model.mooring.system import tension_names
from fowtio_model.timeseries.measurement import Propagation, median_frequency
from fowtio_model.turbine.structure.channels import STRUCTURE_CHANNELS
from fowtio_model.turbine.structure.kinematics import BLADE_CHANNELS

ROTOR = si_units("RotSpeed", "BldPitch1", "RtAeroMxh", "GenTq", "Azimuth")
_INPUTS = si_units(WAVE, WIND, WIND_Y, THRUST)
TRANSIENT = 600.0  # s after the start of a run, but at most a quarter of it
MOST_LINES = 24
STANDARD_CHANNELS = {  # with their SI units; these are read where no model names its channels
    **dict(MOTION_CHANNELS.values()),
    **si_units(*STRUCTURE_CHANNELS),
    **si_units(*tension_names(MOST_LINES)),
}
LIMIT = "limit"  # severity of a finding
AT_REST = 1e-3  # of the largest standard deviation of the same unit


class Constant(NamedTuple):
    """A channel that hardly varies, in SI units; see `Records.datum`."""

    name: str
    mean: float
    std: float
    datum: float


@dataclass(frozen=True, eq=False, kw_only=True)
class Records:
    """Records of one load case.

    Attributes
    ----------
    files : tuple of str
        File of each record (s).
    step : float
        Time step [s].
    start : int
        First sample after the transient.
    waves : list of (t,) arrays
        Wave elevation [m] of the whole records; zero if the files lack it.
    wind, wind_x, thrust : list of (t,) arrays, or None
        Hub wind speed along the mean wind and along x [m/s], and aerodynamic thrust [N].
    wind_height : float or None
        Height of `wind_x` [m], if it is not that of the hub.
    rotor : dict of str to list of (t,) arrays
        Rotor speed [rad/s], blade pitch [rad], torque of the air and of the generator [N m], as far
        as the files have them.
    origins : dict of str to FileChannel
        The columns of the first file that were read.
    names : tuple of str
        Channels (c) that the model has and that move.
    channels : list of (t, c) arrays
        Their values in SI.
    datum : (c,) array
        The model's values at rest, which were added to zeroed records; otherwise zero.
    unmatched : tuple of str
        Channels of the files that the model does not have.
    missing : tuple of str
        Channels of the model that some or all files lack.
    at_rest : tuple of Constant
        Channels that hardly vary.
    findings : tuple of ChannelFinding
        Remarks on files, time axes and units.
    lacking : tuple of Lack
        What the records have and the model lacks.
    """

    files: tuple[str, ...]
    step: float
    start: int
    time_scale: float
    waves: list[np.ndarray]
    wind: list[np.ndarray] | None
    wind_x: list[np.ndarray] | None
    wind_height: float | None = None
    thrust: list[np.ndarray] | None
    rotor: dict[str, list[np.ndarray]]
    names: tuple[str, ...]
    origins: dict[str, FileChannel]
    description: str
    channels: list[np.ndarray]
    datum: np.ndarray
    unmatched: tuple[str, ...]
    missing: tuple[str, ...]
    at_rest: tuple[Constant, ...]
    findings: tuple[ChannelFinding, ...]
    lacking: tuple[Lack, ...] = ()

    @property
    def duration(self) -> float:
        """Length of the shortest record without its transient [s]."""
        return (min(len(w) for w in self.waves) - self.start) * self.step

    @property
    def total_duration(self) -> float:
        """Length of all records together, without their transients [s]."""
        return sum(map(len, self.cut_waves)) * self.step

    @property
    def cut_waves(self) -> list[np.ndarray]:
        """The waves of each record without the transient."""
        return self.cut(self.waves)

    @property
    def cut_channels(self) -> list[np.ndarray]:
        """The channels of each record without the transient."""
        return self.cut(self.channels)

    def cut(self, arrays: Sequence[np.ndarray]) -> list[np.ndarray]:
        """Return series of whole records without the transient."""
        return [a[self.start :] for a in arrays]


def reference_records(
    reference: Reference, result: CaseSolution, sources: Sequence[SeriesSource] | None = None
) -> Records:
    """Read the channels that a reference has in common with the result of its load case.

    Parameters
    ----------
    sources : sequence of path, DataFrame or TimeSeries, optional
        One for each seed, in place of the files of the reference.

    Raises
    ------
    FormatError, ModelError
        The records cannot be read or are too short, or no channel of the model varies in them.
    """
    units = comparable_channels(result)
    findings: list[ChannelFinding] = []
    units_to_read = units | ROTOR | _INPUTS
    propagation = _propagation(reference, result, findings)
    sources = reference.files if sources is None else sources
    if not sources:
        raise ValueError(f"the reference of {reference.case!r} has neither files nor time series")
    origin = source_of(result.model)
    mooring_file = origin.mooring_path if origin else None
    realisations = [
        read_record(source, reference, units_to_read, propagation, mooring_file)
        for source in sources
    ]
    _note_late_start(realisations, reference, findings)
    records = records_of(
        realisations,
        units,
        reference.discard,
        datum=_datum(reference, result),
        wind_heading=result.point.operation.wind_heading,
        time_scale=result.model.time_scale,
    )
    if reference.wind_height and records.wind:
        records = _with_wind_at_hub(records, reference.wind_height, result)

    _check_scale(records.files[0], records.waves[0], records.step, reference, result)
    if not records.names:
        first = realisations[0]
        raise ModelError(
            f"{first.source} has none of the model's channels ({', '.join(units)}) in motion."
            f" Assign its channels ({', '.join(first.names_in_file[:20])}) in table CHANNELS"
        )
    seeds = zip(sources, realisations, strict=True)
    lacking = tuple(
        dict.fromkeys(x for seed in seeds for x in lacking_parts(result, reference, *seed))
    )
    return replace(records, findings=(*records.findings, *findings), lacking=lacking)


def _with_wind_at_hub(records: Records, height: float, result: CaseSolution) -> Records:
    """Raise the mean wind from a height [m] to the hub; the turbulence has the same σ there."""
    shear = result.model.shear if result.case.shear is None else result.case.shear
    gain = (result.point.structure.hub_height / height) ** shear - 1
    wind = [speed + gain * speed.mean() for speed in records.wind or ()]
    return replace(records, wind=wind, wind_height=height)


def records_of(
    realisations: Sequence[Record],
    units: Mapping[str, str],
    discard: float,
    *,
    datum: Mapping[str, float] | None = None,
    wind_heading: float = 0.0,
    time_scale: float = 1.0,
) -> Records:
    """Combine the seeds of a load case on one time step, and separate moving and constant channels.

    Parameters
    ----------
    units : mapping
        SI unit of each channel to compare. The records may have none of them.
    discard : float
        Initial transient [s].
    datum : mapping, optional
        Values to add to the channels of zeroed records.
    wind_heading : float
        Propagation direction of the mean wind [rad].

    Raises
    ------
    ModelError
        Too few samples follow the transient.
    """
    datum = datum or {}
    findings: list[ChannelFinding] = []
    step = _common_step(realisations, findings)
    realisations = [r.at_step(step) for r in realisations]
    start = round(discard / step)
    _check_length(realisations, start, discard)

    # `data` holds, by channel, one series for each record.
    data = _in_all(realisations, {**units, **ROTOR, **_INPUTS}, findings)
    data = {name: [y + datum.get(name, 0.0) for y in values] for name, values in data.items()}
    std = {n: max(float(np.std(y[start:])) for y in data[n]) for n in units if n in data}
    moving = _moving(std, data, units)
    # Each record gets one array (samples, moving channels).
    channels = [
        np.stack([data[n][k] for n in moving], axis=1) if moving else np.empty((len(r.time), 0))
        for k, r in enumerate(realisations)
    ]
    used_columns = {r.origins[n].name for r in realisations for n in (*std, *_INPUTS) if n in data}
    return Records(
        files=tuple(r.source for r in realisations),
        step=step,
        start=start,
        time_scale=time_scale,
        waves=data.get(WAVE, [np.zeros_like(r.time) for r in realisations]),
        wind=_along_wind(data, wind_heading, findings),
        wind_x=data.get(WIND),
        thrust=data.get(THRUST),
        rotor={name: data[name] for name in ROTOR if name in data},
        names=tuple(moving),
        origins={name: realisations[0].origins[name] for name in data},
        description=realisations[0].description,
        channels=channels,
        datum=np.array([datum.get(n, 0.0) for n in moving]),
        unmatched=tuple(
            dict.fromkeys(n for r in realisations for n in r.names_in_file if n not in used_columns)
        ),
        missing=tuple(n for n in units if n not in data and not _is_hydro_load(n)),
        at_rest=tuple(
            Constant(n, float(np.mean([y[start:].mean() for y in data[n]])), s, datum.get(n, 0.0))
            for n, s in std.items()
            if n not in moving
        ),
        findings=tuple(dict.fromkeys([*(f for r in realisations for f in r.findings), *findings])),
    )


def default_discard(record: Record, time_scale: float = 1.0) -> float:
    """Return what a record contains of the initial transient of its run [s]."""
    start, end = record.time[[0, -1]]
    return float(max(round(min(TRANSIENT * time_scale, end / 4) - start), 0))


def finding_alerts(findings: Iterable[ChannelFinding]) -> list[Alert]:
    """Return remarks on reference data as warnings, for comparisons without a verdict."""
    return [
        Alert(severity=WARNING, code="reference_data", message=f"{f.subject}: {f.text}.")
        for f in findings
    ]


def comparable_channels(result: CaseSolution) -> dict[str, str]:
    """Return the SI unit of each channel that can be compared with a record.

    The rotor channels are left out without a controller. So are the blade channels of a parked
    rotor whose prediction covers all azimuths, because a record shows only a few of them.
    """
    point, statistics = result.point, result.statistics
    omitted = [*ROTOR_CHANNELS] if point.controlled is None else []
    parked = point.operation.parked
    may_rest = not parked.rotor_speed if parked else not point.wind_speed
    if point.cyclic.names and may_rest:
        omitted += BLADE_CHANNELS
    return {
        n: unit
        for n, unit in zip(statistics.names, statistics.units, strict=True)
        if n not in omitted
    }


def check_recorded_sea(model: Model, case: LoadCase, reference: Reference) -> None:
    """Raise ModelError if a spectrum from a reference does not suit the size of the floater."""
    sea = case.sea
    if not reference.gives_spectrum or sea.omega is None or sea.spectrum is None:
        return
    period = 2 * np.pi / np.average(sea.omega, weights=sea.spectrum)
    if not 3 < period / model.time_scale < 30:  # the range of wind seas and swell
        raise ModelError(
            f"{reference.files[0]}: a mean wave period of {period:.3g} s is implausible for this"
            " floater. Check the unit of time and FroudeScale in table REFERENCES"
        )


def _check_scale(
    source: str, waves: np.ndarray, step: float, reference: Reference, result: CaseSolution
) -> None:
    """Raise ModelError if the median wave periods of record and load case differ twofold or more.

    `waves` is the elevation in the file `source`, and `step` is its time step [s].
    """
    spectrum = result.response.excitation.wave_spectrum.sum(axis=0)
    if np.ptp(waves) == 0 or not np.any(spectrum):
        return
    period = 1 / median_frequency(waves, step)
    text = (
        f"{source}: the waves have Hs = {4 * waves.std():.3g} m and a median period of"
        f" {period:.3g} s"
    )
    energy = scipy.integrate.cumulative_trapezoid(spectrum, result.omega, initial=0)
    expected = 2 * np.pi / np.interp(energy[-1] / 2, energy, result.omega)
    if not 0.5 < period / expected < 2:
        raise ModelError(
            f"{text}, but load case {reference.case} has {4 * np.sqrt(energy[-1]):.3g} m and"
            f" {expected:.3g} s. Check the unit of time and FroudeScale in table REFERENCES;"
            f" the periods suggest a scale near {reference.scale * (expected / period) ** 2:.3g}"
        )


def _along_wind(
    data: dict[str, list[np.ndarray]], heading: float, findings: list[ChannelFinding]
) -> list[np.ndarray] | None:
    """Return the wind speed along the `heading` [rad] in each record, from its global components.

    The result is None without a wind channel. It is also None for an oblique wind without a y
    component, which is noted in `findings`.
    """
    cos, sin = np.cos(heading), np.sin(heading)
    if WIND not in data:
        return None
    if WIND_Y in data:
        return [x * cos + y * sin for x, y in zip(data[WIND], data[WIND_Y], strict=True)]
    if abs(sin) < 0.18:  # within 10°, lateral turbulence adds at most 1 % to σ
        return [x / cos for x in data[WIND]]
    text = f"at WindDir = {np.degrees(heading):g}° the hub wind is not used without {WIND_Y}"
    findings.append(ChannelFinding(NOTE, WIND, text))
    return None


def _propagation(
    reference: Reference, result: CaseSolution, findings: list[ChannelFinding]
) -> Propagation | None:
    """Return what is needed to transfer the wave elevation from the probe to the origin.

    With several wave headings the result is None, and an offset probe is noted in `findings`.
    """
    headings, hydro = result.response.excitation.heading, result.point.system.hydro
    if len(headings) == 1:
        return Propagation(float(headings[0]), hydro.depth, hydro.gravity)
    if any(reference.probe):
        text = "the elevation of a sea with several headings cannot be transferred to the origin"
        findings.append(ChannelFinding(NOTE, "Probe", text))
    return None


def _datum(reference: Reference, result: CaseSolution) -> dict[str, float]:
    """Return, by channel, the value to add to records that were zeroed.

    It is the model's value at rest, or its predicted mean if the means of the records were removed.
    """
    if reference.zero is None:
        return {}
    if reference.zero != MEAN_REMOVED:
        calm = LoadCase(name="at rest", wind_speed=0.0, turbulence=None, sea=SeaState(kind="still"))
        rest = assemble_model(result.model, [calm], result.settings).point_of(calm).outputs
        means = zip(rest.names, rest.mean, strict=True)
    else:
        means = zip(result.statistics.names, result.statistics.mean, strict=True)
    return {name: float(mean) for name, mean in means if name not in NEVER_ZEROED}


def _common_step(records: Sequence[Record], findings: list[ChannelFinding]) -> float:
    """Return the longest time step of the records [s], and note in `findings` if they differ."""
    steps = [record.step for record in records]
    if max(steps) > 1.001 * min(steps):
        text = (
            f"records with steps of {min(steps):g} to {max(steps):g} s are resampled at the longest"
        )
        findings.append(ChannelFinding(NOTE, "time step", text))
    return max(steps)


def _note_late_start(
    records: Sequence[Record], reference: Reference, findings: list[ChannelFinding]
) -> None:
    """Note records that do not begin at zero."""
    first = sorted({round(float(r.time[0]), 3) for r in records})
    if first != [0.0] and reference.window is None and reference.discard:
        times = ", ".join(f"{t:g}" for t in first)
        text = f"the records begin at {times} s; Discard is counted from there"
        findings.append(ChannelFinding(NOTE, "time axis", text))


def _check_length(records: Sequence[Record], start: int, discard: float) -> None:
    """Refuse records that end with the transient."""
    shortest = min(records, key=lambda record: len(record.time))
    if len(shortest.time) - start < MIN_SAMPLES:
        raise ModelError(
            f"{shortest.source}: fewer than {MIN_SAMPLES} samples remain after"
            f" {discard:g} s of {np.ptp(shortest.time):g} s are discarded. Check Discard"
            " and FroudeScale of a study, or fowtio validate --discard"
        )


def _in_all(
    records: Sequence[Record], names: Iterable[str], findings: list[ChannelFinding]
) -> dict[str, list[np.ndarray]]:
    """Return the channels that all records have, and note those that only some have."""
    data = {}
    for name in names:
        without = [file_name(r.source) for r in records if name not in r.values]
        if not without:
            data[name] = [r.values[name] for r in records]
        elif len(without) < len(records):
            files = ", ".join(without)
            text = f"channel missing in {files}, present in the other records; it is not compared"
            findings.append(ChannelFinding(NOTE, name, text))
    return data


def _moving(
    std: dict[str, float], data: dict[str, list[np.ndarray]], units: Mapping[str, str]
) -> list[str]:
    """Return the channels whose σ is not negligible, as that of sway is in head waves.

    The σ of a rotor channel is compared with its mean, and any other with the largest σ of the same
    unit. The hydrodynamic loads are far larger than all other loads, and so count apart. `data`
    holds, by channel, the time series of each record.
    """
    kinds = {name: (units[name], _is_hydro_load(name)) for name in std}
    size = {name: max(std[n] for n in std if kinds[n] == kinds[name]) for name in std}
    size |= {name: abs(float(np.mean(data[name][0]))) for name in ROTOR_CHANNELS if name in data}
    return [name for name in std if std[name] > AT_REST * size[name]]


def _is_hydro_load(name: str) -> bool:
    return definition(name).location is Location.HYDRODYNAMICS
