"""The tensions at both ends of the mooring lines as channels.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence

import numpy as np

from fowtio_model.catalogue import Location, definition, located_at
from fowtio_model.dynamics.dofs import Dofs
from fowtio_model.dynamics.force import Channel, ForceChannels
from fowtio_model.mooring.dynamic import LineResponse, at_frequencies
from fowtio_model.mooring.quasi_static import MeanRestoring
from fowtio_model.mooring.system import MooringState, MooringSystem, mooring_state, tension_names


def is_tension(names: Sequence[str]) -> np.ndarray:
    """Return whether each channel (channels,) is the tension of a mooring line."""
    ends = Location.FAIRLEAD, Location.ANCHOR
    return np.array([definition(name).location in ends for name in names], dtype=bool)


def upper_tensions(system: MooringSystem | None, names: Collection[str]) -> list[str]:
    """Return the channel of each line's tension at its end towards the floater, among `names`.

    That is T[k], unless line k is listed from the floater towards the anchor and `names` has the
    tension T_a[k] at its end a.
    """
    reversed_numbers = np.flatnonzero([] if system is None else system.reversed_lines) + 1
    at_end_a = {f"T[{k}]": f"T_a[{k}]" for k in reversed_numbers if f"T_a[{k}]" in names}
    return [at_end_a.get(name, name) for name in located_at(names, Location.FAIRLEAD)]


def fairlead_channels(
    system: MooringSystem, state: MooringState, stiffness: np.ndarray, numbers: Iterable[int] = ()
) -> list[Channel]:
    """Return the fairlead tensions T[k] in still water, to second order in the floaters' motion.

    `stiffness` (dofs, dofs) is that of all forces, and zero for locked motions. `numbers` are the
    k of the lines, by default 1, 2 and so on.
    """
    names = tension_names(len(state.fairlead_tension), numbers)
    curvatures = _tension_curvature(system, state, stiffness)
    # The names of the anchors come last, and are left over.
    lines = zip(names, state.fairlead_tension, state.tension_gradient, curvatures, strict=False)
    return [
        Channel(name, "N", mean, gradient, curvature=curvature)
        for name, mean, gradient, curvature in lines
    ]


def anchor_channels(
    state: MooringState, fairlead_curvature: np.ndarray, numbers: Iterable[int] = ()
) -> list[Channel]:
    """Return the anchor tensions T_a[k] in still water, to second order in the floaters' motion.

    The tensions at both ends differ only by weight and friction, so they stiffen alike. The second
    derivatives (lines, dofs, dofs) of the fairlead tensions are scaled by the ratio of the
    horizontal slopes.
    """
    count = len(state.anchor_tension)
    names = tension_names(count, numbers)[count:]  # they follow those of the fairleads
    is_horizontal = np.arange(len(state.offset)) % 6 < 2  # surge and sway of each floater
    at_anchor = np.linalg.norm(state.anchor_tension_gradient[:, is_horizontal], axis=1)
    at_fairlead = np.linalg.norm(state.tension_gradient[:, is_horizontal], axis=1)
    # An upright tendon has no horizontal slope, and no friction either.
    on_seabed = (state.grounded_length > 0) & (at_fairlead > 0)
    ratio = np.divide(at_anchor, at_fairlead, out=np.ones(count), where=on_seabed)
    curvatures = ratio[:, None, None] * fairlead_curvature
    lines = zip(names, state.anchor_tension, state.anchor_tension_gradient, curvatures, strict=True)
    return [
        Channel(name, "N", mean, gradient, curvature=curvature)
        for name, mean, gradient, curvature in lines
    ]


def solved_tensions(
    restoring: MeanRestoring, lines: LineResponse | None, dofs: Dofs, numbers: Iterable[int] = ()
) -> ForceChannels:
    """Return the tensions in a sea, from the results of the quasi-static and the dynamic force.

    The channels are the tensions at the fairleads, then at the anchors, of the lines with these
    `numbers`. `lines` is None for quasi-static moorings. The nonlinearity is the power with which a
    tension's amplitude grows with that of the waves; it is 1 without line dynamics.
    """
    shape = restoring.tension.shape
    names = tension_names(shape[-1] // 2, numbers)
    if lines is None:
        return ForceChannels(names, dofs, restoring.tension, restoring.gradient, np.ones(shape))

    def dynamic(channels: np.ndarray, omega: np.ndarray) -> np.ndarray:
        """Return what line dynamics add to the tensions (..., channels, inputs, frequencies)."""
        transfer = lines.tension.reshape(*shape, *lines.tension.shape[-2:])
        return np.tensordot(transfer[..., channels, :, :], at_frequencies(lines.omega, omega), 1)

    nonlinearity = lines.nonlinearity.reshape(shape)
    return ForceChannels(names, dofs, restoring.tension, restoring.gradient, nonlinearity, dynamic)


def _tension_curvature(
    system: MooringSystem, state: MooringState, stiffness: np.ndarray
) -> np.ndarray:
    """Return the second derivatives (lines, dofs, dofs) of the fairlead tensions.

    Where lines pull a floater down as it moves aside, heave, roll and pitch follow against the
    total `stiffness` K (dofs, dofs), so that tension legs keep their tension. With the mooring
    force F, the result is T'' + T' K⁻¹ F''.
    """
    dofs = system.motions
    heave, roll, pitch = 2, 3, 4
    motion = np.arange(dofs) % 6

    # Central differences of the analytic first derivatives.
    steps = np.diag(np.where(motion < roll, 0.1, 0.002))  # m, rad
    sides = mooring_state(system, state.offset + np.stack([-steps, steps]))
    interval = 2 * np.diag(steps)[:, None, None]
    # The transposition moves the axis of the varied DOF to the end. The stiffness is -F'.
    curvature = (np.diff(sides.tension_gradient, axis=0)[0] / interval).transpose(1, 2, 0)
    force_curvature = -(np.diff(sides.stiffness, axis=0)[0] / interval).transpose(1, 2, 0)

    # The set-down K⁻¹ F'' of heave, roll and pitch. Locked motions have no stiffness, and stay.
    following = np.flatnonzero(np.isin(motion, [heave, roll, pitch]) & (np.diag(stiffness) != 0))
    loads = force_curvature[following].reshape(len(following), dofs * dofs)
    set_down = np.linalg.solve(stiffness[np.ix_(following, following)], loads)
    set_down = set_down.reshape(-1, dofs, dofs)
    curvature = curvature + np.tensordot(state.tension_gradient[:, following], set_down, 1)
    return (curvature + curvature.mT) / 2
