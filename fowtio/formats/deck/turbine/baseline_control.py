"""The published NREL 5 MW controllers, which OpenFAST's example decks name as libraries.

References
----------
J. Jonkman et al., Definition of a 5-MW reference wind turbine for offshore system development,
NREL/TP-500-38060, 2009, section 7.
J. Jonkman, Definition of the floating system for phase IV of OC3, NREL/TP-500-47535, 2010, section
5. J. M. Jonkman, Dynamics modeling and loads analysis of an offshore floating wind turbine,
NREL/TP-500-41958, 2007, section 3.3 (barge).
"""

from __future__ import annotations

import re
from pathlib import Path

import numpy as np

from fowtio.formats.openfast.discon import Discon
from fowtio_model.turbine.control.controller import (
    PitchControl,
    RotorController,
    TorqueControl,
    low_pass,
)

# Library, with its proportional gain [s] and integral gain [-] at zero pitch, and whether the power
# is constant above rated wind. Otherwise the torque is.
_LIBRARIES = {
    "discon": (0.01882681, 0.008068634, True),
    "discon_itibarge": (0.01255121, 0.003586059, True),
    "discon_oc3hywind": (0.006275604, 0.0008965149, False),
}
_RATIO = 97.0  # of the gearbox
_REFERENCE, _RATED = 122.9096, 121.6805  # rad/s, of the generator: pitch control, end of region 2½
_RAMP = 70.16224, 91.21091  # rad/s, region 1½
_OPTIMAL = 2.332287  # N m/(rad/s)²
_POWER, _EFFICIENCY = 5296610.0, 0.944  # W, of the generator's shaft
_DOUBLED = 0.1099965  # rad, pitch at which the power's sensitivity to pitch has doubled
_SLIP = 0.1  # of region 2½
_CORNER = 1.570796  # rad/s, of the speed filter
_MAX_TORQUE, _TORQUE_RATE = 47402.91, 15000.0  # N m, N m/s
_MAX_PITCH, _PITCH_RATE, _SWITCH_PITCH = np.radians([90.0, 8.0, 1.0]).tolist()  # rad, rad/s, rad
_PLATFORM = re.compile(r"[-_]?(win32|win64|x64|glin32|glin64)$")


def baseline_control(library: str, deck: Path) -> Discon | None:
    """Return the published NREL 5 MW controller with a library's name, or None if there is none.

    Parameters
    ----------
    library : str
        DLL_FileName of ServoDyn.
    deck : Path
        ServoDyn's file.
    """
    gains = _LIBRARIES.get(_stem(library))
    if gains is None:
        return None
    proportional, integral, constant_power = gains
    pitch = np.radians(np.arange(0.0, 91.0, 2.0))
    # The published law divides the whole pitch command by 1 + θ/θ_K, so that the gains for small
    # changes are divided by 1 + 2 θ/θ_K. They are negative, as in ROSCO, and per rotor speed.
    # θ_K (_DOUBLED) is the blade pitch at which the sensitivity of the power has doubled.
    gain_factor = -_RATIO / (1 + 2 * pitch / _DOUBLED)
    control = PitchControl(
        speed=_REFERENCE / _RATIO,
        schedule=pitch,
        proportional=proportional * gain_factor,
        integral=integral * gain_factor,
        lowest=0.0,
        highest=_MAX_PITCH,
        fine=0.0,
        rate=_PITCH_RATE,
        minimum_wind=np.zeros(0),
        minimum_pitch=np.zeros(0),
    )
    controller = RotorController(
        speed_filter=low_pass(_CORNER),
        pitch=control,
        held_pitch=0.0,
        torque=_torque_control(constant_power),
        source=library,
    )
    return Discon(path=deck, controller=controller, performance_file=None, shutdown_speed=None)


def baseline_constants(library: str) -> dict[str, float]:
    """Return the macros of templates/openfast/baseline_controller.c for a known library name."""
    proportional, integral, constant_power = _LIBRARIES[_stem(library)]
    return {
        "KP": proportional,
        "KI": integral,
        "CONSTANT_POWER": int(constant_power),
        "REFERENCE_SPEED": _REFERENCE,
        "RATED_SPEED": _RATED,
        "RAMP_START": _RAMP[0],
        "RAMP_END": _RAMP[1],
        "OPTIMAL_GAIN": _OPTIMAL,
        "POWER": _POWER,
        "DOUBLING_PITCH": _DOUBLED,
        "SLIP": _SLIP,
        "CORNER": _CORNER,
        "MAX_TORQUE": _MAX_TORQUE,
        "TORQUE_RATE": _TORQUE_RATE,
        "MAX_PITCH": _MAX_PITCH,
        "PITCH_RATE": _PITCH_RATE,
        "SWITCH_PITCH": _SWITCH_PITCH,
    }


def is_ambiguous(library: str) -> bool:
    """Return whether a library is simply called DISCON, as ROSCO and many others are too."""
    return _stem(library) == "discon"


def _stem(library: str) -> str:
    return _PLATFORM.sub("", Path(library.replace("\\", "/")).stem.lower())


def _torque_control(constant_power: bool) -> TorqueControl:
    """Return the torque curve of the NREL 5 MW turbine, referred to the rotor shaft.

    In region 3 it holds the power if `constant_power` is true, and otherwise the torque.
    """
    # The constants refer to the generator shaft, and _RATIO is the gear ratio. _REFERENCE is the
    # speed that the pitch control holds, and _RATED the slightly lower one at which region 3
    # begins.
    ramp_start, ramp_end = _RAMP  # region 1½
    rated_torque = _POWER / _REFERENCE

    # Region 2½ is a line through the synchronous speed. It begins on the parabola of region 2,
    # at the lower root of _OPTIMAL ω² = slope (ω - synchronous).
    end_torque = _POWER / _RATED if constant_power else rated_torque
    synchronous = _RATED / (1 + _SLIP)
    slope = end_torque / (_RATED - synchronous)
    region_2_end = (slope - np.sqrt(slope * (slope - 4 * _OPTIMAL * synchronous))) / (2 * _OPTIMAL)
    region_2_speed = np.linspace(ramp_end, region_2_end, 30)
    region_2_torque = _OPTIMAL * region_2_speed**2
    region_3_speed = np.linspace(_RATED, 1.5 * _RATED, 30)
    region_3_torque = (
        _POWER / region_3_speed if constant_power else np.full(len(region_3_speed), rated_torque)
    )
    return TorqueControl(
        mode="curve",
        rated_speed=_REFERENCE / _RATIO,
        minimum_speed=ramp_start / _RATIO,
        rated_torque=rated_torque * _RATIO,
        lowest=0.0,
        highest=_MAX_TORQUE * _RATIO,
        transition=rated_torque * _RATIO,
        rate=_TORQUE_RATE * _RATIO,
        proportional=0.0,
        integral=0.0,
        optimal_gain=_OPTIMAL * _RATIO**3,
        tip_speed_ratio=7.55,
        switch_pitch=_SWITCH_PITCH,
        constant_power=constant_power,
        rated_power=_POWER * _EFFICIENCY,
        efficiency=_EFFICIENCY,
        curve_speed=np.concatenate([[0.0, ramp_start], region_2_speed, region_3_speed]) / _RATIO,
        curve_torque=_RATIO * np.concatenate([[0.0, 0.0], region_2_torque, region_3_torque]),
    )
