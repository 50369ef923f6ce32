"""The static nonlinearity of line tensions: a cubic spline over the offset.

The tension of a catenary grows faster than the horizontal offset of the fairleads. The table has
this nonlinearity; a linear model has what the other motions and the dynamics of the lines add.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import product

import numpy as np
from numpy.typing import NDArray
from scipy.interpolate import NdBSpline, make_interp_spline

from model.conventions import freeze, point_motion
from model.mooring.system import mooring_state, tension_names
from model.state_space.ports import DEVIATIONS
from model.state_space.state_space import StateSpace
from model.system.assemble import MeanPosition, System

OFFSETS = ("fairlead_offset_x", "fairlead_offset_y")
"""Outputs of a state space: the arguments of the table."""
CELLS = 12  # of the table in each direction
_NODES = 9  # of the Gauss-Hermite rule in each direction
_STEPS = 5  # Newton steps to the heave that follows


@dataclass(frozen=True, eq=False, kw_only=True)
class TensionTable:
    """Tensions S(x, y) = sum c[i, j] b(x - i) b(y - j), with b the uniform cubic B-spline.

    x and y are offsets in cells from `first`. Beyond the table the tensions go on straight.

    Attributes
    ----------
    outputs : (k,) tuple of str
        Fairlead tensions T[...] and anchor tensions T_a[...].
    motion : (2, 6) array
        Horizontal offset at the fairleads per unit of each platform motion.
    first, step : (2,) array
        Minimum offset and size of the cells [m].
    coefficients : (n + 3, n + 3, k) array
        For n cells in each direction, whole numbers [N].
    """

    outputs: tuple[str, ...]
    motion: NDArray
    first: NDArray
    step: NDArray
    coefficients: NDArray

    def __post_init__(self) -> None:
        freeze(
            self, motion=(2, 6), first=(2,), step=(2,), coefficients=("n", "n", len(self.outputs))
        )

    def complement(
        self, space: StateSpace, offset: NDArray, drift: NDArray, covariance: NDArray
    ) -> StateSpace:
        """Return a state space with the `OFFSETS`, whose tensions lack what the table adds.

        Together they have the same mean slope over the motion of the load case as the given
        tensions. The slope at one offset would depend on a kink nearby, as where a line lifts off.

        Parameters
        ----------
        offset : (6,) array
            Of its mean position in the table.
        drift, covariance : (6,), (6, 6) array
            Of the motion about this position in the load case.
        """
        value = self._tangent(self.motion @ offset)[0]
        slope = self._mean_slope(offset + drift, covariance)
        rows = [space.outputs.index(name) for name in self.outputs]
        moved = space.c[[space.outputs.index(name) for name in DEVIATIONS]]
        c, mean = np.vstack([space.c, self.motion @ moved]), np.r_[space.mean, self.motion @ offset]
        c[rows] -= slope @ moved
        mean[rows] -= value
        return replace(
            space,
            c=c,
            d=np.pad(space.d, ((0, 2), (0, 0))),
            mean=mean,
            outputs=(*space.outputs, *OFFSETS),
            output_units=(*space.output_units, "m", "m"),
        )

    def _mean_slope(self, mean: NDArray, covariance: NDArray) -> NDArray:
        """Return the slopes (k, 6) averaged over a Gaussian motion, (6,) and (6, 6).

        As in `QuasiStaticMooring`, the slope of an anchor that is unloaded gives its variance.
        """
        variance, axes = np.linalg.eigh(self.motion @ covariance @ self.motion.T)
        nodes, weights = np.polynomial.hermite_e.hermegauss(_NODES)
        spread = axes * np.sqrt(np.maximum(variance, 0.0))
        points = self.motion @ mean + np.array(list(product(nodes, nodes))) @ spread.T
        values, slopes = self._tangent(points)
        expected = partial(np.average, axis=0, weights=np.outer(weights, weights).ravel())
        slope, variance = expected(slopes), expected((values - expected(values)) ** 2)
        linear = np.einsum("ki,ij,kj->k", slope, covariance, slope)
        anchor = np.char.startswith(self.outputs, "T_a")
        unloaded = anchor & (values.min(axis=0) <= 0) & (linear > 0)
        slope[unloaded] *= np.sqrt(variance[unloaded] / linear[unloaded])[:, None]
        return slope

    def _tangent(self, at: NDArray) -> tuple[NDArray, NDArray]:
        """Return tensions (..., k) and their slopes (..., k, 6) at horizontal offsets (..., 2)."""
        cells = len(self.coefficients) - 3
        knots = np.arange(-3.0, cells + 4)
        spline = NdBSpline((knots, knots), self.coefficients, 3)
        position = np.clip((at - self.first) / self.step, 0, cells)
        per_cell = np.stack([spline(position, nu=nu) for nu in ((1, 0), (0, 1))], axis=-1)
        return spline(position), per_cell / self.step @ self.motion


def tension_table(
    system: System, mean: MeanPosition, means: Sequence[NDArray], reach: NDArray
) -> TensionTable:
    """Return the tensions of the catenaries around several mean positions.

    Parameters
    ----------
    system : System
        With moorings.
    mean : MeanPosition
        From which offsets count.
    means : sequence of (6,) array
        Offsets of the mean positions that the table covers.
    reach : (2,) array
        How far it goes beyond them in surge and sway [m].
    """
    mooring = system.mooring
    assert mooring is not None
    fairlead = mooring.position[mooring.points["vessel"]].mean(axis=0)
    motion = point_motion(fairlead)[:2]
    positions = np.asarray(means) @ motion.T
    first, last = positions.min(axis=0) - reach, positions.max(axis=0) + reach
    x, y = np.linspace(first, last, CELLS + 1).T
    offset = np.stack(np.meshgrid(x, y, indexing="ij"), axis=-1)
    values = _tensions_at(system, mean, offset)
    return TensionTable(
        outputs=tension_names(len(mooring.line_names)),
        motion=motion,
        first=first,
        step=(last - first) / CELLS,
        coefficients=np.round(_spline(_spline(values).swapaxes(0, 1)).swapaxes(0, 1)),
    )


def _spline(values: NDArray) -> NDArray:
    """Return the coefficients (n + 2, ...) of the uniform cubic spline through values (n, ...)."""
    n = len(values)
    return make_interp_spline(
        np.arange(n), values, k=3, t=np.arange(-3.0, n + 3), bc_type="natural"
    ).c


def _tensions_at(system: System, mean: MeanPosition, offset: NDArray) -> NDArray:
    """Return the tensions (..., 2 l) at fairleads and anchors at horizontal offsets (..., 2).

    Where lines pull the floater down as it moves aside, heave follows: tension legs keep their
    tension.
    """
    assert system.mooring is not None
    assert mean.mooring is not None
    rest, at = mean.mooring, np.pad(offset, [(0, 0)] * (offset.ndim - 1) + [(0, 4)])
    state, own = mooring_state(system.mooring, rest.offset + at), 0.0
    if "heave" in system.dofs:
        heave = system.dofs.index("heave")
        own = mean.stiffness[heave, heave] - rest.stiffness[2, 2]  # without the lines
    linear = rest.force[2] - offset @ rest.stiffness[2, :2]
    for _ in range(_STEPS if "heave" in system.dofs else 0):
        more = state.force[..., 2] - linear - own * at[..., 2]
        at[..., 2] += more / (own + state.stiffness[..., 2, 2])
        state = mooring_state(system.mooring, rest.offset + at, near=state)
    return np.concatenate([state.fairlead_tension, state.anchor_tension], axis=-1)
