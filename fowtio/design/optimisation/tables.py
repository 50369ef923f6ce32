"""Tables of an optimisation: designs, constraints, searches and costs."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace

import numpy as np

from fowtio.alerts import VERDICTS
from fowtio.design.optimisation.archive import failed_constraints
from fowtio.design.optimisation.labels import (
    RELATIONS,
    bound,
    dimension_label,
    label,
    limit_label,
    lowered,
    name_in_sentence,
    places_label,
    unit,
    variable_label,
)
from fowtio.design.optimisation.limits import RELAXATION, Bound, Explanation, Relaxation
from fowtio.design.optimisation.results import (
    OptimisationResult,
    StageResult,
    relative_values,
    shown_quantities,
)
from fowtio.design.optimisation.sensitivity import Findings
from fowtio.design.optimisation.verification import Verification
from fowtio.report.table import ROW, Table, columns, table_of
from fowtio_model.sizing.quantities import CRITERIA, Constraint, split_name

CHECKED = ("frequency_margin", "anchor_use")
"""Quantities that are reported for the optima, but not computed for every design of a search."""
_ROUGH = 0.25  # unexplained fraction of the slopes from which savings are only rough
_FORMATS = {"M€": "M€:.3f", "MN m": "MN m:.2f"}
Cells = dict[str, Iterable]


def _load_cases(names: Sequence[str]) -> set[str]:
    """Return the load cases that quantities name."""
    return {split_name(n)[1] for n in names} - {""}


def case_note(names: Sequence[str]) -> str:
    """Return a note that names the load case of some quantities; empty unless there is just one."""
    cases = _load_cases(names)
    return (
        f"Quantities of a sea and wind are those of load case {cases.pop()}."
        if len(cases) == 1
        else ""
    )


def why(broken: Iterable[Constraint | str]) -> str:
    """Return constraints and sentences in one text."""
    return "; ".join(b if isinstance(b, str) else bound(b) for b in broken)


def percent(value: float | None, base: float | None) -> float | None:
    """Return the difference of a value from a base in per cent of it, None where there is none."""
    if value is None or base is None or not np.isfinite([value, base]).all() or base == 0:
        return None
    return float(100 * (value / base - 1))


def dimension_cells(designs: np.ndarray, dimensions: Mapping[str, str]) -> Cells:
    """Return the columns of the dimensions (N, d) of designs, given their units by name."""
    labels = list(map(dimension_label, dimensions))
    names = labels if len(set(labels)) == len(labels) else list(dimensions)
    # Walls and chains are given in metres, but matter to a tenth of a millimetre.
    decimals = np.where(np.abs(designs).max(axis=0) < 1, 4, 2)
    headings = map("{} [{}:.{}f]".format, names, dimensions.values(), decimals, strict=True)
    return dict(zip(headings, designs.T, strict=True))


def quantity_cells(names: Sequence[str], values: Callable[[str], Iterable]) -> Cells:
    """Return the columns of quantities, without the load case when all have the same."""
    several = len(_load_cases(names)) > 1
    return {f"{label(n, several)} [{_FORMATS.get(unit(n), unit(n))}]": values(n) for n in names}


def optima_table(result: OptimisationResult, findings: Findings) -> Table:
    """Return the reference and the design of every stage with all objectives."""
    objectives = [n for s in result.stages.values() for n in s.stage.objectives]
    case = result.study.cost_case
    checked = [f"{name}:{case}" for name in CHECKED if case]
    names = list(dict.fromkeys([*objectives, *shown_quantities(result.study), *checked]))

    def values(name: str) -> list[float]:
        return [d.analysed.value(name) for d in findings.designs]

    cells: Cells = {
        "Design": [d.label for d in findings.designs],
        **dimension_cells(np.array([d.design for d in findings.designs]), result.dimensions),
        "Line length ratio [:.3f]": values("line_slack"),
        **quantity_cells(names, values),
    }
    pareto_stages = ", ".join(n for n, s in result.stages.items() if s.best is None)
    note = (
        f"Stage {pareto_stages} is represented by one of its selected designs. "
        if pareto_stages
        else ""
    )
    title = "Optima and reference design"
    return table_of("optima", title, cells, note + case_note(names))


def front_table(result: OptimisationResult, name: str, *, picked: bool) -> Table:
    """Return the table of a stage's Pareto front, or only of the designs `picked` from it.

    Each row has the dimensions of a design, its relative objectives and its computed quantities.
    """
    stage = result.stages[name]
    definition, archive = stage.stage, stage.archive
    objectives = definition.objectives
    rows = stage.picks if picked else stage.front
    base = definition.relative_to
    relative = relative_values(definition, archive, rows, result.stages, result.reference_values)
    # Columns f1, f2, ... hold the objectives over those of the design that RelativeTo names.
    ratios = [f"f{k + 1}" for k in range(len(objectives) if base else 0)]
    cells: Cells = {
        "Design [:.0f]": np.arange(len(rows)) + 1.0,
        **dimension_cells(archive.designs[rows], result.dimensions),
        **{f"{f} [:.3f]": relative[:, j] for j, f in enumerate(ratios)},
        **quantity_cells(archive.names, lambda n: archive.value(n, rows)),
    }

    base_design = "the reference" if base == "reference" else f"the optimum of stage {base}"
    legend = "; ".join(
        f"{f}: {name_in_sentence(n)} over that of {base_design}"
        for f, n in zip(ratios, objectives, strict=False)
    )
    kind, title = ("picks", "picked designs") if picked else ("front", "Pareto front")
    note = ". ".join(filter(None, (legend, case_note(archive.names).rstrip("."))))
    title = f"Stage {name}: {title}"
    return table_of(f"{kind}_{name}", title, cells, note and f"{note}.")


def constraint_table(result: OptimisationResult, findings: Findings, name: str) -> Table:
    """Return the constraints of a stage with the value of its design and the margin.

    The design is the stage's optimum, or the selected Pareto design nearest to the ideal point.
    """
    stage, shown = result.stages[name], findings.shown[name]
    rows = []
    for constraint in stage.constraints:
        quantity = constraint.quantity
        value = stage.value(quantity)
        limit = RELATIONS[constraint.relation], unit(quantity), constraint.limit
        rows.append((label(quantity), *limit, value, margin(constraint, value)))

    heads = columns(
        f"Constraint | Bound | Unit | Limit [{ROW}] | {shown.label} [{ROW}] | Margin [%:.1f]"
    )
    title, note = f"Stage {name}: constraints", "Margin in per cent of the limit."
    if stage.verification:
        note += (
            " The values are those of the verdict, with the largest effect of known deficits."
            " Anchor uplift, frequency margin, damping and ropes on the seabed have another scale"
            " than in the verdict. It changes smoothly with the design, and is also 1 at the limit."
        )
    return Table(
        name=f"constraints_{name}", title=title, columns=heads, rows=tuple(rows), note=note
    )


def active_label(limit: Constraint | Bound) -> str:
    """Return the name of an active constraint or bound."""
    if isinstance(limit, Constraint):
        return limit_label(limit)
    side = "Upper" if limit.is_upper else "Lower"
    return f"{side} bound of {lowered(variable_label(limit.variable))}"


def limits_table(result: OptimisationResult, name: str, explanation: Explanation) -> Table:
    """Return what limits the design of a stage, and what relaxing each limit would save."""
    stage = result.stages[name]
    objective = stage.stage.objectives[0]
    relaxations = explanation.relaxations
    steps, factors = zip(
        *(_shown_step(result, relaxation) for relaxation in relaxations), strict=True
    )
    savings = np.multiply(factors, [relaxation.saving for relaxation in relaxations])
    heading, scale = ("k€:.1f", 1e3) if objective == "cost" else (unit(objective), 1.0)
    size = abs(stage.value(objective))
    cells: Cells = {
        "Limit": list(map(_limit_with_parts, relaxations)),
        "Keeps": list(map(_held_variables, relaxations)),
        "Relaxed by": steps,
        f"Saves [{heading}]": scale * savings,
        "Saves [%:.2f]": [100 * saving / size if size else None for saving in savings],
    }
    note = (
        f"The savings in {name_in_sentence(objective)} are estimated from the slopes of the search,"
        " and apply to small changes. A limit that keeps nothing is only near."
    )
    title = f"Stage {name}: what limits the design"
    if explanation.unexplained > _ROUGH:
        title += " (rough estimates)"
        note += " A better design may be near, because these limits do not balance all slopes."
    return replace(table_of(f"limits_{name}", title, cells, note), whole=True)


def _limit_with_parts(relaxation: Relaxation) -> str:
    text = active_label(relaxation.of)
    return f"{text} ({places_label(relaxation.parts)})" if relaxation.parts else text


def _held_variables(relaxation: Relaxation) -> str:
    sides = {"from falling": relaxation.holds_up, "from rising": relaxation.holds_down}
    texts = (
        f"{', '.join(lowered(variable_label(variable)) for variable in held)} {side}"
        for side, held in sides.items()
        if held
    )
    return "; ".join(texts) or "nothing"


def _shown_step(result: OptimisationResult, relaxation: Relaxation) -> tuple[str, float]:
    """Return a relaxation in words, and its size in multiples of the `Relaxation.step`."""
    limit, given = relaxation.of, result.study.limits
    if isinstance(limit, Bound):
        return f"{relaxation.step:.3g} {result.dimensions[limit.variable.name]}".rstrip(), 1.0
    if limit.quantity == "offset_utilisation" and given.offset_limit:
        return "1 m", 1 / (RELAXATION * given.offset_limit)
    if limit.quantity == "heel_utilisation" and given.heel_limit:
        return "1°", np.radians(1) / (RELAXATION * given.heel_limit)
    if limit.quantity in CRITERIA:
        return f"{100 * RELAXATION:g} %", 1.0
    return f"{relaxation.step:.3g} {unit(limit.quantity)}".rstrip(), 1.0


def margin(constraint: Constraint, value: float) -> float:
    """Return the margin to a constraint's limit in per cent of it, negative if violated."""
    over = constraint.limit - value if constraint.relation == "<=" else value - constraint.limit
    return float(100 * over / abs(constraint.limit)) if constraint.limit else float("nan")


def failure_table(stage: StageResult) -> Table:
    """Return for what reason designs of a stage failed."""
    total, name = len(stage.archive.violation), stage.stage.name
    outcomes = [("feasible", int(stage.archive.feasible.sum())), *failed_constraints(stage.archive)]
    rows = tuple((text, float(n), 100 * n / total) for text, n in outcomes)
    heads = columns("Outcome | Designs [:.0f] | Fraction [%:.1f]")
    note = "A design counts under its first violation, in the order in which they are checked."
    title = f"Stage {name}: {total} designs evaluated"
    return Table(name=f"failures_{name}", title=title, columns=heads, rows=rows, note=note)


def rounds_table(result: OptimisationResult, name: str) -> Table:
    """Return the winner of each search of a stage, with its verdict."""
    stage = result.stages[name]
    rounds = stage.rounds
    checks = [r.verification for r in rounds if r.verification]
    cells: Cells = {
        "Round [:.0f]": np.arange(len(rounds)) + 1.0,
        "Designs [:.0f]": [float(len(r.archive.violation)) for r in rounds],
        **dimension_cells(np.array([check.dimensions for check in checks]), result.dimensions),
        **quantity_cells(stage.stage.objectives, lambda n: [r.value(n) for r in rounds]),
        "Largest utilisation [:.2f]": [
            max(v for n, v in c.values.items() if n in CRITERIA) for c in checks
        ],
        "Load cases": list(map(_scope, checks)),
        "Verdict": [VERDICTS[check.verdict.result] for check in checks],
    }
    note = (
        "The utilisation includes the largest effect of known deficits. Shutdowns are simulated"
        " only for the best design that passes everything else."
    )
    return table_of(f"rounds_{name}", f"Stage {name}: verified designs", cells, note)


def _scope(check: Verification) -> str:
    """Return which load cases a verdict has."""
    if check.is_coarse:
        return "coarse"
    return "without shutdowns" if check.lacks_shutdowns else "all"


def leader_table(result: OptimisationResult) -> Table | None:
    """Return the best design of a search that has not been verified; None if there is none."""
    unfinished = result.unfinished
    if unfinished is None or unfinished.archive is None or unfinished.leader is None:
        return None
    archive, rows = unfinished.archive, [unfinished.leader]
    cells: Cells = {
        "In the search": [archive.reason[unfinished.leader] or "feasible"],
        **dimension_cells(archive.designs[rows], result.dimensions),
        **quantity_cells(unfinished.stage.objectives, lambda n: archive.value(n, rows)),
    }
    title = f"Stage {unfinished.stage.name}: best design of the present search, not verified"
    return table_of("unverified", title, cells)


def search_table(result: OptimisationResult) -> Table:
    """Return how every stage was searched."""

    def gap(s: StageResult) -> float | None:
        fraction = search_gap(result, s.stage.name)
        return None if fraction is None else 100 * fraction

    stages = result.stages.values()
    cells: dict[str, list] = {
        "Stage": [s.stage.name for s in stages],
        "Objectives": ["; ".join(map(label, s.stage.objectives)) for s in stages],
        "Method": [s.stage.method for s in stages],
        "Space [:.0f]": [
            None if s.stage.method == "slopes" else float(s.space.size) for s in stages
        ],
        "Evaluated [:.0f]": [float(len(s.archive.violation)) for s in stages],
        "Feasible [:.0f]": [float(s.archive.feasible.sum()) for s in stages],
        "Generations [:.0f]": [float(len(s.archive.generations)) for s in stages],
        "Seed [:.0f]": [
            None if s.stage.method in ("grid", "slopes") else float(s.stage.seed) for s in stages
        ],
        "Search over best known [%:.3f]": [gap(s) for s in stages],
        "Time [s:.1f]": [s.seconds for s in stages],
    }
    note = (
        "Best known: of the same space in full where a stage tried every design, else after the "
        "local search. Time of this run, without designs known before."
    )
    return table_of("stages", "Stages", cells, note)


def search_gap(result: OptimisationResult, name: str) -> float | None:
    """Return the relative gap between the genetic algorithm's best and the best known design.

    The best known design comes from the local search, or from a grid search of the same problem.
    The gap is None without either, and for methods other than "ga".
    """
    stage = result.stages[name]
    problem = (stage.stage.space, stage.stage.objectives, stage.constraints)
    grid_searches = [
        other
        for other in result.stages.values()
        if other.stage.method == "grid"
        and (other.stage.space, other.stage.objectives, other.constraints) == problem
    ]
    if stage.stage.method != "ga" or not (grid_searches or result.study.polish):
        return None
    objective = stage.stage.objectives[0]
    # `found` and `best` are the rows of the optimum before and after the local search.
    assert stage.found is not None
    optima = [
        other.archive.value(objective, other.best)
        for other in (stage, *grid_searches)
        if other.best is not None
    ]
    best = float(min(optima))
    return float(stage.archive.value(objective, stage.found) - best) / abs(best)


def cost_table(findings: Findings) -> Table:
    """Return the unit prices, and the cost of each item of every design with its share."""
    accounts = [{item.name: item for item in d.analysed.cost_items} for d in findings.designs]
    totals = [sum(item.cost for item in account.values()) for account in accounts]
    # The tower's price per kg depends on its wall; that of the last design is shown.
    items = {name: item for account in accounts for name, item in account.items()}
    cells: dict[str, list] = {
        "Item": [*items, "Sum"],
        "Unit price [:.2f]": [*(item.price for item in items.values()), None],
        "Unit": [*(f"€/{item.unit.replace('m2', 'm²')}" for item in items.values()), ""],
    }
    for design, account, total in zip(findings.designs, accounts, totals, strict=True):
        costs = np.array([*(account[n].cost if n in account else 0.0 for n in items), total])
        cells[f"{design.label} [M€:.3f]"] = list(costs / 1e6)
        cells[f"Share, {design.label} [%:.0f]"] = list(100 * costs / total)
    note = "An optimum is only as good as these prices. A CostFile gives others."
    return replace(table_of("cost", "Cost by item", cells, note), whole=True)
