"""Thrust and torque of a rotor from its blade sections by blade-element momentum theory.

Every section balances its lift with the axial and angular momentum of its annulus of the wake. One
equation for the inflow angle holds the balance; it is solved for all sections, tip speed ratios and
blade pitches at once. The wake is in equilibrium and the wind the same over the disk.

Source: Ning (2014); Buhl (2005).

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from dataclasses import dataclass, field

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import freeze
from fowtio_model.turbine.aero.performance import RotorPerformance

PITT_PETERS = 15 * np.pi / 32  # their `WakeModel.skew_factor`

_HALVINGS, _SECANTS = 6, 5  # steps towards the inflow angle: less than 1e-6 rad are left
_MINIMUM_LOSS = 1e-4  # where the loss factor vanishes
_EDGE = 1e-6  # rad, distance from inflow angles at which the balance is singular
# Intervals in which the inflow angle is sought, in this order: the turbine with its wake, the
# propeller brake, and wind that turns the section backwards.
_INTERVALS = ((_EDGE, np.pi / 2 - _EDGE), (-np.pi / 4, -_EDGE), (np.pi / 2 + _EDGE, np.pi - _EDGE))
_RATIOS = np.concatenate([np.arange(2, 10, 0.25), np.arange(10, 15, 0.5), np.arange(15, 23.0)])
HIGHEST_TIP_SPEED_RATIO = _RATIOS[-1]  # of `blade_performance`
_PITCHES = np.radians(np.arange(-5.0, 41.0, 1.25))
_MAX_AXIAL, _MAX_TANGENTIAL = 1.5, 1.0  # magnitudes of the induction factors


@dataclass(frozen=True, eq=False, kw_only=True)
class BladeSections:
    """Aerodynamic shape of a blade.

    Attributes
    ----------
    radius : (sections,) array
        From the rotor apex along the pitch axis, ascending [m].
    chord : (sections,) array
        Chord length [m].
    twist : (sections,) array
        Aerodynamic twist [rad].
    angle : (angles,) array
        Angles of attack from -π to π at equal steps [rad].
    lift, drag : (sections, angles) array
        Coefficients [-].
    prebend : (sections,) array, optional
        Position downwind of the pitch axis [m]. The default is a straight blade.
    curve_angle : (sections,) array, optional
        Slope of the blade axis downwind [rad]. The default is a straight blade.
    """

    radius: np.ndarray
    chord: np.ndarray
    twist: np.ndarray
    angle: np.ndarray
    lift: np.ndarray
    drag: np.ndarray
    prebend: np.ndarray = None  # type: ignore[assignment]  # set below
    curve_angle: np.ndarray = None  # type: ignore[assignment]

    def __post_init__(self) -> None:
        n = len(self.radius)
        for name in ("prebend", "curve_angle"):
            if getattr(self, name) is None:
                object.__setattr__(self, name, np.zeros(n))
        freeze(self, radius=(n,), chord=(n,), twist=(n,), angle=("a",), lift=(n, "a"))
        freeze(self, drag=(n, len(self.angle)), prebend=(n,), curve_angle=(n,))

    @property
    def length(self) -> np.ndarray:
        """Length (sections,) of the element of each section, by the trapezoidal rule [m]."""
        return np.convolve(np.hypot(np.diff(self.radius), np.diff(self.prebend)), [0.5, 0.5])


@dataclass(frozen=True, kw_only=True)
class WakeModel:
    """Which parts the momentum balance has.

    Source: Ning (2014); Buhl (2005).

    Attributes
    ----------
    tip_loss, hub_loss : bool
        Prandtl's losses.
    rotation : bool
        Whether the wake turns (tangential induction).
    drag_axial, drag_tangential : bool
        Whether drag takes part in the induction. It always is part of the loads.
    free_ends : bool
        Whether sections at the very tip and root carry no load. Otherwise the wake stops the axial
        wind there, as in AeroDyn, and the lift of the remaining wind acts on their half elements.
    skew_factor : float
        Scales the variation of the induction over the azimuth in a skewed wake; 0 for none. Pitt
        and Peters' value is 15 π / 32.
    """

    tip_loss: bool = True
    hub_loss: bool = True
    rotation: bool = True
    drag_axial: bool = True
    drag_tangential: bool = True
    free_ends: bool = False
    skew_factor: float = 0.0


@dataclass(frozen=True, eq=False, kw_only=True)
class BladeElementRotor:
    """A rotor of equal blades.

    Attributes
    ----------
    hub_radius : float
        Radius at which the hub loss is complete [m].
    tilt, cone : float
        Shaft tilt and precone [rad]. As in ElastoDyn, they are negative for an upwind rotor that
        clears its tower.
    """

    blade: BladeSections
    blades: int = 3
    hub_radius: float = 0.0
    tilt: float = 0.0
    cone: float = 0.0
    wake: WakeModel = field(default_factory=WakeModel)

    @property
    def radius(self) -> float:
        """Radius of the disk [m]."""
        return float(self.blade.radius[-1] * np.cos(self.cone))

    @property
    def gaps(self) -> np.ndarray:
        """Scaled distances (losses, sections) from tip and hub in the active Prandtl losses."""
        radius = self.blade.radius
        hub = self.hub_radius
        gaps = np.array([radius[-1] / radius - 1, (radius - hub) / (hub or 1.0)])
        return self.blades / 2 * gaps[[self.wake.tip_loss, self.wake.hub_loss and hub > 0]]

    @property
    def ends(self) -> np.ndarray:
        """Whether the loss of each section is complete. As in AeroDyn, no wind passes there."""
        return self.gaps.min(axis=0, initial=1.0) <= 1e-9


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorLoads:
    """Loads of a rotor in steady wind.

    Attributes
    ----------
    thrust, torque : (...) array
        Along and about the shaft [N], [N m].
    normal : (..., sections) array
        Force per length of one blade, downwind and normal to its axis [N/m].
    induction : (...) array
        Axial induction, averaged over the blade by its chord times the radius, which the lift's
        slope is proportional to [-].
    """

    thrust: np.ndarray
    torque: np.ndarray
    induction: np.ndarray
    normal: np.ndarray


def rotor_loads(
    rotor: BladeElementRotor,
    wind_speed: ArrayLike,
    rotor_speed: ArrayLike,
    pitch: ArrayLike,
    air_density: float = 1.225,
    *,
    frozen_wake: bool = False,
) -> RotorLoads:
    """Return the loads of a rotor in steady, horizontal wind.

    Source: Ning (2014); Buhl (2005).

    Parameters
    ----------
    rotor : BladeElementRotor
        Blades and wake model.
    wind_speed, rotor_speed, pitch : (...) array
        The operating points [m/s], [rad/s], [rad]; they are broadcast against each other.
    air_density : float
        Density of the air [kg/m³].
    frozen_wake : bool
        Whether the operating points along the last axis keep the induced velocity of the first one.
    """
    blade = rotor.blade
    wind, speed, pitch = np.broadcast_arrays(wind_speed, rotor_speed, pitch)
    flow = _flow(rotor, wind, speed, pitch)

    # Momentum theory fails near standstill. As in AeroDyn, the induction fades out between the
    # tip-speed ratios 2 and 1.
    wake_share = np.clip(speed * rotor.radius / wind - 1, 0.0, 1.0)[..., None]
    # Without a wake, the dummy ratio 1 avoids a division by zero.
    inflow_ratio = flow.axial / np.where(wake_share > 0, flow.tangential, flow.axial)
    wake = _Wake(rotor, inflow_ratio, flow.attitude, flow.from_shaft)
    axial_induction, tangential_induction = wake_share * np.array(wake.induction())
    induced = np.stack([-flow.axial * axial_induction, flow.tangential * tangential_induction])
    if frozen_wake:
        induced = induced[..., :1, :]
    axial, tangential = flow.axial + induced[0], flow.tangential + induced[1]

    # The forces are averaged over the azimuth and integrated along the blade.
    force = section_forces(blade, axial, tangential, flow.attitude, air_density).mean(axis=0)
    normal = force[..., 0]
    driving = -force[..., 1]
    span = blade.length
    # The mean induction is weighted like the slope of the lift, by chord times radius. It omits the
    # `ends` at the very tip and root, which with `free_ends` carry no load either.
    induction_weights = np.where(wake.ends, 0.0, span) * blade.chord * flow.from_shaft
    if rotor.wake.free_ends:
        span = np.where(wake.ends, 0.0, span)
    return RotorLoads(
        thrust=rotor.blades * (normal * np.cos(flow.local_cone)) @ span,
        torque=rotor.blades * driving @ (span * flow.from_shaft),
        induction=axial_induction.mean(axis=0) @ induction_weights / induction_weights.sum(),
        normal=normal,
    )


def section_forces(
    blade: BladeSections,
    axial: np.ndarray,
    tangential: np.ndarray,
    attitude: np.ndarray,
    air_density: float,
) -> np.ndarray:
    """Return the forces per length (..., sections, 2) of steady polars [N/m].

    Forces and the flow (..., sections) [m/s] are measured downwind and against the
    rotation. The attitude is the angle from the plane of rotation to the chord [rad].
    """
    lift, drag = polar_coefficients(blade, np.arctan2(axial, tangential) - attitude)
    return lift_and_drag(blade, axial, tangential, lift, drag, air_density)


def lift_and_drag(
    blade: BladeSections,
    axial: np.ndarray,
    tangential: np.ndarray,
    lift: np.ndarray,
    drag: np.ndarray,
    air_density: float,
) -> np.ndarray:
    """Return forces per length (..., sections, 2) [N/m], given coefficients of lift and drag.

    Drag ½ ρ c W² Cd acts along the flow W, and lift ½ ρ c W² Cl across it. Forces and the flow
    (..., sections) [m/s] are measured downwind and against the rotation.
    """
    scale = air_density / 2 * blade.chord * np.sqrt(axial**2 + tangential**2)
    lift, drag = scale * lift, scale * drag
    return np.stack([lift * tangential + drag * axial, drag * tangential - lift * axial], axis=-1)


def induced_velocity(
    rotor: BladeElementRotor, flow: np.ndarray, from_shaft: np.ndarray
) -> np.ndarray:
    """Return the induced velocity (..., sections, 2) of an equilibrium wake [m/s].

    It is (-a U, a' V), with the axial and tangential induction factors a and a'. The `flow`
    (..., sections, 3) holds the axial and tangential velocities U and V without a wake, and the
    attitude, as in `section_forces`. `from_shaft` (..., sections) is the local radius [m].

    Source: Ning (2014); Buhl (2005).
    """
    axial, tangential, attitude = np.moveaxis(flow, -1, 0)
    valid = (axial > 0) & (tangential > 0)  # momentum theory does not apply to reversed flow
    ratio = np.where(valid, axial, 1.0) / np.where(valid, tangential, 1.0)
    a, a_prime = _Wake(rotor, ratio, attitude, from_shaft).induction()
    return np.stack([-a * axial, a_prime * tangential], axis=-1) * valid[..., None]


def blade_performance(
    rotor: BladeElementRotor,
    *,
    rotor_speed: float,
    tip_speed_ratio: ArrayLike | None = None,
    pitch: ArrayLike | None = None,
    air_density: float = 1.225,
    source: str = "",
) -> RotorPerformance:
    """Return the power and thrust coefficients of a rotor.

    Parameters
    ----------
    rotor : BladeElementRotor
        Blades and wake model.
    rotor_speed : float
        The speed at which the loads are evaluated [rad/s].
    tip_speed_ratio : (ratios,) array, optional
        The rows of the table. The default is 2 to 22.
    pitch : (pitches,) array, optional
        The blade pitch of its columns [rad]. The default is -5 to 40 deg.
    air_density : float
        Density of the air [kg/m³].
    source : str
        Where the data come from, for reports.
    """
    ratio = _RATIOS if tip_speed_ratio is None else np.asarray(tip_speed_ratio, dtype=float)
    pitch = _PITCHES if pitch is None else np.asarray(pitch, dtype=float)
    wind = (rotor_speed * rotor.radius / ratio)[:, None]
    loads = rotor_loads(rotor, wind, rotor_speed, pitch, air_density)
    reference_force = air_density / 2 * np.pi * rotor.radius**2 * wind**2
    return RotorPerformance(
        pitch=pitch,
        tip_speed_ratio=ratio,
        power=ratio[:, None] * loads.torque / (reference_force * rotor.radius),
        thrust=loads.thrust / reference_force,
        radius=rotor.radius,
        air_density=air_density,
        source=source,
        induction=loads.induction,
    )


@dataclass(frozen=True, eq=False)
class _Flow:
    """Position of the sections and the wind that they meet without a wake.

    Attributes
    ----------
    from_shaft : (sections,) array
        Distance from the shaft [m].
    local_cone, attitude : (..., sections) array
        Slope of the blade axis, and angle of the chord to the plane of rotation [rad].
    axial, tangential : (2, ..., sections) array
        Normal to the blade axis and in the plane of rotation, at two azimuths [m/s].
    """

    from_shaft: np.ndarray
    local_cone: np.ndarray
    attitude: np.ndarray
    axial: np.ndarray
    tangential: np.ndarray


def _flow(
    rotor: BladeElementRotor, wind: np.ndarray, speed: np.ndarray, pitch: np.ndarray
) -> _Flow:
    """Return the geometry of the blade sections and the wind that they meet without induction.

    The wind speed [m/s], rotor speed [rad/s] and blade pitch [rad] have the same shape. Two
    azimuths stand for a revolution of the tilted rotor.
    """
    blade = rotor.blade
    curve = blade.curve_angle
    wind, speed, pitch = wind[..., None], speed[..., None], pitch[..., None]
    from_shaft = blade.radius * np.cos(rotor.cone) - blade.prebend * np.sin(rotor.cone)
    # A curved blade that pitches turns part of its curve into the plane of rotation.
    local_cone = rotor.cone + np.arcsin(np.sin(curve) * np.cos(pitch))
    axial = wind * np.cos(rotor.tilt) * np.cos(local_cone)
    # The wind in the tilted disk varies as sin ψ. The two values ±√½ have the same mean square.
    in_plane_wind = wind * np.sin(rotor.tilt) * np.sqrt(0.5)
    # The attitude is the angle of the chord to the plane of rotation. A curved section is inclined
    # to the pitch axis, so the pitch turns it by an angle whose tangent is tan(pitch) / cos(curve).
    return _Flow(
        from_shaft=from_shaft,
        local_cone=local_cone,
        attitude=blade.twist + np.arctan2(np.sin(pitch), np.cos(curve) * np.cos(pitch)),
        axial=np.stack([axial, axial]),
        tangential=speed * from_shaft + np.stack([in_plane_wind, -in_plane_wind]),
    )


class _Wake:
    """Momentum balance of all sections (..., sections) as a function of the inflow angle.

    `ratio` is the axial over the tangential velocity without a wake; see `_Flow` for the others.
    """

    def __init__(
        self,
        rotor: BladeElementRotor,
        ratio: np.ndarray,
        attitude: np.ndarray,
        from_shaft: np.ndarray,
    ) -> None:
        """Prepare the momentum balance of sections at the local radii `from_shaft` [m].

        `ratio` is the axial over the tangential velocity without induction, and `attitude` the
        angle from the plane of rotation to the chord [rad].
        """
        self.model = rotor.wake
        self.blade = rotor.blade
        self.attitude = attitude
        self.ratio = ratio
        self.solidity = rotor.blades * rotor.blade.chord / (2 * np.pi * from_shaft)
        # Scaled distances from tip and hub in Prandtl's losses, and a mask of where one is zero.
        self.gaps = rotor.gaps
        self.ends = rotor.ends

    def induction(self) -> tuple[np.ndarray, np.ndarray]:
        """Return the axial and tangential induction factors a and a' that balance the momentum."""
        _, axial, tangential = self.residual(self._inflow())
        # At the `ends`, Prandtl's tip or hub loss is complete. As in AeroDyn, no wind passes there.
        axial = np.where(self.ends, 1.0, axial)
        tangential = np.where(self.ends, 0.0, tangential)
        axial = np.clip(axial, -_MAX_AXIAL, _MAX_AXIAL)
        tangential = np.clip(tangential, -_MAX_TANGENTIAL, _MAX_TANGENTIAL)
        return axial, tangential

    def _inflow(self) -> np.ndarray:
        """Return the inflow angle [rad] of zero residual, by bisection and the Illinois method."""
        (old, new), (old_residual, new_residual) = self._interval()
        for step in range(_HALVINGS + _SECANTS):
            bisect = step < _HALVINGS
            if bisect:
                trial = (old + new) / 2
            else:
                trial = new - new_residual * (new - old) / (new_residual - old_residual)
            residual, _, _ = self.residual(trial)

            # The root stays between old and new. Illinois halves the residual of an end that stays.
            crossed = residual * new_residual < 0
            old = np.where(crossed, new, old)
            old_residual = np.where(crossed, new_residual, old_residual * (1.0 if bisect else 0.5))
            new, new_residual = trial, residual
        return new

    def _interval(self) -> tuple[np.ndarray, np.ndarray]:
        """Return the first of the `_INTERVALS` in which the residual of a section changes sign.

        The results (2, ..., sections) are the inflow angles at its ends [rad], and their residuals.
        """
        ends, residuals = np.zeros((2, 2, *self.ratio.shape))
        searching = np.ones(self.ratio.shape, dtype=bool)
        for interval in _INTERVALS:
            trial_ends = np.stack([np.full(self.ratio.shape, end) for end in interval])
            trial_residuals = np.stack([self.residual(end)[0] for end in trial_ends])
            ends = np.where(searching, trial_ends, ends)
            residuals = np.where(searching, trial_residuals, residuals)
            searching = searching & (trial_residuals[0] * trial_residuals[1] > 0)
            if not np.any(searching):
                break
        return ends, residuals

    def residual(self, inflow: np.ndarray) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        """Return the residual and the induction factors a and a' at inflow angles φ [rad].

        After Ning (2014), the residual is sin φ / (1 - a) - ratio cos φ / (1 + a'). The induction
        follows from k = σ Cn / (4 F sin² φ) and k' = σ Ct / (4 F sin φ cos φ), where σ is the
        solidity and F Prandtl's loss factor.
        """
        sine, cosine = np.sin(inflow), np.cos(inflow)
        lift, drag = polar_coefficients(self.blade, inflow - self.attitude)
        # Cn and Ct. The switches of the wake model act as factors of 0 or 1.
        normal = lift * cosine + self.model.drag_axial * drag * sine
        tangential = lift * sine - self.model.drag_tangential * drag * cosine

        # F is the product of the tip and the hub loss, each with its scaled distance `gap`.
        loss = np.ones_like(inflow)
        for gap in self.gaps:
            loss = loss * (2 / np.pi) * np.arccos(np.exp(-gap / np.abs(sine)))
        loading = self.solidity / (4 * np.maximum(loss, _MINIMUM_LOSS) * sine)
        k = loading * normal / sine
        k_prime = self.model.rotation * loading * tangential / cosine

        # A negative inflow angle is the propeller brake, which has another momentum balance.
        with np.errstate(divide="ignore", invalid="ignore"):
            a = np.where(inflow > 0, _axial_induction(k, loss), k / (k - 1))
            a_prime = k_prime / (1 - k_prime)
            axial_term = np.where(inflow > 0, sine / (1 - a), sine * (1 - k))
            return axial_term - cosine * self.ratio * (1 - k_prime), a, a_prime


def _axial_induction(k: np.ndarray, loss: np.ndarray) -> np.ndarray:
    """Return a = k / (1 + k) up to a = 0.4, and beyond it Buhl's relation as in Ning (2014)."""
    loading = 2 * loss * k
    root = np.sqrt(np.abs(loading - loss * (4 / 3 - loss)))
    buhl = (loading - (10 / 9 - loss) - root) / (loading - (25 / 9 - 2 * loss))
    return np.where(k <= 2 / 3, k / (1 + k), buhl)


def polar_coefficients(blade: BladeSections, attack: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Interpolate Cl and Cd linearly at angles of attack (..., sections) [rad]."""
    count = len(blade.angle)
    position = (attack - blade.angle[0]) / (blade.angle[1] - blade.angle[0])
    position -= (count - 1) * np.floor(position / (count - 1))  # the polars have the period 2 π
    whole = np.minimum(np.floor(position), count - 2)
    fraction = position - whole

    # In the flattened tables, the polar of each section follows that of the one before.
    below = whole.astype(np.intp) + np.arange(len(blade.radius)) * count

    def interpolated(table: np.ndarray) -> np.ndarray:
        before = table.take(below)
        return before + fraction * (table.ravel()[1:].take(below) - before)

    return interpolated(blade.lift), interpolated(blade.drag)
