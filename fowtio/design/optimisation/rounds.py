"""One stage of an optimisation: its searches, each followed by the verdict of its winner."""

from __future__ import annotations

import hashlib
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

import numpy as np

from fowtio.alerts import ERROR, Alert
from fowtio.atomic import path_inside, remove_file, safe_name
from fowtio.design.optimisation.archive import Archive, failed_constraints
from fowtio.design.optimisation.criteria import curable_failures
from fowtio.design.optimisation.design_model import DesignModel
from fowtio.design.optimisation.evaluate import IMPOSSIBLE, evaluate
from fowtio.design.optimisation.file import Stage
from fowtio.design.optimisation.hull_designs import HullFileDesigns
from fowtio.design.optimisation.labels import name_in_sentence, unit
from fowtio.design.optimisation.results import (
    StageResult,
    ideal_distance,
    relative_values,
    shown_quantities,
)
from fowtio.design.optimisation.search import pareto_front, polish, polish_front, search
from fowtio.design.optimisation.slopes import ROUGH_VIOLATION, descend
from fowtio.design.optimisation.verification import TunedStudy, tuned_study, verify
from fowtio.errors import CheckError, ModelError
from fowtio.lazy import joblib
from fowtio.progress import RESULT, log, prefixed, silenced
from fowtio_model.sizing.quantities import CRITERIA, TOWER_FIT, Constraint
from fowtio_model.sizing.space import DesignSpace

MAX_PICKS = 12
_FIRST_STEP, _LATER_STEP = 0.4, 0.15  # of the ranges, in the first round and in the others
_ROOM = 0.04  # relative change of a load that is worth another search
_LOCAL_PARTS = 3  # chunks of a descent for each worker, after which all wait for the history


def design_budget(stage: Stage, space: DesignSpace, number: int = 1) -> int:
    """Return how many designs a descent tries in a round."""
    return stage.designs or 6 + (3 if number == 1 else 1) * len(space.variables)


def _history_name(stage: Stage, number: int) -> str:
    return safe_name(stage.name) + (f".round{number}.nc" if number > 1 else ".nc")


@dataclass(eq=False)
class StageSearch:
    """The searches of one stage, which has a `result` at any time after its first verdict.

    Attributes
    ----------
    done : dict of str to StageResult
        The earlier stages.
    unverified : Archive or None
        The designs of the present search, until its winner has a verdict.
    """

    stage: Stage
    space: DesignSpace
    constraints: tuple[Constraint, ...]
    history: Path | None
    mapper: Callable
    done: dict[str, StageResult]
    reference_values: Mapping[str, float]
    unverified: Archive | None = field(default=None, init=False)
    _rounds: list[StageResult] = field(default_factory=list, init=False)
    # By quantity, its value with the shutdowns over that without, when they were last simulated.
    _shutdown_factors: dict[str, float] = field(default_factory=dict, init=False)

    @property
    def result(self) -> StageResult | None:
        """The best round that passes, or else the last; None before the first has ended."""
        if not self._rounds:
            return None
        if self._rounds[-1].verification is None:  # the only search of parametric designs
            return self._rounds[-1]
        return replace(self._best_passing or self._rounds[-1], rounds=tuple(self._rounds))

    def forget(self, rounds: int) -> None:
        """Remove the history of the stage, which has at most a number of rounds."""
        if self.history is None:
            return
        for number in range(1, rounds + 1):
            remove_file(self.history, _history_name(self.stage, number))

    def run(self, model: DesignModel, start: np.ndarray, between: Callable[[], object]) -> None:
        """Search from the grid indices `start`, and call `between` before each further round.

        Designs of a hull file are searched and verified in turns. At a site, a coarse verdict
        corrects the first search, and the full one is made for the winner.
        """
        if not isinstance(model, HullFileDesigns):
            self._rounds.append(self._search(model, start))
            self.unverified = None
            return
        with prefixed("round 1"):
            is_coarse = model.study.site is not None and model.study.rounds > 1
            # Gains that were tuned for the starting design stay while they have margin.
            self._add_round(model, start, retune=model.targets is None, coarse=is_coarse)
            if not _needs_another(self._rounds):
                self._refine_verdict()
        while _needs_another(self._rounds) and (check := (last := self._rounds[-1]).verification):
            between()
            try:
                with prefixed(f"round {len(self._rounds) + 1}"):
                    with silenced():
                        model = check.corrected_designs(self._shutdown_factors)
                    self._add_round(model, last.archive.indices[last.shown])
            except (CheckError, ModelError) as error:  # the earlier rounds keep their results
                log.warning(f"The search cannot continue: {error}")
                self.unverified = None
                self._refine_verdict()
                break

    @property
    def _workers(self) -> int:
        """How many chunks of designs the `mapper` may evaluate at a time."""
        return 1 if self.mapper is map else max(joblib.effective_n_jobs(None), joblib.cpu_count())

    @property
    def _best_passing(self) -> StageResult | None:
        passing = (result for result in self._rounds if result.passes)
        return min(passing, key=lambda r: r.value(self.stage.objectives[0]), default=None)

    def _add_round(
        self,
        model: HullFileDesigns,
        start: np.ndarray,
        *,
        retune: bool = False,
        coarse: bool = False,
    ) -> None:
        """Search, and verify the winner."""
        assert self.history is not None
        result = self._search(model, start)
        winner = result.archive.designs[result.shown]
        with_bem = model.study.coefficients == "bem"
        study = tuned_study(
            model, self.stage.name, winner, self.history, retune=retune, with_bem=with_bem
        )
        self._rounds.append(self._judged(result, study, coarse=coarse))
        self.unverified = None
        self._add_shutdowns()

    def _refine_verdict(self) -> None:
        """Replace a coarse verdict of the last round by the full one."""
        last = self._rounds[-1]
        if last.verification and last.verification.is_coarse:
            self._rounds[-1] = self._judged(last, last.verification.study)
            self._add_shutdowns()

    def _add_shutdowns(self) -> None:
        """Simulate the shutdowns of the last winner, if only they keep it from being the result.

        They take longer than all other load cases together.
        """
        last, objective = self._rounds[-1], self.stage.objectives[0]
        before = last.verification
        assert before is not None
        if before.is_coarse or not before.lacks_shutdowns:
            return
        rival = self._best_passing
        is_best = rival is None or last.value(objective) < rival.value(objective)
        if not (before.meets_criteria and is_best) or last.violations:
            return
        complete = self._judged(last, before.study, shutdowns=True)
        self._rounds[-1] = complete
        self._shutdown_factors = {
            name: complete.value(name) / value for name, value in before.values.items() if value
        }

    def _judged(
        self,
        result: StageResult,
        study: TunedStudy,
        *,
        coarse: bool = False,
        shutdowns: bool = False,
    ) -> StageResult:
        """Return the result of a search with the verdict of its winner, which the `study` holds."""
        assert self.history is not None
        winner = result.archive.designs[result.shown]
        names = ["cost", TOWER_FIT, *(constraint.quantity for constraint in self.constraints)]
        check = verify(study, winner, self.history, names, coarse=coarse, shutdowns=shutdowns)
        result = replace(result, verification=check)
        objective, verdict = self.stage.objectives[0], check.verdict
        text = f"{name_in_sentence(objective)} {result.value(objective):.4g} {unit(objective)}"
        log.log(RESULT, f"{text.rstrip()}. {verdict.title} {verdict.reason}")
        return result

    def _search(self, model: DesignModel, start: np.ndarray) -> StageResult:
        """Search the space from the grid indices `start`, with the slopes of the last round."""
        number = len(self._rounds) + 1
        last = self._rounds[-1] if self._rounds else None
        began, stage, space = time.perf_counter(), self.stage, self.space
        constraints = (*self.constraints, *model.constraints)
        is_local = stage.method == "slopes"
        parts = [part for c in constraints for part in model.parts_of(c)] if is_local else []
        names = [*stage.objectives, *(c.quantity for c in (*constraints, *parts))]
        names = list(dict.fromkeys([*names, *shown_quantities(model.study)]))
        part = model.effort.chunk * self._workers
        archive = Archive(
            space=space,
            names=tuple(names),
            evaluate=lambda x: evaluate(model, x, names, constraints, self.mapper, is_local),
            part=_LOCAL_PARTS * part if is_local else part,
            digest=f"{model.digest} {stage_digest(stage, space, constraints)}",
            path=self.history and path_inside(self.history, _history_name(stage, number)),
            replaces_other=number > 1,  # a longer first round has another winner
        )
        self.unverified = archive
        if known := len(archive.violation):
            log.info(f"{known} designs known")
        slopes, is_cut_short = last.slopes if last else None, False
        if is_local:
            # A winner that has failed the full verdict is only repaired. The farther the next one
            # lies from it, the less accurate are the corrections that this verdict has given.
            repairs = last is not None and _has_failed(last)
            step = _FIRST_STEP if number == 1 else _LATER_STEP
            budget = design_budget(stage, space, number)
            is_rough = number == 1 and model.study.site is not None and model.study.rounds > 1
            limits = step, budget, slopes
            slopes = descend(
                archive, stage.objectives[0], parts, start, *limits, repairs=repairs, rough=is_rough
            )
            is_cut_short = len(archive.visited) >= budget
        else:
            log.info(f"{space.size:,} designs in its space")
            search(
                archive,
                stage.method,
                stage.objectives,
                population=stage.population,
                generations=stage.generations,
                crossover=stage.crossover,
                elite=stage.elite,
                seed=stage.seed,
                start=start if model.effort.starts_at_reference else None,
            )
        result = _result(
            stage, constraints, archive, model, self.done, self.reference_values, began
        )
        return replace(result, slopes=slopes, is_cut_short=is_cut_short)


def _has_failed(result: StageResult) -> bool:
    """Return whether a winner misses a criterion or a constraint, unless its verdict is coarse."""
    check = result.verification
    assert check is not None
    return not check.is_coarse and (not check.meets_criteria or bool(result.violations))


def _needs_another(rounds: Sequence[StageResult]) -> bool:
    """Return whether the last verification has shown an error that another search can correct."""
    last = rounds[-1]
    assert last.verification is not None
    # The last round is kept for the case that no design has passed.
    if len(rounds) + any(result.passes for result in rounds) >= last.model.study.rounds:
        return False
    before = rounds[-2].verification if len(rounds) > 1 else None
    if (
        before
        and not before.is_coarse
        and np.array_equal(before.dimensions, last.verification.dimensions)
    ):
        return False  # the search has already been corrected for this design
    verified = last.verification.values
    criteria = [c for c in last.constraints if c.quantity in verified]
    expected = np.array([c.slack(last.archive.value(c.quantity, last.shown)) for c in criteria])
    found = np.array([c.slack(verified[c.quantity]) for c in criteria])
    if (
        last.verification.meets_criteria and not last.violations
    ):  # an active constraint was too severe
        return bool(((expected < _ROOM / 2) & (found > _ROOM)).any())
    if not last.archive.feasible[last.shown]:
        if not len(found):
            return False
        if last.verification.is_coarse and expected.min() > -ROUGH_VIOLATION:
            return True  # the first search leaves small violations to the second
        # It nearly passes, or the search was too severe.
        return min(expected.min() + _ROOM, -_ROOM) < found.min() < 0
    is_unstable = last.verification.study.margin <= 0
    has_failed_cases = bool(criteria and curable_failures(last.verification.loads))
    is_overloaded = any(verified[c.quantity] > 1 for c in criteria if c.quantity in CRITERIA)
    return is_unstable or has_failed_cases or is_overloaded or bool(last.violations)


def _result(
    stage: Stage,
    constraints: tuple[Constraint, ...],
    archive: Archive,
    model: DesignModel,
    done: dict[str, StageResult],
    reference_values: Mapping[str, float],
    start: float,
) -> StageResult:
    """Return the optimum or the Pareto front of a searched stage, after any local search.

    `done` has the earlier stages, and `start` is the `perf_counter` at the start of this one.
    """
    study, objective = model.study, stage.objectives[0]
    # Designs are row indices of the archive. `polish` is the local search among their neighbours.
    members = np.unique(np.concatenate(archive.generations))
    search_best = best = None
    front = picks = np.zeros(0, dtype=int)
    if not archive.feasible[members].any():
        search_best = best = int(members[archive.violation[members].argmin()])
        if study.hull is None or archive.violation[best] >= IMPOSSIBLE:
            message = f"stage {stage.name}: {why_infeasible(archive)}"
            raise CheckError([Alert(severity=ERROR, code="no_design", message=message)])
    elif len(stage.objectives) == 1:
        search_best = best = archive.best(objective, members)
        if search_best is not None and study.polish and stage.method != "grid":
            # Moves in two variables follow a constraint, but their number grows with the square.
            changed = 2 if len(archive.space.variables) <= 3 else model.effort.changed
            best = polish(archive, objective, search_best, changed)
    else:
        # Only designs of this run count; a resumed history may also hold later ones.
        front = pareto_front(archive, stage.objectives, sorted(archive.visited))
        if study.polish:
            front = polish_front(archive, stage.objectives, front)
        picks = _picks(stage, front, relative_values(stage, archive, front, done, reference_values))
    return StageResult(
        stage=stage,
        space=archive.space,
        constraints=constraints,
        archive=archive,
        found=search_best,
        best=best,
        front=front,
        picks=picks,
        seconds=time.perf_counter() - start,
        model=model,
    )


def why_infeasible(archive: Archive) -> str:
    """Return the most frequent faults of a search without a feasible design."""
    faults = "; ".join(f"{count} with {fault}" for fault, count in failed_constraints(archive)[:4])
    return f"no design is feasible. Of {len(archive.violation)} designs, these fail first: {faults}"


def _picks(stage: Stage, front: np.ndarray, values: np.ndarray) -> np.ndarray:
    """Select a few designs of a Pareto `front`; both are given as row indices of the archive.

    `values` (front, objectives) are their `relative_values`, and `stage.picks` has an upper limit
    for each objective. The designs within these limits are thinned evenly to MAX_PICKS. If there
    are none, the five nearest to the ideal point are returned.
    """
    if stage.picks is not None:
        inside = np.all(values <= np.array(stage.picks), axis=1)
        if inside.any():
            allowed = front[inside]
            positions = np.round(np.linspace(0, len(allowed) - 1, MAX_PICKS)).astype(int)
            return allowed[np.unique(positions)]
    return front[np.argsort(ideal_distance(values, front=values), kind="stable")[:5]]


def stage_digest(stage: Stage, space: DesignSpace, constraints: Sequence[Constraint]) -> str:
    """Return a digest of a stage's objectives, space and constraints.

    The population is excluded, so that a search can continue with more generations.
    """
    is_local = stage.method == "slopes"  # it also needs all quantities of infeasible designs
    return hashlib.sha256(
        repr(
            (stage.objectives, space.variables, sorted(space.fixed.items()), constraints, is_local)
        ).encode()
    ).hexdigest()[:16]
