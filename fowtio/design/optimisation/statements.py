"""The findings and assumptions of an optimisation, as sentences for its report."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.design.optimisation.hull_designs import HullFileDesigns
from fowtio.design.optimisation.run import OptimisationResult
from fowtio.design.optimisation.sensitivity import Findings, Sensitivity, binding
from fowtio.design.optimisation.tables import bound, lowered, name_in_sentence, variable_label
from model.sizing.quantities import LIFE, level_of, split_name

SLIGHT = 0.5  # per cent of the objective: smaller changes are reported as slight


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
    if moved.variable.name != "line_length":
        return ""
    slack = result.model.line_slack(moved.designs)
    return f" (line length ratios of {slack.min():.3f} to {slack.max():.3f})"


def assumptions(result: OptimisationResult) -> list[str]:
    """Return the assumptions of an optimisation."""
    study = result.study
    common = [
        (
            "Surge, pitch, nacelle acceleration and tower-base moment are those of the worst "
            "horizontal direction, and tensions are the largest of all lines."
        ),
        (
            f"Anchors are sized by {study.cost.safety:g} times the load at the mean offset of load"
            f" case {study.cost_case}; prices are those of {study.cost.path.name}."
        ),
    ]
    if not isinstance(result.model, HullFileDesigns):
        return [*_of_parametric(result), *common]
    return [
        f"Every design is made from {result.model.hull_file.name} as by `fowtio init`, and solved "
        "in closed loop. Ballast, moorings and legs follow from its dimensions unless the file "
        "gives them.",
        f"Fatigue is evaluated in {len(study.fatigue_cases)} load cases with their probabilities.",
        *common,
        *result.model.proposal({}).notes,
    ]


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
