"""The tower in the wind: its drag, and its influence on the flow at the blades.

Source: Moriarty and Hansen (2005), for potential flow with Bak's correction, and Powles' tower
shadow.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.conventions import freeze
from fowtio_model.turbine.structure.kinematics import upright_pose
from fowtio_model.turbine.structure.tower import Tower
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure

_BAK_OFFSET = 0.1  # of the tower radius
_LARGEST_DEFICIT = 0.5  # of the wind speed in the tower shadow, as in AeroDyn


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerDrag:
    """Diameter [m] and drag coefficient of a tower at ascending heights [m], all (nodes,)."""

    height: np.ndarray
    diameter: np.ndarray
    coefficient: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, height=("n",), diameter=("n",), coefficient=("n",))

    def at(self, height: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return diameter [m] and drag coefficient at heights above still water [m]."""
        diameter = np.interp(height, self.height, self.diameter)
        return diameter, np.interp(height, self.height, self.coefficient)

    def areas(self, tower: Tower) -> np.ndarray:
        """Return the drag areas (nodes,) of the elements of a tower [m²]."""
        step = tower.length / tower.nodes
        diameter, coefficient = self.at(tower.base_height + step * (np.arange(tower.nodes) + 0.5))
        return diameter * coefficient * step


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerInfluence:
    """The disturbance of the wind by the tower.

    Source: Moriarty and Hansen (2005).

    Attributes
    ----------
    potential : {0, 1, 2}
        No potential flow, that around a cylinder, or that with Bak's correction.
    shadow : bool
        Whether the wind has Powles' deficit behind the tower.
    """

    tower: TowerDrag
    potential: int = 1
    shadow: bool = False

    def velocity(
        self, along: np.ndarray, across: np.ndarray, height: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        """Return the disturbance along and across the wind, as fractions of the wind speed.

        The points (...) lie `along` and `across` the wind from the tower axis, and at a `height`
        above still water [m].
        """
        diameter, drag = self.tower.at(height)

        # Distances are in tower radii. Beyond its ends, the tower tapers off within one radius.
        beyond = np.maximum(height - self.tower.height[-1], self.tower.height[0] - height)
        taper = np.cos(np.pi / 2 * np.clip(2 * beyond / diameter, 0.0, 1 - 1e-6))
        x, y = 2 * along / (diameter * taper), 2 * across / (diameter * taper)

        u, v = np.zeros((2, *x.shape))
        if self.potential:
            # A doublet is the flow around a cylinder. Bak shifts it and adds a source for the drag.
            bak = self.potential == 2
            shifted = x + _BAK_OFFSET * bak
            r_squared = np.maximum(shifted**2 + y**2, 1.0)
            source = bak * drag / (2 * np.pi * r_squared)
            u += (y**2 - shifted**2) / r_squared**2 + source * shifted
            v += -2 * shifted * y / r_squared**2 + source * y
        if self.shadow:
            # Powles' wake has a cos² profile, and widens with the square root of the distance.
            width = np.maximum(x**2 + y**2, 1.0) ** 0.25
            deficit = np.minimum(
                drag / width * np.cos(np.pi / 2 * y / width) ** 2, _LARGEST_DEFICIT
            )
            in_wake = (x > 0) & (np.abs(y) < width)
            u -= deficit * in_wake
        return u, v


def cross_flow_drag(
    factor: np.ndarray, wind: np.ndarray, axis: np.ndarray, variance: float = 0.0
) -> tuple[np.ndarray, np.ndarray]:
    """Return the drag (..., nodes, 3) of cylinders [N], and its slopes (..., nodes, 3, 3) [N s/m].

    The drag is factor √(|w|² + variance) w, where w is the part of the wind normal to the axis.
    The slopes are its derivatives with respect to the wind.

    Parameters
    ----------
    factor : (nodes,) array
        Half the air density times the drag area [kg/m].
    wind : (..., nodes, 3) array
        Relative wind [m/s].
    axis : (..., 3) array
        Direction of the cylinders.
    variance : float
        2 σu² + σv² of the turbulence, which increases the mean drag [m²/s²].
    """
    projection = np.eye(3) - axis[..., :, None] * axis[..., None, :]
    across = wind @ projection
    speed = np.sqrt((across**2).sum(axis=-1, keepdims=True) + variance + 1e-30)
    slope = speed[..., None] * projection[..., None, :, :]
    slope = slope + across[..., :, None] * (across / speed)[..., None, :]
    return factor[:, None] * speed * across, factor[:, None, None] * slope


def with_tower_drag(
    turbine: TurbineMatrices, structure: TurbineStructure, tower: TowerDrag, air_density: float
) -> TurbineMatrices:
    """Return the turbine with the mean force, damping and wind force of the tower's drag added.

    The wind is uniform and along x, with the speed at the hub.
    """
    pose = upright_pose(structure, dict(zip(turbine.dofs, turbine.point, strict=True)))
    motion = pose.tower_motion(turbine.dofs)
    factor = air_density / 2 * tower.areas(structure.tower)
    wind = np.tile([turbine.wind_speed, 0.0, 0.0], (len(factor), 1))
    mean, slope = cross_flow_drag(factor, wind, axis=np.array([0.0, 0.0, 1.0]))
    # Virtual work over the nodes n, the directions k and l, and the DOFs i and j.
    return replace(
        turbine,
        force=turbine.force + np.einsum("nki,nk->i", motion, mean),
        damping=turbine.damping + np.einsum("nki,nkl,nlj->ij", motion, slope, motion),
        wind_force=turbine.wind_force + np.einsum("nki,nk->i", motion, slope[..., 0]),
        tower_drag=float(mean[:, 0].sum()),
    )
