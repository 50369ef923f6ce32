"""The controller of a deck, as ServoDyn's switches and generator efficiency modify it."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.formats.deck.turbine.condition import Condition
from fowtio.formats.deck.turbine.servodyn import ServoDyn, VariableSpeed
from fowtio.formats.openfast.input import read_input
from fowtio_model.turbine.control.controller import (
    PASS,
    MotionFeedback,
    RotorController,
    TorqueControl,
)


def deck_controller(servodyn: ServoDyn, condition: Condition, gear_ratio: float) -> RotorController:
    """Return the controller of ServoDyn's library (DLL), or its simple variable-speed control.

    If the deck's turbine operates, a disconnected generator or a held pitch switches that control
    loop off. These switches are ignored in other states, so that a study can still operate a
    turbine that the deck parks.
    """
    law = servodyn.torque_curve
    if law and min(law.rated_speed, law.slip) <= 0:
        name = "VS_RtGnSp" if law.rated_speed <= 0 else "VS_SlPc"
        raise read_input(servodyn.path).error(name, f"a number above zero for {name}")
    curve = _curve_control(law, gear_ratio) if law else None
    operating = condition.state == "operating"
    held_pitch = condition.held_pitch
    if servodyn.discon is None:
        assert curve is not None
        # A constant torque is a curve that ends near standstill, which is no rated speed.
        speed = max(condition.initial_speed, 0.0)
        if speed > curve.rated_speed:
            power = curve.rated_torque * speed * curve.efficiency
            curve = replace(curve, rated_speed=speed, rated_power=power)
        return RotorController(
            speed_filter=PASS,
            pitch=None,
            held_pitch=held_pitch or 0.0,
            initial_speed=speed,
            torque=curve,
        )

    controller = with_generator(servodyn.discon.controller, servodyn)
    torque = curve or controller.torque
    if operating and not condition.generating:
        torque = replace(torque, mode="none")
    if operating and held_pitch is not None:
        off = MotionFeedback()
        controller = replace(
            controller,
            pitch=None,
            held_pitch=held_pitch,
            smoother=None,
            floating=off,
            tower_damper=off,
        )
    return replace(controller, torque=torque)


def with_generator(controller: RotorController, servodyn: ServoDyn | None) -> RotorController:
    """Return a controller on a generator with ServoDyn's efficiency; unchanged without ServoDyn."""
    if servodyn is None:
        return controller
    percent = read_input(servodyn.path).positive("GenEff", 100 * controller.torque.efficiency)
    return replace(controller, torque=_with_efficiency(controller.torque, percent / 100))


def _with_efficiency(law: TorqueControl, efficiency: float) -> TorqueControl:
    """Return a torque law on a generator whose efficiency is not the one that the law assumes."""
    ratio = efficiency / law.efficiency
    gain = law.optimal_gain / ratio if law.mode == "power" else law.optimal_gain
    return replace(
        law, efficiency=efficiency, rated_power=law.rated_power * ratio, optimal_gain=gain
    )


def _curve_control(law: VariableSpeed, gear_ratio: float) -> TorqueControl:
    """Return ServoDyn's simple variable-speed control, referred to the rotor shaft."""
    speed, torque = law.curve()
    rated_torque = law.rated_torque * gear_ratio
    return TorqueControl(
        mode="curve",
        rated_speed=law.rated_speed / gear_ratio,
        minimum_speed=0.0,
        rated_torque=rated_torque,
        highest=rated_torque,
        transition=rated_torque,
        optimal_gain=law.optimal_gain * gear_ratio**3,
        switch_pitch=np.pi,  # never
        constant_power=False,
        rated_power=law.rated_torque * law.rated_speed * law.efficiency,
        efficiency=law.efficiency,
        curve_speed=speed / gear_ratio,
        curve_torque=torque * gear_ratio,
    )
