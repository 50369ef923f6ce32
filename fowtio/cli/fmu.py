"""Commands that export FMUs, and simulate them or a study."""

from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import output_folder
from fowtio.cli.events import (
    FAIL_LINE,
    GUST,
    MOTION,
    RELEASE,
    SHUTDOWN,
    WIND_STEP,
    named_event,
    named_motion,
)
from fowtio.cli.options import (
    CASE,
    DECK_LIBRARIES,
    examples,
    folder_option,
    in_groups,
    option,
    presented,
    refuse_options,
)
from fowtio.progress import log
from fowtio.report.document import Document

app = typer.Typer()


@app.command(
    cls=in_groups(
        {
            "Model": "case wind_speed controller moorings order",
            "Inputs": "inputs point heading lead_time",
            "Binary": "fmi interface platform check",
        }
    ),
    epilog=examples(
        "fmu my_study/oc4.fowt --check",
        "fmu my_study/oc4_operating.fowt --controller none -o turbine.fmu",
    ),
)
@presented
def fmu(
    study: CASE,
    out: Annotated[
        Path | None, typer.Option("-o", "--out", help="FMU or folder; default: as the study")
    ] = None,
    case: Annotated[
        str | None, option("load case of sea and start; default: the first in operation")
    ] = None,
    fmi: Annotated[str, option("FMI version: 2, 3 or both")] = "2",
    inputs: Annotated[
        str,
        option(
            "comma-separated: elevation, wave_force, sea, wind, turbulence, rotor, "
            "platform_force, tower_force, all; on request: motion, individual_pitch, line_failure"
        ),
    ] = "all",
    controller: Annotated[
        str, option("deck: the deck's controller inside; none: pitch and torque from outside")
    ] = "deck",
    point: Annotated[
        list[str] | None, option("connection point, such as crane=20,0,15 (m); repeatable")
    ] = None,
    heading: Annotated[
        list[float] | None,
        option("heading of the waves of Wave.Elevation, Wave.Elevation2, ... [deg]; repeatable"),
    ] = None,
    lead_time: Annotated[
        float | None,
        option("time by which Wave.Elevation is known ahead [s], 0 or more; default: 20 to 60"),
    ] = None,
    wind_speed: Annotated[
        list[float] | None,
        option(
            "wind speed beside that of the load case [m/s]; repeatable; default: cut-in to cut-out"
        ),
    ] = None,
    moorings: Annotated[
        bool, option("mooring lines inside; without, their fairleads are connection points")
    ] = True,
    interface: Annotated[
        str, option("cs: Co-Simulation alone; both: also Model Exchange")
    ] = "both",
    order: Annotated[
        int | None, option("states to keep by balanced reduction; default: all")
    ] = None,
    platform: Annotated[
        str, option("comma-separated: host, linux64, win64, aarch64, darwin64, darwin_arm, all")
    ] = "host",
    check: Annotated[
        bool, typer.Option("--check", help="run all self-tests of the FMU, not only the brief ones")
    ] = False,
) -> Document:
    """Export the model as an FMU.

    The FMU supports co-simulation and model exchange, and covers the wind speeds at which
    the turbine can operate. The export runs it, and prints its errors.
    """
    from fowtio.export.fmu.export import export_study, parse_options
    from fowtio.export.fmu.report import export_document

    options = parse_options(fmi, inputs, interface, point or [], heading or [])
    options |= {"case": case, "controller": controller, "moorings": moorings}
    options["wind_speeds"] = wind_speed
    options["lead_time"] = lead_time
    exported = export_study(study, out, order=order, platform=platform, check=check, **options)
    return export_document(exported)


@app.command(
    cls=in_groups(
        {
            "Conditions": "case seed elevation wind duration step",
            "Events": "release gust wind_step shutdown fail_line motion",
            "FMU and controller": "inputs start discard controller library allow_deck_libraries",
        }
    ),
    epilog=examples(
        "simulate my_study/oc4.fowt --case storm",
        "simulate my_study/oc4.fowt --release heave=3",
        "simulate my_study/oc4_operating.fowt --motion pitch=2@20",
        "simulate main.fst --elevation main.outb --wind wind.bts",
        "simulate oc4.fmu --start Sea.Hs=3",
        "simulate oc4.fmu --elevation main.outb",
    ),
)
@presented
def simulate(
    context: typer.Context,
    path: Annotated[Path, typer.Argument(help="study (.fowt), primary file (.fst) or FMU (.fmu)")],
    out: Annotated[Path | None, folder_option("results/NAME")] = None,
    case: Annotated[str | None, option("load case of a study; default: the first")] = None,
    seed: Annotated[int, option("seed of the random phases of a study")] = 1,
    elevation: Annotated[
        Path | None, option("time series with the waves (Wave1Elev); an FMU also takes its wind")
    ] = None,
    wind: Annotated[
        Path | None, option("for a study: TurbSim wind field, or uniform wind file as an event")
    ] = None,
    release: RELEASE = None,
    gust: GUST = None,
    wind_step: WIND_STEP = None,
    shutdown: SHUTDOWN = None,
    fail_line: FAIL_LINE = None,
    motion: MOTION = None,
    controller: Annotated[
        Path | None, option("input file of ROSCO (DISCON.IN), which then controls an FMU")
    ] = None,
    inputs: Annotated[
        Path | None, option("table of any inputs of an FMU over time, with their names as headings")
    ] = None,
    library: Annotated[
        Path | None, option("another controller with a Bladed interface; default: package rosco")
    ] = None,
    allow_deck_libraries: DECK_LIBRARIES = False,
    duration: Annotated[
        float | None, option("duration [s]; default: 3600 (FMU: as its files, else 600)")
    ] = None,
    step: Annotated[
        float | None, option("time step [s]; default: resolves all channels; of an FMU, 0.1")
    ] = None,
    discard: Annotated[
        float | None,
        option("start that an FMU's statistics omit [s]; default: 0, or up to 2000 with a record"),
    ] = None,
    start: Annotated[
        list[str] | None, option("parameter of an FMU in SI units, such as Sea.Hs=3; repeatable")
    ] = None,
    figures: Annotated[bool, option("draw figures")] = True,
) -> Document:
    """Write time series of a study or an FMU.

    One load case of a study is solved with its nonlinear forces, in random or given waves and wind.
    An event has steady wind, a duration of its own, and still water unless --case is given.
    An FMU is simulated, and can be compared with an OpenFAST simulation.
    """
    folder = output_folder(out, path.stem)
    if path.suffix.lower() in (".fowt", ".fst", ".fstf"):
        from fowtio.formats.openfast.wind_files import is_uniform_wind
        from fowtio.results.analysis import build
        from fowtio.results.simulation import write_simulation_of

        fmu_options = "controller inputs library allow_deck_libraries discard start"
        refuse_options(context, fmu_options, "it needs an FMU")
        uniform_wind = wind if wind and is_uniform_wind(wind) else None
        event = named_event(release, gust, wind_step, shutdown, uniform_wind, fail_line, motion)
        if event is None:
            series_options = {"duration": duration, "step": step, "waves": elevation, "wind": wind}
            return write_simulation_of(build(path), folder, case, seed, **series_options)

        from fowtio.report.folder import write_document
        from fowtio.simulation.engines import simulate_event
        from fowtio.simulation.report import event_document

        record_options = "elevation" if uniform_wind else "elevation wind"
        refuse_options(
            context, record_options, "an event has the sea and mean wind of its load case"
        )
        model = build(path)
        response = simulate_event(model, case, event, duration, step, seed)
        document = event_document(
            event, response.case, response.series, seed, response.alerts, model.mooring
        )
        return write_document(document, folder, figures=figures)

    from fowtio.export.fmu.simulation.simulate import start_values
    from fowtio.validation.fmu.comparison import simulate_fmu
    from fowtio.validation.fmu.report import simulation_document, write_simulation

    study_options = "case seed wind release gust wind_step shutdown fail_line"
    refuse_options(
        context,
        study_options,
        "it needs a study; an FMU takes --start Initial.Heave=3, or a table of --inputs such as"
        " Wind.Speed or Mooring.Failed[1]",
    )
    log.info("simulating")
    simulation = simulate_fmu(
        path,
        duration=duration,
        step=step,
        elevation=elevation,
        motion=named_motion(motion) if motion else None,
        inputs=inputs,
        controller=controller,
        library=library,
        start=start_values(start or []),
        discard=discard,
        allow_deck_libraries=allow_deck_libraries,
    )
    files = write_simulation(simulation, folder, figures=figures)
    return simulation_document(simulation, files)
