"""What is printed and written for an event: time series, figure, extremes, and the decay."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from itertools import combinations
from math import isclose
from typing import Any

import numpy as np
import scipy

from fowtio.alerts import Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.atomic import safe_name
from fowtio.events import Event, LineFailure, PlatformMotion, Release
from fowtio.export.fmu.omissions import has_waves
from fowtio.formats.openfast.output import write_outb
from fowtio.formats.series.table import write_series_csv
from fowtio.formats.timeseries import TimeSeries
from fowtio.formats.units import channel_unit
from fowtio.report.chart import HALF, Chart, Curve, Panel, linear_axis, single_panel
from fowtio.report.document import Block, Document, Figures, Section
from fowtio.report.drawing import Drawing
from fowtio.report.quantities import panel_label
from fowtio.report.table import ROW, Table, columns
from fowtio.results.simulation import HUB_WIND
from fowtio.simulation.line_failure import failure_peaks
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.mooring.network import MooringSystem
from fowtio_model.timeseries.decay import Decay, free_decay

_FEWEST_PERIODS = 4  # fewer hardly separate linear from quadratic damping
_SAME_PERIOD = 0.01  # relative
_NO_DAMPING = 1e-3  # damping ratio; the fit of a purely quadratic damping leaves less
_DECIMALS = 8  # of curves; the axis of a constant channel would magnify its rounding noise
_OF_FLOATER = ("PtfmSurge", "PtfmPitch", "TwrBsMyt", "NcIMUTAxs")
_OF_ROTOR = (HUB_WIND, "RotSpeed", "BldPitch1", "RtAeroFxh")


def event_document(
    event: Event,
    case: LoadCase,
    series: TimeSeries,
    seed: int,
    alerts: Sequence[Alert] = (),
    mooring: MooringSystem | None = None,
) -> Document:
    """Return the report of a time series that begins with an event, from any program.

    A line failure needs the intact `mooring`.
    """
    released = list(event.offsets) if isinstance(event, Release) else []
    stem = "_".join([event.name, *released, safe_name(case.name)])
    peaks = None
    if isinstance(event, LineFailure):
        assert mooring is not None
        peaks = failure_peaks(event, mooring, series)
        stem = f"{event.name}_{event.line}_{safe_name(case.name)}"
    if has_waves(case):
        stem += f"_seed{seed}"
    wind = f"steady wind of {case.wind_speed:g} m/s" if case.wind_speed else "calm air"
    water = f"the waves of load case {case.name}" if has_waves(case) else "still water"
    title = f"{event.name.replace('_', ' ').capitalize()}, starting in {wind} and {water}"

    moved = released
    if isinstance(event, PlatformMotion):
        moved, title = event.dofs, f"Prescribed {', '.join(event.dofs)} in {wind}"

    # The summary and the figure show the released or prescribed motions and the main channels.
    wanted = [MOTION_CHANNELS[dof][0] for dof in moved]
    wanted += peaks.channels if peaks else []
    wanted += [*_OF_ROTOR, *_OF_FLOATER] if case.wind_speed else _OF_FLOATER
    shown = [name for name in dict.fromkeys(wanted) if name in series.names]
    # A free decay can be fitted in still water only.
    decays, decay_blocks = _decays(series, [] if has_waves(case) else released)
    findings = [*decay_blocks, *(peaks.sentences() if peaks else [])]
    chart = Chart(panels=[_channel_panel(series, name) for name in shown], columns=2)
    drawing = Drawing(name=stem, group="event", title="Time series", caption=title, figure=chart)
    all_extremes = _extremes_table(series, series.names)
    return Document(
        title=title,
        name=stem,
        alerts=alerts,
        summary=[*findings, _extremes_table(series, shown)],
        details=[all_extremes],
        sections=[Section(title, [Figures(group="event"), *findings, all_extremes])],
        drawings=lambda: [drawing],
        attachments={
            f"{stem}.csv": partial(write_series_csv, series),
            f"{stem}.outb": partial(write_outb, series),
        },
        data={
            "load_case": case.name,
            "event": event.name,
            "extremes": {
                name: _extremes(series, name, _to_si(series, name)) for name in series.names
            },
            "decays": decays,
        }
        | ({"line_failure": peaks.data()} if peaks else {}),
    )


def time_panel(title: str, curves: Sequence[Curve]) -> Panel:
    """Return curves over time, on an axis that need not include zero."""
    axis = linear_axis(np.concatenate([curve.y for curve in curves]), zero=False)
    return single_panel(title, curves, "Time [s]", axis, width=HALF, height=110)


def _channel_panel(series: TimeSeries, name: str) -> Panel:
    quantity = "Wind speed" if name == HUB_WIND else panel_label(name)
    curve = Curve(x=series.time, y=series.channel(name).round(_DECIMALS))
    return time_panel(f"{quantity} [{series.unit(name)}]", [curve])


def _to_si(series: TimeSeries, name: str) -> float:
    known = channel_unit(series.unit(name))
    return known[1] if known else 1.0


def _extremes(series: TimeSeries, name: str, factor: float = 1.0) -> dict[str, float]:
    """Return the first value and the extremes of a channel times a factor, with their times [s]."""
    values = factor * series.channel(name).astype(float)
    return {
        "start": values[0],
        "minimum": values.min(),
        "time_of_minimum": series.time[values.argmin()],
        "maximum": values.max(),
        "time_of_maximum": series.time[values.argmax()],
    }


def _extremes_table(series: TimeSeries, names: Sequence[str]) -> Table:
    heads = columns(
        f"Channel | Unit | Start [{ROW}] | Minimum [{ROW}] | at [s:.1f]",
        f"Maximum [{ROW}] | at [s:.1f]",
    )
    rows = tuple((name, series.unit(name), *_extremes(series, name).values()) for name in names)
    return Table(name="extremes", title="Extremes", columns=heads, rows=rows)


def _decays(series: TimeSeries, dofs: Sequence[str]) -> tuple[Mapping[str, Any], list[Block]]:
    """Fit period and damping to the free decay of each of the released `dofs`.

    Returns the successful fits by DOF, in SI units, and the sentences of the report, which give
    each fit or say why there is none.
    """
    fits = {}
    sentences: list[Block] = []
    for dof in dofs:
        name, _ = MOTION_CHANNELS[dof]
        step = series.time[1]  # the series begins at time zero
        hertz, density = scipy.signal.periodogram(series.channel(name), fs=1 / step)
        period_guess = 1 / hertz[1 + density[1:].argmax()]  # the highest peak above 0 Hz
        try:
            decay = free_decay(series.time, series.channel(name), period_guess)
            defect = decay.defect
            if series.time[-1] < _FEWEST_PERIODS * decay.period:
                defect = f"the duration is less than {_FEWEST_PERIODS} periods"
        except ValueError as error:
            defect = str(error)
        if defect:
            sentences.append(f"The period and damping of {dof} are not given: {defect}.")
            continue
        fits[dof] = {
            "period_s": decay.period,
            "linear_damping": decay.linear,
            "quadratic_damping": decay.quadratic / _to_si(series, name),
        }
        sentences.append(_decay_text(dof, decay, series.unit(name)))

    for (first, first_fit), (second, second_fit) in combinations(fits.items(), 2):
        if isclose(first_fit["period_s"], second_fit["period_s"], rel_tol=_SAME_PERIOD):
            sentences.append(f"The equal periods of {first} and {second} may be those of one mode.")
    return fits, sentences


def _decay_text(dof: str, decay: Decay, unit: str) -> str:
    """Describe the period and damping of a free decay, whose amplitudes are in `unit`."""
    first, last = 100 * decay.damping([decay.start, decay.end])
    text = (
        f"The period of {dof} is {decay.period:.4g} s. Its damping ratio is"
        f" {100 * decay.linear:z.2f} % (linear), plus {100 * decay.quadratic:z.2f} % per"
        f" {unit} of amplitude (quadratic). This gives {first:.2f} % at {decay.start:.3g} {unit}"
        f" and {last:.2f} % at {decay.end:.3g} {unit}."
    )
    if decay.linear < -_NO_DAMPING:
        text += (
            " The linear part is negative, so the fit holds only between these amplitudes. A"
            " controller can cause this, or the drag of another mode that the release has excited."
        )
    return text
