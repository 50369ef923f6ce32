"""The linear equations of motion, condensed onto the degrees of freedom whose terms change.

Work arrays have the matrix axes first, (row, column, load case, frequency), for the elimination.

Theory: docs/theory/floater.md#equation-of-motion
"""

from __future__ import annotations

from collections.abc import Sequence
from copy import copy
from functools import cache

import numpy as np

from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.equilibrium import static_displacement
from fowtio_model.dynamics.force import LinearTerms
from fowtio_model.dynamics.iteration import Iterate
from fowtio_model.dynamics.linalg import (
    multiply_elementwise,
    semidefinite_factor,
    solve_elementwise,
)
from fowtio_model.dynamics.motion import Motion, real_product
from fowtio_model.frequencies import integration_weights


class Equations:
    """The equations Z x = F, of whose DOFs some are retained and the others are condensed.

    They are stored as the augmented matrix [Z | F], with one column of F for each input.

    Parameters
    ----------
    dofs, retained : tuple of str
        All degrees of freedom, and those whose terms may change later.
    constant : LinearTerms
        Terms over all degrees of freedom. Incoherent forces act on retained ones only.
    position : (cases, dofs) array
        Position of the linearisation.
    omega : (frequencies,) array
        Angular frequencies [rad/s].
    spectra : (cases, inputs, frequencies) array
        One-sided PSDs of the inputs per rad/s.
    """

    def __init__(
        self,
        dofs: Dofs,
        retained: Dofs,
        constant: LinearTerms,
        position: np.ndarray,
        omega: np.ndarray,
        spectra: np.ndarray,
    ) -> None:
        """Eliminate all but the `retained` DOFs from the `constant` terms in advance."""
        self.dofs = dofs
        self.retained = retained
        self.constant = constant
        self.position = position
        self.order = (*retained, *(dof for dof in dofs if dof not in retained))
        self.omega = omega
        self.weights = integration_weights(omega)
        # The RMS amplitude √(S Δω) of each wave or wind input in each frequency bin.
        self.amplitude = np.sqrt(spectra * self.weights)
        self.condensed, self.recovery = self._condense()
        # The cross spectra of the random forces that are uncorrelated with these inputs.
        self.incoherent = LinearTerms(residual_psd=constant.residual_psd).reindexed(dofs, retained)
        self.hold(LinearTerms())  # as yet without iterated terms

    def _condense(self) -> tuple[np.ndarray, np.ndarray]:
        """Eliminate the condensed DOFs c from the equations of the retained DOFs r.

        Returns
        -------
        condensed : (retained, retained + inputs, cases, frequencies) complex array
            The Schur complement [Z_rr | F_r] - Z_rc R.
        recovery : (dofs - retained, retained + inputs, cases, frequencies) complex array
            R = Z_cc⁻¹ [Z_cr | F_c], from which `expand` recovers the condensed motions.
        """
        terms = self.constant.reindexed(self.dofs, self.order)
        size = len(self.dofs)
        _, inputs, frequencies = self.amplitude.shape
        batched_terms = (
            terms.mass,
            terms.damping,
            terms.stiffness,
            terms.dynamic_stiffness,
            terms.excitation,
        )
        # Terms that all load cases share are eliminated only once.
        batch_size = max(len(term) for term in batched_terms if term is not None)
        system = np.zeros((size, size + inputs, batch_size, frequencies), dtype=complex)
        self._add(system, terms)
        if len(self.retained) == size:
            return system, system[:0]  # nothing is eliminated, so the recovery has no rows

        retained = slice(0, len(self.retained))
        eliminated = slice(len(self.retained), size)
        driving_columns = np.r_[retained, size : size + inputs]  # the retained DOFs and the inputs
        recovery = solve_elementwise(
            system[eliminated].take(np.r_[eliminated, driving_columns], axis=1)
        )
        coupling = system[retained, eliminated]
        condensed = system[retained, driving_columns] - multiply_elementwise(coupling, recovery)
        return condensed, recovery

    def folded(self, count: int) -> Equations:
        """Return equations in which the inputs after the first `count` act as incoherent forces.

        The retained motions keep their cross spectra. These equations are cheaper to solve, because
        at most one uncorrelated input for each retained DOF replaces all those inputs.
        """
        first_folded = len(self.retained) + count  # column of [Z | F]
        # The forces of these inputs in each frequency bin, and their cross spectra F Fᴴ / Δω.
        force = self.condensed[:, first_folded:] * np.moveaxis(self.amplitude[:, count:], 0, 1)
        psd = multiply_elementwise(force, force.conj().swapaxes(0, 1)) / self.weights

        folded = copy(self)
        folded.incoherent = self.incoherent + LinearTerms(residual_psd=psd.transpose(2, 3, 0, 1))
        folded.condensed = self.condensed[:, :first_folded]
        folded.amplitude = self.amplitude[:, :count]
        folded.hold(self.assembled_terms)  # [Z | F] must be assembled again
        return folded

    def _add(self, system: np.ndarray, terms: LinearTerms) -> np.ndarray:
        """Add terms in place to [Z | F], where Z = K + iω B - ω² M + ..., and return it.

        `system` is (dofs, dofs + inputs, cases, frequencies), whereas the terms have their cases
        and frequencies first. F has one column for each wave or wind input.
        """
        size = len(system)
        # K, B and M multiply the powers 0, 1 and 2 of iω. One product sums those that are given.
        by_power = enumerate([terms.stiffness, terms.damping, terms.mass])
        given = {power: matrix for power, matrix in by_power if matrix is not None}
        if given:
            matrices = np.stack(np.broadcast_arrays(*given.values()), axis=-1)
            powers = np.array([(1j * self.omega) ** power for power in given])
            impedance = real_product(matrices, powers)  # (cases, dofs, dofs, frequencies)
            system[:, :size] += impedance.transpose(1, 2, 0, 3)
        if terms.dynamic_stiffness is not None:
            system[:, :size] += terms.dynamic_stiffness.transpose(2, 3, 0, 1)
        if terms.excitation is not None:
            force = terms.excitation[..., : self.amplitude.shape[1]]
            system[:, size : size + force.shape[-1]] += force.transpose(2, 3, 0, 1)
        return system

    def total(self, iterates: Sequence[Iterate]) -> LinearTerms:
        """Return the sum of the current terms of iterated forces."""
        return LinearTerms.sum(item.terms for item in iterates)

    def hold(self, terms: LinearTerms) -> None:
        """Set the terms of the retained DOFs that the following solutions have in common."""
        self.assembled_terms = terms
        self._held_system: tuple[np.ndarray, np.ndarray] | None = None

    def _with_held_terms(self) -> tuple[np.ndarray, np.ndarray]:
        """Return [Z | F] and its inputs' amplitudes, which are assembled when first needed."""
        if self._held_system is None:
            self._held_system = self._assemble(self.assembled_terms)
        return self._held_system

    def _assemble(self, terms: LinearTerms) -> tuple[np.ndarray, np.ndarray]:
        """Return [Z | F] of the retained DOFs with further terms, and the amplitudes of its inputs.

        The cross spectra of the incoherent forces are factorised as G Gᴴ. Each column of G is
        appended to F, as the force of one more uncorrelated input whose PSD is 1.
        """
        size = len(self.retained)
        cases, inputs, frequencies = self.amplitude.shape
        psd = (self.incoherent + terms).residual_psd
        if psd is None:
            factor = np.zeros((size, 0, 1, 1))
        else:
            factor = semidefinite_factor(psd.transpose(2, 3, 0, 1))
        components = factor.shape[1]

        system = np.empty((size, size + inputs + components, cases, frequencies), dtype=complex)
        system[:, : size + inputs] = self.condensed
        system[:, size + inputs :] = factor
        of_unit_psd = np.broadcast_to(np.sqrt(self.weights), (cases, components, frequencies))
        return self._add(system, terms), np.concatenate([self.amplitude, of_unit_psd], axis=1)

    def with_terms(self, terms: LinearTerms) -> tuple[np.ndarray, np.ndarray]:
        """Return a new [Z | F] with the held and further terms, and its inputs' amplitudes."""
        # `residual_psd` holds the cross spectra of forces that are incoherent with waves and wind.
        # They enter F as further columns, so the system must be assembled anew.
        if terms.residual_psd is not None:
            return self._assemble(self.assembled_terms + terms)
        system, amplitude = self._with_held_terms()
        return self._add(system.copy(), terms), amplitude

    def solve(self, terms: LinearTerms) -> Motion:
        """Solve Z x = F for the retained DOFs, with the `terms` of the current iteration added.

        The equations also contain the constant terms, and those given to `hold`.
        """
        size = len(self.retained)
        mean = reindex(self.mean_position(terms), self.dofs, self.retained)
        system, amplitude = self.with_terms(terms)

        def with_unit_forces() -> np.ndarray:
            """Return [Z | I], whose solution is the receptance."""
            matrix = system[:, :size]
            unit = np.broadcast_to(np.eye(size)[..., None, None], matrix.shape)
            return np.concatenate([matrix, unit], axis=1)

        # The motion per unit input is (dofs, inputs, cases, frequencies); `Motion` has cases first.
        transfer = solve_elementwise(system)
        return Motion(
            dofs=self.retained,
            omega=self.omega,
            mean=mean,
            transfer=transfer.transpose(2, 0, 1, 3),
            amplitude=amplitude,
            receptance=cache(lambda: solve_elementwise(with_unit_forces()).transpose(2, 0, 1, 3)),
        )

    def static_terms(self, terms: LinearTerms) -> LinearTerms:
        """Return the stiffness and the mean force, on all DOFs, that determine the mean position.

        They are those of the iterated forces: `terms` of the current iteration, and the held
        `assembled_terms`. The constant terms add only their stiffness, because their mean force is
        already balanced at the position of the linearisation.
        """
        held, added = (
            LinearTerms(stiffness=t.stiffness, mean_force=t.mean_force)
            for t in (self.assembled_terms, terms)
        )
        total = (held + added).reindexed(self.retained, self.dofs)
        return total + LinearTerms(stiffness=self.constant.stiffness)

    def mean_position(self, terms: LinearTerms) -> np.ndarray:
        """Return the mean positions (cases, dofs) for the `terms` of the current iteration.

        The mean force f of the iterated forces, such as drag in a current, moves the body by K⁻¹ f
        from the position of the linearisation.
        """
        size = len(self.dofs)
        total = self.static_terms(terms)
        position = self.position
        if total.mean_force is not None:
            stiffness = np.zeros((1, size, size)) if total.stiffness is None else total.stiffness
            position = position + static_displacement(stiffness, total.mean_force, self.dofs)
        case_count = len(self.amplitude)
        return np.broadcast_to(position, (case_count, size))

    def expand(self, motion: Motion) -> tuple[np.ndarray, np.ndarray]:
        """Recover the motion of all DOFs from that of the retained ones.

        Returns
        -------
        transfer : (cases, dofs, inputs, frequencies) complex array
            Motion per unit of each input.
        incoherent : (cases, dofs, components, frequencies) complex array
            Motion per unit of each uncorrelated component of the incoherent forces.
        """
        size = len(self.retained)
        inputs = self.amplitude.shape[1]
        cases, _, columns, frequencies = motion.transfer.shape
        transfer = np.empty((cases, len(self.dofs), inputs, frequencies), complex)
        incoherent = np.empty((cases, len(self.dofs), columns - inputs, frequencies), complex)

        # The condensed motions are x_c = Z_cc⁻¹ F_c - Z_cc⁻¹ Z_cr x_r: direct less driven.
        retained = motion.transfer.transpose(1, 2, 0, 3)
        direct = self.recovery[:, size:]
        driven = multiply_elementwise(self.recovery[:, :size], retained)
        # The retained DOFs come first in `order`. One row at a time stays in the processor's cache.
        for row, dof in enumerate(self.order):
            to_inputs = transfer[:, self.dofs.index(dof)].swapaxes(0, 1)
            to_components = incoherent[:, self.dofs.index(dof)].swapaxes(0, 1)
            if row < size:
                to_inputs[:] = retained[row, :inputs]
                to_components[:] = retained[row, inputs:]
            else:
                np.subtract(direct[row - size], driven[row - size, :inputs], out=to_inputs)
                np.negative(driven[row - size, inputs:], out=to_components)
        return transfer, incoherent
