"""Edgewise vibration of blades at rest.

Beyond stall the lift falls as the angle of attack grows. A vibrating blade then gains energy from
the air, and its structure damps edgewise vibrations little.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from model.aero.blade_element import BladeSections
from model.aero.parked import Parked, blades_at_rest, yawed
from model.aero.performance import rotor_frame
from model.conventions import freeze
from model.structure.turbine import TurbineStructure

_POSITIONS = 24  # of a blade in a turn of the rotor


@dataclass(frozen=True, eq=False, kw_only=True)
class EdgeMode:
    """First edgewise mode of a blade.

    Attributes
    ----------
    shape : (n, 2) array
        Deflection of the rotor's nodes out of the plane of rotation and in it at zero pitch, per
        unit at the tip [-].
    frequency : float
        [rad/s]
    damping_ratio : float
        Of the structure [-].
    """

    shape: NDArray
    frequency: float
    damping_ratio: float

    def __post_init__(self) -> None:
        freeze(self, shape=("n", 2))


def edgewise_damping(
    structure: TurbineStructure,
    blade: BladeSections,
    rotor: Parked,
    mode: EdgeMode,
    *,
    wind_speed: float,
    turbulence: float = 0.0,
    air_density: float = 1.225,
) -> tuple[NDArray, NDArray]:
    """Return azimuths (b,) [rad] of a blade at rest, and its damping ratios (b,) there.

    Air and structure together. With the azimuth of the rotor given, those of its blades.

    Parameters
    ----------
    wind_speed, turbulence : float
        Mean and standard deviation [m/s].
    air_density : float
        [kg/m³]
    """
    structure, parts = yawed(structure, rotor), structure.rotor
    count = _POSITIONS if rotor.azimuth is None else parts.blades
    azimuth = (rotor.azimuth or 0.0) + 2 * np.pi * np.arange(count) / count
    frame, wind = rotor_frame(structure, (), np.zeros(0)), (wind_speed, turbulence)
    blades = blades_at_rest(structure, frame, blade, rotor, azimuth, wind, air_density)
    ahead = np.cross(blades.suction, blades.span)  # to the leading edge
    nodes, shape = np.append(0.0, parts.node_radius), np.vstack([np.zeros(2), mode.shape])
    across, along = (np.interp(blade.radius, nodes, s)[:, None] for s in shape.T)
    moved = across * blades.suction[:, None] + along * ahead[:, None]
    air = np.einsum("bni,bnij,bnj->b", moved, blades.slope, moved)
    mass = parts.node_mass @ (mode.shape**2).sum(axis=1)
    return azimuth, mode.damping_ratio + air / (2 * mass * mode.frequency)
