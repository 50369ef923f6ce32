"""A hull on its moorings, ballasted to its draft under a turbine.

Theory: docs/how-to/new_floaters.md#how-fowtio-completes-the-design
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import tilt_stiffness, weight_stiffness
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.mooring.system import MooringState, MooringSystem, line_pull, mooring_state
from fowtio_model.sizing.hull import TRIM_TOLERANCE, Hull
from fowtio_model.sizing.tanks import Ballast, require_trim
from fowtio_model.turbine.structure.total_mass import TurbineMass

_TENDON_SLOPE = 0.2  # span over height; a steeper line is a tendon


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
    body, ballast, untrimmed = hull.ballasted(mass, moment)
    require_trim(untrimmed, turbine.mass * abs(turbine.forward) + TRIM_TOLERANCE * mass, ballast)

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
