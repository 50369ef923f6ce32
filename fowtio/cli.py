"""The command line: one function call and one presentation for each command."""

import gc
import os
import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import inside, output_folder

# Threads slow down the linear algebra of many small matrices. Set before numpy is imported.
for _name in ("OPENBLAS_NUM_THREADS", "MKL_NUM_THREADS"):
    os.environ.setdefault(_name, "1")


def _examples(*lines: str) -> str:
    """Return examples for the help of a command, which are not wrapped."""
    return "\b\nExamples:\n" + "\n".join(f"  fowtio {line}" for line in lines)


def _folder(default: str) -> typer.models.OptionInfo:
    return typer.Option("-o", "--out", help=f"folder; default: {default}")


def _help(text: str) -> typer.models.OptionInfo:
    return typer.Option(help=text)


app = typer.Typer(
    name="fowtio", no_args_is_help=True, rich_markup_mode=None, pretty_exceptions_enable=False
)

CASE = Annotated[Path, typer.Argument(help="study file (.fowt) or OpenFAST primary file (.fst)")]
OUT = Annotated[Path | None, _folder("none, nothing is written")]
JSON = Annotated[bool, typer.Option("--json", help="print one JSON document and nothing else")]
DECK_LIBRARIES = Annotated[
    bool,
    typer.Option("--allow-deck-libraries", help="load native libraries that the input files name"),
]
QUIET = Annotated[bool, typer.Option("--quiet", help="print no progress and no summary")]
VERBOSE = Annotated[bool, typer.Option("--verbose", help="print tracebacks of internal errors")]

_ALLOCATIONS = 100_000
"""Objects between two searches for unused cycles; Python's 700 cost a short command 4 % of its
time.
"""

EXIT_INPUT, EXIT_CHECK, EXIT_INTERRUPTED, EXIT_TERMINATED = 1, 3, 130, 143


def _print_version(wanted: bool) -> None:
    if wanted:
        from fowtio import __version__

        print(f"fowtio {__version__}")
        raise typer.Exit


@app.callback()
def program(
    version: Annotated[
        bool,
        typer.Option("--version", callback=_print_version, is_eager=True, help="print the version"),
    ] = False,
) -> None:
    """Frequency-domain model of a floating wind turbine, read from its OpenFAST deck."""


@app.command(epilog=_examples("init my_study --deck main.fst", "init spar --study oc3_spar"))
def init(
    folder: Annotated[Path, typer.Argument(help="new or empty folder")],
    study: Annotated[
        str,
        typer.Option(
            help="oc4, oc3_spar, iti_barge, mit_tlp, semi_10mw, table31, table34 or table38"
        ),
    ] = "oc4",
    hydro: Annotated[
        Path | None,
        typer.Option(help="hydrodynamic coefficients: file, folder or stem; not with oc4"),
    ] = None,
    deck: Annotated[
        Path | None, typer.Option(help="OpenFAST primary file (.fst): write a study of this deck")
    ] = None,
    quiet: QUIET = False,
    json: JSON = False,
    verbose: VERBOSE = False,
) -> None:
    """Write a study to start from.

    It is the study of your own deck (--deck), of the OC4 semisubmersible, or of another reference
    platform (--study).
    """
    from fowtio.floater.references import start_study
    from fowtio.report.terminal import present

    written, notes = start_study(folder, study, hydro=hydro, deck=deck)
    present(
        json,
        quiet,
        lambda: {"study": str(written), "notes": notes},
        lambda: print(
            "".join(f"note: {note}\n" for note in notes)
            + f"{written}\nnext: fowtio check {written}    fowtio run {written}"
        ),
    )


@app.command(
    epilog=_examples(
        "new",
        "new spar.toml --depth 320",
        "new semi_pontoons.toml --turbine iea15mw --site sardinia",
        "new barge.toml --depth 150 --coefficients bem",
    )
)
def new(
    hull: Annotated[
        Path | None,
        typer.Argument(help="hull file (.toml); without one, an example of each family is written"),
    ] = None,
    turbine: Annotated[str, typer.Option(help="nrel5mw, dtu10mw, iea15mw or iea22mw")] = "nrel5mw",
    depth: Annotated[
        float | None, typer.Option(help="water depth [m]; default: of the site, else the hull file")
    ] = None,
    site: Annotated[
        str | None, typer.Option(help="site (.site, or a name) whose seas and winds are taken")
    ] = None,
    coefficients: Annotated[
        str, typer.Option(help='quick: approximate, in seconds; bem: by Capytaine (extra "bem")')
    ] = "quick",
    current: Annotated[
        float, typer.Option(help="current that the moorings hold with the greatest thrust [m/s]")
    ] = 0.5,
    jobs: Annotated[int, typer.Option(help="number of processes, with bem")] = 2,
    out: Annotated[
        Path | None,
        typer.Option("-o", "--out", help="new folder; default: named after the hull file"),
    ] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Write a study from the dimensions of a hull.

    Ballast, moorings, coefficients and the OpenFAST deck. Without a hull file, writes examples:
    spar, semisubmersibles, barge, tension-leg platform.
    """
    from fowtio.floater.from_hull import new_study
    from fowtio.floater.new_output import new_json, show_examples, show_new, write_examples
    from fowtio.report.terminal import Progress, present

    if hull is None:
        files = write_examples(out or Path())
        shown = [str(file) for file in files]
        return present(json, quiet, lambda: {"hulls": shown}, lambda: show_examples(files))
    with Progress(quiet=quiet or json) as say:
        written = new_study(
            hull,
            out,
            turbine=turbine,
            depth=depth,
            site=site,
            coefficients=coefficients,
            current=current,
            jobs=jobs,
            progress=say,
        )
    present(json, quiet, lambda: new_json(written), lambda: show_new(written))


@app.command(
    epilog=_examples(
        "run my_study/oc4.fowt", "run main.fst -o results/first", "run small.fowt large.fowt"
    )
)
def run(
    cases: Annotated[
        list[Path],
        typer.Argument(help="study files (.fowt) or OpenFAST primary files (.fst), one or several"),
    ],
    out: Annotated[Path | None, _folder("results/NAME")] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
    figures: Annotated[bool, typer.Option(help="draw figures and write the report")] = True,
) -> None:
    """Analyse studies: periods, RAOs, responses and loads.

    The folder of each study gets a report, a workbook, a netCDF file and figures.
    """
    from fowtio.report.terminal import EXPLORER, Progress, present
    from fowtio.results.batch import batch_json, run_studies, show_batch

    pages = {}
    if figures:
        from fowtio.results.explorer.page import write_beside_report

        pages[EXPLORER] = write_beside_report
    with Progress(quiet=quiet or json) as say:
        batch = run_studies(cases, out, figures=figures, pages=pages, progress=say)
    present(json, quiet, lambda: batch_json(batch), lambda: show_batch(batch))
    batch.raise_errors()
    _exit_on_errors([alert for run in batch.runs for alert in run.results.alerts])


@app.command(
    epilog=_examples("explore my_study/oc4.fowt", "explore small.fowt large.fowt -o designs.html")
)
def explore(
    cases: Annotated[
        list[Path], typer.Argument(help="study (.fowt) or deck (.fst), or two of them")
    ],
    out: Annotated[
        Path | None, typer.Option("-o", "--out", help="HTML file; default: named after the study")
    ] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Write a page in which sea and wind can be changed.

    One HTML file that needs no network. It shows spectra, loads and the moving floater; two designs
    side by side.
    """
    from fowtio.analysis.assembly import build
    from fowtio.report.terminal import Progress, present
    from fowtio.results.explorer.page import write_explorer
    from fowtio.study.case import load

    with Progress(quiet=quiet or json) as say:
        models = [build(load(case), progress=say) for case in cases]
        path = out or Path(cases[0].stem)
        path = path if path.suffix in (".html", ".htm") else path.with_name(f"{path.name}.html")
        page = write_explorer(models, path, progress=say)
    present(json, quiet, lambda: {"page": str(page)}, lambda: print(page))


@app.command(
    epilog=_examples(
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
    out: Annotated[Path | None, _folder("results/comparison")] = None,
    state: Annotated[
        str | None, typer.Option(help="state to compare; default: all that the studies share")
    ] = None,
    discard: Annotated[
        float | None,
        typer.Option(help="start of time series to leave out [s]; default: 600, at most a quarter"),
    ] = None,
    figures: Annotated[bool, typer.Option(help="draw figures")] = True,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Compare designs, versions of a deck, or programs."""
    from fowtio.report.terminal import Progress, present
    from fowtio.validation.compare.comparison import compare
    from fowtio.validation.compare.output import comparison_json, show_comparison, write_comparison

    folder = output_folder(out, "comparison")
    with Progress(quiet=quiet or json) as say:
        found = compare(sources, state=state, discard=discard, progress=say)
        files = write_comparison(found, folder, figures=figures, progress=say)
    present(
        json, quiet, lambda: comparison_json(found, files), lambda: show_comparison(found, files)
    )


@app.command(epilog=_examples("check my_study/oc4.fowt", "check main.outb"))
def check(
    path: Annotated[Path, typer.Argument(help="study, deck or any supported file")],
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Read a study or any single file and report what it contains.

    For a study or deck: the contributions to the equation of motion and the assumptions. For other
    files: format, contents and problems.
    """
    from fowtio.report.terminal import Progress, present

    if path.suffix.lower() in (".fowt", ".fst"):
        from fowtio.results.output import check_json, show_check
        from fowtio.results.study_results import check_study

        with Progress(quiet=quiet or json) as say:
            model = check_study(path, progress=say)
        present(json, False, lambda: check_json(model), lambda: show_check(model))
        _exit_on_errors(model.alerts)
    else:
        from fowtio.files import inspect
        from fowtio.input_files import inspect_input
        from fowtio.report.inspection import inspection_json, show_inspection

        summary = inspect_input(path) or inspect(path)
        present(json, quiet, lambda: inspection_json(summary), lambda: show_inspection(summary))


@app.command(epilog=_examples("modes my_study/oc4.fowt", "modes main.fst --wind-speed 12 --json"))
def modes(
    case: CASE,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
    wind_speed: Annotated[
        float | None, typer.Option(help="wind speed [m/s]; default: those of the states")
    ] = None,
) -> None:
    """Natural periods, damping and shapes about the mean offset."""
    from fowtio.analysis.assembly import build
    from fowtio.report.terminal import Progress, present
    from fowtio.results.output import modes_json, show_modes
    from fowtio.study.case import load

    speeds = None if wind_speed is None else [wind_speed]
    with Progress(quiet=quiet or json) as say:
        model = build(load(case), progress=say, speeds=speeds)
    present(json, False, lambda: modes_json(model), lambda: show_modes(model))
    _exit_on_errors(model.alerts)


@app.command(epilog=_examples("validate my_study/oc4.fowt"))
def validate(
    case: CASE,
    out: Annotated[Path | None, _folder("results/NAME_validation")] = None,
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
    figures: Annotated[bool, typer.Option(help="draw figures")] = True,
    choices: Annotated[
        bool,
        typer.Option(
            help="also compare the drag models and tower-base loads that a study can choose"
        ),
    ] = False,
) -> None:
    """Compare a study with time series of OpenFAST.

    RAOs, spectra, statistics and decay tests of the reference data that the study names, with a
    report and a workbook. Errors are given for a replay of the recorded waves and wind, and from
    the state alone, which is the prediction of fowtio run. Exit status 3: a tolerance is exceeded.
    """
    from fowtio.report.terminal import Progress, present
    from fowtio.study.case import load
    from fowtio.validation import output
    from fowtio.validation.report import write_validation
    from fowtio.validation.study import validate_study

    folder = output_folder(out, f"{case.stem}_validation")
    with Progress(quiet=quiet or json) as say:
        study = validate_study(
            load(case), quadratic_drag=quadratic_drag, choices=choices, progress=say
        )
        files = write_validation(study, folder, figures=figures, progress=say)
    present(
        json,
        quiet,
        lambda: output.validation_json(study, files),
        lambda: output.show_validation(study, files),
    )
    if not study.passed:
        raise typer.Exit(EXIT_CHECK)


@app.command(
    epilog=_examples(
        "openfast my_study/oc4.fowt",
        "openfast my_study/oc4.fowt --state storm --seeds 3 --jobs 3",
        "openfast main.fst --duration 10",
    )
)
def openfast(
    case: CASE,
    out: Annotated[Path | None, _folder("results/NAME_openfast")] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
    state: Annotated[
        list[str] | None, typer.Option(help="state to run, also several times; default: all")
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
        typer.Option(
            help="OpenFAST, with TurbSim beside it; default: on PATH, or of make openfast"
        ),
    ] = None,
    library: Annotated[
        Path | None,
        typer.Option(help="the controller's library; default: the deck's, else the package rosco"),
    ] = None,
    allow_deck_libraries: DECK_LIBRARIES = False,
    as_is: Annotated[
        bool,
        typer.Option("--as-is", help="for OpenFAST before version 5: keep the form of the deck"),
    ] = False,
    input_only: Annotated[
        bool, typer.Option("--input-only", help="write the input files and run nothing")
    ] = False,
    figures: Annotated[bool, typer.Option(help="draw figures")] = True,
) -> None:
    """Run the states of a study in OpenFAST, and compare.

    The input files are those of the deck with the sea and wind of each load case; every change is
    listed. Completed runs are kept when the command is repeated. The report is that of
    fowtio validate.
    """
    from fowtio.report.terminal import Progress, present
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
    with Progress(quiet=quiet or json) as say:
        tool = None if input_only else runs.find_program(program)
        study, planned = runs.write_runs(load(case), folder, plan, say, say.note)
        summary = output.summarise(study, planned, folder)
    if not (quiet or json):
        output.show_summary(summary)
    elif tool is not None:
        for loaded in summary.libraries:
            print(f"OpenFAST will load the native library {loaded}", file=sys.stderr)
    with Progress(quiet=quiet or json) as say:
        if tool is None:
            outcome = output.report_input(study, planned, summary, folder, "OpenFAST was not run.")
        else:
            runs.run_all(planned, folder, tool, jobs=jobs, progress=say)
            if reason := runs.why_not_compared(planned, plan):
                text = f"OpenFAST completed all runs of {planned[0].duration:g} s. {reason}"
                outcome = output.report_input(study, planned, summary, folder, text)
            else:
                outcome = output.report_comparison(study, summary, folder, figures, say)
    present(json, quiet, lambda: output.summary_json(summary, outcome), outcome.show)
    if not outcome.passed:
        raise typer.Exit(EXIT_CHECK)


@app.command(epilog=_examples("history my_study/oc4.fowt --state storm --duration 3600"))
def history(
    case: CASE,
    out: Annotated[Path | None, _folder("results/NAME")] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
    state: Annotated[str | None, typer.Option(help="name of the state; default: the first")] = None,
    duration: Annotated[float, typer.Option(help="duration [s]")] = 3600.0,
    step: Annotated[float, typer.Option(help="time step [s]")] = 0.5,
    seed: Annotated[int, typer.Option(help="seed of the random phases")] = 1,
) -> None:
    """Synthesise time histories of a state as a CSV file."""
    from fowtio.report.terminal import Progress, present
    from fowtio.results.histories import history_json, show_history, write_history
    from fowtio.study.case import load

    folder = output_folder(out, case.stem)
    with Progress(quiet=quiet or json) as say:
        history = write_history(load(case), folder, state, duration, step, seed, progress=say)
    present(json, quiet, lambda: history_json(history), lambda: show_history(history))


@app.command(epilog=_examples("bench my_study/oc4.fowt"))
def bench(case: CASE, json: JSON = False, quiet: QUIET = False, verbose: VERBOSE = False) -> None:
    """Time the parts of an analysis on this machine.

    The evaluation of the first load case does not include the closed-loop simulation of the rotor.
    """
    from fowtio.report.terminal import present, show_rows
    from fowtio.results.timing import time_case

    timings = time_case(case)
    rows = [(name, f"{seconds * 1e3:9.2f} ms") for name, seconds in timings.items()]
    present(
        json,
        False,
        lambda: {"timings_s": timings, "units": {"timings_s": "s"}},
        lambda: show_rows(f"timings of {case}", rows),
    )


@app.command(epilog=_examples("tower main.fst", "tower ElastoDyn.dat -o results/tower"))
def tower(
    deck: Annotated[Path, typer.Argument(help="OpenFAST primary file (.fst) or ElastoDyn file")],
    out: OUT = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Natural frequencies and mode shapes of a tower.

    By finite elements, with the polynomials for ElastoDyn's tower file.
    """
    from fowtio.report.terminal import present
    from fowtio.results.tower import show_tower, tower_json, tower_report, write_tower

    report = tower_report(deck)
    files = write_tower(report, out) if out is not None else []
    present(json, quiet, lambda: tower_json(report, files), lambda: show_tower(report, files))


@app.command(epilog=_examples("bem hull.toml --jobs 2", "bem hull.toml --compare wamit/hull"))
def bem(
    hull: Annotated[Path, typer.Argument(help="hull file (.toml) or a mesh (.gdf, .stl, .msh)")],
    out: Annotated[Path | None, _folder("results/NAME_bem")] = None,
    jobs: Annotated[int, typer.Option(help="number of processes")] = 2,
    against: Annotated[
        Path | None,
        typer.Option("--compare", help="coefficients to compare with: file, folder or stem"),
    ] = None,
    figures: Annotated[bool, typer.Option(help="draw the mesh and the comparison")] = True,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Compute the hydrodynamic coefficients of a hull.

    By the boundary-element method of Capytaine (extra "bem"). The same command continues an
    interrupted run.
    """
    from fowtio.floater.bem.output import bem_json, show_bem, solve_hull_file
    from fowtio.report.terminal import Progress, present

    with Progress(quiet=quiet or json) as say:
        found = solve_hull_file(
            hull, out, jobs=jobs, reference=against, figures=figures, progress=say
        )
    present(json, quiet, lambda: bem_json(*found), lambda: show_bem(*found))


database_app = typer.Typer(
    help="Coefficient database of semisubmersibles, and their hulls.", no_args_is_help=True
)
app.add_typer(database_app, name="database")
DATABASE = Annotated[Path | None, typer.Argument(help="database file; default: the one of fowtio")]


@database_app.command("build", epilog=_examples("database build -o hulls.nc --plan plan.toml"))
def database_build(
    out: Annotated[Path, typer.Option("-o", "--out", help="file to write")] = Path(
        "semi_database.nc"
    ),
    folder: Annotated[
        Path | None, _help("folder for the solutions of single hulls; default: database_work")
    ] = None,
    jobs: Annotated[int, typer.Option(help="number of processes")] = 2,
    dask: Annotated[
        str | None, typer.Option(help="address of a Dask scheduler (host:port)")
    ] = None,
    plan: Annotated[
        Path | None,
        typer.Option(help="plan of another database (TOML): bounds, points, depths, frequencies"),
    ] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Compute the coefficients of all hulls of a plan.

    Needs the extra "bem" and about an hour on two cores. The same command continues an interrupted
    run.
    """
    from fowtio.floater.bem.output import build_database, built_json, show_built
    from fowtio.report.terminal import Progress, present

    with Progress(quiet=quiet or json) as say:
        folder = folder or inside(".", "database_work")
        spent = build_database(out, folder, plan=plan, jobs=jobs, dask=dask, progress=say)
    present(json, quiet, lambda: built_json(out, spent), lambda: show_built(out, spent))


@database_app.command("check", epilog=_examples("database check hulls.nc --hulls 4"))
def database_check(
    path: DATABASE = None,
    hulls: Annotated[int, typer.Option(help="number of random hulls")] = 4,
    seed: Annotated[int, typer.Option(help="seed of the random hulls")] = 1,
    depth: Annotated[float, typer.Option(help="water depth [m], inf for deep water")] = 200.0,
    tolerance: Annotated[
        float, typer.Option(help="largest error allowed [% of the largest value]")
    ] = 1.0,
    folder: Annotated[Path | None, typer.Option(help="folder for the solutions")] = None,
    out: OUT = None,
    jobs: Annotated[int, typer.Option(help="number of processes")] = 2,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Compare interpolated coefficients with solutions.

    Solves random hulls (extra "bem") and reports the errors of coefficients and RAOs. Exit
    status 3: an error exceeds the tolerance.
    """
    from fowtio.floater.accuracy import accuracy_json, check_database, draw_accuracy, show_accuracy
    from fowtio.report.terminal import Progress, present

    with Progress(quiet=quiet or json) as say:
        found = check_database(
            path, hulls=hulls, seed=seed, depth=depth, jobs=jobs, folder=folder, progress=say
        )
    if out is not None:
        draw_accuracy(found, out / "database_check.png")
    present(json, quiet, lambda: accuracy_json(found), lambda: show_accuracy(found))
    if max(row.worst for row in found) > tolerance / 100:
        raise typer.Exit(EXIT_CHECK)


@database_app.command("info", epilog=_examples("database info hulls.nc"))
def database_info(
    path: DATABASE = None, json: JSON = False, quiet: QUIET = False, verbose: VERBOSE = False
) -> None:
    """Describe a database and verify its checksum."""
    from fowtio.floater.bem.database import describe_database
    from fowtio.report.terminal import present, show_rows

    rows = describe_database(path)
    present(json, quiet, lambda: dict(rows), lambda: show_rows("Coefficient database", rows))


@app.command("semi", hidden=True)
@database_app.command(
    "hull", epilog=_examples("database hull 12 40 20", "database hull 12 40 20 -o my_semi")
)
def database_hull(
    diameter: Annotated[float, typer.Argument(help="diameter of the offset columns [m]")],
    radius: Annotated[float, typer.Argument(help="tower axis to offset columns [m]")],
    draft: Annotated[float, typer.Argument(help="draft [m]")],
    anchor: Annotated[float, typer.Option(help="anchor radius [m]")] = 837.6,
    length: Annotated[float, typer.Option(help="unstretched line length [m]")] = 835.0,
    depth: Annotated[float, typer.Option(help="water depth [m]")] = 200.0,
    wire: Annotated[
        bool, typer.Option("--wire", help="spiral strand wire instead of chain")
    ] = False,
    figure: Annotated[
        Path | None, typer.Option(help="figure of hull, tower and lines to write")
    ] = None,
    out: OUT = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Masses and stability of a hull of fowtio's database.

    A semisubmersible with the DTU 10 MW turbine, on the way that optimisations take. With -o an
    OpenFAST deck and a study are written. `fowtio new` is the way for any hull and turbine.
    """
    from fowtio.floater.summary import describe_semi, semi_json, show_semi
    from fowtio.report.terminal import present

    found = describe_semi(
        (diameter, radius, draft), anchor, length, depth=depth, wire=wire, figure=figure, folder=out
    )
    present(json, quiet, lambda: semi_json(*found), lambda: show_semi(*found))


@app.command(
    epilog=_examples(
        "convert hull.AH1 hull.1",
        "convert main.outb main.csv",
        "convert MAP.dat MoorDyn.dat --depth 200",
    )
)
def convert(
    source: Annotated[Path, typer.Argument(help="file, folder, or stem of a WAMIT set")],
    target: Annotated[
        Path, typer.Argument(help="file, stem or folder to write; the suffix sets the format")
    ],
    to: Annotated[
        str | None,
        typer.Option(
            help="format: wamit, capytaine, map, moordyn, moordyn1, outb, out, csv, netcdf"
        ),
    ] = None,
    body: Annotated[int | None, typer.Option(help="number of the body, from 1")] = None,
    length: Annotated[float | None, typer.Option(help="ULEN of the WAMIT files read [m]")] = None,
    target_length: Annotated[
        float | None, typer.Option(help="ULEN of the WAMIT files written [m]")
    ] = None,
    density: Annotated[float | None, typer.Option(help="water density [kg/m3]")] = None,
    gravity: Annotated[float | None, typer.Option(help="gravity [m/s2]")] = None,
    depth: Annotated[float | None, typer.Option(help="water depth [m]")] = None,
    frequency: Annotated[
        str | None, typer.Option(help="first column of WAMIT files: period or omega")
    ] = None,
    volume: Annotated[
        float | None, typer.Option(help="displaced volume [m3], for files without it")
    ] = None,
    mass: Annotated[
        float | None, typer.Option(help="mass whose weight the hydrostatics include [kg]")
    ] = None,
    centre: Annotated[
        tuple[float, float, float] | None, typer.Option(help="centre of that mass, x y z [m]")
    ] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Convert a file to an equivalent format.

    Hydrodynamic coefficients, moorings, time series, metocean records, results of fowtio.
    """
    from fowtio.conversion import convert as change
    from fowtio.report.serialise import document
    from fowtio.report.terminal import present, show_list

    if (mass is None) != (centre is None):
        raise typer.BadParameter("--mass and --centre belong together")
    written = change(
        source,
        target,
        to=to,
        body=body,
        length=length,
        target_length=target_length,
        density=density,
        gravity=gravity,
        depth=depth,
        frequency=frequency,
        volume=volume,
        weight=None if mass is None else (mass, centre),
    )
    title = f"{source}: {written.read_as}, written as {written.written_as}"
    lines = [*map(str, written.files), *(f"note: {n}" for n in written.notes)]
    present(json, quiet, lambda: document(written), lambda: show_list(title, lines))


@app.command(
    epilog=_examples("contour tuscany --return-period 50", "contour record.csv -o results/site")
)
def contour(
    site: Annotated[
        str, typer.Argument(help="site file (.site), name of a site of fowtio, or metocean record")
    ],
    return_period: Annotated[
        float, typer.Option("--return-period", help="return period [years]")
    ] = 50.0,
    speed: Annotated[
        list[float] | None, typer.Option(help="hub wind speed of an isoline [m/s]; repeatable")
    ] = None,
    hub_height: Annotated[
        float | None, typer.Option(help="hub height [m]; needed with a record")
    ] = None,
    depth: Annotated[
        float | None, typer.Option(help="water depth [m]; needed with a record")
    ] = None,
    wind_height: Annotated[
        float | None, typer.Option(help="height of the wind speeds of a record [m]; default: 10")
    ] = None,
    shear: Annotated[float | None, typer.Option(help="wind shear exponent; default: 0.14")] = None,
    wind: Annotated[
        str,
        typer.Option(
            help="Weibull distribution of the wind: two_parameter, three_parameter, exponentiated"
        ),
    ] = "exponentiated",
    method: Annotated[str, typer.Option(help="fit: likelihood or least_squares")] = "likelihood",
    case: Annotated[
        Path | None, typer.Option(help="study whose worst state on the contour is sought")
    ] = None,
    channel: Annotated[
        str, typer.Option(help="channel of the worst state, with --case")
    ] = "TwrBsMxyt",
    figures: Annotated[bool, typer.Option(help="draw figures")] = True,
    out: OUT = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Environmental contours of a site or of a metocean record.

    A joint distribution is fitted to a record. With --case the worst state on the contour is
    sought.
    """
    from fowtio.lifetime.contours.output import contours_json, show_contours, write_contours
    from fowtio.lifetime.contours.study import open_contours
    from fowtio.report.terminal import Progress, present

    with Progress(quiet=quiet or json) as say:
        study = open_contours(
            site,
            return_period,
            speed,
            hub_height=hub_height,
            depth=depth,
            wind_height=wind_height,
            shear=shear,
            wind=wind,
            method=method,
            case=case,
            channel=channel,
            progress=say,
        )
        files = write_contours(study, out, figures=figures, progress=say)
    present(json, quiet, lambda: contours_json(study, files), lambda: show_contours(study, files))


@app.command("fatigue", hidden=True)
@app.command(
    epilog=_examples(
        "loads my_study/oc4.fowt --site fino1",
        "loads my_study/oc4.fowt --cases cases.csv --life 30",
    )
)
def loads(
    case: CASE,
    site: Annotated[
        str | None,
        typer.Option(help="site (.site, or a name) whose design load cases are evaluated"),
    ] = None,
    cases: Annotated[
        Path | None,
        typer.Option(help="table of load cases (.csv, .xlsx); default: the states of the study"),
    ] = None,
    curve: Annotated[str, typer.Option(help="S-N curve of DNV-RP-C203: B1 to W3")] = "D",
    environment: Annotated[
        str, typer.Option(help="air, seawater (cathodic protection) or free_corrosion")
    ] = "air",
    life: Annotated[float, typer.Option(help="design life [years]")] = 25.0,
    design_factor: Annotated[
        float, typer.Option(help="design fatigue factor (DFF) of the tower")
    ] = 3.0,
    mooring_factor: Annotated[
        float, typer.Option(help="design fatigue factor (DFF) of the mooring lines")
    ] = 5.0,
    diameter: Annotated[
        float | None, typer.Option(help="diameter of the tower base [m]; default: of the deck")
    ] = None,
    wall: Annotated[
        float | None, typer.Option(help="wall of the tower base [m]; default: of the deck")
    ] = None,
    concentration: Annotated[
        float | None, typer.Option(help="stress concentration factor; default: of a girth weld")
    ] = None,
    method: Annotated[
        str,
        typer.Option(help="cycle distribution: dirlik, tovo_benasciutti, zhao_baker, narrow_band"),
    ] = "dirlik",
    mooring: Annotated[
        str,
        typer.Option(
            help="lines: studless_chain, studlink_chain, six_strand_wire, spiral_strand_wire"
        ),
    ] = "studless_chain",
    mooring_diameter: Annotated[
        float | None,
        typer.Option(help="nominal diameter of the lines [m]; default: from the mass per length"),
    ] = None,
    return_period: Annotated[
        float, typer.Option("--return-period", help="return period of the ultimate loads [years]")
    ] = 50.0,
    verify: Annotated[
        bool, typer.Option("--verify", help="check the ten worst states by rainflow counting")
    ] = False,
    hours: Annotated[int, typer.Option(help="hours synthesised of each, with --verify")] = 5,
    figures: Annotated[bool, typer.Option(help="draw figures")] = True,
    out: Annotated[Path | None, _folder("results/NAME_loads")] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Fatigue, extremes and the governing case of many load cases.

    Load cases of IEC 61400-3-2 for a site, or those of a table.
    """
    from fowtio.lifetime.fatigue.output import fatigue_json, show_fatigue, write_fatigue
    from fowtio.lifetime.fatigue.study import FatigueSettings, fatigue_study, tower_section
    from fowtio.report.terminal import Progress, present
    from fowtio.study.case import load
    from fowtio.study.load_case_table import read_load_cases
    from fowtio.study.site import load_site

    if site is not None and cases is not None:
        raise typer.BadParameter("give --site or --cases, not both")
    settings = FatigueSettings(
        detail=curve,
        environment=environment,
        years=life,
        design_factor=design_factor,
        mooring_factor=mooring_factor,
        section=tower_section(diameter, wall),
        concentration=concentration,
        method=method,
        mooring=mooring,
        mooring_diameter=mooring_diameter,
    )
    with Progress(quiet=quiet or json) as say:
        study = fatigue_study(
            load(case),
            None if site is None else load_site(site),
            states=None if cases is None else read_load_cases(cases),
            settings=settings,
            return_period=return_period,
            verify=hours if verify else 0,
            progress=say,
        )
        files = write_fatigue(study, out, figures=figures, progress=say)
    present(json, quiet, lambda: fatigue_json(study, files), lambda: show_fatigue(study, files))
    _exit_on_errors(study.alerts)


@app.command(epilog=_examples("cost tuscany", "cost designs.cost -o results/cost"))
def cost(
    designs: Annotated[str, typer.Argument(help="cost file (.cost) or name of one of fowtio")],
    figures: Annotated[bool, typer.Option(help="draw figures")] = True,
    out: OUT = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Itemised cost of floating foundations with their anchors."""
    from fowtio.lifetime.cost.output import cost_json, show_cost, write_cost
    from fowtio.lifetime.cost.study import cost_study
    from fowtio.report.terminal import Progress, present

    with Progress(quiet=quiet or json) as say:
        study = cost_study(designs)
        files = write_cost(study, out, figures=figures, progress=say)
    present(json, quiet, lambda: cost_json(study, files), lambda: show_cost(study, files))


@app.command(
    "optimise", epilog=_examples("optimise tuscany --jobs 2", "optimise my.opt --stage ultimate")
)
def optimise_command(
    study: Annotated[str, typer.Argument(help="optimisation file (.opt) or name of one of fowtio")],
    out: Annotated[Path | None, _folder("results/NAME")] = None,
    stage: Annotated[
        list[str] | None, typer.Option(help="only this stage and those it depends on; repeatable")
    ] = None,
    jobs: Annotated[int, typer.Option(help="number of threads")] = 2,
    dask: Annotated[
        str | None, typer.Option(help="address of a Dask scheduler (host:port)")
    ] = None,
    fresh: Annotated[
        bool, typer.Option("--fresh", help="start again, without the history in the folder")
    ] = False,
    fmu: Annotated[bool, typer.Option("--fmu", help="also export the optima as FMUs")] = False,
    figures: Annotated[bool, typer.Option(help="draw figures")] = True,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Optimise hull and moorings.

    Needs the extra "design". Writes a report, the history of the search, and the optima as studies
    with their decks. The same command continues an interrupted run.
    """
    from fowtio.optimisation.command import run_optimisation
    from fowtio.optimisation.output import optimisation_json, show_optimisation
    from fowtio.report.terminal import Progress, present

    with Progress(quiet=quiet or json) as say:
        found = run_optimisation(
            study,
            out,
            stages=stage or [],
            jobs=jobs,
            cluster=dask,
            fresh=fresh,
            fmu=fmu,
            figures=figures,
            progress=say,
        )
    present(json, quiet, lambda: optimisation_json(*found), lambda: show_optimisation(*found))


@app.command(
    epilog=_examples(
        "fmu my_study/oc4.fowt --check", "fmu my_study/oc4.fowt --controller none -o turbine.fmu"
    )
)
def fmu(
    case: CASE,
    out: Annotated[
        Path | None, typer.Option("-o", "--out", help="FMU or folder; default: as the study")
    ] = None,
    state: Annotated[str | None, _help("state to linearise about; default: the first")] = None,
    fmi: Annotated[str, _help("FMI version: 2, 3 or both")] = "2",
    inputs: Annotated[
        str,
        _help(
            "comma-separated: elevation, wave_force, sea, wind, turbulence, rotor, "
            "platform_force, tower_force, all"
        ),
    ] = "all",
    controller: Annotated[
        str, _help("deck: the deck's controller inside; none: pitch and torque from outside")
    ] = "deck",
    point: Annotated[
        list[str] | None, _help("connection point, such as crane=20,0,15 (m); repeatable")
    ] = None,
    heading: Annotated[
        list[float] | None,
        _help("heading of the waves of Wave.Elevation, Wave.Elevation2, ... [deg]; repeatable"),
    ] = None,
    moorings: Annotated[
        bool, _help("mooring lines inside; without, their fairleads are connection points")
    ] = True,
    interface: Annotated[str, _help("cs: Co-Simulation alone; both: also Model Exchange")] = "both",
    order: Annotated[
        int | None, _help("states to keep by balanced reduction; default: all")
    ] = None,
    platform: Annotated[
        str, _help("linux64, win64, aarch64, darwin64, darwin_arm or all")
    ] = "linux64",
    check: Annotated[
        bool, typer.Option("--check", help="validate it, compare it with the model")
    ] = False,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Export the model as an FMU.

    For co-simulation and model exchange, over the wind speeds of the study.
    """
    from fowtio.fmu.check import check_fmu
    from fowtio.fmu.export import export_study, parse_options
    from fowtio.fmu.output import export_json, show_export
    from fowtio.report.terminal import Progress, present

    options = parse_options(fmi, inputs, interface, point or [], heading or [])
    options |= {"state": state, "controller": controller, "moorings": moorings}
    with Progress(quiet=quiet or json) as say:
        exported = export_study(case, out, order=order, platform=platform, progress=say, **options)
        found = check_fmu(exported, progress=say) if check else []
    present(json, quiet, lambda: export_json(exported, found), lambda: show_export(exported, found))
    if not all(f.passed for f in found):
        raise typer.Exit(EXIT_CHECK)


@app.command(
    epilog=_examples("simulate oc4.fmu --start Sea.Hs=3", "simulate oc4.fmu --elevation main.outb")
)
def simulate(
    path: Annotated[Path, typer.Argument(help="FMU file")],
    out: Annotated[Path | None, _folder("results/NAME")] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
    elevation: Annotated[
        Path | None, _help("OpenFAST output (.outb, .out) whose waves and wind drive the FMU")
    ] = None,
    controller: Annotated[
        Path | None, _help("input file of ROSCO (DISCON.IN), which then controls pitch and torque")
    ] = None,
    library: Annotated[
        Path | None, _help("another controller with a Bladed interface; default: package rosco")
    ] = None,
    allow_deck_libraries: DECK_LIBRARIES = False,
    duration: Annotated[
        float | None, _help("duration [s]; default: 600, or that of the OpenFAST output")
    ] = None,
    step: Annotated[float | None, _help("time step [s]; default: 0.1")] = None,
    discard: Annotated[
        float | None, _help("start that is not compared [s]; default: 2000, at most half")
    ] = None,
    start: Annotated[
        list[str] | None, _help("parameter and value, such as Sea.Hs=3; repeatable")
    ] = None,
    figures: Annotated[bool, _help("draw figures")] = True,
) -> None:
    """Simulate an FMU and compare it with an OpenFAST simulation."""
    from fowtio.fmu.output import show_simulation, simulation_json, write_simulation
    from fowtio.fmu.simulation.simulate import simulate_fmu, start_values
    from fowtio.report.terminal import Progress, present

    with Progress(quiet=quiet or json) as say:
        say("simulating")
        simulation = simulate_fmu(
            path,
            duration=duration,
            step=step,
            elevation=elevation,
            controller=controller,
            library=library,
            start=start_values(start or []),
            discard=discard,
            allow_deck_libraries=allow_deck_libraries,
            note=Progress(quiet=False).note,
        )
        files = write_simulation(simulation, output_folder(out, path.stem), figures=figures)
    present(
        json,
        quiet,
        lambda: simulation_json(simulation, files),
        lambda: show_simulation(simulation, files),
    )


def _exit_on_errors(alerts) -> None:
    """Exit with status 3 when alerts hold an error."""
    from fowtio.alerts import has_errors

    if has_errors(alerts):
        raise typer.Exit(EXIT_CHECK)


def main() -> None:
    """Run the command line; errors are printed without a traceback.

    The exit status is 3 for a failed check and 1 for other errors.
    """
    gc.set_threshold(_ALLOCATIONS)
    from fowtio.errors import CheckError, FowtioError
    from fowtio.report.terminal import accept_any_encoding

    accept_any_encoding()
    try:
        with _cleaning_up_on_termination():
            app()
    except (KeyboardInterrupt, SystemExit) as stop:
        code = EXIT_INTERRUPTED if isinstance(stop, KeyboardInterrupt) else stop.code
        if code in (EXIT_INTERRUPTED, EXIT_TERMINATED):
            print(f"interrupted; {_after_interruption(sys.argv[1:])}", file=sys.stderr)
        sys.exit(code)
    except CheckError as error:
        print(f"error: {error}", file=sys.stderr)
        sys.exit(EXIT_CHECK)
    except FowtioError as error:
        message = f"error: {error}"
    except OSError as error:
        place = f"{error.filename}: " if error.filename else ""
        message = f"error: {place}{error.strerror or error}"
    except MemoryError:
        message = "error: not enough memory; use fewer frequencies, headings or states"
    except Exception as error:
        if "--verbose" in sys.argv:
            raise
        message = (
            f"internal error: {type(error).__name__}: {error}\n"
            "This is an error in fowtio; --verbose prints the traceback."
        )
    else:
        return
    print(message, file=sys.stderr)
    sys.exit(EXIT_INPUT)


def _after_interruption(arguments: list[str]) -> str:
    """Return what an interrupted command leaves behind."""
    if arguments[:1] in (["bem"], ["optimise"]) or arguments[:2] == ["database", "build"]:
        return "the same command continues from what is finished"
    return "no incomplete files are left"


@contextmanager
def _cleaning_up_on_termination() -> Iterator[None]:
    """Let SIGTERM remove temporary files, as an interruption does."""
    if threading.current_thread() is not threading.main_thread():
        yield  # other threads cannot receive signals
        return
    before = signal.signal(signal.SIGTERM, lambda *_: sys.exit(EXIT_TERMINATED))
    try:
        yield
    finally:
        signal.signal(signal.SIGTERM, before)
