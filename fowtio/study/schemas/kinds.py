"""Types of the values in fowtio's input files: how each is read, written and described."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.formats import text as texts
from fowtio.formats.by_products import without_summaries
from fowtio.formats.units import conversion, from_si, number_and_unit
from fowtio_model.names import nearest

# Values in other units, such as Hz or years, are kept as they are written.
_CONVERTED = ("%", "deg", "deg/s", "deg/(m/s)", "rpm", "MW", "MPa")


@dataclass(frozen=True, kw_only=True)
class Kind:
    """Type of a value.

    Attributes
    ----------
    expected : str
        What a valid value is, for messages and documentation.
    read : callable
        `read(written, folder)` returns the value of a text (or TOML value) in a file of that
        folder. It raises ValueError, whose message is a hint.
    write : callable
        Returns the text of a value.
    unit : str
        Unit in the file; empty without one.
    options : tuple of str
        Words that are values, though they may stand for "not given" elsewhere.
    path : bool
        Whether a value other than the `options` is a path from the folder of the file.
    local : bool
        Whether that path must lie within the folder, so that a copy of the file elsewhere omits it.
    text : bool
        Whether a value is kept as it is written, even if it looks like a number.
    """

    expected: str
    read: Callable[[Any, Path], Any]
    write: Callable[[Any], str] = str
    unit: str = ""
    options: tuple[str, ...] = ()
    path: bool = False
    local: bool = False
    text: bool = False


def number(
    unit: str = "",
    *,
    above: float | None = None,
    minimum: float | None = None,
    maximum: float | None = None,
    whole: bool = False,
    infinite: bool = False,
) -> Kind:
    """Return the type of an input that is one number, which is checked and converted to SI.

    Parameters
    ----------
    unit : str
        Unit in the file; angles, per cent, rpm, MW and MPa are converted.
    above, minimum, maximum : float, optional
        Bounds in the unit of the file: exclusive lower, inclusive lower, inclusive upper.
    whole : bool
        Accept whole numbers only and return int.
    """
    factor = from_si(unit) if unit in _CONVERTED else 1.0
    expected = "a whole number" if whole else "a number"
    if None not in (minimum, maximum):
        expected += f" from {minimum:g} to {maximum:g}"
    elif minimum is not None:
        expected += f" of {minimum:g} or more"
    elif above is not None:
        expected += f" above {above:g}"
        if maximum is not None:
            expected += f", up to {maximum:g}"

    def read(written: object, folder: Path) -> float:
        try:
            value = np.inf if infinite and str(written) == "inf" else texts.number(str(written))
        except ValueError:
            # Otherwise there is no hint, since `expected` says enough.
            hint = "write a decimal point, not a comma" if texts.has_comma(str(written)) else ""
            raise ValueError(hint) from None
        high_enough = (above is None or value > above) and (minimum is None or value >= minimum)
        if (
            not high_enough
            or (maximum is not None and value > maximum)
            or (whole and value != int(value))
        ):
            raise ValueError
        return int(value) if whole else value / factor

    return Kind(
        expected=expected + (", or inf" if infinite else ""),
        read=read,
        write=lambda value: f"{value * factor:.15g}",
        unit=unit,
    )


def in_unit(written: str, stated: str, wanted: str) -> str:
    """Return a text of numbers in the `wanted` unit, from their own unit or the `stated` one.

    A text without numbers, or without a unit, stays as it is.

    Raises
    ------
    ValueError
        The unit is unknown or of another dimension.
    """
    digits, own = number_and_unit(written)
    parts = re.split(r"([\s,;]+)", digits)  # with the separators
    if not (unit := own or stated) or not all(map(texts.is_number, filter(None, parts[::2]))):
        return written
    if (factor := conversion(unit, wanted)) is None:
        raise ValueError(f"in [{unit}], expected {f'[{wanted}]' if wanted else 'no unit'}")
    if factor != 1:
        parts[::2] = (part and f"{texts.number(part) * factor:.15g}" for part in parts[::2])
    return "".join(parts)


def choice(words: Iterable[str], aliases: Mapping[str, str] | None = None) -> Kind:
    """Return the type of an input that is one of several words, in upper or lower case.

    Parameters
    ----------
    aliases : mapping, optional
        Further words in files, and the values that they stand for.
    """
    known = {**(aliases or {}), **{word: word for word in words}}
    by_lower = {word.lower(): value for word, value in known.items()}

    def read(written: object, folder: Path) -> str:
        if str(written).lower() not in by_lower:
            raise ValueError(nearest(str(written), known))
        return by_lower[str(written).lower()]

    return Kind(expected=f"one of {', '.join(known)}", read=read, options=tuple(by_lower))


def _read_flag(written: object, folder: Path) -> bool:
    if str(written).lower().strip(".") not in ("true", "t", "false", "f"):
        raise ValueError
    return str(written).lower().strip(".").startswith("t")


def _read_file(written: object, folder: Path) -> Path:
    paths = [path for path in texts.find_paths(folder, str(written)) if path.is_file()]
    if len(paths) > 1:
        raise ValueError(f"{len(paths)} files match")
    if not paths:
        raise ValueError(f"{folder / str(written)} does not exist")
    return paths[0]


def _read_files(written: object, folder: Path) -> tuple[Path, ...]:
    files: list[Path] = []
    for pattern in str(written).split(FILE_SEPARATOR):
        paths = texts.find_paths(folder, pattern)
        if not paths:
            raise ValueError(f"no file matches {pattern.strip()} in {folder}")
        files += without_summaries(paths)
    return tuple(files)


def _write_files(files: str | Sequence[Path]) -> str:
    return files if isinstance(files, str) else FILE_SEPARATOR.join(f.as_posix() for f in files)


FILE_SEPARATOR = "; "
LENGTH = number("m", above=0)
TEXT = Kind(expected="text", read=lambda written, folder: str(written), text=True)
WORDS = Kind(
    expected="words",
    read=lambda written, folder: tuple(str(written).split()),
    write=" ".join,
    text=True,
)
FLAG = Kind(expected="True or False", read=_read_flag)
FILE = Kind(
    expected="an existing file", read=_read_file, write=lambda path: path.as_posix(), path=True
)
FILES = Kind(
    expected='existing files, by a name, a pattern with *, or a list "a; b"',
    read=_read_files,
    write=_write_files,
    path=True,
)


def numbers(unit: str = "") -> Kind:
    """Return the type of an input that lists numbers in a `unit`, which are converted to SI."""
    one = number(unit)

    def read(written: object, folder: Path) -> tuple[float, ...]:
        parts = written if isinstance(written, list) else re.findall(r"[^\s,;]+", str(written))
        return tuple(one.read(part, folder) for part in parts)

    return Kind(
        expected="numbers",
        read=read,
        write=lambda values: " ".join(map(one.write, values)),
        unit=unit,
    )


def opened(read: Callable[[Path], Any], expected: str = FILE.expected) -> Kind:
    """Return the type of an input that names a file, and whose value is what `read` makes of it.

    Errors of `read` are reported at the line that names the file.
    """
    return Kind(
        expected=expected,
        read=lambda written, folder: read(_read_file(written, folder)),
        write=FILE.write,
        path=True,
    )
