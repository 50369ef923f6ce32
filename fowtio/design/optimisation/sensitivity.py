"""Evaluations for the report: optima and their sensitivities."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.alerts import Verdict
from fowtio.design.optimisation.design import Design
from fowtio.design.optimisation.evaluate import evaluate
from fowtio.design.optimisation.limits import Explanation, explain, is_active
from fowtio.design.optimisation.results import OptimisationResult, StageResult
from fowtio.design.optimisation.verification import Verification
from fowtio.lifetime.verdict.study import FatigueStudy
from fowtio.progress import log
from fowtio_model.sizing.quantities import Constraint, Evaluation
from fowtio_model.sizing.space import DesignSpace, DesignVariable

OUTSIDE = "outside the stage's reduced space"


@dataclass(frozen=True, eq=False, kw_only=True)
class Shown:
    """A design that tables and figures compare with others.

    Attributes
    ----------
    verification : Verification or None
        That of a winner with a hull file.
    """

    label: str
    analysed: Design
    verification: Verification | None = None

    @property
    def loads(self) -> FatigueStudy:
        """The loads in all load cases of its verdict."""
        return self.verification.loads if self.verification else self.analysed.lifetime

    @property
    def verdict(self) -> Verdict:
        """The design verdict."""
        return (self.verification or self.loads).verdict

    @property
    def design(self) -> np.ndarray:
        """Dimensions (d,)."""
        return np.array(list(self.analysed.dimensions.values()))


@dataclass(frozen=True, eq=False, kw_only=True)
class Sensitivity:
    """Designs in which one variable differs from an optimum.

    Attributes
    ----------
    step : (k,) array of int
        Steps of the grid from the optimum.
    value : (k,) array
        Of the variable; less that of the dimension that it is relative to, if there is one [m].
    designs : (k, 5) array
        Dimensions [m].
    names : tuple of str
        Quantities (q).
    values : (k, q) array
        In the units of the reports.
    broken : tuple of tuple
        For each design the constraints that it breaks, or the reasons why it is not allowed; empty
        for a design that the stage allows.
    """

    variable: DesignVariable
    step: np.ndarray
    value: np.ndarray
    designs: np.ndarray
    names: tuple[str, ...]
    values: np.ndarray
    broken: tuple[tuple[Constraint | str, ...], ...]

    def of(self, name: str) -> np.ndarray:
        """Return a quantity (k)."""
        return self.values[:, self.names.index(name)]

    def change(self, name: str) -> np.ndarray:
        """Return the relative change (k) of a quantity from the optimum."""
        here = self.of(name)
        base = here[self.step == 0][0]
        return here / base - 1


@dataclass(frozen=True, eq=False, kw_only=True)
class Findings:
    """What a report needs beside the result of an optimisation.

    Attributes
    ----------
    shown : dict of str to Shown
        One design of every stage.
    sensitivities : dict of str to tuple of Sensitivity
        By stage, for stages with one objective.
    explanations : dict of str to Explanation
        By stage, for the local searches that have ended at a limit.
    """

    reference: Shown
    shown: dict[str, Shown]
    sensitivities: dict[str, tuple[Sensitivity, ...]]
    explanations: dict[str, Explanation]

    @property
    def designs(self) -> tuple[Shown, ...]:
        """The reference and the designs of the stages."""
        return (self.reference, *self.shown.values())


def findings_of(result: OptimisationResult) -> Findings:
    """Analyse the reference and one design of each stage, and vary each optimum, for a report.

    A stage with several objectives has no optimum. Of the designs picked from its Pareto front, the
    one nearest to the ideal point is shown.
    """
    reference = Shown(label="Reference", analysed=result.reference)
    shown, stage_sensitivities = {}, {}
    for name, stage in result.stages.items():
        is_feasible = stage.archive.feasible[stage.shown]
        if stage.best is None:
            kind = f"pick {1 + list(stage.picks).index(stage.shown)}"
        else:
            kind = "optimum" if is_feasible or stage.passes else "closest design"
        if result.unfinished and result.unfinished.stage is stage.stage:
            kind = "best so far" if stage.passes else "last verified"
        design = stage.model.design(stage.archive.designs[stage.shown])
        if stage.verification:
            design = replace(design, verified_loads=stage.verification.loads)
        shown[name] = Shown(
            label=f"{name}, {kind}", analysed=design, verification=stage.verification
        )
        has_optimum = stage.best is not None and is_feasible and not result.unfinished
        if has_optimum and stage.stage.method != "slopes":
            log.info(f"varying each variable about the optimum of stage {name}")
            stage_sensitivities[name] = sensitivities(result, name)
    explanations = {name: why for name, stage in result.stages.items() if (why := explain(stage))}
    return Findings(
        reference=reference,
        shown=shown,
        sensitivities=stage_sensitivities,
        explanations=explanations,
    )


def widest_space(result: OptimisationResult, name: str) -> DesignSpace:
    """Return the space of a stage, or the one that it was reduced from."""
    kind, _, of = result.stages[name].stage.space.partition(":")
    return widest_space(result, of) if kind == "reduced" else result.stages[name].space


def broken(
    constraints: Sequence[Constraint], evaluation: Evaluation, row: int
) -> tuple[Constraint | str, ...]:
    """Return the constraints that design number `row` violates, or why it was not evaluated."""
    if evaluation.reason[row]:
        return (evaluation.reason[row],)
    return tuple(
        c
        for c in constraints
        if c.excess(evaluation.values[row, evaluation.names.index(c.quantity)]) != 0
    )


def sensitivities(result: OptimisationResult, name: str) -> tuple[Sensitivity, ...]:
    """Vary each variable of a stage alone, by some grid steps to either side of the optimum.

    The other variables keep their values, so a dimension that is relative to the varied one moves
    with it. If the stage has a reduced space, the steps may leave it up to the bounds of the
    original space; such designs are marked as OUTSIDE.
    """
    stage = result.stages[name]
    space = widest_space(result, name)
    steps = result.model.effort.steps
    objective = stage.stage.objectives[0]
    names = tuple(dict.fromkeys([objective, *(c.quantity for c in stage.constraints)]))

    # Each design moves one variable away from the optimum. `variables` (designs,) holds the index
    # of that variable, and `moves` (designs,) its number of grid steps.
    assert stage.optimum is not None
    centre = space.indices(stage.optimum)[0]
    variables, moves = np.transpose(
        [
            (k, step)
            for k, variable in enumerate(space.variables)
            for step in range(-steps, steps + 1)
            if 0 <= centre[k] + step < variable.count
        ]
    )
    indices = centre + moves[:, None] * np.eye(len(centre), dtype=int)[variables]
    designs = space.designs(indices)
    # The stage's archive evaluates only new designs, and keeps them in its history.
    if result.model.effort.keeps_sensitivity and space is stage.space:
        evaluation = stage.archive.evaluation(stage.archive.rows(indices))
    else:
        evaluation = evaluate(stage.model, designs, names)

    # A design lies in the stage's own space if rounding it to that grid does not change it.
    rounded = stage.space.designs(stage.space.indices(designs))
    inside = np.all(np.isclose(rounded, designs, equal_nan=True), axis=1)

    out = []
    for k, variable in enumerate(space.variables):
        rows = np.flatnonzero(variables == k)
        violations = tuple(
            broken(stage.constraints, evaluation, r) + (() if inside[r] else (OUTSIDE,))
            for r in rows.tolist()
        )
        out.append(
            Sensitivity(
                variable=variable,
                step=moves[rows],
                value=variable.lower + variable.spacing * indices[rows, k],
                designs=designs[rows],
                names=evaluation.names,
                broken=violations,
                values=evaluation.values[rows],
            )
        )
    return tuple(out)


def binding(stage: StageResult, moved: Sequence[Sensitivity]) -> tuple[Constraint, ...]:
    """Return the active constraints: within 2 % of their limit, or violated by a neighbour.

    `moved` holds the neighbours of the optimum, from `sensitivities`.
    """

    def binds(c: Constraint) -> bool:
        values = np.array([value for s in moved for value in s.of(c.quantity)])
        return is_active(stage, c) or bool(np.any(c.excess(values[np.isfinite(values)]) > 0))

    return tuple(filter(binds, stage.constraints))
