"""The units of files, reports and FMUs, with their dimensions and their sizes in SI units."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from math import radians, tau

from fowtio_model.catalogue import Location, definition
from fowtio_model.reuse import shared_results

KNOT = 1852 / 3600  # m/s
UnitOf = Callable[[str], str | None]
"""Returns the unit of the column with a name: empty if it has none, None for an unknown name."""

_BRACKETS = re.compile(r"\(((?:[^()]|\([^()]*\))*)\)|\[([^\[\]]*)\]")
_WITH_UNIT = re.compile(r"([-+\N{MINUS SIGN}.,\d][-+\d\s.,;eEdD]*?)(?<=[\d.])\s?([^-+\d\s.,;].*)")
_SYMBOLS = re.compile(r"[^-\d\s.,·*^/()²³]+")  # of which a unit consists
_SI = {"SI", "N", "m", "Nm", "s", "Ns", "Nms", "kg", "rad"}
_BEFORE_UNIT = re.compile(r" in |[ _,/]+")
# The sizes of units by their spellings, in lower case and without separators. If a spelling has
# two meanings, such as "kn", the first holds unless the dimension is known.
_SIZES = {
    "": {"": 1.0},
    "time": {
        "s sec secs second seconds": 1.0,
        "ms msec millisecond milliseconds": 1e-3,
        "min minutes": 60.0,
        "h hr hrs hours": 3600.0,
        "days": 86400.0,
    },
    "length": {
        "m metre metres meter meters": 1.0,
        "cm centimetres centimeters": 1e-2,
        "mm millimetres millimeters": 1e-3,
        "ft feet foot '": 0.3048,
        "in inch inches": 0.0254,
        "yd": 0.9144,
        "fathom fathoms": 1.8288,
        "km": 1e3,
    },
    "angle": {
        "rad radian radians": 1.0,
        "mrad": 1e-3,
        "deg degs degree degrees degt degreetrue degreestrue grad": radians(1.0),
    },
    "mass": {"kg": 1.0, "t te mt tonne tonnes": 1e3, "lb lbs": 0.45359237},
    "force": {
        "n": 1.0,
        "kn": 1e3,
        "mn": 1e6,
        "kgf": 9.80665,
        "tf te tonnes t": 9806.65,
        "lbf": 4.4482216,
        "kip kips": 4448.2216,
    },
    "speed": {
        "m/s m/sec ms ms1 mps metersecond1 metres/second meters/second": 1.0,
        "cm/s cms cms1": 1e-2,
        "km/h km/hr kmh kph km/hour kilometres/hour kilometers/hour": 1 / 3.6,
        "kn kt kts knot knots": KNOT,
        "mph miles/hour": 0.44704,
        "ft/s feet/second": 0.3048,
    },
    "acceleration": {"m/s2": 1.0, "cm/s2": 1e-2, "mm/s2": 1e-3, "g": 9.80665},
    "moment": {"nm": 1.0, "nmm": 1e-3, "knm": 1e3, "mnm": 1e6},
    "angular speed": {"rad/s": 1.0, "deg/s": radians(1.0), "rpm": radians(6.0)},
    "power": {"w": 1.0, "kw": 1e3, "mw": 1e6},
    "angular acceleration": {"deg/s2": radians(1.0)},
    "angle per speed": {"deg/m/s": radians(1.0)},
    "stress": {"pa n/m2": 1.0, "kpa": 1e3, "mpa n/mm2": 1e6, "gpa": 1e9, "ksi": 6.894757e6},
    "inertia": {"kgm2": 1.0, "tm2": 1e3},
    "volume": {"m3": 1.0, "ft3": 0.3048**3},
    "density": {"kg/m3": 1.0, "t/m3 g/cm3": 1e3, "lb/ft3 pcf": 16.018463},
    "mass per length": {"kg/m": 1.0, "t/m": 1e3},
    "life": {"years": 1.0, "months": 1 / 12},
    "money": {"eur €": 1.0, "keur": 1e3, "meur": 1e6},
    "other money": {"usd $ gbp nok": 1.0},
    "metric, long or short tons": {"ton tons": 1.0},
    "fraction": {"fraction 1": 1.0, "% percent pct": 0.01},
    "frequency": {"hz 1/s": tau, "rad/s": 1.0},
    "time in a year": {"h h/a h/yr h/year hr/yr hours/year": 1.0},
    "corrosion": {"mm/year mm/yr mm/a": 1.0},
}
_UNITS = [
    (spelling, dimension, size)
    for dimension, sizes in _SIZES.items()
    for spellings, size in sizes.items()
    for spelling in spellings.split(" ")
]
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
    """Return the factor from SI to a unit such as "deg" or "MN m"."""
    return 1 / next(iter(_meanings(unit).values()))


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
    return next((meaning for meaning in _meanings(unit).items() if meaning[0] in _FROUDE), None)


def frequency_unit(unit: str) -> float | None:
    """Return the factor from a unit of frequency to rad/s, None for any other unit."""
    return _meanings(unit).get("frequency")


def froude_factor(unit: str, scale: float, density_ratio: float = 1.0) -> float:
    """Return the factor from model scale to full scale for a quantity in a known unit."""
    length, density = next(_FROUDE[kind] for kind in _meanings(unit) if kind in _FROUDE)
    return scale**length * density_ratio**density


def unit_factor(written: str, wanted: str) -> float | None:
    """Return the factor from one unit to another, or None if they are not of one dimension."""
    given, sizes = _meanings(written), _meanings(wanted)
    return next((given[kind] / size for kind, size in sizes.items() if kind in given), None)


def conversion(written: str, wanted: str) -> float | None:
    """Return the factor from the unit that a user wrote to that of an input, or None.

    An input without a unit takes per cent. One with mixed or composite SI units, such as a
    stiffness matrix, takes any SI units.
    """
    if factor := unit_factor(written, wanted.strip("-") or "fraction"):
        return factor
    are_si = all(set(_SYMBOLS.findall(unit) or "?") <= _SI for unit in (written, wanted))
    is_same = _plain(written) == _plain(wanted)
    is_free = written == "SI" or not (is_unit(wanted) or written[:1].isdigit())
    return 1.0 if is_same or (are_si and is_free) else None


def number_and_unit(text: str) -> tuple[str, str]:
    """Split a text such as "6.5 ft", "30°" or "0 0 -14 m". Any other text has an empty unit."""
    match = len(text) < 1000 and _WITH_UNIT.fullmatch(text)
    return (match[1], match[2]) if match and is_made_of_units(match[2]) else (text, "")


def is_made_of_units(text: str) -> bool:
    """Return whether a text is a known unit, or a product or quotient of such units."""
    symbols = _SYMBOLS.findall(text)
    return bool(symbols) and (is_unit(text) or all(s in _SI or is_unit(s) for s in symbols))


def is_unit(text: str) -> bool:
    """Return whether a text is a known unit."""
    return any(_meanings(text))


@shared_results(1024)
def _meanings(unit: str) -> dict[str, float]:
    """Return the size of a unit for each dimension that it may have."""
    plain = _plain(unit)
    # The table ignores case, and has these prefixes as mega.
    milli = 1e-9 if plain.startswith(("mN", "mW")) else 1.0
    return {kind: size * milli for spelling, kind, size in _UNITS if spelling == plain.lower()}


def _plain(unit: str) -> str:
    """Return a unit without separators and superscripts."""
    plain = re.sub(r"[\s·.*^()_⁻\N{MINUS SIGN}-]", "", re.sub("[°º]", "deg", unit))
    return plain.translate(str.maketrans("¹²³", "123"))


def split_unit(heading: str, unit_of: UnitOf = lambda name: None) -> tuple[str, str]:
    """Split a heading into name and unit.

    Brackets at its end hold a unit, as in `Surge (m)`, but `T[1]` has none. If `unit_of` knows the
    name, a unit of the right dimension may also stand without brackets or within the name:
    `Hs in ft`, `wave_height_ft`, `wind (kn) at 100 m`.
    """
    heading = " ".join(heading.split())
    splits = []
    for match in _BRACKETS.finditer(heading):
        name, unit = heading[: match.start()].rstrip(" _"), (match[1] or match[2] or "").strip()
        if match.end() == len(heading) and not unit.isdigit():
            return name, unit
        splits.append((name + heading[match.end() :], unit))
    splits += [(heading[: m.start()], heading[m.end() :]) for m in _BEFORE_UNIT.finditer(heading)]
    for name, unit in splits:
        if is_unit(unit) and not unit.isdigit() and unit_factor(unit, unit_of(name) or ""):
            return name, unit
    return heading, ""
