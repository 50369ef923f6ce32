"""What a deck asks for that the frequency-domain model leaves out, with its likely effect."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.deck.hydrodyn import HydroDyn
from fowtio.deck.morison import coefficient_tables
from fowtio.deck.seastate import DeckSea
from fowtio.deck.turbine.servodyn import ServoDyn
from fowtio.formats.openfast.input import InputFile
from fowtio.formats.text import is_number, number


@dataclass(frozen=True, kw_only=True)
class NotModelled:
    """A part of a deck that the model leaves out.

    Attributes
    ----------
    effect : str
        What is likely to differ from OpenFAST.
    """

    name: str
    effect: str
    path: Path
    line: int | None = None

    def __str__(self) -> str:
        location = f"{self.path.name}, line {self.line}" if self.line else self.path.name
        return f"{self.name} ({location}): {self.effect}"


def _is_set(text: str) -> bool:
    return text.lower() not in ("0", "false", "f", "none")


def _is_off(text: str) -> bool:
    return text.lower() in ("false", "f")


def _is_nonzero(text: str) -> bool:
    return is_number(text) and number(text) != 0


@dataclass(frozen=True)
class _Rule:
    """Names of which one with a certain value asks for something that is not modelled."""

    keys: tuple[str, ...]
    name: str
    effect: str
    asks: Callable[[str], bool] = _is_set


_PRIMARY = (
    _Rule(
        ("CompSub",),
        "flexibility of the floater (SubDyn)",
        "the floater is rigid: its elastic modes are missing, and the tower's are too stiff",
    ),
    _Rule(("CompIce",), "ice loads", "no ice forces on the floater"),
    _Rule(
        ("CompUserPtfmLd",),
        "platform loads of a user's routine",
        "their forces and damping are missing",
    ),
)
_ELASTODYN = (
    _Rule(("YawDOF",), "yaw drive", "the nacelle is fixed in yaw"),
    _Rule(("TeetDOF",), "rotor teeter", "the rotor is fixed to the shaft"),
    _Rule(("Furling",), "furling", "rotor and tail are fixed to the nacelle"),
    _Rule(("NacYaw",), "nacelle yaw angle", "the rotor faces the wind along +x", _is_nonzero),
)
_HYDRODYN = (
    _Rule(
        ("PtfmSgF", "PtfmSwF", "PtfmHvF", "PtfmRF", "PtfmPF", "PtfmYF"),
        "hydrodynamic loads that are switched off",
        "the model keeps all six",
        _is_off,
    ),
    _Rule(("PtfmYMod",), "large yaw offsets", "wave forces are those of the undisplaced heading"),
)
_SECOND_ORDER = (
    _Rule(
        ("WvDiffQTF", "WvSumQTF"),
        "second-order wave kinematics",
        "drag in steep waves is slightly different",
    ),
    _Rule(
        ("WaveStMod",),
        "wave stretching",
        "strips between still water and crest have the mean and the slow part of their drag alone",
    ),
    _Rule(("ConstWaveMod",), "constrained wave crest", "the sea state has no prescribed crest"),
)
_WATER = (
    _Rule(
        ("CurrMod",),
        "current of a user's routine",
        "the mean drag force is missing, and drag damping is too small",
        lambda text: text == "2",
    ),
    _Rule(
        ("MSL2SWL",),
        "water level other than mean sea level",
        "draught, heave offset and mooring tension are those of mean sea level",
        _is_nonzero,
    ),
)


def find_not_modelled(
    primary: InputFile,
    elastodyn: InputFile,
    hydrodyn: HydroDyn | None,
    sea: DeckSea | None,
    servodyn: ServoDyn | None,
    has_controller: bool,
) -> tuple[NotModelled, ...]:
    """Return what the files of a deck ask for that is not modelled.

    Parameters
    ----------
    has_controller : bool
        Whether the model has the deck's controller.
    """
    found = [*_asked([primary], _PRIMARY), *_asked([elastodyn], _ELASTODYN)]
    if hydrodyn is not None and sea is not None:
        water = [hydrodyn.input, *([sea.input] if sea.input is not hydrodyn.input else [])]
        found += [*_asked(water, _HYDRODYN), *_members(hydrodyn), *_waves(sea)]
        found += _asked([primary, *water], _WATER)
        if sea.sea is None or sea.sea.kind != "still":
            found += _asked(water, _SECOND_ORDER)
    if servodyn is not None:
        found += _servodyn(servodyn, has_controller)
    if primary.integer("CompMooring", 0) == 2:
        effect = (
            "damping by the drag of the lines and dynamic line tension are missing, unless a study "
            "asks for them (LineDynamics)"
        )
        line = primary.line("CompMooring")
        found.append(
            NotModelled(name="dynamics of the lines", effect=effect, path=primary.path, line=line)
        )
    return tuple(found)


def _asked(sources: Iterable[InputFile], rules: Iterable[_Rule]) -> list[NotModelled]:
    """Return what files ask for, each thing once."""
    found: dict[str, NotModelled] = {}
    for rule in rules:
        for source in sources:
            for key in (k for k in rule.keys if source.has(k) and rule.asks(source.text(k))):
                item = NotModelled(
                    name=rule.name, effect=rule.effect, path=source.path, line=source.line(key)
                )
                found.setdefault(rule.name, item)
    return list(found.values())


def _members(hydrodyn: HydroDyn) -> list[NotModelled]:
    """Return what of the Morison members is not modelled."""
    deck, found = hydrodyn.input, []

    def add(name: str, effect: str, line: int) -> None:
        found.append(NotModelled(name=name, effect=effect, path=deck.path, line=line))

    if deck.integer("NMGDepths", 0) and np.any(deck.table("NMGDepths").numbers("MGThck")):
        effect = "the mass of the growth and its thicker diameter in drag are missing"
        add("marine growth", effect, deck.line("NMGDepths"))
    axial = deck.table("NAxCoef") if deck.integer("NAxCoef", 0) else None
    if axial is not None and "axfdmod" in [c.lower() for c in axial.columns]:
        filtered = (axial.numbers("AxFDMod") != 0) & (axial.numbers("AxCd") > 0)
        if np.any(filtered):
            effect = "end drag acts at low frequencies too: slow heave and pitch are more damped"
            add("filter of end drag (AxFDMod 1)", effect, axial.numbers_of_lines[filtered.argmax()])
    if len(hydrodyn.members.names) and np.any(hydrodyn.members.potential == 0):
        for table in coefficient_tables(deck).values():
            for column in (c for c in table.columns if c.lower().endswith("mcf")):
                flags = [f.lower().strip(".")[:1] in ("t", "1") for f in table.column(column)]
                if any(flags):
                    effect = (
                        "wave forces are too large where a member is wider than 0.2 wavelengths"
                    )
                    line = table.numbers_of_lines[flags.index(True)]
                    add("diffraction after MacCamy and Fuchs", effect, line)
    return found


def _waves(sea: DeckSea) -> list[NotModelled]:
    if sea.sea is not None:
        return []
    return [
        NotModelled(
            name=f"waves of WaveMod {sea.wave_model}",
            effect="the deck gives no sea state; name one in a study file",
            path=sea.input.path,
            line=sea.input.line("WaveMod"),
        )
    ]


def _servodyn(servodyn: ServoDyn, has_controller: bool) -> list[NotModelled]:
    found = []
    if servodyn.controller != "none" and not has_controller:
        effect = (
            "rotor speed and blade pitch are held, unless a study has linearisations or a rotor"
            " table: the controller's part in the damping of surge and pitch is missing"
        )
        found.append(
            NotModelled(
                name=f"controller ({servodyn.controller})",
                effect=effect,
                path=servodyn.path,
                line=servodyn.line,
            )
        )
    if servodyn.discon is not None:
        found += [
            NotModelled(name=name, effect=effect, path=servodyn.discon.path, line=line)
            for name, effect, line in servodyn.discon.not_modelled
        ]
    for control in servodyn.controls:
        fixed = control.liquid or (len(control.axis) and control.part == "blade")
        if fixed:
            what = "liquid" if control.liquid else "mass"
            found.append(
                NotModelled(
                    name=f"motion of the {control.part}'s damper {control.name}",
                    effect=f"its {what} is fixed to the {control.part}: its damping is missing",
                    path=control.path,
                    line=control.line,
                )
            )
    return found
