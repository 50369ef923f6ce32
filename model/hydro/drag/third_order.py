"""Third-order terms of quadratic drag, which its linearisation leaves out, for many items at once.

For a Gaussian velocity u of standard deviation s, |u| u = s² (c1 He1 + c3 He3 + ...)(u / s) in
Hermite polynomials, with c1² = 8 / π and c3² = 2 / (9 π). The first term is Borgman's linear drag.
The third is a force that is not coherent with the waves; its covariance between two elements is
6 c3² K s² K' s'² ρ³ [1]_. It moves the floater, that motion changes the drag, and one part of the
change follows the waves again: a linear force with memory, whose kernel is -(4 / π) K s K' s' y ρ²,
where y is the velocity at one element after an impulse on the other. It reduces the damping at
resonances, because drag limits the largest motions most.

This is the first order of a series that overshoots where drag is the only damping. The excess
kurtosis k of the velocities is therefore limited to k / (1 + β |k|), with the β that gives an
oscillator damped by |v| v alone in white noise its exact kurtosis [2]_, and the forces likewise.

In a current, and on a one-sided plate, the drag also has a term q He2, which drives slow motions.
By Price's theorem, q is s² times the derivative of the mean drag by s². The covariance of
the term is 2 q q' ρ².

References
----------
.. [1] Borgman, "The spectral density for ocean wave forces", 1967.
.. [2] Roberts and Spanos, "Random Vibration and Statistical Linearization", 1990, chapter 7.
"""

from __future__ import annotations

from dataclasses import dataclass
from math import gamma, pi, sqrt

import numpy as np
import scipy

from model.frequencies import integration_weights
from model.hydro.drag.elements import major_angle
from model.hydro.drag.linearisation import DragElements, QuadraticDamping

C3 = sqrt(2 / pi) / 3
STEP = 1e-3  # relative change of a variance, for derivatives by it
_MIN_REDUCTION = 1e-6  # of the cubic term by a current; smaller ones underflow
_EXACT_KURTOSIS = 1.5 * gamma(2) * gamma(2 / 3) / gamma(4 / 3) ** 2 - 3  # with |v| v alone
_LIMIT = -1 / _EXACT_KURTOSIS - 4 / 3  # β; the first order gives a kurtosis of -3/4 there
_GROUPS = 12  # of drag elements, whose velocities stand for those of all
_THIN = 4  # of the frequencies, one is enough to see which elements move alike
# four times as many change standard deviations by 0.1 %, that of surge in low seas by 0.4 %
_LAGS = 384
_HIGHEST = 1.65  # frequency of the lags, over that below which velocities have this fraction:
_ENERGY = 0.97  # of their variance

# These terms are a few per cent of the response, so single precision changes it by 1e-8.
_Real, _Complex = np.float32, np.complex64
_TINY = np.finfo(_Real).tiny
_AT_REST = 1e-9  # m/s or rad/s; numerical noise of motions that nothing drives is smaller


@dataclass(frozen=True, eq=False, kw_only=True)
class PlatformRates:
    """Velocities of the p platform motions of s items in the frequency bands of their responses.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    amplitude : (s, m, n) array
        Root of the variance of the wave elevation at m headings [m].
    waves : (s, p, m, n) complex array
        Velocities due to the waves, times that root.
    others : (s, p, p, n) complex array
        Covariance of the velocities with other causes.
    """

    omega: np.ndarray
    amplitude: np.ndarray
    waves: np.ndarray
    others: np.ndarray

    def every(self, step: int) -> PlatformRates:
        """Return the velocities in every second, third ... frequency band."""
        arrays = {name: values[..., ::step] for name, values in vars(self).items()}
        return PlatformRates(**arrays)


@dataclass(frozen=True, eq=False, kw_only=True)
class ThirdOrderTerms:
    """What drag adds to its linearisation, for the p platform motions of s items.

    Attributes
    ----------
    damping : (s, p, p, n) complex array
        Damping with memory.
    wave_force : (s, p, m, n) complex array
        Force that follows the waves, per metre of wave amplitude.
    force_spectrum : (s, p, p, n) complex array
        One-sided spectra per rad/s of the force that is not coherent with any input.
    kurtosis : (s, g) array
        Excess kurtosis of the velocities of the groups.
    """

    damping: np.ndarray
    wave_force: np.ndarray
    force_spectrum: np.ndarray
    kurtosis: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class ElementGroups:
    """Groups of drag elements that move alike, each along the direction in which it moves most.

    Attributes
    ----------
    force : (s, g, p) array
        Force f on the platform motions; the drag of a group is f |u| u.
    quadratic : (s, g, p) array
        Force q on the platform motions that multiplies He2(u / s).
    motion : (s, g, p) array
        Velocity per unit of the platform velocities.
    water : (s, g, m, n) complex array
        Water velocity per metre of wave amplitude [1/s].
    step : (s,) array
        Of the time lags that resolve the velocities [s].
    """

    force: np.ndarray
    quadratic: np.ndarray
    motion: np.ndarray
    water: np.ndarray
    step: np.ndarray


class LagGrid:
    """Uniform time lags of s items, and the uniform frequencies that belong to them.

    Values on the frequencies omega (n,) of the model are shared between the uniform frequencies
    next to them, and interpolated back linearly.
    """

    def __init__(self, omega: np.ndarray, step: np.ndarray):
        items, n, lines = len(step), len(omega), _LAGS // 2 + 1
        self.step, self.width = step.astype(_Real), integration_weights(omega).astype(_Real)
        index = omega * step[:, None] * _LAGS / (2 * np.pi)
        below = np.minimum(index.astype(int), lines - 2)
        above = index - below
        weights = np.stack([1 - above, above], axis=-1) * (index < lines - 1)[..., None]
        columns = (below + lines * np.arange(items)[:, None])[..., None] + [0, 1]
        entries = (weights.astype(_Real).ravel(), columns.ravel(), 2 * np.arange(items * n + 1))
        self._from_lines = scipy.sparse.csr_array(entries, shape=(items * n, items * lines))
        self._to_lines = self._from_lines.T * _Real(_LAGS / 2)

    def series(self, values: np.ndarray) -> np.ndarray:
        """Return Re Σ values e^{iωt} (s, k, t) of values (s, k, n); negative lags at the end."""
        return np.fft.irfft(_on_last_axis(self._to_lines, values), _LAGS)

    def impulse(self, transfer: np.ndarray) -> np.ndarray:
        """Return causal impulse responses (s, k, _LAGS / 2 + 1) of transfer functions (s, k, n)."""
        out = self.series(transfer.real * self.width)[..., : _LAGS // 2 + 1] * _Real(2 / np.pi)
        out[..., 0] /= 2
        out[..., -1] = 0
        return out

    def transform(self, series: np.ndarray) -> np.ndarray:
        """Return the integral (s, k, n) of series (s, k, t) with e^{-iωt}; later lags are zero."""
        whole = np.zeros((*series.shape[:2], _LAGS), _Real)
        np.multiply(series, _LAGS * self.step[:, None, None], out=whole[..., : series.shape[-1]])
        lines = np.fft.rfft(whole, norm="forward")  # numpy is slow without this factor
        return np.ascontiguousarray(_on_last_axis(self._from_lines, lines))


def _on_last_axis(matrix, values: np.ndarray) -> np.ndarray:
    """Return the product (s, k, m) of a block matrix (s m, s n) and values (s, k, n)."""
    s, k, _ = values.shape
    numbers = np.ascontiguousarray(values.mT, _Complex).reshape(-1, k).view(_Real)
    return (matrix @ numbers).view(_Complex).reshape(s, -1, k).mT


def group_elements(
    elements: DragElements,
    quadratic: QuadraticDamping,
    covariance: np.ndarray,
    rates: PlatformRates,
) -> ElementGroups:
    """Return the drag elements of s items, grouped by how they move in a response.

    Parameters
    ----------
    quadratic : QuadraticDamping
        Each column of its matrix is a group of its own.
    covariance : (s, e, 2, 2) array
        Covariance of the relative velocity at the elements.
    """
    force, even, motion, water = _grouped(elements, covariance, rates)
    columns = np.flatnonzero(quadratic.matrix.any(axis=0))
    if len(columns):
        alone = np.broadcast_to(
            quadratic.motion[columns], (len(motion), len(columns), quadratic.motion.shape[1])
        )
        motion = np.concatenate([motion, alone], axis=1)
        loads = quadratic.matrix.T[columns] @ quadratic.motion
        force = np.concatenate([force, np.broadcast_to(loads, alone.shape)], axis=1)
        still = np.zeros((len(motion), len(columns), *water.shape[2:]), _Complex)
        water = np.concatenate([water, still], axis=1)
    step = _lag_step(rates, motion, _in_waves(motion, water, rates))
    force, motion = force.astype(_Real), motion.astype(_Real)
    even = np.pad(even, [(0, 0), (0, force.shape[1] - even.shape[1]), (0, 0)]).astype(_Real)
    return ElementGroups(force=force, quadratic=even, motion=motion, water=water, step=step)


def _grouped(
    elements: DragElements, covariance: np.ndarray, rates: PlatformRates
) -> tuple[np.ndarray, ...]:
    """Return the force, the quadratic term, the motion and the water of `ElementGroups`.

    A current U multiplies the third Hermite coefficient of |U + u| (U + u) by exp(-U² / 2 σ²).
    """
    s, p, m, n = rates.waves.shape
    if not covariance.shape[1]:
        return *np.zeros((3, s, 0, p)), np.zeros((s, 0, m, n), _Complex)
    std, first, second = main_direction(covariance)
    motion = (
        first[..., None] * elements.motion[:, ::2] + second[..., None] * elements.motion[:, 1::2]
    )
    factor = elements.factors[..., 0] * first**2 + elements.factors[..., 1] * second**2
    if elements.current is not None:
        variance = np.maximum(np.trace(covariance, axis1=2, axis2=3), 1e-30)
        reduction = np.exp(-(elements.current**2).sum(axis=1) / (2 * variance))
        factor *= np.maximum(reduction, _MIN_REDUCTION)
    weights, factor = _group_weights(factor, std, _alike(elements, first, second, motion, rates))
    both = np.stack([weights * first[:, None], weights * second[:, None]], axis=-1)
    both = (both.reshape(*weights.shape[:2], -1) @ elements.selection.T).astype(_Real)
    water = (both @ elements.flat_water.astype(_Complex, copy=False).view(_Real)).view(_Complex)
    water = water.reshape(*weights.shape[:2], *elements.water.shape[2:])
    motion = weights @ motion
    force = factor[..., None] * motion
    even = np.zeros_like(force)
    if elements.asymmetric:
        change = elements.mean_force((1 + STEP) * covariance) - elements.mean_force(covariance)
        even = (
            ((weights != 0).repeat(2, axis=2) * change.reshape(s, 1, -1)) @ elements.motion / STEP
        )
    return force, even, motion, water


def third_order_terms(
    groups: ElementGroups, rates: PlatformRates, receptance: np.ndarray
) -> ThirdOrderTerms:
    """Return what drag adds to its linearisation in the responses of s items.

    Parameters
    ----------
    receptance : (s, p, p, n) complex array
        Platform motions per unit of force on the platform.
    """
    lags, motion, force = LagGrid(rates.omega, groups.step), groups.motion, groups.force
    s, g, p = motion.shape
    covariance = lags.series(_cross_spectra(groups, rates))
    impulse = lags.impulse((1j * rates.omega * receptance).reshape(s, p * p, -1))
    velocity = (motion @ impulse.reshape(s, p, -1)).reshape(s, g, p, -1)
    std, kernel, cube, overlap = _kernels(covariance, velocity, force)
    kurtosis = (overlap @ std[..., None] ** 2)[..., 0] / np.maximum(std, _AT_REST)
    kurtosis *= -24 * C3 * lags.step[:, None]
    limited = 1 / np.sqrt(1 + _LIMIT * np.abs(kurtosis))
    strength = (std * limited)[..., None]
    driven = (strength * force).mT @ kernel.reshape(s, g, -1)
    memory = lags.transform(driven.reshape(s, p * g, -1)).reshape(s, p, g, -1)
    drives = _Real(-18 * C3**2) * strength
    damping = ((drives * motion).mT[:, None] @ memory.view(_Real)).view(_Complex)
    water = drives[..., None] * groups.water
    spectrum = _force_spectrum(lags, cube, sqrt(6) * C3 * strength * std[..., None] * force)
    if groups.quadratic.any():
        spectrum += _force_spectrum(lags, np.cbrt(cube) ** 2, sqrt(2) * groups.quadratic)
    return ThirdOrderTerms(
        damping=damping,
        wave_force=(memory[:, :, :, None] * water[:, None]).sum(axis=2),
        force_spectrum=spectrum,
        kurtosis=kurtosis * limited**2,
    )


def _force_spectrum(lags: LagGrid, power: np.ndarray, push: np.ndarray) -> np.ndarray:
    """Return the spectra (s, p, p, n) of the force with the covariance Σ push ρⁿ push, given ρⁿ."""
    s, g, p = push.shape
    across = push.mT * _Real(1 / sqrt(pi))
    later = across[:, None] @ (across @ power.reshape(s, g, -1)).reshape(s, p, g, -1)
    first, second = np.triu_indices(p)
    both = np.concatenate([later[:, first, second], later[:, second, first, -2:0:-1]], axis=-1)
    out = np.empty((s, p, p, len(lags.width)), _Complex)
    out[:, first, second] = lags.transform(both)
    out[:, second, first] = out[:, first, second].conj()
    return out


def _kernels(
    covariance: np.ndarray, velocity: np.ndarray, force: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray, np.ndarray]:
    """Return what follows from the correlations ρ of the velocities of g groups.

    Group by group, so that the correlations stay in the processor's memory.

    Parameters
    ----------
    covariance : (s, g (g + 1) / 2, t) array
        Of each group with itself and with the groups after it; negative lags at the end.
    velocity : (s, g, p, t) array
        Of each group after an impulse on the platform, from zero to half the lags.
    force : (s, g, p) array

    Returns
    -------
    std : (s, g) array
        Standard deviations.
    kernel, cube : (s, g, g, t) array
        ρ² times the velocity of the first group after an impulse on the second one, and ρ³. The
        first group is later.
    overlap : (s, g, g) array
        Sum of ρ times the kernel.
    """
    (s, g, _, half), start = velocity.shape, np.cumsum([0, *range(velocity.shape[1], 1, -1)])
    std = np.sqrt(np.maximum(covariance[:, start, 0], 0.0))
    rho, (kernel, cube) = np.empty((s, g, half), _Real), np.empty((2, s, g, g, half), _Real)
    overlap = np.empty((s, g, g), _Real)
    for k in range(g):
        before = start[:k] + np.arange(k, 0, -1)
        rho[:, :k, 0], rho[:, :k, 1:] = (
            covariance[:, before, 0],
            covariance[:, before, : half - 2 : -1],
        )
        rho[:, k:] = covariance[:, start[k] : start[k] + g - k, :half]
        rho /= np.maximum(std[:, k, None] * std, _AT_REST**2)[..., None]
        square = rho * rho
        np.matmul(force, velocity[:, k], out=kernel[:, k])
        kernel[:, k] *= square
        overlap[:, k] = np.einsum("sgt,sgt->sg", kernel[:, k], rho)
        np.multiply(square, rho, out=cube[:, k])
    return std, kernel, cube, overlap


def _cross_spectra(groups: ElementGroups, rates: PlatformRates) -> np.ndarray:
    """Return the cross spectra (s, g (g + 1) / 2, n) of the groups' velocities in bands.

    Of each group with itself and with the groups after it.
    """
    velocity = _in_waves(groups.motion, groups.water, rates)
    (s, g, m, n), mirrored = velocity.shape, velocity.conj()
    out, start, moved = np.empty((s, g * (g + 1) // 2, n), _Complex), 0, None
    if np.any(rates.others):
        others = np.ascontiguousarray(rates.others, _Complex).view(_Real)
        moved = (groups.motion @ others.reshape(s, others.shape[1], -1)).reshape(s, g, -1, 2 * n)
    for k in range(g):
        part = out[:, start : start + g - k]
        np.multiply(velocity[:, k, None, 0], mirrored[:, k:, 0], out=part)
        for j in range(1, m):
            part += velocity[:, k, None, j] * mirrored[:, k:, j]
        if moved is not None:
            part += (groups.motion[:, k:] @ moved[:, k]).view(_Complex)
        start += g - k
    return out


def relative_velocity(groups: ElementGroups, rates: PlatformRates) -> tuple[np.ndarray, np.ndarray]:
    """Return velocities (s, g, m, n) of groups due to the waves, and deviations (s, g) of all."""
    velocity = _in_waves(groups.motion, groups.water, rates)
    others = groups.motion @ rates.others.real.sum(axis=-1)
    variance = (np.abs(velocity) ** 2).sum(axis=(2, 3)) + (others * groups.motion).sum(axis=-1)
    return velocity, np.sqrt(np.maximum(variance, _AT_REST**2))


def _in_waves(motion: np.ndarray, water: np.ndarray, rates: PlatformRates) -> np.ndarray:
    """Return the relative velocities (s, k, m, n) of elements due to the waves."""
    s, p, m, n = rates.waves.shape
    waves = np.ascontiguousarray(rates.waves, _Complex).reshape(s, p, m * n).view(_Real)
    out = water * rates.amplitude[:, None].astype(_Real, copy=False)
    out -= (motion.astype(_Real) @ waves).view(_Complex).reshape(out.shape)
    return out


def main_direction(covariance: np.ndarray) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the largest deviation (s, e) of two-dimensional velocities, and its direction."""
    a, b, c = covariance[..., 0, 0], covariance[..., 1, 1], covariance[..., 0, 1]
    std = np.sqrt((a + b) / 2 + np.hypot((a - b) / 2, c))
    angle = major_angle(covariance)
    return std, np.cos(angle), np.sin(angle)


def _alike(
    elements: DragElements,
    first: np.ndarray,
    second: np.ndarray,
    motion: np.ndarray,
    rates: PlatformRates,
) -> np.ndarray:
    """Return the correlations (s, e, e) of the elements' velocities along their main directions."""
    rates, sampled = rates.every(_THIN), elements.water_along(_THIN)
    one, two = (a.astype(_Real)[..., None, None] for a in (first, second))
    water = one * sampled[:, ::2] + two * sampled[:, 1::2]
    numbers = _in_waves(motion, water.astype(_Complex, copy=False), rates)
    numbers = numbers.reshape(*first.shape, -1).view(_Real)
    products = numbers @ numbers.mT
    if np.any(rates.others):
        products += motion @ rates.others.sum(axis=-1).real @ motion.mT
    size = np.sqrt(np.maximum(np.diagonal(products, axis1=1, axis2=2), _TINY))
    return products / size[:, :, None] / size[:, None]


def _group_weights(
    factor: np.ndarray, std: np.ndarray, alike: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the weights (s, g, e) of elements in groups, and the factor K (s, g) of each group.

    Each further group forms around the element with the largest drag K s² that moves unlike those
    before. Elements are weighted by K s and have the sign of their correlation with that element.
    """
    items, count = np.arange(len(std)), std.shape[1]
    drag, weight = factor * std**2, factor * std
    nearest, group, sign = np.full(std.shape, -1.0), np.zeros(std.shape, int), np.ones(std.shape)
    for k in range(min(_GROUPS, count)):
        likeness = alike[items, (drag * (1 - nearest)).argmax(axis=1)]
        closer = np.abs(likeness) > nearest
        group[closer], sign[closer] = k, np.sign(likeness[closer])
        nearest = np.maximum(nearest, np.abs(likeness))
    inside = group[:, None] == np.arange(min(_GROUPS, count))[:, None]
    total, energy = inside @ weight[..., None], inside @ drag[..., None]
    weights = inside * (sign * weight)[:, None] / np.maximum(total, _TINY)
    return weights, (total**2 / np.maximum(energy, _TINY))[..., 0]


def _lag_step(rates: PlatformRates, motion: np.ndarray, in_waves: np.ndarray) -> np.ndarray:
    """Return the steps (s,) of the lags that resolve the frequencies of the velocities [s]."""
    power = (in_waves.real**2 + in_waves.imag**2).sum(axis=2)
    if np.any(rates.others):
        pairs = (motion[..., None] * motion[:, :, None]).reshape(*motion.shape[:2], -1)
        power += pairs @ rates.others.real.reshape(len(pairs), -1, len(rates.omega))
    power /= np.maximum(power.sum(axis=-1, keepdims=True), _TINY)
    below = np.cumsum(power.max(axis=1), axis=-1)
    highest = (below < _ENERGY * below[:, -1:]).sum(axis=-1)
    return np.pi / (_HIGHEST * rates.omega[highest])
