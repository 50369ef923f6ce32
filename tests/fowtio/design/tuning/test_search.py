"""The search for gains: its descent, and its estimates against full analyses."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.design.tuning.descent import Outcome, cheapest
from fowtio.design.tuning.estimates import corrected, retuned_case, retuned_margin
from fowtio.design.tuning.evaluator import Evaluator, generic_tuning
from fowtio.design.tuning.trial import Targets
from tests.support.models import shared_model

BOUNDS = np.full(2, -1.0), np.full(2, 1.0)
TUNED = Targets(omega=0.1, zeta=2.0, feedback=2.0, corner=0.45, zeta_cut_out=6.0)


def test_the_descent_ends_on_a_curved_limit():
    """The least x + y within the circle of radius 0.5 is −√0.5; the descent stops 0.01 from it."""

    def outcome(position):
        x, y = position
        return Outcome((x + y) / 100, np.zeros(0), np.array([x**2 + y**2 - 0.25]) / 100)

    found = outcome(cheapest(outcome, (0.9, 0.2), *BOUNDS))
    assert found.cost == pytest.approx(-np.sqrt(0.5), abs=0.02)


def test_of_two_limits_that_exclude_each_other_the_descent_keeps_the_margin():
    def outcome(position):
        x, y = position
        return Outcome(y / 100, np.array([0.5 - x]), np.array([x + 0.5]))

    assert cheapest(outcome, (0.0, 0.0), *BOUNDS) == pytest.approx((0.5, -1.0), abs=0.01)


def test_the_descent_stays_where_the_rotor_does_not_diverge():
    def outcome(position):
        x, _ = position
        return Outcome(x / 10 if x > -0.5 else np.nan, np.zeros(0), np.array([-0.1]))

    assert -0.5 < cheapest(outcome, (0.0, 0.0), *BOUNDS)[0] < -0.4


def test_a_corrected_estimate_is_exact_at_the_last_trial():
    known = {(0.0, 0.0): np.array([1.0]), (0.5, 0.0): np.array([3.0])}
    estimate = corrected(lambda position: np.array([position[0]]), known)
    assert estimate((0.5, 0.0)) == pytest.approx([3.0])


@pytest.mark.parametrize(
    "turbulence", [None, pytest.param("B", marks=pytest.mark.extended)], ids=["steady", "turbulent"]
)
def test_the_estimates_for_other_gains_are_near_the_full_analysis(oc4_folder, turbulence):
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    case = replace(model.source.load_cases[0], wind_speed=18.0, turbulence=turbulence)
    evaluator = Evaluator(model, generic_tuning(model, None), [case], [18.0])
    given = fowtio.analyse(model, [case], model.settings)[0].solution
    trial = evaluator.trial(TUNED, [])
    controller, moment = trial.model.controller, model.base_moment_channels[0]

    # The tolerances are what lets a search end within a few trials: a tenth of the change of the
    # DEL, and a tenth of the rise above the rated speed.
    estimate = retuned_case(given)(controller)
    (statistics,), old_del = trial.statistics, given.statistics[moment].equivalent_range
    change = statistics[moment].equivalent_range - old_del
    assert estimate.equivalent_range - old_del == pytest.approx(change, rel=0.1)
    rise = estimate.maximum_speed / trial.rated_speed - 1
    assert rise == pytest.approx(trial.overspeed - 1, rel=0.1)

    # With the same drag and frequencies, only the controller's time step makes a difference.
    margin = retuned_margin(
        evaluator.points[0], evaluator.loops[0], trial.margins[0].omega, trial.drag_damping[0]
    )
    assert margin(controller) == pytest.approx(trial.margin, abs=1e-3)
