"""Where results come from: versions of the software, input files with their SHA-256."""

from __future__ import annotations

import hashlib
import os
import platform
import re
from collections.abc import Sequence
from importlib import metadata
from itertools import groupby
from pathlib import Path

from fowtio import __version__
from fowtio.report.table import Column, Table

_CHUNK = 1 << 20  # bytes read at once
_MANY = 3  # numbered files in one row of the table
_LIBRARIES = ("numpy", "scipy", "numba")


def versions(*, libraries: bool = True) -> str:
    """Return a sentence with the version of fowtio, and those of Python and its `libraries`."""
    if not libraries:
        return f"Computed by fowtio {__version__}."
    listed = ", ".join(f"{name} {metadata.version(name)}" for name in _LIBRARIES)
    python = f"Python {platform.python_version()} on {platform.system()} {platform.machine()}"
    return f"Computed by fowtio {__version__} with {python}, and with {listed}."


def input_table(files: Sequence[Path], *, singly: bool = False) -> Table:
    """Return input files with their size and SHA-256.

    Parameters
    ----------
    files : sequence of Path
        The study file first: paths are given relative to its folder.
    singly : bool
        Whether every file has a row of its own, even if it is one of a numbered series.

    Returns
    -------
    Table
        Path, size in bytes and SHA-256 of every file, each file once. Files whose names differ in a
        number alone are in one row.
    """
    paths = list(dict.fromkeys(Path(os.path.abspath(f)) for f in files))
    root = paths[0].parent
    rows = []
    # Consecutive files form a series if their folder and their name without digits are equal.
    for _, numbered in groupby(paths, key=lambda p: (p.parent, re.sub(r"\d+", "#", p.name))):
        group = list(numbered)
        in_one_row = len(group) >= _MANY and not singly
        files_by_row = [group] if in_one_row else [[path] for path in group]
        for row_files in files_by_row:
            name = _relative(row_files[0], root)
            if len(row_files) > 1:
                name += f" to {row_files[-1].name} ({len(row_files)} files)"
            rows.append((name, float(sum(p.stat().st_size for p in row_files)), sha256(*row_files)))

    note = "Paths are relative to the folder of the first file."
    if len(rows) < len(paths):
        note += " The SHA-256 of several files is that of their concatenated contents."
    return Table(
        name="input_files",
        title="Input files",
        columns=(Column(name="File"), Column(name="Size", unit="bytes"), Column(name="SHA-256")),
        rows=tuple(rows),
        note=note,
    )


def sha256(*paths: Path) -> str:
    """Return the hexadecimal SHA-256 of the concatenated contents of files."""
    digest = hashlib.sha256()
    for path in paths:
        with path.open("rb") as stream:
            while chunk := stream.read(_CHUNK):
                digest.update(chunk)
    return digest.hexdigest()


def _relative(path: Path, root: Path) -> str:
    """Return a path relative to a folder, or the name alone if they share no folder."""
    try:
        shares_folder = len(Path(os.path.commonpath([path, root])).parts) > 1
        return Path(os.path.relpath(path, root)).as_posix() if shares_folder else path.name
    except ValueError:  # another drive
        return path.name
