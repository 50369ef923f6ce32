"""What the rest of the model knows of a turbine, whether it has blade elements or only matrices.

Theory: docs/theory/turbine.md#aeroelastic-turbine
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Self

import numpy as np

from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.excitation import Excitation, input_spectra
from fowtio_model.environment.sea import SeaState
from fowtio_model.environment.wind import WindState
from fowtio_model.environment.wind_grid import WindGrid
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.structure.channels import (
    TurbineChannels,
    matrix_loads,
    rigid_rotor_kinematics,
)
from fowtio_model.turbine.structure.frame import with_platform
from fowtio_model.turbine.structure.kinematics import RIGID_ROTOR_DOFS, Kinematics
from fowtio_model.turbine.structure.loads import LinearLoads
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure

SWEPT = 0.15
"""Share of σ of the rotor speed that passes before a resonance has built up."""


class LinearTurbine(ABC):
    """A turbine that is linearised on its floater. The defaults are those of constant matrices.

    Its loads have one row for the equation of each degree of freedom, then one for each channel.
    Lag loads are the frequency-dependent part that `loads` and `wind_loads` lack.

    Attributes
    ----------
    condensed : bool
        Whether the equations may hold the flexibility of modes that are no degrees of freedom.
    idling : bool
        Whether the rotor turns freely without a generator torque.
    turbulence : WindState or None
        The turbulent wind whose variation over the rotor the `excitation` resolves.
    speed_levels : tuple of float
        Equally probable deviations of the rotor speed [rad/s].
    """

    condensed = True
    idling: bool = False
    turbulence: WindState | None = None
    speed_levels: tuple[float, ...] = (0.0,)

    @property
    @abstractmethod
    def matrices(self) -> TurbineMatrices:
        """The constant part of the equations, in the platform's frame."""

    @property
    @abstractmethod
    def structure(self) -> TurbineStructure:
        """The structural data, with the yaw angle of the nacelle."""

    @property
    @abstractmethod
    def kinematics(self) -> Kinematics:
        """How its parts move with its degrees of freedom."""

    @property
    @abstractmethod
    def channels(self) -> TurbineChannels:
        """The output channels."""

    @property
    @abstractmethod
    def loads(self) -> LinearLoads:
        """The constant part (dofs + channels, dofs) of all rows."""

    @property
    @abstractmethod
    def wind_loads(self) -> np.ndarray:
        """Loads (dofs + channels, 4) per unit wind input, without lags, at constant signals."""

    @property
    def heel(self) -> np.ndarray:
        """Roll, pitch and yaw (3,) of the platform about which it is linearised [rad]."""
        return np.zeros(3)

    @property
    def has_lag(self) -> bool:
        """Whether `lag` and `wind_lag` differ from zero."""
        return False

    @property
    def rotates(self) -> bool:
        """Whether the rotor is averaged over the azimuth, and has `periodic` loads besides."""
        return False

    @property
    def loads_blades(self) -> bool:
        """Whether the loads follow from the wind at each point of the blades, with its shear."""
        return False

    @property
    def stalls(self) -> bool:
        """Whether the blades of a parked or idling rotor stand in the wind."""
        return False

    @property
    def stalled_share(self) -> float:
        """The share of the time in which gusts give a parked or idling blade negative damping."""
        return 0.0

    def gust_cumulants(self, omega: np.ndarray) -> dict[str, np.ndarray]:
        """Return by channel the third and fourth cumulants (2,) of parked or idling blades.

        They are due to the gusts on a grid of frequencies [rad/s].
        """
        return {}

    @property
    def may_stop(self) -> bool:
        """Whether the torque of an idling rotor changes its sign with the azimuth."""
        return False

    @property
    def lull_induction(self) -> float:
        """Axial induction of an operating rotor in the lulls of the wind; zero if it is unknown."""
        return 0.0

    @property
    def least_damped_blade(self) -> tuple[float, float] | None:
        """Azimuth [rad] and damping ratio of the stalled blade that the azimuth average hides."""
        return None

    @property
    def dofs(self) -> tuple[str, ...]:
        """The degrees of freedom."""
        return self.matrices.dofs

    @property
    def turning_dofs(self) -> tuple[str, ...]:
        """The DOFs of yaw bearing, drivetrain and rotor, which have gyroscopic and lag loads."""
        return tuple(dof for dof in self.dofs if dof not in RIGID_ROTOR_DOFS)

    @property
    def wind_forces(self) -> np.ndarray:
        """The generalised forces (dofs, 4) per unit of the wind inputs."""
        return self.matrices.wind_inputs.T

    @property
    def periodic(self) -> tuple[np.ndarray, np.ndarray]:
        """Orders and complex loads (orders, dofs + channels) over the azimuth of blade 1."""
        return np.zeros(0, int), np.zeros((0, len(self.wind_loads)), complex)

    def lag(self, omega: np.ndarray) -> np.ndarray:
        """Return the lag loads (frequencies, dofs + channels, dofs) per unit motion."""
        return np.zeros((len(omega), *self.loads.mass.shape), complex)

    def wind_lag(self, omega: np.ndarray) -> np.ndarray:
        """Return the lag loads (frequencies, dofs + channels, 4) per unit wind input."""
        return np.zeros((len(omega), *self.wind_loads.shape), complex)

    def wind_at_rotor_speeds(self, omega: np.ndarray, levels: np.ndarray) -> np.ndarray:
        """Return factors (levels, frequencies) on wind spectra at deviations of the rotor speed."""
        return np.ones((len(levels), len(omega)))

    @property
    def pitch_derivative(self) -> np.ndarray:
        """Loads (dofs + channels,) per radian of blade pitch; the matrices need `controls`."""
        assert self.matrices.controls is not None
        force = self.matrices.controls.force
        return np.append(force, self.channels.transfer @ force[:6])

    @property
    def cyclic_pitch_wind(self) -> np.ndarray:
        """The rotor-effective wind speed (2,) [m/s] per radian of cosine and sine pitch."""
        return np.zeros(2)

    def cyclic_pitch_loads(self, omega: np.ndarray) -> np.ndarray:
        """Return the loads (frequencies, dofs + channels, 2) per radian of cosine and sine pitch.

        Only a turbine that `loads_blades` has them; others raise ValueError.
        """
        raise ValueError("constant matrices have no loads of a cyclic blade pitch")

    def excitation(
        self,
        omega: np.ndarray,
        seas: Sequence[SeaState],
        wind: WindState | None,
        headings: Sequence[float] | None = None,
    ) -> Excitation:
        """Return the `input_spectra` of seas and of the turbine's wind at frequencies [rad/s]."""
        return input_spectra(omega, seas, wind, headings=headings, rotor=self.matrices.sampling)

    def in_turbulence(self, wind: WindState, grid: WindGrid) -> Self:
        """Return the turbine with the same linearisation in another turbulent wind."""
        return self


@dataclass(frozen=True, eq=False)
class MatrixTurbine(LinearTurbine):
    """Mounted matrices. Their channels need a structure; see `matrix_loads` for the attributes."""

    turbine: TurbineMatrices
    known_structure: TurbineStructure | None = None
    sections: Sequence[float] = ()
    tower: bool = True
    all_components: bool = False

    __repr__ = brief_repr

    @cached_property
    def matrices(self) -> TurbineMatrices:
        """The given matrices with all six platform motions."""
        return self.turbine.with_dofs(with_platform(self.turbine.dofs))

    @property
    def structure(self) -> TurbineStructure:
        """The structure, which must be known."""
        assert self.known_structure is not None
        return self.known_structure

    @property
    def kinematics(self) -> Kinematics:
        """Those of the structure with a rigid rotor."""
        return rigid_rotor_kinematics(self.matrices, self.structure, self.sections)

    @cached_property
    def _channels_and_loads(self) -> tuple[TurbineChannels, LinearLoads, np.ndarray]:
        """The `channels`, `loads` and `wind_loads`, which are computed together."""
        return matrix_loads(
            self.matrices,
            self.structure,
            self.sections,
            tower=self.tower,
            all_components=self.all_components,
        )

    @property
    def channels(self) -> TurbineChannels:
        """Nacelle accelerations and the loads in the tower."""
        return self._channels_and_loads[0]

    @property
    def loads(self) -> LinearLoads:
        """The matrices, then the channels (dofs + channels, dofs)."""
        return self._channels_and_loads[1]

    @property
    def wind_loads(self) -> np.ndarray:
        """The loads (dofs + channels, 4) per unit of the wind inputs."""
        return self._channels_and_loads[2]
