"""The stresses at the ends of the members of an elastic hull.

Theory: docs/theory/floater.md#section-loads-and-stresses
"""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

import numpy as np

from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.solved import point_statistics
from fowtio_model.hull.stress import LOADS, POINTS, stress_channels
from fowtio_model.loads.channels import ROTOR_CHANNELS, LinearOutputs, channel_mean, join_outputs
from fowtio_model.loads.lifetime import grouped_moments
from fowtio_model.loads.members import MemberLoads
from fowtio_model.loads.statistics import Statistics, join, moment_statistics, with_periodic
from fowtio_model.reuse import shared_results

_HOT_SPOTS = 12  # points with the largest stresses, whose extremes need not be Gaussian


class _StressChannels(NamedTuple):
    """Section loads, stresses [Pa], and the factors (stresses, loads) between them."""

    loads: LinearOutputs
    stresses: LinearOutputs
    factors: np.ndarray


def member_stresses(result: CaseSolution) -> Statistics | None:
    """Return the statistics of the stresses [Pa] at the ends of the tubes and boxes of a hull.

    The DELs are those of Dirlik's method. The result is None for a rigid hull or one without these.
    """
    point = result.point
    channels = _channels(point, result.model.options.drag_model) if point.system.hull else None
    if channels is None:
        return None
    gaussian = _gaussian_statistics(result, channels)
    order = [gaussian.names[k] for k in np.argsort(-gaussian.largest, kind="stable")]
    hot_spots = _statistics_of(result, channels.stresses.select(order[:_HOT_SPOTS]))
    return join([hot_spots, gaussian.select(order[_HOT_SPOTS:])]).select(gaussian.names)


def _gaussian_statistics(result: CaseSolution, channels: _StressChannels) -> Statistics:
    """Return the statistics of all stresses, from the cross moments of each end's three loads."""
    loads, stresses, factors = channels
    response, ends = result.response, len(loads.names) // LOADS
    of_ends = np.einsum("epel->epl", factors.reshape(ends, POINTS, ends, LOADS))
    cross = grouped_moments(loads, response, LOADS)
    moments = np.einsum("epa,epb,eabk->epk", of_ends, of_ends, cross).reshape(len(factors), -1)
    mean = factors @ channel_mean(loads, response)
    random = moment_statistics(
        stresses.names, stresses.units, mean, moments.clip(0.0), result.settings.duration
    )
    rotating = _with_outputs(result.point, loads).rotating(response)
    periodic = rotating.periodic if rotating else None
    return with_periodic(random, periodic and periodic.combined(factors))


def _statistics_of(result: CaseSolution, stresses: LinearOutputs) -> Statistics:
    """Return the statistics of some stresses, by the methods of all other channels."""
    # Those of a controlled turbine need the signals of its rotor. Only their constant matrices are
    # kept, without the terms that depend on the frequency or on the response.
    signals = result.point.outputs.select(ROTOR_CHANNELS if result.rotor_simulation else [])
    signals = replace(signals, lag=None, in_response=())
    point = _with_outputs(result.point, join_outputs([signals, stresses]))
    settings = replace(result.settings, del_method="dirlik")
    return point_statistics(point, result.response, settings, result.rotor_simulation).select(
        stresses.names
    )


def _with_outputs(point: OperatingPoint, outputs: LinearOutputs) -> OperatingPoint:
    return replace(point, outputs=outputs, cyclic=outputs.select([]))


@shared_results(1)  # load cases are solved one operating point after another
def _channels(point: OperatingPoint, drag: str) -> _StressChannels | None:
    """Return the channels about an operating point; None if the hull has no tubes and boxes."""
    assert point.system.hull is not None
    loads, stresses, factors = stress_channels(point.system.hull.modes.hull.frame)
    if not stresses:
        return None
    names = [load.name for load in loads]
    units = [*(load.unit for load in loads), *["Pa"] * len(stresses)]
    both = [*names, *stresses], units, np.vstack([np.eye(len(loads)), factors])
    outputs = MemberLoads(point.system, point.mean, loads, drag, both).outputs()
    return _StressChannels(outputs.select(names), outputs.select(stresses), factors)
