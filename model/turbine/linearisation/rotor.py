"""A rotor whose thrust and torque follow linearisations about their operating points."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from model.conventions import PLATFORM_DOFS, skew
from model.dynamics.dofs import reindex
from model.reuse import cached_property
from model.turbine.aero.performance import (
    RotorDerivatives,
    RotorFrame,
    RotorPerformance,
    rotor_frame,
)
from model.turbine.control.response import ROTOR_SIGNALS, with_idle_dofs
from model.turbine.linearisation.turbine import GENERATOR
from model.turbine.structure.tower import TOWER_MODES
from model.turbine.structure.turbine import TurbineMatrices, TurbineStructure, condense

_REACH = 1.0, np.radians(5.0)  # tip speed ratio and pitch over which a linearisation counts most
_FINER = 4  # cells of the new table in one of the old


@dataclass(frozen=True, eq=False, kw_only=True)
class FreeRotor:
    """A linearised turbine whose generator turns freely, split into its rotor and the remainder.

    The equation of the generator may have any scale, because the generator torque calibrates it.

    Attributes
    ----------
    turbine : TurbineMatrices
        With surge, `GENERATOR` and the blade pitch among its `controls`.
    by_torque : (q,) array
        Generalised force per N m of generator torque.
    generator_torque, thrust : float
        At the operating point [N m], [N].
    """

    turbine: TurbineMatrices
    structure: TurbineStructure
    by_torque: NDArray
    generator_torque: float
    thrust: float

    @cached_property
    def _rigid(self) -> TurbineMatrices:
        return condense(self.turbine, (*PLATFORM_DOFS, *TOWER_MODES, GENERATOR))

    @cached_property
    def _hub(self) -> RotorFrame:
        return rotor_frame(self.structure, self._rigid.dofs, self._rigid.point)

    @cached_property
    def _shaft_row(self) -> NDArray:
        """Takes the torque, in N m of the generator, out of generalised forces (r,)."""
        driven = condense(replace(self.turbine, wind_force=self.by_torque), self._rigid.dofs)
        row = np.array([float(dof == GENERATOR) for dof in self._rigid.dofs])
        return -row / (row @ driven.wind_force)

    def inertia(self, torque_ratio: float) -> float:
        """Return the inertia of rotor and generator about the low-speed shaft [kg m²]."""
        column = self._rigid.mass[:, self._rigid.dofs.index(GENERATOR)]
        return float(torque_ratio * self._shaft_row @ column)

    @cached_property
    def _thrust_slopes(self) -> tuple[float, float]:
        """The thrust per m/s of wind and per radian of blade pitch."""
        rigid, hub = self._rigid, self._hub
        assert rigid.controls is not None
        along = hub.thrust_row * np.isin(rigid.dofs, PLATFORM_DOFS[:3])
        along /= along @ along
        drag_slope = 2 * rigid.tower_drag / rigid.wind_speed
        by_wind = along @ rigid.wind_force - drag_slope * hub.axis[0]
        return float(by_wind), float(along @ rigid.controls.force)

    def derivatives(self, torque_ratio: float) -> RotorDerivatives:
        """Return thrust, torque and their derivatives, given `Drivetrain.torque_ratio`.

        What the linearisation says of the rotor speed is not used, because it contains the torque
        control of its deck: thrust and torque grow with the square of wind and speed together.
        """
        rigid, shaft = self._rigid, torque_ratio * self._shaft_row
        assert rigid.controls is not None
        wind, speed = rigid.wind_speed, rigid.rotor_speed
        torque = float(torque_ratio * self.generator_torque + shaft @ rigid.force)
        thrust_wind, thrust_pitch = self._thrust_slopes
        torque_wind = float(shaft @ rigid.wind_force)
        return RotorDerivatives(
            wind_speed=wind,
            rotor_speed=speed,
            pitch=float(rigid.controls.point),
            thrust=self.thrust,
            torque=torque,
            thrust_wind=thrust_wind,
            thrust_speed=(2 * self.thrust - wind * thrust_wind) / speed,
            thrust_pitch=thrust_pitch,
            torque_wind=torque_wind,
            torque_speed=(2 * torque - wind * torque_wind) / speed,
            torque_pitch=float(shaft @ rigid.controls.force),
            source=self.turbine.source,
        )

    def remainder(self, torque_ratio: float) -> TurbineMatrices:
        """Return the turbine without the thrust and torque of a closed loop on a rigid rotor.

        Its `ROTOR_SIGNALS` load the blades and the drivetrain. The loads of a rigid rotor on the
        hub are left to the closed loop, both their means and their changes.
        """
        rotor = self.derivatives(torque_ratio)
        turbine, (by_pitch, by_torque) = self._without_generator()
        hub = rotor_frame(self.structure, turbine.dofs, turbine.point)
        # A change of the thrust is spread over the blades as that of a gust is. They deflect and
        # change it in turn, which the closed loop has already included.
        flexible = ~np.isin(turbine.dofs, PLATFORM_DOFS + TOWER_MODES)
        on_blades = turbine.wind_force * flexible / rotor.thrust_wind
        passed_on = condense(replace(turbine, wind_force=on_blades), PLATFORM_DOFS + TOWER_MODES)
        on_blades -= reindex(passed_on.wind_force, passed_on.dofs, turbine.dofs)
        by_thrust = hub.thrust_row + on_blades
        by_wind = rotor.thrust_wind * by_thrust
        # The axial wind changes as the hub moves along the shaft, and as the shaft tilts.
        by_axial_wind = by_wind / hub.axis[0]
        facing = rotor.wind_speed * hub.axis @ skew([1.0, 0.0, 0.0]) @ hub.rotation
        reaction = torque_ratio * hub.torque_row
        turbine = replace(
            turbine,
            damping=turbine.damping - np.outer(by_axial_wind, hub.thrust_row),
            stiffness=turbine.stiffness + np.outer(by_axial_wind, facing),
            force=turbine.force - rotor.thrust * hub.thrust_row - self.generator_torque * reaction,
            wind_force=turbine.wind_force - by_wind,
            controls=None,
        )
        signals = {
            "blade_pitch": rotor.pitch,
            "generator_torque": self.generator_torque,
            "rotor_thrust": rotor.thrust,
        }
        means = [signals.get(name, 0.0) for name in ROTOR_SIGNALS]
        loaded = with_idle_dofs(turbine, ROTOR_SIGNALS, means)
        stiffness, q = np.array(loaded.stiffness), len(turbine.dofs)
        stiffness[:q, loaded.dofs.index("blade_pitch")] = rotor.thrust_pitch * by_thrust - by_pitch
        stiffness[:q, loaded.dofs.index("rotor_thrust")] = -on_blades
        stiffness[:q, loaded.dofs.index("generator_torque")] = reaction - by_torque
        return replace(loaded, stiffness=stiffness)

    def _without_generator(self) -> tuple[TurbineMatrices, NDArray]:
        """Return the equations at constant angular momentum about the shaft, and the controls.

        Those are the generalised forces (2, q - 1) per unit of blade pitch and generator torque.
        The generator then turns against the roll of the nacelle and the vibration of the rotor, and
        an unbalanced torque only accelerates the rotor.
        """
        turbine, k = self.turbine, self.turbine.dofs.index(GENERATOR)
        unit = np.eye(len(turbine.dofs))
        left = unit - np.outer(turbine.mass[:, k], unit[k]) / turbine.mass[k, k]
        right = unit - np.outer(unit[k], turbine.mass[k]) / turbine.mass[k, k]
        free = replace(
            turbine,
            mass=left @ turbine.mass @ right,
            damping=left @ turbine.damping @ right,
            stiffness=left @ turbine.stiffness,
            force=left @ turbine.force,
            wind_force=left @ turbine.wind_force,
            gradient_force=turbine.gradient_force @ left.T,
        )
        others = tuple(dof for dof in turbine.dofs if dof != GENERATOR)
        assert turbine.controls is not None
        controls = np.stack([turbine.controls.force, self.by_torque]) @ left.T
        return free.with_dofs(others), np.delete(controls, k, axis=1)


def performance_through(
    rotor: RotorPerformance, points: Sequence[RotorDerivatives]
) -> RotorPerformance:
    """Return coefficients that have the thrust, torque and derivatives of given operating points.

    The differences from the coefficients that are there are continued linearly about each point.
    Between the points they are averaged with weights that fall with the fourth power of the
    distance [Shepard 1968].

    References
    ----------
    D. Shepard, A two-dimensional interpolation function for irregularly-spaced data, Proc. 23rd ACM
    National Conference (1968), 517-524.
    """
    ratio, pitch = (
        np.interp(np.arange((len(x) - 1) * _FINER + 1) / _FINER, np.arange(len(x)), x)
        for x in (rotor.tip_speed_ratio, rotor.pitch)
    )
    own = np.array([[p.rotor_speed * rotor.radius / p.wind_speed, p.pitch] for p in points])
    apart = np.stack(np.meshgrid(ratio, pitch, indexing="ij"), axis=-1) - own[:, None, None]
    distance = ((apart / _REACH) ** 2).sum(axis=-1)
    weight = 1 / np.maximum(distance, 1e-9) ** 2
    weight /= weight.sum(axis=0)

    def corrected(name: str, spline, scale: float) -> NDArray:
        out = spline(ratio, pitch)
        for k, point in enumerate(points):
            force = rotor.pressure_area * point.wind_speed**2 * scale
            value = getattr(point, name) / force
            by_wind = getattr(point, f"{name}_wind") * point.wind_speed / force
            slopes = (2 * value - by_wind) / own[k, 0], getattr(point, f"{name}_pitch") / force
            known = [spline.ev(*own[k], *order) for order in ((0, 0), (1, 0), (0, 1))]
            change = apart[k] @ (np.array(slopes) - known[1:]) / (1 + distance[k])
            out = out + weight[k] * (value - known[0] + change)
        return out

    return RotorPerformance(
        pitch=pitch,
        tip_speed_ratio=ratio,
        thrust=corrected("thrust", rotor.thrust_spline, 1.0),
        power=ratio[:, None] * corrected("torque", rotor.torque_spline, rotor.radius),
        radius=rotor.radius,
        air_density=rotor.air_density,
        source=f"{len(points)} linearisations",
    )
