"""Spectra that move by the rotor speed on their way from the fixed frame to a blade."""

import numpy as np
import pytest
from scipy.stats import norm

from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.rotating import _shifted

OMEGA = np.geomspace(0.01, 10.0, 4000)
PEAK = norm(loc=1.0, scale=0.2)
PSD = PEAK.pdf(OMEGA)[:, None]


@pytest.mark.parametrize("change", [0.8, -0.8, -2.5])
def test_a_peak_moves_and_is_folded_at_zero_frequency(change):
    expected = PEAK.pdf(OMEGA - change) + PEAK.pdf(-OMEGA - change)
    # The PSD is constant within a band: half its width times the steepest slope is 0.007 for each
    # part. The lowest bands are left out, because the first takes the variance below the grid.
    assert _shifted(PSD, OMEGA, change)[5:, 0] == pytest.approx(expected[5:], abs=0.015)


@pytest.mark.parametrize("change", [0.8, -1.0, 9.0, -20.0])
def test_the_variance_is_kept_even_where_the_peak_leaves_the_grid(change):
    weights = integration_weights(OMEGA)
    variance = weights @ _shifted(PSD, OMEGA, change)
    assert variance == pytest.approx(weights @ PSD, rel=1e-12)  # rounding
