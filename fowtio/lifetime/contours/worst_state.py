"""The state of a contour that makes a load largest, searched with the model of the turbine."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio.alerts import Alert, require_plausible
from fowtio.analysis.analyse import iter_results, solve_cases
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints, assemble_model
from fowtio.errors import ModelError
from fowtio.lifetime.isolines import hub_wind_range, site_reliability_index
from fowtio.lifetime.load_cases import in_direction, site_settings
from fowtio.lifetime.site import Site
from fowtio.results.checks import all_alerts
from fowtio.study.building.model import read_model
from fowtio.study.study_file import Study
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.metocean.contours import isoline
from fowtio_model.environment.sea import SeaState
from fowtio_model.loads.resultants import BASE_MOMENT
from fowtio_model.loads.statistics import Statistics, stack

SHORTEST_PERIOD = 3.0  # s: shorter waves carry no load at the heights that go with them


@dataclass(frozen=True, eq=False, kw_only=True)
class WorstState:
    """The state of a contour that makes a channel largest.

    Attributes
    ----------
    state : (3,) array
        Hub wind speed [m/s], Hs [m], Tp [s].
    value : float
        Expected largest value of the channel in that state, in the worst direction of the site.
    by_speed, values : (k, 3) and (k,) arrays
        The worst state at each operating point, and the value there.
    alerts : tuple of Alert
        Those that `run` gives for the worst state.
    """

    channel: str
    unit: str
    state: np.ndarray
    value: float
    by_speed: np.ndarray
    values: np.ndarray
    settings: Settings
    alerts: tuple[Alert, ...]


def find_worst_state(
    study: Study,
    site: Site,
    return_period: float,
    channel: str = BASE_MOMENT,
    *,
    around: int = 24,
    refinements: int = 2,
) -> WorstState:
    """Find the wind speed, Hs and Tp on the environmental contour that make a channel largest.

    Parameters
    ----------
    return_period : float
        Return period of the contour [years].
    around : int
        Number of sea states that are solved around the Hs-Tp contour at each wind speed.
    refinements : int
        Number of further passes, each between the neighbours of the worst sea state so far.

    Raises
    ------
    ModelError
        The study has no such channel, or no operating point on the contour.
    CheckError
        The model or its response in the worst state is implausible.
    """
    low, high = hub_wind_range(site, return_period)
    operating = {case.wind_speed for case in study.cases if case.parked is None}
    available = study.wind_speeds or sorted(operating)
    speeds = [s for s in available if low < s < high and site.cut_in <= s <= site.cut_out]
    if not speeds:
        raise ModelError(
            f"no wind speed of the study's turbine lies on the contour ({low:.3g} to {high:.3g} "
            "m/s at hub height)"
        )
    beta = site_reliability_index(site, return_period)
    settings, duration_alerts = site_settings(
        study.settings, site, gives_duration=study.gives_duration
    )
    operating_points = assemble_model(read_model(study), (), settings)

    # At one wind speed, the contour is a closed curve of Hs and Tp with an angle as its parameter.
    # The first pass covers the whole curve; later ones narrow the arc around the worst angle.
    isolines = np.arange(len(speeds))
    worst_angles = np.zeros(len(speeds))
    worst_states = np.zeros((len(speeds), 3))
    worst_values = np.zeros(len(speeds))
    half_arc = np.pi
    for refinement in range(1 + refinements):
        steps = np.linspace(-1, 1, around, endpoint=refinement > 0)
        angles = worst_angles[:, None] + half_arc * steps
        states = np.stack(
            [_on_isoline(site, beta, speed, arc) for speed, arc in zip(speeds, angles, strict=True)]
        )
        cases = [
            case for state in states.reshape(-1, 3) for case in _load_cases_of_state(state, site)
        ]
        operating_points = operating_points.with_cases(cases)
        loads = _statistics(operating_points, channel)

        extremes = loads.largest.reshape(len(speeds), -1)  # (speeds, states × directions)
        case_index = np.abs(extremes).argmax(axis=1)
        state_index = case_index // len(site.directions)
        largest = extremes[isolines, case_index]

        is_worse = np.abs(largest) > np.abs(worst_values)
        worst_values[is_worse] = largest[is_worse]
        worst_states[is_worse] = states[isolines, state_index][is_worse]
        worst_angles[is_worse] = angles[isolines, state_index][is_worse]
        half_arc = half_arc * 2 / around

    governing = int(np.abs(worst_values).argmax())
    results = solve_cases(operating_points, _load_cases_of_state(worst_states[governing], site))
    alerts = all_alerts(operating_points.model, results)
    require_plausible(alerts)
    return WorstState(
        channel=channel,
        unit=loads.units[0],
        state=worst_states[governing],
        value=float(worst_values[governing]),
        by_speed=worst_states,
        values=worst_values,
        settings=settings,
        alerts=(*alerts, *duration_alerts),
    )


def _statistics(operating_points: OperatingPoints, channel: str) -> Statistics:
    """Solve the load cases, and return the statistics of one channel in their original order."""
    try:
        by_case = {
            result.case: result.all_statistics.select([channel])
            for result in iter_results(operating_points)
        }
    except KeyError as error:  # there is no such channel
        raise ModelError(error.args[0]) from None
    return stack([by_case[case] for case in operating_points.cases])


def _on_isoline(site: Site, beta: float, speed: float, angles: np.ndarray) -> np.ndarray:
    """States (k, 3) at angles of the isoline of a hub wind speed, the wind at hub height."""
    states = isoline(site.model, beta, speed / site.to_hub, angles)
    states[:, 0] = speed
    return states


def _load_cases_of_state(state: np.ndarray, site: Site) -> list[LoadCase]:
    """Load cases of hub wind speed, Hs and Tp in each direction of the site."""
    speed, height, period = map(float, state)
    sea = SeaState(
        significant_height=height, peak_period=max(period, SHORTEST_PERIOD), gamma=site.gamma
    )
    case = LoadCase(name="contour", wind_speed=speed, turbulence=site.turbulence, sea=sea)
    return [in_direction(case, case.name, *direction) for direction in site.directions]
