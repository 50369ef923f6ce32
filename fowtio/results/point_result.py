"""What reports and files need of an operating point, as plain data."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np

from fowtio.analysis.load_case import LoadCase, Operation
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.report.table import Table
from fowtio.results.model_tables import contributions, subtracted_parts
from fowtio_model.describe import brief_repr
from fowtio_model.mooring.system import line_profiles, mooring_state, uplift_angles

_STEP = np.array([0.5] * 3 + [0.01] * 3)  # m, rad: of the platform, for shapes of moved lines
_DRAWN_POINTS = 31  # of each line


class ModeValues(NamedTuple):
    """The arrays of `fowtio_model.dynamics.modes.Modes`."""

    names: tuple[str, ...]
    frequency: np.ndarray
    damping_ratio: np.ndarray
    shape: np.ndarray
    frequency_infinite: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class StaticMooring:
    """The moorings in the equilibrium without waves; the arrays are those of `MooringState`.

    Attributes
    ----------
    names : tuple of str
        Of the lines.
    ends : tuple
        For each line, the kinds of the points at its ends A and B.
    uplift : (lines, 2) array
        The angle at which a line rises from an anchor at either end [rad], or else NaN.
    """

    names: tuple[str, ...]
    ends: tuple[tuple[str, str], ...]
    uplift: np.ndarray
    offset: np.ndarray
    force: np.ndarray
    stiffness: np.ndarray
    fairlead_tension: np.ndarray
    anchor_tension: np.ndarray
    grounded_length: np.ndarray
    tension_gradient: np.ndarray

    __repr__ = brief_repr


class LineShapes(NamedTuple):
    """The static mooring lines, from their first ends.

    Attributes
    ----------
    position, tension : (lines, nodes, 3) and (lines, nodes) arrays
    drawn : (lines, points, 3) array
        The positions of fewer points, and their `rates` (6, numbers) per motion of the platform.
    """

    position: np.ndarray
    tension: np.ndarray
    drawn: np.ndarray
    rates: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class PointResult:
    """The equilibrium, the matrices and the natural modes in one operating condition.

    Attributes
    ----------
    label, name : str
        The wind and the state of the rotor. The name adds a load case if the label is ambiguous.
    cases : tuple of str
        The names of its load cases.
    dofs : tuple of str
        Of `mean_offset` and the mode shapes.
    matrices : dict
        Mass, damping and stiffness, over the `matrix_dofs`.
    rotor_speed, blade_pitch : float
        Of the linearisation [rad/s], and the mean [rad].
    """

    operation: Operation
    label: str
    name: str
    cases: tuple[str, ...] = ()
    dofs: tuple[str, ...]
    mean_offset: dict[str, float]
    modes: ModeValues
    matrix_dofs: tuple[str, ...]
    matrices: dict[str, np.ndarray]
    rotor_speed: float
    blade_pitch: float
    mooring: StaticMooring | None
    lines: LineShapes | None
    contributions: Table
    subtracted: Table | None

    __repr__ = brief_repr


def point_result(model: Model, point: OperatingPoint) -> PointResult:
    """Return the values of an operating point."""
    return PointResult(
        operation=point.operation,
        label=point.label,
        name=point.label,
        dofs=tuple(point.system.dofs),
        mean_offset=point.mean_offset,
        modes=ModeValues(*(getattr(point.modes, name) for name in ModeValues._fields)),
        matrix_dofs=point.matrices.dofs,
        matrices={name: getattr(point.matrices, name) for name in ("mass", "damping", "stiffness")},
        rotor_speed=point.turbine.rotor_speed,
        blade_pitch=_blade_pitch(model, point),
        mooring=static_mooring(point),
        lines=_line_shapes(point),
        contributions=contributions(point, point.label),
        subtracted=subtracted_parts(point, point.label),
    )


def point_results(points: OperatingPoints) -> tuple[PointResult, ...]:
    """Return the values of operating points, with the names of their load cases."""
    return with_cases((point_result(points.model, p) for p in points.points), points.cases)


def with_cases(points: Iterable[PointResult], cases: Sequence[LoadCase]) -> tuple[PointResult, ...]:
    """Return each distinct point with the names of its load cases, and with a unique name."""
    distinct = {point.operation: point for point in points}
    labels = Counter(point.label for point in distinct.values())
    names: dict[Operation, list[str]] = {operation: [] for operation in distinct}
    for case in cases:
        names.get(case.operation, []).append(case.name)

    def named(point: PointResult, own: list[str]) -> PointResult:
        is_ambiguous = labels[point.label] > 1 and own
        name = f"{point.label} ({own[0]})" if is_ambiguous else point.label
        return replace(point, name=name, cases=tuple(own))

    return tuple(named(point, names[operation]) for operation, point in distinct.items())


def static_mooring(point: OperatingPoint) -> StaticMooring | None:
    """Return the moorings at an operating point; None for a free floater."""
    system, state = point.system.mooring, point.mean.mooring
    if system is None or state is None:
        return None
    return StaticMooring(
        names=tuple(map(str, system.line_names)),
        ends=tuple((system.point_kind[a], system.point_kind[b]) for a, b in system.ends),
        uplift=uplift_angles(system, state),
        offset=state.offset,
        force=state.force,
        stiffness=state.stiffness,
        fairlead_tension=state.fairlead_tension,
        anchor_tension=state.anchor_tension,
        grounded_length=state.grounded_length,
        tension_gradient=state.tension_gradient,
    )


def _line_shapes(point: OperatingPoint) -> LineShapes | None:
    """Return the shapes of the lines, and their rates by central differences."""
    system, state = point.system.mooring, point.mean.mooring
    if system is None or state is None:
        return None
    steps = np.diag(_STEP)
    offsets = state.offset + np.vstack([np.zeros(len(steps)), steps, -steps])
    shapes, _ = line_profiles(system, mooring_state(system, offsets), _DRAWN_POINTS)
    ahead, behind = np.split(shapes[1:].reshape(2 * len(steps), -1), 2)
    position, tension = line_profiles(system, state)
    return LineShapes(position, tension, shapes[0], (ahead - behind) / (2 * _STEP[:, None]))


def _blade_pitch(model: Model, point: OperatingPoint) -> float:
    parked = point.operation.parked
    if parked or not point.wind_speed:
        return (parked or model.standstill).blade_pitch
    controls = point.turbine.controls
    return point.mean_offset.get("blade_pitch", controls.point if controls else 0.0)
