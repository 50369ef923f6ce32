"""Tension and curvature along power cables, against the limits of the study."""

from __future__ import annotations

from collections.abc import Sequence

from fowtio.analysis.results import LoadCaseResult
from fowtio.report.table import Table, columns
from model.loads.line_tension import CableLoads


def cable_table(loads: Sequence[LoadCaseResult]) -> Table | None:
    """Return the extremes of each line with bending stiffness; None without such lines."""
    rows = [_row(item, cable) for item in loads for cable in item.cables]
    if not rows:
        return None
    options = loads[0].model.options
    limits = (
        f"{name} is {factor * value:g} {unit}" if value else f"{name} is not given"
        for name, value, factor, unit in (
            ("CableTension", options.cable_tension, 1e-3, "kN"),
            ("CableRadius", options.cable_radius, 1.0, "m"),
        )
    )
    return Table(
        name="cables",
        title="Power cables",
        columns=columns(
            "Load case | Line | Max tension [kN] | Min tension [kN] | Min bend radius [m] | At"
            " [m:.1f] | Tension / limit [-:.2f] | Curvature / limit [-:.2f] | Verdict"
        ),
        rows=tuple(rows),
        note=f"Expected extremes in {loads[0].statistics.duration:g} s along the line. At: "
        f"place of the smallest radius, from end A. {'; '.join(limits)}.",
    )


def _row(item: LoadCaseResult, cable: CableLoads) -> tuple:
    assert item.model.mooring is not None
    options, worst = item.model.options, int(cable.curvature_max.argmax())
    used = cable.utilisation(options.cable_tension, options.cable_radius)
    verdict = "fail" if any(u and u > 1 for u in used) else "no limit" if None in used else "pass"
    return (
        item.case.name,
        str(item.model.mooring.line_names[cable.line]),
        1e-3 * float(cable.tension_max.max()),
        1e-3 * float(cable.tension_min.min()),
        1 / float(cable.curvature_max[worst]) if cable.curvature_max[worst] else None,
        float(cable.arc[worst]),
        *used,
        verdict if cable.converged else "inconclusive",
    )


def cable_data(item: LoadCaseResult) -> dict[str, dict[str, object]]:
    """Return the loads along the cables by the names of their lines, in SI units."""
    assert item.model.mooring is not None
    return {
        str(item.model.mooring.line_names[cable.line]): {
            name: value for name, value in vars(cable).items() if name != "line"
        }
        for cable in item.cables
    }
