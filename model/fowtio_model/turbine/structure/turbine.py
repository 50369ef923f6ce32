"""The structural data of a turbine, and its equations as constant matrices.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.conventions import (
    PLATFORM_DOFS,
    attitude,
    attitude_rate,
    freeze,
    rigid_mass,
    weight_stiffness,
)
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.environment.rotor_wind import ParkedSensitivity, RotorSensitivity
from fowtio_model.turbine.structure.blade import BLADE_DOFS, Blade
from fowtio_model.turbine.structure.frame import Frame
from fowtio_model.turbine.structure.tower import Tower


@dataclass(frozen=True, eq=False, kw_only=True)
class Rotor:
    """Geometry and masses of a rotor.

    Attributes
    ----------
    apex : (3,) array
        From the tower top [m].
    tilt, cone : float
        Shaft tilt and precone [rad], with the signs of ElastoDyn.
    hub_mass : float
        Mass of the hub without blades [kg].
    hub_inertia : float
        About the shaft [kg m²].
    hub_offset : float
        Distance of the hub mass downwind of the apex [m].
    node_radius : (nodes,) array
        Distance of the blade nodes from the apex [m].
    node_mass : (nodes,) array
        Lumped masses of one blade; the last is the tip mass [kg].
    diameter : float
        Diameter of the swept disk [m].
    imbalance : tuple of float
        Relative excess of each blade's mass moment over the mean; empty for equal blades.
    """

    blades: int
    apex: np.ndarray
    tilt: float
    cone: float
    hub_mass: float
    hub_inertia: float
    hub_offset: float
    node_radius: np.ndarray
    node_mass: np.ndarray
    diameter: float
    imbalance: tuple[float, ...] = ()

    def __post_init__(self) -> None:
        freeze(self, apex=(3,), node_radius=("b",), node_mass=("b",))


@dataclass(frozen=True, kw_only=True)
class Drivetrain:
    """Shaft, gearbox and generator.

    Attributes
    ----------
    generator_inertia : float
        About the high-speed shaft [kg m²].
    gear_ratio : float
        Generator speed over rotor speed.
    efficiency : float
        Generator shaft power over rotor shaft power.
    stiffness, damping : float
        In torsion, on the low-speed shaft [N m/rad], [N m s/rad].
    """

    generator_inertia: float = 0.0
    gear_ratio: float = 1.0
    efficiency: float = 1.0
    stiffness: float = 0.0
    damping: float = 0.0

    @property
    def torque_ratio(self) -> float:
        """Torque of the low-speed shaft over the generator torque."""
        return self.gear_ratio / self.efficiency

    @property
    def inertia(self) -> float:
        """Inertia of the generator about the low-speed shaft [kg m²]."""
        return self.generator_inertia * self.gear_ratio**2


@dataclass(frozen=True, kw_only=True)
class YawBearing:
    """Stiffness [N m/rad] and damping [N m s/rad] of the yaw drive."""

    stiffness: float = 0.0
    damping: float = 0.0


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbineStructure:
    """The structural data of a turbine deck.

    Attributes
    ----------
    nacelle : RigidBody
        From the tower top.
    platform : RigidBody
        In the platform's frame.
    accelerometer : (3,) array
        Position of the nacelle's sensor from the tower top [m].
    gravity : float
        Gravitational acceleration [m/s²].
    yaw : float
        Angle of the nacelle about the tower [rad]. Nacelle, rotor and accelerometer are given in
        the axes of the nacelle.
    reference_point : (3,) array
        Point of the tower axis at which platform motions are reported, in the platform's frame [m].
    blade : Blade or None
        None if the blades can only be rigid.
    """

    tower: Tower
    nacelle: RigidBody
    rotor: Rotor
    platform: RigidBody
    accelerometer: np.ndarray
    gravity: float
    yaw: float = 0.0
    reference_point: np.ndarray = field(default_factory=lambda: np.zeros(3))
    blade: Blade | None = None
    drivetrain: Drivetrain = field(default_factory=Drivetrain)
    yaw_bearing: YawBearing = field(default_factory=YawBearing)

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        freeze(self, accelerometer=(3,), reference_point=(3,))

    def frame(self, heading: float = 0.0) -> Frame:
        """Return the turbine's frame in a wind of this direction [rad]."""
        return Frame((*self.reference_point[:2].tolist(), 0.0), heading)

    @property
    def tower_base(self) -> np.ndarray:
        """Position (3,) of the tower base [m]."""
        return np.append(self.reference_point[:2], self.tower.base_height)

    @property
    def hub_height(self) -> float:
        """Height of the hub above still water [m]."""
        return self.tower.top_height + float(self.rotor.apex[2])

    @property
    def rotor_dofs(self) -> tuple[str, ...]:
        """The elastic degrees of freedom above the tower for which there are data."""
        springs = {
            "nacelle_yaw": self.yaw_bearing.stiffness,
            "drivetrain": self.drivetrain.stiffness,
        }
        # The multi-blade coordinates of the blade modes need three blades.
        modes: tuple[str, ...] = ()
        if self.blade is not None and self.rotor.blades == 3:
            modes = self.blade.modes_with_data
        blades = (dof for dof in BLADE_DOFS if dof.startswith(modes))
        return (*(dof for dof, stiffness in springs.items() if stiffness > 0), *blades)

    @property
    def root_radius(self) -> float:
        """Distance of the blade root from the rotor apex [m]."""
        if self.blade is not None:
            return self.blade.root_radius
        nodes = self.rotor.node_radius  # the midpoints of equal elements, and the tip
        return float(max(nodes[0] - np.diff(nodes[-2:]).sum(), 0.0))


@dataclass(frozen=True, eq=False)
class PitchInput:
    """The collective blade pitch as an input: steady value [rad], and force (dofs,) per rad."""

    point: float
    force: np.ndarray

    def transformed(self, motion: np.ndarray) -> PitchInput:
        """Return the input in new DOFs, given the motion (dofs, new dofs) that they cause."""
        return PitchInput(self.point, self.force @ motion)


@dataclass(frozen=True, eq=False, kw_only=True)
class TurbineMatrices:
    """Tower, nacelle and rotor as matrices.

    Attributes
    ----------
    dofs : (dofs,) tuple of str
        Names of the degrees of freedom.
    mass, damping, stiffness : (dofs, dofs) array
    force : (dofs,) array
        Generalised force of weight and thrust at `point` [N, N m].
    point : (dofs,) array
        Where the matrices hold.
    wind_force : (dofs,) array
        Per m/s of wind over the whole rotor.
    gradient_force : (2, dofs) array
        Per (m/s)/m of the vertical and the lateral gradient of the wind. Of a parked rotor: per m/s
        of vertical turbulence, and zero.
    wind_speed : float
        Mean wind speed at the hub [m/s].
    rotor_speed : float
        Mean speed of the rotor [rad/s].
    sampling : RotorSensitivity or ParkedSensitivity, optional
        Sensitivity to the wind at each radius of a rotor, or at each point of a parked turbine.
    frame : Frame
        The turbine's frame within that of the matrices; see `mounted`. Tower modes rotate with it.
    tower_drag : float
        Mean drag of the tower in operation, a part of `force` [N].
    controls : PitchInput or None
        None if its effect is unknown, or the blade pitch is a degree of freedom.
    """

    dofs: tuple[str, ...]
    mass: np.ndarray
    damping: np.ndarray
    stiffness: np.ndarray
    force: np.ndarray
    point: np.ndarray
    wind_force: np.ndarray
    gradient_force: np.ndarray = field(default_factory=lambda: np.zeros((2, 0)))
    wind_speed: float = 0.0
    rotor_speed: float = 0.0
    source: str = ""
    sampling: RotorSensitivity | ParkedSensitivity | None = None
    frame: Frame = field(default_factory=Frame)
    tower_drag: float = 0.0
    controls: PitchInput | None = None

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        """Default the forces of wind shear to zero, check shapes, and make the arrays read-only."""
        dof_count = len(self.dofs)
        if self.gradient_force.size == 0:
            object.__setattr__(self, "gradient_force", np.zeros((2, dof_count)))
        freeze(
            self,
            mass=(dof_count, dof_count),
            damping=(dof_count, dof_count),
            stiffness=(dof_count, dof_count),
            force=(dof_count,),
            point=(dof_count,),
            wind_force=(dof_count,),
            gradient_force=(2, dof_count),
        )

    def with_dofs(self, dofs: tuple[str, ...]) -> TurbineMatrices:
        """Return the turbine over other DOFs: new ones have no terms, omitted ones are locked."""
        motion = reindex(np.eye(len(self.dofs)), self.dofs, dofs)
        return replace(
            self,
            dofs=dofs,
            mass=reindex(self.mass, self.dofs, dofs, 0, 1),
            damping=reindex(self.damping, self.dofs, dofs, 0, 1),
            stiffness=reindex(self.stiffness, self.dofs, dofs, 0, 1),
            force=reindex(self.force, self.dofs, dofs),
            point=reindex(self.point, self.dofs, dofs),
            wind_force=reindex(self.wind_force, self.dofs, dofs),
            gradient_force=reindex(self.gradient_force, self.dofs, dofs),
            controls=self.controls and self.controls.transformed(motion),
        )

    @property
    def lateral_force(self) -> np.ndarray:
        """Force (dofs,) per m/s of lateral wind, which acts as a sway velocity against it does."""
        return self.damping @ reindex(self.frame.axes[:, 1], PLATFORM_DOFS[:3], self.dofs)

    @property
    def wind_inputs(self) -> np.ndarray:
        """Forces (4, dofs) per unit of wind, lateral wind, and vertical and lateral gradient."""
        return np.vstack([self.wind_force, self.lateral_force, self.gradient_force])


def mounted(turbine: TurbineMatrices, frame: Frame) -> TurbineMatrices:
    """Return a turbine, given in its own frame, in the degrees of freedom of the platform."""
    # The turbine's own DOFs per unit of the new ones. `frame.equations` transforms mass, damping,
    # stiffness, mean force and operating point; `controls` is the force of the blade pitch.
    motion = frame.motion(turbine.dofs)
    return replace(
        turbine,
        wind_force=turbine.wind_force @ motion,
        gradient_force=turbine.gradient_force @ motion,
        controls=turbine.controls and turbine.controls.transformed(motion),
        frame=frame,
        **frame.equations(turbine),
    )


def padded(turbine: TurbineMatrices, dofs: Sequence[str], point: ArrayLike) -> TurbineMatrices:
    """Return a turbine with more degrees of freedom, which have no terms in its equations.

    Parameters
    ----------
    turbine : TurbineMatrices
        The equations to extend.
    dofs : sequence of str
        Names of the degrees of freedom to append.
    point : (dofs,) array
        Their values at the operating point.
    """
    extended = turbine.with_dofs((*turbine.dofs, *dofs))
    return replace(extended, point=np.append(turbine.point, point))


def platform_matrices(
    platform: RigidBody, gravity: float, angles: ArrayLike = (0.0, 0.0, 0.0)
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return mass (6, 6), weight stiffness (6, 6) and weight (6,) at roll, pitch and yaw [rad]."""
    axes = attitude(angles)
    centre = axes @ platform.centre
    weight = np.array([0.0, 0.0, -platform.mass * gravity])

    # The columns refer to the three angles, whose rates differ from the angular velocity.
    rate = np.eye(6)
    rate[3:, 3:] = attitude_rate(angles)
    mass = rigid_mass(platform.mass, centre, axes @ platform.inertia @ axes.T)
    stiffness = weight_stiffness(platform.mass, centre, gravity)
    return mass @ rate, stiffness @ rate, np.concatenate([weight, np.cross(centre, weight)])


def condense(turbine: TurbineMatrices, keep: Sequence[str]) -> TurbineMatrices:
    """Return the turbine with the other degrees of freedom statically condensed.

    The others move as their own static equations say, and forces on them are passed on. Left and
    right transformation differ because the stiffness need not be symmetric.

    Source: Guyan (1965).

    Parameters
    ----------
    turbine : TurbineMatrices
        The equations to reduce.
    keep : sequence of str
        Degrees of freedom that stay, in their order in the turbine.
    """
    retained = [k for k, d in enumerate(turbine.dofs) if d in keep]
    other = [k for k, d in enumerate(turbine.dofs) if d not in keep]
    if not other:
        return turbine
    stiffness = turbine.stiffness
    inner = stiffness[np.ix_(other, other)]

    # The other DOFs (o) follow the retained ones (r) as x_o = -K_oo⁻¹ K_or x_r.
    right = np.zeros((len(turbine.dofs), len(retained)))
    right[retained] = np.eye(len(retained))
    right[other] = -np.linalg.solve(inner, stiffness[np.ix_(other, retained)])

    # A force f_o on them reaches the retained ones as -K_ro K_oo⁻¹ f_o.
    left = np.zeros((len(retained), len(turbine.dofs)))
    left[:, retained] = np.eye(len(retained))
    left[:, other] = -np.linalg.solve(inner.T, stiffness[np.ix_(retained, other)].T).T
    return replace(
        turbine,
        dofs=tuple(turbine.dofs[k] for k in retained),
        mass=left @ turbine.mass @ right,
        damping=left @ turbine.damping @ right,
        stiffness=left @ stiffness @ right,
        force=left @ turbine.force,
        point=turbine.point[retained],
        wind_force=left @ turbine.wind_force,
        gradient_force=turbine.gradient_force @ left.T,
        controls=turbine.controls and turbine.controls.transformed(left.T),
        source=f"{turbine.source}, {len(other)} degrees of freedom condensed",
    )
