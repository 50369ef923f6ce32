"""Maximum likelihood of the coefficients of a distribution, and its one-step bootstrap.

Theory: docs/theory/methods.md#long-term-statistics
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

import numpy as np
from numpy.typing import ArrayLike
from scipy.special import exprel

from fowtio_model.environment.metocean.binned_fit import ANY_SIGN, VariableForm
from fowtio_model.environment.metocean.joint_distribution import (
    FORMS,
    Dependence,
    Variable,
    constant,
    family_log_density,
    family_score,
    form_gradient,
    form_value,
)

_STEPS = 200


class Likelihood:
    """The likelihood of the coefficients of one variable, with its derivatives state by state.

    The coordinates are chosen so that the likelihood is nearly quadratic. A form c1 + c2 g(x)^c3
    that is nearly logarithmic has huge c1 and c2 that almost cancel. Where all three are free, the
    value at a middle x0, the slope there and c3 replace them.

    Parameters
    ----------
    form : VariableForm
        The family of the distribution, and the dependence function of each parameter.
    x : (states,) array
        Observed values of the variable.
    given : (states,) array, optional
        Values of the variable that the form depends on.
    start : dict of str to sequence of float
        Starting coefficients by parameter.
    """

    def __init__(
        self,
        form: VariableForm,
        x: ArrayLike,
        given: np.ndarray | None,
        start: Mapping[str, Sequence[float]],
    ) -> None:
        """Store the data, and convert the starting coefficients to the optimiser's `coordinates`.

        Each parameter of the distribution (such as scale or shape) is a constant c1, or a function
        c1 + c2 g(given; c3). `form.forms` names the kind of function, and `FORMS` has its number of
        coefficients.
        """
        self.form = form
        self.x = np.asarray(x, dtype=float)
        self.given = given
        self.middle = 0.0 if given is None else float(np.median(given))

        # One vector holds the coefficients of all parameters. Its keys are (parameter, position).
        keys: list[tuple[str, int]] = []
        self.slices = {}
        for name, kind in form.forms.items():
            self.slices[name] = slice(len(keys), len(keys) + FORMS[kind])
            keys += [(name, k) for k in range(FORMS[kind])]
        coefficients = [form.fixed.get((name, k), start[name][k]) for name, k in keys]

        # A location counts as a free coefficient, but keeps its starting value.
        self.free = len(keys) - len(form.fixed)
        self.optimised = np.flatnonzero(
            [(name, k) not in form.fixed and name != "location" for name, k in keys]
        )

        # In c1 + c2 g(x; c3), c1 and c2 can be huge and almost cancel. Where all three are free,
        # the optimiser's coordinates are instead value, slope and c3 at the median of `given`.
        partly_fixed = {name for name, _ in form.fixed}
        self.centred = [
            name
            for name, kind in form.forms.items()
            if kind in ("power", "exponential") and name not in partly_fixed
        ]
        self.coordinates = self._change_coordinates(coefficients, _to_middle)

    def _change_coordinates(
        self, values: ArrayLike, change: Callable[[str, np.ndarray, float], np.ndarray]
    ) -> np.ndarray:
        """Convert coefficients to coordinates with `_to_middle`, or back with `_from_middle`.

        For the `centred` parameters c1 + c2 g(x; c3), the optimiser's coordinates are value, slope
        and c3 at the median of x, `middle`. The other parameters keep their coefficients.
        """
        converted = np.array(values, dtype=float)
        for name in self.centred:
            part = self.slices[name]
            converted[part] = change(self.form.forms[name], converted[part], self.middle)
        return converted

    def parameters(self, coordinates: np.ndarray) -> dict[str, np.ndarray]:
        """Return the distribution's parameters by name, at every observed sea state.

        `coordinates` are the optimiser's unknowns: the coefficients of each dependence function or,
        for the `centred` ones, value, slope and exponent at the median (`middle`) of `given`.
        """
        parameters = {}
        for name, part in self.slices.items():
            kind = self.form.forms[name]
            if name in self.centred:
                parameters[name] = _middle_value(kind, coordinates[part], self.given, self.middle)
            else:
                parameters[name] = form_value(kind, coordinates[part], self.given)
        return parameters

    def value(self, coordinates: np.ndarray) -> float:
        """Return the log-likelihood, minus infinity where a parameter is out of range."""
        parameters = self.parameters(coordinates)
        if _out_of_range(parameters):
            return -np.inf
        total = float(family_log_density(self.form.family, self.x, parameters).sum())
        return total if np.isfinite(total) else -np.inf

    def scores(self, coordinates: np.ndarray) -> np.ndarray:
        """Return the gradient (states, optimised coordinates) of each state's log-likelihood.

        The states are the observed sea states, and the coordinates the optimiser's unknowns. The
        chain rule gives ∂ ln f / ∂parameter times ∂parameter / ∂coordinate. A `centred` parameter
        has as coordinates its value, slope and exponent at the median (`middle`) of `given`.
        """
        parameter_scores = family_score(self.form.family, self.x, self.parameters(coordinates))
        scores = np.empty((len(self.x), len(self.coordinates)))
        for name, part in self.slices.items():
            kind = self.form.forms[name]
            if name in self.centred:
                gradient = _middle_gradient(kind, coordinates[part], self.given, self.middle)
            else:
                gradient = form_gradient(kind, coordinates[part], self.given)
            scores[:, part] = np.asarray(parameter_scores[name])[..., None] * gradient
        return scores[:, self.optimised]

    def maximise(self) -> None:
        """Move the coordinates to the largest likelihood by damped Newton steps.

        The sum of the outer products of the states' scores stands for minus the Hessian (BHHH).

        Source: Berndt et al. (1974), with Levenberg's damping.
        """
        damping = 1e-4
        value = self.value(self.coordinates)
        for _ in range(_STEPS):
            scores = self.scores(self.coordinates)
            gradient = scores.sum(axis=0)
            information = scores.T @ scores
            scale = np.sqrt(np.diag(information)) + 1e-300  # gives the matrix a unit diagonal

            # Raise the damping until the step increases the likelihood.
            for _ in range(30):
                matrix = information / np.outer(scale, scale) + damping * np.eye(len(scale))
                trial = self.coordinates.copy()
                trial[self.optimised] += np.linalg.solve(matrix, gradient / scale) / scale
                trial_value = self.value(trial)
                if trial_value > value:
                    break
                damping = max(damping * 6, 1e-8)
            else:
                return  # no step improves the fit

            self.coordinates = trial
            if trial_value - value < 1e-7:
                return
            value = trial_value
            damping = max(damping / 6, 1e-10)

    def variable(self, coordinates: np.ndarray | None = None) -> Variable:
        """Return the distribution for some values of the optimiser's unknowns, `coordinates`.

        The default is the present ones, which have the largest likelihood after `maximise`.
        """
        if coordinates is None:
            coordinates = self.coordinates
        coefficients = self._change_coordinates(coordinates, _from_middle)
        parameters = {}
        for name, part in self.slices.items():
            kind = self.form.forms[name]
            values = tuple(coefficients[part])
            if kind == "constant":
                parameters[name] = constant(values[0])
            else:
                parameters[name] = Dependence(form=kind, coefficients=values, given=self.form.given)
        return Variable(name=self.form.name, family=self.form.family, parameters=parameters)

    def replicates(self, drawn: np.ndarray, block: int) -> list[Variable]:
        """Return the distribution refitted by one Newton step to each resampled record.

        Parameters
        ----------
        drawn : (count, blocks) array
            How often each block of consecutive sea states was drawn, for each bootstrap replicate.
        block : int
            Number of sea states in a block.
        """
        # The gradient of a resampled record's log-likelihood is the sum over its drawn blocks.
        scores = self.scores(self.coordinates)
        block_scores = np.add.reduceat(scores, np.arange(0, len(scores), block), axis=0)
        gradients = drawn @ block_scores
        steps = np.linalg.solve(self._curvature(), gradients.T).T

        variables = []
        for step in steps:
            trial = self.coordinates.copy()
            trial[self.optimised] += step
            # A step is halved until the parameters that must be positive are so.
            fraction = 1.0
            while _out_of_range(self.parameters(trial)) and fraction > 1e-3:
                fraction /= 2
                trial[self.optimised] = self.coordinates[self.optimised] + fraction * step
            variables.append(self.variable(trial))
        return variables

    def _curvature(self) -> np.ndarray:
        """Return minus the Hessian of the log-likelihood, by central differences.

        `scores` are the gradients for each observed sea state, in the `optimised` unknowns.
        """

        def gradient(index: int, shift: float) -> np.ndarray:
            shifted = self.coordinates.copy()
            shifted[index] += shift
            return self.scores(shifted).sum(axis=0)

        # Each step changes the log-likelihood of a typical state by 1e-4.
        steps = 1e-4 / np.sqrt(np.mean(self.scores(self.coordinates) ** 2, axis=0))
        hessian = np.empty((len(steps), len(steps)))
        for row, (index, step) in enumerate(zip(self.optimised.tolist(), steps, strict=True)):
            hessian[row] = (gradient(index, step) - gradient(index, -step)) / (2 * step)
        return -(hessian + hessian.T) / 2


def _to_middle(kind: str, coefficients: np.ndarray, x0: float) -> np.ndarray:
    """Return (value, slope, c3) of c1 + c2 g(x; c3) at x0; the slope is per `_distance`."""
    c1, c2, c3 = coefficients
    g = form_value(kind, (0.0, 1.0, c3), x0)
    return np.array([c1 + c2 * g, c2 * c3 * g, c3])


def _from_middle(kind: str, coordinates: np.ndarray, x0: float) -> np.ndarray:
    """Return the coefficients of c1 + c2 g(x; c3) from its coordinates (value, slope, c3) at x0.

    g is x^c3 or exp(c3 x). The slope with respect to ln x or x is then c2 c3 g.
    """
    value, slope, c3 = coordinates
    c3 = c3 if abs(c3) > 1e-6 else 1e-6  # c1 and c2 are infinite at zero
    g = form_value(kind, (0.0, 1.0, c3), x0)
    return np.array([value - slope / c3, slope / (c3 * g), c3])


def _middle_value(
    kind: str, coordinates: np.ndarray, x: np.ndarray | None, x0: float
) -> np.ndarray:
    """Return value + slope (exp(c3 s) - 1) / c3, where s is the `_distance` of x from x0."""
    value, slope, c3 = coordinates
    s = _distance(kind, x, x0)
    return value + slope * s * exprel(c3 * s)


def _middle_gradient(
    kind: str, coordinates: np.ndarray, x: np.ndarray | None, x0: float
) -> np.ndarray:
    """Return the gradient (states, 3) of value + slope s exprel(c3 s) in (value, slope, c3).

    s is the `_distance` of x from x0, and exprel(y) = (exp(y) - 1) / y.
    """
    _, slope, c3 = coordinates
    s = _distance(kind, x, x0)
    y = c3 * s
    ratio = exprel(y)
    small = np.abs(y) < 1e-4  # there, a Taylor series avoids 0 / 0
    d_ratio = np.where(small, 0.5 + y / 3, (np.exp(y) - ratio) / np.where(small, 1.0, y))
    return np.stack([np.ones_like(s), s * ratio, slope * s**2 * d_ratio], axis=-1)


def _distance(kind: str, x: np.ndarray | None, x0: float) -> np.ndarray:
    """Return ln(x / x0) for a power function, and x - x0 for an exponential one."""
    assert x is not None  # only a constant depends on no other variable
    return np.log(np.maximum(x, 1e-12) / x0) if kind == "power" else np.asarray(x, dtype=float) - x0


def _out_of_range(p: Mapping[str, np.ndarray]) -> bool:
    """Return whether a parameter that must be positive is not, at any state."""
    return any(np.any(~(v > 0)) for name, v in p.items() if name not in ANY_SIGN)
