"""Drag on slow drift in the wave groups that drive it.

In high waves drag resists slow motions more than on average, and the same waves push the floater
most. Linearised drag leaves this out. On a slow velocity v beside a Gaussian velocity w of standard
deviation s in the waves, the drag |w + v| (w + v) is 2 |w| v, and in Hermite polynomials

    2 |w| = s sqrt(2 / π) (2 + He2 - He4 / 12 + ...)(w / s).

Where w has the transfer function W, and v is the sum of V(ω, ω') a b* over pairs of waves, the
product with v contains a sum over pairs again (contractions of Gaussian products, Isserlis):

    sqrt(1 / (2 π)) / s (W(ω) g(ω') + W*(ω') g*(ω)),
    g(ω') = 2 ∫ S(ω) W*(ω) V(ω, ω') dω - m W*(ω') / (2 s²),

with m half of the mean of w² v. It is a part of the transfer functions of the second-order forces.
Polynomials above He4 have none. The rest of the product has no coherence with the drift force and
belongs to `third_order_drag`.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
from numpy.lib.stride_tricks import sliding_window_view

from model.describe import brief_repr
from model.frequencies import integration_weights
from model.hydro.drag.surface import SurfaceDrag
from model.hydro.drag.third_order import (
    C3,
    STEP,
    ElementGroups,
    PlatformRates,
    main_direction,
    relative_velocity,
)
from model.hydro.qtf import QTF
from model.hydro.scales import largest_of_kind

_COUNT = 32  # frequencies of the waves
_TAILS = 0.005, 0.98  # of the energy of the waves, that lie outside of these frequencies
_ROUNDS = 3  # each leaves a fifth to a third of the error of the one before
_MIN_FRACTION = 1e-3  # of the relative velocity; motions with less in the waves are left out
_STILL = 1e-9  # m/s, minimum deviation of a velocity
_Complex = np.complex64


@dataclass(frozen=True, eq=False, kw_only=True)
class SurfaceWaves:
    """Waves of s items at the e members that pierce the surface.

    Attributes
    ----------
    omega : (w,) array
        All frequencies of the waves [rad/s].
    velocity, elevation : (2 e, w), (e, w) complex array
        Of the water per metre of amplitude, the velocity along the resisted directions [1/s].
    variance : (s, w) array
        Of the wave elevation at each frequency [m²].
    indices : (s, k) int array
        Of the frequencies that slow drift is computed with.
    """

    drag: SurfaceDrag
    omega: np.ndarray
    velocity: np.ndarray
    elevation: np.ndarray
    variance: np.ndarray
    indices: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class SlowDrift:
    """Second-order forces on p platform motions in the waves of s items, all of one heading.

    Attributes
    ----------
    omega : (s, k) array
        Uniform frequencies of the waves [rad/s].
    transfer : (s, k, k, p) complex array
        Force per product of two wave amplitudes [N/m², N m/m²].
    variance : (s, k) array
        Of the wave elevation around each frequency [m²].
    surface : SurfaceWaves or None
        Where drag above still water acts.
    """

    omega: np.ndarray
    transfer: np.ndarray
    variance: np.ndarray
    surface: SurfaceWaves | None = None

    @property
    def step(self) -> np.ndarray:
        """Distance (s,) between the frequencies [rad/s]."""
        return self.omega[:, 1] - self.omega[:, 0]


def slow_drift(
    drift: QTF, waves: np.ndarray, heading: float, drag: SurfaceDrag | None
) -> SlowDrift:
    """Return the forces of seas of one heading [rad].

    Parameters
    ----------
    waves : (s, k) array
        Wave spectra on `drift.grid` [m²/(rad/s)].
    """
    kernel, count = drift.kernel(heading), waves.shape[1]
    below = np.pad(np.cumsum(waves, axis=1) * drift.step, [(0, 0), (1, 0)])
    total = np.maximum(below[:, -1:], np.finfo(float).tiny)
    first, last = ((below < t * total).sum(axis=1, keepdims=True) - 1 for t in _TAILS)
    every = np.maximum(-(-(last - first) // (_COUNT - 1)), 1)
    indices = first + every * np.arange(_COUNT)
    edges = first + every * (np.arange(_COUNT + 1) - 0.5) + 0.5
    transfer = np.zeros((count, count, 6), dtype=_Complex)
    transfer[..., kernel.dofs] = kernel.transfer
    inside = np.minimum(indices, count - 1)
    transfer = transfer[inside[:, :, None], inside[:, None]]
    apart = np.abs(indices[:, :, None] - indices[:, None]) * drift.step
    transfer[(apart < drift.band[0]) | (apart > drift.band[1])] = 0.0
    surface = None
    if drag is not None:
        velocity, elevation = drag.in_waves(drift.grid, heading)
        surface = SurfaceWaves(
            drag=drag,
            omega=drift.grid,
            velocity=velocity,
            elevation=elevation,
            variance=waves * drift.step,
            indices=inside,
        )
    return SlowDrift(
        omega=drift.grid[0] + indices * drift.step,
        transfer=transfer,
        variance=np.diff(_interpolated(below, np.clip(edges, 0, count))),
        surface=surface,
    )


@dataclass(frozen=True, eq=False, kw_only=True)
class DriftDrag:
    """What drag in wave groups adds to second-order forces, for one item or many (s).

    Attributes
    ----------
    omega : (..., k) array
        Uniform frequencies of the waves [rad/s].
    force : (..., g, p) array
        On p platform motions per product of the two velocities of g groups of drag elements.
    waves : (..., g, k) complex array
        Relative velocity W per metre of wave amplitude [1/s].
    slow : (..., g, k) complex array
        g(ω) of the slow relative velocity [m/s²].
    mean_force : (..., p) array
        [N, N m]
    viscous_drift : (..., k, k, p) complex array, optional
        QTF of the quadratic term of the drag, whose mean belongs to `MeanDrag`.
    """

    omega: np.ndarray
    force: np.ndarray
    waves: np.ndarray
    slow: np.ndarray
    mean_force: np.ndarray
    viscous_drift: np.ndarray | None = None

    __repr__ = brief_repr

    @property
    def transfer(self) -> np.ndarray:
        """Force (..., k, k, p) per product of two wave amplitudes [N/m², N m/m²]."""
        pushes = self.slow[..., None] * self.force[..., None, :]
        k, p = pushes.shape[-2:]
        half = self.waves.mT @ pushes.reshape(*pushes.shape[:-2], k * p)
        half = half.reshape(*half.shape[:-1], k, p)
        return half + half.conj().swapaxes(-3, -2)

    @property
    def dofs(self) -> np.ndarray:
        """Platform motions that have a force, of the last axis of `force`."""
        size = np.abs(self.force).reshape(-1, 6).max(axis=0)
        return np.flatnonzero(size > _MIN_FRACTION * largest_of_kind(size))

    def at(self, omega: np.ndarray) -> DriftDrag:
        """Return the drag at other frequencies of the waves (k,), zero outside of those it has."""
        first, step = self.omega[..., :1], self.omega[..., 1:2] - self.omega[..., :1]
        index, last = (omega - first) / step, self.omega.shape[-1] - 1
        inside = ((index >= 0) & (index <= last))[..., None, :]
        index = np.clip(index, 0, last)
        arrays = {n: inside * _interpolated(getattr(self, n), index) for n in ("waves", "slow")}
        return replace(self, omega=np.broadcast_to(omega, index.shape), **arrays)

    def among(self, rows: np.ndarray, count: int) -> DriftDrag:
        """Return the forces on more platform motions, zero except for some rows."""
        force = np.zeros((*self.force.shape[:-1], count), self.force.dtype)
        mean = np.zeros((*self.mean_force.shape[:-1], count))
        force[..., rows], mean[..., rows] = self.force, self.mean_force
        return replace(self, force=force, mean_force=mean)


def _side_by_side(one: DriftDrag, other: DriftDrag) -> DriftDrag:
    """Return the drag of the groups of both."""
    arrays = {
        n: np.concatenate([getattr(one, n), getattr(other, n)], axis=1)
        for n in ("force", "waves", "slow")
    }
    return replace(one, **arrays, mean_force=one.mean_force + other.mean_force)


def damped(drift: QTF, heading: float, drag: DriftDrag) -> QTF:
    """Return second-order forces of one heading [rad] with the drag that belongs to one item."""
    transfer = drift.on_grid(heading) + drag.at(drift.grid).transfer
    return replace(
        drift,
        omega=drift.grid,
        heading=np.array([heading]),
        mean=np.einsum("kkd->kd", transfer).real[None],
        transfer=transfer[None],
    )


def drag_at_surface(drift: SlowDrift, rates: PlatformRates) -> DriftDrag:
    """Return the second-order forces of drag between still water and the waves.

    At a member it is f(u) η with the drag f, the relative velocity u and the relative elevation η.
    For Gaussian u and η its quadratic part is E[f'] u η + E[f'''] cov(u, η) u² / 2. By Price's
    theorem, E[f'''] / 2 is the derivative of E[f'] by the variance of u.

    References
    ----------
    Chakrabarti, "Steady drift force on vertical cylinder: viscous vs. potential", Applied Ocean
    Research 6, 1984.
    """
    surface = drift.surface
    assert surface is not None
    body = _per_amplitude(rates.waves, rates, surface.omega[None])
    both = surface.velocity - surface.drag.motion @ body
    elevation = surface.elevation - surface.drag.rise @ (body / (1j * surface.omega))
    pairs = both.reshape(len(both), -1, 2, both.shape[-1])
    covariance = np.einsum("seak,sebk,sk->seab", pairs, pairs.conj(), surface.variance).real
    std, first, second = main_direction(covariance)
    velocity = first[..., None] * pairs[:, :, 0] + second[..., None] * pairs[:, :, 1]
    root = np.sqrt(surface.variance[:, None])
    mean = surface.drag.mean_force(root * both, root * elevation)
    main = np.stack([first, second], axis=-1)[..., None]
    force, larger = ((surface.drag.slope(c * covariance) @ main)[..., 0] for c in (1, 1 + STEP))
    third = (larger - force) / (STEP * np.maximum(std, _STILL)[..., None] ** 2)
    common = (velocity * elevation.conj()).real @ surface.variance[..., None]
    velocity, elevation = (
        np.take_along_axis(a, surface.indices[:, None], axis=-1) for a in (velocity, elevation)
    )
    return DriftDrag(
        omega=drift.omega,
        force=np.hstack([force, common * third]),
        waves=np.hstack([velocity, velocity]),
        slow=np.hstack([elevation, velocity]).conj() / 4,
        mean_force=mean,
    )


def drag_in_groups(
    drift: SlowDrift,
    groups: ElementGroups,
    rates: PlatformRates,
    receptance: np.ndarray,
    asymmetric: bool,
) -> DriftDrag:
    """Return what drag in wave groups adds to the second-order forces of s items.

    Parameters
    ----------
    rates : PlatformRates
        Platform velocities in the response to the waves.
    receptance : (s, p, p, n) complex array
        Platform motions per unit of force on the platform.
    asymmetric : bool
        Whether the drag has a quadratic term.
    """
    waves, std = relative_velocity(groups, rates)
    waves = _per_amplitude(waves, rates, drift.omega)
    moving = np.flatnonzero(_motion_fractions(groups, rates, std) > _MIN_FRACTION)
    force, motion = groups.force[..., moving], groups.motion[:, :, None, moving]
    to_slow = _slow_velocity(drift, rates.omega, receptance[:, moving[:, None], moving])
    weighted = 2 * drift.variance[:, None].astype(np.float32) * waves.conj()
    drift_drag = DriftDrag(
        omega=drift.omega,
        force=1.5 * C3 * force / std[..., None],
        waves=waves,
        slow=np.zeros_like(waves),
        mean_force=np.zeros((len(waves), len(moving))),
    )
    first = drift.transfer
    if asymmetric:
        square = groups.quadratic / std[..., None] ** 2
        viscous = replace(drift_drag, force=square, slow=waves.conj() / 4).transfer
        first, drift_drag = first + viscous, replace(drift_drag, viscous_drift=viscous)
    if drift.surface is not None:
        at_surface = drag_at_surface(drift, rates)
        first = first + at_surface.transfer
    first = first[..., moving]
    k, p = first.shape[2:]
    for _ in range(_ROUNDS):
        whole = first + drift_drag.transfer
        velocity = np.einsum("sabij,sijb->sija", to_slow, whole)
        at_elements = weighted @ velocity.reshape(len(waves), k, k * p)
        slow = -(at_elements.reshape(*waves.shape, p) * motion).sum(axis=-1)
        common = (waves * slow).real @ drift.variance[..., None]
        slow -= common / (4 * std[..., None] ** 2) * waves.conj()
        drift_drag = replace(drift_drag, slow=slow)
    mean = 2 * (common.mT @ drift_drag.force)[:, 0]
    drift_drag = replace(drift_drag, mean_force=mean).among(moving, groups.force.shape[-1])
    return drift_drag if drift.surface is None else _side_by_side(drift_drag, at_surface)


def changed_spectra(drift: SlowDrift, drag: DriftDrag, omega: np.ndarray) -> np.ndarray:
    """Return what drag changes in the force spectra (s, n, p, p) of slow drift."""
    added = drag.transfer if drag.viscous_drift is None else drag.transfer + drag.viscous_drift
    now = drift.transfer + added
    s, k, _, p = now.shape
    out = np.zeros((s, k + 1, p, p), dtype=_Complex)
    density = 8 * drift.variance / drift.step[:, None]
    for j in range(k):
        first, second = np.arange(j, k), np.arange(k - j)
        energy = (density[:, j:] * drift.variance[:, : k - j]).astype(np.float32)[..., None]
        a, b = now[:, first, second], added[:, first, second]
        out[:, j] = (a * energy).mT @ b.conj()
        out[:, j] += (b * energy).mT @ (a - b).conj()
    index = np.minimum(omega / drift.step[:, None], k)
    return np.moveaxis(_interpolated(np.moveaxis(out, 1, -1), index), -1, 1)


def _motion_fractions(groups: ElementGroups, rates: PlatformRates, std: np.ndarray) -> np.ndarray:
    """Return the largest fraction (p,) of each platform motion in the relative velocities."""
    size = np.sqrt((np.abs(rates.waves) ** 2).sum(axis=(2, 3)))
    return (np.abs(groups.motion) * size[:, None] / std[..., None]).max(axis=(0, 1))


def _slow_velocity(drift: SlowDrift, omega: np.ndarray, receptance: np.ndarray) -> np.ndarray:
    """Return velocities (s, p, p, k, k) per force at the differences between wave frequencies.

    Means over steps of the grid, in which narrow resonances count with their area.
    """
    (s, k), p, step = drift.omega.shape, receptance.shape[1], drift.step[:, None, None]
    near = np.maximum(1 - np.abs(omega[:, None] / step - np.arange(k)), 0.0)
    near *= integration_weights(omega)[:, None] / step
    velocity = (1j * omega * receptance).reshape(s, p * p, len(omega)).astype(_Complex)
    velocity = velocity @ near.astype(_Complex)
    velocity[..., 0] = 2 * velocity[..., 0].real
    both = np.concatenate([velocity[..., :0:-1].conj(), velocity], axis=-1)
    return sliding_window_view(both.reshape(s, p, p, 2 * k - 1), k, axis=-1)[..., ::-1]


def _per_amplitude(values: np.ndarray, rates: PlatformRates, omega: np.ndarray) -> np.ndarray:
    """Return values (s, i, m, n) per amplitude of the first heading, at frequencies (s, k)."""
    transfer = values[:, :, 0] / np.maximum(rates.amplitude[:, :1], np.finfo(np.float32).tiny)
    return _interpolated(transfer, np.interp(omega, rates.omega, np.arange(len(rates.omega))))


def _interpolated(values: np.ndarray, index: np.ndarray) -> np.ndarray:
    """Interpolate the values (s, ..., n) of each item linearly at fractional indices (s, k)."""
    index = np.expand_dims(index, tuple(range(index.ndim - 1, values.ndim - 1)))
    below = np.minimum(index.astype(int), values.shape[-1] - 2)
    weight = (index - below).astype(values.real.dtype)
    low, high = (np.take_along_axis(values, below + k, axis=-1) for k in (0, 1))
    return (1 - weight) * low + weight * high
