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
belongs to `third_order`.

The cases are the sea states or designs of a batch. The axis "waves" has the few uniform wave
frequencies of a `SlowDrift`, "grid" all those of the QTF, and "frequencies" those of the response.

Theory: docs/theory/floater.md#waves
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
from numpy.lib.stride_tricks import sliding_window_view

from fowtio_model.describe import brief_repr
from fowtio_model.frequencies import integration_weights
from fowtio_model.hydro.drag.surface import SurfaceDrag
from fowtio_model.hydro.drag.third_order import (
    C3,
    STEP,
    ElementGroups,
    PlatformRates,
    main_direction,
    relative_velocity,
)
from fowtio_model.hydro.qtf import QTF
from fowtio_model.hydro.scales import largest_of_kind

_COUNT = 32  # frequencies of the waves
_TAILS = 0.005, 0.98  # fractions of the wave energy below the first and the last frequency
_ROUNDS = 3  # each leaves a fifth to a third of the error of the one before
_MIN_FRACTION = 1e-3  # of the relative velocity; motions with less in the waves are left out
_MIN_STD = 1e-9  # m/s, minimum deviation of a velocity
_Complex = np.complex64


@dataclass(frozen=True, eq=False, kw_only=True)
class SurfaceWaves:
    """Waves at the members that pierce the surface.

    Attributes
    ----------
    omega : (grid,) array
        All frequencies of the waves [rad/s].
    velocity, elevation : (2 × elements, grid), (elements, grid) complex array
        Water velocity along the resisted directions [1/s] and wave elevation, per metre of
        amplitude.
    variance : (cases, grid) array
        Variance of the wave elevation at each frequency [m²].
    indices : (cases, waves) int array
        Positions in `omega` of the frequencies that slow drift is computed with.
    """

    drag: SurfaceDrag
    omega: np.ndarray
    velocity: np.ndarray
    elevation: np.ndarray
    variance: np.ndarray
    indices: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class SlowDrift:
    """Second-order forces on the platform in the seas of a batch, all of one heading.

    Attributes
    ----------
    omega : (cases, waves) array
        Uniform frequencies of the waves [rad/s].
    transfer : (cases, waves, waves, dofs) complex array
        Force per product of two wave amplitudes [N/m², N m/m²].
    variance : (cases, waves) array
        Variance of the wave elevation around each frequency [m²].
    surface : SurfaceWaves or None
        Where drag above still water acts.
    """

    omega: np.ndarray
    transfer: np.ndarray
    variance: np.ndarray
    surface: SurfaceWaves | None = None

    @property
    def step(self) -> np.ndarray:
        """Distance (cases,) between the frequencies [rad/s]."""
        return self.omega[:, 1] - self.omega[:, 0]


def slow_drift(
    drift: QTF, waves: np.ndarray, heading: float, drag: SurfaceDrag | None
) -> SlowDrift:
    """Return a QTF and wave spectra, resampled at a few frequencies that span each sea's energy.

    Parameters
    ----------
    drift : QTF
        Second-order forces at difference frequencies.
    waves : (cases, grid) array
        Wave spectra on `drift.grid` [m²/(rad/s)].
    heading : float
        Direction of propagation of all waves [rad].
    drag : SurfaceDrag or None
        Drag above still water, if it is included.
    """
    grid_size = waves.shape[1]

    indices, variance = _coarse_spectra(waves, drift.step)
    on_grid = np.minimum(indices, grid_size - 1)

    # Sample the QTF at pairs of these frequencies. It is zero outside its band of differences.
    kernel = drift.kernel(heading)
    full_qtf = np.zeros((grid_size, grid_size, 6), dtype=_Complex)
    full_qtf[..., kernel.dofs] = kernel.transfer
    transfer = full_qtf[on_grid[:, :, None], on_grid[:, None]]
    difference = np.abs(indices[:, :, None] - indices[:, None]) * drift.step
    transfer[(difference < drift.band[0]) | (difference > drift.band[1])] = 0.0

    # The drag above still water needs the wave kinematics at all frequencies of the grid.
    surface = None
    if drag is not None:
        velocity, elevation = drag.in_waves(drift.grid, heading)
        surface = SurfaceWaves(
            drag=drag,
            omega=drift.grid,
            velocity=velocity,
            elevation=elevation,
            variance=waves * drift.step,
            indices=on_grid,
        )
    omega = drift.grid[0] + indices * drift.step
    return SlowDrift(omega=omega, transfer=transfer, variance=variance, surface=surface)


def _coarse_spectra(spectra: np.ndarray, step: float) -> tuple[np.ndarray, np.ndarray]:
    """Lump wave spectra (cases, grid) with a frequency `step` [rad/s] at `_COUNT` frequencies.

    Returns
    -------
    indices : (cases, _COUNT) int array
        Equally spaced positions in the grid. The last ones can lie beyond its end.
    variance : (cases, _COUNT) array
        The variance around each of them, up to halfway to its neighbours [m²].
    """
    # At `first` and `last`, the cumulative variance passes the two fractions `_TAILS` of its total.
    cumulative = np.pad(np.cumsum(spectra, axis=1) * step, [(0, 0), (1, 0)])
    total = np.maximum(cumulative[:, -1:], np.finfo(float).tiny)
    first, last = ((cumulative < tail * total).sum(axis=1, keepdims=True) - 1 for tail in _TAILS)
    stride = np.maximum(np.ceil((last - first) / (_COUNT - 1)).astype(int), 1)
    indices = first + stride * np.arange(_COUNT)

    # Grid point i has the variance between the entries i and i + 1 of `cumulative`, hence the 0.5.
    edges = first + stride * (np.arange(_COUNT + 1) - 0.5) + 0.5
    return indices, np.diff(_interpolated(cumulative, np.clip(edges, 0, spectra.shape[1])))


@dataclass(frozen=True, eq=False, kw_only=True)
class DriftDrag:
    """What drag in wave groups adds to second-order forces, for one case or many.

    Attributes
    ----------
    omega : (..., waves) array
        Uniform frequencies of the waves [rad/s].
    force : (..., groups, dofs) array
        Force on the platform per product of the two velocities of each group of drag elements.
    waves : (..., groups, waves) complex array
        Relative velocity W per metre of wave amplitude [1/s].
    slow : (..., groups, waves) complex array
        g(ω) of the slow relative velocity [m/s²].
    mean_force : (..., dofs) array
        Mean force on the platform [N, N m].
    viscous_drift : (..., waves, waves, dofs) complex array, optional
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
        """The QTF (..., waves, waves, dofs) of the drag [N/m², N m/m²].

        T(ω, ω') = Σ force (W(ω) g(ω') + W*(ω') g*(ω)) over the groups of drag elements. W is
        `waves`, the relative velocity per wave amplitude. g is `slow`, the factor due to the
        slow-drift velocity; see `drag_in_groups`. Both are (..., groups, waves), and `force` is
        (..., groups, dofs).
        """
        slow_force = self.slow[..., None] * self.force[..., None, :]
        count, dofs = slow_force.shape[-2:]
        first_term = self.waves.mT @ slow_force.reshape(*slow_force.shape[:-2], count * dofs)
        first_term = first_term.reshape(*first_term.shape[:-1], count, dofs)
        return first_term + first_term.conj().swapaxes(-3, -2)

    @property
    def dofs(self) -> np.ndarray:
        """Platform motions that have a force, of the last axis of `force`."""
        size = np.abs(self.force).reshape(-1, 6).max(axis=0)
        return np.flatnonzero(size > _MIN_FRACTION * largest_of_kind(size))

    def at(self, omega: np.ndarray) -> DriftDrag:
        """Interpolate the drag's QTF to the wave frequencies `omega` [rad/s].

        The QTF is stored as two factors, `waves` and `slow`, at the evenly spaced `self.omega`.
        Each is interpolated linearly, and is zero outside these frequencies.
        """
        lowest = self.omega[..., :1]
        step = self.omega[..., 1:2] - lowest
        last = self.omega.shape[-1] - 1
        index = (omega - lowest) / step
        inside = ((index >= 0) & (index <= last))[..., None, :]
        index = np.clip(index, 0, last)
        return replace(
            self,
            omega=np.broadcast_to(omega, index.shape),
            waves=inside * _interpolated(self.waves, index),
            slow=inside * _interpolated(self.slow, index),
        )

    def among(self, dofs: np.ndarray, count: int) -> DriftDrag:
        """Return the drag on `count` DOFs, among which its present ones have the indices `dofs`."""
        force = np.zeros((*self.force.shape[:-1], count), self.force.dtype)
        mean = np.zeros((*self.mean_force.shape[:-1], count))
        force[..., dofs], mean[..., dofs] = self.force, self.mean_force
        return replace(self, force=force, mean_force=mean)


def _joined_groups(one: DriftDrag, other: DriftDrag) -> DriftDrag:
    """Return the sum of two drags, by listing the groups of one after those of the other."""
    arrays = {
        name: np.concatenate([getattr(one, name), getattr(other, name)], axis=1)
        for name in ("force", "waves", "slow")
    }
    return replace(one, **arrays, mean_force=one.mean_force + other.mean_force)


def damped(drift: QTF, heading: float, drag: DriftDrag) -> QTF:
    """Return the QTF of one heading [rad] plus the QTF of the drag in one load case."""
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

    `drift` has the waves at the members, and `rates` the platform velocities in these waves.

    Source: Chakrabarti (1984).
    """
    surface = drift.surface
    assert surface is not None

    # u along both resisted directions, and η, per metre of wave amplitude.
    platform_velocity = _per_amplitude(rates.waves, rates, surface.omega[None])
    relative = surface.velocity - surface.drag.motion @ platform_velocity
    elevation = surface.elevation - surface.drag.rise @ (platform_velocity / (1j * surface.omega))
    band_std = np.sqrt(surface.variance[:, None])
    mean_force = surface.drag.mean_force(band_std * relative, band_std * elevation)

    # The varying force takes u only along the direction in which it is largest.
    # Indices: sea state s, element e, its directions of drag a and b, and frequency k.
    vector = relative.reshape(len(relative), -1, 2, relative.shape[-1])
    covariance = np.einsum("seak,sebk,sk->seab", vector, vector.conj(), surface.variance).real
    std, cos, sin = main_direction(covariance)
    velocity = cos[..., None] * vector[:, :, 0] + sin[..., None] * vector[:, :, 1]
    direction = np.stack([cos, sin], axis=-1)[..., None]

    # These are E[f'], E[f'''] / 2 and cov(u, η).
    slope, d_slope = _mean_drag_slope(surface.drag, covariance, direction, std)
    cross_covariance = (velocity * elevation.conj()).real @ surface.variance[..., None]

    # Each member gives two terms, u η and u². `DriftDrag` stores the QTF of a product a b as
    # `waves` = a and `slow` = b* / 4, at the few frequencies of `drift`.
    velocity = np.take_along_axis(velocity, surface.indices[:, None], axis=-1)
    elevation = np.take_along_axis(elevation, surface.indices[:, None], axis=-1)
    return DriftDrag(
        omega=drift.omega,
        force=np.hstack([slope, cross_covariance * d_slope]),
        waves=np.hstack([velocity, velocity]),
        slow=np.hstack([elevation, velocity]).conj() / 4,
        mean_force=mean_force,
    )


def _mean_drag_slope(
    drag: SurfaceDrag, covariance: np.ndarray, direction: np.ndarray, std: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the mean slope E[df/du] of the drag f, and its derivative by the variance of u.

    The relative velocity has the `covariance` (cases, elements, 2, 2). u is its component along a
    `direction` (cases, elements, 2, 1), with the standard deviation `std` (cases, elements). The
    derivative is a forward difference. Both results are (cases, elements, dofs).
    """
    slope = (drag.slope(covariance) @ direction)[..., 0]
    stepped_slope = (drag.slope((1 + STEP) * covariance) @ direction)[..., 0]
    variance_step = STEP * np.maximum(std, _MIN_STD)[..., None] ** 2
    return slope, (stepped_slope - slope) / variance_step


def drag_in_groups(
    drift: SlowDrift,
    groups: ElementGroups,
    rates: PlatformRates,
    receptance: np.ndarray,
    asymmetric: bool,
) -> DriftDrag:
    """Return the QTF that drag adds because it damps the slow drift most in groups of high waves.

    Below, a "group" is always a set of drag elements that move alike. Its relative velocity has the
    standard deviation σ, and is the sum of a wave-frequency part w with the transfer function W and
    a slow drift v with the QTF V. The drag 2 |w| v on the slow drift has the QTF
    (W(ω) g(ω') + W*(ω') g*(ω)) / (√(2π) σ), as the module's docstring explains, with

        g₀(ω') = 2 ∫ S(ω) W*(ω) V(ω, ω') dω,
        g(ω') = g₀(ω') - W*(ω') / (4 σ²) · Re ∫ S W g₀ dω.

    The result stores W as `waves` and g as `slow`. Its QTF changes V in turn, so g and V are
    iterated, starting from g = 0.

    Parameters
    ----------
    drift : SlowDrift
        The QTF without drag, and the wave spectra S.
    groups : ElementGroups
        The drag elements, from `group_elements`.
    rates : PlatformRates
        Platform velocities in the response to the waves.
    receptance : (cases, dofs, dofs, frequencies) complex array
        Platform motions per unit of force on the platform.
    asymmetric : bool
        Whether the drag has a term in u², as it has in a current or on one-sided plates.
    """
    in_bands, std = relative_velocity(groups, rates)
    wave_velocity = _per_amplitude(in_bands, rates, drift.omega)  # W
    cases, _, waves = wave_velocity.shape
    # Only the DOFs that contribute to the relative velocity take part in the iteration.
    dofs = np.flatnonzero(_motion_fractions(groups, rates, std) > _MIN_FRACTION)
    drag = DriftDrag(
        omega=drift.omega,
        force=1.5 * C3 * groups.force[..., dofs] / std[..., None],  # 1.5 c3 = 1 / √(2π)
        waves=wave_velocity,
        slow=np.zeros_like(wave_velocity),
        mean_force=np.zeros((cases, len(dofs))),
    )

    # The forces that drive the slow drift do not depend on it, and are summed before the iteration.
    driving_qtf = drift.transfer
    if asymmetric:
        # With g = W* / 4, `DriftDrag.transfer` is the QTF of a force proportional to w².
        force_per_square = groups.quadratic / std[..., None] ** 2
        viscous = replace(drag, force=force_per_square, slow=wave_velocity.conj() / 4).transfer
        driving_qtf = driving_qtf + viscous
        drag = replace(drag, viscous_drift=viscous)
    if drift.surface is not None:
        at_surface = drag_at_surface(drift, rates)
        driving_qtf = driving_qtf + at_surface.transfer
    driving_qtf = driving_qtf[..., dofs]

    motion = groups.motion[:, :, None, dofs]
    # The mobility is the platform velocity per unit force, at each difference frequency ω - ω'.
    mobility = _difference_mobility(drift, rates.omega, receptance[:, dofs[:, None], dofs])
    weight = 2 * drift.variance[:, None].astype(np.float32) * wave_velocity.conj()  # 2 S W* dω
    for _ in range(_ROUNDS):
        # Indices: sea state s, DOFs a and b, and the wave frequencies i and j.
        platform_velocity = np.einsum("sabij,sijb->sija", mobility, driving_qtf + drag.transfer)
        integral = weight @ platform_velocity.reshape(cases, waves, waves * len(dofs))
        # The water has no slow velocity, so V is minus the velocity of the elements.
        g = -(integral.reshape(*wave_velocity.shape, len(dofs)) * motion).sum(axis=-1)
        # So far g is g₀ (cases, groups, waves). Re ∫ S W g₀ dω is the mean of w² v.
        mean_w2_v = (wave_velocity * g).real @ drift.variance[..., None]
        g -= mean_w2_v / (4 * std[..., None] ** 2) * wave_velocity.conj()
        drag = replace(drag, slow=g)

    # Return from the DOFs of the iteration to all six, and append the drag above still water.
    mean_force = 2 * (mean_w2_v.mT @ drag.force)[:, 0]
    drag = replace(drag, mean_force=mean_force).among(dofs, groups.force.shape[-1])
    return drag if drift.surface is None else _joined_groups(drag, at_surface)


def changed_spectra(drift: SlowDrift, drag: DriftDrag, omega: np.ndarray) -> np.ndarray:
    """Return the change (cases, frequencies, dofs, dofs) of the slow-drift force spectra by drag.

    At a difference frequency μ of `omega` [rad/s], the spectra are 8 ∫ S(ω + μ) S(ω) T Tᴴ dω. If
    the drag has the part D in the QTF T, it changes T Tᴴ by T Dᴴ + D (T - D)ᴴ.

    Source: Pinkster (1980), for the spectra.
    """
    drag_qtf = drag.transfer if drag.viscous_drift is None else drag.transfer + drag.viscous_drift
    total_qtf = drift.transfer + drag_qtf
    cases, waves, _, dofs = total_qtf.shape
    eight_s = 8 * drift.variance / drift.step[:, None]

    # Diagonal j of a QTF has μ = j steps. A last entry of zero serves all higher frequencies.
    change = np.zeros((cases, waves + 1, dofs, dofs), dtype=_Complex)
    for j in range(waves):
        lower = np.arange(waves - j)  # indices of the lower frequency ω of each pair
        total = total_qtf[:, lower + j, lower]
        added = drag_qtf[:, lower + j, lower]
        weight = (eight_s[:, j:] * drift.variance[:, : waves - j]).astype(np.float32)[..., None]
        change[:, j] = (total * weight).mT @ added.conj()
        change[:, j] += (added * weight).mT @ (total - added).conj()

    # Interpolate from the multiples of the step to `omega`.
    index = np.minimum(omega / drift.step[:, None], waves)
    return np.moveaxis(_interpolated(np.moveaxis(change, 1, -1), index), -1, 1)


def _motion_fractions(groups: ElementGroups, rates: PlatformRates, std: np.ndarray) -> np.ndarray:
    """Return the largest fraction (dofs,) of each platform motion in the relative velocities."""
    size = np.sqrt((np.abs(rates.waves) ** 2).sum(axis=(2, 3)))
    return (np.abs(groups.motion) * size[:, None] / std[..., None]).max(axis=(0, 1))


def _difference_mobility(drift: SlowDrift, omega: np.ndarray, receptance: np.ndarray) -> np.ndarray:
    """Return the platform velocity per force at the difference frequency of each pair of waves.

    The `receptance` (cases, dofs, dofs, frequencies) is given at `omega` [rad/s]. The result has
    the shape (cases, dofs, dofs, waves, waves).
    """
    cases, waves = drift.omega.shape
    dofs = receptance.shape[1]
    step = drift.step[:, None, None]

    # The waves are equally spaced, so their difference frequencies are multiples of `step`. The
    # mobility iω × receptance is averaged around each multiple, so that a narrow resonance counts
    # with its area. The triangular `window` has the shape (cases, frequencies, multiples).
    window = np.maximum(1 - np.abs(omega[:, None] / step - np.arange(waves)), 0.0)
    window *= integration_weights(omega)[:, None] / step
    mobility = (1j * omega * receptance).reshape(cases, dofs * dofs, len(omega)).astype(_Complex)
    mobility = mobility @ window.astype(_Complex)

    # Negative frequencies have the complex conjugate; they fill half of the window around zero.
    mobility[..., 0] = 2 * mobility[..., 0].real
    two_sided = np.concatenate([mobility[..., :0:-1].conj(), mobility], axis=-1)
    two_sided = two_sided.reshape(cases, dofs, dofs, 2 * waves - 1)
    # This view is the Toeplitz matrix whose entry [i, j] is the value at i - j steps.
    return sliding_window_view(two_sided, waves, axis=-1)[..., ::-1]


def _per_amplitude(values: np.ndarray, rates: PlatformRates, omega: np.ndarray) -> np.ndarray:
    """Return transfer functions (cases, signals, waves) at frequencies (cases, waves) [rad/s].

    `values` (cases, signals, 1, frequencies) is the response to the long-crested waves of `rates`.
    """
    transfer = values[:, :, 0] / np.maximum(rates.amplitude[:, :1], np.finfo(np.float32).tiny)
    return _interpolated(transfer, np.interp(omega, rates.omega, np.arange(len(rates.omega))))


def _interpolated(values: np.ndarray, index: np.ndarray) -> np.ndarray:
    """Interpolate values (cases, ...) linearly on their last axis, at indices (cases, points).

    The indices are fractional positions along that axis.
    """
    index = np.expand_dims(index, tuple(range(index.ndim - 1, values.ndim - 1)))
    below = np.minimum(index.astype(int), values.shape[-1] - 2)
    weight = (index - below).astype(values.real.dtype)
    low, high = (np.take_along_axis(values, below + k, axis=-1) for k in (0, 1))
    return (1 - weight) * low + weight * high
