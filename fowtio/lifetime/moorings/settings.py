"""What the user says about the moorings: safety factors, and the strength of the lines."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Any

from fowtio.errors import FormatError, ModelError
from fowtio.study.load_case_table import table_rows
from fowtio.study.schemas.kinds import TEXT, WORDS, choice, number
from fowtio.study.schemas.schema import Schema, TableSchema, entries, entry, read_table
from fowtio.study.study_file import DesignLimits
from model.sizing.components import COMPONENTS

MAX_LINE_DIAMETER = 1.0  # m; a larger value is in mm or cm and would give a false pass
MAX_BREAKING_LOAD = 2e5  # kN; a larger value is in N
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
_POSITIVE = number(above=0)


@dataclass(frozen=True, kw_only=True)
class LineSpecification:
    """The strength of some mooring lines. What is None is assumed from the mooring file.

    Attributes
    ----------
    lines : tuple of str
        Their names or numbers in the mooring file.
    component : str or None
        studless_chain, studlink_chain, six_strand_wire, spiral_strand_wire, polyester, nylon, hmpe.
    diameter, breaking_load : float or None
        Nominal diameter [m] and minimum breaking load (MBL) [N].
    slope, constant : float or None
        T-N curve N R^slope = constant, where R is the tension range over the MBL.
    fatigue_factor : float or None
        Design fatigue factor.
    source : str
        Of these values, for the report.

    Raises
    ------
    ModelError
        A value is not positive or not known, or half of a T-N curve is given.
    """

    lines: tuple[str, ...] = entry("Lines", WORDS, "numbers of the lines in the mooring file")
    component: str | None = entry("Component", choice(COMPONENTS), "kind of line", None)
    diameter: float | None = entry("Diameter", number("m", above=0), "nominal diameter", None)
    breaking_load: float | None = entry("MBL", number("kN", above=0), "breaking load", None)
    slope: float | None = entry("Slope", _POSITIVE, "m of the T-N curve N R^m = K", None)
    constant: float | None = entry("K", _POSITIVE, "K of that curve", None)
    fatigue_factor: float | None = entry("DFF", _POSITIVE, "design fatigue factor", None)
    source: str = entry("Source", TEXT, "origin of the values", "given by the user")

    def __post_init__(self) -> None:
        object.__setattr__(self, "lines", tuple(map(str, self.lines)))
        for name in ("diameter", "breaking_load", "slope", "constant", "fatigue_factor"):
            require_positive(name, getattr(self, name))
        if self.component not in (None, *COMPONENTS):
            known = ", ".join(COMPONENTS)
            raise ModelError(f"unknown mooring component {self.component!r}; use one of {known}")
        if self.diameter and self.diameter > MAX_LINE_DIAMETER:
            raise ModelError(
                f"the mooring diameter is {self.diameter:g} m; give it in metres, up to "
                f"{MAX_LINE_DIAMETER:g}"
            )
        if self.breaking_load and self.breaking_load > 1e3 * MAX_BREAKING_LOAD:
            raise ModelError(
                f"the MBL is {self.breaking_load / 1e3:g} kN, expected up to "
                f"{MAX_BREAKING_LOAD:g} kN; check its unit"
            )
        if (self.slope is None) != (self.constant is None):
            raise ModelError("a T-N curve needs both Slope and K")


@dataclass(frozen=True, eq=False, kw_only=True)
class MooringSettings(DesignLimits):
    """Limits and settings of the mooring checks; `FatigueSettings` describes them."""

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
        for name in (*factor_names, "mooring_diameter", *self.given_limits):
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

    def specification(line: int, breaking_load: float | None, **values: Any) -> LineSpecification:
        """Convert the MBL of a row from kN to N. Its `line` in the file is not needed."""
        return LineSpecification(breaking_load=breaking_load and 1e3 * breaking_load, **values)

    specifications = contents.rows("rows", specification)
    contents.raise_problems()
    return specifications


def require_positive(name: str, value: float | None) -> None:
    """Raise ModelError if a setting is given and is not positive."""
    if value is not None and not value > 0:
        raise ModelError(f"the {name.replace('_', ' ')} is {value:g}; it must be positive")
