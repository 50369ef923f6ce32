"""Turbulent wind on a grid, which the mean wind carries past the turbine (Taylor's hypothesis).

Source: Veers (1988).

Theory: docs/theory/turbine.md#wind
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import pairwise

import numpy as np
import scipy

from fowtio_model import fourier
from fowtio_model.conventions import freeze
from fowtio_model.describe import brief_repr
from fowtio_model.environment.wind import WindState, coherence_rate, side_spectra, wind_spectrum
from fowtio_model.environment.wind_grid import WindGrid
from fowtio_model.reuse import cached_property
from fowtio_model.storage import Allocate, LargeArray, pieces
from fowtio_model.trilinear import trilinear

_RATES_PER_OCTAVE = 5  # at which the coherence is factorised; the nearest errs by at most 7 %
_INCOHERENT = 7.0  # exponent at which the coherence of neighbours is below 0.001
_COHERENT = 0.003  # below this exponent, the matrix is too nearly singular for single precision
_PIECE = 500  # time steps or harmonics; 7 MB on the default grid
_VECTOR = np.dtype((np.void, 12))  # three single-precision numbers, which are moved as one
_KEPT_PIECES = 18  # more than the threads use at a time, and all of ten minutes


@dataclass(frozen=True, eq=False, kw_only=True)
class FrozenTurbulence(ABC):
    """Turbulence on a grid normal to the mean wind, of which only some pieces are used at a time.

    Attributes
    ----------
    time : (times,) array
        Uniform times from zero [s].
    y, z : (sides,), (heights,) array
        Coordinates of the nodes [m], y to the left looking downwind, z from the ground.
    mean_speed : float
        Speed with which the field travels, as in a file's header [m/s].
    """

    time: np.ndarray
    y: np.ndarray
    z: np.ndarray
    mean_speed: float

    __repr__ = brief_repr

    @abstractmethod
    def varying(self, steps: slice) -> np.ndarray:
        """Return the velocity (steps, heights, sides, 3) about its mean at each node [m/s]."""

    @property
    def duration(self) -> float:
        """The time after which the field repeats or ends [s]."""
        return len(self.time) * self.time[1]

    def turbulence(self, time: np.ndarray, position: np.ndarray) -> np.ndarray:
        """Return the wind about its mean [m/s] at times [s] and points (times, ..., 3) [m].

        Positions and velocities are in wind axes. The interpolation is linear, and points outside
        the grid take the values at its edge.
        """
        x, y, z = np.moveaxis(position, -1, 0)
        # The turbulence is frozen: a point at x sees what passed the origin x / U earlier.
        field_time = (time - x.T / self.mean_speed).T
        field_time -= self.duration * np.floor(field_time / self.duration)
        # Convert the three coordinates to fractional indices on the uniform axes of the field.
        axes = (field_time, self.time), (z, self.z), (y, self.y)
        step, row, column = [
            (value.ravel() - axis[0]) / (axis[1] - axis[0]) for value, axis in axes
        ]

        # `fmin` also gives a piece to the NaN of a motion that has diverged.
        piece_of_point = np.fmin(step, len(self.time) - 1).astype(int) // _PIECE
        wind = np.empty(step.size, _VECTOR)
        for piece in np.flatnonzero(np.bincount(piece_of_point)).tolist():
            inside = np.flatnonzero(piece_of_point == piece)
            indices = row.take(inside), step.take(inside) - piece * _PIECE, column.take(inside)
            wind[inside] = trilinear(self._piece(piece), *indices).view(_VECTOR)[:, 0]
        return wind.view(np.float32).reshape(position.shape)

    def _piece(self, number: int) -> np.ndarray:
        """Return `varying` in one piece and at the next step, which after the last is the first.

        Its axes are (heights, steps, sides, 3), so that successive steps are close in the memory.
        """
        recent = self._recent_pieces
        if (piece := recent.get(number)) is None:
            end = (number + 1) * _PIECE
            piece = self.varying(slice(number * _PIECE, end + 1))
            if end >= len(self.time):
                piece = np.concatenate([piece, self.varying(slice(1))])
            recent[number] = piece = np.ascontiguousarray(piece.swapaxes(0, 1))
            for old in list(recent)[:-_KEPT_PIECES]:
                recent.pop(old, None)  # another thread may have removed it
        return piece

    @cached_property
    def _recent_pieces(self) -> dict[int, np.ndarray]:
        return {}


@dataclass(frozen=True, eq=False, kw_only=True, repr=False)
class WindField(FrozenTurbulence):
    """A wind field with its mean, as a file holds it.

    Attributes
    ----------
    velocity : (times, heights, sides, 3) array
        Along x, y, z [m/s].
    hub_height : float
        Reference height of the mean speed [m].
    """

    velocity: np.ndarray
    hub_height: float
    periodic: bool = False
    description: str = ""
    source: str = ""

    def __post_init__(self) -> None:
        freeze(self, time=("t",), y=("a",), z=("b",))
        if self.velocity.shape != (len(self.time), len(self.z), len(self.y), 3):
            raise ValueError(
                f"velocity has shape {self.velocity.shape}, needs (times, heights, sides, 3)"
            )
        self.velocity.setflags(write=False)

    @property
    def lead(self) -> float:
        """The time of the field that is at the origin at time zero [s], as in InflowWind."""
        return 0.0 if self.periodic else self.y[-1] / self.mean_speed

    @property
    def mean_spacing(self) -> float:
        """Side [m] of a square with the area of one cell of the grid."""
        return float(np.sqrt((self.y[1] - self.y[0]) * (self.z[1] - self.z[0])))

    def varying(self, steps: slice) -> np.ndarray:
        """Return the velocity (steps, heights, sides, 3) about its mean at each node [m/s]."""
        return np.subtract(self.velocity[steps], self._mean, dtype=np.float32)

    @cached_property
    def _mean(self) -> np.ndarray:
        return self.velocity.mean(axis=0, dtype=float).astype(np.float32)


@dataclass(frozen=True, eq=False, kw_only=True, repr=False)
class RandomField(FrozenTurbulence):
    """The turbulence of `random_field`, which repeats after its duration.

    Attributes
    ----------
    by_height : (heights × times, sides, 3) LargeArray
        The velocity [m/s] at all times of the lowest nodes, then of the next ones, and so on.
    """

    by_height: LargeArray

    def varying(self, steps: slice) -> np.ndarray:
        """Return the velocity (steps, heights, sides, 3) about its mean at each node [m/s]."""
        count = len(self.time)
        first, end, _ = steps.indices(count)
        offsets = range(0, len(self.z) * count, count)
        return np.stack([self.by_height[k + first : k + end] for k in offsets]).swapaxes(0, 1)


def random_field(
    wind: WindState,
    grid: WindGrid,
    hub: np.ndarray,
    period: float,
    rng: np.random.Generator,
    allocate: Allocate = np.empty,
) -> RandomField:
    """Synthesise a random turbulent wind field by Veers's method, as TurbSim does.

    The field has no mean, is centred on the `hub` (3,) in wind axes [m], and repeats after `period`
    [s]. All three components have the coherence of the longitudinal one, as in `TurbulentLoads`.
    It is made in pieces, and kept in one array of `allocate`.

    Source: Veers (1988).
    """
    count = 2 * scipy.fft.next_fast_len(round(period / grid.step / 2), real=True)  # time steps
    omega = fourier.harmonics(count, period / count)[1:]
    hub_yz = hub[1:]
    y, z = (np.unique(coordinate) for coordinate in (grid.nodes + hub_yz).T)
    by_height = allocate((len(z) * count, len(y), 3), np.float32)
    offsets = range(0, len(z) * count, count)

    # The coherence couples all nodes of one frequency, and the Fourier transform all frequencies of
    # one node. The array therefore first collects the harmonics, each in two of its rows.
    for band, parts in _random_harmonics(wind, grid, omega, rng):
        parts = parts.reshape(-1, 3, len(y), len(z))
        for offset, of_height in zip(offsets, parts.swapaxes(1, 3).swapaxes(0, 1), strict=True):
            by_height[offset + 2 * band.start : offset + 2 * band.stop] = of_height

    harmonics = np.zeros((len(omega) + 1, len(y), 3), np.complex64)  # the mean stays zero
    for offset in offsets:
        parts = by_height[offset : offset + count]
        harmonics.real[1:], harmonics.imag[1:] = parts[::2], parts[1::2]
        by_height[offset : offset + count] = fourier.series(harmonics, count)

    time = np.linspace(0.0, period, count, endpoint=False)
    return RandomField(time=time, y=y, z=z, mean_speed=wind.mean_speed, by_height=by_height)


def _random_harmonics(
    wind: WindState, grid: WindGrid, omega: np.ndarray, rng: np.random.Generator
) -> Iterator[tuple[slice, np.ndarray]]:
    """Yield bands of the harmonics omega [rad/s], each with the amplitudes of the wind in it.

    These have the shape (harmonics, real and imaginary part, components u v w, nodes) [m/s].
    """
    d_omega = omega[0]  # the first harmonic is also the spacing
    spectra = np.vstack([wind_spectrum(wind, omega), side_spectra(wind, omega)])
    amplitude = np.sqrt(2 * d_omega * spectra.T, dtype=np.float32)[:, None, :, None]  # √(2 S Δω)

    distance = scipy.spatial.distance.cdist(grid.nodes, grid.nodes).astype(np.float32)
    if wind.averaging != "rotor":
        distance[:] = 0.0  # all nodes have the same wind

    # The Cholesky factor of the coherence exp(-κ distance) correlates independent random phases.
    # Frequencies with a similar rate κ share one factor.
    rate_levels = np.round(_RATES_PER_OCTAVE * np.log2(coherence_rate(wind, omega)))
    changes = (np.flatnonzero(np.diff(rate_levels)) + 1).tolist()
    for first, end in pairwise([0, *changes, len(omega)]):
        factor = _coherence_factor(float(2 ** (rate_levels[first] / _RATES_PER_OCTAVE)) * distance)
        for band in pieces(end, _PIECE, first):
            shape = (band.stop - band.start, 3, grid.size)
            phase = 2 * np.pi * rng.random(shape, dtype=np.float32)
            parts = np.empty((len(phase), 2, *shape[1:]), np.float32)
            np.cos(phase, out=parts[:, 0])
            np.sin(phase, out=parts[:, 1])
            if factor is not None:
                columns = parts.reshape(-1, grid.size).T
                parts = scipy.linalg.blas.strmm(
                    1.0, factor, columns, lower=True, overwrite_b=True
                ).T
            parts = parts.reshape(-1, 2, 3, grid.size)
            parts *= amplitude[band]
            yield band, parts


def _coherence_factor(decay: np.ndarray) -> np.ndarray | None:
    """Return the Cholesky factor of exp(-decay) (nodes, nodes); None for independent nodes."""
    if decay[0, 1:].min() > _INCOHERENT:
        return None
    # Arithmetic with tiny numbers is slow, so they are avoided in the coherence and in its factor.
    coherence = np.exp(-np.minimum(decay, 3 * _INCOHERENT))
    if decay[0, 1:].min() < _COHERENT:
        coherence = np.exp(-decay, dtype=float) + 1e-9 * np.eye(len(decay))
    factor = scipy.linalg.cholesky(coherence.T, lower=True, overwrite_a=True, check_finite=False)
    factor *= np.abs(factor) > 1e-6
    return factor.astype(np.float32, copy=False)
