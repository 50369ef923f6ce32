"""The nonlinear moorings of the binary, against the exact solution of the lines.

The FMU starts far from its mean position, once with linear and once with nonlinear moorings. Its
first accelerations, tensions and fairlead forces must differ by what the exact lines have beyond
their linearisation. The same holds for the lines that remain when each one fails.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

import numpy as np

from fowtio.export.fmu.names import initial_name, input_name, output_name
from fowtio.export.fmu.trials.bench import (
    LINEAR,
    LINEAR_MOORING,
    STEADY,
    STILL,
    TOLERANCE,
    Bench,
    TrialFinding,
)
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.mooring.connections import after_failure
from fowtio_model.mooring.network import MooringSystem, loaded_fairleads, subsystem
from fowtio_model.mooring.system import fairlead_forces, mooring_forces
from fowtio_model.state_space.equations import motion_signals
from fowtio_model.state_space.line_drag import DYNAMIC_FORCES
from fowtio_model.state_space.mooring_table import static_loads, with_set_down
from fowtio_model.state_space.ports import DEVIATIONS, WAVE_FORCES
from fowtio_model.state_space.sensitivity import largest_of_unit

_SHARE = 0.6  # of the distance to the edges of the table; the offsets then lie between its nodes
_YAW = np.radians(2.0)
_GROSS = 0.5  # of the change of a load


def mooring_trial(bench: Bench) -> Iterator[TrialFinding]:
    """Yield the largest error of the mooring loads at an offset in each direction."""
    if bench.linearised.tables.mooring is not None:
        shifts = _shifts(bench, np.vstack([-np.eye(2), np.eye(2)]))
        yield _finding("large offsets", [_error(bench, shift, failed=None) for shift in shifts])


def failure_trial(bench: Bench) -> Iterator[TrialFinding]:
    """Yield the largest error of the loads without each line, at an offset away from its anchor."""
    point = bench.linearised.point
    if bench.linearised.tables.legs is None:
        return
    assert point.system.mooring is not None
    assert point.mean.mooring is not None
    pull = fairlead_forces(point.system.mooring, point.mean.mooring)
    away = np.arctan2(-pull[:, 1], -pull[:, 0])  # any direction suits an upright tendon
    shifts = _shifts(bench, np.column_stack([np.cos(away), np.sin(away)]))
    yield _finding("line failure", [_error(bench, shift, k) for k, shift in enumerate(shifts)])


def _shifts(bench: Bench, directions: np.ndarray) -> np.ndarray:
    """Return displacements (n, 6) far along horizontal directions (n, 2), with set-down and yaw."""
    linearised = bench.linearised
    table, point = linearised.tables.mooring, linearised.point
    assert table is not None
    lower, upper = table.first + np.outer([0, table.cells], table.step)
    offsets = _SHARE * np.abs(directions) * np.where(directions < 0, lower, upper)
    # A locked motion has no offset.
    offsets *= np.isin(PLATFORM_DOFS[:2], linearised.spaces[linearised.case_index].initial_names)
    shifts = with_set_down(point.system, point.mean, offsets).offset - table.origin
    shifts[:, PLATFORM_DOFS.index("yaw")] = _YAW
    return shifts


def _error(bench: Bench, shift: np.ndarray, failed: int | None) -> tuple[float, str]:
    """Return the largest relative error at a displacement (6,), and a text of where it is.

    `failed` is the index of a line that has failed.
    """
    linearised = bench.linearised
    table, legs, point = linearised.tables.mooring, linearised.tables.legs, linearised.point
    mooring = point.system.mooring
    assert table is not None
    assert mooring is not None
    assert point.mean.mooring is not None
    space = linearised.spaces[linearised.case_index]
    names = [*motion_signals(PLATFORM_DOFS, 2), *table.outputs]
    rows = [space.outputs.index(name) for name in names]
    variables = [output_name(name)[0] for name in names]
    # These outputs (outputs, loads) show the forces on the platform, and the other loads directly.
    per_force = space.d[rows][:, [space.inputs.index(name) for name in WAVE_FORCES]]
    per_load = np.hstack([per_force, np.eye(len(rows))[:, 6:]])

    free = {d: x for d, x in zip(PLATFORM_DOFS, shift, strict=True) if d in space.initial_names}
    state = space.initial[:, [space.initial_names.index(d) for d in free]] @ [*free.values()]

    def linear_part(outputs: Iterable[str]) -> np.ndarray:
        return space.c[[space.outputs.index(name) for name in outputs]] @ state

    exact = _exact_loads(mooring, table.origin + linear_part(DEVIATIONS), failed)
    change = exact - static_loads(mooring, point.mean.mooring)
    expected = per_load @ (change - linear_part(table.linear_names))

    start = bench.available(LINEAR | STEADY | STILL)
    start |= {initial_name(dof): value for dof, value in free.items()}
    linear = bench.runner.run(0, 1.0, {}, variables, start | {LINEAR_MOORING: 1})[0]
    inputs, without = {}, ""
    if failed is not None:
        assert legs is not None
        inputs, without = {input_name(legs.inputs[failed])[0]: 1.0}, f" without line {failed + 1}"
        expected -= per_force @ linear_part(DYNAMIC_FORCES)
        expected[6:] = exact[6:] - linear[6:]  # these outputs keep nothing of the linear ones
    nonlinear = bench.runner.run(0, 1.0, inputs, variables, start | {LINEAR_MOORING: 0})[0]

    units = [space.output_units[row] for row in rows]
    scale = largest_of_unit(np.abs(per_load) @ np.abs(change), units)
    errors = np.abs(nonlinear - linear - expected) / np.where(scale > 0, scale, np.inf)
    where = f"{variables[errors.argmax()]} at an offset of {np.hypot(*shift[:2]):.3g} m{without}"
    return float(errors.max()), where


def _exact_loads(mooring: MooringSystem, position: np.ndarray, failed: int | None) -> np.ndarray:
    """Return the `static_loads` at a position (6,), with zeros for the lines lost in a failure."""
    if failed is None:
        return static_loads(mooring, mooring_forces(mooring, position))
    count = len(mooring.line_names)
    remaining = after_failure(mooring, np.arange(count), failed)
    loads = np.zeros(6 + 5 * count)
    if len(remaining):
        damaged, _ = subsystem(mooring, remaining, loaded_fairleads(mooring))
        remains = np.isin(np.arange(count), remaining)
        has_load = np.r_[[True] * 6, remains, remains, np.repeat(remains, 3)]
        loads[has_load] = static_loads(damaged, mooring_forces(damaged, position))
    return loads


def _finding(name: str, errors: list[tuple[float, str]]) -> TrialFinding:
    worst, where = errors[int(np.argmax([error for error, _ in errors]))]  # or the first NaN
    text = (
        f"The outputs differ from a solution with the exact lines by up to {100 * worst:.1f} % of"
        f" their change ({where}); the limit is {100 * TOLERANCE:g} %."
    )
    return TrialFinding(name=name, passed=worst <= TOLERANCE, text=text, gross=not worst <= _GROSS)
