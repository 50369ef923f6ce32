"""Static equilibrium of forces on named degrees of freedom."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from model.dynamics.dofs import Dofs, reindex
from model.dynamics.force import Force, LinearTerms

MAX_STEPS = 50
ENERGY_RTOL = 1e-19  # work of the residual over that of the largest forces; steps are below 1 µm
HORIZONTAL = ("surge", "sway", "yaw")  # a body can travel far in these before a force holds it
MAX_DRIFT_STEPS = 400  # of up to MAX_DRIFT_RADIUS; 80 water depths for a moored floater
MAX_DRIFT_RADIUS = 4.0  # of `Force.max_step`
_DRIFT_TOLERANCE = 1e-3  # of `Force.max_step`; Newton's method continues from there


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

    If that fails, or ends far away in an unstable position, the search follows the `drift`.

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
    start = np.zeros((1, len(dofs))) if start is None else start
    per_step = _per_step(forces, dofs)
    soft = _horizontal(dofs, per_step)
    try:
        position, stiffness = _newton(forces, dofs, start, load)
        far = np.abs((position - start) * per_step)[:, soft].max(axis=1, initial=0.0) > 1
        # A distant equilibrium may be unstable, such as one with the floater turned about.
        if all(_lowest(_condensed(k, soft, per_step)[0])[0] > 0 for k in stiffness[far]):
            return position
        failure = NoEquilibrium("no stable mean offset found")
    except NoEquilibrium as error:
        if not soft.any():
            raise
        failure = error
    try:
        return _newton(forces, dofs, drift(forces, dofs, start, load), load)[0]
    except NoEquilibrium:
        raise
    except ValueError as error:  # the drift has left the range in which a force is defined
        raise NoEquilibrium(f"{failure}; further on, {error}") from None


def drift(
    forces: Sequence[Force], dofs: Dofs, start: np.ndarray, load: np.ndarray | float = 0.0
) -> np.ndarray:
    """Return positions (b, q) close to where the bodies come to rest after a slow drift.

    The `HORIZONTAL` motions follow the net force, as they would under heavy damping, and all others
    stay in equilibrium (pseudo-transient continuation). Unlike Newton's method, this crosses
    regions without stiffness and leaves unstable positions. The arguments are those of
    `equilibrium`.

    Raises
    ------
    NoEquilibrium
        A body drifts free. The message names it.

    References
    ----------
    Kelley and Keyes, SIAM Journal on Numerical Analysis 35 (1998), doi:10.1137/S0036142996304796.
    """
    position = np.array(start)
    per_step = _per_step(forces, dofs)
    soft = _horizontal(dofs, per_step)
    radius, last = np.ones(len(position)), np.zeros_like(position)
    for _ in range(MAX_DRIFT_STEPS):
        loads, stiffness = static_terms(forces, dofs, position)
        residual = loads.sum(axis=0) + load
        cases = zip(stiffness, residual, radius, strict=True)
        step = np.array([_drift_step(*case, soft, per_step) for case in cases])
        scaled = step * per_step
        if np.abs(scaled).max() < _DRIFT_TOLERANCE:
            return position
        # The step grows while its direction persists, and shrinks when it overshoots.
        onwards = (scaled * last)[:, soft].sum(axis=1) >= 0
        radius = np.minimum(radius * np.where(onwards, 1.3, 0.4), MAX_DRIFT_RADIUS)
        excess = np.abs(scaled[:, ~soft]).max(axis=1, initial=1.0, keepdims=True)
        position, last = position + step / excess, scaled
    case, dof = np.unravel_index(np.argmax(np.abs(scaled)), scaled.shape)
    if not soft[dof] or radius[case] < MAX_DRIFT_RADIUS:
        return position  # Newton's method converges from here, or reports the residual
    body, _, motion = dofs[dof].rpartition(".")
    raise NoEquilibrium(
        f"no mean offset: {body or 'the platform'} drifts free; nothing holds the mean load of "
        f"{residual[case, dof]:.3g} in {motion}, which has reached {position[case, dof]:.4g} "
        "(SI units)"
    )


def _per_step(forces: Sequence[Force], dofs: Dofs) -> np.ndarray:
    """Return the inverse (q,) of the largest step in each DOF; zero without a limit."""
    return np.max([reindex(1 / f.max_step(), f.dofs, dofs) for f in forces], axis=0)


def _horizontal(dofs: Dofs, per_step: np.ndarray) -> np.ndarray:
    """Return which DOFs (q,) are horizontal motions with a nonlinear force."""
    return np.array([dof.rpartition(".")[2] in HORIZONTAL for dof in dofs]) & (per_step > 0)


def _condensed(
    stiffness: np.ndarray, soft: np.ndarray, per_step: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the stiffness (h, h) of h soft DOFs per step, and the compliance of the others."""
    others = stiffness[np.ix_(~soft, ~soft)]
    try:
        compliance = np.linalg.inv(others + np.diag(np.diag(others) == 0))
    except np.linalg.LinAlgError:
        raise NoEquilibrium("no mean offset found: the static stiffness is singular") from None
    coupled = stiffness[np.ix_(soft, ~soft)] @ compliance @ stiffness[np.ix_(~soft, soft)]
    size = np.outer(per_step[soft], per_step[soft])
    return (stiffness[np.ix_(soft, soft)] - coupled) / size, compliance


def _lowest(matrix: np.ndarray) -> tuple[float, np.ndarray]:
    """Return the eigenvalue with the smallest real part, and its unit vector, as real numbers."""
    values, vectors = np.linalg.eig(matrix)
    k = values.real.argmin()
    return float(values[k].real), vectors[:, k].real


def _drift_step(
    stiffness: np.ndarray, force: np.ndarray, radius: float, soft: np.ndarray, per_step: np.ndarray
) -> np.ndarray:
    """Return a step (q,) whose soft part is about `radius` steps long at most."""
    matrix, compliance = _condensed(stiffness, soft, per_step)
    net = force[soft] - stiffness[np.ix_(soft, ~soft)] @ compliance @ force[~soft]
    net = net / per_step[soft]
    lowest, direction = _lowest(matrix)
    damping = np.linalg.norm(net) / radius + max(-lowest, 0.0)
    move = np.linalg.lstsq(matrix + damping * np.eye(len(net)), net, rcond=None)[0]
    if lowest < -1e-9 * np.abs(matrix).max():  # symmetry can balance an unstable position
        move += 0.1 * np.copysign(radius, direction @ move) * direction
    step = np.zeros(len(force))
    step[soft] = move / max(np.linalg.norm(move) / radius, 1.0) / per_step[soft]
    step[~soft] = compliance @ (force[~soft] - stiffness[np.ix_(~soft, soft)] @ step[soft])
    return step


def _newton(
    forces: Sequence[Force], dofs: Dofs, position: np.ndarray, load: np.ndarray | float
) -> tuple[np.ndarray, np.ndarray]:
    """Return the equilibria (b, q) with their stiffness (b, q, q); raise NoEquilibrium."""
    per_step = _per_step(forces, dofs)
    scale = np.zeros(len(position))
    for _ in range(MAX_STEPS):
        loads, stiffness = static_terms(forces, dofs, position)
        residual = loads.sum(axis=0) + load
        # Forces and moments are compared by their work, which has one unit for all DOFs.
        diagonal = np.abs(np.einsum("bii->bi", stiffness))
        diagonal[diagonal == 0] = np.inf
        gross_load = np.abs(loads).sum(axis=0) + np.abs(load)
        scale = np.maximum(scale, (gross_load**2 / diagonal).sum(axis=1))
        step = static_displacement(stiffness, residual, dofs)
        work = np.abs(step * residual)
        if np.all(work.sum(axis=1) <= ENERGY_RTOL * scale):
            return position + step, stiffness
        # A catenary is far from linear, so no step exceeds the `max_step` of a force.
        excess = np.abs(step * per_step).max(axis=1, initial=1.0, keepdims=True)
        position = position + step / excess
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
