"""The winner of a search, with a tuned controller, judged from its files in all load cases."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

import numpy as np

from fowtio.alerts import ATTENTION, FAILED, PASSED, Verdict
from fowtio.atomic import path_inside
from fowtio.cache import input_key
from fowtio.design.floater.from_hull import tuning_model, write_gains
from fowtio.design.optimisation.criteria import governing_basis, utilisations
from fowtio.design.optimisation.design import fatigue_settings
from fowtio.design.optimisation.hull_designs import HullFileDesigns
from fowtio.design.tuning.evaluator import discon_path
from fowtio.design.tuning.report import outcome
from fowtio.design.tuning.trial import Targets
from fowtio.design.tuning.tune import tune
from fowtio.errors import FowtioError
from fowtio.lifetime.site import Site
from fowtio.lifetime.verdict.study import FatigueStudy, fatigue_study
from fowtio.parallel import workers
from fowtio.progress import prefixed
from fowtio.results.runner import Work
from fowtio.study.building.model import read_model
from fowtio.study.study_file import load
from fowtio_model.describe import brief_repr
from fowtio_model.sizing.quantities import CRITERIA, quantity_value, split_name

LEAST_MARGIN = 0.05  # of the speed loop; half of the modulus margin at which a tuning aims
NO_SHUTDOWNS = "The shutdowns were not simulated, so the extreme loads may be higher."
_COARSE = "The site's conditions were only sampled coarsely."


@dataclass(frozen=True, eq=False, kw_only=True)
class TunedStudy:
    """A design on disk, with its controller.

    Attributes
    ----------
    designs : HullFileDesigns
        With the gains of this controller.
    margin : float
        The least modulus margin of the speed loop; negative if it is unstable, NaN if unknown.
    note : str
        The outcome of the tuning in words.
    """

    path: Path
    designs: HullFileDesigns
    margin: float
    note: str
    bem_folder: Path | None


@dataclass(frozen=True, eq=False, kw_only=True)
class Verification:
    """The design verdict of the `study` of some `dimensions` (d,), as `fowtio loads` gives it.

    `values` holds its utilisations and its cost in all load cases, and the other constrained
    quantities with its final controller and coefficients. A verdict that `is_coarse` has wide bins
    of the site's conditions, and only corrects the search. One that `lacks_shutdowns` omits these
    load cases of the site. Neither is ever a pass.
    """

    dimensions: np.ndarray
    study: TunedStudy
    loads: FatigueStudy
    values: Mapping[str, float]
    is_coarse: bool = False
    lacks_shutdowns: bool = False

    __repr__ = brief_repr

    @property
    def verdict(self) -> Verdict:
        """The design verdict, which says what it omits."""
        verdict = self._in_solved_cases
        omissions = [_COARSE] if self.is_coarse else []
        omissions += [NO_SHUTDOWNS] if self.lacks_shutdowns else []
        if omissions and verdict.result == PASSED:
            reason = f"in the load cases that were solved, {verdict.reason}"
            verdict = Verdict(result=ATTENTION, title="The verdict is incomplete:", reason=reason)
        return replace(verdict, reason=" ".join([verdict.reason, *omissions]))

    @property
    def _in_solved_cases(self) -> Verdict:
        """That of the loads, unless the speed loop is unstable or could not be checked."""
        verdict = self.loads.verdict
        if verdict.result == FAILED or self.study.margin > 0:
            return verdict
        if np.isnan(self.study.margin):
            title = "The verdict is inconclusive:"
            return Verdict(result=ATTENTION, title=title, reason=self.study.note)
        reason = "the speed loop of its controller is unstable."
        return Verdict(result=FAILED, title="The design fails:", reason=reason)

    @property
    def passes(self) -> bool:
        """Whether the verdict is a pass."""
        return self.verdict.result == PASSED

    @property
    def meets_criteria(self) -> bool:
        """Whether it would be a pass if no load case were omitted."""
        return self._in_solved_cases.result == PASSED

    def corrected_designs(self, shutdown_factors: Mapping[str, float]) -> HullFileDesigns:
        """Return designs for a further search, which judges this one as all load cases do.

        If it lacks the shutdowns, the factors by which they raised the quantities of an earlier
        winner stand for them.
        """
        omitted = shutdown_factors if self.lacks_shutdowns else {}
        designs = self.study.designs
        basis = governing_basis(designs.basis, self.loads)
        in_few = replace(designs, verified_basis=basis).design(self.dimensions)
        few = {name: in_few.value(name) for name in self.values if not _is_criterion(name)}
        few |= utilisations(in_few.lifetime, smooth=not basis.is_complete)
        # The rounding keeps the digest of the history, whatever the order of a sum.
        factors = {
            name: float(f"{value * omitted.get(name, 1.0) / few[name]:.5g}")
            for name, value in self.values.items()
            if few.get(name)
        }
        checks_loop = designs.checks_loop or self.study.margin <= 0
        basis = replace(basis, factors=factors, is_coarse=self.is_coarse)
        return replace(designs, verified_basis=basis, checks_loop=checks_loop)


def verify(
    study: TunedStudy,
    dimensions: np.ndarray,
    history: Path,
    quantities: Sequence[str],
    *,
    coarse: bool = False,
    shutdowns: bool = False,
) -> Verification:
    """Judge the design of a study, with or without the `shutdowns` of its site.

    The folder `history` keeps the load cases, so that a verdict with the shutdowns solves only
    what one without them has left.
    """
    designs = study.designs
    optimisation = designs.study
    model = read_model(load(study.path))
    all_cases = designs.design_cases(model, coarse=coarse) if optimisation.site else ()
    stationary = tuple(case for case in all_cases if not case.shutdown)
    # If shutdowns are the only design load cases, no extreme can be judged without them.
    can_wait = any(case.safety for case in stationary)
    cases = stationary if can_wait and not shutdowns else all_cases
    with prefixed("shutdowns" if shutdowns else "coarse verdict" if coarse else "verdict"):
        loads = fatigue_study(
            model,
            optimisation.site,
            cases=cases or None,
            settings=fatigue_settings(optimisation),
            work=Work(folder=path_inside(history, "load_cases")),
        )
    design = replace(designs, bem_folder=study.bem_folder).design(dimensions)
    design = replace(design, verified_loads=loads)
    values = {name: quantity_value(design, name) for name in quantities if name not in CRITERIA}
    values |= utilisations(loads)
    return Verification(
        dimensions=dimensions,
        study=study,
        loads=loads,
        values=values,
        is_coarse=coarse,
        lacks_shutdowns=len(cases) < len(all_cases),
    )


def _is_criterion(quantity: str) -> bool:
    name, _ = split_name(quantity)
    return name in CRITERIA


def tuned_study(
    designs: HullFileDesigns,
    name: str,
    dimensions: np.ndarray,
    history: Path,
    *,
    retune: bool,
    with_bem: bool = False,
) -> TunedStudy:
    """Write a design, and tune its controller if it is to `retune` or the loop lacks margin.

    The folder `history` keeps the gains, so that an interrupted run does not search for them again.
    """
    key = input_key(designs.digest, dimensions, retune, with_bem, designs.study.tune)
    folder = path_inside(history, "candidates", f"{key:.12}")
    writer = replace(designs, bem_folder=path_inside(folder, "bem")) if with_bem else designs
    path = writer.export(name, dimensions, path_inside(folder, "study"))
    task = partial(
        _controller,
        may_tune=designs.study.tune,
        retune=retune,
        start=designs.targets,
        site=designs.study.site,
    )
    with workers(1) as run:  # in this process, whose threads use all cores
        (stored,) = run(task, [path], [path_inside(folder, "controller.npz")])
    margin, note = float(stored.pop("margin")), str(stored.pop("note"))
    targets = Targets(*stored.pop("targets").tolist()) if "targets" in stored else designs.targets
    write_gains(path, stored)
    tuned = replace(designs, gains={**designs.gains, **stored}, targets=targets)
    return TunedStudy(
        path=path, designs=tuned, margin=margin, note=note, bem_folder=writer.bem_folder
    )


def _controller(
    study: Path, *, may_tune: bool, retune: bool, start: Targets | None, site: Site | None
) -> dict[str, np.ndarray]:
    """Return the "margin" of a study's controller, a "note", and any new gains and "targets"."""
    try:
        model = tuning_model(study)
        may_tune = may_tune and discon_path(model) is not None
        search = partial(tune, model, start=start, site=site, reserve=True)
        tuning = search() if may_tune and retune else tune(model, search=False)
        if may_tune and not retune and tuning.before.margin < LEAST_MARGIN:
            tuning = search()
    except FowtioError as error:
        note = f"the controller could not be checked. {error}"
        return {"margin": np.array(np.nan), "note": np.array(note)}
    trial = tuning.after or tuning.before
    found = {"margin": trial.margin, "note": outcome(tuning), "targets": trial.targets}
    return {name: np.array(x) for name, x in (found | dict(trial.gains)).items() if x is not None}
