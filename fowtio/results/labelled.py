"""Results with labels: datasets of xarray, tables of pandas, figures."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

import numpy as np

from fowtio.analysis.operating_point import OperatingPoint
from fowtio.lazy import pd, xr
from fowtio.report.chart import COLOURS, Chart
from fowtio.report.plot import chart_figure
from fowtio.results.case_values import CaseValues
from fowtio.results.charts import Curves, spectrum_chart, transfer_chart
from fowtio.results.statistics_table import ShownAsTable
from fowtio_model.reuse import cached_property

if TYPE_CHECKING:
    from matplotlib.figure import Figure

    from fowtio.report.plot import GivenAxes

_PER = {"waves": "m", "wind": "(m/s)"}  # the units of the inputs
NO_TURBULENCE = "no load case has turbulence, so there is no transfer function to the wind"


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

    def dataset(self) -> xr.Dataset:
        """Return the part of `to_xarray` that needs no further analysis."""
        return self.to_xarray()

    @property
    def data(self) -> xr.Dataset:
        """The dataset of `to_xarray`."""
        return self.to_xarray()

    @cached_property
    def rao(self) -> xr.DataArray:
        """Complex RAOs over `channel`, `heading` [deg] and `frequency` [Hz].

        They are in the `unit` of each channel per metre of wave amplitude.
        """
        return self.dataset().rao.transpose(..., "channel", "heading", "frequency")

    @cached_property
    def psd(self) -> xr.DataArray:
        """One-sided PSDs over `channel` and `frequency` [Hz], in `unit` squared per Hz."""
        return self.dataset().psd.transpose(..., "channel", "frequency")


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


def plots_of(loads: Sequence[CaseValues]) -> Plots:
    """Return the figures of the results of load cases."""
    return Plots(
        waves=lambda: wave_transfers(loads),
        wind=lambda: wind_transfers(loads),
        spectra=lambda: response_curves(loads),
    )


def _figure(chart: Chart, ax: GivenAxes) -> Figure:
    return chart_figure(chart, ax)


def wave_transfers(loads: Sequence[CaseValues], among: Sequence[CaseValues] = ()) -> list[Curves]:
    """Return the RAOs of load cases as curves for a chart, one set per main wave heading.

    The main headings of a load case are those with the most wave energy. The labels name the
    heading only if the headings differ. A load case has the colour of its place `among` all of a
    report, which by default are the `loads`. Its further headings have other dashes.
    """
    among = among or loads
    next_dash = len(COLOURS) * math.ceil(len(among) / len(COLOURS))
    curves, headings = [], set()
    for item in loads:
        spectral = item.spectral
        for rank, index in enumerate(spectral.main_headings):
            degrees = np.degrees(spectral.heading[index])
            headings.add(round(degrees, 3))
            style = among.index(item) + rank * next_dash
            rao = _curves(item, spectral.omega, spectral.to_wave[index], style)
            curves.append(replace(rao, label=f"{item.name}, {degrees:g}°"))
    return curves if len(headings) > 1 else [replace(rao, label=rao.case) for rao in curves]


def wind_transfers(loads: Sequence[CaseValues]) -> list[Curves]:
    """Return the transfer functions to the wind of the load cases that have turbulence.

    Raises
    ------
    ValueError
        No load case has turbulence.
    """
    windy = ((k, item, item.spectral) for k, item in enumerate(loads) if item.has_wind)
    if curves := [_curves(item, arrays.omega, arrays.to_wind, k) for k, item, arrays in windy]:
        return curves
    raise ValueError(NO_TURBULENCE)


def response_curves(loads: Sequence[CaseValues]) -> list[Curves]:
    """Return the response spectra of load cases."""
    every = ((k, item, item.spectral) for k, item in enumerate(loads))
    return [_curves(item, arrays.omega, arrays.total, k) for k, item, arrays in every]


def _curves(item: CaseValues, omega: np.ndarray, values: np.ndarray, style: int) -> Curves:
    """Return values (frequencies, channels) of a load case with their labels, for a chart."""
    return Curves(
        label=item.name,
        omega=omega,
        names=item.statistics.names,
        units=item.statistics.units,
        values=values.copy(),  # a view would keep the transfer functions to all inputs in memory
        natural=item.natural_frequencies,
        style=style,
        case=item.name,
    )
