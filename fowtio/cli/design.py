"""Commands that compute the coefficients of hulls, optimise hulls and tune controllers."""

from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import output_folder, require_writable
from fowtio.cli.options import (
    CASE,
    FIGURES,
    IMAGES,
    examples,
    folder_option,
    in_groups,
    number_list,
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

    Writes a report, the history of the search, and the optima as studies with their decks. The
    winner of a hull file is tuned and verified; if it does not pass, the exit status is 3. The
    report is also written after each round and at an interruption, from which the same command
    continues. The genetic algorithms need the extra "design".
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


@app.command(
    cls=in_groups(
        {
            "Search": "search margin overspeed site wind_speeds case cut_out",
            "Given gains": "omega zeta zeta_cut_out feedback corner",
        }
    ),
    epilog=examples(
        "tune my_study/oc4_operating.fowt",
        "tune my_study/oc4_operating.fowt --no-search --wind-speeds 13:25:2",
        "tune main.fst --omega 0.2 --zeta 1.0",
    ),
)
@presented
def tune(
    study: CASE,
    out: Annotated[Path | None, folder_option("results/NAME_tuning or NAME_margins")] = None,
    search: Annotated[bool, option("search for gains; otherwise show only the margins")] = True,
    omega: Annotated[float | None, option("frequency of the rotor speed [rad/s]")] = None,
    zeta: Annotated[float | None, option("damping ratio of the rotor speed")] = None,
    zeta_cut_out: Annotated[float | None, option("the same at cut-out; default: --zeta")] = None,
    feedback: Annotated[
        float | None, option("with these, factor on ROSCO's floating feedback; default: 1")
    ] = None,
    corner: Annotated[
        float | None, option("and its F_FlCornerFreq [rad/s]; default: of the platform pitch")
    ] = None,
    margin: Annotated[float, option("required modulus margin")] = 0.1,
    overspeed: Annotated[
        float | None, option("limit of rotor speed over rated speed; default: that of the verdict")
    ] = None,
    site: Annotated[
        str | None, option("site in whose DLC 1.3 and 1.6 the rotor speed is limited too")
    ] = None,
    wind_speeds: Annotated[
        str | None, option("of the margins [m/s], such as 13:25:2; default: six above rated")
    ] = None,
    case: Annotated[
        list[str] | None, option("load case for the DEL; repeatable; default: up to 3")
    ] = None,
    cut_out: Annotated[
        float | None, option("highest wind speed of operation [m/s]; default: 25")
    ] = None,
    figures: FIGURES = True,
    images: IMAGES = False,
) -> Document:
    """Stability margins and gains of the pitch controller.

    The command shows the closed-loop poles and the margins of the controller on the floater. With
    --omega and --zeta, it computes ROSCO's gain schedule and floating feedback. Without them, it
    searches for the gains with the lowest tower-base DEL within the limits. The new gains are
    checked up to the cut-out wind speed, and written to DISCON.IN in the output folder.
    """
    from fowtio.design.tuning.report import tuning_document
    from fowtio.design.tuning.tune import tune as tune_model
    from fowtio.lifetime.site import load_site
    from fowtio.report.folder import write_document
    from fowtio.results.analysis import build

    require_writable(out or "results")
    tuning = tune_model(
        build(study),
        omega=omega,
        zeta=zeta,
        zeta_cut_out=zeta_cut_out,
        feedback=feedback,
        corner=corner,
        search=search,
        margin=margin,
        overspeed=overspeed,
        site=None if site is None else load_site(site),
        wind_speeds=number_list(wind_speeds),
        cases=case or (),
        cut_out=cut_out,
    )
    # A check of the margins must not replace the folder with the gains of an earlier search.
    folder = output_folder(out, f"{study.stem}_{'tuning' if tuning.after else 'margins'}")
    return write_document(tuning_document(tuning), folder, figures=figures, images=images)
