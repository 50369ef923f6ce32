"""The root moment of a turning blade, against its definition in the time domain."""

import numpy as np
import pytest

import fowtio
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.channels import channel_response
from tests.support.models import shared_model


@pytest.mark.extended
def test_a_whirling_moment_is_seen_by_the_blade_at_the_right_side_band(oc4_folder):
    """Each wave gives cosine and sine parts at ω; the blade has them at Ω - ω and Ω + ω."""
    sea = fowtio.SeaState(significant_height=1.0, peak_period=15.0, gamma=7.0, high_cutoff=0.7)
    case = fowtio.LoadCase(name="waves", wind_speed=18.0, turbulence=None, sea=sea)
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    (result,) = fowtio.analyse(model, [case], fowtio.Settings(frequency_count=200))
    point, omega, weights = (
        result.point,
        result.solution.omega,
        integration_weights(result.solution.omega),
    )
    speed = point.system.linear_turbine.state.rotor_speed
    amplitude = np.sqrt(2 * result.response.excitation.wave_spectrum[0] * weights)
    waves = np.flatnonzero(amplitude)
    time = np.arange(0.0, 4000.0, 0.5)[:, None]
    phasors = amplitude[waves] * np.exp(1j * omega[waves] * time)
    cosine, sine = (
        (rao * phasors).real
        for rao in channel_response(point.cyclic, result.response).to_wave[0, waves, 2:].T
    )
    blade = cosine * np.cos(speed * time) + sine * np.sin(speed * time)
    expected = [
        (
            2
            * np.abs((blade * np.exp(-1j * (speed + side * omega[waves]) * time)).mean(axis=0)) ** 2
        ).sum()
        for side in (-1, 1)
    ]
    spectrum = point.rotating(result.response).spectra[:, point.outputs.names.index("RootMyb1")]
    found = [(spectrum * weights)[side].sum() for side in (omega < speed, omega > speed)]
    assert expected[1] > 1.1 * expected[0]  # the side bands can be told apart
    assert found == pytest.approx(expected, rel=0.02)  # the record is not periodic
