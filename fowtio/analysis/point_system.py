"""The equations of an operating point, as the solvers in frequency and in time take them."""

from dataclasses import replace

from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.system.assemble import System
from fowtio_model.system.closed_loop import RotorSimulation
from fowtio_model.system.undamped import finite_duration_damping


def with_rotor(model: Model, point: OperatingPoint, rotor: RotorSimulation | None) -> System:
    """Return the equations of motion of an operating point, ready to be solved.

    If the rotor was simulated in closed loop on the moving floater (`rotor`), its linearised
    response replaces that with a fixed hub. Moored motions without damping get `added_damping`.
    """
    system = point.system
    if rotor is not None:
        assert point.controlled is not None
        # The simulation on the moving floater corrects the means that a fixed hub gave.
        change = rotor.signals.mean - point.controlled.means
        system = replace(system, rotor_response=replace(rotor.response, mean_change=change))
    if damping := added_damping(model, point):
        system = replace(system, parts=(*system.parts, widen(damping, system.dofs)))
    return system


def added_damping(model: Model, point: OperatingPoint) -> ConstantMatrices | None:
    """Return the damping of moored motions that have none; see `fowtio_model.system.undamped`."""
    drag = model.options.drag_model != "none"
    return finite_duration_damping(point.system, point.mean, lambda: point.modes, drag=drag)
