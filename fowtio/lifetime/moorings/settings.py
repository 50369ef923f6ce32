"""What the user says about the moorings: safety factors, and the strength of the lines."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from fowtio.errors import FormatError, ModelError
from fowtio.study.line_strength import LineSpecification, line_specification, require_positive
from fowtio.study.load_case_table import table_rows
from fowtio.study.schemas.schema import Schema, TableSchema, entries, read_table
from fowtio.study.study_file import DesignLimits

BROKEN_LINES = ("none", "governing", "all")
_CLASS_1 = "DNV-ST-0119, consequence class 1"
SOURCES = {
    "uls_factors": _CLASS_1,
    "als_factors": _CLASS_1,
    "capacity_factor": "DNV-ST-0119 and DNV-OS-E301",
    "mooring_factor": _CLASS_1,
    "rope_factor": "DNV-OS-E301",
}
"""Of the default factors."""


@dataclass(frozen=True, eq=False, kw_only=True)
class MooringSettings(DesignLimits):
    """Limits and settings of the mooring checks; `FatigueSettings` describes them."""

    years: float = 25.0
    mooring: str | None = None
    mooring_diameter: float | None = None
    line_strength: tuple[LineSpecification, ...] = ()
    uls_factors: tuple[float, float] = (1.3, 1.75)
    als_factors: tuple[float, float] = (1.0, 1.1)
    capacity_factor: float = 0.95
    mooring_factor: float = 5.0
    rope_factor: float = 60.0
    broken_lines: str = "none"

    def __post_init__(self) -> None:
        factor_names = "capacity_factor", "mooring_factor", "rope_factor"
        # A negative limit of the air gap allows crests above the deck.
        limits = (name for name in self.given_limits if name != "air_gap_limit")
        for name in (*factor_names, "mooring_diameter", *limits):
            require_positive(name, getattr(self, name))
        for name in ("uls_factors", "als_factors"):
            factors = tuple(getattr(self, name))
            object.__setattr__(self, name, factors)  # the dataclass is frozen
            if len(factors) != 2 or not min(factors) > 0:
                raise ModelError(
                    f"the {name[:3].upper()} factors are {factors}; give two positive numbers, on "
                    "the mean and on the dynamic tension"
                )
        if self.broken_lines not in BROKEN_LINES:
            known = ", ".join(BROKEN_LINES)
            raise ModelError(f"broken lines is {self.broken_lines!r}; use one of {known}")
        _ = self.all_lines  # raises for an unknown component or a diameter that is too large

    @property
    def all_lines(self) -> LineSpecification:
        """What holds for every line that `line_strength` does not name."""
        return LineSpecification(lines=(), component=self.mooring, diameter=self.mooring_diameter)

    def source(self, name: str) -> str:
        """Return where the value of a factor comes from."""
        is_default = getattr(self, name) == getattr(MooringSettings, name)
        return SOURCES[name] if is_default else "given by the user"


STRENGTH_FILE = Schema(
    what="table of line strengths",
    sections={"": (TableSchema("lines", "rows", "lines", entries(LineSpecification), minimum=1),)},
)


def read_line_strength(path: str | Path) -> tuple[LineSpecification, ...]:
    """Read a table (.csv, .xlsx) with the columns Lines, Component, Diameter, MBL and others.

    Raises
    ------
    CaseError
        With all problems of the table.
    FormatError
        The file does not exist or is no table.
    """
    path = Path(path)
    if len(rows := table_rows(path)) < 2:
        raise FormatError(path, expected="headings, and lines with their strength below them")
    contents = read_table(STRENGTH_FILE, path, rows)
    specifications = contents.rows("rows", line_specification)
    contents.raise_problems()
    return specifications
