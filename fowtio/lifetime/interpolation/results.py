"""The loads of interpolated rows as a table of solved ones, and the error of the interpolation."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert, require_plausible
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model
from fowtio.lifetime.interpolation.population import Population, table_population
from fowtio.lifetime.interpolation.sampling import FIRST_ROWS, Measure, Measures, SolvedRows
from fowtio.lifetime.load_cases import EXTRAPOLATED
from fowtio.lifetime.load_table import LoadTable, table_of_rows
from fowtio.lifetime.sections import tower_resultants
from fowtio.lifetime.streaming import Row, solve_rows
from fowtio.progress import prefixed
from fowtio.report.quantities import LOAD_UNITS
from fowtio.results.checks import table_alerts
from fowtio.results.runner import Work
from fowtio_model.dynamics.settings import Settings

MAX_SOLVED_POINTS, MAX_SOLVED_ROWS = 500, 5000  # a table with more of either is interpolated
_NEGLIGIBLE = 1e-3  # of the largest DEL of the same unit; such a channel is rounding error
_SLOPE = 4.0  # S-N curves have slopes of 3 to 5; this root of a damage resembles a DEL
_PASSES = 5  # of the search for the extremes of a table; each solves one row for every channel


@dataclass(frozen=True, eq=False, kw_only=True)
class Interpolation:
    """How many rows were solved, and the error due to the others.

    Attributes
    ----------
    errors : mapping of str to float
        Bounds of the relative errors of the lifetime DELs of channels and parts: three standard
        errors.
    damage_error : float
        The largest bound of the relative error of the damage of a part.
    """

    rows: int
    solved: int
    errors: Mapping[str, float]
    damage_error: float
    alerts: tuple[Alert, ...]


@dataclass(frozen=True, eq=False, kw_only=True)
class Sampler:
    """Solves rows of a model until their lifetime DELs are known within a tolerance.

    Attributes
    ----------
    damage : callable
        Gives the damage (s, p) of the parts in the hours of the load cases of a table, by name.
    ropes, work
        See `load_table`.
    """

    model: Model
    settings: Settings
    tolerance: float
    damage: Callable[[LoadTable], Mapping[str, np.ndarray]]
    ropes: Sequence[int]
    work: Work | None

    def solve(self, cases: Sequence[LoadCase], with_gains: bool = False) -> list[Row]:
        """Return the rows of load cases."""
        return solve_rows(
            self.model, cases, self.settings, self.ropes, self.work, with_gains=with_gains
        )

    def tabulate(self, cases: Sequence[LoadCase], rows: Sequence[Row]) -> LoadTable:
        """Return the table of load cases with their rows."""
        return table_of_rows(self.model, cases, self.settings, rows)

    def converged(self, rows: Population, more: Callable[[LoadTable], Measures]) -> SolvedRows:
        """Solve rows until the lifetime DELs are within the tolerance, and return that sample.

        The `rows` are the load cases of a long table or record. A random sample of them is solved,
        and the others are interpolated. `more` gives further quantities to interpolate beside the
        DELs.
        """
        # With a zero tolerance or few rows, all are solved, and no `Gains` are kept to interpolate.
        solves_all = not self.tolerance or len(rows) <= 2 * FIRST_ROWS
        sample = SolvedRows(
            rows,
            partial(self.solve, with_gains=not solves_all),
            self.tabulate,
            lambda table: dict(self._dels(table)) | more(table),
        )
        sample.converge(0.0 if solves_all else self.tolerance, self.settings.seed)
        return sample

    def _dels(self, table: LoadTable) -> Iterator[tuple[str, Measure]]:
        """Yield by name the fatigue quantities that are interpolated between load cases.

        They are the DELs of every channel, and the damage of the tower base and of each line in the
        form of a DEL. The tolerance applies (`checked`) to these damages, and to the loads that
        are not negligible.
        """
        statistics = table.statistics
        largest_del = statistics.equivalent_range.max(axis=0)
        units = np.array(statistics.units)
        for k, (name, unit) in enumerate(zip(statistics.names, statistics.units, strict=True)):
            checked = (
                unit in LOAD_UNITS
                and largest_del[k] > _NEGLIGIBLE * largest_del[units == unit].max()
            )
            # A resultant has a DEL for each direction, of which every tenth is used.
            yield name, Measure(table.dels(name, step=10), statistics.exponent[k], bool(checked))
        # Damage goes with the m-th power of a DEL, where m is a typical slope of an S-N curve.
        for name, damage in self.damage(table).items():
            rate = damage / table.probability[:, None]  # remove the hours of each load case
            yield name, Measure(rate ** (1 / _SLOPE), _SLOPE, checked=True)

    def weighted(
        self, sample: SolvedRows, others: Sequence[LoadCase] = (), *alerts: Alert
    ) -> tuple[LoadTable, Interpolation | None]:
        """Return the loads of the solved rows, and the errors of interpolating the unsolved ones.

        The hours of the solved rows are weighted so that they give the damage of all rows. `others`
        are further load cases, which are all solved. The errors are None if no row is interpolated.
        """
        cases, errors = sample.weighted()
        rows = [*sample.rows.values(), *(self.solve(others) if others else ())]
        table = self.tabulate([*cases, *others], rows)
        if not len(sample.untried):
            return table, None
        total, solved = len(sample.population) + len(others), len(table.cases)
        # The errors are relative bounds of the lifetime DELs; the tolerance applies to some only.
        checked_errors = {
            name: error for name, error in errors.items() if sample.values[name].checked
        }
        text = f"{solved} of {total} rows are solved, and the others are interpolated."
        alerts = (*self._alerts(text, checked_errors, sample.unsolvable), *alerts)
        # The damage of a structural part varies as its DEL to the power of the S-N slope.
        parts = [*self.damage(table), *tower_resultants(self.model)[1:]]
        del_error = max(errors.get(part, 0.0) for part in parts)
        damage_error = (1 + del_error) ** _SLOPE - 1
        return table, Interpolation(
            rows=total, solved=solved, errors=errors, damage_error=damage_error, alerts=alerts
        )

    def _alerts(self, text: str, errors: dict[str, float], unsolvable: float) -> Iterator[Alert]:
        """Yield `text` with the largest error bound of the DELs, and warn if rows would fail.

        `errors` are relative, by channel. `unsolvable` is the fraction of the time in failing rows.
        """
        worst = max(errors, key=errors.__getitem__, default="")
        if worst:
            text += f" The lifetime DELs of loads are within {100 * errors[worst]:.2f} % ({worst})."
        if errors.get(worst, 0.0) > self.tolerance:
            damage_error = (1 + errors[worst]) ** _SLOPE - 1
            remedy = "This exceeds the tolerance; --tolerance 0 solves all rows."
            yield _alert(text, WARNING if damage_error > 0.1 else INFO, remedy)
        else:
            yield _alert(f"{text} Alerts concern the solved rows only.")
        if unsolvable:
            text = (
                "The damage is uncertain, because some solved rows have failed. Such rows make up"
                f" an estimated {100 * unsolvable:.2g} % of the time."
            )
            yield _alert(text, WARNING, "The rows that were not tried have interpolated loads.")


def _alert(message: str, severity: str = INFO, remedy: str = "") -> Alert:
    return Alert(severity=severity, code="interpolation", message=message, remedy=remedy)


def _is_interpolated(case: LoadCase) -> bool:
    """Whether a row counts for fatigue, and its extremes are neither factored nor extrapolated."""
    return case.hours > 0 and case.safety in (0, 1) and EXTRAPOLATED not in case.design_cases


def is_long(cases: Sequence[LoadCase]) -> bool:
    """Return whether `table_loads` saves time; a new wave heading needs a batch of its own."""
    rows = list(filter(_is_interpolated, cases))
    batches = {(case.operation, *(sea.heading for sea in case.seas)) for case in rows}
    return len(batches) > MAX_SOLVED_POINTS or len(rows) > MAX_SOLVED_ROWS


def table_loads(
    sampler: Sampler, cases: Sequence[LoadCase]
) -> tuple[LoadTable, Interpolation | None]:
    """Solve a sample of many load cases, and return its loads and the interpolation errors.

    Fatigue load cases are sampled, and the hours of the sample are weighted to give the damage of
    them all. All other load cases are solved. The errors are None if nothing is interpolated.
    See `load_table` for the exceptions.
    """
    require_plausible(table_alerts(sampler.model, cases))
    fatigue_cases = [case for case in cases if _is_interpolated(case)]
    always_solved = [case for case in cases if not _is_interpolated(case)]

    # The sample grows until the lifetime DELs converge. The extremes are interpolated as well.
    population = table_population(fatigue_cases, sampler.model.options)
    sample = sampler.converged(population, more=_extremes)

    # A safety factor of 0 means that a load case counts for fatigue only.
    indices_for_extremes = [k for k, case in enumerate(fatigue_cases) if case.safety != 0]
    if not indices_for_extremes:
        return sampler.weighted(sample, always_solved)

    # The load cases that may govern an extreme of their DLC are solved and join the sample.
    dlc_of_case = np.array([case.design_case for case in fatigue_cases])
    with prefixed("extremes"):
        _solve_extremes(sample, np.array(indices_for_extremes), dlc_of_case)
    note = _alert(
        "The extremes are those of the solved rows, which include the rows with the largest"
        " interpolated extremes. Rows with a Safety other than 0 or 1 are always solved."
    )
    return sampler.weighted(sample, always_solved, note)


def _extremes(table: LoadTable) -> Measures:
    """Return the magnitudes of the mean, and of what the expected extreme adds to it."""
    statistics = table.statistics
    mean = np.abs(statistics.mean)
    parts = np.stack([mean, np.maximum(np.abs(statistics.largest) - mean, 0.0)], axis=-1)
    return {f"{name} extreme": Measure(parts[:, k]) for k, name in enumerate(statistics.names)}


def _solve_extremes(sample: SolvedRows, indices: np.ndarray, design_case: np.ndarray) -> None:
    """Solve further load cases (rows) until the largest extremes of each DLC are not interpolated.

    `indices` are the rows that count for extremes, and `design_case` is the DLC of every row.
    """
    by_dlc = [indices[design_case[indices] == dlc] for dlc in np.unique(design_case[indices])]
    # An extreme is the sum of a mean and a dynamic part. If it is interpolated, each part is raised
    # by twice its relative RMS error (`scatter`), so each channel has two factors in `margins`.
    margins = {
        name: 1 + 2 * scatter
        for name, scatter in sample.scatter.items()
        if name.endswith(" extreme")
    }
    for _ in range(_PASSES):
        is_interpolated = np.isin(np.arange(len(design_case)), sample.untried)
        governing = []
        for name in margins.keys() & sample.values.keys():
            parts = sample.values[name].values  # (rows, 2): the mean and the dynamic part
            upper_bound = np.where(is_interpolated, parts @ margins[name], parts.sum(axis=1))
            governing += [rows[upper_bound[rows].argmax()] for rows in by_dlc]

        unsolved = sorted(row for row in governing if is_interpolated[row])
        if not unsolved:
            return
        sample.add(unsolved)
