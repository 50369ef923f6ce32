"""The margin of a model's tower modes to 1P and the blade-passing frequency."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio_model.turbine.control.controller import RotorController
from fowtio_model.turbine.structure.resonance import TOWER_SHARE, FrequencyMargin, frequency_margin

_ON_SOFT_HULL = 0.02  # the least participation of the tower in a mode of the hull that sways it


def tower_margin(
    model: Model, point: OperatingPoint, speeds: Sequence[float]
) -> FrequencyMargin | None:
    """Return the margin of the tower modes to 1P and blade passing over rotor speeds [rad/s].

    A mode counts by the tower's participation and not by its name, so the pitch of a tension-leg
    platform can be among them. The result is None if the tower is rigid or the rotor does not run.
    """
    if point.operation.parked or not point.turbine.rotor_speed:
        return None
    modes = point.modes
    frequencies = {modes.names[k]: float(modes.frequency[k]) for k in swaying_modes(model, point)}
    return frequency_margin(frequencies, speeds, model.rotor.blades)


def swaying_modes(model: Model, point: OperatingPoint) -> np.ndarray:
    """Return the indices of the modes in which the tower sways, by its bending or the hull's."""
    hull_dofs = model.tower_base.modes if model.tower_base else ()
    of_tower, of_hull = (
        point.modes.participation[np.isin(point.system.dofs, dofs)].sum(axis=0)
        for dofs in (model.tower_modes, hull_dofs)
    )
    if model.tower_in_subdyn:  # the tower bends in the modes of the hull
        return np.flatnonzero((of_tower + of_hull >= TOWER_SHARE) & bool(hull_dofs))
    # Under a stiff tower, a soft hull does most of the bending.
    return np.flatnonzero(of_tower + of_hull * (of_tower >= _ON_SOFT_HULL) >= TOWER_SHARE)


def controlled_speeds(model: Model) -> tuple[float, ...]:
    """Return the minimum and the rated rotor speed [rad/s]; nothing without pitch control."""
    controller = model.controller
    if isinstance(controller, RotorController):
        return (controller.torque.minimum_speed, controller.pitch.speed) if controller.pitch else ()
    return (controller.minimum_speed, controller.rated_speed) if controller else ()
