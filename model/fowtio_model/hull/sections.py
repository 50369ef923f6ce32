"""Cross sections of beams, with the definitions of OpenFAST's SubDyn.

The local z axis runs along the beam. Side A of a box lies along x.

Source: Steinboeck et al. (2013); Cowper (1966).

Theory: docs/theory/floater.md#frame
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np


@dataclass(frozen=True, eq=False)
class BeamSection:
    """Stiffness and mass of a beam per length, in SI units.

    Attributes
    ----------
    rigidity : (6,) array
        G A_s along x and y, E A, E I about x and y, and G J. It is infinite in a rigid link.
    inertia : (4,) array
        Mass, and rotary inertia about x, y and z.
    material : tuple of float
        The moduli E and G, and the density.
    size : tuple of float
        The outer diameter of a tube, or the sides A and B of a box; otherwise empty.
    wall : float
        Their wall thickness; half of the width of a solid section.
    pretension : float or None
        Pretension of a cable; None for a beam or a rigid link.
    """

    rigidity: np.ndarray
    inertia: np.ndarray
    material: tuple[float, ...] = ()
    size: tuple[float, ...] = ()
    wall: float = 0.0
    pretension: float | None = None


def general_section(
    young: float, shear: float, density: float, area: float, *geometry: float
) -> BeamSection:
    """Return the stiffness and mass per length of a beam with any cross section, in SI units.

    `young` and `shear` are the moduli E and G. `geometry` lists the shear areas along x and y, the
    second moments of area about x and y, the polar moment, and the torsion constant.
    """
    along_x, along_y, about_x, about_y, polar, torsion = geometry
    moduli = np.array([shear, shear, young, young, young, shear])
    return BeamSection(
        rigidity=moduli * [along_x, along_y, area, about_x, about_y, torsion],
        inertia=density * np.array([area, about_x, about_y, polar]),
        material=(young, shear, density),
    )


def tube_section(
    young: float, shear: float, density: float, diameter: float, wall: float
) -> BeamSection:
    """Return a circular section, which is solid unless the wall thickness is positive.

    `young` and `shear` are the moduli E and G. All arguments are in SI units.

    Source: Steinboeck et al. (2013), for the shear coefficient.
    """
    wall = wall if wall > 0 else diameter / 2
    area_ratio = (1 - 2 * wall / diameter) ** 2  # of the inner to the outer area
    area = np.pi / 4 * diameter**2 * (1 - area_ratio)
    moment = area * diameter**2 * (1 + area_ratio) / 16  # second moment of area

    # The shear coefficient of Steinboeck et al. (2013), a function of Poisson's ratio.
    poisson = young / (2 * shear) - 1
    hollow = 4 * area_ratio / (1 + area_ratio) ** 2 * np.polyval([4, 10, 5], poisson)
    shear_area = area * 6 * (1 + poisson) ** 2 / (np.polyval([8, 14, 7], poisson) + hollow)

    polar = 2 * moment  # also the torsion constant of a circular section
    section = general_section(
        young, shear, density, area, shear_area, shear_area, moment, moment, polar, polar
    )
    return replace(section, size=(diameter,), wall=wall)


def box_section(
    young: float, shear: float, density: float, side_a: float, side_b: float, wall: float
) -> BeamSection:
    """Return a rectangular section, which is solid unless the wall thickness is positive.

    `young` and `shear` are the moduli E and G. All arguments are in SI units.

    Source: Cowper (1966), for the shear coefficients.
    """
    outer = np.array([side_a, side_b])
    inner = outer - 2 * wall if wall > 0 else 0 * outer
    area = outer.prod() - inner.prod()
    moments = (outer.prod() * outer**2 - inner.prod() * inner**2)[::-1] / 12  # about x and y

    # The shear coefficients are SubDyn's, in the form 10 (1 + ν) / divisor of Cowper (1966).
    poisson = young / (2 * shear) - 1
    if wall > 0:
        torsion = 2 * wall * (outer - wall).prod() ** 2 / (outer - wall).sum()  # Bredt's formula
        aspect = (outer - wall)[::-1] / (outer - wall)  # of the flanges to the webs
        terms = np.array([120, 150, 72, 12]) + poisson * np.array([100, 135, 66, 11])
        divisor = (np.polyval(terms, aspect) + 30 * aspect**4) / (1 + 3 * aspect) ** 2
    else:
        # The usual approximation of Saint-Venant's torsion constant of a solid rectangle.
        slender = outer.min() / outer.max()
        torsion = area * outer.min() ** 2 * (1 / 3 - 0.21 * slender * (1 - slender**4 / 12))
        divisor = np.full(2, 12 + 11 * poisson)
    shear_areas = area * 10 * (1 + poisson) / divisor
    section = general_section(
        young, shear, density, area, *shear_areas, *moments, moments.sum(), torsion
    )
    return replace(section, size=(side_a, side_b), wall=wall if wall > 0 else outer.min() / 2)


def rigid_section(mass: float) -> BeamSection:
    """Return the section of a rigid link with a mass per length [kg/m]."""
    return BeamSection(np.full(6, np.inf), np.array([mass, 0.0, 0.0, 0.0]))


def cable_section(stiffness: float, mass: float, pretension: float) -> BeamSection:
    """Return a taut cable from E A [N], mass per unstretched length [kg/m] and pretension [N].

    As in SubDyn since OpenFAST 4, the tension gives no lateral stiffness. Alone that would stiffen
    the frame wrongly, because the softening of the beams that it compresses is neglected too.
    """
    stretch = 1 + pretension / stiffness
    return BeamSection(
        rigidity=np.array([0.0, 0.0, stiffness * stretch, 0.0, 0.0, 0.0]),
        inertia=np.array([mass / stretch, 0.0, 0.0, 0.0]),
        pretension=pretension,
    )
