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


@dataclass(frozen=True, kw_only=True)
class TurbineMass:
    """Mass [kg] of tower, nacelle and rotor; z (`height`) and x (`forward`) of its centre [m]."""

    mass: float
    height: float
    forward: float = 0.0


@dataclass(frozen=True, eq=False, kw_only=True)
class MooredHull:
    """A moored hull with the ballast that keeps its draft.

    Attributes
    ----------
    at_rest : MooringState
        The mooring lines at zero offset.
    body : RigidBody
        Steel and ballast, without the turbine.
    ballast_mass, ballast_level : float
        Mass [kg], and elevation of its surface [m].
    metacentric_height : float
        With the turbine, about the weaker horizontal axis [m].
    """

    hull: Hull
    mooring: MooringSystem
    at_rest: MooringState
    body: RigidBody
    ballast_mass: float
    ballast_level: float
    metacentric_height: float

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
        """Stiffness (6, 6) of buoyancy, platform weight and moorings at rest."""
        density, gravity = self.mooring.density, self.mooring.gravity
        weight = weight_stiffness(self.body.mass, self.body.centre, gravity)
        return self.hull.hydrostatic_stiffness(density, gravity) + weight + self.at_rest.stiffness


def float_hull(hull: Hull, turbine: TurbineMass, mooring: MooringSystem) -> MooredHull:
    """Ballast a hull to its draft in the water of its moorings, trimmed upright without wind.

    Raises
    ------
    ValueError
        If the hull is too heavy, the ballast does not fit, or a hull without tendons is unstable.
    """
    # The buoyancy carries the platform, the turbine and the downward pull of the lines.
    rest = mooring_state(mooring, np.zeros(6))
    mass = mooring.density * hull.volume - turbine.mass + float(rest.force[2]) / mooring.gravity
    ballast_mass = mass - hull.steel_mass
    if ballast_mass < 0:
        raise ValueError(
            f"steel and turbine exceed the displacement by {-ballast_mass / 1000.0:.0f} t; use a"
            " larger draft, larger columns or thinner walls"
        )

    # The moments are ∫ p pᵀ dm with p = (x, y, z, 1). Their last column holds the first moments,
    # and the parallel-axis theorem moves the second moments to the centre of mass.
    level, ballast = hull.ballast(ballast_mass)
    moments = hull.steel.sum(axis=0) + ballast
    centre = moments[:3, 3] / mass
    second_moments = moments[:3, :3] - mass * np.outer(centre, centre)
    centre[0] -= turbine.mass * turbine.forward / mass  # trims the turbine's overhang

    # GM = z_B + I / V - z_G, with the smaller principal moment I of the waterplane.
    weakest = np.linalg.eigvalsh(hull.waterplane[:2, :2])[0]
    metacentre = hull.centre_of_buoyancy[2] + weakest / hull.volume
    centre_of_gravity = (mass * centre[2] + turbine.mass * turbine.height) / (mass + turbine.mass)
    height = metacentre - centre_of_gravity
    if height <= 0 and hull.family != "tlp":
        raise ValueError(
            f"the platform would capsize, its metacentric height with the turbine is {height:.2f} "
            "m; take a wider hull, denser ballast or more draft"
        )
    return MooredHull(
        hull=hull,
        mooring=mooring,
        at_rest=rest,
        body=RigidBody(
            mass=mass, centre=centre, inertia=np.trace(second_moments) * np.eye(3) - second_moments
        ),
        ballast_mass=ballast_mass,
        ballast_level=level,
        metacentric_height=float(height),
    )
