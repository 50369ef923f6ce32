"""Joint distributions of wind and sea as a chain of conditional distributions.

Each variable is conditional on at most one before it.

The Rosenblatt transformation u = Phi^-1(F(x | given)), variable by variable, turns states into
independent standard normal variables. It is evaluated through logarithms of probabilities, so that
states with return periods of 10,000 years keep their digits.

Source: Rosenblatt (1952).

Theory: docs/theory/methods.md#long-term-statistics
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from types import MappingProxyType
from typing import Any

import numpy as np
import scipy
from numpy.typing import ArrayLike
from scipy.special import log_ndtr, ndtri_exp

FORMS = {"constant": 1, "power": 3, "exponential": 3, "hyperbolic": 3}
FAMILIES = {
    "weibull": (("scale", "shape"), {"location": 0.0, "exponent": 1.0}),
    "lognormal": (("mean_log", "std_log"), {}),
    "lognormal_variance": (("mean_log", "variance_log"), {}),
}
WIND, HEIGHT, PERIOD = "wind_speed", "significant_height", "peak_period"
UNITS = {WIND: "m/s", HEIGHT: "m", PERIOD: "s", "zero_crossing_period": "s", "turbulence": "m/s"}
_TINY = np.finfo(float).tiny
_RAREST_FOR_MEAN = 1e-6  # probability of a node of the quadrature
_LARGEST = 1e6  # of a return value, in any unit
_NORMAL = np.linspace(-8.0, 8.0, 161)
_WEIGHT = np.exp(-0.5 * _NORMAL**2) * (_NORMAL[1] - _NORMAL[0]) / np.sqrt(2 * np.pi)
"""Standard normal variables and their probabilities; the sum of a smooth function has an error
below 1e-10.
"""


@dataclass(frozen=True, eq=False, kw_only=True)
class Dependence:
    """A parameter of a distribution as a function of another variable x.

    Attributes
    ----------
    form : {"constant", "power", "exponential", "hyperbolic"}
        c1, c1 + c2 x^c3, c1 + c2 exp(c3 x), or c1 + c2 / (1 + c3 x).
    coefficients : tuple of float
        c1, c2, c3.
    given : str, optional
        Name of the variable x, None with "constant".

    Raises
    ------
    ValueError
        If the form is unknown or the coefficients do not fit it.
    """

    form: str
    coefficients: tuple[float, ...]
    given: str | None = None

    def __post_init__(self) -> None:
        """Check that the coefficients and `given` suit the function, and store them as floats."""
        if self.form not in FORMS:
            raise ValueError(f"unknown form {self.form!r}; use one of {', '.join(FORMS)}")
        values = tuple(float(c) for c in self.coefficients)
        if len(values) != FORMS[self.form] or not np.isfinite(values).all():
            raise ValueError(
                f"the {self.form} form needs {FORMS[self.form]} finite coefficients, not {values}"
            )
        if (self.given is None) != (self.form == "constant"):
            raise ValueError(
                f"the {self.form} form "
                f"{'depends on nothing' if self.given else 'needs the name of what it depends on'}"
            )
        object.__setattr__(self, "coefficients", values)

    def __call__(self, x: ArrayLike | None = None) -> np.ndarray:
        """Return the parameter at x (...)."""
        return form_value(self.form, self.coefficients, x)


def constant(value: float) -> Dependence:
    """Return a parameter that does not depend on another variable."""
    return Dependence(form="constant", coefficients=(value,))


def form_value(
    form: str, c: Sequence[float] | np.ndarray, x: ArrayLike | None = None
) -> np.ndarray:
    """Evaluate the function by which a parameter of a distribution depends on another variable.

    Parameters
    ----------
    form : {"constant", "power", "exponential", "hyperbolic"}
        The function: c1, c1 + c2 x^c3, c1 + c2 exp(c3 x), or c1 + c2 / (1 + c3 x).
    c : (coefficients,) array
        c1, c2 and c3, or c1 alone.
    x : (...) array, optional
        Values of the other variable; a constant needs none.

    Returns
    -------
    (...) array
    """
    if form == "constant":
        return np.asarray(c[0], dtype=float)
    x = np.asarray(x, dtype=float)
    c1, c2, c3 = c
    if form == "power":
        return c1 + c2 * np.maximum(x, 0.0) ** c3
    if form == "exponential":
        return c1 + c2 * np.exp(c3 * x)
    return c1 + c2 / (1 + c3 * x)


def form_gradient(
    form: str, c: Sequence[float] | np.ndarray, x: ArrayLike | None = None
) -> np.ndarray:
    """Differentiate a dependence function c1 + c2 g(x; c3) with respect to its coefficients.

    Parameters
    ----------
    form : {"constant", "power", "exponential", "hyperbolic"}
        The function: c1, c1 + c2 x^c3, c1 + c2 exp(c3 x), or c1 + c2 / (1 + c3 x).
    c : (coefficients,) array
        c1, c2 and c3, or c1 alone.
    x : (states,) array, optional
        Values of the other variable; a constant needs none.

    Returns
    -------
    (states, coefficients) array
        One row for a constant.
    """
    if form == "constant":
        return np.ones((1, 1))
    x = np.asarray(x, dtype=float)
    one = np.ones_like(x)
    _, c2, c3 = c
    if form == "power":
        g = np.maximum(x, 0.0) ** c3
        return np.stack([one, g, c2 * g * np.log(np.maximum(x, _TINY))], axis=-1)
    if form == "exponential":
        g = np.exp(c3 * x)
        return np.stack([one, g, c2 * x * g], axis=-1)
    g = 1 / (1 + c3 * x)
    return np.stack([one, g, -c2 * x * g**2], axis=-1)


@dataclass(frozen=True, eq=False, kw_only=True)
class Variable:
    """One variable of a joint distribution.

    Attributes
    ----------
    name : str
        wind_speed, significant_height, peak_period, ...
    family : {"weibull", "lognormal", "lognormal_variance"}
        Parameters are scale and shape, optionally location and exponent, of F = (1 - exp(-((x -
        location)/scale)^shape))^exponent; mean_log and std_log; or mean_log and variance_log.
    unit : str
        By default that of the name.

    Raises
    ------
    ValueError
        If the family is unknown, a parameter is missing or not used, or parameters depend on
        different variables.
    """

    name: str
    family: str
    parameters: Mapping[str, Dependence]
    unit: str = field(default="")

    def __post_init__(self) -> None:
        """Check the parameters against the family, make them read-only, and fill in the unit."""
        if self.family not in FAMILIES:
            raise ValueError(
                f"{self.name}: unknown distribution {self.family!r}; use one of "
                f"{', '.join(FAMILIES)}"
            )
        needed, optional = FAMILIES[self.family]
        missing = [p for p in needed if p not in self.parameters]
        unused = [p for p in self.parameters if p not in needed and p not in optional]
        if missing or unused:
            raise ValueError(
                f"{self.name}: a {self.family} distribution has "
                f"{', '.join(needed + tuple(optional))}; "
                + (
                    f"{' and '.join(missing)} missing"
                    if missing
                    else f"{' and '.join(unused)} is not among them"
                )
            )
        if len(self.given) > 1:  # the transformations pass on the values of one variable only
            raise ValueError(
                f"{self.name}: its parameters depend on {' and '.join(self.given)}; one of them is "
                "what fowtio models"
            )
        object.__setattr__(self, "parameters", MappingProxyType(dict(self.parameters)))
        object.__setattr__(self, "unit", self.unit or UNITS.get(self.name, ""))

    @property
    def given(self) -> tuple[str, ...]:
        """Names of the variables that the parameters depend on: none or one."""
        return tuple(
            dict.fromkeys(d.given for d in self.parameters.values() if d.given is not None)
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class JointDistribution:
    """Variables in the order of the chain, each conditional on none or one of those before it.

    Source: IEC 61400-3-1, for the severe sea state.

    Attributes
    ----------
    unknown_dependence : bool
        The wind speed and the waves are known only separately. No single dependence is then safe
        for all load cases. Bins and expected seas pair wind speed and Hs of equal probability of
        exceedance. The contour surface has the whole contour of the waves at every wind speed, as
        IEC 61400-3-1 permits for the severe sea state. Other functions take them as independent.

    Raises
    ------
    ValueError
        If a variable depends on one that does not come before it, a name occurs twice, or a
        dependence on the wind is both given and unknown.
    """

    variables: tuple[Variable, ...]
    unknown_dependence: bool = False

    def __post_init__(self) -> None:
        """Check that the names are unique, and that each variable depends only on earlier ones."""
        earlier: list[str] = []
        for variable in self.variables:
            for name in variable.given:
                if name not in earlier:
                    raise ValueError(
                        f"{variable.name} depends on {name}, which does not come before it "
                        f"({', '.join(earlier) or 'nothing does'})"
                    )
            if self.unknown_dependence and WIND in variable.given:
                raise ValueError(
                    f"{variable.name} depends on {WIND}, so the dependence is not unknown"
                )
            if variable.name in earlier:
                raise ValueError(f"two variables are named {variable.name}")
            earlier.append(variable.name)

    @property
    def names(self) -> tuple[str, ...]:
        """Names of the variables in order."""
        return tuple(v.name for v in self.variables)

    def index(self, name: str) -> int:
        """Return the position of a variable. Raises ValueError for an unknown name."""
        if name not in self.names:
            raise ValueError(f"no variable {name}; there are {', '.join(self.names)}")
        return self.names.index(name)


def parameters_at(variable: Variable, given: ArrayLike | None = None) -> dict[str, np.ndarray]:
    """Return the parameters of a variable by name, at values (...) of what it depends on."""
    return {name: d(given if d.given else None) for name, d in variable.parameters.items()}


def to_standard(distribution: JointDistribution, x: ArrayLike) -> np.ndarray:
    """Transform states to independent standard normal variables.

    Source: Rosenblatt (1952).

    Parameters
    ----------
    distribution : JointDistribution
        The variables with their conditional distributions.
    x : (..., variables) array
        States in the order of the variables.

    Returns
    -------
    (..., variables) array
        Infinite for states outside the distribution.
    """
    x = np.asarray(x, dtype=float)
    out = np.empty_like(x)
    for k, variable in enumerate(distribution.variables):
        out[..., k] = variable_to_normal(variable, x[..., k], _given(distribution, variable, x))
    return out


def to_physical(distribution: JointDistribution, u: ArrayLike) -> np.ndarray:
    """Transform independent standard normal variables (..., variables) to states."""
    u = np.asarray(u, dtype=float)
    out = np.empty_like(u)
    for k, variable in enumerate(distribution.variables):
        out[..., k] = variable_from_normal(variable, u[..., k], _given(distribution, variable, out))
    return out


def density(distribution: JointDistribution, x: ArrayLike) -> np.ndarray:
    """Return the joint density (...) at states (..., variables), per product of the units."""
    x = np.asarray(x, dtype=float)
    log = np.zeros(x.shape[:-1])
    for k, variable in enumerate(distribution.variables):
        log += log_density(variable, x[..., k], _given(distribution, variable, x))
    return np.exp(log)


def sample(distribution: JointDistribution, count: int, rng: np.random.Generator) -> np.ndarray:
    """Return independent random states (count, variables)."""
    return to_physical(distribution, rng.standard_normal((count, len(distribution.variables))))


def _given(distribution: JointDistribution, variable: Variable, x: np.ndarray) -> np.ndarray | None:
    """Return the column of states x (..., variables) that a variable depends on, if any."""
    return x[..., distribution.index(variable.given[0])] if variable.given else None


def variable_to_normal(
    variable: Variable, x: ArrayLike, given: ArrayLike | None = None
) -> np.ndarray:
    """Transform values x of a variable to standard normal ones, u = Φ⁻¹(F(x | given)).

    Source: Rosenblatt (1952).

    Parameters
    ----------
    variable : Variable
        Defines the distribution function F.
    x : (...) array
        Values of the variable, in its unit.
    given : (...) array, optional
        Values of the variable that the distribution depends on.

    Returns
    -------
    (...) array
        Infinite for values outside the distribution.
    """
    parameters = parameters_at(variable, given)
    x = np.asarray(x, dtype=float)
    with np.errstate(divide="ignore", invalid="ignore"):
        if variable.family != "weibull":
            standard = (np.log(np.maximum(x, _TINY)) - parameters["mean_log"]) / _std(parameters)
            return np.where(x > 0, standard, -np.inf)

        # F = (1 - exp(-y^shape))^exponent
        y = np.maximum(x - parameters.get("location", 0.0), 0.0) / parameters["scale"]
        log_cdf = parameters.get("exponent", 1.0) * _log_complement(-(y ** parameters["shape"]))

        # The smaller of F and 1 - F keeps its digits, and Φ⁻¹(F) = -Φ⁻¹(1 - F).
        above_median = log_cdf > np.log(0.5)
        log_tail = np.where(above_median, _log_complement(log_cdf), log_cdf)
        lower_quantile = ndtri_exp(log_tail)
        return np.where(above_median, -lower_quantile, lower_quantile)


def variable_from_normal(
    variable: Variable, u: ArrayLike, given: ArrayLike | None = None
) -> np.ndarray:
    """Transform standard normal values u to those of a variable, x = F⁻¹(Φ(u) | given).

    Source: Rosenblatt (1952).

    Parameters
    ----------
    variable : Variable
        Defines the distribution function F.
    u : (...) array
        Standard normal variable.
    given : (...) array, optional
        Values of the variable that the distribution depends on.

    Returns
    -------
    (...) array
    """
    parameters = parameters_at(variable, given)
    u = np.asarray(u, dtype=float)
    if variable.family != "weibull":
        return np.exp(parameters["mean_log"] + _std(parameters) * u)

    # Invert F = (1 - exp(-z))^exponent, where z = ((x - location) / scale)^shape.
    with np.errstate(divide="ignore"):
        z = -_log_complement(log_ndtr(u) / parameters.get("exponent", 1.0))
    location = parameters.get("location", 0.0)
    return location + parameters["scale"] * np.maximum(z, 0.0) ** (1 / parameters["shape"])


def log_density(variable: Variable, x: ArrayLike, given: ArrayLike | None = None) -> np.ndarray:
    """Return the logarithm of the density of a variable.

    Parameters
    ----------
    variable : Variable
        The distribution, which may be conditional.
    x : (...) array
        Values of the variable, in its unit.
    given : (...) array, optional
        Values of the variable that the distribution depends on.

    Returns
    -------
    (...) array
    """
    return family_log_density(
        variable.family, np.asarray(x, dtype=float), parameters_at(variable, given)
    )


def family_log_density(family: str, x: np.ndarray, p: Mapping[str, Any]) -> np.ndarray:
    """Return the logarithm of a lognormal or Weibull probability density.

    Parameters
    ----------
    family : {"weibull", "lognormal", "lognormal_variance"}
        The distribution; `Variable` lists the parameters of each.
    x : (...) array
        Values of the variable.
    p : dict of str to (...) array
        Parameters by name.

    Returns
    -------
    (...) array
        Minus infinity outside the range of the distribution.
    """
    with np.errstate(divide="ignore", invalid="ignore", over="ignore"):
        if family != "weibull":
            std = _std(p)
            log_x = np.log(np.maximum(x, _TINY))
            standard = (log_x - p["mean_log"]) / std
            log_pdf = -0.5 * standard**2 - np.log(std) - log_x - 0.5 * np.log(2 * np.pi)
            return np.where(x > 0, log_pdf, -np.inf)

        # The density is the derivative of F = (1 - exp(-z))^exponent, where z = y^shape.
        y = (x - p.get("location", 0.0)) / p["scale"]
        log_y = np.log(np.where(y > 0, y, 1.0))
        z = np.exp(p["shape"] * log_y)
        log_pdf = np.log(p["shape"] / p["scale"]) + (p["shape"] - 1) * log_y - z
        if "exponent" in p:
            log_pdf = log_pdf + np.log(p["exponent"]) + (p["exponent"] - 1) * _log_complement(-z)
        return np.where(y > 0, log_pdf, -np.inf)


def family_score(family: str, x: np.ndarray, p: Mapping[str, Any]) -> dict[str, np.ndarray]:
    """Return the score: the derivatives of a log-density with respect to its parameters.

    Parameters
    ----------
    family : {"weibull", "lognormal", "lognormal_variance"}
        The distribution; `Variable` lists the parameters of each.
    x : (...) array
        Values of the variable.
    p : dict of str to (...) array
        Parameters by name.

    Returns
    -------
    dict of str to (...) array
        Derivatives by name of the parameter.
    """
    if family != "weibull":
        std = _std(p)
        standard = (np.log(x) - p["mean_log"]) / std
        score = {"mean_log": standard / std}
        if "std_log" in p:
            return score | {"std_log": (standard**2 - 1) / std}
        return score | {"variance_log": (standard**2 - 1) / (2 * std**2)}

    # With y = (x - location) / scale, z = y^shape and the exponent a,
    # ln f = ln(a shape / (x - location)) + ln z - z + (a - 1) ln(1 - exp(-z)).
    shape = p["shape"]
    above_location = x - p.get("location", 0.0)
    log_y = np.log(above_location / p["scale"])
    z = np.exp(shape * log_y)
    decline = z - 1  # -∂ ln f / ∂ ln z
    if "exponent" in p:
        # z / (exp(z) - 1), without overflow and with its limit 1 at z = 0
        ratio = np.where(z > 0, z / np.where(z > 0, np.expm1(np.minimum(z, 700.0)), 1.0), 1.0)
        decline = decline - (p["exponent"] - 1) * ratio

    score = {"scale": shape * decline / p["scale"], "shape": 1 / shape - log_y * decline}
    if "exponent" in p:
        score["exponent"] = 1 / p["exponent"] + _log_complement(-z)
    if "location" in p:
        score["location"] = (shape * decline + 1) / above_location
    return score


def _std(p: Mapping[str, np.ndarray]) -> np.ndarray:
    return p["std_log"] if "std_log" in p else np.sqrt(p["variance_log"])


def _log_complement(t: ArrayLike) -> np.ndarray:
    """Return ln(1 - e^t) of negative t (...) without loss of digits at either end."""
    t = np.asarray(t, dtype=float)
    # 1 - e^t cancels for t above about -ln 2, and its logarithm is near zero below. Each branch
    # gets the harmless argument -1 where the other one applies.
    near_zero = t > -0.7
    return np.where(
        near_zero,
        np.log(-np.expm1(np.where(near_zero, t, -1.0))),
        np.log1p(-np.exp(np.where(near_zero, -1.0, t))),
    )


def marginal_mean(distribution: JointDistribution, name: str) -> float:
    """Return the mean of one variable, in its unit."""
    variable, given, probability = _given_states(distribution, name)
    # Fitted parameters may leave their range in states that are too rare to matter for a mean.
    usual = probability > _RAREST_FOR_MEAN
    given = None if given is None else given[usual]
    values = variable_from_normal(variable, _NORMAL[:, None], given) * np.ones(usual.sum())
    return float(np.average(_WEIGHT @ values, weights=probability[usual]))


def marginal_return_value(distribution: JointDistribution, name: str, beta: float) -> float:
    """Return the value that one variable exceeds once in a return period, whatever the others are.

    Parameters
    ----------
    distribution : JointDistribution
        The joint distribution, whose other variables are integrated out.
    name : str
        Name of the variable.
    beta : float
        The `reliability_index`: a state exceeds the value with the probability Φ(-beta).

    Returns
    -------
    float
        In the unit of the variable. NaN if the fitted parameters leave their range before then.
    """
    # `given` and `probability` are a quadrature rule over the variable that this one depends on.
    variable, given, probability = _given_states(distribution, name)

    def excess(arsinh_value: float) -> float:
        """Return the logarithm of a value's marginal exceedance probability over Φ(-beta)."""
        exceedance = np.exp(log_ndtr(-variable_to_normal(variable, np.sinh(arsinh_value), given)))
        return float(np.log(np.nansum(exceedance * probability) + _TINY) - log_ndtr(-beta))

    # The marginal value lies between the lowest and the highest conditional one.
    # In the rarest given states, fitted parameters may overflow or leave their range. The bracket
    # then spans many decades, so the root is sought in arsinh of the value.
    with np.errstate(over="ignore", invalid="ignore", divide="ignore"):
        conditional = np.nan_to_num(variable_from_normal(variable, beta, given))
        low, high = float(np.min(conditional)), float(np.max(conditional))
        if low == high:
            return low
        bracket = np.arcsinh([low, min(high, _LARGEST)])
        if excess(bracket[0]) * excess(bracket[1]) > 0:
            return np.nan
        return float(np.sinh(scipy.optimize.brentq(excess, *bracket, xtol=1e-11)))


def _given_states(
    distribution: JointDistribution, name: str
) -> tuple[Variable, np.ndarray | None, np.ndarray]:
    """Return a variable with a quadrature rule over the variable that it is conditional on.

    The results are the variable `name`, and the values (nodes,) and probabilities (nodes,) of the
    rule. They serve to integrate the other variable out. If there is none, they are None and [1].
    """
    index = distribution.index(name)
    variable = distribution.variables[index]
    if not variable.given:
        return variable, None, np.ones(1)

    # A tensor grid in standard normal space covers all earlier variables.
    normal = np.stack(np.meshgrid(*[_NORMAL] * index, indexing="ij"), axis=-1).reshape(-1, index)
    probability = np.stack(np.meshgrid(*[_WEIGHT] * index, indexing="ij"), axis=-1).prod(axis=-1)
    before = JointDistribution(variables=distribution.variables[:index])
    with np.errstate(over="ignore"):  # in the rarest states
        states = to_physical(before, normal)
    return variable, states[:, distribution.index(variable.given[0])], probability.ravel()
