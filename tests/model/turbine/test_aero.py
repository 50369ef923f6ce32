"""The rotor from its table: derivatives in closed form, hub loads summed over blades, follower
forces by differences, OpenFAST's linearisations.
"""

from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

import fowtio
from fowtio.analysis.load_case_points import steady_case
from fowtio.formats.deck.turbine.elastodyn import read_elastodyn
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.conventions import PLATFORM_DOFS, rotation, skew
from fowtio_model.environment.rotor_wind import rotor_sensitivity
from fowtio_model.turbine.aero.performance import (
    RotorDerivatives,
    RotorFrame,
    RotorPerformance,
    follower_stiffness,
    gyroscopic_matrix,
    hub_sensitivity,
    operating_schedule,
    operating_turbine,
    performance_in_turbulence,
    rotor_derivatives,
    rotor_frame,
    rotor_performance,
    spinning_inertia,
    wind_from_load,
)
from fowtio_model.turbine.structure.matrices import structural_matrices
from fowtio_model.turbine.structure.tower import TOWER_MODES, tower_modes
from tests.support import ROOT
from validation.tools.third_party import SHARED

VALIDATION = ROOT / "validation"
TURBINE = VALIDATION / "oc4_deepcwind" / "linearisation" / "turbine"
G, RADIUS, DENSITY, RPM = 9.80665, 63.0, 1.225, np.pi / 30
CALM = RotorDerivatives(
    wind_speed=10.0,
    rotor_speed=1.0,
    pitch=0.0,
    thrust=0.0,
    torque=0.0,
    thrust_wind=0.0,
    thrust_speed=0.0,
    thrust_pitch=0.0,
    torque_wind=0.0,
    torque_speed=0.0,
    torque_pitch=0.0,
)


def ct(x, p):
    return 0.8 + 0.02 * (x - 8) - 1.5 * p - 0.1 * (x - 8) * p


def cq(x, p):
    return 0.06 - 0.004 * (x - 8) - 0.0008 * (x - 8) ** 2 - 0.2 * p - 0.9 * p**2


@pytest.fixture(scope="module")
def rotor() -> RotorPerformance:
    """Coefficients that are polynomials of third degree at most, which a bicubic spline holds
    exactly.
    """
    x, p = np.linspace(3, 14, 23), np.radians(np.linspace(-5, 25, 31))
    grid = np.meshgrid(x, p, indexing="ij")
    return RotorPerformance(
        pitch=p,
        tip_speed_ratio=x,
        power=x[:, None] * cq(*grid),
        thrust=ct(*grid),
        radius=RADIUS,
        air_density=DENSITY,
    )


@pytest.fixture(scope="module")
def nrel():
    """Structure, with its tower, of the turbine that the linearisations are of."""
    return read_elastodyn(TURBINE / "U11" / "ElastoDyn.dat", G).structure


@pytest.fixture(scope="module")
def linearised():
    """The turbine's matrices from OpenFAST's linearisations, by wind speed."""
    model = assemble_study(
        fowtio.load(VALIDATION / "oc4_deepcwind" / "oc4.fowt"),
        cases=[steady_case(u) for u in (8.0, 11.0, 18.0, 24.0)],
    )
    return {p.wind_speed: p.turbine for p in model.points}


# --- derivatives and operating points -------------------------------------------------------------


@settings(max_examples=50)
@given(st.floats(4.5, 13), st.floats(-0.05, 0.4), st.floats(4, 25))
def test_derivatives_of_a_known_rotor(rotor, ratio, pitch, wind):
    """Chain rule on T = q A Ct(wR/U, pitch) and Q = q A R Cq, the coefficients' derivatives by
    hand.
    """
    speed = ratio * wind / RADIUS
    d = rotor_derivatives(rotor, wind, speed, pitch)
    force = DENSITY * np.pi * RADIUS**2 / 2 * wind**2
    ct_x, ct_p = 0.02 - 0.1 * pitch, -1.5 - 0.1 * (ratio - 8)
    cq_x, cq_p = -0.004 - 0.0016 * (ratio - 8), -0.2 - 1.8 * pitch
    want = {
        "thrust": force * ct(ratio, pitch),
        "torque": force * RADIUS * cq(ratio, pitch),
        "thrust_wind": force / wind * (2 * ct(ratio, pitch) - ratio * ct_x),
        "thrust_speed": force * RADIUS / wind * ct_x,
        "thrust_pitch": force * ct_p,
        "torque_wind": force * RADIUS / wind * (2 * cq(ratio, pitch) - ratio * cq_x),
        "torque_speed": force * RADIUS**2 / wind * cq_x,
        "torque_pitch": force * RADIUS * cq_p,
    }
    for name, value in want.items():
        # rounding of a spline with knots 0.5 and 1 deg apart, against the size of the terms
        scale = force * (RADIUS if name.startswith("torque") else 1.0)
        assert np.isclose(getattr(d, name), value, rtol=1e-9, atol=1e-11 * scale)


def test_the_derivatives_satisfy_euler(rotor):
    """Thrust is homogeneous of degree two in wind and rotor speed together: U dT/dU + Omega
    dT/dOmega = 2 T.
    """
    d = rotor_derivatives(rotor, 12.0, 1.3, 0.1)
    assert np.isclose(12.0 * d.thrust_wind + 1.3 * d.thrust_speed, 2 * d.thrust, rtol=1e-12)
    assert np.isclose(12.0 * d.torque_wind + 1.3 * d.torque_speed, 2 * d.torque, rtol=1e-12)


def test_outside_the_table(rotor):
    with pytest.raises(
        ValueError, match=r"tip speed ratio 31.5 lies outside the rotor table \(3 to 14\)"
    ):
        rotor_derivatives(rotor, 2.0, 1.0, 0.0)
    with pytest.raises(
        ValueError, match=r"blade pitch 30 lies outside the rotor table \(-5 to 25 deg\)"
    ):
        rotor_derivatives(rotor, 10.0, 1.0, np.radians(30))
    with pytest.raises(ValueError, match="must be positive"):
        rotor_derivatives(rotor, 0.0, 1.0, 0.0)


def test_operating_schedule(rotor):
    """Below rated the ratio of the largest power coefficient at fine pitch, above the rated power,
    at its rated speed.
    """
    wind = np.linspace(4, 25, 43)
    rated, top = 5e6, 1.2
    s = operating_schedule(
        rotor, wind, rated_power=rated, rated_speed=top, minimum_speed=0.6, fine_pitch=0.0
    )
    x = np.linspace(3, 14, 200_001)
    best = x[np.argmax(x * cq(x, 0.0))]
    ratio = s.rotor_speed * RADIUS / wind
    free = (s.rotor_speed > 0.6) & (s.rotor_speed < top) & (s.power < 0.999 * rated)
    assert free.sum() > 3
    assert np.allclose(ratio[free], best, atol=0.02)  # the search steps by 11/600
    assert np.allclose(s.pitch[free], 0.0, atol=1e-12)
    full = s.power > 0.999 * rated
    assert full.sum() > 10
    # pitch between steps of 0.0063 deg, linearly
    assert np.allclose(s.power[full], rated, rtol=1e-5)
    assert np.all(np.diff(s.pitch[full]) > 0)
    force = DENSITY * np.pi * RADIUS**2 / 2
    assert np.allclose(s.power, force * wind**3 * ratio * cq(ratio, s.pitch), rtol=1e-9)
    assert np.allclose(s.thrust, force * wind**2 * ct(ratio, s.pitch), rtol=1e-9)
    slow = s.rotor_speed == 0.6
    assert np.all(
        s.power[slow] >= force * wind[slow] ** 3 * ratio[slow] * cq(ratio[slow], 0.0) - 1e-6
    )


def test_a_rotor_that_cannot_be_held(rotor):
    with pytest.raises(ValueError, match="no pitch up to 25 deg holds"):
        operating_schedule(
            replace(rotor, power=np.full_like(rotor.power, 0.4)),
            [20.0],
            rated_power=5e6,
            rated_speed=1.2,
        )


def test_a_table_is_taken_at_its_nearest_wind_speed():
    power = np.arange(2 * 5 * 4, dtype=float).reshape(2, 5, 4)
    table = SimpleNamespace(
        pitch=np.arange(4.0),
        tip_speed_ratio=np.arange(3.0, 8.0),
        wind_speed=[8.0, 12.0],
        power=power,
        thrust=2 * power,
        source="t",
    )
    assert np.array_equal(rotor_performance(table, 60.0, 1.2, 11.0).power, power[1])
    assert np.array_equal(rotor_performance(table, 60.0, 1.2).thrust, 2 * power[0])


# --- hub loads ------------------------------------------------------------------------------------


@settings(max_examples=30)
@given(st.integers(0, 10_000), st.integers(3, 5))
def test_hub_loads_are_those_of_its_blades(seed, blades):
    """Elements of random sensitivity on 3 to 5 blades, any azimuth: their summed force and moment
    for a wind vector and a rotation rate of the hub. The tangential force is as sensitive at every
    radius, which is the assumption made.
    """
    rng = np.random.default_rng(seed)
    tip, wind = 60.0, 11.0
    r = (np.arange(4000) + 0.5) * tip / 4000
    n_a, n_t, p_a = (np.polyval(rng.normal(size=3), r / tip) + 2 for _ in range(3))
    p_t = np.full_like(r, -abs(rng.normal()))
    ds = tip / 4000 * blades
    whole = replace(
        CALM,
        wind_speed=wind,
        thrust_wind=n_a.sum() * ds,
        thrust_speed=(n_t * r).sum() * ds,
        torque_wind=(p_a * r).sum() * ds,
        torque_speed=(p_t * r**2).sum() * ds,
    )
    arm = (n_a * r**2).sum() / (2 * n_a.sum())
    frame = RotorFrame(
        axis=[1.0, 0, 0], hub=np.zeros(3), arm=np.zeros(3), motion=np.vstack([np.eye(3), np.eye(3)])
    )
    by_wind, by_rate = hub_sensitivity(frame, whole, arm, tip)
    w, turn = rng.normal(size=3), rng.normal(size=3)
    force, moment = np.zeros((2, 3))
    for psi in rng.uniform(0, 2 * np.pi) + 2 * np.pi / blades * np.arange(blades):
        e_r = np.array([0.0, -np.sin(psi), np.cos(psi)])
        e_t = np.cross([1.0, 0, 0], e_r)
        axial = w[0] - r * np.cross(turn, e_r)[0]
        tangential = r * (np.cross(turn, e_r) @ e_t) - w @ e_t
        f_n, f_t = n_a * axial + n_t * tangential, p_a * axial + p_t * tangential
        step = tip / 4000
        force += step * (f_n.sum() * np.array([1.0, 0, 0]) + f_t.sum() * e_t)
        moment += step * (
            (r * f_n).sum() * np.cross(e_r, [1.0, 0, 0]) + (r * f_t).sum() * np.cross(e_r, e_t)
        )
    got = by_wind @ w + by_rate @ turn
    # midpoint rule over 4000 elements
    assert np.allclose(got[:3], force, rtol=1e-6, atol=1e-6 * np.abs(force).max())
    assert np.allclose(got[3:], moment, rtol=1e-6, atol=1e-6 * np.abs(moment).max())


def test_gyroscopic_moments_do_no_work(nrel):
    """A spinning wheel that is yawed pushes in pitch: H by unit yaw rate, and the matrix is
    antisymmetric.
    """
    frame = rotor_frame(nrel, (*PLATFORM_DOFS, "tower_fa1", "tower_ss1"), [0] * 6 + [0.3, -0.1])
    matrix = gyroscopic_matrix(frame, 4e7)
    assert np.allclose(matrix, -matrix.T, atol=1e-6)  # rounding of 4e7
    assert np.isclose(matrix[4, 5], 4e7 * frame.axis[0])
    assert np.all(matrix[:3] == 0)


def test_spinning_inertia(nrel):
    """Jonkman 2007: drivetrain 43,784,725 kg m2 with 97 x 97 x 534.116 of the generator.
    ElastoDyn's 17 blade nodes leave 0.2 %.
    """
    assert np.isclose(spinning_inertia(nrel), 43_784_725 - 97**2 * 534.116, rtol=4e-3)


# --- stiffness of forces that turn ----------------------------------------------------------------


def _loads(structure, names, thrust, torque, motion):
    """Return the generalised forces of thrust and torque at a motion, kinematics written out
    without linearising.
    """
    shapes = tower_modes(structure.tower, names)
    q = np.asarray(motion[6:])
    fa = np.array([n.startswith("tower_fa") for n in names])
    turn = np.zeros((3, len(names)))
    coefficients = structure.tower.modes[[TOWER_MODES.index(name) for name in names]]
    top_slope = coefficients @ np.arange(2, 7) / structure.tower.length
    turn[1, fa], turn[0, ~fa] = top_slope[fa], -top_slope[~fa]
    tilt, height = structure.rotor.tilt, structure.tower.top_height

    def hub(q):
        top = np.array([q[fa].sum(), q[~fa].sum(), height - q @ shapes.top_shortening @ q / 2])
        return top + rotation(turn @ q) @ structure.rotor.apex

    axis = rotation(turn @ q) @ [np.cos(tilt), 0.0, np.sin(tilt)]
    step = 1e-5
    moved = np.array(
        [(hub(q + step * e) - hub(q - step * e)) / (2 * step) for e in np.eye(len(q))]
    ).T
    platform = rotation(motion[3:6])
    force = platform @ (thrust * axis)
    moment = platform @ (np.cross(hub(q), thrust * axis) + torque * axis)
    return np.concatenate([force, moment, (thrust * axis) @ moved + torque * axis @ turn])


@pytest.mark.parametrize("bend", [[0.0, 0.0], [0.4, -0.2]])
def test_follower_stiffness_is_the_derivative_of_the_force(nrel, bend):
    names, thrust, torque = ("tower_fa1", "tower_ss1"), 7e5, 4e6
    loads = replace(CALM, thrust=thrust, torque=torque)
    frame = rotor_frame(nrel, (*PLATFORM_DOFS, *names), np.r_[np.zeros(6), bend])
    at = np.concatenate([np.zeros(6), bend])
    assert np.allclose(
        _loads(nrel, names, thrust, torque, at)[:6],
        np.concatenate(
            [thrust * frame.axis, np.cross(frame.hub, thrust * frame.axis) + torque * frame.axis]
        ),
    )
    step = 1e-4
    numeric = -np.array(
        [
            (
                _loads(nrel, names, thrust, torque, at + step * e)
                - _loads(nrel, names, thrust, torque, at - step * e)
            )
            / (2 * step)
            for e in np.eye(8)
        ]
    ).T
    exact = follower_stiffness(tower_modes(nrel.tower, names), frame, loads)
    # rotations of the bent top add as vectors to first order: what is left is the bend's slope
    # (0.02) times the tower's share
    allow = 1e-5 if not any(bend) else 2e-4
    size = np.array([1, 1, 1, 90, 90, 90, 1, 1.0])
    assert np.abs(numeric - exact).max() / np.abs(numeric).max() < allow
    assert np.all(
        np.abs(numeric - exact)
        < 0.02 * np.outer(size, np.ones(8)) * thrust * (1e-3 if not any(bend) else 0.05)
    )
    assert np.isclose(exact[2, 4], thrust * frame.axis[0])
    assert np.isclose(exact[1, 5], -thrust * frame.axis[0])


# --- the turbine at an operating point ------------------------------------------------------------


def test_without_air_and_rotation_it_is_parked(nrel):
    still = replace(CALM, rotor_speed=0.0)
    names = ("tower_fa1", "tower_ss1")
    got, want = (
        operating_turbine(nrel, names, still, gradient_arm=900.0),
        structural_matrices(nrel, names),
    )
    for name in ("mass", "damping", "stiffness"):
        a, b = getattr(got, name), getattr(want, name)
        size = np.sqrt(np.abs(np.outer(np.diag(b), np.diag(b)))).clip(1.0)
        # parked stops at the deflection that the straight tower's stiffness gives, here it is
        # iterated: second order in 0.02 m
        assert np.abs(a - b).max() < 1e-4 * size.max()
    assert np.abs(got.force[6:]).max() < 1e-2


def test_rigid_tower_in_closed_form(nrel):
    """Thrust alone on a level shaft: B = dT/dU g gT with g the hub's surge, and the moment of a
    gradient by the arm.
    """
    level = replace(nrel, rotor=replace(nrel.rotor, tilt=0.0))
    d = replace(CALM, thrust=5e5, thrust_wind=8e4, rotor_speed=0.0)
    t = operating_turbine(level, (), d, gradient_arm=900.0)
    h = level.hub_height
    want = np.zeros((6, 6))
    want[0, 0], want[0, 4], want[4, 0], want[4, 4] = 8e4, 8e4 * h, 8e4 * h, 8e4 * (h**2 + 900.0)
    want[5, 5] = 8e4 * 900.0
    assert np.allclose(t.damping, want, rtol=1e-12, atol=1e-3)
    assert np.allclose(t.wind_force, 8e4 * np.array([1, 0, 0, 0, h, 0]), rtol=1e-12)
    parked = structural_matrices(level, ())
    moment = skew([0.0, 5e5 * h, 0.0])
    assert np.allclose((t.stiffness - parked.stiffness)[3:, 3:], moment, atol=1e-3)
    assert np.allclose((t.force - parked.force)[[0, 4]], [5e5, 5e5 * h], rtol=1e-12)


@pytest.mark.parametrize("speed", [8.0, 11.0, 18.0, 24.0])
@pytest.mark.slow
def test_geometry_against_openfast(nrel, linearised, speed):
    """From four numbers of OpenFAST's linearisation (thrust, torque and their derivatives by wind)
    all others follow, those by rotor speed because thrust and torque are homogeneous of degree two
    in wind and speed.

    Allowed is what a quasi-steady uniform disk leaves out: 2.5 % along the shaft and across it by
    the disk's turning (roll by pitch rate), 3 % where the gradient of the inflow over the disk
    enters (B55, B57, B77), 12 % of it in yaw and pitch by roll; heave by pitch (thrust that turns,
    less the drag of wind along the disk) 10 % of the thrust.
    """
    lin = linearised[speed]
    structure = read_elastodyn(TURBINE / f"U{speed:02.0f}" / "ElastoDyn.dat", G).structure
    c, turns = np.cos(structure.rotor.tilt), lin.rotor_speed
    thrust, torque = lin.force[0] / c, lin.force[3] / c
    by_wind = lin.wind_force[[0, 3]] / c
    d = RotorDerivatives(
        wind_speed=speed,
        rotor_speed=turns,
        pitch=0.0,
        thrust=thrust,
        torque=torque,
        thrust_wind=by_wind[0],
        torque_wind=by_wind[1],
        thrust_speed=(2 * thrust - speed * by_wind[0]) / turns,
        torque_speed=(2 * torque - speed * by_wind[1]) / turns,
        thrust_pitch=0.0,
        torque_pitch=0.0,
    )
    t = operating_turbine(structure, ("tower_fa1",), d)
    surge, heave, roll, pitch, yaw, tower = 0, 2, 3, 4, 5, 6
    for rows, allow in (
        ([(surge, surge), (surge, pitch), (pitch, surge), (surge, tower), (roll, pitch)], 0.025),
        ([(pitch, pitch), (pitch, tower), (tower, tower)], 0.03),
        ([(yaw, yaw), (pitch, roll)], 0.12),
    ):
        for i, j in rows:
            assert abs(t.damping[i, j] / lin.damping[i, j] - 1) < allow, (i, j)
    assert np.allclose(
        t.wind_force[[surge, pitch, tower]], lin.wind_force[[surge, pitch, tower]], rtol=0.025
    )
    assert np.allclose(
        t.stiffness[pitch, [pitch, tower]], lin.stiffness[pitch, [pitch, tower]], rtol=0.02
    )
    assert np.isclose(t.stiffness[tower, tower], lin.stiffness[tower, tower], rtol=1e-3)
    assert abs(t.stiffness[heave, pitch] - lin.stiffness[heave, pitch]) < 0.1 * d.thrust
    # the hub's mean moments are not in a thrust
    assert np.isclose(t.point[tower], lin.point[tower], rtol=0.07)
    assert np.abs(t.mass - lin.mass).max() < 1e-3 * lin.mass[pitch, pitch]


@pytest.mark.slow
def test_gradient_arm_against_openfast(linearised):
    """The moment of a unit gradient over the thrust of a unit wind, from OpenFAST's pitch damping
    beyond that of the hub: 847 to 875 m2; the shape of a well-designed blade's sensitivity gives
    896 to 947, within 9 %.
    """
    for speed, lin in linearised.items():
        b = lin.damping
        found = (b[4, 4] - b[0, 4] * b[4, 0] / b[0, 0]) / b[0, 0]
        assert np.isclose(
            rotor_sensitivity(125.88, 3, lin.rotor_speed, speed).gradient_arm, found, rtol=0.09
        )


@pytest.mark.slow
@pytest.mark.reference("formats")
@pytest.mark.parametrize("speed", [8.0, 11.0, 18.0, 24.0])
def test_a_real_table_against_openfast(linearised, speed):
    """The NREL 5 MW table of the ROSCO toolbox (another blade-element code, other losses) against
    OpenFAST's linearisations: damping, wind force and stiffness within 5 %, thrust within 3 %.
    """
    lin = linearised[speed]
    deck = read_elastodyn(TURBINE / f"U{speed:02.0f}" / "ElastoDyn.dat", G)
    structure = deck.structure
    table = read_rotor_table(SHARED / "formats/rotor_tables" / "Cp_Ct_Cq.NREL5MW.txt")
    performance = rotor_performance(table, structure.rotor.diameter / 2, 1.225)
    d = rotor_derivatives(performance, speed, deck.rotor_speed, deck.blade_pitch)
    t = operating_turbine(structure, ("tower_fa1",), d)
    for i, j in ((0, 0), (0, 4), (4, 0), (4, 4), (0, 6), (4, 6), (6, 6)):
        assert abs(t.damping[i, j] / lin.damping[i, j] - 1) < 0.05, (i, j)
    assert np.allclose(t.wind_force[[0, 3, 4, 6]], lin.wind_force[[0, 3, 4, 6]], rtol=0.05)
    assert np.allclose(t.force[[0, 4]], lin.force[[0, 4]], rtol=0.05)
    assert np.allclose(
        t.stiffness[[4, 4, 6, 6], [4, 6, 4, 6]],
        lin.stiffness[[4, 4, 6, 6], [4, 6, 4, 6]],
        rtol=0.05,
    )


@pytest.mark.reference("formats")
def test_schedule_of_a_real_table():
    """Jonkman 2007, table 7-1 (NREL 5 MW): pitch 8.70, 14.92 and 22.35 deg at 14, 18 and 24 m/s
    with 12.1 rpm and 5.2966 MW on the rotor; the table, of another code, gives them within half a
    degree.
    """
    table = read_rotor_table(SHARED / "formats/rotor_tables" / "Cp_Ct_Cq.NREL5MW.txt")
    s = operating_schedule(
        rotor_performance(table, 62.94, 1.225),
        [8.0, 14.0, 18.0, 24.0],
        rated_power=5.2966e6,
        rated_speed=12.1 * RPM,
        minimum_speed=6.9 * RPM,
        fine_pitch=0.0,
    )
    assert np.allclose(np.degrees(s.pitch), [0.0, 8.70, 14.92, 22.35], atol=0.5)
    assert np.isclose(s.rotor_speed[0] / RPM, 9.156, rtol=0.02)


def test_wind_is_found_from_the_torque():
    ratio, pitch = np.arange(2.0, 15.0, 0.5), np.radians(np.arange(-2.0, 20.0))
    power = 0.48 - 0.012 * (ratio[:, None] - 7.5) ** 2 - 0.5 * pitch**2
    rotor = RotorPerformance(
        pitch=pitch, tip_speed_ratio=ratio, power=power, thrust=power, radius=63.0
    )
    wind, speed, angle = np.array([8.0, 11.0]), np.array([0.95, 1.2]), np.array([0.0, 0.05])
    point = [rotor_derivatives(rotor, *values) for values in zip(wind, speed, angle, strict=True)]
    found = wind_from_load(rotor, speed, angle, [p.torque for p in point])
    np.testing.assert_allclose(found, wind, rtol=1e-9)


def test_turbulence_over_the_disk_adds_the_curvature_of_the_thrust():
    """A constant thrust coefficient: E[(U + u)²] = U² (1 + I²)."""
    ratio, pitch = np.arange(2.0, 15.0, 0.5), np.radians(np.arange(-2.0, 20.0))
    flat = np.full((len(ratio), len(pitch)), 0.7)
    rotor = RotorPerformance(
        pitch=pitch, tip_speed_ratio=ratio, power=flat, thrust=flat, radius=63.0
    )
    gusty = performance_in_turbulence(rotor, 0.15)
    np.testing.assert_allclose(gusty.thrust, 0.7 * (1 + 0.15**2), rtol=1e-12)


def test_the_end_of_the_table_adds_no_mean_load():
    """A coefficient proportional to λ gives a load proportional to U, whose mean is unchanged."""
    ratio, pitch = np.arange(2.0, 15.0, 0.5), np.radians(np.arange(-2.0, 20.0))
    linear = np.outer(0.1 * ratio, np.ones_like(pitch))
    rotor = RotorPerformance(
        pitch=pitch,
        tip_speed_ratio=ratio,
        power=ratio[:, None] * linear,
        thrust=linear,
        radius=63.0,
    )
    gusty = performance_in_turbulence(rotor, 0.15)
    upper = ratio > 4  # no gust reaches the lower end of the table
    np.testing.assert_allclose(gusty.thrust[upper], rotor.thrust[upper], rtol=1e-10)
    np.testing.assert_allclose(gusty.power[upper], rotor.power[upper], rtol=1e-10)
