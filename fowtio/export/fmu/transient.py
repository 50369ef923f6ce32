"""How long an FMU that starts at rest takes to reach the stationary response of its load case."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.export.fmu.description import Description
from fowtio.export.fmu.linear_model import Linearised
from fowtio.export.fmu.omissions import has_waves
from fowtio.export.fmu.tables import REPEAT_PERIOD
from fowtio.report.quantities import compared_channels

TRANSIENT = 600.0  # s, at least: about five periods of surge
_AT_REST = 1e-4  # of the largest σ with the same unit; smaller values are errors of the fits
_LEAST_SHARE = 0.05  # of the σ of a channel; a smaller transient changes it by about 0.1 %


def transient_alerts(linearised: Linearised, description: Description) -> Iterator[Alert]:
    """Warn if the start of the waves causes a transient that outlasts a usual simulation."""
    if not has_waves(linearised.case):
        return
    duration = transient_duration(linearised, description)
    if duration > REPEAT_PERIOD:
        yield Alert(
            severity=WARNING,
            code="fmu_transient",
            message="The FMU's standard deviations can be too high for up to"
            f" {duration / 3600:.1f} hours, because the start of the waves excites a lightly"
            " damped mode that decays slowly.",
            remedy="Discard the start until the standard deviations no longer change, or take"
            " them from fowtio run.",
        )


def transient_duration(linearised: Linearised, description: Description) -> float:
    """Return the time [s] in which excited modes decay to 2 %, unless turbulence keeps them up."""
    if linearised.point.wind is not None and linearised.tables.turbulence is not None:
        return TRANSIENT
    decay = _decay_of_excited_modes(linearised, description).min(initial=np.inf)
    return max(4 / max(decay, 1e-9), TRANSIENT)


def _moving_channels(linearised: Linearised, description: Description) -> list[str]:
    """Return the channels of the FMU that its load case excites."""
    known = linearised.result.statistics
    outputs = {v.channel for v in description.of_kind("output")}
    moving = (known.names[k] for k in compared_channels(known.names, known.units, known.std))
    return [name for name in moving if name in outputs]


def _decay_of_excited_modes(linearised: Linearised, description: Description) -> np.ndarray:
    """Return the decay rates [1/s] of the oscillating modes that show in the compared channels.

    No mode can move a channel much more than its σ. The amplitude of a mode is therefore limited
    by the channel with the largest |shape| / σ, such as sway in head seas for a lateral mode. A
    mode counts if, at that amplitude, it moves a compared channel by over `_LEAST_SHARE` of its σ.
    """
    modes = description.points[linearised.case_index]
    outputs = linearised.spaces[linearised.case_index].outputs
    statistics = linearised.result.statistics
    statistics = statistics.select([name for name in statistics.names if name in outputs])
    # Each σ is raised to at least a small fraction of the largest σ with the same unit.
    same_unit = np.equal.outer(statistics.units, statistics.units)
    std = np.maximum(statistics.std, _AT_REST * (same_unit * statistics.std).max(axis=1))

    # The output matrix has two columns for each oscillating mode, after those of the real poles.
    pairs = modes.c[[outputs.index(name) for name in statistics.names], len(modes.real) :]
    shapes = np.hypot(pairs[:, ::2], pairs[:, 1::2])  # (channels, modes)
    shape_over_std = shapes / np.where(std > 0, std, np.inf)[:, None]
    is_compared = np.isin(statistics.names, _moving_channels(linearised, description))
    largest_in_compared = shape_over_std[is_compared].max(axis=0, initial=0.0)
    return modes.decay[largest_in_compared > _LEAST_SHARE * shape_over_std.max(axis=0)]
