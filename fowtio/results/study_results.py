"""The main job: model, responses and loads of a study, and comparisons with other models."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from fowtio.alerts import Alert, by_severity, has_errors
from fowtio.analysis.analyse import StateLoads, channel_loads, solve_states
from fowtio.analysis.assembly import Assembly, build
from fowtio.checks import loads_alerts
from fowtio.progress import accepts_progress
from fowtio.results.direct_comparison import DirectComparison, compare_direct
from fowtio.results.labelled import Labelled
from fowtio.results.rotor_comparison import RotorComparison, compare_flexible_rotor
from fowtio.study.case import Study, load
from fowtio.study.load_cases import LoadCase
from model.describe import brief_repr

if TYPE_CHECKING:
    import xarray as xr


@dataclass(frozen=True, eq=False, kw_only=True)
class StudyResults(Labelled):
    """Results of a study.

    Attributes
    ----------
    loads : tuple of StateLoads
        Results of the states without an error among the alerts.
    alerts : tuple of Alert
        What is wrong or doubtful in the study and its results, errors first.
    flexible_rotor : RotorComparison or None
        Comparison with a rigid rotor, for a study that keeps blades or drivetrain.
    direct_route : DirectComparison or None
        Comparison with a linearisation of the whole system, for a study that names one.
    """

    model: Assembly
    loads: tuple[StateLoads, ...]
    alerts: tuple[Alert, ...]
    flexible_rotor: RotorComparison | None
    direct_route: DirectComparison | None

    __repr__ = brief_repr

    def solved_states(self) -> tuple[StateLoads, ...]:
        """Return the results of every state."""
        return self.loads

    def to_xarray(self) -> xr.Dataset:
        """Return everything that the file results.nc holds, in SI units.

        Returns
        -------
        xarray.Dataset
            Transfer functions, spectra and statistics of the states, natural modes, matrices,
            hydrodynamic coefficients and moorings.
        """
        from fowtio.report.netcdf import to_dataset
        from fowtio.results.dataset import attributes, variables

        return to_dataset(
            variables(self.model, self.loads), attributes(self.model, self.loads, self.alerts)
        )

    def _repr_html_(self) -> str:
        """Return the key figures as HTML, for notebooks."""
        from fowtio.results.tables import natural_periods, summary

        shown = [natural_periods(self.model), *([summary(self.loads)] if self.loads else [])]
        return "\n".join(table._repr_html_() for table in shown)


@accepts_progress
def run_study(case: Study | str | Path, states: Sequence[LoadCase] | None = None) -> StudyResults:
    """Build the model of a study and solve its states.

    Parameters
    ----------
    case : Study, str or Path
        Study to analyse, or its file (.fowt, .fst).
    states : sequence of LoadCase, optional
        Sea and wind in place of those of the study.

    Raises
    ------
    FowtioError
        For input that cannot be used.

    Examples
    --------
    >>> results = fowtio.run_study("my_study/oc4.fowt")
    >>> results.plot.rao("PtfmPitch")
    """
    case = case if isinstance(case, Study) else load(case)
    model = build(case, states=states)
    states = [s for s in model.states if not has_errors(model.alerts, s.name)]
    solved = channel_loads(solve_states(model, states), case.settings.duration)
    alerts = tuple(by_severity([*model.alerts, *loads_alerts(model.model, solved)]))
    loads = tuple(item for item in solved if not has_errors(alerts, item.state.name))
    return StudyResults(
        model=model,
        loads=loads,
        alerts=alerts,
        flexible_rotor=compare_flexible_rotor(model, loads) if loads else None,
        direct_route=compare_direct(model, loads[0]) if case.direct and loads else None,
    )


def check_study(path: str | Path) -> Assembly:
    """Read everything that a study names and build the model at all of its wind speeds.

    Parameters
    ----------
    path : str or Path
        Study file or OpenFAST primary file.

    Returns
    -------
    Model
        At the wind speeds of the turbine in operation and of the linearisations.

    Raises
    ------
    FowtioError
        For input that cannot be used.
    """
    case = load(path)
    if not case.states and not case.linearisations:
        return build(case)
    speeds = {state.wind_speed for state in case.states if state.parked is None} or {0.0}
    speeds |= {entry.wind_speed for entry in case.linearisations}
    return build(case, speeds=sorted(speeds))
