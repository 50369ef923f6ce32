"""Periodic response of any set of forces to a record, with their nonlinear residuals.

The linear terms are solved at the harmonics of the record. What they lack of each force is
evaluated in the time domain and transformed back, until motion and forces agree.

Source: Cameron and Griffin (1989); Walker and Ni (2011).

Theory: docs/theory/methods.md#harmonic-balance
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import reduce
from typing import Any

import numpy as np

from fowtio_model import trace
from fowtio_model.conventions import dof_unit
from fowtio_model.dynamics import batch
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.force import Force, LinearTerms, NonlinearForce, with_static_stiffness
from fowtio_model.dynamics.marching import march
from fowtio_model.dynamics.motion import as_real
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.interpolation import interpolate
from fowtio_model.storage import Allocate, LargeArray, pieces

TOLERANCES = (3e-2, 3e-3)  # of the two passes: last correction of each motion over its size
MAX_ITERATIONS = 250  # in each pass; ten suffice, unless a motion is both large and lightly damped
PASS_TOLERANCE = 2e-2  # the same for the further passes of `NonlinearForce.repeated`
MAX_PASSES = 200  # operating blades usually need five to fifteen
_MAX_MARCHES = 12  # passes that each solve in the order of time; three are usual
_STAGNATION = 40  # iterations that must lower the smallest correction by a tenth
_NEGLIGIBLE = 1e-2  # of the largest motion of the same unit; in head waves, sway is rounding noise
_DEPTH = 150  # earlier iterations that Anderson's method combines
_HISTORY_BYTES = 2**24  # of those iterations, that are used at a time
_PIECE = 1024  # harmonics of the receptance that are used at a time
_MIXING = 0.5  # share of the remaining correction that is applied
_PASS_MIXING = 1.0
_INEXACT = 0.15  # the tolerance of a further pass, over the change that its weak residuals cause
_FASTEST_CONTRACTION = 0.3  # of the corrections in a pass; a larger fall is not trusted to last
_PATIENCE = 6  # passes within which Anderson's method must halve the correction
PULL_DURATION = 120.0  # s at full scale, at the end of a period that has an `InitialState`
_PULL_RISE = PULL_DURATION / 12  # s; before that duration, the pull is below 0.02 % of its peak
_EFFORT = 0.03  # weight of the motion during the pull, beside the errors in a lead-in
_FIRST_WEIGHT = 0.3  # of the first instant of a lead-in, relative to the last
_TRIAL_DAMPING = 0.05  # of critical; about that of drag in a decay test
_TRIAL_DECAYS = 8.0  # time constants of that damping in one period, at most
_ADVICE = (
    "This is a limit of the method, and does not show that the floater is unstable. A shorter"
    " record or another seed may converge."
)


@dataclass(frozen=True, eq=False)
class InitialPosition:
    """At time zero, k combinations `rows` (k, dofs) of the motion rest at `values` (k,)."""

    rows: np.ndarray
    values: np.ndarray

    @property
    def target(self) -> np.ndarray:
        """The required result of `measured`."""
        return np.concatenate([self.values, np.zeros_like(self.values)])

    def measured(self, motion: np.ndarray, record: PeriodicRecord) -> np.ndarray:
        """Return the positions and velocities (2 k,) of a motion (harmonics, dofs) at time zero."""
        position = motion.real.sum(axis=0) - motion[0].real / 2  # harmonic 0 is twice the mean
        velocity = record.rate(motion).real.sum(axis=0)
        return np.concatenate([self.rows @ position, self.rows @ velocity])

    def effort(self, pull: np.ndarray, record: PeriodicRecord) -> np.ndarray:
        """Return an empty vector, because the position is reached by any pull that it needs."""
        return np.zeros(0)


@dataclass(frozen=True, eq=False)
class LeadIn:
    """The motion starts in the state from which it best follows the beginning of a record.

    A position and a velocity at one instant would not do. The velocity is mostly due to the waves,
    so a small error in it would start a large slow oscillation.

    Attributes
    ----------
    rows : (k, dofs) array
        The combinations of the motion that were recorded.
    values : (instants, k) array
        Their values from time zero, about their means between the lead-in and `end`. An error of
        the model's mean position then starts no oscillation either.
    step, end : float
        Time step and end of the record [s].
    """

    rows: np.ndarray
    values: np.ndarray
    step: float
    end: float

    @property
    def target(self) -> np.ndarray:
        """The result of `measured` that is approached by least squares."""
        return self._weighted(self.values)

    def measured(self, motion: np.ndarray, record: PeriodicRecord) -> np.ndarray:
        """Return what corresponds to `values` in a motion (harmonics, dofs), as a vector."""
        time = record.time()
        series = record.series(motion @ self.rows.T)
        instants = self.step * np.arange(len(self.values))
        mean = series[(time > instants[-1]) & (time <= self.end)].mean(axis=0)
        return self._weighted(interpolate(instants, time, series) - mean)

    def effort(self, pull: np.ndarray, record: PeriodicRecord) -> np.ndarray:
        """Return the motion that a pull (harmonics, dofs) causes before time zero, as a vector.

        The least squares keep it small as well. A well-damped motion soon forgets its initial
        state, so it would need a pull that takes the rotor far from its operating point.
        """
        time = record.time()
        before = record.series(pull @ self.rows.T)[time > time[-1] - PULL_DURATION]
        return _EFFORT * np.sqrt(time[1] / self.step) * (before / self._size).ravel()

    @property
    def _size(self) -> np.ndarray:
        return np.sqrt(np.mean(self.values**2, axis=0))

    def _weighted(self, values: np.ndarray) -> np.ndarray:
        # The first instants count least, because the rotor of the record starts in its own state.
        # They must still count. Otherwise, the fit imitates a late gust that the model lacks
        # by a free decay, which in a damped motion begins at many times the recorded amplitude.
        ramp = np.linspace(_FIRST_WEIGHT, 1.0, len(values))[:, None]
        return (ramp * values / self._size).ravel()


InitialState = InitialPosition | LeadIn


@dataclass(frozen=True, eq=False)
class PeriodicResponse:
    """Fourier amplitudes of the motion, and of what the residuals add to channels.

    Attributes
    ----------
    motion : (harmonics, dofs) complex array
        About the static equilibrium.
    channels : dict of str to (harmonics,) complex array
    """

    motion: np.ndarray
    channels: dict[str, np.ndarray]


@np.errstate(over="ignore", invalid="ignore")  # a divergence is reported as an error
def solve_periodic(
    forces: Sequence[Force],
    dofs: Dofs,
    position: np.ndarray,
    record: PeriodicRecord,
    results: Mapping[str, Any],
    start: InitialState | None = None,
    report: Callable[[str], object] = lambda text: None,
    looseness: float = 1.0,
) -> PeriodicResponse:
    """Return the periodic response of forces to a record, by harmonic balance.

    The motion solves x = Z⁻¹ (F + r(x)), with the linear terms Z and F and the nonlinear residuals
    r. A residual is weak if it depends little on the motion. Each pass evaluates the weak residuals
    once, and iterates the others to convergence.

    Source: Cameron and Griffin (1989); Walker and Ni (2011).

    Parameters
    ----------
    forces : sequence of Force
        All forces, linear and nonlinear.
    dofs : tuple of str
        The free degrees of freedom.
    position : (dofs,) array
        The static equilibrium of the forces.
    record : PeriodicRecord
        One period of the waves.
    results : mapping
        The `Solution.forces` in the sea state of the record; see `Force.in_time`.
    start : InitialPosition or LeadIn, optional
        Further forces bring the motion there in the last `PULL_DURATION` of the period.
    report : callable, optional
        Receives a line of text on the progress of each iteration.
    looseness : float
        Factor on the final tolerances.

    Raises
    ------
    ValueError
        The iteration does not converge, or a force has no value at the motion.
    """
    terms, nonlinear = _split_forces(forces, dofs, position, record, results)
    is_decay = isinstance(start, InitialPosition)
    has_dominant = any(part.dominant for part in nonlinear)
    trial = None
    if is_decay or has_dominant:  # they converge only with some damping in the linear terms
        damped = start.rows.any(axis=0) if start and is_decay else np.ones(len(dofs), bool)
        trial = _TrialDamping(batch.take(terms, 0), damped, record, is_cancelled=is_decay)
        nonlinear[trial] = dofs
        terms += trial.linear_part
    receptance, excitation = _linear_system(batch.take(terms, 0), record)
    residuals: dict[NonlinearForce, np.ndarray] = {}

    weak = [part for part in nonlinear if part.weak and not (is_decay and part.damps)]
    repeated = [part for part in weak if part.repeated]
    strong = [part for part in nonlinear if part not in weak]
    evaluated_at: dict[NonlinearForce, np.ndarray] = {}  # the motion of each residual

    def residual_loads(
        x: np.ndarray, parts: Sequence[NonlinearForce], kept: Sequence[NonlinearForce] = ()
    ) -> np.ndarray:
        """Sum some residuals, of which all but those `kept` are evaluated at the motion x."""
        total = np.zeros_like(x)
        for part in parts:
            force_dofs = nonlinear[part]
            if part not in kept:
                residuals[part] = _residual(part, reindex(x, dofs, force_dofs))
                evaluated_at[part] = x
            total += reindex(residuals[part][:, : len(force_dofs)], force_dofs, dofs)
        return total

    def is_current(part: NonlinearForce, x: np.ndarray) -> bool:
        """Return whether the last value of a weak residual will do for the motion x too."""
        if part.repeated or part not in evaluated_at:
            return False
        changes, _ = _relative_errors(x, evaluated_at[part], dofs, negligible=1.0)
        return reindex(changes, dofs, nonlinear[part]).max() < rough

    def response(force: np.ndarray) -> np.ndarray:
        single, bands = force.astype(np.complex64), pieces(len(force), _PIECE)
        return np.concatenate([np.matvec(receptance[b], single[b]) for b in bands], dtype=complex)

    with_start = (lambda x: x) if start is None else _pull_to_start(start, receptance, record)
    held = response(excitation)  # the part of the motion that is constant during a pass
    motion = held
    rough, fine = TOLERANCES[0], looseness * TOLERANCES[1]

    def update(x: np.ndarray) -> np.ndarray:
        return with_start(held + response(residual_loads(x, strong)))

    def next_pass(x: np.ndarray, tolerance: float | None = None) -> np.ndarray:
        """Return the motion in which the weak residuals are those of the motion x."""
        nonlocal motion, held
        held_before = held
        if tolerance is None:
            loads = residual_loads(x, weak, kept=[part for part in weak if is_current(part, x)])
        else:  # the others can wait for any further passes
            loads = residual_loads(x, repeated or weak)
        held = response(excitation + loads)
        guess = with_start(motion + held - held_before)
        if tolerance is None:  # the next pass would undo a greater accuracy
            change = _relative_errors(guess, motion, dofs)[0].max()
            tolerance = float(np.clip(_INEXACT * change, fine, rough))
        method = _AndersonSteps(guess.shape, _MIXING, record.allocate)
        motion = _fixed_point(update, guess, dofs, tolerance, method, MAX_ITERATIONS, report)
        return motion

    def report_pass(text: str) -> None:
        report(f"outer {text}")

    # Each pass updates `motion`, so the return values are not needed here.
    next_pass(motion, rough)
    if trial:
        trial.is_cancelled = True
    next_pass(motion, rough if repeated else fine)
    if repeated:
        method: _Steps = _AndersonUntilStagnant(motion.shape, _PASS_MIXING, record.allocate)
        limit = MAX_PASSES
        stalling = next((part for part in nonlinear if part.instants), None)
        # A march holds the other residuals fixed, so it is wasted if one of them is dominant.
        if stalling and not has_dominant:
            method = _MarchingSteps(stalling, nonlinear[stalling], dofs, receptance, record)
            limit = min(limit, _MAX_MARCHES)
        name, tolerance = "outer harmonic balance", looseness * PASS_TOLERANCE
        _fixed_point(next_pass, motion, dofs, tolerance, method, limit, report_pass, name=name)

    return PeriodicResponse(motion, _channel_residuals(residuals, nonlinear, motion, dofs))


def _channel_residuals(
    residuals: Mapping[NonlinearForce, np.ndarray],
    force_dofs: Mapping[NonlinearForce, Dofs],
    motion: np.ndarray,
    dofs: Dofs,
) -> dict[str, Any]:
    """Return the amplitudes (frequencies,) that all nonlinear forces add to each output channel.

    The residual of a force has a column for each of its DOFs, then one for each of its channels.
    """
    channels: dict[str, Any] = {}
    for force, residual in residuals.items():
        channel_columns = residual.T[len(force_dofs[force]) :]
        final = force.final_channels(reindex(motion, dofs, force_dofs[force]))
        for name, added in zip(force.names, channel_columns, strict=True):
            channels[name] = channels.get(name, 0.0) + final.get(name, added)
    return channels


def _residual(force: NonlinearForce, motion: np.ndarray) -> np.ndarray:
    """Return the residual of a force, and blame the iteration if the force has no value there.

    The force's own message would blame its input, such as the length of a mooring line.
    """
    try:
        return force.residual(motion)
    except ValueError as error:
        raise ValueError(
            f"the iteration diverges, and leaves the range of a force model. {_ADVICE}"
        ) from error


def _split_forces(
    forces: Sequence[Force],
    dofs: Dofs,
    position: np.ndarray,
    record: PeriodicRecord,
    results: Mapping[str, Any],
) -> tuple[LinearTerms, dict[NonlinearForce, Dofs]]:
    """Return the sum of all linear terms in a record, and the nonlinear forces with their DOFs.

    The sum includes the `linear_part` of each nonlinear force, so only its residual remains.
    `results` holds each force's result of the spectral solution in the same sea state, by name.
    """
    terms = LinearTerms()
    nonlinear: dict[NonlinearForce, Dofs] = {}
    sizes = record.grid.batched().sizes
    for force in forces:
        local_position = reindex(position[None], dofs, force.dofs)
        linear = force.in_time(record, local_position, results.get(force.name))
        if isinstance(linear, NonlinearForce):
            nonlinear[linear] = force.dofs
            linear = linear.linear_part
        linear = with_static_stiffness(linear, force, local_position)
        terms += linear.checked(force.name, d=len(force.dofs), **sizes).reindexed(force.dofs, dofs)
    return terms, nonlinear


def _linear_system(terms: LinearTerms, record: PeriodicRecord) -> tuple[LargeArray, np.ndarray]:
    """Return the receptance Z⁻¹ (harmonics, dofs, dofs) and the loads F (harmonics, dofs)."""
    assert terms.dynamic_stiffness is not None  # every floater radiates waves
    assert terms.excitation is not None
    assert terms.stiffness is not None
    receptance = record.allocate((len(record.omega), *terms.stiffness.shape), np.complex64)
    for band in record.bands():
        dynamic = record.at_harmonics(terms.dynamic_stiffness, band)
        impedance = replace(terms, dynamic_stiffness=dynamic).impedance(record.omega[band])
        receptance[band] = np.linalg.inv(impedance)

    # Harmonic 0 is static. The pseudo-inverse leaves the mean position of an unmoored floater where
    # it is, and the scaling makes translations and rotations comparable in it.
    scale = np.maximum(np.abs(np.diag(terms.stiffness)), 1.0) ** -0.5
    scale = np.outer(scale, scale)
    receptance[:1] = scale * np.linalg.pinv(scale * terms.stiffness)

    loads = record.in_waves(terms.excitation[..., : len(record.heading)])
    if terms.mean_force is not None:
        loads[0] = 2 * terms.mean_force  # the amplitude of harmonic 0 is twice the mean
    return receptance, loads


class _TrialDamping(NonlinearForce):
    """A damping in the linear terms that its residual cancels, so that the solution is the same.

    In still water the linear terms lack all drag. A free decay would begin with an oscillation that
    never ends, whose drag is so large that the iteration diverges. Large rotations do the same to
    an undamped resonance, so their first pass is that of the damped floater (continuation).
    """

    def __init__(
        self, terms: LinearTerms, damped: np.ndarray, record: PeriodicRecord, *, is_cancelled: bool
    ) -> None:
        """Choose a diagonal damping for the DOFs of the mask `damped`."""
        assert terms.mass is not None
        assert terms.stiffness is not None
        critical = 2 * np.sqrt(np.abs(np.diag(terms.mass) * np.diag(terms.stiffness)))
        # Cancelling it takes about one iteration for each time constant in the period.
        limit = 2 * np.diag(terms.mass) * _TRIAL_DECAYS / record.period
        damping = np.minimum(_TRIAL_DAMPING * critical, limit)
        self.damping = np.diag(np.where(damped, damping, 0.0))
        self.is_cancelled = is_cancelled
        self.linear_part = LinearTerms(damping=self.damping[None])
        self.record = record

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the opposite (harmonics, dofs) of the damping force, once it `is_cancelled`."""
        return self.record.rate(motion) @ (self.is_cancelled * self.damping)


def _pull_to_start(
    start: InitialState, receptance: LargeArray, record: PeriodicRecord
) -> Callable[[np.ndarray], np.ndarray]:
    """Return a function that corrects a motion (harmonics, dofs) to begin in the state `start`.

    `start` concerns the combinations `start.rows` (combinations, dofs) of the DOFs.
    Before time zero, the forces exp(t / τ) and t exp(t / τ) act along each. Their phases differ at
    every frequency, so together they can give any mode any position and velocity.
    """
    omega = record.omega
    exponential = 1 / (1 - 1j * omega * _PULL_RISE * record.time_scale)  # its Fourier transform
    taper = np.cos(np.pi / 2 * omega / omega[-1]) ** 2  # their sudden end would ring (Gibbs)
    bands = pieces(len(omega), _PIECE)
    along_rows = np.concatenate([receptance[band] @ start.rows.T for band in bands])
    shapes = (taper * exponential, taper * exponential**2)
    responses = np.dstack([shape[:, None, None] * along_rows for shape in shapes])

    pulls = responses.transpose(2, 0, 1)
    measured = np.column_stack([start.measured(pull, record) for pull in pulls])
    efforts = np.column_stack([start.effort(pull, record) for pull in pulls])
    # Forces and moments differ by orders of magnitude, so the columns are scaled for the inverse.
    size = np.linalg.norm(measured, axis=0)
    inverse = np.linalg.pinv(np.vstack([measured, efforts]) / size) / size[:, None]
    pull_per_error = inverse[:, : len(measured)]
    target = start.target
    return lambda x: x + responses @ (pull_per_error @ (target - start.measured(x, record)))


class _Steps(ABC):
    @abstractmethod
    def step(self, motion: np.ndarray, correction: np.ndarray, size: np.ndarray) -> np.ndarray:
        """Return the next motion (harmonics, dofs), given the correction of the present one."""

    def remaining_share(self, errors: np.ndarray) -> float:
        """Return the error that remains after relative corrections (dofs,), as a part of them."""
        return 1.0


def _fixed_point(
    update: Callable[[np.ndarray], np.ndarray],
    motion: np.ndarray,
    dofs: Dofs,
    tolerance: float,
    method: _Steps,
    limit: int,
    report: Callable[[str], object],
    name: str = "harmonic balance",
) -> np.ndarray:
    """Return the motion x (harmonics, dofs) with update(x) = x, starting from `motion`.

    Raises
    ------
    ValueError
        The relative correction of a DOF stagnates, or exceeds the tolerance after `limit` steps.
    """
    smallest, last_progress = np.inf, 0
    for count in range(1, limit + 1):
        proposed = update(motion)
        errors, size = _relative_errors(proposed, motion, dofs)
        errors *= method.remaining_share(errors)
        report(f"iteration {count}, change {errors.max():.2%} (limit {tolerance:.2%})")
        if trace.enabled():
            trace.iteration(name, count, errors.max(), tolerance)
        if errors.max() <= tolerance:
            return proposed
        if not np.isfinite(errors).all():
            raise ValueError(f"the iteration does not converge, but overflows. {_ADVICE}")
        if errors.max() < 0.9 * smallest:
            smallest, last_progress = errors.max(), count
        if count in (limit, last_progress + _STAGNATION):
            break
        motion = method.step(motion, proposed - motion, size)

    raise ValueError(
        f"the iteration does not converge: {dofs[errors.argmax()]} still changes by "
        f"{100 * errors.max():.2g} %. {_ADVICE}"
    )


def _relative_errors(
    proposed: np.ndarray, motion: np.ndarray, dofs: Dofs, negligible: float = _NEGLIGIBLE
) -> tuple[np.ndarray, np.ndarray]:
    """Return the differences (dofs,) of two motions over the sizes of the first, and the sizes.

    No size is below the share `negligible` of the largest motion of the same unit.
    """
    units = [dof_unit(dof) for dof in dofs]
    size = _norms(proposed)
    largest = (np.equal.outer(units, units) * size).max(axis=1)
    size = np.maximum(size, negligible * largest + 1e-12)
    return _norms(proposed - motion) / size, size


def _norms(motion: np.ndarray) -> np.ndarray:
    """Return the norms (dofs,) of amplitudes (harmonics, dofs), without a temporary array."""
    squares = (np.einsum("hd,hd->d", part, part) for part in (motion.real, motion.imag))
    return np.sqrt(sum(squares))


class _AndersonSteps(_Steps):
    """The steps of one fixed-point iteration, by Anderson's method (Walker and Ni 2011).

    A plain step applies the share `mixing` of the correction. From this, the method subtracts the
    combination of earlier steps that minimises the correction.
    """

    def __init__(
        self, shape: tuple[int, int], mixing: float, allocate: Allocate = np.empty
    ) -> None:
        """Begin without earlier steps, for motions of the `shape` (harmonics, dofs)."""
        self.mixing = mixing
        self.count = 0  # steps so far
        # Ring buffers of the last changes of the weighted correction and of the plain step's
        # result, and the scalar products of the former. Single precision halves their memory.
        self.correction_changes = allocate((_DEPTH, 2 * shape[0] * shape[1]), np.float32)
        self.motion_changes = allocate((_DEPTH, *shape), np.complex64)
        self.products = np.empty((_DEPTH, _DEPTH))

    def step(self, motion: np.ndarray, correction: np.ndarray, size: np.ndarray) -> np.ndarray:
        """Return the next motion (harmonics, dofs), given the correction of the present one.

        The corrections of different DOFs are compared relative to their `size` (dofs,).
        """
        if self.count == 0:  # the weights stay fixed, so that all corrections are comparable
            self.weights = 1 / size
        weighted = as_real((correction * self.weights).ravel()).astype(np.float32)
        plain = motion + self.mixing * correction
        following = plain if self.count == 0 else plain - self._best_combination(weighted, plain)
        self.weighted_before = weighted
        self.plain_before = plain
        self.count += 1
        return following

    def _best_combination(self, weighted: np.ndarray, plain: np.ndarray) -> np.ndarray:
        """Store the changes since the last step, and return the motion to subtract from `plain`.

        It combines the stored changes of the motion with the shares for which the stored changes
        of the correction fit the present, `weighted` correction best, by least squares.
        """
        slot = (self.count - 1) % _DEPTH
        filled = min(self.count, _DEPTH)
        change = weighted - self.weighted_before
        self.correction_changes[slot : slot + 1] = change
        self.motion_changes[slot : slot + 1] = plain - self.plain_before

        groups = pieces(filled, max(_HISTORY_BYTES // change.nbytes, 1))
        projections = np.empty(filled)
        for group in groups:
            changes = self.correction_changes[group]
            self.products[slot, group] = self.products[group, slot] = changes @ change
            projections[group] = changes @ weighted

        # Tikhonov regularisation, because successive changes become parallel.
        matrix = self.products[:filled, :filled] * (1 + 1e-5 * np.eye(filled))
        shares = np.linalg.solve(matrix, projections).astype(np.float32)
        parts = (np.tensordot(shares[group], self.motion_changes[group], 1) for group in groups)
        return reduce(np.add, parts)


class _AndersonUntilStagnant(_AndersonSteps):
    """Anderson's method as long as it makes progress, and plain steps from then on.

    Where gusts stall an operating blade, its damping is negative. Each plain step then follows the
    growing vibration a little further in time, and reaches its end because the motion is causal.
    The correction first grows on that way, which Anderson's method does not allow: it stagnates.
    """

    def __init__(
        self, shape: tuple[int, int], mixing: float, allocate: Allocate = np.empty
    ) -> None:
        super().__init__(shape, mixing, allocate)
        self.errors: list[float] = []  # the largest relative correction of each step
        self.is_stagnant = False

    def remaining_share(self, errors: np.ndarray) -> float:
        """Return q / (1 - q) if the corrections fall by the factor q in each pass (Banach)."""
        if self.is_stagnant or not self.errors:
            return 1.0
        ratio = np.clip(errors.max() / self.errors[-1], _FASTEST_CONTRACTION, 0.5)
        return ratio / (1 - ratio)

    def step(self, motion: np.ndarray, correction: np.ndarray, size: np.ndarray) -> np.ndarray:
        """Return the next motion (harmonics, dofs); see `_AndersonSteps.step`."""
        self.errors.append(np.max(np.linalg.norm(correction, axis=0) / size))
        if len(self.errors) > _PATIENCE and self.errors[-1] > self.errors[-1 - _PATIENCE] / 2:
            self.is_stagnant = True
        if self.is_stagnant:
            return motion + _MIXING * correction
        return super().step(motion, correction, size)


class _MarchingSteps(_Steps):
    """Steps that solve for the residual of one `force` in the order of time; see `march`."""

    def __init__(
        self,
        force: NonlinearForce,
        force_dofs: Dofs,
        dofs: Dofs,
        receptance: LargeArray,
        record: PeriodicRecord,
    ) -> None:
        self.force, self.force_dofs, self.dofs = force, force_dofs, dofs
        self.receptance, self.record = receptance, record
        self.count = 0  # steps so far

    def step(self, motion: np.ndarray, correction: np.ndarray, size: np.ndarray) -> np.ndarray:
        """Return the next motion (harmonics, dofs); see `_AndersonSteps.step`."""
        unsettled = np.linalg.norm(correction, axis=0) > PASS_TOLERANCE * size
        # The first step need not be exact, because the other forces will still change the motion.
        tolerance = PASS_TOLERANCE / self.count if self.count else 4 * PASS_TOLERANCE
        self.count += 1
        return march(
            self._change_at,
            self.force.instants,
            self.receptance,
            self.record,
            motion,
            motion + correction,
            unsettled,
            tolerance,
        )

    def _change_at(self, instants: np.ndarray, *state: np.ndarray) -> np.ndarray:
        local = (reindex(values, self.dofs, self.force_dofs) for values in state)
        return reindex(self.force.change_at(instants, *local), self.force_dofs, self.dofs)
