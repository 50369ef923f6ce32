"""Turbine matrices tabulated over the wind speed, and interpolated between.

Theory: docs/theory/turbine.md#turbines-with-constant-matrices
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS, freeze
from fowtio_model.turbine.structure.turbine import PitchInput, TurbineMatrices

_SAME_SPEED = 1e-9
_TABULATED = ("mass", "damping", "stiffness", "force", "point", "wind_force", "rotor_speed")


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbineTable:
    """Matrices of a turbine on its tower over the wind speed, about the platform reference point.

    Attributes
    ----------
    dofs : (dofs,) tuple of str
        The six platform motions first.
    wind_speed : (winds,) array
        Ascending [m/s], 0 is parked.
    rotor_speed, blade_pitch : (winds,) array
        The operating point at each wind speed [rad/s], [rad].
    mass, damping, stiffness : (winds, dofs, dofs) array
    force : (winds, dofs) array
        At `point`.
    point : (winds, dofs) array
    wind_force : (winds, dofs) array
        Per m/s.

    Raises
    ------
    ValueError
        If the degrees of freedom do not begin with the platform motions or wind speeds do not
        ascend.
    """

    dofs: tuple[str, ...]
    wind_speed: np.ndarray
    rotor_speed: np.ndarray
    blade_pitch: np.ndarray
    mass: np.ndarray
    damping: np.ndarray
    stiffness: np.ndarray
    force: np.ndarray
    point: np.ndarray
    wind_force: np.ndarray
    source: str = ""

    def __post_init__(self) -> None:
        """Check the table of p operating points and q DOFs, and make its arrays read-only."""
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

    @property
    def turbines(self) -> list[TurbineMatrices]:
        """The turbine at each wind speed of the table."""
        return [
            TurbineMatrices(
                dofs=self.dofs,
                wind_speed=float(speed),
                source=self.source,
                **{name: getattr(self, name)[k] for name in _TABULATED},
            )
            for k, speed in enumerate(self.wind_speed)
        ]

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
    return interpolated_turbine(table.turbines, wind_speed)


def interpolated_turbine(turbines: Sequence[TurbineMatrices], wind_speed: float) -> TurbineMatrices:
    """Interpolate linearly between turbines whose ascending wind speeds enclose a speed [m/s].

    Raises
    ------
    ValueError
        If the two neighbours have different degrees of freedom.
    """
    index = int(np.searchsorted([t.wind_speed for t in turbines], wind_speed - _SAME_SPEED))
    low, high = turbines[index - 1], turbines[index]
    if abs(high.wind_speed - wind_speed) < _SAME_SPEED:
        return high
    sources = " and ".join(dict.fromkeys([low.source, high.source]))
    if low.dofs != high.dofs:
        raise ValueError(f"linearisations {sources} have different degrees of freedom")
    weight = (wind_speed - low.wind_speed) / (high.wind_speed - low.wind_speed)
    values = {
        name: (1 - weight) * getattr(low, name) + weight * getattr(high, name)
        for name in (*_TABULATED, "gradient_force", "tower_drag")
    }
    values["controls"] = None
    if low.controls and high.controls:
        values["controls"] = PitchInput(
            (1 - weight) * low.controls.point + weight * high.controls.point,
            (1 - weight) * low.controls.force + weight * high.controls.force,
        )
    source = f"{sources}, between {low.wind_speed:g} and {high.wind_speed:g} m/s"
    return replace(low, **values, wind_speed=wind_speed, source=source)
