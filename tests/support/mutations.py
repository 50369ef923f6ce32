"""Damaged copies of the shipped input files, read one by one and by the whole command.

Each copy differs from its source by one damage. Reading gives data or a FowtioError; the command
ends with one of its exit statuses and a message. Anything else is a failure, as are more than 20 s
of processor time and more than 2 GB of memory.
"""

from __future__ import annotations

import contextlib
import io
import re
import shutil
import signal
import sys
import warnings
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path

import numpy as np

from fowtio.cli import main
from fowtio.design.cost import cost_study
from fowtio.design.hull.file import read_hull
from fowtio.design.optimisation.file import load_optimisation
from fowtio.errors import FowtioError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.registry import inspect
from fowtio.lifetime.site import load_site
from fowtio.study.study_file import load
from tests.support import ROOT

CASES = ROOT / "validation"
SECONDS, MEMORY = 20.0, 2 * 2**30
NUMBER = re.compile(rb"(?<![\w.])[-+]?\d+\.?\d*(?:[eE][-+]?\d+)?(?![\w.])")
VALUES = (b"0", b"-1", b"1e308", b"-1e308", b"nan", b"1e-308", b"99999999", b"inf", b"0.5", b"x")
DECK = (
    *("oc4.fst", "ElastoDyn.dat", "ElastoDyn_Blade.dat", "ElastoDyn_Tower.dat", "HydroDyn.dat"),
    *("SeaState.dat", "InflowWind.dat", "MAP.dat"),
)
READERS: dict[str, Callable[[Path], object]] = {
    **{f"oc4_deepcwind/input/{name}": lambda p: read_deck(p.parent / "oc4.fst") for name in DECK},
    "oc4_deepcwind/oc4.fowt": load,
    "oc4_deepcwind/input/rotor.txt": inspect,
    "oc4_deepcwind/input/hydro/oc4.hst": inspect,
    "oc4_deepcwind/linearisation/turbine/zero.1": inspect,
    "oc4_deepcwind/linearisation/turbine/zero.3": inspect,
    "oc4_deepcwind/linearisation/turbine/U11/m.1.lin": inspect,
    "oc4_deepcwind/reference/decay_heave.outb": inspect,
    "sites/sardinia.site": load_site,
    "sites/sardinia.cost": cost_study,
    "sites/sardinia.opt": load_optimisation,
    "oc3_spar/hull.toml": read_hull,
    "semi_10mw/hull.toml": read_hull,
}
COMMAND_FILES = (
    "oc4.fowt",
    *(f"input/{name}" for name in DECK),
    "input/rotor.txt",
    *(f"input/hydro/oc4{suffix}" for suffix in (".1", ".3", ".hst")),
    "linearisation/turbine/U11/m.1.lin",
    "linearisation/turbine/U11/ElastoDyn.dat",
    "linearisation/turbine/U11/turbine.fst",
)


class TooSlowError(BaseException):
    """More than `SECONDS` passed; no handler of errors catches it."""


def damaged(content: bytes, rng: np.random.Generator) -> tuple[str, bytes]:
    """Return the kind of a random damage and the damaged content."""
    kind = ("number", "number", "bytes", "lines", "columns", "end")[rng.integers(6)]
    lines, numbers = content.splitlines(keepends=True), list(NUMBER.finditer(content))
    if kind == "number" and numbers:
        place = numbers[rng.integers(len(numbers))]
        value = VALUES[rng.integers(len(VALUES))]
        return f"number {value.decode()}", content[: place.start()] + value + content[place.end() :]
    if kind == "lines":
        first = int(rng.integers(len(lines)))
        return kind, b"".join(lines[:first] + lines[first + int(rng.integers(1, 4)) :])
    if kind == "columns":
        k = int(rng.integers(len(lines)))
        words = lines[k].split()
        if len(words) > 1:
            i = int(rng.integers(len(words) - 1))
            words[i], words[i + 1] = words[i + 1], words[i]
        return kind, b"".join([*lines[:k], b"  ".join(words) + b"\n", *lines[k + 1 :]])
    if kind == "end":
        return kind, content[: int(rng.integers(len(content)))]
    changed = bytearray(content)
    for place in rng.integers(len(content), size=int(rng.integers(1, 5))):
        changed[place] ^= 1 << int(rng.integers(8))
    return "bytes", bytes(changed)


@contextlib.contextmanager
def limits() -> Iterator[None]:
    """Limit the time of a block, and its memory beside what the process has already."""

    import resource  # here, so that pytest can collect the tests on Windows

    def stop(*_):
        raise TooSlowError

    pages = int(Path("/proc/self/statm").read_text(encoding="utf-8").split()[0])
    soft, hard = resource.getrlimit(resource.RLIMIT_AS)
    before = signal.signal(signal.SIGPROF, stop)
    resource.setrlimit(resource.RLIMIT_AS, (pages * resource.getpagesize() + MEMORY, hard))
    signal.setitimer(signal.ITIMER_PROF, SECONDS)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_PROF, 0)
        signal.signal(signal.SIGPROF, before)
        resource.setrlimit(resource.RLIMIT_AS, (soft, hard))


def outcome(action: Callable[[], str]) -> str:
    """Return what an action says, "refused" for a FowtioError, or the failure."""
    try:
        with limits(), warnings.catch_warnings():
            warnings.simplefilter("ignore")
            return action()
    except FowtioError:
        return "refused"
    except (Exception, TooSlowError) as error:
        return f"FAILURE {type(error).__name__}: {error}"


def mutate(folder: Path, name: str, number: int, action: Callable[[Path], str]) -> tuple[str, str]:
    """Return damage and outcome of an action on a file of a folder, which is restored."""
    path = folder / name
    content = path.read_bytes()
    kind, changed = damaged(content, np.random.default_rng([number, *name.encode()]))
    path.write_bytes(changed)
    try:
        return kind, outcome(lambda: action(path))
    finally:
        path.write_bytes(content)


def run_readers(folder: Path, numbers: range) -> tuple[Counter, list[str]]:
    """Read damaged files; return the counts of the outcomes and a line for every failure."""
    if not (folder / "sites").exists():
        for name in ("oc4_deepcwind", "sites", "oc3_spar", "semi_10mw"):
            shutil.copytree(CASES / name, folder / name, ignore=shutil.ignore_patterns("*.nc"))
    names = list(READERS)

    def attempt(number: int) -> tuple[str, str, str]:
        name = names[number % len(names)]

        def read(path: Path) -> str:
            READERS[name](path)
            return "read"

        return name, *mutate(folder, name, number, read)

    return _counted(numbers, attempt)


def run_commands(folder: Path, numbers: range) -> tuple[Counter, list[str]]:
    """Run `fowtio run` on studies with one damaged file; return counts and failures."""
    case = folder / "case"
    if not case.exists():
        shutil.copytree(CASES / "oc4_deepcwind", case, ignore=shutil.ignore_patterns("*.outb"))
        study = case / "oc4.fowt"
        study.write_text(small_study(study.read_text()))

    def attempt(number: int) -> tuple[str, str, str]:
        name = COMMAND_FILES[number % len(COMMAND_FILES)]
        return name, *mutate(case, name, number, lambda _: run_study(case / "oc4.fowt"))

    return _counted(numbers, attempt)


def small_study(text: str) -> str:
    """Return the text of the embedded study with one state, one linearisation and 60
    frequencies.
    """
    lines = text.partition("---------------------- REFERENCE")[0].splitlines()
    kept = [
        line
        for line in lines
        if not re.match(r'(white_noise|storm) |(0|8|11\.4|14|18|24)(\.0)? +"linea', line)
    ]
    text = "\n".join(kept) + "\nEND of study\n"
    text, count = re.subn("(?m)^400 +NFreq", "60  NFreq", text)
    assert count == 1
    return text


def run_study(study: Path) -> str:
    """Run the command in this process and return what its exit status says."""
    out, err, status = io.StringIO(), io.StringIO(), 0
    sys.argv = ["fowtio", "run", str(study), "--no-figures", "-o", str(study.parent / "results")]
    try:
        with contextlib.redirect_stdout(out), contextlib.redirect_stderr(err):
            main()
    except SystemExit as stop:
        status = stop.code or 0
    message = err.getvalue()
    if status not in (0, 1, 3) or "internal error" in message or "Traceback" in message:
        return f"FAILURE status {status}: {message[-500:]}"
    return {0: "solved", 1: "refused", 3: "alert"}[status]


def _counted(numbers: range, attempt) -> tuple[Counter, list[str]]:
    counts, failures = Counter(), []
    for number in numbers:
        name, kind, result = attempt(number)
        counts[result.split()[0]] += 1
        if result.startswith("FAILURE"):
            failures.append(f"{number} {name} ({kind}): {result}")
    return counts, failures
