"""The main job from Python: build the model of a study, analyse it and check its results."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, fields, replace
from functools import cached_property
from pathlib import Path
from typing import Any

import xarray as xr

from fowtio.alerts import Alert, by_severity, has_errors
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import (
    OperatingPoints,
    as_assembly,
    assemble_model,
    cases_at_speeds,
)
from fowtio.analysis.model import Model
from fowtio.analysis.results import LoadCaseResult, Results
from fowtio.errors import ModelError, require_type
from fowtio.formats.results import to_dataset
from fowtio.formats.timeseries import TimeSeries
from fowtio.progress import entry_point
from fowtio.report.html import alerts_html
from fowtio.results import tables
from fowtio.results.checks import assembly_alerts, loads_alerts
from fowtio.results.dataset import attributes, variables
from fowtio.results.histories import synthesised_series
from fowtio.results.labelled import Labelled
from fowtio.study.building.model import build as read_model
from fowtio.study.study_file import Study, load
from model.describe import brief_repr
from model.dynamics.settings import Settings


class LabelledResult(LoadCaseResult, Labelled):
    """The result of one load case, with tables, figures and time series."""

    @classmethod
    def of(cls, result: LoadCaseResult) -> LabelledResult:
        """Wrap the result of a load case."""
        return cls(**{item.name: getattr(result, item.name) for item in fields(result)})

    def case_results(self) -> tuple[LoadCaseResult, ...]:
        """Return this result as a sequence."""
        return (self,)

    def time_series(
        self, duration: float = 3600.0, step: float | None = None, seed: int = 1
    ) -> TimeSeries:
        """Return one realisation of all channels, with OpenFAST's names and units.

        The duration and the time step are in seconds.
        """
        return synthesised_series(self, duration, step, seed)

    def _repr_html_(self) -> str:
        return tables.statistics_table(self)._repr_html_()


@dataclass(frozen=True, eq=False, kw_only=True)
class StudyResults(Results, Labelled):
    """The results of load cases, with alerts, tables and figures.

    `results["storm"]` or `results[0]` is the result of one load case.

    Attributes
    ----------
    model, cases, settings
        The input of the analysis.
    points : tuple of OperatingPoint
        With mean position and natural modes, in ascending order of wind speed.
    loads : tuple of LabelledResult
        In the order of the load cases. `run_study` omits those with an error among the alerts.
    alerts : tuple of Alert
        What is wrong or doubtful in the model and its results, errors first.
    """

    loads: tuple[LabelledResult, ...]
    alerts: tuple[Alert, ...]

    __repr__ = brief_repr

    @classmethod
    def of(
        cls,
        assembly: OperatingPoints,
        loads: Iterable[LoadCaseResult],
        alerts: Sequence[Alert] | None = None,
    ) -> StudyResults:
        """Check and wrap the results of an assembly, whose `assembly_alerts` may be known."""
        alerts = assembly_alerts(assembly) if alerts is None else alerts
        wrapped = tuple(map(LabelledResult.of, loads))
        return cls(
            model=assembly.model,
            settings=assembly.settings,
            cases=assembly.cases,
            points=assembly.points,
            loads=wrapped,
            alerts=tuple(by_severity([*alerts, *loads_alerts(assembly.model, wrapped)])),
        )

    def case_results(self) -> tuple[LoadCaseResult, ...]:
        """Return the result of every load case."""
        return self.loads

    def to_xarray(self) -> xr.Dataset:
        """Return everything that the file results.nc holds, in SI units.

        These are transfer functions, spectra and statistics of the load cases, natural modes,
        matrices, hydrodynamic coefficients and moorings. The attributes hold the settings.
        """
        return to_dataset(variables(self, self.loads), attributes(self, self.loads, self.alerts))

    def _repr_html_(self) -> str:
        summary = [tables.summary(self.loads)] if self.loads else []
        shown = [tables.natural_periods(self, brief=True), *summary]
        return "\n".join([alerts_html(self.alerts), *(table._repr_html_() for table in shown)])


@entry_point
def analyse(
    model: Model, cases: Iterable[LoadCase] | None = None, settings: Settings | None = None
) -> StudyResults:
    """Solve each load case about its own operating point, and check the results.

    A result depends only on the model, its load case and the settings. Every load case has a
    result, even an implausible one, so read the `alerts`.

    Parameters
    ----------
    cases, settings : optional
        The defaults are those of the study from which the model was built.

    Raises
    ------
    CaseError
        The hydrodynamic coefficients do not cover the waves of a load case.
    ModelError
        A load case has no operating point, or its iteration does not converge.

    Examples
    --------
    >>> model = fowtio.build("my_study/oc4.fowt")
    >>> sea = fowtio.SeaState(significant_height=9.0, peak_period=13.0)
    >>> storm = fowtio.LoadCase(name="storm", wind_speed=0.0, turbulence=None, sea=sea)
    >>> results = fowtio.analyse(model, [storm], fowtio.Settings(duration=10800.0))
    >>> results.to_pandas().loc[("storm", "PtfmPitch"), "expected_maximum"]
    """
    require_type("model", model, Model, "the Model that fowtio.build(study) returns")
    require_type("cases", cases, Iterable | None, "a list of fowtio.LoadCase")
    require_type("settings", settings, Settings | None, "fowtio.Settings")
    source = model.source
    if cases is None:
        cases = source.load_cases if source else ()
    if not (cases := tuple(cases)):
        raise ModelError("there are no load cases to analyse; pass a list of fowtio.LoadCase")
    settings = settings or (source.study.settings if source else Settings())
    assembly = assemble_model(model, cases, settings)
    return StudyResults.of(assembly, solve_cases(assembly))


@entry_point
def solve(model: Model, cases: Sequence[LoadCase] | None = None) -> tuple[LabelledResult, ...]:
    """Return the result of each load case: `analyse(model, cases).loads`.

    Examples
    --------
    >>> model = fowtio.build("my_study/oc4.fowt")
    >>> fowtio.solve(model)[0].statistics.std
    """
    return analyse(model, cases).loads


def channel_loads(
    responses: Sequence[LabelledResult], duration: float | None = None
) -> tuple[LabelledResult, ...]:
    """Return results with expected extremes in a duration [s], by default that of their settings.

    The results of `solve` already hold channels, spectra and statistics.

    Examples
    --------
    >>> model = fowtio.build("my_study/oc4.fowt")
    >>> three_hours = fowtio.channel_loads(fowtio.solve(model), duration=10800.0)
    """
    return tuple(
        item
        if duration is None or duration == item.settings.duration
        else analyse(item.model, [item.case], replace(item.settings, duration=duration)).loads[0]
        for item in responses
    )


def collect_results(model: Model, loads: Iterable[LoadCaseResult]) -> StudyResults:
    """Return the results of single load cases as one study.

    Raises
    ------
    ValueError
        There are no results, or they do not all belong to this model and the same settings.
    """
    if not (loads := tuple(loads)):
        raise ValueError("there are no results to write: the study has no load cases")
    if any(item.model is not model or item.settings != loads[0].settings for item in loads):
        raise ValueError("the results must all come from the given model and the same settings")
    points = tuple(item.point for item in loads)
    known = OperatingPoints(model=model, settings=loads[0].settings, cases=(), points=points)
    return StudyResults.of(known.with_cases([item.case for item in loads]), loads)


@entry_point
def run_study(study: Study | str | Path, cases: Sequence[LoadCase] | None = None) -> StudyResults:
    """Analyse a study as `fowtio run` does, which omits the load cases with an error alert.

    Parameters
    ----------
    study : Study, str or Path
        Study to analyse, or its file (.fowt, .fst).
    cases : sequence of LoadCase, optional
        Load cases in place of those of the study.

    Raises
    ------
    FowtioError
        For input that cannot be used.

    Examples
    --------
    >>> results = fowtio.run_study("my_study/oc4.fowt")
    >>> results.plot.rao("PtfmPitch")
    """
    assembly = as_assembly(build(study, cases=cases))
    alerts = assembly_alerts(assembly)
    # An error can be known before a load case is solved, or only from its response.
    plausible = [c for c in assembly.cases if not has_errors(alerts, c.name)]
    results = StudyResults.of(assembly, solve_cases(assembly, plausible), alerts)
    valid = (item for item in results.loads if not has_errors(results.alerts, item.case.name))
    return replace(results, loads=tuple(valid))


class StudyModel(Model):
    """A `Model` with read-only views of its study. They are no part of its value."""

    @cached_property
    def _assembly(self) -> OperatingPoints:
        return as_assembly(self)

    case = property(lambda self: self.source.study)
    deck = property(lambda self: self.source.deck)
    cases = property(lambda self: self.source.load_cases)
    points = property(lambda self: self._assembly.points)
    at = property(lambda self: self._assembly.at)
    at_state = property(lambda self: self._assembly.point_of)
    alerts = property(lambda self: assembly_alerts(self._assembly))


@entry_point
def build(
    study: Study | str | Path,
    *,
    cases: Sequence[LoadCase] | None = None,
    speeds: Sequence[float] | None = None,
    controlled: bool = True,
) -> StudyModel:
    """Read all files that a study names and return its floating turbine as a `Model`.

    Parameters
    ----------
    study : Study, str or Path
        A study, or its file (.fowt, .fst).
    cases, speeds : optional
        Load cases, or wind speeds [m/s], in place of the study's as the default of `analyse`.
    controlled : bool
        False omits the controller of the deck.

    Raises
    ------
    FormatError
        A file cannot be read.
    ModelError, CheckError
        The files describe a turbine that is physically impossible.

    Examples
    --------
    >>> model = fowtio.build(fowtio.load("my_study/oc4.fowt"))
    """
    require_type("study", study, Study | str | Path, "a study or its file; analyse takes a Model")
    study = study if isinstance(study, Study) else load(study)
    model = read_model(study if cases is None else replace(study, cases=tuple(cases)))
    values: dict[str, Any] = {field.name: getattr(model, field.name) for field in fields(model)}
    if speeds is not None and (source := model.source):
        values["source"] = replace(source, load_cases=cases_at_speeds(source.load_cases, speeds))
    if model.closed_loop and not controlled:
        open_loop = tuple(turbine for turbine in model.turbines if not turbine.uses_controller)
        values |= {"controller": None, "turbines": open_loop}
    return StudyModel(**values)
