"""Commands that analyse the load cases of a study."""

from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import output_folder
from fowtio.cli.options import (
    CASE,
    JSON,
    OUT,
    QUIET,
    VERBOSE,
    examples,
    exit_on_errors,
    folder_option,
    option,
)

app = typer.Typer()


@app.command(
    epilog=examples(
        "run my_study/oc4.fowt", "run main.fst -o results/first", "run small.fowt large.fowt"
    )
)
def run(
    cases: Annotated[
        list[Path],
        typer.Argument(help="study files (.fowt) or OpenFAST primary files (.fst), one or several"),
    ],
    out: Annotated[Path | None, folder_option("results/NAME")] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
    figures: Annotated[bool, option("draw figures and write the report")] = True,
) -> None:
    """Analyse studies: periods, RAOs, responses and loads.

    The folder of each study gets a report, a workbook, a netCDF file and figures.
    """
    from fowtio.report.terminal import EXPLORER, present, progress_line
    from fowtio.results.batch import batch_json, run_studies, show_batch

    pages = {}
    if figures:
        from fowtio.results.explorer.page import write_beside_report

        pages[EXPLORER] = write_beside_report
    with progress_line(quiet or json):
        batch = run_studies(cases, out, figures=figures, pages=pages)
    present(json, quiet, lambda: batch_json(batch), lambda: show_batch(batch))
    batch.raise_errors()
    exit_on_errors([alert for run in batch.runs for alert in run.results.alerts])


@app.command(
    epilog=examples("explore my_study/oc4.fowt", "explore small.fowt large.fowt -o designs.html")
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
    from fowtio.report.terminal import present, progress_line
    from fowtio.results.explorer.page import write_explorer
    from fowtio.study.case import load

    with progress_line(quiet or json):
        models = [build(load(case)) for case in cases]
        path = out or Path(cases[0].stem)
        path = path if path.suffix in (".html", ".htm") else path.with_name(f"{path.name}.html")
        page = write_explorer(models, path)
    present(json, quiet, lambda: {"page": str(page)}, lambda: print(page))


@app.command(epilog=examples("modes my_study/oc4.fowt", "modes main.fst --wind-speed 12 --json"))
def modes(
    case: CASE,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
    wind_speed: Annotated[
        float | None, option("wind speed [m/s]; default: those of the states")
    ] = None,
) -> None:
    """Natural periods, damping and shapes about the mean offset."""
    from fowtio.analysis.assembly import build
    from fowtio.report.terminal import present, progress_line
    from fowtio.results.output import modes_json, show_modes
    from fowtio.study.case import load

    speeds = None if wind_speed is None else [wind_speed]
    with progress_line(quiet or json):
        model = build(load(case), speeds=speeds)
    present(json, False, lambda: modes_json(model), lambda: show_modes(model))
    exit_on_errors(model.alerts)


@app.command(epilog=examples("history my_study/oc4.fowt --state storm --duration 3600"))
def history(
    case: CASE,
    out: Annotated[Path | None, folder_option("results/NAME")] = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
    state: Annotated[str | None, option("name of the state; default: the first")] = None,
    duration: Annotated[float, option("duration [s]")] = 3600.0,
    step: Annotated[float, option("time step [s]")] = 0.5,
    seed: Annotated[int, option("seed of the random phases")] = 1,
) -> None:
    """Synthesise time histories of a state as a CSV file."""
    from fowtio.report.terminal import present, progress_line
    from fowtio.results.histories import history_json, show_history, write_history
    from fowtio.study.case import load

    folder = output_folder(out, case.stem)
    with progress_line(quiet or json):
        history = write_history(load(case), folder, state, duration, step, seed)
    present(json, quiet, lambda: history_json(history), lambda: show_history(history))


@app.command(epilog=examples("tower main.fst", "tower ElastoDyn.dat -o results/tower"))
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


@app.command(epilog=examples("bench my_study/oc4.fowt"))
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
