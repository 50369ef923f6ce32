"""Commands that analyse the load cases of a study."""

from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import output_folder, require_writable
from fowtio.cli.options import (
    CASE,
    IMAGES,
    OUT,
    PDF,
    PROCESSES,
    WIND_SPEEDS,
    WITH_INPUTS,
    examples,
    folder_option,
    in_groups,
    number_list,
    option,
    presented,
    refuse_options,
)
from fowtio.report.document import EXPLORER, Document, Verbatim

app = typer.Typer()


@app.command(
    cls=in_groups({"Analysis": "sensitivities explore jobs dask"}),
    epilog=examples(
        "run my_study/oc4.fowt",
        "run main.fst -o results/first",
        "run small.fowt large.fowt",
        "run my_study/oc4.fowt --sensitivities",
        "run my_study/oc4.fowt --explore",
    ),
)
@presented
def run(
    context: typer.Context,
    cases: Annotated[
        list[Path],
        typer.Argument(help="study files (.fowt) or primary files (.fst, .fstf), one or several"),
    ],
    out: Annotated[Path | None, folder_option("results/NAME")] = None,
    figures: Annotated[bool, option("draw figures and write the report")] = True,
    images: IMAGES = False,
    pdf: PDF = False,
    sheets: Annotated[
        bool, typer.Option("--sheets", help="add RAOs and spectra to the workbook")
    ] = False,
    with_inputs: WITH_INPUTS = False,
    sensitivities: Annotated[
        bool, typer.Option("--sensitivities", help="rank the inputs by their effect")
    ] = False,
    explore: Annotated[
        bool, typer.Option("--explore", help="write only the interactive page, with all sliders")
    ] = False,
    jobs: PROCESSES = None,
    dask: Annotated[str | None, option("address of a Dask scheduler, host:port")] = None,
) -> Document:
    """Analyse studies: periods, RAOs, responses and loads.

    The folder of each study gets a report, a summary workbook and a netCDF file with all RAOs and
    spectra. A farm has no netCDF file.

    With --explore, the command writes explorer.html for one or two studies. This page has sliders
    for sea state and wind, and every slider position is a solved load case.
    """
    from fowtio.formats.file_log import FileLog
    from fowtio.parallel import workers
    from fowtio.report.file_list import listed_files, results_folder
    from fowtio.report.provenance import Provenance
    from fowtio.results.analysis import build
    from fowtio.results.batch import RunOptions, run_studies
    from fowtio.results.explorer.page import explore_designs
    from fowtio.results.runner import Work
    from fowtio.study.study_file import load

    if not figures:
        refuse_options(context, "pdf", "--no-figures writes no report")
    if not explore:
        options = RunOptions(
            figures=figures,
            images=images,
            sheets=sheets,
            pdf=pdf,
            with_inputs=with_inputs,
            sensitivities=sensitivities,
            jobs=jobs,
            cluster=dask,
        )
        return run_studies(cases, out, options)
    refuse_options(
        context, "figures images sheets pdf with_inputs sensitivities", "--explore writes no report"
    )
    if len(cases) > 2:
        raise typer.BadParameter("--explore shows one study or two")
    folder = output_folder(out, "_and_".join(case.stem for case in cases))
    models = [build(load(case).with_needed_linearisations()) for case in cases]
    # The page joins the files of a report in the folder, so that the next run replaces them all.
    report = Provenance(log=FileLog(named={folder / n for n in listed_files(folder, "report")}))
    with workers(jobs, dask) as on_workers, results_folder(folder, "report", report) as temporary:
        errors = explore_designs(models, temporary / EXPLORER, Work(on_workers))
    page = folder / EXPLORER
    return Document(
        alerts=errors, summary=[Verbatim(str(page))], data={"page": page}, passed=not errors
    )


@app.command(
    epilog=examples(
        "modes my_study/oc4.fowt",
        "modes main.fst --wind-speeds 0,4:24:2 -o campbell",
        "modes main.fst --tower -o results/tower",
    )
)
@presented
def modes(
    context: typer.Context,
    case: CASE,
    wind_speeds: WIND_SPEEDS = None,
    tower: Annotated[
        bool, typer.Option("--tower", help="modes of the tower; STUDY may be an ElastoDyn file")
    ] = False,
    out: OUT = None,
    images: IMAGES = False,
) -> Document:
    """Natural periods, damping ratios and mode shapes.

    With -o, a report with the Campbell diagram and a workbook are written.

    With --tower, the modes of the tower are computed by finite elements, and fitted with the
    polynomials for ElastoDyn's tower file.
    """
    from fowtio.report.folder import write_document
    from fowtio.results.report.check_and_modes import modes_document
    from fowtio.study.building.operating_points import assemble_study
    from fowtio.study.study_file import load

    require_writable(out)
    if tower:
        from fowtio.results.tower import tower_document, tower_report

        refuse_options(context, "wind_speeds", "--tower gives the modes of a parked turbine")
        return write_document(tower_document(tower_report(case)), out, images=images)
    speeds = number_list(wind_speeds)
    if min(speeds, default=0) < 0:
        raise typer.BadParameter("wind speeds must be zero or positive")
    if (study := load(case)).farm is not None:
        from fowtio.results.report.farm import farm_model_document

        if speeds:
            raise typer.BadParameter("a farm takes its winds from the load cases of its study")
        return write_document(farm_model_document(study), out, images=images)
    return write_document(modes_document(assemble_study(study, speeds=speeds)), out, images=images)
