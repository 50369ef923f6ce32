"""Tables of an optimisation: designs, constraints, searches and costs."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

import numpy as np

from fowtio.design.optimisation.archive import failed_constraints
from fowtio.design.optimisation.run import SHOWN, OptimisationResult, StageResult, relative_values
from fowtio.design.optimisation.sensitivity import Findings, shown_row
from fowtio.lifetime.fatigue.verdicts import fatigue_life
from fowtio.report.table import ROW, Table, columns, number, table_of
from model.loads.resultants import BASE_MOMENT, HEEL, NACELLE_ACCELERATION, OFFSET
from model.sizing.quantities import QUANTITIES, split_name
from model.sizing.space import DIMENSIONS

DIMENSION_LABELS = {
    "diameter": "Column diameter",
    "radius": "Platform radius",
    "draft": "Draft",
    "anchor_radius": "Anchor radius",
    "line_length": "Line length",
}
PARAMETRIC = dict.fromkeys(DIMENSIONS, "m")
_LABELS = {
    "tower_moment": "Tower-base moment, μ + σ",
    "tower_moment_mean": "Tower-base moment, μ",
    "tower_moment_std": "Tower-base moment, σ",
    "extreme_tower_moment": "Tower-base moment, expected maximum",
    "offset_ratio": "Surge over depth",
    "grounded_share": "Line on seabed",
    "rest_grounded_share": "Line on seabed at rest",
    "surge_std": "Surge, σ",
    "heave_std": "Heave, σ",
    "pitch_std": "Pitch, σ",
    "tension_std": "Tension, σ",
    "surge_peak": "Surge RAO peak",
    "heave_peak": "Heave RAO peak",
    "pitch_peak": "Pitch RAO peak",
    "extreme_tension": "Tension, expected maximum",
    "nacelle_acceleration_std": "Nacelle acceleration, σ",
    "line_slack": "Line over straight distance",
    "extreme_surge": "Surge, expected maximum",
    "extreme_pitch": "Pitch, expected maximum",
    "tension_use": "Maximum tension over MBL",
    "equivalent_moment": "Tower-base moment, DEL",
    "equivalent_tension": "Tension, DEL",
}
_DESIGN_LOADS = (  # text, channel, what of DesignLoads, unit, factor from SI
    ("Tower-base moment, DEL", BASE_MOMENT, "equivalent", "MN m", 1e-6),
    ("Tower-base moment, maximum", BASE_MOMENT, "extreme", "MN m", 1e-6),
    ("Fairlead tension, DEL", "T[", "equivalent", "kN", 1e-3),
    ("Fairlead tension, maximum", "T[", "extreme", "kN", 1e-3),
    ("Offset, maximum", OFFSET, "extreme", "m", 1.0),
    ("Heel, maximum", HEEL, "extreme", "deg", 180 / np.pi),
    ("Nacelle acceleration, maximum", NACELLE_ACCELERATION, "extreme", "m/s²", 1.0),
)
_UNITS = {"MEUR": "M€", "m2": "m²", "m/s2": "m/s²", "-": ""}
_SIGNS = {"<=": "≤", ">=": "≥"}
_FORMATS = {"M€": "M€:.3f", "MN m": "MN m:.2f"}
Cells = dict[str, Callable[[Any], Any]]


def label(name: str, case: bool = True) -> str:
    """Return a quantity's name for reports, with its load case unless told not to."""
    quantity, of = split_name(name)
    text = _LABELS.get(quantity, quantity.replace("_", " ").capitalize())
    return f"{text}, {of}" if of and case else text


def lowered(text: str) -> str:
    """Return a label for the middle of a sentence."""
    return text[:1].lower() + text[1:]


def said(name: str) -> str:
    """Return a quantity's name for the middle of a sentence."""
    return lowered(label(name))


def labels(names: Sequence[str]) -> dict[str, str]:
    """Return the names of quantities for reports, without the load case when all have the same."""
    several = len({split_name(n)[1] for n in names} - {""}) > 1
    return {n: label(n, several) for n in names}


def case_note(names: Sequence[str]) -> str:
    """Return which load case quantities are of, when it is one and their labels do not say it."""
    cases = {split_name(n)[1] for n in names} - {""}
    return (
        f"Quantities of a sea and wind are those of load case {cases.pop()}."
        if len(cases) == 1
        else ""
    )


def unit(name: str) -> str:
    """Return the unit of a quantity in reports."""
    text = QUANTITIES[split_name(name)[0]].unit
    return _UNITS.get(text, text)


def bound(constraint) -> str:
    """Return a constraint in words."""
    return (
        f"{label(constraint.quantity)} {_SIGNS[constraint.relation]} {number(constraint.limit)}"
        f" {unit(constraint.quantity)}".rstrip()
    )


def why(broken) -> str:
    """Return constraints and sentences in one text."""
    return "; ".join(b if isinstance(b, str) else bound(b) for b in broken)


def percent(value, base) -> float | None:
    """Return the difference of a value from a base in per cent of it, None where there is none."""
    if value is None or base is None or not np.isfinite([value, base]).all() or base == 0:
        return None
    return float(100 * (value / base - 1))


def dimension_label(name: str) -> str:
    """Return the name of a dimension for reports."""
    return DIMENSION_LABELS.get(name) or name.split(".")[-1].replace("_", " ").capitalize()


def dimension_cells(
    design: Callable[[Any], np.ndarray], dimensions: Mapping[str, str] = PARAMETRIC
) -> Cells:
    """Return the columns of the dimensions (d) of what a row describes; their units by name."""
    return {
        f"{dimension_label(name)} [{unit}:.2f]": partial(lambda k, item: float(design(item)[k]), k)
        for k, (name, unit) in enumerate(dimensions.items())
    }


def quantity_cells(names: Sequence[str], value: Callable[[Any, str], float | None]) -> Cells:
    """Return the columns of quantities of what a row describes."""
    return {
        f"{text} [{_FORMATS.get(unit(n), unit(n))}]": partial(lambda n, item: value(item, n), n)
        for n, text in labels(names).items()
    }


def optima_table(result: OptimisationResult, findings: Findings) -> Table:
    """Return the reference and the design of every stage with all objectives."""
    objectives = [n for s in result.stages.values() for n in s.stage.objectives]
    shown = [n.format(result.study.cost_case) for n in SHOWN]
    names = list(dict.fromkeys([*objectives, *shown]))
    cells = {
        "Design": lambda d: d.label,
        **dimension_cells(lambda d: d.design, result.dimensions),
        "Line length ratio [:.3f]": lambda d: d.value("line_slack"),
        **quantity_cells(names, lambda d, n: d.value(n)),
    }
    several = ", ".join(n for n, s in result.stages.items() if s.best is None)
    note = f"Stage {several} has one selected design for each objective. " if several else ""
    title = "Optima and reference design"
    return table_of("optima", title, findings.designs, cells, note + case_note(names))


def front_table(result: OptimisationResult, name: str, *, picked: bool) -> Table:
    """Return the Pareto front of a stage, or its picks alone.

    With dimensions, relative objectives and quantities.
    """
    stage = result.stages[name]
    of, a, names = stage.stage, stage.archive, stage.stage.objectives
    rows = stage.picks if picked else stage.front
    base = of.relative_to if of.relative_to in result.stages else None
    relative = relative_values(of, a, rows, result.stages)
    ratios = [f"f{k + 1}" for k in range(len(names) if base else 0)]
    cells = {
        "Design [:.0f]": lambda k: float(k + 1),
        **dimension_cells(lambda k: a.designs[rows[k]], result.dimensions),
        **{f"{f} [:.3f]": lambda k, j=j: float(relative[k, j]) for j, f in enumerate(ratios)},
        **quantity_cells(a.names, lambda k, n: float(a.value(n, rows[k]))),
    }
    what = "; ".join(
        f"{f}: {said(n)} over that of the optimum of stage {base}"
        for f, n in zip(ratios, names, strict=False)
    )
    kind, title = ("picks", "picked designs") if picked else ("front", "Pareto front")
    note = ". ".join(t for t in (what, case_note(a.names).rstrip(".")) if t)
    title = f"Stage {name}: {title}"
    return table_of(f"{kind}_{name}", title, range(len(rows)), cells, note and f"{note}.")


def constraint_table(result: OptimisationResult, findings: Findings, name: str) -> Table:
    """Return the constraints of a stage with the value of its design and the margin."""
    stage = result.stages[name]
    row = shown_row(stage)

    def value(c) -> float:
        return float(stage.archive.value(c.quantity, row))

    cells = {
        "Constraint": lambda c: label(c.quantity),
        "Bound": lambda c: _SIGNS[c.relation],
        "Unit": lambda c: unit(c.quantity),
        f"Limit [{ROW}]": lambda c: float(c.limit),
        f"{findings.shown[name].label} [{ROW}]": value,
        "Margin [%:.1f]": lambda c: margin(c, value(c)),
    }
    title, note = f"Stage {name}: constraints", "Margin in per cent of the limit."
    return table_of(f"constraints_{name}", title, stage.constraints, cells, note)


def margin(constraint, value: float) -> float:
    """Return the margin to a constraint's limit in per cent of it, negative if violated."""
    over = constraint.limit - value if constraint.relation == "<=" else value - constraint.limit
    return float(100 * over / abs(constraint.limit)) if constraint.limit else float("nan")


def failure_table(stage: StageResult) -> Table:
    """Return for what reason designs of a stage failed."""
    total, name = len(stage.archive.violation), stage.stage.name
    words = {
        f"{c.quantity} {c.relation} {c.limit:.4g}": f"breaks {bound(c)}" for c in stage.constraints
    }
    outcomes = [
        ("feasible", int(stage.archive.feasible.sum())),
        *failed_constraints(stage.archive, stage.constraints),
    ]
    cells = {
        "Outcome": lambda o: words.get(o[0], o[0]),
        "Designs [:.0f]": lambda o: float(o[1]),
        "Fraction [%:.1f]": lambda o: 100 * o[1] / total,
    }
    note = "A design counts under its first violation, in the order in which they are checked."
    title = f"Stage {name}: {total} designs evaluated"
    return table_of(f"failures_{name}", title, outcomes, cells, note)


def load_case_table(result: OptimisationResult, findings: Findings) -> Table | None:
    """Return the loads in all design load cases of the site, if they were computed."""
    studies = [d.site_loads for d in findings.designs if d.site_loads]
    if not studies or result.study.site is None:
        return None
    rows = []
    for text, channel, kind, shown, factor in _DESIGN_LOADS:
        values = []
        for study in studies:
            load = study.design
            columns_of = [k for k, c in enumerate(load.channels) if c.startswith(channel)]
            found = getattr(load, kind)[..., columns_of]
            values.append(float(np.abs(found).max()) * factor)
        rows.append((text, shown, *values, percent(values[-1], values[0])))
    if all(study.has_verdict for study in studies):
        years = [fatigue_life(study.tower, study.settings.design_factor) for study in studies]
        rows.append(("Tower base, fatigue life", "years", *years, percent(years[-1], years[0])))
    heads = columns(
        "Quantity | Unit",
        *(f"{d.label} [{ROW}]" for d in findings.designs),
        "Change of the last [%:.1f]",
    )
    note = (
        "By the whole table of `fowtio loads`, with its safety factors on extremes and life; the"
        " search takes the load cases of the study."
    )
    title = f"All design load cases of {result.study.site.path.stem}"
    return Table(name="load_cases", title=title, columns=heads, rows=tuple(rows), note=note)


def search_table(result: OptimisationResult) -> Table:
    """Return how every stage was searched."""

    def gap(s: StageResult) -> float | None:
        found = search_gap(result, s.stage.name)
        return None if found is None else 100 * found

    cells = {
        "Stage": lambda s: s.stage.name,
        "Objectives": lambda s: "; ".join(label(n) for n in s.stage.objectives),
        "Method": lambda s: s.stage.method,
        "Space [:.0f]": lambda s: float(s.space.size),
        "Evaluated [:.0f]": lambda s: float(len(s.archive.violation)),
        "Feasible [:.0f]": lambda s: float(s.archive.feasible.sum()),
        "Generations [:.0f]": lambda s: float(len(s.archive.generations)),
        "Seed [:.0f]": lambda s: None if s.stage.method == "grid" else float(s.stage.seed),
        "Search over best known [%:.3f]": gap,
        "Time [s:.1f]": lambda s: s.seconds,
    }
    note = (
        "Best known: of the same space in full where a stage tried every design, else after the "
        "local search. Time of this run, without designs known before."
    )
    return table_of("stages", "Stages", result.stages.values(), cells, note)


def search_gap(result: OptimisationResult, name: str) -> float | None:
    """Return the relative gap between the genetic algorithm's best and the best known design.

    None for other methods, and where neither a stage tried every design of the same space nor the
    search went downhill.
    """
    stage = result.stages[name]
    same = (stage.stage.space, stage.stage.objectives, stage.constraints)
    tried = [
        o
        for o in result.stages.values()
        if o.stage.method == "grid" and (o.stage.space, o.stage.objectives, o.constraints) == same
    ]
    if stage.stage.method != "ga" or not (tried or result.study.polish):
        return None
    objective = stage.stage.objectives[0]
    best = float(min(o.archive.value(objective, o.best) for o in (stage, *tried)))
    return float(stage.archive.value(objective, stage.found) - best) / abs(best)


def cost_table(findings: Findings) -> Table:
    """Return the account of every design, item by item."""
    accounts = {d.label: d.analysed.account for d in findings.designs}
    rows = [
        (items[0].name, "M€", *(float(i.cost) * 1e-6 for i in items))
        for items in zip(*accounts.values(), strict=True)
    ]
    rows.append(("Sum", "M€", *(sum(column) for column in list(zip(*rows, strict=True))[2:])))
    heads = columns("Item | Unit", *(f"{name} [{ROW}:.3f]" for name in accounts))
    return Table(name="cost", title="Cost by item", columns=heads, rows=tuple(rows))


def variable_label(variable) -> str:
    """Return a design variable for reports; one that is relative to another as a difference."""
    text = dimension_label(variable.name)
    return (
        text
        if variable.relative_to is None
        else f"{text} less {lowered(dimension_label(variable.relative_to))}"
    )
