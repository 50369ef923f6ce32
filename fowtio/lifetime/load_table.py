"""Statistics and alerts of a long table of load cases, without their transfer functions."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

import numpy as np

from fowtio.alerts import ERROR, INFO, Alert, require_plausible, with_count
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.errors import ModelError
from fowtio.lifetime.moorings.line_loads import MooringLoads
from fowtio.lifetime.streaming import Row, solve_rows
from fowtio.results.checks import input_alerts, table_alerts
from fowtio.results.runner import Work
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.contemporaneous import Contemporaneous
from fowtio_model.loads.resultants import BASE_MOMENT, directional_dels
from fowtio_model.loads.statistics import Statistics, stack
from fowtio_model.reuse import cached_property

MAX_REASONS = 10  # in one message


class Failure(NamedTuple):
    """A load case without a result, and the reason."""

    case: LoadCase
    reason: str


@dataclass(frozen=True, eq=False, kw_only=True)
class LoadTable:
    """What the analysis of s load cases leaves when the responses are discarded.

    Attributes
    ----------
    statistics : Statistics
        Arrays (s, c) of the channels and resultants that all load cases have.
    alerts : tuple of Alert
        Those that `run` gives for these load cases.
    moorings : tuple of MooringLoads
        One for each load case; empty unless they were asked for.
    members : Statistics or None
        Arrays (s, p) of the stresses in the tubes of an elastic hull.
    contemporaneous : mapping of LoadCase to Contemporaneous
        The section loads of the load cases that count for extremes.
    failed : tuple of Failure
        Further load cases, which have no result.
    """

    model: Model
    settings: Settings
    cases: tuple[LoadCase, ...]
    statistics: Statistics
    alerts: tuple[Alert, ...] = ()
    moorings: tuple[MooringLoads, ...] = ()
    members: Statistics | None = None
    contemporaneous: Mapping[LoadCase, Contemporaneous] = field(default_factory=dict)
    failed: tuple[Failure, ...] = ()

    __repr__ = brief_repr

    @property
    def all_cases(self) -> list[LoadCase]:
        """The load cases with a result, followed by those that failed."""
        return [*self.cases, *(failure.case for failure in self.failed)]

    @property
    def has_design_cases(self) -> bool:
        """Whether a load case has a safety factor. All load cases then count for the extremes."""
        return any(case.safety for case in self.cases)

    @cached_property
    def corrected(self) -> dict[LoadCase, tuple[str, ...]]:
        """The load cases beyond the linear range, with the channels that nonlinear records gave."""
        alerts = (alert for alert in self.alerts if alert.code == "corrected")
        channels = {name: alert.channels for alert in alerts for name in alert.states}
        return {case: channels[case.name] for case in self.cases if case.name in channels}

    @cached_property
    def year(self) -> float:
        """Hours of a year, or of all load cases if they have more."""
        return max(HOURS_PER_YEAR, sum(case.hours for case in self.all_cases))

    @property
    def hours(self) -> np.ndarray:
        """Hours (s,) of the load cases in a year."""
        return np.array([case.hours for case in self.cases])

    @property
    def probability(self) -> np.ndarray:
        """Fractions (s,) of the time."""
        return self.hours / self.year

    def doubt(self) -> str:
        """Return a sentence on the failed load cases; empty without any."""
        if not (cases := [failure.case for failure in self.failed]):
            return ""
        percent = 100 * sum(case.hours for case in cases) / self.year
        share = f", with a probability of {percent:.3g} %" if percent else ""
        return f"There is no result for {with_count(len(cases), 'load case')}{share}."

    @property
    def failure_alerts(self) -> list[Alert]:
        """The error that lists the failed load cases; empty without any."""
        if not self.failed:
            return []
        alert = Alert(
            severity=ERROR,
            code="failed_load_case",
            message=f"{self.doubt()} DELs and extremes lack these loads. {self.failed[0].reason}",
            remedy="The table of failed load cases gives every reason.",
            states=tuple(failure.case.name for failure in self.failed),
        )
        return [alert]

    @property
    def tower(self) -> np.ndarray:
        """Cross-spectral moments (s, 4, 2, 2) of the tower-base moments about x and y."""
        return self.statistics.cross_moments[BASE_MOMENT]

    @cached_property
    def relative_damage(self) -> np.ndarray:
        """Hours times DEL to the power of the Wöhler exponent, (load cases, channels).

        Damage accumulates at fixed points of a section. A resultant therefore has one direction for
        all load cases, that with the largest sum.
        """
        statistics, hours = self.statistics, self.hours[:, None]
        damage = hours * statistics.equivalent_range**statistics.exponent
        for name in statistics.cross_moments:  # the resultants
            by_direction = hours * self.dels(name) ** statistics.exponent[statistics.index(name)]
            damage[:, statistics.index(name)] = by_direction[:, by_direction.sum(axis=0).argmax()]
        return damage

    def dels(self, name: str, step: int = 1) -> np.ndarray:
        """Return the DELs (load cases, directions) of a resultant in every `step`-th direction.

        A resultant is a load with two components, such as the tower-base bending moment, which is
        projected on each direction. Any other channel has a single column.
        """
        statistics = self.statistics
        channel = statistics.index(name)
        if name not in statistics.cross_moments:
            return statistics.equivalent_range[:, [channel]]
        dels = directional_dels(
            statistics.cross_moments[name],
            statistics.exponent[channel],
            statistics.vector_factors[name],
            statistics.nonlinearity[:, [channel]],
        )
        return dels[:, ::step]

    def with_loads_at_extremes(self, case: LoadCase, row: Row) -> LoadTable:
        """Return the table with a load case's contemporaneous loads and mooring extremes."""
        moorings, index = list(self.moorings), self.cases.index(case)
        if row.moorings:
            moorings[index] = replace(moorings[index], extremes=row.moorings.extremes)
        added = {case: row.contemporaneous} if row.contemporaneous else {}
        contemporaneous = {**self.contemporaneous, **added}
        return replace(self, moorings=tuple(moorings), contemporaneous=contemporaneous)

    def take(self, keep: Callable[[LoadCase], bool]) -> LoadTable:
        """Return a table with only those solved load cases for which `keep` is true."""
        rows = [k for k, case in enumerate(self.cases) if keep(case)]
        return replace(
            self,
            cases=tuple(self.cases[k] for k in rows),
            statistics=self.statistics.take(rows),
            moorings=tuple(self.moorings[k] for k in rows if self.moorings),
            members=self.members and self.members.take(rows),
        )


def load_table(
    model: Model,
    cases: Sequence[LoadCase],
    settings: Settings,
    ropes: Sequence[int] | None = None,
    work: Work | None = None,
    further: Callable[[LoadTable], Sequence[LoadCase]] | None = None,
) -> LoadTable:
    """Analyse load cases as `analyse` does, with one operating point in memory at a time.

    With `ropes`, the indices of the fibre ropes, the table has what the mooring checks need.
    `further` returns the load cases that are to follow, given the results of the first ones.

    Raises
    ------
    ModelError
        No load case has a result.
    CheckError
        The model is implausible.
    """
    require_plausible(table_alerts(model, cases))
    rows = solve_rows(model, cases, settings, ropes, work)
    table = table_of_rows(model, cases, settings, rows)
    if not (further and (added := further(table))):
        return table
    rows += solve_rows(model, added, settings, ropes, work)
    return table_of_rows(model, [*cases, *added], settings, rows)


def table_of_rows(
    model: Model, cases: Sequence[LoadCase], settings: Settings, rows: Sequence[Row]
) -> LoadTable:
    """Collect the results (`rows`) of load cases in a table; raise ModelError if all failed."""
    pairs = list(zip(cases, rows, strict=True))
    failed = tuple(Failure(case, row.failure) for case, row in pairs if row.statistics is None)
    solved = [row.statistics for row in rows if row.statistics is not None]
    if not solved:
        reasons = list(dict.fromkeys(failure.reason for failure in failed))
        more = [f"and {len(reasons) - MAX_REASONS} more"] if len(reasons) > MAX_REASONS else []
        raise ModelError("\n".join([*reasons[:MAX_REASONS], *more]))

    alerts = [*table_alerts(model, cases), *(alert for row in rows for alert in row.alerts)]
    alerts += input_alerts(model, cases)

    # Keep only the channels that every load case has.
    statistics = stack(solved)
    channel_sets = {case_statistics.names for case_statistics in solved}
    common = [
        name for name in statistics.names if all(name in channels for channels in channel_sets)
    ]
    partial = [name for name in statistics.names if name not in common]
    if partial:
        text = (
            f"There are no design loads for {', '.join(partial)}, because some load cases lack"
            " these channels."
        )
        alerts.append(Alert(severity=INFO, code="assumption", message=text))
    members = [row.members for row in rows if row.members]
    return LoadTable(
        model=model,
        settings=settings,
        cases=tuple(case for case, row in pairs if row.statistics is not None),
        statistics=statistics.select(common),
        alerts=tuple(dict.fromkeys(alerts)),
        moorings=tuple(row.moorings for row in rows if row.moorings),
        members=stack(members) if members else None,
        contemporaneous={case: row.contemporaneous for case, row in pairs if row.contemporaneous},
        failed=failed,
    )
