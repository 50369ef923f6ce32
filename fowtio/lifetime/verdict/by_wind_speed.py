"""Statistics of power production over the wind speed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.lifetime.load_cases import WIND_BIN, produces_power
from fowtio.lifetime.load_table import LoadTable
from fowtio_model.describe import brief_repr

_CLOSEST = 0.4  # m/s; closer wind speeds are those of a record, and not of bins
_POWER = "GenPwr"


@dataclass(frozen=True, eq=False, kw_only=True)
class WindStatistics:
    """Statistics of c channels at u wind speeds, in SI units and without safety factors.

    Attributes
    ----------
    wind_speed, hours, count : (u,) array
        Mean wind speed at the hub [m/s], hours per year, and number of load cases.
    mean, std, equivalent_range : (u, c) array
        Mean, standard deviation and DEL at 1 Hz, averaged over the hours of the load cases.
    maximum, minimum : (u, c) array
        The largest and the smallest expected extreme of any load case.
    """

    names: tuple[str, ...]
    units: tuple[str, ...]
    wind_speed: np.ndarray
    hours: np.ndarray
    count: np.ndarray
    mean: np.ndarray
    std: np.ndarray
    equivalent_range: np.ndarray
    maximum: np.ndarray
    minimum: np.ndarray

    __repr__ = brief_repr

    @property
    def power(self) -> np.ndarray | None:
        """Mean electrical power (u,) [W]; None if the model has no generator."""
        return self.mean[:, self.names.index(_POWER)] if _POWER in self.names else None


def wind_classes(speeds: Sequence[float]) -> np.ndarray:
    """Return wind speeds [m/s] as they are if they are few, and otherwise the centres of bins."""
    if (np.diff(np.unique(speeds)) >= _CLOSEST).all():
        return np.array(speeds, dtype=float)
    return WIND_BIN * (np.array(speeds) // WIND_BIN + 0.5)


def wind_statistics(table: LoadTable) -> WindStatistics | None:
    """Average the statistics of power production in each class of wind speed, weighted by hours.

    σ is averaged as a variance and the DEL as a damage. The result is None without such load cases.
    """
    loads = table.take(lambda case: produces_power(case) and case.hours > 0)
    if not loads.cases:
        return None
    speeds = [case.wind_speed for case in loads.cases]
    classes = wind_classes(speeds)
    is_member = np.unique(classes)[:, None] == classes  # (wind classes, load cases)
    hours = is_member @ loads.hours
    weights = is_member * loads.hours / hours[:, None]
    statistics, exponent = loads.statistics, loads.statistics.exponent
    return WindStatistics(
        names=statistics.names,
        units=statistics.units,
        wind_speed=weights @ speeds,
        hours=hours,
        count=is_member.sum(axis=1),
        mean=weights @ statistics.mean,
        std=np.sqrt(weights @ statistics.std**2),
        equivalent_range=(weights @ statistics.equivalent_range**exponent) ** (1 / exponent),
        maximum=np.array([statistics.maximum[rows].max(axis=0) for rows in is_member]),
        minimum=np.array([statistics.minimum[rows].min(axis=0) for rows in is_member]),
    )
