"""A turbine whose tower base also moves with the modes of an elastic hull.

Theory: docs/theory/floater.md#mean-axes-and-modes
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

import numpy as np
from scipy.linalg import block_diag

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import ConstantMatrices, Force, NonlinearForce
from fowtio_model.environment.sea import SeaState
from fowtio_model.environment.wind import WindState
from fowtio_model.environment.wind_grid import WindGrid
from fowtio_model.hull.loads import geometric_stiffness
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.structure.interface import LinearTurbine
from fowtio_model.turbine.structure.loads import LinearLoads
from fowtio_model.turbine.structure.turbine import TurbineMatrices


@dataclass(frozen=True, eq=False)
class TowerBase:
    """The rigid motion (6, modes) about the origin that the modes of the hull give the tower base.

    The turbine's own equations call the motions of its base surge to yaw. These are the platform
    motions plus this one.
    """

    modes: Dofs
    motion: np.ndarray

    def transformation(self, dofs: Dofs) -> np.ndarray:
        """Return the matrix (dofs, dofs + modes) that adds the hull modes to the base motion."""
        return np.hstack([np.eye(len(dofs)), reindex(self.motion, PLATFORM_DOFS, dofs, 0)])

    def to_turbine_dofs(self, dofs: Dofs) -> np.ndarray:
        """Return the matrix (dofs, dofs) from `dofs` with the hull modes to the turbine's."""
        return np.eye(len(dofs)) + reindex(
            reindex(self.motion, PLATFORM_DOFS, dofs, 0), self.modes, dofs
        )

    def equations(self, part: ConstantMatrices | TurbineMatrices) -> dict[str, Any]:
        """Return the matrices, force and operating point of a `part`, extended to the hull modes.

        The `part` is the turbine or a damper. In its own equations, surge to yaw are the motions of
        the tower base. The new DOFs are those of the part, followed by the hull modes. If T gives
        the motions of the part from the new DOFs, a matrix M becomes Tᵀ M T.

        The mean load on the base adds a geometric stiffness K, because the modes move its point of
        application. The force is that at the operating point x, so it gains -K x.
        """
        dofs = (*part.dofs, *self.modes)
        transform = self.transformation(part.dofs)

        # `base_motion` (2, 3, 6 + modes) holds the translation and the rotation of the base per
        # unit of the platform motions and modes. `load` (2, 3) holds the mean force and moment.
        base_motion = np.hstack([np.eye(6), self.motion]).reshape(2, 3, -1)
        load = reindex(part.force, part.dofs, PLATFORM_DOFS).reshape(2, 3)
        geometric = geometric_stiffness(base_motion, load)
        of_force_alone = geometric_stiffness(base_motion[:1], load[:1])
        # A mode changes the moment on the platform only through the lever of the force. The mean
        # moment enters the rows of the modes alone, whose shapes turn with the platform.
        rotations = slice(3, 6)
        geometric[rotations] = of_force_alone[rotations]
        geometric = reindex(geometric, (*PLATFORM_DOFS, *self.modes), dofs, 0, 1)

        point = reindex(part.point, part.dofs, dofs)
        return {
            "dofs": dofs,
            "mass": transform.T @ part.mass @ transform,
            "damping": transform.T @ part.damping @ transform,
            "stiffness": transform.T @ part.stiffness @ transform + geometric,
            "force": part.force @ transform - geometric @ point,
            "point": point,
        }


@dataclass(frozen=True, eq=False, kw_only=True)
class BaseModes:
    """The modes of a free hull, of whose shapes only the motion of the tower base is known.

    The platform motions are those of the hull's mean axes. Water and moorings act on these alone.

    Attributes
    ----------
    motion : (6, modes) array
        Rigid motion of the tower base about the origin per unit of each mode [m, rad].
    modal_mass : float
        The generalised mass to which every mode is scaled [kg].
    frequency, damping_ratio : (modes,) array
        In the water, without the turbine [rad/s, -].
    """

    motion: np.ndarray
    modal_mass: float
    frequency: np.ndarray
    damping_ratio: np.ndarray

    @property
    def base(self) -> TowerBase:
        """How the modes, named "hull1" and so on, move the turbine."""
        return TowerBase(tuple(f"hull{k + 1}" for k in range(len(self.frequency))), self.motion)

    @property
    def matrices(self) -> ConstantMatrices:
        """The equations of the modes."""
        return ConstantMatrices(
            "modes of the hull",
            self.base.modes,
            mass=self.modal_mass * np.eye(len(self.frequency)),
            damping=self.modal_mass * np.diag(2 * self.damping_ratio * self.frequency),
            stiffness=self.modal_mass * np.diag(self.frequency**2),
            source="SubDyn's states in the linearisation",
        )


class TurbineOnHull:
    """A `LinearTurbine` with the modes of the hull as further degrees of freedom.

    Whatever does not depend on the degrees of freedom is that of the `turbine` on a rigid base.
    """

    def __init__(self, turbine: LinearTurbine, base: TowerBase) -> None:
        self.on_rigid_base = turbine
        self.base = base
        self.dofs = (*turbine.dofs, *base.modes)
        self.motion_transformation = base.transformation(turbine.dofs)
        self.load_transformation = block_diag(
            self.motion_transformation.T, np.eye(len(turbine.channels.names))
        )

    def __getattr__(self, name: str) -> Any:
        # Through object, so that an empty instance that is being unpickled does not recurse
        return getattr(object.__getattribute__(self, "on_rigid_base"), name)

    @cached_property
    def matrices(self) -> TurbineMatrices:
        """The turbine's constant matrices and forces, with the hull modes as further DOFs."""
        rigid = self.on_rigid_base.matrices
        # By virtual work, the forces of wind and blade pitch (`controls`) transform as the motion
        # does.
        return replace(
            rigid,
            wind_force=rigid.wind_force @ self.motion_transformation,
            gradient_force=rigid.gradient_force @ self.motion_transformation,
            controls=rigid.controls and rigid.controls.transformed(self.motion_transformation),
            **self.base.equations(rigid),
        )

    @property
    def loads(self) -> LinearLoads:
        """The constant part (dofs + channels, dofs) of all rows."""
        loads = self.on_rigid_base.loads.combined(self.load_transformation)
        matrices = ("mass", "damping", "stiffness")
        return replace(
            loads, **{name: getattr(loads, name) @ self.motion_transformation for name in matrices}
        )

    @property
    def wind_loads(self) -> np.ndarray:
        """The loads (dofs + channels, 4) per unit of the wind inputs."""
        return self.load_transformation @ self.on_rigid_base.wind_loads

    @property
    def wind_forces(self) -> np.ndarray:
        """The generalised forces (dofs, 4) per unit of the wind inputs."""
        return self.motion_transformation.T @ self.on_rigid_base.wind_forces

    @property
    def pitch_derivative(self) -> np.ndarray:
        """The loads (dofs + channels,) per radian of blade pitch."""
        return self.load_transformation @ self.on_rigid_base.pitch_derivative

    @property
    def periodic(self) -> tuple[np.ndarray, np.ndarray]:
        """Orders and complex amplitudes (orders, dofs + channels) of the periodic loads."""
        orders, amplitudes = self.on_rigid_base.periodic
        return orders, amplitudes @ self.load_transformation.T

    def lag(self, omega: np.ndarray) -> np.ndarray:
        """Return the lag loads (frequencies, dofs + channels, dofs) per unit motion."""
        return self.load_transformation @ self.on_rigid_base.lag(omega) @ self.motion_transformation

    def wind_lag(self, omega: np.ndarray) -> np.ndarray:
        """Return the lag loads (frequencies, dofs + channels, 4) per unit wind input."""
        return self.load_transformation @ self.on_rigid_base.wind_lag(omega)

    def cyclic_pitch_loads(self, omega: np.ndarray) -> np.ndarray:
        """Return the loads (frequencies, dofs + channels, 2) per radian of the cyclic pitch."""
        return self.load_transformation @ self.on_rigid_base.cyclic_pitch_loads(omega)

    def excitation(
        self,
        omega: np.ndarray,
        seas: Sequence[SeaState],
        wind: WindState | None,
        headings: Sequence[float] | None = None,
    ) -> Excitation:
        """Return the spectra of seas and wind, with the wind loads extended to the hull modes."""
        spectra = self.on_rigid_base.excitation(omega, seas, wind, headings)
        if spectra.wind_loads is None:
            return spectra
        return replace(spectra, wind_loads=self.load_transformation @ spectra.wind_loads)

    def in_turbulence(self, wind: WindState, grid: WindGrid) -> TurbineOnHull:
        """Return the turbine with the same linearisation in another turbulent wind."""
        return TurbineOnHull(self.on_rigid_base.in_turbulence(wind, grid), self.base)


class ResidualOnHull(Force, NonlinearForce):
    """A nonlinear force without a linear part on the turbine, whose base moves with the modes."""

    def __init__(self, force: Force, base: TowerBase) -> None:
        """Extend a nonlinear force to the hull modes; it keeps its channels and iteration flags."""
        assert isinstance(force, NonlinearForce)
        self.force = force
        self.name = force.name
        self.names = force.names
        self.weak = force.weak
        self.repeated = force.repeated
        self.dominant = force.dominant
        self.dofs = (*force.dofs, *base.modes)
        # The matrix (dofs, dofs + modes) that adds the hull modes to the motion of the tower base.
        self.motion_transformation = base.transformation(force.dofs)

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the loads (frequencies, dofs + channels) of a motion (frequencies, dofs)."""
        loads = self.force.residual(motion @ self.motion_transformation.T)
        self.instants = self.force.instants
        forces, channels = np.hsplit(loads, [len(self.motion_transformation)])
        return np.hstack([forces @ self.motion_transformation, channels])

    def final_channels(self, motion: np.ndarray) -> dict[str, np.ndarray]:
        """See `NonlinearForce.final_channels`."""
        return self.force.final_channels(motion @ self.motion_transformation.T)

    def change_at(
        self, instants: np.ndarray, position: np.ndarray, velocity: np.ndarray
    ) -> np.ndarray:
        """Return the change (instants, dofs) of the residual; see `NonlinearForce.change_at`."""
        to_base = self.motion_transformation
        return self.force.change_at(instants, position @ to_base.T, velocity @ to_base.T) @ to_base
