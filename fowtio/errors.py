"""Exceptions, whose messages give the problem, its location, the expected input and a remedy."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from types import UnionType
from typing import Any


class FowtioError(Exception):
    """A problem that the user can correct. Commands print it without traceback and exit with 1."""

    def __reduce__(self) -> tuple:
        # Errors pass between processes, but subclasses are not constructed from their message.
        return Exception.__new__, (type(self), *self.args), self.__dict__


class FormatError(FowtioError):
    """A file does not have the expected format.

    Parameters: path of the file; line number from 1 (None when the whole file is meant);
    what was expected and what was found there; hint, what to do about it; sheet of a workbook.
    """

    def __init__(
        self,
        path: str | Path,
        line: int | None = None,
        expected: str = "",
        found: str = "",
        hint: str = "",
        *,
        sheet: str = "",
    ) -> None:
        self.path = Path(path)
        self.line = line
        self.sheet = sheet
        self.expected = expected
        self.found = found
        self.hint = hint

        where = f"{path}, sheet {sheet!r}" if sheet else f"{path}"
        where += "" if line is None else f", line {line}"
        parts = [
            f"expected {expected}" if expected else "",
            f"found {_shorten(found)}" if found else "",
        ]
        text = ", ".join(p for p in parts if p) or "cannot be read"
        self.text = f"{text}. {hint}" if hint else text
        super().__init__(f"{where}: {self.text}")


@dataclass(frozen=True)
class Problem:
    """One thing wrong in a study, with its location."""

    text: str
    path: Path | None = None
    line: int | None = None
    sheet: str = ""

    def __str__(self) -> str:
        if self.path is None:
            return self.text
        line = f", line {self.line}" if self.line else ""
        sheet = f", sheet {self.sheet!r}" if self.sheet else ""
        return f"{self.path}{sheet}{line}: {self.text}"


class CaseError(FowtioError):
    """Everything wrong with a study, reported at once."""

    def __init__(self, problems: list[Problem]) -> None:
        self.problems = tuple(problems)
        super().__init__("\n".join(str(p) for p in problems))


class ModelError(FowtioError):
    """The input is readable but physically impossible, such as a floater that sinks."""


class OutputError(FowtioError):
    """A write is refused: it would leave the output folder, or the format cannot hold the data."""


class FileInUseError(OutputError):
    """A result cannot replace an earlier file. The message says where it was saved instead."""


class OperatingPointError(ModelError):
    """The turbine has no operating point at a wind speed [m/s]."""

    def __init__(self, source: str | Path, wind_speed: float, reason: object) -> None:
        super().__init__(f"{source}, {wind_speed:g} m/s: {reason}")


class CheckError(FowtioError):
    """Plausibility checks found errors; the command line exits with 3.

    Parameters
    ----------
    alerts : sequence of Alert
        The errors.
    path : path, optional
        Study or deck that they belong to.
    """

    def __init__(self, alerts: Sequence[Any], path: str | Path | None = None) -> None:
        self.alerts = tuple(alerts)
        text = "\n".join(map(str, self.alerts))
        super().__init__(text if path is None else f"{path}: {text}")


def _shorten(text: str, width: int = 80) -> str:
    text = " ".join(str(text).split())
    return repr(text if len(text) <= width else text[: width - 1] + "…")


def install_hint(extra: str) -> str:
    """Return how to install the packages of an optional extra.

    The advice names these packages, and not fowtio. A user may have no clone, and a package with
    the name fowtio on PyPI would be someone else's.
    """
    from importlib import metadata  # it takes long to import

    try:
        requirements = metadata.requires("fowtio") or []
    except metadata.PackageNotFoundError:  # fowtio runs from its source, without an installation
        requirements = []
    parts = (requirement.partition(";") for requirement in requirements)
    of_extra = re.compile(rf"extra *== *.{extra}\b")
    packages = [f'"{package.strip()}"' for package, _, marker in parts if of_extra.search(marker)]
    if not packages:
        return f"install the packages that fowtio's pyproject.toml lists for the extra {extra}"
    return f"run pip install {' '.join(packages)}"


def require_type(name: str, value: object, kind: type | UnionType, expected: str) -> None:
    """Raise TypeError, which says what is `expected`, for an argument of another type."""
    if not isinstance(value, kind):
        raise TypeError(f"{name} has the type {type(value).__name__}, expected {expected}")
