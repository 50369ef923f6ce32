"""Blade pitch, generator torque and the controller of each turbine model."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

import numpy as np

from fowtio.analysis.operating_point import turbine_model
from fowtio.analysis.results import LoadCaseResult
from fowtio.analysis.turbine.controlled import ControlledTurbine
from model.blocks import Block, Signals, connect
from model.dynamics.dofs import reindex
from model.reduce.equations import SENSED, LinearEquations, motion_signals
from model.reduce.reduction import Reduction, generator_speed
from model.rotor.tangent import CONTROLS, SENSORS, SIGNALS, TangentRotor

_MEASURED = {"generator_speed": "rad/s", **SENSORS}


@dataclass(frozen=True, eq=False, kw_only=True)
class Loop:
    """The rotor of a state space, in open or closed loop.

    Attributes
    ----------
    equations : LinearEquations
        With this rotor.
    controls : dict of str to float
        The `CONTROLS` that are inputs, with their steady values.
    loads : dict of str to (q + c,) array
        Per unit of the controls that act directly, not through `rotor`.
    controller : Block or None
        What closes an open loop.
    sensors : Signals
        Outputs beside the channels, which a controller needs.
    """

    equations: LinearEquations
    description: str
    controls: dict[str, float] = field(default_factory=dict)
    loads: dict[str, np.ndarray] = field(default_factory=dict)
    rotor: Block | None = None
    controller: Block | None = None
    sensors: Signals = field(default_factory=dict)


def with_closed_loop(result: LoadCaseResult, equations: LinearEquations) -> LinearEquations:
    """Return the equations for the fits: in steady wind, their rotor has the `CONTROLS` too."""
    if result.point.controlled is None or result.rotor is not None:
        return equations
    return replace(equations, rotor=_loop(result.point.controlled.in_wind.tangent, closed=True))


def _controller(tangent: TangentRotor) -> Block:
    return replace(tangent.controller, inputs=_MEASURED)


def _loop(tangent: TangentRotor, *, closed: bool) -> Block:
    """Return the `SIGNALS` per `SENSED` and `CONTROLS`, which add to those of the controller."""
    feedback = [generator_speed("rotor_speed"), _controller(tangent)] * closed
    return connect([tangent.plant, *feedback], SENSED | CONTROLS, SIGNALS)


def rotor_loop(result: LoadCaseResult, reduction: Reduction, *, closed: bool) -> Loop:
    """Return the rotor of a load case, whose reduction is that of the closed loop."""
    point, equations = result.point, reduction.equations
    if point.controlled is None:
        if has_control_forces(result):
            return _in_matrices(result, equations, closed)
        text = "constant rotor speed and blade pitch" if operates(result) else "parked rotor"
        return Loop(equations=equations, description=text)
    if rotor := reduction.rotor:
        text = "closed loop, best linear approximation in the turbulence"
        return Loop(equations=equations, description=text, rotor=rotor, sensors=_MEASURED)
    tangent = point.controlled.in_wind.tangent
    rotor = _loop(tangent, closed=closed)
    return Loop(
        equations=replace(equations, rotor=rotor),
        description=f"{'closed' if closed else 'open'} loop in steady wind",
        controls={name: point.mean_offset[name] for name in CONTROLS},
        rotor=rotor,
        controller=None if closed else _controller(tangent),
        sensors=_MEASURED,
    )


def operates(result: LoadCaseResult) -> bool:
    """Return whether the rotor is neither parked nor in calm air."""
    return result.case.wind_speed > 0 and result.case.parked is None


def has_control_forces(result: LoadCaseResult) -> bool:
    """Return whether the matrices of an operating turbine come with `ControlInputs`."""
    return operates(result) and result.point.turbine.controls is not None


def _in_matrices(result: LoadCaseResult, equations: LinearEquations, closed: bool) -> Loop:
    """Return a turbine whose matrices contain its feedback; opening the loop subtracts that."""
    turbine, model = result.point.turbine, turbine_model(result.model, result.case.operation)
    assert turbine.controls is not None
    geared = isinstance(model, ControlledTurbine)
    ratio = np.array([1.0, result.model.drivetrain.gear_ratio if geared else 1.0])
    steady = zip(CONTROLS, turbine.controls.point, ratio, strict=False)
    forces = zip(CONTROLS, turbine.controls.force, ratio, strict=False)
    loop = Loop(
        equations=equations,
        description="no controller",
        controls={name: value / n for name, value, n in steady},
        loads={name: _turbine_load(result, force * n) for name, force, n in forces},
    )
    if not turbine.controls.gain.any():
        return loop
    gain = reindex(turbine.controls.gain, turbine.dofs, equations.dofs) / ratio[:, None]
    law = Block.of(np.hstack(list(gain)), {}, motion_signals(equations.dofs, 0, 1), CONTROLS)
    sensors = {n: unit for k, (n, unit) in enumerate(law.inputs.items()) if law.d[:, k].any()}
    if closed:
        return replace(loop, description="closed linear speed loop", sensors=sensors)
    q, outputs = len(equations.dofs), equations.outputs
    position, velocity = np.transpose(list(loop.loads.values())) @ gain
    outputs = replace(
        outputs, position=outputs.position - position[q:], velocity=outputs.velocity - velocity[q:]
    )
    stiffness, damping = equations.stiffness + position[:q], equations.damping + velocity[:q]
    return replace(
        loop,
        equations=replace(equations, stiffness=stiffness, damping=damping, outputs=outputs),
        description="open loop",
        controller=connect([law], sensors, CONTROLS),
        sensors=sensors,
    )


def _turbine_load(result: LoadCaseResult, force: np.ndarray) -> np.ndarray:
    """Return the load (q + c,) of a control force on the degrees of freedom of the turbine."""
    point, dofs = result.point, result.point.turbine.dofs
    turbine = point.system.linear_turbine
    rows = turbine.control_loads(reindex(force, dofs, turbine.dofs))
    direct = point.outputs.of_turbine(rows[:, None])[:, 0]
    return np.append(reindex(force, dofs, point.system.dofs), direct)
