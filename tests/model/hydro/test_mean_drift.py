"""Mean drift from far-field waves: the vertical cylinder of MacCamy and Fuchs."""

import numpy as np
import pytest
from scipy.special import h1vp, jvp

from fowtio_model.environment.airy import group_velocity, wavenumber
from fowtio_model.hydro.far_field import far_field_drift

G, RADIUS = 9.80665, 5.0
DIRECTIONS = np.radians(np.arange(0.0, 360.0, 4.0))


def cylinder_waves(omega: float, depth: float) -> np.ndarray:
    """Return the Kochin function of the waves that a cylinder down to the bottom scatters.

    MacCamy and Fuchs 1954: amplitude sqrt(2 / π k r) Σ εₙ Jₙ'(ka) / Hₙ'(ka) cos nθ. A Kochin
    function H belongs to the amplitude k / (sqrt(8 π) c_g) H / sqrt(k r).
    """
    k, n = float(wavenumber(omega, depth, G)), np.arange(25)
    terms = np.where(n == 0, 1.0, 2.0) * jvp(n, k * RADIUS) / h1vp(n, k * RADIUS)
    amplitude = np.sqrt(2 / np.pi) * np.cos(np.outer(DIRECTIONS, n)) @ terms
    return amplitude * np.sqrt(8 * np.pi) * group_velocity(omega, depth, G) / k


def drift(omega: float, depth: float = np.inf, heading: float = 0.0) -> np.ndarray:
    kochin = np.zeros((len(DIRECTIONS), 7), dtype=complex)
    kochin[:, 6] = cylinder_waves(omega, depth)
    turned = np.roll(kochin, round(np.degrees(heading) / 4), axis=0)
    water = {"depth": depth, "density": 1.0, "gravity": G}
    velocity, headings = np.zeros((1, 6)), np.array([heading])
    return far_field_drift(turned, DIRECTIONS, velocity, headings, omega, **water)[0] / (G * RADIUS)


def test_long_waves():
    """5 π² / 16 (ka)³ in deep water (T. H. Havelock, Proc. Roy. Soc. A 175 (1940) 409)."""
    x = 0.05
    found = drift(np.sqrt(G * x / RADIUS))
    assert found == pytest.approx([5 * np.pi**2 / 16 * x**3, 0.0], rel=2e-3, abs=1e-12)


def test_short_waves():
    """Rays reflected by a cylinder: 2/3 (the same); in shallow water twice as much, c_g / c is
    1.
    """
    assert drift(np.sqrt(G * 15 / RADIUS))[0] == pytest.approx(2 / 3, rel=0.015)
    k, depth = 8 / RADIUS, 0.02
    omega = np.sqrt(G * k * np.tanh(k * depth))
    assert drift(omega, depth)[0] == pytest.approx(4 / 3, rel=0.03)


def test_the_force_turns_with_the_waves():
    ahead, turned = drift(1.2), drift(1.2, heading=np.radians(60))
    assert turned == pytest.approx(ahead[0] * np.array([0.5, np.sqrt(0.75)]))
