"""The mean loads on a linearised turbine, which need not be in equilibrium.

With the accelerations a of the operating point, the loads are F = M a + (Y, 0); see `separation`.
What Y leaves open is taken from a model of the loads: the weight, a thrust T and a torque Q along
the shaft, and the load of the wind across the tilted rotor. FAST v7 gives no accelerations unless
it has found a steady state. They then follow from this model as well.

Quantities that are linear in T and Q have a last axis of three terms: constant, per T and per Q.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.reuse import cached_property
from fowtio_model.turbine.linearisation.derivatives import WIND
from fowtio_model.turbine.linearisation.load_inputs import KILO
from fowtio_model.turbine.linearisation.separation import Separation

AERODYNAMIC_THRUST = "Rt(Aero|Fld)Fxh"
SHAFT_THRUST = "RotThrust|LSShftFx[as]|LSSGagFx[as]"  # with the rotor's weight and inertia
_FORE_AFT = np.array([True, False, True, False, True, False])
_CONSTANT, _PER_THRUST = 0, 1  # the first two terms
_FX, _MX, _MY = 0, 3, 4  # among the tower-base loads
_HEAVE = 2  # among the degrees of freedom
_LEAST_SENSITIVITY = 0.3  # of an output to the load that it is to measure


@dataclass(frozen=True, eq=False, kw_only=True)
class MeanLoads:
    """The sources of a turbine's mean loads. A thrust or torque that they lack is NaN.

    Attributes
    ----------
    damping, wind_force : (dofs, dofs), (dofs,) array
        Damping matrix and force per m/s of wind, of the turbine without its support.
    support_force : (6,) array or None
        The load F_s of weight, water, moorings and springs on the platform; None if it is unknown.
    """

    separation: Separation
    damping: np.ndarray
    wind_force: np.ndarray
    support_force: np.ndarray | None

    @cached_property
    def model(self) -> np.ndarray:
        """The modelled loads (dofs, terms), without the elastic forces.

        The three terms are the constant load, the load per unit thrust and that per unit torque.
        """
        hub = self.separation.hub
        wind_speed = self.separation.files.wind_speed
        # The weight equals the inertia load -M a of an upward acceleration g.
        weight = -self.separation.structure.gravity * self.separation.mass[:, _HEAVE]

        # A wind u across the shaft loads the turbine as a platform velocity -u does in still air.
        # That load is B u, where B has the columns of the damping matrix for surge, sway and heave.
        downwind = np.array([1.0, 0.0, 0.0])
        cross_wind = wind_speed * (downwind - hub.axis[0] * hub.axis)  # normal to the shaft
        constant = weight + self.damping[:, :3] @ cross_wind
        return np.column_stack([constant, hub.thrust_row, hub.torque_row])

    @cached_property
    def accelerations(self) -> np.ndarray:
        """The accelerations (dofs, terms) at the operating point, linear in thrust and torque.

        The three terms are the constant, the part per unit thrust and that per unit torque. If the
        files give no accelerations, they solve M a = F for the modelled loads and a rigid rotor.
        """
        separation = self.separation
        files = separation.files
        if files.mean_acceleration is not None:
            return np.outer(files.mean_acceleration, [1.0, 0.0, 0.0])  # only the constant term

        rigid = len(files.rigid_dofs)  # the six platform motions, and then the tower modes
        force = self.model[:rigid].copy()  # the modelled loads (rigid, terms)
        force[6:, _CONSTANT] -= self._tower_elastic_load()

        # The tower exerts the load Y = Y₀ + M_s a on its support, so that (M + M_s) a = F - Y₀.
        load_at_rest, support_mass = self._load_on_support()
        force[:6, _CONSTANT] -= load_at_rest
        mass = separation.mass[:rigid, :rigid].copy()
        mass[:6, :6] += support_mass

        moving = np.flatnonzero(files.free[:rigid])
        accelerations = np.zeros((len(files.dofs), 3))
        accelerations[moving] = np.linalg.solve(mass[np.ix_(moving, moving)], force[moving])
        return accelerations

    def _tower_elastic_load(self) -> np.ndarray:
        """Return K q (tower modes,), with the tower's elastic stiffness K and mean deflection q."""
        files = self.separation.files
        tower = slice(6, len(files.rigid_dofs))
        elastic = self.separation.stiffness[tower, tower]
        # The stiffness of a supported turbine includes the softening by its weight, which is taken
        # out here. A turbine linearised without any support falls freely, and has no softening.
        if files.is_supported:
            elastic = elastic - self.separation.weight_stiffness[6:]
        return elastic @ files.point[tower]

    def _load_on_support(self) -> tuple[np.ndarray, np.ndarray]:
        """Return Y₀ (6,) and M_s (6, 6) of the tower's load Y = Y₀ + M_s a on the platform.

        By Newton's law for the support (platform, water and moorings), M_s is its mass and Y₀ is
        minus `support_force`. A fore-aft component that OpenFAST outputs is known, whatever the
        acceleration a is: Y₀ is then that output, and M_s is zero.
        """
        separation = self.separation
        support_mass = separation.support_mass
        support_force = self.support_force
        if support_force is None:  # unknown springs, which are taken to hold the platform
            support_mass = 1e6 * separation.mass[:6, :6]  # so heavy that it does not accelerate
            support_force = np.zeros(6)

        # The lateral outputs are left to measure the torque.
        measured = separation.measured & _FORE_AFT
        base_loads, _ = separation.base_outputs
        load_at_rest = separation.with_outputs(-support_force, base_loads, measured)
        return load_at_rest, separation.with_outputs(support_mass, np.zeros((6, 6)), measured)

    @cached_property
    def rotor_thrust(self) -> float:
        """The mean aerodynamic thrust [N]; NaN if the outputs of the rotor do not give it.

        It is AeroDyn's output if the files have that, and otherwise follows from the shaft force.
        """
        separation = self.separation
        files = separation.files
        aerodynamic, _ = files.output(AERODYNAMIC_THRUST)
        if np.isfinite(aerodynamic):
            return aerodynamic
        is_blade_dof = np.array([dof.startswith(("flap", "edge")) for dof in files.dofs])
        if is_blade_dof.any() and files.mean_acceleration is None:
            return np.nan  # the blades accelerate by an unknown part of the thrust

        # The shaft carries the thrust less the weight and inertia of the rotor, flexing included.
        # `inertia` (dofs,) is the rotor's inertial force along the shaft per unit acceleration.
        inertia = self._rotor_mass * separation.hub.thrust_row
        inertia += separation.hub.axis @ separation.mass[:3] * is_blade_dof
        weight = separation.structure.gravity * inertia[_HEAVE]  # gravity acts as an acceleration
        # The shaft force is thrust - weight - inertia · accelerations. As the accelerations may
        # depend on thrust and torque, it is held as three terms: constant, per thrust and per
        # torque. The first two are equated with the output, which is solved for the thrust.
        predicted = np.array([-weight, 1.0, 0.0]) - inertia @ self.accelerations
        shaft_output, _ = files.output(SHAFT_THRUST)
        shaft_force = KILO * shaft_output
        return (shaft_force - predicted[_CONSTANT]) / predicted[_PER_THRUST]

    @property
    def _rotor_mass(self) -> float:
        """The mass [kg] of hub and blades.

        If the structure has no rotor masses, it follows from Newton's law along the shaft, with the
        derivatives of the linearisation for a gust of 1 m/s:

            mass × hub acceleration = wind force − inertia of the flexing rotor − shaft force.
        """
        files = self.separation.files
        hub = self.separation.hub
        rotor = self.separation.structure.rotor
        mass = rotor.hub_mass + rotor.blades * rotor.node_mass.sum()
        if mass:
            return mass

        acceleration, shaft_force = self._gust_response()
        rigid = len(files.rigid_dofs)  # platform and tower modes; the rotor's own DOFs follow
        force = self.wind_force[:3] - self.separation.mass[:3, rigid:] @ acceleration[rigid:]
        hub_acceleration = hub.thrust_row @ acceleration
        return (hub.axis @ force - shaft_force) / hub_acceleration

    def _gust_response(self) -> tuple[np.ndarray, float]:
        """Return the accelerations (dofs,) and the axial shaft force [N] per m/s of wind.

        If the files lack the wind input, an upwind velocity of the platform takes its place.
        """
        files = self.separation.files
        column, sign = WIND, 1.0
        if files.input_point(WIND) is None:
            column, sign = files.velocities.start, -1.0  # the surge velocity
        acceleration = sign * files.accelerations[:, column]
        _, shaft_slopes = files.output(SHAFT_THRUST)
        shaft_force = sign * KILO * shaft_slopes[column]
        return acceleration, shaft_force

    @property
    def thrust_from_slopes(self) -> float:
        """The thrust T [N] of a rotor with an equilibrium wake, estimated from its derivatives.

        Thrust is homogeneous of degree two in wind speed U and rotor speed Ω, so that by Euler's
        theorem 2 T = U ∂T/∂U + Ω ∂T/∂Ω. A platform that rolls about the shaft changes Ω.
        """
        files = self.separation.files
        hub = self.separation.hub
        if not files.free[:6].all() or files.input_point(WIND) is None:
            return np.nan
        d_speed = -hub.axis @ self.damping[:3, :6] @ hub.spin
        d_wind = hub.axis @ self.wind_force[:3]
        return (files.wind_speed * d_wind + files.record.rotor_speed * d_speed) / 2

    @cached_property
    def _base_loads(self) -> np.ndarray:
        """The modelled tower-base loads Y = F - M a (6, terms), linear in thrust and torque."""
        separation = self.separation
        return separation.to_base @ (self.model - separation.mass @ self.accelerations)[:6]

    @property
    def base_thrust(self) -> float:
        """The thrust [N] with tower drag that explains the mean load at the tower base, or NaN.

        The fore-aft shear force is used if it is an output, and otherwise the bending moment.
        """
        separation = self.separation
        if separation.files.mean_acceleration is None:
            return np.nan  # the base carries the elastic force, whatever the thrust is
        component = _FX if separation.measured[_FX] else _MY
        outputs, _ = separation.base_outputs
        # The modelled load is linear in the thrust, and is equated with OpenFAST's output.
        constant, per_thrust, _ = self._base_loads[component]
        return (outputs[component] - constant) / per_thrust

    def torque(self, thrust: float) -> float:
        """Return the aerodynamic torque [N m] at a thrust [N]; NaN if no output gives it.

        In order of preference, it follows from AeroDyn's torque, the torque of the shaft, the ratio
        of power and thrust coefficients, or the side-side moment at the tower base.
        """
        files = self.separation.files
        aerodynamic_torque, _ = files.output("Rt(Aero|Fld)Mxh")
        candidates = [aerodynamic_torque]

        # A rotor that accelerates by an unknown amount does not pass its torque on.
        has_rigid_rotor = len(files.dofs) == len(files.rigid_dofs)
        reliable = files.mean_acceleration is not None or has_rigid_rotor
        if reliable:
            shaft_torque, _ = files.output("RotTorq|LSShftMx[as]|LSShftTq")
            candidates.append(KILO * shaft_torque)

        thrust_coefficient, _ = files.output("Rt(Aero|Fld)Ct")
        power_coefficient, _ = files.output("Rt(Aero|Fld)Cp")
        if thrust_coefficient and files.record.rotor_speed:
            power = thrust * files.wind_speed * power_coefficient / thrust_coefficient
            candidates.append(power / files.record.rotor_speed)

        # The side-side moment is linear in the torque, and is equated with OpenFAST's output.
        constant, per_thrust, per_torque = self._base_loads[_MX]
        if self.separation.measured[_MX] and per_torque > _LEAST_SENSITIVITY and reliable:
            outputs, _ = self.separation.base_outputs
            moment = outputs[_MX]
            candidates.append((moment - constant - per_thrust * thrust) / per_torque)
        return next(filter(np.isfinite, candidates), np.nan)

    @cached_property
    def balance(self) -> np.ndarray:
        """The turbine's external loads (6,) from Newton's law for the floater; NaN if unknown.

        They are the inertia of turbine and platform at the operating point, less `support_force`:
        the load of weight, water, moorings and springs on the platform.
        """
        separation = self.separation
        acceleration = separation.files.mean_acceleration
        if acceleration is None or self.support_force is None:
            return np.full(6, np.nan)
        inertia = separation.mass[:6] @ acceleration + separation.support_mass @ acceleration[:6]
        return inertia - self.support_force

    def force(self, thrust: float, torque: float, balanced: np.ndarray) -> np.ndarray:
        """Return the generalised forces (dofs,) at the operating point, elastic forces included.

        They are F = M a + (Y, 0) at a thrust [N] and torque [N m], with the turbine's mass M, its
        accelerations a and the tower-base load Y. OpenFAST's outputs give Y where they exist. Other
        components follow from the platform's equation of motion where the mask `balanced` (6,) is
        set, and else from the modelled weight and rotor loads.
        """
        separation = self.separation
        # `model` (the modelled loads) and `accelerations` have three columns: a constant part, and
        # the parts per unit thrust and torque.
        terms = np.array([1.0, thrust, torque])
        modelled = (self.model @ terms)[:6]
        force = separation.mass @ self.accelerations @ terms
        if separation.files.mean_acceleration is None:
            # The linearisation files give no accelerations. The platform gets the modelled loads,
            # and the rotor's DOFs, which follow those of platform and tower, are in equilibrium.
            force[:6] = modelled
            force[len(separation.files.rigid_dofs) :] = 0.0
            return force

        # Estimate Y = F - M a, and then replace those components that OpenFAST has measured.
        base_load = np.where(balanced, self.balance, modelled) - force[:6]
        outputs, _ = separation.base_outputs
        force[:6] += separation.with_outputs(base_load, outputs, separation.measured)
        return force
