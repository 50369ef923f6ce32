"""The directions in which a site without any is judged."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio import FatigueSettings, LoadCase, SeaState
from fowtio.lifetime.directions import directions_of
from fowtio.lifetime.site import load_site
from tests.support.models import shared_model

SITE = load_site("sardinia")
SEA = SeaState(significant_height=4.0, peak_period=10.0)
RATED = LoadCase(name="rated", wind_speed=11.0, turbulence=None, sea=SEA, safety=1.35)


@pytest.fixture(scope="module")
def model(oc4_folder):
    return shared_model(oc4_folder / "oc4.fowt")


def degrees(model, site=SITE, cases=(RATED,)):
    return np.degrees(directions_of(model, site, cases).further).round().tolist()


def with_lines(model, **changes):
    return replace(model, mooring=replace(model.mooring, **changes))


def test_three_equal_lines_need_one_further_direction(model):
    assert degrees(model) == [60]


def test_a_longer_line_leaves_only_the_symmetry_of_its_own_plane(model):
    upwind = model.mooring.position[model.mooring.end_a, 0] < -500
    assert degrees(with_lines(model, length=model.mooring.length + 20 * upwind)) == [60, 120, 180]


def test_only_lines_that_a_symmetry_exchanges_are_equivalent(model):
    upwind = model.mooring.position[model.mooring.end_a, 0] < -500
    longer = with_lines(model, length=model.mooring.length + 20 * upwind)
    assert directions_of(model, SITE, [RATED]).equivalent_lines.all()
    assert np.array_equal(
        directions_of(longer, SITE, [RATED]).equivalent_lines, upwind[:, None] == upwind
    )
    assert directions_of(model, None, [RATED]).equivalent_lines is None


def test_the_offset_is_sought_beside_the_headings_that_lack_a_symmetry(model):
    upwind = model.mooring.position[model.mooring.end_a, 0] < -500
    longer = with_lines(model, length=model.mooring.length + 20 * upwind)
    assert directions_of(model, SITE, [RATED]).sides == ()
    assert sorted(np.degrees(directions_of(longer, SITE, [RATED]).sides)) == pytest.approx(
        [-75, -45, 45, 75]
    )


@pytest.mark.extended
def test_a_fatigue_load_case_that_governs_is_repeated_too(model):
    light = replace(RATED, name="light", wind_speed=8.0)
    cases = [light, replace(RATED, safety=0.0, hours=8766.0)]
    study = fowtio.fatigue_study(model, SITE, cases=cases, settings=FatigueSettings(as_is=True))
    assert study.criteria["Offset"].case.name == "rated-60deg"
    assert sum(case.hours for case in study.loads.cases) == 8766.0


def test_moorings_that_are_turned_against_the_hull_keep_only_the_rotations(model):
    x, y, z = model.mooring.position.T
    plan = (x + 1j * y) * np.exp(1j * np.radians(20))
    turned = with_lines(model, position=np.column_stack([plan.real, plan.imag, z]))
    assert np.degrees(directions_of(turned, SITE, [RATED]).main) == pytest.approx(20)
    assert degrees(turned) == [80]


def test_given_directions_are_not_completed(model):
    assert not degrees(model, site=None)
    assert not degrees(model, site=replace(SITE, directions=((0.0, 0.5, 0.0), (0.0, 0.5, 1.0))))
    assert not degrees(model, cases=[RATED, replace(RATED, wind_heading=1.0)])
    assert not directions_of(model, SITE, [RATED], "given").are_chosen
    assert directions_of(model, None, [RATED], "worst").further == pytest.approx([np.pi / 3])


def test_the_current_of_the_deck_turns_with_the_wind(model):
    in_current = replace(model, current=fowtio.Current(sub_surface=1.0))
    repeat = directions_of(in_current, SITE, [RATED]).repeated(RATED, 1.0)
    assert (repeat.wind_heading, repeat.current.sub_surface_heading) == pytest.approx((1.0, 1.0))


@pytest.mark.slow
def test_the_verdict_has_the_largest_offset_of_all_directions(model):
    settings = FatigueSettings(as_is=True)
    study = fowtio.fatigue_study(model, SITE, cases=[RATED], settings=settings)
    headings = np.radians(np.arange(0.0, 121.0, 15.0))
    all_round = [
        replace(RATED, name=str(k), wind_heading=heading, sea=replace(SEA, heading=heading))
        for k, heading in enumerate(headings.tolist())
    ]
    expected = fowtio.fatigue_study(model, cases=all_round, settings=settings).criteria
    assert study.criteria["Offset"].case.name == "rated-60deg"
    for name in ("Offset", "Line tension"):  # the torque of the rotor disturbs the symmetry
        assert study.criteria[name].value == pytest.approx(expected[name].value, rel=0.01)
    anchors = [anchor.tension for anchor in study.moorings.anchors]
    assert anchors == 3 * [max(anchors)]


def test_an_oblong_hull_keeps_only_its_own_planes_of_symmetry(model):
    added_mass = model.hydro.added_mass * np.diag([1.0, 1.5, 1.0, 1.0, 1.0, 1.0])
    oblong = replace(model, hydro=replace(model.hydro, added_mass=added_mass))
    assert degrees(oblong) == [60, 120, 180]
