"""The inputs and outputs of a floating turbine for co-simulation, about an operating point.

Theory: docs/theory/methods.md#inside-the-fmu
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

import numpy as np

from fowtio_model.blocks import Block
from fowtio_model.catalogue import point_channels
from fowtio_model.conventions import PLATFORM_DOFS, attitude, dof_unit, lever_stiffness, wrapped
from fowtio_model.dynamics.dofs import of_platform, reindex
from fowtio_model.loads.channels import MOTION_CHANNELS, LinearOutputs, join_outputs, make_outputs
from fowtio_model.loads.point_channels import point_outputs
from fowtio_model.mooring.system import (
    MooringState,
    MooringSystem,
    fairlead_forces,
    mooring_forces,
    mooring_state,
)
from fowtio_model.state_space.equations import WINDS, LinearEquations, force_signals, motion_signals
from fowtio_model.state_space.moving_base import HULL_LOADS, base_means
from fowtio_model.state_space.reduction import SPEED_RATE, Reduction
from fowtio_model.state_space.state_space import StateSpace
from fowtio_model.system.assemble import MeanPosition, System
from fowtio_model.system.points import HULL, MovingPoint, Point
from fowtio_model.turbine.control.simulation import ControlledRotor
from fowtio_model.turbine.control.tangent import SIGNALS
from fowtio_model.turbine.structure.channels import TurbineChannels
from fowtio_model.turbine.structure.frame import Frame
from fowtio_model.turbine.structure.matrices import nacelle_motion, tower_bending, tower_motion
from fowtio_model.turbine.structure.turbine import Drivetrain, TurbineStructure

AXES = ("x", "y", "z", "xx", "yy", "zz")
WAVE_FORCES = tuple(f"wave_force_{axis}" for axis in AXES)
"""Inputs: generalised forces on the platform about the origin."""
DEVIATIONS = tuple(f"deviation_{k}" for k in range(1, 7))
DRAG_VELOCITIES = tuple(f"drag_velocity_{k}" for k in range(1, 7))
"""Outputs: the motions on which these forces work, from the mean position, and their rates."""
SENSED_ROWS = ("sensed_wind", "sensed_velocity", "sensed_pitch_rate", "sensed_slip")
"""Outputs: what the motion adds to the `SENSED`."""
SENSED_BLEND = "sensed_wind_blend"
"""Input: the first of them, from which a nonlinear rotor has computed its thrust."""
LEVER = "lever_of_"

_LINEAR_HEAVE = 10.0  # m: a usual freeboard; the coefficients do not tell the actual one
_LINEAR_ANGLE = np.radians(15.0)  # the cosine then differs from 1 by 3 %
_LINEAR_FORCE = 0.25  # largest difference of a mooring force from the linear one, over its change
_SMALL = np.array([0.01] * 3 + [1e-4] * 3)  # m, rad: steps of the gradients of fairlead forces


@dataclass(frozen=True, eq=False)
class ConnectionPoint:
    """A point where something is attached, with its force (3,) [N] in the mean position."""

    point: Point
    force: Sequence[float] | np.ndarray = (0.0, 0.0, 0.0)


@dataclass(frozen=True, eq=False, kw_only=True)
class Port:
    """An input with its value at the operating point, and the inputs of `Reduction` per unit."""

    name: str
    unit: str
    acts: Mapping[str, float]
    start: float = 0.0


def load_port(load: str) -> str:
    """Return the name of the input for one of the `LinearEquations.loads`."""
    return dict(zip(force_signals(PLATFORM_DOFS), WAVE_FORCES, strict=True)).get(load, load)


def floater_space(
    reduction: Reduction, ports: Sequence[Port], kinematic: LinearOutputs, offset: np.ndarray
) -> StateSpace:
    """Return the floating turbine without its rotor feedback, from ports to channels.

    Parameters
    ----------
    reduction : Reduction
        The equations and their rational fits.
    ports : sequence of Port
        The inputs of the state space.
    kinematic : LinearOutputs
        Outputs after the channels, which depend on the motions and the wind without memory.
    offset : (dofs,) array
        The mean position less that of the operating point from which the shared states count.
    """
    equations = reduction.equations
    moving = equations.mechanical_dofs
    channels = equations.outputs
    motions = motion_signals(moving, 0, 1, 2)  # displacements, velocities and accelerations
    hull_loads = HULL_LOADS if equations.moving_base else {}
    # The plant joins the structure and all fits. `loaded` makes each load a further input.
    plant = reduction.connected(
        equations.winds,
        equations.steady_wind_loads,
        rotor=None,
        sensors=hull_loads | motions,
        loaded=True,
    )

    # The last outputs of the plant are the motions, from which the kinematic outputs follow.
    matrices = np.stack([kinematic.position, kinematic.velocity, kinematic.acceleration])
    per_motion = np.hstack(list(reindex(matrices, equations.dofs, moving)))
    c = _combine_motions(plant.c, per_motion)
    d = _combine_motions(plant.d, per_motion)
    d[len(d) - len(kinematic.names) :] += reindex(kinematic.wind, tuple(WINDS), tuple(plant.inputs))

    # Each port drives a combination of the inputs of the plant.
    per_port = np.array([[port.acts.get(name, 0.0) for port in ports] for name in plant.inputs])
    # All operating points share the states of structure, radiation and wave filters. A simulation
    # passes from one point to the next through these. The matrix `shared` of the result picks them
    # from all states, and `initial` puts them back. Only the displacements, which come first, have
    # a mean other than zero.
    shared = np.isin(list(plant.states), reduction.common_states)
    state_offset = reindex(offset, equations.dofs, equations.state_dofs)
    structure, *_ = reduction.blocks()
    settable = structure.states  # its displacements and velocities
    return StateSpace(
        a=plant.a,
        b=plant.b @ per_port,
        c=c,
        d=d @ per_port,
        start=np.array([port.start for port in ports]),
        mean=np.r_[channels.mean, [base_means(equations)[n] for n in hull_loads], kinematic.mean],
        inputs=tuple(port.name for port in ports),
        input_units=tuple(port.unit for port in ports),
        outputs=(*channels.names, *hull_loads, *kinematic.names),
        output_units=(*channels.units, *hull_loads.values(), *kinematic.units),
        initial=np.eye(len(shared))[:, shared],
        shared=np.eye(len(shared))[shared],
        shared_mean=np.pad(state_offset, (0, int(shared.sum()) - len(state_offset))),
        initial_names=tuple(settable),
        initial_units=tuple(settable.values()),
        time_shift=reduction.time_advance,
    )


def _combine_motions(matrix: np.ndarray, per_motion: np.ndarray) -> np.ndarray:
    """Replace the last rows of a matrix, those of the motions, by combinations of them."""
    channels, motions = np.split(matrix, [len(matrix) - per_motion.shape[1]])
    return np.vstack([channels, per_motion @ motions])


def with_thrust_slope(space: StateSpace, tangent: Block) -> StateSpace:
    """Return a floater whose state matrix includes the aerodynamic damping of a rotor.

    The thrust is an input, so the floater alone would lack this damping. The further input
    `SENSED_BLEND` subtracts the same force again, which leaves the nonlinear thrust unchanged.

    `tangent` is the linearised rotor. The sensed wind is the relative wind due to the motion, and
    `SENSED_BLEND` is the value of it from which the nonlinear thrust was computed.
    """
    thrust_row = list(tangent.outputs).index("rotor_thrust")
    wind_column = list(tangent.inputs).index("relative_wind")
    slope = tangent.d[thrust_row, wind_column]  # ∂T/∂U [N s/m]
    thrust = space.inputs.index("rotor_thrust")
    sensed_wind = SENSED_ROWS[:1]
    space = space.fed_back(["rotor_thrust"], sensed_wind, gain=[[slope]])
    return replace(
        space,
        b=np.column_stack([space.b, -slope * space.b[:, thrust]]),
        d=np.column_stack([space.d, -slope * space.d[:, thrust]]),
        start=np.append(space.start, 0.0),
        inputs=(*space.inputs, SENSED_BLEND),
        input_units=(*space.input_units, "m/s"),
    )


def linear_range(
    mooring: MooringSystem | None,
    mean: MeanPosition,
    dofs: Sequence[str],
    length_scale: float = 1.0,
) -> np.ndarray:
    """Return for each DOF the deviation from a mean position that keeps the model nearly linear.

    Rotations may reach 15°, and heave 10 m times `length_scale`, which is 1 at full scale. Surge
    and sway end where the change of the mooring force differs from the linear one by a quarter.
    """
    limits = np.full(len(dofs), np.inf)
    for k, dof in enumerate(dofs):
        if dof in ("roll", "pitch", "yaw"):
            limits[k] = _LINEAR_ANGLE
        elif dof == "heave":
            limits[k] = _LINEAR_HEAVE * length_scale
        elif dof in ("surge", "sway") and mooring is not None and mean.mooring is not None:
            limits[k] = _linear_offset(mooring, mean.mooring, PLATFORM_DOFS.index(dof))
    return limits


def _linear_offset(mooring: MooringSystem, mean: MooringState, axis: int) -> float:
    """Return the surge (`axis` 0) or sway (1) [m] at which the mooring force becomes nonlinear.

    There its change from the `mean` differs from the linear one by the fraction `_LINEAR_FORCE`.
    Both directions are searched in steps of 1 m, up to 60 m.
    """
    distances = np.arange(1.0, 61.0)
    shifts = np.concatenate([distances, -distances])
    offsets = mean.offset + shifts[:, None] * np.eye(6)[axis]
    change = mooring_state(mooring, offsets).force[:, axis] - mean.force[axis]
    linear_change = -mean.stiffness[axis, axis] * shifts
    nonlinear = np.abs(change - linear_change) > _LINEAR_FORCE * np.abs(linear_change)
    return np.abs(shifts[nonlinear]).min(initial=distances[-1])


def wind_ports(speed: float) -> list[Port]:
    """Return the ports of the `WINDS` about a mean wind speed [m/s]."""
    return [
        Port(name=name, unit=unit, acts={name: 1.0}, start=speed if name == "wind" else 0.0)
        for name, unit in WINDS.items()
    ]


def base_ports(equations: LinearEquations) -> list[Port]:
    """Return the ports of a moving base, which start in the mean position."""
    return [
        Port(name=name, unit=unit, acts={name: 1.0}, start=base_means(equations)[name])
        for name, unit in equations.base_inputs.items()
    ]


def rotor_ports(system: System, mean: MeanPosition, rotor: ControlledRotor) -> list[Port]:
    """Return the co-simulation inputs for the rotor signals and for the aerodynamic torque.

    `Port.acts` holds the gains from such an input to the inputs of the floater. Aerodynamic less
    generator torque gives the rotor an acceleration (`SPEED_RATE`), which causes inertial loads.
    """
    means = dict(zip(system.dofs, mean.offset, strict=True))
    ports = []
    for name, unit in SIGNALS.items():
        acts = {f"force_{name}": 1.0}  # a signal has unit stiffness, so it equals its force
        if name == "generator_torque":
            acts[SPEED_RATE] = -rotor.torque_ratio / rotor.inertia
        ports.append(Port(name=name, unit=unit, acts=acts, start=means[name]))

    mean_torque = rotor.torque_ratio * means["generator_torque"]
    acts = {SPEED_RATE: 1 / rotor.inertia}
    return [*ports, Port(name="RtAeroMxh", unit="N m", acts=acts, start=mean_torque)]


def shaft_torque(system: System, mean: MeanPosition, drivetrain: Drivetrain) -> LinearOutputs:
    """Return the torque of the low-speed shaft, which drives and accelerates the generator.

    It is torque_ratio Q_generator + J d(Ω + slip)/dt, where the rotor speed Ω and Q_generator are
    DOFs. The slip is the generator speed on the low-speed shaft less Ω.
    """
    # These two masks serve as unit vectors over the DOFs.
    speed = np.isin(system.dofs, "rotor_speed")
    torque = np.isin(system.dofs, "generator_torque")
    # `system.sensed` (2, signals, dofs) gives the signals that the rotor senses, per displacement
    # and per velocity of the DOFs. The slip is the last signal.
    slip_per_position, slip_per_velocity = system.sensed[:, -1]
    return make_outputs(
        ["LSShftTq"],
        ["N m"],
        system.dofs,
        position=[drivetrain.torque_ratio * torque],
        velocity=[drivetrain.inertia * (speed + slip_per_position)],
        acceleration=[drivetrain.inertia * slip_per_velocity],
        mean=[drivetrain.torque_ratio * torque @ mean.offset],
    )


def force_ports(
    equations: LinearEquations,
    structure: TurbineStructure,
    sections: TurbineChannels,
    groups: Collection[str],
    points: Sequence[ConnectionPoint],
    mean: MeanPosition,
) -> list[Port]:
    """Return the ports of external forces: at the `points`, and for the `groups` of inputs.

    The groups "platform_force" and "tower_force" have three forces and three moments each. A load
    on the tower also enters the channels of the `sections` below it directly. The lever arms are
    those of the `mean` position.
    """
    system = equations.system
    channels = equations.outputs
    units = ("N",) * 3 + ("N m",) * 3
    ports = []

    def add(
        name: str, motion: np.ndarray, direct: np.ndarray, start: Sequence[float] | np.ndarray
    ) -> None:
        """Add a port for each axis of a point's `motion` (3 or 6, dofs).

        `direct` (6, channels) is what unit loads add to the channels without any motion, and
        `start` is the load at the operating point.
        """
        # By virtual work, the generalised forces of a unit load equal the motion of its point.
        loads = np.hstack([_heeled(motion, system.dofs, mean.offset), direct[: len(motion)]])
        for axis, unit, load, value in zip(AXES, units, loads, start, strict=False):
            acts = dict(zip(equations.loads, load, strict=True))
            ports.append(Port(name=f"{name}_{axis}", unit=unit, acts=acts, start=value))

    if "platform_force" in groups:
        motion = _reference_motion(system, structure)
        add("platform_force", motion, direct=np.zeros((6, len(channels.names))), start=[0.0] * 6)
    if "tower_force" in groups:
        direct = _section_loads(system, structure, sections, channels, _tower_top(structure))
        add("tower_force", _top_motion(system, structure), direct, start=[0.0] * 6)
    for connection in points:
        point = connection.point
        moving = MovingPoint(point, system)
        if equations.moving_base and moving.part == HULL:
            continue  # such a force belongs to the model that moves the hull
        direct = _section_loads(system, structure, sections, channels, moving.at_rest)
        direct *= moving.part != HULL  # a load on the hull passes no section
        add(f"point_{point.name}", _translation(point, system), direct, connection.force)
    return ports


def lever_outputs(
    system: System,
    mean: MeanPosition,
    structure: TurbineStructure,
    groups: Collection[str],
    points: Sequence[ConnectionPoint],
) -> Iterator[LinearOutputs]:
    """Yield for each of the `force_ports` how its lever arm [m] differs from the mean one.

    The moment of a force with this difference is a product of an input and the states, so a
    simulation must add it. The outputs have the names of the inputs, after the prefix `LEVER`.
    """
    motions = {f"point_{each.point.name}": _translation(each.point, system) for each in points}
    if "platform_force" in groups:
        motions["platform_force"] = _reference_motion(system, structure)
    if "tower_force" in groups:
        motions["tower_force"] = _top_motion(system, structure)
    for name, motion in motions.items():
        change = _arm_change(_heeled(motion, system.dofs, mean.offset), system.dofs)
        if change.any():
            names = [f"{LEVER}{name}_{axis}" for axis in "xyz"]
            yield make_outputs(names, ["m"] * 3, system.dofs, position=change)


def turning_forces(outputs: Sequence[str]) -> list[str]:
    """Return the force inputs whose `lever_outputs` are among some outputs."""
    return [name.removeprefix(LEVER) for name in outputs if name.startswith(LEVER)]


def _arm_change(motion: np.ndarray, dofs: Sequence[str]) -> np.ndarray:
    """Return the translation (3, dofs) of a point relative to that of the platform."""
    return motion[:3] * ~np.isin(dofs, PLATFORM_DOFS[:3])


def _heeled(motion: np.ndarray, dofs: Sequence[str], offset: np.ndarray) -> np.ndarray:
    """Return the motion (3 or 6, dofs) of a point about an offset, from that about rest."""
    shift = _arm_change(motion, dofs) @ offset
    heeled = np.array(motion)
    heeled[:3] += reindex(np.cross(np.eye(3), shift).T, PLATFORM_DOFS[3:], tuple(dofs))
    return heeled


def _reference_motion(system: System, structure: TurbineStructure) -> np.ndarray:
    return Frame(tuple(structure.reference_point)).motion(PLATFORM_DOFS, system.dofs)


def _section_loads(
    system: System,
    structure: TurbineStructure,
    sections: TurbineChannels,
    channels: LinearOutputs,
    position: np.ndarray,
) -> np.ndarray:
    """Return the direct terms (6, channels) of unit forces and moments at a point of the tower.

    The loads and the `position` (3,) [m] are in platform axes. Only the sections below the point
    carry them.
    """
    turbine = system.turbine
    # The mean deflection of the tower changes the lever, and the mean heel rotates the load.
    bending = tower_bending(structure.tower, turbine.frame, turbine.dofs, position[2:])
    translation = bending[0, :3]  # at this one height, per unit of each DOF
    deflected = position + translation @ turbine.point
    about_origin = Frame(tuple(deflected)).motion(PLATFORM_DOFS)
    heel = attitude(reindex(turbine.point, turbine.dofs, PLATFORM_DOFS[3:]))
    rotated = about_origin @ np.kron(np.eye(2), heel.T)  # both the force and the moment

    # `sections.transfer` gives the channels per unit force and moment about the origin.
    is_below = sections.heights < position[2]
    return reindex((rotated @ sections.transfer.T) * is_below, sections.names, channels.names)


def _translation(point: Point, system: System) -> np.ndarray:
    """Return the translation (3, dofs) of a point per unit motion about the position of rest."""
    return MovingPoint(point, system).slopes(np.zeros(len(system.dofs)))


def _tower_top(structure: TurbineStructure) -> np.ndarray:
    return np.append(structure.reference_point[:2], structure.tower.top_height)


def _top_motion(system: System, structure: TurbineStructure) -> np.ndarray:
    """Return the motion (6, dofs) of the tower top in the axes of the platform."""
    motion = tower_motion(structure.tower, system.turbine.frame, system.dofs, _tower_top(structure))
    return motion @ system.of_turbine


def kinematic_outputs(
    system: System,
    mean: MeanPosition,
    structure: TurbineStructure,
    points: Sequence[ConnectionPoint],
    known: LinearOutputs,
) -> LinearOutputs:
    """Return the outputs that co-simulation needs beside the `known` channels.

    They are the rates of platform and tower top, the relative wind at the hub, the fairlead forces,
    the motions of the connection points, and the inputs of the nonlinear parts.
    """
    labels = [MOTION_CHANNELS[dof] for dof in PLATFORM_DOFS]
    motion_names = tuple(name for name, _ in labels)
    # The output matrix (6, dofs) of the platform motions, with zeros for the locked ones.
    motion = reindex(known.position, known.names, motion_names, 0)

    def channels(units: Mapping[str, str], **matrices: Any) -> LinearOutputs:
        return make_outputs(list(units), list(units.values()), system.dofs, **matrices)

    top_translation = _top_motion(system, structure)[:3]
    outputs = [
        channels(motion_signals(PLATFORM_DOFS, 1), velocity=motion),
        channels(motion_signals(PLATFORM_DOFS, 2), acceleration=motion),
        channels({f"tower_top_velocity_{a}": "m/s" for a in "xyz"}, velocity=top_translation),
        channels(
            {f"tower_top_acceleration_{a}": "m/s^2" for a in "xyz"}, acceleration=top_translation
        ),
    ]
    if system.turbine.wind_speed > 0:
        # The first row is the fore-aft translation, and the first wind input is the wind speed.
        hub = nacelle_motion(structure, system.turbine.frame, system.dofs, structure.rotor.apex)[:1]
        # `of_turbine` adds the motion that an elastic hull gives the tower base.
        relative_wind = channels(
            {"relative_wind": "m/s"},
            velocity=-hub @ system.of_turbine,
            wind=[[1.0, 0.0, 0.0, 0.0]],
            mean=[system.turbine.wind_speed],
        )
        outputs.append(relative_wind)
    if mean.mooring is not None and system.mooring is not None:
        outputs.append(_fairlead_forces(system, mean.mooring, system.mooring))

    outputs += [_connection_outputs(system, mean, each.point, known) for each in points]
    return join_outputs([*outputs, *_feedback_outputs(system)])


def nacelle_outputs(
    system: System, mean: MeanPosition, structure: TurbineStructure, wind_heading: float
) -> Iterator[LinearOutputs]:
    """Yield the angular velocities and accelerations of the nacelle, its heading and its yaw error.

    The first two are about the axes of the shaft, like ElastoDyn's NcIMURVxs and NcIMURAxs. The yaw
    error is the direction of the wind, whose mean is the `wind_heading` [rad], less the heading.
    """
    turbine, dofs = system.turbine, system.dofs
    motion = nacelle_motion(structure, turbine.frame, dofs, structure.rotor.apex)
    rotation = motion[3:] @ system.of_turbine
    about_shaft = attitude(np.array([0.0, -structure.rotor.tilt, 0.0])).T @ rotation
    velocities, accelerations = (
        [f"nacelle_{dof}_{rate}" for dof in PLATFORM_DOFS[3:]]
        for rate in ("velocity", "acceleration")
    )
    yield make_outputs(velocities, ["rad/s"] * 3, dofs, velocity=about_shaft)
    yield make_outputs(accelerations, ["rad/s^2"] * 3, dofs, acceleration=about_shaft)
    if turbine.wind_speed > 0:
        yaw = rotation[2]
        heading = turbine.frame.heading + structure.yaw + yaw @ mean.offset
        per_wind = np.isin(list(WINDS), "wind_lateral") / turbine.wind_speed
        yield make_outputs(
            ["nacelle_heading", "yaw_error"],
            ["rad", "rad"],
            dofs,
            position=[yaw, -yaw],
            wind=[0 * per_wind, per_wind],
            mean=[heading, wrapped(wind_heading - heading)],
        )


def _connection_outputs(
    system: System, mean: MeanPosition, point: Point, known: LinearOutputs
) -> LinearOutputs:
    """Return the position of a point, and its velocity and acceleration unless they are `known`."""
    outputs = point_outputs(system, mean, point)
    displacement, velocity, acceleration, _ = point_channels(point.name)
    moved = outputs.select(displacement)
    names = tuple(f"point_{point.name}_position_{axis}" for axis in "xyz")
    position = replace(moved, names=names, mean=moved.mean + MovingPoint(point, system).at_rest)
    rates = [name for name in (*velocity, *acceleration) if name not in known.names]
    return join_outputs([position, outputs.select(rates)])


def _feedback_outputs(system: System) -> Iterator[LinearOutputs]:
    """Yield the motions that drive the nonlinear moorings, drag and rotor."""
    dofs = system.dofs
    units = [dof_unit(dof) for dof in PLATFORM_DOFS]
    platform = of_platform(dofs, np.eye(6))
    yield make_outputs(DEVIATIONS, units, dofs, position=platform)
    yield make_outputs(DRAG_VELOCITIES, [f"{unit}/s" for unit in units], dofs, velocity=platform)
    if system.rotor_response is not None:
        # Output matrices of relative wind, nacelle velocity, nacelle pitch rate and generator slip.
        position, velocity = system.sensed
        units = ["m/s", "m/s", "rad/s", "rad/s"]
        yield make_outputs(SENSED_ROWS, units, dofs, position=position, velocity=velocity)


def fairlead_force_names(lines: int) -> list[str]:
    """Return the names of the outputs that hold the three forces of each line on its fairlead."""
    return [f"fairlead_{k}_{axis}" for k in range(1, lines + 1) for axis in "xyz"]


def _fairlead_forces(system: System, state: MooringState, mooring: MooringSystem) -> LinearOutputs:
    """Return the force of every line on its fairlead [N], linearised by central differences."""
    offset = state.offset
    steps = np.diag(_SMALL)
    offsets = np.concatenate([[offset], offset + steps, offset - steps])
    forces = fairlead_forces(mooring, mooring_forces(mooring, offsets))
    # The offsets are the mean, six steps forward and six steps backward.
    at_mean, forward, backward = np.split(forces.reshape(len(forces), -1), [1, 7])
    gradient = (forward - backward).T / (2 * _SMALL)
    names = fairlead_force_names(len(mooring.line_names))
    return make_outputs(
        names,
        ["N"] * len(names),
        system.dofs,
        position=of_platform(system.dofs, gradient),
        mean=at_mean[0],
    )


def fairlead_points(mooring: MooringSystem, state: MooringState) -> list[ConnectionPoint]:
    """Return the fairleads as points, with the forces of the lines in a mean position.

    Each has the number of its line. A line that ends at a bridle or a clump weight has none.
    """
    forces = fairlead_forces(mooring, state)
    return [
        ConnectionPoint(Point(f"fairlead{k + 1}", tuple(mooring.position[end]), HULL), forces[k])
        for k, end in enumerate(mooring.end_b)
        if mooring.point_kind[end] == "vessel"
    ]


def fairlead_lever_stiffness(mooring: MooringSystem, state: MooringState) -> np.ndarray:
    """Return the stiffness (6, 6) of constant fairlead forces, whose arms turn with the hull.

    With a catenary, this is most of the yaw stiffness.
    """
    arms = state.point_position[mooring.end_b] - state.offset[:3]
    on_hull = np.array(mooring.point_kind)[mooring.end_b, None] == "vessel"
    return lever_stiffness(arms, fairlead_forces(mooring, state) * on_hull)
