"""The records among given files and folders."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from fowtio.errors import FormatError
from fowtio.formats.by_products import is_by_product, without_summaries
from fowtio.formats.format import Format, read_head
from fowtio.formats.openfast.output import OPENFAST_OUT, primary_file
from fowtio.formats.registry import FORMATS, UNREAD_RECORDS, series_format_of
from fowtio.formats.series.channels import ChannelName, find_channel
from fowtio.formats.series.columns import first_rows
from fowtio.formats.series.read import SERIES_FORMATS
from fowtio.formats.series.table import SERIES_CSV
from fowtio.formats.text import find_paths
from fowtio.validation.reference.records import ROTOR, STANDARD_CHANNELS

# A module adds its abbreviation to the name of the run, often with the number of a rotor, blade,
# line or rod, as in main.SEA.out, main.BD2.out and main.MD.Line1.out.
_MODULES = (
    "AA|AD|ADsk|BD|ED|ExtInfw|ExtLd|ExtPtfm|FEAM|HD|IceD|IceF|IfW|MAP|MD|Orca|SD|SEA|SeaSt|SED|SlD"
    "|SrvD|UA"
)
_OF_MODULE = re.compile(rf"(\.({_MODULES})\d*([._].+)?|^(Line|Rod|Body)\d+)\.out$")
_SPECTRA = b"Frequency ["  # the first column of the tables that a validation writes


class FoundRecords(NamedTuple):
    """The `records`, and the files that were `passed_over` although they may hold time series."""

    records: list[Path]
    passed_over: list[Path]


def find_records(paths: Sequence[str | Path], channels: Sequence[ChannelName] = ()) -> FoundRecords:
    """Return the given files, and the time series in the given folders and their subfolders.

    A path may be a pattern with *, which the shells of Windows do not expand. `channels` holds the
    names that a study gives to the columns of its records.

    Raises
    ------
    FormatError
        A path does not exist, or a folder has no time series.
    """
    records: dict[Path, Path] = {}
    passed_over: dict[Path, Path] = {}
    for given in paths:
        matches = find_paths(".", str(given))
        if not matches:
            raise FormatError(given, hint="No such file or folder exists; check its name")
        found = [_in_folder(p, channels) if p.is_dir() else FoundRecords([p], []) for p in matches]
        files = [file for one in found for file in one.records]
        if not files:
            hint = f"The formats are: {'; '.join(known.name for known in SERIES_FORMATS)}"
            raise FormatError(given, None, "time series in this folder", "none", hint)
        for file in files:
            records.setdefault(file.resolve(), file)
        passed_over |= {file.resolve(): file for one in found for file in one.passed_over}
    others = [file for key, file in passed_over.items() if key not in records]
    return FoundRecords(without_summaries(list(records.values())), others)


def _in_folder(folder: Path, channels: Sequence[ChannelName]) -> FoundRecords:
    """Return the time series below a folder, without hidden files and the by-products of runs."""
    runs: dict[tuple[Format, Path], list[Path]] = {}  # a format may have several files for a run
    passed_over = []
    for file in find_paths(folder, "**/*"):
        if not file.is_file() or file.name.startswith((".", "~")):
            continue
        if _OF_MODULE.search(file.name) or is_by_product(file):
            continue
        known = None if file.suffix == ".fowt" else series_format_of(file)
        if known is None:
            if file.suffix.lower() in UNREAD_RECORDS and _SPECTRA not in read_head(file)[:20]:
                passed_over.append(file)
        elif known is OPENFAST_OUT and _is_log(file):
            passed_over.append(file)
        elif known is not OPENFAST_OUT and file.with_suffix(".outb").exists():
            passed_over.append(file)  # probably a converted copy, which would count as a seed
        elif known is SERIES_CSV and not _has_response(file, channels):
            passed_over.append(file)
        else:
            run = file.with_suffix("") if FORMATS[known] else file
            runs.setdefault((known, run), []).append(file)
    records = [_main_file(files, known) for (known, _), files in runs.items()]
    return FoundRecords(records, passed_over)


def _main_file(files: Sequence[Path], known: Format) -> Path:
    """Return the file of one run that has the first suffix of its format."""
    by_suffix = (f for suffix in FORMATS[known] for f in files if f.suffix.lower() == suffix)
    return next(by_suffix, files[0])


def _is_log(file: Path) -> bool:
    """Whether an .out file is no damaged record, but comes from a program such as a scheduler."""
    is_unknown = file.suffix.lower() == ".out" and not OPENFAST_OUT.recognises(
        file, read_head(file)
    )
    return is_unknown and primary_file(file) is None


def _has_response(file: Path, channels: Sequence[ChannelName]) -> bool:
    """Whether a table over time is a record, rather than an input such as a wind file.

    Columns with units make it one even if their names are unknown, so that it is reported as such.
    A table of only forces and moments prescribes loads.
    """
    table = first_rows(file, read_head(file))
    assert table is not None
    responses = (*STANDARD_CHANNELS, *ROTOR)
    has_known_name = any(find_channel(name, table.names, channels) for name in responses)
    has_only_loads = all("N" in unit for unit in table.units[1:])
    return has_known_name or (len(table.units) > 2 and all(table.units) and not has_only_loads)
