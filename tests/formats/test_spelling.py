"""fowtio reads the spellings of input files as OpenFAST does.

The expected values are the stored answers of OpenFAST 5.0; see validation/tools/spelling.py.
"""

from dataclasses import fields, is_dataclass
from numbers import Number

import numpy as np
import pytest

from fowtio.errors import FormatError
from fowtio.formats.deck.deck import read_deck
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.formats.openfast.input import InputFile
from validation.tools.spelling import (
    ALTERED,
    OTHER,
    REFUSED,
    SAME,
    respelt,
    spellings,
    stored_answers,
    write_deck,
)

VARIANTS = {variant.name: variant for variant in spellings()}
ANSWERS = stored_answers()
DELIBERATE = "fowtio refuses this"  # as the message of such a refusal says
REFUSED_KINDS = set()


def numbers_in(value):
    """Yield all numbers of a value, without the lines of files and the notes on them."""
    if isinstance(value, Number | np.ndarray):
        yield np.ravel(value).tolist()
    elif isinstance(value, tuple | list):
        for item in value:
            yield from numbers_in(item)
    elif is_dataclass(value) and not isinstance(value, InputFile):
        for item in fields(value):
            if item.name not in ("notes", "misplaced", "replaced"):
                yield from numbers_in(getattr(value, item.name))


def values_of(primary, file):
    """Return the numbers of a deck, with those of the `file` if the deck reads it on demand."""
    deck = read_deck(primary)
    parts = [deck, deck.wind]
    if file.startswith("hydro/") or file == "HydroDyn.dat":
        parts.append(deck_hydro(deck))
    if file.startswith(("Aero", "Airfoil")):
        parts.append(deck.read_aerodynamics())
    return list(numbers_in(parts))


@pytest.fixture(scope="module")
def fowtio_answer(tmp_path_factory):
    """Return a function that gives fowtio's answer to a variant, and the message of a refusal."""
    folder = tmp_path_factory.mktemp("spelling")
    write_deck(folder)
    unchanged = {}

    def answer(variant):
        if variant.file not in unchanged:
            unchanged[variant.file] = values_of(folder / variant.primary, variant.file)
        try:
            with respelt(folder, variant) as primary:
                values = values_of(primary, variant.file)
        except FormatError as error:
            return REFUSED, str(error)
        if values == unchanged[variant.file]:
            return SAME, ""
        if variant.plainly_altered:
            with respelt(folder, variant, variant.plainly_altered) as primary:
                if values == values_of(primary, variant.file):
                    return ALTERED, ""
        return OTHER, ""

    return answer


def test_every_variant_has_an_answer_of_openfast():
    assert list(ANSWERS) == list(VARIANTS)
    assert sum(answer in (SAME, ALTERED) for answer in ANSWERS.values()) >= 200


@pytest.mark.parametrize("name", VARIANTS)
def test_a_spelling_means_what_it_means_to_openfast(fowtio_answer, name):
    answer, message = fowtio_answer(VARIANTS[name])
    if ANSWERS[name] == REFUSED:
        # fowtio reads by names, for the sake of other versions. It must then find the same values.
        assert answer in (REFUSED, SAME)
    elif name.rpartition(": ")[2] in REFUSED_KINDS and answer == REFUSED:
        assert DELIBERATE in message
    else:
        assert (answer, message) == (ANSWERS[name], "")
        assert answer != OTHER
