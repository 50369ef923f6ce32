"""The program: its commands, error messages and exit statuses."""

import atexit
import gc
import os
import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated, Any

import typer
from typer.core import TyperGroup

from fowtio import __version__
from fowtio.cli import analysis, design, files, fmu, linearisation, loads, validation
from fowtio.cli.options import EXIT_CHECK, EXIT_INPUT, EXIT_INTERRUPTED, EXIT_TERMINATED
from fowtio.errors import CheckError, FowtioError
from fowtio.lazy import hide_settings
from fowtio.report.terminal import accept_any_encoding

JOBS = {
    "Set up a study and read files": ("init", "check", "convert"),
    "Analyse": ("run", "modes", "simulate"),
    "Linearise with OpenFAST": ("linearise", "mbc"),
    "Validate and calibrate": ("validate", "openfast", "compare", "calibrate"),
    "Site conditions and design loads": ("contour", "loads"),
    "Design a hull and tune its controller": ("bem", "optimise", "tune"),
    "Export for co-simulation and control design": ("fmu", "statespace"),
}
_RESUMABLE = ("bem", "linearise", "loads", "openfast", "optimise", "run")
_LESS_MEMORY = {
    "run": "use fewer frequencies (NFreq), POINTS or VARIANTS, or split the study",
    "simulate": "use a shorter --duration or record of waves, or a longer --step",
    "validate": "use shorter reference records, or fewer load cases",
    "loads": "use fewer --jobs, or fewer frequencies (NFreq)",
    "bem": "use fewer --jobs, or a coarser mesh",
    "optimise": "use fewer --jobs",
}


class _CommandsByJob(TyperGroup):
    """Lists the commands in the sections of `JOBS`."""

    def format_commands(self, ctx: Any, formatter: Any) -> None:
        width = max(len(name) for name in self.commands)
        for job, names in JOBS.items():
            summaries = {name: self.commands[name].get_short_help_str(100) for name in names}
            with formatter.section(job):
                formatter.write_dl([(name.ljust(width), summaries[name]) for name in names])


app = typer.Typer(
    name="fowtio",
    cls=_CommandsByJob,
    epilog="fowtio COMMAND --help lists the options of a command, with examples.",
    no_args_is_help=True,
    rich_markup_mode=None,
    pretty_exceptions_enable=False,
)
for _module in (files, analysis, linearisation, validation, loads, design, fmu):
    app.add_typer(_module.app)


def _print_version(wanted: bool) -> None:
    if wanted:
        print(f"fowtio {__version__}")
        raise typer.Exit


@app.callback()
def program(
    version: Annotated[
        bool,
        typer.Option("--version", callback=_print_version, is_eager=True, help="print the version"),
    ] = False,
) -> None:
    """Frequency-domain model of a floating wind turbine, from an OpenFAST deck or single files."""


def main() -> None:
    """Run the command line; errors are printed without a traceback.

    The exit status is 3 for a failed check and 1 for other errors.
    """
    accept_any_encoding()
    hide_settings()
    _defer_garbage_collection()
    _keep_freed_memory()
    try:
        with _cleaning_up_on_termination():
            app()
    except (KeyboardInterrupt, SystemExit) as stop:
        code = EXIT_INTERRUPTED if isinstance(stop, KeyboardInterrupt) else stop.code
        if code in (EXIT_INTERRUPTED, EXIT_TERMINATED):
            print(f"interrupted; {_after_interruption(sys.argv[1:])}", file=sys.stderr)
        sys.exit(code)
    except CheckError as error:
        print(f"error: {error}", file=sys.stderr)
        sys.exit(EXIT_CHECK)
    except FowtioError as error:
        message = f"error: {error}"
    except OSError as error:
        location = f"{error.filename}: " if error.filename else ""
        message = f"error: {location}{error.strerror or error}"
    except MemoryError:
        message = f"error: not enough memory; {_memory_remedy(sys.argv[1:])}"
    except Exception as error:
        if "--verbose" in sys.argv:
            raise
        message = (
            f"internal error: {type(error).__name__}: {error}\n"
            "This is an error in fowtio; --verbose prints the traceback."
        )
    else:
        return
    print(message, file=sys.stderr)
    sys.exit(EXIT_INPUT)


def _defer_garbage_collection() -> None:
    """Search for reference cycles less often, and not at exit.

    Imports and workbooks create many objects that are not garbage. At Python's default threshold,
    the searches take a quarter of the time of `fowtio check` and `fowtio run`.
    """
    gc.set_threshold(50_000, 2, 5)
    atexit.register(gc.freeze)


def _keep_freed_memory() -> None:
    """Let glibc reuse the memory of large arrays, which otherwise costs a page fault per 4 kB.

    This changes the allocator of the whole process, so only the command line may do it.
    """
    size = 31 * 2**20
    # glibc serves blocks from its heap up to the size of the largest one that was freed; see
    # M_MMAP_THRESHOLD in mallopt(3). The pages of this block are never touched.
    bytes(size)
    # The workers of --jobs read the same thresholds when they start.
    os.environ.setdefault("MALLOC_MMAP_THRESHOLD_", str(size))
    os.environ.setdefault("MALLOC_TRIM_THRESHOLD_", str(2 * size))


def _memory_remedy(arguments: list[str]) -> str:
    """Return how the command of these arguments can do with less memory."""
    general = "close other programs, or use a computer with more memory"
    return _LESS_MEMORY.get(arguments[0], general) if arguments else general


def _after_interruption(arguments: list[str]) -> str:
    """Return what an interrupted command leaves behind."""
    if arguments and arguments[0] in _RESUMABLE:
        return "the same command continues from what is finished"
    return "no incomplete files are left"


@contextmanager
def _cleaning_up_on_termination() -> Iterator[None]:
    """Let SIGTERM and a closed terminal remove temporary files, as an interruption does."""
    if threading.current_thread() is not threading.main_thread():
        yield  # other threads cannot receive signals
        return
    signals = [signal.SIGTERM]
    if sys.platform != "win32" and signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # by nohup
        signals.append(signal.SIGHUP)
    before = {name: signal.signal(name, lambda *_: sys.exit(EXIT_TERMINATED)) for name in signals}
    try:
        yield
    finally:
        for name, handler in before.items():
            signal.signal(name, handler)
