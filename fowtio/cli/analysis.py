"""Commands that analyse the load cases of a study."""

from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import output_folder
from fowtio.cli.options import (
    CASE,
    IMAGES,
    OUT,
    WIND_SPEEDS,
    examples,
    folder_option,
    number_list,
    option,
    presented,
)
from fowtio.report.document import Document, Rows, Verbatim

app = typer.Typer()


@app.command(
    epilog=examples(
        "run my_study/oc4.fowt", "run main.fst -o results/first", "run small.fowt large.fowt"
    )
)
@presented
def run(
    cases: Annotated[
        list[Path],
        typer.Argument(help="study files (.fowt) or primary files (.fst, .fstf), one or several"),
    ],
    out: Annotated[Path | None, folder_option("results/NAME")] = None,
    figures: Annotated[bool, option("draw figures and write the report")] = True,
    images: IMAGES = False,
    sheets: Annotated[
        bool, typer.Option("--sheets", help="add RAOs and spectra to the workbook")
    ] = False,
) -> Document:
    """Analyse studies: periods, RAOs, responses and loads.

    The folder of each study gets a report, a summary workbook and a netCDF file with all RAOs and
    spectra. A farm has no netCDF file.
    """
    from fowtio.results.batch import run_studies

    return run_studies(cases, out, figures=figures, images=images, sheets=sheets)


@app.command(
    epilog=examples("explore my_study/oc4.fowt", "explore small.fowt large.fowt -o designs.html")
)
@presented
def explore(
    cases: Annotated[
        list[Path], typer.Argument(help="study (.fowt) or deck (.fst), or two of them")
    ],
    out: Annotated[
        Path | None, typer.Option("-o", "--out", help="HTML file; default: named after the study")
    ] = None,
) -> Document:
    """Write an interactive page with sliders for sea state and wind.

    The HTML file needs no network. It shows spectra, loads and the motion of one or two designs.
    Every slider position is a solved load case, so the values are those of fowtio run.
    """
    from fowtio.analysis.assembly import assemble_study
    from fowtio.results.explorer.page import write_explorer
    from fowtio.study.case import load

    path = out or Path(cases[0].stem)
    path = path if path.suffix in (".html", ".htm") else path.with_name(f"{path.name}.html")
    page = write_explorer([assemble_study(load(case)) for case in cases], path)
    return Document(summary=[Verbatim(str(page))], data={"page": page})


@app.command(
    epilog=examples("modes my_study/oc4.fowt", "modes main.fst --wind-speeds 0,4:24:2 -o campbell")
)
@presented
def modes(
    case: CASE, wind_speeds: WIND_SPEEDS = None, out: OUT = None, images: IMAGES = False
) -> Document:
    """Natural periods, damping ratios and mode shapes.

    With -o, a report with the Campbell diagram and a workbook are written.
    """
    from fowtio.analysis.assembly import assemble_study
    from fowtio.report.folder import write_document
    from fowtio.results.report.assembly import modes_document
    from fowtio.study.case import load

    speeds = number_list(wind_speeds)
    if min(speeds, default=0) < 0:
        raise typer.BadParameter("wind speeds must be zero or positive")
    if (study := load(case)).farm is not None:
        from fowtio.results.report.farm import farm_model_document

        if speeds:
            raise typer.BadParameter("a farm takes its winds from the load cases of its study")
        return write_document(farm_model_document(study), out, images=images)
    return write_document(
        modes_document(assemble_study(study, speeds=speeds or None)), out, images=images
    )


@app.command(epilog=examples("history my_study/oc4.fowt --state storm --duration 3600"))
@presented
def history(
    case: CASE,
    out: Annotated[Path | None, folder_option("results/NAME")] = None,
    state: Annotated[str | None, option("name of the load case; default: the first")] = None,
    duration: Annotated[float, option("duration [s]")] = 3600.0,
    step: Annotated[float | None, option("time step [s]; default: resolves all channels")] = None,
    seed: Annotated[int, option("seed of the random phases")] = 1,
) -> Document:
    """Synthesise time histories of a load case as a CSV file."""
    from fowtio.results.histories import history_document, write_history
    from fowtio.study.case import load

    folder = output_folder(out, case.stem)
    return history_document(write_history(load(case), folder, state, duration, step, seed))


@app.command(epilog=examples("tower main.fst", "tower ElastoDyn.dat -o results/tower"))
@presented
def tower(
    deck: Annotated[Path, typer.Argument(help="study, primary file (.fst) or ElastoDyn file")],
    out: OUT = None,
    images: IMAGES = False,
) -> Document:
    """Natural frequencies and mode shapes of a tower.

    The modes are computed by finite elements, and fitted with the polynomials for ElastoDyn's tower
    file.
    """
    from fowtio.report.folder import write_document
    from fowtio.results.tower import tower_document, tower_report

    return write_document(tower_document(tower_report(deck)), out, images=images)


@app.command(epilog=examples("bench my_study/oc4.fowt"))
@presented
def bench(case: CASE) -> Document:
    """Time the steps of an analysis on this machine.

    The evaluation of the first load case does not include the closed-loop simulation of the rotor.
    """
    from fowtio.results.timing import time_study

    timings = time_study(case)
    rows = [(name, f"{seconds * 1e3:9.2f} ms") for name, seconds in timings.items()]
    data = {"timings_s": timings, "units": {"timings_s": "s"}}
    return Document(summary=[Rows(f"timings of {case}", rows)], data=data, ignores_quiet=True)
