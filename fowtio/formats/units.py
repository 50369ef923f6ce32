"""Units of output channels as OpenFAST and other programs write them."""

from __future__ import annotations

import re
from math import degrees, radians

_UNITS = {
    "": ("", 1.0),
    "m": ("length", 1.0),
    "cm": ("length", 1e-2),
    "mm": ("length", 1e-3),
    "ft": ("length", 0.3048),
    "rad": ("angle", 1.0),
    "deg": ("angle", radians(1.0)),
    "m/s": ("speed", 1.0),
    "m/s2": ("acceleration", 1.0),
    "cm/s2": ("acceleration", 1e-2),
    "g": ("acceleration", 9.80665),
    "n": ("force", 1.0),
    "kn": ("force", 1e3),
    "mn": ("force", 1e6),
    "lbf": ("force", 4.4482216),
    "kip": ("force", 4448.2216),
    "nm": ("moment", 1.0),
    "knm": ("moment", 1e3),
    "mnm": ("moment", 1e6),
    "rad/s": ("angular speed", 1.0),
    "deg/s": ("angular speed", radians(1.0)),
    "rpm": ("angular speed", radians(6.0)),
    "w": ("power", 1.0),
    "kw": ("power", 1e3),
    "mw": ("power", 1e6),
}

_WRITTEN = {  # SI unit: unit in OpenFAST's files and factor
    "rad": ("deg", degrees(1.0)),
    "rad/s": ("rpm", degrees(1.0) / 6),
    "N": ("kN", 1e-3),
    "N m": ("kN-m", 1e-3),
    "W": ("kW", 1e-3),
}
_IN_NEWTONS = ("T[", "T_a[", "RtAero")  # of MAP++ and AeroDyn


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
    if unit.startswith("N") and channel.startswith(_IN_NEWTONS):
        return unit.replace(" ", "-"), 1.0
    return _WRITTEN.get(unit, (unit, 1.0))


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
    return _UNITS.get(re.sub(r"[\s·*^()-]", "", unit.replace("²", "2")).lower())
