"""The units of files, reports and FMUs, with their dimensions and their sizes in SI units."""

from __future__ import annotations

import re
from collections.abc import Mapping
from math import radians, tau

from model.catalogue import Location, definition

_HEADING = re.compile(r"(.*?)\s*(?:\(((?:[^()]|\([^()]*\))*)\)|\[([^\[\]]*)\])")
_UNITS = {  # in lower case and without separators
    "": ("", 1.0),
    **dict.fromkeys(("s", "sec", "secs", "second", "seconds"), ("time", 1.0)),
    "ms": ("time", 1e-3),
    "min": ("time", 60.0),
    "h": ("time", 3600.0),
    **dict.fromkeys(("m", "metre", "metres", "meter", "meters"), ("length", 1.0)),
    "cm": ("length", 1e-2),
    "mm": ("length", 1e-3),
    "ft": ("length", 0.3048),
    "in": ("length", 0.0254),
    **dict.fromkeys(("rad", "radians"), ("angle", 1.0)),
    "mrad": ("angle", 1e-3),
    **dict.fromkeys(("deg", "degs", "degree", "degrees"), ("angle", radians(1.0))),
    "m/s": ("speed", 1.0),
    "m/s2": ("acceleration", 1.0),
    "cm/s2": ("acceleration", 1e-2),
    "mm/s2": ("acceleration", 1e-3),
    "g": ("acceleration", 9.80665),
    "n": ("force", 1.0),
    "kn": ("force", 1e3),
    "mn": ("force", 1e6),
    "kgf": ("force", 9.80665),
    **dict.fromkeys(("tf", "te", "tonnes"), ("force", 9806.65)),
    "lbf": ("force", 4.4482216),
    "kip": ("force", 4448.2216),
    "nm": ("moment", 1.0),
    "nmm": ("moment", 1e-3),
    "knm": ("moment", 1e3),
    "mnm": ("moment", 1e6),
    "rad/s": ("angular speed", 1.0),
    "deg/s": ("angular speed", radians(1.0)),
    "rpm": ("angular speed", radians(6.0)),
    "w": ("power", 1.0),
    "kw": ("power", 1e3),
    "mw": ("power", 1e6),
    "deg/s2": ("angular acceleration", radians(1.0)),
    "deg/m/s": ("angle per speed", radians(1.0)),
    "mpa": ("stress", 1e6),
    "%": ("fraction", 0.01),
}
_FREQUENCIES = {"hz": tau, "1/s": tau, "rad/s": 1.0}
_FROUDE = {  # for the dimensions of records: exponents of the length scale and the density ratio
    "": (0, 0),
    "time": (0.5, 0),
    "length": (1, 0),
    "angle": (0, 0),
    "speed": (0.5, 0),
    "angular speed": (-0.5, 0),
    "acceleration": (0, 0),
    "force": (3, 1),
    "moment": (4, 1),
    "power": (3.5, 1),
}

_OF_OPENFAST = {"rad": "deg", "rad/s": "rpm", "N": "kN", "N m": "kN-m", "W": "kW"}
_IN_NEWTONS = (Location.FAIRLEAD, Location.ANCHOR, Location.ROTOR, Location.MEMBER)


def openfast_unit(channel: str, unit: str) -> tuple[str, float]:
    """Return the unit in which OpenFAST writes a channel.

    Parameters
    ----------
    channel : str
        OpenFAST's name, such as "PtfmPitch".
    unit : str
        SI unit.

    Returns
    -------
    tuple of str and float
        Unit, and factor from SI.
    """
    # MAP++, AeroDyn and SubDyn write loads in N, but ElastoDyn in kN.
    if unit.startswith("N") and definition(channel).location in _IN_NEWTONS:
        return unit.replace(" ", "-"), 1.0
    return converted_unit(unit, _OF_OPENFAST)


def from_si(unit: str) -> float:
    """Return the factor from SI to a unit such as "deg" or "MN m"; raise KeyError if unknown."""
    _, size = _UNITS[_plain(unit).lower()]
    return 1 / size


def converted_unit(unit: str, preferred: Mapping[str, str]) -> tuple[str, float]:
    """Return the unit that is `preferred` to an SI unit, or else that one, and its factor."""
    if unit in preferred:
        return preferred[unit], from_si(preferred[unit])
    return unit, 1.0


def channel_unit(unit: str) -> tuple[str, float] | None:
    """Dimension of a unit and its factor to SI.

    Parameters
    ----------
    unit : str
        Unit as written, for example "kN-m", "m/s^2" or "(deg)".

    Returns
    -------
    tuple of str and float, or None
        Dimension (empty without a unit) and factor; None for an unknown unit.
    """
    plain = _plain(unit)
    conversion = _UNITS.get(plain.lower())
    if conversion is None or conversion[0] not in _FROUDE:
        return None
    if plain.startswith(("mN", "mW")):
        # The table ignores case and takes these prefixes for mega instead of milli.
        dimension, _ = conversion
        return dimension, 1e-3
    return conversion


def frequency_unit(unit: str) -> float | None:
    """Return the factor from a unit of frequency to rad/s, None for any other unit."""
    return _FREQUENCIES.get(_plain(unit).lower())


def froude_factor(unit: str, scale: float, density_ratio: float = 1.0) -> float:
    """Return the factor from model scale to full scale for a quantity in a known unit."""
    length, density = _FROUDE[_UNITS[_plain(unit).lower()][0]]
    return scale**length * density_ratio**density


def _plain(unit: str) -> str:
    return re.sub(r"[\s·.*^()-]", "", re.sub("[°º]", "deg", unit.replace("²", "2")))


def split_unit(heading: str) -> tuple[str, str]:
    """Split `Surge (m)`, `Surge [m]` or `Surge_[m]` into name and unit; `T[1]` has no unit."""
    match = _HEADING.fullmatch(heading.strip())
    if match is None or (unit := match[2] or match[3] or "").isdigit():
        return heading.strip(), ""
    return match[1].rstrip("_"), unit.strip()
