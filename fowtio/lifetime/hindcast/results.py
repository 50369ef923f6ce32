"""Loads over a hindcast: their table, the damage of every row, extremes, and time above limits."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import NamedTuple

import numpy as np

from fowtio.alerts import ERROR, WARNING, Alert, require_plausible
from fowtio.errors import ModelError
from fowtio.lifetime.hindcast.extremes import (
    LongTermExtreme,
    Tails,
    contour_cases,
    extreme_channels,
    tail_parameters,
)
from fowtio.lifetime.hindcast.plausibility import hindcast_alert
from fowtio.lifetime.hindcast.record import Hindcast
from fowtio.lifetime.interpolation.results import Interpolation, Sampler
from fowtio.lifetime.interpolation.sampling import Measure, Measures, SolvedRows
from fowtio.lifetime.load_table import LoadTable, load_table
from fowtio.progress import log, prefixed
from fowtio.results.checks import table_alerts
from fowtio.study.study_file import DesignLimits
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.describe import brief_repr
from fowtio_model.loads.resultants import HEEL, NACELLE_ACCELERATION
from fowtio_model.loads.short_term import time_above, vector_parameters

_GOVERNING, _PASSES = 3, 2  # rows that are solved for each long-term extreme, and how often


class TimeAbove(NamedTuple):
    """How often a channel exceeds a limit: the fraction of time, and of periods of `Duration`."""

    channel: str
    unit: str
    limit: float
    time: float
    periods: float


@dataclass(frozen=True, eq=False, kw_only=True)
class HindcastLoads:
    """The results of the n rows of a record.

    Attributes
    ----------
    damage : mapping of str to (n,) array
        Fraction of each row in the damage at the worst point of the tower base and of each line.
    return_period : float
        Return period of the `extremes` [years].
    """

    record: Hindcast
    damage: Mapping[str, np.ndarray]
    return_period: float
    extremes: tuple[LongTermExtreme, ...]
    limits: tuple[TimeAbove, ...]
    alerts: tuple[Alert, ...]

    __repr__ = brief_repr


def hindcast_loads(
    sampler: Sampler, record: Hindcast, limits: DesignLimits, return_period: float
) -> tuple[LoadTable, Interpolation | None, HindcastLoads]:
    """Analyse a hindcast by solving a sample of its sea states (rows) and interpolating the rest.

    Exceptions are as in `load_table`.

    Returns
    -------
    table : LoadTable
        The solved rows, whose hours stand for the whole record, and then its `design_cases`.
    interpolation : Interpolation or None
        A summary of the interpolation.
    loads : HindcastLoads
        Each row's share of the damage, the long-term extremes, and the times above the `limits`.
    """
    model, settings = sampler.model, sampler.settings
    require_plausible(table_alerts(model, record.design_cases))
    if return_period * HOURS_PER_YEAR < 100 * settings.duration / 3600:
        raise ModelError(f"the return period of {return_period:g} years is too short")

    # Solve a sample of the rows, then those that govern the long-term extremes.
    by_channel = {HEEL: limits.heel_limit, NACELLE_ACCELERATION: limits.acceleration_limit}
    channel_limits = {name: limit for name, limit in by_channel.items() if limit is not None}
    measures = partial(_distributions, limited=list(channel_limits))
    sample = sampler.converged(record.population(), measures)
    with prefixed("extremes"):
        _solve_governing(sample, return_period, settings.duration)
    table, interpolation = sampler.weighted(sample, record.design_cases)
    extremes = [
        _long_term_extreme(sample, table, name, return_period) for name in extreme_channels(table)
    ]
    alerts = []
    if record.years < return_period:
        text = (
            f"The record covers {record.years:.2g} of the {return_period:g} years of the return"
            " period. The long-term extremes lack rarer storms than its own, unlike the contour"
            " method."
        )
        alerts.append(hindcast_alert(text))

    # The contour method gives a second estimate of the extremes.
    try:
        with prefixed("contour"):
            log.info("fitting a joint distribution")
            cases, misfits = contour_cases(record, return_period, settings.duration)
            contour = load_table(model, cases, settings, work=sampler.work)
        extremes = [_with_contour(extreme, contour) for extreme in extremes]
        alerts += misfits
        alerts += [*_contour_alerts(contour), *_low_contour(extremes, record, return_period)]
    except (ModelError, ValueError) as error:
        alerts.append(hindcast_alert(f"The contour method is left out: {error}."))

    # These are the structural parts, such as the tower base and the lines, that have any damage.
    parts = [name for name in sampler.damage(table) if sample.damage[name].any()]
    return (
        table,
        interpolation,
        HindcastLoads(
            record=record,
            damage={name: _fractions(sample, name) for name in parts},
            return_period=return_period,
            extremes=tuple(extremes),
            limits=tuple(_time_above(sample, table, *item) for item in channel_limits.items()),
            alerts=tuple(alerts),
        ),
    )


def _distributions(table: LoadTable, limited: list[str]) -> Measures:
    """Return the parameters of the short-term distributions, which are to be interpolated.

    "<channel> tail" describes the maximum of a channel. "<channel> vector" gives the time above a
    limit, for the channels that are `limited`.
    """
    statistics = table.statistics
    measures = {}
    for name in extreme_channels(table):
        measures[f"{name} tail"] = Measure(tail_parameters(statistics, name))
    for name in limited:
        if name not in statistics.names:
            raise ModelError(f"a limit of {name} is given, but the model has no such channel")
        measures[f"{name} vector"] = Measure(vector_parameters(statistics, name))
    return measures


def _tails(sample: SolvedRows, name: str, duration: float) -> Tails:
    return Tails(sample.values[f"{name} tail"].values, duration, sample.population.hours)


def _solve_governing(sample: SolvedRows, return_period: float, duration: float) -> None:
    """Solve the sea states (rows) of the hindcast that contribute most to long-term extremes.

    So far, the rows `sample.untried` have only interpolated distributions ("tails") of the maximum
    in the `duration` [s]. Solving some changes the extreme of the return period [years], so the
    choice is repeated.
    """
    names = [name.removesuffix(" tail") for name in sample.values if name.endswith(" tail")]
    if not len(sample.untried):
        return
    for _ in range(_PASSES):
        untried = sample.untried
        rows = []
        for name in names:
            tails = _tails(sample, name, duration)
            contributions = tails.contributions(tails.level(return_period))[untried]
            rows += list(untried[np.argsort(contributions)[-_GOVERNING:]])
        sample.add(rows)


def _long_term_extreme(
    sample: SolvedRows, table: LoadTable, name: str, return_period: float
) -> LongTermExtreme:
    """Return the extremes of the channel `name` in a year and in the return period [years]."""
    # The short-term distribution of the maximum in each sea state (row) of the hindcast.
    tails = _tails(sample, name, table.settings.duration)
    annual, level = tails.level(1.0), tails.level(return_period)
    contributions = tails.contributions(level)  # of each row to the exceedance of this level
    solved = sample.solved
    return LongTermExtreme(
        channel=name,
        unit=table.statistics.units[table.statistics.index(name)],
        largest=float(tails.expected.max()),
        annual=annual,
        long_term=level,
        case=table.cases[contributions[solved].argmax()],
        solved_fraction=float(contributions[solved].sum() / max(contributions.sum(), 1e-300)),
    )


def _with_contour(extreme: LongTermExtreme, contour: LoadTable) -> LongTermExtreme:
    tails = Tails(tail_parameters(contour.statistics, extreme.channel), contour.settings.duration)
    return replace(
        extreme,
        contour=float(tails.expected.max()),
        contour_fractile=float(tails.fractile(0.9).max()),
    )


def _contour_alerts(contour: LoadTable) -> Iterator[Alert]:
    """Warn if a load case of the contour has failed or has an error."""
    reasons = [failure.reason for failure in contour.failed]
    reasons += [str(alert) for alert in contour.alerts if alert.severity == ERROR]
    if reasons:
        yield hindcast_alert(
            f"The values of the contour method are incomplete or invalid: {reasons[0]}",
            severity=WARNING,
        )


def _low_contour(
    extremes: list[LongTermExtreme], record: Hindcast, return_period: float
) -> Iterator[Alert]:
    """Warn if a sea state of the hindcast gives a larger extreme than the environmental contour.

    This is suspicious only if the hindcast is shorter than the return period [years].
    """
    low = [extreme.channel for extreme in extremes if extreme.contour_fractile < extreme.largest]
    if low and record.years < return_period:
        yield hindcast_alert(
            f"The contour method underestimates {', '.join(low)}: a row of the record has a larger"
            " expected maximum. The contour has only the highest seas, in one direction.",
            severity=WARNING,
        )


def _fractions(sample: SolvedRows, name: str) -> np.ndarray:
    values, exponent, _ = sample.values[name]
    damage = sample.population.hours * values[:, sample.damage[name].argmax()] ** exponent
    return damage / damage.sum()


def _time_above(sample: SolvedRows, table: LoadTable, name: str, limit: float) -> TimeAbove:
    """Return how often the channel `name` exceeds a limit in the sea states that have not failed.

    `time` is the fraction of the time above it, and `periods` the fraction of the sea states in
    which it is exceeded at least once.
    """
    rows = np.concatenate([sample.solved, sample.untried])  # the untried ones are interpolated
    average = partial(np.average, weights=sample.population.hours[rows])
    # The channel is the magnitude of a Gaussian vector, which four parameters per row describe.
    vector_statistics = sample.values[f"{name} vector"].values[rows]
    time = average(time_above(limit, vector_statistics))
    periods = average(_tails(sample, name, table.settings.duration).exceedance(limit)[rows])
    unit = table.statistics.units[table.statistics.index(name)]
    return TimeAbove(name, unit, limit, float(time), float(periods))
