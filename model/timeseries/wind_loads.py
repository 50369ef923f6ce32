"""The wind of a record as forces: on the turning blades and the tower, and on the controller."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cached_property, reduce

import numpy as np
from numpy.typing import NDArray
from scipy.integrate import cumulative_trapezoid

from model import fourier
from model.dynamics.dofs import Dofs, reindex
from model.dynamics.excitation import WIND_INPUTS, Excitation
from model.dynamics.force import Force, LinearTerms, NonlinearForce
from model.dynamics.periodic_record import FORCE_STEP, PeriodicRecord
from model.environment.wind_field import WindField
from model.turbine.aeroelastic.turbine import AeroelasticTurbine
from model.turbine.control.closed_loop import RotorInWind
from model.turbine.control.forces import RotorFeedback
from model.turbine.control.records import RandomRecords
from model.turbine.control.response import ROTOR_SIGNALS, RotorResponse
from model.turbine.structure.interface import LinearTurbine

WIND_STEP = 0.1  # s at full scale; it resolves the 25th harmonic of the NREL 5 MW rotor


@dataclass(eq=False)
class RecordedWind(Force, NonlinearForce):
    """The periodic loads of the rotor and the loads of the turbulence, with their channels.

    Both follow the azimuth, and so depend weakly on the rotor speed.

    Attributes
    ----------
    given_azimuth : float or (t,) array
        Of blade 1 at time zero, or at the instants `record.time(WIND_STEP)` [rad].
    within : float or None
        Standard deviation of the wind speed within the disk [m/s], if it is known.
    time, azimuth : (t,) array
        Of the last `residual` [s], [rad].
    effective : (f,) complex array
        The rotor-effective wind speed about its mean in the last `residual` [m/s].
    """

    turbine: LinearTurbine
    record: PeriodicRecord
    given_azimuth: NDArray | float
    within: float | None
    name = "turbulent wind"
    weak = True

    def __post_init__(self) -> None:
        self.dofs = self.turbine.dofs
        self.names = self.turbine.channels.names
        self.steps = iter((FORCE_STEP, WIND_STEP))  # the first pass needs only the slow motions
        self.effective = np.zeros(len(self.record.omega), complex)

    def residual(self, motion: NDArray) -> NDArray:
        """Return the rows (f, q + c) of the turbine."""
        self.step = next(self.steps)
        self.time = self.record.time(self.step)
        if isinstance(self.given_azimuth, np.ndarray):
            self.azimuth = np.interp(self.time, self.record.time(WIND_STEP), self.given_azimuth)
        else:
            change = reindex(motion, self.dofs, ("rotor_speed",))[:, 0]
            speed = self.turbine.matrices.rotor_speed + self.record.series(change, self.step)
            self.azimuth = self.given_azimuth + cumulative_trapezoid(speed, self.time, initial=0.0)
        loads = self.turbulent(motion)
        if self.turbine.rotates:
            orders, amplitudes = self.turbine.periodic
            turns = np.exp(1j * np.outer(self.azimuth, orders))
            loads = loads + self.record.amplitudes((turns @ amplitudes).real)
        return loads

    def turbulent(self, motion: NDArray) -> NDArray:
        """Return the rows (f, q + c) of the turbulence alone."""
        return np.zeros((len(motion), len(self.turbine.wind_loads)), complex)


@dataclass(eq=False)
class WindOfInputs(RecordedWind):
    """A wind that is known by the amplitudes `inputs` (f, k) of the wind inputs of `spectra`."""

    spectra: Excitation
    inputs: NDArray

    def turbulent(self, motion: NDArray) -> NDArray:
        """Return the rows (f, q + c) of all inputs."""
        self.effective = self.inputs[:, 0]
        if self.spectra.wind_loads is None:
            return self.inputs @ self.turbine.wind_loads.T
        omega = self.record.omega, self.spectra.omega
        by_input = zip(self.spectra.wind_loads.transpose(2, 0, 1), self.inputs.T, strict=True)
        parts = (fourier.interpolated(*omega, rows) * wind[:, None] for rows, wind in by_input)
        return reduce(np.add, parts)


@dataclass(eq=False)
class WindOfField(RecordedWind):
    """A wind field, which the blade elements and the tower sample where they are.

    Attributes
    ----------
    start : float
        The time of the field that is at the origin at time zero [s].
    shift : (3,) array
        Of the mean position from that at which the turbine was linearised [m].
    on_blades : (f, p) complex array
        The rows of the blades without lags, after a `residual`.
    """

    turbine: AeroelasticTurbine
    field: WindField
    start: float
    shift: NDArray

    def at(self, time: NDArray, position: NDArray) -> NDArray:
        """Return the turbulence (t, ..., 3) in wind axes at global positions (t, ..., 3)."""
        axes = self.turbine.aerodynamic.air.wind.axes
        return self.field.turbulence(time + self.start, (position + self.shift) @ axes)

    def turbulent(self, motion: NDArray) -> NDArray:
        """Return the rows (f, q + c) of the wind at the displaced rotor and tower."""
        turbine, record = self.turbine, self.record
        air, state = turbine.aerodynamic, turbine.state
        displaced = record.series(motion @ turbine.columns[0].T, self.step)

        # The blades are interpolated between the azimuths of the kinematics.
        shares = turbine.kinematics.shares(self.azimuth)
        hub = displaced @ state.widened(state.slope(state.varied.apex)).T
        elements = np.tensordot(shares, air.elements.points.position[0], 1) + hub[:, None, None]
        wind = self.at(self.time, elements)
        at_azimuths = shares.swapaxes(1, 2).astype(np.float32) @ wind.reshape(*wind.shape[:2], -1)
        sums = at_azimuths.reshape(len(wind), -1) @ self._weights / wind.shape[1]

        by_motion = state.widened(state.slope(air.tower_points(state.varied)))
        nodes = air.tower_points(state.pose) + np.tensordot(displaced, by_motion, (1, 2))
        sensitivity = air.tower_sensitivity @ air.air.wind.axes
        tower = np.tensordot(self.at(self.time, nodes), sensitivity, ((1, 2), (0, 2)))

        sums, tower = record.amplitudes(sums), record.amplitudes(tower)
        self.effective = sums[:, 0]
        self.on_blades, lagged = np.split(sums[:, WIND_INPUTS:], [tower.shape[1]], axis=1)
        blade = air.air.aerodynamics.blade
        variance = np.average(wind[..., 0].var(axis=(0, 1)), weights=blade.radius * blade.length)
        self.within = max(variance - (np.abs(self.effective[1:]) ** 2).sum() / 2, 0.0) ** 0.5
        resolved = slice(len(self.time) // 2)
        parts = (
            part[resolved, ..., None] for part in (self.on_blades, lagged, tower, self.effective)
        )
        rows = super().turbulent(motion)
        rows[resolved] = turbine.wind_rows(record.omega[resolved], *parts)[..., 0]
        return rows

    @cached_property
    def _weights(self) -> NDArray:
        """The sums per unit of the wind (a e 3, 4 + p + w) at the azimuths of the kinematics."""
        weights = self.turbine.blade_weights
        return weights.swapaxes(2, 3).reshape(-1, weights.shape[2]).astype(np.float32)


@dataclass(eq=False)
class SimulatedController(Force, NonlinearForce):
    """Rotor and controller, simulated in the wind of a record, less their linear approximation.

    Attributes
    ----------
    linear : RotorResponse
        It remains at the frequencies that the simulation of the rigid rotor does not represent.
    means : (k,) array
        The `ROTOR_SIGNALS` in the static equilibrium.
    """

    rotor: RotorInWind
    linear: RotorResponse
    means: NDArray
    wind: RecordedWind
    dofs: Dofs
    name: str = RotorFeedback.name

    @cached_property
    def linear_part(self) -> LinearTerms:  # type: ignore[override]
        """The response of the signals to the motion."""
        terms = RotorFeedback(self.linear, self.dofs).linearise(np.zeros(0), self.wind.record.grid)
        return LinearTerms(dynamic_stiffness=terms.dynamic_stiffness)

    @cached_property
    def _gains(self) -> tuple[NDArray, NDArray]:
        """The sensors (f, 3, q), and the signals (f, k, 3) per relative wind and feedback."""
        record = self.wind.record
        gains = record.at_harmonics(self.linear.at(record.grid.omega)[..., :3])
        gains[0] = 0.0  # the linear terms do not act on the mean position
        return self.linear.nacelle.sensors(record.omega, self.dofs), gains

    def residual(self, motion: NDArray) -> NDArray:
        """Return the terms (f, q) in the equations of the `ROTOR_SIGNALS`."""
        record, wind = self.wind.record, self.wind.effective[:, None]
        sensors, gains = self._gains
        sensed = sensors @ motion[..., None]
        time = record.time()
        inputs = RandomRecords(step=time[1], count=len(time), waves=np.zeros(0), wind=wind)
        rotor = self._in_wind()
        simulated = rotor.signals(rotor.inputs(inputs, sensed), inputs.step)[..., 0]
        by_motion = (gains @ np.stack([-sensed[:, 2], sensed[:, 0], sensed[:, 1]], axis=1))[..., 0]
        by_wind = gains[..., 0] * wind
        excess = record.amplitudes(simulated - self.means) - by_motion - by_wind
        signals = by_wind + self.linear.simulated_share(record.omega)[:, None] * excess
        return reindex(signals, ROTOR_SIGNALS, self.dofs)

    def _in_wind(self) -> RotorInWind:
        """Return the rotor with the wind within its disk; it keeps its tables while that stays."""
        if self.wind.within is not None and self.wind.within != self.rotor.within:
            self.rotor = replace(self.rotor, within=self.wind.within)
        return self.rotor
