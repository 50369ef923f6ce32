"""Margins of a controller, and the search for better gains."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cache
from typing import Any, NamedTuple

import numpy as np
import scipy

from fowtio.analysis.analyse import analyse
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import OperatingPoint, modal_points, named_case
from fowtio.analysis.model import Model
from fowtio.analysis.results import Results
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.errors import ModelError, require_type
from fowtio.progress import entry_point, log
from model.blocks import Block
from model.describe import brief_repr
from model.loads.fatigue import STEEL_EXPONENT
from model.loads.statistics import Statistics
from model.reuse import cached_property
from model.system.assemble import FreeFloater, natural_modes
from model.system.speed_loop import Margins, SpeedLoop, speed_mode
from model.turbine.control.controller import RotorController
from model.turbine.control.tuning import GenericTuning

_LOWEST_WIND = 1.1  # of the rated wind speed; nearer to it the blade pitch is mostly at its limit
_PITCH_ACTIVE = 0.9  # of the rated wind speed; the pitch gains hardly change milder load cases
_NO_GAIN = 1e-6  # s
_MOST_CASES = 3
_TRIALS = 20
# The search varies the logarithms of ω, of ζ ω and of the corner frequency, and the feedback.
_FIRST_STEP, _LAST_STEP, _FARTHEST = 0.4, 0.05, 1.0
_RESERVE = np.array([0.02, 0.003])  # of margin and overspeed: the search ends near its constraints
_FIRST_ZETA, _HIGHEST_FIRST_OMEGA = 1.6, 0.25  # the latter in rad/s at full scale


class Targets(NamedTuple):
    """The parameters of ROSCO's generic tuning.

    `omega` [rad/s] and `zeta` are those of the rotor speed on a fixed foundation. `feedback` is a
    factor on the generic floating feedback, and `corner` the frequency of its filter [rad/s].
    """

    omega: float
    zeta: float
    feedback: float
    corner: float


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
        Of each load case.
    fatigue : float
        DEL of the tower-base moment [N m], with equal weights of the load cases; NaN without any.
    overspeed : float
        The largest expected maximum of the rotor speed, over the rated speed.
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
    overspeed: float

    __repr__ = brief_repr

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
            of_speed = speed_mode(FreeFloater(point.system, point.mean, drag), modes)
            poles.append(dict(zip(modes.names, values, strict=True), rotor_speed=of_speed))
        return poles


@dataclass(frozen=True, eq=False, kw_only=True)
class Tuning:
    """The controller before and after the tuning, and the `trials` of a search.

    `after` is None if only the margins were asked for. If no trial meets the required `margin` and
    the limit of the `overspeed`, it is the one that comes closest.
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
        overspeed = np.nan_to_num(trial.overspeed)
        return np.array([self.margin - trial.margin, overspeed - self.overspeed])

    def rank(self, trial: Trial) -> tuple[float, ...]:
        """Return a key by which the margin comes first, then the overspeed, then the DEL."""
        return (*np.maximum(self.shortfalls(trial), 0.0), trial.fatigue)


class _Evaluator:
    """Evaluates controllers on one floater. Its steady operating points do not depend on gains."""

    def __init__(self, model: Model, cases: Sequence[str], speeds: Sequence[float]):
        turbine = model.turbines[-1] if model.closed_loop else None
        if not isinstance(turbine, ControlledTurbine):
            raise ModelError(
                "the model has no controller to tune; name a deck whose turbine operates with "
                "ServoDyn, or a Controller file of ROSCO, in the study"
            )
        self.model = model
        try:
            self.generic = GenericTuning(turbine.rotor(model))
        except ValueError as error:
            raise ModelError(str(error)) from None
        rated = self.generic.rated_wind
        own = model.source.load_cases if model.source else ()
        self.cases = [named_case(own, name) for name in cases] or _pitching_cases(own, rated)
        default = np.linspace(_LOWEST_WIND * rated, self.generic.cut_out, 6).round(1)
        points = modal_points(model, speeds or default.tolist()).points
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

    def gains(self, targets: Targets) -> dict[str, Any]:
        """Return the gains for some targets, by ROSCO's names."""
        schedule = self.generic.schedule(targets.omega, targets.zeta)
        proportional, integral = schedule / self.model.drivetrain.gear_ratio
        floating = targets.feedback * self.generic.floating_gain(self.model.structure.hub_height)
        old = self.model.gains
        gains = {"PC_GS_KP": proportional, "PC_GS_KI": integral}
        if floating or old["Fl_Kp"].any():
            gains["Fl_Kp"] = np.full_like(old["Fl_Kp"], -floating)
        if floating:
            gains["F_FlCornerFreq"] = np.array([targets.corner, old["F_FlCornerFreq"][1] or 1.0])
        return gains

    def trial(self, targets: Targets | None) -> Trial:
        """Return the margins and responses for some targets, or with the model's own controller."""
        model, gains = self.model, self.gains(targets) if targets else {}
        for name, value in gains.items():
            model = model.with_value(name, value)
        assert isinstance(model.controller, RotorController)
        results = analyse(model, self.cases, model.settings)
        speeds = [point.wind_speed for point in self.points]
        drags = [_drag_damping(results, speed) for speed in speeds]
        margins = []
        for point, loop, drag in zip(self.points, self.loops, drags, strict=True):
            wind = point.rotor_in_wind
            rotor = replace(wind.rotor, controller=model.controller)
            controller = replace(wind, rotor=rotor).tangent.controller
            if not _is_pitching(controller):
                text = f"the rotor finds no steady state at {point.wind_speed:g} m/s"
                raise ModelError(f"{text}; choose a lower omega or zeta")
            margins.append(loop.margins(controller, drag))
        moments = [load.statistics["TwrBsMyt"].equivalent_range for load in results.loads]
        maxima = [load.statistics["RotSpeed"].expected_maximum for load in results.loads]
        damage = np.mean(np.power(moments or np.nan, STEEL_EXPONENT))
        return Trial(
            model=model,
            targets=targets,
            gains=gains,
            wind_speeds=speeds,
            points=() if targets else self.points,
            margins=margins,
            drag_damping=drags,
            statistics=[load.statistics for load in results.loads],
            fatigue=float(damage ** (1 / STEEL_EXPONENT)),
            overspeed=max(maxima, default=np.nan)
            / self.generic.rotor.controller.torque.rated_speed,
        )


def _is_pitching(controller: Block) -> bool:
    """Return whether a linearised controller moves the blade pitch with the generator speed."""
    return bool(abs(controller(np.ones(1))[0, 0, 0]) > _NO_GAIN)


def _pitching_cases(cases: Sequence[LoadCase], rated: float) -> list[LoadCase]:
    """Return operating load cases near and above rated wind speed, spread evenly over them."""
    operating = (c for c in cases if c.parked is None and c.wind_speed > _PITCH_ACTIVE * rated)
    ranked = sorted(operating, key=lambda case: case.wind_speed)
    chosen = np.linspace(0, len(ranked) - 1, min(len(ranked), _MOST_CASES))
    return [ranked[round(k)] for k in chosen]


def _drag_damping(results: Results, speed: float) -> np.ndarray:
    nearest = min(results.loads, key=lambda load: abs(load.case.wind_speed - speed), default=None)
    return np.zeros((6, 6)) if nearest is None else nearest.response.drag_damping


def _search(evaluator: _Evaluator, limits: Tuning) -> list[Trial]:
    """Return the trials of a constrained minimisation of the DEL by linear approximations.

    M. J. D. Powell, Advances in Optimization and Numerical Analysis, Kluwer, 1994, 51-67 (COBYLA).
    """
    trials: list[Trial] = []
    corner = evaluator.pitch_frequency
    highest = _HIGHEST_FIRST_OMEGA / evaluator.model.time_scale
    omega = min(0.6 * corner or highest, highest)  # a faster loop undamps the platform pitch

    @cache
    def outcome(*changes: float) -> np.ndarray:
        """Return the logarithm of the DEL, and by how much both limits are kept."""
        of_omega, of_damping, of_corner, of_feedback = np.clip(changes, -_FARTHEST, _FARTHEST)
        targets = Targets(
            omega=float(omega * np.exp(of_omega)),
            zeta=float(_FIRST_ZETA * np.exp(of_damping - of_omega)),
            feedback=float(1 + of_feedback) if corner else 0.0,
            corner=float(corner * np.exp(of_corner)),
        )
        log.info(f"tuning: trial {len(trials) + 1} of at most {_TRIALS}")
        with suppress(ModelError):  # very unstable gains have no solution
            trials.append(trial := evaluator.trial(targets))
            return np.array([np.log(trial.fatigue), *(-limits.shortfalls(trial) - _RESERVE)])
        return np.array([np.log(2 * limits.before.fatigue), -1.0, -1.0])

    scipy.optimize.minimize(
        lambda x: outcome(*x)[0],
        np.zeros(4),
        method="COBYLA",
        constraints={"type": "ineq", "fun": lambda x: outcome(*x)[1:]},
        tol=_LAST_STEP,
        options={"rhobeg": _FIRST_STEP, "maxiter": _TRIALS},
    )
    return trials


@entry_point
def tune(
    model: Model,
    *,
    omega: float | None = None,
    zeta: float | None = None,
    feedback: float | None = None,
    corner: float | None = None,
    search: bool = True,
    margin: float = 0.1,
    overspeed: float = 1.2,
    wind_speeds: Sequence[float] = (),
    cases: Sequence[str] = (),
) -> Tuning:
    """Return the stability margins of the blade pitch controller on the floater, and tune it.

    Parameters
    ----------
    omega, zeta : float, optional
        Natural frequency [rad/s] and damping ratio of the rotor speed on a fixed foundation.
    feedback, corner : float, optional
        With these: the factor on ROSCO's generic floating feedback, by default 1, and the corner
        frequency of its filter [rad/s], by default that of the platform pitch.
    search : bool
        Without `omega` and `zeta`, whether all four are searched for the lowest DEL of the
        tower-base moment. That needs a load case in turbulence near or above rated wind speed.
    margin, overspeed : float
        Required modulus margin, and limit of the rotor speed over the rated speed.
    wind_speeds : sequence of float
        Of the margins [m/s]; by default six from 1.1 times the rated wind speed to 25 m/s.
    cases : sequence of str
        Names of the load cases that give DEL, overspeed and drag. By default these are up to three
        of the study, from 0.9 times the rated wind speed upwards.

    Raises
    ------
    ModelError
        The model has no pitch controller, or an argument is out of range.

    Examples
    --------
    >>> model = fowtio.build("my_study/oc4_operating.fowt")
    >>> tuning = fowtio.tune(model, omega=0.15, zeta=1.5)
    >>> tuning.after.margin, tuning.model.gains["PC_GS_KP"]
    """
    require_type("model", model, Model, "the Model that fowtio.build(study) returns")
    if (omega is None) != (zeta is None) or (omega is None and (feedback, corner) != (None, None)):
        raise ModelError("give both omega and zeta, or neither; feedback and corner need them")
    if not margin < 1 < overspeed:
        raise ModelError("expected a margin below 1 and an overspeed above 1, such as 0.1 and 1.2")
    lowest = min(wind_speeds, default=None)
    for name, value in {"omega": omega, "zeta": zeta, "corner": corner, "wind": lowest}.items():
        if value is not None and not 0 < value < np.inf:
            raise ModelError(f"{name} is {value:g}; expected a positive number")
    evaluator = _Evaluator(model, cases, list(wind_speeds))
    before = evaluator.trial(None)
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
        feedback = float(corner > 0) if feedback is None else feedback
        return replace(tuning, after=evaluator.trial(Targets(omega, zeta, feedback, corner)))
    if search and not any(case.turbulence for case in evaluator.cases):
        log.warning("no search: it needs a load case in turbulence near or above rated wind speed")
        search = False
    if not search:
        return tuning
    trials = _search(evaluator, tuning)
    return replace(tuning, after=min([before, *trials], key=tuning.rank), trials=trials)
