"""The geometry of a floating turbine: hull, tower, rotor, lines, water."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

import numpy as np

from fowtio.floater.bem.mesh import whole
from fowtio.floater.bem.shapes import hull_meshes
from fowtio.study.hull import read_hull
from model.design.floater import Floater
from model.mooring.system import MooringSystem, line_profiles, mooring_state
from model.strip.shape import MemberShape
from model.structure.turbine import TurbineStructure


@dataclass(frozen=True, eq=False, kw_only=True)
class Scene:
    """A floating turbine in three dimensions.

    Attributes
    ----------
    mooring : MooringSystem or None
        At rest.
    depth : float
        Of the water [m].
    panels : (p, 4, 3) array
        Further surfaces of the hull [m].
    """

    structure: TurbineStructure
    members: tuple[MemberShape, ...]
    mooring: MooringSystem | None
    depth: float
    panels: np.ndarray = field(default_factory=lambda: np.zeros((0, 4, 3)))

    @cached_property
    def lines(self) -> list[np.ndarray]:
        """Points (k, 3) [m] of each mooring line."""
        if self.mooring is None:
            return []
        return list(line_profiles(self.mooring, mooring_state(self.mooring, np.zeros(6)))[0])


def floater_scene(floater: Floater, structure: TurbineStructure) -> Scene:
    """Return the scene of a moored hull."""
    members = floater.hull.members
    return Scene(
        structure=structure, members=members, mooring=floater.mooring, depth=floater.mooring.depth
    )


def hull_panels(hull: Path | None) -> np.ndarray:
    """Return the panels (p, 4, 3) [m] of a hull file or mesh, if there is one."""
    if hull is None:
        return np.zeros((0, 4, 3))
    mesh = hull_meshes(read_hull(hull))[0]
    return np.concatenate([whole(mesh), whole(mesh, lid=True)])
