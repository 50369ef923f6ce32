"""Parsers of other libraries, with limits that keep a small file from taking all time or memory.

Workbooks, HDF5, YAML and TOML can all describe far more data than they hold.
"""

from __future__ import annotations

import json
import re
import tomllib
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any
from zipfile import ZipFile

from fowtio.errors import FormatError
from fowtio.formats.file_log import note_opened
from fowtio.formats.format import read_head
from fowtio.formats.version import check_metadata
from fowtio.lazy import h5py, openpyxl, xr, yaml

FREE_BYTES = 100e6  # that any file may unpack to
EXPANSION = 200  # of a larger one; real data compress by a factor of 20 at most
MAX_NESTING = 100
MAX_YAML_NODES = 5_000_000  # with every alias written out
FREE_CELLS = 2_000_000  # that a sheet may span, however few of them have values
SPARSENESS = 100  # cells that a larger sheet may span for each value
# The memory that tomllib needs grows with the square of the number of parts in a dotted key.
_KEY_PART = r"""(?:(?<![\w-])[\w-]++|"(?:[^"\\\n]|\\.)*+"|'[^'\n]*+')"""
_DEEP_KEY = re.compile(rf"(?:{_KEY_PART}[ \t]*+\.[ \t]*+){{{MAX_NESTING}}}")


def _require_size(path: Path, unpacked: float) -> None:
    limit = max(FREE_BYTES, EXPANSION * path.stat().st_size)
    if unpacked > limit:
        expected = f"at most {limit / 1e6:.0f} MB of data in a file of this size"
        raise FormatError(path, expected=expected, found=f"{unpacked / 1e6:.0f} MB")


@contextmanager
def _unreadable(path: Path, expected: str) -> Iterator[None]:
    """Turn any error of a library's parser into a FormatError; they have no common class."""
    try:
        yield
    except FormatError, MemoryError:
        raise
    except RecursionError:
        raise FormatError(path, expected=f"at most {MAX_NESTING} levels", found="more") from None
    except FileNotFoundError:
        raise FormatError(path, hint="The file does not exist; check its name and folder") from None
    except Exception as error:
        raise FormatError(path, expected=expected, found=str(error).partition("\n")[0]) from None


def parse_toml(path: Path, text: str) -> dict[str, Any]:
    """Return the tables of the TOML text of a file; raise FormatError."""
    if _DEEP_KEY.search(text):
        raise FormatError(path, expected=f"at most {MAX_NESTING} levels", found="more")
    with _unreadable(path, "TOML"):
        return tomllib.loads(text)


def parse_json(path: Path, text: str) -> Any:
    """Return the value of the JSON text of a file; raise FormatError."""
    with _unreadable(path, "JSON"):
        try:
            return json.loads(text)
        except json.JSONDecodeError as error:
            raise FormatError(path, error.lineno, expected="JSON", found=error.msg) from None


def parse_yaml(path: Path, text: str, *, as_texts: bool = False) -> Any:
    """Return the tree of the YAML text of a file; raise FormatError.

    With `as_texts`, numbers stay texts, and tags are ignored.
    """
    name = "BaseLoader" if as_texts else "SafeLoader"
    loader = getattr(yaml, f"C{name}" if yaml.__with_libyaml__ else name)
    try:
        _require_bounded_yaml(path, yaml.parse(text, loader))
        return yaml.load(text, loader)
    except yaml.YAMLError as error:
        mark = getattr(error, "problem_mark", None)
        problem = getattr(error, "problem", None) or str(error).splitlines()[0]
        hint = f"The YAML parser reports: {problem}. Is the file complete?"
        raise FormatError(path, mark.line + 1 if mark else None, "YAML", hint=hint) from None


def _require_bounded_yaml(path: Path, events: Iterator[Any]) -> None:
    """Raise FormatError if a tree is too deep, or too large with its aliases written out."""
    opened: list[tuple[str | None, int]] = []  # the anchor of each collection, and the count before
    sizes: dict[str | None, int] = {}
    count = 0
    start, end, alias = yaml.CollectionStartEvent, yaml.CollectionEndEvent, yaml.AliasEvent
    for event in events:
        if isinstance(event, start):
            opened.append((event.anchor, count))
            sizes[event.anchor] = MAX_YAML_NODES  # an alias inside its own anchor never ends
        elif isinstance(event, end):
            anchor, before = opened.pop()
            sizes[anchor] = count - before
        count += sizes.get(event.anchor, 1) if isinstance(event, alias) else 1
        if len(opened) > MAX_NESTING:
            raise FormatError(path, expected=f"at most {MAX_NESTING} levels", found="more")
        if count > MAX_YAML_NODES:
            expected = f"at most {MAX_YAML_NODES} values, with all aliases written out"
            raise FormatError(path, event.start_mark.line + 1, expected, found="more")


@contextmanager
def open_workbook(path: Path, *, formulas: bool = False) -> Iterator[Any]:
    """Open a workbook of openpyxl for reading; any fault in the block raises FormatError.

    Its cells have the stored values of formulas, or else the `formulas` themselves.
    """
    with _unreadable(path, "a readable workbook"):
        note_opened(path)
        with ZipFile(path) as archive:
            _require_size(path, sum(member.file_size for member in archive.infolist()))
        with closing(openpyxl.load_workbook(path, read_only=True, data_only=not formulas)) as book:
            yield book


def sheet_rows(
    path: Path, sheet: Any, text_of: Callable[[Any], str], max_rows: int | None = None
) -> list[list[str]]:
    """Return the texts of the cells in the rectangle from A1 to the last values of a sheet.

    Raises
    ------
    FormatError
        The rectangle around all values is large and nearly empty.
    """
    sheet.reset_dimensions()  # otherwise each row is padded to the range that the file claims
    rows: list[list[str]] = []
    values = width = spanned = 0
    for number, cells in enumerate(sheet.iter_rows(max_row=max_rows), start=1):
        spanned += len(cells)
        texts = list(map(text_of, cells))
        if filled := [k for k, text in enumerate(texts) if text]:
            rows += [[]] * (number - 1 - len(rows)) + [texts[: filled[-1] + 1]]
            values += len(filled)
            width = max(width, filled[-1] + 1)
        if max(spanned, width * len(rows), number) > max(FREE_CELLS, SPARSENESS * values):
            raise FormatError(
                path,
                expected=f"a table of at most {FREE_CELLS} cells, unless it is filled",
                found=f"{values} values in {number} rows and {max(width, len(cells))} columns",
                hint=f"Delete the cells of the sheet {sheet.title!r} that lie far from the table",
            )
    return [row + [""] * (width - len(row)) for row in rows]


def load_dataset(path: Path, expected: str = "a netCDF file", **options: Any) -> xr.Dataset:
    """Return the whole contents of a netCDF file; the `options` are those of xarray.

    Raises
    ------
    FormatError
        The file is not what was `expected`, declares too much data, refers to other files, or has
        the format of a later release of fowtio.
    """
    with _unreadable(path, expected):
        path.stat()  # raises if the file is missing
        is_hdf5 = not read_head(path).startswith(b"CDF")
        if is_hdf5:
            _require_own_data(path)
        # Version 3 of netCDF has no compression, so its data are no larger than the file.
        data = xr.load_dataset(path, engine="h5netcdf" if is_hdf5 else "scipy", **options)
    check_metadata(path, data.attrs)
    return data


def _require_own_data(path: Path) -> None:
    """Raise FormatError if an HDF5 file declares too much data, or takes data from other files."""

    def unpacked(group: Any, depth: int) -> int:
        if depth > MAX_NESTING:
            raise RecursionError
        total = 0
        for name in group:
            is_own = isinstance(group.get(name, getlink=True), h5py.HardLink)
            item = group[name] if is_own else None
            if isinstance(item, h5py.Dataset) and (item.external or item.is_virtual):
                is_own = False
            if not is_own:
                raise FormatError(path, expected="data in the file itself", found=f"a link {name}")
            if isinstance(item, h5py.Group) and item.id not in visited:
                visited.add(item.id)
                total += unpacked(item, depth + 1)
            elif isinstance(item, h5py.Dataset):
                total += (item.size or 0) * item.dtype.itemsize
        return total

    visited: set[Any] = set()
    with h5py.File(path) as file:
        _require_size(path, unpacked(file, 0))
