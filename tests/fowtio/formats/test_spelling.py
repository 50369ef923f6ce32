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
REFUSALS = {
    # A further column may mean that the file is another kind of WAMIT table.
    *(f"hydro/oc4.{suffix}: row: further number" for suffix in ("1", "3", "hst")),
    # HydroDyn stops at these rows without a message, and loses the rest of the matrix.
    "hydro/oc4.hst: row: comment above",
    "hydro/oc4.hst: row: attached comment",
    "MoorDyn.dat: rhoW: slash",  # MoorDyn ignores the line without a message
    "MAP.dat: line type: repeated",  # it is ambiguous
}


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


def reported(primary):
    return [entry.name for entry in read_deck(primary).not_modelled]


@pytest.fixture(scope="module")
def fowtio_answer(tmp_path_factory):
    """Return a function that gives fowtio's answer to a variant, and the message of a refusal."""
    folder = tmp_path_factory.mktemp("spelling")
    write_deck(folder)
    unchanged = {}

    def answer(variant):
        if variant.file not in unchanged:
            unchanged[variant.file] = values_of(folder / variant.primary, variant.file)
        reported_before = ANSWERS[variant.name] == OTHER and reported(folder / variant.primary)
        try:
            with respelt(folder, variant) as primary:
                values = values_of(primary, variant.file)
                # A further cell can be an input that fowtio does not model, and then reports.
                if ANSWERS[variant.name] == OTHER and reported(primary) != reported_before:
                    return OTHER, ""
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
@pytest.mark.extended
def test_a_spelling_means_what_it_means_to_openfast(fowtio_answer, name):
    answer, message = fowtio_answer(VARIANTS[name])
    if name in REFUSALS:
        assert ANSWERS[name] != REFUSED
        assert answer == REFUSED
        assert DELIBERATE in message
    elif ANSWERS[name] == REFUSED:
        # fowtio reads by names, for the sake of other versions. It must then find the same values.
        assert answer in (REFUSED, SAME)
    else:
        assert (answer, message) == (ANSWERS[name], "")
