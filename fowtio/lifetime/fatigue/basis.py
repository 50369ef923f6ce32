"""Whether load cases describe a year of turbulent wind and waves, as a fatigue verdict requires."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

import numpy as np

from fowtio.alerts import WARNING, Alert, with_count
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import ModelOptions
from fowtio.analysis.wind import turbulence_intensity
from fowtio.lifetime.load_cases import NORMAL
from fowtio.lifetime.load_table import LoadTable
from fowtio.study.load_case_table import LEAP_YEAR_HOURS, MIN_COVERAGE
from fowtio_model.conventions import HOURS_PER_YEAR

MAX_MISREAD_INTENSITY = 0.01  # any fraction that is read as per cent gives at most this
MIN_MEAN_INTENSITY = 0.04  # offshore means are 5 % and more; σ in m/s read as per cent is 1 to 3 %
CUT_IN = 4.0  # m/s; slower wind causes no fatigue of a parked turbine
MAX_INACTIVE = 0.5  # of the hours; wind is this often below cut-in only for means below 4.3 m/s
FAILED_CASES = "load cases failed"
_WEIBULL = "a scatter matrix takes its wind from fowtio loads --weibull."


def total_hours(cases: Iterable[LoadCase]) -> float:
    """Return the hours per year that load cases stand for."""
    return round(float(sum(case.hours for case in cases)), 9)  # weights add up with rounding errors


def turbulence_summary(cases: Sequence[LoadCase]) -> str:
    """Return the turbulence of the load cases with hours and wind, such as "IEC class B"."""
    # A turbulence is the name of an IEC class, an intensity, or None or 0 in steady wind.
    values = [s.turbulence for s in cases if s.hours and s.wind_speed]
    parts = [f"IEC class {name}" for name in sorted({v for v in values if isinstance(v, str)})]
    intensities = [100 * v for v in values if v and not isinstance(v, str)]
    if intensities:
        distinct_ends = dict.fromkeys([f"{min(intensities):.3g}", f"{max(intensities):.3g}"])
        parts.append(f"intensity {' to '.join(distinct_ends)} %")
    steady_count = sum(not v for v in values)
    if steady_count:
        parts.append(f"none in {with_count(steady_count, 'load case')}")
    return "; ".join(parts) or "no wind"


def basis_alerts(cases: Sequence[LoadCase]) -> tuple[Alert, ...]:
    """Return the reasons why load cases allow no fatigue verdict.

    Load cases without hours count for extremes only and are not checked.
    """
    fatigue = [case for case in cases if case.hours]
    if not fatigue:
        return ()
    conditions = [*_inactivity_alerts(fatigue)] or _single_wind_alerts(fatigue)
    return (*_hours_alerts(fatigue), *_turbulence_alerts(fatigue), *conditions)


def extremes_doubt(loads: LoadTable) -> str:
    """Return why the load cases cannot prove the ultimate strength; empty if they can."""
    if any(failure.case.safety for failure in loads.failed):
        return FAILED_CASES
    # `safety` is the partial safety factor. Design storms have at least that of normal design
    # situations (`NORMAL`); everyday seas have none.
    if all(case.safety < NORMAL or case.shutdown for case in loads.cases):
        return "no extreme load case"
    highest = max(loads.cases, key=lambda case: (case.wave_height, case.safety))
    if highest.safety <= 1:
        return "no factor on the highest sea"
    # An intensity of at most 1 % is either absent, or a fraction that was read as per cent.
    windy = (case for case in loads.cases if case.wind_speed > CUT_IN and not case.shutdown)
    if any(turbulence_intensity(case, ModelOptions()) <= MAX_MISREAD_INTENSITY for case in windy):
        return "no turbulence"
    return ""


def no_verdict(
    code: str, kind: str, reason: str, remedy: str, cases: Iterable[LoadCase] = ()
) -> Alert:
    """Return the warning that the fatigue verdict is withheld; the `reason` is a clause."""
    return Alert(
        severity=WARNING,
        code=code,
        kind=kind,
        message=f"There is no fatigue verdict, because {reason}.",
        remedy=remedy,
        states=tuple(case.name for case in cases),
    )


def listed_cases(cases: Sequence[LoadCase]) -> str:
    """Return the number of load cases with the first three names."""
    names = ", ".join(case.name for case in cases[:3])
    if len(cases) > 3:
        names += ", ..."
    return f"{with_count(len(cases), 'load case')} ({names})"


def _hours_alerts(cases: Sequence[LoadCase]) -> Iterator[Alert]:
    """Withhold the verdict unless the hours add up to about a year, and name the likely cause."""
    hours, year = total_hours(cases), HOURS_PER_YEAR
    if MIN_COVERAGE * year <= hours <= LEAP_YEAR_HOURS:
        return
    if hours > year:
        remedy = "Give hours per year: divide the hours of a lifetime or a record by its years."
    elif hours <= 1.1:
        remedy = "If the values are probabilities, name their column Probability."
    elif hours <= 110:
        remedy = "If the values are per cent, name their column Probability [%]."
    else:
        remedy = (
            "Give hours per year and add the missing load cases, idling (DLC 6.4) included, until "
            f"they cover at least {100 * MIN_COVERAGE:g} % of the year."
        )
    if hours < year:
        remedy += " If the load cases come from a hindcast, use a record of at least one year."
    yield no_verdict(
        "fatigue_hours", "sum", f"the Hours add up to {hours:g}, but a year has {year:g}", remedy
    )


def _turbulence_alerts(cases: Sequence[LoadCase]) -> Iterator[Alert]:
    """Withhold the verdict if the turbulence is absent, or so weak that its unit seems wrong."""
    code = "fatigue_turbulence"
    remedy = (
        "In the column Turbulence or with fowtio loads --turbulence, give an IEC class (A+, A, B, "
        "C) or the intensity in per cent: 14, not 0.14."
    )
    windy = [case for case in cases if case.wind_speed > (0.0 if case.parked is None else CUT_IN)]
    intensity = {case: turbulence_intensity(case, ModelOptions()) for case in windy}
    steady = [case for case in windy if not intensity[case]]
    if steady:
        yield no_verdict(
            code, "none", f"there is no turbulence in {listed_cases(steady)}", remedy, steady
        )
    weak = [case for case in windy if 0 < intensity[case] <= MAX_MISREAD_INTENSITY]
    if weak:
        largest = 100 * max(intensity[case] for case in weak)
        reason = f"the turbulence intensity is at most {largest:.2g} % in {listed_cases(weak)}"
        yield no_verdict(code, "weak", reason, remedy, weak)
    if windy and not steady and not weak:
        mean = np.average(
            [intensity[case] for case in windy], weights=[case.hours for case in windy]
        )
        if mean < MIN_MEAN_INTENSITY:
            reason = f"the mean turbulence intensity is only {100 * mean:.2g} %"
            yield no_verdict(
                code, "mean", reason, f"{remedy} It is not the standard deviation in m/s."
            )


def _inactivity_alerts(cases: Sequence[LoadCase]) -> Iterator[Alert]:
    """Withhold the verdict if the turbine is stopped, or the sea is still, in most hours."""
    stopped = [case for case in cases if case.parked is not None or case.wind_speed < CUT_IN]
    without_waves = [
        case
        for case in cases
        if all(sea.kind == "still" or sea.significant_height == 0 for sea in case.seas)
    ]
    for kind, inactive, text, remedy in (
        (
            "stopped",
            stopped,
            "the turbine does not operate",
            f"Check WindSpeed and Turbine; {_WEIBULL}",
        ),
        ("no_waves", without_waves, "there are no waves", "Check the columns Hs and Spectrum."),
    ):
        fraction = total_hours(inactive) / total_hours(cases)
        if fraction > MAX_INACTIVE:
            reason = f"{text} in {100 * fraction:.0f} % of the hours"
            yield no_verdict("fatigue_conditions", kind, reason, remedy, inactive)


def _single_wind_alerts(cases: Sequence[LoadCase]) -> Iterator[Alert]:
    """Object to one operating wind speed: the life changes several times over with its choice."""
    speeds = {case.wind_speed for case in cases if case.parked is None} - {0.0}
    if len(speeds) == 1:
        reason = f"the turbine operates at only one wind speed, {speeds.pop():g} m/s"
        remedy = f"Give load cases from cut-in to cut-out; {_WEIBULL}"
        yield no_verdict("fatigue_wind", "one_speed", reason, remedy)
