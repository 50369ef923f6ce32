"""Commands that compare results."""

import sys
from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import output_folder
from fowtio.cli.options import (
    CASE,
    DECK_LIBRARIES,
    EXIT_CHECK,
    JSON,
    QUIET,
    VERBOSE,
    examples,
    folder_option,
    option,
)

app = typer.Typer()


@app.command(
    epilog=examples(
        "compare small.fowt large.fowt",
        "compare my_study/oc4.fowt main.outb --state storm",
        "compare results/old results/new",
    )
)
def compare(
    sources: Annotated[
        list[Path],
        typer.Argument(
            help="two or more: studies (.fowt), decks (.fst), folders of results, time series "
            "(.outb, .out, .csv), spectra that RAFT saved"
        ),
    ],
    out: Annotated[Path | None, folder_option("results/comparison")] = None,
    state: Annotated[
        str | None, option("state to compare; default: all that the studies share")
    ] = None,
    discard: Annotated[
        float | None,
        option("start of time series to leave out [s]; default: 600, at most a quarter"),
    ] = None,
    figures: Annotated[bool, option("draw figures")] = True,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Compare designs, versions of a deck, or programs."""
    from fowtio.report.terminal import present, progress_line
    from fowtio.validation.compare.comparison import compare
    from fowtio.validation.compare.output import comparison_json, show_comparison, write_comparison

    folder = output_folder(out, "comparison")
    with progress_line(quiet or json):
        found = compare(sources, state=state, discard=discard)
        files = write_comparison(found, folder, figures=figures)
    present(
        json, quiet, lambda: comparison_json(found, files), lambda: show_comparison(found, files)
    )


@app.command(epilog=examples("validate my_study/oc4.fowt"))
def validate(
    case: CASE,
    out: Annotated[Path | None, folder_option("results/NAME_validation")] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
    quadratic_drag: Annotated[
        bool,
        typer.Option(
            "--quadratic-drag/--no-quadratic-drag",
            "--quadratic/--no-quadratic",
            help="also solve every record with quadratic drag instead of its linearisation",
        ),
    ] = True,
    figures: Annotated[bool, option("draw figures")] = True,
    choices: Annotated[
        bool, option("also compare the drag models and tower-base loads that a study can choose")
    ] = False,
) -> None:
    """Compare a study with time series of OpenFAST.

    RAOs, spectra, statistics and decay tests of the reference data that the study names, with a
    report and a workbook. Errors are given for a replay of the recorded waves and wind, and from
    the state alone, which is the prediction of fowtio run. Exit status 3: a tolerance is exceeded.
    """
    from fowtio.report.terminal import present, progress_line
    from fowtio.study.case import load
    from fowtio.validation import output
    from fowtio.validation.report import write_validation
    from fowtio.validation.study import validate_study

    folder = output_folder(out, f"{case.stem}_validation")
    with progress_line(quiet or json):
        study = validate_study(load(case), quadratic_drag=quadratic_drag, choices=choices)
        files = write_validation(study, folder, figures=figures)
    present(
        json,
        quiet,
        lambda: output.validation_json(study, files),
        lambda: output.show_validation(study, files),
    )
    if not study.passed:
        raise typer.Exit(EXIT_CHECK)


@app.command(
    epilog=examples(
        "openfast my_study/oc4.fowt",
        "openfast my_study/oc4.fowt --state storm --seeds 3 --jobs 3",
        "openfast main.fst --duration 10",
    )
)
def openfast(
    case: CASE,
    out: Annotated[Path | None, folder_option("results/NAME_openfast")] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
    state: Annotated[
        list[str] | None, option("state to run, also several times; default: all")
    ] = None,
    seeds: Annotated[int, typer.Option(min=1, help="runs of each state")] = 1,
    duration: Annotated[
        float, typer.Option(min=1, help="length of each record [s]; below 60: a test run")
    ] = 3600.0,
    transient: Annotated[
        float | None,
        typer.Option(min=0, help="discarded time before it [s]; default: 600, test run: 0"),
    ] = None,
    clearance: Annotated[
        float, typer.Option(min=10, help="width of the wind field on each side of the rotor [m]")
    ] = 30.0,
    jobs: Annotated[int, typer.Option(min=1, help="runs at a time")] = 2,
    program: Annotated[
        Path | None,
        option("OpenFAST, with TurbSim beside it; default: on PATH, or of make openfast"),
    ] = None,
    library: Annotated[
        Path | None, option("the controller's library; default: the deck's, else the package rosco")
    ] = None,
    allow_deck_libraries: DECK_LIBRARIES = False,
    as_is: Annotated[
        bool,
        typer.Option("--as-is", help="for OpenFAST before version 5: keep the form of the deck"),
    ] = False,
    input_only: Annotated[
        bool, typer.Option("--input-only", help="write the input files and run nothing")
    ] = False,
    figures: Annotated[bool, option("draw figures")] = True,
) -> None:
    """Run the states of a study in OpenFAST, and compare.

    The input files are those of the deck with the sea and wind of each load case; every change is
    listed. Completed runs are kept when the command is repeated. The report is that of
    fowtio validate.
    """
    from fowtio.report.terminal import present, progress_line
    from fowtio.study.case import load
    from fowtio.validation.openfast import output, runs

    folder = output_folder(out, f"{case.stem}_openfast")
    if transient is None:
        transient = runs.Plan.transient if duration >= runs.TEST_RUN else 0.0
    plan = runs.Plan(
        states=state or (),
        seeds=seeds,
        duration=duration,
        transient=transient,
        clearance=clearance,
        library=library,
        allow_deck_libraries=allow_deck_libraries,
        as_is=as_is,
    )
    with progress_line(quiet or json):
        tool = None if input_only else runs.find_program(program)
        study, planned = runs.write_runs(load(case), folder, plan)
        summary = output.summarise(study, planned, folder)
    if not (quiet or json):
        output.show_summary(summary)
    elif tool is not None:
        for loaded in summary.libraries:
            print(f"OpenFAST will load the native library {loaded}", file=sys.stderr)
    with progress_line(quiet or json):
        if tool is None:
            outcome = output.report_input(study, planned, summary, folder, "OpenFAST was not run.")
        else:
            runs.run_all(planned, folder, tool, jobs=jobs)
            if reason := runs.why_not_compared(planned, plan):
                text = f"OpenFAST completed all runs of {planned[0].duration:g} s. {reason}"
                outcome = output.report_input(study, planned, summary, folder, text)
            else:
                outcome = output.report_comparison(study, summary, folder, figures)
    present(json, quiet, lambda: output.summary_json(summary, outcome), outcome.show)
    if not outcome.passed:
        raise typer.Exit(EXIT_CHECK)
