"""Mass matrix and geometry of a turbine from the load inputs of a linearisation (LinInputs 2).

A unit load with the generalised force f causes the accelerations M⁻¹ f. Loads on the platform
therefore give columns of M⁻¹. Once M is known, the generalised force of any other load gives the
position of its node and the mode shapes there.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Any

import numpy as np

from fowtio_model.conventions import (
    PLATFORM_DOFS,
    move_force,
    move_matrix,
    rigid_mass,
    rotation,
    skew,
)
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.linearisation.turbine import input_columns, mechanical_dofs, output_index
from fowtio_model.turbine.structure.tower import TOWER_MODES, polynomial

TOWER_BASE_LOADS = tuple(f"TwrBs{kind}{axis}t" for kind in "FM" for axis in "xyz")
KILO = 1e3  # ElastoDyn writes loads in kN and kN m
_ACCELERATION = r"\w+ acceleration"
SAME_POINT = 0.05  # m; four digits leave up to 0.03
_NO_MEMBERS = 3e-6  # of the whole mass
_DRIVES = {"nacelle_yaw": "ED Yaw moment", "generator_azimuth": "ED Generator torque"}


@dataclass(frozen=True, eq=False)
class LoadInputs:
    """A record in the model's axes.

    If it is `complete`, its degrees of freedom begin with the "rigid dofs" of a turbine with a
    rigid rotor: the platform motions and tower modes. Positions are measured from the reference
    point of the platform, in its axes.
    """

    record: Linearisation

    @cached_property
    def dofs(self) -> tuple[str, ...]:
        """All degrees of freedom of the record."""
        return mechanical_dofs(self.record)[0]

    @cached_property
    def modes(self) -> tuple[str, ...]:
        """The tower modes among them."""
        return tuple(dof for dof in self.dofs if dof in TOWER_MODES)

    @cached_property
    def point(self) -> np.ndarray:
        """Operating point (rigid dofs,) of all six platform motions and the tower modes."""
        point = self.record.state_point[mechanical_dofs(self.record)[1]]
        return reindex(point, self.dofs, PLATFORM_DOFS + self.modes)

    @cached_property
    def axes(self) -> np.ndarray:
        """Axes of the platform as columns (3, 3)."""
        return rotation(self.point[3:6])

    @cached_property
    def complete(self) -> bool:
        """Whether the record has six platform motions, and the loads that give its mass matrix."""
        # These are names of inputs in the .lin file; `columns` finds the inputs that match a name.
        # Nacelle yaw and generator azimuth each need the torque that drives them.
        needed = [_DRIVES[dof] for dof in self.dofs if dof in _DRIVES]
        needed += ["ED Platform Z moment", "ED Nacelle Y moment"]
        if {"tower_fa2", "tower_ss2"} & set(self.modes):
            needed.append("ED Tower Y moment")
        if len(self.dofs) > len(self.point):  # there are DOFs above the tower
            needed.append("ED Blade 1 Y moment")
        return self.dofs[:6] == PLATFORM_DOFS and all(map(self.columns, needed))

    def columns(self, pattern: str) -> list[int]:
        """Return the inputs whose description begins with a regular expression."""
        return input_columns(self.record, pattern)

    def accelerations(self, pattern: str) -> np.ndarray:
        """Return the accelerations (dofs, inputs) per unit of the inputs that `columns` selects."""
        return self.record.B[mechanical_dofs(self.record)[2]][:, self.columns(pattern)]

    def _couples(self, body: str, reaction: str) -> np.ndarray:
        """Return the accelerations (dofs, 3 nodes) by nodal moments that another body reacts."""
        moments = self.accelerations(f"ED {body} [XYZ] moment")
        opposite = self.accelerations(f"ED {reaction} [XYZ] moment")
        return moments - np.tile(opposite, moments.shape[1] // 3)

    @cached_property
    def inverse_mass(self) -> np.ndarray:
        """The inverse mass matrix M⁻¹ (dofs, dofs), from the accelerations due to unit load inputs.

        The accelerations under a unit load on one DOF alone are a column of M⁻¹. ElastoDyn has such
        inputs for the platform, but not for the tower modes. A moment on the tower with its
        reaction on the platform (a couple) loads only these modes, by their unknown slopes there:

            accelerations by the couples = M⁻¹[:, tower] slopes.

        The six platform rows of this equation give the slopes, and all rows give M⁻¹[:, tower].
        The added mass of a panel code is not quite symmetric, but all of M outside the platform's
        block is. With W = M⁻¹[:6, :6], the platform rows are therefore W (M⁻¹[tower, :6] W⁻¹)ᵀ.

        Only the columns of platform and tower are those of the true M⁻¹, so the result is valid for
        loads on these DOFs alone. The other columns make it invertible. The rows of its inverse are
        then combinations of the true equations of motion, which have the same solutions.
        """
        tower = slice(6, len(self.point))  # `point` has the platform motions and the tower modes
        inverse = np.eye(len(self.dofs))
        inverse[:, :6] = self.accelerations("ED Platform [XYZ] (force|moment)")
        if self.modes:
            loaded_body = "Tower" if self.columns("ED Tower") else "Nacelle"
            couples = self._couples(loaded_body, reaction="Platform")
            # The weights make translations and rotations comparable in the least squares.
            weights = np.abs(np.diag(inverse))[:6, None] ** -0.5
            platform_rows = inverse[:6, :6] @ np.linalg.solve(
                inverse[:6, :6].T, inverse[tower, :6].T
            )
            slopes = np.linalg.pinv(weights * platform_rows) @ (weights * couples[:6])
            inverse[:, tower] = couples @ np.linalg.pinv(slopes)

        # The torque of the yaw drive or the generator acts on its own DOF alone. Scaling its column
        # only scales that DOF's equation. The generator's has an unknown gear ratio, and gets 1 on
        # the diagonal (unit inertia), like the other rotor DOFs, whose columns remain unit vectors.
        for dof in _DRIVES.keys() & set(self.dofs):
            k = self.dofs.index(dof)
            column = self.accelerations(_DRIVES[dof])[:, 0]
            inverse[:, k] = column / (np.sign(column[k]) if dof == "nacelle_yaw" else column[k])
        return inverse

    @cached_property
    def mass_rows(self) -> np.ndarray:
        """The rows (6 + tower modes, dofs) of the mass matrix M for platform and tower.

        Their first columns M_r belong to platform and tower, and the others M_b to the rotor. Unit
        loads on platform and tower give M_r W_r + M_b W_b = I, with the accelerations W. Loads
        within rotor and nacelle do no work on them, and give M_r a_r + M_b a_b = 0. The first
        equation holds exactly, and the second by least squares, because its rounding errors would
        otherwise outweigh the small accelerations of a heavy floater.
        """
        rigid = len(self.point)  # the number of platform motions and tower modes
        of_rigid, of_rotor = np.vsplit(self.inverse_mass[:, :rigid], [rigid])
        with_free_rotor = np.linalg.inv(of_rigid)
        if len(self.dofs) == rigid:
            return with_free_rotor
        # The internal loads are the torques of yaw drive and generator, and moments on blades and
        # hub that react on the nacelle.
        drives = [self.accelerations(_DRIVES[dof]) for dof in self.dofs if dof in _DRIVES]
        internal = np.hstack([self._couples(r"(Blade \d|Hub)", "Nacelle"), *drives])
        loads = with_free_rotor @ internal[:rigid]
        coupling = -loads @ np.linalg.pinv(internal[rigid:] - of_rotor @ loads)  # M_b
        return np.hstack([with_free_rotor - coupling @ of_rotor @ with_free_rotor, coupling])

    @cached_property
    def mass(self) -> np.ndarray:
        """M (dofs, dofs), whose rows above the tower are combinations of the rotor's equations.

        These rows are scaled so that they couple to platform and tower as strongly as the true
        columns do. The diagonal then has about the modal masses, by whose energy modes are named.
        """
        rigid = len(self.point)
        rotor_rows = np.linalg.inv(self.inverse_mass)[rigid:]
        weights = 1 / np.diag(self.mass_rows)  # make translations and rotations comparable
        modes = np.array([re.sub(r"blade\d_", "", dof) for dof in self.dofs[rigid:]], dtype=str)
        is_same_mode = modes[:, None] == modes  # all blades get one scale
        of_columns = is_same_mode @ (weights @ self.mass_rows[:, rigid:] ** 2)
        of_rows = is_same_mode @ (rotor_rows[:, :rigid] ** 2 @ weights)
        return np.vstack([self.mass_rows, np.sqrt(of_columns / of_rows)[:, None] * rotor_rows])

    @cached_property
    def added_mass(self) -> np.ndarray | None:
        """HydroDyn's infinite-frequency added mass (6, 6).

        It is None if members contribute, or unless there is one potential-flow body.
        """
        if self.body_position is None or self.member_share > _NO_MEMBERS:
            return None
        return move_matrix(self._of_body(_ACCELERATION), -self.axes @ self.body_position)

    @cached_property
    def member_share(self) -> float:
        """The ballast and added mass of HydroDyn's members over the whole mass; 0 if unknown."""
        if not self.complete:
            return 0.0
        # An acceleration of HydroDyn's mesh alone loads the platform with minus its added mass.
        members = self._resistance("Morison", _ACCELERATION)
        return float(np.abs(members[:3]).sum() / 3 / self.mass_rows[0, 0])

    @cached_property
    def body_position(self) -> np.ndarray | None:
        """The position (3,) of HydroDyn's potential-flow body [m]; None unless it has just one.

        The mass matrix is M = S + Tᵀ A T, where T(r) gives the motion of the body at the position
        r. Its added mass A may be unsymmetric, but the rest S is not. With W = M⁻¹[:6, :6], and the
        accelerations E = -W Tᵀ A per unit acceleration of the body's mesh alone, W + E T(r) Wᵀ is
        thus symmetric. This is linear in r, and is solved by least squares.
        """
        body = self._resistance("WAMIT", _ACCELERATION) if self.complete else None
        if body is None or body.shape != (6, 6):
            return None
        if np.trace(body[:3, :3]) < _NO_MEMBERS * self.mass_rows[0, 0]:  # it only has springs
            return np.zeros(3)
        inverse = self.inverse_mass[:6, :6]
        of_mesh = self.accelerations(f"HD WAMIT [XYZ] {_ACCELERATION}")[:6]
        scale = np.sqrt(np.outer(np.diag(inverse), np.diag(inverse)))

        def asymmetry(matrix: np.ndarray) -> np.ndarray:
            return ((matrix - matrix.T) / scale).ravel()

        # A rotation θ moves the body by θ × r = -skew(r) θ.
        at_reference = asymmetry(inverse - of_mesh @ inverse.T)
        per_metre = [
            asymmetry(of_mesh[:, :3] @ axis @ inverse[:, 3:].T) for axis in skew(np.eye(3))
        ]
        position, *_ = np.linalg.lstsq(np.transpose(per_metre), -at_reference)
        position = self.axes.T @ position
        return np.where(np.abs(position) < SAME_POINT, 0.0, position.round(2))

    @cached_property
    def body_mass(self) -> np.ndarray | None:
        """The body's added mass (6, 6) at infinite frequency, about `body_position`; or None."""
        return None if self.body_position is None else self._of_body(_ACCELERATION)

    @cached_property
    def body_damping(self) -> np.ndarray | None:
        """AddBLin (6, 6) about the `body_position`, without the drag of members; or None."""
        return None if self.body_position is None else self._of_body(r"\w+ velocity")

    @property
    def lacks_body_damping(self) -> bool:
        """Whether the inputs show that AddBLin is zero, which needs no mass matrix."""
        per_velocity = self.accelerations(r"HD WAMIT [XYZ] \w+ velocity")
        return per_velocity.size > 0 and not per_velocity.any()

    @cached_property
    def body_stiffness(self) -> np.ndarray | None:
        """The sum (6, 6) of hydrostatics and AddCLin about the `body_position`; or None.

        The moments per translation are no stiffness: moving the mesh alone gives buoyancy a lever.
        """
        if self.body_position is None:
            return None
        return self._of_body("(translation displacement|orientation)")

    def _of_body(self, motion: str) -> np.ndarray:
        """Return the `_resistance` (6, 6) of the potential-flow body, about its own point."""
        assert self.body_position is not None
        return move_force(self._resistance("WAMIT", motion).T, self.axes @ self.body_position).T

    def _resistance(self, mesh: str, motion: str) -> np.ndarray:
        """Return minus the platform load (6, inputs) per unit motion of a mesh of HydroDyn."""
        return -self.mass_rows[:6] @ self.accelerations(f"HD {mesh} [XYZ] {motion}")

    def mass_above(self, base_height: float) -> np.ndarray:
        """Return the mass matrix (6, 6) of the upright turbine, whatever its support is.

        It follows from the outputs of the loads at the tower base, which is at `base_height` [m].
        TwrBsFxt and TwrBsMyt are required. Moments of inertia whose outputs are missing are NaN.
        """
        outputs = self._base_loads_per_platform_load(base_height)

        # These outputs are the inertia loads -(M_rigid a_platform + M_elastic a_elastic), where the
        # accelerations a (dofs, 6) are those due to the six unit loads. Solve for M_rigid.
        accelerations = self.inverse_mass[:, :6]
        heel = np.kron(np.eye(2), self.axes)  # rotates six components from platform to fixed axes
        elastic_inertia = heel.T @ self.mass_rows[:6, 6:] @ accelerations[6:]
        measured = -(outputs + elastic_inertia) @ np.linalg.inv(accelerations[:6]) @ heel

        return _as_rigid_body(measured)

    def _base_loads_per_platform_load(self, base_height: float) -> np.ndarray:
        """Return the tower-base loads (6, 6) due to a unit platform load in each column.

        The moments are moved from the base at `base_height` [m] to the platform's reference point.
        A row is NaN if the file lacks an output that it needs.
        """
        surge, sway, roll, pitch = 0, 1, 3, 4
        loads = self.columns("ED Platform [XYZ] (force|moment)")
        outputs = np.full((6, 6), np.nan)
        for k, channel in enumerate(TOWER_BASE_LOADS):
            if (index := output_index(self.record, channel)) is not None:
                outputs[k] = KILO * self.record.D[index, loads]
        outputs[[roll, pitch]] += base_height * np.array([-outputs[sway], outputs[surge]])
        return outputs

    def geometry(self) -> dict[str, Any]:
        """Return the fields of `TurbineGeometry` that the load inputs of a .lin file reveal.

        The generalised forces of a unit force on a node give the position of that node and the
        mode shapes there. The result is empty if the file lacks the inputs for this.
        """
        # The five coefficients of a mode shape need at least five tower nodes.
        if not self.complete or len(self.columns("ED Tower X force")) < 5:
            return {}
        # The positions are (nodes, 3), and the motions in the tower modes (nodes, modes, 3).
        position, shapes = self._nodes("Tower")
        x = (np.arange(len(position)) + 0.5) / len(position)  # ElastoDyn's element midpoints
        length = len(position) * np.linalg.norm(np.diff(position, axis=0), axis=1).mean()
        heights = position[:, 2]
        base = heights[0] - x[0] * length
        tower = {"base_height": base, "top_height": base + length}

        # A mode's five coefficients are fitted to its motion along x, or for side-side along y.
        powers = polynomial(np.eye(5), x)  # x² to x⁶
        for k, mode in enumerate(self.modes):
            direction = 1 if mode.startswith("tower_ss") else 0
            shape = shapes[:, k, direction]
            tower[mode] = np.linalg.lstsq(powers, shape)[0]
        return tower | self._rotor() | self._accelerometer()

    def _nodes(self, body: str) -> tuple[np.ndarray, np.ndarray]:
        """Return the positions (nodes, 3) of a body's nodes and their motion (nodes, modes, 3)."""
        forces = self.mass_rows @ self.accelerations(f"ED {body} [XYZ] force")
        forces = forces.reshape(len(forces), -1, 3).swapaxes(0, 1)
        position = forces[:, [5, 3, 4], [1, 2, 0]]  # the moment of a force f is position × f
        return position @ self.axes, forces[:, 6:] @ self.axes

    def _on_nacelle(self, position: np.ndarray) -> np.ndarray:
        """Return positions (..., 3) from the deflected tower top, in the axes of the nacelle."""
        slopes = self.mass_rows[6:] @ self.accelerations("ED Nacelle [XYZ] moment") @ self.axes
        return (position - self._nodes("Nacelle")[0][0]) @ rotation(self.point[6:] @ slopes)

    def _rotor(self) -> dict[str, Any]:
        """Return the rotor's fields of `TurbineGeometry`, from the positions of the blade nodes.

        Unless there are three blades, only their number is returned.
        """
        count = len(self.columns(r"ED Blade \d X force, node 1,"))
        if count != 3:
            return {"blades": count} if count else {}

        # Corresponding nodes of the blades lie on a circle about the shaft, and normal to it.
        nodes = np.stack([self._on_nacelle(self._nodes(f"Blade {k}")[0]) for k in (1, 2, 3)])
        centre = nodes.mean(axis=0)
        radius = np.linalg.norm(nodes - centre, axis=-1).mean(axis=0)
        on_blade1, on_blade2, on_blade3 = nodes[:, 1]  # the second node of each blade
        shaft = np.cross(on_blade2 - on_blade1, on_blade3 - on_blade1)
        shaft *= np.sign(shaft[0]) / np.linalg.norm(shaft)  # a unit vector that points downwind

        # The two innermost nodes deflect least. Their cone has its apex at the radius zero.
        slope = (centre[1] - centre[0]) / (radius[1] - radius[0])
        apex = centre[0] - radius[0] * slope
        cone = np.arctan(slope @ shaft)
        tip = 1.5 * radius[-1] - 0.5 * radius[-2]  # half an element beyond the last node
        return {
            "blades": count,
            "tip_radius": tip / np.cos(cone),
            "tilt": np.arcsin(shaft[2]),
            "cone": cone,
            "overhang": apex[0] / shaft[0],
            "shaft_height": apex[2] - apex[0] * shaft[2] / shaft[0],
        }

    def _accelerometer(self) -> dict[str, Any]:
        """Return the position of the nacelle's accelerometer, as a field of `TurbineGeometry`.

        The position follows from how its outputs NcIMUTAxs, NcIMUTAys and NcIMUTAzs respond to
        angular accelerations. The result is empty if the file has none of them.
        """
        indices = [output_index(self.record, f"NcIMUTA{axis}s") for axis in "xyz"]
        outputs = [index for index in indices if index is not None]
        if not outputs:
            return {}

        nacelle_nodes, _ = self._nodes("Nacelle")
        tower_top = nacelle_nodes[0]
        # A sensor along d at the position r has the gains (d, r × d), which are also the force and
        # moment of a unit force there. They thus change with the reference point as a load does.
        gains_about_top = move_force(self._acceleration_gains(outputs), tower_top)
        position = tower_top + _sensor_position(gains_about_top)
        return {"accelerometer": self._on_nacelle(position)}

    def _acceleration_gains(self, outputs: list[int]) -> np.ndarray:
        """Return accelerometer outputs per unit platform acceleration in its axes, (outputs, 6).

        A load input changes these outputs only through the accelerations that it causes. The
        feedthrough matrix is therefore D = gains @ accelerations, which is solved for the gains.
        """
        loads = "ED (Platform|Tower) [XYZ] (force|moment)"
        rigid = len(self.point)  # the number of platform motions and tower modes
        feedthrough = self.record.D[outputs][:, self.columns(loads)]  # (outputs, loads)
        accelerations = self.accelerations(loads)[:rigid]  # (rigid, loads)
        gains = feedthrough @ np.linalg.pinv(accelerations)
        platform_to_fixed_axes = np.kron(np.eye(2), self.axes)
        return gains[:, :6] @ platform_to_fixed_axes


def _sensor_position(gains: np.ndarray) -> np.ndarray:
    """Return the position r (3,) [m] of an accelerometer on a rigid body, by least squares.

    With the translational and angular accelerations a and α of the body, the sensor axis d
    measures d · a + (r × d) · α. Each row of `gains` (sensor axes, 6) holds d and r × d. If they
    do not determine r, as with a single axis, the shortest r is returned.
    """
    direction, angular_gain = gains[:, :3], gains[:, 3:]
    cross_with_direction = -skew(direction).reshape(-1, 3)  # r × d = -skew(d) r
    return np.linalg.lstsq(cross_with_direction, angular_gain.ravel(), rcond=1e-3)[0]


def _as_rigid_body(measured: np.ndarray) -> np.ndarray:
    """Return the mass matrix (6, 6) of a rigid body from a measured one with NaN in unknown rows.

    The moments of inertia are copied. The rest is rebuilt from the mass and its centre, of which
    an unknown coordinate is taken as zero.
    """
    surge, heave, roll, pitch = 0, 2, 3, 4
    # Heave hardly couples with the tower modes, so its column has the least rounding error.
    first_moment = [-measured[pitch, heave], measured[roll, heave], measured[surge, pitch]]
    surge_mass, heave_mass = measured[surge, surge], measured[heave, heave]
    centre = np.nan_to_num(first_moment) / surge_mass
    mass = rigid_mass(heave_mass if np.isfinite(heave_mass) else surge_mass, centre)
    mass[3:, 3:] = measured[3:, 3:]
    return mass
