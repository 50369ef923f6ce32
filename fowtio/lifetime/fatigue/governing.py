"""Alerts of a lifetime, merged and related to the load cases that govern."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace

import numpy as np

from fowtio.alerts import (
    INFO,
    WARNING,
    Alert,
    by_severity,
    counted,
    notes_of,
    similar,
    without_values,
)
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.operating_point import operating_points
from fowtio.lifetime.fatigue.basis import listed_cases
from fowtio.lifetime.fatigue.results import LifetimeLoads
from fowtio.lifetime.load_cases import load_case_label, within_turbine_data


def governing_cases(study: LifetimeLoads) -> dict[str, LoadCase]:
    """Return the load cases with a design extreme or with most damage of a part, by name."""
    design, found = study.design, []
    if design.design_cases:
        loaded = np.abs(design.extreme).max(axis=0)
        found = [design.cases[r][k] for k, r in enumerate(design.governing) if loaded[k]]
    damages = [study.tower.by_case[:, study.worst]]
    damages += [each.damage.by_case[:, each.worst] for each in study.lines]
    found += [study.loads.cases[int(damage.argmax())] for damage in damages if damage.any()]
    return {case.name: case for case in found}


def lifetime_alerts(study: LifetimeLoads) -> tuple[Alert, ...]:
    """Return the errors and warnings of all load cases, with similar ones merged."""
    found = [alert for alert in study.loads.alerts if alert.severity != INFO]
    known = {(alert.code, without_values(alert.message)) for alert in found}
    broken = [
        alert
        for alert in (study.moorings.broken_alerts if study.moorings else ())
        if (alert.code, without_values(alert.message.partition(": ")[2])) not in known
    ]
    merged = merged_alerts(found, governing_cases(study))
    return tuple(by_severity([*study.site_alerts, *merged, *_first_of_similar(broken)]))


def _first_of_similar(alerts: Iterable[Alert]) -> Iterator[Alert]:
    """Yield one of the alerts that differ in names and numbers only, with their count."""
    for first, *more in similar(alerts):
        text = f" ({len(more)} more like this one)" if more else ""
        yield replace(first, message=first.message + text)


def merged_notes(alerts: Iterable[Alert]) -> tuple[str, ...]:
    """Return the first of the notes that differ only in their numbers, and how many there are."""
    groups = defaultdict(list)
    for note in notes_of(alerts):
        groups[without_values(note)].append(note)
    return tuple(
        first if not more else f"{first} ({counted(len(more), 'further note')} like this one)"
        for first, *more in groups.values()
    )


def assumption_alerts(study: LifetimeLoads) -> Iterator[Alert]:
    """Yield warnings about settings that make a design load too small or a life too long."""
    if reduced := [s for s in study.loads.cases if 0 < s.safety < 1]:
        text = f"Safety is below 1 in {listed_cases(reduced)}, which reduces the design loads."
        remedy = "Give the whole factor, such as 1.35, or 0 for fatigue only."
        yield Alert(severity=WARNING, code="safety_factor", message=text, remedy=remedy)
    for name in ("uls_factors", "als_factors", "capacity_factor") if study.moorings else ():
        value = np.array(getattr(study.settings, name))
        if value > 1 if name == "capacity_factor" else value.min() < 1:
            text = f"--{name.replace('_', '-')} is {value}, which reduces the utilisation."
            remedy = "Give load factors of 1 or more, and a capacity factor of 1 or less."
            yield Alert(severity=WARNING, code="safety_factor", message=text, remedy=remedy)
    for message, remedy in _unconservative(study) if study.has_verdict else ():
        yield Alert(severity=WARNING, code="fatigue_assumption", message=message, remedy=remedy)


def _unconservative(study: LifetimeLoads) -> Iterator[tuple[str, str]]:
    settings = study.loads.settings
    first = within_turbine_data(study.loads.model, study.loads.cases[:1])[0]
    modes = operating_points(study.loads.model, first, settings)[0].modes
    tower = dict(zip(modes.names, modes.frequency / (2 * np.pi), strict=True)).get("tower_fa1", 0.0)
    if "tower_fa1" not in study.loads.model.tower_modes:
        yield "The tower is rigid, so its resonance does no damage.", "Set DOFs to 7 or more."
    elif tower > max(settings.frequencies, default=settings.frequency_high or np.inf):
        text = f"The tower mode at {tower:.2f} Hz lies above the frequency grid"
        yield f"{text}, so its resonance does no damage.", "Raise FreqMax."
    for name in ("design_factor", "mooring_factor", "rope_factor", "concentration"):
        if (value := getattr(study.settings, name)) is not None and value < 1:
            text = f"--{name.replace('_', '-')} is {value:g}, which lengthens the fatigue life."
            yield text, "Give a factor of 1 or more."
    if unknown := [line for line in study.strengths if line.curve is None]:
        names = ", ".join(line.name for line in unknown)
        text = f"Line {names} has no fatigue verdict: no curve is known for {unknown[0].label}."
        yield text, "Give Slope and K of its T-N curve in a table (--strength)."
    if unused := [s for s in study.loads.cases if not s.hours and not s.safety]:
        text = f"Neither fatigue nor extremes include {listed_cases(unused)}."
        yield text, "Give Hours or Safety, or remove the rows."


def merged_alerts(alerts: Iterable[Alert], governing: dict[str, LoadCase]) -> Iterator[Alert]:
    """Yield one of the alerts that differ in names and numbers only, with the load cases of all.

    The message says how many of the governing load cases, given by name, it concerns.
    """
    for group in similar(alerts):
        names = tuple(dict.fromkeys(name for alert in group for name in alert.states))
        concerned = [name for name in names if name in governing]
        shown = [a for a in group if set(a.states) & governing.keys()] or group
        worst = max(shown, key=lambda a: _numbers(a.message))
        if not names:
            yield worst
        elif not concerned and worst.code == "inflow":
            yield replace(worst, states=names)
        elif not concerned:
            text = f"{worst.message} This concerns no governing load case."
            yield replace(worst, message=text, states=names)
        else:
            example = next(name for name in worst.states if name in governing)
            such = ", such as" if len(concerned) > 1 else ":"
            text = (
                f"{worst.message} This concerns {len(concerned)} of "
                f"{counted(len(governing), 'governing load case')}{such} "
                f"{load_case_label(governing[example])}."
            )
            yield replace(worst, message=text, states=names)


def _numbers(message: str) -> list[float]:
    """Return the numbers of a message; the larger ones are the worse in most checks."""
    plain = re.sub(r"'[^']*'", "", message).replace("−", "-")
    return [float(text) for text in re.findall(r"-?\d+(?:\.\d+)?", plain)]
