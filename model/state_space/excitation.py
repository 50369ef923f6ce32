"""Wave excitation as a causal state space driven by the wave elevation, delayed by a time shift.

The force of a wave begins before its crest arrives, so F = X eta is not causal. F(t - shift) nearly
is, and is fitted by a stable rational function with poles that all six forces share, as in
HydroDyn's state-space excitation (ExctnMod 2).

References
----------
J. Falnes, On non-causal impulse response functions related to propagating water waves, Applied
Ocean Research 17 (1995).
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import compress

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.interpolate import CubicSpline
from scipy.linalg import cho_factor, cho_solve

from model.conventions import PLATFORM_DOFS, freeze
from model.dynamics.dofs import reindex
from model.dynamics.excitation import calm
from model.hydro.coefficients import HydroCoefficients, excitation_at
from model.interpolation import interpolate
from model.loads.channels import LinearOutputs, channel_elevation
from model.state_space.equations import (
    LinearEquations,
    channel_signals,
    force_signals,
    froude_factor,
)
from model.state_space.rational import (
    frequency_response,
    lawson_factor,
    normal_equations,
    orthogonal,
    partial_fractions,
    parts,
    pole_at,
    real_matrix,
    realisation,
    side_by_side,
    stalled,
)
from model.state_space.sensitivity import ForceTargets
from model.system.response import Response

# Times, frequencies and lengths are those at full scale; see `froude_factor`.
_TARGET = 0.0135  # largest relative error of magnitude and phase; together they stay below 2 %
_SHIFTS = ((20.0, 48), (40.0, 72), (60.0, 108))  # s, and orders of the memory, tried in turn
LONG_SHIFT = 90.0  # s, used only on request
_LONG_ORDER = 144  # continues `_SHIFTS`, with 1.2 further states per second of the shift
_MEMORY = 140.0  # s that the memory lasts beyond the shift
_SAMPLE = 0.9  # s between samples of the memory, for frequencies up to 3.5 rad/s
# Decays [rad/s] for what the memory does not resolve, below the lowest frequency of the data
_SLOW_DECAYS = np.array([0.003, 0.01, 0.03, 0.1])
_MIN_DECAY = 2e-3  # rad/s, of any other pole
# Poles about the first and the last frequency of the data, relative to it, where the force has
# kinks
_FIRST_KINK = np.array([-0.06 + 1j, -0.2 + 1j])
_LAST_KINK = np.array([-0.005 + 1j, -0.015 + 1j, -0.04 + 1j])
_ABOVE = -0.03 + 1j * np.array([1.01, 1.04, 1.07, 1.1])  # the same where the force fades
_BEYOND = np.array([-0.1 + 1.2j, -0.25 + 1.4j, -0.6 + 1.7j])  # wide ones that cancel it beyond
_MAX_ADDED_POLES = 24  # bounds the effort where no order meets the target
_PATIENCE = 6  # poles added without a tenth of improvement before a shift is given up
# A shift is also given up when the error is this many times the target after so many poles.
_HOPELESS_POLES, _HOPELESS = 1, 2.2
# Decays [rad/s] of added poles up to 2 rad/s, above in proportion to the frequency
_DECAYS = 0.015 * np.array([1.0, 2.0, 0.7])
_ROUNDS_ADDED, _ROUNDS = 2, 8  # of reweighting, while poles are added and at the end
# Weight of an error of a force relative to its own peak beside one of a response
_FORCE_WEIGHT = 0.3
# The same beside the band, where waves would move a moored platform far or excite the tower
_OUTSIDE_WEIGHT = 3.0
_ABOVE_WEIGHT = 30.0  # the same where the force has faded: an error there excites elastic modes
_HIGHEST = 1.8  # times the end of the band, up to which the force is held at zero
_FADE = 0.12  # relative width of the range above the band in which the force fades to zero
_LEVER = 30.0  # m, to compare forces with moments
_ROUNDING = 1e-4  # of the largest term of an equation, some of which are in single precision


@dataclass(frozen=True, eq=False, kw_only=True)
class ExcitationFit:
    """Wave force f = C z with z' = A z + b eta, late by a time shift.

    Attributes
    ----------
    a, b, c : (r, r), (r,), (6 + e, r) array
    others : (e,) tuple of str
        As in `WaveForce`.
    shift : float
        [s]
    error : (6 + e,) array
        Largest error over the frequencies of the data relative to the largest value of each force,
        zero where there is no force.
    worst : float or None
        Largest error of any response in the band: 0.02 stands for 2 % or 2 degrees.
        None for a fit that minimises the mean error.
    """

    a: NDArray
    b: NDArray
    c: NDArray
    shift: float
    error: NDArray
    worst: float | None = None
    others: tuple[str, ...] = ()

    def __post_init__(self) -> None:
        freeze(self, a=("r", "r"), b=("r",), c=("l", "r"), error=("l",))


NO_FORCE = ExcitationFit(
    a=np.zeros((0, 0)), b=np.zeros(0), c=np.zeros((6, 0)), shift=0.0, error=np.zeros(6), worst=0.0
)


@dataclass(frozen=True, eq=False, kw_only=True)
class WaveForce:
    """Wave force per metre of amplitude: that of the data, and the drag as it was linearised.

    Attributes
    ----------
    low_frequency : str
        As in `excitation_at`.
    omega : (n,) array
        [rad/s]
    heading : (m,) array
        [rad]
    drag : (m, n, 6 + e) array
        Complex loads other than those of potential flow and of the elevation in the channels.
    free : (6,) array
        1 where the platform is free to move.
    others : (e,) tuple of str
        Loads that follow those on the platform: on other bodies, and direct terms of channels.
    outputs : LinearOutputs or None
        Channels, some of which may contain the wave elevation at a point.
    """

    hydro: HydroCoefficients
    low_frequency: str
    omega: NDArray
    heading: NDArray
    drag: NDArray
    free: NDArray
    others: tuple[str, ...] = ()
    outputs: LinearOutputs | None = None

    def __post_init__(self) -> None:
        freeze(self, omega=("n",), heading=("m",), drag=("m", "n", "l"), free=(6,))

    @property
    def names(self) -> tuple[str, ...]:
        """Names of the 6 + e loads."""
        return (*force_signals(PLATFORM_DOFS), *self.others)

    def loads(self, equations: LinearEquations, omega: NDArray, columns: Sequence[int]) -> NDArray:
        """Return the loads (k, q + c, m) of some headings in the order of the equations."""
        forces = np.stack([self.at(omega, column) for column in columns], axis=2)
        return reindex(forces, self.names, tuple(equations.loads), 1)

    def plus(self, column: int, names: tuple[str, ...], loads: NDArray) -> WaveForce:
        """Return a copy with further named loads (n, l) at one heading."""
        every = tuple(dict.fromkeys((*self.names, *names)))
        drag = np.array(reindex(self.drag, self.names, every))
        drag[column][:, [every.index(name) for name in names]] += loads
        return replace(self, drag=drag, others=every[6:])

    def on_platform(self) -> WaveForce:
        """Return the six loads on the platform alone."""
        return replace(self, drag=self.drag[..., :6], others=(), outputs=None)

    def joined(self, other: WaveForce, columns: Sequence[int]) -> WaveForce:
        """Return these headings, followed by some of another force on the same frequencies."""
        every = tuple(dict.fromkeys((*self.names, *other.names)))
        drag = reindex(self.drag, self.names, every), reindex(other.drag, other.names, every)
        return replace(
            self,
            heading=np.append(self.heading, other.heading[list(columns)]),
            drag=np.concatenate([drag[0], drag[1][list(columns)]]),
            others=every[6:],
        )

    def at(self, omega: ArrayLike, column: int) -> NDArray:
        """Return the loads (k, 6 + e) at frequencies omega (k) [rad/s] from one of the headings."""
        omega = np.asarray(omega, dtype=float)
        potential = excitation_at(
            self.hydro, omega, self.heading[column], low_frequency=self.low_frequency
        )
        loads = interpolate(omega, self.omega, self.drag[column])
        loads[:, :6] = (loads[:, :6] + potential) * self.free
        if self.outputs is not None:
            elevation = channel_elevation(self.outputs, calm(omega, [self.heading[column]]))
            loads += reindex(elevation[:, 0].T, tuple(channel_signals(self.outputs)), self.names)
        return loads


def wave_loads(equations: LinearEquations, response: Response, raos: NDArray) -> WaveForce:
    """Return all wave loads of solved equations, given the RAOs (m, n, c) of their channels."""
    system, outputs, q = equations.system, equations.outputs, len(equations.dofs)
    omega, heading = response.excitation.omega, response.excitation.heading
    per_motion, motion = equations.motion_loads(omega), response.to_wave[..., None]
    loads = np.pad(raos, ((0, 0), (0, 0), (q, 0))) - (per_motion @ motion)[..., 0]
    terms = np.abs(per_motion) * np.abs(motion).max(axis=0).swapaxes(1, 2)
    acts = np.abs(loads).max(axis=(0, 1)) > _ROUNDING * terms.max(axis=(0, 2))
    every, platform = tuple(equations.loads), tuple(force_signals(PLATFORM_DOFS))
    others = tuple(compress(every, acts & np.isin(every, platform, invert=True)))
    loads[..., q:] -= np.moveaxis(channel_elevation(outputs, response.excitation), 0, -1)
    drag, free = reindex(loads, every, platform + others), np.isin(platform, every).astype(float)
    drag = np.array(drag)
    drag[..., :6] -= free * excitation_at(
        system.hydro, omega, heading, low_frequency=system.low_frequency
    )
    return WaveForce(
        hydro=system.hydro,
        low_frequency=system.low_frequency,
        omega=omega,
        heading=heading,
        drag=drag,
        free=free,
        others=others,
        outputs=outputs,
    )


def fit_wave_force(
    waves: WaveForce,
    column: int,
    targets: ForceTargets,
    *,
    min_shift: float = 0.0,
    robust: bool = False,
) -> ExcitationFit:
    """Return the causal state space of the wave force from one heading.

    Parameters
    ----------
    min_shift : float
        Shortest time shift [s], at most `LONG_SHIFT` at full scale.
    robust : bool
        See `fit_excitation`.
    """
    low, high = targets.omega[[0, -1]]
    # Outside the band, the force is fitted at enough frequencies to resolve its fading.
    above = high * np.append(np.linspace(1.0, 1.2, 61)[1:], np.linspace(1.22, _HIGHEST, 30))
    below = low * np.array([0.01, 0.03, 0.1, 0.2, 0.4, 0.7])
    omega = np.concatenate([below, targets.omega, above])
    inside = (omega >= low) & (omega <= high)
    force = waves.at(omega, column) * fading(omega, high)[:, None]
    peak = np.abs(force[inside]).max(axis=0)
    scale = froude_factor(waves.hydro)
    effect = np.abs(
        (targets.weight * targets.inverse_size)[..., None] * targets.gain * force[inside, None]
    )
    effect = effect.max(axis=(0, 1), initial=0.0)
    # A load with little effect on the responses needs little relative accuracy.
    importance = np.minimum(effect, 1.0) * (effect > _TARGET / 5)
    importance[:6][acting_forces(force[inside, :6], scale)] = 1.0
    live = np.flatnonzero(importance)
    if not len(live):
        return NO_FORCE
    faded = omega > (1 + _FADE) * high
    by_frequency = np.select([inside, faded], [_FORCE_WEIGHT, _ABOVE_WEIGHT], _OUTSIDE_WEIGHT)
    force_weight = by_frequency[:, None] * importance[live] / peak[live]
    poles, coefficients, shift, worst = fit_excitation(
        omega / scale,
        force[:, live],
        inside,
        replace(targets, omega=targets.omega / scale),
        force_weight,
        live,
        shifts=[s for s in _SHIFTS if s[0] >= min_shift * scale] or [(LONG_SHIFT, _LONG_ORDER)],
        robust=robust,
    )
    a, b = realisation(poles * scale)
    c, shift = np.zeros((len(peak), len(a))), shift / scale
    c[live] = coefficients.T * scale
    data = omega[inside][targets.data]
    late = frequency_response(a, b[:, None], c, data)[..., 0]
    known, fitted = waves.at(data, column), late * np.exp(1j * data * shift)[:, None]
    error = np.zeros(len(peak))
    error[live] = np.abs(fitted - known)[:, live].max(axis=0) / np.abs(known).max(axis=0)[live]
    return ExcitationFit(a=a, b=b, c=c, shift=shift, error=error, worst=worst, others=waves.others)


def fading(omega: NDArray, high: float) -> NDArray:
    """Return factors (n,) that fall from 1 to 0 above a frequency."""
    return np.cos(np.pi / 2 * np.clip((omega / high - 1) / _FADE, 0, 1)) ** 2


def acting_forces(force: NDArray, scale: float) -> NDArray:
    """Return which forces and moments of (n, 6) are not rounding, at a `froude_factor`."""
    peak = np.abs(force).max(axis=0) / np.repeat([1.0, _LEVER / scale**2], 3)
    return peak > _ROUNDING * peak.max()


def fit_excitation(
    omega: NDArray,
    force: NDArray,
    inside: NDArray,
    targets: ForceTargets,
    force_weight: NDArray,
    live: NDArray,
    *,
    shifts: Sequence[tuple[float, int]] = _SHIFTS,
    robust: bool = False,
) -> tuple[NDArray, NDArray, float, float]:
    """Return a causal fit of a force that is late by a time shift.

    The poles are those of the impulse response of the late force, and narrow ones where the error
    is largest: at the ends of the data and at their kinks. The coefficients follow from the
    responses, with weights that grow where the error is large, so that the largest error decreases.

    Parameters
    ----------
    omega : (n,) array
        Angular frequency [rad/s].
    force : (n, l) array
        Complex.
    inside : (n,) array of bool
        True at the frequencies of the targets.
    force_weight : (n, l) array
        Weight of errors of the force itself.
    live : (l,) array of int
        Platform motions on which the forces act.
    shifts : sequence of (float, int)
        Time shifts [s] and orders, tried in turn. The first that reaches the target is taken, else
        the best.
    robust : bool
        If no fit comes near the target, take the longest shift and give up the frequencies at which
        the data are not causal. Otherwise the error is spread evenly over all frequencies.

    Returns
    -------
    poles : (k,) array
        [rad/s]
    coefficients : (b, l) array
        Of the basis of `partial_fractions`.
    shift : float
        [s]
    worst : float
        Largest error of any response.
    """
    first, last = targets.omega[targets.data][[0, -1]]
    kinks = np.concatenate(
        [first * _FIRST_KINK, last * _LAST_KINK, targets.omega[-1] * np.r_[_ABOVE, _BEYOND]]
    )
    fits: list[tuple[float, _ForceFit]] = []
    weighted = force * (force_weight.max(axis=0) if force_weight.any() else 1.0)
    for shift, order in shifts:
        poles = np.concatenate([_impulse_poles(omega, weighted, shift, order), kinks])
        fit = _ForceFit(omega, force, inside, targets, force_weight, live, poles, shift)
        fits.append(
            _with_more_poles(fit, np.inf if shift == shifts[-1][0] else _HOPELESS * _TARGET)
        )
        if fits[-1][0] <= _TARGET:
            break
    error, best = min(fits, key=lambda f: f[0])
    if robust and error > _HOPELESS * _TARGET:
        best = fits[-1][1]
        coefficients, worst = best.solve_robustly(_ROUNDS)
    else:
        coefficients, worst, _ = best.solve(_ROUNDS)
    return best.poles, coefficients, best.shift, worst


def _with_more_poles(fit: _ForceFit, hopeless: float) -> tuple[float, _ForceFit]:
    """Return the smallest error and its fit after poles are added where the error is largest.

    It ends early where the error stays above `hopeless`.
    """
    fits = []
    for _ in range(_MAX_ADDED_POLES + 1):
        _, error, where = fit.solve(_ROUNDS_ADDED)
        fits.append((error, fit))
        errors = [e for e, _ in fits]
        stuck = stalled(errors, _PATIENCE)
        if error <= _TARGET or stuck or (len(fits) > _HOPELESS_POLES and min(errors) > hopeless):
            break
        fit = fit.with_pole(pole_at(where, max(1.0, where / 2) * _DECAYS, fit.poles))
    return min(fits, key=lambda f: f[0])


def _impulse_poles(omega: NDArray, force: NDArray, shift: float, order: int) -> NDArray:
    """Return poles [rad/s], one of each pair, of a state space for a force (n, l) that is late.

    The impulse response is sampled, without what would come before zero, and realised by the
    singular values of its Hankel matrix (eigensystem realisation: J.-N. Juang and R. S. Pappa, J.
    Guidance 8 (1985)).
    """
    top, half = omega[-1] / _HIGHEST, np.pi / _SAMPLE
    w = np.linspace(0.0, half, 4096)
    values = CubicSpline(omega, force / np.abs(force).max())(np.clip(w, omega[0], omega[-1]))
    below = w < omega[0]
    values.imag[below] *= (w[below] / omega[0])[:, None]
    values *= np.cos(np.clip((w - top) / (half - top), 0, 1) * np.pi / 2)[:, None] ** 2 * w[1]
    count, width = int((_MEMORY + shift) / _SAMPLE), force.shape[1]
    late = np.exp(1j * np.outer(np.arange(count) * _SAMPLE - shift, w)) @ values
    memory = np.concatenate([late.real, np.zeros((count, width))])
    hankel = memory[np.add.outer(np.arange(count), np.arange(count))]  # (i, j, l): h[i + j]
    hankel = np.moveaxis(hankel, 2, 1).reshape(count * width, count)
    u, size, _ = np.linalg.svd(hankel, full_matrices=False)
    order = min(order, int(np.sum(size > 1e-6 * size[0])))
    observed = u[:, :order] * np.sqrt(size[:order])
    step = np.linalg.lstsq(observed[:-width], observed[width:], rcond=None)[0]
    discrete = np.linalg.eigvals(step).astype(complex)
    real = np.abs(discrete.imag) <= 1e-9
    # negative real values alternate from sample to sample and have no continuous pole
    kept = np.where(real, discrete.real > 1e-6, discrete.imag > 0)
    poles = np.log(discrete[kept]) / _SAMPLE
    frequency = np.where(np.abs(poles.imag) <= 1e-9, 0.0, poles.imag)
    poles = np.minimum(poles.real, -_MIN_DECAY) + 1j * frequency
    return np.concatenate([-_SLOW_DECAYS + 0j, poles])


class _ForceFit:
    """Least-squares fit of a force with given poles and time shift, linear in the coefficients."""

    def __init__(
        self,
        omega: NDArray,
        force: NDArray,
        inside: NDArray,
        targets: ForceTargets,
        force_weight: NDArray,
        live: NDArray,
        poles: NDArray,
        shift: float,
    ) -> None:
        self.given = omega, force, inside, targets, force_weight, live
        self.omega, self.inside = targets.omega, np.flatnonzero(inside)
        self.poles, self.shift, self.weight = poles, shift, np.ones(len(self.omega))
        self.basis, self.back = orthogonal(partial_fractions(1j * omega, poles))
        self.parts = parts(self.basis, axis=1)
        turn = targets.inverse_size[..., None] * np.exp(1j * targets.omega * shift)[:, None, None]
        counts = targets.inverse_size != 0
        weight = np.hstack([counts * targets.weight, counts * targets.phase_weight])
        self.rows = weight[..., None] * real_matrix(turn * targets.gain[..., live])
        self.level = weight * np.hstack([counts, 0 * counts])
        self.late = side_by_side(force * np.exp(-1j * omega * shift)[:, None])
        self.force_weight = np.concatenate([force_weight, force_weight], axis=1)

    def with_pole(self, pole: complex) -> _ForceFit:
        """Return the fit with one pair of poles more."""
        fit = _ForceFit(*self.given, np.append(self.poles, pole), self.shift)
        fit.weight = np.sqrt(self.weight)  # retains half of the reweighting
        return fit

    def solve(self, rounds: int) -> tuple[NDArray, float, float]:
        """Return the best coefficients (b, l) of some rounds of reweighting.

        The largest error of a response and its frequency [rad/s] follow.
        """
        weight, solutions = self.weight, []
        for _ in range(rounds):
            x = self._least_squares(weight)
            error = self._errors(x)
            solutions.append((float(error.max()), x, float(self.omega[error.argmax()])))
            weight = weight * lawson_factor(error, error.max())
            weight /= weight.mean()
        self.weight = weight
        worst, x, where = min(solutions, key=lambda s: s[0])
        return self.back @ x.reshape(-1, self.back.shape[1]).T, worst, where

    def solve_robustly(self, rounds: int) -> tuple[NDArray, float]:
        """Return coefficients (b, l) by regression with Cauchy's weights, and the worst error."""
        error = np.zeros(len(self.omega))
        for _ in range(rounds):
            x = self._least_squares(1 / np.hypot(1, error / (_HOPELESS * _TARGET)))
            error = self._errors(x)
        return self.back @ x.reshape(-1, self.back.shape[1]).T, float(error.max())

    def _least_squares(self, weight) -> NDArray:
        normal, right = self._normal_equations(weight)
        size = np.sqrt(np.maximum(np.diag(normal), 1e-300))
        normal = normal / np.outer(size, size) + 1e-13 * np.eye(len(size))
        return cho_solve(cho_factor(normal), right / size) / size

    def _errors(self, x) -> NDArray:
        """Return the largest error of the responses at each frequency (n)."""
        force = self.basis[self.inside] @ x.reshape(-1, self.back.shape[1]).T
        return np.abs(np.einsum("nij,nj->ni", self.rows, side_by_side(force)) - self.level).max(
            axis=1
        )

    def _normal_equations(self, weight) -> tuple[NDArray, NDArray]:
        """Return matrix (l f, l f) and right side (l f) of the normal equations.

        They are summed over the frequencies from the weights of the real and imaginary parts.
        """
        count = self.force_weight.shape[1]
        square = np.zeros((len(self.basis), count, count))
        target = self.force_weight**2 * self.late
        rows = self.rows * weight[:, None, None]
        square[self.inside] = rows.mT @ rows
        target[self.inside] += np.einsum("nij,ni->nj", rows, self.level * weight[:, None])
        square[:, range(count), range(count)] += self.force_weight**2
        return normal_equations([self.parts] * (count // 2), square, target)
