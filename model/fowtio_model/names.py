"""Short errors for a misspelt name or a value of the wrong type, with a suggestion."""

from __future__ import annotations

import difflib
import functools
import inspect
from collections.abc import Callable, Iterable, Mapping
from typing import Any

_MOST_LISTED = 12  # names; a longer list is not read


def nearest(word: str, known: Iterable[str]) -> str:
    """Return the hint "did you mean X?" for a misspelt word; empty if no known word is close."""
    by_lower = {name.lower(): name for name in known}
    close = difflib.get_close_matches(word.lower(), by_lower, n=1)
    return f"did you mean {by_lower[close[0]]}?" if close else ""


def suggestion(word: str, known: Iterable[str]) -> str:
    """Return the names that end with a word, the `nearest` one, or the first of the known ones."""
    names = list(known)
    longer = [name for name in names if name.lower().endswith(str(word).lower())]
    if 1 < len(longer) <= _MOST_LISTED:
        return f"did you mean one of {', '.join(longer)}?"
    more = f" and {len(names) - _MOST_LISTED} more" if len(names) > _MOST_LISTED else ""
    return nearest(str(word), names) or f"the names are {', '.join(names[:_MOST_LISTED])}{more}"


def require_known_keywords(
    function: Callable, given: Iterable[str], synonyms: Mapping[str, str] | None = None
) -> None:
    """Raise TypeError with a suggestion if a function or class lacks one of some keywords.

    `synonyms` gives the advice for names that users know from elsewhere.
    """
    parameters = inspect.signature(function).parameters
    if any(parameter.kind is parameter.VAR_KEYWORD for parameter in parameters.values()):
        return
    advice = {name.lower(): text for name, text in (synonyms or {}).items()}
    for name in given:
        if name not in parameters:
            hint = suggestion(name, parameters)
            if name.lower() in advice:
                hint = f"use {advice[name.lower()]}"
            raise TypeError(f"{function.__name__} has no argument {name!r}; {hint}") from None


def explains_mistakes[Class: type](**synonyms: str) -> Callable[[Class], Class]:
    """Return a decorator for a dataclass that users make, which explains its TypeErrors.

    These come from a misspelt keyword, or from a text in place of a number. The `synonyms` are the
    names of study files, each with the keyword that replaces it in Python.
    """

    def decorate(cls: Class) -> Class:
        initialise = cls.__init__  # type: ignore[misc]

        @functools.wraps(initialise)
        def explained(self: Any, *args: Any, **values: Any) -> None:
            try:
                initialise(self, *args, **values)
            except TypeError:
                require_known_keywords(cls, values, synonyms)
                _require_numbers(cls, values)
                raise

        cls.__init__ = explained  # type: ignore[misc]
        return cls

    return decorate


def _require_numbers(cls: type, values: Mapping[str, Any]) -> None:
    """Raise TypeError for a text in a field that takes only numbers."""
    for name, parameter in inspect.signature(cls).parameters.items():
        is_number = set(str(parameter.annotation).split(" | ")) <= {"float", "int", "None"}
        if is_number and isinstance(text := values.get(name), str):
            raise TypeError(f"{name} is the text {text!r}, expected a number") from None
