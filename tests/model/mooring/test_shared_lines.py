"""Mooring systems that hold several floaters."""

from dataclasses import replace

import numpy as np
import pytest
from scipy.linalg import block_diag

from fowtio_model.conventions import turn_about_z
from fowtio_model.mooring.system import MooringSystem, mooring_state

OFFSET = np.array([3.0, -2, 0.5, 0.02, -0.03, 0.1, -4, 1, -0.3, -0.01, 0.04, -0.2])


def pair() -> MooringSystem:
    """Two floaters 1000 m apart with an anchor line each, and a shared line with a clump weight."""
    return MooringSystem(
        point_names=("west", "a1", "a2", "clump", "b1", "b2", "east"),
        point_kind=("fixed", "vessel", "vessel", "connect", "vessel", "vessel", "fixed"),
        position=[
            (-800, 0, -300),
            (-40, 0, -14),
            (40, 0, -14),
            (500, 0, -100),
            (-40, 0, -14),
            (40, 0, -14),
            (1800, 0, -300),
        ],
        point_floater=(0, 0, 0, 0, 1, 1, 0),
        floater_origin=[(0, 0, 0), (1000, 0, 0)],
        point_mass=(0, 0, 0, 2e4, 0, 0, 0),
        line_names=("1", "2", "3", "4"),
        end_a=(0, 3, 3, 6),
        end_b=(1, 2, 4, 5),
        length=(850, 480, 480, 850),
        mass_per_length=np.full(4, 110.0),
        diameter=np.full(4, 0.08),
        axial_stiffness=np.full(4, 7e8),
        seabed_friction=np.zeros(4),
        depth=300.0,
        gravity=9.81,
        density=1025.0,
    )


def test_stiffness_of_two_floaters_is_the_derivative_of_their_forces():
    system, step = pair(), np.tile(np.repeat([1e-3, 1e-5], 3), 2)
    state = mooring_state(system, OFFSET)
    ahead, behind = (mooring_state(system, OFFSET + sign * np.diag(step)) for sign in (1, -1))
    stiffness = -(ahead.force - behind.force).T / (2 * step)
    gradient = (ahead.fairlead_tension - behind.fairlead_tension).T / (2 * step)
    size = np.sqrt(np.outer(*[np.diag(stiffness)] * 2))
    assert np.abs(stiffness[:6, 6:] / size[:6, 6:]).max() > 0.1
    # The truncation error of the central differences is below 1e-6.
    np.testing.assert_allclose(state.stiffness / size, stiffness / size, atol=1e-6)
    np.testing.assert_allclose(state.tension_gradient, gradient, rtol=1e-5, atol=1.0)


def test_a_floater_at_rest_holds_a_line_as_a_fixed_point_does():
    system = pair()
    position = system.position + system.floater_origin[system.point_floater]
    alone = replace(
        system,
        point_kind=(*system.point_kind[:4], "fixed", "fixed", "fixed"),
        position=position,
        point_floater=None,
        floater_origin=np.zeros((1, 3)),
        floater_heading=None,
    )
    both, one = (
        mooring_state(system, np.r_[OFFSET[:6], np.zeros(6)]),
        mooring_state(alone, OFFSET[:6]),
    )
    np.testing.assert_allclose(both.force[:6], one.force, rtol=1e-9)
    np.testing.assert_allclose(both.stiffness[:6, :6], one.stiffness, rtol=1e-9)


def test_a_point_on_a_missing_floater_is_refused():
    with pytest.raises(ValueError, match="point_floater needs 7 indices from 0 to 1"):
        replace(pair(), point_floater=(0, 0, 0, 0, 2, 1, 0))


def test_a_turned_floater_has_its_offsets_and_forces_in_its_own_axes():
    system, turn = pair(), turn_about_z(0.7)
    position = system.position.copy()
    position[4:6] = position[4:6] @ turn[:3, :3]
    turned = replace(system, position=position, floater_heading=(0.0, 0.7))
    axes = block_diag(np.eye(6), turn)
    plain, own = mooring_state(system, OFFSET), mooring_state(turned, OFFSET @ axes)
    np.testing.assert_allclose(axes @ own.force, plain.force, rtol=1e-8)
    np.testing.assert_allclose(axes @ own.stiffness @ axes.T, plain.stiffness, rtol=1e-7)
