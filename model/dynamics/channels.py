"""Channels that change with the response, because they belong to iterated forces."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

import numpy as np

from model.dynamics.dofs import Dofs


@dataclass(frozen=True, eq=False)
class ForceChannels:
    """k channels of forces on d degrees of freedom, as they were linearised in a response.

    Attributes
    ----------
    mean, position : (..., k), (..., k, d) array
        Expected values over the motion. They replace those of the `Channel` of the same name.
    nonlinearity : (..., k) array
        Power of the amplitude of the inputs with which that of a channel grows.
    dynamic : callable or None
        Returns what r of the channels, given by their indices, add at frequencies (n,) [rad/s]. The
        array (..., r, g, n) is per unit of the d motions, then per metre of the waves, if any act.
    """

    names: tuple[str, ...]
    dofs: Dofs
    mean: np.ndarray
    position: np.ndarray
    nonlinearity: np.ndarray
    dynamic: Callable[[np.ndarray, np.ndarray], np.ndarray] | None = None

    def among(self, names: Sequence[str]) -> tuple[np.ndarray, np.ndarray]:
        """Return the indices (r,) of these channels among others, and their own indices (r,)."""
        same = np.equal.outer(np.array(names, object), np.array(self.names, object))
        channels, rows = np.nonzero(same)
        return channels, rows
