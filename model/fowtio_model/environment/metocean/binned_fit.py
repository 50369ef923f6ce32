"""Fits of constant parameters, and of their dependence on another variable over classes of it.

These fits use weighted least squares and moments of logarithms. They are the starting values of the
maximum likelihood, and the method of the source thesis. They are biased where a parameter varies
strongly within a class, as the variance of ln Tp does at small Hs.

Source: Source thesis.

Theory: docs/theory/methods.md#long-term-statistics
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

import numpy as np
import scipy
from numpy.typing import ArrayLike

from fowtio_model.environment.metocean.joint_distribution import (
    HEIGHT,
    WIND,
    family_log_density,
    form_value,
)

ANY_SIGN = ("mean_log", "location")  # parameters that may be negative
_CLASS_WIDTH = {WIND: 1.0, HEIGHT: 0.25}  # m/s, m
_MIN_STATES = 30  # in a class
_EXPONENTS = np.concatenate([np.linspace(-2, -0.05, 14), np.linspace(0.05, 5, 34)])


@dataclass(frozen=True, eq=False, kw_only=True)
class VariableForm:
    """What to fit to one variable.

    Attributes
    ----------
    family : str
        Distribution, as in `Variable`.
    forms : dict of str to str
        Form of each parameter, as in `Dependence`.
    given : str, optional
        Name of the variable that forms other than "constant" depend on.
    fixed : dict of (str, int) to float
        Known coefficients by parameter and position from 0.
    """

    name: str
    family: str
    forms: Mapping[str, str]
    given: str | None = None
    fixed: Mapping[tuple[str, int], float] = field(default_factory=dict)


@dataclass(frozen=True, eq=False, kw_only=True)
class Classes:
    """Separate fits in classes of another variable.

    Attributes
    ----------
    centre : (classes,) array
        Mean of the other variable in each class.
    count : (classes,) array
        States in each class.
    parameters : dict of str to (classes,) array
    span : (2,) array
        Smallest and largest value of the other variable, over all states.
    """

    centre: np.ndarray
    count: np.ndarray
    parameters: Mapping[str, np.ndarray]
    span: np.ndarray


def checked_values(name: str, x: ArrayLike) -> np.ndarray:
    """Return values (states,) that can be fitted, zeros replaced by a small positive number.

    Raises
    ------
    ValueError
        If there are fewer than ten values, or values that are negative, not finite or all equal.
    """
    x = np.asarray(x, dtype=float)
    if x.ndim != 1 or len(x) < 10:
        raise ValueError(f"{name}: {x.size} values are too few for a fit")
    bad = int((~np.isfinite(x)).sum())
    negative = int((x < 0).sum())
    if bad or negative:
        raise ValueError(
            f"{name}: {bad} values are not finite and {negative} are negative; remove these rows"
        )
    if not np.ptp(x) > 0:
        raise ValueError(f"{name} is {x[0]:g} throughout; a constant column has no distribution")
    return np.maximum(x, 1e-9 * x.max())


def constant_fit(form: VariableForm, x: np.ndarray, method: str) -> dict[str, float]:
    """Fit a Weibull or lognormal distribution with constant parameters; return them by name.

    Parameters
    ----------
    form : VariableForm
        The family, its parameters, and any values that are fixed.
    x : (states,) array
        Values of the variable.
    method : {"likelihood", "least_squares"}
        Method for a Weibull distribution. A lognormal one takes the moments of ln x.
    """
    if form.family != "weibull":
        log_x = np.log(x)
        moments = {"mean_log": log_x.mean(), "std_log": log_x.std(), "variance_log": log_x.var()}
        fitted = {name: float(moments[name]) for name in form.forms}
    elif method == "least_squares":
        fitted = _weibull_least_squares(form, x)
    else:  # by maximum likelihood
        fitted = _weibull_start(form, x)
    # A constant parameter that the caller has fixed overrides the fitted value. `form.forms` says
    # how each parameter depends on another variable; `form.fixed` has the keys (name, coefficient).
    fixed = {
        name: value for (name, _), value in form.fixed.items() if form.forms[name] == "constant"
    }
    return fitted | fixed


def _weibull_start(form: VariableForm, x: np.ndarray) -> dict[str, float]:
    """Fit a Weibull distribution to the values x (states,) by maximum likelihood.

    The result has those of scale, shape, location and exponent that `form` names. The exponent is
    not fitted here: it gets 1, as the starting value for `Likelihood`.
    """
    location_key = ("location", 0)  # the first and only coefficient of a constant parameter
    location = form.fixed.get(location_key, 0.0)
    if "location" in form.forms and location_key not in form.fixed:
        location = _likely_location(x)
    scale, shape = _weibull_likelihood(x - location)
    all_parameters = {"scale": scale, "shape": shape, "location": location, "exponent": 1.0}
    return {p: all_parameters[p] for p in form.forms}


def _weibull_likelihood(x: np.ndarray) -> tuple[float, float]:
    """Return scale and shape of a two-parameter Weibull distribution by maximum likelihood.

    Newton's method solves Σ xᵏ ln x / Σ xᵏ - 1/k - mean(ln x) = 0 for the shape k. The scale is
    then mean(xᵏ)^(1/k).
    """
    largest = x.max()
    y = np.maximum(x / largest, 1e-12)  # its powers cannot overflow
    log_y = np.log(y)
    mean_log = log_y.mean()

    # The first guess follows from the standard deviation of ln x, which is π / (√6 k).
    k = float(np.clip(1.28 / max(log_y.std(), 1e-6), 0.2, 50.0))
    for _ in range(40):
        weight = y**k
        total = weight.sum()
        weighted_mean = (weight * log_y).sum() / total
        residual = weighted_mean - 1 / k - mean_log
        slope = (weight * log_y**2).sum() / total - weighted_mean**2 + 1 / k**2
        step = float(np.clip(residual / slope, -k, k / 2))  # k stays within a factor of two
        k -= step
        if abs(step) < 1e-10 * k:
            break
    return float(largest * np.mean(y**k) ** (1 / k)), k


def _likely_location(x: np.ndarray) -> float:
    """Return the location of a three-parameter Weibull distribution by profile likelihood.

    The search runs over the logarithm of the gap between the location and the smallest value.
    """
    minimum = float(x.min())
    span = float(x.mean() - x.min())

    def negative_log_likelihood(log_gap: float) -> float:
        location = minimum - np.exp(log_gap)
        scale, shape = _weibull_likelihood(x - location)
        parameters = {"scale": scale, "shape": shape, "location": location}
        return -family_log_density("weibull", x, parameters).sum()

    # Closer to the smallest value than the spacing of values, the likelihood is unbounded.
    bounds = (np.log(max(span / len(x), 1e-6 * span)), np.log(5 * span))
    return minimum - float(np.exp(_minimise(negative_log_likelihood, bounds, tolerance=1e-4)))


def _weibull_least_squares(form: VariableForm, x: np.ndarray) -> dict[str, float]:
    """Fit a Weibull distribution to the quantiles of x (states,) by least squares with weights x².

    On Weibull paper, y = ln(x - location) is the straight line ln(scale) + z / shape over
    z = ln(-ln(1 - F^(1/exponent))), with the empirical distribution function F. The `form` may ask
    for a location or an exponent, but not both. Unless it is fixed, that parameter is found by a
    search over its logarithm (for the location, over that of its gap to the smallest value).
    """
    x = np.sort(x)
    cdf = (np.arange(len(x)) + 0.5) / len(x)
    weight = x**2 / np.sum(x**2)

    def regress(location: float = 0.0, exponent: float = 1.0) -> tuple[float, float, float]:
        """Fit the line on Weibull paper; return the squared error of x, the scale and the shape."""
        y = np.log(x - location)
        z = np.log(-np.log1p(-(cdf ** (1 / exponent))))
        y_mean = weight @ y
        z_mean = weight @ z
        slope = (weight @ ((z - z_mean) * (y - y_mean))) / (weight @ (z - z_mean) ** 2)
        predicted = location + np.exp(y_mean + slope * (z - z_mean))
        error = float(weight @ (predicted - x) ** 2)
        return error, float(np.exp(y_mean - slope * z_mean)), 1 / float(slope)

    def misfit(**parameters: float) -> float:
        error, _, _ = regress(**parameters)
        return error

    # The keys of `form.fixed` are (parameter, coefficient); a constant has only coefficient 0.
    optional = [name for name in ("location", "exponent") if name in form.forms]
    known = {name: form.fixed[name, 0] for name in optional if (name, 0) in form.fixed}
    free = [name for name in optional if name not in known]
    if free == ["exponent"]:
        bounds = (np.log(0.05), np.log(50.0))
        log_exponent = _minimise(
            lambda t: misfit(exponent=float(np.exp(t))), bounds, tolerance=1e-6
        )
        known = {"exponent": float(np.exp(log_exponent))}
    elif free:  # the location lies a gap below the smallest value
        bounds = (np.log(1e-6 * x.mean()), np.log(5 * x.mean()))
        log_gap = _minimise(
            lambda t: misfit(location=float(x[0] - np.exp(t))), bounds, tolerance=1e-6
        )
        known = {"location": float(x[0] - np.exp(log_gap))}
    _, scale, shape = regress(**known)
    return {"scale": scale, "shape": shape} | known


def _minimise(
    function: Callable[[float], float], bounds: tuple[float, float], tolerance: float
) -> float:
    """Return the position of the smallest value of a function between bounds."""
    options = {"xatol": tolerance}
    return float(
        scipy.optimize.minimize_scalar(function, bounds=bounds, method="bounded", options=options).x
    )


def fit_classes(form: VariableForm, x: np.ndarray, given: np.ndarray, method: str) -> Classes:
    """Fit a distribution separately in classes (bins) of another variable.

    Source: Source thesis, section 7.3.

    Parameters
    ----------
    form : VariableForm
        The family, its parameters, and the name of the other variable.
    x : (states,) array
        Values of the variable.
    given : (states,) array
        Values of the variable that defines the classes.
    method : {"likelihood", "least_squares"}
        Method of the fit within each class.

    Raises
    ------
    ValueError
        If fewer than three classes have enough states.
    """
    # Wind speed and Hs have standard class widths; any other variable gets 40 classes.
    width = _CLASS_WIDTH.get(form.given or "", float(np.ptp(given)) / 40)
    # classes of wind speed are centred on whole numbers
    class_index = np.floor(given / width + (0.5 if form.given == WIND else 0.0)).astype(int)
    order = np.argsort(class_index, kind="stable")
    _, start = np.unique(class_index[order], return_index=True)
    groups = np.split(order, start[1:])  # the indices of the states in each class
    groups = [group for group in groups if len(group) >= _MIN_STATES and np.ptp(x[group]) > 0]
    if len(groups) < 3:
        raise ValueError(
            f"{form.name}: only {len(groups)} classes of {form.given} of width {width:g} have "
            f"{_MIN_STATES} sea states or more; three are needed"
        )

    # Within a class all parameters are constant, so only fixed constants still apply.
    constant = [name for name, kind in form.forms.items() if kind == "constant"]
    within_class = VariableForm(
        name=form.name,
        family=form.family,
        forms=dict.fromkeys(form.forms, "constant"),
        fixed={(name, k): value for (name, k), value in form.fixed.items() if name in constant},
    )
    fits = [constant_fit(within_class, x[group], method) for group in groups]
    return Classes(
        centre=np.array([given[group].mean() for group in groups]),
        count=np.array([len(group) for group in groups]),
        parameters={name: np.array([fit[name] for fit in fits]) for name in form.forms},
        span=np.array([given.min(), given.max()]),
    )


def fit_form(form: VariableForm, name: str, classes: Classes) -> tuple[float, ...]:
    """Fit a dependence function c1 + c2 g(x; c3) to the values of one parameter in classes of x.

    `classes` has the parameter `name` as fitted in each class (bin) of the other variable x. `form`
    says which function g it follows (a power, an exponential or a hyperbola), and which
    coefficients are fixed. The least squares are weighted by the number of sea states in each
    class. They are linear in c1 and c2; c3 is scanned and then refined, so it needs no first guess.

    Source: Source thesis, section 7.3.

    Returns
    -------
    tuple of float
        c1, c2 and c3 of the parameter `name`, or c1 alone for a constant; see `Dependence`.
    """
    x = classes.centre
    y = classes.parameters[name]
    weight = np.sqrt(classes.count)
    kind = form.forms[name]
    # The indices 0, 1 and 2 stand for c1, c2 and c3.
    fixed = {index: value for (parameter, index), value in form.fixed.items() if parameter == name}
    if kind == "constant":
        return (fixed.get(0, float(np.average(y, weights=classes.count))),)

    # If c1 and c2 are free, a positive parameter is kept above a tenth of its smallest class value.
    floor = -np.inf if name in ANY_SIGN else 0.1 * y.min()
    free = [index for index in (0, 1) if index not in fixed]

    def solve(c3: float) -> tuple[float, tuple[float, float, float]]:
        """Fit y = c1 + c2 g(x; c3) for a given c3; return the squared error and (c1, c2, c3)."""
        g = form_value(kind, (0.0, 1.0, c3), x)
        basis = np.stack([np.ones_like(g), g], axis=-1)
        linear = np.array([fixed.get(0, 0.0), fixed.get(1, 0.0)])
        if free:
            matrix = weight[:, None] * basis[:, free]
            linear[free] = np.linalg.lstsq(matrix, weight * (y - basis @ linear), rcond=None)[0]
        c1, c2 = linear

        # g is monotonic, so the fit is lowest at an end of the data. If it is below the floor
        # there, it is repeated through that point of the floor.
        g_ends = form_value(kind, (0.0, 1.0, c3), classes.span)
        g_lowest = g_ends[np.argmin(c1 + c2 * g_ends)]
        if c1 + c2 * g_lowest < floor and len(free) == 2:
            regressor = weight * (g - g_lowest)
            c2 = (regressor @ (weight * (y - floor))) / (regressor @ regressor)
            c1 = floor - c2 * g_lowest

        # Reject a fit that makes a positive parameter negative anywhere within the data.
        valid = np.min(c1 + c2 * g_ends) > 0 or floor < 0
        error = np.sum((weight * (y - basis @ [c1, c2])) ** 2) if valid else 1e300
        return float(error), (float(c1), float(c2), float(c3))

    def misfit(c3: float) -> float:
        error, _ = solve(c3)
        return error

    c3_candidates = [fixed[2]] if 2 in fixed else _search_c3(misfit, kind, x)
    _, coefficients = min(solve(c3) for c3 in c3_candidates)  # the one with the smallest error
    return coefficients


def _search_c3(misfit: Callable[[float], float], kind: str, x: np.ndarray) -> list[float]:
    """Minimise the misfit of a dependence function c1 + c2 g(x; c3) over c3.

    `kind` names the function g. A grid of c3 is scanned, and its best point is refined between its
    neighbours. Both the refined value and that point are returned, as either may be the better.
    """
    # Except in a power, c3 has the unit of 1 / x. A hyperbola with c3 < 0 would have a pole.
    scale = 1.0 if kind == "power" else 1 / max(x.mean(), 1e-12)
    grid = np.unique(np.abs(_EXPONENTS)) * scale if kind == "hyperbolic" else _EXPONENTS * scale
    best = int(np.argmin([misfit(c3) for c3 in grid]))
    low, high = grid[max(best - 1, 0)], grid[min(best + 1, len(grid) - 1)]
    if low < 0 < high:  # avoid c3 = 0, where every g is constant
        low, high = (low, -1e-3 * scale) if grid[best] < 0 else (1e-3 * scale, high)
    refined = _minimise(misfit, (low, high), tolerance=1e-8)
    return [refined, grid[best]]
