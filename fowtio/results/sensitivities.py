"""The effect of each input on the key figures of a study."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.analysis.analyse import analyse
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.analysis.parameters import parameters_of
from fowtio.errors import FowtioError, ModelError
from fowtio.lazy import pd
from fowtio.progress import log, prefixed
from fowtio.results.key_figures import KeyFigure, mode_figures, response_figures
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

    slopes, steps = {}, {}
    for number, name in enumerate(inputs, start=1):
        with prefixed(f"{name}, input {number} of {len(inputs)}"):
            for step in STEPS:
                changes = _changes(model, name, step, needed, settings, figures)
                slopes[name], steps[name] = changes / step, step
                if np.abs(changes).max(initial=0.0) <= LARGEST_CHANGE:
                    break
    ranking = sorted(slopes, key=lambda name: -np.nanmax(np.abs(slopes[name]), initial=0.0))
    return Sensitivities(figures, {name: slopes[name] for name in ranking}, steps)


def _changes(
    model: Model,
    name: str,
    step: float,
    cases: Sequence[LoadCase],
    settings: Settings,
    figures: Mapping[str, KeyFigure],
) -> np.ndarray:
    """Return the changes (figures,) [%] if an input rises by a step [%]; NaN without a result."""
    try:
        results = analyse(model.scaled(name, 1 + step / 100), cases, settings)
        by_case = {r.case.name: mode_figures(r) | response_figures(r) for r in results}
    except (FowtioError, ValueError) as error:  # the modes of an unstable floater raise the latter
        if step == STEPS[-1]:
            log.warning(f"the effect of {name} is unknown: {error}")
        return np.full(len(figures), np.nan)
    ratios = (
        by_case[old.case][label].value / old.value if label in by_case[old.case] else np.nan
        for label, old in figures.items()
    )
    return 100 * (np.fromiter(ratios, float) - 1)
