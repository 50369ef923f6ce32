"""Results with labels: datasets of xarray, tables of pandas, figures."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

import numpy as np
import pandas as pd
import xarray as xr

from fowtio.analysis.results import LoadCaseResult
from fowtio.formats.results import to_dataset
from fowtio.report.chart import Chart
from fowtio.results.charts import Curves, spectrum_chart, transfer_chart
from fowtio.results.dataset import case_attributes, case_variables
from fowtio.results.tables import has_wind, main_headings
from model.loads.statistics import ESTIMATES, Statistics

if TYPE_CHECKING:
    from matplotlib.figure import Figure

STATISTIC_KEYS = {
    "mean": "mean",
    "std": "std",
    "maximum": "expected_maximum",
    "minimum": "expected_minimum",
    "skewness": "skewness",
    "kurtosis": "kurtosis",
    "zero_crossing_period": "zero_crossing_period",
    "equivalent": "equivalent_range",
    "exponent": "wohler_exponent",
}


class Labelled:
    """What the results of one load case and of a whole study have in common."""

    def case_results(self) -> Sequence[LoadCaseResult]:
        """Return the results of every load case."""
        raise NotImplementedError

    def to_xarray(self) -> xr.Dataset:
        """Return transfer functions, spectra and statistics as a dataset in SI units.

        Returns
        -------
        xarray.Dataset
            Dimensions state, heading, frequency, channel, dof; names and units are those of the
            file results.nc.

        Examples
        --------
        >>> data = results.to_xarray()
        >>> rao = abs(data.channel_to_wave.sel(channel="PtfmPitch").isel(heading=0))
        """

        loads = self.case_results()
        return to_dataset(case_variables(loads), case_attributes(loads))

    def to_pandas(self, *, resultants: bool = False) -> pd.DataFrame:
        """Return the statistics of every channel in SI units, and optionally of the resultants.

        Returns
        -------
        pandas.DataFrame
            A row for every load case and channel; columns unit, mean, std, expected_maximum,
            expected_minimum, skewness, kurtosis, zero_crossing_period [s], equivalent_range and its
            wohler_exponent. Columns such as std_standard_error hold the sampling errors, which
            are NaN unless `Settings.standard_errors` asks for them.

        Examples
        --------
        >>> results.to_pandas().loc[("white_noise", "PtfmPitch"), "std"]
        """

        keys, rows = [], []
        for item in self.case_results():
            found = item.all_statistics if resultants else item.statistics
            for name, row in channel_statistics(found).items():
                keys.append((item.case.name, name))
                rows.append(row)
        return pd.DataFrame(rows, pd.MultiIndex.from_tuples(keys, names=["state", "channel"]))

    @property
    def plot(self) -> Plots:
        """Figures of the results: `plot.rao()` and `plot.spectrum()`."""
        loads = self.case_results()
        return Plots(
            waves=lambda: wave_transfers(loads),
            wind=lambda: wind_transfers(loads),
            spectra=lambda: response_curves(loads),
        )


class Plots:
    """Figures of results, which notebooks show and `savefig` writes.

    Parameters
    ----------
    waves, wind, spectra : callable
        Return transfer functions to waves and wind, and response spectra, a line for each result.
    """

    def __init__(
        self,
        *,
        waves: Callable[[], Sequence[Curves]],
        wind: Callable[[], Sequence[Curves]],
        spectra: Callable[[], Sequence[Curves]],
    ):
        self._transfers, self._spectra = {"waves": waves, "wind": wind}, spectra

    def rao(
        self,
        channels: Sequence[str] | str = (),
        *,
        to: str = "waves",
        over: str = "Hz",
        log: bool = True,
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
        """

        if to not in self._transfers:
            raise ValueError(f"to={to!r}: expected 'waves' or 'wind'")
        per = {"waves": "m", "wind": "(m/s)"}[to]
        return _figure(transfer_chart(self._transfers[to](), channels, per=per, over=over, log=log))

    def spectrum(
        self, channels: Sequence[str] | str = (), *, over: str = "Hz", log: bool = True
    ) -> Figure:
        """Draw response spectra.

        Parameters
        ----------
        channels, over, log
            As in `rao`.
        """

        return _figure(spectrum_chart(self._spectra(), channels, over=over, log=log))


def _figure(chart: Chart) -> Figure:
    from fowtio.report.plot import chart_figure  # loads matplotlib

    return chart_figure(chart)


def channel_statistics(found: Statistics) -> dict[str, dict[str, str | float]]:
    """Return the statistics of one load case by channel, with the keys of JSON and pandas."""
    values = {key: getattr(found, attribute) for attribute, key in STATISTIC_KEYS.items()}
    for attribute, errors in zip(ESTIMATES, found.standard_error.T, strict=True):
        values[f"{STATISTIC_KEYS[attribute]}_standard_error"] = errors
    return {
        name: {"unit": found.units[k], **{key: float(row[k]) for key, row in values.items()}}
        for k, name in enumerate(found.names)
    }


def wave_transfers(loads: Sequence[LoadCaseResult]) -> list[Curves]:
    """Return the transfer functions of load cases to their main wave headings."""

    headings = {
        (n, k): float(np.degrees(item.response.excitation.heading[k]))
        for n, item in enumerate(loads)
        for k in main_headings(item)
    }
    several = len({round(value, 3) for value in headings.values()}) > 1
    return [
        _curves(
            loads[n],
            loads[n].channels.to_wave[k],
            f"{loads[n].case.name}, {heading:g}°" if several else "",
        )
        for (n, k), heading in headings.items()
    ]


def wind_transfers(loads: Sequence[LoadCaseResult]) -> list[Curves]:
    """Return the transfer functions to the wind of the load cases that have turbulence.

    Raises
    ------
    ValueError
        No load case has turbulence.
    """

    windy = [item for item in loads if has_wind(item)]
    if not windy:
        raise ValueError(
            "no load case has turbulence, so there is no transfer function to the wind"
        )
    return [_curves(item, item.channels.to_wind) for item in windy]


def response_curves(loads: Sequence[LoadCaseResult]) -> list[Curves]:
    """Return the response spectra of load cases."""
    return [_curves(item, item.spectra) for item in loads]


def _curves(item: LoadCaseResult, values: np.ndarray, label: str = "") -> Curves:

    modes = item.point.modes
    return Curves(
        label=label or item.case.name,
        omega=item.omega,
        names=tuple(item.channels.names),
        units=tuple(item.channels.units),
        values=values,
        natural=dict(zip(modes.names, map(float, modes.frequency), strict=True)),
    )
