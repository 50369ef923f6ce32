"""Why the turbine of a deck cannot operate in wind, and what the user can do about it."""

from __future__ import annotations

from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.fast7_input import is_fast7
from fowtio.formats.deck.turbine.servodyn import ServoDyn
from fowtio.formats.openfast.input import InputFile, read_input

_LIBRARY = 5  # PCMode and VSContrl of a Bladed-style library
_ROTOR_REMEDY = (
    "Give the deck the files of AeroDyn 13, 14 or 15, or give a study linearisations or a "
    "RotorTable."
)
_CONTROLLER_REMEDY = (
    "In a study, name ROSCO's input file as ControllerFile, or set GenericController to True "
    "(fowtio init FOLDER --deck DECK --generic-controller)."
)


def why_no_operation(deck: Deck) -> str:
    """Return sentences with the causes and their remedies; empty if the deck can operate."""
    if deck.can_operate:
        return ""
    sentences = []
    if not deck.aerodynamics:
        sentences.append(f"CompAero is 0 in {deck.path.name}; switch AeroDyn on.")
    if deck.blade_error:
        sentences += [f"The blade data cannot be read: {deck.blade_error}.", _ROTOR_REMEDY]
    if cause := _controller_obstacle(deck):
        sentences += [cause, _CONTROLLER_REMEDY]
    return " ".join(["The deck's turbine cannot operate in wind.", *sentences])


def _controller_obstacle(deck: Deck) -> str:
    """Return a sentence on why the deck's controller cannot be used; empty if it can."""
    servodyn = deck.servodyn
    if deck.needs_no_library:
        return ""
    if servodyn is None:
        primary = read_input(deck.path)
        if primary.integer("CompServo", 0):
            name = primary.text("ServoFile", "")
            return f"ServoFile {name} does not exist{_at(primary, 'ServoFile')}."
        return f"CompServo is 0 in {deck.path.name}, so there is no controller."
    source = read_input(servodyn.path)
    pitch, torque = source.integer("PCMode", 0), source.integer("VSContrl", 0)
    if is_fast7(source) and (pitch or torque > 1):
        return (
            f"With PCMode {pitch} and VSContrl {torque}, FAST v7 calls a library or a routine that"
            " was compiled with it, and fowtio cannot read either."
        )
    if _LIBRARY not in (pitch, torque):
        return (
            f"PCMode is {pitch} and VSContrl is {torque} in {servodyn.path.name}, so no supported "
            "controller regulates the rotor speed."
        )
    if servodyn.notes:
        return f"ROSCO's input file cannot be read, so {servodyn.notes[0].text}."
    if deck.library_controller is not None:
        return ""
    return (
        f"The library {source.text('DLL_FileName', '')} is no published controller of this "
        f"turbine, and {why_not_rosco(servodyn)}."
    )


def why_not_rosco(servodyn: ServoDyn) -> str:
    """Return a clause on the input file of a library that was not recognised as ROSCO."""
    source = read_input(servodyn.path)
    name = source.text("DLL_InFile", "")
    if not name:
        return f"{servodyn.path.name} names no input file (DLL_InFile)"
    state = "is not ROSCO's" if servodyn.controller_input else "does not exist"
    return f"its input file {name} (DLL_InFile) {state}{_at(source, 'DLL_InFile')}"


def _at(source: InputFile, name: str) -> str:
    """Return the file and the line of an input, as the end of a sentence."""
    line = f", line {source.line(name)}" if source.has(name) else ""
    return f" ({source.path}{line})"
