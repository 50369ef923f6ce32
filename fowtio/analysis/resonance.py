"""The margin of a model's tower modes to 1P and the blade-passing frequency."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from model.turbine.control.controller import RotorController
from model.turbine.structure.resonance import TOWER_SHARE, FrequencyMargin, frequency_margin


def tower_margin(
    model: Model, point: OperatingPoint, speeds: Sequence[float]
) -> FrequencyMargin | None:
    """Return the margin of the tower modes to 1P and blade passing over rotor speeds [rad/s].

    A mode counts by the tower's participation and not by its name, so the pitch of a tension-leg
    platform can be among them. The result is None if the tower is rigid or the rotor does not run.
    """
    if point.operation.parked or not point.turbine.rotor_speed:
        return None
    bending_dofs = model.tower_modes
    if model.tower_in_subdyn:  # the tower bends in the modes of the hull
        bending_dofs = (*bending_dofs, *model.tower_base.modes) if model.tower_base else ()
    modes = point.modes
    is_bending = np.isin(point.system.dofs, bending_dofs)
    shares = modes.participation[is_bending].sum(axis=0)  # the tower's share in each mode
    tower_modes = np.flatnonzero(shares >= TOWER_SHARE)
    frequencies = {modes.names[k]: float(modes.frequency[k]) for k in tower_modes}
    return frequency_margin(frequencies, speeds, model.rotor.blades)


def controlled_speeds(model: Model) -> tuple[float, ...]:
    """Return the minimum and the rated rotor speed [rad/s]; nothing without pitch control."""
    controller = model.controller
    if isinstance(controller, RotorController):
        return (controller.torque.minimum_speed, controller.pitch.speed) if controller.pitch else ()
    return (controller.minimum_speed, controller.rated_speed) if controller else ()
