"""The condition of a rotor that does not produce power."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np


@dataclass(frozen=True, kw_only=True)
class Parked:
    """A parked or idling rotor.

    Attributes
    ----------
    yaw_error : float
        Direction of the wind in the axes of the nacelle [rad].
    blade_pitch : float
        [rad]
    azimuth : float or None
        Of the first blade, in the direction of rotation from the top [rad]. With None, the mean
        loads are averaged over the azimuth, and the extremes cover all azimuths.
    idling : bool
        Whether the rotor turns freely, at the speed at which the mean torque vanishes.
    """

    yaw_error: float = 0.0
    blade_pitch: float = np.pi / 2
    azimuth: float | None = None
    idling: bool = False
