"""Design load cases (DLCs) of IEC 61400-3-2 for a site.

References
----------
IEC 61400-1:2019, Wind energy generation systems, Part 1: Design requirements.
IEC TS 61400-3-2:2019, Part 3-2: Design requirements for floating offshore wind turbines.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import product
from typing import Any, NamedTuple

import numpy as np

from fowtio.analysis.load_case import LoadCase, Shutdown
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.selection import controlled_turbine
from fowtio.errors import ModelError
from fowtio.lifetime.isolines import hub_wind_range, site_isolines, site_reliability_index
from fowtio.lifetime.load_cases import (
    ABNORMAL,
    EXTRAPOLATED,
    FATIGUE,
    FATIGUE_PARKED,
    NORMAL,
    in_direction,
)
from fowtio.lifetime.site import Site
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.environment.current import Current
from fowtio_model.environment.metocean.bins import binned_states, expected_sea
from fowtio_model.environment.metocean.contours import highest_sea
from fowtio_model.environment.metocean.joint_distribution import marginal_mean
from fowtio_model.environment.sea import SeaState, shortest_period
from fowtio_model.environment.wind import REFERENCE_SPEED, gust_magnitude, turbulence_sigma
from fowtio_model.turbine.aero.aerodynamics import Parked
from fowtio_model.turbine.control.tuning import GenericTuning

STANDARD = {
    "1.1": "Power production, extrapolated extremes",
    "1.2": "Power production, fatigue",
    "1.3": "Power production in extreme turbulence",
    "1.4": "Power production in a coherent gust with a change of direction",
    "1.5": "Power production in extreme wind shear",
    "1.6": "Power production in a severe sea",
    "2.1": "Normal fault of the control system, or loss of the grid",
    "2.2": "Abnormal fault of the control system",
    "2.3": "Loss of the grid in an extreme operating gust",
    "2.4": "Faults, fatigue",
    "2.5": "Low-voltage ride-through",
    "2.6": "Fault of the protection against high seas",
    "3.1": "Start-up, fatigue",
    "3.2": "Start-up in an extreme operating gust",
    "3.3": "Start-up in an extreme change of direction",
    "4.1": "Normal shutdown, fatigue",
    "4.2": "Normal shutdown in an extreme operating gust",
    "4.3": "Shutdown at the highest operating sea",
    "5.1": "Emergency stop",
    "6.1": "Idling in the extreme storm",
    "6.2": "Idling in the extreme storm without the grid",
    "6.3": "Idling in the storm of one year with a large yaw error",
    "6.4": "Idling, fatigue",
    "7.1": "Parked with a fault in the storm of one year",
    "7.2": "Parked with a fault, fatigue",
    "8.1": "Transport, assembly and maintenance",
    "8.2": "Unfinished work in the storm of one year",
    "8.3": "Installation without the grid, fatigue",
    "8.4": "Transport, assembly and maintenance, fatigue",
    "9.1": "Power production, transient of a line failure",
    "9.2": "Power production with a broken line",
    "9.3": "Power production with a flooded compartment",
    "10.1": "Parked, transient of a line failure",
    "10.2": "Parked with a broken line",
    "10.3": "Parked with a flooded compartment",
}
"""The DLCs of the standard, without those for sea ice, in our own words."""
SHUTDOWNS = ("2.3", "4.2", "5.1")
AVAILABLE = ("1.1", "1.2", "1.3", "1.6", *SHUTDOWNS, "6.1", "6.2", "6.3", "6.4")

_TEN_MINUTE_INTENSITY = 0.11  # of the turbulent extreme wind, IEC 61400-1, 6.3.3.2
# The same about an hourly mean: Federal Maritime and Hydrographic Agency of Germany, load case
# definitions, table 3-1.1, https://digitale-bibliothek.bsh.bund.de/viewer/fulltext/130484/6/
_HOURLY_INTENSITY = 0.12
_CLASS_B = 0.14  # its reference intensity
_HOURLY = 0.95  # hourly mean of the extreme wind over its mean of ten minutes
_ONE_YEAR = 0.8  # extreme wind of one year over that of 50 years, IEC 61400-1, 6.3.3.2
# Yaw errors: with a yaw system that works, without power, and that of a storm each year
_SMALL = np.radians([-8.0, 0.0, 8.0])
_ALL_ROUND = np.radians(np.arange(-165.0, 181.0, 15.0))
_LARGE = np.radians([-20.0, 20.0])
_MIN_PROBABILITY = 1e-5  # probability of a bin that counts
_GUST_PHASES = (2.45, 4.0, 5.25)  # s: its lowest wind, steepest rise and highest wind
# A deck has no procedures for a shutdown, so these are assumed.
_FASTEST_STOP = np.radians(10.0)  # rad/s, for controllers whose limit is only nominal
_NORMAL_STOP_RATE = 0.5  # of the pitch rate of an emergency stop
_NORMAL_STOP_TIME = 10.0  # s to zero torque


@dataclass(frozen=True)
class BinWidths:
    """Widths of the bins of hub wind speed [m/s], Hs [m] and Tp [s]."""

    wind_speed: float = 2.0
    height: float = 1.0
    period: float = 2.0

    def __post_init__(self) -> None:
        if not all(0.25 <= width <= 20 for width in vars(self).values()):
            raise ModelError(
                f"the bins are {self.wind_speed:g} m/s, {self.height:g} m and {self.period:g} s"
                " wide; expected widths from 0.25 to 20"
            )

    def widened(self) -> BinWidths:
        """Return bins that are twice as wide, which give about a fifth of the load cases."""
        return BinWidths(*(min(2 * width, 20.0) for width in vars(self).values()))


class PitchedRotor(NamedTuple):
    """What the DLCs take from a turbine with pitch control, in SI units."""

    rated_wind: float
    pitch_rate: float
    diameter: float


def site_load_cases(
    site: Site,
    return_period: float = 50.0,
    *,
    model: Model | None = None,
    design_cases: Collection[str] = (),
    bins: BinWidths | None = None,
) -> tuple[LoadCase, ...]:
    """Return the design load cases of a site, each in all of its directions.

    Parameters
    ----------
    site : Site
        Wind, waves, currents and water levels. If it has no current, `fatigue_study` adds that of
        the design basis.
    return_period : float
        Return period of the severe seas and of the extreme storm [years].
    model : Model, optional
        Gives the hub height and, if it has pitch control, the rated wind speed and the pitch rate.
    design_cases : collection of str
        Some of the `AVAILABLE` DLCs; by default all that the model allows.
    bins : BinWidths, optional
        Bins of the fatigue load cases. DLC 1.3 and 1.6 have their wind speeds.

    Raises
    ------
    ModelError
        A DLC is not available, or the return period is shorter than two sea states.
    """
    rotor = pitched_rotor(model) if model else None
    _require_available(design_cases, has_shutdowns=rotor is not None)
    if model is not None:
        site = replace(site, hub_height=model.structure.hub_height)
    fatigue = list(_fatigue(site, bins or BinWidths()))
    speeds = {case.wind_speed for case in fatigue if case.parked is None}
    if rotor is not None:  # the bins would miss the largest thrust and the highest operating sea
        speeds |= {min(rotor.rated_wind, site.cut_out), site.cut_out}
    cases = [*fatigue, *_operation(site, return_period, sorted(speeds))]
    cases += _shutdowns(site, rotor) if rotor else ()
    cases += _parked(site, return_period)
    cases.sort(key=lambda case: AVAILABLE.index(case.design_cases[0]))
    directed = tuple(_in_all_directions(site, cases))
    return selected(directed, design_cases) if design_cases else directed


def selected(cases: Sequence[LoadCase], design_cases: Collection[str]) -> tuple[LoadCase, ...]:
    """Return the load cases of some DLCs; raise ModelError if a DLC has none."""
    present = dict.fromkeys(name for case in cases for name in case.design_cases if name)
    missing = [name for name in design_cases if name not in present]
    if missing:
        known = f"they belong to {', '.join(present)}" if present else "none of them names a DLC"
        raise ModelError(f"no load case belongs to DLC {', '.join(missing)}; {known}")
    # A load case can belong to several DLCs, such as "1.1/1.2". It keeps only those requested.
    chosen = []
    for case in cases:
        wanted = [name for name in case.design_cases if name in design_cases]
        if wanted:
            chosen.append(replace(case, design_case="/".join(wanted)))
    return tuple(chosen)


def _require_available(design_cases: Collection[str], *, has_shutdowns: bool) -> None:
    """Raise ModelError for a DLC that is not implemented, or that the turbine does not allow."""
    for name in design_cases:
        if name not in AVAILABLE:
            raise ModelError(f"DLC {name} is not available; choose from {', '.join(AVAILABLE)}")
        if name in SHUTDOWNS and not has_shutdowns:
            raise ModelError(
                f"DLC {name} needs a turbine with blade data and a pitch controller; use a deck"
                " with AeroDyn and ServoDyn, or omit this DLC"
            )


def pitched_rotor(model: Model) -> PitchedRotor | None:
    """Return the data that the shutdown DLCs need; None without pitch control or blade model."""
    turbine = controlled_turbine(model)
    if turbine is None or turbine.kind(model).loads != "blades":
        return None
    rotor = turbine.rotor(model)
    if rotor.controller.pitch is None:
        return None
    return PitchedRotor(
        rated_wind=round(float(GenericTuning(rotor).rated_wind), 1),
        pitch_rate=min(rotor.controller.pitch.rate, _FASTEST_STOP),
        diameter=model.rotor.diameter,
    )


def _in_all_directions(site: Site, cases: Sequence[LoadCase]) -> Iterator[LoadCase]:
    """Yield load cases that are named by DLC, number and, if there are several, direction."""
    counts = Counter[str]()
    for case in cases:
        design_case = case.design_cases[-1]
        counts[design_case] += 1
        for number, direction in enumerate(site.directions, start=1):
            suffix = f"-{number}" if len(site.directions) > 1 else ""
            yield in_direction(case, f"DLC{design_case}-{counts[design_case]}{suffix}", *direction)


def _load_case(site: Site, design_case: str, state: Sequence[float], **values: Any) -> LoadCase:
    """Return a load case along +x in a state of hub wind speed [m/s], Hs [m] and Tp [s]."""
    speed, height, period = map(float, state)
    period = max(period, 1.001 * shortest_period(height))  # fits also give seas that would break
    sea = SeaState(significant_height=height, peak_period=period, gamma=site.gamma)
    return LoadCase(
        name=design_case,
        design_case=design_case,
        wind_speed=speed,
        shear=site.shear,
        sea=sea,
        **values,
    )


def _current(*speeds: float | None) -> Current | None:
    """Return the current of the first speed [m/s] that the site gives, if it gives any."""
    return next((Current(sub_surface=speed) for speed in speeds if speed is not None), None)


def _tides(site: Site) -> list[float]:
    """Return the ends of the normal range of water levels [m]."""
    return sorted({site.low_tide, site.high_tide})


def _normal_seas(site: Site, speeds: Sequence[float]) -> Iterator[tuple[float, ...]]:
    """Yield each hub wind speed with the expected Hs and its Tp."""
    return zip(speeds, *expected_sea(site.model, site.to_hub, speeds), strict=True)


def _fatigue(site: Site, bins: BinWidths) -> Iterator[LoadCase]:
    """Yield a fatigue load case for each bin of wind speed, Hs and Tp, with its hours per year.

    The turbine operates between cut-in and cut-out (DLC 1.1 and 1.2), and otherwise idles (6.4).
    """
    # The outermost bins include all that lies beyond them.
    highest_wind = max(30.0, site.cut_out + 1)
    wind_edges = np.arange(0.0, highest_wind + bins.wind_speed, bins.wind_speed)
    states = binned_states(
        site.model,
        site.to_hub,
        wind_edges=np.union1d(wind_edges, [site.cut_in, site.cut_out]),
        height_edges=np.arange(0.0, 14 + bins.height, bins.height),
        period_edges=np.arange(2.0, 20 + bins.period, bins.period),
        min_probability=_MIN_PROBABILITY,
    )
    for speed, height, period, probability in zip(*states, strict=True):
        operates = site.cut_in <= speed <= site.cut_out
        yield _load_case(
            site,
            f"{EXTRAPOLATED}/{FATIGUE}" if operates else FATIGUE_PARKED,
            (speed, height, period),
            hours=probability * HOURS_PER_YEAR,
            turbulence=site.turbulence,
            parked=None if operates else Parked(idling=True),
            # The standard has no current in fatigue, where it would add damping. `Current()` is
            # water at rest, whereas None keeps any current that the model itself has.
            current=None if site.normal_current is None else Current(),
            safety=0.0,
        )


def _operation(site: Site, return_period: float, speeds: list[float]) -> Iterator[LoadCase]:
    """Yield DLC 1.3 (extreme turbulence, normal sea) and 1.6 (severe sea) at hub wind `speeds`.

    The severe sea has the largest Hs on the contour of the return period [years] at that speed.
    """
    common = {"current": _current(site.normal_current), "safety": NORMAL}
    iec_class, scale = _turbulence_class(site)
    mean_wind = None if site.wind_class else marginal_mean(site.model, "wind_speed") * site.to_hub
    for speed, *sea in _normal_seas(site, speeds):
        sigma = scale * turbulence_sigma(iec_class, "ETM", speed, _wind_class(site), mean_wind)
        yield _load_case(site, "1.3", (speed, *sea), turbulence=sigma / speed, **common)
    for line, level in product(site_isolines(site, return_period, speeds), _tides(site)):
        state = line.hub_wind_speed, line.max_hs, line.tp_at_max_hs
        yield _load_case(
            site, "1.6", state, turbulence=site.turbulence, water_level=level, **common
        )


def _turbulence_class(site: Site) -> tuple[str, float]:
    """Return an IEC class, and the factor on it that gives the site's intensity."""
    if isinstance(site.turbulence, str):
        return site.turbulence, 1.0
    return "B", site.turbulence / _CLASS_B


def _wind_class(site: Site) -> str:
    return (site.wind_class or "i").upper()


def _shutdowns(site: Site, rotor: PitchedRotor) -> Iterator[LoadCase]:
    """Yield a loss of the grid (2.3) and a stop (4.2) in a gust, and an emergency stop (5.1).

    Each occurs in the normal sea, at rated wind speed, 2 m/s below and above it, and at cut-out.
    """
    about_rated = [round(rotor.rated_wind + change, 1) for change in (-2, 0, 2)]
    speeds = [speed for speed in about_rated if site.cut_in <= speed < site.cut_out]
    iec_class, scale = _turbulence_class(site)
    trip = Shutdown(rotor.pitch_rate)
    stop = Shutdown(_NORMAL_STOP_RATE * rotor.pitch_rate, torque_time=_NORMAL_STOP_TIME)
    current = _current(site.normal_current)
    for state in _normal_seas(site, [*speeds, site.cut_out]):
        steady = _load_case(site, "5.1", state, turbulence=None, current=current, safety=NORMAL)
        yield replace(steady, turbulence=site.turbulence, shutdown=trip)
        wind_speed, _, _ = state
        gust = gust_magnitude(
            iec_class, _wind_class(site), wind_speed, site.hub_height, rotor.diameter
        )
        for design_case, event, safety in (("2.3", trip, ABNORMAL), ("4.2", stop, NORMAL)):
            for delay in _GUST_PHASES:
                in_gust = replace(event, gust=scale * gust, delay=delay)
                yield replace(steady, design_case=design_case, shutdown=in_gust, safety=safety)


def _parked(site: Site, return_period: float) -> Iterator[LoadCase]:
    """Yield DLC 6.1, 6.2 and 6.3, idling in a storm, for each yaw error and water level.

    The storm combines the highest wind and the highest sea of the return period [years], which is
    one year in DLC 6.3.
    """
    extreme_current = _current(site.extreme_current, site.one_year_current, site.normal_current)
    one_year_current = _current(site.one_year_current) or extreme_current
    storm_levels = sorted(
        {site.lowest_water or site.low_tide, site.highest_water or site.high_tide}
    )
    is_hourly = site.state_duration > 0.5  # otherwise its means are those of ten minutes
    for design_case, years, yaw_errors, current, levels, safety in (
        ("6.1", return_period, _SMALL, extreme_current, storm_levels, NORMAL),
        ("6.2", return_period, _ALL_ROUND, extreme_current, storm_levels, ABNORMAL),
        ("6.3", 1.0, _LARGE, one_year_current, _tides(site), NORMAL),
    ):
        _, speed = hub_wind_range(site, years)
        if site.wind_class:
            # The class gives the 50-year mean of ten minutes.
            fraction = _ONE_YEAR if years == 1 else 1.0
            speed = fraction * (_HOURLY if is_hourly else 1.0) * REFERENCE_SPEED[_wind_class(site)]
        _, height, period = highest_sea(site.model, site_reliability_index(site, years))
        state = speed, height, period
        for yaw_error, level in product(yaw_errors, levels):
            yield _load_case(
                site,
                design_case,
                state,
                turbulence=_HOURLY_INTENSITY if is_hourly else _TEN_MINUTE_INTENSITY,
                parked=Parked(yaw_error=float(yaw_error), idling=True),
                current=current,
                water_level=level,
                safety=safety,
            )
