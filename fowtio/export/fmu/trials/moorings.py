"""The nonlinear moorings of the binary, against the exact solution of the lines.

The FMU starts far from its mean position, once with linear and once with nonlinear moorings. Its
first accelerations, tensions and fairlead forces must differ by what the exact lines have beyond
their linearisation.
"""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from fowtio.export.fmu.names import initial_name, output_name
from fowtio.export.fmu.trials.bench import (
    LINEAR,
    LINEAR_MOORING,
    STEADY,
    STILL,
    TOLERANCE,
    Bench,
    TrialFinding,
)
from model.conventions import PLATFORM_DOFS
from model.mooring.system import mooring_forces
from model.state_space.equations import motion_signals
from model.state_space.mooring_table import static_loads, with_set_down
from model.state_space.ports import DEVIATIONS, WAVE_FORCES
from model.state_space.sensitivity import largest_of_unit

_SHARE = 0.6  # of the distance to the edges of the table; the offsets then lie between its nodes
_YAW = np.radians(2.0)
_GROSS = 0.5  # of the change of a load


def mooring_trial(bench: Bench) -> Iterator[TrialFinding]:
    """Yield the largest error of the mooring loads at an offset in each direction."""
    linearised = bench.linearised
    table, point = linearised.tables.mooring, linearised.point
    if table is None:
        return
    assert point.system.mooring is not None
    space = linearised.spaces[linearised.case_index]
    names = [*motion_signals(PLATFORM_DOFS, 2), *table.outputs]
    rows = [space.outputs.index(name) for name in names]
    variables = [output_name(name)[0] for name in names]
    # These outputs (outputs, loads) show the forces on the platform, and the other loads directly.
    per_force = space.d[rows][:, [space.inputs.index(name) for name in WAVE_FORCES]]
    per_load = np.hstack([per_force, np.eye(len(rows))[:, 6:]])
    units = [space.output_units[row] for row in rows]
    linear_rows = [space.outputs.index(name) for name in table.linear_names]
    position_rows = [space.outputs.index(name) for name in DEVIATIONS]
    assert point.mean.mooring is not None
    at_mean = static_loads(point.system.mooring, point.mean.mooring)

    edges = table.first + np.outer([0, table.cells], table.step)  # (lower and upper, x and y)
    offsets = _SHARE * np.vstack([np.diag(edge) for edge in edges])
    offsets *= np.isin(PLATFORM_DOFS[:2], space.initial_names)  # a locked motion has no offset
    shifts = with_set_down(point.system, point.mean, offsets).offset - table.origin
    shifts[:, PLATFORM_DOFS.index("yaw")] = _YAW

    worst, where = 0.0, ""
    for shift in shifts:
        free = {d: x for d, x in zip(PLATFORM_DOFS, shift, strict=True) if d in space.initial_names}
        state = space.initial[:, [space.initial_names.index(d) for d in free]] @ [*free.values()]
        position = table.origin + space.c[position_rows] @ state
        exact = static_loads(point.system.mooring, mooring_forces(point.system.mooring, position))
        change = exact - at_mean
        expected = per_load @ (change - space.c[linear_rows] @ state)

        start = bench.available(LINEAR | STEADY | STILL)
        start |= {initial_name(dof): value for dof, value in free.items()}
        nonlinear, linear = (
            bench.runner.run(0, 1.0, {}, variables, start | {LINEAR_MOORING: setting})[0]
            for setting in (0, 1)
        )
        scale = largest_of_unit(np.abs(per_load) @ np.abs(change), units)
        errors = np.abs(nonlinear - linear - expected) / np.where(scale > 0, scale, np.inf)
        if not errors.max() <= worst:
            worst = errors.max()
            where = f" ({variables[errors.argmax()]} at an offset of {np.hypot(*shift[:2]):.3g} m)"
    text = (
        f"The outputs differ from a solution with the exact lines by up to {100 * worst:.1f} % of"
        f" their change{where}; the limit is {100 * TOLERANCE:g} %."
    )
    passed, gross = bool(worst <= TOLERANCE), not worst <= _GROSS
    yield TrialFinding(name="large offsets", passed=passed, text=text, gross=gross)
