"""The frequency response of a linearised controller after a change of its pitch gains.

Source: Abbas et al. (2022), sections 4 and 5.5.

Theory: docs/theory/turbine.md#the-search-for-gains
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.turbine.control.controller import RotorController, low_pass
from fowtio_model.turbine.control.tangent import CONTROLS, MEASURED

_PITCH = list(CONTROLS).index("blade_pitch")
_SPEED, _, _VELOCITY, _PITCH_RATE = range(len(MEASURED))


@dataclass(frozen=True, eq=False, kw_only=True)
class RetunableController:
    """A linearised controller, whose PI gains and floating feedback can be exchanged.

    Attributes
    ----------
    omega : (frequencies,) array
        Angular frequencies [rad/s].
    response : (frequencies, 2, 4) complex array
        The `CONTROLS` per unit of the `MEASURED`, with the gains of `controller`.
    pitch, wind : float
        The blade pitch [rad] and the wind speed [m/s] that select the scheduled gains.
    """

    controller: RotorController
    omega: np.ndarray
    response: np.ndarray
    pitch: float
    wind: float

    def __call__(self, tuned: RotorController) -> np.ndarray:
        """Return the `response` with the gains of another controller."""
        old = self._pitch_demand(self.controller)
        # What follows the demand is the same for all gains: the actuator, the delay of the time
        # step, and in a mean response the share of the time in which the pitch is off its limit.
        per_demand = self.response[:, _PITCH, _SPEED] / old[:, _SPEED]
        response = self.response.copy()
        response[:, _PITCH] += per_demand[:, None] * (self._pitch_demand(tuned) - old)
        return response

    def _pitch_demand(self, controller: RotorController) -> np.ndarray:
        """Return the demand (frequencies, 4) of PI control and floating feedback per `MEASURED`."""
        law, floating, omega = controller.pitch, controller.floating, self.omega
        assert law is not None
        demand = np.zeros((len(omega), len(MEASURED)), dtype=complex)

        # The gains multiply the deficit of the filtered speed, hence the minus sign.
        proportional = np.interp(self.pitch, law.schedule, law.proportional)
        integral = np.interp(self.pitch, law.schedule, law.integral)
        filtered = controller.speed_filter(omega) * controller.notches(omega)
        demand[:, _SPEED] = -(proportional + integral / (1j * omega)) * filtered

        sensor = _PITCH_RATE if floating.rotational else _VELOCITY
        gain = np.interp(self.wind, floating.wind, floating.gain)
        demand[:, sensor] = gain * low_pass(*floating.corner)(omega) * floating.filter(omega)
        return demand
