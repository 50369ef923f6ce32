"""Checks of the reference data: signs, units, time axes, wave channels.

A difference is as likely to come from the model. The reference has an error only if a correction
fits the quantity and makes the channel agree. Wrong phases of the model's wave forces can imitate a
reversed sign or a shift, so these are a mismatch unless the records contradict each other or the
mean is reversed too.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

import numpy as np
import scipy

from fowtio.formats.series.channels import ERROR, MISMATCH, WAVE, ChannelFinding
from fowtio.formats.series.record import file_name
from fowtio.validation.reference.records import Records
from fowtio.validation.replay.transfer import TransferModel
from fowtio_model.environment.airy import wavenumber
from fowtio_model.interpolation import interpolate
from fowtio_model.loads.channels import ROTOR_CHANNELS
from fowtio_model.loads.statistics import Statistics
from fowtio_model.mooring.channels import is_tension
from fowtio_model.timeseries.errors import deviation_interval
from fowtio_model.timeseries.estimation import Estimate, estimate

_ANGLE = {180 / np.pi: "degrees taken for radians", np.pi / 180: "radians taken for degrees"}
_PREFIX = {
    1e3: "a factor of 1000 (a unit prefix)",
    1e-3: "a factor of 1/1000 (a unit prefix)",
    1e6: "a factor of a million (a unit prefix)",
    1e-6: "a factor of a millionth (a unit prefix)",
}
UNIT_MISTAKES = {  # by the SI unit of the channel and the factor that they cause
    "m": {**_PREFIX, 3.28: "feet taken for metres", 1 / 3.28: "metres taken for feet"},
    "rad": _ANGLE,
    "rad/s": {**_ANGLE, 30 / np.pi: "rpm taken for rad/s", np.pi / 30: "rad/s taken for rpm"},
    "m/s^2": {9.81: "m/s² taken for multiples of g", 1 / 9.81: "multiples of g taken for m/s²"},
    **dict.fromkeys(("N", "N m", "W"), _PREFIX),
}
_WRONG_SIGN = "wrong sign"
_CHECK_BOTH = "check the signs of the records and the phase convention of the wave forces"
HINT = "hint"  # severity of an observation that may explain why a channel does not pass
AGREES = 0.8  # correlation with the model's response to the waves that a correction must give
SAME_SIZE = 0.25  # relative difference in size and mean that may remain after a correction
SHIFTS = np.arange(-400.0, 400.1, 0.2)  # s, of the time axis
DISTANCES = np.arange(-300.0, 300.25, 0.5)  # m, of the wave channel along the waves
RESOLVED = 0.8  # expected coherence below which the window distorts the phase and size of an RAO
SEA_ERROR = 0.1  # allowed in wave height and period, or three standard errors if that is more
COHERENT = 0.6  # a record that follows its waves this closely belongs to them, whatever the model
IN_PHASE = 0.99  # correlation of a channel that leaves no room for a shift
BETTER = 0.03  # gain in agreement from which a shift counts


def check_records(
    model: TransferModel, records: Records, small: set[tuple[str, str]]
) -> tuple[ChannelFinding, ...]:
    """Find repeated records, a wrong sea state, time shifts, and wrong signs or units.

    `small` holds the negligible (channel, quantity) pairs.
    """
    findings = _repeated(records)
    if np.any(model.waves):
        # On the model's uniform frequency grid, the sum of a spectrum is proportional to its
        # variance. The incoherent part, such as slow drift, does not follow the waves linearly.
        of_waves, of_wind = (s.sum(axis=0) for s in model.response_spectra(model.waves))
        coherent = of_waves - model.incoherent.sum(axis=0)
        # Signs and units can be checked where a sixth of the variance follows the waves linearly.
        by_waves = [
            name
            for name, linear, total in zip(records.names, coherent, of_waves + of_wind, strict=True)
            if linear > total / 6 and (name, "std") not in small
        ]
        findings += _sea_findings(model, records)
        if by_waves:
            findings += _agreement(model, records, by_waves)
    return tuple(dict.fromkeys(findings))


def _repeated(records: Records) -> list[ChannelFinding]:
    """Report each record whose channels equal those of an earlier one.

    The waves are not compared, because seeds of the wind may share them.
    """
    names = [file_name(f) for f in records.files]
    return [
        ChannelFinding(ERROR, names[i], f"the same waves as {names[j]}: not an independent record")
        for i, a in enumerate(records.channels)
        for j, b in enumerate(records.channels[:i])
        if np.array_equal(a, b)
    ]


def check_constant(
    predicted: Statistics, records: Records, small: set[tuple[str, str]]
) -> tuple[ChannelFinding, ...]:
    """Return a finding for each channel that is constant in the reference but not in the model.

    These are among `records.at_rest`, the recorded channels that hardly vary. A wrong unit can make
    a channel seem constant: kN taken for N make its σ 1000 times too small. That is an error, and
    any other finding is a hint. `small` holds the (channel, quantity) pairs that are not evaluated.
    """
    findings = []
    # `datum` is the model's value at rest, which was added to a record with zeroed sensors.
    for name, mean, std, datum in records.at_rest:
        k = predicted.index(name)
        expected, unit = predicted.std[k], predicted.units[k]
        # Rotor channels are not reported, because a controller may hold pitch or torque for a whole
        # record of an hour.
        if (name, "std") in small or expected <= 2 * std or name in ROTOR_CHANNELS:
            continue
        text = f"σ is {std:.3g} {unit} in the reference but {expected:.3g} {unit} in the model"
        # `mistake` names a wrong unit of the record that explains both its σ and its mean, if any.
        in_model = _Channel(name, unit, mean=predicted.mean[k] - datum, std=expected)
        mistake = in_model.mistake(ratio=std / expected, recorded_mean=mean - datum)
        if mistake:
            findings.append(ChannelFinding(ERROR, name, f"{text}: {mistake}"))
        else:
            hint = f"Its {text}; its sensor or degree of freedom may be inactive."
            findings.append(ChannelFinding(HINT, name, hint))
    return tuple(findings)


class _Channel(NamedTuple):
    """A channel of the model in SI units; its mean counts from the zero of the records."""

    name: str
    unit: str
    mean: float
    std: float

    def mistake(self, ratio: float, recorded_mean: float) -> str:
        """Name the wrong sign or unit that explains a recorded channel; empty if none does.

        `ratio` is the recorded amplitude over that of the model, negative in opposite phase. The
        correction must make both this ratio and the mean agree.
        """
        # The inertia of a line can reverse its dynamic tension, but never the tension itself.
        if ratio < 0 and is_tension([self.name])[0] and recorded_mean > -self.std:
            return ""
        # Try the factor of each usual mistake with this unit; the factor 1 tests the sign alone.
        for size, unit_mistake in {1.0: "", **UNIT_MISTAKES.get(self.unit, {})}.items():
            factor = np.copysign(size, ratio)
            # The corrected mean must agree, or at least halve its error.
            remaining = abs(recorded_mean / factor - self.mean)
            allowed = max(SAME_SIZE * abs(self.mean), self.std, abs(recorded_mean - self.mean) / 2)
            if abs(ratio / factor - 1) < SAME_SIZE and remaining <= allowed:
                sign_mistake = _WRONG_SIGN if ratio < 0 else ""
                return " and ".join(filter(None, (sign_mistake, unit_mistake)))
        return ""


def _sea_findings(model: TransferModel, records: Records) -> list[ChannelFinding]:
    """Report recorded waves whose height or period is not that of the load case."""

    def mean_frequency(hertz: np.ndarray, density: np.ndarray) -> float:
        return scipy.integrate.trapezoid(hertz * density, hertz) / scipy.integrate.trapezoid(
            density, hertz
        )

    spectrum = model.waves.sum(axis=0)
    waves = records.cut_waves
    expected_variance = scipy.integrate.trapezoid(spectrum, model.frequency)
    variance = float(np.mean([elevation.var() for elevation in waves]))
    if expected_variance <= 0 or variance <= 0:
        return []

    # Short records may differ by their sampling error, up to three standard deviations.
    duration = sum(map(len, waves)) * records.step
    allowed = max(SEA_ERROR, float(deviation_interval(spectrum, model.spacing, duration, 0.997)))

    findings = []
    if abs(np.sqrt(variance / expected_variance) - 1) > allowed:
        text = (
            f"the wave height differs: 4σ is {4 * np.sqrt(variance):.3g} m in the reference, "
            f"{4 * np.sqrt(expected_variance):.3g} m in the load case"
        )
        findings.append(ChannelFinding(ERROR, WAVE, text))

    segment = min(200 * model.time_scale, records.duration)
    recorded = estimate(waves, [elevation[:, None] for elevation in waves], records.step, segment)
    expected_frequency = mean_frequency(model.frequency, spectrum)
    frequency = mean_frequency(recorded.frequency, recorded.input_spectrum)
    # Each band of the width 1 / duration has an independent variance that scatters by its mean.
    leverage = (model.frequency / expected_frequency - 1) * spectrum / expected_variance
    standard_error = np.sqrt(scipy.integrate.trapezoid(leverage**2, model.frequency) / duration)
    if abs(frequency / expected_frequency - 1) > max(allowed, 3 * standard_error):
        text = (
            f"the wave period differs: the mean frequency is {frequency:.4g} Hz in the reference, "
            f"{expected_frequency:.4g} Hz in the load case"
        )
        findings.append(ChannelFinding(ERROR, WAVE, text))
    return findings


def _agreement(
    model: TransferModel, records: Records, by_waves: Sequence[str]
) -> list[ChannelFinding]:
    """Find shifted time axes, foreign wave channels, and wrong signs or units in the records.

    The evidence is their response to the waves, compared with that of the model. Signs and units
    are checked only in the channels `by_waves`, whose size the waves determine.
    """
    findings = []
    files, alignments, record_means = [], [], []  # of the records that respond to their waves
    for path, waves, channels in zip(
        records.files, records.cut_waves, records.cut_channels, strict=True
    ):
        alignment = _Alignment(estimate([waves], [channels], records.step, model.segment), model)
        finding = alignment.finding(file_name(path))
        if finding:
            findings.append(finding)
        if alignment.belongs:
            files.append(file_name(path))
            alignments.append(alignment)
            record_means.append(channels.mean(axis=0) - records.datum)
    if not alignments:
        return findings
    if any(one.agrees and not (one.is_late or one.is_away) for one in alignments):
        # Another record agrees without a shift, so the model is not the cause of one.
        findings = [replace(finding, severity=ERROR) for finding in findings]

    # These arrays (records, channels) hold the correlation with the model, the amplitude over that
    # of the model, and the share of the variance that is coherent with the waves.
    scores = np.array([alignment.score for alignment in alignments])
    sizes = np.array([alignment.size for alignment in alignments])
    fractions = np.array([alignment.fraction for alignment in alignments])
    means = np.array(record_means)

    follows_waves = (np.median(fractions, axis=0) > 0.3) & np.isin(records.names, by_waves)
    if follows_waves.sum() > 1 and np.all(np.median(scores, axis=0)[follows_waves] < -0.5):
        text = f"every response to the waves has opposite signs in model and records; {_CHECK_BOTH}"
        return [*findings, ChannelFinding(MISMATCH, WAVE, text)]

    predicted = model.prediction.statistics.select(records.names)
    for k in np.flatnonzero(follows_waves):
        mean = predicted.mean[k] - records.datum[k]
        channel = _Channel(records.names[k], predicted.units[k], mean, predicted.std[k])
        findings += _channel_findings(channel, files, scores[:, k], sizes[:, k], means[:, k])
    return findings


def _channel_findings(
    channel: _Channel,
    files: Sequence[str],
    scores: np.ndarray,
    sizes: np.ndarray,
    means: np.ndarray,
) -> Iterator[ChannelFinding]:
    """Yield findings on the sign or unit of a channel, or else hints on how it differs.

    For each file, `scores` is the correlation with the model's response to the waves, `sizes` the
    recorded amplitude over that of the model, and `means` the recorded mean.
    """
    files_by_mistake: dict[str, list[str]] = {}
    for file, score, size, mean in zip(files, scores, sizes, means, strict=True):
        if abs(score) > AGREES and (mistake := channel.mistake(np.copysign(size, score), mean)):
            files_by_mistake.setdefault(mistake, []).append(file)
    has_reversed_mean = abs(channel.mean) > channel.std and (means * channel.mean < 0).all()
    for mistake, wrong in files_by_mistake.items():
        if mistake == _WRONG_SIGN and not (has_reversed_mean or scores.max() > AGREES):
            text = f"its response has opposite signs in model and records; {_CHECK_BOTH}"
            yield ChannelFinding(MISMATCH, channel.name, text)
            continue
        where = f" in {', '.join(wrong)} alone" if len(wrong) < len(files) else ""
        text = f"{mistake}{where}: with that corrected, the channel agrees with the model"
        yield ChannelFinding(ERROR, channel.name, text)
    if files_by_mistake:
        return
    score = np.median(scores)
    if score < 0.5:
        text = f"Its phase to the waves differs (correlation {score:.2f})."
        yield ChannelFinding(HINT, channel.name, text)
    size = np.median(sizes)
    if not 0.55 < size < 1.8 and np.isfinite(size):
        text = f"The recorded response to the waves is {size:.3g} times that of the model."
        yield ChannelFinding(HINT, channel.name, text)


class _Alignment:
    """The response to waves of one record beside that of the model.

    Attributes
    ----------
    delay : float
        Delay of the channels [s] at which all agree best.
    distance : float
        Distance of the wave channel along the waves [m] at which all agree best.
    score : (c,) array
        Correlation of the coherent parts, the delay or the distance corrected.
    size : (c,) array
        Coherent part over the model's.
    fraction : (c,) array
        Fraction of the waves in the response.
    """

    def __init__(self, spectra: Estimate, model: TransferModel) -> None:
        """Compare size and phase of the recorded response to waves with the model's RAOs.

        For each channel, `fraction` is the part of the recorded variance that the waves explain.
        `size` is the σ of that part over the model's σ in the same waves, so 1 means agreement.
        """
        has_waves = spectra.input_spectrum > 1e-2 * spectra.input_spectrum.max()
        in_band = (spectra.frequency >= model.band[0]) & (spectra.frequency <= model.frequency[-1])
        inside = has_waves & in_band
        hertz = spectra.frequency[inside]
        waves = spectra.input_spectrum[inside, None]
        cross = spectra.cross_spectrum[inside]  # (frequencies, channels)

        # The part of a response that is coherent with the waves has the spectrum |S_xy|² / S_xx.
        total = np.maximum(spectra.output_spectrum[inside].sum(axis=0), 1e-300)
        self.fraction = (np.abs(cross) ** 2 / waves).sum(axis=0) / total

        # Compare only at the frequencies at which the model itself expects a high coherence.
        coherence = np.nan_to_num(model.coherence[inside])
        resolved = coherence >= np.minimum(RESOLVED, np.median(coherence, axis=0))
        cross = cross * resolved
        rao = interpolate(hertz, model.frequency, model.to_wave[model.main_heading]) * resolved
        recorded = (np.abs(cross) ** 2 / waves).sum(axis=0)
        expected = np.maximum((np.abs(rao) ** 2 * waves).sum(axis=0), 1e-300)
        self.size = np.sqrt(recorded) / np.sqrt(expected)

        # Summed over the frequencies, the real part of this is the correlation coefficient of model
        # and record. `_find_shift` sets the delay and the probe distance at which they agree best.
        correlation = rao.conj() * cross / np.sqrt(np.maximum(recorded * expected, 1e-300))
        self._find_shift(correlation, 2 * np.pi * hertz, model)

    def _find_shift(self, correlation: np.ndarray, omega: np.ndarray, model: TransferModel) -> None:
        """Decide whether a delay or a distant wave probe explains the phases, and set the `score`.

        The real part of `correlation` (frequencies, channels) adds up to the correlation
        coefficient of record and model. A delay τ shifts its phase by ω τ, a distance d by -k d.

        The method stores the best `delay` [s] and `distance` [m], and these conclusions:

        - `is_late` or `is_away`: the delay, or else the distance, explains the phases.
        - `score` (channels,): the correlation coefficients after that shift is corrected.
        - `belongs`: the recorded waves are those that drove the response.
        - `agrees`: after the correction, the wave-driven channels match the model.
        """
        hydro = model.point.system.hydro
        time_scale = model.time_scale
        length_scale = time_scale**2  # Froude scaling
        k = wavenumber(omega, hydro.depth, hydro.gravity)

        # The agreement is the mean absolute correlation; a shift must raise it by `BETTER`.
        unshifted = correlation.sum(axis=0).real
        agreement = np.abs(unshifted).mean()
        self.delay, with_delay = _best(correlation, omega, SHIFTS * time_scale)
        self.distance, with_distance = _best(correlation, -k, DISTANCES * length_scale)
        # Tiny shifts are ignored. If both fit about equally well, the delay is preferred.
        self.is_late = (
            with_delay - agreement > BETTER
            and abs(self.delay) > 0.3 * time_scale
            and with_delay >= with_distance - 0.002
        )
        self.is_away = (
            not self.is_late
            and with_distance - agreement > BETTER
            and abs(self.distance) > 2 * length_scale
        )

        if self.is_late:
            phase = omega * self.delay
        elif self.is_away:
            phase = -k * self.distance
        else:
            phase = np.zeros_like(omega)
        self.score = (correlation * np.exp(1j * phase)[:, None]).sum(axis=0).real
        # The wave channel belongs to the record if any response follows it. `fraction` is the share
        # of each channel's variance that is coherent with the waves.
        self.belongs = self.fraction.max() > 0.35 and np.abs(self.score).max() > 0.5

        if np.any((unshifted > IN_PHASE) & (self.score < unshifted - BETTER)):
            # The shift spoils a channel that agrees, so it only makes up for errors in others.
            self.is_late = self.is_away = False
            self.score = unshifted

        # A shift is proven only if, once corrected, the wave-driven channels match the model.
        following = np.abs(self.score[self.fraction >= self.fraction.max() / 2])
        self.agrees = len(following) > 0 and np.median(following) > AGREES

    def finding(self, file: str) -> ChannelFinding | None:
        """Report a wrong wave channel, a time shift or a distant wave probe; None without any.

        `fraction` is the share of each channel's variance that is coherent with the recorded waves.
        """
        # A record that follows its own waves but not the model proves no fault of the data.
        if self.fraction.max() > COHERENT and not self.agrees:
            return None
        if not self.belongs:
            text = (
                "the wave channel is not what drove this record: coherence"
                f" {self.fraction.max():.2f} at most; waves of another record, or a time axis"
                " with a large shift"
            )
            return ChannelFinding(ERROR, file, text)
        if self.is_late:
            word = "after" if self.delay > 0 else "before"
            text = (
                f"the channels come {abs(self.delay):.1f} s {word} those of the model; check the"
                " time axes, the position of the wave probe and the phases of the wave forces"
            )
        elif self.is_away:
            word = "down-wave" if self.distance > 0 else "up-wave"
            text = (
                f"the wave elevation appears to be that {abs(self.distance):.3g} m {word} of the"
                " origin; give the position as Probe in table REFERENCES, or check the point to"
                " which the phases of the wave forces refer"
            )
        else:
            return None
        return ChannelFinding(MISMATCH, file, text)


def _best(product: np.ndarray, rate: np.ndarray, values: np.ndarray) -> tuple[float, float]:
    """Value whose phase shift, rate (n) times it, makes products (n, c) agree best."""
    shifted = np.exp(1j * np.outer(values, rate)) @ product
    agreement = np.abs(shifted.real).mean(axis=1)
    best = int(np.argmax(agreement))
    return float(values[best]), float(agreement[best])
