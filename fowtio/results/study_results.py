"""The results of a list of load cases, whether they were solved or loaded."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from textwrap import shorten
from typing import Any

from fowtio.alerts import ERROR, WARNING, Alert, by_severity, has_errors, with_count
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import Analysis, OperatingPoints
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import position_of
from fowtio.errors import ModelError
from fowtio.lazy import pd, xr
from fowtio.packing import NOT_STORED
from fowtio.parallel import run_here
from fowtio.report.html import alerts_html
from fowtio.report.provenance import Provenance
from fowtio.report.serialise import plain
from fowtio.results import tables
from fowtio.results.case_result import CaseResult
from fowtio.results.case_values import NO_MODEL
from fowtio.results.dataset import study_dataset
from fowtio.results.description import ModelDescription, describe
from fowtio.results.inputs import analysis_provenance
from fowtio.results.kept import kept
from fowtio.results.labelled import Labelled, Plots, plots_of
from fowtio.results.omitted_physics import (
    OMITTED_PHYSICS,
    OmittedPhysics,
    governing_storms,
    measure_omitted_physics,
    omitted_physics_alerts,
    omitted_physics_table,
)
from fowtio.results.point_result import PointResult, point_results
from fowtio.results.runner import Work
from fowtio.results.statistics_table import StatisticsTable
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.statistics import stack
from fowtio_model.reuse import cached_property


@dataclass(frozen=True, eq=False, kw_only=True)
class StudyResults(Labelled, Analysis):
    """The results of load cases, with alerts, tables and figures.

    `results["storm"]` or `results[0]` is the result of one load case. Saved results lack the model,
    so their `model` and `points` raise ModelError.

    Attributes
    ----------
    model, cases, settings
        The input of the analysis.
    rao, psd : xarray.DataArray
        Those of all load cases, with the further dimension `case`.
    case_results : tuple of CaseResult
        In the order of the load cases, without those that have no solution. `run_study` also omits
        those with an error among the alerts.
    alerts : tuple of Alert
        What is wrong or doubtful in the model and its results, errors first.
    variants : mapping of str to StudyResults
        Those of the study's table VARIANTS, which `run_study` solves.
    """

    case_results: tuple[CaseResult, ...]
    alerts: tuple[Alert, ...]
    variants: Mapping[str, StudyResults] = field(default_factory=dict)
    known: dict[str, Any] = field(default_factory=dict)  # see `kept`
    known_points: OperatingPoints | None = field(default=None, metadata=NOT_STORED)
    read_data: Callable[[], xr.Dataset] | None = field(default=None, metadata=NOT_STORED)

    def __repr__(self) -> str:
        names = shorten(", ".join(self.case_names), 80)
        severities = [alert.severity for alert in self.alerts]
        alerts = ", ".join(with_count(severities.count(kind), kind) for kind in (ERROR, WARNING))
        return f"<Results of {with_count(len(self), 'load case')} ({names}): {alerts}>"

    def __len__(self) -> int:
        return len(self.case_results)

    def __iter__(self) -> Iterator[CaseResult]:
        return iter(self.case_results)

    def __getitem__(self, key: int | str) -> CaseResult:
        if isinstance(key, str) and key not in self.case_names:
            errors = [a.message for a in self.alerts if a.severity == ERROR and key in a.states]
            if errors:
                raise KeyError(f"there is no result of the load case {key!r}. {' '.join(errors)}")
        return self.case_results[position_of(key, self.case_names)]

    @property
    def case_names(self) -> list[str]:
        """The names of the load cases that have a result."""
        return [item.name for item in self.case_results]

    @property
    def analysed(self) -> OperatingPoints:
        """The model with the load cases, the settings and the operating points that are at hand."""
        if self.known_points is None:
            raise ModelError(NO_MODEL)
        return self.known_points

    @property
    def model(self) -> Model:
        """The model that was analysed."""
        return self.analysed.model

    @cached_property
    def points(self) -> tuple[OperatingPoint, ...]:
        """With mean position and natural modes, in ascending order of wind speed."""
        if self.analysed.points:
            return self.analysed.points
        operations = {point.operation for point in self.point_results}
        cases = [case for case in self.cases if case.operation in operations]
        return self.analysed.with_cases(cases).points

    @kept
    def cases(self) -> tuple[LoadCase, ...]:
        """All load cases, including those without a result."""
        return self.analysed.cases

    @kept
    def settings(self) -> Settings:
        """The numerical settings."""
        return self.analysed.settings

    @kept
    def point_results(self) -> tuple[PointResult, ...]:
        """The values of the `points`."""
        return point_results(self.analysed)

    @kept
    def description(self) -> ModelDescription:
        """What a report says about the model."""
        return describe(self.model, self.cases, self.point_results, self.case_results)

    @kept
    def provenance(self) -> Provenance:
        """The input files, the settings and the command."""
        return analysis_provenance(self.analysed)

    @cached_property
    def statistics(self) -> StatisticsTable:
        """Statistics (s, c) of channels and resultants, NaN where a load case lacks a channel."""
        return StatisticsTable.of(stack([item.all_statistics for item in self.case_results]))

    @property
    def plot(self) -> Plots:
        """Figures of the results: `plot.rao()` and `plot.psd()`."""
        return plots_of(self.case_results)

    @kept
    def omitted_physics(self) -> tuple[OmittedPhysics, ...]:
        """The largest tension and offset without and with line dynamics and wave drift.

        If the input omits these, the first use solves up to three severe seas again: the highest,
        and those with the largest tension and the largest offset.
        """
        return tuple(filter(None, (item.omitted_physics for item in self._governing_storms())))

    def _governing_storms(self) -> list[CaseResult]:
        return governing_storms(self.model, [item for item in self if not has_errors(item.alerts)])

    def with_omitted_physics(self, work: Work = Work(run_here)) -> StudyResults:
        """Return the results with the measured effect in the warning on omitted physics."""
        if self.known_points is None:
            return self
        storms = [item for item in self._governing_storms() if "omitted_physics" not in item.known]
        for item, measured in zip(
            storms, measure_omitted_physics(self.model, storms, work), strict=True
        ):
            item.known["omitted_physics"] = measured
        lines = self.case_results[0].upper_tensions if self.case_results else ()
        too_low = omitted_physics_alerts(self.model, self.omitted_physics, lines)
        others = (alert for alert in self.alerts if alert.code != OMITTED_PHYSICS)
        return self.with_alerts(by_severity([*others, *too_low]))

    def with_alerts(self, alerts: Sequence[Alert]) -> StudyResults:
        """Return the results with these alerts, of which each load case gets its own."""
        by_case = defaultdict(list)
        for alert in alerts:
            for name in dict.fromkeys(alert.states or self.case_names):
                by_case[name].append(alert)
        items = tuple(replace(item, alerts=tuple(by_case[item.name])) for item in self)
        return replace(self, case_results=items, alerts=tuple(alerts))

    def to_pandas(self, *, resultants: bool = False) -> pd.DataFrame:
        """Return the statistics in SI units by `case` and `channel`, optionally with resultants.

        The columns are `unit`, `mean`, `std`, `expected_maximum`, `expected_minimum`, `skewness`,
        `kurtosis`, `zero_crossing_period` [s], `equivalent_range` and its `wohler_exponent`.
        Columns such as `std_standard_error` hold the sampling errors of nonlinear records. Those of
        the closed-loop simulation are NaN unless `Settings.standard_errors` asks for them.

        Raises
        ------
        ModelError
            No load case has a result.
        """
        if not self.case_results:
            errors = " ".join(alert.message for alert in self.alerts if alert.severity == ERROR)
            raise ModelError(f"no load case has a result. {errors}".strip())
        frames = [item.to_pandas(resultants=resultants) for item in self.case_results]
        return pd.concat(frames, keys=self.case_names, names=["case"])

    def to_xarray(self) -> xr.Dataset:
        """Return the variables of the file results.nc, in SI units.

        These are transfer functions, spectra and statistics of the load cases, natural modes,
        matrices, hydrodynamic coefficients and moorings. The attributes hold the settings, the
        alerts and `omitted_physics`.
        """
        if self.read_data:
            return self.read_data()
        storms = json.dumps(plain(self.omitted_physics))
        return self.with_omitted_physics().dataset().assign_attrs(omitted_physics=storms)

    def dataset(self, *, outline: bool = False) -> xr.Dataset:
        """Return `to_xarray` without solving anything again; see `case_dataset` for `outline`."""
        if self.read_data:
            return self.read_data()
        provenance = self.provenance.completed()
        return study_dataset(
            self.model, self.point_results, self.case_results, self.alerts, provenance, outline
        )

    def _repr_html_(self) -> str:
        shown = [omitted_physics_table(self.omitted_physics)]
        if self.known_points or "point_results" in self.known:
            summary = tables.summary(self.case_results) if self.case_results else None
            shown = [tables.periods_by_point(self.point_results), summary, *shown]
        html = (table._repr_html_() for table in shown if table)
        return "\n".join([alerts_html(self.alerts), *html])
