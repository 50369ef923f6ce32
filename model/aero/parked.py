"""Air loads on a turbine at rest, and drag of the tower in operation.

The rotor is locked, or idles so slowly that its speed changes nothing in the wind that the blades
experience. The wind blows along x, without shear; the nacelle is turned out of it by the yaw error.
Blades and tower experience turbulence in all directions: across the wind it changes the lift of
feathered blades.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.aero.blade_element import BladeSections
from model.aero.performance import RotorFrame, rotor_frame
from model.conventions import PLATFORM_DOFS, freeze, skew
from model.dynamics.dofs import reindex
from model.environment.rotor_wind import ParkedSensitivity
from model.environment.wind import COMPONENT_RATIOS
from model.structure.tower import TOWER_MODES, tower_modes
from model.structure.turbine import (
    TurbineMatrices,
    TurbineStructure,
    structural_matrices,
    tower_node_motion,
)

_AZIMUTHS = 4  # in which a blade is placed between its neighbours
_STEP = 0.02  # of the wind speed: change of a steady wind that gives the slope of a load


@dataclass(frozen=True, eq=False, kw_only=True)
class TowerDrag:
    """Drag of a tower.

    Attributes
    ----------
    height : (n,) array
        Above still water, ascending [m].
    diameter, coefficient : (n,) array
        [m], [-]
    """

    height: NDArray
    diameter: NDArray
    coefficient: NDArray

    def __post_init__(self) -> None:
        freeze(self, height=("n",), diameter=("n",), coefficient=("n",))


@dataclass(frozen=True, kw_only=True)
class Parked:
    """How a rotor stands in the wind.

    Attributes
    ----------
    yaw_error : float
        Direction of the wind in the axes of the nacelle [rad].
    blade_pitch : float
        [rad]
    azimuth : float or None
        Of the first blade, in the direction of rotation from the top [rad]; None for any, with the
        mean of the loads.
    idling : bool
        Whether the rotor turns freely, so that no torque reaches the nacelle.
    """

    yaw_error: float = 0.0
    blade_pitch: float = np.pi / 2
    azimuth: float | None = None
    idling: bool = False


@dataclass(frozen=True, eq=False, kw_only=True)
class BladesAtRest:
    """Blades in b positions of a rotor at rest, with the air loads on their n sections.

    Attributes
    ----------
    azimuth : (b,) array
        [rad]
    span, suction : (b, 3) array
        Directions from root to tip, and across the chord of a section without twist.
    arm : (b, n, 3) array
        Position of the sections from the hub [m].
    force : (b, n, 3) array
        [N]
    slope : (b, n, 3, 3) array
        Change of the force with each component of the wind [N s/m].
    """

    azimuth: NDArray
    span: NDArray
    suction: NDArray
    arm: NDArray
    force: NDArray
    slope: NDArray


def parked_turbine(
    structure: TurbineStructure,
    modes: Sequence[str],
    blade: BladeSections,
    tower: TowerDrag | None,
    rotor: Parked,
    *,
    wind_speed: float,
    turbulence: float = 0.0,
    air_density: float = 1.225,
) -> TurbineMatrices:
    """Return the turbine with its rotor at rest in wind.

    Loads follow the wind by statistical linearisation: turbulence changes the angle of attack of
    feathered blades so much that their lift is not linear.

    Parameters
    ----------
    modes : (k,) sequence of str
        Tower modes.
    tower : TowerDrag or None
        None for a tower without drag.
    wind_speed, turbulence : float
        Mean and standard deviation [m/s].
    air_density : float
        [kg/m³]
    """
    structure, wind = yawed(structure, rotor), (wind_speed, turbulence)
    azimuth, fraction = _azimuths(structure, rotor)
    deflection = np.zeros(len(modes))
    for _ in range(3):  # each step leaves about 1e-2 of the error
        still = structural_matrices(structure, modes, deflection)
        frame = rotor_frame(structure, modes, deflection)
        blades = blades_at_rest(structure, frame, blade, rotor, azimuth, wind, air_density)
        parts = [_on_nacelle(frame, blades, fraction, rotor.idling)]
        position = (frame.hub + blades.arm).reshape(-1, 3)
        if tower is not None:
            parts.append(_tower_loads(structure, modes, deflection, tower, wind, air_density))
            position = np.vstack([position, tower_nodes(structure, modes, deflection)[0]])
        force, slope, motion, rotation = (np.concatenate(p) for p in zip(*parts, strict=True))
        total = still.force + np.einsum("nki,nk->i", motion, force)
        deflection = deflection + np.linalg.solve(still.stiffness[6:, 6:], total[6:])
    wind_force = np.einsum("nki,nkl->li", motion, slope)
    # a section that turns takes its load with it and meets the wind at another angle
    turned = slope @ skew([wind_speed, 0.0, 0.0]) - skew(force)
    return replace(
        still,
        force=total,
        damping=still.damping + np.einsum("nki,nkl,nlj->ij", motion, slope, motion, optimize=True),
        stiffness=still.stiffness
        - np.einsum("nki,nkl,nlj->ij", motion, turned, rotation, optimize=True),
        wind_force=wind_force[0],
        gradient_force=np.stack([wind_force[2], np.zeros(len(total))]),
        wind_speed=wind_speed,
        source="structural data of the deck, blades and tower in the air",
        sampling=_sampling(position, _tower_bending(motion, slope, modes), blades, fraction),
    )


def yawed(structure: TurbineStructure, rotor: Parked) -> TurbineStructure:
    """Return a structure whose nacelle has the yaw error of a rotor at rest."""
    return replace(structure, yaw=-rotor.yaw_error)


def with_tower_drag(
    turbine: TurbineMatrices,
    structure: TurbineStructure,
    tower: TowerDrag,
    air_density: float = 1.225,
) -> TurbineMatrices:
    """Return a turbine in operation with the drag of its tower, in the mean wind and in turbulence.

    The tower is in the turbulence of the rotor. Above rated wind its drag grows in slow turbulence
    while the thrust falls, which moves a floater less than the thrust alone.

    Parameters
    ----------
    turbine : TurbineMatrices
        In wind along x, without drag of the tower.
    air_density : float
        [kg/m³]
    """
    modes = [d for d in turbine.dofs if d in TOWER_MODES]
    deflection = turbine.point[[turbine.dofs.index(mode) for mode in modes]]
    mean, slope, motion, _ = _tower_loads(
        structure, modes, deflection, tower, (turbine.wind_speed, 0.0), air_density
    )
    motion = reindex(motion, (*PLATFORM_DOFS, *modes), turbine.dofs, 2)
    force = turbine.force + np.einsum("nki,nk->i", motion, mean)
    wind_force = turbine.wind_force + np.einsum("nki,nk->i", motion, slope[..., 0])
    damping = turbine.damping + np.einsum("nki,nkl,nlj->ij", motion, slope, motion, optimize=True)
    drag = float(mean[:, 0].sum())
    return replace(turbine, force=force, damping=damping, wind_force=wind_force, tower_drag=drag)


def _sampling(
    position: NDArray, weight: NDArray, blades: BladesAtRest, fraction: float
) -> ParkedSensitivity:
    """Return the turbulence sampling at the sections (n, 3) of blades and tower.

    Of the blades that stand for all positions it has those of one rotor.
    """
    sections = blades.arm.shape[0] * blades.arm.shape[1]
    one = np.arange(len(blades.azimuth)) % round(1 / fraction) == 0
    kept = np.append(np.repeat(one, blades.arm.shape[1]), np.full(len(position) - sections, True))
    weight[:, :sections] /= fraction
    return ParkedSensitivity(position=position[kept, 1:], weight=weight[:, kept])


def _tower_bending(motion: NDArray, slope: NDArray, modes: Sequence[str]) -> NDArray:
    """Return the sensitivity (2, n) of tower bending to the turbulence at each section.

    The rows are fore-aft for longitudinal turbulence and side-side for lateral turbulence.

    Without tower modes it is the moment on the platform.
    """
    known, out = (*PLATFORM_DOFS, *modes), []
    for k, (mode, tilt) in enumerate((("tower_fa1", "pitch"), ("tower_ss1", "roll"))):
        row = known.index(mode if mode in known else tilt)
        out.append(np.einsum("nk,nk->n", motion[:, :, row], slope[:, :, k]))
    return np.stack(out)


def _azimuths(structure: TurbineStructure, rotor: Parked) -> tuple[NDArray, float]:
    """Return the azimuths (b,) of the blades, and the fraction of each that counts."""
    blades, between = structure.rotor.blades, _AZIMUTHS if rotor.azimuth is None else 1
    steps = 2 * np.pi * np.arange(blades * between) / (blades * between)
    return (rotor.azimuth or 0.0) + steps, 1 / between


def blades_at_rest(
    structure: TurbineStructure,
    frame: RotorFrame,
    blade: BladeSections,
    rotor: Parked,
    azimuth: NDArray,
    wind: tuple[float, float],
    air_density: float,
) -> BladesAtRest:
    """Return the air loads on blades at rest.

    Parameters
    ----------
    structure : TurbineStructure
        With the yaw error, see `yawed`.
    frame : RotorFrame
        Of that structure.
    azimuth : (b,) array
        [rad]
    wind : (float, float)
        Mean and standard deviation [m/s].
    air_density : float
        [kg/m³]
    """
    cone, axis, lateral = structure.rotor.cone, frame.axis, structure.nacelle_axes[:, 1]
    up = np.cross(axis, lateral)
    radial = np.cos(azimuth)[:, None] * up - np.sin(azimuth)[:, None] * lateral
    span = np.cos(cone) * radial + np.sin(cone) * axis
    normal = np.cos(cone) * axis - np.sin(cone) * radial
    ahead = np.cross(normal, span)  # the way the section moves in operation

    def across(angle: ArrayLike) -> NDArray:  # the chord of a section at an angle to the rotor
        return np.cos(angle) * normal[:, None] + np.sin(angle) * ahead[:, None]

    angle = (rotor.blade_pitch + blade.twist)[:, None]
    chord, suction = across(angle + np.pi / 2), across(angle)  # the first to the leading edge
    size = air_density / 2 * blade.chord * np.convolve(np.diff(blade.radius), [0.5, 0.5])

    def force(velocity: NDArray) -> NDArray:
        along, against = -(chord @ velocity), suction @ velocity
        attack, speed = np.arctan2(against, along), np.hypot(along, against)
        lift, drag = (_coefficients(blade, c, attack) for c in (blade.lift, blade.drag))
        on_chord = size * speed * (lift * against - drag * along)
        on_suction = size * speed * (lift * along + drag * against)
        return on_chord[..., None] * chord + on_suction[..., None] * suction

    mean, slope = _with_slope(force, *wind)
    return BladesAtRest(
        azimuth=azimuth,
        span=span,
        suction=across(rotor.blade_pitch)[:, 0],
        arm=blade.radius[:, None] * span[:, None],
        force=mean,
        slope=slope,
    )


def _on_nacelle(
    frame: RotorFrame, blades: BladesAtRest, fraction: float, idling: bool
) -> tuple[NDArray, ...]:
    """Return force (n, 3), wind slope (n, 3, 3), translation and rotation (n, 3, q) of sections."""
    rotation = frame.rotation
    if idling:  # the rotor does not follow a turn of the nacelle about the shaft
        rotation = rotation - np.outer(frame.axis, frame.torque_row)
    arm = blades.arm.reshape(-1, 3)
    return (
        fraction * blades.force.reshape(-1, 3),
        fraction * blades.slope.reshape(-1, 3, 3),
        frame.translation - skew(arm) @ rotation,
        np.broadcast_to(rotation, (len(arm), *rotation.shape)),
    )


def _with_slope(
    force: Callable[[NDArray], NDArray], speed: float, turbulence: float
) -> tuple[NDArray, NDArray]:
    """Return mean forces (..., 3) in turbulent wind and their wind derivatives (..., 3, 3).

    Three points of Gauss and Hermite for each component give the means of force, and of force times
    turbulence, which is the slope times the variance.
    """
    wind = np.array([speed, 0.0, 0.0])
    steps = np.maximum(np.sqrt(3) * turbulence * COMPONENT_RATIOS, _STEP * max(speed, 1e-6))
    mean = force(wind)
    above, below = (np.stack([force(wind + s * e) for e in np.diag(steps)], -1) for s in (1, -1))
    if turbulence:
        mean = mean + (above + below - 2 * mean[..., None]).sum(axis=-1) / 6
    return mean, (above - below) / (2 * steps)


def _coefficients(blade: BladeSections, table: NDArray, attack: NDArray) -> NDArray:
    """Return coefficients at angles of attack (b, n), each section from its own row."""
    position = np.interp(attack, blade.angle, np.arange(len(blade.angle)))
    section, left = np.arange(len(table)), np.minimum(position.astype(int), len(blade.angle) - 2)
    low, high = table[section, left], table[section, left + 1]
    return low + (position - left) * (high - low)


def tower_nodes(
    structure: TurbineStructure, modes: Sequence[str], deflection: NDArray
) -> tuple[NDArray, NDArray]:
    """Return positions (n, 3) and motion (n, 3, q) of the nodes of a bent tower."""
    return tower_node_motion(tower_modes(structure.tower, tuple(modes)), deflection)


def _tower_loads(
    structure: TurbineStructure,
    modes: Sequence[str],
    deflection: NDArray,
    tower: TowerDrag,
    wind: tuple[float, float],
    air_density: float,
) -> tuple[NDArray, ...]:
    """Return the loads of the tower as `_on_nacelle` does; it experiences the wind of the hub.

    Drag of a round tower does not change as it turns.
    """
    position, motion = tower_nodes(structure, modes, deflection)
    length = (structure.tower.top_height - structure.tower.base_height) / len(position)
    values = (
        np.interp(position[:, 2], tower.height, v) for v in (tower.diameter, tower.coefficient)
    )
    area = air_density / 2 * length * np.prod(list(values), axis=0)

    def force(velocity: NDArray) -> NDArray:
        across = velocity * [1.0, 1.0, 0.0]
        return area[:, None] * np.hypot(*across[:2]) * across

    return (*_with_slope(force, *wind), motion, np.zeros_like(motion))
