"""The equations of the turbine in linearisation files, without its support."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from functools import partial

import numpy as np

from fowtio.alerts import Alert, note
from fowtio.analysis.turbine.turbulence import with_gradients
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.study.turbine.lin_files import LinFiles, record_alerts
from fowtio.study.turbine.linearised.damping import SplitDamping
from fowtio.study.turbine.linearised.masses import NEGLIGIBLE, Candidates, SplitMasses
from fowtio.study.turbine.linearised.mean_loads import OperatingLoads
from fowtio.study.turbine.linearised.wind_check import wind_alerts
from fowtio.study.turbine.structure import CONTENTS
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation import separation
from fowtio_model.turbine.linearisation.at_rest import in_equilibrium
from fowtio_model.turbine.linearisation.blade_inputs import sensitivity, wind_from_blade_inputs
from fowtio_model.turbine.linearisation.reassembly import eigenvalue_error
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.linearisation.substructure import hull_modes, subdyn_states
from fowtio_model.turbine.linearisation.turbine import GENERATOR, fixed_frame, second_order
from fowtio_model.turbine.structure.contributions import turbine_contribution
from fowtio_model.turbine.structure.elastic_base import BaseModes
from fowtio_model.turbine.structure.frame import Frame
from fowtio_model.turbine.structure.tower import TOWER_MODES
from fowtio_model.turbine.structure.turbine import TurbineMatrices, mounted

EIGENVALUE_RTOL = 0.05  # it stands for 10 % of a stiffness
SLOWEST_MOORED, SLOWEST_TOWER = 0.03, 1.0  # rad/s, of natural modes
SLOWEST_HELD = 0.5  # rad/s; a softer degree of freedom cannot be condensed statically


@dataclass(frozen=True, eq=False)
class LinearisedTurbine:
    """The turbine in the files of one wind speed.

    Attributes
    ----------
    by_blades : bool
        Take the wind gradients and the rotational sampling from the blade node inputs.
    is_replaced : bool
        Whether the blade model gives the turbine, so that the limits of the files do not matter.
    """

    files: LinFiles
    candidates: Candidates
    by_blades: bool = False
    is_replaced: bool = False
    notes: list[str] = field(default_factory=list, init=False)

    @cached_property
    def masses(self) -> SplitMasses:
        """The first step of the separation."""
        return SplitMasses(self.files, self.candidates, self.is_replaced)

    @cached_property
    def damping(self) -> SplitDamping:
        """The second step."""
        return SplitDamping(self.masses)

    @cached_property
    def loads(self) -> OperatingLoads:
        """The third step."""
        return OperatingLoads(self.masses, self.damping)

    @cached_property
    def point(self) -> TurbinePoint:
        """The turbine with rotor speed and blade pitch held, about its base at still water.

        It is what remains of the .lin files when the floater or springs below the tower are
        subtracted. If the files contain an elastic hull of SubDyn, its modes are the `base_modes`.
        """
        turbine = self.matrices
        if GENERATOR in turbine.dofs:
            turbine = turbine.with_dofs(tuple(dof for dof in turbine.dofs if dof != GENERATOR))
        removed = self._removed_parts()
        base_modes = self._hull_modes
        if base_modes is not None:
            # Transfer their motion from ElastoDyn's platform reference point to the origin.
            to_origin = Frame(tuple(-self.masses.known.structure.reference_point)).motion(
                PLATFORM_DOFS
            )
            base_modes = replace(base_modes, motion=to_origin @ base_modes.motion)

        # The notes say what the .lin files contain below the tower, and what was subtracted.
        below = self.masses.below
        contents = CONTENTS[below.contents]
        names = "; ".join(part.name for part in removed) or "nothing"
        subtracted = (
            f"the linearisation contains {contents}. To leave the turbine alone, fowtio subtracts:"
            f" {names}"
        )
        notes: list[str | Alert] = [subtracted, *self.masses.misfits]
        if not self.is_replaced:
            notes += [*self.masses.notes, *self.damping.notes, *self.loads.notes]
            notes += [*self.notes, *self.loads.alerts]
            notes += record_alerts(self.files, self.masses.known.structure.rotor.blades)
        notes += [*wind_alerts(self.loads), *self._eigenvalue_notes()]
        notes = [note(n, files=[self.files.name]) if isinstance(n, str) else n for n in notes]
        return TurbinePoint(
            matrices=turbine,
            notes=tuple(notes),
            subtracted_parts=removed,
            locked=tuple(
                dof for dof in PLATFORM_DOFS if dof not in self.masses.derivatives.free_dofs
            ),
            base_modes=base_modes,
            shear=self.files.shear,
        )

    @cached_property
    def about_reference_point(self) -> TurbineMatrices:
        """The turbine's matrices and mean loads about ElastoDyn's platform reference point.

        The DOFs begin with the six platform motions and the tower modes (together `rigid_dofs`).
        """
        loads = self.loads.evidence
        separated = self.masses.separation
        derivatives = self.masses.derivatives
        force, thrust, torque = self.loads.steady
        damping = self.damping.of_turbine
        # `loads.model` and `loads.accelerations` have three columns: a constant part, and the parts
        # per unit thrust and per unit torque. These weights add them up.
        weights = [1.0, thrust, torque]
        turbine = replace(
            self.damping.unseparated,
            damping=damping,
            force=force + damping @ derivatives.velocity,  # at rest, without the damping force
            wind_force=loads.wind_force,
            # The surge force that the modelled loads do not explain
            tower_drag=force[0] - loads.model[0] @ weights if derivatives.wind_speed else 0.0,
        )

        # The columns of the platform motions are replaced by the stiffness of a rigid displacement.
        stiffness = np.array(turbine.stiffness)
        rigid_count = len(derivatives.rigid_dofs)
        stiffness[:rigid_count, 6:rigid_count] -= self.bending_inertia
        stiffness[:, :6] = separation.rigid_body_stiffness(turbine, separated.structure.gravity)
        return replace(turbine, stiffness=stiffness)

    @cached_property
    def bending_inertia(self) -> np.ndarray:
        """The false stiffness (rigid dofs, tower modes) of an operating point that accelerates.

        The inertia force M a changes as the tower bends.
        """
        _, thrust, torque = self.loads.steady
        acceleration = self.loads.evidence.accelerations @ [1.0, thrust, torque]
        return self.masses.separation.inertial_stiffness(acceleration)

    @cached_property
    def matrices(self) -> TurbineMatrices:
        """The turbine with all six platform motions, about its base at still water."""
        derivatives = self.masses.derivatives
        turbine = self.about_reference_point
        if not derivatives.wind_speed:
            turbine = self._in_equilibrium(turbine)
        elif self.by_blades:
            turbine = self._with_blade_inputs(turbine)
        # Move the origin from the platform reference point to the still-water level.
        turbine = replace(mounted(turbine, self.to_still_water), frame=Frame())
        # The blade modes respond to the wind gradients, so these are added before any condensation.
        if derivatives.wind_speed:
            turbine, _ = with_gradients(
                turbine, self.masses.known.structure, derivatives.wind_speed
            )
        # Without a spring, a degree of freedom above the tower cannot be condensed statically.
        # It is locked instead, if its natural frequency √(K / M) is below SLOWEST_HELD.
        soft = np.diag(turbine.stiffness) < SLOWEST_HELD**2 * np.diag(turbine.mass)
        never_locked = (*PLATFORM_DOFS, *TOWER_MODES, GENERATOR)
        locked = [
            d
            for d, loose in zip(turbine.dofs, soft, strict=True)
            if loose and d not in never_locked
        ]
        if locked:
            self.notes.append(f"locked for lack of stiffness: {', '.join(locked)}")
        return turbine.with_dofs(tuple(dof for dof in derivatives.dofs if dof not in locked))

    @property
    def to_still_water(self) -> Frame:
        """The platform's reference point, as seen from the tower axis at still water."""
        return Frame((0.0, 0.0, float(self.masses.known.structure.reference_point[2])))

    def _in_equilibrium(self, turbine: TurbineMatrices) -> TurbineMatrices:
        """Return a turbine in calm air as it would have been linearised at rest on its support."""
        derivatives, known = self.masses.derivatives, self.masses.known
        acceleration = derivatives.mean_acceleration
        moves = derivatives.free & np.isin(derivatives.dofs, derivatives.rigid_dofs)
        if self.files.links("MoorDyn") and self.files.has_few_digits:
            # The stiffness of the lines is then mostly rounding error, and would turn the floater.
            moves &= ~np.isin(derivatives.dofs, ("surge", "sway", "yaw"))
        support = self.support
        if acceleration is None or not derivatives.is_supported:
            moves[:6] = False
        else:  # by Newton's law, the loads on the platform add up to the inertia force
            inertia = turbine.mass[:6] @ acceleration + support.mass @ acceleration[:6]
            support = replace(support, force=inertia - turbine.force[:6])
        mass_at = partial(known.mass, derivatives.rigid_dofs)
        return in_equilibrium(turbine, support, moves, mass_at, known.structure.gravity)

    def _with_blade_inputs(self, turbine: TurbineMatrices) -> TurbineMatrices:
        """Return the turbine with its response to a wind that varies over the rotor disk.

        The forces of wind gradients and the rotational sampling follow from the wind velocities at
        the blade nodes, which are inputs of the .lin files.
        """
        derivatives = self.masses.derivatives
        separated = self.masses.separation
        # The files give accelerations per input; the total mass turns them into forces. The support
        # (platform and water) has mass only in the six platform DOFs, so its matrix is padded.
        mass = separated.mass + np.pad(separated.support_mass, (0, len(derivatives.dofs) - 6))
        free_mass = reindex(mass, derivatives.dofs, derivatives.free_dofs, 0, 1)  # rows and columns
        equations = second_order(derivatives.record, free_mass)
        wind = wind_from_blade_inputs(
            self.files.records, equations, separated.structure.rotor.blades
        )
        self.notes.append(
            f"wind gradients and rotational sampling from the inputs of {len(wind.radius)} nodes"
            " per blade"
        )
        sampling = sensitivity(wind, turbine.rotor_speed)
        return replace(
            turbine,
            gradient_force=derivatives.padded_with_locked(wind.gradient_force),
            sampling=sampling,
        )

    @cached_property
    def _support_stiffness(self) -> np.ndarray:
        """The stiffness (6, 6) of the support: that in the .lin files less that of the turbine.

        The support is all that lies below the tower. The result keeps the error that ElastoDyn's
        finite perturbation of the rotations causes. Rows and columns of locked motions are zero.
        """
        derivatives = self.masses.derivatives
        separated = self.masses.separation
        total = self.masses.total_resistance(derivatives.accelerations[:, :6])
        force = self.loads.steady.force
        turbine = replace(self.damping.unseparated, damping=self.damping.of_turbine, force=force)
        of_turbine = separation.rigid_body_stiffness(turbine, separated.structure.gravity)[:6]
        return (total - of_turbine) * np.outer(derivatives.free[:6], derivatives.free[:6])

    @cached_property
    def support(self) -> ConstantMatrices:
        """What was removed below the tower."""
        return ConstantMatrices(
            "support",
            PLATFORM_DOFS,
            mass=self.masses.separation.support_mass,
            damping=self.damping.total - self.damping.of_turbine[:6, :6],
            stiffness=self._support_stiffness,
        )

    @cached_property
    def _elastic_record(self) -> Linearisation | None:
        """The azimuth average with SubDyn's states; None if the files have none."""
        records = self.files.elastic_records
        if not any(subdyn_states(records[0])):
            return None
        return fixed_frame(records, self.masses.known.structure.rotor.blades)

    @cached_property
    def _hull_modes(self) -> BaseModes | None:
        """The modes of SubDyn's hull about the reference point, if the files determine them."""
        record = self._elastic_record  # the azimuth average with SubDyn's states, if there are any
        if record is None or not self.masses.derivatives.free.all():
            return None
        below = self.masses.below
        if below.contents == "turbine":  # a fixed foundation, or one without mass
            return None
        return hull_modes(record, self.masses.separation.mass, self.masses.separation.support_mass)

    def _eigenvalue_notes(self) -> Iterator[str | Alert]:
        """Check that turbine and support, joined again, have the eigenvalues of the .lin files.

        The support is what was removed below the tower. Yields a note, or a warning if they differ.
        """
        derivatives = self.masses.derivatives
        turbine = turbine_contribution(self.about_reference_point)
        support = self.support
        parts, dofs, record = [turbine, support], derivatives.free_dofs, derivatives.record
        # With SubDyn's states in the files, the elastic modes of the hull are included.
        if (hull := self._hull_modes) and self._elastic_record:
            parts = [replace(turbine, **hull.base.equations(turbine)), support, hull.matrices]
            dofs += hull.base.modes
            record = self._elastic_record

        # Only modes above the frequency `slowest` are compared. The slow platform modes are left
        # out if nothing held the platform in the linearisation, because they are then numerical
        # noise. They are also left out with SubDyn, where they are unreliable.
        slowest = SLOWEST_MOORED if derivatives.is_supported and hull is None else SLOWEST_TOWER
        if (worst_mode := eigenvalue_error(record, parts, dofs, slowest)) is None:
            return
        error, period = worst_mode
        if error < EIGENVALUE_RTOL:
            yield (
                "the turbine and the subtracted parts together reproduce the eigenvalues of the"
                f" .lin files within {error:.1%}"
            )
            return
        yield self.files.warning(
            "eigenvalue",
            "Natural periods and tower loads may be wrong, because fowtio's turbine and floater"
            f" miss the linearisation's eigenvalue at {period:.3g} s by {error:.0%}.",
            "Check that the masses of the study are those that were linearised. Linearise in"
            " equilibrium, with the six tower-base loads as outputs.",
            error,
        )

    def _removed_parts(self) -> tuple[ConstantMatrices, ...]:
        """Return the matrices that were subtracted from the .lin files to leave the turbine alone.

        They are only reported. The contents "system" mean that a whole floater was linearised.
        """
        below = self.masses.below
        free = self.masses.derivatives.free[:6]
        restoring = "supporting springs"
        if below.contents == "system":
            restoring = "hydrostatics, weight and mooring"
        damping = self.support.damping * np.outer(free, free)
        # Each part has a name, a field of `ConstantMatrices` and a matrix. The stiffness is set to
        # zero if the platform was linearised without water, moorings or springs to support it.
        parts = (
            ("platform mass", "mass", below.platform),
            ("infinite-frequency added mass", "mass", below.added),
            (
                restoring,
                "stiffness",
                self._support_stiffness * self.masses.derivatives.is_supported,
            ),
            ("additional damping or drag", "damping", damping),
        )
        # Parts whose translational terms are negligible beside the turbine's mass are left out.
        return tuple(
            ConstantMatrices(name, PLATFORM_DOFS, source=self.files.name, **{kind: matrix})
            for name, kind, matrix in parts
            if np.abs(np.diag(matrix)[:3]).max() > NEGLIGIBLE * self.masses.separation.mass[0, 0]
        )
