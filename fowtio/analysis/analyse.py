"""Responses and loads of the states of a study."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import TYPE_CHECKING

import numpy as np

from fowtio.analysis.assembly import Assembly, OperatingPoint
from fowtio.analysis.turbine.blade_root import BLADE_ROOT
from fowtio.analysis.turbine.controlled import ClosedLoopRotor, closed_loop_rotors
from fowtio.analysis.wind import turbulent_wind
from fowtio.errors import ModelError
from fowtio.progress import accepts_progress, log
from fowtio.results.labelled import Labelled
from fowtio.study.case import Study
from fowtio.study.load_cases import LoadCase
from model.describe import brief_repr
from model.dynamics.excitation import Excitation, input_spectra
from model.environment.sea import directional_spectrum
from model.environment.wind import WindState
from model.frequencies import integration_weights
from model.hydro.slow_drift import with_drift_of, with_wave_drift
from model.loads.channels import ChannelResponse, channel_response, response_spectra
from model.loads.statistics import Statistics, statistics
from model.rotor.closed_loop import RotorStatistics
from model.system.assemble import System
from model.system.response import HydroOnGrid, Response, prepare, solve

if TYPE_CHECKING:
    from fowtio.formats.openfast.output import TimeSeries


TABLE_TOLERANCE = 1e-2  # of the drag coefficients; standard deviations change by up to 0.4 %
TABLE_FREQUENCIES = 200  # standard deviations and equivalent loads are within 1 % of those of 3,200


@dataclass(frozen=True, eq=False, kw_only=True)
class StateResponse(Labelled):
    """The response to one state about its operating point; with a controller at work, the
    statistics of the rotor.
    """

    state: LoadCase
    point: OperatingPoint
    response: Response
    rotor: RotorStatistics | None = None

    __repr__ = brief_repr

    def solved_states(self) -> tuple[StateLoads, ...]:
        """Return channels, spectra and statistics of the response."""
        return channel_loads([self])


@dataclass(frozen=True, eq=False, kw_only=True)
class StateLoads(Labelled):
    """Channels of one state: transfer functions, response spectra (n, c) and statistics."""

    state: LoadCase
    point: OperatingPoint
    response: Response
    channels: ChannelResponse
    spectra: np.ndarray
    statistics: Statistics
    resultants: Statistics
    rotor: RotorStatistics | None = None

    __repr__ = brief_repr

    def solved_states(self) -> tuple[StateLoads, ...]:
        """Return these results."""
        return (self,)

    @property
    def peak_period(self) -> np.ndarray:
        """Periods (c,) at which the PSDs have their maxima [s]."""
        return 2 * np.pi / self.response.excitation.omega[self.spectra.argmax(axis=0)]

    @cached_property
    def largest(self) -> dict[str, float]:
        """Expected maxima of the absolute values of all channels and resultants, in SI units."""
        s, vectors = self.statistics, self.resultants
        values = [*np.maximum(s.mean + s.extreme, s.extreme_below - s.mean), *vectors.maximum]
        return dict(zip((*self.channels.names, *vectors.names), map(float, values), strict=True))

    def time_series(self, duration: float = 3600.0, step: float = 0.5, seed: int = 1) -> TimeSeries:
        """Return one realisation of all channels, with OpenFAST's names and units.

        Parameters
        ----------
        duration, step : float
            [s]
        seed : int
            Seed of the random phases.
        """
        from fowtio.results.histories import state_series

        return state_series(self, duration, step, seed)

    def _repr_html_(self) -> str:
        """Return the statistics as HTML, for notebooks."""
        from fowtio.results.tables import state_statistics

        return state_statistics(self)._repr_html_()


@accepts_progress
def solve_states(
    model: Assembly, states: Sequence[LoadCase] | None = None
) -> tuple[StateResponse, ...]:
    """Return the responses to the states, by default those of the study; raise ModelError when drag
    does not converge.
    """
    grids: dict[tuple, HydroOnGrid] = {}
    out = []
    for state in model.states if states is None else states:
        log.info(f"solving {state.name}")
        point = model.at_state(state)
        drive = state_spectra(model, state)
        key = tuple(drive.heading), state.current
        if key not in grids:
            grids[key] = _prepare(point.system, drive, model)
        response, rotor = state_response(model, point, drive, grids[key])
        if not response.converged:
            raise ModelError(
                f"state {state.name!r}: drag did not converge in {response.iterations} iterations"
            )
        out.append(StateResponse(state=state, point=point, response=response, rotor=rotor))
    return tuple(out)


def state_response(
    model: Assembly, point: OperatingPoint, drive: Excitation, grid: HydroOnGrid
) -> tuple[Response, RotorStatistics | None]:
    """Response to the spectra of a state, with the controller at work if there is one.

    Returns
    -------
    response : Response
    rotor : RotorStatistics or None
        None without a controller at work.

    Raises
    ------
    ModelError
        The moorings cannot follow the motion.
    """
    options, system, rotor = model.case.options, point.system, None
    if point.controlled is not None and np.any(drive.wind_spectrum):
        rotor = model.rotors[model.points.index(point)]
        system = replace(system, rotor=rotor.response)
        drive = replace(drive, effective_wind=rotor.effective_wind)
    try:
        response = solve(
            system,
            point.mean,
            drive,
            grid=grid,
            drag=options.drag_model,
            tolerance=model.case.settings.tolerance,
            limit=model.case.settings.max_iterations,
        )
    except ValueError as error:
        height = 4 * np.sqrt(
            np.max(drive.wave_spectrum.sum(axis=-2) @ integration_weights(drive.omega))
        )
        raise ModelError(
            f"{point.label}, significant wave height up to {height:.3g} m: the moorings cannot"
            f" follow the motion; check the state and the lines: {error}"
        ) from None
    return response, None if rotor is None else rotor.statistics(response)


def simulated_rotors(model: Assembly) -> tuple[ClosedLoopRotor | None, ...]:
    """Rotor with its controller on the moving floater at each operating point, None without one in
    turbulence.
    """
    places = {}
    for k, point in enumerate(model.points):
        near = [s for s in model.states if model.at_state(s) is point and s.turbulence is not None]
        if point.controlled is not None and near:
            typical = sorted(near, key=lambda s: s.sea.significant_height)[len(near) // 2]
            drive = state_spectra(model, typical)
            places[k] = (point.controlled, point.system, point.mean, drive)
    if not places:
        return (None,) * len(model.points)
    found = closed_loop_rotors(list(places.values()), model.case.options.low_frequency_excitation)
    return tuple(dict(zip(places, found, strict=True)).get(k) for k in range(len(model.points)))


def as_tables_do(case: Study) -> Study:
    """Return a study with the frequencies and the tolerance of drag that tables of states take."""
    count = min(case.settings.frequency_count, TABLE_FREQUENCIES)
    return replace(
        case, settings=replace(case.settings, frequency_count=count, tolerance=TABLE_TOLERANCE)
    )


def channel_loads(
    responses: Sequence[StateResponse], duration: float = 3600.0
) -> tuple[StateLoads, ...]:
    """Return channels, spectra and statistics of responses; duration [s] is that of the expected
    extremes.
    """
    out = []
    for item in responses:
        channels = state_channels(item.point, item.response)
        spectra = response_spectra(channels, item.response)
        figures = point_statistics(item.point, item.response, item.rotor, duration)
        out.append(
            StateLoads(
                state=item.state,
                point=item.point,
                response=item.response,
                channels=channels,
                spectra=spectra,
                statistics=figures.select(channels.names),
                resultants=figures.select(list(figures.cross_moments)),
                rotor=item.rotor,
            )
        )
    return tuple(out)


def state_channels(point: OperatingPoint, response: Response) -> ChannelResponse:
    """Return all channels of a response about its operating point."""
    channels = channel_response(point.all_outputs, response)
    if point.blade_root is None:
        return channels
    turning = np.zeros_like(channels.incoherent)
    spectrum = point.blade_root.turning_spectrum(response.excitation.omega)
    turning[:, channels.index(BLADE_ROOT)] = spectrum
    return replace(channels, turning=turning)


def point_statistics(
    point: OperatingPoint, response: Response, rotor: RotorStatistics | None, duration: float
) -> Statistics:
    """Return the statistics of all channels and resultants of an operating point."""
    added = {}
    if point.blade_root is not None:
        added[BLADE_ROOT] = point.blade_root.turning_spectrum(response.excitation.omega)
    return statistics(point.all_outputs, response, duration, rotor=rotor, added_spectra=added)


def state_spectra(model: Assembly, state: LoadCase, omega=None) -> Excitation:
    """Return the spectra of a state on the model's frequencies, or on others (n) [rad/s]."""
    wind, rotor = state_wind(model, state), model.at_state(state).rotor
    omega = model.omega if omega is None else omega
    spectra = input_spectra(omega, state.seas, wind, rotor=rotor)
    for forces in (model.drift, model.sum_forces):
        if forces is not None:
            spectra = with_wave_drift(spectra, forces, state.seas)
    return spectra


def spectra_of_states(model: Assembly, states: Sequence[LoadCase]) -> Excitation:
    """Return the spectra (s, ...) of states with one operating point and the same wave headings."""
    wind, rotor = state_wind(model, states[0]), model.at_state(states[0]).rotor
    one = input_spectra(model.omega, states[0].seas, wind, rotor=rotor)

    def waves(omega: np.ndarray) -> np.ndarray:
        return np.array([directional_spectrum(s.seas, omega, one.heading) for s in states])

    shape = (len(states), len(one.omega))
    many = replace(
        one,
        wave_spectrum=waves(one.omega),
        wind_spectrum=np.broadcast_to(one.wind_spectrum, shape),
        lateral_spectrum=np.broadcast_to(one.lateral_spectrum, shape),
        gradient_spectrum=np.broadcast_to(one.gradient_spectrum, shape),
    )
    for forces in (model.drift, model.sum_forces):
        if forces is not None:
            many = with_drift_of(many, forces, waves(forces.grid))
    return many


def state_wind(model: Assembly, state: LoadCase) -> WindState | None:
    """Return the turbulent wind of a state, None when it is calm or steady."""
    return turbulent_wind(state, model.deck.elastodyn.structure, model.case.options)


def _prepare(system: System, drive: Excitation, model: Assembly) -> HydroOnGrid:
    return prepare(
        system,
        drive.omega,
        drive.heading,
        low_frequency=model.case.options.low_frequency_excitation,
    )
