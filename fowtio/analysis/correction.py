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
from fowtio.analysis.results import CaseSolution, Correction, Nonlinearity
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.cache import content_key, disk_cached
from fowtio.errors import ModelError
from fowtio.progress import ProgressBar
from fowtio_model.conventions import even_angles
from fowtio_model.frequencies import midpoints
from fowtio_model.loads.counted import counted_statistics
from fowtio_model.loads.resultants import components
from fowtio_model.loads.statistics import Statistics, join
from fowtio_model.mooring.channels import is_tension

RECORD = 1800.0  # s at full scale; it has all frequencies of the default grid
_SAMPLES = 14400  # of a record, which resolve loads of 2 Hz
_RECORD_COUNTS = {TAUT: 12, LARGE_OFFSETS: 8, SHAPE: 4}  # the peaks of taut lines scatter most
_IN_ROTATIONS = 4  # records, each of which takes ten times as long
_FEWEST_CYCLES = 10.0  # it keeps the time steps of all records within 5 % of their mean
_LOOSENESS = 3.0  # on the tolerances of a record; its error stays far below the sampling error
_MOST_FAILURES = 0.5  # share of the records; the others are still better than the linear result
_DIVERGED = "the iteration of the nonlinear records does not converge"


def corrected(result: CaseSolution) -> CaseSolution:
    """Return a linear result, with the statistics of nonlinear records where it needs them.

    What cannot be corrected remains among the `nonlinearities` of the result.
    """
    if not result.settings.nonlinear_records:
        return result
    found = nonlinearities(result)
    effects = tuple(effect for effect in found if not effect.obstacle)

    def remaining(obstacle: str) -> tuple[Nonlinearity, ...]:
        marked = (effect._replace(obstacle=effect.obstacle or obstacle) for effect in found)
        return tuple(effect for effect in marked if effect.obstacle)

    if not effects:
        return replace(result, known_nonlinearities=found)
    is_capsizing = max(largest_angles(result).values()) > CAPSIZING_ANGLE
    is_adrift = largest_offset(result.largest) > result.model.depth
    if is_capsizing or is_adrift:  # an error of the checks
        return replace(result, known_nonlinearities=remaining("no model of fowtio holds there"))

    # The linear statistics tell a full solution from one that shares the turbine of another.
    linear = result.all_statistics
    inputs = replace(result.model, source=None), result.case, result.settings, result.omega
    key = content_key(*inputs, linear.names, linear.std)
    counted, converged, failed = disk_cached("correction", key, lambda: _counted(result, effects))
    if counted is None:
        return replace(result, known_nonlinearities=remaining(_DIVERGED))

    others = linear.select([name for name in linear.names if name not in counted.names])
    statistics = join([others, counted]).select(linear.names)
    duration = converged * RECORD * result.model.time_scale
    # The records with the largest motions are the likeliest to fail.
    incomplete = f"{failed} of {converged + failed} nonlinear records do not converge"
    return replace(
        result,
        all_statistics=statistics.limited(*result.point.limits(linear.names)),
        correction=Correction(
            effects=effects, channels=counted.names, duration=duration, linear=linear
        ),
        known_nonlinearities=remaining(incomplete if failed else ""),
    )


def _counted(
    result: CaseSolution, effects: Sequence[Nonlinearity]
) -> tuple[Statistics | None, int, int]:
    """Simulate the cheapest records that have some effects, and count the channels they change.

    The statistics are None if too many records fail. They are followed by the numbers of converged
    and of failed records.
    """
    wanted = {name for effect in effects for name in effect.channels}
    linear = result.all_statistics
    linear = linear.select([name for name in linear.names if name in wanted])
    recorded = wanted.union(*map(components, linear.cross_moments))

    # Large rotations take a blade beyond the linear range of its lift. The vibration of a parked
    # one stays linear, because steady polars would exaggerate it in stall.
    kinds = {effect.kind for effect in effects}
    is_parked = result.point.operation.parked is not None
    with_blades = ROTATION in kinds and (not is_parked or result.point.wind is not None)
    count = _IN_ROTATIONS if ROTATION in kinds else max(_RECORD_COUNTS[kind] for kind in kinds)
    step = RECORD * result.model.time_scale / _SAMPLES
    progress = ProgressBar("%d of %d nonlinear records", 0, count)
    records: list[dict[str, np.ndarray]] = []
    failed = 0
    azimuths = even_angles(count)
    for number, stretch in enumerate(_stretches(result, count, step * _SAMPLES)):
        seed = result.settings.seed * count + number
        given = Realisation(
            count=_SAMPLES,
            step=stretch * step,
            seed=seed,
            azimuth=np.full(_SAMPLES, azimuths[number]) if _covers_azimuths(result) else None,
            linear_blades=not with_blades,
            linear_vibration=is_parked,
            looseness=_LOOSENESS,
        )
        try:
            with progress.step():
                series = simulate_channels(result, given)
        except ModelError:
            failed += 1
            if failed > max(_MOST_FAILURES * count * bool(records), 1):  # or the first two
                return None, len(records), failed
        else:
            records.append({name: values for name, values in series.items() if name in recorded})
    by_channel = {name: np.array([record[name] for record in records]) for name in records[0]}
    return _statistics(result, linear, by_channel, step), len(records), failed


def _stretches(result: CaseSolution, count: int, duration: float) -> np.ndarray:
    """Return factors (count,) near 1 on the duration [s] of periodic records.

    A resonance can be narrower than the spacing of the harmonics. Records of one duration would
    all hit it, or all miss it. These differ by up to one period of the most slowly decaying mode,
    so that their harmonics together sample its resonance evenly.
    """
    modes = result.modes_with_drag
    slowest = np.argmin(np.abs(modes.damping_ratio) * modes.frequency)
    cycles = modes.frequency[slowest] * duration / (2 * np.pi)
    return 1 + (midpoints(np.linspace(-0.5, 0.5, count + 1)) / max(cycles, _FEWEST_CYCLES))


def _covers_azimuths(result: CaseSolution) -> bool:
    """Return whether the rotor stands still at an unknown azimuth."""
    parked = result.point.operation.parked
    return parked is not None and not parked.turns and parked.azimuth is None


def _statistics(
    result: CaseSolution, linear: Statistics, series: dict[str, np.ndarray], step: float
) -> Statistics:
    """Return the `counted_statistics`, whose extremes cover an unknown azimuth."""
    uncentred = counted_statistics(linear, series, step)
    if not _covers_azimuths(result):
        return uncentred

    # Such a rotor stands elsewhere in each record. As in the linear statistics, the means are
    # averaged over the azimuth, and its worst position adds to the extremes.
    centred = {name: x - x.mean(axis=1, keepdims=True) + x.mean() for name, x in series.items()}
    counted = counted_statistics(linear, centred, step)
    above, below = linear.periodic_extremes.T
    # Neither a magnitude nor a tension can be negative.
    is_positive = is_tension(linear.names) | np.isin(linear.names, list(linear.cross_moments))
    below = np.where(is_positive, np.minimum(below, counted.minimum.clip(0.0)), below)
    errors = np.column_stack([uncentred.standard_error[:, 0], counted.standard_error[:, 1:]])
    return replace(
        counted,
        extreme=counted.extreme + above,
        extreme_below=counted.extreme_below + below,
        periodic_extremes=np.column_stack([above, below]),
        standard_error=errors,
    )
