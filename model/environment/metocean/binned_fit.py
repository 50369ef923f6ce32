"""Fits of constant parameters, and of their dependence on another variable over classes of it.

These fits use weighted least squares and moments of logarithms. They are the starting values of the
maximum likelihood, and the method of [1].

References
----------
[1] The doctoral thesis from which the method comes; see docs/validation/source_results.md.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.optimize import minimize_scalar

from model.environment.metocean.joint_distribution import (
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
    centre : (c,) array
        Mean of the other variable in each class.
    count : (c,) array
        States in each class.
    parameters : dict of str to (c,) array
    span : (2,) array
        Smallest and largest value of the other variable, over all states.
    """

    centre: NDArray
    count: NDArray
    parameters: Mapping[str, NDArray]
    span: NDArray


def checked_values(name: str, x: ArrayLike) -> NDArray:
    """Return values (n) that can be fitted, zeros replaced by a small positive number.

    Raises
    ------
    ValueError
        If there are fewer than ten values, or values that are negative, not finite or all equal.
    """
    x = np.asarray(x, dtype=float)
    if x.ndim != 1 or len(x) < 10:
        raise ValueError(f"{name}: {x.size} values are too few for a fit")
    bad, negative = int((~np.isfinite(x)).sum()), int((x < 0).sum())
    if bad or negative:
        raise ValueError(
            f"{name}: {bad} values are not finite and {negative} are negative; remove these rows"
        )
    if not np.ptp(x) > 0:
        raise ValueError(f"{name} is {x[0]:g} throughout; a constant column has no distribution")
    return np.maximum(x, 1e-9 * x.max())


def constant_fit(form: VariableForm, x: NDArray, method: str) -> dict[str, float]:
    """Fit a distribution whose parameters are constant.

    Parameters
    ----------
    x : (n,) array
        Values of the variable.
    method : {"likelihood", "least_squares"}
    """
    if form.family != "weibull":
        log = np.log(x)
        known = {"mean_log": log.mean(), "std_log": log.std(), "variance_log": log.var()}
        out = {p: float(known[p]) for p in form.forms}
    elif method == "least_squares":
        out = _weibull_least_squares(form, x)
    else:
        out = _weibull_start(form, x)
    fixed = {p: value for (p, _), value in form.fixed.items() if form.forms[p] == "constant"}
    return out | fixed


def _weibull_start(form: VariableForm, x: NDArray) -> dict[str, float]:
    location = form.fixed.get(("location", 0), 0.0)
    if "location" in form.forms and ("location", 0) not in form.fixed:
        location = _likely_location(x)
    scale, shape = _weibull_likelihood(x - location)
    all_parameters = {"scale": scale, "shape": shape, "location": location, "exponent": 1.0}
    return {p: all_parameters[p] for p in form.forms}


def _weibull_likelihood(x) -> tuple[float, float]:
    """Return scale and shape of a two-parameter Weibull distribution by maximum likelihood.

    Newton's method for the shape.
    """
    top = x.max()
    y = np.maximum(x / top, 1e-12)
    log = np.log(y)
    mean, k = log.mean(), float(np.clip(1.28 / max(log.std(), 1e-6), 0.2, 50.0))
    for _ in range(40):
        p = y**k
        s0, s1, s2 = p.sum(), (p * log).sum(), (p * log**2).sum()
        error = s1 / s0 - 1 / k - mean
        slope = s2 / s0 - (s1 / s0) ** 2 + 1 / k**2
        change = float(np.clip(error / slope, -k / 2, k))
        k -= change
        if abs(change) < 1e-10 * k:
            break
    return float(top * np.mean(y**k) ** (1 / k)), k


def _likely_location(x) -> float:
    """Return the location of the largest likelihood, profiled over scale and shape."""
    minimum, span = float(x.min()), float(x.mean() - x.min())

    def loss(log_gap):
        location = minimum - np.exp(log_gap)
        scale, shape = _weibull_likelihood(x - location)
        p = {"scale": scale, "shape": shape, "location": location}
        return -family_log_density("weibull", x, p).sum()

    # closer to the smallest value than the spacing of values, the likelihood is unbounded
    bounds = (np.log(max(span / len(x), 1e-6 * span)), np.log(5 * span))
    return minimum - float(np.exp(_minimise(loss, bounds, 1e-4)))


def _weibull_least_squares(form: VariableForm, x: NDArray) -> dict[str, float]:
    """Return Weibull parameters by least squares of quantiles with weights x².

    A free location or exponent is found by search.
    """
    x = np.sort(x)
    p = (np.arange(len(x)) + 0.5) / len(x)
    w = x**2 / np.sum(x**2)
    third = [q for q in ("location", "exponent") if q in form.forms]
    known = {q: form.fixed[q, 0] for q in third if (q, 0) in form.fixed}

    def regress(values):
        """Return the squared error and the scale and shape of the regression."""
        location, exponent = values.get("location", 0.0), values.get("exponent", 1.0)
        y, z = np.log(x - location), np.log(-np.log1p(-(p ** (1 / exponent))))
        my, mz = w @ y, w @ z
        slope = (w @ ((z - mz) * (y - my))) / (w @ (z - mz) ** 2)
        predicted = location + np.exp(my + slope * (z - mz))
        return float(w @ (predicted - x) ** 2), (float(np.exp(my - slope * mz)), 1 / float(slope))

    free = [q for q in third if q not in known]
    if free == ["exponent"]:
        log = _minimise(
            lambda t: regress({"exponent": float(np.exp(t))})[0], (np.log(0.05), np.log(50.0)), 1e-6
        )
        known = {"exponent": float(np.exp(log))}
    elif free:
        bounds = (np.log(1e-6 * x.mean()), np.log(5 * x.mean()))
        log = _minimise(lambda t: regress({"location": float(x[0] - np.exp(t))})[0], bounds, 1e-6)
        known = {"location": float(x[0] - np.exp(log))}
    scale, shape = regress(known)[1]
    return {"scale": scale, "shape": shape} | known


def _minimise(function, bounds, tolerance):
    """Return the position of the smallest value of a function between bounds."""
    options = {"xatol": tolerance}
    return float(minimize_scalar(function, bounds=bounds, method="bounded", options=options).x)


def fit_classes(form: VariableForm, x: NDArray, given: NDArray, method: str) -> Classes:
    """Fit a distribution separately in classes of another variable.

    Parameters
    ----------
    x : (n,) array
        Values of the variable.
    given : (n,) array
        Values of the variable that defines the classes.
    method : {"likelihood", "least_squares"}

    Raises
    ------
    ValueError
        If fewer than three classes have enough states.
    """
    width = _CLASS_WIDTH.get(form.given or "", float(np.ptp(given)) / 40)
    # classes of wind speed are centred on whole numbers
    number = np.floor(given / width + (0.5 if form.given == WIND else 0.0)).astype(int)
    order = np.argsort(number, kind="stable")
    _, start = np.unique(number[order], return_index=True)
    groups = [g for g in np.split(order, start[1:]) if len(g) >= _MIN_STATES and np.ptp(x[g]) > 0]
    if len(groups) < 3:
        raise ValueError(
            f"{form.name}: only {len(groups)} classes of {form.given} of width {width:g} have "
            f"{_MIN_STATES} sea states or more; three are needed"
        )
    constant = [p for p, kind in form.forms.items() if kind == "constant"]
    plain = VariableForm(
        name=form.name,
        family=form.family,
        forms=dict.fromkeys(form.forms, "constant"),
        fixed={key: value for key, value in form.fixed.items() if key[0] in constant},
    )
    fits = [constant_fit(plain, x[g], method) for g in groups]
    return Classes(
        centre=np.array([given[g].mean() for g in groups]),
        count=np.array([len(g) for g in groups]),
        parameters={p: np.array([f[p] for f in fits]) for p in form.forms},
        span=np.array([given.min(), given.max()]),
    )


def fit_form(form: VariableForm, name: str, classes: Classes) -> tuple[float, ...]:
    """Fit the form of a parameter to its values in classes by weighted least squares.

    All forms are linear but for the third coefficient. It is scanned and then refined, so that no
    starting values are needed.

    Returns
    -------
    tuple of float
        Coefficients as in `Dependence`.
    """
    x, y, w = classes.centre, classes.parameters[name], np.sqrt(classes.count)
    kind = form.forms[name]
    fixed = {k: v for (p, k), v in form.fixed.items() if p == name}
    if kind == "constant":
        return (fixed.get(0, float(np.average(y, weights=classes.count))),)

    minimum = -np.inf if name in ANY_SIGN else 0.1 * y.min()
    free = [k for k in (0, 1) if k not in fixed]

    def solve(third: float) -> tuple[float, tuple[float, float, float]]:
        """Return the squared error and the coefficients for a third coefficient."""
        g, ends = (form_value(kind, (0.0, 1.0, third), at) for at in (x, classes.span))
        basis = np.stack([np.ones_like(g), g], axis=-1)
        c = np.array([fixed.get(0, 0.0), fixed.get(1, 0.0)])
        if free:
            rows, target = w[:, None] * basis[:, free], w * (y - basis @ c)
            c[free] = np.linalg.lstsq(rows, target, rcond=None)[0]
        low = ends[np.argmin(c[0] + c[1] * ends)]  # forms are monotonic: an end of the span decides
        if c[0] + c[1] * low < minimum and len(free) == 2:
            above = w * (g - low)
            c[1] = (above @ (w * (y - minimum))) / (above @ above)
            c[0] = minimum - c[1] * low
        valid = np.min(c[0] + c[1] * ends) > 0 or minimum < 0
        loss = np.sum((w * (y - basis @ c)) ** 2) if valid else 1e300
        return float(loss), (float(c[0]), float(c[1]), float(third))

    if 2 in fixed:
        return solve(fixed[2])[1]
    scale = 1.0 if kind == "power" else 1 / max(x.mean(), 1e-12)
    grid = np.unique(np.abs(_EXPONENTS)) * scale if kind == "hyperbolic" else _EXPONENTS * scale
    best = int(np.argmin([solve(t)[0] for t in grid]))
    low, high = grid[max(best - 1, 0)], grid[min(best + 1, len(grid) - 1)]
    if low < 0 < high:  # 0 makes a constant of any form
        low, high = (low, -1e-3 * scale) if grid[best] < 0 else (1e-3 * scale, high)
    refined = _minimise(lambda t: solve(t)[0], (low, high), 1e-8)
    return min(solve(refined), solve(grid[best]))[1]
