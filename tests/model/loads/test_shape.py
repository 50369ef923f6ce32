"""Skewness and kurtosis of second-order responses, against closed forms."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.dynamics.excitation import input_spectra
from fowtio_model.environment.sea import SeaState, moments
from fowtio_model.hydro.qtf import QTF
from fowtio_model.loads.channels import channel_response, make_outputs, response_spectra
from fowtio_model.loads.extremes import hermite_ratio
from fowtio_model.loads.non_gaussian import channel_shape
from fowtio_model.system.assemble import equilibrium
from fowtio_model.system.response import solve
from tests.support.hydro_cases import with_wave_drift

SEA = SeaState(kind="jonswap", significant_height=8.0, peak_period=11.0, gamma=2.0)
DATA = np.linspace(0.25, 1.6, 28)


def shape_of(outputs, response):
    spectra = response_spectra(channel_response(outputs, response), response)
    return channel_shape(outputs, response, moments(spectra.T, response.excitation.omega, 0))


def test_a_stiff_floater_in_slow_drift(simple_body):
    """Without inertia x = a η + c (η² + η̂²) of the elevation η and its Hilbert transform.

    With the variance v of η: κ₂ = a² v + 4 c² v², κ₃ = 6 a² c v² + 16 c³ v³ and
    κ₄ = 48 a² c² v³ + 96 c⁴ v⁴. 2 %: steps of 0.02 rad/s, and the ends of the wave spectrum.
    """
    stiffness, force, drift_force = 1e6, 2e5, 3e4
    mean = np.zeros((1, len(DATA), 6))
    mean[0, :, 0] = drift_force
    drift = QTF(
        step=0.01,
        omega=DATA,
        heading=np.zeros(1),
        mean=mean,
        transfer=None,
        band=(0.0, np.inf),
        source="",
    )
    system = simple_body(
        mass=np.eye(6),
        stiffness=stiffness * np.eye(6),
        excitation=force * np.ones(6),
        dofs=("surge",),
    )
    omega = np.linspace(0.002, 1.6, 800)
    spectra = with_wave_drift(input_spectra(omega, SEA), drift, SEA)
    response = solve(system, equilibrium(system), spectra, drag="none")
    outputs = make_outputs(["x"], ["m"], ("surge",), position=np.eye(1))
    found = shape_of(outputs, response)
    a, c = force / stiffness, drift_force / stiffness
    v = moments(spectra.wave_spectrum[0], omega, 0)
    variance = a**2 * v + 4 * c**2 * v**2
    third = 6 * a**2 * c * v**2 + 16 * c**3 * v**3
    fourth = 48 * a**2 * c**2 * v**3 + 96 * c**4 * v**4
    assert found[0][0] == pytest.approx(third / variance**1.5, rel=0.02)
    assert found[1][0] == pytest.approx(fourth / variance**2, rel=0.02)


def test_a_tension_that_grows_with_the_square(oc4, oc4_omega):
    """y = a x + h x²/2 of one Gaussian motion with the variance v: 3 a² h v² + h³ v³ and so on."""
    point = oc4.at(0.0)
    response = solve(point.system, point.mean, input_spectra(oc4_omega, SEA), drag="none")
    response = replace(response, offset=0 * response.offset)  # the slope is that at rest
    variance = response.covariance[0, 0]
    outputs = point.outputs.select(["PtfmSurge"])
    curvature = np.zeros((1, *outputs.curvature.shape[1:]))
    curvature[0, 0, 0] = 0.3 / np.sqrt(variance)
    third, fourth = shape_of(replace(outputs, curvature=curvature), response)
    assert third[0] == pytest.approx(3 * 0.3 + 0.3**3, rel=1e-3)
    assert fourth[0] == pytest.approx(12 * 0.3**2 + 3 * 0.3**4, rel=1e-3)


def test_hermite_model():
    """Gaussian without skewness and kurtosis; a squared part c(u² - 1) with skewness 6c to first
    order.
    """
    assert hermite_ratio(3.5, 0.0, 0.0) == pytest.approx(1.0)
    c = 0.01
    exact = (3.5 + c * (3.5**2 - 1)) / 3.5
    assert hermite_ratio(3.5, 6 * c, 48 * c**2) == pytest.approx(exact, rel=2e-3)
    assert hermite_ratio(3.5, -6 * c, 48 * c**2) < 1
    assert hermite_ratio(3.5, 0.0, 0.5) > 1.1
    assert hermite_ratio(3.5, 0.0, -0.2) == pytest.approx(1 - 0.2 / 24 * (3.5**2 - 3), rel=1e-3)


@pytest.mark.parametrize("skewness", [-2.0, -1.35, -0.7, 0.0, 1.0, 1.35])
@pytest.mark.parametrize("kurtosis", [-0.5, 0.0, 1.5, 2.5, 8.0])
def test_a_rarer_extreme_is_never_a_smaller_one(skewness, kurtosis):
    levels = np.linspace(-5.5, 5.5, 200)
    mapped = levels * hermite_ratio(levels, skewness, kurtosis)
    assert np.diff(mapped).min() > -1e-12


@pytest.mark.parametrize(("skewness", "kurtosis"), [(0.5, 0.6), (1.0, 2.0), (-1.0, 3.0)])
def test_the_hermite_model_has_the_given_skewness(skewness, kurtosis):
    levels, weights = np.polynomial.hermite_e.hermegauss(10)
    mapped = levels * hermite_ratio(levels, skewness, kurtosis)
    # The quadrature is exact, but the model's coefficients are an empirical fit.
    assert np.average(mapped**3, weights=weights) == pytest.approx(skewness, rel=0.03)
