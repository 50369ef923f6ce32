"""Fatigue along the mooring lines."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.fatigue.tower import part_fatigue
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.strength import LineStrength
from fowtio_model.loads.lifetime import Damage


@dataclass(frozen=True, eq=False, kw_only=True)
class LineFatigue:
    """Fatigue of one mooring line at n points.

    Attributes
    ----------
    distance : (n,) array
        Unstretched length from end A [m].
    is_estimated : bool
        Whether the damage is that in another direction than the load cases have.
    """

    line: LineStrength
    distance: np.ndarray
    damage: Damage
    is_estimated: bool = False

    @property
    def worst(self) -> int:
        """Index of the point with the largest damage."""
        return int(np.argmax(self.damage.total))

    @property
    def largest(self) -> float:
        """The damage at that point."""
        return float(self.damage.total.max())


def line_fatigue(
    loads: LoadTable, strengths: Sequence[LineStrength], settings: FatigueSettings
) -> Iterator[LineFatigue]:
    """Yield the lifetime damage at points along every mooring line that has a fatigue curve.

    The `cycles` of each load case have the spectral moments of the tension at these points.
    """
    known_cycles = [mooring.cycles for mooring in loads.moorings if mooring.cycles]
    if not known_cycles or loads.model.mooring is None:
        return
    # A load case without hours has no weight, so any cycles can stand in for it.
    cycles = [mooring.cycles or known_cycles[0] for mooring in loads.moorings]
    moments, nonlinearity, range_factor = (
        np.array([getattr(case_cycles, name) for case_cycles in cycles])
        for name in ("moments", "nonlinearity", "range_factor")
    )
    for line in strengths:
        if line.curve is not None:
            k = line.index
            stress_moments = moments[:, k] / line.area**2
            damage = part_fatigue(
                stress_moments,
                loads,
                line.curve,
                factor=1.0,
                settings=settings,
                nonlinearity=nonlinearity[:, k],
                range_factor=range_factor[:, k],
            )
            distance = known_cycles[0].length_fraction * loads.model.mooring.length[k]
            yield LineFatigue(line=line, distance=distance, damage=damage)
