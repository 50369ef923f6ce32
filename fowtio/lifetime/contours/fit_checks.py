"""Warnings of a fitted distribution that its record contradicts or cannot support.

Values are compared, not probabilities: the hours of a record are correlated, so a test of
significance would reject every fit to a long record.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

import numpy as np
from scipy.special import ndtri

from fowtio.alerts import WARNING, WARNING_EFFECT, Alert
from fowtio.study.load_case_table import MIN_COVERAGE
from fowtio_model.conventions import HOURS_PER_YEAR
from fowtio_model.environment.metocean.contours import reliability_index
from fowtio_model.environment.metocean.joint_distribution import (
    HEIGHT,
    PERIOD,
    UNITS,
    WIND,
    JointDistribution,
    Variable,
    marginal_return_value,
    variable_from_normal,
    variable_to_normal,
)

MAX_EXTRAPOLATION = 4.0  # return period over the length of the record; a rule of thumb
_RARE = 20  # one record in 20 exceeds the true value of a return period of 20 times its length
_TAIL_STATES = 50  # so many of the highest hourly states come from several storms
_MAX_OVERSHOOT = 1.3  # fitted over recorded maximum; a margin for a year without a great storm
_WORDS = {WIND: "wind speed", HEIGHT: "Hs", PERIOD: "Tp", "zero_crossing_period": "Tz"}

States = Mapping[str, np.ndarray]


def length_alerts(years: float, return_period: float) -> Iterator[Alert]:
    """Warn if a record lacks seasons, or is too short for a return period [years]."""
    needed = max(return_period / MAX_EXTRAPOLATION, 1.0)
    if years < MIN_COVERAGE * needed:
        yield Alert(
            severity=WARNING,
            code="short_record",
            message=f"The {return_period:g}-year values may be much too high or too low, because"
            f" they depend on the few storms of a record of only {years:.2f} years.",
            remedy=f"For a design, use whole years, at least {np.ceil(needed):g}.",
        )


def fit_alerts(
    model: JointDistribution, states: States, duration: float, return_period: float
) -> Iterator[Alert]:
    """Yield one warning for each variable whose fitted distribution contradicts the record.

    Parameters
    ----------
    states : mapping of str to (n,) array
        The recorded values to which `model` was fitted, by variable.
    duration, return_period : float
        Duration of a sea state [h], and return period of the contour [years].
    """
    years = len(states[HEIGHT]) * duration / HOURS_PER_YEAR
    # A long record may well exceed the contour, but hardly that of a much longer return period.
    rare_period = max(return_period, round(_RARE * years))
    beta = reliability_index(rare_period, duration)
    for variable in model.variables:
        name = variable.name
        findings = list(_above_return_value(model, name, states[name], beta, rare_period))
        if variable.given == (WIND,):  # Hs, which is conditional on the wind speed
            findings += _above_contour(model, states, beta, rare_period)
        findings += _quantile_misfits(model, name, states[name])
        if variable.given:
            findings += _storm_misfits(variable, states)
        if findings:
            yield Alert(
                severity=WARNING,
                code="metocean_fit",
                message=f"The design sea states may be wrong, because the fitted {_WORDS[name]}"
                f" contradicts the record: {'; '.join(findings)}.",
                remedy="Check the record for faulty values, and the quantile plot of fowtio"
                " contour. Add the storms that the fit misses as load cases.",
            )


def _above_return_value(
    model: JointDistribution, name: str, values: np.ndarray, beta: float, return_period: float
) -> Iterator[str]:
    """Yield a finding if a recorded value exceeds the fitted value of a return period [years].

    `beta` is the reliability index of that return period.
    """
    level, unit = marginal_return_value(model, name, beta), UNITS[name]
    if values.max() > level:
        yield (
            f"its {return_period:g}-year value is {level:.2f} {unit}, but the record reaches"
            f" {values.max():.2f} {unit}"
        )


def _above_contour(
    model: JointDistribution, states: States, beta: float, return_period: float
) -> Iterator[str]:
    """Yield a finding if a recorded Hs lies well above the contour at its wind speed.

    Swell in light wind can cause this. In standard normal space, the contour has the radius `beta`.
    """
    wind_variable, height_variable = model.variables[:2]
    speed, height = states[WIND], states[HEIGHT]
    wind_normal = variable_to_normal(wind_variable, speed)
    within_contour = np.abs(wind_normal) < beta
    speed, height = speed[within_contour], height[within_contour]
    # The upper branch of the circle u_wind² + u_Hs² = β² gives the largest Hs of the contour.
    height_normal = np.sqrt(beta**2 - wind_normal[within_contour] ** 2)
    contour_hs = variable_from_normal(height_variable, height_normal, speed)
    worst = np.argmax(height / contour_hs)
    if height[worst] > (1 + WARNING_EFFECT) * contour_hs[worst]:
        yield (
            f"at {speed[worst]:.1f} m/s its {return_period:g}-year contour ends at"
            f" {contour_hs[worst]:.2f} m, but the record has {height[worst]:.2f} m"
        )


def _quantile_misfits(model: JointDistribution, name: str, values: np.ndarray) -> Iterator[str]:
    """Yield findings where the fit misses the recorded median, upper tail or largest value.

    `values` are the recorded values of the variable `name`. The tail is compared at the level that
    the `_TAIL_STATES` highest values exceed, but at least at the 90 % quantile.
    """
    unit = UNITS[name]
    # -ndtri(p) is the standard normal value that is exceeded with the probability p.
    for exceedance in (0.5, min(_TAIL_STATES / len(values), 0.1)):
        fitted = marginal_return_value(model, name, -ndtri(exceedance))
        recorded = np.quantile(values, 1 - exceedance)
        if abs(fitted - recorded) > WARNING_EFFECT * recorded:
            yield (
                f"it exceeds {fitted:.2f} {unit} in {100 * exceedance:.2g} % of the time, and the"
                f" record {recorded:.2f} {unit}"
            )
    largest = marginal_return_value(model, name, -ndtri(1 / len(values)))
    if largest > _MAX_OVERSHOOT * values.max():
        yield (
            f"it reaches {largest:.2f} {unit} in the time of the record, which has at most"
            f" {values.max():.2f} {unit}"
        )


def _storm_misfits(variable: Variable, states: States) -> Iterator[str]:
    """Yield a finding if the fit misses the median of a conditional variable in storms.

    Storms are the rows in which the variable it depends on is highest. They weigh little in a fit.
    """
    (given,) = variable.given
    storms = np.argsort(states[given])[-_TAIL_STATES:]
    # The standard normal value u = 0 gives the conditional median.
    fitted = np.median(variable_from_normal(variable, u=0.0, given=states[given][storms]))
    recorded = np.median(states[variable.name][storms])
    if abs(fitted - recorded) > WARNING_EFFECT * recorded:
        yield (
            f"in the {len(storms)} rows with the highest {_WORDS[given]}, its median is"
            f" {fitted:.2f} instead of {recorded:.2f} {variable.unit}"
        )
