"""Long-term extremes from the short-term distributions of all rows, and by the contour method."""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.errors import ModelError
from fowtio.lifetime.contours.fit_checks import fit_alerts
from fowtio.lifetime.contours.record_fit import MIN_SAMPLES
from fowtio.lifetime.hindcast.record import Hindcast
from fowtio.lifetime.isolines import hub_wind_range, site_isolines, site_reliability_index
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.site import Site
from fowtio_model.environment.metocean.assumed import site_distribution
from fowtio_model.environment.metocean.contours import highest_sea
from fowtio_model.environment.metocean.fit import fit_joint
from fowtio_model.environment.metocean.joint_distribution import HEIGHT, PERIOD, WIND
from fowtio_model.environment.sea import shortest_period
from fowtio_model.loads.extremes import (
    exceedance,
    long_term_extreme,
    nonlinear_amplitude,
    short_term_fractile,
)
from fowtio_model.loads.resultants import BASE_MOMENT, HEEL, NACELLE_ACCELERATION, OFFSET
from fowtio_model.loads.short_term import equivalent_std
from fowtio_model.loads.statistics import Statistics
from fowtio_model.mooring.channels import upper_tensions

MAX_FITTED = 20_000  # rows; hours are correlated over a day, so every tenth holds the information
_SEVERE = 2000  # rows that give a lower bound of a long-term extreme
_NEIGHBOURS = 100  # in wind speed, whose mean turbulence a state of the contour has


def extreme_channels(table: LoadTable) -> list[str]:
    """Return the channels whose long-term extremes are evaluated."""
    vectors = (BASE_MOMENT, OFFSET, HEEL, NACELLE_ACCELERATION)
    names = table.statistics.names
    return [name for name in vectors if name in names] + upper_tensions(table.model.mooring, names)


def tail_parameters(statistics: Statistics, name: str) -> np.ndarray:
    """Return mean, expected maximum above it, upcrossing rate and nonlinearity (s, 4)."""
    columns = statistics.mean, statistics.extreme, statistics.rate, statistics.nonlinearity
    return np.maximum(np.column_stack([c[:, statistics.index(name)] for c in columns]), 0.0)


class Tails:
    """Distributions of the maximum in a duration [s], from `tail_parameters` (n, 4).

    The rows occur in proportion to their hours (n,), by default equally often.
    """

    def __init__(
        self, parameters: np.ndarray, duration: float, hours: np.ndarray | None = None
    ) -> None:
        hours = np.ones(len(parameters)) if hours is None else hours
        self.probability = hours / hours.sum()
        # Each row is a sea state. `extreme` is the expected maximum above the mean within the
        # `duration` [s], and `rate` the upcrossing rate.
        self.mean, extreme, self.rate, nonlinearity = parameters.T
        self.expected, self.duration = self.mean + extreme, duration
        self.nonlinearity = np.where(extreme > 0, np.maximum(nonlinearity, 1e-3), 1.0)
        # This is the σ with which the distribution of the maximum has that expected value.
        self.std = equivalent_std(extreme, self.rate, self.nonlinearity, duration)

    def exceedance(self, level: float) -> np.ndarray:
        """Return the probability (n,) that the maximum exceeds a level."""
        return exceedance(level, self.mean, self.std, self.rate, self.duration, self.nonlinearity)

    def contributions(self, level: float) -> np.ndarray:
        """Return the parts (n,) of the probability that a maximum of any row exceeds a level."""
        return self.probability * self.exceedance(level)

    def fractile(self, probability: float) -> np.ndarray:
        """Return the values (n,) below which the maximum stays with a probability."""
        gaussian = short_term_fractile(0.0, self.std, self.rate, self.duration, probability)
        return self.mean + nonlinear_amplitude(gaussian, self.std, self.nonlinearity)

    def level(self, return_period: float) -> float:
        """Return the load that is exceeded once in a return period [years].

        The most severe sea states (rows) give a lower bound. Those that hardly ever exceed this
        bound are left out of the final computation.
        """

        def level_from(rows: np.ndarray) -> float:
            probability = self.probability[rows]
            tails = (self.mean[rows], self.std[rows], self.rate[rows], probability, return_period)
            return float(long_term_extreme(*tails, self.duration, self.nonlinearity[rows]))

        lower_bound = level_from(np.argsort(self.expected)[-_SEVERE:])
        contributions = self.contributions(lower_bound)
        return level_from(np.flatnonzero(contributions >= 1e-9 * contributions.sum()))


@dataclass(frozen=True, eq=False, kw_only=True)
class LongTermExtreme:
    """The extremes of one channel in SI units, without safety factors.

    Attributes
    ----------
    largest : float
        The largest expected maximum of any row.
    annual, long_term : float
        Exceeded once in a year and once in the return period.
    case : LoadCase
        The solved row that contributes most to the exceedance of `long_term`.
    solved_fraction : float
        The fraction of this exceedance that is due to solved rows; the rest is interpolated.
    contour, contour_fractile : float
        Largest expected maximum and 90 % fractile on the contour; NaN without one.
    """

    channel: str
    unit: str
    largest: float
    annual: float
    long_term: float
    case: LoadCase
    solved_fraction: float
    contour: float = np.nan
    contour_fractile: float = np.nan


def contour_cases(
    hindcast: Hindcast, return_period: float, duration: float
) -> tuple[list[LoadCase], list[Alert]]:
    """Return load cases on the environmental contour of a hindcast, and alerts on its fit.

    A joint distribution of wind speed, Hs and Tp is fitted to the record. The load cases are the
    highest seas on its contour of the `return_period` [years], at several wind speeds, for sea
    states of a `duration` [s]. Each has one sea, with the directions and the current of the row
    with the largest Hs. The alerts say where the fit contradicts the record.

    Raises
    ------
    ModelError, ValueError
        The record is too short, or no distribution fits it.
    """
    if len(hindcast) < MIN_SAMPLES:
        raise ModelError(f"the record has {len(hindcast)} rows, but a fit needs {MIN_SAMPLES}")

    measured = _states_to_fit(hindcast)
    fit = fit_joint(measured)
    site = Site(
        path=hindcast.path,
        title="",
        model=site_distribution(fit.model, hindcast.conditions.weibull),
        depth=np.inf,
        wind_height=1.0,  # any equal heights will do, because the wind is that at the hub
        hub_height=1.0,
        state_duration=duration / 3600,
    )

    highest_seas = _highest_seas(site, return_period, hindcast.conditions.cut_out)
    cases = [
        _contour_case(hindcast, k, *map(float, state)) for k, state in enumerate(highest_seas, 1)
    ]
    return cases, list(fit_alerts(fit.model, measured, site.state_duration, return_period))


def _states_to_fit(hindcast: Hindcast) -> dict[str, np.ndarray]:
    """Return wind speed, Hs and Tp by name, in at most `MAX_FITTED` rows at equal time intervals.

    Rows with a zero are left out, and so are variables that are assumed instead of recorded.
    """
    states = hindcast.wind_speed, hindcast.total_height, hindcast.dominant(hindcast.period)
    elapsed = np.cumsum(hindcast.hours / hindcast.hours.mean())  # in mean time steps
    stride = -(-len(hindcast) // MAX_FITTED) | 1  # the quotient, rounded up to an odd number
    marks = np.arange(0.5, len(hindcast), stride)
    data = np.column_stack(states)[np.searchsorted(elapsed, marks)]

    data = data[(data > 0).all(axis=1)]
    if not len(data) or not np.ptp(data, axis=0).all():
        raise ModelError("wind speed, Hs or Tp is constant")
    columns = zip((WIND, HEIGHT, PERIOD), data.T, strict=True)
    return {name: values for name, values in columns if name not in hindcast.assumed}


def _highest_seas(
    site: Site, return_period: float, cut_out: float
) -> list[tuple[float, float, float]]:
    """Return wind speed, Hs and Tp of the highest sea on a contour at each of several wind speeds.

    The last entry is the highest sea of the whole contour.
    """
    # Take wind speeds in steps of 2 m/s below cut-out, and three up to the end of the contour.
    _, highest_wind = hub_wind_range(site, return_period)
    storm_speeds = np.linspace(cut_out, 0.995 * highest_wind, 4)[1:]
    speeds = [*np.arange(cut_out, 8.0, -2.0), *storm_speeds]
    lines = site_isolines(site, return_period, sorted(set(speeds)))
    highest_seas = [(line.hub_wind_speed, line.max_hs, line.tp_at_max_hs) for line in lines]
    highest_seas.append(tuple(highest_sea(site.model, site_reliability_index(site, return_period))))
    return highest_seas


def _contour_case(
    hindcast: Hindcast, k: int, speed: float, height: float, period: float
) -> LoadCase:
    """Return load case k of the contour from its hub wind speed [m/s], Hs [m] and Tp [s].

    Directions and current are those of the row with the largest Hs. A recorded turbulence intensity
    is averaged over the rows of similar wind speed.
    """
    storm = [hindcast.total_height.argmax()]
    turbulence = hindcast.turbulence
    if isinstance(turbulence, np.ndarray):
        similar = np.argsort(np.abs(hindcast.wind_speed - speed))[:_NEIGHBOURS]
        turbulence = float(turbulence[similar].mean())
    one_row_record = replace(
        hindcast,
        time=hindcast.time[storm],
        wind_speed=np.array([speed]),
        wind_heading=hindcast.wind_heading[storm],
        turbulence=turbulence,
        height=np.array([[height]]),
        # A shorter period would make the waves break.
        period=np.array([[max(period, 1.001 * shortest_period(height))]]),
        heading=hindcast.dominant(hindcast.heading)[storm, None],
        current=hindcast.current[storm],
        current_heading=hindcast.current_heading[storm],
    )
    return replace(one_row_record.case(0), name=f"contour-{k}", hours=0.0)
