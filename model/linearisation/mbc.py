"""Multi-blade coordinates: linearised models of a turning rotor brought to the fixed frame.

The blades' states, inputs and outputs of one kind are a group. At azimuth ψ their fixed-frame
coordinates are q_b = a_0 + Σ (a_k cos k ψ_b + b_k sin k ψ_b), for an even number n of blades plus
a_d (-1)^b, with ψ_b = ψ + 2π (b - 1) / n. For states x_R = T x_N follows A_N = T⁻¹ (A T - T'),
which holds the terms of the rotor's acceleration too.

References
----------
G. Bir, "Multiblade coordinate transformation and its application to wind turbine analysis",
AIAA 2008-1300, 2008. https://doi.org/10.2514/6.2008-1300
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Any

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.linearisation.state_space import Linearisation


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

    Raises
    ------
    ValueError
        For fewer than three blades.
    """
    if blades < 3:
        raise ValueError(f"multi-blade coordinates need three blades or more, not {blades}")
    psi = np.asarray(azimuth)[..., None] + 2 * np.pi * np.arange(blades) / blades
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
    kinds: dict[str, dict[int, int]] = {}
    for index, (name, turns) in enumerate(zip(names, rotating, strict=True)):
        if turns:
            label, blade = _blade_of(name)
            kinds.setdefault(label, {})[blade] = index
    for label, members in kinds.items():
        if sorted(members) != list(range(1, blades + 1)):
            raise ValueError(
                f"rotating signal {label!r} is there for blades {sorted(members)}, "
                f"needs 1 to {blades}"
            )
    indices = np.array(
        [[m[b] for b in range(1, blades + 1)] for m in kinds.values()], dtype=int
    ).reshape(-1, blades)
    return Groups(indices=indices, labels=tuple(kinds))


def _fixed_frames(
    records: Sequence[Linearisation], blades: int
) -> tuple[dict[str, Any], dict[str, NDArray]]:
    """Fields that change alike in records of the same signals, and the matrices (n, ...) of all."""
    first = records[0]
    a, b, c, d, point = (
        np.stack([getattr(r, name) for r in records])
        for name in ("A", "B", "C", "D", "state_point")
    )
    if not (
        first.state_rotating.any() or first.input_rotating.any() or first.output_rotating.any()
    ):
        return {}, {"A": a, "B": b, "C": c, "D": d, "state_point": point}
    keep = _whole_outputs(first, blades)
    output_names = tuple(first.output_names[k] for k in keep)
    one, slope, second = blade_matrices([r.azimuth for r in records], blades)
    rate = np.array([r.rotor_speed for r in records])[:, None, None]
    positions = (first.state_order == 2) & (first.state_rate == 0) & (first.state_rotating > 0)
    velocities = (first.state_order == 2) & (first.state_rate > 0) & (first.state_rotating > 0)
    lags = (first.state_order != 2) & (first.state_rotating > 0)
    keys = [d or n for d, n in zip(first.state_dof, first.state_names, strict=True)]
    q, v, x = (blade_groups(keys, flags, blades) for flags in (positions, velocities, lags))
    if sorted(q.labels) != sorted(v.labels):
        raise ValueError(f"{first.source}: rotating positions and velocities do not pair")
    order = [v.labels.index(label) for label in q.labels]
    turn, turned = np.zeros_like(a) + np.eye(a.shape[-1]), np.zeros_like(a)
    for p, w in zip(q.indices, v.indices[order], strict=True):
        turn[:, p[:, None], p], turn[:, w[:, None], w] = one, one
        turn[:, w[:, None], p] = rate * slope
        turned[:, p[:, None], p] = turned[:, w[:, None], w] = rate * slope
        turned[:, w[:, None], p] = rate**2 * second
    for p in x.indices:
        turn[:, p[:, None], p], turned[:, p[:, None], p] = one, rate * slope
    back, one_back = np.linalg.inv(turn), np.linalg.inv(one)
    driven, measured, through = back @ b, c[:, keep] @ turn, d[:, keep]
    for p in blade_groups(first.input_names, first.input_rotating, blades).indices:
        driven[..., p], through[..., p] = driven[..., p] @ one, through[..., p] @ one
    for p in blade_groups(output_names, first.output_rotating[keep], blades).indices:
        measured[:, p], through[:, p] = one_back @ measured[:, p], one_back @ through[:, p]
    shared = {
        "state_dof": _renamed(first.state_dof, (q, v), blades),
        "output_names": output_names,
        "output_point": tuple(first.output_point[k] for k in keep),
        "state_rotating": np.zeros(a.shape[-1]),
        "input_rotating": np.zeros(b.shape[-1]),
        "output_rotating": np.zeros(len(keep)),
        "jacobians": {},
    }
    return shared, {
        "A": back @ (a @ turn - turned),
        "B": driven,
        "C": measured,
        "D": through,
        "state_point": (back @ point[..., None])[..., 0],
    }


def azimuth_average(records: Sequence[Linearisation], blades: int) -> Linearisation:
    """Mean over azimuth of records in multi-blade coordinates.

    Blade DOFs are renamed: blade1_flap1 to flap1_collective and so on. An output that exists for
    some blades only is left out.

    Parameters
    ----------
    records : sequence of Linearisation
        Of one run, at equally spaced azimuths.

    Raises
    ------
    ValueError
        The records have different states, inputs or outputs, or rotating ones are incomplete.
    """
    first = records[0]
    for other in records[1:]:
        for kind in ("state_names", "input_names", "output_names"):
            if getattr(other, kind) != getattr(first, kind):
                raise ValueError(
                    f"{other.source} has other {kind[:-6]}s than {first.source}; "
                    "average files of one run only"
                )
    shared, frames = _fixed_frames(records, blades)
    return replace(
        first,
        **shared,
        **{name: values.mean(axis=0) for name, values in frames.items()},
        rotor_speed=float(np.mean([r.rotor_speed for r in records])),
    )


def _whole_outputs(record: Linearisation, blades: int) -> list[int]:
    """Indices of the outputs without the rotating ones that only some blades have."""
    labels = [
        _blade_of(n)[0] if r else ""
        for n, r in zip(record.output_names, record.output_rotating, strict=True)
    ]
    count = Counter(labels)
    return [k for k, label in enumerate(labels) if label == "" or count[label] == blades]


@lru_cache(maxsize=4096)  # the records of a run have the same signals
def _blade_of(name: str) -> tuple[str, int]:
    """Signal's name without its blade number, and the number; ValueError when it names no blade."""
    match = re.search(r"(?i)blade(?: root)?[ _]?(\d)", name) or re.search(
        r"(?<=[A-Za-z])([1-9])(?=(?:,|\s|$))", name
    )
    match = (
        match or re.search(r"(?<![A-Za-z])B([1-9])(?=N\d)", name) or re.search(r"\(([1-9])\)", name)
    )
    if match is None:
        raise ValueError(f"rotating signal {name!r} names no blade")
    return name[: match.start(1)] + "#" + name[match.end(1) :], int(match[1])


def _renamed(dofs: tuple[str, ...], groups: tuple[Groups, Groups], blades: int) -> tuple[str, ...]:
    """Degrees of freedom with those of the blades replaced by their fixed-frame coordinates."""
    out = list(dofs)
    for group in groups:
        for label, indices in zip(group.labels, group.indices, strict=True):
            kind = label.split("_", 1)[-1]
            for index, coordinate in zip(indices, coordinate_labels(blades), strict=True):
                out[index] = f"{kind}_{coordinate}"
    return tuple(out)
