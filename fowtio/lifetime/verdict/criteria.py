"""The design verdict: every criterion with its value, limit and governing load case."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from operator import attrgetter

import numpy as np

from fowtio.alerts import ATTENTION, FAILED, PASSED, SIGNS, VERDICTS, Verdict, has_errors
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.analysis.resonance import controlled_speeds, tower_margin
from fowtio.analysis.turbine.selection import underestimated_channels
from fowtio.errors import ModelError
from fowtio.lifetime.fatigue.basis import FAILED_CASES, extremes_doubt
from fowtio.lifetime.fatigue.members import MemberFatigue, fatigue_life, two_digits
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.fatigue.tower import has_other_stiffness, is_steel_tube
from fowtio.lifetime.load_cases import produces_power, within_turbine_data
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.checks import INTACT, LineLoad, MooringChecks
from fowtio.lifetime.sections import tower_resultants
from fowtio.lifetime.verdict.advice import higher_deck, larger_by, thicker_line, thicker_walls
from fowtio.lifetime.verdict.bounds import (
    AIR_GAP,
    LINE_TENSION,
    MEMBER_STRESS,
    MOTIONS,
    OVERSPEED,
    ROTOR_SPEED,
    TOWER_STRESS,
    overspeed_limit,
    overspeeds,
)
from fowtio.lifetime.verdict.deficits import OPENFAST, LowerBounds
from fowtio.lifetime.verdict.results import LifetimeLoads
from fowtio.lifetime.verdict.stability import why_unchecked
from fowtio.report.quantities import display_unit
from fowtio.report.table import Table, table_of
from fowtio.results.members import MemberCheck
from fowtio_model.loads.lifetime import Damage
from fowtio_model.loads.resultants import (
    BASE_MOMENT,
    HEEL,
    NACELLE_ACCELERATION,
    OFFSET,
    TOP_MOMENT,
)
from fowtio_model.loads.sn_curves import SNCurve
from fowtio_model.sizing.anchors import UPLIFT_TOLERANCE

NO_LIMIT = "no limit"
NOT_CHECKED = "not checked"
LOWER_BOUND = "lower bound"
NO_BLADE_DATA = "no blade model"
ASSUMED = "strength assumed"
IN_SUBDYN = "tower in SubDyn"
BASE_ONLY = "base only"
FEW_HEADINGS = "too few wave headings"
_SHORTER_ROPE = "Replace about {:.0f} m of the rope by chain, or raise the pretension."
_LEAST_AREA_RATIO = 0.01  # keeps the utilisation of a capsizing floater finite
_NOTABLE = 1.05  # a deficit that raises a utilisation by less, and not beyond 1, leaves no mark
_AGAINST_MOTION = {
    OFFSET: "the stiffness of the moorings, with more pretension ([mooring] offset of a hull),",
    HEEL: "the restoring moment, with a wider hull or deeper ballast,",
    NACELLE_ACCELERATION: "the inertia of the hull in surge and pitch, at the same wave load,",
}


@dataclass(frozen=True, kw_only=True)
class Criterion:
    """One row of the design verdict.

    Attributes
    ----------
    value, limit : float or None
        In SI units, years or per cent. None if the value is not known, or no limit is given.
    utilisation : float or None
        The criterion fails above 1.
    case : LoadCase or None
        The load case with the extreme value, or with most of the damage.
    where : str
        The line or point with this value.
    doubt : str
        Why the value is not reliable, in a few words; empty if it is.
    at_most : float or None
        The utilisation if the deficits of that doubt have their largest size; None if unknown.
    advice : str
        What to change if the criterion fails, or what settles a deficit that keeps it open.
    for_openfast : LoadCase or None
        The most critical load case with a deficit that only OpenFAST can settle.
    nearness : float or None
        Guides a search where the utilisation can be infinite. It is continuous, and 1 at the limit.
    """

    name: str
    unit: str = ""
    value: float | None = None
    limit: float | None = None
    utilisation: float | None = None
    case: LoadCase | None = None
    where: str = ""
    doubt: str = ""
    at_most: float | None = None
    advice: str = ""
    for_openfast: LoadCase | None = None
    nearness: float | None = None

    @property
    def result(self) -> str:
        """PASSED, FAILED or ATTENTION. A doubt can prevent a pass, but excuses no failure."""
        if self.utilisation is not None and self.utilisation > 1:
            return FAILED
        is_harmless = self.at_most is not None and self.at_most <= 1
        return ATTENTION if self.doubt and not is_harmless else PASSED

    @property
    def remark(self) -> str:
        """The result with its sign, and the doubt."""
        words = [self.doubt] if self.result == ATTENTION else [VERDICTS[self.result], self.doubt]
        if self.at_most is not None and self.result != FAILED:
            words.append(f"utilisation up to {self.at_most:.2f}")
        return f"{SIGNS[self.result]} {', '.join(filter(None, words))}"


def design_criteria(study: LifetimeLoads) -> Iterator[Criterion]:
    """Yield the criteria of fatigue, mooring strength, motions, stability and resonance."""
    limits = study.settings
    loads = study.loads
    severe = loads.take(lambda case: case.safety > 0) if loads.has_design_cases else loads
    # Why no criterion of extremes can pass. A failed fatigue load case might have governed one.
    doubt = extremes_doubt(severe) or (FAILED_CASES if loads.failed else "")
    lacks_directions = study.directions.missing_along or study.directions.missing_between
    of_moorings = doubt or (FEW_HEADINGS if lacks_directions else "")

    yield _tower_fatigue(study)
    if study.strengths:  # of the mooring lines
        yield _line_fatigue(study)
    if study.has_tower_stress or not (study.members and study.members.tower):
        yield _bounded(study, _tower_stress(study, doubt, severe), TOP_MOMENT, BASE_MOMENT)
    if study.members is not None:
        yield from _members(study, study.members, doubt)
    yield from _walls(study)
    if study.moorings is not None:
        tension = _strength(LINE_TENSION, study.moorings.intact, of_moorings)
        yield _bounded(study, tension, study.strengths[0].channel)
        of_lines = (b for b in study.lower_bounds if study.strengths[0].channel in b.extremes)
        yield from _moorings(study.moorings, of_moorings or _lower_bound(of_lines))
    elif study.strengths:
        yield Criterion(name=LINE_TENSION, doubt=doubt)

    model = loads.model
    offset = Criterion(name="Offset", limit=limits.offset_limit, where="of the reference point")
    yield _motion(study, offset, of_moorings)
    body = f"tower at {model.tower.base_height:g} m" if model.tower_in_subdyn else "platform"
    heel = Criterion(name="Heel", limit=limits.heel_limit, where=f"of the {body}")
    yield _motion(study, heel, doubt)
    nacelle_doubt = doubt or (NO_BLADE_DATA if _lacks_rotor_loads(severe) else "")
    acceleration = Criterion(
        name="Nacelle acceleration",
        limit=limits.acceleration_limit,
        where=f"at {model.tower.top_height + model.accelerometer[2]:.1f} m",
    )
    yield _motion(study, acceleration, nacelle_doubt)
    yield _bounded(study, _air_gap(limits, loads, doubt), "RelElev1")
    yield from _overspeed(study, doubt)
    yield _intact_stability(study)
    yield frequency_criterion(loads, limits.frequency_margin)


def _lower_bound(bounds: Iterable[LowerBounds], subject: str = LOWER_BOUND) -> str:
    """Return the doubt of a value that some deficits can make too low; empty without any."""
    names = ", ".join(bound.deficit.name for bound in bounds)
    return names and f"{subject}: {names}"


def _advised(row: Criterion, advice: Callable[[float], str]) -> Criterion:
    """Return a criterion with the advice for its utilisation, if it fails."""
    return replace(row, advice=advice(row.utilisation or 0.0)) if row.result == FAILED else row


def _bounded(study: LifetimeLoads, row: Criterion, *channels: str) -> Criterion:
    """Return a criterion of extremes with the deficits of its channels that can change it."""
    bounds = [bound for bound in study.lower_bounds if set(channels) & set(bound.extremes)]
    if bounds and row.doubt == NO_LIMIT:
        return replace(row, doubt=f"{NO_LIMIT}, {LOWER_BOUND}")
    if not bounds or row.doubt:
        return row
    by_case = study.worst_utilisations[row.name]
    unbounded = [bound for bound in bounds if np.isinf(bound.deficit.extreme_factor)]
    at_most = None if unbounded else float(by_case.max())
    return _marked(study, row, unbounded or bounds, at_most, by_case)


def _bounded_life(
    study: LifetimeLoads,
    row: Criterion,
    damages: Sequence[Damage],
    curve: SNCurve,
    channels: Sequence[str],
) -> Criterion:
    """Return the criterion of a life with the deficits of its channels that can change it."""
    bounds = [bound for bound in study.lower_bounds if set(channels) & set(bound.damages)]
    if not bounds or row.doubt or not row.utilisation:
        return row
    by_case = np.hstack([damage.by_case for damage in damages])  # (load cases, points)
    if unbounded := [bound for bound in bounds if np.isinf(bound.deficit.del_factor)]:
        return _marked(study, row, unbounded, None, by_case.max(axis=1))
    del_factors = dict.fromkeys(study.loads.cases, 1.0)
    for bound in bounds:
        for case in bound.cases:
            del_factors[case] *= bound.deficit.del_factor
    factors = np.array([del_factors[case] for case in study.loads.cases])
    worst = factors ** (curve.second_slope or curve.slope) @ by_case
    at_most = row.utilisation * worst.max() / by_case.sum(axis=0).max()
    at_most *= (1 + study.damage_error) / study.coverage
    return _marked(study, row, bounds, float(at_most), by_case.max(axis=1))


def _marked(
    study: LifetimeLoads,
    row: Criterion,
    bounds: Sequence[LowerBounds],
    at_most: float | None,
    severity: np.ndarray,
) -> Criterion:
    """Return a criterion with the mark of deficits that can raise its utilisation to `at_most`.

    If they leave its verdict open, it says what settles them. `severity` ranks the load cases.
    """
    is_too_large = row.unit == "years" or row.name == AIR_GAP
    doubt = _lower_bound(bounds, "upper bound" if is_too_large else LOWER_BOUND)
    marked = replace(row, doubt=doubt, at_most=at_most)
    if marked.result != ATTENTION:
        is_slight = at_most is not None and at_most <= _NOTABLE * (row.utilisation or 0.0)
        return row if is_slight else marked

    commands = dict.fromkeys(bound.command for bound in bounds)
    advice = f"To settle it, use {' and '.join(commands)}."
    rank = dict(zip(study.loads.cases, severity, strict=True))
    unsettled = (case for bound in bounds if bound.command == OPENFAST for case in bound.cases)
    if critical := max(unsettled, key=rank.__getitem__, default=None):
        advice += f" The load case for OpenFAST is {critical.name}."
    return replace(marked, advice=advice, for_openfast=critical)


def design_verdict(criteria: Collection[Criterion]) -> Verdict:
    """Return the overall verdict of the criteria, with a sentence that gives the reason.

    The design fails if any criterion fails. Otherwise it is inconclusive if a criterion has a
    `doubt`, which is a reason why it cannot be judged.
    """
    failed = [row for row in criteria if row.result == FAILED]
    if failed:
        reasons = "; ".join(map(_failure, failed))
        return Verdict(result=FAILED, title="The design fails:", reason=f"{reasons}.")
    doubts: dict[str, list[str]] = {}
    for row in criteria:
        if row.result == ATTENTION:
            doubt = NO_LIMIT if row.doubt.startswith(NO_LIMIT) else row.doubt
            doubts.setdefault(doubt, []).append(row.name.lower())
    # The limits of the motions are the user's choice, so a design can pass without them.
    unlimited, unchecked = doubts.pop(NO_LIMIT, []), doubts.pop(NOT_CHECKED, [])
    if doubts:
        listed = "; ".join(f"{', '.join(names)} ({doubt})" for doubt, names in doubts.items())
        reason = f"no criterion fails, but these cannot be judged: {listed}."
        return Verdict(result=ATTENTION, title="The verdict is inconclusive:", reason=reason)
    worst = max(criteria, key=lambda row: row.utilisation or 0.0)
    count = len(criteria) - len(unlimited) - len(unchecked)
    reason = (
        f"it meets all {count} criteria that have a limit, and the largest"
        f" utilisation is {worst.utilisation:.2f} ({worst.name.lower()})."
    )
    if unlimited:
        reason += f" No limit is given for: {', '.join(unlimited)}."
    if unchecked:
        reason += f" The {' and the '.join(unchecked)} is not checked."
    return Verdict(result=PASSED, title="The design passes:", reason=reason)


def verdict_table(criteria: Collection[Criterion], label: Callable[[LoadCase], str]) -> Table:
    """Return the criteria as a table; `label` describes a governing load case."""
    cells: dict[str, list] = {
        "Criterion": [f"{row.name} ({row.where})" if row.where else row.name for row in criteria],
        "Value": [_shown(_rounded(row), row.unit) for row in criteria],
        "Limit": [_shown(row.limit, row.unit) for row in criteria],
        "Unit": [display_unit(row.unit)[0] for row in criteria],
        "Utilisation [:.2f]": [row.utilisation for row in criteria],
        "Governing load case": [label(row.case) if row.case else "" for row in criteria],
        "Verdict": [row.remark for row in criteria],
    }
    note = (
        "Lives, stresses and tensions include their safety factors. ▲: the criterion cannot be"
        " judged."
    )
    return replace(table_of("criteria", "Design verdict", cells, note), whole=True)


def _rounded(row: Criterion) -> float | None:
    return two_digits(row.value) if row.unit in ("years", "%") else row.value


def _shown(value: float | None, unit: str) -> float | None:
    return None if value is None else value * display_unit(unit)[1]


def _failure(row: Criterion) -> str:
    """Return why a criterion fails; only a floater that drifts free fails without a value."""
    if row.value is None or row.limit is None:
        return f"with a broken line, {row.doubt}"
    unit, factor = display_unit(row.unit)
    unit = unit and f" {unit}"
    side = "below" if row.value < row.limit else "above"
    text = (
        f"the {row.name.lower()} is {_shown(_rounded(row), row.unit):.4g}{unit}, {side} the "
        f"limit of {factor * row.limit:.4g}{unit}"
    )
    return f"{text} ({row.doubt})" if row.doubt else text


def _life(name: str, study: LifetimeLoads, damage: Damage, factor: float) -> Criterion:
    """Compare the life of a part, divided by its design fatigue `factor`, with the design life.

    A `doubt` prevents a pass. `study.coverage` is the fraction of a year that the load cases cover.
    """
    years = study.settings.years
    if not study.has_verdict:
        doubt = "no valid lifetime" if study.objections else "no load case has hours"
        return Criterion(name=name, unit="years", limit=years, doubt=doubt)
    life = fatigue_life(damage, factor)
    utilisation = years / life
    doubt = ""
    if any(failure.case.hours for failure in study.loads.failed):
        doubt = FAILED_CASES
    elif study.coverage < utilisation <= 1:
        # The part passes, but fails if the hours that are not listed do damage at the mean rate:
        # utilisation / coverage > 1.
        doubt = "hours are missing"
    elif study.coverage / (1 + study.damage_error) < utilisation <= 1:
        # It fails if the damage is also higher by the relative error of interpolated load cases:
        # utilisation (1 + damage_error) / coverage > 1.
        doubt = "within the interpolation error"

    # With interpolation, only some load cases are solved, and their hours also stand for the
    # others. The one with the most damage is then not reported as the governing load case.
    worst_point = damage.total.argmax()
    worst_case = study.loads.cases[int(damage.by_case[:, worst_point].argmax())]
    return Criterion(
        name=name,
        unit="years",
        value=life,
        limit=years,
        utilisation=utilisation,
        case=None if study.interpolation else worst_case,
        doubt=doubt,
    )


def _tower_fatigue(study: LifetimeLoads) -> Criterion:
    """Return the criterion of the tower's life at its weakest station, or tube in SubDyn.

    `study.has_verdict` says that the load cases represent a lifetime. The `doubt` of a criterion
    is a reason why the computed life is not reliable, and prevents the criterion from passing.
    """
    name = "Tower fatigue life"
    row = _life(name, study, study.tower, study.settings.design_factor)
    if not study.has_verdict:
        return row
    doubts = (
        row.doubt,
        "no tower resonance" if study.missing_resonance else "",
        _unevaluated_part(study),
        NO_BLADE_DATA if _lacks_rotor_loads(study.loads.take(lambda case: case.hours > 0)) else "",
    )
    row = replace(row, where=study.weakest_station.label, doubt=next(filter(None, doubts), ""))
    row = _advised(row, lambda _: thicker_walls(study.stations, attrgetter("fatigue_wall")))
    if study.loads.model.tower_in_subdyn and study.members and study.members.tower:
        tube = _tube_life(name, study, *study.members.tower)
        rows = [tube, row] if study.has_tower_stress else [tube]
        row = replace(
            max(rows, key=lambda part: part.utilisation or 0.0), doubt=tube.doubt or row.doubt
        )
    elif not study.has_tower_stress:
        return Criterion(name=name, doubt=IN_SUBDYN)
    damages = [station.damage for station in study.stations]
    return _bounded_life(study, row, damages, study.curve, tower_resultants(study.loads.model))


def _unevaluated_part(study: LifetimeLoads) -> str:
    """Return the doubt that a part of the tower cannot be evaluated; empty if all of it can."""
    is_given = study.settings.section is not None
    tower = study.loads.model.tower
    if study.has_tower_stress and not is_steel_tube(study.stations, tower, is_given=is_given):
        return "not a steel tube"
    if is_given and has_other_stiffness(study.stations[0].section, study.loads.model):
        return "tube differs from the tower"
    if study.loads.model.tower_in_subdyn:
        return "" if study.members and study.members.tower else IN_SUBDYN
    return "" if len(study.stations) > 1 else BASE_ONLY


def _tower_stress(study: LifetimeLoads, doubt: str, severe: LoadTable) -> Criterion:
    """Compare the stress at the most utilised station of the tower with its strength.

    `doubt` is a reason why the criterion cannot pass, or empty. `severe` has the design load cases.
    """
    name = TOWER_STRESS
    if not study.has_tower_stress:
        return Criterion(name=name, doubt=IN_SUBDYN)
    worst = max(study.stations, key=lambda station: station.stress_utilisation)
    doubt = doubt or _unevaluated_part(study)
    doubt = doubt or (NO_BLADE_DATA if _lacks_rotor_loads(severe) else "")
    row = Criterion(name=name, unit="Pa", limit=worst.strength, where=worst.label, doubt=doubt)
    row = _below(row, worst.stress, worst.case)
    return _advised(row, lambda _: thicker_walls(study.stations, attrgetter("yield_wall")))


def _lacks_rotor_loads(loads: LoadTable) -> bool:
    """Return whether side-side moment and nacelle acceleration are too low in a load case."""
    return any(underestimated_channels(loads.model, case.operation) for case in loads.cases)


def _line_fatigue(study: LifetimeLoads) -> Criterion:
    """Return the fatigue criterion of the mooring line with the shortest life.

    A `doubt` is a reason why it cannot pass, such as a missing or assumed curve of any line.
    """
    name = "Line fatigue life"
    if not study.has_verdict:
        return replace(_tower_fatigue(study), name=name)  # the same doubt, and no value
    if not study.lines:
        return Criterion(name=name, doubt="no fatigue curve")
    # Of lines with equal lives, the one that lies upwind in the load cases is named.
    worst = min(study.lines, key=lambda x: (-x.largest * x.line.fatigue_factor, x.is_estimated))
    row = _life(name, study, worst.damage, worst.line.fatigue_factor)
    doubt = row.doubt
    if any(line.curve is None for line in study.strengths):
        doubt = "no fatigue curve"
    elif any(line.fatigue_assumed for line in study.strengths):
        doubt = ASSUMED
    elif study.directions.missing_along:
        doubt = doubt or FEW_HEADINGS
    where = f"line {worst.line.name}, {worst.distance[worst.worst]:.0f} m from end A"
    curve = worst.line.curve
    assert curve is not None
    row = replace(row, where=where, doubt=doubt)
    row = _advised(row, lambda damage: thicker_line(worst.line, damage ** (1 / curve.slope)))
    alike = [line.damage for line in study.lines if line.line.is_rope == worst.line.is_rope]
    return _bounded_life(study, row, alike, curve, [worst.line.channel])


def _tube_life(name: str, study: LifetimeLoads, check: MemberCheck, damage: Damage) -> Criterion:
    """Compare the life at the end of a member with the design life."""
    row = _life(name, study, damage, study.settings.design_factor)
    if not row.doubt and study.member_concentration is None:
        row = replace(row, doubt="no stress concentration")
    row = _advised(row, lambda damage: larger_by(_its_wall(check), damage ** (1 / 3)))
    return replace(row, where=check.end.label if row.value else "")


def _members(study: LifetimeLoads, members: MemberFatigue, doubt: str) -> Iterator[Criterion]:
    """Yield the criteria of the members with the shortest life and the largest stress.

    `doubt` is a reason why criteria of extremes cannot pass, or empty.
    """
    life = _tube_life("Member fatigue life", study, members.weakest, members.damage)
    yield _bounded_life(study, life, [members.damage], study.curve, [BASE_MOMENT])
    worst = max(members.checks, key=lambda c: c.stress)
    strength = study.settings.member_strength
    row = Criterion(
        name=MEMBER_STRESS, unit="Pa", limit=strength, where=worst.end.label, doubt=doubt
    )
    row = _advised(_below(row, worst.stress, worst.case), partial(larger_by, _its_wall(worst)))
    # The loads of the lines and of the rotor pass through the members.
    yield _bounded(study, row, *study.loads.statistics.names)


def _its_wall(check: MemberCheck) -> str:
    return f"the wall of {check.end.beam.member or 'this member'}"


def _walls(study: LifetimeLoads) -> Iterator[Criterion]:
    """Yield the criterion of the wall that is thinnest for the water pressure, if any is known."""
    if worst := max(study.walls, key=lambda check: check.utilisation, default=None):
        name, wall = worst.member.name, worst.member.wall
        row = Criterion(name="Wall against water pressure", unit="m", where=name)
        row = replace(row, value=wall, limit=worst.needed, utilisation=worst.utilisation)
        yield _advised(row, partial(larger_by, f"the wall of {name}"))


def _strength(name: str, loads: Sequence[LineLoad], doubt: str) -> Criterion:
    """Compare the design tension of the most utilised line with its characteristic strength.

    `doubt` is a reason why the criterion cannot pass, or empty.
    """
    if not loads:
        return Criterion(name=name, doubt=doubt or FAILED_CASES)
    worst = max(loads, key=lambda load: load.utilisation)
    if not doubt and any(load.line.strength_assumed for load in loads):
        doubt = ASSUMED
    row = Criterion(
        name=name,
        unit="N",
        value=float(worst.design.max()),
        limit=worst.capacity,
        utilisation=worst.utilisation,
        case=worst.case,
        where=f"line {worst.line.name}, end {'AB'[worst.end]}",
        doubt=doubt,
    )
    return _advised(row, partial(thicker_line, worst.line))


def _anchor_uplift(loads: Sequence[LineLoad], doubt: str) -> Iterator[Criterion]:
    """Yield the criterion that no line pulls a drag anchor upwards, if any line has an anchor."""
    angles = {
        load: float(np.nanmax(load.uplift_angle))
        for load in loads
        if np.isfinite(load.uplift_angle).any()
    }
    if not angles:
        return
    # A line first leaves the seabed, and only then rises at its anchor.
    worst = max(angles, key=lambda load: load.lifted_fraction + angles[load])
    angle = max(angles[worst], 0.0)
    row = Criterion(
        name="Anchor uplift",
        unit="rad",
        limit=UPLIFT_TOLERANCE,
        where=f"line {worst.line.name}",
        doubt=doubt,
        nearness=(worst.lifted_fraction + angle) / (1 + UPLIFT_TOLERANCE),
    )
    advice = "Use longer or heavier lines, or suction piles (Anchors in the design basis)."
    yield _advised(_below(row, angle, worst.case), lambda _: advice)


def _moorings(checks: MooringChecks, doubt: str) -> Iterator[Criterion]:
    """Yield the criteria of drag anchors and of ropes on the seabed, then those of a broken line.

    `doubt` is the reason why no criterion of extremes can pass; it is empty if there is none.
    """
    if checks.settings.anchors == "drag":
        yield from _anchor_uplift(checks.intact, doubt)
    ropes = [load for load in checks.ropes if load.condition == INTACT]
    if ropes:
        # The worst rope has most length on the seabed, or else comes closest to it.
        worst = min(ropes, key=lambda load: (-load.grounded_length, load.clearance))
        yield Criterion(
            name="Rope length on the seabed",
            unit="m",
            value=worst.grounded_length,
            limit=0.0,
            utilisation=np.inf if worst.grounded_length > 0 else 0.0,
            nearness=np.exp((worst.grounded_length - worst.clearance) / checks.system.depth),
            case=worst.case,
            where=f"line {worst.line.name}",
            advice=_SHORTER_ROPE.format(worst.grounded_length) if worst.grounded_length else "",
            doubt=doubt,
        )

    # `checks.broken` has the results without each line in turn, if they were requested.
    limit = checks.settings.broken_offset_limit
    offset_row = Criterion(name="Offset with a broken line", unit="m", limit=limit)
    if not checks.broken:
        if limit:
            yield replace(offset_row, doubt="not analysed")
        return
    name = "Tension with a broken line"
    if has_errors(checks.broken_alerts):
        yield Criterion(name=name, utilisation=np.inf, doubt="the floater drifts free")
        return
    if any(alert.code == "broken_line" for alert in checks.broken_alerts):
        doubt = FAILED_CASES

    offset_row = replace(offset_row, doubt=doubt)
    offsets = [
        _below(replace(offset_row, where=f"without {broken.name}"), extremes.radius, case)
        for broken in checks.broken
        for case, extremes in broken.extremes.items()
    ]
    farthest = max(offsets, key=lambda offset: offset.value or 0.0, default=offset_row)
    # Slack lines hold a floater that has drifted far away, so a small tension alone is no pass.
    if not doubt and farthest.result != PASSED:
        doubt = f"drifts {farthest.value:.0f} m"
    yield _strength(name, checks.damaged, doubt)
    yield _advised(farthest, lambda _: "Add lines, so that each has a neighbour that takes over.")


def _below(row: Criterion, value: float, case: LoadCase) -> Criterion:
    """Return a criterion with a value that must not exceed its limit."""
    if row.limit is None:
        doubt = f"{NO_LIMIT}, {LOWER_BOUND}" if row.doubt.startswith(LOWER_BOUND) else NO_LIMIT
        return replace(row, value=value, case=case, doubt=doubt)
    return replace(row, value=value, case=case, utilisation=value / row.limit)


def _motion(study: LifetimeLoads, row: Criterion, doubt: str) -> Criterion:
    """Compare the largest expected maximum of a motion, such as the heel, with its limit.

    `doubt` is a reason why the criterion cannot pass, or empty.
    """
    table, channel = study.loads, MOTIONS[row.name]
    if channel not in table.statistics.names:
        return Criterion(name=row.name, doubt=doubt or "not modelled")
    k = table.statistics.index(channel)
    largest = np.abs(table.statistics.largest[:, k])
    row = replace(row, unit=table.statistics.units[k], doubt=doubt)
    row = _below(row, float(largest.max()), table.cases[largest.argmax()])
    row = _advised(row, partial(larger_by, _AGAINST_MOTION[channel]))
    return _bounded(study, row, channel)


def _air_gap(settings: FatigueSettings, loads: LoadTable, doubt: str) -> Criterion:
    """Compare the smallest gap between a point and the expected highest crest with its limit.

    The utilisation is the part of the point's height that the crest and the limit take. `doubt` is
    a reason why the criterion cannot pass, or empty.
    """
    points = loads.model.options.extras.air_gap_points
    if not settings.is_stated("air_gap_limit") and not any(height > 0 for _, _, height in points):
        return Criterion(name=AIR_GAP, unit="m", doubt=NO_LIMIT)
    limit = settings.air_gap_limit
    row = Criterion(name=AIR_GAP, unit="m", limit=limit, doubt=doubt)
    gaps = []
    for k, (x, y, height) in enumerate(points, start=1):
        if height > 0 and loads.cases:
            crests = loads.statistics.maximum[:, loads.statistics.index(f"RelElev{k}")]
            crest = float(crests.max())
            gap = replace(
                row,
                value=height - crest,
                utilisation=max(crest + limit, 0.0) / height,
                case=loads.cases[crests.argmax()],
                where=f"at {x:.3g}, {y:.3g}, {height:.3g} m",
            )
            gaps.append(_advised(gap, partial(higher_deck, height)))
    unknown = replace(row, doubt=row.doubt or "no point above water")
    return min(gaps, key=lambda gap: gap.value or 0.0, default=unknown)


def _overspeed(study: LifetimeLoads, doubt: str) -> Iterator[Criterion]:
    """Yield the criterion of the highest rotor speed, if a pitch controller runs the rotor.

    `doubt` is a reason why the criterion cannot pass, or empty.
    """
    loads = study.loads
    if (ratios := overspeeds(loads)) is None:
        return
    limit = overspeed_limit(loads.model, study.settings)
    row = Criterion(name=OVERSPEED, limit=limit, where="over rated speed", doubt=doubt)
    row = _below(row, float(ratios.max()), loads.cases[ratios.argmax()])
    advice = (
        "The turbine would shut down. Run fowtio tune with --site, or on a study with this load"
        " case, or give the OverspeedLimit of your turbine."
    )
    yield _bounded(study, _advised(row, lambda _: advice), ROTOR_SPEED)


def _intact_stability(study: LifetimeLoads) -> Criterion:
    """Compare the ratio of the areas under righting and heeling moment with the required one."""
    name = "Intact stability"
    if (stability := study.stability) is None:
        reason = why_unchecked(study.loads.model) or "no wind load"
        return Criterion(name=name, where=reason, doubt=NOT_CHECKED)
    row = Criterion(
        name=name,
        value=stability.area_ratio,
        limit=stability.required_ratio,
        utilisation=stability.required_ratio / max(stability.area_ratio, _LEAST_AREA_RATIO),
        where=f"area ratio, towards {np.degrees(stability.direction):.0f}°",
    )
    advice = "Widen the hull, raise its freeboard, or lower its ballast."
    if stability.ends_by_flooding:
        advice += (
            f" Water enters at a heel of {np.degrees(stability.limit_angle):.1f}°, so higher"
            " openings help too; see openings in the hull file."
        )
    return _advised(row, lambda _: advice)


def frequency_criterion(loads: LoadTable, required: float) -> Criterion:
    """Compare the margin of the tower modes to 1P and blade passing with the fraction `required`.

    The rotor stays at its highest speed. A resonance at a lower speed fails too, but with a remark,
    because a controller may avoid it in a way that is not modelled.
    """
    model = loads.model
    row = Criterion(name="Frequency margin", unit="%", limit=100 * required or None)
    operating = list(filter(produces_power, loads.cases))
    if not operating:
        return replace(row, doubt="no operating load case")

    # Solve the operating points at the lowest and at the highest wind speed.
    operating.sort(key=lambda case: case.wind_speed)
    # The wind is made steady, which saves the simulation of the rotor. The modes of a parked
    # turbine cannot be used instead, because their frequencies are up to a tenth lower.
    end_cases = [replace(case, turbulence=None) for case in (operating[0], operating[-1])]
    if model.wind_speeds and not model.closed_loop:  # linearisations give the range of speeds
        end_cases = [replace(end_cases[k], wind_speed=model.wind_speeds[k]) for k in (0, -1)]
        if operating[0].wind_speed < model.wind_speeds[0]:
            row = replace(row, doubt="lower speeds unknown")
    try:
        end_cases, _ = within_turbine_data(model, end_cases)
        points = solve_operating_points(model, end_cases, loads.settings)
    except ModelError:
        return replace(row, doubt="no steady operating point")

    # Take the margin at the highest rotor speed if it fails, and else the smallest at any speed.
    rotor_speeds = [
        *controlled_speeds(model),
        *(abs(point.turbine.rotor_speed) for point in points),
    ]
    at_highest = tower_margin(model, points[-1], [max(rotor_speeds)])
    if at_highest is None:
        return replace(row, doubt="no tower resonance")
    if at_highest.value < required:
        margin, rotor_speeds = at_highest, [max(rotor_speeds)]
    else:
        margins = filter(None, (tower_margin(model, point, rotor_speeds) for point in points))
        margin = min(margins, key=lambda margin: margin.value)

    rpm = dict.fromkeys(
        f"{speed * 30 / np.pi:.1f}" for speed in (min(rotor_speeds), max(rotor_speeds))
    )
    where = f"{margin.frequency / (2 * np.pi):.3f} Hz, {margin.order}P, {'–'.join(rpm)} rpm"
    row = replace(row, value=100 * max(margin.value, 0.0), where=where)
    if not required:
        return replace(row, doubt=NO_LIMIT)
    utilisation = required / margin.value if margin.value > 0 else np.inf
    row = replace(row, utilisation=utilisation, nearness=np.exp(required - margin.value))
    stiff = (1 + required) * margin.order * max(rotor_speeds) / (2 * np.pi)
    advice = f"Raise the tower's frequency above {stiff:.3f} Hz; it grows with the diameter."
    if margin.value < required <= at_highest.value:
        row = replace(row, doubt="part-load resonance")
        advice += " If the controller avoids this speed, set FrequencyMargin to 0."
    return _advised(row, lambda _: advice)
