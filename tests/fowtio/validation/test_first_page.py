"""The rows of the first page of a validation, and the wording of differences."""

from dataclasses import replace

import pytest

from fowtio.alerts import ATTENTION, FAILED
from fowtio.study.references import Reference
from fowtio.validation import tables
from fowtio.validation.criteria import PREDICTION, REPLAY, TOO_SHORT, Check
from fowtio.validation.differences import case_remark, difference_text, relative_difference
from fowtio.validation.groups import group_verdicts
from fowtio.validation.overview import case_overview
from fowtio.validation.results import SPECTRA, ChannelComparison, ChannelErrors, Validation
from fowtio_model.timeseries.sampling import SamplingError

SIGMA = Check(stage=PREDICTION, channel="PtfmSurge", quantity="std", error=0.049, tolerance=0.1)
MEAN = replace(SIGMA, quantity="mean", error=6.3)
SURGE = {
    **{"mean": 2.4, "mean_reference": 0.3, "mean_error": 6.3, "std": 1.4, "std_reference": 1.335},
    **{"maximum_reference": 5.5, "minimum_reference": -4.0},
}


def case(name, *checks, **changes):
    """Return a comparison of the surge alone."""
    values, reference = SURGE | changes, Reference(case=name)
    channel = ChannelComparison(
        **values,
        name="PtfmSurge",
        unit="m",
        name_in_files="PtfmSurge",
        prediction=ChannelErrors(**values),
        tolerance=reference.tolerance_of("PtfmSurge"),
        checks=checks,
    )
    return Validation(
        **dict.fromkeys(("files", "unmatched", "missing", "findings"), ()),
        case=name,
        kind=SPECTRA,
        channels=(channel,),
        reference=reference,
        description="",
        origins={},
        prediction_duration=3600.0,
    )


def test_a_mean_near_zero_is_no_scale():
    drift = case("drift", SIGMA, MEAN)
    overview = case_overview([drift], ["PtfmSurge"])
    (in_terminal,) = tables.summary([drift]).column("Largest difference")
    for text in (difference_text(drift, MEAN), overview.remarks["drift"], in_terminal):
        assert all(part in text for part in ("2.40 m", "0.30 m", "38 %"))
        assert "630" not in text
    assert overview.cells["drift", "", "PtfmSurge"].text == "mean +38"


def test_a_steady_reference_at_zero_is_no_scale_either():
    unknown = dict.fromkeys(("maximum_reference", "minimum_reference"), float("nan"))
    steady = case("steady", MEAN, mean_reference=1e-6, **unknown)
    assert relative_difference(steady, MEAN) == pytest.approx(1.0, abs=1e-5)


def test_a_bad_case_does_not_hide_a_good_one():
    cells = case_overview([case("good", SIGMA), case("bad", SIGMA, MEAN)], ["PtfmSurge"]).cells
    assert [cell.text for cell in cells.values()] == [
        *("pass", "1 of 1", "σ +4.9"),
        *("fail", "1 of 2", "mean +38"),
    ]
    assert cells["bad", "", "PtfmSurge"].level == FAILED


@pytest.mark.parametrize(("count", "rows"), [(10, 10), (30, 30), (45, 30)])
def test_of_many_cases_the_worst_remain(count, rows):
    cases = [*(case("same title", SIGMA) for _ in range(count - 1)), case("bad", MEAN)]
    overview = case_overview(cases, ["PtfmSurge"])
    names = {name for name, *_ in overview.cells}
    assert len(names) == rows
    assert "bad" in names & overview.remarks.keys()
    assert len(names) + 2 * len(overview.remarks) <= 32  # the lines of a printed page


def test_a_small_error_that_is_inconclusive_has_its_reason():
    short = case("short", replace(SIGMA, sampling=SamplingError(0.3)))
    assert case_overview([short], []).cells["short", "", "Verdict"].level == ATTENTION
    assert TOO_SHORT in case_remark(short)


def test_a_cell_shows_a_large_difference_that_is_attributed_to_chance():
    chance = replace(SIGMA, error=0.19, sampling=SamplingError(0.3), settled_by="replay")
    settled = case("settled", replace(SIGMA, stage=REPLAY), chance)
    cell = case_overview([settled], ["PtfmSurge"]).cells["settled", "", "PtfmSurge"]
    assert (cell.text, cell.level) == ("σ +19", "")


def test_the_largest_difference_is_that_of_the_verdict():
    both = case("both", SIGMA, replace(SIGMA, stage=REPLAY, error=0.07))
    (group,) = group_verdicts([both])
    assert group.agrees_within == 0.07
    assert all("7.0 %" in text for text in (group.statement, case_remark(both)))
