"""Response of many bodies that forces link, as the floaters of a farm.

The forces and their iteration are those of `solve`. Only the linear equations are arranged
differently: each body condenses its own degrees of freedom first, and has its own wind inputs and
incoherent forces, which are independent of those of the other bodies. The waves are common.
The remaining equations are block tridiagonal; see `model.dynamics.chain`.

Degrees of freedom are named BODY.NAME. One load case is solved at a time.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from model.dynamics import batch
from model.dynamics.chain import Band, Elimination, levels
from model.dynamics.dofs import Dofs, reindex
from model.dynamics.equations import Equations
from model.dynamics.equilibrium import equilibrium, static_displacement
from model.dynamics.excitation import Excitation
from model.dynamics.force import Force, LinearisedForce, LinearTerms
from model.dynamics.iteration import Iterate, converge
from model.dynamics.linalg import semidefinite_factor
from model.dynamics.motion import Motion
from model.dynamics.settings import Settings
from model.dynamics.solve import (
    Solution,
    input_count,
    left_hand_side,
    linearised,
    solution_fields,
    total_terms,
)
from model.reuse import cached_property


@dataclass(frozen=True, eq=False)
class OnBody(Force):
    """A force whose name and degrees of freedom begin with the name of a body."""

    body: str
    force: Force

    def __post_init__(self) -> None:
        vars(self).update(
            name=f"{self.body}: {self.force.name}", dofs=of_body(self.body, self.force.dofs)
        )

    def static(self, position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return that of the force."""
        return self.force.static(position)

    def max_step(self) -> np.ndarray:
        """Return that of the force."""
        return self.force.max_step()

    def linearise(
        self, position: np.ndarray, excitation: Excitation
    ) -> LinearTerms | LinearisedForce:
        """Return that of the force."""
        return self.force.linearise(position, excitation)


def of_body(body: str, dofs: Sequence[str]) -> Dofs:
    """Return degrees of freedom with the name of their body."""
    return tuple(f"{body}.{dof}" for dof in dofs)


@dataclass(frozen=True, eq=False, kw_only=True)
class Part:
    """A body with the forces that act on it alone, or a link with forces on some bodies.

    Attributes
    ----------
    dofs : tuple of str
        Of a link, those that no body has are locked.
    excitation : Excitation
        Of one load case. All parts have the same frequencies and wave spectra, but each can have
        its own axes for the headings. A link responds to the waves only.
    phase : (m, n) complex array
        The waves at the part per unit of the common ones. A link has that of its first body.
    """

    forces: Sequence[Force]
    dofs: Dofs
    excitation: Excitation
    phase: np.ndarray


def solve_coupled(
    bodies: Sequence[Part], links: Sequence[Part], position: np.ndarray, settings: Settings
) -> list[Solution]:
    """Return the solution of each body, followed by that of each link.

    The transfer functions of a part refer to its own waves and wind. What the wind and the
    incoherent forces of other bodies cause is in `Solution.incoherent`. The dynamic stiffness of a
    body includes the links and the bodies behind them.

    Parameters
    ----------
    position : (q,) array
        The static equilibrium, over the degrees of freedom of one body after another.

    Raises
    ------
    ValueError
        See `solve`.
    """
    parts, start = [*bodies, *links], position[None]
    dofs = tuple(dof for body in bodies for dof in body.dofs)
    equations = _Equations(bodies, links, dofs, start)
    if (load := equations.constant_load()).any():
        forces = [force for part in parts for force in part.forces]
        equations = _Equations(bodies, links, dofs, equilibrium(forces, dofs, start, load))
    iterates = [item for block in equations.blocks for item in block.iterates]
    motion, terms, convergence = converge(equations, iterates, settings)
    solutions = []
    for block, added in zip(equations.blocks, terms, strict=True):
        part, own = block.part, motion.of_block(block)
        fields = solution_fields(block.equations, own, block.iterates)
        fields |= {
            "offset": reindex(motion.mean - start, dofs, part.dofs),
            "convergence": {i.force.name: convergence[i.force.name] for i in block.iterates},
            "linearised": left_hand_side(block.equations.held + added) + motion.of_others(block),
        }
        solutions.append(
            Solution(dofs=part.dofs, excitation=part.excitation, **batch.take(fields, 0))
        )
    return solutions


class _Block:
    """The equations of a part; `rows` are the retained DOFs that are free, `index` their places."""

    rows: np.ndarray
    index: np.ndarray

    def __init__(self, part: Part, position: np.ndarray, linked: Dofs):
        cases, self.part = part.excitation.batched(), part
        terms, iterated, retained = linearised(part.forces, part.dofs, position, cases, linked)
        constant = total_terms(terms, part.dofs)
        if constant.stiffness is None:
            constant += LinearTerms(stiffness=np.zeros((1, len(part.dofs), len(part.dofs))))
        spectra = cases.stacked(input_count(cases, constant))
        self.equations = Equations(part.dofs, retained, constant, position, cases.omega, spectra)
        self.iterates = [Iterate(*item, retained, cases.sizes) for item in iterated]


class _Equations:
    """What `converge` needs of `Equations`, with the terms in a list over the parts."""

    def __init__(
        self, bodies: Sequence[Part], links: Sequence[Part], dofs: Dofs, position: np.ndarray
    ):
        self.dofs, self.position = dofs, position
        linked = tuple(dof for link in links for dof in link.dofs)
        self.blocks = [
            _Block(part, reindex(position, dofs, part.dofs), linked) for part in (*bodies, *links)
        ]
        self.bodies = self.blocks[: len(bodies)]
        self.owner = {body.part.dofs[0].partition(".")[0]: body for body in self.bodies}
        on = [{dof.partition(".")[0] for dof in link.dofs} for link in links]
        pairs = zip(self.blocks[len(bodies) :], on, strict=True)
        self.links = {block.part.dofs: block for block, names in pairs if len(names) > 1}
        acts = np.array([[name in names for name in self.owner] for names in [*on, set()]])
        level = levels(acts.T @ acts)
        ordered = [self.bodies[k].equations.retained for k in np.argsort(level)]
        self.level = np.repeat(np.sort(level), list(map(len, ordered)))
        retained = [dof for own in ordered for dof in own]
        place = {dof: k for k, dof in enumerate(retained)}
        for block in self.blocks:
            own = block.equations.retained
            block.rows = np.flatnonzero([dof in place for dof in own])
            block.index = np.array([place[dof] for dof in own if dof in place], dtype=int)
        self.amplitude = self.blocks[0].equations.amplitude

    def constant_load(self) -> np.ndarray:
        """Return the mean forces (1, q) of the linear forces."""
        return self._static([block.equations.constant for block in self.blocks])[1]

    def total(self, iterates: Sequence[Iterate]) -> list[LinearTerms]:
        chosen = set(iterates)
        return [b.equations.total([i for i in b.iterates if i in chosen]) for b in self.blocks]

    def hold(self, terms: Sequence[LinearTerms]) -> None:
        for block, own in zip(self.blocks, terms, strict=True):
            block.equations.hold(own)

    def solve(self, terms: Sequence[LinearTerms]) -> _Motion:
        pairs = list(zip(self.blocks, terms, strict=True))
        stiffness, force = self._static([b.equations.static_terms(own) for b, own in pairs])
        mean = self.position + static_displacement(stiffness, force, self.dofs)
        return _Motion(self, {b: b.equations.with_terms(own) for b, own in pairs}, mean)

    def _static(self, terms: Sequence[LinearTerms]) -> tuple[np.ndarray, np.ndarray]:
        """Return stiffness (1, q, q) and mean force (1, q) of terms on all DOFs of each part."""
        place = {dof: k for k, dof in enumerate(self.dofs)}
        q = len(place)
        stiffness, force = np.zeros((1, q + 1, q + 1)), np.zeros((1, q + 1))
        for block, own in zip(self.blocks, terms, strict=True):
            index = np.array([place.get(dof, q) for dof in block.part.dofs])  # q: locked
            stiffness[:, index[:, None], index] += np.asarray(own.stiffness)
            force[:, index] += 0.0 if own.mean_force is None else own.mean_force
        return stiffness[:, :q, :q], force[:, :q]


class _Motion:
    """The motion of the retained DOFs of all bodies. Arrays have the frequency axis first."""

    def __init__(
        self,
        equations: _Equations,
        systems: dict[_Block, tuple[np.ndarray, np.ndarray]],
        mean: np.ndarray,
    ):
        self.equations, self.mean, self.known = equations, mean, dict[_Block, Motion]()
        first = equations.blocks[0]
        self.omega, self.root = first.equations.omega, np.sqrt(first.equations.weights)
        self.matrix, self.loads, self.causes, self.spectra = {}, {}, {}, {}
        (m, n), level = first.part.phase.shape, equations.level
        whole, waves = Band(level, n), np.zeros((n, len(level), m), dtype=complex)
        for block, (system, causes) in systems.items():
            p, own = len(system), system[block.rows, :, 0].transpose(2, 0, 1)
            self.matrix[block], self.loads[block] = own[..., block.rows], own[..., p + m :]
            self.causes[block] = causes
            whole.add(block.index, self.matrix[block])
            waves[:, block.index] += own[..., p : p + m] * block.part.phase.T[:, None]
            if causes[0, m:].any():
                factor = self.loads[block] * (causes[0, m:] / self.root).T[:, None]
                self.spectra[block] = factor @ factor.conj().swapaxes(1, 2)
        self.factors = Elimination(whole)
        self.to_waves = self.factors.solve(waves)

    @cached_property
    def without_waves(self) -> Band:
        """Cross spectra of the motion due to the winds and the incoherent forces of all bodies."""
        force = Band(self.equations.level, len(self.omega))
        for block, spectra in self.spectra.items():
            force.add(block.index, spectra)
        return self.factors.spectra(force)

    def of(self, dofs: Dofs) -> Motion:
        """Return the motion of a force's DOFs, with the waves at the first of its bodies."""
        body = self.equations.owner[dofs[0].partition(".")[0]]
        return self.of_block(self.equations.links.get(dofs, body)).of(dofs)

    def of_block(self, block: _Block) -> Motion:
        if block not in self.known:
            self.known[block] = self._of_block(block)
        return self.known[block]

    def _of_block(self, block: _Block) -> Motion:
        index, retained, loads = block.index, block.equations.retained, self.loads[block]
        waves, others = self.to_waves[:, index] / block.part.phase.T[:, None], self._others(block)
        own = self.factors.inverse_at(index) @ loads if loads.size else loads
        free, factors = tuple(retained[k] for k in block.rows), self.factors
        unit = np.broadcast_to(self.root, (1, others.shape[-1], len(self.root)))
        return Motion(
            dofs=free,
            omega=self.omega,
            mean=reindex(self.mean, self.equations.dofs, free),
            transfer=np.concatenate([waves, own, others], axis=-1).transpose(1, 2, 0)[None].copy(),
            amplitude=np.concatenate([self.causes[block], unit], axis=1),
            receptance=lambda: factors.inverse_at(index).transpose(1, 2, 0)[None],
        ).of(retained)

    def _others(self, block: _Block) -> np.ndarray:
        """Return a factor (n, d, k) of the spectra that the forces on other bodies cause."""
        if not self.spectra.keys() - {block}:
            return np.zeros((len(self.omega), len(block.index), 0))
        spectra = self.without_waves.take(block.index)
        if block in self.spectra:
            receptance = self.factors.inverse_at(block.index)
            spectra -= receptance @ self.spectra[block] @ receptance.conj().swapaxes(1, 2)
        diagonal = np.einsum("nii->ni", spectra)
        diagonal[:] = np.abs(diagonal)  # rounding errors can be negative
        return semidefinite_factor(spectra.transpose(1, 2, 0)).transpose(2, 0, 1)

    def of_others(self, block: _Block) -> LinearTerms:
        """Return the dynamic stiffness that the links and the other bodies add to a body."""
        if block not in self.equations.bodies:
            return LinearTerms()
        whole = np.linalg.inv(self.factors.inverse_at(block.index))
        return LinearTerms(dynamic_stiffness=(whole - self.matrix[block])[None])
