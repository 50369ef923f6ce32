"""The contour surface of a site as data."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio.lifetime.contours.record_fit import RecordFit
from fowtio.lifetime.contours.worst_state import WorstState
from fowtio.lifetime.isolines import Isoline
from fowtio.lifetime.site import Site
from fowtio_model.describe import brief_repr


@dataclass(frozen=True, kw_only=True)
class Marginal:
    """One quantity of a site, whatever the others are.

    Attributes
    ----------
    variable : str
        wind_speed (at the height of the distribution), significant_height or peak_period.
    one_year, return_value : float
        Exceeded once in a year, and once in the return period.
    """

    variable: str
    mean: float
    one_year: float
    return_value: float


@dataclass(frozen=True, eq=False, kw_only=True)
class ContourSurface:
    """The contour surface of a site.

    Attributes
    ----------
    return_period, beta : float
        Return period [years] and reliability index.
    isolines, reference : tuple of Isoline
        Isolines of the return period, and of one year.
    surface : (k, l, 3) array
        Hub wind speed [m/s], Hs [m], Tp [s].
    hub_range : tuple of float
        Hub wind speeds of the contour [m/s].
    marginals : tuple of Marginal
        Wind speed, Hs and Tp each alone.
    worst : WorstState, or None
        The state of the contour that makes a load largest.
    fitted : RecordFit, or None
        Fit of a site that comes from a record.
    """

    site: Site
    return_period: float
    beta: float
    isolines: tuple[Isoline, ...]
    reference: tuple[Isoline, ...]
    surface: np.ndarray
    hub_range: tuple[float, float]
    marginals: tuple[Marginal, ...]
    worst: WorstState | None = None
    fitted: RecordFit | None = None
    notes: tuple[str, ...] = ()

    __repr__ = brief_repr
