"""Dynamic inflow against the equations of Øye, and against OpenFAST's frozen wake."""

import numpy as np
import pytest

from model.aero.dynamic_inflow import DynamicInflow, settled_wake

RADIUS, STEP, WIND = 89.2, 0.05, 16.0
# d(induced wind)/d(wind) that gives the ratio of OpenFAST's slopes of the thrust with a frozen wake
# and
# with one in equilibrium: DTU 10 MW turbine at 16 m/s, 179.6 and 150.4 kN s/m
MEAN, SLOPE = 0.066, 1 - 150.4 / 179.6


def induction(wind):
    """Induced wind that is linear in the wind."""
    return (MEAN * WIND + SLOPE * (wind - WIND)) / wind


def felt_after_gust(time, gust=0.1):
    """Equivalent wind over a small gust that lasts, at given times after its start."""
    wake = DynamicInflow(time_constant=5.0)
    state, out = settled_wake(np.array([WIND]), np.array([MEAN])), []
    for _ in range(round(time[-1] / STEP) + 1):
        felt, state = wake.advance(state, np.array([WIND + gust]), induction, RADIUS, STEP)
        out.append((felt[0] - WIND) / gust)
    return np.array(out)[np.round(np.asarray(time) / STEP).astype(int)]


def test_gust_meets_a_frozen_wake_first_and_then_equilibrium():
    time = np.array([0.0, 2.0, 5.0, 10.0, 60.0])
    found = felt_after_gust(time)
    assert found[0] == pytest.approx(179.6 / 150.4, rel=5e-3)  # three iterations
    # step response of 0.6 + 0.4 / (1 + 5 s), then of 1 / (1 + t2 s)
    short = (0.39 - 0.26 * 0.7**2) * 5.0
    slow = 0.4 * 5.0 / (5.0 - short)
    passed = 1 - slow * np.exp(-time / 5.0) - (1 - slow) * np.exp(-time / short)
    expected = (1 - SLOPE * passed) / (1 - SLOPE)
    np.testing.assert_allclose(found, expected, atol=5e-3)  # first-order steps of 0.05 s
