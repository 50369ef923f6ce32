"""The linear equations of motion, condensed onto the degrees of freedom whose terms change.

Work arrays have the matrix axes first, (row, column, load case, frequency), for the elimination.
"""

from __future__ import annotations

from collections.abc import Sequence
from copy import copy
from functools import cache

import numpy as np

from model.dynamics.dofs import Dofs, reindex
from model.dynamics.equilibrium import static_displacement
from model.dynamics.force import LinearTerms
from model.dynamics.iteration import Iterate
from model.dynamics.linalg import multiply_elementwise, semidefinite_factor, solve_elementwise
from model.dynamics.motion import Motion
from model.frequencies import integration_weights


class Equations:
    """Equations of q degrees of freedom, of which p are retained and the others are condensed.

    Parameters
    ----------
    constant : LinearTerms
        Over all q degrees of freedom. Incoherent forces act on retained ones only.
    position : (b, q) array
        Position of the linearisation.
    spectra : (b, r, n) array
        Of the inputs, at the frequencies omega (n,) [rad/s].
    """

    def __init__(
        self,
        dofs: Dofs,
        retained: Dofs,
        constant: LinearTerms,
        position: np.ndarray,
        omega: np.ndarray,
        spectra: np.ndarray,
    ):
        self.dofs = dofs
        self.retained = retained
        self.constant = constant
        self.position = position
        self.order = (*retained, *(dof for dof in dofs if dof not in retained))
        self.omega = omega
        self.weights = integration_weights(omega)
        self.amplitude = np.sqrt(spectra * self.weights)
        self.condensed, self.recovery = self._condense()
        self.incoherent = LinearTerms(residual_psd=constant.residual_psd).reindexed(dofs, retained)
        self.hold(LinearTerms())

    def _condense(self) -> tuple[np.ndarray, np.ndarray]:
        """Return the Schur complement (p, p + r, ...) and the matrix that recovers the others."""
        terms = self.constant.reindexed(self.dofs, self.order)
        p, q = len(self.retained), len(self.dofs)
        _, r, n = self.amplitude.shape
        varying = (
            terms.mass,
            terms.damping,
            terms.stiffness,
            terms.dynamic_stiffness,
            terms.excitation,
        )
        # Terms that all load cases share are eliminated only once.
        batch_size = max(len(term) for term in varying if term is not None)
        whole = np.zeros((q, q + r, batch_size, n), dtype=complex)
        self._add(whole, terms)
        driving = np.r_[:p, q : q + r]  # the columns of the retained DOFs and of the inputs
        if p == q:
            return whole, whole[:0]
        recovery = solve_elementwise(whole[p:].take(np.r_[p:q, driving], axis=1))
        return whole[:p, driving] - multiply_elementwise(whole[:p, p:q], recovery), recovery

    def folded(self, count: int) -> Equations:
        """Return equations in which the inputs after the first `count` act as incoherent forces.

        The retained motions keep their cross spectra, but p causes replace all these inputs.
        """
        p, out = len(self.retained), copy(self)
        force = self.condensed[:, p + count :] * np.moveaxis(self.amplitude[:, count:], 0, 1)
        psd = multiply_elementwise(force, force.conj().swapaxes(0, 1)) / self.weights
        out.incoherent = self.incoherent + LinearTerms(residual_psd=psd.transpose(2, 3, 0, 1))
        out.condensed, out.amplitude = self.condensed[:, : p + count], self.amplitude[:, :count]
        out.hold(self.held)
        return out

    def _add(self, system: np.ndarray, terms: LinearTerms) -> np.ndarray:
        """Add terms to the dynamic stiffness and the excitation, which stand side by side."""
        p = len(system)
        for part, matrix, factor in (
            (system.real, terms.stiffness, 1.0),
            (system.imag, terms.damping, self.omega),
            (system.real, terms.mass, -(self.omega**2)),
        ):
            if matrix is not None:
                part[:, :p] += matrix.transpose(1, 2, 0)[..., None] * factor
        if terms.dynamic_stiffness is not None:
            system[:, :p] += terms.dynamic_stiffness.transpose(2, 3, 0, 1)
        if terms.excitation is not None:
            force = terms.excitation[..., : self.amplitude.shape[1]]
            system[:, p : p + force.shape[-1]] += force.transpose(2, 3, 0, 1)
        return system

    def total(self, iterates: Sequence[Iterate]) -> LinearTerms:
        """Return the sum of the current terms of iterated forces."""
        return sum((item.terms for item in iterates), LinearTerms())

    def hold(self, terms: LinearTerms) -> None:
        """Set the terms of the retained DOFs that the following solutions have in common."""
        self.held = terms
        self.system, self.causes = self._assemble(terms)

    def _assemble(self, terms: LinearTerms) -> tuple[np.ndarray, np.ndarray]:
        """Return equations and amplitudes in which factors of incoherent forces are inputs."""
        p, (b, r, n) = len(self.retained), self.amplitude.shape
        psd = (self.incoherent + terms).residual_psd
        factor = (
            np.zeros((p, 0, 1, 1))
            if psd is None
            else semidefinite_factor(psd.transpose(2, 3, 0, 1))
        )
        system = np.empty((p, p + r + factor.shape[1], b, n), dtype=complex)
        system[:, : p + r], system[:, p + r :] = self.condensed, factor
        unit = np.broadcast_to(np.sqrt(self.weights), (b, factor.shape[1], n))
        return self._add(system, terms), np.concatenate([self.amplitude, unit], axis=1)

    def with_terms(self, terms: LinearTerms) -> tuple[np.ndarray, np.ndarray]:
        """Return new equations (p, p + k, b, n) with further terms, and the causes' amplitudes."""
        if terms.residual_psd is not None:
            return self._assemble(self.held + terms)
        return self._add(self.system.copy(), terms), self.causes

    def solve(self, terms: LinearTerms) -> Motion:
        """Return the motion of the retained DOFs with terms in addition to the held ones."""
        p = len(self.retained)
        system, causes = self.system, self.causes
        mean = reindex(self.mean_position(terms), self.dofs, self.retained)
        if terms.residual_psd is not None:  # the incoherent forces must be factorised again
            system, causes = self._assemble(self.held + terms)
            terms = LinearTerms()

        def with_unit_forces() -> np.ndarray:
            matrix = self._add(system.copy(), terms)[:, :p]
            unit = np.broadcast_to(np.eye(p)[..., None, None], matrix.shape)
            return np.concatenate([matrix, unit], axis=1)

        transfer = solve_elementwise(self._add(system.copy(), terms))
        return Motion(
            dofs=self.retained,
            omega=self.omega,
            mean=mean,
            transfer=transfer.transpose(2, 0, 1, 3),
            amplitude=causes,
            receptance=cache(lambda: solve_elementwise(with_unit_forces()).transpose(2, 0, 1, 3)),
        )

    def static_terms(self, terms: LinearTerms) -> LinearTerms:
        """Return the whole stiffness and the mean forces of the linearisations, on all DOFs."""
        held, added = (
            LinearTerms(stiffness=t.stiffness, mean_force=t.mean_force) for t in (self.held, terms)
        )
        total = (held + added).reindexed(self.retained, self.dofs)
        return total + LinearTerms(stiffness=self.constant.stiffness)

    def mean_position(self, terms: LinearTerms) -> np.ndarray:
        """Return the positions (b, q) at which the mean forces of the linearisations balance."""
        q = len(self.dofs)
        total = self.static_terms(terms)
        position = self.position
        if total.mean_force is not None:
            stiffness = np.zeros((1, q, q)) if total.stiffness is None else total.stiffness
            position = position + static_displacement(stiffness, total.mean_force, self.dofs)
        return np.broadcast_to(position, (len(self.amplitude), q))

    def expand(self, motion: Motion) -> tuple[np.ndarray, np.ndarray]:
        """Return the motion of all DOFs per input (b, q, r, n) and per incoherent force."""
        p, r = len(self.retained), self.amplitude.shape[1]
        b, _, k, n = motion.transfer.shape
        retained = motion.transfer.transpose(1, 2, 0, 3)
        driven = multiply_elementwise(self.recovery[:, :p], retained)
        transfer, incoherent = (np.empty((b, len(self.dofs), c, n), complex) for c in (r, k - r))
        by_dof = transfer.transpose(1, 2, 0, 3), incoherent.transpose(1, 2, 0, 3)
        for row, dof in enumerate(self.order):  # one at a time stays in the processor's cache
            inputs, others = (array[self.dofs.index(dof)] for array in by_dof)
            if row < p:
                inputs[:], others[:] = retained[row, :r], retained[row, r:]
            else:
                np.subtract(self.recovery[row - p, p:], driven[row - p, :r], out=inputs)
                np.negative(driven[row - p, r:], out=others)
        return transfer, incoherent
