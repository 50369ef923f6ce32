"""The stresses at the ends of the tubular members of an elastic hull."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.analysis.analyse import point_statistics
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import LoadCaseResult
from model.hull.stress import POINTS, stress_channels
from model.loads.channels import ROTOR_CHANNELS, LinearOutputs, join_outputs
from model.loads.members import MemberLoads
from model.loads.statistics import Statistics, join
from model.reuse import shared_results

_CHUNK = 6 * POINTS  # channels; each takes a megabyte in turbulent wind


def member_stresses(result: LoadCaseResult) -> Statistics | None:
    """Return the statistics of the `stress_channels`, with Dirlik's DEL; None without any tube."""
    point = result.point
    outputs = _stress_outputs(point, result.model.options.drag_model) if point.system.hull else None
    if outputs is None:
        return None
    settings = replace(result.settings, del_method="dirlik")
    # The statistics of a controlled turbine need the signals of its rotor.
    signals = point.outputs.select(ROTOR_CHANNELS if result.rotor else [])
    signals = replace(signals, lag=None, in_response=())
    parts = []
    for names in np.array_split(outputs.names, -(-len(outputs.names) // _CHUNK)):
        chunk = join_outputs([signals, outputs.select(names.tolist())])
        some = replace(point, outputs=chunk, cyclic=outputs.select([]))
        parts.append(
            point_statistics(some, result.response, settings, result.rotor).select(names.tolist())
        )
    return join(parts)


@shared_results(1)  # load cases are solved one operating point after another
def _stress_outputs(point: OperatingPoint, drag: str) -> LinearOutputs | None:
    assert point.system.hull is not None
    loads, names, factors = stress_channels(point.system.hull.modes.hull.frame)
    if not names:
        return None
    channels = names, ["Pa"] * len(names), factors
    return MemberLoads(point.system, point.mean, loads, drag, channels).outputs()
