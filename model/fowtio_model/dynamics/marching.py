"""Solve for a residual in the order of time, where it makes a mode unstable for a while.

Gusts stall a parked or idling blade, whose lightly damped edgewise modes then vibrate in bursts. An
iteration over the whole record follows each burst only a little further in each step, and needs up
to a hundred steps. But the motion is causal, and a window of a few cycles converges quickly once
its past is known. Windows therefore move through the record, each as fast as its beginning settles
(windowed waveform relaxation). The equations remain those of the harmonic balance.

Theory: docs/theory/methods.md#harmonic-balance
"""

from __future__ import annotations

from collections.abc import Callable

import numpy as np

from fowtio_model import fourier
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.storage import LargeArray

WINDOW = 12.0  # s at full scale
SPACING = 300.0  # s at full scale between windows; within it, a vibration forgets its past
_MOST_VISITS = 16  # of one instant by one window
_DIVERGED = 300.0  # times the largest standard deviation of a velocity; beyond any limit cycle

ChangeOfForce = Callable[[np.ndarray, np.ndarray, np.ndarray], np.ndarray]
"""See `NonlinearForce.change_at`."""


def march(
    change_at: ChangeOfForce,
    count: int,
    receptance: LargeArray,
    record: PeriodicRecord,
    evaluated: np.ndarray,
    motion: np.ndarray,
    watched: np.ndarray,
    tolerance: float,
) -> np.ndarray:
    """Return the motion (harmonics, dofs) that agrees with the residual of one force.

    Parameters
    ----------
    change_at : callable
        Returns the change of the residual at some instants.
    count, record : int, PeriodicRecord
        The number of even instants, and the period that they cover.
    receptance : (harmonics, dofs, dofs) complex array
        Of the linear terms.
    evaluated, motion : (harmonics, dofs) complex array
        The motion at which the residual was last evaluated, and the response to that residual.
    watched : (dofs,) bool array
        The DOFs whose velocities tell whether an instant has settled.
    tolerance : float
        The change of such a velocity, over its size, up to which it has.

    Raises
    ------
    ValueError
        The vibration grows without bound.
    """

    def series(amplitudes: np.ndarray) -> np.ndarray:
        return fourier.series(amplitudes[: count // 2].astype(np.complex64, copy=False), count)

    per_second = count / record.period * record.time_scale
    width = round(WINDOW * per_second)
    windows = max(round(count / per_second / SPACING), 1)
    # Each window also passes the stretch of the next, which began without knowing its past.
    fronts = np.arange(windows) * count // windows
    ends = fronts + 2 * count // windows

    gains = np.empty((*motion.shape, motion.shape[1]), np.complex64)
    for band in (slice(1), *record.bands()):
        gains[band] = receptance[band]
    known = series(record.rate(evaluated))[:, watched]
    size = known.std(axis=0)
    largest = _DIVERGED * series(record.rate(motion)).std(axis=0).max()
    # Every visit transforms the whole record, so these arrays have single precision.
    marched = motion.astype(np.complex64)
    to_rate = (1j * record.omega[:, None]).astype(np.complex64)
    resolved = slice(min(len(motion), count // 2))
    while True:
        velocity = series(to_rate * marched)
        if not np.abs(velocity).max() <= largest:
            raise ValueError(
                "the iteration does not converge, because the vibration of the stalled blades"
                " does not decay between gusts. Only an integration in time, as in OpenFAST,"
                " gives its size."
            )
        allowed = tolerance * (size + np.abs(known))
        is_stale = (np.abs(velocity[:, watched] - known) > allowed).any(axis=1)
        # A window moves on to the next instant that has not settled.
        stale = np.append(np.flatnonzero(np.tile(is_stale, 3)), 3 * count)
        fronts = stale[stale.searchsorted(fronts)]
        fronts, ends = fronts[fronts < ends], ends[fronts < ends]
        if not len(fronts):
            return marched.astype(complex)

        instants = np.unique((fronts[:, None] + np.arange(width)) % count)
        change = np.zeros_like(velocity)
        change[instants] = change_at(instants, series(marched)[instants], velocity[instants])
        known[instants] = velocity[instants][:, watched]
        loads = fourier.amplitudes(change)[resolved]
        marched[resolved] += (gains[resolved] @ loads[..., None])[..., 0]
        fronts += max(width // _MOST_VISITS, 1)
