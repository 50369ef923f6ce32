"""The findings and assumptions of an optimisation, as sentences for its report."""

from __future__ import annotations

import numpy as np

from fowtio.optimisation.hull_designs import HullFileDesigns
from fowtio.optimisation.run import OptimisationResult, relative_values
from fowtio.optimisation.sensitivity import Findings, Sensitivity, binding, relative_objectives
from fowtio.optimisation.tables import (
    DIMENSION_LABELS,
    bound,
    lowered,
    percent,
    relative_of,
    said,
    unit,
    variable_label,
    why,
)
from fowtio.report.table import number
from model.design.quantities import LIFE, level_of, split_name
from model.design.space import DIMENSIONS

SLIGHT = 0.5  # per cent of the objective: smaller changes are reported as slight


def sensitivity_statement(result: OptimisationResult, findings: Findings, name: str) -> str:
    """Return what moving each variable alone shows, in a sentence."""
    objective, moved = result.stages[name].stage.objectives[0], findings.sensitivities[name]
    spans = {
        lowered(variable_label(s.variable)) + _slack_span(result, s): 100
        * s.change(objective)[np.isfinite(s.change(objective))]
        for s in moved
    }
    much = [f"{_span(v)} with {text}" for text, v in spans.items() if np.abs(v).max() >= SLIGHT]
    little = [f"{text} ({_span(v, 2)})" for text, v in spans.items() if np.abs(v).max() < SLIGHT]
    parts = [f"by {'; '.join(much)}"] if much else []
    parts += [f"by less than {SLIGHT:g} % with {'; '.join(little)}"] if little else []
    near = "; ".join(bound(c) for c in binding(result.stages[name], moved))
    return (
        f"Stage {name}, up to {max(int(np.abs(s.step).max()) for s in moved)} steps to either side:"
        f" {said(objective)} changes {', and '.join(parts)}. "
        + (f"Active or nearly active constraints: {near}." if near else "No constraint is active.")
    )


def _slack_span(result: OptimisationResult, moved: Sensitivity) -> str:
    """Describe line tautness over the range of a line length; empty for other variables."""
    if moved.variable.name != "line_length":
        return ""
    slack = result.model.line_slack(moved.designs)
    return f" (line length ratios of {slack.min():.3f} to {slack.max():.3f})"


def differences(result: OptimisationResult, findings: Findings) -> list[str]:
    """Return the differences from the published results, as sentences."""
    out = []
    for name, stage in result.stages.items():
        group = [f for f in findings.published if f.published.stage == name]
        if not group:
            continue
        for quantity in dict.fromkeys(n for f in group for n in f.published.values):
            out += _value_difference(
                name, quantity, [f for f in group if quantity in f.published.values]
            )
        for quantity, of in relative_objectives(result).items():
            out += _relative_difference(result, findings, name, quantity, of, group)
        out += [
            f"Stage {name}: published design {f.published.name} is infeasible here:"
            f" {why(f.broken)}."
            for f in group
            if f.broken
        ]
        out += (
            _optimum_difference(result, findings, name, group)
            if stage.best is not None
            else _front_difference(result, name, group)
        )
    return out


def _value_difference(name: str, quantity: str, group) -> list[str]:
    pairs = [
        (f, f.values[quantity], f.published.values[quantity])
        for f in group
        if np.isfinite(f.values[quantity])
    ]
    if not pairs:
        return []
    f, here, printed = pairs[0]
    one = f"design {f.published.name}: {number(here)} recomputed, {number(printed)} published"
    span = _span([percent(h, p) for _, h, p in pairs])
    of = f"of {len(pairs)} published designs " if len(pairs) > 1 else ""
    return [
        f"Stage {name}: {said(quantity)} [{unit(quantity) or '-'}] {of}differs from the source by"
        f" {span} ({one})."
    ]


def _relative_difference(result, findings, name: str, quantity: str, of: str, group) -> list[str]:
    """Compare the relative values of published designs, recomputed and as printed."""
    found = [
        (f, *relative_of(result, findings, f, quantity)) for f in group if f.published.stage != of
    ]
    found = [x for x in found if None not in x]
    if not found:
        return []
    f, ours, same, printed = found[0]
    span = _span([percent(x[2], x[3]) for x in found])
    return [
        f"Stage {name}: {said(quantity)} relative to the published optimum of stage {of} differs"
        f" from the source by {span} (design {f.published.name}: {same:.3f} recomputed,"
        f" {printed:.3f} published; {ours:.3f} relative to the computed optimum)."
    ]


def _optimum_difference(result, findings, name: str, group) -> list[str]:
    """Describe the differences between the computed and the published optimum."""
    stage, shown, out = result.stages[name], findings.shown[name], []
    for f in group:
        p = f.published
        moved = [
            f"{lowered(DIMENSION_LABELS[d])} {shown.design[k]:.4g} m here, {f.design[k]:.4g} m"
            " published"
            for k, d in enumerate(DIMENSIONS)
            if abs(shown.design[k] - f.design[k]) > 1e-6
        ]
        out.append(f"Stage {name}, optimum: {'; '.join(moved) or 'the published design'}.")
        objective = stage.stage.objectives[0]
        change = percent(shown.value(objective), f.values.get(objective))
        if change is not None:
            out.append(
                f"Stage {name}: {said(objective)} of the computed optimum differs by"
                f" {signed(change)} from that of the recomputed published design {p.name}."
            )
        if not {"anchor_radius", "line_length"} & {v.name for v in stage.space.variables}:
            continue
        ours, theirs = shown.value("line_slack"), float(result.model.line_slack(f.design[None])[0])
        word = "slacker" if ours > theirs else "tauter"
        out.append(
            f"Stage {name}: the ratio of line length to fairlead-anchor distance is {ours:.4f},"
            f" against {theirs:.4f} in published design {p.name}, so the lines are {word}."
            f"{_slack_before(result, findings, name)}{_slack_effect(result, findings, name)}"
        )
    return out


def _slack_before(result: OptimisationResult, findings: Findings, name: str) -> str:
    """Return how taut the picks are from which a reduced space came."""
    kind, _, of = result.stages[name].stage.space.partition(":")
    if kind != "reduced" or not len(result.stages[of].picks):
        return ""
    slack = result.model.line_slack(result.stages[of].archive.designs[result.stages[of].picks])
    listed = np.array([f.design for f in findings.published if f.published.stage == of])
    theirs = result.model.line_slack(listed) if len(listed) else None
    text = f" The selected designs of stage {of} have {slack.min():.4f} to {slack.max():.4f}"
    return text + (
        f", the published ones {theirs.min():.4f} to {theirs.max():.4f}."
        if theirs is not None
        else "."
    )


def _slack_effect(result: OptimisationResult, findings: Findings, name: str) -> str:
    """Return what the line length alone does to the objective about the optimum."""
    objective = result.stages[name].stage.objectives[0]
    moved = [s for s in findings.sensitivities[name] if s.variable.name == "line_length"]
    changes = [100 * c for s in moved for c in s.change(objective) if np.isfinite(c)]
    return (
        f" Varying the line length alone{_slack_span(result, moved[0])} changes {said(objective)}"
        f" by {_span(changes, 2)}."
        if changes
        else ""
    )


def _front_difference(result, name: str, group) -> list[str]:
    """Compare the selected designs and the Pareto front with the published designs."""
    stage = result.stages[name]
    s, a = stage.stage, stage.archive
    relative = relative_values(s, a, stage.picks, result.stages)
    out = []
    if s.relative_to in result.stages:
        spans = "; ".join(
            f"{said(n)} {_span([100 * (v - 1) for v in relative[:, k]])}"
            for k, n in enumerate(s.objectives)
        )
        out.append(
            f"Stage {name}: the {len(stage.picks)} selected designs relative to the optimum of"
            f" stage {s.relative_to}: {spans}."
        )
    theirs = np.array([[f.values.get(n, np.nan) for n in s.objectives] for f in group])
    front = np.stack([a.value(n, stage.front) for n in s.objectives], axis=1)
    beaten = np.all(front[:, None] <= theirs, axis=2) & np.any(front[:, None] < theirs, axis=2)
    beats = np.all(theirs <= front[:, None], axis=2) & np.any(theirs < front[:, None], axis=2)
    allowed = np.array([not f.broken for f in group])
    out.append(
        f"Stage {name}: of {len(group)} recomputed published designs,"
        f" {int((beats.any(axis=0) & allowed).sum())} are feasible and dominate a design of the"
        f" computed Pareto front; that front dominates {int(beaten.any(axis=0).sum())}."
    )
    return out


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
    """Return the assumptions of parametric hulls, and known differences from a publication."""
    study = result.study
    names = {
        *result.reference_values,
        *(n for s in result.stages.values() for n in s.archive.names),
    }
    out = []

    def theirs(text: str) -> str:
        return f"; the publication uses {text}" if study.published else ""

    if any(case.wind_speed and case.turbulence for case in study.states):
        out.append(
            "Turbulence is rotationally sampled by the three"
            f" blades{theirs('the spectrum of one point at the hub')}."
        )
        kinds = sorted({str(s.turbulence) for s in study.states if s.turbulence is not None})
        out.append(f"Turbulence (class of IEC 61400-1, or intensity): {', '.join(kinds)}.")
    if any("tower_moment" in n for n in names):
        out.append(
            "The tower-base moment sums the loads above the tower"
            f" base{theirs('the modal stiffness of the tower')}."
        )
    if any(split_name(n)[0].endswith("_peak") for n in names):
        out.append(
            "Drag is linearised for the relative velocity of each strip, and includes the wave"
            " drag"
            f" force{theirs('the hull velocity and global drag coefficients')}."
        )
    out.append(
        "Walls and ballast of the hull are those of the cost file"
        + (", inferred where the publication does not print them." if study.published else ".")
    )
    out.append(
        f"The seabed friction coefficient is {study.cost.line.seabed_friction:g}, as in the source"
        " model."
    )
    if any(level_of(n) == LIFE for n in names):
        seas = (
            ", whose seas are extremes of one year as in the publication,"
            if study.published
            else ""
        )
        out.append(
            f"Damage weights the study's load cases{seas} by their probability. It ranks"
            " designs, but does not give a fatigue life."
        )
    return out


def signed(value: float | None, decimals: int = 1) -> str:
    """Return a difference in per cent with its sign."""
    if value is None:
        return "–"
    text = f"{value:+.{decimals}f} %".replace("-", "−")
    return text if any(c in "123456789" for c in text) else text[1:]


def _span(values, decimals: int = 1) -> str:
    """Return a range of differences in per cent, or the one difference."""
    low, high = signed(min(values), decimals), signed(max(values), decimals)
    return low if low == high else f"{low} to {high}"
