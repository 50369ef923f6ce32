"""The channels of the turbine, as rows of its equations.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.catalogue import definition
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.turbine.structure.kinematics import (
    ACCELERATIONS,
    BLADE_CHANNELS,
    COORDINATES,
    RIGID_ROTOR_DOFS,
    ROOT_CHANNELS,
    THRUST_ROW,
    Kinematics,
    multi_blade_rows,
    section_names,
)
from fowtio_model.turbine.structure.loads import LinearLoads, MeanState, structural_loads
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure


def _cyclic_parts(channels: Sequence[str]) -> tuple[str, ...]:
    return multi_blade_rows(channels, ("cosine", "sine"))


def _of_other_blades(channels: Sequence[str]) -> tuple[str, ...]:
    return tuple(name[:-1] + blade for name in channels for blade in "23")


CYCLIC_ROWS = _cyclic_parts(BLADE_CHANNELS)
"""The cosine and sine parts of the blade channels of a rotor that is not locked."""
OTHER_BLADES = _of_other_blades(BLADE_CHANNELS)
"""The channels of blades 2 and 3 of a locked rotor."""
_BASE = ("TwrBsFxt", "TwrBsFyt", "TwrBsFzt", "TwrBsMyt", "TwrBsMxt", "TwrBsMzt")
YAW_BEARING_FORCES = ("YawBrFxp", "YawBrFyp", "YawBrFzp")
_YAW_BEARING = ("YawBrMxp", "YawBrMyp", "YawBrMzp")
STRUCTURE_CHANNELS = (*ACCELERATIONS, *_BASE, *_YAW_BEARING, *ROOT_CHANNELS)
"""The accelerations of the nacelle, and the loads at tower base, yaw bearing and blade root."""


def turning_channels(cyclic: Sequence[str]) -> tuple[str, ...]:
    """Return the blade channels to which pairs of `CYCLIC_ROWS` belong."""
    return tuple(name.removesuffix(" cosine") for name in cyclic[::2])


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbineChannels:
    """The output channels of the turbine, as linear combinations of `Kinematics.load_names`.

    Attributes
    ----------
    selection : (channels, rows) array
        The weight of each row in each channel.
    heights : (channels,) array
        Height of a channel's tower section above still water [m]; infinite for other channels.
    transfer : (channels, 6) array
        The channels per unit of a load that acts on the turbine above their section, given as force
        and moment about the platform's origin.
    transfer_slopes : (coordinates, channels, 6) array
        Its derivatives by the `COORDINATES`, with which the axes of the sections move.
    """

    names: tuple[str, ...]
    selection: np.ndarray
    heights: np.ndarray
    transfer: np.ndarray
    transfer_slopes: np.ndarray

    @property
    def units(self) -> tuple[str, ...]:
        """SI units."""
        return tuple(definition(name).unit for name in self.names)

    def below(self, height: float) -> np.ndarray:
        """Return which channels (channels, 1) belong to sections below a height [m]."""
        return ((self.heights <= height) & np.isfinite(self.heights))[:, None]


def turbine_channels(
    state: MeanState,
    signals: Sequence[str] = (),
    *,
    tower: bool = True,
    all_components: bool = False,
    thrust: bool = False,
) -> TurbineChannels:
    """Return the output channels of a turbine in its mean state.

    Each channel is a weighted sum of the generalised loads that `Kinematics.load_names` names. In
    this order, the channels are:

    - The nacelle accelerations and the tower-base loads.
    - If `tower` is true, the loads at the yaw bearing and at further tower sections. The yaw
      bearing has its moments, and with `all_components` its forces too.
    - The `signals`, such as the rotor speed. Their weights are zero; the caller supplies them.
    - If `thrust` is true, the aerodynamic thrust of the blade elements.
    - The blade channels, if the rotor has three blades.

    The result also serves to add loads that are known only by their effect on the platform, such
    as that of a damper. `transfer` converts such a load to the channels, and `heights` tells which
    tower sections lie below it. An infinite height marks a channel that is not a section load.
    """
    kinematics = state.kinematics
    rotor = state.kinematics.structure.rotor
    forces = YAW_BEARING_FORCES if all_components else ()
    sections = section_names(kinematics.sections)[12:]  # after tower base and yaw bearing
    above_base = (*forces, *_YAW_BEARING, *sections) if tower else ()
    names = (*ACCELERATIONS, *_BASE, *above_base, *signals)
    rows = (*names, THRUST_ROW) if thrust else names
    names += ("RtAeroFxh",) if thrust else ()
    selection = reindex(np.eye(len(kinematics.load_names)), kinematics.load_names, rows, 0)

    if kinematics.blade_channels and rotor.blades == 3:
        blade_names, blade_selection = _blade_selection(state)
        names += blade_names
        selection = np.vstack([selection, blade_selection])

    heights = dict(
        zip(section_names(kinematics.sections), kinematics.heights.repeat(6), strict=True)
    )
    # A force and moment f (6,) on the nacelle cause the generalised loads N f. The first six of
    # these, p = N[:6] f, act on the platform. The channels are therefore selection N N[:6]⁻¹ p.
    transfer, varied = (
        selection @ pose.nacelle_rows @ np.linalg.inv(pose.nacelle_rows[:, :6])
        for pose in (state.pose, state.perturbed_poses)
    )
    return TurbineChannels(
        names=names,
        selection=selection,
        heights=np.array([heights.get(name, np.inf) for name in names]),
        transfer=transfer[0],
        transfer_slopes=np.moveaxis(state.jacobian(varied), -1, 0),
    )


def _blade_selection(state: MeanState) -> tuple[tuple[str, ...], np.ndarray]:
    """Return the names of the blade channels and their weights (channels, generalised loads).

    Each blade quantity has three generalised loads: its collective, cosine and sine part. They give
    three channels. The first channels of all quantities are followed by the other two of each.
    """
    kinematics = state.kinematics
    quantities = kinematics.blade_channels
    if kinematics.locked:  # the channels are the values on blades 1, 2 and 3
        from_parts = state.pose.mbc[0]  # 1, cos ψ and sin ψ of each blade
        names = quantities + _of_other_blades(quantities)
    else:  # the channels are the three parts themselves
        from_parts = np.eye(3)
        names = quantities + _cyclic_parts(quantities)

    each_quantity = np.eye(len(quantities))
    first_channels = np.kron(each_quantity, from_parts[:1])
    other_channels = np.kron(each_quantity, from_parts[1:])
    weights = np.vstack([first_channels, other_channels])
    return names, reindex(weights, multi_blade_rows(quantities), kinematics.load_names)


def matrix_loads(
    turbine: TurbineMatrices,
    structure: TurbineStructure,
    sections: Sequence[float],
    *,
    tower: bool,
    all_components: bool,
) -> tuple[TurbineChannels, LinearLoads, np.ndarray]:
    """Return channels, linear loads and wind loads of a turbine that is known only as matrices.

    The structure with a rigid rotor gives the inertia and the weight in each section. All other
    loads that the matrices put on the platform, except the drag of the tower, act on the nacelle.

    Parameters
    ----------
    turbine : TurbineMatrices
        Its first degrees of freedom are the six platform motions.
    structure : TurbineStructure
        Geometry and masses of the same turbine.
    sections : sequence of float
        Heights of further tower sections above still water [m].
    tower : bool
        Whether the structure has the true mass distribution of the tower.
    all_components : bool
        Whether the forces of the yaw bearing are channels.

    Returns
    -------
    channels : TurbineChannels
    loads : LinearLoads
        The equations of motion, followed by one row for each channel.
    wind_loads : (dofs + channels, 4) array
        The same rows per unit of the wind inputs.
    """
    kinematics = rigid_rotor_kinematics(turbine, structure, sections)
    rigid_dofs = kinematics.dofs
    state = MeanState(kinematics, reindex(turbine.point, rigid_dofs, COORDINATES))
    channels = turbine_channels(state, tower=tower, all_components=all_components)

    structural = structural_loads(state)
    nacelle_load = turbine.force[:6] - structural.force[:6]
    # The axes of the sections move under this mean load, which acts as a stiffness.
    d_position = (channels.transfer_slopes @ nacelle_load).T
    # A channel is the whole load on the platform, corrected by what acts below its section.
    # `selection` gives the channels from the generalised loads, and `transfer` from a load above
    # their section, expressed about the platform's origin.
    platform_rows = np.eye(6, len(state.kinematics.load_names))
    below = structural.combined(channels.selection - channels.transfer @ platform_rows)

    def with_channels(matrix: np.ndarray, correction: np.ndarray) -> np.ndarray:
        whole_load = channels.transfer @ matrix[:6]
        return np.vstack([matrix, whole_load + reindex(correction, COORDINATES, rigid_dofs)])

    mass = with_channels(turbine.mass, below.mass)
    damping = with_channels(turbine.damping, below.damping)
    stiffness = with_channels(turbine.stiffness, below.stiffness - d_position)

    # A section does not carry the drag D of the tower below it, whose slope is 2 D / U.
    drag = turbine.tower_drag * _drag_below(channels, turbine, structure)
    force = np.append(turbine.force, below.force + channels.transfer @ turbine.force[:6] - drag)
    wind = turbine.wind_inputs.T
    d_wind = channels.transfer @ wind[:6]
    if turbine.wind_speed:
        d_wind[:, 0] -= 2 * drag / turbine.wind_speed
    loads = LinearLoads(force=force, mass=mass, damping=damping, stiffness=stiffness)
    return channels, loads, np.vstack([wind, d_wind])


def rigid_rotor_kinematics(
    turbine: TurbineMatrices, structure: TurbineStructure, sections: Sequence[float]
) -> Kinematics:
    """Return the geometry of a turbine of matrices, with rigid blades and tower sections [m]."""
    # The empty name matches no coordinate, so the other DOFs do not move the structure.
    rigid_dofs = tuple(d if d in RIGID_ROTOR_DOFS else "" for d in turbine.dofs)
    azimuth = 2 * np.pi * np.arange(2 * structure.rotor.blades) / (2 * structure.rotor.blades)
    return Kinematics(
        replace(structure, blade=None),
        rigid_dofs,
        turbine.frame.heading,
        azimuth,
        tuple(sections),
        turning_tower=True,
        blade_channels=(),
    )


def _drag_below(
    channels: TurbineChannels, turbine: TurbineMatrices, structure: TurbineStructure
) -> np.ndarray:
    """Return the load (channels,) of the tower drag below each section, per N of the whole drag.

    The drag is uniform along the tower. A section does not carry the part below it, which must
    therefore be subtracted from the whole load on the platform. Other channels get zero.
    """
    tower = structure.tower
    share_below = np.clip((channels.heights - tower.base_height) / tower.length, 0.0, 1.0)
    centre = tower.base_height + share_below * tower.length / 2
    unit_force_x, unit_moment_y = np.eye(6)[[0, 4]]
    loads = share_below[:, None] * (unit_force_x + np.outer(centre, unit_moment_y))
    # Refer force and moment to the platform's origin, from where `transfer` gives the channels.
    loads = loads @ turbine.frame.motion(PLATFORM_DOFS)
    is_tower_section = np.isfinite(channels.heights)
    return (channels.transfer * loads).sum(axis=1) * is_tower_section
