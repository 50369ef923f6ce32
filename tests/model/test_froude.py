"""The one definition of the Froude scale."""

import pytest

from fowtio_model.froude import frequency_factor, froude_scale


@pytest.mark.parametrize(
    ("hull_size", "hub_height", "scale"),
    [
        (24.06, 90.0, 1.0),  # OC4
        (14.0, 67.0, 1.0),  # a real turbine of 2 MW
        (24.06 / 50, 90.0 / 50, 0.02),  # OC4 in a basin
        (24.06 / 50, 90.0, 1.0),  # the coefficients have a wrong length scale
        (24.06, 1.0, 1.0),  # a floater with a dummy turbine
    ],
)
def test_only_a_small_hull_with_a_small_turbine_is_a_basin_model(hull_size, hub_height, scale):
    assert froude_scale(hull_size, hub_height) == pytest.approx(scale)


def test_the_frequencies_of_a_state_space_double():
    assert [frequency_factor(scale**0.5) for scale in (1.0, 1 / 50, 1 / 16)] == [1, 8, 4]
