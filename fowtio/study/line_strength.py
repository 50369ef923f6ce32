"""The strength of mooring lines, as a study or a table of its own states it."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from typing import Any

from fowtio.errors import ModelError
from fowtio.study.schemas.kinds import TEXT, WORDS, choice, number
from fowtio.study.schemas.schema import TableSchema, entries, entry
from fowtio_model.loads.line_components import COMPONENTS

MAX_LINE_DIAMETER = 1.0  # m; a larger value is in mm or cm and would give a false pass
MAX_BREAKING_LOAD = 2e5  # kN; a larger value is in N
_LINES = replace(WORDS, read=lambda written, folder: tuple(re.findall(r"[^\s,;]+", written)))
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
    corrosion : float or None
        Loss of the diameter of a steel line [mm per year].
    source : str
        Of these values, for the report.

    Raises
    ------
    ModelError
        A value is not positive or not known, or half of a T-N curve is given.
    """

    lines: tuple[str, ...] = entry("Lines", _LINES, "numbers of the lines in the mooring file")
    component: str | None = entry("Component", choice(COMPONENTS), "kind of line", None)
    diameter: float | None = entry("Diameter", number("m", above=0), "nominal diameter", None)
    breaking_load: float | None = entry("MBL", number("kN", above=0), "breaking load", None)
    slope: float | None = entry("Slope", _POSITIVE, "m of the T-N curve N R^m = K", None)
    constant: float | None = entry("K", _POSITIVE, "K of the T-N curve", None)
    fatigue_factor: float | None = entry("DFF", _POSITIVE, "design fatigue factor", None)
    corrosion: float | None = entry(
        "Corrosion", number("mm/year", minimum=0), "loss of the diameter", None
    )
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


LINE_STRENGTH = TableSchema(
    "NStrength", "line_strength", "LINE STRENGTH", entries(LineSpecification)
)


def line_specification(line: int, breaking_load: float | None, **values: Any) -> LineSpecification:
    """Convert the MBL of a row from kN to N. Its `line` in the file is not needed."""
    return LineSpecification(breaking_load=breaking_load and 1e3 * breaking_load, **values)


def require_positive(name: str, value: float | None) -> None:
    """Raise ModelError if a setting is given and is not positive."""
    if value is not None and not value > 0:
        raise ModelError(f"the {name.replace('_', ' ')} is {value:g}; it must be positive")
