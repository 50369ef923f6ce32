"""A hull on its moorings, ballasted to its draft under a turbine.

Theory: docs/reference/hull_design.md
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from model.conventions import weight_stiffness
from model.dynamics.rigid_body import RigidBody
from model.mooring.system import MooringState, MooringSystem, mooring_state
from model.sizing.hull import Hull
from model.sizing.lines import line_pull
from model.sizing.tanks import Ballast
from model.turbine.structure.matrices import rotor_nacelle
from model.turbine.structure.turbine import TurbineStructure

_TRIM_TOLERANCE = 0.02  # m by which the centre of mass may lie beside where it should
_TENDON_SLOPE = 0.2  # span over height; a steeper line is a tendon


@dataclass(frozen=True, kw_only=True)
class TurbineMass:
    """Mass [kg] of tower, nacelle and rotor, with its centre [m].

    The centre lies at a `height` above still water, and `forward` of the tower axis along x.
    """

    mass: float
    height: float
    forward: float = 0.0


def tower_and_top_mass(structure: TurbineStructure) -> TurbineMass:
    """Return the mass of tower, nacelle and rotor, with its centre."""
    tower, top = structure.tower, rotor_nacelle(structure)
    height = tower.base_height + tower.station * tower.length
    moment = np.trapezoid(tower.mass_density * height, height)
    moment += tower.point_mass @ (tower.base_height + tower.point_station * tower.length)
    mass = float(top.mass + tower.mass)
    centre = (moment + top.mass * (tower.top_height + top.centre[2])) / mass
    forward = top.mass * top.centre[0] / mass
    return TurbineMass(mass=mass, height=float(centre), forward=float(forward))


@dataclass(frozen=True, eq=False, kw_only=True)
class MooredHull:
    """A moored hull with the ballast that keeps its draft.

    Attributes
    ----------
    at_rest : MooringState
        The mooring lines at zero offset.
    body : RigidBody
        Steel and ballast, without the turbine.
    """

    hull: Hull
    mooring: MooringSystem
    at_rest: MooringState
    body: RigidBody
    ballast: Ballast
    turbine: TurbineMass

    @property
    def metacentric_height(self) -> float:
        """GM [m] about the weaker axis, with turbine, pull of the lines and free surfaces."""
        return self._least_height(self.ballast.free_surface_stiffness(self.mooring.gravity))

    @property
    def solid_metacentric_height(self) -> float:
        """The `metacentric_height` that the floater would have if its ballast were solid [m]."""
        return self._least_height(np.zeros((6, 6)))

    def _least_height(self, free_surfaces: np.ndarray) -> float:
        density, gravity = self.mooring.density, self.mooring.gravity
        pull, fairlead_height = line_pull(self.mooring, self.at_rest)
        mass_moment = self.body.mass * self.body.centre[2] + self.turbine.mass * self.turbine.height
        weight_moment = gravity * mass_moment + pull * fairlead_height
        tilt = tilt_stiffness(self.hull.hydrostatic_stiffness(density, gravity) + free_surfaces)
        buoyancy = density * gravity * self.hull.volume
        return float((np.linalg.eigvalsh(tilt)[0] - weight_moment) / buoyancy)

    @property
    def ballast_mass(self) -> float:
        """Mass of all ballast [kg]."""
        return sum(tank.mass for tank in self.ballast.tanks)

    @property
    def ballast_level(self) -> float:
        """Elevation of the highest surface of any ballast [m]."""
        filled = [tank.level for tank in self.ballast.tanks if tank.mass]
        return max(filled, default=-self.hull.draft)

    @property
    def mooring_pull(self) -> float:
        """Downward force of the mooring lines at rest [N]."""
        return -float(self.at_rest.force[2])

    @property
    def anchored(self) -> np.ndarray:
        """Whether each mooring line (lines,) begins at an anchor."""
        return np.array(self.mooring.point_kind)[self.mooring.end_a] == "fixed"

    @property
    def mooring_mass(self) -> float:
        """Mass of all mooring lines [kg]."""
        return float(np.sum(self.mooring.length * self.mooring.mass_per_length))

    @property
    def stiffness(self) -> np.ndarray:
        """Stiffness (6, 6) of buoyancy, platform weight, free surfaces and moorings at rest."""
        density, gravity = self.mooring.density, self.mooring.gravity
        weight = weight_stiffness(self.body.mass, self.body.centre, gravity)
        buoyancy = self.hull.hydrostatic_stiffness(density, gravity)
        free_surfaces = self.ballast.free_surface_stiffness(gravity)
        return buoyancy + weight + free_surfaces + self.at_rest.stiffness


def tilt_stiffness(stiffness: np.ndarray) -> np.ndarray:
    """Return the stiffness (2, 2) in roll and pitch of a floater (6, 6) that is free to heave.

    The floater then tilts about the centre of its waterplane.
    """
    tilt, heave = stiffness[3:5, 3:5], stiffness[2, 2]
    if heave <= 0:
        return tilt
    return tilt - np.outer(stiffness[2, 3:5], stiffness[2, 3:5]) / heave


def float_hull(hull: Hull, turbine: TurbineMass, mooring: MooringSystem) -> MooredHull:
    """Ballast a hull to its draft in the water of its moorings, trimmed upright without wind.

    Raises
    ------
    ValueError
        If the hull is too heavy, the ballast does not fit or cannot trim it, or a hull without
        tendons is unstable.
    """
    # The buoyancy carries the platform, the turbine and the downward pull of the lines. The same
    # balance holds for the first moments ∫ x dm and ∫ y dm.
    rest = mooring_state(mooring, np.zeros(6))
    displaced = mooring.density * hull.volume
    _, _, lift, roll_moment, pitch_moment, _ = rest.force / mooring.gravity
    mass = displaced - turbine.mass + float(lift)
    tower_axis = np.zeros(2) if hull.tower_base is None else hull.tower_base[:2]
    moment = displaced * hull.centre_of_buoyancy[:2] + [-pitch_moment, roll_moment]
    moment -= turbine.mass * (tower_axis + [turbine.forward, 0.0])
    body, ballast, untrimmed = _ballasted(hull, mass, moment)
    _require_trim(untrimmed, turbine.mass * abs(turbine.forward) + _TRIM_TOLERANCE * mass, ballast)

    floater = MooredHull(
        hull=hull, mooring=mooring, at_rest=rest, body=body, ballast=ballast, turbine=turbine
    )
    return require_upright(floater)


def require_upright(floater: MooredHull) -> MooredHull:
    """Return a floater; raise ValueError if it would capsize."""
    if (height := floater.metacentric_height) <= 0 and not has_tendons(floater.mooring):
        remedy = "take a wider hull, denser ballast or more draft"
        if (solid := floater.solid_metacentric_height) > 0:
            remedy = f"it is {solid:.2f} m without free surfaces, so reduce compartment_size"
        raise ValueError(
            f"the platform would capsize, its metacentric height with the turbine is {height:.2f} "
            f"m; {remedy}"
        )
    return floater


def has_tendons(mooring: MooringSystem) -> bool:
    """Return whether all lines are steep and stretched, as on a tension-leg platform."""
    chord = mooring.position[mooring.end_b] - mooring.position[mooring.end_a]
    is_steep = np.hypot(*chord[:, :2].T) < _TENDON_SLOPE * np.abs(chord[:, 2])
    return bool((is_steep & (mooring.length < np.linalg.norm(chord, axis=1))).all())


def ballast_of(hull: Hull, platform: RigidBody) -> Ballast:
    """Return the ballast with which a hull has the mass and the trim of a platform.

    If no ballast gives that mass, the tanks are taken to have no free surfaces.
    """
    try:
        _, ballast, _ = _ballasted(hull, platform.mass, platform.mass * platform.centre[:2])
    except ValueError:  # the user has changed the mass beyond what the tanks hold
        return Ballast(moments=np.zeros((4, 4)), tanks=())
    return ballast


def reballasted(hull: Hull, platform: RigidBody, load: float, moment: np.ndarray) -> RigidBody:
    """Return a platform with the ballast that keeps its draft and trim under a further load.

    The `load` is a mass [kg] with the first moments `moment` (2,) [kg m]. Only the change is taken
    from the `hull`, so that the platform keeps a centre of mass and an inertia that were given.

    Raises
    ------
    ValueError
        If the ballast cannot make up for the load.
    """
    present = platform.mass * platform.centre[:2]
    before, _, untrimmed = _ballasted(hull, platform.mass, present)
    after, ballast, remaining = _ballasted(hull, platform.mass - load, present - moment)
    if load:  # a moment alone is that of the rotor's overhang, which the tanks need not give
        _require_trim(remaining, np.hypot(*untrimmed) + _TRIM_TOLERANCE * platform.mass, ballast)
    return RigidBody(
        mass=after.mass,
        centre=platform.centre + after.centre - before.centre,
        inertia=platform.inertia + after.inertia - before.inertia,
    )


def _ballasted(
    hull: Hull, mass: float, moment: np.ndarray
) -> tuple[RigidBody, Ballast, np.ndarray]:
    """Return the platform of a mass [kg] with the first moments (2,) [kg m], and its ballast.

    The third result is the part (2,) of the moments that the tanks cannot give. The platform has it
    nevertheless, as if its ballast were stowed off centre.
    """
    # The moments are ∫ p pᵀ dm with p = (x, y, z, 1). Their last row holds the first moments, and
    # the parallel-axis theorem moves the second moments to the centre of mass.
    lightship = hull.lightship
    if mass < lightship[3, 3]:
        raise ValueError(
            "the floater sinks: steel and turbine exceed the displacement by"
            f" {(lightship[3, 3] - mass) / 1000.0:.0f} t; use a larger draft, larger columns or"
            " thinner walls"
        )
    ballast = hull.filled(mass - lightship[3, 3], moment - lightship[3, :2])
    moments = lightship + ballast.moments
    centre = moments[3, :3] / mass
    second_moments = moments[:3, :3] - mass * np.outer(centre, centre)
    inertia = np.trace(second_moments) * np.eye(3) - second_moments
    # Rounding makes the products of inertia and the centre of a symmetric hull exactly zero.
    body = RigidBody(
        mass=mass,
        centre=np.append(np.where(np.abs(moment) > 1e-5 * mass, moment / mass, 0.0), centre[2]),
        inertia=np.where(np.abs(inertia) > 1e-6 * inertia.max(), inertia, 0.0),
    )
    return body, ballast, moment - moments[3, :2]


def _require_trim(untrimmed: np.ndarray, allowed: float, ballast: Ballast) -> None:
    """Raise ValueError if the tanks lack more of the moments (2,) than is `allowed` [kg m]."""
    if np.hypot(*untrimmed) <= allowed:
        return
    azimuth = round(np.degrees(np.arctan2(untrimmed[1], untrimmed[0]))) % 360
    states = [
        f"{tank.member!r} is {'full' if tank.mass else 'empty'}"
        for tank in ballast.tanks
        if tank.is_variable and not 0 < tank.mass < 0.999 * tank.capacity
    ]
    raise ValueError(
        "the variable ballast cannot trim the floater upright: it lacks a moment of"
        f" {np.hypot(*untrimmed) / 1e3:.0f} t m towards the azimuth {azimuth} deg from +x"
        f"{''.join(f', {state}' for state in dict.fromkeys(states))}; add ballast on that side, or"
        " buoyancy on the other"
    )
