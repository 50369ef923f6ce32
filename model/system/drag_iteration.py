"""Iteration of quadratic drag for the platform motions of many items at once.

Each item is iterated by itself and leaves when its drag has settled. The first iterations are in
single precision, which takes half the time.
"""

from __future__ import annotations

from dataclasses import dataclass, fields, replace
from typing import TYPE_CHECKING

import numpy as np

from model.drag.drift_damping import DriftDrag, SlowDrift, changed_spectra, drag_in_groups
from model.drag.linearisation import (
    DragProblem,
    as_real,
    coefficients_at_rest,
    damping_and_force,
    drag_coefficients,
    next_coefficients,
    relative_covariance,
)
from model.drag.third_order import ElementGroups, PlatformRates, group_elements, third_order_terms
from model.dynamics.linalg import semidefinite_factor, solve_elementwise
from model.frequencies import integration_weights

if TYPE_CHECKING:
    from model.mooring.dynamic import LineResponse
    from model.mooring.quasi_static import MeanRestoring

_ROUGH = 1e-3  # change of the coefficients down to which iterations are in single precision
_ROUGH_STEPS = 8
_LEAST_AMPLITUDE = 1e-6  # over the largest; the squares of smaller ones take processors long
_SETTLED = 5e-4  # next change of the coefficients when the third-order terms have settled


@dataclass(frozen=True, eq=False, kw_only=True)
class ThirdOrderDrag:
    """Third-order terms of drag in the equations of s items.

    Attributes
    ----------
    system : (s, p, p + m, n) complex array
        What they add to the dynamic stiffness and to the force per metre of m waves.
    damping : (s, p, p, n) complex array
        Damping with memory, of which the dynamic stiffness consists.
    spectra : (s, n, p, p) complex array
        One-sided spectra per rad/s of motions that no input causes linearly.
    covariance : (s, p, p) array
        Of the velocities of these motions.
    kurtosis : (s,) array
        Largest excess kurtosis of the velocities at drag elements.
    """

    system: np.ndarray
    damping: np.ndarray
    spectra: np.ndarray
    covariance: np.ndarray
    kurtosis: np.ndarray

    def take(self, index: np.ndarray | slice) -> ThirdOrderDrag:
        """Return the terms of some items."""
        return ThirdOrderDrag(**{f.name: getattr(self, f.name)[index] for f in fields(self)})

    def put(self, index: np.ndarray, terms: ThirdOrderDrag) -> None:
        """Replace the terms of some items."""
        for field in fields(self):
            getattr(self, field.name)[index] = getattr(terms, field.name)


@dataclass(frozen=True, eq=False, kw_only=True)
class PlatformEquations:
    """Equations of the p platform motions of s items, without linearised drag.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    system : (p, p + r, a, n) complex array
        Dynamic stiffness, and the forces per unit of r inputs, of which waves come first. An axis a
        of one is shared by all items.
    amplitude : (s, r, n) array
        Root of the variance of each input in each frequency band.
    drift : SlowDrift or None
        Second-order forces whose spectra are among the inputs.
    """

    omega: np.ndarray
    system: np.ndarray
    amplitude: np.ndarray
    drag: DragProblem
    third_order: ThirdOrderDrag | None = None
    drift: SlowDrift | None = None

    def take(self, index: np.ndarray | slice) -> PlatformEquations:
        """Return the equations of some items."""
        return replace(
            self,
            system=self.system[:, :, index] if self.system.shape[2] > 1 else self.system,
            amplitude=self.amplitude[index],
            drag=self.drag.take(index),
            third_order=None if self.third_order is None else self.third_order.take(index),
        )

    def driven(self) -> PlatformEquations:
        """Return the equations at the frequencies at which an input of any item has energy."""
        kept = np.flatnonzero(self.amplitude.any(axis=(0, 1)))
        return self if len(kept) in (0, len(self.omega)) else self._at(kept)

    def thinned(self) -> PlatformEquations:
        """Return the equations at every second frequency, with the energy of those between."""
        energy = self.amplitude**2
        between, out = energy[..., 1::2] / 2, energy[..., ::2].copy()
        out[..., : between.shape[-1]] += between
        out[..., 1:] += between[..., : out.shape[-1] - 1]
        return replace(self._at(np.arange(0, len(self.omega), 2)), amplitude=np.sqrt(out))

    def _at(self, kept: np.ndarray) -> PlatformEquations:
        """Return the equations at some of the frequencies."""
        more = self.third_order
        return replace(
            self,
            omega=self.omega[kept],
            system=self.system.take(kept, axis=-1),
            amplitude=self.amplitude.take(kept, axis=-1),
            drag=self.drag.at(kept),
            third_order=more and replace(more, system=more.system.take(kept, axis=-1)),
        )

    def rounded(self) -> PlatformEquations:
        """Return the equations in single precision, without energy that is rounding there."""
        least = _LEAST_AMPLITUDE * self.amplitude.max(axis=-1, keepdims=True)
        amplitude = np.where(self.amplitude > least, self.amplitude, 0.0)
        return replace(
            self,
            omega=self.omega.astype(np.float32),
            system=self.system.astype(np.complex64),
            amplitude=amplitude.astype(np.float32),
            drag=self.drag.rounded(),
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class PlatformSolution:
    """Response of the platform motions of s items.

    Attributes
    ----------
    motion : (p, r, s, n) complex array
        Per unit of each input.
    amplitude : (s, r, n) array
        Of the inputs, as in the equations; drag can add factors of second-order forces.
    coefficients : (s, k) array
        Of linearised drag, as they follow from the motion.
    damping : (s, p, p) array
        Of linearised drag.
    iterations : (s,) array
    converged : (s,) bool array
    memory_damping : (s, p, p, n) complex array or None
        Damping due to the third-order terms of drag.
    incoherent : (s, n, p, p) complex array or None
        One-sided spectra per rad/s of motions that no input causes linearly.
    lines : LineResponse or None
        Of moving mooring lines.
    drift_drag : DriftDrag or None
        What drag changes in the second-order forces.
    restoring : MeanRestoring or None
        Of moorings that are linearised over the motion.
    """

    motion: np.ndarray
    amplitude: np.ndarray
    coefficients: np.ndarray
    damping: np.ndarray
    iterations: np.ndarray
    converged: np.ndarray
    memory_damping: np.ndarray | None = None
    incoherent: np.ndarray | None = None
    lines: LineResponse | None = None
    drift_drag: DriftDrag | None = None
    restoring: MeanRestoring | None = None

    def covariance(self) -> np.ndarray:
        """Return the covariance (s, p, p) of the motions that the inputs cause."""
        scaled = (self.motion * self.amplitude.swapaxes(0, 1)).transpose(2, 0, 1, 3)
        numbers = as_real(np.ascontiguousarray(scaled).reshape(*scaled.shape[:2], -1))
        numbers = numbers.astype(float, copy=False)
        return numbers @ numbers.swapaxes(1, 2)


def with_force(equations: PlatformEquations, inputs: int, factor: np.ndarray) -> PlatformEquations:
    """Return equations with a force behind their first inputs that no other input causes.

    The factors (p, c, s, n) of its cross spectra are inputs of their own.
    """
    p, (_, columns, items, n) = len(equations.system), factor.shape
    shape = (p, p + inputs + columns, items, n)
    system = np.empty(shape, dtype=equations.system.dtype)
    system[:, : p + inputs], system[:, p + inputs :] = equations.system[:, : p + inputs], factor
    weights = np.sqrt(integration_weights(equations.omega))
    amplitude = np.empty((items, inputs + columns, n), dtype=equations.amplitude.dtype)
    amplitude[:, :inputs], amplitude[:, inputs:] = equations.amplitude[:, :inputs], weights
    return replace(equations, system=system, amplitude=amplitude)


def solve_platform(
    equations: PlatformEquations,
    tolerance: float,
    limit: int,
    coefficients: np.ndarray | None = None,
) -> PlatformSolution:
    """Return the response of the platform with quadratic drag.

    Parameters
    ----------
    tolerance : float
        Largest change of a drag coefficient, over the largest one, when it has settled.
    limit : int
        Largest number of iterations.
    coefficients : (s, k) array, optional
        Of a similar solution, to start from.
    """
    drag = equations.drag
    if drag.model == "none" or not (np.any(drag.quadratic) or np.any(drag.elements.factor)):
        return _without_drag(equations)
    rough, few = equations.rounded(), max(min(limit - 1, _ROUGH_STEPS), 1)
    iterations: np.ndarray | int = 0
    if coefficients is None:
        first = (rough.thinned() if is_rough(tolerance) else rough).driven()
        start = _settled(first, _first_coefficients(first), 0, max(tolerance, _ROUGH), few)
        coefficients, iterations = start.coefficients, start.iterations
    if drag.model == "third_order" and drag.elements.current is None:
        return _with_third_order(equations, rough, coefficients, iterations, tolerance, limit)
    whole = rough if is_rough(tolerance) else equations
    return _settled(whole, coefficients, iterations, tolerance, limit)


def is_rough(tolerance: float) -> bool:
    """Return whether single precision is enough for all of a solution."""
    return tolerance > _ROUGH


def _without_drag(equations: PlatformEquations) -> PlatformSolution:
    """Return the solution of items without drag."""
    count, p = len(equations.amplitude), len(equations.system)
    motion = solve_elementwise(equations.system.copy)
    return PlatformSolution(
        motion=np.broadcast_to(motion, (*motion.shape[:2], count, motion.shape[3])),
        amplitude=equations.amplitude,
        coefficients=np.zeros((count, 0)),
        damping=np.zeros((count, p, p)),
        iterations=np.zeros(count, dtype=int),
        converged=np.ones(count, dtype=bool),
    )


def _first_coefficients(equations: PlatformEquations) -> np.ndarray:
    """Return the coefficients of a body at rest; of the undamped motion where the water is
    still.
    """
    out = coefficients_at_rest(equations.drag)
    still = np.flatnonzero(~out.any(axis=1))
    if len(still):
        some = equations.take(still)
        out[still] = _coefficients(some, _motion(some, out[still])[0])
    return out


def _settled(
    equations: PlatformEquations,
    coefficients: np.ndarray,
    iterations: np.ndarray | int,
    tolerance: float,
    limit: int,
) -> PlatformSolution:
    """Return the solution with drag iterated from some coefficients; items that settle leave.

    `iterations` are those that each item has had before.
    """
    count = len(coefficients)
    index, iterations = np.arange(count), np.zeros(count, dtype=int) + iterations
    history: list[tuple[np.ndarray, np.ndarray]] = []
    out = None
    while True:
        motion, damping = _motion(equations, coefficients)
        new = _coefficients(equations, motion)
        iterations[index] += 1
        settled = _change(coefficients, new) < tolerance
        done = settled | (iterations[index] >= limit)
        history = [*history[-2:], (coefficients, new)]
        coefficients = next_coefficients(history, len(equations.system))
        if out is None:  # of all items; those that are not done are replaced
            out = PlatformSolution(
                motion=motion,
                amplitude=equations.amplitude,
                coefficients=coefficients.copy(),
                damping=damping,
                iterations=iterations,
                converged=settled,
            )
        else:
            out.motion[:, :, index], out.damping[index] = motion, damping
            out.coefficients[index], out.converged[index] = coefficients, settled
        if done.all():
            return out
        if done.any():
            left = np.flatnonzero(~done)
            index, equations, coefficients = index[left], equations.take(left), coefficients[left]
            history = [(a[left], b[left]) for a, b in history]


def _motion(
    equations: PlatformEquations, coefficients: np.ndarray, unit_forces: bool = False
) -> tuple[np.ndarray, np.ndarray]:
    """Return platform motions (p, r, s, n) and drag damping (s, p, p) for drag coefficients.

    Motions per unit of force on each platform motion are p more columns if they are wanted.
    """
    drag_damping, wave_force = damping_and_force(equations.drag, coefficients)
    p, columns, _, n = equations.system.shape
    more, omega = equations.third_order, equations.omega

    def build() -> np.ndarray:
        shape = (p, columns + p * unit_forces, len(coefficients), n)
        out = np.empty(shape, dtype=equations.system.dtype)
        added = 0 if more is None else more.system.shape[2]
        if more is not None:
            corrected = equations.system[:, :added], more.system.transpose(1, 2, 0, 3)
            np.add(*corrected, out=out[:, :added])
        out[:, added:columns] = equations.system[:, added:]
        damping = drag_damping.transpose(1, 2, 0)[..., None].astype(omega.dtype)
        out.imag[:, :p] += omega * damping
        if wave_force is not None:
            out[:, p : p + wave_force.shape[2]] += wave_force.transpose(1, 2, 0, 3)
        if unit_forces:
            out[:, columns:] = np.eye(p)[..., None, None]
        return out

    return solve_elementwise(build), drag_damping


def _coefficients(equations: PlatformEquations, motion: np.ndarray) -> np.ndarray:
    """Return the drag coefficients (s, k) that follow from platform motions (p, r, s, n)."""
    return drag_coefficients(equations.drag, *_products(equations, _rates(equations, motion)))


def _rates(equations: PlatformEquations, motion: np.ndarray) -> np.ndarray:
    """Return the platform velocities (s, p, r, n) due to each input in each frequency band."""
    scale = 1j * equations.omega * equations.amplitude
    out = np.empty((len(scale), len(motion), *scale.shape[1:]), dtype=motion.dtype)
    np.multiply(motion.transpose(2, 0, 1, 3), scale[:, None], out=out)
    return out


def _products(equations: PlatformEquations, rates: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the covariance (s, p, p) of the platform velocities, and their products with waves."""
    waves = equations.drag.elements.water.shape[2]
    numbers = as_real(rates.reshape(*rates.shape[:2], -1)).astype(float, copy=False)
    covariance = numbers @ numbers.swapaxes(1, 2)
    if equations.third_order is not None:
        covariance += equations.third_order.covariance
    return covariance, rates[:, :, :waves] * equations.amplitude[:, None, :waves]


def _change(old: np.ndarray, new: np.ndarray) -> np.ndarray:
    """Return the largest change of any coefficient of each item over its largest one."""
    return np.abs(new - old).max(axis=1) / np.maximum(np.abs(new).max(axis=1), 1e-300)


def _with_third_order(
    equations: PlatformEquations,
    rough: PlatformEquations,
    coefficients: np.ndarray,
    iterations: np.ndarray | int,
    tolerance: float,
    limit: int,
) -> PlatformSolution:
    """Return the solution with the third-order terms of drag, from the coefficients of linear drag.

    The terms follow from the last response, in single precision. They have settled when the next
    change of the drag coefficients is small. It is estimated from the last two changes, and at
    first from the kurtosis: the closer to a Gaussian the velocities are, the faster they settle.
    """
    coefficients, terms = coefficients.copy(), None
    iterations = np.zeros(len(coefficients), dtype=int) + iterations
    groups: ElementGroups | None = None
    drift, drift_drag = equations.drift, None
    if drift is not None:
        drift_drag, force, groups = _damped_drift(rough, drift, coefficients)
        equations, rough = (with_force(e, drift.inputs, force) for e in (equations, rough))
    index, last = np.arange(len(coefficients)), np.full(len(coefficients), 1e-300)
    settled = np.zeros(len(coefficients), dtype=bool)
    while len(index):
        some = rough.take(index)
        new, groups = _third_order(some, coefficients[index], groups)
        some, before = replace(some, third_order=new), coefficients[index]
        solution = _settled(
            some.driven(), before, iterations[index], max(tolerance, _ROUGH), limit - 1
        )
        if terms is None:
            terms, rough = new, some
        else:
            terms.put(index, new)
        change = _change(before, solution.coefficients)
        ratio = np.minimum(new.kurtosis, change / last[index])
        coefficients[index], iterations[index] = solution.coefficients, solution.iterations
        settled[index], last[index] = change * ratio < max(tolerance, _SETTLED), change
        left = np.flatnonzero(~settled[index] & (iterations[index] < limit - 1))
        index, groups = index[left], groups.take(left)
    assert terms is not None
    whole = replace(rough if is_rough(tolerance) else equations, third_order=terms)
    solution = _settled(whole, coefficients, iterations, tolerance, limit)
    return replace(
        solution,
        converged=solution.converged & settled,
        memory_damping=terms.damping,
        incoherent=terms.spectra,
        drift_drag=drift_drag,
    )


def _damped_drift(
    equations: PlatformEquations, drift: SlowDrift, coefficients: np.ndarray
) -> tuple[DriftDrag, np.ndarray, ElementGroups]:
    """Return the drag of slow drift in wave groups, and the factors of the spectra with it."""
    receptance, platform, groups = _moving(equations, coefficients, None)
    drag = drag_in_groups(drift, groups, platform, receptance)
    first = len(equations.system) + drift.inputs
    force = np.moveaxis(equations.system[:, first:], (0, 1), (-2, -1))
    spectra = force @ force.conj().swapaxes(-1, -2)
    spectra += changed_spectra(drift, drag, equations.omega)
    return drag, semidefinite_factor(np.moveaxis(spectra, (-2, -1), (0, 1))), groups


def _moving(
    equations: PlatformEquations, coefficients: np.ndarray, groups: ElementGroups | None
) -> tuple[np.ndarray, PlatformRates, ElementGroups]:
    """Return the receptance (s, p, p, n), the velocities, and the groups of drag elements.

    The groups are formed if there are none yet.
    """
    p = len(equations.system)
    motion, _ = _motion(equations, coefficients, unit_forces=True)
    receptance = np.ascontiguousarray(motion[:, -p:].transpose(2, 0, 1, 3))
    rates = _rates(equations, motion[:, :-p])
    platform = _platform_rates(equations, rates)
    if groups is None:
        drag, products = equations.drag, _products(equations, rates)
        covariance = relative_covariance(drag, *products)
        groups = group_elements(drag.elements, drag.quadratic, covariance, platform)
    return receptance, platform, groups


def _third_order(
    equations: PlatformEquations, coefficients: np.ndarray, groups: ElementGroups | None
) -> tuple[ThirdOrderDrag, ElementGroups]:
    """Return the third-order terms of the response to drag coefficients.

    Also the groups of drag elements, which are formed if there are none yet.
    """
    omega = equations.omega
    receptance, platform, groups = _moving(equations, coefficients, groups)
    terms = third_order_terms(groups, platform, receptance)
    spectra = _motion_spectra(receptance, terms.force_spectrum)
    new = ThirdOrderDrag(
        system=np.concatenate([1j * omega * terms.damping, terms.wave_force], axis=2),
        damping=terms.damping,
        spectra=spectra,
        covariance=np.einsum("n,snij->sij", _rate_weights(omega), spectra.real),
        kurtosis=np.abs(terms.kurtosis).max(axis=1),
    )
    return new, groups


def _platform_rates(equations: PlatformEquations, rates: np.ndarray) -> PlatformRates:
    """Return platform velocities (s, p, r, n) by their causes."""
    m = equations.drag.elements.water.shape[2]
    wind = rates[:, :, m:]
    others = (wind[:, :, None] * wind[:, None].conj()).sum(axis=3)
    if equations.third_order is not None:
        spectra = equations.third_order.spectra.transpose(0, 2, 3, 1)
        others += spectra * _rate_weights(equations.omega)
    return PlatformRates(
        omega=equations.omega,
        amplitude=equations.amplitude[:, :m],
        waves=np.ascontiguousarray(rates[:, :, :m]),
        others=others,
    )


def _rate_weights(omega: np.ndarray) -> np.ndarray:
    """Return what turns a spectrum of motions into the variance of velocities in each band."""
    return integration_weights(omega) * omega**2


def _motion_spectra(receptance: np.ndarray, force: np.ndarray) -> np.ndarray:
    """Return the spectra (s, n, p, p) of motions that a force with spectra (s, p, p, n) causes."""
    reach = np.ascontiguousarray(receptance.transpose(0, 3, 1, 2))
    out = reach @ np.ascontiguousarray(force.transpose(0, 3, 1, 2)) @ reach.conj().swapaxes(2, 3)
    own = np.einsum("snii->sni", out)
    own[:] = np.maximum(own.real, 0.0)  # rounding leaves less where nothing moves
    return out
