"""No solved load case exceeds the design extremes, and a known deficit prevents a pass."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.alerts import ATTENTION, FAILED, PASSED, WARNING, Alert
from fowtio.lifetime.design_cases import site_load_cases
from fowtio.lifetime.fatigue.deficits import OPENFAST, SIMULATE, cases_to_simulate
from fowtio.lifetime.fatigue.report import fatigue_document
from model.loads.resultants import COMPONENTS
from tests.support.models import shared_model


def case(name, wind_speed, height, **values):
    sea = fowtio.SeaState(significant_height=height, peak_period=10.0)
    turbulence = "B" if wind_speed else None
    return fowtio.LoadCase(
        name=name, wind_speed=wind_speed, turbulence=turbulence, sea=sea, **values
    )


RATED = case("rated", 11.0, 2.0, hours=8766.0, safety=0.0, design_case="1.2")
SEVERE = case("severe", 11.0, 1.0, safety=1.35, design_case="1.6")
STORM = case("storm", 0.0, 8.0, safety=1.35, design_case="6.1")
LIMITS = fowtio.FatigueSettings(offset_limit=40.0, heel_limit=0.3, acceleration_limit=5.0)


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder / "oc4.fowt")


@pytest.fixture(scope="module")
def lifetime(model):
    return fowtio.fatigue_study(model, cases=[RATED, STORM], settings=LIMITS)


@pytest.mark.parametrize("design_cases", [[STORM], [SEVERE], [SEVERE, STORM]])
@pytest.mark.extended
def test_no_statistic_exceeds_its_design_extreme(model, design_cases):
    found = fowtio.fatigue_study(model, cases=[RATED, *design_cases])
    statistics = found.loads.statistics
    for name, extreme in found.design.governing_extremes.items():
        assert abs(extreme.value) >= np.abs(statistics.largest[:, statistics.index(name)]).max()
    offset = statistics.largest[:, statistics.index("PtfmOffset")].max()
    assert found.criteria["Offset"].value == offset
    radius = max(extremes.radius for extremes in found.moorings.extremes.values())
    assert radius == pytest.approx(offset, rel=2e-4)  # the worst direction is found within 1°
    # The rows of the table of extremes have their contemporaneous loads, whichever case governs.
    assert all(row.contemporaneous for row in found.extreme_table if row.channel not in COMPONENTS)
    warned = any(alert.code == "missing_design_case" for alert in found.alerts)
    assert warned == (SEVERE not in design_cases)


@pytest.mark.extended
def test_a_fatigue_load_case_governs_as_if_it_had_the_normal_factor(model, lifetime):
    factored = fowtio.fatigue_study(model, cases=[replace(RATED, safety=1.35), STORM])
    moment = lifetime.design.governing_extremes["TwrBsMyt"]
    assert (moment.case, moment.safety, moment.design_case) == (RATED, pytest.approx(1.35), "1.2")
    values = [[row.value for row in found.extreme_table] for found in (lifetime, factored)]
    assert values[0] == pytest.approx(values[1])
    tensions = [found.criteria["Line tension"].value for found in (lifetime, factored)]
    assert tensions[0] == pytest.approx(tensions[1])
    assert "DLC 1.3 and 1.6" in fatigue_document(lifetime).cover.tables[0]


def warned(lifetime, code, state, **settings):
    """Return the lifetime as if one of its load cases had a warning."""
    alerts = [Alert(severity=WARNING, code=c, message="", states=(state,)) for c in code.split()]
    loads = replace(lifetime.loads, alerts=(*lifetime.loads.alerts, *alerts))
    return replace(lifetime, loads=loads, settings=replace(lifetime.settings, **settings))


@pytest.mark.parametrize(
    ("code", "simulations", "result", "command"),
    [
        ("large_motion", 0, ATTENTION, SIMULATE),
        ("large_motion", 1, PASSED, None),
        ("large_motion failed_simulation", 1, ATTENTION, OPENFAST),
        ("slack_line", 1, PASSED, OPENFAST),  # which concerns the tensions only
    ],
)
def test_a_deficit_prevents_a_pass_until_it_is_simulated(
    lifetime, code, simulations, result, command
):
    assert lifetime.criteria["Offset"].result == PASSED
    flagged = warned(lifetime, code, "storm", simulations=simulations)
    assert flagged.criteria["Offset"].result == result
    assert [bound.command for bound in flagged.lower_bounds] == ([command] if command else [])


def test_a_deficit_does_not_excuse_a_failure(lifetime):
    flagged = warned(lifetime, "blade_stall", "storm", acceleration_limit=0.01)
    row = flagged.criteria["Nacelle acceleration"]
    assert (row.result, row.doubt) == (FAILED, "lower bound: blades stall")
    assert cases_to_simulate(flagged.loads) == [STORM]


@pytest.mark.parametrize(("state", "is_marked"), [("rated", True), ("storm", False)])
def test_a_resonance_marks_the_damage_only_of_load_cases_with_hours(lifetime, state, is_marked):
    bounds = warned(lifetime, "tower_resonance", state).lower_bounds
    assert any("TwrBsMyt" in bound.damages for bound in bounds) == is_marked


@pytest.mark.parametrize(("hours", "speed", "std"), [(1.0, 47.5, 5.7), (1 / 6, 50.0, 5.5)])
def test_the_storm_of_a_wind_class_fits_its_averaging_time(hours, speed, std):
    """IEC 61400-1 gives 50 m/s and 11 % for ten minutes; the BSH gives 12 % for an hour."""
    site = replace(fowtio.load_site("sardinia"), wind_class="i", state_duration=hours, shear=0.1)
    storm = site_load_cases(site, design_cases=["6.1"])[0]
    assert (storm.wind_speed, storm.wind_speed * storm.turbulence) == pytest.approx((speed, std))
    assert storm.shear == 0.1


@pytest.mark.extended
def test_a_record_without_times_is_fitted(cli, tmp_path):
    random = np.random.default_rng(1)
    height = 0.3 + 2 * random.weibull(1.7, 3000)
    period = random.lognormal(1.7 + 0.3 * np.sqrt(height), 0.15)
    rows = np.column_stack([period, height])
    np.savetxt(tmp_path / "waves.csv", rows, "%.2f", ",", header="Tp,Hs", comments="")
    site = "--weibull", "10", "2", "--hub-height", "150", "--depth", "200"
    result = cli("contour", tmp_path / "waves.csv", *site, "--json", "-o", tmp_path / "out")
    assert result.code == 0
    assert "The record has no time step" in result.out
