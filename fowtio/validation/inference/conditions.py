"""The conditions of one record, and what is known about their origin."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from math import isclose, remainder, tau
from pathlib import Path

from model.environment.current import Current
from model.turbine.aero.aerodynamics import Parked

STILL, REGULAR, WHITE_NOISE, IRREGULAR = "still", "regular", "white_noise", "irregular"
INPUT_FILES, CHANNELS, ASSUMED = "input files", "channels", "assumed"

_ANGLE = 0.03  # rad; closer directions are one condition
_ROUNDING = 0.01  # relative difference of quantities that do not scatter
_MEAN_WIND_SCATTER = 0.7  # m/s, of the means of seeds; bins of wind speed are 1 or 2 m/s apart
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
    excess : float
        By which the mean after the transient exceeds that of the whole record [m/s]. The latter is
        closer to the wind speed for which the seed was made.
    heading, shear, field : float, float or None, Path or None
        Direction [rad], shear exponent and wind field.
    """

    speed: float = 0.0
    excess: float = 0.0
    std: float = 0.0
    heading: float = 0.0
    shear: float | None = None
    field: Path | None = None

    def is_like(self, other: WindOfRecord) -> bool:
        """Whether the winds of two records differ by no more than seeds of one condition do."""
        scatter = _MEAN_WIND_SCATTER if self.std else 0.0
        # Less `excess`, these are the means of the whole records, including their transients.
        speeds = self.speed - self.excess, other.speed - other.excess
        return (
            isclose(*speeds, rel_tol=_ROUNDING, abs_tol=scatter)
            and isclose(self.std, other.std, rel_tol=_INTENSITY_SCATTER)
            and _same_direction(self.heading, other.heading)
            and isclose(self.shear or 0.0, other.shear or 0.0, abs_tol=_ROUNDING)
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class RecordConditions:
    """All that a row of the tables LOAD CASES and REFERENCES says about a record.

    Attributes
    ----------
    sea, wind : SeaOfRecord, WindOfRecord or None
        None while they are unknown.
    parked : Parked or None
        None in operation. Its yaw error follows from the wind and `nacelle_yaw` [rad].
    current : Current or None
        None for that of the model.
    probe, wind_height : (float, float), float or None
        Where the waves and the wind were recorded; see `RecordSetup`.
    switches : mapping or None
        The modules and degrees of freedom of the run, if its input files tell them.
    released : str
        The channel of a free decay; empty for other records.
    discard, duration : float
        The initial transient, and the length of the record with it [s].
    origins : mapping
        INPUT_FILES, CHANNELS or ASSUMED, by the name of each condition.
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
    current: Current | None = None
    probe: tuple[float, float] = (0.0, 0.0)
    wind_height: float | None = None
    switches: Mapping[str, int | bool] | None = None
    released: str = ""
    discard: float
    duration: float
    origins: Mapping[str, str] = field(default_factory=dict)
    remarks: tuple[str, ...] = ()
    excitation: str
    response: str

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
