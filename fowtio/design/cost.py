"""Cost of the designs of a cost file (.cost): hull, moorings and anchors, item by item."""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path

from fowtio.design.cost_entries import CostFile, read_cost
from fowtio.errors import CaseError, Problem
from fowtio_model.describe import brief_repr
from fowtio_model.mooring.system import MooringState, MooringSystem
from fowtio_model.sizing.anchors import Anchor, drag_anchor, suction_pile
from fowtio_model.sizing.cost import CostItem, cost_items, total_cost
from fowtio_model.sizing.hull import Hull
from fowtio_model.sizing.lines import spread_mooring, state_under_thrust


@dataclass(frozen=True, eq=False, kw_only=True)
class DesignCost:
    """Cost of one design.

    Attributes
    ----------
    spread : MooringState
        Mooring lines under the thrust, the upwind one first.
    ballast : float
        [kg]
    """

    name: str
    hull: Hull
    spread: MooringState
    anchor: Anchor
    ballast: float
    items: tuple[CostItem, ...]

    @property
    def total(self) -> float:
        """Cost [EUR]."""
        return total_cost(self.items)


@dataclass(frozen=True, eq=False, kw_only=True)
class CostStudy:
    """Cost of the designs of a cost file.

    Attributes
    ----------
    thrust : float
        Steady thrust of the turbine [N].
    line : str
        Kind of mooring line.
    """

    path: Path
    title: str
    designs: tuple[DesignCost, ...]
    thrust: float
    line: str

    __repr__ = brief_repr

    @property
    def ranked(self) -> list[DesignCost]:
        """The designs, the cheapest first."""
        return sorted(self.designs, key=lambda d: d.total)


def cost_study(name: str | Path) -> CostStudy:
    """Costs of the designs of a cost file.

    Parameters
    ----------
    name : str or Path
        Path of a cost file, or name of one that comes with fowtio.

    Raises
    ------
    CaseError
        With all problems of the file, or all designs that cannot be built or moored.
    FormatError
        The file does not exist or is no cost file.

    Examples
    --------
    >>> from fowtio.design.cost import cost_study
    >>> {design.name: design.total for design in cost_study("tuscany").designs}
    """
    file = read_cost(name)
    designs, problems = [], []
    for row in file.designs:
        try:
            designs.append(_design_cost(file, **row))
        except ValueError as error:
            problems.append(Problem(f"design {row['name']!r}: {error}", file.path, row["line"]))
    if problems:
        raise CaseError(problems)
    return CostStudy(
        path=file.path,
        title=file.title,
        designs=tuple(designs),
        thrust=file.thrust,
        line=file.line_kind,
    )


def _ballast(file: CostFile, hull: Hull, mooring: MooringSystem) -> float:
    """Return the ballast [kg] that brings a hull to its draft; raise ValueError when it sinks."""
    # The hull carries the `hanging_fraction` of the lines' weight in water.
    line_mass = float((mooring.length * mooring.weight_per_length).sum()) / file.gravity
    carried = hull.steel_mass + file.turbine_mass + file.hanging_fraction * line_mass
    displaced = file.density * hull.volume
    if carried > displaced:
        raise ValueError(
            f"the mass of {carried / 1000.0:.0f} t exceeds the displacement of"
            f" {displaced / 1000.0:.0f} t; increase the draft or reduce the wall thickness"
        )
    return displaced - carried


def _design_cost(
    file: CostFile,
    *,
    name: str,
    diameter: float,
    radius: float,
    draft: float,
    anchor_radius: float,
    length: float,
    line: int,
) -> DesignCost:
    """Cost of one row of the table; raises ValueError for what cannot be built or held.

    `length` is that of a mooring line [m]. `line`, the row's line in the file, is not used.
    """
    hull = file.semisubmersible(diameter, radius, draft)
    frictionless = replace(file.line, seabed_friction=0.0)
    mooring = spread_mooring(hull.fairleads, anchor_radius, length, line=frictionless, **file.water)
    spread = state_under_thrust(mooring, file.thrust)

    # All anchors are sized for the load of the first line, which lies upwind.
    size_anchor = drag_anchor if file.anchor == "drag" else suction_pile
    uplift = max(float(spread.anchor_vertical[0]), 0.0)
    anchor = size_anchor(float(spread.anchor_horizontal[0]), uplift, file.soil, file.safety)
    ballast = _ballast(file, hull, mooring)
    items = cost_items(
        hull.plating,
        ballast,
        {file.line_kind: len(hull.fairleads) * length * file.line.mass_per_length},
        len(hull.fairleads) * anchor.mass,
        anchor=anchor.kind,
        prices=file.prices,
        layout=file.layout,
    )
    return DesignCost(
        name=name, hull=hull, spread=spread, anchor=anchor, ballast=ballast, items=items
    )
