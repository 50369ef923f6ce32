"""Terms that turbulence and a yaw error add to the equations of any turbine model."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.alerts import note
from fowtio.analysis.model import Model
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import ModelError
from fowtio_model.environment.rotor_wind import (
    ParkedSensitivity,
    RotorSensitivity,
    rotor_sensitivity,
)
from fowtio_model.environment.wind import WindState, standard_deviation
from fowtio_model.turbine.aero.performance import rotor_performance
from fowtio_model.turbine.aero.turbulent_thrust import linearise_thrust, with_turbulent_thrust
from fowtio_model.turbine.structure.matrices import gradient_forces, tower_top_motion
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure


def with_gradients(
    turbine: TurbineMatrices, structure: TurbineStructure, speed: float
) -> tuple[TurbineMatrices, RotorSensitivity | ParkedSensitivity]:
    """Return the turbine with the forces of wind gradients, and its sensitivity to turbulence.

    The gradients are the vertical and lateral ones across the rotor. The sensitivity says how much
    the wind at each part of the rotor contributes to the loads.

    `speed` is the mean wind speed [m/s]. A turbine that already has these forces, or that is
    parked, is returned unchanged.
    """
    sensitivity = turbine.sampling or rotor_sensitivity(
        structure.rotor.diameter, structure.rotor.blades, turbine.rotor_speed, speed
    )
    if np.any(turbine.gradient_force) or not isinstance(sensitivity, RotorSensitivity):
        return turbine, sensitivity
    forces = _gradient_forces(structure, turbine, sensitivity)
    return replace(turbine, gradient_force=forces), sensitivity


def _gradient_forces(
    structure: TurbineStructure, turbine: TurbineMatrices, rotor: RotorSensitivity
) -> np.ndarray:
    """Return the forces (2, dofs) per unit of the vertical and the lateral wind gradient.

    A blade at azimuth ψ meets the vertical gradient with cos ψ and the lateral one with -sin ψ. The
    cyclic blade modes therefore take the force of a uniform wind on the collective mode, times the
    mean radius of that force on a parabolic mode shape.
    """
    vertical, lateral = range(2)
    forces = gradient_forces(structure, turbine, rotor.gradient_arm)
    # This is the thrust sensitivity per length, times element length, times the mode shape r².
    modal_weight = rotor.weight * rotor.step * rotor.radius**2
    radius = modal_weight @ rotor.radius / modal_weight.sum()
    for dof, force in zip(turbine.dofs, turbine.wind_force, strict=True):
        if dof.endswith("_collective"):
            cosine, sine = (dof.replace("collective", part) for part in ("cosine", "sine"))
            forces[vertical] += radius * force * (np.array(turbine.dofs) == cosine)
            forces[lateral] -= radius * force * (np.array(turbine.dofs) == sine)
    return forces


def with_yaw_error(turbine: TurbineMatrices, error: float) -> TurbineMatrices:
    """Return a turbine with the linear loads of a wind at an angle [rad] to its x axis."""
    wind_force = np.cos(error) * turbine.wind_force + np.sin(error) * turbine.lateral_force
    force = turbine.force + turbine.wind_speed * (wind_force - turbine.wind_force)
    return replace(turbine, force=force, wind_force=wind_force)


def in_turbulence(model: Model, point: TurbinePoint, wind: WindState | None) -> TurbinePoint:
    """Return the turbine with its mean thrust and thrust slope averaged over the turbulence.

    The thrust is nonlinear in the wind speed, so both differ from their values in steady wind
    (statistical linearisation). Without a thrust table or in steady wind, nothing changes.

    Raises
    ------
    ModelError
        The operating point lies outside the table.
    """
    if model.thrust_table is None or wind is None:
        return point
    turbine = point.matrices
    rotor = model.rotor
    path = Path(model.thrust_table.source)
    speed = turbine.wind_speed
    std = standard_deviation(wind)
    performance = rotor_performance(
        model.thrust_table, rotor.diameter / 2, model.air_density, speed
    )

    # The mean surge force less the tower drag is the horizontal part of the thrust.
    surge = 0
    mean_thrust = float(turbine.force[surge] - turbine.tower_drag) / np.cos(rotor.tilt)
    try:
        thrust = linearise_thrust(performance, speed, turbine.rotor_speed, mean_thrust, std)
    except ValueError as error:
        raise ModelError(f"{path}: {error}") from None

    text = (
        f"At {speed:g} m/s, a turbulence of {std:.2f} m/s changes the mean thrust by"
        f" {thrust.change / 1e3:+.1f} kN, and multiplies its slope by {thrust.gain:.3f}. This"
        f" follows from {path.name} at a blade pitch of {np.degrees(thrust.pitch):.2f}°"
    )
    hub_surge = tower_top_motion(model.structure, turbine.dofs, rotor.apex)[surge]
    return replace(
        point,
        matrices=with_turbulent_thrust(turbine, thrust, hub_surge),
        notes=(*point.notes, note(text, kind="thrust_in_turbulence")),
    )
