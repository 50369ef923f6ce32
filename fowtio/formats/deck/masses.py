"""Masses that a deck has beside ElastoDyn's: ballast in filled members and structural control."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio.formats.deck.turbine.servodyn import StructuralControl
from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.turbine.structure.tower import Tower
from fowtio_model.turbine.structure.turbine import Rotor, TurbineStructure


def from_origin(
    controls: Sequence[StructuralControl], reference_point: np.ndarray
) -> tuple[StructuralControl, ...]:
    """Refer platform dampers to the origin; ServoDyn measures them from ElastoDyn's PtfmRef."""
    return tuple(
        replace(c, position=c.position + reference_point) if c.part == "platform" else c
        for c in controls
    )


def with_controls(
    structure: TurbineStructure, controls: Sequence[StructuralControl]
) -> TurbineStructure:
    """Return a turbine with the masses of its structural control fixed to their parts."""
    for control in controls:
        body = RigidBody(mass=control.mass, centre=control.position, inertia=np.zeros((3, 3)))
        if control.part == "platform":
            structure = replace(structure, platform=joined([structure.platform, body]))
        elif control.part == "nacelle":
            structure = replace(structure, nacelle=joined([structure.nacelle, body]))
        elif control.part == "tower":
            structure = replace(structure, tower=_with_tower_mass(structure.tower, control))
        else:
            structure = replace(structure, rotor=_with_blade_mass(structure.rotor, control))
    return structure


def _with_tower_mass(tower: Tower, control: StructuralControl) -> Tower:
    """Return a tower with the mass of a structural control at its height."""
    return replace(
        tower,
        point_station=np.append(tower.point_station, control.position[2] / tower.length),
        point_mass=np.append(tower.point_mass, control.mass),
    )


def _with_blade_mass(rotor: Rotor, control: StructuralControl) -> Rotor:
    """Return a rotor with a mass on each blade; the position counts from the blade's root."""
    # The first node lies half an element from the root.
    root_radius = rotor.node_radius[0] - (rotor.node_radius[1] - rotor.node_radius[0]) / 2
    radius = root_radius + control.position[2]
    index = int(np.searchsorted(rotor.node_radius, radius))
    return replace(
        rotor,
        node_radius=np.insert(rotor.node_radius, index, radius),
        node_mass=np.insert(rotor.node_mass, index, control.mass),
    )
