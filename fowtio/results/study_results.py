"""The main job from Python: build the model of a study, analyse it and check its results."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from numbers import Real
from pathlib import Path
from textwrap import shorten

from fowtio.alerts import ERROR, WARNING, Alert, by_severity, has_errors, with_count
from fowtio.analysis.analyse import iter_results, solve_cases
from fowtio.analysis.load_case import LoadCase, Operation
from fowtio.analysis.load_case_points import OperatingPoints, assemble_model, modal_points
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint, check_cases
from fowtio.analysis.parameters import parameters_of
from fowtio.analysis.results import LoadCaseResult, Results
from fowtio.errors import FowtioError, ModelError, require_type
from fowtio.formats.results import write_netcdf
from fowtio.lazy import pd, xr
from fowtio.progress import Progress, entry_point, prefixed
from fowtio.report.html import alerts_html
from fowtio.report.serialise import plain
from fowtio.results import tables
from fowtio.results.case_result import LabelledResult, field_values
from fowtio.results.checks import (
    input_alerts,
    loads_alerts,
    operating_point_alerts,
    point_alerts,
    table_alerts,
)
from fowtio.results.dataset import response_rows, study_dataset
from fowtio.results.key_figures import governing_figures
from fowtio.results.labelled import Labelled, NaturalModes, Plots, plots_of
from fowtio.results.omitted_physics import (
    OMITTED_PHYSICS,
    OmittedPhysics,
    governing_storms,
    omitted_physics_alerts,
    omitted_physics_table,
)
from fowtio.results.sensitivities import ranked_inputs
from fowtio.results.stored import StoredResult
from fowtio.scratch import ArrayStore
from fowtio.study.building.model import read_model
from fowtio.study.building.variants import variant_models
from fowtio.study.study_file import Study, load
from fowtio_model.dynamics.settings import Settings


@dataclass(frozen=True, eq=False, kw_only=True)
class StudyResults(Results, Labelled):
    """The results of load cases, with alerts, tables and figures.

    `results["storm"]` or `results[0]` is the result of one load case.

    Attributes
    ----------
    model, cases, settings
        The input of the analysis.
    rao, psd : xarray.DataArray
        Those of all load cases, with the further dimension `case`.
    points : tuple of OperatingPoint
        With mean position and natural modes, in ascending order of wind speed.
    case_results : tuple of LabelledResult
        In the order of the load cases. `run_study` omits those with an error among the alerts.
    alerts : tuple of Alert
        What is wrong or doubtful in the model and its results, errors first.
    variants : mapping of str to StudyResults
        Those of the study's table VARIANTS, which `run_study` solves.
    """

    case_results: tuple[LabelledResult, ...]
    alerts: tuple[Alert, ...]
    variants: Mapping[str, StudyResults] = field(default_factory=dict)

    def __repr__(self) -> str:
        names = shorten(", ".join(item.case.name for item in self.case_results), 80)
        severities = [alert.severity for alert in self.alerts]
        alerts = ", ".join(with_count(severities.count(kind), kind) for kind in (ERROR, WARNING))
        return f"<Results of {with_count(len(self), 'load case')} ({names}): {alerts}>"

    @classmethod
    def of(cls, operating_points: OperatingPoints, loads: Iterable[LoadCaseResult]) -> StudyResults:
        """Check and wrap results."""
        alerts = operating_point_alerts(operating_points)
        wrapped = tuple(map(LabelledResult.of, loads))
        return cls(
            model=operating_points.model,
            settings=operating_points.settings,
            cases=operating_points.cases,
            points=operating_points.points,
            case_results=wrapped,
            alerts=tuple(by_severity([*alerts, *loads_alerts(operating_points.model, wrapped)])),
        )

    @property
    def plot(self) -> Plots:
        """Figures of the results: `plot.rao()` and `plot.psd()`."""
        return plots_of(self.case_results)

    @property
    def omitted_physics(self) -> tuple[OmittedPhysics, ...]:
        """The largest tension and offset without and with line dynamics and wave drift.

        If the input omits these, the first use solves up to three severe seas again: the highest,
        and those with the largest tension and the largest offset.
        """
        valid = [item for item in self.case_results if not has_errors(self.alerts, item.case.name)]
        return tuple(filter(None, (item.omitted_physics for item in governing_storms(valid))))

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
        return pd.concat(
            frames, keys=[item.case.name for item in self.case_results], names=["case"]
        )

    def to_xarray(self) -> xr.Dataset:
        """Return everything that the file results.nc holds, in SI units.

        These are transfer functions, spectra and statistics of the load cases, natural modes,
        matrices, hydrodynamic coefficients and moorings. The attributes hold the settings, the
        alerts and `omitted_physics`.
        """
        return with_omitted_physics_alert(self)._solved().assign_attrs(self._further_attributes())

    def _further_attributes(self) -> dict[str, str]:
        return {"omitted_physics": json.dumps(plain(self.omitted_physics))}

    def _solved(self) -> xr.Dataset:
        """Return `to_xarray` without `omitted_physics`, so that no load case is solved again."""
        return study_dataset(self, self.case_results, self.alerts)

    def _repr_html_(self) -> str:
        summary = [tables.summary(self.case_results)] if self.case_results else []
        storms = omitted_physics_table(self.omitted_physics)
        shown = filter(None, [tables.periods_by_point(self), *summary, storms])
        return "\n".join([alerts_html(self.alerts), *(table._repr_html_() for table in shown)])


@entry_point
def analyse(
    model: Model,
    cases: Iterable[LoadCase] | None = None,
    settings: Settings | None = None,
    *,
    progress: Progress | None = None,
) -> StudyResults:
    """Solve each load case about its own operating point, and check the results.

    A result depends only on the model, its load case and the settings. Every load case has a
    result, even an implausible one, so read the `alerts`. In a storm, also read `omitted_physics`.

    Parameters
    ----------
    model : Model
        The floating turbine, from `build`, or a changed copy of it.
    cases : iterable of LoadCase, optional
        By default the load cases of the study from which the model was built.
    settings : Settings, optional
        Numerical settings; by default those of that study.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    StudyResults
        RAOs, spectra and statistics in SI units, by the name or position of the load case.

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
    if cases is None:
        cases = model.source.load_cases if model.source else ()
    if not (cases := tuple(cases)):
        raise ModelError("there are no load cases to analyse; pass a list of fowtio.LoadCase")
    operating_points = assemble_model(model, cases, settings or model.settings)
    return StudyResults.of(operating_points, solve_cases(operating_points))


@entry_point
def run_study(study: Study | str | Path, *, progress: Progress | None = None) -> StudyResults:
    """Analyse a study as `fowtio run` does, which omits the load cases with an error alert.

    Parameters
    ----------
    study : Study, str or Path
        Study to analyse, or its file (.fowt, .fst).
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    StudyResults
        The results of the load cases without an error, and the `alerts` of all load cases.

    Raises
    ------
    FowtioError
        The study cannot be built or solved; see `build` and `analyse`.

    Examples
    --------
    >>> results = fowtio.run_study("my_study/oc4.fowt")
    >>> results.plot.rao("PtfmPitch")
    """
    return solve_study(build(study))


def solve_study(model: StudyModel, store: ArrayStore | None = None) -> StudyResults:
    """Return the results of `run_study`, with those of the study's variants.

    With a `store`, each load case and each operating point is released as soon as it is solved.
    The results are then fit only for being written; see `StoredResult`.
    """
    results = _solve_model(model, store)
    variants = {}
    for name, variant in variant_models(model).items() if results.case_results else ():
        with prefixed(f"variant {name}"):
            try:
                variants[name] = _solve_model(variant, store)
            except FowtioError as error:  # it must not cost the results of the others
                variants[name] = _without_results(variant, error)
    return replace(results, variants=variants)


def _without_results(model: StudyModel, error: FowtioError) -> StudyResults:
    alert = Alert(severity=ERROR, code="variant", message=f"It has no results: {error}")
    return StudyResults(
        model=model, settings=model.settings, cases=(), points=(), case_results=(), alerts=(alert,)
    )


def _solve_model(model: StudyModel, store: ArrayStore | None) -> StudyResults:
    """Solve the load cases of a model, one operating point after another."""
    cases, settings = model.cases, model.settings
    check_cases(model, cases)
    groups: dict[Operation, list[LoadCase]] = {}
    for case in sorted(cases, key=lambda case: case.wind_speed):
        groups.setdefault(case.operation, []).append(case)

    def kept(result: LoadCaseResult) -> LabelledResult:
        labelled = LabelledResult.of(result)
        return labelled if store is None else StoredResult.from_result(labelled, store)

    points: list[OperatingPoint] = []
    by_case: dict[LoadCase, LabelledResult] = {}
    # An error can be known before a load case is solved, or only from its response.
    known = [*table_alerts(model, cases), *input_alerts(model, cases)]
    for number, group in enumerate(groups.values(), start=1):
        with prefixed(f"point {number} of {len(groups)}" if len(groups) > 1 else ""):
            at_point = assemble_model(model, group, settings)
            known += point_alerts(model, group, at_point.points, settings, lowest_wind=not points)
            plausible = [case for case in group if not has_errors(known, case.name)]
            solved = map(kept, iter_results(at_point.with_cases(plausible)))
            by_case |= {result.case: result for result in solved}
        points += at_point.points
        if store is not None:
            points[-1].release()

    every = OperatingPoints(model=model, settings=settings, cases=cases, points=tuple(points))
    results = StudyResults.of(every, [by_case[case] for case in cases if case in by_case])
    valid = tuple(
        item for item in results.case_results if not has_errors(results.alerts, item.case.name)
    )
    return replace(with_omitted_physics_alert(results), case_results=valid)


def with_omitted_physics_alert(results: StudyResults) -> StudyResults:
    """Add the alert that needs further solutions, which `analyse` leaves out to save time."""
    others = (alert for alert in results.alerts if alert.code != OMITTED_PHYSICS)
    too_low = omitted_physics_alerts(results, results.omitted_physics)
    return replace(results, alerts=tuple(by_severity([*others, *too_low])))


def write_study_netcdf(results: StudyResults, path: Path, **attributes: str) -> None:
    """Write `to_xarray` with further `attributes`, and with one load case in memory at a time."""
    loads = results.case_results
    outline = study_dataset(results, loads, results.alerts, outline=True)
    outline = outline.assign_attrs(results._further_attributes() | attributes)
    write_netcdf(path, outline, response_rows(outline, loads))


class StudyModel(Model):
    """A `Model` that was built from a study, and so has load cases and settings."""

    @property
    def cases(self) -> tuple[LoadCase, ...]:
        """The load cases of the study."""
        return self.source.load_cases if self.source else ()

    @property
    def parameters(self) -> pd.DataFrame:
        """The `value`, SI `unit` and `meaning` of the names that `with_value` and `scaled` take."""
        return pd.DataFrame(map(vars, parameters_of(self))).set_index("name")

    @entry_point
    def sensitivities(
        self,
        cases: Iterable[LoadCase] | None = None,
        settings: Settings | None = None,
        *,
        inputs: Sequence[str] | None = None,
        progress: Progress | None = None,
    ) -> pd.DataFrame:
        """Rank inputs by their effect on the key figures, as `run --sensitivities` does.

        Each input is raised by 1 %, or by less if that changes a figure by more than 10 %. A figure
        is taken in the load case that governs it, and a natural period in the first. The results
        are linear, without nonlinear records.

        Parameters
        ----------
        cases, settings, progress
            As in `fowtio.analyse`.
        inputs : sequence of str, optional
            Names that `scaled` takes; by default the main ones that the model has.

        Returns
        -------
        pandas.DataFrame
            The change of each figure in per cent, for one per cent of the input of the row. The
            input with the largest effect comes first. The column `step` has the per cent by which
            it was raised, and `attrs["figures"]` the value, unit and load case of each figure.

        Raises
        ------
        ModelError
            An input is unknown or zero, or a load case of the unchanged model has no result.

        Examples
        --------
        >>> model = fowtio.build("my_study/oc4.fowt")
        >>> model.sensitivities(inputs=["PtfmMass", "UnstrLen"])
        """
        if isinstance(inputs, str):
            raise TypeError(f"inputs is a text, expected a list such as [{inputs!r}]")
        results = analyse(self, cases, (settings or self.settings).linear)
        figures = governing_figures(results)
        return ranked_inputs(self, results.cases, results.settings, figures, inputs).to_pandas()

    def modes(self, wind_speed: float = 0.0) -> NaturalModes:
        """Return the natural modes in operation at a wind speed [m/s], or parked in calm air.

        As in `fowtio modes`, a turbine with its controller is linearised in steady wind.
        """
        require_type("wind_speed", wind_speed, Real, "a number [m/s]")
        (point,) = modal_points(self, [wind_speed]).points
        return NaturalModes(point)


@entry_point
def build(study: Study | str | Path, *, progress: Progress | None = None) -> StudyModel:
    """Read all files that a study names and return its floating turbine as a `Model`.

    Parameters
    ----------
    study : Study, str or Path
        A study, or its file (.fowt, .fst).
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    StudyModel
        An immutable `Model` with the load cases and settings of the study.

    Raises
    ------
    FormatError
        A file cannot be read.
    ModelError, CheckError
        The files describe a turbine that is physically impossible.
    CaseError
        The study file has mistakes; the error lists all of them.

    Examples
    --------
    >>> model = fowtio.build(fowtio.load("my_study/oc4.fowt"))
    """
    require_type("study", study, Study | str | Path, "a study or its file; analyse takes a Model")
    model = read_model(study if isinstance(study, Study) else load(study))
    return StudyModel(**field_values(model))
