"""Wind spectra at a point and over the rotor, against closed forms, published values and brute
force.
"""

import numpy as np
import pytest
from scipy.integrate import quad
from scipy.special import gamma

from fowtio_model.environment.wind import (
    WindState,
    coherence_rate,
    standard_deviation,
    turbulence_sigma,
    wind_spectrum,
)

OMEGA = np.linspace(0.0, 4.0, 50)


def wind(**parameters):
    defaults = {"mean_speed": 12.0, "hub_height": 90.0}
    if (
        parameters.get("spectrum", "kaimal") not in ("none", "api")
        and "turbulence_intensity" not in parameters
    ):
        defaults["turbulence_class"] = "B"
    return WindState(**defaults | parameters)


def in_hz(state, frequency):
    return 2 * np.pi * wind_spectrum(state, 2 * np.pi * np.asarray(frequency))


def variance_up_to(state, top):
    """The integral of the spectrum up to a frequency [Hz], by adaptive quadrature in the logarithm
    of frequency.
    """
    return quad(lambda y: float(in_hz(state, np.exp(y))) * np.exp(y), -35, np.log(top), limit=400)[
        0
    ]


# --- the standard's numbers -----------------------------------------------------------------------


def test_normal_turbulence():
    """IEC 61400-1 ed. 3, eq. 11; its figure 1b puts class A at 15 m/s at an intensity of 18 %."""
    # read off a figure
    assert turbulence_sigma("A", "NTM", 15.0) / 15.0 == pytest.approx(0.18, abs=0.005)
    assert turbulence_sigma("B", "NTM", 12.0) == pytest.approx(0.14 * 14.6, rel=1e-14)
    assert standard_deviation(wind()) == pytest.approx(0.14 * 14.6, rel=1e-14)


def test_extreme_turbulence():
    """IEC 61400-1 ed. 3, eq. 19, by hand: class I has 10 m/s annual mean, so 0.072 (5 + 3)(12/2 -
    4) + 10 = 11.152.
    """
    assert turbulence_sigma("B", "ETM", 12.0) == pytest.approx(2 * 0.14 * 11.152, rel=1e-14)
    assert turbulence_sigma("B", "ETM", 12.0, "III") == pytest.approx(
        2 * 0.14 * (0.072 * 6.75 * 2 + 10), rel=1e-14
    )
    state = wind(turbulence_model="ETM")
    assert standard_deviation(state) == pytest.approx(2 * 0.14 * 11.152, rel=1e-14)


@pytest.mark.parametrize("spectrum", ["kaimal", "von_karman"])
def test_high_frequencies_follow_the_inertial_subrange(spectrum):
    """IEC 61400-1 ed. 3, eq. 6: S1 tends to 0.05 sigma1^2 (Lambda1/U)^(-2/3) f^(-5/3)."""
    state, f = wind(spectrum=spectrum), 100.0
    expected = 0.05 * standard_deviation(state) ** 2 * (42.0 / 12.0) ** (-2 / 3) * f ** (-5 / 3)
    # 0.05 is printed to one digit; the forms give 0.0498
    assert in_hz(state, f) == pytest.approx(expected, rel=0.01)


# --- at a point -----------------------------------------------------------------------------------


@pytest.mark.parametrize("hub_height", [40.0, 90.0])
def test_kaimal_variance(hub_height):
    state, top = wind(hub_height=hub_height), 1000.0
    time = 8.1 * 0.7 * min(hub_height, 60.0) / 12.0
    tail = (1 + 6 * top * time) ** (-2 / 3)  # the part of the variance above `top`, by integration
    variance = standard_deviation(state) ** 2
    # 1e-8 asked of quad
    assert variance_up_to(state, top) == pytest.approx(variance * (1 - tail), rel=1e-7)
    assert tail < 0.01


def test_kaimal_at_zero_frequency_and_against_the_formula():
    state = wind(turbulence_intensity=0.1)
    time = 8.1 * 42.0 / 12.0
    assert in_hz(state, 0.0) == pytest.approx(4 * 1.2**2 * time, rel=1e-14)
    assert in_hz(state, 0.05) == pytest.approx(
        4 * 1.2**2 * time / (1 + 0.3 * time) ** (5 / 3), rel=1e-14
    )


def test_von_karman_variance():
    """The integral of 4/(1 + 71 x^2)^(5/6) is 0.9985: the standard rounds 70.8 to 71."""
    state, top = wind(spectrum="von_karman"), 1e4
    share = 4 / np.sqrt(71) * np.sqrt(np.pi) / 2 * gamma(1 / 3) / gamma(5 / 6)
    time = 3.5 * 42.0 / 12.0
    tail = 4 / 71 ** (5 / 6) * 1.5 * (top * time) ** (-2 / 3)
    got = variance_up_to(state, top) / standard_deviation(state) ** 2
    # next term of the tail is (top * time)^-2 smaller
    assert got == pytest.approx(share - tail, rel=1e-6)
    assert share == pytest.approx(1.0, abs=0.002)


def test_api_spectrum():
    """ISO 19901-1, A.7.4: 320 (U0/10)^2 (z/10)^0.45 at zero frequency, U(z) = U0 (1 + C
    ln(z/10)).
    """
    at_ten = wind(spectrum="api", hub_height=10.0, mean_speed=10.0)
    assert in_hz(at_ten, 0.0) == pytest.approx(320.0, rel=1e-12)
    expected = 320 / (1 + 17.2**0.468) ** (5 / 3 / 0.468)
    assert in_hz(at_ten, 0.1) == pytest.approx(expected, rel=1e-12)
    hub = 14.0 * (1 + 0.0573 * np.sqrt(1 + 0.15 * 14.0) * np.log(10.0))
    aloft = wind(spectrum="api", hub_height=100.0, mean_speed=hub)
    # the root finder's tolerance, 1e-12
    assert in_hz(aloft, 0.0) == pytest.approx(320 * 1.4**2 * 10**0.45, rel=1e-9)


@pytest.mark.parametrize("intensity", [None, 0.12])
def test_api_variance(intensity):
    state, top = wind(spectrum="api", turbulence_intensity=intensity), 1e7
    # the tail above `top` falls as (172 f)^(-2/3), 2e-6 of the variance, and quad is asked for 1e-8
    assert variance_up_to(state, top) == pytest.approx(standard_deviation(state) ** 2, rel=1e-5)
    if intensity:
        assert standard_deviation(state) == pytest.approx(1.44)


def test_steady_wind_has_no_spectrum():
    calm = wind(spectrum="none", mean_speed=0.0)
    assert not wind_spectrum(calm, OMEGA).any()
    assert standard_deviation(calm) == 0


@pytest.mark.parametrize(("speed", "sigma"), [(0.8, 0.14 * 6.2), (0.05, 2.87)])
def test_the_turbulence_of_a_calm_hour_exceeds_its_mean(speed, sigma):
    """IEC 61400-1 ed. 3: equation 11 for class B, and equation 19 for class I A+."""
    state = wind(mean_speed=speed, turbulence_intensity=sigma / speed)
    assert standard_deviation(state) == pytest.approx(sigma)


def test_coherence_is_the_standards():
    state, f, r = wind(), 0.08, 30.0
    expected = np.exp(-12 * np.sqrt((f * r / 12.0) ** 2 + (0.12 * r / (8.1 * 42.0)) ** 2))
    assert np.exp(-coherence_rate(state, 2 * np.pi * f) * r) == pytest.approx(expected, rel=1e-14)


@pytest.mark.parametrize(
    ("parameters", "message"),
    [
        ({"spectrum": "frost"}, "unknown wind spectrum"),
        ({"averaging": "disk"}, "averaging"),
        ({"turbulence_intensity": 14.0}, "fraction"),
        ({"turbulence_intensity": 0.1, "turbulence_class": "A"}, "either"),
        ({"turbulence_class": None}, "either"),
        ({"turbulence_class": "D"}, "unknown turbulence_class"),
        ({"turbulence_model": "EWM"}, "unknown turbulence_model"),
        ({"wind_class": "IV"}, "unknown wind_class"),
        ({"spectrum": "api", "turbulence_class": "A"}, "own level"),
        ({"mean_speed": 0.0}, "calm"),
        ({"mean_speed": -3.0}, "zero or more"),
        ({"hub_height": 0.0}, "hub_height"),
        ({"coherence_decay": 0.0}, "coherence_decay"),
    ],
)
def test_what_no_wind_can_be(parameters, message):
    with pytest.raises(ValueError, match=message):
        wind(**parameters)
