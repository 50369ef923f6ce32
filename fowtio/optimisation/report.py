"""The report of an optimisation: HTML, workbook and figures."""

from __future__ import annotations

from dataclasses import replace

from fowtio.alerts import ERROR, WARNING, Alert, by_severity
from fowtio.checks import all_alerts
from fowtio.lifetime.fatigue.basis import basis_alerts
from fowtio.optimisation import tables
from fowtio.optimisation.evaluate import needed_cases
from fowtio.optimisation.figures import drawings
from fowtio.optimisation.output import optimisation_data
from fowtio.optimisation.run import OptimisationResult
from fowtio.optimisation.sensitivity import Findings
from fowtio.optimisation.statements import assumptions, differences, sensitivity_statement, signed
from fowtio.optimisation.tables import label, percent, unit
from fowtio.report.document import Bullets, Card, Cover, Document, Figures, Section
from fowtio.report.table import Table, number
from model.design.quantities import LIFE, level_of


def optimisation_document(result: OptimisationResult, findings: Findings) -> Document:
    """Return the searches, optima, cost and published designs of an optimisation."""
    shown = _report_tables(result, findings)
    optima, searches, *load_cases = shown["Optima"]
    published = [tables.relative_table(result, findings), tables.published_table(findings)]
    return Document(
        name="optimisation",
        title=result.study.title,
        cover=Cover(
            kind="Design optimisation",
            origin=f"Optimisation file {result.study.path.name}",
            cards=_cards(result),
        ),
        alerts=_alerts(result, findings),
        summary=[searches, optima, *load_cases, shown["Cost"][0], *published],
        sections=_sections(result, findings, shown),
        sheets=list(shown.items()),
        drawings=lambda: drawings(result, findings),
        data=optimisation_data(result, findings),
    )


def _alerts(result: OptimisationResult, findings: Findings) -> list[Alert]:
    """Return the objections of `loads` to the fatigue table, and those of `run` to the optima."""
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
        design, cases = (
            shown.analysed,
            needed_cases(result.study, result.stages[name].archive.names),
        )
        alerts += [
            replace(alert, message=f"Stage {name}: {alert.message}")
            for alert in all_alerts(design.model, design.analyse(cases))
            if alert.severity in (ERROR, WARNING)
        ]
    return by_severity(alerts)


def _report_tables(result: OptimisationResult, findings: Findings) -> dict[str, list[Table]]:
    """Return all tables by the sheet of the workbook that they stand in."""
    stages = {f"Stage {n}": _stage_tables(result, findings, n) for n in result.stages}
    compared = (
        tables.beside_table(result, findings),
        tables.relative_table(result, findings),
        tables.published_table(findings),
    )
    return {
        "Optima": [
            tables.optima_table(result, findings),
            tables.search_table(result),
            *filter(None, [tables.load_case_table(result, findings)]),
        ],
        **stages,
        "Sensitivities": [
            tables.sensitivity_table(result, findings, n) for n in findings.sensitivities
        ],
        "Cost": [tables.cost_table(findings), tables.quantity_table(findings)],
        "Published": [table for table in compared if table],
    }


def _stage_tables(result: OptimisationResult, findings: Findings, name: str) -> list[Table]:
    """Return the tables of a stage: what it found, its constraints, its front, why designs
    failed.
    """
    stage = result.stages[name]
    limits = [tables.constraint_table(result, findings, name)] if stage.constraints else []
    failures = tables.failure_table(stage)
    if stage.best is not None:
        return [tables.optimum_table(result, findings, name), *limits, failures]
    picks, front = (tables.front_table(result, name, picked=p) for p in (True, False))
    return [picks, *limits, front, failures]


def _sections(
    result: OptimisationResult, findings: Findings, shown: dict[str, list[Table]]
) -> list[Section]:
    """Return the sections of the report."""
    optima, searches, *checked = shown["Optima"]
    title = "Optima beside the reference"
    out = [Section(title, (optima, *checked, Figures(["hulls", "lines"]), searches))]
    for name, stage in result.stages.items():
        group = shown[f"Stage {name}"]
        open_ones = len(group) - (1 if stage.best is not None else 2)
        kinds = ("evolution", "variables", "pareto", "parallel")
        figures = Figures([f"{kind}_{name}" for kind in kinds])
        out.append(
            Section(f"Stage {name}", [*group[:open_ones], figures], fold=tuple(group[open_ones:]))
        )
    words = [sensitivity_statement(result, findings, n) for n in findings.sensitivities]
    around = Figures([f"sensitivity_{n}" for n in findings.sensitivities])
    compared = shown["Published"]
    return [
        *out,
        Section(
            "Around the optima",
            (Bullets("", words), around) if words else (),
            fold=tuple(shown["Sensitivities"]),
        ),
        Section("Cost", (shown["Cost"][0], Figures(["cost"])), fold=(shown["Cost"][1],)),
        Section(
            "Ours and the published",
            (Bullets("", differences(result, findings)), *compared) if compared else (),
        ),
        Section("Assumptions", (Bullets("", assumptions(result)),)),
    ]


def _cards(result: OptimisationResult) -> list[Card]:
    """Return the key numbers: the optimum or the range of the picks of every stage, how much was
    evaluated.
    """
    out = []
    for name, stage in result.stages.items():
        for objective in stage.stage.objectives:
            base = result.reference_values.get(objective)
            rows = [stage.best] if stage.best is not None else stage.picks
            values = stage.archive.value(objective, rows)
            change = " to ".join(
                dict.fromkeys(signed(percent(v, base)) for v in (values.min(), values.max()))
            )
            shown = " to ".join(
                dict.fromkeys(number(float(v), "", None) for v in (values.min(), values.max()))
            )
            kind = "optimum" if stage.best is not None else f"{len(rows)} picks"
            out.append(
                Card(
                    label=f"{label(objective, False)} ({name})",
                    value=f"{shown} {unit(objective)}".strip(),
                    note=f"{kind}, {change} from the reference",
                )
            )
    total = sum(len(s.archive.violation) for s in result.stages.values())
    out.append(
        Card(
            label="Designs evaluated",
            value=number(float(total), "", 0),
            note=(
                f"in {sum(s.seconds for s in result.stages.values()):.0f} s, designs known before"
                " included"
            ),
        )
    )
    return out
