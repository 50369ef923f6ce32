"""Response with quadratic drag, against integrated equations of motion and the linear limit."""

from dataclasses import replace

import numpy as np
import pytest
from scipy.integrate import solve_ivp

from fowtio_model import fourier
from fowtio_model.conventions import euler_angles
from fowtio_model.dynamics.periodic_record import PeriodicRecord
from fowtio_model.hydro.drag.elements import no_drag
from fowtio_model.hydro.drag.forces import MorisonDrag
from fowtio_model.hydro.forces import EulerYawSpring
from fowtio_model.system.assemble import equilibrium
from tests.support.periodic import periodic_motion

MASS, STIFFNESS, LINEAR, PUSH, FACTOR = 2.0e6, 8.0e4, 1.2e4, 3.0e4, 4.0e4
STEP, COUNT = 0.5, 2000


@pytest.fixture(scope="module")
def body(simple_body, plate):
    """A body that heaves on a spring with one plate so deep that the water there is at rest."""
    big = np.diag([1e12, 1e12, MASS, 1e15, 1e15, 1e15])
    return simple_body(
        mass=big,
        stiffness=np.diag([1e12, 1e12, STIFFNESS, 1e15, 1e15, 1e15]),
        damping=np.diag([0, 0, LINEAR, 0, 0, 0.0]),
        excitation=[0, 0, PUSH, 0, 0, 0],
        drag=plate(FACTOR, position=(0.0, 0.0, -5000.0)),
    )


def waves(amplitude, omega):
    count = round(omega * COUNT * STEP / (2 * np.pi))
    time = np.arange(COUNT) * STEP
    return amplitude * np.cos(2 * np.pi * count / (COUNT * STEP) * time), 2 * np.pi * count / (
        COUNT * STEP
    )


def heave(body, elevation, damping=3e4):
    """Return the heave (t,); the damping is that of the linear part of the drag."""
    results = {"Morison drag": np.diag([0, 0, damping, 0, 0, 0])}
    motion = periodic_motion(body, equilibrium(body), results, elevation, STEP)
    return fourier.series(motion[:, 2], COUNT)


@pytest.mark.parametrize("frequency", [0.12, 0.2, 0.35])
@pytest.mark.extended
def test_regular_waves_against_time_integration(body, frequency):
    """Below, at and above resonance; 1 %: samples every 0.5 s alias the drag's seventh harmonic and
    above.
    """
    elevation, omega = waves(2.0, frequency)
    ours = heave(body, elevation)

    def rates(t, y):
        return [
            y[1],
            (
                2.0 * PUSH * np.cos(omega * t)
                - LINEAR * y[1]
                - FACTOR * abs(y[1]) * y[1]
                - STIFFNESS * y[0]
            )
            / MASS,
        ]

    period = COUNT * STEP
    settled = solve_ivp(
        rates,
        (0, 2 * period),
        [0.0, 0.0],
        t_eval=period + np.arange(COUNT) * STEP,
        rtol=1e-8,
        atol=1e-8,
    ).y[0]
    assert np.abs(ours - settled).max() < 0.01 * np.abs(settled).max()


def test_a_quadratic_damping_matrix_is_drag_like_any_other(body):
    elevation, _ = waves(2.0, 0.2)
    expected = heave(body, elevation)
    matrix = np.diag([0, 0, FACTOR, 0, 0, 0])
    found = heave(replace(body, drag=no_drag(), quadratic_damping=matrix), elevation)
    assert found == pytest.approx(expected, abs=1e-3 * np.abs(expected).max())  # the tolerance


def test_without_drag_it_is_the_linear_response(body):
    elevation, omega = waves(2.0, 0.3)
    free = replace(body, drag=no_drag())
    ours = heave(free, elevation, damping=0.0)
    expected = 2.0 * PUSH / abs(STIFFNESS - omega**2 * MASS + 1j * omega * LINEAR)
    assert np.abs(ours).max() == pytest.approx(expected, rel=1e-3)


def test_the_linear_part_does_not_change_the_result(body):
    """Within the tolerance of the iteration, 0.3 %, in both solutions."""
    elevation, _ = waves(2.0, 0.2)
    expected = heave(body, elevation, damping=1e4)
    assert heave(body, elevation, damping=6e4) == pytest.approx(expected, abs=6e-3 * expected.max())


def test_an_iteration_that_does_not_converge_is_an_error(body, monkeypatch):
    monkeypatch.setattr("fowtio_model.dynamics.harmonic_balance.MAX_ITERATIONS", 1)
    with pytest.raises(ValueError, match="does not converge: heave"):
        heave(body, waves(2.0, 0.2)[0], damping=0.0)


def test_drag_acts_at_the_lever_of_the_rotated_hull(plate):
    """A heave plate at a depth L on the axis rises at L sin θ dθ/dt, and has the lever L sin θ."""
    record, depth = PeriodicRecord(100.0, np.zeros(1), np.zeros((200, 1))), 30.0
    drag = MorisonDrag(plate(FACTOR, position=(0.0, 0.0, -depth)), 200.0)
    mean, motion = np.array([[0, 0, 0, 0, 0.1, 0]]), np.zeros((200, 6), complex)
    motion[1, 4] = 0.3
    loads = record.series(drag.in_time(record, mean, np.zeros((6, 6))).residual(motion))
    lever = depth * np.sin(0.1 + record.series(motion[:, 4]))
    velocity = lever * record.series(record.rate(motion[:, 4]))
    force = -FACTOR * np.abs(velocity) * velocity
    for ours, exact in ((loads[:, 2], force), (loads[:, 4], force * lever)):
        assert ours == pytest.approx(exact, abs=1e-5 * exact.max())  # single precision


def test_the_additional_yaw_stiffness_acts_on_the_euler_angle():
    """The omitted terms are smaller by the square of the angles."""
    record, heel = PeriodicRecord(100.0, np.zeros(1), np.zeros((8, 1))), np.array([0.05, 0.1])
    moment = record.series(EulerYawSpring(1e8, heel, record).residual(np.zeros((8, 3), complex)))
    assert moment[:, 2] == pytest.approx(-1e8 * euler_angles(np.r_[heel, 0.0])[0][2], rel=0.01)
