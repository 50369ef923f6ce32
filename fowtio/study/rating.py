"""The rated power and speed of a deck's turbine, for the generic controller."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from math import isclose, pi
from typing import NamedTuple

from fowtio.errors import FormatError
from fowtio.formats.deck.deck import Deck
from fowtio.formats.openfast.discon import parameters_of_lines
from fowtio.formats.openfast.input import read_input
from fowtio.formats.text import read_lines

RPM = pi / 30  # rad/s
_TIP_SPEEDS = 50.0, 130.0  # m/s; those of the reference turbines are 80 to 105
_SPECIFIC_POWERS = 100.0, 800.0  # W/m²; those of the reference turbines are 340 to 430
# Rotor diameter [m], gear ratio, power of the shaft [W] and rated speed [rpm], from the reports
# NREL/TP-500-38060, DTU Wind Energy I-0092, NREL/TP-5000-75698 and DTU Wind E-0243
_REFERENCE_TURBINES = {
    "NREL 5 MW": (126.0, 97.0, 5.2966e6, 12.1),
    "DTU 10 MW": (178.3, 50.0, 10.638e6, 9.6),
    "IEA 15 MW": (241.0, 1.0, 15.536e6, 7.56),
    "IEA 22 MW": (284.0, 1.0, 23.061e6, 7.061),
}


class Rating(NamedTuple):
    """The rated power [W] and speed [rad/s] of a rotor, and where they come from."""

    power: float
    speed: float
    source: str

    def __str__(self) -> str:
        return (
            f"RotorPower {self.power / 1e6:.4g} MW and RatedSpeed {self.speed / RPM:.4g} rpm of the"
            f" generic controller follow from {self.source}"
        )


def deck_rating(deck: Deck) -> Rating | None:
    """Return the first plausible rating that a deck states or implies; None without one.

    Inputs that a deck does not use often hold placeholders, such as 9999.9.
    """
    radius = deck.elastodyn.structure.rotor.diameter / 2
    for rating in _candidates(deck):
        has_usual_speed = _TIP_SPEEDS[0] < rating.speed * radius < _TIP_SPEEDS[1]
        specific_power = rating.power / (pi * radius**2)
        if has_usual_speed and _SPECIFIC_POWERS[0] < specific_power < _SPECIFIC_POWERS[1]:
            return rating
    return None


def _candidates(deck: Deck) -> Iterator[Rating]:
    """Yield the ratings in the files of a deck, the most reliable first."""
    structure = deck.elastodyn.structure
    drivetrain = structure.drivetrain

    def of_generator(speed: float, torque: float, source: str) -> Rating:
        power = speed * torque / drivetrain.efficiency
        return Rating(power, speed / drivetrain.gear_ratio, source)

    if deck.library_controller is not None:
        law = deck.library_controller.controller.torque
        power = law.rated_speed * law.rated_torque / drivetrain.efficiency
        yield Rating(power, law.rated_speed, "the deck's controller")
    if deck.servodyn is not None:
        if path := deck.servodyn.controller_input:
            with suppress(FormatError):  # it may be that of any controller
                file = parameters_of_lines(path, read_lines(path))
                source = f"PC_RefSpd and VS_RtTq in {path.name}"
                yield of_generator(file.number("PC_RefSpd"), file.number("VS_RtTq"), source)
        servo = read_input(deck.servodyn.path)
        for speed, torque in (("VS_RtGnSp", "VS_RtTq"), ("GenSpd_Dem", "GenTrq_Dem")):
            source = f"{speed} and {torque} in {servo.path.name}"
            yield of_generator(servo.number(speed, 0.0) * RPM, servo.number(torque, 0.0), source)
    for name, (diameter, gear_ratio, power, rpm) in _REFERENCE_TURBINES.items():
        has_its_rotor = isclose(structure.rotor.diameter, diameter, rel_tol=0.01)
        if has_its_rotor and isclose(drivetrain.gear_ratio, gear_ratio, rel_tol=0.01):
            source = f"the {name} turbine, which has the deck's rotor diameter and gear ratio"
            yield Rating(power, rpm * RPM, source)
