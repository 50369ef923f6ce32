"""Coupling of the simulated rotor with the floater, which is solved in the frequency domain.

In each pass the rotor is simulated in the wind and in the nacelle motion of the previous pass. Its
best linear approximation and the spectrum of the residual go back into the equations of motion.

Theory: docs/theory/turbine.md#coupling-with-the-floater
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple

import numpy as np

from fowtio_model import fourier
from fowtio_model.describe import brief_repr
from fowtio_model.system.response import Response
from fowtio_model.turbine.control.closed_loop import (
    RotorInWind,
    RotorStatistics,
    Sample,
    identify,
    relative_std_error,
    residual_thrust,
    rotor_statistics,
    simulate_sample,
)
from fowtio_model.turbine.control.records import RandomRecords, replicate_weights
from fowtio_model.turbine.control.response import (
    ROTOR_SIGNALS,
    THRUST,
    TO_PITCH_RATE,
    TO_RELATIVE_WIND,
    TO_VELOCITY,
    TO_WIND,
    RotorResponse,
)

MAX_PASSES = 12
RELAXATION = 0.5  # of the residual thrust; without it a spar diverges near rated wind speed
PASS_TOLERANCE = 0.01  # change of the standard deviations of the nacelle motion in the last pass
_SAME_DRAG = 0.1  # change of these up to which drag and moorings keep their linearisation
_NON_GAUSSIAN = 60  # harmonics, to 0.1 Hz; faster ones do not make the responses less Gaussian


@dataclass(frozen=True, eq=False, kw_only=True)
class ClosedLoopSolution:
    """Floater and rotor after the last pass.

    Attributes
    ----------
    response : Response
        Its motions are those due to the waves and the rotor-effective wind speed. Its other
        attributes belong to an earlier pass.
    residual : float
        Largest relative change of the standard deviations of hub displacement, nacelle pitch and
        thrust in the last pass.
    """

    wind: RotorInWind
    response: Response
    rotor: RotorResponse
    sample: Sample
    passes: int
    residual: float


@dataclass(frozen=True, eq=False)
class SlowRecords:
    """The slow harmonics of the simulated records, from which the peaks of all channels follow.

    Attributes
    ----------
    omega : (harmonics,) array
        From zero [rad/s].
    inputs : (harmonics, 1 + signals, records) complex array
        Fourier amplitudes of the rotor-effective wind speed, and of the simulated `ROTOR_SIGNALS`
        less those of the linear rotor.
    """

    omega: np.ndarray
    inputs: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorSimulation:
    """What load cases take from the closed-loop simulation in their reference sea.

    Attributes
    ----------
    damage : (signals, c) array
        See `Sample.damage`; for the Wöhler exponent `exponent`.
    scatter : (2, signals) array
        See `Sample.scatter`.
    omega, linear_spectra : (frequencies,) and (signals, frequencies) arrays
        PSDs of the `ROTOR_SIGNALS` in the linear response to the inputs of the simulation, per
        rad/s. These are the reference sea and the rotor-effective wind speed.
    slow_records : SlowRecords or None
        None in steady wind.
    passes, residual
        See `ClosedLoopSolution`.
    std_error : (signals,) array
        Relative standard errors of the standard deviations of the `ROTOR_SIGNALS`.
    standard_error : mapping of str to (5,) array
        Of mean, standard deviation, DEL, maximum and minimum of each channel in the reference sea.
        It is empty unless `Settings.standard_errors` asks for them.
    """

    wind: RotorInWind
    response: RotorResponse
    signals: RotorStatistics
    damage: np.ndarray
    exponent: float
    scatter: np.ndarray
    omega: np.ndarray
    linear_spectra: np.ndarray
    slow_records: SlowRecords | None
    passes: int
    residual: float
    std_error: np.ndarray
    standard_error: Mapping[str, np.ndarray] = field(default_factory=dict)

    __repr__ = brief_repr


def slow_records(sample: Sample, rotor: RotorResponse) -> SlowRecords:
    """Return the wind of a sample, and what a linear `rotor` lacks of the simulated signals."""
    omega, wind = sample.records.omega[:_NON_GAUSSIAN], sample.records.wind[:_NON_GAUSSIAN, None]
    gains = rotor.at(np.maximum(omega, 1e-3 * omega[1]))  # the linear loop has integrators
    gains[0] = gains[0].real
    # The third sensor is the velocity of the blades, which reduces the relative wind.
    per_sensor = gains[..., [TO_VELOCITY, TO_PITCH_RATE, TO_RELATIVE_WIND]] * [1.0, 1.0, -1.0]
    linear = per_sensor @ sample.motion[:_NON_GAUSSIAN] + gains[..., TO_WIND, None] * wind
    excess = fourier.amplitudes(sample.varying)[:_NON_GAUSSIAN] - linear
    excess *= rotor.simulated_share(omega)[:, None, None]
    return SlowRecords(omega, np.concatenate([wind, excess], axis=1).astype(np.complex64))


def summarise(solution: ClosedLoopSolution, exponent: int) -> RotorSimulation:
    """Reduce a closed-loop solution to what load cases need, with DELs for a Wöhler exponent."""
    rotor, response, sample = solution.rotor, solution.response, solution.sample
    return RotorSimulation(
        wind=solution.wind,
        response=rotor,
        signals=rotor_statistics(sample),
        damage=sample.damage(exponent),
        exponent=exponent,
        scatter=sample.scatter(),
        omega=response.excitation.omega,
        linear_spectra=_signal_spectra(response),
        slow_records=slow_records(sample, rotor) if sample.records.is_turbulent else None,
        passes=solution.passes,
        residual=solution.residual,
        std_error=relative_std_error(sample),
    )


class FrozenFloater:
    """The floater with other linear rotors, while drag and moorings keep their linearisation.

    A rotor changes only the k equations of its signals, so the motions follow from an update of
    rank k (Woodbury identity).
    """

    def __init__(self, response: Response, rotor: RotorResponse) -> None:
        omega, dofs = response.excitation.omega, response.dofs
        unit = np.eye(len(dofs))[:, [dofs.index(name) for name in ROTOR_SIGNALS]]
        self._receptance = np.linalg.solve(response.stiffness_at(np.arange(len(omega))), unit)
        self._d_motion, self._d_wind = rotor.equations(omega, dofs)
        self.response = _with_residual(response.to_rotor_inputs(), rotor, self._receptance)

    def receptance(self, rotor: RotorResponse) -> np.ndarray:
        """Return the motion (frequencies, dofs, signals) per unit added to a rotor's signals."""
        d_motion, _ = rotor.equations(self.response.excitation.omega, self.response.dofs)
        # The added signals move the floater, which feeds back into them.
        loop = np.eye(len(ROTOR_SIGNALS)) - (d_motion - self._d_motion) @ self._receptance
        return self._receptance @ np.linalg.inv(loop)

    def with_rotor(self, rotor: RotorResponse) -> Response:
        """Return the response to the inputs of the simulation with another rotor.

        A rotor changes only the equations of its signals (speed, thrust and so on), so the motion
        is updated by the Woodbury identity. `_d_motion` and `_d_wind` are the old rotor's signals
        per unit motion and wind, and `_receptance` is the motion per unit added to each signal.
        """
        base = self.response
        d_motion, d_wind = rotor.equations(base.excitation.omega, base.dofs)
        gain_change = d_motion - self._d_motion

        # What the new rotor adds to the signals (frequencies, signals, inputs) in the old motion.
        signals = gain_change @ np.moveaxis(base.motion, -1, 0)
        signals[..., -1] += d_wind - self._d_wind  # the wind is the last input

        receptance = self.receptance(rotor)
        motion = np.add(base.motion, np.moveaxis(receptance @ signals, 0, -1), order="C")
        return _with_residual(replace(base, motion=motion), rotor, receptance)


def _with_residual(response: Response, rotor: RotorResponse, receptance: np.ndarray) -> Response:
    """Give a response the incoherent motion R S Rᴴ that the residual S of a rotor causes."""
    residual = rotor.residual_at(response.excitation.omega)
    if residual is None:
        return response
    return replace(response, incoherent=receptance @ residual @ receptance.conj().mT)


def simulated_part(response: Response, rotor: RotorResponse) -> Response:
    """Return the part of a response that is due to the inputs and the residual of its rotor."""
    return FrozenFloater(response, rotor).response


def replicates(
    whole: RotorSimulation, sample: Sample, response: Response
) -> Iterator[tuple[Response, RotorSimulation]]:
    """Yield the floater's response and the rotor's statistics for reweighted simulated records.

    Each of the `replicate_weights` gives another linear rotor, and the scatter of the results
    estimates their sampling errors. `whole` holds the estimates from all records of the `sample`
    with equal weights, and `response` is the floater's response with that rotor.
    """
    floater = FrozenFloater(response, whole.response)
    for weights in replicate_weights(sample.records.groups):
        rotor = identify(sample, whole.response.nacelle, weights)
        changed = floater.with_rotor(rotor)
        estimate = replace(
            whole,
            response=rotor,
            signals=rotor_statistics(sample, weights),
            linear_spectra=_signal_spectra(changed),
        )
        yield changed, estimate


def _signal_spectra(response: Response) -> np.ndarray:
    """Return the PSDs (signals, frequencies) of the `ROTOR_SIGNALS`, summed over all inputs."""
    signals = [response.dofs.index(name) for name in ROTOR_SIGNALS]
    power = np.abs(response.motion[signals]) ** 2
    of_residual = response.incoherent[:, signals, signals].real.T
    return (power * response.excitation.stacked(power.shape[1])).sum(axis=1) + of_residual


def solve_closed_loop(
    wind: RotorInWind,
    records: RandomRecords,
    solve_with: Callable[[RotorResponse], Response],
    start: RotorResponse,
) -> ClosedLoopSolution:
    """Couple the rotor, simulated in time, with the floater in the frequency domain.

    Each pass simulates the rotor in the last motion, fits a linear rotor to it, and solves the
    floater. The iteration ends when σ of hub displacement, nacelle pitch and thrust changes by less
    than `PASS_TOLERANCE`, or after `MAX_PASSES`; the caller reports a larger change.

    Parameters
    ----------
    wind : RotorInWind
        The nonlinear rotor and its controller in the wind of the load case.
    records : RandomRecords
        Realisations of wind and waves, which are the same in every pass.
    solve_with : callable
        Returns the response of the floater with a linear rotor. It is called again only if the
        motion changes enough to need another linearisation of drag and moorings.
    start : RotorResponse
        First estimate, such as that with the nacelle at rest.
    """
    rotor = start
    floater = FrozenFloater(solve_with(rotor), rotor)
    response = floater.response
    thrust = np.zeros_like(records.wind)  # the part that the linear rotor does not explain
    probed = None  # the rotor's response to the probes; later passes reuse it
    std = _monitored_std(response, rotor)
    linearised_std = std  # σ for which drag and moorings were last linearised
    passes = 0
    while True:
        passes += 1
        to_thrust = None if records.is_turbulent else floater.receptance(rotor)[..., THRUST]
        sample = simulate_pass(wind, response, rotor, records, thrust, probed, to_thrust)
        rotor = identify(sample, start.nacelle)
        probed = sample.probed

        response = floater.with_rotor(rotor)
        if _relative_change(_monitored_std(response, rotor), linearised_std) > _SAME_DRAG:
            floater = FrozenFloater(solve_with(rotor), rotor)
            response = floater.response
            linearised_std = _monitored_std(response, rotor)

        std_before, std = std, _monitored_std(response, rotor)
        is_converged = passes > 1 and _relative_change(std, std_before) < PASS_TOLERANCE
        if is_converged or passes == MAX_PASSES:
            return ClosedLoopSolution(
                wind=wind,
                response=response,
                rotor=rotor,
                sample=sample,
                passes=passes,
                residual=_relative_change(std, std_before),
            )
        # The first pass takes the whole residual thrust, and later ones are under-relaxed.
        thrust += (residual_thrust(sample, rotor) - thrust) * (RELAXATION if passes > 1 else 1)
        del sample  # the next pass needs its memory


def _relative_change(values: np.ndarray, before: np.ndarray) -> float:
    """Return the largest relative change."""
    return float(np.max(np.abs(values - before) / np.where(before > 0, before, 1.0)))


def simulate_pass(
    wind: RotorInWind,
    response: Response,
    rotor: RotorResponse,
    records: RandomRecords,
    thrust: np.ndarray,
    probed: np.ndarray | None = None,
    to_thrust: np.ndarray | None = None,
) -> Sample:
    """Simulate the rotor on a floater that waves, wind and a residual thrust drive.

    `thrust` [N] is the part that the linear `rotor` does not explain, as Fourier amplitudes
    (harmonics, records). It acts through the motion `to_thrust` (frequencies, dofs) per unit
    thrust, or without that as an equivalent wind. `Sample.probed` hardly changes, so that of an
    earlier pass can be given.
    """
    # The three sensors are the nacelle's velocity, its pitch rate and the blades' velocity. Their
    # amplitudes (harmonics, 3, records) include the effect of the residual thrust in `velocity`,
    # and leave it out in `linear_velocity`.
    sensors = rotor.nacelle.sensors(records.omega, response.dofs)
    velocity, linear_velocity = _outputs_in_records(
        response, rotor, records, thrust, sensors, to_thrust
    )
    blades = 2  # the sensor of the downwind velocity of the blades
    relative_wind = records.wind - linear_velocity[:, blades]
    return simulate_sample(wind, records, motion=velocity, instrument=relative_wind, probed=probed)


def equivalent_winds(
    rotor: RotorResponse, records: RandomRecords, thrust: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the wind and a residual thrust as two equivalent inputs to `Response.to_wind`.

    The simulated thrust is G u + r, with the linear gain G on the wind u. The residual r [N] is the
    argument `thrust`. `Response.to_wind` was solved with a larger gain G', which lets the wind
    alone give the spectrum of both parts. The winds that give each part through G' are therefore
    G u / G' and r / G'. All are Fourier amplitudes (harmonics, records).
    """
    linear_gain, enlarged_gain = (
        np.interp(records.omega, rotor.omega, gain[THRUST])[:, None].astype(np.complex64)
        for gain in (rotor.to_relative_wind, rotor.to_wind)
    )
    if not np.isfinite(enlarged_gain).all():  # the closed-loop simulation has diverged
        raise ValueError("it diverges")
    return linear_gain / enlarged_gain * records.wind, 1 / enlarged_gain * thrust


class _RecordedOutputs(NamedTuple):
    """Fourier amplitudes (harmonics, outputs, records), with and without the residual thrust."""

    total: np.ndarray
    linear: np.ndarray


def _outputs_in_records(
    response: Response,
    rotor: RotorResponse,
    records: RandomRecords,
    thrust: np.ndarray,
    output_matrix: np.ndarray,
    to_thrust: np.ndarray | None = None,
) -> _RecordedOutputs:
    """Return linear functions of the motion, such as the velocity of the hub, in each record.

    `output_matrix` (..., outputs, dofs) defines them. `thrust` (harmonics, records) holds the
    Fourier amplitudes of the simulated rotor [N].

    The records are realisations of wind and waves. The residual thrust is the part that the linear
    rotor does not explain; see `simulate_pass`.
    """

    def at_harmonics(transfer: np.ndarray) -> np.ndarray:
        """Turn motions (frequencies, dofs) per unit input into outputs (harmonics, outputs, 1)."""
        values = fourier.interpolated(records.omega, response.excitation.omega, transfer)
        values[0] = values[0].real  # the mean has no phase
        return (output_matrix @ values[..., None]).astype(np.complex64)

    per_wind_speed = at_harmonics(response.to_wind)
    wind, wind_of_residual = equivalent_winds(rotor, records, thrust)
    linear = per_wind_speed * wind[:, None]
    for per_amplitude, waves in zip(response.to_wave, records.waves, strict=True):  # by heading
        linear += at_harmonics(per_amplitude) * waves[:, None]
    if to_thrust is None:
        of_residual = per_wind_speed * wind_of_residual[:, None]
    else:
        of_residual = at_harmonics(to_thrust) * thrust[:, None]
    return _RecordedOutputs(total=linear + of_residual, linear=linear)


def _monitored_output_matrix(response: Response, rotor: RotorResponse) -> np.ndarray:
    """Return hub displacement, nacelle pitch and thrust (3, dofs) per degree of freedom."""
    return np.array(
        [*rotor.nacelle.output_matrix(response.dofs)[:2], np.isin(response.dofs, "rotor_thrust")]
    )


def _monitored_std(response: Response, rotor: RotorResponse) -> np.ndarray:
    """Return σ (3,) of hub displacement, nacelle pitch and thrust, which decide convergence."""
    output_matrix = _monitored_output_matrix(response, rotor)
    return np.sqrt(np.einsum("kp,pq,kq->k", output_matrix, response.covariance, output_matrix))
