"""A few load cases that stand for the fatigue of all."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.load_cases import dominant_sea
from fowtio_model.loads.lifetime import Damage

_SAMPLES = 12


def fatigue_samples(cases: Sequence[LoadCase], damages: Sequence[Damage]) -> dict[int, float]:
    """Return the indices of a dozen load cases that stand for the damage of all, with their hours.

    The load cases are ordered by wind speed and wave period, and are drawn at equal steps of their
    share in the `damages` of some parts. Each sample then stands for an equal share. Together they
    have the hours of all, so only ratios of their damage are those of all load cases.
    """
    rows = [k for k, case in enumerate(cases) if case.hours]
    if len(rows) <= _SAMPLES:
        return {k: cases[k].hours for k in rows}
    rows.sort(key=lambda k: (cases[k].wind_speed, dominant_sea(cases[k]).peak_period or 0.0))
    by_part = np.array([damage.by_case[rows, damage.total.argmax()] for damage in damages]) + 1e-300
    share = (by_part / by_part.sum(axis=1, keepdims=True)).mean(axis=0)

    steps = (np.arange(_SAMPLES) + 0.5) / _SAMPLES
    drawn, counts = np.unique(np.searchsorted(np.cumsum(share), steps), return_counts=True)
    hours = np.array([cases[k].hours for k in rows])
    weights = counts * hours[drawn] / share[drawn]
    weights *= hours.sum() / weights.sum()
    return {rows[k]: float(weight) for k, weight in zip(drawn, weights, strict=True)}
