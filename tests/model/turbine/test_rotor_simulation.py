"""Rotor and controller in the time domain against steady operation and closed forms."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.dynamics.excitation import input_spectra
from fowtio_model.environment.sea import SeaState
from fowtio_model.turbine.aero.performance import RotorPerformance, rotor_derivatives
from fowtio_model.turbine.control.closed_loop import RotorInWind, sample_at_rest
from fowtio_model.turbine.control.controller import (
    Filter,
    MotionFeedback,
    PitchControl,
    RotorController,
    SetPointSmoother,
    TorqueControl,
    WindEstimator,
    low_pass,
)
from fowtio_model.turbine.control.records import random_records
from fowtio_model.turbine.control.simulation import (
    OUTPUTS,
    ControlledRotor,
    RotorStep,
    steady_state,
)
from fowtio_model.turbine.control.tangent import tangent_rotor
from tests.support.rotor_in_wind import simulate

RADIUS, INERTIA, SPEED, TORQUE = 63.0, 4.4e7, 1.267, 4.18e6
NOTHING = np.zeros(0)


def performance():
    """A smooth rotor with its largest power coefficient of 0.48 at a tip speed ratio of 7.5."""
    pitch, ratio = np.radians(np.arange(-2.0, 31.0)), np.arange(2.0, 15.0, 0.5)
    b, x = np.meshgrid(pitch, ratio)
    power = 0.48 - 0.012 * (x - 7.5) ** 2 - 0.35 * np.maximum(b, 0) * x / 3 - 3 * b**2
    thrust = 0.8 * (1 - np.exp(-x / 5)) * np.exp(-4 * b)
    return RotorPerformance(
        pitch=pitch, tip_speed_ratio=ratio, power=power, thrust=thrust, radius=RADIUS
    )


def closed_loop(machine, wind):
    return tangent_rotor(machine, wind).loop(closed=True)


def rotor(mode="wind_estimate", constant_power=False, **changes):
    pitch = PitchControl(
        speed=SPEED,
        schedule=np.array([0.0, 0.4]),
        proportional=np.array([-0.8, -0.4]),
        integral=np.array([-0.08, -0.04]),
        lowest=0.0,
        highest=1.57,
        fine=0.0,
        rate=0.14,
        minimum_wind=NOTHING,
        minimum_pitch=NOTHING,
    )
    best = 0.48 * 0.5 * 1.225 * np.pi * RADIUS**5 / 7.5**3
    torque = TorqueControl(
        mode=mode,
        rated_speed=SPEED,
        minimum_speed=0.5,
        rated_torque=TORQUE,
        lowest=0.0,
        highest=1.1 * TORQUE,
        transition=TORQUE,
        rate=1e6,
        proportional=-6.6e6,
        integral=-1e6,
        optimal_gain=best,
        tip_speed_ratio=7.5,
        reference_filter=low_pass(0.2),
        switch_pitch=0.017,
        constant_power=constant_power,
        rated_power=5e6,
        efficiency=5e6 / (SPEED * TORQUE),
        curve_speed=NOTHING,
        curve_torque=NOTHING,
    )
    wind = WindEstimator(kind="kalman", gain=0.0, measured=low_pass(0.2), output=low_pass(0.2))
    parts = {
        "speed_filter": low_pass(1.5),
        "pitch": pitch,
        "held_pitch": 0.0,
        "torque": torque,
        "smoother": SetPointSmoother(torque_gain=1.0, pitch_gain=0.001, filter=low_pass(0.6)),
        "estimator": wind,
    }
    controller = RotorController(**(parts | changes))
    return ControlledRotor(performance=performance(), inertia=INERTIA, controller=controller)


def output(values, name):
    return values[OUTPUTS.index(name)]


@pytest.mark.parametrize("mode", ["wind_estimate", "power", "torque", "optimal"])
def test_rotor_runs_at_its_best_tip_speed_ratio_below_rated_wind(mode):
    _, steady = steady_state(rotor(mode), [7.0, 8.0], 0.2)
    expected = 7.5 * np.array([7.0, 8.0]) / RADIUS
    # the estimator's model is the rotor itself; its bias and the grid of the table leave 1 %
    np.testing.assert_allclose(output(steady, "rotor_speed"), expected, rtol=0.01)
    assert np.all(output(steady, "pitch") == 0)


@pytest.mark.parametrize("constant_power", [False, True])
def test_rotor_runs_at_rated_speed_and_power_above_rated_wind(constant_power):
    _, steady = steady_state(rotor(constant_power=constant_power), [15.0, 20.0], 0.2)
    np.testing.assert_allclose(output(steady, "rotor_speed"), SPEED, rtol=1e-4)
    np.testing.assert_allclose(output(steady, "power"), 5e6, rtol=1e-3)
    assert np.diff(output(steady, "pitch"))[0] > 0


def test_linear_response_has_its_closed_form():
    """Constant torque and PI control without filters: a second-order system."""
    plain = rotor("optimal", speed_filter=low_pass(0), smoother=None, estimator=None)
    steady = steady_state(plain, 16.0, 0.05)[1]
    point = rotor_derivatives(plain.performance, 16.0, steady[0, 0], steady[1, 0])
    s = 1j * np.array([0.05, 0.2, 0.5, 1.0])
    gains = [np.interp(steady[1, 0], [0.0, 0.4], g) for g in ([-0.8, -0.4], [-0.08, -0.04])]
    control = -(gains[0] + gains[1] / s)
    speed = point.torque_wind / (INERTIA * s - point.torque_speed - point.torque_pitch * control)
    response = closed_loop(plain, 16.0)(s.imag)
    # slope of the table, which is linear within cells
    np.testing.assert_allclose(response[:, 0, 0], speed, rtol=0.015)
    np.testing.assert_allclose(response[:, 1, 0], speed * control, rtol=0.015)
    assert not response[:, :, 1:3].any()  # the motion acts through the relative wind alone


@pytest.mark.parametrize("wind", [8.0, 18.0])
def test_small_gusts_give_the_linear_response(wind):
    machine, omega, step = rotor(), 0.1, 0.1
    time = np.arange(0, 377.0, step)
    state, steady = steady_state(machine, wind, step)
    gust = 0.01 * np.cos(omega * time)[:, None]
    history = simulate(machine, wind + gust, step, start=state)
    last = time >= time[-1] - 2 * np.pi / omega * 3
    wave = np.exp(-1j * omega * time[last]) * 2 / last.sum() / 0.01
    for name in ("rotor_speed", "thrust"):
        k = OUTPUTS.index(name)
        found = (history[name][last, 0] - steady[k, 0]) @ wave
        expected = closed_loop(machine, wind)([omega])[0, k, 0]
        # three periods in whole steps; kinks of the bilinear table within the gust
        assert found == pytest.approx(expected, rel=0.03)


def test_cases_do_not_influence_each_other():
    rng = np.random.default_rng(1)
    wind = rng.normal(11.0, 1.0, (200, 5))
    together = simulate(rotor(), wind, 0.2)
    alone = simulate(rotor(), wind[:, 3:4], 0.2)
    np.testing.assert_allclose(together.values[..., 3:4], alone.values, rtol=1e-9)


def test_feedback_adds_pitch_in_proportion_to_the_velocity_of_the_nacelle():
    feedback = MotionFeedback(
        rotational=False, wind=np.zeros(1), gain=np.array([0.01]), filter=low_pass(0)
    )
    with_it, without = rotor(floating=feedback), rotor()
    omega = np.array([8.0])  # rad/s, where the speed loop hardly acts
    change = closed_loop(with_it, 18.0)(omega) - closed_loop(without, 18.0)(omega)
    assert change[0, 1, 1] == pytest.approx(0.01, rel=0.1)


def test_peak_shaving_holds_the_smallest_pitch():
    machine = rotor()
    pitch = replace(
        machine.controller.pitch,
        minimum_wind=np.array([5.0, 15.0]),
        minimum_pitch=np.array([0.04, 0.04]),
    )
    shaved = replace(machine, controller=replace(machine.controller, pitch=pitch))
    _, steady = steady_state(shaved, 9.0, 0.2)
    assert output(steady, "pitch")[0] == pytest.approx(0.04)


def test_statistics_of_a_basin_model_follow_froude_scaling():
    """At 1:49, times and speeds scale by 1/7, forces by 1/49³ and torques by 1/49⁴."""
    found, omega = [], np.geomspace(0.002, 3.0, 200)
    for length in (1.0, 1 / 49):
        time, full, speeds = np.sqrt(length), rotor("curve"), np.linspace(0, 2, 30)
        law = full.controller.torque
        torque = replace(
            law,
            curve_speed=speeds / time,
            curve_torque=law.optimal_gain * speeds**2 * length**4,
            rated_speed=law.rated_speed / time,
            minimum_speed=law.minimum_speed / time,
        )
        control = RotorController(
            speed_filter=low_pass(1.5 / time), pitch=None, held_pitch=0.0, torque=torque
        )
        blades = replace(full.performance, radius=RADIUS * length)
        scaled = ControlledRotor(
            performance=blades, inertia=INERTIA * length**5, controller=control, time_scale=time
        )
        psd = 20 * (1 + 30 * omega) ** (-5 / 3) * time**3
        spectra = replace(input_spectra(omega / time, SeaState(kind="still")), wind_spectrum=psd)
        records = random_records(spectra, 16, 0, scaled.time_scale)
        sample = sample_at_rest(
            RotorInWind(rotor=scaled, speed=7 * time, disk_wind_std=time), records
        )
        found.append(np.sqrt(sample.mean_squares[0, [0, 2, 4]]) / [1 / time, length**4, length**3])
    assert found[1] == pytest.approx(found[0], rel=1e-4)  # single precision


def test_a_filter_without_states_has_its_gain():
    """The integrator regulates the measured speed, so a sensor gain divides the rotor speed."""
    sensor = Filter(numerator=np.array([2.1]), denominator=np.array([2.0]))
    _, steady = steady_state(rotor(speed_filter=sensor), [18.0], 0.2)
    np.testing.assert_allclose(output(steady, "rotor_speed"), SPEED / 1.05, rtol=1e-4)  # as above


def test_the_response_is_continuous_when_the_torque_jumps_between_its_regions():
    """A gust that grows in equal steps must move the speed in steps of similar size.

    If the torque switched at whole time steps, some of these steps would be many times the others.
    """
    step = RotorStep(rotor("optimal"), 0.1)
    time = np.arange(1500) * step.step
    heights = np.linspace(3.0, 3.02, 41)
    inputs = np.zeros((len(time), 3, len(heights)))
    inputs[:, 0] = 10.0 + np.outer(np.sin(2 * np.pi * time / 50), heights)
    _, outputs = step.integrate(step.start(inputs[0, 0]), inputs)
    assert outputs[:, OUTPUTS.index("pitch")].max() > 0.05  # the pitch control takes over
    changes = np.linalg.norm(np.diff(outputs[:, OUTPUTS.index("rotor_speed")], axis=1), axis=0)
    assert changes.max() < 1.5 * np.median(changes)
