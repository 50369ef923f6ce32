"""Changed inputs in fowtio and in OpenFAST; run these commands in the root of a clone."""

import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Annotated

import typer

from fowtio import __version__
from fowtio.atomic import output_folder, write_file
from fowtio.cli.options import presented
from fowtio.errors import FowtioError, ModelError
from fowtio.openfast.runs import find_program
from fowtio.report.document import Document
from fowtio.report.folder import write_document
from fowtio.report.terminal import progress_line
from validation.tools.differential import report
from validation.tools.differential.compare import compare as compare_variants
from validation.tools.differential.draw import combinations_text
from validation.tools.differential.references import complete_references, read_references
from validation.tools.differential.variants import FOLDER, Variant, read_variants

app = typer.Typer(help=__doc__, no_args_is_help=True, add_completion=False, rich_markup_mode=None)
ONLY = Annotated[str, typer.Argument(help="only the decks whose name contains this text")]
OUT = Annotated[Path | None, typer.Option("-o", "--out", help="folder for decks and results")]


@app.command()
@presented
def compare(
    only: ONLY = "",
    out: OUT = None,
    accept: Annotated[bool, typer.Option("--accept", help="update the documentation")] = False,
) -> Document:
    """Compare fowtio run with the references. The exit status is 3 if a deck is silently wrong."""
    if accept and only:
        raise typer.BadParameter("--accept needs all decks; omit the selection")
    variants, out = read_variants(FOLDER), output_folder(out, "differential")
    results = compare_variants(_selected(variants, only), read_references(FOLDER), out)
    if accept:
        report.write_results(results, FOLDER / report.RESULTS)
        write_file(report.VERSION, f"{__version__}\n")
        stored, page = report.read_results(FOLDER / report.RESULTS), report.PAGE
        write_file(page, report.generated_page(page.read_text(encoding="utf-8"), stored))
        write_file(report.CHANGES, report.changes_csv(stored, variants))
    return write_document(report.differential_document(results), out, figures=False)


@app.command()
def references(only: ONLY = "", out: OUT = None) -> None:
    """Run OpenFAST for the decks that are new or have changed, and store the results."""
    variants, out = read_variants(FOLDER), output_folder(out, "differential_runs")
    with progress_line():
        complete_references(_selected(variants, only), variants, FOLDER, out, find_program(None))


@app.command()
def draw(seed: int, count: Annotated[int, typer.Option(min=1, help="combinations")] = 32) -> None:
    """Replace the combinations by those of a seed."""
    variants, results = read_variants(FOLDER), report.read_results(FOLDER / report.RESULTS)
    write_file(FOLDER / "combinations.toml", combinations_text(variants, results, seed, count))
    print("next: python -m validation.tools.differential references")


def _selected(variants: Mapping[str, Variant], text: str) -> list[Variant]:
    if found := [variant for name, variant in variants.items() if text.lower() in name.lower()]:
        return found
    raise ModelError(f"no deck has {text!r} in its name; {FOLDER / report.RESULTS} lists the names")


if __name__ == "__main__":
    try:
        app()
    except (FowtioError, OSError) as failure:
        sys.exit(f"error: {failure}")
