"""Wind over the rotor of a turbine in operation, from what its records hold."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np
import scipy

from fowtio.analysis.load_case_points import OperatingPoint
from fowtio.analysis.turbine_point import ControlledPoint
from fowtio.formats.openfast.turbsim import hub_wind
from fowtio.formats.openfast.wind_files import read_wind_field, require_rotor_inside
from fowtio.validation.reference.records import Records
from fowtio.validation.reference.wind_field import start_in_field, wind_over_rotor
from fowtio_model import fourier
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.environment.rotor_wind import RotorSensitivity, rotor_spectra
from fowtio_model.environment.wind import WindState, coherence_rate, wind_spectrum
from fowtio_model.environment.wind_field import WindField
from fowtio_model.loads.channels import MOTION_CHANNELS, motion_from_channels
from fowtio_model.turbine.aero.performance import wind_from_load
from fowtio_model.turbine.control.response import ROTOR_SIGNALS

FIELD, AERODYNAMIC, THRUST, GENERATOR, HUB = (
    "the wind field",
    "aerodynamic torque, rotor speed and blade pitch",
    "thrust, rotor speed and blade pitch",
    "generator torque, rotor speed and blade pitch",
    "the wind at the hub",
)
_TWIST = 0.3  # Hz
_FLAP = "flap1_collective"
_MINIMUM_STIFFNESS = 0.5  # dynamic over static; at resonance, thrust does not give the flapping
_PASSAGES = 4  # multiples of the blade-passing frequency among the periodic loads of a record
_SUBSAMPLE = slice(None, None, 8)  # samples that tell a standard deviation


def recorded_winds(
    point: OperatingPoint, records: Records, fields: Sequence[Path]
) -> tuple[list[dict[str, Any]], str] | None:
    """Return the wind of each record as attributes of `Realisation`, and where it comes from.

    `fields` has the wind file of each record, which a turbine with blade elements samples directly.
    Otherwise a controlled rotor gets the rotor-effective wind, and σ of the wind within its disk.
    The result is None if the wind is unknown.
    """
    samples_turbulence = point.system.linear_turbine.turbulence is not None
    if fields and samples_turbulence:
        # `start` is the time in the field at which the record begins.
        fields_and_starts = (
            _field_and_start(point, records, k, path) for k, path in enumerate(fields)
        )
        return [{"field": field, "start": start} for field, start in fields_and_starts], FIELD
    wind = recorded_rotor_wind(point, records, point.wind, fields) if point.controlled else None
    if wind:
        pairs, source = wind
        return [{"rotor_wind": series, "disk_wind_std": std} for series, std in pairs], source
    return None


def _field_and_start(
    point: OperatingPoint, records: Records, k: int, path: Path
) -> tuple[WindField, float]:
    """Read the wind field of record k; return it and its time [s] at which the record begins."""
    field = read_wind_field(path, point.structure.hub_height)
    lateral = -point.turbine.frame.inverse.position[1]  # y of the tower axis in the field
    require_rotor_inside(field, point.structure.rotor.diameter, lateral)

    # The recorded wind is matched with that of the field on the tower axis, at the same height.
    recorded_wind = records.wind_x[k] if records.wind_x else None
    height = records.wind_height or field.hub_height
    on_tower = replace(field, y=field.y - lateral, hub_height=height)
    start, _ = start_in_field(on_tower, recorded_wind, records.step, point.operation.wind_heading)
    return field, start


def recorded_rotor_wind(
    point: OperatingPoint, records: Records, wind: WindState | None, fields: Sequence[Path] = ()
) -> tuple[list, str] | None:
    """Find the wind in which the model's rotor has the loads of the records.

    The wind relative to the hub follows from rotor speed, blade pitch and one load: the torque of
    the air, the thrust, or the torque of the generator. The motion of the blades is added. Without
    these channels the wind at the hub is averaged over the rotor by its coherence.

    Parameters
    ----------
    point : OperatingPoint
        The operating point, which must have a controller.
    wind : WindState or None
        The turbulence model, which is needed to average the wind at the hub.
    fields : sequence of Path
        TurbSim's wind field of each record. If given, the wind is sampled from these.

    Returns
    -------
    winds : list of ((t,) array, float)
        For each record, the rotor-effective wind speed with the turbine at rest, and the standard
        deviation of the wind within the disk [m/s]. The mean is that at the hub.
    source : str
        The channels that they were found from. The result is None if the records have none of them.
    """
    if fields:
        return [_wind_of_field(point, records, k, path) for k, path in enumerate(fields)], FIELD
    turbine = point.controlled
    assert turbine is not None
    load = _load(turbine, records)
    if load is None:
        if (
            records.wind is None
            or wind is None
            or not isinstance(point.wind_sampling, RotorSensitivity)
        ):
            return None
        # The wind within the disk has the part of the hub wind's variance that the average loses.
        series = [_over_rotor(w, records.step, wind, point.wind_sampling) for w in records.wind]
        return [(s, _within(w, s)) for w, s in zip(records.wind, series, strict=True)], HUB

    source, loads = load
    kind = "thrust" if source == THRUST else "torque"
    winds = [
        _wind_of_load(
            point,
            rotor=(
                records.rotor["RotSpeed"][k],
                records.rotor["BldPitch1"][k],
                _without_harmonics(point, records, k, values),
            ),
            kind=kind,
            velocity=_blade_velocity(point, records, k),
            hub=None if records.wind is None else records.wind[k],
        )
        for k, values in enumerate(loads)
    ]
    return winds, source


def _wind_of_field(
    point: OperatingPoint, records: Records, k: int, path: Path
) -> tuple[np.ndarray, float]:
    """Return the rotor-effective wind (samples,) of record k from the wind field at `path`.

    The second result is σ of the hub wind that averages out over the rotor disk [m/s].
    """
    assert isinstance(point.wind_sampling, RotorSensitivity)
    field, start = _field_and_start(point, records, k, path)
    time = np.arange(len(records.waves[k])) * records.step
    # Shift the lateral coordinates of the field so that they are measured from the tower.
    field = replace(field, y=field.y + point.turbine.frame.inverse.position[1])
    # The azimuth is the integral of the recorded rotor speed, or else of the model's mean speed.
    speed = (
        records.rotor["RotSpeed"][k]
        if "RotSpeed" in records.rotor
        else point.wind_sampling.rotor_speed
    )
    azimuth = np.cumsum(np.broadcast_to(speed, len(time))) * records.step

    # Sample the field at its own time step: all of it, and further if the record outlasts it.
    # The record begins at the time `start` of the field.
    step = field.time[1]
    samples = step * np.arange(max(len(field.time), np.ceil((start + time[-1]) / step) + 1))
    wind = wind_over_rotor(
        field, point.wind_sampling, samples, np.interp(samples - start, time, azimuth)
    )
    effective = np.interp(time + start, samples, wind)

    # The variance that averages out is that at the hub less that of the rotor-effective wind, both
    # over the length of the field.
    at_hub = hub_wind(field)[:, 0]  # the longitudinal component
    return effective, _within(at_hub, wind[-len(field.time) :])


def _without_harmonics(
    point: OperatingPoint, records: Records, k: int, load: np.ndarray
) -> np.ndarray:
    """Subtract the blade-passing harmonics from a load (samples,) of record k, by least squares.

    This is done only for an aeroelastic turbine, which generates these harmonics itself.
    """
    if not point.system.linear_turbine.rotates:
        return load
    azimuth = scipy.integrate.cumulative_trapezoid(
        records.rotor["RotSpeed"][k], dx=records.step, initial=0
    )
    angle = np.outer(azimuth, point.structure.rotor.blades * np.arange(1, _PASSAGES + 1))
    harmonics = np.hstack([np.cos(angle), np.sin(angle)])
    return load - harmonics @ np.linalg.lstsq(harmonics, load - load.mean())[0]


def _wind_of_load(
    point: OperatingPoint,
    rotor: tuple[np.ndarray, np.ndarray, np.ndarray],
    kind: str,
    velocity: np.ndarray,
    hub: np.ndarray | None,
) -> tuple[np.ndarray, float]:
    """Return the rotor-effective wind (samples,) that gives a recorded load, and σ within the disk.

    `rotor` holds the series of rotor speed, blade pitch and load, whose `kind` is "thrust" or
    "torque". `velocity` is the wind speed that the blades lose by their own motion, and `hub` is
    the recorded hub wind [m/s].

    The σ within the disk is that of the turbulence which averages out over the rotor. It changes
    the mean rotor coefficients. With a hub wind, it is iterated from σ² = var(hub wind) −
    var(rotor-effective wind).
    """
    turbine, in_wind = point.controlled, point.rotor_in_wind
    assert turbine is not None
    # The factors on thrust and wind adapt the table of the upright, rigid rotor to the mean state
    # of the turbine. They are divided out here, because the table is used in reverse.
    if kind == "thrust":
        speed, pitch, thrust = rotor
        rotor = (speed, pitch, thrust / in_wind.thrust_factor)

    def effective(disk_wind_std: float, part: slice) -> np.ndarray:
        """Return the wind at the samples `part`, from the table for this σ within the disk."""
        performance = turbine.performance(disk_wind_std)
        wind = wind_from_load(performance, *(values[part] for values in rotor), kind=kind)
        return wind / in_wind.wind_factor + velocity[part]

    disk_wind_std = turbine.disk_wind_std
    if hub is not None:
        for _ in range(2):
            disk_wind_std = _within(hub[_SUBSAMPLE], effective(disk_wind_std, _SUBSAMPLE))
    return effective(disk_wind_std, slice(None)), disk_wind_std


def _load(turbine: ControlledPoint, records: Records) -> tuple[str, Sequence[np.ndarray]] | None:
    """Return the source of the best recorded rotor load, and its series [N m or N] in each record.

    The result is None if the records lack rotor speed, blade pitch or a load.
    """
    rotor = records.rotor
    if not {"RotSpeed", "BldPitch1"} <= set(rotor):
        return None
    if "RtAeroMxh" in rotor:
        return AERODYNAMIC, rotor["RtAeroMxh"]
    if records.thrust is not None:
        return THRUST, records.thrust
    if "GenTq" not in rotor:
        return None
    # The aerodynamic torque balances the generator torque and the acceleration of the rotor.
    ratio, inertia = turbine.rotor_and_controller.torque_ratio, turbine.rotor_and_controller.inertia
    return GENERATOR, [
        _slow(ratio * torque + inertia * rate(speed, records.step), records.step)
        for torque, speed in zip(rotor["GenTq"], rotor["RotSpeed"], strict=True)
    ]


def _blade_velocity(point: OperatingPoint, records: Records, k: int) -> np.ndarray:
    """Return the loss of rotor-effective wind speed (samples,) by the motion in record k [m/s].

    Blades that move downwind meet less wind. They move with the hub, and they flap. The flapping
    is computed from the recorded thrust, and is left out if the record has none.
    """
    dofs = point.system.dofs
    # Each degree of freedom is recovered as a linear combination (row) of the recorded channels.
    rows = zip(dofs, motion_from_channels(point.outputs, dofs, records.names), strict=True)
    motions = {dof: records.channels[k] @ row for dof, row in rows if row.any()}
    if not motions or point.system.rotor_response is None:
        return np.zeros(len(records.waves[k]))

    # The flap deflection follows from the motions, the rotor's signals (such as speed and blade
    # pitch) and the thrust, which the model all treats as degrees of freedom.
    if records.thrust is not None and _FLAP in dofs:
        recorded = ((dof, MOTION_CHANNELS[dof][0]) for dof in ROTOR_SIGNALS)
        signals = {dof: records.rotor[name][k] for dof, name in recorded if name in records.rotor}
        known = motions | signals | {"rotor_thrust": records.thrust[k]}
        motions[_FLAP] = _flapping(point, known, records.step)

    nacelle = point.system.rotor_response.nacelle
    motion = np.stack(list(motions.values()))  # (dofs, samples)
    _, _, blade_displacement_per_dof = nacelle.output_matrix(list(motions))
    loss = rate(blade_displacement_per_dof @ motion, records.step)
    # A rotor that turns into the wind gains effective wind speed.
    if nacelle.wind_gain is not None:
        rotation_gain = reindex(nacelle.wind_gain, nacelle.dofs, tuple(motions)) @ motion
        loss -= rotation_gain - rotation_gain.mean()
    return loss


def _flapping(point: OperatingPoint, known: Mapping[str, np.ndarray], step: float) -> np.ndarray:
    """Return the collective flap deflection (samples,) that the `known` motions (samples,) cause.

    The flap row of (K + s B + s² M) q = 0 is solved at each harmonic s = iω of the record.
    """
    turbine = point.turbine
    flap = turbine.dofs.index(_FLAP)
    motions = np.stack(list(known.values()), axis=1)
    samples = len(motions)

    # Followed by its mirror image, the record is periodic without a jump.
    amplitudes = fourier.amplitudes(np.vstack([motions, motions[::-1]]))
    s = 1j * fourier.harmonics(2 * samples, step)[:, None]
    flap_row = turbine.stiffness[flap] + s * turbine.damping[flap] + s**2 * turbine.mass[flap]
    force = -(reindex(flap_row, turbine.dofs, tuple(known)) * amplitudes).sum(axis=1)

    # A lower limit of the dynamic stiffness bounds the response at the flap resonance.
    dynamic_stiffness = flap_row[:, flap]
    minimum = _MINIMUM_STIFFNESS * turbine.stiffness[flap, flap]
    dynamic_stiffness = dynamic_stiffness * np.maximum(1.0, minimum / np.abs(dynamic_stiffness))
    return fourier.series(force / dynamic_stiffness, 2 * samples)[:samples]


def rate(series: np.ndarray, step: float) -> np.ndarray:
    """Return the rate of change of a series (t,)."""
    time = np.arange(len(series)) * step
    return scipy.interpolate.CubicSpline(time, series).derivative()(time)


def _slow(series: np.ndarray, step: float) -> np.ndarray:
    """Return a series (t,) without the rotor acceleration from drivetrain torsion."""
    lines = fourier.amplitudes(np.append(series, series[::-1]))  # without a step at the ends
    lines[np.fft.rfftfreq(2 * len(series), step) > _TWIST] = 0.0
    return fourier.series(lines, 2 * len(series))[: len(series)]


def _within(hub: np.ndarray, rotor: np.ndarray) -> float:
    """Return the standard deviation of the hub wind that is not rotor-effective."""
    return float(np.sqrt(max(np.var(hub) - np.var(rotor), 0.0)))


def _over_rotor(
    hub: np.ndarray, step: float, wind: WindState, rotor: RotorSensitivity
) -> np.ndarray:
    """Return a rotor-effective wind (samples,) that is consistent with the `hub` wind (samples,).

    It has the part that is coherent with the hub, and the rest of its spectrum with random phases.
    """
    count = len(hub)
    omega = fourier.harmonics(count, step)[1:]  # without the mean
    # The coherence with the hub decays exponentially with the radius. It is averaged along the
    # blade with the weight of each element; `rotor.step` is a length, not a time step.
    weights = rotor.weight * rotor.step / (rotor.weight @ rotor.step)
    coherence = np.exp(-np.outer(coherence_rate(wind, omega), rotor.radius)) @ weights
    collective, _, _ = rotor_spectra(wind, rotor, omega)
    incoherent = collective - coherence**2 * wind_spectrum(wind, omega)

    # A spectrum S gives the amplitudes √(2 S Δω), and the first harmonic equals Δω.
    phase = fourier.random_phasors(np.random.default_rng(0), len(omega))
    amplitudes = fourier.amplitudes(hub)
    amplitudes[1:] *= coherence
    amplitudes[1:] += np.sqrt(2 * np.maximum(incoherent, 0.0) * omega[0]) * phase
    return fourier.series(amplitudes, count)
