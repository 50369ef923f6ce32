"""Report, terminal output and JSON document of fatigue and ultimate loads."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import compress

from fowtio.alerts import INFO, has_errors, notes_of
from fowtio.lifetime.extremes.design_loads import DesignLoads
from fowtio.lifetime.extremes.fatigue_extremes import missing_design_cases
from fowtio.lifetime.extremes.ultimate import UltimateLoads
from fowtio.lifetime.fatigue.basis import listed_cases, total_hours, turbulence_summary
from fowtio.lifetime.fatigue.members import fatigue_life
from fowtio.lifetime.fatigue.tower import TowerStation
from fowtio.lifetime.hindcast.report import hindcast_data, hindcast_tables
from fowtio.lifetime.load_cases import (
    EXTRAPOLATED,
    SHUTDOWN_SEEDS,
    conditions_label,
    load_case_label,
)
from fowtio.lifetime.moorings import report as moorings
from fowtio.lifetime.verdict import tables
from fowtio.lifetime.verdict.by_wind_speed import WindStatistics
from fowtio.lifetime.verdict.criteria import Criterion, verdict_table
from fowtio.lifetime.verdict.design_basis import design_basis
from fowtio.lifetime.verdict.governing import governing_cases
from fowtio.lifetime.verdict.plan import (
    DesignCaseStatus,
    condition_columns,
    coverage,
    coverage_table,
    scope_sentence,
)
from fowtio.lifetime.verdict.stability import stability_assumptions
from fowtio.lifetime.verdict.study import FatigueStudy
from fowtio.report.document import Bullets, Cover, Document, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import ROTOR_LOADS
from fowtio.report.table import Table, table_of
from fowtio.results.case_values import tower_moments
from fowtio.results.inputs import provenance_of
from fowtio.results.members import member_table, mode_drawing, utilisation_drawing
from fowtio.results.model_tables import assumptions, method_assumptions
from fowtio.results.tables import settings_table
from fowtio.study.design_physics import ADDED
from fowtio_model.loads.resultants import BASE_MOMENT
from fowtio_model.loads.statistics import ESTIMATES, STATISTIC_KEYS
from fowtio_model.mooring.channels import is_tension

_LIMITS = (
    "The damage adds up linearly (Palmgren-Miner). Cycles due to the change of the mean load from"
    " one load case to the next are not counted.",
    "The verdict covers only the criteria of its table. The tower is checked for yielding and for"
    " the fatigue of its girth welds, but not for buckling, nor at flanges and openings. A step in"
    " the wall has no stress concentration of its own. Blades are not checked. Of a hull, only the"
    " tubes of an elastic frame are, without buckling and without the hoop stress of the water"
    " pressure.",
    "Extremes are the largest of all solved load cases, in which fatigue load cases have the safety"
    " factor of normal operation. No factor is applied to motions. The air gap refers to the"
    " undisturbed linear wave, without run-up.",
    "The default factors of the moorings are those of consequence class 1. Moorings without"
    " redundancy may need class 2, if a drifting floater endangers people or other structures.",
)
_METHOD = (
    "The loads are those of a coupled model in the frequency domain, which is linearised in each"
    " load case. Nonlinear records correct the load cases that the notes of the tables name. Waves"
    " and wind are uncorrelated."
)
_SHUTDOWNS = (
    f"A shutdown is simulated in {SHUTDOWN_SEEDS} random seas, and its extremes are the means of"
    " the more severe half. It has a linear mooring stiffness, no brake and no vibration of the"
    " feathered blades. It gives no yaw, no torsion, and of the blade only the flapwise moment. It"
    " adds nothing to the stresses of the hull or the angles at the anchors. Its pitch rate is"
    " assumed."
)
_CONTEMPORANEOUS = (
    "Each row has the maximum or the minimum of one load in bold type, and the expected values of"
    " the other loads at that instant. Names and axes are those of OpenFAST. Forces and moments"
    " include the partial safety factor of the row, and deflections have none. Tensions have"
    " factors on their mean and on their dynamic part, except in the rows of the smallest tensions."
    " An expected resultant includes the scatter of its components, and so exceeds their sum as"
    " vectors."
)
_MAX_LISTED = 150  # load cases in a report, which fill three pages
_MEMBERS = (
    "The stress is nominal and includes its safety factor. The life includes the stress"
    " concentration and the design fatigue factor. The utilisation is the larger of stress over"
    " strength and design life over fatigue life."
)


def fatigue_document(study: FatigueStudy) -> Document:
    """Return the report of `fowtio loads`: design verdict, fatigue and ultimate loads."""
    source = study.source
    assumed = _assumptions(study)
    sheets = _tables(study, [*assumed, *study.notes])  # by name
    # The tables of contemporaneous loads share one sheet, which follows the design loads.
    extremes = list(tables.section_tables(study))
    workbook = [(name, [table]) for name, table in sheets.items()]
    workbook.insert(list(sheets).index("Design loads") + 1, ("Contemporaneous loads", extremes))
    if study.markov_matrices:
        spectra, matrices = tables.cycle_tables(study)
        workbook[-2:-2] = [("Load spectra", [spectra]), ("Markov matrices", matrices)]

    notes = [*notes_of(study.alerts), *study.notes]
    count_text = f"{len(study.loads.cases)} load cases"
    if study.interpolation is not None:
        count_text += f" solved of {study.interpolation.rows}"
    if study.hindcast is not None:
        count_text += f", with the record {study.hindcast.record.path.name}"
    site = f". Site: {study.site.title}" if study.site else ""
    missing = (alert.message for alert in missing_design_cases(study.loads, study.design))
    added = [alert.message for alert in study.site_alerts if alert.code == ADDED]
    directions = study.directions.statement(study.loads.all_cases)
    scope = " ".join([scope_sentence(_coverage(study)), directions, *missing, *added])
    correction = tables.correction_note(study.loads, study.design.channels)
    advice = next_steps(study)
    # The appendix has the conditions of the load cases, which would fill the first page.
    criteria = verdict_table(study.criteria.values(), lambda governing: governing.name)
    # The row of the frequency margin gives the tower's frequency in operation, if there is any.
    has_tower_frequency = bool(study.criteria["Frequency margin"].where)
    periods = tables.period_table(study.operating_point, with_tower=not has_tower_frequency)
    return Document(
        name="loads",
        title=source.title or source.path.stem,
        cover=Cover(
            kind="Design verdict and loads over a lifetime",
            origin=f"Study {source.path.name}, {count_text}{site}",
            commission=source.commission,
            verdicts=[study.verdict],
            tables=[scope, criteria, sheets["Design basis"], advice, Figures(["system"]), periods],
            one_page=True,
            for_client=True,
        ),
        provenance=provenance_of(study.loads.model, study.loads.settings, study.settings),
        alerts=study.alerts,
        summary=[
            f"{study.verdict.title} {study.verdict.reason}",
            criteria,
            advice,
            design_basis(study).summary,
            " ".join(filter(None, [directions, *added, correction])),
            _main_loads(study, sheets["Design loads"]),
        ],
        details=[
            *(
                table
                for name, table in sheets.items()
                if name not in ("Verdict", "By wind speed", "Load cases", "Notes")
            ),
            *extremes,
            Bullets("Notes", notes),
        ],
        sections=_sections(study, sheets, extremes, assumed),
        sheets=workbook,
        drawings=lambda: _drawings(study),
        data=_json_data(study, notes),
        passed=not has_errors(study.alerts),
    )


def next_steps(study: FatigueStudy) -> Bullets:
    """Return what to do about each criterion that fails or stays open."""
    advised = (row for row in study.criteria.values() if row.advice)
    return Bullets("Next steps", [f"{row.name}: {row.advice}" for row in advised])


def _main_loads(study: FatigueStudy, table: Table) -> Table:
    main = (*tower_moments(study.loads.model), *ROTOR_LOADS)
    rows = tuple(row for row in table.rows if row[0] in main)
    return replace(table, title="Main loads", rows=rows, note="")


def _assumptions(study: FatigueStudy) -> list[str]:
    """Return the assumptions of `fowtio run`, followed by those of a lifetime."""
    loads = study.loads
    of_shutdowns = [_SHUTDOWNS] if any(case.shutdown for case in loads.cases) else []
    of_hull = stability_assumptions(loads.model)
    return [*assumptions(loads.model, loads.cases), *of_shutdowns, *of_hull, *_LIMITS]


def _drawings(study: FatigueStudy) -> Iterable[Drawing]:
    from fowtio.lifetime.verdict.figures import drawings  # loads matplotlib

    yield from drawings(study)
    if (hull := study.loads.model.hull) and study.members:
        yield mode_drawing(study.operating_point)
        yield utilisation_drawing(hull.frame, study.members.checks, _MEMBERS)


def _deficits(study: FatigueStudy) -> Bullets:
    """Return the known deficits; the design loads mark their channels, and a sheet lists them."""
    sentences = [
        f"{bound.deficit.name.capitalize()} in {listed_cases(bound.cases)}. {bound.deficit.size}"
        f" This is settled by {bound.command}."
        for bound in study.lower_bounds
    ]
    return Bullets("Why the results marked ▲ are lower bounds", sentences)


def _sections(
    study: FatigueStudy, sheets: dict[str, Table], extremes: list[Table], assumed: Sequence[str]
) -> list[Section]:
    """Return the sections of the report. The other tables are in the workbook only.

    `sheets` holds the tables by name, `extremes` the tables of contemporaneous loads, and `assumed`
    the assumptions as sentences.
    """
    basis = [f"{name}: {value}" for name, value in sheets["Basis"].rows]
    file_codes = ("load_table", "hindcast")  # how the files were read concerns only the analyst
    site_notes = (
        a.message for a in study.site_alerts if a.severity == INFO and a.code not in file_codes
    )
    notes = [*dict.fromkeys(site_notes), _METHOD]
    # Assumptions about the method go into a folded table instead of the list.
    details = method_assumptions(study.loads.model.options, study.loads.cases)
    notes += [text for text in assumed if text not in details]
    model_details = replace(
        tables.notes_table((), [*details, *study.notes]), title="Details of the model"
    )

    mooring_tables = [sheets.get(name) for name in ("Mooring lines", "Anchors", "Broken line")]
    production = [Figures(["power_curve"]), sheets.get("Production"), Figures(["over_wind_speed"])]
    return [
        Section("Design load cases", [*map(sheets.get, ("Site", "DLCs", "Failed load cases"))]),
        Section(
            "Design loads",
            [_deficits(study), *map(sheets.get, ("Design loads", "Long-term extremes"))],
        ),
        Section("Extreme and contemporaneous loads", extremes and [_CONTEMPORANEOUS, *extremes]),
        Section("Power production", [_energy_sentence(study), *production]),
        Section("Fatigue", [Figures(["design", "hindcast_damage"])]),
        Section("Tower", [Figures(["tower"])]),
        Section("Elastic hull", [Figures(group="members"), sheets.get("Members")]),
        Section("Intact stability", [Figures(["stability"])]),
        Section("Moorings", [*mooring_tables, Figures(["line_damage", "watch_circle"])]),
        Section(
            "Basis", [Bullets("Settings", basis), Bullets("Assumptions", notes)], [model_details]
        ),
        Section("Appendix: load cases", [_listed_cases(study)]),
    ]


def _energy_sentence(study: FatigueStudy) -> str:
    if study.by_wind_speed is None or (energy := study.annual_energy) is None:
        return ""
    return (
        f"The annual energy production is {energy / 3.6e12:.1f} GWh, in"
        f" {study.by_wind_speed.hours.sum():.0f} hours of operation. It is that at the generator,"
        " without losses from wakes, cables or unavailability."
    )


def _listed_cases(study: FatigueStudy) -> Table:
    """Return the conditions of all load cases, or of the most important ones of a long table."""
    cases = study.loads.all_cases
    note = "Directions are those of propagation, from +x towards +y."
    governing = {row.case for row in study.extreme_table} | {*governing_cases(study).values()}
    if len(cases) > _MAX_LISTED:
        ultimate = [case for case in cases if case.safety or case in governing]
        fits = len(ultimate) <= _MAX_LISTED
        which = "that have a safety factor or govern a result" if fits else "that govern a result"
        note += f" These are the load cases {which}; the workbook has all {len(cases)}."
        cases = ultimate if fits else [case for case in cases if case in governing]
    cells = condition_columns(cases, study.loads.model)
    return table_of("conditions", "Load cases", {"Name": cells.pop("Load case")} | cells, note)


def _json_data(study: FatigueStudy, notes: Sequence[str]) -> dict:
    """Return all results of a lifetime as JSON data; `_UNITS` gives their units."""
    basis = design_basis(study)
    optional: dict = {}
    if study.strengths:
        optional["moorings"] = _moorings(study)
    if study.hindcast is not None:
        optional["hindcast"] = hindcast_data(study.hindcast)
    interpolation = study.interpolation
    if interpolation is not None:
        counts = {"rows": interpolation.rows, "solved": interpolation.solved}
        optional["interpolation"] = counts | {"error_bounds": dict(interpolation.errors)}
    if study.ultimate is not None:
        optional["return_period"] = study.ultimate.return_period
        optional["ultimate"] = _ultimate(study.ultimate)
    return {
        "case": study.source.path,
        "site": study.site.path if study.site else None,
        "settings": study.loads.settings,
        "design_basis": study.settings.design_basis,
        "basis_values": [row._asdict() for row in basis.values],
        "not_checked": basis.unchecked,
        "life_years": study.tower.years,
        "equivalent_cycles": study.seconds.sum(),
        "design_factor": study.settings.design_factor,
        "mooring_factor": study.settings.mooring_factor,
        "verdict": study.verdict,
        "criteria": [criterion_data(row) for row in study.criteria.values()],
        "lower_bounds": [
            {"deficit": b.deficit.name, "extremes": b.extremes, "damages": b.damages}
            | {"load_cases": [case.name for case in b.cases], "command": b.command}
            for b in study.lower_bounds
        ],
        "corrected": [
            {"load_case": case.name, "channels": channels}
            for case, channels in study.loads.corrected.items()
        ],
        "directions": {
            "chosen": study.directions.are_chosen,
            "main": study.directions.main,
            "further": study.directions.further,
        },
        "curve": study.curve.name,
        "states": len(study.loads.cases),
        "failed": [
            {"load_case": case.name, "probability": case.hours / study.loads.year, "reason": reason}
            for case, reason in study.loads.failed
        ],
        "total_hours": total_hours(study.loads.all_cases),
        "turbulence": turbulence_summary(study.loads.cases),
        "design": {name: _design(study.design, k) for k, name in enumerate(study.design.channels)},
        "design_load_cases": [
            {"name": row.name, "status": row.status, "load_cases": len(row.cases)}
            for row in _coverage(study)
        ],
        "extreme_table": [
            {key: getattr(row, key) for key in _EXTREME_KEYS}
            | {"case": row.case.name, "safety_factor": row.safety}
            for row in study.extreme_table
        ],
        "by_wind_speed": study.by_wind_speed and _by_wind_speed(study.by_wind_speed),
        "annual_energy": study.annual_energy,
        "tower": _tower(study),
        "stability": study.stability and vars(study.stability),
        "notes": notes,
        "units": _UNITS,
        **optional,
    }


def _coverage(study: FatigueStudy) -> list[DesignCaseStatus]:
    """Return for every DLC whether the study has analysed it fully, in part or not at all."""
    broken = study.moorings.broken if study.moorings else ()
    return coverage(
        study.loads.cases,
        failed=[failure.case for failure in study.loads.failed],
        without_line={case for line in broken for case in line.extremes},
        extrapolated=EXTRAPOLATED in study.design.design_cases,
    )


def _by_wind_speed(table: WindStatistics) -> dict:
    """Return the statistics over the wind speed as JSON data."""
    channels = {
        name: {STATISTIC_KEYS[key]: getattr(table, key)[:, k] for key in ESTIMATES}
        for k, name in enumerate(table.names)
    }
    return {"wind_speed": table.wind_speed, "hours": table.hours, "statistics": channels}


def _moorings(study: FatigueStudy) -> dict:
    """Return strength, limit states and, with a verdict, fatigue of the moorings as JSON data."""
    data = moorings.strength_data(study.strengths, study.settings)
    if study.moorings is not None:
        data |= moorings.check_data(study.moorings)
    if study.lines and study.has_verdict:
        data["damage"] = {f.line.channel: f.damage.total[f.worst] for f in study.lines}
        data["damage_along"] = {
            f.line.name: {"distance": f.distance, "damage": f.damage.total} for f in study.lines
        }
    return data


_EXTREME_KEYS = ("section", "channel", "kind", "value", "design_case", "contemporaneous")
_UNITS = {
    "annual_energy": "J",
    "design_basis": "SI, with the life in years and the frequency margin as a fraction",
    "stability": "angles in rad, and moments in N m",
    "directions": "rad",
    "extreme_table": "that of each channel",
    "by_wind_speed": "that of each channel; wind speed in m/s, and hours per year",
    "angle": "rad",
    "damage": "-",
    "equivalent_range": "Pa",
    "worst_angle": "rad",
    "diameter": "m",
    "wall": "m",
    "needed_wall": "m",
    "height": "m",
    "stress": "Pa",
    "strength": "Pa",
    "total_hours": "h",
    "return_period": "years",
    "ultimate": "that of each channel",
    "design": "that of each channel",
    "hindcast": "that of each channel; classes as in their quantities",
}


def criterion_data(row: Criterion) -> dict:
    """Return a row of the design verdict as JSON data."""
    keys: tuple[str, ...] = (
        "name",
        "where",
        "value",
        "limit",
        "unit",
        "utilisation",
        "result",
        "doubt",
    )
    keys += "at_most", "advice"
    return {key: getattr(row, key) for key in keys} | {"load_case": row.case and row.case.name}


def _ultimate(ultimate: UltimateLoads) -> dict:
    """Return the ultimate loads by channel as JSON data."""
    return {
        name: {
            "unit": ultimate.units[k],
            "mean_plus_std": ultimate.objective[k],
            "expected_largest": ultimate.expected[k],
            "fractile_90": ultimate.fractile[k],
            "long_term": ultimate.long_term[k],
            "contour": ultimate.contour[k],
            "contour_fractile_90": ultimate.contour_fractile[k],
        }
        for k, name in enumerate(ultimate.channels)
    }


def _tower(study: FatigueStudy) -> dict:
    """Return the tower's weakest station and all others as JSON data; no life without a verdict."""
    tower, worst = study.tower, study.worst
    results = {
        "damage": tower.total,
        "equivalent_range": tower.equivalent_range,
        "worst_angle": study.angles[worst],
        "worst_damage": tower.total[worst],
        "fatigue_life_years": fatigue_life(tower, study.settings.design_factor),
    }
    return {
        "height": study.weakest_station.height,
        "angle": study.angles,
        **(results if study.has_tower_damage else dict.fromkeys(results)),
        "slope": tower.power,
        "cycles": tower.cycles,
        "diameter": study.section.diameter,
        "wall": study.section.thickness,
        "factor": study.factor,
        "stations": [
            _station(study, station) for station in study.stations if study.has_tower_stress
        ],
    }


def _station(study: FatigueStudy, station: TowerStation) -> dict:
    life = fatigue_life(station.damage, study.settings.design_factor)
    return {
        "height": station.height,
        "diameter": station.section.diameter,
        "wall": station.section.thickness,
        "needed_wall": study.needed_wall(station),
        "stress": station.stress,
        "strength": station.strength,
        "load_case": station.case.name,
        "fatigue_life_years": life if study.has_verdict else None,
    }


def _design(design: DesignLoads, k: int) -> dict:
    """Return the lifetime DEL of channel k and, if it has one, its design extreme as JSON data."""
    out = {
        "unit": design.units[k],
        "equivalent_range": design.equivalent_range[k],
        "equivalent_range_standard_error": design.equivalent_error[k],
        "wohler_exponent": design.exponent[k],
    }
    extreme = design.governing_extremes.get(design.channels[k])
    if extreme:
        out |= {
            "extreme": extreme.value,
            "extreme_standard_error": design.extreme_error[k],
            "design_case": extreme.design_case,
            "safety_factor": extreme.safety,
            "load_case": extreme.case.name,
            "conditions": conditions_label(extreme.case),
            "extreme_by_design_case": {
                name: value
                for name, value in zip(design.design_cases, design.extreme[:, k], strict=True)
                if value
            },
        }
    return out


def _tables(study: FatigueStudy, assumed: Sequence[str]) -> dict[str, Table]:
    """Return the tables of a study by the name of their sheet; `assumed` goes into "Notes"."""
    sheets = {
        "Verdict": verdict_table(study.criteria.values(), load_case_label),
        "Design basis": design_basis(study).table,
        "Natural periods": tables.period_table(study.operating_point),
        "DLCs": coverage_table(_coverage(study)),
        "Design loads": tables.design_table(
            study.design, study.lower_bounds, tables.lifetime_del_note(study)
        ),
    }
    if study.lower_bounds:
        sheets["Lower bounds"] = tables.deficit_table(study.lower_bounds)
    if any(study.design.design_cases):
        sheets["Extremes"] = tables.extremes_table(study.design)
    if study.by_wind_speed is not None:
        sheets["Production"] = tables.production_table(study.by_wind_speed)
        sheets["By wind speed"] = tables.wind_table(study.by_wind_speed)
    if study.site is not None:
        sheets["Site"] = tables.site_table(study.site, study.return_period)
    sheets["Basis"] = tables.basis_table(study)
    if study.has_tower_stress:
        sheets["Tower"] = tables.tower_table(study)
    if study.strengths:
        sheets["Mooring lines"] = tables.line_table(study)
    if study.members is not None:
        sheets["Members"] = member_table(study.members.checks, _MEMBERS)
    if study.hindcast is not None:
        sheets |= hindcast_tables(study.hindcast)
    if study.moorings is not None:
        sheets["Anchors"] = moorings.anchor_table(study.moorings)
        if study.moorings.damaged:
            sheets["Broken line"] = moorings.broken_table(study.moorings)
    if study.ultimate is not None:
        sheets["Ultimate loads"] = tables.ultimate_table(study.ultimate)
    sheets["Load cases"] = tables.case_table(study)
    if study.loads.failed:
        sheets["Failed load cases"] = tables.failure_table(study.loads)
    sheets["Settings"] = settings_table(study.loads.settings)
    sheets["Notes"] = tables.notes_table(study.alerts, assumed)
    for name, channels in _channels_by_sheet(study).items():
        if name in sheets:
            sheets[name] = tables.with_correction_note(sheets[name], study.loads, channels)
    return sheets


def _channels_by_sheet(study: FatigueStudy) -> dict[str, Sequence[str]]:
    """Return the channels behind each table of extremes or fatigue loads."""
    channels = study.design.channels
    tensions = list(compress(channels, is_tension(channels)))
    of_all = "Design loads", "Extremes", "Ultimate loads", "Long-term extremes", "By wind speed"
    return {
        **dict.fromkeys(of_all, channels),
        **dict.fromkeys(("Mooring lines", "Anchors"), tensions),
        "Tower": [BASE_MOMENT],
    }
