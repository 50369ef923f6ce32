"""What a design verdict rests on, and what it leaves unchecked, for the first page of a report."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from fowtio.lifetime.current import design_current, is_design_case
from fowtio.lifetime.hull import designed_hull
from fowtio.lifetime.moorings.settings import ASSUMPTION, GIVEN
from fowtio.lifetime.verdict.bounds import AIR_GAP, OVERSPEED
from fowtio.lifetime.verdict.study import FatigueStudy
from fowtio.report.quantities import display_unit
from fowtio.report.table import Table, columns
from fowtio.results.checks.results import stated_shutdown_speed


class BasisValue(NamedTuple):
    """A value of the design basis in an SI unit, with the input that sets it and its source."""

    name: str
    entry: str
    value: float
    unit: str
    source: str

    @property
    def text(self) -> str:
        """The value in an engineering unit."""
        unit, factor = ("t", 1e-3) if self.unit == "kg" else display_unit(self.unit)
        return f"{float(f'{factor * self.value:.3g}'):g} {unit}".strip()


@dataclass(frozen=True)
class DesignBasis:
    """The values on which a verdict rests, and the subjects that it does not check."""

    values: tuple[BasisValue, ...]
    unchecked: tuple[str, ...]

    @property
    def table(self) -> Table:
        """The values with their sources; its note lists what is not checked."""
        return Table(
            name="design_basis",
            title="Design basis",
            columns=columns("Quantity | Value | Source | Input"),
            rows=tuple((row.name, row.text, row.source, row.entry) for row in self.values),
            note=self._unchecked_sentence,
            whole=True,
        )

    @property
    def summary(self) -> str:
        """The same in two sentences, for the terminal. Our assumptions are marked."""
        listed = ", ".join(
            f"{row.entry} {row.text}{'*' if row.source == ASSUMPTION else ''}"
            for row in self.values
        )
        return f"Design basis (* {ASSUMPTION}): {listed}. {self._unchecked_sentence}"

    @property
    def _unchecked_sentence(self) -> str:
        return f"Not checked: {'; '.join(self.unchecked)}."


def design_basis(study: FatigueStudy) -> DesignBasis:
    """Return the values that the verdict of a study has used, and what it does not check."""
    return DesignBasis(tuple(_values(study)), tuple(_unchecked(study)))


def _values(study: FatigueStudy) -> Iterator[BasisValue]:
    settings, model = study.settings, study.loads.model
    yield _current(study)
    if (gap := study.criteria[AIR_GAP].limit) is not None:
        yield BasisValue("Least air gap", "AirGapLimit", gap, "m", settings.source("air_gap_limit"))
    if (row := study.criteria.get(OVERSPEED)) and row.limit:
        default = "controller's file" if stated_shutdown_speed(model) else "ROSCO's default"
        source = GIVEN if settings.overspeed_limit else default
        yield BasisValue("Highest over rated rotor speed", "OverspeedLimit", row.limit, "", source)
    if study.anchor_tension:
        factor, source = settings.anchor_factor, settings.source("anchor_factor")
        yield BasisValue("Material factor of the anchors", "AnchorFactor", factor, "", source)
    hull = designed_hull(model)
    if hull and (divided := [tank for tank in hull.tanks if tank.bulkheads]):
        is_given = all(tank.layout.bulkhead_wall is not None for tank in divided)
        mass, source = float(hull.bulkheads[:, 3, 3].sum()), GIVEN if is_given else ASSUMPTION
        yield BasisValue("Bulkheads of the ballast tanks", "bulkhead_wall", mass, "kg", source)
    if study.members is not None:
        factor = study.member_concentration or 1.0
        source = settings.source("member_concentration")
        yield BasisValue("Stress concentration of the members", "MemberSCF", factor, "", source)
        stress, source = settings.member_strength, settings.source("member_strength")
        yield BasisValue("Design strength of the members", "MemberStrength", stress, "Pa", source)


def _current(study: FatigueStudy) -> BasisValue:
    """Return the fastest surface current of the design load cases, or else of all load cases."""
    loads, site, settings = study.loads, study.site, study.settings
    cases = list(filter(is_design_case, loads.all_cases))
    currents = [case.current or loads.model.current for case in cases or loads.all_cases]
    speed = max((round(current.surface_speed, 9) for current in currents if current), default=0.0)
    if site and speed in (site.normal_current, site.one_year_current, site.extreme_current):
        source = "site file"
    elif cases and speed == design_current(loads.model, site, settings):
        source = settings.source("design_current")
    else:
        source = "load cases" if any(case.current for case in loads.all_cases) else "deck"
    return BasisValue("Fastest surface current", "DesignCurrent", speed, "m/s", source)


def _unchecked(study: FatigueStudy) -> Iterator[str]:
    hull = designed_hull(study.loads.model)
    yield "buckling and flanges of the tower"
    if study.members is None:
        yield "strength of the hull"
    else:
        yield "buckling and local strength of the hull's shell and of its joints, which are rigid"
        if study.directions.further:
            yield "the members' fatigue in other directions than the main one"
        if any(case.shutdown for case in study.loads.cases):
            yield "the members during a shutdown"
        if hull and any(member.is_concrete for member in hull.members):
            yield "members of concrete"
    yield "damaged stability" if study.stability else "intact and damaged stability"
    if study.stability and hull and hull.openings is None:
        yield "openings below the tower, because none are listed"
    yield "wind on the hull"
    yield "air gap" if study.criteria[AIR_GAP].limit is None else "run-up and slamming"
    if study.strengths:
        yield "soil at the anchors"
        if not (study.moorings and study.moorings.broken):
            yield "a broken line"
    yield "blades and machinery"
