"""A rotor whose thrust and torque follow linearisations about their operating points.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
import scipy

from fowtio_model.conventions import PLATFORM_DOFS, skew
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.aero.performance import (
    RotorDerivatives,
    RotorFrame,
    RotorPerformance,
    rotor_frame,
)
from fowtio_model.turbine.control.response import ROTOR_SIGNALS, with_idle_dofs
from fowtio_model.turbine.linearisation.turbine import GENERATOR
from fowtio_model.turbine.structure.tower import TOWER_MODES
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure, condense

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
    torque_derivative : (dofs,) array
        Generalised force per N m of generator torque.
    generator_torque, thrust : float
        At the operating point [N m], [N].
    """

    turbine: TurbineMatrices
    structure: TurbineStructure
    torque_derivative: np.ndarray
    generator_torque: float
    thrust: float

    @cached_property
    def _rigid(self) -> TurbineMatrices:
        """The turbine with its blades, drivetrain and yaw bearing statically condensed."""
        return condense(self.turbine, (*PLATFORM_DOFS, *TOWER_MODES, GENERATOR))

    @cached_property
    def _hub(self) -> RotorFrame:
        return rotor_frame(self.structure, self._rigid.dofs, self._rigid.point)

    @cached_property
    def _shaft_row(self) -> np.ndarray:
        """The row (dofs,) whose product with generalised forces is the balancing generator torque.

        It selects the generator's equation of the statically condensed turbine (`_rigid`). That
        equation has an arbitrary scale, so it is divided by the force of a generator torque of
        1 N m.
        """
        # `condense` transforms `wind_force`, so the force of a unit torque is passed in that field.
        driven = condense(
            replace(self.turbine, wind_force=self.torque_derivative), self._rigid.dofs
        )
        row = np.array([float(dof == GENERATOR) for dof in self._rigid.dofs])
        return -row / (row @ driven.wind_force)

    def inertia(self, torque_ratio: float) -> float:
        """Return the inertia of rotor and generator about the low-speed shaft [kg m²]."""
        column = self._rigid.mass[:, self._rigid.dofs.index(GENERATOR)]
        return float(torque_ratio * self._shaft_row @ column)

    @cached_property
    def _thrust_slopes(self) -> tuple[float, float]:
        """The thrust per m/s of wind and per radian of blade pitch.

        `wind_force` and `controls.force` are the generalised forces per unit of these two inputs.
        `hub.thrust_row` is the generalised force of a unit thrust.
        """
        rigid = self._rigid
        hub = self._hub
        assert rigid.controls is not None
        # The thrust is the force on the platform along the shaft, less the drag of the tower.
        along = hub.thrust_row * np.isin(rigid.dofs, ("surge", "sway", "heave"))
        along /= along @ along
        drag_slope = 2 * rigid.tower_drag / rigid.wind_speed  # the drag is quadratic in the wind
        d_wind = along @ rigid.wind_force - drag_slope * hub.axis[0]
        return float(d_wind), float(along @ rigid.controls.force)

    def derivatives(self, torque_ratio: float) -> RotorDerivatives:
        """Return thrust, torque and their derivatives, given `Drivetrain.torque_ratio`.

        The linearisation's derivatives with respect to the rotor speed Ω contain the torque control
        of its deck, so they are not used. Instead, a load L is homogeneous of degree two in the
        wind speed U and Ω, which gives Ω ∂L/∂Ω = 2 L - U ∂L/∂U.
        """
        # Blades and drivetrain are statically condensed, and `controls` refers to the blade pitch.
        # `shaft` turns generalised forces into the torque of the low-speed shaft.
        rigid = self._rigid
        shaft = torque_ratio * self._shaft_row
        assert rigid.controls is not None
        wind = rigid.wind_speed
        speed = rigid.rotor_speed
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
        """Return the turbine less the thrust and torque that the closed-loop simulation supplies.

        The simulation applies the loads of a rigid rotor to the hub, so their means and their
        linear changes are subtracted here. The generator's DOF is eliminated, and the
        `ROTOR_SIGNALS` become DOFs that load blades and drivetrain. `torque_ratio` is the torque of
        the low-speed shaft over that of the generator.
        """
        # Each `d_x` is a generalised force (dofs,) per unit of x; `d_torque` is the generator's.
        rotor = self.derivatives(torque_ratio)
        turbine, (d_pitch, d_torque) = self._without_generator()
        hub = rotor_frame(self.structure, turbine.dofs, turbine.point)

        on_blades = _blade_load_per_thrust(turbine, rotor.thrust_wind)
        d_thrust = hub.thrust_row + on_blades

        # The linear thrust follows the wind, the velocity of the hub and the tilt of the shaft.
        d_wind = rotor.thrust_wind * d_thrust
        d_axial_wind = d_wind / hub.axis[0]
        wind_per_tilt = rotor.wind_speed * hub.axis @ skew([1.0, 0.0, 0.0]) @ hub.rotation
        reaction = torque_ratio * hub.torque_row  # shaft torque on the hub per generator torque
        turbine = replace(
            turbine,
            damping=turbine.damping - np.outer(d_axial_wind, hub.thrust_row),
            stiffness=turbine.stiffness + np.outer(d_axial_wind, wind_per_tilt),
            force=turbine.force - rotor.thrust * hub.thrust_row - self.generator_torque * reaction,
            wind_force=turbine.wind_force - d_wind,
            controls=None,
        )

        # The signals become DOFs. Rotor speed and power load nothing, so they need no mean.
        signals = {
            "blade_pitch": rotor.pitch,
            "generator_torque": self.generator_torque,
            "rotor_thrust": rotor.thrust,
        }
        means = [signals.get(name, 0.0) for name in ROTOR_SIGNALS]
        loaded = with_idle_dofs(turbine, ROTOR_SIGNALS, means)

        # The force is -K x, so a signal's column of K is the force that the simulation applies per
        # unit of that signal, less the force of the linearised turbine.
        stiffness = np.array(loaded.stiffness)
        equations = slice(len(turbine.dofs))
        column = loaded.dofs.index
        stiffness[equations, column("blade_pitch")] = rotor.thrust_pitch * d_thrust - d_pitch
        stiffness[equations, column("rotor_thrust")] = -on_blades
        stiffness[equations, column("generator_torque")] = reaction - d_torque
        return replace(loaded, stiffness=stiffness)

    def _without_generator(self) -> tuple[TurbineMatrices, np.ndarray]:
        """Eliminate the generator's DOF at constant angular momentum about the shaft.

        The generator then turns against the roll of the nacelle and the vibration of the rotor, and
        an unbalanced torque only accelerates the rotor. Returns the remaining equations, and their
        generalised forces (2, dofs - 1) per unit of blade pitch and of generator torque.
        """
        turbine = self.turbine
        generator = turbine.dofs.index(GENERATOR)
        inertia = turbine.mass[generator, generator]

        # `left` eliminates the generator's acceleration from the other equations, and `right` gives
        # it the velocity at which its momentum M[generator] x' is zero.
        unit = np.eye(len(turbine.dofs))
        left = unit - np.outer(turbine.mass[:, generator], unit[generator]) / inertia
        right = unit - np.outer(unit[generator], turbine.mass[generator]) / inertia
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
        controls = np.stack([turbine.controls.force, self.torque_derivative]) @ left.T
        return free.with_dofs(others), np.delete(controls, generator, axis=1)


def _blade_load_per_thrust(turbine: TurbineMatrices, thrust_per_wind: float) -> np.ndarray:
    """Return the generalised force (dofs,) that a unit thrust adds to its load on the hub.

    The thrust loads the DOFs above the tower, such as the blade modes, as a gust of the same thrust
    does. The static share that these pass on to tower and platform is already in the load on the
    hub, so it is subtracted. `thrust_per_wind` is ∂T/∂U [N s/m].
    """
    above_tower = ~np.isin(turbine.dofs, PLATFORM_DOFS + TOWER_MODES)
    on_blades = turbine.wind_force * above_tower / thrust_per_wind
    condensed = condense(replace(turbine, wind_force=on_blades), PLATFORM_DOFS + TOWER_MODES)
    passed_on = reindex(condensed.wind_force, condensed.dofs, turbine.dofs)
    return on_blades - passed_on


def performance_through(
    rotor: RotorPerformance, points: Sequence[RotorDerivatives]
) -> RotorPerformance:
    """Return a rotor table, corrected to the thrust, torque and derivatives of operating points.

    The difference between each point and the table of `rotor` is continued linearly about that
    point. These corrections are averaged with weights that fall with the fourth power of the
    distance.

    Source: Shepard (1968).
    """
    ratio = _subdivided(rotor.tip_speed_ratio)
    pitch = _subdivided(rotor.pitch)

    # The offset (points, ratios, pitches, 2) of each node of the finer table from each point
    centres = np.array([[p.rotor_speed * rotor.radius / p.wind_speed, p.pitch] for p in points])
    offset = np.stack(np.meshgrid(ratio, pitch, indexing="ij"), axis=-1) - centres[:, None, None]
    distance_squared = ((offset / _REACH) ** 2).sum(axis=-1)
    weight = 1 / np.maximum(distance_squared, 1e-9) ** 2
    weight /= weight.sum(axis=0)

    def corrected(
        name: str, spline: scipy.interpolate.RectBivariateSpline, arm: float
    ) -> np.ndarray:
        """Return the corrected table (ratios, pitches) of the "thrust" or "torque" coefficient C.

        The load is ½ ρ A U² arm C, and `spline` interpolates the original table.
        """
        table = spline(ratio, pitch)
        for k, point in enumerate(points):
            scale = rotor.pressure_area * point.wind_speed**2 * arm
            value, slopes = _coefficient_and_slopes(point, name, scale, ratio=centres[k, 0])

            # The correction of the slopes fades with the distance from the point.
            old_value = spline.ev(*centres[k])
            old_slopes = [spline.ev(*centres[k], dx=1), spline.ev(*centres[k], dy=1)]
            slope_error = slopes - old_slopes
            change = offset[k] @ slope_error / (1 + distance_squared[k])
            table = table + weight[k] * (value - old_value + change)
        return table

    return RotorPerformance(
        pitch=pitch,
        tip_speed_ratio=ratio,
        thrust=corrected("thrust", rotor.thrust_spline, arm=1.0),
        power=ratio[:, None] * corrected("torque", rotor.torque_spline, arm=rotor.radius),
        radius=rotor.radius,
        air_density=rotor.air_density,
        source=f"{len(points)} linearisations",
    )


def _subdivided(grid: np.ndarray) -> np.ndarray:
    """Return a grid in which each interval is divided into `_FINER` equal ones."""
    fractional_index = np.arange((len(grid) - 1) * _FINER + 1) / _FINER
    return np.interp(fractional_index, np.arange(len(grid)), grid)


def _coefficient_and_slopes(
    point: RotorDerivatives, load: str, scale: float, ratio: float
) -> tuple[float, np.ndarray]:
    """Return the coefficient C of the `load` "thrust" or "torque", and (∂C/∂λ, ∂C/∂pitch).

    The load is `scale` times C. The scale is proportional to the square of the wind speed U, and
    the tip-speed `ratio` λ to 1 / U, so that U ∂load/∂U = scale (2 C - λ ∂C/∂λ).
    """
    coefficient = getattr(point, load) / scale
    d_wind = getattr(point, f"{load}_wind") * point.wind_speed / scale
    d_ratio = (2 * coefficient - d_wind) / ratio
    d_pitch = getattr(point, f"{load}_pitch") / scale
    return coefficient, np.array([d_ratio, d_pitch])
