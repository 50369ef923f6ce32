"""The list of the files that a command wrote, by which its next run removes them.

Each kind of result has a list of its own, so that several commands can share a folder. A list is a
hidden file in the format of `sha256sum`. A file is removed only if its checksum still matches. So
a file that the user has edited stays, and a list from a stranger cannot have a file deleted whose
contents the stranger does not know.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from html import unescape
from pathlib import Path

from fowtio.atomic import atomic_folder, path_inside, safe_name, write_file
from fowtio.errors import FowtioError
from fowtio.formats.file_log import sha256, unlogged
from fowtio.formats.tables.sheets import workbook_sheets
from fowtio.progress import log
from fowtio.report.provenance import Provenance
from fowtio.report.used_inputs import STAND_IN, USED_INPUTS

_LONGEST_LIST = 10**7  # characters


@contextmanager
def results_folder(
    folder: Path, kind: str, provenance: Provenance | None = None, workbook: str = ""
) -> Iterator[Path]:
    """Give a temporary folder whose files replace the earlier results of a `kind` in `folder`.

    As in `atomic_folder`, the folder changes only on success. An earlier file stays if it is an
    input of the `provenance` or of the running command, or if another kind of result lists it.
    `workbook` is the name of the workbook among the results.
    """
    own_list = _list_of(folder, kind)
    had_list = own_list.exists()
    inputs: dict[str, str] = {}

    def earlier() -> dict[str, str]:
        listed = listed_files(folder, kind)
        return (
            _files_by_workbook(folder / workbook)
            if workbook and not (had_list or listed)
            else listed
        )

    def outdated() -> list[Path]:
        kept = inputs.keys() | files_of_others(folder, kind)
        return [folder / name for name in earlier() if name not in kept]

    with atomic_folder(folder, outdated) as temporary:
        yield temporary
        read = (provenance or Provenance()).completed().log
        paths = {path.resolve() for path in (*read.paths, *read.named)}
        inputs |= {name: d for name, d in earlier().items() if (folder / name).resolve() in paths}
        # The inputs remain in the list, for a later run that no longer reads them.
        digests = inputs | {name: sha256(temporary / name) for name in files_below(temporary)}
        lines = "".join(f"{digest}  {name}\n" for name, digest in digests.items())
        write_file(temporary / own_list.name, lines.encode(errors="surrogateescape"))
    if workbook and not had_list:
        _warn_of_unknown_files(folder, {*digests, *files_of_others(folder, kind)})


def files_below(folder: Path) -> list[str]:
    """Return the relative paths of all files below a folder."""
    return [p.relative_to(folder).as_posix() for p in sorted(folder.rglob("*")) if p.is_file()]


def listed_files(folder: Path, kind: str) -> dict[str, str]:
    """Return the checksums of the unchanged files of a kind of result, by their relative paths."""
    report = folder / f"{kind}.html"
    entries = _start_of(_list_of(folder, kind)).splitlines()
    # Up to fowtio 1.1.0, the head of the report had the list, as "digest name|digest name".
    if not entries and (
        head := re.search(r'<meta name="files" content="(.*)">', _start_of(report))
    ):
        entries = [*unescape(head[1]).split("|"), f"{sha256(report)} {report.name}"]
    pairs = (entry.partition(" ") for entry in entries)
    return _unchanged(folder, {name.removeprefix(" "): digest for digest, _, name in pairs})


def files_of_others(folder: Path, kind: str) -> set[str]:
    """Return the unchanged files of all other kinds of result in a folder."""
    kinds = {path.stem.removeprefix(".") for path in folder.glob(".*.sha256")}
    kinds |= {path.stem for path in folder.glob("*.html")}
    return {name for other in kinds - {kind} for name in listed_files(folder, other)}


def _list_of(folder: Path, kind: str) -> Path:
    return folder / f".{kind}.sha256"


def _start_of(file: Path) -> str:
    """Return as much of a text file as a list can fill; nothing if it cannot be read."""
    with suppress(OSError):
        if file.is_file():  # opening a pipe would block
            with file.open(encoding="utf-8", errors="surrogateescape") as stream:
                return stream.read(_LONGEST_LIST)
    return ""


def _unchanged(folder: Path, digests: Mapping[str, str]) -> dict[str, str]:
    """Return the entries whose files lie inside the folder and have these checksums."""
    found = {}
    for name, digest in digests.items():
        with suppress(FowtioError, OSError):
            if (file := path_inside(folder, name)).is_file() and sha256(file) == digest:
                found[name] = digest
    return found


def _files_by_workbook(workbook: Path) -> dict[str, str]:
    """Return the copies of the inputs and the results of the variants that a workbook names.

    Without a report, fowtio 1.1.0 wrote no list of its files.
    """
    folder = workbook.parent
    try:
        with unlogged():
            origin, variants = (workbook_sheets(workbook, n) for n in ("Provenance", "Variants"))
    except FowtioError, OSError:
        return {}
    stated = "".join(line for sheet in origin for line in sheet.lines)
    names = {line.partition("\t")[0] for sheet in variants for line in sheet.lines}
    results = [folder / "variants" / safe_name(name) / "results.nc" for name in names]
    found = {}
    for file in filter(Path.is_file, [*(folder / USED_INPUTS).rglob("*"), *results]):
        with suppress(OSError):
            digest = sha256(file)
            if file in results or digest in stated or _start_of(file) == STAND_IN.decode():
                found[file.relative_to(folder).as_posix()] = digest
    return _unchanged(folder, found)


def _warn_of_unknown_files(folder: Path, known: set[str]) -> None:
    """Name the subfolders of results that have files which no list accounts for."""
    for part in (USED_INPUTS, "variants", "figures"):
        if unknown := sorted({f"{part}/{name}" for name in files_below(folder / part)} - known):
            log.warning(
                f"{folder / part} has files that are not of this run, such as {unknown[0]}."
                " If they are of an earlier run, delete them before you pass the folder on."
            )
