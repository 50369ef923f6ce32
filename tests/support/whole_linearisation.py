"""Transfer functions of a linearisation that includes the waves, C (iω - A)⁻¹ B + D."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio_model.turbine.linearisation.state_space import Linearisation

WAVE_INPUTS = (
    "SEA Extended input: wave elevation",
    "HD Extended input: wave elevation",
    "HD Wave elevation",
)


def wave_input(record: Linearisation) -> int:
    """Return the column of the wave-elevation input.

    Raises
    ------
    ValueError
        When the linearisation has none, or nothing depends on it.
    """
    indices = [k for k, n in enumerate(record.input_names) if n.startswith(WAVE_INPUTS)]
    for index in indices:
        if np.any(record.B[:, index]) or np.any(record.D[:, index]):
            return index
    raise ValueError(
        f"{record.source} has"
        f" {'a wave-elevation input that drives nothing' if indices else 'no wave-elevation input'}"
        ": linearise with HydroDyn's state-space excitation (ExctnMod 2) and radiation (RdtnMod 2)"
    )


def direct_transfer(
    record: Linearisation, omega, column: int, outputs: Sequence[int] | None = None
) -> np.ndarray:
    """Return the transfer functions of outputs to one input, in the units of the linearisation.

    The linearised system is solved as it stands, with its states of radiation and excitation.

    Parameters
    ----------
    omega : (n,) array
        [rad/s]
    outputs : sequence of int, optional
        Rows of the outputs, by default all y.

    Returns
    -------
    (n, y) complex array
    """
    omega = np.asarray(omega, dtype=float)
    rows = slice(None) if outputs is None else list(outputs)
    c, d, b = record.C[rows], record.D[rows, column], record.B[:, column]
    values, vectors = np.linalg.eig(record.A)
    if len(values) and np.linalg.cond(vectors) < 1e10:
        modal = np.linalg.solve(vectors, b.astype(complex))
        states = modal / (1j * omega[:, None] - values)
        return states @ (c @ vectors).T + d
    system = 1j * omega[:, None, None] * np.eye(len(record.A)) - record.A
    return (
        np.linalg.solve(
            system, np.broadcast_to(b[:, None].astype(complex), (len(omega), len(b), 1))
        )[..., 0]
        @ c.T
        + d
    )
