"""Units that a title, a comment or a description states in words, and what they belong to."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from fowtio.formats.units import is_made_of_units, is_unit, unit_factor

_WORD = re.compile(  # with the further factors of a unit such as "kN m s/rad"
    r"""(?:/\([^()]*\)|[^\s,;:=()\[\]"|#!])+(?: [ms](?:\^?-?[123²³])?\b(?:/[\w^]+)?)*"""
)
_DATE_FORMAT = re.compile(r"(?i)\b(y+|d+|h+)\W?mm\b|\bmm\W(d+|ss|y+)\b|(?<=[a-z]{3})\(s\)")
_INTRODUCTION = re.compile(r"(?i)(\bin|\bunits?|[(\[:=;])[\s,\"]*$")
_QUANTITY = re.compile(r"\d[-\s,;]?$")  # before a unit, as in "10 m" and "10-min"
_SCALE = re.compile(r"(?<=[(\[])(?:x ?)?(1000|1e[36]|10\^[36]) (?=\w+[)\]])")  # as in "(1000 kg)"
_LIST = re.compile(r"((?:\b\w+(?:,? and|,) )+)\w+ $")  # as in "X, Y and Z"
_SYNONYMS = {
    " per ": "/",
    r"metric ton(ne)?s?": "tonnes",
    r"\b(US|U\.S\.|[Ii]mperial|English) (customary|units)": "feet",
}
_END_OF_UNIT = re.compile(r"\s*([.,;:)\]\"]|$)| (and|for|at|above|below|of|from|--+)\b")
_DISTINCT = re.compile(
    r"ft|FT|[Ff]eet|FEET|inches|fathoms|[Kk]nots|KNOTS|kts|cm|\w+/\w+|[mk]ph|\w*i?met(er|re)s"
    r"|radians|tonnes|tons|lbs|kips"
)
"""Units that cannot be another word, so that they need no introduction."""
_GENERAL = re.compile(
    r"(?i)((all|are|given|units?|values|everything|heights|lengths|speeds|angles|masses) ?)*"
)


class Mention(NamedTuple):
    """A unit within a text.

    Attributes
    ----------
    sign : str
        What introduces it: "in", a bracket or another sign. It may be empty.
    subjects : tuple of str
        The phrases that it may belong to, such as "wave height" and "height".
    is_last : bool
        Whether it ends the text.
    """

    line: int
    unit: str
    sign: str
    subjects: tuple[str, ...] = ()
    is_last: bool = False


class UnitConflict(ValueError):
    """The unit of a column or an entry is doubtful because of a `mention`."""

    def __init__(self, name: str, mention: Mention, other: str) -> None:
        super().__init__(f"{name} may be in {other} or in {mention.unit}")
        self.mention = mention


def mentions(line: int, text: str) -> Iterator[Mention]:
    """Yield the units in a text, such as those of "wind (knots), wave heights in ft".

    A unit behind a number belongs to that number, and is passed over.
    """
    text = _SCALE.sub(r"\1", _DATE_FORMAT.sub("", text[:1000]))
    for pattern, word in _SYNONYMS.items():
        text = re.sub(pattern, word, text)
    label = re.match(r"\W*(\w+)\s*(?:[:;=]| - )", text)  # as in "WSPD: wind speed (knots)"
    found: list[Mention] = []
    for match in _WORD.finditer(text):
        unit, before = match[0].rstrip("."), text[: match.start()]
        if unit == "MM" or not is_made_of_units(unit) or _QUANTITY.search(before):
            continue
        is_last = not re.search(r"\w", text[match.end() :])
        introduction = _INTRODUCTION.search(before) or (is_last and re.search("(,) $", before))
        sign = introduction[1].lower() if introduction else ""
        clause = before[: introduction.start()] if introduction else ""
        # After one unit, a text may name more, as in "(kN, kN m)" and "from ft to m".
        if found and before.endswith((f"{found[-1].unit}, ", f"{found[-1].unit},")):
            sign, clause = found[-1].sign, ""
        is_introduced = sign or (found and before.endswith(" to "))
        is_whole = _END_OF_UNIT.match(text, match.start() + len(unit))
        if _DISTINCT.fullmatch(unit) or (is_introduced and is_whole):
            words = re.findall(r"\w+", re.split(r"[,;:(\[]", clause)[-1])
            subjects = [" ".join(words[-count:]) for count in (3, 2, 1)]
            if sign == "in" and (listed := _LIST.search(clause)):
                subjects += re.findall(r"\w+", listed[1])
            found.append(Mention(line, unit, sign, tuple(subjects), is_last))
    if label and len(found) == 1 and found[0].sign:
        found = [found[0]._replace(subjects=(label[1], *found[0].subjects))]
    yield from found


def stated_unit(
    name: str, own: str, usual: str | None, texts: Sequence[Mention], means: Callable[[str], bool]
) -> str:
    """Return the unit of a column or an entry: its `own`, or else that which the `texts` give it.

    `usual` is the unit that it has by default, if that is known. `means` tells whether a phrase
    names it.

    Raises
    ------
    UnitConflict
        A text gives it a second unit. Or it has none, and a text has another of its dimension.
    """
    reference = own or usual

    def factor(mention: Mention, unit: str) -> float | None:
        if re.search("N|SI", unit) and not is_unit(
            unit
        ):  # a matrix, or a composite unit such as N m/rad
            return 1e3 if re.search("[kM]N|kip|lbf", mention.unit) else None
        is_force = mention.unit == "kN" != unit and unit_factor(unit, "m/s")  # and not knots
        return None if is_force else unit_factor(mention.unit, unit)

    similar = [m for m in texts if reference is None or factor(m, reference)]
    named = [m for m in similar if any(means(s) or means(s.removesuffix("s")) for s in m.subjects)]
    unit = own or (named[0].unit if named else "")
    if own:
        general = (m for m in similar if m.sign in ("in", "unit", "units", ":") and _is_general(m))
        doubts = [*named, *general]
    elif named:  # a text may go on to say that the values were converted
        loose = (m for m in similar if m.line == named[0].line and not m.sign)
        doubts = [*named, *loose]
    else:
        doubts = [m for m in similar if usual and not _is_another_quantity(m.unit, usual)]
    for mention in doubts:
        if factor(mention, unit or usual or "") != 1:
            raise UnitConflict(name, mention, unit or usual or "")
    return unit


def _is_general(mention: Mention) -> bool:
    """Return whether a unit is stated for everything, as in "all heights in feet"."""
    return any(_GENERAL.fullmatch(subject) for subject in mention.subjects[:1])


def _is_another_quantity(unit: str, usual: str) -> bool:
    """Return whether a unit without a subject hardly means a column, as hours do not mean Tp."""
    is_time = (unit_factor(unit, "s") or 0) >= 60 or usual == "h"
    return is_time or unit == "km" or bool(unit_factor(unit, "%"))
