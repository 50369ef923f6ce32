"""Steady current: profiles, its drag, and drag linearised about it, against closed forms and Monte
Carlo.
"""

import numpy as np
import pytest
from scipy import integrate, stats

import fowtio
from fowtio.analysis.analyse import solve_cases
from fowtio.study.building.operating_points import assemble_study
from fowtio_model.environment.current import Current, current_velocity
from fowtio_model.hydro.drag.elements import (
    DragMembers,
    borgman_coefficients,
    mean_drag_increase,
    mean_flow_coefficients,
    steady_drag,
    steady_drag_stiffness,
)


def test_profiles():
    """1/7 power law, linear near-surface part, constant part; nothing above still water."""
    current = Current(
        sub_surface=1.0,
        near_surface=0.5,
        near_surface_depth=20.0,
        near_surface_heading=np.pi / 2,
        depth_independent=0.2,
        depth=100.0,
    )
    velocity = current_velocity(current, [0.0, -10.0, -50.0, -100.0, 1.0])
    np.testing.assert_allclose(
        velocity[:, 0], [1.2, 0.9 ** (1 / 7) + 0.2, 0.5 ** (1 / 7) + 0.2, 0.2, 0.0]
    )
    np.testing.assert_allclose(velocity[:, 1], [0.5, 0.25, 0.0, 0.0, 0.0], atol=1e-15)


def test_without_a_mean_it_is_borgman():
    """Both quadratures converge exponentially for a covariance of full rank."""
    covariance = np.array([[2.0, 0.3], [0.3, 1.0]])
    np.testing.assert_allclose(
        mean_flow_coefficients(covariance, np.zeros(2)), borgman_coefficients(covariance), rtol=1e-6
    )


def test_with_a_mean_alone_it_is_the_derivative():
    """d(|v| v)/dv at (U, 0) is diag(2 U, U)."""
    found = mean_flow_coefficients(1e-10 * np.eye(2), np.array([3.0, 0.0]))
    np.testing.assert_allclose(found, np.diag([6.0, 3.0]), rtol=1e-4, atol=1e-6)


@pytest.mark.parametrize("mean", [(0.0, 0.0), (0.2, 0.0), (0.2, 0.05), (0.0, 0.3), (2.0, -1.0)])
@pytest.mark.parametrize("angle", [0.0, 0.7])
def test_long_crested_waves_against_adaptive_quadrature(mean, angle):
    """The covariance is singular. The tolerance is that of the drag iteration."""
    along = np.array([np.cos(angle), np.sin(angle)])

    def weighted_jacobian(u):
        v = mean + u * along
        speed = np.linalg.norm(v)
        return (speed * np.eye(2) + np.outer(v, v) / speed) * stats.norm.pdf(u)

    expected, _ = integrate.quad_vec(weighted_jacobian, -9, 9, points=[-along @ mean])
    found = mean_flow_coefficients(np.outer(along, along), np.array(mean))
    np.testing.assert_allclose(found, expected, atol=1e-4 * expected.max())


def test_no_drag_without_flow():
    assert not mean_flow_coefficients(np.zeros((3, 2, 2)), np.zeros((3, 2))).any()


@pytest.mark.slow
def test_waves_with_a_current_and_no_wind_converge(trial):
    study = trial()
    rows = [
        f"hs{height}_current{speed} {height} {period} {speed}"
        for height, period in ((2, 7), (4, 9), (8, 12))
        for speed in (0.05, 0.2, 0.5, 1.0, 1.5)
    ]
    head = ["--- FOWTIO STUDY FILE ---", "Current", "input/oc4.fst Deck", "---", "15 NStates"]
    study.write_text("\n".join([*head, "Name Hs Tp Current", "(-) (m) (s) (m/s)", *rows, "END"]))
    assert len(fowtio.run_study(study).case_results) == len(rows)


def test_in_between_against_sampling():
    """A million samples scatter by about 0.3 % of the largest coefficient; three of these."""
    rng = np.random.default_rng(0)
    covariance, mean = np.array([[2.0, 0.3], [0.3, 1.0]]), np.array([1.0, 0.5])
    u = rng.multivariate_normal([0, 0], covariance, 1_000_000)
    v = u + mean
    sampled = (np.linalg.norm(v, axis=1)[:, None] * v).T @ u / len(u) @ np.linalg.inv(covariance)
    np.testing.assert_allclose(mean_flow_coefficients(covariance, mean), sampled, atol=0.03)


def test_the_drag_of_a_current_turns_with_the_hull():
    """A roll φ moves a strip at the depth d by d φ along y, where its drag F yaws by -d φ F."""
    members = DragMembers(position=[[0, 0, -50.0]], axis=[[0, 0, 1]], factor=[1e3], axial=[0])
    expected = np.zeros((6, 6))
    expected[5, 3] = 50.0 * 4e3
    assert steady_drag_stiffness(members, np.array([[2.0, 0, 0]])) == pytest.approx(expected)


def test_drag_of_a_vertical_cylinder_in_a_uniform_current():
    """1/2 rho Cd D L U2 in the flow's direction, at the strip's depth."""
    factor, depth, speed = 0.5 * 1025 * 0.6 * 12.0 * 20.0, -10.0, 1.5
    members = DragMembers(position=[[0, 0, depth]], axis=[[0, 0, 1]], factor=[factor], axial=[0])
    force = steady_drag(members, np.array([[0.0, speed, 0.3]]))
    np.testing.assert_allclose(force[:3], [0, factor * speed**2, 0], atol=1e-6)
    assert force[3] == pytest.approx(-depth * factor * speed**2)


@pytest.mark.slow
def test_a_current_moves_the_floater_and_damps_it(trial):
    """Mean surge grows by metres and drag damping with the current, from one line of the deck."""
    study = trial()
    calm = solve_cases(assemble_study(fowtio.load(study)))[0]
    path = study.parent / "input" / "SeaState.dat"
    lines = path.read_text().splitlines()
    for name, value in (("CurrMod", "1"), ("CurrSSV0", "0.8")):
        k = next(i for i, line in enumerate(lines) if line.split()[1:2] == [name])
        lines[k] = f"{value} {name}"
    path.write_text("\n".join(lines) + "\n")
    flowing = solve_cases(assemble_study(fowtio.load(study)))[0]
    assert flowing.point.mean.offset[0] > 1.0 > abs(calm.point.mean.offset[0])
    assert flowing.response.drag_damping[0, 0] > 2 * calm.response.drag_damping[0, 0]


@pytest.mark.parametrize("root", [[[1.0, 0.0], [0.4, 0.5]], [[0.6, 0.0], [0.8, 0.0]]])
def test_mean_drag_in_waves_and_current(root):
    """Against a sum over a fine grid of the Gaussian velocity, which is accurate to 1e-4."""
    root, mean, x = np.array(root), np.array([0.7, -0.3]), np.linspace(-7, 7, 301)
    unit = np.stack(np.meshgrid(x, x), axis=-1).reshape(-1, 2)
    velocity, weight = mean + unit @ root.T, np.exp(-(unit**2).sum(axis=1) / 2)
    exact = weight * np.linalg.norm(velocity, axis=1) @ velocity / weight.sum()
    found = np.linalg.norm(mean) * mean + mean_drag_increase(root @ root.T, mean)
    assert found == pytest.approx(exact, abs=1e-4)
