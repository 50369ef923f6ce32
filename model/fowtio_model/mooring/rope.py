"""Axial behaviour of fibre ropes: tension-strain curves and viscoelasticity.

Theory: docs/how-to/analyse.md#ropes
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import freeze
from fowtio_model.describe import brief_repr

_MIN_RANGE = 1e-3  # of the tension; corners of a curve are rounded over at least this range


@dataclass(frozen=True, eq=False)
class StrainCurve:
    """Tension over strain, linear between points and continued with the last slope.

    Attributes
    ----------
    strain, tension : (points,) array
        Both rise from zero [-, N].

    Raises
    ------
    ValueError
        They do not rise from zero.
    """

    strain: np.ndarray
    tension: np.ndarray

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        freeze(self, strain=("k",), tension=("k",))
        both = np.array([self.strain, self.tension])
        if len(self.strain) < 2 or both[:, 0].any() or not np.all(np.diff(both) > 0):
            raise ValueError("strain and tension of a curve must both rise from zero")

    def tangent(self, one: np.ndarray, other: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the straight line that fits a rope with these two end tensions (...) [N].

        It has the mean strain and the mean slope of the curve between them.

        Returns
        -------
        strain : (...) array
            At zero tension [-].
        compliance : (...) array
            Strain per tension [1/N].
        """
        mean = (one + other) / 2
        half_range = np.hypot(one - other, _MIN_RANGE * np.hypot(mean, self.tension[1])) / 2
        low, high = (mean - half_range)[..., None], (mean + half_range)[..., None]

        # The strain is slope[0] T plus a ramp Δslope max(T - corner, 0) for each corner.
        # A ramp counts with the share of the range that lies above its corner.
        slope = np.diff(self.strain) / np.diff(self.tension)
        corner = self.tension[1:-1]
        ramp_slope = np.diff(slope) * np.clip((high - corner) / (high - low), 0.0, 1.0)
        compliance = slope[0] + ramp_slope.sum(axis=-1)

        # The intercept is the mean strain less the compliance times the mean tension.
        above_corner = (high + np.maximum(low, corner)) / 2 - corner
        strain = (ramp_slope * (above_corner - mean[..., None])).sum(axis=-1)
        return strain, compliance


def complex_stiffness(
    omega: np.ndarray,
    static: np.ndarray,
    dynamic: np.ndarray,
    stiffening: np.ndarray,
    damping: np.ndarray,
    creep_damping: np.ndarray,
) -> np.ndarray:
    """Return the axial stiffness EA [N] of viscoelastic ropes at frequencies [rad/s].

    Two spring-dashpot pairs act in series. The first spring has the dynamic stiffness, and both
    together the static one. The dynamic stiffness may grow with the load in the second, slow
    spring. The model is linearised about the mean tension. All arguments broadcast.

    Source: Hall et al. (2023).

    Parameters
    ----------
    omega : array
        Angular frequencies [rad/s].
    static, dynamic : array
        Stiffness [N], the latter at the mean tension. It is taken to be at least the static one.
    stiffening : array
        The part of the dynamic stiffness [N] that is proportional to the mean tension.
    damping, creep_damping : array
        Constants of the dashpots of the first and the second pair [N s].
    """
    stiffening_share = np.where(dynamic > static, stiffening, 0.0) / np.maximum(dynamic, static)
    dynamic = np.maximum(dynamic, static)

    # The slow spring completes the static compliance. Its load lags behind the tension.
    slow_compliance = 1 / static - (1 - stiffening_share) / dynamic
    lag = 1 / (1 + 1j * omega * creep_damping * slow_compliance)
    fast_compliance = (1 - stiffening_share * lag) / (dynamic + 1j * omega * damping)
    return 1 / (slow_compliance * lag + fast_compliance)
