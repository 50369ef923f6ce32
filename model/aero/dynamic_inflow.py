"""Dynamic inflow: the wake of a rotor follows a change of wind, speed or pitch with a delay.

The induced wind of the wake in equilibrium passes two first-order filters. The blades feel the wind
less the delayed induced wind. Their loads are those in equilibrium in another wind, the one whose
wake leaves the same wind at the blades.

References
----------
H. Snel and J. G. Schepers, Joint investigation of dynamic inflow effects and implementation of an
engineering method, ECN-C--94-107, 1995 (model of S. Øye).
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

_AT_ONCE = 0.6  # share of a change that the first filter passes at once
_RADIUS = 0.7  # of the section that stands for the rotor, over the tip's
_LARGEST = 0.5  # induction in the time constant
_ITERATIONS = 3  # of the equivalent wind, each leaves less than half of the error
WAKE_STATES = 4  # both filters, the last induced wind in equilibrium, the last equivalent wind


@dataclass(frozen=True, kw_only=True)
class DynamicInflow:
    """Delay of the wake of a rotor.

    Attributes
    ----------
    time_constant : float, optional
        Of the first filter [s]. The default follows from radius, wind and induction.
    """

    time_constant: float | None = None

    def advance(
        self,
        state: NDArray,
        wind: NDArray,
        induction: Callable[[NDArray], NDArray],
        radius: float,
        step: float,
    ) -> tuple[NDArray, NDArray]:
        """Return the wind with the same loads in equilibrium (c), and the next states (w, c).

        Parameters
        ----------
        state : (w, c) array
        wind : (c,) array
            Relative to the hub [m/s].
        induction : callable
            Returns the axial induction in equilibrium (c) in winds (c).
        radius : float
            Of the rotor [m].
        step : float
            Time step [s].
        """
        first, delayed, before, felt = state
        for _ in range(_ITERATIONS):
            felt = np.maximum((wind - delayed) / (1 - np.minimum(induction(felt), 0.9)), 0.1 * wind)
        slowed = induction(wind)
        now = slowed * wind
        long: NDArray | float = 1.1 / (1 - 1.3 * np.clip(slowed, 0.0, _LARGEST)) * radius / wind
        if self.time_constant is not None:
            long = self.time_constant
        short = (0.39 - 0.26 * _RADIUS**2) * long
        drive = 1.5 * now - 0.5 * before  # in the middle of the step
        mixed = _AT_ONCE * drive + (1 - _AT_ONCE) * first
        return felt, np.stack(
            [
                first + (1 - np.exp(-step / long)) * (drive - first),
                delayed + (1 - np.exp(-step / short)) * (mixed - delayed),
                now,
                felt,
            ]
        )


def settled_wake(wind: NDArray, induction: NDArray) -> NDArray:
    """Return the states (w, c) in equilibrium with winds (c) [m/s] and their induction (c)."""
    induced = wind * induction
    return np.stack([induced, induced, induced, wind])
