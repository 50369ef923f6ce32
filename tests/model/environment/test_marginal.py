"""One variable of a joint distribution alone, against closed forms and draws."""

from dataclasses import replace

import numpy as np
import pytest
from scipy.special import gamma, ndtr

from fowtio.lifetime.site import load_site
from fowtio_model.environment.metocean.contours import reliability_index
from fowtio_model.environment.metocean.joint_distribution import (
    JointDistribution,
    marginal_mean,
    marginal_return_value,
    sample,
)


def test_the_first_variable_is_a_weibull_distribution_in_closed_form():
    # two parameters: 9.4599 (scale) and 2.1849 (shape) in FINO 1, table 17 of the source, whose
    # table 14 has 30.6 m/s; Sardinia 27.2
    site = load_site("sardinia").model
    assert marginal_return_value(site, "wind_speed", reliability_index(50)) == pytest.approx(
        27.20, abs=0.005
    )
    wind = site.variables[0].parameters
    scale, shape = wind["scale"](), wind["shape"]()
    assert marginal_mean(site, "wind_speed") == pytest.approx(
        scale * gamma(1 + 1 / shape), rel=1e-9
    )


@pytest.mark.parametrize("name", ["significant_height", "peak_period"])
def test_conditional_variables_agree_with_draws(name):
    site = load_site("tuscany").model
    k, count = site.index(name), 400_000
    draws = sample(site, count, np.random.default_rng(1))[:, k]
    # five standard errors of the mean, and of the number of draws beyond
    assert marginal_mean(site, name) == pytest.approx(
        draws.mean(), abs=5 * draws.std() / count**0.5
    )
    beyond = (draws > marginal_return_value(site, name, 3.0)).sum()
    expected = count * ndtr(-3.0)
    assert beyond == pytest.approx(expected, abs=5 * expected**0.5)


def test_a_shape_that_vanishes_in_the_rarest_wind_does_not_spoil_the_mean():
    """A fit may give 2.7 - 2e-5 U^3.1, which is zero at 45 m/s."""
    wind, height, _ = load_site("tuscany").model.variables
    shape = replace(height.parameters["shape"], form="power", coefficients=(2.7, -2e-5, 3.1))
    height = replace(height, parameters={**height.parameters, "shape": shape})
    site = JointDistribution(variables=(wind, height))
    draws = sample(site, 100_000, np.random.default_rng(1))[:, 1]
    assert marginal_mean(site, "significant_height") == pytest.approx(draws.mean(), rel=0.01)
