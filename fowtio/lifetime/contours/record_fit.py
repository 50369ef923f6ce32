"""A joint distribution fitted to a metocean record, with the alerts of that record."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.alerts import INFO, WARNING, Alert
from fowtio.errors import ModelError
from fowtio.formats.metocean.columns import measurement_height
from fowtio.formats.metocean.record import Metocean, MetoceanReport
from fowtio.lifetime.contours.fit_checks import fit_alerts, length_alerts
from fowtio.lifetime.contours.periods import assumed_period_alert, with_peak_periods
from fowtio.lifetime.site import Site
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.environment.metocean.assumed import site_distribution
from fowtio_model.environment.metocean.fit import Fit, fit_joint
from fowtio_model.environment.metocean.joint_distribution import HEIGHT, PERIOD, WIND

MIN_SAMPLES = 500
MAX_INCOMPLETE = 0.05  # of the time; more can bias the statistics, since buoys fail in storms
_UNKNOWN_DEPENDENCE = Alert(
    severity=WARNING,
    code="assumed_wind",
    message="The extreme wind may be too low, and the loads in operation too high, because the"
    " record has no wind. The extreme wind comes from the Weibull distribution. The severe sea at"
    " every wind speed is the highest sea of the return period (IEC 61400-3-1). For fatigue, each"
    " wind speed is paired with the Hs that is exceeded equally often.",
    remedy="Set WindClass in the site file, or use a record with wind.",
)
_ONE_HOUR = Alert(
    severity=WARNING,
    code="site_duration",
    message="The values of a return period may be somewhat too high, because the record has no"
    " time step. Each row is taken as a sea state of one hour.",
    remedy="Add a column Time, or change StateDuration in the site file.",
)


@dataclass(frozen=True, eq=False, kw_only=True)
class RecordFit:
    """A joint distribution fitted to a metocean record.

    Attributes
    ----------
    states : mapping of str to (n,) array
        Complete states by quantity.
    assumptions : tuple of Alert
        What takes the place of the data that the record lacks.
    """

    fit: Fit
    states: Mapping[str, np.ndarray]
    record: Metocean
    assumptions: tuple[Alert, ...] = ()

    @property
    def state_duration(self) -> float:
        """The time step of the record [h]; one hour if it has none that a sea state can last."""
        hours = self.record.report.step / 3600
        return hours if 0 < hours <= 24 else 1.0

    @property
    def years(self) -> float:
        """The time that the fitted states cover."""
        return self.fit.count * self.state_duration / HOURS_PER_YEAR

    def alerts(self, return_period: float) -> tuple[Alert, ...]:
        """Return what is doubtful or assumed in the contour of a return period [years]."""
        return (
            *fit_alerts(self.fit.model, self.states, self.state_duration, return_period),
            *length_alerts(self.years, return_period),
            *self.assumptions,
            *self._defects(),
            *(
                Alert(severity=WARNING, code="hindcast", message=f"{t}.")
                for t in self.record.omissions
            ),
            *(() if self.record.report.step else (_ONE_HOUR,)),
        )

    def _defects(self) -> Iterator[Alert]:
        """Report the gaps and the invalid values of the record."""
        report = self.record.report
        share = self.fit.count / (len(self.record.time) + report.missing_steps)
        if not report.clean:
            yield Alert(
                severity=WARNING if share < 1 - MAX_INCOMPLETE else INFO,
                code="hindcast",
                message=f"The fit uses {100 * share:.1f} % of the time of the record"
                f" ({describe_report(report)}).",
                remedy="Check that the missing rows are not those of storms.",
            )


def measured_variables(record: Metocean) -> tuple[str, ...]:
    """Return those of wind speed, Hs and Tp that a record has, or that follow from it."""
    values = with_peak_periods(record)[0].values
    return tuple(name for name in (WIND, HEIGHT, PERIOD) if name in values)


def fit_record(record: Metocean, names: Sequence[str], wind: str, method: str) -> RecordFit:
    """Fit a joint distribution to quantities of a metocean record.

    Parameters
    ----------
    record : Metocean
        Rows without one of the quantities are left out. Tp may follow from another period.
    names : sequence of str
        The quantities to fit.
    wind, method : str
        Type of the wind's Weibull distribution, and "likelihood" or "least_squares".

    Raises
    ------
    ModelError
        There are too few complete states, a quantity is constant, or no such distribution has these
        values.
    """
    record, notes = with_peak_periods(record) if PERIOD in names else (record, [])
    rows = record.complete(*names)
    if len(rows) < MIN_SAMPLES:
        raise ModelError(
            f"{record.source}: {len(rows)} of {len(record.time)} states have {', '.join(names)}; "
            f"{MIN_SAMPLES} "
            f"are needed to fit a distribution ({describe_report(record.report)})"
        )
    flat = [n for k, n in enumerate(names) if np.ptp(rows[:, k]) == 0]
    if flat:
        raise ModelError(f"{record.source}: {', '.join(flat)} is constant throughout the record")
    states = {name: rows[:, k] for k, name in enumerate(names)}
    try:
        fit = fit_joint(states, wind, method)
    except ValueError as error:
        raise ModelError(f"{record.source}: {error}") from None
    derived = tuple(Alert(severity=INFO, code="assumed_period", message=note) for note in notes)
    return RecordFit(fit=fit, states=states, record=record, assumptions=derived)


def site_of_record(
    record: Metocean,
    *,
    hub_height: float,
    depth: float,
    wind_height: float | None = None,
    shear: float = 0.14,
    weibull: tuple[float, float] | None = None,
    wind: str = "exponentiated",
    method: str = "likelihood",
) -> tuple[Site, RecordFit]:
    """Fit the distribution of a site to a metocean record.

    Parameters
    ----------
    record : Metocean
        The time series, which must have Hs. If it has no wave period, a wind sea is assumed.
    hub_height, depth, wind_height, shear : float
        Hub height [m], water depth [m], height of the recorded wind [m] and shear exponent. By
        default the height of the wind is read from its column heading, or else is 10 m.
    weibull : (float, float), optional
        Scale [m/s] and shape of the wind speed at the hub, which a record without wind needs.
    wind, method : str
        Type of the wind's Weibull distribution, and "likelihood" or "least_squares".

    Raises
    ------
    ModelError, FormatError
        The record cannot be fitted, or it lacks a wave period but has unrecognised columns.
    """
    names = measured_variables(record)
    fitted = fit_record(record, names, wind, method)
    assumptions = list(fitted.assumptions)
    title = Path(record.source).stem.replace("_", " ")

    # Find the height to which the wind speeds refer.
    wind_column = record.column_name(WIND)
    wind_height = wind_height or measurement_height(wind_column)
    if WIND not in names:
        wind_height = hub_height
        assumptions.append(_UNKNOWN_DEPENDENCE)
    elif not wind_height and "hub" in wind_column.lower():
        wind_height = hub_height
    elif not wind_height:
        wind_height = Site.wind_height
        text = (
            f"The wind speeds at the hub may be wrong, because the column {wind_column!r} names no"
            " height. It is taken as the wind at 10 m."
        )
        remedy = "Give its height with --wind-height."
        assumptions.append(
            Alert(severity=WARNING, code="assumed_wind", message=text, remedy=remedy)
        )

    if PERIOD not in names:
        assumptions.append(assumed_period_alert(record))
        title += " (wave periods assumed)"  # every later report shows it
    normal_current, extreme_current = _currents(record)
    if normal_current is not None:
        text = (
            f"NormalCurrent is the record's mean current of {normal_current:g} m/s, and"
            f" ExtremeCurrent its largest of {extreme_current:g} m/s, without extrapolation."
        )
        assumptions.append(Alert(severity=INFO, code="assumption", message=text))
    site = Site(
        path=Path(record.source),
        title=title,
        model=site_distribution(fitted.fit.model, weibull),
        depth=depth,
        wind_height=wind_height,
        hub_height=hub_height,
        shear=shear,
        state_duration=fitted.state_duration,
        normal_current=normal_current,
        extreme_current=extreme_current,
        record_years=round(fitted.years, 4),
        report=record.report,
    )
    return site, replace(fitted, assumptions=tuple(assumptions))


def _currents(record: Metocean) -> tuple[float, float] | tuple[None, None]:
    """Return the mean and the largest speed of the current [m/s], if the record has any."""
    speeds = record.values.get("current_speed", np.zeros(0))
    speeds = speeds[np.isfinite(speeds)]
    if not speeds.size:
        return None, None
    return round(float(speeds.mean()), 2), round(float(speeds.max()), 2)


def record_alerts(site: Site, return_period: float) -> Iterator[Alert]:
    """Repeat the warnings about the record of a site, as far as its file tells them."""
    if site.record_years is not None:
        yield from length_alerts(site.record_years, return_period)
    if site.model.unknown_dependence:
        yield _UNKNOWN_DEPENDENCE


def describe_report(report: MetoceanReport) -> str:
    """Return one line of text that counts the faulty rows and values of a metocean record."""
    by_quantity = {
        "missing": report.missing,
        "sentinels": report.sentinel,
        "out of range": report.out_of_range,
        "unreadable": report.unreadable,
    }
    count_by_problem = {
        "unreadable times": report.bad_times,
        "duplicated rows": report.duplicates,
        "rows that contradict another": report.conflicting,
        "rows out of order": report.unsorted,
        f"gaps of {report.missing_steps} steps in all": report.gaps,
    }
    for words, counts in by_quantity.items():
        count_by_problem |= {
            f"{name.replace('_', ' ')} {words}": count for name, count in counts.items()
        }
    return (
        "; ".join(f"{count} {words}" for words, count in count_by_problem.items() if count)
        or "no invalid values"
    )


def record_notes(record: Metocean) -> list[str]:
    """Sentences on what was found and assumed in a record."""
    return [
        f"The record has {record.report.rows} rows: {describe_report(record.report)}.",
        *record.report.notes,
    ]
