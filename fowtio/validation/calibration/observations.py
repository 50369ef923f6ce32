"""What a decay test or a record says about damping, as residuals of unit variance."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
import scipy

from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.results import CaseSolution
from fowtio.formats.series.channels import WAVE
from fowtio.formats.series.record import MEAN_REMOVED, PLATFORM
from fowtio.study.references import Reference
from fowtio.validation.criteria import negligible
from fowtio.validation.decay import DOF_OF, DecayComparison, channel_decay
from fowtio.validation.reference.records import Records
from fowtio_model.frequencies import integration_weights
from fowtio_model.reuse import cached_property

# Standard error of the linearised model with the right coefficients, relative to a damping ratio or
# to σ of a channel. It is the tolerance of both in the comparison of OC4 with OpenFAST.
MODEL_ERROR = 0.02
BAND_RATIO = 1.5  # of the edges of a band; a resonance stays inside it if the period is 10 % off
MIN_CYCLES = 4  # in the record, at the lowest frequency that is used
MIN_VARIANCE = 0.01  # fraction of the variance below which a band is not used
SECONDARY = 0.25  # of the main component; smaller motions mostly result from asymmetries
PADDING = 4  # the periodogram is evaluated this many times per 1 / duration


class Statistic(NamedTuple):
    """A quantity of one channel in the reference and in a model, in SI units."""

    channel: str
    quantity: str
    unit: str
    reference: float
    model: float


@dataclass(frozen=True, eq=False)
class DecayObservation:
    """The damping ratios of a decay test at two amplitudes."""

    decay: DecayComparison

    @property
    def case(self) -> LoadCase:
        """Still water in the wind of the test."""
        return self.decay.case

    @property
    def channels(self) -> list[str]:
        """The channel that decays."""
        return [self.decay.channel]

    def residuals(self, operating_points: OperatingPoints) -> np.ndarray:
        """Return the differences (2,) of the damping ratios, decorrelated."""
        measured, model = np.transpose([s[-2:] for s in self.statistics(operating_points)])
        covariance = self.decay.fit.level_covariance + np.diag(MODEL_ERROR * measured) ** 2
        return np.linalg.solve(np.linalg.cholesky(covariance), model - measured)

    def statistics(self, operating_points: OperatingPoints) -> Iterator[Statistic]:
        """Yield the damping ratios."""
        fit, channel = self.decay.fit, self.decay.channel
        model = channel_decay(operating_points.point_of(self.case), channel, fit.levels).damping
        for level, a, b in zip(("low", "high"), fit.damping(fit.levels), model, strict=True):
            yield Statistic(channel, f"damping, {level} amplitude", "-", a, b)


@dataclass(frozen=True, eq=False)
class RecordObservation:
    """The variances of the platform motions in frequency bands.

    `initial` is the result of the load case before the fit. It sets the bands and their weights.
    """

    reference: Reference
    records: Records
    initial: CaseSolution

    @property
    def case(self) -> LoadCase:
        """The load case of the records."""
        return self.initial.case

    @cached_property
    def channels(self) -> list[str]:
        """The platform motions to fit.

        A motion is left out if it is small beside the main component of its vector, such as sway
        beside surge, in the records or before the fit (`initial`). So is a motion for which the
        study gives no tolerance of σ or RAO.
        """
        predicted = self.initial.statistics
        small = set()
        recorded = {
            name: np.concatenate(self._recorded_series(name)).std() for name in self.records.names
        }
        for std in (recorded, dict(zip(predicted.names, predicted.std, strict=True))):
            # This returns (channel, "mean" or "std") pairs. Means are not fitted, so σ stands in.
            hub_height = self.initial.model.structure.hub_height
            small |= negligible(mean=std, std=std, hub_height=hub_height, secondary=SECONDARY)
        names = (n for n in PLATFORM if n in self.records.names and (n, "std") not in small)
        allowed = {name: self.reference.tolerance_of(name) for name in names}
        return [
            name
            for name, tolerance in allowed.items()
            if {tolerance.std, tolerance.same_waves, tolerance.allowed("rao")} != {None}
        ]

    @cached_property
    def _reported(self) -> list[str]:
        """The platform motions to report: those fitted, and all others that are not negligible.

        The fit can make the others worse. `initial` is the result before the fit.
        """
        names = [name for name in PLATFORM if name in self.records.names]
        model = dict(zip(self.initial.statistics.names, self.initial.statistics.std, strict=True))
        std = {
            name: max(model[name], np.concatenate(self._recorded_series(name)).std())
            for name in names
        }
        small = negligible(std, std, self.initial.model.structure.hub_height)
        return [name for name in names if name in self.channels or (name, "std") not in small]

    def residuals(self, operating_points: OperatingPoints) -> np.ndarray:
        """Return the residuals of the fit: model less recorded σ, over its standard error.

        There is one for each channel and frequency band. `bands` holds masks (bands, frequencies).
        """
        (result,) = solve_cases(operating_points.linear, [self.case])
        errors = []
        for name, (bands, recorded_std, sampling_variance) in self._targets.items():
            model_std = np.sqrt(bands @ self._model(result, name).sum(axis=0))
            # Sampling affects each band; the model error is relative to σ of all bands together.
            variance = (
                sampling_variance * model_std * recorded_std
                + MODEL_ERROR**2 * recorded_std @ recorded_std
            )
            errors.append((model_std - recorded_std) / np.sqrt(variance))
        return np.concatenate(errors)

    def statistics(self, operating_points: OperatingPoints) -> Iterator[Statistic]:
        """Yield recorded and predicted σ, low-frequency σ and mean of each platform motion.

        The low-frequency σ covers the frequencies below the waves, and is given if they hold 5 to
        95 % of the variance. The mean is given if it exceeds σ / 4.
        """
        unchanged = operating_points.model is self.initial.model
        (result,) = (
            [self.initial] if unchanged else solve_cases(operating_points.linear, [self.case])
        )
        weights = integration_weights(result.omega)
        for name in self._reported:
            unit = PLATFORM[name]
            predicted = result.statistics.select([name])
            series = self._recorded_series(name)
            variance = np.mean([y.var() for y in series])
            yield Statistic(name, "σ", unit, np.sqrt(variance), predicted.std[0])

            # `slow` and `model` are the recorded and the predicted variance below the waves.
            slow = self._periodogram(series, taper=0.0)[self._omega < self._first_wave].sum()
            if 0.05 * variance < slow < 0.95 * variance:
                per_bin = weights * result.spectra[:, result.channels.index(name)]
                cumulative = np.cumsum(per_bin) - per_bin / 2
                model = np.interp(self._first_wave, result.omega, cumulative)
                yield Statistic(name, "low-frequency σ", unit, np.sqrt(slow), np.sqrt(model))

            # The datum is the value at rest that was added to zeroed records; otherwise it is zero.
            datum = self.records.datum[self.records.names.index(name)]
            mean = np.concatenate(series).mean() - datum
            if mean**2 > variance / 16 and self.reference.zero != MEAN_REMOVED:
                yield Statistic(name, "mean", unit, mean, predicted.mean[0] - datum)

    def _recorded_series(self, name: str) -> list[np.ndarray]:
        k = self.records.names.index(name)
        return [y[:, k] for y in self.records.cut_channels]

    @cached_property
    def _size(self) -> int:
        return PADDING * (max(map(len, self.records.waves)) - self.records.start)

    @cached_property
    def _omega(self) -> np.ndarray:
        return 2 * np.pi * np.fft.rfftfreq(self._size, self.records.step)

    @cached_property
    def _first_wave(self) -> float:
        """The frequency [rad/s] at which the wave spectrum reaches 1 % of its peak."""
        waves = self.initial.response.excitation.wave_spectrum.sum(axis=0)
        return self.initial.omega[np.argmax(waves > 0.01 * waves.max())]

    def _periodogram(self, series: list[np.ndarray], taper: float = 0.1) -> np.ndarray:
        """Variances (k,) at `_omega`."""
        periodograms = [
            scipy.signal.periodogram(y, window=("tukey", taper), nfft=self._size)[1] for y in series
        ]
        return np.average(periodograms, axis=0, weights=list(map(len, series))) / self._size

    @cached_property
    def _waves(self) -> np.ndarray:
        return self._periodogram(self.records.cut_waves)

    def _model(self, result: CaseSolution, name: str) -> np.ndarray:
        """Return the variance (2, frequencies) of a channel of the model on the recorded grid.

        The first row is the linear response to the recorded waves, and the second is all the rest.
        """
        channel = result.channels.index(name)
        waves = result.response.excitation.wave_spectrum  # (headings, frequencies)
        squared_rao = np.abs(result.channels.to_wave[0, :, channel]) ** 2 * (waves[0] > 0)
        # A recorded elevation determines the response only if the waves have a single heading.
        follows_record = len(waves) == 1 and WAVE in self.records.origins
        squared_rao *= follows_record  # otherwise all of the spectrum counts as the rest
        rest = np.maximum(result.spectra[:, channel] - squared_rao * waves[0], 0.0)

        squared_rao = np.interp(self._omega, result.omega, squared_rao, right=0.0)
        rest = np.interp(self._omega, result.omega, rest, right=0.0)
        # `_waves` holds the variance of the recorded elevation in each frequency bin.
        spacing = self._omega[1]
        return np.array([squared_rao * self._waves, rest * spacing])

    def _bands(self, name: str) -> np.ndarray:
        """Masks (b, k) of bands, one of which is centred on the channel's natural frequency."""
        modes, lowest = self.initial.point.modes, 2 * np.pi * MIN_CYCLES / self.records.duration
        centre = dict(zip(modes.names, modes.frequency, strict=True)).get(DOF_OF[name], 1.0)
        index = np.rint(np.log(self._omega.clip(lowest) / centre) / np.log(BAND_RATIO))
        return (index == np.unique(index)[:, None]) & (self._omega >= lowest)

    @cached_property
    def _targets(self) -> dict[str, tuple[np.ndarray, np.ndarray, np.ndarray]]:
        """By channel, the recorded standard deviations in frequency bands, which the fit matches.

        Each entry holds the masks (bands, frequencies), σ (bands,), and its relative sampling
        variance. The variance in a band has the sampling variance ∫ S² (1 - γ⁴) df / T if the
        fraction γ² of it follows from the recorded waves (Bendat and Piersol 2010, chapters 8, 9).
        """
        targets = {}
        for name in self.channels:
            recorded = self._periodogram(self._recorded_series(name))
            bands = self._bands(name)
            # `recorded` is the variance in each frequency bin, so `bands @` sums it over each band.
            bands = bands[bands @ recorded > MIN_VARIANCE * recorded.sum()]
            variance = bands @ recorded

            coherent, incoherent = self._model(self.initial, name) @ bands.T
            coherence = coherent / (coherent + incoherent + 1e-6 * variance)  # γ²
            # This is ∫ S² df / T. The bins are 1 / PADDING of the resolution of a record wide. With
            # n records, T is n times as long, and the squared periodogram is 1 + 1/n times S².
            integral = PADDING * bands @ recorded**2 / (len(self.records.files) + 1)
            # The relative error of σ is half that of the variance, hence the 2.
            sampling_variance = integral * (1 - coherence**2) / (2 * variance) ** 2

            std = np.sqrt(variance) * (1 + sampling_variance)  # removes the bias of its logarithm
            targets[name] = bands, std, sampling_variance
        return targets


Observation = DecayObservation | RecordObservation
