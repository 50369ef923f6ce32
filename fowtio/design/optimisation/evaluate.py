"""Quantities and feasibility of many designs. An infeasible design is not analysed further."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from itertools import groupby

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.design.optimisation.design import Design, analyse_together
from fowtio.design.optimisation.design_model import DesignModel
from fowtio.design.optimisation.file import OptimisationStudy
from fowtio.design.optimisation.labels import violation_text
from fowtio.errors import CaseError, FowtioError
from fowtio_model.sizing.quantities import (
    LIFE,
    RESPONSE,
    Constraint,
    Evaluation,
    level_of,
    split_name,
)

IMPOSSIBLE = 1e5  # violation of a design that cannot be built or solved


def evaluate(
    model: DesignModel,
    designs: np.ndarray,
    names: Sequence[str],
    constraints: Sequence[Constraint] = (),
    mapper: Callable = map,
    complete: bool = False,
) -> Evaluation:
    """Return the named and the constrained quantities of `designs` (designs, dimensions).

    `mapper` applies a function to chunks of designs, possibly in other processes. A `complete`
    evaluation goes on after a design has violated a constraint.
    """
    names = tuple(dict.fromkeys([*(c.quantity for c in constraints), *names]))
    size = model.effort.chunk
    chunks = [designs[k : k + size] for k in range(0, len(designs), size)]
    task = partial(_evaluate_chunk, model, names, constraints, complete)
    done = mapper(task, chunks) if len(chunks) > 1 else map(task, chunks)
    outcomes = [outcome for chunk in done for outcome in chunk]
    return Evaluation(
        names=names,
        values=np.array([[o.values.get(name, np.nan) for name in names] for o in outcomes]),
        violation=np.array([o.violation for o in outcomes]),
        reason=tuple(o.reason for o in outcomes),
    )


@dataclass(eq=False)
class _DesignOutcome:
    """One row of an `Evaluation`."""

    values: dict[str, float] = field(default_factory=dict)
    violation: float = 0.0
    reason: str = ""

    @contextmanager
    def recording_errors(self) -> Iterator[None]:
        """Make the design infeasible on an error, whose first clause is the reason."""
        try:
            yield
        except (FowtioError, ValueError, ArithmeticError) as error:
            text = str(error.problems[0] if isinstance(error, CaseError) else error)
            self.reason = re.sub(r"^.*\.toml(, line \d+)?: ", "", text).split(";")[0]
            self.violation = IMPOSSIBLE

    def check(self, constraints: Sequence[Constraint], weight: float) -> None:
        """Apply the constraints whose quantities are known."""
        known = [(c, self.values[c.quantity]) for c in constraints if c.quantity in self.values]
        if violated := [(c, value) for c, value in known if c.excess(value) != 0]:
            excess = np.nan_to_num([c.excess(value) for c, value in violated], nan=1.0)
            self.violation = min(weight * (1 + excess.sum()), IMPOSSIBLE / 2)
            self.reason = violation_text(*violated[0])


def _evaluate_chunk(
    model: DesignModel,
    names: Sequence[str],
    constraints: Sequence[Constraint],
    complete: bool,
    chunk: np.ndarray,
) -> list[_DesignOutcome]:
    """Return the quantities and the violation of each design of a chunk (designs, dimensions).

    The cheapest quantities come first, and a design is dropped as soon as it fails.
    """
    outcomes = [_DesignOutcome() for _ in chunk]
    feasible = dict[_DesignOutcome, Design]()
    for outcome, dimensions in zip(outcomes, chunk, strict=True):
        with outcome.recording_errors():
            feasible[outcome] = model.design(dimensions)
    constraint_cases = needed_cases(model.study, [c.quantity for c in constraints])

    def effort(name: str) -> tuple[int, bool]:
        """Return a quantity's level of analysis, and whether it needs further load cases."""
        cases = needed_cases(model.study, [name])
        return level_of(name), any(case not in constraint_cases for case in cases)

    for (level, _), group in groupby(sorted(names, key=effort), key=effort):
        quantities = list(group)
        cases = needed_cases(model.study, quantities)
        for case in cases:
            analyse_together(list(feasible.values()), case)
        for outcome, design in feasible.items():
            with outcome.recording_errors():
                design.analyse(cases)
                outcome.values |= {name: design.value(name) for name in quantities}
                # The levels are integers that rise with the effort.
                # A design that fails one level earlier gets a violation ten times as large.
                if not complete or len(outcome.values) == len(names):
                    outcome.check(constraints, weight=10.0 ** (LIFE - level))
        feasible = {outcome: design for outcome, design in feasible.items() if not outcome.reason}
    return outcomes


def needed_cases(study: OptimisationStudy, quantities: Sequence[str]) -> list[LoadCase]:
    """Return the load cases that must be solved to evaluate the named objectives or constraints.

    Responses need the load case in their name, "quantity:case", or else that of the cost. Lifetime
    quantities need all load cases with hours.
    """
    named = {split_name(q)[1] or study.cost_case for q in quantities if level_of(q) == RESPONSE}
    lifetime = any(level_of(q) == LIFE for q in quantities)
    return [
        case
        for case in study.named_cases.values()
        if case.name in named or (lifetime and case.hours)
    ]
