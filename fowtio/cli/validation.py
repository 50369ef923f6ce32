"""Commands that compare results."""

from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from fowtio.atomic import output_folder
from fowtio.cli.events import FAIL_LINE, GUST, RELEASE, SHUTDOWN, WIND_STEP, named_event
from fowtio.cli.options import (
    CASE,
    DECK_LIBRARIES,
    FIGURES,
    IMAGES,
    PDF,
    examples,
    folder_option,
    in_groups,
    option,
    presented,
    refuse_options,
)
from fowtio.cli.reader_options import reader_options
from fowtio.report.document import Document
from fowtio.report.terminal import print_document

app = typer.Typer()


@app.command(
    epilog=examples(
        "compare small.fowt large.fowt",
        "compare my_study/oc4.fowt main.outb --case storm",
        "compare results/old results/new",
        "compare hull.AH1 hull.1 --read 2:length=10",
    )
)
@presented
def compare(
    context: typer.Context,
    sources: Annotated[
        list[Path],
        typer.Argument(
            help="two or more: studies (.fowt), decks (.fst), folders of results, time series "
            "(OpenFAST, HAWC2, Bladed, CSV, Excel), tables of spectra; or files of hydrodynamic "
            "coefficients"
        ),
    ],
    out: Annotated[Path | None, folder_option("results/comparison")] = None,
    case: Annotated[
        str | None, option("load case to compare; default: all that the studies share")
    ] = None,
    discard: Annotated[
        float | None, option("initial transient to discard [s]; default: 600, at most a quarter")
    ] = None,
    read: Annotated[
        list[str] | None,
        typer.Option(
            metavar="N:NAME=VALUE",
            help="what the Nth coefficient file does not state, also several times: length, point, "
            "crest, density, gravity, depth, volume, mass, centre, body, draught, frequency, "
            "repair",
        ),
    ] = None,
    figures: FIGURES = True,
    images: IMAGES = False,
) -> Document:
    """Compare designs, versions of a deck, or programs.

    A model is analysed in the conditions of the first time series. With folders of time series, the
    report is that of fowtio validate.

    Files of hydrodynamic coefficients are brought to the origin and compared with the first file.
    """
    from fowtio.report.folder import write_document
    from fowtio.validation.compare.coefficient_report import coefficient_document
    from fowtio.validation.compare.coefficients import are_coefficients
    from fowtio.validation.compare.report import comparison_document
    from fowtio.validation.compare.side_by_side import compare, is_model
    from fowtio.validation.report import reported_early, validation_document
    from fowtio.validation.study import validate_records

    folder = output_folder(out, "comparison")
    write = partial(write_document, folder=folder, figures=figures, images=images)
    if are_coefficients(sources):
        refuse_options(context, "case discard", "it is not for coefficient files")
        comparison = compare(sources, read=reader_options(read or (), len(sources)))
        return write(coefficient_document(comparison))

    refuse_options(context, "read", "it is for files of hydrodynamic coefficients")
    models = [path for path in sources if is_model(path)]
    # A folder without results.nc holds time series, against which a single model is validated.
    if len(models) == 1 and any(p.is_dir() and not (p / "results.nc").exists() for p in sources):
        refuse_options(context, "case", "each record of a folder has its own load case")
        records = [path for path in sources if path not in models]
        validation = validate_records(models[0], records, folder, discard=discard, causes=False)
        validation = reported_early(validation, write)
        # Unlike fowtio validate, this command does not turn the verdict into an exit status.
        return write(replace(validation_document(validation), passed=True))

    comparison = compare(sources, case=case, discard=discard)
    return write(comparison_document(comparison))


@app.command(
    cls=in_groups({"Comparison": "discard tolerance quadratic_drag causes strict jobs"}),
    epilog=examples(
        "validate main.fst runs --jobs 4 --pdf",
        "validate my_study/input/oc4.fst my_study/reference/decay_heave.outb",
        "validate my_study/oc4.fowt",
    ),
)
@presented
def validate(
    context: typer.Context,
    model: Annotated[
        Path, typer.Argument(help="study file (.fowt) or OpenFAST primary file (.fst)")
    ],
    records: Annotated[
        list[Path] | None,
        typer.Argument(
            help="time series, or folders of them; default: the references of the study"
        ),
    ] = None,
    out: Annotated[Path | None, folder_option("results/NAME_validation")] = None,
    discard: Annotated[
        float | None,
        typer.Option(
            min=0, help="initial transient of RECORDS [s]; default: 600, at most a quarter"
        ),
    ] = None,
    tolerance: Annotated[
        float, typer.Option(min=0, help="allowed error in RECORDS [%]; the DEL has 5 more")
    ] = 10.0,
    jobs: Annotated[int, typer.Option(min=1, help="load cases that are compared in parallel")] = 1,
    quadratic_drag: Annotated[
        bool | None,
        typer.Option(
            "--quadratic-drag/--no-quadratic-drag",
            "--quadratic/--no-quadratic",
            help="also solve wave records with quadratic drag; default: where that can change or"
            " explain a verdict",
        ),
    ] = None,
    causes: Annotated[
        bool, option("solve a failing load case again with one setting changed at a time")
    ] = True,
    figures: FIGURES = True,
    images: IMAGES = False,
    pdf: PDF = False,
    strict: Annotated[
        bool,
        typer.Option("--strict", help="also exit with status 3 if the verdict is inconclusive"),
    ] = False,
) -> Document:
    """Validate a model against simulations or measurements.

    The conditions of each record come from the input files beside it, or else from its channels,
    and the equivalent study is written. Without RECORDS, the study names time series, spectra, RAOs
    or decay tests. RAO, mean, standard deviation and DEL are evaluated for the prediction of
    fowtio run, and for a replay of the recorded waves and wind. Platform motions, tower, moorings,
    rotor and controller each get a verdict: pass, fail (exit status 3) or inconclusive.
    """
    from fowtio.report.folder import write_document
    from fowtio.study.study_file import load
    from fowtio.validation.report import reported_early, validation_document
    from fowtio.validation.study import validate_records, validate_study

    folder = output_folder(out, f"{model.stem}_validation")
    if records:
        validation = validate_records(
            model,
            records,
            folder,
            discard=discard,
            tolerance=tolerance / 100,
            quadratic_drag=quadratic_drag,
            causes=False,
            jobs=jobs,
        )
    else:
        refuse_options(context, "discard tolerance", "a study gives it in table REFERENCES")
        validation = validate_study(
            load(model), quadratic_drag=quadratic_drag, causes=False, jobs=jobs
        )
    write = partial(write_document, folder=folder, figures=figures, images=images, pdf=pdf)
    if causes:
        validation = reported_early(validation, write, jobs)
    return write(validation_document(validation, strict=strict))


@app.command(
    epilog=examples(
        "calibrate my_study/oc4.fowt",
        "calibrate my_study/oc4.fowt --on decays --fit CdFactor --fit AxCd",
        "calibrate basin.fowt --on sea2 --fit AddBQuad:surge,sway --fit AddBLin:pitch",
    )
)
@presented
def calibrate(
    study: Annotated[
        Path, typer.Argument(help="study file (.fowt) with table DECAY TESTS or REFERENCES")
    ],
    out: Annotated[Path | None, folder_option("results/NAME_calibration")] = None,
    on: Annotated[
        list[str] | None,
        option(
            "load case, file name or 'decays' to fit to, also several times; default: the rows "
            "with Use calibration, else the decays, else the first reference"
        ),
    ] = None,
    fit: Annotated[
        list[str] | None,
        option(
            "coefficient as NAME:OF, also several times; default: table COEFFICIENTS, else "
            "AddBLin and AddBQuad of the recorded motions"
        ),
    ] = None,
    figures: FIGURES = True,
    images: IMAGES = False,
) -> Document:
    """Fit damping or drag coefficients to decay tests and records.

    The command gives 95 % intervals, writes a study that uses the coefficients, and validates it
    against the other references. The exit status is 3 if the fit does not pass or the validation
    fails.
    """
    from fowtio.report.folder import write_document
    from fowtio.validation.calibration.calibrate import calibrate
    from fowtio.validation.calibration.report import calibration_document, study_path

    folder = output_folder(out, f"{study.stem}_calibration")
    path = study_path(study, folder)
    document = calibration_document(calibrate(study, on=on or (), fit=fit or ()), path)
    return write_document(document, folder, figures=figures, images=images)


@app.command(
    cls=in_groups(
        {
            "Runs": "case seeds duration transient clearance as_is input_only",
            "Events": "release gust wind_step shutdown fail_line wind",
            "Programs": "program library allow_deck_libraries jobs",
        }
    ),
    epilog=examples(
        "openfast my_study/oc4.fowt",
        "openfast my_study/oc4.fowt --case storm --seeds 3 --jobs 3",
        "openfast main.fst --duration 10",
    ),
)
@presented
def openfast(
    context: typer.Context,
    path: CASE,
    out: Annotated[Path | None, folder_option("results/NAME_openfast")] = None,
    case: Annotated[
        list[str] | None, option("load case to run, also several times; default: all")
    ] = None,
    seeds: Annotated[
        int,
        typer.Option(min=1, help="records of each load case; one too long for the memory is split"),
    ] = 1,
    duration: Annotated[
        float | None,
        typer.Option(min=1, help="length of each record [s]; default: 3600; below 60: a test run"),
    ] = None,
    transient: Annotated[
        float | None,
        typer.Option(
            min=0, help="discarded time before it [s]; default: 600, event: 200, test run: 0"
        ),
    ] = None,
    release: RELEASE = None,
    gust: GUST = None,
    wind_step: WIND_STEP = None,
    shutdown: SHUTDOWN = None,
    fail_line: FAIL_LINE = None,
    wind: Annotated[Path | None, option("event: uniform wind file of InflowWind")] = None,
    clearance: Annotated[
        float, typer.Option(min=10, help="width of the wind field on each side of the rotor [m]")
    ] = 30.0,
    output_step: Annotated[
        float | None,
        typer.Option(
            min=0.001,
            max=1,
            help="time step of the records [s]; default: from the natural frequencies",
        ),
    ] = None,
    wind_field_step: Annotated[
        float | None,
        typer.Option(
            min=0.01,
            max=1,
            help="time step of the turbulent wind [s]; default: two output steps, up to 0.25",
        ),
    ] = None,
    unsteady_aerofoils: Annotated[
        bool,
        typer.Option(
            "--unsteady-aerofoils/--steady-polars",
            help="a parked or idling rotor keeps the deck's UA_Mod, or has steady polars",
        ),
    ] = True,
    jobs: Annotated[int, typer.Option(min=1, help="parallel OpenFAST runs")] = 2,
    program: Annotated[
        Path | None,
        option("OpenFAST, with TurbSim beside it; default: on PATH, or of make openfast"),
    ] = None,
    library: Annotated[
        Path | None, option("the controller's library; default: the deck's, else the package rosco")
    ] = None,
    allow_deck_libraries: DECK_LIBRARIES = False,
    as_is: Annotated[
        bool,
        typer.Option("--as-is", help="for OpenFAST before version 5: keep the form of the deck"),
    ] = False,
    input_only: Annotated[
        bool, typer.Option("--input-only", help="write the input files and run nothing")
    ] = False,
    figures: FIGURES = True,
    images: IMAGES = False,
) -> Document:
    """Run the load cases of a study in OpenFAST, and compare.

    The input files are those of the deck with the sea and wind of each load case; every change is
    listed. Completed runs are kept when the command is repeated. The report is that of
    fowtio validate. An event is run once, with the defaults and the results of fowtio simulate.
    """
    from fowtio.events import SETTLING
    from fowtio.openfast import report, runs
    from fowtio.report.folder import write_document
    from fowtio.study.study_file import load

    folder = output_folder(out, f"{path.stem}_openfast")
    event = named_event(release, gust, wind_step, shutdown, wind, fail_line)
    if release:
        refuse_options(context, "transient", "a release begins with the run")
    if transient is None and event is not None:
        transient = SETTLING
    elif transient is None:
        transient = 0.0 if duration and duration < runs.TEST_RUN else runs.Plan.transient
    plan = runs.Plan(
        cases=case or (),
        seeds=seeds,
        duration=duration,
        transient=transient,
        event=event,
        step=output_step,
        wind_field_step=wind_field_step,
        unsteady_aerofoils=unsteady_aerofoils,
        clearance=clearance,
        library=library,
        allow_deck_libraries=allow_deck_libraries,
        as_is=as_is,
    )

    study = load(path)
    runs.require_whole_deck(study)
    tool = None if input_only else runs.find_program(program)
    announce = None if context.params["quiet"] or context.params["json"] else print_document
    write = partial(write_document, folder=folder, figures=figures, images=images)
    return write(
        report.run_openfast(study, folder, plan, tool, jobs=jobs, announce=announce, write=write)
    )
