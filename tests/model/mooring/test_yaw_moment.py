"""The second-order yaw moment against closed forms."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio_model.mooring.quasi_static import QuasiStaticMooring
from fowtio_model.mooring.system import mooring_state
from fowtio_model.mooring.yaw_moment import SecondOrderYaw, product_spectrum
from tests.support import ROOT
from tests.support.models import shared_model


def test_the_product_of_two_narrow_bands_lies_at_their_sum_and_difference():
    omega, step = np.linspace(0.005, 2.0, 400, retstep=True)
    bands = np.exp(-(((omega[:, None] - [0.15, 0.7]) / 0.02) ** 2))
    covariance = (bands / bands.sum(axis=0) * [2.0, 3.0])[..., None] * np.eye(2)
    variance = step * product_spectrum(np.array([[0.0, 1.0], [0.0, 0.0]]), covariance, omega)
    for centre in (0.55, 0.85):
        assert variance[np.abs(omega - centre) < 0.1].sum() == pytest.approx(3.0, rel=1e-3)


@pytest.mark.extended
def test_tendons_turn_their_pitch_moment_by_the_sway_over_their_length():
    mooring = shared_model(ROOT / "validation/scorecard/unseen/tlp_5mw/study.fowt").mooring
    (form,) = SecondOrderYaw(QuasiStaticMooring(mooring)).quadratic_form(np.zeros((1, 6)))
    per_pitch = mooring_state(mooring, np.zeros(6)).tension_gradient[:, 4]
    expected = -per_pitch @ (mooring.position[mooring.end_b, 0] / mooring.length)
    assert form[4, 1] == pytest.approx(expected, rel=0.03)  # the weight of the tendons is omitted


@pytest.mark.extended
def test_a_batch_of_designs_has_the_moment_of_each():
    mooring = shared_model(ROOT / "validation/scorecard/unseen/tlp_5mw/study.fowt").mooring
    softer = replace(mooring, axial_stiffness=mooring.axial_stiffness / 2)
    designs = [SecondOrderYaw(QuasiStaticMooring(each)) for each in (mooring, softer)]
    each = np.concatenate([design.quadratic_form(np.zeros((1, 6))) for design in designs])
    together = SecondOrderYaw.stack(designs).quadratic_form(np.zeros((2, 6)))
    # Differences over steps of 1e-5 amplify the tolerance of the catenaries.
    np.testing.assert_allclose(together, each, atol=1e-4 * np.abs(each).max())
