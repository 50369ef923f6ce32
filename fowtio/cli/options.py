"""Arguments and presentation that the commands share."""

import os
from collections.abc import Callable, Mapping
from contextlib import nullcontext
from inspect import Signature, signature
from math import floor
from pathlib import Path
from typing import Annotated, Any

import typer
from typer.core import TyperCommand

from fowtio.formats.file_log import logged_command
from fowtio.progress import traced
from fowtio.report.document import Document
from fowtio.report.serialise import to_json
from fowtio.report.terminal import print_document, progress_line

EXIT_INPUT, EXIT_CHECK, EXIT_INTERRUPTED, EXIT_TERMINATED = 1, 3, 130, 143
_LONGEST_RANGE = 10_000
# The address of a cluster is private, and the others change no file.
_OF_PRESENTATION = ("json", "details", "quiet", "verbose", "with_inputs", "jobs", "dask")


def examples(*lines: str) -> str:
    """Return examples for the help of a command, which are not wrapped."""
    return "\b\nExamples:\n" + "\n".join(f"  fowtio {line}" for line in lines)


def in_groups(groups: Mapping[str, str]) -> type[TyperCommand]:
    """Return the class of a command whose help lists its options in groups.

    `groups` has the parameter names below each title, separated by spaces. The remaining options
    follow under "Output".
    """

    class GroupedCommand(TyperCommand):
        def format_options(self, ctx: Any, formatter: Any) -> None:
            shown = [p for p in self.get_params(ctx) if p.get_help_record(ctx)]
            options = {p.name: p for p in shown if p.param_type_name == "option"}
            sections = {"Arguments": [p for p in shown if p.name not in options]}
            for title, names in groups.items():
                sections[title] = [options.pop(name) for name in names.split()]
            sections["Output"] = list(options.values())
            for title, parameters in sections.items():
                with formatter.section(title):
                    formatter.write_dl([p.get_help_record(ctx) for p in parameters])

    return GroupedCommand


def folder_option(default: str) -> typer.models.OptionInfo:
    """Return the option `-o`, whose help names the default folder."""
    return typer.Option("-o", "--out", help=f"folder; default: {default}")


def option(text: str) -> typer.models.OptionInfo:
    """Return an option with a help text."""
    return typer.Option(help=text)


def number_list(text: str | None) -> list[float]:
    """Return the numbers of an option such as "0,4:24:2"; a range includes its end."""
    values: list[float] = []
    for part in (text or "").replace(",", " ").split():
        try:
            numbers = [float(word) for word in part.split(":")]
            # A single number is the range from itself to itself.
            first, last, step = [numbers[0], numbers[0], 1.0] if len(numbers) == 1 else numbers
            count = floor((last - first) / step + 1e-9) + 1
        except ValueError, ArithmeticError:
            count = 0
        if count < 1:
            raise typer.BadParameter(
                f"{part!r} is neither a number nor a range FIRST:LAST:STEP"
                " whose steps lead from FIRST towards LAST"
            )
        if count > _LONGEST_RANGE:
            raise typer.BadParameter(
                f"{part!r} has {count:,} values, but at most {_LONGEST_RANGE:,} are allowed;"
                " use a larger step"
            )
        values += [round(first + k * step, 9) for k in range(count)]
    return values


WIND_SPEEDS = Annotated[
    str | None,
    typer.Option(
        "--wind-speeds",
        "--wind-speed",
        help="wind speeds [m/s] such as 0,8,12 or 4:24:2; 0 is parked; default: of the load cases",
    ),
]
CASE = Annotated[
    Path, typer.Argument(metavar="STUDY", help="study file (.fowt) or OpenFAST primary file (.fst)")
]
OUT = Annotated[Path | None, folder_option("none, nothing is written")]
FIGURES = Annotated[bool, option("draw the figures of the report")]
PROCESSES = Annotated[
    int | None, typer.Option(min=1, help="processes; default: all cores, if that saves time")
]
IMAGES = Annotated[
    bool, typer.Option("--images", help="also write the figures as PNG and SVG files")
]
PDF = Annotated[
    bool, typer.Option("--pdf", help="also print the report, with Chromium, Chrome or Edge")
]
WITH_INPUTS = Annotated[
    bool, typer.Option("--with-inputs", help="also copy the input files, to repeat the results")
]
JSON = Annotated[bool, typer.Option("--json", help="print one JSON document and nothing else")]
DECK_LIBRARIES = Annotated[
    bool,
    typer.Option("--allow-deck-libraries", help="load native libraries that the input files name"),
]
DETAILS = Annotated[bool, typer.Option("--details", help="also print the notes and further tables")]
QUIET = Annotated[
    bool, typer.Option("--quiet", help="print no progress, nor results that are in files")
]
VERBOSE = Annotated[
    bool, typer.Option("--verbose", help="trace iterations; print tracebacks of internal errors")
]


def presented(function: Callable[..., Document]) -> Callable[..., None]:
    """Make a command of a function that returns a document.

    The command has the options --json, --details, --quiet and --verbose. It shows the progress,
    prints the document and sets the exit status.
    """

    takes_context = "context" in signature(function).parameters

    def command(
        *,
        context: typer.Context,
        json: JSON = False,
        details: DETAILS = False,
        quiet: QUIET = False,
        verbose: VERBOSE = False,
        **arguments: object,
    ) -> None:
        if takes_context:
            arguments["context"] = context
        with (
            progress_line(quiet or json),
            traced() if verbose else nullcontext(),
            logged_command(_repeating_words(context)),
        ):
            document = function(**arguments)
        if json:
            print(to_json(document))
        elif document.ignores_quiet or not quiet:
            print_document(document, details=details)
        if document.error is not None:
            raise document.error
        if not document.passed:
            raise typer.Exit(EXIT_CHECK)

    # Typer reads the options from the signature: those of `function`, and then those of `command`
    # without **arguments.
    *shared, _ = signature(command).parameters.values()
    own = [p for p in signature(function).parameters.values() if p.name != "context"]
    vars(command)["__signature__"] = Signature([*own, *shared])
    command.__name__, command.__doc__ = function.__name__, function.__doc__
    command.__annotations__ |= function.__annotations__
    return command


def _repeating_words(context: typer.Context) -> list[str | Path]:
    """Return the command line with its files as paths, and without what changes no result."""
    arguments: list[str | Path] = []
    options: list[str | Path] = []
    for parameter in context.command.params:
        if not _is_given(context, parameter.name) or parameter.name in _OF_PRESENTATION:
            continue
        value = context.params[parameter.name]
        if parameter.param_type_name == "argument":
            arguments += _words(value)
        elif parameter.name == "out":
            options += ["-o", Path(value).name if Path(value).suffix == ".fmu" else "results"]
        elif isinstance(value, bool):
            options.append((parameter.opts if value else parameter.secondary_opts)[0])
        else:
            for item in value if parameter.multiple else [value]:
                options += [parameter.opts[0], *_words(item)]
    return ["fowtio", context.info_name or "", *arguments, *options]


def _words(value: object) -> list[str | Path]:
    """Return the words of the value of a parameter; those that name files become paths."""
    if isinstance(value, tuple | list):
        return [word for item in value for word in _words(item)]
    word = f"{value:.15g}" if isinstance(value, float) else str(value)
    # A stem of WAMIT's files or a pattern does not exist, but its folder may.
    is_path = os.path.exists(word) or os.path.isdir(os.path.dirname(word)) or os.path.isabs(word)
    return [Path(word).absolute() if is_path and isinstance(value, str | Path) else word]


def _is_given(context: typer.Context, name: str) -> bool:
    source = context.get_parameter_source(name)
    return source is not None and source.name == "COMMANDLINE"


def refuse_options(context: typer.Context, names: str, reason: str) -> None:
    """Raise a usage error with the `reason` if the user gave one of the options in `names`.

    `names` holds parameter names, separated by spaces. A command that does several jobs calls this
    for the options that the chosen job would ignore.
    """
    for parameter in context.command.params:
        if parameter.name in names.split() and _is_given(context, parameter.name):
            raise typer.BadParameter(reason, param_hint=parameter.opts[0])
