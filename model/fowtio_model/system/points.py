"""Named points on hull, tower or nacelle, and where the motions of the floater take them.

Theory: docs/reference/channels.md#points
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.catalogue import POINT_NAME, Location, definition
from fowtio_model.conventions import PLATFORM_DOFS, attitude
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.reuse import cached_property
from fowtio_model.storage import pieces
from fowtio_model.system.assemble import System
from fowtio_model.turbine.structure.kinematics import COORDINATES, Kinematics, Pose
from fowtio_model.turbine.structure.turbine import TurbineStructure

HULL, TOWER, NACELLE = PARTS = ("hull", "tower", "nacelle")
_NEAR_AXIS = 5.0  # m; this close to the tower's axis, a point is on the turbine by default
_STEP = 1e-4  # m or rad, of central differences; truncation and rounding errors are about 1e-8
_BLOCK = 5000  # instants whose poses are evaluated at a time


@dataclass(frozen=True)
class Point:
    """A named point of the floating turbine, whose motions become output channels.

    Attributes
    ----------
    name : str
        A letter, followed by letters, digits and underscores.
    position : (3,) tuple of float
        From the origin at still water, with the floater at rest and the nacelle along x [m].
    part : str or None
        "hull", "tower" or "nacelle". By default, a point above the tower top is on the nacelle, one
        above the tower base and within 5 m of its axis on the tower, and any other on the hull.

    Raises
    ------
    ValueError
        The name, the position or the part is not valid.

    Examples
    --------
    >>> crane = fowtio.Point("crane", (20.0, 0.0, 25.0))
    >>> with_crane = model.with_value("options.extras.points", [crane])
    """

    name: str
    position: tuple[float, ...]
    part: str | None = None

    def __post_init__(self) -> None:
        if not re.fullmatch(POINT_NAME, str(self.name)):
            raise ValueError(
                f"{self.name!r} cannot name a point; begin with a letter, and use only the"
                " letters a to z, digits and underscores"
            )
        position = np.asarray(self.position, dtype=float)
        if position.shape != (3,) or not np.isfinite(position).all():
            raise ValueError(f"point {self.name} is at {self.position}; give x, y and z in m")
        if self.part not in (None, *PARTS):
            raise ValueError(f"point {self.name} is on {self.part!r}; use {', '.join(PARTS)}")
        object.__setattr__(self, "position", tuple(position.tolist()))

    def part_of(self, structure: TurbineStructure) -> str:
        """Return the part that carries the point; raise ValueError if it is not at that height."""
        x, y, z = structure.frame().local(self.position)
        base, top = structure.tower.base_height, structure.tower.top_height
        if self.part is None:
            is_on_tower = z > base and np.hypot(x, y) < _NEAR_AXIS
            return NACELLE if z > top else TOWER if is_on_tower else HULL

        found = f"point {self.name} at z = {z:g} m lies"
        if self.part == TOWER and z > top:
            raise ValueError(
                f"{found} above the tower top at {top:g} m; lower it, or put it on the nacelle"
            )
        if self.part != HULL and z < base:
            raise ValueError(
                f"{found} below the tower base at {base:g} m; measure z from still water, or put"
                " it on the hull"
            )
        return self.part


def name_clashes(points: Sequence[Point]) -> Iterator[tuple[int, str]]:
    """Yield the index of each point whose name is already taken, with the reason."""
    names = [point.name.lower() for point in points]  # channels are found in any case
    for k, point in enumerate(points):
        if names[k] in names[:k]:
            yield k, f"two points are named {point.name}; rename one of them"
        elif definition(point.name).location is not Location.UNKNOWN:
            yield k, f"{point.name} is the name of a channel; give the point another name"


@dataclass(frozen=True, eq=False)
class MovingPoint:
    """A point on an assembled floater, with its exact position in any displacement."""

    point: Point
    system: System

    @cached_property
    def part(self) -> str:
        """The part that carries it."""
        return self.point.part_of(self.system.linear_turbine.structure)

    @cached_property
    def at_rest(self) -> np.ndarray:
        """The position (3,) [m] without any displacement, but with the yaw of the nacelle."""
        return self.positions(np.zeros((1, len(self.system.dofs))))[0]

    def positions(self, offsets: np.ndarray) -> np.ndarray:
        """Return the global positions (poses, 3) [m] at displacements (poses, dofs) of any size."""
        locate = self._on_hull if self.part == HULL else self._on_turbine
        return np.concatenate([locate(offsets[block]) for block in pieces(len(offsets), _BLOCK)])

    def slopes(self, offset: np.ndarray) -> np.ndarray:
        """Return the global translation (3, dofs) per unit motion about a displacement (dofs,)."""
        steps = _STEP * np.eye(len(offset))
        return (self.positions(offset + steps) - self.positions(offset - steps)).T / (2 * _STEP)

    def _on_hull(self, offsets: np.ndarray) -> np.ndarray:
        """Return r = r₀ + R (p + Φ q), with the shapes Φ of the modes q of an elastic hull."""
        platform = reindex(offsets, self.system.dofs, PLATFORM_DOFS)
        arm = self.point.position + offsets @ self._hull_shapes.T
        return platform[:, :3] + (attitude(platform[:, 3:]) @ arm[..., None])[..., 0]

    @cached_property
    def _hull_shapes(self) -> np.ndarray:
        """The elastic translation (3, dofs) of the nearest section of the frame, in hull axes."""
        dofs = self.system.dofs
        if self.system.hull is None:
            return np.zeros((3, len(dofs)))
        body = self.system.hull.body
        (translation,) = body.displacement([self.point.position])
        return reindex(translation, body.dofs, dofs) * ~np.isin(dofs, PLATFORM_DOFS)

    def _on_turbine(self, offsets: np.ndarray) -> np.ndarray:
        """Return the positions in the turbine's own `Pose`, whose base follows an elastic hull."""
        system, structure = self.system, self._kinematics.structure
        pose = Pose(
            self._kinematics, reindex(offsets @ system.of_turbine.T, system.dofs, COORDINATES)
        )
        x, y, z = structure.frame().local(self.point.position)
        if self.part == NACELLE:
            return pose.on_nacelle([x, y, z - structure.tower.top_height])
        return pose.on_last_section([x, y, 0.0])

    @cached_property
    def _kinematics(self) -> Kinematics:
        """Those of the turbine, whose last section is at the point or else at the tower top."""
        kinematics = self.system.linear_turbine.kinematics
        height = self.point.position[2]
        has_section = self.part == TOWER and height < kinematics.structure.tower.top_height
        return replace(kinematics, sections=(height,) if has_section else ())
