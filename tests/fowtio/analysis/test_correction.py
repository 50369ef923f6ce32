"""Load cases beyond the linear range."""

from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import numpy as np
import pytest

import fowtio
from fowtio.analysis import correction
from fowtio.analysis.linear_range import TAUT, _of_moorings, nonlinearities
from fowtio.cache import without_reuse
from fowtio.errors import ModelError
from fowtio.results import tables
from fowtio.results.report.run import run_document
from fowtio.study.design_physics import with_mooring_physics
from fowtio_model.catalogue import point_channels
from fowtio_model.loads.resultants import OFFSET
from validation.tools.scorecard.paired import hours_of_openfast

SCORECARD = Path(__file__).parents[3] / "validation" / "scorecard"


def scorecard_case(floater, name):
    model = fowtio.build(SCORECARD / floater / "study.fowt")
    return model, next(case for case in model.cases if case.name == name)


def codes(results, severity):
    return {alert.code for alert in results.alerts if alert.severity == severity}


@pytest.fixture(scope="module")
def taut():
    """The linear results of a storm that pulls line 1 of the 10 MW semisubmersible taut."""
    model, case = scorecard_case("semi_10mw", "storm")
    return fowtio.analyse(model, [case], model.settings.linear)


def test_the_linear_result_alone_has_a_warning(taut):
    assert taut[0].correction is None
    (alert,) = (alert for alert in taut.alerts if alert.code == "taut_line")
    assert alert.severity == "warning"
    assert "T[1]" in alert.channels


def test_line_dynamics_do_not_hide_a_taut_line(taut):
    """Six hours of nonlinear records give 9.45 ± 0.31 MN, and the linear model 7.74 MN."""
    model, _ = with_mooring_physics(taut.model)
    (result,) = fowtio.analyse(model, taut.cases, taut.settings)
    (effect,) = nonlinearities(result.solution, [TAUT])
    assert effect.size == pytest.approx(1 - result.largest["T[1]"] / 9.45e6, abs=0.05)


def test_an_ordinary_load_case_needs_no_record(taut, monkeypatch):
    monkeypatch.delattr(correction, "simulate_channels")
    (case,) = taut.cases
    mild = replace(
        case, wind_speed=0.0, turbulence=None, sea=replace(case.sea, significant_height=3)
    )
    results = fowtio.analyse(taut.model, [mild])
    assert results[0].correction is None
    assert not {"corrected", "taut_line"} & {alert.code for alert in results.alerts}


@pytest.mark.parametrize(
    ("failing", "hours"), [((), 6.0), (range(1, 7), 3.0), ((0, 1), None), (range(1, 8), None)]
)
def test_records_that_fail_leave_the_warning(taut, monkeypatch, failing, hours):
    def sines(result, given):
        if given.seed in failing:
            raise ModelError("no convergence")
        sine = np.sin(2 * np.pi * np.arange(given.count) / 80)
        return dict.fromkeys(result.statistics.names, 10 + sine)

    monkeypatch.setattr(correction, "simulate_channels", sines)
    with without_reuse():
        result = correction.corrected(replace(taut[0].solution, settings=taut.model.settings))
    assert bool(result.known_nonlinearities) == bool(failing)
    assert (result.correction and result.correction.duration / 3600) == hours
    expected = 11.0 if hours else taut[0].largest["T_a[1]"]
    assert result.largest["T_a[1]"] == pytest.approx(expected)
    assert result.largest["TwrBsMyt"] == taut[0].largest["TwrBsMyt"]


def test_a_point_is_corrected_in_the_directions_in_which_the_platform_is():
    platform = ("PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmTAxi", "PtfmTAyi", "PtfmTAzi")
    displacement, velocity, acceleration, elevation = point_channels("o")
    names = (*platform, *displacement, *acceleration, *velocity, *elevation)
    chosen = _of_moorings(SimpleNamespace(all_statistics=SimpleNamespace(names=names)))
    assert [name in chosen for name in names] == [True, True, False] * 5 + [False]


def sines_by_azimuth(result, given):
    """Return records about 10 whose means follow the azimuth of a parked rotor."""
    sine = np.sin(2 * np.pi * np.arange(given.count) / 80)
    return dict.fromkeys(result.statistics.names, 10 + sine + np.cos(3 * given.azimuth))


def test_an_unknown_azimuth_leaves_the_mean_and_no_negative_magnitude(taut, monkeypatch):
    monkeypatch.setattr(correction, "simulate_channels", sines_by_azimuth)
    monkeypatch.setattr(correction, "_covers_azimuths", lambda result: True)
    linear = taut[0].all_statistics
    linear = replace(linear, periodic_extremes=np.full(linear.periodic_extremes.shape, 20.0))
    with without_reuse():
        result = replace(taut[0].solution, settings=taut.model.settings, all_statistics=linear)
        result = correction.corrected(result)
    tension = result.statistics["T[1]"]
    assert tension.mean == pytest.approx(10.0)
    assert tension.mean_standard_error == pytest.approx(np.sqrt(0.5 / 11))  # of twelve cosines
    assert tension.expected_maximum == pytest.approx(31.0)
    assert tension.expected_minimum == pytest.approx(0.0, abs=1e-9)
    assert result.resultants.select([OFFSET]).minimum == pytest.approx([0.0], abs=1e-9)
    assert np.isnan(result.resultants[OFFSET].expected_minimum)


def test_a_variant_without_resultants_does_not_share_the_records_of_a_full_result(
    taut, monkeypatch
):
    monkeypatch.setattr(correction, "simulate_channels", sines_by_azimuth)
    monkeypatch.setattr(correction, "_covers_azimuths", lambda result: True)
    full = replace(taut[0].solution, settings=replace(taut.model.settings, seed=4711))
    correction.corrected(replace(full, all_statistics=full.statistics))
    assert OFFSET in correction.corrected(full).correction.channels


def test_the_records_sample_an_undamped_resonance_evenly():
    """Over the resonance 1 / (d² + w²), the harmonics must give the integral π / w.

    d is the distance from the natural frequency, and w the half width, in steps of the harmonics.
    """
    modes = SimpleNamespace(frequency=np.array([1.0, 0.122]), damping_ratio=np.array([0.05, 0.004]))
    result = SimpleNamespace(modes_with_drag=modes)
    durations = 1800 * correction._stretches(result, 4, 1800.0)
    cycles = 0.122 * durations / (2 * np.pi)
    width = 0.004 * cycles
    sums = (width / np.pi / ((np.arange(200)[:, None] - cycles) ** 2 + width**2)).sum(axis=0)
    assert sums.max() > 3 * sums.min()  # a single duration can be far off
    assert sums.mean() == pytest.approx(1.0, abs=0.06)  # 2 exp(-8 π w) remains


@pytest.mark.slow
def test_a_taut_line_has_the_peak_of_long_simulations(taut):
    """27 hours of nonlinear records give 3.1 MN above the mean, with a standard error of 5 %."""
    results = fowtio.analyse(taut.model, taut.cases)
    item, tension = results[0], results[0].statistics["T[1]"]
    error = np.hypot(tension.expected_maximum_standard_error, 0.05 * 3.1e6)
    assert 0.04 < error / 3.1e6 < 0.12
    assert tension.expected_maximum - tension.mean == pytest.approx(3.1e6, abs=2 * error)

    # The anchor has the peak of the fairlead, less the weight of the hanging line.
    anchor = item.statistics["T_a[1]"]
    assert anchor.std == pytest.approx(tension.std, rel=0.05)
    surge, sway = item.largest["PtfmSurge"], item.largest["PtfmSway"]
    assert max(surge, sway) < item.largest[OFFSET] < np.hypot(surge, sway)
    assert OFFSET in item.correction.channels
    np.testing.assert_array_equal(item.spectral.total, taut[0].spectral.total)
    assert "corrected" in codes(results, "info")
    assert "taut_line" not in codes(results, "warning")
    assert "tensions and horizontal motions in 'storm'" in tables.summary([item]).note
    assert "Nonlinear records correct the tensions and horizontal motions in 'storm'." in (
        run_document(results).summary
    )
    assert "T[1]" in [row[0] for row in tables.standard_errors(item).rows]


@pytest.mark.slow
def test_the_roll_moment_of_the_yaw_bearing_follows_the_torque_near_rated_wind_speed():
    """Three hours of simulate and one of OpenFAST both give 9.96 MN m, with an error of 6 %."""
    model, case = scorecard_case("semi_15mw", "low")
    moment = fowtio.analyse(model, [case])[0].statistics["YawBrMxp"]
    assert moment.mean - moment.expected_minimum == pytest.approx(9.96e6, rel=0.12)


@pytest.mark.slow
@pytest.mark.parametrize(("floater", "wind", "is_taut"), [("15mw", 7.0, False), ("10mw", 0, True)])
def test_a_skewed_tension_counts_only_if_the_line_causes_that(floater, wind, is_taut):
    """Below rated wind speed, the thrust grows with the square of the wind."""
    model, case = scorecard_case(f"semi_{floater}", "high")
    if wind:
        sea = fowtio.SeaState(significant_height=1.5, peak_period=11.5)
        case = fowtio.LoadCase(name="low", wind_speed=wind, turbulence="B", sea=sea)
    results = fowtio.analyse(model, [case], model.settings.linear)
    assert results[0].statistics["T[1]"].skewness > 2 / 3
    assert ("taut_line" in codes(results, "warning")) == is_taut


@pytest.mark.extended
def test_a_very_skewed_tension_in_a_storm_needs_records_and_is_not_slack(oc4):
    """A symmetric tension with this mean and σ would reach zero, but a windward chain does not."""
    sea = fowtio.SeaState(significant_height=15.0, peak_period=17.0, heading=np.radians(20))
    current = fowtio.Current(sub_surface=2.4)
    case = fowtio.LoadCase(name="storm", wind_speed=0, turbulence=None, sea=sea, current=current)
    results = fowtio.analyse(oc4.model, [case], oc4.settings.linear)
    tension = results[0].statistics["T[2]"]
    assert tension.mean < 3.3 * tension.std
    assert tension.skewness > 1.5
    assert codes(results, "warning") & {"taut_line", "slack_line"} == {"taut_line"}


@pytest.mark.slow
def test_the_barges_storm_has_the_loads_of_openfast():
    """Yaw turns the roll into fore-aft loads, and the roll stalls the feathered blades.

    The linear σ of the tower's moment is half of OpenFAST's, and the blade's DEL a third too large.
    """
    model, case = scorecard_case("barge_5mw", "storm")
    openfast, _ = hours_of_openfast(model.source.study, case)
    statistics = fowtio.analyse(model, [case])[0].statistics
    tower, blade = statistics["TwrBsMyt"], statistics["RootMyb1"]
    expected = openfast.loc["TwrBsMyt", "std"]
    assert tower.std == pytest.approx(expected, abs=2 * tower.std_standard_error)
    actual = blade.std, blade.equivalent_range, blade.expected_maximum
    expected = openfast.loc["RootMyb1", ["std", "del", "maximum"]].tolist()
    assert actual == pytest.approx(expected, rel=0.1)


@pytest.mark.slow
def test_the_tension_leg_storm_has_the_set_down_of_openfast():
    """Yaw and offset pull the hull down. The linear σ of heave is 38 % too low."""
    model, case = scorecard_case("tlp_5mw", "storm")
    openfast, _ = hours_of_openfast(model.source.study, case)
    statistics = fowtio.analyse(model, [case])[0].statistics
    for name in ("PtfmHeave", "TwrBsMyt", "T[1]"):
        assert statistics[name].std == pytest.approx(openfast.loc[name, "std"], rel=0.1), name


@pytest.mark.slow
def test_large_rotations_reverse_the_flapwise_moment_of_the_barges_blade():
    """Three hours of simulate give 17.2 MN m below the mean, and OpenFAST 18.6, each ± 12 %."""
    model, case = scorecard_case("barge_5mw", "high")
    moment = fowtio.analyse(model, [case])[0].statistics["RootMyb1"]
    assert moment.mean - moment.expected_minimum == pytest.approx(17.5e6, rel=0.25)
