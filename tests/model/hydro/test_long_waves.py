"""Coefficients without a free-surface solver against closed forms."""

import numpy as np
import pytest
from scipy.special import h2vp

from fowtio.design.hull.panels import revolved
from fowtio_model.environment.airy import wavenumber
from fowtio_model.hydro.long_waves import hull_flow, still_added_mass, wave_force

WATER = {"depth": 200.0, "density": 1025.0, "gravity": 9.81}


def test_added_mass_of_a_floating_hemisphere():
    """Below a rigid lid it sways, and below an open surface it heaves, as half a sphere in
    unbounded water: half its displaced mass (Newman, Marine Hydrodynamics, section 4.14).
    """
    angle = np.linspace(0, np.pi / 2, 9)
    profile = np.column_stack([10 * np.cos(angle), -10 * np.sin(angle)])
    profile[-1, 0] = 0.0
    zero, infinite = still_added_mass(hull_flow(revolved(profile, [1] * 8, 24)), 1.0)
    half = np.pi * 10**3 / 3
    # 192 flat panels inside the sphere
    assert zero[0, 0] == pytest.approx(half, rel=0.03)
    assert infinite[2, 2] == pytest.approx(half, rel=0.03)


def test_wave_force_on_a_long_column_is_that_of_maccamy_and_fuchs():
    """The waves do not reach its lower end."""
    radius, omega = 5.0, np.array([0.8, 1.2, 1.6])
    flow = hull_flow(revolved([(radius, 0.0), (radius, -150.0)], [30], 16))
    force = wave_force(flow, omega, [0.0], np.full(len(flow.centre), radius), **WATER)[0, :, 0]
    k = wavenumber(omega, WATER["depth"], WATER["gravity"])
    exact = 4 * WATER["density"] * WATER["gravity"] / k**2 / np.abs(h2vp(1, k * radius))
    # 16 panels around: 3 % of the added mass, half of the force
    np.testing.assert_allclose(np.abs(force), exact, rtol=0.03)
