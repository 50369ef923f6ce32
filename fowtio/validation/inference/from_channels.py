"""The conditions that the channels of a record show."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from hashlib import sha256
from pathlib import Path

import numpy as np
import scipy

from fowtio.analysis.model import Model
from fowtio.errors import ModelError
from fowtio.formats.deck.turbine.condition import FEATHERED
from fowtio.formats.series.channels import ROTOR_WIND, WAVE, WIND, WIND_Y
from fowtio.formats.series.record import MIN_SAMPLES, PLATFORM, Record
from fowtio.study.building.source import source_of
from fowtio.study.deck_case import turning_rotor
from fowtio.validation.inference.conditions import (
    ASSUMED,
    CHANNELS,
    IRREGULAR,
    REGULAR,
    WHITE_NOISE,
    RecordConditions,
    SeaOfRecord,
    WindOfRecord,
)
from fowtio.validation.reference.records import default_discard
from fowtio_model.timeseries.measurement import median_frequency
from fowtio_model.timeseries.recognition import flat_band, is_smooth, sinusoid, wave_heading
from fowtio_model.turbine.aero.aerodynamics import Parked

TELLING_CHANNELS = {
    **PLATFORM,
    **dict.fromkeys((WAVE, "TTDspFA", "TTDspSS"), "m"),
    **dict.fromkeys((WIND, WIND_Y, ROTOR_WIND), "m/s"),
    **dict.fromkeys(("BldPitch1", "Azimuth", "NacYaw"), "rad"),
    "RotSpeed": "rad/s",
    "TwrBsMyt": "N m",
}
_STILL_WATER = 0.002  # m, σ of the elevation
_CALM = 0.1  # m/s
_TURNING = 0.1  # rad/s
_HEELED = np.radians(0.5)  # downwind; the weight of a rotor heels a floater upwind
_STEADY = 1e-3  # turbulence intensity
_OPERATING_WINDS = 3.0, 25.5  # m/s, usual cut-in and cut-out
_IDLING_TIP_SPEED = 1.5  # over the wind speed; turbines operate above 3
_LOCKED = 0.1  # rad, by which a locked rotor can twist its drivetrain
_USUAL_RELEASE = {  # m and rad
    **{name: 1.0 if unit == "m" else np.radians(1.0) for name, unit in PLATFORM.items()},
    **dict.fromkeys(("TTDspFA", "TTDspSS"), 0.3),
}
_SMALLEST_RELEASE = 0.05  # of the usual one
_CLEAR_RELEASE = 0.9  # the same in wind, or beside another release
_MODULES = re.compile(r"linked with(.*?)(?:Description from|$)", re.DOTALL)
_WIND_LOADS = re.compile("Aero|ExtLoads|ExternalInflow|OpenFOAM")

Channels = Mapping[str, np.ndarray]


def channel_conditions(record: Record, model: Model, discard: float | None) -> RecordConditions:
    """Infer the sea, wind and rotor state of a record from its channels (`TELLING_CHANNELS`).

    `discard` [s] replaces the default transient.

    Raises
    ------
    ModelError
        The record is too short, or is not stationary.
    """
    start, end = record.time[[0, -1]]
    if discard is None:
        discard = default_discard(record, model.time_scale)
    is_settled = record.time >= start + discard
    if is_settled.sum() < MIN_SAMPLES:
        raise ModelError(
            f"fewer than {MIN_SAMPLES} samples remain after {discard:g} s of its {end - start:g} s"
            " are discarded"
        )
    settled = {name: values[is_settled] for name, values in record.values.items()}
    _require_stationary(settled, record.step)

    # The helpers note in `origins` whether each condition was found in the channels or assumed.
    origins = {"current": ASSUMED}
    wind = _infer_wind(settled, record, origins)
    sea = _infer_sea(settled, record.step, model, origins)
    is_calm = wind is not None and not wind.speed
    released = _released(record.values, model) if is_calm else ""  # the channel of a free decay
    if sea is None and released:
        sea = SeaOfRecord()  # still water
        origins["waves"] = ASSUMED
    origins["yaw error"] = CHANNELS if "NacYaw" in settled else ASSUMED

    # Checksums of the inputs and of all channels reveal repeated seeds and duplicate records.
    inputs = [record.values[name] for name in (WAVE, WIND) if name in record.values]
    varying = [values for values in inputs if np.ptp(values)]
    return RecordConditions(
        file=Path(record.source),
        sea=sea,
        wind=wind,
        parked=_infer_parked(settled, record.step, wind, model, origins),
        nacelle_yaw=_whole_degrees(settled["NacYaw"].mean()) if "NacYaw" in settled else None,
        turning_deck=_deck_rotor(model) is not None,
        released=released,
        displaced=_displaced(record.values, model),
        discard=float(discard),
        duration=float(end - start),
        origins=origins,
        excitation=_digest(varying or record.values.values()),
        response=_digest(record.values.values()),
    )


def _digest(channels: Iterable[np.ndarray]) -> str:
    return sha256(b"".join(values.tobytes() for values in channels)).hexdigest()


def _whole_degrees(angle: float) -> float:
    return float(np.radians(round(np.degrees(angle))))


def _deck_rotor(model: Model) -> Parked | None:
    source = source_of(model)
    return turning_rotor(source.deck) if source and source.deck else None


def _lacks_aerodynamics(record: Record) -> bool:
    """Whether OpenFAST has listed its active modules in a record, and none has wind loads."""
    modules = _MODULES.search(record.description)
    return bool(modules and "ElastoDyn" in modules[1] and not _WIND_LOADS.search(modules[1]))


def _require_stationary(channels: Channels, step: float) -> None:
    remedy = "only stationary records and decays are compared; fowtio simulate gives such events"
    pitch, wind = channels.get("BldPitch1"), channels.get(WIND)
    if pitch is not None and pitch.min() < FEATHERED < pitch.max() and np.ptp(pitch) > FEATHERED:
        raise ModelError(f"the turbine starts or shuts down, but {remedy}")
    if wind is not None and np.ptp(wind) > 0.05 * abs(wind.mean()) and is_smooth(wind, step):
        raise ModelError(f"its wind is a gust, a step or a ramp, but {remedy}")


def _is_turning(channels: Channels) -> bool:
    return "RotSpeed" in channels and bool(abs(channels["RotSpeed"].mean()) > _TURNING)


def _infer_wind(channels: Channels, record: Record, origins: dict[str, str]) -> WindOfRecord | None:
    """Infer the hub wind from the `channels` after the transient; None if it acts but is unknown.

    `record` includes the transient. Whether each condition was assumed is added to `origins`.
    """
    origins["wind"] = CHANNELS if WIND in channels else ASSUMED
    origins["wind direction"] = CHANNELS if WIND_Y in channels else ASSUMED
    origins["wind shear"] = ASSUMED
    if _lacks_aerodynamics(record):  # no wind acts, even if one is recorded or the rotor turns
        return WindOfRecord()
    if WIND not in channels:
        # Without the channel, the air is taken as calm unless something else shows a wind.
        is_heeled = np.mean(channels.get("PtfmPitch", 0.0)) > _HEELED
        has_wind_loads = "AeroDyn" in record.description or ROTOR_WIND in channels
        has_gusts = np.std(channels.get(ROTOR_WIND, 0.0)) > _CALM
        if has_gusts or (is_heeled and has_wind_loads) or _is_turning(channels):
            return None
        return WindOfRecord()

    # The horizontal velocity is the complex number u + i v.
    velocity = channels[WIND] + 1j * channels.get(WIND_Y, 0.0)
    if velocity.std() > max(abs(velocity.mean()), _CALM):
        # A σ above the mean is only the lateral turbulence of a wind across the x axis.
        return None
    if abs(velocity.mean()) < _CALM:
        return WindOfRecord()
    heading = _whole_degrees(np.angle(velocity.mean()))
    # A mean of v that is small beside its σ is taken as turbulence, and the wind as along x.
    if abs(velocity.imag.mean()) < velocity.imag.std() / 4 and velocity.real.mean() > 0:
        heading = 0.0

    along = (velocity * np.exp(-1j * heading)).real
    is_steady = along.std() < _STEADY * along.mean()
    if is_steady:
        return WindOfRecord(speed=along.mean(), heading=heading)
    # The mean of the whole record is closer to the wind speed for which the field was generated,
    # so the result also keeps the `excess` of the mean after the transient over it.
    whole = record.values[WIND] + 1j * record.values.get(WIND_Y, 0.0)
    excess = along.mean() - abs(whole.mean())
    origins["turbulence"] = CHANNELS
    duration = len(along) * record.step
    return WindOfRecord(
        speed=along.mean(), excess=excess, std=along.std(), duration=duration, heading=heading
    )


def _infer_sea(
    channels: Channels, step: float, model: Model, origins: dict[str, str]
) -> SeaOfRecord | None:
    """Infer the sea from the wave elevation and the platform motions; None without an elevation.

    `step` is the time step [s]. Whether each condition was assumed is added to `origins`.
    """
    if WAVE not in channels:
        return None
    origins["waves"] = CHANNELS
    elevation = channels[WAVE]
    # By Froude scaling, lengths go with the square of the time scale.
    if elevation.std() < _STILL_WATER * model.time_scale**2:
        return SeaOfRecord()

    motions = {k: channels[name] for k, name in enumerate(PLATFORM) if name in channels}
    body = model.hydro, model.rigid_mass, model.rigid_stiffness
    estimate = wave_heading(elevation, motions, step, *body)
    origins["wave heading"] = ASSUMED if estimate is None else CHANNELS
    heading = estimate or 0.0
    regular = sinusoid(elevation, step)
    if regular:
        amplitude, period = regular
        # The height is 4 σ, and a sine of amplitude a has σ = a / √2.
        return SeaOfRecord(kind=REGULAR, height=8**0.5 * amplitude, period=period, heading=heading)

    origins["wave spreading"] = ASSUMED
    period = 1 / median_frequency(elevation, step)
    band = flat_band(elevation, step)
    return SeaOfRecord(
        kind=WHITE_NOISE if band else IRREGULAR,
        height=4 * elevation.std(),
        period=period,
        heading=heading,
        band=band,
        # About two standard errors of the difference between two records of a JONSWAP sea
        scatter=1.8 * np.sqrt(period / (len(elevation) * step)),
    )


def _infer_parked(
    channels: Channels,
    step: float,
    wind: WindOfRecord | None,
    model: Model,
    origins: dict[str, str],
) -> Parked | None:
    """Return the state of a rotor that produces no power; None in operation.

    The result is also None if the wind is unknown. `step` is the time step [s]. Whether each
    condition was assumed is added to `origins`.
    """
    speed, pitch = channels.get("RotSpeed"), channels.get("BldPitch1")
    origins["rotor state"] = ASSUMED if speed is None else CHANNELS
    origins["blade pitch"] = ASSUMED if pitch is None else CHANNELS
    if wind is None:
        return None
    if speed is not None:
        tip_speed = abs(speed.mean()) * model.structure.rotor.diameter / 2
        operates = bool(tip_speed > _IDLING_TIP_SPEED * wind.speed)
    elif pitch is not None:
        operates = bool(abs(pitch.mean()) < FEATHERED)
    else:
        cut_in, cut_out = _OPERATING_WINDS
        operates = cut_in < wind.speed / model.time_scale < cut_out  # at full scale
    if operates and wind.speed:
        return None

    parked = Parked() if wind.speed else model.standstill
    if speed is None and not wind.speed:
        parked = _deck_rotor(model) or parked
    if pitch is not None:
        parked = replace(parked, blade_pitch=_whole_degrees(pitch.mean()))
    # The integral of the rotor speed is the angle through which the rotor has turned.
    if speed is not None and np.ptp(np.cumsum(speed)) * step > _LOCKED:
        # Without wind a rotor keeps its speed, which is rounded so that all seeds have the same.
        rpm = round(float(speed.mean()) * 30 / np.pi, 1)
        if rpm > 0 and (not wind.speed or not np.ptp(speed)):
            # The channel does not tell a free rotor from a held one with an elastic shaft.
            coasts = not wind.speed and (_deck_rotor(model) or parked).idling
            return replace(parked, idling=coasts, rotor_speed=rpm * np.pi / 30, azimuth=None)
        return replace(parked, idling=True, azimuth=None)
    if "Azimuth" in channels and not parked.rotor_speed:
        return replace(
            parked, azimuth=_whole_degrees(scipy.stats.circmean(channels["Azimuth"])) % (2 * np.pi)
        )
    return parked


def _usual_releases(channels: Channels, model: Model) -> dict[str, float]:
    """Return the usual size of a release [m, rad] in each recorded motion.

    It makes different motions comparable. Lengths go with the square of Froude's time scale.
    """
    return {
        name: usual * model.time_scale**2 if TELLING_CHANNELS[name] == "m" else usual
        for name, usual in _USUAL_RELEASE.items()
        if name in channels
    }


def _displaced(channels: Channels, model: Model) -> tuple[str, ...]:
    """Return the motions that begin far from both zero and their means, the furthest first."""
    distances = {
        name: min(abs(channels[name][0]), abs(channels[name][0] - channels[name].mean())) / usual
        for name, usual in _usual_releases(channels, model).items()
    }
    far = (name for name, distance in distances.items() if distance >= _CLEAR_RELEASE)
    return tuple(sorted(far, key=lambda name: -distances[name]))


def _released(channels: Channels, model: Model) -> str:
    """Return the channel that was released in a free decay; empty if the record is no decay."""
    deviations = {
        name: np.abs(channels[name] - channels[name].mean()) / usual
        for name, usual in _usual_releases(channels, model).items()
    }
    if not deviations:
        return ""

    # A simulated decay starts displaced, so take the channel that deviates most in the first
    # sample. In a basin the floater is pulled there first, so take the largest deviation overall.
    name = max(deviations, key=lambda name: deviations[name][0])
    if deviations[name][0] < 0.5 * deviations[name].max():
        name = max(deviations, key=lambda name: deviations[name].max())
    # The release must be large enough, and lie in the first half of the record.
    after_release = deviations[name][deviations[name].argmax() :]
    if after_release[0] < _SMALLEST_RELEASE or len(after_release) < len(deviations[name]) / 2:
        return ""
    if WAVE in channels:
        return name
    # Waves that were not recorded would keep the motion up, so its peaks must not grow again.
    peaks = np.array([part.max() for part in np.array_split(after_release, 6)])
    return name if np.all(peaks[2:] < peaks[:-2] + 0.02 * peaks[0]) else ""
