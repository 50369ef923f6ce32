"""The design verdict as the constraints of a search, in a few load cases that stand for all."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

import numpy as np

from fowtio.analysis.linear_range import LARGE_ANGLE, LARGE_OFFSET
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.lifetime.directions import Directions
from fowtio.lifetime.fatigue.samples import fatigue_samples
from fowtio.lifetime.hull import designed_hull
from fowtio.lifetime.load_cases import NORMAL, dominant_sea, for_extremes, produces_power
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.verdict import bounds
from fowtio.lifetime.verdict.bounds import at_worst, widened
from fowtio.lifetime.verdict.deficits import DEFICITS
from fowtio.lifetime.verdict.study import FatigueStudy
from fowtio.results.checks.results import slack_ratios
from fowtio_model.loads.resultants import HEEL, OFFSET
from fowtio_model.sizing.quantities import (
    CRITERIA,
    LINEARITY,
    LIVES,
    MEMBER_LIFE,
    MEMBER_STRESS,
    OF_STATIONS,
    SLACK,
    STALL,
    WALL,
)
from fowtio_model.turbine.structure.tower import TOWER_MODES

(_LARGE_MOTIONS,) = (deficit for deficit in DEFICITS if "large_motion" in deficit.codes)
_USUAL_DAMPING = 0.02  # the scale of a damping ratio as a utilisation
_FEW = 8  # load cases; a search solves so few in full
_WIND_RANGES = 3  # each has one fatigue load case in the first search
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
    heading : float
        The main direction of the verdict [rad].
    is_coarse : bool
        Whether the factors are those of a coarse verdict.
    """

    cases: tuple[LoadCase, ...]
    factors: Mapping[str, float] = field(default_factory=dict)
    is_complete: bool = False
    heading: float = 0.0
    is_coarse: bool = False


def utilisations(loads: FatigueStudy, *, smooth: bool = False) -> dict[str, float]:
    """Return, by quantity, the utilisations that must not exceed 1 for the verdict to pass.

    They include the largest effect of the known deficits. That on a life jumps when a warning
    appears in one of few load cases, so it is left out if the result is to be `smooth`.
    """
    by_case = _by_case(loads)
    found = {name: float(values.max()) for name, values in by_case.items()}
    for name, criterion in CRITERIA.items():
        row = loads.criteria.get(criterion)
        if row is None or row.utilisation is None:
            continue
        if name in LIVES:  # the hours that the load cases lack count at the mean rate of damage
            at_most = None if smooth else row.at_most
            found[name] = at_most or row.utilisation / loads.coverage
        else:
            found[name] = row.nearness or max(row.utilisation, found.get(name, 0.0))
    found |= _of_stations(loads, found) | _of_members(loads, found)
    return found | {STALL: float(np.exp(-_stalled_damping(loads.loads) / _USUAL_DAMPING))}


def _of_stations(loads: FatigueStudy, of_tower: Mapping[str, float]) -> dict[str, float]:
    """Return the utilisations of each station, scaled so that the worst has that `of_tower`.

    The worst station changes with the design, so only those of single stations have smooth slopes.
    """
    damage = [station.damage.total.max() for station in loads.stations]
    stress = [station.stress_utilisation for station in loads.stations]
    return {
        f"{name}:{number}": of_tower[name] * value / max(values)
        for name, values in zip(OF_STATIONS, (damage, stress), strict=True)
        if name in of_tower and max(values)
        for number, value in enumerate(values, start=1)
    }


def member_kind(name: str) -> str:
    """Return the name that a member has in common with its copies."""
    return re.sub(r" \d+$", "", name)


def _of_members(loads: FatigueStudy, of_hull: Mapping[str, float]) -> dict[str, float]:
    """Return the utilisations by `member_kind`, scaled so that the worst has that `of_hull`."""
    checks = loads.members.checks if loads.members else []
    by_member = {
        MEMBER_LIFE: [(c.end.beam.member, 1 / c.life) for c in checks if c.life],
        MEMBER_STRESS: [(c.end.beam.member, c.stress) for c in checks],
        WALL: [(c.member.name, c.utilisation) for c in loads.walls],
    }
    hull = designed_hull(loads.loads.model)
    kinds = {member_kind(member.name) for member in hull.members} if hull else ()
    found = {}
    for name, pairs in by_member.items():
        if name in of_hull and (worst := max((value for _, value in pairs), default=0.0)):
            for kind in kinds:
                own = (value for member, value in pairs if member_kind(member) == kind)
                found[f"{name}:{kind}"] = of_hull[name] * max(own, default=0.0) / worst
    return found


def _stalled_damping(table: LoadTable) -> float:
    """Return the least damping ratio of the tower under a parked rotor in the design storms."""
    storms = [case for case in table.all_cases if case.parked and case.safety]
    ratios = (
        ratio
        for point in solve_operating_points(table.model, storms, table.settings)
        for name, ratio in zip(point.modes.names, point.modes.damping_ratio, strict=True)
        if name in TOWER_MODES
    )
    return min(ratios, default=_USUAL_DAMPING)


def _by_case(loads: FatigueStudy) -> dict[str, np.ndarray]:
    """Return the utilisations (load cases,) of the criteria of extremes, by quantity.

    The deficit of large motions would be a step in all of them, which stops a search. It is a
    continuous criterion instead: the motions are not large, or the others hold despite that.
    """
    table = loads.loads
    others = tuple(alert for alert in table.alerts if alert.code not in _LARGE_MOTIONS.codes)
    if_small = at_worst(replace(table, alerts=others))
    is_linear = [case not in table.corrected for case in table.cases]
    factors = np.where(is_linear, _LARGE_MOTIONS.extreme_factor, 1.0)
    small, large = (
        bounds.utilisations(extremes, loads.settings, loads.strengths)
        for extremes in (if_small, widened(if_small, factors, _LARGE_MOTIONS))
    )
    found = {name: small[criterion] for name, criterion in CRITERIA.items() if criterion in small}
    motions = np.abs(table.statistics.select([HEEL, "PtfmYaw", OFFSET]).largest)
    thresholds = [*np.radians([LARGE_ANGLE] * 2), LARGE_OFFSET * table.model.depth]
    found[LINEARITY] = np.minimum((motions / thresholds).max(axis=1), np.max([*large.values()], 0))
    slack = (
        0.0
        if case.shutdown
        else slack_ratios(table.statistics.take(k), table.model.mooring).max(initial=0.0)
        for k, case in enumerate(table.cases)
    )
    return found | {SLACK: np.fromiter(slack, float)}


def first_basis(
    cases: Sequence[LoadCase], rated_wind: float, directions: Directions
) -> SearchBasis:
    """Choose load cases before any is solved: for fatigue, at the largest thrust, and storms."""
    cases = directions.in_main(cases)
    severe = [case for case in cases if case.safety and not (case.shutdown or case.hours)]
    at_rated = sorted(
        filter(produces_power, severe),
        key=lambda case: (abs(case.wind_speed - rated_wind), -case.wave_height),
    )[:1]
    # A line lies upwind, so the next heading is between two, where the offset is largest.
    repeats = [directions.repeated(case, h) for case in at_rated for h in directions.further[:1]]
    if len(cases) <= _FEW:
        if any(case.safety for case in cases):  # the verdict would solve the others again
            cases = list(map(for_extremes, cases))
        is_complete = not directions.further
        return SearchBasis(
            cases=(*cases, *repeats), is_complete=is_complete, heading=directions.main
        )

    # The damage grows at least with the cube of the wind speed, wave height and wave steepness.
    conditions = [
        (c.wind_speed, c.wave_height, c.wave_height / (dominant_sea(c).peak_period or np.inf) ** 2)
        for c in cases
    ]
    hours = np.array([[case.hours] for case in cases])
    chosen = [*_fatigue_cases(cases, hours * np.power(conditions, 3)), *at_rated, *repeats]
    # The blades stall differently at the two ends of the range of yaw errors.
    for ordered in (severe, severe[::-1]) if severe else ():
        chosen.append(max(ordered, key=lambda case: (case.wave_height, case.safety >= NORMAL)))
    return SearchBasis(cases=tuple(dict.fromkeys(chosen)), heading=directions.main)


def governing_basis(basis: SearchBasis, loads: FatigueStudy) -> SearchBasis:
    """Return the load cases that govern a verified design, without factors."""
    if basis.is_complete:
        return replace(basis, factors={})
    table = loads.loads
    damages = [loads.tower]
    if loads.lines:
        damages.append(max(loads.lines, key=lambda line: line.largest).damage)
    if loads.members:
        damages.append(loads.members.damage)
    samples = fatigue_samples(table.cases, damages)
    # With a safety factor they have extremes too, so that none is solved a second time.
    fatigue = [replace(for_extremes(table.cases[k]), hours=hours) for k, hours in samples.items()]

    # A shutdown takes too long for every design, so a factor stands for it.
    is_stationary = np.array([not case.shutdown for case in table.cases])
    governing = [
        table.cases[(values * is_stationary).argmax()]
        for values in _by_case(loads).values()
        if values.max() > _CRITICAL
    ]
    if loads.moorings and loads.moorings.anchors:  # their design tension enters the cost
        case = max(loads.moorings.anchors, key=lambda anchor: anchor.tension).case
        governing += [] if case.shutdown else [case]
    if (uplift := loads.criteria.get("Anchor uplift")) and (uplift.nearness or 0.0) > _CRITICAL:
        governing += [uplift.case] if uplift.case and not uplift.case.shutdown else []
    failed = curable_failures(loads)[:1]
    earlier = [case for case in basis.cases if not case.hours]
    by_name = {c.name: replace(for_extremes(c), hours=0.0) for c in (*earlier, *governing, *failed)}
    cases = tuple((by_name | {case.name: case for case in fatigue}).values())
    return SearchBasis(cases=cases, heading=loads.directions.main)


def curable_failures(loads: FatigueStudy) -> list[LoadCase]:
    """Return the load cases without a result that another floater may be able to bear."""
    return [case for case, _ in loads.loads.failed if not case.shutdown]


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
