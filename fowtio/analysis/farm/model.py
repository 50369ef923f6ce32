"""A farm as an immutable value."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import remainder, tau

import numpy as np

from fowtio.analysis.load_case import LoadCase, Operation
from fowtio.analysis.model import Model
from fowtio.analysis.provenance import StudyProvenance
from fowtio.errors import ModelError
from fowtio_model.describe import brief_repr
from fowtio_model.environment.current import Current
from fowtio_model.mooring.network import MooringSystem


@dataclass(frozen=True, eq=False, kw_only=True)
class Floater:
    """A floating turbine of a farm.

    Attributes
    ----------
    model : Model
        In its own axes. Its `mooring` holds this floater alone, and may be None.
    position : (2,) tuple of float
        Horizontal position of its origin in the axes of the farm [m].
    heading : float
        Direction of its x axis, counter-clockwise from that of the farm [rad].
    winds : mapping of str to Operation
        Its own wind and turbine state in the load cases with these names, in the axes of the farm.
    """

    name: str
    model: Model
    position: tuple[float, float]
    heading: float = 0.0
    winds: Mapping[str, Operation] = field(default_factory=dict)

    __repr__ = brief_repr

    def turned(self, direction: float) -> float:
        """Return a direction of the farm in the axes of the floater [rad]."""
        return remainder(direction - self.heading, tau) if self.heading else direction

    def own_case(self, case: LoadCase) -> LoadCase:
        """Return a load case in the axes of the floater, with its own wind."""
        # `winds` can give this floater another wind in a load case. The current remains the farm's.
        if operation := self.winds.get(case.name):
            in_farm_current = operation._replace(current=case.current)
            case = replace(case, **in_farm_current._asdict())
        if not self.heading:
            return case

        # Waves, current and wind are rotated into the axes of the floater.
        sea, *more_seas = (replace(sea, heading=self.turned(sea.heading)) for sea in case.seas)
        current: Current | None = case.current or self.model.current
        current = current and current.turned(self.turned)
        heading = self.turned(case.wind_heading)
        return replace(
            case, sea=sea, more_seas=tuple(more_seas), current=current, wind_heading=heading
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class Farm:
    """Floating turbines in the same water, and the moorings that they share.

    Attributes
    ----------
    mooring : MooringSystem or None
        Its floaters are placed at the positions and headings of `floaters`.

    Raises
    ------
    ModelError
        Names are repeated, or the floaters do not fit the moorings or each other's water.
    """

    floaters: tuple[Floater, ...]
    mooring: MooringSystem | None = None
    source: StudyProvenance | None = None

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        """Check the names and the water of the floaters, and place the floaters in the moorings."""
        object.__setattr__(self, "floaters", tuple(self.floaters))
        repeated = len(set(self.names)) < len(self.names)
        has_separator = any("." in name or ":" in name for name in self.names)
        if not self.names or repeated or has_separator:
            raise ModelError(
                f"the floaters are {self.names}; expected different names without . or :"
            )

        first = self.floaters[0]
        for floater in self.floaters:
            for name in ("depth", "density", "gravity"):
                value, other = getattr(floater.model, name), getattr(first.model, name)
                if not np.isclose(value, other, rtol=0.01):
                    raise ModelError(
                        f"the {name} is {value:g} at floater {floater.name} and {other:g} at "
                        f"{first.name}; one wave field needs the same water at all floaters"
                    )

        if self.mooring is not None:
            if (count := len(self.mooring.floater_origin)) != len(self.floaters):
                raise ModelError(
                    f"the moorings hold {count} floaters, the farm has {len(self.names)}"
                )
            object.__setattr__(self, "mooring", replace(self.mooring, **placement(self.floaters)))

    @property
    def names(self) -> tuple[str, ...]:
        """The names of the floaters."""
        return tuple(floater.name for floater in self.floaters)


def placement(floaters: Sequence[Floater]) -> dict:
    """Return the fields of a `MooringSystem` that place its floaters."""
    return {
        "floater_origin": np.array([(*floater.position, 0.0) for floater in floaters]),
        "floater_heading": np.array([floater.heading for floater in floaters]),
    }
