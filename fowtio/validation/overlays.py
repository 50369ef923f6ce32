"""Compact figures of the main channels, in which both programs lie on top of each other."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

import numpy as np

from fowtio.atomic import slug
from fowtio.report.chart import (
    HALF,
    INK,
    PHASE,
    SKY,
    Axis,
    Chart,
    Curve,
    Panel,
    frequency_axis,
    linear_axis,
    log_axis,
    single_panel,
    without_jumps,
)
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import display_unit, panel_label, squared, tension_names
from fowtio.validation.criteria import NOT_EVALUATED
from fowtio.validation.differences import importance
from fowtio.validation.figures import rao_axis, rao_curves
from fowtio.validation.results import (
    ChannelComparison,
    RegularValidation,
    SpectralValidation,
    Validation,
)
from fowtio.validation.study import StudyValidation
from fowtio_model.frequencies import in_band

MODEL = "fowtio"
OVER_WIND = "validation_over_wind_speed"
IN_REGULAR_WAVES = "validation_regular_waves"
_PANELS, _COLUMNS, _HEIGHT = 6, 3, 84
_POINTS = 36  # of an extracted RAO; more would merge into a line
_RAO_CAPTION = (
    "The line is the RAO of the frequency-domain model. The points are extracted from the records,"
    " which lowers and widens narrow peaks; the verdict allows for that."
)
_EXCERPT = 300.0  # s, in which single waves can still be told apart
_FEWEST_WIND_SPEEDS = 3
_TENSION = "the fairlead tension that varies most"
_MAIN = (  # in the order of their importance
    *("PtfmSurge", "PtfmPitch", "TwrBsMyt", _TENSION, "RotSpeed", "PtfmHeave", "NcIMUTAxs"),
    *("RootMyb1", "GenPwr", "PtfmSway", "PtfmRoll", "PtfmYaw", "TwrBsMxt", "TTDspFA"),
)


def main_channels(comparisons: Sequence[Validation]) -> list[str]:
    """Return the evaluated channels that designers look at first, or else all that vary.

    The channel with the worst check is among the first `_PANELS`, which every overview shows.
    """
    std: dict[str, float] = {}
    for comparison in comparisons:
        for channel in comparison.channels:
            if not all(check.negligible for check in channel.checks):
                std[channel.name] = max(std.get(channel.name, 0.0), channel.std_reference)
    # `_TENSION` in `_MAIN` stands for the line tension with the largest σ.
    tension = max(tension_names(std), key=std.__getitem__, default="")
    names = [tension if name == _TENSION else name for name in _MAIN]
    varying = (channel.name for comparison in comparisons for channel in comparison.channels)
    main = [name for name in names if name in std] or list(dict.fromkeys(varying))

    checks = [
        (comparison, check)
        for comparison in comparisons
        for channel in comparison.channels
        for check in channel.checks
        if check.verdict != NOT_EVALUATED
    ]
    if not checks:
        return main
    _, worst = max(checks, key=lambda pair: importance(*pair))
    return list(dict.fromkeys([*main[: _PANELS - 1], worst.channel, *main]))


def overlay_group(comparison: Validation) -> str:
    """Return the group of the `overlay` of a load case; names of similar cases can be equal."""
    return f"overlay {comparison.title}"


def overlay(comparison: SpectralValidation, program: str) -> Drawing:
    """Draw model and reference in one figure: the RAOs of the main channels, or else their spectra.

    `program` names the reference in the legend.
    """
    names = [channel.name for channel in comparison.channels]
    shown = [names.index(name) for name in main_channels([comparison])[:_PANELS]]
    has_raos = comparison.replay.rao is not None
    inputs = "waves and wind" if comparison.replay.rotor_wind_source else "waves"
    of_spectra = f"This is the replay: the model is driven by the recorded {inputs}."
    panel = _rao_panel if has_raos else _spectrum_panel
    return Drawing(
        name=f"validation_{slug(comparison.title)}_overlay",
        group=overlay_group(comparison),
        title=f"{'RAOs' if has_raos else 'Spectra'} in load case {comparison.title}",
        caption=_RAO_CAPTION if has_raos else of_spectra,
        figure=Chart(panels=[panel(comparison, k, program) for k in shown], columns=_COLUMNS),
    )


def phases(comparison: SpectralValidation, program: str) -> Iterator[Drawing]:
    """Yield the phases of the RAOs of the main channels, as far as they are judged."""
    estimate, names = comparison.estimate, [channel.name for channel in comparison.channels]
    panels = []
    for k in map(names.index, main_channels([comparison])):
        bands = [e.frequencies for e in comparison.channels[k].rao_bands if e.quantity == "phase"]
        inside = np.flatnonzero(np.any([in_band(estimate.frequency, b) for b in bands], axis=0))
        if len(inside) < 2:
            continue
        hertz = estimate.frequency[inside]
        model = np.angle(comparison.replay.coherent_rao[inside, k], deg=True)
        recorded = np.angle(estimate.coherent_rao[inside, k], deg=True)
        curves = _lines(hertz, without_jumps(model), without_jumps(recorded), program)
        axes = frequency_axis(hertz[0], hertz[-1]), replace(PHASE, label="")
        panels.append(single_panel(f"{panel_label(names[k])} [deg]", curves, *axes, height=_HEIGHT))
    if panels:
        yield Drawing(
            name=f"validation_{slug(comparison.title)}_phases",
            group=main_group(comparison),
            title=f"Phases of the RAOs in load case {comparison.title}",
            caption="A positive phase leads the wave elevation at the origin. Both phases are"
            " estimated in the same way from the responses to the recorded waves.",
            figure=Chart(panels=panels[:_PANELS], columns=_COLUMNS),
        )


def excerpt(comparison: SpectralValidation, program: str) -> Drawing:
    """Draw the main channels in a part of the first record, beside their replay."""
    histories, names = comparison.histories, [channel.name for channel in comparison.channels]
    shown = histories.time <= histories.time[0] + _EXCERPT * comparison.time_scale
    time = histories.time[shown]
    axis = Axis(low=time[0], high=time[-1], label="Time [s]")
    panels = []
    for k in map(names.index, main_channels([comparison])[:_PANELS]):
        channel = comparison.channels[k]
        unit, factor = display_unit(channel.unit)
        model = factor * (channel.mean + histories.replayed[shown, k])
        recorded = factor * (channel.mean_reference + histories.reference[shown, k])
        title = (
            f"{panel_label(names[k])} [{unit}], correlation {channel.correlation_same_waves:.3f}"
        )
        curves = _lines(time, model, recorded, program)
        values = linear_axis(np.append(model, recorded), zero=False)
        panels.append(single_panel(title, curves, axis, values, width=HALF, height=_HEIGHT))
    return Drawing(
        name=f"validation_{slug(comparison.title)}_histories",
        group=main_group(comparison),
        title=f"Time series in load case {comparison.title}",
        caption=f"These are {np.ptp(time):.0f} s of the first record after its transient, and the"
        " replay. The means and the correlations are those of all records.",
        figure=Chart(panels=panels, columns=2),
    )


def main_group(comparison: Validation) -> str:
    """Return the group of the `phases` and the `excerpt` of a load case."""
    return f"main channels {comparison.title}"


def _lines(x: np.ndarray, model: np.ndarray, reference: np.ndarray, program: str) -> list[Curve]:
    return [
        Curve(x=x, y=model, label=MODEL, colour=SKY, width=3.0),
        Curve(x=x, y=reference, label=program, colour=INK, width=1.0),
    ]


def _points(x: np.ndarray, y: np.ndarray, program: str) -> Curve:
    return Curve(x=x, y=y, label=program, colour=INK, width=7, marker="circle", hollow=True)


def _rao_panel(comparison: SpectralValidation, k: int, program: str) -> Panel:
    """Plot the RAO magnitude of channel k for the model and for the reference `program`."""
    channel = comparison.channels[k]
    unit, factor = display_unit(channel.unit)
    line, bars, points = rao_curves(comparison, k, factor, (MODEL, program), _POINTS)
    axes = frequency_axis(*comparison.band), rao_axis(line, points)
    title = f"{panel_label(channel.name)} [{unit}/m]"
    return single_panel(title, [line, points, bars], *axes, height=_HEIGHT)


def _spectrum_panel(comparison: SpectralValidation, k: int, program: str) -> Panel:
    """Plot the spectrum of channel k for the replay and for the reference `program`."""
    channel, estimate = comparison.channels[k], comparison.estimate
    unit, factor = display_unit(channel.unit)
    inside = (estimate.frequency > 0) & (estimate.frequency <= 1 / comparison.time_scale)
    hertz = estimate.frequency[inside]
    reference = factor**2 * estimate.output_spectrum[inside, k]
    curves = _lines(hertz, factor**2 * comparison.replay.spectrum[inside, k], reference, program)
    axes = frequency_axis(hertz[0], hertz[-1]), log_axis(reference, decades=4.5, headroom=4)
    title = f"{panel_label(channel.name)} [{squared(unit)}/Hz]"
    return single_panel(title, curves, *axes, height=_HEIGHT)


def regular_waves(comparisons: Sequence[Validation], program: str) -> Iterator[Drawing]:
    """Yield the RAOs that the regular waves among some load cases give, if there are any."""
    regular = [c for c in comparisons if isinstance(c, RegularValidation)]
    if regular:
        panels = [_regular_panel(regular, n, program) for n in main_channels(regular)[:_PANELS]]
        yield Drawing(
            name=IN_REGULAR_WAVES,
            group="overlays",
            title="RAOs in regular waves",
            caption="The points are first harmonics. The line is the model with the heading and the"
            f" drag of load case {regular[0].title}.",
            figure=Chart(panels=panels, columns=_COLUMNS),
        )


def _regular_panel(regular: Sequence[RegularValidation], name: str, program: str) -> Panel:
    """Plot the RAO of a channel, with points of model and reference for each regular wave."""
    # This is the index of the channel in each test that has it.
    columns = {
        test: k
        for test in regular
        for k, channel in enumerate(test.channels)
        if channel.name == name
    }
    wave_hertz = np.array([test.wave_omega for test in columns]) / (2 * np.pi)
    model = [
        np.interp(test.wave_omega, test.omega, test.model_raos[:, k]) for test, k in columns.items()
    ]
    recorded = [test.recorded_raos[k] for test, k in columns.items()]

    # Each wave has its own linearised drag. The continuous curve is that of the first.
    first, column = next(iter(columns.items()))
    hertz = first.omega / (2 * np.pi)
    inside = (hertz > wave_hertz.min() / 1.4) & (hertz < wave_hertz.max() * 1.4)

    unit, factor = display_unit(first.channels[column].unit)
    curves = [
        Curve(x=hertz[inside], y=factor * first.model_raos[inside, column], label=MODEL),
        Curve(x=wave_hertz, y=factor * np.array(model), width=4, marker="circle"),
        _points(wave_hertz, factor * np.array(recorded), program),
    ]
    return single_panel(f"{panel_label(name)} [{unit}/m]", curves, "Frequency [Hz]", height=_HEIGHT)


def wind_speeds(study: StudyValidation) -> dict[Validation, float]:
    """Return the mean wind speed [m/s] of each comparison in wind; nothing if they are few."""
    speeds = {c: study.operating_points.named_case(c.case).wind_speed for c in study.comparisons}
    in_wind = {c: speeds[c] for c in sorted(speeds, key=speeds.__getitem__) if speeds[c]}
    return in_wind if len(set(in_wind.values())) >= _FEWEST_WIND_SPEEDS else {}


def over_wind_speed(study: StudyValidation, program: str) -> Iterator[Drawing]:
    """Yield mean, σ and DEL of the main channels over the `wind_speeds`, if there are any."""
    speeds = wind_speeds(study)
    panels = []
    for name in main_channels(list(speeds))[:_PANELS]:
        points = [
            (speed, ch) for c, speed in speeds.items() for ch in c.channels if ch.name == name
        ]
        for quantity, label in (("mean", "mean"), ("std", "σ"), ("equivalent", "DEL")):
            panels.append(_statistic_panel(points, quantity, label, program))
    if panels:
        yield Drawing(
            name=OVER_WIND,
            group="overlays",
            title="Statistics over the wind speed",
            caption="Each point is one load case with all of its seeds. The values of fowtio are"
            " those of the prediction.",
            figure=Chart(panels=panels, columns=_COLUMNS),
        )


def _statistic_panel(
    points: Sequence[tuple[float, ChannelComparison]], quantity: str, label: str, program: str
) -> Panel:
    """Plot a statistic of one channel over the wind speed, for prediction and reference.

    `points` pairs each wind speed with the channel. `quantity` is "mean", "std" or "equivalent".
    """
    speeds = np.array([speed for speed, _ in points])
    channels = [channel for _, channel in points]
    unit, factor = display_unit(channels[0].unit)
    model, reference = (
        factor * np.array([getattr(channel.prediction, name) for channel in channels])
        for name in (quantity, f"{quantity}_reference")
    )
    curves = [
        Curve(x=speeds, y=model, label=MODEL, width=4.5, marker="circle"),
        _points(speeds, reference, program),
    ]
    axis = linear_axis(speeds, zero=False, label="Wind speed [m/s]")
    title = f"{panel_label(channels[0].name)}, {label} [{unit}]"
    return single_panel(title, curves, axis, height=_HEIGHT)
