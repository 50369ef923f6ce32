"""InflowWind input files: the wind that a deck asks for."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

import numpy as np

from fowtio.deck.layouts import INFLOW
from fowtio.errors import FormatError
from fowtio.formats.format import Format
from fowtio.formats.openfast.input import InputFile, gives, is_rule, read_input, tokens, unquote
from fowtio.formats.openfast.turbsim import read_turbsim

_STEADY, _TURBSIM = 1, 3
_KINDS = {
    1: "steady",
    2: "uniform, from a file",
    3: "TurbSim",
    4: "Bladed",
    5: "HAWC",
    6: "user-defined",
    7: "Bladed native",
}


@dataclass(frozen=True, eq=False, kw_only=True)
class InflowWind:
    """Wind of an InflowWind file.

    Attributes
    ----------
    speed : float or None
        Of a steady wind [m/s].
    turbsim : Path or None
        TurbSim file, which need not exist.
    direction : float
        Of propagation [deg] from +x.
    steady_shear : float
        Power-law exponent PLexp of the steady wind.
    """

    path: Path
    kind: str
    speed: float | None
    turbsim: Path | None
    direction: float
    steady_shear: float

    @cached_property
    def shear(self) -> float:
        """Power-law exponent: fitted to the TurbSim field if there is one, else PLexp."""
        if self.turbsim is None or not self.turbsim.is_file():
            return self.steady_shear
        field = read_turbsim(self.turbsim)
        profile = field.velocity[..., 0].mean(axis=(0, 2), dtype=float)
        return round(float(np.polyfit(np.log(field.z), np.log(profile), 1)[0]), 3)


def read_inflowwind(path: str | Path) -> InflowWind:
    """Return the wind of an InflowWind file.

    Raises
    ------
    FormatError
    """
    deck = read_input(path, INFLOW)
    if not deck.has("FileName_BTS"):  # early versions repeat names; the steady wind comes first
        deck = replace(deck, repeated={})
    kind = deck.integer("WindType")
    if kind not in _KINDS:
        known = ", ".join(f"{k} ({name})" for k, name in _KINDS.items())
        raise FormatError(deck.path, deck.line("WindType"), f"a WindType of {known}", str(kind))
    turbsim = None
    if kind == _TURBSIM:
        turbsim = deck.path.parent / _turbsim_file(deck).replace("\\", "/")
    return InflowWind(
        path=deck.path,
        kind=_KINDS[kind],
        speed=deck.number("HWindSpeed") if kind == _STEADY else None,
        turbsim=turbsim,
        direction=deck.number("PropagationDir", 0.0),
        steady_shear=deck.number("PLexp", 0.0),
    )


def _turbsim_file(deck: InputFile) -> str:
    """Return the name of the TurbSim file.

    Files older than OpenFAST 2.6 call it Filename, as others of their sections.
    """
    if deck.has("FileName_BTS"):
        return deck.text("FileName_BTS")
    inside = False
    for line in deck.lines:
        if is_rule(line):
            title = line.lower().replace(" ", "")
            inside = "turbsim" in title or "windtype=3" in title
        parts = tokens(line)
        if inside and len(parts) > 1 and parts[1].lower().startswith("filename"):
            return unquote(parts[0])
    raise FormatError(deck.path, None, "FileName_BTS, the TurbSim file", "none")


def _describe(wind: InflowWind) -> list[tuple[str, str]]:
    return [
        ("wind", wind.kind),
        ("speed", f"{wind.speed:g} m/s" if wind.speed is not None else "in its files"),
        ("direction", f"{wind.direction:g} deg"),
    ]


INFLOWWIND = Format(
    name="InflowWind input file",
    recognises=gives("WindType", "HWindSpeed"),
    read=read_inflowwind,
    describe=_describe,
)
