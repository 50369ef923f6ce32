"""Manufacturing cost of hull, ballast, mooring lines and anchors.

The account holds what follows from dimensions, without towing, installation and turbine. Standard
plates are joined by welds as wide as the plates are thick.

Source: Source thesis, section 8.3.1 (the comments call it [1]).

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import cycle

import numpy as np

from fowtio_model.mooring.system import MooringState
from fowtio_model.sizing.anchors import DRAG_SOILS, PILE_SOILS, drag_anchor_mass, suction_pile_size
from fowtio_model.sizing.floater import MooredHull
from fowtio_model.sizing.hull import Plating
from fowtio_model.sizing.station_keeping import LineSection
from fowtio_model.turbine.structure.tube import TowerTube

# submerged arc welding, double K butt weld (Zhou et al. 2021, in [1] eq. 8.5): minutes per metre at
# a width in mm
WELD_RATE, WELD_POWER = 0.1053, 1.94
EXTRA_TIME = 0.3  # T3 over T2: slag, electrodes, turning


@dataclass(frozen=True, kw_only=True)
class Prices:
    """Prices; the defaults are those of the source thesis, table 24.

    Attributes
    ----------
    steel, concrete, chain, wire, drag_anchor, pile : float
        Price per mass [EUR/kg].
    polyester : float
        Price per mass [EUR/kg]; MoorPy 1.3 has 10.4 USD/kg.
    labour : float
        Hourly rate of welding [EUR/h].
    paint : float
        Price per area of plating [EUR/m²].
    """

    steel: float = 0.5
    concrete: float = 0.1
    labour: float = 17.05
    chain: float = 2.0
    wire: float = 1.60
    polyester: float = 10.0
    drag_anchor: float = 6.706
    pile: float = 10.250
    paint: float = 12.5


@dataclass(frozen=True, kw_only=True)
class PlateLayout:
    """Plates as delivered, and how they are joined.

    Attributes
    ----------
    length, width : float
        Size of one plate [m].
    difficulty : float
        C1 Θ of the source thesis, equation 8.4 [-].
    """

    length: float = 10.0
    width: float = 4.0
    difficulty: float = 1.0

    @property
    def seam(self) -> float:
        """Weld per area [m/m²]: neighbouring plates share their edges."""
        return (self.length + self.width) / (self.length * self.width)


@dataclass(frozen=True, kw_only=True)
class WeldTimes:
    """Times of fabrication [min]: preparation T1, welding T2, additional work T3."""

    preparation: float
    welding: float
    additional: float

    @property
    def hours(self) -> float:
        """Their sum [h]."""
        return (self.preparation + self.welding + self.additional) / 60


def weld_times(plating: Sequence[Plating], layout: PlateLayout | None = None) -> WeldTimes:
    """Return the times of welding.

    The preparation takes T1 = C1 Θ √(k ρ V) for each part, with the difficulty C1 Θ and k plates of
    the total mass ρ V. The welding takes T2 = Σ C2 a^m L for seams of the length L, whose width a
    [mm] is the plate thickness.

    Source: Source thesis, equations 8.4 and 8.5.
    """
    layout = layout or PlateLayout()
    plates = [np.ceil(p.area / (layout.length * layout.width)) for p in plating]
    preparation = sum(
        layout.difficulty * np.sqrt(k * p.mass) for k, p in zip(plates, plating, strict=True)
    )
    welding = sum(
        WELD_RATE * (1e3 * p.thickness) ** WELD_POWER * layout.seam * p.area for p in plating
    )
    return WeldTimes(preparation=preparation, welding=welding, additional=EXTRA_TIME * welding)


@dataclass(frozen=True, kw_only=True)
class CostItem:
    """One line of the account.

    Attributes
    ----------
    price : float
        Per unit [EUR].
    """

    name: str
    quantity: float
    unit: str
    price: float

    @property
    def cost(self) -> float:
        """Cost [EUR]."""
        return self.quantity * self.price


def cost_items(
    plating: Sequence[Plating],
    ballast: float,
    lines: Mapping[str, float],
    anchor_mass: float,
    *,
    water_ballast: float = 0.0,
    anchor: str = "drag",
    prices: Prices | None = None,
    layout: PlateLayout | None = None,
) -> tuple[CostItem, ...]:
    """Return the cost items of a foundation: steel, ballast, welding, paint, lines and anchors.

    Source: Source thesis, equation 8.6.

    Parameters
    ----------
    plating : sequence of Plating
        The walls of the hull. Those of concrete are priced by their material alone.
    ballast, anchor_mass : float
        Total masses [kg].
    water_ballast : float
        The part of the ballast that is water, and costs nothing [kg]. The rest is concrete.
    lines : mapping
        Total mass [kg] of "chain", "wire" or "polyester".
    anchor : {"drag", "suction pile"}
        The kind of anchor, which selects its price.
    prices : Prices, optional
        Unit prices; by default those of the source thesis.
    layout : PlateLayout, optional
        Size of the plates, which sets the length of the welds.

    Raises
    ------
    ValueError
        For an unknown line or anchor.
    """
    prices = prices or Prices()
    materials = {"chain": prices.chain, "wire": prices.wire, "polyester": prices.polyester}
    anchors = {"drag": prices.drag_anchor, "suction pile": prices.pile}
    for line in lines:
        if line not in materials:
            raise ValueError(f"unknown line {line!r}; use one of {', '.join(materials)}")
    if anchor not in anchors:
        raise ValueError(f"unknown anchor {anchor!r}; use one of {', '.join(anchors)}")

    steel = [p for p in plating if not p.is_concrete]
    bulk_materials = (
        ("Concrete of the hull", sum(p.mass for p in plating if p.is_concrete), prices.concrete),
        ("Concrete ballast", ballast - water_ballast, prices.concrete),
        ("Sea water ballast", water_ballast, 0.0),
    )
    rows = (
        ("Steel of the hull", sum(p.mass for p in steel), "kg", prices.steel),
        *((name, mass, "kg", price) for name, mass, price in bulk_materials if mass > 1e-3),
        ("Welding", weld_times(steel, layout).hours, "h", prices.labour),
        ("Paint", sum(p.area for p in steel), "m2", prices.paint),
        *((f"Mooring lines ({line})", mass, "kg", materials[line]) for line, mass in lines.items()),
        (f"Anchors ({anchor})", anchor_mass, "kg", anchors[anchor]),
    )
    return tuple(
        CostItem(name=name, quantity=quantity, unit=unit, price=price)
        for name, quantity, unit, price in rows
    )


def anchor_design_load(floater: MooredHull, loaded: MooringState, safety: float) -> float:
    """Return the load [N] of the source thesis: a factor times the largest steady tension."""
    return safety * float(loaded.anchor_tension[floater.anchored].max())


def anchor_kind(line_kind: str, preferred: str = "drag") -> str:
    """Return "drag" or "pile". Tendons and taut legs pull upwards, so they always have piles."""
    return "pile" if line_kind in ("tendon", "taut") else preferred


def floater_cost(
    floater: MooredHull,
    sections: Sequence[LineSection],
    line_kind: str,
    capacity: float,
    *,
    anchor: str = "drag",
    soil: str = "mk5_very_soft_clay",
    prices: Prices | None = None,
    layout: PlateLayout | None = None,
) -> tuple[CostItem, ...]:
    """Return the cost items of a moored hull with its anchors.

    Parameters
    ----------
    floater : MooredHull
        The ballasted hull with its moorings.
    sections : sequence of LineSection
        The sections of one leg, from the anchor to the fairlead, or those of all lines.
    line_kind : {"chain", "wire", "tendon", "taut", "semi_taut"}
        The kind of mooring system.
    capacity : float
        Ultimate holding capacity of each anchor [N].
    soil : str
        A key of `DRAG_SOILS` or `PILE_SOILS`. Anchors of the other kind stand in soft clay.
    prices : Prices, optional
        Unit prices; by default those of the source thesis.
    layout : PlateLayout, optional
        Size of the plates, which sets the length of the welds.
    anchor : {"drag", "pile"}
        Tendons and taut legs pull upwards, so they have suction piles in any case.
    """
    if anchor_kind(line_kind, anchor) == "drag":
        anchor_mass = drag_anchor_mass(capacity, soil if soil in DRAG_SOILS else "mk6_soft_clay")
    else:
        pile_soil = soil if soil in PILE_SOILS else "soft_clay"
        *_, anchor_mass = suction_pile_size(capacity, pile_soil)
        anchor = "suction pile"

    # The lines are numbered leg by leg, so the sections repeat.
    line_masses = floater.mooring.length * floater.mooring.mass_per_length
    by_material: dict[str, float] = defaultdict(float)
    for section, mass in zip(cycle(sections), line_masses.tolist()):
        by_material[section.kind] += mass
    return cost_items(
        floater.hull.plating,
        floater.ballast_mass,
        by_material,
        floater.anchored.sum() * float(anchor_mass),
        water_ballast=floater.ballast.water_mass,
        anchor=anchor,
        prices=prices,
        layout=layout,
    )


def tower_cost(
    tube: TowerTube, prices: Prices | None = None, layout: PlateLayout | None = None
) -> CostItem:
    """Return the cost of a tower, whose material, welding and paint are priced as a hull's."""
    diameter, wall = ((values[1:] + values[:-1]) / 2 for values in (tube.diameter, tube.wall))
    areas = np.pi * (diameter - wall) * np.diff(tube.height)
    cans = [
        Plating(name="tower", area=area, thickness=thickness, density=tube.density)
        for area, thickness in zip(areas.tolist(), wall.tolist(), strict=True)
    ]
    items = cost_items(cans, ballast=0.0, lines={}, anchor_mass=0.0, prices=prices, layout=layout)
    mass = sum(can.mass for can in cans)
    return CostItem(name="Tower", quantity=mass, unit="kg", price=total_cost(items) / mass)


def total_cost(items: Sequence[CostItem]) -> float:
    """Return the sum of an account [EUR]."""
    return sum(item.cost for item in items)
