"""Static equilibrium of forces on named degrees of freedom.

Theory: docs/theory/theory.md#equation-of-motion
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio_model import trace
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.force import Force, LinearTerms

MAX_STEPS = 50
ENERGY_RTOL = 1e-19  # work of the residual over that of the largest forces; steps are below 1 µm
_JUMP_RTOL = 1e-10  # the same ratio for steps to and fro across a jump, which are below 1 mm
_SMALLEST_STEP = 1e-11  # m or rad
HORIZONTAL = ("surge", "sway", "yaw")  # a body can travel far in these before a force holds it
MAX_DRIFT_STEPS = 400  # of up to MAX_DRIFT_RADIUS; 80 water depths for a moored floater
MAX_DRIFT_RADIUS = 4.0  # of `Force.max_step`
_DRIFT_TOLERANCE = 1e-3  # of `Force.max_step`; Newton's method continues from there


class NoEquilibrium(ValueError):
    """The static forces do not balance."""


class FreeDrift(NoEquilibrium):
    """Nothing holds a body against its mean load."""


def static_terms(
    forces: Sequence[Force], dofs: Dofs, position: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Evaluate the static forces at positions (cases, dofs), in SI units.

    Returns
    -------
    loads : (forces, cases, dofs) array
        The steady load of each force.
    stiffness : (cases, dofs, dofs) array
        The tangent stiffness of all forces together.
    """
    loads = np.zeros((len(forces), *position.shape))
    stiffness = np.zeros((*position.shape, len(dofs)))
    for k, force in enumerate(forces):
        static = force.static(reindex(position, dofs, force.dofs))
        if not isinstance(static, tuple) or len(static) != 2:
            raise ValueError(f"force {force.name!r}: static must return (force, stiffness)")
        load, tangent = static
        terms = LinearTerms(mean_force=load, stiffness=tangent)
        terms = terms.checked(force.name, b=len(position), d=len(force.dofs))
        terms = terms.reindexed(force.dofs, dofs)
        loads[k] = terms.mean_force
        stiffness += np.asarray(terms.stiffness)
    return loads, stiffness


def equilibrium(
    forces: Sequence[Force],
    dofs: Dofs,
    start: np.ndarray | None = None,
    load: np.ndarray | float = 0.0,
) -> np.ndarray:
    """Return the positions (cases, dofs) at which the static forces balance, by Newton's method.

    If that fails, or ends far away in an unstable position, the search follows the `drift`.

    Parameters
    ----------
    forces : sequence of Force
        The forces whose `static` loads must balance.
    dofs : tuple of str
        The free degrees of freedom; all others are locked at zero.
    start : (cases, dofs) array, optional
        First positions, by default one at zero.
    load : (cases, dofs) array
        Additional constant force.

    Raises
    ------
    NoEquilibrium
        There is no equilibrium. The message names the DOF, its residual and the forces on it.
    """
    start = np.zeros((1, len(dofs))) if start is None else start
    inverse_max_step = _inverse_max_step(forces, dofs)
    horizontal = _horizontal_mask(dofs, inverse_max_step)

    def is_stable(matrix: np.ndarray) -> bool:
        """Return whether a stiffness (dofs, dofs) restores all horizontal motions."""
        condensed, _ = _horizontal_stiffness(matrix, horizontal, inverse_max_step)
        lowest_eigenvalue, _ = _lowest_mode(condensed)
        return lowest_eigenvalue > 0

    try:
        position, stiffness = _newton(forces, dofs, start, load)
        steps_from_start = np.abs((position - start) * inverse_max_step)
        is_far = steps_from_start[:, horizontal].max(axis=1, initial=0.0) > 1
        # A distant equilibrium may be unstable, such as one with the floater turned about.
        if all(is_stable(matrix) for matrix in stiffness[is_far]):
            return position
        failure = NoEquilibrium("no stable mean offset found")
    except NoEquilibrium as error:
        if not horizontal.any():
            raise
        failure = error

    try:
        position, _ = _newton(forces, dofs, drift(forces, dofs, start, load), load)
        return position
    except NoEquilibrium:  # it is a ValueError too, but already has its message
        raise
    except ValueError as error:  # the drift has left the range in which a force is defined
        raise NoEquilibrium(f"{failure}; further on, {error}") from None


def drift(
    forces: Sequence[Force], dofs: Dofs, start: np.ndarray, load: np.ndarray | float = 0.0
) -> np.ndarray:
    """Return positions (cases, dofs) close to where the bodies come to rest after a slow drift.

    The `HORIZONTAL` motions follow the net force, as they would under heavy damping, and all others
    stay in equilibrium (pseudo-transient continuation). Unlike Newton's method, this crosses
    regions without stiffness and leaves unstable positions. The arguments are those of
    `equilibrium`.

    Source: Kelley and Keyes (1998).

    Raises
    ------
    FreeDrift
        A body drifts free. The message names it.
    """
    position = np.array(start)
    inverse_max_step = _inverse_max_step(forces, dofs)
    horizontal = _horizontal_mask(dofs, inverse_max_step)
    radius = np.ones(len(position))  # limit of a step, in units of `Force.max_step`
    previous_step = np.zeros_like(position)
    for count in range(1, MAX_DRIFT_STEPS + 1):
        loads, stiffness = static_terms(forces, dofs, position)
        residual = loads.sum(axis=0) + load
        cases = zip(stiffness, residual, radius, strict=True)
        step = np.array([_drift_step(*case, horizontal, inverse_max_step) for case in cases])
        relative_step = step * inverse_max_step
        if trace.enabled():
            trace.iteration(
                "drift to equilibrium", count, np.abs(relative_step).max(), _DRIFT_TOLERANCE
            )
        if np.abs(relative_step).max() < _DRIFT_TOLERANCE:
            return position

        # The step grows while its direction persists, and shrinks when it overshoots.
        same_direction = (relative_step * previous_step)[:, horizontal].sum(axis=1) >= 0
        radius = np.minimum(radius * np.where(same_direction, 1.3, 0.4), MAX_DRIFT_RADIUS)
        # The step is shortened if a DOF that is not horizontal would exceed its `max_step`.
        excess = np.abs(relative_step[:, ~horizontal]).max(axis=1, initial=1.0, keepdims=True)
        position = position + step / excess
        previous_step = relative_step

    # No rest was reached. A body drifts free if it still travels at the largest step.
    case, dof = np.unravel_index(np.argmax(np.abs(relative_step)), relative_step.shape)
    if not horizontal[dof] or radius[case] < MAX_DRIFT_RADIUS:
        return position  # Newton's method converges from here, or reports the residual
    body, _, motion = dofs[dof].rpartition(".")
    raise FreeDrift(
        f"no mean offset: {body or 'the platform'} drifts free; nothing holds the mean load of "
        f"{residual[case, dof]:.3g} in {motion}, which has reached {position[case, dof]:.4g} "
        "(SI units)"
    )


def _inverse_max_step(forces: Sequence[Force], dofs: Dofs) -> np.ndarray:
    """Return the inverse (dofs,) of the largest step in each DOF; zero without a limit."""
    return np.max([reindex(1 / f.max_step(), f.dofs, dofs) for f in forces], axis=0)


def _horizontal_mask(dofs: Dofs, inverse_max_step: np.ndarray) -> np.ndarray:
    """Return which DOFs (dofs,) are horizontal motions with a nonlinear force."""
    return np.array([dof.rpartition(".")[2] in HORIZONTAL for dof in dofs]) & (inverse_max_step > 0)


def _horizontal_stiffness(
    stiffness: np.ndarray, horizontal: np.ndarray, inverse_max_step: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Condense a stiffness (dofs, dofs) statically onto the horizontal DOFs h.

    `horizontal` is a mask (dofs,), and `inverse_max_step` (dofs,) is 1 / `Force.max_step`.

    Returns
    -------
    condensed : (horizontal, horizontal) array
        K_hh - K_ho K_oo⁻¹ K_oh, for displacements in units of `Force.max_step`, so that
        translations and rotations are comparable.
    compliance : (others, others) array
        K_oo⁻¹ of the other DOFs o. A zero on the diagonal of K_oo is replaced by 1.
    """
    others = stiffness[np.ix_(~horizontal, ~horizontal)]
    try:
        compliance = np.linalg.inv(others + np.diag(np.diag(others) == 0))
    except np.linalg.LinAlgError:
        raise NoEquilibrium("no mean offset found: the static stiffness is singular") from None
    coupled = (
        stiffness[np.ix_(horizontal, ~horizontal)]
        @ compliance
        @ stiffness[np.ix_(~horizontal, horizontal)]
    )
    size = np.outer(inverse_max_step[horizontal], inverse_max_step[horizontal])
    return (stiffness[np.ix_(horizontal, horizontal)] - coupled) / size, compliance


def _lowest_mode(matrix: np.ndarray) -> tuple[float, np.ndarray]:
    """Return the eigenvalue with the smallest real part, and its unit vector, as real numbers."""
    values, vectors = np.linalg.eig(matrix)
    k = values.real.argmin()
    return float(values[k].real), vectors[:, k].real


def _drift_step(
    stiffness: np.ndarray,
    force: np.ndarray,
    radius: float,
    horizontal: np.ndarray,
    inverse_max_step: np.ndarray,
) -> np.ndarray:
    """Return one step (dofs,) of the `drift` under a residual force (dofs,).

    The horizontal DOFs move by (K + c I)⁻¹ f, an implicit time step with the damping c, but by no
    more than `radius` times `Force.max_step`. The others move to their linear equilibrium.
    `horizontal` is a mask (dofs,), and `inverse_max_step` (dofs,) is 1 / `Force.max_step`.
    """
    # Stiffness and force are condensed onto the horizontal DOFs, in units of `Force.max_step`.
    condensed, compliance = _horizontal_stiffness(stiffness, horizontal, inverse_max_step)
    net_force = (
        force[horizontal]
        - stiffness[np.ix_(horizontal, ~horizontal)] @ compliance @ force[~horizontal]
    )
    net_force = net_force / inverse_max_step[horizontal]

    # The damping outweighs a negative stiffness, and keeps the step near or within the radius.
    lowest_eigenvalue, softest_direction = _lowest_mode(condensed)
    damping = np.linalg.norm(net_force) / radius + max(-lowest_eigenvalue, 0.0)
    move = np.linalg.lstsq(condensed + damping * np.eye(len(net_force)), net_force, rcond=None)[0]
    if lowest_eigenvalue < -1e-9 * np.abs(condensed).max():
        # Symmetry can balance an unstable position, so push the body off it.
        move += 0.1 * np.copysign(radius, softest_direction @ move) * softest_direction

    step = np.zeros(len(force))
    excess = max(np.linalg.norm(move) / radius, 1.0)
    step[horizontal] = move / excess / inverse_max_step[horizontal]
    step[~horizontal] = compliance @ (
        force[~horizontal] - stiffness[np.ix_(~horizontal, horizontal)] @ step[horizontal]
    )
    return step


def _newton(
    forces: Sequence[Force], dofs: Dofs, position: np.ndarray, load: np.ndarray | float
) -> tuple[np.ndarray, np.ndarray]:
    """Return equilibria (cases, dofs) and their stiffness by Newton's method, from a first guess.

    `load` is an additional constant force. The iteration ends when the work of the residual force
    over its step is negligible against the work Σ f² / k of the forces that balance each other.
    A force from a table can jump slightly across the balance, which then lies at the jump. So the
    iteration also ends when a very small work no longer falls.

    Raises
    ------
    NoEquilibrium
        The stiffness is singular, or `MAX_STEPS` do not suffice.
    """
    inverse_max_step = _inverse_max_step(forces, dofs)
    gross_work = np.zeros(len(position))
    least_work = np.full(len(position), np.inf)
    for count in range(1, MAX_STEPS + 1):
        loads, stiffness = static_terms(forces, dofs, position)
        residual = loads.sum(axis=0) + load

        # Forces and moments are compared by their work, which has one unit for all DOFs.
        diagonal = np.abs(np.einsum("bii->bi", stiffness))
        diagonal[diagonal == 0] = np.inf  # a DOF without stiffness adds no work f² / k
        gross_load = np.abs(loads).sum(axis=0) + np.abs(load)
        gross_work = np.maximum(gross_work, (gross_load**2 / diagonal).sum(axis=1))
        step = static_displacement(stiffness, residual, dofs)
        work = np.abs(step * residual)
        relative_work = work.sum(axis=1) / np.where(gross_work > 0, gross_work, 1.0)
        if trace.enabled():
            trace.iteration("mean equilibrium", count, relative_work.max(), ENERGY_RTOL)
        # Mooring lines can balance each other, so that their sum is rounding from the start.
        is_rounding = np.abs(step).max(axis=1, initial=0.0) < _SMALLEST_STEP
        is_at_jump = (least_work / 2 < relative_work) & (relative_work <= _JUMP_RTOL)
        if np.all((relative_work <= ENERGY_RTOL) | is_rounding | is_at_jump):
            return position + step, stiffness
        least_work = np.minimum(least_work, relative_work)

        # A catenary is far from linear, so no step exceeds the `max_step` of a force.
        excess = np.abs(step * inverse_max_step).max(axis=1, initial=1.0, keepdims=True)
        position = position + step / excess

    # There is no convergence. Report the DOF that is farthest from it, and the forces on it.
    case, dof = np.unravel_index(np.argmax(work), work.shape)
    acting = zip(forces, loads[:, case, dof], strict=True)
    raise NoEquilibrium(
        f"no mean offset found: after {MAX_STEPS} steps, {dofs[dof]} is {position[case, dof]:.4g} "
        f"with a residual force of {residual[case, dof]:.3g} (SI units) from "
        + ", ".join(f"{force.name} ({value:.3g})" for force, value in acting if value)
    )


def static_displacement(stiffness: np.ndarray, force: np.ndarray, dofs: Dofs) -> np.ndarray:
    """Solve K x = f for x (cases, dofs). A DOF with neither stiffness nor force stays at zero.

    Raises
    ------
    NoEquilibrium
        A force acts on a degree of freedom without stiffness, or K is singular.
    """
    unrestrained = np.einsum("bii->bi", stiffness) == 0
    loaded = unrestrained & (np.abs(force) > 1e-9 * np.abs(force).max(initial=0.0))
    if loaded.any():
        names = ", ".join(np.array(dofs)[loaded.any(axis=0)])
        raise NoEquilibrium(f"no mean offset: no stiffness resists the mean force in {names}")
    # The equation of an unrestrained DOF is replaced by x = 0.
    stiffness = np.where(unrestrained[..., None], np.eye(len(dofs)), stiffness)
    try:
        return np.linalg.solve(stiffness, np.where(unrestrained, 0.0, force)[..., None])[..., 0]
    except np.linalg.LinAlgError:
        raise NoEquilibrium("no mean offset found: the static stiffness is singular") from None
