"""The effect of each input on the key figures of a study."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.parameters import parameters_of
from fowtio.analysis.results import CaseSolution
from fowtio.errors import FowtioError, ModelError
from fowtio.lazy import pd
from fowtio.packing import by_name
from fowtio.parallel import run_here
from fowtio.progress import log
from fowtio.results.case_values import CaseValues
from fowtio.results.key_figures import KeyFigure, mode_figures, response_figures
from fowtio.results.runner import CaseJob, CaseOutcome, Reducer, Work, solve_jobs
from fowtio_model.dynamics.settings import Settings

STEPS = (1.0, 0.1, 0.01)  # % of an input
LARGEST_CHANGE = 10.0  # % of a figure; a step that causes more is too long for a slope
_NEGLIGIBLE = 1e-6  # in SI units; such a figure is rounding noise, as a DEL in still water is
# The counted cycles of a blade scatter by 0.3 % with the smallest change of the rotor speed.
_SCATTERING = "Flapwise blade moment, DEL"
_INPUTS = (
    *("PtfmMass", "PtfmCMzt", "PtfmRIner", "PtfmPIner", "PtfmYIner"),
    *("NacMass", "NacCMxn", "HubMass", "rotor.node_mass", "FlpStff"),
    *("TMassDen", "TwFAStif", "TwSSStif", "tower.damping_ratio"),
    *("AddCLin", "AddBLin", "AddBQuad", "drag.factor", "UnstrLen", "EA", "MassDen"),
    *("AirDens", "PC_GS_KP", "PC_GS_KI", "Fl_Kp"),
)


@dataclass(frozen=True, eq=False)
class Sensitivities:
    """The slopes of the key figures, in per cent for one per cent of an input.

    Attributes
    ----------
    figures : dict of str to KeyFigure
        Of the unchanged model.
    slopes : dict of str to (figures,) array
        By input, in descending order of the largest magnitude; NaN if no step has a result.
    steps : dict of str to float
        By which each input was raised [%].
    """

    figures: Mapping[str, KeyFigure]
    slopes: Mapping[str, np.ndarray]
    steps: Mapping[str, float]

    def to_pandas(self) -> pd.DataFrame:
        """Return the table of `StudyModel.sensitivities`."""
        frame = pd.DataFrame.from_dict(dict(self.slopes), "index", columns=list(self.figures))
        frame.attrs["figures"] = {label: figure._asdict() for label, figure in self.figures.items()}
        return frame.assign(step=pd.Series(self.steps)).rename_axis("input")


def ranked_inputs(
    model: Model,
    cases: Sequence[LoadCase],
    settings: Settings,
    figures: Mapping[str, KeyFigure],
    inputs: Sequence[str] | None = None,
    work: Work = Work(run_here),
) -> Sensitivities:
    """Return the slopes of the `governing_figures` that the load cases have with the settings."""
    if inputs is None:
        values = {item.name: item.value for item in parameters_of(model)}
        inputs = [name for name in _INPUTS if np.any(values.get(name, 0.0))]
    for name in inputs:  # a wrong name must not wait for the others
        model.scaled(name, 1.0)
        if not np.any(model.value(name)):
            raise ModelError(f"{name} is zero, and so is 1 % of it; give it a value in a variant")
    figures = {
        label: figure
        for label, figure in figures.items()
        if figure.value > _NEGLIGIBLE and label != _SCATTERING
    }
    needed = [case for case in cases if any(f.case == case.name for f in figures.values())]

    slopes, steps, pending = {}, {}, list(inputs)
    for step in STEPS:
        jobs = {}
        for name in pending:
            slopes[name], steps[name] = np.full(len(figures), np.nan), step
            try:
                jobs[name] = CaseJob(model.scaled(name, 1 + step / 100), needed, settings, name)
            except FowtioError as error:
                _unknown(name, step, str(error))
        solved = solve_jobs(list(jobs.values()), _ToFigures(implausible=True), work)
        for name, outcomes in zip(jobs, (item.outcomes for item in solved), strict=True):
            slopes[name] = _changes(outcomes, figures) / step
            _unknown(name, step, next((o.failure for o in outcomes if o.failure), ""))
        largest = {name: step * np.abs(slopes[name]).max(initial=0.0) for name in pending}
        pending = [name for name in pending if not largest[name] <= LARGEST_CHANGE]  # or NaN
    ranking = sorted(slopes, key=lambda name: -np.nanmax(np.abs(slopes[name]), initial=0.0))
    return Sensitivities(figures, {name: slopes[name] for name in ranking}, steps)


def _unknown(name: str, step: float, failure: str) -> None:
    """Log a `failure`, if there is one and no shorter step will be tried."""
    if failure and step == STEPS[-1]:
        log.warning(f"the effect of {name} is unknown: {failure}")


@dataclass(frozen=True, kw_only=True)
class _ToFigures(Reducer):
    classes = by_name(KeyFigure)

    def of_point(self, model: Model, point: OperatingPoint) -> None:
        return None

    def of_case(self, solution: CaseSolution, locked: Sequence) -> dict[str, KeyFigure]:
        item = CaseValues.of(solution)
        return mode_figures(item) | response_figures(item)


def _changes(outcomes: Sequence[CaseOutcome], figures: Mapping[str, KeyFigure]) -> np.ndarray:
    """Return the changes (figures,) [%] in the load cases of a changed model; NaN without any."""
    new = {(label, f.case): f.value for o in outcomes for label, f in (o.kept or {}).items()}
    ratios = (new.get((label, old.case), np.nan) / old.value for label, old in figures.items())
    return 100 * (np.fromiter(ratios, float) - 1)
