"""Plausibility checks of a study: after reading, after assembly and after solving.

Each module holds the checks of one subject, with the source or reason of each threshold beside it.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from fowtio.alerts import INFO, Alert, by_severity, require_plausible
from fowtio.checks import conditions, equilibrium, hull, moorings, results, site, turbine
from fowtio.checks.registry import run_checks
from fowtio.checks.results import require_stable
from fowtio.deck.deck import Deck
from fowtio.study.load_cases import SAME_SPEED
from model.hydro.coefficients import HydroCoefficients

if TYPE_CHECKING:
    from fowtio.analysis.analyse import StateLoads
    from fowtio.analysis.assembly import Assembly
    from fowtio.study.site import Site

__all__ = [
    "all_alerts",
    "check_input",
    "loads_alerts",
    "model_alerts",
    "require_stable",
    "site_alerts",
]
SUBJECTS = (turbine, hull, moorings, equilibrium, conditions, results, site)
"""Modules whose import registers their checks."""


def check_input(deck: Deck, hydro: HydroCoefficients) -> None:
    """Check deck and coefficients before a model is made of them.

    Raises
    ------
    CheckError
        For values that no floating turbine can have.
    """
    require_plausible(run_checks("input", (deck, hydro), ()), path=deck.path)


def site_alerts(deck: Deck, hydro: HydroCoefficients, site: Site) -> tuple[Alert, ...]:
    """Return how the water depth and hub height of a site differ from those of a deck.

    Raises
    ------
    CheckError
        The hull touches the seabed.
    """
    found = run_checks("site", (deck, hydro, site), ())
    require_plausible(found, path=site.path)
    return tuple(found)


def model_alerts(model: Assembly) -> tuple[Alert, ...]:
    """Return what is wrong, doubtful or left out in a model, before it is solved.

    Returns
    -------
    tuple of Alert
        Errors first.
    """
    out = run_checks("input", (model.deck, model.hydro), ())
    out += run_checks("model", (model,), ())
    for point in model.points:
        states = [
            s.name
            for s in model.states
            if abs(s.wind_speed - point.wind_speed) < SAME_SPEED
            and s.parked == point.operation.parked
        ]
        out += run_checks("point", (model, point), states or [point.label])
    for state in model.states:
        out += run_checks("state", (model, state), [state.name])
    return tuple(by_severity([*_merged(out), *_notes(model)]))


def loads_alerts(model: Assembly, loads: Iterable[StateLoads]) -> tuple[Alert, ...]:
    """Return what is wrong or doubtful in the results of states.

    Returns
    -------
    tuple of Alert
        Errors first.
    """
    out: list[Alert] = []
    for item in loads:
        out += run_checks("loads", (model, item), [item.state.name])
    return tuple(by_severity(_merged(out)))


def all_alerts(model: Assembly, loads: Iterable[StateLoads]) -> tuple[Alert, ...]:
    """Return the alerts of a model and of the results of its states, errors first."""
    return tuple(by_severity([*model.alerts, *loads_alerts(model, loads)]))


def _merged(alerts: Iterable[Alert]) -> list[Alert]:
    """Return alerts of one text as one, with all its states."""
    out: dict[tuple, list[str]] = {}
    for a in alerts:
        out.setdefault((a.severity, a.code, a.message, a.remedy), []).extend(a.states)
    return [
        Alert(severity=s, code=c, message=m, remedy=r, states=tuple(dict.fromkeys(states)))
        for (s, c, m, r), states in out.items()
    ]


def _notes(model: Assembly) -> list[Alert]:
    """Return what was noticed in reading, assumed in assembly, and what is not modelled."""
    deck = model.deck
    notes = [n if isinstance(n, Alert) else _note("assumption", n) for n in model.notes]
    notes = _folded(notes) + [_note("deck", str(note)) for note in deck.notes]
    return notes + [_note("not_modelled", f"Not modelled: {item}") for item in deck.not_modelled]


def _folded(notes: Sequence[Alert]) -> list[Alert]:
    """Return notes `source: text` with equal texts as one that names the first source."""
    sources: dict[Alert, list[str]] = {}
    for note in notes:
        source, colon, text = note.message.partition(": ")
        sources.setdefault(replace(note, message=text if colon else source), []).append(
            source if colon else ""
        )
    out = []
    for note, (first, *more) in sources.items():
        others = f" and {len(more)} more" if more else ""
        out.append(
            replace(note, message=f"{first}{others}: {note.message}" if first else note.message)
        )
    return out


def _note(code: str, text: str) -> Alert:
    if re.match(r"[a-z]+\b(?![./])", text):  # no file name
        text = text[0].upper() + text[1:]
    text += "" if text.endswith((".", "?")) else "."
    return Alert(severity=INFO, code=code, message=text)
