"""The results of studies and their variants, collected from the runner."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

import numpy as np

from fowtio.alerts import ERROR, has_errors
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.cache import forget
from fowtio.packing import by_name, pack, unpack
from fowtio.progress import prefixed
from fowtio.results.case_result import CaseResult
from fowtio.results.case_values import CaseSpectra
from fowtio.results.checks import input_alerts, table_alerts
from fowtio.results.point_result import point_result, with_cases
from fowtio.results.runner import CaseJob, Reducer, Solved, Work, solve_jobs
from fowtio.results.saved import STORED_CLASSES
from fowtio.results.study_results import StudyResults
from fowtio.scratch import ArrayStore
from fowtio.study.building.variants import variant_models
from fowtio_model.hydro.qtf import QTF

_SPECTRA = by_name(CaseSpectra, QTF)


@dataclass(frozen=True, kw_only=True)
class Keep(Reducer):
    """Keeps a `CaseResult` of each solution, which takes about a tenth of the memory.

    Attributes
    ----------
    solutions : bool
        Whether solutions and operating points stay attached.
    omitted : tuple of str
        The `kept` values of a detached result that will not be needed.
    drift_of : str
        The load case whose spectra keep their `drift`.
    """

    solutions: bool = False
    omitted: tuple[str, ...] = ()
    drift_of: str = ""
    classes = STORED_CLASSES

    @property
    def max_cases(self) -> int:
        """Attached solutions stay in memory anyway, whereas spectra leave it with each task."""
        return sys.maxsize if self.solutions else 64

    def of_point(self, model: Model, point: OperatingPoint) -> Any:
        """Return the point, or its values."""
        if self.solutions:
            return point
        forget("operating point", spare=1)  # the next task may have more of its load cases
        return point_result(model, point)

    def of_case(self, solution: CaseSolution, locked: Sequence) -> tuple[CaseResult, Any]:
        """Return the result, and its packed spectra if it is detached."""
        result = CaseResult.of(solution)
        if self.solutions:
            return result, None
        spectral = result.spectral
        if result.name != self.drift_of:
            spectral = replace(spectral, drift=None)
        return result.detached(self.omitted), pack(spectral)


def collect_results(
    jobs: Sequence[CaseJob],
    keep: Keep,
    work: Work,
    store: ArrayStore | None = None,
    *,
    required: bool = True,
) -> list[StudyResults]:
    """Return the results of each job. With a `store`, their large arrays wait in its file.

    Raises
    ------
    FowtioError
        No load case of the first job has a solution, and one is `required`.
    """

    def receive(kept: tuple[CaseResult, Any]) -> CaseResult:
        result, packed = kept
        if packed is None:
            return result
        if store is None:
            return replace(result, read_spectra=partial(unpack, packed, _SPECTRA))
        group = store.add(packed["tree"], packed["numbers"])
        return replace(result, read_spectra=partial(_stored_spectra, store, group))

    if not keep.implausible:
        jobs = [_with_errors(job) for job in jobs]
    solved = solve_jobs(jobs, keep, work, receive)
    if required:
        solved[0].require_solution()
    return [_results_of(item, keep) for item in solved]


def _with_errors(job: CaseJob) -> CaseJob:
    """Return a job with the errors that are known before any operating point is."""
    alerts = [*table_alerts(job.model, job.cases), *input_alerts(job.model, job.cases)]
    return job._replace(errors=tuple(alert for alert in alerts if alert.severity == ERROR))


def _stored_spectra(store: ArrayStore, group: int) -> CaseSpectra:
    arrays: dict[str, np.ndarray] = dict(zip(("tree", "numbers"), store[group], strict=True))
    return unpack(arrays, _SPECTRA)


def _results_of(solved: Solved, keep: Keep) -> StudyResults:
    """Return the results of a job; a load case with an error has one only if `keep` says so."""
    model, cases, settings = solved.job.model, tuple(solved.job.cases), solved.job.settings
    # A result from a worker has a copy of its load case, and load cases compare by identity.
    items = tuple(
        replace(outcome.kept, known_model=model, known=outcome.kept.known | {"case": case})
        for case, outcome in zip(cases, solved.outcomes, strict=True)
        if outcome.kept is not None
    )
    points = {cases[first].operation: p.kept for (first, *_), p in solved.points if p.kept}
    attached, known = tuple(points.values()), {}
    if not keep.solutions:
        values = (replace(point, operation=operation) for operation, point in points.items())
        attached, known = (), {"point_results": with_cases(values, cases)}

    results = StudyResults(
        case_results=items,
        alerts=(),
        known=known,
        known_points=OperatingPoints(model=model, settings=settings, cases=cases, points=attached),
    ).with_alerts(solved.alerts)
    valid = (item for item in results if keep.implausible or not has_errors(item.alerts))
    return replace(results, case_results=tuple(valid))


def solve_study(
    model: Model, keep: Keep, work: Work, store: ArrayStore | None = None
) -> StudyResults:
    """Return the results of a study's load cases that have no error, and of its variants."""
    assert model.source is not None
    cases, variants = model.source.load_cases, variant_models(model)
    jobs = [CaseJob(model, cases, model.settings)]
    jobs += (CaseJob(m, cases, m.settings, f"variant {name}") for name, m in variants.items())
    highest = max(cases, key=lambda case: case.wave_height)
    solved = collect_results(jobs, replace(keep, drift_of=highest.name), work, store)

    completed = []
    for job, results in zip(jobs, solved, strict=True):
        with prefixed(job.label):
            completed.append(results.with_omitted_physics(work))
    original, *others = completed
    by_variant = dict(zip(variants, others, strict=True)) if original.case_results else {}
    return replace(original, variants=by_variant)
