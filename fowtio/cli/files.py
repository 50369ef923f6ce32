"""Commands that write studies, and check and convert files."""

from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Annotated, Any

import typer

from fowtio.alerts import Alert
from fowtio.atomic import require_writable
from fowtio.cli.options import examples, in_groups, number_list, option, presented, refuse_options
from fowtio.report.document import Bullets, Document, Verbatim

app = typer.Typer()
_OF_COEFFICIENTS = (
    "body point points length density gravity depth frequency volume mass centre repair"
)
Point = tuple[float, float, float]
Body = Annotated[str | None, option("number or name of the body; all, or 1,2: joined rigidly")]
Reference = Annotated[Point | None, option("reference point of the coefficients, x y z [m]")]
Points = Annotated[str | None, option('reference points of joined bodies, "x y z; x y z" [m]')]
Length = Annotated[float | None, option("ULEN of the WAMIT files read [m]")]
Density = Annotated[float | None, option("water density [kg/m3]")]
Gravity = Annotated[float | None, option("gravity [m/s2]")]
Depth = Annotated[float | None, option("water depth [m]")]
Frequency = Annotated[
    str | None,
    option(
        "first column of WAMIT or HAMS files: period, omega, hertz, wavenumber, "
        "deep_wavenumber or wavelength"
    ),
]
Volumes = Annotated[list[float] | None, option("displaced volume [m3]; once for each joined body")]
Mass = Annotated[float | None, option("mass whose weight the hydrostatics include [kg]")]
Centre = Annotated[Point | None, option("centre of that mass, x y z [m]")]
Repair = Annotated[bool | None, option("replace unphysical coefficients; this is the default")]


def _reader_options(arguments: dict[str, Any]) -> dict[str, Any]:
    """Return the options of `read_hydro` that were given among the arguments of a command."""
    mass, centre = arguments["mass"], arguments["centre"]
    if (mass is None) != (centre is None):
        raise typer.BadParameter("--mass and --centre belong together")
    names = (
        "body",
        "point",
        "length",
        "density",
        "gravity",
        "depth",
        "frequency",
        "volume",
        "repair",
    )
    options = {name: arguments[name] for name in names if arguments[name] is not None}
    if text := arguments["points"]:
        try:
            options["point"] = [float(word) for word in text.replace(";", " ").split()]
        except ValueError:
            raise typer.BadParameter('--points needs numbers, as in "0 0 -1; 0 0 -20"') from None
    return options if mass is None else options | {"weight": (mass, centre)}


@app.command(
    cls=in_groups(
        {
            "Source of the study": "study deck files generic_controller",
            "Designed hull": "hull example_hulls turbine depth site coefficients current tune jobs",
        }
    ),
    epilog=examples(
        "init my_study --deck main.fst",
        "init my_study --files my_files",
        "init spar --study oc3_spar",
        "init hulls --example-hulls",
        "init spar --hull hulls/spar.toml --depth 320",
        "init semi --hull hulls/semi_pontoons.toml --turbine iea15mw --site sardinia",
        "init own --hull hulls/members.toml --turbine main.fst",
    ),
)
@presented
def init(
    context: typer.Context,
    folder: Annotated[Path, typer.Argument(help="new or empty folder")],
    study: Annotated[
        str,
        option(
            "oc4, oc4_files, oc4_elastic, oc3_fast7, oc3_spar, iti_barge, mit_tlp, semi_10mw,"
            " table31, table34"
            " or table38"
        ),
    ] = "oc4",
    deck: Annotated[
        Path | None, option("primary file (.fst) of OpenFAST or FAST: write a study of this deck")
    ] = None,
    files: Annotated[
        Path | None, option("folder of .lin, input and record files; with --deck, .lin only")
    ] = None,
    generic_controller: Annotated[
        bool, typer.Option("--generic-controller", help="with --deck: replace its controller")
    ] = False,
    hull: Annotated[
        Path | None, option("hull file (.toml) or windIO file (.yaml): write a study of this hull")
    ] = None,
    example_hulls: Annotated[
        bool, typer.Option("--example-hulls", help="write a hull file of each kind, and no study")
    ] = False,
    turbine: Annotated[
        str, option("on the hull: a deck (.fst), or nrel5mw, dtu10mw, iea15mw, iea22mw")
    ] = "nrel5mw",
    depth: Annotated[
        float | None, option("water depth [m]; default: of the site, else the hull file")
    ] = None,
    site: Annotated[str | None, option("site (.site, or a name) that gives the load cases")] = None,
    coefficients: Annotated[
        str,
        option(
            'quick: approximate, in seconds; bem: by Capytaine (extra "bem"); database: '
            "interpolated, for semisubmersibles like OC4"
        ),
    ] = "quick",
    current: Annotated[
        float | None, option("current for the moorings and the verdict [m/s]; default: 0.5")
    ] = None,
    jobs: Annotated[int, option("processes for --coefficients bem")] = 2,
    tune: Annotated[bool, option("search for the controller's gains on this hull")] = True,
) -> Document:
    """Write a study for a deck, single files, a hull or a bundled example.

    The study is that of your own deck (--deck), of single files without a deck (--files), of the
    OC4 semisubmersible, or of another reference platform (--study).

    With --files, the command builds the model and compares it with the .lin files. Exit status 3:
    the study is written, but a difference remains.

    From the members or the dimensions of a hull (--hull), the command determines ballast, mooring,
    hydrodynamic coefficients and cost, tunes the controller, and writes the study with an OpenFAST
    deck. The tuning takes a minute or two.
    """
    from fowtio.design.floater.examples import start_study
    from fowtio.design.floater.from_hull import new_study
    from fowtio.design.floater.report import new_document, write_examples
    from fowtio.results.report.agreement import Agreement, comparison_blocks, study_agreement
    from fowtio.study.from_deck import write_deck_study
    from fowtio.study.from_files import is_complete, write_files_study

    sources = (study != "oc4", deck or files, hull, example_hulls)  # "oc4" is the default
    if len([source for source in sources if source]) > 1:
        raise typer.BadParameter(
            "give only one of --study, --deck or --files, --hull and --example-hulls"
        )
    if deck is None:
        refuse_options(context, "generic_controller", "it needs --deck")
    require_writable(folder)
    if hull is not None:
        new = new_study(
            hull,
            folder,
            turbine=turbine,
            depth=depth,
            site=site,
            coefficients=coefficients,
            current=current,
            jobs=jobs,
            tune=tune,
        )
        return new_document(new)
    refuse_options(context, "turbine depth site coefficients current jobs tune", "it needs --hull")
    if example_hulls:
        hulls = [str(path) for path in write_examples(folder)]
        advice = f"next: edit one of them, then    fowtio init spar --hull {hulls[0]} --depth 320"
        return Document(summary=[Verbatim("\n".join([*hulls, advice]))], data={"hulls": hulls})
    notes: Sequence[str | Alert]
    if deck is not None:
        study_file, notes = write_deck_study(
            deck, folder, files, generic_controller=generic_controller
        )
    elif files is not None:
        from fowtio.validation.inference.study import record_values

        study_file, notes = write_files_study(files, folder, record_values)
    else:
        study_file, notes = start_study(folder, study)
    agreement = Agreement((), ())
    if files is not None and is_complete(study_file):
        agreement = study_agreement(study_file)
    texts = [note for note in notes if isinstance(note, str)]
    first_step = "" if agreement.holds else "correct what the alerts name, then    "
    if not is_complete(study_file):
        first_step = "replace every UNKNOWN in it, then    "
    quoted = f'"{study_file}"' if " " in str(study_file) else study_file
    steps = f"{study_file}\nnext: {first_step}fowtio check {quoted}    fowtio run {quoted}"
    remarks = [Verbatim("\n".join(f"note: {text}" for text in texts))] if texts else []
    return Document(
        alerts=[*agreement.alerts, *(note for note in notes if isinstance(note, Alert))],
        summary=[*remarks, *comparison_blocks(agreement.comparisons), Verbatim(steps)],
        data={"study": study_file, "notes": texts, "comparisons": agreement.comparisons},
        passed=agreement.holds,
    )


@app.command(
    cls=in_groups({"Decks": "inputs parameters", "Hydrodynamic coefficients": _OF_COEFFICIENTS}),
    epilog=examples("check my_study/oc4.fowt", "check main.fst --inputs", "check main.outb"),
)
@presented
def check(
    path: Annotated[Path, typer.Argument(help="study, deck or any supported file")],
    inputs: Annotated[
        bool, typer.Option("--inputs", help="list every input of a deck with its status and effect")
    ] = False,
    parameters: Annotated[
        bool, typer.Option("--parameters", help="list the names that VARIANTS and with_value take")
    ] = False,
    body: Body = None,
    point: Reference = None,
    points: Points = None,
    length: Length = None,
    density: Density = None,
    gravity: Gravity = None,
    depth: Depth = None,
    frequency: Frequency = None,
    volume: Volumes = None,
    mass: Mass = None,
    centre: Centre = None,
    repair: Repair = None,
) -> Document:
    """Read a study or any single file and report what it contains.

    For a study or deck, it lists the contributions to the equation of motion and the assumptions.
    For other files, it lists format, contents and problems.
    """
    from fowtio.results.report.check_and_modes import check_document
    from fowtio.results.report.parameters import parameters_document
    from fowtio.study.building.model import read_model
    from fowtio.study.building.operating_points import check_study
    from fowtio.study.study_file import load

    options = _reader_options(locals())
    if path.suffix.lower() in (".fowt", ".fst", ".fstf"):
        if options:
            raise typer.BadParameter("these options are for single files; a study has its own")
        if parameters:
            return parameters_document(read_model(load(path)))
        if (study := load(path)).farm is not None and not inputs:
            from fowtio.results.report.farm import farm_model_document

            return farm_model_document(study)
        return check_document(check_study(study), inputs)
    if inputs or parameters:
        hint = "--inputs" if inputs else "--parameters"
        raise typer.BadParameter("it needs a study (.fowt) or a deck (.fst)", param_hint=hint)
    from fowtio.cli.inspection import inspection_document

    return inspection_document(path, **options)


@app.command(
    cls=in_groups(
        {
            "Written file": "to target_length",
            "RAOs of a results.nc": "case channel periods",
            "Hydrodynamic coefficients that are read": _OF_COEFFICIENTS,
        }
    ),
    epilog=examples(
        "convert hull.AH1 hull.1",
        "convert main.outb main.csv",
        "convert MAP.dat MoorDyn.dat --depth 200",
        "convert results.nc raos.csv",
        "convert results.nc storm.4 --case storm --periods 4:30:0.25",
    ),
)
@presented
def convert(
    source: Annotated[Path, typer.Argument(help="file, folder, or stem of a WAMIT set")],
    target: Annotated[
        Path, typer.Argument(help="file, stem or folder to write; the suffix sets the format")
    ],
    to: Annotated[
        str | None,
        option(
            "format: wamit, capytaine, map, moordyn, moordyn1, outb, out, csv, netcdf, orcaflex"
        ),
    ] = None,
    target_length: Annotated[float | None, option("ULEN of the WAMIT files written [m]")] = None,
    case: Annotated[list[str] | None, option("load case, also several times; default: all")] = None,
    channel: Annotated[
        list[str] | None, option("channel of a .csv table, also several times; default: all")
    ] = None,
    periods: Annotated[
        str | None, option("wave periods [s] such as 5,8,12 or 4:30:0.5; default: the solved ones")
    ] = None,
    body: Body = None,
    point: Reference = None,
    points: Points = None,
    length: Length = None,
    density: Density = None,
    gravity: Gravity = None,
    depth: Depth = None,
    frequency: Frequency = None,
    volume: Volumes = None,
    mass: Mass = None,
    centre: Centre = None,
    repair: Repair = None,
) -> Document:
    """Convert a file to an equivalent format.

    It converts hydrodynamic coefficients, moorings, time series, metocean records and results of
    fowtio.

    The RAOs of a results.nc become a table (.csv), WAMIT's .4 file, or an OrcaFlex vessel type
    (.yml). The last two need one load case for each heading.
    """
    from fowtio.formats.convert import convert as change

    options = _reader_options(locals())
    options |= {"case": case or None, "channel": channel or None}
    options["periods"] = None if periods is None else number_list(periods)
    conversion = change(source, target, to=to, target_length=target_length, **options)
    title = f"{source}: {conversion.read_as}, written as {conversion.written_as}"
    lines = [*map(str, conversion.files), *(f"note: {n}" for n in conversion.notes)]
    return Document(summary=[Bullets(title, lines)], data=asdict(conversion))
