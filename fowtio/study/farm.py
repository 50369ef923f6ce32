"""The floaters of a study with several, their shared moorings and their own winds."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import combinations
from math import dist
from pathlib import Path

from fowtio.formats.deck.farm import FARM_SUFFIX, FarmDeck, read_farm_deck
from fowtio.study.load_cases import TURBULENCE
from fowtio.study.schemas.kinds import FILE, TEXT, number
from fowtio.study.schemas.schema import Contents, TableSchema, Value, entries, entry

_SAME_PLACE = 1.0  # m between two floaters


@dataclass(frozen=True, kw_only=True)
class FloaterEntry:
    """A row of table FLOATERS."""

    name: str = entry("Floater", TEXT, "name; row N is TurbineN in the shared moorings")
    x: float = entry("X", number("m"), "position of the floater's origin")
    y: float = entry("Y", number("m"), "position of the floater's origin")
    heading: float = entry(
        "Heading", number("deg"), "direction of its x axis, counter-clockwise from +x", 0.0
    )
    deck: Path | None = entry("FloaterDeck", FILE, "OpenFAST primary file; -: Deck", None)
    line: int = 0


@dataclass(frozen=True, kw_only=True)
class WindEntry:
    """A row of table WINDS; None keeps the value of the load case."""

    case: str = entry("Case", TEXT, "name of the load case")
    floater: str = entry("Floater", TEXT, "name of the floater")
    wind_speed: float | None = entry(
        "WindSpeed",
        number("m/s", minimum=0),
        "wind speed at the floater's hub; -: as in the load case",
        None,
    )
    turbulence: str | float | None = entry(
        "Turbulence", TURBULENCE, "class or intensity, 0 for none; -: as in the load case", None
    )
    wind_heading: float | None = entry(
        "WindDir", number("deg"), "wind direction; -: as in the load case", None
    )
    line: int = 0


@dataclass(frozen=True, eq=False, kw_only=True)
class FarmLayout:
    """The floaters of a study, and the FAST.Farm deck that places them, if any."""

    floaters: tuple[FloaterEntry, ...]
    mooring: Path | None
    winds: tuple[WindEntry, ...] = ()
    deck: FarmDeck | None = None


FARM = (
    Value("SharedMooring", "shared_mooring", FILE, "MoorDyn file of several floaters", None),
    TableSchema("NFloaters", "floaters", "FLOATERS", entries(FloaterEntry)),
    TableSchema("NWinds", "winds", "WINDS", entries(WindEntry)),
)


def deck_layout(path: Path) -> FarmLayout:
    """Return the turbines of a FAST.Farm deck, named T1, T2, ...; raise FormatError."""
    deck = read_farm_deck(path)
    floaters = (
        FloaterEntry(name=f"T{k}", x=float(x), y=float(y), deck=file)
        for k, ((x, y), file) in enumerate(zip(deck.position, deck.decks, strict=True), start=1)
    )
    return FarmLayout(floaters=tuple(floaters), mooring=deck.mooring, deck=deck)


def read_layout(contents: Contents) -> FarmLayout | None:
    """Return the floaters of a farm, or None if the study has a single floater.

    `contents` is the parsed study file, in which problems are noted. If its Deck is absent or a
    FAST.Farm deck, it is replaced there by the deck of the first floater.
    """
    path = contents["deck"]
    floaters = contents.rows("floaters", FloaterEntry)
    mooring = contents["shared_mooring"]
    farm_deck = None
    if path is not None and path.suffix.lower() == FARM_SUFFIX:
        if floaters:
            contents.problem(
                "floaters", "the FAST.Farm deck has the positions; remove table FLOATERS"
            )
        layout = deck_layout(path)
        floaters = layout.floaters
        mooring = mooring or layout.mooring
        farm_deck = layout.deck
        path = None  # the first floater's deck takes its place below

    if not floaters:
        for key, name in (("shared_mooring", "SharedMooring"), ("winds", "table WINDS")):
            # Another problem with these inputs may have hidden the floaters.
            if contents[key] and contents.is_valid("floaters", "deck"):
                contents.problem(key, f"{name} needs floaters: add table FLOATERS")
        return None

    contents.values["deck"] = path or floaters[0].deck
    _check_floaters(contents, floaters)
    winds = contents.rows("winds", WindEntry)
    _check_winds(contents, winds, [floater.name for floater in floaters])
    return FarmLayout(floaters=floaters, mooring=mooring, winds=winds, deck=farm_deck)


def _check_floaters(contents: Contents, floaters: Sequence[FloaterEntry]) -> None:
    """Note invalid or repeated names, and floaters at the same position, in the `contents`."""
    for floater in floaters:
        if not re.fullmatch(r"[\w-]+", floater.name):
            text = f"the name {floater.name!r} may have only letters, digits, _ and -"
            contents.problem("floaters", text, floater.line)
    for one, other in combinations(floaters, 2):
        if one.name.lower() == other.name.lower():
            contents.problem("floaters", f"two floaters are named {one.name}", other.line)
        elif dist((one.x, one.y), (other.x, other.y)) < _SAME_PLACE:
            text = f"floaters {one.name} and {other.name} are at the same position"
            contents.problem("floaters", text, other.line)


def _check_winds(
    contents: Contents, winds: Sequence[WindEntry], floater_names: Sequence[str]
) -> None:
    """Note the rows of table WINDS that repeat another, or name an unknown load case or floater.

    Names are checked only against tables without a problem, because faulty rows have
    been dropped from the others.
    """
    cases = dict.fromkeys(row["name"] for row in contents["cases"])
    seen = set()
    for wind in winds:
        if wind.case not in cases and contents.is_valid("cases"):
            text = f"no load case {wind.case!r}; table LOAD CASES has {', '.join(cases) or 'none'}"
            contents.problem("winds", text, wind.line)
        if wind.floater not in floater_names and contents.is_valid("floaters"):
            text = f"no floater {wind.floater!r}; the floaters are {', '.join(floater_names)}"
            contents.problem("winds", text, wind.line)
        if (wind.case, wind.floater) in seen:
            contents.problem("winds", f"two winds of {wind.floater} in {wind.case!r}", wind.line)
        seen.add((wind.case, wind.floater))
