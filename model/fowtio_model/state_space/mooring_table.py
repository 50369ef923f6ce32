"""The static nonlinearity of the moorings: cubic splines over the horizontal offset.

Catenaries, ropes and tendons stiffen as the floater moves aside, and pull it down. The table has
their forces and tensions over the horizontal offset of the fairleads, together with the slopes
with respect to heave, roll, pitch and yaw, and the curvature in yaw. These carry the set-down of a
tension-leg platform and the growth of the yaw stiffness. A simulation adds the difference between
the table and the linearised moorings to its state space.

Theory: docs/theory/methods.md#moorings-in-the-fmu
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

import numpy as np
import scipy

from fowtio_model.conventions import freeze, point_motion
from fowtio_model.mooring.quasi_static import MeanRestoring
from fowtio_model.mooring.system import (
    MooringForces,
    MooringState,
    MooringSystem,
    fairlead_forces,
    mooring_forces,
    mooring_state,
    tension_names,
)
from fowtio_model.state_space.ports import AXES, DEVIATIONS, fairlead_force_names
from fowtio_model.state_space.state_space import StateSpace
from fowtio_model.system.assemble import MeanPosition, System

COORDINATES = tuple(f"mooring_coordinate_{axis}" for axis in AXES)
"""Outputs of a state space: the horizontal offset of the fairleads, heave, roll, pitch and yaw."""
CELLS = 32  # of the table in each direction
_LARGEST_FORCE = 0.05  # of the displacement, at the edges of the table; thrust is about 0.01
_DISTANCES = np.geomspace(0.01, 0.5, 22)  # of the water depth, at which that force is sought
_FRACTIONS = (1.0, 0.7, 0.5, 0.25, 0.05)  # of the extent, which are tried in turn
_NEWTON_STEPS = 4  # to the set-down
_SMALL_MOTION = 1e-6  # of the water depth, or in radians: the step of the slopes
_TYPICAL_YAW = np.radians(3.0)  # the step of the curvature
_OUTWARD = np.array([[-1.0], [1.0]])  # from the lower and from the upper corner of the table
_HEAVE = 2  # its index among the platform motions


@dataclass(frozen=True, eq=False, kw_only=True)
class MooringTable:
    """Loads S(x, y) · (1, heave, roll, pitch, yaw, yaw²), where S is a uniform cubic spline.

    The loads are the six forces on the platform, followed by the `outputs`. All `COORDINATES`
    count from the position `origin`. Beyond the table, the splines go on straight.

    Attributes
    ----------
    outputs : tuple of str
        Fairlead tensions T[...], anchor tensions T_a[...] and the forces on the fairleads.
    origin : (6,) array
        Position of the platform [m, rad].
    to_coordinates : (6, 6) array
        The coordinates per unit of each platform motion.
    first, step : (2,) array
        Smallest horizontal offset, and size of the cells [m].
    coefficients : (cells + 3, cells + 3, 6 + outputs, 6) array
        Factors on the products of the B-splines in x and y.
    """

    outputs: tuple[str, ...]
    origin: np.ndarray
    to_coordinates: np.ndarray
    first: np.ndarray
    step: np.ndarray
    coefficients: np.ndarray

    def __post_init__(self) -> None:
        shape = ("n", "n", 6 + len(self.outputs), 6)
        freeze(self, origin=(6,), to_coordinates=(6, 6), first=(2,), step=(2,), coefficients=shape)

    @property
    def cells(self) -> int:
        """Number of cells in each direction. A cubic spline has three further coefficients."""
        return len(self.coefficients) - 3

    @property
    def linear_names(self) -> tuple[str, ...]:
        """Names of the outputs of a state space that hold the linearised loads."""
        return tuple(f"linearised_{name}" for name in (*AXES, *self.outputs))

    def loads(self, position: np.ndarray) -> np.ndarray:
        """Return the loads (6 + outputs,) [N, N m] at a position (6,) within the table."""
        coordinates = self.to_coordinates @ (position - self.origin)
        spline = scipy.interpolate.NdBSpline((_knots(self.cells),) * 2, self.coefficients, k=3)
        terms = np.r_[1.0, coordinates[2:], coordinates[-1] ** 2]
        return spline((coordinates[:2] - self.first) / self.step) @ terms

    def with_linear_loads(
        self, space: StateSpace, position: np.ndarray, restoring: MeanRestoring
    ) -> StateSpace:
        """Append the `COORDINATES`, and the static loads that a state space already contains.

        Parameters
        ----------
        space : StateSpace
            The floater at one operating point, with linear moorings.
        position : (6,) array
            Its static equilibrium [m, rad]. The table adds nothing there.
        restoring : MeanRestoring
            The stiffness and the tension gradients of its load case.
        """
        motion = space.c[[space.outputs.index(name) for name in DEVIATIONS]]
        tensions = len(restoring.gradient)
        on_fairleads = space.c[[space.outputs.index(name) for name in self.outputs[tensions:]]]
        slopes = np.vstack([self.to_coordinates, -restoring.stiffness, restoring.gradient])
        rows = np.vstack([slopes @ motion, on_fairleads])
        means = np.r_[self.to_coordinates @ (position - self.origin), self.loads(position)]
        units = ["m"] * 3 + ["rad"] * 3 + ["N"] * 3 + ["N m"] * 3 + ["N"] * len(self.outputs)
        return replace(
            space,
            c=np.vstack([space.c, rows]),
            d=np.pad(space.d, ((0, len(rows)), (0, 0))),
            mean=np.r_[space.mean, means],
            outputs=(*space.outputs, *COORDINATES, *self.linear_names),
            output_units=(*space.output_units, *units),
        )


def mooring_table(
    system: System, mean: MeanPosition, positions: Sequence[np.ndarray]
) -> MooringTable:
    """Return the table of the static mooring loads about a mean position.

    In each direction, the table reaches the offset at which the restoring force is 5 % of the
    displacement, but at most half the water depth. It is smaller if the lines have no solution in
    its corners.

    Parameters
    ----------
    system : System
        A floater with moorings.
    mean : MeanPosition
        The origin of the table.
    positions : sequence of (6,) array
        Positions of the platform that the table must contain [m, rad].

    Raises
    ------
    ValueError
        The lines have no solution even close to these positions.
    """
    mooring = system.mooring
    assert mooring is not None
    assert mean.mooring is not None
    origin = mean.mooring.offset
    fairlead_centre = mooring.position[mooring.points["vessel"]].mean(axis=0)
    to_coordinates = np.vstack([point_motion(fairlead_centre)[:2], np.eye(6)[2:]])

    offsets = (np.asarray(positions) - origin) @ to_coordinates[:2].T
    required = np.array([offsets.min(axis=0), offsets.max(axis=0)])  # lower and upper corner
    wanted = _extent(system, mean)
    # The table extends beyond the required positions at least as far as its first trial distance.
    least = _DISTANCES[0] * mooring.length_scale
    margin = _OUTWARD * np.maximum(_OUTWARD * (wanted - required), least)

    def table(fraction: float) -> MooringTable:
        first, last = required + fraction * margin
        x, y = np.linspace(first, last, CELLS + 1).T
        grid = np.stack(np.meshgrid(x, y, indexing="ij"), axis=-1)
        values = _expansions(mooring, with_set_down(system, mean, grid), origin, to_coordinates)
        # A tensor-product spline is fitted along one axis after the other.
        coefficients = _spline(_spline(values).swapaxes(0, 1)).swapaxes(0, 1)
        lines = len(mooring.line_names)
        return MooringTable(
            outputs=(*tension_names(lines), *fairlead_force_names(lines)),
            origin=origin,
            to_coordinates=to_coordinates,
            first=first,
            step=(last - first) / CELLS,
            coefficients=coefficients.astype(np.float32),  # halves the size of the archive
        )

    for fraction in _FRACTIONS[:-1]:
        with suppress(ValueError):
            return table(fraction)
    return table(_FRACTIONS[-1])


def static_loads(mooring: MooringSystem, state: MooringForces) -> np.ndarray:
    """Return the loads (..., 6 + outputs) of solved lines, in the order of a `MooringTable`."""
    on_fairleads = fairlead_forces(mooring, state).reshape(*state.force.shape[:-1], -1)
    parts = [state.force, state.fairlead_tension, state.anchor_tension, on_fairleads]
    return np.concatenate(parts, axis=-1)


def with_set_down(system: System, mean: MeanPosition, offset: np.ndarray) -> MooringState:
    """Solve the lines at horizontal offsets (..., 2) [m] from a mean position.

    The platform sinks until its buoyancy balances the change of the vertical mooring force.
    """
    assert system.mooring is not None
    assert mean.mooring is not None
    at_mean = mean.mooring
    shift = np.zeros((*offset.shape[:-1], 6))
    shift[..., :2] = offset
    state = mooring_state(system.mooring, at_mean.offset + shift)
    if "heave" not in system.dofs:
        return state

    heave = system.dofs.index("heave")
    hull_stiffness = mean.stiffness[heave, heave] - at_mean.stiffness[_HEAVE, _HEAVE]
    for _ in range(_NEWTON_STEPS):
        pull = state.force[..., _HEAVE] - at_mean.force[_HEAVE]
        imbalance = pull - hull_stiffness * shift[..., _HEAVE]
        shift[..., _HEAVE] += imbalance / (hull_stiffness + state.stiffness[..., _HEAVE, _HEAVE])
        position = at_mean.offset + shift
        state = mooring_state(system.mooring, position, state.point_position, near=state)
    return state


def _extent(system: System, mean: MeanPosition) -> np.ndarray:
    """Return the lowest and highest offsets (2, 2) [m] in x and y that are worth tabulating."""
    assert system.mooring is not None
    assert mean.mooring is not None
    hydro = system.hydro
    largest_force = _LARGEST_FORCE * hydro.density * hydro.gravity * hydro.length_scale**3
    directions = np.array([-np.eye(2), np.eye(2)])  # (lower and upper, axis, components)
    undisplaced = -mean.mooring.offset[:2]

    distance = np.zeros((2, 2))
    is_weak = np.ones((2, 2), dtype=bool)
    with suppress(ValueError):  # the search also ends where a line has no solution
        for trial in _DISTANCES * system.mooring.length_scale:
            further = np.where(is_weak, trial, distance)
            state = with_set_down(system, mean, undisplaced + further[..., None] * directions)
            distance = further
            is_weak = -(state.force[..., :2] * directions).sum(axis=-1) < largest_force
            if not is_weak.any():
                break
    return undisplaced + _OUTWARD * distance


def _expansions(
    mooring: MooringSystem, state: MooringForces, origin: np.ndarray, to_coordinates: np.ndarray
) -> np.ndarray:
    """Return the loads (..., loads, 6) as factors on 1, heave, roll, pitch, yaw and yaw².

    They are expanded about a solved `state`, for a constant offset of the fairleads. The yaw of
    that state is that of the origin.
    """
    loads = static_loads(mooring, state)
    steps = _SMALL_MOTION * np.array([mooring.length_scale, 1.0, 1.0, 1.0])
    motions = np.linalg.inv(to_coordinates).T[2:]  # per unit of each of the four coordinates

    def change(motion: np.ndarray) -> np.ndarray:
        moved = mooring_forces(mooring, state.offset + motion, near=state)
        return static_loads(mooring, moved) - loads

    slopes = np.stack([change(motion) for motion in steps[:, None] * motions], axis=-1) / steps
    turn = _TYPICAL_YAW * motions[-1]
    per_yaw_squared = (change(turn) + change(-turn)) / (2 * _TYPICAL_YAW**2)
    coordinates = (state.offset - origin) @ to_coordinates[2:].T
    intercept = loads[..., None] - slopes @ coordinates[..., None]
    return np.concatenate([intercept, slopes, per_yaw_squared[..., None]], axis=-1)


def _knots(cells: int) -> np.ndarray:
    return np.arange(-3.0, cells + 4)


def _spline(values: np.ndarray) -> np.ndarray:
    """Return the coefficients (n + 2, ...) of the uniform cubic spline through values (n, ...)."""
    cells = len(values) - 1
    # One-sided differences give the curvature at both ends. A natural spline has none there, and
    # would distort the parabola of the set-down.
    weights = [2.0, -5.0, 4.0, -1.0]
    ends = tuple([(2, np.tensordot(weights, end[:4], 1))] for end in (values, values[::-1]))
    return scipy.interpolate.make_interp_spline(
        np.arange(cells + 1), values, k=3, t=_knots(cells), bc_type=ends
    ).c
