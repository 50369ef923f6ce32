"""Turbulent wind of a state at the rotor."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio.deck.inflowwind import InflowWind
from fowtio.formats.openfast.turbsim import hub_wind, read_turbsim
from fowtio.study.case import Options
from fowtio.study.load_cases import EXTREME, SAME_SPEED, LoadCase, Operation
from model.environment.wind import WindState, standard_deviation, turbulence_sigma
from model.structure.turbine import TurbineStructure


def turbulent_wind(
    state: LoadCase | Operation, structure: TurbineStructure, options: Options
) -> WindState | None:
    """Turbulent wind of a state at a turbine's rotor.

    Returns
    -------
    WindState or None
        None when the state is calm or its wind steady.
    """
    if state.wind_speed == 0 or state.turbulence is None:
        return None
    return WindState(
        mean_speed=state.wind_speed,
        hub_height=structure.hub_height,
        spectrum=options.wind_spectrum,
        averaging=options.wind_averaging,
        turbulence_intensity=turbulence_intensity(state, options),
    )


def turbulence_intensity(state: LoadCase | Operation, options: Options) -> float:
    """Standard deviation of a state's wind over its mean, 0 in steady wind."""
    if isinstance(state.turbulence, str):
        model = "ETM" if state.turbulence.startswith(EXTREME) else "NTM"
        name, wind_class = state.turbulence.removeprefix(EXTREME), options.wind_class.upper()
        return turbulence_sigma(name, model, state.wind_speed, wind_class) / state.wind_speed
    return state.turbulence or 0.0


def shear_exponent(state: LoadCase, inflow: InflowWind | None) -> float:
    """Return the power-law exponent of a load case; the default is that of the deck."""
    if state.shear is not None:
        return state.shear
    return 0.0 if inflow is None or not state.wind_speed else inflow.shear


def mean_turbulence(
    structure: TurbineStructure, options: Options, states: Sequence[LoadCase], speed: float
) -> WindState | None:
    """Turbulent wind that stands for the states at a wind speed.

    Parameters
    ----------
    speed : float
        [m/s]

    Returns
    -------
    WindState or None
        With the root mean square of their standard deviations; None when all are steady.
    """
    near = [s for s in states if abs(s.wind_speed - speed) < SAME_SPEED]
    winds = [w for s in near if (w := turbulent_wind(s, structure, options)) is not None]
    if len(winds) < 2:
        return winds[0] if winds else None
    intensity = np.sqrt(np.mean([standard_deviation(w) ** 2 for w in winds])) / speed
    return replace(winds[0], turbulence_intensity=float(intensity))


def deck_wind(inflow: InflowWind) -> tuple[float, float | None, list[str]]:
    """Wind that a deck asks for.

    Returns
    -------
    speed : float
        Mean at the hub [m/s]; 0 when the deck does not give it.
    intensity : float or None
        Of the turbulence [-]; None in steady wind.
    notes : list of str
    """
    if inflow.speed is not None:
        return inflow.speed, None, []
    if inflow.turbsim is None or not inflow.turbsim.is_file():
        name = inflow.turbsim.name if inflow.turbsim is not None else inflow.kind
        return 0.0, None, [f"wind file {name} is not there or not read: the turbine is parked"]
    wind = hub_wind(read_turbsim(inflow.turbsim))[:, 0]
    return float(wind.mean()), float(wind.std() / wind.mean()) or None, []
