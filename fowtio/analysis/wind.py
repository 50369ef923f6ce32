"""Turbulent wind of a state at the rotor."""

from __future__ import annotations

from fowtio.analysis.model import ModelOptions
from fowtio.study.load_cases import EXTREME, LoadCase, Operation
from model.environment.wind import WindState, turbulence_sigma
from model.structure.turbine import TurbineStructure


def turbulent_wind(
    state: LoadCase | Operation, structure: TurbineStructure, options: ModelOptions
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


def turbulence_intensity(state: LoadCase | Operation, options: ModelOptions) -> float:
    """Standard deviation of a state's wind over its mean, 0 in steady wind."""
    if isinstance(state.turbulence, str):
        model = "ETM" if state.turbulence.startswith(EXTREME) else "NTM"
        name, wind_class = state.turbulence.removeprefix(EXTREME), options.wind_class.upper()
        return turbulence_sigma(name, model, state.wind_speed, wind_class) / state.wind_speed
    return state.turbulence or 0.0


def shear_exponent(state: LoadCase, default: float) -> float:
    """Return the power-law exponent of a load case, or the default if it gives none."""
    if state.shear is not None:
        return state.shear
    return default if state.wind_speed else 0.0
