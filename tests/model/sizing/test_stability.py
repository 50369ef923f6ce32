"""Righting moments and the seat of the tower, against closed forms."""

from dataclasses import replace

import numpy as np
import pytest
from scipy.integrate import quad
from scipy.optimize import brentq

from fowtio_model.sizing import families
from fowtio_model.sizing.joined_hull import JoinedHull
from fowtio_model.sizing.members import MemberLayout
from fowtio_model.sizing.stability import intact_stability, righting_levers
from fowtio_model.sizing.tanks import TankLayout

LENGTH, WIDTH, DRAFT = 90.0, 40.0, 6.0  # with as much freeboard, the deck edge is immersed at 17°
VOLUME = LENGTH * WIDTH * DRAFT
CENTRE_HEIGHT = 8.0
BOX = families.barge(LENGTH, WIDTH, DRAFT, freeboard=DRAFT)


def box_lever(heel):
    """The wall-sided formula. Beyond the deck edge, it holds for the box that lies on its side."""

    def about_centre(width, draft, angle):
        return np.sin(angle) * (width**2 / (12 * draft) * (1 + np.tan(angle) ** 2 / 2) - draft / 2)

    if np.tan(heel) < 2 * DRAFT / WIDTH:
        return about_centre(WIDTH, DRAFT, heel) - CENTRE_HEIGHT * np.sin(heel)
    return -about_centre(2 * DRAFT, WIDTH / 2, np.pi / 2 - heel) - CENTRE_HEIGHT * np.sin(heel)


def overlapping_halves():
    def half(name, first, last):
        return MemberLayout(
            name=name,
            joints=np.array([[first, 0.0, 0.0], [last, 0.0, 0.0]]),
            stations=np.array([0.0, 1.0]),
            size=np.array([[WIDTH, 2 * DRAFT]] * 2),
            wall=np.full(2, 0.02),
            rectangular=True,
        )

    halves = half("aft", -LENGTH / 2, 10.0), half("fore", -10.0, LENGTH / 2)
    return JoinedHull.of(halves, fairleads=np.zeros((0, 3)))


@pytest.mark.parametrize("hull", [lambda: BOX, overlapping_halves], ids=["barge", "members"])
def test_a_box_has_its_closed_form_before_and_after_the_deck_edge_is_immersed(hull):
    heel = np.radians([2.0, 10.0, 16.0, 18.0, 30.0, 60.0, 85.0])
    centre = np.array([0.0, 0.0, CENTRE_HEIGHT])
    (levers,) = righting_levers(hull().surface(12), VOLUME, centre, np.radians([90.0]), heel)
    # The waterline is iterated to 1e-6 of the volume.
    assert levers == pytest.approx([box_lever(angle) for angle in heel], rel=1e-4)


def test_the_area_ratio_of_a_box_is_that_about_its_long_axis():
    wind_lever = 1.5
    found = intact_stability(
        BOX, volume=VOLUME, weight=1e8, centre_height=CENTRE_HEIGHT, wind_moment=1e8 * wind_lever
    )
    limit = brentq(lambda heel: box_lever(heel) - wind_lever * np.cos(heel), 0.4, 1.5)
    ratio = quad(box_lever, 0, limit)[0] / (wind_lever * np.sin(limit))
    assert (np.degrees(found.direction), found.required_ratio) == (90, 1.4)
    # The curves are interpolated between angles 2° apart.
    assert (found.limit_angle, found.area_ratio) == pytest.approx((limit, ratio), rel=3e-3)


def test_a_wind_that_capsizes_the_hull_gives_a_ratio_below_one():
    found = intact_stability(BOX, volume=VOLUME, weight=1.0, centre_height=8.0, wind_moment=9.0)
    assert 0 < found.area_ratio < 1


def box_with_water(compartment_size, fill):
    """Return the box with a tank of 30 m in its middle, and the water in that tank."""
    tank = TankLayout(span=(1 / 3, 2 / 3), density=1025.0, compartment_size=compartment_size)
    box = MemberLayout(
        name="box",
        joints=np.array([[-LENGTH / 2, 0.0, 0.0], [LENGTH / 2, 0.0, 0.0]]),
        stations=np.array([0.0, 1.0]),
        size=np.array([[WIDTH, 2 * DRAFT]] * 2),
        wall=np.full(2, 1e-4),
        rectangular=True,
        tanks=(tank,),
    )
    hull = JoinedHull.of([box], fairleads=np.zeros((0, 3)))
    return hull, hull.filled(fill * 1025.0 * 30.0 * WIDTH * 2 * DRAFT, np.zeros(2))


def test_a_slack_rectangular_tank_reduces_the_righting_moment_by_its_closed_form():
    hull, ballast = box_with_water(compartment_size=100.0, fill=0.4)
    weight = 1025.0 * 9.80665 * VOLUME
    found = intact_stability(
        hull,
        volume=VOLUME,
        weight=weight,
        centre_height=2.0,
        wind_moment=weight,
        slack=ballast.slack,
    )
    # The wall-sided formula holds for hull and tank, until the tank's floor falls dry at 13.5°.
    heel = found.heel[1:7]
    wall_sided = 1 + np.tan(heel) ** 2 / 2
    radius = (LENGTH - 30.0) * WIDTH**3 / 12 / VOLUME
    lever = np.sin(heel) * (radius * wall_sided - DRAFT / 2 - 2.0)
    assert found.righting[1:7] == pytest.approx(weight * lever, rel=1e-3)  # for the soundings
    stiffness = np.diag(ballast.free_surface_stiffness(1.0))[3:5]
    assert stiffness == pytest.approx(
        [-1025 * 30 * WIDTH**3 / 12, -1025 * WIDTH * 30**3 / 12], 1e-3
    )


def test_compartments_are_filled_one_after_the_other():
    _, ballast = box_with_water(compartment_size=10.0, fill=0.4)
    fills = sorted(part.mass / part.capacity for part in ballast.compartments)
    # Of 3 by 4 compartments, two are filled, and then four that mirror each other.
    assert fills == pytest.approx([0.0] * 6 + [0.7] * 4 + [1.0] * 2, abs=0.01)
    assert np.diag(ballast.free_surface_stiffness(1.0))[3] == pytest.approx(-4 * 1025e4 / 12, 1e-3)


def test_the_areas_end_where_an_opening_is_immersed():
    opening = np.array([[0.0, -WIDTH / 2, 3.0]])
    found = intact_stability(
        BOX,
        volume=VOLUME,
        weight=1.0,
        centre_height=CENTRE_HEIGHT,
        wind_moment=1.5,
        openings=opening,
    )
    limit = np.arctan(3.0 / (WIDTH / 2))  # a wall-sided hull heels about its centre line
    ratio = quad(box_lever, 0, limit)[0] / (1.5 * np.sin(limit))
    assert np.degrees(found.direction) == pytest.approx(270)
    # The curves are interpolated between angles 2° apart.
    assert (found.heel[-1], found.area_ratio) == pytest.approx((limit, ratio), rel=3e-3)


@pytest.mark.parametrize(("diameter", "deck"), [(1.0, 4.0), (6.0, 4.0), (10.0, 20.0)])
def test_a_post_on_a_column_does_not_raise_its_deck(diameter, deck):
    members = (
        families.cylinder("column", -20.0, 4.0, 13.0),
        families.cylinder("top", 4.0, 20.0, diameter),
    )
    assert replace(BOX, members=members).deck_points.tolist() == [[0, 0, deck]]


def test_a_cone_on_a_column_does_not_raise_its_deck():
    cone = replace(families.cylinder("cone", 4.0, 20.0, 13.0), end_diameter=5.0)
    members = families.cylinder("column", -20.0, 4.0, 13.0), cone
    assert replace(BOX, members=members).deck_points.tolist() == [[0, 0, 4]]


def test_a_round_barge_has_its_air_gap_at_the_rim():
    points = replace(BOX, members=(families.cylinder("barge", -7.0, 6.0, 44.0),)).deck_points
    assert np.hypot(*points[:, :2].T) == pytest.approx([22.0] * 8)


def test_a_deck_box_has_its_air_gap_at_its_underside():
    column = families.cylinder("column", -20.0, 15.0, 13.0)
    ends = {"start": np.array([0.0, 0.0, 11.0]), "end": np.array([40.0, 0.0, 11.0])}
    box = replace(column, sides=(10.0, 4.0), **ends).resized(np.array([[10.0, 4.0]] * 2))
    assert sorted(replace(BOX, members=(column, box)).deck_points[:, 2]) == [9, 9, 9, 9, 15]


@pytest.mark.parametrize("hull", [families.oc4(), families.barge(40.0, 40.0, 5.0, moonpool=16.0)])
def test_the_first_lever_is_that_of_the_metacentric_height(hull):
    heel, centre = np.radians([0.5]), np.array([*hull.centre_of_buoyancy[:2], -2.0])
    ((lever,),) = righting_levers(hull.surface(12), hull.volume, centre, np.zeros(1), heel)
    metacentre = hull.centre_of_buoyancy[2] + hull.waterplane[0, 0] / hull.volume
    # Circles are polygons of 12 corners.
    assert lever == pytest.approx((metacentre + 2.0) * np.sin(heel[0]), rel=2e-3)


def test_the_tower_is_as_wide_as_the_member_below_it():
    oc4 = families.oc4()
    assert oc4.seat_width(np.array([0.0, 0.0, 10.0])) == 6.5  # NREL/TP-5000-60601
    assert oc4.seat_width(np.array([1.0, 0.0, 10.0])) == 4.5
    assert oc4.seat_width(oc4.deck_points[np.argmax(oc4.deck_points[:, 2])]) == pytest.approx(12)
    assert BOX.seat_width(np.array([0.0, 5.0, 10.0])) == WIDTH - 10.0


def test_the_air_gap_points_lie_on_top_of_a_column_of_several_segments():
    lowest = families.cylinder("column", -20.0, 2.0, 10.0)
    step = np.array([0.0, 0.0, 3.0])
    above = [
        replace(lowest, start=lowest.end + k * step, end=lowest.end + (k + 1) * step)
        for k in range(3)
    ]
    hull = replace(BOX, members=(lowest, *above))
    assert hull.deck_points.tolist() == [(lowest.end + 3 * step).tolist()]


def test_leaning_and_overlapping_columns_have_air_gap_points_but_braces_have_none():
    column = families.cylinder("column", -20.0, 3.0, 10.0)
    upper = families.cylinder("upper", 2.0, 15.0, 10.0)
    leaning = replace(column, start=np.array([30.0, 0, -20]), end=np.array([40.0, 0, 12]))
    brace = replace(leaning, end=np.array([5.0, 0, 9]), diameter=1.5)
    hull = replace(BOX, members=(column, upper, leaning, brace))
    assert hull.deck_points.tolist() == [[0, 0, 15], [40, 0, 12]]


def test_a_barge_of_horizontal_boxes_has_air_gap_points_at_the_corners_of_its_deck():
    points = overlapping_halves().deck_points
    assert (points[:, 2] == DRAFT).all()
    assert np.abs(points).max(axis=0).tolist() == [LENGTH / 2, WIDTH / 2, DRAFT]


def test_a_hull_that_is_unstable_upright_has_no_area_ratio():
    hull = families.barge(40.0, 40.0, 15.0, freeboard=18.0)
    metacentre = 40.0**2 / (12 * 15.0) - 7.5
    found = intact_stability(
        hull, volume=hull.volume, weight=2.4e8, centre_height=metacentre + 0.1, wind_moment=7e7
    )
    assert found.area_ratio == 0
