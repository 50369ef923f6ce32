"""A turbine structure of which only the geometry and the mass matrix are known.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

import numpy as np
import scipy

from fowtio_model.conventions import PLATFORM_DOFS, rigid_mass
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.turbine.structure.kinematics import upright_pose
from fowtio_model.turbine.structure.tower import TOWER_MODES, Tower
from fowtio_model.turbine.structure.turbine import Rotor, TurbineStructure

MASSLESS = RigidBody(mass=0.0, centre=np.zeros(3), inertia=np.zeros((3, 3)))
# With these ratios, the yaw inertia of public turbines of 5 to 22 MW is within YAW_INERTIA_RTOL.
_TOWER_CENTRE, _HEAD_GYRATION = 0.4, 0.138  # over the tower's length, and over the rotor radius
YAW_INERTIA_RTOL = 0.3
_PARABOLA = (1.0, 0.0, 0.0, 0.0, 0.0)  # fills the row of a mode that is no degree of freedom


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbineGeometry:
    """The dimensions [m, rad] that ElastoDyn defines, and its mode shape coefficients (5,)."""

    base_height: float
    top_height: float
    tip_radius: float
    overhang: float
    shaft_height: float
    tilt: float
    cone: float = 0.0
    blades: int = 3
    accelerometer: np.ndarray = field(default_factory=lambda: np.zeros(3))
    tower_fa1: Sequence[float] = _PARABOLA
    tower_fa2: Sequence[float] = _PARABOLA
    tower_ss1: Sequence[float] = _PARABOLA
    tower_ss2: Sequence[float] = _PARABOLA

    def structure(self, gravity: float) -> TurbineStructure:
        """Return a massless head on a tower with unit mass and stiffness per length."""
        ones = np.ones(2)
        tower = Tower(
            base_height=self.base_height,
            top_height=self.top_height,
            station=np.array([0.0, 1.0]),
            mass_density=ones,
            stiffness_fa=ones,
            stiffness_ss=ones,
            modes=np.array([getattr(self, mode) for mode in TOWER_MODES]),
            damping_ratio=np.zeros(4),
        )
        shaft = np.array([np.cos(self.tilt), 0.0, np.sin(self.tilt)])
        rotor = Rotor(
            blades=self.blades,
            apex=self.overhang * shaft + [0.0, 0.0, self.shaft_height],
            tilt=self.tilt,
            cone=self.cone,
            hub_mass=0.0,
            hub_inertia=0.0,
            hub_offset=0.0,
            node_radius=np.array([self.tip_radius]),
            node_mass=np.zeros(1),
            diameter=2 * self.tip_radius * np.cos(self.cone),
        )
        return TurbineStructure(
            tower=tower,
            nacelle=MASSLESS,
            rotor=rotor,
            platform=MASSLESS,
            accelerometer=self.accelerometer,
            gravity=gravity,
        )


def with_equivalent_masses(
    structure: TurbineStructure, mass: np.ndarray, modes: Sequence[str], deflection: np.ndarray
) -> TurbineStructure:
    """Fit a linearly tapered tower and a rigid head to a mass matrix by least squares.

    The result tells how the matrix changes with the tower deflection. It is not the actual mass
    distribution, which the matrix does not determine.

    Parameters
    ----------
    structure : TurbineStructure
        The geometry and the mode shapes.
    mass : (6 + modes, 6 + modes) array
        Mass matrix of the upright turbine, in platform motions and tower modes.
    modes : sequence of str
        Names of these tower modes.
    deflection : (modes,) array
        Their values at which the matrix holds [m].
    """
    tower = structure.tower
    dofs = (*PLATFORM_DOFS, *modes)
    pose = upright_pose(structure, dict(zip(modes, deflection, strict=True)))
    nodes = pose.tower_motion(dofs)  # translations (nodes, 3, dofs)
    top = pose.nacelle_motion(pose.top[0], dofs)  # translation and rotation (6, dofs)

    # The matrix is linear in 12 unknowns: the tower's mass per length at base and top, and the
    # mass, three first moments and six second moments of the head.
    x = (pose.kinematics.modes.height - tower.base_height) / tower.length
    # p: base or top, n: node, k: direction, i and j: DOFs
    taper = np.einsum("pn,nki,nkj->pij", [1 - x, x], nodes, nodes) * tower.length / tower.nodes
    head = rigid_body_basis()
    basis = np.concatenate([taper, top.T @ head @ top])
    fit = _fit_mass_matrix(mass, basis, positive=np.arange(12) < 3)  # the three masses

    density, head_mass, first_moment = fit[:2], fit[2], fit[3:6]
    centre = first_moment / head_mass
    about_top = np.tensordot(fit[2:], head, 1)
    inertia = (about_top - rigid_mass(head_mass, centre))[3:, 3:]
    nacelle = RigidBody(mass=head_mass, centre=centre, inertia=inertia)
    return replace(structure, tower=replace(tower, mass_density=density), nacelle=nacelle)


def _fit_mass_matrix(mass: np.ndarray, basis: np.ndarray, positive: np.ndarray) -> np.ndarray:
    """Return the coefficients c of mass ≈ Σ c_k basis_k, by bounded least squares.

    `basis` has the shape (coefficients, dofs, dofs). The mask `positive` marks the coefficients
    that must exceed zero.
    """
    # Each entry of the matrix is one equation. Equations and unknowns are scaled to unit size.
    entry_scale = np.sqrt(np.outer(np.diag(mass), np.diag(mass)))
    equations = (basis / entry_scale).reshape(len(basis), -1).T
    target = (mass / entry_scale).ravel()
    column_norm = np.linalg.norm(equations, axis=0)
    lowest = np.where(positive, 1e-6, -np.inf)
    solution = scipy.optimize.lsq_linear(
        equations / column_norm, target, bounds=(lowest, np.inf), method="bvls"
    )
    return solution.x / column_norm


def by_symmetry(mass: np.ndarray, free: np.ndarray, structure: TurbineStructure) -> np.ndarray:
    """Return the mass matrix of an upright turbine, with estimates for the locked platform motions.

    A linearisation gives `mass` (dofs, dofs) only for the DOFs that the mask `free` (dofs,) marks.
    The turbine is taken to be symmetric about its fore-aft plane, with the same inertia in roll as
    in pitch. Its yaw inertia is that of the head, whose mass follows from the centre of the whole.
    """
    surge, heave, pitch = 0, 2, 4
    total = mass[surge, surge]
    # The couplings with pitch are -m x in heave and m z in surge.
    centre = np.array([-mass[heave, pitch] * free[heave], 0.0, mass[surge, pitch]]) / total
    tilt_inertia = mass[pitch, pitch] - total * centre @ centre
    tower_centre = structure.tower.base_height + _TOWER_CENTRE * structure.tower.length
    head_mass = total * (centre[2] - tower_centre) / (structure.hub_height - tower_centre)
    yaw_inertia = head_mass * (_HEAD_GYRATION * structure.rotor.diameter / 2) ** 2
    body = rigid_mass(total, centre, np.diag([tilt_inertia, tilt_inertia, yaw_inertia]))
    return np.where(np.outer(free, free), mass, np.pad(body, (0, len(mass) - 6)))


def rigid_body_basis() -> np.ndarray:
    """Return the matrices (10, 6, 6) of a unit mass, first moments and second moments."""
    first = [(rigid_mass(1.0, axis) - rigid_mass(1.0, -axis)) / 2 for axis in np.eye(3)]
    second = np.zeros((6, 6, 6))
    i, j = np.triu_indices(3)
    second[range(6), i + 3, j + 3] = second[range(6), j + 3, i + 3] = 1.0
    return np.array([rigid_mass(1.0, np.zeros(3)), *first, *second])
