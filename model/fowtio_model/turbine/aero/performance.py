"""The turning rotor from its performance table: thrust, torque and turbine matrices.

Thrust and torque are quasi-steady: they follow wind, rotor speed and blade pitch of the moment as
the table of coefficients over tip speed ratio and pitch gives them (an equilibrium wake). They act
at the hub along the tilted shaft and turn with it.

Source: Jonkman (2007), section 2; Bossanyi (2000).

Theory: docs/theory/turbine.md#rotor-performance-tables
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.conventions import freeze, rotation, skew
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import platform_rotation, reindex
from fowtio_model.environment.rotor_wind import rotor_sensitivity
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.structure.kinematics import RIGID_ROTOR_DOFS, upright_pose
from fowtio_model.turbine.structure.matrices import structural_matrices
from fowtio_model.turbine.structure.tower import TOWER_MODES, TowerModes, tower_modes
from fowtio_model.turbine.structure.turbine import PitchInput, TurbineMatrices, TurbineStructure


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorPerformance:
    """Power and thrust coefficients of a rotor.

    Attributes
    ----------
    pitch : (pitches,) array
        Ascending [rad].
    tip_speed_ratio : (ratios,) array
        Ascending [-].
    power, thrust : (ratios, pitches) array
        Coefficients [-].
    radius : float
        Radius of the disk that makes them dimensional [m].
    air_density : float
        Density of the air [kg/m³].
    induction : (ratios, pitches) array, optional
        Axial induction that the blades experience on average [-]. The default follows from the
        thrust of the whole disk by momentum theory.

    Raises
    ------
    ValueError
        If the table has fewer than four values in a direction or a dimension is not positive.
    """

    pitch: np.ndarray
    tip_speed_ratio: np.ndarray
    power: np.ndarray
    thrust: np.ndarray
    radius: float
    air_density: float = 1.225
    source: str = ""
    induction: np.ndarray = None  # type: ignore[assignment]  # set below

    def __post_init__(self) -> None:
        if self.induction is None:
            # Momentum theory gives Ct = 4 a (1 - a), up to a = 0.4.
            induction = (1 - np.sqrt(1 - np.clip(self.thrust, -1.0, 0.96))) / 2
            object.__setattr__(self, "induction", induction)
        freeze(self, pitch=("p",), tip_speed_ratio=("t",), power=("t", "p"), thrust=("t", "p"))
        freeze(self, induction=self.thrust.shape)
        if min(len(self.pitch), len(self.tip_speed_ratio)) < 4:
            raise ValueError(
                "a rotor table needs 4 pitch angles and 4 tip speed ratios or more, not "
                f"{self.power.shape[::-1]}"
            )
        if self.radius <= 0 or self.air_density <= 0:
            raise ValueError(
                f"radius {self.radius:g} m and air density {self.air_density:g} kg/m3 must be "
                "positive"
            )

    @cached_property
    def thrust_spline(self) -> scipy.interpolate.RectBivariateSpline:
        """Bicubic spline of the thrust coefficient over (tip speed ratio, pitch)."""
        return self._spline(self.thrust)

    @cached_property
    def torque_spline(self) -> scipy.interpolate.RectBivariateSpline:
        """Bicubic spline of the torque coefficient, power coefficient over tip speed ratio."""
        return self._spline(self.power / self.tip_speed_ratio[:, None])

    @cached_property
    def induction_spline(self) -> scipy.interpolate.RectBivariateSpline:
        """Bicubic spline of the axial induction."""
        return self._spline(self.induction)

    def _spline(self, coefficient: np.ndarray) -> scipy.interpolate.RectBivariateSpline:
        return scipy.interpolate.RectBivariateSpline(self.tip_speed_ratio, self.pitch, coefficient)

    @property
    def pressure_area(self) -> float:
        """Half the air density times the disk area [kg/m]."""
        return self.air_density * np.pi * self.radius**2 / 2


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorDerivatives:
    """Thrust and torque on the rotor at an operating point, and their derivatives.

    Attributes
    ----------
    wind_speed : float
        Horizontal wind at the hub [m/s].
    rotor_speed, pitch : float
        Speed of the rotor [rad/s] and collective blade pitch [rad].
    thrust, torque : float
        Aerodynamic loads along and about the shaft [N], [N m].
    thrust_wind, torque_wind : float
        Per m/s of wind.
    thrust_speed, torque_speed : float
        Per rad/s of rotor speed.
    thrust_pitch, torque_pitch : float
        Per rad of blade pitch.
    """

    wind_speed: float
    rotor_speed: float
    pitch: float
    thrust: float
    torque: float
    thrust_wind: float
    thrust_speed: float
    thrust_pitch: float
    torque_wind: float
    torque_speed: float
    torque_pitch: float
    source: str = ""


@dataclass(frozen=True, eq=False, kw_only=True)
class OperatingSchedule:
    """Operating points over the wind speed.

    Attributes
    ----------
    wind_speed, rotor_speed, pitch : (winds,) array
        The steady operating points [m/s], [rad/s], [rad].
    power, thrust : (winds,) array
        Aerodynamic power [W] and thrust [N] there.
    """

    wind_speed: np.ndarray
    rotor_speed: np.ndarray
    pitch: np.ndarray
    power: np.ndarray
    thrust: np.ndarray

    def __post_init__(self) -> None:
        freeze(
            self, wind_speed=("n",), rotor_speed=("n",), pitch=("n",), power=("n",), thrust=("n",)
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorFrame:
    """Position and motion of the hub in the degrees of freedom of a turbine.

    Attributes
    ----------
    axis : (3,) array
        Unit vector along the shaft downwind.
    hub : (3,) array
        From the platform reference point [m].
    arm : (3,) array
        From the tower top to the hub [m].
    motion : (6, dofs) array
        Translation and rotation of the hub per unit of each degree of freedom.
    """

    axis: np.ndarray
    hub: np.ndarray
    arm: np.ndarray
    motion: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, axis=(3,), hub=(3,), arm=(3,), motion=(6, "q"))

    @property
    def translation(self) -> np.ndarray:
        """Translation (3, dofs) of the hub per unit of each degree of freedom."""
        return self.motion[:3]

    @property
    def rotation(self) -> np.ndarray:
        """Rotation (3, dofs) of the nacelle per unit of each degree of freedom."""
        return self.motion[3:]

    @property
    def thrust_row(self) -> np.ndarray:
        """Motion (dofs,) of the hub along the shaft: the generalised force of a unit thrust."""
        return self.axis @ self.translation

    @property
    def torque_row(self) -> np.ndarray:
        """Nacelle rotation (dofs,) about the shaft: the generalised force of a unit torque."""
        return self.axis @ self.rotation

    @property
    def spin(self) -> np.ndarray:
        """The platform motion (6,) that turns the whole turbine by 1 rad about the shaft."""
        return np.concatenate([np.cross(self.hub, self.axis), self.axis])


def rotor_performance(
    table: RotorTable, radius: float, air_density: float, wind_speed: float | None = None
) -> RotorPerformance:
    """Return the coefficients of a rotor table at one of its wind speeds.

    Parameters
    ----------
    table : RotorTable
        The coefficients, in one block for each wind speed.
    radius : float
        Radius of the disk [m].
    air_density : float
        Density of the air [kg/m³].
    wind_speed : float, optional
        Picks the nearest block [m/s]. The default is the first.
    """
    speeds = np.asarray(table.wind_speed, dtype=float)
    k = 0 if wind_speed is None else int(np.argmin(np.abs(speeds - wind_speed)))
    return RotorPerformance(
        pitch=table.pitch,
        tip_speed_ratio=table.tip_speed_ratio,
        power=table.power[k],
        thrust=table.thrust[k],
        radius=radius,
        air_density=air_density,
        source=table.source,
    )


def performance_in_turbulence(rotor: RotorPerformance, intensity: ArrayLike) -> RotorPerformance:
    """Return the coefficients of a rotor whose sections meet different winds.

    Each section meets the mean wind over the disk and a Gaussian deviation from it, with its wake
    in equilibrium. The curvature of thrust and torque over the wind changes their means.

    Parameters
    ----------
    rotor : RotorPerformance
        The coefficients in uniform wind.
    intensity : float or (ratios,) array
        Standard deviation of the wind within the disk over the mean, also for each tip speed ratio
        [-].
    """
    nodes, weights = np.polynomial.hermite_e.hermegauss(9)
    ratio = rotor.tip_speed_ratio[:, None]
    pitch = rotor.pitch
    intensity = np.broadcast_to(intensity, len(ratio))[:, None]
    thrust, torque = np.zeros((2, len(ratio), len(pitch)))
    # Gauss-Hermite quadrature over the local wind, as a ratio to the mean wind.
    for node, weight in zip(nodes, weights / weights.sum(), strict=True):
        wind_ratio = np.maximum(1 + intensity * node, 0.1)
        local_ratio = np.maximum(ratio / wind_ratio, ratio[0])
        thrust += weight * wind_ratio**2 * _continued(rotor.thrust_spline, local_ratio, pitch)
        torque += weight * wind_ratio**2 * _continued(rotor.torque_spline, local_ratio, pitch)
    return replace(rotor, thrust=thrust, power=ratio * torque)


def _continued(
    spline: scipy.interpolate.RectBivariateSpline, ratio: np.ndarray, pitch: ArrayLike
) -> np.ndarray:
    """Return a thrust or torque coefficient, also above the table's highest tip speed ratio.

    There it is extrapolated linearly. Holding it would make a kink, which turbulence turns into a
    mean load. The tip speed ratios and the blade pitches [rad] are broadcast.
    """
    ratio_knots, _ = spline.get_knots()
    highest = ratio_knots[-1]
    within_table = np.minimum(ratio, highest)
    return spline.ev(within_table, pitch) + spline.ev(highest, pitch, dx=1) * (ratio - within_table)


def mean_loads(
    rotor: RotorPerformance,
    wind: np.ndarray,
    speed: ArrayLike,
    pitch: ArrayLike,
    disk_wind_std: float,
) -> np.ndarray:
    """Return the expected thrust [N] and torque [N m] (2, winds) at mean wind speeds [m/s].

    The wind within the disk is Gaussian with the standard deviation `disk_wind_std` [m/s], and is
    averaged by Gauss-Hermite quadrature. Rotor speed and blade pitch are in rad/s and rad.
    """
    nodes, weights = np.polynomial.hermite_e.hermegauss(9)
    local_wind = np.maximum(wind + disk_wind_std * nodes[:, None], 0.1 * wind)
    ratio = np.maximum(np.multiply(speed, rotor.radius) / local_wind, rotor.tip_speed_ratio[0])
    coefficients = (
        _continued(rotor.thrust_spline, ratio, pitch),
        rotor.radius * _continued(rotor.torque_spline, ratio, pitch),
    )
    return rotor.pressure_area * weights / weights.sum() @ (np.array(coefficients) * local_wind**2)


def rotor_derivatives(
    rotor: RotorPerformance, wind_speed: float, rotor_speed: float, pitch: float
) -> RotorDerivatives:
    """Return thrust, torque and their derivatives at an operating point.

    Thrust is ½ ρ A U² Ct(λ, θ) and torque is ½ ρ A R U² Cq(λ, θ), with the tip speed ratio
    λ = Ω R / U. The derivatives follow by the chain rule.

    Parameters
    ----------
    rotor : RotorPerformance
        The table of coefficients.
    wind_speed : float
        Wind speed U at the hub [m/s].
    rotor_speed : float
        Rotor speed Ω [rad/s].
    pitch : float
        Blade pitch θ [rad].

    Raises
    ------
    ValueError
        If the operating point is outside the table.
    """
    if wind_speed <= 0 or rotor_speed <= 0:
        raise ValueError(
            f"the rotor turns in wind: wind speed {wind_speed:g} m/s and rotor speed "
            f"{rotor_speed:g} rad/s must be positive"
        )
    ratio = rotor_speed * rotor.radius / wind_speed
    _require_in_table("tip speed ratio", ratio, rotor.tip_speed_ratio, scale=1.0, unit="")
    _require_in_table("blade pitch", pitch, rotor.pitch, scale=180 / np.pi, unit=" deg")

    force = rotor.pressure_area * wind_speed**2
    fields = {}
    for name, spline, scale in (
        ("thrust", rotor.thrust_spline, force),
        ("torque", rotor.torque_spline, force * rotor.radius),
    ):
        coefficient = float(spline.ev(ratio, pitch))
        d_ratio = float(spline.ev(ratio, pitch, dx=1))
        d_pitch = float(spline.ev(ratio, pitch, dy=1))
        fields[name] = scale * coefficient
        fields[f"{name}_wind"] = scale / wind_speed * (2 * coefficient - ratio * d_ratio)
        fields[f"{name}_speed"] = scale * d_ratio * rotor.radius / wind_speed
        fields[f"{name}_pitch"] = scale * d_pitch
    return RotorDerivatives(
        wind_speed=wind_speed, rotor_speed=rotor_speed, pitch=pitch, source=rotor.source, **fields
    )


def wind_from_load(
    rotor: RotorPerformance,
    rotor_speed: ArrayLike,
    pitch: ArrayLike,
    load: ArrayLike,
    *,
    kind: str = "torque",
) -> np.ndarray:
    """Return the wind speed relative to the hub at which a rotor has a given torque or thrust.

    Parameters
    ----------
    rotor : RotorPerformance
        The table of coefficients.
    rotor_speed, pitch : (...) array
        Speed of the rotor [rad/s] and blade pitch [rad].
    load : (...) array
        The aerodynamic torque [N m] or thrust [N].
    kind : {"torque", "thrust"}
        Which of the two the load is.

    Returns
    -------
    (...) array
        Wind speed [m/s], by bisection between 3 and 35 m/s, where both loads grow with the wind.
    """
    rotor_speed, load = np.asarray(rotor_speed, dtype=float), np.asarray(load, dtype=float)
    # The load is ½ ρ A U² arm C, with the coefficient C from the spline.
    spline = rotor.torque_spline if kind == "torque" else rotor.thrust_spline
    arm = rotor.radius if kind == "torque" else 1.0
    low, high = np.full_like(load, 3.0), np.full_like(load, 35.0)
    for _ in range(40):
        wind = (low + high) / 2
        ratio = np.clip(rotor_speed * rotor.radius / wind, *rotor.tip_speed_ratio[[0, -1]])
        above = rotor.pressure_area * arm * wind**2 * spline.ev(ratio, pitch) > load
        low, high = np.where(above, low, wind), np.where(above, wind, high)
    return (low + high) / 2


def operating_schedule(
    rotor: RotorPerformance,
    wind_speed: ArrayLike,
    *,
    rated_power: float,
    rated_speed: float,
    minimum_speed: float = 0.0,
    fine_pitch: float | None = None,
) -> OperatingSchedule:
    """Return rotor speed and pitch over the wind speed.

    Below rated wind the rotor runs at its best tip speed ratio and fine pitch, and at the minimum
    speed with the pitch of maximum power. Where the power would exceed the rated one, the pitch
    goes towards feather until the power is the rated one.

    Parameters
    ----------
    rotor : RotorPerformance
        The table of coefficients.
    wind_speed : (winds,) array
        Wind speeds at the hub [m/s].
    rated_power : float
        Aerodynamic power: electrical over all efficiencies [W]. If infinite, the pitch is fixed.
    rated_speed, minimum_speed : float
        Limits of the rotor speed [rad/s].
    fine_pitch : float, optional
        Lowest blade pitch [rad]. The default is that of the largest power coefficient.

    Raises
    ------
    ValueError
        If a wind speed is outside the table or no pitch holds the power.
    """
    wind = np.atleast_1d(np.asarray(wind_speed, dtype=float))
    best_ratio, fine = best_point(rotor, fine_pitch)
    speed = np.clip(best_ratio * wind / rotor.radius, minimum_speed, rated_speed)
    ratio = speed * rotor.radius / wind
    for value in (ratio.min(), ratio.max()):
        _require_in_table("tip speed ratio", value, rotor.tip_speed_ratio, scale=1.0, unit="")

    # The power (winds, pitches) on a fine grid from fine pitch towards feather
    pitch = np.linspace(fine, rotor.pitch[-1], 4001)
    power = (
        rotor.pressure_area
        * wind[:, None] ** 3
        * ratio[:, None]
        * rotor.torque_spline.ev(ratio[:, None], pitch)
    )

    # The search starts at fine pitch or, at the minimum speed, at the pitch of maximum power.
    can_pitch = np.isfinite(rated_power)
    at_minimum_speed = best_ratio * wind / rotor.radius < minimum_speed
    start = np.where(at_minimum_speed & can_pitch, np.argmax(power, axis=1), 0)
    above_rated = power[np.arange(len(wind)), start] > rated_power
    # In high wind the blades may stall at fine pitch, although they reach rated power beyond it.
    is_stalled = ~above_rated & (ratio < 0.7 * best_ratio)
    is_stalled &= power.max(axis=1) > rated_power
    start = np.where(is_stalled, np.argmax(power, axis=1), start)
    above_rated |= is_stalled

    # It ends at the first pitch whose power is at most the rated power.
    from_start = np.arange(len(pitch)) >= start[:, None]
    holds_power = from_start & (power <= rated_power)
    end = np.argmax(holds_power, axis=1)
    failing = above_rated & ~holds_power.any(axis=1)
    if failing.any():
        raise ValueError(
            f"no pitch up to {np.degrees(rotor.pitch[-1]):g} deg holds {rated_power / 1e6:g} MW at "
            f"{wind[failing][0]:g} m/s"
        )
    scheduled_pitch = pitch[start]
    scheduled_pitch[above_rated] = _crossing(
        power[above_rated], pitch, end[above_rated], rated_power
    )

    area = rotor.pressure_area
    power_coefficient = ratio * rotor.torque_spline.ev(ratio, scheduled_pitch)
    return OperatingSchedule(
        wind_speed=wind,
        rotor_speed=speed,
        pitch=scheduled_pitch,
        power=area * wind**3 * power_coefficient,
        thrust=area * wind**2 * rotor.thrust_spline.ev(ratio, scheduled_pitch),
    )


def spinning_inertia(structure: TurbineStructure) -> float:
    """Return the inertia of hub and blades about the shaft [kg m²]."""
    rotor = structure.rotor
    return float(
        rotor.hub_inertia
        + rotor.blades * rotor.node_mass @ (rotor.node_radius * np.cos(rotor.cone)) ** 2
    )


def rotor_frame(structure: TurbineStructure, dofs: Sequence[str], point: ArrayLike) -> RotorFrame:
    """Return position and motion of the hub in fixed axes, at a point (dofs,) [m, rad].

    Degrees of freedom other than platform motions and tower modes do not move the hub.
    """
    position = dict(zip(dofs, np.asarray(point), strict=True))
    pose = upright_pose(structure, {mode: position.get(mode, 0.0) for mode in TOWER_MODES})
    heel = rotation([position.get(dof, 0.0) for dof in ("roll", "pitch", "yaw")])
    (apex,) = pose.apex  # a batch of one pose
    upright = pose.nacelle_motion(apex, RIGID_ROTOR_DOFS)
    # Platform motions are rotated into the heeled axes, and the hub's motion back into fixed axes.
    motion = np.kron(np.eye(2), heel) @ upright @ platform_rotation(RIGID_ROTOR_DOFS, heel).T
    return RotorFrame(
        axis=heel @ pose.shaft[0, :, 0],  # the x axis of the shaft
        hub=heel @ apex,
        arm=heel @ (pose.apex - pose.top)[0],
        motion=reindex(motion, RIGID_ROTOR_DOFS, tuple(dofs)),
    )


def hub_sensitivity(
    frame: RotorFrame,
    rotor: RotorDerivatives,
    gradient_arm: float,
    radius: float,
    *,
    collective: bool = True,
) -> tuple[np.ndarray, np.ndarray]:
    """Return hub force and moment per wind at the hub and per rotation rate of the nacelle.

    A rotor table gives only the thrust T and the torque Q. The other loads follow from a sum over
    three or more equal blades, whose elements respond to their local axial and tangential wind:

    - A wind along the shaft, or a rotation about it, changes T and Q as the table says.
    - A unit wind in the plane of the disk gives the moment ½ ∂T/∂Ω about its direction, and the
      force -∂Q/∂Ω / (2 r²) along it. Here r² = radius² / 3 assumes drag that is spread evenly along
      the blades, which the table cannot confirm.
    - A unit tilt or yaw rate acts as a gradient of the axial wind. It gives the moment
      -gradient_arm ∂T/∂U about its axis, and the force ½ ∂Q/∂U along it.

    Parameters
    ----------
    frame : RotorFrame
        It gives the direction of the shaft.
    rotor : RotorDerivatives
        Derivatives of thrust T and torque Q with respect to wind speed U and rotor speed Ω.
    gradient_arm : float
        Moment of a unit gradient over the thrust of a unit wind [m²].
    radius : float
        Radius of the rotor [m].
    collective : bool
        Whether thrust and torque follow the axial wind and the rotor speed.

    Returns
    -------
    d_wind : (6, 3) array
        Per wind vector [m/s], in the frame of the nacelle.
    d_rate : (6, 3) array
        Per rotation rate [rad/s].
    """
    shaft = frame.axis
    # Projections on the shaft and on the disk. The table's wind is horizontal, so an axial wind
    # counts 1 / shaft[0] times.
    along = collective * np.outer(shaft, shaft)
    across = np.eye(3) - np.outer(shaft, shaft)
    in_plane_slope = -rotor.torque_speed / (2 * radius**2 / 3)
    d_wind = np.vstack(
        [
            rotor.thrust_wind / shaft[0] * along + in_plane_slope * across,
            rotor.torque_wind / shaft[0] * along + rotor.thrust_speed / 2 * across,
        ]
    )
    d_rate = np.vstack(
        [
            rotor.thrust_speed * along + rotor.torque_wind / 2 * across,
            rotor.torque_speed * along - gradient_arm * rotor.thrust_wind * across,
        ]
    )
    return d_wind, d_rate


def _gradient_sensitivity(
    frame: RotorFrame, rotor: RotorDerivatives, gradient_arm: float
) -> np.ndarray:
    """Return hub force and moment (6, 3) per gradient vector [(m/s)/m] of the axial wind.

    A gradient g gives the force ½ dQ/dU n × g and the moment -gradient_arm dT/dU n × g, where n is
    the direction of the shaft. See `hub_sensitivity`.
    """
    shaft_cross = skew(frame.axis)
    return np.vstack(
        [rotor.torque_wind / 2 * shaft_cross, -gradient_arm * rotor.thrust_wind * shaft_cross]
    )


def gyroscopic_matrix(frame: RotorFrame, momentum: float) -> np.ndarray:
    """Return the antisymmetric gyroscopic matrix (dofs, dofs) of an angular momentum [kg m²/s]."""
    return -frame.rotation.T @ skew(momentum * frame.axis) @ frame.rotation


def at_rotor_speed(
    turbine: TurbineMatrices, structure: TurbineStructure, rotor_speed: float
) -> TurbineMatrices:
    """Return matrices without air loads at another rotor speed [rad/s]; see `head_spin_inertia`."""
    frame = rotor_frame(structure, turbine.dofs, turbine.point)
    momentum = head_spin_inertia(structure) * (rotor_speed - turbine.rotor_speed)
    damping = turbine.damping + gyroscopic_matrix(frame, momentum)
    return replace(turbine, damping=damping, rotor_speed=rotor_speed)


def head_spin_inertia(structure: TurbineStructure) -> float:
    """Return the rotor's inertia [kg m²] for a structure whose nacelle is the whole head.

    Such a head is fitted to a mass matrix. ElastoDyn's nacelle has inertia only in yaw, and its
    centre lies close to the shaft, so the head's inertia about the shaft is that of the rotor.
    """
    shaft = np.array([np.cos(structure.rotor.tilt), 0.0, np.sin(structure.rotor.tilt)])
    return float(shaft @ structure.nacelle.inertia @ shaft)


def follower_stiffness(
    shapes: TowerModes, frame: RotorFrame, rotor: RotorDerivatives
) -> np.ndarray:
    """Return the stiffness (dofs, dofs) of mean thrust and torque that turn with the nacelle.

    As in a linearisation file, forces are in fixed axes and moments about the moving reference
    point. For a level thrust T, K[heave, pitch] = T and K[sway, yaw] = -T. The DOFs are the
    platform motions, then the tower modes `shapes`. `frame` gives the position and motion of the
    hub.
    """
    translations, rotations, modes = slice(3), slice(3, 6), slice(6, None)
    thrust = rotor.thrust * frame.axis
    torque = rotor.torque * frame.axis
    stiffness = np.zeros((frame.motion.shape[1],) * 2)

    # A rotation θ of the platform changes a load F by θ × F.
    stiffness[translations, rotations] = skew(thrust)
    stiffness[rotations, rotations] = skew(np.cross(frame.hub, thrust) + torque)

    # A tower mode tilts both loads, and shifts the point at which the thrust acts.
    tilt = frame.rotation[:, modes]
    shift = frame.translation[:, modes]
    d_thrust = -skew(thrust) @ tilt
    d_torque = -skew(torque) @ tilt
    stiffness[translations, modes] = -d_thrust
    stiffness[rotations, modes] = skew(thrust) @ shift - skew(frame.hub) @ d_thrust - d_torque

    # The thrust also works on the hub's second-order motion: the hub swings about the tower top,
    # and the top sinks as the tower bends.
    second_order = _swing_work(thrust, frame.arm, tilt) - thrust[2] * shapes.top_shortening
    stiffness[modes, modes] = -(shift.T @ d_thrust + second_order + tilt.T @ d_torque)
    return stiffness


def _swing_work(force: np.ndarray, arm: np.ndarray, tilt: np.ndarray) -> np.ndarray:
    """Return W (modes, modes) in the second-order work qᵀ W q / 2 of a force on a rotating arm.

    The modal displacements q rotate the arm r (3,) by θ = tilt q. Its end moves by θ × (θ × r) / 2
    in second order, so the force F (3,) does the work ((θ · r) (θ · F) - (F · r) θ · θ) / 2.
    """
    work = np.outer(tilt.T @ arm, tilt.T @ force)
    work -= force @ arm * tilt.T @ tilt
    return (work + work.T) / 2


def operating_turbine(
    structure: TurbineStructure,
    modes: Sequence[str],
    rotor: RotorDerivatives,
    *,
    gradient_arm: float | None = None,
    collective: bool = True,
) -> TurbineMatrices:
    """Return the matrices of an operating turbine with rigid blades and constant speed and pitch.

    Structure, gravity and structural damping are those of the parked turbine. Aerodynamic damping
    and stiffness, gyroscopic moments, mean thrust and torque and the wind force are added. The
    matrices hold where weight and thrust bend the tower.

    Parameters
    ----------
    structure : TurbineStructure
        Geometry, masses and tower properties.
    modes : sequence of str
        Tower modes beside the six platform motions.
    rotor : RotorDerivatives
        Thrust, torque and their derivatives at the operating point.
    gradient_arm : float, optional
        Moment of a unit wind gradient over the thrust of a unit wind [m²]. The default is that of
        `rotor_sensitivity`.
    collective : bool
        Whether thrust and torque follow the axial wind. Otherwise they are constant.
    """
    if gradient_arm is None:
        blades = structure.rotor
        gradient_arm = rotor_sensitivity(
            blades.diameter, blades.blades, rotor.rotor_speed, rotor.wind_speed
        ).gradient_arm

    # Newton's method finds the tower deflection. That changes the matrices by only about 1 %, so
    # four steps suffice.
    deflection = np.zeros(len(modes))
    tower = slice(6, None)
    for _ in range(4 if modes else 1):
        turbine = _with_rotor_loads(structure, modes, rotor, deflection, gradient_arm, collective)
        deflection = deflection + np.linalg.solve(
            turbine.stiffness[tower, tower], turbine.force[tower]
        )
    return turbine


def _with_rotor_loads(
    structure: TurbineStructure,
    modes: Sequence[str],
    rotor: RotorDerivatives,
    deflection: np.ndarray,
    gradient_arm: float,
    collective: bool,
) -> TurbineMatrices:
    """Return the structural matrices plus the linearised loads of the rotor on the hub.

    The tower `modes` have the `deflection` (modes,) [m]. `gradient_arm` [m²] is the moment of a
    unit wind gradient over the thrust of a unit wind. Unless `collective` is set, thrust and torque
    are constant.
    """
    structural = structural_matrices(structure, modes, deflection)
    frame = rotor_frame(structure, structural.dofs, structural.point)
    # Force and moment on the hub (6, 3) per unit wind vector and per unit rotation rate
    d_wind, d_rate = hub_sensitivity(
        frame, rotor, gradient_arm, structure.rotor.diameter / 2, collective=collective
    )
    hub = frame.motion  # its transpose turns loads on the hub into generalised forces

    # A velocity of the hub acts as the opposite wind.
    damping = hub.T @ (d_wind @ frame.translation - d_rate @ frame.rotation)
    damping += gyroscopic_matrix(frame, spinning_inertia(structure) * rotor.rotor_speed)

    # A rotation θ of the nacelle changes the wind in its axes by U e_x × θ, and rotates the loads.
    misalignment = -rotor.wind_speed * hub.T @ d_wind @ skew([1.0, 0.0, 0.0]) @ frame.rotation
    follower = follower_stiffness(tower_modes(structure.tower, modes), frame, rotor)

    vertical, lateral = 2, 1
    d_gradient = _gradient_sensitivity(frame, rotor, gradient_arm)[:, [vertical, lateral]]
    d_pitch = rotor.thrust_pitch * frame.thrust_row + rotor.torque_pitch * frame.torque_row
    return replace(
        structural,
        controls=PitchInput(rotor.pitch, d_pitch) if collective else None,
        damping=structural.damping + damping,
        stiffness=structural.stiffness + follower + misalignment,
        force=structural.force + rotor.thrust * frame.thrust_row + rotor.torque * frame.torque_row,
        wind_force=hub.T @ d_wind[:, 0],
        gradient_force=(hub.T @ d_gradient).T,
        wind_speed=rotor.wind_speed,
        rotor_speed=rotor.rotor_speed,
        source=f"structural data of the deck and rotor table {rotor.source}".strip(),
    )


def best_point(rotor: RotorPerformance, fine_pitch: float | None) -> tuple[float, float]:
    """Return tip speed ratio and pitch [rad] of the largest power coefficient.

    If `fine_pitch` is given, only that pitch is searched. The search is on a fine grid.
    """
    ratio = np.linspace(rotor.tip_speed_ratio[0], rotor.tip_speed_ratio[-1], 600)
    if fine_pitch is None:
        pitch = np.linspace(rotor.pitch[0], rotor.pitch[-1], 600)
    else:
        pitch = np.array([fine_pitch])
    _require_in_table("fine pitch", pitch[0], rotor.pitch, scale=180 / np.pi, unit=" deg")
    power = ratio[:, None] * rotor.torque_spline(ratio, pitch)
    i, j = np.unravel_index(np.argmax(power), power.shape)
    return float(ratio[i]), float(pitch[j])


def _crossing(power: np.ndarray, pitch: np.ndarray, first: np.ndarray, level: float) -> np.ndarray:
    """Interpolate the pitch at which the power (winds, pitches) falls to a level.

    For each wind, that lies between the indices `first` - 1 and `first`.
    """
    rows = np.arange(len(first))
    before = np.maximum(first - 1, 0)
    high, low = power[rows, before], power[rows, first]
    fraction = np.where(high > low, (high - level) / np.where(high > low, high - low, 1.0), 0.0)
    return pitch[before] + fraction * (pitch[first] - pitch[before])


def _require_in_table(what: str, value: float, grid: np.ndarray, scale: float, unit: str) -> None:
    """Raise ValueError for a value outside the range of the table.

    The message names the quantity as `what`, and shows its values times `scale` in the `unit`.
    """
    if not grid[0] - 1e-9 <= value <= grid[-1] + 1e-9:
        raise ValueError(
            f"{what} {value * scale:.4g} lies outside the rotor table ({grid[0] * scale:g} to "
            f"{grid[-1] * scale:g}{unit})"
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorTable:
    """Rotor performance coefficients.

    Attributes
    ----------
    pitch : (pitches,) array
        Blade pitch [rad].
    tip_speed_ratio : (ratios,) array
    wind_speed : (winds,) array
        The wind speed of each block of coefficients [m/s].
    power, thrust, torque : (winds, ratios, pitches) array
        Coefficients [-].
    """

    pitch: np.ndarray
    tip_speed_ratio: np.ndarray
    wind_speed: np.ndarray
    power: np.ndarray
    thrust: np.ndarray
    torque: np.ndarray
    source: str = ""

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        """Make the arrays read-only; check them for w winds, t tip speed ratios and p pitches."""
        freeze(
            self,
            pitch=("p",),
            tip_speed_ratio=("t",),
            wind_speed=("w",),
            power=("w", "t", "p"),
            thrust=("w", "t", "p"),
            torque=("w", "t", "p"),
        )
