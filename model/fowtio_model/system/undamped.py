"""Damping that represents the finite duration of a sea state, for undamped moored motions.

An undamped oscillator in random waves has no stationary variance: starting at rest, its variance
grows as π S t / (2 m k). The mean over a time T equals the stationary variance π S / (2 c k) with
the damping c = 2 m / T. Surge, sway and yaw need this limit, because their variance changes the
mooring stiffness and thereby their own natural frequency.

Theory: docs/theory/floater.md#discretisation
"""

from __future__ import annotations

from collections.abc import Callable

import numpy as np

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.modes import Modes
from fowtio_model.hydro.drag.elements import element_motion, resisted_directions
from fowtio_model.system.assemble import MeanPosition, System

SEA_STATE = 7000.0  # T times the frequency scale of the hull; three hours for OC4
MOORED_MOTIONS = ("surge", "sway", "yaw")


def finite_duration_damping(
    system: System, mean: MeanPosition, natural_modes: Callable[[], Modes], *, drag: bool
) -> ConstantMatrices | None:
    """Return the damping that raises the half-widths of the moored modes to 1 / T.

    T is the duration of a sea state. Motions on which line drag or, if `drag` is true, hull drag
    acts get none. The result is None if no motion needs it. Without this damping, an undamped
    surge, sway or yaw would have an unbounded variance. `natural_modes` is called only if needed.
    """
    if system.mooring is None or system.mooring.dynamics:
        return None

    # The quadratic drag coefficient (6,) that each platform motion meets.
    motion = element_motion(system.drag, resisted_directions(system.drag))
    quadratic = np.tensordot(system.drag.factors, motion**2)
    quadratic = quadratic + np.diag(system.quadratic.linear(np.ones(1)))
    has_drag = drag & (quadratic > 1e-12 * quadratic.max())
    if has_drag[np.isin(PLATFORM_DOFS, MOORED_MOTIONS)].all():
        return None

    # The half-width of a resonance is ζ ω = c / 2m.
    modes = natural_modes()
    minimum_half_width = system.hydro.frequency_scale / SEA_STATE
    added_damping = {}
    for name, omega, ratio in zip(modes.names, modes.frequency, modes.damping_ratio, strict=True):
        if (
            name in MOORED_MOTIONS
            and not has_drag[PLATFORM_DOFS.index(name)]
            and abs(ratio * omega) < minimum_half_width
        ):
            mass = np.diag(mean.stiffness)[system.dofs.index(name)] / omega**2  # with added mass
            added_damping[name] = 2 * mass * (minimum_half_width - ratio * omega)
    if not added_damping:
        return None
    return ConstantMatrices(
        "finite duration", tuple(added_damping), damping=np.diag(list(added_damping.values()))
    )
