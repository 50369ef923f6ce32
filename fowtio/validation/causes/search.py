"""The search: changes are screened by a fast prediction, and the best are compared in full.

The switches that are typical of the failing groups come first, and end the search if one of them
removes all failures. Only a full comparison with the records can name a cause.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

import numpy as np

from fowtio.alerts import FAIL, first_few
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints, assemble_model
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.variants import analyse_variant
from fowtio.errors import FowtioError
from fowtio.formats.series.channels import WAVE
from fowtio.progress import log, silenced
from fowtio.study.building.model import read_model
from fowtio.validation.against_reference import validate_reference
from fowtio.validation.causes.changes import (
    OF_THE_WATER,
    TYPICAL_SUBJECTS,
    StudyChange,
    VariedCondition,
    conditions,
    other_states,
    switches,
)
from fowtio.validation.causes.misfit import Misfit, misfit_of
from fowtio.validation.criteria import failing_groups
from fowtio.validation.results import Cause, CauseSearch, Improvement, Validation
from fowtio_model.dynamics.settings import MINIMUM_COUNTS
from fowtio_model.reuse import cached_property

MOST_TRIALS = 30  # fast predictions for one load case
_REFINEMENTS = 3  # secant steps for the value of a condition
_MOST_COMPARED = 3  # changes that are compared in full
_SMALLEST_GAIN = 0.5  # of the misfit; a check adds 0.7 to it when it just fails
_RIVAL_GAIN = 0.5  # of the gain of a better change
_ESTABLISHED = 0.5  # share of the failed checks that a switch must remove
_ESTABLISHED_FITTED = 0.75  # the same for a fitted value, which can imitate another cause
_AT_REST = 0.002  # of the largest σ with the same unit
_STIRRED = 5.0  # factor on σ


class _Screened(NamedTuple):
    """A change with the values (checks,) that the model is expected to have after it."""

    change: StudyChange
    values: np.ndarray


class _Compared(NamedTuple):
    """A change with the result of its full comparison, and which checks (checks,) it mends."""

    change: StudyChange
    values: np.ndarray
    removed: np.ndarray
    added: int
    failed: int
    objection: str


def with_causes(
    points: OperatingPoints, comparison: Validation, known: Collection[str] = ()
) -> Validation:
    """Return a comparison with the `search` for the causes of its failed checks, if it has any.

    `points` has the model, which must have been built from a study, and the compared load case.
    The conditions that are `known` from the input of the runs are not varied.
    """
    failed = comparison.failures
    if not failed:
        return comparison
    if WAVE in comparison.origins:  # their height is recorded
        known = {*known, "waves"}
    experiments = _Experiments(points, comparison)
    candidates = experiments.candidates(known)
    typical = TYPICAL_SUBJECTS.get(failing_groups(comparison.checks)[0], ())
    first = [c for c in candidates if isinstance(c, StudyChange) and c.subject in typical]
    rest = [candidate for candidate in candidates if candidate not in first]

    screened = experiments.screen(first)
    if experiments.settle(screened):
        experiments.untried += (candidate.subject for candidate in rest)
    else:
        screened += experiments.screen(rest)
    compared = list(experiments.compare_best(screened))
    misfit = experiments.misfit
    helpful = [c for c in compared if _helps(c, misfit, failed)]
    helpful.sort(key=lambda c: (misfit.of(c.values), c.failed))
    # Of several settings of one subject, such as two sets of DOFs, the best is reported.
    best = {c.change.subject: c for c in reversed(helpful)}
    helpful = [c for c in helpful if best[c.change.subject] is c]
    causes = tuple(_cause(c, helpful, misfit, comparison, failed) for c in helpful)
    search = CauseSearch(
        causes=causes,
        tried=tuple(dict.fromkeys(s.change.subject for s in screened)),
        untried=tuple(dict.fromkeys(experiments.untried)),
        unsolved=tuple(dict.fromkeys(experiments.unsolved)),
    )
    return replace(comparison, search=search)


@dataclass(eq=False)
class _Experiments:
    """Solves changed copies of the load case of a comparison, and notes those without solution."""

    points: OperatingPoints
    comparison: Validation
    unsolved: list[str] = field(default_factory=list)
    untried: list[str] = field(default_factory=list)
    trials: int = 0
    in_full: dict[StudyChange, _Compared | None] = field(default_factory=dict)
    models: dict[StudyChange, Model] = field(default_factory=dict)

    def __post_init__(self) -> None:
        # The screening needs only differences, in which the same few wind records cancel.
        self.settings = replace(
            self.points.settings,
            realisations=2 * MINIMUM_COUNTS["realisations"],
            del_method="dirlik",
            standard_errors=False,
            all_locked_rotors=False,
            nonlinear_records=False,
        )
        case = self.points.named_case(self.comparison.case)
        self.unchanged = self._solved(StudyChange(subject="", setting="", case=case))
        self.misfit = misfit_of(self.comparison, self.unchanged)
        self.before = self.misfit.predicted(self.unchanged)

    def _model(self, change: StudyChange) -> Model:
        if change.study is not None and change not in self.models:
            built = read_model(replace(change.study, cases=(change.case,)))
            self.models[change] = built.with_changes_of(self.points.model)
        return self.models.get(change, self.points.model)

    def _solved(self, change: StudyChange) -> CaseSolution:
        # No check is of an extreme, and only the extremes of design need locked rotors.
        case = replace(change.case, safety=0.0)
        with silenced():
            (result,) = solve_cases(assemble_model(self._model(change), [case], self.settings))
        return replace(result, case=change.case)

    def _with_same_turbine(self, model: Model, case: LoadCase) -> np.ndarray:
        """Return the values (checks,) with the turbine of the unchanged load case."""
        with silenced():
            return self.misfit.predicted(analyse_variant(model, self.unchanged, case))

    @cached_property
    def _before_with_same_turbine(self) -> np.ndarray:
        """The values from which such trials start, so that their approximation cancels."""
        return self._with_same_turbine(self.unchanged.model, self.unchanged.case)

    def _shift(self, change: StudyChange) -> np.ndarray | None:
        """Return by how much a change moves the model's values (checks,); None if it fails."""
        self.trials += 1
        count = f"trial {self.trials} of at most {MOST_TRIALS}"
        log.info(f"seeking the cause in {self.comparison.case}, {count}: {change.subject}")
        try:
            if change.subject in OF_THE_WATER:
                after = self._with_same_turbine(self._model(change), change.case)
                shift = after - self._before_with_same_turbine
            else:
                shift = self.misfit.predicted(self._solved(change)) - self.before
        except FowtioError:
            self.unsolved.append(change.setting)
            return None
        if change.subject == "turbulence":
            shift *= self.misfit.follows_turbulence
        return np.nan_to_num(shift)

    def candidates(self, known: Collection[str]) -> list[StudyChange | VariedCondition]:
        """Return all that can be tried, beginning with what is typical of the failing groups."""
        # An infinite error of σ marks a channel that moves only in the model.
        constant = [c.name for c in self.comparison.constant if np.isinf(c.prediction.std_error)]
        candidates: list[StudyChange | VariedCondition] = [
            *switches(self.unchanged, constant),
            *other_states(self.unchanged.case, known),
            *conditions(self.unchanged, known),
        ]
        groups = failing_groups(self.comparison.checks)
        order = [s for g in groups for s in TYPICAL_SUBJECTS.get(g, ())]
        order += (candidate.subject for candidate in candidates)
        return sorted(candidates, key=lambda candidate: order.index(candidate.subject))

    def screen(self, candidates: Sequence[StudyChange | VariedCondition]) -> list[_Screened]:
        """Return each switch, and the best value of each condition, with the expected values."""
        screened = []
        for candidate in candidates:
            needed = len(candidate.probes) if isinstance(candidate, VariedCondition) else 1
            if self.trials + needed > MOST_TRIALS:
                self.untried.append(candidate.subject)
            elif isinstance(candidate, VariedCondition):
                if tried := self._fitted(candidate):
                    screened.append(min(tried, key=lambda s: float(self.misfit.of(s.values))))
            elif (shift := self._shift(candidate)) is not None:
                screened.append(_Screened(candidate, self.misfit.expected(self.before, shift)))
        return screened

    def settle(self, screened: Sequence[_Screened]) -> bool:
        """Compare the best change in full if it promises to be the cause; return whether it is."""
        misfit = self.misfit
        needed = _ESTABLISHED * misfit.fails.sum()
        strong = [s for s in screened if _mended(s.values, misfit).sum() >= needed]
        best = next(self.compare_best(strong), None)
        if best is None:
            return False
        return not best.failed and not best.objection and best.removed.sum() >= needed

    def _fitted(self, condition: VariedCondition) -> list[_Screened]:
        """Seek the value of a condition with the least misfit, by Broyden's secant method."""
        misfit, coordinates = self.misfit, condition.coordinates
        probes = [int(np.linalg.norm(coordinates - p, axis=1).argmin()) for p in condition.probes]
        shifts = {k: s for k in probes if (s := self._shift(condition.changes[k])) is not None}
        if len(shifts) < len(probes):
            return []

        slopes = np.linalg.pinv(coordinates[probes]) @ np.array(list(shifts.values()))
        position, shift = np.zeros(len(probes)), np.zeros_like(self.before)
        for _ in range(_REFINEMENTS):
            values = misfit.expected(self.before, shift + (coordinates - position) @ slopes)
            best = int(misfit.of(values).argmin())
            if best in shifts or self.trials == MOST_TRIALS or not _promises(values[best], misfit):
                break
            if (solved := self._shift(condition.changes[best])) is None:
                break
            step = coordinates[best] - position
            slopes = slopes + np.outer(step, solved - shift - step @ slopes) / (step @ step)
            position, shift, shifts[best] = coordinates[best], solved, solved
        return [
            _Screened(condition.changes[k], misfit.expected(self.before, shift))
            for k, shift in shifts.items()
        ]

    def compare_best(self, screened: Sequence[_Screened]) -> Iterator[_Compared]:
        """Yield the full comparisons of the most promising changes.

        A change is left out if one that was compared mends the same checks much better.
        """
        misfit = self.misfit
        promising = [s for s in screened if _promises(s.values, misfit)]
        promising.sort(key=lambda s: float(misfit.of(s.values)))
        compared: list[_Compared] = []
        for change, values in promising:
            is_outdone = any(
                _gain(values, misfit) < _RIVAL_GAIN * _gain(other.values, misfit)
                and not (_mended(values, misfit) & ~other.removed).any()
                for other in compared
            )
            if change not in self.in_full and len(self.in_full) < _MOST_COMPARED and not is_outdone:
                self.in_full[change] = self._compared(change)
            if result := self.in_full.get(change):
                compared.append(result)
                yield result

    def _compared(self, change: StudyChange) -> _Compared | None:
        """Compare the changed model with the records; None if that fails or finds new faults."""
        log.info(f"comparing {self.comparison.case} with {change.setting}")
        original, misfit = self.comparison, self.misfit
        needs_drag = any(check.quantity == "same_waves" for check in original.checks)
        try:
            with silenced():
                points = assemble_model(self._model(change), [change.case], self.points.settings)
                after = validate_reference(points, original.reference, quadratic_drag=needs_drag)
        except FowtioError:
            self.unsolved.append(change.setting)
            return None
        if after.evidence.has_errors and not original.evidence.has_errors:
            return None

        failing = {check.key for check in after.checks if check.verdict == FAIL}
        failed_before = {check.key for check in original.checks if check.verdict == FAIL}
        values = misfit.values_in(after)
        no_longer_fails = np.array([check.key not in failing for check in misfit.checks])
        removed = _mended(values, misfit) & no_longer_fails
        added = len(failing - failed_before)
        objection = _objection(original, after)
        return _Compared(change, values, removed, added, len(failing), objection)


def _objection(before: Validation, after: Validation) -> str:
    """Return why a change cannot be the cause, however many checks it mends; empty if it can."""
    if {check.stage for check in before.checks} - {check.stage for check in after.checks}:
        return "the checks of the RAOs or of the replay are not possible with it"
    stirred = _stirred(before, after)
    return f"it moves {first_few(stirred)}, unlike the records" if stirred else ""


def _stirred(before: Validation, after: Validation) -> list[str]:
    """Return the channels that a change moves, although they rest in the records and did before.

    Their checks can be negligible, such as that of a small sway beside the surge.
    """
    errors = {c.name: (c.unit, c.prediction) for c in (*before.channels, *before.constant)}
    stirred = []
    for channel in (c for c in (*after.channels, *after.constant) if c.name in errors):
        unit, earlier = errors[channel.name]
        largest = max(e.std_reference for other, e in errors.values() if other == unit)
        rest = max(earlier.std, earlier.std_reference, _AT_REST * largest)
        if channel.prediction.std > _STIRRED * rest:
            stirred.append(channel.name)
    return stirred


def _gain(values: np.ndarray, misfit: Misfit) -> float:
    return float(misfit.of(misfit.model) - misfit.of(values))


def _mended(values: np.ndarray, misfit: Misfit) -> np.ndarray:
    """Return the failed checks (checks,) whose difference other values reduce by half or more.

    A check that merely slips below its limit shows nothing about the cause of its difference.
    """
    return misfit.fails & (misfit.relative(values) <= misfit.relative(misfit.model) / 2)


def _promises(values: np.ndarray, misfit: Misfit) -> bool:
    """Whether the estimated values after a change are worth a closer look."""
    closer = misfit.relative(values) < 0.7 * misfit.relative(misfit.model)
    return _gain(values, misfit) > _SMALLEST_GAIN and bool((closer & misfit.fails).any())


def _helps(compared: _Compared, misfit: Misfit, failed: int) -> bool:
    """Whether a change removes clearly more failures than it adds, and lowers the misfit."""
    fewer_failures = compared.failed < failed and compared.removed.sum() > 2 * compared.added
    return bool(fewer_failures) and _gain(compared.values, misfit) > _SMALLEST_GAIN


def _cause(
    compared: _Compared,
    helpful: Sequence[_Compared],
    misfit: Misfit,
    comparison: Validation,
    failed: int,
) -> Cause:
    """Return a change that helps as a cause, with the reason if it is not established."""
    units = {c.name: c.unit for c in (*comparison.channels, *comparison.constant)}
    worst_first = np.argsort(-misfit.relative(misfit.model))
    improvements = tuple(
        Improvement(
            check=misfit.checks[k],
            unit=units[misfit.checks[k].channel],
            reference=float(misfit.reference[k]),
            before=float(misfit.model[k]),
            after=float(compared.values[k]),
        )
        for k in worst_first
        if compared.removed[k]
    )
    return Cause(
        subject=compared.change.subject,
        setting=compared.change.setting,
        failed_before=failed,
        failed_after=compared.failed,
        fitted=bool(compared.change.fitted),
        doubt=_doubt(compared, helpful, misfit, failed),
        improvements=improvements,
    )


def _doubt(compared: _Compared, helpful: Sequence[_Compared], misfit: Misfit, failed: int) -> str:
    """Return why a change that helps is not established as the cause; empty if it is."""
    change, removed = compared.change, compared.removed
    if compared.objection:
        return compared.objection
    needed = _ESTABLISHED_FITTED if change.fitted else _ESTABLISHED
    if failed - compared.failed < needed * failed or removed.sum() < _ESTABLISHED * failed:
        return "it leaves too many checks failing"
    worst = np.argmax(misfit.relative(misfit.model) * misfit.fails)
    if change.fitted and not removed[worst]:
        return "its fitted value leaves the largest difference"
    # With as many free numbers as mended channels, a fit succeeds whatever the cause is.
    channels = {check.channel for check, ok in zip(misfit.checks, removed, strict=True) if ok}
    if len(channels) <= change.fitted:
        return "a fitted value can mend so few channels by chance"
    for other in helpful:
        mends_the_same = (other.removed & removed).sum() >= _ESTABLISHED * removed.sum()
        is_comparable = _gain(other.values, misfit) > 0.8 * _gain(compared.values, misfit)
        is_comparable = is_comparable or (change.fitted > 0 and other.failed <= compared.failed)
        if other is not compared and mends_the_same and is_comparable:
            return f"a change of the {other.change.subject} helps as much"
    return ""
