"""A rotor on a steady operating schedule: speed and pitch are held, or in a linear loop."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.analysis.model import Model
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import OperatingPointError
from model.aero.performance import (
    RotorDerivatives,
    RotorPerformance,
    operating_schedule,
    operating_turbine,
    rotor_derivatives,
    spinning_inertia,
)
from model.rotor.linear_controller import (
    ROTOR_AZIMUTH,
    Controller,
    RotorSchedule,
    controlled_turbine,
    pitch_gains,
    torque_slope,
)


def scheduled_turbine(
    model: Model, schedule: RotorSchedule, performance: RotorPerformance, wind_speed: float
) -> TurbinePoint:
    """Return the turbine of a rotor table at a wind speed [m/s].

    The speed loop is closed if `generator_azimuth` is a degree of freedom.

    Raises
    ------
    OperatingPointError
        The operating point lies outside the rotor table.
    """
    structure, modes = model.structure, model.tower_modes
    generator_inertia = model.drivetrain.inertia
    try:
        point, above = scheduled_point(schedule, performance, wind_speed)
        if ROTOR_AZIMUTH in model.dofs:
            inertia = spinning_inertia(structure) + generator_inertia
            controller = _controller(schedule, point, above, inertia)
            turbine = controlled_turbine(
                structure, modes, point, controller, generator_inertia=generator_inertia
            )
            region = f"{schedule.torque_law} and pitch control" if above else "optimal torque"
            control = f"rotor speed free, {region}"
        else:
            turbine, control = operating_turbine(structure, modes, point), "speed and pitch held"
    except ValueError as error:
        raise OperatingPointError(performance.source, wind_speed, error) from None
    note = (
        f"turbine at {wind_speed:g} m/s from {Path(performance.source).name} at "
        f"{point.rotor_speed * 30 / np.pi:.2f} rpm, pitch {np.degrees(point.pitch):.2f} deg, "
        f"{control}"
    )
    return TurbinePoint(matrices=turbine, notes=(note,))


def scheduled_point(
    schedule: RotorSchedule, performance: RotorPerformance, wind_speed: float
) -> tuple[RotorDerivatives, bool]:
    """Derivatives at the operating point of a wind speed, and whether the power is held there."""
    run = operating_schedule(
        performance,
        wind_speed,
        rated_power=schedule.rated_power,
        rated_speed=schedule.rated_speed,
        minimum_speed=schedule.minimum_speed,
        fine_pitch=schedule.fine_pitch,
    )
    point = rotor_derivatives(
        performance, wind_speed, float(run.rotor_speed[0]), float(run.pitch[0])
    )
    return point, bool(run.power[0] > 0.999 * schedule.rated_power)


def _controller(
    schedule: RotorSchedule, point: RotorDerivatives, above: bool, inertia: float
) -> Controller:
    """Controller at an operating point: torque below rated, pitch with the speed loop above."""
    if not above:
        return Controller(torque_slope=torque_slope("optimal", point))
    slope = torque_slope(schedule.torque_law, point)
    proportional, integral = pitch_gains(
        point, inertia, schedule.loop_frequency, schedule.loop_damping, slope=slope
    )
    return Controller(
        pitch_proportional=proportional,
        pitch_integral=integral,
        platform_feedback=schedule.platform_feedback,
        torque_slope=slope,
    )
