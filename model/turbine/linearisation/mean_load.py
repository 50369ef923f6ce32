"""The mean loads on a linearised turbine, which need not be in equilibrium.

With the accelerations a of the operating point, the loads are F = M a + (Y, 0); see `separation`.
What Y leaves open is taken from a model of the loads: the weight, a thrust T and a torque Q along
the shaft, and the load of the wind across the tilted rotor. FAST v7 gives no accelerations unless
it has found a steady state. They then follow from this model as well.

Quantities that are linear in T and Q have a last axis of three: the constant, per T and per Q.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from model.reuse import cached_property
from model.turbine.linearisation.derivatives import WIND
from model.turbine.linearisation.load_inputs import KILO
from model.turbine.linearisation.separation import Separation

AERODYNAMIC_THRUST = "Rt(Aero|Fld)Fxh"
SHAFT_THRUST = "RotThrust|LSShftFx[as]|LSSGagFx[as]"  # with the rotor's weight and inertia
_FORE_AFT = np.array([True, False, True, False, True, False])
_LEAST_SENSITIVITY = 0.3  # of an output to the load that it is to measure


@dataclass(frozen=True, eq=False, kw_only=True)
class MeanLoads:
    """The sources of a turbine's mean loads. A thrust or torque that they lack is NaN.

    Attributes
    ----------
    damping, wind_force : (q, q), (q,) array
        Of the turbine alone.
    support_force : (6,) array or None
        The load F_s of weight, water, moorings and springs on the platform; None if it is unknown.
    """

    separation: Separation
    damping: NDArray
    wind_force: NDArray
    support_force: NDArray | None

    @cached_property
    def model(self) -> NDArray:
        """The modelled loads (q, 3), without the elastic forces."""
        hub, wind_speed = self.separation.hub, self.separation.files.wind_speed
        weight = -self.separation.structure.gravity * self.separation.mass[:, 2]
        cross_wind = wind_speed * (np.eye(3)[0] - hub.axis[0] * hub.axis)
        constant = weight + self.damping[:, :3] @ cross_wind
        return np.column_stack([constant, hub.thrust_row, hub.torque_row])

    @cached_property
    def accelerations(self) -> NDArray:
        """The accelerations (q, 3) at the operating point."""
        separation, files = self.separation, self.separation.files
        if files.mean_acceleration is not None:
            return np.outer(files.mean_acceleration, [1.0, 0.0, 0.0])
        r = len(files.rigid_dofs)
        elastic = separation.stiffness[6:r, 6:r]
        if files.is_supported:  # in free fall, the weight does not soften the tower
            elastic = elastic - separation.weight_stiffness[6:]
        force = self.model[:r].copy()
        force[6:, 0] -= elastic @ files.point[6:r]
        support_mass, support_force = separation.support_mass, self.support_force
        if support_force is None:  # unknown springs, which are taken to hold the platform
            support_mass, support_force = 1e6 * separation.mass[:6, :6], np.zeros(6)
        # The lateral outputs are left to measure the torque.
        measured = separation.measured & _FORE_AFT
        force[:6, 0] -= separation.with_outputs(
            -support_force, separation.base_outputs[0], measured
        )
        mass = separation.mass[:r, :r].copy()
        mass[:6, :6] += separation.with_outputs(support_mass, np.zeros((6, 6)), measured)
        moving = np.flatnonzero(files.free[:r])
        accelerations = np.zeros((len(files.dofs), 3))
        accelerations[moving] = np.linalg.solve(mass[np.ix_(moving, moving)], force[moving])
        return accelerations

    @cached_property
    def rotor_thrust(self) -> float:
        """The aerodynamic thrust [N] by the outputs of the rotor."""
        separation, files = self.separation, self.separation.files
        aerodynamic = files.output(AERODYNAMIC_THRUST)[0]
        if np.isfinite(aerodynamic):
            return aerodynamic
        blades = np.array([dof.startswith(("flap", "edge")) for dof in files.dofs])
        if blades.any() and files.mean_acceleration is None:
            return np.nan  # the blades accelerate by an unknown part of the thrust
        inertia = self._rotor_mass * separation.hub.thrust_row
        inertia += separation.hub.axis @ separation.mass[:3] * blades
        weight = separation.structure.gravity * inertia[2]
        predicted = np.array([-weight, 1.0, 0.0]) - inertia @ self.accelerations
        return (KILO * files.output(SHAFT_THRUST)[0] - predicted[0]) / predicted[1]

    @property
    def _rotor_mass(self) -> float:
        """The mass [kg] of hub and blades."""
        files, hub = self.separation.files, self.separation.hub
        rotor = self.separation.structure.rotor
        if mass := rotor.hub_mass + rotor.blades * rotor.node_mass.sum():
            return mass
        # The shaft carries the force of a gust less the rotor's inertia. Moving upwind is a gust.
        column, sign = WIND, 1.0
        if files.input_point(WIND) is None:
            column, sign = files.velocities.start, -1.0
        acceleration = sign * files.accelerations[:, column]
        shaft = sign * KILO * files.output(SHAFT_THRUST)[1][column]
        r = len(files.rigid_dofs)
        force = self.wind_force[:3] - self.separation.mass[:3, r:] @ acceleration[r:]
        return (hub.axis @ force - shaft) / (hub.thrust_row @ acceleration)

    @property
    def thrust_from_slopes(self) -> float:
        """The thrust [N] of a rotor with an equilibrium wake, by its derivatives.

        Thrust is homogeneous of degree two in wind speed U and rotor speed Ω, so that by Euler's
        theorem 2 T = U ∂T/∂U + Ω ∂T/∂Ω. A platform that rolls about the shaft changes Ω.
        """
        files, hub = self.separation.files, self.separation.hub
        if not files.free[:6].all() or files.input_point(WIND) is None:
            return np.nan
        spin = np.concatenate([np.cross(hub.hub, hub.axis), hub.axis])
        by_speed = -hub.axis @ self.damping[:3, :6] @ spin
        by_wind = hub.axis @ self.wind_force[:3]
        return (files.wind_speed * by_wind + files.record.rotor_speed * by_speed) / 2

    @cached_property
    def _base_loads(self) -> NDArray:
        """The modelled tower-base loads (6, 3)."""
        separation = self.separation
        return separation.to_base @ (self.model - separation.mass @ self.accelerations)[:6]

    @property
    def base_thrust(self) -> float:
        """The thrust [N], tower drag included, by the shear force or moment at the tower base."""
        separation = self.separation
        if separation.files.mean_acceleration is None:
            return np.nan  # the base carries the elastic force, whatever the thrust is
        k = 0 if separation.measured[0] else 4
        return (separation.base_outputs[0][k] - self._base_loads[k, 0]) / self._base_loads[k, 1]

    def torque(self, thrust: float) -> float:
        """Return the aerodynamic torque [N m] by the outputs of the rotor or of the tower base."""
        files = self.separation.files
        candidates = [files.output("Rt(Aero|Fld)Mxh")[0]]
        # A rotor that accelerates by an unknown amount does not pass its torque on.
        reliable = files.mean_acceleration is not None or len(files.dofs) == len(files.rigid_dofs)
        if reliable:
            candidates.append(KILO * files.output("RotTorq|LSShftMx[as]|LSShftTq")[0])
        thrust_coefficient, power_coefficient = (files.output(f"Rt(Aero|Fld)C{x}")[0] for x in "tp")
        if thrust_coefficient and files.record.rotor_speed:
            power = thrust * files.wind_speed * power_coefficient / thrust_coefficient
            candidates.append(power / files.record.rotor_speed)
        constant, per_thrust, per_torque = self._base_loads[3]
        if self.separation.measured[3] and per_torque > _LEAST_SENSITIVITY and reliable:
            moment = self.separation.base_outputs[0][3]
            candidates.append((moment - constant - per_thrust * thrust) / per_torque)
        return next(filter(np.isfinite, candidates), np.nan)

    @cached_property
    def balance(self) -> NDArray:
        """The loads (6,) on the platform by the support's equation of motion; NaN if unknown."""
        separation, acceleration = self.separation, self.separation.files.mean_acceleration
        if acceleration is None or self.support_force is None:
            return np.full(6, np.nan)
        inertia = separation.mass[:6] @ acceleration + separation.support_mass @ acceleration[:6]
        return inertia - self.support_force

    def force(self, thrust: float, torque: float, balanced: NDArray) -> NDArray:
        """Return the generalised forces (q,) at the operating point, elastic forces included.

        `balanced` (6,) marks the components for which `balance` is better than the `model`.
        """
        separation, loads = self.separation, np.array([1.0, thrust, torque])
        modelled = (self.model @ loads)[:6]
        force = separation.mass @ self.accelerations @ loads
        if separation.files.mean_acceleration is None:
            force[:6] = modelled
            force[len(separation.files.rigid_dofs) :] = 0.0
            return force
        base_load = np.where(balanced, self.balance, modelled) - force[:6]
        force[:6] += separation.with_outputs(
            base_load, separation.base_outputs[0], separation.measured
        )
        return force
