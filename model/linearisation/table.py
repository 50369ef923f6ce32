"""Turbine matrices tabulated over the wind speed, and interpolated between."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from model.conventions import PLATFORM_DOFS, freeze
from model.structure.turbine import TurbineMatrices

_SAME_SPEED = 1e-9


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbineTable:
    """Matrices of a turbine on its tower at p operating points, about the platform reference point.

    Attributes
    ----------
    dofs : (q,) tuple of str
        The six platform motions first.
    wind_speed : (p,) array
        Ascending [m/s], 0 is parked.
    rotor_speed : (p,) array
        [rad/s]
    blade_pitch : (p,) array
        [rad]
    mass, damping, stiffness : (p, q, q) array
    force : (p, q) array
        At `point`.
    point : (p, q) array
    wind_force : (p, q) array
        Per m/s.

    Raises
    ------
    ValueError
        If the degrees of freedom do not begin with the platform motions or wind speeds do not
        ascend.
    """

    dofs: tuple[str, ...]
    wind_speed: NDArray
    rotor_speed: NDArray
    blade_pitch: NDArray
    mass: NDArray
    damping: NDArray
    stiffness: NDArray
    force: NDArray
    point: NDArray
    wind_force: NDArray
    source: str = ""

    def __post_init__(self) -> None:
        q = len(self.dofs)
        if self.dofs[: len(PLATFORM_DOFS)] != PLATFORM_DOFS:
            raise ValueError(
                f"degrees of freedom are {', '.join(self.dofs)}; the six platform motions come "
                "first"
            )
        freeze(
            self,
            wind_speed=("p",),
            rotor_speed=("p",),
            blade_pitch=("p",),
            mass=("p", q, q),
            damping=("p", q, q),
            stiffness=("p", q, q),
            force=("p", q),
            point=("p", q),
            wind_force=("p", q),
        )
        if np.any(np.diff(self.wind_speed) <= 0):
            raise ValueError("wind speeds must ascend")

    def covers(self, wind_speed: float) -> bool:
        """Return whether there are matrices at a wind speed [m/s].

        It is in the table or lies between two operating points with wind.
        """
        windy = self.wind_speed[self.wind_speed > 0]
        inside = len(windy) > 0 and windy[0] <= wind_speed <= windy[-1]
        return bool(inside or np.any(np.abs(self.wind_speed - wind_speed) < _SAME_SPEED))

    @property
    def span(self) -> str:
        """Wind speeds covered, as text."""
        windy = self.wind_speed[self.wind_speed > 0]
        parts = ["0 (parked)"] if self.wind_speed[0] == 0 else []
        return " and ".join([*parts, f"{windy[0]:g} to {windy[-1]:g} m/s"] if len(windy) else parts)


def turbine_at(table: TurbineTable, wind_speed: float) -> TurbineMatrices:
    """Return the turbine at a wind speed [m/s] at hub height, linear between operating points.

    Raises
    ------
    ValueError
        If the table does not cover the wind speed.
    """
    if not table.covers(wind_speed):
        raise ValueError(
            f"the wind speed is {wind_speed:g} m/s; {table.source} has data at {table.span}"
        )
    speeds = table.wind_speed
    high = int(np.searchsorted(speeds, wind_speed - _SAME_SPEED))
    low = high if abs(speeds[high] - wind_speed) < _SAME_SPEED else high - 1
    share = 0.0 if low == high else (wind_speed - speeds[low]) / (speeds[high] - speeds[low])
    names = ("mass", "damping", "stiffness", "force", "point", "wind_force")
    values = {
        n: (1 - share) * getattr(table, n)[low] + share * getattr(table, n)[high] for n in names
    }
    return TurbineMatrices(
        dofs=table.dofs,
        **values,
        wind_speed=wind_speed,
        rotor_speed=float((1 - share) * table.rotor_speed[low] + share * table.rotor_speed[high]),
        source=table.source
        + ("" if low == high else f", between {speeds[low]:g} and {speeds[high]:g} m/s"),
    )
