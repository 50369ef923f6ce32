"""The document of `run`."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import (
    Alert,
    concerning,
    first_few,
    has_errors,
    notes_of,
    plausibility,
    with_count,
)
from fowtio.analysis.load_case import water_labels
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.parameters import changed_values
from fowtio.analysis.results import LoadCaseResult
from fowtio.analysis.turbine.selection import underestimated_channels
from fowtio.errors import require_type
from fowtio.formats.hydro.wamit_qtf import write_member_drift
from fowtio.progress import Progress, entry_point
from fowtio.report.document import Bullets, Card, Cover, Document, Figures, Rows, Section
from fowtio.report.drawing import Drawing
from fowtio.report.folder import write_document
from fowtio.report.quantities import display_unit, dof_label, dof_list
from fowtio.report.table import Table, number
from fowtio.results import tables
from fowtio.results.corrections import with_corrections
from fowtio.results.inputs import analysis_provenance, origin, turbine_statement
from fowtio.results.omitted_physics import (
    OMITTED_PHYSICS,
    largest_offset,
    largest_tension,
    omitted_physics_table,
)
from fowtio.results.report.check_and_modes import mode_data, study_path, turbine_data
from fowtio.results.report.members import (
    MemberCheck,
    member_table,
    mode_drawing,
    strength_checks,
    utilisation_drawing,
)
from fowtio.results.report.variants import with_variants
from fowtio.results.report.workbook import workbook_sheets
from fowtio.results.study_results import (
    StudyResults,
    with_omitted_physics_alert,
    write_study_netcdf,
)
from fowtio.results.tables import cable_data, cable_table
from fowtio.study.building.source import source_of
from fowtio_model.conventions import dof_unit
from fowtio_model.hull.stress import YIELD_STRENGTH
from fowtio_model.loads.channels import ROTOR_CHANNELS
from fowtio_model.loads.resultants import BASE_MOMENT, COMPONENTS, HEEL, OFFSET
from fowtio_model.loads.statistics import stack
from fowtio_model.mooring.channels import upper_tensions
from fowtio_model.turbine.control.response import ROTOR_SIGNALS

_CONVENTIONS = (
    "Origin on the tower axis at still water; x downwind, z up. Small rotations about the "
    "reference point.",
    "Wave heading is the direction of propagation: 0° towards +x, counter-clockwise seen from "
    "above.",
    "Amplitudes X in Re{X e^(+iωt)}; phase 0 when a crest is at the origin; a positive phase "
    "leads the crest.",
    "Spectra are one-sided; their integral over frequency is the variance.",
    "Expected extremes of a Gaussian process: σ (u + 0.5772/u), u = √(2 ln N), N upcrossings "
    "(Davenport 1964).",
    "Channel names are those of OpenFAST. Tower-base loads are in the axes of the platform, yaw-"
    "bearing moments in those of the tower top, and root moments in those of the pitched blade 1.",
    "Rotations in deg, forces in kN, moments in MN m; the netCDF file in SI units and radians.",
)
_MEMBERS = (
    "The stress is the expected maximum of the nominal longitudinal stress in any load case. The"
    f" utilisation is its ratio to {YIELD_STRENGTH / 1e6:g} MPa, without safety factors."
)


@entry_point
def write_results(
    results: StudyResults,
    folder: str | Path,
    *,
    figures: bool = True,
    report: bool = True,
    images: bool = False,
    sheets: bool = False,
    with_inputs: bool = False,
    progress: Progress | None = None,
) -> list[Path]:
    """Write the results of a study into a folder; all files appear or none.

    Parameters
    ----------
    results : StudyResults
        The results of `analyse` or `run_study`.
    folder : str or Path
        Folder for `results.nc`, `results.xlsx` and `report.html`.
    figures, report : bool
        Whether figures are drawn and the report is written.
    images : bool
        Whether the figures are also written to `figures/`, as they are without a report.
    sheets : bool
        Whether the workbook has the RAOs and spectra, which `results.nc` holds in any case.
    with_inputs : bool
        Whether `used_inputs/` gets all input files. It always gets the study file.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    list of Path
        Files written.

    Raises
    ------
    ValueError
        The results contain no load case.
    OutputError
        A file cannot be written, for example because another program has it open.

    Examples
    --------
    >>> model = fowtio.build("my_study/input/oc4.fst")
    >>> files = fowtio.write_results(fowtio.analyse(model), "results/oc4", figures=False)
    """
    require_type("results", results, StudyResults, "what fowtio.analyse returns")
    if not results.case_results:
        raise ValueError("there are no results to write: no load cases were solved")
    document = run_document(with_omitted_physics_alert(results), sheets=sheets)
    if not report:
        document = replace(document, cover=None)
    document = write_document(
        document, folder, figures=figures, images=images, with_inputs=with_inputs
    )
    if document.error is not None:
        raise document.error
    return list(document.files)


def run_document(results: StudyResults, *, sheets: bool = False) -> Document:
    """Return the results of a study. If every load case has an error, there is nothing to write."""
    loads = results.case_results
    source = source_of(results.model)
    names = origin(results.model)
    storms = omitted_physics_table(results.omitted_physics)
    document = Document(
        title=names["title"],
        alerts=results.alerts,
        summary=[
            tables.periods_by_point(results),
            _key_figures(results) if loads else None,
            with_corrections("", loads) or None,  # the terminal omits the notes of tables
            storms,
            cable_table(loads),
        ],
        data=_data(results),
        passed=not any(has_errors(r.alerts) for r in (results, *results.variants.values())),
    )
    if not loads:
        return document

    members = _member_checks(results)
    sections = _sections(results, members)
    overview = _key_figures(results), storms, tables.main_loads(loads), tables.conditions(results)
    document = replace(
        document,
        details=[tables.main_loads(loads), *(b for section in sections for b in section.content)],
        cover=Cover(
            kind="Frequency-domain analysis of a floating wind turbine",
            origin=_source(names["study"], names["deck"]),
            commission=source.study.commission if source else None,
            lead=_lead(results),
            verdicts=[plausibility(results.alerts)],
            opening=[Figures(group="system")],
            cards=[
                *_mode_cards(results),
                *_extreme_cards(results),
                *_omitted_physics_cards(results),
            ],
            tables=tuple(filter(None, overview)),
        ),
        provenance=analysis_provenance(results),
        sections=sections,
        drawings=lambda: _drawings(results, members),
        sheets=workbook_sheets(results, spectra=sheets),
        workbook="results",
        attachments={
            "results.nc": partial(write_study_netcdf, results),
            **_second_order_file(results),
        },
    )
    return with_variants(document, results)


def _source(study: str, deck: str) -> str:
    if study == deck != "none":
        return f"OpenFAST deck {deck}"
    return f"Study {study}" if deck == "none" else f"Study {study}, OpenFAST deck {deck}"


def _second_order_file(results: StudyResults) -> dict[str, Callable[[Path], None]]:
    """Return the writer of the members' QTF in the highest sea; empty without such a QTF."""
    highest = max(results, key=lambda item: item.case.wave_height)
    if results.model.drift_members is None or highest.drift is None:
        return {}
    return {"second_order.12d": partial(write_member_drift, highest.drift, results.model.hydro)}


def _lead(results: StudyResults) -> str:
    """Return in a few sentences what was analysed, and with which model of the turbine."""
    model = results.model
    count = len(model.mooring.line_names) if model.mooring else 0
    lines = f", with {with_count(count, 'mooring line')}" if count else ""
    names = [item.case.name for item in results.case_results]
    cases = f"the load case {names[0]!r}" if len(names) == 1 else f"{len(names)} load cases"
    return (
        f"The turbine has a rotor diameter of {model.rotor.diameter:.4g} m. Its floater displaces"
        f" {number(model.hydro.volume, 'm³')} m³ in {model.depth:g} m of water{lines}. This report"
        f" gives natural periods, motions and loads in {cases}, from the linearised equations of"
        f" motion in the frequency domain. {turbine_statement(model)}"
    ).strip()


def _member_checks(results: StudyResults) -> list[MemberCheck]:
    """Return the expected maximum stresses in the tubes of an elastic hull."""
    hull = results.model.hull
    stresses = list(filter(None, (item.member_stresses for item in results.case_results)))
    if hull is None or not stresses:
        return []
    cases = [item.case for item in results.case_results]
    return strength_checks(hull.frame, stack(stresses).largest, cases, YIELD_STRENGTH)


def _drawings(results: StudyResults, members: Sequence[MemberCheck]) -> Iterator[Drawing]:
    """Yield the figures of the report, and those of an elastic hull if there is one."""
    from fowtio.results.report.figures import drawings  # loads matplotlib

    yield from drawings(results, results.case_results)
    if hull := results.model.hull:
        yield mode_drawing(results.points[0])
        if members:
            yield utilisation_drawing(hull.frame, members, _MEMBERS)


def _sections(results: StudyResults, members: Sequence[MemberCheck]) -> list[Section]:
    """Return the sections of the report; the workbook has the further tables."""
    loads = results.case_results
    periods = [
        tables.periods_by_point(results),
        tables.damping_by_point(results),
        tables.damping_with_drag(loads),
    ]
    terms = tables.mass_and_stiffness(results)
    assumptions = Bullets("Assumptions", tables.assumptions(results))
    return [
        Section("Response amplitude operators", [Figures(group="rao")]),
        Section("Natural periods", periods, fold=[tables.natural_periods(results)]),
        *map(_load_case_section, loads),
        Section(
            "Elastic hull",
            [Figures(group="members"), member_table(members, _MEMBERS) if members else None],
        ),
        Section("Moorings", [tables.mooring_tensions(results, loads), cable_table(loads)]),
        Section("Model", [_description(results), terms, Figures(group="hull"), assumptions]),
        Section("Conventions and units", [Bullets("", _CONVENTIONS)]),
    ]


def _load_case_section(item: LoadCaseResult) -> Section:
    """Return the section of the report with the statistics and spectra of one load case."""
    name = item.case.name
    iterations = with_count(int(item.response.iterations), "iteration")
    text = f"{tables.conditions_label(item.case)}. Drag converged in {iterations}."
    hertz = item.omega / (2 * np.pi)
    text += f" The grid has {len(hertz)} frequencies from {hertz[0]:.3g} to {hertz[-1]:.3g} Hz."
    if item.correction:
        text += " The spectra are linear, and lack what nonlinear records add to the statistics."
    return Section(
        f"Responses and loads: {name}",
        [text, tables.statistics_table(item), Figures(group=f"spectra {name}")],
        fold=[tables.standard_errors(item)],
        case=name,
    )


def _mode_cards(operating_points: OperatingPoints) -> list[Card]:
    """Return the platform's natural periods and the tower's frequency at the first point."""
    first = operating_points.points[0]
    where = ", ".join([first.label, *water_labels(first.operation, operating_points.model.current)])
    hertz = dict(zip(first.modes.names, first.modes.frequency / (2 * np.pi), strict=True))
    cards = [
        Card(label=f"{dof_label(dof)}, natural period", value=f"{1 / hertz[dof]:.1f} s", note=where)
        for dof in ("surge", "heave", "pitch")
        if hertz.get(dof, 0.0) > 1e-7
    ]
    if "tower_fa1" in hertz:
        frequency = f"{hertz['tower_fa1']:.3f} Hz"
        cards.append(Card(label="Tower, natural frequency", value=frequency, note=where))
    return cards


def _too_low(alerts: Sequence[Alert], case: str) -> list[Alert]:
    """Return the warnings which have measured that expected maxima of a load case are too low."""
    return [a for a in concerning(alerts, [case]) if a.code in (OMITTED_PHYSICS, "taut_line")]


def _key_figures(results: StudyResults) -> Table:
    """Return the summary of all load cases, with a note on the figures that are too low."""
    table, remarks = tables.summary(results.case_results), []
    for case in (item.case.name for item in results.case_results):
        channels = (name for alert in _too_low(results.alerts, case) for name in alert.channels)
        if labels := dict.fromkeys("offset" if n == OFFSET else "tension" for n in channels):
            remarks.append(f"Too low in {case!r}, as a warning says: {' and '.join(labels)}.")
    return replace(table, note=" ".join([*remarks, table.note]))


def _extreme_cards(results: StudyResults) -> list[Card]:
    """Return the largest offset, heel, tower-base moment and tension of all load cases."""
    loads = results.case_results
    channels = loads[0].all_statistics
    units = dict(zip(channels.names, channels.units, strict=True))
    channels_by_label = {"offset": [OFFSET], "heel": [HEEL]}
    if not loads[0].model.tower_in_subdyn:
        channels_by_label["tower-base moment"] = [BASE_MOMENT]
    channels_by_label["tension"] = upper_tensions(loads[0].model.mooring, units)

    cards = []
    for label, names in channels_by_label.items():
        extremes = [
            (item.largest[n], n, item.case.name) for item in loads for n in names if n in units
        ]
        if extremes:
            value, name, case = max(extremes)
            unit, factor = display_unit(units[name])
            line = f"line {name.strip('T_a[]')}, " if label == "tension" else ""
            decimals = 0 if label == "tension" else 1
            value_text = f"{number(value * factor, unit, decimals)} {unit}"
            note = "; ".join([line + case, *_reservations(results, case, name, names)])
            cards.append(Card(label=f"Expected maximum {label}", value=value_text, note=note))
    return cards


def _omitted_physics_cards(results: StudyResults) -> Iterator[Card]:
    """Yield the largest offset and tension with the omitted physics, if they exceed all others."""
    if not (storms := results.omitted_physics):
        return

    def card(name: str, case: str, full: float, stated: float, unit: str, decimals: int) -> Card:
        return Card(
            label=f"Maximum {name} with {storms[0].label}",
            value=f"{number(full, unit, decimals)} {unit}",
            note=f"{case}; {number(stated, unit, decimals)} {unit} without",
        )

    far = max(storms, key=lambda storm: storm.offset_with_physics)
    if far.offset_with_physics > max(map(largest_offset, results)):
        yield card("offset", far.case, far.offset_with_physics, far.offset, "m", 1)
    taut = max(storms, key=lambda storm: storm.tension_with_physics)
    if taut.tension_with_physics > max(map(largest_tension, results)):
        full, stated = taut.tension_with_physics / 1e3, taut.tension / 1e3
        yield card("tension", taut.case, full, stated, "kN", 0)


def _reservations(
    results: StudyResults, case: str, channel: str, rivals: Sequence[str]
) -> Iterator[str]:
    """Yield why the maximum of a channel in a load case may understate it or its `rivals`."""
    solved = [item.case.name for item in results.case_results]
    own_alerts = concerning(results.alerts, [case])
    too_low = [name for name in solved if _name_any(_too_low(results.alerts, name), rivals)]
    doubtful = [name for name in solved if _name_any(concerning(results.alerts, [name]), rivals)]
    if case in too_low:
        yield "too low, see the warning"
    elif too_low:
        yield f"may be higher in {first_few(too_low)}, see the warning"
    elif _name_any(own_alerts, [channel]):
        yield "doubtful, see the warnings"
    elif doubtful:
        yield f"may be higher in {first_few(doubtful)}, see the warnings"
    elif any(not alert.channels for alert in own_alerts):  # such a warning can concern any result
        yield "see the warnings"
    if not (results[case].case.wave_height or tables.has_wind(results[case])):
        yield "no waves or turbulence"
    if failed := [other.name for other in results.cases if other.name not in solved]:
        yield f"without {first_few(failed)}, see the error"


def _name_any(alerts: Sequence[Alert], channels: Sequence[str]) -> bool:
    """Return whether an alert names one of the channels, or a component of such a resultant."""
    names = {name for channel in channels for name in (channel, *COMPONENTS.get(channel, ()))}
    return any(names.intersection(alert.channels) for alert in alerts)


def _description(operating_points: OperatingPoints) -> Rows:
    """Return the table "Main data" of the report: dimensions, masses, water and DOFs."""
    model = operating_points.model
    structure, tower, hydro = model.structure, model.tower, model.hydro
    values = (
        ("Rotor diameter", structure.rotor.diameter, "m"),
        ("Hub height above still water", structure.hub_height, "m"),
        ("Length of the tower", tower.top_height - tower.base_height, "m"),
        ("Mass of the platform", structure.platform.mass * 1e-3, "t"),
        ("Centre of mass of the platform, z", float(structure.platform.centre[2]), "m"),
        ("Displaced volume", hydro.volume, "m³"),
        ("Water depth", model.depth, "m"),
        ("Density of the water", model.density, "kg/m³"),
    )
    rows = [(name, f"{number(value)} {unit}") for name, value, unit in values]
    if model.mooring is not None:
        rows.append(("Mooring lines", str(len(model.mooring.line_names))))
    signals = ROTOR_SIGNALS[1:]  # unknowns of the closed loop; only the speed is a motion
    dofs = (
        dof for point in operating_points.points for dof in point.system.dofs if dof not in signals
    )
    rows.append(("Degrees of freedom", dof_list(dofs)))
    return Rows("Main data", rows)


def _data(results: StudyResults) -> dict:
    """Return the load cases without errors as data; the top level repeats the first one."""
    loads = results.case_results
    cases = {item.case.name: load_case_data(item) for item in loads}
    common = {
        "case": study_path(results),
        "title": origin(results.model)["title"],
        "settings": results.settings,
        "turbine": turbine_data(results.model),
        "states": cases,
        "omitted_physics": results.omitted_physics,
        "modes": mode_data(results.points[0]),
        "notes": notes_of(results.alerts),
    }
    if results.variants:
        common["variants"] = {
            name: {
                "changes": changed_values(variant.model),
                "states": {item.case.name: load_case_data(item) for item in variant},
                "alerts": variant.alerts,
            }
            for name, variant in results.variants.items()
        }
    if not loads:
        return common
    resultants = loads[0].resultants
    channels = results.statistics.select(
        [n for n in results.statistics.names if n not in resultants.names]
    )
    units = {
        "mean_offset": {d: dof_unit(d) for d in loads[0].point.system.dofs},
        "mooring.stiffness": "N/m, N, N m",
        "mooring.fairlead_tension": "N",
        "mooring.anchor_tension": "N",
        "omitted_physics": {"tension": "N", "offset": "m"},
        "wind_speed": "m/s",
        "zero_crossing_period": "s",
        "statistics": dict(zip(channels.names, channels.units, strict=True)),
        "resultants": dict(zip(resultants.names, resultants.units, strict=True)),
    }
    return {**cases[loads[0].case.name], "units": units, "state": loads[0].case.name, **common}


def load_case_data(item: LoadCaseResult) -> dict[str, Any]:
    """Return the mean position and the statistics of one load case."""
    point, statistics = item.point, item.statistics
    too_low = underestimated_channels(item.model, item.case.operation)
    offset = point.mean_offset
    # The rotor signals take the means of this load case instead of those of the equilibrium.
    for signal, channel in zip(ROTOR_SIGNALS, ROTOR_CHANNELS, strict=True):
        if signal in offset:
            offset[signal] = statistics.mean[statistics.index(channel)]
    out = {
        "wind_speed": item.case.wind_speed,
        "mean_offset": offset,
        "statistics": statistics.by_channel(),
        "underestimated_channels": [name for name in statistics.names if name in too_low],
        "corrected_channels": item.correction.channels if item.correction else (),
        "resultants": item.resultants.by_channel(),
        "drag_iterations": item.response.iterations,
    }
    if point.mean.mooring is not None:
        keys = ("stiffness", "force", "fairlead_tension", "anchor_tension")
        out["mooring"] = {key: getattr(point.mean.mooring, key) for key in keys}
    if item.cables:
        out["cables"] = cable_data(item)
    return out
