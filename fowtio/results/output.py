"""What the commands `run`, `check` and `modes` print: tables, or one JSON document."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np

from fowtio.alerts import has_errors, notes_of
from fowtio.analysis.assembly import Assembly, OperatingPoint
from fowtio.analysis.results import LoadCaseResult
from fowtio.checks import assembly_alerts
from fowtio.report.document import Block, Bullets, Document, Rows
from fowtio.results import tables
from fowtio.results.labelled import channel_statistics
from fowtio.results.study_results import StudyResults
from model.conventions import DOF_UNITS
from model.describe import quantity
from model.dynamics.force import ConstantMatrices
from model.hydro.morison import added_mass_of
from model.hydro.radiation import consistency_text
from model.system.assemble import all_parts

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


def run_data(results: StudyResults) -> dict:
    """Return the load cases without errors as data; the top level repeats the first one."""
    model, loads, rotor = results, results.loads, results.flexible_rotor
    states = {item.state.name: _state(item) for item in loads}
    common = {
        "case": model.case.path,
        "title": model.case.title,
        "states": states,
        "modes": _modes(model.points[0]),
        "notes": notes_of(results.alerts),
    }
    if not loads:
        return common
    channels, vectors = loads[0].channels, loads[0].resultants
    units = {
        "mean_offset": {d: DOF_UNITS.get(d, "m") for d in loads[0].point.system.dofs},
        "mooring.stiffness": "N/m, N, N m",
        "mooring.fairlead_tension": "N",
        "mooring.anchor_tension": "N",
        "wind_speed": "m/s",
        "zero_crossing_period": "s",
        "statistics": dict(zip(channels.names, channels.units, strict=True)),
        "resultants": dict(zip(vectors.names, vectors.units, strict=True)),
    }
    return {
        **states[loads[0].state.name],
        "units": units,
        "state": loads[0].state.name,
        **common,
        **({"flexible_rotor": rotor, "whirling": rotor.whirling} if rotor else {}),
    }


def modes_document(model: Assembly) -> Document:
    """Return the natural modes; the key `modes` has those of the first operating point."""
    points = [{"wind_speed": p.wind_speed, "modes": _modes(p)} for p in model.points]
    note = (
        "periods use the added mass at the frequency of each mode; period_infinite_added_mass_s "
        "uses "
        "the infinite-frequency added mass, as a linearisation without radiation memory does"
    )
    data = {
        "units": {"wind_speed": "m/s"},
        "case": model.case.path,
        "modes": points[0]["modes"],
        "operating_points": points,
        "notes": [*notes_of(assembly_alerts(model)), note],
    }
    summary = [tables.natural_periods(model), tables.published_periods(model)]
    return _model_document(model, "", summary, data)


def check_document(model: Assembly) -> Document:
    """Return the contents of a study and the contributions at every operating point."""
    units = {
        "mass": "kg, kg m, kg m2",
        "stiffness": "N/m, N, N m",
        "force": "N, N m",
        "depth": "m",
        "density": "kg/m3",
        "gravity": "m/s2",
    }
    data = {
        **{key: getattr(model.deck, key) for key in ("files", "depth", "density", "gravity")},
        "units": units,
        "case": model.case.path,
        "frequencies": len(model.hydro.omega),
        "headings": len(model.hydro.heading),
        "drag_elements": len(model.points[0].system.drag),
        "states": [s.name for s in model.states],
        "operating_points": [_contributions(p) for p in model.points],
        "notes": notes_of(assembly_alerts(model)),
    }
    summary: list[Block] = [_contents(model), tables.conditions(model)]
    for point in model.points:
        summary += [tables.subtracted_parts(point), tables.contributions(point)]
    return _model_document(model, f"{model.case.path}: {model.case.title}", summary, data)


def _model_document(model: Assembly, title: str, summary: Sequence[Block], data: dict) -> Document:
    return Document(
        title=title,
        alerts=assembly_alerts(model),
        summary=[*summary, Bullets("Notes", notes_of(assembly_alerts(model)))],
        data=data,
        passed=not has_errors(assembly_alerts(model)),
        ignores_quiet=True,
    )


def _contents(model: Assembly) -> Rows:
    deck, hydro, system = model.deck, model.hydro, model.points[0].system
    water = f"depth {deck.depth:g} m, density {deck.density:g} kg/m³, gravity {deck.gravity:g} m/s²"
    omega = f"{len(hydro.omega)} frequencies {hydro.omega[0]:.3g} to {hydro.omega[-1]:.3g} rad/s"
    lines = "none"
    if deck.mooring is not None:
        lines = f"{len(deck.mooring.line_names)} lines ({deck.mooring_path.name})"
    drag = f"{len(system.drag)} ({int(system.drag.axial.sum())} end plates)"
    if np.any(system.quadratic_damping):
        drag += " and the quadratic damping matrix (AddBQuad)"
    rows = [
        ("deck", f"{deck.path}, {len(deck.files)} files"),
        ("water", water),
        ("hydrodynamics", f"{omega}, {len(hydro.heading)} headings"),
        (
            "second-order waves",
            "; ".join(f.source for f in (model.drift, model.sum_forces) if f) or "none",
        ),
        ("drag elements", drag),
        ("moorings", lines),
        ("degrees of freedom", ", ".join(system.dofs)),
        ("states", ", ".join(s.name for s in model.states)),
    ]
    if consistency := consistency_text(hydro):
        rows.insert(3, ("radiation", consistency))
    if hydro.members is not None:
        rows.insert(3, ("strip-theory members", _members(hydro.members)))
    return Rows("", rows)


def _members(members: Any) -> str:
    """Return the properties of the members outside the potential flow."""
    mass, names = np.diag(added_mass_of(members)) / 1e3, members.names
    shown = names if len(names) <= 12 else (*names[:3], "...", names[-1])
    return (
        f"{len(names)} (PropPot False: {', '.join(shown)}); volume {members.volume:.1f} m³, "
        f"C33 {members.stiffness[2, 2] / 1e3:.1f} kN/m, A11 {mass[0]:.0f} t, A22 {mass[1]:.0f} t, "
        f"A33 {mass[2]:.0f} t, included in the hydrostatics and added mass below"
    )


def _modes(point: OperatingPoint) -> list[NaturalMode]:
    modes = point.modes
    return [
        NaturalMode(
            name=name,
            frequency_hz=modes.frequency[k] / (2 * np.pi),
            period_s=2 * np.pi / modes.frequency[k],
            damping_ratio=modes.damping_ratio[k],
            period_infinite_added_mass_s=2 * np.pi / modes.frequency_infinite[k],
            shape=dict(zip(point.system.dofs, np.abs(modes.shape[:, k]), strict=True)),
        )
        for k, name in enumerate(modes.names)
    ]


def _state(item: LoadCaseResult) -> dict[str, Any]:
    """Return the mean position and the statistics of one state."""
    point, v = item.point, item.resultants
    out = {
        "wind_speed": item.state.wind_speed,
        "mean_offset": dict(zip(point.system.dofs, point.mean.offset, strict=True)),
        "statistics": channel_statistics(item),
        "resultants": {
            name: {"mean": v.mean[k], "std": v.std[k], "expected_maximum": v.maximum[k]}
            for k, name in enumerate(v.names)
        },
        "drag_iterations": item.response.iterations,
    }
    if point.mean.mooring is not None:
        keys = ("stiffness", "force", "fairlead_tension", "anchor_tension")
        out["mooring"] = {key: getattr(point.mean.mooring, key) for key in keys}
    return out


def _contributions(point: OperatingPoint) -> dict[str, Any]:
    """Return the parts of the equation of motion, and their sums."""

    def part(item: ConstantMatrices) -> dict[str, Any]:
        return {key: getattr(item, key) for key in ("name", "source", *_MATRICES, "force")}

    parts = all_parts(point.system, point.mean)
    return {
        "wind_speed": point.wind_speed,
        "dofs": point.system.dofs,
        "contributions": [part(p) for p in parts],
        "taken_out_of_linearisation": [part(p) for p in point.subtracted_parts],
        "sum": {key: sum(getattr(p, key) for p in parts) for key in _MATRICES},
    }
