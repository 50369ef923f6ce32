"""The effect of a study's table COEFFICIENTS on the damping matrices and the members."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import combinations
from pathlib import Path
from typing import Any

import numpy as np
from scipy.linalg import block_diag

from fowtio.analysis.model import Model
from fowtio.errors import Problem
from fowtio.study.parts import DAMPING, DRAG, Coefficient
from fowtio.study.references import matches
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.hydro.strip.members import Members, StripMember

_SIDES = {"CdA": (0,), "CdB": (1,)}


def _terms(row: Coefficient, members: Members) -> list[tuple[str, int, int]]:
    """Return the coefficients of the model that a row of table COEFFICIENTS sets.

    Each is the name of an array with two indices: ("AddBLin" or "AddBQuad", dof, dof), ("AxCd",
    joint, 0) or ("Cd", segment, side).
    """

    def is_target(member: StripMember) -> bool:
        return any(matches(pattern, member.name) for pattern in row.targets)

    if row.kind in DAMPING:
        return [(row.kind, k, k) for k, dof in enumerate(PLATFORM_DOFS) if dof in row.targets]
    if row.kind.startswith("AxCd"):
        # Of the joints at the ends of the target members, those with axial drag are preferred.
        ends = [
            k for k, joint in enumerate(members.joints) if any(is_target(m) for m, _ in joint.ends)
        ]
        ends_with_drag = [k for k in ends if members.joints[k].drag]
        return [("AxCd", k, 0) for k in ends_with_drag or ends]
    return [
        ("Cd", k, side)
        for k, member in enumerate(members.segments)
        # CdA and CdB set one side of a rectangular member; Cd sets both sides of any member.
        for side in _SIDES.get(row.kind, (0, 1))
        if is_target(member) and (member.sides or row.kind not in _SIDES)
    ]


def coefficient_problems(
    rows: Sequence[Coefficient], members: Members, path: Path
) -> Iterator[Problem]:
    """Yield a problem for rows of table COEFFICIENTS that match no member or that overlap."""
    known = ", ".join(members.names) or "none; add them in table DRAG MEMBERS"
    for row in rows:
        # Each name in the column Of is tried alone; `_terms` lists the coefficients it would set.
        if unknown := [t for t in row.targets if not _terms(replace(row, of=t), members)]:
            what = "rectangular member" if row.kind in _SIDES else "member"
            text = f"{row.kind}: no {what} matches {', '.join(unknown)}. Members: {known}"
            yield Problem(text, path, row.line or None)
    for one, other in combinations(rows, 2):
        if set(_terms(one, members)) & set(_terms(other, members)):
            text = f"{one.name} and {other.name} set the same coefficient; give it once"
            yield Problem(text, path, other.line or None)


def present_value(row: Coefficient, model: Model, members: Members) -> float:
    """Return the current value of the damping or drag coefficient in a row of table COEFFICIENTS.

    This is the value in the row, if it has one. Otherwise a factor is 1, and any other coefficient
    is the model's mean over the motions or members that the row names.
    """
    if row.value is not None or row.kind.endswith("Factor"):
        return 1.0 if row.value is None else row.value
    quadratic, _ = _quadratic(model)
    # `_terms` names the entries of these arrays that the row sets. The damping is (6, 6), Cd is
    # (segments, 2 sides), and AxCd is (joints, 1).
    arrays = {
        "AddBLin": additional_terms(model).damping,
        "AddBQuad": quadratic[-6:, -6:],  # the motions of the origin
        "Cd": np.array([member.drag.mean(axis=0) for member in members.segments]),
        "AxCd": np.array([[joint.drag] for joint in members.joints]),
    }
    return float(np.mean([arrays[name][i, j] for name, i, j in _terms(row, members)]))


def with_drag(members: Members, rows: Sequence[Coefficient]) -> Members:
    """Return the members with the drag coefficients that the rows set or scale by a factor.

    If no row gives a drag coefficient, `members` itself is returned.
    """
    drag_rows = [(row, row.value) for row in rows if row.kind in DRAG and row.value is not None]
    if not drag_rows:
        return members

    # The coefficients are changed in two arrays: Cd (segments, sides, ends) and AxCd (joints, 1).
    # `_terms` yields those that a row sets, as ("Cd", segment, side) or ("AxCd", joint, 0).
    normal = np.array([member.drag.T for member in members.segments], dtype=float)
    axial = np.array([[joint.drag] for joint in members.joints], dtype=float)
    for row, value in drag_rows:
        for name, i, j in _terms(row, members):
            array = normal if name == "Cd" else axial
            array[i, j] = value * (array[i, j] if row.kind.endswith("Factor") else 1.0)
    return replace(
        members,
        segments=tuple(replace(m, drag=normal[k].T) for k, m in enumerate(members.segments)),
        joints=tuple(replace(j, drag=axial[k, 0]) for k, j in enumerate(members.joints)),
    )


def damping_fields(model: Model, rows: Sequence[Coefficient]) -> dict[str, Any]:
    """Return the fields of `Model` that AddBLin and AddBQuad in table COEFFICIENTS change."""
    # The new diagonal terms of each matrix, by the name of the platform motion
    linear, quadratic = (
        {
            dof: row.value
            for row in rows
            if row.kind == kind and row.value is not None
            for dof in row.targets
        }
        for kind in DAMPING
    )
    fields: dict[str, Any] = {}
    if linear:
        old = additional_terms(model)
        source = ", ".join(filter(None, (old.source, "table COEFFICIENTS")))
        damping = _with_diagonal(old.damping, linear, power=1)
        fields["additional"] = replace(old, damping=damping, source=source)
    if quadratic:
        matrix, motion = _quadratic(model)
        # The matrix may cover several bodies. Its last six rows and columns act at the origin.
        matrix[-6:, -6:] = _with_diagonal(matrix[-6:, -6:], quadratic, power=2)
        fields |= {"quadratic_damping": matrix, "quadratic_motion": motion}
    return fields


def additional_terms(model: Model) -> ConstantMatrices:
    """Return the additional matrices of a model, which are zero if it has none."""
    return model.additional or ConstantMatrices("additional linear terms", PLATFORM_DOFS)


def _quadratic(model: Model) -> tuple[np.ndarray, np.ndarray]:
    """A copy of AddBQuad, and its motions, of which the last six are those of the origin."""
    matrix, motion = model.quadratic_damping, model.quadratic_motion
    if np.array_equal(motion, np.eye(6)):
        return matrix.copy(), motion
    return block_diag(matrix, np.zeros((6, 6))), np.vstack([motion, np.eye(6)])


def _with_diagonal(matrix: np.ndarray, values: dict[str, float], power: int) -> np.ndarray:
    """Return a damping matrix (6, 6) with the diagonal `values`, given by platform motion.

    `power` is 1 for linear and 2 for quadratic damping. A term is reduced by scaling its velocity
    by a factor f, which reduces its couplings too. A matrix that dissipates energy in every motion
    therefore still does.
    """
    old = np.diag(matrix)
    new = np.array([values.get(dof, old[k]) for k, dof in enumerate(PLATFORM_DOFS)])
    # Entry (i, j) is multiplied by f_i f_j^power, and so the diagonal by f^(1 + power).
    factor = np.divide(new, old, out=np.ones(6), where=new < old) ** (1 / (1 + power))
    scaled = matrix * np.outer(factor, factor**power)
    np.fill_diagonal(scaled, new)
    return scaled
