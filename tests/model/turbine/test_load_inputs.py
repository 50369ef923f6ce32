"""The load inputs of a linearisation give the same structure with any added mass."""

from dataclasses import replace

import numpy as np
import pytest

from fowtio.formats.deck.turbine.elastodyn import read_elastodyn
from fowtio.formats.openfast.linearisation import read_linearisation
from fowtio.resources import case_folder
from fowtio_model.conventions import PLATFORM_DOFS, point_motion
from fowtio_model.turbine.linearisation.load_inputs import LoadInputs
from fowtio_model.turbine.linearisation.turbine import in_model_axes, mechanical_dofs
from fowtio_model.turbine.structure.matrices import elastodyn_mass


@pytest.fixture(scope="module")
def inputs():
    """The OC4 semisubmersible with flexible blades and a symmetric added mass at the origin."""
    path = case_folder("oc4_deepcwind") / "linearisation/floating/U00/main.1.lin"
    return LoadInputs(in_model_axes(read_linearisation(path), euler_angles=True))


def with_body(inputs, added_mass, position):
    """Return the linearisation that the same structure has with another potential-flow body."""
    motion = np.vstack([point_motion(inputs.axes @ position), np.eye(6)[3:]])
    rates = mechanical_dofs(inputs.record)[2]
    per_load = inputs.inverse_mass[:, :6]
    matrix = np.array(inputs.record.B)
    matrix[np.ix_(rates, inputs.columns(r"HD WAMIT [XYZ] \w+ acceleration"))] = (
        -per_load @ motion.T @ added_mass
    )
    # (M + ΔM)⁻¹ = (I + M⁻¹ ΔM)⁻¹ M⁻¹
    change = np.eye(len(rates))
    change[:, :6] += per_load @ (motion.T @ added_mass @ motion - inputs.added_mass)
    matrix[rates] = np.linalg.solve(change, matrix[rates])
    return LoadInputs(replace(inputs.record, B=matrix))


@pytest.mark.parametrize("position", [(0.0, 0.0, 0.0), (3.0, -2.0, -7.5)])
def test_an_unsymmetric_added_mass_is_no_lever_and_changes_no_tower(inputs, position):
    size = np.sqrt(np.diag(inputs.body_mass))
    noise = 0.03 * np.random.default_rng(1).normal(size=(6, 6)) * np.outer(size, size)
    found = with_body(inputs, inputs.body_mass + noise, np.array(position))
    assert found.body_position == pytest.approx(position, abs=0.01)
    assert found.body_mass == pytest.approx(inputs.body_mass + noise, rel=0.01)
    assert np.diag(found.mass_rows)[6:] == pytest.approx(np.diag(inputs.mass_rows)[6:], rel=1e-3)
    shapes = (each.geometry()["tower_fa1"] for each in (found, inputs))
    assert next(shapes) == pytest.approx(next(shapes), abs=1e-3)


@pytest.mark.extended
def test_the_blades_have_their_modal_masses(inputs):
    """Modes are named by their kinetic energy, which unit masses would hide."""
    blade = np.diag(inputs.mass)[inputs.dofs.index("blade1_flap1")]
    elastodyn = read_elastodyn(case_folder("oc4_deepcwind") / "input/ElastoDyn_Operation.dat")
    dofs = (*PLATFORM_DOFS, "blade1_flap1")
    expected = elastodyn_mass(elastodyn.structure, dofs, np.zeros(7), 0.0, 0.0)[6, 6]
    assert blade == pytest.approx(expected, rel=0.1)
