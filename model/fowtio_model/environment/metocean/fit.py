"""Fits of joint distributions to metocean records, their goodness and their uncertainty.

Each variable is fitted separately, given at most one other. Maximum likelihood uses all states at
once; the derivatives of the log-likelihood of every state give the steps and the bootstrap.
Weighted least squares fits quantiles, the large ones most, and coefficients over classes of the
other variable, as chapter 7 of the source thesis does.

Source: Haselsteiner and Thoben (2020); Haselsteiner et al. (2020); Source thesis.

Theory: docs/theory/methods.md#long-term-statistics
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike
from scipy.special import kolmogorov, ndtr, ndtri

from fowtio_model.conventions import freeze
from fowtio_model.environment.metocean.binned_fit import (
    VariableForm,
    checked_values,
    constant_fit,
    fit_classes,
    fit_form,
)
from fowtio_model.environment.metocean.joint_distribution import (
    HEIGHT,
    PERIOD,
    WIND,
    JointDistribution,
    Variable,
    log_density,
    variable_from_normal,
    variable_to_normal,
)
from fowtio_model.environment.metocean.likelihood import Likelihood

METHODS = ("likelihood", "least_squares")
_MAX_PERIOD_EXPONENT = 0.5


@dataclass(frozen=True, eq=False, kw_only=True)
class Goodness:
    """Goodness of the fit of a distribution.

    Attributes
    ----------
    free : int
        Number of free coefficients.
    aic : float
        Akaike's information criterion.
    ks_distance : float
        Kolmogorov-Smirnov distance.
    ks_probability : float
        Probability of a larger distance for independent states. Hourly states are not independent.
    model_quantiles, data_quantiles : (quantiles,) array
        For a QQ plot. Those of a conditional variable are standard normal variables.
    """

    log_likelihood: float
    free: int
    aic: float
    ks_distance: float
    ks_probability: float
    model_quantiles: np.ndarray
    data_quantiles: np.ndarray

    def __post_init__(self) -> None:
        freeze(self, model_quantiles=("p",), data_quantiles=("p",))


@dataclass(frozen=True, eq=False, kw_only=True)
class FittedVariable:
    """One fitted variable."""

    variable: Variable
    form: VariableForm
    goodness: Goodness
    method: str


@dataclass(frozen=True, eq=False, kw_only=True)
class Fit:
    """A fitted joint distribution.

    Attributes
    ----------
    count : int
        Number of states.
    """

    model: JointDistribution
    variables: tuple[FittedVariable, ...]
    count: int


def site_forms(wind: str = "exponentiated") -> tuple[VariableForm, ...]:
    """Return the distributions to fit to the wind speed U, to Hs given U, and to Tp given Hs.

    They form a conditional model:

    - U is Weibull distributed.
    - Hs is Weibull distributed, with a scale and a shape that each vary as c1 + c2 U^c3.
    - Tp is lognormal. ln Tp has the mean c1 + c2 Hs^c3 and the variance c2 exp(c3 Hs), which tends
      to zero for large Hs (equation 7.12).

    Source: Source thesis, section 7.3.

    Parameters
    ----------
    wind : {"two_parameter", "three_parameter", "exponentiated"}
        Weibull distribution of the wind speed.

    Raises
    ------
    ValueError
        If the wind distribution is unknown.
    """
    extra: dict[str, dict[str, str]] = {
        "two_parameter": {},
        "three_parameter": {"location": "constant"},
        "exponentiated": {"exponent": "constant"},
    }
    if wind not in extra:
        raise ValueError(f"unknown wind distribution {wind!r}; use one of {', '.join(extra)}")
    weibull = {"scale": "constant", "shape": "constant"}
    return (
        VariableForm(name=WIND, family="weibull", forms=weibull | extra[wind]),
        VariableForm(
            name=HEIGHT, family="weibull", forms={"scale": "power", "shape": "power"}, given=WIND
        ),
        VariableForm(
            name=PERIOD,
            family="lognormal_variance",
            forms={"mean_log": "power", "variance_log": "exponential"},
            given=HEIGHT,
            fixed={("variance_log", 0): 0.0},  # c1
        ),
    )


def fit_joint(
    states: Mapping[str, np.ndarray], wind: str = "exponentiated", method: str = "likelihood"
) -> Fit:
    """Fit the joint distribution of Hs and, if the record has them, wind speed and wave period.

    The distributions are those of `site_forms`. Hs may get an exponentiated Weibull distribution,
    because a plain one underestimates the upper tail of real records.

    Source: Source thesis, section 7.3; Haselsteiner and Thoben (2020); Haselsteiner et al. (2020).

    Parameters
    ----------
    states : dict of str to (states,) array
        Finite values by the name of the variable.
    wind : {"two_parameter", "three_parameter", "exponentiated"}
        Weibull distribution of the wind speed.
    method : {"likelihood", "least_squares"}
        Method of the fits. Hs without wind is always fitted by least squares.

    Raises
    ------
    ValueError
        If Hs is missing, the lengths differ, an option is unknown, or the values cannot be fitted.
    """
    lengths = {name: len(values) for name, values in states.items()}
    if HEIGHT not in states or len(set(lengths.values())) != 1:
        raise ValueError(f"states hold {lengths}; the fit needs {HEIGHT}, and all of one length")

    wind_form, height_form, period_form = site_forms(wind)
    height = states[HEIGHT]
    if WIND in states:
        # Hs gets a plain or an exponentiated Weibull distribution, whichever has the lower AIC.
        # The exponent 5 (Haselsteiner et al. 2020) gives the long tail of swell in light wind.
        forms = {**height_form.forms, "exponent": "constant"}
        skewed = replace(height_form, forms=forms, fixed={("exponent", 0): 5.0})
        candidates = [fit_variable(f, height, states[WIND], method) for f in (height_form, skewed)]
        best = min(candidates, key=lambda candidate: candidate.goodness.aic)
        fitted = [fit_variable(wind_form, states[WIND], method=method), best]
    else:
        # The likelihood follows the many low seas and misses storms (Haselsteiner and Thoben 2020).
        forms = dict.fromkeys(("scale", "shape", "exponent"), "constant")
        marginal_form = VariableForm(name=HEIGHT, family="weibull", forms=forms)
        fitted = [fit_variable(marginal_form, height, method="least_squares")]

    for name, values in states.items():
        if name not in (WIND, HEIGHT):  # a wave period
            fitted.append(_fit_period(replace(period_form, name=name), values, height, method))
    model = JointDistribution(variables=tuple(f.variable for f in fitted))
    return Fit(model=model, variables=tuple(fitted), count=len(height))


def _fit_period(
    form: VariableForm, period: np.ndarray, height: np.ndarray, method: str
) -> FittedVariable:
    """Fit a wave period T given Hs, with the mean c1 + c2 Hs^c3 of ln T limited to c3 ≤ 0.5.

    Swell makes the periods of low seas nearly constant. A free exponent follows that bend, and
    extrapolates it to storms with periods of minutes.
    """
    fitted = fit_variable(form, period, height, method)
    c3_index = 2
    if fitted.variable.parameters["mean_log"].coefficients[c3_index] <= _MAX_PERIOD_EXPONENT:
        return fitted
    limited = replace(form, fixed={**form.fixed, ("mean_log", c3_index): _MAX_PERIOD_EXPONENT})
    return fit_variable(limited, period, height, method)


def fit_variable(
    form: VariableForm, x: ArrayLike, given: ArrayLike | None = None, method: str = "likelihood"
) -> FittedVariable:
    """Fit the distribution of one variable, which may be conditional on another.

    Parameters
    ----------
    form : VariableForm
        The family of the distribution, and the dependence function of each parameter.
    x : (states,) array
        Observed values of the variable.
    given : (states,) array, optional
        Values of the variable that the form depends on.
    method : {"likelihood", "least_squares"}
        Maximum likelihood, or least squares of quantiles that weight the large values most.

    Raises
    ------
    ValueError
        If values are outside the range of the distribution or do not vary, or the method is
        unknown.
    """
    if method not in METHODS:
        raise ValueError(f"unknown method {method!r}; use one of {', '.join(METHODS)}")
    x = checked_values(form.name, x)

    # A conditional distribution is first fitted in classes of the other variable, and then the
    # dependence of each parameter is fitted through the classes.
    condition = None
    start: dict[str, tuple[float, ...]]
    if form.given is None or given is None:
        start = {name: (value,) for name, value in constant_fit(form, x, method).items()}
    else:
        condition = checked_values(form.given, given)
        classes = fit_classes(form, x, condition, method)
        start = {name: fit_form(form, name, classes) for name in form.forms}

    # The likelihood of all states refines that start. A fit with a location keeps its start.
    likelihood = Likelihood(form, x, condition, start)
    if method == "likelihood" and "location" not in form.forms:
        likelihood.maximise()
    variable = likelihood.variable()
    return FittedVariable(
        variable=variable,
        form=form,
        goodness=_goodness(variable, x, condition, likelihood.free),
        method=method,
    )


def _goodness(
    variable: Variable, x: np.ndarray, given: np.ndarray | None, free: int, points: int = 400
) -> Goodness:
    """Return the AIC, the Kolmogorov-Smirnov test and the QQ plot of a fitted variable.

    It was fitted with `free` coefficients to the values x (states,), conditional on `given`.
    """
    count = len(x)
    log_likelihood = float(log_density(variable, x, given).sum())

    # The empirical distribution steps from rank / count to (rank + 1) / count at each value.
    normal = np.sort(variable_to_normal(variable, x, given))
    cdf = ndtr(normal)
    rank = np.arange(count)
    ks_distance = float(max(np.max((rank + 1) / count - cdf), np.max(cdf - rank / count)))

    # The QQ plot has equally spaced probabilities, and more in the upper tail of a long record.
    probabilities = (np.arange(points) + 0.5) / points
    tail = 1 - np.geomspace(1 / points, 0.5 / count, 60) if count > points else np.array([])
    probabilities = np.sort(np.concatenate([probabilities, tail]))
    if given is None:
        model_quantiles = variable_from_normal(variable, ndtri(probabilities))
        data_quantiles = np.quantile(x, probabilities)
    else:  # the states have different distributions, so they are compared as normal variables
        model_quantiles = ndtri(probabilities)
        data_quantiles = np.quantile(normal, probabilities)
    return Goodness(
        log_likelihood=log_likelihood,
        free=free,
        aic=2 * free - 2 * log_likelihood,
        ks_distance=ks_distance,
        ks_probability=float(kolmogorov(np.sqrt(count) * ks_distance)),
        model_quantiles=model_quantiles,
        data_quantiles=data_quantiles,
    )


def bootstrap(
    fit: Fit, states: Mapping[str, np.ndarray], count: int = 200, block: int = 1, seed: int = 0
) -> tuple[JointDistribution, ...]:
    """Return `count` joint distributions whose scatter shows the sampling uncertainty of a fit.

    This is a block bootstrap. The record of sea states is cut into blocks, which preserve the
    correlation of consecutive states. Each replicate draws as many blocks, with replacement, and
    refits the distribution to them. The refit is one Newton step on the likelihood, which is exact
    to first order. The location parameter of a distribution keeps its fitted value.

    Parameters
    ----------
    fit : Fit
        A fit by maximum likelihood.
    states : dict of str to (states,) array
        The states of the fit.
    count : int
        Number of replicates.
    block : int
        States in a block: 1 for independent states, some days for an hourly record.
    seed : int
        Seed of the random draws.

    Raises
    ------
    ValueError
        If the fit is by least squares.
    """
    if any(fitted.method != "likelihood" for fitted in fit.variables):
        raise ValueError("the bootstrap needs a fit by likelihood")

    rng = np.random.default_rng(seed)
    block_count = int(np.ceil(fit.count / block))  # `fit.count` is the number of sea states
    draws = (rng.integers(block_count, size=block_count) for _ in range(count))
    # `times_drawn[i, j]` is how often replicate i has drawn block j.
    times_drawn = np.stack(
        [np.bincount(drawn, minlength=block_count) for drawn in draws], dtype=float
    )

    # Each variable, such as wind speed or Hs, is refitted separately to the same draws.
    refits_by_variable = []
    for fitted in fit.variables:
        likelihood = _likelihood_at(fitted.variable, fitted.form, states)
        refits_by_variable.append(likelihood.replicates(times_drawn, block))
    refits_by_replicate = zip(*refits_by_variable, strict=True)
    return tuple(JointDistribution(variables=refits) for refits in refits_by_replicate)


def _likelihood_at(
    variable: Variable, form: VariableForm, states: Mapping[str, np.ndarray]
) -> Likelihood:
    """Return the likelihood function of sea states, starting at a fitted variable's coefficients.

    `form` is that of the fit. `form.given` names the variable on which this one depends, if any,
    and the keys of `form.forms` are the parameters of the distribution, such as scale and shape.
    """
    values = checked_values(form.name, states[form.name])
    given = checked_values(form.given, states[form.given]) if form.given else None
    coefficients = {name: variable.parameters[name].coefficients for name in form.forms}
    return Likelihood(form, values, given, start=coefficients)
