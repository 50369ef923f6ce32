"""Wind over a rotor in a wind field."""

from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest

from fowtio.formats.openfast.turbsim import WindField
from fowtio.validation.reference import rotor_wind
from fowtio.validation.reference.wind_field import start_in_field, wind_over_rotor
from fowtio_model.environment.rotor_wind import rotor_sensitivity
from fowtio_model.turbine.structure.frame import Frame


@pytest.fixture
def made():
    """Return a maker of fields of 120 s whose wind is a function of time, y and z."""

    def make(wind):
        time, y, z = np.arange(480) * 0.25, np.linspace(-70, 70, 15), np.linspace(20, 160, 15)
        velocity = np.zeros((len(time), len(z), len(y), 3))
        velocity[..., 0] = wind(time[:, None, None], y, z[:, None])
        return WindField(
            time=time, y=y, z=z, velocity=velocity, mean_speed=10.0, hub_height=90.0, periodic=True
        )

    return make


def test_a_gradient_cancels_over_three_blades(made):
    """What all blades feel is the gust; a linear shear has no mean over equally spaced blades."""
    field = made(lambda t, y, z: 10 + np.sin(0.3 * t) + 0.01 * (z - 90) + 0.02 * y)
    rotor = rotor_sensitivity(126.0, 3, 1.2, 10.0)
    found = wind_over_rotor(field, rotor, field.time, 1.2 * field.time)
    np.testing.assert_allclose(found, 10 + np.sin(0.3 * field.time), atol=1e-9)


def test_the_beginning_of_a_record_is_found(made):
    noise = np.random.default_rng(1).normal(size=480)
    field = made(lambda t, y, z: 10 + noise[:, None, None] + 0 * y + 0 * z)
    start, agreement = start_in_field(field, 10 + noise[60:300], 0.25)
    assert start == pytest.approx(15.0)
    assert agreement == pytest.approx(1.0)
    assert start_in_field(field, 10 + noise[::-1][:240], 0.25)[1] < 0.5  # of another field


@pytest.mark.parametrize("degrees", [0, 90, 180])
def test_a_record_may_outlast_its_field_in_any_direction(made, monkeypatch, degrees):
    """One blade in a linear shear feels the gust plus cos(azimuth), also after the field
    repeats.
    """
    u, v = np.random.default_rng(1).normal(size=(2, 480))
    field = made(lambda t, y, z: 10 + u[:, None, None] + 0 * y + 0.01 * (z - 90))
    field = replace(field, velocity=field.velocity + v[:, None, None, None] * [0, 1, 0])
    monkeypatch.setattr(rotor_wind, "read_wind_field", lambda path, height: field)
    heading, samples = np.radians(degrees), (60 + np.arange(800)) % 480
    hub = ((10 + u + 1j * v) * np.exp(1j * heading)).real[samples]
    rotor = rotor_sensitivity(126.0, 1, 1.2, 10.0)
    point = SimpleNamespace(
        wind_sampling=rotor,
        structure=SimpleNamespace(hub_height=90.0, rotor=SimpleNamespace(diameter=126.0)),
        turbine=SimpleNamespace(frame=Frame()),
        operation=SimpleNamespace(wind_heading=heading),
        system=SimpleNamespace(linear_turbine=SimpleNamespace(loads_blades=False, rotates=False)),
    )
    records = SimpleNamespace(
        waves=[0 * hub], wind=[hub], wind_height=None, wind_x=[hub], step=0.25, rotor={}
    )
    ((found, _),), _ = rotor_wind.recorded_rotor_wind(point, records, None, ["wind.bts"])
    arm = np.average(rotor.radius, weights=rotor.weight * rotor.step)
    shear = 0.01 * arm * np.cos(1.2 * 0.25 * np.arange(1, 801))
    np.testing.assert_allclose(found, 10 + u[samples] + shear, atol=1e-9)
