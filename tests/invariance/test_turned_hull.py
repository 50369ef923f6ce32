"""A hull file that is written in other axes gets the same verdict."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio import FatigueSettings, LoadCase, Parked, SeaState

HULL = """kind = "members"
[parameters]
turn = {turn}
[joints]
keel = {{radius = 30.0, azimuth = "= 180 + turn", z = -20.0}}
deck = {{radius = 30.0, azimuth = "= 180 + turn", z = 13.0}}
fairlead = {{radius = 36.0, azimuth = "= 180 + turn", z = -14.0}}
[[members]]
name = "column"
joints = ["keel", "deck"]
diameter = 12.0
wall = 0.03
ballast = "variable"
copies = 3
[[members]]
name = "pontoon"
joints = [
    {{radius = 30.0, azimuth = "= 180 + turn", z = -18.0}},
    {{radius = 30.0, azimuth = "= 60 + turn", z = -18.0}},
]
sides = [7.0, 4.0]
wall = 0.03
ballast = "variable"
copies = 3
[tower]
joint = "deck"
height = [13.0, 87.6]
diameter = [8.3, 4.5]
wall = [0.055, 0.03]
[mooring]
fairleads = ["fairlead"]
lines = 3
line_diameter = 0.14
"""
SETTINGS = FatigueSettings(
    directions="worst", offset_limit=30.0, heel_limit=0.2, acceleration_limit=4.0
)


def load_case(name, speed, height, period, **values):
    sea = SeaState(significant_height=height, peak_period=period)
    return LoadCase(name=name, wind_speed=speed, turbulence=0.12, sea=sea, **values)


CASES = (
    load_case("low", 8.0, 1.5, 7.0, hours=6766.0),
    load_case("high", 14.0, 3.0, 8.0, hours=2000.0, safety=1.35),
    load_case("storm", 38.0, 9.0, 13.0, parked=Parked(idling=True), safety=1.35),
)


def model_of(folder, turn):
    hull = folder / f"turned{turn}.toml"
    hull.write_text(HULL.format(turn=turn))
    study = fowtio.load(fowtio.new_study(hull, hull.with_suffix(""), depth=200.0, tune=False).study)
    return fowtio.build(replace(study, settings=study.settings.linear))


@pytest.mark.slow
@pytest.mark.parametrize("turn", [37, 180])
def test_a_turned_hull_has_the_same_utilisations(tmp_path, turn):
    original, turned = (
        fowtio.fatigue_study(model_of(tmp_path, angle), cases=CASES, settings=SETTINGS)
        for angle in (0, turn)
    )
    assert np.degrees(turned.directions.main) == pytest.approx(turn)
    expected = {
        name: row.utilisation for name, row in original.criteria.items() if row.limit is not None
    }
    assert len(expected) == 15
    # The wave excitation is interpolated between headings, and a life goes with a high power of it.
    assert {name: turned.criteria[name].utilisation for name in expected} == pytest.approx(
        expected, rel=0.03
    )


@pytest.mark.slow
def test_the_lives_are_those_of_all_load_cases_in_the_worst_direction(tmp_path):
    model = model_of(tmp_path, 0)
    cases = [
        load_case(f"u{speed}t{period}", speed, 0.5 + speed**2 / 160, period, hours=hours / 5)
        for period in (7, 8, 9, 10, 12)
        for speed, hours in ((5, 2766), (8, 2400), (11, 1700), (14, 1000), (18, 600), (23, 300))
    ]
    estimated = fowtio.fatigue_study(model, cases=cases, settings=SETTINGS)
    in_full = [
        fowtio.fatigue_study(
            model, cases=[replace(c, wind_heading=h, sea=replace(c.sea, heading=h)) for c in cases]
        )
        for h in np.radians([0, 60, 120, 180]).tolist()
    ]
    for name in ("Tower fatigue life", "Line fatigue life"):
        worst = max(study.criteria[name].utilisation for study in in_full)
        # Twelve load cases stand for 30; 5 % of the damage are 1 to 2 % of a load.
        assert estimated.criteria[name].utilisation == pytest.approx(worst, rel=0.05), name
