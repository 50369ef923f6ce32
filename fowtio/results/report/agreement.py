"""How well the model of a study agrees with its linearisation files, for `init` and `check`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple, cast

import numpy as np

from fowtio.alerts import ERROR, INFO, Alert
from fowtio.analysis.load_case_points import assemble_model
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.tabulated import TabulatedTurbine
from fowtio.errors import FowtioError
from fowtio.report.document import Block
from fowtio.report.table import Table, table_of
from fowtio.results.checks import operating_point_alerts
from fowtio.study.building.model import read_model
from fowtio.study.building.source import source_of
from fowtio.study.study_file import load
from fowtio.study.turbine.linearised.comparison import (
    DAMPING,
    PERIOD,
    POSITION,
    FileComparison,
    compare,
)

# The kinds of the alert "linearisation" which say that study and files contradict each other
_CONTRADICTIONS = ("other_floater", "other_turbine", "eigenvalue", "mass_misfit", "tower_stiffness")
_HEADINGS = {
    PERIOD: "Period, {} [s:.2f]",
    DAMPING: "Damping, {} [%:.2f]",
    POSITION: "Position, {} [m, deg:.2f]",
}


class Agreement(NamedTuple):
    """The comparisons of a study with its linearisations, and the warnings about its files."""

    comparisons: Sequence[FileComparison]
    alerts: Sequence[Alert]

    @property
    def holds(self) -> bool:
        """Whether the model floats, and nothing in the linearisations contradicts it."""
        return not any(a.severity == ERROR or a.kind in _CONTRADICTIONS for a in self.alerts)


def study_agreement(path: Path) -> Agreement:
    """Build the model of a study file, and compare it with its linearisations."""
    try:
        model = read_model(load(path))
        errors = _errors(model)
    except FowtioError as error:
        text = f"The study gives no model yet: {str(error).rstrip('.')}."
        return Agreement((), [Alert(severity=ERROR, code="linearisation", message=text)])
    comparisons = comparisons_of(model)
    differences = [alert for comparison in comparisons for alert in comparison.alerts()]
    others = [alert for alert in _warnings(model) if alert.kind != "other_floater"]
    return Agreement(comparisons, [*errors, *differences, *others])


def comparisons_of(model: Model) -> list[FileComparison]:
    """Return the comparison of a model with each of its linearisations."""
    source = source_of(model)
    return [compare(system, model) for system in source.linearised] if source else []


def _errors(model: Model) -> list[Alert]:
    """Return the errors of the steady operating point in the calmest load case."""
    assert model.source is not None
    calmest = min(model.source.load_cases, key=lambda case: case.wind_speed)
    points = assemble_model(model, [replace(calmest, turbulence=None)], model.settings)
    return [alert for alert in operating_point_alerts(points) if alert.severity == ERROR]


def _warnings(model: Model) -> list[Alert]:
    """Return the warnings of reading a study, which need no operating point."""
    source = source_of(model)
    assert source is not None
    tables = [cast("TabulatedTurbine | None", t.kind(model).matrices) for t in model.turbines]
    of_points = [note for table in tables if table for p in table.points for note in p.notes]
    notes = (*source.notes, *of_points)
    return [note for note in notes if isinstance(note, Alert) and note.severity != INFO]


def comparison_blocks(comparisons: Sequence[FileComparison]) -> Iterator[Block]:
    """Yield the table of the first comparison that differs, or else the calmest, and a verdict."""
    compared = [comparison for comparison in comparisons if comparison.values]
    if not compared:
        return
    differing = [comparison for comparison in compared if comparison.differences]
    shown = (differing or compared)[0]
    yield _table(shown)
    speeds = ", ".join(f"{comparison.wind_speed:g}" for comparison in differing or compared)
    verdict = "differs from" if differing else "agrees with"
    yield f"The study {verdict} its linearisations at {speeds} m/s. {shown.omitted}".strip()
    for name, matrix in shown.additions.items():
        is_diagonal = np.array_equal(matrix, np.diag(np.diag(matrix)))
        rows = [np.diag(matrix)] if is_diagonal else matrix
        values = "; ".join(" ".join(f"{value:.3g}" for value in row) for row in rows)
        yield f'If all else is right, the files have this beyond the study\'s {name}: "{values}"'


def _table(comparison: FileComparison) -> Table:
    """Tabulate period, damping ratio and equilibrium of each motion, in the files and the study."""
    values = {(value.quantity, value.of): value for value in comparison.values}
    motions = list(dict.fromkeys(of for quantity, of in values if quantity in _HEADINGS))
    cells: dict[str, list] = {"Motion": list(motions)}
    for quantity, heading in _HEADINGS.items():
        found = [values.get((quantity, motion)) for motion in motions]
        if any(found):
            for side in ("files", "study"):
                cells[heading.format(side)] = [v and v.unit[1] * getattr(v, side) for v in found]
    differing = [[d.quantity for d in comparison.differences if d.of == of] for of in motions]
    cells["Differs in"] = [", ".join(quantities) for quantities in differing]
    title = f"Linearisation at {comparison.wind_speed:g} m/s and study, without radiation and drag"
    return replace(table_of("agreement", title, cells), whole=True)
