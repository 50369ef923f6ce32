"""Which outputs of an FMU follow an input without delay.

Importers order their calls and find algebraic loops by these dependencies. An input acts at once
through the matrix D, and through the parts that templates/fmu/core.h computes beside the state
spaces. `tests/fowtio/export/test_dependencies.py` finds those of the binary by changing each input.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

import numpy as np

from fowtio.export.fmu.blade_pitch import BLADE_MOMENTS, PITCH_OFFSETS, composed_moments
from fowtio.export.fmu.names import COMMANDS, LINE_FAILURE, MEASURED_WIND, STATUS
from fowtio.export.fmu.tables import FmuTables
from fowtio_model.state_space.cyclic_pitch import CYCLIC_PITCH
from fowtio_model.state_space.equations import BASE_INPUTS, WINDS
from fowtio_model.state_space.ports import SENSED_BLEND, WAVE_FORCES
from fowtio_model.state_space.state_space import StateSpace

_AERODYNAMIC = ("rotor_thrust", "RtAeroMxh")
_BASE_MOTION = tuple(name for name in BASE_INPUTS if not name.endswith("acceleration"))
_ROOT_MOMENTS = ("RootMxb1", "RootMyb1", *BLADE_MOMENTS)


def changed_columns(columns: Sequence[str], inputs: Sequence[str], tables: FmuTables) -> np.ndarray:
    """Return the mask (columns, inputs) of the state space's inputs that an FMU input changes."""
    changed = [np.isin(columns, list(_changed_by(name, tables))) for name in inputs]
    return np.reshape(changed, (len(inputs), len(columns))).T.astype(bool)


def direct_outputs(
    spaces: Sequence[StateSpace], inputs: Sequence[str], tables: FmuTables
) -> np.ndarray:
    """Return the mask (outputs, inputs) of the direct feedthrough at any operating point."""
    columns, rows = spaces[0].inputs, spaces[0].outputs
    reads = np.any([space.d for space in spaces], axis=0)  # (outputs, columns)
    for output, *parts in _composed_outputs(tables):
        reads[rows.index(output)] |= reads[np.isin(rows, parts)].any(axis=0)

    blade_pitch = np.isin(columns, ["blade_pitch", *CYCLIC_PITCH])
    in_shutdown = np.zeros_like(reads)
    if tables.rotor is not None and tables.rotor.blade is not None:
        # In a shutdown, the root moments are those of a rigid blade, which the rotor accelerates.
        of_rigid_blade = ("blade_pitch", "generator_torque", *_AERODYNAMIC)
        reads[np.isin(rows, _ROOT_MOMENTS)] |= np.isin(columns, of_rigid_blade)
        # The wind decides how far the linear loads of the blade pitch have faded.
        fades = reads[:, blade_pitch].any(axis=1) & ~np.isin(rows, "BldPitch1")
        in_shutdown = np.outer(fades, np.isin(columns, "wind"))
    direct = (reads | in_shutdown) @ changed_columns(columns, inputs, tables)

    # The status judges waves, wind and rotor. Forces reach it only through the motion.
    direct[np.isin(rows, STATUS)] = [
        _is_wave(name)
        or name in (*WINDS, MEASURED_WIND, "blade_pitch", *PITCH_OFFSETS, *_BASE_MOTION)
        for name in inputs
    ]
    if tables.legs is not None and tables.mooring is not None:
        # The first failure replaces the model of all lines, which has a range of its own.
        of_lines = np.isin(rows, (*tables.mooring.outputs, STATUS))
        direct |= np.outer(of_lines, np.isin(inputs, tables.legs.inputs))
    return direct


def _is_wave(column: str) -> bool:
    return column.startswith("elevation") or column in WAVE_FORCES


def _changed_by(column: str, tables: FmuTables) -> Iterator[str]:
    """Yield the columns that change as soon as the input of a column does."""
    yield column
    if re.fullmatch(r"(point_\w+|tower_force|platform_force)_[xyz]", column):
        yield from WAVE_FORCES[3:]  # the moment of a lever arm that has turned
    if column.startswith(LINE_FAILURE):
        yield from WAVE_FORCES
    if _is_wave(column):  # supplied waves end the internal sea, and bring their own drag and drift
        if tables.sea is not None:
            yield from (*tables.sea.columns, "sea_elevation")
        if tables.drag is not None or tables.drift is not None:
            yield from WAVE_FORCES
    if column in ("wind", MEASURED_WIND):
        yield "wind"
        if tables.turbulence is not None:  # a supplied wind ends it, which also changes the drag
            yield from tables.turbulence.points[0].columns
            yield from WAVE_FORCES if tables.drag is not None else ()
    if column in PITCH_OFFSETS:
        yield from (*_changed_by("blade_pitch", tables), *CYCLIC_PITCH)
    if tables.rotor is not None:
        if column in ("wind", MEASURED_WIND, "blade_pitch"):
            yield from _AERODYNAMIC
        if column in _BASE_MOTION:
            yield from (*_AERODYNAMIC, SENSED_BLEND, "GenSpeed", "generator_power")
        if column in ("generator_torque", *COMMANDS):
            yield from ("generator_torque", "generator_power")


def _composed_outputs(tables: FmuTables) -> Iterator[Sequence[str]]:
    """Yield each output that the runtime composes of others, followed by these."""
    if tables.periodic is not None:
        yield from tables.periodic.blade
    if tables.blade_pitch is not None:
        yield from composed_moments()
    if tables.line_drag is not None:
        lines = tables.line_drag[0]
        parts = np.reshape(lines.filtered_names, (-1, len(lines.outputs))).tolist()
        yield from zip(lines.outputs, *parts, strict=True)
