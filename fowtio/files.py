"""Every file that fowtio reads: recognised by content, read, summarised."""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module
from pathlib import Path
from typing import Any

from fowtio.errors import FormatError
from fowtio.formats.format import Format, Inspection, SeveralBodies, head_lines

FORMATS: dict[str, tuple[str, ...]] = {
    "deck.deck:OPENFAST_DECK": (".fst",),
    "deck.elastodyn:ELASTODYN": (),
    "deck.hydrodyn:HYDRODYN": (),
    "deck.seastate:SEASTATE": (),
    "deck.inflowwind:INFLOWWIND": (),
    "deck.servodyn:SERVODYN": (),
    "deck.subdyn:SUBDYN": (),
    "formats.openfast.linearisation:OPENFAST_LIN": (".lin",),
    "formats.openfast.fast7:FAST7_LIN": (),
    "formats.openfast.output:OPENFAST_OUT": (".outb", ".out"),
    "formats.series:SERIES_CSV": (),
    "formats.series:SERIES_NETCDF": (),
    "formats.results:RESULTS": (),
    "formats.raft:RAFT_SPECTRA": (),
    "formats.openfast.turbsim:TURBSIM": (".bts",),
    "formats.mooring.moordyn:MOORDYN": (),
    "formats.mooring.map:MAP": (),
    "formats.mooring.feamooring:FEAMOORING": (),
    "formats.openfast.rotor_table:ROTOR_TABLE": (),
    "formats.openfast.discon:DISCON": (),
    "formats.turbine_table:TURBINE_TABLE": (),
    "formats.hydro.wamit:WAMIT_RADIATION": (".1",),
    "formats.hydro.wamit:WAMIT_EXCITATION": (".2", ".3"),
    "formats.hydro.wamit:WAMIT_HYDROSTATICS": (".hst",),
    "formats.hydro.wamit:WAMIT_SET": (),
    "formats.hydro.wamit_qtf:WAMIT_DRIFT": (".7", ".8", ".9"),
    "formats.hydro.wamit_qtf:WAMIT_SECOND_ORDER": (
        *(".10d", ".11d", ".12d"),
        *(".10s", ".11s", ".12s"),
    ),
    "formats.hydro.wamit_out:WAMIT_OUTPUT": (),
    "formats.hydro.aqwa_ah1:AQWA_AH1": (".ah1",),
    "formats.hydro.aqwa_lis:AQWA_LIS": (".lis",),
    "formats.hydro.aqwa_qtf:AQWA_QTF": (".qtf",),
    "formats.hydro.nemoh:NEMOH": (),
    "formats.hydro.orcaflex:ORCAFLEX": (".yml",),
    "formats.hydro.capytaine:CAPYTAINE": (),
    "formats.openfast.input:OPENFAST_INPUT": (),
    "formats.metocean.record:METOCEAN": (".csv", ".tsv", ".xlsx"),
}
"""Module and constant of every format in the order in which files are tried on them, with the
suffixes for which a format is assumed when the content is of no known one.
"""

_UNREAD = {
    ".sum": "Summary files are not read; give the file that the summary describes",
    ".gdf": "Panel meshes are not read; give the results of the run",
    ".sim": "OrcaFlex's binary files are not read; export the vessel type as text (.yml)",
    ".owr": "OrcaWave's binary results are not read; export them as text (.yml)",
    ".mat": "Matlab files are not read; export them as CSV or netCDF",
    ".h5": "BEMIO's HDF5 files are not read; give the files they were made of",
}
_NETCDF = (b"CDF", b"\x89HDF")
_HEAD = 65536


def load_format(name: str) -> Format:
    """Return a format, importing its module.

    Parameters
    ----------
    name : str
        A key of `FORMATS`.
    """
    module, _, constant = name.partition(":")
    return getattr(import_module(f"fowtio.{module}"), constant)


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
    head = _head(path)
    for name in FORMATS:
        if "capytaine" in name and not head.startswith(_NETCDF):
            continue  # importing its libraries is slow
        if (candidate := load_format(name)).recognises(path, head):
            return candidate
    if not path.exists():
        hint = "The file does not exist, nor a set of that stem; check its name and folder"
        raise FormatError(path, hint=hint)
    by_suffix = [name for name, suffixes in FORMATS.items() if path.suffix.lower() in suffixes]
    if by_suffix and path.is_file():
        return _assumed(load_format(by_suffix[0]))
    raise _unknown(path, head)


def read(path: str | Path) -> Any:
    """Return the content of any supported file.

    Returns
    -------
    object
        Typed data of the file's format.

    Raises
    ------
    FormatError
    """
    return recognise(path).read(Path(path))


def inspect(path: str | Path) -> Inspection:
    """Return a summary of any supported file, with every body of a file of several.

    Raises
    ------
    FormatError
    """
    path = Path(path)
    file_format = recognise(path)
    try:
        content = file_format.read(path)
    except SeveralBodies as several:
        rows, problems = _every_body(file_format, path, several.names)
    else:
        rows, problems = file_format.describe(content), file_format.problems(content)
    return Inspection(
        path=path, format=file_format.name, rows=tuple(rows), problems=tuple(problems)
    )


def _assumed(file_format: Format) -> Format:
    """Return a format whose errors say that only the suffix pointed to it."""

    def read(path):
        try:
            return file_format.read(path)
        except FormatError as error:
            note = (
                f"The content is of no known format; it was read as {file_format.name} "
                "because of its suffix"
            )
            hint = f"{error.hint.rstrip('.')}. {note}" if error.hint else note
            raise FormatError(error.path, error.line, error.expected, error.found, hint) from None

    return Format(
        name=file_format.name,
        recognises=file_format.recognises,
        read=read,
        describe=file_format.describe,
        problems=file_format.problems,
    )


def _unknown(path: Path, head: bytes) -> FormatError:
    """Return the error for a file or folder of no known format."""
    if path.is_dir():
        return FormatError(
            path,
            expected="a file of a known format or a folder of Nemoh results",
            found="a folder without Nemoh.cal",
            hint="Name a file in it",
        )
    if not head:
        return FormatError(path, expected="a file of a known format", found="an empty file")
    first_line = next((line.strip() for line in head_lines(head) if line.strip()), "")
    names = ", ".join(load_format(name).name for name in FORMATS)
    return FormatError(
        path,
        expected="a file of a known format",
        found=first_line or f"binary data, {head[:12]!r}",
        hint=_UNREAD.get(path.suffix.lower(), f"Tried by content: {names}"),
    )


def _every_body(
    file_format: Format, path: Path, names: Sequence[str]
) -> tuple[list[tuple[str, str]], list[str]]:
    """Return rows and problems of a file of several bodies."""
    listing = f"{len(names)}: {', '.join(names)}; one at a time is read (body, --body)"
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


def _head(path: Path) -> bytes:
    """Return the first bytes of a file, none of a folder or a missing file."""
    if not path.is_file():
        return b""
    try:
        with path.open("rb") as stream:
            return stream.read(_HEAD)
    except OSError as error:
        raise FormatError(path, expected="a readable file", found=str(error)) from None
