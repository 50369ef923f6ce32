"""The turbine of linearisation files, whatever else they contain.

The separation from its support needs the masses, the damping and the mean load of the support
wherever the tower-base loads are not outputs. The deck that made the files, or else the study,
supplies candidates for them, and the files decide between these.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import combinations
from typing import NamedTuple

import numpy as np

from fowtio.alerts import Alert, note, severity_of
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.turbulence import with_gradients
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.study.turbine.lin_files import FAST7, IDLING, LinFiles, record_alerts
from fowtio.study.turbine.structure import CONTENTS, Below, KnownTurbine, possible_masses
from model.conventions import PLATFORM_DOFS, move_matrix, rigid_mass
from model.dynamics.dofs import platform_rotation, reindex
from model.dynamics.force import ConstantMatrices
from model.reuse import cached_property
from model.turbine.linearisation import separation
from model.turbine.linearisation.blade_inputs import sensitivity, wind_from_blade_inputs
from model.turbine.linearisation.derivatives import PITCH, TORQUE, WIND, Derivatives
from model.turbine.linearisation.generic_rotor import (
    MEAN,
    PER_PITCH,
    PER_SPEED,
    PER_WIND,
    SHAFT_TORQUE,
    SURGE_FORCE,
    THRUST,
    LinearisedLoads,
)
from model.turbine.linearisation.load_inputs import TOWER_BASE_LOADS
from model.turbine.linearisation.mbc import mean_mass
from model.turbine.linearisation.mean_load import MeanLoads
from model.turbine.linearisation.reassembly import eigenvalue_error
from model.turbine.linearisation.rotor import FreeRotor
from model.turbine.linearisation.separation import Separation
from model.turbine.linearisation.state_space import Linearisation
from model.turbine.linearisation.substructure import hull_modes, subdyn_states
from model.turbine.linearisation.turbine import GENERATOR, fixed_frame, second_order
from model.turbine.structure.contributions import turbine_contribution
from model.turbine.structure.elastic_base import BaseModes
from model.turbine.structure.frame import Frame, displaced_point
from model.turbine.structure.tower import TOWER_MODES
from model.turbine.structure.turbine import PitchInput, TurbineMatrices, mounted

# Differences between mass matrices, relative to that of the turbine
SAME_MASS = 0.02  # four digits of a whole floater leave 0.015
_TOWER_SLENDERNESS = 15  # height over mean diameter of the NREL 5-MW and IEA 15-MW towers
MAX_MISFIT = 0.1  # of the support's mass, where it cannot be measured
MAX_ADJUSTMENT = 0.35  # another tower under the same rotor; more is another turbine
NEGLIGIBLE = 1e-3
FLOATER_RTOL = 0.2  # of a stiffness; it changes a natural period by 10 %
EIGENVALUE_RTOL = 0.05  # it stands for 10 % of a stiffness
SLOWEST_MOORED, SLOWEST_TOWER = 0.03, 1.0  # rad/s, of natural modes
SLOWEST_HELD = 0.5  # rad/s; a softer degree of freedom cannot be condensed statically
STEADY_BLADES = 3.0  # m/s² at their tips; an undeflected blade has 10 to 50
UPRIGHT = 0.2  # deg, of a locked rotation; 2° change the pitch period of a spar by 3 %
PITCH_STEP = 0.01  # rad
WIND_RTOL = 0.25  # of a thrust or its derivative, between two ways to obtain it
_SURGE_AND_PITCH = [0, 4]  # indices of the platform motions, and of the loads Fx and My

Floater = Callable[[Sequence[float]], Sequence[ConstantMatrices]]
"""Returns the parts of a floater about the origin, the platform first, at an offset (6,)."""


class _SteadyLoads(NamedTuple):
    force: np.ndarray  # generalised forces (dofs,)
    thrust: float  # N
    torque: float  # N m


class UnexplainedSupport(NamedTuple):
    """The terms of a linearised floater that a model of it lacks, about the origin.

    Attributes
    ----------
    excess : ConstantMatrices
        The stiffness and damping of the files less those of the model; zero where they are unknown.
    lift : float
        The upward force in the files less that of the model [N]; NaN if heave was locked.
    whole : ConstantMatrices
        The mass and stiffness of the whole system in the files, against which a term can be small.
    offset : (6,) array
        The position of the platform in the files [m, rad].
    """

    excess: ConstantMatrices
    lift: float
    whole: ConstantMatrices
    offset: np.ndarray


@dataclass(frozen=True, eq=False)
class Candidates:
    """What files may contain. Those at lower wind speeds add what they were found to contain.

    Attributes
    ----------
    certain : bool
        Whether `turbine` and `floater` are those of the deck that made the files.
    """

    turbine: KnownTurbine
    floater: Floater
    certain: bool = False
    masses: list[Below] = field(default_factory=list)
    damping: list[np.ndarray] = field(default_factory=list)


@dataclass(frozen=True, eq=False)
class LinearisedTurbine:
    """The turbine in the files of one wind speed.

    Its attributes raise ValueError if the study must add or correct something.

    Attributes
    ----------
    by_blades : bool
        Take the wind gradients and the rotational sampling from the blade node inputs.
    is_replaced : bool
        Whether the blade model gives the turbine, so that the limits of the files do not matter.
    load_alerts : list of Alert
        The doubts about the mean loads, which also concern a generic rotor. `point` collects them.
    """

    files: LinFiles
    candidates: Candidates
    by_blades: bool = False
    is_replaced: bool = False
    load_alerts: list[Alert] = field(default_factory=list, init=False)
    _mass_alerts: list[Alert] = field(default_factory=list, init=False)
    _notes: list[str | Alert] = field(default_factory=list, init=False)

    @cached_property
    def point(self) -> TurbinePoint:
        """The turbine with rotor speed and blade pitch held, about its base at still water.

        It is what remains of the .lin files when the floater or springs below the tower are
        subtracted. If the files contain an elastic hull of SubDyn, its modes are the `base_modes`.
        """
        turbine = self._matrices
        if GENERATOR in turbine.dofs:
            turbine = turbine.with_dofs(tuple(dof for dof in turbine.dofs if dof != GENERATOR))
        removed = self._removed_parts()
        base_modes = self._hull_modes
        if base_modes is not None:
            # Transfer their motion from ElastoDyn's platform reference point to the origin.
            to_origin = Frame(tuple(-self._known.structure.reference_point)).motion(PLATFORM_DOFS)
            base_modes = replace(base_modes, motion=to_origin @ base_modes.motion)

        # The notes say what the .lin files contain below the tower, and what was subtracted.
        _, below = self._masses
        contents = CONTENTS[below.contents]
        names = "; ".join(part.name for part in removed) or "nothing"
        subtracted = (
            f"the linearisation contains {contents}. To leave the turbine alone, fowtio subtracts:"
            f" {names}"
        )
        notes: list[str | Alert] = [subtracted, *self._mass_alerts]
        if not self.is_replaced:
            notes += [*self._notes, *self.load_alerts]
            notes += record_alerts(self.files, self._known.structure.rotor.blades)
        notes += [*self._floater_alerts(), *self._wind_alerts(), *self._eigenvalue_notes()]
        notes = [note(n, files=[self.files.name]) if isinstance(n, str) else n for n in notes]
        return TurbinePoint(
            matrices=turbine,
            notes=tuple(notes),
            subtracted_parts=removed,
            locked=tuple(dof for dof in PLATFORM_DOFS if dof not in self._derivatives.free_dofs),
            base_modes=base_modes,
            shear=self.files.shear,
        )

    @cached_property
    def rotor(self) -> FreeRotor:
        """The turbine with its generator free, for a closed loop."""
        derivatives = self._derivatives
        # A locked motion has no aerodynamic terms, so thrust and torque must not be taken from it.
        linearised = (dof for dof in self._matrices.dofs if dof in derivatives.free_dofs)
        turbine = self._matrices.with_dofs(tuple(linearised))

        # Errors name the inputs to set: `advice` takes those of OpenFAST, then those of FAST v7.
        needed = {
            "a turning rotor with a free generator": turbine.rotor_speed
            and GENERATOR in turbine.dofs,
            "the blade pitch as an input": turbine.controls is not None,
            "the generator torque as an input": derivatives.input_point(TORQUE) is not None,
        }
        if missing := [name for name, present in needed.items() if not present]:
            advice = self.files.advice("LinInputs 1", "CntrlInpt 3,4")
            raise ValueError(
                f"a closed loop needs {' and '.join(missing)} in {self.files.name}; linearise with"
                f" GenDOF True and {advice}"
            )
        if self._blades_accelerate and not self._has_blade_masses:
            advice = self.files.advice(
                "CalcSteady True, or name EDFile and leave MassMatrix at auto", "CalcStdy True"
            )
            raise ValueError(
                f"the flexible blades in {self.files.name} are not in equilibrium, which distorts"
                f" the effect of the blade pitch in a closed loop; linearise with {advice}"
            )

        # The generalised forces per unit of generator torque
        torque_derivative = reindex(
            self._separation.forces[:, TORQUE], derivatives.dofs, turbine.dofs
        )
        thrust = self._steady_loads.thrust
        return FreeRotor(
            turbine=turbine,
            structure=self._known.structure,
            torque_derivative=torque_derivative @ self._to_still_water.motion(turbine.dofs),
            generator_torque=derivatives.input_point(TORQUE) or 0.0,
            thrust=thrust,
        )

    @cached_property
    def aerodynamic_loads(self) -> LinearisedLoads:
        """The loads of the rotor, which must turn in wind, for the fit of a generic one."""
        turbine = self._about_reference_point
        surge = 0
        steady = self._steady_loads
        loads = np.full((3, 4), np.nan)
        if np.isfinite(self._rotor_thrust):
            loads[THRUST, MEAN] = steady.thrust
        # FAST v7 has no drag of the tower, so its thrust gives the surge force.
        if self._determines_surge_force or self.files.links(FAST7) or np.isnan(self._rotor_thrust):
            loads[SURGE_FORCE, MEAN] = steady.force[surge]
        loads[SHAFT_TORQUE, MEAN] = _first_known(self._driving_torque, steady.torque or np.nan)

        # The generalised forces (dofs, 3) per unit of wind speed, blade pitch and rotor speed
        slopes = np.full((len(turbine.dofs), 3), np.nan)
        if self._derivatives.input_point(WIND) is not None:
            slopes[:, 0] = turbine.wind_force
        if turbine.controls and (self._has_blade_masses or not self._blades_accelerate):
            slopes[:, 1] = turbine.controls.force
        if (spin := self._spin) is not None:
            slopes[:, 2] = -turbine.damping @ spin
            # The derivative of the torque by the rotor speed may contain a torque controller.
            loads[SHAFT_TORQUE, [PER_WIND, PER_PITCH]] = spin @ slopes[:, :2] / self._torque_scale
        loads[SURGE_FORCE, [PER_WIND, PER_PITCH, PER_SPEED]] = slopes[surge]

        position = dict(zip(turbine.dofs, turbine.point.tolist(), strict=True))
        position.pop(GENERATOR, None)
        return LinearisedLoads(
            wind_speed=turbine.wind_speed,
            rotor_speed=turbine.rotor_speed,
            pitch=self.files.blade_pitch(np.nan),
            shear=self.files.shear,
            position=position,
            loads=loads,
        )

    @cached_property
    def unexplained_support(self) -> UnexplainedSupport | None:
        """What the files have below the tower beyond the candidate floater.

        It is None unless the files contain a whole floater with the mass of that candidate.
        """
        derivatives, separated = self._derivatives, self._separation
        expected, below = self._masses
        acceleration, support_force = derivatives.mean_acceleration, self._support_force()
        if below.contents != "system" or acceleration is None or support_force is None:
            return None
        platform, *others = self._parts
        of_candidate = Below("system", platform.mass, np.sum([p.mass for p in others], axis=0))
        candidate = replace(expected, support_mass=of_candidate.mass(derivatives.point[:6]))
        whole_mass = separated.mass[:6, :6] + separated.support_mass
        excess_mass = _relative_size(separated.support_mass - candidate.support_mass, whole_mass)
        if max(excess_mass, candidate.misfit) > SAME_MASS:
            return None

        # In wind, only a tower-base load tells the support's damping from the rotor's.
        free = derivatives.free[:6]
        is_known = free & (separated.measured | (derivatives.wind_speed == 0))
        damping = self._total_damping - self._damping[:6, :6] - sum(p.damping for p in others)
        stiffness = self._support_stiffness - sum(part.stiffness for part in self._parts)
        force = self._mean_loads.balance - self._steady_loads.force[:6]
        excess = ConstantMatrices(
            "unexplained support",
            PLATFORM_DOFS,
            stiffness=stiffness * np.outer(free, free),
            damping=damping * np.outer(is_known, is_known),
        )
        whole_stiffness = self._total_resistance(derivatives.accelerations[:, :6])
        whole = replace(excess, mass=whole_mass, stiffness=whole_stiffness)
        to_origin = Frame(tuple(self._known.structure.reference_point))
        heave = 2
        return UnexplainedSupport(
            excess=replace(excess, **to_origin.equations(excess)),
            lift=float(force[heave]) if free[heave] else np.nan,
            whole=replace(whole, **to_origin.equations(whole)),
            offset=self._offset,
        )

    @property
    def _spin(self) -> np.ndarray | None:
        """The motion (dofs,) that turns the rotor about its shaft by 1 rad; None if it is locked.

        It is the generator's motion, or else a rotation of the whole turbine.
        """
        derivatives = self._derivatives
        if GENERATOR in derivatives.dofs:
            return reindex(np.ones(1), (GENERATOR,), derivatives.dofs)
        if not derivatives.free[:6].all():
            return None
        return reindex(self._separation.hub.spin, PLATFORM_DOFS, derivatives.dofs)

    @property
    def _driving_torque(self) -> float | None:
        """The rotor's torque [N m] from the equation of a free generator; None without one.

        An output of the torque is biased by 1 % if few azimuths sample the shadow of the tower.
        """
        derivatives = self._derivatives
        generator_torque = derivatives.input_point(TORQUE)
        is_free = GENERATOR in derivatives.dofs
        if not is_free or generator_torque is None or derivatives.mean_acceleration is None:
            return None
        excess = self._steady_loads.force[derivatives.dofs.index(GENERATOR)] / self._torque_scale
        return self._known.structure.drivetrain.torque_ratio * generator_torque + excess

    @property
    def _torque_scale(self) -> float:
        """The factor by which an error of the rotor's inertia has scaled the generator's equation.

        The input of the generator torque measures it.
        """
        derivatives = self._derivatives
        if GENERATOR not in derivatives.dofs or derivatives.input_point(TORQUE) is None:
            return 1.0
        per_generator_torque = self._separation.forces[derivatives.dofs.index(GENERATOR), TORQUE]
        return -per_generator_torque / self._known.structure.drivetrain.torque_ratio

    @property
    def _known(self) -> KnownTurbine:
        return self.candidates.turbine

    @property
    def _to_still_water(self) -> Frame:
        return Frame((0.0, 0.0, float(self._known.structure.reference_point[2])))

    @cached_property
    def _parts(self) -> list[ConstantMatrices]:
        """The parts of the candidate floater at the operating point, about the reference point."""
        origin = Frame(tuple(-self._known.structure.reference_point))
        parts = self.candidates.floater(self._offset.tolist())
        return [replace(part, **origin.equations(part)) for part in parts]

    @property
    def _offset(self) -> np.ndarray:
        """The motions (6,) of the platform's origin at the operating point [m, rad]."""
        reference = self._known.structure.reference_point
        return displaced_point(-reference, self.files.inputs.point[:6])[0]

    # --- masses -----------------------------------------------------------------------------------

    @cached_property
    def _derivatives(self) -> Derivatives:
        """The azimuth-averaged linearisation in the non-rotating frame, with six platform DOFs.

        Surge and pitch must be free in wind, and locked rotations must be near zero.
        """
        files = self.files
        if files.lacks_wind_loads:
            raise ValueError(
                f"{files.name} does not give the wind loads on the platform; linearise with"
                " PtfmSgDOF and PtfmPDOF True, or name EDFile and AeroFile"
            )
        elastodyn = self._known.elastodyn
        angles = np.degrees(elastodyn.locked_offset[3:]) if elastodyn else np.zeros(3)
        for dof, angle in zip(PLATFORM_DOFS[3:], angles, strict=True):
            if dof not in files.inputs.dofs and abs(angle) > UPRIGHT:
                raise ValueError(
                    f"{files.name} has {dof} locked, at {angle:g}° according to ElastoDyn's file;"
                    f" linearise with Ptfm{dof.title()} 0, or with this motion free"
                )
        mean = fixed_frame(files.records, self._known.structure.rotor.blades)
        return Derivatives(mean, files.entry.wind_speed, files.rounding)

    @cached_property
    def _file_masses(self) -> list[np.ndarray]:
        """The mass matrix in the .lin file of each azimuth; empty if the study's is to be used."""
        files = self.files
        # A mass matrix that is derived from the load inputs (`inputs.complete`) mixes the equations
        # of the blade modes. With tower and blade modes, ElastoDyn's data are therefore preferred.
        replaceable = self._known.elastodyn is not None and files.entry.mass == "auto"
        if replaceable and files.inputs.complete and files.inputs.modes and self._blades.any():
            return []
        return files.masses

    @cached_property
    def _blades(self) -> np.ndarray:
        """Whether each of the q degrees of freedom is a collective blade mode."""
        return np.array([dof.endswith("_collective") for dof in self._derivatives.dofs])

    @property
    def _blades_accelerate(self) -> bool:
        acceleration = self._derivatives.mean_acceleration
        if acceleration is None:
            return bool(self._blades.any())
        return bool((np.abs(acceleration[self._blades]) > STEADY_BLADES).any())

    @property
    def _has_blade_masses(self) -> bool:
        """Whether the inertia forces of the blades are known at any blade pitch."""
        return not self._file_masses and self._derivatives.mean_acceleration is not None

    @cached_property
    def _masses(self) -> tuple[Separation, Below]:
        """A first split of the mass between turbine and support, and the parts of the latter.

        The support is all that lies below the tower; its parts are the platform and the added mass.
        The turbine has the mass that is expected from the study's data (`_known`). The support has
        the rest of the files' mass matrix or, without one, the candidate that fits best.
        """
        derivatives = self._derivatives
        dofs = derivatives.rigid_dofs  # the six platform motions, then the tower modes
        point = derivatives.point[: len(dofs)]
        azimuth = self.files.records[0].azimuth
        expected_turbine = self._known.mass(dofs, point, azimuth)
        if self._file_masses:
            mass = self._mean_file_mass(expected_turbine)
        else:
            mass = self._known.mean_mass(self.files)

        without_support = Separation(
            files=derivatives,
            structure=self._known.local,
            mass=mass,
            mass_slopes=self._known.mass_slopes(dofs, point, azimuth),
            support_mass=np.zeros((6, 6)),
        )
        if self._file_masses:
            # What the files have in excess of the expected turbine belongs to its support.
            support = mass[:6, :6] - expected_turbine[:6, :6]
            if _relative_size(support, expected_turbine[:6, :6]) < SAME_MASS:
                support = np.zeros((6, 6))
            mass[:6, :6] -= support
            below = self._split_support_mass(support, turbine_mass=expected_turbine[0, 0])
        else:
            below = self._best_mass(without_support)

        declared = self.files.entry.contents
        if declared not in ("auto", below.contents):
            raise ValueError(
                f"Contents is {declared}, but the mass in {self.files.name} is that of"
                f" {CONTENTS[below.contents]}; set it to {below.contents} or auto"
            )
        return replace(without_support, support_mass=below.mass(point[:6])), below

    def _mean_file_mass(self, expected_turbine: np.ndarray) -> np.ndarray:
        """Return the mass matrix of the files, averaged over the azimuths.

        The files lack the rows and columns of locked motions. These are taken from the mass matrix
        `expected_turbine`, which covers the platform motions and tower modes.
        """
        derivatives = self._derivatives
        blades = self._known.structure.rotor.blades
        of_free_dofs = mean_mass(self.files.records, self._file_masses, blades)
        mass = derivatives.padded_with_locked(of_free_dofs, 0, 1)  # zero rows and columns

        rigid = slice(len(derivatives.rigid_dofs))
        locked = ~np.outer(derivatives.free[rigid], derivatives.free[rigid])
        mass[rigid, rigid][locked] = expected_turbine[locked]
        return mass

    @cached_property
    def _possible_masses(self) -> list[Below]:
        """The candidates for the mass of platform and water that the .lin files contain.

        A turbine may have been linearised alone, on a dry platform, or with added mass too. The
        list begins with these cases for the study's floater, in this order. It continues with the
        masses found in the files of lower wind speeds, and the same cases for ElastoDyn's platform.
        """
        platform_part, *others = self._parts
        added = sum((part.mass for part in others), np.zeros((6, 6)))
        masses = possible_masses(self.files, platform_part.mass, added) + self.candidates.masses
        if self._known.elastodyn is not None:
            body = self._known.elastodyn.structure.platform
            platform = rigid_mass(body.mass, body.centre, body.inertia)
            platform = move_matrix(platform, self._known.structure.reference_point)
            masses += possible_masses(self.files, platform, added)
        return masses

    def _split_support_mass(self, support: np.ndarray, turbine_mass: float) -> Below:
        """Split the measured mass (6, 6) of the support into platform mass and added mass.

        The support is all that the .lin files have below the tower. They give only its total mass,
        so the added mass is taken from one of the candidates in `_possible_masses`. If there is a
        platform, the result also becomes a candidate for further wind speeds.

        `turbine_mass` [kg] is the scale against which the support can be negligible.
        """
        # The candidates are no mass, a platform alone ("dry"), and one with added mass ("system").
        turbine_alone, dry, *_ = self._possible_masses
        surge_mass = support[0, 0]
        if surge_mass < MAX_MISFIT * turbine_mass:  # rounding errors, or a yaw inertia alone
            return turbine_alone._replace(added=support)
        point = self._derivatives.point[:6]  # the platform's displacement in the files
        free = self._derivatives.free[:6]  # a mask of its motions that are not locked
        # Added mass differs between the directions, whereas the mass of a platform does not.
        translational_masses = np.diag(support)[:3][free[:3]]
        isotropic = np.ptp(translational_masses) < NEGLIGIBLE * surge_mass
        wet = [below for below in self._possible_masses if below.contents == "system"]
        below = dry if isotropic or not wet else wet[0]

        # The files say nothing about locked motions, so those rows and columns come from the chosen
        # candidate. The platform is the support less the added mass, rotated back to upright.
        support = np.where(np.outer(free, free), support, below.mass(point))
        turn = platform_rotation(PLATFORM_DOFS, self.files.inputs.axes)
        below = below._replace(platform=turn.T @ (support - below.added) @ turn)
        self.candidates.masses.append(below)
        return below

    def _best_mass(self, without_support: Separation) -> Below:
        """Return the masses below the tower that best balance the inertia as the tower bends.

        The .lin files may contain the turbine alone, or also a platform and its added mass. Each
        candidate is inserted in `without_support`, the linearisation with no mass below the tower.
        Its misfit is the relative load that a deflection of the tower then leaves unbalanced.

        A poor fit gives a warning or a ValueError. It is accepted if the fore-aft tower-base loads
        are outputs (`measured`), because these separate the turbine from what lies below it.
        """
        files = self.files
        point = self._derivatives.point[:6]
        if not files.inputs.modes:  # the tower is rigid
            return self._stated_mass()

        def misfit(below: Below) -> float:
            return replace(without_support, support_mass=below.mass(point)).misfit

        # Very small misfits count as equal, so that the first such candidate is taken.
        below = min(self._possible_masses, key=lambda b: max(misfit(b), SAME_MASS / 4))
        if below.contents == "turbine" and misfit(below) < MAX_ADJUSTMENT:
            # The files hold the turbine alone, so the misfit lies in its mass. That is adjusted.
            return below
        if misfit(below) < SAME_MASS or without_support.measured[_SURGE_AND_PITCH].all():
            return below
        remedy = (
            "Check the turbine, and for a whole floater PtfmMass, PtfmCM, PtfmIner and HydroFile."
            f" Otherwise, linearise with {files.advice('LinInputs 2', 'MdlOrder 2')}, or with the"
            " tower-base loads as outputs"
        )
        if misfit(below) > MAX_MISFIT:
            raise ValueError(
                f"{files.name} has no mass matrix, and fits that of the study's turbine neither"
                f" alone nor with the platform. {remedy}"
            )
        cause = f"the study's masses fit the linearisation only within {misfit(below):.0%}"
        text = f"The natural periods of pitch and tower may be wrong, because {cause}."
        if self.is_replaced:
            text = f"The .lin files may describe another turbine, because {cause}."
            remedy = "The results have the study's masses. Check that the turbines are the same"
        self._mass_alerts.append(files.warning("mass_misfit", text, f"{remedy}.", misfit(below)))
        return below

    def _stated_mass(self) -> Below:
        """Return the masses below a rigid tower, which the accelerations do not reveal.

        The column Contents of the study selects them. With moorings in the files, or with "auto"
        and a known deck (`certain`), the modules decide: "system" has added mass, "dry" has none.
        """
        wanted = self.files.entry.contents
        if self.files.has_mooring_module or (self.candidates.certain and wanted == "auto"):
            wanted = "system" if self.files.links("HydroDyn", FAST7) else "dry"
        for below in self._possible_masses:
            if below.contents == wanted:
                return below
        possible = dict.fromkeys(below.contents for below in self._possible_masses)
        raise ValueError(
            f"Contents is {wanted}: {self.files.name} has neither a mass matrix nor a tower mode,"
            f" so state what it contains ({', '.join(possible)})"
        )

    @cached_property
    def _separation(self) -> Separation:
        """The linearisation with its mass split between turbine and support (platform and water).

        The turbine's mass is fitted to the .lin files, starting from that of the study's turbine.
        """
        expected, _ = self._masses
        fitted = expected.with_fitted_mass()
        rigid_count = len(self._derivatives.rigid_dofs)
        if self._file_masses:  # the sum of turbine and support is known
            change = fitted.mass[:6, :6] - expected.mass[:6, :6]
            fitted = replace(fitted, support_mass=fitted.support_mass - change)

        # The fitted mass must be close to that of the study's turbine.
        point = self._derivatives.point[:rigid_count]
        known = self._known.mass(self._derivatives.rigid_dofs, point)
        difference = _relative_size(fitted.mass[:rigid_count, :rigid_count] - known, known)
        if difference > MAX_ADJUSTMENT:
            raise ValueError(
                f"the masses of the turbine in {self.files.name} differ from those of the study by"
                f" {difference:.0%}; name the ElastoDyn input (EDFile) that made the files"
            )
        if difference > SAME_MASS and self._known.structure.rotor.blades > 2:
            text = (
                "Load cases with these .lin files have another turbine than the study describes,"
                " because the linearised masses differ from the study's by up to"
                f" {difference:.0%}."
            )
            remedy = "Check that the files and ElastoDyn's input are of the same tower and rotor."
            if self._known.elastodyn is None:
                remedy = "If all files are of one turbine, their masses are uncertain; name EDFile."
            self._notes.append(self.files.warning("other_masses", text, remedy, difference))
        return fitted

    # --- damping ----------------------------------------------------------------------------------

    @cached_property
    def _unseparated(self) -> TurbineMatrices:
        """The turbine's matrices without mean loads, before the support's damping is removed.

        The support is all that lies below the tower. `_separation` has already removed its mass.
        Its damping remains in the platform rows whose tower-base load is not an output.
        """
        separated = self._separation
        derivatives = self._derivatives
        # The derivatives of the generalised forces (rows) with respect to displacements, velocities
        # and inputs (columns). The rows of locked motions are set to zero.
        forces = separated.forces * derivatives.free[:, None]
        controls = None
        if derivatives.input_point(PITCH) is not None:  # the blade pitch is an input of the files
            pitch_derivative = (
                forces[:, PITCH] + self._inertia_pitch_derivative() * derivatives.free
            )
            controls = PitchInput(self.files.blade_pitch(default=np.nan), pitch_derivative)
        return TurbineMatrices(
            dofs=derivatives.dofs,
            mass=separated.mass,
            damping=-forces[:, derivatives.velocities],
            stiffness=separated.stiffness,
            force=np.zeros(len(derivatives.dofs)),
            point=derivatives.point,
            wind_force=forces[:, WIND],
            wind_speed=derivatives.wind_speed,
            rotor_speed=derivatives.record.rotor_speed,
            controls=controls,
            source=self.files.name,
        )

    def _inertia_pitch_derivative(self) -> np.ndarray:
        """Return (∂M/∂θ) a (dofs,), the change of the inertia forces with the blade pitch θ.

        M is the mass matrix, and a holds the accelerations at the operating point.
        """
        derivatives = self._derivatives
        known = self._known
        if not (self._blades_accelerate and self._has_blade_masses):
            return np.zeros(len(derivatives.dofs))
        ahead, behind = (known.mean_mass(self.files, step) for step in (PITCH_STEP, -PITCH_STEP))
        return (ahead - behind) / (2 * PITCH_STEP) @ derivatives.mean_acceleration

    @cached_property
    def _is_ill_conditioned(self) -> bool:
        """Whether the files have four digits or fewer, and a tower without a mass below it."""
        files = self.files
        has_tower = {"surge", "tower_fa1"} <= set(files.inputs.dofs)
        return has_tower and files.rounding >= 1e-4 and self._masses[1].contents == "turbine"

    @cached_property
    def _damping(self) -> np.ndarray:
        """The damping (dofs, dofs) of the turbine, without that of the support below the tower.

        The support is whatever carried the tower in the linearised deck: a floater or springs. In
        calm air, all symmetric damping of the platform motions is the support's. In wind, the rotor
        damps them too, so the support's share comes from `_support_damping`, or the rotor's share
        is estimated. If nothing held the platform (not `is_supported`), nothing is removed.

        The rows and columns of locked motions are zero.
        """
        derivatives = self._derivatives
        separated = self._separation
        damping = np.array(self._unseparated.damping)
        rigid = slice(len(derivatives.rigid_dofs))  # platform motions and tower modes
        modes = slice(6, len(derivatives.rigid_dofs))
        if self._is_ill_conditioned:
            text = (
                "The turbine's damping and the stiffness of its tower are uncertain, and so are"
                " its masses without EDFile. The .lin files have four digits, which is too few"
                " for a turbine without a platform."
            )
            advice = self.files.advice("OutFmt ES17.9E3", "MdlOrder 2")
            self._notes.append(self.files.warning("few_digits", text, f"Linearise with {advice}."))

        if derivatives.wind_speed == 0:
            # This damping is the support's. It is saved to be tried on the files in wind.
            self.candidates.damping.append(_symmetric(self._total_damping))
            # In calm air, only gyroscopic terms involve the platform motions.
            tower = damping[modes, modes].copy()
            damping[rigid, rigid] -= _symmetric(damping[rigid, rigid])
            damping[modes, modes] = tower
        elif derivatives.is_supported and self._is_ill_conditioned:
            damping[:6, :6] = self._estimated_damping()
            # Fore-aft damping is nearly symmetric.
            damping[modes, _SURGE_AND_PITCH] = damping[_SURGE_AND_PITCH, modes].T
        elif derivatives.is_supported and not separated.measured[derivatives.free[:6]].all():
            # The rows whose tower-base load is no output still contain the support's damping.
            damping[:6, :6] -= separated.unmeasured(self._support_damping())
        return damping * np.outer(derivatives.free, derivatives.free)

    @property
    def _total_damping(self) -> np.ndarray:
        """The damping (6, 6) of turbine and support in the platform motions."""
        files = self._derivatives
        return self._total_resistance(files.accelerations[:, files.velocities][:, :6])

    def _total_resistance(self, accelerations: np.ndarray) -> np.ndarray:
        """Return the platform's stiffness or damping (6, 6) from derivatives of accelerations."""
        separated = self._separation
        return -separated.mass[:6] @ accelerations - separated.support_mass @ accelerations[:6]

    @cached_property
    def _gust_force(self) -> np.ndarray:
        """The platform load (6,) per m/s of wind relative to the rotor.

        It is the derivative with respect to the wind input, if the files have a reliable one.
        Otherwise it follows from the damping: a hub that moves downwind at v meets the wind -v, so
        its damping force -B v is the force of that wind.
        """
        turbine = self._unseparated
        along = self._separation.hub.translation[0]  # downwind motion of the hub per DOF
        has_input = self._derivatives.input_point(WIND) is not None
        # In FAST v7, the derivative with respect to the wind differs from this by up to a half.
        if "tower_fa1" in turbine.dofs and (self.files.links(FAST7) or not has_input):
            # The tower mode moves the hub but not the platform, so its damping is the rotor's. The
            # surge force per hub velocity is applied at the hub.
            surge, tower_mode = 0, 6
            return along[:6] * turbine.damping[surge, tower_mode] / along[tower_mode]
        return turbine.wind_force[:6]

    def _support_damping(self) -> np.ndarray:
        """Return the damping (6, 6) of the support in the files.

        The support is all below the tower. The files hold only the sum of its damping and the
        rotor's, so candidates are tried: those found at lower wind speeds, and then sums of the
        damping terms of the study's floater. The result is the first whose subtraction leaves a
        damping that a rotor can have, or else an estimate. If the study gives LinDamping, that is
        the only candidate and must fit.
        """
        files = self.files
        separated = self._separation
        declared = self.files.entry.damping
        terms = [part.damping for part in self._parts if part.damping.any()]
        sums = _subset_sums(terms)  # the files may contain any subset of the terms
        # If the floater is that of the deck that made the files, they contain all of its terms.
        if self.candidates.certain and declared is None and not files.links(FAST7):
            return sums[0]

        total = self._unseparated.damping[:6, :6]
        free = self._derivatives.free[:6]
        candidates = [*self.candidates.damping, *sums] if declared is None else [declared]
        for damping in candidates:
            # Rows whose tower-base load is an output are already free of the support's damping.
            rest = total - separated.unmeasured(damping)
            # The thrust per wind speed [N s/m]; if it is unknown, the surge damping stands in.
            thrust_slope = self._gust_force[0] or rest[0, 0]
            if separation.is_rotor_damping(rest, thrust_slope, self._known.local.hub_height, free):
                return damping

        # No candidate fits, so an estimate of the rotor's damping is subtracted. The message uses
        # the damping of all rows, whereas `total` lacks the support's in the measured ones.
        estimate = self._total_damping - self._estimated_damping()
        values = " ".join(f"{value:.3g}" for value in np.diag(estimate) * free)
        if declared is not None:
            raise ValueError(f"LinDamping is wrong: {files.name} has about {values}")
        text = (
            "The damping below the tower is not known, so fowtio subtracts an estimate from the"
            f" linearisation: {values} (surge to yaw, SI units)."
        )
        if separated.measured[_SURGE_AND_PITCH].all():
            self._notes.append(text)
        else:
            remedy = "For exact values, make all six tower-base loads outputs, or give LinDamping."
            text = f"The damping of the platform's motions is uncertain. {text}"
            self._notes.append(files.warning("estimated_damping", text, remedy))
        return total - self._estimated_damping()

    def _estimated_damping(self) -> np.ndarray:
        """Return an estimate of the rotor's damping (6, 6) from its load per m/s of wind."""
        if not self._gust_force[0]:
            raise ValueError(
                f"LinDamping is missing or wrong: {self.files.name} has more damping than a rotor;"
                " give the linear damping of the linearised platform"
            )
        total = self._unseparated.damping[:6, :6]
        radius = self._known.local.rotor.diameter / 2
        return separation.estimated_rotor_damping(total, self._gust_force, radius)

    # --- mean loads -------------------------------------------------------------------------------

    @cached_property
    def _mean_loads(self) -> MeanLoads:
        """The data from which the mean thrust, torque and generalised forces are found.

        If the wind speed is no input of the .lin files, the surge damping gives the wind force.
        """
        wind_force = self._unseparated.wind_force
        if self._derivatives.input_point(WIND) is None:
            wind_force = self._damping[:, 0]  # moving upwind is the same as more wind
            text = (
                "The linearisation has no wind input, so the wind force is derived from the surge"
                " damping."
            )
            if self._derivatives.wind_speed and self.files.links(FAST7):
                text = (
                    f"The responses to wind can be only half as large as they should be. {text} In"
                    " FAST v7, that can give half of the force."
                )
                remedy = "Linearise with Disturbnc 1."
                self._notes.append(self.files.warning("no_wind_input", text, remedy))
            elif self._derivatives.wind_speed:
                self._notes.append(text)
        return MeanLoads(
            separation=self._separation,
            damping=self._damping,
            wind_force=wind_force,
            support_force=self._support_force(),
        )

    def _support_force(self) -> np.ndarray | None:
        """Return the mean external load (6,) on the platform, or None if it is unknown.

        It is the platform's weight plus the loads of buoyancy, springs and moorings, at the
        operating point of the .lin files. The load from the tower is not included.
        """
        _, below = self._masses
        point = self._derivatives.point[:6]
        gravity = self._known.structure.gravity
        # A weight is -g times the heave column of a mass matrix.
        heave = 2
        # A platform that was linearised without water, moorings or springs has only its weight.
        if not self._derivatives.is_supported:
            return -gravity * self._separation.support_mass[:, heave]
        # The loads are taken from the study's floater. That requires files that contain a whole
        # floater ("system"), or that are `certain` to have been made with the study's floater.
        if below.contents != "system" and not self.candidates.certain:
            return None
        platform, *others = self._parts
        heeled_mass = Below("dry", platform=platform.mass, added=np.zeros((6, 6))).mass(point)
        weight = -gravity * heeled_mass[:, heave]
        return weight + sum(part.force - part.stiffness @ (point - part.point) for part in others)

    @cached_property
    def _steady_loads(self) -> _SteadyLoads:
        """The loads at the operating point, from the evidence that `_mean_loads` has collected."""
        evidence = self._mean_loads
        if self._derivatives.wind_speed == 0:
            # In calm air, the platform has only the constant load, that of the weight.
            force = evidence.force(thrust=0.0, torque=0.0, balanced=np.zeros(6, bool))
            constant_load, _, _ = evidence.model.T
            force[:6] = constant_load[:6]
            return _SteadyLoads(force, thrust=0.0, torque=0.0)

        balanced = self._balanced_components()
        thrust = self._mean_thrust(balanced)
        torque = self._mean_torque(thrust, balanced)
        return _SteadyLoads(evidence.force(thrust, torque, balanced), thrust, torque)

    @property
    def _rotor_thrust(self) -> float:
        """The thrust [N] without the tower's drag, from the study or an output; otherwise NaN."""
        return _first_known(self.files.entry.thrust, self._mean_loads.rotor_thrust)

    @property
    def _determines_surge_force(self) -> bool:
        """Whether the platform's equation or the tower-base shear gives the whole surge force."""
        surge = 0
        is_known = self._balanced_components() | self._separation.measured
        return self._derivatives.mean_acceleration is not None and bool(is_known[surge])

    def _mean_thrust(self, balanced: np.ndarray) -> float:
        """Return the thrust [N] from the study, the outputs, the surge balance, or an estimate.

        The platform's equation of motion requires constant + thrust × per_thrust = `loads.balance`
        in surge, where the constant is the load of weight and cross wind. The mask `balanced` (6,)
        marks the components in which that equation is reliable.
        """
        loads = self._mean_loads
        surge = 0
        constant, per_thrust, _ = loads.model[surge]
        balance_thrust = (loads.balance[surge] - constant) / per_thrust
        of_rotor = self._rotor_thrust
        of_balance = balance_thrust if balanced[surge] else None
        thrust = _first_known(of_rotor, loads.base_thrust, of_balance)
        if np.isnan(thrust):
            return self._estimated_thrust()
        if np.isnan(of_rotor) and not self.files.links(FAST7):  # which has no tower drag
            self._notes.append(self._tower_drag_alert(thrust))
            return thrust

        if not self._determines_surge_force:
            self._notes.append(
                f"the mean loads are those of a thrust of {thrust / 1e3:.4g} kN, without the drag"
                " of the tower and the moment of wind shear"
            )
        return thrust

    def _tower_drag_alert(self, thrust: float) -> Alert:
        """Return the alert on a thrust [N] that is the wind load of the whole turbine."""
        tower = self._known.structure.tower
        area = (tower.top_height - tower.base_height) ** 2 / _TOWER_SLENDERNESS
        drag = 0.5 * Model.air_density * self._derivatives.wind_speed**2 * area
        effect = min(drag / max(abs(thrust), 1.0), 1.0)
        return Alert(
            severity=severity_of(effect),
            code="thrust_with_drag",
            kind="whole_turbine",
            message=f"The thrust of {thrust / 1e3:.4g} kN and the yaw bearing's force can be about"
            f" {drag / 1e3:.0f} kN too high. The linearisation has no output of the rotor thrust,"
            " so they include the drag of the tower if TwrAero was True.",
            remedy="Linearise with RtAeroFxh as an output, give Thrust in table LINEARISATIONS,"
            " or name AeroFile.",
            files=(self.files.name,),
            effect=effect,
        )

    def _mean_torque(self, thrust: float, balanced: np.ndarray) -> float:
        """Return the torque [N m] from the outputs or the roll balance, or else 0 with a note.

        The platform's equation of motion requires `loads.model` @ (1, thrust, torque) =
        `loads.balance`. The mask `balanced` (6,) marks the components in which it is reliable.
        """
        loads = self._mean_loads
        roll = 3
        _, _, per_torque = loads.model[roll]
        without_torque = loads.model[roll] @ [1.0, thrust, 0.0]
        balance_torque = (loads.balance[roll] - without_torque) / per_torque
        torque = _first_known(loads.torque(thrust), balance_torque if balanced[roll] else None)
        if np.isnan(torque):
            self._notes.append("the mean rotor torque is omitted; make RotTorq an output")
            return 0.0
        return torque

    def _balanced_components(self) -> np.ndarray:
        """Return a mask (6,) of the mean turbine loads that can be taken from a force balance.

        Newton's law gives these loads (`loads.balance`) as the inertia forces minus the load of
        weight, water and moorings on the platform. That load is known if the floater is that of the
        linearised deck (`certain`), or if the deck has nothing that holds the platform, so that
        only its weight acts. Otherwise only surge and pitch are trusted, after a check.
        """
        loads = self._mean_loads
        derivatives = self._derivatives
        surge, heave, pitch = 0, 2, 4
        if np.isnan(loads.balance).any():
            return np.zeros(6, bool)
        # In heave, a small error of the buoyancy would exceed the aerodynamic force.
        components = derivatives.free[:6] & (np.arange(6) != heave)
        if self.candidates.certain or not derivatives.is_supported:
            return components

        # The study's floater may differ from the linearised one. If it does not, the force that it
        # resists acts at the hub, or a little lower with the drag of the tower. The loads are
        # modelled as a constant (weight, and wind across the shaft), a thrust and a torque term.
        constant, per_thrust, _ = loads.model[:6].T
        aerodynamic = loads.balance - constant
        # The lever arm My / Fx of the aerodynamic load, over that of a thrust at the hub
        arm_ratio = aerodynamic[pitch] / aerodynamic[surge] / per_thrust[pitch] * per_thrust[surge]
        return components & np.isin(range(6), _SURGE_AND_PITCH) & (0.85 < arm_ratio < 1.1)

    def _estimated_thrust(self) -> float:
        """Return a thrust [N] estimated from its derivatives, for files that do not give it.

        This works only for FAST v7, and adds one of the `load_alerts`. Otherwise it raises
        ValueError.
        """
        files = self.files
        thrust = self._mean_loads.thrust_from_slopes
        outputs = files.advice(
            f"{TOWER_BASE_LOADS[0]} and {TOWER_BASE_LOADS[4]} among the outputs",
            "RotThrust among the outputs and, if the blades are flexible, CalcStdy True",
        )
        remedy = f"Give Thrust in table LINEARISATIONS, or linearise with {outputs}"
        if not files.links(FAST7) or np.isnan(thrust):
            raise ValueError(f"Thrust is missing: {files.name} does not determine it. {remedy}")
        text = (
            "The mean position and loads may be wrong by 10 %, because the linearisation does not"
            f" give the mean thrust. It is estimated from its derivatives as {thrust / 1e3:.3g}"
            " kN."
        )
        self.load_alerts.append(files.warning("estimated_thrust", text, f"{remedy}.", thrust))
        return thrust

    # --- equations --------------------------------------------------------------------------------

    @cached_property
    def _about_reference_point(self) -> TurbineMatrices:
        """The turbine's matrices and mean loads about ElastoDyn's platform reference point.

        The DOFs begin with the six platform motions and the tower modes (together `rigid_dofs`).
        """
        loads = self._mean_loads
        separated = self._separation
        derivatives = self._derivatives
        force, thrust, torque = self._steady_loads
        # `loads.model` and `loads.accelerations` have three columns: a constant part, and the parts
        # per unit thrust and per unit torque. These weights add them up.
        weights = [1.0, thrust, torque]
        turbine = replace(
            self._unseparated,
            damping=self._damping,
            force=force,
            wind_force=loads.wind_force,
            # The surge force that the modelled loads do not explain
            tower_drag=force[0] - loads.model[0] @ weights if derivatives.wind_speed else 0.0,
        )

        # If the operating point has an acceleration a, the inertia force M a changes as the tower
        # bends. That slope is removed from the columns of the tower modes. The columns of the
        # platform motions are replaced by the stiffness of a rigid-body displacement.
        stiffness = np.array(turbine.stiffness)
        rigid_count = len(derivatives.rigid_dofs)
        acceleration = loads.accelerations @ weights
        stiffness[:rigid_count, 6:rigid_count] -= separated.inertial_stiffness(acceleration)
        stiffness[:, :6] = separation.rigid_body_stiffness(turbine, separated.structure.gravity)
        return replace(turbine, stiffness=stiffness)

    @cached_property
    def _matrices(self) -> TurbineMatrices:
        """The turbine with all six platform motions, about its base at still water."""
        derivatives = self._derivatives
        turbine = self._about_reference_point
        if self.by_blades and derivatives.wind_speed:
            turbine = self._with_blade_inputs(turbine)
        # Move the origin from the platform reference point to the still-water level.
        turbine = replace(mounted(turbine, self._to_still_water), frame=Frame())
        # The blade modes respond to the wind gradients, so these are added before any condensation.
        if derivatives.wind_speed:
            turbine, _ = with_gradients(turbine, self._known.structure, derivatives.wind_speed)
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
            self._notes.append(f"locked for lack of stiffness: {', '.join(locked)}")
        return turbine.with_dofs(tuple(dof for dof in derivatives.dofs if dof not in locked))

    def _with_blade_inputs(self, turbine: TurbineMatrices) -> TurbineMatrices:
        """Return the turbine with its response to a wind that varies over the rotor disk.

        The forces of wind gradients and the rotational sampling follow from the wind velocities at
        the blade nodes, which are inputs of the .lin files.
        """
        derivatives = self._derivatives
        separated = self._separation
        # The files give accelerations per input; the total mass turns them into forces. The support
        # (platform and water) has mass only in the six platform DOFs, so its matrix is padded.
        mass = separated.mass + np.pad(separated.support_mass, (0, len(derivatives.dofs) - 6))
        free_mass = reindex(mass, derivatives.dofs, derivatives.free_dofs, 0, 1)  # rows and columns
        equations = second_order(derivatives.record, free_mass)
        wind = wind_from_blade_inputs(
            self.files.records, equations, separated.structure.rotor.blades
        )
        self._notes.append(
            f"wind gradients and rotational sampling from the inputs of {len(wind.radius)} nodes"
            " per blade"
        )
        sampling = sensitivity(wind, turbine.rotor_speed)
        return replace(
            turbine,
            gradient_force=derivatives.padded_with_locked(wind.gradient_force),
            sampling=sampling,
        )

    # --- what was removed -------------------------------------------------------------------------

    @cached_property
    def _support_stiffness(self) -> np.ndarray:
        """The stiffness (6, 6) of the support: that in the .lin files less that of the turbine.

        The support is all that lies below the tower. The result keeps the error that ElastoDyn's
        finite perturbation of the rotations causes. Rows and columns of locked motions are zero.
        """
        derivatives = self._derivatives
        separated = self._separation
        total = self._total_resistance(derivatives.accelerations[:, :6])
        force = self._steady_loads.force
        turbine = replace(self._unseparated, damping=self._damping, force=force)
        of_turbine = separation.rigid_body_stiffness(turbine, separated.structure.gravity)[:6]
        return (total - of_turbine) * np.outer(derivatives.free[:6], derivatives.free[:6])

    @cached_property
    def _elastic_record(self) -> Linearisation | None:
        """The azimuth average with SubDyn's states; None if the files have none."""
        records = self.files.elastic_records
        if not any(subdyn_states(records[0])):
            return None
        return fixed_frame(records, self._known.structure.rotor.blades)

    @cached_property
    def _hull_modes(self) -> BaseModes | None:
        """The modes of SubDyn's hull about the reference point, if the files determine them."""
        record = self._elastic_record  # the azimuth average with SubDyn's states, if there are any
        if record is None or not self._derivatives.free.all():
            return None
        _, below = self._masses
        if below.contents == "turbine":  # a fixed foundation, or one without mass
            return None
        return hull_modes(record, self._separation.mass, self._separation.support_mass)

    def _eigenvalue_notes(self) -> Iterator[str | Alert]:
        """Check that turbine and support, joined again, have the eigenvalues of the .lin files.

        The support is what was removed below the tower. Yields a note, or a warning if they differ.
        """
        derivatives = self._derivatives
        turbine = turbine_contribution(self._about_reference_point)
        support = ConstantMatrices(
            "support",
            PLATFORM_DOFS,
            mass=self._separation.support_mass,
            damping=self._total_damping - self._damping[:6, :6],
            stiffness=self._support_stiffness,
        )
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

    def _floater_alerts(self) -> Iterator[Alert]:
        """Warn if the stiffness of the study's floater differs from that in the .lin files.

        The former (`_parts`) replaces the latter. No check is needed if the floater is `certain` to
        be that of the deck that made the files.
        """
        if not self.files.has_mooring_module or self.candidates.certain:
            return
        replacement = np.sum([np.diag(part.stiffness) for part in self._parts], axis=0)
        pairs = zip(PLATFORM_DOFS, np.diag(self._support_stiffness), replacement, strict=True)
        # With SubDyn, these differ from the deck that was linearised, even in their sign.
        unreliable = ("heave", "roll", "pitch") if self.files.links("SubDyn") else ()
        changed = [
            f"in {dof} {added:.3g} instead of {removed:.3g}"
            for dof, removed, added in pairs
            if removed and abs(added - removed) > FLOATER_RTOL * abs(removed)
            if dof not in unreliable
        ]
        if changed:
            yield self.files.warning(
                "other_floater",
                "The natural periods differ from those of the linearised floater, because the"
                f" study has another stiffness: {', '.join(changed)} (SI units).",
                "If the floater is the same, check AddCLin, MooringFile, HydroFile and PtfmCM.",
                len(changed),
            )

    def _wind_alerts(self) -> Iterator[str | Alert]:
        """Say if rotor speed or aerodynamic derivatives contradict the wind speed of the study."""
        files = self.files
        turbine = self._unseparated
        loads = self._mean_loads
        if turbine.wind_speed == 0 and turbine.rotor_speed >= IDLING:
            yield (
                f"the rotor turns at {turbine.rotor_speed * 30 / np.pi:.3g} rpm, so load cases in"
                " calm air have its gyroscopic coupling of pitch and yaw"
            )
        if turbine.rotor_speed < IDLING or self._derivatives.input_point(WIND) is None:
            return
        # Files of FAST v7 do not state the wind speed U, so the study's value is checked with
        # 2 T = U ∂T/∂U + Ω ∂T/∂Ω, for the thrust T and the rotor speed Ω.
        if files.links(FAST7):
            thrust = loads.rotor_thrust
            expected = loads.thrust_from_slopes
            if abs(thrust - expected) > WIND_RTOL * abs(thrust):
                yield files.warning(
                    "wind_speed",
                    "The linearisation was probably made at another wind speed than"
                    f" {turbine.wind_speed:g} m/s. At this speed its derivatives give a thrust of"
                    f" {expected / 1e3:.3g} kN, but its mean thrust is {thrust / 1e3:.3g} kN.",
                    "Check WindSpeed in table LINEARISATIONS.",
                    abs(thrust - expected),
                )
        # More wind acts like a motion upwind, so ∂T/∂U should equal the surge damping. In shear,
        # it is larger if the wind input refers to a height below the hub.
        elif files.shear and turbine.wind_force[0] > (1 + WIND_RTOL) * self._damping[0, 0]:
            yield files.warning(
                "reference_height",
                "The linearisation has a faster wind at the hub than WindSpeed says, because its"
                " wind input refers to a lower height. A change of this input acts more strongly"
                " than a surge velocity.",
                "Linearise with RefHt of InflowWind at the hub height.",
            )

    def _removed_parts(self) -> tuple[ConstantMatrices, ...]:
        """Return the matrices that were subtracted from the .lin files to leave the turbine alone.

        They are only reported. The contents "system" mean that a whole floater was linearised.
        """
        _, below = self._masses
        free = self._derivatives.free[:6]
        restoring = "supporting springs"
        if below.contents == "system":
            restoring = "hydrostatics, weight and mooring"
        damping = (self._total_damping - self._damping[:6, :6]) * np.outer(free, free)
        # Each part has a name, a field of `ConstantMatrices` and a matrix. The stiffness is set to
        # zero if the platform was linearised without water, moorings or springs to support it.
        parts = (
            ("platform mass", "mass", below.platform),
            ("infinite-frequency added mass", "mass", below.added),
            (restoring, "stiffness", self._support_stiffness * self._derivatives.is_supported),
            ("additional damping or drag", "damping", damping),
        )
        # Parts whose translational terms are negligible beside the turbine's mass are left out.
        return tuple(
            ConstantMatrices(name, PLATFORM_DOFS, source=self.files.name, **{kind: matrix})
            for name, kind, matrix in parts
            if np.abs(np.diag(matrix)[:3]).max() > NEGLIGIBLE * self._separation.mass[0, 0]
        )


def _relative_size(change: np.ndarray, mass: np.ndarray) -> float:
    """Return the largest entry of a change (n, n) of a mass matrix, relative to its diagonal."""
    scale = np.sqrt(np.diag(mass))
    return float(np.abs(change / np.outer(scale, scale)).max())


def _symmetric(matrix: np.ndarray) -> np.ndarray:
    return (matrix + matrix.T) / 2


def _subset_sums(terms: Sequence[np.ndarray]) -> list[np.ndarray]:
    """Return the sum of each subset of matrices (6, 6), from that of all down to that of none."""
    return [
        sum(subset, np.zeros((6, 6)))
        for count in range(len(terms), -1, -1)
        for subset in combinations(terms, count)
    ]


def _first_known(*values: float | None) -> float:
    return next((value for value in values if value is not None and np.isfinite(value)), np.nan)
