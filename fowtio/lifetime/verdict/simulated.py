"""Nonlinear simulations of the load cases that can change the design verdict."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

import numpy as np

from fowtio.alerts import WARNING, Alert, first_few, with_count
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import assemble_model
from fowtio.analysis.model import Model
from fowtio.analysis.simulation import simulated_extremes
from fowtio.errors import FowtioError, ModelError
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.load_cases import for_extremes, within_turbine_data
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.strength import LineStrength
from fowtio.lifetime.streaming import Work, solve_rows
from fowtio.lifetime.verdict.bounds import SimulatedCase, at_worst, utilisations, widened
from fowtio.lifetime.verdict.deficits import DEFICITS, FAILED_SIMULATION, warned
from fowtio.progress import RESULT, log
from model.dynamics.settings import Settings

MOST_CASES = 8  # that are simulated
_RECORDS = 2  # that a round adds to a load case
# These are fractions of the distance of an extreme from the mean.
_LINEAR_ERROR = 0.2  # of a load case without a known deficit
_SCATTER, _STALL_SCATTER = 0.2, 0.6  # two standard deviations of one record
_IN_WIND, _IN_CALM_AIR = 80.0, 15.0  # s on one core for a record of an hour


class SimulatedExtreme(NamedTuple):
    """The extreme of a channel in a simulated load case, in SI units without factors."""

    unit: str
    case: LoadCase
    linear: float
    nonlinear: float


def largest_simulated(simulated: Mapping[LoadCase, SimulatedCase]) -> dict[str, SimulatedExtreme]:
    """Return the extremes of each channel in the simulated load case in which it is largest."""
    extremes: dict[str, SimulatedExtreme] = {}
    for case, (_, linear, nonlinear) in simulated.items():
        for k, name in enumerate(linear.names):
            new = SimulatedExtreme(linear.units[k], case, linear.largest[k], nonlinear.largest[k])
            extremes[name] = max(new, extremes.get(name, new), key=lambda e: abs(e.nonlinear))
    return extremes


def with_simulations(
    loads: LoadTable,
    settings: FatigueSettings,
    strengths: Sequence[LineStrength],
    work: Work,
    *,
    design_fails: bool = False,
) -> tuple[LoadTable, dict[LoadCase, SimulatedCase]]:
    """Simulate the most critical load cases in rounds, until no criterion can change its verdict.

    In the resulting table, each extreme is the larger of the linear and the simulated one.

    Raises
    ------
    ModelError
        No load case has a safety factor.
    """
    if not loads.has_design_cases:
        raise ModelError("--simulate needs a load case with Safety above 0")
    ropes = [line.index for line in strengths if line.is_rope]
    linear = loads.statistics
    records: dict[LoadCase, list[np.ndarray]] = {}
    simulated: dict[LoadCase, SimulatedCase] = {}
    while critical := critical_cases(loads, settings, strengths, simulated, design_fails):
        tasks = [
            (case, seed + 1)
            for case in dict.fromkeys(critical.values())
            for seed in range(len(records.setdefault(case, [])), settings.simulations)[:_RECORDS]
        ]
        _announce(critical, tasks, loads.settings.duration)
        simulate = partial(_record, loads.model, loads.settings, linear.names)
        files = work.files(tasks, loads.model, loads.settings, linear.names)
        results = work.run(simulate, tasks, files, "%d of %d records", [1] * len(tasks))
        for (case, _), result in zip(tasks, results, strict=True):
            if "failure" in result:
                loads = _with_failure(loads, case, str(result["failure"]))
            else:
                records[case].append(result["extremes"])

        failed = warned(loads, (FAILED_SIMULATION,))
        for case in (c for c in dict.fromkeys(critical.values()) if c.name not in failed):
            own = linear.take(loads.cases.index(case))
            lowest, highest = np.mean(records[case], axis=0)
            nonlinear = replace(own, extreme=highest - own.mean, extreme_below=own.mean - lowest)
            simulated[case] = SimulatedCase(len(records[case]), own, nonlinear)
            loads = _with_extremes(loads, case, simulated[case], ropes, work)
    failed = warned(loads, (FAILED_SIMULATION,))
    return loads, {case: run for case, run in simulated.items() if case.name not in failed}


def critical_cases(
    loads: LoadTable,
    settings: FatigueSettings,
    strengths: Sequence[LineStrength],
    simulated: Mapping[LoadCase, SimulatedCase],
    design_fails: bool = False,
) -> dict[str, LoadCase]:
    """Return the load case to simulate next, for each criterion whose verdict can still change.

    If there is none from the start, the load case of the largest utilisation is simulated.
    A design that fails must be changed anyway, so only its known deficits are then settled.
    """
    failed = warned(loads, (FAILED_SIMULATION,))
    counts = np.array([simulated[c].records if c in simulated else 0 for c in loads.cases])
    # A shutdown is a simulation already.
    is_open = np.array([not case.shutdown and case.name not in failed for case in loads.cases])
    is_open &= counts < settings.simulations
    if len(simulated) + len(failed) >= MOST_CASES:
        is_open &= counts > 0

    # The verdict takes the mean of at most N records. After n of them, the others move that mean by
    # the scatter of one record times √(1/n - 1/N).
    variance_ratio = 1 / counts.clip(1) - 1 / max(settings.simulations, 1)
    narrowing = (counts > 0) * np.sqrt(variance_ratio.clip(0))
    errors = np.where(counts, _SCATTER * narrowing, _LINEAR_ERROR)
    worst = at_worst(loads, simulated)
    if not design_fails:
        worst = widened(worst, 1 + errors)
    for deficit in (d for d in DEFICITS if d.shakes_tower_top and d.cases(loads)):
        stalls = np.isin(
            [case.name for case in loads.cases], [c.name for c in deficit.cases(loads)]
        )
        worst = widened(worst, 1 + _STALL_SCATTER * narrowing * stalls, deficit)

    stated, upper = (utilisations(table, settings, strengths) for table in (loads, worst))
    candidates = {name: values * is_open for name, values in upper.items()}
    critical = []
    for name, values in stated.items():
        # Further records can lower a simulated extreme, but never a linear one.
        lower = np.where(is_open & (counts > 0), 2 * values - upper[name], values)
        if lower.max() <= 1 < candidates[name].max():
            critical.append(name)
    if not (critical or simulated or failed) and is_open.any():
        critical = [max(candidates, key=lambda name: candidates[name].max())]
    return {name: loads.cases[candidates[name].argmax()] for name in critical}


def _announce(
    critical: Mapping[str, LoadCase], tasks: Sequence[tuple[LoadCase, int]], duration: float
) -> None:
    """Say what the next round simulates, why, and how long its records of a duration [s] take."""
    seconds = sum(_IN_WIND if case.wind_speed else _IN_CALM_AIR for case, _ in tasks)
    minutes = with_count(max(round(seconds * duration / 3600 / 60), 1), "minute")
    names = first_few(dict.fromkeys(case.name for case, _ in tasks))
    log.log(
        RESULT,
        f"Simulating {with_count(len(tasks), 'record')} of {names} for the"
        f" {', '.join(critical).lower()}. This takes about {minutes} of processor time.",
    )


def _record(
    model: Model, settings: Settings, names: Sequence[str], task: tuple[LoadCase, int]
) -> dict[str, np.ndarray]:
    """Return the "extremes" (2, channels) of one seed of a load case, or else its "failure"."""
    case, seed = task
    try:
        cases, _ = within_turbine_data(model, [for_extremes(case)])
        (result,) = solve_cases(assemble_model(model, cases, settings))
        return {"extremes": simulated_extremes(result, names, seed)}
    except FowtioError as error:
        return {"failure": np.array(str(error))}


def _with_failure(loads: LoadTable, case: LoadCase, reason: str) -> LoadTable:
    alert = Alert(
        severity=WARNING,
        code=FAILED_SIMULATION,
        message=f"The verdict does not use the simulation, because {reason.rstrip('.')}.",
        remedy="Simulate the load case with fowtio openfast.",
        states=(case.name,),
    )
    return replace(loads, alerts=(*loads.alerts, alert))


def _with_extremes(
    loads: LoadTable, case: LoadCase, run: SimulatedCase, ropes: Sequence[int], work: Work
) -> LoadTable:
    """Return a table in which a load case has the larger of its linear and simulated extremes."""
    (row,) = solve_rows(
        loads.model, [for_extremes(case)], loads.settings, ropes, work, simulated=run.nonlinear
    )
    if row.statistics is None:
        return _with_failure(loads, case, row.failure)
    statistics, index = loads.statistics, loads.cases.index(case)
    larger = row.statistics.select(statistics.names)
    above, below = statistics.extreme.copy(), statistics.extreme_below.copy()
    above[index], below[index] = larger.extreme, larger.extreme_below
    statistics = replace(statistics, extreme=above, extreme_below=below)
    return replace(loads.with_loads_at_extremes(case, row), statistics=statistics)
