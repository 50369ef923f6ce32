"""Several studies in one run: each in a folder of its own, the key figures in one table."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from fowtio.alerts import with_count
from fowtio.atomic import path_inside, require_writable, safe_name
from fowtio.cache import content_key, unfinished_folder
from fowtio.capacity import require_capacity
from fowtio.errors import CaseError, FowtioError, ModelError, Problem
from fowtio.formats.file_log import current_command, logged_command
from fowtio.parallel import workers
from fowtio.progress import prefixed
from fowtio.report.document import EXPLORER, Document, Verbatim
from fowtio.report.folder import write_document
from fowtio.report.quantities import unique_labels
from fowtio.report.table import Table, joined, marked
from fowtio.results.analysis import StudyModel, build
from fowtio.results.collect import Keep, collect_results, solve_study
from fowtio.results.explorer.page import explore_designs
from fowtio.results.farm import run_farm
from fowtio.results.inputs import provenance_of
from fowtio.results.key_figures import governing_figures
from fowtio.results.omitted_physics import OMITTED_PHYSICS
from fowtio.results.report.farm import farm_document
from fowtio.results.report.run import run_document
from fowtio.results.report.sensitivities import with_sensitivities
from fowtio.results.runner import CaseJob, Work
from fowtio.results.sensitivities import Sensitivities, ranked_inputs
from fowtio.results.study_results import StudyResults
from fowtio.scratch import ArrayStore
from fowtio.study.building.farm import build_farm
from fowtio.study.study_file import Study, load

# What stays in memory, as measured for the OC4 semisubmersible and rounded down
_BYTES_PER_POINT = 1e6
_BYTES_PER_CASE = 2e5
_BYTES_PER_DRAWN_CASE = 1e6
_BYTES_PER_RAO = 200  # of one channel at one frequency, while its load case is solved
_STANDARD_CHANNELS, _POINT_CHANNELS = 30, 10


@dataclass(frozen=True, kw_only=True)
class RunOptions:
    """What `fowtio run` writes; see `write_results`. Without figures there is no report.

    Attributes
    ----------
    pdf : bool
        Whether the report is also printed.
    sensitivities : bool
        Whether the inputs are ranked by their effect on the key figures.
    jobs, cluster
        Where the load cases are solved; see `workers`.
    """

    figures: bool = True
    images: bool = False
    sheets: bool = False
    pdf: bool = False
    with_inputs: bool = False
    sensitivities: bool = False
    jobs: int | None = None
    cluster: str | None = None


def run_studies(
    paths: Sequence[Path], out: Path | None = None, options: RunOptions = RunOptions()
) -> Document:
    """Read all studies, then analyse and write them. One that fails does not stop the others.

    Parameters
    ----------
    out : Path, optional
        Folder for the results of a single study, or for one folder per study; by default `results`
        with a folder per study.

    Raises
    ------
    FowtioError
        A study file has errors, or no study can be analysed.
    """
    single = len(paths) == 1
    studies, documents, errors = {}, {}, []
    for label, path in zip(unique_labels(paths), paths, strict=True):
        try:
            studies[label] = load(path)
        except FowtioError as error:
            errors.append(error)
    if errors:
        raise _combined(errors)

    for label, study in studies.items():
        try:
            folder = out if out is not None and single else _subfolder(out, label)
            # The results of one study name no file of the others.
            others = {path.absolute() for path in paths} - {study.path.absolute()}
            words = [word for word in current_command()[0] if word not in others]
            with (
                prefixed("" if single else label),
                logged_command(words),
                workers(options.jobs, options.cluster) as run,
            ):
                documents[label] = _run(study, folder, options, run)
        except FowtioError as error:
            errors.append(error)
    if not documents:
        raise _combined(errors)
    if single:
        (document,) = documents.values()
        return document
    return _overview(documents, errors)


def _subfolder(out: Path | None, label: str) -> Path:
    """Return the folder of one study; its label can hold folder names, including ".."."""
    return path_inside(out or path_inside(".", "results"), *map(safe_name, label.split("/")))


def _run(study: Study, folder: Path, options: RunOptions, run: Callable[..., list]) -> Document:
    """Analyse a study or farm, and write its files if any load case has a result."""
    require_writable(folder)
    if study.farm is not None:
        if options.sensitivities:
            raise ModelError(f"{study.path}: --sensitivities needs a single floater, not a farm")
        farm = run_farm(build_farm(study))
        document = farm_document(farm, "report")
        return _written(document, folder, options, run) if farm.case_results else document

    model = build(study.with_needed_linearisations())
    _check_study_size(model, len({c.variant for c in study.variants}), options.figures)
    # The checks of a model also read its files, so other files must not continue a run.
    files = [(str(file.path), file.sha256) for file in provenance_of(model).files]
    is_short = len(model.cases) == 1 and not (study.variants or options.sensitivities)
    with unfinished_folder(None if is_short else content_key(files)) as unfinished:
        work = Work(run, unfinished)
        results = solve_study(model, Keep(), work, ArrayStore())
        document = run_document(results, sheets=options.sheets)
        if not results.case_results:
            return document
        if options.sensitivities:
            document = with_sensitivities(document, _sensitivities(results, work))
        if options.figures:
            explorer = {EXPLORER: partial(explore_designs, [results], work=work, brief=True)}
            document = replace(document, attachments={**document.attachments, **explorer})
        return _written(document, folder, options, run)


def _written(
    document: Document, folder: Path, options: RunOptions, run: Callable[..., list]
) -> Document:
    cover = document.cover if options.figures else None
    return write_document(
        replace(document, cover=cover, data={**document.data, "folder": folder}),
        folder,
        figures=options.figures,
        images=options.images,
        pdf=options.pdf,
        with_inputs=options.with_inputs,
        run=run,
    )


def _sensitivities(results: StudyResults, work: Work) -> Sensitivities:
    """Rank the inputs in the load cases that have results; corrected ones are solved again."""
    model, settings = results.model, results.settings.linear
    linear = {item.case: item for item in results}
    if corrected := [item.case for item in results if item.correction]:
        (again,) = collect_results(
            [CaseJob(model, corrected, settings)], Keep(implausible=True), work
        )
        linear |= {item.case: item for item in again}
    figures = governing_figures(linear.values())
    return ranked_inputs(model, results.cases, settings, figures, work=work)


def _check_study_size(model: StudyModel, variants: int, figures: bool) -> None:
    """Raise ModelError if the memory cannot hold one load case, or the results of all."""
    cases, settings, points = model.cases, model.settings, len(model.options.extras.points)
    frequencies = len(settings.frequencies or ()) or settings.frequency_count
    require_capacity(
        f"a load case with {frequencies} frequencies and {with_count(points, 'point')}",
        memory=_BYTES_PER_RAO * frequencies * (_STANDARD_CHANNELS + _POINT_CHANNELS * points),
        remedy=lambda _: "Use fewer frequencies (NFreq), or fewer rows in the table POINTS.",
    )

    operating_points = len({case.operation for case in cases})
    per_design = operating_points * _BYTES_PER_POINT + len(cases) * _BYTES_PER_CASE
    drawn = len(cases) * (_BYTES_PER_DRAWN_CASE - _BYTES_PER_CASE) if figures else 0.0
    of_variants = f" and {with_count(variants, 'variant')}" if variants else ""
    require_capacity(
        f"a run of {len(cases)} load cases{of_variants}",
        memory=(1 + variants) * per_design + drawn,
        remedy=lambda fraction: (
            f"Split the study into parts of at most {max(int(fraction * len(cases)), 1)} load"
            " cases, or use fowtio loads, which keeps only their statistics."
        ),
    )


def _combined(errors: Sequence[FowtioError]) -> FowtioError:
    return errors[0] if len(errors) == 1 else CaseError([Problem(str(e)) for e in errors])


def _farm_figures(document: Document) -> list[Table]:
    """Return the key figures of a farm, which do not fit into the table of single turbines."""
    return [b for b in document.summary if isinstance(b, Table) and b.name == "farm_summary"]


def _of_all_studies(documents: Mapping[str, Document], name: str, title: str) -> list[Table]:
    """Return the tables of a name as one, in which the rows that alerts concern are marked."""
    tables = [
        (label, marked(block, document.alerts))
        for label, document in documents.items()
        for block in document.summary
        if isinstance(block, Table) and block.name == name
    ]
    return [joined(name, title, "Study", tables)] if tables else []


def _overview(documents: Mapping[str, Document], errors: Sequence[FowtioError]) -> Document:
    """Return alerts and files of each study, and the key figures of all in one table."""
    errors = [*errors, *(document.error for document in documents.values() if document.error)]
    folders = [str(document.data["folder"]) for document in documents.values() if document.files]
    return Document(
        parts=[
            Document(title=f"{label}: {d.title}", alerts=d.alerts, summary=_farm_figures(d))
            for label, d in documents.items()
        ],
        summary=[
            *_of_all_studies(documents, "summary", "Key figures"),
            *_of_all_studies(
                documents, OMITTED_PHYSICS, "Expected maxima with the omitted physics"
            ),
        ],
        closing=[Verbatim(f"next: fowtio compare {' '.join(folders)}")] if len(folders) > 1 else [],
        data={
            "studies": documents,
            "errors": [str(error) for error in errors],
            "alerts": [alert for document in documents.values() for alert in document.alerts],
        },
        files=[file for document in documents.values() for file in document.files],
        passed=all(document.passed for document in documents.values()),
        error=_combined(errors) if errors else None,
    )
