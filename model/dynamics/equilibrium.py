"""Static equilibrium of forces on named degrees of freedom."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from model.dynamics.dofs import Dofs, reindex
from model.dynamics.force import Force, LinearTerms

MAX_STEPS = 50
ENERGY_RTOL = 1e-19  # work of the residual over that of the largest forces; steps are below 1 µm


class NoEquilibrium(ValueError):
    """The static forces do not balance."""


def static_terms(
    forces: Sequence[Force], dofs: Dofs, position: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return each of f forces (f, b, q) at positions (b, q), and the total stiffness (b, q, q)."""
    loads = np.zeros((len(forces), *position.shape))
    total = np.zeros((*position.shape, len(dofs)))
    for k, force in enumerate(forces):
        static = force.static(reindex(position, dofs, force.dofs))
        if not isinstance(static, tuple) or len(static) != 2:
            raise ValueError(f"force {force.name!r}: static must return (force, stiffness)")
        terms = LinearTerms(mean_force=static[0], stiffness=static[1])
        terms = terms.checked(force.name, b=len(position), d=len(force.dofs))
        terms = terms.reindexed(force.dofs, dofs)
        loads[k] = terms.mean_force
        total += np.asarray(terms.stiffness)
    return loads, total


def equilibrium(
    forces: Sequence[Force],
    dofs: Dofs,
    start: np.ndarray | None = None,
    load: np.ndarray | float = 0.0,
) -> np.ndarray:
    """Return the positions (b, q) at which the static forces balance, by Newton's method.

    Parameters
    ----------
    dofs : tuple of str
        The q free degrees of freedom; all others are locked at zero.
    start : (b, q) array, optional
        First positions, by default one at zero.
    load : (b, q) array
        Additional constant force.

    Raises
    ------
    NoEquilibrium
        There is no equilibrium. The message names the DOF, its residual and the forces on it.
    """
    position = np.zeros((1, len(dofs))) if start is None else start
    per_step = np.max([reindex(1 / f.max_step(), f.dofs, dofs) for f in forces], axis=0)
    scale = np.zeros(len(position))
    for _ in range(MAX_STEPS):
        loads, stiffness = static_terms(forces, dofs, position)
        residual, diagonal = loads.sum(axis=0) + load, np.abs(np.einsum("bii->bi", stiffness))
        diagonal[diagonal == 0] = np.inf
        scale = np.maximum(
            scale, ((np.abs(loads).sum(axis=0) + np.abs(load)) ** 2 / diagonal).sum(axis=1)
        )
        step = static_displacement(stiffness, residual, dofs)
        work = np.abs(step * residual)
        if np.all(work.sum(axis=1) <= ENERGY_RTOL * scale):
            return position + step
        position = position + step / np.abs(step * per_step).max(axis=1, initial=1.0, keepdims=True)
    case, dof = np.unravel_index(np.argmax(work), work.shape)
    acting = zip(forces, loads[:, case, dof], strict=True)
    raise NoEquilibrium(
        f"no mean offset found: after {MAX_STEPS} steps, {dofs[dof]} is {position[case, dof]:.4g} "
        f"with a residual force of {residual[case, dof]:.3g} (SI units) from "
        + ", ".join(f"{force.name} ({value:.3g})" for force, value in acting if value)
    )


def static_displacement(stiffness: np.ndarray, force: np.ndarray, dofs: Dofs) -> np.ndarray:
    """Solve K x = f for x (b, q). A DOF with neither stiffness nor force stays at zero.

    Raises
    ------
    NoEquilibrium
        A force acts on a degree of freedom without stiffness, or K is singular.
    """
    free = np.einsum("bii->bi", stiffness) == 0
    loaded = free & (np.abs(force) > 1e-9 * np.abs(force).max(initial=0.0))
    if loaded.any():
        names = ", ".join(np.array(dofs)[loaded.any(axis=0)])
        raise NoEquilibrium(f"no mean offset: no stiffness resists the mean force in {names}")
    stiffness = np.where(free[..., None], np.eye(len(dofs)), stiffness)
    try:
        return np.linalg.solve(stiffness, np.where(free, 0.0, force)[..., None])[..., 0]
    except np.linalg.LinAlgError:
        raise NoEquilibrium("no mean offset found: the static stiffness is singular") from None
