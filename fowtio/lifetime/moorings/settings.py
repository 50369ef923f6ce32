"""What the user says about the moorings: safety factors, and the strength of the lines."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, fields
from pathlib import Path
from typing import Any

from fowtio.errors import ModelError
from fowtio.formats.tables.read import read_table
from fowtio.formats.tables.table import CellTable
from fowtio.progress import log
from fowtio.study.line_strength import LineSpecification, line_specification, require_positive
from fowtio.study.schemas.columns import NamedColumns, spreadsheet_columns
from fowtio.study.schemas.schema import Schema, TableSchema, entries
from fowtio.study.study_file import ANCHORS, DIRECTIONS, MAX_CURRENT, DesignLimits

BROKEN_LINES = ("none", "governing", "all")
ASSUMPTION, GIVEN = "our assumption", "given by the user"
_CLASS_1 = "DNV-ST-0119, consequence class 1"
SOURCES = {
    "uls_factors": _CLASS_1,
    "als_factors": _CLASS_1,
    "capacity_factor": "DNV-ST-0119 and DNV-OS-E301",
    "mooring_factor": _CLASS_1,
    "rope_factor": "DNV-OS-E301",
    "anchor_factor": ASSUMPTION,
}
"""Of the default factors."""
ULS_FACTORS = (1.3, 1.75)
DESIGN_CURRENT = 0.5
"""The surface current [m/s] for which moorings are proposed and judged, if nobody states one."""


def unless_stated(default: Any) -> Any:
    """Return a field of the design basis; the `default` holds if nobody states a value."""
    return field(default=None, metadata={"default": default})


@dataclass(frozen=True, eq=False, kw_only=True)
class MooringSettings(DesignLimits):
    """Limits and settings of the mooring checks; `FatigueSettings` describes them."""

    years: float = unless_stated(25.0)
    mooring: str | None = None
    mooring_diameter: float | None = None
    line_strength: tuple[LineSpecification, ...] = ()
    uls_factors: tuple[float, float] = unless_stated(ULS_FACTORS)
    als_factors: tuple[float, float] = unless_stated((1.0, 1.1))
    capacity_factor: float = unless_stated(0.95)
    mooring_factor: float = unless_stated(5.0)
    rope_factor: float = unless_stated(60.0)
    anchor_factor: float = unless_stated(1.3)
    design_current: float = unless_stated(DESIGN_CURRENT)
    anchors: str | None = None
    directions: str | None = None
    broken_lines: str = "none"
    # The defaults that were filled in. As a field, they survive `dataclasses.replace`.
    _filled: Mapping[str, Any] = field(default_factory=dict, repr=False)

    def __post_init__(self) -> None:
        defaults = {
            item.name: item.metadata["default"]
            for item in fields(self)
            if "default" in item.metadata and getattr(self, item.name) is None
        }
        for name, value in {**defaults, "_filled": {**self._filled, **defaults}}.items():
            object.__setattr__(self, name, value)  # the dataclass is frozen

        factor_names = "capacity_factor", "mooring_factor", "rope_factor", "anchor_factor"
        for name in (*factor_names, "mooring_diameter", *self.given_limits):
            require_positive(name, getattr(self, name))
        if not 0 <= self.design_current <= MAX_CURRENT:
            raise ModelError(
                f"the design current is {self.design_current:g} m/s; expected 0 to {MAX_CURRENT:g}"
            )
        for name in ("uls_factors", "als_factors"):
            factors = tuple(getattr(self, name))
            object.__setattr__(self, name, factors)
            if len(factors) != 2 or not all(factor > 0 for factor in factors):
                raise ModelError(
                    f"the {name[:3].upper()} factors are {factors}; give two positive numbers, on "
                    "the mean and on the dynamic tension"
                )
        if self.broken_lines not in BROKEN_LINES:
            known = ", ".join(BROKEN_LINES)
            raise ModelError(f"broken lines is {self.broken_lines!r}; use one of {known}")
        for name, words in (("anchors", ANCHORS), ("directions", DIRECTIONS)):
            if (word := getattr(self, name)) not in (None, *words):
                raise ModelError(f"{name} is {word!r}; use {' or '.join(words)}")
        _ = self.all_lines  # raises for an unknown component or a diameter that is too large

    @property
    def all_lines(self) -> LineSpecification:
        """What holds for every line that `line_strength` does not name."""
        return LineSpecification(lines=(), component=self.mooring, diameter=self.mooring_diameter)

    def is_stated(self, name: str) -> bool:
        """Return whether the user gave an entry of the design basis, even if it is the default."""
        return getattr(self, name) != self._filled.get(name)

    def source(self, name: str) -> str:
        """Return where the value of an entry of the design basis comes from."""
        return GIVEN if self.is_stated(name) else SOURCES.get(name, ASSUMPTION)


_STRENGTHS = TableSchema("lines", "rows", "of line strengths", entries(LineSpecification))
STRENGTH_FILE = Schema(what="table of line strengths", sections={"": (_STRENGTHS,)})


def read_line_strength(path: str | Path) -> tuple[LineSpecification, ...]:
    """Read a table (.csv, .xlsx) with the columns Lines, Component, Diameter, MBL and others.

    Raises
    ------
    CaseError
        With all problems of the table.
    FormatError
        The file does not exist or is no table.
    """
    columns = strength_columns(Path(path))
    contents = columns.contents(STRENGTH_FILE)
    specifications = contents.rows("rows", line_specification)
    contents.raise_problems()
    for text in (*columns.omissions(), *columns.table.notes()):
        log.warning(f"{path}: {text}.")
    return specifications


def strength_table(path: Path) -> CellTable:
    """Return the table of a file in which headings of line strengths are sought."""
    return read_table(path, _STRENGTHS.unit_of)


def strength_columns(path: Path) -> NamedColumns:
    """Return the cells of a table of line strengths."""
    table = strength_table(path)
    if not table.lines:
        raise table.error(None, "headings, and lines with their strength below them", "no rows")
    return spreadsheet_columns(table, _STRENGTHS.column, _STRENGTHS)
