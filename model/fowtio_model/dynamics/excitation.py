"""Spectra of waves and wind that a model responds to.

Theory: docs/theory/floater.md#waves
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Self

import numpy as np

from fowtio_model.describe import brief_repr
from fowtio_model.environment.rotor_wind import (
    ParkedSensitivity,
    RotorSensitivity,
    band_means,
    rotor_spectra,
)
from fowtio_model.environment.sea import (
    REGULAR_WIDTH,
    SeaState,
    directional_spectrum,
    wave_spectrum,
)
from fowtio_model.environment.wind import WindState

WIND_INPUTS = 4  # longitudinal and lateral wind speed, vertical and lateral gradient


@dataclass(frozen=True, eq=False, kw_only=True)
class Excitation:
    """One-sided spectra of the inputs of one load case, or of many with leading axes.

    Attributes
    ----------
    omega : (frequencies,) array
        Angular frequencies [rad/s].
    heading : (headings,) array
        Directions of wave propagation [rad].
    wave_spectrum : (..., headings, frequencies) array
        PSD of the wave elevation [m²/(rad/s)].
    wind_spectrum : (..., frequencies) array
        Wind speed averaged over the rotor [(m/s)²/(rad/s)], mean over each frequency band.
    turbulence_spectra : (..., k, frequencies) array
        PSDs of k further, uncorrelated wind inputs. The first three are the lateral wind speed
        [(m/s)²/(rad/s)], and the vertical and the lateral gradient [(1/s)²/(rad/s)].
    wind_loads : (frequencies, p, 1 + k) complex array, optional
        The rows of an `AeroelasticTurbine` per unit of each wind input, in all load cases. Without
        them, the loads of the first four inputs are constant.
    added_force : (..., frequencies, 6, 6) complex array, optional
        One-sided cross spectra per rad/s of forces on the platform without coherence with any
        input, as slow drift.
    mean_force : (..., 6) array, optional
        Constant force on the platform that belongs to a load case, as mean drift [N, N m].
    """

    omega: np.ndarray
    heading: np.ndarray
    wave_spectrum: np.ndarray
    wind_spectrum: np.ndarray
    turbulence_spectra: np.ndarray
    wind_loads: np.ndarray | None = None
    added_force: np.ndarray | None = None
    mean_force: np.ndarray | None = None

    __repr__ = brief_repr

    def batched(self) -> Excitation:
        """Return the spectra with a leading axis of load cases."""
        return self if self.wind_spectrum.ndim > 1 else self.take(np.newaxis)

    @property
    def sizes(self) -> dict[str, int]:
        """Numbers of load cases b, frequencies n and inputs r of a batch."""
        b, m, n = self.wave_spectrum.shape
        return {"b": b, "n": n, "r": m + 1 + self.turbulence_spectra.shape[1]}

    @property
    def active_inputs(self) -> int:
        """Number of inputs up to the last that has energy; all wave headings count."""
        active = np.flatnonzero(self.batched().stacked().any(axis=(0, 2)))
        return int((active + 1).max(initial=len(self.heading)))

    def take(self, index: int | slice | np.ndarray | None) -> Self:
        """Return the spectra of one load case of a batch, or of several."""
        return replace(
            self,
            wave_spectrum=self.wave_spectrum[index],
            wind_spectrum=self.wind_spectrum[index],
            turbulence_spectra=self.turbulence_spectra[index],
            added_force=None if self.added_force is None else self.added_force[index],
            mean_force=None if self.mean_force is None else self.mean_force[index],
        )

    @property
    def regular(self) -> bool:
        """Whether all wave energy lies in the narrow band that represents a regular wave."""
        band = self.omega[self.wave_spectrum.reshape(-1, len(self.omega)).any(axis=0)]
        return len(band) > 1 and bool(band[-1] < band[0] * (1 + 3 * REGULAR_WIDTH))

    def stacked(self, count: int | None = None) -> np.ndarray:
        """Return the spectra (..., r, n) of the waves and the wind inputs, or of the first r."""
        spectra = self.wave_spectrum, self.wind_spectrum[..., None, :], self.turbulence_spectra
        return np.concatenate(spectra, axis=-2)[..., :count, :]


def calm(omega: np.ndarray, headings: Sequence[float]) -> Excitation:
    """Return spectra without energy at frequencies [rad/s] and wave headings [rad]."""
    return Excitation(
        omega=omega,
        heading=np.array(headings, dtype=float),
        wave_spectrum=np.zeros((len(headings), len(omega))),
        wind_spectrum=np.zeros(len(omega)),
        turbulence_spectra=np.zeros((WIND_INPUTS - 1, len(omega))),
    )


def wave_headings(seas: Sequence[SeaState]) -> list[float]:
    """Return the directions [rad] that seas are divided into.

    A single short-crested sea with a limited spreading range gets 13 directions within that range.
    Any other case with a short-crested sea gets 24 directions around the compass. If all seas are
    long-crested, the directions are their headings.
    """
    if len(seas) == 1 and seas[0].spreading and seas[0].spreading_range < 2 * np.pi:
        # A narrow cos-2s distribution has σ = range / (π √(2 s)), and no energy beyond ±4 σ.
        span = seas[0].spreading_range * min(1.0, 8 / np.pi / np.sqrt(2 * seas[0].spreading))
        return (seas[0].heading + span * np.arange(-6, 7) / 13).tolist()  # centres of equal bins
    if any(sea.spreading is not None for sea in seas):
        return np.linspace(-np.pi, np.pi, 24, endpoint=False).tolist()
    return sorted({sea.heading for sea in seas})


def input_spectra(
    omega: np.ndarray,
    seas: SeaState | Sequence[SeaState],
    wind: WindState | None = None,
    *,
    headings: Sequence[float] | None = None,
    rotor: RotorSensitivity | ParkedSensitivity | None = None,
) -> Excitation:
    """Return the spectra of a sea and a wind on a frequency grid.

    Parameters
    ----------
    omega : (frequencies,) array
        Angular frequencies [rad/s].
    seas : SeaState or sequence of SeaState
        One wave system, or several that are superposed, such as wind sea and swell.
    wind : WindState, optional
        None for calm or steady wind.
    headings : sequence of float, optional
        Directions [rad] that a short-crested sea is divided into, by default `wave_headings`.
    rotor : RotorSensitivity, optional
        How the turning rotor samples the wind; needed with a wind.

    Raises
    ------
    ValueError
        For a wind without a rotor.
    """
    omega = np.asarray(omega, dtype=float)
    seas = [seas] if isinstance(seas, SeaState) else list(seas)
    directions = np.asarray(wave_headings(seas) if headings is None else headings, dtype=float)
    if len(seas) == 1 and len(directions) == 1:
        waves = wave_spectrum(seas[0], omega)[None]
    else:
        waves = directional_spectrum(seas, omega, directions)

    turbulence = np.zeros((3, len(omega)))
    longitudinal, lateral, gradient = range(3)
    if wind is not None:
        if rotor is None:
            raise ValueError("a turbulent wind needs the rotor that samples it")
        # The PSDs of the wind over the rotor disc, each averaged over the band of a frequency.
        turbulence = band_means(lambda w: np.stack(rotor_spectra(wind, rotor, w)), omega)
    return Excitation(
        omega=omega,
        heading=directions,
        wave_spectrum=waves,
        wind_spectrum=turbulence[longitudinal],
        turbulence_spectra=turbulence[[lateral, gradient, gradient]],  # both gradients are alike
    )
