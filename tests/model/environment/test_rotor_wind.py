"""The wind of a turning rotor: without rotation the averages over a disk, with it the same energy
moved to 3P; sampling by Monte Carlo.
"""

from dataclasses import replace

import numpy as np
import pytest
from scipy.integrate import quad

from fowtio_model.environment.rotor_wind import (
    ParkedSensitivity,
    RotorSensitivity,
    rotor_sensitivity,
    rotor_spectra,
)
from fowtio_model.environment.wind import WindState, coherence_rate, side_spectra, wind_spectrum

OMEGA = 2 * np.pi * np.geomspace(1e-3, 1.5, 200)


def wind(**changes):
    values = {"mean_speed": 11.0, "turbulence_class": "B", "hub_height": 90.0}
    return WindState(**(values | changes))


def uniform_disk(diameter=126.0, rate=0.0, count=40):
    """Sensitivity in proportion to the radius from the centre to the tip: every area counts
    alike.
    """
    x, w = np.polynomial.legendre.leggauss(count)
    radius = (x + 1) / 2 * diameter / 2
    return RotorSensitivity(
        radius=radius, weight=radius, step=w / 2 * diameter / 2, blades=3, rotor_speed=rate
    )


def _over_pairs(decay, density):
    """Integral of density(x) exp(-decay x) over the distance x of two points of a disk of unit
    diameter.
    """
    return np.array([quad(lambda x, k=k: density(x) * np.exp(-k * x), 0, 1)[0] for k in decay])


@pytest.mark.parametrize("std", [1e-4, 0.02, 0.12])
def test_varying_speed_is_the_mean_over_constant_speeds(std):
    """The tolerance allows for the cells of the convolution, which are 5 % wide."""
    rotor, omega = rotor_sensitivity(126.0, 3, 1.1, 11.0), np.linspace(2.0, 8.0, 150)
    x = np.linspace(-4, 4, 321)
    each = [rotor_spectra(wind(), replace(rotor, rotor_speed=1.1 + std * v), omega) for v in x]
    expected = np.average(each, axis=0, weights=np.exp(-(x**2) / 2))
    found = rotor_spectra(wind(), replace(rotor, speed_std=std), omega)
    np.testing.assert_allclose(found, expected, rtol=0.01)


@pytest.mark.extended
def test_standing_rotor_is_the_disk_average():
    """The distance x of two points of a disk has the density 16/pi x (acos x - x sqrt(1 - x^2)).

    The slope of the plane fitted to the wind is 4/(pi R^4) times the integral of u y over the disk.
    Its variance holds the mean of r1 . r2 / 2 at a distance x, which follows from the overlap of
    the disk with itself displaced by x. Quadratures in angle and radius differ by 0.5 % (kinks of
    exp(-d) at d = 0).
    """
    low = 2 * np.pi * 0.3 > OMEGA  # above, a coherence length is shorter than the steps
    collective, _, gradient = rotor_spectra(wind(), uniform_disk(), OMEGA[low])
    point, decay = wind_spectrum(wind(), OMEGA[low]), 126.0 * coherence_rate(wind(), OMEGA[low])
    mean = _over_pairs(decay, lambda x: 16 / np.pi * x * (np.arccos(x) - x * np.sqrt(1 - x**2)))
    slope = _over_pairs(
        decay, lambda x: 256 / np.pi * x * (np.arccos(x) - x * np.sqrt(1 - x**2) * (3 - 2 * x**2))
    )
    np.testing.assert_allclose(collective, point * mean, rtol=0.02)
    np.testing.assert_allclose(gradient, point * slope / 126.0**2, rtol=0.02)


@pytest.mark.parametrize("decay", [0.3, 2.0, 10.0])
def test_average_and_slopes_against_a_plane_fitted_on_points(decay):
    """The least-squares plane through the wind on 1200 points, its covariance from the coherence of
    every pair.
    """
    nodes, weights = np.polynomial.legendre.leggauss(20)
    radius, part = (nodes + 1) / 4, weights / 4 * (nodes + 1) / 4
    place = (radius[:, None] * np.exp(2j * np.pi * (np.arange(60) + 0.5) / 60)).ravel()
    weight = np.repeat(part, 60) / (60 * part.sum())
    columns = np.stack([np.ones(place.size), place.real, place.imag], axis=1)
    fit = np.linalg.solve(columns.T @ (weight[:, None] * columns), columns.T * weight)
    covariance = fit @ np.exp(-decay * np.abs(place[:, None] - place)) @ fit.T
    omega = OMEGA[:1]
    state = wind(coherence_decay=12 * decay / 126.0 / float(coherence_rate(wind(), omega)[0]))
    collective, lateral, gradient = rotor_spectra(state, uniform_disk(), omega)
    point = wind_spectrum(state, omega)
    # 1 %: the cusp of the coherence at zero distance, smeared over the spacing of 0.03
    np.testing.assert_allclose(collective / point, covariance[0, 0], rtol=0.01)
    np.testing.assert_allclose(lateral / side_spectra(state, omega)[0], collective / point)
    np.testing.assert_allclose(gradient / point * 126.0**2, covariance[1, 1], rtol=0.01)
    np.testing.assert_allclose(covariance[1, 1], covariance[2, 2], rtol=1e-10)  # by symmetry


def test_rotation_moves_energy_to_blade_passing_and_leaves_the_low_end():
    rate = 1.245
    still, turning = (rotor_spectra(wind(), uniform_disk(rate=r), OMEGA)[0] for r in (0.0, rate))
    slow = 0.3 * rate > OMEGA
    near = np.abs(OMEGA - 3 * rate) < 0.15 * rate
    # harmonics of 3P reach down this far only weakly
    np.testing.assert_allclose(turning[slow], still[slow], rtol=0.05)
    assert np.all(turning[near] > 5 * still[near])


def test_varying_rotor_speed_spreads_the_peaks_and_keeps_the_energy():
    omega = np.linspace(1e-3, 40.0, 40_000)
    steady, varying = uniform_disk(rate=1.0), replace(uniform_disk(rate=1.0), speed_std=0.1)
    for fixed, spread in zip(
        *(rotor_spectra(wind(), r, omega)[::2] for r in (steady, varying)), strict=True
    ):
        energy = [np.trapezoid(s, omega) for s in (fixed, spread)]
        assert energy[1] == pytest.approx(energy[0], rel=2e-3)  # what lies above 40 rad/s
        assert np.interp(3.0, omega, spread) < 0.5 * np.interp(3.0, omega, fixed)
        assert np.interp(2.7, omega, spread) > np.interp(2.7, omega, fixed)


def test_point_averaging_has_the_point_spectrum_and_no_gradients():
    collective, _, gradient = rotor_spectra(wind(averaging="point"), uniform_disk(rate=1.2), OMEGA)
    np.testing.assert_array_equal(collective, wind_spectrum(wind(), OMEGA))
    assert not gradient.any()


def test_coherent_wind_is_seen_as_at_a_point():
    """When eddies are far larger than the rotor all blades see one wind: no 3P, no gradients."""
    state = wind()
    collective, *_ = rotor_spectra(state, uniform_disk(diameter=0.5, rate=1.2), OMEGA[:100])
    # coherence over 0.5 m is above 0.98
    np.testing.assert_allclose(collective, wind_spectrum(state, OMEGA[:100]), rtol=0.02)


@pytest.mark.extended
def test_blade_sampling_against_simulated_points():
    """A ring of points with the model's coherence, sampled by three turning blades in time.

    The field at n azimuths of one radius is synthesised with the exact cross-spectra; blades
    interpolate it. The step is fine enough for the high azimuthal modes, which would alias, and the
    coherence decays slowly enough (2 instead of 12) for the points, 5 m apart, to resolve it. 24
    records of 512 s with 15 lines or more in a band scatter by 1 / sqrt(24 * 15) = 5 %; the
    tolerance is three of these.
    """
    rng = np.random.default_rng(3)
    rate, radius, points, step, count, records = 1.2, 50.0, 64, 0.0625, 8192, 24
    omega = 2 * np.pi * np.fft.rfftfreq(count, step)[1:]
    used = omega < 2 * np.pi * 3.0
    theta = 2 * np.pi * np.arange(points) / points
    distance = 2 * radius * np.abs(np.sin((theta[:, None] - theta) / 2))
    state = wind(coherence_decay=2.0)
    roots = np.linalg.cholesky(
        np.exp(-coherence_rate(state, omega[used])[:, None, None] * distance)
        + 1e-9 * np.eye(points)
    )
    size = np.sqrt(2 * wind_spectrum(state, omega[used]) * omega[0])
    at = (
        (rate * np.arange(count) * step + 2 * np.pi * np.arange(3)[:, None] / 3)
        / (2 * np.pi)
        * points
    )
    low, part, rows = np.floor(at).astype(int), at - np.floor(at), np.arange(count)
    power = np.zeros(len(omega))
    for _ in range(records):
        phase = rng.standard_normal((used.sum(), points, 2)) @ [1, 1j] / np.sqrt(2)
        lines = np.zeros((count // 2 + 1, points), dtype=complex)
        lines[1 : 1 + used.sum()] = size[:, None] * np.einsum("fij,fj->fi", roots, phase)
        field = np.fft.irfft(lines * count / 2, count, axis=0)
        seen = (
            (1 - part) * field[rows, low % points] + part * field[rows, (low + 1) % points]
        ).mean(axis=0)
        power += np.abs(np.fft.rfft(seen * np.sqrt(8 / 3) * np.hanning(count))[1:]) ** 2
    estimate = power / records * 2 * step / count / (2 * np.pi)
    ring = RotorSensitivity(radius=[radius], weight=[1.0], step=[1.0], blades=3, rotor_speed=rate)
    expected = rotor_spectra(state, ring, omega)[0]
    for first, last in ((0.02, 0.05), (0.05, 0.1), (0.15, 0.3), (0.45, 0.7)):
        band = (omega > 2 * np.pi * first) & (omega < 2 * np.pi * last)
        assert estimate[band].sum() == pytest.approx(expected[band].sum(), rel=0.15)


def test_tip_loss_and_root():
    """Weight grows with the radius in the middle of the blade and falls towards the tip; nothing
    inside 15 % of the radius.
    """
    rotor = rotor_sensitivity(126.0, 3, 1.245, 11.0)
    middle = (rotor.radius > 20) & (rotor.radius < 45)
    # Prandtl's factor there
    np.testing.assert_allclose(rotor.weight[middle] / rotor.radius[middle], 1.0, atol=0.03)
    assert rotor.radius.min() > 0.15 * 63
    assert rotor.weight[-1] < 0.5 * rotor.radius[-1]


def test_gradient_arm_of_the_uniform_disk():
    """Integral of r3 over twice that of r: R2 / 4."""
    assert uniform_disk().gradient_arm == pytest.approx(63.0**2 / 4, rel=1e-12)


def test_gusts_on_a_line_at_rest():
    """Coherence exp(-k x) on a line of length L leaves 2 (kL - 1 + exp(-kL)) / (kL)^2 of the
    variance.
    """
    state, length = wind(), 60.0
    place = np.column_stack([np.linspace(0, length, 201), np.full(201, 90.0)])
    weight = np.ones((2, 201))
    omega = OMEGA[2 * np.pi * 0.3 > OMEGA]  # above, a coherence length is near the spacing
    along, lateral = ParkedSensitivity(position=place, weight=weight).spectra(state, omega)
    k = length * coherence_rate(state, omega)
    share = 2 * (k - 1 + np.exp(-k)) / k**2
    # the share is interpolated between tabulated rates
    np.testing.assert_allclose(along, share * wind_spectrum(state, omega), rtol=0.02)
    np.testing.assert_allclose(lateral, share * side_spectra(state, omega)[0], rtol=0.02)
