"""The scales of the errors in the self-test of an FMU's inputs."""

import numpy as np

from fowtio.export.fmu.trials.inputs import _error_scales


def test_a_response_that_is_only_rounding_has_no_error():
    """The only angle of a locked platform with held blades is the blade pitch."""
    expected = np.array([[[2e4, 8e-19]]])
    errors = np.abs(np.array([2.2e4, 0.0]) - expected)[0] / _error_scales(expected, ["N", "rad"])
    np.testing.assert_allclose(errors, [[0.1, 0.0]])
