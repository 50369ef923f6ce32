"""Rotor performance table of a study, and how the turbine is operated."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from fowtio.study.form import Contents, entries, entry
from fowtio.study.kinds import FILE, choice, number
from model.rotor.schedule import TORQUE_LAWS

_MEGAWATT, _RPM = number("MW", above=0), number("rpm", above=0)
_OMEGA, _GAIN = number("rad/s", above=0), number("deg/(m/s)")


@dataclass(frozen=True, kw_only=True)
class RotorEntry:
    """Rotor performance table of a study, and how the turbine is operated, in SI."""

    path: Path = entry("RotorTable", FILE, "rotor performance table, in place of linearisations")
    rated_power: float = entry("RotorPower", _MEGAWATT, "rated power of the rotor")
    rated_speed: float = entry("RatedSpeed", _RPM, "rated rotor speed")
    minimum_speed: float = entry("MinSpeed", _RPM, "minimum rotor speed", 0.0)
    fine_pitch: float | None = entry(
        "FinePitch", number("deg"), "blade pitch below rated; DEFAULT: of the largest power", None
    )
    torque_law: str = entry(
        "TorqueLaw", choice(tuple(TORQUE_LAWS)), "generator torque above rated", "constant_power"
    )
    loop_frequency: float = entry(
        "SpeedLoopFreq", _OMEGA, "natural frequency of the speed control", 0.2
    )
    loop_damping: float = entry(
        "SpeedLoopDamp", number(above=0), "damping ratio of the speed control", 0.7
    )
    platform_feedback: float = entry(
        "FloatGain", _GAIN, "blade pitch per velocity of the nacelle", 0.0
    )


ROTOR = entries(RotorEntry, optional=True)


def rotor_entry(contents: Contents) -> RotorEntry | None:
    """Rotor table of a study; problems are added to its contents.

    Parameters
    ----------
    contents : Contents
        With the values `ROTOR`.

    Returns
    -------
    RotorEntry or None
        None when the study names no rotor table.
    """
    if contents["path"] is None:
        return None
    for value in ROTOR[1:3]:
        if contents[value.key] is None and contents.sound(value.key):
            contents.problem(value.key, f"{value.name} is missing; the RotorTable needs it")
    return contents.make(RotorEntry)
