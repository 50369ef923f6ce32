"""Self-excited motions: modes that gain energy grow until quadratic drag takes it out again.

Theory: docs/theory/turbine.md#poles-margins-and-tuning
"""

from __future__ import annotations

import numpy as np

from fowtio_model.dynamics.dofs import platform_matrix
from fowtio_model.dynamics.modes import leading_dof
from fowtio_model.hydro.coefficients import radiation_at
from fowtio_model.hydro.drag.elements import element_motion, resisted_directions
from fowtio_model.system.assemble import Modes, System, to_platform

_POWER = 4 / (3 * np.pi)  # mean of K |u| u u over K U³ for a harmonic velocity of amplitude U


def limit_amplitude(system: System, modes: Modes, mode: int) -> float:
    """Return the amplitude at which quadratic drag in calm water balances a negative damping.

    At the amplitude a, a mode with the mass m gains the mean power -ζ ω³ m a², and the drag
    dissipates a power proportional to a³.

    Parameters
    ----------
    system : System
        The assembled model.
    modes : Modes
        Its natural modes without drag.
    mode : int
        Index of the mode.

    Returns
    -------
    float
        Amplitude of the degree of freedom that the mode is named after [m, rad]; zero for a mode
        that loses energy without drag, infinite for one that drag does not damp.
    """
    damping_ratio = modes.damping_ratio[mode]
    omega = modes.frequency[mode]
    shape = modes.shape[:, mode]
    if damping_ratio >= 0:
        return 0.0

    # Σ K U³ of the drag elements and of the additional quadratic damping, at unit amplitude.
    velocity = omega * to_platform(system, shape)
    drag_cubes = 0.0
    if len(system.drag):
        speed = element_motion(system.drag, resisted_directions(system.drag)) @ velocity
        squares = system.drag.in_oscillation(omega).factors * np.abs(speed) ** 2
        drag_cubes = float(squares.sum(axis=1) @ np.linalg.norm(speed, axis=1))
    drag_cubes -= float((velocity.conj() @ system.quadratic.force(velocity)).real)

    power_gain = -damping_ratio * omega**3 * _modal_mass(system, omega, shape)
    if not drag_cubes > 0:
        return np.inf
    # At rest, a mode that is named after a whirl moves either the cosine or the sine coordinate.
    named = leading_dof(modes.names[mode])
    leading = [dof.replace("_sine", "_cosine") == named for dof in system.dofs]
    power_loss = _POWER * drag_cubes
    # Gain times a² equals loss times a³ when the shape is scaled by a = gain / loss.
    return power_gain / power_loss * np.abs(shape[leading]).max()


def drag_damping_ratio(system: System, modes: Modes, mode: int, damping: np.ndarray) -> float:
    """Return the damping ratio that a linearised drag B (6, 6) adds to a mode, to first order.

    It is xᴴ B x / (2 ω m), with the shape x, the natural frequency ω and the modal mass m.
    """
    omega, shape = modes.frequency[mode], modes.shape[:, mode]
    motion = to_platform(system, shape)
    return float((motion.conj() @ damping @ motion).real) / (
        2 * omega * _modal_mass(system, omega, shape)
    )


def _modal_mass(system: System, omega: float, shape: np.ndarray) -> float:
    added = radiation_at(system.hydro, np.array([omega]))[0][0]
    mass = system.mass + platform_matrix(system.dofs, added)
    return float((shape.conj() @ mass @ shape).real)
