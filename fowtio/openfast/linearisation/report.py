"""The document of `linearise`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.openfast.linearisation.linearise import Linearisations, LinearisedPoint
from fowtio.openfast.linearisation.trim import RPM
from fowtio.openfast.report import InputSummary, with_changes
from fowtio.report.document import Bullets, Cover, Document, Section, Verbatim
from fowtio.report.table import Table, table_of

_LIMITS = (
    "Each operating point is a trim in steady wind and still water, at constant blade pitch and"
    " generator torque. The linearisation files contain no controller.",
    "By default, they contain no quadratic drag, radiation memory, dynamic inflow or unsteady"
    " aerofoils. The changes to the deck show which models were active.",
    "At a wind speed of 0, aerodynamics is switched off.",
)


def linearise_document(made: Linearisations, source: Path) -> Document:
    """Report the operating points and the changes to the deck; it passes if all trims converge."""
    table = _trim_table(made.points)
    folder = made.points[0].deck.parents[1]  # a deck is FOLDER/U12/main.fst
    steps = [f"Campbell diagram: fowtio mbc {folder}"]
    if made.study:
        steps.append(f"Study of the deck with these files: fowtio run {made.study}")
        steps.append(f"Study of this folder alone: fowtio init my_study --files {folder}")
    document = Document(
        name="linearise",
        title=f"Linearisations of {source.name}",
        cover=Cover(kind="OpenFAST linearisation", origin=source.name, tables=[table]),
        summary=[replace(table, whole=True)],
        closing=[Verbatim("\n".join(steps))],
        sections=[Section("Assumptions and limits", [Bullets("", _LIMITS)])],
        data={"operating_points": made.points, "study": made.study},
        passed=all(point.trim.converged for point in made.points),
    )
    return with_changes(
        document, InputSummary(changes=made.changes, libraries=(), alerts=made.alerts)
    )


def _trim_table(points: Sequence[LinearisedPoint]) -> Table:
    """Tabulate the trimmed state and the convergence at each wind speed."""
    cells: dict[str, list] = {
        "Wind [m/s]": [p.trim.wind_speed for p in points],
        "Rotor speed [rpm]": [p.trim.rotor_speed / RPM for p in points],
        "Blade pitch [deg:.2f]": [np.degrees(p.trim.blade_pitch) for p in points],
        "Torque [kN m:.1f]": [p.trim.generator_torque / 1e3 for p in points],
        "Surge [m:.2f]": [p.trim.offset[0] for p in points],
        "Platform pitch [deg:.2f]": [np.degrees(p.trim.offset[4]) for p in points],
        "Runs [-:.0f]": [p.trim.iterations for p in points],
        "Residual [-:.2f]": [p.trim.residual for p in points],
        "Trim": ["converged" if p.trim.converged else "not converged" for p in points],
        "Files": [f"{len(p.files)} {'reused' if p.reused else 'new'}" for p in points],
    }
    note = "The torque is that of the generator. The residual is relative to its tolerance."
    return table_of("trim", "Operating points", cells, note)
