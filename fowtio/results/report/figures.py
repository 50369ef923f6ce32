"""Figures of a study: transfer functions, spectra, the floater and its coefficients."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

import numpy as np

from fowtio.atomic import slug
from fowtio.report.chart import Axis, Chart, Curve, single_panel
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import (
    MOTIONS,
    ROTOR_LOADS,
    TOWER_BASE,
    channel_label,
    display_unit,
    panel_label,
    worth_drawing,
)
from fowtio.results.case_values import CaseValues
from fowtio.results.charts import Curves, line_styles, spectrum_chart, transfer_chart
from fowtio.results.description import MEMBER_NOTE, member_checks
from fowtio.results.labelled import wave_transfers, wind_transfers
from fowtio.results.members import mode_drawing, utilisation_drawing
from fowtio.results.model_tables import conditions_label
from fowtio.results.report.coefficients import coefficient_drawing
from fowtio.results.scene.drawing import draw_scene
from fowtio.results.scene.of_model import model_scene
from fowtio.results.study_results import StudyResults
from fowtio_model.catalogue import point_channels
from fowtio_model.frequencies import in_band
from fowtio_model.loads.statistics import Statistics

_MAIN = ("PtfmSurge", "PtfmHeave", "PtfmPitch")
_NACELLE = ("NcIMUTAxs", "NcIMUTAys")
_WIND_LOADS = ("PtfmSurge", "PtfmPitch", "PtfmYaw", "TTDspFA", "TwrBsFxt", "TwrBsMyt", "NcIMUTAxs")
_WAVES = "Wave elevation"
_WIND = "Wind at the rotor"
_TOGETHER = 8  # curves in one panel; with more, a figure for every operating point
_PERIODS = 3.0, 35.0  # s, of linear transfer functions


def drawings(loads: Sequence[CaseValues]) -> Iterator[Drawing]:
    """Yield the RAOs and spectra of load cases."""
    tensions = loads[0].upper_tensions
    for where, transfers in _in_waves(loads):
        yield _linear(where, transfers, (*MOTIONS, "TwrBsMyt", "TwrBsMxt", *tensions))
        yield _logarithmic(where, transfers, MOTIONS, "motions")
        yield _logarithmic(where, transfers, (*TOWER_BASE, *_NACELLE, *tensions), "loads")
        for name in loads[0].point_names:
            yield _of_point(name, where, transfers)
    if any(item.has_wind for item in loads):
        yield _rao_wind(loads)
    yield from map(_spectra, loads)


def model_drawings(results: StudyResults) -> Iterator[Drawing]:
    """Yield the floater and its coefficients, and the modes and stresses of an elastic hull."""
    model = results.model
    yield draw_scene(model_scene(model))
    yield coefficient_drawing(model.hydro)
    if model.hull:
        operation = results.point_results[0].operation
        case = next(case for case in results.cases if case.operation == operation)
        yield mode_drawing(results.analysed.point_of(case))
        if members := member_checks(model, results.case_results):
            yield utilisation_drawing(model.hull.frame, members, MEMBER_NOTE)


def _in_waves(loads: Sequence[CaseValues]) -> Iterator[tuple[str, list[Curves]]]:
    """Yield the RAOs for each figure, with the label of their operating point.

    A few RAOs share one figure, whose label is empty.
    """
    if sum(len(item.spectral.main_headings) for item in loads) <= _TOGETHER:
        yield "", wave_transfers(loads)
        return
    groups: dict[str, list[CaseValues]] = {}
    for item in loads:
        groups.setdefault(item.point_label, []).append(item)
    for where, items in groups.items():
        yield where, wave_transfers(items, among=loads)


def _linear(where: str, transfers: Sequence[Curves], channels: Sequence[str]) -> Drawing:
    """Draw the magnitudes of RAOs over the wave period, on linear axes.

    `where` labels the operating point, and may be empty. Negligible channels are omitted.
    """
    period = [2 * np.pi / rao.omega for rao in transfers]
    in_range = [in_band(p, _PERIODS) for p in period]
    size = [_median_magnitude(rao) for rao in transfers]

    styles = line_styles(transfers)
    shortest, longest = _PERIODS
    x = Axis(low=shortest, high=longest, label="Period [s]")
    panels = []
    for name in _shown(transfers[0], channels, _largest(transfers, size)):
        curves = [
            Curve(
                x=p[rows],
                y=np.abs(rao.channel(name)[rows]),
                label=rao.label,
                case=rao.case,
                **style,
            )
            for rao, p, rows, style in zip(transfers, period, in_range, styles, strict=True)
        ]
        panels.append(single_panel(_title(transfers[0], name), curves, x))
    return Drawing(
        name=f"rao_period{_suffix(where)}",
        group="rao",
        title=f"Response amplitude operators{_at(where)}",
        caption="Per metre of wave amplitude over the period of the waves, with the drag "
        "linearised for each load case.",
        figure=Chart(panels=panels),
    )


def _of_point(name: str, where: str, transfers: Sequence[Curves]) -> Drawing:
    """Draw the `_linear` RAOs of a point's displacements, accelerations and relative elevation."""
    displacements, _, accelerations, elevation = point_channels(name)
    return replace(
        _linear(where, transfers, (*displacements, *accelerations, *elevation)),
        name=f"rao_point_{name}{_suffix(where)}",
        title=f"Response amplitude operators of point {name}{_at(where)}",
    )


def _median_magnitude(rao: Curves) -> np.ndarray:
    """Return the median (channels,) over evenly spaced periods, which ignores a narrow peak."""
    omega = 2 * np.pi / np.linspace(*_PERIODS)
    by_channel = [np.interp(omega, rao.omega, magnitude) for magnitude in np.abs(rao.values.T)]
    return np.median(by_channel, axis=1)


def _logarithmic(
    where: str, transfers: Sequence[Curves], channels: Sequence[str], kind: str
) -> Drawing:
    """Return magnitude and phase of channels per metre of wave amplitude.

    `where` labels the operating point, and may be empty. `kind` is "motions" or "loads".
    """
    chart, omitted = _bode(transfers, channels, per="m")
    return Drawing(
        name=f"rao_{kind}{_suffix(where)}",
        group="rao",
        title=f"{kind.capitalize()} in waves, magnitude and phase{_at(where)}",
        caption="Per metre of wave amplitude. Vertical lines: natural frequencies, in grey for "
        f"load case {transfers[0].label} and in colour for the motion shown.{omitted}",
        figure=chart,
    )


def _rao_wind(loads: Sequence[CaseValues]) -> Drawing:
    """Return magnitude and phase of motions and loads per m/s of the wind over the rotor."""
    transfers = wind_transfers(loads)
    first = next(item for item in loads if item.has_wind)
    std = dict(zip(first.statistics.names, first.statistics.std, strict=True))
    tensions = sorted(first.upper_tensions, key=lambda name: -std[name])
    # Of the mooring lines, only the one whose tension varies most is drawn.
    chart, omitted = _bode(transfers, (*_WIND_LOADS, *tensions[:1]), per="(m/s)")
    return Drawing(
        name="rao_wind",
        group="rao",
        title="Motions and loads from wind",
        caption=f"Per m/s of the rotor-effective wind speed.{omitted}",
        figure=chart,
    )


def _at(where: str) -> str:
    return f": {where}" if where else ""


def _suffix(where: str) -> str:
    return f"_{slug(where)}" if where else ""


def _shown(item: Curves | Statistics, channels: Sequence[str], size: np.ndarray) -> list[str]:
    """Return the `channels` that are worth drawing, because they are not negligible.

    `size` is a measure of the response, such as σ, for every channel of `item`. Surge, heave and
    pitch are drawn unless they are zero.
    """
    wanted = [k for k, name in enumerate(item.names) if name in channels]
    names = [item.names[k] for k in wanted]
    units = [item.units[k] for k in wanted]
    visible = worth_drawing(names, units, size[wanted])
    return [
        name
        for k, name in enumerate(names)
        if k in visible or (name in _MAIN and size[wanted[k]] > 1e-12)
    ]


def _largest(transfers: Sequence[Curves], sizes: Sequence[np.ndarray]) -> np.ndarray:
    """Return the maximum size (c,) over all load cases of each channel of the first one."""
    named = [
        dict(zip(t.names, size, strict=True)) for t, size in zip(transfers, sizes, strict=True)
    ]
    return np.array([max(row.get(name, 0.0) for row in named) for name in transfers[0].names])


def _title(item: Curves, name: str) -> str:
    unit = display_unit(item.units[item.names.index(name)])[0]
    return f"{panel_label(name)} [{unit}/m]"


def _bode(transfers: Sequence[Curves], channels: Sequence[str], per: str) -> tuple[Chart, str]:
    """Return magnitudes above phases over frequency, and a sentence on omitted channels.

    `per` is the unit of the input.
    """
    first = transfers[0]
    peaks = [np.abs(t.values).max(axis=0) for t in transfers]
    shown = _shown(first, channels, _largest(transfers, peaks))
    omitted = [channel_label(c).lower() for c in channels if c in first.names and c not in shown]
    note = f" Not drawn, below 2 % of the largest: {', '.join(omitted)}." if omitted else ""
    return transfer_chart(transfers, shown, per=per), note


def _spectra(item: CaseValues) -> Drawing:
    """Return the response spectra of a load case with the parts that waves and wind cause."""
    spectral, channels = item.spectral, item.statistics
    wanted = (*MOTIONS, *_NACELLE, *TOWER_BASE, *item.upper_tensions)
    shown = _shown(channels, wanted, item.statistics.std)

    def part(
        label: str, spectra: np.ndarray, source: str, unit: str, source_psd: np.ndarray
    ) -> Curves:
        """Return the response `spectra` due to waves or wind, as curves for the chart.

        The spectrum of that input, `source_psd`, is added as a channel named `source`.
        """
        return Curves(
            label=label,
            omega=spectral.omega,
            names=(*channels.names, source),
            units=(*channels.units, unit),
            values=np.column_stack([spectra, source_psd]),
        )

    waves = spectral.wave_spectrum.sum(axis=0)
    curves = [part("from waves", spectral.from_waves, _WAVES, "m", waves)]
    if item.has_wind or item.has_rotation:
        curves.append(
            part("from wind and rotation", spectral.from_wind, _WIND, "m/s", spectral.wind_spectrum)
        )
        shown += _shown(channels, ROTOR_LOADS, item.statistics.std)
    causes = [_WAVES, _WIND] if item.has_wind else [_WAVES]
    return Drawing(
        name=f"spectra_{slug(item.name)}",
        group=f"spectra {item.name}",
        title=f"Response spectra: {item.name}",
        caption=f"{conditions_label(item.case)}. One-sided spectra; the parts add up to the total.",
        figure=spectrum_chart(curves, [*causes, *shown]),
    )
