"""Units that a title, a comment or a description states in words, and what they belong to."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from fowtio.formats.units import is_made_of_units, unit_factor

_WORD = re.compile(  # with the further factors of a unit such as "kN m s/rad"
    r"""(?:/\([^()]*\)|[^\s,;:=()\[\]"|#!])+(?: [ms](?:\^?-?[123²³])?\b(?:/[\w^]+)?)*"""
)
_DATE_FORMAT = re.compile(r"(?i)\b(y+|d+|h+)\W?mm\b|\bmm\W(d+|ss|y+)\b|(?<=[a-z]{3})\(s\)")
_INTRODUCTION = re.compile(r"(?i)(\bin|\bunits?|[(\[:=;])[\s,\"]*$")
_QUANTITY = re.compile(r"\d[- ]?$")  # before a unit, as in "10 m" and "10-min"
_END_OF_UNIT = re.compile(r"\s*([.,;:)\]\"]|$)| (and|for|at|above|below|of|from|--+)\b")
_DISTINCT = re.compile(
    r"ft|FT|[Ff]eet|FEET|inches|fathoms|[Kk]nots|KNOTS|kts|cm|\w+/\w+|[mk]ph|\w*i?met(er|re)s"
    r"|radians|tonnes|lbs|kips"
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
    """

    line: int
    unit: str
    sign: str
    subjects: tuple[str, ...] = ()


class UnitConflict(ValueError):
    """The unit of a column or an entry is doubtful because of a `mention`."""

    def __init__(self, name: str, mention: Mention, other: str) -> None:
        super().__init__(f"{name} may be in {other} or in {mention.unit}")
        self.mention = mention


def mentions(line: int, text: str) -> Iterator[Mention]:
    """Yield the units in a text, such as those of "wind (knots), wave heights in ft".

    A unit behind a number belongs to that number, and is passed over.
    """
    text = _DATE_FORMAT.sub("", text[:1000].replace(" per ", "/"))
    label = re.match(r"\W*(\w+)\s*(?:[:;=]| - )", text)  # as in "WSPD: wind speed (knots)"
    found: list[Mention] = []
    for word in _WORD.finditer(text):
        unit, before = word[0].rstrip("."), text[: word.start()]
        introduction = _INTRODUCTION.search(before)
        sign = introduction[1].lower() if introduction else ""
        # After one unit, a list may name more, as in "(kN, kN m)".
        is_listed = bool(found) and before.rstrip().endswith((f"{found[-1].unit},", " to"))
        is_whole = _END_OF_UNIT.match(text, word.start() + len(unit))
        is_stated = _DISTINCT.fullmatch(unit) or ((sign or is_listed) and is_whole)
        if is_stated and unit != "MM" and is_made_of_units(unit) and not _QUANTITY.search(before):
            clause = before[: introduction.start()] if introduction else ""
            words = re.findall(r"\w+", re.split(r"[,;:(\[]", clause)[-1])
            found.append(Mention(line, unit, sign, (*(" ".join(words[-n:]) for n in (3, 2, 1)),)))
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
