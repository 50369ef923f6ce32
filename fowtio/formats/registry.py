"""Every file that fowtio reads: recognised by content, read, summarised."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from fowtio.errors import FormatError, require_type
from fowtio.formats.by_products import refuse_summary
from fowtio.formats.deck.coverage.entries import file_coverage, omissions
from fowtio.formats.deck.deck import OPENFAST_DECK
from fowtio.formats.deck.hydrodyn import HYDRODYN
from fowtio.formats.deck.inflowwind import INFLOWWIND
from fowtio.formats.deck.seastate import SEASTATE
from fowtio.formats.deck.subdyn import SUBDYN
from fowtio.formats.deck.turbine.elastodyn import ELASTODYN
from fowtio.formats.deck.turbine.servodyn import SERVODYN
from fowtio.formats.format import (
    Format,
    Inspection,
    SeveralBodies,
    head_lines,
    how_to_give,
    read_head,
)
from fowtio.formats.hdf5 import refuse_foreign_hdf5
from fowtio.formats.hydro.aqwa_ah1 import AQWA_AH1
from fowtio.formats.hydro.aqwa_lis import AQWA_LIS
from fowtio.formats.hydro.aqwa_qtf import AQWA_QTF
from fowtio.formats.hydro.capytaine import CAPYTAINE
from fowtio.formats.hydro.common import describe_hydro
from fowtio.formats.hydro.hams import HAMS
from fowtio.formats.hydro.nemoh import NEMOH
from fowtio.formats.hydro.orcaflex import ORCAFLEX
from fowtio.formats.hydro.read import WAMIT_MEMBERS, read_hydro
from fowtio.formats.hydro.wamit import (
    WAMIT_EXCITATION,
    WAMIT_HYDROSTATICS,
    WAMIT_MOTIONS,
    WAMIT_RADIATION,
    WAMIT_SET,
    companion_file,
)
from fowtio.formats.hydro.wamit_out import WAMIT_OUTPUT
from fowtio.formats.hydro.wamit_qtf import WAMIT_DRIFT, WAMIT_SECOND_ORDER
from fowtio.formats.metocean.record import METOCEAN
from fowtio.formats.mooring.fast7 import FAST7_PLATFORM
from fowtio.formats.mooring.feamooring import FEAMOORING
from fowtio.formats.mooring.map import MAP
from fowtio.formats.mooring.moordyn import MOORDYN
from fowtio.formats.openfast.discon import DISCON
from fowtio.formats.openfast.fast7 import FAST7_LIN
from fowtio.formats.openfast.input import OPENFAST_INPUT
from fowtio.formats.openfast.linearisation import OPENFAST_LIN
from fowtio.formats.openfast.output import OPENFAST_OUT
from fowtio.formats.openfast.rotor_table import ROTOR_TABLE
from fowtio.formats.openfast.turbsim import TURBSIM
from fowtio.formats.raft import RAFT_SPECTRA
from fowtio.formats.results import RESULTS
from fowtio.formats.series.bladed import BLADED
from fowtio.formats.series.hawc2 import HAWC2
from fowtio.formats.series.netcdf import SERIES_NETCDF
from fowtio.formats.series.read import SERIES_FORMATS
from fowtio.formats.series.spectra import FREQUENCY_TABLE
from fowtio.formats.series.table import SERIES_CSV
from fowtio.formats.turbine_table import TURBINE_TABLE

FORMATS: dict[Format, tuple[str, ...]] = {
    HAWC2: (".sel",),
    BLADED: (".$pj",),
    OPENFAST_DECK: (".fst",),
    FAST7_PLATFORM: (),
    ELASTODYN: (),
    HYDRODYN: (),
    SEASTATE: (),
    INFLOWWIND: (),
    SERVODYN: (),
    SUBDYN: (),
    OPENFAST_LIN: (".lin",),
    FAST7_LIN: (),
    OPENFAST_OUT: (".outb", ".out"),
    SERIES_NETCDF: (),
    RESULTS: (),
    RAFT_SPECTRA: (),
    TURBSIM: (".bts",),
    MOORDYN: (),
    MAP: (),
    FEAMOORING: (),
    ROTOR_TABLE: (),
    DISCON: (),
    TURBINE_TABLE: (),
    HAMS: (),
    WAMIT_RADIATION: (".1",),
    WAMIT_EXCITATION: (".2", ".3"),
    WAMIT_HYDROSTATICS: (".hst",),
    WAMIT_MOTIONS: (".4",),
    WAMIT_SET: (),
    WAMIT_DRIFT: (".7", ".8", ".9"),
    WAMIT_SECOND_ORDER: (*(".10d", ".11d", ".12d"), *(".10s", ".11s", ".12s")),
    WAMIT_OUTPUT: (),
    AQWA_AH1: (".ah1",),
    AQWA_LIS: (".lis",),
    AQWA_QTF: (".qtf",),
    NEMOH: (),
    ORCAFLEX: (".yml",),
    CAPYTAINE: (),
    SERIES_CSV: (),
    FREQUENCY_TABLE: (),
    OPENFAST_INPUT: (),
    METOCEAN: (".csv", ".tsv", ".xlsx", ".xlsm"),
}
"""All formats in the order in which they are tried, with the
suffixes for which a format is assumed when the content is of no known one.
"""

_UNREAD = {
    ".gdf": "Panel meshes are not read; give the results of the run",
    ".sim": "OrcaFlex's binary files are not read; export the vessel type as text (.yml)",
    ".owr": "OrcaWave's binary results are not read; export them as text (.yml)",
    ".xls": "Save the workbook as .xlsx or CSV",
    ".mat": "Matlab files are not read; export them as CSV or netCDF",
}
UNREAD_RECORDS = (
    ".sim",
    ".xls",
    ".mat",
    ".h5",
    ".hdf5",
    ".h5m",
    ".tdms",
    ".parquet",
    ".csv",
    ".gz",
    ".zip",
)
"""Suffixes of files that often hold time series, but have no reader."""


def recognise(path: str | Path) -> Format:
    """Return the format of a file, folder or stem of a file set.

    The content decides. Where it tells nothing (a damaged file, or another kind) the suffix does,
    so that the reader of that format reports what is wrong.

    Raises
    ------
    FormatError
        The file does not exist or is of no known format.
    """
    path = Path(path)
    head = read_head(path)
    refuse_foreign_hdf5(path, head)
    refuse_summary(path)
    for candidate in FORMATS:
        if candidate.recognises(path, head):
            return candidate
    if not path.exists():
        hint = "The file does not exist, nor a set of that stem; check its name and folder"
        raise FormatError(path, hint=hint)
    by_suffix = [known for known, suffixes in FORMATS.items() if path.suffix.lower() in suffixes]
    if by_suffix and path.is_file():
        return _assumed(by_suffix[0])
    raise _unknown(path, head)


def series_format_of(path: Path) -> Format | None:
    """Return the format of a file if it is one of time series, even a damaged one; else None."""
    head = read_head(path)
    by_suffix = next((f for f in SERIES_FORMATS if path.suffix.lower() in FORMATS[f]), None)
    if by_suffix is None and not any(f.recognises(path, head) for f in SERIES_FORMATS):
        return None
    # Another format may come first, or share the suffix, as the .out files of WAMIT do.
    known = next((f for f in FORMATS if f.recognises(path, head)), by_suffix)
    return known if known in SERIES_FORMATS else None


def read(path: str | Path) -> Any:
    """Return the content of any supported file.

    Parameters
    ----------
    path : str or Path
        The file, whose format is recognised automatically.

    Returns
    -------
    object
        Typed data of the file's format.

    Raises
    ------
    FormatError
        The file is missing, has no supported format, or cannot be read.

    Examples
    --------
    >>> mooring = fowtio.read("my_study/input/MAP.dat")
    """
    require_type("path", path, str | Path, "the path of a file")
    return recognise(path).read(Path(path))


def inspect(path: str | Path, **options: Any) -> Inspection:
    """Return a summary of any supported file, with every body of a file of several.

    The options are those of `read_hydro`. A WAMIT file is checked with the others of its set.

    Raises
    ------
    FormatError
        The file cannot be read, or options are given for a file without hydrodynamic coefficients.
    """
    path = Path(path)
    file_format = recognise(path)
    options = {name: value for name, value in options.items() if value is not None}
    if file_format in WAMIT_MEMBERS and companion_file(path, ".1").is_file():
        # This read only validates the given file: a set that has a .3 file ignores its .2 file.
        file_format.read(path, body="all")
        file_format = replace(WAMIT_SET, name=file_format.name)
    has_coefficients = file_format.describe is describe_hydro
    if has_coefficients:
        file_format = replace(file_format, read=partial(read_hydro, **options))
    elif options:
        raise FormatError(path, None, f"no option for {file_format.name}", ", ".join(options))

    try:
        content = file_format.read(path)
    except SeveralBodies as several:
        rows, problems = _every_body(file_format, path, several.names)
    else:
        rows, problems = file_format.describe(content), file_format.problems(content)
        rows += [(e.state, str(e)) for e in omissions(file_coverage(path, file_format))]
    return Inspection(
        path=path, format=file_format.name, rows=tuple(rows), problems=tuple(problems)
    )


def _assumed(file_format: Format) -> Format:
    """Return a format whose errors say that only the suffix pointed to it."""

    def read(path: Path) -> Any:
        try:
            return file_format.read(path)
        except FormatError as error:
            note = (
                f"The content is of no known format; it was read as {file_format.name} "
                "because of its suffix"
            )
            hint = f"{error.hint.rstrip('.')}. {note}" if error.hint else note
            raise FormatError(
                error.path, error.line, error.expected, error.found, hint, sheet=error.sheet
            ) from None

    return replace(file_format, read=read)


def _unknown(path: Path, head: bytes) -> FormatError:
    """Return the error for a file or folder of no known format."""
    if path.is_dir():
        return FormatError(
            path,
            expected="a file of a known format or a folder of Nemoh or HAMS results",
            found="a folder without Nemoh.cal",
            hint="Name a file in it",
        )
    if not head:
        return FormatError(path, expected="a file of a known format", found="an empty file")
    first_line = next((line.strip() for line in head_lines(head) if line.strip()), "")
    names = ", ".join(known.name for known in FORMATS)
    return FormatError(
        path,
        expected="a file of a known format",
        found=first_line or f"binary data, {head[:12]!r}",
        hint=_UNREAD.get(path.suffix.lower(), f"Tried by content: {names}"),
    )


def _every_body(
    file_format: Format, path: Path, names: Sequence[str]
) -> tuple[list[tuple[str, str]], list[str]]:
    """Return the summary (label, text) and the problems of each body of a file of several."""
    listing = f"{len(names)}: {', '.join(names)}; choose one, or all"
    listing += f" {how_to_give(body='HydroBody')}"
    rows, problems = [("bodies", listing)], []
    for k in range(1, len(names) + 1):
        try:
            content = file_format.read(path, body=k)
        except FormatError as error:
            problems.append(f"body {k}: {error}")
            continue
        rows += [(f"body {k}: {label}", text) for label, text in file_format.describe(content)]
        problems += [f"body {k}: {text}" for text in file_format.problems(content)]
    return rows, problems
