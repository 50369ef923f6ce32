"""Sources of the hydrodynamic coefficients of a `Hull`.

`database_coefficients`, `bem_coefficients` and `quick.quick_coefficients` become a `HydroSource`
when `functools.partial` binds their keywords. All give the hydrostatics of the hull's members.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.design.bem.database import read_database
from fowtio.design.bem.family import DIMENSIONS
from fowtio.design.bem.quick import slender_elements
from fowtio.design.bem.solution import solve_hull
from fowtio.design.hull.file import HullFile
from fowtio.errors import ModelError
from fowtio_model.hydro.coefficients import HydroCoefficients, tabulated, with_members
from fowtio_model.hydro.database import HydroDatabase, interpolate
from fowtio_model.sizing.hull import Hull

HydroSource = Callable[[Hull], HydroCoefficients]
OMEGA = np.concatenate([np.arange(1, 21) * 0.025, 0.5 + np.arange(1, 43) * 0.05])  # rad/s
HEADINGS = np.radians(np.arange(-180.0, 181.0, 10.0))
DATABASE_LAYOUT = {"columns": 3, "plate_ratio": 2.0, "plate_height": 6.0, "central_diameter": 8.3}


def with_hydrostatics(hull: Hull, hydro: HydroCoefficients) -> HydroCoefficients:
    """Return coefficients with the volume and the hydrostatic stiffness of all members."""
    return replace(
        hydro,
        volume=hull.volume,
        centre_of_buoyancy=hull.centre_of_buoyancy,
        hydrostatic_stiffness=hull.hydrostatic_stiffness(hydro.density, hydro.gravity),
    )


def database_coefficients(
    hull: Hull,
    *,
    depth: float,
    density: float = 1025.0,
    gravity: float = 9.80665,
    database: HydroDatabase | None = None,
    layout: dict[str, float] = DATABASE_LAYOUT,
    omega: np.ndarray = OMEGA,
    heading: np.ndarray = HEADINGS,
) -> HydroCoefficients:
    """Interpolate the coefficients of a semisubmersible, by default in the bundled database.

    Pontoons and braces contribute to the hydrostatics only. `layout` holds the dimensions that all
    hulls of the database have in common.

    Raises
    ------
    ModelError
        If the hull has another layout or lies outside the bounds of the database.
    """
    if hull.family != "semi":
        raise ModelError(
            'the database holds hulls of the kind "semi"; solve this one with fowtio bem'
        )
    for name, value in (layout | {"pontoon_width": 0.0}).items():
        if abs((dimension := hull.dimensions.get(name, 0.0)) - value) > 1e-6:
            raise ModelError(
                f"{name} is {dimension:g}, the database holds hulls with {value:g}; solve this one "
                "with fowtio bem"
            )

    database = database or read_database()
    size = [hull.dimensions[name] for name in DIMENSIONS]
    try:
        batch = interpolate(database, size, omega, heading, depth=depth)
    except ValueError as error:
        raise ModelError(str(error)) from None
    scale = density / database.density
    # The batch holds this one hull.
    return HydroCoefficients(
        omega=batch.omega,
        added_mass=scale * batch.added_mass[0],
        radiation_damping=scale * batch.radiation_damping[0],
        added_mass_zero=scale * batch.added_mass_zero[0],
        added_mass_infinite=scale * batch.added_mass_infinite[0],
        heading=batch.heading,
        excitation=scale * batch.excitation[0],
        hydrostatic_stiffness=hull.hydrostatic_stiffness(density, gravity),
        volume=hull.volume,
        centre_of_buoyancy=hull.centre_of_buoyancy,
        density=density,
        gravity=gravity,
        depth=depth,
    )


def bem_coefficients(
    hull: Hull, *, file: HullFile, folder: Path, jobs: int = 1
) -> HydroCoefficients:
    """Solve a hull with Capytaine and the settings of a hull file; see `solve_hull`.

    Pontoons and braces that are not in the mesh have Morison's inertia.
    """
    hydro = solve_hull(replace(file, hull=hull), folder, jobs=jobs).hydro
    pontoons = slender_elements(hull, hydro.density)
    if pontoons is not None and not file.braced:
        hydro = tabulated(with_members(hydro, pontoons))
    return with_hydrostatics(hull, hydro)
