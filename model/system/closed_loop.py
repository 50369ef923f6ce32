"""Coupling of the simulated rotor with the floater, which is solved in the frequency domain.

In each pass the rotor is simulated in the wind and in the nacelle motion of the previous pass. Its
best linear approximation and the spectrum of the residual go back into the equations of motion.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

import numpy as np
from numpy.typing import NDArray

from model import fourier
from model.describe import brief_repr
from model.rotor.closed_loop import (
    RotorInWind,
    RotorStatistics,
    Sample,
    identify,
    residual_thrust,
    rotor_statistics,
    simulate_sample,
)
from model.rotor.cumulants import ThrustCumulants, thrust_cumulants
from model.rotor.records import Records
from model.rotor.response import ROTOR_SIGNALS, THRUST, RotorResponse
from model.system.response import Response

MAX_PASSES = 12
RELAXATION = 0.5  # of the residual thrust; without it a spar diverges near rated wind speed
PASS_TOLERANCE = 0.01  # change of the standard deviations of the nacelle motion in the last pass
_NON_GAUSSIAN = 60  # harmonics, to 0.1 Hz; faster ones do not make the responses less Gaussian


@dataclass(frozen=True, eq=False, kw_only=True)
class ClosedLoopSolution:
    """Floater and rotor after the last pass.

    Attributes
    ----------
    samples : tuple of Sample
        One for each group of records.
    residual : float
        Largest relative change of the standard deviations of hub displacement, nacelle pitch and
        thrust in the last pass.
    """

    wind: RotorInWind
    response: Response
    rotor: RotorResponse
    samples: tuple[Sample, ...]
    passes: int
    residual: float

    def motion(self) -> NDArray:
        """Return the Fourier amplitudes (f, q, c) of all motions in the first group of records."""
        sample, rows = self.samples[0], np.eye(len(self.response.dofs))
        residual = residual_thrust(sample, self.rotor)
        return _motion(self.response, self.rotor, sample.records, residual, rows)[0]


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorSimulation:
    """What load cases take from the closed-loop simulation in their reference sea.

    Attributes
    ----------
    damage : (k, c) array
        See `Sample.damage`; for the Wöhler exponent `exponent`.
    omega, linear_spectra : (n,) and (k, n) arrays
        PSDs of the `ROTOR_SIGNALS` in the linear response to the inputs of the simulation, per
        rad/s. These are the reference sea and the rotor-effective wind speed.
    passes, residual
        See `ClosedLoopSolution`.
    standard_error : mapping of str to (5,) array
        Of mean, standard deviation, DEL, maximum and minimum of each channel in the reference sea.
    """

    wind: RotorInWind
    response: RotorResponse
    signals: RotorStatistics
    damage: NDArray
    exponent: float
    omega: NDArray
    linear_spectra: NDArray
    cumulants: ThrustCumulants
    passes: int
    residual: float
    standard_error: Mapping[str, NDArray] = field(default_factory=dict)

    __repr__ = brief_repr


def summarise(solution: ClosedLoopSolution, exponent: float) -> RotorSimulation:
    """Return the estimates from all records of a solution, with DELs for a Wöhler exponent."""
    rotor, response, lines = solution.rotor, solution.response, solution.samples[0].records.omega
    groups = (
        (*equivalent_winds(rotor, s.records, residual_thrust(s, rotor)), s.records.probability)
        for s in solution.samples
    )
    slow = lines[:_NON_GAUSSIAN]
    signals = [np.isin(response.dofs, name) for name in ("rotor_speed", "generator_torque")]
    rows = np.array([*_monitored_rows(response, rotor), *signals])
    to_wind = np.vstack([rows @ response.to_wind.T, np.ones(len(response.to_wind))])
    return RotorSimulation(
        wind=solution.wind,
        response=rotor,
        signals=rotor_statistics(solution.samples),
        damage=np.hstack([sample.damage(float(exponent)) for sample in solution.samples]),
        exponent=exponent,
        omega=response.excitation.omega,
        linear_spectra=_signal_spectra(response.to_rotor_inputs()),
        cumulants=thrust_cumulants(slow, response.excitation.omega, to_wind, groups),
        passes=solution.passes,
        residual=solution.residual,
    )


def replicates(
    whole: RotorSimulation, solution: ClosedLoopSolution
) -> Iterator[tuple[Response, RotorSimulation]]:
    """Yield one estimate for each of the g samples, in which that sample has more weight.

    The weights make the standard deviation of any smooth statistic over the replicates its standard
    error (random group method; K. M. Wolter, Introduction to Variance Estimation, 2007, chapter 2).
    The motions change to first order, with the linearisations of drag and moorings held.
    """
    samples, base, omega = solution.samples, solution.response, whole.omega
    unit = np.eye(len(base.dofs))[:, [base.dofs.index(name) for name in ROTOR_SIGNALS]]
    receptance = np.linalg.solve(base.stiffness_at(np.arange(len(omega))), unit)
    motion, g = np.moveaxis(base.motion, -1, 0).copy(), len(samples)

    def signals(rotor: RotorResponse) -> NDArray:  # (n, k, r), per unit of the inputs
        by_motion, by_wind = rotor.equations(omega, base.dofs)
        out = by_motion @ motion
        out[..., len(base.excitation.heading)] += by_wind
        return out

    unchanged = signals(whole.response)
    for weights in 1 / g + (np.eye(g) - 1 / g) / np.sqrt(g - 1):
        rotor = identify(samples, whole.response.nacelle, weights)
        change = np.moveaxis(receptance @ (signals(rotor) - unchanged), 0, -1)
        response = replace(base, motion=np.add(base.motion, change, order="C"))
        estimate = replace(
            whole,
            response=rotor,
            signals=rotor_statistics(samples, weights),
            linear_spectra=_signal_spectra(response),
            cumulants=whole.cumulants.weighted(weights),
        )
        yield response, estimate


def _signal_spectra(response: Response) -> NDArray:
    power = np.abs(response.motion[[response.dofs.index(name) for name in ROTOR_SIGNALS]]) ** 2
    return (power * response.excitation.stacked(power.shape[1])).sum(axis=1)


def solve_closed_loop(
    wind: RotorInWind,
    groups: Sequence[Records],
    solve_with: Callable[[RotorResponse], Response],
    start: RotorResponse,
) -> ClosedLoopSolution:
    """Iterate rotor and floater until the residual is below `PASS_TOLERANCE`.

    The iteration ends after `MAX_PASSES` in any case; the caller reports a larger residual.

    Parameters
    ----------
    solve_with : callable
        Returns the response of the floater with a linear rotor.
    start : RotorResponse
        First estimate, such as that with the nacelle at rest.
    """
    rotor, response = start, solve_with(start)
    thrusts = [np.zeros_like(records.wind) for records in groups]
    for passes in range(1, MAX_PASSES + 1):
        samples = tuple(
            simulate_pass(wind, response, rotor, records, thrust)
            for records, thrust in zip(groups, thrusts, strict=True)
        )
        before, rotor = _monitored(response, rotor), identify(samples, start.nacelle)
        response = solve_with(rotor)
        change = np.abs(_monitored(response, rotor) - before) / np.where(before > 0, before, 1.0)
        if passes > 1 and change.max() < PASS_TOLERANCE:
            break
        for thrust, sample in zip(thrusts, samples, strict=True):
            thrust += (residual_thrust(sample, rotor) - thrust) * (RELAXATION if passes > 1 else 1)
    return ClosedLoopSolution(
        wind=wind,
        response=response,
        rotor=rotor,
        samples=samples,
        passes=passes,
        residual=float(change.max()),
    )


def simulate_pass(
    wind: RotorInWind, response: Response, rotor: RotorResponse, records: Records, thrust: NDArray
) -> Sample:
    """Simulate the rotor on a floater driven by waves, wind and a residual thrust (f, c)."""
    rows = rotor.nacelle.sensors(records.omega, response.dofs)
    velocity, linear = _motion(response, rotor, records, thrust, rows)
    return simulate_sample(wind, records, velocity, records.wind - linear[:, 2])


def equivalent_winds(
    rotor: RotorResponse, records: Records, thrust: NDArray
) -> tuple[NDArray, NDArray]:
    """Return the inputs (f, c) to `Response.to_wind` for the wind and for a residual thrust (f, c).

    That transfer function includes the spectrum of the residual, so the wind alone acts less.
    """
    linear, whole = (
        np.interp(records.omega, rotor.omega, gain[THRUST])[:, None].astype(np.complex64)
        for gain in (rotor.to_relative_wind, rotor.to_wind)
    )
    return linear / whole * records.wind, 1 / whole * thrust


def _motion(
    response: Response, rotor: RotorResponse, records: Records, thrust: NDArray, rows: NDArray
) -> tuple[NDArray, NDArray]:
    """Return Fourier amplitudes (f, k, c) with and without the residual thrust (f, c).

    They are those of combinations (..., k, q) of the degrees of freedom.
    """

    def at_harmonics(transfer: NDArray) -> NDArray:
        found = fourier.interpolated(records.omega, response.excitation.omega, transfer)
        found[0] = found[0].real
        return (rows @ found[..., None]).astype(np.complex64)

    to_wind, (wind, residual) = (
        at_harmonics(response.to_wind),
        equivalent_winds(rotor, records, thrust),
    )
    linear = to_wind * wind[:, None]
    for transfer, waves in zip(response.to_wave, records.waves, strict=True):
        linear += at_harmonics(transfer) * waves[:, None]
    return linear + to_wind * residual[:, None], linear


def _monitored_rows(response: Response, rotor: RotorResponse) -> NDArray:
    """Return hub displacement, nacelle pitch and thrust (3, q) per degree of freedom."""
    return np.array(
        [*rotor.nacelle.rows(response.dofs)[:2], np.isin(response.dofs, "rotor_thrust")]
    )


def _monitored(response: Response, rotor: RotorResponse) -> NDArray:
    rows = _monitored_rows(response, rotor)
    return np.sqrt(np.einsum("kp,pq,kq->k", rows, response.covariance, rows))
