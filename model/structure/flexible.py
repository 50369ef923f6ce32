"""Mass matrix and weight of the flexible turbine in every degree of freedom of ElastoDyn.

A linearisation holds accelerations, M⁻¹ K and M⁻¹ B. This module gives M where the file cannot:
platform, tower, nacelle yaw, generator, drivetrain and flexible blades, with ElastoDyn's own
discretisation and partial velocities.

References
----------
J. M. Jonkman, "Dynamics modeling and loads analysis of an offshore floating wind turbine",
NREL/TP-500-41958, 2007, section 2 (Kane's equations).
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.conventions import PLATFORM_DOFS, about_axis, rotation
from model.structure.blade import BLADE_MODES, BladeModes
from model.structure.tower import TOWER_MODES, tower_modes
from model.structure.turbine import RigidBody, Rotor, TurbineStructure

# m, distance of the point masses that stand for a rigid body's inertia; any length is exact
_ARM = 5.0


def mass_and_weight(
    structure: TurbineStructure,
    dofs: Sequence[str],
    point: ArrayLike,
    azimuth: ArrayLike,
    pitch: float = 0.0,
) -> tuple[NDArray, NDArray]:
    """Return the mass matrix and the generalised weight at operating points.

    Parameters
    ----------
    dofs : sequence of str
        q names: platform motions, tower modes, nacelle_yaw, generator_azimuth, drivetrain,
        blade1_flap1 and so on.
    point : (..., q) array
        Their values [m, rad]; that of generator_azimuth is not used.
    azimuth : (...) array
        Of blade 1, zero when it points up [rad].
    pitch : float
        Blade pitch [rad].

    Returns
    -------
    (..., q, q) array, (..., q) array

    Raises
    ------
    ValueError
        If a degree of freedom has no model (teeter, furl).
    """
    mass, velocity = _partial_velocities(structure, dofs, np.asarray(point, float), azimuth, pitch)
    unknown = [d for d in dofs if d not in velocity]
    if unknown:
        remedy = "lock it, or use files with a mass matrix (MassMatrix lin)"
        raise ValueError(f"ElastoDyn's input gives no mass for {unknown[0]}; {remedy}")
    jacobian = np.stack([velocity[d]() for d in dofs], axis=-1)
    weight = -structure.gravity * np.einsum("n,...nq->...q", mass, jacobian[..., 2, :])
    columns = jacobian.reshape(*jacobian.shape[:-3], -1, len(dofs))
    matrix = np.swapaxes(columns * np.repeat(mass, 3)[:, None], -1, -2) @ columns
    if "generator_azimuth" in dofs:
        index = list(dofs).index("generator_azimuth")
        matrix[..., index, index] += structure.drivetrain.inertia
    return matrix, weight


@dataclass(frozen=True, eq=False)
class _Bodies:
    """Point masses of several bodies.

    Attributes
    ----------
    mass : (n,) array
    position : (..., n, 3) array
    ends : (b + 1,) array
        Number of the first point of each body, and n.
    """

    mass: NDArray
    position: NDArray
    ends: NDArray

    @classmethod
    def of(cls, bodies: Sequence[tuple[NDArray, NDArray]]) -> _Bodies:
        """Join bodies, each with masses and positions."""
        return cls(
            mass=np.concatenate([mass for mass, _ in bodies]),
            position=np.concatenate([position for _, position in bodies], axis=-2),
            ends=np.cumsum([0] + [len(mass) for mass, _ in bodies]),
        )

    def moving(self, first: int, last: int, velocity: NDArray) -> NDArray:
        """Return velocities (..., n, 3) that are zero except in the bodies `first` to `last`."""
        out = np.zeros_like(self.position)
        out[..., self.ends[first] : self.ends[last], :] = velocity
        return out

    def turning(self, first: int, axis: NDArray, centre: NDArray) -> NDArray:
        """Return velocities (..., n, 3) of the bodies from `first` on, turning about an axis."""
        arm = self.position[..., self.ends[first] :, :] - centre[..., None, :]
        return self.moving(first, -1, np.cross(axis[..., None, :], arm))


def _partial_velocities(
    structure: TurbineStructure,
    dofs: Sequence[str],
    point: NDArray,
    azimuth: ArrayLike,
    pitch: float,
) -> tuple[NDArray, dict[str, Callable[[], NDArray]]]:
    """Return point masses (n) and functions of their partial velocities (..., n, 3).

    The masses are in the order platform, tower, nacelle, hub, blades.
    """
    rotor, blade = structure.rotor, structure.blade
    known = dict(zip(dofs, np.moveaxis(point, -1, 0), strict=True))

    def values(names: Sequence[str]) -> NDArray:
        return np.stack([known.get(d, np.zeros(point.shape[:-1])) for d in names], axis=-1)

    tower = _bent_tower(structure, values(TOWER_MODES))
    origin, level = values(PLATFORM_DOFS[:3]), rotation(values(PLATFORM_DOFS[3:]))
    top = origin + _turned(level, tower.top)
    nacelle = level @ rotation(values(TOWER_MODES) @ tower.turn.T)
    yawed = nacelle @ about_axis(values(["nacelle_yaw"])[..., 0], 2)
    shaft = yawed @ about_axis(-rotor.tilt, 1)
    apex = top + _turned(yawed, rotor.apex)
    stiff = rotor.blades >= 3 and not any(d.startswith("blade") for d in dofs)
    radius = rotor.node_radius
    modes = BladeModes.rigid(len(radius)) if blade is None or stiff else blade.modes_at(radius)
    root = about_axis(rotor.cone, 1) @ about_axis(-pitch, 2)
    blades = [
        _bent_blade(
            modes,
            radius,
            shaft @ about_axis(np.asarray(azimuth) + 2 * np.pi * b / rotor.blades, 0) @ root,
            values([f"blade{b + 1}_{mode}" for mode in BLADE_MODES]),
        )
        for b in range(0 if stiff else rotor.blades)
    ]
    bodies = _Bodies.of(
        [
            _placed(structure.platform, origin, level),
            (tower.mass, origin[..., None, :] + tower.position @ np.swapaxes(level, -1, -2)),
            _placed(structure.nacelle, top, yawed),
            _placed(_stiff_rotor(rotor) if stiff else _hub(rotor), apex, shaft),
            *((rotor.node_mass, apex[..., None, :] + position) for position, _, _ in blades),
        ]
    )
    moving, turning, axes = bodies.moving, bodies.turning, np.eye(3)

    def bending(k: int) -> NDArray:
        return (
            turning(2, _turned(level, tower.turn[:, k]), top)
            + moving(2, -1, _turned(level, tower.top_motion[..., k])[..., None, :])
            + moving(1, 2, tower.motion[..., k] @ np.swapaxes(level, -1, -2))
        )

    def flexing(b: int, k: int) -> NDArray:
        _, frame, motion = blades[b]
        return moving(4 + b, 5 + b, motion[..., k] @ np.swapaxes(frame, -1, -2))

    velocity: dict[str, Callable[[], NDArray]]
    velocity = {d: partial(moving, 0, -1, axes[k]) for k, d in enumerate(PLATFORM_DOFS[:3])}
    velocity |= {d: partial(turning, 0, axes[k], origin) for k, d in enumerate(PLATFORM_DOFS[3:])}
    velocity |= {mode: partial(bending, k) for k, mode in enumerate(TOWER_MODES)}
    velocity["nacelle_yaw"] = partial(turning, 2, nacelle[..., 2], top)
    velocity["generator_azimuth"] = partial(turning, 3, shaft[..., 0], apex)
    velocity["drivetrain"] = velocity["generator_azimuth"]
    velocity |= {
        f"blade{b + 1}_{mode}": partial(flexing, b, k)
        for b in range(0 if blade is None else len(blades))
        for k, mode in enumerate(BLADE_MODES)
    }
    return bodies.mass, velocity


def _turned(frame: NDArray, vector) -> NDArray:
    """Vectors (..., 3) of a body in the fixed axes."""
    return np.einsum("...ij,...j->...i", frame, vector)


def _hub(rotor: Rotor) -> RigidBody:
    """Hub about the apex, its shaft along x."""
    return RigidBody(
        mass=rotor.hub_mass,
        centre=np.array([rotor.hub_offset, 0.0, 0.0]),
        inertia=np.diag([rotor.hub_inertia, 0.0, 0.0]),
    )


def _stiff_rotor(rotor: Rotor) -> RigidBody:
    """Hub and straight blades about the apex; with three blades or more at any azimuth."""
    moment = rotor.blades * (rotor.node_mass * rotor.node_radius).sum() * np.sin(rotor.cone)
    square = rotor.blades * (rotor.node_mass * rotor.node_radius**2).sum()
    mass = rotor.hub_mass + rotor.blades * rotor.node_mass.sum()
    centre = (rotor.hub_mass * rotor.hub_offset + moment) / mass
    across = square * (1 - np.cos(rotor.cone) ** 2 / 2) + rotor.hub_mass * rotor.hub_offset**2
    across -= mass * centre**2
    polar = rotor.hub_inertia + square * np.cos(rotor.cone) ** 2
    return RigidBody(
        mass=mass, centre=np.array([centre, 0.0, 0.0]), inertia=np.diag([polar, across, across])
    )


def _placed(body: RigidBody, origin, frame) -> tuple[NDArray, NDArray]:
    """Point masses (7) and their positions (..., 7, 3) with the inertia of a rigid body in a frame.

    Pairs on the body's axes carry the inertia; the mass left in the centre may be negative.
    """
    moments, axes = np.linalg.eigh(np.trace(body.inertia) / 2 * np.eye(3) - body.inertia)
    pairs = np.repeat(moments / (2 * _ARM**2), 2)
    arms = np.stack([_ARM * axes.T, -_ARM * axes.T], axis=1).reshape(6, 3)
    position = body.centre + np.concatenate([np.zeros((1, 3)), arms])
    mass = np.concatenate([[body.mass - pairs.sum()], pairs])
    return mass, origin[..., None, :] + position @ np.swapaxes(frame, -1, -2)


@dataclass(frozen=True, eq=False, kw_only=True)
class _BentTower:
    """Bent tower.

    Attributes
    ----------
    mass : (n,) array
    position, motion : (..., n, 3), (..., n, 3, 4) array
        Of the nodes; motion per unit of `TOWER_MODES`.
    top, top_motion : (..., 3), (..., 3, 4) array
    turn : (3, 4) array
        Rotation of the top.
    """

    mass: NDArray
    position: NDArray
    motion: NDArray
    top: NDArray
    top_motion: NDArray
    turn: NDArray


def _bent_tower(structure: TurbineStructure, bent: NDArray) -> _BentTower:
    """Tower bent by `bent` (..., 4) [m] in the order of `TOWER_MODES`."""
    modes = tower_modes(structure.tower, TOWER_MODES)
    fore_aft = np.array([name.startswith("tower_fa") for name in TOWER_MODES])
    shape = np.concatenate([modes.shape, np.ones((1, 4))])
    shortening = np.concatenate([modes.shortening, modes.top_shortening[None]])
    height = np.append(modes.height, structure.tower.top_height)
    shortened = np.einsum("nij,...j->...ni", shortening, bent)
    motion = np.zeros(shortened.shape[:-1] + (3, 4))
    motion[..., 0, fore_aft], motion[..., 1, ~fore_aft] = shape[:, fore_aft], shape[:, ~fore_aft]
    position = np.einsum("...nik,...k->...ni", motion, bent)
    position[..., 2] = height - np.einsum("...ni,...i->...n", shortened, bent) / 2
    motion[..., 2, :] = -shortened
    turn = np.zeros((3, 4))
    turn[1, fore_aft], turn[0, ~fore_aft] = modes.top_slope[fore_aft], -modes.top_slope[~fore_aft]
    return _BentTower(
        mass=modes.mass,
        position=position[..., :-1, :],
        motion=motion[..., :-1, :, :],
        top=position[..., -1, :],
        top_motion=motion[..., -1, :, :],
        turn=turn,
    )


def _bent_blade(
    modes: BladeModes, radius: NDArray, frame: NDArray, bent: NDArray
) -> tuple[NDArray, NDArray, NDArray]:
    """Return blade nodes (..., n, 3) from the apex, the blade frame and their motion in it.

    The motion (..., n, 3, 3) is per unit of `BLADE_MODES`.
    """
    shortened = np.einsum("nij,...j->...ni", modes.shortening, bent)
    shape = np.broadcast_to(modes.shape, shortened.shape[:-1] + (2, 3))
    position = np.einsum("...nik,...k->...ni", shape, bent)
    length = radius - np.einsum("...ni,...i->...n", shortened, bent) / 2
    position = np.concatenate([position, length[..., None]], axis=-1)
    motion = np.concatenate([shape, -shortened[..., None, :]], axis=-2)
    return position @ np.swapaxes(frame, -1, -2), frame, motion
