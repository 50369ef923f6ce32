"""The interface between physical effects and the solver.

Axes: b load cases, n frequencies, d degrees of freedom of a force, r inputs. The inputs are the
waves of m headings, followed by the wind inputs of `Excitation`.

Theory: docs/theory/floater.md#equation-of-motion
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import PLATFORM_DOFS, attitude, attitude_rate, freeze, lever_stiffness
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics import batch
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.motion import Motion, polynomial
from fowtio_model.dynamics.periodic_record import PeriodicRecord

_AXES = {
    "mass": "bdd",
    "damping": "bdd",
    "stiffness": "bdd",
    "dynamic_stiffness": "bndd",
    "excitation": "bndr",
    "residual_psd": "bndd",
    "mean_force": "bd",
}


@dataclass(frozen=True, eq=False, kw_only=True)
class LinearTerms:
    """Contribution of one force to (K + iω B - ω² M + Z) X = F, in SI units.

    Every term is optional. Leading axes may be omitted or have length 1.

    Attributes
    ----------
    mass, damping, stiffness : (cases, dofs, dofs) array
        M, B and K.
    dynamic_stiffness : (cases, frequencies, dofs, dofs) complex array
        Z, for any other dependence on frequency. It does not act on the mean position.
    excitation : (cases, frequencies, dofs, inputs) complex array
        F per unit of the first r inputs.
    residual_psd : (cases, frequencies, dofs, dofs) complex array
        One-sided cross-spectral density per rad/s of a force that is incoherent with the inputs.
    mean_force : (cases, dofs) array
        Mean force in addition to that of `Force.static`, at the position of the linearisation.
    """

    mass: np.ndarray | None = None
    damping: np.ndarray | None = None
    stiffness: np.ndarray | None = None
    dynamic_stiffness: np.ndarray | None = None
    excitation: np.ndarray | None = None
    residual_psd: np.ndarray | None = None
    mean_force: np.ndarray | None = None

    __repr__ = brief_repr

    def checked(self, name: str, **sizes: int) -> LinearTerms:
        """Return the terms of the force `name` with all leading axes, after checking them.

        `sizes` gives the numbers of load cases b, frequencies n, DOFs d and inputs r.

        Raises
        ------
        ValueError
            A term has the wrong shape, is not finite, or is complex where it must be real.
        """
        terms = {}
        for key, value in self._given().items():
            axes = _AXES[key]  # one letter for each axis, such as "bdd"
            terms[key] = array = np.array(value, ndmin=len(axes), copy=None)
            fits = (
                size == sizes[axis]
                or (size == 1 and axis in "bn")  # shared by all load cases or frequencies
                or (size < sizes[axis] and axis == "r")  # the last inputs exert no force
                for axis, size in zip(axes, array.shape, strict=True)
            )
            if array.ndim > len(axes) or not all(fits):
                raise ValueError(
                    f"force {name!r}: {key} has shape {np.shape(value)}, expected "
                    f"({', '.join(axes)}) = {tuple(sizes[axis] for axis in axes)}"
                )
            depends_on_frequency = "n" in axes
            if not depends_on_frequency and np.iscomplexobj(array):
                raise ValueError(f"force {name!r}: {key} is complex; use dynamic_stiffness")
            if not np.isfinite(array.sum()):
                raise ValueError(f"force {name!r}: {key} is not finite")
        return LinearTerms(**terms)

    def reindexed(self, source: Dofs, target: Dofs) -> LinearTerms:
        """Return the terms rearranged from the `source` to the `target` degrees of freedom.

        DOFs that the source lacks get zeros. The terms need all their axes, as after `checked`.
        """
        if source == target:
            return self
        terms = {}
        for key, value in self._given().items():
            axes = _AXES[key]  # one letter for each axis; "d" marks the DOFs
            dof_axes = [k - len(axes) for k, axis in enumerate(axes) if axis == "d"]  # from the end
            terms[key] = reindex(value, source, target, *dof_axes)
        return LinearTerms(**terms)

    def __add__(self, other: LinearTerms) -> LinearTerms:
        return LinearTerms.sum([self, other])

    @staticmethod
    def sum(parts: Iterable[LinearTerms]) -> LinearTerms:
        """Return the sum of terms on the same degrees of freedom."""
        arrays_by_key = defaultdict(list)
        for part in parts:
            for key, array in part._given().items():
                arrays_by_key[key].append(array)
        return LinearTerms(**{key: _padded_sum(arrays) for key, arrays in arrays_by_key.items()})

    def _given(self) -> dict[str, np.ndarray]:
        return {key: value for key, value in vars(self).items() if value is not None}

    def impedance(self, omega: np.ndarray, index: np.ndarray | slice = slice(None)) -> np.ndarray:
        """Return K + iω B - ω² M + Z (..., k, d, d) at the frequencies `omega[index]` [rad/s]."""
        given = self.stiffness, self.damping, self.mass
        total = polynomial([np.zeros((1, 1)) if m is None else m for m in given], omega[index])
        dynamic = self.dynamic_stiffness
        if dynamic is not None:
            is_constant = dynamic.shape[-3] == 1  # one matrix for all frequencies
            total = total + (dynamic if is_constant else dynamic[..., index, :, :])
        return total


def _padded_sum(arrays: Sequence[np.ndarray]) -> np.ndarray:
    """Add arrays whose last axes may end early, as the inputs of an excitation do."""
    if len(arrays) == 1:
        return arrays[0]
    longest, *others = sorted(arrays, key=lambda array: -array.shape[-1])
    leading_shape = np.broadcast_shapes(*(array.shape[:-1] for array in arrays))
    total = np.empty((*leading_shape, longest.shape[-1]), np.result_type(*arrays))
    total[...] = longest
    for array in others:
        total[..., : array.shape[-1]] += array
    return total


class LinearisedForce:
    """A force whose linear terms depend on the response, through coefficients.

    Attributes
    ----------
    stage : int
        Stage 1 is updated in every iteration. Its coefficients are a real array (cases, ...) of
        quantities of similar size. A higher stage is updated when all lower ones have converged
        and its `residual` is too large. Its coefficients may be a dataclass of arrays (cases, ...).
    """

    stage = 1

    def initial(self) -> Any:
        """Return the coefficients of the first iteration; None uses `Force.static` alone."""
        return None

    def terms(self, coefficients: Any) -> LinearTerms:
        """Return the linear terms that belong to the coefficients."""
        raise NotImplementedError(f"{type(self).__name__} needs a method terms(coefficients)")

    def update(self, motion: Motion, coefficients: Any) -> Any:
        """Return the coefficients for the motion that the previous coefficients gave."""
        raise NotImplementedError(f"{type(self).__name__} needs update(motion, coefficients)")

    def residual(self, motion: Motion, coefficients: Any) -> np.ndarray:
        """Return the relative mismatch (cases,) between the coefficients and a motion.

        A force of a higher stage can override this with an estimate that costs less than `update`.
        """
        return relative_change(coefficients, self.update(motion, coefficients))

    def result(self, motion: Motion, coefficients: Any) -> Any:
        """Return what the response keeps of this force; by default the coefficients."""
        return coefficients


class NonlinearForce:
    """A force in a periodic record: linear terms, and the residual that these lack.

    Attributes
    ----------
    linear_part : LinearTerms
        At the frequencies of `PeriodicRecord.grid`. The nearer they are to the force, the sooner
        the iteration converges; the result does not depend on them.
    names : tuple of str
        Of c channels to which the force adds what their linear part lacks.
    weak : bool
        Whether the residual depends so little on the motion that one correction suffices.
    repeated : bool
        Whether a weak residual needs further corrections, until they no longer change the motion.
        This suits one that takes too long to be evaluated in every iteration.
    dominant : bool
        Whether it couples the motions so strongly that no other residual can be solved by itself.
    damps : bool
        Whether it changes the rate of a free decay, in which it therefore does not count as weak.
    instants : int
        If a repeated residual depends only on the present position and velocity, the number of
        even instants of a period at which it was evaluated; it must then have `change_at`.
    """

    linear_part = LinearTerms()
    names: tuple[str, ...] = ()
    weak = False
    repeated = False
    dominant = False
    damps = False
    instants = 0

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return what the linear terms lack, as Fourier amplitudes (harmonics, dofs + channels).

        The motion (harmonics, dofs) is that about the equilibrium. The first columns are the force
        less its static value and less its `linear_part`; the others belong to the `names`.
        """
        raise NotImplementedError(f"{type(self).__name__} needs a method residual(motion)")

    def change_at(
        self, instants: np.ndarray, position: np.ndarray, velocity: np.ndarray
    ) -> np.ndarray:
        """Evaluate the residual again at some `instants`, given by their indices.

        The result is its change since the last evaluation there. Like `position` and `velocity`, it
        has the shape (instants, dofs).
        """
        raise NotImplementedError(f"{type(self).__name__} has instants, and needs change_at")

    def final_channels(self, motion: np.ndarray) -> dict[str, np.ndarray]:
        """Return better residuals (harmonics,) for some of the `names`, in the converged motion.

        This suits a model that takes too long for an iteration, and hardly changes the force.
        """
        return {}


def relative_change(old: np.ndarray, new: np.ndarray) -> np.ndarray:
    """Return the largest change (cases,) of values (cases, ...) relative to the largest value."""
    axes = tuple(range(1, new.ndim))
    size = np.maximum(np.abs(new), np.abs(old)).max(axis=axes, initial=np.finfo(np.float32).tiny)
    return np.abs(new - old).max(axis=axes, initial=0.0) / size


@dataclass(frozen=True, eq=False)
class Channel:
    """An output y = mean + P x + V x' + A x'' of the motion x about the operating point.

    Attributes
    ----------
    unit : str
        SI unit, such as "N" or "m".
    position, velocity, acceleration : (dofs,) array
        P, V and A over the degrees of freedom of the force.
    curvature : (dofs, dofs) array
        The second derivative of y by x, which makes its extremes differ from Gaussian ones.
    """

    name: str
    unit: str
    mean: float = 0.0
    position: ArrayLike = 0.0
    velocity: ArrayLike = 0.0
    acceleration: ArrayLike = 0.0
    curvature: ArrayLike = 0.0


class Force:
    """A physical effect on named degrees of freedom. A subclass overrides what it needs.

    Attributes
    ----------
    name : str
        Unique in a model; it identifies the force in messages and results.
    dofs : tuple of str
        The d degrees of freedom over which all arrays of the force are given.
    depends_on_position : bool
        False if `linearise` returns the same `LinearTerms` at all positions, without a
        `residual_psd`. They are then reused when mean loads move the equilibrium.
    """

    name: str
    dofs: Dofs
    depends_on_position = True

    def static(self, position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the steady force f (b, d) at positions x (b, d), and K = -df/dx (b, d, d)."""
        return np.zeros(len(self.dofs)), np.zeros((len(self.dofs),) * 2)

    def max_step(self) -> np.ndarray:
        """Return the displacements (dofs,) over which the static stiffness may be extrapolated."""
        return np.full(len(self.dofs), np.inf)

    def linearise(
        self, position: np.ndarray, excitation: Excitation
    ) -> LinearTerms | LinearisedForce:
        """Return the force about equilibrium positions (cases, dofs).

        A linear force returns its terms. Terms without a `stiffness` get that of `static`. By
        default, a force that is also a `LinearisedForce` returns itself.
        """
        return self if isinstance(self, LinearisedForce) else LinearTerms()

    def in_time(
        self, record: PeriodicRecord, position: np.ndarray, result: Any
    ) -> LinearTerms | NonlinearForce:
        """Return the force as it acts in a periodic wave record, about a position (1, dofs).

        By default, a `NonlinearForce` returns itself, and any other force its linear terms. For an
        iterated force, these follow from `result`, which is what `LinearisedForce.result` has
        returned in the sea state of the record.

        Raises
        ------
        ValueError
            The linear terms cannot be recovered from the result, or depend on the wind.
        """
        if isinstance(self, NonlinearForce):
            return self
        terms = self.linearise(position, record.grid.batched())
        # Unless the force overrides the method `result`, the argument `result` holds its converged
        # coefficients. With an axis of load cases added, they give the linear terms.
        if isinstance(terms, LinearisedForce) and type(terms).result is LinearisedForce.result:
            terms = terms.terms(batch.take(result, np.newaxis))  # type: ignore[arg-type]
        # The inputs after the wave headings are wind, which a record does not contain.
        if isinstance(terms, LinearisedForce) or (
            terms.excitation is not None and terms.excitation.shape[-1] > len(record.heading)
        ):
            raise ValueError(f"force {self.name!r} needs a method in_time for time series")
        return terms

    def channels(self, position: np.ndarray) -> Sequence[Channel]:
        """Return the output channels about an equilibrium position (dofs,)."""
        return ()

    @classmethod
    def stack(cls, designs: Sequence[Self]) -> Force:
        """Return one force whose batch axis runs over designs. The default suits linear forces."""
        return _Stacked(designs[0].name, designs[0].dofs, designs)


def with_static_stiffness(terms: LinearTerms, force: Force, position: np.ndarray) -> LinearTerms:
    """Give terms without a stiffness that of `Force.static` at the positions (cases, dofs).

    Raises
    ------
    ValueError
        The terms have a dynamic stiffness, which may or may not contain the static one.
    """
    if terms.stiffness is not None or not overrides(force, "static"):
        return terms
    _, stiffness = force.static(position)
    if not np.any(stiffness):
        return terms
    if terms.dynamic_stiffness is not None:
        raise ValueError(
            f"force {force.name!r}: static returns a stiffness, but the terms have only a "
            "dynamic_stiffness; give the static part as stiffness"
        )
    return replace(terms, stiffness=stiffness)


@dataclass(frozen=True, eq=False)
class _Stacked(Force):
    """The same linear force in several designs, which are evaluated one at a time."""

    name: str
    dofs: Dofs
    designs: Sequence[Force]

    def static(self, position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        by_design = [force.static(x[None]) for force, x in zip(self.designs, position, strict=True)]
        loads, stiffness = zip(*by_design, strict=True)
        return np.reshape(loads, position.shape), np.reshape(stiffness, (*position.shape, -1))

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return the terms of each design at its position, along the batch axis."""
        case = excitation.take(slice(1))  # all designs have the same load case
        by_design = []
        for force, design_position in zip(self.designs, position, strict=True):
            terms = force.linearise(design_position[None], case)
            if not isinstance(terms, LinearTerms):
                raise ValueError(f"force {self.name!r} is iterated and needs a method stack")
            by_design.append(terms.checked(self.name, d=len(self.dofs), **case.sizes))
        return batch.concatenate(by_design, sizes=[1] * len(by_design))


@dataclass(frozen=True, eq=False, init=False)
class ConstantMatrices(Force):
    """The linear force f - K (x - x0) - B x' - M x'' in SI units. Omitted terms are zero.

    Attributes
    ----------
    mass, damping, stiffness : (dofs, dofs) array
        M, B and K.
    force, point : (dofs,) array
        f and x0.
    source : str
        Origin of the values, for reports.

    Raises
    ------
    ValueError
        A shape does not match the degrees of freedom.
    """

    name: str
    dofs: Dofs
    mass: np.ndarray
    damping: np.ndarray
    stiffness: np.ndarray
    force: np.ndarray
    point: np.ndarray
    source: str

    __repr__ = brief_repr

    def __init__(
        self,
        name: str,
        dofs: Sequence[str],
        *,
        mass: ArrayLike | None = None,
        damping: ArrayLike | None = None,
        stiffness: ArrayLike | None = None,
        force: ArrayLike | None = None,
        point: ArrayLike | None = None,
        source: str = "",
    ) -> None:
        """Store read-only arrays, with zeros for the omitted ones, and check their shapes."""
        size = len(dofs)
        arguments = {"mass": mass, "damping": damping, "stiffness": stiffness}
        shapes = dict.fromkeys(arguments, (size, size)) | {"force": (size,), "point": (size,)}
        arguments |= {"force": force, "point": point}
        arrays = {key: np.zeros(shapes[key]) if v is None else v for key, v in arguments.items()}
        # The dataclass is frozen, so its attributes cannot be assigned.
        vars(self).update(arrays, name=name, dofs=tuple(dofs), source=source)
        for key, shape in shapes.items():
            actual = np.shape(arrays[key])
            if actual != shape:
                raise ValueError(
                    f"force {name!r}: {key} has shape {actual}, expected {shape} for {self.dofs}"
                )
        freeze(self, **shapes)

    def static(self, position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return f - K (x - x0) and K."""
        return self.force - (position - self.point) @ self.stiffness.T, self.stiffness

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return M, B and K, which hold at any position."""
        return LinearTerms(mass=self.mass, damping=self.damping, stiffness=self.stiffness)


def force_problems(force: object) -> Iterator[str]:
    """Yield the reasons why an object cannot act as a force."""
    if not isinstance(force, Force):
        yield f"{force!r} is not an instance of Force"
        return
    if not (hasattr(force, "name") and hasattr(force, "dofs")):
        yield f"{type(force).__name__} needs a name and dofs, or a Body if it takes one"
        return

    name, dofs = force.name, force.dofs
    if not (isinstance(dofs, tuple) and 0 < len(dofs) == len(set(dofs))):
        yield f"force {name!r}: dofs is {dofs!r}, expected a tuple of different names"

    # `Force` has a default for every method, so a misspelt one would be ignored in silence.
    methods = ("static", "linearise", "channels")
    has_effect = isinstance(force, LinearisedForce) or any(overrides(force, m) for m in methods)
    if not overrides(force, "linearise") and hasattr(force, "linearize"):
        yield f"force {name!r}: rename its method linearize to linearise"
    elif not has_effect:
        yield f"force {name!r} has no effect: it defines none of {', '.join(methods)}"


def overrides(force: Force, method: str) -> bool:
    """Return whether a force replaces a method of `Force`."""
    return getattr(type(force), method) is not getattr(Force, method)


def widen(part: ConstantMatrices, dofs: Sequence[str]) -> ConstantMatrices:
    """Return the same force with all its vectors and matrices rearranged to other DOFs.

    New degrees of freedom get zeros, and those that `dofs` lacks are left out.
    """
    arrays: dict[str, Any] = {
        key: reindex(value, part.dofs, tuple(dofs), *range(value.ndim))
        for key, value in vars(part).items()
        if isinstance(value, np.ndarray)
    }
    return replace(part, dofs=tuple(dofs), **arrays)


@dataclass(frozen=True, eq=False)
class PointForce(Force):
    """A force of constant size and direction at a point that turns with the platform.

    Attributes
    ----------
    point : (3,) array
        From the origin, with the platform at rest [m].
    force : (3,) array
        In global axes [N].

    Raises
    ------
    ValueError
        The point or the force does not have three components.
    """

    name: str
    point: ArrayLike
    force: ArrayLike

    dofs = PLATFORM_DOFS

    def __post_init__(self) -> None:
        freeze(self, point=(3,), force=(3,))

    def static(self, position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the force with its moment (cases, 6), and the stiffness of its lever arm."""
        force, angles = np.asarray(self.force), position[:, 3:]
        arms = attitude(angles) @ np.asarray(self.point)
        stiffness = np.array([lever_stiffness(arm[None], force[None]) for arm in arms])
        stiffness[:, :, 3:] = stiffness[:, :, 3:] @ attitude_rate(angles)
        return np.hstack([np.broadcast_to(force, arms.shape), np.cross(arms, force)]), stiffness


@dataclass(frozen=True, eq=False)
class ForceChannels:
    """Output channels of forces, as they were linearised in a response.

    Attributes
    ----------
    mean, position : (..., channels), (..., channels, dofs) array
        Expected values over the motion. They replace those of the `Channel` of the same name.
    nonlinearity : (..., channels) array
        Power of the amplitude of the inputs with which that of a channel grows.
    dynamic : callable or None
        Takes the indices of some channels and frequencies [rad/s], and returns what these channels
        add (..., chosen channels, dofs + headings, frequencies): per unit of the motions, then per
        metre of the waves, if any act.
    incoherent : callable or None
        For channels with a `dynamic` part that contain an incoherent force itself. It takes their
        output matrix (..., frequencies, chosen channels, all dofs) and their indices, and returns
        what that force adds to their spectra (..., frequencies, chosen channels).
    added : bool
        Whether `mean` and `position` add to those of the channels, instead of replacing them.
    """

    names: tuple[str, ...]
    dofs: Dofs
    mean: np.ndarray
    position: np.ndarray
    nonlinearity: np.ndarray
    dynamic: Callable[[np.ndarray, np.ndarray], np.ndarray] | None = None
    incoherent: Callable[[np.ndarray, np.ndarray], np.ndarray | float] | None = None
    added: bool = False

    def among(self, names: Sequence[str]) -> tuple[np.ndarray, np.ndarray]:
        """Return the indices of the common channels among `names`, and among `self.names`."""
        same = np.equal.outer(np.array(names, object), np.array(self.names, object))
        channels, rows = np.nonzero(same)
        return channels, rows
