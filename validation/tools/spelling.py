"""Variants of the OC4 deck that differ only in spelling, and what OpenFAST makes of each.

Usage: python -m validation.tools.spelling [TEXT]

The command runs every variant for two time steps in OpenFAST, and stores the answers in `ANSWERS`.
With TEXT, it renews only the variants whose names contain that.
tests/fowtio/formats/test_spelling.py compares fowtio with the answers.

An answer is SAME if all outputs equal those of the unchanged deck, ALTERED if they equal those of
the deck with the second value that the variant contains, OTHER for any other outputs, and REFUSED
if OpenFAST stops.
"""

from __future__ import annotations

import csv
import io
import re
import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from fowtio.atomic import copy_path, remove_file, write_file
from fowtio.formats.openfast.edit import set_table, set_values
from fowtio.openfast.runs import find_program
from fowtio.resources import case_folder

ANSWERS = Path(__file__).parents[1] / "differential" / "spelling.csv"
SAME, ALTERED, OTHER, REFUSED = "same", "altered", "other", "refused"
PRIMARY, MOORDYN_PRIMARY = "operating.fst", "with_moordyn.fst"
_ELASTODYN, _TOWER = "ElastoDyn_Operation.dat", "ElastoDyn_Tower.dat"

Respell = Callable[[str], str]


class Spelling(NamedTuple):
    """A change of one line, or of the whole text, of a file.

    Attributes
    ----------
    line : str
        A pattern whose match ends in that line; empty for the whole text.
    plainly_altered : callable or None
        It writes the second value of a variant in the usual way.
    """

    name: str
    file: str
    line: str
    respell: Respell
    plainly_altered: Respell | None = None

    @property
    def primary(self) -> str:
        """The primary file of the deck that has this file."""
        return MOORDYN_PRIMARY if self.file == "MoorDyn.dat" else PRIMARY


def _value(change: Respell) -> Respell:
    """Return a function that changes the first word of a line."""
    return lambda line: re.sub(r"\S+", lambda word: change(word[0]), line, count=1)


def _name(change: Respell) -> Respell:
    """Return a function that changes the second word of a line."""
    return lambda line: re.sub(r"^(\s*\S+\s+)(\S+)", lambda m: m[1] + change(m[2]), line)


def _larger(word: str) -> str:
    return f"{1.1 * float(word):.8g}"


def _words(line: str) -> list[str]:
    return line.split("!")[0].split()


_ANY_LINE: dict[str, Respell] = {
    "tabs": lambda line: re.sub(r" +", "\t", line),
    "other indent": lambda line: line.lstrip() if line[0] == " " else f"  {line}",
    "comment above": lambda line: f"! a remark\n{line}",
    "blank line above": lambda line: f"\n{line}",
}
_NAMED: dict[str, Respell] = _ANY_LINE | {
    "name in capitals": _name(str.upper),
    "misspelt name": _name(lambda name: f"{name[:-1]}x{name[-1]}"),
    "no description": lambda line: "  ".join(_words(line)[:2]),
    "no name": lambda line: _words(line)[0],
    "name first": lambda line: "  ".join(_words(line)[1::-1]),
    "comma": _value(lambda word: f"{word},"),
    "comment for description": lambda line: "  ".join(_words(line)[:2]) + " ! 2 m, see p. 3",
    "old value in the description": lambda line: f"{line} (was 12.5)",
}
_NUMBER: dict[str, Respell] = _NAMED | {
    "D exponent": _value(lambda word: f"{float(word):.9e}".replace("e", "D")),
    "exponent without letter": _value(lambda word: f"{float(word):.9e}".replace("e", "")),
    "plus sign": _value(lambda word: f"+{word}"),
    "leading zeros": _value(lambda word: f"00{word}"),
    "quoted": _value(lambda word: f'"{word}"'),
    "repeat count": _value(lambda word: f"1*{word}"),
    "semicolon": _value(lambda word: f"{word};"),
    "slash": _value(lambda word: f"{word}/"),
    "attached comment": _value(lambda word: f"{word}!new"),
    "unit behind": _value(lambda word: f"{word} (SI)"),
}
_SECOND_VALUE: dict[str, Respell] = {
    "second value behind": _value(lambda word: f"{word} {_larger(word)}"),
    "repeated with another value": lambda line: f"{line}\n{_value(_larger)(line)}",
}
_FLAG: dict[str, Respell] = {
    f"flag {text}": _value(lambda word, text=text: text)  # type: ignore[misc]
    for text in ("T", "true", ".TRUE.", ".t.", "Tru", "True,", '"True"', "1")
}
_FILE_NAME: dict[str, Respell] = {
    "unquoted": _value(lambda word: word.strip('"')),
    "single quotes": _value(lambda word: word.replace('"', "'")),
    "from this folder": _value(lambda word: f'"./{word[1:]}'),
    "backslash": _value(lambda word: f'".\\{word[1:]}'),
    "trailing blank": _value(lambda word: f'{word[:-1]} "'),
}
_ROW: dict[str, Respell] = _ANY_LINE | {
    "commas": lambda line: ", ".join(_words(line)),
    "comment behind": lambda line: f"{line}  ! checked in 2019",
    "attached comment": lambda line: "  ".join(_words(line)) + "!checked",
    "text behind": lambda line: "  ".join(_words(line)) + "  checked",
    "further number": lambda line: "  ".join(_words(line)) + "  7.5",
}
_HEADING: dict[str, Respell] = {
    "in capitals": str.upper,
    "last name changed": lambda line: "  ".join([*_words(line)[:-1], "Other"]),
    "all names changed": lambda line: "  ".join(f"My{word}" for word in _words(line)),
    "with commas": lambda line: ", ".join(_words(line)),
}
_UNITS: dict[str, Respell] = {
    "in brackets": lambda line: line.replace("(", "[").replace(")", "]"),
    "bare": lambda line: re.sub(r"[()]", "", line).replace("#", "no"),
}
_RULE: dict[str, Respell] = {"lower case": str.lower, "equals signs": lambda s: s.replace("-", "=")}
_TEXT: dict[str, Respell] = {
    "CR LF": lambda text: text.replace("\n", "\r\n"),
    "blank lines at the end": lambda text: f"{text}\n\n",
    "no last line end": lambda text: text.rstrip("\n"),
}

_NUMBERS = (
    (PRIMARY, "WtrDpth"),
    (_ELASTODYN, "PtfmMass"),
    (_TOWER, "AdjFASt"),
    ("HydroDyn.dat", "PtfmVol0"),
    ("SeaState.dat", "WaveHs"),
    ("InflowWind.dat", "HWindSpeed"),
    ("MoorDyn.dat", "rhoW"),
)
_TABLES = (  # file, heading, a row
    (_TOWER, "HtFract", r"^ *0\.1000 "),
    ("ElastoDyn_Blade.dat", "BlFract", r"^ *1\.0+ .*\d *$"),
    ("HydroDyn.dat", "JointID", r"^ +1 +0\.00000 "),
    ("AeroDyn_Blade.dat", "BlSpn", r"^ *4\.1000 "),
    ("MoorDyn.dat", "Name ", "^chain"),
    ("MoorDyn.dat", "ID +LineType", "^2 +chain"),
    ("MAP.dat", "LineType", "^chain"),
)
_ROWS = (
    ("HydroDyn.dat", r"^(  0){6}$"),
    ("Airfoil_NACA64.dat", r"^ *-175\.0 "),
    ("MAP.dat", "^2 +Vessel"),
    ("hydro/oc4.hst", r"^ *5 +5 "),
    ("hydro/oc4.1", r"^ *\S+ +3 +3 +\S+ +\S+$"),
    ("hydro/oc4.3", r"^ *\S+ +0\.0+(E\+00)? +1 "),
)


def spellings() -> Iterator[Spelling]:
    """Yield all variants."""

    def of(file: str, label: str, line: str, kinds: Mapping[str, Respell]) -> Iterator[Spelling]:
        return (Spelling(f"{file}: {label}: {k}", file, line, f) for k, f in kinds.items())

    def named(name: str) -> str:
        return rf"^ *\S+ +{re.escape(name)} "

    for file, name in _NUMBERS:
        yield from of(file, name, named(name), _NUMBER)
        for variant in of(file, name, named(name), _SECOND_VALUE):
            yield variant._replace(plainly_altered=_value(_larger))
        yield from of(file, "text", "", _TEXT)
        yield from of(file, "section", r"\n-{5,} [A-Z]{3}", _RULE)
    for file, name in ((_ELASTODYN, "TwFADOF1"), ("AeroDyn.dat", "TipLoss")):
        yield from of(file, name, named(name), _FLAG | _NAMED)
    for file, name in ((PRIMARY, "EDFile"), (_ELASTODYN, "TwrFile"), ("HydroDyn.dat", "PotFile")):
        yield from of(file, name, named(name), _FILE_NAME)
    yield from of(_ELASTODYN, "NumBl", named("NumBl"), {"real": _value(lambda word: f"{word}.0")})
    for file, heading, row in _TABLES:
        label = f"table {heading.replace(' +', ' ').strip()}"
        yield from of(file, f"{label}, heading", rf"^ *{heading}", _HEADING)
        yield from of(file, f"{label}, units", rf"^ *{heading}.*\n *\(", _UNITS)
        yield from of(file, f"{label}, row", row, _ROW)
    for file, row in _ROWS:
        yield from of(file, "row", row, _ROW)
    for file in ("MoorDyn.dat", "MAP.dat"):
        yield from of(file, "line type", "^chain", {"name in capitals": _value(str.upper)})
        twice = {"repeated": lambda line: f"{line}\n{_heavier(line)}"}
        for variant in of(file, "line type", "^chain", twice):
            yield variant._replace(plainly_altered=_heavier)


def _heavier(line: str) -> str:
    return line.replace("113.35", "125")


def write_deck(folder: Path) -> None:
    """Write the operating OC4 turbine for two time steps, with MAP++ and with MoorDyn."""
    source = case_folder("oc4_deepcwind") / "input"
    for path in source.iterdir():
        copy_path(path, folder / path.name)
    short_run = {"TMax": "0.1", "DT_Out": "0.05", "OutFileFmt": "1", "SumPrint": "False"}
    changes = {
        PRIMARY: short_run | {"CompServo": "0"},
        "SeaState.dat": {"WaveTMax": "40", "WaveDT": "1", "NX": "2", "NZ": "2"},
        "HydroDyn.dat": {"RdtnTMax": "5"},
        "MoorDyn.dat": {"TmaxIC": "0"},
    }
    texts = {name: set_values((source / name).read_text("utf-8"), v) for name, v in changes.items()}
    moordyn = {"CompMooring": "3", "MooringFile": '"MoorDyn.dat"'}
    texts[MOORDYN_PRIMARY] = set_values(texts[PRIMARY], moordyn)

    # fowtio uses none of the options in MoorDyn's file, so that gets another one.
    density = "1040  rhoW  - water density\n"
    texts["MoorDyn.dat"] = re.sub(r"(?m)^(?=.* kBot )", density, texts["MoorDyn.dat"])
    # The Jacobian of all members takes most of OpenFAST's time, so only the main column remains.
    lines = texts["HydroDyn.dat"].splitlines()
    for count, kept in (("NJoints", 2), ("NMembers", 1)):
        first_row = next(k for k, line in enumerate(lines) if f" {count} " in line) + 3
        rows = lines[first_row : first_row + kept]
        texts["HydroDyn.dat"] = set_table(texts["HydroDyn.dat"], count, rows)
    for name, text in texts.items():
        write_file(folder / name, text)


@contextmanager
def respelt(folder: Path, variant: Spelling, respell: Respell | None = None) -> Iterator[Path]:
    """Change a file of the deck within the block, and yield the primary file."""
    path, respell = folder / variant.file, respell or variant.respell
    original = path.read_bytes()
    text = original.decode("utf-8")
    if variant.line:
        match = re.search(variant.line, text, re.MULTILINE)
        assert match, variant.name
        position = match.end() - 1
        start, end = text.rfind("\n", 0, position) + 1, text.index("\n", position)
        text = text[:start] + respell(text[start:end]) + text[end:]
    else:
        text = respell(text)
    write_file(path, text.encode("utf-8"))
    try:
        yield folder / variant.primary
    finally:
        write_file(path, original)


def stored_answers() -> dict[str, str]:
    """Return OpenFAST's answer by the name of each variant."""
    rows = csv.DictReader(ANSWERS.read_text("utf-8").splitlines())
    return {row["variant"]: row["openfast"] for row in rows}


def _outputs(primary: Path) -> list[str] | None:
    """Return the rows that OpenFAST writes for a deck; None if it stops."""
    output = primary.with_suffix(".out")
    remove_file(output.parent, output.name)
    command = [str(find_program(None)), primary.name]
    options: dict = {
        "stdin": subprocess.DEVNULL,
        "stdout": subprocess.PIPE,
        "stderr": subprocess.STDOUT,
    }
    with subprocess.Popen(command, cwd=primary.parent, **options) as run:
        assert run.stdout is not None
        if any(b"Aborting" in line for line in run.stdout):  # it would then wait for 3 s
            run.kill()
    if run.returncode or not output.exists():
        return None
    return [row for row in output.read_text("latin-1").splitlines() if re.match(r" *\d\.\d", row)]


def openfast_answer(folder: Path, variant: Spelling, unchanged: list[str] | None) -> str:
    """Run a variant, whose deck gives the outputs `unchanged` without it."""
    with respelt(folder, variant) as primary:
        outputs = _outputs(primary)
    if outputs is None:
        return REFUSED
    if outputs == unchanged:
        return SAME
    if variant.plainly_altered:
        with respelt(folder, variant, variant.plainly_altered) as primary:
            if outputs == _outputs(primary):
                return ALTERED
    return OTHER


def main() -> None:
    """Run all variants in OpenFAST, and store its answers."""
    with TemporaryDirectory() as name:
        folder = Path(name)
        write_deck(folder)
        unchanged = {name: _outputs(folder / name) for name in (PRIMARY, MOORDYN_PRIMARY)}
        if not all(unchanged.values()):
            sys.exit("OpenFAST does not run the unchanged deck")
        chosen = "".join(sys.argv[1:2])
        kept = {k: v for k, v in stored_answers().items() if chosen not in k} if chosen else {}
        rows = [
            (v.name, kept.get(v.name) or openfast_answer(folder, v, unchanged[v.primary]))
            for v in spellings()
        ]
    table = io.StringIO()
    csv.writer(table, lineterminator="\n").writerows([("variant", "openfast"), *rows])
    write_file(ANSWERS, table.getvalue())
    print(f"{len(rows)} answers of OpenFAST are in {ANSWERS}")


if __name__ == "__main__":
    main()
