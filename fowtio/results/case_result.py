"""The result of one load case, as Python's users get it."""

from __future__ import annotations

from dataclasses import fields
from typing import Any

from fowtio.analysis.members import member_stresses
from fowtio.analysis.results import LoadCaseResult
from fowtio.formats.timeseries import TimeSeries
from fowtio.lazy import pd, xr
from fowtio.results import tables
from fowtio.results.dataset import case_dataset
from fowtio.results.labelled import Labelled, Plots, StatisticsTable, plots_of, statistics_frame
from fowtio.results.omitted_physics import OmittedPhysics, measure_omitted_physics
from fowtio.results.simulation import simulated_series
from fowtio_model.loads.statistics import Statistics
from fowtio_model.reuse import cached_property


class LabelledResult(LoadCaseResult, Labelled):
    """The result of one load case, with labelled arrays, tables, figures and time series.

    Attributes
    ----------
    case : LoadCase
    rao, psd : xarray.DataArray
    statistics, resultants
        By channel, as in `statistics["TwrBsMyt"].std` and `resultants["PtfmHeel"].std`.
    point : OperatingPoint
        The equations and the mean position without waves.
    """

    @classmethod
    def of(cls, result: LoadCaseResult) -> LabelledResult:
        """Wrap the result of a load case, unless it is wrapped already."""
        if isinstance(result, cls):
            return result
        values = field_values(result)
        values["all_statistics"] = StatisticsTable(**field_values(result.all_statistics))
        return cls(**values)

    def __repr__(self) -> str:
        return f"<Result of load case {self.case.name!r}: {tables.conditions_label(self.case)}>"

    @property
    def plot(self) -> Plots:
        """Figures of the result: `plot.rao()` and `plot.psd()`."""
        return plots_of([self])

    @cached_property
    def omitted_physics(self) -> OmittedPhysics | None:
        """The largest tension and offset without and with line dynamics and wave drift.

        The first use solves the load case again. The value is None if the input omits neither, or
        the load case has no mooring lines or no natural, irregular sea.
        """
        return measure_omitted_physics(self)

    @cached_property
    def member_stresses(self) -> Statistics | None:
        """The stresses [Pa] at the ends of the tubes of an elastic hull; None without any."""
        return member_stresses(self)

    def to_xarray(self) -> xr.Dataset:
        """Return transfer functions, spectra and statistics, with the names of results.nc."""
        return case_dataset([self]).squeeze("case")

    def to_pandas(self, *, resultants: bool = False) -> pd.DataFrame:
        """Return the statistics in SI units by channel; see `StudyResults.to_pandas`."""
        return statistics_frame(self.all_statistics if resultants else self.statistics)

    def time_series(
        self, duration: float = 3600.0, step: float | None = None, seed: int = 1
    ) -> TimeSeries:
        """Return time series of all channels in random waves and wind; see `fowtio.simulate`."""
        return simulated_series(self, duration, step, seed)

    def _repr_html_(self) -> str:
        return tables.statistics_table(self)._repr_html_()


def field_values(instance: Any) -> dict[str, Any]:
    """Return the fields of a dataclass, from which to make one of a subclass."""
    return {field.name: getattr(instance, field.name) for field in fields(instance)}
