"""What design loads keep of each load case, so that thousands fit into the memory."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import reduce

from fowtio.alerts import Alert, has_errors, require_plausible
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.members import member_stresses
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.lifetime.load_cases import is_extrapolated, within_turbine_data
from fowtio.lifetime.moorings.line_loads import (
    MooringExtremes,
    MooringLoads,
    TensionCycles,
    mooring_loads,
)
from fowtio.lifetime.response_to_seas import Gains, gains
from fowtio.lifetime.sections import contemporaneous_loads, of_any_blade
from fowtio.packing import by_name
from fowtio.results.checks import merged, note_alerts
from fowtio.results.runner import CaseJob, CaseOutcome, Reducer, Work, solve_jobs
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.contemporaneous import Contemporaneous
from fowtio_model.loads.statistics import Statistics


@dataclass(frozen=True, eq=False)
class Row:
    """The design loads of one load case, or else the reason of its `failure`."""

    statistics: Statistics | None = None
    moorings: MooringLoads | None = None
    alerts: tuple[Alert, ...] = ()
    failure: str = ""
    gains: Gains | None = None
    members: Statistics | None = None
    contemporaneous: Contemporaneous | None = None


@dataclass(frozen=True, kw_only=True)
class _ToRows(Reducer):
    """Reduces a solution to a `Row`; see `solve_rows` for the fields."""

    ropes: Sequence[int] | None
    with_gains: bool
    classes = by_name(
        *(Row, Statistics, Gains, ConstantMatrices, Contemporaneous),
        *(MooringLoads, MooringExtremes, TensionCycles),
    )

    def of_point(self, model: Model, point: OperatingPoint) -> None:
        return None

    def of_locked(self, case: LoadCase, solution: CaseSolution) -> Contemporaneous | None:
        return of_any_blade(solution) if case.safety else None

    def of_case(self, solution: CaseSolution, locked: Sequence[Contemporaneous | None]) -> Row:
        row = self._row(solution)
        if not (solution.case.safety or is_extrapolated(solution.case)):
            return row
        # Load cases for ultimate loads also keep the values of all channels at the extremes of
        # each, as an envelope over the positions of a locked rotor.
        candidates = list(filter(None, locked))
        if solution.correction or not candidates:  # the locked rotors are linear
            candidates = [contemporaneous_loads(solution)]
        return replace(row, contemporaneous=reduce(Contemporaneous.envelope_with, candidates))

    def of_shutdowns(self, job: CaseJob) -> Iterator[CaseOutcome]:
        from fowtio.lifetime.shutdowns import shutdown_loads, with_excursion  # loads the FMU export

        for solution, contemporaneous, alerts in shutdown_loads(job.model, job.cases, job.settings):
            row = self._row(solution)
            # `contemporaneous` has all channels at the extremes of each during the shutdown. Its
            # extreme positions give the envelope of the platform's excursion.
            moorings = row.moorings and with_excursion(row.moorings, contemporaneous)
            row = replace(row, moorings=moorings, contemporaneous=contemporaneous)
            yield CaseOutcome(row, after=alerts)

    def _row(self, solution: CaseSolution) -> Row:
        is_moored = self.ropes is not None and solution.model.mooring is not None
        return Row(
            statistics=solution.all_statistics,
            moorings=mooring_loads(solution, self.ropes or ()) if is_moored else None,
            gains=gains(solution) if self.with_gains else None,
            members=member_stresses(solution),
        )


def solve_rows(
    model: Model,
    cases: Sequence[LoadCase],
    settings: Settings,
    ropes: Sequence[int] | None = None,
    work: Work | None = None,
    *,
    with_gains: bool = False,
) -> list[Row]:
    """Solve load cases, and return for each a `Row` with its statistics or its failure.

    Wind speeds are limited to the range of the turbine data. `ropes` are the indices of the fibre
    ropes, or None to omit the mooring loads. `work` runs the tasks and may store their results.
    `with_gains` keeps the `Gains` for interpolation, about 0.3 MB or twenty times the rest of a
    row.

    Raises
    ------
    CheckError
        An error concerns the model as a whole.
    """
    cases, _ = within_turbine_data(model, cases)
    reducer = _ToRows(ropes=ropes, with_gains=with_gains)
    (solved,) = solve_jobs([CaseJob(model, cases, settings)], reducer, work or Work())

    rows = {}
    distinct: dict[Alert, Alert] = {}  # equal alerts of many rows share one object
    for indices, point in solved.points:
        found = merged([*point.alerts, *(a for outcome in point.outcomes for a in outcome.before)])
        # The first row carries the alerts of the point, except errors that have failed a load case.
        shared = [alert for alert in found if not (alert.states and has_errors([alert]))]
        shared += note_alerts(model, [cases[k] for k in indices], point.notes)
        for k, outcome in zip(indices, point.outcomes, strict=True):
            errors = [str(alert) for alert in found if has_errors([alert], cases[k].name)]
            errors += (alert.message for alert in outcome.after if has_errors([alert]))
            row = outcome.kept or Row(failure=outcome.failure or " ".join(errors))
            alerts = (*shared, *outcome.after) if k == indices[0] else outcome.after
            rows[k] = replace(row, alerts=tuple(distinct.setdefault(a, a) for a in alerts))
    # An alert that names no load cases (`states`) concerns the whole model.
    require_plausible(alert for alert in distinct if not alert.states)
    return [rows[k] for k in range(len(cases))]
