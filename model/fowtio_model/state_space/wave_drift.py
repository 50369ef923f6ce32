"""Mean and slow drift from the wave elevation, as a quadratic form of linear filters.

A Hermitian QTF is a sum of few products, T(ω, ω') ≈ Σ V_m(ω) H_mn V_n*(ω'), where the V are its
leading singular vectors. The force is then Σ z_m H_mn z_n*, and z_m is the analytic signal of the
elevation filtered by V_m. Newman's approximation is the special case of one or two filters. The
real and imaginary parts of z are fitted as outputs of the wave filter, like the water velocities.

A study with mean drift alone gets Newman's approximation here, because a simulation cannot know the
mean of a record in advance.

Source: Bredmose and Pegalajar-Jurado (2021), for the decomposition of a QTF into products of linear
filters.

Theory: docs/theory/methods.md#slow-drift-in-supplied-waves
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import numpy as np
from scipy.linalg import block_diag

from fowtio_model.froude import frequency_factor
from fowtio_model.hydro.qtf import QTF
from fowtio_model.interpolation import interpolate
from fowtio_model.state_space.reduction import Reduction
from fowtio_model.state_space.state_space import StateSpace
from fowtio_model.state_space.wave_flow import filter_grid, filter_outputs, with_filter_outputs

_TOLERANCE = 0.005  # root mean square of the omitted part of the weighted QTF, relative to all
_MOST_FILTERS = 24
_BROAD_WEIGHT = 0.1  # of the squared errors in a broad spectrum, beside those in the load case
# Beyond its data, the QTF jumps to zero, which no filter can follow. The filters fade instead.
_FADE_ABOVE = 0.25  # rad/s at full scale
_FADE_BELOW = 1 / 3  # of the lowest frequency
_LEAST_DELAY = 15.0  # s at full scale; an envelope needs about one wave period of the future


@dataclass(frozen=True, eq=False, kw_only=True)
class DriftForm:
    """The second-order forces sᵀ Q s of the signals s = C x, where x are the filters' states.

    Attributes
    ----------
    signals : (signals, states) array
        C [m].
    form : (6, signals, signals) array
        Q [N/m², N m/m²].
    lag : float
        Time by which the forces are late, because the elevation is not known early enough [s].
    """

    signals: np.ndarray
    form: np.ndarray
    lag: float = 0.0

    @property
    def names(self) -> tuple[str, ...]:
        """Names of the signals among the outputs of a state space."""
        return tuple(f"drift_signal_{k}" for k in range(len(self.signals)))

    def with_signals(self, space: StateSpace) -> StateSpace:
        """Append the signals to the outputs of a state space."""
        return with_filter_outputs(space, self.signals, dict.fromkeys(self.names, "m"))


def fit_drift(
    reduction: Reduction, columns: Mapping[str, int], drift: QTF, omega: np.ndarray, sea: np.ndarray
) -> DriftForm:
    """Return the second-order forces of all elevation inputs; those of two do not interact.

    Source: Bredmose and Pegalajar-Jurado (2021), for the decomposition of the QTF.

    Parameters
    ----------
    reduction : Reduction
        The wave filters, whose states are combined by least squares.
    columns : mapping of str to int
        Index among the headings of the wave loads, by the name of each elevation input.
    drift : QTF
        At difference frequencies. A mean force alone is extended by Newman's approximation.
    omega, sea : (frequencies,) array
        Frequencies [rad/s] and wave spectrum of the load case, in which the errors count most.
    """
    hydro = reduction.equations.system.hydro
    scale = frequency_factor(reduction.equations.system.time_scale)
    grid, weight = filter_grid(reduction.equations)
    if sea.any():
        of_load_case = np.interp(grid, omega, sea / sea.max(), left=0, right=0)
        weight = np.sqrt(_BROAD_WEIGHT * weight**2 + of_load_case)
    lowest, highest = drift.grid[[0, -1]]
    edges = [(1 - _FADE_BELOW) * lowest, lowest, highest, highest + _FADE_ABOVE * scale]
    window = np.sin(np.pi / 2 * np.interp(grid, edges, [0.0, 1.0, 1.0, 0.0])) ** 2
    delay = max(reduction.time_advance, _LEAST_DELAY / scale)
    levers = np.repeat([1.0, hydro.length_scale], 3)  # make forces and moments comparable

    signals, forms = [], []
    for name, fit in reduction.excitation.items():
        transfer = drift.on_grid(reduction.waves.heading[columns[name]])
        filters, products = _factors(transfer / levers, np.interp(drift.grid, grid, weight))
        delayed = (window * np.exp(-1j * grid * delay))[:, None]
        real_part = delayed * interpolate(np.clip(grid, lowest, highest), drift.grid, filters)
        both_parts = np.hstack([real_part, -1j * real_part])
        signals.append(filter_outputs(fit, grid, both_parts, weight))
        # With z = x + i y, the force Re(zᵀ H z*) is this quadratic form of (x, y).
        h = products * levers[:, None, None]
        forms.append(np.block([[h.real, h.imag], [-h.imag, h.real]]))
    return DriftForm(
        signals=block_diag(*signals),
        form=np.stack([block_diag(*blocks) for blocks in zip(*forms, strict=True)]),
        lag=delay - reduction.time_advance,
    )


def _factors(transfer: np.ndarray, weight: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return V (frequencies, filters) and H (6, filters, filters) with T ≈ V H Vᴴ for each force.

    `transfer` is T (frequencies, frequencies, 6), and `weight` (frequencies,) is proportional to
    the amplitudes of the waves in which its error is to be small.
    """
    weighted = np.moveaxis(transfer, -1, 0) * np.outer(weight, weight)
    vectors, sizes, _ = np.linalg.svd(np.hstack(list(weighted)), full_matrices=False)
    omitted = np.sqrt(np.cumsum(sizes[::-1] ** 2)[::-1])  # if only the preceding ones are kept
    count = np.clip(np.sum(omitted > _TOLERANCE * omitted[0]), 1, _MOST_FILTERS)
    basis = vectors[:, :count]
    return basis / weight[:, None], basis.conj().T @ weighted @ basis
