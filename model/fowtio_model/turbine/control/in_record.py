"""The wind of a record as forces, and the controller that is simulated in it.

Theory: docs/theory/turbine.md#coupling-with-the-floater
"""

from __future__ import annotations

from abc import abstractmethod
from dataclasses import dataclass, replace
from functools import reduce

import numpy as np
import scipy

from fowtio_model import fourier
from fowtio_model.dynamics.dofs import Dofs, reindex
from fowtio_model.dynamics.excitation import Excitation
from fowtio_model.dynamics.force import Force, LinearTerms, NonlinearForce
from fowtio_model.dynamics.periodic_record import FORCE_STEP, PeriodicRecord
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.control.closed_loop import RotorInWind
from fowtio_model.turbine.control.forces import RotorFeedback
from fowtio_model.turbine.control.records import RandomRecords
from fowtio_model.turbine.control.response import (
    ROTOR_SIGNALS,
    TO_RELATIVE_WIND,
    TO_WIND,
    RotorResponse,
)
from fowtio_model.turbine.structure.interface import LinearTurbine

WIND_STEP = 0.1  # s at full scale; it resolves the 25th harmonic of the NREL 5 MW rotor
WIND_CORRECTION = "wind_correction"
"""An unknown of a record: what the simulated rotor gets beyond the effective wind [m/s]."""


class RecordedWind(Force, NonlinearForce):
    """The periodic loads of the rotor and the loads of the turbulence, with their channels.

    Both follow the azimuth, and so depend weakly on the rotor speed.

    Attributes
    ----------
    given_azimuth : float or (times,) array
        Azimuth of blade 1 at time zero, or at the instants `record.time(WIND_STEP)` [rad].
    disk_wind_std : float or None
        Standard deviation of the wind speed within the disk [m/s], if it is known.
    time, azimuth : (times,) array
        The instants [s] and azimuths [rad] at which `residual` was last evaluated.
    effective : (harmonics,) complex array
        The rotor-effective wind speed about its mean in the last `residual` [m/s].
    """

    name = "turbulent wind"
    weak = True
    disk_wind_std: float | None = None

    def __init__(
        self, turbine: LinearTurbine, record: PeriodicRecord, azimuth: np.ndarray | float
    ) -> None:
        """Prepare the wind loads; `azimuth` [rad] is that of blade 1 at time zero, or a series."""
        self.turbine = turbine
        self.record = record
        self.given_azimuth = azimuth
        self.dofs = turbine.dofs
        self.names = turbine.channels.names
        # The first call of `residual` needs only the slow motions, and takes this coarse time step.
        # Later calls find the iterator empty, and take the finer `WIND_STEP`.
        self.steps = iter((FORCE_STEP,))
        # The Fourier amplitudes of the rotor-effective wind speed, which `residual` updates.
        self.effective = np.zeros(len(record.omega), complex)

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the Fourier amplitudes (harmonics, dofs + channels) of the wind loads.

        `motion` (harmonics, dofs) includes the rotor speed, from which the azimuth follows.
        """
        # `steps` yields one coarse time step, for the first pass of the iteration.
        self.step = next(self.steps, WIND_STEP)
        self.time = self.record.time(self.step)
        self.azimuth = self._azimuth(motion)

        loads = self.turbulent(motion)
        if self.turbine.rotates:
            # The periodic loads are a Fourier series in the azimuth ψ: Re Σ a_n exp(i n ψ).
            orders, amplitudes = self.turbine.periodic
            phasors = np.exp(1j * np.outer(self.azimuth, orders))
            loads = loads + self.record.amplitudes((phasors @ amplitudes).real)
        return loads

    def _azimuth(self, motion: np.ndarray) -> np.ndarray:
        """Return the azimuth (times,) [rad]: the given series, or else the integrated speed."""
        if isinstance(self.given_azimuth, np.ndarray):
            return np.interp(self.time, self.record.time(WIND_STEP), self.given_azimuth)
        variation = reindex(motion, self.dofs, ("rotor_speed",))[:, 0]
        speed = self.turbine.matrices.rotor_speed + self.record.series(variation, self.step)
        return self.given_azimuth + scipy.integrate.cumulative_trapezoid(
            speed, self.time, initial=0.0
        )

    @abstractmethod
    def turbulent(self, motion: np.ndarray) -> np.ndarray:
        """Return the loads (harmonics, dofs + channels) of the turbulence alone."""


class WindOfInputs(RecordedWind):
    """A wind that is given by the amplitudes (harmonics, inputs) of the inputs of `spectra`."""

    def __init__(
        self,
        turbine: LinearTurbine,
        record: PeriodicRecord,
        azimuth: np.ndarray | float,
        disk_wind_std: float | None,
        spectra: Excitation,
        inputs: np.ndarray,
    ) -> None:
        """Store the Fourier amplitudes `inputs` (harmonics, inputs) of the wind of `spectra`.

        `azimuth` is that of blade 1 [rad], at time zero or as a time series. `disk_wind_std` is the
        standard deviation of the wind speed within the rotor disk [m/s], if it is known.
        """
        super().__init__(turbine, record, azimuth)
        self.disk_wind_std = disk_wind_std
        self.spectra = spectra
        self.inputs = inputs

    def turbulent(self, motion: np.ndarray) -> np.ndarray:
        """Return the loads (harmonics, dofs + channels), summed over the wind inputs.

        This wind does not depend on the `motion`. The call also sets `self.effective`, the wind
        speed for the simulation of the controller.
        """
        self.effective = self.inputs[:, 0]  # the first input is the rotor-effective wind speed
        if self.spectra.wind_loads is None:  # the loads do not depend on the frequency
            return self.inputs @ self.turbine.wind_loads.T

        harmonics = self.record.omega
        loads_per_input = self.spectra.wind_loads.transpose(2, 0, 1)
        parts = (
            fourier.interpolated(harmonics, self.spectra.omega, loads) * amplitudes[:, None]
            for loads, amplitudes in zip(loads_per_input, self.inputs.T, strict=True)
        )
        return reduce(np.add, parts)


@dataclass(frozen=True, eq=False)
class SimulatedController(Force, NonlinearForce):
    """Rotor and controller, simulated in the wind of a record, less their linear approximation.

    Attributes
    ----------
    linear : RotorResponse
        It remains at the frequencies that the simulation of the rigid rotor does not represent.
    means : (signals,) array
        The `ROTOR_SIGNALS` in the static equilibrium.
    """

    rotor: RotorInWind
    linear: RotorResponse
    means: np.ndarray
    wind: RecordedWind
    dofs: Dofs
    name: str = RotorFeedback.name

    @cached_property
    def linear_part(self) -> LinearTerms:
        """The response of the signals to the motion."""
        terms = RotorFeedback(self.linear, self.dofs).linearise(np.zeros(0), self.wind.record.grid)
        # The equation of the correction sets it equal to what the blades give.
        unit = np.diag([float(dof == WIND_CORRECTION) for dof in self.dofs])
        return LinearTerms(stiffness=unit, dynamic_stiffness=terms.dynamic_stiffness)

    @cached_property
    def _gains(self) -> tuple[np.ndarray, np.ndarray]:
        """The nacelle's sensors (harmonics, 3, dofs) and the linear gains (harmonics, signals, 3).

        The sensors give nacelle velocity, nacelle pitch rate and blade velocity per unit motion.
        The gains are the `ROTOR_SIGNALS` per unit of relative wind, nacelle velocity and pitch
        rate.
        """
        record = self.wind.record
        gains = record.at_harmonics(self.linear.at(record.grid.omega)[..., :TO_WIND])
        gains[0] = 0.0  # the linear terms do not act on the mean position
        return self.linear.nacelle.sensors(record.omega, self.dofs), gains

    def residual(self, motion: np.ndarray) -> np.ndarray:
        """Return the rotor signals (speed, pitch, ...) less their linear response to the motion.

        The solver already has that response in `linear_part`. What remains is the linear response
        to the wind, plus the excess of the nonlinear simulation over the linear model. The motion
        and the result are Fourier amplitudes (harmonics, dofs).
        """
        record = self.wind.record
        # The correction is the wind that gives the simulated rigid rotor the torque of the blades.
        wind = self.wind.effective[:, None] + reindex(motion, self.dofs, (WIND_CORRECTION,))
        sensors, gains = self._gains
        sensed = sensors @ motion[..., None]  # nacelle velocity, pitch rate and blade velocity

        # The nonlinear rotor, in a batch of one record.
        time = record.time()
        batch = RandomRecords(step=time[1], count=len(time), waves=np.zeros(0), wind=wind)
        rotor = self.rotor
        if self.wind.disk_wind_std is not None:
            rotor = replace(rotor, disk_wind_std=self.wind.disk_wind_std)
        simulated = rotor.signals(rotor.inputs(batch, sensed), batch.step)[..., 0]

        # The linear rotor, in which the velocity of the blades reduces the relative wind.
        velocity, pitch_rate, blade_velocity = sensed.swapaxes(0, 1)
        from_motion = (gains @ np.stack([-blade_velocity, velocity, pitch_rate], axis=1))[..., 0]
        from_wind = gains[..., TO_RELATIVE_WIND] * wind

        # The linear model remains at the frequencies that the simulation does not represent.
        excess = record.amplitudes(simulated - self.means) - from_motion - from_wind
        signals = from_wind + self.linear.simulated_share(record.omega)[:, None] * excess
        return reindex(signals, ROTOR_SIGNALS, self.dofs)
