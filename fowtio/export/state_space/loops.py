"""Blade pitch, generator torque and the controller of each turbine model."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.results import CaseSolution
from fowtio.export.state_space.individual_pitch import pitch_feedthrough
from fowtio_model.blocks import Block, Signals
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.state_space.equations import LinearEquations
from fowtio_model.state_space.reduction import Reduction
from fowtio_model.turbine.control.tangent import CONTROLS, MEASURED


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


def with_closed_loop(result: CaseSolution, equations: LinearEquations) -> LinearEquations:
    """Return the equations for the fits: in steady wind, their rotor has the `CONTROLS` too."""
    if result.point.controlled is None or result.rotor_simulation is not None:
        return equations
    return replace(equations, rotor=result.point.controlled.in_wind.tangent.loop(closed=True))


def rotor_loop(result: CaseSolution, reduction: Reduction, *, closed: bool) -> Loop:
    """Return the rotor and controller of a load case, in closed or open loop.

    `reduction` holds the state-space fits of the load case, and must be that of the closed loop.
    """
    point, equations = result.point, reduction.equations
    if point.controlled is None:
        if operates(result.case) and point.turbine.controls is not None:
            return _with_pitch_input(result, equations)
        text = "constant rotor speed and blade pitch" if operates(result.case) else "parked rotor"
        return Loop(equations=equations, description=text)
    if rotor := reduction.rotor:  # only a rotor in turbulence is fitted
        text = "closed loop, best linear approximation in the turbulence"
        return Loop(equations=equations, description=text, rotor=rotor, sensors=MEASURED)
    # In steady wind, rotor and controller are linearised about their steady state.
    tangent = point.controlled.in_wind.tangent
    rotor = tangent.loop(closed=closed)
    return Loop(
        equations=replace(equations, rotor=rotor),
        description=f"{'closed' if closed else 'open'} loop in steady wind",
        controls={name: point.mean_offset[name] for name in CONTROLS},
        rotor=rotor,
        controller=None if closed else tangent.controller,
        sensors=MEASURED,
    )


def operates(case: LoadCase) -> bool:
    """Return whether the rotor is neither parked nor in calm air."""
    return case.wind_speed > 0 and case.parked is None


def _with_pitch_input(result: CaseSolution, equations: LinearEquations) -> Loop:
    """Return a turbine at constant rotor speed, with the blade pitch as its only control."""
    point = result.point
    turbine = point.system.linear_turbine
    pitch = turbine.matrices.controls
    assert pitch is not None
    # Per radian of blade pitch: the forces on the DOFs, and the feedthrough to the channels.
    forces = reindex(pitch.force, turbine.dofs, point.system.dofs)
    direct = equations.outputs.of_turbine(turbine.pitch_derivative[:, None])[:, 0]
    direct = direct + pitch_feedthrough(point, equations.outputs)[:, 0]
    return Loop(
        equations=equations,
        description="no controller",
        controls={"blade_pitch": pitch.point},
        loads={"blade_pitch": np.append(forces, direct)},
    )
