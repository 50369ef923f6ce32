"""The option --read, which says what each of several coefficient files does not state."""

import re
from collections.abc import Sequence
from math import isfinite
from typing import Any

import typer

from fowtio_model.names import suggestion

_WORDS = ("body", "draught", "frequency")
_POSITIVE = ("length", "density", "gravity", "depth")
_LISTS = ("point", "crest", "volume", "mass", "centre")  # joined bodies have a value each
_NAMES = (*_POSITIVE, *_LISTS, *_WORDS, "repair")


def reader_options(texts: Sequence[str], count: int) -> list[dict[str, Any]]:
    """Return the reader's options for each of `count` files, from texts such as "2:length=10"."""
    options: list[dict[str, Any]] = [{} for _ in range(count)]
    for text in texts:
        match = re.fullmatch(r"\s*([0-9]+):\s*(\w+)\s*=(.+)", text)
        if match is None or not 1 <= int(match[1]) <= count:
            raise _refusal(f"{text!r} needs a file's number from 1 to {count}, as in 2:length=10")
        number, name, value = match.groups()
        options[int(number) - 1][name] = _value(name, value.strip())

    for of_file in options:
        if ("mass" in of_file) != ("centre" in of_file):
            raise _refusal("mass and centre belong together")
        if "mass" in of_file:
            of_file["weight"] = of_file.pop("mass"), of_file.pop("centre")
    return options


def _value(name: str, text: str) -> str | bool | float | list[float]:
    if name not in _NAMES:
        raise _refusal(f"there is no setting {name!r}; {suggestion(name, _NAMES)}")
    if name in _WORDS:
        return text
    if name == "repair":
        if text.lower() not in ("true", "false"):
            raise _refusal(f"repair is true or false, not {text!r}")
        return text.lower() == "true"

    try:
        numbers = [float(word) for word in re.split(r"[\s,;]+", text)]
    except ValueError:
        raise _refusal(f"{name} needs numbers, not {text!r}") from None
    if name in _LISTS:
        return numbers
    if len(numbers) > 1 or not numbers[0] > 0 or not (isfinite(numbers[0]) or name == "depth"):
        raise _refusal(f"{name} needs one number above 0, not {text!r}")
    return numbers[0]


def _refusal(reason: str) -> typer.BadParameter:
    return typer.BadParameter(reason, param_hint="--read")
