"""OC4 against OpenFAST's white noise, with planted faults in its wave forces and in the record."""

import re
from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.report.html import to_html
from fowtio.study.references import Reference, Tolerance
from fowtio.validation import tables
from fowtio.validation.bands import band_masks
from fowtio.validation.coverage import not_covered
from fowtio.validation.report import validation_document
from fowtio.validation.statements import brief_verdict
from fowtio.validation.study import StudyValidation

WIND_SEA = "wave periods of 8 to 14 s"


def test_each_frequency_has_one_band_at_any_scale():
    periods = np.array([100, 20, 17, 10, 5, 2.0])
    for time_scale in (1.0, 0.125):
        masks = band_masks(1 / (time_scale * periods), time_scale).values()
        assert [periods[mask].tolist() for mask in masks] == [[100, 20], [17], [10], [5], [2]]


@pytest.fixture(scope="module")
def record(oc4_folder):
    return fowtio.read_timeseries(oc4_folder / "reference/wn7_s1.outb").to_pandas().loc[2000:]


def validated(oc4, record, excitation=None, discard=1000.0, **options):
    model = oc4.model
    if excitation is not None:
        model = replace(model, hydro=replace(model.hydro, excitation=excitation))
    results = fowtio.analyse(model, oc4.cases[:1])
    reference = Reference(case="white_noise", discard=discard, **options)
    found = fowtio.validate(results, reference, series=record, quadratic_drag=False)
    return StudyValidation(operating_points=results.analysed, comparisons=(found,))


@pytest.mark.slow
@pytest.mark.parametrize(("factor", "quantity"), [(0.8, "rao"), (np.exp(0.2j), "phase")])
def test_a_wrong_heave_force_in_wind_seas_fails_in_its_band(oc4, record, factor, quantity):
    hydro = oc4.model.hydro
    is_wrong = np.outer(hydro.omega > 2 * np.pi / 15, np.arange(6) == 2)
    study = validated(oc4, record, hydro.excitation * np.where(is_wrong, factor, 1))
    (found,) = study.comparisons
    failed = {c.band: c for c in found.checks if (c.channel, c.verdict) == ("PtfmHeave", "fail")}
    assert set(failed) == {WIND_SEA, "wave periods of 4 to 8 s"}
    assert {check.quantity for check in failed.values()} == {quantity}
    # Heave is proportional to its force, but for the few per cent that the drag excites.
    assert failed[WIND_SEA].error == pytest.approx(0.2, abs=0.02)
    assert "wave periods" in brief_verdict(study).reason


@pytest.mark.extended
def test_the_other_phase_convention_is_not_blamed_on_the_records(oc4, record):
    (found,) = validated(oc4, record, oc4.model.hydro.excitation.conj()).comparisons
    assert found.verdict == "fail"
    assert not found.evidence.has_errors


@pytest.mark.slow
@pytest.mark.parametrize(("damping", "fails"), [(0.004, False), (0.0, True)])
def test_ringing_from_the_start_is_no_error_but_a_lasting_vibration_is(oc4, record, damping, fails):
    """The waves do not excite the tower, whose period in OpenFAST's decay test is 2.309 s."""
    short = record.loc[:3500].copy()
    phase = 2 * np.pi / 2.309 * (short.index.to_numpy() - 2000)
    short["TTDspFA"] += 0.25 * np.exp(-damping * (phase - phase[400])) * np.cos(phase)
    study = validated(oc4, short, discard=200.0)
    (tower,) = (c for c in study.comparisons[0].channels if c.name == "TTDspFA")
    assert tower.prediction.equivalent_error < -0.6
    assert tower.verdict == ("fail" if fails else "inconclusive")


@pytest.fixture(scope="module")
def partial_study(oc4, record):
    excluded = (Tolerance(channel="T[1]", std=None),)
    return validated(oc4, record.drop(columns=["T[3]", "TwrBsMyt"]), tolerances=excluded)


@pytest.mark.slow
def test_a_pass_names_what_it_does_not_cover(partial_study):
    assert partial_study.verdict == "pass"
    missing, excluded, _ = not_covered(partial_study)
    assert missing.startswith("TwrBsMyt and T[3] (")
    assert excluded.startswith("T[1] (")
    assert all(part in brief_verdict(partial_study).reason for part in (missing, excluded))


@pytest.mark.slow
def test_a_pass_names_missing_motions_and_means_that_were_removed(oc4, record):
    study = validated(oc4, record.drop(columns=["PtfmYaw"], errors="ignore"), zero="mean")
    phrases = not_covered(study)
    assert any("PtfmYaw" in phrase for phrase in phrases)
    assert any(phrase.startswith("the mean motions") for phrase in phrases)


@pytest.mark.slow
def test_the_printed_report_has_no_gaps_in_its_numbers(partial_study):
    page = to_html(validation_document(partial_study), {}, {})
    printed, count = re.subn(
        r'<section id="[^"]*" class="screen"[^>]*>.*?</section>', "", page, flags=re.S
    )
    assert count == 1
    for pattern in (r'<h2><span class="count">(\d+)', r"Table (\d+)\."):
        numbers = list(dict.fromkeys(map(int, re.findall(pattern, printed))))
        assert numbers == list(range(1, max(numbers) + 1))


@pytest.mark.slow
def test_the_workbook_has_the_phases(partial_study):
    """A floater follows the water in waves of 50 s, so its surge lags the crest by 90°."""
    numbers = tables.spectra_numbers(partial_study.comparisons[0])
    row = dict(
        zip(numbers.headings, numbers.values[numbers.values[:, 0].searchsorted(0.02)], strict=True)
    )
    for side in ("reference", "model"):  # damping turns the phases by a few degrees
        assert row[f"PtfmSurge phase, {side} [deg]"] == pytest.approx(-90, abs=5)
        assert row[f"PtfmHeave phase, {side} [deg]"] == pytest.approx(0, abs=5)
