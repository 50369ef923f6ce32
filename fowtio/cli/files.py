"""Commands that write studies, and check and convert files."""

from dataclasses import asdict
from pathlib import Path
from typing import Annotated

import typer

from fowtio.cli.options import examples, option, presented
from fowtio.report.document import Bullets, Document, Verbatim

app = typer.Typer()


@app.command(epilog=examples("init my_study --deck main.fst", "init spar --study oc3_spar"))
@presented
def init(
    folder: Annotated[Path, typer.Argument(help="new or empty folder")],
    study: Annotated[
        str, option("oc4, oc3_spar, iti_barge, mit_tlp, semi_10mw, table31, table34 or table38")
    ] = "oc4",
    hydro: Annotated[
        Path | None, option("hydrodynamic coefficients: file, folder or stem; not with oc4")
    ] = None,
    deck: Annotated[
        Path | None, option("OpenFAST primary file (.fst): write a study of this deck")
    ] = None,
) -> Document:
    """Write a study to start from.

    It is the study of your own deck (--deck), of the OC4 semisubmersible, or of another reference
    platform (--study).
    """
    from fowtio.floater.references import start_study

    written, notes = start_study(folder, study, hydro=hydro, deck=deck)
    lines = [*(f"note: {note}" for note in notes), str(written)]
    lines.append(f"next: fowtio check {written}    fowtio run {written}")
    return Document(summary=[Verbatim("\n".join(lines))], data={"study": written, "notes": notes})


@app.command(
    epilog=examples(
        "new",
        "new spar.toml --depth 320",
        "new semi_pontoons.toml --turbine iea15mw --site sardinia",
        "new barge.toml --depth 150 --coefficients bem",
    )
)
@presented
def new(
    hull: Annotated[
        Path | None,
        typer.Argument(help="hull file (.toml); without one, an example of each family is written"),
    ] = None,
    turbine: Annotated[str, option("nrel5mw, dtu10mw, iea15mw or iea22mw")] = "nrel5mw",
    depth: Annotated[
        float | None, option("water depth [m]; default: of the site, else the hull file")
    ] = None,
    site: Annotated[
        str | None, option("site (.site, or a name) whose seas and winds are taken")
    ] = None,
    coefficients: Annotated[
        str, option('quick: approximate, in seconds; bem: by Capytaine (extra "bem")')
    ] = "quick",
    current: Annotated[
        float, option("current that the moorings hold with the greatest thrust [m/s]")
    ] = 0.5,
    jobs: Annotated[int, option("number of processes, with bem")] = 2,
    out: Annotated[
        Path | None,
        typer.Option("-o", "--out", help="new folder; default: named after the hull file"),
    ] = None,
) -> Document:
    """Write a study from the dimensions of a hull.

    Ballast, moorings, coefficients and the OpenFAST deck. Without a hull file, writes examples:
    spar, semisubmersibles, barge, tension-leg platform.
    """
    from fowtio.floater.from_hull import new_study
    from fowtio.floater.report import new_document, write_examples

    if hull is None:
        files = [str(file) for file in write_examples(out or Path())]
        advice = f"next: edit one of them, then    fowtio new {files[0]} --depth 320"
        return Document(summary=[Verbatim("\n".join([*files, advice]))], data={"hulls": files})
    written = new_study(
        hull,
        out,
        turbine=turbine,
        depth=depth,
        site=site,
        coefficients=coefficients,
        current=current,
        jobs=jobs,
    )
    return new_document(written)


@app.command(
    epilog=examples("check my_study/oc4.fowt", "check main.fst --inputs", "check main.outb")
)
@presented
def check(
    path: Annotated[Path, typer.Argument(help="study, deck or any supported file")],
    inputs: Annotated[
        bool, typer.Option("--inputs", help="list every input of a deck with its state and effect")
    ] = False,
) -> Document:
    """Read a study or any single file and report what it contains.

    For a study or deck: the contributions to the equation of motion and the assumptions. For other
    files: format, contents and problems.
    """
    from fowtio.analysis.assembly import check_study
    from fowtio.results.report.assembly import check_document

    if path.suffix.lower() in (".fowt", ".fst"):
        return check_document(check_study(path), inputs)
    if inputs:
        raise typer.BadParameter("it needs a study (.fowt) or a deck (.fst)", param_hint="--inputs")
    from fowtio.cli.inspection import inspection_document

    return inspection_document(path)


@app.command(
    epilog=examples(
        "convert hull.AH1 hull.1",
        "convert main.outb main.csv",
        "convert MAP.dat MoorDyn.dat --depth 200",
    )
)
@presented
def convert(
    source: Annotated[Path, typer.Argument(help="file, folder, or stem of a WAMIT set")],
    target: Annotated[
        Path, typer.Argument(help="file, stem or folder to write; the suffix sets the format")
    ],
    to: Annotated[
        str | None,
        option("format: wamit, capytaine, map, moordyn, moordyn1, outb, out, csv, netcdf"),
    ] = None,
    body: Annotated[int | None, option("number of the body, from 1")] = None,
    length: Annotated[float | None, option("ULEN of the WAMIT files read [m]")] = None,
    target_length: Annotated[float | None, option("ULEN of the WAMIT files written [m]")] = None,
    density: Annotated[float | None, option("water density [kg/m3]")] = None,
    gravity: Annotated[float | None, option("gravity [m/s2]")] = None,
    depth: Annotated[float | None, option("water depth [m]")] = None,
    frequency: Annotated[str | None, option("first column of WAMIT files: period or omega")] = None,
    volume: Annotated[float | None, option("displaced volume [m3], for files without it")] = None,
    mass: Annotated[float | None, option("mass whose weight the hydrostatics include [kg]")] = None,
    centre: Annotated[
        tuple[float, float, float] | None, option("centre of that mass, x y z [m]")
    ] = None,
) -> Document:
    """Convert a file to an equivalent format.

    Hydrodynamic coefficients, moorings, time series, metocean records, results of fowtio.
    """
    from fowtio.files.convert import convert as change

    if (mass is None) != (centre is None):
        raise typer.BadParameter("--mass and --centre belong together")
    written = change(
        source,
        target,
        to=to,
        body=body,
        length=length,
        target_length=target_length,
        density=density,
        gravity=gravity,
        depth=depth,
        frequency=frequency,
        volume=volume,
        weight=None if mass is None else (mass, centre),
    )
    title = f"{source}: {written.read_as}, written as {written.written_as}"
    lines = [*map(str, written.files), *(f"note: {n}" for n in written.notes)]
    return Document(summary=[Bullets(title, lines)], data=asdict(written))
