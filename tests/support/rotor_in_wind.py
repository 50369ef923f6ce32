"""A rotor with its controller in prescribed winds and motions of the nacelle."""

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import freeze
from fowtio_model.turbine.control.simulation import OUTPUTS, ControlledRotor, RotorStep


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorHistory:
    """Time series of a rotor.

    Attributes
    ----------
    step : float
        [s]
    values : (o, t, c) array
        Of `OUTPUTS` over time for each case: rotor speed [rad/s], blade pitch [rad], generator
        torque on the low-speed shaft [N m], electrical power [W], thrust [N], estimated wind [m/s].
    """

    step: float
    values: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, values=(len(OUTPUTS), "t", "c"))

    def __getitem__(self, name: str) -> np.ndarray:
        """Return the time series (t, c) of an output."""
        return self.values[OUTPUTS.index(name)]


def simulate(
    rotor: ControlledRotor,
    wind: ArrayLike,
    step: float,
    *,
    velocity: ArrayLike | None = None,
    rate: ArrayLike | None = None,
    start: np.ndarray | None = None,
) -> RotorHistory:
    """Return the time series of a rotor with its controller in given winds.

    Parameters
    ----------
    wind : (t, c) array
        Rotor-effective wind along the shaft for each case [m/s].
    step : float
        Time step [s].
    velocity, rate : (t, c) array, optional
        Of the nacelle downwind [m/s] and in pitch [rad/s]. The default is a nacelle at rest.
    start : (s, c) array, optional
        States to begin with. The default is near the steady operation in the mean wind.
    """
    wind = np.asarray(wind, dtype=float)
    still = np.zeros_like(wind)
    moved = still if velocity is None else np.asarray(velocity, dtype=float)
    turned = still if rate is None else np.asarray(rate, dtype=float)
    advance = RotorStep(rotor, step)
    state = advance.start(wind.mean(axis=0)) if start is None else start
    _, out = advance.integrate(state, np.stack([wind, moved, turned], axis=1))
    return RotorHistory(step=step, values=out.transpose(1, 0, 2))
