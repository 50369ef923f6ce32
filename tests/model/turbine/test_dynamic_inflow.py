"""Dynamic inflow against the equations of Øye, and against OpenFAST's frozen wake."""

import numpy as np
import pytest

from fowtio_model.compiled import compiled
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from fowtio_model.turbine.control import time_step
from fowtio_model.turbine.control.time_step import WORK_ROWS, CoefficientTable, Wake

RADIUS, STEP, WIND = 89.2, 0.05, 16.0
# d(induced wind)/d(wind) that gives the ratio of OpenFAST's slopes of the thrust with a frozen wake
# and with one in equilibrium: DTU 10 MW turbine at 16 m/s, 179.6 and 150.4 kN s/m
MEAN, SLOPE = 0.066, 1 - 150.4 / 179.6


@compiled  # only compiled functions can call the kernel
def equivalent_wind(wake, step, state, wind):
    """Advance the wake. Return the wind speed that gives the same loads in an equilibrium wake."""
    out = np.empty(len(wind))
    time_step._advance_wake(wake, step, state, wind, out, np.empty((WORK_ROWS, len(wind))))
    return out


def induction(wind):
    """Induced wind that is linear in the wind."""
    return (MEAN * WIND + SLOPE * (wind - WIND)) / wind


def wind_after_gust(time, gust=0.1):
    """Equivalent wind over a small gust that lasts, at given times after its start."""
    # At 1 rad/s this induction is linear in the tip-speed ratio, so two rows hold it exactly.
    values = np.repeat(induction(RADIUS / np.array([1.0, 11.0])), 2).reshape(2, 2, 1)
    wake = Wake(2, 5.0, RADIUS, CoefficientTable(1.0, 10.0, 0.0, 1.0, values))
    state, out = np.array([1.0, 0.0, *[MEAN * WIND] * 3])[:, None].copy(), []
    for _ in range(round(time[-1] / STEP) + 1):
        out.append((equivalent_wind(wake, STEP, state, np.array([WIND + gust]))[0] - WIND) / gust)
    return np.array(out)[np.round(np.asarray(time) / STEP).astype(int)]


@pytest.mark.slow
def test_gust_meets_a_frozen_wake_first_and_then_equilibrium():
    time = np.array([0.0, 2.0, 5.0, 10.0, 60.0])
    found = wind_after_gust(time)
    assert found[0] == pytest.approx(179.6 / 150.4, rel=5e-3)  # three iterations
    # step response of 0.6 + 0.4 / (1 + 5 s), then of 1 / (1 + t2 s)
    short = (0.39 - 0.26 * 0.7**2) * 5.0
    slow = 0.4 * 5.0 / (5.0 - short)
    passed = 1 - slow * np.exp(-time / 5.0) - (1 - slow) * np.exp(-time / short)
    expected = (1 - SLOPE * passed) / (1 - SLOPE)
    np.testing.assert_allclose(found, expected, atol=5e-3)  # first-order steps of 0.05 s


def test_heavily_loaded_wake_returns_to_equilibrium():
    """At its minimum speed in low wind, the IEA 15 MW rotor has an induction above 0.5."""
    values = np.repeat([0.0, 0.8], 2).reshape(2, 2, 1)  # 0.6 at the tip-speed ratio 15
    wake = Wake(2, 5.0, 120.0, CoefficientTable(0.0, 20.0, 0.0, 1.0, values))
    state = np.array([0.5, 0.0, 2.0, 2.0, 2.0])[:, None].copy()
    found = [equivalent_wind(wake, 0.5, state, np.array([4.0]))[0] for _ in range(200)]
    assert found[-2:] == pytest.approx([4.0, 4.0], rel=1e-6)  # after 20 time constants


@pytest.mark.parametrize(("induction", "slow"), [(0.0, 6.93), (0.3, 11.36), (0.7, 19.8)])
def test_the_delay_of_the_wake_is_that_of_aerodyn(induction, slow):
    """τ1 by hand from AeroDyn's theory for DBEMT (R = 63 m, U = 10 m/s, induction at most 0.5).

    A slow change is late by 0.4 τ1 + τ2, where τ2 is 0.39 τ1 at the root and 0.13 τ1 at the tip.
    """
    response = DynamicInflow().response(np.array([1e-4]), np.array([0.0, 63.0]), induction, 10.0)
    assert -np.angle(response[0]) / 1e-4 == pytest.approx([0.79 * slow, 0.53 * slow], rel=1e-3)
