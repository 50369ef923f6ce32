"""The results of a study in one folder: netCDF file, workbook, figures and report."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np

from fowtio.alerts import has_errors, plausibility
from fowtio.analysis.analyse import StateLoads
from fowtio.analysis.assembly import Assembly
from fowtio.analysis.member_qtf import write_member_drift
from fowtio.checks import all_alerts
from fowtio.progress import accepts_progress
from fowtio.report.document import Card, Pictures, Section, bullet_list, paragraph, write_document
from fowtio.report.netcdf import write_netcdf
from fowtio.report.quantities import display_unit, dof_label, tension_channels
from fowtio.report.table import Table, columns, number
from fowtio.results import tables
from fowtio.results.dataset import attributes, variables
from fowtio.results.direct_comparison import direct_drawing, direct_table
from fowtio.results.inputs import input_files, repeat_command
from fowtio.results.rotor_comparison import (
    compare_flexible_rotor,
    comparison_table,
    rotor_drawing,
    whirl_table,
)
from fowtio.results.study_results import StudyResults
from fowtio.results.workbook import sheets
from model.loads.resultants import BASE_MOMENT, HEEL, OFFSET

if TYPE_CHECKING:
    from fowtio.report.style import Drawing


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
    "Channel names are those of OpenFAST. Shear and moment of the tower base in axes that turn "
    "with the platform.",
    "Rotations in deg, forces in kN, moments in MN m; matrices and the netCDF file in SI units "
    "and radians.",
)


@accepts_progress
def write_results(
    model: Assembly,
    loads: Sequence[StateLoads],
    folder: str | Path,
    *,
    figures: bool = True,
    report: bool = True,
) -> list[Path]:
    """Write the results of a study into a folder; all files appear or none.

    Parameters
    ----------
    model : Assembly
        Model of the study.
    loads : sequence of StateLoads
        Results of its states.
    folder : str or Path
        Folder for `results.nc`, `results.xlsx`, `report.html` and `figures/`.
    figures, report : bool
        Whether figures are drawn and the report is written.

    Returns
    -------
    list of Path
        Files written.

    Raises
    ------
    ValueError
        Without results.
    """
    results = StudyResults(
        model=model,
        loads=tuple(loads),
        alerts=all_alerts(model, loads),
        flexible_rotor=compare_flexible_rotor(model, loads),
        direct_route=None,
    )
    return write_study(results, folder, figures=figures, report=report)


def write_study(
    results: StudyResults,
    folder: str | Path,
    *,
    figures: bool = True,
    report: bool = True,
    pages: Mapping[str, Callable[[Assembly, Path], Any]] | None = None,
) -> list[Path]:
    """Write the results of a study, with its comparisons, as `write_results` does.

    Parameters
    ----------
    results : StudyResults
        Results of `run_study`.
    folder, figures, report
        As in `write_results`.
    pages : mapping of str to callable
        Further pages beside the report: a function for every name that writes it for a model
        without errors.

    Returns
    -------
    list of Path
        Files written.
    """
    model, loads = results.model, results.loads
    sound = {} if has_errors(results.alerts) else pages or {}
    if not loads:
        raise ValueError("there are no results to write: the study has no states")
    return write_document(
        folder,
        name="report",
        kind="Frequency-domain analysis of a floating wind turbine",
        title=model.case.title or model.case.path.stem,
        origin=f"Study {model.case.path.name}, OpenFAST deck {model.deck.path.name}",
        commission=model.case.commission,
        lead=_lead(results),
        verdicts=[plausibility(results.alerts)],
        alerts=results.alerts,
        cards=_cards(model, loads),
        summary=(tables.summary(loads), tables.conditions(model)),
        sections=(lambda pictures: _sections(results, pictures)) if report else None,
        drawings=lambda: _drawings(results),
        sheets=sheets(model, loads, results.alerts),
        workbook="results",
        files={
            "results.nc": lambda path: write_netcdf(
                path, variables(model, loads), attributes(model, loads, results.alerts)
            ),
            **_second_order_file(model),
            **{name: partial(write, model) for name, write in sound.items()},
        },
        inputs=input_files(model) if report else (),
        command=repeat_command(model),
        figures=figures,
    )


def _second_order_file(model: Assembly) -> dict[str, Callable[[Path], Any]]:
    """Return the file of the second-order forces that the hull's members give, none without
    them.
    """
    if model.case.options.wave_drift != "members" or model.drift is None:
        return {}
    return {"second_order.12d": partial(write_member_drift, model.drift, model.hydro)}


def _lead(results: StudyResults) -> str:
    """Return in two sentences what was analysed."""
    model = results.model
    structure, deck = model.deck.elastodyn.structure, model.deck
    lines = f", {len(deck.mooring.line_names)} mooring lines" if deck.mooring else ""
    names = [item.state.name for item in results.loads]
    states = names[0] if len(names) == 1 else f"{len(names)} states of sea and wind"
    return (
        f"A turbine with a rotor of {structure.rotor.diameter:.4g} m on a floater that displaces"
        f" {number(model.hydro.volume, 'm³')} m³ in {deck.depth:g} m of water{lines}. Natural"
        f" periods, motions, tower-base loads and line tensions in {states}, from the linearised"
        " equation of motion in the frequency domain."
    )


def _drawings(results: StudyResults) -> Iterator[Drawing]:
    from fowtio.results.figures import drawings

    yield from drawings(results.model, results.loads)
    if results.flexible_rotor is not None:
        yield rotor_drawing(results.flexible_rotor)
    if results.direct_route is not None:
        yield direct_drawing(results.direct_route)


def _sections(results: StudyResults, pictures: Pictures) -> list[Section]:
    """Return the sections of the report, each with the pictures of its groups."""
    model, loads = results.model, results.loads

    def group(name: str) -> tuple:
        return tuple(p for p in pictures.values() if p.group == name)

    def section(title: str, *content: Table | str | None, fold: Sequence[Table | None] = ()):
        shown = tuple(part for part in content if part is not None)
        return Section(title=title, content=shown, fold=tuple(t for t in fold if t is not None))

    direct, rotor = results.direct_route, results.flexible_rotor
    first, *others = map(tables.contributions, model.points)
    return [
        section(
            "Model",
            *group("system"),
            _description(model),
            first,
            "<h3>Assumptions</h3>" + bullet_list(tables.assumptions(model)),
            fold=[*others, *map(tables.subtracted_parts, model.points)],
        ),
        section(
            "Natural periods and mean offsets",
            tables.natural_periods(model),
            tables.published_periods(model),
            tables.damping_with_drag(loads),
            tables.mean_offsets(model),
            tables.rotor_operation(loads),
        ),
        section("Transfer functions", *group("rao")),
        *(
            section(
                f"Responses and loads: {item.state.name}",
                paragraph(
                    f"{tables.state_label(item.state)}. Drag converged in "
                    f"{item.response.iterations} iterations."
                ),
                tables.state_statistics(item),
                *group(f"spectra {item.state.name}"),
            )
            for item in loads
        ),
        section(
            "Moorings",
            tables.mooring_tensions(model, loads),
            tables.mooring_lines(model),
            *group("moorings"),
        ),
        section(
            "Hull and matrices",
            *group("hull"),
            paragraph("Matrices of the equation of motion in SI units."),
            fold=[t for p in model.points for t in tables.matrices(p)],
        ),
        section(
            "Flexible rotor",
            *((comparison_table(rotor), whirl_table(rotor.whirling)) if rotor else ()),
            *group("flexible_rotor"),
        ),
        section(
            "Linearisation of the whole system",
            direct_table(direct) if direct else None,
            *group("direct_route"),
        ),
        section("Conventions and units", bullet_list(_CONVENTIONS)),
    ]


def _cards(model: Assembly, loads: Sequence[StateLoads]) -> list[Card]:
    """Return the key numbers: natural periods, largest expected motions and loads."""
    first = model.points[0]
    where = first.label
    hertz = dict(zip(first.modes.names, first.modes.frequency / (2 * np.pi), strict=True))
    out = [
        Card(label=f"{dof_label(dof)}, natural period", value=f"{1 / hertz[dof]:.1f} s", note=where)
        for dof in ("surge", "heave", "pitch")
        if hertz.get(dof, 0.0) > 1e-7
    ]
    if "tower_fa1" in hertz:
        frequency = f"{hertz['tower_fa1']:.3f} Hz"
        out.append(Card(label="Tower, natural frequency", value=frequency, note=where))
    channels, vectors = loads[0].channels, loads[0].resultants
    units = dict(zip(channels.names + vectors.names, channels.units + vectors.units, strict=True))
    shown = {"offset": [OFFSET], "heel": [HEEL], "tower-base moment": [BASE_MOMENT]}
    shown["tension"] = [channels.names[k] for k in tension_channels(channels.names)]
    for label, names in shown.items():
        extremes = [(i.largest[n], n, i.state.name) for i in loads for n in names if n in units]
        if extremes:
            value, name, state = max(extremes)
            unit, factor = display_unit(units[name])
            line = f"line {name[2:-1]}, " if label == "tension" else ""
            value_text = f"{number(value * factor, unit, 0 if label == 'tension' else 1)} {unit}"
            out.append(Card(label=f"Largest expected {label}", value=value_text, note=line + state))
    return out


def _description(model: Assembly) -> Table:
    """Return the main data of turbine, floater and site."""
    structure, hydro, deck = model.deck.elastodyn.structure, model.hydro, model.deck
    tower, hertz = structure.tower, model.omega / (2 * np.pi)
    dofs = ", ".join(dof_label(d).lower() for d in model.points[0].system.dofs)
    values = (
        ("Rotor diameter", structure.rotor.diameter, "m"),
        ("Hub height above still water", structure.hub_height, "m"),
        ("Length of the tower", tower.top_height - tower.base_height, "m"),
        ("Mass of the platform", structure.platform.mass * 1e-3, "t"),
        ("Centre of mass of the platform, z", float(structure.platform.centre[2]), "m"),
        ("Displaced volume", hydro.volume, "m³"),
        ("Water depth", deck.depth, "m"),
        ("Density of the water", deck.density, "kg/m³"),
    )
    rows = [(name, f"{number(value)} {unit}") for name, value, unit in values]
    if deck.mooring is not None:
        rows.append(("Mooring lines", str(len(deck.mooring.line_names))))
    rows.append(("Degrees of freedom", dofs))
    rows.append(("Frequencies", f"{len(hertz)} from {hertz[0]:.3g} to {hertz[-1]:.3g} Hz"))
    return Table(
        name="description", title="Main data", columns=columns("Quantity | Value"), rows=tuple(rows)
    )
