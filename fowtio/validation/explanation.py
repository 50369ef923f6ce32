"""At which frequencies a channel differs from its reference; `causes` finds out why."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

import numpy as np

from fowtio.alerts import FAIL, INCONCLUSIVE, first_few
from fowtio.analysis.results import CaseSolution
from fowtio.report.quantities import dof_label
from fowtio.validation.bands import PHASE, WHOLE
from fowtio.validation.criteria import PREDICTION, REPLAY, Check
from fowtio.validation.replay.record_checks import HINT
from fowtio.validation.results import (
    WAVES,
    ChannelComparison,
    LocatedDifference,
    SpectralValidation,
    Validation,
)
from fowtio_model.catalogue import Location, definition
from fowtio_model.loads.channels import MOTION_CHANNELS

_SHARE = 2 / 3  # of a difference that its band contains
_RARE_EVENTS = 20.0  # excess kurtosis of a channel that moves for less than an eighth of the time


def differences(comparison: Validation, prediction: CaseSolution) -> tuple[LocatedDifference, ...]:
    """Return the band of the difference of each channel beyond its tolerance, the failed first."""
    located = []
    for channel in (*comparison.channels, *comparison.constant):
        exceeded = [check for check in channel.checks if _exceeds(check)]
        if not exceeded:
            continue
        check = max(exceeded, key=_seriousness)
        difference = _located(comparison, prediction, channel, check)
        hints = (f for f in comparison.findings if (f.severity, f.subject) == (HINT, channel.name))
        evidence = " ".join([difference.evidence, *(hint.text for hint in hints)])
        if _agrees_in_replay(channel, check):
            evidence += " It is within the tolerance in the replay of the recorded inputs."
        located.append(replace(difference, evidence=evidence))
    return tuple(sorted(located, key=lambda d: _seriousness(d.check), reverse=True))


def where_it_fails(comparisons: Sequence[Validation]) -> Iterator[str]:
    """Yield a sentence on the resonance or band in which the worst load case fails, if any does."""
    worst = max(comparisons, key=lambda comparison: comparison.failures, default=None)
    if worst is None:
        return
    failed = [d for d in worst.differences if d.check.verdict == FAIL]
    by_place: dict[str, list[str]] = {}
    for difference in failed:
        if difference.peaks:
            place = f"at {' and '.join(difference.peaks)}"
        elif difference.check.band not in ("", WHOLE):
            place = f"for {difference.check.band}"
        elif difference.band:
            place = "between {:.2g} and {:.2g} Hz".format(*difference.band)
        else:
            continue
        by_place.setdefault(place, []).append(difference.check.channel)
    if by_place:
        place, channels = max(by_place.items(), key=lambda item: len(item[1]))
        verb = "differ" if len(channels) > 1 else "differs"
        yield f"In {worst.title}, {first_few(channels)} {verb} most {place}."


def _exceeds(check: Check) -> bool:
    return check.verdict in (FAIL, INCONCLUSIVE) and abs(check.error) > (check.tolerance or 0.0)


def _seriousness(check: Check) -> tuple[bool, bool, bool, float]:
    """An error in the recorded inputs says more about the model than one of the prediction.

    One over all frequencies locates the bulk of the difference, which a single band may lack.
    """
    is_whole = check.band in ("", WHOLE)
    return check.verdict == FAIL, is_whole, check.stage != PREDICTION, abs(check.error)


def _agrees_in_replay(channel: ChannelComparison, check: Check) -> bool:
    replayed = [c for c in channel.checks if (c.stage, c.quantity) == (REPLAY, check.quantity)]
    return check.stage == PREDICTION and bool(replayed) and not any(map(_exceeds, replayed))


def _located(
    comparison: Validation, prediction: CaseSolution, channel: ChannelComparison, check: Check
) -> LocatedDifference:
    """Locate in frequency the difference between model and reference that a check has found."""
    if np.isinf(channel.prediction.std_error):
        return LocatedDifference(check=check, evidence="The channel is constant in the reference.")
    if check.quantity == "mean":
        return LocatedDifference(check=check, evidence="The mean values differ.")
    if not isinstance(comparison, SpectralValidation):
        if in_band := channel.band_error(check):
            text = f"The RAOs differ for {check.band}."
            return LocatedDifference(check=check, band=in_band.frequencies, evidence=text)
        return LocatedDifference(
            check=check, evidence="The frequencies of the difference are not known."
        )

    if channel.excess_kurtosis > _RARE_EVENTS:
        text = (
            "A few rare events, such as lulls below rated wind speed or snap loads, dominate the"
            f" record (excess kurtosis {channel.excess_kurtosis:.0f})."
        )
        return LocatedDifference(check=check, evidence=text)

    hertz = comparison.estimate.frequency
    excess = np.maximum(_excess(comparison, prediction, channel, check), 0.0)
    first, last = narrowest_band(excess)
    spacing = hertz[1]
    low, high = max(hertz[first] - spacing / 2, 0.0), hertz[last] + spacing / 2

    text = f"Most of the difference lies between {low:.2g} and {high:.2g} Hz"
    if comparison.estimate.input_spectrum.any():
        wave_low, wave_high = _wave_band(comparison)
        if high < wave_low or low > wave_high:
            text += f", {'below' if high < wave_low else 'above'} the wave frequencies"
        elif wave_low <= hertz[first] and hertz[last] <= wave_high:
            text += ", at the wave frequencies"
    peaks = _peaks_inside(prediction, channel.name, low, high)
    if peaks:
        text += f". This band contains {' and '.join(peaks)}"
    highest = prediction.model.hydro.omega[-1] / (2 * np.pi)
    if highest < high and comparison.kind == WAVES:
        text += (
            f". The hydrodynamic coefficients end at {highest:.2g} Hz, above which fowtio estimates"
            " the wave forces and HydroDyn omits them"
        )
    band = float(low), float(high)
    return LocatedDifference(check=check, band=band, peaks=tuple(peaks), evidence=f"{text}.")


def _excess(
    comparison: SpectralValidation,
    prediction: CaseSolution,
    channel: ChannelComparison,
    check: Check,
) -> np.ndarray:
    """Return how much each frequency of the spectral estimate contributes to a check's error.

    For an RAO, it is the squared difference times the wave spectrum. Otherwise it is the difference
    between the spectra of model and reference, counted positive where it has the sign of the error.
    """
    k = comparison.channels.index(channel)
    hertz = comparison.estimate.frequency
    reference = comparison.estimate.output_spectrum[:, k]
    replay = comparison.replay
    if in_band := channel.band_error(check):
        if replay.rao is None or check.quantity == PHASE:
            difference = replay.coherent_rao - comparison.estimate.coherent_rao
        else:
            difference = replay.rao.magnitude - comparison.estimate.energy_rao
        error = np.abs(np.nan_to_num(difference[:, k]))
        is_inside = hertz == hertz.clip(*in_band.frequencies)
        return np.where(is_inside, error, 0.0) ** 2 * comparison.estimate.input_spectrum

    # Only a replay that was simulated in time has statistics of each record.
    is_simulated = check.stage == REPLAY and replay.statistics_by_record
    model = np.nan_to_num(
        (replay.spectrum if is_simulated else comparison.predicted_spectrum)[:, k]
    )
    excess = np.sign(check.error) * (model - reference)
    if check.quantity == "equivalent":  # the single-moment method of Larsen and Lutes (1991)
        excess *= hertz ** (2 / prediction.statistics.select([channel.name]).exponent[0])
    return excess


def narrowest_band(excess: np.ndarray) -> tuple[int, int]:
    """Return the first and last index of the shortest run with most of the positive excess (n,)."""
    before = np.concatenate([[0.0], np.cumsum(np.maximum(excess, 0.0))])
    ends = np.searchsorted(before, before[:-1] + _SHARE * before[-1])
    starts = np.flatnonzero(ends < len(before))
    first = starts[np.argmin(ends[starts] - starts)]
    return int(first), int(max(ends[first] - 1, first))


def _wave_band(comparison: SpectralValidation) -> np.ndarray:
    """Return the frequencies (2,) [Hz] between which the waves have 97 % of their variance."""
    variance = np.cumsum(comparison.estimate.input_spectrum)
    return np.interp([0.01, 0.98], variance / variance[-1], comparison.estimate.frequency)


def _peaks_inside(prediction: CaseSolution, channel: str, low: float, high: float) -> list[str]:
    """Name the natural frequencies and rotor harmonics in a band [Hz], if they are few."""
    point = prediction.point
    names = []
    # Lateral channels are explained by lateral modes, and the other channels by the other modes.
    is_lateral = definition(channel).lateral
    modes = [
        dof_label(mode).lower()
        for mode, omega in zip(point.modes.names, point.modes.frequency, strict=True)
        if low < omega / (2 * np.pi) < high
        and mode in MOTION_CHANNELS
        and definition(MOTION_CHANNELS[mode][0]).lateral == is_lateral
    ]
    if 0 < len(modes) < 3:
        names.append(f"the resonance of {' and '.join(modes)}")
    if point.controlled is not None:
        rotor_hertz = prediction.statistics.select(["RotSpeed"]).mean[0] / (2 * np.pi)
        blades = point.structure.rotor.blades
        # A single blade feels 1P and 2P, and the rest of the turbine the passing of all blades.
        of_blade = definition(channel).location is Location.BLADE_ROOT
        harmonics = (1, 2) if of_blade else (blades, 2 * blades)
        names += [f"{n}P" for n in harmonics if low < n * rotor_hertz < high]
    return names
