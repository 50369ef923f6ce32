"""Arguments and presentation that the commands share."""

from pathlib import Path
from typing import Annotated

import typer

EXIT_INPUT, EXIT_CHECK, EXIT_INTERRUPTED, EXIT_TERMINATED = 1, 3, 130, 143


def examples(*lines: str) -> str:
    """Return examples for the help of a command, which are not wrapped."""
    return "\b\nExamples:\n" + "\n".join(f"  fowtio {line}" for line in lines)


def folder_option(default: str) -> typer.models.OptionInfo:
    return typer.Option("-o", "--out", help=f"folder; default: {default}")


def option(text: str) -> typer.models.OptionInfo:
    return typer.Option(help=text)


CASE = Annotated[Path, typer.Argument(help="study file (.fowt) or OpenFAST primary file (.fst)")]
OUT = Annotated[Path | None, folder_option("none, nothing is written")]
JSON = Annotated[bool, typer.Option("--json", help="print one JSON document and nothing else")]
DECK_LIBRARIES = Annotated[
    bool,
    typer.Option("--allow-deck-libraries", help="load native libraries that the input files name"),
]
QUIET = Annotated[bool, typer.Option("--quiet", help="print no progress and no summary")]
VERBOSE = Annotated[bool, typer.Option("--verbose", help="print tracebacks of internal errors")]


def exit_on_errors(alerts) -> None:
    """Exit with status 3 when alerts hold an error."""
    from fowtio.alerts import has_errors

    if has_errors(alerts):
        raise typer.Exit(EXIT_CHECK)
