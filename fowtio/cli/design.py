"""Commands that compute coefficients and cost of hulls, and optimise them."""

from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import inside
from fowtio.cli.options import (
    EXIT_CHECK,
    JSON,
    OUT,
    QUIET,
    VERBOSE,
    examples,
    folder_option,
    option,
)

app = typer.Typer()


@app.command(epilog=examples("bem hull.toml --jobs 2", "bem hull.toml --compare wamit/hull"))
def bem(
    hull: Annotated[Path, typer.Argument(help="hull file (.toml) or a mesh (.gdf, .stl, .msh)")],
    out: Annotated[Path | None, folder_option("results/NAME_bem")] = None,
    jobs: Annotated[int, option("number of processes")] = 2,
    against: Annotated[
        Path | None,
        typer.Option("--compare", help="coefficients to compare with: file, folder or stem"),
    ] = None,
    figures: Annotated[bool, option("draw the mesh and the comparison")] = True,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Compute the hydrodynamic coefficients of a hull.

    By the boundary-element method of Capytaine (extra "bem"). The same command continues an
    interrupted run.
    """
    from fowtio.floater.bem.output import bem_json, show_bem, solve_hull_file
    from fowtio.report.terminal import present, progress_line

    with progress_line(quiet or json):
        found = solve_hull_file(hull, out, jobs=jobs, reference=against, figures=figures)
    present(json, quiet, lambda: bem_json(*found), lambda: show_bem(*found))


@app.command(epilog=examples("cost tuscany", "cost designs.cost -o results/cost"))
def cost(
    designs: Annotated[str, typer.Argument(help="cost file (.cost) or name of one of fowtio")],
    figures: Annotated[bool, option("draw figures")] = True,
    out: OUT = None,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Itemised cost of floating foundations with their anchors."""
    from fowtio.lifetime.cost.output import cost_json, show_cost, write_cost
    from fowtio.lifetime.cost.study import cost_study
    from fowtio.report.terminal import present, progress_line

    with progress_line(quiet or json):
        study = cost_study(designs)
        files = write_cost(study, out, figures=figures)
    present(json, quiet, lambda: cost_json(study, files), lambda: show_cost(study, files))


@app.command(
    "optimise", epilog=examples("optimise tuscany --jobs 2", "optimise my.opt --stage ultimate")
)
def optimise_command(
    study: Annotated[str, typer.Argument(help="optimisation file (.opt) or name of one of fowtio")],
    out: Annotated[Path | None, folder_option("results/NAME")] = None,
    stage: Annotated[
        list[str] | None, option("only this stage and those it depends on; repeatable")
    ] = None,
    jobs: Annotated[int, option("number of threads")] = 2,
    dask: Annotated[str | None, option("address of a Dask scheduler (host:port)")] = None,
    fresh: Annotated[
        bool, typer.Option("--fresh", help="start again, without the history in the folder")
    ] = False,
    fmu: Annotated[bool, typer.Option("--fmu", help="also export the optima as FMUs")] = False,
    figures: Annotated[bool, option("draw figures")] = True,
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
    from fowtio.report.terminal import present, progress_line

    with progress_line(quiet or json):
        found = run_optimisation(
            study,
            out,
            stages=stage or [],
            jobs=jobs,
            cluster=dask,
            fresh=fresh,
            fmu=fmu,
            figures=figures,
        )
    present(json, quiet, lambda: optimisation_json(*found), lambda: show_optimisation(*found))


database_app = typer.Typer(
    help="Coefficient database of semisubmersibles, and their hulls.", no_args_is_help=True
)
app.add_typer(database_app, name="database")
DATABASE = Annotated[Path | None, typer.Argument(help="database file; default: the one of fowtio")]


@database_app.command("build", epilog=examples("database build -o hulls.nc --plan plan.toml"))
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
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Compute the coefficients of all hulls of a plan.

    Needs the extra "bem" and about an hour on two cores. The same command continues an interrupted
    run.
    """
    from fowtio.floater.bem.output import build_database, built_json, show_built
    from fowtio.report.terminal import present, progress_line

    with progress_line(quiet or json):
        folder = folder or inside(".", "database_work")
        spent = build_database(out, folder, plan=plan, jobs=jobs, dask=dask)
    present(json, quiet, lambda: built_json(out, spent), lambda: show_built(out, spent))


@database_app.command("check", epilog=examples("database check hulls.nc --hulls 4"))
def database_check(
    path: DATABASE = None,
    hulls: Annotated[int, option("number of random hulls")] = 4,
    seed: Annotated[int, option("seed of the random hulls")] = 1,
    depth: Annotated[float, option("water depth [m], inf for deep water")] = 200.0,
    tolerance: Annotated[float, option("largest error allowed [% of the largest value]")] = 1.0,
    folder: Annotated[Path | None, option("folder for the solutions")] = None,
    out: OUT = None,
    jobs: Annotated[int, option("number of processes")] = 2,
    json: JSON = False,
    quiet: QUIET = False,
    verbose: VERBOSE = False,
) -> None:
    """Compare interpolated coefficients with solutions.

    Solves random hulls (extra "bem") and reports the errors of coefficients and RAOs. Exit
    status 3: an error exceeds the tolerance.
    """
    from fowtio.floater.accuracy import accuracy_json, check_database, draw_accuracy, show_accuracy
    from fowtio.report.terminal import present, progress_line

    with progress_line(quiet or json):
        found = check_database(path, hulls=hulls, seed=seed, depth=depth, jobs=jobs, folder=folder)
    if out is not None:
        draw_accuracy(found, out / "database_check.png")
    present(json, quiet, lambda: accuracy_json(found), lambda: show_accuracy(found))
    if max(row.worst for row in found) > tolerance / 100:
        raise typer.Exit(EXIT_CHECK)


@database_app.command("info", epilog=examples("database info hulls.nc"))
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
    "hull", epilog=examples("database hull 12 40 20", "database hull 12 40 20 -o my_semi")
)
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
