"""The linear equations that a state space is to reproduce.

A load vector holds the forces on the degrees of freedom, and then the direct terms of the channels.
In the shapes of this package, "loads" is thus dofs + channels.

Theory: docs/theory/methods.md#frequency-dependent-forces
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

import numpy as np
import scipy

from fowtio_model.conventions import PLATFORM_DOFS, dof_unit
from fowtio_model.dynamics.dofs import platform_matrix, reindex
from fowtio_model.frequencies import distinct
from fowtio_model.froude import frequency_factor
from fowtio_model.hydro.radiation import retardation_transform
from fowtio_model.loads.channels import MOTION_CHANNELS, LinearOutputs, channel_output_matrix
from fowtio_model.system.assemble import System
from fowtio_model.system.response import Response
from fowtio_model.turbine.control.response import (
    ROTOR_SIGNALS,
    TO_PITCH_RATE,
    TO_RELATIVE_WIND,
    TO_SLIP,
    TO_VELOCITY,
    RotorResponse,
)
from fowtio_model.turbine.control.tangent import SENSED

Transfer = Callable[[np.ndarray], np.ndarray]
"""Returns complex matrices (frequencies, ...) at angular frequencies [rad/s]."""

WINDS = {"wind": "m/s", "wind_lateral": "m/s", "shear_vertical": "1/s", "shear_lateral": "1/s"}
"""Uniform wind along and across its mean direction, and linear gradients of the former."""

BASE_CHANNELS = tuple(MOTION_CHANNELS[dof][0] for dof in PLATFORM_DOFS)
BASE_INPUTS = {
    f"base_{dof}{quantity}": dof_unit(dof) + per_time
    for quantity, per_time in (("", ""), ("_velocity", "/s"), ("_acceleration", "/s^2"))
    for dof in PLATFORM_DOFS
}
"""A prescribed motion of the platform: the values of these channels, and their two derivatives."""

_BAND = 2 * np.pi * np.array([0.005, 0.5])  # rad/s at full scale


@dataclass(frozen=True, eq=False, kw_only=True)
class LinearEquations:
    """Constant matrices, radiation, rotor and all remaining forces about an operating point.

    Attributes
    ----------
    mechanical_dofs : tuple of str
        The degrees of freedom of the system that are motions. The others are rotor signals.
    mass, damping, stiffness : (dofs, dofs) array
        The mass includes the added mass at infinite frequency.
    radiation : Transfer
        B + iω (A - A∞), (frequencies, 6, 6).
    remainder : Transfer or None
        Loads (frequencies, loads, dofs) per unit of the `drive`, such as those of dynamic mooring
        lines and of unsteady aerodynamics.
    winds : dict of str to str
        Names and units of the inputs that change the flow at the blades: the `WINDS`, which a
        cyclic blade pitch may follow.
    steady_wind_loads : (loads, winds) array
        Loads per unit of these, with constant rotor signals.
    effective_wind : (winds,) array
        The wind speed that the rotor senses per unit of each.
    wind_lag : Transfer or None
        What unsteady aerodynamics adds to the loads (frequencies, loads, winds).
    rotor : Transfer or None
        Rotor signals (frequencies, 5, 4 or 6) per `SENSED` and controls. None holds them constant.
    resonant : bool
        Whether the remainder resolves weakly damped resonances of mooring lines.
    """

    system: System
    outputs: LinearOutputs
    mechanical_dofs: tuple[str, ...]
    mass: np.ndarray
    damping: np.ndarray
    stiffness: np.ndarray
    radiation: Transfer
    steady_wind_loads: np.ndarray
    winds: dict[str, str] = field(default_factory=WINDS.copy)
    effective_wind: np.ndarray = field(default_factory=lambda: np.eye(len(WINDS))[0])
    remainder: Transfer | None = None
    wind_lag: Transfer | None = None
    rotor: Transfer | None = None
    resonant: bool = False

    @property
    def dofs(self) -> tuple[str, ...]:
        """All degrees of freedom, including the massless signals of a rotor."""
        return self.system.dofs

    @property
    def moving_base(self) -> bool:
        """Whether the platform follows the `BASE_INPUTS`, instead of its own equations."""
        return self.system.moving_base

    @property
    def free_dofs(self) -> tuple[str, ...]:
        """The DOFs that the equations determine. A moving base is rigid, so its modes rest."""
        if not self.moving_base:
            return self.system.free_dofs
        hull_modes = self.system.tower_base.modes if self.system.tower_base else ()
        return tuple(dof for dof in self.dofs if dof not in (*PLATFORM_DOFS, *hull_modes))

    @property
    def free_motion(self) -> np.ndarray:
        """The motion (dofs, free_dofs) per unit of each of the `free_dofs`."""
        if not self.moving_base:
            return self.system.free_motion
        return reindex(np.eye(len(self.dofs)), self.dofs, self.free_dofs)

    @property
    def base_inputs(self) -> dict[str, str]:
        """The `BASE_INPUTS`, or none if the platform floats."""
        return BASE_INPUTS if self.moving_base else {}

    @property
    def base_motion(self) -> np.ndarray:
        """The motion (dofs, 6) per unit of the `BASE_CHANNELS`; (dofs, 0) for a floater."""
        if not self.moving_base:
            return np.zeros((len(self.dofs), 0))
        per_dof = reindex(self.outputs.select(BASE_CHANNELS).position, self.dofs, PLATFORM_DOFS)
        return reindex(np.linalg.inv(per_dof), PLATFORM_DOFS, self.dofs, 0)

    @property
    def state_dofs(self) -> tuple[str, ...]:
        """The motions that become states. The others are locked, or follow these through a lock."""
        return tuple(dof for dof in self.mechanical_dofs if dof in self.free_dofs)

    @property
    def platform_moves(self) -> np.ndarray:
        """A mask (6,) of the platform motions at the origin that no lock keeps at rest."""
        motion = reindex(self.system.free_motion, self.dofs, PLATFORM_DOFS, 0)
        return np.count_nonzero(motion, axis=1) > 0

    @property
    def band(self) -> np.ndarray:
        """The `fitted_band` [rad/s]."""
        return fitted_band(self.system)

    @property
    def loads(self) -> dict[str, str]:
        """Names and units of the components of a load."""
        return force_signals(self.dofs) | channel_signals(self.outputs)

    def sensed(self, omega: np.ndarray) -> np.ndarray:
        """Return the `SENSED` (frequencies, 4, dofs) per unit motion."""
        position, velocity = self.system.sensed
        return position + 1j * omega[:, None, None] * velocity

    def drive(self, omega: np.ndarray) -> np.ndarray:
        """Return factors (frequencies, 1, dofs): iω for a motion, and 1 for a rotor signal."""
        return np.where(np.isin(self.dofs, self.mechanical_dofs), 1j * omega[:, None, None], 1.0)

    def rotor_loads(self, omega: np.ndarray) -> np.ndarray:
        """Return the loads (frequencies, loads, 4 or 6) per unit of the rotor's inputs."""
        assert self.rotor is not None
        return reindex(self.rotor(omega), tuple(force_signals(ROTOR_SIGNALS)), tuple(self.loads), 1)

    def wind_loads(self, omega: np.ndarray) -> np.ndarray:
        """Return the loads (frequencies, loads, winds) per unit of the `winds`."""
        loads = np.tile(self.steady_wind_loads + 0j, (len(omega), 1, 1))
        if self.wind_lag is not None:
            loads += self.wind_lag(omega)
        if self.rotor is not None:  # its first input is the wind speed
            loads += self.rotor_loads(omega)[..., :1] * self.effective_wind
        return loads

    def motion_loads(self, omega: np.ndarray) -> np.ndarray:
        """Return the loads (frequencies, loads, dofs) per unit motion, at omega [rad/s].

        The loads are the forces on the DOFs, −(K + iω B − ω² M), followed by the output channels.
        The rotor and the `remainder`, such as dynamic mooring lines, add to these.
        """
        s = 1j * omega[:, None, None]
        damping = self.damping + platform_matrix(self.dofs, self.radiation(omega))
        impedance = self.stiffness + s * damping + s**2 * self.mass
        loads = np.concatenate([-impedance, self.outputs.output_matrix(omega)], axis=1)
        if self.remainder is not None:
            # The remainder is per unit velocity, so `drive` is iω; for a rotor signal it is 1.
            loads += self.remainder(omega) * self.drive(omega)
        if self.rotor is not None:
            loads += self.rotor_loads(omega)[..., : len(SENSED)] @ self.sensed(omega)
        return loads

    def base_loads(self, omega: np.ndarray) -> np.ndarray:
        """Return the loads (frequencies, loads, base_inputs): the three parts of `motion_loads`."""
        outputs = self.outputs
        forces = -np.stack([self.stiffness, self.damping, self.mass])
        channels = np.stack([outputs.position, outputs.velocity, outputs.acceleration])
        loads = np.tile(np.hstack([forces, channels]) + 0j, (len(omega), 1, 1, 1))
        position, velocity, acceleration = np.moveaxis(loads, 1, 0)
        if self.remainder is not None:
            velocity += self.remainder(omega)
        if self.rotor is not None:
            per_sensed = self.rotor_loads(omega)[..., : len(SENSED)]
            position += per_sensed @ self.system.sensed[0]
            velocity += per_sensed @ self.system.sensed[1]
        return np.dstack([part @ self.base_motion for part in (position, velocity, acceleration)])

    def responses(
        self, omega: np.ndarray, loss_factor: float = 0.0
    ) -> tuple[np.ndarray, np.ndarray]:
        """Solve the equations for unit loads at omega [rad/s].

        Returns the motions (frequencies, dofs, loads) and the channels (frequencies, channels,
        loads). The loss factor η adds the hysteretic damping i η K.

        A load is either a force on a DOF or a term that adds directly to an output channel.
        Locks are rigid: only the virtual work in the `free_motion` must vanish.
        """
        forces, output_matrix = np.split(self.motion_loads(omega), [len(self.dofs)], axis=1)
        free = self.free_motion
        impedance = free.T @ (1j * loss_factor * self.stiffness - forces) @ free
        receptance = free @ np.linalg.inv(impedance) @ free.T

        # A direct term moves nothing, and adds to its own channel alone.
        channels = len(self.outputs.names)
        direct = np.broadcast_to(np.eye(channels), (len(omega), channels, channels))
        motion = np.pad(receptance, [(0, 0), (0, 0), (0, channels)])
        return motion, np.concatenate([output_matrix @ receptance, direct], axis=2)


def fitted_band(system: System) -> np.ndarray:
    """Return the lowest and highest frequency at which responses to waves are fitted [rad/s]."""
    return _BAND * frequency_factor(system.time_scale)


def force_signals(dofs: Sequence[str]) -> dict[str, str]:
    """Return names and units of the generalised forces."""
    return {f"force_{dof}": "N m" if dof_unit(dof) == "rad" else "N" for dof in dofs}


def channel_signals(outputs: LinearOutputs) -> dict[str, str]:
    """Return names and units of channels, distinct from degrees of freedom of the same name."""
    return {f"channel_{n}": unit for n, unit in zip(outputs.names, outputs.units, strict=True)}


def motion_signals(dofs: Sequence[str], *orders: int) -> dict[str, str]:
    """Return names and units of displacements (order 0), velocities (1) or accelerations (2)."""
    suffix = "", "_velocity", "_acceleration"
    per_time = "", "/s", "/s^2"
    return {dof + suffix[k]: dof_unit(dof) + per_time[k] for k in orders for dof in dofs}


def wind_forces(system: System) -> np.ndarray:
    """Return the forces (dofs, 4) per unit of the `WINDS`, without lags and at constant signals."""
    turbine = system.linear_turbine
    return reindex(turbine.wind_forces, turbine.dofs, system.dofs, 0)


def solved_equations(system: System, outputs: LinearOutputs, response: Response) -> LinearEquations:
    """Return the equations of a solved load case, with every force as it was linearised there.

    Constant matrices, radiation and rotor stay separate terms. All other dependence on frequency,
    such as that of dynamic mooring lines, is tabulated as the `remainder`.
    """
    dofs = system.dofs
    omega = response.excitation.omega
    terms = response.constant + response.linearised.reindexed(response.retained, dofs)
    mass, damping, stiffness = map(np.asarray, (terms.mass, terms.damping, terms.stiffness))
    known = LinearEquations(
        system=system,
        outputs=outputs,
        mechanical_dofs=tuple(dof for dof, row in zip(dofs, mass, strict=True) if row.any()),
        mass=mass,
        damping=damping,
        stiffness=stiffness,
        radiation=lambda omega: retardation_transform(system.hydro, omega),
        steady_wind_loads=np.vstack([wind_forces(system), outputs.wind]),
        wind_lag=_wind_lag(system, outputs),
        rotor=_rotor_transfer(system.rotor_response) if system.rotor_response else None,
    )

    # The remainder is whatever the solved equations have beyond these known terms.
    solved = np.concatenate(
        [-response.dynamic_stiffness, channel_output_matrix(outputs, response)], axis=1
    )
    remainder = solved - known.motion_loads(omega)

    # A real part that is nearly constant over the lowest octave is a stiffness. It is split off,
    # because the division by iω below would turn it into a pole at zero frequency.
    at_lowest = remainder[0].real
    at_next_octave = remainder[np.abs(omega - 2 * omega[0]).argmin()].real
    is_constant = np.isclose(at_lowest, at_next_octave, rtol=0.1, atol=0.0)
    static = at_lowest * is_constant
    static_forces, static_channels = np.split(static, [len(dofs)])
    # The rest is stored per unit velocity: `drive` is iω for a motion and 1 for a rotor signal.
    per_drive = (remainder - static) / known.drive(omega)
    resonant = response.lines is not None and response.lines.resolved
    # Straight lines between the frequencies would cut off the resonances of mooring lines.
    nodes = distinct(omega)
    spline = scipy.interpolate.make_interp_spline(
        omega[nodes], per_drive[nodes], k=3 if resonant else 1, check_finite=False
    )
    return replace(
        known,
        stiffness=stiffness - static_forces,
        outputs=replace(outputs, position=outputs.position + static_channels),
        remainder=lambda at: spline(np.clip(at, omega[0], omega[-1])),
        resonant=resonant,
    )


def _wind_lag(system: System, outputs: LinearOutputs) -> Transfer | None:
    """Return the unsteady wind loads on the system's DOFs and channels; None without lags."""
    turbine = system.linear_turbine
    if not turbine.has_lag:
        return None
    return lambda omega: turbine_loads(system, outputs, turbine.wind_lag(omega))


def turbine_loads(system: System, outputs: LinearOutputs, rows: np.ndarray) -> np.ndarray:
    """Return loads (frequencies, loads, inputs), given those in the rows of the turbine."""
    dofs = system.linear_turbine.dofs
    forces = reindex(rows[:, : len(dofs)], dofs, system.dofs, 1)
    return np.concatenate([forces, outputs.of_turbine(rows)], axis=1)


def _rotor_transfer(rotor: RotorResponse) -> Transfer:
    sensed = [TO_RELATIVE_WIND, TO_VELOCITY, TO_PITCH_RATE, TO_SLIP]
    return lambda omega: rotor.at(omega)[..., sensed]
