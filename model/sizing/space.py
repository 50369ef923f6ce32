"""The grid of designs that a study searches."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace

import numpy as np

DIMENSIONS = ("diameter", "radius", "draft", "anchor_radius", "line_length")
"""Dimensions of a parametric semisubmersible: column diameter, platform radius, draft, anchor
radius, line length [m].
"""


@dataclass(frozen=True, kw_only=True)
class DesignVariable:
    """A dimension that is varied.

    Attributes
    ----------
    lower, upper, spacing : float
        In its unit.
    relative_to : str or None
        Dimension whose value is added.
    """

    name: str
    lower: float
    upper: float
    spacing: float
    relative_to: str | None = None
    unit: str = "m"

    @property
    def count(self) -> int:
        """Number of values."""
        return round((self.upper - self.lower) / self.spacing) + 1


@dataclass(frozen=True, eq=False, kw_only=True)
class DesignSpace:
    """Grid of designs.

    Attributes
    ----------
    variables : tuple of DesignVariable
        The v dimensions that are varied.
    fixed : dict
        The others, in their units.
    length_rule : callable or None
        Returns the line lengths (N,) of designs (N, 5) whose length is not given.
    names : tuple of str
        The d dimensions of a design.
    """

    variables: tuple[DesignVariable, ...]
    fixed: dict[str, float]
    length_rule: Callable[[np.ndarray], np.ndarray] | None = None
    names: tuple[str, ...] = DIMENSIONS

    @property
    def size(self) -> int:
        """Number of designs in the space."""
        return int(self.counts.prod())

    @property
    def counts(self) -> np.ndarray:
        """Number of values of every variable (v)."""
        return np.array([v.count for v in self.variables])

    def designs(self, index) -> np.ndarray:
        """Return the designs (N, d) at indices (N, v) of the grid."""
        index = np.atleast_2d(index)
        out = np.full((len(index), len(self.names)), np.nan)
        for name, value in self.fixed.items():
            out[:, self.names.index(name)] = value
        ordered = sorted(enumerate(self.variables), key=lambda kv: kv[1].relative_to is not None)
        for k, v in ordered:
            values = v.lower + v.spacing * index[:, k]
            if v.relative_to is not None:
                values = values + out[:, self.names.index(v.relative_to)]
            out[:, self.names.index(v.name)] = values
        if self.length_rule is not None:
            out[:, -1] = self.length_rule(out)
        return out

    def indices(self, designs) -> np.ndarray:
        """Return the indices (N, v) of the grid nearest to designs (N, d)."""
        designs = np.atleast_2d(designs)
        out = np.empty((len(designs), len(self.variables)), dtype=int)
        for k, v in enumerate(self.variables):
            value = designs[:, self.names.index(v.name)]
            if v.relative_to is not None:
                value = value - designs[:, self.names.index(v.relative_to)]
            out[:, k] = np.clip(np.round((value - v.lower) / v.spacing), 0, v.count - 1)
        return out

    def every(self) -> np.ndarray:
        """Return all indices (N, v) of the grid, the last variable running fastest."""
        return np.indices(self.counts.tolist()).reshape(len(self.variables), -1).T

    def reduced(self, designs) -> DesignSpace:
        """Return the smallest part of the grid that contains designs (N, d)."""
        indices = self.indices(designs)
        variables = tuple(
            replace(v, lower=v.lower + v.spacing * int(lo), upper=v.lower + v.spacing * int(hi))
            for v, lo, hi in zip(
                self.variables, indices.min(axis=0), indices.max(axis=0), strict=True
            )
        )
        return replace(self, variables=variables)
