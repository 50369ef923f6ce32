"""Ropes, slopes, currents, free bodies and cables against closed forms and limiting cases."""

from dataclasses import replace

import numpy as np
import pytest
from scipy.integrate import solve_ivp

from fowtio.study.building.model import with_line_dynamics
from fowtio_model.environment.current import Current
from fowtio_model.mooring.connections import power_cables
from fowtio_model.mooring.coupling import lines_and_shapes, platform_lines
from fowtio_model.mooring.dynamic import at_frequencies, line_response
from fowtio_model.mooring.network import subsystem
from fowtio_model.mooring.rope import StrainCurve, complex_stiffness
from fowtio_model.mooring.seabed import Bathymetry
from fowtio_model.mooring.spans import omitted_tension, solve_spans
from fowtio_model.mooring.system import line_profiles, mooring_state
from fowtio_model.sizing.broken_line import line_failures
from tests.support.dynamic_lines import catenary, moorings, narrow_sea

REST = np.zeros(6)
NEUTRAL = {"mass": 1025 * np.pi / 4 * 0.1**2, "diameter": 0.1, "stiffness": 1e8}


def with_dynamics(system, **values):
    arrays = {name: np.array(value, dtype=float) for name, value in values.items()}
    return replace(system, dynamics=replace(system.dynamics, **arrays))


def slope(gradient, depth=200.0):
    x = np.array([-2000.0, 2000.0])
    return Bathymetry(x=x, y=np.zeros(1), depth=(depth - gradient * x)[None])


def two_parts(first=500.0, start=-150.0, anchor=-200.0):
    points = {"a": ("fixed", (-837.6, 0, anchor)), "b": ("vessel", (-40.868, 0, -14))}
    points["c"] = "connect", (first - 830, 0, start)
    return moorings(
        points, [("c", "a", first), ("c", "b", 835.35 - first)], depth=200.0, in_waves=True
    )


def assert_exact_stiffness(system, offset):
    """Central differences over 1 mm and 10 µrad agree to a few parts in 10⁵."""
    steps = np.diag([1e-3] * 3 + [1e-5] * 3)
    ahead, behind = mooring_state(system, offset + np.stack([steps, -steps])).force
    wanted, found = (behind - ahead).T / np.diag(steps) / 2, mooring_state(system, offset).stiffness
    size = np.sqrt(np.abs(np.outer(np.diag(wanted), np.diag(wanted))))
    assert np.all(np.abs(found - wanted) <= 2e-3 * size + 1.0)


def test_load_dependent_rope_in_time():
    """The nonlinear pairs of spring and dashpot, in a small harmonic strain about 1 MN."""
    static, base, slope, fast, slow, omega, mean = 6e7, 8e7, 40.0, 2e7, 1e9, 0.3, 1e6

    def rates(t, y):  # of the load in the slow spring
        dynamic = base + slope * y[0]
        strain = mean / static + 1e-5 * np.sin(omega * t)
        first = strain - y[0] * (1 / static - 1 / dynamic)
        rate = (dynamic * first + fast * 1e-5 * omega * np.cos(omega * t) - y[0]) / (fast + slow)
        return rate / (1 / static - base / dynamic**2), y[0] + slow * rate

    time = np.linspace(10, 11, 64, endpoint=False) * 2 * np.pi / omega
    found = solve_ivp(lambda t, y: [rates(t, y)[0]], (0, time[-1]), [mean], t_eval=time, rtol=1e-10)
    wanted = 2j * np.mean(rates(time, found.y)[1] * np.exp(-1j * omega * time)) / 1e-5
    stiffness = complex_stiffness(omega, static, base + slope * mean, slope * mean, fast, slow)
    assert stiffness == pytest.approx(wanted, rel=1e-3)  # of the linearisation


@pytest.mark.parametrize("omega", [0.003, 0.03, 0.5])
def test_a_short_rope_is_its_complex_stiffness(omega):
    """Two Kelvin elements in series, with a relaxation time of 25 s; the spline leaves 0.5 %."""
    ends = {"a": ("fixed", (-101, 0, -50)), "b": ("vessel", (0, 0, -50))}
    system = moorings(ends, [("a", "b", 100.0)], **NEUTRAL)
    system = with_dynamics(system, dynamic_stiffness=[2e8], creep_damping=[1e10], damping=[1e6])
    state = mooring_state(system, REST)
    lines = platform_lines(system, state)
    force = line_response(lines, narrow_sea(lines, np.eye(6)[0], size=0.01)).force[0, 0, 0]
    found = state.stiffness[0, 0] + force @ at_frequencies(lines.omega, np.array([omega]))[:, 0]
    wanted = 1 / (1 / (2e8 + 1e6j * omega) + 1 / (2e8 + 1e10j * omega)) / 100
    assert found == pytest.approx(wanted, rel=0.005)


def test_a_taut_rope_follows_its_curve():
    ends = {"a": ("fixed", (-100, 0, -50)), "b": ("vessel", (0, 0, -50))}
    curve = StrainCurve(np.array([0, 0.02, 0.05]), np.array([0, 2e5, 2e6]))
    system = replace(moorings(ends, [("a", "b", 100.0)], **NEUTRAL), strain_curves=(curve,))
    state = mooring_state(system, np.outer([1.0, 3.5, 8.0], np.eye(6)[0]))
    assert state.fairlead_tension[:, 0] == pytest.approx([1e5, 1.1e6, 3.8e6], rel=1e-6)
    assert state.stiffness[:, 0, 0] == pytest.approx([1e5, 6e5, 6e5], rel=1e-6)


@pytest.mark.parametrize(
    "system", [catenary(), two_parts(), two_parts(100.0), two_parts(anchor=-190.0)]
)
def test_a_level_bathymetry_is_a_flat_seabed(system):
    """Two solvers, with lines that are slack, grounded, flat, touching and suspended."""
    offsets = np.outer([-150.0, 0.0, 30.0], np.eye(6)[0])
    flat, level = (
        mooring_state(s, offsets) for s in (system, replace(system, bathymetry=slope(0.0)))
    )
    np.testing.assert_allclose(level.fairlead_tension, flat.fairlead_tension, rtol=1e-5, atol=1.0)
    np.testing.assert_allclose(level.stiffness[1:], flat.stiffness[1:], rtol=1e-3, atol=10.0)


@pytest.mark.ci_cases("0.08")
@pytest.mark.parametrize("gradient", [-0.05, pytest.param(0.08, marks=pytest.mark.extended)])
@pytest.mark.extended
def test_a_line_on_a_slope(gradient):
    """Without friction, T + T² / 2 EA - w z is constant. Dividing the line changes nothing."""
    anchor, tensions = -200 - 837.6 * gradient, []
    for first in (100.0, 700.0):
        system = two_parts(first)
        position = np.where(system.position == -200, anchor, system.position)
        system = replace(system, position=position, bathymetry=slope(gradient))
        state = mooring_state(system, REST)
        shape, tension = line_profiles(system, state)
        energy = tension + tension**2 / (2 * 7.536e8) - system.weight_per_length[0] * shape[..., 2]
        assert np.ptp(energy) < 1e-3 * tension.max()  # the grounded weight is not stretched
        assert np.min(shape[..., 2] + system.depth_at(shape)) == pytest.approx(0, abs=1e-6)
        tensions.append(state.fairlead_tension[1])
        assert_exact_stiffness(system, REST)
    assert tensions[0] == pytest.approx(tensions[1], rel=1e-4)


def test_current_across_a_taut_line():
    """Each end takes half of the drag."""
    ends = {"a": ("fixed", (-101, 0, -50)), "b": ("vessel", (0, 0, -50))}
    system = moorings(ends, [("a", "b", 100.0)], in_waves=True, **NEUTRAL)
    system = replace(
        system, current=Current(depth_independent=2, depth_independent_heading=np.pi / 2)
    )
    assert mooring_state(system, REST).force[1] == pytest.approx(0.5 * 1025 * 1.6 * 0.1 * 4 * 50)


def test_current_on_a_catenary():
    """The first-order end force against the equilibrium of the mesh, which has all orders."""
    system = with_dynamics(catenary(in_waves=True), bending_stiffness=[1.0])
    current, forces = Current(sub_surface=1.0, sub_surface_heading=0.8, depth=200.0), []
    for moored in (system, replace(system, current=current)):
        state = mooring_state(moored, REST)
        mesh = lines_and_shapes(moored, state)[1][0][0].mesh
        assert mesh.converged
        forces.append([state.force[:3], -mesh.tension[-1] * mesh.element_axes[2, -1]])
    first_order, exact = np.diff(forces, axis=0)[0]
    # The last element lacks the drag of its outer half, 4 % of the hanging length.
    assert np.linalg.norm(first_order - exact) < 0.1 * np.linalg.norm(exact)


def test_a_free_body_hangs_below_its_attachment():
    """A bar with a mass at its far end hangs straight down and adds only its weight."""
    points = {"a": ("fixed", (-837.6, 0, -200)), "b": ("vessel", (-40.868, 0, -14))}
    points |= {"c": ("connect", (-150, 0, -90)), "d": ("connect", (-146, 2, -94))}
    lines = [("a", "c", 700.0), ("c", "b", 135.35)]
    system = moorings({k: points[k] for k in "abc"}, lines)
    clump = replace(system, point_mass=[0, 0, 1e4])
    fields = {
        name: None for name in vars(system) if name.startswith("point_") and name != "point_load"
    }
    fields |= {"point_names": tuple(points), "point_kind": [kind for kind, _ in points.values()]}
    fields |= {"point_mass": [0, 0, 0, 1e4], "point_body": [0, 0, 1, 1]}
    body = replace(system, position=[place for _, place in points.values()], **fields)
    state = mooring_state(body, REST)
    assert np.diff(state.point_position[2:], axis=0)[0] == pytest.approx([0, 0, -6], abs=1e-5)
    np.testing.assert_allclose(state.force, mooring_state(clump, REST).force, rtol=1e-8, atol=1e-2)
    assert_exact_stiffness(body, np.array([3, 2, 0, 0.02, 0.03, 0.1]))
    with pytest.raises(ValueError, match="point d: its free body or rod reaches the seabed"):
        mooring_state(
            replace(body, position=body.position - np.outer([0, 0, 0, 150], [0, 0, 1])), REST
        )
    assert subsystem(body, [1])[0].point_names == ("b", "c", "d")


def test_curvature_at_a_clamp():
    """The elastica under tension has κ = 2 sqrt(T / EI) sin(θ / 2) at a clamp that turns it by θ.

    The first element is a fifth of sqrt(EI / T) long, which leaves 1 %.
    """
    ends = {"a": ("fixed", (-100.1, 0, -50)), "b": ("vessel", (0, 0, -50))}
    clamp = [[[0, 0, 0], [np.cos(0.3), np.sin(0.3), 0]]]
    system = moorings(ends, [("a", "b", 100.0)], **NEUTRAL)
    system = with_dynamics(system, bending_stiffness=[2e4], clamp=clamp)
    mesh = lines_and_shapes(system, mooring_state(system, np.eye(6)[5] * 0.1))[1][0][0].mesh
    angle = 0.4 - np.arctan2(*mesh.element_axes[2, 0, 1::-1])
    wanted = 2 * np.sqrt(mesh.tension[0] / 2e4) * np.sin(angle / 2)
    assert np.linalg.norm(mesh.curvature[-1]) == pytest.approx(wanted, rel=0.02)


@pytest.mark.extended
def test_lines_that_lead_nowhere_are_named():
    points = {"a": ("fixed", (0, 0, -200)), "b": ("vessel", (0, 0, -10))}
    points |= {"c": ("connect", (50, 0, -50)), "d": ("connect", (90, 0, -50))}
    with pytest.raises(ValueError, match="point c, d is disconnected"):
        moorings(points, [("a", "b", 190.0), ("c", "d", 50.0)])
    with pytest.raises(ValueError, match="line 0, 1: the line cannot reach"):
        mooring_state(moorings(points, [("a", "c", 30.0), ("c", "b", 30.0), ("c", "d", 9.0)]), REST)


def test_friction_lowers_the_tension_towards_the_anchor_in_any_direction_of_the_lines():
    whole = replace(catenary(), seabed_friction=[0.7])
    parts = replace(two_parts(200.0, -200.0), seabed_friction=[0.7, 0.7])
    expected = mooring_state(whole, REST).anchor_tension[0]
    assert mooring_state(parts, REST).fairlead_tension[0] == pytest.approx(expected, rel=1e-6)


def test_the_tension_that_a_cross_current_adds_is_estimated():
    """A weightless rope under the uniform load q L = 2 kN stays a parabola with a tension of 1 MN.

    Its length q² L³ / (24 T²) beyond the chord raises the tension by EA times that strain.
    """
    points = {"a": ("fixed", (0, 0, -100)), "b": ("vessel", (101, 0, -100))}
    rope = with_dynamics(
        moorings(points, [("a", "b", 100.0)], in_waves=True, **NEUTRAL), drag=[1.0]
    )
    speed = np.sqrt(20 / (0.5 * 1025 * 0.1))
    current = Current(depth_independent=speed, depth_independent_heading=np.pi / 2, depth=200.0)
    rope = replace(rope, current=current)
    spans = solve_spans(rope, mooring_state(rope, REST).point_position)
    assert omitted_tension(rope, spans) == pytest.approx(1e8 * 2e3**2 / 24 / 1e6**3, rel=1e-3)


def test_cables_and_ballast_after_a_failure():
    points = {"keel": ("connect", (0, 0, -70)), "joint": ("connect", (-100, 0, -40))}
    points |= {f"anchor{k}": ("fixed", (x, 0, -200)) for k, x in enumerate((-800, 800, 300))}
    points |= {f"hull{k}": ("vessel", (x, 0, -14)) for k, x in enumerate((-40, 40, 5, 0))}
    ends = ["anchor0 joint", "joint hull0", "anchor1 hull1", "anchor2 hull2", "keel hull3"]
    system = moorings(points, [(*pair.split(), 500.0) for pair in ends])
    system = with_dynamics(system, bending_stiffness=[0, 300, 0, 2e4, 0])  # a wire and a cable
    for each in (system, with_line_dynamics(system, "quasi_static")[0]):
        assert power_cables(each).tolist() == [False, False, False, True, False]
        failures = [(broken.tolist(), left.tolist()) for broken, left in line_failures(each)]
        assert failures == [([0, 1], [2, 4]), ([2], [0, 1, 4])]
