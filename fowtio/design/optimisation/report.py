"""The report of an optimisation: HTML, workbook, figures, and JSON in SI units."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

import numpy as np

from fowtio.alerts import FAILED, INFO, WARNING, Alert, by_severity, with_count
from fowtio.design.optimisation import tables
from fowtio.design.optimisation.archive import failed_constraints
from fowtio.design.optimisation.design import Design
from fowtio.design.optimisation.evaluate import needed_cases
from fowtio.design.optimisation.labels import label, unit
from fowtio.design.optimisation.limits import Bound, Explanation
from fowtio.design.optimisation.results import OptimisationResult, StageResult, relative_values
from fowtio.design.optimisation.sensitivity import Findings, Sensitivity, Shown
from fowtio.design.optimisation.statements import (
    OF_THESIS,
    active_limits,
    assumptions,
    outcome_statement,
    sensitivity_statement,
    signed,
    stage_verdict,
    unfinished_verdict,
)
from fowtio.design.optimisation.tables import percent
from fowtio.design.optimisation.verification import LEAST_MARGIN
from fowtio.lifetime.fatigue.basis import basis_alerts
from fowtio.lifetime.verdict.criteria import verdict_table
from fowtio.lifetime.verdict.design_basis import design_basis
from fowtio.lifetime.verdict.report import criterion_data, next_steps
from fowtio.report.document import Block, Bullets, Card, Cover, Document, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.table import Table, number, table_of
from fowtio.results.checks import all_alerts
from fowtio_model.sizing.quantities import LIFE, QUANTITIES, Constraint, level_of, split_name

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
    **dict.fromkeys(
        ("ga_gap", "relative", "margin", "effect", "utilisation", "at_most", *tables.CHECKED), "-"
    ),
    **dict.fromkeys(
        ("generations", "seed", "realisations", "sampling_tolerance", "wind_grid"), "-"
    ),
    **dict.fromkeys(("frequency_count", "tolerance", "max_iterations"), "-"),
    "frequencies": "Hz",
    "duration": "s",
    **dict.fromkeys(("evaluations", "feasible", "designs"), "designs"),
    **dict.fromkeys(("limit", "value", "relaxed_by"), "that of its quantity"),
    **dict.fromkeys(("objective", "saving"), "that of the stage's objective"),
    **dict.fromkeys(("variable_value", "widened_by"), "that of its variable"),
    "unexplained": "-",
    "cost_items": "EUR",
    "quantity": "that of its cost item",
    "price": "EUR per unit of its cost item",
    "share": "-",
    "seconds": "s",
    "step": "steps of the grid",
}


def optimisation_document(result: OptimisationResult, findings: Findings) -> Document:
    """Return the searches, optima and cost of an optimisation."""
    sheets = _report_tables(result, findings)
    optima, searches, *_ = sheets["Optima"]
    verdicts = [stage_verdict(result, findings, name) for name in result.stages]
    lead = [f"{verdict.title} {verdict.reason}" for verdict in verdicts]
    summary: list[Block] = [replace(optima, whole=True)]
    summary += [tables.limits_table(result, n, why) for n, why in findings.explanations.items()]
    if result.study.hull is None:
        outcomes = [OF_THESIS]
        lead, summary = [], [*summary, searches, " ".join([OF_THESIS, *lead])]
    else:
        outcomes = [outcome_statement(result, findings, name) for name in result.stages]
        lead = list(map("{} {}".format, lead, outcomes, strict=True))
        for name, shown in findings.shown.items():
            directions = shown.loads.directions.statement(shown.loads.loads.all_cases)
            summary += [_verdict_table(name, shown), directions, next_steps(shown.loads)]
            summary += [design_basis(shown.loads).summary]
    on_cover: list[Block] = [*outcomes, *(summary if result.study.hull else ())]
    if result.unfinished:
        notice, leader = unfinished_verdict(result.unfinished), tables.leader_table(result)
        verdicts.insert(0, notice)
        lead.insert(0, f"{notice.title} {notice.reason}")
        on_cover.insert(0, leader)
        summary.insert(0, leader)
    return Document(
        name="optimisation",
        title=result.study.title,
        cover=Cover(
            kind="Design optimisation",
            origin=f"Optimisation file {result.study.path.name}",
            verdicts=verdicts,
            one_page=result.study.hull is not None,
            tables=on_cover,
            cards=_cards(result),
        ),
        alerts=_alerts(result, findings),
        lead="\n\n".join(lead),
        summary=summary,
        passed=not result.unfinished and all(stage.passes for stage in result.stages.values()),
        sections=_sections(result, findings, sheets),
        sheets=list(sheets.items()),
        drawings=lambda: _drawings(result, findings),
        data=_data(result, findings),
    )


def _verdict_table(name: str, shown: Shown) -> Table:
    table = verdict_table(shown.loads.criteria.values(), lambda case: case.name)
    count = with_count(len(shown.loads.loads.all_cases), "load case")
    if shown.verification and shown.verification.lacks_shutdowns:
        count += ", without shutdowns"
    return replace(table, name=f"verdict_{name}", title=f"Stage {name}: design verdict in {count}")


_OF_FREQUENCIES = ("frequency_grid", "unresolved_resonance", "sea_spectrum")


def _alerts(result: OptimisationResult, findings: Findings) -> list[Alert]:
    """Return the alerts about the fatigue load cases, and about the design of each stage.

    They are those of `fowtio loads` and `fowtio run`, with remedies for an optimisation file.
    """
    alerts: list[Alert] = []
    if any(level_of(n) == LIFE for stage in result.stages.values() for n in stage.archive.names):
        for alert in basis_alerts(result.study.fatigue_cases):
            remedy = alert.remedy
            if alert.code == "fatigue_hours":
                remedy = (
                    "Use the lifetime quantities to rank designs only, or let Share add up to 1."
                )
            alerts.append(replace(alert, remedy=remedy))

    for name, shown in findings.shown.items():
        prefix = f"Stage {name!r}: " if len(result.study.stages) > 1 else ""
        design = shown.analysed
        cases = needed_cases(result.study, result.stages[name].archive.names)
        if shown.verification:
            of_run = [*shown.loads.alerts, *_verdict_alerts(shown)]
        else:
            of_run = [*all_alerts(design.model, design.analyse(cases))]
        for alert in of_run:
            remedy = alert.remedy
            if alert.code in _OF_FREQUENCIES and design.settings.frequencies:
                remedy = "If these channels matter, extend or refine the bands of FREQUENCIES."
            if alert.severity != INFO:
                kind, message = alert.kind and f"{alert.kind}_of_{name}", prefix + alert.message
                alerts.append(replace(alert, kind=kind, message=message, remedy=remedy))

    # The terminal has room for few alerts, so faults of the designs lead among those of one rank.
    alerts.sort(key=lambda alert: alert.code != "margin")
    return by_severity(alerts)


def _verdict_alerts(shown: Shown) -> Iterator[Alert]:
    """Yield the warnings that the design fails, and that its controller has little margin."""
    if shown.verification and (study := shown.verification.study).margin < LEAST_MARGIN:
        message = (
            "The design's results in wind are unreliable, because its speed loop is unstable or"
            f" nearly so. {study.note}"
        )
        remedy = "Let optimise tune the controller, or try other gains with fowtio tune."
        yield Alert(severity=WARNING, code="margin", message=message, remedy=remedy)
    if shown.verdict.result == FAILED:
        failed = [row.name.lower() for row in shown.loads.criteria.values() if row.result == FAILED]
        message = f"The design fails its verdict: {', '.join(failed) or 'unstable controller'}."
        yield Alert(severity=WARNING, code="no_design", message=message)


def _report_tables(result: OptimisationResult, findings: Findings) -> dict[str, list[Table]]:
    """Return all tables by the sheet of the workbook that they stand in."""
    stages = {f"Stage {n}": _stage_tables(result, findings, n) for n in result.stages}
    unfinished: dict[str, list[Table]] = {}
    if result.unfinished:
        notice = unfinished_verdict(result.unfinished)
        state = table_of("unfinished", "State", {"Search": [f"{notice.title} {notice.reason}"]})
        unfinished["Unfinished"] = list(filter(None, [state, tables.leader_table(result)]))
    return {
        **unfinished,
        "Optima": [
            tables.optima_table(result, findings),
            tables.search_table(result),
            *(tables.limits_table(result, n, why) for n, why in findings.explanations.items()),
            *(_verdict_table(name, shown) for name, shown in findings.shown.items()),
        ],
        **stages,
        "Cost": [tables.cost_table(findings)],
    }


def _stage_tables(result: OptimisationResult, findings: Findings, name: str) -> list[Table]:
    """Return the tables of a stage: selected designs, constraints, Pareto front and failures."""
    stage = result.stages[name]
    limits = [tables.constraint_table(result, findings, name)] if stage.constraints else []
    limits += [tables.rounds_table(result, name)] if stage.rounds else []
    failures = tables.failure_table(stage)
    if stage.best is not None:  # one objective, and so no Pareto front
        return [*limits, failures]
    picks, front = (tables.front_table(result, name, picked=p) for p in (True, False))
    return [picks, *limits, front, failures]


def _drawings(result: OptimisationResult, findings: Findings) -> Iterable[Drawing]:
    from fowtio.design.optimisation.figures import drawings  # loads matplotlib

    return drawings(result, findings)


def _sections(
    result: OptimisationResult, findings: Findings, sheets: dict[str, list[Table]]
) -> list[Section]:
    """Return the sections of the report; `sheets` has its tables, as from `_report_tables`."""
    optima, searches, *of_designs = sheets["Optima"]
    title = "Optima and reference design"
    not_on_cover = () if result.study.hull else (optima, *of_designs)
    sections = [Section(title, (*not_on_cover, Figures(group="designs"), searches))]
    for name, stage in result.stages.items():
        group = sheets[f"Stage {name}"]
        # The last tables are folded away: the failures and, if there is one, the Pareto front.
        unfolded = len(group) - (1 if stage.best is not None else 2)
        figures = Figures(group=name)
        sections.append(
            Section(f"Stage {name}", [*group[:unfolded], figures], fold=tuple(group[unfolded:]))
        )
    statements = [sensitivity_statement(result, findings, n) for n in findings.sensitivities]
    return [
        *sections,
        Section("Sensitivity of the optima", [Bullets("", statements)] if statements else []),
        Section("Cost", sheets["Cost"]),
        Section("Assumptions", (Bullets("", assumptions(result)),)),
    ]


def _cards(result: OptimisationResult) -> list[Card]:
    """Return the key figures: optimum or selected range of each stage, and evaluation count."""
    cards = []
    for name, stage in result.stages.items():
        for objective in stage.stage.objectives:
            reference = result.reference_values.get(objective)
            values = stage.archive.value(objective, stage.selected)
            values[stage.selected == stage.shown] = stage.value(objective)
            value_ends = values.min(), values.max()
            # Equal ends of a range are written once.
            change = " to ".join(dict.fromkeys(signed(percent(v, reference)) for v in value_ends))
            value_range = " to ".join(dict.fromkeys(map(number, value_ends)))
            best = "best so far" if result.unfinished or stage.is_cut_short else "optimum"
            best = best if stage.passes else "not passed"
            kind = best if stage.best is not None else f"{len(values)} picks"
            cards.append(
                Card(
                    label=f"{label(objective, case=False)} ({name})",
                    value=f"{value_range} {unit(objective)}".strip(),
                    note=f"{kind}, {change} from the reference",
                )
            )
    searches = [search for stage in result.stages.values() for search in stage.rounds or [stage]]
    if not searches:
        return cards
    total = sum(len(search.archive.violation) for search in searches)
    cards.append(
        Card(
            label="Designs evaluated",
            value=number(total, "", decimals=0),
            note=f"in all runs; this run searched for {sum(s.seconds for s in searches):.0f} s",
        )
    )
    return cards


def _data(result: OptimisationResult, findings: Findings) -> dict:
    """Return the reference and the stages as JSON data."""

    return {
        "file": result.study.path,
        "title": result.study.title,
        "settings": result.model.settings,
        "reference": {
            **_dimensions(result, findings.reference.design),
            "values": _values(result.reference_values),
            **_checked(findings.reference.analysed),
            **_cost(findings.reference),
        },
        "stages": {n: _stage(result, findings, n) for n in result.stages},
        "assumptions": assumptions(result),
        "units": {
            **_UNITS,
            **result.dimensions,
            "values": {n: _si_unit(n) for n in sorted(result.quantities)},
        },
    }


def _si(name: str, value: float | None) -> float | None:
    """Return a quantity in SI from the unit of the reports."""
    return None if value is None else value / QUANTITIES[split_name(name)[0]].factor


def _si_unit(name: str) -> str:
    text = QUANTITIES[split_name(name)[0]].unit
    return _SI.get(text, text)


def _values(values: Mapping[str, float]) -> dict[str, float | None]:
    return {name: _si(name, value) for name, value in values.items()}


def _dimensions(result: OptimisationResult, design: np.ndarray) -> dict[str, float]:
    """Return the dimensions of a design by name, in the units of their file."""
    return dict(zip(result.dimensions, design, strict=True))


def _checked(design: Design) -> dict[str, float]:
    """Return the frequency margin and the use of the anchors in the load case of the cost."""
    case = design.study.cost_case
    return {name: design.value(f"{name}:{case}") for name in tables.CHECKED if case}


def _cost(shown: Shown) -> dict[str, dict]:
    """Return the cost of each item, and how much of it is bought at what price."""
    account = shown.analysed.cost_items
    total = sum(item.cost for item in account)
    return {
        "cost_items": {i.name: i.cost for i in account},
        "cost_quantities": {
            i.name: {
                "quantity": i.quantity,
                "unit": i.unit,
                "price": i.price,
                "share": i.cost / total,
            }
            for i in account
        },
    }


def _design(result: OptimisationResult, stage: StageResult, row: int) -> dict:
    a = stage.archive
    row_values = map(stage.value, a.names) if row == stage.shown else a.values[row]
    values = _values(dict(zip(a.names, row_values, strict=True)))
    return {**_dimensions(result, a.designs[row]), "values": values}


def _stage(result: OptimisationResult, findings: Findings, name: str) -> dict:
    """Return the settings and results of a stage as data for the JSON file.

    Designs are identified by their rows in the archive of all evaluations. `found` is the best of
    the search, and `best` that after the local search; both are None with several objectives.
    """
    stage = result.stages[name]
    shown = findings.shown[name]
    definition = stage.stage
    archive = stage.archive
    pareto = {row: _design(result, stage, row) for row in stage.front}
    if definition.relative_to in result.stages and pareto:
        relative = relative_values(
            definition, archive, stage.front, result.stages, result.reference_values
        )
        for design, values in zip(pareto.values(), relative, strict=True):
            design["relative"] = dict(zip(definition.objectives, values, strict=True))
    best = None if stage.best is None else _design(result, stage, stage.best)
    sensitivities = findings.sensitivities.get(name, ())
    return {
        "verdict": stage_verdict(result, findings, name),
        "lacks_shutdowns": bool(stage.verification and stage.verification.lacks_shutdowns),
        "criteria": [criterion_data(row) for row in shown.loads.criteria.values()],
        "active": active_limits(stage),
        "limits": _limits(definition.objectives[0], findings.explanations.get(name)),
        "rounds": [_design(result, r, r.shown) | {"passes": r.passes} for r in stage.rounds],
        "method": definition.method,
        "objectives": definition.objectives,
        "space": definition.space,
        "optimum": None if best is None else {d: best[d] for d in result.dimensions},
        "values": None if best is None else best["values"],
        "search_best": None if stage.found is None else _design(result, stage, stage.found),
        "ga_gap": tables.search_gap(result, name),
        "evaluations": len(archive.violation),
        "feasible": archive.feasible.sum(),
        "generations": len(archive.generations),
        "seed": definition.seed,
        "seconds": stage.seconds,
        "constraints": [_constraint(c, stage) for c in stage.constraints],
        "failures": [{"reason": text, "designs": n} for text, n in failed_constraints(archive)],
        "pareto": list(pareto.values()),
        "picks": [pareto[row] for row in stage.picks],
        "sensitivity": [_sensitivity(definition.objectives[0], m) for m in sensitivities],
        **_checked(shown.analysed),
        **_cost(shown),
    }


def _limits(objective: str, explanation: Explanation | None) -> dict | None:
    """Return the active limits with what relaxing each would save, as data for the JSON file."""
    if explanation is None:
        return None
    constraints, bounds = [], []
    for relaxation in explanation.relaxations:
        limit, saving = relaxation.of, _si(objective, relaxation.saving)
        if isinstance(limit, Bound):
            side = "upper" if limit.is_upper else "lower"
            where = {"variable": limit.variable.name, "side": side}
            bounds.append(where | {"widened_by": relaxation.step, "saving": saving})
            continue
        constraints.append(
            {
                "quantity": limit.quantity,
                "parts": [part.quantity for part in relaxation.parts],
                "holds_up": [variable.name for variable in relaxation.holds_up],
                "holds_down": [variable.name for variable in relaxation.holds_down],
                "relaxed_by": _si(limit.quantity, relaxation.step),
                "saving": saving,
            }
        )
    return {"constraints": constraints, "bounds": bounds, "unexplained": explanation.unexplained}


def _constraint(constraint: Constraint, stage: StageResult) -> dict:
    """Return a constraint with the value and the margin of a design, in SI for the JSON file."""
    name, value = constraint.quantity, stage.value(constraint.quantity)
    return {
        "quantity": name,
        "relation": constraint.relation,
        "limit": _si(name, constraint.limit),
        "value": _si(name, value),
        "margin": tables.margin(constraint, value) / 100,
    }


def _sensitivity(objective: str, sensitivity: Sensitivity) -> dict:
    """Return the objective over the steps of one variable, as data for the JSON file.

    "not_allowed" names, for each grid step from the optimum, the constraints that it violates.
    """
    return {
        "variable": sensitivity.variable.name,
        "relative_to": sensitivity.variable.relative_to,
        "step": sensitivity.step,
        "variable_value": sensitivity.value,
        "objective": [_si(objective, value) for value in sensitivity.of(objective)],
        "not_allowed": [tables.why(broken) for broken in sensitivity.broken],
    }
