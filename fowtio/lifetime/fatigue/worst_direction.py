"""The fatigue of tower and lines if all load cases acted in the worst direction for each.

Only a dozen load cases are solved in the further directions. The change of their damage is applied
to the damage of all load cases in the main direction.

Theory: docs/how-to/design_loads.md#directions
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import product

import numpy as np

from fowtio.lifetime.directions import Directions
from fowtio.lifetime.fatigue.basis import basis_alerts
from fowtio.lifetime.fatigue.lines import LineFatigue, line_fatigue
from fowtio.lifetime.fatigue.samples import fatigue_samples
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.fatigue.tower import TowerStation, base_station, tower_stations
from fowtio.lifetime.load_table import Failure, LoadTable, table_of_rows
from fowtio.lifetime.moorings.strength import LineStrength
from fowtio.lifetime.streaming import solve_rows
from fowtio.results.runner import Work


@dataclass(frozen=True, eq=False, kw_only=True)
class WorstFatigue:
    """The fatigue of the tower's stations and of the lines, and the repeats that have `failed`."""

    stations: tuple[TowerStation, ...]
    lines: tuple[LineFatigue, ...]
    failed: tuple[Failure, ...] = ()


def worst_fatigue(
    loads: LoadTable,
    directions: Directions,
    strengths: Sequence[LineStrength],
    settings: FatigueSettings,
    work: Work | None,
) -> WorstFatigue:
    """Return the fatigue of each part in the worst of the directions."""
    lines = tuple(line_fatigue(loads, strengths, settings))
    describes_lifetime = loads.hours.any() and not basis_alerts(loads.all_cases)
    if not (directions.are_chosen and describes_lifetime):
        return WorstFatigue(stations=tower_stations(loads, settings), lines=lines)

    # The first table has the samples in the main direction, and each other one in a further one.
    samples = _samples(loads, lines, settings)
    turned, failed = _in_further_directions(samples, directions, strengths, work)
    tables = [samples, *turned]
    of_tower = np.array(
        [[s.damage.total.max() for s in tower_stations(t, settings)] for t in tables]
    )
    of_lines = np.array([[f.largest for f in line_fatigue(t, strengths, settings)] for t in tables])
    growth = np.fmax(of_tower.max(axis=0) / np.fmax(of_tower[0], 1e-300), 1.0)
    return WorstFatigue(
        stations=tower_stations(loads, settings, growth),
        lines=tuple(_worst_of_line(k, lines, of_lines, directions) for k in range(len(lines))),
        failed=failed,
    )


def _samples(
    loads: LoadTable, lines: Sequence[LineFatigue], settings: FatigueSettings
) -> LoadTable:
    """Return the table of the few load cases that stand for the damage of tower base and lines."""
    damages = [base_station(loads, settings).damage]
    if lines:
        damages.append(max(lines, key=lambda line: line.largest).damage)
    hours = {loads.cases[k]: h for k, h in fatigue_samples(loads.cases, damages).items()}
    table = loads.take(hours.__contains__)
    cases = tuple(replace(case, hours=hours[case]) for case in table.cases)
    return replace(table, cases=cases, failed=())


def _in_further_directions(
    samples: LoadTable, directions: Directions, strengths: Sequence[LineStrength], work: Work | None
) -> tuple[list[LoadTable], tuple[Failure, ...]]:
    """Return a table for each further direction in which all samples have a result."""
    model, count = samples.model, len(samples.cases)
    cases = [
        replace(directions.repeated(case, heading), hours=case.hours, safety=0.0, design_case="")
        for heading, case in product(directions.further, samples.cases)
    ]
    ropes = [line.index for line in strengths if line.is_rope]
    rows = solve_rows(model, cases, samples.settings, ropes, work)
    parts = (slice(first, first + count) for first in range(0, len(cases), count))
    tables = [
        table_of_rows(model, cases[part], samples.settings, rows[part])
        for part in parts
        if not any(row.failure for row in rows[part])
    ]
    pairs = zip(cases, rows, strict=True)
    return tables, tuple(Failure(replace(c, hours=0.0), r.failure) for c, r in pairs if r.failure)


def _worst_of_line(
    index: int, lines: Sequence[LineFatigue], sampled: np.ndarray, directions: Directions
) -> LineFatigue:
    """Return the fatigue of one of the lines in its worst direction.

    `sampled` (directions, lines) is the damage in the samples, beginning with the main direction.
    """
    own = lines[index]
    assert directions.equivalent_lines is not None
    is_equivalent = directions.equivalent_lines[own.line.index, [f.line.index for f in lines]]
    # In its worst direction a line lies upwind. So its damage is spread over the load cases as is
    # the damage of the line of its kind that lies upwind in the main direction.
    alike = [k for k, other in enumerate(lines) if other.line.is_rope == own.line.is_rope]
    upwind = max(alike, key=lambda k: lines[k].largest)
    factor = sampled[:, is_equivalent].max() / max(sampled[0, upwind], 1e-300)
    if factor * lines[upwind].largest <= own.largest:
        return own
    return replace(own, damage=lines[upwind].damage.scaled(factor), is_estimated=True)
