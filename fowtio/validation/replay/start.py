"""The start of the records: how long they ring from it, and the state in which a replay begins.

That state is all that a replay takes from the recorded response.
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.analysis.load_case_points import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.simulation import Realisation, repeat_period
from fowtio.validation.reference.records import Records
from fowtio.validation.replay.transfer import slowest_period
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.timeseries.transient import free_oscillation

# All times are at full scale.
LEAD_IN = 100.0  # s, in which rotor, tower and lines forget the state in which they started
_SHORTEST_LEAD_IN = 50.0  # s; a shorter one does not separate the slow motions from the waves
_LONGEST_LEAD_IN = 200.0  # s; more than a period of the slowest motions
_SLOW = 10.0  # s; a motion with a shorter natural period has decayed by the end of the lead-in
_SETTLING = 8  # periods, in which a free decay with 5 % of critical damping falls to 8 %
_REPEATS = 0.2  # of σ; the largest difference between two periods of a record that has settled
_AMPLITUDE_WINDOW = 100.0  # s, but two to ten periods, which tolerates an error of the frequency
_LEAST_DAMPING = 0.5  # of that of the model without drag, which is all that a reference must have


def ringing(prediction: CaseSolution, records: Records) -> list[np.ndarray]:
    """Return what may be the free response (samples, channels) to the start of each record."""
    modes = prediction.point.modes
    poles = modes.frequency * (1j - _LEAST_DAMPING * modes.damping_ratio.clip(0))
    poles = poles[(modes.frequency > 0) & (modes.frequency < np.pi / records.step)]
    spectra = prediction.spectra[:, [prediction.channels.index(name) for name in records.names]]
    stationary = prediction.omega, spectra * np.gradient(prediction.omega)[:, None]

    def of_record(channels: np.ndarray) -> np.ndarray:
        free = np.zeros_like(channels)
        # Of two modes with the same frequency, the one that rings longer takes the oscillation.
        for pole in sorted(poles, key=lambda pole: -pole.real):
            period = 2 * np.pi / pole.imag
            window = np.clip(_AMPLITUDE_WINDOW * records.time_scale, 2 * period, 10 * period)
            rest = channels - free
            free += free_oscillation(rest, records.step, records.start, pole, window, stationary)
        return free

    return list(map(of_record, records.channels))


def after_lead_in(point: OperatingPoint, records: Records) -> Records:
    """Return records that begin when a simulation has become independent of what it cannot know.

    Without recorded platform motions the initial state is unknown, and surge must settle first.
    """
    seconds = LEAD_IN * records.time_scale
    if not _slow_channels(point, records):
        settling = _SETTLING * slowest_period(point.modes, ["PtfmSurge"])
        seconds = max(2 * seconds, min(settling, records.duration / 4))
    start = min(round(seconds / records.step), min(map(len, records.waves)) // 2)
    return replace(records, start=max(records.start, start))


def from_recorded_state(
    result: CaseSolution, given: Realisation, records: Records, k: int
) -> Realisation:
    """Add to the waves and wind of record k its lead-in, which ends before the compared samples.

    A record that repeats with its waves and wind needs none, because the simulation is periodic.
    """
    names = _slow_channels(result.point, records)
    motions = records.channels[k][:, [records.names.index(name) for name in names]]
    seconds = min(records.start * records.step / records.time_scale, _LONGEST_LEAD_IN)
    if not names or seconds < _SHORTEST_LEAD_IN:
        return given
    period = repeat_period(result, given)
    if period and _repeats(motions, period, records.start):
        return given
    count = round(seconds * records.time_scale / records.step)
    about_mean = motions[:count] - motions[count:].mean(axis=0)
    return replace(given, lead_in=dict(zip(names, about_mean.T, strict=True)))


def initial_state_text(given: Realisation) -> str:
    """Say for the report what a realisation with a lead-in takes from the recorded response."""
    assert given.lead_in
    seconds = len(next(iter(given.lead_in.values()))) * given.step
    return (
        f"the initial state of {', '.join(given.lead_in)} about their means, from the first"
        f" {seconds:.0f} s"
    )


def _slow_channels(point: OperatingPoint, records: Records) -> list[str]:
    """Return the recorded platform motions that are free in the model and slow."""
    highest = 2 * np.pi / (_SLOW * records.time_scale)
    frequencies = dict(zip(point.modes.names, point.modes.frequency, strict=True))
    slow = (dof for dof in PLATFORM_DOFS if frequencies.get(dof, np.inf) < highest)
    channels = (MOTION_CHANNELS[dof][0] for dof in slow)
    return [name for name in channels if name in records.names]


def _repeats(motions: np.ndarray, period: int, start: int) -> bool:
    """Whether motions (samples, channels) repeat after `period` samples, from `start` on."""
    first = min(start, len(motions) - 1 - period)
    if first < 0:
        return False
    difference = np.abs(motions[first + period] - motions[first])
    return bool((difference < _REPEATS * motions[start:].std(axis=0)).all())
