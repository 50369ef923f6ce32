"""Tension along dynamic mooring lines."""

from __future__ import annotations

import numpy as np

from model.conventions import platform_indices
from model.mooring.coupling import platform_lines
from model.mooring.dynamic import at_frequencies, element_tension
from model.mooring.system import MooringState, MooringSystem
from model.system.response import Response


def tension_along(
    system: MooringSystem, state: MooringState, response: Response
) -> tuple[np.ndarray, np.ndarray]:
    """Return transfer functions and spectra of the tension along the lines of one floater.

    Parameters
    ----------
    system : MooringSystem
        With `dynamics`.
    state : MooringState
        At the mean position of the response.
    response : Response
        To one sea state.

    Returns
    -------
    transfer : (l, e, r, n) complex array
        Tension [N] in e elements of each line, from end a to end b, per unit of each input.
    spectra : (l, e, n) array
        [N²/(rad/s)]
    """
    assert response.lines is not None
    (indices, rows), drive = platform_indices(response.dofs), response.excitation
    lines = platform_lines(system, state, drive.heading)
    tension = element_tension(lines, response.lines.coefficients[None])[0]
    tension = tension[..., np.r_[rows, lines.motions : tension.shape[-2]], :]
    static = tension[..., :1]
    per_drive = static + (tension - static) @ at_frequencies(lines.omega, drive.omega)
    p = len(indices)
    transfer = np.einsum("legn,grn->lern", per_drive[..., :p, :], response.motion[indices])
    transfer[..., : per_drive.shape[-2] - p, :] += per_drive[..., p:, :]
    spectra = (np.abs(transfer) ** 2 * drive.stacked(transfer.shape[-2])).sum(axis=-2)
    if np.any(response.incoherent):
        slow = response.incoherent[:, indices[:, None], indices]
        moved = np.einsum("legn,ngh->lehn", per_drive[..., :p, :], slow)
        spectra += (moved * per_drive[..., :p, :].conj()).sum(axis=-2).real
    return transfer, spectra
