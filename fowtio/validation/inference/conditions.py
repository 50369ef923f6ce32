"""The conditions of one record, and what is known about their origin."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from math import isclose, remainder, tau
from pathlib import Path

from fowtio_model.environment.current import Current
from fowtio_model.timeseries.recognition import sampled_fraction
from fowtio_model.turbine.aero.aerodynamics import Parked

STILL, REGULAR, WHITE_NOISE, IRREGULAR = "still", "regular", "white_noise", "irregular"
INPUT_FILES, CHANNELS, ASSUMED = "input files", "channels", "assumed"
TURBSIM_SUMMARY, TURBSIM_INPUT, WIND_FIELD = "TurbSim summary", "TurbSim input", "wind field"
# The origins of the turbulence, from the best evidence to the worst
TURBULENCE_ORIGINS = (TURBSIM_SUMMARY, TURBSIM_INPUT, WIND_FIELD, INPUT_FILES, CHANNELS)

_COUPLED = ({"PtfmSurge", "PtfmPitch", "TTDspFA"}, {"PtfmSway", "PtfmRoll", "TTDspSS"})
_ANGLE = 0.03  # rad; closer directions are one condition
_ROUNDING = 0.01  # relative difference of quantities that do not scatter
_NOMINAL_ROUNDING = 0.002  # relative difference of the wind speeds that input files state
_MEAN_WIND_SCATTER = 0.3  # m/s, of the means of seeds; 11, 11.4 and 12 m/s are usual load cases
_PARTIAL_MEAN = 0.12  # relative; a record may cover only a part of its wind field
_GRID_SCATTER = 0.1  # relative, of σ over a whole field; IEC classes differ by 12 to 17 %
_INTENSITY_SCATTER = 0.3  # relative, between seeds of ten minutes


@dataclass(frozen=True, kw_only=True)
class SeaOfRecord:
    """The waves of a record.

    Attributes
    ----------
    kind : str
        STILL, REGULAR, WHITE_NOISE or IRREGULAR.
    height, period : float
        Four times σ of the elevation [m], and the period that halves its variance [s].
    scatter : float
        Relative difference in height by which two seeds can differ.
    band : (float, float) or None
        Lowest and highest frequency of white noise [Hz].
    deck : Path or None
        Primary file whose input gives the sea.
    """

    kind: str = STILL
    height: float = 0.0
    period: float = 0.0
    heading: float = 0.0
    spreading: float | None = None
    scatter: float = _ROUNDING
    band: tuple[float, float] | None = None
    deck: Path | None = None

    def is_like(self, other: SeaOfRecord) -> bool:
        """Whether the waves of two records differ by no more than seeds of one sea state do."""
        scatter = max(self.scatter, other.scatter)
        return (
            (self.kind, self.spreading) == (other.kind, other.spreading)
            and isclose(self.height, other.height, rel_tol=scatter)
            and isclose(self.period, other.period, rel_tol=scatter / 2)
            and _same_direction(self.heading, other.heading)
        )


@dataclass(frozen=True, kw_only=True)
class WindOfRecord:
    """The wind at the hub.

    Attributes
    ----------
    speed, std : float
        Mean and σ [m/s].
    nominal_speed : float or None
        The mean speed for which a turbulent wind was made, if its files state it [m/s].
    duration : float or None
        The time over which σ was measured [s]; None for a nominal σ.
    excess : float
        By which the mean after the transient exceeds that of the whole record [m/s]. The latter is
        closer to the wind speed for which the seed was made.
    heading, shear, field : float, float or None, Path or None
        Direction [rad], shear exponent and wind field.
    spacing : float or None
        Of the grid of the wind field, if its files state it [m].
    """

    speed: float = 0.0
    nominal_speed: float | None = None
    duration: float | None = None
    excess: float = 0.0
    std: float = 0.0
    heading: float = 0.0
    shear: float | None = None
    field: Path | None = None
    spacing: float | None = None

    def is_like(self, other: WindOfRecord) -> bool:
        """Whether the winds of two records differ by no more than seeds of one condition do."""
        if self.nominal_speed and other.nominal_speed:
            same_speed = isclose(self.nominal_speed, other.nominal_speed, rel_tol=_NOMINAL_ROUNDING)
        else:
            scatter = _MEAN_WIND_SCATTER if self.std else 0.0
            # Less `excess`, these are the means of the whole records, including their transients.
            speeds = self.speed - self.excess, other.speed - other.excess
            same_speed = isclose(*speeds, rel_tol=_ROUNDING, abs_tol=scatter)
        is_sampled = self.duration or other.duration
        return (
            same_speed
            and isclose(
                self.std, other.std, rel_tol=_INTENSITY_SCATTER if is_sampled else _ROUNDING
            )
            and _same_direction(self.heading, other.heading)
            and isclose(self.shear or 0.0, other.shear or 0.0, abs_tol=_ROUNDING)
        )

    def mean_scatter(self, speed: float) -> float:
        """Return by how much this recorded wind can differ from the `speed` of its field [m/s]."""
        return _PARTIAL_MEAN * speed + self.std / 2

    def can_have_std(self, std: float) -> bool:
        """Whether this measured wind can be a sample of one with a standard deviation [m/s]."""
        if not (self.std and self.duration):
            return std <= _ROUNDING * self.speed
        scatter = _GRID_SCATTER if self.field else _INTENSITY_SCATTER
        lowest = sampled_fraction(self.speed, self.duration) - scatter
        return lowest * std <= self.std <= (1 + scatter) * std


@dataclass(frozen=True, eq=False, kw_only=True)
class RecordConditions:
    """All that a row of the tables LOAD CASES and REFERENCES says about a record.

    Attributes
    ----------
    sea, wind : SeaOfRecord, WindOfRecord or None
        None while they are unknown.
    parked : Parked or None
        None in operation. Its yaw error follows from the wind and `nacelle_yaw` [rad].
    turning_deck : bool
        Whether the model's deck turns its rotor in calm air, so that a row must state one at rest.
    current : Current or None
        None for that of the model.
    probe, wind_height : (float, float), float or None
        Where the waves and the wind were recorded; see `RecordSetup`.
    switches : mapping or None
        The modules and degrees of freedom of the run, if its input files tell them.
    released : str
        The channel that would be that of a free decay in calm air; see `decays`.
    displaced : tuple of str
        The motions that begin far from both zero and their means, the furthest first.
    discard, duration : float
        The initial transient, and the length of the record with it [s].
    origins : mapping
        INPUT_FILES, CHANNELS or ASSUMED, by the name of each condition. That of the turbulence is
        one of TURBULENCE_ORIGINS.
    remarks : tuple of str
        Sentences on input files that were not used, or that differ from the model.
    excitation, response : str
        Digests of the recorded waves and wind, and of all channels.
    """

    file: Path
    sea: SeaOfRecord | None
    wind: WindOfRecord | None
    parked: Parked | None
    nacelle_yaw: float | None
    turning_deck: bool = False
    current: Current | None = None
    probe: tuple[float, float] = (0.0, 0.0)
    wind_height: float | None = None
    switches: Mapping[str, int | bool] | None = None
    released: str = ""
    displaced: tuple[str, ...] = ()
    discard: float
    duration: float
    origins: Mapping[str, str] = field(default_factory=dict)
    remarks: tuple[str, ...] = ()
    excitation: str
    response: str

    @property
    def decays(self) -> tuple[str, ...]:
        """The channels that decay freely; empty unless the water is still and any wind steady.

        In wind, a floater that starts at zero only drifts to its mean position. A decay there must
        begin with a displacement.
        """
        is_still = self.sea is not None and self.sea.kind == STILL
        has_current = self.current is not None and not self.current.still
        if not is_still or has_current or self.wind is None or self.wind.std:
            return ()
        released = [self.released] if self.released else []
        decays = list(self.displaced[:1]) if self.wind.speed else released
        for name in self.displaced if decays else ():
            # A motion that is coupled with a released one shows the mode of that one.
            if not any(name in plane and plane & {*decays} for plane in _COUPLED):
                decays.append(name)
        return tuple(dict.fromkeys(decays))

    def is_like(self, other: RecordConditions) -> bool:
        """Whether both have random waves or wind that differ only by their sampling scatter."""
        if not (self.sea and other.sea and self.wind and other.wind):
            return False
        is_random = bool(self.wind.std or self.sea.kind in (WHITE_NOISE, IRREGULAR))
        return is_random and self.sea.is_like(other.sea) and self.wind.is_like(other.wind)

    def has_setup_of(self, other: RecordConditions) -> bool:
        """Whether both runs can have differed in their waves and wind alone.

        `excitation` is a checksum of the recorded waves and wind. If it is equal, the runs are not
        two seeds, so their models or conditions must differ. `switches` are modules and DOFs.
        """
        return (
            (self.parked, self.current) == (other.parked, other.current)
            and (self.probe, self.wind_height) == (other.probe, other.wind_height)
            and (not self.switches or not other.switches or self.switches == other.switches)
            and _same_direction(self.nacelle_yaw or 0.0, other.nacelle_yaw or 0.0)
            and isclose(self.duration, other.duration, rel_tol=0.5)
            and self.excitation != other.excitation
        )


def _same_direction(first: float, second: float) -> bool:
    """Return whether two angles [rad] nearly agree, apart from whole turns."""
    return abs(remainder(first - second, tau)) <= _ANGLE
