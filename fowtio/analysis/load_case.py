"""A load case: one wind, sea and current, and the state of the rotor."""

from __future__ import annotations

from dataclasses import dataclass
from typing import ClassVar, NamedTuple

import numpy as np

from fowtio.errors import ModelError, require_type
from fowtio_model.environment.current import Current
from fowtio_model.environment.sea import SeaState
from fowtio_model.names import explains_mistakes
from fowtio_model.turbine.aero.aerodynamics import Parked

EXTREME = "ETM-"  # before a turbulence class: the extreme turbulence model of IEC 61400-1
SAME_SPEED = 0.05  # m/s: closer wind speeds are one operating point
_FASTEST_PITCH = 0.5  # rad/s; a larger rate was probably meant in degrees


@dataclass(frozen=True)
class Shutdown:
    """The generator loses its torque, and the blades turn to 90°.

    Attributes
    ----------
    pitch_rate : float
        Constant rate at which the blades turn to feather [rad/s].
    torque_time : float
        Time in which the torque falls linearly to zero [s]; 0 is a loss of the grid.
    gust : str, float or None
        Magnitude of an `OperatingGust` that begins at time zero.
    delay : float
        Time at which the shutdown begins [s].
    """

    name: ClassVar[str] = "shutdown"
    pitch_rate: float
    torque_time: float = 0.0
    gust: str | float | None = None
    delay: float = 0.0

    def __post_init__(self) -> None:
        if not 0 < self.pitch_rate <= _FASTEST_PITCH:
            raise ModelError(
                f"the pitch rate is {self.pitch_rate:.3g} rad/s ({np.degrees(self.pitch_rate):.3g}"
                f"°/s); expected more than 0 and at most {_FASTEST_PITCH} rad/s"
            )
        for name in ("torque_time", "delay"):
            if not 0 <= (value := getattr(self, name)) < np.inf:
                raise ModelError(f"the {name} of a shutdown is {value:g} s; expected 0 or more")


class Operation(NamedTuple):
    """The conditions other than the sea state, which determine the operating point."""

    wind_speed: float
    turbulence: str | float | None = None
    parked: Parked | None = None
    current: Current | None = None
    wind_heading: float = 0.0
    yaw_error: float = 0.0
    shear: float | None = None
    water_level: float = 0.0


@explains_mistakes(
    Hs="sea=fowtio.SeaState(significant_height=...)",
    Tp="sea=fowtio.SeaState(peak_period=...)",
    WindDir="wind_heading [rad]",
    Turbine="parked=fowtio.Parked(idling=...)",
    idling="parked=fowtio.Parked(idling=True)",
)
@dataclass(frozen=True, eq=False, kw_only=True)
class LoadCase:
    """One sea and wind.

    Attributes
    ----------
    wind_speed : float
        Mean at hub height [m/s]; 0 is calm air, in which the turbine does not operate.
    turbulence : str, float or None
        IEC class such as "B", or "ETM-B" for the extreme turbulence model; intensity as a
        fraction; None in steady wind.
    more_seas : tuple of SeaState
        Further seas at the same time, such as swell.
    parked : Parked or None
        None for a turbine in operation, or in calm air for the model's rotor at `standstill`.
    current : Current or None
        Steady current; None for that of the deck.
    wind_heading : float
        Direction that the wind goes [rad]; the nacelle turns with it, the floater does not.
    yaw_error : float
        Angle from the nacelle axis to the wind direction for an operating turbine [rad].
    shear : float or None
        Power-law exponent of the wind profile; None for that of the deck.
    water_level : float
        Height of still water above that of the model [m]. The anchors lie deeper by as much, and
        heave counts from this level.
    shutdown : Shutdown or None
        A transient that begins in these conditions; only `fatigue_study` takes such a load case.
    hours : float
        Time for which the load case occurs in a year [h].
    safety : float
        Partial safety factor on the extremes; 0 for a fatigue load case.
    design_case : str
        Design load case of IEC 61400-3-2 that the load case belongs to; "/" joins several.
    """

    name: str
    wind_speed: float
    turbulence: str | float | None
    sea: SeaState
    more_seas: tuple[SeaState, ...] = ()
    parked: Parked | None = None
    current: Current | None = None
    wind_heading: float = 0.0
    yaw_error: float = 0.0
    shear: float | None = None
    water_level: float = 0.0
    shutdown: Shutdown | None = None
    hours: float = 0.0
    safety: float = 1.0
    design_case: str = ""
    line: int = 0

    def __post_init__(self) -> None:
        """Check the types and ranges of the fields, and that a shutdown suits the conditions."""
        for sea in self.seas:
            require_type("sea", sea, SeaState, "fowtio.SeaState; still water has kind='still'")
        require_type("parked", self.parked, Parked | None, "fowtio.Parked or None")
        require_type("current", self.current, Current | None, "fowtio.Current or None")
        if {"\n", "\r", "\0"} & set(self.name):  # no study file could hold it
            raise ValueError(f"load case {self.name!r}: write its name in one line")
        for name in ("wind_speed", "hours", "safety"):
            if not 0 <= (value := getattr(self, name)) < np.inf:
                raise ValueError(f"load case {self.name!r}: {name} is {value}, expected 0 or more")
        if self.wind_speed and self.parked and self.parked.idling and self.parked.rotor_speed:
            raise ValueError("in wind, an idling rotor finds its own speed; do not give one")
        if self.shutdown and (self.hours or self.parked or not self.wind_speed):
            raise ValueError("a shutdown needs an operating turbine, and has no hours")
        if self.shutdown and self.shutdown.gust and self.turbulence:
            raise ValueError("a gust replaces the turbulence; give only one of them")

    @property
    def design_cases(self) -> list[str]:
        """The design load cases that `design_case` names."""
        names = self.design_case.replace(",", ".").split("/")
        return [name.removeprefix("DLC").strip() for name in names]

    @property
    def seas(self) -> tuple[SeaState, ...]:
        """All seas of the load case."""
        return (self.sea, *self.more_seas)

    @property
    def wave_height(self) -> float:
        """The significant wave height [m] of all seas together."""
        return float(np.linalg.norm([sea.height for sea in self.seas]))

    @property
    def operation(self) -> Operation:
        """The conditions other than the sea state, which determine the operating point."""
        inflow = (self.wind_heading, self.yaw_error, self.shear) if self.wind_speed else ()
        operation = Operation(self.wind_speed, self.turbulence, self.parked, self.current, *inflow)
        return operation._replace(water_level=self.water_level)


def point_label(speed: float, parked: Parked | None = None) -> str:
    """Return the label of the operating point at a wind speed [m/s]."""
    if not speed:
        return f"{rotor_label(parked) if parked and parked.rotor_speed else 'parked'}, no wind"
    return f"{speed:.4g} m/s" + (f", {parked_label(parked)}" if parked else "")


def water_labels(operation: Operation, deck_current: Current | None = None) -> list[str]:
    """Return a phrase each for the surface current and the water level, unless they are zero."""
    labels = []
    current = operation.current or deck_current
    if current is not None and not current.still:
        labels.append(f"current {current.surface_speed:.2g} m/s")
    if operation.water_level:
        labels.append(f"water level {operation.water_level:+.3g} m".replace("-", "−"))
    return labels


def rotor_label(parked: Parked) -> str:
    """Return whether a rotor is locked, idles or has a fixed speed."""
    if parked.rotor_speed:
        return f"turning at {parked.rotor_speed * 30 / np.pi:.3g} rpm"
    return "idling" if parked.idling else "parked"


def parked_label(parked: Parked) -> str:
    """Return the `rotor_label` with the yaw error."""
    error = np.degrees(parked.yaw_error)
    name = rotor_label(parked)
    return f"{name}, yaw error {error:.3g}°".replace("-", "−") if error else name


def case_label(case: LoadCase) -> str:
    """Return a load case as error messages name it."""
    label = f"load case {case.name!r}"
    return f"line {case.line}, {label}" if case.line else label
