"""Statistics and time histories that come from the closed-loop simulation."""

from dataclasses import replace
from pprint import pformat
from typing import NamedTuple

import numpy as np
import pytest

import fowtio
from fowtio.analysis import simulation
from fowtio.analysis.rotor_simulation import RotorSimulator
from fowtio.results.simulation import write_simulation_of
from fowtio_model.dynamics.harmonic_balance import PASS_TOLERANCE
from fowtio_model.loads.statistics import ESTIMATES
from fowtio_model.system import closed_loop
from fowtio_model.turbine.aeroelastic import turbulence
from tests.support.models import shared_model
from tests.support.simulated_hours import (
    CASES,
    SEEDS,
    analysed,
    simulated_hour,
    statistics_of_hour,
    stored_hours,
)

pytestmark = pytest.mark.extended

RATED_TORQUE = 43093.55  # N m, NREL/TP-500-38060, section 7.2
MEAN_THRUST = ("mean", "RtAeroFxh")


@pytest.fixture(scope="module")
def study(oc4_folder):
    return fowtio.load(oc4_folder / "oc4_operating.fowt")


@pytest.fixture(scope="module")
def run(study):
    """Analyse a load case, by default that near rated wind speed, with changed settings."""
    model = fowtio.build(study)
    return lambda case=study.cases[1], **changes: fowtio.analyse(
        model, [case], replace(study.settings, **changes)
    )[0]


@pytest.fixture(scope="module")
def rated(run):
    return run()


def estimates(result):
    return np.array([getattr(result.statistics, name) for name in ESTIMATES])


def assert_converged(one, other):
    """The required accuracy: 1.5 % of standard deviations and DELs, 3 % of the extremes."""
    np.testing.assert_allclose(estimates(one)[1:3], estimates(other)[1:3], rtol=0.015)
    assert one.largest == pytest.approx(other.largest, rel=0.03)


@pytest.mark.slow
def test_another_seed_changes_little(run, rated):
    other = run(seed=1)
    assert other.largest["RotSpeed"] != rated.largest["RotSpeed"]
    assert_converged(other, rated)


@pytest.mark.slow
def test_extremes_grow_with_the_duration_within_the_limits(run):
    names = ["RotSpeed", "RtAeroFxh", "BldPitch1", "GenTq"]
    short, long = (run(realisations=16, duration=d).statistics.select(names) for d in (600, 10800))
    assert np.all(long.extreme[:3] > 1.05 * short.extreme[:3])
    assert long.minimum[2] == pytest.approx(0.0, abs=1e-9)
    assert long.maximum[3] == pytest.approx(RATED_TORQUE, rel=1e-4)  # digits of DISCON.IN


@pytest.mark.slow
def test_limits_hold_in_steady_wind(study, run):
    """The linearised controller would pitch below zero in these waves."""
    sea = replace(study.cases[1].sea, significant_height=12.0)
    result = run(replace(study.cases[1], wind_speed=11.5, turbulence=None, sea=sea))
    pitch = result.statistics.select(["BldPitch1"])
    assert pitch.mean < 3 * pitch.std
    assert pitch.minimum == pytest.approx(0.0, abs=1e-9)
    assert result.time_series(600.0).channel("BldPitch1").min() == 0.0


def test_passes_that_do_not_converge_are_reported(run, rated, monkeypatch):
    assert "rotor_convergence" not in [a.code for a in rated.alerts]
    monkeypatch.setattr(closed_loop, "MAX_PASSES", 1)
    result = run(realisations=16)
    (alert,) = [a for a in result.alerts if a.code == "rotor_convergence"]
    assert "between the rotor's simulation and the floater" in alert.message
    assert f"residual is {result.solution.rotor_simulation.residual:.2g}" in alert.message


@pytest.mark.slow
def test_history_of_the_rotor_is_simulated(rated):
    """Clipped Gaussian signals would have neither the limits at once nor this power."""
    series = rated.time_series(1200.0)
    speed, pitch, torque, power = map(series.channel, ["RotSpeed", "BldPitch1", "GenTq", "GenPwr"])
    assert pitch.min() == 0.0
    assert 1e3 * torque.max() == pytest.approx(RATED_TORQUE, rel=1e-4)
    # Gear ratio 97 and efficiency 0.944. Means over 10 s omit the torsion of the drivetrain, by
    # which the generator speed differs from that of the rotor. The torque is cut at its limit
    # after its fast part has been added, which lowers its mean there by up to 0.2 %.
    both = np.array([power, 0.944 * 97 * torque * speed * np.pi / 30]).reshape(2, 120, -1).mean(2)
    np.testing.assert_allclose(*both, rtol=3e-3)


@pytest.mark.slow
def test_a_long_time_step_is_reported(study, tmp_path):
    quick = replace(study, cases=study.cases[:1], settings=replace(study.settings, realisations=16))
    found = write_simulation_of(fowtio.build(quick), tmp_path, None, 1, step=1.0, duration=60.0)
    assert "history_step" in [alert.code for alert in found.alerts]


class Miss(NamedTuple):
    """The spectral estimate less the mean over the simulated hours."""

    in_percent: float  # of the simulated value
    in_std: float  # in spectral standard deviations of the channel


def missed_statistics(result, hours):
    """Return each `Miss`, a statistic that exceeds its tolerance, by estimate and channel.

    The tolerance of the means over hours is 4 standard errors, plus the error of the spectral
    methods. That is 1 % of σ for the reference sea, 5 % of the DEL for Dirlik's method, and 0.2 σ
    of the extremes for the assumption of independent peaks.
    """
    s = result.statistics
    moving = s.std > 1e-6
    names = np.array(s.names)[moving].tolist()
    hours = [hour.loc[names].to_numpy().T for hour in hours]  # each is (estimates, channels)
    method = np.array(
        [0.01 * s.std, 0.01 * s.std, 0.05 * s.equivalent_range, 0.2 * s.std, 0.2 * s.std]
    )
    allowed = 4 * np.std(hours, axis=0, ddof=1) / np.sqrt(len(hours)) + method[:, moving]
    simulated = np.mean(hours, axis=0)
    error = estimates(result)[:, moving] - simulated
    return {
        (ESTIMATES[i], names[k]): Miss(
            in_percent=round(float(100 * error[i, k] / simulated[i, k]), 1),
            in_std=round(float(error[i, k] / s.std[moving][k]), 2),
        )
        for i, k in np.argwhere(~(np.abs(error) < allowed))
    }


def fail_beyond_limits(missed, inexact):
    """Fail in earnest, and not as expected, for a miss that docs/reference/limits.md does not list.

    It allows a tenth of σ in every mean, and misses of the other statistics of `inexact` channels.
    """
    for (estimate, name), miss in missed.items():
        is_listed = abs(miss.in_std) <= 0.1 if estimate == "mean" else name in inexact
        if not is_listed:
            pytest.fail(f"the {estimate} of {name} misses: {miss}")


@pytest.mark.slow
@pytest.mark.xfail(
    strict=True,
    raises=AssertionError,
    reason="some means and four channels miss, above all the extremes of YawBrMxp; see"
    " docs/reference/limits.md",
)
def test_histories_in_operation_have_the_statistics():
    missed = missed_statistics(analysed("rated"), stored_hours("rated"))
    fail_beyond_limits(missed, inexact={"NcIMUTAzs", "TwrBsFyt", "YawBrMxp", "RootMyb1"})
    assert not missed, pformat(missed)


@pytest.mark.slow
@pytest.mark.parametrize("name", CASES)
def test_the_stored_hours_are_still_those_of_simulate(name):
    """If this fails, renew them. Another processor may end the iteration one pass earlier."""
    stored = stored_hours(name)[0]
    difference = (simulated_hour(analysed(name), seed=0) - stored).abs()
    scale = stored.abs().clip(lower=stored["std"], axis=0)
    assert (difference <= PASS_TOLERANCE * scale).all(axis=None), (difference / scale).to_string()


@pytest.mark.slow
@pytest.mark.xfail(
    strict=True,
    raises=AssertionError,
    reason="the spectra lack the stall-induced vibration of the blades, and the yaw that the"
    " varying rotor speed causes; see docs/reference/limits.md",
)
def test_histories_in_a_storm_have_the_statistics():
    """The line tensions and the motions other than yaw must agree."""
    storm = analysed("storm")
    missed = missed_statistics(storm, stored_hours("storm"))
    missed.pop(MEAN_THRUST, None)  # the next test judges it, by the same limit
    of_floater = ("PtfmSurge", "PtfmSway", "PtfmHeave", "PtfmRoll", "PtfmPitch", "T[", "T_a[")
    inexact = {name for name in storm.statistics.names if not name.startswith(of_floater)}
    fail_beyond_limits(missed, inexact)
    assert not missed, pformat(missed)


@pytest.mark.slow
@pytest.mark.xfail(
    strict=True,
    raises=AssertionError,
    reason="the mean thrust is a quarter too low, because it omits that the idling rotor yields to"
    " the gusts; see docs/reference/limits.md",
)
def test_the_mean_thrust_of_an_idling_rotor_is_within_a_tenth_of_its_standard_deviation():
    miss = missed_statistics(analysed("storm"), stored_hours("storm")).get(MEAN_THRUST)
    if miss and abs(miss.in_percent) > 25:
        pytest.fail(f"the mean thrust misses by more than the manual states: {miss}")
    assert miss is None or abs(miss.in_std) <= 0.1, miss


@pytest.mark.slow
def test_a_storm_has_its_variances_and_dels_with_a_linear_turbine(monkeypatch):
    """Both have linear blade loads, small rotations and a steady speed; only extremes may miss."""
    quadratic_forces = turbulence.quadratic_forces
    monkeypatch.setattr(turbulence, "quadratic_forces", lambda loads: 0 * quadratic_forces(loads))
    monkeypatch.setattr(simulation, "turbine_residuals", lambda turbine, wind, *_, **__: [wind])
    storm = analysed("storm")
    s, time = storm.statistics, np.arange(0.0, 3600.0, 0.1)
    turned = s.select(["RotSpeed"]).mean * time

    def hour(seed):
        azimuth = turned + 2 * np.pi * seed / SEEDS
        given = simulation.Realisation(count=len(time), step=0.1, seed=seed, azimuth=azimuth)
        series = simulation.simulate_channels(storm, given)
        return statistics_of_hour(storm, np.array([series[name] for name in s.names]))

    missed = missed_statistics(storm, map(hour, range(SEEDS)))
    assert {estimate for estimate, _ in missed} <= {"maximum", "minimum"}, missed


@pytest.mark.slow
def test_reference_sea_against_the_own_sea(run, rated, monkeypatch):
    monkeypatch.setattr(RotorSimulator, "reference_sea", lambda *_: None)
    assert_converged(rated, run())


@pytest.mark.slow
@pytest.mark.xfail(
    strict=True,
    raises=AssertionError,
    reason="the DELs of the tower in fore-aft direction scatter by 1.8 standard errors",
)
def test_standard_errors_are_the_scatter_over_seeds(run):
    """The scatter of 16 seeds is between 0.48 and 1.59 of the true one with probability 0.998."""
    results = [run(seed=seed, realisations=256, standard_errors=True) for seed in range(16)]
    scatter = np.std([estimates(result) for result in results], axis=0, ddof=1)
    stated = np.sqrt(np.mean([result.statistics.standard_error.T**2 for result in results], axis=0))
    s = results[0].statistics
    # The errors omit the effect of the mean rotor speed on the blade-passing spectra, which is all
    # that sway and yaw have. It must stay below 0.2 % of each statistic, 0.1 % of σ for means.
    matters = scatter > 2e-3 * np.array(
        [s.std / 2, s.std, s.equivalent_range, s.extreme, s.extreme_below]
    )
    assert matters.sum(axis=1).min() >= 5
    ratio = {
        (ESTIMATES[i], s.names[k]): scatter[i, k] / stated[i, k] for i, k in np.argwhere(matters)
    }
    print(f"scatter over standard error: {np.percentile(list(ratio.values()), [0, 50, 100])}")
    assert not {key: value for key, value in ratio.items() if not 0.48 < value < 1.59}


def test_extreme_turbulence_near_cut_in(oc4_folder):
    """In the lulls of DLC 1.3, the turbulence within the disk exceeds the mean wind over it."""
    model = shared_model(oc4_folder.parent / "scorecard" / "semi_22mw" / "study.fowt")
    sea = fowtio.SeaState(significant_height=1.0, peak_period=6.0)
    case = fowtio.LoadCase(name="1.3", wind_speed=4.0, turbulence=0.6, sea=sea)
    results = fowtio.analyse(model, [case], fowtio.Settings(realisations=64))
    assert "rotor_convergence" not in {alert.code for alert in results.alerts}
    thrust = results[0].statistics.select(["RtAeroFxh"])
    assert 0 < thrust.std < thrust.mean
