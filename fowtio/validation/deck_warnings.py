"""The warnings about the deck that made a record, each of which may explain a difference.

`fowtio run` gives them for a deck's own load case. A validation repeats that load case under
another name, and for any number of decks.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from math import isclose, pi

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.openfast.output import primary_file
from fowtio.results.checks.inputs import deck_run_alerts
from fowtio.study.building.source import source_of
from fowtio.study.deck_case import condition_alert, departures, has_wind, turning_rotor
from fowtio.validation.results import Validation

_SAME_SPEED = 0.1 * pi / 30  # rad/s; a study may round the rotor speed
# The codes of the checks that find an input to which OpenFAST gives another meaning
_UNLIKE_OPENFAST = ("omit_contact", "input_order")


def deck_warnings(
    model: Model, case: LoadCase, comparison: Validation, of_model: Iterable[Alert]
) -> tuple[Alert, ...]:
    """Return how a model and a load case depart from the deck of the compared records.

    That deck lies beside the first record. Without it, a record of OpenFAST is taken to come from
    the model's own deck, possibly in other conditions. Other records, such as measured ones, have
    no deck. `of_model` are the alerts of the model in that load case.
    """
    source = source_of(model)
    if source is None:
        return ()
    alerts: list[Alert] = []
    deck = source.deck if "FAST" in comparison.description else None
    if beside := _deck_beside(comparison, source.deck):
        deck = beside
        alerts += _other_conditions(beside, case)
    if deck is None:
        return ()
    inputs = source.inputs if deck is source.deck else deck.not_modelled
    alerts += [*departures(deck, case), *deck_run_alerts(model, case, inputs)]
    alerts += (alert for alert in of_model if alert.code in _UNLIKE_OPENFAST)
    return tuple(replace(a, states=(case.name,)) for a in alerts if a.severity == WARNING)


def _deck_beside(comparison: Validation, own: Deck | None) -> Deck | None:
    """Return the deck beside the first record, if it can be read; `own` is not read again."""
    files = comparison.reference.files
    primary = primary_file(files[0]) if files else None
    if primary is None:
        return None
    if own is not None and primary.resolve() == own.path.resolve():
        return own
    try:
        return read_deck(primary)
    except FormatError:  # a copied folder of results often lacks shared files
        return None


def _other_conditions(deck: Deck, case: LoadCase) -> Iterator[Alert]:
    """Warn if a load case in calm air lacks the wind or the rotor speed of the run."""
    if case.wind_speed:
        return
    if has_wind(deck):
        text = f"The results lack all wind loads, because {deck.path.name} has wind (WindType)."
        yield condition_alert("no_wind", text, effect=1.0)
    elif rotor := turning_rotor(deck):
        speed = case.parked.rotor_speed if case.parked else 0.0
        if not isclose(speed, rotor.rotor_speed, abs_tol=_SAME_SPEED):
            text = (
                "The gyroscopic coupling of pitch and yaw differs, because the rotor turns at"
                f" {rotor.rotor_speed * 30 / pi:.3g} rpm in {deck.path.name}, but at"
                f" {speed * 30 / pi:.3g} rpm in the load case (RotSpeed)."
            )
            yield condition_alert("rotor_speed", text)
