"""The main job from Python: build the model of a study, analyse it and check its results."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import fields, replace
from numbers import Real
from pathlib import Path

from fowtio.alerts import by_severity, first_few
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import modal_points
from fowtio.analysis.model import Model
from fowtio.analysis.parameters import parameters_of
from fowtio.errors import ModelError, require_type
from fowtio.lazy import pd
from fowtio.parallel import run_here, workers
from fowtio.progress import Progress, entry_point, log
from fowtio.results.collect import Keep, collect_results, solve_study
from fowtio.results.key_figures import governing_figures
from fowtio.results.labelled import NaturalModes
from fowtio.results.omitted_physics import severe_seas, unmeasured_alerts
from fowtio.results.runner import FAILED, CaseJob, Work
from fowtio.results.sensitivities import ranked_inputs
from fowtio.results.study_results import StudyResults
from fowtio.study.building.model import read_model
from fowtio.study.study_file import Study, load
from fowtio_model.dynamics.settings import Settings

_TO_MEASURE = "The attribute omitted_physics solves them again, and gives both values."


@entry_point
def analyse(
    model: Model,
    cases: Iterable[LoadCase] | None = None,
    settings: Settings | None = None,
    *,
    jobs: int | None = 1,
    cluster: str | None = None,
    progress: Progress | None = None,
) -> StudyResults:
    """Solve each load case about its own operating point, and check the results.

    A result depends only on the model, its load case and the settings. Read the `alerts`: an
    implausible load case has a result too, whereas one without a solution has only an error there.

    Parameters
    ----------
    model : Model
        The floating turbine, from `build`, or a changed copy of it.
    cases : iterable of LoadCase, optional
        By default the load cases of the study from which the model was built.
    settings : Settings, optional
        Numerical settings; by default those of that study.
    jobs : int or None
        The number of processes; with None, all cores are used if that saves time.
    cluster : str, optional
        The address of a Dask scheduler, whose workers are used instead.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    StudyResults
        RAOs, spectra and statistics in SI units, by the name or position of the load case.

    Raises
    ------
    CaseError
        The hydrodynamic coefficients do not cover the waves, and no load case has a solution.
    ModelError
        No load case has an operating point and an iteration that converges.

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
    for case in cases:
        require_type("a load case", case, LoadCase, "fowtio.LoadCase")
    job = CaseJob(model, cases, settings or model.settings)
    with _working(jobs, cluster) as (work, keep):
        (results,) = collect_results([job], replace(keep, implausible=True), work)

    if failed := [repr(a.states[0]) for a in results.alerts if a.code == FAILED]:
        log.warning(f"there is no result of {first_few(failed)}; the alerts say why")
    too_low = unmeasured_alerts(model, severe_seas(model, results.case_results), _TO_MEASURE)
    return results.with_alerts(by_severity([*results.alerts, *too_low]))


@contextmanager
def _working(jobs: int | None, cluster: str | None) -> Iterator[tuple[Work, Keep]]:
    """Yield where load cases are solved. Their equations are too large to leave a process."""
    if jobs == 1 and cluster is None:
        yield Work(run_here), Keep(solutions=True)
    else:
        with workers(jobs, cluster) as run:
            yield Work(run), Keep()


@entry_point
def run_study(
    study: Study | str | Path,
    *,
    jobs: int | None = 1,
    cluster: str | None = None,
    progress: Progress | None = None,
) -> StudyResults:
    """Analyse a study as `fowtio run` does, which omits the load cases with an error alert.

    Parameters
    ----------
    study : Study, str or Path
        Study to analyse, or its file (.fowt, .fst).
    jobs, cluster, progress
        As in `analyse`.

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
    model = build(study)
    with _working(jobs, cluster) as (work, keep):
        return solve_study(model, keep, work)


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
            An input is unknown or zero, or no load case of the unchanged model has a result.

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
    return StudyModel(**{item.name: getattr(model, item.name) for item in fields(model)})
