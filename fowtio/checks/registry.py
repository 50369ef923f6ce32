"""Registry of the plausibility checks.

A check is a generator of sentences on what it found, registered with its code, its severity and
what to do.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np

from fowtio.alerts import Alert

Finding = str | tuple[str, str] | tuple[str, str, str]
"""A sentence, or a severity and a sentence, or these and a remedy of its own."""


@dataclass(frozen=True)
class Check:
    """A registered check.

    Attributes
    ----------
    code, severity, remedy : str
        See `Alert`.
    find : callable
        Gives the findings.
    """

    code: str
    severity: str
    remedy: str
    find: Callable[..., Iterator[Finding]]


SUBJECTS = ("input", "site", "model", "point", "state", "loads")
CHECKS: dict[str, list[Check]] = {subject: [] for subject in SUBJECTS}


def check(subject: str, code: str, severity: str, remedy: str) -> Callable:
    """Return a decorator that registers a check.

    Parameters
    ----------
    subject : str
        What it is called with: "input" deck and coefficients, "site" these and a site, "model" a
        model, "point" a model and an operating point, "state" a model and a state, "loads" a model
        and the loads of a state.
    code, severity, remedy : str
        See `Alert`; a finding can have a severity of its own.
    """

    def register(find: Callable[..., Iterator[Finding]]) -> Callable[..., Iterator[Finding]]:
        CHECKS[subject].append(Check(code, severity, remedy, find))
        return find

    return register


def run_checks(subject: str, arguments: tuple[Any, ...], states: Sequence[str]) -> list[Alert]:
    """Return the alerts of all checks of a subject.

    Parameters
    ----------
    subject : str
        See `check`.
    arguments : tuple
        Of the checks.
    states : sequence of str
        Names of the states that the alerts concern.
    """
    out = []
    for known in CHECKS[subject]:
        with np.errstate(all="ignore"):
            for finding in known.find(*arguments):
                parts = (known.severity, finding) if isinstance(finding, str) else finding
                severity, text, remedy = (*parts, known.remedy)[:3]
                out.append(
                    Alert(
                        severity=severity,
                        code=known.code,
                        message=text,
                        remedy=remedy,
                        states=tuple(states),
                    )
                )
    return out
