"""The statement of accuracy, from scores whose product is known."""

import numpy as np
import pandas as pd
import pytest

from tests.support import ROOT
from validation.tools.scorecard import accuracy
from validation.tools.scorecard.report import FOLDER
from validation.tools.scorecard.score import read_scores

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
    np.testing.assert_allclose(errors.xs(".lin files without blade data"), [[-50, 0, 0]], atol=1e-9)


def test_a_value_that_a_study_cannot_give_is_a_miss(scores):
    errors = accuracy.design_errors(*scores)
    close, near = (accuracy.shares_within(errors, limit) for limit in accuracy.LIMITS)
    assert list(close.loc["deck", "operation"]) == [50, 50, 50]
    assert list(near.loc["deck", "operation"]) == [100, 100, 100]
    assert list(near.loc["deck", "storm"]) == [0, 0, 0]
    assert list(near.loc[".lin files with blade data", "operation"]) == [100, 0, 100]


def test_the_summary_has_the_share_and_the_median_error(scores):
    errors = accuracy.design_errors(*scores)
    shares = {row[:2]: row[3:] for row in accuracy.pooled_table(errors).rows}
    assert shares["deck", "operation"] == ("100 % (100 to 100 %)", "4.1 %")
    assert shares["deck", "storm"] == ("0 % (0 to 0 %)", "50.0 %")


def test_the_interval_counts_load_cases_and_not_channels():
    """Half of 100 load cases agree in all channels, so the binomial interval is 40 to 60 %."""
    rows = {(f"case {n}", f"T[{k}]"): {"std": 20.0 * (n % 2)} for n in range(100) for k in range(9)}
    # One load case is one per cent.
    assert accuracy.share_with_interval(table(rows), 10.0) == pytest.approx((50, 40, 60), abs=1)


def test_a_peak_from_the_mean_has_the_larger_error():
    """A maximum of 11.1 against 11 errs by 0.9 %, but its distance from a mean of 10 by 10 %."""
    reference = {"mean_openfast": 10.0, "maximum_openfast": 11.0, "minimum_openfast": 9.5}
    model = {"mean_fowtio": 10.0, "maximum_fowtio": 11.1, "minimum_fowtio": 9.5}
    scores = accuracy.from_the_mean(table({(SPAR, "T[1]"): reference | model}))
    assert list(scores.iloc[0][["maximum_error", "minimum_error"]]) == pytest.approx([10, 0])


def test_large_errors_and_lacking_load_cases_are_named(scores):
    _, paired, statistics = scores
    errors = accuracy.design_errors(*scores)
    for interval, mark in ((5.0, ""), (40.0, " (s)")):
        hours = statistics.assign(
            warnings="blade_stall", std_interval=interval, del_interval=interval
        )
        misses = accuracy.largest_misses(errors, hours)
        assert misses.rows == ((STORM, f"YawBrMyp −50 %{mark}", "blade_stall"),)
    assert "`barge_storm`" in accuracy.lacking_cases(errors, paired)


def test_the_warnings_name_every_large_error_and_are_mostly_true():
    """The gates of the warnings, on the stored scores."""
    baseline, paired, statistics = (
        read_scores(ROOT / FOLDER / f"{name}.csv") for name in ("baseline", "paired", "statistics")
    )
    errors = accuracy.design_errors(baseline, paired, statistics)
    unwarned = accuracy.unwarned_errors(errors, statistics)
    assert len(unwarned) > 0
    assert not unwarned.any()
    assert accuracy.true_warnings(errors, statistics).mean() >= 2 / 3
    silent = statistics.assign(warnings="")
    assert accuracy.unwarned_errors(errors, silent).all()
