"""Moorings of a moving floater, against averages over many of its positions."""

from dataclasses import replace

import numpy as np
import pytest

from model.dynamics.excitation import input_spectra
from model.environment.sea import SeaState
from model.mooring.quasi_static import MooringsInMotion
from model.mooring.system import mooring_state
from model.system.response import solve

MOTION = np.array([2.0, 0.6, 0.09, 2.6e-3, 1.1e-2, 2.1e-2])  # standard deviations [m, rad]


@pytest.fixture(scope="module")
def moored(oc4):
    """Moorings of a floater with hydrostatic stiffness alone, under a thrust of 750 kN."""
    point = oc4.at(11.0)
    return MooringsInMotion(
        system=point.system.mooring,
        rest=point.mean.mooring,
        rows=np.arange(6),
        stiffness=np.diag([0, 0, 3.8e6, 1e9, 1e9, 0]),
        force=np.zeros((1, 6)),
    )


def positions(covariance, count=4000):
    half = np.random.default_rng(5).multivariate_normal(np.zeros(6), covariance, count // 2)
    return np.concatenate([half, -half])


def test_force_stiffness_and_tension_are_averages_over_the_motion(moored):
    """Of 4000 Gaussian positions about the mean position found, where the mean force is
    balanced.
    """
    covariance = np.diag(MOTION**2)
    covariance[0, 4] = covariance[4, 0] = 0.6 * MOTION[0] * MOTION[4]
    found = moored.averaged(covariance[None])
    state = mooring_state(moored.system, moored.rest.offset + found.offset + positions(covariance))
    force, rest = state.force.mean(axis=0), moored.rest
    held = moored.stiffness @ found.offset[0]
    assert found.offset[0, 0] < -0.05  # the moorings pull a moving floater back
    # 0.2 % of the mean force: the sample's scatter, and the last Newton step
    assert force[0] - held[0] == pytest.approx(rest.force[0], rel=2e-3)
    assert found.tension[0, :3] == pytest.approx(state.fairlead_tension.mean(axis=0), rel=2e-3)
    expected = np.diag(state.stiffness.mean(axis=0) - rest.stiffness)[:2]
    size = np.diag(rest.stiffness)[:2]
    assert np.diag(found.stiffening[0])[:2] / size == pytest.approx(expected / size, abs=5e-3)


def test_a_floater_at_rest_is_where_its_mean_force_is_balanced(moored):
    """Catenaries under twice the thrust: far from linear, exact without motion."""
    force = -moored.rest.force[None]
    found = replace(moored, force=force).averaged(np.zeros((1, 6, 6)))
    state = mooring_state(moored.system, moored.rest.offset + found.offset[0])
    left = force[0] + state.force - moored.rest.force - moored.stiffness @ found.offset[0]
    assert np.abs(left / (np.abs(force[0]) + 1e3)).max() < 1e-3  # the last Newton step
    assert found.tension[0, :3] == pytest.approx(state.fairlead_tension, rel=1e-3)


def test_the_response_is_that_of_the_averaged_moorings(oc4):
    """The equations that were solved hold the averages over the motion that they give."""
    point, sea = oc4.at(11.0), SeaState(kind="jonswap", significant_height=9.0, peak_period=14.0)
    response = solve(point.system, point.mean, input_spectra(oc4.omega, sea))
    half = np.random.default_rng(2).multivariate_normal(
        np.zeros(6), response.covariance[:6, :6], 1000
    )
    at = point.mean.mooring.offset + response.offset[:6] + np.concatenate([half, -half])
    expected = mooring_state(point.system.mooring, at).stiffness.mean(axis=0)
    found = point.mean.mooring.stiffness + response.restoring.stiffening
    # 2 %: the sample's scatter, and the change at which the stiffness has settled
    assert np.diag(found)[:2] == pytest.approx(np.diag(expected)[:2], rel=0.02)
    stiffness = response.stiffness_at(np.array([0]))[0].real
    rest = replace(response, restoring=None).stiffness_at(np.array([0]))[0].real
    assert stiffness[0, 0] - rest[0, 0] == pytest.approx(response.restoring.stiffening[0, 0])
