"""Values that no floating turbine can have. Merely unusual values are reported by `checks`."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.alerts import ERROR, Alert
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hydro.checks import minimum_eigenvalue
from fowtio_model.hydro.coefficients import SAME_WATER, HydroCoefficients, infinite_added_mass
from fowtio_model.hydro.drag.elements import DragMembers
from fowtio_model.mooring.system import MooringSystem
from fowtio_model.turbine.structure.turbine import TurbineStructure

REMEDIES = {
    "mass": "Correct the masses in ElastoDyn's files.",
    "inertia": "Correct PtfmRIner, PtfmPIner, PtfmYIner and NacYIner.",
    "tower": "Correct the tower's stiffness and damping.",
    "constants": "Use hydrodynamic coefficients for the same gravity.",
    "added_mass": "Check the radiation data (.1) and their length scale.",
    "another_hull": "Check HydroFile, PotFile, WAMITULEN and PtfmVol0.",
    "drag_coefficient": "Check Cd and AxCd of the members, and AddBQuad.",
    "draft_and_depth": "Check the water depth and the members.",
    "anchors": "Check the depth and the coordinates of the anchors.",
    "line_properties": "Check mass and diameter of the lines.",
}


def _error(code: str, finding: str) -> Alert:
    message = f"The model cannot be built. {finding}"
    return Alert(severity=ERROR, code=code, message=message, remedy=REMEDIES[code])


def platform_errors(platform: RigidBody) -> Iterator[Alert]:
    """Yield a mass or a principal moment of inertia that is not positive."""
    if platform.mass <= 0:
        yield _error("mass", f"The mass of the platform is {platform.mass:g} kg.")
    if (inertia := np.linalg.eigvalsh(platform.inertia).min()) <= 0:
        yield _error("inertia", f"The platform has a moment of inertia of {inertia:.4g} kg m².")


def turbine_errors(structure: TurbineStructure) -> Iterator[Alert]:
    """Yield negative masses, inertias, stiffnesses and damping ratios."""
    tower, nacelle, rotor = structure.tower, structure.nacelle, structure.rotor
    # As in ElastoDyn, nacelle and hub may have no mass, but blades and tower need some.
    for name, mass in (("nacelle", nacelle.mass), ("hub", rotor.hub_mass)):
        if mass < 0:
            yield _error("mass", f"The mass of the {name} is {mass:g} kg.")
    if (mass := rotor.node_mass.min(initial=0)) < 0 or rotor.node_mass.sum() == 0:
        yield _error("mass", f"The mass of the blades is {mass:g} kg.")
    if (density := tower.mass_density.min()) <= 0:
        yield _error("mass", f"The mass of the tower is {density:g} kg/m.")
    for name, inertia in (("nacelle", np.diag(nacelle.inertia).min()), ("hub", rotor.hub_inertia)):
        if inertia < 0:
            yield _error("inertia", f"The {name} has a moment of inertia of {inertia:.4g} kg m².")
    for name, values, unit in (
        ("fore-aft stiffness", tower.stiffness_fa, " N m²"),
        ("side-side stiffness", tower.stiffness_ss, " N m²"),
        ("stiffness tuner", tower.stiffness_tuner, ""),
    ):
        if values.min() <= 0:
            yield _error("tower", f"The tower's {name} is {values.min():.4g}{unit}.")
    if (ratio := tower.damping_ratio.min()) < 0:
        yield _error("tower", f"The tower's structural damping is {100 * ratio:g} % of critical.")


def hydro_errors(hydro: HydroCoefficients, gravity: float) -> Iterator[Alert]:
    """Yield negative added mass, volume and waterplane area, and an inconsistent gravity."""
    if abs(gravity - hydro.gravity) > SAME_WATER * gravity:
        text = f"Gravity is {gravity:g} m/s², but {hydro.gravity:g} m/s² in the coefficients."
        yield _error("constants", text)
    # The eigenvalue is that of the scaled matrix, so 2 % are allowed for numerical errors.
    if (minimum := minimum_eigenvalue(infinite_added_mass(hydro)[None])) < -0.02:
        text = f"The added mass at infinite frequency is negative ({100 * minimum:.0f} %)."
        yield _error("added_mass", text)
    if (volume := hydro.volume or 0.0) <= 0:
        yield _error("another_hull", f"The displaced volume is {volume:g} m³.")
    if (area := waterplane_area(hydro)) < 0:
        yield _error("another_hull", f"The water-plane area is {area:.4g} m².")


def waterplane_area(hydro: HydroCoefficients) -> float:
    """Return the area [m²] that the hydrostatic stiffness in heave implies."""
    stiffness = hydro.hydrostatic_stiffness
    return 0.0 if stiffness is None else float(stiffness[2, 2]) / (hydro.density * hydro.gravity)


def drag_errors(drag: DragMembers, quadratic: np.ndarray, depth: float) -> Iterator[Alert]:
    """Yield drag that adds energy, and drag elements below the seabed."""
    for name, minimum in (
        ("The drag factor of an element", drag.factor.min(initial=0)),
        ("Additional quadratic damping", np.diag(quadratic).min()),
    ):
        if minimum < 0:
            yield _error("drag_coefficient", f"{name} is {minimum:.4g}, which adds energy.")
    if (draft := -drag.position[:, 2].min(initial=0)) >= depth:
        text = f"The draft is {draft:.4g} m in {depth:g} m of water."
        yield _error("draft_and_depth", text)


def mooring_errors(mooring: MooringSystem) -> Iterator[Alert]:
    """Yield lines without mass or volume."""
    for name, values, unit in (
        ("mass", mooring.mass_per_length, "kg/m"),
        ("diameter", mooring.diameter, "m"),
    ):
        if values.min() <= 0:
            lines = ", ".join(str(mooring.line_names[k]) for k in np.flatnonzero(values <= 0))
            text = f"Line {lines} has a {name} of {values.min():.4g} {unit}."
            yield _error("line_properties", text)
