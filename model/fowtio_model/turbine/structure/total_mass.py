"""The mass of the whole turbine, which a floater has to carry."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.turbine.structure.matrices import rotor_nacelle
from fowtio_model.turbine.structure.turbine import TurbineStructure


@dataclass(frozen=True, kw_only=True)
class TurbineMass:
    """Mass [kg] of tower, nacelle and rotor, with its centre [m].

    The centre lies at a `height` above still water, and `forward` of the tower axis along x.
    """

    mass: float
    height: float
    forward: float = 0.0


def tower_and_top_mass(structure: TurbineStructure) -> TurbineMass:
    """Return the mass of tower, nacelle and rotor, with its centre."""
    tower, top = structure.tower, rotor_nacelle(structure)
    height = tower.base_height + tower.station * tower.length
    moment = np.trapezoid(tower.mass_density * height, height)
    moment += tower.point_mass @ (tower.base_height + tower.point_station * tower.length)
    mass = float(top.mass + tower.mass)
    centre = (moment + top.mass * (tower.top_height + top.centre[2])) / mass
    forward = top.mass * top.centre[0] / mass
    return TurbineMass(mass=mass, height=float(centre), forward=float(forward))
