"""The grid of designs that a study searches.

Theory: docs/how-to/new_floaters.md#methods
"""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike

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
        Bounds and step of the grid, in `unit`.
    is_continuous : bool
        Whether the spacing was left open, and only rounds the values.
    relative_to : str or None
        Dimension whose value is added.
    """

    name: str
    lower: float
    upper: float
    spacing: float
    relative_to: str | None = None
    unit: str = "m"
    is_continuous: bool = False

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
        The dimensions that are varied.
    fixed : dict
        The others, in their units.
    length_rule : callable or None
        Returns the line lengths (designs,) of designs (designs, 5) whose length is not given.
    names : tuple of str
        The dimensions of a design.
    """

    variables: tuple[DesignVariable, ...]
    fixed: dict[str, float]
    length_rule: Callable[[np.ndarray], np.ndarray] | None = None
    names: tuple[str, ...] = DIMENSIONS

    @property
    def size(self) -> int:
        """Number of designs in the space."""
        return math.prod(self.counts.tolist())

    @property
    def counts(self) -> np.ndarray:
        """Number of values of every variable."""
        return np.array([v.count for v in self.variables])

    def designs(self, index: ArrayLike) -> np.ndarray:
        """Return the designs (designs, dimensions) at indices (designs, variables) of the grid."""
        index = np.atleast_2d(index)
        designs = np.full((len(index), len(self.names)), np.nan)
        for name, value in self.fixed.items():
            designs[:, self.names.index(name)] = value

        # Relative variables come last, because they need the dimension to which they are added.
        ordered = sorted(
            enumerate(self.variables), key=lambda item: item[1].relative_to is not None
        )
        for k, variable in ordered:
            values = variable.lower + variable.spacing * index[:, k]
            if variable.relative_to is not None:
                values = values + designs[:, self.names.index(variable.relative_to)]
            designs[:, self.names.index(variable.name)] = values
        if self.length_rule is not None:
            designs[:, -1] = self.length_rule(designs)  # the line length is the last dimension
        return designs

    def indices(self, designs: ArrayLike) -> np.ndarray:
        """Return the grid indices (designs, variables) nearest to designs (designs, dimensions)."""
        designs = np.atleast_2d(designs)
        indices = np.empty((len(designs), len(self.variables)), dtype=int)
        for k, variable in enumerate(self.variables):
            value = designs[:, self.names.index(variable.name)]
            if variable.relative_to is not None:
                value = value - designs[:, self.names.index(variable.relative_to)]
            steps = np.round((value - variable.lower) / variable.spacing)
            indices[:, k] = np.clip(steps, 0, variable.count - 1)
        return indices

    def every(self) -> np.ndarray:
        """Return all grid indices (designs, variables), the last variable running fastest."""
        return np.indices(self.counts.tolist()).reshape(len(self.variables), -1).T

    def reduced(self, designs: ArrayLike) -> DesignSpace:
        """Return the smallest part of the grid that contains designs (designs, dimensions)."""
        variables = []
        for variable, indices in zip(self.variables, self.indices(designs).T, strict=True):
            lower = variable.lower + variable.spacing * int(indices.min())
            upper = variable.lower + variable.spacing * int(indices.max())
            variables.append(replace(variable, lower=lower, upper=upper))
        return replace(self, variables=tuple(variables))
