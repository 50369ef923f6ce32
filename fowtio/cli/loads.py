"""Commands that evaluate sites and lifetime loads."""

from dataclasses import replace
from math import radians
from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import output_folder, path_inside, remove_files
from fowtio.cli.options import (
    CASE,
    FIGURES,
    IMAGES,
    OUT,
    PDF,
    examples,
    folder_option,
    option,
    presented,
)
from fowtio.report.document import Document

app = typer.Typer()


@app.command(
    epilog=examples(
        "contour tuscany --return-period 50",
        "contour record.csv --hub-height 150 --depth 200 -o results/site",
        "contour waves.csv --weibull 10.5 2.2 --hub-height 150 --depth 200 -o results/site",
    )
)
@presented
def contour(
    site: Annotated[
        str, typer.Argument(help="site file (.site), name of a bundled site, or metocean record")
    ],
    return_period: Annotated[
        float, typer.Option("--return-period", help="return period [years]")
    ] = 50.0,
    speed: Annotated[
        list[float] | None, option("hub wind speed of an isoline [m/s]; repeatable")
    ] = None,
    hub_height: Annotated[float | None, option("hub height [m]; needed with a record")] = None,
    depth: Annotated[float | None, option("water depth [m]; needed with a record")] = None,
    wind_height: Annotated[
        float | None, option("height of a record's wind [m]; default: as in its heading, or 10")
    ] = None,
    shear: Annotated[float | None, option("wind shear exponent; default: 0.14")] = None,
    weibull: Annotated[
        tuple[float, float] | None,
        option("scale [m/s] and shape of the hub wind, for a record without wind"),
    ] = None,
    wind: Annotated[
        str,
        option("Weibull distribution of the wind: two_parameter, three_parameter, exponentiated"),
    ] = "exponentiated",
    method: Annotated[str, option("fit: likelihood or least_squares")] = "likelihood",
    study: Annotated[Path | None, option("study for which to find the governing sea state")] = None,
    channel: Annotated[str, option("channel to maximise, with --study")] = "TwrBsMxyt",
    figures: FIGURES = True,
    images: IMAGES = False,
    out: OUT = None,
) -> Document:
    """Environmental contours of a site or of a metocean record.

    A joint distribution is fitted to a record, and -o writes it as a site file. --study finds the
    sea state on the contour that governs a response.
    """
    from fowtio.lifetime.contours.report import contours_document
    from fowtio.lifetime.contours.study import open_contours
    from fowtio.report.folder import write_document

    contours = open_contours(
        site,
        return_period,
        speed,
        hub_height=hub_height,
        depth=depth,
        wind_height=wind_height,
        shear=shear,
        weibull=weibull,
        wind=wind,
        method=method,
        study=study,
        channel=channel,
    )
    document = contours_document(contours, is_written=out is not None)
    return write_document(document, out, figures=figures, images=images)


@app.command(
    epilog=examples(
        "loads my_study/oc4.fowt --site fino1",
        "loads my_study/oc4.fowt --site fino1 --dlc 1.2,1.6,6.1 --bins 4 2 4 --plan",
        "loads my_study/oc4.fowt --cases cases.csv --life 30 --heel-limit 10 --pdf",
        "loads main.fst --cases scatter.csv --weibull 10.5 2.2 --turbulence B --cases storms.csv",
        "loads my_study/oc4.fowt --cases hindcast.csv --turbulence C --jobs 8",
        "loads my_study/oc4.fowt --site fino1 --strength lines.csv --broken-lines governing",
    )
)
@presented
def loads(
    case: CASE,
    site: Annotated[
        str | None, option("site (.site, or a name) whose design load cases are evaluated")
    ] = None,
    dlc: Annotated[
        str | None, option("design load cases to evaluate, as 1.2,1.6,6.1; default: all available")
    ] = None,
    bins: Annotated[
        tuple[float, float, float] | None,
        option("widths of a site's bins of wind speed [m/s], Hs [m] and Tp [s]; default: 2 1 2"),
    ] = None,
    plan: Annotated[
        bool, typer.Option("--plan", help="only write the site's load cases as an editable table")
    ] = False,
    cases: Annotated[
        list[Path] | None,
        option(
            "table of load cases, Hs-Tp scatter matrix or hindcast record (.csv, .xlsx, .nc); "
            "repeatable, with one record at most; default: the load cases of the study"
        ),
    ] = None,
    wind_speed: Annotated[float | None, option("hub wind speed of rows without one [m/s]")] = None,
    weibull: Annotated[
        tuple[float, float] | None,
        option("scale [m/s] and shape of the hub wind, for a matrix or record without wind"),
    ] = None,
    turbulence: Annotated[
        str | None,
        option("IEC class or intensity [%] of rows without one; default for a hindcast: B"),
    ] = None,
    cut_in: Annotated[float | None, option("the turbine idles below it [m/s]; default: 4")] = None,
    cut_out: Annotated[
        float | None, option("the turbine idles above it [m/s]; default: 25")
    ] = None,
    wind_height: Annotated[
        float | None, option("height of a record's wind [m]; default: as in its heading")
    ] = None,
    shear: Annotated[
        float | None, option("exponent from that height to the hub; default: 0.14")
    ] = None,
    x_bearing: Annotated[
        float | None, option("compass bearing of +x for a record's directions [deg]; default: 90")
    ] = None,
    tolerance: Annotated[
        float, option("error of interpolated lifetime DELs [%]; 0 solves every row")
    ] = 1.0,
    offset_limit: Annotated[float | None, option("largest allowed offset [m]")] = None,
    heel_limit: Annotated[float | None, option("largest allowed heel [deg]")] = None,
    acceleration_limit: Annotated[
        float | None, option("largest allowed horizontal nacelle acceleration [m/s2]")
    ] = None,
    air_gap_limit: Annotated[
        float | None, option("smallest air gap below AirGapPoints, or the tower base [m]")
    ] = None,
    broken_offset_limit: Annotated[
        float | None, option("largest allowed offset with a broken line [m]")
    ] = None,
    frequency_margin: Annotated[
        float, option("required margin of the tower modes to 1P and 3P [%]; 0: no limit")
    ] = 5.0,
    curve: Annotated[str, option("S-N curve of DNV-RP-C203: B1 to W3")] = "D",
    environment: Annotated[
        str, option("air, seawater (cathodic protection) or free_corrosion")
    ] = "air",
    life: Annotated[float | None, option("design life [years]; default: 25")] = None,
    design_factor: Annotated[float, option("design fatigue factor (DFF) of the tower")] = 3.0,
    mooring_factor: Annotated[float, option("design fatigue factor (DFF) of chain and wire")] = 5.0,
    rope_factor: Annotated[float, option("design fatigue factor (DFF) of fibre ropes")] = 60.0,
    diameter: Annotated[
        float | None, option("diameter of the tower base [m]; default: of the deck")
    ] = None,
    wall: Annotated[
        float | None, option("wall thickness of the tower base [m]; default: of the deck")
    ] = None,
    concentration: Annotated[
        float | None, option("stress concentration factor of the tower; default: of a girth weld")
    ] = None,
    tower_strength: Annotated[
        float | None, option("design strength of the tower [MPa]; default: yield of S355 / 1.1")
    ] = None,
    member_concentration: Annotated[
        float | None, option("stress concentration factor at the ends of the hull's members")
    ] = None,
    member_strength: Annotated[
        float | None, option("design strength of these members [MPa]; default: 355 / 1.15")
    ] = None,
    method: Annotated[
        str,
        option("cycle distribution: rainflow, dirlik, tovo_benasciutti, zhao_baker, narrow_band"),
    ] = "rainflow",
    mooring: Annotated[
        str | None,
        option(
            "all lines: studless_chain, studlink_chain, six_strand_wire, spiral_strand_wire, "
            "polyester, nylon or hmpe; default: assumed from the mooring file"
        ),
    ] = None,
    mooring_diameter: Annotated[
        float | None, option("nominal diameter of the lines [m]; default: from the mass per length")
    ] = None,
    strength: Annotated[
        Path | None, option("table (.csv, .xlsx) with the MBL and fatigue curve of the lines")
    ] = None,
    broken_lines: Annotated[
        str, option("load cases to repeat without each line: none, governing or all")
    ] = "none",
    simulate: Annotated[
        int, option("most nonlinear records of each load case that can change the verdict")
    ] = 0,
    as_is: Annotated[
        bool,
        typer.Option(
            "--as-is", help="do not add line dynamics, wave drift and other omitted physics"
        ),
    ] = False,
    uls_factors: Annotated[
        tuple[float, float], option("factors on mean and dynamic tension, intact")
    ] = (1.3, 1.75),
    als_factors: Annotated[
        tuple[float, float], option("factors on mean and dynamic tension, with a broken line")
    ] = (1.0, 1.1),
    capacity_factor: Annotated[float, option("characteristic strength over the MBL")] = 0.95,
    return_period: Annotated[
        float, typer.Option("--return-period", help="return period of the ultimate loads [years]")
    ] = 50.0,
    jobs: Annotated[
        int | None, typer.Option(min=1, help="processes; default: 1, with --simulate all cores")
    ] = None,
    dask: Annotated[str | None, option("address of a Dask scheduler (host:port)")] = None,
    figures: FIGURES = True,
    images: IMAGES = False,
    pdf: PDF = False,
    out: Annotated[Path | None, folder_option("results/NAME_loads")] = None,
) -> Document:
    """Design verdict, fatigue and extremes of many load cases.

    The load cases are those of IEC 61400-3-2 for a site, or those of a table or a hindcast. An
    interrupted run continues when the command is repeated. Limits may also stand in the study.

    The exit status is 3 if a load case has an error, or if you state a design life or a limit and
    the design fails.
    """
    from joblib import cpu_count

    from fowtio.alerts import FAILED
    from fowtio.formats.recording import recording
    from fowtio.lifetime.design_cases import BinWidths
    from fowtio.lifetime.fatigue.plan import write_plan
    from fowtio.lifetime.fatigue.report import fatigue_document
    from fowtio.lifetime.fatigue.settings import FatigueSettings
    from fowtio.lifetime.fatigue.study import fatigue_study, tower_section
    from fowtio.lifetime.handover import hand_over, with_handover
    from fowtio.lifetime.moorings.settings import read_line_strength
    from fowtio.lifetime.sources import chosen_cases, read_cases
    from fowtio.lifetime.streaming import Work
    from fowtio.parallel import workers
    from fowtio.report.folder import write_document
    from fowtio.study.building.model import build
    from fowtio.study.design_physics import with_design_physics
    from fowtio.study.load_case_table import LoadCases
    from fowtio.study.site import load_site
    from fowtio.study.study_file import load

    jobs = jobs or (cpu_count() if simulate else 1)
    if (plan or bins) and (site is None or cases):
        raise typer.BadParameter("--plan and --bins need --site, without --cases")
    settings = FatigueSettings(
        frequency_margin=frequency_margin / 100,
        detail=curve,
        environment=environment,
        years=FatigueSettings.years if life is None else life,
        offset_limit=offset_limit,
        heel_limit=heel_limit and radians(heel_limit),
        acceleration_limit=acceleration_limit,
        air_gap_limit=air_gap_limit,
        broken_offset_limit=broken_offset_limit,
        design_factor=design_factor,
        mooring_factor=mooring_factor,
        section=tower_section(diameter, wall),
        concentration=concentration,
        tower_strength=tower_strength and 1e6 * tower_strength,
        member_concentration=member_concentration,
        member_strength=FatigueSettings.member_strength
        if member_strength is None
        else 1e6 * member_strength,
        method=method,
        tolerance=tolerance / 100,
        mooring=mooring,
        mooring_diameter=mooring_diameter,
        line_strength=() if strength is None else read_line_strength(strength),
        uls_factors=uls_factors,
        als_factors=als_factors,
        capacity_factor=capacity_factor,
        rope_factor=rope_factor,
        broken_lines=broken_lines,
        simulations=simulate,
        as_is=as_is,
    )

    with recording() as record:  # the study and the tables can name further files
        model = build(load(case))
        site_data = None if site is None else load_site(site)
        table_cases = read_cases(
            cases or [],
            model.structure.hub_height,
            weibull=weibull,
            wind_speed=wind_speed,
            turbulence=turbulence,
            cut_in=cut_in,
            cut_out=cut_out,
            wind_height=wind_height,
            shear=shear,
            x_bearing=x_bearing,
        )
    files = [path for path in (*record.files, strength) if path and path.is_file()]
    design_cases = (dlc or "").replace(",", " ").split()
    load_cases = chosen_cases(
        model, site_data, table_cases, design_cases, bins and BinWidths(*bins), return_period
    )

    name = f"{case.stem}_{site_data.path.stem}" if site_data else case.stem
    folder = output_folder(out, f"{name}_loads")
    if plan and site_data:
        assert isinstance(load_cases, LoadCases)
        command = f'fowtio loads "{case}" --site "{site}"'
        if return_period != 50:
            command += f" --return-period {return_period:g}"
        if pdf:
            command += " --pdf"
        if as_is:
            command += " --as-is"
        else:
            model, _ = with_design_physics(model)
        return write_plan(load_cases, model, site_data, folder, command, jobs)

    unfinished = path_inside(folder, "unfinished")
    with workers(jobs, dask) as run:
        work = Work(run, unfinished)
        lifetime = fatigue_study(
            model,
            site_data,
            cases=load_cases,
            settings=settings,
            return_period=return_period,
            work=work,
        )
        document = fatigue_document(lifetime, files)
        document = with_handover(document, hand_over(lifetime, work), folder)

    # Without any requirement of the user, the command only computes loads and checks nothing.
    if lifetime.verdict.result == FAILED and (life or lifetime.settings.given_limits):
        document = replace(document, passed=False)
    document = write_document(document, folder, figures=figures, images=images, pdf=pdf)
    remove_files(unfinished, "?" * 32 + ".npz")  # partial results, named by their input keys
    return document
