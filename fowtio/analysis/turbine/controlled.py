"""The operating turbine with its controller."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.analysis.model import Model
from fowtio.analysis.turbine.point import ControlledPoint, TurbinePoint
from fowtio.analysis.turbine.scheduled import scheduled_turbine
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
from model.dynamics.excitation import EffectiveWind, Excitation
from model.dynamics.settings import Settings
from model.environment.rotor_wind import RotorSensitivity, rotor_sensitivity, rotor_spectra
from model.environment.wind import WindState, standard_deviation
from model.linearisation.rotor import performance_through
from model.rotor.closed_loop import (
    Floater,
    Records,
    RotorInWind,
    RotorStatistics,
    linear_rotor,
    random_records,
    rotor_statistics,
    rotors_at_rest,
    signal_deviations,
    solve_controlled,
)
from model.rotor.controller import RotorController
from model.rotor.linear_controller import RotorSchedule
from model.rotor.response import ROTOR_SIGNALS, NacelleMotion, RotorResponse, turbine_with_signals
from model.rotor.simulation import ControlledRotor
from model.structure.turbine import TurbineMatrices
from model.system.assemble import MeanPosition, System
from model.system.response import Response, solve

_STEP, _DURATION = 0.5, 600.0  # of the simulations [s]
_RECORDS = 240  # simulated together, at least _FEWEST for each operating point
_FEWEST, _MOST = 16, 80
_TOLERANCE = 1e-2  # of the floater's drag coefficients, as in tables of states
_PASSES = 2  # simulations on the moving floater: a third changes loads by less than 0.5 %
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
    """

    table: RotorTable | None = None
    loads: str = "blades"
    linearised: tuple[RotorDerivatives, ...] = ()
    inflow: DynamicInflow | None = None
    gear_ratio: float = 1.0
    generator_inertia: float = 0.0

    uses_controller = True
    wind_speeds = ()
    __repr__ = brief_repr

    def __post_init__(self) -> None:
        if self.loads not in ("blades", "table"):
            raise ValueError(f"loads is {self.loads!r}, expected blades or table")

    def covers(self, operation: Operation) -> bool:
        """Return whether the turbine operates in wind."""
        return operation.wind_speed > 0 and operation.parked is None

    def at(
        self, model: Model, operations: Sequence[Operation], settings: Settings
    ) -> list[TurbinePoint]:
        """Return the turbine in each operating condition."""
        if isinstance(model.controller, RotorSchedule):
            inertia = self.generator_inertia * self.gear_ratio**2
            points = [
                scheduled_turbine(
                    model, model.controller, self._performance(model, speed), inertia, speed
                )
                for speed in (operation.wind_speed for operation in operations)
            ]
        else:
            winds = [
                (o.wind_speed, turbulent_wind(o, model.structure, model.options))
                for o in operations
            ]
            points = [
                TurbinePoint(matrices=point.turbine, notes=(point.note,), controlled=point)
                for point in controlled_turbines(model, self.rotor(model), model.tower_modes, winds)
            ]
        tower = model.aerodynamics and model.aerodynamics.tower
        if tower is None or self.linearised:  # the thrust of linearisations includes tower drag
            return points
        return [
            replace(
                p, matrices=with_tower_drag(p.matrices, model.structure, tower, model.air_density)
            )
            for p in points
        ]

    def rotor(self, model: Model) -> ControlledRotor:
        """Return rotor, drivetrain and controller for a closed-loop simulation."""
        if not isinstance(model.controller, RotorController):
            raise ModelError("a ControlledTurbine needs a controller; set Model.controller")
        return ControlledRotor(
            performance=self._performance(model),
            inertia=spinning_inertia(model.structure) + self.generator_inertia * self.gear_ratio**2,
            controller=model.controller,
            gear_ratio=self.gear_ratio,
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


def controlled_turbines(
    model: Model,
    rotor: ControlledRotor,
    modes: Sequence[str],
    winds: Sequence[tuple[float, WindState | None]],
) -> list[ControlledPoint]:
    """Turbines at operating points with their controller.

    Parameters
    ----------
    modes : sequence of str
        Tower modes.
    winds : sequence of (float, WindState or None)
        Mean wind speeds [m/s] with their turbulence, None in steady wind.

    Raises
    ------
    ModelError
        The rotor table does not reach an operating point.
    """
    count = sum(wind is not None for _, wind in winds)
    turbulent = [_rotor_in_wind(model, rotor, speed, wind, count) for speed, wind in winds if wind]
    at_rest = rotors_at_rest(rotor, turbulent) if turbulent else []
    simulated = iter(zip(turbulent, at_rest, strict=True))
    out = []
    for speed, wind in winds:
        if wind is None:
            within, varying, (means, response) = 0.0, 0.0, linear_rotor(rotor, speed, _OMEGA)
        else:
            place, (signals, response) = next(simulated)
            within, means = place.within, signals.mean(axis=(1, 2))
            varying = float(signals[ROTOR_SIGNALS.index("rotor_speed")].std())
        turbine, nacelle, note = _turbine_with_means(model, rotor, modes, speed, means)
        response = replace(response, nacelle=nacelle)
        out.append(
            ControlledPoint(
                turbine=turbine,
                rotor=rotor,
                response=response,
                within=within,
                speed_std=varying,
                note=note,
            )
        )
    return out


def _turbine_with_means(
    model: Model, rotor: ControlledRotor, modes: Sequence[str], speed: float, means: np.ndarray
) -> tuple[TurbineMatrices, NacelleMotion, str]:
    """Turbine about the mean values (k) of its signals, and a note."""
    mean = dict(zip(ROTOR_SIGNALS, means, strict=True))
    try:
        point = rotor_derivatives(
            rotor.performance, speed, mean["rotor_speed"], mean["blade_pitch"]
        )
    except ValueError as error:
        raise OperatingPointError(rotor.performance.source, speed, error) from None
    torque = mean["generator_torque"] * rotor.gear_ratio
    point = replace(point, thrust=mean["rotor_thrust"], torque=torque)
    structure = model.structure
    turbine, nacelle = turbine_with_signals(
        structure,
        modes,
        point,
        means,
        rotor.gear_ratio,
        flap=model.flap_mode,
        sampling=_wind_sensitivity(model, point),
    )
    note = (
        f"turbine at {speed:g} m/s with the deck's controller (thrust and torque from "
        f"{Path(rotor.performance.source).name}"
        f"{', wake with a delay' if rotor.inflow else ''}): on average "
        f"{mean['rotor_speed'] * 30 / np.pi:.2f} rpm, pitch {np.degrees(mean['blade_pitch']):.2f} "
        f"deg, {mean['generator_power'] / 1e6:.3g} MW"
    )
    return turbine, nacelle, note


def _wind_sensitivity(model: Model, point: RotorDerivatives) -> RotorSensitivity | None:
    """Share of each radius in the thrust's change with the wind, None without AeroDyn's files."""
    if model.aerodynamics is None:
        return None
    return wind_sensitivity(
        model.aerodynamics.blade_elements(model.rotor),
        wind_speed=point.wind_speed,
        rotor_speed=point.rotor_speed,
        pitch=point.pitch,
        air_density=model.air_density,
    )


def _rotor_in_wind(
    model: Model, rotor: ControlledRotor, speed: float, wind: WindState, points: int
) -> RotorInWind:
    """Records of the turbulence over the rotor."""
    blades, torque = model.structure.rotor, rotor.controller.torque
    turning = torque.tip_speed_ratio * speed / rotor.performance.radius or torque.rated_speed
    turning = float(np.clip(turning, torque.minimum_speed, torque.rated_speed))
    sampling = rotor_sensitivity(blades.diameter, blades.blades, turning, speed)
    gusts, lateral, gradients = rotor_spectra(wind, sampling, _OMEGA)
    spectra = Excitation(
        omega=_OMEGA,
        heading=np.zeros(0),
        wave_spectrum=np.zeros((0, len(_OMEGA))),
        wind_spectrum=gusts,
        lateral_spectrum=lateral,
        gradient_spectrum=gradients,
    )
    within = np.sqrt(max(standard_deviation(wind) ** 2 - np.trapezoid(gusts, _OMEGA), 0.0))
    return RotorInWind(speed=speed, within=float(within), records=_records(spectra, points))


def _records(spectra: Excitation, points: int) -> Records:
    """Records of one of several operating points."""
    cases = 2 * round(min(max(_RECORDS / points, _FEWEST), _MOST) / 2)
    return random_records(spectra, cases=cases, duration=_DURATION, step=_STEP)


@dataclass(frozen=True, eq=False, kw_only=True)
class ClosedLoopRotor:
    """A rotor with its controller on a moving floater.

    Attributes
    ----------
    signals : RotorStatistics
        In a typical sea.
    std : (k,) array
        Standard deviations of `ROTOR_SIGNALS` in that sea, from the response.
    effective_wind : EffectiveWind
        In that sea.
    """

    response: RotorResponse
    signals: RotorStatistics
    std: np.ndarray
    effective_wind: EffectiveWind

    def statistics(self, response: Response) -> RotorStatistics:
        """Statistics of the rotor in other seas: those of the typical one in proportion."""
        ratio = signal_deviations(response) / np.maximum(self.std, 1e-12)
        mean = np.broadcast_to(self.signals.mean, ratio.shape)
        return replace(
            self.signals,
            mean=mean,
            std=ratio * self.signals.std,
            lowest=mean + ratio * (self.signals.lowest - self.signals.mean),
            highest=mean + ratio * (self.signals.highest - self.signals.mean),
        )


def closed_loop_rotors(
    places: Sequence[tuple[ControlledPoint, System, MeanPosition, Excitation]], low_frequency: str
) -> list[ClosedLoopRotor]:
    """Rotors on their floaters, all simulated together.

    Parameters
    ----------
    places : sequence of (ControlledPoint, System, MeanPosition, Excitation)
        The last are the spectra of a typical state.
    low_frequency : str
        See `prepare`.
    """
    winds, floaters = [], []
    for controlled, system, mean, drive in places:

        def solve_with(rotor, system=system, mean=mean, drive=drive) -> Response:
            return solve(replace(system, rotor=rotor), mean, drive, Settings(tolerance=_TOLERANCE))

        speed = controlled.turbine.wind_speed
        speed *= system.rotor.nacelle.facing(system.dofs, mean.offset)
        winds.append(
            RotorInWind(speed=speed, within=controlled.within, records=_records(drive, len(places)))
        )
        floaters.append(Floater(solve_with=solve_with, start=system.rotor))
    found = solve_controlled(places[0][0].rotor, winds, floaters, limit=_PASSES)
    return [
        ClosedLoopRotor(
            response=item.rotor,
            signals=rotor_statistics(item.signals, wind.records),
            std=signal_deviations(item.response),
            effective_wind=item.effective_wind,
        )
        for item, wind in zip(found, winds, strict=True)
    ]
