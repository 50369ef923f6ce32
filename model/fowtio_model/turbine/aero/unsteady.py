"""Unsteady aerofoil aerodynamics, linearised about a mean angle of attack.

Lift and drag depend on three quantities: the angle of attack, the effective angle of attack that
lags behind it because of the shed wake, and the trailing-edge separation point. The last two are
linear filters of the first. Their gains are the describing functions of the static relations, which
are averages over the range of the oscillation. Pitch rate and leading-edge vortex are omitted.

Source: Damiani and Hayman (2019); Hansen et al. (2004); Branlard et al. (2022).

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import freeze, unit_vector, wrapped
from fowtio_model.describe import brief_repr
from fowtio_model.frequencies import midpoints
from fowtio_model.turbine.aero.blade_element import BladeSections, polar_coefficients

GONZALEZ, MINNEMA_PIERCE, HGM, HGM_VORTEX, OYE = MODELS = (2, 3, 4, 5, 6)  # AeroDyn's UA_Mod
TURBULENT_AMPLITUDE = np.radians(3.0)  # the angle of attack varies by 2 to 4 deg in operation

_INTERVALS = 48  # of the range of the oscillation: half a step of the polars at 3 deg
MIN_SPEED, MAX_MACH = 1.0, 0.9  # m/s, -; keep time constants and compressibility factor finite
_CHORDWISE_OFFSET = 0.2  # lets the chordwise force of separated flow be negative
# AeroDyn's Beddoes-Leishman models double T_f0 while the flow reattaches. This mean factor is
# fitted to its driver at 8 and 12 deg; the mean of the two half cycles, 1.5, gives too little lag.
_REATTACHMENT_FACTOR = 1.8


@dataclass(frozen=True, eq=False, kw_only=True)
class UnsteadyAerofoils:
    """Unsteady aerofoil model and its constants at the sections of a blade.

    Attributes
    ----------
    model : int
        AeroDyn's UA_Mod: Beddoes-Leishman after González (2) or Minnema and Pierce (3),
        Hansen-Gaunaa-Madsen (HGM) for the lift (4) or the normal force (5), or Øye (6).
    active : (sections,) bool array
        The other sections have steady polars.
    slope : (sections,) array
        Slope in attached flow: C_lalpha for models 4 and 6, otherwise C_nalpha [1/rad].
    zero_lift_angle, zero_lift_drag : (sections,) array
        alpha0 [rad] and Cd0 [-].
    wake_gains, wake_rates : (sections, 2) array
        A1, A2 and b1, b2 of the indicial response 1 - Σ A exp(-b s), with s in semichords.
    pressure_lag, separation_lag : (sections,) array
        T_p and T_f0 [semichords].
    filter_cutoff : (sections,) array
        filtCutOff, the reduced frequency of the low-pass filter of models 2 and 3 [-].
    cutout, cutout_width : (sections,) array
        The polar is steady above this mean angle of attack, and blended over the width below [rad].
    sound_speed : float
        Speed of sound in the air [m/s].
    """

    model: int
    active: np.ndarray
    slope: np.ndarray
    zero_lift_angle: np.ndarray
    zero_lift_drag: np.ndarray
    wake_gains: np.ndarray
    wake_rates: np.ndarray
    pressure_lag: np.ndarray
    separation_lag: np.ndarray
    filter_cutoff: np.ndarray
    cutout: np.ndarray
    cutout_width: np.ndarray
    sound_speed: float = 335.0

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        """Check and freeze the constants of each section. One without a lift slope is inactive."""
        if self.model not in MODELS:
            raise ValueError(f"model is {self.model}, expected one of {MODELS}")
        n = (len(self.active),)
        freeze(self, slope=n, zero_lift_angle=n, zero_lift_drag=n, cutout=n, cutout_width=n)
        freeze(self, wake_gains=(*n, 2), wake_rates=(*n, 2))
        freeze(self, pressure_lag=n, separation_lag=n, filter_cutoff=n)
        active = np.asarray(self.active, dtype=bool) & (self.slope != 0)
        active.flags.writeable = False
        object.__setattr__(self, "active", active)

    def share(self, attack: np.ndarray) -> np.ndarray:
        """Return the model's weight against the polar at angles of attack (..., sections) [rad]."""
        below = (self.cutout - np.abs(attack)) / np.maximum(self.cutout_width, 1e-9)
        return self.active * np.sin(np.pi / 2 * np.clip(below, 0, 1)) ** 2

    def impulsive_times(self, mach: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the time constants of the non-circulatory force at Mach numbers (..., sections).

        They are those of plunge and of pitch, over the time in which sound travels one chord:
        0.75 k_α and 0.75 k_q of Damiani and Hayman (2019).
        """
        wake = np.sum(self.wake_gains * self.wake_rates, axis=-1)  # A1 b1 + A2 b2
        initial = self.slope * mach**2 * np.sqrt(1 - mach**2) * wake
        return 0.75 / (1 - mach + initial / 2), 0.75 / (1 - mach + initial)


def unsteady_slopes(
    blade: BladeSections,
    unsteady: UnsteadyAerofoils,
    attack: np.ndarray,
    speed: np.ndarray,
    omega: np.ndarray,
    amplitude: float = TURBULENT_AMPLITUDE,
) -> np.ndarray:
    """Return the frequency response of Cl and Cd to the angle of attack, minus its static value.

    Source: Damiani and Hayman (2019); Hansen et al. (2004); Branlard et al. (2022).

    Parameters
    ----------
    blade : BladeSections
        Chords and steady polars.
    unsteady : UnsteadyAerofoils
        The model and its constants.
    attack, speed : (sections,) array
        Mean angle of attack [rad] and relative speed [m/s] of the sections.
    omega : (frequencies,) array
        Frequencies of either sign, for oscillations Re{X exp(+iωt)} [rad/s].
    amplitude : float
        Amplitude of the angle of attack over which the slopes are averaged [rad].

    Returns
    -------
    (frequencies, sections, 2) complex array
        To be added to the slopes of the polars [1/rad]. It is a rational function of iω with real,
        stable poles, and zero at ω = 0 and for inactive sections.
    """
    speed = np.maximum(speed, MIN_SPEED)
    attack = wrapped(np.asarray(attack, dtype=float))
    s = 1j * np.asarray(omega)[:, None] * blade.chord / (2 * speed)  # i times the reduced frequency
    # Inactive sections get a dummy slope, which avoids a division by zero.
    slope = np.where(unsteady.active, unsteady.slope, 1.0)
    if unsteady.model in (GONZALEZ, MINNEMA_PIERCE):
        mach = np.minimum(speed / unsteady.sound_speed, MAX_MACH)
        effective, separation, added = _beddoes_leishman_filters(unsteady, s, slope, mach)
        slope = slope / np.sqrt(1 - mach**2)  # Prandtl-Glauert
    else:
        effective, separation, added = _hgm_filters(unsteady, s)

    # The effective angle and the separation point lag behind the angle of attack, with the static
    # gain 1 that the polars contain. The added force is normal to the chord, and is resolved into
    # lift and drag.
    d_angle, d_separation = _gains(
        StaticRelations(blade, unsteady, slope[:, None]), attack, amplitude
    )
    response = (
        (effective - 1)[..., None] * d_angle
        + (separation - 1)[..., None] * d_separation
        + added[..., None] * unit_vector(attack)
    )
    return unsteady.share(attack)[:, None] * response


def _shed_wake(unsteady: UnsteadyAerofoils, s: np.ndarray) -> np.ndarray:
    """Two-pole approximation of Theodorsen's function."""
    s = s[..., None]
    return 1 - np.sum(unsteady.wake_gains * s / (s + unsteady.wake_rates), axis=-1)


def _hgm_filters(
    unsteady: UnsteadyAerofoils, s: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the transfer functions (frequencies, sections) of the HGM models or of Øye's.

    They lead from the angle of attack to the effective angle, to the angle that sets the separation
    point, and to an added Cn, which is zero here. `s` is i times the reduced frequency.
    """
    separation = 1 / (1 + unsteady.separation_lag * s)
    if unsteady.model == OYE:
        return np.ones_like(s), separation, np.zeros_like(s)
    effective = _shed_wake(unsteady, s)
    return effective, effective * separation / (1 + unsteady.pressure_lag * s), np.zeros_like(s)


def _beddoes_leishman_filters(
    unsteady: UnsteadyAerofoils, s: np.ndarray, slope: np.ndarray, mach: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the transfer functions (frequencies, sections) of the Beddoes-Leishman models.

    They lead from the angle of attack to the effective angle, to the angle that sets the separation
    point, and to an added Cn (Damiani and Hayman, equations 1.7 to 1.36). `s` is i times the
    reduced frequency, and `slope` (sections,) is ∂Cn/∂α in attached flow.

    These models take the rate of the angle of attack as the pitch rate, also in plunge.
    """
    beta = np.sqrt(1 - mach**2)  # Prandtl-Glauert
    low_pass = unsteady.filter_cutoff / (unsteady.filter_cutoff + s)
    wake = _shed_wake(unsteady, s / beta**2)
    effective = wake * low_pass
    rate = 2 * s * low_pass**2  # q = (dα/dt) c / U, filtered twice

    # Non-circulatory normal force; its time constants in semichords are 2 M times these.
    plunge, pitch = unsteady.impulsive_times(mach)
    impulsive = 4 * plunge * rate / (1 + 2 * mach * plunge * s)
    impulsive -= 2 * pitch * s * rate / (1 + 2 * mach * pitch * s)

    # The pressure lags the normal force, and the boundary layer lags the pressure.
    pressure = (effective + impulsive * beta / slope) / (1 + unsteady.pressure_lag * s)
    separation = pressure / (1 + _REATTACHMENT_FACTOR * unsteady.separation_lag * s)
    if unsteady.model == GONZALEZ:
        return effective, separation, impulsive + rate * (slope / (2 * beta) + wake - 1)
    return effective, separation, impulsive


@dataclass(frozen=True, eq=False)
class StaticRelations:
    """Static relations of the model. Angles are (sections, angles), to which `slope` broadcasts."""

    blade: BladeSections
    unsteady: UnsteadyAerofoils
    slope: np.ndarray

    def polar(self, angle: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Cl and Cd - Cd0."""
        lift, drag = polar_coefficients(self.blade, angle.T)
        return lift.T, (drag - self.unsteady.zero_lift_drag).T

    def attached(self, angle: np.ndarray) -> np.ndarray:
        """Cl or Cn of fully attached flow."""
        return self.slope * (angle - self.unsteady.zero_lift_angle[:, None])

    def static(self, angle: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """The coefficient that the model interpolates (Cl or Cn), and the chordwise one."""
        lift, drag = self.polar(angle)
        normal, chordwise = _reflected(lift, drag, angle)
        return lift if self.unsteady.model in (HGM, OYE) else normal, chordwise

    def suction(self, attack: np.ndarray, effective: np.ndarray) -> np.ndarray:
        """Chordwise coefficient of fully attached flow."""
        lever = attack if self.unsteady.model == GONZALEZ else np.tan(effective)
        return self.attached(effective) * lever

    def separation(self, angle: np.ndarray) -> np.ndarray:
        """Separation points (2, sections, angles) of the static normal and chordwise force."""
        force, chordwise = self.static(angle)
        recovery = _ratio(chordwise, self.suction(angle, angle)) + _CHORDWISE_OFFSET
        recovery = np.abs(recovery).clip(0, 1 + _CHORDWISE_OFFSET)
        return np.stack([self._kirchhoff(force, self.attached(angle)), recovery**2])

    def _kirchhoff(self, static: np.ndarray, attached: np.ndarray) -> np.ndarray:
        """The separation point that reduces the attached to the static coefficient."""
        root = np.sqrt(np.maximum(_ratio(static, attached), 0))
        # Kirchhoff's relation has a second branch in deep stall, which is singular and omitted.
        kirchhoff = 1.5 * root - 0.5 if self.unsteady.model == GONZALEZ else 2 * root - 1
        return kirchhoff.clip(0, 1) ** 2

    def coefficients(
        self, attack: np.ndarray, effective: np.ndarray, points: np.ndarray
    ) -> np.ndarray:
        """Return Cl and Cd - Cd0 (2, sections, angles) for given states of the lags.

        `attack` and `effective` are the angles without and with the lag of the shed wake [rad].
        `points` are the lagged separation points f of the normal and the chordwise force; only the
        Beddoes-Leishman models need the second.
        """
        model = self.unsteady.model
        point = points[0]

        # C = f C_attached + (1 - f) C_separated, where the steady f must give the static polar.
        attached = self.attached(effective)
        static, chordwise = self.static(effective)
        steady_point = self._kirchhoff(static, attached)
        limit = np.zeros_like(static) if model == MINNEMA_PIERCE else static / 2  # at f = 1
        separated = np.divide(
            static - attached * steady_point, 1 - steady_point, out=limit, where=steady_point < 1
        )
        force = point * attached + (1 - point) * separated

        # The Beddoes-Leishman models resolve a normal and a chordwise force into lift and drag.
        if model == GONZALEZ:
            force = attached * ((1 + 2 * np.sqrt(point)) / 3) ** 2
        if model in (GONZALEZ, MINNEMA_PIERCE):
            chordwise = self.suction(attack, effective) * (np.sqrt(points[1]) - _CHORDWISE_OFFSET)
            return np.stack(_reflected(force, chordwise, attack))

        _, drag = self.polar(effective)
        if model == OYE:
            return np.stack([force, drag])

        # Hansen, Gaunaa and Madsen add the drag of delayed separation, and the induced drag.
        separation_drag = (np.sqrt(steady_point) - np.sqrt(point)) / 2 - (steady_point - point) / 4
        lift = force
        if model == HGM_VORTEX:  # its attached flow follows the polar where that is steeper
            force = static + (point - steady_point) * (attached - separated)
            lift, _ = _reflected(force, chordwise, attack)
        return np.stack([lift, drag * (1 + separation_drag) + (attack - effective) * force])


def _reflected(
    first: np.ndarray, second: np.ndarray, angle: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Normal and chordwise (forward) coefficient from lift and drag, and the reverse."""
    cos, sin = np.cos(angle), np.sin(angle)
    return first * cos + second * sin, first * sin - second * cos


def _ratio(static: np.ndarray, attached: np.ndarray) -> np.ndarray:
    return np.divide(static, attached, out=np.ones_like(static), where=attached != 0)


def _gains(
    sections: StaticRelations, attack: np.ndarray, amplitude: float
) -> tuple[np.ndarray, np.ndarray]:
    """Return the slopes of Cl and Cd due to the effective angle, and due to the separation points.

    Both (sections, 2) are per radian of an oscillation with an `amplitude` about the angles of
    `attack` [rad]. The first harmonic of a static relation is its slope averaged with the weight of
    a semicircle.
    """
    edges = np.linspace(-1, 1, _INTERVALS + 1)
    centres = midpoints(edges)
    weight = np.sqrt(1 - centres**2)
    weight /= weight.sum() * amplitude * (edges[1] - edges[0])  # turns differences into slopes

    # In each interval of the oscillation, effective angle and separation points vary separately.
    # The difference in one of them is averaged over both values of the other.
    low, middle, high = (attack[:, None] + amplitude * x for x in (edges[:-1], centres, edges[1:]))
    before, after = sections.separation(low), sections.separation(high)
    # The axes are (2 effective angles, 2 separation points, Cl and Cd, sections, intervals).
    corners = [
        [sections.coefficients(middle, angle, points) for points in (before, after)]
        for angle in (low, high)
    ]
    d_angle = np.diff(corners, axis=0).mean(axis=(0, 1))
    d_separation = np.diff(corners, axis=1).mean(axis=(0, 1))
    return (d_angle @ weight).T, (d_separation @ weight).T
