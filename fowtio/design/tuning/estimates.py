"""Cheap estimates of margins, DEL and overspeed, corrected by the full analyses made so far.

Theory: docs/theory/turbine.md#the-search-for-gains
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import cache

import numpy as np
import scipy

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.turbine.controlled import FEWEST_RECORDS
from fowtio.design.tuning.descent import Position
from fowtio.design.tuning.evaluator import Evaluator
from fowtio.design.tuning.trial import Trial
from fowtio_model.loads.retuned import LoadAndSpeed, RetunedCase
from fowtio_model.loads.statistics import Statistics
from fowtio_model.system.speed_loop import SpeedLoop, margins_on_grid
from fowtio_model.turbine.control.controller import RotorController
from fowtio_model.turbine.control.response import ROTOR_SIGNALS
from fowtio_model.turbine.control.retuning import RetunableController

Estimate = Callable[[Position], np.ndarray]

_REACH = 1.5  # distance between positions over which the error of an estimate stays similar
_ROUGHNESS = 0.01  # variance of the part of that error that is not smooth, over that of the whole


def retuned_case(result: CaseSolution) -> RetunedCase:
    """Return the estimates for other gains that follow from the result of a load case."""
    point, settings = result.point, result.settings
    moment = result.model.base_moment_channels[0]
    rotor = (
        result.rotor_simulation.response if result.rotor_simulation else point.system.rotor_response
    )
    assert rotor is not None
    assert point.controlled is not None
    wind = point.rotor_in_wind
    records = None
    if point.controlled.wind_std:
        excitation = result.response.excitation
        records = wind.records(excitation, FEWEST_RECORDS, settings.seed).first_group()
    periodic = None
    if (rotating := point.rotating(result.response)) and rotating.periodic:
        periodic = rotating.periodic.combined(np.array([point.outputs.names]) == moment)
    return RetunedCase(
        outputs=point.outputs.select([moment, "RotSpeed"]),
        response=result.response,
        system=point.system,
        periodic=periodic,
        solved=_load_and_speed(result.statistics, moment),
        wind=wind,
        rotor=rotor,
        records=records,
        duration=settings.duration,
    )


def _load_and_speed(statistics: Statistics, moment: str) -> LoadAndSpeed:
    return LoadAndSpeed(
        statistics[moment].equivalent_range, statistics["RotSpeed"].expected_maximum
    )


def retuned_margin(
    point: OperatingPoint, loop: SpeedLoop, omega: np.ndarray, drag_damping: np.ndarray
) -> Callable[[RotorController], float]:
    """Return the modulus margin of a loop as a function of the gains, on a fixed grid [rad/s]."""
    wind = point.rotor_in_wind
    plant, _ = loop.plant(omega, drag_damping)
    linearised = RetunableController(
        controller=wind.rotor.controller,
        omega=omega,
        response=wind.tangent.controller(omega),
        pitch=wind.tangent.steady[ROTOR_SIGNALS.index("blade_pitch")],
        wind=wind.speed,
    )
    return lambda tuned: margins_on_grid(omega, linearised(tuned), plant).modulus[0]


def corrected(estimate: Estimate, known: Mapping[Position, np.ndarray]) -> Estimate:
    """Return an estimate plus its error, which is interpolated between the `known` true values.

    The result is exact at the last of them.

    Source: Kennedy and O'Hagan, Biometrika 87, 2000, 1-13, with a scale factor of 1.
    """
    errors = {position: value - estimate(position) for position, value in known.items()}
    errors = {position: error for position, error in errors.items() if np.isfinite(error).all()}
    if not errors:
        return estimate
    smooth_error = scipy.interpolate.RBFInterpolator(
        list(errors),
        list(errors.values()),
        kernel="gaussian",
        epsilon=1 / _REACH,
        smoothing=_ROUGHNESS,
    )
    last = list(errors)[-1]
    shift = errors[last] - smooth_error([last])[0]
    return lambda position: estimate(position) + smooth_error([position])[0] + shift


class Estimates:
    """Estimates of the controllers that the function `controller` gives for the positions."""

    def __init__(
        self, evaluator: Evaluator, controller: Callable[[Position], RotorController]
    ) -> None:
        self._evaluator = evaluator
        self._controller = cache(controller)
        self._in_case: dict[LoadCase, Estimate] = {}

    @property
    def cases(self) -> Sequence[LoadCase]:
        """The load cases that have an estimate, because they have been solved for some gains."""
        return list(self._in_case)

    def observe(self, result: CaseSolution) -> None:
        """Base the estimates of a load case on its first result."""
        if result.case in self._in_case:
            return
        with suppress(ValueError):  # the few records of the estimate can diverge
            self._in_case[result.case] = self._estimate(retuned_case(result))

    def _estimate(self, retuned: RetunedCase) -> Estimate:
        @cache
        def estimate(position: Position) -> np.ndarray:
            try:
                with np.errstate(all="ignore"):
                    return self._scaled(retuned(self._controller(position)))
            except ValueError:
                return np.full(2, np.nan)

        return estimate

    def _scaled(self, values: LoadAndSpeed) -> np.ndarray:
        rated_speed = self._evaluator.generic.rotor.controller.torque.rated_speed
        log_del = np.log(max(values.equivalent_range, 1.0))  # in still air and water the DEL is 0
        return np.array([log_del, values.maximum_speed / rated_speed])

    def responses(self, case: LoadCase, trials: Mapping[Position, Trial]) -> Estimate:
        """Return the estimate of log(DEL) and overspeed in a load case; NaN where it diverges."""
        moment = self._evaluator.model.base_moment_channels[0]
        known = {
            position: self._scaled(_load_and_speed(statistics, moment))
            for position, trial in trials.items()
            if isinstance(statistics := trial.responses.get(case), Statistics)
        }
        return corrected(self._in_case[case], known)

    def margins(self, reference: Trial) -> Estimate:
        """Return the estimate of the margin at each wind speed, with the drag of a trial."""
        evaluator = self._evaluator
        grids = (margins.omega for margins in reference.margins)
        by_wind = list(
            map(
                retuned_margin,
                evaluator.points,
                evaluator.loops,
                grids,
                reference.drag_damping,
                strict=True,
            )
        )
        return cache(lambda x: np.array([margin(self._controller(x)) for margin in by_wind]))
