"""The equations of a model in the state in which a floating turbine was linearised."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio.analysis.model import Model
from fowtio.study.turbine.lin_deck import drag_of_finite_steps, velocity_step
from fowtio.study.turbine.linearised.system import LinearisedSystem
from fowtio_model.conventions import (
    PLATFORM_DOFS,
    attitude_rate,
    move_matrix,
    rigid_mass,
    rotation,
    turn_about_z,
)
from fowtio_model.dynamics.dofs import platform_rotation
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.hydro.coefficients import infinite_added_mass
from fowtio_model.mooring.system import MooringState, mooring_state
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation.finite_steps import (
    elastodyn_stiffness_error,
    euler_stiffness_error,
    map_stiffness_error,
    weight_slopes,
)
from fowtio_model.turbine.linearisation.turbine import euler_axes
from fowtio_model.turbine.structure.contributions import fairlead_inertia, hydrostatic_contribution
from fowtio_model.turbine.structure.frame import Frame

TENSION_RTOL = 0.02  # it stands for 1 m of depth on catenaries, and includes MoorDyn's segments
MOORDYN_RTOL = 0.3  # of its linearised stiffness, at best; its nodes touch the seabed one by one
FEW_DIGITS_FACTOR = 10  # on that error, because the stiff segments cancel in their condensation
MAP_RTOL = 0.3  # of the error that its steps cause
WIND_RTOL = 0.15  # of the stiffness in a motion whose wind load no output gives
LIFT_RTOL = 0.03  # of the buoyancy
_HORIZONTAL, _HEAVE, _YAW = [0, 1], 2, 5


@dataclass(frozen=True, eq=False)
class Counterpart:
    """A linearised system, and the equations that a model has in the same state.

    As in a linearisation, the added mass is that at infinite frequency, and there is no radiation
    damping. If the files have no floater, both sets of equations have the files' own support.
    """

    system: LinearisedSystem
    model: Model

    @cached_property
    def of_model(self) -> ConstantMatrices:
        """The model's equations without its drag, with the net load at the operating point."""
        system = self.system
        if not system.has_floater:
            return self._sum([system.turbine, widen(system.support, system.turbine.dofs)])
        whole = self._sum([system.turbine, self._platform, self.water, self.moorings])
        return replace(whole, force=whole.force - whole.damping @ system.velocity)

    @cached_property
    def of_files(self) -> ConstantMatrices:
        """The equations of the files, scaled by the model's mass; their modes do not depend on it.

        The stiffness is without the terms that only the process of linearising has caused.
        """
        system, mass = self.system, self.of_model.mass
        stiffness, damping = np.hsplit(-mass @ system.derivatives, 2)
        stiffness -= system.bending_inertia
        if system.has_floater:
            stiffness -= self._false_stiffness
        force = None if system.acceleration is None else mass @ system.acceleration
        dofs = system.turbine.dofs
        return ConstantMatrices(
            system.name, dofs, mass=mass, damping=damping, stiffness=stiffness, force=force
        )

    @cached_property
    def excess(self) -> ConstantMatrices:
        """The damping, stiffness and force that the files have beyond the model."""
        terms = ("damping", "stiffness", "force")
        excess = {key: getattr(self.of_files, key) - getattr(self.of_model, key) for key in terms}
        return ConstantMatrices("excess", self.system.turbine.dofs, **excess)

    # --- the parts of the model -------------------------------------------------------------------

    @cached_property
    def water(self) -> ConstantMatrices:
        """The terms of `body` about the reference point."""
        return self._moved(self.body)

    @cached_property
    def body(self) -> ConstantMatrices:
        """Hydrostatics, added mass and additional matrices, as HydroDyn has them at the origin."""
        system, model = self.system, self.model
        position = np.append(system.offset[:3], system.angles)
        force, stiffness = hydrostatic_contribution(model.hydro, "study").static(position)
        per_angle = np.eye(3)
        if system.has_euler_angles:  # from OpenFAST 4 on, the hydrostatic load turns with the yaw
            turn = turn_about_z(position[_YAW])
            force, stiffness = turn @ force, turn @ stiffness
            stiffness[3:, _YAW] -= np.cross([0.0, 0.0, 1.0], force[3:])
            per_angle = euler_axes(system.angles)
        additional = model.additional or ConstantMatrices("none", PLATFORM_DOFS)
        added_mass = infinite_added_mass(model.hydro)
        if model.hydro.added_mass_infinite is None and system.body_mass is not None:
            # Many panel codes omit this limit, so the files have nothing to contradict.
            added_mass = system.body_mass
        body = ConstantMatrices(
            "water",
            PLATFORM_DOFS,
            mass=added_mass + additional.mass,
            damping=additional.damping,
            stiffness=stiffness + additional.stiffness,
            force=force + additional.static(position)[0],
        )
        return _in_fixed_axes(body, per_angle)

    @cached_property
    def moorings(self) -> ConstantMatrices:
        """The model's moorings at the operating point; zero if the files have none."""
        system, state = self.system, self._mooring_state
        if state is None:
            return ConstantMatrices("no moorings", system.turbine.dofs)
        assert self.model.mooring is not None
        mass = fairlead_inertia(self.model.mooring).mass
        lines = ConstantMatrices(
            "lines", PLATFORM_DOFS, mass=mass, stiffness=state.stiffness, force=state.force
        )
        return self._moved(_in_fixed_axes(lines, attitude_rate(state.offset[3:])))

    def _moved(self, part: ConstantMatrices) -> ConstantMatrices:
        """Return a term about the reference point, from one about the displaced origin."""
        turbine = self.system.turbine
        lever = -rotation(turbine.point[3:6]) @ self.system.reference_point
        moved = replace(part, **Frame(tuple(lever)).equations(part))
        return replace(widen(moved, turbine.dofs), point=turbine.point)

    @cached_property
    def _mooring_state(self) -> MooringState | None:
        system, mooring = self.system, self.model.mooring
        if mooring is None or system.lines == "none" or not system.has_floater:
            return None
        return mooring_state(mooring, system.offset)

    @cached_property
    def _platform(self) -> ConstantMatrices:
        """The platform's mass and weight at the heel of the operating point."""
        system, platform, gravity = self.system, self.model.platform, self.model.gravity
        point = system.turbine.point[:6]
        upright = rigid_mass(platform.mass, platform.centre, platform.inertia)
        turn = platform_rotation(PLATFORM_DOFS, rotation(point[3:]))
        mass = turn @ move_matrix(upright, system.reference_point) @ turn.T
        heeled = ConstantMatrices(
            "platform",
            PLATFORM_DOFS,
            mass=mass,
            stiffness=weight_slopes(PLATFORM_DOFS, mass, gravity),
            force=-gravity * mass[:, _HEAVE],
            point=point,
        )
        return widen(heeled, system.turbine.dofs)

    @property
    def _false_stiffness(self) -> np.ndarray:
        """What the finite steps of ElastoDyn and MAP++ have added to the stiffness of the files."""
        system, turbine = self.system, self.system.turbine
        error = np.array(self._map_error)
        if system.acceleration is not None:
            error += elastodyn_stiffness_error(
                turbine.dofs,
                turbine.mass + self._platform.mass,
                system.acceleration,
                system.angles,
                system.free,
                self.model.gravity,
                has_euler_angles=system.has_euler_angles,
            )
            if system.has_euler_angles:
                mass = self.of_model.mass
                error += euler_stiffness_error(mass, system.acceleration, system.angles)
        return error

    @cached_property
    def _map_error(self) -> np.ndarray:
        """The part (dofs, dofs) of the false stiffness that is due to MAP++."""
        system, mooring = self.system, self.model.mooring
        error = np.zeros((6, 6))
        if system.has_floater and system.lines == "MAP++" and mooring is not None:
            error = map_stiffness_error(mooring, system.offset)
        part = ConstantMatrices("steps of MAP++", PLATFORM_DOFS, stiffness=error)
        return self._moved(part).stiffness

    def _sum(self, parts: Sequence[ConstantMatrices]) -> ConstantMatrices:
        """Return the sum of some terms, with their loads at the operating point."""
        point = self.system.turbine.point
        return ConstantMatrices(
            "study",
            self.system.turbine.dofs,
            mass=sum(part.mass for part in parts),
            damping=sum(part.damping for part in parts),
            stiffness=sum(part.stiffness for part in parts),
            force=sum(part.static(point)[0] for part in parts),
            point=point,
        )

    # --- what the files leave uncertain -----------------------------------------------------------

    @cached_property
    def stiffness_uncertainties(self) -> tuple[np.ndarray, np.ndarray]:
        """The possible errors (dofs, dofs) of the stiffness of the lines and of the wind loads."""
        unknown = np.diag(self.of_model.stiffness)[:6] * ~self.system.has_known_load
        of_wind = np.pad(np.diag(WIND_RTOL * unknown), (0, len(self.system.free) - 6))
        return self._mooring_uncertainty, of_wind

    @property
    def _mooring_uncertainty(self) -> np.ndarray:
        if self.system.lines != "MoorDyn":
            return MAP_RTOL * self._map_error
        least = MOORDYN_RTOL * (FEW_DIGITS_FACTOR if self.system.has_few_digits else 1)
        return max(least, 2 * self._moordyn_error) * self.moorings.stiffness

    @cached_property
    def _moordyn_error(self) -> float:
        """The relative error of MoorDyn's linearised stiffness; zero for other lines.

        Its steps can slacken a stiff segment, so the error may exceed the stiffness. The excess in
        surge and sway, which only the lines restore, measures it.
        """
        system = self.system
        if system.lines != "MoorDyn" or self._mooring_state is None:
            return 0.0
        excess, whole = (np.diag(p.stiffness)[_HORIZONTAL] for p in (self.excess, self.moorings))
        return float(np.abs(excess / whole).max(initial=0.0, where=system.free[_HORIZONTAL]))

    @cached_property
    def possible_drag(self) -> np.ndarray:
        """The largest damping (dofs, dofs) that drag can have caused in the files.

        HydroDyn's step Δv turns a drag c |v| v into the damping c Δv, and a speed v into 2 c v.
        """
        system, model = self.system, self.model
        of_step = drag_of_finite_steps(model.drag, model, model.depth, "study")
        growth = 1 + 2 * self._speed / velocity_step(model.depth)
        of_model = growth * self._moved(of_step).damping
        if system.body_damping is None or (of_model.any() and system.lines != "MoorDyn"):
            return of_model
        # The load inputs tell the damping of HydroDyn's body from that of members and lines.
        of_members = system.support.damping - move_matrix(
            system.body_damping, system.reference_point
        )
        return np.pad(of_members, (0, len(of_model) - 6))

    @property
    def _speed(self) -> float:
        """A bound [m/s] of the hull's speeds at the azimuths, whose mean the files' velocity is."""
        translation, spin = np.linalg.norm(self.system.velocity[:6].reshape(2, 3), axis=1)
        return 2 * (translation + spin * self.model.structure.hub_height)

    @property
    def force_uncertainty(self) -> np.ndarray:
        """The loads (6,) that the files may have beyond the model's at the operating point."""
        system = self.system
        loads = np.abs(self.possible_drag[:6, :6]) @ np.abs(system.velocity[:6])
        # A rotation that is locked at an angle turns the axes of the other accelerations.
        locked_angle = np.abs(system.turbine.point[3:6] * ~system.free[3:6]).max()
        if locked_angle and system.acceleration is not None:
            inertia = np.abs(self.of_model.mass[:6]) @ np.abs(system.acceleration)
            loads += locked_angle * np.repeat(inertia.reshape(2, 3).max(axis=1), 3)
        # MoorDyn's segments change the tensions, which act at the distance of a fairlead.
        mooring, state = self.model.mooring, self._mooring_state
        if system.lines == "MoorDyn" and mooring is not None and state is not None:
            fairleads = mooring.position[np.array(mooring.point_kind) == "vessel"]
            lever = np.linalg.norm(fairleads, axis=1).max()
            loads += TENSION_RTOL * state.fairlead_tension.max() * np.repeat([1.0, lever], 3)
        return loads

    @cached_property
    def tensions(self) -> dict[int, tuple[float, float]]:
        """The fairlead tensions [N] of the files and of the model, by the index of their line."""
        if (state := self._mooring_state) is None:
            return {}
        of_model = dict(enumerate(state.fairlead_tension.tolist()))
        return {k: (value, of_model.get(k, 0.0)) for k, value in self.system.tensions.items()}

    @property
    def has_same_tensions(self) -> bool:
        """Whether the files have tensions among their outputs, and all are those of the model."""
        errors = [abs(study / files - 1) for files, study in self.tensions.values()]
        return bool(errors) and max(errors) <= TENSION_RTOL

    @property
    def missing_lift(self) -> float:
        """The upward force [N] that the model's hull lacks; NaN if the files do not tell."""
        lift, pull = self.excess.force[_HEAVE], self.moorings.force[_HEAVE]
        if not self.system.free[_HEAVE]:
            return np.nan
        if self.tensions:  # MoorDyn's lines may not have settled
            of_files, of_model = np.sum(list(self.tensions.values()), axis=0)
            return lift - (of_files / of_model - 1) * pull
        doubt = min(self._moordyn_error, 1.0) * abs(pull)
        return lift if doubt < LIFT_RTOL * self.water.force[_HEAVE] else np.nan


def _in_fixed_axes(part: ConstantMatrices, axes: np.ndarray) -> ConstantMatrices:
    """Return a term with its stiffness per rotation about fixed axes, instead of per angle.

    The columns of `axes` (3, 3) are the rotations per unit of the three angles.
    """
    stiffness = np.array(part.stiffness)
    stiffness[:, 3:6] = stiffness[:, 3:6] @ np.linalg.inv(axes)
    return replace(part, stiffness=stiffness)
