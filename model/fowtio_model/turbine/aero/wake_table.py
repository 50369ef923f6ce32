"""The equilibrium wake of each blade section as a table, for long time series.

The induction factors of a section depend only on the direction of its flow and on its attitude.

Theory: docs/theory/turbine.md#blade-loads-in-time
"""

from __future__ import annotations

import numpy as np

from fowtio_model.trilinear import trilinear
from fowtio_model.turbine.aero.blade_element import BladeElementRotor, induced_velocity

_DIRECTIONS = 96  # intervals of the flow, from tangential to axial
_MIDDLE_RATIO = 6.0  # tip-speed ratio in the middle of these intervals
_PITCH_STEP = np.radians(1.0)


class WakeTable:
    """The induction of sections at distances (sections,) from the shaft [m].

    The momentum balance of a blade pitch is solved when that pitch first occurs.
    """

    def __init__(self, rotor: BladeElementRotor, from_shaft: np.ndarray) -> None:
        self.rotor = rotor
        self.from_shaft = from_shaft
        self._middle_speed_ratio = _MIDDLE_RATIO * from_shaft / from_shaft[-1]  # tangential / axial
        self._solved: dict[int, np.ndarray] = {}

    def _at_pitch(self, steps: int) -> np.ndarray:
        """Return the induced over the undisturbed velocity (directions, sections, 2).

        The blade pitch is `steps` times `_PITCH_STEP`. The direction runs from 0 for tangential
        flow to 1 for axial flow.
        """
        if steps not in self._solved:
            direction = np.linspace(1e-4, 1 - 1e-4, _DIRECTIONS + 1)[:, None]
            attitude = self.rotor.blade.twist + steps * _PITCH_STEP
            # Only the ratio of the two velocities matters. The factor on the tangential one puts
            # the tip-speed ratio `_MIDDLE_RATIO` at the direction 0.5 for every section.
            axial, tangential = direction, (1 - direction) * self._middle_speed_ratio
            flow = np.stack(np.broadcast_arrays(axial, tangential, attitude), axis=-1)
            induced = induced_velocity(self.rotor, flow, self.from_shaft)
            self._solved[steps] = induced / flow[..., :2]
        return self._solved[steps]

    def induced_velocity(
        self, axial: np.ndarray, tangential: np.ndarray, attitude: np.ndarray
    ) -> np.ndarray:
        """Interpolate the induced velocity (instants, sections, 2) of an equilibrium wake [m/s].

        The arguments (instants, sections) are the velocities without a wake [m/s], and the angle of
        the chord to the rotor plane [rad].
        """
        valid = (axial > 0) & (tangential > 0)  # momentum theory does not apply to reversed flow
        # The coordinates of the table are the direction and the blade pitch in steps. The direction
        # is 0 for tangential flow, 1 for axial flow, and 0.5 at the local `_middle_speed_ratio`.
        direction = np.divide(
            axial, axial + tangential / self._middle_speed_ratio, out=0 * axial, where=valid
        )
        pitch = (attitude - self.rotor.blade.twist) / _PITCH_STEP

        # The table (pitches, directions, sections, 2) covers only the pitches that occur.
        lowest, highest = int(np.floor(pitch.min())), int(np.ceil(pitch.max()))
        table = np.array([self._at_pitch(steps) for steps in range(lowest, highest + 1)])
        section = np.broadcast_to(np.arange(axial.shape[1]), axial.shape)
        factors = trilinear(table, pitch - lowest, _DIRECTIONS * direction, section)
        return factors * np.stack([axial * valid, tangential * valid], axis=-1)
