"""Hulls of overlapping members against closed forms, the families and the OC4 deck."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio.analysis.load_case_points import modal_points
from fowtio.design.bem.quick import quick_coefficients
from fowtio.design.floater.from_hull import propose_study
from fowtio.design.floater.hull_moorings import propose_moorings
from fowtio.design.floater.turbine import read_turbine
from fowtio.design.hull.file import read_hull
from fowtio.design.hull.meshes import panel_mesh
from fowtio.design.hull.panels import mesh_hydrostatics
from fowtio.errors import FowtioError
from fowtio.resources import case_folder, template_folder
from fowtio.results.checks import operating_point_alerts
from fowtio.study.building.operating_points import assemble_study
from fowtio.study.hull_file import read_study_hull
from fowtio_model.conventions import move_matrix
from fowtio_model.sizing.families import semisubmersible
from fowtio_model.sizing.joined_hull import JoinedHull
from fowtio_model.sizing.members import MemberLayout
from fowtio_model.sizing.tanks import TankLayout

THREE_COLUMNS = (template_folder("hulls") / "members.toml").read_text(encoding="utf-8")
POLYGON = 2e-4  # a circle has 96 corners, and its intersections differ by this much


def member(name, first, second, size, wall=0.02, **values):
    """Return a uniform member; a pair as its size makes it rectangular."""
    return MemberLayout(
        name=name,
        joints=np.array([first, second], dtype=float),
        stations=np.array([0.0, 1.0]),
        size=np.full((2, 2), size, dtype=float),
        wall=np.full(2, wall),
        rectangular=np.ndim(size) == 1,
        **values,
    )


def hull_of(*members):
    return JoinedHull.of(members, fairleads=np.zeros((0, 3)))


def proposed(tmp_path, text, turbine="iea15mw"):
    (tmp_path / "hull.toml").write_text(text, encoding="utf-8")
    return propose_study(tmp_path / "hull.toml", read_turbine(turbine), 200.0, 2.0)


@pytest.mark.parametrize("degrees", [90, 60, 35])
def test_crossing_cylinders_share_the_solid_of_steinmetz(degrees):
    angle = np.radians(degrees)
    end = 30 * np.array([np.cos(angle), np.sin(angle), 0])
    centre = np.array([0, 0, -10])
    hull = hull_of(
        member("a", (-30, 0, -10), (30, 0, -10), 6), member("b", centre - end, centre + end, 6)
    )
    expected = 2 * 60 * np.pi * 3**2 - 16 / 3 * 3**3 / np.sin(angle)
    assert hull.volume == pytest.approx(expected, rel=POLYGON)


def test_crossing_boxes_have_the_closed_forms_of_a_cross():
    hull = hull_of(
        member("a", (-20, 0, 1), (20, 0, 1), (10, 8)), member("b", (0, -15, 0), (0, 15, 0), (6, 4))
    )
    assert hull.volume == pytest.approx(40 * 10 * 3 + 20 * 6 * 2, rel=1e-5)
    assert hull.centre_of_buoyancy == pytest.approx([0, 0, -(1200 * 1.5 + 240) / 1440], abs=1e-5)
    assert np.diag(hull.waterplane) == pytest.approx(
        [10 * 40**3 / 12 + 20 * 6**3 / 12, 40 * 10**3 / 12 + 6 * (30**3 - 10**3) / 12, 0, 520],
        rel=1e-5,
    )
    assert hull.draft == 3.0


def test_an_inclined_cone_has_the_volume_of_its_frustum_in_either_direction():
    cone = replace(member("a", (0, 0, -40), (12, 9, -20), 1), size=np.array([[8.0] * 2, [4.0] * 2]))
    reverse = replace(cone, joints=cone.joints[::-1], size=cone.size[::-1])
    assert hull_of(cone).volume == pytest.approx(np.pi * 25 / 3 * (16 + 8 + 4), rel=1e-5)
    assert hull_of(reverse).steel == pytest.approx(hull_of(cone).steel)


def test_a_pontoon_ends_on_the_wall_of_a_column_in_either_order():
    column = member("column", (0, 0, -20), (0, 0, 10), (10, 10), wall=0.05)
    tank = TankLayout(density=1000.0, compartment_size=25.0)
    pontoon = member("pontoon", (0, 0, -17), (25, 0, -17), (6, 4), tanks=(tank,))
    column_steel = 100 * 30 - 9.9**2 * 29.9
    pontoon_steel = 24 * 20 - 5.96 * 3.96 * 19.98
    for hull in (hull_of(column, pontoon), hull_of(pontoon, column)):
        assert hull.steel_mass == pytest.approx(7850 * (column_steel + pontoon_steel), rel=1e-5)
        (filled,) = hull.filled(5.96 * 19.98 * 1000.0, np.zeros(2)).tanks
        assert filled.capacity == pytest.approx(1000 * 5.96 * 3.96 * 19.98, rel=1e-5)
        assert filled.level == pytest.approx(-18.98 + 1.0, abs=1e-4)
        assert [m.length for m in hull.exposed_members] == pytest.approx([30, 20], abs=0.03)


def test_a_bulkhead_at_still_water_keeps_the_waterplane():
    hull = hull_of(member("column", (0, 0, -20), (0, 0, 20), 10, bulkheads=((0.5, 0.02),)))
    assert hull.waterplane[3, 3] == pytest.approx(np.pi * 25, rel=1e-5)
    assert hull.waterline_circles == [pytest.approx((0, 0, 5), abs=1e-4)]
    assert mesh_hydrostatics(panel_mesh(hull), 1.0, 1.0)[0][2, 2] == pytest.approx(
        np.pi * 25, rel=1e-5
    )


@pytest.mark.parametrize(
    ("first", "second", "sides"),
    [
        ((0, 0, -6), (0, 0, 4), (30, 40)),
        ((-15, 0, -1), (15, 0, -1), (40, 10)),
        ((0, -20, -1), (0, 20, -1), (30, 10)),
    ],
)
def test_a_barge_has_the_same_drag_and_tank_along_any_axis(first, second, sides):
    tank = TankLayout(density=1000.0)
    hull = hull_of(member("barge", first, second, sides, wall=0.5, tanks=(tank,)))
    assert sum(m.drag_area() for m in hull.wetted) == pytest.approx(2.2 * 40 * 6)
    assert hull.filled(1e6, np.zeros(2)).tanks[0].capacity == pytest.approx(1000 * 29 * 39 * 9)


def test_a_wide_thin_box_is_not_slender():
    plate = member("plate", (-12, 0, -20), (12, 0, -20), (24, 0.2))
    hull = hull_of(
        member("column", (0, 0, -20), (0, 0, 10), 18),
        plate,
        member("brace", (0, 0, -9), (20, 0, -9), 1),
    )
    assert [hull.is_slender(m) for m in hull.members] == [False, False, True]


@pytest.mark.slow
def test_a_thin_heave_plate_has_the_added_mass_of_a_disc():
    """Lamb, Hydrodynamics, section 102: 8/3 ρ a³. The quick meshes are good to a few per cent."""
    hull = hull_of(
        member("plate", (0, 0, -60), (0, 0, -59.9), 20), member("stem", (0, 0, -60), (0, 0, 5), 1.5)
    )
    hydro = quick_coefficients(hull, depth=500.0, density=1000.0, gravity=9.81)
    assert hydro.added_mass_infinite[2, 2] == pytest.approx(8 / 3 * 1e3 * 10**3, rel=0.03)
    assert [m.axial_drag for m in hull.exposed_members] == [9.6, 0.0]


@pytest.mark.ci_cases("False")
@pytest.mark.extended
@pytest.mark.parametrize("of_members", [True, False])
def test_a_sheet_below_a_wide_column_keeps_its_added_mass(of_members):
    """Capytaine gives one such column 4073 t, by its direct method with 2280 panels. A tenth allows
    for the coarse meshes and, in the family, for the other members.
    """
    if of_members:
        sheet = member("plate", (0, 0, -40), (0, 0, -39.96), 24)
        hull, count = hull_of(sheet, member("column", (0, 0, -40), (0, 0, 5), 10)), 1
    else:
        hull, count = semisubmersible(10, 60, 40, plate_ratio=2.4, plate_height=0.04), 3
    hydro = quick_coefficients(hull, depth=500.0, density=1025.0, gravity=9.81)
    assert hydro.added_mass_infinite[2, 2] == pytest.approx(count * 4073e3, rel=0.1)


@pytest.mark.parametrize(
    ("symmetry", "azimuths"),
    [
        ("three-fold xz", (0, 120, 240)),
        ("xz yz", (45, 135, 225, 315)),
        ("xz", (50, 180, -50)),
        ("none", (10, 100, 250)),
    ],
)
def test_the_mesh_has_the_hydrostatics_and_the_symmetry_of_the_union(symmetry, azimuths):
    arm = (
        member("pontoon", (0, 0, -12), (30, 0, -12), (6, 4)),
        member("leg", (28, 0, -13), (36, 0, 8), 7),
    )
    arms = [m.turned(np.radians(a), f"{m.name} {a}") for a in azimuths for m in arm]
    hull = hull_of(member("centre", (0, 0, -14), (0, 0, 10), 10), *arms)
    mesh = panel_mesh(hull, around=24)
    stiffness, volume, centre = mesh_hydrostatics(mesh, 1.0, 1.0)
    assert mesh.symmetry == symmetry
    # Coarser polygons intersect a little differently.
    assert volume == pytest.approx(hull.volume, rel=1e-3)
    assert centre == pytest.approx(hull.centre_of_buoyancy, abs=0.01)
    exact = hull.hydrostatic_stiffness(1.0, 1.0)
    assert stiffness == pytest.approx(exact, abs=2e-3 * np.abs(exact).max())


@pytest.mark.slow
def test_a_spar_as_a_member_equals_the_family(tmp_path):
    tables = "[platform]\nballast_density = 2400.0\n[mooring]\n"
    family = 'kind = "spar"\nprofile = [[3.25, 0], [3.25, -4], [4.7, -12], [4.7, -120]]\n'
    members = (
        'kind = "members"\n[[members]]\nname = "spar"\njoints = [[0, 0, 10], [0, 0, -120]]\n'
        f"stations = [0, {14 / 130}, {22 / 130}, 1]\n"
        'diameter = [6.5, 6.5, 9.4, 9.4]\nballast = "variable"\n'
        "[tower]\njoint = [0, 0, 10]\n"
    )
    lines = "fairleads = [[-4.7, 0, -72]]\nlines = 3\n"
    short, long = (
        proposed(tmp_path, t, "nrel5mw") for t in (family + tables, members + tables + lines)
    )
    assert long.platform.body.mass == pytest.approx(short.platform.body.mass, rel=1e-5)
    # The table of the tank has 24 levels, between which the moments are interpolated.
    assert long.platform.body.centre == pytest.approx(short.platform.body.centre, abs=0.1)
    assert long.platform.body.inertia == pytest.approx(short.platform.body.inertia, rel=0.01)
    assert [c.cost for c in long.cost_items] == pytest.approx(
        [c.cost for c in short.cost_items], rel=5e-3
    )


@pytest.mark.slow
def test_the_ballast_balances_a_turbine_on_any_column(tmp_path):
    """The masses in the columns cancel the moment of the turbine."""
    text = THREE_COLUMNS.replace('joint = "deck"', "joint = {radius = 46, azimuth = 60, z = 15}")
    new = proposed(tmp_path, text)
    turbine, tanks = new.turbine.mass, new.platform.ballast.compartments
    ballast = sum(t.mass * np.array(t.centre) for t in tanks if t.member.startswith("column"))
    tower = turbine.mass * np.array([23 + turbine.forward, 39.837])
    # The pontoons are full, and their overlaps make them unequal by a few tonnes.
    assert ballast == pytest.approx(-tower, abs=0.005 * np.hypot(*tower))
    costs = {item.name: item.cost for item in new.cost_items}
    assert costs["Sea water ballast"] == 0
    assert "Concrete ballast" not in costs


@pytest.mark.extended
def test_the_origin_changes_neither_moorings_nor_coefficients(tmp_path):
    centred = proposed(tmp_path, THREE_COLUMNS)
    shift = np.array([46.0, -7.0, 0.0])
    hull = centred.platform.hull.moved(shift)
    moved = quick_coefficients(hull, **centred.hull.water)
    back = move_matrix(moved.added_mass, shift)
    assert back == pytest.approx(centred.hydro.added_mass, abs=1e-6 * np.abs(back).max())
    # In waves along x, the heave force is delayed by the travel over the shift.
    k = centred.hydro.omega[20:] ** 2 / centred.hydro.gravity  # deep water
    ahead = np.argmin(np.abs(moved.heading))
    expected = centred.hydro.excitation[ahead, 20:, 2] * np.exp(-1j * k * shift[0])
    assert moved.excitation[ahead, 20:, 2] == pytest.approx(expected, rel=1e-3)

    file = centred.hull
    lines = propose_moorings(file, hull, centred.turbine, centred.load, centred.moorings.heading)
    assert lines.mooring.position - shift == pytest.approx(
        centred.moorings.mooring.position, abs=0.01
    )


@pytest.mark.slow
def test_the_deck_of_a_tower_on_a_side_column_floats_upright_with_the_drag_of_its_boxes(tmp_path):
    text = THREE_COLUMNS.replace('joint = "deck"', "joint = {radius = 46, azimuth = 60, z = 15}")
    (tmp_path / "side.toml").write_text(text.replace("[9.0, 5.0]", "[5.0, 9.0]\nrotation = 80"))
    new = fowtio.new_study(tmp_path / "side.toml", tmp_path / "side", turbine="iea15mw", tune=False)
    read = assemble_study(fowtio.load(new.study), speeds=(0.0,))
    offset = read.points[0].mean_offset
    assert abs(offset["heave"]) < 0.08  # at the tower, which 0.1° would move as far
    assert np.degrees(np.hypot(offset["roll"], offset["pitch"])) < 0.1
    assert not [a.code for a in operating_point_alerts(read) if a.severity != "info"]

    def directional(drag):
        """The drag factors of all strips for a flow along their side B, as a tensor."""
        return np.einsum("e,ei,ej->ij", drag.factor * drag.weights[:, 0], drag.across, drag.across)

    assert directional(read.model.drag) == pytest.approx(directional(new.model().drag), abs=1.0)


@pytest.mark.extended
def test_oc4_as_members_has_the_periods_of_its_deck(tmp_path, oc4):
    new = fowtio.new_study(case_folder("oc4_bem") / "members.toml", tmp_path / "oc4", tune=False)
    # The deck of OC4 takes its water ballast as solid, so the free surfaces are left out here too.
    solid = replace(fowtio.build(new.study), additional=None)
    (point,) = modal_points(solid, [0.0]).points
    ours, deck = (
        dict(zip(p.modes.names, p.modes.frequency, strict=True)) for p in (point, oc4.points[0])
    )
    for mode in ("surge", "sway", "heave", "roll", "pitch", "yaw"):
        assert ours[mode] == pytest.approx(deck[mode], rel=0.03)
    assert new.platform.hull.volume == pytest.approx(13_917, rel=5e-4)  # NREL/TP-5000-60601
    assert new.platform.hull.steel_mass == pytest.approx(3.8522e6, rel=0.02)


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        (
            '["keel", "deck"]',
            '["keel", "dek"]',
            "line 13: member 'column': there is no joint 'dek'",
        ),
        ("fairlead = [", "spare = [1, 2, 3]\nfairlead = [", "line 9: joint 'spare' dangles"),
        ('["keel", "deck"]', '["keel", "keel"]', "line 12: member 'column': it has no length"),
        (
            "wall = 0.045",
            "wall = 45",
            "member 'column': its wall of 45 m is thicker than its radius",
        ),
        ("wall = 0.035", "wall = 3", "member 'pontoon': its wall of 3 m is thicker than half"),
        ("wall = 0.035", "wal = 0.035", "member 'pontoon': unknown name wal; did you mean wall"),
        ("sides = [9.0, 5.0]", "", "member 'pontoon': give either diameter or sides"),
        ("diameter = 3.0", "diameter = [3, 2, 1]\nstations = [0, 1]", "3 values for 2 stations"),
        (
            "13.0], {radius = 46.0, azimuth = 60.0, z = 13.0}",
            "33.0], [0, 9, 33]",
            "'deck beam 1' is not attached",
        ),
        (
            "13.0], {radius = 46.0, azimuth = 60.0, z = 13.0}",
            "3.0], [-46, 0, 9]",
            "'deck beam 1' lies wholly inside",
        ),
        ('"deck beam"', '"pontoon"', "two members are named 'pontoon 1'"),
        ("[-54.0, 0.0, -14.0]", "[-74.0, 0.0, -14.0]", "the joint of a fairlead at .* dangles"),
        ('joint = "deck"', "joint = [0, 0, 15]", "the joint of the tower at .* dangles"),
        ('joint = "deck"', "", "the tower has no place"),
        ("lines = 3", "lines = 3\nfairlead_radius = 9", "does not use fairlead_radius"),
        ("lines = 3", "", "fairleads has 1 joints, and lines is missing"),
        (
            '0.035\nballast = "variable"',
            "0.035\nballast = {mass = 4e6}",
            "'pontoon 1': 4000 t of ballast .* do not fit",
        ),
        (
            '0.035\nballast = "variable"',
            "0.035\nballast = {fill = 100, density = 2400}",
            "the floater sinks.*'pontoon 1'",
        ),
        (
            'ballast = "variable"  ',
            "ballast = {span = [0, 0.1]}",
            "do not fit into the tanks of 'column 1'",
        ),
        (
            'ballast = "variable"  ',
            "ballast = [{span = [0, 0.6]}, {span = [0.5, 1]}]",
            "tanks overlap",
        ),
        (
            '0.035\nballast = "variable"',
            "0.035\nballast = {fill = 100, density = 1500}",
            "cannot trim .* azimuth 0 deg.*'column 1' is empty",
        ),
        ("wall = 0.045", "wall = 0.5", "the floater sinks: steel and turbine exceed"),
        (
            'joint = "deck"',
            'joint = "deck"\nheight = [15, 900]\ndiameter = 10\nwall = 0.001',
            "would capsize",
        ),
        (
            'joint = "deck"',
            'joint = "deck"\nheight = [0, 130]\ndiameter = 10\nwall = 0.05',
            "begins at 0 m, but its joint",
        ),
        (
            'joint = "deck"',
            'joint = "deck"\nheight = [15, 99]\ndiameter = 10\nwall = 0.05',
            "blades reach .* into the water",
        ),
    ],
)
@pytest.mark.extended
def test_bad_input_names_its_member_or_joint(tmp_path, old, new, words):
    assert old in THREE_COLUMNS
    with pytest.raises(FowtioError, match=words):
        proposed(tmp_path, THREE_COLUMNS.replace(old, new))


def test_further_masses_are_added_with_their_copies(tmp_path):
    equipment = '[[masses]]\njoint = "deck"\nmass = 1e5\ncopies = 3\n'
    moments = []
    for text in (THREE_COLUMNS, THREE_COLUMNS.replace("[tower]", f"{equipment}[tower]")):
        (tmp_path / "hull.toml").write_text(text, encoding="utf-8")
        moments.append(read_hull(tmp_path / "hull.toml").hull.lightship)
    # These are ∫ x² dm, ∫ y² dm, ∫ z² dm and ∫ dm of three masses on a circle of 46 m, 15 m high.
    expected = 3e5 * np.array([46**2 / 2, 46**2 / 2, 15**2, 1])
    assert np.diag(moments[1] - moments[0]) == pytest.approx(expected)


@pytest.mark.extended
def test_the_drawing_of_a_union_encloses_its_volume():
    path = template_folder("hulls") / "members.toml"
    a, b, c, d = np.moveaxis(
        read_study_hull(path, read_turbine("nrel5mw").structure).panels(), 1, 0
    )
    volume = np.sum(a * (np.cross(b, c) + np.cross(c, d))) / 6
    columns = 3 * np.pi * 8**2 * 35
    between = 46 * np.sqrt(3) - 16  # the length of pontoons and beams between the walls
    expected = columns + 3 * between * (9 * 5 + np.pi * 1.5**2)
    # A circle has 24 corners, and the curved walls lengthen the pontoons by 1.4 %.
    assert volume == pytest.approx(expected, rel=0.01)
