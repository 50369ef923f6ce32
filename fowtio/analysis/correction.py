"""The correction of a load case beyond the linear range, by nonlinear records.

Theory: docs/theory/methods.md#load-cases-beyond-the-linear-range
"""

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio.analysis.linear_range import (
    CAPSIZING_ANGLE,
    LARGE_OFFSETS,
    ROTATION,
    SHAPE,
    TAUT,
    largest_angles,
    largest_offset,
    nonlinearities,
)
from fowtio.analysis.results import Correction, LoadCaseResult, Nonlinearity
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.cache import content_key, disk_cached
from fowtio.errors import ModelError
from fowtio.progress import ProgressBar
from model.loads.counted import counted_statistics
from model.loads.resultants import components
from model.loads.statistics import Statistics, join

RECORD = 1800.0  # s at full scale; it has all frequencies of the default grid
_SAMPLES = 14400  # of a record, which resolve loads of 2 Hz
# The peaks of a taut line scatter most. Lumped masses and large rotations take longest.
_RECORD_COUNTS = {TAUT: 12, LARGE_OFFSETS: 8, SHAPE: 4, ROTATION: 4}


def corrected(result: LoadCaseResult) -> LoadCaseResult:
    """Return a linear result, with the statistics of nonlinear records where it needs them.

    What cannot be corrected remains among the `nonlinearities` of the result.
    """
    if not result.settings.nonlinear_records:
        return result
    found = nonlinearities(result)
    effects = [effect for effect in found if not effect.obstacle]
    if not effects:
        return replace(result, known_nonlinearities=found)

    counted = _obstacle(result) or _counted(result, effects)
    if isinstance(counted, str):
        remaining = (effect._replace(obstacle=effect.obstacle or counted) for effect in found)
        return replace(result, known_nonlinearities=tuple(remaining))

    linear = result.all_statistics
    others = linear.select([name for name in linear.names if name not in counted.names])
    statistics = join([others, counted]).select(linear.names)
    correction = Correction(
        effects=tuple(effects),
        channels=counted.names,
        duration=_record_count(effects) * RECORD * result.model.time_scale,
        linear=linear,
    )
    return replace(
        result,
        all_statistics=statistics.limited(*result.point.limits(linear.names)),
        correction=correction,
        known_nonlinearities=tuple(effect for effect in found if effect.obstacle),
    )


def _obstacle(result: LoadCaseResult) -> str:
    """Return why no record can correct a load case; an error of the checks then tells more."""
    is_capsizing = max(largest_angles(result).values()) > CAPSIZING_ANGLE
    if is_capsizing or largest_offset(result) > result.model.depth:
        return "the motions are beyond the range of any of fowtio's models"
    return ""


def _record_count(effects: Sequence[Nonlinearity]) -> int:
    """Return the number of records; the slowest effect limits it."""
    return min(_RECORD_COUNTS[effect.kind] for effect in effects)


def _counted(result: LoadCaseResult, effects: Sequence[Nonlinearity]) -> Statistics | str:
    """Return the statistics of the channels that effects change, or why the records fail."""

    def count() -> Statistics | str:
        try:
            return _statistics_of_records(result, effects)
        except ModelError:
            # The other records alone would bias the peaks, because the largest motions fail.
            return "the iteration of a nonlinear record does not converge"

    key = content_key(
        replace(result.model, source=None), result.case, result.settings, result.omega
    )
    return disk_cached("correction", key, count)


def _statistics_of_records(result: LoadCaseResult, effects: Sequence[Nonlinearity]) -> Statistics:
    """Simulate the cheapest records that have some effects, and count their channels."""
    wanted = {name for effect in effects for name in effect.channels}
    linear = result.all_statistics
    linear = linear.select([name for name in linear.names if name in wanted])
    recorded = wanted.union(*map(components, linear.cross_moments))

    # Large rotations take an operating blade beyond the linear range of its lift. The blades of a
    # parked rotor stay linear, because steady polars would make them vibrate falsely in stall.
    rotates = any(effect.kind == ROTATION for effect in effects)
    linear_blades = not rotates or result.point.operation.parked is not None
    step = RECORD * result.model.time_scale / _SAMPLES
    count = _record_count(effects)
    progress = ProgressBar("%d of %d nonlinear records", 0, count)
    records = []
    for number in range(count):
        seed = result.settings.seed * count + number
        given = Realisation(count=_SAMPLES, step=step, seed=seed, linear_blades=linear_blades)
        with progress.step():
            series = simulate_channels(result, given)
        records.append({name: values.copy() for name, values in series.items() if name in recorded})
    by_channel = {name: np.array([record[name] for record in records]) for name in records[0]}
    parked = result.point.operation.parked
    if parked is None or parked.turns or parked.azimuth is not None:
        return counted_statistics(linear, by_channel, step)

    # A rotor at an unknown azimuth stands elsewhere in each record. As in the linear statistics,
    # the means are averaged over the azimuth, and its worst position adds to the extremes.
    for values in by_channel.values():
        values += values.mean() - values.mean(axis=1, keepdims=True)
    counted = counted_statistics(linear, by_channel, step)
    above, below = linear.periodic_extremes.T
    return replace(
        counted,
        extreme=counted.extreme + above,
        extreme_below=counted.extreme_below + below,
        periodic_extremes=linear.periodic_extremes,
    )
