"""The hydrodynamic loads of a record against the model, each with its own recorded cause.

One wrong force changes all motions, and through them all other forces. Radiation and hydrostatics
are therefore evaluated for the recorded motion, as the wave excitation is for the recorded waves.
A difference in one of these three loads then lies in the coefficients of that load.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import asdict, replace

import numpy as np
import scipy

from fowtio.alerts import FAIL
from fowtio.analysis.load_case_points import OperatingPoints, assemble_model
from fowtio.analysis.results import CaseSolution
from fowtio.formats.series.channels import ChannelFinding, find_channel
from fowtio.formats.series.read import SeriesSource
from fowtio.formats.series.record import channel_names
from fowtio.study.references import Reference
from fowtio.validation.criteria import MOTIONS, PREDICTION, REPLAY, WAVEFORM, Check
from fowtio.validation.differences import difference_text, importance
from fowtio.validation.evaluation import channel_errors
from fowtio.validation.reference.records import LIMIT, Records
from fowtio.validation.reference.sample_statistics import pooled_statistics, sample_statistics
from fowtio.validation.results import ChannelComparison, Validation
from fowtio_model.catalogue import (
    FIRST_ORDER,
    HYDRO_LOADS,
    HYDROSTATICS,
    OF_MOTION,
    RADIATION,
    SECOND_ORDER,
    WAVE_EXCITATION,
)
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.excitation import calm
from fowtio_model.loads.channels import MOTION_CHANNELS, channel_output_matrix, motion_from_channels
from fowtio_model.timeseries.sampling import ratio

_ROTATIONS = PLATFORM_DOFS[3:]
_MARGIN = 10.0  # s at full scale at the end of a record, which a filter cannot evaluate
_NOISE = 0.03  # of σ of a load; that much may be due to the noise of the recorded motion
_MEMORY = 60.0  # s at full scale, after which the radiated waves have left the hull
# A tenth of the buoyancy would change the draft by metres, so its mean has less tolerance.
_BUOYANCY, _BUOYANCY_SHARE = "B1HdSFzi", 0.1
_SUSPECTS = {  # of each load: what it is evaluated in, and what the user should check
    FIRST_ORDER: ("wave excitation", "waves", "the excitation coefficients and the wave heading"),
    SECOND_ORDER: ("second-order wave excitation", "waves", "the QTF and its frequency limits"),
    WAVE_EXCITATION: ("wave excitation", "waves", "the excitation coefficients and the QTF"),
    RADIATION: ("radiation", "motion", "the added mass and the radiation damping"),
    HYDROSTATICS: ("hydrostatics", "motion", "the hydrostatic stiffness and the displaced volume"),
}


def with_recorded_loads(
    points: OperatingPoints, reference: Reference, sources: Sequence[SeriesSource]
) -> OperatingPoints:
    """Return the model with its hydrodynamic loads as channels, if the first record has any."""
    if points.model.options.extras.hydro_loads:
        return points
    present = channel_names(sources[0], reference)
    names = (name for load in HYDRO_LOADS.values() for name in load)
    if not any(find_channel(name, present, reference.channels) for name in names):
        return points
    model = points.model.with_hydro_loads(True)
    return assemble_model(model, points.cases, points.settings)


def in_recorded_motion(
    comparison: Validation, prediction: CaseSolution, records: Records
) -> Validation:
    """Return a comparison whose radiation and hydrostatics are judged in the recorded motion."""
    names = [name for name in records.names if name in OF_MOTION]
    if not names:
        return comparison
    margin = round(_MARGIN * records.time_scale / records.step)
    start = max(records.start, round(_MEMORY * records.time_scale / records.step))
    kept = slice(start, -margin)
    reason = ""
    if min(len(channels[kept]) for channels in records.channels) < 2 * margin:
        reason = "the records are too short"
    elif locked := [lack.part for lack in records.lacking if lack.group == MOTIONS]:
        reason = f"the model lacks {', '.join(locked)}"
    elif lacking := _lacking_motions(prediction, records, names):
        reason = f"the records lack {', '.join(lacking)}"
    if reason:
        text = f"radiation and hydrostatics are not compared, because {reason}"
        channels = (replace(c, checks=()) if c.name in names else c for c in comparison.channels)
        findings = (*comparison.findings, ChannelFinding(LIMIT, "hydrodynamic loads", text))
        return replace(comparison, channels=tuple(channels), findings=findings)

    columns = [records.names.index(name) for name in names]
    pairs = [_loads(prediction, records, channels, names) for channels in records.channels]
    computed, recorded = ([series[kept] for series in side] for side in zip(*pairs, strict=True))
    ours, theirs = (
        pooled_statistics([sample_statistics(y, records.step, names) for y in side], names)
        for side in (computed, recorded)
    )
    errors = dict(zip(names, channel_errors(ours, theirs, records.datum[columns]), strict=True))
    residual = np.concatenate(computed) - np.concatenate(recorded)
    waveform = dict(zip(names, ratio(residual.std(axis=0), theirs.std), strict=True))

    def judged(channel: ChannelComparison) -> ChannelComparison:
        channel = replace(channel, **asdict(errors[channel.name]), in_each_record=(), rao_bands=())
        return replace(channel, checks=tuple(_checks(channel, float(waveform[channel.name]))))

    channels = (judged(c) if c.name in names else c for c in comparison.channels)
    return replace(comparison, channels=tuple(channels))


def _lacking_motions(prediction: CaseSolution, records: Records, loads: Sequence[str]) -> list[str]:
    """Return the free platform motions on which some loads depend, but that were not recorded.

    Surge, heave and pitch cause the loads in their plane, and the other motions the other loads.
    """
    system = prediction.point.system
    is_lateral = {OF_MOTION.index(name) % 2 for name in loads}
    needed = [
        MOTION_CHANNELS[dof][0]
        for k, dof in enumerate(PLATFORM_DOFS)
        if k % 2 in is_lateral and dof in system.dofs and dof not in system.constrained
    ]
    return [name for name in needed if name in records.missing]


def _loads(
    prediction: CaseSolution, records: Records, channels: np.ndarray, names: Sequence[str]
) -> tuple[np.ndarray, np.ndarray]:
    """Return loads (samples, names) of the model in the motion of a record, and of that record."""
    point = prediction.point
    dofs = point.system.dofs
    series = dict(zip(records.names, channels.T, strict=True))
    series |= {channel.name: np.full(len(channels), channel.mean) for channel in records.at_rest}
    from_mean = np.column_stack(list(series.values())) - point.outputs.select(list(series)).mean
    motion = from_mean @ motion_from_channels(point.outputs, dofs, list(series)).T

    # HydroDyn applies the radiation of the upright hull to the angular velocity in fixed axes.
    radiating = motion.copy()
    for dof, angle in zip(_ROTATIONS, _integrated_angular_velocity(series).T, strict=True):
        if dof in dofs:
            radiating[:, dofs.index(dof)] = angle

    pairs = [
        _load(
            prediction,
            name,
            radiating if name in HYDRO_LOADS[RADIATION] else motion,
            series[name],
            records.step,
        )
        for name in names
    ]
    computed, recorded = np.transpose(pairs, (1, 2, 0))
    return computed, recorded


def _integrated_angular_velocity(series: dict[str, np.ndarray]) -> np.ndarray:
    """Return the integral (samples, 3) [rad] of the recorded angular velocity in fixed axes."""
    absent = np.zeros_like(next(iter(series.values())))
    roll, pitch, yaw = (series.get(MOTION_CHANNELS[dof][0], absent) for dof in _ROTATIONS)
    axes = scipy.spatial.transform.Rotation.from_euler("ZYX", np.column_stack([yaw, pitch, roll]))
    steps = (axes[1:] * axes[:-1].inv()).as_rotvec()
    return np.cumsum(np.vstack([np.zeros(3), steps]), axis=0)


def _load(
    prediction: CaseSolution, name: str, motion: np.ndarray, recorded: np.ndarray, step: float
) -> tuple[np.ndarray, np.ndarray]:
    """Return a load of the model in a motion (samples, dofs) about its mean, and the recorded load.

    Both loads pass through the same low-pass filter, because the added mass would turn the
    rounding errors of a recorded position into large forces.
    """
    # Without the line between its ends, a series continues smoothly as its own negative image.
    series = np.column_stack([motion, recorded])
    line = np.linspace(series[0], series[-1], len(series))
    rest = series - line
    amplitudes = np.fft.rfft(np.vstack([rest, -rest[-2:0:-1]]), axis=0)
    of_motion, of_load = amplitudes[:, :-1], amplitudes[:, -1]
    omega = 2 * np.pi * np.fft.rfftfreq(2 * len(rest) - 2, step)
    omega[0] = omega[1] / 1000  # frequencies must be positive

    load = prediction.point.outputs.select([name])
    no_waves = replace(prediction.response, excitation=calm(omega, []), terms={})
    gain = channel_output_matrix(load, no_waves)[:, 0]
    low_pass = _low_pass(omega, gain, of_motion, of_load)
    spectra = low_pass * np.array([(gain * of_motion).sum(axis=1), of_load])
    ours, theirs = np.fft.irfft(spectra)[:, : len(rest)]
    return ours + load.mean + line[:, :-1] @ load.position[0], theirs + line[:, -1]


def _low_pass(
    omega: np.ndarray, gain: np.ndarray, motion: np.ndarray, load: np.ndarray
) -> np.ndarray:
    """Return the widest filter (frequencies,) that keeps the noise below `_NOISE` of a load.

    `motion` (frequencies, dofs) and `load` are recorded Fourier amplitudes, and `gain` turns a
    motion into a load. The noise is white, and shows at the highest frequencies.
    """
    noise = np.mean(np.abs(motion[-len(omega) // 3 :]) ** 2, axis=0)
    of_noise = np.cumsum(np.abs(gain) ** 2 @ noise)
    is_clean = of_noise <= _NOISE**2 * np.cumsum(np.abs(load) ** 2)
    cut_off = omega[is_clean].max(initial=omega[1])
    return 1 / (1 + (omega / cut_off) ** 8)  # Butterworth's, forwards and backwards


def _checks(channel: ChannelComparison, waveform_error: float) -> Iterator[Check]:
    """Yield the checks of a load in the recorded motion, which have no sampling error.

    The `channel` still has the checks of its prediction, which tell what is negligible.
    """
    predicted = {check.quantity: check for check in channel.checks if check.stage == PREDICTION}
    errors = {"mean": channel.mean_error, "std": channel.std_error, WAVEFORM: waveform_error}
    for quantity, error in errors.items():
        if like := predicted.get("mean" if quantity == "mean" else "std"):
            tolerance = channel.tolerance.allowed(quantity)
            if tolerance and (channel.name, quantity) == (_BUOYANCY, "mean"):
                tolerance *= _BUOYANCY_SHARE
            yield Check(
                stage=REPLAY,
                channel=channel.name,
                quantity=quantity,
                error=error,
                tolerance=tolerance,
                negligible=like.negligible,
            )


def _failed(comparison: Validation, load: str) -> list[Check]:
    """Return the failed checks of a load for its recorded cause."""
    if load == WAVE_EXCITATION and any(_failed(comparison, o) for o in (FIRST_ORDER, SECOND_ORDER)):
        return []  # its two parts say more than their sum
    of_load = (check for check in comparison.checks if check.channel in HYDRO_LOADS[load])
    return [check for check in of_load if check.stage != PREDICTION and check.verdict == FAIL]


def differing_loads(comparison: Validation) -> list[str]:
    """Return the hydrodynamic loads that differ for their recorded causes, such as "radiation"."""
    return [label for load, (label, _, _) in _SUSPECTS.items() if _failed(comparison, load)]


def load_causes(comparisons: Sequence[Validation]) -> Iterator[str]:
    """Yield two sentences on each of the `differing_loads` of some load cases."""
    for load, (label, cause, suspects) in _SUSPECTS.items():
        if failed := [(c, check) for c in comparisons for check in _failed(c, load)]:
            of_size = [pair for pair in failed if pair[1].quantity == "std"]
            comparison, check = max(of_size or failed, key=lambda pair: importance(*pair))
            yield (
                f"One cause is the {label}: for the recorded {cause} of {comparison.title},"
                f" {difference_text(comparison, check)}. Check {suspects}."
            )
