"""The nonlinear blade loads of `simulate`, against the linear model and against OpenFAST."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.results.simulation import analysed_case, write_simulation_of
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.turbine.aero.aerodynamics import Parked
from fowtio_model.turbine.aero.blade_element import HIGHEST_TIP_SPEED_RATIO
from tests.support.models import shared_model
from validation.tools.scorecard.paired import paired_cases, score_record

pytestmark = pytest.mark.extended

SEA = fowtio.SeaState(significant_height=0.5, peak_period=9.0)
GENTLE = fowtio.LoadCase(name="gentle", wind_speed=16.0, turbulence=0.02, shear=0.0, sea=SEA)
BLADES = "fowtio.analysis.turbine.simulated.NonlinearBlades"


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder.parent / "scorecard" / "semi_5mw" / "study.fowt")


def assert_nearly_linear(model, case, monkeypatch):
    """The time series differ by less than a tenth of σ, which is 1 % of the variance."""
    result = analysed_case(model, case)
    azimuth = result.point.turbine.rotor_speed * 0.1 * np.arange(2000)
    given = Realisation(count=len(azimuth), step=0.1, azimuth=azimuth)
    nonlinear = simulate_channels(result, given)
    monkeypatch.setattr(BLADES, lambda wind, _: wind)
    linear = simulate_channels(result, given)
    for name in ("PtfmPitch", "TwrBsMyt", "YawBrMzp", "RootMyb1"):
        assert 0 < (nonlinear[name] - linear[name]).std() < 0.1 * linear[name].std(), name


@pytest.mark.ci_cases("parked2")
@pytest.mark.parametrize("parked", [None, Parked(azimuth=0.4), Parked(idling=True)])
def test_small_inputs_give_the_linear_response(model, monkeypatch, parked):
    assert_nearly_linear(model, replace(GENTLE, parked=parked), monkeypatch)


@pytest.mark.slow
def test_small_inputs_give_the_linear_response_on_an_elastic_hull(oc4_folder, monkeypatch):
    hull = fowtio.build(oc4_folder.parent / "oc4_elastic" / "oc4_elastic.fowt")
    assert_nearly_linear(hull, GENTLE, monkeypatch)


@pytest.mark.slow
def test_small_inputs_give_the_linear_response_of_rigid_blades(model, monkeypatch):
    rigid = replace(model, dofs=(*PLATFORM_DOFS, "tower_fa1"))
    assert_nearly_linear(rigid, GENTLE, monkeypatch)


@pytest.mark.slow
def test_the_thrust_of_a_chosen_rotor_table_is_not_replaced(model, monkeypatch):
    by_table = replace(model, turbines=(replace(model.turbines[-1], loads="table"),))
    monkeypatch.setattr(BLADES, lambda *_: pytest.fail("the blades replace the table"))
    fowtio.simulate(by_table, GENTLE, duration=200.0)


@pytest.mark.slow
def test_lulls_beyond_the_rotor_table_converge(oc4_folder, monkeypatch):
    model = fowtio.build(oc4_folder.parent / "scorecard" / "semi_15mw" / "study.fowt")
    monkeypatch.setattr("fowtio_model.dynamics.harmonic_balance.MAX_PASSES", 15)
    cut_in = replace(GENTLE, wind_speed=3.0, turbulence="A")
    series = fowtio.simulate(model, cut_in, duration=300.0)
    tip_speed = series.channel("RotSpeed") * np.pi / 30 * model.rotor.diameter / 2
    assert np.any(tip_speed / (3.0 + series.channel("RotorWind")) > HIGHEST_TIP_SPEED_RATIO)


@pytest.mark.slow
@pytest.mark.parametrize(("azimuth", "warned"), [(None, True), (0.4, False)])
def test_a_record_of_a_rotor_at_an_unknown_azimuth_is_flagged(model, tmp_path, azimuth, warned):
    case = replace(GENTLE, parked=Parked(azimuth=azimuth))
    document = write_simulation_of(model, tmp_path, case, seed=1, duration=200.0)
    assert ("record_azimuth" in [alert.code for alert in document.alerts]) == warned


def test_passes_that_do_not_converge_are_an_error(model, monkeypatch):
    monkeypatch.setattr("fowtio_model.dynamics.harmonic_balance.MAX_PASSES", 1)
    with pytest.raises(fowtio.ModelError, match="does not converge"):
        fowtio.simulate(model, "storm", duration=200.0)


@pytest.mark.parametrize(
    ("name", "channels", "limit"),
    [
        # Linear blades give DELs 11 to 19 % too low. The limit is that of the scorecard.
        ("barge_5mw_high", ["RootMyb1", "RotSpeed", "GenPwr", "PtfmYaw"], 5.0),
        # They give 50 to 85 % too little of this vibration in stall, which grows exponentially
        # in a few gusts and is therefore allowed twice that limit.
        ("semi_5mw_storm", ["RootMxb1", "YawBrMxp", "NcIMUTAxs"], 10.0),
    ],
)
@pytest.mark.slow
def test_fatigue_loads_against_openfast(tmp_path, name, channels, limit):
    (paired,) = paired_cases(tmp_path, name)
    errors = score_record(*paired, tmp_path).loc[channels, ["std_error", "del_error"]]
    assert errors.abs().max(axis=None) < limit
