"""The work of masses, water and mooring lines on the deformations of an elastic hull.

Rows are the six platform motions, the modes and any influence fields. Columns are the platform
motions and the modes. The terms among the platform motions are zero, because the rigid hull has
them. The stiffness that a mean load gives a member is neglected, as in SubDyn.

Theory: docs/theory/floater.md#mean-axes-and-modes
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio_model.conventions import point_motion, rigid_mass, skew, weight_stiffness
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import ConstantMatrices, Force, LinearTerms
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hull.elastic import Deformations, HullModes
from fowtio_model.hull.frame import work
from fowtio_model.hydro.coefficients import infinite_added_mass
from fowtio_model.hydro.forces import PotentialFlow
from fowtio_model.hydro.morison import wave_force_on
from fowtio_model.mooring.system import mooring_state
from fowtio_model.reuse import cached_property, read_only

_GRID = np.repeat([0.02, 1e-3], 3)  # m, rad; the lines are extrapolated by half of this at most
_RIGID, _ROTATIONS, _ELASTIC = slice(6), slice(3, 6), slice(6, None)  # among the DOFs
_UP = np.array([0.0, 0.0, 1.0])


def geometric_stiffness(displacement: np.ndarray, force: np.ndarray) -> np.ndarray:
    """Return the geometric stiffness (dofs, dofs) of forces that keep their direction.

    Mode j moves the point of a force F by u_j, which adds the moment u_j × F. The stiffness is
    minus that moment, K[rotation, j] = Σ F × u_j, so it only couples rotations with modes.

    Parameters
    ----------
    displacement : (points, 3, dofs) array
        Displacement [m] per unit of each DOF: six rigid-body motions, then the elastic modes.
    force : (points, 3) array
        Mean force at each point [N].
    """
    dofs = displacement.shape[2]
    coupling = np.zeros((dofs, dofs))
    coupling[_ROTATIONS, _ELASTIC] = (skew(force) @ displacement[..., _ELASTIC]).sum(axis=0)
    return coupling + coupling.T  # a constant force has a potential, so K is symmetric


class HullLoads(Force):
    """The loads on some deformations. For the modes alone this is a force in the equations.

    The constant terms are in `constant`. The force has those of waves, radiation and lines.
    """

    name = "loads on the elastic hull"

    def __init__(
        self, modes: HullModes, body: Deformations, platform: RigidBody, low_frequency: str = "hold"
    ):
        """Evaluate the motion per DOF at the fairleads, masses, strips and potential-flow bodies.

        `body` has the displacement fields on which the loads do work: the six platform motions, the
        elastic `modes`, and the influence fields of any section loads. `platform` is the mass of
        the rigid hull. For `low_frequency`, see `PotentialFlow`.
        """
        self.modes = modes
        self.body = body
        self.platform = platform
        self.dofs = body.dofs
        self.low_frequency = low_frequency

        # An anchor is the point at which a mass or a potential-flow body is fixed to the frame.
        self.at_fairleads = body.displacement(modes.fairleads)[..., _ELASTIC]
        self.at_masses = body.motion(modes.points, modes.anchors)
        self.at_strips = body.displacement(modes.in_waves.position) if modes.in_waves else None
        self.at_bodies = [body.motion(np.zeros(3), anchor)[0] for anchor, _ in modes.hull.bodies]
        # Each flow is a pair of potential-flow coefficients and the motion (6, dofs) they act on.
        self.flows = [
            (part.hydro, motion)
            for part, motion in zip(modes.hull.bodies, self.at_bodies, strict=True)
        ]

        # `rigid_fit` (6, dofs) is the rigid motion with the same momentum as each DOF. A resultant
        # that acts on it is spread over the hull as the masses are. This distributes whatever the
        # local loads lack of the rigid hull's loads. The mean axes would not serve for that,
        # because tendons draw them to their fairleads.
        self.momentum = work(self.at_masses[..., _RIGID], modes.mass @ self.at_masses)
        self.rigid_fit = np.linalg.solve(self.momentum[:, _RIGID], self.momentum)
        # If potential flow gives only the resultant, strip theory estimates its distribution.
        if modes.in_waves and modes.hull.is_estimated:
            # The potential flow acts on the rigid fit, and the strips on the remaining motion.
            self.flows.append((modes.hydro, self.rigid_fit))
            self.at_strips = self.at_strips - point_motion(modes.in_waves.position) @ self.rigid_fit

        # This mask removes the terms that the rigid hull already has.
        self.beyond_rigid = np.ones((len(self.dofs),) * 2)
        self.beyond_rigid[_RIGID, _RIGID] = 0.0
        self._line_cache: dict[bytes, tuple[np.ndarray, np.ndarray]] = {}

    @cached_property
    def constant(self) -> ConstantMatrices:
        """Return the hull's modal matrices with added mass A∞, weight and hydrostatics.

        The mask `beyond_rigid` removes the 6 × 6 platform block, which the rigid model has.
        """
        modes, hydro = self.modes, self.modes.hydro
        mass = self._mass_matrix()

        # Add the weights, and the hydrostatics of potential-flow bodies and of strips.
        force, stiffness = self._vertical_loads()
        for (anchor, body), motion in zip(modes.hull.bodies, self.at_bodies, strict=True):
            # `_vertical_loads` already has the stiffness of the buoyancy at `anchor`, where the
            # body is attached to the frame. The hydrostatic matrix has it too, so the stiffness of
            # an equal weight at that point is added to cancel it.
            displaced_mass = hydro.density * (body.volume or 0.0)
            counterweight = weight_stiffness(displaced_mass, anchor, hydro.gravity)
            stiffness += motion.T @ (body.hydrostatic_stiffness + counterweight) @ motion
        if modes.in_still_water:
            buoyancy, restoring = self._hydrostatics()
            force += buoyancy
            stiffness += restoring

        modal = slice(6, 6 + len(modes.dofs))  # the rows of section loads follow the modes
        damping = np.zeros_like(stiffness)
        damping[modal, modal] = modes.damping
        stiffness[modal, modal] += modes.stiffness
        force[_RIGID] = 0.0  # the rigid hull already has the resultants
        force[_ELASTIC] += self.body.fields.work_of_pretension
        return ConstantMatrices(
            "elastic hull",
            self.dofs,
            mass=mass * self.beyond_rigid,
            damping=damping,
            stiffness=stiffness * self.beyond_rigid,
            force=force,
            source="beam frame, with the masses and the water at its members",
        )

    def _mass_matrix(self) -> np.ndarray:
        """Return the mass and infinite-frequency added mass (dofs, dofs) of the hull.

        The point masses m give Σ Jᵀ m J, with their motions J per DOF. What their total lacks of
        the rigid hull's mass moves with `rigid_fit` (6, dofs), the rigid motion that has the same
        momentum as each DOF.
        """
        platform = self.platform
        dry_mass = rigid_mass(platform.mass, platform.centre, platform.inertia)
        total_of_points = self.momentum[:, _RIGID]  # (6, 6)
        missing_mass = dry_mass + infinite_added_mass(self.modes.hydro) - total_of_points
        point_mass = work(self.at_masses, self.modes.mass @ self.at_masses)
        return point_mass + self.rigid_fit.T @ missing_mass @ self.rigid_fit

    def _vertical_loads(self) -> tuple[np.ndarray, np.ndarray]:
        """Return force (dofs,) and geometric stiffness (dofs, dofs) of the vertical point loads.

        These are the weights, and the buoyancy of separate potential-flow bodies.
        """
        modes, hydro, platform = self.modes, self.modes.hydro, self.platform

        # The two lists pair displacements per DOF (points, 3, dofs) with forces (points, 3).
        # `rigid_fit` (6, dofs) is the rigid motion with the same momentum as each DOF. The weights
        # of the hull's masses work only on their motion relative to it. The weight of the whole
        # platform works on the rigid motion itself, which keeps the resultant of the rigid hull.
        translation = self.at_masses[:, :3]
        displacements = [
            translation - translation[..., _RIGID] @ self.rigid_fit,
            point_motion([platform.centre]) @ self.rigid_fit,
        ]
        forces = [-np.outer(modes.weight, _UP), -platform.mass * hydro.gravity * _UP[None]]
        # The anchor of a body is the point at which it is attached to the beam frame.
        for anchor, body in modes.hull.bodies:
            buoyancy = hydro.density * hydro.gravity * (body.volume or 0.0)
            centre = np.append(np.asarray(body.centre_of_buoyancy)[:2], anchor[2])
            displacements.append(self.body.motion(centre, anchor)[:, :3])
            forces.append(buoyancy * _UP[None])

        displacement, force = np.concatenate(displacements), np.concatenate(forces)
        return np.tensordot(force, displacement), geometric_stiffness(displacement, force)

    def _hydrostatics(self) -> tuple[np.ndarray, np.ndarray]:
        """Return force (dofs,) and stiffness (dofs, dofs) of the pressure in still water.

        They are the work of the pressure on the members' strips, for the motion of each DOF.
        """
        strips, hydro = self.modes.in_still_water, self.modes.hydro
        assert strips is not None
        translation, rotation = np.hsplit(self.body.motion(strips.position), 2)  # (strips, 3, dofs)

        # The pressure ρ g h, with the head h = -z, pushes on the ends and tapers of a strip. Its
        # gradient loads the strip's volume as an upward acceleration g of the water would.
        # `force_per_slope` (strips, 3, 3) is that force per unit of -∇h, which is `_UP` at rest.
        force_per_head = hydro.density * hydro.gravity * strips.pressure_area
        force_per_slope = hydro.gravity * strips.inertia
        z = strips.position[:, 2:]
        force = force_per_slope @ _UP - force_per_head * z

        # Rotations in the modes are neglected, as is the geometric stiffness of the members.
        rotation[..., _ELASTIC] = 0.0
        # A strip that rises loses as much head. One that rotates by θ sees the vertical turn by
        # up × θ. `force_loss` (strips, 3, dofs) is the force that it thus loses per unit DOF.
        rise = translation[:, 2:]
        force_loss = force_per_head[..., None] * rise - force_per_slope @ skew(_UP) @ rotation
        stiffness = work(translation, force_loss)
        stiffness[_RIGID] = stiffness[:, _RIGID].T  # by symmetry, from the complete columns
        return np.tensordot(force, translation), stiffness

    def static(self, position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return force (cases, dofs) and stiffness (cases, dofs, dofs) of the mooring lines."""
        if self.modes.lines is None:
            return super().static(position)
        # The lines are solved on a fine grid of positions, which the iterations visit repeatedly.
        rounded = np.zeros_like(position)
        rounded[:, _RIGID] = np.rint(position[:, _RIGID] / _GRID) * _GRID + 0.0  # -0.0 becomes 0.0
        solutions = []
        for node in rounded:
            key = node.tobytes()
            if key not in self._line_cache:
                self._line_cache[key] = read_only(self._line_loads(node))
            solutions.append(self._line_cache[key])

        # Extrapolate linearly from the grid to the actual positions.
        force, stiffness = map(np.array, zip(*solutions, strict=True))
        return force - (stiffness @ (position - rounded)[..., None])[..., 0], stiffness

    def _line_loads(self, position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the force (dofs,) and stiffness (dofs, dofs) of the moorings on the elastic modes.

        The lines are solved at the platform motions of `position` (dofs,), without deformation.
        """
        assert self.modes.lines is not None
        # Each fairlead is a floater of its own, moved by the platform and by the modes.
        # `at_fairleads` (fairleads, 3, modes) is its displacement in each elastic mode.
        count = len(self.at_fairleads)
        state = mooring_state(self.modes.lines, np.tile(position[_RIGID], count))
        line_force = state.force.reshape(count, 6)[:, :3]
        motion = np.zeros((count, 6, len(position)))
        motion[..., _RIGID] = np.eye(6)
        motion[:, :3, _ELASTIC] = self.at_fairleads

        # The mask `beyond_rigid` removes the 6 × 6 platform block, which the rigid model has.
        jacobian = motion.reshape(6 * count, -1)
        stiffness = jacobian.T @ state.stiffness @ jacobian * self.beyond_rigid
        stiffness += geometric_stiffness(motion[:, :3], line_force)

        # The modes rotate with the hull, in whose axes a force is F - θ × F.
        in_hull_axes = line_force - np.cross(position[_ROTATIONS], line_force)
        modal_force = np.tensordot(in_hull_axes, self.at_fairleads)
        force = np.pad(modal_force, (6, 0))  # zero on the six platform motions
        return force, stiffness

    def linearise(self, position: np.ndarray, excitation: Excitation) -> LinearTerms:
        """Return wave excitation, radiation and mooring stiffness of the hull's elastic modes."""
        omega, heading, hydro = excitation.omega, excitation.heading, self.modes.hydro
        _, line_stiffness = self.static(position)
        terms = LinearTerms(stiffness=line_stiffness)
        # `in_waves` are the strips of the members on which Morison's inertia force acts.
        if self.modes.in_waves and len(heading):
            force = wave_force_on(
                self.modes.in_waves,
                omega,
                heading,
                density=hydro.density,
                gravity=hydro.gravity,
                depth=hydro.depth,
                motion=self.at_strips,
            )
            terms += LinearTerms(excitation=force.transpose(1, 2, 0))

        # Each potential-flow body is projected on the DOFs by its `motion` (6, dofs). The DOFs are
        # the six platform motions, the elastic modes and any section loads. The last do not move,
        # so they have rows but no columns. The mask `beyond_rigid` removes the 6 × 6 block of the
        # platform motions, which the rigid hull already has.
        columns = 6 + len(self.modes.dofs)
        beyond_rigid = self.beyond_rigid[:, :columns]
        for coefficients, motion in self.flows:
            flow = PotentialFlow(coefficients.refined, low_frequency=self.low_frequency)
            rigid = flow.linearise(position, excitation)
            radiation = motion.T @ rigid.dynamic_stiffness @ motion[:, :columns]
            terms += LinearTerms(
                dynamic_stiffness=radiation * beyond_rigid,
                excitation=motion.T @ rigid.excitation if len(heading) else None,
            )
        if terms.excitation is None:
            return terms
        is_elastic = beyond_rigid[:, :1]  # the rigid hull has the wave loads on the platform
        return replace(terms, excitation=terms.excitation * is_elastic)
