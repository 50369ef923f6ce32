"""Texts of the terminal as a report words them."""

from __future__ import annotations

import re
from decimal import Decimal

_EXPONENTIAL = re.compile(r"(?<![\w./\\])(?<!\w-)\d(?:\.\d+)?e[-+−]\d\d+(?![\w/\\]|\.\w)")
_SUPERSCRIPT = str.maketrans("-0123456789", "⁻⁰¹²³⁴⁵⁶⁷⁸⁹")
_SPACE = "\N{NARROW NO-BREAK SPACE}"
_OPTION = r"(?<![\w-])--[a-z]"
_SENTENCE_END = re.compile(r"(?<=\.) (?=[A-Z-])")


def typeset_numbers(text: str) -> str:
    """Return a text with 29 500 for 2.95e+04 and 3 × 10⁻⁷ for 3e-07. File names are unchanged."""

    def typeset(found: re.Match[str]) -> str:
        mantissa, exponent = found[0].replace("−", "-").split("e")
        if -4 <= int(exponent) < 6:
            return f"{Decimal(mantissa).scaleb(int(exponent)):,f}".replace(",", _SPACE)
        return f"{mantissa}{_SPACE}×{_SPACE}10{str(int(exponent)).translate(_SUPERSCRIPT)}"

    return _EXPONENTIAL.sub(typeset, text)


def with_options(text: str) -> str:
    """Return the sentences of a text that name a command-line option."""
    return " ".join(s for s in _SENTENCE_END.split(text) if re.search(_OPTION, s))


def without_options(text: str) -> str:
    """Return a text without the parentheses and clauses that name a command-line option."""
    if not re.search(_OPTION, text):
        return text
    text = re.sub(rf" ?\([^()]*{_OPTION}[^()]*\)", "", text)
    sentences = []
    for sentence in _SENTENCE_END.split(text):
        if clauses := [c for c in sentence.split("; ") if not re.search(_OPTION, c)]:
            sentences.append("; ".join(clauses).removesuffix(".") + ".")
    return " ".join(sentences)
