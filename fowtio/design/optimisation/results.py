"""What an optimisation and each of its stages have found."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial

import numpy as np

from fowtio.design.optimisation.archive import Archive
from fowtio.design.optimisation.design import Design
from fowtio.design.optimisation.design_model import DesignModel
from fowtio.design.optimisation.file import OptimisationStudy, Stage
from fowtio.design.optimisation.labels import violation_text
from fowtio.design.optimisation.slopes import Slopes
from fowtio.design.optimisation.verification import Verification
from fowtio_model.describe import brief_repr
from fowtio_model.sizing.quantities import TOWER_FIT, Constraint
from fowtio_model.sizing.space import DesignSpace


@dataclass(frozen=True, eq=False, kw_only=True)
class StageResult:
    """What a stage found.

    Attributes
    ----------
    constraints : tuple of Constraint
        With their limits as numbers.
    archive : Archive
        All designs evaluated. The rows below are its rows.
    found, best : int or None
        Row of the best design of the search, and of the best after the local search that follows
        it; None with several objectives. If no design of a hull file is feasible, it is the one
        that comes closest.
    front, picks : array of int
        Rows of the Pareto front and of the designs picked from it; empty with one objective.
    model : DesignModel
        The designs as the search saw them, with its load cases and gains.
    verification : Verification or None
        The verdict of the `shown` design in all load cases; None without a hull file.
    rounds : tuple of StageResult
        All searches of this stage with their verifications, of which this is the best.
    slopes : mapping or None
        Those with which a local search has ended.
    is_cut_short : bool
        Whether that search has ended because it had tried as many designs as it may.
    """

    stage: Stage
    space: DesignSpace
    constraints: tuple[Constraint, ...]
    archive: Archive
    found: int | None
    best: int | None
    front: np.ndarray
    picks: np.ndarray
    seconds: float
    model: DesignModel
    verification: Verification | None = None
    rounds: tuple[StageResult, ...] = ()
    slopes: Slopes | None = None
    is_cut_short: bool = False

    @property
    def optimum(self) -> np.ndarray | None:
        """Dimensions (5) [m] of the best design."""
        return None if self.best is None else self.archive.designs[self.best]

    @property
    def selected(self) -> np.ndarray:
        """The row of the best design, or else the picks."""
        return self.picks if self.best is None else np.array([self.best])

    @property
    def shown(self) -> int:
        """The row of the best design, or of the selected one nearest to the ideal point."""
        if self.best is not None:
            return self.best
        values = partial(self.archive.values_of, self.stage.objectives)
        return int(self.picks[ideal_distance(values(self.picks), values(self.front)).argmin()])

    def value(self, quantity: str) -> float:
        """Return a quantity of that design, from its verification if that has it."""
        if self.verification and quantity in self.verification.values:
            return self.verification.values[quantity]
        return float(self.archive.value(quantity, self.shown))

    @property
    def passes(self) -> bool:
        """Whether that design keeps the constraints of the file, and passes any full verdict."""
        if self.verification is None:
            return True
        return self.verification.passes and not self.violations

    @property
    def violations(self) -> list[str]:
        """The constraints beside the verdict that the verified design violates, in words."""
        values = self.verification.values if self.verification else {}
        own = (
            c
            for c in self.constraints
            if c not in self.model.constraints or c.quantity == TOWER_FIT
        )
        pairs = ((c, values.get(c.quantity, np.nan)) for c in own if values)
        return [violation_text(c, value) for c, value in pairs if c.excess(value)]


@dataclass(frozen=True, eq=False, kw_only=True)
class Unfinished:
    """The `stage` with which an optimisation continues.

    `archive` has the designs of a search whose winner has no verdict yet; it is None between two
    searches.
    """

    stage: Stage
    archive: Archive | None = None

    @property
    def leader(self) -> int | None:
        """The row of the best feasible design so far, or else of the closest; None without any."""
        if self.archive is None or not len(self.archive.violation):
            return None
        best = self.archive.best(self.stage.objectives[0])
        return int(self.archive.violation.argmin()) if best is None else best


@dataclass(frozen=True, eq=False, kw_only=True)
class OptimisationResult:
    """Results of an optimisation study.

    Attributes
    ----------
    reference : Design
        The design that others are compared with.
    reference_values : dict of str to float
        By quantity, in the units of the reports.
    stages : dict of str to StageResult
        By name. Of an unfinished stage, only the rounds with a verdict count.
    unfinished : Unfinished or None
        Where an optimisation stands that has not ended.
    """

    study: OptimisationStudy
    model: DesignModel
    reference: Design
    reference_values: dict[str, float]
    stages: dict[str, StageResult]
    unfinished: Unfinished | None = None

    __repr__ = brief_repr

    @property
    def dimensions(self) -> dict[str, str]:
        """Units of the dimensions (d) of a design by name."""
        return {name: self.study.dimensions[name][1] for name in self.model.names}

    @property
    def quantities(self) -> set[str]:
        """Names of the quantities of the reference and of all stages."""
        return set(self.reference_values).union(*(s.archive.names for s in self.stages.values()))


def shown_quantities(study: OptimisationStudy) -> list[str]:
    """Return the quantities that every report has."""
    means = [f"{name}:{study.cost_case}" for name in ("mean_surge", "mean_pitch")]
    return ["cost", "total_mass", *(means if study.cost_case else ())]


def ideal_distance(values: np.ndarray, front: np.ndarray) -> np.ndarray:
    """Return squared distances (N) of objectives (N, k) from the ideal point of a scaled front."""
    scaled = (values - front.min(axis=0)) / np.maximum(np.ptp(front, axis=0), 1e-12)
    return (scaled**2).sum(axis=1)


def relative_values(
    stage: Stage,
    archive: Archive,
    rows: np.ndarray,
    done: dict[str, StageResult],
    reference_values: Mapping[str, float],
) -> np.ndarray:
    """Return the objectives (rows, objectives) over those of the design that RelativeTo names.

    That is the reference, or the optimum of a finished stage in `done`. Without such a design, the
    objectives are not divided. A quantity that was not computed for it gives NaN.
    """
    values = archive.values_of(stage.objectives, rows)
    if stage.relative_to == "reference":
        return values / np.array([reference_values.get(name, np.nan) for name in stage.objectives])
    base = done.get(stage.relative_to or "")
    if base is None or base.best is None:
        return values
    return values / np.array(
        [
            base.archive.value(n, base.best) if n in base.archive.names else np.nan
            for n in stage.objectives
        ]
    )
