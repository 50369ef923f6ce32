"""The operating turbine with its controller."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

import numpy as np

from fowtio.analysis.model import Model
from fowtio.analysis.turbine.scheduled import scheduled_turbine
from fowtio.analysis.turbine_point import ControlledPoint, TurbinePoint
from fowtio.analysis.wind import turbulent_wind
from fowtio.errors import ModelError, OperatingPointError
from fowtio.formats.openfast.rotor_table import RotorTable
from fowtio.study.load_cases import Operation
from model.aero.blade_element import wind_sensitivity
from model.aero.dynamic_inflow import DynamicInflow
from model.aero.parked import with_tower_drag
from model.aero.performance import (
    RotorDerivatives,
    RotorPerformance,
    rotor_derivatives,
    rotor_performance,
    spinning_inertia,
)
from model.describe import brief_repr
from model.dynamics.excitation import Excitation
from model.dynamics.settings import Settings
from model.environment.rotor_wind import RotorSensitivity, rotor_sensitivity, rotor_spectra
from model.environment.wind import WindState, standard_deviation
from model.linearisation.rotor import performance_through
from model.rotor.closed_loop import (
    RotorInWind,
    identify,
    linear_rotor,
    rotor_statistics,
    sample_at_rest,
)
from model.rotor.controller import RotorController
from model.rotor.linear_controller import RotorSchedule
from model.rotor.records import random_records
from model.rotor.response import ROTOR_SIGNALS, NacelleMotion, RotorResponse, turbine_with_signals
from model.rotor.simulation import ControlledRotor
from model.structure.turbine import TurbineMatrices
from model.values import fingerprint

_OMEGA = 2 * np.pi * np.geomspace(3e-4, 2.0, 400)


@dataclass(frozen=True, eq=False, kw_only=True)
class ControlledTurbine:
    """The operating turbine from its rotor performance and the controller of the model.

    Attributes
    ----------
    table : RotorTable or None
        Rotor performance table. The wind speed estimator of the controller uses it.
    loads : {"blades", "table"}
        Source of thrust and torque if there are both aerodynamic data and a table.
    linearised : tuple of RotorDerivatives
        Operating points to which thrust and torque are fitted.
    inflow : DynamicInflow or None
        None for an equilibrium wake.
    gear_ratio : float
        Generator speed over rotor speed.
    generator_inertia : float
        About the high-speed shaft [kg m²].
    gearbox_efficiency : float
        Generator shaft power over rotor shaft power, in closed loop.
    control_step : float
        Time step of the controller, on which the gain of its Kalman filter depends [s].
    """

    table: RotorTable | None = None
    loads: str = "blades"
    linearised: tuple[RotorDerivatives, ...] = ()
    inflow: DynamicInflow | None = None
    gear_ratio: float = 1.0
    generator_inertia: float = 0.0
    gearbox_efficiency: float = 1.0
    control_step: float = ControlledRotor.control_step

    uses_controller = True
    wind_speeds = ()
    __repr__ = brief_repr

    def __post_init__(self) -> None:
        if self.loads not in ("blades", "table"):
            raise ValueError(f"loads is {self.loads!r}, expected blades or table")
        if not 0 < self.gearbox_efficiency <= 1:
            raise ModelError(
                f"the gearbox efficiency (GBoxEff) is {self.gearbox_efficiency:.0%}, "
                "expected above 0 and up to 100%"
            )

    def covers(self, operation: Operation) -> bool:
        """Return whether the turbine operates in wind."""
        return operation.wind_speed > 0 and operation.parked is None

    def at(self, model: Model, operation: Operation, settings: Settings) -> TurbinePoint:
        """Return the turbine in an operating condition that this model covers."""
        if not isinstance(model.controller, RotorSchedule):
            point = _closed_loop_point(
                model, self.rotor(model), operation, settings, self._fixed_hub
            )
        elif self.inflow or model.flap_mode:
            raise ModelError(
                "dynamic inflow and flap_mode need a RotorController; set them to None"
            )
        else:
            speed, inertia = operation.wind_speed, self.generator_inertia * self.gear_ratio**2
            performance = self._performance(model, speed)
            point = scheduled_turbine(model, model.controller, performance, inertia, speed)
        tower = model.aerodynamics.tower if model.aerodynamics else None
        if tower is None:
            return point
        matrices = with_tower_drag(point.matrices, model.structure, tower, model.air_density)
        return replace(point, matrices=matrices)

    @cached_property
    def _fixed_hub(self) -> _FixedHubCache:
        return _FixedHubCache()

    def rotor(self, model: Model) -> ControlledRotor:
        """Return rotor, drivetrain and controller for a closed-loop simulation."""
        if not isinstance(model.controller, RotorController):
            raise ModelError("a ControlledTurbine needs a controller; set Model.controller")
        return ControlledRotor(
            performance=self._performance(model),
            inertia=spinning_inertia(model.structure) + self.generator_inertia * self.gear_ratio**2,
            controller=model.controller,
            gear_ratio=self.gear_ratio,
            gearbox_efficiency=self.gearbox_efficiency,
            control_step=self.control_step,
            known=self._from_table(model),
            inflow=self.inflow,
        )

    def _from_table(self, model: Model, speed: float | None = None) -> RotorPerformance | None:
        if self.table is None:
            return None
        return rotor_performance(self.table, model.rotor.diameter / 2, model.air_density, speed)

    def _performance(self, model: Model, speed: float | None = None) -> RotorPerformance:
        performance = self._from_table(model, speed)
        if model.aerodynamics is not None and (self.loads == "blades" or performance is None):
            performance = model.aerodynamics.performance(model.rotor, model.air_density)
        if performance is None:
            raise ModelError("the operating rotor needs AeroDyn's blade data or a rotor table")
        return performance_through(performance, self.linearised) if self.linearised else performance


class _FixedHubCache:
    """Simulations with the hub at rest, which do not depend on floater, moorings or tower."""

    _SIZE = 128  # wind conditions; a table of design load cases has about 50

    def __init__(self) -> None:
        self._known: dict[bytes, tuple[RotorResponse, np.ndarray, np.ndarray, np.ndarray]] = {}

    def simulate(
        self, in_wind: RotorInWind, spectra: Excitation, settings: Settings
    ) -> tuple[RotorResponse, np.ndarray, np.ndarray, np.ndarray]:
        """Return the response, and the means, standard deviations and mean errors of signals."""
        key = fingerprint(in_wind, spectra, settings)
        if key in self._known:
            return self._known[key]
        groups = random_records(
            spectra, settings.realisations, settings.seed, in_wind.rotor.time_scale
        )
        samples = [sample_at_rest(in_wind, records) for records in groups]
        signals, response = rotor_statistics(samples), identify(samples)
        means, std = signals.mean, signals.std
        errors = np.array([s.mean - means for s in samples]) / np.sqrt(len(samples) - 1)
        if len(self._known) >= self._SIZE:
            del self._known[next(iter(self._known))]
        self._known[key] = response, means, std, errors
        return self._known[key]


def _closed_loop_point(
    model: Model,
    rotor: ControlledRotor,
    operation: Operation,
    settings: Settings,
    cache: _FixedHubCache,
) -> TurbinePoint:
    """Return the turbine about the means of a simulation with the hub at rest."""
    speed, wind = operation.wind_speed, turbulent_wind(operation, model.structure, model.options)
    if wind is None or not standard_deviation(wind):
        means, response = linear_rotor(rotor, speed, _OMEGA / rotor.time_scale)
        within, wind_std, std, errors = 0.0, 0.0, np.zeros_like(means), np.zeros((1, len(means)))
    else:
        spectra = _rotor_turbulence(model, rotor, speed, wind)
        wind_std = float(np.sqrt(np.trapezoid(spectra.wind_spectrum, spectra.omega)))
        within = np.sqrt(max(standard_deviation(wind) ** 2 - wind_std**2, 0.0))
        in_wind = RotorInWind(rotor=rotor, speed=speed, within=within)
        response, means, std, errors = cache.simulate(in_wind, spectra, settings)
    turbine, nacelle, note = _turbine_with_means(model, rotor, model.tower_modes, speed, means)
    point = ControlledPoint(
        turbine=turbine,
        rotor=rotor,
        response=replace(response, nacelle=nacelle),
        within=within,
        wind_std=wind_std,
        speed_std=float(std[ROTOR_SIGNALS.index("rotor_speed")]),
        mean_errors=errors,
        note=note,
    )
    return TurbinePoint(matrices=turbine, notes=(note,), controlled=point)


def _turbine_with_means(
    model: Model, rotor: ControlledRotor, modes: Sequence[str], speed: float, means: np.ndarray
) -> tuple[TurbineMatrices, NacelleMotion, str]:
    """Turbine about the mean values (k) of its signals, and a note."""
    if not np.isfinite(means).all():
        raise ModelError(
            f"the closed-loop simulation diverges at {speed:g} m/s. Check the controller gains; "
            "as in ROSCO, those of the pitch loop are negative."
        )
    mean = dict(zip(ROTOR_SIGNALS, means, strict=True))
    try:
        point = rotor_derivatives(
            rotor.performance, speed, mean["rotor_speed"], mean["blade_pitch"]
        )
    except ValueError as error:
        raise OperatingPointError(rotor.performance.source, speed, error) from None
    torque = mean["generator_torque"] * rotor.torque_ratio
    point = replace(point, thrust=mean["rotor_thrust"], torque=torque)
    structure = model.structure
    turbine, nacelle = turbine_with_signals(
        structure,
        modes,
        point,
        means,
        rotor.torque_ratio,
        flap=model.flap_mode,
        sampling=_wind_sensitivity(model, point),
    )
    note = (
        f"turbine at {speed:g} m/s with the deck's controller (thrust and torque from "
        f"{Path(rotor.performance.source).name}"
        f"{', dynamic inflow' if rotor.inflow else ''})"
    )
    return turbine, nacelle, note


def _wind_sensitivity(model: Model, point: RotorDerivatives) -> RotorSensitivity | None:
    """Weight of each radius in the thrust's change with the wind, None without AeroDyn's files."""
    if model.aerodynamics is None:
        return None
    return wind_sensitivity(
        model.aerodynamics.blade_elements(model.rotor),
        wind_speed=point.wind_speed,
        rotor_speed=point.rotor_speed,
        pitch=point.pitch,
        air_density=model.air_density,
    )


def _rotor_turbulence(
    model: Model, rotor: ControlledRotor, speed: float, wind: WindState
) -> Excitation:
    """Return the rotor-effective wind spectra at the nominal rotor speed."""
    blades, torque = model.structure.rotor, rotor.controller.torque
    turning = torque.tip_speed_ratio * speed / rotor.performance.radius or torque.rated_speed
    turning = float(np.clip(turning, torque.minimum_speed, torque.rated_speed))
    sampling = rotor_sensitivity(blades.diameter, blades.blades, turning, speed)
    omega = _OMEGA / rotor.time_scale
    axial, lateral, gradients = rotor_spectra(wind, sampling, omega)
    return Excitation(
        omega=omega,
        heading=np.zeros(0),
        wave_spectrum=np.zeros((0, len(omega))),
        wind_spectrum=axial,
        lateral_spectrum=lateral,
        gradient_spectrum=gradients,
    )
