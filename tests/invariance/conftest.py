"""Fixtures of the invariance tests: copies of decks, and the comparison of two results."""

import pandas as pd
import pytest
from floaters import STATISTICS, Floater
from known_violations import KNOWN

# The project's requirement for one load case solved in two ways: 20 times the default DragTol.
TOLERANCE = 0.002


class KnownViolationError(AssertionError):
    """The results differ, but only as recorded in `known_violations.py`."""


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
def assert_same(request):
    """Return a function that compares the statistics of every channel.

    A test with a known violation is a strict expected failure. It still fails if another channel
    differs, or if the error exceeds the recorded one by more than a quarter.
    """
    known = KNOWN.get(request.node.name)
    if known:
        reason = f"{known.percent:g} % in {known.channels}: {known.cause}"
        request.applymarker(
            pytest.mark.xfail(strict=True, raises=KnownViolationError, reason=reason)
        )

    def compare(found: pd.DataFrame, expected: pd.DataFrame) -> None:
        errors = relative_errors(found, expected)
        largest = errors.max(axis=1)
        limit = pd.Series(TOLERANCE, index=errors.index)
        if known:
            limit[limit.index.str.match(known.channels)] = 1.25 * known.percent / 100
        report = "Errors in per cent:\n" + (100 * errors[largest > TOLERANCE]).round(2).to_string()
        assert (largest <= limit).all(), report
        if (largest > TOLERANCE).any():
            raise KnownViolationError(report)

    return compare
