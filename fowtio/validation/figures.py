"""Figures of comparisons with time series: RAOs, spectra and decay tests.

In all figures of a validation, the reference is black or grey, and the model is blue. The replay
is a wide light line, on which the reference remains visible; other results of the model are darker.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

import numpy as np
import scipy

from fowtio.atomic import slug
from fowtio.report.chart import (
    BLUE,
    DASH_DOTTED,
    DASHED,
    DOTTED,
    GREY,
    HALF,
    INK,
    PHASE,
    SKY,
    Axis,
    Chart,
    Curve,
    Panel,
    Plot,
    frequency_axis,
    linear_axis,
    log_axis,
    magnitude_axis,
    single_panel,
    without_jumps,
)
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import display_unit, panel_label, squared, tension_names
from fowtio.validation.criteria import NOT_EVALUATED, RAO
from fowtio.validation.decay import DecayComparison
from fowtio.validation.differences import amount, decisive
from fowtio.validation.replay.responses import ModelRaos
from fowtio.validation.results import (
    WAVES,
    ChannelComparison,
    SpectralValidation,
    TableValidation,
    Validation,
)
from fowtio_model.frequencies import in_band
from fowtio_model.timeseries.decay import amplitude_history

MOTIONS = ("PtfmSurge", "PtfmHeave", "PtfmPitch")
TOWER = ("TTDspFA", "TwrBsFxt", "TwrBsMyt", "NcIMUTAxs")
_DETAILED_POINTS = 70  # of an extracted RAO
_COHERENCE = Axis(low=0.0, high=1.05, step=1.0, label="γ²")


def drawings(
    comparisons: Sequence[Validation], decays: Sequence[DecayComparison] = ()
) -> Iterator[Drawing]:
    """Yield the detailed figures of a validation: RAOs, spectra and decay tests."""
    for comparison in comparisons:
        if isinstance(comparison, TableValidation):
            yield _table_figure(comparison)
        if not isinstance(comparison, SpectralValidation):
            continue
        groups = _groups(comparison)
        raos = comparison.replay.rao
        if raos:
            for label, names in groups.items():
                yield _rao_figure(comparison, raos, names, label)
        for label, names in groups.items():
            yield _spectra_figure(comparison, names, label)
    if decays:
        yield _decay_figure(decays)


def _groups(comparison: SpectralValidation) -> dict[str, list[str]]:
    """Divide the channels among three figures: motions, tower and other channels."""
    std = {c.name: c.std_reference for c in comparison.channels}
    # The line tension with the largest σ is shown with the motions.
    main_tension = sorted(tension_names(std), key=lambda name: -std[name])[:1]
    motions, tower = _present(comparison, (*MOTIONS, *main_tension)), _present(comparison, TOWER)
    others = [n for n in std if n not in (*motions, *tower)]
    groups = {"motions": motions, "tower": tower, "other channels": others}
    return {label: names for label, names in groups.items() if names}


def _present(comparison: SpectralValidation, names: Sequence[str]) -> list[str]:
    known = [c.name for c in comparison.channels]
    return [n for n in names if n in known]


def _panels(
    comparison: Validation, names: Sequence[str], panel: Callable[[int, str, float], Panel]
) -> Chart:
    """Return a chart with a panel for each of the named channels.

    `panel` draws a channel, given its index, its display unit and the factor from SI to that unit.
    """
    known = [c.name for c in comparison.channels]
    indices = [known.index(name) for name in names]
    panels = [panel(k, *display_unit(comparison.channels[k].unit)) for k in indices]
    return Chart(panels=panels, columns=round(2 * HALF / panels[0].width))


def _drawing(
    comparison: Validation, label: str, title: str, caption: str, figure: Chart
) -> Drawing:
    """Wrap a chart as a figure of a load case; `label` distinguishes its file name."""
    return Drawing(
        name=f"validation_{slug(comparison.title)}_{slug(label)}",
        group=f"validation {comparison.title}",
        title=title,
        caption=caption,
        figure=figure,
    )


def _table_figure(comparison: TableValidation) -> Drawing:
    """Draw the spectra or RAOs of a reference table beside those of the model."""
    table = comparison.table
    # The model is shown only within the frequency range of the table.
    inside = np.isclose(comparison.omega, comparison.omega.clip(*table.omega[[0, -1]]))
    table_hertz = table.omega / (2 * np.pi)
    hertz = comparison.omega[inside] / (2 * np.pi)

    def panel(k: int, unit: str, factor: float) -> Panel:
        name = comparison.channels[k].name
        if name in table.raos:
            values, unit = table.raos[name], f"{unit}/m"
        else:
            values, unit = table.spectra[name], f"{squared(unit)}/Hz"
            factor = 2 * np.pi * factor**2  # from a spectrum per rad/s to one per Hz
        model = comparison.curves[name][inside] * factor
        curves = [
            Curve(x=hertz, y=model, label="prediction"),
            Curve(
                x=table_hertz,
                y=values * factor,
                label="reference",
                colour=INK,
                width=3,
                marker="circle",
            ),
        ]
        axis = magnitude_axis if name in table.raos else linear_axis
        y = axis(np.concatenate([model, values * factor]))
        return single_panel(
            f"{panel_label(name)} [{unit}]", curves, _hertz(table_hertz), y, width=HALF
        )

    caption = f"Load case {comparison.title}. Drag is linearised in the sea state of the load case."
    chart = _panels(comparison, list(comparison.curves), panel)
    return _drawing(comparison, "table", "Prediction and reference table", caption, chart)


def _records(comparison: SpectralValidation) -> str:
    count = len(comparison.files)
    return "one record" if count == 1 else f"{count} records"


def _rao_figure(
    comparison: SpectralValidation, raos: ModelRaos, names: Sequence[str], label: str
) -> Drawing:
    """Draw magnitude, phase and coherence of the recorded RAOs beside the model's `raos`.

    Each of the channels `names` gets a panel; `label` names their group, such as "motions".
    """
    estimate = comparison.estimate
    inside = (estimate.frequency >= comparison.band[0]) & (estimate.frequency <= comparison.band[1])
    x = _hertz(estimate.frequency[inside])

    def panel(k: int, unit: str, factor: float) -> Panel:
        plots = [
            _magnitude(comparison, raos, inside, k, factor),
            *_phase_and_coherence(comparison, raos, inside, k),
        ]
        channel = comparison.channels[k]
        return Panel(
            title=f"{panel_label(channel.name)} [{unit}/m], {_rao_result(comparison, channel)}",
            x=x,
            plots=plots,
            width=HALF,
        )

    caption = (
        f"Load case {comparison.title}: {_records(comparison)} of {comparison.duration:.0f} s,"
        f" {estimate.averages:.0f} independent averages of {estimate.segment:g} s. Magnitude"
        " √(Syy/Sηη) with 95 % bounds, phase of Sηy/Sηη, coherence γ². The error is that of the"
        " worst band. It refers to the light line, which is estimated in the same way from the"
        " model's response to these waves."
    )
    drawing = _drawing(
        comparison, label, f"RAOs: {label}", caption, _panels(comparison, names, panel)
    )
    return replace(drawing, group=f"RAOs {comparison.title}")


def _rao_result(comparison: Validation, channel: ChannelComparison) -> str:
    """Return the error of the worst band of an RAO with its verdict."""
    check = decisive(comparison, (check for check in channel.checks if check.stage == RAO))
    return f"error {amount(check, check.error)}: {check.verdict}" if check else NOT_EVALUATED


def _hertz(frequency: np.ndarray) -> Axis:
    return frequency_axis(frequency[0], frequency[-1])


def _magnitude(
    comparison: SpectralValidation, raos: ModelRaos, inside: np.ndarray, k: int, factor: float
) -> Plot:
    """Plot the RAO magnitudes of channel k at the frequencies of the mask `inside`.

    `factor` converts the channel from SI to its display unit.
    """
    line, bars, points = rao_curves(comparison, k, factor, ("model", "reference"), _DETAILED_POINTS)
    estimated = [("model, estimated like the reference", raos.magnitude, SKY, "")]
    # The model may also have been run in the recorded waves with these further effects.
    for name, text, dash in (
        ("quadratic_drag", "quadratic drag", DASHED),
        ("memory", "and HydroDyn's memory", DASH_DOTTED),
    ):
        if name in comparison.replay.responses:
            estimated.append((text, comparison.replay.responses[name].rao, BLUE, dash))
    hertz = comparison.estimate.frequency[inside]
    others = [
        Curve(x=hertz, y=rao[inside, k] * factor, label=text, colour=colour, dash=dash, width=1.0)
        for text, rao, colour, dash in estimated
    ]
    return Plot(curves=[*others, line, points, bars], y=rao_axis(line, points), height=150)


def rao_curves(
    comparison: SpectralValidation, k: int, factor: float, labels: tuple[str, str], count: int
) -> tuple[Curve, Curve, Curve]:
    """Return the model's RAO of channel k as a line, and the extracted one as bars and points.

    `factor` converts the channel to its display unit, and `labels` name model and reference. Up to
    `count` points are spread evenly over the logarithmic frequency axis.
    """
    raos, estimate = comparison.replay.rao, comparison.estimate
    assert raos is not None
    model, reference = labels
    inside = in_band(raos.hertz, comparison.band)
    line = Curve(x=raos.hertz[inside], y=factor * raos.own[inside, k], label=model)

    first, *_, last = np.flatnonzero(in_band(estimate.frequency, comparison.band))
    shown = np.unique(np.geomspace(first, last, count).round().astype(int))
    hertz = estimate.frequency[shown]
    low, high = (factor * bound[shown, k] for bound in estimate.energy_bounds())
    ends_and_gaps = np.column_stack([low, high, np.full(len(shown), np.nan)]).ravel()
    label = (
        f"{reference}, with 95 % intervals"  # of both, so that the legend switches them together
    )
    bars = Curve(x=hertz.repeat(3), y=ends_and_gaps, label=label, colour=INK, width=0.8)
    points = Curve(
        x=hertz,
        y=factor * estimate.energy_rao[shown, k],
        label=label,
        colour=INK,
        width=3.6,
        marker="circle",
        hollow=True,
    )
    return line, bars, points


def rao_axis(line: Curve, points: Curve) -> Axis:
    """Return the axis of two of the `rao_curves`; the sharp troughs of the line may leave it."""
    return magnitude_axis(np.append(points.y, line.y.max()))


def _phase_and_coherence(
    comparison: SpectralValidation, raos: ModelRaos, inside: np.ndarray, k: int
) -> list[Plot]:
    """Plot the phase and the coherence of channel k at the frequencies of the mask `inside`."""
    estimate = comparison.estimate
    hertz = estimate.frequency[inside]
    rao = estimate.coherent_rao[inside, k]
    phase = np.degrees(np.angle(rao))

    # The confidence region of a complex RAO H is a circle, which spans ±arcsin(radius / |H|).
    relative_radius = estimate.coherent_radius()[inside, k] / np.maximum(np.abs(rao), 1e-300)
    spread = np.degrees(np.arcsin(np.clip(relative_radius, 0, 1)))
    # The band is interrupted on both sides of each place where the phase wraps around at ±180°.
    beside_jump = np.isnan(without_jumps(phase)) | np.isnan(without_jumps(phase[::-1])[::-1])
    band_centre = np.where(beside_jump, np.nan, phase)
    bounds = Curve(
        x=hertz,
        y=band_centre + spread,
        low=band_centre - spread,
        label="reference, 95 %",
        colour=GREY,
    )

    def pair(model: np.ndarray, reference: np.ndarray) -> list[Curve]:
        return [
            Curve(x=hertz, y=model, label="model", colour=SKY, width=2.4),
            Curve(x=hertz, y=reference, label="reference", colour=INK, width=1.0),
        ]

    model_phase = np.angle(comparison.replay.coherent_rao[inside, k], deg=True)
    phases = pair(without_jumps(model_phase), without_jumps(phase))
    coherences = pair(raos.coherence[inside, k], estimate.coherence[inside, k])
    return [
        Plot(curves=[bounds, *phases], y=PHASE, height=52),
        Plot(curves=coherences, y=_COHERENCE, height=38),
    ]


def _spectra_figure(comparison: SpectralValidation, names: Sequence[str], label: str) -> Drawing:
    """Draw the spectra of the named channels; `label` names their group, such as "motions"."""
    estimate = comparison.estimate
    # The plots end at 0.3 Hz for a comparison in waves and at 1 Hz otherwise, both at full scale,
    # or at the Nyquist frequency of the record if that is lower.
    highest_hertz = min(
        0.5 / comparison.step, (0.3 if comparison.kind == WAVES else 1) / comparison.time_scale
    )
    # The frequencies are multiples of 1 / segment length. The lowest two are left out.
    inside = (estimate.frequency >= 1.5 / estimate.segment) & (estimate.frequency <= highest_hertz)
    x = _hertz(estimate.frequency[inside])

    def panel(k: int, unit: str, factor: float) -> Panel:
        title = f"{panel_label(comparison.channels[k].name)} [{squared(unit)}/Hz]"
        return Panel(title=title, x=x, plots=[_spectrum(comparison, inside, k, factor)], width=HALF)

    caption = (
        f"Load case {comparison.title}: {_records(comparison)} of {comparison.duration:.0f} "
        f"s. Spectra with 95 % bounds ({estimate.degrees_of_freedom:.0f} degrees of freedom)."
    )
    title = f"Response spectra: {label}"
    if comparison.kind == WAVES:
        label += " spectra"
    return _drawing(comparison, label, title, caption, _panels(comparison, names, panel))


def _spectrum(comparison: SpectralValidation, inside: np.ndarray, k: int, factor: float) -> Plot:
    """Plot the spectra of channel k at the frequencies of the mask `inside`.

    The prediction uses only the load case; the replay is the model in the recorded waves and wind.
    `factor` converts the channel from SI to its display unit.
    """
    estimate, replay = comparison.estimate, comparison.replay
    f = estimate.frequency[inside]
    n = estimate.degrees_of_freedom
    reference, model, waves, predicted = (
        s[inside, k] * factor**2
        for s in (
            estimate.output_spectrum,
            replay.spectrum,
            replay.wave_spectrum,
            comparison.predicted_spectrum,
        )
    )
    # A spectral estimate follows a χ² distribution with n degrees of freedom.
    low, high = (
        reference * n / scipy.stats.chi2.ppf(0.975, n),
        reference * n / scipy.stats.chi2.ppf(0.025, n),
    )
    curves = [
        Curve(x=f, y=high, low=low, label="reference, 95 %", colour=GREY),
        Curve(x=f, y=model, label="replay", colour=SKY, width=2.8),
        Curve(x=f, y=predicted, label="prediction", dash=DASHED, width=1.2),
        Curve(x=f, y=waves, label="replay, waves alone", dash=DOTTED, width=1.0),
        Curve(x=f, y=reference, label="reference", colour=INK, width=1.0),
    ]
    if comparison.kind == WAVES:
        # The replay has its own figure of RAOs, so one line replaces the three of the model.
        curves[1:4] = [Curve(x=f, y=predicted, label="prediction", dash=DASHED, width=2.0)]
    y = log_axis(reference, decades=5.5, headroom=30)
    return Plot(
        curves=curves,
        y=y,
        height=150,
        note=f"σ, prediction {signed_percent(comparison.channels[k].prediction.std_error)} %",
    )


def _decay_figure(decays: Sequence[DecayComparison]) -> Drawing:
    """Histories of decay tests, and the damping ratio against the amplitude."""
    caption = (
        "Free decay in still water. The drag of the model is linearised for harmonic motion at "
        "each amplitude; its radiation and structural damping do not depend on it."
    )
    return Drawing(
        name="validation_decays",
        group="decays",
        title="Decay tests",
        caption=caption,
        figure=Chart(panels=[p for d in decays for p in (_decay(d), _damping(d))], columns=2),
    )


def _decay(decay: DecayComparison) -> Panel:
    """Plot a recorded free decay about its equilibrium, and the decay of the model."""
    unit, factor = display_unit(decay.unit)
    # The model has its own period and damping. Its initial amplitude, phase and drift are those
    # that were fitted to the record.
    oscillation = amplitude_history(
        decay.fit.time,
        w=2 * np.pi / decay.period,
        z1=decay.damping_linear,
        z2=decay.damping_quadratic,
        start=decay.fit.start,
        phase=decay.fit.phase,
    )
    model = (oscillation + decay.fit.drift * (decay.fit.time - decay.fit.time[0])) * factor
    curves = [
        Curve(
            x=decay.time,
            y=(decay.motion - decay.fit.offset) * factor,
            label="reference",
            colour=INK,
            width=1,
        ),
        Curve(
            x=decay.fit.time,
            y=model,
            label="model, from the first extreme on",
            dash=DASHED,
            width=1,
        ),
    ]
    last = min(decay.time[-1], decay.release + 25 * decay.period_reference)
    period = (
        f"period {decay.period_reference:.2f} s, model {signed_percent(decay.period_error, 2)} %"
    )
    x = Axis(low=max(decay.time[0], decay.release - 4 * decay.period), high=last, label="Time [s]")
    return single_panel(f"{panel_label(decay.channel)} [{unit}], {period}", curves, x, width=HALF)


def _damping(decay: DecayComparison) -> Panel:
    """Plot the damping ratio of a free decay against its amplitude.

    The curves are the single cycles of the reference record, the fit to that record, and the model.
    """
    unit, factor = display_unit(decay.unit)
    amplitude = decay.model.amplitude * factor
    cycle_amplitude = decay.fit.amplitude * factor
    fit = 100 * decay.fit.damping(decay.model.amplitude)
    model = 100 * decay.model.damping
    by_cycle = 100 * decay.fit.cycle_damping
    curves = [
        Curve(
            x=cycle_amplitude, y=by_cycle, label="by cycle", colour=GREY, width=4, marker="circle"
        ),
        Curve(x=amplitude, y=fit, label="reference", colour=INK, width=1),
        Curve(x=amplitude, y=model, label="model", dash=DASHED),
    ]
    x = Axis(low=0.0, high=max(amplitude.max(), cycle_amplitude.max()), label=f"Amplitude [{unit}]")
    y = Axis(low=0.0, high=max(1.25 * np.max([model, fit]), 0.1))
    return single_panel(
        f"{panel_label(decay.channel)}, damping ratio [%]", curves, x, y, width=HALF
    )


def signed_percent(fraction: float, decimals: int = 1) -> str:
    """A fraction in per cent with its sign."""
    return f"{100 * fraction:+z.{decimals}f}".replace("-", "−")
