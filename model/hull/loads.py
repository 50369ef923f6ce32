"""The work of masses, water and mooring lines on the deformations of an elastic hull.

Rows are the six platform motions, the k modes and any c influence fields. Columns are the platform
motions and the modes. The terms among the platform motions are zero, because the rigid hull has
them. The stiffness that a mean load gives a member is neglected, as in SubDyn.
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np
from numpy.typing import NDArray

from model.conventions import point_motion, rigid_mass, skew, weight_stiffness
from model.dynamics.excitation import Excitation
from model.dynamics.force import ConstantMatrices, Force, LinearTerms
from model.dynamics.rigid_body import RigidBody
from model.hull.elastic import Deformations, HullModes
from model.hull.frame import work
from model.hydro.coefficients import infinite_added_mass
from model.hydro.forces import PotentialFlow
from model.hydro.morison import wave_force_on
from model.mooring.system import mooring_state
from model.reuse import cached_property, read_only

_GRID = np.repeat([0.02, 1e-3], 3)  # m, rad; the lines are extrapolated by half of this at most
_UP = np.array([0.0, 0.0, 1.0])


def turning_stiffness(displacement: NDArray, force: NDArray) -> NDArray:
    """Return the stiffness (d, d) of forces (p, 3) that keep their direction as the hull turns.

    Their points have a displacement (p, 3, d), which also changes their moment.
    """
    stiffness = np.zeros((displacement.shape[2],) * 2)
    stiffness[3:6, 6:] = (skew(force) @ displacement[..., 6:]).sum(axis=0)
    return stiffness + stiffness.T


class HullLoads(Force):
    """The loads on some deformations. For the modes alone this is a force in the equations.

    The constant terms are in `constant`. The force has those of waves, radiation and lines.
    """

    name = "loads on the elastic hull"

    def __init__(
        self, modes: HullModes, body: Deformations, platform: RigidBody, low_frequency: str = "hold"
    ):
        self.modes = modes
        self.body = body
        self.platform = platform
        self.dofs = body.dofs
        self.low_frequency = low_frequency
        self.at_fairleads = body.displacement(modes.fairleads)[..., 6:]
        self.at_masses = body.motion(modes.points, modes.anchors)
        self.at_strips = body.displacement(modes.in_waves.position) if modes.in_waves else None
        self.at_bodies = [body.motion(np.zeros(3), anchor)[0] for anchor, _ in modes.hull.bodies]
        self.flows = [
            (b.hydro, at) for b, at in zip(modes.hull.bodies, self.at_bodies, strict=True)
        ]
        # What the parts lack of the rigid hull is distributed as their masses are. It must not act
        # on the platform motions, because tendons draw those to their fairleads.
        self.momentum = work(self.at_masses[..., :6], modes.mass @ self.at_masses)
        self.as_masses = np.linalg.solve(self.momentum[:, :6], self.momentum)
        if modes.in_waves and modes.hull.is_estimated:
            self.flows.append((modes.hydro, self.as_masses))
            self.at_strips = self.at_strips - point_motion(modes.in_waves.position) @ self.as_masses
        self.beyond_rigid = np.ones((len(self.dofs),) * 2)
        self.beyond_rigid[:6, :6] = 0.0
        self._lines: dict[bytes, tuple[NDArray, NDArray]] = {}

    @cached_property
    def constant(self) -> ConstantMatrices:
        """Return structure, masses, added mass at infinite frequency, weight and hydrostatics."""
        modes, hydro = self.modes, self.modes.hydro
        motion = self.at_masses
        platform = self.platform
        rigid = rigid_mass(platform.mass, platform.centre, platform.inertia)
        missing = rigid + infinite_added_mass(hydro) - self.momentum[:, :6]
        mass = work(motion, modes.mass @ motion) + self.as_masses.T @ missing @ self.as_masses
        relative = motion[:, :3] - motion[:, :3, :6] @ self.as_masses
        loads = [
            (relative, -np.outer(modes.weight, _UP)),
            (
                point_motion([platform.centre]) @ self.as_masses,
                -platform.mass * hydro.gravity * _UP[None],
            ),
        ]
        for (anchor, body), moved in zip(modes.hull.bodies, self.at_bodies, strict=True):
            lift = hydro.density * hydro.gravity * (body.volume or 0.0)
            centre = np.append(np.asarray(body.centre_of_buoyancy)[:2], anchor[2])
            loads.append((self.body.motion(centre, anchor)[:, :3], lift * _UP[None]))
        displacement, force = map(np.concatenate, zip(*loads, strict=True))
        stiffness = turning_stiffness(displacement, force)
        force = np.tensordot(force, displacement)

        for (anchor, body), moved in zip(modes.hull.bodies, self.at_bodies, strict=True):
            # The buoyancy at the anchor has already been given its lever.
            lever = weight_stiffness(hydro.density * (body.volume or 0.0), anchor, hydro.gravity)
            stiffness += moved.T @ (body.hydrostatic_stiffness + lever) @ moved
        if modes.in_still_water:
            buoyancy, restoring = self._hydrostatics()
            force += buoyancy
            stiffness += restoring

        elastic = np.s_[6 : 6 + len(modes.dofs)]
        damping = np.zeros_like(stiffness)
        damping[elastic, elastic] = modes.damping
        stiffness[elastic, elastic] += modes.stiffness
        force[:6] = 0.0
        force[6:] += self.body.fields.work_of_pretension
        return ConstantMatrices(
            "elastic hull",
            self.dofs,
            mass=mass * self.beyond_rigid,
            damping=damping,
            stiffness=stiffness * self.beyond_rigid,
            force=force,
            source="beam frame, with the masses and the water at its members",
        )

    def _hydrostatics(self) -> tuple[NDArray, NDArray]:
        """Return force (d,) and stiffness (d, d) of the pressure, which turns with the members."""
        strips, hydro = self.modes.in_still_water, self.modes.hydro
        assert strips is not None
        translation, rotation = np.hsplit(self.body.motion(strips.position), 2)
        per_height = hydro.density * hydro.gravity * strips.pressure_area
        per_slope = hydro.gravity * strips.inertia
        force = per_slope @ _UP - per_height * strips.position[:, 2:]
        rotation[..., 6:] = 0.0  # that of a mode would need the stiffness of the mean loads too
        # A member that rises and tilts meets the pressure of a lower and sloping water level.
        lost = per_height[..., None] * translation[:, 2:] - per_slope @ skew(_UP) @ rotation
        stiffness = work(translation, lost)
        stiffness[:6] = stiffness[:, :6].T
        return np.tensordot(force, translation), stiffness

    def static(self, position: NDArray) -> tuple[NDArray, NDArray]:
        """Return the loads (b, d) of the lines at their fairleads, and the stiffness (b, d, d)."""
        if self.modes.lines is None:
            return super().static(position)
        # The lines are solved on a fine grid of positions, which the iterations visit repeatedly.
        nodes = np.zeros_like(position)
        nodes[:, :6] = np.rint(position[:, :6] / _GRID) * _GRID + 0.0
        for node in nodes:
            if node.tobytes() not in self._lines:
                self._lines[node.tobytes()] = read_only(self._of_lines(node))
        force, stiffness = map(
            np.array, zip(*(self._lines[n.tobytes()] for n in nodes), strict=True)
        )
        return force - (stiffness @ (position - nodes)[..., None])[..., 0], stiffness

    def _of_lines(self, position: NDArray) -> tuple[NDArray, NDArray]:
        """Return force (d,) and stiffness (d, d) of the lines on the undeformed hull."""
        assert self.modes.lines is not None
        count = len(self.at_fairleads)
        state = mooring_state(self.modes.lines, np.tile(position[:6], count))
        motion = np.zeros((count, 6, len(position)))
        motion[..., :6] = np.eye(6)
        motion[:, :3, 6:] = self.at_fairleads
        pull = state.force.reshape(count, 6)[:, :3]
        by_fairlead = motion.reshape(6 * count, -1)
        stiffness = by_fairlead.T @ state.stiffness @ by_fairlead * self.beyond_rigid
        stiffness += turning_stiffness(motion[:, :3], pull)
        in_hull_axes = pull - np.cross(position[3:6], pull)
        force = np.pad(np.tensordot(in_hull_axes, self.at_fairleads), (6, 0))
        return force, stiffness

    def linearise(self, position: NDArray, excitation: Excitation) -> LinearTerms:
        """Return the wave loads, the radiation memory, and the lines."""
        omega, heading, hydro = excitation.omega, excitation.heading, self.modes.hydro
        terms = LinearTerms(stiffness=self.static(position)[1])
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
        d = 6 + len(self.modes.dofs)
        beyond_rigid = self.beyond_rigid[:, :d]
        for body, moved in self.flows:
            flow = PotentialFlow(body.refined, low_frequency=self.low_frequency)
            own = flow.linearise(position, excitation)
            terms += LinearTerms(
                dynamic_stiffness=moved.T @ own.dynamic_stiffness @ moved[:, :d] * beyond_rigid,
                excitation=moved.T @ own.excitation if len(heading) else None,
            )
        if terms.excitation is None:
            return terms
        return replace(terms, excitation=terms.excitation * beyond_rigid[:, :1])
