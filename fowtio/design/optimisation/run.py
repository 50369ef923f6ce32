"""An optimisation from its file to its results, stage by stage."""

from __future__ import annotations

import hashlib
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from pathlib import Path
from tempfile import TemporaryDirectory
from uuid import uuid4

import numpy as np

from fowtio.alerts import ERROR, Alert
from fowtio.atomic import path_inside, remove_file, safe_name
from fowtio.design.optimisation.archive import Archive, failed_constraints
from fowtio.design.optimisation.criteria import curable_failures
from fowtio.design.optimisation.design import Design
from fowtio.design.optimisation.design_model import DesignModel
from fowtio.design.optimisation.evaluate import IMPOSSIBLE, evaluate
from fowtio.design.optimisation.file import ConstraintEntry, OptimisationStudy, Stage
from fowtio.design.optimisation.hull_designs import HullFileDesigns
from fowtio.design.optimisation.parametric_designs import ParametricDesigns
from fowtio.design.optimisation.search import pareto_front, polish, polish_front, search
from fowtio.design.optimisation.slopes import Slopes, descend
from fowtio.design.optimisation.verification import Verification, tuned_study, verify
from fowtio.errors import CheckError, ModelError
from fowtio.lazy import joblib
from fowtio.progress import RESULT, Progress, entry_point, log, prefixed, silenced
from model.describe import brief_repr
from model.sizing.quantities import CRITERIA, LIFE, QUANTITIES, TOWER_FIT, Constraint, level_of
from model.sizing.space import DesignSpace

MAX_PICKS = 12
_FIRST_STEP, _LATER_STEP = 0.4, 0.15  # of the ranges, in the first round and in the others
_ROOM = 0.04  # relative change of a load that is worth another search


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
        return self.verification.passes and not (self.verification.is_coarse or self.violations)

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
        return [c.reason(value) for c, value in pairs if c.excess(value)]


@dataclass(frozen=True, eq=False, kw_only=True)
class OptimisationResult:
    """Results of an optimisation study.

    Attributes
    ----------
    reference : Design
        The design that others are compared with.
    reference_values : dict of str to float
        By quantity, in the units of the reports.
    """

    study: OptimisationStudy
    model: DesignModel
    reference: Design
    reference_values: dict[str, float]
    stages: dict[str, StageResult]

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


def designs_of(study: OptimisationStudy) -> DesignModel:
    """Return the designs of a study: variants of its hull file, or parametric semisubmersibles."""
    return ParametricDesigns(study) if study.hull is None else HullFileDesigns(study, study.hull)


@entry_point
def optimise_study(
    study: OptimisationStudy,
    folder: Path | None = None,
    *,
    stages: Sequence[str] | None = None,
    fresh: bool = False,
    mapper: Callable | None = None,
    progress: Progress | None = None,
) -> OptimisationResult:
    """Search for the best designs of a floater, stage by stage.

    Parameters
    ----------
    study : OptimisationStudy
        Design spaces, objectives, constraints and stages, from `load_optimisation`.
    folder : Path, optional
        Keeps the history; a run in the same folder continues from it.
    stages : sequence of str, optional
        Names of the stages to run, together with the stages they depend on; by default all.
    fresh : bool
        Start again, without the history in the folder.
    mapper : callable, optional
        Maps a function over chunks of designs; by default one after the other.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    OptimisationResult
        The reference design, and in `stages` the designs that each stage evaluated and selected.

    Raises
    ------
    CheckError
        A stage finds no feasible design, and has none that could be verified.

    Examples
    --------
    >>> result = fowtio.optimise_study(fowtio.load_optimisation("tuscany"))  # doctest: +SKIP
    """
    log.info("reading coefficients and turbine")
    # `model` builds the designs. Its `effort` holds the settings of the search that suit them.
    model = designs_of(study)
    wanted = _with_their_bases(study, stages)
    used = {stage.space for stage in study.stages if stage.name in wanted}
    spaces = {name: model.space(name) for name in study.spaces if name in used}
    if folder is None and study.hull:
        folder = Path(_scratch().name, uuid4().hex)  # the winners are judged from their files
    history = folder and path_inside(folder, "history")
    if isinstance(model, HullFileDesigns) and history:
        model = _prepared(model, history)
    reference = model.reference()
    with prefixed("reference"):
        reference_values = {name: reference.value(name) for name in _reference_names(study)}

    done: dict[str, StageResult] = {}
    for stage in (s for s in study.stages if s.name in wanted):
        constraints = tuple(
            _resolved(c, study, reference_values, done)
            for c in study.constraints
            if c.stage in ("all", stage.name)
        )
        if (space := spaces.get(stage.space)) is None:
            # The space "reduced:STAGE" surrounds the designs that this earlier stage selected.
            _, _, base_name = stage.space.partition(":")
            base = done[base_name]
            space = base.space.reduced(base.archive.designs[base.selected])
        if fresh and history:
            for number in range(1, study.rounds + 1):
                remove_file(history, _history_name(stage, number))
        searches = _Searches(
            stage, space, constraints, history, mapper or map, done, reference_values
        )
        # A search starts at the point of the design grid that stands for the reference.
        start = space.indices(list(reference.dimensions.values()))[0]
        with prefixed(f"stage {stage.name}"):
            if isinstance(model, HullFileDesigns):
                done[stage.name] = searches.verified(model, start)
            else:
                done[stage.name] = searches.one_round(model, start)
    return OptimisationResult(
        study=study,
        model=model,
        reference=reference,
        reference_values=reference_values,
        stages=done,
    )


def _prepared(model: HullFileDesigns, history: Path) -> HullFileDesigns:
    """Return the designs with gains that suit the starting one, and warn of a futile search."""
    for obstacle in model.obstacles() if model.study.must_pass else ():
        log.warning(f"No design can pass, because {obstacle}.")
    with prefixed("controller of the starting design"):
        dimensions = np.array(list(model.reference().dimensions.values()))
        start = tuned_study(model, "start", dimensions, history, retune=False)
    if is_unstable := start.margin <= 0:
        advice = "" if model.study.tune else " It is better to remove False Tune."
        log.warning(
            "The speed loop of the starting design is unstable, so the search checks that of every"
            f" design, and takes twice as long.{advice} {start.note}"
        )
    return replace(start.designs, checks_loop=is_unstable)


@cache
def _scratch() -> TemporaryDirectory:
    """Return a folder that lasts as long as the process, because results refer to its files."""
    return TemporaryDirectory(prefix="fowtio-")


def _budget(stage: Stage, space: DesignSpace, number: int = 1) -> int:
    """Return how many designs a descent tries in a round."""
    return stage.designs or 6 + (3 if number == 1 else 1) * len(space.variables)


def _history_name(stage: Stage, number: int) -> str:
    return safe_name(stage.name) + (f".round{number}.nc" if number > 1 else ".nc")


@dataclass(frozen=True, eq=False)
class _Searches:
    """The searches of one stage; `done` has the earlier stages."""

    stage: Stage
    space: DesignSpace
    constraints: tuple[Constraint, ...]
    history: Path | None
    mapper: Callable
    done: dict[str, StageResult]
    reference_values: Mapping[str, float]

    @property
    def _workers(self) -> int:
        """How many chunks of designs the `mapper` may evaluate at a time."""
        return 1 if self.mapper is map else max(joblib.effective_n_jobs(None), joblib.cpu_count())

    def verified(self, model: HullFileDesigns, start: np.ndarray) -> StageResult:
        """Search and verify in turns; return the best round that passes, or else the last.

        At a site, a coarse verdict corrects the first search. The full one is made for the winner.
        """
        is_coarse = model.study.site is not None and model.study.rounds > 1
        with prefixed("round 1"):
            # Gains that were tuned for the starting design stay while they have margin.
            retune = model.targets is None
            first = self._judged(self.one_round(model, start), model, retune, coarse=is_coarse)
            if first.verification and is_coarse and not _needs_another([first]):
                first = self._judged(first, first.verification.study.designs)
        rounds = [first]
        while _needs_another(rounds) and (check := (last := rounds[-1]).verification):
            number = len(rounds) + 1
            try:
                with prefixed(f"round {number}"):
                    with silenced():
                        model = check.corrected_designs()
                    start = last.archive.indices[last.shown]
                    rounds.append(self._judged(self.one_round(model, start, number, last), model))
            except (CheckError, ModelError) as error:  # the earlier rounds keep their results
                log.warning(f"The search cannot continue: {error}")
                if check.is_coarse:
                    rounds[-1] = self._judged(last, check.study.designs)
                break
        objective = self.stage.objectives[0]
        passing = (result for result in rounds if result.passes)
        best = min(passing, key=lambda result: result.value(objective), default=None)
        return replace(best or rounds[-1], rounds=tuple(rounds))

    def _judged(
        self,
        result: StageResult,
        model: HullFileDesigns,
        retune: bool = False,
        coarse: bool = False,
    ) -> StageResult:
        """Return the result of a search with the verdict of its winner."""
        assert self.history is not None
        winner = result.archive.designs[result.shown]
        names = ["cost", TOWER_FIT, *(constraint.quantity for constraint in self.constraints)]
        check = verify(
            model, self.stage.name, winner, self.history, names, retune=retune, coarse=coarse
        )
        result = replace(result, verification=check)
        objective, verdict = self.stage.objectives[0], check.verdict
        text = f"{objective} {result.value(objective):.4g}. {verdict.title} {verdict.reason}"
        log.log(RESULT, f"coarse verdict: {text}" if coarse else text)
        return result

    def one_round(
        self,
        model: DesignModel,
        start: np.ndarray,
        number: int = 1,
        last: StageResult | None = None,
    ) -> StageResult:
        """Search the space from the grid indices `start`, with the slopes of the `last` round."""
        began, stage, space = time.perf_counter(), self.stage, self.space
        constraints = (*self.constraints, *model.constraints)
        is_local = stage.method == "slopes"
        parts = [part for c in constraints for part in model.parts_of(c)] if is_local else []
        names = [*stage.objectives, *(c.quantity for c in (*constraints, *parts))]
        names = list(dict.fromkeys([*names, *shown_quantities(model.study)]))
        archive = Archive(
            space=space,
            names=tuple(names),
            evaluate=lambda x: evaluate(model, x, names, constraints, self.mapper, is_local),
            part=None if is_local else model.effort.chunk * self._workers,
            digest=f"{model.digest} {stage_digest(stage, space, constraints)}",
            path=self.history and path_inside(self.history, _history_name(stage, number)),
            replaces_other=number > 1,  # a longer first round has another winner
        )
        if known := len(archive.violation):
            log.info(f"{known} designs known")
        slopes = last.slopes if last else None
        if is_local:
            # A winner that has failed the full verdict is only repaired. The farther the next one
            # lies from it, the less accurate are the corrections that this verdict has given.
            repairs = bool(
                last and last.verification and not (last.verification.is_coarse or last.passes)
            )
            step = _FIRST_STEP if number == 1 else _LATER_STEP
            budget = _budget(stage, space, number)
            slopes = descend(
                archive, stage.objectives[0], parts, start, step, budget, slopes, repairs=repairs
            )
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
        return replace(result, slopes=slopes)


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
    if last.verification.passes and not last.violations:  # an active constraint was too severe
        return bool(((expected < _ROOM / 2) & (found > _ROOM)).any())
    if not last.archive.feasible[last.shown]:  # it nearly passes, or the search was too severe
        return len(found) > 0 and min(expected.min() + _ROOM, -_ROOM) < found.min() < 0
    is_unstable = last.verification.study.margin <= 0
    has_failed_cases = bool(criteria and curable_failures(last.verification.loads))
    is_overloaded = any(verified[c.quantity] > 1 for c in criteria if c.quantity in CRITERIA)
    return is_unstable or has_failed_cases or is_overloaded or bool(last.violations)


def check_optimisation(study: OptimisationStudy) -> dict[str, int]:
    """Check that an optimisation can start, by building its reference design and its spaces.

    Returns
    -------
    dict of str to int
        Number of designs of every stage whose space does not depend on another stage.

    Raises
    ------
    ModelError
        The reference or a space cannot be built, or a limit refers to a later stage.
    """
    model = designs_of(study)
    reference = model.reference()
    for name in _reference_names(study):
        if not (study.hull and name == "cost"):  # its anchors would need the whole verdict
            reference.value(name)  # raises if the quantity cannot be computed

    # A limit may refer only to the reference or to an earlier stage.
    sizes: dict[str, int] = {}
    done: list[str] = []
    for stage in study.stages:
        for entry in study.constraints:
            if entry.stage in ("all", stage.name) and entry.of not in (None, "reference", *done):
                raise ModelError(
                    f"{study.path}, line {entry.line}: {entry.quantity} of stage {entry.of} is not "
                    f"known in stage {stage.name}; the stage must come before"
                )
        if not stage.space.startswith("reduced:"):
            space = model.space(stage.space)
            sizes[stage.name] = _budget(stage, space) if stage.method == "slopes" else space.size
        done.append(stage.name)
    return sizes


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
            message = f"stage {stage.name}: {why_infeasible(archive, constraints)}"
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


def why_infeasible(archive: Archive, constraints: Sequence[Constraint]) -> str:
    """Return the most frequent faults of a search without a feasible design."""
    faults = (
        f"{n} first fail at {what}" for what, n in failed_constraints(archive, constraints)[:4]
    )
    return f"no design is feasible; of {len(archive.violation)} designs {'; '.join(faults)}"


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


def _resolved(
    entry: ConstraintEntry,
    study: OptimisationStudy,
    reference_values: Mapping[str, float],
    done: dict[str, StageResult],
) -> Constraint:
    """Return a constraint with its limit as a number.

    The limit may be a factor on the value of the reference, or of the optimum of a stage in `done`.
    """
    if entry.of is None:
        base = 1.0
    elif entry.of == "reference":
        base = reference_values[entry.quantity]
    else:
        result = done.get(entry.of)
        if result is None or result.best is None or entry.quantity not in result.archive.names:
            raise ModelError(
                f"{study.path}, line {entry.line}: {entry.quantity} of stage {entry.of} is not"
                " known where it is needed; the stage must come before, with one objective, and"
                " know that quantity"
            )
        base = float(result.archive.value(entry.quantity, result.best))
    return Constraint(quantity=entry.quantity, relation=entry.relation, limit=entry.factor * base)


def _reference_names(study: OptimisationStudy) -> list[str]:
    """Return the quantities to compute for the reference design, each once.

    Lifetime quantities are left out unless some load case has a probability.
    """
    names = (
        [n for s in study.stages for n in s.objectives]
        + [c.quantity for c in study.constraints]
        + shown_quantities(study)
    )
    # A name may have arguments after a colon, such as the load case in "mean_pitch:rated".
    return list(
        dict.fromkeys(
            n
            for n in names
            if n.split(":")[0] in QUANTITIES
            and (level_of(n) != LIFE or any(study.probabilities.values()))
        )
    )


def _with_their_bases(study: OptimisationStudy, stages: Sequence[str] | None) -> set[str]:
    """Return the names of the stages wanted and of those that they build on."""
    known = [s.name for s in study.stages]
    if stages is None:
        return set(known)
    for name in stages:
        if name not in known:
            raise ModelError(f"{study.path}: no stage {name!r}; there are {', '.join(known)}")
    wanted = list(stages)
    for name in wanted:  # the list grows by the bases
        # A stage can take from another its space ("reduced:STAGE"), the design to which its
        # objectives are relative, or the limit of a constraint.
        stage = study.stage(name)
        _, _, reduced_from = stage.space.partition(":")
        bases = [reduced_from, stage.relative_to]
        bases += [c.of for c in study.constraints if c.stage in ("all", name)]
        wanted += [base for base in known if base in bases and base not in wanted]
    return set(wanted)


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
