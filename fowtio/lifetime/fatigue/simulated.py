"""Nonlinear simulations of the load cases that govern the design extremes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.errors import ModelError
from fowtio.lifetime.fatigue.deficits import FAILED_SIMULATION, cases_to_simulate
from fowtio.lifetime.fatigue.design_loads import DesignLoads
from fowtio.lifetime.load_cases import EXTRAPOLATED, for_extremes
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.streaming import Work, solve_rows
from model.turbine.structure.kinematics import BLADE_CHANNELS


class SimulatedExtreme(NamedTuple):
    """The extreme of a channel in the load case that governs it, in SI units without factors."""

    unit: str
    case: LoadCase
    linear: float
    nonlinear: float


def with_simulations(
    loads: LoadTable, design: DesignLoads, count: int, ropes: Sequence[int], work: Work | None
) -> tuple[LoadTable, dict[str, SimulatedExtreme]]:
    """Simulate the load cases that govern an extreme or have a deficit, in `count` records.

    The first result is the table, in which each extreme is the larger of the linear and the
    simulated one. The second holds both values by channel. `ropes` are the indices of the fibre
    ropes among the mooring lines.

    Raises
    ------
    ModelError
        No load case has a safety factor.
    """
    if not design.design_cases:
        raise ModelError("--simulate needs a load case with Safety above 0")
    # Leave out shutdowns, which are simulated already, and the extrapolated loads of DLC 1.1.
    governing = {
        name: extreme.case
        for name, extreme in design.governing_extremes.items()
        if not (extreme.design_case == EXTRAPOLATED and name in BLADE_CHANNELS)
        if extreme.case.shutdown is None
    }
    cases = list(dict.fromkeys([*governing.values(), *cases_to_simulate(loads)]))
    factored = list(map(for_extremes, cases))
    rows = solve_rows(loads.model, factored, loads.settings, ropes, work, simulations=count)

    linear = loads.statistics
    alerts = loads.alerts
    extremes = {}
    # These are the distances (load cases, channels) of maximum and minimum from the mean.
    above, below = linear.extreme.copy(), linear.extreme_below.copy()
    for case, row in zip(cases, rows, strict=True):
        if row.statistics is None or row.simulated is None:
            alert = Alert(
                severity=WARNING,
                code=FAILED_SIMULATION,
                message=f"The extremes stay linear, because {row.failure}.",
                remedy="Simulate the load case with fowtio openfast.",
                states=(case.name,),
            )
            alerts += (alert,)
            continue

        # The statistics of the row already have the larger of both extremes.
        index = loads.cases.index(case)
        larger = row.statistics.select(linear.names)
        above[index], below[index] = larger.extreme, larger.extreme_below
        loads = loads.with_loads_at_extremes(case, row)
        nonlinear = row.simulated.select(linear.names)
        for k, name in enumerate(linear.names):
            if governing.get(name) is case:
                extremes[name] = SimulatedExtreme(
                    linear.units[k], case, linear.largest[index, k], nonlinear.largest[k]
                )

    statistics = replace(linear, extreme=above, extreme_below=below)
    return replace(loads, statistics=statistics, alerts=alerts), extremes
