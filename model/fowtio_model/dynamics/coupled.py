"""Response of many bodies that forces link, as the floaters of a farm.

The forces and their iteration are those of `solve`. Only the linear equations are arranged
differently: each body condenses its own degrees of freedom first, and has its own wind inputs and
incoherent forces, which are independent of those of the other bodies. The waves are common.
The remaining equations are block tridiagonal; see `fowtio_model.dynamics.chain`.

Degrees of freedom are named BODY.NAME. One load case is solved at a time.

Theory: docs/theory/methods.md#farms
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from fowtio_model.dynamics import batch
from fowtio_model.dynamics.chain import Band, Elimination, levels
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.equations import Equations
from fowtio_model.dynamics.equilibrium import equilibrium, static_displacement
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import Force, LinearisedForce, LinearTerms
from fowtio_model.dynamics.iteration import Iterate, converge
from fowtio_model.dynamics.linalg import semidefinite_factor
from fowtio_model.dynamics.motion import Motion
from fowtio_model.dynamics.settings import Settings
from fowtio_model.dynamics.solve import (
    Solution,
    input_count,
    left_hand_side,
    linearised,
    solution_fields,
    total_terms,
)
from fowtio_model.reuse import cached_property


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
        """Return the steady force and the stiffness of the wrapped force."""
        return self.force.static(position)

    def max_step(self) -> np.ndarray:
        """Return the largest static steps that the wrapped force allows."""
        return self.force.max_step()

    def linearise(
        self, position: np.ndarray, excitation: Excitation
    ) -> LinearTerms | LinearisedForce:
        """Return the linearisation of the wrapped force."""
        return self.force.linearise(position, excitation)


def of_body(body: str, dofs: Sequence[str]) -> Dofs:
    """Return degrees of freedom with the name of their body."""
    return tuple(f"{body}.{dof}" for dof in dofs)


def _body_name(dof: str) -> str:
    """Return the BODY of a degree of freedom BODY.NAME."""
    return dof.partition(".")[0]


@dataclass(frozen=True, eq=False, kw_only=True)
class Part:
    """A body with the forces that act on it alone, or a link with forces on some bodies.

    Attributes
    ----------
    dofs : tuple of str
        Degrees of freedom of the forces. If a link names one that no body has, it is locked.
    excitation : Excitation
        Spectra of one load case. All parts have the same frequencies and wave spectra, but each
        can have its own axes for the headings. A link responds to the waves only.
    phase : (headings, frequencies) complex array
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
    bodies, links : sequence of Part
        The bodies, such as floaters, and what connects them, such as groups of mooring lines.
    position : (dofs,) array
        The static equilibrium, over the degrees of freedom of one body after another.
    settings : Settings
        Tolerance and limit of the iteration.

    Raises
    ------
    ValueError
        A force returns invalid terms, or there is no equilibrium.
    """
    parts = [*bodies, *links]
    start = position[None]
    dofs = tuple(dof for body in bodies for dof in body.dofs)
    equations = _Equations(bodies, links, dofs, start)
    load = equations.constant_load()
    if load.any():  # a mean force, such as mean drift, moves the equilibrium
        forces = [force for part in parts for force in part.forces]
        equations = _Equations(bodies, links, dofs, equilibrium(forces, dofs, start, load))

    iterates = [item for block in equations.blocks for item in block.iterates]
    motion, terms, convergence = converge(equations, iterates, settings)

    # Divide the coupled result into one solution for each part.
    solutions = []
    for block, iterated_terms in zip(equations.blocks, terms, strict=True):
        part = block.part
        fields = solution_fields(block.equations, motion.of_block(block), block.iterates)
        # The linearisation of a part has the corrections that were held fixed in the last
        # iteration, the iterated terms, and the dynamic stiffness of the links and the other
        # bodies.
        fields |= {
            "offset": reindex(motion.mean - start, dofs, part.dofs),
            "convergence": {i.force.name: convergence[i.force.name] for i in block.iterates},
            "linearised": left_hand_side(block.equations.assembled_terms + iterated_terms)
            + motion.of_others(block),
        }
        solutions.append(
            Solution(dofs=part.dofs, excitation=part.excitation, **batch.take(fields, 0))
        )
    return solutions


class _Block:
    """The condensed equations of one part, and their place in the coupled equations.

    Attributes
    ----------
    rows : int array
        Indices of the free DOFs among those that the part retains.
    index : int array
        Indices of the same DOFs among the unknowns of the coupled equations.
    """

    rows: np.ndarray
    index: np.ndarray

    def __init__(self, part: Part, position: np.ndarray, linked: Dofs) -> None:
        """Linearise a part about a position (1, dofs), and retain the DOFs on which links act.

        The part is a body or a link between bodies. The `linked` DOFs and those of iterated forces,
        such as drag, remain unknowns of the equations. The solver may condense the others.
        """
        self.part = part
        cases = part.excitation.batched()  # a batch of one load case
        terms, iterated, retained = linearised(part.forces, part.dofs, position, cases, linked)
        constant = total_terms(terms, part.dofs)
        if constant.stiffness is None:  # the static equations add the stiffness of every part
            constant += LinearTerms(stiffness=np.zeros((1, len(part.dofs), len(part.dofs))))
        spectra = cases.stacked(input_count(cases, constant))
        self.equations = Equations(part.dofs, retained, constant, position, cases.omega, spectra)
        self.iterates = [
            Iterate(force, linearisation, local_position, retained, cases.sizes)
            for force, linearisation, local_position in iterated
        ]


class _Equations:
    """What `converge` needs of `Equations`, with the terms in a list over the parts."""

    def __init__(
        self, bodies: Sequence[Part], links: Sequence[Part], dofs: Dofs, position: np.ndarray
    ) -> None:
        """Linearise all parts about a position (1, dofs), and number the coupled unknowns.

        Links, such as mooring lines, connect the bodies. The level of a body is its distance,
        counted in links, from a body at the edge of the farm. Each part's DOFs that are retained
        after its condensation are the unknowns.
        """
        self.dofs = dofs
        self.position = position
        linked = tuple(dof for link in links for dof in link.dofs)
        self.blocks = [
            _Block(part, reindex(position, dofs, part.dofs), linked) for part in (*bodies, *links)
        ]
        self.bodies = self.blocks[: len(bodies)]
        self.body_by_name = {_body_name(body.part.dofs[0]): body for body in self.bodies}
        self.amplitude = self.blocks[0].equations.amplitude

        # A link on a single body, such as an anchor line, couples nothing.
        bodies_of_links = [{_body_name(dof) for dof in link.dofs} for link in links]
        link_blocks = self.blocks[len(bodies) :]
        pairs = zip(link_blocks, bodies_of_links, strict=True)
        self.links = {block.part.dofs: block for block, names in pairs if len(names) > 1}

        # In the order of their levels, the bodies have block tridiagonal equations.
        body_level = _body_levels(list(self.body_by_name), bodies_of_links)
        retained_by_body = [self.bodies[k].equations.retained for k in np.argsort(body_level)]
        self.level = np.repeat(np.sort(body_level), list(map(len, retained_by_body)))

        # Locate the retained DOFs of each part among the unknowns. Locked DOFs have no place.
        unknowns = [dof for retained in retained_by_body for dof in retained]
        place = {dof: k for k, dof in enumerate(unknowns)}
        for block in self.blocks:
            retained = block.equations.retained
            block.rows = np.flatnonzero([dof in place for dof in retained])
            block.index = np.array([place[dof] for dof in retained if dof in place], dtype=int)

    def constant_load(self) -> np.ndarray:
        """Return the mean forces (1, dofs) of the linear forces."""
        return self._static([block.equations.constant for block in self.blocks])[1]

    def total(self, iterates: Sequence[Iterate]) -> list[LinearTerms]:
        chosen = set(iterates)
        return [b.equations.total([i for i in b.iterates if i in chosen]) for b in self.blocks]

    def hold(self, terms: Sequence[LinearTerms]) -> None:
        for block, added in zip(self.blocks, terms, strict=True):
            block.equations.hold(added)

    def solve(self, terms: Sequence[LinearTerms]) -> _Motion:
        pairs = list(zip(self.blocks, terms, strict=True))
        stiffness, force = self._static([b.equations.static_terms(added) for b, added in pairs])
        mean = self.position + static_displacement(stiffness, force, self.dofs)
        return _Motion(self, {b: b.equations.with_terms(added) for b, added in pairs}, mean)

    def _static(self, terms: Sequence[LinearTerms]) -> tuple[np.ndarray, np.ndarray]:
        """Return the static stiffness (1, dofs, dofs) and the mean force (1, dofs) of all bodies.

        `terms` has one entry for each body or link in `self.blocks`, on the DOFs of that part.
        """
        place = {dof: k for k, dof in enumerate(self.dofs)}
        locked = len(place)  # a spare last index collects the terms of locked DOFs
        stiffness = np.zeros((1, locked + 1, locked + 1))
        force = np.zeros((1, locked + 1))
        for block, part_terms in zip(self.blocks, terms, strict=True):
            index = np.array([place.get(dof, locked) for dof in block.part.dofs])
            stiffness[:, index[:, None], index] += np.asarray(part_terms.stiffness)
            force[:, index] += 0.0 if part_terms.mean_force is None else part_terms.mean_force
        return stiffness[:, :locked, :locked], force[:, :locked]


def _body_levels(names: list[str], bodies_of_links: list[set[str]]) -> np.ndarray:
    """Return a level (bodies,) for each named body, so that linked bodies differ by at most one.

    `bodies_of_links` has, for each link, the names of the bodies that it connects.
    """
    # The empty set gives the incidence matrix (links + 1, bodies) a row even if there is no link.
    incidence = np.array(
        [[name in linked for name in names] for linked in [*bodies_of_links, set()]]
    )
    share_a_link = incidence.T @ incidence  # (bodies, bodies)
    return levels(share_a_link)


class _Motion:
    """The motion of the retained DOFs of all bodies. Arrays have the frequency axis first."""

    def __init__(
        self,
        equations: _Equations,
        systems: dict[_Block, tuple[np.ndarray, np.ndarray]],
        mean: np.ndarray,
    ) -> None:
        """Assemble and factorise the coupled equations, and solve them for the waves.

        For each body or link, `systems` holds its dynamic stiffness and loads [Z | F] with the
        shape (dofs, dofs + inputs, 1, frequencies), and the amplitudes (1, inputs, frequencies) of
        its inputs. `mean` (1, dofs) is the mean position of all bodies.
        """
        first = equations.blocks[0]
        self.equations = equations
        self.mean = mean
        self.omega = first.equations.omega
        self.unit_amplitude = np.sqrt(first.equations.weights)  # of an input whose PSD is 1
        self.known: dict[_Block, Motion] = {}
        self.matrix = {}  # dynamic stiffness of each part
        self.amplitudes = {}  # of all its inputs
        self.loads = {}  # per unit of its local inputs, which are wind and incoherent forces
        self.spectra = {}  # cross spectra of these loads, if there are any

        headings, frequencies = first.part.phase.shape
        coupled = Band(equations.level, frequencies)  # an empty block tridiagonal matrix
        wave_loads = np.zeros((frequencies, len(equations.level), headings), dtype=complex)
        for block, (system, amplitudes) in systems.items():
            # The columns are the retained DOFs, the waves and the local inputs.
            free_rows = system[block.rows, :, 0].transpose(2, 0, 1)  # of the only load case
            waves = slice(len(system), len(system) + headings)
            self.matrix[block] = free_rows[..., block.rows]
            self.loads[block] = free_rows[..., waves.stop :]
            self.amplitudes[block] = amplitudes
            coupled.add(block.index, self.matrix[block])
            wave_loads[:, block.index] += free_rows[..., waves] * block.part.phase.T[:, None]

            local_amplitudes = amplitudes[0, headings:]
            if local_amplitudes.any():
                factor = self.loads[block] * (local_amplitudes / self.unit_amplitude).T[:, None]
                self.spectra[block] = factor @ factor.conj().swapaxes(1, 2)

        self.factors = Elimination(coupled)
        self.to_waves = self.factors.solve(wave_loads)

    @cached_property
    def without_waves(self) -> Band:
        """Cross spectra of the motion due to the winds and the incoherent forces of all bodies."""
        force = Band(self.equations.level, len(self.omega))
        for block, spectra in self.spectra.items():
            force.add(block.index, spectra)
        return self.factors.spectra(force)

    def of(self, dofs: Dofs) -> Motion:
        """Return the motion of a force's DOFs, with the waves at the first of its bodies."""
        body = self.equations.body_by_name[_body_name(dofs[0])]
        return self.of_block(self.equations.links.get(dofs, body)).of(dofs)

    def of_block(self, block: _Block) -> Motion:
        if block not in self.known:
            self.known[block] = self._of_block(block)
        return self.known[block]

    def _of_block(self, block: _Block) -> Motion:
        """Return the motion of a part due to waves, its local inputs and those of other bodies.

        The local inputs are the part's own wind and incoherent forces. `factors.inverse_at` gives
        the receptance (frequencies, dofs, dofs) of its DOFs in the coupled system.
        """
        index = block.index  # positions of the part's free DOFs among the coupled unknowns
        factors = self.factors
        retained = block.equations.retained
        free = tuple(retained[k] for k in block.rows)

        loads = self.loads[block]
        # Dividing by the phase refers the motion to the waves at this part.
        to_waves = self.to_waves[:, index] / block.part.phase.T[:, None]
        to_local = factors.inverse_at(index) @ loads if loads.size else loads
        to_others = self._motion_due_to_others(block)  # per uncorrelated input whose PSD is 1
        transfer = np.concatenate([to_waves, to_local, to_others], axis=-1)
        others_amplitude = np.broadcast_to(
            self.unit_amplitude, (1, to_others.shape[-1], len(self.omega))
        )
        # `Motion` has an axis of load cases first and the frequencies last. Its method `of` adds
        # the locked DOFs as zeros.
        return Motion(
            dofs=free,
            omega=self.omega,
            mean=reindex(self.mean, self.equations.dofs, free),
            transfer=transfer.transpose(1, 2, 0)[None].copy(),
            amplitude=np.concatenate([self.amplitudes[block], others_amplitude], axis=1),
            receptance=lambda: factors.inverse_at(index).transpose(1, 2, 0)[None],
        ).of(retained)

    def _motion_due_to_others(self, block: _Block) -> np.ndarray:
        """Return the motion of a part due to the winds and incoherent forces of other bodies.

        It is the factor F (frequencies, dofs, components) of the cross spectra F Fᴴ.
        """
        # `self.spectra` has the cross spectra of these loads for each part that has any, and
        # `without_waves` those of the motion that they cause together.
        other_loaded_parts = self.spectra.keys() - {block}
        if not other_loaded_parts:
            return np.zeros((len(self.omega), len(block.index), 0))
        spectra = self.without_waves.take(block.index)
        if block in self.spectra:  # take out what the part's local inputs contribute
            receptance = self.factors.inverse_at(block.index)
            spectra -= receptance @ self.spectra[block] @ receptance.conj().swapaxes(1, 2)
        diagonal = np.einsum("nii->ni", spectra)  # a writable view
        diagonal[:] = np.abs(diagonal)  # rounding errors can be negative
        return semidefinite_factor(spectra.transpose(1, 2, 0)).transpose(2, 0, 1)

    def of_others(self, block: _Block) -> LinearTerms:
        """Return the dynamic stiffness that the links and the other bodies add to a body."""
        if block not in self.equations.bodies:
            return LinearTerms()
        # The inverse of the body's receptance in the coupled system contains all their effects.
        whole = np.linalg.inv(self.factors.inverse_at(block.index))
        return LinearTerms(dynamic_stiffness=(whole - self.matrix[block])[None])
