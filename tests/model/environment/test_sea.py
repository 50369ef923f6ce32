"""Wave spectra, spreading and linear waves against closed forms, published values and
properties.
"""

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st
from scipy.integrate import quad
from scipy.special import gamma as gamma_function

from fowtio_model.environment.airy import wave_kinematics, wavenumber
from fowtio_model.environment.sea import (
    SeaState,
    breaking_height,
    default_gamma,
    directional_spectrum,
    moments,
    most_probable_systems,
    seas_of_components,
    shortest_period,
    spreading_weights,
    wave_spectrum,
)

G = 9.81
OMEGA = np.linspace(0.0, 6.0, 3001)


def jonswap(hs=6.0, tp=10.0, **more):
    return SeaState(kind="jonswap", significant_height=hs, peak_period=tp, **more)


def variance(sea):
    """The integral of the spectrum over all positive frequencies, by adaptive quadrature in the
    logarithm of omega.
    """
    kinks = np.log(2 * np.pi / np.array([row[1] for row in _peaks(sea)]))
    return quad(
        lambda y: float(wave_spectrum(sea, np.exp(y))) * np.exp(y), -5, 8, points=kinks, limit=500
    )[0]


def _peaks(sea):
    return (
        most_probable_systems(sea.significant_height)
        if sea.kind == "ochi_hubble"
        else [(0, sea.peak_period)]
    )


# --- spectra --------------------------------------------------------------------------------------


def test_pierson_moskowitz_variance_up_to_a_frequency():
    sea = SeaState(kind="pierson_moskowitz", significant_height=7.0, peak_period=12.0)
    top = OMEGA[-1] * 12.0 / (2 * np.pi)
    # the integral of x^-5 exp(-1.25 x^-4) is elementary
    expected = 7.0**2 / 16 * np.exp(-1.25 * top**-4)
    # 1e-8: the trapezoidal rule on a function whose derivatives all vanish at one end and nearly so
    # at the other
    assert moments(wave_spectrum(sea, OMEGA), OMEGA, 0) == pytest.approx(expected, rel=1e-8)
    # 4e-5: the tail above 6 rad/s holds 1.25 x^-4 = 7e-5 of m0, half of it in Hs
    assert 4 * np.sqrt(moments(wave_spectrum(sea, OMEGA), OMEGA, 0)) == pytest.approx(7.0, rel=4e-5)


@pytest.mark.parametrize("frequency", [0.03, 0.07, 0.0999, 0.1001, 0.15, 0.4])
def test_jonswap_is_the_formula_of_the_standard(frequency):
    """IEC 61400-3 annex B, written out in Hz; S(omega) = S(f) / (2 pi)."""
    hs, tp, gamma = 5.0, 10.0, 3.3
    sigma = 0.07 if frequency <= 1 / tp else 0.09
    enhancement = gamma ** np.exp(-0.5 * ((frequency * tp - 1) / sigma) ** 2)
    expected = 0.3125 * hs**2 * tp * (frequency * tp) ** -5 * np.exp(-1.25 * (frequency * tp) ** -4)
    expected *= (1 - 0.287 * np.log(gamma)) * enhancement / (2 * np.pi)
    got = wave_spectrum(jonswap(hs, tp, gamma=gamma), 2 * np.pi * frequency)
    assert got == pytest.approx(expected, rel=1e-12)  # rounding of a dozen operations


def test_jonswap_with_gamma_one_is_pierson_moskowitz():
    moskowitz = SeaState(kind="pierson_moskowitz", significant_height=6.0, peak_period=10.0)
    for normalisation in ("iec", "exact"):
        sea = jonswap(gamma=1.0, normalisation=normalisation)
        np.testing.assert_array_equal(wave_spectrum(sea, OMEGA), wave_spectrum(moskowitz, OMEGA))


@pytest.mark.parametrize("gamma", [1.0, 2.0, 3.3, 5.0, 7.0, 15.0])
def test_exact_normalisation_gives_the_height(gamma):
    sea = jonswap(gamma=gamma, normalisation="exact")
    # 1e-8 asked of quad, tail above e^8 rad/s below 1e-12
    assert variance(sea) == pytest.approx(36 / 16, rel=1e-7)


@pytest.mark.parametrize(
    ("gamma", "tolerance"), [(2.0, 0.005), (3.3, 0.005), (5.0, 0.005), (7.0, 0.02)]
)
def test_iec_normalisation_is_an_approximation(gamma, tolerance):
    """The tolerances are what the documentation of SeaState promises for the fitted factor 1 -
    0.287 ln gamma.
    """
    m0 = variance(jonswap(gamma=gamma))
    assert m0 == pytest.approx(36 / 16, rel=tolerance)
    assert m0 != pytest.approx(36 / 16, rel=1e-6)


def test_default_gamma_at_the_corners_of_the_standard():
    assert default_gamma(4.0, 7.2) == 5.0
    assert default_gamma(4.0, 10.0) == 1.0
    assert default_gamma(4.0, 8.6) == pytest.approx(np.exp(0.805), rel=1e-12)  # Tp/sqrt(Hs) = 4.3
    np.testing.assert_array_equal(
        wave_spectrum(jonswap(4.0, 8.6), OMEGA),
        wave_spectrum(jonswap(4.0, 8.6, gamma=default_gamma(4.0, 8.6)), OMEGA),
    )


@given(st.floats(0.3, 12), st.floats(3, 20), st.floats(1, 7))
def test_jonswap_peaks_at_its_period_and_is_finite(hs, tp, gamma):
    sea = jonswap(hs, tp, gamma=gamma)
    peak = 2 * np.pi / tp
    around = wave_spectrum(sea, peak * np.array([0.0, 1e-6, 0.04, 0.97, 1.0, 1.03, 1e6]))
    assert np.isfinite(around).all()
    assert (around >= 0).all()
    assert around[4] > around[3]
    assert around[4] > around[5]
    assert around[0] == around[1] == around[2] == 0


@pytest.mark.parametrize(
    ("hs", "tp"), [(5.0, 7.0), (5.0, 11.0), (5.0, 16.0), (2.0, 22.0), (0.5, 5.0), (9.0, 30.0)]
)
def test_torsethaugen_height(hs, tp):
    sea = SeaState(kind="torsethaugen", significant_height=hs, peak_period=tp)
    # 1e-6: the x^-4 tail above e^8 rad/s holds less than 1e-9, quad is asked for 1e-8
    assert variance(sea) == pytest.approx(hs**2 / 16, rel=1e-6)


@pytest.mark.parametrize(("hs", "tp"), [(5.0, 8.0), (5.0, 16.0), (3.0, 12.0)])
def test_torsethaugen_is_the_published_simplified_form(hs, tp):
    """Torsethaugen and Haver (2004), table 1, in Hz, with the printed G0 = 3.26."""
    f = np.linspace(0.03, 0.4, 200)
    tf = 6.6 * hs ** (1 / 3)
    if tp <= tf:
        r = 0.7 + 0.3 * np.exp(-((2 * (tf - tp) / (tf - 2 * np.sqrt(hs))) ** 2))
        peak_factor, second = 35 * (2 * np.pi * r * hs / 9.80665 / tp**2) ** 0.857, tf + 2
    else:
        r = 0.6 + 0.4 * np.exp(-(((tp - tf) / (0.3 * (25 - tf))) ** 2))
        peak_factor = (
            35 * (2 * np.pi * hs / 9.80665 / tf**2) ** 0.857 * (1 + 6 * (tp - tf) / (25 - tf))
        )
        second = 6.6 * (np.sqrt(1 - r**2) * hs) ** (1 / 3)

    def enhanced(x):
        sigma = np.where(x < 1, 0.07, 0.09)
        return x**-4.0 * np.exp(-(x**-4.0)) * peak_factor ** np.exp(-0.5 * ((x - 1) / sigma) ** 2)

    a = 1 / 3.26 / quad(enhanced, 0.2, 50, points=[0.8, 1, 1.3], limit=400)[0]
    # the paper's fit to this factor is up to 3.5 % off (at a peak factor of 3)
    assert a == pytest.approx((1 + 1.1 * np.log(peak_factor) ** 1.19) / peak_factor, rel=0.04)
    e1, e2 = (r * hs) ** 2 * tp / 16, (1 - r**2) * hs**2 * second / 16
    x1, x2 = f * tp, f * second
    expected = 3.26 * (e1 * a * enhanced(x1) + e2 * x2**-4 * np.exp(-(x2**-4)))
    sea = SeaState(kind="torsethaugen", significant_height=hs, peak_period=tp)
    got = 2 * np.pi * wave_spectrum(sea, 2 * np.pi * f)
    # 3.26 is the rounded 4/Gamma(3/4) = 3.2642 and 0.857 the rounded 6/7
    np.testing.assert_allclose(got, expected, rtol=2e-3, atol=1e-9 * expected.max())


def test_torsethaugen_at_the_fully_developed_period_has_one_peak():
    hs = 4.0
    tp = 6.6 * hs ** (1 / 3)
    s = wave_spectrum(SeaState(kind="torsethaugen", significant_height=hs, peak_period=tp), OMEGA)
    assert np.sum((s[1:-1] > s[:-2]) & (s[1:-1] >= s[2:])) == 1
    mixed = wave_spectrum(
        SeaState(kind="torsethaugen", significant_height=hs, peak_period=16.0), OMEGA
    )
    assert np.sum((mixed[1:-1] > mixed[:-2]) & (mixed[1:-1] >= mixed[2:])) == 2


def test_ochi_hubble_is_the_published_form():
    """Ochi and Hubble (1976) eq. 10: a sum of two three-parameter spectra."""
    rows = [(4.2, 13.0, 3.0), (2.7, 7.0, 1.2)]
    w = OMEGA[100:]
    expected = 0.0
    for h, t, shape in rows:
        peak = 2 * np.pi / t
        a = ((4 * shape + 1) / 4 * peak**4) ** shape / gamma_function(shape)
        expected = expected + 0.25 * a * h**2 / w ** (4 * shape + 1) * np.exp(
            -(4 * shape + 1) / 4 * (peak / w) ** 4
        )
    sea = SeaState(kind="ochi_hubble", systems=rows)
    # rounding in large powers
    np.testing.assert_allclose(wave_spectrum(sea, w), expected, rtol=1e-10)


def test_ochi_hubble_with_shape_one_is_pierson_moskowitz():
    sea = SeaState(kind="ochi_hubble", systems=[(6.0, 10.0, 1.0), (0.0, 5.0, 1.0)])
    moskowitz = SeaState(kind="pierson_moskowitz", significant_height=6.0, peak_period=10.0)
    np.testing.assert_allclose(
        wave_spectrum(sea, OMEGA), wave_spectrum(moskowitz, OMEGA), rtol=1e-12
    )  # rounding


@pytest.mark.parametrize("hs", [1.0, 4.0, 10.0])
def test_ochi_hubble_most_probable_height(hs):
    # 1e-4: at Hs = 10 m the wind sea falls off as omega^-4.3 only; its tail above e^8 rad/s stays
    # below that
    assert variance(SeaState(kind="ochi_hubble", significant_height=hs)) == pytest.approx(
        hs**2 / 16, rel=1e-4
    )
    swell, wind = most_probable_systems(hs)
    # the published share is printed to two digits
    assert wind[0] / hs == pytest.approx(0.54, abs=0.005)
    assert swell[1] > wind[1]


def test_white_noise_level_and_height():
    w = 2 * np.pi * np.linspace(0.01, 0.25, 49)  # the ends of the grid are those of the band
    level = wave_spectrum(SeaState(kind="white_noise", level=3.0, band=(0.01, 0.25)), w)
    np.testing.assert_allclose(level, 3.0 / (2 * np.pi), rtol=1e-14)  # the same density per rad/s
    sea = SeaState(kind="white_noise", significant_height=2.0, band=(0.01, 0.25))
    # exact for a constant
    assert 4 * np.sqrt(moments(wave_spectrum(sea, w), w, 0)) == pytest.approx(2.0, rel=1e-12)
    assert not wave_spectrum(sea, [0.0, 2 * np.pi * 0.2501]).any()


def test_table_is_interpolated_and_zero_outside():
    sea = SeaState(kind="table", omega=[0.5, 1.0, 2.0], spectrum=[0.0, 2.0, 1.0])
    np.testing.assert_allclose(wave_spectrum(sea, [[0.4, 0.75], [1.5, 2.1]]), [[0, 1.0], [1.5, 0]])


def test_cut_offs_and_still_water():
    whole, cut = jonswap(), jonswap(low_cutoff=0.5, high_cutoff=0.9)
    s = wave_spectrum(cut, OMEGA)
    kept = (OMEGA >= 0.5) & (OMEGA <= 0.9)
    np.testing.assert_array_equal(s[kept], wave_spectrum(whole, OMEGA)[kept])
    assert not s[~kept].any()
    assert not wave_spectrum(SeaState(kind="still"), OMEGA).any()
    assert not wave_spectrum(jonswap(hs=0.0), OMEGA).any()


def test_moments_of_a_flat_spectrum():
    w = np.linspace(0.0, 2.0, 20001)
    got = moments(np.stack([np.ones_like(w), 3 * np.ones_like(w)]), w, (0, 1, 2))
    # 1e-8: the trapezoidal error of omega^2 is h^2 f''/12 per length, 1e-4^2 / 12 * 2
    np.testing.assert_allclose(got, [[2, 2, 8 / 3], [6, 6, 8]], rtol=1e-8)


@pytest.mark.parametrize(
    ("parameters", "message"),
    [
        ({"kind": "pierson"}, "unknown kind"),
        ({"significant_height": 3.0}, "needs peak_period"),
        ({"significant_height": -1.0, "peak_period": 8.0}, "zero or more"),
        ({"significant_height": 1.0, "peak_period": 0.0}, "positive"),
        ({"significant_height": 1.0, "peak_period": 8.0, "gamma": 0.5}, "gamma"),
        ({"significant_height": 1.0, "peak_period": 8.0, "gamma": 8.0}, "normalisation='exact'"),
        ({"significant_height": 1.0, "peak_period": 8.0, "spreading": 0.0}, "spreading"),
        ({"significant_height": 1.0, "peak_period": 8.0, "level": 1.0}, "does not use level"),
        (
            {
                "kind": "pierson_moskowitz",
                "significant_height": 1.0,
                "peak_period": 8.0,
                "gamma": 2.0,
            },
            "does not use",
        ),
        ({"kind": "white_noise", "band": (0.01, 0.2)}, "either level or significant_height"),
        ({"kind": "white_noise", "band": (0.2, 0.01), "level": 1.0}, "band"),
        ({"kind": "table", "omega": [1.0, 0.5], "spectrum": [1.0, 1.0]}, "rise"),
        ({"kind": "table", "omega": [1.0, 1.5], "spectrum": [1.0, 1.0, 2.0]}, "shape"),
        ({"kind": "ochi_hubble", "systems": [(1.0, 8.0, 1.0), (1.0, 0.0, 1.0)]}, "systems"),
        ({"kind": "still", "low_cutoff": 2.0, "high_cutoff": 1.0}, "cut-offs"),
    ],
)
def test_what_no_sea_can_be(parameters, message):
    with pytest.raises(ValueError, match=message):
        SeaState(**parameters)


# --- directions -----------------------------------------------------------------------------------


@given(st.floats(0.5, 60), st.integers(8, 72), st.floats(-7, 7))
def test_spreading_sums_to_one_and_is_symmetric(s, count, heading):
    around = heading + 2 * np.pi * np.arange(count) / count
    weights = spreading_weights(jonswap(spreading=s, heading=heading), around)
    assert weights.sum() == pytest.approx(1, abs=1e-12)
    assert (weights >= 0).all()
    # rounding of angles up to some turns is 1e-15, times the largest slope of the share, below 10
    np.testing.assert_allclose(weights[1:], weights[1:][::-1], atol=1e-12)


@pytest.mark.parametrize("s", [1.0, 2.5, 15.0])
def test_spreading_is_cosine_to_the_2s(s):
    step = np.radians(1.0)
    headings = np.arange(-np.pi, np.pi, step)
    density = spreading_weights(jonswap(spreading=s), headings) / step
    factor = 2 ** (2 * s - 1) * gamma_function(s + 1) ** 2 / (np.pi * gamma_function(2 * s + 1))
    # an arc's mean differs from its middle by step^2/24 of the second derivative, below s/2 times
    # the peak
    np.testing.assert_allclose(
        density, factor * np.cos(headings / 2) ** (2 * s), atol=factor * s / 2 * step**2 / 24
    )


def test_spreading_on_part_of_the_circle_and_in_any_order():
    headings = np.radians([60.0, 0.0, -30.0, 30.0, -60.0])
    weights = spreading_weights(jonswap(spreading=4.0), headings)
    assert weights.sum() == pytest.approx(1, abs=1e-14)
    assert weights[1] == weights.max()
    assert weights[0] == pytest.approx(weights[4], abs=1e-14)
    assert weights[2] == pytest.approx(weights[3], abs=1e-14)


def test_long_crested_sea_is_divided_between_neighbours():
    headings = np.radians([-180.0, -90.0, 0.0, 30.0, 60.0, 90.0, 180.0])
    on_grid = spreading_weights(jonswap(heading=np.radians(30.0)), headings)
    np.testing.assert_allclose(on_grid, [0, 0, 0, 1, 0, 0, 0])
    between = spreading_weights(jonswap(heading=np.radians(40.0)), headings)
    np.testing.assert_allclose(between, [0, 0, 0, 2 / 3, 1 / 3, 0, 0], atol=1e-12)  # rounding
    both_ends = spreading_weights(jonswap(heading=np.radians(180.0)), headings)
    np.testing.assert_allclose(both_ends, [0.5, 0, 0, 0, 0, 0, 0.5])
    assert spreading_weights(jonswap(heading=2 * np.pi), [0.0]) == pytest.approx(1)


def test_a_sea_from_where_nothing_is_known_is_refused():
    with pytest.raises(ValueError, match="add headings"):
        spreading_weights(jonswap(heading=np.radians(45.0)), [0.0])
    with pytest.raises(ValueError, match="add headings"):
        spreading_weights(jonswap(heading=np.pi), np.radians([0.0, 30.0]))


def test_several_seas_add_up_per_heading():
    swell, wind = jonswap(2.0, 15.0), jonswap(4.0, 8.0, heading=np.pi / 2, spreading=6.0)
    headings = np.arange(0, 2 * np.pi, np.pi / 6)
    spectrum = directional_spectrum([swell, wind, SeaState(kind="still")], OMEGA, headings)
    both = wave_spectrum(swell, OMEGA) + wave_spectrum(wind, OMEGA)
    assert spectrum.shape == (12, OMEGA.size)
    np.testing.assert_allclose(spectrum.sum(axis=0), both, rtol=1e-12)  # rounding
    np.testing.assert_allclose(
        directional_spectrum(swell, OMEGA, headings)[0], wave_spectrum(swell, OMEGA), rtol=1e-15
    )


# --- linear waves ---------------------------------------------------------------------------------


@given(st.floats(1e-4, 50), st.floats(0.1, 5000))
def test_dispersion_holds(omega, depth):
    k = wavenumber(omega, depth, G)
    # 1e-14: rounding of tanh and of the products
    assert G * k * np.tanh(k * depth) == pytest.approx(omega**2, rel=1e-14)


def test_dispersion_limits():
    w = np.array([0.0, 0.3, 2.0])
    np.testing.assert_allclose(wavenumber(w, np.inf, G), w**2 / G, rtol=1e-15)
    np.testing.assert_allclose(wavenumber(w, 1e5, G), w**2 / G, rtol=1e-15)
    long_waves = np.array([1e-5, 1e-4])
    # shallow water: k = omega / sqrt(g h) (1 + k^2 h^2 / 6), here below 1e-8
    np.testing.assert_allclose(
        wavenumber(long_waves, 20.0, G), long_waves / np.sqrt(G * 20.0), rtol=1e-8
    )
    assert wavenumber(0.0, 200.0, G) == 0


def test_dispersion_of_the_published_table():
    """Shore Protection Manual (1984), table C-1: d/L0 = 0.1 gives d/L = 0.1410 and tanh(2 pi d/L) =
    0.7093.
    """
    depth, deep_length = 10.0, 100.0
    k = wavenumber(np.sqrt(2 * np.pi * G / deep_length), depth, G)
    assert k * depth / (2 * np.pi) == pytest.approx(0.1410, abs=5e-5)  # printed digits
    assert np.tanh(k * depth) == pytest.approx(0.7093, abs=5e-5)


@pytest.mark.parametrize("depth", [0.0, -20.0, np.nan])
def test_depth_must_be_positive(depth):
    with pytest.raises(ValueError, match="depth"):
        wavenumber(1.0, depth, G)


def kinematics(position, heading=0.0, depth=50.0, omega=(0.3, 0.8, 2.0)):
    omega = np.asarray(omega)
    return wave_kinematics(omega, wavenumber(omega, depth, G), depth, position, heading)


def test_kinematics_at_still_water():
    w = np.array([0.3, 0.8, 2.0])
    k = wavenumber(w, 50.0, G)
    wave = kinematics([7.0, 0.0, 0.0])
    elevation = np.exp(-1j * k * 7.0)
    tolerance = {"rtol": 1e-13}  # rounding
    np.testing.assert_allclose(wave.velocity[:, 0], w / np.tanh(k * 50.0) * elevation, **tolerance)
    # the surface moves with the water
    np.testing.assert_allclose(wave.velocity[:, 2], 1j * w * elevation, **tolerance)
    np.testing.assert_allclose(wave.pressure_head, elevation, **tolerance)
    np.testing.assert_allclose(wave.acceleration, 1j * w[:, None] * wave.velocity, **tolerance)
    assert not wave.velocity[:, 1].any()


def test_kinematics_decay_in_deep_water():
    w, z = np.array([0.5, 1.0, 3.0]), -8.0
    k = w**2 / G
    for depth in (np.inf, 1e4):
        wave = kinematics([0.0, 0.0, z], depth=depth, omega=w)
        np.testing.assert_allclose(wave.velocity[:, 0], w * np.exp(k * z), rtol=1e-13)  # rounding
        np.testing.assert_allclose(wave.velocity[:, 2], 1j * w * np.exp(k * z), rtol=1e-13)
        np.testing.assert_allclose(wave.pressure_head, np.exp(k * z), rtol=1e-13)


def test_nothing_goes_through_the_seabed():
    wave = kinematics([3.0, 4.0, -50.0], heading=0.7)
    assert not wave.velocity[:, 2].any()
    k = wavenumber(np.array([0.3, 0.8, 2.0]), 50.0, G)
    np.testing.assert_allclose(
        np.abs(wave.pressure_head), 1 / np.cosh(k * 50.0), rtol=1e-13
    )  # rounding


def test_kinematics_above_still_water_and_in_extreme_conditions():
    for a, b in zip(kinematics([1.0, 2.0, 6.0]), kinematics([1.0, 2.0, 0.0]), strict=True):
        np.testing.assert_array_equal(a, b)
    for wave in (
        kinematics([0.0, 0.0, -4000.0], depth=4000.0, omega=[0.0, 1e-7, 40.0]),
        kinematics([0.0, 0.0, -1.0], depth=np.inf, omega=[0.0]),
    ):
        assert all(np.isfinite(part).all() for part in wave)
        assert not wave.velocity[0].any()
        assert wave.pressure_head[0] == 1


@given(
    st.floats(-3, 3), st.floats(-60, 60), st.floats(-60, 60), st.floats(-49, 0), st.floats(0.2, 2.5)
)
def test_kinematics_satisfy_euler_and_continuity(heading, x, y, z, omega):
    """Acceleration = -g grad(pressure head), and the divergence of the velocity vanishes, by
    central differences.
    """
    step = 1e-3
    z = min(z, -step)  # values above still water are those at z = 0
    points = np.array([x, y, z]) + step * np.concatenate([np.eye(3), -np.eye(3)])
    wave = kinematics(points, heading, omega=[omega])
    centre = kinematics([x, y, z], heading, omega=[omega])
    slope = (wave.pressure_head[:3, 0] - wave.pressure_head[3:, 0]) / (2 * step)
    # (k step)^2 / 6 < 1e-7 of truncation and 1e-16 / step = 1e-13 of rounding, times g = 9.81 and k
    # < 0.64
    np.testing.assert_allclose(centre.acceleration[0], -G * slope, atol=1e-6)
    divergence = sum(
        (wave.velocity[i, 0, i] - wave.velocity[i + 3, 0, i]) / (2 * step) for i in range(3)
    )
    assert abs(divergence) < 1e-6


def test_heading_turns_the_wave():
    angle = 0.6
    turn = np.array(
        [[np.cos(angle), -np.sin(angle), 0], [np.sin(angle), np.cos(angle), 0], [0, 0, 1]]
    )
    points = np.array([[5.0, 1.0, -3.0], [-20.0, 8.0, -30.0]])
    straight, turned = kinematics(points, 0.2), kinematics(points @ turn.T, 0.2 + angle)
    np.testing.assert_allclose(turned.velocity, straight.velocity @ turn.T, atol=1e-13)  # rounding
    np.testing.assert_allclose(turned.pressure_head, straight.pressure_head, atol=1e-13)


@pytest.mark.parametrize("height", [0.3, 4.0, 6.5, 12.0])
def test_the_shortest_period_is_that_of_breaking_waves(height):
    """On every part of the steepness curve; 1e-9: the root is found to 2e-12 s."""
    assert breaking_height(shortest_period(height)) == pytest.approx(height, rel=1e-9)


def test_several_headings_at_once():
    points = np.array([[5.0, 1.0, -3.0], [-20.0, 8.0, -30.0]])
    headings = np.array([0.0, 0.5, 2.0, -1.0])
    all_at_once = kinematics(points, headings[:, None])
    assert all_at_once.velocity.shape == (4, 2, 3, 3)
    assert all_at_once.pressure_head.shape == (4, 2, 3)
    for i, heading in enumerate(headings):
        np.testing.assert_allclose(
            all_at_once.velocity[i], kinematics(points, heading).velocity, rtol=1e-15
        )


def test_points_below_the_seabed_are_refused():
    with pytest.raises(ValueError, match="below the seabed"):
        kinematics([0.0, 0.0, -50.1])


@pytest.mark.parametrize("largest", [0.02, 3.0])
def test_a_few_wave_components_become_as_many_regular_waves(largest):
    """A sinusoid of the amplitude a has the variance a²/2, and a sea state has Hs²/16."""
    amplitude = largest * np.array([0.5, 1.0, 0.2, 1e-4])  # the last is negligible
    seas = seas_of_components(np.array([0.4, 0.6, 0.9, 1.2]), amplitude, np.zeros(4))
    variance = [sea.significant_height**2 / 16 for sea in seas]
    np.testing.assert_allclose(variance, amplitude[[1, 0, 2]] ** 2 / 2)
