"""The dynamics of a mooring leg as those of one mode, at any position of the floater.

The mode is the change of the static shape when the fairlead moves against the pull of the leg. Its
mass and its quadratic drag resist that change, and the elasticity of the lines takes up the rest.

An FMU uses this mode after a line failure. Its linear line dynamics belong to the intact moorings,
whereas the remaining lines may carry twice the tension, and drift too fast for the linearised drag.
The mode omits the drag of a motion across the plane of the leg.

Theory: docs/theory/methods.md#line-failure
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from fowtio_model.mooring.network import MooringSystem
from fowtio_model.mooring.spans import solve_spans
from fowtio_model.mooring.system import MooringForces, mooring_forces

IMBALANCE = 5e-7  # of the largest tension, that may remain on a connect point
_STEP = 2.5e-4  # of the water depth, by which the fairlead is moved
_PARTS = np.linspace(0.0, 1.0, 25)  # of the length of a line, between which its loads are summed
_TINY = 1e-9  # in SI units; it replaces a zero by which a formula divides
# A straight line has no shape to change. This part of its stiffness still carries its mass.
_LEAST_SPRING = 0.05


class LegMode(NamedTuple):
    """The coefficients (...) of the force D + G that a leg adds to its static pull.

    With the velocity w of the fairlead against the pull, and the velocity u of the mode:

        D' = spring (w − u),   mass u' = D − drag |u| u,   G' = rope_spring w − relaxation G

    Attributes
    ----------
    spring, rope_spring : array
        By how much elasticity exceeds the stiffness of the leg, and by how much viscoelastic ropes
        raise that stiffness in fast motions [N/m].
    mass, drag, relaxation : array
        [kg], [kg/m] and [1/s].
    share : (..., lines, 2) array
        The parts of that force in the tensions at the fairlead and at the anchor of each line.
    """

    spring: np.ndarray
    mass: np.ndarray
    drag: np.ndarray
    rope_spring: np.ndarray
    relaxation: np.ndarray
    share: np.ndarray


def leg_mode(leg: MooringSystem, state: MooringForces) -> LegMode:
    """Return the mode of a leg with `dynamics`, about its static solutions (...)."""
    dynamics = leg.dynamics
    assert dynamics is not None
    step = _STEP * leg.length_scale
    force = state.force[..., :3]
    pull = force / np.maximum(np.linalg.norm(force, axis=-1, keepdims=True), _TINY)
    away = -step * np.concat([pull, 0 * pull], axis=-1)
    moved = mooring_forces(leg, state.offset + away, state, IMBALANCE)
    growth = np.maximum(np.vecdot(moved.force[..., :3] - force, pull), _TINY)
    share = np.clip((_tensions(moved) - _tensions(state)) / growth[..., None, None], 0.0, 1.0)

    # By Castigliano's theorem, a line with the share n of the force has the compliance n² L / EA.
    spans = solve_spans(leg, state.point_position)
    stretching = share.mean(axis=-1) ** 2 * leg.length
    tension = _tensions(state).mean(axis=-1)
    fast = dynamics.dynamic_stiffness + dynamics.stiffness_per_tension * tension
    fast = np.maximum(fast, spans.stiffness)  # EA in fast motions
    elastic = np.maximum((stretching / fast).sum(axis=-1), _TINY**2)
    creep = stretching / spans.stiffness - stretching / fast
    stiffness = growth / step
    fast_stiffness = 1 / np.maximum(1 / stiffness - creep.sum(axis=-1), elastic)
    stiffening = np.where(creep.any(axis=-1), np.maximum(fast_stiffness / stiffness, 1.0), 1.0)

    # The slow element of a rope is that of `complex_stiffness`. A stiff leg relaxes it sooner.
    slow = 1 / spans.stiffness - (1 - dynamics.stiffness_per_tension * tension / fast) / fast
    weighted_times = (creep * dynamics.creep_damping * np.maximum(slow, 0.0)).sum(axis=-1)
    relaxation = stiffening * creep.sum(axis=-1) / np.maximum(weighted_times, _TINY**2)

    shape, _ = spans.profile(_PARTS)
    moved_shape, _ = solve_spans(leg, moved.point_position).profile(_PARTS)
    of_points = (moved.point_position - state.point_position) / step
    mass, drag = _mass_and_drag(leg, shape, (moved_shape - shape) / step, of_points)
    return LegMode(
        spring=np.maximum(1 / elastic - fast_stiffness, _LEAST_SPRING / elastic),
        mass=stiffening**2 * mass,
        drag=stiffening**3 * drag,
        rope_spring=(stiffening - 1) * stiffness,
        relaxation=relaxation,
        share=share,
    )


def _tensions(state: MooringForces) -> np.ndarray:
    return np.stack([state.fairlead_tension, state.anchor_tension], axis=-1)


def _mass_and_drag(
    leg: MooringSystem, shape: np.ndarray, mode: np.ndarray, of_points: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return Σ m φ² [kg] and Σ ½ ρ Cd A |φ|³ [kg/m] over the lines and their connect points.

    `shape` (..., lines, parts, 3) has the positions along the lines, and `mode` their displacements
    φ. `of_points` (..., points, 3) is φ at the points.

    Source: Morison et al. (1950), with the principle of virtual work.
    """
    dynamics = leg.dynamics
    assert dynamics is not None
    chords = np.diff(shape, axis=-2)
    tangent = chords / np.maximum(np.linalg.norm(chords, axis=-1, keepdims=True), _TINY)
    middle = (mode[..., 1:, :] + mode[..., :-1, :]) / 2
    along = np.abs(np.vecdot(middle, tangent))
    across = np.linalg.norm(np.cross(middle, tangent), axis=-1)

    def integral(per_length: np.ndarray, values: np.ndarray) -> np.ndarray:
        return values.mean(axis=-1) @ (per_length * leg.length)

    water = leg.density * np.pi / 4 * leg.diameter**2
    mass = integral(leg.mass_per_length + water * dynamics.added_mass, across**2)
    mass += integral(leg.mass_per_length + water * dynamics.axial_added_mass, along**2)
    area = integral(leg.diameter * dynamics.drag, across**3)
    area += integral(np.pi * leg.diameter * dynamics.axial_drag, along**3)

    free = leg.points["connect"]
    distance = np.linalg.norm(of_points[..., free, :], axis=-1)
    mass += distance**2 @ (leg.point_mass + leg.point_added_mass.mean(axis=-1))[free]
    area += distance**3 @ leg.point_drag.mean(axis=-1)[free]
    return mass, leg.density / 2 * area
