"""Parameters of the nonlinear controller of a wind turbine, as decks define them.

All speeds, torques and gains hold on the low-speed shaft. The logic that uses them is in
`fowtio_model.turbine.control.time_step`.

Source: Abbas et al. (2022).

Theory: docs/theory/turbine.md#the-rotor
"""

from __future__ import annotations

from dataclasses import dataclass, field

import numpy as np

from fowtio_model.conventions import freeze

TORQUE_MODES = ("optimal", "wind_estimate", "power", "torque", "curve", "none")
ESTIMATORS = ("kalman", "immersion", "filter")


@dataclass(frozen=True, eq=False, kw_only=True)
class Filter:
    """Linear filter with gain 1 at zero frequency (low-pass, notch) or at infinity (high-pass).

    Attributes
    ----------
    numerator, denominator : (n,) array
        Coefficients of the powers of s, highest first.
    """

    numerator: np.ndarray
    denominator: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, numerator=("n",), denominator=("m",))

    def __call__(self, omega: np.ndarray) -> np.ndarray:
        """Return the frequency response at omega [rad/s]."""
        return np.polyval(self.numerator, 1j * omega) / np.polyval(self.denominator, 1j * omega)

    def then(self, other: Filter) -> Filter:
        """Return both filters in series."""
        return Filter(
            numerator=np.polymul(self.numerator, other.numerator),
            denominator=np.polymul(self.denominator, other.denominator),
        )


PASS = Filter(numerator=np.ones(1), denominator=np.ones(1))


def low_pass(frequency: float, damping: float | None = None) -> Filter:
    """Return a low-pass filter.

    Parameters
    ----------
    frequency : float
        Corner frequency [rad/s]; 0 passes everything.
    damping : float, optional
        Damping ratio of a second-order filter. The default is a first-order filter.
    """
    if frequency <= 0:
        return PASS
    if damping is None:
        return Filter(numerator=np.array([frequency]), denominator=np.array([1.0, frequency]))
    return Filter(
        numerator=np.array([frequency**2]),
        denominator=np.array([1.0, 2 * damping * frequency, frequency**2]),
    )


def high_pass(frequency: float) -> Filter:
    """Return a first-order high-pass filter with a corner frequency [rad/s]."""
    return Filter(numerator=np.array([1.0, 0.0]), denominator=np.array([1.0, frequency]))


def notch(frequency: float, numerator: float, denominator: float) -> Filter:
    """Return the notch filter (s² + 2 ζ₁ ω s + ω²) / (s² + 2 ζ₂ ω s + ω²).

    Parameters
    ----------
    frequency : float
        Centre ω of the notch [rad/s].
    numerator, denominator : float
        Damping ratios ζ₁ of the zeros and ζ₂ of the poles.
    """
    return Filter(
        numerator=np.array([1.0, 2 * frequency * numerator, frequency**2]),
        denominator=np.array([1.0, 2 * frequency * denominator, frequency**2]),
    )


@dataclass(frozen=True, eq=False, kw_only=True)
class PitchControl:
    """Collective pitch control: PI with scheduled gains between limits.

    Attributes
    ----------
    speed : float
        Reference of the rotor speed [rad/s].
    schedule : (g,) array
        Blade pitch of the gains [rad].
    proportional, integral : (g,) array
        Blade pitch per deviation of the speed below the reference [rad per rad/s] and per its
        integral [1/s rad per rad/s]; negative.
    schedule_filter : Filter
        Filters the blade pitch that selects the gains.
    lowest, highest : float
        Limits of the blade pitch [rad].
    fine : float
        Blade pitch below rated wind [rad].
    rate : float
        Largest pitch rate [rad/s].
    minimum_wind, minimum_pitch : (k,) array
        Smallest blade pitch [rad] over the estimated wind [m/s] (peak shaving); both empty without.
    """

    speed: float
    schedule: np.ndarray
    proportional: np.ndarray
    integral: np.ndarray
    schedule_filter: Filter = PASS
    lowest: float
    highest: float
    fine: float
    rate: float
    minimum_wind: np.ndarray
    minimum_pitch: np.ndarray
    actuator: Filter = PASS

    def __post_init__(self) -> None:
        """Make gain schedule and peak-shaving table read-only, and check their column lengths."""
        freeze(
            self,
            schedule=("g",),
            proportional=("g",),
            integral=("g",),
            minimum_wind=("k",),
            minimum_pitch=("k",),
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class TorqueControl:
    """Control of the generator torque on the low-speed shaft.

    Attributes
    ----------
    mode : str
        'optimal': proportional to the square of the speed, with PI control at both ends;
        'wind_estimate', 'power' and 'torque': PI control to the speed that the estimated wind, the
        power or the torque asks for; 'curve': a static curve over the speed; 'none'.
    rated_speed, minimum_speed : float
        Limits of the speed's reference [rad/s].
    rated_torque, lowest, highest, transition : float
        Torques [N m]; transition is the limit of the PI control below rated wind ('optimal').
    rate : float
        Largest change [N m/s].
    proportional, integral : float
        Gains of the PI control [N m per rad/s], [N m/s per rad/s]; negative.
    optimal_gain : float
        Torque over the square of the speed [N m s²/rad²].
    tip_speed_ratio : float
        The ratio that gives the largest power ('wind_estimate').
    reference_filter : Filter
        Filters the reference speed.
    switch_pitch : float
        Blade pitch over the lowest above which the torque is that of rated wind ('optimal',
        'curve') [rad].
    constant_power : bool
        Whether the torque above rated wind holds the power. Otherwise it is constant.
    rated_power : float
        Electrical power above rated wind speed [W].
    efficiency : float
        Electrical power over the mechanical power of the generator [-].
    curve_speed, curve_torque : (k,) array
        Static curve [rad/s], [N m] ('curve'); otherwise empty.
    """

    mode: str
    rated_speed: float
    minimum_speed: float
    rated_torque: float
    lowest: float = 0.0
    highest: float
    transition: float
    rate: float = np.inf
    proportional: float = 0.0
    integral: float = 0.0
    optimal_gain: float
    tip_speed_ratio: float = 0.0
    reference_filter: Filter = PASS
    switch_pitch: float
    constant_power: bool
    rated_power: float
    efficiency: float
    curve_speed: np.ndarray
    curve_torque: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, curve_speed=("k",), curve_torque=("k",))
        if self.mode not in TORQUE_MODES:
            raise ValueError(f"torque mode {self.mode!r} is none of {', '.join(TORQUE_MODES)}")


@dataclass(frozen=True, kw_only=True)
class SetPointSmoother:
    """Shift of the speed references that keeps torque and pitch control apart.

    Attributes
    ----------
    torque_gain, pitch_gain : float
        Shift over the reference speed per 30 deg of pitch and per missing fraction of the power
        [-].
    """

    torque_gain: float
    pitch_gain: float
    filter: Filter


@dataclass(frozen=True, eq=False, kw_only=True)
class WindEstimator:
    """Estimate of the wind that the rotor meets.

    Attributes
    ----------
    kind : str
        'kalman': extended Kalman filter; 'immersion': immersion and invariance; 'filter': the
        measured wind, filtered.
    gain : float
        Correction of the estimate per error of the predicted rotor speed ('immersion') [m/rad].
    measured : Filter
        Filters the measured wind ('filter').
    output : Filter
        Filters the estimate that schedules gains and the smallest pitch.
    torque : Filter
        Filters the generator torque that 'kalman' uses.
    pole_wind, pole : (k,) array
        Poles of the rotor speed [1/s] over the wind [m/s] that 'kalman' assumes; empty: those of
        the performance table.
    radius, air_density, inertia : float or None
        Rotor radius [m], air density [kg/m³] and drivetrain inertia [kg m²] that the controller
        assumes. The defaults are the actual values.
    """

    kind: str
    gain: float
    measured: Filter
    output: Filter
    torque: Filter = PASS
    pole_wind: np.ndarray = field(default_factory=lambda: np.zeros(0))
    pole: np.ndarray = field(default_factory=lambda: np.zeros(0))
    radius: float | None = None
    air_density: float | None = None
    inertia: float | None = None

    def __post_init__(self) -> None:
        freeze(self, pole_wind=("k",), pole=("k",))
        if self.kind not in ESTIMATORS:
            raise ValueError(f"wind estimator {self.kind!r} is none of {', '.join(ESTIMATORS)}")


@dataclass(frozen=True, eq=False, kw_only=True)
class MotionFeedback:
    """Blade pitch that follows the motion of the nacelle (floating feedback, tower damper).

    Attributes
    ----------
    rotational : bool
        Whether the nacelle's pitch rate [rad/s] is fed back. Otherwise its velocity [m/s].
    wind : (k,) array
        Estimated wind of the gains [m/s].
    gain : (k,) array
        Blade pitch per velocity or rate [rad s/m or s].
    corner : (2,) array
        Frequency [rad/s] and damping ratio of a low-pass filter; a frequency of 0 omits it.
    filter : Filter
        Further filters of the velocity or rate.
    """

    rotational: bool = False
    wind: np.ndarray = field(default_factory=lambda: np.zeros(1))
    gain: np.ndarray = field(default_factory=lambda: np.zeros(1))
    corner: np.ndarray = field(default_factory=lambda: np.array([0.0, 1.0]))
    filter: Filter = PASS

    def __post_init__(self) -> None:
        freeze(self, wind=("k",), gain=("k",), corner=(2,))


FLOATING_HIGH_PASS = 0.01  # rad/s, about the default of ROSCO's toolbox
NO_FLOATING_FEEDBACK = MotionFeedback(rotational=True, filter=high_pass(FLOATING_HIGH_PASS))


@dataclass(frozen=True, kw_only=True)
class RotorController:
    """The controller of a turbine in operation.

    Attributes
    ----------
    speed_filter : Filter
        Filters the measured rotor speed.
    notches : Filter
        Filters that speed further for the pitch and torque control, not for the wind estimator.
    pitch : PitchControl or None
        None with the blade pitch held at `held_pitch`.
    held_pitch : float
        Blade pitch without pitch control [rad].
    initial_speed : float
        Of the rotor [rad/s], if known. Without pitch control, it decides among stable speeds.
    floating, tower_damper : MotionFeedback
        Their gains are zero if they are switched off.
    """

    speed_filter: Filter
    notches: Filter = PASS
    pitch: PitchControl | None
    held_pitch: float
    initial_speed: float = 0.0
    torque: TorqueControl
    smoother: SetPointSmoother | None = None
    estimator: WindEstimator | None = None
    floating: MotionFeedback = NO_FLOATING_FEEDBACK
    tower_damper: MotionFeedback = MotionFeedback()
    source: str = ""

    @property
    def feedback(self) -> tuple[MotionFeedback, ...]:
        """Floating feedback and tower damper, as far as they act."""
        return tuple(part for part in (self.floating, self.tower_damper) if part.gain.any())


def rosco_gains(gear_ratio: float) -> dict[str, tuple[str, float]]:
    """Map ROSCO's input names to an attribute of `RotorController` and a conversion factor.

    The attribute is the input times the factor, because ROSCO's gains refer to the generator shaft.
    """
    return {
        "PC_GS_angles": ("pitch.schedule", 1.0),
        "PC_GS_KP": ("pitch.proportional", gear_ratio),
        "PC_GS_KI": ("pitch.integral", gear_ratio),
        "VS_KP": ("torque.proportional", gear_ratio**2),
        "VS_KI": ("torque.integral", gear_ratio**2),
        "Fl_Kp": ("floating.gain", -1.0),
        "F_FlCornerFreq": ("floating.corner", 1.0),
        "FA_KI": ("tower_damper.gain", 1.0),
    }
