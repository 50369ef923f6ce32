"""Moorings of a moving floater, against averages over many of its positions."""

from dataclasses import replace

import numpy as np
import pytest

import fowtio
from fowtio_model.dynamics.excitation import calm, input_spectra
from fowtio_model.environment.sea import SeaState
from fowtio_model.mooring.line_drag import QuadraticLineDrag
from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.mooring.system import mooring_state
from fowtio_model.system.response import solve

MOTION = np.array([2.0, 0.6, 0.09, 2.6e-3, 1.1e-2, 2.1e-2])  # standard deviations [m, rad]


def positions(covariance, count=4000):
    half = np.random.default_rng(5).multivariate_normal(np.zeros(6), covariance, count // 2)
    return np.concatenate([half, -half])


def test_force_stiffness_and_tension_are_averages_over_the_motion(oc4):
    """Against 4000 Gaussian positions about the mean position under a thrust of 750 kN."""
    point, covariance = oc4.at(11.0), np.diag(MOTION**2)
    covariance[0, 4] = covariance[4, 0] = 0.6 * MOTION[0] * MOTION[4]
    mooring, rest = point.system.mooring, point.mean.mooring
    found = QuasiStaticMooring(mooring).averaged(rest.offset[None], covariance[None])
    state = mooring_state(mooring, rest.offset + positions(covariance))
    assert found.force[0, 0] < 1.005 * rest.force[0] < 0  # they pull a moving floater back
    # 0.2 % and 0.5 %: the scatter of the sample
    assert found.force[0, 0] == pytest.approx(state.force[:, 0].mean(), rel=2e-3)
    assert found.tension[0, :3] == pytest.approx(state.fairlead_tension.mean(axis=0), rel=2e-3)
    expected = np.diag(state.stiffness.mean(axis=0))[:2]
    assert np.diag(found.stiffness[0])[:2] == pytest.approx(expected, rel=5e-3)


def test_an_anchor_that_friction_unloads_at_times_has_the_moments_of_its_tension(oc4):
    """The friction takes nearly all of the upwind line's pull."""
    point, covariance = oc4.at(11.0), np.diag(MOTION**2)
    rest, smooth = point.mean.mooring, point.system.mooring
    weight = smooth.gravity * (
        smooth.mass_per_length - smooth.density * np.pi / 4 * smooth.diameter**2
    )
    friction = (rest.fairlead_horizontal / (weight * rest.grounded_length))[1]
    force = QuasiStaticMooring(replace(smooth, seabed_friction=np.full(3, 0.99 * friction)))
    found = force.with_unloaded_anchors(force.averaged(rest.offset[None], covariance[None]))
    tension = mooring_state(force.system, rest.offset + positions(covariance)).anchor_tension[:, 1]
    assert 0.3 < np.mean(tension == 0) < 0.6
    slope = found.gradient[0, 4]
    moments = found.tension[0, 4], np.sqrt(slope @ covariance @ slope)
    assert moments == pytest.approx((tension.mean(), tension.std()), rel=0.04)  # sample's scatter


def test_a_floater_at_rest_is_where_its_mean_force_is_balanced(oc4):
    """Catenaries under twice the thrust: far from linear, exact without motion."""
    point = oc4.at(11.0)
    rest = point.mean.mooring
    pushed = replace(calm(np.array([0.3, 0.4]), [0.0]), mean_force=-rest.force)
    found = solve(point.system, point.mean, pushed)
    state = mooring_state(point.system.mooring, rest.offset + found.offset[:6])
    held = (point.system.stiffness @ found.offset)[:6]
    assert state.force - held == pytest.approx(2 * rest.force, abs=1.0)  # N, of a million
    assert found.restoring.tension[:3] == pytest.approx(state.fairlead_tension)


def test_the_response_is_that_of_the_averaged_moorings(oc4, oc4_omega):
    """The equations that were solved hold the averages over the motion that they give."""
    point, sea = oc4.at(11.0), SeaState(kind="jonswap", significant_height=9.0, peak_period=14.0)
    response = solve(point.system, point.mean, input_spectra(oc4_omega, sea))
    half = np.random.default_rng(2).multivariate_normal(
        np.zeros(6), response.covariance[:6, :6], 1000
    )
    at = point.mean.mooring.offset + response.offset[:6] + np.concatenate([half, -half])
    expected = mooring_state(point.system.mooring, at).stiffness.mean(axis=0)
    found = response.restoring.stiffness
    # 2 %: the sample's scatter, and the change at which the stiffness has settled
    assert np.diag(found)[:2] == pytest.approx(np.diag(expected)[:2], rel=0.02)
    stiffness = response.stiffness_at(np.array([0]))[0].real
    rest = response.constant.impedance(response.excitation.omega)[0].real
    assert stiffness[0, 0] - rest[0, 0] == pytest.approx(response.restoring.stiffness[0, 0])


def test_the_curvature_of_a_tension_is_that_of_the_catenary(oc4):
    """An inextensible line on the seabed spans x = L - h √(1 + 2a/h) + a acosh(1 + h/a), a = H / w.

    Its tension is H + w h, so d²T/dx² = -w x'' / x'³. The floater's heave and pitch follow the pull
    of the lines, which changes this by 3 %.
    """
    stiff = oc4.model.with_value("mooring.axial_stiffness", 1e13).with_value(
        "mooring.seabed_friction", 0.0
    )
    point = fowtio.analyse(stiff, oc4.cases[:1])[0].point
    lines, rest = point.system.mooring, point.mean.mooring
    weight = (
        lines.gravity * (lines.mass_per_length - lines.density * np.pi / 4 * lines.diameter**2)
    )[1]
    height = (rest.fairlead_tension - rest.fairlead_horizontal)[1] / weight
    a = rest.fairlead_horizontal[1] / weight + np.array([-1.0, 0.0, 1.0])
    span = a * np.arccosh(1 + height / a) - height * np.sqrt(1 + 2 * a / height)
    expected = -weight * np.diff(span, 2)[0] / ((span[2] - span[0]) / 2) ** 3
    curvature = point.outputs.curvature[point.outputs.names.index("T[2]")]
    assert curvature[0, 0] == pytest.approx(expected, rel=0.05)


def test_dynamic_tension_follows_the_stiffness_until_the_line_comes_taut(oc4):
    drag = object.__new__(QuadraticLineDrag)  # the ratio needs no record
    drag.system = mooring = oc4.model.mooring
    drag.mean_shape = mooring_state(mooring, np.zeros(6))
    direction = np.pad(drag.mean_shape.tension_gradient[1, :3], (0, 3))
    direction /= np.linalg.norm(direction)
    distances = np.linspace(-6.0, 30.0, 13)
    ahead, behind = (
        mooring_state(mooring, np.outer(distances + change, direction)).fairlead_tension[:, 1]
        for change in (0.01, -0.01)
    )
    ratio = (ahead - behind) / (ahead - behind)[distances == 0]
    assert ratio.max() > 4
    scaling = drag._stiffness_ratio(1, np.outer(distances, direction))
    assert scaling == pytest.approx(np.minimum(ratio, 2.0), rel=1e-3)  # central differences
