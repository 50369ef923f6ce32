"""The life, stress and frequency margin of the tower of a design variant."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.lifetime.fatigue.basis import basis_alerts
from fowtio.lifetime.fatigue.members import fatigue_life
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.fatigue.study import with_section
from fowtio.lifetime.fatigue.tower import tower_stations
from fowtio.lifetime.fatigue.verdicts import frequency_criterion
from fowtio.lifetime.load_table import LoadTable
from fowtio.progress import log
from model.conventions import HOURS_PER_YEAR
from model.dynamics.settings import Settings
from model.loads.fatigue import RAINFLOW
from model.loads.statistics import Statistics, stack

_WHOLE_YEAR = 0.95  # of its hours; the rest may be calm air or standstill


class TowerAssessment(NamedTuple):
    """The criteria of `fowtio loads` for one tower; NaN where they cannot be evaluated."""

    tower_mass: float = np.nan
    tower_life: float = np.nan
    weakest_height: float = np.nan
    tower_utilisation: float = np.nan
    frequency_margin: float = np.nan


TOWER_UNITS = dict(zip(TowerAssessment._fields, ("kg", "years", "m", "-", "-"), strict=True))


def assess_tower(
    model: Model,
    cases: Sequence[LoadCase],
    statistics: Sequence[Statistics],
    settings: Settings,
    fatigue: FatigueSettings,
) -> TowerAssessment:
    """Evaluate all stations of a tower from the `statistics` of each load case, with resultants."""
    fatigue = with_section(fatigue, model)
    if fatigue.method == RAINFLOW and not settings.rainflow:
        fatigue = replace(fatigue, method=settings.del_method)
    loads = LoadTable(
        model=model, settings=settings, cases=tuple(cases), statistics=stack(statistics)
    )
    stations = tower_stations(loads, fatigue)
    margin = frequency_criterion(loads, fatigue.frequency_margin).value
    assessment = TowerAssessment(
        tower_mass=model.tower.mass,
        tower_utilisation=max(station.stress_utilisation for station in stations),
        frequency_margin=np.nan if margin is None else margin / 100,
    )
    if not loads.hours.any() or basis_alerts(cases):
        return assessment
    weakest = max(stations, key=lambda station: station.damage.total.max())
    life = fatigue_life(weakest.damage, fatigue.design_factor)
    return assessment._replace(tower_life=life, weakest_height=weakest.height)


def warn_of_doubtful_life(cases: Sequence[LoadCase]) -> None:
    """Log a warning if the load cases give no life, or do not make up a year."""
    hours = sum(case.hours for case in cases)
    if not hours:
        log.warning("No load case has hours, so the life of the tower is NaN.")
    elif objections := basis_alerts(cases):
        log.warning(f"The life of the tower is NaN. {objections[0].message}")
    elif hours < _WHOLE_YEAR * HOURS_PER_YEAR:
        log.warning(
            f"The load cases have {hours:g} of the {HOURS_PER_YEAR:g} hours of a year. The life of"
            " the tower lacks the damage of the others."
        )
