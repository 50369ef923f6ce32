"""Amplitude of self-excited motions, against the exact one of an oscillator with |v| v alone."""

import numpy as np
import pytest
from scipy.integrate import solve_ivp

from fowtio_model.hydro.drag.elements import no_drag
from fowtio_model.system.assemble import equilibrium, natural_modes
from fowtio_model.system.limit_cycle import limit_amplitude

MASS, OMEGA, GAIN, DRAG = 1000.0, 1.0, 20.0, 60.0  # kg, rad/s, N s/m, kg/m


def amplitude(simple_body, drag, quadratic=0.0, damping=-GAIN) -> float:
    body = simple_body(
        mass=MASS * np.eye(6),
        stiffness=MASS * OMEGA**2 * np.eye(6),
        damping=damping * np.eye(6),
        quadratic_damping=quadratic * np.eye(6),
        dofs=("heave",),
        drag=drag,
    )
    return limit_amplitude(body, natural_modes(body, equilibrium(body)), 0)


@pytest.mark.slow
def test_against_integration(simple_body, plate):
    """With 1 % of critical the motion is harmonic to 1e-3."""

    def rates(t, y):
        return [y[1], (GAIN * y[1] - DRAG * abs(y[1]) * y[1]) / MASS - OMEGA**2 * y[0]]

    settled = solve_ivp(rates, (0, 1000), [0.1, 0.0], max_step=0.05, rtol=1e-8).y[0, -2000:]
    assert amplitude(simple_body, plate(DRAG)) == pytest.approx(settled.max(), rel=2e-3)
    assert amplitude(simple_body, no_drag(), DRAG) == pytest.approx(settled.max(), rel=2e-3)


def test_without_gain_or_drag(simple_body, plate):
    assert amplitude(simple_body, plate(DRAG), damping=GAIN) == 0
    assert amplitude(simple_body, no_drag()) == np.inf
