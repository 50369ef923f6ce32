"""Commands that evaluate sites and lifetime loads."""

import os
from dataclasses import replace
from math import radians
from pathlib import Path
from typing import Annotated, Any

import typer

from fowtio.atomic import output_folder, path_inside, remove_files, require_writable
from fowtio.cli.options import (
    CASE,
    FIGURES,
    IMAGES,
    OUT,
    PDF,
    PROCESSES,
    WITH_INPUTS,
    examples,
    folder_option,
    in_groups,
    option,
    presented,
)
from fowtio.report.document import Document

app = typer.Typer()
# The help leaves these options out; docs/how-to/design_loads.md#the-design-verdict describes them.
_NUMBER = Annotated[float | None, typer.Option(hidden=True)]
_PAIR = Annotated[tuple[float, float] | None, typer.Option(hidden=True)]
_TEXT = Annotated[str | None, typer.Option(hidden=True)]


@app.command(
    cls=in_groups(
        {
            "Contours": "return_period speed study channel",
            "Fit to a record": "hub_height depth wind_height shear weibull wind method",
        }
    ),
    epilog=examples(
        "contour tuscany --return-period 50",
        "contour record.csv --hub-height 150 --depth 200 -o results/site",
        "contour waves.csv --weibull 10.5 2.2 --hub-height 150 --depth 200 -o results/site",
    ),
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

    require_writable(out)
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
    cls=in_groups(
        {
            "Load cases of a site": "site dlc bins return_period plan",
            "Load cases of a table or a record": "cases weibull turbulence",
            "Analysis": "broken_lines as_is jobs",
        }
    ),
    epilog=examples(
        "loads my_study/oc4.fowt --site fino1",
        "loads my_study/oc4.fowt --site fino1 --dlc 1.2,1.6,6.1 --bins 4 2 4 --plan",
        "loads my_study/oc4.fowt --cases cases.csv --pdf",
        "loads main.fst --cases scatter.csv --weibull 10.5 2.2 --turbulence B --cases storms.csv",
        "loads my_study/oc4.fowt --cases hindcast.csv --turbulence C --jobs 8",
        "loads my_study/oc4.fowt --site fino1 --broken-lines governing",
    ),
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
    weibull: Annotated[
        tuple[float, float] | None,
        option("scale [m/s] and shape of the hub wind, for a matrix or record without wind"),
    ] = None,
    turbulence: Annotated[
        str | None,
        option("IEC class or intensity [%] of rows without one; default for a hindcast: B"),
    ] = None,
    broken_lines: Annotated[
        str, option("load cases to repeat without each line: none, governing or all")
    ] = "none",
    as_is: Annotated[
        bool,
        typer.Option(
            "--as-is", help="do not add line dynamics, wave drift and other omitted physics"
        ),
    ] = False,
    return_period: Annotated[
        float, typer.Option("--return-period", help="return period of the ultimate loads [years]")
    ] = 50.0,
    jobs: PROCESSES = None,
    figures: FIGURES = True,
    images: IMAGES = False,
    pdf: PDF = False,
    with_inputs: WITH_INPUTS = False,
    out: Annotated[Path | None, folder_option("results/NAME_loads")] = None,
    # Further options of tables and records
    wind_speed: _NUMBER = None,
    cut_in: _NUMBER = None,
    cut_out: _NUMBER = None,
    wind_height: _NUMBER = None,
    shear: _NUMBER = None,
    x_bearing: _NUMBER = None,
    tolerance: _NUMBER = None,
    method: _TEXT = None,
    dask: _TEXT = None,
    # Replacements for the study's design basis
    offset_limit: _NUMBER = None,
    heel_limit: _NUMBER = None,
    acceleration_limit: _NUMBER = None,
    air_gap_limit: _NUMBER = None,
    overspeed_limit: _NUMBER = None,
    broken_offset_limit: _NUMBER = None,
    design_current: _NUMBER = None,
    life: _NUMBER = None,
    frequency_margin: _NUMBER = None,
    curve: _TEXT = None,
    environment: _TEXT = None,
    design_factor: _NUMBER = None,
    concentration: _NUMBER = None,
    tower_strength: _NUMBER = None,
    diameter: _NUMBER = None,
    wall: _NUMBER = None,
    member_concentration: _NUMBER = None,
    member_strength: _NUMBER = None,
    mooring_factor: _NUMBER = None,
    rope_factor: _NUMBER = None,
    capacity_factor: _NUMBER = None,
    anchor_factor: _NUMBER = None,
    anchors: _TEXT = None,
    directions: _TEXT = None,
    uls_factors: _PAIR = None,
    als_factors: _PAIR = None,
    mooring: _TEXT = None,
    mooring_diameter: _NUMBER = None,
    strength: Annotated[Path | None, typer.Option(hidden=True)] = None,
) -> Document:
    """Design verdict, fatigue and extremes of many load cases.

    The load cases are those of IEC 61400-3-2 for a site, or those of a table or a hindcast. An
    interrupted run continues when the command is repeated.

    The design basis belongs in the study: limits such as OffsetLimit, the Life, S-N curves, safety
    factors and strengths. The manual's page "Design loads" lists them, with the
    options that replace them for one run, and further options for records and clusters.

    The exit status is 3 if a load case has an error, or if the design fails and you have stated a
    limit, the life, the frequency margin, or the strength of tower or members.
    """

    from fowtio.alerts import FAILED
    from fowtio.lifetime.current import with_design_current
    from fowtio.lifetime.design_cases import BinWidths
    from fowtio.lifetime.fatigue.settings import FatigueSettings
    from fowtio.lifetime.handover import hand_over, with_handover
    from fowtio.lifetime.moorings.settings import read_line_strength
    from fowtio.lifetime.site import load_site
    from fowtio.lifetime.sources import chosen_cases, read_cases
    from fowtio.lifetime.verdict.plan import write_plan
    from fowtio.lifetime.verdict.report import fatigue_document
    from fowtio.lifetime.verdict.study import fatigue_study, tower_section
    from fowtio.parallel import workers
    from fowtio.report.folder import write_document
    from fowtio.results.runner import Work
    from fowtio.study.building.model import read_model
    from fowtio.study.design_physics import with_design_physics
    from fowtio.study.load_case_table import LoadCases
    from fowtio.study.study_file import load

    if (plan or bins) and (site is None or cases):
        raise typer.BadParameter("--plan and --bins need --site, without --cases")
    options: dict[str, Any] = {
        "offset_limit": offset_limit,
        "heel_limit": heel_limit and radians(heel_limit),
        "acceleration_limit": acceleration_limit,
        "air_gap_limit": air_gap_limit,
        "overspeed_limit": overspeed_limit,
        "broken_offset_limit": broken_offset_limit,
        "design_current": design_current,
        "years": life,
        "frequency_margin": frequency_margin and frequency_margin / 100,
        "detail": curve,
        "environment": environment,
        "design_factor": design_factor,
        "concentration": concentration,
        "tower_strength": tower_strength and 1e6 * tower_strength,
        "section": tower_section(diameter, wall),
        "member_concentration": member_concentration,
        "member_strength": member_strength and 1e6 * member_strength,
        "mooring_factor": mooring_factor,
        "rope_factor": rope_factor,
        "capacity_factor": capacity_factor,
        "anchor_factor": anchor_factor,
        "anchors": anchors,
        "directions": directions,
        "uls_factors": uls_factors,
        "als_factors": als_factors,
        "mooring": mooring,
        "mooring_diameter": mooring_diameter,
        "line_strength": strength and read_line_strength(strength),
        "method": method,
        "tolerance": tolerance and tolerance / 100,
    }
    given = {name: value for name, value in options.items() if value is not None}
    settings = FatigueSettings(**given, broken_lines=broken_lines, as_is=as_is)

    study = load(case)
    model = read_model(study)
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
        planned = with_design_current(load_cases, model, site_data, settings.with_basis_of(study))
        return write_plan(
            planned, model, site_data, folder, command, jobs or os.process_cpu_count() or 1
        )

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
        document = fatigue_document(lifetime)
        document = with_handover(
            document, hand_over(lifetime, work), folder, with_inputs=with_inputs
        )

    # Without any requirement of the user, the command only computes loads and checks nothing.
    if lifetime.verdict.result == FAILED and lifetime.settings.has_requirement:
        document = replace(document, passed=False)
    document = write_document(
        document, folder, figures=figures, images=images, pdf=pdf, with_inputs=with_inputs
    )
    remove_files(unfinished, "?" * 32 + ".npz")  # partial results, named by their input keys
    return document
