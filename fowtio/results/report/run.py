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
from fowtio.analysis.linear_range import largest_offset
from fowtio.analysis.load_case import water_labels
from fowtio.atomic import require_writable
from fowtio.errors import ModelError, require_type
from fowtio.formats.hydro.wamit_qtf import write_member_drift
from fowtio.progress import Progress, entry_point
from fowtio.report.document import Bullets, Card, Cover, Document, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.folder import write_document
from fowtio.report.quantities import display_unit, dof_label
from fowtio.report.table import Table, number
from fowtio.results import tables
from fowtio.results.case_values import CaseValues
from fowtio.results.corrections import with_corrections
from fowtio.results.model_tables import conditions_label
from fowtio.results.omitted_physics import OMITTED_PHYSICS, largest_tension, omitted_physics_table
from fowtio.results.report.check_and_modes import mode_data
from fowtio.results.report.variants import with_variants
from fowtio.results.report.workbook import workbook_sheets
from fowtio.results.saved import QTF_FILE, write_study_netcdf
from fowtio.results.study_results import StudyResults
from fowtio.results.tables import cable_data, cable_table
from fowtio_model.conventions import dof_unit
from fowtio_model.loads.channels import ROTOR_CHANNELS
from fowtio_model.loads.resultants import BASE_MOMENT, COMPONENTS, HEEL, OFFSET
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
        The results of `analyse`, `run_study` or `load_results`. Saved results lack the model, so
        their report has no drawings of the floater and its coefficients.
    folder : str or Path
        Folder for `results.nc`, `results.xlsx` and `report.html`.
    figures, report : bool
        Whether figures are drawn and the report is written.
    images : bool
        Whether the figures are also written to `figures/`, as they are without a report.
    sheets : bool
        Whether the workbook has the RAOs and spectra, which `results.nc` holds in any case.
    with_inputs : bool
        Whether `used_inputs/` gets all input files. Otherwise it gets the study's values.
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
    if with_inputs and results.read_data:
        raise ModelError("saved results do not hold their input files; omit with_inputs")
    require_writable(folder)
    document = run_document(results.with_omitted_physics(), sheets=sheets)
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
    described = results.description
    names = described.origin
    storms = omitted_physics_table(results.omitted_physics)
    document = Document(
        title=names["title"],
        alerts=results.alerts,
        summary=[
            tables.periods_by_point(results.point_results),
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

    sections = _sections(results)
    overview = _key_figures(results), storms, tables.main_loads(loads), described.conditions
    document = replace(
        document,
        details=[tables.main_loads(loads), *(b for section in sections for b in section.content)],
        cover=Cover(
            kind="Frequency-domain analysis of a floating wind turbine",
            origin=_source(names["study"], names["deck"]),
            commission=described.commission,
            lead=described.lead,
            verdicts=[plausibility(results.alerts)],
            opening=[Figures(group="system")],
            cards=[
                *_mode_cards(results),
                *_extreme_cards(results),
                *_omitted_physics_cards(results),
            ],
            tables=tuple(filter(None, overview)),
        ),
        provenance=results.provenance,
        sections=sections,
        drawings=lambda: _drawings(results),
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
    if results.read_data or results.model.drift_members is None:
        return {}
    highest = max(results, key=lambda item: item.case.wave_height)
    is_kept = highest.case is max(results.cases, key=lambda case: case.wave_height)
    drift = highest.spectral.drift if is_kept else highest.solution.drift
    write = drift and partial(write_member_drift, drift, results.model.hydro)
    return {QTF_FILE: write} if write else {}


def _drawings(results: StudyResults) -> Iterator[Drawing]:
    """Yield the figures of the report. Saved results lack those of the model."""
    from fowtio.results.report.figures import drawings, model_drawings  # loads matplotlib

    yield from drawings(results.case_results)
    if results.known_points:
        yield from model_drawings(results)


def _sections(results: StudyResults) -> list[Section]:
    """Return the sections of the report; the workbook has the further tables."""
    loads, points, described = results.case_results, results.point_results, results.description
    periods = [
        tables.periods_by_point(points),
        tables.damping_by_point(points),
        tables.damping_with_drag(loads),
    ]
    of_model = [described.main_data, described.mass_and_stiffness, Figures(group="hull")]
    return [
        Section("Response amplitude operators", [Figures(group="rao")]),
        Section("Natural periods", periods, fold=[tables.natural_periods(points)]),
        *map(_load_case_section, loads),
        Section("Elastic hull", [Figures(group="members"), described.members]),
        Section("Moorings", [tables.mooring_tensions(loads), cable_table(loads)]),
        Section("Model", [*of_model, Bullets("Assumptions", described.assumptions)]),
        Section("Conventions and units", [Bullets("", _CONVENTIONS)]),
    ]


def _load_case_section(item: CaseValues) -> Section:
    """Return the section of the report with the statistics and spectra of one load case."""
    name = item.name
    iterations = with_count(item.drag_iterations, "iteration")
    text = f"{conditions_label(item.case)}. Drag converged in {iterations}."
    count, *limits = item.grid
    low, high = np.divide(limits, 2 * np.pi)
    text += f" The grid has {count} frequencies from {low:.3g} to {high:.3g} Hz."
    if item.correction:
        text += " The spectra are linear, and lack what nonlinear records add to the statistics."
    return Section(
        f"Responses and loads: {name}",
        [text, tables.statistics_table(item), Figures(group=f"spectra {name}")],
        fold=[tables.standard_errors(item)],
        case=name,
    )


def _mode_cards(results: StudyResults) -> list[Card]:
    """Return the platform's natural periods and the tower's frequency at the first point."""
    first = results.point_results[0]
    where = ", ".join([first.label, *water_labels(first.operation, results.description.current)])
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
    for case in (item.name for item in results.case_results):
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
    if loads[0].tower_moments == (BASE_MOMENT,):
        channels_by_label["tower-base moment"] = [BASE_MOMENT]
    channels_by_label["tension"] = list(loads[0].upper_tensions)

    cards = []
    for label, names in channels_by_label.items():
        extremes = [(item.largest[n], n, item.name) for item in loads for n in names if n in units]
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
    if far.offset_with_physics > max(largest_offset(item.largest) for item in results):
        yield card("offset", far.case, far.offset_with_physics, far.offset, "m", 1)
    taut = max(storms, key=lambda storm: storm.tension_with_physics)
    if taut.tension_with_physics > max(map(largest_tension, results)):
        full, stated = taut.tension_with_physics / 1e3, taut.tension / 1e3
        yield card("tension", taut.case, full, stated, "kN", 0)


def _reservations(
    results: StudyResults, case: str, channel: str, rivals: Sequence[str]
) -> Iterator[str]:
    """Yield why the maximum of a channel in a load case may understate it or its `rivals`."""
    solved = [item.name for item in results.case_results]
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
    if not (results[case].case.wave_height or results[case].has_wind):
        yield "no waves or turbulence"
    if failed := [other.name for other in results.cases if other.name not in solved]:
        yield f"without {first_few(failed)}, see the error"


def _name_any(alerts: Sequence[Alert], channels: Sequence[str]) -> bool:
    """Return whether an alert names one of the channels, or a component of such a resultant."""
    names = {name for channel in channels for name in (channel, *COMPONENTS.get(channel, ()))}
    return any(names.intersection(alert.channels) for alert in alerts)


def _data(results: StudyResults) -> dict:
    """Return the load cases without errors as data; the top level repeats the first one."""
    loads, first = results.case_results, results.point_results[0]
    cases = {item.name: load_case_data(item) for item in loads}
    common = {
        "case": results.description.study_path,
        "title": results.description.origin["title"],
        "settings": results.settings,
        "turbine": results.description.turbine,
        "states": cases,
        "omitted_physics": results.omitted_physics,
        "modes": mode_data(first.modes, first.dofs),
        "notes": notes_of(results.alerts),
    }
    if results.variants:
        common["variants"] = {
            name: {
                "changes": variant.description.changes,
                "states": {item.name: load_case_data(item) for item in variant},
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
        "mean_offset": {d: dof_unit(d) for d in loads[0].mean_offset},
        "mooring.stiffness": "N/m, N, N m",
        "mooring.fairlead_tension": "N",
        "mooring.anchor_tension": "N",
        "omitted_physics": {"tension": "N", "offset": "m"},
        "wind_speed": "m/s",
        "zero_crossing_period": "s",
        "statistics": dict(zip(channels.names, channels.units, strict=True)),
        "resultants": dict(zip(resultants.names, resultants.units, strict=True)),
    }
    return {**cases[loads[0].name], "units": units, "state": loads[0].name, **common}


def load_case_data(item: CaseValues) -> dict[str, Any]:
    """Return the mean position and the statistics of one load case."""
    statistics, offset = item.statistics, dict(item.mean_offset)
    # The rotor signals take the means of this load case instead of those of the equilibrium.
    for signal, channel in zip(ROTOR_SIGNALS, ROTOR_CHANNELS, strict=True):
        if signal in offset:
            offset[signal] = statistics.mean[statistics.index(channel)]
    out = {
        "wind_speed": item.case.wind_speed,
        "mean_offset": offset,
        "statistics": statistics.by_channel(),
        "underestimated_channels": item.underestimated_channels,
        "corrected_channels": item.correction.channels if item.correction else (),
        "resultants": item.resultants.by_channel(),
        "drag_iterations": item.drag_iterations,
    }
    if item.static_mooring is not None:
        keys = ("stiffness", "force", "fairlead_tension", "anchor_tension")
        out["mooring"] = {key: getattr(item.static_mooring, key) for key in keys}
    if item.cables:
        out["cables"] = cable_data(item)
    return out
