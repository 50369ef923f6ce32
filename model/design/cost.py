"""What a floating foundation costs to make: steel, ballast, welding, paint, mooring lines and
anchors ([1], section 8.3.1).

The account holds what follows from dimensions, without towing, installation and turbine. Standard
plates are joined by welds as wide as the plates are thick.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from model.design.floating import steel_parts
from model.design.hull import STEEL_DENSITY, Semisubmersible

# submerged arc welding, double K butt weld (Zhou et al. 2021, in [1] eq. 8.5): minutes per metre at
# a
# width in mm
WELD_RATE, WELD_POWER = 0.1053, 1.94
EXTRA_TIME = 0.3  # T3 over T2: slag, electrodes, turning


@dataclass(frozen=True, kw_only=True)
class Prices:
    """Prices; the defaults are those of [1], table 24.

    Attributes
    ----------
    steel, concrete, chain, wire, drag_anchor, pile : float
        [EUR/kg]
    labour : float
        [EUR/h]
    paint : float
        [EUR/m²]
    """

    steel: float = 0.5
    concrete: float = 0.1
    labour: float = 17.05
    chain: float = 2.0
    wire: float = 1.60
    drag_anchor: float = 6.706
    pile: float = 10.250
    paint: float = 12.5


@dataclass(frozen=True, kw_only=True)
class Plating:
    """Steel surfaces of one thickness, of one hull or of an array (...).

    Attributes
    ----------
    area : (...) array
        [m²]
    thickness : (...) array
        [m]
    """

    name: str
    area: float | np.ndarray
    thickness: float | np.ndarray

    @property
    def mass(self) -> float | np.ndarray:
        """Mass of the steel (...) [kg]."""
        return STEEL_DENSITY * self.area * self.thickness


@dataclass(frozen=True, kw_only=True)
class PlateLayout:
    """Plates as delivered, and how they are joined.

    Attributes
    ----------
    length, width : float
        [m]
    difficulty : float
        C1 Θ of [1], equation 8.4 [-].
    """

    length: float = 10.0
    width: float = 4.0
    difficulty: float = 1.0

    @property
    def seam(self) -> float:
        """Weld per area [m/m²]: neighbouring plates share their edges."""
        return (self.length + self.width) / (self.length * self.width)


def hull_plating(hull: Semisubmersible) -> tuple[Plating, ...]:
    """Return the steel of a hull by part, with the areas in the middle of the plates.

    Parameters
    ----------
    hull : Semisubmersible
        One hull or an array (...).

    Returns
    -------
    tuple of Plating
        Offset columns, heave plates, central column, pontoons and braces; their masses add up to
        the hull's steel.
    """
    walls = {
        "Side columns": hull.column_wall,
        "Heave plates": hull.column_wall,
        "Main column": hull.central_wall,
        "Braces": hull.brace_wall,
    }
    steel = steel_parts(hull)
    mass = {name: sum(p.mass for p in steel if p.name == name) for name in walls}
    return tuple(
        Plating(name=name, area=mass[name] / (STEEL_DENSITY * wall), thickness=wall)
        for name, wall in walls.items()
    )


@dataclass(frozen=True, kw_only=True)
class WeldTimes:
    """Times of fabrication [min]: preparation T1, welding T2, additional work T3."""

    preparation: float | np.ndarray
    welding: float | np.ndarray
    additional: float | np.ndarray

    @property
    def hours(self) -> float | np.ndarray:
        """Their sum [h]."""
        return (self.preparation + self.welding + self.additional) / 60


def weld_times(plating: Sequence[Plating], layout: PlateLayout | None = None) -> WeldTimes:
    """Return the times of welding.

    T1 = C1 Θ √(k ρ V) for the k plates of each part; T2 = Σ C2 a^m L with the weld's width a [mm]
    that of the plate.

    References
    ----------
    [1], equations 8.4 and 8.5.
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
    quantity : float or (...) array
    unit : str
        Of the quantity.
    price : float
        Per unit [EUR].
    """

    name: str
    quantity: float | np.ndarray
    unit: str
    price: float

    @property
    def cost(self) -> float | np.ndarray:
        """Cost [EUR]."""
        return self.quantity * self.price


def cost_items(
    plating: Sequence[Plating],
    ballast: float | np.ndarray,
    mooring_mass: float | np.ndarray,
    anchor_mass: float | np.ndarray,
    *,
    line: str = "chain",
    anchor: str = "drag",
    prices: Prices | None = None,
    layout: PlateLayout | None = None,
) -> tuple[CostItem, ...]:
    """Return the account of a foundation.

    Parameters
    ----------
    plating : sequence of Plating
        Steel of the hull.
    ballast, mooring_mass, anchor_mass : float or (...) array
        Total masses [kg].
    line : {"chain", "wire"}
    anchor : {"drag", "suction pile"}

    Raises
    ------
    ValueError
        For an unknown line or anchor.

    References
    ----------
    [1], equation 8.6.
    """
    prices = prices or Prices()
    lines = {"chain": prices.chain, "wire": prices.wire}
    anchors = {"drag": prices.drag_anchor, "suction pile": prices.pile}
    for value, known, kind in ((line, lines, "line"), (anchor, anchors, "anchor")):
        if value not in known:
            raise ValueError(f"unknown {kind} {value!r}; use one of {', '.join(known)}")
    rows = (
        ("Steel of the hull", sum(p.mass for p in plating), "kg", prices.steel),
        ("Concrete ballast", ballast, "kg", prices.concrete),
        ("Welding", weld_times(plating, layout).hours, "h", prices.labour),
        ("Paint", sum(p.area for p in plating), "m2", prices.paint),
        (f"Mooring lines ({line})", mooring_mass, "kg", lines[line]),
        (f"Anchors ({anchor})", anchor_mass, "kg", anchors[anchor]),
    )
    return tuple(
        CostItem(name=name, quantity=quantity, unit=unit, price=price)
        for name, quantity, unit, price in rows
    )


def total_cost(items: Sequence[CostItem]) -> float | np.ndarray:
    """Return the sum of an account.

    Returns
    -------
    float or (...) array
        [EUR]
    """
    return sum(item.cost for item in items)
