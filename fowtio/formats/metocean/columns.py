"""Columns of metocean records.

What quantity a heading means, in which unit, and what of a value is believable.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from math import tau

from fowtio.formats.units import from_si, split_unit
from fowtio_model.reuse import shared_results


@dataclass(frozen=True, kw_only=True)
class MetoceanQuantity:
    """A quantity of a metocean record.

    Attributes
    ----------
    patterns : tuple of str
        Regular expressions of headings (whole, lower case, words separated by single blanks).
    unit : str
        SI unit.
    low, high : float
        Plausible range, SI.
    """

    patterns: tuple[str, ...]
    unit: str
    low: float
    high: float
    what: str


_HEIGHT = r"( (at )?\d+(\.\d+)? ?(m|ft)?( height)?)?"
QUANTITIES = {
    "wind_speed": MetoceanQuantity(
        patterns=(
            rf"u\d*{_HEIGHT}",
            rf"ws\d*{_HEIGHT}",
            "wspd",
            "wind",
            r"ff\d*",
            r"w\d+",
            r"wnd",
            rf"(\d+[ -]?h(ou)?r )?(mean |hub |average )*wind ?speed( mean| avg)?{_HEIGHT}",
            r"[uv] ?hub",
            r"uw",
            r"wind_?speed_?\d*m?",
        ),
        unit="m/s",
        low=0.0,
        high=80.0,
        what="wind speed",
    ),
    "significant_height": MetoceanQuantity(
        patterns=(
            "(wave ?)?hs",
            "hm0",
            "swh",
            "wvht",
            "vhm0",
            "h ?1/3",
            "(combined |total )?significant (wave )?height.*",
            "sea surface wave significant height",
            "wave ?height",
            "hsig",
        ),
        unit="m",
        low=0.0,
        high=35.0,
        what="significant wave height",
    ),
    "peak_period": MetoceanQuantity(
        patterns=(
            "(wave ?)?tp",
            "dpd",
            "pp1d",
            "vtpk",
            "peak (wave |spectral )?period",
            "(wave |spectral )?peak period",
            "dominant (wave )?period",
            "sea surface wave period at variance spectral density maximum",
            "tpeak",
        ),
        unit="s",
        low=0.5,
        high=40.0,
        what="peak period",
    ),
    "zero_crossing_period": MetoceanQuantity(
        patterns=(
            "(wave ?)?tz",
            "t02",
            "tm0?2",
            "mp2",
            "vtm02",
            "apd",
            "zero[ -]?(up|down)?[ -]?crossing (wave )?period",
            "mean zero.*period",
            "sea surface wave mean period .* second frequency moment",
        ),
        unit="s",
        low=0.5,
        high=40.0,
        what="zero-up-crossing period",
    ),
    "wind_deviation": MetoceanQuantity(
        patterns=(
            f"(std|sigma( ?u)?){_HEIGHT}",
            f"wind ?speed ?(std|sd|sigma){_HEIGHT}",
            "standard deviation( of wind speed)?",
            "ws ?std",
        ),
        unit="m/s",
        low=0.0,
        high=20.0,
        what="standard deviation of the wind speed",
    ),
    "wind_heading": MetoceanQuantity(
        patterns=(
            r"wd(ir)? ?\d*m?",
            r"dd\d*|d\d{2,3}",
            r"wind (from |to |coming from |going to )?dir(ection)?.*",
            r"wind_?dir(ection)?.*",
        ),
        unit="rad",
        low=-tau,
        high=2 * tau,
        what="wind direction",
    ),
    "wave_heading": MetoceanQuantity(
        patterns=(
            "mwd",
            "mdir",
            "dirm",
            "vmdr",
            "thq",
            "pdir|dirp",
            "wavedir.*",
            r"(mean |peak )?(sea surface )?wave (from |to |coming from |going to )?dir(ection)?.*",
            "(wave ?)?dp",
            "vped",
            "dir",
        ),
        unit="rad",
        low=-tau,
        high=2 * tau,
        what="wave direction",
    ),
}
QUANTITIES |= {
    "energy_period": replace(
        QUANTITIES["peak_period"],
        patterns=(
            "te|v?tm-?10|(wave )?energy period",
            "mwp|(mean )?wave period",  # as ERA5 and Open-Meteo call it
            "sea surface wave mean period .* inverse frequency moment",
        ),
        what="energy period",
    ),
    "mean_period": replace(
        QUANTITIES["peak_period"],
        patterns=(
            "t01|v?tm0?1|mp1|mean absolute period",
            "sea surface wave mean period .* first frequency moment",
        ),
        what="mean period Tm01",
    ),
}
_PARTITIONS = {"wind_sea": "(wind ?(sea|waves?)|sea|ww)", "swell": "((total )?swell ?1?|sw1?)"}
QUANTITIES |= {
    f"{part}_{name}": replace(
        QUANTITIES[total],
        patterns=tuple(
            form
            for pattern in (*QUANTITIES[total].patterns, *more)
            for form in (f"{words} ?({pattern})", f"({pattern}) ?(of )?{words}")
        ),
        what=f"{QUANTITIES[total].what} of the {part.replace('_', ' ')}",
    )
    for part, words in _PARTITIONS.items()
    for name, total, more in (
        ("height", "significant_height", ("height",)),
        ("period", "peak_period", ()),
        ("heading", "wave_heading", ("(mean |from |to )*direction",)),
    )
}
QUANTITIES |= {
    "turbulence_intensity": MetoceanQuantity(
        patterns=(f"(ti|turbulence( intensity)?){_HEIGHT}",),
        unit="fraction",
        low=0.0,
        high=1.0,
        what="turbulence intensity",
    ),
    "current_speed": MetoceanQuantity(
        patterns=(
            f"(surface |ocean )?cur(rent)? ?(speed|spd|velocity)?{_HEIGHT}",
            "cspd",
            "cs",
            "sea water speed",
        ),
        unit="m/s",
        low=0.0,
        high=10.0,
        what="current speed",
    ),
    "current_heading": replace(
        QUANTITIES["wave_heading"],
        patterns=(
            "(surface |ocean )?cur(rent)? ?(from |to )?dir(ection)?.*",
            "cdir",
            "sea water (velocity )?(from|to) direction",
        ),
        what="current direction",
    ),
}
HEADINGS = tuple(name for name in QUANTITIES if name.endswith("heading"))
_PARTITION = re.compile(r"swell|wind ?(sea|waves?)")
_NO_BEARING = re.compile(r"\b(spread(ing)?|spr|width|std|sd|sigma|deviation|cartesian)\b")
_NO_SENSE = re.compile(r"\b(relative|respect|ref\w*|\d+) to\b|\bfrom (true |grid )?(north|n)\b")
_OF_DIRECTION = re.compile(
    r"\b(true|north|n|from|coming|going|to|towards?|clockwise|cw|nautical|meteorological"
    r"|oceanographic)\b|[,.()]"
)
_TOWARDS = re.compile(r"\b(to|towards?|going to|propagation|oceanographic)\b")
_SENSES = {
    "to": r"\b(towards?|go(ing|es)? to|propagation|oceanographic)\b|\(to\)",
    "from": r"\b(com(ing|es?) from|meteorological convention)\b|\(from\)",
}
_FROM = re.compile(r"\b(from|coming|meteorological)\b|^mwd$|^wdir$|^vmdr$")


def split_heading(heading: str) -> tuple[str, str]:
    """Return the name in a heading, in lower case with single blanks, and its unit."""
    name, unit = split_unit(heading, unit_of_quantity)
    return plain_name(name), unit


def plain_name(name: str) -> str:
    """Return a name in lower case, with single blanks between its words."""
    name = name.removesuffix("_0")  # MHKiT appends the index of the location
    return " ".join(name.replace("_", " ").lower().split())


def unit_of_quantity(name: str) -> str | None:
    """Return the SI unit of the quantity with a name, or None if there is no such quantity."""
    return next((QUANTITIES[quantity].unit for quantity in _named(plain_name(name))), None)


def meaning_of(name: str) -> object:
    """Return one value for all names of a quantity, such as "Hs" and "wave height"."""
    return quantities_of(name) or name.lower()


def quantities_of(heading: str) -> list[str]:
    """Return the quantities that a heading may mean; more than one if it is ambiguous."""
    return _named(split_heading(heading)[0])


@shared_results(1024)
def _named(name: str) -> list[str]:
    quantities = [key for key, pattern in _patterns().items() if pattern.fullmatch(name)]
    # `HEADINGS` are the quantities that are directions. "Wave direction spread" is none of them.
    quantities = [key for key in quantities if not (key in HEADINGS and _NO_BEARING.search(name))]
    # Wind sea and swell are partitions of the total sea. A column that names one must not be taken
    # for the total sea. For other columns, a matching partition is only preferred.
    if _PARTITION.search(name) and "combined" not in name:
        return [key for key in quantities if key.startswith(tuple(_PARTITIONS))]
    return [key for key in quantities if key.startswith(tuple(_PARTITIONS))] or quantities


@shared_results(1)
def _patterns() -> dict[str, re.Pattern[str]]:
    return {key: re.compile("|".join(q.patterns)) for key, q in QUANTITIES.items()}


def measurement_height(heading: str) -> float | None:
    """Return the height or depth [m] in a heading, such as "U10" or "wind at 90 m"."""
    match = re.search(r"(\d+(?:\.\d+)?) ?(m|ft)?( height)?$", split_heading(heading)[0])
    return float(match[1]) / from_si(match[2] or "m") if match else None


def direction_sense(heading: str) -> str:
    """Return whether a heading says where a direction comes from or goes to.

    Returns
    -------
    str
        "from", "to" or "".
    """
    name, unit = split_heading(heading)
    # Phrases such as "relative to" and "from north" say nothing about the sense.
    text = _NO_SENSE.sub("", f"{name} {unit.lower()}")
    if _TOWARDS.search(text):
        return "to"
    return "from" if _FROM.search(text) or _FROM.search(name) else ""


def stated_sense(heading: str, texts: Iterable[str]) -> str:
    """Return "from" or "to" if the clauses of some texts say that of a column of directions."""
    name, kind = split_heading(heading)[0], QUANTITIES[quantities_of(heading)[0]].what.split()[0]
    senses = set()
    for clause in (clause for text in texts for clause in re.split(r"[;.] ", text.lower())):
        kinds = re.findall("wind|wave|current", clause)
        is_meant = "direction" in clause and (kind in kinds or not kinds)
        if is_meant or re.match(rf"\W*{re.escape(name)}\b", clause):
            senses |= {sense for sense, words in _SENSES.items() if re.search(words, clause)}
    return senses.pop() if len(senses) == 1 else ""


def angle_unit(unit: str) -> str:
    """Return the unit of a compass bearing without its qualifiers, as in "deg N, coming from"."""
    return _OF_DIRECTION.sub("", unit.lower()).strip()
