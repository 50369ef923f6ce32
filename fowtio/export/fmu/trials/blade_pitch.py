"""The response of an FMU's binary to the pitch of each blade, beside the linear equations.

The equations have multi-blade coordinates. The three pitch offsets therefore move together in a
collective, a cosine and a sine pattern, and the root moments are transformed likewise.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np

from fowtio.export.fmu.blade_pitch import MOMENT_NAMES, MOMENT_PARTS, OFFSET_NAMES
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.trials.bench import Bench, TrialFinding
from fowtio.export.fmu.trials.inputs import oscillation_finding
from fowtio_model.conventions import even_angles
from fowtio_model.state_space.cyclic_pitch import CYCLIC_PITCH
from fowtio_model.turbine.control.tangent import CONTROLS

_COLLECTIVE, _AZIMUTH = "Rotor.BladePitch", "Rotor.Azimuth"
_PARTS = [name for parts in MOMENT_PARTS for name in parts]


def blade_pitch_trial(bench: Bench) -> Iterator[TrialFinding]:
    """Oscillate the pitch offsets in each pattern, and yield the largest error of the responses."""
    if bench.description.tables.blade_pitch is None:
        return
    transformed = _MultiBladeBench(
        linearised=bench.linearised,
        description=bench.description,
        runner=_MultiBladeRunner(bench.runner),
    )
    yield oscillation_finding("individual pitch", transformed, [*CYCLIC_PITCH, *CONTROLS])


@dataclass(frozen=True, eq=False, kw_only=True)
class _MultiBladeBench(Bench):
    """A bench whose outputs include the multi-blade parts of the root moments."""

    @property
    def linear_outputs(self) -> dict[str, str]:
        return super().linear_outputs | {name: name for name in _PARTS}


class _MultiBladeRunner(Runner):
    """An opened FMU with the `CYCLIC_PITCH` as inputs and the `MOMENT_PARTS` as outputs.

    A change of the collective pitch reaches the FMU through the pitch offsets too.
    """

    def __init__(self, runner: Runner) -> None:
        vars(self).update(vars(runner))  # both share the unpacked FMU and its instances
        offset = runner.variables[OFFSET_NAMES[0]]  # it has the same unit and start value
        self.variables = runner.variables | dict.fromkeys(CYCLIC_PITCH, offset)

    def run(
        self,
        steps: int,
        step: float,
        inputs: Mapping[str, np.ndarray | float],
        outputs: Sequence[str],
        start: Mapping[str, float] | None = None,
        *_: Any,
        first: int = 0,
        **__: Any,
    ) -> np.ndarray:
        """See `Runner.run`; `inputs` must have time series of the three parts of the pitch."""
        pitch = np.column_stack([inputs[name] for name in (_COLLECTIVE, *CYCLIC_PITCH)])
        held = {name: values for name, values in inputs.items() if name not in CYCLIC_PITCH}
        held[_COLLECTIVE] = pitch[0, 0]
        pitch[:, 0] -= pitch[0, 0]

        # The cyclic pitch hardly changes the rotor speed, so a run without it gives the azimuth.
        azimuth = super().run(steps, step, held, [_AZIMUTH], start)
        offsets = np.einsum("tbp,tp->bt", _patterns(azimuth), pitch)
        held |= dict(zip(OFFSET_NAMES, offsets, strict=True))

        plain = [name for name in outputs if name not in _PARTS]
        recorded = [_AZIMUTH, *MOMENT_NAMES, *plain]
        series = super().run(steps, step, held, recorded, start, first=first)
        azimuth, moments, others = np.hsplit(series, [1, 1 + len(MOMENT_NAMES)])
        of_blades = moments.reshape(len(series), len(OFFSET_NAMES), -1)
        parts = np.linalg.solve(_patterns(azimuth), of_blades).mT.reshape(len(series), -1)
        names = [*_PARTS, *plain]
        return np.hstack([parts, others])[:, [names.index(name) for name in outputs]]


def _patterns(azimuth: np.ndarray) -> np.ndarray:
    """Return 1, cos ψ and sin ψ (times, blades, 3) at the azimuths (times, 1) of blade 1."""
    angle = azimuth + even_angles(len(OFFSET_NAMES))
    return np.stack([np.ones_like(angle), np.cos(angle), np.sin(angle)], axis=-1)
