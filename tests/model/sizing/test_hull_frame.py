"""The frame of a hull of members, against beam theory and the hull's own mass."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.hull.stress import stress_channels, stressed_ends
from fowtio_model.sizing import families
from fowtio_model.sizing.frame import hull_with_frame
from fowtio_model.sizing.joined_hull import JoinedHull
from fowtio_model.sizing.members import MemberLayout
from fowtio_model.sizing.tanks import TankLayout
from fowtio_model.sizing.walls import least_wall, wall_checks

E, G = 210e9, 80.8e9
WATER = (TankLayout(density=1025.0),)


def member(name, start, end, size, wall=0.03, **values):
    return MemberLayout(
        name=name,
        joints=np.array([start, end], dtype=float),
        stations=np.array([0.0, 1.0]),
        size=np.ones((2, 2)) * size,
        wall=np.full(2, wall),
        rectangular=np.ndim(size) > 0,
        **values,
    )


def framed(layouts, base, ballast=0.0, **values):
    """Return a hull, its platform with a share of the tanks' capacity, and its frame."""
    hull = JoinedHull.of(layouts, fairleads=np.zeros((0, 3)), **values)
    mass = hull.steel_mass + ballast * sum(tank.capacity for tank in hull.tanks)
    platform, *_ = hull.ballasted(mass, hull.lightship[3, :2] * mass / hull.steel_mass)
    return hull, platform, hull_with_frame(hull, platform, np.array(base, dtype=float))


def flexibility(frame, point, direction):
    """Return the displacement of a point per force, while the tower base is held."""
    motion = frame.mesh.unit.at(point)[0, direction]
    return motion @ np.linalg.solve(frame.mesh.stiffness, motion)


@pytest.mark.parametrize(("rotation", "upright_side"), [(0.0, 5.0), (np.pi / 2, 3.0)])
def test_a_girder_is_a_cantilever_from_the_face_of_its_column(rotation, upright_side):
    column = member("column", (0, 0, -10), (0, 0, 5), 10.0, tanks=WATER)
    girder = member("girder", (0, 0, 0), (0, 45, 0), (3.0, 5.0), rotation=rotation)
    _, _, elastic = framed([girder, column], base=(0, 0, 0))
    width, height, length = 8.0 - upright_side, upright_side, 40.0
    moment = (width * height**3 - (width - 0.06) * (height - 0.06) ** 3) / 12
    webs = 2 * 0.03 * height
    expected = length**3 / (3 * E * moment) + length / (G * webs)
    assert flexibility(elastic.frame, (0, 45, 0), 2) == pytest.approx(expected, rel=0.01)

    # The largest stress of a box under a moment is M / W, at its corners and along one side.
    loads, names, factors = stress_channels(elastic.frame)
    root = next(end for end in stressed_ends(elastic.frame) if end.beam.member == "girder")
    rows = [k for k, name in enumerate(names) if name.startswith(root.name)]
    bending = f"{root.name}MK{'y' if rotation else 'x'}e"
    per_moment = factors[rows, [load.name for load in loads].index(bending)]
    assert np.sort(per_moment)[-3:] == pytest.approx([height / 2 / moment] * 3)


def _random_hull(rng):
    """Return columns with plates, pontoons that miss their axes, and a deck that lies on them."""
    count, radius = rng.integers(3, 6), rng.uniform(25, 45)
    diameter, draft, beside = rng.uniform(8, 16), rng.uniform(12, 25), rng.uniform(0, 3)
    turn = 2 * np.pi / count
    corner = (radius - beside) * np.array([np.cos(turn), np.sin(turn)])
    parts = [
        member("column", (radius, 0, -draft), (radius, 0, 10), diameter, tanks=WATER),
        member("plate", (radius, 0, -draft - 0.3), (radius, 0, -draft), 1.6 * diameter),
        member(
            "pontoon", (radius - beside, 0, 3 - draft), (*corner, 3 - draft), (6, 4), tanks=WATER
        ),
        member("deck", (0, 0, 11.5), (radius, 0, 11.5), (4.0, 3.0), outfitting=1.2),
        member("brace", (radius, 0, -5), (radius / 4, 0, 11.5), rng.uniform(1, 2.5)),
    ]
    return [p.turned(k * turn, f"{p.name} {k + 1}") for p in parts for k in range(count)]


@pytest.mark.parametrize("seed", [1, *(pytest.param(k, marks=pytest.mark.slow) for k in (2, 3, 4))])
def test_any_members_hold_together_and_have_the_mass_of_the_platform(seed):
    rng = np.random.default_rng(seed)
    winch = 5e4 * np.outer([9.0, 0.0, 13.0, 1.0], [9.0, 0.0, 13.0, 1.0])
    layouts, share = _random_hull(rng), rng.uniform(0.1, 0.8)
    _, platform, elastic = framed(layouts, (0, 0, 13), share, outfit=winch[None])
    assert np.linalg.eigvalsh(elastic.frame.mesh.stiffness).min() > 0
    found = elastic.body
    assert found.mass == pytest.approx(platform.mass, rel=1e-9)
    assert found.centre == pytest.approx(platform.centre, abs=1e-6)
    assert found.inertia == pytest.approx(platform.inertia, abs=1e-6 * platform.inertia.max())
    # Each mass stays near its joint, so the last correction has hardly moved it.
    assert max(np.linalg.norm(body.centre - joint) for joint, body in elastic.masses) < 16


def test_the_ballast_of_a_long_tank_is_spread_along_it():
    sand = (TankLayout(density=2000.0),)
    hull, _, elastic = framed(
        [member("tank", (-50, 0, -5), (50, 0, -5), 5.0, tanks=sand)], (0, 0, -5), ballast=1.0
    )
    inner = [body.mass for joint, body in elastic.masses if abs(joint[0]) < 49]
    assert inner == pytest.approx([hull.tanks[0].capacity / 10] * 9, rel=0.002)


def test_the_ballast_of_a_wide_pontoon_has_the_moment_of_a_uniform_load():
    """The masses beyond the root of a cantilever give w L² / 2."""
    layouts = [member("pontoon", (0, 0, -5), (40, 0, -5), (12.0, 7.0), tanks=WATER)]
    hull, _, elastic = framed(layouts, (0, 0, -5), ballast=1.0)
    _, _, empty = framed(layouts, (0, 0, -5))
    full, of_plates = (
        sum(body.mass * body.centre[0] for joint, body in frame.masses if joint[0] > 0)
        for frame in (elastic, empty)
    )
    assert full - of_plates == pytest.approx(hull.tanks[0].capacity * 40 / 2, rel=0.01)


@pytest.mark.parametrize("is_reversed", [False, True])
def test_a_tapered_wall_is_judged_where_it_is_thin(is_reversed):
    order = slice(None, None, -1 if is_reversed else 1)
    column = member("column", *[(0, 0, -20), (0, 0, 10)][order], 10.0, tanks=WATER)
    hull, _, elastic = framed([replace(column, wall=np.array([0.02, 0.08])[order])], (0, 0, 10))
    for beam in elastic.frame.beams:
        walls = np.interp(elastic.frame.joints[list(beam.joints), 2], [-20, 10], [0.02, 0.08])
        assert [end.wall for end in beam.ends] == pytest.approx(walls)

    thin, _, _ = framed([replace(column, wall=np.full(2, 0.02))], (0, 0, 10))
    ((tapered,), (uniform,)) = (wall_checks(h, 1025 * 9.81, 300e6) for h in (hull, thin))
    assert tapered.utilisation == pytest.approx(uniform.utilisation)


@pytest.mark.parametrize("density", [1025.0, 2400.0])
def test_the_ballast_of_a_standard_hull_lies_in_its_tanks(density):
    hull = replace(families.oc4(), ballast_density=density)
    platform, ballast, _ = hull.ballasted(13.473e6, np.zeros(2))
    masses = hull_with_frame(hull, platform, np.array([0.0, 0.0, 10.0])).masses
    submerged = sum(body.mass for joint, body in masses if joint[2] < 0)
    assert ballast.moments[3, 3] < submerged < 1.2 * ballast.moments[3, 3]  # with the end plates
    assert max(np.linalg.norm(body.centre - joint) for joint, body in masses) < 8


def test_a_stated_inertia_is_kept_unless_the_walls_exceed_it():
    layouts = [member("spar", (0, 0, -60), (0, 0, 10), 10.0, tanks=WATER)]
    hull, platform, _ = framed(layouts, (0, 0, 10), ballast=0.5)
    stated = replace(platform, centre=platform.centre - [0, 0, 2], inertia=1.2 * platform.inertia)
    found = hull_with_frame(hull, stated, np.array([0.0, 0.0, 10.0])).body
    assert found.centre == pytest.approx(stated.centre, abs=1e-6)
    assert found.inertia == pytest.approx(stated.inertia, abs=1e-6 * stated.inertia.max())
    found = hull_with_frame(hull, replace(platform, inertia=platform.inertia / 9), np.zeros(3)).body
    assert found.inertia[0, 0] == pytest.approx(platform.inertia[0, 0], rel=0.01)


def test_concrete_has_no_criteria_of_steel():
    layouts = [member("spar", (0, 0, -60), (0, 0, 10), 12.0, 0.5, density=2500.0, tanks=WATER)]
    hull, _, elastic = framed(layouts, (0, 0, 10), ballast=0.3)
    assert not stressed_ends(elastic.frame)
    assert not wall_checks(hull, 1e4, 3e8)


def test_the_least_wall_of_a_brace_is_that_of_a_long_tube():
    """Timoshenko and Gere, Theory of Elastic Stability, 7.4: p = E / (4 (1 - ν²)) (t / R)³."""
    (brace,) = member("brace", (0, 0, -17), (20, 0, -17), 1.6).segments()
    wall = least_wall(brace, pressure=3.7e5, strength=3e8)
    assert E / (4 * 0.91) * (wall / 0.8) ** 3 == pytest.approx(3.7e5)


def test_the_published_walls_of_oc4_bear_the_water():
    """NREL/TP-5000-60601: 60 mm in the base columns, 30 mm in the main one, 17.5 mm in braces."""
    parts = [
        member("base", (29, 0, -20), (29, 0, -14), 24.0, 0.06),
        member("main", (0, 0, -20), (0, 0, 10), 6.5, 0.03),
        member("brace", (0, 0, -17), (29, 0, -17), 1.6, 0.0175),
    ]
    checks = wall_checks(
        JoinedHull.of(parts, fairleads=np.zeros((0, 3))), 1025 * 9.81, 355e6 / 1.15
    )
    assert all(0.5 < check.utilisation < 1 for check in checks)
