"""The keys of the JSON object of `optimise`, in SI units."""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np

from fowtio.optimisation import tables
from fowtio.optimisation.archive import failed_constraints
from fowtio.optimisation.run import OptimisationResult, StageResult, relative_values
from fowtio.optimisation.sensitivity import (
    Findings,
    PublishedFinding,
    Sensitivity,
    Shown,
    relative_objectives,
)
from fowtio.optimisation.statements import assumptions, differences
from model.design.quantities import QUANTITIES, Constraint, split_name

_SI = {
    "t": "kg",
    "deg": "rad",
    "deg/m": "rad/m",
    "MN m": "N m",
    "kN": "N",
    "kN/m": "N/m",
    "MEUR": "EUR",
}
_UNITS = {
    **dict.fromkeys(("ga_gap", "relative", "relative_difference", "margin"), "-"),
    **dict.fromkeys(("generations", "seed"), "-"),
    **dict.fromkeys(("evaluations", "feasible", "designs"), "designs"),
    **dict.fromkeys(("limit", "value"), "that of its quantity"),
    "objective": "that of the stage's objective",
    "cost_items": "EUR",
    "seconds": "s",
    "step": "steps of the grid",
}


def optimisation_data(result: OptimisationResult, findings: Findings) -> dict:
    """Return reference, stages and published designs."""
    names = {
        *result.reference_values,
        *(n for s in result.stages.values() for n in s.archive.names),
        *(n for f in findings.published for n in f.values),
    }
    return {
        "file": result.study.path,
        "title": result.study.title,
        "settings": result.model.settings,
        "reference": {
            **_dimensions(result, findings.reference.design),
            "values": _values(result.reference_values),
            "cost_items": _items(findings.reference),
        },
        "stages": {n: _stage(result, findings, n) for n in result.stages},
        "published": [_published(result, findings, f) for f in findings.published],
        "differences": differences(result, findings),
        "assumptions": assumptions(result),
        "units": {
            **_UNITS,
            **result.dimensions,
            "variable_value": "that of its variable",
            "values": {n: _si_unit(n) for n in sorted(names)},
        },
    }


def _si(name: str, value: float | None) -> float | None:
    """Return a quantity in SI from the unit that people see."""
    return None if value is None else value / QUANTITIES[split_name(name)[0]].factor


def _si_unit(name: str) -> str:
    text = QUANTITIES[split_name(name)[0]].unit
    return _SI.get(text, text)


def _values(values: Mapping[str, float]) -> dict[str, float | None]:
    return {name: _si(name, value) for name, value in values.items()}


def _dimensions(result: OptimisationResult, design: np.ndarray) -> dict[str, float]:
    """Return the dimensions of a design by name, in the units of their file."""
    return dict(zip(result.dimensions, design, strict=True))


def _items(shown: Shown) -> dict[str, float]:
    return {i.name: i.cost for i in shown.analysed.account}


def _design(result: OptimisationResult, stage: StageResult, row: int) -> dict:
    a = stage.archive
    values = _values({n: float(a.value(n, row)) for n in a.names})
    return {**_dimensions(result, a.designs[row]), "values": values}


def _stage(result: OptimisationResult, findings: Findings, name: str) -> dict:
    stage, shown = result.stages[name], findings.shown[name]
    s, a = stage.stage, stage.archive
    pareto = [_design(result, stage, row) for row in stage.front]
    if s.relative_to in result.stages and pareto:
        relative = relative_values(s, a, stage.front, result.stages)
        for design, values in zip(pareto, relative, strict=True):
            design["relative"] = dict(zip(s.objectives, values, strict=True))
    at = {int(row): k for k, row in enumerate(stage.front)}
    best = None if stage.best is None else _design(result, stage, stage.best)
    moved = findings.sensitivities.get(name, ())
    return {
        "method": s.method,
        "objectives": s.objectives,
        "space": s.space,
        "optimum": best and {d: best[d] for d in result.dimensions},
        "values": best and best["values"],
        "search_best": None if stage.found is None else _design(result, stage, stage.found),
        "ga_gap": tables.search_gap(result, name),
        "evaluations": len(a.violation),
        "feasible": a.feasible.sum(),
        "generations": len(a.generations),
        "seed": s.seed,
        "seconds": stage.seconds,
        "constraints": [_constraint(c, shown) for c in stage.constraints],
        "failures": [
            {"reason": text, "designs": n} for text, n in failed_constraints(a, stage.constraints)
        ],
        "pareto": pareto,
        "picks": [pareto[at[int(row)]] for row in stage.picks],
        "sensitivity": [_sensitivity(s.objectives[0], m) for m in moved],
        "cost_items": _items(shown),
    }


def _constraint(constraint: Constraint, shown: Shown) -> dict:
    name, value = constraint.quantity, shown.value(constraint.quantity)
    return {
        "quantity": name,
        "relation": constraint.relation,
        "limit": _si(name, constraint.limit),
        "value": _si(name, value),
        "margin": tables.margin(constraint, value) / 100,
    }


def _sensitivity(objective: str, moved: Sensitivity) -> dict:
    return {
        "variable": moved.variable.name,
        "relative_to": moved.variable.relative_to,
        "step": moved.step,
        "variable_value": moved.value,
        "objective": [_si(objective, value) for value in moved.of(objective)],
        "not_allowed": [tables.why(broken) for broken in moved.broken],
    }


def _published(result: OptimisationResult, findings: Findings, item: PublishedFinding) -> dict:
    def compared(name: str, printed: float | None) -> dict:
        change = tables.percent(item.values[name], printed)
        return {
            "here": _si(name, item.values[name]),
            "printed": _si(name, printed),
            "relative_difference": None if change is None else change / 100,
        }

    bases = ("here", "same_base", "printed")
    return {
        "name": item.published.name,
        "stage": item.published.stage,
        **_dimensions(result, item.design),
        "values": {n: compared(n, printed) for n, printed in item.printed.items()},
        "relative": {
            n: dict(zip(bases, tables.relative_of(result, findings, item, n), strict=True))
            for n in relative_objectives(result)
        },
        "broken": [tables.why((broken,)) for broken in item.broken],
    }
