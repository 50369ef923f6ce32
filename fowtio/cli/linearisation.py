"""Commands that make and evaluate OpenFAST linearisations, and export the linear model."""

from math import pi, radians
from pathlib import Path
from typing import Annotated, Literal

import typer

from fowtio.atomic import output_folder
from fowtio.cli.options import (
    CASE,
    FIGURES,
    IMAGES,
    WIND_SPEEDS,
    examples,
    folder_option,
    in_groups,
    number_list,
    option,
    presented,
)
from fowtio.report.document import Document

app = typer.Typer()


@app.command(
    cls=in_groups(
        {
            "Operating points": "wind_speeds rotor_speeds blade_pitches azimuths",
            "Linearised model": "system fixed_speed settings",
            "OpenFAST": "program jobs",
        }
    ),
    epilog=examples(
        "linearise main.fst --wind-speeds 0,4:24:2 -o lin --jobs 4",
        "linearise main.fst --wind-speeds 0,8,12,18 --system turbine --fixed-speed",
        "linearise main.fst --wind-speeds 12 --set UA_Mod=4",
    ),
)
@presented
def linearise(
    study: CASE,
    out: Annotated[Path | None, folder_option("results/NAME_lin")] = None,
    wind_speeds: WIND_SPEEDS = None,
    azimuths: Annotated[
        int,
        typer.Option(
            min=2,
            help="linearisations per revolution; with three equal blades, 4 are as good as 12",
        ),
    ] = 4,
    system: Annotated[
        Literal["whole", "turbine", "clamped"],
        option("the floating system, the turbine alone on springs, or on a fixed base"),
    ] = "whole",
    fixed_speed: Annotated[
        bool, typer.Option("--fixed-speed", help="switch the generator degree of freedom off")
    ] = False,
    rotor_speeds: Annotated[
        str | None, option("rotor speed at each wind speed [rpm]; default: of the controller")
    ] = None,
    blade_pitches: Annotated[str | None, option("blade pitch at each wind speed [deg]")] = None,
    settings: Annotated[
        list[str] | None,
        typer.Option("--set", help="NAME=VALUE of an OpenFAST input, also several times"),
    ] = None,
    jobs: Annotated[int, typer.Option(min=1, help="parallel OpenFAST runs")] = 2,
    program: Annotated[
        Path | None, option("OpenFAST 5; default: on PATH, or of make openfast")
    ] = None,
) -> Document:
    """Trim and linearise a deck with OpenFAST.

    Writes the .lin files of each wind speed, a study that uses them, a report of all changes to
    the deck, and a copy of its inputs for init --files. Completed wind speeds are kept when the
    command is repeated. Exit status 3: a trim did not converge.
    """
    from fowtio.openfast.linearisation.linearise import linearise
    from fowtio.openfast.linearisation.report import linearise_document
    from fowtio.report.folder import write_document

    assignments = (text.partition("=") for text in settings or ())
    overrides = {name: value for name, _, value in assignments}
    if not all(overrides.values()):
        raise typer.BadParameter("expected NAME=VALUE", param_hint="--set")
    folder = output_folder(out, f"{study.stem}_lin")
    linearisations = linearise(
        study,
        folder,
        number_list(wind_speeds),
        system=system,
        azimuths=azimuths,
        fixed_speed=fixed_speed,
        rotor_speeds=[rpm * pi / 30 for rpm in number_list(rotor_speeds)],
        blade_pitches=[radians(angle) for angle in number_list(blade_pitches)],
        overrides=overrides,
        jobs=jobs,
        program=program,
    )
    return write_document(linearise_document(linearisations, study), folder, figures=False)


@app.command(epilog=examples("mbc lin", "mbc lin/U12/main.*.lin --json"))
@presented
def mbc(
    files: Annotated[
        list[Path], typer.Argument(help=".lin files of OpenFAST or FAST v7, or folders with them")
    ],
    out: Annotated[Path | None, folder_option("results/mbc")] = None,
    axis: Annotated[
        Literal["wind", "rotor"] | None, option("speed on the x axis; default: wind, if it varies")
    ] = None,
    max_frequency: Annotated[
        float, typer.Option(min=0, help="of the modes in the diagram [Hz]")
    ] = 3.0,
    figures: FIGURES = True,
    images: IMAGES = False,
) -> Document:
    """Multi-blade coordinates and Campbell diagram of .lin files.

    Writes the azimuth-averaged A, B, C, D and M, B, K of each operating point (.mat, .xlsx), and a
    report with the named modes and the remaining periodicity.
    """
    from fowtio.multiblade.mbc import mbc
    from fowtio.multiblade.report import mbc_document
    from fowtio.report.folder import write_document

    folder = output_folder(out, "mbc")
    document = mbc_document(mbc(files), axis, max_frequency)
    return write_document(document, folder, figures=figures, images=images)


@app.command(
    cls=in_groups({"Operating point": "case loop steady_wind", "Inputs": "heading waves inputs"}),
    epilog=examples(
        "statespace my_study/oc4.fowt --case storm",
        "statespace my_study/oc4_operating.fowt --case op18 --loop open",
    ),
)
@presented
def statespace(
    study: CASE,
    out: Annotated[Path | None, folder_option("results/NAME_state_space")] = None,
    case: Annotated[str | None, option("load case to linearise about; default: the first")] = None,
    loop: Annotated[Literal["closed", "open"], option("with or without the controller")] = "closed",
    steady_wind: Annotated[
        bool, typer.Option("--steady-wind", help="remove the turbulence from the load case")
    ] = False,
    heading: Annotated[
        list[float] | None, option("of a wave input [deg]; repeatable; default: of the seas")
    ] = None,
    waves: Annotated[bool, option("wave elevation inputs")] = True,
    inputs: Annotated[
        str | None, option("further inputs, comma-separated: motion, individual_pitch")
    ] = None,
    figures: FIGURES = True,
    images: IMAGES = False,
) -> Document:
    """Export a load case as a state space, with a MATLAB file.

    Also writes a report with Bode plots and the error of each channel. Exit status 3: a frequency
    response differs from the frequency-domain model by more than 2 %.
    """
    from fowtio.export.state_space.export import state_space
    from fowtio.export.state_space.report import state_space_document
    from fowtio.report.folder import write_document

    if heading and not waves:
        raise typer.BadParameter("cannot be combined with --no-waves", param_hint="--heading")
    folder = output_folder(out, f"{study.stem}_state_space")
    # None selects the headings of the seas, and an empty list gives no wave inputs.
    headings: list[float] | None = []
    if waves:
        headings = [radians(angle) for angle in heading] if heading else None
    groups = (inputs or "").replace(",", " ").split()
    model = state_space(
        study, case, loop=loop, steady_wind=steady_wind, headings=headings, inputs=groups
    )
    return write_document(
        state_space_document(model, study), folder, figures=figures, images=images
    )
