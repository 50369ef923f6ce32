"""The documents of `check` and `modes`."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import first_few, has_errors, notes_of, with_count
from fowtio.analysis.load_case_points import OperatingPoint, OperatingPoints
from fowtio.formats.deck.coverage.entries import UNKNOWN, UNREAD, Entry
from fowtio.formats.deck.coverage.rules import NO_EFFECT, NOT_MODELLED, USED
from fowtio.formats.hydro.common import describe_contents
from fowtio.report.document import Block, Bullets, Cover, Document, Figures, Rows, Section
from fowtio.results import model_tables, tables
from fowtio.results.checks import operating_point_alerts, second_order_sources
from fowtio.results.checks.inputs import applied_coverage
from fowtio.results.inputs import origin, provenance_of, study_path, turbine_data
from fowtio.results.members import mode_drawing
from fowtio.results.point_result import ModeValues, point_results
from fowtio.results.report.agreement import comparison_blocks, comparisons_of
from fowtio.results.report.campbell import (
    campbell_drawings,
    campbell_of_points,
    campbell_opening,
    campbell_section,
)
from fowtio.study.building.source import source_of
from fowtio_model.describe import quantity
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.modes import Modes
from fowtio_model.hydro.morison import added_mass_of
from fowtio_model.hydro.radiation import consistency_text

_MATRICES = ("mass", "damping", "stiffness")


@dataclass(frozen=True, kw_only=True)
class NaturalMode:
    """A natural mode in the JSON documents; its shape is the magnitude by degree of freedom."""

    name: str
    frequency_hz: float = quantity("Hz")
    period_s: float = quantity("s")
    damping_ratio: float = quantity("-")
    period_infinite_added_mass_s: float = quantity("s")
    shape: Mapping[str, float]


def modes_document(operating_points: OperatingPoints) -> Document:
    """Return the natural modes; the key `modes` has those of the first operating point."""
    values = point_results(operating_points)
    points = [
        {"wind_speed": p.operation.wind_speed, "modes": mode_data(p.modes, p.dofs)} for p in values
    ]
    note = (
        "periods use the added mass at the frequency of each mode; period_infinite_added_mass_s "
        "uses the infinite-frequency added mass, as a linearisation without radiation memory does"
    )
    diagram = campbell_of_points(operating_points)
    path = study_path(operating_points.model)
    data = {
        "units": {"wind_speed": "m/s"},
        "case": path,
        "modes": points[0]["modes"],
        "operating_points": points,
        "notes": [note],
        "campbell": diagram,
    }
    periods = [
        tables.natural_periods(values, without_memory=True),
        model_tables.published_periods(operating_points),
    ]
    return replace(
        _model_document(operating_points, data),
        summary=[tables.periods_by_point(values), tables.damping_by_point(values)],
        name="modes",
        title=origin(operating_points.model)["title"],
        cover=Cover(
            kind="Natural modes",
            origin=path.name if path else "Python model",
            opening=campbell_opening(diagram),
            lead="These are the modes of the coupled floating turbine about its mean position. The"
            " damping excludes viscous drag, which depends on the sea state.",
        ),
        provenance=provenance_of(operating_points.model, operating_points.settings),
        sections=[
            campbell_section(diagram),
            Section("Natural periods", [*periods, Figures(group="members")]),
        ],
        sheets=[("Campbell", diagram.tables()), ("Natural periods", periods)],
        drawings=lambda: [
            *campbell_drawings(diagram),
            *(mode_drawing(point) for point in operating_points.points[:1] if point.system.hull),
        ],
    )


def check_document(operating_points: OperatingPoints, inputs: bool = False) -> Document:
    """Return the document of `fowtio check`, which describes the model and its load cases.

    With `inputs`, it lists whether each input is used. Otherwise its details are the contributions
    to the equations of motion.
    """
    source = source_of(operating_points.model)
    units = {
        "mass": "kg, kg m, kg m2",
        "stiffness": "N/m, N, N m",
        "force": "N, N m",
        "depth": "m",
        "metacentric_heights": "m",
        "density": "kg/m3",
        "gravity": "m/s2",
    }
    data = {
        "files": source.deck.files
        if source and source.deck
        else provenance_of(operating_points.model).log.paths,
        **{key: getattr(operating_points.model, key) for key in ("depth", "density", "gravity")},
        "metacentric_heights": operating_points.model.metacentric_heights,
        "turbine": turbine_data(operating_points.model),
        "hydrostatics": operating_points.model.hydro.contents.stiffness,
        "units": units,
        "case": study_path(operating_points.model),
        "frequencies": len(operating_points.model.hydro.omega),
        "headings": np.asarray(operating_points.model.hydro.heading).size,
        "drag_elements": len(operating_points.points[0].system.drag),
        "states": [s.name for s in operating_points.cases],
        "operating_points": [_contributions(p) for p in operating_points.points],
    }

    model, first = operating_points.model, operating_points.points[0]
    where = operating_points.label(first)
    summary: list[Block] = [
        model_contents(operating_points),
        model_tables.conditions(model, operating_points.cases),
        model_tables.mass_and_stiffness(model, model_tables.contributions(first, where), where),
    ]
    data["comparisons"] = comparisons = comparisons_of(operating_points.model)
    summary += comparison_blocks(comparisons)
    details: list[Block] = []

    # An input that occurs in several files or lines counts once.
    entries = applied_coverage(operating_points.model, operating_points.cases)
    distinct = {(entry.state, entry.module, entry.name) for entry in entries}
    counts = dict(Counter(state for state, _, _ in sorted(distinct, reverse=True)))
    data["input_counts"] = counts
    if counts:
        listed = ", ".join(f"{n} {state}" for state, n in counts.items())
        advice = "" if inputs else " The option --inputs lists them."
        summary.append(f"Inputs: {listed}.{advice}")
    if inputs:
        data["inputs"] = [entry._asdict() for entry in entries]
        summary += _input_lists(entries)
    else:
        for point in operating_points.points:
            where = operating_points.label(point)
            details += [
                model_tables.subtracted_parts(point, where),
                model_tables.contributions(point, where),
            ]

    title = f"{study_path(operating_points.model)}: {origin(operating_points.model)['title']}"
    return replace(
        _model_document(operating_points, data), title=title, summary=summary, details=details
    )


def _input_lists(entries: Sequence[Entry]) -> Iterator[Bullets]:
    """Yield the inputs of each file with their line numbers, grouped by state and effect."""
    files: dict[Path, dict[tuple[str, str], list[str]]] = {}
    for entry in entries:
        # The `state` says whether the model uses an input, and the `effect` why or with what
        # result. An ignored input is shown as "name = value" (`setting`), unless it is merely a
        # parameter of the switches that `entry.of` names.
        name = entry.name if entry.of or entry.state in (USED, NO_EFFECT) else entry.setting
        groups = files.setdefault(entry.path, {})
        groups.setdefault((entry.state, entry.effect), []).append(f"{name} [{entry.line}]")

    # Files with equal lists, such as the aerofoil files, are listed together.
    order = (UNKNOWN, UNREAD, NOT_MODELLED, USED, NO_EFFECT)
    files_by_texts: dict[tuple[str, ...], list[str]] = {}
    for path, groups in files.items():
        texts = [
            f"{state.capitalize()}: {', '.join(groups[state, effect])}. {effect}".strip()
            for state, effect in sorted(groups, key=lambda group: order.index(group[0]))
        ]
        files_by_texts.setdefault(tuple(texts), []).append(path.name)
    for items, names in files_by_texts.items():
        yield Bullets(f"{first_few(names)} [line]", items)


def _model_document(operating_points: OperatingPoints, data: dict) -> Document:
    """Return what the documents of `check` and `modes` share: the alerts, and JSON with notes."""
    alerts = operating_point_alerts(operating_points)
    return Document(
        alerts=alerts,
        data=data | {"notes": [*notes_of(alerts), *data.get("notes", ())]},
        passed=not has_errors(alerts),
        ignores_quiet=True,
    )


def model_contents(operating_points: OperatingPoints) -> Rows:
    """Return the water, hydrodynamics, mooring, degrees of freedom and turbine of a study."""
    model = operating_points.model
    hydro = model.hydro
    system = operating_points.points[0].system
    source = source_of(model)
    assert source is not None
    deck = source.deck
    water = (
        f"depth {model.depth:g} m, density {model.density:g} kg/m³, gravity {model.gravity:g} m/s²"
    )
    omega = f"{len(hydro.omega)} frequencies {hydro.omega[0]:.3g} to {hydro.omega[-1]:.3g} rad/s"
    lines = "none"
    if model.mooring is not None and source.mooring_path is not None:
        lines = f"{len(model.mooring.line_names)} lines ({source.mooring_path.name})"
    drag = f"{len(system.drag)} ({int(system.drag.axial.sum())} end plates)"
    if np.any(system.quadratic_damping):
        drag += " and the quadratic damping matrix (AddBQuad)"
    headings = 0 if hydro.heading is None else len(hydro.heading)

    rows = [
        ("deck", f"{deck.path.name}, {len(deck.files)} files" if deck else "none"),
        ("water", water),
        ("hydrodynamics", f"{omega}, {with_count(headings, 'heading')}"),
        *describe_contents(hydro),
        ("second-order waves", "; ".join(second_order_sources(model)) or "none"),
        ("drag elements", drag),
        ("moorings", lines),
        (
            "degrees of freedom",
            ", ".join(dict.fromkeys(d for p in operating_points.points for d in p.system.dofs)),
        ),
    ]
    if turbine := source.turbine_origin:
        rows.append(("turbine", turbine.description))
        rows += [("linearisations", turbine.linearisations)] if turbine.linearisations else []
    # The optional rows follow that of the hydrodynamics.
    if consistency := consistency_text(hydro):
        rows.insert(3, ("radiation", consistency))
    if hydro.members is not None:
        rows.insert(3, ("strip-theory members", _members(hydro.members)))
    return Rows("", rows)


def _members(members: Any) -> str:
    """Describe the strip-theory members in one line: volume, heave stiffness and added mass."""
    mass, names = np.diag(added_mass_of(members)) / 1e3, members.names
    return (
        f"{len(names)} (PropPot False: {first_few(names)}); volume {members.volume:.1f} m³, "
        f"C33 {members.stiffness[2, 2] / 1e3:.1f} kN/m, A11 {mass[0]:.0f} t, A22 {mass[1]:.0f} t, "
        f"A33 {mass[2]:.0f} t, included in the hydrostatics and added mass"
    )


def mode_data(modes: Modes | ModeValues, dofs: Sequence[str]) -> list[NaturalMode]:
    """Return the natural modes as the JSON output lists them."""
    return [
        NaturalMode(
            name=name,
            frequency_hz=modes.frequency[k] / (2 * np.pi),
            period_s=2 * np.pi / modes.frequency[k],
            damping_ratio=modes.damping_ratio[k],
            period_infinite_added_mass_s=2 * np.pi / modes.frequency_infinite[k],
            shape=dict(zip(dofs, np.abs(modes.shape[:, k]), strict=True)),
        )
        for k, name in enumerate(modes.names)
    ]


def _contributions(point: OperatingPoint) -> dict[str, Any]:
    """Return the equations of motion as JSON data: the matrices of each part, and their sums."""

    def part(item: ConstantMatrices) -> dict[str, Any]:
        return {key: getattr(item, key) for key in ("name", "source", *_MATRICES, "force")}

    parts = point.matrices.parts
    return {
        "wind_speed": point.wind_speed,
        "dofs": point.matrices.dofs,
        "contents": point.matrices.contents | {"sum": "its mass includes added_mass"},
        "contributions": [part(p) for p in parts],
        "taken_out_of_linearisation": [part(p) for p in point.subtracted_parts],
        "sum": {key: sum(getattr(p, key) for p in parts) for key in _MATRICES},
    }
