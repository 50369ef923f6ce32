"""The design verdict as the constraints of a search, in a few load cases that stand for all."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.fatigue.study import FatigueStudy
from fowtio.lifetime.load_cases import NORMAL, dominant_sea, for_extremes, produces_power
from fowtio.results.checks.results import slack_ratios
from model.sizing.quantities import CRITERIA, LIVES, SLACK

_FEW = 8  # load cases; a search solves so few in full
_WIND_RANGES = 3  # each has one fatigue load case
_CRITICAL = 0.85  # utilisation from which the governing load case joins the search


@dataclass(frozen=True, eq=False, kw_only=True)
class SearchBasis:
    """The load cases in which a search judges designs.

    Attributes
    ----------
    factors : mapping
        By quantity, the utilisation in all load cases over that in these, for the last design that
        was verified.
    is_complete : bool
        Whether these are all load cases.
    """

    cases: tuple[LoadCase, ...]
    factors: Mapping[str, float] = field(default_factory=dict)
    is_complete: bool = False


def utilisations(loads: FatigueStudy, *, smooth: bool = False) -> dict[str, float]:
    """Return, by quantity, the utilisations that must not exceed 1 for the verdict to pass.

    They include the largest effect of the known deficits. That on a life jumps when a warning
    appears in one of few load cases, so it is left out if the result is to be `smooth`.
    """
    by_case = _by_case(loads)
    found = {name: float(values.max()) for name, values in by_case.items()}
    for name, criterion in CRITERIA.items():
        row = loads.criteria.get(criterion)
        if row is not None and row.utilisation is not None:
            at_most = None if smooth and name in LIVES else row.at_most
            found[name] = row.nearness or max(at_most or row.utilisation, found.get(name, 0.0))
    return found


def _by_case(loads: FatigueStudy) -> dict[str, np.ndarray]:
    """Return the utilisations (load cases,) of the criteria of extremes, by quantity."""
    worst, table = loads.worst_utilisations, loads.loads
    found = {name: worst[criterion] for name, criterion in CRITERIA.items() if criterion in worst}
    slack = (
        0.0 if case.shutdown else slack_ratios(table.statistics.take(k)).max(initial=0.0)
        for k, case in enumerate(table.cases)
    )
    return found | {SLACK: np.fromiter(slack, float)}


def first_basis(cases: Sequence[LoadCase], rated_wind: float) -> SearchBasis:
    """Choose load cases before any is solved: for fatigue, at the largest thrust, and a storm."""
    if len(cases) <= _FEW:
        return SearchBasis(cases=tuple(cases), is_complete=True)
    # The damage grows at least with the cube of the wind speed, wave height and wave steepness.
    conditions = [
        (c.wind_speed, c.wave_height, c.wave_height / (dominant_sea(c).peak_period or np.inf) ** 2)
        for c in cases
    ]
    hours = np.array([[case.hours] for case in cases])
    chosen = _fatigue_cases(cases, hours * np.power(conditions, 3))

    severe = [case for case in cases if case.safety and not (case.shutdown or case.hours)]
    if operating := list(filter(produces_power, severe)):
        chosen.append(
            min(operating, key=lambda c: (abs(c.wind_speed - rated_wind), -c.wave_height))
        )
    if severe:
        chosen.append(max(severe, key=lambda case: (case.wave_height, case.safety >= NORMAL)))
    return SearchBasis(cases=tuple(dict.fromkeys(chosen)))


def governing_basis(basis: SearchBasis, loads: FatigueStudy) -> SearchBasis:
    """Return the load cases that govern a verified design, without factors."""
    if basis.is_complete:
        return replace(basis, factors={})
    table = loads.loads
    damages = [loads.tower, *(line.damage for line in loads.lines)]
    worst_line = max(damages[1:], key=lambda damage: damage.total.max(), default=loads.tower)
    damage = np.column_stack([d.by_case[:, d.total.argmax()] for d in (loads.tower, worst_line)])
    fatigue = _fatigue_cases(table.cases, damage)

    # A shutdown takes too long for every design, so a factor stands for it.
    is_stationary = np.array([not case.shutdown for case in table.cases])
    governing = [
        table.cases[(values * is_stationary).argmax()]
        for values in _by_case(loads).values()
        if values.max() > _CRITICAL
    ]
    failed = failed_in_operation(loads)[:1]
    earlier = [case for case in basis.cases if not case.hours]
    by_name = {c.name: replace(for_extremes(c), hours=0.0) for c in (*earlier, *governing, *failed)}
    return SearchBasis(cases=tuple((by_name | {case.name: case for case in fatigue}).values()))


def failed_in_operation(loads: FatigueStudy) -> list[LoadCase]:
    """Return the load cases without a result that another floater may be able to bear.

    Those of a parked turbine fail when its blades stall, whatever the floater.
    """
    return [case for case, _ in loads.loads.failed if produces_power(case)]


def _fatigue_cases(cases: Sequence[LoadCase], damage: np.ndarray) -> list[LoadCase]:
    """Return one load case for each of a few ranges of wind speed, with all hours of that range.

    The ranges have equal shares of the `damage` (load cases, parts). The chosen load case does
    damage most nearly at the mean rate of its range.
    """
    rows = [k for k, case in enumerate(cases) if case.hours]
    if not rows:
        return []
    speed, hours = np.transpose([(cases[k].wind_speed, cases[k].hours) for k in rows])
    operates = np.array([produces_power(cases[k]) for k in rows])
    shares = damage[rows] / np.fmax(damage[rows].sum(axis=0), 1e-300) + 1e-12
    share = shares.sum(axis=1) / shares.sum()
    share_below = np.heaviside(speed[:, None] - speed, 0.5) @ share
    wind_range = (_WIND_RANGES * share_below).astype(int)

    chosen = []
    for inside in (wind_range == k for k in np.unique(wind_range)):
        mean_rate = shares[inside].sum(axis=0) / hours[inside].sum()
        error = np.linalg.norm(np.log(shares / hours[:, None] / mean_rate), axis=1)
        # A rare sea may match by chance, but does not change with the design as the range does.
        error -= 0.1 * np.log(share)
        best = np.lexsort((error, ~operates, ~inside))[0]
        chosen.append(replace(for_extremes(cases[rows[best]]), hours=float(hours[inside].sum())))
    return chosen
