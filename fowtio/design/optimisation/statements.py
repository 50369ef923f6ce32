"""The findings and assumptions of an optimisation, as sentences for its report."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

import numpy as np

from fowtio.alerts import ATTENTION, FAILED, Verdict, first_few, with_count
from fowtio.design.optimisation.hull_designs import HullFileDesigns
from fowtio.design.optimisation.labels import bound, lowered, name_in_sentence, variable_label
from fowtio.design.optimisation.limits import limits_of
from fowtio.design.optimisation.parametric_designs import ParametricDesigns
from fowtio.design.optimisation.results import OptimisationResult, StageResult, Unfinished
from fowtio.design.optimisation.rounds import why_infeasible
from fowtio.design.optimisation.sensitivity import Findings, Sensitivity, binding
from fowtio.design.optimisation.tables import active_label, percent
from fowtio.lifetime.verdict.stability import stability_assumptions
from fowtio_model.sizing.cost import CostItem, total_cost
from fowtio_model.sizing.quantities import LIFE, level_of, split_name

OF_THESIS = (
    "These searches have the constraints of the source thesis, and not the design criteria. Drag,"
    " turbulence and tower loads are modelled as elsewhere in fowtio, and not as in the thesis. The"
    " verdicts are those of fowtio loads --as-is in the same load cases."
)
SLIGHT = 0.5  # per cent of the objective: smaller changes are reported as slight


def stage_verdict(result: OptimisationResult, findings: Findings, name: str) -> Verdict:
    """Return the design verdict of a stage's design, unless it violates another constraint."""
    stage, verdict = result.stages[name], findings.shown[name].verdict
    if (check := stage.verification) and check.meets_criteria and stage.violations:
        reason = f"it has {'; '.join(stage.violations)}. Apart from that, {verdict.reason}"
        verdict = Verdict(result=FAILED, title="The design fails:", reason=reason)
    if len(result.stages) == 1:
        return verdict
    return replace(verdict, title=f"Stage {name}. {verdict.title}")


def unfinished_verdict(unfinished: Unfinished) -> Verdict:
    """Return the notice that a search has not ended."""
    reason = f"stage {unfinished.stage.name} has not ended."
    if unfinished.archive and unfinished.leader is not None:
        designs = with_count(len(unfinished.archive.violation), "design")
        reason += f" Its present search has tried {designs}, and has verified none."
    reason += " If the command was interrupted, repeat it to continue."
    return Verdict(result=ATTENTION, title="The search is unfinished:", reason=reason)


def outcome_statement(result: OptimisationResult, findings: Findings, name: str) -> str:
    """Return the cost of a stage's design against the reference, and what limits it."""
    stage = result.stages[name]
    cost, start = findings.shown[name].analysed.value("cost"), result.reference_values["cost"]
    text = f"The design costs {cost:.3f} M€, against {start:.3f} M€ of the starting design"
    text += f" ({signed(percent(cost, start))})."
    text += f" {_largest_costs(findings.shown[name].analysed.cost_items)}"
    is_final = not (result.unfinished and result.unfinished.stage is stage.stage)
    if is_final and not (stage.passes or stage.archive.feasible[stage.shown]):
        text += (
            " This design only comes closest, because"
            f" {why_infeasible(stage.archive)}. Vary what the next steps name, or widen the bounds."
        )
    elif not (stage.passes or result.study.must_pass):
        text += " The criteria were no constraints of the search; see MustPass."
    if is_final and stage.is_cut_short:
        text += (
            " The search ended at its limit of designs, so a better one may exist. To continue it,"
            " raise Designs in the table STAGES and repeat the command."
        )
    if failed := findings.shown[name].loads.loads.failed:
        names = first_few(dict.fromkeys(case.name for case, _ in failed))
        text += f" There is no result for {names}. Settle these with OpenFAST, and omit their DLCs."
    return f"{text} Active constraints: {'; '.join(active_limits(stage)) or 'none'}."


def _largest_costs(items: Sequence[CostItem]) -> str:
    """Return a sentence on the three items that cost most, with their shares and unit prices."""
    largest = sorted(items, key=lambda item: -item.cost)[:3]
    shares = (
        f"{lowered(item.name)} {100 * item.cost / total_cost(items):.0f} % at {item.price:.2f}"
        f" €/{item.unit}"
        for item in largest
    )
    return f"The largest shares are: {', '.join(shares)}."


def active_limits(stage: StageResult) -> list[str]:
    """Return the constraints and the bounds of variables at which a stage's design lies."""
    return [lowered(active_label(limit)) for limit in limits_of(stage)]


def sensitivity_statement(result: OptimisationResult, findings: Findings, name: str) -> str:
    """Return sentences on how the objective of the stage `name` changes with each variable.

    Each variable alone is moved some grid steps from the optimum.
    """
    objective = result.stages[name].stage.objectives[0]
    sensitivities = findings.sensitivities[name]
    spans = {}  # changes of the objective [%] by the description of the variable
    for sensitivity in sensitivities:
        variable = lowered(variable_label(sensitivity.variable)) + _slack_span(result, sensitivity)
        change = sensitivity.change(objective)
        spans[variable] = 100 * change[np.isfinite(change)]

    large_effects = [
        f"{_span(changes)} with {text}"
        for text, changes in spans.items()
        if np.abs(changes).max() >= SLIGHT
    ]
    slight_effects = [
        f"{text} ({_span(changes, decimals=2)})"
        for text, changes in spans.items()
        if np.abs(changes).max() < SLIGHT
    ]
    parts = []
    if large_effects:
        parts.append(f"by {'; '.join(large_effects)}")
    if slight_effects:
        parts.append(f"by less than {SLIGHT:g} % with {'; '.join(slight_effects)}")

    active = "; ".join(bound(c) for c in binding(result.stages[name], sensitivities))
    steps = max(int(np.abs(s.step).max()) for s in sensitivities)
    return (
        f"Stage {name}, up to {steps} steps to either side:"
        f" {name_in_sentence(objective)} changes {', and '.join(parts)}. "
        + (
            f"Active or nearly active constraints: {active}."
            if active
            else "No constraint is active."
        )
    )


def _slack_span(result: OptimisationResult, moved: Sensitivity) -> str:
    """Describe line tautness over the range of a line length; empty for other variables."""
    if moved.variable.name != "line_length" or not isinstance(result.model, ParametricDesigns):
        return ""
    slack = result.model.line_slack(moved.designs)
    return f" (line length ratios of {slack.min():.3f} to {slack.max():.3f})"


def assumptions(result: OptimisationResult) -> list[str]:
    """Return the assumptions of an optimisation."""
    study = result.study
    anchor_load = "their load under the largest thrust, with current and wave drift"
    if study.cost_case:
        anchor_load = f"the load at the mean offset of load case {study.cost_case}"
    anchor_load = f"{study.cost.safety:g} times {anchor_load}"
    if study.hull:
        anchor_load = f"AnchorFactor times their design tension, but at least by {anchor_load}"
    common = [
        (
            "Surge, pitch, nacelle acceleration and tower-base moment are those of the worst "
            "horizontal direction, and tensions are the largest of all lines."
        ),
        f"Anchors are sized by {anchor_load}; prices are those of {study.cost.path.name}.",
    ]
    if not isinstance(result.model, HullFileDesigns):
        return [*_of_parametric(result), *common]
    return [
        f"Every design is made from {result.model.hull_file.name} as by `fowtio init`, in"
        f" {study.cost.depth:g} m of water. Ballast, moorings and legs follow from its dimensions"
        " unless the file gives them.",
        *(text for name, stage in result.stages.items() for text in _of_search(name, stage)),
        *common,
        "The search has approximate hydrodynamic coefficients. The verdict has "
        + ("those of Capytaine." if study.coefficients == "bem" else "them too; see Coefficients."),
    ]


def _of_search(name: str, stage: StageResult) -> Iterator[str]:
    """Yield the load cases and the controller with which a stage has found its design."""
    if stage.model.study.must_pass and not stage.model.basis.is_complete:
        cases = ", ".join(case.name for case in stage.model.basis.cases)
        yield f"The search of stage {name} judged its designs in the load cases {cases}."
    if stage.verification:
        yield f"Controller of stage {name}: {stage.verification.study.note}"
        yield from stability_assumptions(stage.verification.loads.loads.model)


def _of_parametric(result: OptimisationResult) -> list[str]:
    """Return the assumptions of parametric hulls."""
    study = result.study
    names = result.quantities
    out = []

    if any(case.wind_speed and case.turbulence for case in study.cases):
        out.append("Turbulence is rotationally sampled by the three blades.")
        kinds = sorted({str(s.turbulence) for s in study.cases if s.turbulence is not None})
        out.append(f"Turbulence (class of IEC 61400-1, or intensity): {', '.join(kinds)}.")
    if any("tower_moment" in n for n in names):
        out.append("The tower-base moment sums the loads above the tower base.")
    if any(split_name(n)[0].endswith("_peak") for n in names):
        out.append(
            "Drag is linearised for the relative velocity of each strip, and includes the wave"
            " drag force."
        )
    out.append("Walls and ballast of the hull are those of the cost file.")
    out.append(
        f"The seabed friction coefficient is {study.cost.line.seabed_friction:g}, as in the source"
        " model."
    )
    if any(level_of(n) == LIFE for n in names):
        out.append(
            "Damage weights the study's load cases by their probability. It ranks"
            " designs, but does not give a fatigue life."
        )
    return out


def signed(value: float | None, decimals: int = 1) -> str:
    """Return a difference in per cent with its sign."""
    if value is None:
        return "–"
    text = f"{value:+.{decimals}f} %".replace("-", "−")
    return text if any(c in "123456789" for c in text) else text[1:]


def _span(values: Sequence[float] | np.ndarray, decimals: int = 1) -> str:
    """Return a range of differences in per cent, or the one difference."""
    low, high = signed(min(values), decimals), signed(max(values), decimals)
    return low if low == high else f"{low} to {high}"
