"""The assumed bulkheads of ballast tanks, against closed forms and stated bulkheads."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.sizing import families
from fowtio_model.sizing.cost import cost_items
from fowtio_model.sizing.joined_hull import JoinedHull
from fowtio_model.sizing.members import MemberLayout
from fowtio_model.sizing.tanks import TankLayout

WALL, STEEL = 0.014, 7850.0
WATER = TankLayout(density=1025.0)


def pontoon(length, width, tank=WATER, azimuth=0.0, **values):
    """Return a box of 5 m height whose centre lies 10 m below the origin."""
    end = length / 2 * np.array([np.cos(azimuth), np.sin(azimuth), 0.0])
    layout = MemberLayout(
        name="pontoon",
        joints=np.array([-end, end]) - [0.0, 0.0, 10.0],
        stations=np.array([0.0, 1.0]),
        size=np.array([[width, 5.0]] * 2),
        wall=np.full(2, WALL),
        rectangular=True,
        tanks=(tank,),
        **values,
    )
    return JoinedHull.of([layout], fairleads=np.zeros((0, 3)))


def test_the_bulkheads_of_a_pontoon_are_rectangular_plates():
    hull = pontoon(45.0, 8.0)
    length, width, height = np.array([45.0, 8.0, 5.0]) - 2 * WALL
    mass = STEEL * WALL * width * height
    bulkheads = sorted(hull.bulkheads, key=lambda moments: moments[0, 3])
    for moments, x in zip(bulkheads, (-length / 6, length / 6), strict=True):
        centre = np.array([x, 0.0, -10.0, 1.0])
        expected = np.outer(centre, centre) + np.diag([0.0, width**2, height**2, 0.0]) / 12
        assert moments / mass == pytest.approx(expected, abs=1e-5)
    bare = pontoon(45.0, 8.0, replace(WATER, bulkhead_wall=0.0))
    assert bare.bulkheads.shape == (0, 4, 4)
    assert hull.lightship - bare.lightship == pytest.approx(sum(bulkheads), abs=1e-3)


@pytest.mark.parametrize("azimuth", [0.0, 0.7])
def test_a_wide_tank_has_bulkheads_in_both_directions(azimuth):
    hull = pontoon(45.0, 20.0, replace(WATER, bulkhead_wall=0.012), azimuth)
    length, width, height = np.array([45.0, 20.0, 5.0]) - 2 * WALL
    assert len(hull.bulkheads) == 2 * 2 + 3
    expected = STEEL * 0.012 * height * (2 * width + length)
    assert hull.bulkheads[:, 3, 3].sum() == pytest.approx(expected, rel=1e-6)


@pytest.mark.parametrize("azimuth", [0.0, np.pi])
def test_a_stated_bulkhead_replaces_the_assumed_one(azimuth):
    stated = pontoon(30.0, 8.0, azimuth=azimuth, bulkheads=((0.5, WALL),))
    assert not len(stated.bulkheads)
    assert stated.steel_mass == pytest.approx(pontoon(30.0, 8.0).steel_mass, rel=1e-6)


def test_bulkheads_are_priced_and_solid_ballast_has_none():
    solid = families.barge(40.0, 28.0, 4.0, freeboard=6.0)
    water = replace(solid, ballast_density=1025.0)
    wall = solid.members[0].wall
    length, width, height = np.array([40.0, 28.0, 10.0]) - 2 * wall
    added = STEEL * 0.015 * height * (2 * width + length)
    assert not len(solid.bulkheads)
    assert water.steel_mass - solid.steel_mass == pytest.approx(added, rel=1e-6)
    steel = cost_items(water.plating, ballast=0.0, lines={}, anchor_mass=0.0)[0]
    assert steel.quantity == pytest.approx(water.steel_mass)
