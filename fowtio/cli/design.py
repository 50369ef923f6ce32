"""Commands that compute the coefficients of hulls, and optimise hulls."""

from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import output_folder
from fowtio.cli.options import (
    FIGURES,
    IMAGES,
    examples,
    folder_option,
    option,
    presented,
    refuse_options,
)
from fowtio.report.document import Document

app = typer.Typer()


@app.command(
    epilog=examples(
        "bem hull.toml --jobs 2", "bem hull.toml --compare wamit/hull", "bem --database plan.toml"
    )
)
@presented
def bem(
    context: typer.Context,
    hull: Annotated[
        Path | None,
        typer.Argument(
            help="hull file (.toml) or mesh (.gdf, .stl, .msh); with --database, a plan"
        ),
    ] = None,
    out: Annotated[Path | None, folder_option("results/NAME_bem")] = None,
    jobs: Annotated[int, option("number of processes")] = 2,
    against: Annotated[
        Path | None,
        typer.Option("--compare", help="coefficients to compare with: file, folder or stem"),
    ] = None,
    database: Annotated[
        bool, typer.Option("--database", help="solve a family of semisubmersibles")
    ] = False,
    dask: Annotated[str | None, option("Dask scheduler (host:port) for --database")] = None,
    figures: FIGURES = True,
    images: IMAGES = False,
) -> Document:
    """Compute the hydrodynamic coefficients of a hull.

    The command uses the boundary-element method of Capytaine (extra "bem"). The same command
    continues an interrupted run.

    With --database, it writes the coefficient database of a plan. The default plan is that of the
    bundled database, which takes about an hour on two cores.
    """
    from fowtio.design.bem.report import build_database, solve_hull_file
    from fowtio.report.folder import write_document

    if database:
        refuse_options(context, "against figures images", "--database writes no report")
        return build_database(output_folder(out, "database"), plan=hull, jobs=jobs, dask=dask)
    refuse_options(context, "dask", "it needs --database")
    if hull is None:
        raise typer.BadParameter("name a hull file or a mesh")
    folder = output_folder(out, f"{hull.stem}_bem")
    document = solve_hull_file(hull, folder, jobs=jobs, reference=against)
    return write_document(document, folder, figures=figures, images=images)


@app.command(
    "optimise", epilog=examples("optimise tuscany --jobs 2", "optimise my.opt --stage ultimate")
)
@presented
def optimise_command(
    study: Annotated[str, typer.Argument(help=".opt file or name of a bundled optimisation")],
    out: Annotated[Path | None, folder_option("results/NAME")] = None,
    stage: Annotated[
        list[str] | None, option("only this stage and those it depends on; repeatable")
    ] = None,
    jobs: Annotated[int, option("number of processes")] = 2,
    dask: Annotated[str | None, option("address of a Dask scheduler (host:port)")] = None,
    fresh: Annotated[
        bool, typer.Option("--fresh", help="start again, without the history in the folder")
    ] = False,
    fmu: Annotated[bool, typer.Option("--fmu", help="also export the optima as FMUs")] = False,
    figures: FIGURES = True,
    images: IMAGES = False,
) -> Document:
    """Optimise hull and moorings.

    Needs the extra "design". Writes a report, the history of the search, and the optima as studies
    with their decks. The same command continues an interrupted run.
    """
    from fowtio.design.optimisation.command import run_optimisation

    return run_optimisation(
        study,
        out,
        stages=stage or [],
        jobs=jobs,
        cluster=dask,
        fresh=fresh,
        fmu=fmu,
        figures=figures,
        images=images,
    )
