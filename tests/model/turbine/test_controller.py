"""The controller of a rotor schedule: gains of a published turbine, poles and closed forms."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio.design.floater.turbine import read_turbine
from fowtio_model.turbine.aero.performance import RotorDerivatives, rotor_derivatives
from fowtio_model.turbine.control.schedule import TORQUE_LAWS, RotorSchedule, pitch_gains
from fowtio_model.turbine.control.simulation import ControlledRotor
from fowtio_model.turbine.control.tangent import tangent_rotor

INERTIA = 43_784_725.0
RATED = 12.1 * np.pi / 30
SCHEDULE = RotorSchedule(rated_power=5.3e6, rated_speed=RATED, minimum_speed=0.72, fine_pitch=0.0)
# The shape of a rotor above rated wind, of the size of the NREL 5 MW turbine: torque and thrust
# fall with pitch.
ABOVE = RotorDerivatives(
    wind_speed=16.0,
    rotor_speed=RATED,
    pitch=0.2,
    thrust=3.8e5,
    torque=4.1e6,
    thrust_wind=7.6e4,
    thrust_speed=-3.6e5,
    thrust_pitch=-3.5e6,
    torque_wind=1.1e6,
    torque_speed=-7.3e6,
    torque_pitch=-3.3e7,
)


@pytest.fixture(scope="module")
def performance():
    return read_turbine("nrel5mw").rotor


def linearised(performance, wind, **changes):
    """Return the tangent of the simulated rotor, and the derivatives at its steady state."""
    controller = replace(SCHEDULE, **changes).controller(performance, INERTIA)
    rotor = ControlledRotor(performance=performance, inertia=INERTIA, controller=controller)
    tangent = tangent_rotor(rotor, wind)
    return tangent, rotor_derivatives(performance, wind, *tangent.steady[:2])


def gain(block, omega, output, source):
    return block(np.array([omega]))[
        0, list(block.outputs).index(output), list(block.inputs).index(source)
    ]


def test_published_gains():
    """Jonkman 2007, section 7.5: I 43,784,725 kg m2, 12.1 rpm, dP/dtheta -25.52e6 W/rad, 0.6 rad/s
    and 0.7 give, by generator speed (gear ratio 97), KP 0.01882681 s and KI 0.008068634; damping by
    the rotor's own torque is left out there.
    """
    plain = replace(ABOVE, rotor_speed=1.26711, torque_pitch=-25.52e6 / 1.26711, torque_speed=0.0)
    kp, ki = pitch_gains(plain, 43_784_725.0, 0.6, 0.7)
    assert np.isclose(kp / 97, 0.01882681, rtol=1e-3)  # 25.52 has four digits
    assert np.isclose(ki / 97, 0.008068634, rtol=1e-3)


@pytest.mark.parametrize("order", TORQUE_LAWS.values())
@pytest.mark.parametrize(("frequency", "ratio"), [(0.1, 1.2), (0.6, 0.7), (1.5, 0.2)])
def test_the_gains_place_the_poles_of_the_linear_rotor_exactly(frequency, ratio, order):
    """The rotor with its PI controller, in the states azimuth and speed."""
    slope = order * ABOVE.torque / ABOVE.rotor_speed
    proportional, integral = pitch_gains(ABOVE, INERTIA, frequency, ratio, slope=slope)
    by_azimuth = ABOVE.torque_pitch * integral
    by_speed = ABOVE.torque_pitch * proportional + ABOVE.torque_speed - slope
    polynomial = np.poly([[0.0, 1.0], [by_azimuth / INERTIA, by_speed / INERTIA]])
    assert polynomial == pytest.approx([1.0, 2 * ratio * frequency, frequency**2], rel=1e-9)


def test_pitch_must_reduce_the_torque():
    with pytest.raises(ValueError, match="above rated wind"):
        pitch_gains(replace(ABOVE, torque_pitch=1.0), 4e7, 0.6, 0.7)


@pytest.mark.parametrize("wind", [8.0, 16.0, 22.0])
def test_the_controller_follows_the_schedule(performance, wind):
    tangent, _ = linearised(performance, wind)
    expected = SCHEDULE.point(performance, wind)
    wanted = [expected.rotor_speed, expected.pitch, expected.torque]
    assert tangent.steady[:3] == pytest.approx(wanted, rel=2e-3)


@pytest.mark.parametrize("law", TORQUE_LAWS)
@pytest.mark.parametrize(("frequency", "ratio"), [(0.2, 0.7), (0.6, 0.4)])
def test_the_speed_loop_has_the_poles_asked_for(performance, frequency, ratio, law):
    """The tangent is a difference of the time step, whose table and gains are piecewise linear."""
    changes = {"loop_frequency": frequency, "loop_damping": ratio, "torque_law": law}
    tangent, _ = linearised(performance, 16.0, **changes)
    poles = np.linalg.eigvals(tangent.loop(closed=True).a)
    (pole,) = poles[poles.imag > 0]
    assert abs(pole) == pytest.approx(frequency, rel=0.02)
    assert -pole.real / abs(pole) == pytest.approx(ratio, rel=0.02)


@pytest.mark.parametrize(
    ("wind", "law", "order"),
    [
        (8.0, "constant_power", 2),
        (16.0, "optimal", 2),
        (16.0, "constant_power", -1),
        (16.0, "constant_torque", 0),
    ],
)
def test_torque_laws(performance, wind, law, order):
    """Derivatives of k Omega^2, P / Omega and a constant."""
    tangent, rotor = linearised(performance, wind, torque_law=law)
    slope = gain(tangent.controller, 0.1, "generator_torque", "generator_speed").real
    assert slope * rotor.rotor_speed / rotor.torque == pytest.approx(order, abs=0.03)


def test_a_fast_pitch_controller_takes_the_damping_away(performance):
    """Larsen and Hanson 2007: where pitch holds the speed, thrust falls with wind, by dT/dU -
    dT/dtheta (dQ/dU) / (dQ/dtheta).
    """
    tangent, rotor = linearised(performance, 16.0, loop_frequency=0.6)
    closed = rotor.thrust_wind - rotor.thrust_pitch * rotor.torque_wind / rotor.torque_pitch
    assert closed < 0
    by_wind = gain(tangent.loop(closed=True), 1.5e-3, "rotor_thrust", "relative_wind")
    assert np.isclose(by_wind, closed, atol=0.01 * rotor.thrust_wind)


def test_floating_feedback_gives_it_back(performance):
    """The blade pitch follows the velocity of the hub with the gain, which lowers the thrust."""
    tangent, rotor = linearised(performance, 16.0, platform_feedback=0.02)
    pitch = gain(tangent.controller, 0.2, "blade_pitch", "nacelle_velocity")
    assert pitch == pytest.approx(0.02, rel=1e-9)
    # Far above the speed loop the feedback alone adds the damping -dT/dθ times its gain.
    # The speed loop still has 2 ζ ω / 30 = 1 % of its effect there.
    plain, _ = linearised(performance, 16.0)
    with_feedback, without = (
        gain(turbine.loop(closed=True), 30.0, "rotor_thrust", "nacelle_velocity")
        for turbine in (tangent, plain)
    )
    assert with_feedback - without == pytest.approx(0.02 * rotor.thrust_pitch, rel=0.02)
    assert rotor.thrust_pitch < 0


def test_a_free_rotor_below_rated_wind(performance):
    """In a slow wind the tip-speed ratio stays, so the thrust grows with its square."""
    tangent, rotor = linearised(performance, 8.0)
    by_wind = gain(tangent.loop(closed=True), 2e-3, "rotor_thrust", "relative_wind")
    assert by_wind.real == pytest.approx(2 * rotor.thrust / 8.0, rel=5e-3)
