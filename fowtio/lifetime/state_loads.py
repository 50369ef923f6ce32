"""Loads of many load cases: operating points built once, the states of each solved together."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np

from fowtio.alerts import notes_of, require_plausible, without_values
from fowtio.analysis.analyse import (
    as_tables_do,
    point_statistics,
    spectra_of_states,
    state_response,
)
from fowtio.analysis.assembly import Assembly, OperatingPoint, build
from fowtio.analysis.wind import turbulence_intensity
from fowtio.errors import ModelError
from fowtio.progress import log
from fowtio.study.case import Options, Study
from fowtio.study.load_cases import LoadCase
from model.conventions import HOURS_PER_YEAR
from model.dynamics.excitation import wave_headings
from model.loads.extremes import upcrossing_rate
from model.loads.fatigue import equivalent_range, range_distribution, wohler_exponents
from model.loads.lifetime import combined_spectra
from model.loads.resultants import BASE_MOMENT, COMPONENTS, directional_ranges
from model.rotor.closed_loop import RotorStatistics
from model.system.response import Response, prepare

_MOST_SPEEDS = 40  # different wind speeds; more are brought to whole ones
_PART = 256  # states solved at once: bounds the memory


@dataclass(frozen=True, eq=False, kw_only=True)
class TableLoads:
    """Loads of the s load cases of a table.

    Attributes
    ----------
    channels, units : tuple of str
        Of the c channels. The last v are horizontal vectors with the statistics of
        `model.loads.resultants.Resultants`; their lowest value is 0.
    mean : (s, c) array
    moments : (s, c, 4) array
        Spectral moments m0, m1, m2 and m4 in Hz.
    growth : (s, c) array
        See `model.loads.channels.channel_growth`.
    highest, lowest : (s, c) array
        Expected extremes in the duration of a state.
    cross_moments : (s, v, 4, 2, 2) array
        Cross-spectral moments of the components of the vectors.
    duration : float
        Of a state, for its extremes [s].
    notes : tuple of str
        What was assumed; warnings are in `model.alerts`.
    """

    model: Assembly
    states: tuple[LoadCase, ...]
    channels: tuple[str, ...]
    units: tuple[str, ...]
    mean: np.ndarray
    moments: np.ndarray
    growth: np.ndarray
    highest: np.ndarray
    lowest: np.ndarray
    cross_moments: np.ndarray
    duration: float = 3600.0
    notes: tuple[str, ...] = ()

    @property
    def std(self) -> np.ndarray:
        """Standard deviations (s, c)."""
        return np.sqrt(np.maximum(self.moments[..., 0], 0.0))

    @property
    def rate(self) -> np.ndarray:
        """Rates of upcrossings of the mean (s, c) [1/s]."""
        return upcrossing_rate(self.moments[..., 0], self.moments[..., 2])

    @property
    def probability(self) -> np.ndarray:
        """Shares (s,) of the time."""
        hours = np.array([state.hours for state in self.states])
        return hours / max(HOURS_PER_YEAR, hours.sum())

    @property
    def tower(self) -> np.ndarray:
        """Cross-spectral moments (s, 4, 2, 2) of the tower-base moments about x and y."""
        return self.cross_moments[:, self.index(BASE_MOMENT) - len(self.channels)]

    @cached_property
    def equivalent(self) -> np.ndarray:
        """DELs (s, c) at 1 Hz; of a vector, in the worst direction of each load case."""
        return np.stack([ranges.max(axis=1) for ranges, _ in self._ranges()], axis=1)

    @cached_property
    def relative_damage(self) -> np.ndarray:
        """Hours times DEL to the power of the Wöhler exponent (s, c).

        Damage accumulates at fixed points of a section. A vector therefore has one direction for
        all load cases, that with the largest sum.
        """
        hours = np.array([[state.hours] for state in self.states])
        damages = (hours * ranges**exponent for ranges, exponent in self._ranges())
        return np.stack([d[:, d.sum(axis=0).argmax()] for d in damages], axis=1)

    def _ranges(self) -> Iterator[tuple[np.ndarray, float]]:
        """Yield each channel's DELs (s, p) in p directions, 1 for a scalar, and its exponent."""
        for k, exponent in enumerate(wohler_exponents(self.channels)):
            if self.channels[k] in COMPONENTS:
                cross = self.cross_moments[:, k - len(self.channels)]
                yield directional_ranges(cross, exponent), exponent
            else:
                ranges = range_distribution(self.moments[:, [k]], growth=self.growth[:, [k]])
                yield equivalent_range(ranges, exponent), exponent

    @property
    def extreme(self) -> np.ndarray:
        """Expected values (s, c) farthest from zero in the duration of a state, with their sign."""
        return np.where(self.highest > -self.lowest, self.highest, self.lowest)

    def index(self, channel: str) -> int:
        """Return the place of a channel; raise ModelError with the known names."""
        if channel not in self.channels:
            raise ModelError(f"no channel {channel}; there are {', '.join(self.channels)}")
        return self.channels.index(channel)

    def take(self, kept: Callable[[LoadCase], bool]) -> TableLoads:
        """Return the loads of the states that a function chooses."""
        rows = [k for k, state in enumerate(self.states) if kept(state)]
        return replace(
            self,
            states=tuple(self.states[k] for k in rows),
            mean=self.mean[rows],
            moments=self.moments[rows],
            growth=self.growth[rows],
            highest=self.highest[rows],
            lowest=self.lowest[rows],
            cross_moments=self.cross_moments[rows],
        )


def table_loads(case: Study, states: Sequence[LoadCase], *, duration: float = 3600.0) -> TableLoads:
    """Return the loads of a study's turbine in all states of a table.

    Parameters
    ----------
    case : Study
        Study of the turbine.
    states : sequence of LoadCase
        The load cases. Where a study has linearisations, winds beyond them take the nearest one.
    duration : float
        Of a state, for its extremes [s].

    Raises
    ------
    FormatError, CaseError, ModelError
        The study cannot be built at a wind speed, or drag does not converge.
    """
    solved, notes = _at_operating_points(case, states)
    model = build(as_tables_do(case), states=solved)
    require_plausible(model.alerts)
    loads = loads_of_states(model, solved, duration=duration)
    notes = [*_one_of_each(notes_of(model.alerts)), *notes]
    return replace(loads, states=tuple(states), notes=tuple(notes))


def loads_of_states(
    model: Assembly, states: Sequence[LoadCase], *, duration: float = 3600.0
) -> TableLoads:
    """Return the loads in states at the operating points of a model; see `table_loads`."""
    outputs = model.points[0].all_outputs
    vectors = {
        n: u
        for n, pair in COMPONENTS.items()
        for c, u in zip(outputs.names, outputs.units, strict=True)
        if c in pair
    }
    solved, parts = [], []
    for indices, point, response, rotor in responses(model, states):
        log.info(f"{len(solved)} of {len(states)} states solved")
        parts.append(_statistics(point, response, rotor, duration))
        solved.extend(indices)
    order = np.argsort(solved)
    return TableLoads(
        model=model,
        states=tuple(states),
        channels=(*outputs.names, *vectors),
        units=(*outputs.units, *vectors.values()),
        duration=duration,
        **{key: np.concatenate([part[key] for part in parts])[order] for key in parts[0]},
    )


def _statistics(
    point: OperatingPoint, response: Response, rotor: RotorStatistics | None, duration: float
) -> dict[str, np.ndarray]:
    """Return the arrays of `TableLoads` for load cases that were solved together."""
    found = point_statistics(point, response, rotor, duration)
    return {
        "mean": found.mean,
        "moments": found.moments,
        "growth": found.growth,
        "highest": found.maximum,
        "lowest": found.minimum,
        "cross_moments": np.stack(list(found.cross_moments.values()), axis=1),
    }


def _one_of_each(notes: Iterable[str]) -> list[str]:
    """Return the first of the notes that differ only in their numbers, and how many there are."""
    alike = defaultdict(list)
    for note in notes:
        alike[without_values(note)].append(note)
    return [
        first if not more else f"{first} ({len(more)} more notes like this one)"
        for first, *more in alike.values()
    ]


def responses(
    model: Assembly, states: Sequence[LoadCase]
) -> Iterator[tuple[np.ndarray, OperatingPoint, Response, RotorStatistics | None]]:
    """Yield places of states, their operating point, responses and rotor statistics, many at once.

    Raises
    ------
    ModelError
        Drag does not converge.
    """
    groups: dict[tuple, list[int]] = defaultdict(list)
    for k, state in enumerate(states):
        groups[state.operation, tuple(wave_headings(state.seas))].append(k)
    for (_, headings), members in groups.items():
        point = model.at_state(states[members[0]])
        low = model.case.options.low_frequency_excitation
        grid = prepare(point.system, model.omega, np.array(headings), low_frequency=low)
        for part in np.array_split(members, -(-len(members) // _PART)):
            drive = spectra_of_states(model, [states[k] for k in part])
            response, rotor = state_response(model, point, drive, grid)
            if not np.all(response.converged):
                failed = states[part[np.flatnonzero(~response.converged)[0]]]
                raise ModelError(f"state {failed.name!r}: drag did not converge")
            yield part, point, response, rotor


def stress_spectra(loads: TableLoads, places: Sequence[int], row: np.ndarray) -> np.ndarray:
    """Return the spectra (k, n) of a linear combination of the tower-base moments in some states.

    Parameters
    ----------
    places : (k,) sequence of int
        Of the states.
    row : (2,) array
        The combination; per moment.

    Returns
    -------
    (k, n) array
        [unit²/(rad/s)]
    """
    solved, _ = _at_operating_points(loads.model.case, loads.states)
    out = np.empty((len(places), len(loads.model.omega)))
    for part, point, response, _ in responses(loads.model, [solved[k] for k in places]):
        out[part] = combined_spectra(point.outputs, response, COMPONENTS[BASE_MOMENT], row)
    return out


def _at_operating_points(
    case: Study, states: Sequence[LoadCase]
) -> tuple[list[LoadCase], list[str]]:
    """Return the states with winds for which the study has the turbine, and notes.

    Winds slower or faster than the linearisations take the nearest one with their own turbulence,
    the slower ones with smaller gusts, for thrust grows with the square of the wind.
    """
    notes = []
    speeds = np.array([state.wind_speed for state in states])
    if len(np.unique(speeds)) > _MOST_SPEEDS:
        speeds = np.round(speeds)
        notes.append(f"operating points at {len(np.unique(speeds))} whole wind speeds")
    out = [replace(s, wind_speed=float(u)) for s, u in zip(states, speeds, strict=True)]
    known = case.wind_speeds
    beyond = [
        k
        for k, s in enumerate(out)
        if known and s.wind_speed and s.parked is None and not known[0] <= s.wind_speed <= known[-1]
    ]
    for k in beyond:
        out[k] = _nearest(out[k], case.options, known[0], known[-1])
    if beyond:
        notes.append(
            f"winds of {len(beyond)} states are beyond {known[0]:g} to {known[-1]:g} m/s, where the"
            " study has the turbine: its nearest operating point with their own turbulence, below"
            " it with gusts reduced in proportion to the wind"
        )
    return out, notes


def _nearest(state: LoadCase, options: Options, low: float, high: float) -> LoadCase:
    """Return a state at the nearest wind speed from low to high, with its own gusts."""
    speed = float(np.clip(state.wind_speed, low, high))
    if state.turbulence is None:
        return replace(state, wind_speed=speed)
    sigma = turbulence_intensity(state, options) * state.wind_speed
    sigma *= min(state.wind_speed / speed, 1.0)
    return replace(state, wind_speed=speed, turbulence=sigma / speed)
