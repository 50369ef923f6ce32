"""The linear equations that a state space is to reproduce.

A load is a vector (q + c): forces on the q degrees of freedom, then direct terms of the c channels.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from model.conventions import dof_unit
from model.dynamics.dofs import platform_matrix, reindex
from model.hydro.coefficients import HydroCoefficients
from model.hydro.radiation import retardation_transform
from model.interpolation import interpolate
from model.loads.channels import LinearOutputs, channel_rows
from model.system.assemble import System
from model.system.response import Response
from model.turbine.control.response import ROTOR_SIGNALS, RotorResponse
from model.turbine.control.tangent import SENSED

Transfer = Callable[[NDArray], NDArray]
"""Returns complex matrices (n, ...) at frequencies (n,) [rad/s]."""

WINDS = {"wind": "m/s", "wind_lateral": "m/s", "shear_vertical": "1/s", "shear_lateral": "1/s"}
"""Uniform wind along and across its mean direction, and linear gradients of the former."""

_FULL_SCALE = 0.64  # rad/s, frequency scale of OC4, for which the constants of the fits are given
_BAND = 2 * np.pi * np.array([0.005, 0.5])  # rad/s at full scale


def froude_factor(hydro: HydroCoefficients) -> float:
    """Return the frequencies of a hull over those at full scale, rounded to a power of 2."""
    return 2.0 ** max(round(np.log2(hydro.frequency_scale / _FULL_SCALE)), 0)


@dataclass(frozen=True, eq=False, kw_only=True)
class LinearEquations:
    """Constant matrices, radiation, rotor and all remaining forces about an operating point.

    Attributes
    ----------
    moving : tuple of str
        The degrees of freedom of the system that become states. The others are rotor signals.
    mass, damping, stiffness : (q, q) array
        The mass includes the added mass at infinite frequency.
    radiation : Transfer
        B + iω (A - A∞), (n, 6, 6).
    remainder : Transfer or None
        Loads (n, q + c, q) per unit of the `drive`, such as those of dynamic mooring lines and of
        unsteady aerodynamics.
    wind_lag : Transfer or None
        What unsteady aerodynamics adds to the loads (n, q + c, 4) per unit of the `WINDS`.
    rotor : Transfer or None
        Rotor signals (n, 5, 4 or 6) per `SENSED` and the controls. None holds them constant.
    resonant : bool
        Whether the remainder resolves weakly damped resonances of mooring lines.
    """

    system: System
    outputs: LinearOutputs
    moving: tuple[str, ...]
    mass: NDArray
    damping: NDArray
    stiffness: NDArray
    radiation: Transfer
    remainder: Transfer | None = None
    wind_lag: Transfer | None = None
    rotor: Transfer | None = None
    resonant: bool = False

    @property
    def dofs(self) -> tuple[str, ...]:
        """All q degrees of freedom, including the massless signals of a rotor."""
        return self.system.dofs

    @property
    def band(self) -> NDArray:
        """Lowest and highest frequency at which the responses to waves are fitted [rad/s]."""
        return _BAND * froude_factor(self.system.hydro)

    @property
    def loads(self) -> dict[str, str]:
        """Names and units of the components of a load."""
        return force_signals(self.dofs) | channel_signals(self.outputs)

    def sensed(self, omega: NDArray) -> NDArray:
        """Return the `SENSED` (n, 4, q) per unit motion."""
        position, velocity = self.system.sensed
        return position + 1j * omega[:, None, None] * velocity

    def drive(self, omega: NDArray) -> NDArray:
        """Return the factors (n, 1, q) that give the velocities and keep the rotor signals."""
        return np.where(np.isin(self.dofs, self.moving), 1j * omega[:, None, None], 1.0)

    @property
    def steady_wind_loads(self) -> NDArray:
        """Loads (q + c, 4) per unit of the wind inputs, with constant rotor signals."""
        return np.vstack([wind_forces(self.system), self.outputs.wind])

    def rotor_loads(self, omega: NDArray) -> NDArray:
        """Return the loads (n, q + c, 4 or 6) per unit of the rotor's inputs."""
        assert self.rotor is not None
        return reindex(self.rotor(omega), tuple(force_signals(ROTOR_SIGNALS)), tuple(self.loads), 1)

    def wind_loads(self, omega: NDArray) -> NDArray:
        """Return the loads (n, q + c, 4) per unit of the wind inputs."""
        loads = np.tile(self.steady_wind_loads + 0j, (len(omega), 1, 1))
        if self.wind_lag is not None:
            loads += self.wind_lag(omega)
        if self.rotor is not None:
            loads[..., 0] += self.rotor_loads(omega)[..., 0]
        return loads

    def motion_loads(self, omega: NDArray) -> NDArray:
        """Return loads (n, q + c, q) per unit motion: minus the impedance, then the channels."""
        s = 1j * omega[:, None, None]
        damping = self.damping + platform_matrix(self.dofs, self.radiation(omega))
        impedance = self.stiffness + s * damping + s**2 * self.mass
        loads = np.concatenate([-impedance, self.outputs.rows(omega)], axis=1)
        if self.remainder is not None:
            loads += self.remainder(omega) * self.drive(omega)
        if self.rotor is not None:
            loads += self.rotor_loads(omega)[..., : len(SENSED)] @ self.sensed(omega)
        return loads

    def responses(self, omega: NDArray, loss_factor: float = 0.0) -> tuple[NDArray, NDArray]:
        """Return motions (n, q, q + c) and channels (n, c, q + c) per unit load.

        The loss factor adds hysteretic damping.
        """
        q, c = len(self.dofs), len(self.outputs.names)
        forces, rows = np.split(self.motion_loads(omega), [q], axis=1)
        motion = np.linalg.inv(1j * loss_factor * self.stiffness - forces) @ np.eye(q, q + c)
        return motion, rows @ motion + np.eye(c, q + c, q)


def force_signals(dofs: Sequence[str]) -> dict[str, str]:
    """Return names and units of the generalised forces."""
    return {f"force_{dof}": "N m" if dof_unit(dof) == "rad" else "N" for dof in dofs}


def channel_signals(outputs: LinearOutputs) -> dict[str, str]:
    """Return names and units of channels, distinct from degrees of freedom of the same name."""
    return {f"channel_{n}": unit for n, unit in zip(outputs.names, outputs.units, strict=True)}


def motion_signals(dofs: Sequence[str], *orders: int) -> dict[str, str]:
    """Return names and units of displacements (order 0), velocities (1) or accelerations (2)."""
    names, units = ("", "_velocity", "_acceleration"), ("", "/s", "/s^2")
    return {dof + names[k]: dof_unit(dof) + units[k] for k in orders for dof in dofs}


def wind_forces(system: System) -> NDArray:
    """Return the forces (q, 4) per unit of the `WINDS`, without lags and at constant signals."""
    turbine = system.linear_turbine
    return reindex(turbine.wind_forces, turbine.dofs, system.dofs, 0)


def solved_equations(system: System, outputs: LinearOutputs, response: Response) -> LinearEquations:
    """Return the equations of a solved load case, with every force as it was linearised there."""
    dofs, omega, q = system.dofs, response.excitation.omega, len(system.dofs)
    terms = response.constant + response.linearised.reindexed(response.retained, dofs)
    mass, damping, stiffness = map(np.asarray, (terms.mass, terms.damping, terms.stiffness))
    known = LinearEquations(
        system=system,
        outputs=outputs,
        moving=tuple(dof for dof, row in zip(dofs, mass, strict=True) if row.any()),
        mass=mass,
        damping=damping,
        stiffness=stiffness,
        radiation=lambda omega: retardation_transform(system.hydro, omega),
        wind_lag=_wind_lag(system, outputs),
        rotor=_rotor_transfer(system.rotor) if system.rotor else None,
    )
    solved = np.concatenate([-response.dynamic_stiffness, channel_rows(outputs, response)], axis=1)
    rest = solved - known.motion_loads(omega)
    # A real part that is nearly constant over the lowest octave is a stiffness.
    octave = rest[np.abs(omega - 2 * omega[0]).argmin()].real
    static = rest[0].real * np.isclose(rest[0].real, octave, rtol=0.1, atol=0.0)
    per_drive = (rest - static) / known.drive(omega)
    return replace(
        known,
        stiffness=stiffness - static[:q],
        outputs=replace(outputs, position=outputs.position + static[q:]),
        remainder=lambda at: interpolate(at, omega, per_drive),
        resonant=response.lines is not None and response.lines.resolved,
    )


def _wind_lag(system: System, outputs: LinearOutputs) -> Transfer | None:
    turbine = system.linear_turbine
    if not turbine.has_lag:
        return None

    def lag(omega: NDArray) -> NDArray:
        rows = turbine.wind_lag(omega)
        forces = reindex(rows[:, : len(turbine.dofs)], turbine.dofs, system.dofs, 1)
        return np.concatenate([forces, outputs.of_turbine(rows)], axis=1)

    return lag


def _rotor_transfer(rotor: RotorResponse) -> Transfer:
    return lambda omega: rotor.at(omega)[..., [0, 1, 2, 4]]
