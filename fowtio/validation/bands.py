"""The errors of RAOs in bands of frequencies, which are judged separately.

In white noise, the slow resonances have nearly all the variance of a motion. One error over all
frequencies would therefore hide a wrong response at the periods of real seas. That error is judged
too, because it has the full resolution and so shows a shifted resonance. Within a band,
neighbouring frequencies are pooled, which reduces the noise of a short record.

Theory: docs/how-to/validate.md#raos
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

import numpy as np

from fowtio.report.quantities import SECONDARY, main_component
from fowtio.validation.reference.records import Records
from fowtio.validation.reference.rotor_wind import FIELD
from fowtio.validation.replay.responses import Replay
from fowtio.validation.replay.transfer import TransferModel
from fowtio_model.catalogue import Location, located_at
from fowtio_model.describe import quantity as measured_in
from fowtio_model.frequencies import in_band
from fowtio_model.timeseries.errors import chance_errors, phase_error, relative_rms
from fowtio_model.timeseries.estimation import Estimate, estimate
from fowtio_model.timeseries.sampling import ratio, sample_width

MAGNITUDE, PHASE = "rao", "phase"
WHOLE, SLOW, TOWER = "all frequencies", "slow motions", "periods of the tower"
# The periods [s] between the bands at full scale. Swell has a band of its own, because the heave
# resonance of a semisubmersible often lies there. So have short waves, whose response is small.
_EDGES = (20.0, 14.0, 8.0, 4.0)
_POOL_WIDTH = 0.15  # of the frequency; the peak of a JONSWAP spectrum is about as wide
# A band with less of the variance of the waves has only the flank of their spectrum. It counts all
# the same if a resonance gives it the second share of a response.
_EXCITED, _RESONANT = 0.03, 0.2
_WIND_SEA = (1 / 14, 1 / 4)  # Hz
# The share of a response that must be coherent with the waves for an RAO to describe it. Turbulence
# that was not recorded is pure noise in an RAO, so it may have only a small share.
_DRIVEN, _DRIVEN_IN_TURBULENCE = 0.5, 0.9


@dataclass(frozen=True, kw_only=True)
class BandError:
    """The error of one RAO in one band.

    Attributes
    ----------
    band : str
        Such as "slow motions" or "wave periods of 8 to 14 s".
    frequencies : (float, float)
        The lowest and highest frequency that were compared [Hz].
    quantity : str
        "rao" for the relative error of the magnitude, or "phase" for that of the phase [rad].
    uncertainty : float
        The error that a perfect model stays below in 95 % of such records.
    with_quadratic_drag : float
        The error of a replay with quadratic drag; NaN without one.
    secondary : bool
        Whether the response in this band is negligible beside another component of its vector.
    """

    band: str
    frequencies: tuple[float, float] = measured_in("Hz")
    quantity: str
    error: float
    uncertainty: float = 0.0
    with_quadratic_drag: float = float("nan")
    secondary: bool = False


def band_masks(hertz: np.ndarray, time_scale: float) -> dict[str, np.ndarray]:
    """Return by name the bands that contain some frequencies (n,) [Hz], each as a mask (n,)."""
    periods = time_scale * np.array(_EDGES)
    waves = [f"wave periods of {short:.3g} to {long:.3g} s" for long, short in pairwise(periods)]
    names = [SLOW, *waves, TOWER]
    # A frequency on an edge belongs to the band below it, whatever its rounding error is.
    index = np.searchsorted(1 / periods, hertz * (1 - 1e-6))
    return {names[k]: index == k for k in np.unique(index)}


def _matters(rao: np.ndarray, hertz: np.ndarray, band: np.ndarray, time_scale: float) -> np.ndarray:
    """Whether RAOs (n, ...) in a `band` (n,) are not negligible beside those in a wind sea."""
    wind_sea = in_band(hertz * time_scale, _WIND_SEA)
    usual = np.mean(rao[wind_sea] ** 2, axis=0) if wind_sea.any() else 0.0
    return np.mean(rao[band] ** 2, axis=0) > SECONDARY**2 * usual


def table_band_errors(
    hertz: np.ndarray, model: np.ndarray, table: np.ndarray, time_scale: float
) -> tuple[BandError, ...]:
    """Return the errors of the magnitudes (n,) of an RAO against those of an exact table."""
    return tuple(
        BandError(
            band=name,
            frequencies=(float(hertz[band].min()), float(hertz[band].max())),
            quantity=MAGNITUDE,
            error=float(relative_rms(model[band], table[band])) if table[band].any() else np.inf,
        )
        for name, band in {WHOLE: hertz > 0, **band_masks(hertz, time_scale)}.items()
        if _matters(np.maximum(model, table), hertz, band, time_scale)
    )


def band_errors(
    model: TransferModel,
    records: Records,
    spectra: Estimate,
    replay: Replay,
    ringing: Sequence[np.ndarray],
) -> list[tuple[BandError, ...]]:
    """Return for each channel the errors of its RAO in the bands in which the waves drive it.

    `spectra` are those of the records, and `ringing` holds the free response (samples, channels) to
    the start of each whole record. A sea with several headings has no RAOs.
    """
    if len(model.waves) > 1 or not np.any(model.waves):
        return [() for _ in records.names]

    def spectra_of(series: Sequence[np.ndarray]) -> Estimate:
        return estimate(records.cut_waves, series, records.step, model.segment)

    linear = replay.responses.get("same_waves")
    series = linear.series if linear else replay.series
    replayed = spectra_of(series)
    raos = (linear.rao if linear else replayed.energy_rao), replay.coherent_rao
    recorded = spectra.energy_rao, spectra.coherent_rao
    # The coherence with the waves is too low at narrow peaks, and that with the replay is too low
    # if the model is wrong. What follows neither acts as noise.
    coherence = np.maximum(spectra.coherence, _mutual_coherence(series, records, model.segment))
    of_ringing = spectra_of(records.cut(ringing)).output_spectrum
    drag = replay.responses.get("quadratic_drag")

    def is_driven(band: _Band) -> np.ndarray:
        """Whether the waves determine magnitude and phase (2, channels) of the responses."""
        if not linear:
            coherent_share = band.share(spectra.output_spectrum * spectra.coherence)
            return np.tile(coherent_share > _DRIVEN_IN_TURBULENCE, (2, 1))
        in_record = band.share(spectra.output_spectrum * coherence) > _DRIVEN
        in_model = band.share(replayed.output_spectrum) > _DRIVEN
        return np.array([in_record | in_model, in_record])

    has_rao = np.isfinite(spectra.energy_rao).all(axis=1)
    excited = np.flatnonzero(in_band(spectra.frequency, model.excited_band) & has_rao)
    larger = np.fmax(raos[0], spectra.energy_rao)
    bands = [(b, matters & is_driven(b)) for b, matters in _bands(model, spectra, excited, larger)]
    if linear and len(excited):
        whole = _Band(WHOLE, spectra, excited, pools=np.arange(len(excited)))
        bands.insert(0, (whole, np.tile([[True], [False]], len(records.names))))  # no phases

    errors: list[list[BandError]] = [[] for _ in records.names]
    for band, is_judged in bands:
        error = band.errors(raos, recorded)
        with_drag = band.errors(drag.raos, recorded) if drag else np.full_like(error, np.nan)
        uncertainty = np.hypot(band.scatter(coherence), np.sqrt(band.share(of_ringing)))
        # The waves before a record are unknown, so a linear replay is repeated after other ones.
        if linear:
            changes = [band.errors(linear.raos, start.raos) for start in replay.other_starts]
            uncertainty = np.hypot(uncertainty, sample_width(changes))
        low, high = spectra.frequency[band.rows[[0, -1]]].tolist()
        variance = band.pooled(larger**2 * spectra.input_spectrum[:, None]).sum(axis=0)
        std = dict(zip(records.names, np.sqrt(variance), strict=True))
        secondary = [std[name] < SECONDARY * main_component(name, std) for name in std]
        for row, channel in np.argwhere(is_judged & ~_gave_the_wind(records, replay)):
            errors[channel].append(
                BandError(
                    band=band.name,
                    frequencies=(low, high),
                    quantity=(MAGNITUDE, PHASE)[row],
                    error=float(error[row, channel]),
                    uncertainty=float(uncertainty[row, channel]),
                    with_quadratic_drag=float(with_drag[row, channel]),
                    secondary=bool(secondary[channel]),
                )
            )
    return list(map(tuple, errors))


def _gave_the_wind(records: Records, replay: Replay) -> np.ndarray:
    """Return the channels of the rotor if the wind of a replay was inferred from them.

    That wind takes up any error of their response to the waves, so their RAOs test nothing.
    """
    of_rotor = located_at(records.names, Location.ROTOR, Location.DRIVETRAIN)
    return np.isin(records.names, of_rotor) & (replay.rotor_wind_source not in ("", FIELD))


def _bands(
    model: TransferModel, spectra: Estimate, excited: np.ndarray, rao: np.ndarray
) -> Iterator[tuple[_Band, np.ndarray]]:
    """Yield the bands of the `excited` rows of some spectra, and which channels matter in each.

    `rao` (frequencies, channels) has the larger of the magnitudes of model and reference.
    """
    hertz, rao = spectra.frequency[excited], rao[excited]
    waves = np.interp(hertz, model.frequency, model.waves[0])  # without the leakage of the window
    response = rao**2 * waves[:, None]
    for name, mask in band_masks(hertz, model.time_scale).items():
        # Broad white noise excites every band, however small its share is.
        has_waves = waves[mask].sum() > min(_EXCITED, mask.mean() / 2) * waves.sum()
        has_response = response[mask].sum(axis=0) > _RESONANT * response.sum(axis=0)
        matters = (has_waves | has_response) & _matters(rao, hertz, mask, model.time_scale)

        span = np.log(hertz[mask] / hertz[mask][0])
        count = max(round(span[-1] / _POOL_WIDTH), 1)
        pools = np.unique(span.searchsorted(np.linspace(0, span[-1], count, endpoint=False)))
        yield _Band(name, spectra, excited[mask], pools), matters


@dataclass(frozen=True)
class _Band:
    """The `rows` of the recorded `spectra` in one band; `pools` has the first of each pool."""

    name: str
    spectra: Estimate
    rows: np.ndarray
    pools: np.ndarray

    def pooled(self, values: np.ndarray) -> np.ndarray:
        """Return the sums (pools, channels) of values (frequencies, channels)."""
        return np.add.reduceat(np.nan_to_num(values[self.rows]), self.pools)

    def errors(self, model: Sequence[np.ndarray], reference: Sequence[np.ndarray]) -> np.ndarray:
        """Return the errors (2, channels) of magnitude and phase, weighted by the waves.

        Each side has its magnitudes and its complex RAOs, both (frequencies, channels).
        """
        waves = self.spectra.input_spectrum[:, None]
        magnitudes, (ours, theirs) = zip(model, reference, strict=True)
        amplitudes = (np.sqrt(self.pooled(rao**2 * waves)) for rao in magnitudes)
        cross_spectrum = self.pooled(ours * theirs.conj() * waves)
        return np.array([relative_rms(*amplitudes), phase_error(cross_spectrum)])

    def scatter(self, coherence: np.ndarray) -> np.ndarray:
        """Return the errors (2, channels) of magnitude and phase that noise can cause."""
        spectrum = self.spectra.output_spectrum[self.rows]
        return chance_errors(spectrum, coherence[self.rows], self.spectra.averages, self.pools)

    def share(self, spectrum: np.ndarray) -> np.ndarray:
        """Return the variance (channels,) of spectra in the band, over that of the records."""
        recorded = self.spectra.output_spectrum[self.rows].sum(axis=0)
        return ratio(spectrum[self.rows].sum(axis=0), recorded)


def _mutual_coherence(series: Sequence[np.ndarray], records: Records, segment: float) -> np.ndarray:
    """Return the coherence (frequencies, channels) of each recorded channel with its replay."""
    recorded = records.cut_channels
    by_channel = (
        estimate([y[:, k] for y in series], [y[:, [k]] for y in recorded], records.step, segment)
        for k in range(len(records.names))
    )
    return np.hstack([spectra.coherence for spectra in by_channel])
