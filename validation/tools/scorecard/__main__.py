"""The commands behind `make scorecard` and `make references`; run them in the root of a clone."""

import json
import os
import sys
from pathlib import Path
from typing import Annotated

import pandas as pd
import typer

from fowtio import __version__
from fowtio.atomic import atomic_folder, output_folder, write_file
from fowtio.errors import CheckError, FowtioError, ModelError
from fowtio.openfast.runs import find_program
from fowtio.progress import log
from fowtio.report.document import Bullets, Document
from fowtio.report.folder import write_document
from fowtio.report.terminal import print_document, progress_line
from fowtio.study.study_file import load
from validation.tools.scorecard.accuracy import HOURS_OF_OPENFAST
from validation.tools.scorecard.blind import blind_cases, make_reference, score_predictions, store
from validation.tools.scorecard.draw import FLOATERS, study_text
from validation.tools.scorecard.paired import (
    hours_of_openfast,
    make_record,
    paired_cases,
    paired_field,
    record_path,
    score_record,
    score_run,
    simulated_hours,
    write_paired_run,
)
from validation.tools.scorecard.records import periodicity, read_record
from validation.tools.scorecard.report import (
    BASELINE,
    FOLDER,
    VERSIONS,
    generated_pages,
    publish,
    scorecard_document,
)
from validation.tools.scorecard.score import (
    HOLDS,
    STUDY,
    all_scores,
    changes,
    find_studies,
    read_scores,
    score_study,
    stored_reference,
    write_scores,
)
from validation.tools.scorecard.simulate import complete_reference, remake_reference
from validation.tools.scorecard.tables import case_summary, simulation_headline

app = typer.Typer(help=__doc__, no_args_is_help=True, add_completion=False, rich_markup_mode=None)
STUDIES = Annotated[Path, typer.Argument(help="folder of study files, or of their folders")]
OUT = Annotated[Path | None, typer.Option("-o", "--out", help="output folder; default: in results")]
ONLY = Annotated[str, typer.Argument(help="part of the names of the load cases")]
ACCEPT = Annotated[bool, typer.Option("--accept", help="publish the scores of all load cases")]


@app.command()
def score(
    folder: STUDIES = FOLDER,
    out: OUT = None,
    baseline: Annotated[Path | None, typer.Option(help="scores that must not change (CSV)")] = None,
    accept: Annotated[bool, typer.Option("--accept", help="replace the baseline")] = False,
    without: Annotated[list[str] | None, typer.Option(help="a study that is left out")] = None,
) -> None:
    """Compare fowtio run with the references and write the report."""
    studies, left_out = find_studies(folder), set(without or ())
    if left_out and (accept or not left_out < set(studies)):
        raise typer.BadParameter(f"--without takes some of {', '.join(studies)}, and no --accept")
    bundled = baseline is not None and baseline.resolve() == BASELINE.resolve()
    if accept and (baseline is None or (bundled and folder.resolve() != FOLDER.resolve())):
        raise typer.BadParameter("--accept needs the --baseline that belongs to this folder")
    expected = None if accept or baseline is None else read_scores(baseline)
    if expected is not None:
        expected = expected[[case.partition("/")[0] not in left_out for case, _ in expected.index]]
    out, cases = output_folder(out, folder.resolve().name), []
    with progress_line(quiet=False):
        for name in sorted(set(studies) - left_out):
            log.info(f"analysing {name}")
            cases += score_study(name, studies[name])
        print_document(write_document(scorecard_document(cases), out, images=accept), details=True)
    scores = all_scores(cases)
    if accept and baseline is not None:
        write_scores(scores, baseline)
        if bundled:
            publish(Path(), out, cases)
    elif expected is not None and (found := changes(expected, scores)):
        print_document(Document(summary=[Bullets("Changes", found)]), details=True)
        message = (
            f"{len(found)} scores differ from {baseline}. If that is intended, repeat the command "
            "with --accept (make scorecard ACCEPT=1) and commit the changed files."
        )
        raise CheckError([message])


@app.command()
def references(
    folder: STUDIES = FOLDER,
    out: OUT = None,
    seeds: Annotated[int, typer.Option(min=1, max=99, help="seeds of each load case")] = 2,
    jobs: Annotated[int, typer.Option(min=1, help="simultaneous runs")] = 2,
    duration: Annotated[float | None, typer.Option(min=600, help="of new records [s]")] = None,
) -> None:
    """Run OpenFAST for the seeds that are not stored yet, and store their statistics."""
    out, program, failures = output_folder(out, "references"), find_program(None), []
    for name, study in find_studies(folder).items():
        for case in study.cases if study.deck else ():
            print(f"{name}/{case.name}", flush=True)
            try:
                with progress_line():
                    complete_reference(
                        study, case, out, program, seeds=seeds, jobs=jobs, duration=duration
                    )
            except ModelError as error:
                failures.append(f"{name}: {error}")
    if failures:
        raise ModelError("\n".join(failures))


@app.command()
def remake(
    study: Annotated[Path, typer.Argument(help="third-party study with one load case")],
    out: OUT = None,
) -> None:
    """Run OpenFAST again for a study whose record is faulty, and store the statistics."""
    with progress_line():
        print(remake_reference(load(study), output_folder(out, "remade"), find_program(None)))


@app.command()
def records(only: ONLY = "", out: OUT = None) -> None:
    """Run OpenFAST for the paired records that are not stored, beginning with the worst scores."""
    out, program, failures = output_folder(out, "records"), find_program(None), []
    holds = read_scores(FOLDER / "paired.csv")["verdict"] == HOLDS
    share = holds.groupby("case").mean()
    for name, study, case in sorted(paired_cases(out, only), key=lambda c: share.get(c[0], 0.0)):
        try:
            if not record_path(name).exists():
                field = paired_field(study, case)
                make_record(name, case, field, write_paired_run(study, case, field, out), program)
            print(f"{name}: {periodicity(read_record(record_path(name)))}", flush=True)
        except FowtioError as error:
            print(f"{name}: {error}", flush=True)
            failures.append(name)
    if failures:
        raise ModelError(f"no record was stored for {', '.join(failures)}; see above")


@app.command()
def paired(only: ONLY = "", out: OUT = None, accept: ACCEPT = False) -> None:
    """Compare fowtio simulate with OpenFAST in the same waves and wind."""
    out, scores = output_folder(out, "paired"), {}
    for name, study, case in paired_cases(out, only):
        if not record_path(name).exists():
            missing = f"{record_path(name)} is missing; make it with the command records"
            if accept:
                raise ModelError(missing)
            print(missing, flush=True)
            continue
        print(f"{name}: {periodicity(read_record(record_path(name)))}", flush=True)
        scores[name] = score_record(name, study, case, out)
    _report("paired", scores, out, accept=accept and not only)


@app.command()
def statistics(
    only: ONLY = "",
    out: OUT = None,
    hours: Annotated[
        int | None,
        typer.Option(min=1, help="simulated for each load case; default: the stored ones"),
    ] = None,
    accept: ACCEPT = False,
) -> None:
    """Compare fowtio run with hours of fowtio simulate; other load cases keep their scores."""
    stored = read_scores(FOLDER / "statistics.csv")
    out, scores = output_folder(out, "statistics"), {}
    for name, study, case in paired_cases(out, only):
        if name not in (*stored.index.unique("case"), *HOURS_OF_OPENFAST) and not (only and hours):
            continue
        print(name, flush=True)
        try:
            if name in HOURS_OF_OPENFAST:
                study = load(FOLDER / study.path.parent.name / STUDY)  # the deck of those runs
                reference, length = hours_of_openfast(study, case)
            elif hours:
                reference, length = simulated_hours(name, study, case, hours), hours
            else:
                reference, length = stored_reference(stored.loc[name]), stored.loc[name, "hours"]
            scores[name] = score_run(study, case, reference).assign(hours=length)
        except ModelError as error:
            print(f"  left out: {error}", flush=True)
    if accept and scores:
        scores = {name: stored.loc[name] for name in stored.index.unique("case")} | scores
    _report("statistics", scores, out, accept=accept, renews_hours=bool(hours))


@app.command()
def blind(
    only: ONLY = "",
    out: OUT = None,
    simulate: Annotated[
        bool, typer.Option("--simulate", help="simulate the stored hours again")
    ] = False,
) -> None:
    """Score and publish the eight new load cases. OpenFAST makes the missing records."""
    out, program = output_folder(out, "blind"), find_program(None)
    cases = list(blind_cases(out, only))
    if not cases:
        raise ModelError(f"no new load case has {only!r} in its name")
    for name, study, case in cases:
        is_new = not record_path(name).exists()
        if is_new:
            make_reference(name, study, case, out, program)
        print(f"{name}: {periodicity(read_record(record_path(name)))}", flush=True)
        store("paired", {name: score_record(name, study, case, out)})
        score_predictions(name, study, case, simulate=simulate or is_new)
    _write_pages()


def _write_pages() -> None:
    for name, text in generated_pages(Path()).items():
        write_file(Path(name), text)


def _report(
    part: str,
    scores: dict[str, pd.DataFrame],
    out: Path,
    *,
    accept: bool,
    renews_hours: bool = False,
) -> None:
    """Print and write the scores of a part, and publish accepted ones."""
    if not scores:
        raise ModelError("no load case was scored; expected a part of a name such as spar_5mw_low")
    table = pd.concat(scores, names=["case"])
    write_scores(table, out / f"{part}.csv")
    print_document(Document(summary=[simulation_headline(table), case_summary(table)]))
    if accept:
        write_scores(table, FOLDER / f"{part}.csv")
        versions = json.loads(VERSIONS.read_text(encoding="utf-8")) | {part: __version__}
        versions |= {"hours": __version__} if renews_hours else {}
        write_file(VERSIONS, f"{json.dumps(versions)}\n")
        _write_pages()


@app.command()
def draw(seed: int, folder: Annotated[Path, typer.Argument(help="new folder")]) -> None:
    """Write studies of the same floaters with the load cases of another seed."""
    if folder.exists() or not FOLDER.is_dir():
        raise ModelError(f"{folder}: name a new folder, and run the command in the root of a clone")
    with atomic_folder(folder) as temporary:
        for floater in FLOATERS:
            deck = os.path.relpath(FOLDER / floater / "main.fst", (folder / floater).resolve())
            write_file(temporary / floater / STUDY, study_text(floater, Path(deck), seed))
    print(f"next: python -m validation.tools.scorecard references {folder} -o {folder / 'runs'}")


if __name__ == "__main__":
    try:
        app()
    except (FowtioError, OSError) as failure:
        print(f"error: {failure}", file=sys.stderr)
        sys.exit(3 if isinstance(failure, CheckError) else 1)
