"""Shared by the readers and writers of mooring files: sections with tables, line types, numbers."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError, ModelError
from fowtio.formats.openfast.input import row_tokens
from fowtio.formats.openfast.syntax import included_lines
from fowtio.formats.recording import Cells, take
from fowtio_model.mooring.network import PER_LINE, LineDynamics, MooringSystem
from fowtio_model.mooring.system import mooring_state

_RULE_WIDTH = 80
_COUNT = re.compile(r"\s*(\d+)\s+N[A-Za-z]+\b")
DYNAMICS: tuple[str, ...] = (
    "drag",
    "axial_drag",
    "added_mass",
    "axial_added_mass",
    "damping",
    "bending_stiffness",
)
DYNAMICS += ("dynamic_stiffness", "stiffness_per_tension", "creep_damping")


@dataclass(frozen=True, eq=False, kw_only=True)
class MooringFile:
    """A mooring file as it stands.

    Attributes
    ----------
    columns : dict of list of str
        Column names in lower case by section; as in MoorDyn and MAP++, the position decides.
    units : dict of list of str
        Units in lower case by section.
    rows : dict of list of (int, list of str)
        Line number and tokens of each row by section.
    options : dict of (int, str)
        Line number and value by lower-case name.
    other_sections : tuple of (int, str)
        Line number and title of tables with an unknown title.
    """

    path: Path
    columns: dict[str, list[str]]
    units: dict[str, list[str]]
    rows: dict[str, list[tuple[int, list[str]]]]
    options: dict[str, tuple[int, str]] = field(default_factory=dict)
    other_sections: tuple[tuple[int, str], ...] = ()

    def option(self, *names: str) -> tuple[int, str] | None:
        """Take line number and value of an option under any of its names; the last one counts."""
        given = [self.options[name] for name in names if name in self.options]
        for line, _ in given:
            take(self.path, line)
        return max(given, default=None)

    def require_columns(self, line: int, row: list[str], count: int, expected: str) -> None:
        """Raise FormatError if a row has fewer than `count` columns."""
        if len(row) < count:
            raise FormatError(self.path, line, expected, " ".join(row))

    def identifiers(self, section: str) -> list[str]:
        """Return the first column of a section, in which every entry must be different.

        Raises
        ------
        FormatError
            An entry is repeated, regardless of case.
        """
        names = [row[0] for _, row in self.rows[section]]
        count = Counter(name.lower() for name in names)
        for line, row in reversed(self.rows[section]):
            if (times := count[row[0].lower()]) > 1:
                expected = f"every entry of the section of {section} once"
                hint = "OpenFAST may take the first; fowtio refuses this, because it is ambiguous"
                raise FormatError(self.path, line, expected, f"{row[0]} {times} times", hint)
        return names


@contextmanager
def possible_system(path: Path) -> Iterator[None]:
    """Turn the ValueError of an impossible mooring system into an error of its file."""
    try:
        yield
    except ValueError as error:
        raise FormatError(path, expected="a possible mooring system", hint=str(error)) from None


def static_problems(system: MooringSystem) -> list[str]:
    """Return why the lines have no solution with the floater at rest, if they have none."""
    try:
        mooring_state(system, np.zeros(system.motions))
    except ValueError as error:
        return [str(error)]
    return []


def radial_system(path: Path, column: Mapping[str, np.ndarray], **fields: Any) -> MooringSystem:
    """Return single lines between ends that are given by radius, angle and depth, as in FAST.

    `column` has the values of the lines by the names of FAST v7 and FEAMooring: those of the ends,
    LUnstrLen and LMassDen. `fields` are the other ones of `MooringSystem`.

    Raises
    ------
    FormatError
        The values do not describe a possible mooring system.
    """

    def ends(radius: str, angle: str, below: str) -> np.ndarray:
        """Return positions (lines, 3) from the inputs that give their cylindrical coordinates."""
        turn = np.radians(column[angle])
        along = column[radius]
        return np.stack([along * np.cos(turn), along * np.sin(turn), -column[below]], axis=1)

    anchors = ends("LRadAnch", "LAngAnch", "LDpthAnch")
    fairleads = ends("LRadFair", "LAngFair", "LDrftFair")
    count = len(anchors)
    with possible_system(path):
        return MooringSystem(
            point_names=tuple(str(k + 1) for k in range(2 * count)),
            point_kind=("fixed",) * count + ("vessel",) * count,
            position=np.concatenate([anchors, fairleads]),
            line_names=tuple(str(k + 1) for k in range(count)),
            end_a=np.arange(count),
            end_b=np.arange(count) + count,
            length=column["LUnstrLen"],
            mass_per_length=column["LMassDen"],
            **fields,
        )


def read_sections(
    path: str | Path, titles: Mapping[str, str], comment: str
) -> dict[str, list[tuple[int, str]]]:
    """Return the lines of each known section of a mooring file.

    Each character of `comment` begins a comment.

    Parameters
    ----------
    titles : mapping of str
        Name of the section by the lower-case title that begins its rule (`--- TITLE ---`).

    Returns
    -------
    dict of list of (int, str)
        Line numbers and texts without comments and blank lines.

    Raises
    ------
    FormatError
        A section is there twice.
    """
    sections: dict[str, list[tuple[int, str]]] = {}
    name = None
    for i, line in enumerate(included_lines(Path(path)), start=1):
        if line.strip().startswith("---"):
            name = section_name(line, titles)
            if name in sections:
                raise FormatError(path, i, "every section once", line)
            if name:
                sections[name] = []
            continue
        # A line of units is kept whole, because it may contain "(#)".
        text = line if line.lstrip().startswith(("(", "[")) else re.split(f"[{comment}]", line)[0]
        if name and text.strip():
            sections[name].append((i, text))
    return sections


def other_sections(path: Path, titles: Mapping[str, str]) -> tuple[tuple[int, str], ...]:
    """Return line number and title of each table with rows whose title is not among `titles`."""
    lines = [line.strip() for line in included_lines(path)]
    # As in MoorDyn, all above the first known section is free text.
    rules = ((i, line) for i, line in enumerate(lines, 1) if line.startswith("---"))
    first = next((i for i, line in rules if section_name(line, titles)), 0)
    # A table is a title between dashes, followed by column names, units and at least one row.
    return tuple(
        (i, title.strip("- "))
        for i, (title, units, row) in enumerate(zip(lines, lines[2:], lines[3:], strict=False), 1)
        if i > first and title.startswith("---") and not section_name(title, titles)
        if units.startswith("(") and not row.startswith("---")
    )


def with_names(headings: list[str], names: str) -> list[str]:
    """Return the standard names of the columns, followed by any further headings."""
    return [*names.split(), *headings[len(names.split()) :]]


def section_name(rule: str, titles: Mapping[str, str]) -> str | None:
    """Return the section that a line such as '--- LINE TYPES ---' begins; None if it is unknown.

    `titles` maps the lower-case titles, or their first words, to the names of the sections.
    """
    title = " ".join(rule.strip("- \t").lower().split())
    if title in titles:
        return titles[title]
    return next((name for text, name in titles.items() if title.startswith(text + " ")), None)


def read_table(
    path: str | Path, name: str, lines: list[tuple[int, str]]
) -> tuple[list[str], list[str], list[tuple[int, list[str]]]]:
    """Split a section of a mooring file into column names, units and rows.

    Parameters
    ----------
    name : str
        Name of the section, for messages.
    lines : list of (int, str)
        Line numbers and texts: an optional row count, column names, units, and then the rows.

    Returns
    -------
    columns, units : list of str
        In lower case.
    rows : list of (int, list of str)
        Line number and tokens.

    Raises
    ------
    FormatError
        The column names or the units are missing, or the number of rows is not the stated one.
    """
    if not lines:
        return [], [], []
    first_line, first_text = lines[0]
    count = _COUNT.match(first_text)
    table = lines[1:] if count else lines
    if count and not table:
        return [], [], []

    headings = [text for _, text in table[:2]]
    if len(headings) < 2 or not headings[-1].lstrip().startswith(("(", "[")):
        line, text = table[min(1, len(table) - 1)]
        expected = f"column names and units in brackets in the section of {name}"
        raise FormatError(path, line, expected, text)
    rows: list[tuple[int, list[str]]] = [
        (i, Cells(row_tokens(text), Path(path), i)) for i, text in table[2:]
    ]
    if count and int(count[1]) != len(rows):
        expected = f"{count[1]} rows in the section of {name}"
        raise FormatError(path, first_line, expected, f"{len(rows)} rows")
    columns, units = headings
    return columns.lower().split(), units.lower().split(), rows


def check_width(file: MooringFile, widths: Mapping[str, int]) -> None:
    """Check that sections are there and their rows long enough.

    Parameters
    ----------
    widths : mapping of int
        Minimum number of columns by section.

    Raises
    ------
    FormatError
        A section is absent or empty, or one of its rows is too short.
    """
    for name, width in widths.items():
        if not file.rows.get(name):
            raise FormatError(file.path, None, f"a section of {name} with rows", "none")
        expected = f"at least {width} columns in the section of {name}"
        for i, row in file.rows[name]:
            file.require_columns(i, row, width, expected)


def line_types(
    system: MooringSystem, dynamics: LineDynamics | None = None
) -> tuple[np.ndarray, np.ndarray]:
    """Return the different line types of a mooring system.

    Parameters
    ----------
    dynamics : LineDynamics, optional
        If given, lines with different dynamic properties are of different types too.

    Returns
    -------
    types : (k, 4 or 13) array
        Diameter [m], mass per length [kg/m], axial stiffness [N], seabed friction [-], and the
        values of `dynamics`.
    type_of_line : (lines,) array of int
        The row of `types` for each line.

    Raises
    ------
    ModelError
        The system is a stack of designs, or has strain curves, free bodies or a bathymetry.
    """
    if system.position.ndim != 2 or any(getattr(system, name).ndim != 1 for name in PER_LINE):
        raise ModelError("a mooring file holds one design; this system is a stack of several")
    for what, present in (
        ("tension-strain curves", system.strain_curves),
        ("free bodies or rods", system.bodies),
        ("a bathymetry", system.bathymetry),
    ):
        if present:
            raise ModelError(f"a mooring system with {what} cannot be written to a file")

    columns = ("diameter", "mass_per_length", "axial_stiffness", "seabed_friction")
    values = [getattr(system, name) for name in columns]
    if dynamics is not None:
        values += [getattr(dynamics, name) for name in DYNAMICS]
    table = np.stack(values, axis=1)
    _, first, type_of_line = np.unique(table, axis=0, return_index=True, return_inverse=True)
    # np.unique sorts by value; renumber the types in the order of their first lines.
    order = np.argsort(first)
    return table[first[order]], np.argsort(order)[type_of_line.ravel()]


def rule(title: str) -> str:
    """Return the rule that begins a section."""
    return f"{f' {title} ':-^{_RULE_WIDTH}}"


def row_text(values: Iterable[float]) -> str:
    """Return numbers as the shortest texts that read back as the same numbers."""
    return "  ".join(repr(float(v)) for v in values)
