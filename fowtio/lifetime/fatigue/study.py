"""Loads of a lifetime: fatigue of the tower base and the moorings, design loads of all channels."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import NamedTuple

import numpy as np

from fowtio.alerts import Alert, by_severity, has_errors
from fowtio.analysis.build import build
from fowtio.analysis.model import Model
from fowtio.checks import site_alerts
from fowtio.errors import ModelError
from fowtio.lifetime.fatigue.basis import basis_alerts, no_verdict, some_names, total_hours
from fowtio.lifetime.fatigue.design_loads import DesignLoads, design_loads
from fowtio.lifetime.fatigue.governing import assumption_alerts, lifetime_alerts, merged_notes
from fowtio.lifetime.fatigue.rainflow import RainflowCheck, rainflow_check
from fowtio.lifetime.fatigue.ultimate import UltimateLoads, ultimate_loads
from fowtio.lifetime.fatigue.verdicts import LifeCheck, life_checks
from fowtio.lifetime.load_cases import (
    FATIGUE,
    FATIGUE_PARKED,
    site_load_cases,
    site_settings,
    within_turbine_data,
)
from fowtio.lifetime.load_table import LoadTable, load_table
from fowtio.progress import accepts_progress, log
from fowtio.report.html import alerts_html
from fowtio.study.case import Study
from fowtio.study.load_cases import LoadCase
from fowtio.study.site import Site
from model.describe import brief_repr
from model.loads.fatigue import TubeSection, moments_around, range_distribution, stress_rows
from model.loads.lifetime import Damage, lifetime_damage
from model.loads.resultants import BASE_MOMENT
from model.loads.sn_curves import (
    EnduranceCurve,
    mooring_area,
    mooring_stress_curve,
    sn_curve,
    thickness_factor,
    weld_concentration,
)
from model.structure.tower import Tower

STEEL_MODULUS = 210e9  # Pa
TOWER_DENSITY = 8500.0  # kg/m³, with paint and bolts, as in the towers of NREL and DTU
LINE_MASS = {"studless_chain": 19.9e3, "studlink_chain": 21.9e3}  # kg/m over diameter squared
ROPE_MASS = 5.2e3
# Several times the largest that are built; larger values are in mm or cm and give false passes
MAX_TOWER_DIAMETER, MAX_WALL, MAX_LINE_DIAMETER = 50.0, 1.0, 1.0  # m


@dataclass(frozen=True, eq=False, kw_only=True)
class FatigueSettings:
    """Settings of a fatigue analysis.

    Attributes
    ----------
    detail, environment : str
        S-N curve of DNV-RP-C203.
    years : float
        Design life.
    design_factor, mooring_factor : float
        Design fatigue factors of tower and mooring lines, by which the damage is multiplied.
    section : TubeSection, or None
        Tower base; None: the tube of the mass and stiffness of the deck's tower.
    concentration : float, or None
        Stress concentration; None: a girth weld ([1], eq. 8.8) as wide as the wall is thick.
    points : int
        Around the tower.
    method : str
        Of `model.loads.fatigue.range_distribution`.
    mooring : str
        Component of DNV-OS-E301.
    mooring_diameter : float, or None
        Nominal diameter of the lines [m]; None: that of their mass per length.

    Raises
    ------
    ModelError
        A number is not positive, a dimension is not in metres, or a name is not known.
    """

    detail: str = "D"
    environment: str = "air"
    years: float = 25.0
    design_factor: float = 3.0
    mooring_factor: float = 5.0  # DNV-ST-0119 and DNV-OS-E301, consequence class 1
    section: TubeSection | None = None
    concentration: float | None = None
    points: int = 36
    method: str = "dirlik"
    mooring: str = "studless_chain"
    mooring_diameter: float | None = None

    def __post_init__(self) -> None:
        positive = "years", "design_factor", "mooring_factor", "concentration", "mooring_diameter"
        for name in positive:
            value = getattr(self, name)
            if value is not None and not value > 0:
                label = {"years": "life"}.get(name, name.replace("_", " "))
                raise ModelError(f"the {label} is {value:g}; it must be positive")
        for label, size, limit in (
            ("tower diameter", self.section and self.section.diameter, MAX_TOWER_DIAMETER),
            ("tower wall", self.section and self.section.thickness, MAX_WALL),
            ("mooring diameter", self.mooring_diameter, MAX_LINE_DIAMETER),
        ):
            if size and size > limit:
                raise ModelError(f"the {label} is {size:g} m; give it in metres, up to {limit:g}")
        try:
            sn_curve(self.detail, self.environment)
            mooring_stress_curve(self.mooring)
            range_distribution(np.ones(4), self.method)
        except ValueError as error:
            raise ModelError(str(error)) from None


@dataclass(frozen=True, eq=False, kw_only=True)
class LineFatigue:
    """Fatigue of the mooring lines (k) at their fairleads.

    Attributes
    ----------
    diameter : (k,) array
        Nominal diameter [m].
    """

    names: tuple[str, ...]
    diameter: np.ndarray
    curve: EnduranceCurve
    damage: Damage


@dataclass(frozen=True, eq=False, kw_only=True)
class FatigueStudy:
    """Loads of a lifetime.

    Attributes
    ----------
    site : Site, or None
        With the hub height of the deck; None for load cases of a table.
    loads : LoadTable
        Loads in all load cases.
    section : TubeSection
        Tower base.
    factor : float
        On stress, by concentration and thickness.
    angles : (p,) array
        Points around the tower base [rad], from the platform's +x axis.
    tower : Damage
        Damage there in the given load cases. It is that of a lifetime only if `has_verdict`.
    ultimate : UltimateLoads, or None
        By other definitions; None without a site.
    site_alerts : tuple of Alert
        How the site differs from the deck.
    """

    site: Site | None
    settings: FatigueSettings
    loads: LoadTable
    design: DesignLoads
    section: TubeSection
    curve: EnduranceCurve
    factor: float
    angles: np.ndarray
    tower: Damage
    lines: LineFatigue | None
    ultimate: UltimateLoads | None
    check: RainflowCheck | None = None
    site_alerts: tuple[Alert, ...] = ()
    notes: tuple[str, ...] = ()

    __repr__ = brief_repr

    def _repr_html_(self) -> str:
        """Return design loads and the damage of the tower base as HTML, for notebooks."""
        from fowtio.lifetime.fatigue.tables import design_table, tower_table

        tables = [design_table(self.design), *([tower_table(self)] if self.has_verdict else [])]
        return alerts_html(self.objections) + "".join(table._repr_html_() for table in tables)

    @property
    def worst(self) -> int:
        """Index of the point with the largest damage."""
        return int(np.argmax(self.tower.total))

    @cached_property
    def _governing_alerts(self) -> tuple[Alert, ...]:
        return lifetime_alerts(self)

    @cached_property
    def objections(self) -> tuple[Alert, ...]:
        """Reasons why there is no fatigue verdict although load cases have hours."""
        states, found = self.loads.cases, basis_alerts(self.loads.cases)
        if invalid := [s for s in states if s.hours and has_errors(self._governing_alerts, s.name)]:
            reason = f"the results of {some_names(invalid)} have errors"
            return (*found, no_verdict("fatigue_errors", reason, "Correct them first.", invalid))
        return found

    @cached_property
    def alerts(self) -> tuple[Alert, ...]:
        """What is wrong or doubtful in the table and the governing load cases, errors first."""
        found = [*self.objections, *assumption_alerts(self), *self._governing_alerts]
        return tuple(by_severity(found))

    @property
    def has_verdict(self) -> bool:
        """Whether the damage is that of a lifetime, so that fatigue lives are reported."""
        return bool(self.tower.total.any()) and not self.objections

    @property
    def coverage(self) -> float:
        """Fraction of a year of 365 days that the load cases cover, at most 1."""
        return min(total_hours(self.loads.cases) / (365 * 24), 1.0)

    @property
    def checks(self) -> tuple[LifeCheck, ...]:
        """Whether tower base and mooring lines reach the design life; empty without a verdict."""
        return tuple(life_checks(self)) if self.has_verdict else ()


@accepts_progress
def fatigue_study(
    case: Study,
    site: Site | None = None,
    *,
    settings: FatigueSettings | None = None,
    states: Sequence[LoadCase] | None = None,
    return_period: float = 50.0,
    verify: int = 0,
    seed: int = 1,
) -> FatigueStudy:
    """Fatigue and design loads of a turbine over a lifetime.

    Parameters
    ----------
    case : Study
        Study of the turbine.
    site : Site, optional
        Its design load cases are evaluated, unless others are given. Its wind is taken at the hub
        of the deck.
    states : sequence of LoadCase, optional
        Load cases; without them and without a site those of the study.
    return_period : float
        Of extremes [years].
    verify : int
        Hours to synthesise for rainflow counting of the ten states with most damage; 0 for none.
    seed : int
        Of these histories.

    Raises
    ------
    FormatError, CaseError, ModelError
        The study cannot be built or solved, or has no tower.
    CheckError
        The hull touches the seabed of the site.
    """
    settings, model = settings or FatigueSettings(), build(case)
    on_site = site_alerts(model, site) if site else ()
    site = site and replace(site, hub_height=model.structure.hub_height)
    loads, found = _analyse(case, model, site, states, return_period)
    if BASE_MOMENT not in loads.statistics.names or not loads.tower.any():
        raise ModelError(f"{case.path}: no tower-base moments; the study has no turbine")
    log.info("damage")
    section, curve, factor, angles, tower = tower_fatigue(loads, settings)
    notes = merged_notes(loads.alerts)
    if settings.section is None:
        notes = (*notes, _section_note(section))
    life = loads.take(lambda state: state.design_case in (FATIGUE, FATIGUE_PARKED))
    severe = loads.take(lambda state: state.design_case == "1.6")
    ultimate = None
    if site is not None and life.cases and severe.cases:
        ultimate = ultimate_loads(life, severe, return_period)
    check = None
    if verify and tower.total.any():
        worst = int(np.argmax(tower.total))
        check = rainflow_check(
            loads, tower, worst, stress_rows(section, angles)[worst], hours=verify, seed=seed
        )
    lines = _line_fatigue(loads, settings)
    return FatigueStudy(
        site=site,
        settings=settings,
        loads=loads,
        design=design_loads(loads, return_period, from_site=site is not None),
        section=section,
        curve=curve,
        factor=factor,
        angles=angles,
        tower=tower,
        lines=lines,
        ultimate=ultimate,
        check=check,
        site_alerts=(*on_site, *found),
        notes=tuple(notes),
    )


def _analyse(
    study: Study,
    model: Model,
    site: Site | None,
    cases: Sequence[LoadCase] | None,
    return_period: float,
) -> tuple[LoadTable, tuple[Alert, ...]]:
    """Analyse the given load cases, or the site's, or the study's; the alerts list adjustments."""
    settings, alerts = study.settings, tuple[Alert, ...]()
    if cases is None and site is not None:
        settings, on_duration = site_settings(settings, site)
        cases, on_wind = within_turbine_data(model, site_load_cases(site, return_period))
        alerts = (*on_duration, *on_wind)
    cases = study.states if cases is None else cases
    if not any(case.hours or case.safety for case in cases):
        raise ModelError(f"{study.path}: no load cases; name a site or a table of load cases")
    try:
        return load_table(model, cases, settings), alerts
    except ModelError as error:
        if causes := basis_alerts(cases):  # nearly steady wind can prevent convergence
            raise ModelError("\n".join(map(str, (error, *causes)))) from error
        raise


class TowerFatigue(NamedTuple):
    """Fatigue around the tower base; see the attributes of `FatigueStudy`."""

    section: TubeSection
    curve: EnduranceCurve
    factor: float
    angles: np.ndarray
    damage: Damage


def tower_fatigue(loads: LoadTable, settings: FatigueSettings) -> TowerFatigue:
    """Return the damage of the tower base in the load cases that have hours."""
    section = settings.section or equal_tube(loads.model.tower)
    curve, concentration = sn_curve(settings.detail, settings.environment), settings.concentration
    if concentration is None:
        concentration = weld_concentration(section.thickness, section.diameter, section.thickness)
    factor = concentration * thickness_factor(curve, section.thickness)
    angles = 2 * np.pi * np.arange(settings.points) / settings.points
    rows = stress_rows(section, angles)
    damage = _damage(moments_around(rows, loads.tower), loads, curve, factor, settings)
    return TowerFatigue(section, curve, factor, angles, damage)


def equal_tube(tower: Tower) -> TubeSection:
    """Steel tube of the mass and bending stiffness of a tower's base."""
    area = tower.mass_density[0] / TOWER_DENSITY
    middle = 2 * float(np.sqrt(2 * tower.stiffness_fa[0] / STEEL_MODULUS / area))
    wall = area / (np.pi * middle)
    return TubeSection(diameter=middle + wall, thickness=wall)


def tower_section(diameter: float | None, wall: float | None) -> TubeSection | None:
    """Section of the tower base from a diameter and a wall thickness [m], None without both.

    Raises
    ------
    ModelError
        One of them is missing, or the wall is too thick.
    """
    if (diameter is None) != (wall is None):
        raise ModelError("give the diameter and the wall of the tower base, or neither")
    try:
        return None if diameter is None else TubeSection(diameter=diameter, thickness=wall)
    except ValueError as error:
        raise ModelError(str(error)) from None


def _section_note(section: TubeSection) -> str:
    return (
        f"tower base as a tube of {section.diameter:.3g} m by {1e3 * section.thickness:.3g} mm, "
        "with the mass and "
        f"stiffness of the deck's tower and steel of {STEEL_MODULUS / 1e9:g} GPa and "
        f"{TOWER_DENSITY:g} kg/m³"
    )


def _damage(
    moments: np.ndarray,
    loads: LoadTable,
    curve: EnduranceCurve,
    factor: float,
    settings: FatigueSettings,
    growth: np.ndarray | float = 1.0,
) -> Damage:
    return lifetime_damage(
        moments,
        loads.probability,
        curve,
        factor=factor,
        years=settings.years,
        method=settings.method,
        growth=growth,
    )


def _line_fatigue(loads: LoadTable, settings: FatigueSettings) -> LineFatigue | None:
    """Fatigue at the fairleads, None without moorings."""
    mooring = loads.model.mooring
    names = tuple(n for n in loads.statistics.names if n.startswith("T["))
    if mooring is None or not names:
        return None
    mass = np.atleast_1d(mooring.mass_per_length)[: len(names)]
    diameter = np.sqrt(mass / LINE_MASS.get(settings.mooring, ROPE_MASS))
    if settings.mooring_diameter is not None:
        diameter = np.full(len(names), settings.mooring_diameter)
    area = np.array([mooring_area(settings.mooring, d) for d in diameter])
    places = [loads.statistics.index(n) for n in names]
    moments = loads.statistics.moments[:, places] / area[:, None] ** 2
    curve = mooring_stress_curve(settings.mooring)
    return LineFatigue(
        names=names,
        diameter=diameter,
        curve=curve,
        damage=_damage(moments, loads, curve, 1.0, settings, loads.statistics.growth[:, places]),
    )
