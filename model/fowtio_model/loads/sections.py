"""Channels on request: tower sections, loads of the modal stiffness, anchors, points.

Theory: docs/reference/channels.md
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

import numpy as np

from fowtio_model.catalogue import si_units
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.loads.channels import LinearOutputs, force_outputs, join_outputs, make_outputs
from fowtio_model.loads.point_channels import air_gap_outputs, point_outputs
from fowtio_model.loads.resultants import section_moments
from fowtio_model.mooring.channels import anchor_channels
from fowtio_model.mooring.system import MooringState, tension_names
from fowtio_model.system.assemble import MeanPosition, System
from fowtio_model.system.points import Point, name_clashes
from fowtio_model.turbine.structure.kinematics import section_names
from fowtio_model.turbine.structure.turbine import TurbineStructure


@dataclass(frozen=True, kw_only=True)
class ExtraOutputs:
    """Channels wanted beside the standard ones.

    Attributes
    ----------
    tower_sections : tuple of float
        Heights above still water of sections to give shear and moment for [m].
    tower_moments : tuple of float
        Heights of further sections, which give only their bending moments [m].
    all_components : bool
        The forces of yaw bearing and blade root, the deflections of the blade tip, and the
        accelerations of the platform.
    hydro_loads : bool
        The loads of the water on the hull; see `HydroLoads`.
    modal_tower_loads : bool
        Tower-base loads of the modal stiffness alone.
    air_gap_points : tuple of (x, y, z)
        Points fixed to the platform for the relative wave elevation [m].
    points : tuple of Point
        Named points, for their motions and their relative wave elevation.

    Raises
    ------
    ValueError
        A point has the name of another point or of a channel.
    """

    tower_sections: tuple[float, ...] = ()
    tower_moments: tuple[float, ...] = ()
    all_components: bool = False
    hydro_loads: bool = False
    modal_tower_loads: bool = False
    anchor_tensions: bool = True
    air_gap_points: tuple[tuple[float, float, float], ...] = ()
    points: tuple[Point, ...] = ()

    def __post_init__(self) -> None:
        points = tuple(self.points) if isinstance(self.points, Iterable) else (self.points,)
        if not all(isinstance(point, Point) for point in points):
            raise ValueError(f"points is {self.points!r}; give a list of fowtio.Point")
        for _, text in name_clashes(points):
            raise ValueError(text)
        object.__setattr__(self, "points", points)

    @property
    def section_heights(self) -> tuple[float, ...]:
        """Heights of all tower sections [m]."""
        named = {f"{height:g}" for height in self.tower_sections}  # as in the names of channels
        return (*self.tower_sections, *(h for h in self.tower_moments if f"{h:g}" not in named))


def with_extras(
    outputs: LinearOutputs,
    system: System,
    mean: MeanPosition,
    structure: TurbineStructure | None,
    extras: ExtraOutputs,
) -> LinearOutputs:
    """Append the requested accelerations, modal loads, anchor tensions and channels of points.

    The tower sections of `extras` are not added here, because they are channels of the turbine.
    Of those in `tower_moments`, all loads but the bending moments are removed.
    """
    unwanted = set(section_names(extras.tower_moments)) - set(section_names(extras.tower_sections))
    unwanted -= set(section_moments(unwanted))
    if unwanted:
        outputs = outputs.select([name for name in outputs.names if name not in unwanted])
    parts = [outputs]
    if (
        structure is not None
        and extras.modal_tower_loads
        and {"tower_fa1", "tower_ss1"} & set(system.dofs)
    ):
        parts.append(_modal_loads(system, mean, structure))
    if extras.all_components:
        parts.append(_platform_accelerations(system, outputs))
    if extras.anchor_tensions and mean.mooring is not None:
        parts.append(anchor_tensions(system, mean.mooring, outputs))
    if extras.air_gap_points:
        parts.append(air_gap_outputs(system, mean, np.array(extras.air_gap_points)))
    parts += [point_outputs(system, mean, point) for point in extras.points]
    return join_outputs(parts)


def _platform_accelerations(system: System, outputs: LinearOutputs) -> LinearOutputs:
    """Return the second derivatives in time of the platform's translations among the `outputs`."""
    of_motion = {"PtfmSurge": "PtfmTAxi", "PtfmSway": "PtfmTAyi", "PtfmHeave": "PtfmTAzi"}
    motions = outputs.select([name for name in of_motion if name in outputs.names])
    units = si_units(*(of_motion[name] for name in motions.names))
    return make_outputs(
        list(units), list(units.values()), system.dofs, acceleration=motions.position
    )


def _modal_loads(system: System, mean: MeanPosition, structure: TurbineStructure) -> LinearOutputs:
    """Return tower-base shear and moment, as estimated from the first tower modes alone.

    The shear along x is the modal stiffness times the tower-top deflection. The moment is that
    shear times the length of the tower.
    """
    shear = np.zeros(len(system.dofs))
    x_components = system.turbine.frame.axes[0, :2]  # of the fore-aft and side-to-side axes
    for name, along in zip(("tower_fa1", "tower_ss1"), x_components, strict=True):
        if name in system.dofs:
            k = system.dofs.index(name)
            shear[k] = along * system.stiffness[k, k]
    output_matrix = np.outer([1.0, structure.tower.length], shear)
    names = ["TwrBsFxt modal", "TwrBsMyt modal"]
    return make_outputs(
        names, ["N", "N m"], system.dofs, position=output_matrix, mean=output_matrix @ mean.offset
    )


def anchor_tensions(system: System, mooring: MooringState, outputs: LinearOutputs) -> LinearOutputs:
    """Return the tension of every line at its anchor; the `outputs` have those at the fairleads."""
    count = len(mooring.fairlead_tension)
    fairleads = outputs.select(tension_names(count)[:count])
    curvature = reindex(fairleads.curvature, system.dofs, PLATFORM_DOFS, 1, 2)
    return force_outputs(anchor_channels(mooring, curvature), PLATFORM_DOFS, system.dofs)
