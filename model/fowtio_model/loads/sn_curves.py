"""S-N curves of welds and moorings, and what thickness and misalignment do to them.

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

MISALIGNMENT = 0.15  # between the plates of a girth weld, over their thickness
INHERENT_MISALIGNMENT = {"D": 0.05}  # the part of it that an S-N curve includes, by detail
MEGAPASCAL = 1e6


@dataclass(frozen=True, eq=False, kw_only=True)
class SNCurve:
    """S-N curve: N = 10^intercept S^-slope cycles to failure at a stress range S in MPa.

    Attributes
    ----------
    slope, intercept : float
        Parameters of the steep part, at large ranges.
    second_slope, second_intercept : float or None
        Parameters of the part with more cycles; None for a curve of one slope.
    reference_thickness : float
        Wall thickness [m] above which the `thickness_factor` applies.

    Raises
    ------
    ValueError
        For a slope that is not positive, or a second slope without its intercept.
    """

    name: str
    slope: float
    intercept: float
    second_slope: float | None = None
    second_intercept: float | None = None
    thickness_exponent: float = 0.0
    reference_thickness: float = 0.025

    def __post_init__(self) -> None:
        if not (self.slope > 0 and (self.second_slope is None or self.second_slope > 0)):
            raise ValueError(f"curve {self.name}: slopes must be positive")
        if (self.second_slope is None) != (self.second_intercept is None):
            raise ValueError(
                f"curve {self.name}: the second slope needs its intercept, and the other way round"
            )

    @property
    def knee(self) -> float:
        """Stress range [Pa] at which the two parts meet; 0 for one slope."""
        if self.second_slope is None or self.second_intercept is None:
            return 0.0
        exponent = (self.second_intercept - self.intercept) / (self.second_slope - self.slope)
        return MEGAPASCAL * 10**exponent


# DNV-RP-C203 (2016 and 2019), tables 2-1 (air), 2-2 (sea water with cathodic protection) and 2-4
# (free corrosion): slope, intercepts in air, at sea and with free corrosion, second intercept with
# slope 5, thickness exponent in air and at sea.
_CLASSES = {
    "B1": (4.0, 15.117, 14.917, 12.436, 17.146, 0.0),
    "B2": (4.0, 14.885, 14.685, 12.262, 16.856, 0.0),
    "C": (3.0, 12.592, 12.192, 12.115, 16.320, 0.05),
    "C1": (3.0, 12.449, 12.049, 11.972, 16.081, 0.10),
    "C2": (3.0, 12.301, 11.901, 11.824, 15.835, 0.15),
    "D": (3.0, 12.164, 11.764, 11.687, 15.606, 0.20),
    "E": (3.0, 12.010, 11.610, 11.533, 15.350, 0.20),
    "F": (3.0, 11.855, 11.455, 11.378, 15.091, 0.25),
    "F1": (3.0, 11.699, 11.299, 11.222, 14.832, 0.25),
    "F3": (3.0, 11.546, 11.146, 11.068, 14.576, 0.25),
    "G": (3.0, 11.398, 10.998, 10.921, 14.330, 0.25),
    "W1": (3.0, 11.261, 10.861, 10.784, 14.101, 0.25),
    "W2": (3.0, 11.107, 10.707, 10.630, 13.845, 0.25),
    "W3": (3.0, 10.970, 10.570, 10.493, 13.617, 0.25),
}
# Table 2-4 has other thickness exponents for these classes.
_CORROSION_EXPONENTS = {"C": 0.15, "C1": 0.15}
DETAILS = tuple(_CLASSES)
ENVIRONMENTS = ("air", "seawater", "free_corrosion")
# DNV-OS-E301 (2010), table F1: slope and a of N = a S^-slope.
_MOORING_STRESS = {
    "studlink_chain": (3.0, 1.2e11),
    "studless_chain": (3.0, 6.0e10),
    "six_strand_wire": (4.0, 3.4e14),
    "spiral_strand_wire": (4.8, 1.7e17),
}


def sn_curve(detail: str, environment: str = "air") -> SNCurve:
    """Return an S-N curve of DNV-RP-C203 (2016).

    The curves hold up to the edition of 2021. The edition of 2024 changed the B and C curves.

    Source: DNV-RP-C203.

    Parameters
    ----------
    detail : str
        Class of the weld, B1 to W3.
    environment : str
        One of ENVIRONMENTS; with free corrosion the curve has one slope.

    Raises
    ------
    ValueError
        For an unknown name.
    """
    if detail not in _CLASSES:
        raise ValueError(f"unknown S-N curve {detail!r}; DNV-RP-C203 has {', '.join(_CLASSES)}")
    if environment not in ENVIRONMENTS:
        raise ValueError(
            f"unknown environment {environment!r}; use one of {', '.join(ENVIRONMENTS)}"
        )
    slope, *intercepts, exponent = _CLASSES[detail]
    air_intercept, sea_intercept, corrosion_intercept, second_intercept = intercepts
    name = f"DNV-RP-C203 {detail}, {environment.replace('_', ' ')}"
    if environment == "free_corrosion":
        exponent = _CORROSION_EXPONENTS.get(detail, exponent)
        return SNCurve(
            name=name, slope=3.0, intercept=corrosion_intercept, thickness_exponent=exponent
        )
    return SNCurve(
        name=name,
        slope=slope,
        intercept=air_intercept if environment == "air" else sea_intercept,
        second_slope=5.0,
        second_intercept=second_intercept,
        thickness_exponent=exponent,
    )


def mooring_stress_curve(component: str) -> SNCurve:
    """Return an S-N curve of DNV-OS-E301 for the nominal stress of a mooring component.

    Source: DNV-OS-E301.

    Raises
    ------
    ValueError
        For an unknown component.
    """
    if component not in _MOORING_STRESS:
        raise ValueError(
            f"unknown mooring component {component!r}; use one of {', '.join(_MOORING_STRESS)}"
        )
    slope, a = _MOORING_STRESS[component]
    return SNCurve(
        name=f"DNV-OS-E301 {component.replace('_', ' ')}", slope=slope, intercept=float(np.log10(a))
    )


def tension_curve(name: str, slope: float, constant: float) -> SNCurve:
    """Return the T-N curve N R^slope = constant; R, tension range over MBL, stands for S in MPa.

    Source: API RP 2SK, fatigue analysis.
    """
    return SNCurve(name=name, slope=slope, intercept=float(np.log10(constant)))


def mooring_area(component: str, diameter: float) -> float:
    """Return the nominal steel area [m²] of a chain or wire of a nominal diameter [m].

    Source: DNV-OS-E301, fatigue limit state.
    """
    return np.pi * diameter**2 / (2 if "chain" in component else 4)


def thickness_factor(curve: SNCurve, thickness: float) -> float:
    """Return the factor on the stress in a wall [m] thicker than the reference thickness.

    Source: DNV-RP-C203, thickness effect.
    """
    return max(thickness / curve.reference_thickness, 1.0) ** curve.thickness_exponent


def effective_thickness(thickness: float, weld_width: float) -> float:
    """Return the thickness [m] that counts for the thickness effect of a butt weld.

    Source: DNV-RP-C203, as implemented by OWI-Lab for Torque 2026.
    """
    return min(thickness, 0.014 + 0.66 * weld_width)


def weld_concentration(
    thickness: float, diameter: float, weld_width: float, misalignment: float | None = None
) -> float:
    """Return the stress concentration of a girth weld between plates out of line.

    SCF = 1 + 3 δ / t exp(-0.91 L / √(D t)), with the thickness t, mean diameter D and weld width L.

    Source: DNV-RP-C203.

    Parameters
    ----------
    thickness, diameter, weld_width : float
        Wall thickness and outer diameter of the tube, width of the weld [m].
    misalignment : float, optional
        Offset δ between the plates [m], by default 0.15 of the thickness.
    """
    offset = MISALIGNMENT * thickness if misalignment is None else misalignment
    decay = np.exp(-0.91 * weld_width / np.sqrt((diameter - thickness) * thickness))
    return float(1 + 3 * offset / thickness * decay)
