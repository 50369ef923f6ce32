"""Loads of a lifetime: fatigue of the tower and the moorings, design loads of all channels."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

import numpy as np

from fowtio.alerts import INFO, Alert, Verdict, by_severity
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import Analysis, OperatingPoints
from fowtio.analysis.model import Model
from fowtio.errors import ModelError, require_type
from fowtio.lifetime.contours.record_fit import record_alerts
from fowtio.lifetime.current import with_design_current
from fowtio.lifetime.design_cases import site_load_cases
from fowtio.lifetime.directions import Directions, directions_of
from fowtio.lifetime.extremes.design_loads import design_loads
from fowtio.lifetime.extremes.fatigue_extremes import missing_design_cases, with_loads_at_extremes
from fowtio.lifetime.extremes.ultimate import ultimate_loads
from fowtio.lifetime.fatigue.basis import basis_alerts
from fowtio.lifetime.fatigue.lines import line_fatigue
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.fatigue.tower import TowerStation, base_station, has_stations
from fowtio.lifetime.fatigue.worst_direction import worst_fatigue
from fowtio.lifetime.hindcast.record import Hindcast
from fowtio.lifetime.hindcast.results import hindcast_loads
from fowtio.lifetime.interpolation.results import Interpolation, Sampler, is_long, table_loads
from fowtio.lifetime.load_cases import (
    FATIGUE,
    FATIGUE_PARKED,
    for_extremes,
    load_case_label,
    site_settings,
    within_turbine_data,
)
from fowtio.lifetime.load_table import LoadTable, load_table
from fowtio.lifetime.moorings.broken import broken_lines
from fowtio.lifetime.moorings.checks import MooringChecks
from fowtio.lifetime.moorings.strength import LineStrength, line_strengths, strength_alerts
from fowtio.lifetime.site import Site
from fowtio.lifetime.site_checks import site_alerts
from fowtio.lifetime.verdict.criteria import (
    Criterion,
    design_criteria,
    design_verdict,
    verdict_table,
)
from fowtio.lifetime.verdict.governing import assumption_alerts, lifetime_alerts, merged_notes
from fowtio.lifetime.verdict.results import LifetimeLoads
from fowtio.progress import Progress, entry_point, log
from fowtio.report.html import alerts_html
from fowtio.results.runner import Work
from fowtio.study.building.model import read_model
from fowtio.study.building.source import source_of
from fowtio.study.design_physics import with_design_physics
from fowtio.study.load_case_table import LoadCases
from fowtio.study.study_file import Study
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.fatigue import RAINFLOW, TubeSection
from fowtio_model.loads.tower_profile import equal_tube, inner_sections
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.structure.tube import STEEL_MODULUS, TOWER_DENSITY


class FatigueStudy(LifetimeLoads):
    """Loads of a lifetime with their alerts and the design verdict.

    `loads` has the statistics of every load case, and `design` the lifetime DELs and extremes.
    `stations` has fatigue and stress along the tower, `lines` the fatigue of the mooring lines, and
    `moorings` their checks of strength.
    `fowtio.lifetime.verdict.results.LifetimeLoads` describes all attributes.
    """

    @property
    def source(self) -> Study:
        """The study of the model; raises ModelError for a model without one."""
        source = source_of(self.loads.model)
        if source is None:
            raise ModelError("the model was not built from a study")
        return source.study

    @cached_property
    def alerts(self) -> tuple[Alert, ...]:
        """What is wrong or doubtful in the table and its load cases, errors first."""
        design_alerts = [*self.objections, *assumption_alerts(self), *lifetime_alerts(self)]
        design_alerts += missing_design_cases(self.loads, self.design)
        return tuple(by_severity([*self.loads.failure_alerts, *design_alerts]))

    @cached_property
    def criteria(self) -> dict[str, Criterion]:
        """The rows of the design verdict by name, such as "Tower fatigue life"."""
        return {row.name: row for row in design_criteria(self)}

    @property
    def verdict(self) -> Verdict:
        """Whether the design passes all criteria, and why."""
        return design_verdict(self.criteria.values())

    def _repr_html_(self) -> str:
        table = verdict_table(self.criteria.values(), load_case_label)
        return alerts_html(self.alerts) + self.verdict._repr_html_() + table._repr_html_()


@entry_point
def fatigue_study(
    study: Study | Model | OperatingPoints | Analysis,
    site: Site | None = None,
    *,
    settings: FatigueSettings | None = None,
    cases: Sequence[LoadCase] | Hindcast | None = None,
    return_period: float = 50.0,
    work: Work | None = None,
    progress: Progress | None = None,
) -> FatigueStudy:
    """Compute the fatigue and design loads of a turbine over its lifetime.

    Parameters
    ----------
    study : Study, Model or StudyResults
        A model has the load cases and `Settings` of its study; the results of `analyse` have their
        own.
    site : Site, optional
        Its design load cases are evaluated, unless others are given. Its wind is taken at the hub
        of the deck. If it has no directions, the worst ones along and between the mooring lines
        count; see `FatigueSettings.directions`.
    settings : FatigueSettings, optional
        S-N curves, sections, design life, limits, and the strength and factors of the moorings.
    cases : sequence of LoadCase or Hindcast, optional
        Load cases; without them and without a site those of the study. One that fails is listed in
        `loads.failed` and gives an error alert, and no verdict is then a pass.
    return_period : float
        Return period of the extreme conditions and the extrapolated loads [years].
    work : fowtio.results.runner.Work, optional
        Parallel workers, and a folder from which an interrupted run continues.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    FatigueStudy
        The `loads` of the load cases, the `design` loads, the damage of the `tower` and the mooring
        `lines`, and `alerts`.

    Raises
    ------
    FormatError, CaseError, ModelError
        The study cannot be built, has no tower, or no load case has a result.
    CheckError
        The hull touches the seabed of the site.

    Examples
    --------
    >>> sea = fowtio.SeaState(significant_height=2.0, peak_period=8.0)
    >>> case = fowtio.LoadCase(name="all", wind_speed=11.0, turbulence="B", sea=sea, hours=8766.0)
    >>> lifetime = fowtio.fatigue_study(fowtio.load("my_study/oc4.fowt"), cases=[case])
    """
    require_type(
        "study",
        study,
        Study | Model | OperatingPoints | Analysis,
        "the result of load, build or analyse",
    )
    require_type("settings", settings, FatigueSettings | None, "fowtio.FatigueSettings")

    # Complete the model and the settings with what the study and the site give.
    settings = settings or FatigueSettings()
    model, study_cases, solver_settings = _inputs(
        read_model(study) if isinstance(study, Study) else study
    )
    settings = with_section(settings, model)
    source = source_of(model)
    if source:
        settings = settings.with_basis_of(source.study)
    model, additions = (model, ()) if settings.as_is else with_design_physics(model)
    model = with_design_channels(model, settings)
    if cases is None and site is None:
        cases = study_cases
    alerts_of_site = (
        (*site_alerts(model, site), *record_alerts(site, return_period)) if site else ()
    )
    site = site and replace(site, hub_height=model.structure.hub_height)
    of_study = source.study.line_strength if source else ()
    strengths = line_strengths(model.mooring, settings, of_study) if model.mooring else ()
    stale = strength_alerts(model.mooring, of_study) if model.mooring else ()
    ropes = [line.index for line in strengths if line.is_rope]
    if settings.method == RAINFLOW and not solver_settings.rainflow:
        settings = replace(settings, method=solver_settings.del_method)
    if isinstance(cases, Hindcast):  # its rows have no safety factor, but give extremes
        solver_settings = replace(solver_settings, all_locked_rotors=True)

    # Solve the load cases. Of a hindcast or a long table, a sample is solved.
    hindcast, directions = None, Directions()
    sampler = Sampler(
        model=model,
        settings=solver_settings,
        tolerance=settings.tolerance,
        damage=partial(part_damage, strengths=strengths, settings=settings),
        ropes=ropes,
        work=work,
    )
    if isinstance(cases, Hindcast):
        storms = with_design_current(cases.design_cases, model, site, settings)
        cases = replace(cases, design_cases=tuple(storms))
        loads, interpolation, hindcast = hindcast_loads(sampler, cases, settings, return_period)
        alerts = (*cases.alerts, *hindcast.alerts)
    else:
        loads, directions, interpolation, alerts = _analyse(
            sampler, site, cases, return_period, settings
        )
    alerts += interpolation.alerts if interpolation else ()
    _, wind_range_alerts = within_turbine_data(model, loads.all_cases)
    alerts += wind_range_alerts

    result = _assessed(
        settings,
        strengths,
        loads,
        site=site,
        directions=directions,
        return_period=return_period,
        work=work,
    )
    alerts = (*additions, *stale, *alerts_of_site, *alerts, *result.site_alerts)
    return replace(result, hindcast=hindcast, interpolation=interpolation, site_alerts=alerts)


def _assessed(
    settings: FatigueSettings,
    strengths: tuple[LineStrength, ...],
    loads: LoadTable,
    *,
    site: Site | None,
    directions: Directions,
    return_period: float,
    work: Work | None,
) -> FatigueStudy:
    """Return the design loads, damages and mooring checks of solved load cases."""
    ropes = [line.index for line in strengths if line.is_rope]
    design = design_loads(loads, return_period, mooring_factors=settings.uls_factors)
    loads = with_loads_at_extremes(loads, design, ropes, work)

    log.info("damage")
    fatigue = worst_fatigue(loads, directions, strengths, settings, work)
    loads = replace(loads, failed=loads.failed + fatigue.failed)
    tube = Alert(severity=INFO, code="assumption", message=_tube_note(fatigue.stations, settings))
    # The long-term method takes the fatigue load cases, and the contour method the severe seas.
    life = loads.take(lambda case: case.design_cases[-1] in (FATIGUE, FATIGUE_PARKED))
    severe = loads.take(lambda case: case.design_case == "1.6")
    ultimate = None
    if site is not None and life.cases and severe.cases:
        ultimate = ultimate_loads(life, severe, return_period)
    return FatigueStudy(
        site=site,
        return_period=return_period,
        settings=settings,
        loads=loads,
        design=design,
        directions=directions,
        stations=fatigue.stations,
        strengths=strengths,
        lines=fatigue.lines,
        moorings=_mooring_checks(loads, directions, strengths, settings, ropes),
        ultimate=ultimate,
        site_alerts=(tube,) if has_stations(loads.model) else (),
        notes=merged_notes(loads.alerts),
    )


def with_section(settings: FatigueSettings, model: Model) -> FatigueSettings:
    """Return the settings with the tower base of the model or its study, unless they give one."""
    source = source_of(model)
    tube = source.study.parts.tower_tube if source else None
    if settings.section is None and model.tower.material:  # it was made from diameter and wall
        return replace(settings, section=equal_tube(model.tower))
    if settings.section is None and tube is not None:
        return replace(settings, section=tower_section(*tube))
    if settings.section is None and model.equivalent_structure:
        raise ModelError(
            "the tower-base stress needs the diameter and wall thickness, which linearisation"
            " files do not contain; give --diameter and --wall, or TowerBsTube in the study"
        )
    return settings


def with_design_channels(model: Model, settings: FatigueSettings) -> Model:
    """Return the model with the further output channels that the design checks need.

    They are all components of the section loads, the moments along the tower, the anchor tensions,
    and the air gap if the user states its limit.
    """
    extras = replace(
        model.options.extras,
        tower_moments=inner_sections(model.tower) if has_stations(model) else (),
        all_components=True,
        anchor_tensions=True,
    )
    # The tower base stands for the deck of the platform, unless it is the top of a tower in SubDyn.
    has_limit = settings.is_stated("air_gap_limit")
    if has_limit and not extras.air_gap_points and not model.tower_in_subdyn:
        x, y, _ = model.reference_point.tolist()
        extras = replace(extras, air_gap_points=((x, y, model.tower.base_height),))
    return replace(model, options=replace(model.options, extras=extras))


def _inputs(
    given: Model | OperatingPoints | Analysis,
) -> tuple[Model, Sequence[LoadCase], Settings]:
    """Return a model with its default load cases and settings."""
    if isinstance(given, Analysis):
        given = given.analysed
    if isinstance(given, OperatingPoints):
        return given.model, given.cases, given.settings
    if (source := source_of(given)) is None:
        return given, (), Settings()
    return given, source.study_cases, source.study.settings


def _analyse(
    sampler: Sampler,
    site: Site | None,
    cases: Sequence[LoadCase] | None,
    return_period: float,
    basis: FatigueSettings,
) -> tuple[LoadTable, Directions, Interpolation | None, tuple[Alert, ...]]:
    """Solve the given load cases, or else those of the site.

    Returns their table, their directions, the errors of the interpolation (None if all were
    solved), and alerts about the load cases and their duration.
    """
    model, settings = sampler.model, sampler.settings
    alerts = cases.alerts if isinstance(cases, LoadCases) else ()
    source = source_of(model)
    if site is not None:
        gives_duration = source is not None and source.study.gives_duration
        settings, duration_alerts = site_settings(settings, site, gives_duration=gives_duration)
        alerts += duration_alerts
        if cases is None:
            cases = site_load_cases(site, return_period, model=model)
    # A load case counts for fatigue if it has hours, and for extremes if it has a safety factor.
    if not cases or not any(case.hours or case.safety for case in cases):
        where = f"{source.study.path}: " if source else ""
        raise ModelError(f"{where}no load cases; name a site or a table of load cases")
    cases = with_design_current(cases, model, site, basis)

    # The bins of a site are never interpolated, because its long-term extremes need them all.
    # They are recognised by their DLC labels, also after they were written to a table.
    of_site = site is not None and all(case.design_case for case in cases)
    try:
        # Of a long table, only a sample is solved; the rest is interpolated within the tolerance.
        if sampler.tolerance and not of_site and is_long(cases):
            table, interpolation = table_loads(replace(sampler, settings=settings), cases)
            return table, Directions(), interpolation, alerts
        directions = directions_of(model, site, cases, basis.directions)
        table = load_table(
            model.trimmed_for(directions.main),
            directions.in_main(cases),
            settings,
            sampler.ropes,
            sampler.work,
            directions.governing_repeats,
        )
    except ModelError as error:
        causes = basis_alerts(cases)  # nearly steady wind can prevent convergence
        if causes:
            raise ModelError("\n".join(map(str, (error, *causes)))) from error
        raise
    return table, directions, None, alerts


def part_damage(
    loads: LoadTable, strengths: Sequence[LineStrength], settings: FatigueSettings
) -> dict[str, np.ndarray]:
    """Return the damage (load cases, points) of the tower base and of each line, by name.

    Opposite points of the tower have the same damage, so only half of them are included.
    """
    tower = base_station(loads, settings).damage.by_case
    lines = line_fatigue(loads, strengths, settings)
    return {"Tower base": tower[:, : (settings.points + 1) // 2]} | {
        f"Line {fatigue.line.name}": fatigue.damage.by_case for fatigue in lines
    }


def tower_section(diameter: float | None, wall: float | None) -> TubeSection | None:
    """Return the tower base of a diameter and a wall thickness [m]; None if neither is given.

    Raises
    ------
    ModelError
        One of them is missing, or the wall is too thick.
    """
    if diameter is None and wall is None:
        return None
    if diameter is None or wall is None:
        raise ModelError("give the diameter and the wall of the tower base, or neither")
    try:
        return TubeSection(diameter=diameter, thickness=wall)
    except ValueError as error:
        raise ModelError(str(error)) from None


def _tube_note(stations: Sequence[TowerStation], settings: FatigueSettings) -> str:
    """Return how the tubes of the tower were found."""
    base = stations[0].section
    size = f"{base.diameter:.3g} m by {1e3 * base.thickness:.3g} mm"
    if settings.section is not None:
        return (
            f"The tower base is the given tube of {size}. Above it, area and second moment change"
            " in proportion to the mass and stiffness of the model's tower."
        )
    return (
        f"The tower base is taken as a tube of {size}. Every station has the mass and stiffness of"
        f" the model's tower, and steel of {STEEL_MODULUS / 1e9:g} GPa and {TOWER_DENSITY:g} kg/m³."
    )


def _mooring_checks(
    loads: LoadTable,
    directions: Directions,
    strengths: tuple[LineStrength, ...],
    settings: FatigueSettings,
    ropes: Sequence[int],
) -> MooringChecks | None:
    """Return the strength checks of the moorings, intact and on request with each line broken.

    They cover the load cases with a safety factor, and the others that govern a tension or the
    offset. `ropes` are the indices of the fibre ropes.
    """
    by_case = dict(zip(map(for_extremes, loads.cases), loads.moorings, strict=False))
    extremes = {case: mooring.extremes for case, mooring in by_case.items() if mooring.extremes}
    if not (extremes and strengths and loads.model.mooring):
        if settings.broken_lines != "none":
            raise ModelError("--broken-lines needs moorings, and a load case with Safety above 0")
        return None
    checks = MooringChecks(
        system=loads.model.mooring,
        settings=settings,
        strengths=strengths,
        extremes=extremes,
        equivalent=directions.equivalent_lines,
    )
    if settings.broken_lines == "none":
        return checks

    # Shutdowns are not repeated with a broken line.
    stationary = replace(checks, extremes={c: x for c, x in extremes.items() if not c.shutdown})
    cases = stationary.extremes if settings.broken_lines == "all" else stationary.governing_cases
    intact = {case: by_case[case] for case in cases}
    return replace(checks, broken=tuple(broken_lines(loads.model, intact, loads.settings, ropes)))
