"""Sizing of drag-embedded anchors and suction piles for the load of a mooring line.

Both follow curves of the ultimate holding capacity fitted to soils, for preliminary design. A pile
takes uplift, a drag anchor does not.

Source: Source thesis, which the comments call [1].

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.sizing.hull import STEEL_DENSITY

SAFETY = 1.5  # on the largest tension at the anchor ([1], section 8.1.1)
UPLIFT_TOLERANCE = 0.01  # of the horizontal load: rounding of a line that just rests on the seabed
# UHC [kN] = a (W [t])^b: Vryhof manual, Stevpris Mk5 as in [1]; Mk6 as in MoorPy 1.2 (MoorProps)
DRAG_SOILS = {
    "mk5_very_soft_clay": (392.28, 0.92),
    "mk6_soft_clay": (509.96, 0.93),
    "mk6_medium_clay": (701.49, 0.93),
    "mk6_sand": (904.21, 0.92),
}
# L [m], D [m], t [mm] = c (UHC [kN])^d: ABS report on floating wind turbines, as in [1], table 23,
# and MoorPy 1.2
PILE_SOILS = {
    "medium_clay": ((0.5166, 0.3995), (0.1260, 0.3561), (0.8398, 0.3561)),
    "soft_clay": ((1.1161, 0.3442), (0.3095, 0.2798), (2.0580, 0.2803)),
}


@dataclass(frozen=True, kw_only=True)
class Anchor:
    """One anchor.

    Attributes
    ----------
    kind : {"drag", "suction pile"}
    capacity : float
        Ultimate holding capacity [N].
    mass : float
        Mass of the steel [kg].
    length, diameter, wall : float, optional
        Dimensions of a pile [m].
    """

    kind: str
    soil: str
    capacity: float
    mass: float
    length: float | None = None
    diameter: float | None = None
    wall: float | None = None


def drag_anchor(
    horizontal: float,
    vertical: float = 0.0,
    soil: str = "mk5_very_soft_clay",
    safety: float = SAFETY,
) -> Anchor:
    """Return the drag-embedded anchor that holds a line.

    Source: Source thesis, equation 8.1, inverted.

    Parameters
    ----------
    horizontal, vertical : float
        Largest load at the anchor [N], vertical upwards.
    soil : str
        A key of DRAG_SOILS.
    safety : float
        Factor on the load [-].

    Raises
    ------
    ValueError
        For uplift, which this kind of anchor does not hold, for an unknown soil, and for a load
        that is not positive.
    """
    load = _design_load(horizontal, vertical, safety)
    if vertical > UPLIFT_TOLERANCE * horizontal:
        raise ValueError(
            f"the line pulls a drag anchor up with {vertical / 1e3:.1f} kN (horizontal "
            f"{horizontal / 1e3:.1f} kN): it holds no uplift; lengthen the line until some of it "
            "rests on the seabed, or take a suction pile"
        )
    return Anchor(kind="drag", soil=soil, capacity=load, mass=float(drag_anchor_mass(load, soil)))


def drag_anchor_mass(capacity: ArrayLike, soil: str = "mk5_very_soft_clay") -> np.ndarray:
    """Return the mass of drag anchors, from the fit capacity [kN] = a (mass [t])^b.

    Source: Source thesis, equation 8.1.

    Parameters
    ----------
    capacity : (...) array
        Ultimate holding capacity [N].
    soil : str
        A key of DRAG_SOILS.

    Returns
    -------
    (...) array
        Mass of each anchor [kg].
    """
    a, b = _soil_curve(soil, DRAG_SOILS, "drag anchors")
    return 1e3 * (np.asarray(capacity) / 1e3 / a) ** (1 / b)


def suction_pile(
    horizontal: float, vertical: float = 0.0, soil: str = "medium_clay", safety: float = SAFETY
) -> Anchor:
    """Return the suction pile that holds a line; its mass is that of the shell.

    Source: Source thesis, equation 8.2.

    Parameters
    ----------
    horizontal, vertical : float
        Largest load at the anchor [N].
    soil : str
        A key of PILE_SOILS.
    safety : float
        Factor on the resultant [-].

    Raises
    ------
    ValueError
        For an unknown soil and for a load that is not positive.
    """
    load = _design_load(horizontal, vertical, safety)
    length, diameter, wall, mass = (float(x) for x in suction_pile_size(load, soil))
    return Anchor(
        kind="suction pile",
        soil=soil,
        capacity=load,
        mass=mass,
        length=length,
        diameter=diameter,
        wall=wall,
    )


def suction_pile_size(
    capacity: ArrayLike, soil: str = "medium_clay"
) -> tuple[np.ndarray, np.ndarray, np.ndarray, np.ndarray]:
    """Return the dimensions of suction piles, each from a fit c (capacity [kN])^d.

    Source: Source thesis, equation 8.2 and table 23.

    Parameters
    ----------
    capacity : (...) array
        Ultimate holding capacity [N].
    soil : str
        A key of PILE_SOILS.

    Returns
    -------
    length, diameter, wall : (...) array
        Length, outer diameter and wall thickness [m].
    mass : (...) array
        Mass of the shell [kg].
    """
    curves = _soil_curve(soil, PILE_SOILS, "suction piles")
    length, diameter, wall = (c * (np.asarray(capacity) / 1e3) ** d for c, d in curves)
    wall = wall * 1e-3  # the fit gives millimetres
    return length, diameter, wall, STEEL_DENSITY * np.pi * (diameter - wall) * wall * length


def _soil_curve[Curve](soil: str, table: dict[str, Curve], kind: str) -> Curve:
    if soil not in table:
        raise ValueError(f"no curve for {kind} in {soil!r}; there are {', '.join(table)}")
    return table[soil]


def _design_load(horizontal: float, vertical: float, safety: float) -> float:
    """Return the resultant load [N] times the safety factor; raise ValueError unless positive."""
    load = safety * float(np.hypot(horizontal, vertical))
    if not (load > 0 and np.isfinite(load)):
        raise ValueError(
            f"the anchor's load is {load:g} N; give the largest tension of the line there"
        )
    return load
