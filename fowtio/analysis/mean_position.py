"""The mean position of floaters whose turbines are linearised about it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import NamedTuple

from fowtio.analysis.equations import equations_of_motion
from fowtio.analysis.load_case import Operation, point_label
from fowtio.analysis.model import Model
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import ModelError
from fowtio_model.conventions import dof_unit
from fowtio_model.system.assemble import MeanPosition, System, equilibrium
from fowtio_model.turbine.control.response import ROTOR_SIGNALS

MAX_LINEARISATIONS = 8
# The turbine is linearised again until its position changes less. The equilibrium follows the last
# linearisation, so its own error is of second order.
_ANGLE_TOLERANCE = 0.005  # rad
_DEFLECTION_TOLERANCE = 0.005  # of the rotor radius; likewise the idling speed over the wind speed
Balance = Callable[[Sequence[System]], Sequence[tuple[System, MeanPosition]]]
"""Gives floaters their equilibria, and may add forces to their systems."""


class Equilibrium(NamedTuple):
    """A floater in its mean position, with the turbine and the equations that gave it."""

    turbine: TurbinePoint
    system: System
    mean: MeanPosition

    @property
    def position(self) -> dict[str, float]:
        """The mean position by degree of freedom, with surge to yaw of the tower base."""
        offset = self.system.of_turbine @ self.mean.offset
        return dict(zip(self.system.dofs, offset.tolist(), strict=True))


def relinearised(
    turbines: Sequence[tuple[Model, Operation, TurbinePoint]], balance: Balance
) -> list[Equilibrium]:
    """Return the static equilibrium of each floater, with its turbine linearised about it.

    The equilibrium and the linearisation depend on each other, so they are iterated (Newton's
    method). `turbines` holds the model, the operating condition and a first linearisation of each
    floater. `balance` solves the static equilibrium of all floaters. ModelError is raised if the
    iteration does not converge.
    """
    models, operations, first_points = zip(*turbines, strict=True)
    points = list(first_points)
    for iteration in range(MAX_LINEARISATIONS):
        systems = list(map(equations_of_motion, models, operations, points, strict=True))
        states = [
            Equilibrium(point, system, mean)
            for point, (system, mean) in zip(points, balance(systems), strict=True)
        ]
        # A turbine with constant matrices cannot be linearised again.
        relinearisable = [k for k, point in enumerate(points) if point.linearise_at is not None]
        changes = {k: _largest_change(models[k], operations[k], states[k]) for k in relinearisable}
        # The first linearisation is only an estimate, even if the floater hardly moves.
        if not relinearisable or (iteration > 0 and max(changes.values()).over_tolerance < 1):
            return states
        for k in relinearisable:
            points[k] = points[k].linearise_at(states[k].position)

    # The error names the floater and the DOF that are furthest from convergence.
    k = max(relinearisable, key=changes.__getitem__)
    _, dof, change = changes[k]
    raise ModelError(
        f"{point_label(operations[k].wind_speed, operations[k].parked)}: "
        f"the mean state of the turbine does not converge: {dof} still changes by "
        f"{change:.3g} {dof_unit(dof)} after {MAX_LINEARISATIONS} linearisations. Check "
        "the centres of mass and buoyancy, the stiffness of the turbine, and the blade pitch and "
        "yaw error of an idling rotor"
    )


class _Change(NamedTuple):
    """The change of one degree of freedom. Changes are ordered by their first field."""

    over_tolerance: float
    dof: str
    size: float


def _largest_change(model: Model, operation: Operation, state: Equilibrium) -> _Change:
    """Return the DOF whose equilibrium is farthest from where the turbine was linearised.

    The result holds the distance over its tolerance, the name of the DOF, and the distance.
    """
    radius = model.rotor.diameter / 2
    turbine = state.turbine.matrices
    position = state.position
    # `turbine.point` has the value of each DOF about which the turbine was linearised. Besides the
    # motions, these DOFs may include the ROTOR_SIGNALS: speed, pitch, torque, power and thrust.
    change = {
        dof: abs(position.get(dof, linearised_at) - linearised_at)
        for dof, linearised_at in zip(turbine.dofs, turbine.point, strict=True)
    }
    tolerances = {
        dof: _ANGLE_TOLERANCE if dof_unit(dof) == "rad" else _DEFLECTION_TOLERANCE * radius
        for dof in turbine.dofs[2:]  # surge and sway do not change the turbine
        if dof not in ROTOR_SIGNALS[1:]  # of the signals, only the rotor speed is tested
    }
    # The tip-speed ratio Ω R / U may change by _DEFLECTION_TOLERANCE, which is converted to a rotor
    # speed Ω here. The term 1e-9 keeps the tolerance positive in calm air.
    tolerances["rotor_speed"] = _DEFLECTION_TOLERANCE * operation.wind_speed / radius + 1e-9
    return max(
        _Change(change.get(dof, 0.0) / tolerance, dof, change.get(dof, 0.0))
        for dof, tolerance in tolerances.items()
    )


def uncoupled(systems: Sequence[System]) -> list[tuple[System, MeanPosition]]:
    """Return the equilibria of floaters that share no moorings; this is a `Balance`."""
    return [(system, equilibrium(system)) for system in systems]
