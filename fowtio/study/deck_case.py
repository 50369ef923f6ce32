"""The load case that a deck itself describes, for running the deck and for `init --deck`."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from math import degrees, remainder, tau

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.load_case import LoadCase, Operation
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.inflowwind import HubWind
from fowtio.formats.openfast.wind_files import require_rotor_inside
from fowtio.study.operability import why_no_operation
from fowtio_model.environment.sea import SeaState
from fowtio_model.turbine.aero.aerodynamics import Parked

_SLOW_IDLING = 85.0  # deg of blade pitch; at 80°, the NREL 5 MW rotor has a tip-speed ratio of 0.24


def deck_load_case(
    deck: Deck, can_operate: Callable[[Operation], bool], *, waves: bool
) -> tuple[LoadCase, list[Alert]]:
    """Return the sea, the wind and the state of the turbine, with alerts for what differs.

    The air is calm if the wind cannot be read or the turbine model cannot operate in it. The water
    is still without `waves`, and if the deck has no wave spectrum.

    `can_operate` tells whether the turbine model covers a wind.
    """
    sea = (deck.sea.sea if deck.sea and waves else None) or SeaState(kind="still")
    try:
        wind = deck.wind if deck.aerodynamics else HubWind()
    except FormatError as error:
        text = (
            "The results lack all wind loads, because the deck's wind (WindType) cannot be read:"
            f" {error}."
        )
        return _case(deck, sea, HubWind()), [condition_alert("no_wind", text, effect=1.0)]
    case = _case(deck, sea, wind)
    if case.wind_speed and case.parked is None and not can_operate(case.operation):
        cause = why_no_operation(deck) or "The study has no turbine data at this wind speed."
        text = (
            f"The results lack all wind loads, because the deck's wind of {wind.speed:.3g} m/s"
            f" (WindType, HWindSpeed) is omitted. {cause}"
        )
        return _case(deck, sea, HubWind()), [condition_alert("no_wind", text, effect=1.0)]
    return case, [*departures(deck, case), *_small_grid(deck, wind)]


def _small_grid(deck: Deck, wind: HubWind) -> Iterator[Alert]:
    """Yield a warning if the wind field misses a part of the rotor; the load case is unaffected."""
    try:
        if wind.grid is not None:
            require_rotor_inside(wind.grid, deck.elastodyn.structure.rotor.diameter)
    except FormatError as error:
        text = (
            f"OpenFAST cannot run this deck, because its wind field is too small: {error}. fowtio"
            " takes only the wind's statistics from it, and is not affected."
        )
        yield Alert(severity=WARNING, code="small_wind_field", message=text)


def _case(deck: Deck, sea: SeaState, wind: HubWind) -> LoadCase:
    """Return the load case of a sea and a wind, with the turbine as its deck sets it.

    `sea` is either the deck's first sea state, `deck.sea.sea`, or still water in its place. Only in
    the first case are the deck's further seas, such as swell, included.
    """
    turbine = deck.condition
    heading = remainder(wind.heading, tau) if wind.speed else 0.0  # from -π to π
    yaw_error = turbine.yaw_error(heading)
    if wind.speed:
        parked = turbine.parked(yaw_error) if turbine.is_stopped else None
        # An intensity that rounds to zero gives None, which means steady wind.
        turbulence = round(wind.std / wind.speed, 5) or None
    else:
        parked = turning_rotor(deck)
        if yaw_error:  # in calm air, a yawed nacelle is represented as a parked turbine
            at_rest = replace(turbine.parked(), rotor_speed=0.0)
            parked = replace(parked or at_rest, yaw_error=yaw_error)
        turbulence = None
    return LoadCase(
        name="deck",
        wind_speed=float(f"{wind.speed:.5g}"),
        turbulence=turbulence,
        sea=sea,
        more_seas=deck.sea.more_seas if deck.sea and sea is deck.sea.sea else (),
        wind_heading=heading,
        parked=parked,
        yaw_error=0.0 if parked else yaw_error,
    )


def turning_rotor(deck: Deck) -> Parked | None:
    """Return the rotor of a deck without wind, if it keeps turning; None for any other deck."""
    rotor = deck.condition.in_calm_air(aerodynamics=deck.aerodynamics)
    return rotor if rotor.rotor_speed and not has_wind(deck) else None


def has_wind(deck: Deck) -> bool:
    """Return whether a wind acts on the turbine of a deck, even if its file cannot be read."""
    try:
        return deck.aerodynamics and deck.wind.speed != 0
    except FormatError:
        return True


def with_deck_rotor(cases: Sequence[LoadCase], deck: Deck) -> tuple[LoadCase, ...]:
    """Give the deck's `turning_rotor` to the load cases in calm air that describe no rotor."""
    return tuple(
        replace(case, parked=rotor)
        if not case.wind_speed and case.parked is None and (rotor := turning_rotor(deck))
        else case
        for case in cases
    )


def departures(deck: Deck, case: LoadCase) -> Iterator[Alert]:
    """Yield a warning for each part of a deck's simulation that a load case like it lacks."""
    turbine = deck.condition
    state, pitch = turbine.state, turbine.held_pitch
    if not case.wind_speed:
        if deck.aerodynamics and case.parked and case.parked.rotor_speed and turning_rotor(deck):
            yield condition_alert(
                "still_air",
                "The results lack the thrust and the damping of blades that turn in still air"
                " (CompAero). They have the gyroscopic moment of the rotor.",
            )
        return
    with suppress(FormatError):  # a wind file that was deleted after the run
        if deck.aerodynamics and deck.wind.omitted:
            yield condition_alert(
                "wind_file",
                "The wind loads lack these parts of the deck's wind file (WindType), which are not"
                f" modelled: {', '.join(deck.wind.omitted)}.",
            )
    idles = case.parked is not None and case.parked.idling
    if state == "parked" and pitch is None and case.parked:
        yield condition_alert(
            "parked_pitch",
            "The wind loads can differ from OpenFAST's, because the blades of the parked rotor"
            " stay at BlPitch(1), although PCMode controls them.",
        )
    if state == "operating" and pitch is not None and deck.has_controller and not case.parked:
        yield condition_alert(
            "held_blades",
            "The rotor speed can differ from OpenFAST's, because the blades are held (PCMode,"
            " TPCOn, TPitManS). fowtio's torque control uses their true pitch, but a controller"
            " library may use its own pitch command.",
        )
    if state == "idling" and idles and pitch is not None and abs(degrees(pitch)) < _SLOW_IDLING:
        yield condition_alert(
            "free_rotor",
            "Rotor speed and wind loads differ from OpenFAST's, because the rotor is taken to"
            f" idle slowly. In the deck, it turns freely at a fixed pitch of {degrees(pitch):g}°"
            " (GenDOF, CompServo, TimGenOn, PCMode, BlPitch).",
        )


def condition_alert(kind: str, message: str, effect: float | None = None) -> Alert:
    """Return a warning about the load case "deck"; `effect` is the estimated relative error."""
    remedy = "Check the deck, or give the load case in a study."
    return Alert(
        severity=WARNING,
        code="deck_condition",
        kind=kind,
        message=message,
        remedy=remedy,
        states=("deck",),
        effect=effect,
    )
