"""Random records of wind and waves for the closed-loop simulation, with variance reduction.

- The amplitudes of the harmonics are those of the spectra. Only the phases are random.
- Every record is followed by its negative (antithetic variates), so that even powers of the inputs
  do not disturb the estimate of the linear response.
- Records with large excursions of the wind speed are drawn more often and weighted less (stratified
  importance sampling). They determine the extremes, and the rare changes of the control region.
- The selection is balanced: it reproduces the higher moments of a much larger set of candidates.
- The phases depend on seed and number of records only (common random numbers), so that the sampling
  error varies smoothly with the model and the load case.

References
----------
C.-E. Särndal, B. Swensson and J. Wretman, Model Assisted Survey Sampling, Springer, 1992,
chapters 3 and 9 (systematic sampling with unequal probabilities; two-phase sampling).
"""

from __future__ import annotations

import math
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from model import fourier
from model.dynamics.excitation import Excitation
from model.reuse import shared_results

STEP = 0.5  # s, at full scale
STEPS = 1200  # of a record: 10 minutes
GROUPS = 8  # independent groups of records; their scatter gives the standard error

_CANDIDATES = 128  # from which one pair of records is selected
_SLOW_HARMONICS = 48  # by which candidates are ranked; a rotor follows little above 0.08 Hz
_PROPOSALS = 8  # drawn in each stratum, of which the balancing keeps one
_LAGS = (8.0, 3.0, 20.0)  # s, time constants that span those of rotors and controllers
_UNIFORM = 0.65  # fraction of the selection probability that does not depend on the score


@dataclass(frozen=True, eq=False, kw_only=True)
class RandomRecords:
    """c periodic records of waves and wind.

    Attributes
    ----------
    step : float
        [s]
    count : int
        Number t of time steps.
    waves : (m, f, c) complex array
        Fourier amplitudes of the wave elevation at each heading [m].
    wind : (f, c) complex array
        Those of the rotor-effective wind speed about its mean [m/s].
    weights : (c,) array, optional
        Probabilities of the records, by default equal.
    groups : int
        Number g of independent groups, which follow one another and have equal probabilities.
    """

    step: float
    count: int
    waves: NDArray
    wind: NDArray
    weights: NDArray | None = None
    groups: int = 1

    @property
    def omega(self) -> NDArray:
        """Angular frequencies (f) [rad/s]."""
        return fourier.harmonics(self.count, self.step)

    @property
    def probability(self) -> NDArray:
        """Probabilities (c,) of the records."""
        size = self.wind.shape[1]
        return np.full(size, 1 / size) if self.weights is None else self.weights

    @property
    def within_group(self) -> NDArray:
        """Probabilities (c,) of the records within their groups."""
        return self.groups * self.probability

    def by_group(self, values: NDArray) -> NDArray:
        """Return values (..., c) of the records as (g, ..., c / g)."""
        return np.moveaxis(values.reshape(*values.shape[:-1], self.groups, -1), -2, 0)


def random_records(
    spectra: Excitation, realisations: int, seed: int, time_scale: float = 1.0, refinement: int = 1
) -> RandomRecords:
    """Return `GROUPS` independent groups of records with the spectra of one load case.

    The number of realisations is rounded up to equal groups of pairs. Turbulence that is slower
    than a record changes its mean wind speed. `refinement` divides the time step.
    """
    count = STEPS * refinement
    step = STEP * time_scale / refinement
    lines = fourier.harmonics(count, step)
    waves = fourier.spectral_amplitudes(lines, spectra.omega, spectra.wave_spectrum.T).T
    wind = _wind_amplitudes(lines, spectra.omega, spectra.wind_spectrum)
    waves = waves[..., None].astype(np.float32)
    wind = wind[:, None].astype(np.float32)
    pairs = math.ceil(realisations / GROUPS / 2)
    groups = (_phasors(len(lines), pairs, seed, group) for group in range(GROUPS))
    of_wind, of_waves, weights = map(np.hstack, zip(*groups, strict=True))
    # A shift over the harmonics gives each heading other phases.
    shifted = (np.arange(len(lines)) + 23 * np.arange(len(waves))[:, None]) % len(lines)
    return RandomRecords(
        step=step,
        count=count,
        waves=waves * of_waves[shifted],
        wind=wind * of_wind,
        weights=weights / GROUPS,
        groups=GROUPS,
    )


def replicate_weights(groups: int) -> NDArray:
    """Return g sets of probabilities (g, g) of the groups, each of which favours one group.

    The standard deviation of any smooth statistic over these replicates is its standard error
    (random group method; K. M. Wolter, Introduction to Variance Estimation, 2007, chapter 2).
    """
    return 1 / groups + (np.eye(groups) - 1 / groups) / np.sqrt(groups - 1)


def _wind_amplitudes(lines: NDArray, omega: NDArray, spectrum: NDArray) -> NDArray:
    """Return amplitudes (f,), of which the first is to multiply a standard normal variable."""
    variance = fourier.band_integrals(lines, omega, spectrum)
    return np.sqrt(np.where(lines > 0, 2, 4) * variance)


@shared_results(4 * GROUPS)  # every simulation of an analysis has the same phases
def _phasors(lines: int, pairs: int, seed: int, group: int) -> tuple[NDArray, NDArray, NDArray]:
    """Return the phasors (f, c) of wind and waves, and the weights (c,), of c = 2 pairs records."""
    rng = np.random.default_rng([seed, group])
    both = fourier.random_phasors(rng, (2, lines, pairs)).astype(np.complex64)
    both[0, :_SLOW_HARMONICS], weights = _selected_turbulence(rng, pairs)
    both = np.stack([both, -both], axis=-1).reshape(2, -1, 2 * pairs)
    weights = np.repeat(weights / 2, 2)
    return both[0], both[1], weights


def _selected_turbulence(rng: np.random.Generator, count: int) -> tuple[NDArray, NDArray]:
    """Select phasors (k, count) of the slow harmonics from candidates. Return them with weights."""
    circle = np.exp(2j * np.pi * np.arange(256) / 256).astype(np.complex64)
    candidates = circle[rng.integers(256, size=(_CANDIDATES * count, _SLOW_HARMONICS))]
    candidates[:, 0] = rng.standard_normal(len(candidates))
    features = _features(candidates)
    score = features[:, 0]
    probability = (_UNIFORM + (1 - _UNIFORM) * score) / len(score)
    order = np.argsort(score)
    levels = (np.arange(count)[:, None] + rng.random((count, _PROPOSALS))) / count
    proposed = order[np.searchsorted(np.cumsum(probability[order])[:-1], levels)]
    errors = (features[proposed] - 1) / probability[proposed, None]
    chosen = proposed[np.arange(count), _balanced(errors)]
    weights = 1 / probability[chosen]
    excess = candidates[chosen, 0].real ** 2 - 1
    for _ in range(4):  # Newton steps towards weights that give the record means their variance
        weights *= np.exp(-excess * np.clip(weights @ excess / (weights @ excess**2), -0.3, 0.3))
    return candidates[chosen].T, weights / weights.sum()


def _balanced(errors: NDArray) -> NDArray:
    """Choose one of p proposals in each of c strata, so that their errors (c, p, k) cancel."""
    errors = errors / np.sqrt(errors.var(axis=1).sum(axis=0))
    choice = np.zeros(len(errors), dtype=int)
    total = errors[:, 0].sum(axis=0)
    for stratum in np.tile(np.arange(len(errors)), 2):
        totals = total + errors[stratum] - errors[stratum, choice[stratum]]
        choice[stratum] = np.argmin((totals**2).sum(axis=1))
        total = totals[choice[stratum]]
    return choice


def _features(phasors: NDArray) -> NDArray:
    """Return measures (c, k), of mean 1, of the excursions in records with slow phasors (c, f).

    They are powers of the wind speed, of its peak and of its range after several low-pass filters.
    The first is the score. The spectrum is Kaimal's for a time scale of 30 s; it need not be that
    of the load case, because it only determines the efficiency of the sampling.
    """
    omega = np.geomspace(0.002, 0.6, 200)
    lines = fourier.harmonics(STEPS, STEP)[:_SLOW_HARMONICS]
    amplitude = _wind_amplitudes(lines, omega, (1 + 6 * 30.0 * omega / (2 * np.pi)) ** (-5 / 3))
    measures = []
    for lag in _LAGS:
        gain = (amplitude / amplitude[1] / np.hypot(1, lag * lines)).astype(np.float32)
        wind = fourier.series(gain[:, None] * phasors.T, 2 * _SLOW_HARMONICS)
        fourth = (wind**2) ** 2
        measures += [(fourth**2 * fourth).mean(axis=0), fourth.mean(axis=0), fourth.max(axis=0)]
        measures.append(np.ptp(wind, axis=0) ** 4)
    features = np.array([*measures, phasors[:, 0].real ** 2], dtype=float).T
    return features / features.mean(axis=0)
