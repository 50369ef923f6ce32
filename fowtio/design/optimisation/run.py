"""An optimisation from its file to its results, stage by stage."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import cache, partial
from pathlib import Path
from tempfile import TemporaryDirectory
from uuid import uuid4

import numpy as np

from fowtio.atomic import path_inside
from fowtio.design.optimisation.design_model import DesignModel
from fowtio.design.optimisation.file import ConstraintEntry, OptimisationStudy
from fowtio.design.optimisation.hull_designs import HullFileDesigns
from fowtio.design.optimisation.parametric_designs import ParametricDesigns
from fowtio.design.optimisation.results import (
    OptimisationResult,
    StageResult,
    Unfinished,
    shown_quantities,
)
from fowtio.design.optimisation.rounds import StageSearch, design_budget
from fowtio.design.optimisation.verification import tuned_study
from fowtio.errors import ModelError
from fowtio.progress import Progress, entry_point, log, prefixed
from fowtio_model.sizing.quantities import LIFE, QUANTITIES, Constraint, level_of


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
    interim: Callable[[OptimisationResult], object] | None = None,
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
    interim : callable, optional
        Receives the `unfinished` result after each round of a hull file that is not the last, and
        when a search or a verdict is interrupted.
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
    result = OptimisationResult(
        study=study,
        model=model,
        reference=reference,
        reference_values=reference_values,
        stages=done,
    )

    def report(search: StageSearch) -> None:
        if interim is not None:
            interim(_so_far(result, search))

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
        search = StageSearch(
            stage, space, constraints, history, mapper or map, done, reference_values
        )
        if fresh:
            search.forget(study.rounds)
        if done and study.hull:  # the last round of the stage before has ended
            report(search)
        # A search starts at the point of the design grid that stands for the reference.
        start = space.indices(list(reference.dimensions.values()))[0]
        try:
            with prefixed(f"stage {stage.name}"):
                search.run(model, start, between=partial(report, search))
        except KeyboardInterrupt, SystemExit:  # the command line turns SIGTERM into the latter
            report(search)
            raise
        assert search.result is not None
        done[stage.name] = search.result
    return result


def _so_far(result: OptimisationResult, search: StageSearch) -> OptimisationResult:
    """Return the result of the finished stages, with what the present one has found."""
    stages = dict(result.stages)
    if present := search.result:
        stages[search.stage.name] = present
    unfinished = Unfinished(stage=search.stage, archive=search.unverified)
    return replace(result, stages=stages, unfinished=unfinished)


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
            sizes[stage.name] = (
                design_budget(stage, space) if stage.method == "slopes" else space.size
            )
        done.append(stage.name)
    return sizes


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
