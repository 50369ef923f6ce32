"""Names of aeroelastic modes, and their tracking over operating points.

Both use left and right eigenvectors, so they need no mass matrix and do not depend on the units of
the states. Without damping, a participation factor is a fraction of the kinetic energy, and the
correlation is the mass-weighted modal assurance criterion (MAC).

Source: Pérez-Arriaga et al. (1982); Hansen (2003).

Theory: docs/how-to/single_files.md#campbell-diagram
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np
import scipy
from scipy.linalg import eig

from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.modes import DRIFT, STANDSTILL, Modes
from fowtio_model.turbine.linearisation.mbc import state_keys, state_pairs
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.structure.mode_names import conventional_names

_MIN_STRUCTURAL = 0.3  # participation below which a mode belongs to first-order states
_OVERDAMPED = 0.2  # damped over undamped frequency; rotation adds ±iΩ to real blade eigenvalues
_MIN_SCORE, _SAME_NAME = 0.2, 0.25  # on the scale of the MAC
_BEAM_NODE = re.compile(r"BD.* (\w)\w+ displacement in ([XYZ])(?: \[(\w+)\])?")
_BEAM_MOTIONS = {"t": ("flap", "edge", "axial"), "r": ("edge", "flap", "torsion")}  # X, Y, Z


@dataclass(frozen=True, eq=False, kw_only=True)
class NamedModes:
    """The oscillatory modes of one operating point, in ascending order of frequency.

    Attributes
    ----------
    frequency, damping_ratio : (modes,) array
        Undamped natural frequency [rad/s] and fraction of critical damping.
    shape, left : (dofs, modes) complex array
        Right and left eigenvectors in the displacements `dofs`.
    """

    names: tuple[str, ...]
    frequency: np.ndarray
    damping_ratio: np.ndarray
    dofs: tuple[str, ...]
    shape: np.ndarray
    left: np.ndarray

    __repr__ = brief_repr


def state_space_modes(record: Linearisation, periodic: np.ndarray) -> tuple[NamedModes, np.ndarray]:
    """Return the structural modes of an azimuth-averaged linearisation, and how much each varies.

    The variation (modes,) is the largest relative change of an eigenvalue among the `periodic`
    state matrices (records, states, states), to first order.

    Source: Pérez-Arriaga et al. (1982), for the participation factors.
    """
    positions, rates = state_pairs(record)
    poles, left, right = eig(record.A, left=True)
    left = left.conj()

    # Of the oscillating modes, the most structural ones are selected, at most one per displacement.
    participation = np.abs(left * right)  # of each state in each mode
    total_participation = participation.sum(axis=0).clip(1e-300)
    structural = participation[positions + rates].sum(axis=0) / total_participation
    oscillates = poles.imag > np.maximum(DRIFT, _OVERDAMPED * np.abs(poles))
    selected = np.flatnonzero(oscillates & (structural > _MIN_STRUCTURAL))
    selected = selected[np.argsort(-structural[selected])][: len(positions)]
    selected = selected[np.argsort(np.abs(poles[selected]))]
    poles, left, right = poles[selected], left[:, selected], right[:, selected]

    # With the left and right eigenvectors l and r, δλ = lᵀ δA r / (lᵀ r).
    change = (left * ((periodic - record.A) @ right)).sum(axis=1) / (left * right).sum(axis=0)
    keys = state_keys(record)
    dofs = tuple(keys[k] for k in positions)
    modes = NamedModes(
        names=_names(dofs, right[positions], left[rates], np.abs(poles), record.rotor_speed),
        frequency=np.abs(poles),
        damping_ratio=-poles.real / np.abs(poles),
        dofs=dofs,
        shape=right[positions],
        left=left[rates],
    )
    return modes, np.abs(change / poles).max(axis=0)


def named_modes(modes: Modes, dofs: tuple[str, ...]) -> NamedModes:
    """Return the modes of a second-order system with their left eigenvectors."""
    return NamedModes(
        names=modes.names,
        frequency=modes.frequency,
        damping_ratio=modes.damping_ratio,
        dofs=dofs,
        shape=modes.shape,
        left=np.linalg.pinv(modes.shape).T,
    )


def _family(dof: str) -> str:
    """Return the name of a mode that a displacement dominates; # stands for the order."""
    if node := _BEAM_NODE.match(dof):
        return f"{_BEAM_MOTIONS[node[1]]['XYZ'.index(node[2])]}#_{node[3] or 'blade'}"
    if " " in dof:
        return "substructure_#" if dof.startswith("SD") else f"{dof.split()[0].lower()}_#"
    return dof


def _participation(
    dofs: Sequence[str], shape: np.ndarray, left: np.ndarray, speed: float
) -> tuple[list[str], np.ndarray]:
    """Return the mode name that each DOF suggests, and its participation factors (dofs, modes).

    A factor is the complex product of the `left` and the right eigenvector (`shape`). If the rotor
    has a `speed` [rad/s], each pair of cosine and sine coordinates is replaced by a backward and a
    forward whirl.
    """
    families = [_family(dof) for dof in dofs]
    factors = left * shape
    for cos, dof in enumerate(dofs):
        sine_dof = dof.replace("cosine", "sine")
        is_cosine_of_pair = sine_dof != dof and sine_dof in dofs
        if abs(speed) > STANDSTILL and is_cosine_of_pair:
            sin = dofs.index(sine_dof)
            family = families[cos]
            for k, whirl, sign in ((cos, "backward_whirl", -1j), (sin, "forward_whirl", 1j)):
                phase = sign * np.sign(speed)  # cos(ωt - ψ) travels with the rotor
                factors[k] = (left[cos] - phase * left[sin]) * (shape[cos] + phase * shape[sin]) / 2
                families[k] = family.replace("cosine", whirl)
    return families, factors


def _names(
    dofs: Sequence[str], shape: np.ndarray, left: np.ndarray, frequency: np.ndarray, speed: float
) -> tuple[str, ...]:
    """Give each mode a distinct name, such that the sum of the participation factors is largest.

    `shape` and `left` (dofs, modes) are the right and left eigenvectors. The frequencies of the
    modes and the rotor speed are in rad/s.
    """
    families, factors = _participation(dofs, shape, left, speed)

    # A family is the mode name that a DOF suggests, such as "edge#_collective" for all edgewise
    # nodes of a beam. `score` (dofs, modes) is the participation of a DOF's whole family in a mode.
    # It is normalised so that the families, each counted once, add up to 1 in every mode.
    same_family = np.equal.outer(np.array(families), np.array(families))
    score = np.abs(same_family @ factors)
    score /= (score / same_family.sum(axis=1)[:, None]).sum(axis=0)

    if "generator_azimuth" in dofs:
        _reassign_generator_score(score, dofs, families, above_1p=frequency > abs(speed))

    # Each mode is assigned its own DOF, and takes the name of that DOF's family. Modes of the same
    # family are numbered in their order, in place of the #.
    names = []
    order = Counter[str]()
    _, dof_of_mode = scipy.optimize.linear_sum_assignment(score.T, maximize=True)
    for k in dof_of_mode:
        order[families[k]] += 1
        names.append(families[k].replace("#", str(order[families[k]])))
    return conventional_names(names, dofs, score)


def _reassign_generator_score(
    score: np.ndarray, dofs: Sequence[str], families: Sequence[str], above_1p: np.ndarray
) -> None:
    """Change the `score` (dofs, modes) in place, so that the generator scores only below 1P.

    The score tells how well each DOF's name in `families` suits a mode. `above_1p` (modes,) marks
    the modes whose frequency exceeds the rotor speed.
    """
    generator = dofs.index("generator_azimuth")
    edgewise = np.isin(families, ["edge1_collective", "edge#_collective"])

    # Above 1P, the generator turns against the rotor in a torsional mode. Its score goes to the
    # drivetrain, or without that DOF to the collective edgewise mode.
    torsion = dofs.index("drivetrain") if "drivetrain" in dofs else edgewise
    score[torsion] += score[generator] * above_1p

    # Below 1P, it turns with the rotor, and gains the score of the edgewise motion.
    edgewise_score = score[edgewise].max(axis=0, initial=0.0)
    score[generator] = ~above_1p * (score[generator] + edgewise_score)


def correlation(one: NamedModes, other: NamedModes) -> np.ndarray:
    """Return the MAC (modes of one, modes of other) on their common degrees of freedom."""
    _, a, b = np.intersect1d(one.dofs, other.dofs, return_indices=True)
    cross = (one.left[a].T @ other.shape[b]) * (one.shape[a].T @ other.left[b])
    norms = np.outer(*((modes.left * modes.shape).sum(axis=0) for modes in (one, other)))
    return np.abs(cross / norms).clip(max=1.0)


class _TrackedMode(NamedTuple):
    """The indices of an operating point and of a mode there."""

    point: int
    mode: int


def named_by_track(points: Sequence[NamedModes]) -> list[NamedModes]:
    """Return the modes of successive operating points, with one name along each track.

    A track links modes by the modal assurance criterion (MAC); frequency and name decide close
    cases. It takes the most frequent name among its modes.
    """
    tracks: list[list[_TrackedMode]] = []
    for p, modes in enumerate(points):
        ends = [members[-1] for members in tracks]
        score = _successor_scores(points, ends, modes)

        # The best assignment continues the tracks, and a mode without a match begins a new one.
        pairs = zip(
            *scipy.optimize.linear_sum_assignment(score.clip(_MIN_SCORE), maximize=True),
            strict=True,
        )
        track_of_mode = {k: t for t, k in pairs if score[t, k] > _MIN_SCORE}
        for k, t in track_of_mode.items():
            tracks[t].append(_TrackedMode(p, k))
        unmatched = [k for k in range(len(modes.names)) if k not in track_of_mode]
        tracks += [[_TrackedMode(p, k)] for k in unmatched]

    tracks.sort(key=lambda members: np.mean([points[p].frequency[k] for p, k in members]))
    names = _track_names([[points[p].names[k] for p, k in members] for members in tracks])
    name_of = {mode: name for name, members in zip(names, tracks, strict=True) for mode in members}
    return [
        replace(modes, names=tuple(name_of[_TrackedMode(p, k)] for k in range(len(modes.names))))
        for p, modes in enumerate(points)
    ]


def _successor_scores(
    points: Sequence[NamedModes], ends: Sequence[_TrackedMode], modes: NamedModes
) -> np.ndarray:
    """Return the score (tracks, modes) of new modes as the successors of each track.

    `ends` locates the last mode of each track among the operating `points`. The score is the MAC
    with that mode, reduced if the frequencies differ and raised if the names are equal.
    """
    macs = {point: correlation(points[point], modes) for point in {end.point for end in ends}}
    score = np.zeros((len(ends), len(modes.names)))
    for t, end in enumerate(ends):
        previous = points[end.point]
        closeness = np.exp(-(np.log(modes.frequency / previous.frequency[end.mode]) ** 2))
        same_name = np.array([name == previous.names[end.mode] for name in modes.names])
        score[t] = macs[end.point][end.mode] * closeness + _SAME_NAME * same_name
    return score


def _track_names(tracks: Sequence[Sequence[str]]) -> list[str]:
    """Give each track a distinct name, by a majority of the names that its modes have.

    Later operating points decide a tie, because the rotor may be at rest in the first.
    """
    known = list(dict.fromkeys(name for names in tracks for name in names))
    votes = np.zeros((len(tracks), len(known)))
    for t, names in enumerate(tracks):
        for p, name in enumerate(names):
            votes[t, known.index(name)] += 1 + 1e-3 * p

    # A track whose names all go to other tracks keeps its last name, with its number.
    chosen = [f"{names[-1]}_(mode_{t + 1})" for t, names in enumerate(tracks)]
    for t, k in zip(*scipy.optimize.linear_sum_assignment(votes, maximize=True), strict=True):
        if votes[t, k]:
            chosen[t] = known[k]
    return chosen
