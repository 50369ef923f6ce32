"""The individual blade pitch of an FMU: its signals, and the data of templates/fmu/blade_pitch.h.

The runtime transforms the three pitch offsets to multi-blade coordinates, and the root moments back
to each blade.

Theory: docs/theory/methods.md#individual-blade-pitch
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.state_space.cyclic_pitch import CYCLIC_PITCH
from fowtio_model.state_space.state_space import StateSpace
from fowtio_model.turbine.structure.kinematics import ROOT_CHANNELS, multi_blade_rows

_BLADES = (1, 2, 3)
PITCH_OFFSETS = {
    f"pitch_offset_{k}": (f"Blade{k}.PitchOffset", f"pitch of blade {k}, less Rotor.BladePitch")
    for k in _BLADES
}
"""The FMU's name and the description of each input, by its column."""
BLADE_MOMENTS = {
    f"root_moment_{direction.lower()}_{k}": (
        f"Blade{k}.RootMoment{direction}",
        f"{direction.lower()}wise moment at the root of blade {k} (OpenFAST's {channel[:-1]}{k})",
        "" if k == 1 else f"{channel[:-1]}{k}",  # the channels of blade 1 are Blade.RootMoment...
    )
    for k in _BLADES
    for direction, channel in zip(("Edge", "Flap"), ROOT_CHANNELS, strict=True)
}
"""The FMU's name, the description and the OpenFAST channel of each output, by its row."""
OFFSET_NAMES = tuple(name for name, _ in PITCH_OFFSETS.values())
MOMENT_NAMES = tuple(name for name, *_ in BLADE_MOMENTS.values())
"""The FMU's names alone; each blade has its edgewise and then its flapwise moment."""
MOMENT_PARTS = tuple(
    (name, *multi_blade_rows([name], ("cosine", "sine"))) for name in ROOT_CHANNELS
)
"""The rows of the collective, cosine and sine part of the edgewise and the flapwise moment."""


@dataclass(frozen=True, eq=False)
class BladePitchTable:
    """What an FMU with an individual pitch needs beside its state spaces.

    Attributes
    ----------
    wind : (k, 2) array
        Rotor-effective wind speed [m/s] per radian of cosine and sine pitch, by operating point.
    """

    wind: np.ndarray

    def arrays(self, columns: Sequence[str], rows: Sequence[str]) -> dict:
        """Return the arrays of the runtime, given the inputs and outputs of the state spaces."""
        return {
            "offset": [columns.index(name) for name in PITCH_OFFSETS],
            "cyclic": [columns.index(name) for name in CYCLIC_PITCH],
            "row": [rows.index(name) for name in BLADE_MOMENTS],
            "part": [rows.index(name) for parts in MOMENT_PARTS for name in parts],
            "wind": self.wind.T,
        }


def with_blade_signals(space: StateSpace) -> StateSpace:
    """Return a state space with empty `PITCH_OFFSETS` and `BLADE_MOMENTS` for the runtime."""
    inputs, outputs = (0, len(PITCH_OFFSETS)), (0, len(BLADE_MOMENTS))
    return replace(
        space,
        inputs=(*space.inputs, *PITCH_OFFSETS),
        input_units=(*space.input_units, *["rad"] * len(PITCH_OFFSETS)),
        outputs=(*space.outputs, *BLADE_MOMENTS),
        output_units=(*space.output_units, *["N m"] * len(BLADE_MOMENTS)),
        b=np.pad(space.b, ((0, 0), inputs)),
        c=np.pad(space.c, (outputs, (0, 0))),
        d=np.pad(space.d, (outputs, inputs)),
        start=np.pad(space.start, inputs),
        mean=np.pad(space.mean, outputs),
    )


def composed_moments() -> Iterator[tuple[str, ...]]:
    """Yield each of the `BLADE_MOMENTS`, followed by the rows of which it consists."""
    for name, parts in zip(BLADE_MOMENTS, MOMENT_PARTS * len(_BLADES), strict=True):
        yield name, *parts
