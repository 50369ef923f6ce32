"""The documents of `run`, `modes` and `check` for a farm."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

import numpy as np

from fowtio.alerts import has_errors, notes_of, plausibility, with_count
from fowtio.analysis.farm.analyse import FarmCaseResult, FarmPoint
from fowtio.atomic import slug
from fowtio.report.document import Block, Bullets, Cover, Document, Figures, Section
from fowtio.report.provenance import Provenance
from fowtio.report.quantities import del_note
from fowtio.report.table import Table, columns, damping_cell, joined, table_of, transposed
from fowtio.results import model_tables, tables
from fowtio.results.case_values import CaseValues
from fowtio.results.farm import FarmResults, assemble_farm
from fowtio.results.inputs import setting_texts
from fowtio.results.report.check_and_modes import mode_data
from fowtio.results.report.farm_figures import farm_drawings
from fowtio.results.report.run import load_case_data
from fowtio.results.report.workbook import statistics_sheet
from fowtio.study.building.farm import build_farm
from fowtio.study.building.source import source_of, source_of_farm
from fowtio.study.study_file import Study
from fowtio_model.conventions import PLATFORM_DOFS, dof_unit
from fowtio_model.mooring.system import MooringState
from fowtio_model.system.assemble import SHAPE_LEVER
from fowtio_model.system.farm import LineGroup

_SHOWN = 3  # largest components of a mode shape
_AXES = "Motions and loads of a floater are in its own axes."


def farm_document(results: FarmResults, name: str) -> Document:
    """Return the layout, equilibrium and modes of a farm, and the responses that it has.

    The name is that of the report, without suffix.
    """
    farm, source, loads = results.farm, source_of_farm(results.farm), results.case_results
    assert source is not None
    layout, periods, offsets = _layout(results), _periods(results), _offsets(results)
    anchors = _anchors(results)
    key_figures = [_key_figures(results)] if loads else []
    tensions = [_tensions(item) for item in loads]
    lines = with_count(len(farm.mooring.line_names) if farm.mooring else 0, "line")
    return Document(
        title=source.study.title,
        alerts=results.alerts,
        summary=[layout, *(key_figures or [periods])],
        data=_data(results),
        passed=not has_errors(results.alerts),
        ignores_quiet=not loads,
        name=name,
        workbook="results" if loads else "",
        cover=Cover(
            kind="Frequency-domain analysis of a floating wind farm",
            origin=source.study.path.name,
            commission=source.study.commission,
            lead=f"The farm has {with_count(len(farm.floaters), 'floating turbine')}, and its"
            f" shared moorings have {lines}. Wakes and hydrodynamic interaction are not modelled.",
            verdicts=[plausibility(results.alerts)],
            tables=key_figures,
        ),
        provenance=Provenance(log=source.log, settings=setting_texts(results.settings)),
        sections=[
            Section("Layout and mean offsets", [Figures(group="plan"), layout, offsets, anchors]),
            Section("Natural periods", [periods]),
            *(_load_case_section(item, results) for item in loads),
            Section("Assumptions", [Bullets("", _assumptions(results))]),
        ],
        sheets=[
            ("Key figures", key_figures),
            ("Layout", [layout, offsets, anchors]),
            ("Natural periods", [periods]),
            ("Tensions", tensions),
            (
                "Statistics",
                [statistics_sheet(results.to_pandas(), results.settings)] if loads else [],
            ),
            ("Settings", [tables.settings_table(results.settings)]),
        ],
        drawings=lambda: farm_drawings(results, _points(results)),
    )


def farm_model_document(study: Study) -> Document:
    """Return what `modes` and `check` report of a farm: all but the responses."""
    return farm_document(assemble_farm(build_farm(study)), "modes")


def _assumptions(results: FarmResults) -> list[str]:
    """Return the assumptions of the method for all floaters, each once."""
    options = (floater.model.options for floater in results.farm.floaters)
    texts = (
        text
        for floater_options in options
        for text in model_tables.method_assumptions(floater_options, results.cases)
    )
    return list(dict.fromkeys(texts))


def _points(results: FarmResults) -> dict[FarmPoint, str]:
    """Return the different operating points, each with the name of its first load case."""
    points: dict[FarmPoint, str] = {}
    for point, case in zip(results.points, results.cases, strict=True):
        points.setdefault(point, case.name)
    return points


def _layout(results: FarmResults) -> Table:
    """Return the table of the floaters' positions, decks and mooring connections."""
    rows = []
    for k, floater in enumerate(results.farm.floaters):
        model = floater.model
        groups = results.points[0].position.groups
        source = source_of(model)
        deck = source.deck.path.name if source and source.deck else None
        # The indices of the other floaters in the groups of lines that hold this one.
        connected = {j for group in groups if k in group.floaters for j in group.floaters} - {k}
        line_count = str(len(model.mooring.line_names)) if model.mooring else "0"
        names = ", ".join(results.farm.names[j] for j in sorted(connected)) or None
        rows.append(
            (floater.name, *floater.position, np.degrees(floater.heading), deck, line_count, names)
        )
    return Table(
        name="floaters",
        title="Floaters",
        columns=columns(
            "Floater | x [m:.1f] | y [m:.1f] | Heading [deg:.1f] | Deck | Lines of its own deck | "
            "Shares lines with"
        ),
        rows=tuple(rows),
    )


def _offsets(results: FarmResults) -> Table:
    """Return the table of the mean offsets of each floater at each operating point."""
    rows = [
        {"Load case": label, "Floater": name, "Wind [m/s]": floater_point.wind_speed}
        | tables.offset_cells(floater_point.mean_offset, PLATFORM_DOFS)
        for point, label in _points(results).items()
        for name, floater_point in zip(results.farm.names, point.points, strict=True)
    ]
    note = f"The coupled equilibrium in the mean wind and current. {_AXES}"
    return table_of("mean_offsets", "Mean offsets without waves", transposed(rows), note)


def _shape(point: FarmPoint, k: int) -> dict[str, complex]:
    """Return the platform motions of a coupled mode by their names."""
    pairs = zip(point.position.dofs, point.modes.shape[:, k], strict=True)
    return {dof: value for dof, value in pairs if dof.partition(".")[2] in PLATFORM_DOFS}


def _largest(shape: dict[str, complex]) -> str:
    """Return the largest components of a mode shape as text, with rotations times a lever."""
    scaled = {d: v * (SHAPE_LEVER if dof_unit(d) == "rad" else 1) for d, v in shape.items()}
    largest = sorted(scaled.items(), key=lambda item: -abs(item[1]))[:_SHOWN]
    return ", ".join(f"{d} {np.copysign(abs(v), v.real):+.2f}" for d, v in largest if abs(v) > 0.1)


def _hertz(point: FarmPoint) -> list[float]:
    return (point.modes.frequency / (2 * np.pi)).tolist()


def _periods(results: FarmResults) -> Table:
    """Return the table of the coupled platform modes at each operating point."""
    rows = []
    for point, label in _points(results).items():
        for k, hertz in enumerate(_hertz(point)):
            damping = damping_cell(point.modes.damping_ratio[k])
            rows.append((label, 1 / hertz, hertz, damping, _largest(_shape(point, k))))
    return Table(
        name="natural_periods",
        title="Natural periods of the coupled platform motions",
        columns=columns(
            "Load case | Period [s] | Frequency [Hz] | Damping without drag [%] | "
            "Largest components"
        ),
        rows=tuple(rows),
        note=f"Components are in the axes of each floater, rotations times {SHAPE_LEVER:g} m. "
        "Equal signs mean a phase difference below 90°.",
    )


def _anchor_forces(group: LineGroup, state: MooringState) -> Iterator[tuple[str, np.ndarray]]:
    """Yield the name of the anchor and the force (3,) on it for each line end at an anchor."""
    system = group.system
    for k, (a, b) in enumerate(system.ends):
        # The horizontal unit vector from end A to end B; zero for a vertical line.
        direction = (state.point_position[b] - state.point_position[a])[:2]
        direction = direction / (np.linalg.norm(direction) or 1.0)
        # The state calls end A the anchor and end B the fairlead, but either can be fixed.
        at_a = np.r_[state.anchor_horizontal[k] * direction, state.anchor_vertical[k]]
        at_b = -np.r_[state.fairlead_horizontal[k] * direction, state.fairlead_vertical[k]]
        for point, force in ((a, at_a), (b, at_b)):
            if system.point_kind[point] == "fixed":
                yield system.point_names[point], force


def anchor_loads(point: FarmPoint) -> dict[str, np.ndarray]:
    """Return the mean forces (k, 3) of the k lines on each anchor of the shared moorings [N]."""
    forces: dict[str, list[np.ndarray]] = {}
    for group, state in zip(point.position.groups, point.position.states, strict=True):
        for name, force in _anchor_forces(group, state):
            forces.setdefault(name, []).append(force)
    return {name: np.array(line_forces) for name, line_forces in forces.items()}


def _anchors(results: FarmResults) -> Table | None:
    """Return the table of the mean loads on the shared moorings' anchors; None without any."""
    rows = tuple(
        (label, name, str(len(forces)), *(forces.sum(axis=0) / 1e3).tolist())
        for point, label in _points(results).items()
        for name, forces in anchor_loads(point).items()
    )
    table = Table(
        name="anchors",
        title="Mean loads on the anchors of the shared moorings",
        columns=columns("Load case | Point | Lines | x [kN] | y [kN] | Uplift [kN]"),
        rows=rows,
        note="The sum over the lines of each anchor, without waves, in the axes of the farm.",
    )
    return table if rows else None


def _key_figures(results: FarmResults) -> Table:
    summaries = [
        (name, tables.summary([CaseValues.of(item.floaters[name]) for item in results]))
        for name in results.farm.names
    ]
    return joined("farm_summary", "Key figures", "Floater", summaries)


def _tensions(item: FarmCaseResult) -> Table | None:
    """Return the table of the tension statistics of the shared moorings; None without any."""
    if (tensions := item.tensions) is None:
        return None
    values = np.array(
        [tensions.mean, tensions.std, tensions.maximum, tensions.minimum, tensions.equivalent_range]
    )
    return Table(
        name=f"tensions_{slug(item.case.name)}",
        title=f"Tensions of the shared moorings, {item.case.name}",
        columns=columns(
            "Channel | Mean [kN] | Std [kN] | Expected max [kN] | Expected min [kN] | DEL [kN]"
        ),
        rows=tuple(zip(tensions.names, *(values / 1e3).tolist(), strict=True)),
        note="T[k] is the tension at end B of line k, and T_a[k] that at end A.",
    )


def _statistics(item: FarmCaseResult) -> Iterator[Table]:
    for name, result in item.floaters.items():
        table = tables.statistics_table(CaseValues.of(result))
        yield replace(table, name=f"{table.name}_{slug(name)}", title=f"{name}: {table.title}")


def _load_case_section(item: FarmCaseResult, results: FarmResults) -> Section:
    text = f"{model_tables.conditions_label(item.case)}. {_AXES} {del_note(results.settings)}"
    content: list[Block] = [text, _tensions(item), Figures(group=f"responses {item.case.name}")]
    name = item.case.name
    return Section(f"Responses and loads: {name}", content, fold=list(_statistics(item)), case=name)


def _modes_data(point: FarmPoint) -> list[dict[str, Any]]:
    """Return the coupled modes as JSON data, with magnitude and phase [rad] of their shapes."""
    return [
        {
            "period_s": 1 / hertz,
            "frequency_hz": hertz,
            "name": point.modes.names[k],
            "damping_ratio": point.modes.damping_ratio[k],
            "shape": {dof: abs(value) for dof, value in _shape(point, k).items()},
            "phase": {dof: np.angle(value) for dof, value in _shape(point, k).items()},
        }
        for k, hertz in enumerate(_hertz(point))
    ]


def _data(results: FarmResults) -> dict[str, Any]:
    """Return the JSON document; its top level repeats the first load case."""
    farm = results.farm
    result_by_case = {item.case: item for item in results}
    case_data = {}
    for case, point in zip(results.cases, results.points, strict=True):
        item = result_by_case.get(case)  # None if the load case was not solved
        floaters = {}
        for floater, floater_point in zip(farm.floaters, point.points, strict=True):
            floaters[floater.name] = {
                "position": floater.position,
                "heading": floater.heading,
                "wind_speed": floater_point.wind_speed,
                "mean_offset": floater_point.mean_offset,
                "modes_with_others_held": mode_data(floater_point.modes, floater_point.system.dofs),
                **(load_case_data(CaseValues.of(item.floaters[floater.name])) if item else {}),
            }
        case_data[case.name] = {
            "floaters": floaters,
            "modes": _modes_data(point),
            "anchor_loads": {name: f.sum(axis=0) for name, f in anchor_loads(point).items()},
            **({"tensions": item.tensions.by_channel()} if item and item.tensions else {}),
        }

    units = {"position": "m", "heading": "rad", "phase": "rad", "wind_speed": "m/s"}
    units |= {"anchor_loads": "N", "period_s": "s", "frequency_hz": "Hz"}
    return {
        **case_data[results.cases[0].name],
        "state": results.cases[0].name,
        "states": case_data,
        "case": farm.source.study.path if farm.source else None,
        "settings": results.settings,
        "notes": notes_of(results.alerts),
        "units": units | {"mean_offset": {dof: dof_unit(dof) for dof in PLATFORM_DOFS}},
    }
