"""Results with labels: datasets of xarray, tables of pandas, figures."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from html import escape
from typing import TYPE_CHECKING

import numpy as np

from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import LoadCaseResult
from fowtio.lazy import pd, xr
from fowtio.report.chart import COLOURS, Chart
from fowtio.report.plot import chart_figure
from fowtio.results.charts import Curves, spectrum_chart, transfer_chart
from fowtio.results.tables import has_wind, main_headings
from fowtio_model.loads.statistics import ESTIMATES, STATISTIC_KEYS, Statistics
from fowtio_model.reuse import cached_property

if TYPE_CHECKING:
    from matplotlib.figure import Figure

    from fowtio.report.plot import GivenAxes

_PER = {"waves": "m", "wind": "(m/s)"}  # the units of the inputs
_DIGITS = "{:.4g}".format
NO_TURBULENCE = "no load case has turbulence, so there is no transfer function to the wind"
_MAX_ROWS = 16  # of a table as text; notebooks show all rows


class ShownAsTable:
    """A result that the console and notebooks show as a table below a heading."""

    def _shown(self) -> tuple[str, pd.DataFrame]:
        raise NotImplementedError

    def __repr__(self) -> str:
        heading, table = self._shown()
        return f"{heading}\n{table.to_string(float_format=_DIGITS, max_rows=_MAX_ROWS)}"

    def _repr_html_(self) -> str:
        heading, table = self._shown()
        return f"<p>{escape(heading)}</p>{table.to_html(float_format=_DIGITS)}"


class StatisticsTable(ShownAsTable, Statistics):
    """The statistics of one load case; `statistics["TwrBsMyt"].std` is one of them."""

    def _shown(self) -> tuple[str, pd.DataFrame]:
        main = ["unit", *(STATISTIC_KEYS[name] for name in ESTIMATES)]
        return f"Statistics of {len(self.names)} channels", statistics_frame(self)[main]


@dataclass(frozen=True, eq=False, repr=False)
class NaturalModes(ShownAsTable):
    """The natural modes at an operating `point`, whose `modes.shape` holds the mode shapes."""

    point: OperatingPoint

    def to_pandas(self) -> pd.DataFrame:
        """Return the undamped `period` [s] and `frequency` [Hz], and the `damping_ratio`, by mode.

        The damping is a fraction of the critical one, and contains no drag.
        """
        modes = self.point.modes
        frequency = pd.Series(modes.frequency / (2 * np.pi), pd.Index(modes.names, name="mode"))
        return pd.DataFrame(
            {"period": 1 / frequency, "frequency": frequency, "damping_ratio": modes.damping_ratio}
        )

    def _shown(self) -> tuple[str, pd.DataFrame]:
        heading = f"Natural modes ({self.point.label}); period in s, frequency in Hz"
        return heading, self.to_pandas()


class Labelled:
    """What the results of one load case and of a whole study have in common."""

    def to_xarray(self) -> xr.Dataset:
        """Return transfer functions, spectra and statistics, with the names of results.nc."""
        raise NotImplementedError

    def _solved(self) -> xr.Dataset:
        """Return the part of `to_xarray` that needs no further analysis."""
        return self.to_xarray()

    @cached_property
    def rao(self) -> xr.DataArray:
        """Complex RAOs over `channel`, `heading` [deg] and `frequency` [Hz].

        They are in the `unit` of each channel per metre of wave amplitude.
        """
        return self._solved().rao.transpose(..., "channel", "heading", "frequency")

    @cached_property
    def psd(self) -> xr.DataArray:
        """One-sided PSDs over `channel` and `frequency` [Hz], in `unit` squared per Hz."""
        return self._solved().psd.transpose(..., "channel", "frequency")


@dataclass(frozen=True, kw_only=True)
class Plots:
    """Figures of results, which notebooks show and `savefig` writes.

    Attributes
    ----------
    waves, wind, spectra : callable
        Return transfer functions to waves and wind, and response spectra, a line for each result.
    """

    waves: Callable[[], Sequence[Curves]]
    wind: Callable[[], Sequence[Curves]]
    spectra: Callable[[], Sequence[Curves]]

    def rao(
        self,
        channels: Sequence[str] | str = (),
        *,
        to: str = "waves",
        over: str = "Hz",
        log: bool = True,
        ax: GivenAxes = None,
    ) -> Figure:
        """Draw magnitude and phase of transfer functions.

        Parameters
        ----------
        channels : sequence of str, or str
            OpenFAST's names, such as "PtfmPitch"; by default the main motions and loads.
        to : str
            "waves" (per metre of amplitude, for the main headings) or "wind" (per m/s).
        over : str
            Horizontal axis: "Hz", "rad/s" or "s" (period).
        ax : matplotlib Axes, or several, optional
            One for the magnitude of each channel, or two for its magnitude and phase.
        """

        if to not in _PER:
            raise ValueError(f"to={to!r}: expected 'waves' or 'wind'")
        chart = transfer_chart(getattr(self, to)(), channels, per=_PER[to], over=over, log=log)
        return _figure(chart, ax)

    def psd(
        self,
        channels: Sequence[str] | str = (),
        *,
        over: str = "Hz",
        log: bool = True,
        ax: GivenAxes = None,
    ) -> Figure:
        """Draw the power spectral densities of the responses.

        Parameters
        ----------
        channels, over, log
            As in `rao`.
        ax : matplotlib Axes, or several, optional
            One for each channel.
        """

        return _figure(spectrum_chart(self.spectra(), channels, over=over, log=log), ax)


def plots_of(loads: Sequence[LoadCaseResult]) -> Plots:
    """Return the figures of the results of load cases."""
    return Plots(
        waves=lambda: wave_transfers(loads),
        wind=lambda: wind_transfers(loads),
        spectra=lambda: response_curves(loads),
    )


def _figure(chart: Chart, ax: GivenAxes) -> Figure:
    return chart_figure(chart, ax)


def statistics_frame(statistics: Statistics) -> pd.DataFrame:
    """Return the statistics of one load case, with a row for each channel."""
    channels = pd.Index(statistics.names, name="channel")
    return pd.DataFrame({"unit": statistics.units, **statistics.columns()}, channels)


def wave_transfers(
    loads: Sequence[LoadCaseResult], among: Sequence[LoadCaseResult] = ()
) -> list[Curves]:
    """Return the RAOs of load cases as curves for a chart, one set per main wave heading.

    The main headings of a load case are those with the most wave energy. The labels name the
    heading only if the headings differ. A load case has the colour of its place `among` all of a
    report, which by default are the `loads`. Its further headings have other dashes.
    """
    among = among or loads
    names = [item.case.name for item in loads]
    degrees = [np.degrees(item.response.excitation.heading) for item in loads]
    shown = [main_headings(item) for item in loads]
    places = [among.index(item) for item in loads]
    return [
        _curves(loads[k], loads[k].channels.to_wave[index], style, label)
        for k, index, style, label in heading_styles(names, degrees, shown, places, len(among))
    ]


def heading_styles(
    names: Sequence[str],
    degrees: Sequence[np.ndarray],
    shown: Sequence[Sequence[int]],
    places: Sequence[int] = (),
    count: int = 0,
) -> Iterator[tuple[int, int, int, str]]:
    """Yield the indices of load case and heading, the style and the label of each RAO curve.

    Each load case has a name, its headings in `degrees`, and the indices of those that are `shown`.
    Its colour is that of its place among `count` load cases, by default among these ones.
    """
    next_dash = len(COLOURS) * math.ceil((count or len(names)) / len(COLOURS))
    headings = {round(degrees[k][index], 3) for k, indices in enumerate(shown) for index in indices}
    for k, place in enumerate(places or range(len(names))):
        for rank, index in enumerate(shown[k]):
            label = f"{names[k]}, {degrees[k][index]:g}°" if len(headings) > 1 else ""
            yield k, index, place + rank * next_dash, label


def wind_transfers(loads: Sequence[LoadCaseResult]) -> list[Curves]:
    """Return the transfer functions to the wind of the load cases that have turbulence.

    Raises
    ------
    ValueError
        No load case has turbulence.
    """

    windy = {k: item for k, item in enumerate(loads) if has_wind(item)}
    if not windy:
        raise ValueError(NO_TURBULENCE)
    return [_curves(item, item.channels.to_wind, style=k) for k, item in windy.items()]


def response_curves(loads: Sequence[LoadCaseResult]) -> list[Curves]:
    """Return the response spectra of load cases."""
    return [_curves(item, item.spectra, style=k) for k, item in enumerate(loads)]


def _curves(item: LoadCaseResult, values: np.ndarray, style: int, label: str = "") -> Curves:
    """Return values (frequencies, channels) of a load case with their labels, for a chart."""
    modes = item.point.modes
    return Curves(
        label=label or item.case.name,
        omega=item.omega,
        names=tuple(item.channels.names),
        units=tuple(item.channels.units),
        values=values.copy(),  # a view would keep the transfer functions to all inputs in memory
        natural=dict(zip(modes.names, map(float, modes.frequency), strict=True)),
        style=style,
        case=item.case.name,
    )
