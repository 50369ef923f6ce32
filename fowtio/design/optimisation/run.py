"""An optimisation from its file to its results, stage by stage."""

from __future__ import annotations

import hashlib
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import numpy as np

from fowtio.atomic import path_inside, remove_file, safe_name
from fowtio.design.optimisation.archive import Archive, failed_constraints
from fowtio.design.optimisation.design import Design
from fowtio.design.optimisation.design_model import DesignModel
from fowtio.design.optimisation.evaluate import evaluate
from fowtio.design.optimisation.hull_designs import HullFileDesigns
from fowtio.design.optimisation.parametric_designs import ParametricDesigns
from fowtio.design.optimisation.search import pareto_front, polish, polish_front, search
from fowtio.errors import ModelError
from fowtio.progress import Progress, entry_point, log, prefixed
from fowtio.study.optimisation import ConstraintEntry, OptimisationStudy, Stage
from model.describe import brief_repr
from model.sizing.quantities import LIFE, QUANTITIES, Constraint, level_of
from model.sizing.space import DesignSpace

MAX_PICKS = 12
SHOWN = ("cost", "total_mass", "mean_surge:{0}", "mean_pitch:{0}")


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
        it; None with several objectives.
    front, picks : array of int
        Rows of the Pareto front and of the designs picked from it; empty with one objective.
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

    @property
    def optimum(self) -> np.ndarray | None:
        """Dimensions (5) [m] of the best design."""
        return None if self.best is None else self.archive.designs[self.best]

    @property
    def selected(self) -> np.ndarray:
        """The row of the best design, or else the picks."""
        return self.picks if self.best is None else np.array([self.best])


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
    ModelError
        When a stage finds no design that keeps its constraints.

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
    reference = model.reference()
    reference_values = {name: reference.value(name) for name in _reference_names(study)}

    done: dict[str, StageResult] = {}
    for stage in (s for s in study.stages if s.name in wanted):
        start = time.perf_counter()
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
        # The archive evaluates designs and stores their objectives, constraints and the quantities
        # that every report shows. It is saved after `part` designs, and refuses a history file with
        # another digest (checksum) of the inputs.
        shown = [n.format(study.cost_case) for n in SHOWN]
        names = tuple(
            dict.fromkeys([*stage.objectives, *(c.quantity for c in constraints), *shown])
        )
        archive = Archive(
            space=space,
            names=names,
            evaluate=partial(
                evaluate, model, names=names, constraints=constraints, mapper=mapper or map
            ),
            part=model.effort.saved_after,
            digest=f"{model.digest} {stage_digest(stage, space, constraints)}",
            path=_history(folder, stage, fresh),
        )

        start_indices = None
        if model.effort.starts_at_reference:
            # The search starts at the point of the design grid that stands for the reference.
            start_indices = space.indices(list(reference.dimensions.values()))[0]
        with prefixed(f"stage {stage.name}"):
            _search(stage, archive, start_indices)
            done[stage.name] = _result(
                stage,
                constraints,
                archive,
                study,
                done,
                reference_values,
                start=start,
                changed=model.effort.changed,  # variables that a step of the local search changes
            )
    return OptimisationResult(
        study=study,
        model=model,
        reference=reference,
        reference_values=reference_values,
        stages=done,
    )


def _history(folder: Path | None, stage: Stage, fresh: bool) -> Path | None:
    """Return the file that keeps the designs of a stage, removed for a fresh start."""
    if folder is None:
        return None
    path = path_inside(folder, "history", f"{safe_name(stage.name)}.nc")
    if fresh:
        remove_file(path.parent, path.name)
    return path


def _search(stage: Stage, archive: Archive, start: np.ndarray | None) -> None:
    """Search the space of a stage, from the grid indices `start` if given, into its archive."""
    known = f", {len(archive.violation)} designs known" if len(archive.violation) else ""
    log.info(f"{archive.space.size:,} designs in its space{known}")
    search(
        archive,
        stage.method,
        stage.objectives,
        population=stage.population,
        generations=stage.generations,
        crossover=stage.crossover,
        elite=stage.elite,
        seed=stage.seed,
        start=start,
    )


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
            sizes[stage.name] = model.space(stage.space).size
        done.append(stage.name)
    return sizes


def _result(
    stage: Stage,
    constraints: tuple[Constraint, ...],
    archive: Archive,
    study: OptimisationStudy,
    done: dict[str, StageResult],
    reference_values: Mapping[str, float],
    start: float,
    changed: int,
) -> StageResult:
    """Return the optimum or the Pareto front of a searched stage, after any local search.

    `done` has the earlier stages, and `start` is the `perf_counter` at the start of this one.
    Neighbours of an optimum differ in up to `changed` variables. Raises ModelError if no design is
    feasible.
    """
    objective = stage.objectives[0]
    # Designs are row indices of the archive. `polish` is the local search among their neighbours.
    members = np.unique(np.concatenate(archive.generations))
    if not archive.feasible[members].any():
        raise ModelError(
            f"stage {stage.name}: no design is feasible; of {len(archive.violation)}"
            " designs "
            + "; ".join(
                f"{n} fail at {what}" for what, n in failed_constraints(archive, constraints)[:4]
            )
        )

    search_best = best = None
    front = picks = np.zeros(0, dtype=int)
    if len(stage.objectives) == 1:
        search_best = best = archive.best(objective, members)
        if search_best is not None and study.polish and stage.method != "grid":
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
    )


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
        + [n.format(study.cost_case) for n in SHOWN]
    )
    # A name may have arguments after a colon, such as the load case in "mean_pitch:rated".
    return list(
        dict.fromkeys(
            n
            for n in names
            if n.split(":")[0] in QUANTITIES
            and (level_of(n) < LIFE or any(study.probabilities.values()))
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
    return hashlib.sha256(
        repr((stage.objectives, space.variables, sorted(space.fixed.items()), constraints)).encode()
    ).hexdigest()[:16]
