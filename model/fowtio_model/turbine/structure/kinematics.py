"""Positions and virtual displacements of the turbine in ElastoDyn's degrees of freedom (DOFs).

All equations of the turbine follow from this one description by the principle of virtual work. A
section load is the generalised force of a rigid virtual displacement of everything above the
section, so it is one more row of the same equations.

One blade is evaluated at several azimuths, and their mean stands for the rotor. With the three
azimuths of a rotor at rest this is exact. With more, it is the average over a revolution in
multi-blade coordinates (MBC).

In shapes, "poses" are sets of `COORDINATES`, and "rows" are the generalised loads that
`Kinematics.load_names` names. Vectors are in the global frame. A twist (6,) is the velocity of the
point at the global origin, followed by the angular velocity. A wrench (6,) is a force, followed by
its moment about that origin. Their product is the virtual work.

Source: Jonkman (2007), section 2 (Kane's equations); Bir (2008).

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.compiled import stacked
from fowtio_model.conventions import (
    PLATFORM_DOFS,
    about_axis,
    attitude,
    even_angles,
    point_motion,
    rotation,
    skew,
)
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.frequencies import cached_by_grid
from fowtio_model.interpolation import interpolate
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.structure.bent_blade import add_resultants, locate_points
from fowtio_model.turbine.structure.blade import BLADE_DOFS, MBC_COMPONENTS, BladeModes
from fowtio_model.turbine.structure.tower import TOWER_MODES, TowerModes, polynomial, tower_modes
from fowtio_model.turbine.structure.turbine import TurbineStructure

RIGID_ROTOR_DOFS = (*PLATFORM_DOFS, *TOWER_MODES)
"""The DOFs of a turbine whose nacelle and rotor are one rigid body."""
ROTOR_DOFS = ("nacelle_yaw", "drivetrain", *BLADE_DOFS)
"""The elastic DOFs above the tower."""
COORDINATES = (*RIGID_ROTOR_DOFS, *ROTOR_DOFS, "generator_azimuth", "blade_pitch")
TOWER, YAW, DRIVETRAIN, BLADES, GENERATOR, PITCH = slice(6, 10), 10, 11, slice(12, 21), 21, 22
ROOT_CHANNELS = ("RootMxb1", "RootMyb1")
"""The bending moments at the root of blade 1, which are standard channels."""
ROOT_LOADS = ("RootFxb1", "RootFyb1", "RootFzb1", *ROOT_CHANNELS)
"""RootMzb1 is missing: it needs the aerofoils' moments, and products of deflections and forces."""
TIP_DEFLECTIONS = ("OoPDefl1", "IPDefl1")
BLADE_CHANNELS = (*ROOT_LOADS, *TIP_DEFLECTIONS)
"""All channels that turn with blade 1. Each has three `multi_blade_rows`."""
THRUST_ROW, TORQUE_ROW = "thrust", "torque"
ACCELERATIONS = ("NcIMUTAxs", "NcIMUTAys", "NcIMUTAzs")
_COMPONENTS = ("Fx", "Fy", "Fz", "Mx", "My", "Mz")
_HUB = slice(PITCH, PITCH + 2)
_TOWER_BASE = _HUB.stop + len(ACCELERATIONS)  # its first row
YAW_BEARING = range(_TOWER_BASE + 6, _TOWER_BASE + 12)
"""The rows of the six loads of the yaw bearing."""
_UP = np.array([0.0, 0.0, 1.0])
_X, _Y, _Z = range(3)
# The rotation by ψ about x is the sum of these matrices times 1, cos ψ and sin ψ.
_ABOUT_SHAFT = np.array([np.diag([1.0, 0.0, 0.0]), np.diag([0.0, 1.0, 1.0]), skew([1.0, 0.0, 0.0])])
_ALONG_X, _ABOUT_X = 0, 3  # among the six `_twists` of a set of axes


def section_names(heights: Sequence[float]) -> tuple[str, ...]:
    """Return the six loads of the tower base, the yaw bearing and sections at heights [m]."""
    templates = ["TwrBs{}t", "YawBr{}p", *(f"Twr{{}}@{height:g}m" for height in heights)]
    return tuple(template.format(component) for template in templates for component in _COMPONENTS)


def multi_blade_rows(
    channels: Sequence[str], parts: Sequence[str] = MBC_COMPONENTS
) -> tuple[str, ...]:
    """Return the names of the collective, cosine and sine parts of `BLADE_CHANNELS`."""
    return tuple(f"{channel} {part}" for channel in channels for part in parts)


@dataclass(frozen=True, eq=False)
class Kinematics:
    """The geometry of a turbine, from which `Pose` follows for any `COORDINATES`.

    Attributes
    ----------
    structure : TurbineStructure
        Its `yaw` is measured from the heading.
    dofs : tuple of str
        The free DOFs.
    heading : float
        Direction of the wind [rad]. The fore-aft coordinates of the tower are measured along it.
    azimuth : (azimuths,) array
        Equally spaced, from the top in the direction of rotation [rad].
    sections : tuple of float
        Heights of tower sections above still water [m].
    turning_tower : bool
        Whether the tower turns with the wind in any case; see `tower_axes`.
    blade_channels : tuple of str
        The `BLADE_CHANNELS` that have rows.

    Raises
    ------
    ValueError
        A section lies outside the tower.
    """

    structure: TurbineStructure
    dofs: tuple[str, ...]
    heading: float
    azimuth: np.ndarray
    sections: tuple[float, ...] = ()
    turning_tower: bool = False
    blade_channels: tuple[str, ...] = ROOT_CHANNELS

    def __post_init__(self) -> None:
        tower = self.structure.tower
        for height in self.sections:
            if not tower.base_height <= height < tower.top_height:
                raise ValueError(
                    f"tower section at {height:g} m lies outside the tower ({tower.base_height:g}"
                    f" to {tower.top_height:g} m)"
                )

    @property
    def locked(self) -> bool:
        """Whether the azimuths are those of the blades of a rotor at rest."""
        return len(self.azimuth) == self.structure.rotor.blades

    @cached_property
    def load_names(self) -> tuple[str, ...]:
        """Names of the generalised forces, loads, accelerations and deflections."""
        names = (*COORDINATES[:PITCH], THRUST_ROW, TORQUE_ROW, *ACCELERATIONS)
        return (*names, *section_names(self.sections), *multi_blade_rows(self.blade_channels))

    @property
    def section_rows(self) -> slice:
        """The rows of the tower base, the yaw bearing and the sections."""
        return slice(_TOWER_BASE, _TOWER_BASE + 6 * len(self.heights))

    @property
    def blade_rows(self) -> slice:
        """The rows of the `blade_channels`."""
        return slice(self.section_rows.stop, None)

    @cached_property
    def heights(self) -> np.ndarray:
        """Heights (sections,) of the tower base, the yaw bearing and the sections [m]."""
        tower = self.structure.tower
        return np.array([tower.base_height, tower.top_height, *self.sections])

    @cached_property
    def modes(self) -> TowerModes:
        """All four modes of the tower."""
        return tower_modes(self.structure.tower, TOWER_MODES)

    @cached_property
    def tower_axes(self) -> tuple[np.ndarray, np.ndarray]:
        """The directions (4, 3) in which the tower modes bend, and their amplitudes (4, 4).

        The amplitudes are per unit of the four tower coordinates, which lie along and across the
        wind. The modes are fixed to the platform. If a mode is free in one direction only, the
        tower turns with the wind instead, so that the free mode keeps its direction to the rotor.
        """
        free = np.isin(TOWER_MODES, self.dofs)
        fore_aft_free, side_side_free = free[:2], free[2:]
        wind_axes = about_axis(self.heading, _Z)
        axis_of_mode = [_X, _X, _Y, _Y]  # two fore-aft and two side-side modes
        if np.array_equal(fore_aft_free, side_side_free) and not self.turning_tower:
            return np.eye(3)[axis_of_mode], np.kron(wind_axes[:2, :2], np.eye(2))
        return wind_axes.T[axis_of_mode], np.eye(4)

    @cached_property
    def tower_points(self) -> tuple[np.ndarray, np.ndarray, np.ndarray, np.ndarray]:
        """How points on the tower's axis move with the four tower coordinates q.

        The points are the structural nodes, followed by the `heights` at which section loads are
        computed: the base, the top and any further sections. Two of the coordinates bend the tower
        along the wind, and two across it.

        Returns
        -------
        height : (points,) array
            Height above still water [m].
        translation, rotation : (points, 3, 4) array
            Motion in platform axes per unit of the four tower coordinates q [-, rad/m].
        shortening : (points, 4, 4) array
            The matrix S with which a point of the bent tower sinks by qᵀ S q / 2 [1/m].
        """
        tower = self.structure.tower
        modes = self.modes
        # Each mode bends the tower in its `direction` (modes, 3). `mixing` (modes, coordinates)
        # holds the amplitudes of the modes per unit of each coordinate.
        direction, mixing = self.tower_axes
        height = np.append(modes.height, self.heights)
        x = (height - tower.base_height) / tower.length
        shape = polynomial(tower.modes, x)  # (points, modes)
        slope = polynomial(tower.modes, x, derivative=1) / tower.length
        shape[x == 1] = 1.0  # the coefficients of a file sum to 1 only within their rounding

        # The shortening is known at base (zero), nodes and top, and is interpolated between them.
        nodes = np.r_[tower.base_height, modes.height, tower.top_height]
        shortening = np.concatenate(
            [np.zeros((1, 4, 4)), modes.shortening, modes.top_shortening[None]]
        )
        translation = (shape[:, None] * direction.T) @ mixing
        bending_axis = np.cross(_UP, direction)  # about which each mode rotates the sections
        angle = (slope[:, None] * bending_axis.T) @ mixing
        sinking = mixing.T @ interpolate(height, nodes, shortening) @ mixing
        return height, translation, angle, sinking

    @cached_property
    def tower_shares(self) -> np.ndarray:
        """The share (nodes, rows) of each tower element in the rigid displacement of each row.

        A row is a generalised load. The virtual displacement for a platform load moves the whole
        tower, and that for a section load moves the part above the section.
        """
        tower = self.structure.tower
        step = tower.length / tower.nodes
        # The fraction (nodes, sections) of each element above a section; a node is its midpoint.
        above = np.clip((self.modes.height[:, None] - self.heights) / step + 0.5, 0, 1)
        above[:, 1] = 0.0  # nothing of the tower lies above the yaw bearing, in spite of rounding
        shares = np.zeros((tower.nodes, len(self.load_names)))
        shares[:, :6] = 1.0  # the platform loads
        shares[:, self.section_rows] = above.repeat(6, axis=1)  # each section has six loads
        return shares

    @cached_by_grid
    def blade_modes(self, radius: np.ndarray) -> BladeModes:
        """Return the modes at distances (points,) from the apex [m]; zero for rigid blades."""
        blade = self.structure.blade
        return BladeModes.rigid(len(radius)) if blade is None else blade.modes_at(radius)

    @cached_property
    def derivative(self) -> np.ndarray:
        """The matrix (azimuths, azimuths) that differentiates periodic values by the azimuth."""
        count = len(self.azimuth)
        orders = np.fft.rfftfreq(count, 1 / count)[:, None]
        return np.fft.irfft(1j * orders * np.fft.rfft(np.eye(count), axis=0), count, axis=0)

    def shares(self, azimuth: np.ndarray) -> np.ndarray:
        """Return weights (instants, blades, azimuths) that interpolate periodic values to a blade.

        The values are known at the equally spaced `self.azimuth`, and the interpolation is
        trigonometric. `azimuth` (instants,) is the position of blade 1 [rad].
        """
        blades = self.structure.rotor.blades
        count = len(self.azimuth)
        angle = azimuth[:, None] + even_angles(blades) - self.azimuth[0]
        # The weights are an impulse at that angle, whose harmonic k is exp(-i k angle).
        return np.fft.irfft(np.exp(-1j * angle[..., None] * np.arange(count // 2 + 1)), count)

    def azimuth_derivative(self, values: np.ndarray) -> np.ndarray:
        """Return the derivative of values (poses, azimuths, ...) by the azimuth."""
        return (self.derivative @ values.reshape(*values.shape[:2], -1)).reshape(values.shape)


class Pose:
    """Positions and axes of the turbine's parts at sets of `COORDINATES` (poses, coordinates).

    Attributes
    ----------
    origin, base, top, apex, hub : (poses, 3) array
        Positions of the platform's origin, tower base, tower top, rotor apex and hub mass [m].
    platform, nacelle, shaft : (poses, 3, 3) array
        Their axes as columns.
    tower : (poses, points, 3) array
        Positions of the tower nodes [m].
    coned, pitched : (poses, azimuths, 3, 3) array
        Axes of the blade root without and with the blade pitch; z is the pitch axis.
    mbc : (poses, azimuths, 3) array
        The factors 1, cos ψ and sin ψ of the multi-blade coordinates at the blade's azimuth ψ.
    deflection : (poses, azimuths, modes) array
        Modal deflections of the blade [m].
    """

    def __init__(self, kinematics: Kinematics, coordinates: np.ndarray) -> None:
        """Follow the chain of bodies from the platform to the blade root."""
        self.kinematics = kinematics
        self.coordinates = coordinates
        structure = kinematics.structure
        rotor = kinematics.structure.rotor
        self.origin = coordinates[:, :3]
        self.platform = attitude(coordinates[:, 3:6])

        # The points of the tower are its nodes, then base, top and the other sections.
        points, self._section_slopes, self._sinking = self._bent_tower()
        count = structure.tower.nodes
        self.tower = points[:, :count]
        self._section_centres = points[:, count:]
        self.base = points[:, count]
        self.top = points[:, count + 1]

        # The nacelle yaws on the inclined tower top, and carries the tilted shaft.
        yaw = kinematics.heading + structure.yaw + coordinates[:, YAW]
        top_axes = self.platform @ rotation(self._section_slopes[:, 1])
        self.nacelle = top_axes @ about_axis(yaw, _Z)
        self.shaft = np.tensordot(self.nacelle, about_axis(-rotor.tilt, _Y), 1)
        self.apex = self.on_nacelle(rotor.apex)
        self.hub = self.apex + rotor.hub_offset * self.shaft[..., 0]

        # The blade turns with the generator and the torsion of the drivetrain.
        self.azimuth = kinematics.azimuth + coordinates[:, [GENERATOR, DRIVETRAIN]].sum(1)[:, None]
        # The weights 1, cos ψ and sin ψ (poses, azimuths, 3) of the multi-blade coordinates (MBC).
        self.mbc = np.stack(
            [np.ones_like(self.azimuth), np.cos(self.azimuth), np.sin(self.azimuth)], axis=-1
        )
        # The rotation about the shaft is linear in them. Few large products are faster than many.
        per_weight = _ABOUT_SHAFT @ about_axis(rotor.cone, _Y)  # (3 weights, 3, 3)
        in_shaft = np.tensordot(self.shaft, per_weight, (2, 1)).swapaxes(1, 2).reshape(-1, 3, 9)
        coned = (self.mbc @ in_shaft).reshape(len(coordinates), -1, 3)
        self.coned = coned.reshape(*self.azimuth.shape, 3, 3)
        self.pitched = (coned @ about_axis(-coordinates[:, PITCH], _Z)).reshape(self.coned.shape)
        # Each of the three blade modes deflects by collective + cosine cos ψ + sine sin ψ.
        by_mode = coordinates[:, BLADES].reshape(-1, 3, 3)  # (poses, modes, MBC)
        self.deflection = self.mbc @ by_mode.swapaxes(1, 2)  # (poses, azimuths, modes)

    @property  # if it were cached, pose and points would keep their arrays in a reference cycle
    def blade(self) -> BladePoints:
        """The mass points of the blade."""
        return BladePoints(self, self.kinematics.structure.rotor.node_radius)

    def on_nacelle(self, position: ArrayLike) -> np.ndarray:
        """Return positions (poses, 3) of a point (3,) in nacelle axes from the tower top [m]."""
        return self.top + self.nacelle @ np.asarray(position)

    def on_last_section(self, position: ArrayLike) -> np.ndarray:
        """Return positions (poses, 3) of a point (3,) in the axes of the last of the `heights`."""
        axes = self.platform @ rotation(self._section_slopes[:, -1])
        return self._section_centres[:, -1] + axes @ np.asarray(position)

    def _bent_tower(self) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        """Return the geometry of the bent tower at the `tower_points`.

        Returns
        -------
        positions : (poses, points, 3) array
            Global positions [m].
        section_slopes : (poses, sections, 3) array
            Rotation vectors of the inclined sections in platform axes [rad].
        sinking : (poses, points, 4) array
            How far each point sinks per unit increase of each tower coordinate [-].
        """
        # Translation, rotation and shortening of each point, per unit of the tower coordinates
        height, bending, slope, shortening = self.kinematics.tower_points
        structure = self.kinematics.structure
        deflection = self.coordinates[:, TOWER]
        local = np.tensordot(deflection, bending, (1, 2))
        section_slopes = np.tensordot(deflection, slope[structure.tower.nodes :], (1, 2))
        sinking = np.tensordot(deflection, shortening, (1, 2))

        # The axis keeps its length, so a point sinks with the square of the deflection.
        local += np.append(structure.reference_point[:2], 0.0)  # x and y of the tower axis
        local[..., 2] = height - (sinking @ deflection[..., None])[..., 0] / 2
        points = local @ np.ascontiguousarray(self.platform.mT)
        points += self.origin[:, None]
        return points, section_slopes, sinking

    def _bending(self, points: slice | int) -> np.ndarray:
        """Return the translation (poses, ..., 3, 4) of `tower_points` per mode in platform axes."""
        bending = self.kinematics.tower_points[1][points]
        return bending - _UP[:, None] * self._sinking[:, points, None]

    @cached_property
    def nacelle_rows(self) -> np.ndarray:
        """The virtual motion (poses, rows, 6) of the nacelle for each generalised load (row).

        Each is a twist: the translation at the global origin, followed by the rotation. For a
        section load, everything above that section moves rigidly.
        """
        poses = len(self.tower)
        twists = np.zeros((poses, len(self.kinematics.load_names), 6))

        # The platform moves along and about the global axes, and a section along and about its own.
        twists[:, :6] = _twists(np.broadcast_to(np.eye(3), self.platform.shape), self.origin)
        section_axes = self.platform[:, None] @ rotation(self._section_slopes)
        sections = _twists(section_axes, self._section_centres).reshape(poses, -1, 6)
        twists[:, self.kinematics.section_rows] = sections

        # A tower mode moves the nacelle with the tower top.
        top = self.tower.shape[1] + 1  # among the `tower_points`, it follows the nodes and the base
        _, _, slope, _ = self.kinematics.tower_points
        angular = (self.platform @ slope[top]).mT
        linear = (self.platform @ self._bending(top)).mT + angular @ skew(-self.top)
        twists[:, TOWER] = np.concatenate([linear, angular], axis=2)

        yaw_axis = self.nacelle[..., _Z]
        twists[:, YAW] = np.hstack([np.cross(self.top, yaw_axis), yaw_axis])
        return twists

    @cached_property
    def rotor_rows(self) -> np.ndarray:
        """Virtual twists (poses, rows, 6) of the hub."""
        twists = self.nacelle_rows.copy()
        shaft = _twists(self.shaft, self.apex)
        twists[:, [DRIVETRAIN, GENERATOR]] = shaft[:, _ABOUT_X, None]
        twists[:, _HUB] = shaft[:, [_ALONG_X, _ABOUT_X]]  # thrust and torque
        return twists

    @cached_property
    def tower_rows(self) -> np.ndarray:
        """Virtual displacements (poses, points, rows, 3) of the tower nodes.

        A row is one generalised load, which is the work of the forces on its virtual displacement.
        For a platform load the whole tower moves rigidly with the nacelle, and for a section load
        only the part above the section. `tower_shares` is the fraction of each element that moves.
        """
        # A point at r moves by t + θ × r, with the translation t at the origin and the rotation θ.
        twists = self.nacelle_rows[:, None]
        motion = twists[..., :3] + np.cross(twists[..., 3:], self.tower[:, :, None])
        motion *= self.kinematics.tower_shares[..., None]
        # The rows of the tower modes hold the mode shapes, turned from platform to global axes.
        nodes = slice(self.tower.shape[1])
        motion[:, :, TOWER] = (self.platform[:, None] @ self._bending(nodes)).mT
        return motion

    def nacelle_loads(self, position: np.ndarray, force: np.ndarray) -> np.ndarray:
        """Return the loads (poses, rows) of forces on the nacelle at positions, both (poses, 3)."""
        wrench = np.concatenate(np.broadcast_arrays(force, np.cross(position, force)), axis=-1)
        return (self.nacelle_rows @ wrench[..., None])[..., 0]

    def nacelle_motion(self, position: np.ndarray, dofs: Sequence[str]) -> np.ndarray:
        """Return translation and rotation (6, dofs) of the nacelle at a global position (3,) [m].

        The pose must be a single one. Only the `RIGID_ROTOR_DOFS` among the `dofs` move it.
        """
        # Per unit of each DOF: the translation at the global origin, then the rotation.
        twists = self.nacelle_rows[0, : len(RIGID_ROTOR_DOFS)].T
        motion = np.vstack([point_motion(position) @ twists, twists[3:]])
        return reindex(motion, RIGID_ROTOR_DOFS, tuple(dofs))

    def tower_motion(self, dofs: Sequence[str]) -> np.ndarray:
        """Return the translations (nodes, 3, dofs) of the tower nodes in a single pose."""
        return reindex(self.tower_rows[0].swapaxes(1, 2), self.kinematics.load_names, tuple(dofs))

    def tower_loads(self, force: np.ndarray) -> np.ndarray:
        """Return the generalised loads (poses, rows) of tower forces (poses, nodes, 3) [N]."""
        # Force and moment about the origin are summed over the nodes that each virtual displacement
        # moves, and work on its rigid motion in `nacelle_rows`. This avoids `tower_rows`, which is
        # large in a time series.
        wrench = np.concatenate(np.broadcast_arrays(force, np.cross(self.tower, force)), axis=-1)
        resultants = self.kinematics.tower_shares.T @ wrench
        loads = np.einsum("...pi,...pi->...p", self.nacelle_rows, resultants)

        # The modes do not move the tower rigidly, so their work is summed node by node.
        nodes = slice(self.tower.shape[1])
        _, bending, _, _ = self.kinematics.tower_points
        local = force @ self.platform
        loads[:, TOWER] = np.tensordot(local, bending[nodes], 2)
        loads[:, TOWER] -= (local[:, None, :, _Z] @ self._sinking[:, nodes])[:, 0]
        return loads

    def tip_deflections(self) -> np.ndarray:
        """Return the blade's tip deflections [m], arranged as generalised loads (poses, rows).

        The deflections out of and in the rotor plane each have a collective, a cosine and a sine
        part. All other rows are zero, so that the result can be added to the loads.
        """
        kinematics = self.kinematics
        modes = kinematics.blade_modes(kinematics.structure.rotor.node_radius)
        tip = modes.shape[-1]  # the mode shapes (2 directions, 3 modes) at the last node
        # The blade coordinates are (poses, 3 modes, 3 parts), so this is (poses, 2, 3 parts).
        pitched = tip @ self.coordinates[:, BLADES].reshape(-1, 3, 3)
        # The modes turn with the blade pitch, but the channels have the axes of the unpitched root.
        coned = about_axis(-self.coordinates[:, PITCH], _Z)[:, :2, :2] @ pitched
        return reindex(
            coned.reshape(-1, 6), multi_blade_rows(TIP_DEFLECTIONS), kinematics.load_names
        )


def upright_pose(
    structure: TurbineStructure, position: Mapping[str, float], azimuth: float = 0.0
) -> Pose:
    """Return the pose of a turbine at rest in its own frame, with blade 1 at an azimuth [rad].

    The `position` gives the deflections and the blade pitch by name; missing ones are zero. Its
    platform motions and its rotations about the shaft are ignored.
    """
    count = max(structure.rotor.blades, 1)
    azimuths = azimuth + even_angles(count)
    centred = replace(structure, reference_point=np.zeros(3))
    coordinates = np.array([position.get(name, 0.0) for name in COORDINATES])
    coordinates[[*range(6), DRIVETRAIN, GENERATOR]] = 0.0
    return Pose(Kinematics(centred, dofs=(), heading=0.0, azimuth=azimuths), coordinates[None])


class BladePoints:
    """Points that move with the blade of a `Pose`.

    Parameters
    ----------
    radius, prebend : (points,) array
        Distance from the apex along the pitch axis, and offset towards the suction side [m].

    Attributes
    ----------
    position : (poses, azimuths, points, 3) array
        Global positions [m].
    slope : (poses, azimuths, points, 2) array
        Slope of the elastic axis in the pitched axes [-].
    """

    def __init__(self, pose: Pose, radius: np.ndarray, prebend: np.ndarray | float = 0.0) -> None:
        """Locate points of the bent blade, given their distance from the apex and prebend [m]."""
        self.pose = pose
        self.modes = pose.kinematics.blade_modes(radius)
        self._unbent = np.column_stack(np.broadcast_arrays(radius, prebend)).astype(float)
        matrices = self.modes.shape, self.modes.slope, self.modes.shortening
        self._matrices = tuple(np.array(matrix, float, order="C") for matrix in matrices)

        batch = pose.azimuth.shape
        position = np.empty((pose.azimuth.size, len(radius), 3))
        slope = np.empty((pose.azimuth.size, len(radius), 2))
        apex = stacked(pose.apex[:, None], batch, (3,))
        locate_points(apex, *self._bending(batch), position, slope)
        self.position = position.reshape(*batch, -1, 3)
        self.slope = slope.reshape(*batch, -1, 2)

    def _bending(self, batch: tuple[int, ...]) -> tuple[np.ndarray, np.ndarray, np.ndarray, tuple]:
        """Return the arguments that the loops of `bent_blade` share, for (poses, azimuths)."""
        axes = stacked(self.pose.pitched, batch, (3, 3))
        deflection = stacked(self.pose.deflection, batch, (3,))
        return axes, deflection, self._unbent, self._matrices

    def motion(self, velocities: np.ndarray) -> np.ndarray:
        """Return the global translations (motions, azimuths, points, 3) of the blade's points.

        Each generalised load (row) has a virtual displacement. `velocities` (motions, rows) gives
        each small motion of the turbine as a weighted sum of these. The pose must be a single one,
        and the points must have no prebend.
        """
        pose = self.pose
        # The rigid motion of the hub: its translation at the global origin, then its rotation.
        twists = (velocities @ pose.rotor_rows[0])[:, None]
        rigid = twists[..., None, :3] - self.position @ skew(twists[..., 3:])

        # Each of the three blade modes has a collective, a cosine and a sine coordinate. `pose.mbc`
        # holds their factors 1, cos ψ and sin ψ at each azimuth ψ.
        multi_blade = velocities[:, BLADES].reshape(-1, 3, 3)  # (motions, modes, coordinates)
        modal = pose.mbc @ multi_blade.swapaxes(1, 2)  # (motions, azimuths, modes)

        # The modes move a point across the pitch axis (x, y). A blade that is already bent also
        # shortens along that axis (z). `pose.pitched` turns these components into global ones.
        across = np.tensordot(modal, self.modes.shape, axes=(2, 2))  # sums over the modes
        sinking = np.tensordot(pose.deflection, self.modes.shortening, (2, 2))  # qᵀ S
        along = -sinking @ modal[..., None]
        return rigid + np.concatenate([across, along], axis=-1) @ pose.pitched.swapaxes(2, 3)

    def loads(self, force: np.ndarray) -> np.ndarray:
        """Return the generalised loads (poses, azimuths, rows) of forces on the points.

        The forces (poses, azimuths, points, 3) are in global axes [N]. Each counts as if it acted
        on all blades, so that the mean over the azimuths is the load of the rotor.
        """
        pose = self.pose
        structure = self.pose.kinematics.structure

        shape = np.broadcast_shapes(force.shape, self.position.shape)
        batch, per_blade = shape[:2], shape[2:]
        force = stacked(force, batch, per_blade)
        position = stacked(self.position, batch, per_blade)
        wrench, modal = np.zeros((len(force), 6)), np.zeros((len(force), 3))
        add_resultants(force, position, *self._bending(batch), wrench, modal)
        wrench, modal = wrench.reshape(*batch, 6), modal.reshape(*batch, 3)

        # The wrench works in the rigid motion of the hub.
        blades = structure.rotor.blades
        loads = blades * wrench @ pose.rotor_rows.swapaxes(1, 2)

        # Each mode has a collective, a cosine and a sine row, with the weights 1, cos ψ and sin ψ.
        loads[..., BLADES] = blades * _outer(modal, pose.mbc)

        # The multi-blade parts of the root loads are Fourier coefficients: the means of the load
        # times 1, 2 cos ψ and 2 sin ψ.
        at_root = self._root_loads(wrench[..., :3], wrench[..., 3:])
        channels = reindex(at_root, ROOT_LOADS, pose.kinematics.blade_channels)
        loads[..., pose.kinematics.blade_rows] = _outer(channels, pose.mbc * [1.0, 2.0, 2.0])
        return loads

    def _root_loads(self, force: np.ndarray, moment: np.ndarray) -> np.ndarray:
        """Return the `ROOT_LOADS` (poses, azimuths, loads) in the axes that pitch with the blade.

        The blade's resultant `force` and `moment` (poses, azimuths, 3) are in global axes, about
        the global origin.
        """
        pose = self.pose
        pitch_axis = pose.pitched[..., 2]
        root = pose.apex[:, None] + pose.kinematics.structure.root_radius * pitch_axis
        about_root = moment - np.cross(root, force)
        force_and_moment = np.stack([force, about_root], axis=2) @ pose.pitched
        return force_and_moment.reshape(*force.shape[:2], 6)[..., : len(ROOT_LOADS)]


def _twists(axes: np.ndarray, centre: np.ndarray) -> np.ndarray:
    """Return translations along and rotations about axes (..., 3, 3) at a point, as (..., 6, 6)."""
    along = axes.mT
    twists = np.zeros((*along.shape[:-2], 6, 6))
    twists[..., :3, :3] = twists[..., 3:, 3:] = along
    twists[..., 3:, :3] = along @ skew(-centre)  # centre × axis
    return twists


def _outer(one: np.ndarray, other: np.ndarray) -> np.ndarray:
    """Return the outer product over the last axes, flattened into one axis."""
    product = one[..., :, None] * other[..., None, :]
    return product.reshape(*product.shape[:-2], -1)
