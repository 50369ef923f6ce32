"""Native libraries that input files name.

A library runs with the rights of the user. ServoDyn, ROSCO, SoilDyn and the OrcaFlex interface load
one, and OpenFAST reads some inputs by position and follows include lines. The search therefore does
not rely on input names: it follows every word that is the path of a file, and recognises a library
by its contents. This prevents accidental execution; it is not a sandbox.
"""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from fowtio.errors import ModelError

OPTION = "--allow-deck-libraries"
LIBRARY_SUFFIXES = (".so", ".dll", ".dylib")
_SIGNATURES = {
    "win32": (b"MZ",),
    "darwin": (b"\xcf\xfa\xed\xfe", b"\xca\xfe\xba\xbe", b"\xca\xfe\xba\xbf"),
}.get(sys.platform, (b"\x7fELF",))
_WORDS = re.compile(r'(?="([^"\n]+)")|(?=\'([^\'\n]+)\')')  # quoted; the pairs may overlap
_SEPARATORS = re.compile(r"[\s,;!\"'\0]+")


@dataclass(frozen=True)
class NativeLibrary:
    """A library that will be loaded, and where it comes from."""

    path: Path
    origin: str

    def __str__(self) -> str:
        return f"{self.path} ({self.origin})"


def is_library(path: Path) -> bool:
    """Return whether a file is native code for this operating system."""
    with path.open("rb") as stream:
        return stream.read(4).startswith(_SIGNATURES)


def named_libraries(start: Path, skip: Sequence[Path] = ()) -> list[NativeLibrary]:
    """Return the libraries that an input file names, directly or through other files.

    A path may be relative to any file on the way. The files in `skip` are not examined.
    """
    libraries, seen = [], {path.resolve() for path in (start, *skip)}
    pending = [(start, frozenset([start.parent]))]
    while pending:
        file, folders = pending.pop()
        for path in sorted(set(_named_files(file, folders))):
            if path.resolve() in seen:
                continue
            seen.add(path.resolve())
            if is_library(path):
                libraries.append(NativeLibrary(path.resolve(), f"named in {file.name}"))
            else:
                pending.append((path, folders | {path.parent.resolve()}))
    return libraries


def require_permission(libraries: Sequence[NativeLibrary], allowed: bool) -> None:
    """Raise ModelError for libraries that came with the input, unless the user allowed them."""
    if libraries and not allowed:
        listed = "".join(f"\n  {library}" for library in libraries)
        raise ModelError(
            f"The input names native code, which would run with your rights:{listed}\n"
            f"If you trust its source, give {OPTION} to fowtio openfast or fowtio simulate. They"
            " also take your own controller with --library."
        )


def _named_files(file: Path, folders: frozenset[Path]) -> Iterator[Path]:
    """Yield the existing files that any word or quoted text names, relative to any folder."""
    text = os.fsdecode(file.read_bytes()) if os.name == "posix" else file.read_text("latin-1")
    # A match of `_WORDS` has the text between double quotes (a) or between single quotes (b).
    words = {*_SEPARATORS.split(text), *((a or b).strip() for a, b in _WORDS.findall(text))}
    # An include line has @ before its path.
    words |= {word.lstrip("@").replace("\\", "/") for word in words}
    for folder in folders:
        # A word is tried as a path only if it has a slash or is the name of an entry of the folder.
        entries = {name.lower() for name in os.listdir(folder)}
        paths = (folder / word for word in words if "/" in word or word.lower() in entries)
        yield from filter(os.path.isfile, paths)
