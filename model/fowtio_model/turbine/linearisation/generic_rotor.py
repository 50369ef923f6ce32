"""A generic rotor whose loads are fitted to linearisations and to a rotor performance table.

Thrust and torque, and their derivatives, determine the product of chord and lift slope and the
direction of zero lift along the blade. The same two properties decide how attached flow loads the
blade in turbulence, in shear and in a yaw error. What the loads leave open keeps its usual value.

The fit evaluates a rigid, upright rotor in uniform wind, which is fast. The aeroelastic turbine of
the analysis is heeled and bent, and stands in shear and before a tower. The difference between
the loads of both is therefore measured before each round of the fit, and added during that round.

Theory: docs/theory/turbine.md#the-generic-rotor
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

import numpy as np
import scipy

from fowtio_model.conventions import freeze
from fowtio_model.environment.wind import MeanWind
from fowtio_model.reuse import cached_property
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics
from fowtio_model.turbine.aero.blade_element import rotor_loads
from fowtio_model.turbine.aero.dynamic_inflow import DynamicInflow
from fowtio_model.turbine.aero.generic_blade import USUAL_TOWER_DRAG, Shape, generic_aerodynamics
from fowtio_model.turbine.aero.performance import RotorPerformance
from fowtio_model.turbine.aeroelastic.aerodynamics import AerodynamicLoads, Airflow
from fowtio_model.turbine.aeroelastic.turbine import rotor_azimuths
from fowtio_model.turbine.structure.kinematics import (
    COORDINATES,
    GENERATOR,
    PITCH,
    THRUST_ROW,
    TORQUE_ROW,
    Kinematics,
)
from fowtio_model.turbine.structure.loads import MeanState
from fowtio_model.turbine.structure.turbine import TurbineStructure

THRUST, SHAFT_TORQUE, SURGE_FORCE = range(3)
"""The rows of `LinearisedLoads.loads`."""
MEAN, PER_WIND, PER_PITCH, PER_SPEED = range(4)
"""Its columns."""

# The errors that count as one in the fit, relative to the `_scales` of the loads. A mean load sets
# the mean position. A derivative has the rounding and the finite steps of the linearisation.
_TOLERANCES = np.array([0.005, 0.007, 0.007, 0.015])
_TABLE_TOLERANCE = 0.03  # another program has made the table, often for a rigid rotor in shear
_TOWER_DRAG_SCATTER = 0.4
_NO_TOWER_DRAG = 0.2  # a smaller coefficient is the residual of files without that drag
_LARGEST_DEVIATION = 4.0  # of a `Shape` parameter
_PITCH_SCATTER = np.radians(10.0)  # of the first estimate of a pitch that the files do not state
_RELATIVE_STEP, _PITCH_STEP = 0.02, 0.01  # of wind and rotor speed [-], and of the pitch [rad]
_ROUNDS, _STEPS = 3, 4  # corrections by the aeroelastic turbine, and steps of the fit after each
_PREBEND, _TOWER = Shape._fields.index("prebend"), len(Shape._fields)  # among the parameters


@dataclass(frozen=True, eq=False, kw_only=True)
class LinearisedLoads:
    """The aerodynamic loads of a turbine at the operating point of a linearisation.

    Attributes
    ----------
    wind_speed, shear : float
        The wind at the hub [m/s], and the exponent of its power law.
    rotor_speed, pitch : float
        [rad/s], [rad]. The blade pitch is NaN if it is unknown.
    position : mapping
        The displacement in each linearised degree of freedom [m, rad].
    loads : (3, 4) array
        The rows are the rotor's `THRUST` [N] and `SHAFT_TORQUE` [N m], and the `SURGE_FORCE` of the
        wind on rotor and tower [N]. The columns are the `MEAN`, and the derivatives with respect to
        wind speed, blade pitch and rotor speed at a constant deflection. Unknown values are NaN.
    """

    wind_speed: float
    rotor_speed: float
    pitch: float
    shear: float
    position: Mapping[str, float]
    loads: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, loads=(3, 4))


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorFit:
    """A generic rotor, and how well it has the loads to which it was fitted.

    Attributes
    ----------
    pitches : (points,) array
        The blade pitch of each linearisation, as it was stated or fitted [rad].
    frozen_wake : bool
        Whether a frozen wake explains the derivatives better than a wake in equilibrium.
    errors : (points, 3, 4) array
        The relative errors of the `LinearisedLoads.loads`; NaN where these are unknown.
    table_errors : (2, entries) array
        The relative errors of thrust and torque in the operating range of the rotor table.
    """

    aerodynamics: Aerodynamics
    pitches: np.ndarray
    frozen_wake: bool
    errors: np.ndarray
    table_errors: np.ndarray


def fitted_rotor(
    structure: TurbineStructure,
    points: Sequence[LinearisedLoads],
    table: RotorPerformance | None,
    air_density: float,
) -> RotorFit:
    """Return the generic rotor that best gives the loads of linearisations and of a rotor table.

    Either source may be missing. The air density is in kg/m³.
    """
    # The files do not state whether their wake was frozen, so both kinds are fitted. Their costs
    # must be compared at the end, because the first round often favours the wrong kind.
    problems = [
        _FitProblem(structure, tuple(points), table, air_density, frozen_wake)
        for frozen_wake in ((False, True) if points else (False,))
    ]
    solutions = {problem: problem.solved() for problem in problems}
    best = min(problems, key=lambda problem: solutions[problem].cost)
    return best.result(solutions[best].x)


@dataclass(frozen=True, eq=False)
class _FitProblem:
    """The least-squares problem of a generic rotor.

    Its parameters are the `Shape`, the drag coefficient of the tower, and each blade pitch that the
    files do not state. All are deviations from a usual value, in units of their scatter, and each
    is a residual itself.
    """

    structure: TurbineStructure
    points: tuple[LinearisedLoads, ...]
    table: RotorPerformance | None
    air_density: float
    frozen_wake: bool

    @property
    def size(self) -> int:
        """The number of parameters."""
        return _TOWER + 1 + int(self._lacks_pitch.sum())

    def solved(self) -> scipy.optimize.OptimizeResult:
        """Return the parameters `x` and their `cost` after all rounds."""
        solution = self._improved(np.zeros(self.size))
        for _ in range(_ROUNDS - 1):
            solution = self._improved(solution.x)
        return solution

    def _improved(self, start: np.ndarray) -> scipy.optimize.OptimizeResult:
        """Return better parameters `x` and their `cost`, with the correction found at `start`."""
        correction = self._correction(start)
        # Unlike in a rigid blade, a prebend straightens a blade that the thrust bends downwind.
        per_prebend = self._correction(start + np.eye(self.size)[_PREBEND]) - correction

        def residuals(parameters: np.ndarray) -> np.ndarray:
            loads = self._rigid_loads(parameters) + correction
            loads += (parameters - start)[_PREBEND] * per_prebend
            of_points = (self._errors(loads) / _TOLERANCES)[~np.isnan(self._given)]
            of_table = self._table_errors(parameters).ravel() / _TABLE_TOLERANCE
            errors = np.concatenate([of_points, of_table])
            # The square of a large error counts only like its magnitude, so that one load which the
            # generic rotor cannot have does not spoil the others.
            return np.concatenate([parameters, errors * np.sqrt(2 / (1 + np.hypot(1.0, errors)))])

        lowest = np.full(self.size, -_LARGEST_DEVIATION)
        lowest[_TOWER] = -USUAL_TOWER_DRAG / _TOWER_DRAG_SCATTER
        return scipy.optimize.least_squares(
            residuals,
            start,
            # Wide differences are not misled by the corners of the tabulated polars.
            jac=partial(scipy.optimize.approx_fprime, f=residuals, epsilon=0.01),
            bounds=(lowest, _LARGEST_DEVIATION),
            x_scale=_LARGEST_DEVIATION,
            max_nfev=_STEPS,
        )

    def result(self, parameters: np.ndarray) -> RotorFit:
        """Return the rotor of the parameters with its errors."""
        aerodynamics = self._aerodynamics(parameters)
        if _tower_drag(parameters) < _NO_TOWER_DRAG:
            aerodynamics = replace(aerodynamics, tower=None)
        pitches = self._pitches(parameters)
        return RotorFit(
            aerodynamics=aerodynamics,
            pitches=pitches,
            frozen_wake=self.frozen_wake,
            errors=self._errors(self._aeroelastic_loads(aerodynamics, pitches)),
            table_errors=self._table_errors(parameters),
        )

    def _aerodynamics(self, parameters: np.ndarray) -> Aerodynamics:
        shape = Shape(*parameters[:_TOWER])
        return generic_aerodynamics(self.structure, shape, _tower_drag(parameters))

    def _pitches(self, parameters: np.ndarray) -> np.ndarray:
        """Return the blade pitch (points,) of the linearisations [rad]."""
        pitches = self._first_pitches.copy()
        pitches[self._lacks_pitch] += _PITCH_SCATTER * parameters[_TOWER + 1 :]
        return pitches

    def _scales(self, wind: np.ndarray, speed: np.ndarray) -> np.ndarray:
        """Return the usual magnitudes (points, 3, 4) of the loads at wind and rotor speeds.

        The loads themselves are no measure, because some of them pass through zero.
        """
        radius = self.structure.rotor.diameter / 2
        tip_speed = speed * radius
        # The usual rotor has a thrust coefficient of 0.8 at a tip-speed ratio of 9. Its lift is
        # proportional to the product of wind and tip speed.
        thrust = 0.8 / 9 * self.air_density / 2 * np.pi * radius**2 * wind * tip_speed
        torque = 0.8 * thrust * wind / speed
        # A change of the pitch acts like a change of the wind over the speed of the blade.
        per_unit = [np.ones_like(wind), 1 / wind, 0.7 * tip_speed / wind, 1 / speed]
        return np.einsum("lp,cp->plc", [thrust, torque, thrust], per_unit)

    # --- linearisations ---------------------------------------------------------------------------

    @cached_property
    def _given(self) -> np.ndarray:
        """The loads (points, 3, 4) of the linearisations."""
        return np.reshape([point.loads for point in self.points], (-1, 3, 4))

    @cached_property
    def _winds(self) -> np.ndarray:
        return np.array([point.wind_speed for point in self.points])

    @cached_property
    def _speeds(self) -> np.ndarray:
        return np.array([point.rotor_speed for point in self.points])

    @cached_property
    def _lacks_pitch(self) -> np.ndarray:
        return np.isnan([point.pitch for point in self.points])

    @cached_property
    def _first_pitches(self) -> np.ndarray:
        """The stated blade pitches, and otherwise those at which the usual blade has the thrust."""
        pitches = np.array([point.pitch for point in self.points])
        usual = generic_aerodynamics(self.structure, Shape()).blade_elements(self.structure.rotor)
        trials = np.radians(np.arange(0.0, 45.0))
        for k in np.flatnonzero(self._lacks_pitch):
            loads = rotor_loads(usual, self._winds[k], self._speeds[k], trials, self.air_density)
            thrust = np.nanmean(self._given[k, [THRUST, SURGE_FORCE], MEAN])
            pitches[k] = trials[np.abs(loads.thrust - thrust).argmin()]
        return pitches

    def _errors(self, loads: np.ndarray) -> np.ndarray:
        """Return the relative errors of loads (points, 3, 4)."""
        scales = self._scales(self._winds, self._speeds)
        # A pitched rotor has a fraction of the usual mean loads, and these set the mean position.
        scales[..., MEAN] = np.fmax(np.abs(self._given[..., MEAN]), 0.3 * scales[..., MEAN])
        return (loads - self._given) / scales

    def _correction(self, parameters: np.ndarray) -> np.ndarray:
        """Return the loads (points, 3, 4) of the aeroelastic turbine less the rigid rotor's."""
        loads = self._aeroelastic_loads(self._aerodynamics(parameters), self._pitches(parameters))
        return loads - self._rigid_loads(parameters)

    def _rigid_loads(self, parameters: np.ndarray) -> np.ndarray:
        """Return the loads (points, 3, 4) of the rigid, upright turbine in uniform wind."""
        # `values` (3, points) has wind speed, blade pitch and rotor speed. Each point gets seven
        # variations: none, each of these values raised, and each lowered.
        values = np.stack([self._winds, self._pitches(parameters), self._speeds])
        steps = _RELATIVE_STEP * values
        steps[1] = _PITCH_STEP
        signs = np.hstack([np.zeros((3, 1)), np.eye(3), -np.eye(3)])
        wind, pitch, speed = values[..., None] + steps[..., None] * signs[:, None]

        aerodynamics, density = self._aerodynamics(parameters), self.air_density
        assert aerodynamics.tower is not None
        rotor = aerodynamics.blade_elements(self.structure.rotor)
        loads = rotor_loads(rotor, wind, speed, pitch, density, frozen_wake=self.frozen_wake)
        drag = density / 2 * aerodynamics.tower.areas(self.structure.tower).sum() * wind**2
        surge_force = loads.thrust * np.cos(rotor.tilt) + drag
        varied = np.stack([loads.thrust, loads.torque, surge_force], axis=1)
        derivatives = varied @ signs.T / (2 * steps.T[:, None])
        return np.concatenate([varied[..., :1], derivatives], axis=-1)

    def _aeroelastic_loads(self, aerodynamics: Aerodynamics, pitches: np.ndarray) -> np.ndarray:
        """Return the loads (points, 3, 4) of the turbine as it stands in the linearisations."""
        loads = [
            aeroelastic_loads(
                self.structure,
                aerodynamics,
                replace(point, pitch=pitch),
                self.air_density,
                frozen_wake=self.frozen_wake,
            )
            for point, pitch in zip(self.points, pitches, strict=True)
        ]
        return np.reshape(loads, (-1, 3, 4))

    # --- rotor table ------------------------------------------------------------------------------

    @cached_property
    def _table_entries(self) -> tuple[np.ndarray, np.ndarray]:
        """The rows and columns (entries,) of the table between which a turbine operates.

        Above rated wind speed, the power coefficient falls with the cube of the tip-speed ratio.
        Gusts take the rotor to either side of that curve, so each ratio gets two pitch angles.
        """
        assert self.table is not None
        power, ratios = self.table.power, self.table.tip_speed_ratio
        best_row, best_column = np.unravel_index(power.argmax(), power.shape)
        wanted_ratios = ratios[best_row] * np.array([1.2, 1.0, 0.8, 0.65, 0.5, 0.4])
        rows = np.abs(ratios - wanted_ratios[:, None]).argmin(axis=1).repeat(2)
        rated_power = power.max() * np.minimum(ratios[rows] / ratios[best_row], 1.0) ** 3
        wanted_power = rated_power * np.resize([1.2, 0.6], len(rows))
        towards_feather = power[rows, best_column:]
        return rows, best_column + np.abs(towards_feather - wanted_power[:, None]).argmin(axis=1)

    def _table_errors(self, parameters: np.ndarray) -> np.ndarray:
        """Return the errors (2, entries) of thrust and torque, relative to their `_scales`."""
        if (table := self.table) is None:
            return np.zeros((2, 0))
        rows, columns = self._table_entries
        wind = np.ones(len(rows))  # any wind speed gives the same coefficients
        speed = table.tip_speed_ratio[rows] / table.radius
        rotor = self._aerodynamics(parameters).blade_elements(self.structure.rotor)
        loads = rotor_loads(rotor, wind, speed, table.pitch[columns], self.air_density)
        thrust_error = loads.thrust - table.pressure_area * table.thrust[rows, columns]
        torque_error = loads.torque - table.pressure_area * table.power[rows, columns] / speed
        scales = self._scales(wind, speed)[:, [THRUST, SHAFT_TORQUE], MEAN]
        return np.stack([thrust_error, torque_error]) / scales.T


def _tower_drag(parameters: np.ndarray) -> float:
    return USUAL_TOWER_DRAG + _TOWER_DRAG_SCATTER * parameters[_TOWER]


def aeroelastic_loads(
    structure: TurbineStructure,
    aerodynamics: Aerodynamics,
    point: LinearisedLoads,
    air_density: float,
    *,
    frozen_wake: bool,
) -> np.ndarray:
    """Return the `LinearisedLoads.loads` (3, 4) that the blade model has at an operating point."""
    kinematics = Kinematics(structure, (), 0.0, rotor_azimuths(structure.rotor.blades, None))
    position = {**point.position, COORDINATES[PITCH]: point.pitch}
    coordinates = np.array([position.get(name, 0.0) for name in COORDINATES])
    air = Airflow(
        aerodynamics=aerodynamics,
        wind=MeanWind(speed=point.wind_speed, height=structure.hub_height, shear=point.shear),
        density=air_density,
        operating=True,
        inflow=DynamicInflow() if frozen_wake else None,  # its constant matrices are frozen
    )
    loads = AerodynamicLoads(MeanState(kinematics, coordinates, point.rotor_speed), air)
    linear = loads.rotor + loads.drag.linear
    # The wind input of a linearisation scales the whole profile, and drag is quadratic in it.
    profile = air.wind.velocity(loads.elements.points.position) / point.wind_speed
    (of_blades,) = loads.loads_of(loads.flow_change(profile))
    per_wind = of_blades + 2 * loads.drag.linear.force / point.wind_speed
    columns = [linear.force, per_wind, -linear.stiffness[:, PITCH], -linear.damping[:, GENERATOR]]
    rows = [kinematics.load_names.index(name) for name in (THRUST_ROW, TORQUE_ROW, "surge")]
    return np.column_stack(columns)[rows]
