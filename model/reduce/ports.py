"""Inputs and outputs of a floating turbine about an operating point.

The motions m of the floater follow from generalised forces f (`floater_state_space`). About every
operating point, forces and outputs y are linear in the inputs u and in m:

    f = F u + G m + f0,   y = P m + D u + y0

G and f0 turn stiffness, damping and mean position of the state space into those of the operating
point, so that one state space serves many of them.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from model.aero.performance import spinning_inertia
from model.aeroelastic.channels import TurbineChannels
from model.conventions import PLATFORM_DOFS, attitude, freeze, point_motion
from model.dynamics.dofs import of_platform, reindex
from model.loads.channels import MOTION_CHANNELS, LinearOutputs, join_outputs, make_outputs
from model.loads.sections import anchor_tensions
from model.mooring.system import MooringState, MooringSystem, mooring_state
from model.reduce.equations import mechanical_dofs, wind_forces
from model.reduce.state_space import StateSpace
from model.rotor.response import ROTOR_SIGNALS
from model.rotor.tangent import SIGNALS
from model.structure.frame import Frame
from model.structure.turbine import TurbineStructure, nacelle_motion, tower_bending, tower_motion
from model.system.assemble import MeanPosition, System

GROUPS = ("wave_force", "wind", "rotor", "platform_force", "tower_force", "points")
AXES = ("x", "y", "z", "xx", "yy", "zz")
_ON_TOWER = 5.0  # m from the tower's axis, above its base: a point there moves with the tower
_SMALL = np.array([0.01] * 3 + [1e-4] * 3)  # m, rad: steps of the gradients of fairlead forces


@dataclass(frozen=True, eq=False, kw_only=True)
class Ports:
    """f = F u + G m + f0 and y = P m + D u + y0.

    Attributes
    ----------
    inputs, input_units : (u,) tuple of str
    outputs, output_units : (p,) tuple of str
    force, feedback, force_constant : (f, u), (f, m), (f,) array
        F, G and f0.
    motion, direct, mean : (p, m), (p, u), (p,) array
        P, D and y0.
    start : (u,) array
        Inputs at the operating point.
    """

    inputs: tuple[str, ...]
    input_units: tuple[str, ...]
    outputs: tuple[str, ...]
    output_units: tuple[str, ...]
    force: NDArray
    feedback: NDArray
    force_constant: NDArray
    motion: NDArray
    direct: NDArray
    mean: NDArray
    start: NDArray

    def __post_init__(self) -> None:
        u, p = len(self.inputs), len(self.outputs)
        freeze(
            self,
            force=("f", u),
            feedback=("f", "m"),
            force_constant=("f",),
            motion=(p, "m"),
            direct=(p, u),
            mean=(p,),
            start=(u,),
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class ConnectionPoint:
    """A point where something is attached.

    Attributes
    ----------
    position : (3,) array
        In the axes of the platform at rest, from the origin [m].
    force : (3,) array
        That acts there in the mean position [N].
    """

    name: str
    position: NDArray
    force: NDArray


@dataclass(frozen=True, eq=False)
class _Input:
    """One input: force per unit on the degrees of freedom (q), direct part in the channels (c)."""

    name: str
    unit: str
    force: NDArray
    direct: NDArray
    start: float = 0.0


def plain_ports(space: StateSpace) -> Ports:
    """Return the ports of a state space that is used as it is."""
    m, p = len(space.inputs), len(space.outputs)
    return Ports(
        inputs=space.inputs,
        input_units=space.input_units,
        outputs=space.outputs,
        output_units=space.output_units,
        force=np.eye(m),
        feedback=np.zeros((m, p)),
        force_constant=np.zeros(m),
        motion=np.eye(p),
        direct=np.zeros((p, m)),
        mean=space.mean,
        start=np.zeros(m),
    )


def floater_ports(
    space: StateSpace,
    system: System,
    mean: MeanPosition,
    outputs: LinearOutputs,
    structure: TurbineStructure,
    sections: TurbineChannels,
    *,
    groups: Sequence[str] = GROUPS,
    points: Sequence[ConnectionPoint] = (),
) -> Ports:
    """Return inputs and outputs about the operating point that the state space was made for.

    Parameters
    ----------
    outputs : LinearOutputs
        Standard channels.
    sections : TurbineChannels
        Those of the turbine, for the direct terms of forces on the tower.
    groups : sequence of str
        Of GROUPS.
    """
    dofs = mechanical_dofs(system)
    more = _channels(system, mean, structure, points, outputs)
    q, channels = len(dofs), join_outputs([outputs, *more])
    waves = space.inputs[len(dofs) :]
    columns = _inputs(system, mean, channels, structure, sections, (*waves, *groups), points)
    force = np.zeros((len(space.inputs), len(columns)))
    for k, column in enumerate(columns):
        if column.name in space.inputs:  # waves
            force[space.inputs.index(column.name), k] = 1.0
        else:
            force[:q, k] = column.force
    direct = np.array([c.direct for c in columns]).reshape(-1, len(channels.names)).T
    start = np.array([c.start for c in columns])
    rows = (channels.position, channels.velocity, channels.acceleration)
    return Ports(
        inputs=tuple(c.name for c in columns),
        input_units=tuple(c.unit for c in columns),
        outputs=channels.names,
        output_units=channels.units,
        force=force,
        feedback=np.zeros((len(force), 3 * q)),
        force_constant=-force @ start,
        motion=np.hstack([r[:, :q] for r in rows]),
        direct=direct,
        mean=channels.mean - direct @ start,
        start=start,
    )


def about_reference(ports: Ports, offset: NDArray, stiffness: NDArray, reference: NDArray) -> Ports:
    """Return ports for a state space that was made about another mean position.

    Parameters
    ----------
    ports : Ports
        Of `floater_ports`, about their own mean position.
    offset : (q,) array
        That position less the one of the state space.
    stiffness : (2, q, q) array
        Stiffness and damping at the ports' position.
    reference : (2, q, q) array
        Those of the state space.
    """
    q, feedback = len(offset), np.array(ports.feedback)
    feedback[:q, : 2 * q] -= np.hstack(list(np.asarray(stiffness) - reference))
    constant = np.array(ports.force_constant)
    constant[:q] += stiffness[0] @ offset
    return replace(
        ports,
        feedback=feedback,
        force_constant=constant,
        mean=ports.mean - ports.motion[:, :q] @ offset,
    )


def linear_range(mooring: MooringSystem | None, mean: MeanPosition, dofs: Sequence[str]) -> NDArray:
    """Return the deviations (q) from a mean position within which the model is nearly linear.

    Rotations of 15 deg; horizontal offsets at which the moorings' force differs by a quarter of its
    change from the linear one; other translations are not limited.
    """
    out = np.full(len(dofs), np.inf)
    for k, dof in enumerate(dofs):
        if dof in PLATFORM_DOFS[3:]:
            out[k] = np.radians(15.0)
        elif dof in PLATFORM_DOFS[:2] and mooring is not None and mean.mooring is not None:
            axis, steps = PLATFORM_DOFS.index(dof), np.arange(1.0, 61.0)
            way = np.concatenate([steps, -steps])
            offsets = mean.mooring.offset + way[:, None] * np.eye(6)[axis]
            change = mooring_state(mooring, offsets).force[:, axis] - mean.mooring.force[axis]
            linear = -mean.mooring.stiffness[axis, axis] * way
            far = np.abs(way[np.abs(change - linear) > 0.25 * np.abs(linear)])
            out[k] = far.min(initial=steps[-1])
    return out


def _inputs(
    system: System,
    mean: MeanPosition,
    channels: LinearOutputs,
    structure: TurbineStructure,
    sections: TurbineChannels,
    groups: Sequence[str],
    points: Sequence[ConnectionPoint],
) -> list[_Input]:
    """Return the inputs of all groups, in the order of GROUPS."""
    dofs, out = mechanical_dofs(system), []
    q, none = len(dofs), np.zeros(len(channels.names))
    at_platform = of_platform(dofs, np.eye(6))
    waves = dict.fromkeys(name for name in groups if "elevation" in name)
    out += [_Input(name, "m", np.zeros(q), none) for name in waves]
    if "wave_force" in groups:
        out += _forces("wave_force", at_platform, np.zeros((6, len(none))))
    if "wind" in groups:
        forces = wind_forces(system)[:q].T
        names = ("wind", "wind_sideways", "wind_vertical", "wind_lateral")
        units, speeds = ("m/s", "m/s", "1/s", "1/s"), (system.turbine.wind_speed, 0.0, 0.0, 0.0)
        out += [
            _Input(*row) for row in zip(names, units, forces, channels.wind.T, speeds, strict=True)
        ]
    if "rotor" in groups:
        out += _rotor_signals(system, mean, channels, structure)
    if "platform_force" in groups:
        motion = Frame(tuple(structure.reference_point)).motion(PLATFORM_DOFS, dofs)
        out += _forces("platform_force", motion, np.zeros((6, len(none))))
    if "tower_force" in groups:
        loads = _section_loads(system, structure, sections, channels, _tower_top(structure))
        out += _forces("tower_force", _top_motion(system, structure)[:, :q], loads)
    if "points" in groups:
        for point in points:
            motion = _translation(system, structure, point.position)[:, :q]
            loads = _section_loads(system, structure, sections, channels, point.position)
            loads *= _on_tower(structure, point.position)
            out += _forces(f"point_{point.name}", motion, loads, point.force)
    return out


def _forces(name: str, force: NDArray, direct: NDArray, start=None) -> list[_Input]:
    """Return the inputs for forces, and moments if there are six rows."""
    start = np.zeros(len(force)) if start is None else start
    units = ("N",) * 3 + ("N m",) * 3
    rows = zip(AXES, units, force, direct, start, strict=False)
    return [_Input(f"{name}_{axis}", unit, f, d, s) for axis, unit, f, d, s in rows]


def _rotor_signals(
    system: System, mean: MeanPosition, channels: LinearOutputs, structure: TurbineStructure
) -> list[_Input]:
    """Return the signals of a controlled rotor, and its aerodynamic torque.

    The difference of the two torques accelerates the rotor, which causes inertial loads.
    """
    indices, q = [system.dofs.index(s) for s in ROTOR_SIGNALS], len(mechanical_dofs(system))
    speed, torque, ratio = indices[0], indices[2], structure.drivetrain.torque_ratio
    inertia = spinning_inertia(structure) + structure.drivetrain.inertia
    by_torque = np.append(-system.damping[:q, speed], channels.velocity[:, speed]) / inertia
    loads = np.vstack([-system.stiffness[:q], channels.position]).T
    loads[torque] -= ratio * by_torque
    signals = (
        _Input(name, unit, loads[k, :q], loads[k, q:], mean.offset[k])
        for (name, unit), k in zip(SIGNALS.items(), indices, strict=True)
    )
    start = ratio * mean.offset[torque]
    return [*signals, _Input("RtAeroMxh", "N m", by_torque[:q], by_torque[q:], start)]


def _section_loads(
    system: System,
    structure: TurbineStructure,
    sections: TurbineChannels,
    channels: LinearOutputs,
    position: NDArray,
) -> NDArray:
    """Return the direct part (6, c) of a load in platform axes on a point (3,) of the tower."""
    turbine = system.turbine
    bending = tower_bending(structure.tower, turbine.frame, turbine.dofs, position[2:])[0, :3]
    heel = attitude(reindex(turbine.point, turbine.dofs, PLATFORM_DOFS[3:]))
    on_platform = Frame(tuple(position + bending @ turbine.point)).motion(PLATFORM_DOFS)
    loads = on_platform @ np.kron(np.eye(2), heel.T) @ sections.transfer.T
    return reindex(loads * (sections.heights < position[2]), sections.names, channels.names)


def _on_tower(structure: TurbineStructure, position: NDArray) -> bool:
    x, y, z = structure.frame().local(position)
    return bool(z > structure.tower.base_height and np.hypot(x, y) < _ON_TOWER)


def _translation(system: System, structure: TurbineStructure, position: NDArray) -> NDArray:
    """Return the translation (3, q) of a point on the platform or on the tower."""
    if _on_tower(structure, position):
        return tower_motion(structure.tower, system.turbine.frame, system.dofs, position)[:3]
    return of_platform(system.dofs, point_motion(position))


def _tower_top(structure: TurbineStructure) -> NDArray:
    return np.append(structure.reference_point[:2], structure.tower.top_height)


def _top_motion(system: System, structure: TurbineStructure) -> NDArray:
    """Return the motion (6, q) of the tower top in the axes of the platform."""
    return tower_motion(structure.tower, system.turbine.frame, system.dofs, _tower_top(structure))


def _channels(
    system: System,
    mean: MeanPosition,
    structure: TurbineStructure,
    points: Sequence[ConnectionPoint],
    known: LinearOutputs,
) -> list[LinearOutputs]:
    """Return the channels that co-simulation needs beside the standard ones."""
    platform, motions = PLATFORM_DOFS, tuple(MOTION_CHANNELS[d][0] for d in PLATFORM_DOFS)
    motion = reindex(known.position, known.names, motions, 0)  # zero for locked motions
    angles = [d in PLATFORM_DOFS[3:] for d in platform]

    def channels(names, unit, rows, **more) -> LinearOutputs:
        units = [unit] * len(names) if isinstance(unit, str) else unit
        return make_outputs(names, units, system.dofs, **rows, **more)

    out = [
        channels(
            [f"{d}_velocity" for d in platform],
            ["rad/s" if a else "m/s" for a in angles],
            {"velocity": motion},
        ),
        channels(
            [f"{d}_acceleration" for d in platform],
            ["rad/s^2" if a else "m/s^2" for a in angles],
            {"acceleration": motion},
        ),
    ]
    top = _top_motion(system, structure)[:3]
    out.append(channels([f"tower_top_velocity_{a}" for a in "xyz"], "m/s", {"velocity": top}))
    if system.turbine.wind_speed > 0:
        hub = nacelle_motion(structure, system.turbine.frame, system.dofs, structure.rotor.apex)[:1]
        speed = [system.turbine.wind_speed]
        row = {"velocity": -hub, "wind": [[1.0, 0.0, 0.0, 0.0]]}
        out.append(channels(["relative_wind"], "m/s", row, mean=speed))
    if mean.mooring is not None and system.mooring is not None:
        out.append(_fairlead_forces(system, mean.mooring, system.mooring))
        if "T_a[1]" not in known.names:
            out.append(anchor_tensions(system, mean.mooring))
    for point in points:
        rows = _translation(system, structure, point.position)
        position = point.position + rows @ mean.offset
        names = [f"point_{point.name}_{{}}_{a}" for a in "xyz"]
        for quantity, unit in (("position", "m"), ("velocity", "m/s"), ("acceleration", "m/s^2")):
            start = position if quantity == "position" else 0.0
            named = [n.format(quantity) for n in names]
            out.append(channels(named, unit, {quantity: rows}, mean=start))
    return out


def _fairlead_forces(system: System, state: MooringState, mooring: MooringSystem) -> LinearOutputs:
    """Return the force of every line on its fairlead."""
    offset = np.asarray(state.offset)
    steps = np.diag(_SMALL)
    forces = fairlead_forces(mooring, np.concatenate([[offset], offset + steps, offset - steps]))
    forces = forces.reshape(13, -1)
    gradient = (forces[1:7] - forces[7:]).T / (2 * _SMALL)
    names = [f"fairlead_{k}_{a}" for k in range(1, len(mooring.line_names) + 1) for a in "xyz"]
    return make_outputs(
        names,
        ["N"] * len(names),
        system.dofs,
        position=of_platform(system.dofs, gradient),
        mean=forces[0],
    )


def fairlead_points(mooring: MooringSystem, state: MooringState) -> list[ConnectionPoint]:
    """Return the fairleads as points, with the forces of the lines in a mean position."""
    forces = fairlead_forces(mooring, np.asarray(state.offset))
    return [
        ConnectionPoint(name=f"fairlead{k + 1}", position=mooring.position[end], force=forces[k])
        for k, end in enumerate(mooring.end_b)
    ]


def fairlead_forces(mooring: MooringSystem, offset: NDArray) -> NDArray:
    """Return the fairlead forces (..., l, 3) at platform offsets (..., 6)."""
    state = mooring_state(mooring, offset)
    ends = (
        state.point_position[..., mooring.end_b, :2],
        state.point_position[..., mooring.end_a, :2],
    )
    way = ends[1] - ends[0]
    way = way / np.maximum(np.linalg.norm(way, axis=-1, keepdims=True), 1e-9)
    pull = state.fairlead_horizontal[..., None] * way
    return np.concatenate([pull, -state.fairlead_vertical[..., None]], axis=-1)
