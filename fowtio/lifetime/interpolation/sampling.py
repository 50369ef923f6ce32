"""The loads in all rows of a population from some that are solved, with a checked error.

The `surrogate` estimates the rows that are not solved. A new random sample, drawn in proportion to
the estimated damage, is then solved. Its residuals remove the bias of the lifetime damage and give
the standard error, however good the surrogate is. While that error is too large, the sample joins
the solved rows and another one is drawn. Each sample gives an unbiased estimate, and their errors
are uncorrelated, so they are averaged.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.lifetime.interpolation.population import Population
from fowtio.lifetime.interpolation.surrogate import interpolated
from fowtio.lifetime.load_cases import WIND_BIN
from fowtio.lifetime.load_table import LoadTable
from fowtio.lifetime.streaming import Row
from fowtio.progress import log, prefixed
from fowtio_model.environment.metocean.selection import (
    calibrated_weights,
    estimated_sum,
    minimax_sizes,
    most_dissimilar,
    nearest,
    proportional_sample,
)

FIRST_ROWS = 100  # of the first interpolation, and of the first sample that checks it
MAX_ROWS = 1000  # no further sample is drawn beyond this; each row keeps 0.3 MB of gains
COVERAGE = 3.0  # standard errors in an error bound, because dozens of channels have one
_GROWTH = 1.3  # from one sample to the next
_MARGIN = 0.95  # of the tolerance; the rest is left for the misfit of the hours
_MIN_SCATTER = 0.3  # of the largest; that of a channel is itself uncertain
_UNIFORM = 0.1  # of a sample is independent of the damage, which bounds the weight of a residual
_WEAK = 0.1  # of the damage at the worst point of a part; other points do not affect the weights
_ROWS_PER_BIN = 5  # fewer solved rows cannot give the time of a wind bin as well as its damage
_SLACK = 1e-4  # see `calibrated_weights`; leaves misfits of about 0.1 % in damage


class Measure(NamedTuple):
    """Values (s, p) of 0 or more in s load cases.

    With an `exponent`, they are DELs at p points of one part, whose damage is this power of them.
    The tolerance applies to those that are `checked`.
    """

    values: np.ndarray
    exponent: float = 0.0
    checked: bool = False


Measures = dict[str, Measure]


class _Estimate(NamedTuple):
    """The weight of one sample, and the damage and standard error that follow from it."""

    weight: float
    damage: dict[str, np.ndarray]
    error: dict[str, np.ndarray]


@dataclass(eq=False)
class SolvedRows:
    """The rows of a population that are solved so far, and the measures of all rows.

    Attributes
    ----------
    solve, tabulate, measure : callable
        From load cases to their rows, from both to their table, and from that to its measures.
    rows : dict
        By the index in the record.
    values : dict of Measure
        Of all n rows: exact where solved, 0 where failed, and interpolated elsewhere.
    damage, error : dict of (p,) array
        The sum of hours times damage over all rows, and its standard error.
    scatter : dict of (p,) array
        Root mean square of the interpolation errors in the last sample, over that of the values.
    unsolvable : float
        Estimated fraction of the hours whose rows would fail.
    """

    population: Population
    solve: Callable[[list[LoadCase]], list[Row]]
    tabulate: Callable[[list[LoadCase], list[Row]], LoadTable]
    measure: Callable[[LoadTable], Measures]
    rows: dict[int, Row] = field(default_factory=dict)
    values: Measures = field(default_factory=dict)
    damage: dict[str, np.ndarray] = field(default_factory=dict)
    error: dict[str, np.ndarray] = field(default_factory=dict)
    scatter: dict[str, np.ndarray] = field(default_factory=dict)
    unsolvable: float = 0.0

    @property
    def solved(self) -> np.ndarray:
        """Indices of the rows with a result."""
        return np.array([k for k, row in self.rows.items() if not row.failure], dtype=int)

    @property
    def untried(self) -> np.ndarray:
        """Indices of the rows that have not been tried."""
        return np.setdiff1d(np.arange(len(self.population)), list(self.rows))

    def cases(self, hours: Mapping[int, float]) -> list[LoadCase]:
        """Return the load cases of the tried rows, of which some have other hours."""
        cases = {k: self.population.case(k) for k in self.rows}
        return [replace(case, hours=hours.get(k, case.hours)) for k, case in cases.items()]

    def add(self, indices: Iterable[int]) -> None:
        """Solve further load cases (rows), and replace their interpolated results in `values`."""
        new = [k for k in dict.fromkeys(map(int, indices)) if k not in self.rows]
        rows = self.solve([self.population.case(k) for k in new])
        self.rows |= zip(new, rows, strict=True)

        previous = self.values
        self.values = {}
        # `measure` extracts the results to interpolate, such as DELs, from the table of loads.
        table = self.tabulate(self.cases(hours={}), list(self.rows.values()))
        for name, measure in self.measure(table).items():
            if name in previous:
                values = previous[name].values
            else:
                values = np.zeros((len(self.population), measure.values.shape[1]))
            values[list(self.rows)] = 0.0  # this remains in the rows that have failed
            values[self.solved] = measure.values
            self.values[name] = measure._replace(values=values)

    def bounds(self) -> dict[str, float]:
        """Return the relative error bound of each lifetime DEL, at the most damaged point.

        A bound is `COVERAGE` standard errors.
        """
        worst_points = {
            name: damage.argmax()
            for name, damage in self.damage.items()
            if damage.any() and name in self.values
        }
        # A DEL is the m-th root of the damage, so its relative error is m times smaller.
        return {
            name: COVERAGE * self.error[name][k] / self.damage[name][k] / self.values[name].exponent
            for name, k in worst_points.items()
        }

    def converge(self, tolerance: float, seed: int) -> None:
        """Solve load cases (rows) until the lifetime DELs meet a relative tolerance; 0 solves all.

        Each pass interpolates the unsolved rows (`untried`), and then solves a random sample of
        them to correct the damage and to estimate its error.
        """
        rng = np.random.default_rng(seed)
        rows = self.population
        count = FIRST_ROWS
        if tolerance != 0:
            # The first interpolation needs both the unusual conditions and the frequent ones. The
            # `limiting` rows are those in which a condition is largest or smallest.
            with prefixed("first rows"):
                unusual = {*rows.limiting, *most_dissimilar(rows.operation, count // 3)}
                frequent, _ = proportional_sample(rows.hours, count // 2, rng)
                self.add([*sorted(unusual), *frequent])

        label = "first check"
        estimates: list[_Estimate] = []
        while self.rows and len(self.untried) > count:  # `self.rows` are those tried so far
            # The estimates of all passes are averaged, with weights like 1 / variance. The variance
            # falls with the sample size `count`, and at least with the square of the solved rows.
            weight = count * len(self.solved) ** 2
            with prefixed(label):
                self.interpolate()
                self._check(count, rng)
            estimates.append(_Estimate(weight, self.damage, self.error))
            self._average(estimates)

            # The tolerance applies only to the DELs that are marked as `checked`.
            checked = [bound for name, bound in self.bounds().items() if self.values[name].checked]
            largest_bound = max(checked, default=0)
            if largest_bound <= _MARGIN * tolerance or len(self.rows) >= MAX_ROWS:
                return
            count = max(min(int(_GROWTH * count), MAX_ROWS - len(self.rows)), FIRST_ROWS)
            label = f"error bound {100 * largest_bound:.1f} %"

        # With all rows solved, the damage needs no correction by a sample.
        self.add(self.untried)
        self._estimate({}, sample=np.zeros(0, dtype=int), probability=np.zeros(0))

    def _average(self, estimates: list[_Estimate]) -> None:
        """Combine the estimates of the lifetime damage from successive random samples.

        This sets `damage` to their weighted mean, and `error` to its standard error.

        Weights that depended on the results of the samples would bias the mean; these do not.
        """
        names = list(self.damage)
        weights = np.array([estimate.weight for estimate in estimates])
        weights = weights / weights.sum()
        self.damage = {n: weights @ [estimate.damage[n] for estimate in estimates] for n in names}
        self.error = {
            n: np.sqrt(weights**2 @ [estimate.error[n] ** 2 for estimate in estimates])
            for n in names
        }

    def interpolate(self) -> None:
        """Interpolate the results of the solved load cases (rows) to the others, in place.

        A measure is one such result, for example the DELs (load cases, points) around a section.
        """
        log.info(f"interpolating between {len(self.solved)} rows")
        solved = self.solved
        measures = list(self.values.values())
        results = [self.rows[k] for k in solved]
        # All measures are interpolated side by side, and then split again at their last columns.
        known = np.hstack([measure.values[solved] for measure in measures])
        ends = np.cumsum([measure.values.shape[1] for measure in measures])[:-1]
        for chunk, values in interpolated(self.population, solved, results, known, self.untried):
            for measure, estimates in zip(measures, np.hsplit(values, ends), strict=True):
                measure.values[chunk] = estimates

    def _check(self, count: int, rng: np.random.Generator) -> None:
        """Solve a sample in which each row has a probability that grows with its damage."""
        rest = self.untried
        chosen, probability = proportional_sample(self._sizes(rest), count, rng)
        before = {name: measure.values[rest[chosen]] for name, measure in self.values.items()}
        self.add(rest[chosen])
        self._estimate(before, rest[chosen], probability)

    def _sizes(self, rest: np.ndarray) -> np.ndarray:
        """Return the relative probabilities of drawing each unsolved load case (indices `rest`).

        The error that a load case can cause in a DEL is its share of the damage at the most damaged
        point of the section, times the relative interpolation error (`scatter`) there. Only DELs to
        which the tolerance applies (`checked`) count.
        """
        hours = self.population.hours
        damage_shares = []
        scatter = []
        for name, (values, exponent, checked) in self.values.items():
            if checked and values.any():
                damage = hours[:, None] * values**exponent  # (rows, points)
                worst = damage.sum(axis=0).argmax()
                damage_shares.append(damage[rest, worst] / damage[:, worst].sum())
                scatter.append(self.scatter[name][worst] if self.scatter else 1.0)

        time_share = hours[rest] / hours[rest].sum()
        if not damage_shares:
            return time_share
        errors = np.transpose(damage_shares) * np.maximum(scatter, _MIN_SCATTER * max(scatter))
        # The second term bounds the weight that a load case with little damage can get.
        return minimax_sizes(errors) + _UNIFORM * time_share

    def _estimate(
        self, before: dict[str, np.ndarray], sample: np.ndarray, probability: np.ndarray
    ) -> None:
        """Set the lifetime `damage` and its `error` from the residuals of a newly solved sample.

        `sample` holds the indices of its load cases (rows), `probability` the chance with which
        each was drawn, and `before` the values (sample, points of a section) that had been
        interpolated for them; it is empty if nothing had been. A residual is the exact less the
        interpolated damage. The damage of a row is its hours times DEL ** exponent.

        The `scatter` of the interpolation and the `unsolvable` fraction of the hours are set too.
        """
        hours = self.population.hours
        solved = self.solved
        has_result = np.isin(sample, solved)

        # A row that was drawn with the probability p stands for 1/p - 1 untried ones.
        failed = [k for k, row in self.rows.items() if row.failure]
        untried_failing_hours = (hours[sample] * (1 / probability - 1))[~has_result].sum()
        self.unsolvable = float((hours[failed].sum() + untried_failing_hours) / hours.sum())

        self.damage, self.error, self.scatter = {}, {}, {}
        for name, (values, exponent, _) in self.values.items():
            exact = values[sample][has_result]
            guess = before[name][has_result] if before else exact
            norm = np.maximum(np.linalg.norm(exact, axis=0), 1e-300)
            self.scatter[name] = np.linalg.norm(exact - guess, axis=0) / norm
            if exponent == 0:  # the measure is no DEL
                continue

            residual = hours[sample][has_result, None] * (exact**exponent - guess**exponent)
            # The `bias` is the sum of the residuals of all rows, as estimated from the sample.
            bias, self.error[name] = estimated_sum(residual, probability[has_result])
            # The values are already exact in the sample, so its residuals must not count twice.
            total = hours @ values**exponent + bias - residual.sum(axis=0)
            # The estimate cannot be less than the damage that is known exactly.
            of_solved_rows = hours[solved] @ values[solved] ** exponent
            self.damage[name] = np.maximum(total, of_solved_rows)

    def weighted(self) -> tuple[list[LoadCase], dict[str, float]]:
        """Return the sampled load cases, with hours that reproduce the damage of the whole record.

        A row is one load case of the record. The second result holds the relative error bounds of
        the lifetime DELs, including the misfit of the adjusted hours.
        """
        solved, untried = self.solved, self.untried
        bounds = self.bounds()
        if len(untried) == 0:
            return self.cases({}), bounds

        # At first, every untried row gives its hours to the nearest solved one.
        conditions = self.population.points
        hours = self.population.hours
        neighbour = nearest(conditions[untried], conditions[solved])
        initial_hours = np.bincount(neighbour, hours[untried], len(solved)) + hours[solved]
        total_hours = initial_hours.sum()

        damage_shares = {name: self._damage_shares(name, solved) for name in bounds}
        # The `weights` are the adjusted hours, for which weights @ shares is 1 in every column.
        # They thus reproduce the total time, the time and energy of each wind bin, and the damages.
        time_shares = [np.full(len(solved), 1 / total_hours), *self._wind_fractions()]
        shares = np.hstack([np.column_stack(time_shares), *damage_shares.values()])
        weights = calibrated_weights(initial_hours, shares, _SLACK)
        weights *= total_hours / weights.sum()

        # The remaining misfit of the DEL at the worst point (column 0) adds to the error bound.
        errors = {}
        for name, share in damage_shares.items():
            del_ratio = (weights @ share[:, 0]) ** (1 / self.values[name].exponent)
            errors[name] = bounds[name] + abs(del_ratio - 1)
        return self.cases(dict(zip(solved.tolist(), weights.tolist(), strict=True))), errors

    def _damage_shares(self, name: str, solved: np.ndarray) -> np.ndarray:
        """Return the share of a part's lifetime damage that one hour of each solved load case does.

        The shape is (solved, points). The points lie around or along the part `name`, such as the
        tower base. The most damaged is first; those below `_WEAK` times its damage are left out.
        """
        dels, exponent, _ = self.values[name]
        damage = self.damage[name]
        relevant_count = (damage >= _WEAK * damage.max()).sum()
        worst_first = np.argsort(-damage)[:relevant_count]
        return dels[solved][:, worst_first] ** exponent / damage[worst_first]

    def _wind_fractions(self) -> Iterator[np.ndarray]:
        """Yield constraints (solved load cases,) that preserve power curve and annual energy.

        Each wind speed bin gives two: the share of its time, and the share of its wind energy (U³),
        in one hour of each solved load case. `weighted` adjusts the hours so that each sums to 1.
        """
        speed, hours = self.population.operating_wind, self.population.hours
        bins = speed // WIND_BIN
        for index in np.unique(bins[np.isfinite(bins)]):
            inside = bins == index
            if inside[self.solved].sum() >= _ROWS_PER_BIN:
                for per_hour in (inside, np.where(inside, speed**3, 0.0)):
                    yield per_hour[self.solved] / (hours @ per_hour)
