"""Multi-blade coordinates: linearised models of a turning rotor brought to the fixed frame.

The blades' states, inputs and outputs of one kind are a group. At azimuth ψ their fixed-frame
coordinates are q_b = a_0 + Σ (a_k cos k ψ_b + b_k sin k ψ_b), for an even number n of blades plus
a_d (-1)^b, with ψ_b = ψ + 2π (b - 1) / n. For states x_R = T x_N follows A_N = T⁻¹ (A T - T').
The term of the rotor acceleration is omitted, because its mean over a revolution is zero.

Source: Bir (2008).

Theory: docs/theory/turbine.md#linearisation-files
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

import numpy as np
from numpy.typing import ArrayLike
from scipy.linalg import matrix_balance

from fowtio_model.conventions import even_angles
from fowtio_model.reuse import shared_results
from fowtio_model.turbine.linearisation.state_space import RATE, Linearisation

_BLADE_NUMBERS = (  # in order of precedence
    r"^BD_?([1-9])\b",
    r"(?i)blade(?: root)?[ _]?([1-9])",
    r"(?<![A-Za-z])A?B([1-9])(?=[A-Z_])",  # B1N3Alpha, AB1N001Fx, B1Pitch, Q_B1F1
    r"(?<=[A-Za-z])([1-9])(?=,|\s|$)",  # RootMyb1
    r"\(([1-9])\)",
)
_CONDENSED = ("AD ", "MD ")  # modules whose states are no structural degrees of freedom
_EQUAL_SPACING = 1e-3  # the files give the azimuth to 1e-4 rad


@dataclass(frozen=True, eq=False, kw_only=True)
class Groups:
    """Members of the blades' groups.

    Attributes
    ----------
    indices : (groups, blades) array
        Indices of the members of each group, in the order of the blades.
    """

    indices: np.ndarray
    labels: tuple[str, ...]


def coordinate_labels(blades: int) -> tuple[str, ...]:
    """Names of the fixed-frame coordinates of a group."""
    labels = ["collective"]
    for k in range(1, (blades - 1) // 2 + 1):
        labels += [f"cosine{'' if k == 1 else k}", f"sine{'' if k == 1 else k}"]
    return tuple(labels + (["differential"] if blades % 2 == 0 else []))


def blade_matrices(azimuth: ArrayLike, blades: int) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the matrix T₁ from multi-blade coordinates to blades, with its derivatives.

    Source: Bir (2008).

    Parameters
    ----------
    azimuth : (...) array
        Azimuth of blade 1 [rad].
    blades : int
        Number of blades.

    Returns
    -------
    tuple of three (..., blades, blades) arrays
        T₁, and its first and second derivative with respect to the azimuth. The columns are 1,
        cos k ψ and sin k ψ, and for an even number of blades an alternating sign.
    """
    psi = np.asarray(azimuth)[..., None] + even_angles(blades)
    zero = np.zeros_like(psi)
    # Each column is listed as its value, first derivative and second derivative.
    columns: list[tuple[np.ndarray, ...]] = [(zero + 1, zero, zero)]
    for k in range(1, (blades - 1) // 2 + 1):
        cos, sin = np.cos(k * psi), np.sin(k * psi)
        columns += [(cos, -k * sin, -(k**2) * cos), (sin, k * cos, -(k**2) * sin)]
    if blades % 2 == 0:
        columns.append((zero + (-1.0) ** np.arange(blades), zero, zero))
    value, slope, curvature = (np.stack(part, axis=-1) for part in zip(*columns, strict=True))
    return value, slope, curvature


def blade_groups(names: Sequence[str], rotating: np.ndarray, blades: int) -> Groups:
    """Return the groups of rotating signals whose names differ only in the number of the blade.

    Parameters
    ----------
    names : sequence of str
        Descriptions of the states, inputs or outputs.
    rotating : array
        1 for signals in the rotating frame; the others belong to no group.
    blades : int
        Number of blades.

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
    names: Sequence[str], rotating: np.ndarray, blades: int
) -> tuple[Groups, list[int]]:
    """Group the rotating signals that all blades have, such as RootMyb1, RootMyb2 and RootMyb3.

    `rotating` marks the `names` that turn with the rotor. The second result holds the indices of
    the rotating signals that some blade lacks.
    """
    kinds: dict[str, dict[int, list[int]]] = {}  # indices by label and blade number
    for index in np.flatnonzero(rotating).tolist():
        label, blade = _blade_of(names[index])
        kinds.setdefault(label, {}).setdefault(blade, []).append(index)

    # zip stops at the blade with the fewest signals of a kind, which drops incomplete groups.
    complete: list[tuple[str, tuple[int, ...]]] = []
    for label, by_blade in kinds.items():  # a name may occur more than once
        per_blade = [by_blade.get(b + 1, []) for b in range(blades)]
        complete += [(label, members) for members in zip(*per_blade, strict=False)]
    indices = np.array([members for _, members in complete], dtype=int).reshape(-1, blades)
    groups = Groups(indices=indices, labels=tuple(label for label, _ in complete))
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


def azimuth_weights(azimuth: ArrayLike, blades: int) -> tuple[np.ndarray, float]:
    """Return the weights that average linearisations at some azimuths [rad] over a revolution.

    The weights are equal for equal spacing. Otherwise they are the least-squares weights that
    cancel the blade-passing harmonic, as far as non-negative weights can. The second result is the
    fraction of this harmonic that remains in the average.
    """
    harmonic = np.exp(1j * blades * np.asarray(azimuth, dtype=float))
    weights = np.ones(len(harmonic))
    if abs(harmonic.mean()) > _EQUAL_SPACING:
        conditions = np.array([weights, harmonic.real, harmonic.imag])
        # Σ w = 1, and the real and the imaginary part of Σ w exp(i blades ψ) are zero.
        weights = np.linalg.lstsq(conditions, [1.0, 0.0, 0.0], rcond=0.1)[0].clip(0)
    weights = weights / weights.sum()
    return weights, float(abs(weights @ harmonic))


def azimuth_average(records: Sequence[Linearisation], blades: int) -> Linearisation:
    """Return the mean of `multi_blade`; ValueError also for rotating signals of two blades."""
    if blades < 3 and (records[0].state_rotating.any() or records[0].input_rotating.any()):
        raise ValueError(f"multi-blade coordinates need three blades or more, not {blades}")
    return multi_blade(records, blades)[0]


def multi_blade(records: Sequence[Linearisation], blades: int) -> tuple[Linearisation, np.ndarray]:
    """Transform linearisations of one operating point to the fixed frame, and average them.

    The degree of freedom blade1_flap1 becomes flap1_collective, and "ED RootMyb2, (kN-m)" becomes
    "ED RootMyb# [cosine], (kN-m)". Inputs and outputs that only some blades have are left out.

    Source: Bir (2008).

    Returns
    -------
    mean : Linearisation
        The average over the azimuth, in multi-blade coordinates.
    periodic : (records, states, states) array
        The transformed state matrix of each record.

    Raises
    ------
    ValueError
        The records have different signals, or a rotating state is missing for a blade.
    """
    _require_same_signals(records)
    first = records[0]

    azimuth = [record.azimuth for record in records]
    weights, _ = azimuth_weights(azimuth, blades)
    to_blades, _, _ = blade_matrices(azimuth, blades)
    states = blade_groups(first.state_names, first.state_rotating, blades)
    inputs, input_index, input_fields = _signals(records, "input", to_blades, weights)
    outputs, output_index, output_fields = _signals(records, "output", to_blades, weights)
    a, b, c, d, point = (
        np.stack([getattr(r, name) for r in records]) for name in (*"ABCD", "state_point")
    )

    # With rotating states T x, the matrices become T⁻¹ (A T - T'), T⁻¹ B and C T (Bir 2008).
    transform, transform_rate = _state_transformation(records, states)
    inverse = np.linalg.inv(transform)
    a = inverse @ (a @ transform - transform_rate)
    b = inverse @ b
    c = c @ transform

    # Inputs and outputs can be thousands, so they are transformed group by group.
    from_blades = np.linalg.inv(to_blades)
    for group in inputs.indices:
        b[..., group] = b[..., group] @ to_blades
        d[..., group] = d[..., group] @ to_blades
    for group in outputs.indices:
        c[:, group] = from_blades @ c[:, group]
        d[:, group] = from_blades @ d[:, group]

    fixed = {
        "A": a,
        "B": b[..., input_index],
        "C": c[:, output_index],
        "D": d[:, output_index][..., input_index],
    }
    # The operating point is z = T⁻¹ x, and its rate is T⁻¹ (x' - T' z).
    fixed["state_point"] = (inverse @ point[..., None])[..., 0]
    if first.state_derivative is not None:
        rates = np.array([r.state_derivative for r in records])[..., None]
        relative = rates - transform_rate @ fixed["state_point"][..., None]
        fixed["state_derivative"] = (inverse @ relative)[..., 0]
    means: dict[str, Any] = {name: np.tensordot(weights, v, 1) for name, v in fixed.items()}
    mean = replace(
        first,
        **(means | input_fields | output_fields),
        state_names=_renamed(first.state_names, states),
        state_dof=_renamed_dofs(first.state_dof, states),
        state_rotating=np.zeros(len(first.A)),
        rotor_speed=float(np.mean([r.rotor_speed for r in records])),
        jacobians={},
    )
    return mean, a


def _require_same_signals(records: Sequence[Linearisation]) -> None:
    """Raise a ValueError unless all records have the same states, inputs and outputs."""
    first = records[0]
    for other in records[1:]:
        for kind in ("state_names", "input_names", "output_names"):
            if getattr(other, kind) != getattr(first, kind):
                raise ValueError(
                    f"{other.source} has other {kind.removesuffix('_names')}s than {first.source}; "
                    "average files of one run only"
                )


def mean_mass(
    records: Sequence[Linearisation], masses: Sequence[np.ndarray], blades: int
) -> np.ndarray:
    """Return the mass matrix in multi-blade coordinates, which is the azimuth average of T⁻¹ M T.

    `masses` holds M (dofs, dofs) for each record, and T turns multi-blade coordinates into the DOFs
    of each blade. The matrices may have platform motions that the records lack.
    """
    first = records[0]
    states = blade_groups(first.state_names, first.state_rotating, blades)
    displacements = np.flatnonzero((np.array(first.state_dof) != "") & (first.state_rate == 0))
    # Platform motions come first and are not transformed, so it does not matter which are added.
    added_dofs = len(masses[0]) - len(displacements)
    transform = np.tile(np.eye(len(masses[0])), (len(records), 1, 1))
    all_states, _ = _state_transformation(records, states)
    transform[:, added_dofs:, added_dofs:] = all_states[:, displacements[:, None], displacements]
    weights, _ = azimuth_weights([record.azimuth for record in records], blades)
    return np.tensordot(weights, np.linalg.solve(transform, masses @ transform), 1)


def _state_transformation(
    records: Sequence[Linearisation], states: Groups
) -> tuple[np.ndarray, np.ndarray]:
    """Return T (records, states, states) from fixed to rotating states, and its time derivative.

    With T₁ of `blade_matrices`, the displacements of the blades are q = T₁ z in the multi-blade
    coordinates z. Their velocities are q' = T₁ z' + Ω (dT₁/dψ) z, at the rotor speed Ω.
    """
    blades = states.indices.shape[1]
    to_blades, slope, curvature = blade_matrices([r.azimuth for r in records], blades)
    speed = np.array([r.rotor_speed for r in records])[:, None, None]
    velocity_of = dict(zip(*state_pairs(records[0]), strict=True))

    transform = np.tile(np.eye(len(records[0].A)), (len(records), 1, 1))
    rate = np.zeros_like(transform)
    for group in states.indices:
        transform[:, group[:, None], group] = to_blades
        rate[:, group[:, None], group] = speed * slope
        if group[0] in velocity_of:  # a group of displacements
            velocities = np.array([velocity_of[k] for k in group])[:, None]
            transform[:, velocities, group] = speed * slope
            rate[:, velocities, group] = speed**2 * curvature
    return transform, rate


def _signals(
    records: Sequence[Linearisation], kind: str, to_blades: np.ndarray, weights: np.ndarray
) -> tuple[Groups, np.ndarray, dict]:
    """Bring names and operating points of the `kind` "input" or "output" to the fixed frame.

    `to_blades` (records, blades, blades) turns multi-blade coordinates into the values of each
    blade. `weights` (records,) average the records over the azimuth.

    Returns
    -------
    groups : Groups
        The signals that all blades have.
    retained : int array
        The indices of all signals except those that only some blades have.
    fields : dict
        The fields of the averaged `Linearisation` that describe these signals.
    """
    names = getattr(records[0], f"{kind}_names")
    rotating = getattr(records[0], f"{kind}_rotating")
    groups, incomplete = _complete_groups(names, rotating, to_blades.shape[-1])
    retained = np.delete(np.arange(len(names)), incomplete)
    renamed = _renamed(names, groups)

    points = [getattr(record, f"{kind}_point") for record in records]
    mean = _mean_point(points, groups, to_blades, weights)
    fields = {
        f"{kind}_names": tuple(renamed[k] for k in retained),
        f"{kind}_rotating": np.zeros(len(retained)),
        f"{kind}_point": tuple(mean[k] for k in retained),
    }
    return groups, retained, fields


def _mean_point(
    points: Sequence[Sequence[Any]], groups: Groups, to_blades: np.ndarray, weights: np.ndarray
) -> list[Any]:
    """Average operating points (records, signals) in the fixed frame, with `weights` (records,).

    The inverse of `to_blades` (records, blades, blades) turns each group of blade signals into
    multi-blade coordinates. An orientation is a tuple, and is taken from the first record.
    """
    values = np.array([[np.nan if isinstance(v, tuple) else v for v in row] for row in points])
    from_blades = np.linalg.inv(to_blades)
    values[:, groups.indices] = values[:, groups.indices] @ from_blades.swapaxes(1, 2)
    means = weights @ values
    return [points[0][k] if np.isnan(mean) else float(mean) for k, mean in enumerate(means)]


def periodicity(matrices: np.ndarray) -> float:
    """Return how much state matrices (records, states, states) vary with azimuth, as std / mean.

    The Frobenius norm is taken after balancing, so that the units of the states hardly matter.
    """
    mean = matrices.mean(axis=0)
    _, (scale, _) = matrix_balance(np.abs(matrices).mean(axis=0), permute=False, separate=True)
    variation = np.linalg.norm(matrices.std(0) * scale / scale[:, None])
    size = np.linalg.norm(mean * scale / scale[:, None])
    return float(variation / size) if size else 0.0


def quasi_static(record: Linearisation) -> Linearisation:
    """Return a record with the states of AeroDyn and MoorDyn statically condensed.

    With zero rates, these states are z = -A_zz⁻¹ (A_zx x + B_z u), which is substituted into the
    other equations. They stay in the record, and their own equations are unchanged.
    """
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
    # The pitch states name their blade only in the index.
    name = re.sub(r"\(internal DOF index = DOF_BP\((\d)\)\)", r"of blade \1", name)
    name = re.sub(r" \(internal DOF index = \S+\)", "", name)
    for pattern in _BLADE_NUMBERS:
        if match := re.search(pattern, name):
            return name[: match.start(1)] + "#" + name[match.end(1) :], int(match[1])
    return name, 0


def _renamed(names: Sequence[str], groups: Groups) -> tuple[str, ...]:
    """Return the names with the coordinate of each group member before its unit."""
    renamed = list(names)
    for label, indices in zip(groups.labels, groups.indices, strict=True):
        text, *unit = label.rsplit(", ", 1)
        for index, coordinate in zip(indices, coordinate_labels(len(indices)), strict=True):
            renamed[index] = ", ".join([f"{text} [{coordinate}]", *unit])
    return tuple(renamed)


def _renamed_dofs(dofs: Sequence[str], groups: Groups) -> tuple[str, ...]:
    """Return the DOFs with multi-blade names, such as flap1_cosine for blade2_flap1."""
    renamed = list(dofs)
    for indices in groups.indices:
        for index, coordinate in zip(indices, coordinate_labels(len(indices)), strict=True):
            renamed[index] = dofs[index] and f"{dofs[index].split('_', 1)[-1]}_{coordinate}"
    return tuple(renamed)
