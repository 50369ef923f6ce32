"""Hulls against the published OC4 platform and closed forms."""

from dataclasses import replace

import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from fowtio_model.hydro.strip.drag import drag_members
from fowtio_model.mooring.system import mooring_state
from fowtio_model.sizing import families
from fowtio_model.sizing.families import semisubmersible
from fowtio_model.sizing.floater import float_hull
from fowtio_model.sizing.hull import Hull, Member, morison_members
from fowtio_model.sizing.lines import (
    LineType,
    length_for_stiffness,
    spread_mooring,
    state_under_thrust,
)
from fowtio_model.turbine.structure.total_mass import TurbineMass
from tests.support.line_samples import catenary

FIVE_MW = TurbineMass(mass=599_718.0, height=70.0)  # NREL/TP-500-47535
# The published structure has no bulkheads in its tanks.
OC4 = replace(families.oc4(), ballast_density=1025.0, bulkhead_wall=0.0)
OC4_LINE = LineType(mass_per_length=113.35, diameter=0.0766, axial_stiffness=7.536e8)
TEN_MW = TurbineMass(mass=1.556e6, height=83.08)


def afloat(hull, turbine=TEN_MW, length=835.35):
    """Return a hull on the mooring lines of OC4."""
    mooring = spread_mooring(hull.fairleads, 837.6, length, line=OC4_LINE, depth=200.0)
    return float_hull(hull, turbine, mooring)


def test_oc4_displaces_its_published_volume():
    # NREL/TP-5000-60601 gives 13,917 m3; the same joints' overlaps are counted a little
    # differently: 0.05 %
    assert OC4.volume == pytest.approx(13_917.0, rel=5e-4)


def test_oc4_hydrostatics_equal_the_wamit_file_in_common_use():
    # marin_semi.hst: C33 380.06 m2, C55 -37,875 m4, braces included; its panels are polygons: 0.2 %
    stiffness = OC4.hydrostatic_stiffness(1.0, 1.0)
    assert stiffness[2, 2] == pytest.approx(380.06, rel=2e-3)
    assert stiffness[4, 4] == pytest.approx(-37_875.0, rel=2e-3)


def test_oc4_masses_are_the_published_ones():
    floating = afloat(OC4, FIVE_MW)
    # 13,473 t with ballast: what the water carries less turbine and lines; volume and pull are
    # known to 0.1 %
    assert floating.body.mass == pytest.approx(13.473e6, rel=2e-3)
    # 3,852 t of steel; bare plates without stiffeners and joints are lighter: 4 %
    assert OC4.steel_mass == pytest.approx(3.8522e6, rel=0.04)
    # inertias 6.827e9 and 1.226e10: ours fill the plates first, OC4 part of plates and columns: 5 %
    assert floating.body.inertia[0, 0] == pytest.approx(6.827e9, rel=0.05)
    assert floating.body.inertia[2, 2] == pytest.approx(1.226e10, rel=0.05)


def test_brace_lengths_and_fairleads_follow_geometry():
    lengths = {m.name.removesuffix(" 1"): float(m.length) for m in OC4.members}
    published = {  # NREL/TP-5000-60601, lengths of pontoons and braces, to the centimetre
        "lower delta pontoons": 26.0,
        "upper delta pontoons": 38.0,
        "lower Y pontoons": 13.62,
        "upper Y pontoons": 19.62,
        "cross braces": 32.04,
    }
    for name, value in published.items():
        assert lengths[name] == pytest.approx(value, abs=0.02), name
    lead = OC4.fairleads
    assert np.hypot(lead[:, 0], lead[:, 1]) == pytest.approx(40.868, abs=1e-3)
    assert lead[:, 2] == pytest.approx(-14.0)


def test_upscaling_gives_the_tabulated_10_mw_platform():
    hull = families.oc4(2.0, central_diameter=8.3)
    central, column, plate, *_, brace = hull.members
    # the thesis's table of dimensions, rounded to the centimetre (it prints 8.48 for 8.485)
    assert float(hull.draft) == pytest.approx(28.30, abs=0.02)
    assert column.diameter == pytest.approx(16.97, abs=0.01)
    assert plate.diameter == pytest.approx(33.94, abs=0.01)
    assert plate.length == pytest.approx(8.48, abs=0.01)
    assert central.end[2] == pytest.approx(14.14, abs=0.01)
    assert column.end[2] == pytest.approx(16.97, abs=0.01)
    assert column.length == pytest.approx(36.77, abs=0.01)
    assert brace.diameter == 1.6
    # total mass 3.846e7 kg there; buoyancy less turbine and lines gives 2 % less or, with the
    # turbine, 2 % more:
    # the table does not say what its total counts
    floating = afloat(replace(hull, ballast_density=2400.0))
    assert floating.body.mass == pytest.approx(3.846e7, rel=0.03)
    # 21.27 m below still water there; concrete at the bottom lies lower, water higher
    water = afloat(replace(hull, ballast_density=1025.0))
    assert floating.body.centre[2] < -21.27 < water.body.centre[2]


@settings(max_examples=60)
@given(st.floats(14, 20), st.floats(30, 45), st.floats(20, 32), st.floats(820, 860))
@pytest.mark.extended
def test_the_draft_is_kept_and_the_stability_is_that_of_the_sum(diameter, radius, draft, length):
    hull = semisubmersible(diameter=diameter, radius=radius, draft=draft)
    f = afloat(hull, length=length)
    weight = 9.80665 * (hull.steel_mass + f.ballast_mass + TEN_MW.mass) + f.mooring_pull
    # identity, rounding only
    assert weight == pytest.approx(1025 * 9.80665 * hull.volume, rel=1e-12)
    # The stiffness of buoyancy and weights, of which the pull of the lines is one, is ρ g V GM.
    weights = -9.80665 * (f.body.mass * f.body.centre[2] + TEN_MW.mass * TEN_MW.height)
    weights -= f.mooring_pull * hull.fairleads[0, 2]
    total = hull.hydrostatic_stiffness(1025, 9.80665)[4, 4] + weights
    assert total == pytest.approx(weight * f.metacentric_height, rel=1e-9)
    area = hull.waterplane[3, 3]
    assert area == pytest.approx(hull.hydrostatic_stiffness(1025, 9.80665)[2, 2] / (1025 * 9.80665))


def test_an_inclined_tube_has_the_moments_of_its_mass_points():
    start, end = np.array([3.0, 1.0, -7.0]), np.array([9.0, 4.0, 2.0])
    tube = Member(name="", start=start, end=end, diameter=1.6, drag=0, wall=0.0175, plated=(0, 0))
    across = np.linalg.svd([end - start])[2][1:]
    angle = (np.arange(40) + 0.5) * np.pi / 20
    ring = np.sqrt((0.8**2 + 0.7825**2) / 2) * np.column_stack([np.cos(angle), np.sin(angle)])
    along = (np.arange(400) + 0.5)[:, None, None] / 400
    points = (start + along * (end - start) + ring @ across).reshape(-1, 3)
    points = np.column_stack([points, np.ones(len(points))])
    mass = 7850 * np.pi * (0.8**2 - 0.7825**2) * np.linalg.norm(end - start)
    steel = Hull(members=(tube,), fairleads=np.zeros((0, 3))).steel[0]
    # The midpoint rule on 400 slices errs by less than 1 / 400².
    assert steel == pytest.approx(mass * points.T @ points / len(points), rel=1e-5)


def test_a_spar_that_is_conical_at_still_water_has_the_volume_of_its_profile():
    hull = families.spar([[3.0, 0.0], [6.0, -12.0], [6.0, -80.0]], freeboard=10.0)
    assert hull.volume == pytest.approx(np.pi * (12 * (9 + 18 + 36) / 3 + 36 * 68))
    assert hull.waterplane[3, 3] == pytest.approx(np.pi * 9)
    assert hull.deck_points.tolist() == [[0.0, 0.0, 10.0]]


def test_ballast_fills_a_barge_around_its_moonpool():
    hull = families.barge(40.0, 30.0, 4.0, moonpool=10.0, wall=0.05)
    level, moments = hull.ballast(2400.0 * 1.5 * (39.9 * 29.9 - 10.1**2))
    assert level == pytest.approx(-4.0 + 1.5)
    assert moments[2, 3] / moments[3, 3] == pytest.approx(-4.0 + 0.75)
    assert moments[0, 0] == pytest.approx(2400.0 * 1.5 * (39.9**3 * 29.9 - 10.1**4) / 12)


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        ({"radius": 15.0}, "overlap"),
        ({"radius": 17.5, "plate_ratio": 2.0}, "central column"),
        ({"draft": 5.0}, "heave plates' height"),
        ({"column_wall": 0.9}, "exceed the displacement"),
        (
            {"radius": 30.0, "diameter": 6.0, "plate_ratio": 1.5, "ballast_density": 9000.0},
            "metacentric height|exceed the displacement",
        ),
        ({"ballast_density": 200.0}, "do not fit"),
    ],
)
def test_what_cannot_float_upright_is_refused_with_the_reason(change, reason):
    values = {"diameter": 14.0, "radius": 35.0, "draft": 24.0} | change
    density = values.pop("ballast_density", 2400.0)
    with pytest.raises(ValueError, match=reason):
        afloat(replace(semisubmersible(**values), ballast_density=density))


def test_line_lengths_of_one_stiffness():
    fairleads = np.array([semisubmersible(d, 40.0, 1.5 * d).fairleads for d in (14.0, 20.0)])
    lines = {"line": OC4_LINE, "depth": 200.0}
    lengths = length_for_stiffness(fairleads, 837.6, 70.8e3, **lines)
    for points, length in zip(fairleads, lengths, strict=True):
        state = mooring_state(spread_mooring(points, 837.6, length, **lines), np.zeros(6))
        assert state.stiffness[0, 0] == pytest.approx(70.8e3, rel=1e-6)  # a micrometre of length
    assert np.isnan(length_for_stiffness(fairleads, 837.6, 1e9, **lines)).all()


def test_drag_members_equal_the_members_of_the_oc4_deck(oc4):
    # the deck of the embedded case has the same coefficients and wet lengths, cut into other strips
    ours, deck = drag_members(morison_members(OC4.members), 1025.0), oc4.points[0].system.drag
    for axial in (0.0, 1.0):
        mine, theirs = (m.factor[m.axial == axial].sum() for m in (ours, deck))
        assert mine == pytest.approx(theirs, rel=5e-3)  # OC4's braces start 0.05 m elsewhere
    first = [np.sum(m.factor * m.position[:, 2] * (m.axial == 0)) for m in (ours, deck)]
    assert first[0] == pytest.approx(first[1], rel=5e-3)


def test_the_wet_part_of_a_hull_ends_at_still_water():
    members = OC4.members
    assert len(members) == 1 + 2 * 3 + 5 * 3
    assert max(m.end[2] for m in OC4.wetted) == pytest.approx(0.0, abs=1e-12)
    assert {m.name for m in members} - {m.name for m in OC4.wetted} == {
        f"upper {kind} pontoons {k}" for kind in ("delta", "Y") for k in (1, 2, 3)
    }
    assert {p.name for p in OC4.plating} == {
        "Side columns",
        "Heave plates",
        "Main column",
        "Braces",
    }


def test_oc4_on_its_lines():
    semi = afloat(OC4, FIVE_MW)
    # NREL/TP-5000-60601: linearised surge stiffness 7.08e4 N/m
    assert semi.at_rest.stiffness[0, 0] == pytest.approx(7.08e4, rel=0.01)
    # OpenFAST v5.0.0 with MAP++ at the equilibrium of the parked turbine (2 mm and 0.08 deg away):
    # 1,107,308 N
    assert semi.at_rest.fairlead_tension == pytest.approx(1.1073e6, rel=2e-3)
    assert semi.body.centre[2] < -10


def test_lines_balance_the_thrust():
    """The upwind line and the two others at 60 degrees from downwind, each as a catenary of its
    own.
    """
    hull = semisubmersible(diameter=15.0, radius=45.0, draft=26.0)
    line = LineType(mass_per_length=230.0, diameter=0.19, axial_stiffness=1e9, seabed_friction=0.0)
    mooring = spread_mooring(hull.fairleads, 800.0, 790.0, line=line, depth=200.0)
    thrust, weight = 1.5e6, float(mooring.weight_per_length[0])
    state = state_under_thrust(mooring, thrust)
    offset = state.offset[0]
    assert offset > 0
    along, across = 740.0 * 0.5 - offset, 740.0 * np.sqrt(0.75)
    reach = np.hypot(along, across)
    slack = catenary(reach, 180.0, 790.0, weight, 1e9).horizontal
    pull = catenary(740.0 + offset, 180.0, 790.0, weight, 1e9).horizontal
    # an identity; both sides iterate to 1e-9 m
    assert pull - 2 * slack * along / reach == pytest.approx(thrust, rel=1e-6)
    assert state.anchor_horizontal[0] == pytest.approx(pull, rel=1e-6)
    assert state_under_thrust(mooring, 0.0).offset[0] == pytest.approx(0.0, abs=1e-4)
    with pytest.raises(ValueError, match="cannot hold 50000 kN"):
        state_under_thrust(mooring, 5e7)
