"""Natural modes of a system whose mass and damping depend on frequency."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

import numpy as np
from scipy.linalg import eig, eigh
from scipy.optimize import linear_sum_assignment

from model.describe import brief_repr
from model.dynamics.dofs import Dofs

DRIFT = 2 * np.pi / 3600  # rad/s; a slower motion is unrestrained
FREQUENCY_RTOL = 1e-8  # last change of an eigenvalue; the next is a tenth of it
_REAL = 1e-9  # rad/s; an eigenvalue with a smaller imaginary part does not oscillate


@dataclass(frozen=True, eq=False, kw_only=True)
class Modes:
    """Natural modes.

    Attributes
    ----------
    names : tuple of str
        Leading degree of freedom of each of the k modes.
    frequency, damping_ratio : (k,) array
        [rad/s], [-]
    shape : (q, k) complex array
        The largest component times its `scale` is 1.
    frequency_infinite : (k,) array
        Natural frequencies with the infinite-frequency added mass, as a linearisation without
        radiation memory has them [rad/s].
    """

    names: tuple[str, ...]
    frequency: np.ndarray
    damping_ratio: np.ndarray
    shape: np.ndarray
    frequency_infinite: np.ndarray

    __repr__ = brief_repr


def damped_modes(
    dofs: Dofs,
    constant: tuple[np.ndarray, np.ndarray, np.ndarray],
    impedance: Callable[[np.ndarray], np.ndarray],
    scale: np.ndarray,
    *,
    gyroscopic: bool = False,
    feedback: Callable[[np.ndarray], np.ndarray] | None = None,
    constrained: Dofs = (),
) -> Modes:
    """Return the modes, each with the mass and damping of its own frequency (p-k method).

    The modes of the constant matrices are tracked by the modal assurance criterion. An overdamped
    mode keeps its undamped frequency and its modal damping. Unrestrained motions are left out.

    Parameters
    ----------
    constant : three (q, q) arrays
        Mass and damping at infinite frequency, and static stiffness.
    impedance : callable
        Gives the whole dynamic stiffness (m, q, q) at frequencies (m,) [rad/s].
    scale : (q,) array
        Weights of the components when the shapes are normalised.
    gyroscopic : bool
        Whether the matrices are far from symmetric, as in multi-blade coordinates.
    feedback : callable, optional
        The part of `impedance` that also acts in `Modes.frequency_infinite`, such as a controller.
    constrained : tuple of str
        DOFs that penalty springs hold. The modes of these springs, the highest, are left out.

    Raises
    ------
    ValueError
        The system is statically unstable, or a degree of freedom has no mass.
    """
    mass, damping, stiffness = constant

    def matrices(omega: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        z, each = impedance(omega), omega[:, None, None]
        return (stiffness - z.real) / each**2, z.imag / each

    def without_memory(omega: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        assert feedback is not None
        z, each = feedback(omega), omega[:, None, None]
        return mass - z.real / each**2, damping + z.imag / each

    if massless := [dof for dof, m in zip(dofs, np.diag(mass), strict=True) if not m > 0]:
        raise ValueError(f"no force gives {', '.join(massless)} a positive mass")
    if gyroscopic:
        values, first = (x[0] for x in _complex_modes(mass[None], damping[None], stiffness))
        start, first = np.abs(values[values.imag > _REAL]), first[:, values.imag > _REAL]
    else:
        start, first = _undamped_modes(dofs, mass, stiffness)
    kept = np.argsort(start)[: len(start) - len(constrained)]
    start, first = start[kept], first[:, kept]
    weight = np.diag(np.diag(mass)) if gyroscopic else mass
    values, ratios, shapes = _tracked_modes(matrices, stiffness, start, first, weight)
    if feedback is not None:
        start = _tracked_modes(without_memory, stiffness, start, first, weight)[0]
    order = np.argsort(values)
    scaled = shapes * scale[:, None]
    shapes = shapes / scaled[np.abs(scaled).argmax(axis=0), np.arange(len(values))]
    return Modes(
        names=_names(dofs, mass, stiffness, values[order], shapes[:, order], constrained),
        frequency=values[order],
        damping_ratio=ratios[order],
        shape=shapes[:, order],
        frequency_infinite=start[order],
    )


def _tracked_modes(
    matrices: Callable[[np.ndarray], tuple[np.ndarray, np.ndarray]],
    stiffness: np.ndarray,
    start: np.ndarray,
    first: np.ndarray,
    weight: np.ndarray,
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return frequencies (m), damping ratios (m) and shapes (q, m) of the damped modes.

    start (m) and first (q, m) are frequencies and shapes without damping.
    """
    mass, damping = (
        np.einsum("qm,mqr,rm->m", first.conj(), matrix, first).real for matrix in matrices(start)
    )
    plain = damping / (2 * start * mass)
    value, ratio, shape = start.astype(complex), plain.copy(), first.astype(complex)
    left = np.flatnonzero((plain < 1) | np.iscomplexobj(first))
    for _ in range(30):
        if not len(left):
            break
        values, vectors = _complex_modes(*matrices(np.abs(value[left])), stiffness)
        kept = []
        for k, found, shapes in zip(left, values, vectors, strict=True):
            found, shapes = found[found.imag > _REAL], shapes[:, found.imag > _REAL]
            nearest = _assignment(
                _mac(shape, shapes, weight)  # the latest shapes, so that close modes stay apart
                - 0.01 * np.log(np.abs(found) / start[:, None]) ** 2  # decides between equals
            )[k]
            if nearest < 0:
                value[k], ratio[k], shape[:, k] = start[k], plain[k], first[:, k]
                continue
            if abs(found[nearest] - value[k]) >= FREQUENCY_RTOL * abs(value[k]):
                kept.append(k)
            value[k], shape[:, k] = found[nearest], shapes[:, nearest]
            ratio[k] = -value[k].real / abs(value[k])
        left = np.array(kept, dtype=int)
    return np.abs(value), ratio, shape


def _mac(one: np.ndarray, other: np.ndarray, weight: np.ndarray) -> np.ndarray:
    """Return the mass-weighted modal assurance criterion (m, n) of shapes (q, m) and (q, n)."""
    size = [(x.conj() * (weight @ x)).real.sum(axis=0) for x in (one, other)]
    return np.abs(one.conj().T @ weight @ other) ** 2 / size[0][:, None] / size[1]


def _complex_modes(mass, damping, stiffness) -> tuple[np.ndarray, np.ndarray]:
    """Return eigenvalues (m, 2q) and shapes (m, q, 2q) for mass and damping (m, q, q)."""
    q = len(stiffness)
    state = np.zeros((len(mass), 2 * q, 2 * q))
    state[:, :q, q:] = np.eye(q)
    state[:, q:] = -np.linalg.solve(mass, np.concatenate([stiffness + 0 * mass, damping], axis=2))
    values, vectors = np.linalg.eig(state)
    return values, vectors[:, :q]


def _assignment(score: np.ndarray) -> np.ndarray:
    """Return the column (m,) assigned to each row for the largest total score; -1 for none."""
    rows, columns = linear_sum_assignment(score, maximize=True)
    out = np.full(len(score), -1)
    out[rows] = columns
    return out


def _undamped_modes(
    dofs: Dofs, mass: np.ndarray, stiffness: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return frequencies (m,) and shapes (q, m) without damping.

    The symmetric parts of the matrices give orthogonal shapes, but only a lower bound of the
    eigenvalues. With a strong follower force, such as the lift of parked blades in a storm, that
    bound can be negative in a stable system. The complete stiffness is then used.
    """
    values, shapes = eigh((stiffness + stiffness.T) / 2, (mass + mass.T) / 2)
    exact, vectors = eig(stiffness, mass)
    if exact.real.min() > max(2 * values[0], DRIFT**2):
        order = np.argsort(exact.real)
        values, shapes = exact.real[order], (vectors.real + vectors.imag)[:, order]
    if values[0] < -(DRIFT**2):
        leads = np.argmax(np.abs(shapes[:, 0]) * np.sqrt(np.diag(mass)))
        raise ValueError(
            f"the floater is statically unstable in {dofs[leads]} about its mean offset "
            f"(stiffness {stiffness[leads, leads]:.4g}); check the centre of mass, the "
            "hydrostatic stiffness and the moorings"
        )
    kept = values > DRIFT**2
    return np.sqrt(values[kept]), shapes[:, kept]


def _names(
    dofs: Dofs,
    mass: np.ndarray,
    stiffness: np.ndarray,
    omega: np.ndarray,
    shapes: np.ndarray,
    constrained: Dofs,
) -> Dofs:
    """Name each mode after another DOF, by its kinetic energy and its uncoupled frequency."""
    uncoupled = np.sqrt(np.diag(stiffness).clip(1e-12) / np.diag(mass))
    distance = np.abs(np.log(omega / uncoupled[:, None]))
    energy = np.diag(mass)[:, None] * np.abs(shapes) ** 2
    score = np.log(energy / energy.sum(axis=0) + 1e-6) - distance
    score[np.isin(dofs, constrained)] = -np.inf
    return tuple(dofs[k] for k in _assignment(score.T))
