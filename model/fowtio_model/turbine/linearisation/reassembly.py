"""Checks that turbine and support, joined again, have the modes of their linearisation.

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np
import scipy

from fowtio_model.dynamics.dofs import Dofs
from fowtio_model.dynamics.force import ConstantMatrices, widen
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.linearisation.substructure import subdyn_states
from fowtio_model.turbine.linearisation.turbine import mechanical_dofs

_FASTEST = 2 * np.pi  # rad/s; it includes the first tower and blade modes
_SLOW = 1e-6  # rad²/s², which pairs the modes that nothing restores
_MOST_DAMPING = 0.5  # of critical; near 1, small changes move an eigenvalue far


def eigenvalue_error(
    record: Linearisation, parts: Sequence[ConstantMatrices], dofs: Dofs, slowest: float
) -> tuple[float, float] | None:
    """Return how far the modes of the separated turbine and support are from the original ones.

    Parameters
    ----------
    record : Linearisation
        The original equations of turbine and support together.
    parts : sequence of ConstantMatrices
        The turbine and the parts of the support into which it was separated.
    dofs : tuple of str
        The degrees of freedom of the record, and then any modes of the hull.
    slowest : float
        The modes from this frequency [rad/s] up to 1 Hz are compared.

    Returns
    -------
    tuple of float, or None
        The largest relative distance in the complex plane, and the period [s] of that mode. None if
        the parts have no oscillating mode in the band.
    """
    # The state matrix of the parts is [[0, I], [-M⁻¹ K, -M⁻¹ B]].
    parts = [widen(part, dofs) for part in parts]
    mass = np.sum([part.mass for part in parts], axis=0)
    restoring = np.sum([np.hstack([part.stiffness, part.damping]) for part in parts], axis=0)
    kinematics = np.eye(len(dofs), 2 * len(dofs), len(dofs))
    poles = np.linalg.eigvals(np.vstack([kinematics, -np.linalg.solve(mass, restoring)]))
    oscillates = np.abs(poles.real) < _MOST_DAMPING * np.abs(poles)
    poles = poles[oscillates & (poles.imag > slowest) & (poles.imag < _FASTEST)]
    if not poles.size:
        return None

    _, positions, velocities = mechanical_dofs(record)
    amplitudes, rates = subdyn_states(record)
    states = [*positions, *velocities, *amplitudes, *rates]
    file_poles = np.linalg.eigvals(record.A[np.ix_(states, states)])

    # Each pole of the parts is paired with a different pole of the record.
    distance = np.abs(file_poles / poles[:, None] - 1)
    modes, partners = scipy.optimize.linear_sum_assignment(distance)
    errors = distance[modes, partners]
    worst_pole = poles[modes[errors.argmax()]]
    return float(errors.max()), float(2 * np.pi / worst_pole.imag)


class PairedMode(NamedTuple):
    """An undamped mode of a model, and the nearest one of a linearisation.

    Attributes
    ----------
    squared_frequency, decay : (2,) array
        ω² [rad²/s²] and the modal damping 2 ζ ω [rad/s], of the linearisation and of the model.
    shape, projection : (dofs,) array
        The model's mode φ, and the row ψ for which ψ K φ = ω² and ψ B φ = 2 ζ ω.
    """

    squared_frequency: np.ndarray
    decay: np.ndarray
    shape: np.ndarray
    projection: np.ndarray

    def share(self, matrix: np.ndarray) -> float:
        """Return what a stiffness (dofs, dofs) adds to ω², or a damping to 2 ζ ω."""
        return float((self.projection @ matrix @ self.shape).real)


def paired_modes(linearised: ConstantMatrices, model: ConstantMatrices) -> dict[str, PairedMode]:
    """Return the modes of two sets of equations, by the degree of freedom that dominates each.

    The modes are the eigenvectors of M⁻¹ K, which exist however large the damping is. Both dampings
    are projected on those of the `model`, so that modes of equal frequency cannot be confused.
    """
    values, shapes = np.linalg.eig(np.linalg.solve(model.mass, model.stiffness))
    coordinates = np.linalg.inv(shapes)
    projections = coordinates @ np.linalg.inv(model.mass)
    others, other_shapes = np.linalg.eig(np.linalg.solve(linearised.mass, linearised.stiffness))

    # Partners have similar shapes, or else similar frequencies. Equal shapes have an overlap of 1.
    in_modes = coordinates @ other_shapes
    overlap = np.abs(in_modes * np.linalg.inv(in_modes).T).clip(max=1.0)
    distance = np.abs(others - values[:, None]) / (np.abs(others) + np.abs(values[:, None]) + _SLOW)
    _, partners = scipy.optimize.linear_sum_assignment(distance - overlap)
    # Participation factors (dofs, modes) do not depend on the units of the degrees of freedom.
    _, modes = scipy.optimize.linear_sum_assignment(np.abs(shapes * coordinates.T), maximize=True)
    decays = [np.diag(projections @ part.damping @ shapes).real for part in (linearised, model)]
    return {
        dof: PairedMode(
            squared_frequency=np.real([others[partners[k]], values[k]]),
            decay=np.array([decay[k] for decay in decays]),
            shape=shapes[:, k],
            projection=projections[k],
        )
        for dof, k in zip(model.dofs, modes, strict=True)
    }
