"""The load cases of a lifetime: their limits, directions and labels."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert, with_count
from fowtio.analysis.load_case import LoadCase, parked_label, water_labels
from fowtio.analysis.model import Model
from fowtio.analysis.wind import turbulence_intensity
from fowtio.events import NOT_FEATHERED
from fowtio.lifetime.site import Site
from fowtio_model.dynamics.settings import Settings
from fowtio_model.environment.sea import SeaState

NORMAL, ABNORMAL = 1.35, 1.1  # partial safety factors on loads, IEC 61400-1, table 3
EXTRAPOLATED = "1.1"
FATIGUE, FATIGUE_PARKED = "1.2", "6.4"
WIND_BIN = 2.0  # m/s, in which the rows of a record are reported
SHUTDOWN_SEEDS = 6
# A shutdown keeps the equations of the turning rotor for these (docs/theory/methods.md#shutdown).
UNKNOWN_IN_SHUTDOWN = {"PtfmYaw", "TwrBsMzt", "YawBrMzp", "RootMxb1", *NOT_FEATHERED}


def for_extremes(case: LoadCase) -> LoadCase:
    """Return a load case with the factor of its extremes; a fatigue one has that of `NORMAL`."""
    return case if case.safety else replace(case, safety=NORMAL)


def site_settings(
    settings: Settings, site: Site, *, gives_duration: bool
) -> tuple[Settings, tuple[Alert, ...]]:
    """Return the settings for the load cases of a site, with an alert if the durations differ.

    The site's state duration replaces the default `Duration`, unless the study `gives_duration`.
    """
    duration = 3600 * site.state_duration
    if duration == settings.duration:
        return settings, ()
    if settings.duration == Settings.duration and not gives_duration:
        text = f"Extremes refer to the site's state duration of {duration:g} s, not to one hour."
        note = Alert(severity=INFO, code="site_duration", message=text)
        return replace(settings, duration=duration), (note,)
    text = (
        f"The extremes are too {'high' if settings.duration > duration else 'low'}, because they"
        f" refer to {settings.duration:g} s, whereas the site's sea states last {duration:g} s."
    )
    remedy = "Remove Duration from the study, or give it the site's value."
    # Four times the duration raises the expected maximum of a Gaussian response by about 10 %.
    # A duration below the site's is never only a note, because its extremes are unsafe.
    severity = INFO if 1 < settings.duration / duration < 4 else WARNING
    return settings, (Alert(severity=severity, code="site_duration", message=text, remedy=remedy),)


def within_turbine_data(
    model: Model, cases: Sequence[LoadCase]
) -> tuple[list[LoadCase], tuple[Alert, ...]]:
    """Limit the wind speeds of a lifetime's load cases to the turbine data, with a warning.

    Above the data, the standard deviation σ of the wind is kept. Below them, σ is reduced so that
    U σ is kept, to which the variation of the thrust is proportional.
    """
    speeds = model.wind_speeds
    limited = {}
    for case in cases if speeds else ():
        covered = any(turbine.covers(case.operation) for turbine in model.turbines)
        if case.wind_speed and case.parked is None and not covered:
            speed = float(np.clip(case.wind_speed, speeds[0], speeds[-1]))
            ratio = case.wind_speed / speed
            intensity = turbulence_intensity(case, model.options) * ratio * min(ratio, 1.0)
            limited[case] = replace(case, wind_speed=speed, turbulence=intensity or None)
    if not limited:
        return list(cases), ()
    alert = Alert(
        severity=WARNING,
        code="wind_range",
        message=f"The loads of {with_count(len(limited), 'load case')} are only estimates, because"
        f" their wind speeds lie outside the turbine data ({speeds[0]:g} to {speeds[-1]:g} m/s)."
        " They are computed at the nearest wind speed of the data.",
        remedy="Add linearisations from cut-in to cut-out, or use a deck with its controller.",
        states=tuple(case.name for case in limited),
    )
    return [limited.get(case, case) for case in cases], (alert,)


def in_direction(
    case: LoadCase, name: str, misalignment: float, fraction: float, wind_heading: float
) -> LoadCase:
    """Return a copy of a load case in one of a site's directions, with a `fraction` of its hours.

    The waves and the current travel at `misalignment` from `wind_heading` [rad].
    """
    heading = float(signed_angle(wind_heading + misalignment))
    return replace(
        case,
        name=name,
        sea=replace(case.sea, heading=heading),
        current=case.current and replace(case.current, sub_surface_heading=heading),
        wind_heading=wind_heading,
        hours=fraction * case.hours,
    )


def produces_power(case: LoadCase) -> bool:
    """Return whether the turbine operates throughout a load case."""
    return case.wind_speed > 0 and case.parked is None and case.shutdown is None


def is_extrapolated(case: LoadCase) -> bool:
    """Return whether a load case counts for the extrapolation of DLC 1.1."""
    return EXTRAPOLATED in case.design_cases and case.hours > 0 and produces_power(case)


def signed_angle(angle: float | np.ndarray) -> np.ndarray:
    """Return angles [rad] between -π and π."""
    return np.angle(np.exp(1j * angle))


def load_case_label(case: LoadCase) -> str:
    """Return the name of a load case with its wind, sea and operation."""
    return f"{case.name} ({conditions_label(case)})"


def conditions_label(case: LoadCase) -> str:
    """Return wind, sea and operation of a load case in a few words."""
    seas = case.seas
    parts = [f"{case.wind_speed:.1f} m/s"]
    heights = [f"{s.height:.2f}" for s in seas if s.kind != "still"]
    if heights:
        parts.append(f"Hs {' and '.join(heights)} m")
    periods = [f"{s.peak_period:.1f}" for s in seas if s.peak_period is not None]
    if periods:
        parts.append(f"Tp {' and '.join(periods)} s")
    if case.wind_heading:
        parts.append(f"wind {np.degrees(case.wind_heading):z.0f}°")
    if any(sea.heading for sea in seas):
        parts.append(f"waves {' and '.join(f'{np.degrees(s.heading):z.0f}°' for s in seas)}")
    parts += water_labels(case.operation)
    operation = operation_label(case)
    return ", ".join(parts if operation == "operating" else [*parts, operation])


def dominant_sea(case: LoadCase) -> SeaState:
    """Return the sea with the largest Hs."""
    return max(case.seas, key=lambda sea: sea.height)


def operation_label(case: LoadCase) -> str:
    """Return whether the turbine runs, shuts down, is parked or idles."""
    if stop := case.shutdown:
        # In a trip the generator torque vanishes at once; a stop takes `torque_time` to remove it.
        text = f"{'stop' if stop.torque_time else 'trip'} at {np.degrees(stop.pitch_rate):.2g}°/s"
        return f"{text}, {stop.delay:g} s into a gust" if stop.gust else text
    if case.parked is None:
        return "operating" if case.wind_speed else "parked"
    return parked_label(case.parked)
