"""The result of one load case, whether it was solved or loaded."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from fowtio.analysis.operating_point import OperatingPoint
from fowtio.formats.timeseries import TimeSeries
from fowtio.lazy import pd, xr
from fowtio.packing import NOT_STORED
from fowtio.results import tables
from fowtio.results.case_values import CaseValues
from fowtio.results.dataset import case_dataset
from fowtio.results.kept import kept
from fowtio.results.labelled import Labelled, Plots, plots_of
from fowtio.results.model_tables import conditions_label
from fowtio.results.omitted_physics import OmittedPhysics, measure_omitted_physics
from fowtio.results.simulation import simulated_series
from fowtio.results.statistics_table import statistics_frame
from fowtio_model.system.response import Response


@dataclass(frozen=True, eq=False, kw_only=True, repr=False)
class CaseResult(CaseValues, Labelled):
    """The result of one load case, with labelled arrays, tables, figures and time series.

    Saved results lack the model, so their `point`, `response` and `time_series` raise ModelError.

    Attributes
    ----------
    name : str
    case : LoadCase
    rao, psd : xarray.DataArray
    statistics, resultants
        By channel, as in `statistics["TwrBsMyt"].std` and `resultants["PtfmHeel"].std`.
    correction
        None if all statistics are linear. Otherwise its `channels` come from nonlinear records.
    member_stresses
        The statistics of the stresses [Pa] in the tubes of an elastic hull; None without any.
    alerts : tuple of Alert
        Those that concern this load case, errors first.
    """

    read_data: Callable[[], xr.Dataset] | None = field(default=None, metadata=NOT_STORED)

    def __repr__(self) -> str:
        has_case = self.known_solution or "case" in self.known
        conditions = f": {conditions_label(self.case)}" if has_case else ""
        return f"<Result of load case {self.name!r}{conditions}>"

    @property
    def point(self) -> OperatingPoint:
        """The equations and the mean position without waves."""
        return self.solution.point

    @property
    def response(self) -> Response:
        """The motions of the degrees of freedom, and the `convergence` of each linearised force."""
        return self.solution.response

    @property
    def plot(self) -> Plots:
        """Figures of the result: `plot.rao()` and `plot.psd()`."""
        return plots_of([self])

    @kept
    def omitted_physics(self) -> OmittedPhysics | None:
        """The largest tension and offset without and with line dynamics and wave drift.

        The first use solves the load case again. The value is None if the input omits neither, or
        the load case has no mooring lines or no natural, irregular sea. Saved results have it only
        for the severe seas that were solved again.
        """
        if self.known_model is None:
            return None
        (measured,) = measure_omitted_physics(self.model, [self])
        return measured

    def to_xarray(self) -> xr.Dataset:
        """Return transfer functions, spectra and statistics, with the names of results.nc."""
        return self.read_data() if self.read_data else case_dataset([self]).squeeze("case")

    def to_pandas(self, *, resultants: bool = False) -> pd.DataFrame:
        """Return the statistics in SI units by channel; see `StudyResults.to_pandas`."""
        has_resultants = resultants and self.resultants
        return statistics_frame(self.all_statistics if has_resultants else self.statistics)

    def time_series(
        self, duration: float = 3600.0, step: float | None = None, seed: int = 1
    ) -> TimeSeries:
        """Return time series of all channels in random waves and wind; see `fowtio.simulate`."""
        return simulated_series(self.solution, duration, step, seed)

    def _repr_html_(self) -> str:
        is_whole = self.known_model or "case" in self.known
        return (tables.statistics_table(self) if is_whole else self.statistics)._repr_html_()
