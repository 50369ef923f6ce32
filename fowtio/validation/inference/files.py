"""The records among given files and folders, and the input file that made each of them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from fowtio.errors import FormatError
from fowtio.formats.format import read_head
from fowtio.formats.openfast.output import primary_file
from fowtio.formats.series.read import SERIES_FORMATS
from fowtio.formats.text import find_paths

# These name a whole record even if they are damaged. HAWC2 and Bladed have further files beside.
_RECORD_SUFFIXES = (".outb", ".sel", ".$pj")
_AMBIGUOUS_SUFFIXES = (".out", ".csv", ".tsv", ".xlsx", ".nc")  # WAMIT also writes .out files
# A module adds its abbreviation to the name of the run, often with the number of a rotor, blade,
# line or rod, as in main.SEA.out, main.BD2.out and main.MD.Line1.out.
_MODULES = (
    "AA|AD|ADsk|BD|ED|ExtInfw|ExtLd|ExtPtfm|FEAM|HD|IceD|IceF|IfW|MAP|MD|Orca|SD|SEA|SeaSt|SED|SlD"
    "|SrvD|UA"
)
_OF_MODULE = re.compile(rf"(\.({_MODULES})\d*([._].+)?|^(Line|Rod|Body)\d+)\.out$")


def find_records(paths: Sequence[str | Path]) -> list[Path]:
    """Return the given files, and the time series in the given folders and their subfolders.

    A path may be a pattern with *, which the shells of Windows do not expand.

    Raises
    ------
    FormatError
        A path does not exist, or a folder has no time series.
    """
    records: dict[Path, Path] = {}
    for given in paths:
        matches = find_paths(".", str(given))
        if not matches:
            raise FormatError(given, hint="No such file or folder exists; check its name")
        files = [file for path in matches for file in _in_folder(path)]
        if not files:
            expected = "time series (.outb, .out, .sel, .$PJ, .csv, .xlsx, .nc) in this folder"
            raise FormatError(given, expected=expected, found="none")
        for file in files:
            records.setdefault(file.resolve(), file)
    return list(records.values())


def _in_folder(path: Path) -> Iterator[Path]:
    """Yield the time series below a folder, or the path itself if it is a file.

    Hidden files, the outputs of single modules, and copies beside an .outb file are left out.
    """
    if not path.is_dir():
        yield path
        return
    for file in find_paths(path, "**/*"):
        if not file.is_file() or file.name.startswith((".", "~")) or _OF_MODULE.search(file.name):
            continue
        suffix = file.suffix.lower()
        if suffix in _RECORD_SUFFIXES:
            yield file
        elif suffix in _AMBIGUOUS_SUFFIXES and not file.with_suffix(".outb").exists():
            is_output = suffix == ".out" and primary_file(file) is not None
            if is_output or any(f.recognises(file, read_head(file)) for f in SERIES_FORMATS):
                yield file
