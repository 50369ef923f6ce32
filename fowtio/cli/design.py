"""Commands that compute coefficients and cost of hulls, and optimise them."""

from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import inside, output_folder
from fowtio.cli.options import FIGURES, IMAGES, OUT, examples, folder_option, option, presented
from fowtio.report.document import Document, Rows

app = typer.Typer()


@app.command(epilog=examples("bem hull.toml --jobs 2", "bem hull.toml --compare wamit/hull"))
@presented
def bem(
    hull: Annotated[Path, typer.Argument(help="hull file (.toml) or a mesh (.gdf, .stl, .msh)")],
    out: Annotated[Path | None, folder_option("results/NAME_bem")] = None,
    jobs: Annotated[int, option("number of processes")] = 2,
    against: Annotated[
        Path | None,
        typer.Option("--compare", help="coefficients to compare with: file, folder or stem"),
    ] = None,
    figures: FIGURES = True,
    images: IMAGES = False,
) -> Document:
    """Compute the hydrodynamic coefficients of a hull.

    The command uses the boundary-element method of Capytaine (extra "bem"). The same command
    continues an interrupted run.
    """
    from fowtio.floater.bem.report import solve_hull_file
    from fowtio.report.folder import write_document

    folder = output_folder(out, f"{hull.stem}_bem")
    document = solve_hull_file(hull, folder, jobs=jobs, reference=against)
    return write_document(document, folder, figures=figures, images=images)


@app.command(epilog=examples("cost tuscany", "cost designs.cost -o results/cost"))
@presented
def cost(
    designs: Annotated[str, typer.Argument(help="cost file (.cost) or name of a bundled one")],
    figures: FIGURES = True,
    images: IMAGES = False,
    out: OUT = None,
) -> Document:
    """Itemised cost of floating foundations with their anchors."""
    from fowtio.lifetime.cost.report import cost_document
    from fowtio.lifetime.cost.study import cost_study
    from fowtio.report.folder import write_document

    return write_document(cost_document(cost_study(designs)), out, figures=figures, images=images)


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
    from fowtio.optimisation.command import run_optimisation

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


database_app = typer.Typer(
    help="Coefficient database of semisubmersibles, and their hulls.", no_args_is_help=True
)
app.add_typer(database_app, name="database")
DATABASE = Annotated[Path | None, typer.Argument(help="database file; default: the bundled one")]


@database_app.command("build", epilog=examples("database build -o hulls.nc --plan plan.toml"))
@presented
def database_build(
    out: Annotated[Path, typer.Option("-o", "--out", help="file to write")] = Path(
        "semi_database.nc"
    ),
    folder: Annotated[
        Path | None, option("folder for the solutions of single hulls; default: database_work")
    ] = None,
    jobs: Annotated[int, option("number of processes")] = 2,
    dask: Annotated[str | None, option("address of a Dask scheduler (host:port)")] = None,
    plan: Annotated[
        Path | None, option("plan of another database (TOML): bounds, points, depths, frequencies")
    ] = None,
) -> Document:
    """Compute the coefficients of all hulls of a plan.

    Needs the extra "bem" and about an hour on two cores. The same command continues an interrupted
    run.
    """
    from fowtio.floater.bem.report import build_database

    folder = folder or inside(".", "database_work")
    return build_database(out, folder, plan=plan, jobs=jobs, dask=dask)


@database_app.command("check", epilog=examples("database check hulls.nc --hulls 4"))
@presented
def database_check(
    path: DATABASE = None,
    hulls: Annotated[int, option("number of random hulls")] = 4,
    seed: Annotated[int, option("seed of the random hulls")] = 1,
    depth: Annotated[float, option("water depth [m], inf for deep water")] = 200.0,
    tolerance: Annotated[float, option("largest error allowed [% of the largest value]")] = 1.0,
    folder: Annotated[Path | None, option("folder for the solutions")] = None,
    out: OUT = None,
    jobs: Annotated[int, option("number of processes")] = 2,
) -> Document:
    """Compare interpolated coefficients with solutions.

    Solves random hulls (extra "bem") and reports the errors of coefficients and RAOs. Exit
    status 3: an error exceeds the tolerance.
    """
    from fowtio.floater.accuracy import accuracy_document, check_database, draw_accuracy

    found = check_database(path, hulls=hulls, seed=seed, depth=depth, jobs=jobs, folder=folder)
    if out is not None:
        draw_accuracy(found, out / "database_check.png")
    return accuracy_document(found, tolerance / 100)


@database_app.command("info", epilog=examples("database info hulls.nc"))
@presented
def database_info(path: DATABASE = None) -> Document:
    """Describe a database and verify its checksum."""
    from fowtio.floater.bem.database import describe_database

    rows = describe_database(path)
    return Document(summary=[Rows("Coefficient database", rows)], data=dict(rows))


@app.command("semi", hidden=True)
@database_app.command(
    "hull", epilog=examples("database hull 12 40 20", "database hull 12 40 20 -o my_semi")
)
@presented
def database_hull(
    diameter: Annotated[float, typer.Argument(help="diameter of the offset columns [m]")],
    radius: Annotated[float, typer.Argument(help="tower axis to offset columns [m]")],
    draft: Annotated[float, typer.Argument(help="draft [m]")],
    anchor: Annotated[float, option("anchor radius [m]")] = 837.6,
    length: Annotated[float, option("unstretched line length [m]")] = 835.0,
    depth: Annotated[float, option("water depth [m]")] = 200.0,
    wire: Annotated[
        bool, typer.Option("--wire", help="spiral strand wire instead of chain")
    ] = False,
    figure: Annotated[Path | None, option("figure of hull, tower and lines to write")] = None,
    out: OUT = None,
) -> Document:
    """Mass and stability of a hull of the coefficient database.

    The hull is the parametric semisubmersible of fowtio optimise, with the DTU 10 MW turbine. With
    -o, an OpenFAST deck and a study are written. For other hulls and turbines, use fowtio new.
    """
    from fowtio.floater.summary import describe_semi, semi_document

    found = describe_semi(
        (diameter, radius, draft), anchor, length, depth=depth, wire=wire, figure=figure, folder=out
    )
    return semi_document(*found)
