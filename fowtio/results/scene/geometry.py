"""The geometry of a floating turbine for the report and the explorer."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio.results.scene.hull import HullShape
from fowtio.results.scene.panels import coarsened, joined, lofted, refined
from fowtio_model.conventions import about_axis
from fowtio_model.hydro.strip.shape import MemberShape
from fowtio_model.mooring.system import MooringSystem, line_profiles, mooring_state
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics
from fowtio_model.turbine.aero.tower import TowerDrag
from fowtio_model.turbine.structure.turbine import TurbineStructure

_PIECES = 8  # of the largest extent of a body, into which its long panels are divided
_STATIONS = 16  # along a blade
# What the input does not give resembles the NREL 5 MW turbine. Lengths are in rotor radii.
_SPAN, _CHORD = (0.0, 0.04, 0.22, 0.93, 1.0), (0.056, 0.056, 0.074, 0.034, 0.015)
_NACELLE_WIDTH = 0.075
_TOWER_DIAMETERS, _ROTOR_DIAMETER = np.array([6.5, 3.87]), 126.0  # m
_SECTION = np.array([[0.0, -1.0], [0.5, -0.1], [0.0, 1.0], [-0.5, -0.1]])  # thickness, half chords


@dataclass(frozen=True, eq=False, kw_only=True)
class Scene:
    """A floating turbine at rest. Its surfaces are panels (p, 4, 3) [m] that face outwards.

    Attributes
    ----------
    depth : float
        Water depth [m].
    aerodynamics : Aerodynamics or None
        Gives chord and twist of the blades, and the diameter of the tower.
    """

    structure: TurbineStructure
    shape: HullShape
    mooring: MooringSystem | None
    depth: float
    aerodynamics: Aerodynamics | None = None

    @cached_property
    def lines(self) -> list[np.ndarray]:
        """Points (k, 3) [m] of each mooring line."""
        if self.mooring is None:
            return []
        return list(line_profiles(self.mooring, mooring_state(self.mooring, np.zeros(6)))[0])

    @cached_property
    def hull(self) -> np.ndarray:
        """Surface of the hull."""
        if not len(panels := self.shape.panels):
            return panels
        return coarsened(refined(panels, np.ptp(panels, axis=(0, 1)).max() / _PIECES))

    @property
    def apex(self) -> np.ndarray:
        """Centre (3,) of the rotor [m]."""
        return self._on_axis(self.structure.tower.top_height) + self.structure.rotor.apex

    @property
    def shaft(self) -> np.ndarray:
        """Unit vector (3,) along the shaft, downwind."""
        return self._shaft_axes[:, 0]

    @property
    def tower(self) -> np.ndarray:
        """Surface of tower and nacelle."""
        return joined([self.column, self.nacelle])

    @cached_property
    def column(self) -> np.ndarray:
        """Surface of the tower alone."""
        tower = self.structure.tower
        heights = tower.base_height, tower.top_height
        lower, upper = self._tower_diameters
        start, end = map(self._on_axis, heights)
        column = MemberShape(name="tower", start=start, end=end, diameter=lower, end_diameter=upper)
        return refined(column.panels(16)[:16], tower.length / _PIECES)  # without the end caps

    @cached_property
    def nacelle(self) -> np.ndarray:
        """Surface of the nacelle."""
        rotor = self.structure.rotor
        # The nacelle is a box along the shaft, from just behind the apex to beyond the tower.
        width = _NACELLE_WIDTH * rotor.diameter / 2
        overhang, _, _ = rotor.apex
        towards_tower = np.copysign(1.0, -overhang)  # +1 for an upwind rotor
        front, rear = towards_tower * np.array([0.3 * width, abs(overhang) + 2 * width])
        nacelle = MemberShape(
            name="nacelle",
            start=self.apex + front * self.shaft,
            end=self.apex + rear * self.shaft,
            diameter=width,
            sides=(width, width),
        )
        return refined(nacelle.panels(), width)

    @cached_property
    def rotor(self) -> np.ndarray:
        """Surface of hub and blades, at zero pitch and with the first blade upwards."""
        x, y = 0, 1  # x is the axis of the shaft
        rotor = self.structure.rotor
        azimuths = 2 * np.pi * np.arange(rotor.blades) / max(rotor.blades, 1)
        coned_blade = self._blade() @ about_axis(rotor.cone, y).T
        blades = [coned_blade @ rotation.T for rotation in about_axis(azimuths, x)]

        # The hub is an ellipsoid of rings around the shaft.
        around = np.linspace(0, 2 * np.pi, 10, endpoint=False)
        polar_angle = np.linspace(np.pi, 0, 7)
        circle = np.stack([np.zeros_like(around), np.cos(around), np.sin(around)], axis=1)
        rings = np.multiply.outer(np.sin(polar_angle), circle)
        rings[..., x] = 1.2 * np.cos(polar_angle)[:, None]
        hub_radius = 0.55 * _NACELLE_WIDTH * rotor.diameter / 2
        hub = lofted(hub_radius * rings)
        return self.apex + joined([hub, *blades]) @ self._shaft_axes.T

    @property
    def schematic(self) -> str:
        """The parts whose dimensions the input does not give."""
        if self.aerodynamics is None:
            return "blade chord, tower diameter and nacelle"
        return "nacelle" if self._tower_data else "tower diameter and nacelle"

    @property
    def _tower_data(self) -> TowerDrag | None:
        if (air := self.aerodynamics) is None:
            return None
        return air.tower_influence.tower if air.tower_influence else air.tower

    @property
    def _tower_diameters(self) -> np.ndarray:
        """At base and top [m]."""
        tower = self.structure.tower
        if data := self._tower_data:
            return data.at(np.array([tower.base_height, tower.top_height]))[0]
        return _TOWER_DIAMETERS * np.sqrt(self.structure.rotor.diameter / _ROTOR_DIAMETER)

    @property
    def _shaft_axes(self) -> np.ndarray:
        return about_axis(-self.structure.rotor.tilt, 1)

    def _on_axis(self, height: float) -> np.ndarray:
        return np.append(self.structure.reference_point[:2], height)

    def _blade(self) -> np.ndarray:
        """Return a blade along z, with its leading edge towards −y and the apex at the origin."""
        uniform = np.linspace(0, 1, _STATIONS)
        span = (uniform + (1 - np.cos(np.pi * uniform)) / 2) / 2  # finer at root and tip
        if self.aerodynamics is None:  # a generic straight blade
            tip_radius = self.structure.rotor.diameter / 2
            radius = tip_radius * (0.03 + 0.97 * span)
            chord = tip_radius * np.interp(span, _SPAN, _CHORD)
            twist = prebend = np.zeros_like(span)
        else:
            blade = self.aerodynamics.blade
            radius = blade.radius[0] + np.ptp(blade.radius) * span
            chord = np.interp(radius, blade.radius, blade.chord)
            twist = np.interp(radius, blade.radius, blade.twist)
            prebend = np.interp(radius, blade.radius, blade.prebend)

        # The section changes from a thick root to a thin aerofoil. These lengths are in chords.
        thickness = np.interp(span, (0.03, 0.22, 1.0), (1.0, 0.35, 0.18))
        leading_edge = np.interp(span, (0.03, 0.22), (0.5, 0.35))  # ahead of the pitch axis
        # `_SECTION` is the outline: x in thicknesses, and y from -1 to 1 along the chord. Below,
        # x and y are (stations, outline points).
        x = np.outer(thickness, _SECTION[:, 0])
        y = (_SECTION[:, 1] + 1) / 2 - leading_edge[:, None]

        # Scale each section (outline points, 3) to metres, turn it about z by minus the twist, and
        # move it to its station. The surface joins these sections.
        sections = chord[:, None, None] * np.stack([x, y, np.zeros_like(x)], axis=2)
        centre_line = np.stack([prebend, np.zeros_like(span), radius], axis=1)
        return lofted(sections @ about_axis(twist, 2) + centre_line[:, None])
