"""The names of coupled modes whose participations are given."""

import numpy as np
import pytest

from fowtio_model.turbine.linearisation.modes import _names
from fowtio_model.turbine.structure.mode_names import conventional_names
from fowtio_model.turbine.structure.resonance import TOWER_SHARE


@pytest.mark.parametrize(
    ("rotor", "partner"), [("edge1_collective", "drivetrain"), ("flap1_collective", "tower_fa1")]
)
@pytest.mark.parametrize("is_coupled", [False, True])
def test_the_lower_of_two_coupled_modes_is_not_named_after_the_blades(rotor, partner, is_coupled):
    share = TOWER_SHARE * (1.1 if is_coupled else 0.9)
    participation = np.array([[1 - share, share], [share, 1 - share]])
    names = conventional_names((rotor, partner), (rotor, partner), participation)
    assert names == ((partner, rotor) if is_coupled else (rotor, partner))


def test_the_cyclic_modes_of_a_rotor_at_rest_have_the_names_of_their_whirls():
    dofs = "flap1_sine", "flap1_collective", "flap1_cosine"
    names = conventional_names(dofs, dofs, np.eye(3))
    assert names == ("flap1_backward_whirl", "flap1_collective", "flap1_forward_whirl")


def test_the_generator_that_turns_against_the_rotor_is_the_mode_of_the_drivetrain():
    """The light generator dominates the fast mode, and the shaft has only a small part in it."""
    dofs = "generator_azimuth", "drivetrain", "nacelle_yaw"
    shares = np.array([[1.0, 0.0, 0.7], [0.0, 0.48, 0.1], [0.0, 0.52, 0.2]])
    names = _names(dofs, shares, np.ones((3, 3)), np.array([0.0, 3.0, 10.0]), speed=1.2)
    assert names[1:] == ("nacelle_yaw", "drivetrain")
