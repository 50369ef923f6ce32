"""The stresses at the ends of the tubular members of an elastic hull."""

from __future__ import annotations

import math
from dataclasses import replace

import numpy as np

from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import LoadCaseResult
from fowtio.analysis.solved import point_statistics
from model.hull.stress import POINTS, stress_channels
from model.loads.channels import ROTOR_CHANNELS, LinearOutputs, join_outputs
from model.loads.members import MemberLoads
from model.loads.statistics import Statistics, join
from model.reuse import shared_results

_CHUNK = 6 * POINTS  # channels; each takes a megabyte in turbulent wind


def member_stresses(result: LoadCaseResult) -> Statistics | None:
    """Return the statistics of the stresses [Pa] at the ends of the tubular members of a hull.

    The DELs are those of Dirlik's method. The result is None for a rigid hull or one without tubes.
    """
    point = result.point
    outputs = _stress_outputs(point, result.model.options.drag_model) if point.system.hull else None
    if outputs is None:
        return None
    settings = replace(result.settings, del_method="dirlik")
    # The statistics of a controlled turbine need the signals of its rotor. Only their constant
    # matrices are kept, without the terms that depend on the frequency or on the response.
    signals = point.outputs.select(ROTOR_CHANNELS if result.rotor else [])
    signals = replace(signals, lag=None, in_response=())

    # The channels are evaluated in chunks, which limits the memory.
    parts = []
    for chunk in np.array_split(outputs.names, math.ceil(len(outputs.names) / _CHUNK)):
        names = chunk.tolist()
        channels = join_outputs([signals, outputs.select(names)])
        no_blade_channels = outputs.select([])
        with_stresses = replace(point, outputs=channels, cyclic=no_blade_channels)
        statistics = point_statistics(with_stresses, result.response, settings, result.rotor)
        parts.append(statistics.select(names))
    return join(parts)


@shared_results(1)  # load cases are solved one operating point after another
def _stress_outputs(point: OperatingPoint, drag: str) -> LinearOutputs | None:
    """Return the stresses [Pa] as combinations of member loads; None if the hull has no tubes."""
    assert point.system.hull is not None
    loads, names, stress_per_load = stress_channels(point.system.hull.modes.hull.frame)
    if not names:
        return None
    units = ["Pa"] * len(names)
    channels = names, units, stress_per_load
    return MemberLoads(point.system, point.mean, loads, drag, channels).outputs()
