"""All comparisons that a study names: time series, decay tests and its options."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from math import inf
from pathlib import Path

from fowtio.alerts import (
    FAIL,
    INCONCLUSIVE,
    PASS,
    WARNING,
    Alert,
    by_severity,
    concerning,
    require_plausible,
)
from fowtio.analysis.load_case_points import OperatingPoints, assemble_model
from fowtio.analysis.model import Model
from fowtio.errors import CaseError, FormatError, FowtioError, Problem
from fowtio.formats.file_log import note_opened
from fowtio.formats.series.record import series_files
from fowtio.parallel import workers
from fowtio.progress import RESULT, log
from fowtio.results.checks import operating_point_alerts
from fowtio.study.building.model import read_model
from fowtio.study.references import CALIBRATION, VALIDATION, DecayReference, Reference
from fowtio.study.study_file import Study, load
from fowtio.validation.against_reference import validate_reference
from fowtio.validation.causes.search import with_causes
from fowtio.validation.decay import DecayComparison, compare_decay, decay_case
from fowtio.validation.deck_warnings import deck_warnings
from fowtio.validation.differences import Compared
from fowtio.validation.groups import GroupVerdict, case_line, group_verdicts
from fowtio.validation.inference.study import InferredCase, infer_study
from fowtio.validation.reference.records import check_recorded_sea
from fowtio.validation.reference.wind_field import on_grid_of_records
from fowtio.validation.replay.responses import ReplayError
from fowtio.validation.results import Case, NotCompared, Validation, verdict_of
from fowtio.validation.tables import channel_tables
from fowtio_model.describe import brief_repr
from fowtio_model.reuse import cached_property

MOST_SEARCHED = 4  # failing load cases; further ones usually repeat their causes
_TURBULENT_EFFORT = 10.0  # time of a simulated replay over that of a linear one
# These warnings estimate an error of σ or DEL. Others concern extremes, the design or the input.
_ESTIMATES = ("data_range", "light_damping", "drift_pairs")
_OF_OPENFAST = "minimum_pitch"  # a note on OpenFAST's results, which matters if they differ

Outcome = Validation | DecayComparison | NotCompared


@dataclass(frozen=True, eq=False, kw_only=True)
class StudyValidation:
    """A study against all of its references.

    Attributes
    ----------
    comparisons, decays : tuple
        The comparison of each load case, and of each decay test.
    not_compared : tuple of NotCompared
        Records that cannot be read or solved.
    passed_over : tuple of Path
        Files in the given folders that may hold time series, but were not taken for records.
    inferred : tuple of InferredCase
        The load cases with the origins of their conditions, if they were taken from the records.
    """

    operating_points: OperatingPoints
    comparisons: tuple[Validation, ...]
    decays: tuple[DecayComparison, ...] = ()
    not_compared: tuple[NotCompared, ...] = ()
    passed_over: tuple[Path, ...] = ()
    inferred: tuple[InferredCase, ...] = ()

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        numbered, count = [], Counter[str]()
        for c in self.comparisons:
            count[c.case] += 1
            c = replace(c, suffix=f" ({count[c.case]})" if count[c.case] > 1 else "")
            numbered.append(replace(c, tables=channel_tables(c)))
        object.__setattr__(self, "comparisons", tuple(numbered))

    @property
    def evidence(self) -> list[Case]:
        """All references, then all decay tests."""
        return [c.evidence for c in self.comparisons] + [d.evidence for d in self.decays]

    def cases(self, use: str = VALIDATION) -> list[Case]:
        """Return the references and decay tests of validation or of calibration."""
        return [case for case in self.evidence if case.use == use]

    def compared(self, use: str = VALIDATION) -> list[Compared]:
        """Return the results of the load cases and decay tests of validation or of calibration."""
        everything: list[Compared] = [*self.comparisons, *self.decays]
        return [comparison for comparison in everything if comparison.evidence.use == use]

    @cached_property
    def groups(self) -> list[GroupVerdict]:
        """The verdict of each group of channels, such as the tower, in the validation cases."""
        return group_verdicts(self.compared())

    @property
    def cases_without_reference(self) -> list[str]:
        """The names of the study's own load cases that were not compared."""
        if self.inferred:
            return []
        compared = {comparison.case for comparison in self.comparisons}
        source = self.operating_points.model.source
        cases = source.load_cases if source else self.operating_points.cases
        return [case.name for case in cases if case.name not in compared]

    @property
    def verdict(self) -> str:
        """The verdict on the validation cases: "pass", "fail" or "inconclusive"."""
        verdict = verdict_of(self.cases())
        return INCONCLUSIVE if verdict == PASS and self.not_compared else verdict

    @property
    def passed(self) -> bool:
        """Whether the verdict is a pass."""
        return self.verdict == PASS

    @property
    def alerts(self) -> tuple[Alert, ...]:
        """Warnings about the compared load cases, except those whose effect was measured."""
        failing = {c.case for c in self.comparisons if c.failures}
        ranked = (
            replace(a, severity=WARNING) if a.code == _OF_OPENFAST and failing & {*a.states} else a
            for a in operating_point_alerts(self.operating_points)
        )
        alerts = concerning(ranked, (c.case for c in self.comparisons))
        left_out = (
            Alert(
                severity=WARNING,
                code="not_compared",
                message=f"The verdict omits records that could not be compared: {records}",
            )
            for records in self.not_compared
        )
        of_cases = (alert for comparison in self.comparisons for alert in comparison.alerts)
        unmeasured = (alert for alert in (*alerts, *of_cases) if not self._measures(alert))
        # The model's own deck may have the same inputs as that of a record.
        given = {(alert.code, alert.kind) for alert in alerts}
        of_decks = (a for c in self.comparisons for a in c.deck_warnings)
        further = dict.fromkeys(a for a in of_decks if (a.code, a.kind) not in given)
        return tuple(by_severity([*left_out, *unmeasured, *further]))

    def _measures(self, alert: Alert) -> bool:
        """Whether a warning only estimates an error of σ or DEL that the records have shown.

        If its channel fails, the warning stays, because it may be the reason.
        """
        if alert.severity != WARNING or alert.code not in _ESTIMATES:
            return False
        named = set(alert.channels)
        measured: dict[str, set[str]] = {}  # the channels with a DEL, by load case
        for comparison in self.comparisons:
            if not alert.states or comparison.case in alert.states:
                failing = {c.channel for c in comparison.checks if c.verdict == FAIL}
                if failing & (named or failing):
                    return False
                checks = (c for c in comparison.checks if c.quantity == "equivalent")
                channels = (c.channel for c in checks if c.tolerance is not None)
                measured.setdefault(comparison.case, set()).update(channels)
        return all(channels and named <= channels for channels in measured.values())


def validate_records(
    study: Study | str | Path,
    records: str | Path | Sequence[str | Path],
    folder: str | Path,
    *,
    changed: Model | None = None,
    discard: float | None = None,
    tolerance: float = Reference.tolerance,
    quadratic_drag: bool | None = None,
    causes: bool = True,
    jobs: int = 1,
) -> StudyValidation:
    """Compare a deck or study with time series, each in its own conditions; see `fowtio.validate`.

    The study's own load cases and references are not used. The `folder` receives the equivalent
    study file. A model that was `changed` in Python passes its changes on to that study's model.
    """
    study = study if isinstance(study, Study) else load(study)
    paths = [records] if isinstance(records, str | Path) else records
    inferred = infer_study(study, paths, Path(folder), discard=discard, tolerance=tolerance)
    validation = validate_study(
        inferred.study, changed=changed, quadratic_drag=quadratic_drag, causes=False, jobs=jobs
    )
    validation = replace(
        validation,
        not_compared=(*inferred.not_compared, *validation.not_compared),
        passed_over=inferred.passed_over,
        inferred=inferred.cases,
    )
    return explained(validation, jobs) if causes else validation


def note_records(study: Study) -> None:
    """Enter the records of a study in the logs of files, which worker processes cannot do."""
    files = [Path(decay.file) for decay in study.decays]
    for reference in study.references:
        files += [*reference.files, *reference.wind_fields]
    for file in (file for file in files if file.is_file()):
        with suppress(FormatError):  # its comparison reports a faulty record
            for part in series_files(file):
                note_opened(part)


def validate_study(
    study: Study,
    *,
    changed: Model | None = None,
    quadratic_drag: bool | None = None,
    causes: bool = True,
    jobs: int = 1,
) -> StudyValidation:
    """Compare a study with all references that it names; see `validate_records`.

    Raises
    ------
    CaseError, ModelError, FormatError
        The study names no reference, cannot be built, or none of its references can be compared.
    """
    study.require_one_floater()
    rows = [with_use(reference, study) for reference in study.references]
    decays = [with_use(decay, study) for decay in study.decays]
    if not rows and not decays:
        text = (
            "the study names no reference time series (table REFERENCES); give files or folders of"
            " records after it"
        )
        raise CaseError([Problem(text, study.path)])

    note_records(study)
    operating_points, errors = _assembled(study, changed)
    # Only errors of the whole model stop the validation; those of a load case leave it out.
    require_plausible(
        alert for alert in operating_point_alerts(operating_points) if not alert.states
    )

    outcomes: list[Outcome] = [
        NotCompared(r.files, errors[r.case]) for r in rows if r.case in errors
    ]
    # Each reference and decay test is one task for the worker processes.
    tasks: list[tuple[OperatingPoints, Reference | DecayReference]] = [
        (operating_points.with_cases([operating_points.named_case(row.case)]), row)
        for row in rows
        if row.case not in errors
    ]
    tasks += [(operating_points, decay) for decay in decays]
    with workers(min(jobs, max(len(tasks), 1))) as run:
        by_row = run(
            partial(_compare_row, quadratic_drag=quadratic_drag),
            tasks,
            message="%d of %d records compared",
            sizes=[len(row.files) for _, row in tasks],
            efforts=[_effort(*task) for task in tasks],
            on_result=_announce,
        )
    outcomes += (outcome for row_outcomes in by_row for outcome in row_outcomes)

    not_compared = tuple(outcome for outcome in outcomes if isinstance(outcome, NotCompared))
    if len(not_compared) == len(outcomes):
        raise not_compared[0].error
    validation = StudyValidation(
        operating_points=operating_points,
        comparisons=tuple(outcome for outcome in outcomes if isinstance(outcome, Validation)),
        decays=tuple(outcome for outcome in outcomes if isinstance(outcome, DecayComparison)),
        not_compared=not_compared,
    )
    return explained(validation, jobs) if causes else validation


def explained(validation: StudyValidation, jobs: int = 1) -> StudyValidation:
    """Return a validation with the search for causes in the load cases that fail most checks."""
    failing = sorted((c for c in validation.comparisons if c.failures), key=lambda c: -c.failures)
    searched = failing[:MOST_SEARCHED]
    if not searched:
        return validation
    points = validation.operating_points
    known = {case.name: case.known for case in validation.inferred}
    tasks = [(on_grid_of_records(points, c.reference), c, known.get(c.case, ())) for c in searched]
    with workers(min(jobs, len(tasks))) as run:
        results = run(_search, tasks, message="%d of %d failing load cases searched")
    found = dict(zip(searched, results, strict=True))
    return replace(validation, comparisons=tuple(found.get(c, c) for c in validation.comparisons))


def _search(task: tuple[OperatingPoints, Validation, Collection[str]]) -> Validation:
    return with_causes(*task)


def _effort(points: OperatingPoints, row: Reference | DecayReference) -> float:
    """Return the expected time of a comparison, relative to that of one record of waves alone."""
    if isinstance(row, DecayReference):
        return 1.0
    in_turbulence = points.point_of(points.named_case(row.case)).wind is not None
    # The prediction takes about as long as the replay of one record.
    return (1 + len(row.files)) * (_TURBULENT_EFFORT if in_turbulence else 1.0)


def _announce(outcomes: Sequence[Outcome]) -> None:
    for outcome in outcomes:
        if not isinstance(outcome, NotCompared):
            log.log(RESULT, case_line(outcome))


def _assembled(
    study: Study, changed: Model | None
) -> tuple[OperatingPoints, dict[str, FowtioError]]:
    """Solve the operating points that references use; return them, and the errors by load case."""
    model = read_model(study)
    if changed is not None:
        model = model.with_changes_of(changed)
    assert model.source is not None
    operating_points = assemble_model(model, (), study.settings)
    errors = {}
    used = {reference.case for reference in study.references}
    # Without other references, the report describes the model at the first decay test.
    cases = [case for case in model.source.load_cases if case.name in used]
    for case in cases or [decay_case(decay, model) for decay in study.decays[:1]]:
        try:
            operating_points = operating_points.with_cases([*operating_points.cases, case])
        except FowtioError as error:
            errors[case.name] = error
    return operating_points, errors


def _compare_row(
    task: tuple[OperatingPoints, Reference | DecayReference], quadratic_drag: bool | None
) -> list[Outcome]:
    """Compare the model with one reference or decay test, omitting seeds that cause an error."""
    operating_points, row = task
    try:
        if isinstance(row, DecayReference):
            return [compare_decay(operating_points, row)]
        check_recorded_sea(operating_points.model, operating_points.named_case(row.case), row)
        alerts = operating_point_alerts(operating_points)
        require_plausible(alerts)
        comparison = validate_reference(operating_points, row, quadratic_drag=quadratic_drag)
    except FowtioError as error:
        seed = _faulty_seed(error, row.files)
        if seed is None or isinstance(row, DecayReference) or len(row.files) == 1:
            return [NotCompared(row.files, error)]
        # Try again without the faulty seed.
        files, fields = (paths[:seed] + paths[seed + 1 :] for paths in (row.files, row.wind_fields))
        others = operating_points, replace(row, files=files, wind_fields=fields)
        outcomes = _compare_row(others, quadratic_drag)
        return [NotCompared((row.files[seed],), error), *outcomes]
    case = operating_points.named_case(row.case)
    warnings = deck_warnings(operating_points.model, case, comparison, alerts)
    return [replace(comparison, deck_warnings=warnings)]


def _faulty_seed(error: FowtioError, files: tuple[Path, ...]) -> int | None:
    if isinstance(error, ReplayError):
        return error.record
    if isinstance(error, FormatError) and error.path in files:
        return files.index(error.path)
    return None


def with_use[Row: (Reference, DecayReference)](reference: Row, study: Study) -> Row:
    """Return a reference, marked for calibration if it shares data with a calibration case."""
    rows: list[Reference | DecayReference] = [*study.references, *study.decays]
    for other in (r for r in rows if r.use == CALIBRATION):
        start, end = reference.window or (-inf, inf)
        other_start, other_end = other.window or (-inf, inf)
        same_file = set(other.files) & set(reference.files) and other.sheet == reference.sheet
        windows_overlap = max(start, other_start) < min(end, other_end)
        if same_file and windows_overlap:
            return replace(reference, use=CALIBRATION)
    return reference
