"""Turbulent wind of a load case at the rotor."""

from __future__ import annotations

from fowtio.analysis.load_case import EXTREME, LoadCase, Operation
from fowtio.analysis.model import Model, ModelOptions
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.wind import WindState, turbulence_sigma
from fowtio_model.environment.wind_grid import POINTS, WindGrid
from fowtio_model.turbine.structure.turbine import TurbineStructure


def turbulent_wind(
    case: LoadCase | Operation, structure: TurbineStructure, options: ModelOptions
) -> WindState | None:
    """Turbulent wind of a load case at a turbine's rotor.

    Returns
    -------
    WindState or None
        None when the load case is calm or its wind steady.
    """
    if case.wind_speed == 0 or case.turbulence is None:
        return None
    return WindState(
        mean_speed=case.wind_speed,
        hub_height=structure.hub_height,
        spectrum=options.wind_spectrum,
        averaging=options.wind_averaging,
        turbulence_intensity=turbulence_intensity(case, options),
    )


def wind_grid(model: Model, settings: Settings) -> WindGrid:
    """Return the grid of the turbulent wind field of a model."""
    points = settings.wind_grid or POINTS
    return WindGrid.around(
        model.rotor.diameter,
        model.structure.hub_height,
        model.tower.base_height,
        points,
        model.time_scale,
    )


def turbulence_intensity(case: LoadCase | Operation, options: ModelOptions) -> float:
    """Standard deviation of a load case's wind over its mean, 0 in steady wind."""
    if isinstance(case.turbulence, str):
        model = "ETM" if case.turbulence.startswith(EXTREME) else "NTM"
        name, wind_class = case.turbulence.removeprefix(EXTREME), options.wind_class.upper()
        return turbulence_sigma(name, model, case.wind_speed, wind_class) / case.wind_speed
    return case.turbulence or 0.0


def shear_exponent(case: LoadCase, default: float) -> float:
    """Return the power-law exponent of a load case, or the default if it gives none."""
    if case.shear is not None:
        return case.shear
    return default if case.wind_speed else 0.0
