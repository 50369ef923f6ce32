"""Several studies in one run: each in a folder of its own, the key figures in one table."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from fowtio.alerts import show_alerts
from fowtio.analysis.assembly import Assembly
from fowtio.atomic import inside, safe_name
from fowtio.errors import CaseError, FowtioError, Problem
from fowtio.progress import prefixed
from fowtio.report.quantities import unique_labels
from fowtio.report.serialise import document
from fowtio.report.table import joined
from fowtio.report.terminal import show_files, show_table, show_text
from fowtio.results import tables
from fowtio.results.output import run_json, show_run
from fowtio.results.report import write_study
from fowtio.results.study_results import StudyResults, run_study
from fowtio.study.case import Study, load
from model.describe import brief_repr


@dataclass(frozen=True, eq=False, kw_only=True)
class StudyRun:
    """A study that was run.

    Attributes
    ----------
    label : str
        Short name, different for each study of a batch.
    folder : Path
        Folder of its files.
    files : tuple of Path
        Files written.
    """

    label: str
    results: StudyResults
    folder: Path
    files: tuple[Path, ...]

    __repr__ = brief_repr


@dataclass(frozen=True, eq=False, kw_only=True)
class Batch:
    """Studies that were run, and the errors of those that could not be."""

    runs: tuple[StudyRun, ...]
    errors: tuple[FowtioError, ...] = ()

    __repr__ = brief_repr

    def raise_errors(self) -> None:
        """Raise the errors as one."""
        _raise_together(self.errors)


def run_studies(
    paths: Sequence[Path],
    out: Path | None = None,
    *,
    figures: bool = True,
    pages: Mapping[str, Callable[[Assembly, Path], Any]] | None = None,
) -> Batch:
    """Analyse studies one after the other and write their results.

    Parameters
    ----------
    paths : sequence of Path
        Studies (.fowt) or decks (.fst). All are read before the first one is analysed.
    out : Path, optional
        Folder for the results of a single study, or for one folder per study; by default `results`
        with a folder per study.
    figures : bool
        Whether figures are drawn and reports written.
    pages : mapping of str to callable
        Further pages beside each report: a function for every name that writes it for a model.

    Returns
    -------
    Batch
        Among several studies, one that cannot be analysed does not stop the others.

    Raises
    ------
    FowtioError
        A study file has errors, or the only study cannot be analysed.
    """
    labels, cases, errors = unique_labels(paths), [], []
    for path in paths:
        try:
            cases.append(load(path))
        except FowtioError as error:
            errors.append(error)
    _raise_together(errors)
    runs: list[StudyRun] = []
    for label, case in zip(labels, cases, strict=True):
        try:
            folder = out if out is not None and len(cases) == 1 else _subfolder(out, label)
            with prefixed(label if len(cases) > 1 else ""):
                runs.append(_run(case, label, folder, figures, pages or {}))
        except FowtioError as error:
            errors.append(error)
    if not runs:
        _raise_together(errors)
    return Batch(runs=tuple(runs), errors=tuple(errors))


def _subfolder(out: Path | None, label: str) -> Path:
    """Return the folder of one study; its label can hold folder names, including ".."."""
    return inside(out or inside(".", "results"), *map(safe_name, label.split("/")))


def _run(
    case: Study,
    label: str,
    folder: Path,
    figures: bool,
    pages: Mapping[str, Callable[[Assembly, Path], Any]],
) -> StudyRun:
    results, files = run_study(case), []
    if results.loads:
        files = write_study(
            results, folder, figures=figures, report=figures, pages=pages if figures else {}
        )
    return StudyRun(label=label, results=results, folder=folder, files=tuple(files))


def _raise_together(errors: Sequence[FowtioError]) -> None:
    if errors:
        raise errors[0] if len(errors) == 1 else CaseError([Problem(str(e)) for e in errors])


def batch_json(batch: Batch) -> dict:
    """Return the results of one study as JSON data, those of several by their labels."""
    runs, errors = batch.runs, [str(error) for error in batch.errors]
    documents = {run.label: run_json(run.results, run.folder, run.files) for run in runs}
    if len(runs) == 1 and not errors:
        return documents[runs[0].label]
    return document({"studies": documents}, errors=errors)


def show_batch(batch: Batch) -> None:
    """Print the key results of one study, or a table with a row for every state of several."""
    runs = batch.runs
    if len(runs) == 1:
        show_run(runs[0].results, runs[0].files)
        return
    for run in runs:
        show_text(f"{run.label}: {run.results.model.case.title}")
        show_alerts(run.results.alerts)
    solved = [run for run in runs if run.results.loads]
    if solved:
        by_study = [(run.label, tables.summary(run.results.loads)) for run in solved]
        show_table(joined("summary", "Key figures", "Study", by_study))
    for run in solved:
        show_files(run.files)
    if len(solved) > 1:
        print(f"\nnext: fowtio compare {' '.join(str(run.folder) for run in solved)}")
