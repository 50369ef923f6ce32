"""Maximum likelihood of the coefficients of a distribution, and its one-step bootstrap."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import numpy as np
from numpy.typing import NDArray
from scipy.special import exprel

from model.environment.metocean.binned_fit import ANY_SIGN, VariableForm
from model.environment.metocean.joint_distribution import (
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
    x : (n,) array
        Values.
    given : (n,) array, optional
        Values of the variable that the form depends on.
    start : dict of str to sequence of float
        Starting coefficients by parameter.
    """

    def __init__(self, form: VariableForm, x, given, start: Mapping[str, Sequence[float]]):
        self.form, self.x, self.given = form, np.asarray(x, dtype=float), given
        self.middle = 0.0 if given is None else float(np.median(given))
        indices = [(p, k) for p, kind in form.forms.items() for k in range(FORMS[kind])]
        first = {p: indices.index((p, 0)) for p in form.forms}
        self.parts = {p: slice(k, k + FORMS[form.forms[p]]) for p, k in first.items()}
        c = [form.fixed.get((p, k), start[p][k]) for p, k in indices]
        fixed = {p for p, _ in form.fixed}
        self.centred = [
            p
            for p, kind in form.forms.items()
            if kind in ("power", "exponential") and p not in fixed
        ]
        self.moving = np.flatnonzero(
            [key not in form.fixed and key[0] != "location" for key in indices]
        )
        self.free = len(indices) - len(form.fixed)
        self.t = self._change_coordinates(c, _to_middle)

    def _change_coordinates(self, values, change) -> NDArray:
        """Return coefficients in the other coordinates."""
        out = np.array(values, dtype=float)
        for p in self.centred:
            part = self.parts[p]
            out[part] = change(self.form.forms[p], out[part], self.middle)
        return out

    def parameters(self, t: NDArray) -> dict[str, NDArray]:
        """Return the parameters (n) of the distribution at every state for coordinates t."""
        out = {}
        for p, part in self.parts.items():
            kind = self.form.forms[p]
            if p in self.centred:
                out[p] = _middle_value(kind, t[part], self.given, self.middle)
            else:
                out[p] = form_value(kind, t[part], self.given)
        return out

    def value(self, t: NDArray) -> float:
        """Return the log-likelihood, minus infinity where a parameter is out of range."""
        p = self.parameters(t)
        if _out_of_range(p):
            return -np.inf
        total = float(family_log_density(self.form.family, self.x, p).sum())
        return total if np.isfinite(total) else -np.inf

    def scores(self, t: NDArray) -> NDArray:
        """Return the derivatives (n, k) of each state's log-likelihood by the free coordinates."""
        by_parameter = family_score(self.form.family, self.x, self.parameters(t))
        out = np.empty((len(self.x), len(self.t)))
        for p, part in self.parts.items():
            kind = self.form.forms[p]
            if p in self.centred:
                inner = _middle_gradient(kind, t[part], self.given, self.middle)
            else:
                inner = form_gradient(kind, t[part], self.given)
            out[:, part] = np.asarray(by_parameter[p])[..., None] * inner
        return out[:, self.moving]

    def maximise(self) -> None:
        """Find the largest likelihood by damped steps.

        References
        ----------
        E. K. Berndt et al., Estimation and inference in nonlinear structural models, Annals of
        Economic and Social Measurement 3 (1974), with Levenberg's damping.
        """
        damping, value = 1e-4, self.value(self.t)
        for _ in range(_STEPS):
            s = self.scores(self.t)
            gradient, information = s.sum(axis=0), s.T @ s
            scale = np.sqrt(np.diag(information)) + 1e-300
            for _ in range(30):
                matrix = information / np.outer(scale, scale) + damping * np.eye(len(scale))
                trial = self.t.copy()
                trial[self.moving] += np.linalg.solve(matrix, gradient / scale) / scale
                new = self.value(trial)
                if new > value:
                    break
                damping = max(damping * 6, 1e-8)
            else:
                return
            gain, self.t, value = new - value, trial, new
            damping = max(damping / 6, 1e-10)
            if gain < 1e-7:
                return

    def variable(self, t: NDArray | None = None) -> Variable:
        """Return the distribution at coordinates t, by default those of the largest likelihood."""
        c = self._change_coordinates(self.t if t is None else t, _from_middle)
        out = {}
        for p, part in self.parts.items():
            kind, values = self.form.forms[p], tuple(c[part])
            out[p] = (
                constant(values[0])
                if kind == "constant"
                else Dependence(form=kind, coefficients=values, given=self.form.given)
            )
        return Variable(name=self.form.name, family=self.form.family, parameters=out)

    def replicates(self, drawn: NDArray, block: int) -> list[Variable]:
        """Return the distribution refitted by one Newton step to each resampled record.

        Parameters
        ----------
        drawn : (count, blocks) array
            How often each block was drawn.
        block : int
            States in a block.
        """
        s = self.scores(self.t)
        gradient = drawn @ np.add.reduceat(s, np.arange(0, len(s), block), axis=0)
        steps = np.linalg.solve(self._curvature(), gradient.T).T
        out = []
        for step in steps:
            t, fraction = self.t.copy(), 1.0
            t[self.moving] += step
            # a step out of the range is shortened
            while _out_of_range(self.parameters(t)) and fraction > 1e-3:
                fraction /= 2
                t[self.moving] = self.t[self.moving] + fraction * step
            out.append(self.variable(t))
        return out

    def _curvature(self) -> NDArray:
        """Return minus the second derivatives of the log-likelihood, by central differences."""
        s = self.scores(self.t)
        size = 1e-4 / np.sqrt(np.mean(s**2, axis=0))
        out = np.empty((len(self.moving),) * 2)
        for k, h in enumerate(size):
            ends = []
            for sign in (1, -1):
                t = self.t.copy()
                t[self.moving[k]] += sign * h
                ends.append(self.scores(t).sum(axis=0))
            out[k] = -(ends[0] - ends[1]) / (2 * h)
        return (out + out.T) / 2


def _to_middle(kind: str, c, x0: float) -> NDArray:
    """Return the value at x0, the slope there by ln x or x, and c3 of a form."""
    g = form_value(kind, (0.0, 1.0, c[2]), x0)
    return np.array([c[0] + c[1] * g, c[1] * c[2] * g, c[2]])


def _from_middle(kind: str, t, x0: float) -> NDArray:
    """Return the coefficients of a form from its value, slope and c3.

    c3 is kept off zero, where the form is a logarithm.
    """
    third = t[2] if abs(t[2]) > 1e-6 else 1e-6
    g = form_value(kind, (0.0, 1.0, third), x0)
    return np.array([t[0] - t[1] / third, t[1] / (third * g), third])


def _middle_value(kind: str, t, x, x0: float) -> NDArray:
    s = _distance(kind, x, x0)
    return t[0] + t[1] * s * exprel(t[2] * s)


def _middle_gradient(kind: str, t, x, x0: float) -> NDArray:
    s = _distance(kind, x, x0)
    y = t[2] * s
    ratio = exprel(y)
    small = np.abs(y) < 1e-4
    slope = np.where(small, 0.5 + y / 3, (np.exp(y) - ratio) / np.where(small, 1.0, y))
    return np.stack([np.ones_like(s), s * ratio, t[1] * s**2 * slope], axis=-1)


def _distance(kind: str, x, x0: float) -> NDArray:
    return np.log(np.maximum(x, 1e-12) / x0) if kind == "power" else np.asarray(x, dtype=float) - x0


def _out_of_range(p: Mapping[str, NDArray]) -> bool:
    """Return whether a parameter that must be positive is not, at any state."""
    return any(np.any(~(v > 0)) for name, v in p.items() if name not in ANY_SIGN)
