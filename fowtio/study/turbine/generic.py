"""The generic controller, for a turbine whose own controller cannot be read."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.analysis.load_case_points import modal_points
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.errors import ModelError
from fowtio.study.parts import RotorEntry
from fowtio_model.turbine.control.controller import NO_FLOATING_FEEDBACK, RotorController, low_pass
from fowtio_model.turbine.control.tuning import GenericTuning

GENERIC = "generic controller"
"""The `RotorController.source` by which results recognise it."""
_SPEED_FILTER = 1.25  # corner frequency over rated rotor speed, as in the NREL 5 MW controller


def generic_controller(
    model: Model, turbine: ControlledTurbine, rotor: RotorEntry
) -> tuple[RotorController, str]:
    """Return a controller with ROSCO's generic tuning for this floater, and a note on its targets.

    `rotor` holds the study's operating schedule and any tuning targets. The controller that follows
    this schedule gets new pitch gains, a speed filter and floating feedback.

    Raises
    ------
    ModelError
        The rotor cannot reach the rated power at the rated speed.
    """
    controller = replace(turbine.tuned(model, rotor.schedule), floating=NO_FLOATING_FEEDBACK)
    assert controller.pitch is not None
    closed_loop = replace(model, controller=controller, turbines=(turbine,))
    try:
        tuning = GenericTuning(turbine.rotor(closed_loop))
    except ValueError as error:
        raise ModelError(f"GenericController: {error}; check RotorPower and RatedSpeed") from None

    # The speed loop is tuned for the platform's pitch frequency in calm air; 0 if it is locked.
    modes = modal_points(model, [0.0]).points[0].modes
    pitch_omega = dict(zip(modes.names, modes.frequency.tolist(), strict=True)).get("pitch", 0.0)
    frequency = rotor.loop_frequency or tuning.usual_frequency(pitch_omega)
    damping = rotor.loop_damping or tuning.usual_damping(frequency)
    proportional, integral = tuning.schedule(frequency, damping)

    hub_height = model.structure.hub_height
    feedback = rotor.platform_feedback
    if feedback is None:
        feedback = tuning.floating_gain(hub_height) / hub_height if pitch_omega else 0.0
    floating = replace(
        controller.floating,
        gain=np.array([feedback * hub_height]),  # per pitch rate of the nacelle
        corner=np.array([pitch_omega, 1.0]),  # frequency and damping ratio of the filter
    )
    controller = replace(
        controller,
        speed_filter=low_pass(_SPEED_FILTER * rotor.rated_speed),
        pitch=replace(controller.pitch, proportional=proportional, integral=integral),
        floating=floating,
        source=GENERIC,
    )
    note = (
        f"the generic controller has a rated wind speed of {tuning.rated_wind:.1f} m/s, "
        f"SpeedLoopFreq {frequency:.3g} rad/s, SpeedLoopDamp {np.min(damping):.3g} to "
        f"{np.max(damping):.3g} and FloatGain {np.degrees(feedback):.3g} deg/(m/s)"
    )
    return controller, note
