"""The extremes of load cases in which the turbine shuts down."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

import numpy as np

from fowtio.alerts import WARNING, Alert, require_plausible
from fowtio.analysis.analyse import solve_model
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.turbine.selection import is_aeroelastic
from fowtio.errors import ModelError
from fowtio.events import EVENT_STEP, FEATHER, SETTLING, Shutdown, require_possible
from fowtio.lifetime.load_cases import SHUTDOWN_SEEDS, UNKNOWN_IN_SHUTDOWN
from fowtio.lifetime.moorings.line_loads import MooringLoads
from fowtio.progress import log
from fowtio.simulation.engines import Channels, EventRunner, event_alerts
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.contemporaneous import (
    MAXIMUM,
    Contemporaneous,
    at_extremes,
    sampled_contemporaneous,
)
from fowtio_model.loads.resultants import COMPONENTS, OFFSET
from fowtio_model.loads.statistics import Statistics

_DURATION = 100.0  # s; it includes the first swing in surge
_OUT_OF_RANGE = Alert(
    severity=WARNING,
    code="event_range",
    message="The offset and the tensions in a shutdown are uncertain, because the floater leaves"
    " the range of its linear mooring stiffness or of its rotor data.",
    remedy="Check the response with fowtio openfast --shutdown.",
)


class ShutdownLoads(NamedTuple):
    """The result before a shutdown, whose expected extremes are those of the transient."""

    result: CaseSolution
    contemporaneous: Contemporaneous
    alerts: tuple[Alert, ...]


def shutdown_loads(
    model: Model, cases: Sequence[LoadCase], settings: Settings
) -> Iterator[ShutdownLoads]:
    """Yield the loads of shutdowns that all begin in the same wind and sea.

    An extreme is the mean of the more severe half of the records, as IEC 61400-1 prescribes for an
    emergency stop.

    Raises
    ------
    FowtioError
        The model cannot shut down, or FMPy or a C compiler is missing.
    """
    if not is_aeroelastic(model, cases[0].operation):
        raise ModelError("a shutdown needs the blade model, from blade data or a generic rotor")
    (before,) = solve_model(model, [replace(cases[0], shutdown=None)], settings.linear)
    model_alerts = event_alerts(before)
    require_plausible(model_alerts)
    # The other warnings concern stationary statistics, which are not used.
    unstable = [alert for alert in model_alerts if alert.code == "unstable"]
    names = [name for name in before.all_statistics.names if name not in UNKNOWN_IN_SHUTDOWN]
    with EventRunner(before, silent=True) as runner:
        for case in cases:
            assert case.shutdown is not None
            require_possible(case.shutdown, before.point)
            log.info(f"simulating {case.name}")
            records, alerts = _records(runner, case.shutdown, before.point.turbine.rotor_speed)
            samples = at_extremes(records, names)
            if not np.isfinite(samples).all():
                raise ModelError(f"the simulation of {case.name} diverges")
            sampled = sampled_contemporaneous(samples, names, most_severe=len(records) // 2)
            statistics = _with_extremes(before.all_statistics, sampled)
            yield ShutdownLoads(
                replace(before, case=case, all_statistics=statistics),
                sampled,
                tuple(replace(alert, states=(case.name,)) for alert in (*unstable, *alerts)),
            )


def _records(
    runner: EventRunner, event: Shutdown, rotor_speed: float
) -> tuple[list[Channels], list[Alert]]:
    """Simulate a shutdown once for each seed; return the time series and the distinct warnings.

    `rotor_speed` [rad/s] is that before the shutdown.
    """
    duration = event.delay + max(_DURATION, FEATHER / event.pitch_rate)
    time = np.arange(0.0, duration, EVENT_STEP)
    records, warnings = [], []
    for index in range(SHUTDOWN_SEEDS):
        # In steady wind, blade 1 would otherwise have the same azimuth in every record.
        settling = SETTLING + index / SHUTDOWN_SEEDS * 2 * np.pi / rotor_speed
        seed = index + 1
        channels, alerts = runner.response(event, time, seed, settling)
        records.append(channels)
        warnings += [alert for alert in alerts if alert.severity == WARNING]
    reworded = (_OUT_OF_RANGE if a.code == _OUT_OF_RANGE.code else a for a in warnings)
    return records, list(dict.fromkeys(reworded))


def _with_extremes(stationary: Statistics, sampled: Contemporaneous) -> Statistics:
    """Replace the extremes of the statistics before a shutdown by the simulated ones.

    `sampled.values[side, i, j]` is channel j at the maximum or minimum (side) of channel i. The
    extremes of a channel that was not simulated equal its mean.
    """
    extremes = np.array([stationary.mean, stationary.mean])
    sampled_extremes = sampled.values.diagonal(axis1=1, axis2=2)  # each channel at its own extremes
    extremes[:, list(map(stationary.index, sampled.names))] = sampled_extremes
    maximum, minimum = extremes
    return replace(
        stationary,
        extreme=maximum - stationary.mean,
        extreme_below=stationary.mean - minimum,
        standard_error=np.full_like(stationary.standard_error, np.nan),
    )


def with_excursion(moorings: MooringLoads, sampled: Contemporaneous) -> MooringLoads:
    """Return mooring loads with the outline of the floater's extreme positions in a shutdown.

    `sampled.values[side, i, j]` is channel j at the maximum or minimum (side) of channel i.
    """
    if moorings.extremes is None or OFFSET not in sampled.names:
        return moorings

    # Surge and sway at the maximum and minimum of each channel, (2, channels, 2).
    positions = reindex(sampled.values, sampled.names, COMPONENTS[OFFSET])
    # Channel k is the offset, the horizontal distance from the origin. Its maximum is `radius`.
    k = sampled.names.index(OFFSET)
    direction = positions[MAXIMUM, k] / np.linalg.norm(positions[MAXIMUM, k])
    # Take the four positions at the extremes of surge and sway. Any that lies beyond the largest
    # offset is scaled back to it.
    at_ends = positions[:, np.isin(sampled.names, COMPONENTS[OFFSET])].reshape(-1, 2)
    radius = sampled.values[MAXIMUM, k, k]
    at_ends /= np.maximum(np.linalg.norm(at_ends, axis=1, keepdims=True) / radius, 1.0)

    # Join the positions to a closed polygon, in the order of their angles about its centre.
    corners = np.vstack([radius * direction, at_ends])
    order = np.argsort(np.arctan2(*(corners - corners.mean(axis=0)).T))
    envelope = corners[[*order, order[0]]]
    return replace(moorings, extremes=replace(moorings.extremes, envelope=envelope))
