"""RAOs on a common grid, against those of an oscillator."""

import numpy as np
import pytest
from scipy.spatial.transform import Rotation

from fowtio_model.loads.rao_grid import TOLERANCE, SolvedRaos, common_frequencies, motions_of_origin


def oscillator(omega, natural, damping):
    return 1 / (1 - (omega / natural) ** 2 + 2j * damping * omega / natural)


def solved(natural, damping=0.005, per_width=3):
    """Return an oscillator on a coarse grid with `per_width` steps in a half-width of its peak."""
    near = natural * (1 + damping * np.sinh(np.arange(-12, 13) / per_width))
    omega = np.union1d(np.geomspace(0.1, 2.0, 40), near[near > 0.1])
    return SolvedRaos(omega, oscillator(omega, natural, damping)[None, :, None], ("m",))


def test_the_grid_keeps_the_resonance_of_every_load_case():
    cases = {0.3: solved(0.3), 0.36: solved(0.36)}
    grid = common_frequencies(list(cases.values()), 0.2, 1.0)
    assert 0.2 <= grid[0] < grid[-1] <= 1.0
    for natural, case in cases.items():
        values = case.at(grid)[0, :, 0]
        peak = 1 / (2 * 0.005)
        assert np.abs(values).max() == pytest.approx(peak, rel=TOLERANCE)
        assert values == pytest.approx(oscillator(grid, natural, 0.005), abs=TOLERANCE * peak)
    assert cases[0.36].lost_on(cases[0.3].omega).max() > 0.5  # the first grid alone misses it


def test_a_sharp_resonance_does_not_ring_into_the_wave_band():
    omega = np.array([0.1, 0.17, 0.199, 0.2, 0.201, 0.25, 0.36, 0.52, 0.68, 0.84, 1.0])
    case = SolvedRaos(omega, oscillator(omega, 0.2, 1e-3)[None, :, None], ("m",))
    waves = np.array([0.6, 0.75, 0.9])
    # Straight lines on this grid err by 6 %, and a spline by many times the value.
    assert case.at(waves)[0, :, 0] == pytest.approx(oscillator(waves, 0.2, 1e-3), rel=0.06)


def test_motions_of_the_origin_of_a_heeled_platform():
    point, mean = np.array([3.0, -2.0, 10.0]), np.array([0.1, 0.2, 0.5])
    small = 1e-7 * np.array([1.0, -2.0, 3.0, 0.4, 0.5, -0.6])
    # SciPy's "xyz" is Rz Ry Rx.
    before, after = (Rotation.from_euler("xyz", a).apply(point) for a in (mean, mean + small[3:]))
    of_point = np.append(small[:3] + after - before, small[3:])
    assert motions_of_origin(of_point, point, mean) == pytest.approx(small, rel=1e-5)
