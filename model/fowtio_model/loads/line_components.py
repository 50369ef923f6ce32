"""Chain, wire rope and fibre rope: mass, strength and fatigue curve over the nominal diameter.

Source: MoorPy, version 1.3, for R4 chain, spiral strand and fibre ropes; OrcaFlex manual,
"Rope/wire: properties", for six-strand wire rope with a wire core; DNV-OS-E301, for fatigue.

Theory: docs/how-to/design_loads.md#strength-of-the-lines
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.loads.sn_curves import (
    MEGAPASCAL,
    SNCurve,
    mooring_area,
    mooring_stress_curve,
    tension_curve,
)

_STEEL_DENSITY = 2500.0  # kg/m³ of the displaced volume; fibres have up to 1450, wire rope 4800
_WIRE_STIFFNESS = 1e7  # EA over mass [N m/kg]; chain has 4e6 to 7e6, wire rope 1e7 to 2e7
_FIBRES = {"hmpe": 975.0, "nylon": 1140.0, "polyester": 1380.0}  # kg/m³


@dataclass(frozen=True)
class Component:
    """A kind of mooring line with the nominal diameter d [m].

    Attributes
    ----------
    mass : float
        Mass per length in air over d² [kg/m³].
    strength : (float, float)
        The minimum breaking load (MBL) is a d² + b d³ [N].
    source : str
        Where the MBL is published.
    """

    label: str
    mass: float
    strength: tuple[float, float]
    source: str = "MoorPy 1.3"

    def breaking_load(self, diameter: float) -> float:
        """Return the MBL [N] of a new line."""
        return diameter**2 * (self.strength[0] + self.strength[1] * diameter)

    def diameter(self, mass_per_length: float) -> float:
        """Return the nominal diameter [m] of a line with a mass in air [kg/m]."""
        return float(np.sqrt(mass_per_length / self.mass))


_GRADE_R4 = "grade R4 in MoorPy 1.3"
COMPONENTS = {
    "studless_chain": Component("studless chain", 20.0e3, (1.21e9, -2.19e9), _GRADE_R4),
    "studlink_chain": Component("studlink chain", 21.9e3, (1.21e9, -2.19e9), _GRADE_R4),
    "six_strand_wire": Component("six-strand wire", 3990.0, (633e6, 0.0), "OrcaFlex manual"),
    "spiral_strand_wire": Component("spiral strand wire", 5293.0, (1022e6, 0.0)),
    "polyester": Component("polyester rope", 679.0, (308e6, 0.0)),
    "nylon": Component("nylon rope", 585.0, (207e6, 230e6)),
    "hmpe": Component("HMPE rope", 496.0, (580e6, 651e6)),
}
ROPES = tuple(_FIBRES)


def likely_component(mass_per_length: float, diameter: float, axial_stiffness: float) -> str:
    """Return the key of `COMPONENTS` that fits a line of a `MooringSystem` best."""
    density = mass_per_length / (np.pi / 4 * diameter**2) if diameter else np.inf
    if density < _STEEL_DENSITY:
        return min(_FIBRES, key=lambda name: abs(_FIBRES[name] - density))
    is_wire = axial_stiffness / mass_per_length > _WIRE_STIFFNESS
    return "spiral_strand_wire" if is_wire else "studless_chain"


def fatigue_curve(
    component: str, diameter: float, breaking_load: float
) -> tuple[SNCurve, float] | None:
    """Return the curve of DNV-OS-E301, and the tension [N] per Pa of its stress range.

    The standard has no curve for nylon and HMPE; the result is then None.

    Source: DNV-OS-E301.
    """
    if component not in ROPES:
        return mooring_stress_curve(component), mooring_area(component, diameter)
    if component == "polyester":
        # This curve is over tension / MBL, so one MBL takes the place of 1 MPa.
        curve = tension_curve("DNV-OS-E301 polyester", slope=13.46, constant=0.259)
        return curve, breaking_load / MEGAPASCAL
    return None
