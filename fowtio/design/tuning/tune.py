"""Margins of a controller, and the search for better gains."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
import scipy

from fowtio.analysis.analyse import analyse
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoint, modal_points, named_case
from fowtio.analysis.model import Model
from fowtio.analysis.results import LoadCaseResult
from fowtio.analysis.turbine.selection import controlled_turbine
from fowtio.design.tuning.load_cases import cases_to_cut_out, evenly_spread, pitching_cases
from fowtio.errors import ModelError, require_type
from fowtio.formats.openfast.discon import has_floating_feedback
from fowtio.progress import Progress, ProgressBar, entry_point, log
from model.blocks import Block
from model.catalogue import STEEL_EXPONENT
from model.describe import brief_repr
from model.loads.statistics import Statistics
from model.reuse import cached_property
from model.system.assemble import FreeFloater, natural_modes
from model.system.speed_loop import Margins, SpeedLoop, speed_mode
from model.turbine.control.controller import RotorController
from model.turbine.control.tuning import GenericTuning

_LOWEST_WIND = 1.1  # of the rated wind speed; nearer to it the blade pitch is mostly at its limit
_NO_GAIN = 1e-6  # s
_TRIALS = 24
_HUGE_DEL = 1e9  # N m; it stands for a trial without a solution until another has one
# The search varies the logarithms of ω, of both ζ ω and of the corner frequency, and the feedback.
_FIRST_STEP, _LAST_STEP, _FARTHEST = 0.4, 0.05, 1.0
_RESERVE = np.array([0.02, 0.003])  # of margin and overspeed: the search ends near its constraints
_LEAST_DECAY = 1.1  # ζ ω over that of the rotor alone; below 1, PC_GS_KP changes its sign


class Targets(NamedTuple):
    """The parameters of ROSCO's generic tuning.

    `omega` [rad/s] and `zeta` are those of the rotor speed on a fixed foundation. `feedback` is a
    factor on the generic floating feedback, and `corner` the frequency of its filter [rad/s].
    The damping ratio changes from `zeta` at rated wind speed to `zeta_cut_out`.
    """

    omega: float
    zeta: float
    feedback: float
    corner: float
    zeta_cut_out: float


@dataclass(frozen=True, eq=False, kw_only=True)
class Trial:
    """A controller with its margins in w steady winds, and its responses in the load cases.

    Attributes
    ----------
    targets : Targets or None
        None for the controller as it was given.
    gains : mapping
        What differs from that controller, by ROSCO's names.
    points : sequence of OperatingPoint
        Those of the wind speeds with this controller; empty if they have not been computed.
    drag_damping : (w, 6, 6) array
        That of the load case with the nearest wind speed.
    statistics : sequence of Statistics
        Of each load case that counts for the fatigue.
    fatigue : float
        DEL of the tower-base moment [N m], with equal weights of those load cases.
    responses : mapping
        The statistics of every load case that was analysed, or why it has no solution.
        Its overspeed and its DEL are then infinite.
    rated_speed : float
        Of the rotor [rad/s].
    """

    model: Model
    targets: Targets | None
    gains: Mapping[str, Any]
    wind_speeds: Sequence[float]
    points: Sequence[OperatingPoint]
    margins: Sequence[Margins]
    drag_damping: Sequence[np.ndarray]
    statistics: Sequence[Statistics]
    fatigue: float
    responses: Mapping[LoadCase, Statistics | str]
    rated_speed: float

    __repr__ = brief_repr

    def overspeed_in(self, case: LoadCase) -> float:
        """Return the expected maximum of the rotor speed in a load case, over the rated speed."""
        statistics = self.responses[case]
        if isinstance(statistics, str):
            return np.inf
        return statistics["RotSpeed"].expected_maximum / self.rated_speed

    @property
    def fastest_case(self) -> LoadCase:
        """The load case with the largest overspeed."""
        return max(self.responses, key=self.overspeed_in)

    @property
    def overspeed(self) -> float:
        """The largest expected maximum of the rotor speed, over the rated speed."""
        return self.overspeed_in(self.fastest_case)

    @property
    def margin(self) -> float:
        """The least modulus margin, negative if the loop is unstable."""
        return min(margins.modulus[0] for margins in self.margins)

    @cached_property
    def poles(self) -> list[dict[str, tuple[float, float]]]:
        """Frequency [rad/s] and damping ratio of the closed-loop modes by name, in each wind."""
        points = self.points or modal_points(self.model, self.wind_speeds).points
        poles = []
        for point, drag in zip(points, self.drag_damping, strict=True):
            modes = natural_modes(point.system, point.mean, drag)
            values = zip(modes.frequency.tolist(), modes.damping_ratio.tolist(), strict=True)
            # The speed controller adds a mode that is not among the natural ones.
            speed_pole = speed_mode(FreeFloater(point.system, point.mean, drag), modes)
            poles.append(dict(zip(modes.names, values, strict=True), rotor_speed=speed_pole))
        return poles


@dataclass(frozen=True, eq=False, kw_only=True)
class Tuning:
    """The controller before and after the tuning, and the `trials` of a search.

    `after` is None if only the margins were asked for. If no trial meets the required `margin` and
    the limit of the `overspeed`, it is the one that comes closest. The `cases` give the fatigue.
    """

    before: Trial
    after: Trial | None
    trials: Sequence[Trial]
    cases: Sequence[LoadCase]
    margin: float
    overspeed: float

    __repr__ = brief_repr

    @property
    def model(self) -> Model:
        """The model with the tuned controller."""
        return (self.after or self.before).model

    def shortfalls(self, trial: Trial) -> np.ndarray:
        """Return by how much margin and overspeed (2,) miss their limits; negative if met."""
        return np.array([self.margin - trial.margin, trial.overspeed - self.overspeed])

    def rank(self, trial: Trial) -> tuple[float, ...]:
        """Return a key by which the margin comes first, then the overspeed, then the DEL."""
        return (*np.maximum(self.shortfalls(trial), 0.0), trial.fatigue)


def discon_path(model: Model) -> Path | None:
    """Return ROSCO's input file of a model; None for another controller."""
    path = Path(getattr(model.controller, "source", ""))
    return path if path.is_file() and b"PC_GS_KP" in path.read_bytes() else None


def _generic_tuning(model: Model, cut_out: float | None) -> GenericTuning:
    """Return ROSCO's generic tuning of the model's rotor; raise ModelError without a controller."""
    turbine = controlled_turbine(model)
    if turbine is None:
        raise ModelError(
            "the model has no controller to tune; name a deck whose turbine operates with "
            "ServoDyn, or a Controller file of ROSCO, in the study"
        )
    try:
        return GenericTuning(turbine.rotor(model), cut_out)
    except ValueError as error:
        raise ModelError(str(error)) from None


class _Evaluator:
    """Evaluates controllers on one floater. Its steady operating points do not depend on gains.

    The `cases` give fatigue and drag, and the margins are those at the wind `speeds` [m/s].
    """

    def __init__(
        self,
        model: Model,
        generic: GenericTuning,
        cases: Sequence[LoadCase],
        speeds: Sequence[float],
    ) -> None:
        """Linearise the speed loop at those wind `speeds` [m/s] at which the blades pitch."""
        self.model = model
        self.generic = generic
        self.cases = cases
        path = discon_path(model)
        self.has_feedback = path is None or has_floating_feedback(path)
        rated = generic.rated_wind
        points = modal_points(model, speeds).points
        self.points = [p for p in points if _is_pitching(p.rotor_in_wind.tangent.controller)]
        if resting := ", ".join(f"{p.wind_speed:g}" for p in points if p not in self.points):
            text = f"at {resting} m/s the blade pitch rests at a limit, so its loop has no margins"
            if not self.points:
                raise ModelError(
                    f"{text}; choose wind speeds above {rated:.1f} m/s, or lower gains"
                )
            log.warning(text)
        self.loops = [SpeedLoop(p.system, p.mean, p.rotor_in_wind.tangent) for p in self.points]

    @cached_property
    def pitch_frequency(self) -> float:
        """That of the platform [rad/s] in the highest wind, where the gains shift it least."""
        modes = modal_points(self.model, [round(self.generic.cut_out, 1)]).points[0].modes
        return dict(zip(modes.names, modes.frequency.tolist(), strict=True)).get("pitch", 0.0)

    @property
    def usual_feedback(self) -> float:
        """The factor 1, or 0 if the platform cannot pitch or the controller has no feedback."""
        return float(self.has_feedback and self.pitch_frequency > 0)

    def gains(self, targets: Targets) -> dict[str, Any]:
        """Return ROSCO's inputs by name, for a target frequency, damping and floating feedback."""
        # ROSCO's generic tuning gives gains per rotor speed; its inputs are per generator speed.
        schedule = self.generic.schedule(targets.omega, (targets.zeta, targets.zeta_cut_out))
        proportional, integral = schedule / self.model.drivetrain.gear_ratio
        floating = targets.feedback * self.generic.floating_gain(self.model.structure.hub_height)
        if floating and not self.has_feedback:
            raise ModelError(
                f"{discon_path(self.model)} is for an early version of ROSCO, whose floating "
                "feedback needs Fl_Mode and excludes F_NotchType 1; use a feedback of 0"
            )

        # Fl_Kp has the opposite sign in ROSCO. It is also set to switch an old feedback off.
        old = self.model.gains
        gains = {"PC_GS_KP": proportional, "PC_GS_KI": integral}
        if floating or old["Fl_Kp"].any():
            gains["Fl_Kp"] = np.full_like(old["Fl_Kp"], -floating)
        if floating:
            filter_damping = old["F_FlCornerFreq"][1] or 1.0
            gains["F_FlCornerFreq"] = np.array([targets.corner, filter_damping])
        return gains

    def trial(self, targets: Targets | None) -> Trial:
        """Return the margins and responses for some targets, or with the model's own controller."""
        model = self.model
        gains = self.gains(targets) if targets else {}
        for name, value in gains.items():
            model = model.with_value(name, value)
        assert isinstance(model.controller, RotorController)

        # The outcome of a load case that cannot be solved is its error message.
        outcomes = {case: _solved(model, case) for case in self.cases}
        results = [result for result in outcomes.values() if not isinstance(result, str)]

        # The margins include the damping that drag gives in these load cases.
        speeds = [point.wind_speed for point in self.points]
        drags = [_drag_damping(results, speed) for speed in speeds]
        turbine = controlled_turbine(model)
        assert turbine is not None
        rotor = turbine.rotor(model)  # all wind speeds and load cases share its tables
        margins = []
        for point, loop, drag in zip(self.points, self.loops, drags, strict=True):
            # Only the new controller is linearised again; `loop` keeps the floater and the rotor.
            controller = replace(point.rotor_in_wind, rotor=rotor).tangent.controller
            if not _is_pitching(controller):
                text = f"the rotor finds no steady state at {point.wind_speed:g} m/s"
                raise ModelError(f"{text}; choose a lower omega or zeta")
            margins.append(loop.margins(controller, drag))

        # The measure of fatigue is the tower-base DEL of all load cases with equal weights.
        fore_aft = model.base_moment_channels[0]
        moments = [load.statistics[fore_aft].equivalent_range for load in results]
        all_solved = len(results) == len(outcomes)
        damage = np.mean(np.power(moments, STEEL_EXPONENT)) if all_solved else np.inf
        return Trial(
            model=model,
            targets=targets,
            gains=gains,
            wind_speeds=speeds,
            points=() if targets else self.points,
            margins=margins,
            drag_damping=drags,
            statistics=[load.statistics for load in results],
            fatigue=float(damage ** (1 / STEEL_EXPONENT)),
            responses={case: _statistics(outcome) for case, outcome in outcomes.items()},
            rated_speed=self.generic.rotor.controller.torque.rated_speed,
        )


def _solved(model: Model, case: LoadCase) -> LoadCaseResult | str:
    """Return the result of a load case, or why it has none, as with very unstable gains."""
    try:
        return analyse(model, [case], model.settings)[0]
    except ModelError as error:
        return str(error)


def _statistics(result: LoadCaseResult | str) -> Statistics | str:
    return result if isinstance(result, str) else result.statistics


def _with_responses(trial: Trial, cases: Sequence[LoadCase]) -> Trial:
    """Return a trial that has also been analysed in further load cases."""
    missing = [case for case in cases if case not in trial.responses]
    further = {case: _statistics(_solved(trial.model, case)) for case in missing}
    return replace(trial, responses={**trial.responses, **further})


def _is_pitching(controller: Block) -> bool:
    """Return whether a linearised controller moves the blade pitch with the generator speed."""
    return bool(abs(controller(np.ones(1))[0, 0, 0]) > _NO_GAIN)


def _drag_damping(results: Sequence[LoadCaseResult], speed: float) -> np.ndarray:
    nearest = min(results, key=lambda result: abs(result.case.wind_speed - speed), default=None)
    return np.zeros((6, 6)) if nearest is None else nearest.response.drag_damping


def _search(
    evaluator: _Evaluator, limits: Tuning, critical: Sequence[LoadCase], known: Targets | None
) -> list[Trial]:
    """Return the trials of a constrained minimisation of the DEL by linear approximations.

    The overspeed is limited in the load cases of the DEL and in the `critical` ones.
    M. J. D. Powell, Advances in Optimization and Numerical Analysis, Kluwer, 1994, 51-67 (COBYLA).

    The `margin` and `overspeed` of `limits` are the constraints. A decay is the rate ζ ω [1/s] of
    the rotor speed mode. The search ends near its constraints, so _RESERVE tightens them.
    It starts from the targets that are `known` to suit a similar floater, or else from a guess.
    """
    trials: list[Trial] = []
    corner = evaluator.pitch_frequency
    omega = evaluator.generic.usual_frequency(corner)
    first_decay = evaluator.generic.usual_damping(omega) * omega
    least_decay = _LEAST_DECAY * evaluator.generic.natural_decay
    # The check of the best trial takes about as long as one more trial.
    bar = ProgressBar("tuning, %d of at most %d steps", 0, _TRIALS + 1)

    @cache
    def outcome(*changes: float) -> np.ndarray:
        """Return log(DEL), then the slack of the margin and of the overspeed; negative if missed.

        `changes` are those from the first guess, in the logarithms of ω, of ζ ω at rated and at
        cut-out wind speed and of the corner frequency, and in the factor on the feedback. A solved
        trial is appended to `trials`.
        """
        log_omega, *log_decays, log_corner, feedback_change = np.clip(
            changes, -_FARTHEST, _FARTHEST
        )
        frequency = omega * np.exp(log_omega)
        decay = np.maximum(first_decay * np.exp(log_decays), least_decay)
        targets = Targets(
            omega=float(frequency),
            zeta=float(decay[0] / frequency),
            zeta_cut_out=float(decay[1] / frequency),
            feedback=float(1 + feedback_change) * evaluator.usual_feedback,
            corner=float(corner * np.exp(log_corner)),
        )
        with bar.step(), suppress(ModelError):  # very unstable gains have no solution
            trial = _with_responses(evaluator.trial(targets), critical)
            if np.isfinite(trial.overspeed):
                trials.append(trial)
                return np.array([np.log(trial.fatigue), *(-limits.shortfalls(trial) - _RESERVE)])
        # A trial without a solution gets twice the largest DEL so far, and misses both limits.
        fatigues = [t.fatigue for t in (limits.before, *trials) if np.isfinite(t.fatigue)]
        return np.array([np.log(2 * max(fatigues, default=_HUGE_DEL)), -1.0, -1.0])

    def descend(start: np.ndarray, budget: int) -> None:
        """Add trials. The optimiser's own result is not needed, because `outcome` collects all."""
        scipy.optimize.minimize(
            lambda x: outcome(*x)[0],
            start,
            method="COBYLA",
            constraints={"type": "ineq", "fun": lambda x: outcome(*x)[1:]},
            tol=_LAST_STEP,
            options={"rhobeg": _FIRST_STEP, "maxiter": budget},
        )

    start = np.zeros(len(Targets._fields))
    if known is not None:
        decays = np.array([known.zeta, known.zeta_cut_out]) * known.omega
        ratios = known.omega / omega, *decays / first_decay, known.corner / corner
        feedback = known.feedback / (evaluator.usual_feedback or 1.0)
        start = np.append(np.log(ratios), feedback - 1)
    descend(start, _TRIALS)
    # The margin of an unstable loop does not lead towards stability. A slow loop with the same
    # proportional gain is the remedy for an unstable surge, so the search begins again there.
    remaining = _TRIALS - bar.done
    if remaining > 0 and all(trial.margin <= 0 for trial in trials):
        start[0] = -_FARTHEST
        if remaining >= len(start) + 2:  # what COBYLA needs for its first step
            descend(start, remaining)
        else:
            outcome(*start)
    return trials


def _with_best_trial(evaluator: _Evaluator, tuning: Tuning, start: Targets | None) -> Tuning:
    """Search for gains, and return the tuning with the trial that is best in all load cases."""
    before = tuning.before
    cases = list(before.responses)
    # The rotor is usually fastest at cut-out, or where it is with the given controller.
    critical = [max(cases, key=lambda case: case.wind_speed), before.fastest_case]
    candidates = [before, *_search(evaluator, tuning, critical, start)]
    # Trials rank by margin, then overspeed, then DEL. Their `responses` hold the load cases solved
    # so far. Further load cases can only worsen a trial, so only the leader needs all of them.
    while len((best := min(candidates, key=tuning.rank)).responses) < len(cases):
        log.info("tuning: checking the best trial up to cut-out")
        candidates[candidates.index(best)] = _with_responses(best, cases)
    return replace(tuning, after=best, trials=candidates[1:])


@entry_point
def tune(
    model: Model,
    *,
    omega: float | None = None,
    zeta: float | None = None,
    zeta_cut_out: float | None = None,
    feedback: float | None = None,
    corner: float | None = None,
    search: bool = True,
    start: Targets | None = None,
    margin: float = 0.1,
    overspeed: float = 1.2,
    wind_speeds: Sequence[float] = (),
    cases: Sequence[str] = (),
    cut_out: float | None = None,
    progress: Progress | None = None,
) -> Tuning:
    """Return the stability margins of the blade pitch controller on the floater, and tune it.

    New gains are always checked up to the cut-out wind speed, in load cases that are added to those
    of the study. Without new gains, `wind_speeds` restricts the check of the margins, and `cases`
    that of the rotor speed.

    Parameters
    ----------
    model : Model
        The floating turbine with its blade pitch controller, from `build`.
    omega, zeta : float, optional
        Natural frequency [rad/s] and damping ratio of the rotor speed on a fixed foundation.
    zeta_cut_out : float, optional
        The damping ratio at cut-out, if it differs from `zeta` at rated wind speed.
    feedback, corner : float, optional
        The factor on ROSCO's generic floating feedback, by default 1, and the corner frequency of
        its filter [rad/s], by default that of the platform pitch. Like `zeta_cut_out`, they need
        `omega` and `zeta`.
    search : bool
        Without `omega` and `zeta`, whether the five parameters above are searched for the lowest
        DEL of the tower-base moment.
    start : Targets, optional
        Where that search begins, such as `after.targets` of the tuning of a similar floater.
    margin, overspeed : float
        Required modulus margin, and limit of the rotor speed over the rated speed.
    wind_speeds : sequence of float
        Wind speeds at which the margins are computed [m/s]; by default six from 1.1 times the rated
        wind speed to cut-out.
    cases : sequence of str
        Names of the load cases that give DEL and drag. By default these are up to three
        of the study, from 0.9 times the rated wind speed upwards.
    cut_out : float, optional
        Highest wind speed of operation [m/s]; by default 25 m/s.
    progress : callable, optional
        A function, such as `print`, that receives a message at each step.

    Returns
    -------
    Tuning
        The margins and responses `before` and `after` the tuning; `after` is None without new
        gains.

    Raises
    ------
    ModelError
        The model has no pitch controller, or an argument is out of range.

    Examples
    --------
    >>> model = fowtio.build("my_study/oc4_operating.fowt")
    >>> tuning = fowtio.tune(model, omega=0.1, zeta=5.2, feedback=2.0, corner=0.45)
    >>> tuning.after.margin, tuning.model.gains["PC_GS_KP"]
    """
    require_type("model", model, Model, "the Model that fowtio.build(study) returns")
    needs_both = any(value is not None for value in (omega, zeta, zeta_cut_out, feedback, corner))
    if needs_both and None in (omega, zeta):
        raise ModelError("give both omega and zeta, or neither; the other targets need them")
    if not margin < 1 < overspeed:
        raise ModelError("expected a margin below 1 and an overspeed above 1, such as 0.1 and 1.2")
    lowest = min(wind_speeds, default=None)
    positive = {"omega": omega, "zeta": zeta, "zeta_cut_out": zeta_cut_out, "corner": corner}
    for name, value in (positive | {"wind": lowest}).items():
        if value is not None and not 0 < value < np.inf:
            raise ModelError(f"{name} is {value:g}; expected a positive number")
    if not model.base_moment_channels:
        raise ModelError(
            "the tuning needs the moment at the base of the tower, which is in SubDyn; give an "
            "upright tower of beams with HullModes above 0, or move the tower to ElastoDyn"
        )
    generic = _generic_tuning(model, cut_out)
    search = search and omega is None
    gives_gains = search or omega is not None

    fatigue_cases, checked_cases = _tuning_cases(
        model, generic, cases, search=search, gives_gains=gives_gains
    )

    # The wind speeds at which the margins are computed
    speeds = list(wind_speeds)
    if gives_gains or not speeds:
        whole_range = np.linspace(_LOWEST_WIND * generic.rated_wind, generic.cut_out, 6)
        speeds = sorted({*speeds, *whole_range.round(1).tolist()})

    evaluator = _Evaluator(model, generic, fatigue_cases, speeds)
    before = _with_responses(evaluator.trial(None), checked_cases)
    tuning = Tuning(
        before=before,
        after=None,
        trials=(),
        cases=evaluator.cases,
        margin=margin,
        overspeed=overspeed,
    )
    if omega is not None and zeta is not None:
        corner = corner or evaluator.pitch_frequency
        feedback = evaluator.usual_feedback if feedback is None else feedback
        after = evaluator.trial(Targets(omega, zeta, feedback, corner, zeta_cut_out or zeta))
        return replace(tuning, after=_with_responses(after, checked_cases))
    return _with_best_trial(evaluator, tuning, start) if search else tuning


def _tuning_cases(
    model: Model, generic: GenericTuning, names: Sequence[str], *, search: bool, gives_gains: bool
) -> tuple[list[LoadCase], list[LoadCase]]:
    """Return the few load cases that give the DEL, and those that are checked for overspeed.

    `names` are the user's choice, if any. `gives_gains` says whether the tuning results in new
    gains, which are checked up to cut-out, and `search` whether it searches for them.
    """
    of_study = model.source.load_cases if model.source else ()
    named = [named_case(of_study, name) for name in names]
    if parked := [case.name for case in named if case.parked or not case.wind_speed]:
        raise ModelError(f"the turbine is parked in {', '.join(parked)}; name operating load cases")

    # Turbulent load cases from rated to cut-out wind speed are added. They take their conditions
    # from those in which the blades pitch, or else from all operating ones.
    pitching = pitching_cases(of_study, generic.rated_wind)
    templates = pitching or pitching_cases(of_study, rated=0.0)
    added = cases_to_cut_out(model, templates, generic.rated_wind, generic.cut_out)

    fatigue_cases = named or evenly_spread(pitching)
    lacks_turbulence = search and not any(case.turbulence for case in fatigue_cases)
    if not fatigue_cases or lacks_turbulence:
        fatigue_cases = evenly_spread(added)

    if named and not gives_gains:
        return fatigue_cases, named
    return fatigue_cases, [*named, *pitching, *added]
