"""Fixtures of the invariance tests: copies of decks, and the comparison of two results."""

import pandas as pd
import pytest

from tests.support.floaters import STATISTICS, Floater

# The project's requirement for one load case solved in two ways: 20 times the default DragTol.
TOLERANCE = 0.002


def relative_errors(found: pd.DataFrame, expected: pd.DataFrame) -> pd.DataFrame:
    """Return the errors of all statistics by channel.

    Errors of means and extremes are relative to their magnitude plus the standard deviation.
    """
    assert set(expected.index) <= set(found.index)
    found, expected = found.loc[expected.index, STATISTICS], expected[STATISTICS]
    scale = expected.abs()
    for name in ("mean", "expected_maximum", "expected_minimum"):
        scale[name] += expected["std"]
    return (found - expected).abs() / (scale + 1e-12)


@pytest.fixture
def floater(tmp_path):
    """Return a function that copies a bundled floater."""
    return lambda name="oc4_deepcwind": Floater(name, tmp_path)


@pytest.fixture
def assert_same():
    """Return a function that compares the statistics of every channel."""

    def compare(found: pd.DataFrame, expected: pd.DataFrame) -> None:
        errors = relative_errors(found, expected)
        largest = errors.max(axis=1)
        report = "Errors in per cent:\n" + (100 * errors[largest > TOLERANCE]).round(2).to_string()
        assert (largest <= TOLERANCE).all(), report

    return compare
