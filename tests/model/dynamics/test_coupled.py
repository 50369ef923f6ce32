"""Linked bodies against the same forces in one dense system."""

from dataclasses import dataclass, replace

import numpy as np
import pytest

from fowtio_model.dynamics.chain import levels
from fowtio_model.dynamics.coupled import OnBody, Part, solve_coupled
from fowtio_model.dynamics.equilibrium import equilibrium
from fowtio_model.dynamics.excitation import calm
from fowtio_model.dynamics.force import ConstantMatrices, Force, LinearisedForce, LinearTerms
from fowtio_model.dynamics.settings import Settings
from fowtio_model.dynamics.solve import solve

OMEGA = np.linspace(0.1, 3.0, 40)
SEA = replace(calm(OMEGA, [0.0, 1.0]), wave_spectrum=np.exp(-((OMEGA - [[1.0], [1.5]]) ** 2)))
SETTINGS = Settings(tolerance=1e-10)
OWN = ("x", "y", "inner")
# A ring of five with a link on three of them, a pair, and a body without links.
LINKS = ("ab", "bc", "cd", "de", "ea", "abc", "fg", "f")


@dataclass(frozen=True, eq=False)
class Given(Force):
    name: str
    dofs: tuple
    terms: LinearTerms

    def linearise(self, position, excitation):
        return self.terms


@dataclass(frozen=True, eq=False)
class Drag(Force, LinearisedForce):
    name: str
    dofs: tuple
    row: np.ndarray

    def update(self, motion, coefficients):
        return np.sqrt(motion.velocity_covariance @ self.row @ self.row)

    def terms(self, speed):
        return LinearTerms(damping=0.2 * speed[:, None, None] * np.outer(self.row, self.row))


def body(name, random):
    """Return a body, and its forces with the phases of the common waves."""
    phase = np.exp(-1j * random.uniform(0, 5, (2, 1)) * OMEGA**2)
    waves = random.normal(size=(len(OMEGA), 3, 2)) + 0j
    noise = random.normal(size=(2, 2)) + 1j * random.normal(size=(2, 2))
    coupling = 0.2 * random.normal(size=(3, 3))
    matrices = {
        "mass": np.eye(3),
        "damping": 0.1 * np.eye(3),
        "stiffness": 2 * np.eye(3) + coupling,
    }
    drift = LinearTerms(residual_psd=noise @ noise.conj().T, mean_force=random.normal(size=2))
    forces = [
        ConstantMatrices("mass", OWN, force=random.normal(size=3), **matrices),
        Drag("drag", OWN[:2], random.normal(size=2)),
        Given("drift", OWN[:2], drift),
    ]
    local, common = (
        [OnBody(name, f) for f in (*forces, Given("waves", OWN, LinearTerms(excitation=each)))]
        for each in (waves, waves * phase.T[:, None])
    )
    return Part(forces=local, dofs=local[0].dofs, excitation=SEA, phase=phase), common


@pytest.fixture(scope="module")
def solutions():
    random = np.random.default_rng(1)
    bodies = {name: body(name, random) for name in "abcdefgh"}
    forces, links = [force for _, common in bodies.values() for force in common], []
    for names in LINKS:
        dofs = tuple(f"{name}.{dof}" for name in names for dof in OWN[:2])
        row = random.normal(size=len(dofs))
        own = [
            ConstantMatrices(names, dofs, stiffness=np.outer(row, row)),
            Drag(f"{names} drag", dofs, row),
        ]
        links.append(Part(forces=own, dofs=dofs, excitation=SEA, phase=bodies[names[0]][0].phase))
        forces += own
    parts = [part for part, _ in bodies.values()]
    dofs = tuple(dof for part in parts for dof in part.dofs)
    coupled = solve_coupled(parts, links, equilibrium(forces, dofs)[0], SETTINGS)
    dense = solve(forces, SEA, SETTINGS, dofs=dofs)
    indices = [[dofs.index(dof) for dof in part.dofs] for part in (*parts, *links)]
    return dense, list(zip((*parts, *links), coupled, indices, strict=True))


def test_transfer_functions_and_means_are_those_of_the_dense_system(solutions):
    dense, parts = solutions
    for part, found, index in parts:
        assert found.converged
        np.testing.assert_allclose(found.motion * part.phase, dense.motion[index], atol=1e-7)
        np.testing.assert_allclose(found.offset, dense.offset[index], atol=1e-10)


def test_incoherent_forces_on_other_bodies_are_transmitted(solutions):
    dense, parts = solutions
    for _, found, index in parts:
        expected = dense.incoherent[:, index][:, :, index]
        # These spectra are stored in single precision.
        np.testing.assert_allclose(found.incoherent, expected, atol=1e-5 * np.abs(expected).max())


def test_the_dynamic_stiffness_of_a_body_includes_all_others(solutions):
    dense, parts = solutions
    receptance = np.linalg.inv(dense.dynamic_stiffness)
    for _, found, index in parts[: -len(LINKS)]:
        expected = receptance[:, index][:, :, index]
        np.testing.assert_allclose(np.linalg.inv(found.dynamic_stiffness), expected, atol=1e-7)


def test_the_levels_of_a_grid_are_its_diagonals():
    cells = np.array([(1, 1), *((x, y) for x in range(3) for y in range(3) if (x, y) != (1, 1))])
    neighbours = np.abs(cells[:, None] - cells).sum(axis=-1) == 1
    assert np.bincount(levels(neighbours)).tolist() == [1, 2, 3, 2, 1]
