"""Aerodynamic data of blades and tower, and the condition of a rotor that does not operate.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace

import numpy as np

from fowtio_model.describe import brief_repr
from fowtio_model.names import explains_mistakes
from fowtio_model.reuse import cached_property, read_only
from fowtio_model.turbine.aero.blade_element import (
    BladeElementRotor,
    BladeSections,
    WakeModel,
    blade_performance,
)
from fowtio_model.turbine.aero.nacelle import NacelleDrag
from fowtio_model.turbine.aero.performance import RotorPerformance
from fowtio_model.turbine.aero.tower import TowerDrag, TowerInfluence
from fowtio_model.turbine.aero.unsteady import UnsteadyAerofoils
from fowtio_model.turbine.structure.tower import Tower
from fowtio_model.turbine.structure.tube import TowerTube
from fowtio_model.turbine.structure.turbine import Rotor


@dataclass(frozen=True, eq=False, kw_only=True)
class Aerodynamics:
    """Blade sections, wake model and drag, as in AeroDyn's input files.

    Attributes
    ----------
    hub_radius : float
        For the hub loss [m].
    tower : TowerDrag or None
        None omits the aerodynamic loads on the tower.
    nacelle : NacelleDrag or None
        None omits those on the nacelle.
    tower_influence : TowerInfluence or None
        None if the tower does not disturb the wind at the blades.
    unsteady : UnsteadyAerofoils or None
        None stands for steady polars.
    is_generic : bool
        Whether the blades have a usual shape that was fitted to loads, for lack of AeroDyn's files.
    """

    blade: BladeSections
    hub_radius: float = 0.0
    wake: WakeModel = field(default_factory=WakeModel)
    tower: TowerDrag | None = None
    nacelle: NacelleDrag | None = None
    tower_influence: TowerInfluence | None = None
    unsteady: UnsteadyAerofoils | None = None
    is_generic: bool = False

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        root = self.blade.radius[0]
        if not 0 <= self.hub_radius <= root:
            raise ValueError(f"hub_radius is {self.hub_radius:g} m, expected 0 to {root:g} m")

    @property
    def name(self) -> str:
        """Where the blades come from, for reports."""
        return "the generic rotor" if self.is_generic else "blades and aerofoils of AeroDyn"

    def on_tower(self, old: Tower, new: Tower, tube: TowerTube | None = None) -> Aerodynamics:
        """Return the aerodynamics with the heights of a `new` tower and the diameter of a tube."""

        def adapted(drag: TowerDrag) -> TowerDrag:
            height = new.base_height + (drag.height - old.base_height) * new.length / old.length
            if tube is None:
                return replace(drag, height=height)
            diameter = np.interp(height, tube.height, tube.diameter)
            return replace(drag, height=height, diameter=diameter)

        influence = self.tower_influence
        return replace(
            self,
            tower=self.tower and adapted(self.tower),
            tower_influence=influence and replace(influence, tower=adapted(influence.tower)),
        )

    def blade_elements(self, rotor: Rotor) -> BladeElementRotor:
        """Return the blades with the number, shaft tilt and cone angle of a rotor."""
        return BladeElementRotor(
            blade=self.blade,
            blades=rotor.blades,
            hub_radius=self.hub_radius,
            tilt=rotor.tilt,
            cone=rotor.cone,
            wake=self.wake,
        )

    def performance(self, rotor: Rotor, air_density: float) -> RotorPerformance:
        """Return the power and thrust coefficients, which are computed once for each geometry."""
        key = (rotor.blades, rotor.tilt, rotor.cone, air_density)
        if key not in self._performance:
            self._performance[key] = blade_performance(
                self.blade_elements(rotor),
                rotor_speed=1.0,  # any speed gives the same coefficients
                air_density=air_density,
                source=self.name,
            )
        return read_only(self._performance[key])

    @cached_property
    def _performance(self) -> dict[tuple[float, ...], RotorPerformance]:
        return {}


@explains_mistakes(Pitch="blade_pitch [rad]", RotSpeed="rotor_speed [rad/s]")
@dataclass(frozen=True, kw_only=True)
class Parked:
    """A rotor that produces no power: it is locked, idles, or turns at a fixed speed.

    Attributes
    ----------
    yaw_error : float
        Direction of the wind in the axes of the nacelle [rad].
    blade_pitch : float
        Collective pitch [rad]; the default is feathered.
    azimuth : float or None
        Angle of blade 1 from the top, in the direction of rotation [rad]. With None, the mean
        loads are averaged over the azimuth, and the extremes cover all azimuths.
    idling : bool
        Whether the rotor turns freely, at the speed at which the mean torque vanishes.
    rotor_speed : float
        Fixed speed [rad/s]; 0 locks a rotor that does not idle. An idling rotor can have one only
        in calm air, where it keeps its angular momentum. A turning rotor has no `azimuth`.
    """

    yaw_error: float = 0.0
    blade_pitch: float = np.pi / 2
    azimuth: float | None = None
    idling: bool = False
    rotor_speed: float = 0.0

    def __post_init__(self) -> None:
        if self.idling not in (True, False):
            raise ValueError(f"idling is {self.idling!r}, expected True or False")
        if not np.isfinite(self.rotor_speed):
            raise ValueError(f"rotor_speed is {self.rotor_speed:g}, expected a number in rad/s")

    @property
    def turns(self) -> bool:
        """Whether the rotor idles or has a fixed speed."""
        return self.idling or self.rotor_speed != 0
