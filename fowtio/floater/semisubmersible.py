"""Semisubmersibles under the DTU 10 MW turbine: coefficients from the database, a deck with its
study.
"""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.errors import ModelError
from fowtio.floater.bem.database import read_database
from fowtio.floater.deck_writer import STORM, DeckPlan, write_deck
from fowtio.floater.turbine import ten_megawatt, turbine_mass
from model.design.floating import hydrostatic_stiffness, platform_body
from model.design.hull import Semisubmersible, hull_members
from model.design.moored import LineType, MooredHull, moor_hull
from model.hydro.coefficients import HydroCoefficients
from model.hydro.database import HydroDatabase, interpolate

CHAIN = LineType(mass_per_length=226.7, diameter=0.1083, axial_stiffness=1.507e9)
"""OC4's chain with twice its section, as the thrust is twice that of 5 MW."""
TUSCANY_CHAIN = LineType(mass_per_length=207.0, diameter=0.1832, axial_stiffness=9.364e8)
"""Studless chain of 0.102 m, with which the mean offsets of [1], table 32, come out."""
WIRE = LineType(mass_per_length=76.5, diameter=0.1215, axial_stiffness=1.353e9)
"""Spiral strand of 0.1215 m ([1], table 22)."""
OMEGA = np.concatenate([np.arange(1, 41) * 0.0125, 0.5 + np.arange(1, 85) * 0.025])
HEADINGS = np.radians(np.arange(-180.0, 181.0, 15.0))
OPERATING = (
    ("rated", 11.4, "B", "jonswap", 4.0, 9.0),
    ("cut_out", 25.0, "B", "jonswap", 7.0, 12.0),
    STORM,
)


def semisubmersible(
    hull: Semisubmersible,
    anchor_radius: float = 837.6,
    length: float = 835.0,
    *,
    depth: float = 200.0,
    line: LineType = CHAIN,
) -> MooredHull:
    """Return a hull under the 10 MW turbine with its mooring lines.

    Parameters
    ----------
    anchor_radius : float
        Distance of the anchors from the tower axis [m].
    length : float
        Unstretched length of a line [m].
    depth : float
        Of the water [m].

    Raises
    ------
    ModelError
        When the hull cannot float upright or a line does not reach.
    """
    turbine = turbine_mass(ten_megawatt(0.0))
    try:
        return moor_hull(hull, anchor_radius, length, line=line, turbine=turbine, depth=depth)
    except ValueError as error:
        raise ModelError(str(error)) from None


def semi_hydro(
    semi: MooredHull, *, database: HydroDatabase | None = None, omega=OMEGA, heading=HEADINGS
) -> HydroCoefficients:
    """Return the coefficients of a hull from the database.

    Pontoons and braces are in its hydrostatics only.

    Parameters
    ----------
    semi : MooredHull
        One hull.
    database : HydroDatabase, optional
        By default the one that comes with fowtio.
    omega : (n) array
        [rad/s]
    heading : (m) array
        [rad]

    Raises
    ------
    ModelError
        When the hull is not of the database's family or lies outside its bounds.
    """
    hull, floating, water = semi.hull, semi.floating, semi.mooring
    data = database or read_database()
    for name, value in (("plate_ratio", 2.0), ("plate_height", 6.0), ("central_diameter", 8.3)):
        if abs(float(getattr(hull, name)) - value) > 1e-6:
            raise ModelError(
                f"{name} is {float(getattr(hull, name)):g}, the database holds hulls with"
                f" {value:g}; solve this one with fowtio bem"
            )
    try:
        batch = interpolate(
            data, [hull.diameter, hull.radius, hull.draft], omega, heading, depth=semi.depth
        )
    except ValueError as error:
        raise ModelError(str(error)) from None
    return HydroCoefficients(
        omega=batch.omega,
        added_mass=batch.added_mass[0],
        radiation_damping=batch.radiation_damping[0],
        added_mass_zero=batch.added_mass_zero[0],
        added_mass_infinite=batch.added_mass_infinite[0],
        heading=batch.heading,
        excitation=batch.excitation[0],
        hydrostatic_stiffness=hydrostatic_stiffness(
            floating, density=water.density, gravity=water.gravity
        ),
        volume=float(floating.volume),
        centre_of_buoyancy=np.array([0.0, 0.0, float(floating.centre_of_buoyancy)]),
        density=water.density,
        gravity=water.gravity,
        depth=semi.depth,
    )


def semi_plan(
    semi: MooredHull, name: str, title: str, hydro: HydroCoefficients, states=OPERATING
) -> DeckPlan:
    """Return what the deck and the study of a semisubmersible under the 10 MW turbine hold.

    Parameters
    ----------
    semi : MooredHull
        One hull.
    name, title : str
        File name without suffix, and what the hull is.
    states : sequence
        States of the study beside a parked one in white noise, as in DeckPlan.
    """
    return DeckPlan(
        name=name,
        title=title,
        turbine="dtu10mw",
        platform=platform_body(semi.floating),
        hydro=hydro,
        members=hull_members(semi.hull),
        mooring=semi.mooring,
        states=states,
    )


def write_semi(
    semi: MooredHull,
    folder: str | Path,
    *,
    title: str,
    name: str = "semi",
    hydro: HydroCoefficients | None = None,
    states=OPERATING,
) -> Path:
    """Write an OpenFAST deck and a study of a semisubmersible.

    Parameters
    ----------
    semi : MooredHull
        One hull.
    title, name, states
        As in `semi_plan`.
    hydro : HydroCoefficients, optional
        By default those of the database.

    Returns
    -------
    Path
        The study file.
    """
    hydro = hydro or semi_hydro(semi, omega=OMEGA[1::2], heading=HEADINGS[::2])
    return write_deck(semi_plan(semi, name, title, hydro, states), folder)
