"""Statistics of records, against closed forms."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.loads.counted import counted_statistics, expected_largest
from fowtio_model.loads.resultants import OFFSET
from fowtio_model.loads.statistics import moment_statistics

STEP, TIME = 0.125, 0.125 * np.arange(4800)


def linear(*names):
    moments = np.tile([1.0, 0.1, 0.011, 2e-4], (len(names), 1))
    found = moment_statistics(names, ["m"] * len(names), 0.0, moments, duration=600.0)
    vectors = [name for name in names if name == OFFSET]
    return replace(
        found, cross_moments=dict.fromkeys(vectors), vector_factors=dict.fromkeys(vectors)
    )


@pytest.mark.parametrize("count", [0.5, 1, 7.3, 12, 100])
def test_the_expected_largest_of_gumbel_maxima_has_no_bias(count):
    """It is ln n + γ, also beyond the 24 maxima of a sample."""
    samples = np.random.default_rng(1).gumbel(size=(1500, 24))
    found = np.mean([expected_largest(sample, count) for sample in samples])
    assert found == pytest.approx(np.log(count) + np.euler_gamma, abs=0.07)


def test_a_sine_and_a_constant():
    sine = np.tile(5 + 2 * np.sin(2 * np.pi * 0.1 * TIME), (4, 1))
    series = {"PtfmSurge": sine, "PtfmSway": np.full_like(sine, 0.3)}
    found = counted_statistics(linear(*series), series, STEP)
    surge, sway = found["PtfmSurge"], found["PtfmSway"]
    assert (surge.mean, surge.std, surge.zero_crossing_period) == pytest.approx((5, 2**0.5, 10))
    assert (surge.expected_minimum, surge.expected_maximum) == pytest.approx((3, 7))
    assert surge.equivalent_range == pytest.approx(4 * 0.1 ** (1 / surge.wohler_exponent))
    assert (surge.skewness, surge.kurtosis) == pytest.approx((0, -1.5))
    assert (sway.std, sway.equivalent_range, sway.expected_maximum) == pytest.approx((0, 0, 0.3))
    assert found.standard_error == pytest.approx(0, abs=1e-9)


@pytest.mark.parametrize("heading", [0.0, 0.6, 2.0])
def test_a_resultant_along_one_direction_is_that_component(heading):
    along = np.tile(5 + 2 * np.sin(2 * np.pi * 0.1 * TIME), (4, 1))
    series = {"PtfmSurge": np.cos(heading) * along, "PtfmSway": np.sin(heading) * along}
    offset = counted_statistics(linear(OFFSET), series, STEP)[OFFSET]
    expected = 5, 2**0.5, 7, 4 * 0.1 ** (1 / offset.wohler_exponent)
    found = offset.mean, offset.std, offset.expected_maximum, offset.equivalent_range
    assert found == pytest.approx(expected, rel=1e-3)


def test_the_standard_errors_are_the_scatter_between_sets_of_records():
    sets = np.random.default_rng(2).standard_normal((80, 8, 600))
    found = [counted_statistics(linear("x"), {"x": records}, 1.0) for records in sets]
    estimates = [np.r_[s.mean, s.std, s.equivalent_range, s.maximum, s.minimum] for s in found]
    errors = np.sqrt(np.mean([s.standard_error[0] ** 2 for s in found], axis=0))
    assert errors == pytest.approx(np.std(estimates, axis=0), rel=0.25)
