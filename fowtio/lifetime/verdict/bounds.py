"""How far the deficits of the model can raise the utilisations of the design verdict."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio.analysis.model import Model
from fowtio.analysis.resonance import controlled_speeds
from fowtio.lifetime.fatigue.members import design_stresses
from fowtio.lifetime.fatigue.settings import FatigueSettings
from fowtio.lifetime.fatigue.tower import stress_utilisations
from fowtio.lifetime.load_cases import for_extremes, produces_power
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.moorings.checks import design_tension, intact_factors
from fowtio.lifetime.moorings.strength import LineStrength
from fowtio.lifetime.sections import tower_resultants
from fowtio.lifetime.verdict.deficits import DEFICITS, Deficit
from fowtio.results.checks.results import shutdown_speed
from fowtio_model.catalogue import Location, definition
from fowtio_model.loads.resultants import (
    BASE_MOMENT,
    HEEL,
    NACELLE_ACCELERATION,
    OFFSET,
    TOP_MOMENT,
    components,
)
from fowtio_model.loads.statistics import Statistics
from fowtio_model.mooring.channels import is_tension
from fowtio_model.mooring.system import tension_names

TOWER_STRESS, LINE_TENSION, AIR_GAP = "Tower stress", "Line tension", "Air gap"
OVERSPEED, ROTOR_SPEED = "Overspeed", "RotSpeed"
MEMBER_STRESS = "Member stress"
MOTIONS = {"Offset": OFFSET, "Heel": HEEL, "Nacelle acceleration": NACELLE_ACCELERATION}


def utilisations(
    loads: LoadTable, settings: FatigueSettings, strengths: Sequence[LineStrength]
) -> dict[str, np.ndarray]:
    """Return the utilisation (load cases,) of each criterion of extremes that has a limit."""
    statistics, model = loads.statistics, loads.model
    found = {TOWER_STRESS: stress_utilisations(loads, settings)}
    if loads.members is not None:
        found[MEMBER_STRESS] = np.abs(design_stresses(loads)).max(axis=1) / settings.member_strength
    limits = settings.offset_limit, settings.heel_limit, settings.acceleration_limit
    for (name, channel), limit in zip(MOTIONS.items(), limits, strict=True):
        if limit and channel in statistics.names:
            found[name] = np.abs(statistics.select([channel]).largest[:, 0]) / limit

    points = enumerate(model.options.extras.air_gap_points, start=1)
    heights = {f"RelElev{k}": height for k, (_, _, height) in points if height > 0}
    if heights:
        needed = statistics.select(list(heights)).maximum + settings.air_gap_limit
        found[AIR_GAP] = (needed / list(heights.values())).max(axis=1)

    if (ratios := overspeeds(loads)) is not None:
        found[OVERSPEED] = ratios / overspeed_limit(model, settings)

    if strengths and model.mooring:
        ends = np.reshape(tension_names(len(model.mooring.line_names)), (2, -1))
        capacity = {
            str(name): settings.capacity_factor * line.breaking_load
            for line in strengths
            for name in ends[:, line.index]
            if name in statistics.names
        }
        tensions = statistics.select(list(capacity))
        safety = (for_extremes(case).safety for case in loads.cases)
        factors = np.transpose([intact_factors(one, settings.uls_factors) for one in safety])
        design = design_tension(tensions.mean, tensions.maximum, factors[..., None])
        found[LINE_TENSION] = (design / list(capacity.values())).max(axis=1)
    return found


def has_pitch_control(model: Model) -> bool:
    """Return whether a controller holds the rotor at a rated speed."""
    return bool(model.closed_loop and controlled_speeds(model))


def overspeeds(loads: LoadTable) -> np.ndarray | None:
    """Return the expected maximum rotor speed over the rated speed (load cases,).

    Only power production counts, so it is zero at rest, and in a shutdown, where the protection has
    already acted. The result is None unless a pitch controller runs the rotor in any load case.
    """
    model, operates = loads.model, np.array(list(map(produces_power, loads.cases)))
    if not (has_pitch_control(model) and operates.any() and ROTOR_SPEED in loads.statistics.names):
        return None
    _, rated = controlled_speeds(model)
    return np.where(operates, loads.statistics.select([ROTOR_SPEED]).maximum[:, 0] / rated, 0.0)


def overspeed_limit(model: Model, settings: FatigueSettings) -> float:
    """Return the limit of the `overspeeds`. Above it the turbine stops, but the model does not."""
    _, rated = controlled_speeds(model)
    return settings.overspeed_limit or shutdown_speed(model, rated) / rated


def at_worst(loads: LoadTable) -> LoadTable:
    """Return a table with the largest extremes that the deficits of known size allow."""
    for deficit in DEFICITS:
        if np.isfinite(deficit.extreme_factor) and (flagged := set(deficit.cases(loads))):
            factors = [deficit.extreme_factor if c in flagged else 1.0 for c in loads.cases]
            loads = widened(loads, np.array(factors), deficit)
    return loads


def _top_moment(statistics: Statistics) -> np.ndarray:
    """Return the largest deviation (...) of a bending moment at the yaw bearing from its mean."""
    moments = statistics.select(components(TOP_MOMENT))
    return np.maximum(moments.extreme, moments.extreme_below).max(axis=-1)


def widened(loads: LoadTable, factors: np.ndarray, deficit: Deficit) -> LoadTable:
    """Return a table whose extremes lie farther from the means, by `factors` (load cases,).

    They apply to the channels of the `deficit`.
    """
    statistics = loads.statistics
    is_affected = [deficit.in_extreme(name) for name in statistics.names]
    dynamic = np.array([statistics.extreme, statistics.extreme_below])
    wide = dynamic * np.where(is_affected, factors[:, None], 1.0)
    if deficit.shakes_tower_top:
        # The inertia of the nacelle takes up the forces of vibrating blades, so only their moment
        # reaches the tower. It does not grow downwards, and is independent of the other loads.
        vibration = np.sqrt(factors**2 - 1) * _top_moment(statistics)
        moments = [n for name in tower_resultants(loads.model) for n in (name, *components(name))]
        is_moment = np.isin(statistics.names, moments)
        wide = np.where(is_moment, np.hypot(dynamic, vibration[:, None]), wide)
        # The acceleration is mostly that of the floater, and was at most doubled in simulations.
        is_nacelle = [definition(n).location is Location.NACELLE for n in statistics.names]
        wide = np.where(is_nacelle, dynamic * np.sqrt(factors)[:, None], wide)
    above, below = wide
    widest = replace(statistics, extreme=above, extreme_below=below)
    if loads.members is None:
        return replace(loads, statistics=widest)
    own = factors if all(is_affected) else np.ones_like(factors)
    members = _widened_members(loads.members, own, _growth_of_hull_loads(statistics, widest))
    return replace(loads, statistics=widest, members=members)


def _growth_of_hull_loads(before: Statistics, after: Statistics) -> np.ndarray:
    """Return the largest factor (load cases,) on the tower's base moment and the line tensions."""
    names = [name for name in before.names if name == BASE_MOMENT or is_tension([name])]
    old, new = (np.abs(statistics.select(names).largest) for statistics in (before, after))
    return np.divide(new, old, out=np.ones_like(old), where=old > 0).max(axis=1, initial=1.0)


def _widened_members(stresses: Statistics, factors: np.ndarray, growth: np.ndarray) -> Statistics:
    """Return stresses whose dynamic parts grow by `factors`, or the whole by `growth` if more.

    Tower and lines cause only a part of the largest stress, so it grows less than their loads do.
    """
    added = (growth[:, None] - 1) * np.abs(stresses.largest)
    above, below = (
        np.maximum(factors[:, None] * extreme, extreme + added)
        for extreme in (stresses.extreme, stresses.extreme_below)
    )
    return replace(stresses, extreme=above, extreme_below=below)
