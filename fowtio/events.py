"""Events that begin at time zero: a release, a wind, a shutdown, a line failure or a motion.

An event is one value, which `fowtio.simulate` and the runs of OpenFAST both take. Only a prescribed
motion cannot be run in OpenFAST.
"""

from __future__ import annotations

from dataclasses import asdict, dataclass, replace
from numbers import Integral, Real
from pathlib import Path
from typing import ClassVar

import numpy as np

from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.load_case import Shutdown as Shutdown
from fowtio.analysis.load_case_points import named_case
from fowtio.analysis.model import Model
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.wind import shear_exponent
from fowtio.errors import ModelError, require_type
from fowtio.formats.openfast.wind_files import UniformWindTable, read_uniform_wind
from fowtio.platform_motion import LARGEST_ANGLE
from fowtio.platform_motion import Oscillation as Oscillation
from fowtio.platform_motion import PlatformMotion as PlatformMotion
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.environment.sea import SeaState
from fowtio_model.environment.wind import GUST_DURATION, gust_magnitude, operating_gust
from fowtio_model.mooring.connections import after_failure, end_points
from fowtio_model.mooring.system import mooring_forces
from fowtio_model.turbine.structure.kinematics import BLADE_CHANNELS, ROOT_CHANNELS

EVENT_STEP = 0.05  # s; it misses a peak of the first tower mode by 0.3 %
SETTLING = 200.0  # s before an event, in which the response to the waves builds up
FEATHER = np.pi / 2  # rad
NOT_FEATHERED = {*BLADE_CHANNELS} - {*ROOT_CHANNELS}
"""The channels that a shutdown lacks, because they do not follow the blade to feather."""
_AFTERMATH = 200.0  # s after the last change of an input; it includes the first swing in surge
_DECAY_PERIODS = 8
_DRIFT = 600.0  # s at full scale after a line failure; the overshoot takes one to three minutes
_HOLDING_ANCHORS, _LONG_DRIFT = 4, 1800.0  # with fewer anchors left, it can drift far beyond them
_LONGEST_DECAY = 3600.0  # s; an unmoored floater has no period of surge


@dataclass(frozen=True, kw_only=True)
class Release:
    """A free decay: the platform starts at rest, at these offsets from its equilibrium [m, rad].

    Heave counts from the set-down that the moorings cause at the horizontal offsets.
    """

    name: ClassVar[str] = "release"
    surge: float = 0.0
    sway: float = 0.0
    heave: float = 0.0
    roll: float = 0.0
    pitch: float = 0.0
    yaw: float = 0.0

    def __post_init__(self) -> None:
        if not self.offsets or not np.isfinite(list(self.offsets.values())).all():
            raise ModelError("a release needs a finite offset other than zero, such as heave=3")
        angle = max(abs(self.roll), abs(self.pitch), abs(self.yaw))
        if angle > LARGEST_ANGLE:
            raise ModelError(
                f"the release has an angle of {angle:.3g} rad ({np.degrees(angle):.0f}°); expected"
                f" at most {LARGEST_ANGLE} rad, because the hydrostatics are linear"
            )

    @property
    def offsets(self) -> dict[str, float]:
        """The offsets other than zero, by degree of freedom."""
        return {dof: offset for dof, offset in asdict(self).items() if offset}

    def with_set_down(self, point: OperatingPoint) -> dict[str, float]:
        """Return the offsets, with the heave to which the moorings pull the displaced platform.

        At its original draught, a tension-leg platform would stretch its tendons and then ring.
        """
        system, mean = point.system, point.mean
        if system.mooring is None or mean.mooring is None or not _is_free("heave", point):
            return self.offsets
        displaced = mean.mooring.offset + np.array([self.surge, self.sway, 0, 0, 0, self.yaw])
        try:
            pull = mooring_forces(system.mooring, displaced).force - mean.mooring.force
        except ValueError as error:
            raise ModelError(f"the moorings do not allow this release: {error}") from None
        # The set-down is the additional downward pull over the heave stiffness.
        row = system.dofs.index("heave")
        set_down = -pull[PLATFORM_DOFS.index("heave")] / mean.stiffness[row, row]
        return self.offsets | {"heave": self.heave - set_down}


@dataclass(frozen=True)
class OperatingGust:
    """The extreme operating gust of IEC 61400-1.

    Attributes
    ----------
    magnitude : str or float
        The turbulence class "A+", "A", "B" or "C", or else the standard's V_gust itself [m/s].
    """

    name: ClassVar[str] = "gust"
    magnitude: str | float

    def __post_init__(self) -> None:
        is_speed = not isinstance(self.magnitude, str) and 0 < self.magnitude < np.inf
        if not is_speed and self.magnitude not in ("A+", "A", "B", "C"):
            raise ModelError(
                f"the gust is {self.magnitude!r}; expected A+, A, B, C or a positive speed in m/s"
            )

    def table(self, model: Model, case: LoadCase) -> UniformWindTable:
        """Return the wind over time in IEC's extreme operating gust, which is equal at all heights.

        A magnitude that is a text is the turbulence class, from which the standard gives the gust.
        """
        magnitude, turbine = self.magnitude, model.structure
        if isinstance(magnitude, str):
            classes = magnitude, model.options.wind_class.upper()
            diameter = turbine.rotor.diameter
            magnitude = gust_magnitude(*classes, case.wind_speed, turbine.hub_height, diameter)
        time = np.linspace(0.0, GUST_DURATION, round(GUST_DURATION / EVENT_STEP) + 1)
        return _steady_table(model, case, time)._replace(gust=operating_gust(time, magnitude))


@dataclass(frozen=True)
class WindStep:
    """A sudden and lasting `change` of the wind speed at the hub [m/s]."""

    name: ClassVar[str] = "wind_step"
    change: float

    def table(self, model: Model, case: LoadCase) -> UniformWindTable:
        """Return the wind, which changes within one time step."""
        speed = case.wind_speed + np.array([0.0, self.change])
        if not 0 < speed[1] < np.inf:
            raise ModelError(f"the wind step ends at {speed[1]:g} m/s; expected a positive speed")
        return _steady_table(model, case, np.array([0.0, EVENT_STEP]))._replace(speed=speed)


@dataclass(frozen=True)
class UniformWind:
    """A uniform wind file of InflowWind at `path`, whose reference height is that of the hub.

    Its first row replaces the wind speed and the shear of the load case.
    """

    name: ClassVar[str] = "wind"
    path: str | Path

    def table(self, model: Model, case: LoadCase) -> UniformWindTable:
        """Return the wind of the file."""
        return read_uniform_wind(Path(self.path))


@dataclass(frozen=True)
class LineFailure:
    """The mooring line of the channel T[`line`] parts from the floater at a `time` [s].

    Lines in series with it, such as the chain below a rope, are lost with it.
    """

    name: ClassVar[str] = "line_failure"
    line: int
    time: float = 0.0

    def __post_init__(self) -> None:
        if not isinstance(self.line, Integral) or self.line < 1:
            raise ModelError(f"the failing line is {self.line!r}; expected its number, from 1 on")
        if not isinstance(self.time, Real) or not 0 <= self.time < np.inf:
            raise ModelError(f"the line fails at {self.time!r} s; expected a time of 0 or more")


WindEvent = OperatingGust | WindStep | UniformWind
Event = Release | WindEvent | Shutdown | LineFailure | PlatformMotion


def wind_of(event: Event) -> WindEvent | None:
    """Return the change of the wind during an event; None if the wind stays as it is."""
    if isinstance(event, Shutdown):
        return OperatingGust(event.gust) if event.gust else None
    return event if isinstance(event, WindEvent) else None


def _steady_table(model: Model, case: LoadCase, time: np.ndarray) -> UniformWindTable:
    calm = UniformWindTable(time, *np.zeros((8, len(time))))
    return calm._replace(
        speed=np.full(len(time), case.wind_speed),
        exponent=np.full(len(time), shear_exponent(case, model.shear)),
    )


def event_case(model: Model, case: LoadCase | str | None, event: Event) -> LoadCase:
    """Return the conditions before an event: a load case without its turbulence.

    Without a load case the water is still. The air is then calm in a release, whose rotor turns
    if it does in the study's first load case without wind. Other events have the wind of the
    study's first load case in operation.

    Raises
    ------
    ModelError
        The load case is unknown, or the event needs an operating turbine.
    """
    require_type("event", event, Event, "an event of fowtio.events, such as Release(heave=3.0)")
    cases = model.source.load_cases if model.source else ()
    if isinstance(case, str):
        case = named_case(cases, case)
    elif case is None:
        still_water = SeaState(kind="still")
        case = LoadCase(name="still_water", wind_speed=0.0, turbulence=None, sea=still_water)
        operating = [c for c in cases if c.wind_speed and not c.parked]
        if operating and not isinstance(event, Release):
            case = replace(
                operating[0], name=case.name, sea=still_water, more_seas=(), current=None
            )
        elif calm := [c for c in cases if not c.wind_speed]:
            parked = calm[0].parked
            case = replace(case, parked=parked if parked and parked.rotor_speed else None)

    if isinstance(event, UniformWind):
        wind = event.table(model, case)
        if wind.hub_speed.min() <= 0 or wind.time[0] < 0:
            raise ModelError(f"{event.path}: expected positive wind speeds at times of 0 or more")
        case = replace(case, wind_speed=float(wind.hub_speed[0]), shear=float(wind.exponent[0]))
    if isinstance(event, WindEvent | Shutdown) and (case.parked or not case.wind_speed):
        raise ModelError(
            f"the turbine is parked in load case {case.name!r}; this event needs a load case with"
            " wind and an operating turbine"
        )
    return replace(case, turbulence=None, shutdown=None)


def require_possible(event: Event, point: OperatingPoint) -> None:
    """Raise ModelError unless the model has the motions, lines or controller for an event."""
    if isinstance(event, Release):
        for dof in event.offsets:
            if not _is_free(dof, point):
                raise ModelError(f"{dof} cannot be released; add it to the DOFs of the study")
    elif isinstance(event, LineFailure):
        mooring = point.system.mooring
        if mooring is None:
            raise ModelError("no line can fail, because the model has no mooring lines")
        if event.line > (count := len(mooring.line_names)):
            raise ModelError(f"line {event.line} cannot fail; the moorings have lines 1 to {count}")
        if not (_is_free("surge", point) or _is_free("sway", point)):
            raise ModelError(
                "the floater cannot drift after a line failure, because surge and sway are locked;"
                " add them to the DOFs of the study"
            )
    elif point.controlled is None and not isinstance(event, PlatformMotion):
        raise ModelError(
            "this event needs a turbine with its controller; name one in ServoDyn's file or as the"
            " ControllerFile of the study"
        )


def _is_free(dof: str, point: OperatingPoint) -> bool:
    return dof in point.system.dofs and dof not in point.system.constrained


def require_within(event: Event, duration: float) -> None:
    """Raise ModelError if a line would fail only after the `duration` [s]."""
    if isinstance(event, LineFailure) and event.time >= duration:
        raise ModelError(
            f"line {event.line} fails at {event.time:g} s, but the duration is {duration:g} s;"
            " lengthen the duration, or omit it"
        )


def event_duration(event: Event, model: Model, case: LoadCase, point: OperatingPoint) -> float:
    """Return a duration [s] that shows the response to an event."""
    if isinstance(event, Shutdown):
        return _AFTERMATH + event.delay
    if isinstance(event, LineFailure):
        is_held = _anchors_left(point, event) >= _HOLDING_ANCHORS
        return event.time + (_DRIFT if is_held else _LONG_DRIFT) * model.time_scale
    if isinstance(event, PlatformMotion):
        return event.duration
    if isinstance(event, Release):
        period = max(_natural_period(point, dof) for dof in event.offsets)
        return float(np.ceil(min(_DECAY_PERIODS * period, _LONGEST_DECAY)))
    wind = event.table(model, case)
    # Many files repeat their last row much later, so the last change counts instead of the end.
    _time, *wind_columns = wind
    has_changed = np.diff(wind_columns).any(axis=0)
    return _AFTERMATH + float(np.floor(wind.time[1:][has_changed].max(initial=0.0)))


def _anchors_left(point: OperatingPoint, event: LineFailure) -> int:
    mooring = point.system.mooring
    assert mooring is not None
    lines = after_failure(mooring, np.arange(len(mooring.line_names)), event.line - 1)
    return len(np.intersect1d(end_points(mooring, lines), mooring.points["fixed"]))


def _natural_period(point: OperatingPoint, dof: str) -> float:
    """Return the period [s] of the mode that a degree of freedom leads; infinite without one."""
    frequency = dict(zip(point.modes.names, point.modes.frequency, strict=True)).get(dof)
    return 2 * np.pi / frequency if frequency else np.inf
