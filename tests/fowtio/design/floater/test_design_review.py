"""What the verdict of a designed hull checks beside the loads: air gap, stability and corrosion."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio import FatigueSettings, LoadCase, Parked, SeaState
from fowtio.lifetime.moorings.strength import line_strengths

pytestmark = pytest.mark.extended

HULL = """kind = "semi"
diameter = 12.0
radius = 32.0
draft = 20.0
central_diameter = 8.0
column_freeboard = 5.0
[tower]
height = [10.0, 87.6]
diameter = [9.5, 4.5]
wall = [0.045, 0.03]
[mooring]
line_diameter = 0.15
"""
SEA = SeaState(significant_height=11.2, peak_period=13.7)
STORM = LoadCase(
    name="storm", wind_speed=37.0, turbulence=None, parked=Parked(idling=True), sea=SEA, safety=1.35
)


@pytest.fixture(scope="module")
def new(tmp_path_factory):
    folder = tmp_path_factory.mktemp("review")
    (folder / "hull.toml").write_text(HULL)
    return fowtio.new_study(folder / "hull.toml", folder / "study", depth=370.0, tune=False)


@pytest.fixture(scope="module")
def loads(new):
    return fowtio.fatigue_study(fowtio.load(new.study), cases=[STORM])


def test_a_tower_that_is_wider_than_its_column_is_reported(new):
    assert new.turbine.seat_width(new.platform.hull) == 8.0
    assert any(
        "9.5 m, but the member below it supports only 8 m" in alert.message for alert in new.alerts
    )


def test_crests_above_the_columns_fail_unless_they_are_allowed(loads):
    # By Rayleigh's distribution, the highest of 340 crests is 9.6 m; the heave takes away a part.
    row = loads.criteria["Air gap"]
    assert 5.0 - 9.6 < row.value < 0
    assert (row.limit, row.result) == (1.5, "failed")
    allowed = replace(loads, settings=replace(loads.settings, air_gap_limit=-8.0))
    assert allowed.criteria["Air gap"].utilisation < 1


def test_the_moments_of_the_stability_are_those_of_init(new, loads):
    stability, floater = loads.stability, new.platform
    weight = floater.hull.volume * 1025 * 9.80665
    # The first point of the curve lies at 2°, and circles have 12 corners. The thrust of `init` is
    # that of the rotor table, without the tower's drag.
    lever = stability.righting[1] / weight / np.sin(stability.heel[1])
    assert lever == pytest.approx(floater.metacentric_height, rel=0.01)
    assert loads.loads.model.metacentric_height == pytest.approx(lever, rel=0.01)
    arm = new.turbine.structure.hub_height - floater.hull.fairleads[0, 2]
    assert stability.heeling[0] == pytest.approx(new.turbine.thrust * arm, rel=0.1)
    row = loads.criteria["Intact stability"]
    assert (row.value, row.limit) == (stability.area_ratio, 1.3)


def test_designed_chains_corrode(new):
    study = fowtio.load(new.study)
    mooring, rows = fowtio.build(study).mooring, study.line_strength
    settings = FatigueSettings(years=25.0)
    corroded, *_ = line_strengths(mooring, settings, rows)
    fresh, *_ = line_strengths(mooring, settings, [replace(row, corrosion=None) for row in rows])
    # 0.4 mm a year take 10 mm of 150 mm, and half of that at the middle of the life.
    assert corroded.breaking_load / fresh.breaking_load == pytest.approx((140 / 150) ** 2)
    assert corroded.area / fresh.area == pytest.approx((145 / 150) ** 2)


@pytest.mark.slow
def test_a_lifted_drag_anchor_fails_and_a_pile_does_not(new):
    # A current of 3 m/s adds about 4 MN, for which the chains were not sized.
    case = replace(STORM, current=fowtio.Current(depth_independent=3.0))
    study = fowtio.load(new.study)
    settings = FatigueSettings(as_is=True)
    with_drag = fowtio.fatigue_study(study, cases=[case], settings=settings)
    assert any(anchor.uplift for anchor in with_drag.moorings.anchors)
    assert with_drag.criteria["Anchor uplift"].result == "failed"
    with_piles = fowtio.fatigue_study(
        study, cases=[case], settings=replace(settings, anchors="pile")
    )
    assert "Anchor uplift" not in with_piles.criteria


@pytest.mark.slow
def test_the_free_surfaces_of_a_barge_act_in_its_deck_and_in_its_one_metacentric_height(tmp_path):
    barge = 'kind = "barge"\nlength = 44.0\nwidth = 44.0\ndraft = 7.0\n[platform]\nwall = 0.03\n'
    (tmp_path / "hull.toml").write_text(barge + "ballast_density = 1025.0\ncompartment_size = 22.0")
    new = fowtio.new_study(tmp_path / "hull.toml", tmp_path / "study", depth=150.0, tune=False)
    model = fowtio.build(new.study)
    # All four compartments are slack, because the ballast must stay in the centre.
    second_moment = 4 * (22.0 - 0.03) ** 4 / 12
    roll_and_pitch = np.diag(model.additional.stiffness)[3:5]
    assert roll_and_pitch == pytest.approx(-1025 * 9.80665 * second_moment, rel=1e-4)
    height = new.platform.solid_metacentric_height - second_moment / (44 * 44 * 7)
    assert (new.platform.metacentric_height, model.metacentric_height) == pytest.approx(
        [height] * 2, rel=2e-3
    )  # the panels give the deck's hydrostatics
