"""A tower as a circular tube: from diameter and wall to mass and stiffness, and back.

Theory: docs/how-to/new_floaters.md#size-a-tower
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import freeze
from fowtio_model.turbine.structure.tower import Tower

STEEL_MODULUS = 210e9  # Pa
TOWER_DENSITY = 8500.0  # kg/m³, with paint and bolts, as in the towers of NREL and DTU
_STEP = 1e-5  # of the length, between the two stations of a step; ElastoDyn's must ascend
_WIDEST_GAP = 0.0625  # of the length; the stiffness is cubic in the diameter, but is interpolated


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerTube:
    """The dimensions of a tubular tower, which vary linearly between its stations.

    Attributes
    ----------
    height : (stations,) array
        Above still water, from the base to the top [m]. A step has the same height twice.
    diameter, wall : (stations,) array
        Outer diameter and wall thickness [m].
    density : float
        Of the material, with an allowance for flanges, bolts and paint [kg/m³].
    modulus : float
        Young's modulus [Pa].

    Raises
    ------
    ValueError
        The heights do not ascend, or a wall is not between zero and the radius.

    Examples
    --------
    >>> tube = fowtio.TowerTube(height=[10.0, 87.6], diameter=[6.5, 3.87], wall=[0.027, 0.019])
    >>> model = fowtio.build("my_study/oc4.fowt").with_value("tower", tube)
    """

    height: np.ndarray
    diameter: np.ndarray
    wall: np.ndarray
    density: float = TOWER_DENSITY
    modulus: float = STEEL_MODULUS

    def __post_init__(self) -> None:
        counts = [np.size(values) for values in (self.height, self.diameter, self.wall)]
        if len(set(counts)) > 1 or counts[0] < 2:
            raise ValueError(
                "the tower has {} heights, {} diameters and {} walls; expected one of each at two"
                " or more stations".format(*counts)
            )
        freeze(self, height=("s",), diameter=("s",), wall=("s",))
        if not ((np.diff(self.height) >= 0).all() and self.height[-1] > self.height[0]):
            raise ValueError("the heights of the tower must ascend from its base to its top")
        for height, diameter, wall in zip(self.height, self.diameter, self.wall, strict=True):
            if not 0 < wall <= diameter / 2 < np.inf:
                raise ValueError(
                    f"the wall of the tower at {height:g} m is {wall:g} m; expected a thickness in"
                    f" metres, above 0 and up to the radius of {diameter / 2:g} m"
                )
        if not (self.density > 0 and self.modulus > 1e8):
            raise ValueError("the tower needs a positive density in kg/m3, and a modulus in Pa")

    def refined(self) -> TowerTube:
        """Return the same tube with further stations in its long sections."""
        gaps = np.diff(self.height) / np.ptp(self.height)
        counts = np.maximum(np.ceil(gaps / _WIDEST_GAP), 1).astype(int)
        indices = np.arange(len(self.height))
        finer = np.concatenate(
            [*(k + np.arange(n) / n for k, n in enumerate(counts)), indices[-1:]]
        )
        height, diameter, wall = (
            np.interp(finer, indices, values) for values in (self.height, self.diameter, self.wall)
        )
        return replace(self, height=height, diameter=diameter, wall=wall)


def with_tube(tower: Tower, tube: TowerTube) -> Tower:
    """Return a tower with the heights, mass and stiffness of a tube, but its old mode shapes."""
    # Each station lies at least one `_STEP` above the one before it.
    steps = _STEP * np.arange(len(tube.height))
    fraction = (tube.height - tube.height[0]) / np.ptp(tube.height)
    station = np.maximum.accumulate(fraction - steps) + steps
    inner = tube.diameter - 2 * tube.wall
    stiffness = tube.modulus * np.pi / 64 * (tube.diameter**4 - inner**4)
    return replace(
        tower,
        base_height=float(tube.height[0]),
        top_height=float(tube.height[-1]),
        station=station / station[-1],
        mass_density=tube.density * np.pi / 4 * (tube.diameter**2 - inner**2),
        stiffness_fa=stiffness,
        stiffness_ss=stiffness,
        stiffness_tuner=np.ones(4),
        material=(tube.density, tube.modulus),
    )


def tube_dimensions(area: ArrayLike, second_moment: ArrayLike) -> tuple[np.ndarray, np.ndarray]:
    """Return outer diameter and wall [m] of the tubes with an area [m²] and a second moment [m⁴].

    With the outer and inner diameters D and d, D² − d² = 4 A / π and D² + d² = 16 I / A. A section
    that is too compact for any tube gives the solid bar with the same ratio I / A.
    """
    difference, total = 4 * np.asarray(area) / np.pi, 16 * np.divide(second_moment, area)
    difference = np.minimum(difference, total)
    outer, inner = np.sqrt((total + difference) / 2), np.sqrt((total - difference) / 2)
    return outer, (outer - inner) / 2


def tube_of(tower: Tower, material: tuple[float, float] | None = None) -> TowerTube:
    """Return the tube with the mass and the fore-aft stiffness of a tower at its stations.

    The `material` is a density [kg/m³] and a modulus [Pa]; by default the tower's, or else steel.
    """
    density, modulus = material or tower.material or (TOWER_DENSITY, STEEL_MODULUS)
    diameter, wall = tube_dimensions(tower.mass_density / density, tower.stiffness_fa / modulus)
    height = tower.base_height + tower.station * tower.length
    return TowerTube(height=height, diameter=diameter, wall=wall, density=density, modulus=modulus)


def material_of(tower: Tower, diameter: float, wall: float) -> tuple[float, float]:
    """Return density [kg/m³] and modulus [Pa] of a tower whose base has a diameter and wall [m]."""
    inner = diameter - 2 * wall
    area, second_moment = (
        np.pi / 4 * (diameter**2 - inner**2),
        np.pi / 64 * (diameter**4 - inner**4),
    )
    return float(tower.mass_density[0] / area), float(tower.stiffness_fa[0] / second_moment)
