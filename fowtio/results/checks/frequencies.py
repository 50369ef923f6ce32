"""Checks of the range and the resolution of the frequency grid."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np

from fowtio.alerts import ERROR, INFO, WARNING_EFFECT, first_few
from fowtio.analysis.frequencies import ALERT_TOLERANCE, default_range, excited_spectra, resonances
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.point_system import added_damping
from fowtio.analysis.results import CaseSolution
from fowtio.report.quantities import channel_phrase, compared_channels
from fowtio.results.checks.registry import Finding, check
from fowtio.results.checks.results import DAMPING_MARGIN, has_drag
from fowtio_model.catalogue import design_channels
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import SeaState, moments, wave_spectrum
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.channels import MOTION_CHANNELS, ROTOR_CHANNELS
from fowtio_model.system.undamped import SEA_STATE

_WAVE_FREQUENCIES = np.geomspace(0.01, 30, 250)  # rad/s, of any sea at full scale
_SEA_STATE = 10_800.0  # s, duration at full scale
SENSITIVE = 0.15  # change of σ
_HIGHEST = 1000.0  # Hz, above the modes of any basin model
_EXTEND = "Set FreqMin and FreqMax to DEFAULT, or extend FreqFile."
MISSED_ENERGY = 0.05  # of a sea
SAMPLING_ERROR = ALERT_TOLERANCE / 2  # of a standard deviation


def _frequency_range(settings: Settings) -> tuple[float, float]:
    """Return the limits [Hz] that the settings impose on the frequency grid."""
    if settings.frequencies:
        return settings.frequencies[0], settings.frequencies[-1]
    return settings.frequency_low or 0.0, settings.frequency_high or np.inf


@check("settings", "frequency_grid", _EXTEND)
def _resonances_in_range(settings: Settings, points: Sequence[OperatingPoint]) -> Iterator[Finding]:
    """Report a frequency range that is far too wide, or excludes a mode or rotor harmonic."""
    low, high = _frequency_range(settings)
    if _HIGHEST < high < np.inf:
        yield Finding(
            "too_wide",
            f"The frequency grid is needlessly coarse, because it extends to {high:.3g} Hz, far"
            " beyond any response.",
            severity=INFO,
        )
    outside = {
        name: f"{name} ({omega / 2 / np.pi:.3g} Hz)"
        for point in points
        for name, omega in resonances(point).items()
        if not low < omega / 2 / np.pi < high
    }
    if outside:
        yield Finding(
            "excludes_resonance",
            "Standard deviations and fatigue loads are too low, because the frequency range of"
            f" {low:.3g} to {high:.3g} Hz excludes these natural frequencies or rotor harmonics:"
            f" {', '.join(outside.values())}.",
            size=len(outside),
        )


@check("loads", "frequency_grid", _EXTEND)
def _response_in_range(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report a channel with a noticeable part of its variance outside the frequency range.

    The PSD is extrapolated to the default range, as a constant below and with ω⁻⁵ above.
    """
    omega, outputs = item.omega, item.point.outputs
    low, high = default_range(item.point)
    # The variance of each tail is the PSD at that end of the grid times this width. Above the last
    # frequency ω₁, the width is ∫ (ω₁ / ω)⁵ dω up to `high`.
    tail_widths = np.array([omega[0] - low, omega[-1] / 4 * (1 - (omega[-1] / high) ** 4)])
    if np.all(tail_widths < 1e-6 * low):  # the grid covers the default range
        return
    spectra = excited_spectra(outputs, item.omega, item.fixed_frame_spectra.total)
    omitted = spectra[:, [0, -1]] @ tail_widths.clip(0.0)
    fraction = np.nan_to_num(omitted / (omitted + moments(spectra, omega, 0)))
    if fraction.max() > ALERT_TOLERANCE:
        channel = outputs.names[fraction.argmax()]
        yield Finding(
            "excludes_response",
            f"The {channel_phrase(channel)} in {item.case.name!r} lacks an estimated"
            f" {100 * fraction.max():.0f} % of its variance, which lies outside the frequency"
            f" range of {omega[0] / 2 / np.pi:.3g} to {omega[-1] / 2 / np.pi:.3g} Hz.",
            effect=fraction.max(),  # σ changes by half of it, and the DEL by more
            channels=[channel],
        )


@check(
    "loads",
    "unresolved_resonance",
    "Increase NFreq or refine FreqFile. Give a motion without damping drag, AddBLin or AddBQuad.",
)
def _peaks_resolved(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report spectral peaks that the grid does not resolve, and a failed iteration with them."""
    if not item.unresolved_peaks:
        return
    channels = [item.point.outputs.names[peak.channel] for peak in item.unresolved_peaks]
    peaks = [
        f"{channel_phrase(channel)} at {peak.frequency / 2 / np.pi:.4g} Hz"
        for channel, peak in zip(channels, item.unresolved_peaks, strict=True)
    ]
    yield Finding(
        "peak",
        f"Statistics of {item.case.name!r} are unreliable, because the frequency grid does not"
        f" resolve these spectral peaks: {first_few(peaks)}.",
        size=len(peaks),
        channels=list(dict.fromkeys(channels)),
    )
    if failure := item.response.failure:
        yield Finding("iteration", f"With the unresolved peak in {item.case.name!r}, {failure}.")


def _relevant_spectra(item: CaseSolution) -> np.ndarray:
    """Return the PSDs (c, n) of the outputs, with zeros for those of negligible size."""
    outputs = item.point.outputs
    spectra = excited_spectra(outputs, item.omega, item.fixed_frame_spectra.total)
    std = item.statistics.select(outputs.names).std
    relevant = np.isin(range(len(std)), compared_channels(outputs.names, outputs.units, std))
    return spectra * relevant[:, None]


@check("loads", "undamped", "Add damping to this motion with Cd, AxCd, AddBLin or AddBQuad.")
def _undamped(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report each channel with an undamped resonance once, by the most specific test."""
    reported: set[str] = set()
    for test in (_finite_duration, _stationary, _without_drag):
        for finding in test(model, item):
            if not reported.issuperset(finding.channels):
                yield finding
            if finding.effect is None or finding.effect > WARNING_EFFECT:
                reported.update(finding.channels)


def _without_drag(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report large platform motions that a resonance dominates because there is no drag.

    Without drag a resonance has radiation damping alone, which is near zero for slow motions.
    """
    if has_drag(item.point) and model.options.drag_model != "none":
        return
    modes, omega = item.point.modes, item.response.excitation.omega
    ringing = {}
    for name, natural, ratio in zip(modes.names, modes.frequency, modes.damping_ratio, strict=True):
        is_light = -DAMPING_MARGIN < ratio <= 0.02  # a lower damping is reported as unstable
        if name not in PLATFORM_DOFS or not is_light:
            continue
        channel, _ = MOTION_CHANNELS[name]
        k = item.statistics.index(channel)
        # The resonance dominates if half the variance lies within about 20 % of its frequency.
        peak_spectrum = np.where(np.abs(np.log(omega / natural)) < 0.2, item.spectra[:, k], 0)
        is_translation = name in PLATFORM_DOFS[:3]
        std_limit = 0.5 * model.froude_scale if is_translation else np.radians(1)
        is_large = item.statistics.std[k] > std_limit
        if is_large and moments(peak_spectrum, omega, 0) > 0.5 * item.statistics.std[k] ** 2:
            ringing[channel] = f"{100 * ratio:.2g} %"
    if ringing:
        yield Finding(
            "no_drag",
            f"The {channel_phrase(*ringing)} in {item.case.name!r} is probably too large, because"
            " the hull has no drag. A resonance with a damping of only"
            f" {' and '.join(ringing.values())} of critical dominates the motion.",
            size=len(ringing),
            channels=list(ringing),
        )


def _stationary(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report a resonance that is too narrow to become stationary within one sea state.

    A resonance of the half-width b builds up in the time 1/b, and its variance is π b S_max.
    """
    omega = item.omega
    min_width = 1 / (_SEA_STATE * model.time_scale)  # rad/s
    if np.diff(omega).min() > min_width:  # the grid cannot show such a peak
        return

    spectra = _relevant_spectra(item)  # (channels, frequencies)
    peak_omega = omega[spectra.argmax(axis=1)]
    near_peak = np.abs(omega - peak_omega[:, None]) < 10 * min_width
    peak_variance = moments(spectra * near_peak, omega, 0)
    # The half-width of a peak is its variance over π S_max.
    too_narrow = peak_variance < np.pi * min_width * spectra.max(axis=1)

    fraction = np.where(too_narrow, peak_variance / moments(spectra, omega, 0), 0.0)
    worst = fraction.argmax()
    if fraction[worst] > 0.1:
        channel = item.point.outputs.names[worst]
        yield Finding(
            "not_stationary",
            f"The {channel_phrase(channel)} in {item.case.name!r} is probably too large. An almost"
            f" undamped resonance at {peak_omega[worst] / 2 / np.pi:.3g} Hz causes"
            f" {100 * fraction[worst]:.0f} % of its variance, but needs longer to build up than a"
            " sea state lasts.",
            effect=fraction[worst],
            channels=[channel],
        )


def _finite_duration(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report an undamped resonance that holds a noticeable part of the variance of its motion.

    The model adds damping to such a motion, which represents the finite duration of a sea state.
    """
    if (damping := added_damping(model, item.point)) is None:
        return
    omega, outputs = item.omega, item.point.outputs
    spectra = _relevant_spectra(item)
    duration = SEA_STATE / model.hydro.frequency_scale
    for dof in damping.dofs:
        channel, _ = MOTION_CHANNELS[dof]
        spectrum = spectra[outputs.names.index(channel)]
        # A resonance with the half-width 1 / duration has the variance π S_max / duration.
        share = np.pi / duration * spectrum.max() / moments(spectrum, omega, 0)
        if share > ALERT_TOLERANCE:
            yield Finding(
                f"growing_{dof}",
                f"The {channel_phrase(channel)} in {item.case.name!r} keeps growing with time,"
                " because its resonance is undamped. The result is the average over the first"
                f" {duration / 3600:.2g} h.",
                effect=share,
                channels=[channel],
            )


@check("loads", "light_damping", "Vary the damping of this mode, and compare the results.")
def _damping_sensitivity(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report the resonance at which slightly more damping would reduce σ of a design channel most.

    The variance of a resonance is inversely proportional to its damping ratio ζ, so another Δζ
    removes the fraction Δζ / (ζ + Δζ) of it.
    """
    modes = item.point.modes
    omega = item.omega
    names = item.point.outputs.names
    spectra = _relevant_spectra(item) * np.isin(names, design_channels(names))[:, None]
    variance = np.maximum(moments(spectra, omega, 0), 1e-300)

    sensitivities = []
    for natural, modal_ratio in zip(modes.frequency, modes.damping_ratio, strict=True):
        peak = spectra * (np.abs(omega - natural) < 0.1 * natural)
        if not peak.any():
            continue
        # The modes lack the damping of drag, but the peak shows it: its variance is π ζ ω S_max.
        peak_variance = moments(peak, omega, 0)
        apparent_ratios = peak_variance / np.maximum(np.pi * natural * peak.max(axis=1), 1e-300)
        ratios = np.maximum(apparent_ratios, modal_ratio)
        removed = peak_variance / variance * DAMPING_MARGIN / (ratios + DAMPING_MARGIN)
        std_changes = 1 - np.sqrt(1 - removed)
        k = std_changes.argmax()
        sensitivities.append((std_changes[k], names[k], natural, ratios[k]))

    change, name, natural, ratio = max(sensitivities, default=(0.0, "", 0.0, 0.0))
    if change > SENSITIVE:
        yield Finding(
            "resonance",
            f"The standard deviation of the {channel_phrase(name)} in {item.case.name!r} is"
            f" uncertain by {100 * change:.0f} %. It depends on a resonance at"
            f" {natural / 2 / np.pi:.3g} Hz whose damping is only {100 * ratio:.2g} % of critical."
            f" The real damping can easily be {100 * DAMPING_MARGIN:g} % of critical higher.",
            effect=change,
            channels=[name],
        )


@check("loads", "sampling_error", "For more records, raise NRealisations.", severity=INFO)
def _sampling_error(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report the rotor channel whose simulated σ has the largest standard error, if it is large.

    A channel that rarely leaves a limit of the controller has few events in the records.

    The σ of an almost constant channel, such as the power above rated wind, is negligible.
    """
    if (
        item.rotor_simulation is not None
        and (error := item.rotor_simulation.std_error.max()) > SAMPLING_ERROR
    ):
        channel = ROTOR_CHANNELS[item.rotor_simulation.std_error.argmax()]
        k = item.statistics.index(channel)
        varies = item.statistics.std[k] > 0.02 * abs(item.statistics.mean[k])
        yield Finding(
            "rotor",
            f"The standard deviation of the {channel_phrase(channel)} in {item.case.name!r} has a"
            f" random error of about {100 * error:.2g} %, because it comes from a simulation of"
            f" {len(item.rotor_simulation.signals.probability)} wind records.",
            effect=error if varies and design_channels([channel]) else None,
            size=error,
            channels=[channel],
        )


def _variance(model: Model, sea: SeaState, low: float = 0.0, high: float = np.inf) -> float:
    """Return the variance of the wave elevation [m²] between two frequencies [rad/s]."""
    omega = _WAVE_FREQUENCIES / model.time_scale
    bands = wave_spectrum(sea, omega) * integration_weights(omega)
    return float(bands[slice(*np.searchsorted(omega, (low, high)))].sum())


@check("case_settings", "sea_spectrum", "Extend the data, or FreqMin and FreqMax.")
def _covered(model: Model, case: LoadCase, settings: Settings) -> Iterator[Finding]:
    """Report seas with much of their energy outside the frequency grid or the hydrodynamic data.

    The data are reported here only if they miss nearly the whole sea; `missing_data` judges smaller
    gaps by the response. They count as reaching down to at least 0.2 rad/s at full scale.
    """
    omega = model.hydro.omega
    grid_low, grid_high = 2 * np.pi * np.array(_frequency_range(settings))
    ranges = (  # name, limits [rad/s], and the fraction of the energy that may lie outside
        ("frequency grid", grid_low, grid_high, MISSED_ENERGY),
        ("hydrodynamic data", min(omega[0], 0.2 / model.time_scale), omega[-1], 0.9),
    )
    for sea in case.seas:
        if not (total := _variance(model, sea)) > 0:
            continue
        for name, low, high, limit in ranges:
            outside = 1 - _variance(model, sea, low, high) / total
            if outside > limit:
                yield Finding(
                    f"outside_{name.replace(' ', '_')}",
                    f"The response to the waves of {case.name!r} is incomplete, because"
                    f" {100 * outside:.0f} % of their energy lies outside the {name} ({low:.3g} to"
                    f" {high:.3g} rad/s).",
                    severity=ERROR if outside > 0.9 else None,
                    effect=outside,
                )


@check("loads", "sea_spectrum", "Increase NFreq, or add frequencies to FreqFile.")
def _resolved(model: Model, item: CaseSolution) -> Iterator[Finding]:
    """Report a JONSWAP or Pierson–Moskowitz sea whose variance the grid misses by over 5 %."""
    case, grid = item.case, item.response.excitation.omega
    for sea in case.seas:
        exact = _variance(model, sea, grid[0], grid[-1])
        fraction = wave_spectrum(sea, grid) @ integration_weights(grid) / exact
        if sea.kind in ("jonswap", "pierson_moskowitz") and abs(fraction - 1) > MISSED_ENERGY:
            yield Finding(
                "coarse_grid",
                f"The response to the waves of {case.name!r} is inaccurate, because the frequency"
                f" grid is so coarse that it holds {100 * fraction:.0f} % of their energy.",
                effect=abs(fraction - 1),
            )
