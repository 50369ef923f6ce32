"""Turbulent wind on a grid, which the mean wind carries past the turbine (Taylor's hypothesis).

Source: Veers (1988).

Theory: docs/theory/theory.md#wind
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy
from numpy.typing import NDArray

from model import fourier
from model.conventions import freeze
from model.describe import brief_repr
from model.environment.wind import WindState, coherence_rate, side_spectra, wind_spectrum
from model.environment.wind_grid import WindGrid
from model.reuse import cached_property
from model.trilinear import trilinear

_RATES_PER_OCTAVE = 5  # at which the coherence is factorised; the nearest errs by at most 7 %
_INCOHERENT = 7.0  # exponent at which the coherence of neighbours is below 0.001


@dataclass(frozen=True, eq=False, kw_only=True)
class WindField:
    """A wind field on a grid normal to the mean wind.

    Attributes
    ----------
    time : (times,) array
        Uniform times from zero [s].
    y, z : (sides,), (heights,) array
        Coordinates of the nodes [m], y to the left looking downwind, z from the ground.
    velocity : (times, heights, sides, 3) array
        Along x, y, z [m/s].
    mean_speed : float
        Speed with which the field travels, as in a file's header [m/s].
    hub_height : float
        Reference height of the mean speed [m].
    """

    time: np.ndarray
    y: np.ndarray
    z: np.ndarray
    velocity: np.ndarray
    mean_speed: float
    hub_height: float
    periodic: bool = False
    description: str = ""
    source: str = ""

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        freeze(self, time=("t",), y=("a",), z=("b",))
        if self.velocity.shape != (len(self.time), len(self.z), len(self.y), 3):
            raise ValueError(
                f"velocity has shape {self.velocity.shape}, needs (times, heights, sides, 3)"
            )
        self.velocity.setflags(write=False)

    @property
    def duration(self) -> float:
        """The time after which the field repeats or ends [s]."""
        return len(self.time) * self.time[1]

    @property
    def lead(self) -> float:
        """The time of the field that is at the origin at time zero [s], as in InflowWind."""
        return 0.0 if self.periodic else self.y[-1] / self.mean_speed

    @property
    def mean_spacing(self) -> float:
        """Side [m] of a square with the area of one cell of the grid."""
        return float(np.sqrt((self.y[1] - self.y[0]) * (self.z[1] - self.z[0])))

    @cached_property
    def _varying(self) -> NDArray:
        """The velocity about its mean at each node, with the first step repeated at the end."""
        mean = self.velocity.mean(axis=0, dtype=float).astype(np.float32)
        varying = np.empty((len(self.time) + 1, *mean.shape), np.float32)
        np.subtract(self.velocity, mean, out=varying[:-1])
        varying[-1] = varying[0]
        return varying

    def turbulence(self, time: NDArray, position: NDArray) -> NDArray:
        """Return the wind about its mean [m/s] at times [s] and points (times, ..., 3) [m].

        Positions and velocities are in wind axes. The interpolation is linear, and points outside
        the grid take the values at its edge.
        """
        x, y, z = np.moveaxis(position, -1, 0)
        # The turbulence is frozen: a point at x sees what passed the origin x / U earlier.
        field_time = (time - x.T / self.mean_speed).T % self.duration
        # Convert the three coordinates to fractional indices on the uniform axes of the field.
        axes = (field_time, self.time), (z, self.z), (y, self.y)
        indices = [(value - axis[0]) / (axis[1] - axis[0]) for value, axis in axes]
        return trilinear(self._varying, *indices)


def random_field(
    wind: WindState, grid: WindGrid, hub: NDArray, period: float, rng: np.random.Generator
) -> WindField:
    """Synthesise a random turbulent wind field by Veers's method, as TurbSim does.

    The field has no mean, is centred on the `hub` (3,) in wind axes [m], and repeats after `period`
    [s]. All three components have the coherence of the longitudinal one, as in `TurbulentLoads`.

    Source: Veers (1988).
    """
    count = 2 * scipy.fft.next_fast_len(round(period / grid.step / 2), real=True)  # time steps
    omega = fourier.harmonics(count, period / count)[1:]
    d_omega = omega[0]  # the first harmonic is also the spacing
    spectra = np.vstack([wind_spectrum(wind, omega), side_spectra(wind, omega)])
    # The amplitudes √(2 S Δω) have the shape (frequencies, components u v w, 1).
    amplitude = np.sqrt(2 * d_omega * spectra.T, dtype=np.float32)[..., None]

    distance = scipy.spatial.distance.cdist(grid.nodes, grid.nodes)
    if wind.averaging != "rotor":
        distance[:] = 0.0  # all nodes have the same wind

    # The Cholesky factor of the coherence exp(-κ distance) correlates independent random phases.
    # Frequencies with a similar rate κ share one factor.
    harmonics = np.zeros((len(omega) + 1, 3, grid.size), dtype=np.complex64)
    rate_levels = np.round(_RATES_PER_OCTAVE * np.log2(coherence_rate(wind, omega)))
    for level in np.unique(rate_levels):
        rate = 2 ** (level / _RATES_PER_OCTAVE)
        band = np.flatnonzero(rate_levels == level)
        phase = 2 * np.pi * rng.random((len(band), 3, grid.size), dtype=np.float32)
        real, imag = _correlated(np.stack([np.cos(phase), np.sin(phase)]), rate * distance)
        # Row 0 is the mean, which stays zero.
        harmonics.real[1 + band] = amplitude[band] * real
        harmonics.imag[1 + band] = amplitude[band] * imag

    hub_yz = hub[1:]
    y, z = (np.unique(coordinate) for coordinate in (grid.nodes + hub_yz).T)
    velocity = fourier.series(harmonics, count).reshape(count, 3, len(y), -1)
    return WindField(
        time=np.linspace(0.0, period, count, endpoint=False),
        y=y,
        z=z,
        velocity=velocity.swapaxes(1, 3),  # (times, z, y, components)
        mean_speed=wind.mean_speed,
        hub_height=hub[2],
        periodic=True,
    )


def _correlated(independent: NDArray, decay: NDArray) -> NDArray:
    """Give independent values (..., nodes) the correlation exp(-decay) (nodes, nodes)."""
    if decay[0, 1:].min() > _INCOHERENT:
        return independent
    # Arithmetic with tiny numbers is slow, so they are avoided in the coherence and in its factor.
    coherence = np.exp(-decay, out=np.zeros_like(decay), where=decay < 3 * _INCOHERENT)
    factor = np.linalg.cholesky(coherence + 1e-9 * np.eye(len(decay)))
    factor = np.where(np.abs(factor) < 1e-6, 0.0, factor).astype(np.float32)
    columns = independent.reshape(-1, len(decay)).T
    return scipy.linalg.blas.strmm(1.0, factor, columns, lower=True).T.reshape(independent.shape)
