"""The full analysis of a controller: its gains, its margins and its responses."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.analysis.analyse import solve_model
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case_points import modal_points
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.turbine.selection import controlled_turbine
from fowtio.design.tuning.trial import Targets, Trial
from fowtio.errors import ModelError
from fowtio.formats.openfast.discon import has_floating_feedback
from fowtio.progress import log
from fowtio_model.blocks import Block
from fowtio_model.catalogue import STEEL_EXPONENT
from fowtio_model.loads.statistics import Statistics
from fowtio_model.reuse import cached_property
from fowtio_model.system.speed_loop import SpeedLoop
from fowtio_model.turbine.control.controller import RotorController
from fowtio_model.turbine.control.tuning import GenericTuning

_NO_GAIN = 1e-6  # s

Observer = Callable[[CaseSolution], None]


def discon_path(model: Model) -> Path | None:
    """Return ROSCO's input file of a model; None for another controller."""
    path = Path(getattr(model.controller, "source", ""))
    return path if path.is_file() and b"PC_GS_KP" in path.read_bytes() else None


def generic_tuning(model: Model, cut_out: float | None) -> GenericTuning:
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


class Evaluator:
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

    def tuned(self, targets: Targets) -> Model:
        """Return the model with the gains of some targets."""
        model = self.model
        for name, value in self.gains(targets).items():
            model = model.with_value(name, value)
        return model

    def trial(
        self, targets: Targets | None, checked: Sequence[LoadCase], observe: Observer | None = None
    ) -> Trial:
        """Return the margins and responses for some targets, or with the model's own controller.

        The responses are those of the `cases` and of the `checked` load cases. `observe` gets the
        whole result of each.
        """
        model = self.tuned(targets) if targets else self.model
        assert isinstance(model.controller, RotorController)

        # The outcome of a load case that cannot be solved is its error message.
        outcomes = {case: _solved(model, case, observe) for case in self.cases}
        results = [result for result in outcomes.values() if not isinstance(result, str)]

        # The margins include the damping that drag gives in these load cases.
        speeds = [point.wind_speed for point in self.points]
        drags = [_drag_damping(results, speed) for speed in speeds]
        rotor = self.generic.rotor.with_pitch_gains(model.controller)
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
        trial = Trial(
            model=model,
            targets=targets,
            gains=self.gains(targets) if targets else {},
            wind_speeds=speeds,
            points=() if targets else self.points,
            margins=margins,
            drag_damping=drags,
            statistics=[load.statistics for load in results],
            fatigue=float(damage ** (1 / STEEL_EXPONENT)),
            responses={case: _statistics(outcome) for case, outcome in outcomes.items()},
            rated_speed=self.generic.rotor.controller.torque.rated_speed,
        )
        return with_responses(trial, checked, observe)


def _solved(model: Model, case: LoadCase, observe: Observer | None) -> CaseSolution | str:
    """Return the result of a load case, or why it has none, as with very unstable gains."""
    try:
        result = solve_model(model, [case], model.settings.linear)[0]
    except ModelError as error:
        return str(error)
    if observe is not None:
        observe(result)
    return result


def _statistics(result: CaseSolution | str) -> Statistics | str:
    return result if isinstance(result, str) else result.statistics


def with_responses(trial: Trial, cases: Sequence[LoadCase], observe: Observer | None) -> Trial:
    """Return a trial that has also been analysed in further load cases."""
    missing = [case for case in dict.fromkeys(cases) if case not in trial.responses]
    further = {case: _statistics(_solved(trial.model, case, observe)) for case in missing}
    return replace(trial, responses={**trial.responses, **further})


def _is_pitching(controller: Block) -> bool:
    """Return whether a linearised controller moves the blade pitch with the generator speed."""
    return bool(abs(controller(np.ones(1))[0, 0, 0]) > _NO_GAIN)


def _drag_damping(results: Sequence[CaseSolution], speed: float) -> np.ndarray:
    nearest = min(results, key=lambda result: abs(result.case.wind_speed - speed), default=None)
    return np.zeros((6, 6)) if nearest is None else nearest.response.drag_damping
