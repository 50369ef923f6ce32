"""Morison drag as forces: its statistical linearisation, and the terms of higher order.

Theory: docs/theory/floater.md#hull
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Self, TypeGuard

import numpy as np

from fowtio_model.conventions import STANDARD_GRAVITY
from fowtio_model.dynamics.dofs import PLATFORM, Body, Dofs, reindex
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import (
    Force,
    LinearisedForce,
    LinearTerms,
    NonlinearForce,
    relative_change,
)
from fowtio_model.dynamics.motion import Motion
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.frequencies import integration_weights
from fowtio_model.hydro.drag.drift_damping import (
    DriftDrag,
    changed_spectra,
    drag_in_groups,
    slow_drift,
)
from fowtio_model.hydro.drag.elements import (
    DragMembers,
    high_pass,
    joined_drag,
    steady_drag_stiffness,
)
from fowtio_model.hydro.drag.levers import RotatedLevers
from fowtio_model.hydro.drag.linearisation import (
    HARMONIC,
    DragElements,
    DragProblem,
    QuadraticDamping,
    coefficients_at_rest,
    damping_and_force,
    drag_coefficients,
    drag_problem,
    elements_in_waves,
    relative_covariance,
)
from fowtio_model.hydro.drag.surface import SurfaceDrag
from fowtio_model.hydro.drag.third_order import (
    ElementGroups,
    PlatformRates,
    ThirdOrderTerms,
    group_elements,
    third_order_terms,
)
from fowtio_model.hydro.slow_drift import DriftingSea

_ROTATIONS = PLATFORM.dofs[3:]  # other bodies keep their levers at rest
_MIN_AMPLITUDE = 1e-6  # of the largest; the powers of smaller ones underflow in single precision


@dataclass(frozen=True, eq=False)
class MorisonDrag(Force):
    """Quadratic drag of members on a body, linearised for a Gaussian velocity (Borgman 1967).

    Its result is the damping matrix (cases, dofs, dofs). All members must have the same
    high-pass filter, if any; the result is then the constant matrix that dissipates the same power.

    Attributes
    ----------
    depth, gravity : float
        Water depth [m] and acceleration of gravity [m/s²], for the wave kinematics.
    current : (elements, 3) array, optional
        Steady current at the members [m/s]. Its mean force is not part of this force.
    quadratic_damping, quadratic_motion : (speeds, speeds), (speeds, dofs) array, optional
        See `QuadraticDamping`. By default it acts on the body's degrees of freedom.
    model : str
        Velocity of the linearisation: "relative" between water and element, "body" of the element
        alone, or "global" with one coefficient for all strips and one for all end plates.
    designs : int
        Number of designs whose members are listed one after another; see `stack`.
    doppler : tuple of float
        Surface current (x, y) [m/s] that shifts the wave kinematics; empty for none.
    """

    members: DragMembers
    depth: float
    body: Body = PLATFORM
    name: str = "Morison drag"
    gravity: float = STANDARD_GRAVITY
    current: np.ndarray | None = None
    quadratic_damping: np.ndarray | None = None
    quadratic_motion: np.ndarray | None = None
    model: str = "relative"
    designs: int = 1
    doppler: tuple[float, ...] = ()
    _elements: dict[tuple[bytes, bytes], DragElements] = field(
        default_factory=dict, init=False, repr=False
    )

    def __post_init__(self) -> None:
        object.__setattr__(self, "dofs", self.body.dofs)
        if np.any(self.members.cutoff != self.cutoff):
            raise ValueError(f"force {self.name!r}: use one MorisonDrag for each cut-off frequency")

    @property
    def cutoff(self) -> float:
        """Cut-off frequency of the high-pass filter on the relative velocity [rad/s]."""
        return float(self.members.cutoff.max(initial=0.0))

    def filtered(self, motion: Motion) -> Motion:
        """Return a motion with the spectra of the filtered one."""
        if not self.cutoff:
            return motion
        gain = np.abs(high_pass(motion.omega, self.cutoff))
        return replace(motion, amplitude=gain * motion.amplitude)

    @classmethod
    def stack(cls, designs: Sequence[Self]) -> MorisonDrag:
        """Return the drag of several designs as one force, with equally many elements for each."""
        damping = np.array([design.quadratic_damping for design in designs])
        if np.any(damping != damping[0]):
            raise ValueError("the designs of a batch need the same quadratic damping matrix")

        # A design with fewer elements repeats its last one, with a drag factor of zero.
        index = np.arange(max(len(design.members) for design in designs))
        parts = []
        for design in designs:
            count = len(design.members)
            padded = design.members.take(np.minimum(index, count - 1))
            parts.append(replace(padded, factor=padded.factor * (index < count)))
        return replace(designs[0], members=joined_drag(parts), designs=len(designs))

    def elements(self, omega: np.ndarray, heading: np.ndarray) -> DragElements:
        """Return the elements with their water velocities in unit waves; cache the last result."""
        key = omega.tobytes(), heading.tobytes()
        if key not in self._elements:
            self._elements.clear()
            self._elements[key] = elements_in_waves(
                self.members,
                omega,
                heading,
                depth=self.depth,
                gravity=self.gravity,
                current=None if self.cutoff else self.current,  # the filter removes a steady flow
                body=self.body,
                designs=self.designs,
                doppler=self.doppler,
            )
        return self._elements[key]

    def problem(self, excitation: Excitation) -> DragProblem:
        """Return what the iteration of the drag needs and can compute once, without the motion.

        That is the elements, the covariance of the water velocity at them in the waves of the
        `excitation`, and the additional quadratic damping.
        """
        # By default that damping is zero, and its velocities are those of the body's DOFs.
        identity = np.eye(len(self.dofs))
        quadratic = QuadraticDamping(
            matrix=0 * identity if self.quadratic_damping is None else self.quadratic_damping,
            motion=identity if self.quadratic_motion is None else self.quadratic_motion,
        )

        # The drag sees the waves through its high-pass filter.
        gain = np.abs(high_pass(excitation.omega, self.cutoff))
        variance = excitation.wave_spectrum * (gain**2 * integration_weights(excitation.omega))
        elements = self.elements(excitation.omega, excitation.heading)
        problem = drag_problem(elements, quadratic, self.model, variance)
        return replace(problem, harmonic=excitation.regular)

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearisedForce:
        """Return the drag with the wave kinematics at the undisplaced members."""
        if self.cutoff:
            return _FilteredDrag(self.problem(excitation), self, excitation.omega)
        return _LinearDrag(self.problem(excitation))

    def in_time(
        self, record: PeriodicRecord, position: np.ndarray, result: np.ndarray
    ) -> NonlinearForce:
        """Return the quadratic drag of the relative velocity, about its linearised damping."""
        return _QuadraticDrag(self, record, position[0], damping=result)


def _signed_squares(velocity: np.ndarray, one_sided: np.ndarray) -> np.ndarray:
    """Return |u| u of velocities u (times, 2 × elements), plus u² on one-sided plates."""
    first, second = velocity[:, ::2], velocity[:, 1::2]
    speed = np.sqrt(first**2 + second**2) + one_sided.astype(velocity.dtype) * first
    return speed.repeat(2, axis=1) * velocity


class _QuadraticDrag(NonlinearForce):
    """The drag K |u| u in a periodic record, as a correction to its linearised `damping`."""

    def __init__(
        self, drag: MorisonDrag, record: PeriodicRecord, position: np.ndarray, damping: np.ndarray
    ) -> None:
        """Synthesise the time series of the water velocity at the drag elements in a wave record.

        `position` (dofs,) is the body's mean position, and `damping` (dofs, dofs) the linearised
        drag that the linear equations already contain.
        """
        self.drag = drag
        self.position = position
        self.record = record
        self.damping = damping
        self.linear_part = LinearTerms(damping=damping)
        problem = drag.problem(record.grid.batched())
        self.quadratic = problem.quadratic
        self.elements = elements = problem.elements.rounded()  # to single precision

        # The water velocity (times, 2 × elements) is that of the filtered waves plus the current.
        self.filter = np.r_[0.0, high_pass(record.omega[1:], drag.cutoff)][:, None]  # no mean
        design = 0  # a record has only one
        water = self.filter * record.in_waves(elements.water[design].transpose(2, 0, 1))
        current = np.zeros(elements.factors.size) if elements.current is None else elements.current
        # Each distinct velocity is synthesised once; `selection` copies it to its elements.
        self.water = record.series(water.astype(np.complex64)) @ elements.selection
        self.water += current.ravel()

        # The drag of the current alone belongs to the static equilibrium.
        self.steady = self._force(
            _signed_squares(current.reshape(1, -1), elements.one_sided[design])
        )
        # The linear equations also have the stiffness that it gives to the rotations.
        self.steady_stiffness = np.zeros((3, 3))
        if drag.current is not None:
            self.steady_stiffness = steady_drag_stiffness(drag.members, drag.current)[3:, 3:]

    def _force(self, squares: np.ndarray) -> np.ndarray:
        """Return the force (times, dofs) on the body for |u| u (times, 2 × elements)."""
        per_square = self.elements.factors.reshape(-1, 1) * self.elements.motion[0]
        return squares @ per_square.astype(squares.dtype)

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the quadratic minus the linearised drag, as amplitudes (frequencies, dofs).

        `motion` has the amplitudes of the displacement about the mean position, in the same shape.
        """
        record = self.record
        velocity = record.rate(motion)
        angles = reindex(self.position + record.series(motion), self.drag.dofs, _ROTATIONS)
        levers = RotatedLevers(self.drag.members, record, angles)

        # Time series of the water velocity relative to the elements of the rotated hull.
        design = 0  # a record has only one
        filtered = record.series(self.filter * velocity).astype(np.float32)  # by the high-pass
        relative = self.water - filtered @ self.elements.motion[design].T
        relative -= levers.added_velocity(self.filter)  # beyond the small-angle velocity

        squares = _signed_squares(relative, self.elements.one_sided[design])
        # `steady` is the drag of the current alone, which the static equilibrium already has.
        force = self._force(squares) - self.steady
        moment = levers.added_moment(squares) + angles @ self.steady_stiffness.T
        force += reindex(moment, _ROTATIONS, self.drag.dofs)
        force += self.quadratic.force(record.series(velocity).T).T  # HydroDyn's AddBQuad
        # The linear equations already have the force -B ẋ.
        return record.amplitudes(force) + velocity @ self.damping.T


@dataclass(frozen=True, eq=False)
class _LinearDrag(LinearisedForce):
    """Statistically linearised drag, whose coefficients are the `drag_coefficients`."""

    problem: DragProblem

    def initial(self) -> np.ndarray:
        return coefficients_at_rest(self.problem)

    def terms(self, coefficients: np.ndarray) -> LinearTerms:
        damping, force = damping_and_force(self.problem, coefficients)
        return LinearTerms(
            damping=damping, excitation=None if force is None else np.moveaxis(force, -1, 1)
        )

    def update(self, motion: Motion, coefficients: np.ndarray) -> np.ndarray:
        return drag_coefficients(self.problem, *velocity_products(self.problem, motion))

    def result(self, motion: Motion, coefficients: np.ndarray) -> np.ndarray:
        damping, _ = damping_and_force(self.problem, coefficients)
        return damping


@dataclass(frozen=True, eq=False)
class _FilteredDrag(_LinearDrag):
    """Linearised drag of a high-pass filtered velocity, whose damping depends on the frequency."""

    drag: MorisonDrag
    omega: np.ndarray

    def terms(self, coefficients: np.ndarray) -> LinearTerms:
        damping, force = damping_and_force(self.problem, coefficients)
        transfer = high_pass(self.omega, self.drag.cutoff)
        return LinearTerms(
            dynamic_stiffness=(1j * self.omega * transfer)[:, None, None] * damping[:, None],
            excitation=None if force is None else np.moveaxis(transfer * force, -1, 1),
        )

    def update(self, motion: Motion, coefficients: np.ndarray) -> np.ndarray:
        return super().update(self.drag.filtered(motion), coefficients)

    def result(self, motion: Motion, coefficients: np.ndarray) -> np.ndarray:
        """Return a constant damping matrix, scaled by the filter's RMS gain on each velocity."""
        filtered_variance = np.einsum("bii->bi", self.drag.filtered(motion).velocity_covariance)
        variance = np.einsum("bii->bi", motion.velocity_covariance)
        gain = np.sqrt(filtered_variance / np.where(variance > 0, variance, 1.0))
        return gain[..., None] * super().result(motion, coefficients) * gain[:, None]


def velocity_products(problem: DragProblem, motion: Motion) -> tuple[np.ndarray, np.ndarray]:
    """Return `rate_covariance` and `wave_rate` of a motion, as `drag_coefficients` takes them."""
    headings = problem.elements.water.shape[-2]  # the waves are the first inputs of a motion
    wave_rate = motion.velocity[:, :, :headings] * motion.amplitude[:, None, :headings]
    return motion.velocity_covariance, wave_rate


def _platform_rates(problem: DragProblem, motion: Motion) -> PlatformRates:
    """Split the platform velocities into those due to waves and the rest, in single precision."""
    headings = problem.elements.water.shape[-2]  # the waves are the first inputs of a motion
    significant = motion.amplitude > _MIN_AMPLITUDE * motion.amplitude.max(axis=-1, keepdims=True)
    velocity = (motion.velocity * significant[:, None]).astype(np.complex64)

    # The inputs are uncorrelated, so the cross spectra that they cause add up.
    others = velocity[:, :, headings:]  # (cases, dofs, inputs, frequencies)
    cross_spectra = (others[:, :, None] * others[:, None].conj()).sum(axis=3)
    return PlatformRates(
        omega=motion.omega.astype(np.float32),
        amplitude=(motion.amplitude * significant)[:, :headings].astype(np.float32),
        waves=np.ascontiguousarray(velocity[:, :, :headings]),
        non_wave_covariance=cross_spectra,
    )


def _receptance(motion: Motion) -> np.ndarray:
    return motion.receptance().astype(np.complex64, order="C")


def _element_groups(problem: DragProblem, motion: Motion, rates: PlatformRates) -> ElementGroups:
    """Return the groups of elements with similar velocities."""
    elements = problem.elements.rounded()
    covariance = relative_covariance(problem, *velocity_products(problem, motion))
    return group_elements(elements, problem.quadratic, covariance, rates)


@dataclass(frozen=True, eq=False)
class ThirdOrderDrag(Force):
    """The cubic term of a Morison drag, which its linearisation omits; see `third_order`.

    Attributes
    ----------
    beside_drift_damping : bool
        Whether a `DriftDamping` of this drag is among the forces. In a sea with a QTF, that force
        has the quadratic term of the drag; otherwise this one has it.
    """

    drag: MorisonDrag
    name: str = "third-order drag"
    beside_drift_damping: bool = False

    def __post_init__(self) -> None:
        object.__setattr__(self, "dofs", self.drag.dofs)

    @classmethod
    def stack(cls, designs: Sequence[Self]) -> Force:
        """Stack the Morison drag of the designs."""
        return replace(designs[0], drag=MorisonDrag.stack([design.drag for design in designs]))

    def linearise(
        self, position: np.ndarray, excitation: Excitation
    ) -> LinearTerms | LinearisedForce:
        """Return the force, which is evaluated once drag and moorings have converged."""
        if excitation.regular:  # the expansion is for Gaussian velocities
            return LinearTerms()
        has_quadratic = not (self.beside_drift_damping and _has_qtf(excitation))
        return _CubicDrag(self.drag.problem(excitation), self.drag, excitation.omega, has_quadratic)


@dataclass(frozen=True, eq=False)
class _CubicCoefficients:
    groups: ElementGroups
    terms: ThirdOrderTerms
    linear: np.ndarray  # drag coefficients of the motion that the terms belong to


@dataclass(frozen=True, eq=False)
class _CubicDrag(LinearisedForce):
    problem: DragProblem
    drag: MorisonDrag
    omega: np.ndarray
    has_quadratic: bool
    stage = 3

    @property
    def transfer(self) -> np.ndarray:
        """Transfer function (frequencies,) of the drag's high-pass filter; 1 without a filter."""
        return high_pass(self.omega, self.drag.cutoff).astype(np.complex64)

    def terms(self, coefficients: _CubicCoefficients) -> LinearTerms:
        """Return the cubic drag as a dynamic stiffness i ω B, a wave force and a force spectrum.

        The first two are multiplied by `transfer`, the drag's high-pass filter. The frequency axis
        moves from the last place to the second, after the load cases.
        """
        terms = coefficients.terms
        stiffness = 1j * self.omega.astype(np.float32) * self.transfer * terms.damping
        return LinearTerms(
            dynamic_stiffness=np.moveaxis(stiffness, -1, 1),
            excitation=np.moveaxis(self.transfer * terms.wave_force, -1, 1),
            residual_psd=np.moveaxis(terms.force_spectrum, -1, 1),
        )

    def update(self, motion: Motion, coefficients: _CubicCoefficients | None) -> _CubicCoefficients:
        """Return the cubic terms of the drag for a motion.

        The first call, whose `coefficients` are None, groups the elements with similar velocities;
        later calls reuse these groups. `self.transfer` is the drag's high-pass filter. The result
        also holds the linearised drag coefficients, for the test of convergence.
        """
        filtered = self.drag.filtered(motion)
        rates = _platform_rates(self.problem, filtered)
        groups = (
            coefficients.groups if coefficients else _element_groups(self.problem, filtered, rates)
        )
        if not self.has_quadratic:
            groups = replace(groups, quadratic=0 * groups.quadratic)
        terms = third_order_terms(groups, rates, self.transfer * _receptance(motion))
        return _CubicCoefficients(groups, terms, self._linear(motion))

    def residual(self, motion: Motion, coefficients: _CubicCoefficients) -> np.ndarray:
        return relative_change(coefficients.linear, self._linear(motion))

    def result(self, motion: Motion, coefficients: _CubicCoefficients) -> np.ndarray:
        return np.abs(coefficients.terms.kurtosis).max(axis=1)

    def _linear(self, motion: Motion) -> np.ndarray:
        """Return the coefficients of the linearised drag for a motion."""
        motion = self.drag.filtered(motion)
        return drag_coefficients(self.problem, *velocity_products(self.problem, motion))


@dataclass(frozen=True, eq=False)
class DragCoefficients(Force):
    """No force, but its result is the coefficients of a Morison drag, for loads in members."""

    drag: MorisonDrag
    dofs: Dofs = PLATFORM.dofs

    def __post_init__(self) -> None:
        object.__setattr__(self, "name", f"coefficients of {self.drag.name}")

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearisedForce:
        """Return the coefficients, which are evaluated once drag and moorings have converged."""
        return _LinearisedCoefficients(self.drag.linearise(position, excitation))


@dataclass(frozen=True, eq=False)
class _LinearisedCoefficients(LinearisedForce):
    drag: LinearisedForce
    stage = 3

    def terms(self, coefficients: np.ndarray) -> LinearTerms:
        return LinearTerms()

    def update(self, motion: Motion, coefficients: np.ndarray | None) -> np.ndarray:
        return self.drag.update(motion, coefficients)


@dataclass(frozen=True, eq=False)
class MeanDrag(Force):
    """The mean drag of the oscillating relative velocity, in a current or on one-sided plates."""

    drag: MorisonDrag
    name: str = "mean drag in waves and current"

    def __post_init__(self) -> None:
        object.__setattr__(self, "dofs", self.drag.dofs)

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearisedForce:
        """Return the force, whose coefficients are the mean drags (cases, 2 × elements) [N]."""
        return _MeanDrag(self.drag.problem(excitation), self.drag)


@dataclass(frozen=True, eq=False)
class _MeanDrag(LinearisedForce):
    problem: DragProblem
    drag: MorisonDrag
    stage = 2

    def terms(self, coefficients: np.ndarray) -> LinearTerms:
        return LinearTerms(mean_force=coefficients @ self.problem.elements.motion[0])

    def update(self, motion: Motion, coefficients: np.ndarray | None) -> np.ndarray:
        products = velocity_products(self.problem, self.drag.filtered(motion))
        increase = self.problem.elements.mean_force(relative_covariance(self.problem, *products))
        return increase.reshape(len(increase), -1)


@dataclass(frozen=True, eq=False)
class DriftDamping(Force):
    """The contribution of a Morison drag to the difference-frequency QTF; see `drift_damping`.

    It is a perturbation of the response with linearised drag, and is evaluated once.
    """

    drag: MorisonDrag
    surface: SurfaceDrag | None = None
    name: str = "drift damping"
    dofs: Dofs = PLATFORM.dofs

    def linearise(
        self, position: np.ndarray, excitation: Excitation
    ) -> LinearTerms | LinearisedForce:
        """Return the force, which acts on the slow drift of long-crested seas only."""
        if not _has_qtf(excitation):
            return LinearTerms()
        return _DriftDamping(self.drag.problem(excitation), excitation, self.surface)


class _DriftDamping(LinearisedForce):
    stage = 3

    def __init__(self, problem: DragProblem, sea: DriftingSea, surface: SurfaceDrag | None) -> None:
        self.problem = problem
        self.omega = sea.omega
        self.drift = slow_drift(sea.drift, sea.waves[:, 0], sea.heading[0], surface)

    def terms(self, coefficients: DriftDrag) -> LinearTerms:
        change = changed_spectra(self.drift, coefficients, self.omega)
        return LinearTerms(residual_psd=change, mean_force=coefficients.mean_force)

    def update(self, motion: Motion, coefficients: None) -> DriftDrag:
        rates = _platform_rates(self.problem, motion)
        groups = _element_groups(self.problem, motion, rates)
        asymmetric = self.problem.elements.asymmetric
        return drag_in_groups(self.drift, groups, rates, _receptance(motion), asymmetric)

    def residual(self, motion: Motion, coefficients: DriftDrag) -> np.ndarray:
        return np.zeros(len(motion.mean))


def _has_qtf(excitation: Excitation) -> TypeGuard[DriftingSea]:
    """Return whether the sea has slow drift and one heading, which `DriftDamping` requires."""
    return isinstance(excitation, DriftingSea) and len(excitation.heading) == 1


@dataclass(frozen=True, eq=False)
class SplashZoneDrag(Force):
    """The linear part and the mean of the drag above still water.

    Attributes
    ----------
    beside_drift_damping : bool
        Whether a `DriftDamping` with this `surface` is among the forces. In a sea with a QTF, that
        force has the mean instead of this one.
    """

    surface: SurfaceDrag
    name: str = "drag above still water"
    dofs: Dofs = PLATFORM.dofs
    beside_drift_damping: bool = False

    def linearise(
        self, position: np.ndarray, excitation: Excitation
    ) -> LinearTerms | LinearisedForce:
        """Return the linearised force, which has only a mean unless there is a current."""
        has_mean = not (self.beside_drift_damping and _has_qtf(excitation))
        if not has_mean and not any(self.surface.current):
            return LinearTerms()
        return _SplashZone(self.surface, excitation, has_mean)

    def in_time(self, record: PeriodicRecord, position: np.ndarray, result: Any) -> NonlinearForce:
        """Return the drag at still water times the relative wave elevation."""
        return _WettedDrag(self.surface, record)


class _WettedDrag(NonlinearForce):
    def __init__(self, surface: SurfaceDrag, record: PeriodicRecord) -> None:
        self.surface = surface
        self.record = record
        waves = [np.vstack(surface.in_waves(record.grid.omega, h)) for h in record.heading]
        self.waves = record.in_waves(np.transpose(waves))  # velocities, then elevations

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the amplitudes (frequencies, 6) of the drag K |u| u η on the wetted length η.

        `motion` has the platform's amplitudes in the same shape. The columns of `self.waves` are
        the water velocities (two for each element), followed by the wave elevations.
        """
        surface = self.surface
        record = self.record

        # The velocity u and the elevation η of the water are relative to the members.
        body = np.hstack([record.rate(motion) @ surface.motion.T, motion @ surface.rise.T])
        body[0] = 0.0  # no mean motion: the members are wetted up to the mean water level
        velocity, elevation = np.hsplit(record.series(self.waves - body), [len(surface.motion)])

        squares = _signed_squares(velocity + surface.flow.ravel(), surface.members.one_sided)
        drag = squares * elevation.repeat(2, axis=1) * surface.members.factors.ravel()
        return record.amplitudes(drag @ surface.motion)


class _SplashZone(LinearisedForce):
    """Linearised drag above still water.

    Its coefficients (cases, 6, 3 × elements + 1) are the platform force per relative velocity (two
    columns for each element), per relative elevation (one for each), and the mean force.
    """

    stage = 2

    def __init__(self, surface: SurfaceDrag, sea: Excitation, has_mean: bool) -> None:
        self.surface = surface
        self.omega = sea.omega
        self.has_mean = has_mean
        # The linearisation assumes a Gaussian velocity. That of a regular wave is harmonic, and has
        # the same drag coefficient as a Gaussian one with `HARMONIC` times its variance.
        self.scale = HARMONIC**0.5 if sea.regular else 1.0
        # Velocities, then elevations, in unit waves: (3 × elements, headings, frequencies).
        waves = [np.vstack(surface.in_waves(sea.omega, heading)) for heading in sea.heading]
        self.waves = np.stack(waves, axis=1)

    def terms(self, coefficients: np.ndarray) -> LinearTerms:
        """Split the force of the relative motion into damping, stiffness and wave excitation.

        `coefficients` (cases, 6, 3 × elements + 1) are the platform force per relative velocity,
        per relative wave elevation, and the mean force. `surface.motion` and `surface.rise` give
        the elements' motion along the drag directions and upwards, per platform motion.
        """
        linear, mean_force = coefficients[..., :-1], coefficients[..., -1]
        per_velocity, per_elevation = np.split(linear, [len(self.surface.motion)], axis=-1)
        stiffness = per_elevation @ self.surface.rise
        at_all_frequencies = 0j * self.omega[:, None, None]
        return LinearTerms(
            damping=per_velocity @ self.surface.motion,
            dynamic_stiffness=stiffness[:, None] + at_all_frequencies,
            excitation=np.moveaxis(np.tensordot(linear, self.waves, axes=1), -1, 1),
            mean_force=mean_force,
        )

    def update(self, motion: Motion, coefficients: np.ndarray | None) -> np.ndarray:
        """Linearise the drag above still water for the wave-induced part of a motion.

        The result (cases, 6, 3 × elements + 1) is the platform force per relative velocity
        (two for each element), per relative wave elevation, and the mean force.
        """
        surface = self.surface
        # The rows are the water velocities, then the elevations, per metre of wave amplitude.
        unit_waves = self.waves.reshape(len(self.waves), -1)

        def due_to_waves(values: np.ndarray) -> np.ndarray:
            """Merge the axes of inputs and frequencies, and keep the waves, which come first."""
            return values.reshape(*values.shape[:2], -1)[..., : unit_waves.shape[1]]

        water = due_to_waves(motion.amplitude[:, None]) * unit_waves
        # Per platform motion, `surface.motion` is the motion of the elements along their two drag
        # directions, and `surface.rise` is their upward motion.
        member_velocity = surface.motion @ due_to_waves(motion.velocity)
        member_rise = surface.rise @ due_to_waves(motion.displacement)
        relative = water - np.hstack([member_velocity, member_rise])
        velocity, elevation = np.hsplit(relative, [len(surface.motion)])

        # In a regular wave, `scale` gives the equivalent Gaussian velocity; otherwise it is 1. The
        # elevation is divided by it, so that the covariance of the two stays the same.
        velocity = velocity * self.scale
        elevation = elevation / self.scale

        # The last column is the mean force. The linear coefficients vanish without a current.
        updated = np.zeros((len(relative), len(PLATFORM.dofs), len(unit_waves) + 1))
        if self.has_mean:
            updated[..., -1] = surface.mean_force(velocity, elevation)
        if any(surface.current):
            updated[..., :-1] = surface.linear_force(velocity, elevation)
        return updated
