"""Sensitivity of the frequency-domain responses to errors of a fitted radiation and wave force.

A state space is to have the responses of the frequency-domain model, between the frequencies of the
hydrodynamic data too. The fits of radiation and wave force are therefore evaluated by the
responses.

Theory: docs/theory/methods.md#radiation
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import pairwise

import numpy as np

from fowtio_model.conventions import freeze
from fowtio_model.dynamics.dofs import reindex, unit_platform_forces
from fowtio_model.frequencies import midpoints
from fowtio_model.froude import frequency_factor
from fowtio_model.state_space.equations import WINDS, LinearEquations

# A phase error of 2 degrees counts as much as a relative error of 2 % in the magnitude.
PHASE_WEIGHT = 0.02 / np.radians(2.0)
SMALL = 0.1  # of its peak, below which a response needs less relative accuracy
_FAINT = 0.02  # of its peak, below which the relative error of a response does not count
# Of the largest channel of the same unit: a channel with a smaller peak is not excited, for example
# sway in head waves.
_UNEXCITED = 1e-3
# A resonance is too sharp to be followed where this hysteretic damping, for channels and for the
# platform's own motions, changes the response by more than _SHARP.
_CHANNEL_LOSS, _PLATFORM_LOSS = 5e-5, 2e-3
_MARGIN = 1.25  # on the size of the responses that count in the fits
_SHARP = 0.3  # that of a mode whose own loss factor is about twice the added one
_FOLLOWED = 0.05  # relative change of a response by the error of the radiation fit
# Within this distance of a pole, a response varies faster than any wave filter. The filter cannot
# make up for the radiation fit there, so the limit is lower.
_NARROW = 1.25e-3  # relative to the frequency
_NARROW_AT_LEAST = 2e-3  # rad/s at full scale, the smallest decay of a wave filter's poles
_FOLLOWED_IN_PEAK = 0.015
_INHERITED = 0.007  # weighted error from the other fits: half of what a wave filter may have
_PLATFORM_UNITS = ("m",) * 3 + ("rad",) * 3
# Frequencies about each end of the data and about each resonance, relative to them
_AROUND_ENDS = 1 + np.linspace(-0.02, 0.02, 17)
_FLANKS = np.array([0.0003, 0.001, 0.003, 0.007, 0.015, 0.03])
_AROUND_RESONANCE = 1 + np.concatenate([-_FLANKS[::-1], [0.0], _FLANKS])


@dataclass(frozen=True, eq=False, kw_only=True)
class ForceTargets:
    """Responses that a fitted wave force is to produce in a state space.

    Attributes
    ----------
    omega : (frequencies,) array
        Frequencies of the fit [rad/s].
    gain : (frequencies, channels, loads) array
        Complex response of each channel to unit wave loads in the state space.
    inverse_size : (frequencies, channels) array
        One over the complex response of the frequency-domain model, zero where it does not count.
    data : (frequencies,) array
        True at the frequencies of the hydrodynamic data.
    weight, phase_weight : (frequencies, channels) array
        Weights of the relative errors of magnitude and phase; below 1 for small responses.
    """

    omega: np.ndarray
    gain: np.ndarray
    inverse_size: np.ndarray
    data: np.ndarray
    weight: np.ndarray | float = 1.0
    phase_weight: np.ndarray | float = 1.0

    def __post_init__(self) -> None:
        freeze(self, omega=("n",), gain=("n", "c", "l"), inverse_size=("n", "c"))


@dataclass(frozen=True, eq=False, kw_only=True)
class ResponseSensitivity:
    """Responses of the frequency-domain model and their dependence on the radiation.

    The responses are channels to waves, channels to wind, and each platform motion to a force in
    its own direction.

    Attributes
    ----------
    omega : (frequencies,) array
        Frequencies of the responses [rad/s].
    gain : (frequencies, responses, 6) array
        Complex response to unit forces on the platform.
    motion : (frequencies, responses, 6) array
        Complex motion of the platform that goes with the response.
    inverse_size : (frequencies, responses) array
        One over the complex response, zero where it does not count.
    compliance : (frequencies, 6, 6) array
        Complex motion of the platform under unit forces.
    radiation : (frequencies, 6, 6) array
        K = B + i omega (A - A_inf) of the data.
    data : (frequencies,) array
        True at the frequencies of the hydrodynamic data.
    natural : (modes,) array
        Frequencies of the modes [rad/s].
    """

    omega: np.ndarray
    gain: np.ndarray
    motion: np.ndarray
    inverse_size: np.ndarray
    compliance: np.ndarray
    radiation: np.ndarray
    data: np.ndarray
    natural: np.ndarray

    def __post_init__(self) -> None:
        """Make the arrays read-only, and check them for n frequencies, r responses and k modes."""
        freeze(
            self,
            omega=("n",),
            gain=("n", "r", 6),
            motion=("n", "r", 6),
            inverse_size=("n", "r"),
            compliance=("n", 6, 6),
            radiation=("n", 6, 6),
            natural=("k",),
        )

    def gain_with(self, radiation: np.ndarray) -> np.ndarray:
        """Return the `gain` with another K (frequencies, 6, 6) in place of that of the data."""
        change = 1j * self.omega[:, None, None] * (radiation - self.radiation)
        return self.gain @ np.linalg.inv(np.eye(6) + change @ self.compliance)

    def to_radiation(self, omega: np.ndarray) -> np.ndarray:
        """Return the largest relative change of a response per error of the radiation kernel K.

        Parameters
        ----------
        omega : (frequencies,) array
            Ascending frequencies [rad/s]. Each one takes the largest value up to halfway to its
            neighbours.

        Returns
        -------
        (frequencies, 6, 6) array
        """
        # An error of K[i, j] is a force i per velocity j.
        # `gain` is each response per platform force, and `inverse_size` is 1 over that response.
        per_force = np.abs(self.gain * self.inverse_size[..., None])
        velocity = self.omega[:, None, None] * np.abs(self.motion)
        change = (per_force[..., None] * velocity[..., None, :]).max(axis=1, initial=0.0)

        nearest = np.searchsorted(midpoints(omega), self.omega, side="right")
        largest = np.zeros((len(omega), 6, 6))
        np.maximum.at(largest, nearest, change)
        return np.maximum(largest, largest.mT)  # the fit of K is symmetric


def largest_of_unit(sizes: np.ndarray, units: Sequence[str]) -> np.ndarray:
    """Return for each channel the largest size among the channels of its unit."""
    return np.where(np.equal.outer(units, units), sizes, 0.0).max(axis=1, initial=0.0)


def excited(size: np.ndarray, units: Sequence[str], peak: np.ndarray | None = None) -> np.ndarray:
    """Return where responses are large enough to be compared.

    A response must exceed the fraction `_FAINT` of its peak, and that peak must exceed the fraction
    `_UNEXCITED` of the largest peak with the same unit.

    Parameters
    ----------
    size : (frequencies, channels) array
        Magnitudes of the responses.
    units : (channels,) sequence of str
        Channels of one unit are compared with each other.
    peak : (channels,) array, optional
        By default the largest of `size`.

    Returns
    -------
    (frequencies, channels) array of bool
    """
    peak = size.max(axis=0) if peak is None else peak
    of_unit = largest_of_unit(peak, units)
    return (size > _FAINT * peak) & (peak > _UNEXCITED * of_unit) & (size > 0)


def fitting_frequencies(
    equations: LinearEquations, data: np.ndarray, natural: np.ndarray, step: float
) -> np.ndarray:
    """Return the frequencies [rad/s] at which a state-space fit is compared with the exact model.

    Within the band of the equations, they are those of the hydrodynamic `data`, others between them
    at most `step` apart at full scale, and clusters at the `natural` frequencies and the data's
    ends.
    """
    low, high = equations.band
    scale = frequency_factor(equations.system.time_scale)
    nodes = data[(data > low) & (data < high)]
    intervals = []
    for start, stop in pairwise([low, *nodes, high]):
        spacing = step * min(scale, 8 * start)  # finer at the lowest frequencies
        intervals.append(np.linspace(start, stop, 1 + int(np.ceil((stop - start) / spacing))))

    around_ends = np.outer(nodes[[0, -1]], _AROUND_ENDS).ravel()
    around_modes = np.outer(natural, _AROUND_RESONANCE).ravel()
    extra = np.concatenate([around_modes, around_ends])
    return np.unique(np.concatenate([*intervals, extra[(extra > low) & (extra < high)]]))


def response_sensitivity(
    equations: LinearEquations,
    omega: np.ndarray,
    wave_loads: np.ndarray,
    data: np.ndarray,
    natural: np.ndarray,
) -> ResponseSensitivity:
    """Return the responses that a radiation fit must reproduce, and their sensitivity to it.

    An error δK (6, 6) of the radiation kernel changes a response by -iω gain δK motion. Here motion
    is the platform motion that goes with the response, and gain is the response per unit force on
    the platform. These two and 1 / response are collected for the channels in waves, the channels
    in wind, and each platform motion under a force in its own direction.

    The `wave_loads` (frequencies, loads) are per metre of amplitude at one heading and at omega.
    `data` and `natural` are the frequencies of the coefficients and of the modes [rad/s].
    """
    platform = unit_platform_forces(equations.dofs)  # (dofs, 6)
    forces = slice(len(equations.dofs))  # among the loads
    at_nodes = np.isin(omega, data)
    # The DOFs and the channels per unit load, (frequencies, dofs or channels, loads)
    motion, gain = equations.responses(omega)
    # A little more damping reveals the resonances that are too sharp to be followed.
    _, damped_gain = equations.responses(omega, _CHANNEL_LOSS)
    damped_motion, _ = equations.responses(omega, _PLATFORM_LOSS)

    # The channels in waves, and under the wind speed, and under any cyclic pitch after the `WINDS`.
    # A response counts only where it is large enough and `smooth`, without a sharp resonance.
    # `used` marks the responses that count anywhere, and `inverse` is 1 / response where they do.
    gains, motions, inverses = [], [], []
    winds = np.moveaxis(equations.wind_loads(omega), -1, 0)[..., None]
    for loads in (wave_loads[..., None], winds[0], *winds[len(WINDS) :]):
        exact = (gain @ loads)[..., 0]
        smooth = _smooth(exact, (damped_gain @ loads)[..., 0])
        used, inverse = _relevant(exact, smooth, equations.outputs.units, at_nodes)
        gains.append(gain[:, used, forces] @ platform)
        platform_motion = (platform.T @ motion @ loads).mT  # the same for all channels
        motions.append(platform_motion.repeat(used.sum(), axis=1))
        inverses.append(inverse)

    # Each platform motion under a force in its own direction, as far as there are data.
    compliance = platform.T @ motion[..., forces] @ platform
    damped_compliance = platform.T @ damped_motion[..., forces] @ platform
    exact, damped = np.einsum("knii->kni", [compliance, damped_compliance])  # their diagonals
    smooth = _smooth(exact, damped) & (omega <= omega[at_nodes][-1])[:, None]
    used, inverse = _relevant(exact, smooth, _PLATFORM_UNITS, at_nodes)
    gains.append(compliance[:, used])
    motions.append(compliance.mT[:, used])
    inverses.append(inverse)

    return ResponseSensitivity(
        omega=omega,
        gain=np.concatenate(gains, axis=1),
        motion=np.concatenate(motions, axis=1),
        inverse_size=np.concatenate(inverses, axis=1),
        compliance=compliance,
        radiation=equations.radiation(omega),
        data=at_nodes,
        natural=natural,
    )


def force_targets(
    exact: LinearEquations,
    fitted: LinearEquations,
    omega: np.ndarray,
    force: np.ndarray,
    corrected: np.ndarray,
    names: tuple[str, ...],
    data: np.ndarray,
) -> ForceTargets:
    """Return the exact responses to a wave force, which the fitted equations are to reproduce.

    The `force` (frequencies, loads) at omega [rad/s] consists of the loads with these `names`.
    `corrected` is the same with the loads that make up for errors of the fitted remainder and
    rotor. `data` are the frequencies of the hydrodynamic coefficients.
    """

    def gain_of(equations: LinearEquations, loss_factor: float = 0.0) -> np.ndarray:
        """Return the channels per unit of the named loads, (frequencies, channels, loads)."""
        _, channels = equations.responses(omega, loss_factor)
        return reindex(channels, tuple(exact.loads), names)

    gain = gain_of(exact)
    response = np.einsum("ncl,nl->nc", gain, force)
    damped = np.einsum("ncl,nl->nc", gain_of(exact, _CHANNEL_LOSS), force)

    # A response counts neither where the radiation fit is poor, nor in a sharp resonance.
    gain_error = gain_of(replace(exact, radiation=fitted.radiation)) - gain
    full_scale_omega = omega / frequency_factor(exact.system.time_scale)
    tolerance = _radiation_tolerance(full_scale_omega, response, damped)
    unaffected = np.linalg.norm(gain_error, axis=2) < tolerance * np.linalg.norm(gain, axis=2)
    valid = unaffected & _smooth(response, damped)

    # Keep the channels that are valid and large enough at some frequency. `reciprocal_response` is
    # zero at the frequencies where they are not.
    at_nodes = np.isin(omega, data)
    used, reciprocal_response = _relevant(response, valid, exact.outputs.units, at_nodes)
    response = response[:, used]
    valid = valid[:, used]
    inverse_size = valid / np.where(valid, response, 1.0)  # 1 / response, or 0 if not valid

    # Where a response is too small to be relevant, it keeps a weight in proportion to its size.
    relevant = reciprocal_response != 0
    size = np.abs(response)
    by_size = np.minimum(size / (SMALL * size[at_nodes].max(axis=0)), 1.0)
    weight = np.maximum(by_size, relevant)
    phase_weight = np.maximum(by_size, PHASE_WEIGHT * relevant)

    # The fits of remainder and rotor leave these relative errors, even with a perfect wave filter.
    other_fits = gain_of(replace(fitted, radiation=exact.radiation))[:, used]
    difference = np.einsum("ncl,nl->nc", other_fits, corrected) - response
    factor = _attainable(weight, np.abs(difference * inverse_size), size * valid)
    return ForceTargets(
        omega=omega,
        gain=gain_of(fitted)[:, used],
        inverse_size=inverse_size,
        data=at_nodes,
        weight=factor * weight,
        phase_weight=factor * phase_weight,
    )


def _attainable(weight: np.ndarray, inherited: np.ndarray, size: np.ndarray) -> np.ndarray:
    """Return factors up to 1 on the weights of responses, with which a wave filter can meet them.

    All arrays are (frequencies, channels). The other fits refer their errors to `SMALL` times the
    peak of a response, so they can leave a large relative error, `inherited`, where its `size` is
    far below that. No wave force removes this error, and Lawson's reweighting would give up all
    other frequencies for it. The weight therefore falls until the weighted error is `_INHERITED`,
    but never below the weight that the other fits and the check of a state space use.
    """
    wanted = _INHERITED / np.maximum(weight * inherited, _INHERITED)
    least_weight = np.minimum(size / (SMALL * size.max(axis=0)), weight)
    return np.maximum(wanted, least_weight / np.where(weight > 0, weight, 1.0))


def _radiation_tolerance(omega: np.ndarray, response: np.ndarray, damped: np.ndarray) -> np.ndarray:
    """Return the relative error due to the radiation fit that a fitted wave force may make up for.

    It is lower in a narrow peak, where a little added damping (`damped`) changes the `response`
    (frequencies, channels) at omega [rad/s].
    """
    # A loss factor η moves a pole by η ω / 2. At a distance d, the response changes by η ω / (2 d).
    distance = np.maximum(_NARROW * omega, _NARROW_AT_LEAST)
    change = _CHANNEL_LOSS * omega / (2 * distance)
    in_narrow_peak = np.abs(damped - response) > change[:, None] * np.abs(response)
    return np.where(in_narrow_peak, _FOLLOWED_IN_PEAK, _FOLLOWED)


def _smooth(exact: np.ndarray, damped: np.ndarray) -> np.ndarray:
    """Return where added damping changes a response little, so that it is no sharp resonance."""
    return np.abs(damped - exact) < _SHARP * np.abs(exact)


def _relevant(
    response: np.ndarray, smooth: np.ndarray, units: Sequence[str], at_nodes: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Select the responses (frequencies, channels) whose relative errors count in a fit.

    A response counts where it is not negligible beside its channel's peak (see `excited`), and
    where the mask `smooth` shows no sharp resonance. The peaks are taken at the frequencies of the
    data, `at_nodes`, since the peak of an undamped resonance depends on the frequency step.

    Returns a mask of the channels that count anywhere, and 1 / response (frequencies, those
    channels), which is zero where a response does not count.
    """
    size = np.abs(response)
    # The margin is for comparisons at other frequencies, where the peaks may be lower.
    counts = excited(_MARGIN * size, units, size[at_nodes].max(axis=0)) & smooth
    used = counts.any(axis=0)
    return used, np.where(counts, 1 / np.where(counts, response, 1.0), 0.0)[:, used]
