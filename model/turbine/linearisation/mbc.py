"""Multi-blade coordinates: linearised models of a turning rotor brought to the fixed frame.

The blades' states, inputs and outputs of one kind are a group. At azimuth ψ their fixed-frame
coordinates are q_b = a_0 + Σ (a_k cos k ψ_b + b_k sin k ψ_b), for an even number n of blades plus
a_d (-1)^b, with ψ_b = ψ + 2π (b - 1) / n. For states x_R = T x_N follows A_N = T⁻¹ (A T - T').
The term of the rotor acceleration is omitted, because its mean over a revolution is zero.

References
----------
G. Bir, "Multiblade coordinate transformation and its application to wind turbine analysis",
AIAA 2008-1300, 2008. https://doi.org/10.2514/6.2008-1300
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.linalg import matrix_balance

from model.conventions import even_angles
from model.reuse import shared_results
from model.turbine.linearisation.state_space import RATE, Linearisation

_BLADE_NUMBERS = (  # in order of precedence
    r"^BD_?([1-9])\b",
    r"(?i)blade(?: root)?[ _]?([1-9])",
    r"(?<![A-Za-z])A?B([1-9])(?=[A-Z_])",  # B1N3Alpha, AB1N001Fx, B1Pitch, Q_B1F1
    r"(?<=[A-Za-z])([1-9])(?=,|\s|$)",  # RootMyb1
    r"\(([1-9])\)",
)
_CONDENSED = ("AD ", "MD ")  # modules whose states are no structural degrees of freedom
_SIGNAL_FIELDS = ("names", "rotating", "point")
_EQUAL_SPACING = 1e-3  # the files give the azimuth to 1e-4 rad


@dataclass(frozen=True, eq=False, kw_only=True)
class Groups:
    """Members of the blades' groups.

    Attributes
    ----------
    indices : (g, n) array
        Indices of the members of each group, in the order of the blades.
    """

    indices: NDArray
    labels: tuple[str, ...]


def coordinate_labels(blades: int) -> tuple[str, ...]:
    """Names of the fixed-frame coordinates of a group."""
    out = ["collective"]
    for k in range(1, (blades - 1) // 2 + 1):
        out += [f"cosine{'' if k == 1 else k}", f"sine{'' if k == 1 else k}"]
    return tuple(out + (["differential"] if blades % 2 == 0 else []))


def blade_matrices(azimuth: ArrayLike, blades: int) -> tuple[NDArray, NDArray, NDArray]:
    """Transformation of one group, and its derivatives with respect to azimuth.

    Parameters
    ----------
    azimuth : (...) array
        Of blade 1 [rad].

    Returns
    -------
    tuple of three (..., n, n) arrays
        T₁, its first and its second derivative.
    """
    psi = np.asarray(azimuth)[..., None] + even_angles(blades)
    none = np.zeros_like(psi)
    columns: list[tuple[NDArray, ...]] = [(none + 1, none, none)]
    for k in range(1, (blades - 1) // 2 + 1):
        c, s = np.cos(k * psi), np.sin(k * psi)
        columns += [(c, -k * s, -(k**2) * c), (s, k * c, -(k**2) * s)]
    if blades % 2 == 0:
        columns.append((none + (-1.0) ** np.arange(blades), none, none))
    value, slope, curvature = (np.stack(part, axis=-1) for part in zip(*columns, strict=True))
    return value, slope, curvature


def blade_groups(names: Sequence[str], rotating: NDArray, blades: int) -> Groups:
    """Groups among named signals: names that differ in the blade's number only.

    Parameters
    ----------
    rotating : array
        1 for signals in the rotating frame; the others belong to no group.

    Raises
    ------
    ValueError
        A rotating signal has no counterpart on every other blade.
    """
    groups, single = _complete_groups(names, rotating, blades)
    if single:
        raise ValueError(
            f"rotating signal {names[single[0]]!r} is not there for all blades, needs 1 to {blades}"
        )
    return groups


def _complete_groups(
    names: Sequence[str], rotating: NDArray, blades: int
) -> tuple[Groups, list[int]]:
    """Return the complete groups, and the indices of the other rotating signals."""
    kinds: dict[str, dict[int, list[int]]] = {}
    for index in np.flatnonzero(rotating).tolist():
        label, blade = _blade_of(names[index])
        kinds.setdefault(label, {}).setdefault(blade, []).append(index)
    found = [
        (label, members)
        for label, by_blade in kinds.items()  # a name may occur more than once
        for members in zip(*(by_blade.get(b + 1, []) for b in range(blades)), strict=False)
    ]
    indices = np.array([members for _, members in found], dtype=int).reshape(-1, blades)
    groups = Groups(indices=indices, labels=tuple(label for label, _ in found))
    return groups, np.setdiff1d(np.flatnonzero(rotating), indices).tolist()


def blade_count(record: Linearisation) -> int:
    """Return the number of blades that the states and inputs name; 3 if they name none."""
    names = np.array([*record.state_names, *record.input_names])
    rotating = np.concatenate([record.state_rotating, record.input_rotating]) > 0
    default = 2 if "teeter" in record.state_dof else 3
    return max((_blade_of(name)[1] for name in names[rotating]), default=0) or default


def state_keys(record: Linearisation) -> list[str]:
    """Return a name for each state, which a displacement shares with its velocity."""
    return [
        dof or name.replace(RATE, "").rsplit(", ", 1)[0]
        for dof, name in zip(record.state_dof, record.state_names, strict=True)
    ]


def state_pairs(record: Linearisation) -> tuple[list[int], list[int]]:
    """Return the indices of the structural displacements, and of their velocities."""
    keys = state_keys(record)
    rates = {keys[k]: int(k) for k in np.flatnonzero(record.state_rate)}
    positions = [k for k, key in enumerate(keys) if key in rates and not record.state_rate[k]]
    positions = [k for k in positions if not keys[k].startswith(_CONDENSED)]
    return positions, [rates[keys[k]] for k in positions]


def azimuth_weights(azimuth: ArrayLike, blades: int) -> tuple[NDArray, float]:
    """Return averaging weights (n,), and the fraction of the blade-passing harmonic that remains.

    The weights are equal for equal spacing. Otherwise they are the least-squares weights that
    cancel this harmonic, as far as non-negative weights can.
    """
    harmonic = np.exp(1j * blades * np.asarray(azimuth, dtype=float))
    weights = np.ones(len(harmonic))
    if abs(harmonic.mean()) > _EQUAL_SPACING:
        conditions = np.array([weights, harmonic.real, harmonic.imag])
        weights = np.linalg.lstsq(conditions, [1.0, 0.0, 0.0], rcond=0.1)[0].clip(0)
    weights = weights / weights.sum()
    return weights, float(abs(weights @ harmonic))


def azimuth_average(records: Sequence[Linearisation], blades: int) -> Linearisation:
    """Return the mean of `multi_blade`; ValueError also for rotating signals of two blades."""
    if blades < 3 and (records[0].state_rotating.any() or records[0].input_rotating.any()):
        raise ValueError(f"multi-blade coordinates need three blades or more, not {blades}")
    return multi_blade(records, blades)[0]


def multi_blade(records: Sequence[Linearisation], blades: int) -> tuple[Linearisation, NDArray]:
    """Transform the records of one operating point, and average them over azimuth.

    The degree of freedom blade1_flap1 becomes flap1_collective, and "ED RootMyb2, (kN-m)" becomes
    "ED RootMyb# [cosine], (kN-m)". Inputs and outputs that only some blades have are left out.

    Returns
    -------
    mean : Linearisation
    periodic : (n, x, x) array
        The transformed state matrix of each record.

    Raises
    ------
    ValueError
        The records have different signals, or a rotating state is missing for a blade.
    """
    first = records[0]
    for other in records[1:]:
        for kind in ("state_names", "input_names", "output_names"):
            if getattr(other, kind) != getattr(first, kind):
                raise ValueError(
                    f"{other.source} has other {kind[:-6]}s than {first.source}; "
                    "average files of one run only"
                )
    azimuth = [record.azimuth for record in records]
    weights, one = azimuth_weights(azimuth, blades)[0], blade_matrices(azimuth, blades)[0]
    states = blade_groups(first.state_names, first.state_rotating, blades)
    inputs, u, input_fields = _signals(records, "input", one, weights)
    outputs, y, output_fields = _signals(records, "output", one, weights)
    a, b, c, d, point = (
        np.stack([getattr(r, name) for r in records]) for name in (*"ABCD", "state_point")
    )
    turn, turned = _state_transformation(records, states)
    back, one_back = np.linalg.inv(turn), np.linalg.inv(one)
    a, b, c = back @ (a @ turn - turned), back @ b, c @ turn
    for p in inputs.indices:
        b[..., p], d[..., p] = b[..., p] @ one, d[..., p] @ one
    for p in outputs.indices:
        c[:, p], d[:, p] = one_back @ c[:, p], one_back @ d[:, p]
    frames = {"A": a, "B": b[..., u], "C": c[:, y], "D": d[:, y][..., u]}
    frames["state_point"] = (back @ point[..., None])[..., 0]
    if first.state_derivative is not None:
        rates = np.array([r.state_derivative for r in records])[..., None]
        relative = rates - turned @ frames["state_point"][..., None]
        frames["state_derivative"] = (back @ relative)[..., 0]
    means: dict[str, Any] = {name: np.tensordot(weights, v, 1) for name, v in frames.items()}
    return replace(
        first,
        **(means | input_fields | output_fields),
        state_names=_renamed(first.state_names, states),
        state_dof=_renamed_dofs(first.state_dof, states),
        state_rotating=np.zeros(len(first.A)),
        rotor_speed=float(np.mean([r.rotor_speed for r in records])),
        jacobians={},
    ), a


def mean_mass(records: Sequence[Linearisation], masses: Sequence[NDArray], blades: int) -> NDArray:
    """Return the mean (q, q) in the fixed frame of a mass matrix for each record.

    The matrices may have platform motions that the records lack, in their usual places.
    """
    first = records[0]
    states = blade_groups(first.state_names, first.state_rotating, blades)
    moving = np.flatnonzero((np.array(first.state_dof) != "") & (first.state_rate == 0))
    # Platform motions come first and are not transformed, so it does not matter which are added.
    added = len(masses[0]) - len(moving)
    turn = np.tile(np.eye(len(masses[0])), (len(records), 1, 1))
    turn[:, added:, added:] = _state_transformation(records, states)[0][:, moving[:, None], moving]
    weights = azimuth_weights([record.azimuth for record in records], blades)[0]
    return np.tensordot(weights, np.linalg.solve(turn, masses @ turn), 1)


def _state_transformation(
    records: Sequence[Linearisation], states: Groups
) -> tuple[NDArray, NDArray]:
    """Return T and its time derivative (n, x, x)."""
    one, slope, second = blade_matrices([r.azimuth for r in records], states.indices.shape[1])
    rate = np.array([r.rotor_speed for r in records])[:, None, None]
    turn = np.tile(np.eye(len(records[0].A)), (len(records), 1, 1))
    turned, velocity = np.zeros_like(turn), dict(zip(*state_pairs(records[0]), strict=True))
    for p in states.indices:
        turn[:, p[:, None], p], turned[:, p[:, None], p] = one, rate * slope
        if p[0] in velocity:
            w = np.array([velocity[k] for k in p])[:, None]
            turn[:, w, p], turned[:, w, p] = rate * slope, rate**2 * second
    return turn, turned


def _signals(
    records: Sequence[Linearisation], kind: str, one: NDArray, weights: NDArray
) -> tuple[Groups, NDArray, dict]:
    """Return the groups, the kept indices and the averaged fields of the inputs or outputs."""
    names, rotating, own = (getattr(records[0], f"{kind}_{f}") for f in _SIGNAL_FIELDS)
    groups, single = _complete_groups(names, rotating, one.shape[-1])
    keep, renamed = np.delete(np.arange(len(names)), single), _renamed(names, groups)
    given = [getattr(record, f"{kind}_point") for record in records]
    points = np.array([[np.nan if isinstance(v, tuple) else v for v in row] for row in given])
    points[:, groups.indices] = points[:, groups.indices] @ np.linalg.inv(one).swapaxes(1, 2)
    mean = weights @ points
    values = (
        tuple(renamed[k] for k in keep),
        np.zeros(len(keep)),
        tuple(own[k] if np.isnan(mean[k]) else float(mean[k]) for k in keep),
    )
    return groups, keep, {f"{kind}_{f}": v for f, v in zip(_SIGNAL_FIELDS, values, strict=True)}


def periodicity(matrices: NDArray) -> float:
    """Return the RMS variation of state matrices (n, x, x) relative to their mean.

    The Frobenius norm is taken after balancing, so that the units of the states hardly matter.
    """
    mean = matrices.mean(axis=0)
    scale = matrix_balance(np.abs(matrices).mean(axis=0), permute=False, separate=True)[1][0]
    variation, size = (np.linalg.norm(m * scale / scale[:, None]) for m in (matrices.std(0), mean))
    return float(variation / size) if size else 0.0


def quasi_static(record: Linearisation) -> Linearisation:
    """Return a record with the states of AeroDyn and MoorDyn statically condensed."""
    lags = [k for k, name in enumerate(record.state_names) if name.startswith(_CONDENSED)]
    if not lags:
        return record
    inverse = np.linalg.pinv(record.A[np.ix_(lags, lags)])
    to_states = record.A[:, lags] @ inverse
    to_states[lags] = 0.0
    to_outputs = record.C[:, lags] @ inverse
    return replace(
        record,
        A=record.A - to_states @ record.A[lags],
        B=record.B - to_states @ record.B[lags],
        C=record.C - to_outputs @ record.A[lags],
        D=record.D - to_outputs @ record.B[lags],
    )


@shared_results(16384)  # the records of a run have the same signals
def _blade_of(name: str) -> tuple[str, int]:
    """Return a name with # for its blade number, and this number; 0 if it names no blade."""
    name = re.sub(r" \(internal DOF index = \S+\)", "", name)
    for pattern in _BLADE_NUMBERS:
        if match := re.search(pattern, name):
            return name[: match.start(1)] + "#" + name[match.end(1) :], int(match[1])
    return name, 0


def _renamed(names: Sequence[str], groups: Groups) -> tuple[str, ...]:
    """Return the names with the coordinate of each group member before its unit."""
    out = list(names)
    for label, indices in zip(groups.labels, groups.indices, strict=True):
        text, *unit = label.rsplit(", ", 1)
        for index, coordinate in zip(indices, coordinate_labels(len(indices)), strict=True):
            out[index] = ", ".join([f"{text} [{coordinate}]", *unit])
    return tuple(out)


def _renamed_dofs(dofs: Sequence[str], groups: Groups) -> tuple[str, ...]:
    out = list(dofs)
    for indices in groups.indices:
        for index, coordinate in zip(indices, coordinate_labels(len(indices)), strict=True):
            out[index] = dofs[index] and f"{dofs[index].split('_', 1)[-1]}_{coordinate}"
    return tuple(out)
