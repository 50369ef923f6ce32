"""The margin of the tower modes to the rotor's harmonics, and the names of coupled modes."""

import numpy as np
import pytest

import fowtio
from fowtio.analysis.operating_point import solve_operating_points
from fowtio.analysis.resonance import tower_margin
from fowtio_model.turbine.structure.resonance import frequency_margin
from tests.support.models import shared_model

SEA = fowtio.SeaState(significant_height=2.0, peak_period=9.0)
COARSE = fowtio.Settings(frequency_count=120, realisations=16)


def steady(wind_speed):
    return fowtio.LoadCase(name="steady", wind_speed=wind_speed, turbulence=None, sea=SEA)


@pytest.fixture(scope="module")
def controlled(oc4_folder):
    """The tower modes are near 0.44 Hz, and 3P is 0.605 Hz at the rated 12.1 rpm."""
    return shared_model(oc4_folder / "oc4_operating.fowt")


def stiffened(model, factor):
    return model.scaled("tower.stiffness_fa", factor).scaled("tower.stiffness_ss", factor)


@pytest.mark.parametrize(
    ("speeds", "blades", "value", "order"),
    [
        ([0.6], 3, 0.1, 3),
        ([-0.7], 3, 0.05, 3),
        ([0.6], 2, 0.4, 2),
        ([1.0, 1.9], 3, 0.05, 1),
        ([0.4, 0.8], 3, -0.2, 3),
    ],
)
def test_the_margin_is_that_of_the_nearest_mode_and_harmonic(speeds, blades, value, order):
    margin = frequency_margin({"far": 20.0, "near": 2.0}, speeds, blades)
    assert (margin.mode, margin.value, margin.order) == ("near", pytest.approx(value), order)


@pytest.mark.extended
def test_the_tower_mode_stays_on_its_branch_where_it_couples_with_the_blades(oc4_folder):
    model = shared_model(oc4_folder.parent / "iea15_semi/input/semi.fst")
    variants = [model.scaled("tower.stiffness_fa", 1.1**n) for n in range(2, 6)]
    hertz = np.array([variant.modes().to_pandas().frequency["tower_fa1"] for variant in variants])
    ratios = hertz[1:] / hertz[:-1]
    assert ((ratios > 1) & (ratios < np.sqrt(1.1))).all()  # by Rayleigh's quotient


@pytest.mark.extended
def test_the_tilt_of_a_tension_leg_platform_counts_as_a_tower_mode(oc4_folder):
    model = shared_model(oc4_folder.parent / "scorecard/tlp_5mw/study.fowt")
    (point,) = solve_operating_points(model, [steady(18.0)], COARSE)
    margin = tower_margin(model, point, [point.turbine.rotor_speed])
    assert (margin.mode, margin.order) in (("roll", 1), ("pitch", 1))


@pytest.mark.extended
@pytest.mark.parametrize(
    ("factor", "wind_speed", "severities"),
    [(1.0, 18.0, []), (1.0, 7.5, ["info"]), (1.9, 18.0, ["info"])],
)
def test_a_resonance_is_noted_where_the_rotor_meets_it(controlled, factor, wind_speed, severities):
    alerts = fowtio.analyse(stiffened(controlled, factor), [steady(wind_speed)], COARSE).alerts
    assert [a.severity for a in alerts if a.code == "tower_resonance"] == severities


@pytest.mark.slow
@pytest.mark.parametrize(("factor", "result"), [(1.0, "failed"), (1.9, "failed"), (3.0, "passed")])
def test_the_verdict_covers_all_speeds_of_the_controller(controlled, factor, result):
    study = fowtio.fatigue_study(stiffened(controlled, factor), cases=[steady(18.0)])
    row = study.criteria["Frequency margin"]
    assert row.result == result
    assert (row.value == 0) == (row.doubt == "part-load resonance") == (factor == 1)
