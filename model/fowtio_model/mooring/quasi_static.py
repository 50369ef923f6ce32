"""Quasi-static moorings as a force, statistically linearised over the motion of the floater.

Mean force, stiffness and tensions are expected values over a Gaussian motion. They are integrated
with three Gauss-Hermite points along each principal axis of the motion.

Source: Roberts and Spanos (1990), chapter 5.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

import numpy as np

from fowtio_model.dynamics.dofs import PLATFORM, Dofs
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import (
    Channel,
    Force,
    LinearisedForce,
    LinearTerms,
    NonlinearForce,
    relative_change,
)
from fowtio_model.dynamics.motion import Motion
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.mooring.network import PER_LINE
from fowtio_model.mooring.system import (
    MooringForces,
    MooringSystem,
    mooring_forces,
    mooring_state,
    tension_names,
)
from fowtio_model.reuse import cached_property

MAX_TRANSLATION = 0.05  # Newton step over the water depth
MAX_ROTATION = 0.2  # Newton step [rad]
NEGLIGIBLE_MOTION = 5e-6  # of the water depth
MIN_RELAXATION = 0.05
STALLED_AFTER = 30  # updates
INITIAL_RADIUS = 0.2  # change of a principal variance over the largest one
_CATENARY_STEP = 0.5  # s at full scale, in time series
_IMBALANCE = 5e-7  # of the largest tension, that may remain on a connect point in time series
_LINES_PER_BLOCK = 3000  # lines times instants that are solved together
_NODE, _WEIGHT = np.sqrt(3.0), 1 / 6  # outer points of the Gauss-Hermite rule
LEVELS = np.linspace(-4.5, 4.5, 19)  # standard deviations, for tensions with a kink
_PROBABILITY = np.exp(-(LEVELS**2) / 2) / np.exp(-(LEVELS**2) / 2).sum()


@dataclass(frozen=True, eq=False, kw_only=True)
class MeanRestoring:
    """Expected mooring loads in the Gaussian motions of several load cases, in SI units.

    Attributes
    ----------
    mean, covariance : (cases, dofs), (cases, dofs, dofs) array
        Moments of the floaters' position.
    force, stiffness : (cases, dofs), (cases, dofs, dofs) array
        Force on the floaters, and minus its derivative.
    tension, gradient : (cases, 2 lines), (cases, 2 lines, dofs) array
        Tension at the fairleads, then at the anchors, and its derivative.
    clipped_tensions : (cases, 2 lines, levels) array, optional
        Tensions at the `LEVELS` of their linear part, where friction reduces them to zero at times.
        All others are zero. Only the result of the iteration has them.
    """

    mean: np.ndarray
    covariance: np.ndarray
    force: np.ndarray
    stiffness: np.ndarray
    tension: np.ndarray
    gradient: np.ndarray
    clipped_tensions: np.ndarray | None = None

    def extrapolated_to(self, mean: np.ndarray) -> MeanRestoring:
        """Extrapolate force and tensions to other mean positions (cases, dofs)."""
        step = (mean - self.mean)[..., None]
        force = self.force - (self.stiffness @ step)[..., 0]
        return replace(
            self, mean=mean, force=force, tension=self.tension + (self.gradient @ step)[..., 0]
        )


@dataclass(frozen=True, eq=False)
class QuasiStaticMooring(Force):
    """Elastic catenaries on the six motions of each floater. Its result is a `MeanRestoring`.

    The coordinates of the mooring system refer to the reference points of these bodies.
    """

    system: MooringSystem
    dofs: Dofs = PLATFORM.dofs
    name: str = "mooring stiffness"

    @classmethod
    def stack(cls, designs: Sequence[Self]) -> Force:
        """Stack mooring systems that differ in the positions of points and in line properties."""
        names = ("position", *PER_LINE)
        arrays: dict[str, Any] = {
            n: np.stack([getattr(d.system, n) for d in designs]) for n in names
        }
        return replace(designs[0], system=replace(designs[0].system, **arrays))

    def static(self, position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Solve the catenaries; raise ValueError if a line has no solution."""
        state = mooring_state(self.system, position)
        return state.force, state.stiffness

    def max_step(self) -> np.ndarray:
        """Return steps that keep the lines within reach of their anchors."""
        return np.where(self._rotations, MAX_ROTATION, MAX_TRANSLATION * self.system.length_scale)

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearisedForce:
        """Return the force, beginning with the tangent stiffness."""
        return _AveragedMooring(self, position)

    def in_time(
        self, record: PeriodicRecord, position: np.ndarray, result: MeanRestoring
    ) -> NonlinearForce:
        """Return the catenaries at the instantaneous position, about their mean stiffness."""
        return _Catenaries(self, record, position, result)

    def channels(self, position: np.ndarray) -> list[Channel]:
        """Return the fairlead tensions "NAME.T[1]", ..., linearised by their tangent."""
        state = mooring_state(self.system, position)
        lines = zip(state.fairlead_tension, state.tension_gradient, strict=True)
        return [
            Channel(f"{self.name}.T[{k}]", "N", mean=tension, position=gradient)
            for k, (tension, gradient) in enumerate(lines, start=1)
        ]

    @property
    def _rotations(self) -> np.ndarray:
        return np.arange(self.system.motions) % 6 >= 3

    @cached_property
    def scale(self) -> np.ndarray:
        """Fairlead displacement over the water depth (1 or cases, dofs) per unit of each motion."""
        fairleads = self.system.position[..., self.system.points["vessel"], :]
        length = self.system.length_scale
        lever = np.linalg.norm(fairleads, axis=-1).max(axis=-1, initial=length / 200)
        return np.reshape(lever, (-1, 1)) ** self._rotations / length

    def averaged(self, mean: np.ndarray, covariance: np.ndarray) -> MeanRestoring:
        """Return the expected loads in Gaussian motions, by Gauss-Hermite quadrature.

        The motions have a `mean` (cases, dofs) and a `covariance` (cases, dofs, dofs). The
        catenaries are solved at the mean, and at ±√3 σ along each principal axis.
        """
        # The scale makes translations and rotations comparable. Axes without motion are skipped.
        variance, axes = np.linalg.eigh(covariance * self.scale[:, None] * self.scale[..., None])
        std = np.sqrt(np.where(variance > NEGLIGIBLE_MOTION**2, variance, 0.0))
        excursions = _NODE * std[..., None] * axes.mT / self.scale[:, None]  # (cases, axes, dofs)
        nodes = excursions[:, std.any(axis=0)]
        points = np.concatenate([np.zeros_like(mean[:, None]), nodes, -nodes], axis=1)
        state = mooring_state(self.system, mean + points.swapaxes(0, 1))

        def expected(*parts: np.ndarray) -> np.ndarray:
            """Return f(mean) + Σ (f(node) - f(mean)) / 6 of some quantities, side by side."""
            values = np.concatenate(parts, axis=2)
            return values[0] + _WEIGHT * (values[1:] - values[0]).sum(axis=0)

        return MeanRestoring(
            mean=mean,
            covariance=covariance,
            force=expected(state.force),
            stiffness=expected(state.stiffness),
            tension=expected(state.fairlead_tension, state.anchor_tension),
            gradient=expected(state.tension_gradient, state.anchor_tension_gradient),
        )

    def with_unloaded_anchors(self, restoring: MeanRestoring) -> MeanRestoring:
        """Correct the mean and the gradient of anchor tensions that friction zeroes at times.

        Seabed friction can take up the whole tension before it reaches the anchor. The anchor
        tension is then zero over a range of offsets, and has a kink where it begins to rise.
        The three Gauss-Hermite points of `averaged` do not resolve this kink, and the mean slope
        would give up to 15 % too little standard deviation. Such a tension gets the slope that
        reproduces its variance. `clipped_tensions` tabulates it where the linearised fairlead
        tension lies `LEVELS` standard deviations from its mean.
        """
        fairlead_gradient, anchor_gradient = np.split(restoring.gradient, 2, axis=1)
        fairlead_mean, anchor_mean = np.split(restoring.tension, 2, axis=1)
        cross_covariance = fairlead_gradient @ restoring.covariance  # of tension and motion
        fairlead_std = np.sqrt(np.abs((cross_covariance * fairlead_gradient).sum(axis=-1)))
        # An anchor tension may reach zero if its mean is below four of its standard deviations.
        # It varies up to 1.5 times as much as that at the fairlead, hence the factor 6.
        near_zero = (self.system.seabed_friction > 0) & (anchor_mean < 6 * fairlead_std)
        lines = np.flatnonzero(near_zero.any(axis=0))
        if not len(lines):
            return replace(
                restoring, clipped_tensions=np.zeros((*restoring.tension.shape, len(LEVELS)))
            )

        # Each line is solved at the most likely offset for each level of its fairlead tension.
        fairlead_std = np.where(fairlead_std > 0, fairlead_std, np.inf)
        directions = (cross_covariance / fairlead_std[..., None])[:, lines].swapaxes(0, 1)
        offsets = restoring.mean + np.multiply.outer(LEVELS, directions)
        tension = np.zeros((len(LEVELS), *fairlead_std.shape))  # (levels, cases, lines)
        tension[..., lines] = _anchor_tensions(self.system, lines, offsets)
        # An anchor that is loaded only beyond three standard deviations counts as never loaded.
        tension *= tension[np.abs(LEVELS) <= 3].any(axis=0)

        # Mean and σ over the Gaussian levels replace those of the tensions that reach zero.
        mean = np.tensordot(_PROBABILITY, tension, 1)
        std = np.sqrt(np.tensordot(_PROBABILITY, (tension - mean) ** 2, 1))
        kinked = near_zero & (tension.min(axis=0) == 0)
        matching_gradient = (std / fairlead_std)[..., None] * fairlead_gradient
        anchor_gradient = np.where(kinked[..., None], matching_gradient, anchor_gradient)
        clipped = np.dstack([0 * tension, tension * kinked])  # fairleads (zero), then anchors
        return replace(
            restoring,
            tension=np.hstack([fairlead_mean, np.where(kinked, mean, anchor_mean)]),
            gradient=np.hstack([fairlead_gradient, anchor_gradient]),
            clipped_tensions=np.moveaxis(clipped, 0, -1),
        )


def _anchor_tensions(system: MooringSystem, lines: np.ndarray, offsets: np.ndarray) -> np.ndarray:
    """Return the anchor tensions (levels, cases, lines) [N] of lines, each at its own offsets.

    `lines` are indices, and the `offsets` of the floater are (levels, lines, cases, dofs).
    """
    # Every line is solved at the offsets of every other, so only the diagonal is kept.
    tension = mooring_forces(system, offsets).anchor_tension[..., lines]
    return np.einsum("nkbk->nbk", tension)  # n: level, k: line, b: case


class _Catenaries(NonlinearForce):
    """The lines at all instants of a record, each solved from its shape in the last motion."""

    def __init__(
        self,
        force: QuasiStaticMooring,
        record: PeriodicRecord,
        position: np.ndarray,
        restoring: MeanRestoring,
    ):
        """Solve the lines at the mean position, as the start for every block of instants.

        The motion in the `record` is measured from the static equilibrium `position` (dofs,).
        `restoring` holds the statistically linearised loads of the same load case.
        """
        self.system = force.system
        self.record = record
        self.position = position
        self.restoring = restoring
        self.steady, _ = force.static(position)
        self.linear_part = LinearTerms(stiffness=restoring.stiffness)
        if force.name == QuasiStaticMooring.name:  # other moorings have channels of their own
            self.names = tension_names(len(restoring.tension) // 2)
        self.point_jacobian = _point_jacobian(force, restoring.mean)
        # All instants of a block take as many Newton steps as its worst one. With one block for
        # the whole record, the time per instant would grow with the duration.
        line_solutions = len(record.time(_CATENARY_STEP)) * len(self.system.ends)
        at_mean = mooring_forces(self.system, restoring.mean)
        self.blocks = [at_mean] * math.ceil(line_solutions / _LINES_PER_BLOCK)

    def _solved(self, offsets: np.ndarray, last: MooringForces) -> MooringForces:
        """Return the forces at the offsets (times, dofs) of one block."""
        # A connect point that stayed behind would leave a short, stiff line far too taut or slack.
        points = last.point_position + np.tensordot(offsets - last.offset, self.point_jacobian, 1)
        near = replace(last, point_position=points)
        return mooring_forces(self.system, offsets, near, _IMBALANCE)

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return force and tensions of the exact catenaries, less their linearisation.

        `motion` has the amplitudes (harmonics, dofs); the result is (harmonics, dofs + tensions).
        """
        linear = self.restoring
        displacement = self.record.series(motion, _CATENARY_STEP)
        position = self.position + displacement
        # The instants are solved in blocks, each starting from its solution in the previous call.
        offsets = np.array_split(position, len(self.blocks))
        self.blocks = list(map(self._solved, offsets, self.blocks, strict=True))

        force = np.vstack([block.force for block in self.blocks])
        # The equations already have the linear force -K x and the `steady` force of the
        # equilibrium.
        force += displacement @ linear.stiffness.T - self.steady
        tension = np.block(
            [[block.fairlead_tension, block.anchor_tension] for block in self.blocks]
        )
        tension -= linear.tension + (position - linear.mean) @ linear.gradient.T
        # `names` lists the tension channels. It is empty for moorings with channels of their own.
        return self.record.amplitudes(np.hstack([force, tension[:, : len(self.names)]]))


def _point_jacobian(force: QuasiStaticMooring, offset: np.ndarray) -> np.ndarray:
    """Return d(point positions) / d(offset) (dofs, points, 3), by central differences.

    The points of free bodies get zeros, because a linear change would deform these bodies.
    """
    system = force.system
    steps = 1e-3 * force.max_step()
    offsets = offset + np.array([np.diag(steps), -np.diag(steps)])
    ahead, behind = mooring_forces(system, offsets).point_position
    rates = (ahead - behind) / (2 * steps[:, None, None])
    rates[:, system.point_body > 0] = 0.0
    return rates


@dataclass(frozen=True, eq=False)
class _Coefficients:
    """The expected loads, and the state of the iteration on the covariance that they belong to."""

    restoring: MeanRestoring
    error: np.ndarray  # (cases, 2), of the principal standard deviations before the last update
    relaxation: np.ndarray  # (cases,)
    updates: np.ndarray  # (cases,)
    radius: np.ndarray  # (cases,) largest relative change of the covariance once it has stalled


@dataclass(frozen=True, eq=False)
class _AveragedMooring(LinearisedForce):
    force: QuasiStaticMooring
    position: np.ndarray
    stage = 2

    @cached_property
    def rest(self) -> MeanRestoring:
        no_motion = np.zeros((*self.position.shape, self.force.system.motions))
        return self.force.averaged(self.position, no_motion)

    def initial(self) -> _Coefficients:
        """Start the iteration from the mooring loads of a floater at rest."""
        # The trust radius limits the relative change of the covariance if the iteration stalls.
        radius = np.full(1, INITIAL_RADIUS)
        return _Coefficients(
            self.rest,
            error=np.zeros((1, 2)),
            relaxation=np.ones(1),
            updates=np.zeros(1),
            radius=radius,
        )

    def terms(self, coefficients: _Coefficients) -> LinearTerms:
        restoring = coefficients.restoring.extrapolated_to(self.rest.mean)
        return LinearTerms(
            stiffness=restoring.stiffness, mean_force=restoring.force - self.rest.force
        )

    def update(self, motion: Motion, coefficients: _Coefficients) -> _Coefficients:
        """Return the loads averaged over a covariance that has moved towards that of the motion.

        The new covariance is C + step (C_motion - C). A full step can overshoot, because stiffer
        moorings reduce the motion. The step (cases,) is therefore Aitken's relaxation factor,
        subject to two limits.
        """
        old_covariance = coefficients.restoring.covariance
        # The two largest principal σ (cases, 2) over the water depth; the larger one is last.
        old_std = self._principal_std(old_covariance)
        new_std = self._principal_std(motion.covariance)
        error = new_std - old_std
        last_error = coefficients.error

        relaxation = _aitken_relaxation(coefficients.relaxation, last_error, error)

        # An undamped resonance must not take the lines out of reach in one step.
        max_std = old_std[:, -1] + MAX_TRANSLATION
        step = relaxation * (max_std / np.maximum(new_std[:, -1], max_std)) ** 2

        # The iteration can stall, because the variance of an unresolved resonance jumps whenever
        # the stiffness moves it across a frequency of the grid. A variance may then change by at
        # most `radius` times the largest one. As in bisection, an overshoot halves that radius.
        stalled = coefficients.updates >= STALLED_AFTER
        overshot = (last_error * error).sum(axis=1) < 0
        radius = coefficients.radius
        radius = np.where(stalled, radius * np.where(overshot, 0.5, 1.2), radius)
        variance = old_std**2
        variance_change = np.abs(new_std**2 - variance).max(axis=1) + 1e-30
        trusted_step = radius * variance[:, -1] / variance_change
        step = np.where(stalled, np.minimum(step, trusted_step), step)

        covariance = old_covariance + step[:, None, None] * (motion.covariance - old_covariance)
        restoring = self.force.averaged(motion.mean, covariance)
        return _Coefficients(restoring, error, relaxation, coefficients.updates + 1, radius)

    def residual(self, motion: Motion, coefficients: _Coefficients) -> np.ndarray:
        """Return how far the `motion` is from the one over which the mooring loads were averaged.

        The result (cases,) is the largest relative mismatch of mean position, σ and mean tension.
        The first two are relative to the σ of the motion.
        """
        restoring = coefficients.restoring
        std = self._principal_std(motion.covariance)
        mean_error = np.linalg.norm((motion.mean - restoring.mean) * self.force.scale, axis=1)
        std_error = np.linalg.norm(std - self._principal_std(restoring.covariance), axis=1)
        tension_error = relative_change(
            restoring.tension, restoring.extrapolated_to(motion.mean).tension
        )
        size = np.linalg.norm(std, axis=1) + NEGLIGIBLE_MOTION
        return np.maximum(np.maximum(mean_error, std_error) / size, tension_error)

    def result(self, motion: Motion, coefficients: _Coefficients) -> MeanRestoring:
        return self.force.with_unloaded_anchors(coefficients.restoring.extrapolated_to(motion.mean))

    def _principal_std(self, covariance: np.ndarray) -> np.ndarray:
        """Return the two largest principal standard deviations (cases, 2) of the scaled motion."""
        scale = self.force.scale
        return np.sqrt(
            np.abs(np.linalg.eigvalsh(covariance * scale[:, None] * scale[..., None])[:, -2:])
        )


def _aitken_relaxation(
    last_relaxation: np.ndarray, last_error: np.ndarray, error: np.ndarray
) -> np.ndarray:
    """Return the next relaxation factor (cases,) of a fixed-point iteration, by Aitken's method.

    With the last error e₀ and the present one e₁ (cases, components), the factor is multiplied by
    e₀ · (e₀ − e₁) / |e₀ − e₁|². It is doubled if that is not positive, or if e₀ is zero, as in the
    first update.
    """
    change = last_error - error
    secant = ((last_error * change).sum(axis=1) + 1e-30) / ((change**2).sum(axis=1) + 1e-30)
    growth = np.where(last_error.any(axis=1) & (secant > 0), secant, 2.0)
    return np.clip(last_relaxation * growth, MIN_RELAXATION, 1.0)
