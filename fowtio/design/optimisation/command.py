"""The whole job of the command `optimise`: search, report, and the optima as studies."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import replace
from functools import partial
from pathlib import Path

from fowtio.atomic import copy_path, output_folder, path_inside, safe_name
from fowtio.design.optimisation.file import OptimisationStudy, load_optimisation
from fowtio.design.optimisation.report import optimisation_document
from fowtio.design.optimisation.results import OptimisationResult
from fowtio.design.optimisation.run import optimise_study
from fowtio.design.optimisation.sensitivity import findings_of
from fowtio.design.optimisation.verification import Verification
from fowtio.errors import FileInUseError, FowtioError
from fowtio.export.fmu.export import export_study
from fowtio.lifetime.verdict.report import fatigue_document
from fowtio.parallel import workers
from fowtio.progress import RESULT, log, silenced
from fowtio.report.document import Document, Rows, Verbatim
from fowtio.report.file_list import results_folder
from fowtio.report.folder import write_document
from fowtio.resources import case_folder

_Writer = Callable[[Document, Path], Document]


def run_optimisation(
    name: str,
    folder: Path | None,
    *,
    stages: Sequence[str],
    jobs: int,
    cluster: str | None,
    fresh: bool,
    fmu: bool,
    figures: bool,
    images: bool = False,
) -> Document:
    """Run an optimisation study and write history, report and the designs found.

    The report is also written after each round, and when the search is interrupted.

    Parameters
    ----------
    folder : Path or None
        For the results; default: named after the study.
    stages : sequence of str
        Only these and those that they depend on; all without any.
    cluster : str or None
        Address of a Dask scheduler.
    fresh : bool
        Start again, without the history in the folder.
    fmu : bool
        Also export the optima as FMUs.
    """
    study = load_optimisation(name)
    folder = output_folder(folder, study.path.stem)
    write = partial(write_document, figures=figures, images=images)
    with workers(jobs, cluster) as mapper:
        result = optimise_study(
            study,
            folder,
            stages=stages or None,
            fresh=fresh,
            mapper=mapper,
            interim=partial(_write_interim, folder=folder, write=write),
        )
        return _write_results(result, folder, write, fmu=fmu)


def _write_interim(result: OptimisationResult, folder: Path, write: _Writer) -> None:
    """Write the results of an unfinished search, which goes on even if that fails."""
    log.info("writing the report of the unfinished search")
    try:
        with silenced():
            _write_results(result, folder, write, fmu=False)
    except (FowtioError, OSError) as error:
        log.warning(f"The report of the unfinished search is not up to date: {error}")
    else:
        log.log(RESULT, f"report so far: {folder / 'optimisation.html'}")


def _write_results(
    result: OptimisationResult, folder: Path, write: _Writer, *, fmu: bool
) -> Document:
    """Write the report and the designs; of an unfinished search, only the designs that pass."""
    document = optimisation_document(result, findings_of(result))
    files: list[Path] = []
    designs: dict[str, Path] = {}
    in_use: list[str] = []
    with _noting_file_in_use(in_use):
        files += write(document, folder).files
    # The designs are replaced together, so that none of an earlier search remains.
    target = path_inside(folder, "designs")
    stages = {name: s for name, s in result.stages.items() if not result.unfinished or s.passes}
    is_needed = stages or target.exists()
    replacing = results_folder(target, "designs") if is_needed else nullcontext(target)
    with _noting_file_in_use(in_use), replacing as temporary:
        for name, stage in stages.items():
            log.info(f"writing the design of stage {name}")
            place = path_inside(temporary, safe_name(name))
            if verified := stage.verification:
                path = copy_path(verified.study.path.parent, place) / verified.study.path.name
                loads = write(_loads_document(verified), place / "loads")
                files += [target / file.relative_to(temporary) for file in loads.files]
            elif stage.optimum is not None:
                path = result.model.export(name, stage.optimum, place)
            else:  # a stage with several objectives has no optimum
                continue
            designs[name] = target / path.relative_to(temporary)
            if fmu:
                _export_fmu(path)
    if in_use:
        raise FileInUseError("\n".join(in_use))
    study = result.study
    studies = Rows("studies of the designs", [(stage, str(p)) for stage, p in designs.items()])
    repeats = [Verbatim(_loads_command(study, path)) for path in designs.values() if study.hull]
    return replace(
        document,
        files=files,
        closing=[studies, *repeats],
        data={**document.data, "designs": designs},
    )


def _loads_document(verified: Verification) -> Document:
    """Return the report of `fowtio loads` for a winner, whose verdict says what it omits."""
    document = fatigue_document(verified.loads)
    assert document.cover is not None
    return replace(document, cover=replace(document.cover, verdicts=[verified.verdict]))


def _loads_command(study: OptimisationStudy, design: Path) -> str:
    """Return the command that repeats a verdict, with the settings that a study cannot hold."""
    words = ["fowtio", "loads", str(design)]
    if site := study.site:
        is_bundled = site.path.parent == case_folder("sites")
        words += ["--site", site.path.stem if is_bundled else str(site.path)]
    if study.dlcs:
        words += ["--dlc", ",".join(study.dlcs)]
    if study.bins != OptimisationStudy.bins:
        words += ["--bins", *(f"{width:g}" for width in study.bins)]
    if study.section:
        words += ["--diameter", str(study.section[0]), "--wall", str(study.section[1])]
    return f"to repeat the verdict: {shlex.join(words)}"


@contextmanager
def _noting_file_in_use(messages: list[str]) -> Iterator[None]:
    """Collect the message about an open file, so that the remaining results are still written."""
    try:
        yield
    except FileInUseError as error:
        messages.append(str(error))


def _export_fmu(study: Path) -> None:
    log.info(f"building the FMU of {study.stem}")
    export_study(study, path_inside(study.parent, f"{study.stem}.fmu"))
