"""Registry of the plausibility checks.

A check is a generator of sentences on what it found, registered with its code, its severity and
what to do.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

import numpy as np

from fowtio.alerts import WARNING, Alert, severity_of


class Inaccuracy(NamedTuple):
    """A finding that a limit of the model can make some `channels` wrong.

    Without a `remedy`, that of the check applies.
    """

    rank: str | float
    text: str
    remedy: str | None = None
    channels: Sequence[str] = ()


Finding = str | tuple[str | float, str] | tuple[str | float, str, str] | Inaccuracy
"""A sentence, or the first fields of an `Inaccuracy`.

The rank is a severity, or the estimated `Alert.effect`, from which the severity follows.
"""


@dataclass(frozen=True)
class PlausibilityCheck:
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


CHECKS: dict[str, list[PlausibilityCheck]] = {  # by subject, with the arguments of its checks
    "input": [],  # model
    "rotor": [],  # model; only notes unless a load case has wind
    "hydrodyn": [],  # model, the HydroDyn file that it was read from
    "site": [],  # model, site
    "settings": [],  # settings, operating points
    "lowest_wind": [],  # model, operating point with the lowest wind speed
    "point": [],  # model, operating point
    "cases": [],  # model, all load cases
    "case": [],  # model, load case
    "case_settings": [],  # model, load case, settings
    "loads": [],  # model, result of a load case
}


def check(subject: str, code: str, remedy: str, severity: str = WARNING) -> Callable:
    """Return a decorator that registers a check under a subject of `CHECKS`.

    The check is a generator of findings. `code` identifies the alerts that they become, and
    `remedy` and `severity` apply unless a finding has its own.
    """

    def register(find: Callable[..., Iterator[Finding]]) -> Callable[..., Iterator[Finding]]:
        CHECKS[subject].append(PlausibilityCheck(code, severity, remedy, find))
        return find

    return register


def run_checks(
    subject: str, arguments: tuple[Any, ...], cases: Sequence[str], codes: Sequence[str] = ()
) -> list[Alert]:
    """Run the `CHECKS` of a subject on its `arguments`, and return their findings as alerts.

    `cases` names the load cases that the alerts concern. `codes`, if given, selects the checks.
    """
    alerts = []
    for registered in CHECKS[subject]:
        if codes and registered.code not in codes:
            continue
        with np.errstate(all="ignore"):
            for finding in registered.find(*arguments):
                parts = (registered.severity, finding) if isinstance(finding, str) else finding
                rank, text, remedy, channels = Inaccuracy(*parts)
                effect = None if isinstance(rank, str) else float(rank)
                alerts.append(
                    Alert(
                        severity=str(rank) if effect is None else severity_of(effect),
                        code=registered.code,
                        message=text,
                        remedy=registered.remedy if remedy is None else remedy,
                        states=tuple(cases),
                        effect=effect,
                        channels=tuple(channels),
                    )
                )
    return alerts
