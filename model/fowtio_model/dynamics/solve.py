"""Response of any set of forces to waves and wind.

Theory: docs/theory/floater.md#equation-of-motion
"""

from __future__ import annotations

import math
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

import numpy as np

from fowtio_model.describe import brief_repr
from fowtio_model.dynamics import batch
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.equations import Equations
from fowtio_model.dynamics.equilibrium import equilibrium
from fowtio_model.dynamics.excitation import WIND_INPUTS, Excitation
from fowtio_model.dynamics.force import Force, LinearisedForce, LinearTerms, with_static_stiffness
from fowtio_model.dynamics.iteration import Convergence, Iterate, converge
from fowtio_model.dynamics.motion import Motion, as_real
from fowtio_model.dynamics.settings import Settings
from fowtio_model.frequencies import integration_weights
from fowtio_model.reuse import cached_property

CHUNK = 4096  # load cases times frequencies that are solved together; they fit the CPU cache


@dataclass(frozen=True, eq=False, kw_only=True)
class Solution:
    """Response of q degrees of freedom in one load case, or in many with a leading axis.

    Attributes
    ----------
    motion : (..., dofs, inputs, frequencies) complex array
        Motion per unit of each input: waves of m headings, then the wind inputs.
    incoherent : (..., frequencies, dofs, dofs) complex array
        One-sided cross spectra per rad/s of the motion that is incoherent with the inputs.
    incoherent_force : (..., frequencies, retained, retained) complex array
        Cross spectra of the incoherent forces. They cannot be recovered from the motion, because
        a stiff support would magnify its rounding errors.
    offset : (..., dofs) array
        Mean position relative to the static equilibrium in still water [m, rad].
    convergence : dict of str to Convergence
        Residual and number of updates of each iterated force, by name.
    forces : dict
        `LinearisedForce.result` of each iterated force, by name.
    constant, linearised : LinearTerms
        Left-hand sides of the linear forces on all DOFs, and of the iterated ones on `retained`.
    terms : dict of str to LinearTerms, or None
        The converged terms of the forces that were to be `reported`, each on its own DOFs.
    """

    dofs: Dofs
    excitation: Excitation
    motion: np.ndarray
    incoherent: np.ndarray
    incoherent_force: np.ndarray
    offset: np.ndarray
    convergence: dict[str, Convergence]
    forces: dict[str, Any]
    constant: LinearTerms
    linearised: LinearTerms
    retained: Dofs
    terms: dict[str, LinearTerms] | None = None

    __repr__ = brief_repr

    def take(self, index: batch.Index) -> Self:
        """Return some load cases of a batch; an integer removes the batch axis."""
        values = {name: getattr(self, name) for name in self.__dataclass_fields__}
        excitation = values.pop("excitation").take(index)
        return replace(self, excitation=excitation, **batch.take(values, index))

    def to_rotor_inputs(self) -> Self:
        """Return the response to the inputs of the rotor's closed-loop simulation alone.

        These are the waves and the first wind input, the wind speed over the rotor. The other wind
        inputs are dropped, and the incoherent motion is zero.
        """
        motion = self.motion[..., : len(self.excitation.heading) + 1, :]
        return replace(
            self,
            motion=motion,
            incoherent=np.zeros_like(self.incoherent),
            incoherent_force=np.zeros_like(self.incoherent_force),
        )

    @property
    def has_incoherent_part(self) -> bool:
        """Whether a motion, or a reported force on a locked DOF, is incoherent with the inputs."""
        spectra = (terms.residual_psd for terms in (self.terms or {}).values())
        return bool(np.any(self.incoherent)) or any(psd is not None for psd in spectra)

    @property
    def converged(self) -> np.ndarray:
        """Whether all forces have converged (...)."""
        by_force = [force.converged for force in self.convergence.values()]
        return np.all([np.ones(self.offset.shape[:-1]), *by_force], axis=0)

    @property
    def iterations(self) -> np.ndarray:
        """Largest number of updates (...) of any force."""
        by_force = [force.iterations for force in self.convergence.values()]
        return np.max([np.zeros(self.offset.shape[:-1], dtype=int), *by_force], axis=0)

    @property
    def failure(self) -> str:
        """A message that names the unconverged forces, the worst first; empty if there are none."""
        ranked = sorted(self.convergence.items(), key=lambda item: -item[1].residual.max())
        return "; ".join(
            f"the force {name!r} did not converge in {force.iterations.max()} iterations "
            f"(relative residual {force.residual.max():.2g})"
            for name, force in ranked
            if not force.converged.all()
        )

    @property
    def to_wave(self) -> np.ndarray:
        """Motion (..., headings, frequencies, dofs) per metre of wave amplitude at each heading."""
        return np.moveaxis(self.motion[..., : len(self.excitation.heading), :], -3, -1)

    @property
    def to_wind(self) -> np.ndarray:
        """Motion (..., frequencies, dofs) per m/s of wind."""
        return to_input(self.motion, len(self.excitation.heading))

    @cached_property
    def covariance(self) -> np.ndarray:
        """Covariance (..., dofs, dofs) of the motions: Re ∫ (Σ H S Hᴴ + S_incoherent) dω."""
        weights = integration_weights(self.excitation.omega)
        input_variance = self.excitation.stacked(self.motion.shape[-2]) * weights
        input_std = np.sqrt(input_variance).astype(self.motion.real.dtype)
        motion = self.motion * input_std[..., None, :, :]
        # With real and imaginary parts side by side, one real product sums over all frequencies.
        motion = as_real(motion.reshape(*motion.shape[:-2], -1)).astype(float, copy=False)

        # The incoherent cross spectra are integrated over frequency, with their matrices flattened.
        spectra = self.incoherent
        numbers = as_real(np.ascontiguousarray(spectra).reshape(*spectra.shape[:-2], -1))
        incoherent = (weights.astype(numbers.dtype) @ numbers)[..., ::2]  # the real parts
        incoherent = incoherent.reshape(*spectra.shape[:-3], *spectra.shape[-2:])
        return motion @ motion.mT + incoherent

    @cached_property
    def dynamic_stiffness(self) -> np.ndarray:
        """Dynamic stiffness (..., frequencies, dofs, dofs) that was solved, drag included."""
        return self.stiffness_at(np.arange(len(self.excitation.omega)))

    def stiffness_at(self, index: np.ndarray) -> np.ndarray:
        """Return the dynamic stiffness (..., indices, dofs, dofs) at some of the frequencies."""
        omega = self.excitation.omega
        size = len(self.retained)
        zeros = np.zeros((*self.offset.shape[:-1], 1, size, size))  # the shape, even without terms
        # Statistically linearised forces, such as drag, are stored on the `retained` DOFs only.
        iterated = self.linearised.impedance(omega, index) + zeros
        iterated = reindex(iterated, self.retained, self.dofs, -2, -1)
        return self.constant.impedance(omega, index) + iterated


def to_input(transfer: np.ndarray, index: int) -> np.ndarray:
    """Return transfer functions (..., n, q) to one input of (..., q, r, n), zero if absent."""
    if index < transfer.shape[-2]:
        return np.moveaxis(transfer[..., index, :], -2, -1)
    return np.zeros((*transfer.shape[:-3], transfer.shape[-1], transfer.shape[-3]), dtype=complex)


def solve(
    forces: Sequence[Force],
    excitation: Excitation,
    settings: Settings = Settings(),
    *,
    dofs: Dofs | None = None,
    position: np.ndarray | None = None,
    reported: Collection[str] = (),
) -> Solution:
    """Solve Z(ω) X = F with every force linearised for the response that results.

    Parameters
    ----------
    forces : sequence of Force
        All forces of the model, inertia included.
    excitation : Excitation
        Spectra of one load case, or of many with a leading axis.
    settings : Settings
        Tolerance and limit of the iteration.
    dofs : tuple of str, optional
        The free degrees of freedom, by default all that the forces name.
    position : (dofs,) array, optional
        The static equilibrium of the forces, if it is known. Forces that are stacked over designs
        need the positions (designs, dofs).
    reported : collection of str
        The names of the forces whose `terms` the solution keeps.

    Returns
    -------
    Solution
        Its `failure` names the forces that have not converged.

    Raises
    ------
    ValueError
        Names are not unique, a force returns invalid terms, or there is no equilibrium.
    """
    names = [force.name for force in forces]
    if repeated := sorted({name for name in names if names.count(name) > 1}):
        raise ValueError(f"each force needs its own name; repeated: {', '.join(repeated)}")
    dofs = dofs or tuple(dict.fromkeys(dof for force in forces for dof in force.dofs))
    start = equilibrium(forces, dofs) if position is None else np.atleast_2d(position)

    cases = excitation.batched()
    count = len(cases.wave_spectrum)
    inputs = cases.active_inputs  # of the whole batch, so that all chunks have the same shape
    # Forces that are stacked over designs cannot be divided into chunks.
    chunk_count = 1 if len(start) > 1 else min(count, math.ceil(count * len(cases.omega) / CHUNK))
    chunks = np.array_split(np.arange(count), chunk_count)
    parts = [
        _solve_chunk(forces, dofs, start, cases.take(chunk), settings, inputs, reported)
        for chunk in chunks
    ]
    solution = Solution(
        dofs=dofs, excitation=cases, **batch.concatenate(parts, [len(c) for c in chunks])
    )
    was_batched = cases is excitation
    return solution if was_batched else replace(solution.take(0), excitation=excitation)


def _solve_chunk(
    forces: Sequence[Force],
    dofs: Dofs,
    start: np.ndarray,
    excitation: Excitation,
    settings: Settings,
    inputs: int,
    reported: Collection[str],
) -> dict[str, Any]:
    """Solve a few load cases together, and return the fields of `Solution` that depend on them.

    `start` is the static equilibrium in still water. At least the first `inputs` inputs get a
    transfer function.
    """
    position = start
    fixed = [force for force in forces if not force.depends_on_position]
    others = [force for force in forces if force.depends_on_position]
    fixed_terms, _, _ = linearised(fixed, dofs, position, excitation)
    random = tuple(d for own, terms in fixed_terms if terms.residual_psd is not None for d in own)
    other_terms, iterated, retained = linearised(others, dofs, position, excitation, random)

    # The mean forces of the linear terms, such as mean drift, move the equilibrium.
    mean_terms = [
        (force_dofs, LinearTerms(mean_force=terms.mean_force))
        for force_dofs, terms in other_terms + fixed_terms
    ]
    mean_load = total_terms(mean_terms, dofs).mean_force
    if mean_load is not None:  # the load cases have their own equilibria
        position = equilibrium(forces, dofs, start.repeat(len(mean_load), axis=0), mean_load)
        other_terms, iterated, retained = linearised(others, dofs, position, excitation, random)
    constant = total_terms(other_terms + fixed_terms, dofs)

    # The degrees of freedom on which no iterated force acts are eliminated once.
    spectra = excitation.stacked(max(inputs, input_count(excitation, constant)))
    equations = Equations(dofs, retained, constant, position, excitation.omega, spectra)
    iterates = [Iterate(*item, retained, excitation.sizes) for item in iterated]

    # Only the turbine has loads due to the further wind inputs, so the iteration need not tell
    # them apart. Folding replaces them by one incoherent input for each retained DOF.
    distinct_inputs = len(excitation.heading) + WIND_INPUTS
    folding_pays = spectra.shape[1] > distinct_inputs + len(retained)
    reduced = equations.folded(distinct_inputs) if folding_pays else equations
    motion, terms, convergence = converge(reduced, iterates, settings)
    if reduced is not equations:  # the transfer functions of the single inputs are still needed
        # The converged forces are those that `reduced` has assembled, plus `terms`.
        equations.hold(reduced.assembled_terms)
        motion = equations.solve(terms)
    by_name = {item.force.name: item for item in iterates}

    def terms_of(force: Force) -> LinearTerms:
        if force.name in by_name:
            return by_name[force.name].own_terms
        ((_, own),), _, _ = linearised([force], dofs, position, excitation)
        return own

    return solution_fields(equations, motion, iterates) | {
        "terms": {f.name: terms_of(f) for f in forces if f.name in reported} or None,
        "offset": equations.mean_position(terms) - start,
        "convergence": convergence,
        "linearised": left_hand_side(equations.assembled_terms) + left_hand_side(terms),
    }


def input_count(excitation: Excitation, constant: LinearTerms) -> int:
    """Return the number of inputs; the wind has a transfer function even without turbulence."""
    given = 0 if constant.excitation is None else constant.excitation.shape[-1]
    return max(excitation.active_inputs, min(given, len(excitation.heading) + 1))


def solution_fields(
    equations: Equations, motion: Motion, iterates: Sequence[Iterate]
) -> dict[str, Any]:
    """Return the fields of `Solution` that follow from the converged motion.

    `motion` has only the retained DOFs of the `equations`; the condensed ones are recovered here.
    `iterates` are the statistically linearised forces, such as drag, with their final coefficients.
    """
    transfer, incoherent = equations.expand(motion)
    # The incoherent cross spectra are F Fᴴ, with F (cases, frequencies, dofs, components).
    factor = incoherent.transpose(0, 3, 1, 2).astype(np.complex64, order="C")

    # The cross spectra of the incoherent forces, summed over the linear and the iterated ones.
    cases, frequencies, _, _ = factor.shape
    retained = len(equations.retained)
    incoherent_force = np.zeros((cases, frequencies, retained, retained), np.complex64)
    for terms in (equations.incoherent, *(item.terms for item in iterates)):
        if terms.residual_psd is not None:
            incoherent_force += terms.residual_psd
    return {
        "motion": transfer,
        "incoherent": factor @ factor.conj().swapaxes(2, 3),
        "incoherent_force": incoherent_force,
        "forces": {
            item.force.name: item.linearised.result(motion.of(item.force.dofs), item.coefficients)
            for item in iterates
        },
        "constant": left_hand_side(equations.constant),
        "retained": equations.retained,
    }


def left_hand_side(terms: LinearTerms) -> LinearTerms:
    """Return terms without their forces."""
    return replace(terms, excitation=None, residual_psd=None, mean_force=None)


def linearised(
    forces: Sequence[Force],
    dofs: Dofs,
    position: np.ndarray,
    excitation: Excitation,
    also_retained: Dofs = (),
) -> tuple[list[tuple[Dofs, LinearTerms]], list[tuple[Force, LinearisedForce, np.ndarray]], Dofs]:
    """Linearise forces about positions (cases, dofs), and separate linear from iterated ones.

    Returns
    -------
    constant : list of tuple
        The DOFs and the terms of each linear force.
    iterated : list of tuple
        Each iterated force, its linearisation, and the positions of its DOFs.
    retained : tuple of str
        The DOFs that must not be condensed: those of iterated and incoherent forces, and
        `also_retained`. If there are none, all are retained.
    """
    constant = []
    iterated = []
    needed = set(also_retained)
    for force in forces:
        local_position = reindex(position, dofs, force.dofs)
        linear = force.linearise(local_position, excitation)
        if isinstance(linear, LinearTerms):
            terms = with_static_stiffness(linear, force, local_position)
            terms = terms.checked(force.name, d=len(force.dofs), **excitation.sizes)
            constant.append((force.dofs, terms))
        elif isinstance(linear, LinearisedForce):
            iterated.append((force, linear, local_position))
        else:
            raise ValueError(
                f"force {force.name!r}: linearise returned {type(linear).__name__}, expected "
                "LinearTerms or a LinearisedForce"
            )
        # An incoherent force is an input of the condensed equations, so its DOFs are retained too.
        if isinstance(linear, LinearisedForce) or linear.residual_psd is not None:
            needed |= set(force.dofs)
    retained = tuple(dof for dof in dofs if dof in needed)
    return constant, iterated, retained if retained else dofs


def total_terms(parts: Sequence[tuple[Dofs, LinearTerms]], dofs: Dofs) -> LinearTerms:
    """Return the sum over common DOFs of terms that each have their own."""
    return LinearTerms.sum(terms.reindexed(force_dofs, dofs) for force_dofs, terms in parts)


def linear_terms(
    forces: Sequence[Force], dofs: Dofs, position: np.ndarray, excitation: Excitation
) -> LinearTerms:
    """Return the summed linear terms of forces about a position (dofs,), without iterating.

    A force that depends on the response, such as drag, takes its starting coefficients.
    """
    excitation = excitation.batched()
    constant, iterated, _ = linearised(forces, dofs, position[None], excitation)
    total = total_terms(constant, dofs)
    for force, linearisation, local_position in iterated:
        total += Iterate(force, linearisation, local_position, dofs, excitation.sizes).terms
    return batch.take(total, 0)  # without the axis of load cases
