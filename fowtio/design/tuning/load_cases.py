"""The load cases in which a controller is judged."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.wind import turbulence_intensity
from fowtio.lifetime.design_cases import site_load_cases
from fowtio.lifetime.site import Site
from fowtio_model.environment.sea import SeaState
from fowtio_model.environment.wind import turbulence_sigma
from fowtio_model.hydro.coefficients import most_parallel_heading

_PITCH_ACTIVE = 0.9  # of the rated wind speed; the pitch gains hardly change milder load cases
_FATIGUE_CASES = 3
_ADDED_CASES = 5
_DEFAULT_TURBULENCE, _LEAST_TURBULENCE = "B", "C"
# Normal sea states of the US East Coast; Allen et al., NREL/TP-5000-76773, 2020, DLC 1.1.
_NORMAL_WIND = (8.0, 12.0, 16.0, 20.0, 24.0)  # m/s
_NORMAL_HEIGHT = (1.32, 1.84, 2.60, 3.62, 4.52)  # m
_NORMAL_PERIOD = (8.01, 7.44, 7.64, 8.52, 9.45)  # s


def pitching_cases(cases: Sequence[LoadCase], rated: float) -> list[LoadCase]:
    """Return the operating load cases near and above a rated wind speed [m/s], by wind speed."""
    operating = (c for c in cases if c.parked is None and c.wind_speed > _PITCH_ACTIVE * rated)
    return sorted(operating, key=lambda case: case.wind_speed)


def severe_cases(model: Model, site: Site, rated: float) -> list[LoadCase]:
    """Return the load cases of a site in which the design verdict finds the highest rotor speed.

    They are some of DLC 1.3 and 1.6, from the `rated` wind speed [m/s] to cut-out.
    """
    chosen = []
    for name in ("1.3", "1.6"):
        cases = site_load_cases(site, model=model, design_cases=[name])
        # Of the directions, waves along the wind move the rotor most.
        by_speed = {
            case.wind_speed: case
            for case in sorted(cases, key=lambda c: abs(np.cos(c.sea.heading - c.wind_heading)))
        }
        chosen += evenly_spread(pitching_cases(list(by_speed.values()), rated))
    return chosen


def evenly_spread(cases: Sequence[LoadCase]) -> list[LoadCase]:
    """Return the first, the middle and the last load case, or all if there are fewer."""
    positions = np.linspace(0, len(cases) - 1, min(len(cases), _FATIGUE_CASES))
    return [cases[round(position)] for position in positions]


def cases_to_cut_out(
    model: Model, given: Sequence[LoadCase], rated: float, cut_out: float
) -> list[LoadCase]:
    """Return turbulent load cases at equal steps from the rated to the cut-out wind speed [m/s].

    Each has the strongest turbulence of the given load cases. Its other conditions are those of
    the one with the highest waves up to its wind speed, unless a normal sea is higher.
    """
    default = LoadCase(name="", wind_speed=rated, turbulence=None, sea=SeaState(kind="still"))
    speeds, step = np.linspace(rated, cut_out, _ADDED_CASES, retstep=True)
    cases = []
    for speed in speeds.round(1).tolist():
        reached = (case for case in given if case.wind_speed < speed + step / 2)
        roughest = max(
            reached, key=lambda case: case.wave_height, default=given[0] if given else default
        )
        case = replace(
            roughest,
            name=f"added, {speed:g} m/s",
            wind_speed=speed,
            turbulence=_strongest_turbulence(model, given, speed),
            line=0,
        )
        cases.append(_in_normal_sea_or_higher(model, case))
    return cases


def _strongest_turbulence(model: Model, given: Sequence[LoadCase], speed: float) -> float:
    """Return the largest turbulence intensity of the `given` load cases, at a wind `speed` [m/s].

    An intensity that is given as a number changes as in the normal model of IEC 61400-1.

    The result is at least that of class C. Without a turbulent load case, it is that of class B.
    """

    def normal_intensity(wind: float, category: str = _DEFAULT_TURBULENCE) -> float:
        full_scale = wind / model.time_scale  # by Froude's law, speeds scale as times do
        return turbulence_sigma(category, "NTM", full_scale) / full_scale

    intensities = []
    for case in given:
        if isinstance(case.turbulence, str):
            intensities.append(turbulence_intensity(replace(case, wind_speed=speed), model.options))
        elif case.turbulence:
            intensities.append(
                case.turbulence * normal_intensity(speed) / normal_intensity(case.wind_speed)
            )
    return (
        max(*intensities, normal_intensity(speed, _LEAST_TURBULENCE))
        if intensities
        else normal_intensity(speed)
    )


def _in_normal_sea_or_higher(model: Model, case: LoadCase) -> LoadCase:
    """Return the load case with the normal sea of its wind speed, if its own waves are lower."""
    hydro = model.hydro
    # The normal seas are at full scale. By Froude's law, speeds scale as times, and lengths as
    # the square of times.
    scale = model.time_scale
    height = scale**2 * float(np.interp(case.wind_speed / scale, _NORMAL_WIND, _NORMAL_HEIGHT))
    period = scale * float(np.interp(case.wind_speed / scale, _NORMAL_WIND, _NORMAL_PERIOD))
    has_wave_forces = hydro.members is not None or np.asarray(hydro.excitation).any()
    if not has_wave_forces or case.wave_height >= height:
        return case
    heading = most_parallel_heading(hydro, case.wind_heading)
    sea = SeaState(significant_height=height, peak_period=period, gamma=1.0, heading=heading)
    return replace(case, sea=sea, more_seas=())
