"""Ultimate loads: over the load cases of a lifetime, once in a return period, and on a contour."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.load_table import LoadTable
from fowtio_model.loads.extremes import (
    expected_largest,
    long_term_extreme,
    mean_plus_deviation,
    short_term_fractile,
)


@dataclass(frozen=True, eq=False, kw_only=True)
class UltimateLoads:
    """Ultimate loads of channels (c), with the sign of the mean.

    Attributes
    ----------
    objective, expected, fractile : (c,) arrays
        Mean plus standard deviation, expected maximum and 90 % fractile of a load case, the
        largest of all load cases.
    governing : (c,) tuple of LoadCase
        Load cases of `expected`.
    return_period : float
        [years]
    long_term : (c,) array
        Value that is exceeded once in the return period, over all load cases.
    contour, contour_fractile : (c,) arrays
        Expected largest value and 90 % fractile in the load cases of the contour.
    contour_case : (c,) tuple of LoadCase
        Load cases of `contour`.
    """

    channels: tuple[str, ...]
    units: tuple[str, ...]
    objective: np.ndarray
    expected: np.ndarray
    fractile: np.ndarray
    governing: tuple[LoadCase, ...]
    return_period: float
    long_term: np.ndarray
    contour: np.ndarray
    contour_fractile: np.ndarray
    contour_case: tuple[LoadCase, ...]


def ultimate_loads(life: LoadTable, severe: LoadTable, return_period: float) -> UltimateLoads:
    """Return the ultimate loads of each channel, by the long-term and by the contour method.

    Parameters
    ----------
    life : LoadTable
        Loads in the load cases of fatigue, whose hours describe the lifetime.
    severe : LoadTable
        Loads in the load cases of the environmental contour.
    return_period : float
        Return period of the long-term extreme [years].
    """
    statistics = life.statistics
    # Statistics have the shape (load cases, channels). A channel whose mean of largest magnitude is
    # negative is evaluated by its minima, and any other by its maxima.
    largest_mean = np.take_along_axis(
        statistics.mean, np.abs(statistics.mean).argmax(axis=0)[None], axis=0
    )[0]
    sign = np.where(largest_mean < 0, -1.0, 1.0)

    def expected(table: LoadTable) -> np.ndarray:
        """Return the expected extremes (load cases, channels), multiplied by `sign`."""
        return np.where(sign > 0, table.statistics.maximum, -table.statistics.minimum)

    def fractile(table: LoadTable) -> np.ndarray:
        """Return the 90 % fractile of the extreme (channels,) in the worst load case.

        The expected excursion from the mean is multiplied by the ratio of that fractile to the
        expected maximum in a standard Gaussian process with the same rate of upcrossings.
        """
        mean = sign * table.statistics.mean
        standard = 0.0, 1.0, table.statistics.rate, table.settings.duration  # mean 0 and σ = 1
        ratio = short_term_fractile(*standard, 0.9) / expected_largest(*standard)
        return sign * (mean + ratio * (expected(table) - mean)).max(axis=0)

    long_term = long_term_extreme(
        sign * statistics.mean,
        statistics.std,
        statistics.rate,
        life.probability,
        return_period,
        life.settings.duration,
        statistics.nonlinearity,
    )
    largest, largest_on_contour = expected(life), expected(severe)
    return UltimateLoads(
        channels=statistics.names,
        units=statistics.units,
        return_period=return_period,
        # This is the simple measure |mean| + σ, in the worst load case.
        objective=sign * mean_plus_deviation(statistics.mean, statistics.std).max(axis=0),
        expected=sign * largest.max(axis=0),
        fractile=fractile(life),
        governing=tuple(life.cases[k] for k in largest.argmax(axis=0)),
        long_term=sign * long_term,
        contour=sign * largest_on_contour.max(axis=0),
        contour_fractile=fractile(severe),
        contour_case=tuple(severe.cases[k] for k in largest_on_contour.argmax(axis=0)),
    )
