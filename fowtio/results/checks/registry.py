"""Registry of the plausibility checks.

A check is a generator of findings. It is registered with its code, its severity and what to do.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import KW_ONLY, dataclass
from typing import Any

import numpy as np

from fowtio.alerts import WARNING, Alert, severity_of


@dataclass(frozen=True)
class Finding:
    """What a check has found; see `Alert` for the attributes.

    Without a `severity`, the `effect` decides on it. Without either, and without a `remedy`, those
    of the check apply.
    """

    kind: str
    message: str
    _: KW_ONLY
    severity: str | None = None
    effect: float | None = None
    size: float = 0.0
    remedy: str | None = None
    channels: Sequence[str] = ()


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

    def alert(self, finding: Finding, cases: Sequence[str]) -> Alert:
        """Return a finding of this check as an alert on the named load cases."""
        effect = None if finding.effect is None else float(finding.effect)
        return Alert(
            severity=finding.severity or (self.severity if effect is None else severity_of(effect)),
            code=self.code,
            kind=finding.kind,
            message=finding.message,
            remedy=self.remedy if finding.remedy is None else finding.remedy,
            states=tuple(cases),
            effect=effect,
            size=float(finding.size),
            channels=tuple(finding.channels),
        )


CHECKS: dict[str, list[PlausibilityCheck]] = {  # by subject, with the arguments of its checks
    "input": [],  # model
    "rotor": [],  # model; only notes unless a load case has wind
    "hydrodyn": [],  # model, the HydroDyn file that it was read from
    "site": [],  # model, site
    "settings": [],  # settings, operating points
    "calm": [],  # model, operating point without wind, current and tide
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
            alerts += [registered.alert(finding, cases) for finding in registered.find(*arguments)]
    return alerts
