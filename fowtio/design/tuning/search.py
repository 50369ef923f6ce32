"""The search for gains: cheap estimates propose a controller, and a full analysis judges it.

Theory: docs/theory/turbine.md#the-search-for-gains
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

import numpy as np
import scipy

from fowtio.analysis.load_case import LoadCase
from fowtio.design.tuning.descent import Outcome, Position, cheapest
from fowtio.design.tuning.estimates import Estimate, Estimates, corrected
from fowtio.design.tuning.evaluator import Evaluator, with_responses
from fowtio.design.tuning.trial import Targets, Trial, Tuning
from fowtio.errors import ModelError
from fowtio.progress import ProgressBar, log
from fowtio_model.catalogue import STEEL_EXPONENT
from fowtio_model.turbine.control.controller import RotorController

_TRIALS = 8
_SCATTERED = 100  # positions at which a missed margin is sought; as many then refine the best
_FARTHEST = 1.0  # of each variable from the first guess
_LEAST_DECAY = 1.1  # ζ ω over that of the rotor alone; below 1, PC_GS_KP changes its sign
_RESERVE = np.array([0.005, 0.001])  # of margin and overspeed: the search ends near its limits
_LEAST_GAIN = 0.05  # of the `Outcome.cost`, for which another trial is made
_NEAR_LIMIT = 0.015  # of the overspeed; about the largest error of its estimate


class SearchSpace:
    """The variables of the search, which are changes from a first guess of the targets.

    They are the changes of the logarithms of ω, of ζ ω at rated and at cut-out wind speed and of
    the corner frequency, and the change of the factor on the feedback.
    """

    def __init__(self, evaluator: Evaluator) -> None:
        generic = evaluator.generic
        self._feedback = evaluator.usual_feedback
        self._corner = evaluator.pitch_frequency
        self._omega = generic.usual_frequency(self._corner)
        self._decay = generic.usual_damping(self._omega) * self._omega  # ζ ω [1/s]

        self.upper = _FARTHEST * np.array([1, 1, 1, self._feedback, self._feedback])
        self.lower = -self.upper
        least_decay = _LEAST_DECAY * generic.natural_decay
        self.lower[1:3] = np.log(np.maximum(least_decay / self._decay, np.exp(-_FARTHEST)))

    def targets(self, position: Position) -> Targets:
        """Return the targets at a position."""
        log_omega, *log_decays, log_corner, feedback_change = position
        omega = self._omega * np.exp(log_omega)
        zeta, zeta_cut_out = self._decay * np.exp(log_decays) / omega
        return Targets(
            omega=float(omega),
            zeta=float(zeta),
            zeta_cut_out=float(zeta_cut_out),
            feedback=float(1 + feedback_change) * self._feedback,
            corner=float(self._corner * np.exp(log_corner)),
        )

    def position(self, targets: Targets | None) -> Position:
        """Return the position within the bounds that is nearest to targets, or the first guess."""
        position = np.zeros(len(Targets._fields))
        if targets is not None:
            decays = np.array([targets.zeta, targets.zeta_cut_out]) * targets.omega
            position[:3] = np.log([targets.omega / self._omega, *decays / self._decay])
        if targets is not None and self._feedback and targets.corner:
            position[3:] = np.log(targets.corner / self._corner), targets.feedback - 1
        return tuple(np.clip(position, self.lower, self.upper))

    def slowed(self, position: Position) -> Position:
        """Return the position with the slowest integrator, which can cure an unstable surge."""
        return (self.lower[0], *position[1:])

    @property
    def scattered(self) -> np.ndarray:
        """Positions (count, variables) that are spread evenly within the bounds."""
        unit = scipy.stats.qmc.Halton(len(self.lower), scramble=False).random(_SCATTERED)
        return self.lower + unit * (self.upper - self.lower)


def _safest(
    margins: Estimate, starts: np.ndarray, lower: np.ndarray, upper: np.ndarray
) -> Position:
    """Return the position with the largest least margin, sought from the best of some `starts`.

    The margin of an unstable loop has ridges, and its slopes need not lead towards stability.
    """

    def shortfall(position: np.ndarray) -> float:
        return -margins(tuple(position)).min()

    start = min(starts, key=shortfall)
    inwards = np.copysign((upper - lower) / 8, (lower + upper) / 2 - start)
    simplex = np.vstack([start, start + np.diag(inwards)])
    best = scipy.optimize.minimize(
        shortfall,
        start,
        method="Nelder-Mead",
        bounds=scipy.optimize.Bounds(lower, upper),
        options={"initial_simplex": simplex, "maxfev": _SCATTERED},
    )
    return tuple(best.x)


class GainSearch:
    """The search for the least DEL with a required `margin`, and a limit of the `overspeed`.

    The overspeed is limited in the load cases of the DEL and in the `checked` ones.
    """

    def __init__(
        self, evaluator: Evaluator, checked: Sequence[LoadCase], margin: float, overspeed: float
    ) -> None:
        """Analyse the given controller, which gives the first estimates."""
        self._evaluator = evaluator
        self._space = SearchSpace(evaluator)
        self._estimates = Estimates(evaluator, self._controller)
        self._trials: dict[Position, Trial] = {}
        self._steering = list(evaluator.cases)  # the load cases that a descent looks at
        before = evaluator.trial(None, checked, self._estimates.observe)
        self._margins = self._estimates.margins(before)
        self._tuning = Tuning(
            before=before,
            after=None,
            trials=(),
            cases=evaluator.cases,
            margin=margin,
            overspeed=overspeed,
        )

    def _controller(self, position: Position) -> RotorController:
        controller = self._evaluator.tuned(self._space.targets(position)).controller
        assert isinstance(controller, RotorController)
        return controller

    def run(self, start: Targets | None) -> Tuning:
        """Return the tuning with the best trial. The search begins at `start`, or at a guess."""
        first = self._space.position(start)
        radius = 2 * _FARTHEST  # of the trust region about the best trial
        tried: list[Position] = []
        bar = ProgressBar("tuning, %d of at most %d trials", 0, _TRIALS)
        while len(tried) < _TRIALS:
            centre = min(self._trials, key=self._cost, default=first)
            position, critical, gain = self._proposal(centre, radius)
            if position in tried and not self._trials:  # no estimate leads to a solution
                position = self._space.slowed(first)
            if gain < _LEAST_GAIN or position in tried:
                # The search ends unless a further load case reveals a higher overspeed.
                if self._check_leader():
                    continue
                break

            tried.append(position)
            with bar.step():
                self._try(position, critical)
            if position != min(self._trials, key=self._cost, default=None):
                radius = np.abs(np.subtract(position, centre)).max() / 2 or radius

        while self._check_leader():
            pass
        trials = list(self._trials.values())
        best = min([self._tuning.before, *trials], key=self._tuning.rank)
        return replace(self._tuning, after=best, trials=trials)

    def _try(self, position: Position, critical: Sequence[LoadCase]) -> None:
        """Add the trial at a position, unless its gains are so unstable that it has no solution."""
        targets = self._space.targets(position)
        with suppress(ModelError):
            trial = self._evaluator.trial(targets, critical, self._estimates.observe)
            if np.isfinite(trial.overspeed):
                self._trials[position] = trial
                if trial.margin < self._tuning.margin:  # then the drag of similar gains matters
                    self._margins = self._estimates.margins(trial)

    def _cost(self, position: Position) -> float:
        """Return the cost of a trial by its full analysis."""
        trial = self._trials[position]
        shortfalls = self._tuning.shortfalls(trial)
        # A missed limit also costs its reserve, so that even the least miss leads to another trial.
        low_margin, overspeed = (shortfalls + _RESERVE * (shortfalls > 0))[:, None]
        return Outcome(np.log(trial.fatigue), low_margin, overspeed).cost

    def _check_leader(self) -> bool:
        """Analyse the best trial in all load cases; return whether that worsened its rank.

        Further load cases can only worsen a trial, so only the leader needs all of them.
        """
        rank, before = self._tuning.rank, self._tuning.before
        position = min(self._trials, key=lambda x: rank(self._trials[x]), default=None)
        if position is None or rank(before) <= rank(leader := self._trials[position]):
            return False
        log.info("tuning: checking the best trial up to cut-out")
        checked = with_responses(leader, list(before.responses), self._estimates.observe)
        self._trials[position] = checked
        return rank(checked) > rank(leader)

    def _proposal(self, centre: Position, radius: float) -> tuple[Position, list[LoadCase], float]:
        """Return the best position by the estimates, within a `radius` about a `centre`.

        It comes with the load cases in which the overspeed may exceed its limit there, and with the
        expected fall of the cost below that of the best trial.
        """
        estimates, fatigue_cases = self._estimates, self._evaluator.cases
        if not set(fatigue_cases) <= set(estimates.cases):  # the given controller has no solution
            return centre, [], np.inf
        responses = {case: estimates.responses(case, self._trials) for case in estimates.cases}
        known = {x: np.array([m.modulus[0] for m in t.margins]) for x, t in self._trials.items()}
        margins = corrected(self._margins, known)
        margin, overspeed = self._tuning.margin + _RESERVE[0], self._tuning.overspeed - _RESERVE[1]
        steering = self._steering

        def outcome(position: Position) -> Outcome:
            log_dels, overspeeds = np.transpose([responses[case](position) for case in steering])
            damage = np.mean(np.exp(STEEL_EXPONENT * log_dels[: len(fatigue_cases)]))
            log_del = np.log(damage) / STEEL_EXPONENT
            return Outcome(log_del, margin - margins(position), overspeeds - overspeed)

        def fastest(position: Position) -> tuple[LoadCase, float]:
            speeds = {c: np.nan_to_num(at(position)[1], nan=np.inf) for c, at in responses.items()}
            return max(speeds.items(), key=lambda item: item[1])

        lower = np.maximum(self._space.lower, np.subtract(centre, radius))
        upper = np.minimum(self._space.upper, np.add(centre, radius))

        def descent(position: Position) -> Position:
            """Descend; a further load case joins once it exceeds the limit more than the others."""
            while True:
                position = cheapest(outcome, position, lower, upper)
                case, speed = fastest(position)
                if case in steering or speed <= overspeed:
                    return position
                steering.append(case)

        position = descent(centre)
        if margins(position).min() < self._tuning.margin:
            starts = [position, self._space.slowed(centre), *self._space.scattered]
            safest = _safest(margins, np.clip(starts, lower, upper), lower, upper)
            reached = margins(safest).min()
            if reached < self._tuning.margin:  # the margin then ranks before all else
                best = max((trial.margin for trial in self._trials.values()), default=-np.inf)
                return safest, [], np.inf if reached > best + _RESERVE[0] else 0.0
            position = descent(safest)

        case, speed = fastest(position)
        best_cost = min(map(self._cost, self._trials), default=np.inf)
        gain = best_cost - outcome(position).cost if self._trials else np.inf
        unknown = [other for other in self._tuning.before.responses if other not in responses]
        return position, [case, *unknown] if speed > overspeed - _NEAR_LIMIT else unknown, gain
