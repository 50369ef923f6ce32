"""The rows of a hindcast or of a long table, as the arrays that an interpolation needs."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import ModelOptions
from fowtio.analysis.wind import turbulence_intensity
from fowtio.lifetime.site import Site
from fowtio_model.describe import brief_repr
from fowtio_model.environment.current import Current, current_velocity
from fowtio_model.environment.sea import SeaState, equivalent_sea
from fowtio_model.turbine.aero.aerodynamics import Parked

_APART = 4.0  # standard deviations between an operating turbine and one at rest


@dataclass(frozen=True, eq=False, kw_only=True)
class Population:
    """n load cases, each with k seas.

    Attributes
    ----------
    case : callable
        Returns the load case of an index.
    hours : (n,) array
        Per year.
    height, period, heading : (n, k) array
        Hs [m], Tp [s] and heading [rad] of the long-crested JONSWAP seas that resemble the seas.
    wind_heading : (n,) array
        [rad]
    operating_wind : (n,) array
        Wind speed at the hub [m/s]; NaN where the turbine is at rest.
    points : (n, d) array
        Coordinates of unit variance in which the loads are smooth. The first `wind_axes` describe
        the strength of the wind, and the first `operation_axes` all but the wave headings.
    limiting : (e,) array
        The rows in which a condition is largest or smallest. If any row exceeds a limit of the
        input checks, one of these does.
    """

    case: Callable[[int], LoadCase]
    hours: np.ndarray
    height: np.ndarray
    period: np.ndarray
    heading: np.ndarray
    wind_heading: np.ndarray
    operating_wind: np.ndarray
    points: np.ndarray
    wind_axes: int
    operation_axes: int
    limiting: np.ndarray

    __repr__ = brief_repr

    def __len__(self) -> int:
        return len(self.hours)

    @property
    def operation(self) -> np.ndarray:
        """The coordinates (n, `operation_axes`) on which the linearisation depends."""
        return self.points[:, : self.operation_axes]


def population(
    case: Callable[[int], LoadCase],
    hours: np.ndarray,
    seas: Sequence[np.ndarray],
    wind: Sequence[np.ndarray],
    current: np.ndarray,
    others: Iterable[np.ndarray] = (),
) -> Population:
    """Return load cases as points in the coordinates in which their loads are interpolated.

    `case` returns the load case of a row, and `hours` holds the hours per year of all rows. `seas`
    are Hs, Tp and heading, each (rows, seas). `wind` has four arrays (rows,): the speed, its
    standard deviation, its heading, and whether the turbine is at rest. `current` is the surface
    velocity as x + iy, and `others` are any further conditions on which the loads depend.
    """
    height, period, heading = seas
    speed, sigma, wind_heading, at_rest = wind
    # A sea without waves has no period. A typical one keeps it near the other rows.
    typical_period = np.median(period[height > 0]) if height.any() else 1.0
    period = np.where(height > 0, period, typical_period)

    # The coordinates are lists of columns (rows,). Angles enter by cosine and sine to be periodic.
    # `operation` holds all of them but the wave directions. The last root height is that of the
    # total Hs of all seas.
    root_heights = [*np.sqrt(height.T), np.sqrt(np.linalg.norm(height, axis=1))]
    magnitudes = [speed, sigma, np.abs(current), *others, *root_heights, *np.log(period.T)]
    directions = [np.cos(wind_heading), np.sin(wind_heading), current.real, current.imag]
    operation = magnitudes + directions
    misalignment = heading.T - wind_heading
    wave_directions = [*np.cos(heading.T), *np.sin(heading.T), *np.cos(2 * misalignment)]

    # The input checks limit the magnitudes, the turbulence intensity and the wave steepness.
    # If any row fails them, so does one of the `limiting` rows, in which these are extreme.
    needs_turbulence = (speed > Site.cut_in) | (at_rest == 0)
    intensity = np.where(needs_turbulence, sigma / np.maximum(speed, 1e-9), 1.0)
    steepness = height / period**2
    limited = _coordinates([*magnitudes, intensity, *steepness.T])
    return Population(
        case=case,
        hours=hours,
        height=height,
        period=period,
        heading=heading,
        wind_heading=wind_heading,
        operating_wind=np.where(at_rest, np.nan, speed),
        # `_coordinates` standardises the columns that vary, and drops the others. The first
        # coordinate keeps turbines at rest far from operating ones. The first `wind_axes` describe
        # the strength of the wind, and the first `operation_axes` all but the wave directions.
        points=np.column_stack([_APART * at_rest, *_coordinates(operation + wave_directions)]),
        wind_axes=1 + len(_coordinates([speed, sigma])),
        operation_axes=1 + len(_coordinates(operation)),
        limiting=np.unique([[x.argmin(), x.argmax()] for x in limited]).astype(int),
    )


def _coordinates(columns: Sequence[np.ndarray]) -> list[np.ndarray]:
    """Return the distinct columns (n,) that vary, with zero mean and unit variance."""
    distinct = {column.tobytes(): column for column in columns if column.std() > 1e-6}
    return [(column - column.mean()) / column.std() for column in distinct.values()]


def table_population(cases: Sequence[LoadCase], options: ModelOptions) -> Population:
    """Return the conditions of a table of load cases as the arrays of a `Population`."""
    # Hs, Tp and heading, each with the shape (load cases, seas).
    seas = np.zeros((3, len(cases), max(len(case.seas) for case in cases)))
    for row, case in enumerate(cases):
        for k, sea in enumerate(case.seas):
            seas[:, row, k] = _jonswap(sea)
    wind = np.transpose([_wind(case, options) for case in cases])
    current = [current_velocity(case.current or Current(), 0.0) for case in cases]  # at z = 0
    others = np.transpose([_other_coordinates(case) for case in cases])
    hours = np.array([case.hours for case in cases])
    complex_current = np.dot(current, [1, 1j, 0])  # x + iy
    return population(cases.__getitem__, hours, list(seas), list(wind), complex_current, others)


def _jonswap(sea: SeaState) -> tuple[float, float, float]:
    if sea.kind != "still" and not (sea.significant_height and sea.peak_period):
        sea = equivalent_sea([sea])
    return sea.significant_height or 0.0, sea.peak_period or 0.0, sea.heading


def _wind(case: LoadCase, options: ModelOptions) -> tuple[float, ...]:
    sigma = case.wind_speed and case.wind_speed * turbulence_intensity(case, options)
    return case.wind_speed, sigma, case.wind_heading, bool(case.parked or not case.wind_speed)


def _other_coordinates(case: LoadCase) -> list[float]:
    """Return as numbers the remaining conditions that affect the loads; 0 where not given."""
    parked = case.parked or Parked()
    return [
        case.yaw_error,
        case.water_level,
        case.shear or 0.0,
        *(float(value or 0.0) for value in (parked.yaw_error, parked.blade_pitch, parked.azimuth)),
        case.parked is not None and not parked.idling,  # a locked rotor
        parked.rotor_speed,
        case.sea.gamma or 0.0,
        1 / (1 + case.sea.spreading) if case.sea.spreading else 0.0,  # 0 is long-crested
    ]
