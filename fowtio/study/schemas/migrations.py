"""Former spellings in users' input files, which every later release reads.

The schemas, and with them the manual and the written files, know only the present spellings.
"""

from __future__ import annotations

from typing import NamedTuple

ENTRY, COLUMN, UNIT = "name of an entry", "name of a column", "unit of a column"


class Migration(NamedTuple):
    """One former spelling, which may be in upper or lower case.

    Attributes
    ----------
    place : str
        `ENTRY`, `COLUMN`, `UNIT`, or the name of the entry or column whose value it is.
    present : str
        Empty for an entry that has no effect any more.
    """

    place: str
    former: str
    present: str


MIGRATIONS = (
    Migration(ENTRY, "DirectLin", ""),
    Migration(COLUMN, "State", "Case"),
    Migration(UNIT, "- or %", "%"),
    Migration("Method", "cobyla", "slopes"),
)
_PRESENT = {(item.place, item.former.lower()): item.present for item in MIGRATIONS}


def migrated(place: str, written: str) -> str:
    """Return the present spelling of a word in a file; see `Migration`."""
    return _PRESENT.get((place, written.lower()), written)
