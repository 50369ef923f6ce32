"""Channels on request: tower sections, loads of the modal stiffness, anchors, air gap."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from model.conventions import point_motion
from model.dynamics.dofs import of_platform
from model.loads.channels import LinearOutputs, join_outputs, make_outputs, tower_base_loads
from model.mooring.system import MooringState
from model.structure.frame import Frame
from model.structure.tower import TOWER_MODES, tower_modes
from model.structure.turbine import TurbineStructure, tower_bending
from model.system.assemble import MeanPosition, System


@dataclass(frozen=True, kw_only=True)
class ExtraOutputs:
    """Channels wanted beside the standard ones.

    Attributes
    ----------
    tower_sections : tuple of float
        Heights above still water of sections to give shear and moment for [m].
    modal_tower_loads : bool
        Tower-base loads of the modal stiffness alone.
    air_gap_points : tuple of (x, y, z)
        Points fixed to the platform for the relative wave elevation [m].
    """

    tower_sections: tuple[float, ...] = ()
    modal_tower_loads: bool = False
    anchor_tensions: bool = False
    air_gap_points: tuple[tuple[float, float, float], ...] = ()


def with_extras(
    outputs: LinearOutputs,
    system: System,
    mean: MeanPosition,
    structure: TurbineStructure | None,
    extras: ExtraOutputs,
) -> LinearOutputs:
    """Return the standard channels followed by extra ones.

    Raises
    ------
    ValueError
        For a section outside the tower.
    """
    parts = [outputs]
    if structure is not None:
        for height in extras.tower_sections:
            parts.append(_section(system, mean, structure, height))
        if extras.modal_tower_loads and {"tower_fa1", "tower_ss1"} & set(system.dofs):
            parts.append(_modal_loads(system, mean, structure))
    if extras.anchor_tensions and mean.mooring is not None:
        parts.append(anchor_tensions(system, mean.mooring))
    if extras.air_gap_points:
        parts.append(relative_elevation(system, mean, np.array(extras.air_gap_points)))
    return join_outputs(parts)


def _section(
    system: System, mean: MeanPosition, structure: TurbineStructure, height: float
) -> LinearOutputs:
    """Return shear along x and moment about y in a tower section.

    Those of the base without inertia and weight of the tower between, in axes that turn with the
    platform, about the displaced centre of the section.
    """
    tower, gravity = structure.tower, structure.gravity
    if not tower.base_height <= height < tower.top_height:
        raise ValueError(
            f"tower section at {height:g} m lies outside the tower ({tower.base_height:g} to "
            f"{tower.top_height:g} m)"
        )
    modes = tower_modes(tower, tuple(d for d in system.dofs if d in TOWER_MODES))
    step = tower.length / tower.nodes
    covered = np.clip((height - tower.base_height) / step - np.arange(tower.nodes), 0.0, 1.0)
    mass = modes.mass * covered
    location = tower.base_height + (np.arange(tower.nodes) + covered / 2) * step
    frame = system.turbine.frame
    deflection = tower_bending(tower, frame, system.dofs, location)[:, 0]
    at_section = tower_bending(tower, frame, system.dofs, [height])[0, 0]
    surge, tilt = Frame(frame.position).motion(("surge", "pitch"), system.dofs)
    motion, lever = surge + location[:, None] * tilt + deflection, location - height
    weight_above = system.turbine.mass[0, 0] * gravity
    shear = -mass.sum() * gravity * tilt
    moment = -weight_above * at_section - (mass @ lever) * gravity * tilt
    moment = moment - gravity * mass @ (deflection - at_section)
    base = tower_base_loads(system, mean.offset, tower.base_height, height)
    added, base = np.stack([shear, moment]), base.select(["TwrBsFxt", "TwrBsMyt"])
    down = np.array([[1.0, 0.0], [tower.base_height - height, 1.0]])
    return make_outputs(
        [f"TwrFx@{height:g}m", f"TwrMy@{height:g}m"],
        base.units,
        system.dofs,
        position=down @ base.position + added,
        velocity=down @ base.velocity,
        acceleration=down @ base.acceleration + np.stack([mass @ motion, (mass * lever) @ motion]),
        wind=down @ base.wind,
        mean=down @ base.mean + added @ mean.offset,
    )


def _modal_loads(system: System, mean: MeanPosition, structure: TurbineStructure) -> LinearOutputs:
    """Return shear C q along x and moment C q L of the modal stiffness C and the tower length L."""
    shear = np.zeros(len(system.dofs))
    for name, along in zip(
        ("tower_fa1", "tower_ss1"), system.turbine.frame.axes[0, :2], strict=True
    ):
        if name in system.dofs:
            k = system.dofs.index(name)
            shear[k] = along * system.stiffness[k, k]
    rows = np.outer([1.0, structure.tower.length], shear)
    names = ["TwrBsFxt modal", "TwrBsMyt modal"]
    return make_outputs(names, ["N", "N m"], system.dofs, position=rows, mean=rows @ mean.offset)


def anchor_tensions(system: System, mooring: MooringState) -> LinearOutputs:
    """Return the tension of every line at its anchor."""
    names = [f"T_a[{k}]" for k in range(1, len(mooring.anchor_tension) + 1)]
    return make_outputs(
        names,
        ["N"] * len(names),
        system.dofs,
        position=of_platform(system.dofs, mooring.anchor_tension_gradient),
        mean=mooring.anchor_tension,
        line_end=len(names) + np.arange(len(names)),
    )


def relative_elevation(system: System, mean: MeanPosition, points: np.ndarray) -> LinearOutputs:
    """Return the wave elevation relative to points (k, 3) fixed to the platform [m].

    The undisturbed wave minus the rise of the point. The air gap below a point is its height z
    minus this.
    """
    rise = of_platform(system.dofs, point_motion(points)[:, 2])
    names = [f"RelElev{k}" for k in range(1, len(points) + 1)]
    return make_outputs(
        names,
        ["m"] * len(names),
        system.dofs,
        position=-rise,
        mean=-rise @ mean.offset,
        wave_point=points[:, :2],
        depth=system.hydro.depth,
        gravity=system.hydro.gravity,
    )
