"""The statement of accuracy, from scores whose product is known."""

import numpy as np
import pandas as pd
import pytest

from validation.tools.scorecard import accuracy

SPAR, STORM = "spar_low", "spar_storm"
VALUES = {"std_fowtio": 2.0, "del_fowtio": 4.0, "maximum_fowtio": 8.0, "minimum_fowtio": -1.0}


def table(rows):
    return pd.DataFrame.from_dict(rows, orient="index").rename_axis(["case", "channel"])


def score(error, *, maximum=8.0):
    """Return a row whose σ, DEL and maximum err by `error` per cent, and whose minimum is right."""
    errors = dict.fromkeys(["std_error", "del_error", "maximum_error"], error)
    return errors | {"minimum_error": 0.0, "maximum_openfast": maximum, "minimum_openfast": -1.0}


@pytest.fixture(scope="module")
def scores():
    paired = {
        (SPAR, "TwrBsMyt"): score(25.0),
        (SPAR, "T[1]"): score(4.0),
        (SPAR, "TTDspFA"): score(90.0),  # no design channel
        (STORM, "YawBrMyp"): score(-50.0),
        ("barge_storm", "TwrBsMyt"): score(0.0),  # without long simulations
    }
    statistics = {
        (SPAR, "TwrBsMyt"): score(-20.0),
        (SPAR, "T[1]"): score(4.0),
        (SPAR, "TTDspFA"): score(0.0),
        (STORM, "YawBrMyp"): score(0.0, maximum=0.5) | {"minimum_error": 30.0},
    }
    baseline = {
        ("spar/low", "TwrBsMyt"): VALUES | {"alerts": ""},
        ("spar/storm", "YawBrMyp"): VALUES | {"alerts": "blade_stall"},
        ("spar_files/low", "TwrBsMyt"): VALUES | {"std_fowtio": 1.0, "alerts": ""},
        ("spar_files_blades/low", "TwrBsMyt"): VALUES | {"del_fowtio": np.nan, "alerts": ""},
    }
    return table(baseline), table(paired), table(statistics)


def test_the_errors_of_both_comparisons_multiply(scores):
    errors = accuracy.design_errors(*scores)
    # 1.25 × 0.8 = 1 and 1.04² = 1.0816. A minimum that is 30 % higher is a smaller peak.
    expected = [[0, 0, 0], [8.16, 8.16, 8.16], [-50, -50, -30]]
    of_deck = errors.xs("deck").droplevel(["condition", "case"])
    assert set(of_deck.index) == {"TwrBsMyt", "T[1]", "YawBrMyp"}
    np.testing.assert_allclose(of_deck.loc[["TwrBsMyt", "T[1]", "YawBrMyp"]], expected, atol=1e-9)
    np.testing.assert_allclose(errors.xs(".lin files alone"), [[-50, 0, 0]], atol=1e-9)


def test_a_value_that_a_study_cannot_give_is_a_miss(scores):
    errors = accuracy.design_errors(*scores)
    close, near = (accuracy.shares_within(errors, limit) for limit in accuracy.LIMITS)
    assert list(close.loc["deck", "operation"]) == [50, 50, 50]
    assert list(near.loc["deck", "operation"]) == [100, 100, 100]
    assert list(near.loc["deck", "storm"]) == [0, 0, 0]
    assert list(near.loc[".lin files with blade data", "operation"]) == [100, 0, 100]


def test_large_errors_and_lacking_load_cases_are_named(scores):
    baseline, paired, _ = scores
    errors = accuracy.design_errors(*scores)
    misses = accuracy.largest_misses(errors, baseline)
    assert misses.rows == ((STORM, "YawBrMyp −50 %", "blade_stall"),)
    assert "`barge_storm`" in accuracy.lacking_cases(errors, paired)
