"""The stiffness and damping that a linearised floater has beyond a model: AddCLin and AddBLin."""

from __future__ import annotations

import numpy as np

from fowtio.study.turbine.linearised.counterpart import Counterpart
from fowtio.study.turbine.linearised.system import LinearisedSystem
from fowtio_model.conventions import move_matrix

LEAST_STIFFNESS = 0.02  # of the system's, for a term that remains as a difference; 1 % of a period
_LEAST_STATED = 0.002  # the same, for a term that HydroDyn's load inputs give directly
_LEAST_DAMPING = 0.001  # of the critical damping
_HORIZONTAL, _TILTS, _YAW = [0, 1], slice(3, 5), 5


def stated_stiffness(both: Counterpart) -> np.ndarray | None:
    """Return what the load inputs of HydroDyn's body give beyond the model (6, 6), or None."""
    if both.system.body_stiffness is None:
        return None
    stiffness = both.system.body_stiffness - both.body.stiffness
    # The files do not give the moments per translation. Springs are symmetric in these terms,
    # whereas the hydrostatics of a panel code need not be.
    stiffness[3:, :3] = stiffness[:3, 3:].T
    return stiffness


def additional_stiffness(both: Counterpart, *, has_same_lines: bool) -> np.ndarray:
    """Return the stiffness (6, 6) that the model lacks, about the origin and without noise.

    Other mooring lines would pass for springs in surge and sway. Unless the files give HydroDyn's
    own stiffness, these terms are therefore left out if the model may not have the same lines.
    """
    system, scale = both.system, _scale(_stiffness(both))
    if (stiffness := stated_stiffness(both)) is not None:
        return _significant(stiffness, np.abs(stiffness) > _LEAST_STATED * scale, system)
    stiffness = move_matrix(both.excess.stiffness[:6, :6], -system.reference_point)
    noise = LEAST_STIFFNESS * scale + np.abs(both.stiffness_uncertainties).sum(axis=0)[:6, :6]
    is_significant = np.abs(stiffness) > noise
    is_significant[_HORIZONTAL, _HORIZONTAL] &= has_same_lines
    is_significant[_TILTS, _YAW] = False  # a yaw turns the moment of an unbalanced heel
    return _significant(stiffness, is_significant, system)


def additional_damping(both: Counterpart) -> np.ndarray:
    """Return the damping (6, 6) that the model lacks, about the origin and without noise.

    Unless the files give the damping of HydroDyn's body, it includes a linear part of any drag.
    """
    system = both.system
    if system.body_damping is None:
        damping = move_matrix(both.excess.damping[:6, :6], -system.reference_point)
    else:
        damping = system.body_damping - both.body.damping
    # Only the symmetric part of a damping matrix takes energy from the motion.
    symmetric = (damping + damping.T) / 2
    critical = 2 * np.sqrt(np.diag(both.of_model.mass)[:6] * _stiffness(both))
    is_significant = np.abs(symmetric) > _LEAST_DAMPING * _scale(critical)
    is_significant[np.diag_indices(6)] &= np.diag(symmetric + both.body.damping) > 0
    is_significant[np.diag_indices(6)] &= system.has_known_load
    return _significant(symmetric, is_significant, system)


def _stiffness(both: Counterpart) -> np.ndarray:
    """Return the size (6,) of the whole system's stiffness in the platform motions."""
    return np.abs([np.diag(part.stiffness)[:6] for part in (both.of_files, both.of_model)]).max(0)


def _scale(diagonal: np.ndarray) -> np.ndarray:
    """Return the size (6, 6) that a term of a matrix with this diagonal (6,) can have."""
    return np.sqrt(np.outer(diagonal, diagonal))


def _significant(
    matrix: np.ndarray, is_significant: np.ndarray, system: LinearisedSystem
) -> np.ndarray:
    """Return the significant terms (6, 6) of a matrix, with three digits.

    A coupling counts only between free motions that have terms of their own, because the finite
    rotations of a linearisation leave couplings that do not exist.
    """
    has_own_term = np.diag(is_significant) & system.free[:6]
    kept = matrix * is_significant * np.outer(has_own_term, has_own_term)
    return np.array([[float(f"{value:z.3g}") for value in row] for row in kept])
