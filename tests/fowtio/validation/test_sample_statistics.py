"""Statistics of several records together, against closed forms."""

import numpy as np
import pytest

from fowtio.validation.reference.sample_statistics import pooled_statistics, sample_statistics
from fowtio_model.loads.fatigue import wohler_exponents


def test_records_count_by_their_duration():
    """Whole cycles at 1 Hz, sampled at their peaks, make all three statistics exact."""
    names, step = ["TwrBsMyt"], 0.125

    def harmonic(mean, amplitude, duration):
        time = np.arange(0, duration, step)[:, None]
        return sample_statistics(mean + amplitude * np.cos(2 * np.pi * time), step, names)

    pooled = pooled_statistics([harmonic(5.0, 1.0, 90), harmonic(7.0, 3.0, 10)], names)

    (m,) = wohler_exponents(names)
    assert pooled.mean == pytest.approx([0.9 * 5 + 0.1 * 7])
    assert pooled.std**2 == pytest.approx([0.9 * 1 / 2 + 0.1 * 9 / 2])
    assert pooled.equivalent_range**m == pytest.approx([0.9 * 2**m + 0.1 * 6**m])
