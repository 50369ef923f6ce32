"""Isolines of the contour surface of a site at hub wind speeds."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.errors import ModelError
from fowtio.lifetime.site import Site
from fowtio_model.describe import internal, quantity
from fowtio_model.environment.metocean.contours import (
    crest,
    isoline,
    level_range,
    reliability_index,
)
from fowtio_model.environment.metocean.joint_distribution import JointDistribution


@dataclass(frozen=True, eq=False, kw_only=True)
class Isoline:
    """States of one hub wind speed on the contour surface.

    Attributes
    ----------
    hub_wind_speed : float
        [m/s]
    line : (n, 3) array
        Hub wind speed [m/s], Hs [m] and Tp [s] around the isoline.
    max_hs, tp_at_max_hs : float
        Largest Hs [m], with the median Tp given it [s].
    max_tp, hs_at_max_tp : float
        Largest Tp [s], with its Hs [m].
    max_hs_interval : (2,) array, or None
        95 % interval of the largest Hs [m], by bootstrap of the record.
    """

    hub_wind_speed: float = quantity("m/s")
    line: np.ndarray = internal()
    max_hs: float = quantity("m")
    tp_at_max_hs: float = quantity("s")
    max_tp: float = quantity("s")
    hs_at_max_tp: float = quantity("m")
    max_hs_interval: np.ndarray | None = quantity("m", default=None)


def site_reliability_index(site: Site, return_period: float) -> float:
    """Return the reliability index β, the radius of the contour of a return period [years].

    Raises
    ------
    ModelError
        The return period is shorter than two states.
    """
    try:
        return reliability_index(return_period, site.state_duration)
    except ValueError as error:
        raise ModelError(str(error)) from None


def hub_wind_range(site: Site, return_period: float) -> tuple[float, float]:
    """Lowest and highest hub wind speed [m/s] on the contour of a return period [years]."""
    beta = site_reliability_index(site, return_period)
    low, high = level_range(site.model, beta)
    return low * site.to_hub, high * site.to_hub


def site_isolines(
    site: Site,
    return_period: float,
    speeds: Sequence[float],
    replicates: Sequence[JointDistribution] = (),
) -> tuple[Isoline, ...]:
    """Return the Hs-Tp curves of a site's contour of a return period [years], by hub wind speed.

    `speeds` [m/s] beyond the contour are left out. The bootstrap `replicates` of the distribution
    give the confidence interval of the largest Hs.
    """
    beta = site_reliability_index(site, return_period)
    low, high = hub_wind_range(site, return_period)
    return tuple(_isoline(site, beta, float(s), replicates) for s in speeds if low < s < high)


def _isoline(
    site: Site, beta: float, speed: float, replicates: Sequence[JointDistribution]
) -> Isoline:
    """Return the isoline of a hub wind speed [m/s] on the contour of reliability index `beta`.

    This is the curve of Hs and Tp at that speed. The bootstrap `replicates` of the distribution
    give the 95 % interval of its largest Hs.
    """
    level = speed / site.to_hub  # the wind speed at the height of the distribution
    line = isoline(site.model, beta, level).copy()
    line[:, 0] = speed  # the columns are wind speed, Hs and Tp
    _, max_hs, tp_at_max_hs = crest(site.model, beta, level, "max_hs")
    _, hs_at_max_tp, max_tp = crest(site.model, beta, level, "max_tp")
    heights = [_largest_height(r, beta, level) for r in replicates]
    return Isoline(
        hub_wind_speed=speed,
        line=line,
        max_hs=float(max_hs),
        tp_at_max_hs=float(tp_at_max_hs),
        max_tp=float(max_tp),
        hs_at_max_tp=float(hs_at_max_tp),
        max_hs_interval=np.nanquantile(heights, [0.025, 0.975])
        if np.isfinite(heights).any()
        else None,
    )


def _largest_height(distribution: JointDistribution, beta: float, level: float) -> float:
    try:
        return float(crest(distribution, beta, level)[1])
    except ValueError:  # the contour of this replicate ends below the wind speed
        return np.nan
