"""Random records of wind and waves for the closed-loop simulation, with variance reduction.

- The amplitudes of the harmonics are those of the spectra. Only the phases are random.
- Every record is followed by its negative (antithetic variates), so that even powers of the inputs
  do not disturb the estimate of the linear response.
- Records with large excursions of the wind speed are drawn more often and weighted less (stratified
  importance sampling). They determine the extremes, and the rare changes of the control region.
- The selection is balanced: it reproduces the higher moments of a much larger set of candidates.
- The phases depend on seed and number of records only (common random numbers), so that the sampling
  error varies smoothly with the model and the load case.

Source: Särndal et al. (1992), chapters 3 and 9 (systematic sampling with unequal probabilities, and
two-phase sampling).

Theory: docs/theory/turbine.md#sampling-error
"""

from __future__ import annotations

import math
from dataclasses import dataclass

import numpy as np

from fowtio_model import fourier
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.reuse import shared_results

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
    """Periodic records of waves and wind.

    Attributes
    ----------
    step : float
        Time step [s].
    count : int
        Number of time steps.
    waves : (headings, harmonics, records) complex array
        Fourier amplitudes of the wave elevation [m].
    wind : (harmonics, records) complex array
        Fourier amplitudes of the rotor-effective wind speed about its mean [m/s].
    weights : (records,) array, optional
        Probabilities of the records, by default equal.
    groups : int
        Number of independent groups, which follow one another and have equal probabilities.
    """

    step: float
    count: int
    waves: np.ndarray
    wind: np.ndarray
    weights: np.ndarray | None = None
    groups: int = 1

    @property
    def omega(self) -> np.ndarray:
        """Angular frequencies of the harmonics [rad/s]."""
        return fourier.harmonics(self.count, self.step)

    @property
    def is_turbulent(self) -> bool:
        """Whether the wind varies."""
        return bool(self.wind.any())

    @property
    def probability(self) -> np.ndarray:
        """The probability of each record."""
        size = self.wind.shape[1]
        return np.full(size, 1 / size) if self.weights is None else self.weights

    @property
    def within_group(self) -> np.ndarray:
        """The probability of each record within its group."""
        return self.groups * self.probability

    def first_group(self) -> RandomRecords:
        """Return the records of the first group alone."""
        return RandomRecords(
            step=self.step,
            count=self.count,
            waves=self.by_group(self.waves)[0].copy(),
            wind=self.by_group(self.wind)[0].copy(),
            weights=self.by_group(self.within_group)[0],
        )

    def by_group(self, values: np.ndarray) -> np.ndarray:
        """Return values (..., records) as (groups, ..., records per group)."""
        return np.moveaxis(values.reshape(*values.shape[:-1], self.groups, -1), -2, 0)


def random_records(
    spectra: Excitation, realisations: int, seed: int, time_scale: float = 1.0, refinement: int = 1
) -> RandomRecords:
    """Return `GROUPS` independent groups of records with the spectra of one load case.

    The records come in pairs, of which the second is the negative of the first. The number of
    `realisations` is rounded up so that all groups have equally many pairs. Turbulence that is
    slower than a record changes its mean wind speed.

    `time_scale` multiplies the time step and the duration; `refinement` divides only the step.
    """
    count = STEPS * refinement
    step = STEP * time_scale / refinement
    harmonics = fourier.harmonics(count, step)
    waves = fourier.spectral_amplitudes(harmonics, spectra.omega, spectra.wave_spectrum.T).T
    wind = _wind_amplitudes(harmonics, spectra.omega, spectra.wind_spectrum)
    waves = waves[..., None].astype(np.float32)
    wind = wind[:, None].astype(np.float32)

    pairs = math.ceil(realisations / GROUPS / 2)
    # Each group has its own random phasors (harmonics, records), and `weights`, the probabilities
    # of its records. The records of all groups are put side by side.
    groups = (_phasors(len(harmonics), pairs, seed, group) for group in range(GROUPS))
    wind_phasors, wave_phasors, weights = map(np.hstack, zip(*groups, strict=True))
    # Each heading takes the same phasors, rolled on by 23 harmonics, so that its phases differ.
    shifted = (np.arange(len(harmonics)) + 23 * np.arange(len(waves))[:, None]) % len(harmonics)
    return RandomRecords(
        step=step,
        count=count,
        waves=waves * wave_phasors[shifted],
        wind=wind * wind_phasors,
        weights=weights / GROUPS,
        groups=GROUPS,
    )


def replicate_weights(groups: int) -> np.ndarray:
    """Return sets of probabilities (replicates, groups), each of which favours one group.

    The standard deviation of any smooth statistic over these replicates is its standard error
    (random group method).

    Source: Wolter (2007), chapter 2.
    """
    return 1 / groups + (np.eye(groups) - 1 / groups) / np.sqrt(groups - 1)


def _wind_amplitudes(harmonics: np.ndarray, omega: np.ndarray, spectrum: np.ndarray) -> np.ndarray:
    """Return the amplitude of each harmonic; the first is to multiply a standard normal number."""
    variance = fourier.band_integrals(harmonics, omega, spectrum)
    return np.sqrt(np.where(harmonics > 0, 2, 4) * variance)


@shared_results(4 * GROUPS)  # every simulation of an analysis has the same phases
def _phasors(
    harmonics: int, pairs: int, seed: int, group: int
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the phasors (harmonics, records) of wind and of waves, and the weights (records,).

    Phasors are the random factors of the Fourier amplitudes. Each `group` number gives an
    independent set of records, in antithetic pairs: each record is followed by its negative. The
    weights are their probabilities, which differ because the slow turbulence is drawn by importance
    sampling.
    """
    wind, waves = range(2)
    rng = np.random.default_rng([seed, group])
    phasors = fourier.random_phasors(rng, (2, harmonics, pairs)).astype(np.complex64)
    phasors[wind, :_SLOW_HARMONICS], pair_weights = _selected_turbulence(rng, pairs)
    phasors = np.stack([phasors, -phasors], axis=-1).reshape(2, -1, 2 * pairs)
    return phasors[wind], phasors[waves], np.repeat(pair_weights / 2, 2)


def _selected_turbulence(rng: np.random.Generator, count: int) -> tuple[np.ndarray, np.ndarray]:
    """Select records of slow turbulence from many candidates, by stratified importance sampling.

    Returns their phasors (slow harmonics, count) and their weights (count,), whose sum is 1.
    """
    candidates = _candidate_phasors(rng, _CANDIDATES * count)

    # Candidates with large excursions have a high score, and are more likely to be drawn.
    features = _features(candidates)
    score = features[:, 0]  # the twelfth moment of the filtered wind speed
    probability = (_UNIFORM + (1 - _UNIFORM) * score) / len(score)

    # Draw several proposals from each of `count` equally probable strata of the score.
    order = np.argsort(score)
    quantiles = (np.arange(count)[:, None] + rng.random((count, _PROPOSALS))) / count
    proposed = order[np.searchsorted(np.cumsum(probability[order])[:-1], quantiles)]

    # Each feature has the mean 1 over all candidates. One proposal per stratum is kept, such that
    # the sample, weighted by 1 / probability, reproduces these means as closely as possible.
    errors = (features[proposed] - 1) / probability[proposed, None]
    chosen = proposed[np.arange(count), _balanced(errors)]
    record_means = candidates[chosen, 0].real
    return candidates[chosen].T, _calibrated_weights(probability[chosen], record_means)


def _candidate_phasors(rng: np.random.Generator, count: int) -> np.ndarray:
    """Draw the phasors (count, slow harmonics) of candidate records of turbulence."""
    # Each harmonic of a candidate gets one of 256 equally spaced phases.
    unit_circle = np.exp(2j * np.pi * np.arange(256) / 256).astype(np.complex64)
    candidates = unit_circle[rng.integers(256, size=(count, _SLOW_HARMONICS))]
    candidates[:, 0] = rng.standard_normal(len(candidates))  # the mean of a record is Gaussian
    return candidates


def _calibrated_weights(probability: np.ndarray, means: np.ndarray) -> np.ndarray:
    """Return weights (records,) of sum 1, with which the records' `means` m have unit variance.

    The importance weights 1 / `probability` are multiplied by exp(-λ (m² - 1)). Four limited Newton
    steps approach the λ at which Σ weight (m² - 1) = 0.
    """
    weights = 1 / probability
    excess = means**2 - 1
    for _ in range(4):
        newton_step = weights @ excess / (weights @ excess**2)
        weights *= np.exp(-excess * np.clip(newton_step, -0.3, 0.3))
    return weights / weights.sum()


def _balanced(errors: np.ndarray) -> np.ndarray:
    """Return the index of one proposal in each stratum, such that their errors nearly cancel.

    `errors` has the shape (strata, proposals, features). In two sweeps, each stratum in turn takes
    the proposal that minimises the norm of the total error.
    """
    errors = errors / np.sqrt(errors.var(axis=1).sum(axis=0))  # all features count alike
    choice = np.zeros(len(errors), dtype=int)
    total = errors[:, 0].sum(axis=0)
    for stratum in np.tile(np.arange(len(errors)), 2):
        trial_totals = total + errors[stratum] - errors[stratum, choice[stratum]]
        choice[stratum] = np.argmin((trial_totals**2).sum(axis=1))
        total = trial_totals[choice[stratum]]
    return choice


def _features(phasors: np.ndarray) -> np.ndarray:
    """Return measures (records, features) of how far the wind speed strays in candidate records.

    The importance sampling ranks and balances the records by them. The records have `phasors`
    (records, slow harmonics). The measures are powers of the wind speed, of its peak and of its
    range after several low-pass filters, and the square of its mean. Each is scaled to a mean of 1.
    """
    # The spectrum only determines the efficiency of the sampling, so it need not be that of the
    # load case. It is Kaimal's for a time scale of 30 s.
    omega = np.geomspace(0.002, 0.6, 200)
    spectrum = (1 + 6 * 30.0 * omega / (2 * np.pi)) ** (-5 / 3)
    harmonics = fourier.harmonics(STEPS, STEP)[:_SLOW_HARMONICS]
    amplitude = _wind_amplitudes(harmonics, omega, spectrum)

    measures = []
    for lag in _LAGS:  # the time constant [s] of a first-order low-pass filter
        # The amplitudes are relative to that of the lowest harmonic above the mean. The time series
        # `wind` has the shape (instants, records).
        filtered = (amplitude / amplitude[1] / np.hypot(1, lag * harmonics)).astype(np.float32)
        wind = fourier.series(filtered[:, None] * phasors.T, 2 * _SLOW_HARMONICS)
        fourth_power = (wind**2) ** 2
        twelfth_moment = (fourth_power**2 * fourth_power).mean(axis=0)
        measures += [twelfth_moment, fourth_power.mean(axis=0), fourth_power.max(axis=0)]
        measures.append(np.ptp(wind, axis=0) ** 4)
    features = np.array([*measures, phasors[:, 0].real ** 2], dtype=float).T
    return features / features.mean(axis=0)
