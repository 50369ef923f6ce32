"""The cells of tables: how a line is split, what is a number, and what is a missing value."""

from __future__ import annotations

import csv
import re
from collections.abc import Sequence

import numpy as np

from fowtio.formats.units import is_unit, number_and_unit

UNSTORED = "=?"  # stands for a formula without a stored value
MISSING = frozenset(("", "-", "--", "–", "nan", "-nan", "na", "n/a", "nat", "null", "none", "mm"))
REMARKS = re.compile(
    r"(remark|comment|note|description|source|reference|bemerkung|kommentar|remarque)\w*( ?\d)?"
    r"|(no|nr)\.?|id|index|#|station",
    re.IGNORECASE,
)
"""Headings of columns that change no result."""
TOTAL = re.compile(
    r"((\S+ ){0,2}(sum|(sub-?)?total|(zwischen)?summe)( \S+){0,2}"
    r"|all|cum\w*|gesamt|σ|\N{N-ARY SUMMATION})\W*",
    re.IGNORECASE,
)
SPREADSHEET_ERROR = re.compile(r"#[A-Z/0]+[!?]?")  # such as #N/A and #DIV/0!
_NINES = (99.0, 99.9, 99.99, 999.0, 999.9, 999.99, 9999.0, 9999.9, 9999.99, 99999.0, 999999.0)
_LIMITS = (32767.0, 32768.0, 1e20, 1e30, 1e36, 9.969209968386869e36, 9.9e37, 3.4028235e38)
CODES = tuple(sign * code for code in (*_NINES, *_LIMITS) for sign in (1, -1))
"""Numbers that loggers and data providers write for a missing value."""
_GAP = 0.1  # of a code and of the range of the other values, by which it lies outside that range
_REACH = 10.0  # factor on the extremes of a channel, within which a value can be true

TIME_STAMP = re.compile(
    r"(?:\d\d?[-./ ](?:\d\d?|[^\W\d]{3,9})[-./ ]\d{2,4} )?"  # of any order, so this is not read
    r"((\d{4}[-/]\d\d[-/]\d\d[T ])?\d\d?:\d\d:\d\d([.,]\d+)?( ?[AaPp][Mm])?(Z|[-+]\d\d:?\d\d)?)"
    r"|(?P<minutes>\d\d?:\d\d[.,]\d+)"  # as Excel shows a time with fractions of seconds
)
SPACES = " \N{NO-BREAK SPACE}\N{NARROW NO-BREAK SPACE}"  # which may separate thousands
_NUMBER = re.compile(
    r"[-+\N{MINUS SIGN}]?(\d+([\xa0\u202f]\d{3})*(\.\d*|,\d+)?|[.,]\d+)([eEdD][-+]?\d+)?"
)
_GROUPED = r"[-+]?[1-9]\d{{0,2}}\{}\d{{3}}"  # with the decimal sign or the separator of thousands


def split(line: str, separator: str) -> list[str]:
    """Return the cells of a line, keeping quoted cells whole. A lone quotation mark is text."""
    if '"' not in line or line.count('"') % 2 or len(line) > csv.field_size_limit():
        return line.split() if separator == " " else list(map(str.strip, line.split(separator)))
    if separator == " ":
        line = re.sub(r'("[^"]*")|\t', lambda match: match[1] or " ", line)
    cells = csv.reader([line.strip(" ")], delimiter=separator, skipinitialspace=True)
    return list(map(str.strip, next(cells)))


def is_value(cell: str) -> bool:
    """Return whether a cell is a number, with any decimal sign and unit, or a time stamp."""
    if _NUMBER.fullmatch(cell) or TIME_STAMP.fullmatch(cell):
        return True
    digits, unit = number_and_unit(cell)
    return is_unit(unit) and bool(_NUMBER.fullmatch(digits))


def is_missing(cell: str) -> bool:
    """Return whether a cell of measured data is empty, or marks a missing value by a word."""
    return cell.lower() in MISSING or bool(SPREADSHEET_ERROR.fullmatch(cell))


def is_code(values: np.ndarray, codes: Sequence[float] = CODES) -> np.ndarray:
    """Return which values (n,) are one of the `codes`, in single precision."""
    with np.errstate(over="ignore"):
        return np.isin(values.astype(np.float32), np.array(codes, dtype=np.float32))


def outlying_codes(values: np.ndarray, codes: Sequence[float] = CODES) -> np.ndarray:
    """Return which measured values (n,) are `codes` that lie clearly outside all the others."""
    marked = is_code(values, codes)
    others = values[~marked & ~np.isnan(values)] if marked.any() else ()
    if len(others) < 2:
        return np.full(len(values), False)
    gap = np.maximum(values - np.max(others), np.min(others) - values)
    return marked & (gap > _GAP * np.maximum(np.abs(values), np.ptp(others)))


def can_be_true(values: np.ndarray, outlying: np.ndarray) -> np.ndarray:
    """Return which of the `outlying` values (n,) of an unknown quantity may have been measured.

    They have the sign and the order of magnitude of other values, or are a plateau at 99.
    """
    others = values[~outlying & ~np.isnan(values)]
    lowest, highest = _REACH * others.min(initial=0.0), _REACH * others.max(initial=0.0)
    has_plateau = outlying.mean() > 0.25 or not others.any()
    is_per_cent = (values > 0) & (values < 100)
    return outlying & (((lowest <= values) & (values <= highest)) | (has_plateau & is_per_cent))


def ambiguous_number(cells: str, usual_sign: str) -> str | None:
    """Return a cell such as "1.700" whose sign may separate thousands, if there is one.

    `cells` has one cell in each line. A sign is the decimal one if other numbers show this, and
    none shows the other sign. If no number shows any, the `usual_sign` of the file is.
    """

    def first(pattern: str) -> str | None:
        match = re.search(f"^{pattern}$", cells, re.MULTILINE)
        return match and match[0]

    signs = [sign for sign in ".," if sign in cells]
    shown = [s for s in signs if first(rf"(?!{_GROUPED.format(s)}$)[-+]?\d*\{s}\d+\S*(\s?%)?")]
    doubtful = [sign for sign in signs if (shown or [usual_sign]) != [sign]]
    return next(filter(None, (first(_GROUPED.format(s) + r"([.,]\d+)*") for s in doubtful)), None)
