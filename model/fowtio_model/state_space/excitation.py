"""Wave excitation as a causal state space driven by the wave elevation, delayed by a time shift.

The force of a wave begins before its crest arrives, so F = X eta is not causal. F(t - shift) nearly
is, and is fitted by a stable rational function with poles that all six forces share, as in
HydroDyn's state-space excitation (ExctnMod 2).

The poles are identified from the Hankel matrix of the impulse response, and lightly damped ones are
added where the error is largest. The coefficients minimise the largest error of the responses. If
that error stays large, the data are not causal at some frequencies, which a robust regression then
discards.

Source: Falnes (1995).

Theory: docs/theory/methods.md#wave-excitation
"""

from __future__ import annotations

from collections.abc import Sequence
from copy import copy
from dataclasses import dataclass, replace
from itertools import compress

import numpy as np
import scipy
from numpy.typing import ArrayLike
from scipy.linalg import cho_factor, cho_solve

from fowtio_model.conventions import PLATFORM_DOFS, freeze
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.excitation import calm
from fowtio_model.froude import frequency_factor
from fowtio_model.hydro.coefficients import HydroCoefficients, excitation_at
from fowtio_model.interpolation import interpolate
from fowtio_model.loads.channels import LinearOutputs, channel_elevation
from fowtio_model.state_space.equations import LinearEquations, channel_signals, force_signals
from fowtio_model.state_space.rational import (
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
from fowtio_model.state_space.sensitivity import ForceTargets
from fowtio_model.system.response import Response

# Times, frequencies and lengths are those at full scale; see `frequency_factor`.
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
_HOPELESS = 2.2  # times the target; such an error shows that the delayed force is not causal
# A shift also yields to a longer one if its error exceeds these multiples of the target after so
# many added poles. The first poles remove most of the error that poles can remove.
_OUT_OF_REACH = {1: _HOPELESS, 2: 1.7, 3: 1.4}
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
    """Wave force f = C z with z' = A z + b eta, delayed by a time shift.

    Attributes
    ----------
    a, b, c : (states, states), (states,), (loads, states) array
    extra_load_names : tuple of str
        Names of the loads that follow the six on the platform.
    shift : float
        Delay of the force [s].
    error : (loads,) array
        Largest error over the frequencies of the data relative to the largest value of each force,
        zero where there is no force.
    worst : float or None
        Largest error of any response in the band: 0.02 stands for 2 % or 2 degrees.
        None for a fit that minimises the mean error.
    """

    a: np.ndarray
    b: np.ndarray
    c: np.ndarray
    shift: float
    error: np.ndarray
    worst: float | None = None
    extra_load_names: tuple[str, ...] = ()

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
    omega : (frequencies,) array
        Frequencies of `drag` [rad/s].
    heading : (headings,) array
        Directions of the waves [rad].
    drag : (headings, frequencies, loads) array
        Complex loads other than those of potential flow and of the elevation in the channels.
    free : (6,) array
        1 where the platform is free to move.
    extra_load_names : tuple of str
        Loads that follow those on the platform: on other bodies, and direct terms of channels.
    outputs : LinearOutputs or None
        Channels, some of which may contain the wave elevation at a point.
    """

    hydro: HydroCoefficients
    time_scale: float  # see `System`
    low_frequency: str
    omega: np.ndarray
    heading: np.ndarray
    drag: np.ndarray
    free: np.ndarray
    extra_load_names: tuple[str, ...] = ()
    outputs: LinearOutputs | None = None

    def __post_init__(self) -> None:
        freeze(self, omega=("n",), heading=("m",), drag=("m", "n", "l"), free=(6,))

    @property
    def names(self) -> tuple[str, ...]:
        """Names of the six loads on the platform, and of the others."""
        return (*force_signals(PLATFORM_DOFS), *self.extra_load_names)

    def loads(
        self, equations: LinearEquations, omega: np.ndarray, columns: Sequence[int]
    ) -> np.ndarray:
        """Return the loads (frequencies, loads, columns) in the order of the equations."""
        forces = np.stack([self.at(omega, column) for column in columns], axis=2)
        return reindex(forces, self.names, tuple(equations.loads), 1)

    def plus(self, column: int, names: tuple[str, ...], loads: np.ndarray) -> WaveForce:
        """Return a copy with further named loads (frequencies, loads) at one heading."""
        all_names = tuple(dict.fromkeys((*self.names, *names)))
        drag = np.array(reindex(self.drag, self.names, all_names))
        drag[column][:, [all_names.index(name) for name in names]] += loads
        return replace(self, drag=drag, extra_load_names=all_names[6:])

    def on_platform(self) -> WaveForce:
        """Return the six loads on the platform alone."""
        return replace(self, drag=self.drag[..., :6], extra_load_names=(), outputs=None)

    def joined(self, other: WaveForce, columns: Sequence[int]) -> WaveForce:
        """Append the headings `columns` of another wave force that has the same frequencies."""
        all_names = tuple(dict.fromkeys((*self.names, *other.names)))
        drag = reindex(self.drag, self.names, all_names)
        other_drag = reindex(other.drag, other.names, all_names)
        return replace(
            self,
            heading=np.append(self.heading, other.heading[list(columns)]),
            drag=np.concatenate([drag, other_drag[list(columns)]]),
            extra_load_names=all_names[6:],  # they follow the six platform loads
        )

    def at(self, omega: ArrayLike, column: int) -> np.ndarray:
        """Return the complex loads (frequencies, loads) per metre of wave amplitude.

        `omega` is in rad/s, and `column` is the index of the wave heading. The six platform loads
        come first: potential flow plus linearised drag, and zero in the locked motions.
        """
        omega = np.asarray(omega, dtype=float)
        potential = excitation_at(
            self.hydro, omega, self.heading[column], low_frequency=self.low_frequency
        )
        loads = interpolate(omega, self.omega, self.drag[column])
        loads[:, :6] = (loads[:, :6] + potential) * self.free
        if self.outputs is not None:  # some channels contain the wave elevation itself
            elevation = channel_elevation(self.outputs, calm(omega, [self.heading[column]]))
            loads += reindex(elevation[:, 0].T, tuple(channel_signals(self.outputs)), self.names)
        return loads


def wave_loads(equations: LinearEquations, response: Response, raos: np.ndarray) -> WaveForce:
    """Recover the wave loads of a load case, including its linearised drag, from its solution.

    The total loads are known: the forces sum to zero, and the channels equal the `raos` (headings,
    frequencies, channels). The wave loads are these totals less the loads due to the motion.
    """
    system = equations.system
    outputs = equations.outputs
    omega = response.excitation.omega
    heading = response.excitation.heading
    dofs = len(equations.dofs)

    # A vector of loads has the force on each DOF, followed by the value of each output channel.
    per_motion = equations.motion_loads(omega)
    motion = response.to_wave[..., None]
    totals = np.pad(raos, ((0, 0), (0, 0), (dofs, 0)))  # zero forces, then the channels
    loads = totals - (per_motion @ motion)[..., 0]

    # Beside the platform forces, keep the loads that exceed the rounding error of this difference.
    significant = np.abs(loads).max(axis=(0, 1)) > _rounding_error(per_motion, response.to_wave)
    names = tuple(equations.loads)
    platform = tuple(force_signals(PLATFORM_DOFS))
    others = tuple(compress(names, significant & np.isin(names, platform, invert=True)))

    # `WaveForce` evaluates the wave elevation in the channels and the potential-flow force itself,
    # so both are subtracted. It tabulates all that remains under the name `drag`.
    loads[..., dofs:] -= np.moveaxis(channel_elevation(outputs, response.excitation), 0, -1)
    free = equations.platform_moves.astype(float)  # 0 for the locked motions
    drag = np.array(reindex(loads, names, platform + others))
    drag[..., :6] -= free * excitation_at(
        system.hydro, omega, heading, low_frequency=system.low_frequency
    )
    return WaveForce(
        hydro=system.hydro,
        time_scale=system.time_scale,
        low_frequency=system.low_frequency,
        omega=omega,
        heading=heading,
        drag=drag,
        free=free,
        extra_load_names=others,
        outputs=outputs,
    )


def _rounding_error(per_motion: np.ndarray, motion: np.ndarray) -> np.ndarray:
    """Return the rounding error (loads,) of the loads due to a motion, from their largest term.

    The loads are sums over the DOFs of `per_motion` (frequencies, loads, dofs) times the `motion`
    (headings, frequencies, dofs).
    """
    largest_motion = np.abs(motion).max(axis=0)
    terms = np.abs(per_motion) * largest_motion[:, None, :]
    return _ROUNDING * terms.max(axis=(0, 2))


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
    waves : WaveForce
        The loads to be fitted.
    column : int
        Index of the heading.
    targets : ForceTargets
        The responses by which the fit is judged.
    min_shift : float
        Shortest time shift [s], at most `LONG_SHIFT` at full scale.
    robust : bool
        Whether to give up frequencies at which the data are not causal; see `fit_excitation`.
    """
    low, high = targets.omega[[0, -1]]
    omega = _extended_grid(targets.omega)
    in_band = (omega >= low) & (omega <= high)
    force = waves.at(omega, column) * fading(omega, high)[:, None]
    peak = np.abs(force[in_band]).max(axis=0)
    scale = frequency_factor(waves.time_scale)

    # Only loads with an effect are fitted. An error counts relative to the peak of its load, with a
    # weight that differs in the band, beside it, and where the force has faded.
    importance = _load_weights(force[in_band], targets, scale)
    acting = np.flatnonzero(importance)
    if not len(acting):
        return NO_FORCE
    faded = omega > (1 + _FADE) * high
    by_frequency = np.select([in_band, faded], [_FORCE_WEIGHT, _ABOVE_WEIGHT], _OUTSIDE_WEIGHT)
    force_weight = by_frequency[:, None] * importance[acting] / peak[acting]

    # The constants of the fit hold at full scale, so the frequencies are scaled there and back.
    long_enough = [(delay, order) for delay, order in _SHIFTS if delay >= min_shift * scale]
    shifts = long_enough if long_enough else [(LONG_SHIFT, _LONG_ORDER)]
    poles, coefficients, full_scale_shift, worst_error = fit_excitation(
        omega / scale,
        force[:, acting],
        in_band,
        replace(targets, omega=targets.omega / scale),
        force_weight,
        acting,
        shifts=shifts,
        robust=robust,
    )
    a, b = realisation(poles * scale)
    c = np.zeros((len(peak), len(a)))
    c[acting] = coefficients.T * scale
    shift = full_scale_shift / scale

    # The reported error is that at the frequencies of the data, with the delay removed.
    data_omega = omega[in_band][targets.data]
    exact = waves.at(data_omega, column)
    delayed = frequency_response(a, b[:, None], c, data_omega)[..., 0]
    difference = delayed * np.exp(1j * data_omega * shift)[:, None] - exact
    error = np.zeros(len(peak))
    error[acting] = np.abs(difference).max(axis=0)[acting] / np.abs(exact).max(axis=0)[acting]
    return ExcitationFit(
        a=a,
        b=b,
        c=c,
        shift=shift,
        error=error,
        worst=worst_error,
        extra_load_names=waves.extra_load_names,
    )


def _extended_grid(band: np.ndarray) -> np.ndarray:
    """Return the ascending frequencies of a `band` [rad/s], with further ones on both sides.

    Those just above the band are close enough to resolve the fading of the wave force.
    """
    low, high = band[[0, -1]]
    above = high * np.append(np.linspace(1.0, 1.2, 61)[1:], np.linspace(1.22, _HIGHEST, 30))
    below = low * np.array([0.01, 0.03, 0.1, 0.2, 0.4, 0.7])
    return np.concatenate([below, band, above])


def _load_weights(force: np.ndarray, targets: ForceTargets, scale: float) -> np.ndarray:
    """Return the weight (loads,), from 0 to 1, of each wave load in the fit of the state space.

    `force` (frequencies, loads) holds the loads per wave amplitude, the six on the platform first.
    `targets` describes the output channels that the fit must reproduce. A load with little effect
    on them needs little accuracy, so its weight is its largest share in any channel at any
    frequency. `scale` is the `frequency_factor` of the model.
    """
    # These have the axes (frequencies, channels, loads).
    response_to_load = np.abs(targets.gain * force[:, None])
    share_of_response = response_to_load * np.abs(targets.weight * targets.inverse_size)[..., None]
    largest_share = share_of_response.max(axis=(0, 1), initial=0.0)

    is_negligible = largest_share <= _TARGET / 5  # of the error that the fit may have
    weights = np.where(is_negligible, 0.0, np.minimum(largest_share, 1.0))
    # The platform loads count fully, unless they are mere rounding errors.
    platform = slice(6)
    weights[platform][acting_forces(force[:, platform], scale)] = 1.0
    return weights


def fading(omega: np.ndarray, high: float) -> np.ndarray:
    """Return factors (frequencies,) that fall from 1 to 0 above a frequency."""
    return np.cos(np.pi / 2 * np.clip((omega / high - 1) / _FADE, 0, 1)) ** 2


def acting_forces(force: np.ndarray, scale: float) -> np.ndarray:
    """Return which platform loads (frequencies, 6) exceed rounding, at a `frequency_factor`."""
    peak = np.abs(force).max(axis=0) / np.repeat([1.0, _LEVER / scale**2], 3)
    return peak > _ROUNDING * peak.max()


def fit_excitation(
    omega: np.ndarray,
    force: np.ndarray,
    in_band: np.ndarray,
    targets: ForceTargets,
    force_weight: np.ndarray,
    acting: np.ndarray,
    *,
    shifts: Sequence[tuple[float, int]] = _SHIFTS,
    robust: bool = False,
) -> tuple[np.ndarray, np.ndarray, float, float]:
    """Return a causal fit of a force that is delayed by a time shift.

    The poles are those of the impulse response of the delayed force, and narrow ones where the
    error is largest: at the ends of the data and at their kinks. The coefficients follow from the
    responses, with weights that grow where the error is large, so that the largest error decreases.

    Source: Juang and Pappa (1985), for the poles.

    Parameters
    ----------
    omega : (frequencies,) array
        Angular frequency [rad/s].
    force : (frequencies, loads) array
        Complex loads per metre of wave amplitude.
    in_band : (frequencies,) array of bool
        True at the frequencies of the targets.
    targets : ForceTargets
        The responses by which the fit is judged.
    force_weight : (frequencies, loads) array
        Weight of errors of the force itself.
    acting : (loads,) array of int
        Indices of the loads in the gain of the targets.
    shifts : sequence of (float, int)
        Time shifts [s] and orders, tried in turn. The first that reaches the target is taken, else
        the best.
    robust : bool
        If no fit comes near the target, take the longest shift and give up the frequencies at which
        the data are not causal. Otherwise the error is spread evenly over all frequencies.

    Returns
    -------
    poles : (poles,) array
        One of each conjugate pair [rad/s].
    coefficients : (states, loads) array
        Factors on the `partial_fractions` of these poles.
    shift : float
        The chosen delay [s].
    worst : float
        Largest error of any response.
    """
    # Fixed poles resolve the kinks at both ends of the data, and the fading above the band.
    first, last = targets.omega[targets.data][[0, -1]]
    kinks = np.concatenate(
        [first * _FIRST_KINK, last * _LAST_KINK, targets.omega[-1] * np.r_[_ABOVE, _BEYOND]]
    )

    # Longer shifts make the force more nearly causal, but need more states. Only the last one is
    # never given up as hopeless.
    fits: list[tuple[float, _ForceFit]] = []
    weighted = force * (force_weight.max(axis=0) if force_weight.any() else 1.0)
    for shift, order in shifts:
        poles = np.concatenate([_impulse_poles(omega, weighted, shift, order), kinks])
        fit = _ForceFit(omega, force, in_band, targets, force_weight, acting, poles, shift)
        last_shift, _ = shifts[-1]
        error, fit = _with_more_poles(fit, has_longer_shift=shift != last_shift)
        fits.append((error, fit))
        if error <= _TARGET:
            break

    error, best = min(fits, key=lambda f: f[0])
    if robust and error > _HOPELESS * _TARGET:
        _, best = fits[-1]  # the longest shift
        coefficients, worst = best.solve_robustly(_ROUNDS)
    else:
        coefficients, worst, _ = best.solve(_ROUNDS)
    return best.poles, coefficients, best.shift, worst


def _with_more_poles(fit: _ForceFit, *, has_longer_shift: bool) -> tuple[float, _ForceFit]:
    """Return the smallest error and its fit after poles are added where the error is largest.

    The search ends when the error meets the target or stalls. If a longer shift remains to be
    tried, it also ends when the target is `_OUT_OF_REACH`.
    """
    fits = []
    for added in range(_MAX_ADDED_POLES + 1):
        _, error, worst_omega = fit.solve(_ROUNDS_ADDED)
        fits.append((error, fit))
        errors = [e for e, _ in fits]
        is_hopeless = has_longer_shift and min(errors) > _OUT_OF_REACH.get(added, np.inf) * _TARGET
        if error <= _TARGET or stalled(errors, _PATIENCE) or is_hopeless:
            break
        # The decay rates to choose from grow in proportion to the frequency above 2 rad/s.
        decays = max(1.0, worst_omega / 2) * _DECAYS
        fit = fit.with_pole(pole_at(worst_omega, decays, fit.poles))
    return min(fits, key=lambda f: f[0])


def _impulse_response(omega: np.ndarray, force: np.ndarray, shift: float) -> np.ndarray:
    """Return samples (times, loads) of h(t) = Re ∫ F(ω) exp(iω (t − shift)) dω from t = 0.

    This is the impulse response of the wave force F (frequencies, loads), delayed by `shift` [s].
    F is given at omega [rad/s], and is normalised by its peak. The time step is `_SAMPLE`.
    """
    # The given frequencies reach `_HIGHEST` times as far as the band of the fitted responses.
    band_end = omega[-1] / _HIGHEST
    nyquist = np.pi / _SAMPLE
    grid = np.linspace(0.0, nyquist, 4096)
    values = scipy.interpolate.CubicSpline(omega, force / np.abs(force).max())(
        np.clip(grid, omega[0], omega[-1])
    )

    # The force must be real at ω = 0, and vanish at the Nyquist frequency.
    below = grid < omega[0]
    values.imag[below] *= (grid[below] / omega[0])[:, None]
    taper = np.cos(np.clip((grid - band_end) / (nyquist - band_end), 0, 1) * np.pi / 2) ** 2
    d_omega = grid[1]
    values *= taper[:, None] * d_omega

    time = np.arange(int((_MEMORY + shift) / _SAMPLE)) * _SAMPLE
    return (np.exp(1j * np.outer(time - shift, grid)) @ values).real


def _impulse_poles(omega: np.ndarray, force: np.ndarray, shift: float, order: int) -> np.ndarray:
    """Return poles [rad/s], one of each pair, for a force (frequencies, loads) with a delay [s].

    They are those of a realisation of its impulse response with at most `order` states.
    """
    impulse = _impulse_response(omega, force, shift)
    discrete = np.linalg.eigvals(_transition_matrix(impulse, order)).astype(complex)

    # Negative real eigenvalues alternate from sample to sample and have no continuous pole.
    is_real = np.abs(discrete.imag) <= 1e-9
    usable = np.where(is_real, discrete.real > 1e-6, discrete.imag > 0)
    poles = np.log(discrete[usable]) / _SAMPLE
    frequency = np.where(np.abs(poles.imag) <= 1e-9, 0.0, poles.imag)
    stable_poles = np.minimum(poles.real, -_MIN_DECAY) + 1j * frequency
    # Fixed real poles cover the low frequencies that the impulse response does not resolve.
    return np.concatenate([-_SLOW_DECAYS + 0j, stable_poles])


def _transition_matrix(impulse: np.ndarray, order: int) -> np.ndarray:
    """Return the matrix A of a sampled system with the impulse response h[k] = C Aᵏ b.

    `impulse` is h (times, loads). At most `order` states are chosen by the singular values of its
    Hankel matrix (eigensystem realisation).

    Source: Juang and Pappa (1985).
    """
    times, loads = impulse.shape
    padded = np.concatenate([impulse, np.zeros((times, loads))])
    hankel = padded[np.add.outer(np.arange(times), np.arange(times))]  # block (i, j) is h[i + j]
    hankel = np.moveaxis(hankel, 2, 1).reshape(times * loads, times)

    # Each block of the observability matrix is the one above it times the transition matrix.
    u, singular_values, _ = np.linalg.svd(hankel, full_matrices=False)
    order = min(order, int(np.sum(singular_values > 1e-6 * singular_values[0])))
    observability = u[:, :order] * np.sqrt(singular_values[:order])
    transition, *_ = np.linalg.lstsq(observability[:-loads], observability[loads:], rcond=None)
    return transition


class _ForceFit:
    """Least-squares fit of a force with given poles and time shift, linear in the coefficients.

    `fit_excitation` describes the arguments. Complex values are held as real parts followed by
    imaginary parts. The unknowns x (functions, loads) refer to an orthonormal basis.
    """

    def __init__(
        self,
        omega: np.ndarray,
        force: np.ndarray,
        in_band: np.ndarray,
        targets: ForceTargets,
        force_weight: np.ndarray,
        acting: np.ndarray,
        poles: np.ndarray,
        shift: float,
    ) -> None:
        """Build the basis of the poles, and the weighted equations of the two aims of the fit.

        The wave `force` (frequencies, loads) at omega [rad/s] is delayed by `shift` [s];
        `fit_excitation` describes all arguments. `targets.gain` is the response per unit load, and
        `targets.inverse_size` is one over the exact response, or zero where it does not count.
        """
        self.s = 1j * omega
        self.omega = targets.omega
        self.in_band = np.flatnonzero(in_band)
        self.shift = shift
        self.weight = np.ones(len(self.omega))  # of each frequency, which `solve` adapts
        self._set_poles(poles)

        # First aim: the ratio of each fitted response to the exact one is 1 + 0i. The error of its
        # real part is that of the magnitude, and its imaginary part is the error of the phase.
        advance = np.exp(1j * targets.omega * shift)[:, None, None]
        ratio_per_force = targets.inverse_size[..., None] * advance * targets.gain[..., acting]
        relevant = targets.inverse_size != 0
        weight = np.hstack([relevant * targets.weight, relevant * targets.phase_weight])
        self.ratio_matrix = weight[..., None] * real_matrix(ratio_per_force)
        self.wanted_ratio = weight * np.hstack([relevant, np.zeros_like(relevant)])
        # Their terms in the normal equations depend neither on the poles nor on the round.
        self.ratio_square = self.ratio_matrix.mT @ self.ratio_matrix
        self.ratio_target = np.einsum("nij,ni->nj", self.ratio_matrix, self.wanted_ratio)

        # Second aim: the delayed force itself, also outside the band.
        self.wanted_force = side_by_side(force * np.exp(-1j * omega * shift)[:, None])
        self.force_weight = np.concatenate([force_weight, force_weight], axis=1)

    def _set_poles(self, poles: np.ndarray) -> None:
        self.poles = poles
        self.basis, self.to_fractions = orthogonal(partial_fractions(self.s, poles))
        self.basis_parts = parts(self.basis, axis=1)

    def with_pole(self, pole: complex) -> _ForceFit:
        """Return the fit with one pair of poles more."""
        fit = copy(self)
        fit._set_poles(np.append(self.poles, pole))
        fit.weight = np.sqrt(self.weight)  # retains half of the reweighting
        return fit

    def solve(self, rounds: int) -> tuple[np.ndarray, float, float]:
        """Reduce the largest error by rounds of Lawson's reweighting, which a later call continues.

        Returns the best coefficients (states, loads), their largest error of a response, and its
        frequency [rad/s].
        """
        solutions = []
        for _ in range(rounds):
            unknowns = self._least_squares(self.weight)
            error = self._errors(unknowns)
            solutions.append((float(error.max()), unknowns, float(self.omega[error.argmax()])))
            # Frequencies with large errors get more weight in the next round.
            weight = self.weight * lawson_factor(error, error.max())
            self.weight = weight / weight.mean()
        worst_error, unknowns, worst_omega = min(solutions, key=lambda solution: solution[0])
        return self.to_fractions @ unknowns, worst_error, worst_omega

    def solve_robustly(self, rounds: int) -> tuple[np.ndarray, float]:
        """Return coefficients (states, loads) with Cauchy's weights, and the largest error."""
        error = np.zeros(len(self.omega))
        for _ in range(rounds):
            x = self._least_squares(1 / np.hypot(1, error / (_HOPELESS * _TARGET)))
            error = self._errors(x)
        return self.to_fractions @ x, float(error.max())

    def _least_squares(self, weight: np.ndarray) -> np.ndarray:
        """Return the unknowns (functions, loads) for a weight at each frequency of the band."""
        normal, right = self._normal_equations(weight)
        # A unit diagonal and a small ridge keep the Cholesky factorisation from failing.
        scale = np.sqrt(np.maximum(np.diag(normal), 1e-300))
        normal = normal / np.outer(scale, scale) + 1e-13 * np.eye(len(scale))
        solution = cho_solve(cho_factor(normal), right / scale) / scale
        return solution.reshape(-1, self.basis.shape[1]).T

    def _errors(self, x: np.ndarray) -> np.ndarray:
        """Return the largest error of the responses at each frequency of the band."""
        force = self.basis[self.in_band] @ x
        ratio = np.einsum("nij,nj->ni", self.ratio_matrix, side_by_side(force))
        return np.abs(ratio - self.wanted_ratio).max(axis=1)

    def _normal_equations(self, weight: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return matrix and right side of the normal equations, for weights (frequencies,).

        At one frequency, the fitted wave force f (real parts, then imaginary parts) has the cost

            |R f − r|² + |W (f − f₀)|².

        R f are the weighted ratios of the fitted to the exact responses, and r their ideal values.
        f₀ is the exact delayed force, with the weights W. Each frequency contributes
        `square` = Rᵀ R + W² and `target` = Rᵀ r + W² f₀.
        """
        size = self.force_weight.shape[1]  # twice the number of loads

        square = np.zeros((len(self.basis), size, size))
        square[self.in_band] = weight[:, None, None] ** 2 * self.ratio_square
        square[:, range(size), range(size)] += self.force_weight**2

        target = self.force_weight**2 * self.wanted_force
        target[self.in_band] += weight[:, None] ** 2 * self.ratio_target
        return normal_equations([self.basis_parts] * (size // 2), square, target)
