"""A periodic record of waves, on whose harmonics the nonlinear equations of motion are solved.

Theory: docs/theory/methods.md#harmonic-balance
"""

from __future__ import annotations

from dataclasses import dataclass
from itertools import pairwise

import numpy as np
import scipy.fft

from fowtio_model import fourier
from fowtio_model.dynamics.excitation import Excitation, calm
from fowtio_model.interpolation import interpolate
from fowtio_model.reuse import cached_property
from fowtio_model.storage import Allocate, pieces

FORCE_STEP = 0.25  # s at full scale, for nonlinear forces; it resolves the first tower modes
_GRID_RATIO = 1.005  # of neighbouring frequencies, between which linear terms are interpolated
_BAND = 128  # harmonics


@dataclass(frozen=True, eq=False)
class PeriodicRecord:
    """One period of the waves. Signals have f Fourier amplitudes, as in `fowtio_model.fourier`.

    Attributes
    ----------
    period : float
        Duration after which the record repeats [s].
    heading : (headings,) array
        Directions of wave propagation [rad].
    waves : (harmonics, headings) complex array
        Amplitudes of the elevation at the origin [m].
    time_scale : float
        Froude factor on all time steps; 1 at full scale.
    allocate : callable
        Gives the largest arrays of a simulation in this record.
    """

    period: float
    heading: np.ndarray
    waves: np.ndarray
    time_scale: float = 1.0
    allocate: Allocate = np.empty

    @cached_property
    def omega(self) -> np.ndarray:
        """The harmonics, beginning with zero [rad/s]."""
        return 2 * np.pi / self.period * np.arange(len(self.waves))

    @cached_property
    def grid(self) -> Excitation:
        """The n frequencies and m headings at which forces give their linear terms."""
        highest = len(self.waves) - 1
        count = int(np.log(highest) / np.log(_GRID_RATIO)) + 2
        orders = np.unique(np.geomspace(1, highest, count).round())
        return calm(self.omega[1] * orders, list(self.heading))

    def time(self, step: float = FORCE_STEP) -> np.ndarray:
        """Return the instants (t,) of one period at a full-scale step [s], or the fewest needed."""
        half = min(round(self.period / self.time_scale / step / 2), len(self.waves))
        count = 2 * scipy.fft.next_fast_len(half, real=True)
        return np.linspace(0.0, self.period, count, endpoint=False)

    def series(self, amplitudes: np.ndarray, step: float = FORCE_STEP) -> np.ndarray:
        """Return signals (t, ...) at the instants of `time`, without the unresolved harmonics."""
        count = len(self.time(step))
        return fourier.series(amplitudes[: count // 2], count)

    def amplitudes(self, series: np.ndarray) -> np.ndarray:
        """Return the amplitudes (harmonics, ...) of signals (times, ...) over one period."""
        resolved = fourier.amplitudes(series)[: min(len(self.waves), len(series) // 2)]
        out = np.zeros((len(self.waves), *series.shape[1:]), dtype=complex)
        out[: len(resolved)] = resolved
        return out

    def rate(self, amplitudes: np.ndarray) -> np.ndarray:
        """Return the amplitudes (harmonics, ...) of the time derivative."""
        return (1j * self.omega * amplitudes.T).T

    def bands(self) -> list[slice]:
        """Return the harmonics above zero in bands, which limit the memory of their matrices."""
        return pieces(len(self.waves), _BAND, first=1)

    def at_harmonics(self, values: np.ndarray, band: slice = slice(None)) -> np.ndarray:
        """Interpolate values (n, ...) from the `grid` to all harmonics (f, ...), or to a band."""
        return interpolate(self.omega[band], self.grid.omega, values)

    def applied(self, matrices: np.ndarray, amplitudes: np.ndarray) -> np.ndarray:
        """Return the products (harmonics, i) of matrices (n, i, j) and amplitudes (harmonics, j).

        The matrices are given on the `grid`. The products are interpolated instead of them, which
        is the same at a fraction of the cost. Harmonic 0 of the result is zero.
        """
        out = np.zeros((len(amplitudes), matrices.shape[1]), complex)
        orders = np.rint(self.grid.omega / self.omega[1]).astype(int).tolist()
        for k, (first, following) in enumerate(pairwise(orders)):
            before, after = amplitudes[first:following] @ matrices[k : k + 2].mT
            share = np.arange(following - first)[:, None] / (following - first)
            out[first:following] = before + share * (after - before)
        out[-1] = matrices[-1] @ amplitudes[-1]
        return out

    def in_waves(self, transfer: np.ndarray) -> np.ndarray:
        """Return the Fourier amplitudes (harmonics, outputs) of linear responses to the waves.

        `transfer` (frequencies, outputs, headings) is given on the `grid`, per metre of amplitude.
        """
        out = np.zeros((len(self.waves), transfer.shape[1]), dtype=complex)
        for waves, of_heading in zip(self.waves.T, np.moveaxis(transfer, -1, 0), strict=True):
            with_energy = np.flatnonzero(waves)
            values = interpolate(self.omega[with_energy], self.grid.omega, of_heading)
            out[with_energy] += values * waves[with_energy, None]
        return out
