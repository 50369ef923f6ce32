"""The static nonlinearity of line tensions: a cubic spline over the offset.

The tension of a catenary grows faster than the horizontal offset of the fairleads. The table has
this nonlinearity; a linear model has what the other motions and the dynamics of the lines add.

Theory: docs/theory/fmu_model.md#nonlinear-parts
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
    outputs : (tensions,) tuple of str
        Fairlead tensions T[...] and anchor tensions T_a[...].
    motion : (2, 6) array
        Horizontal offset at the fairleads per unit of each platform motion.
    first, step : (2,) array
        Minimum offset and size of the cells [m].
    coefficients : (cells + 3, cells + 3, tensions) array
        The factors c, rounded to whole numbers [N].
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
        """Subtract the table's linear part from the tensions, and append the `OFFSETS` as outputs.

        Table and result together have the same mean slope over the motion of the load case as the
        given tensions. The slope at one offset would depend on a kink, as where a line lifts off.

        Parameters
        ----------
        space : StateSpace
            The floater at one operating point, with linear tensions.
        offset : (6,) array
            Its mean position, from the origin of the table [m, rad].
        drift, covariance : (6,), (6, 6) array
            Mean and covariance of the motion about this position in the load case.
        """
        # A simulation adds the tabulated tension, so its mean and slope must not count twice.
        # `self.motion` (2, 6) gives the horizontal offset of the fairleads, the table's argument.
        table_tension, _ = self._tangent(self.motion @ offset)
        table_slope = self._mean_slope(offset + drift, covariance)
        tensions = [space.outputs.index(name) for name in self.outputs]
        platform_motion = space.c[[space.outputs.index(name) for name in DEVIATIONS]]

        c = np.vstack([space.c, self.motion @ platform_motion])
        c[tensions] -= table_slope @ platform_motion
        mean = np.r_[space.mean, self.motion @ offset]
        mean[tensions] -= table_tension
        return replace(
            space,
            c=c,
            d=np.pad(space.d, ((0, 2), (0, 0))),
            mean=mean,
            outputs=(*space.outputs, *OFFSETS),
            output_units=(*space.output_units, "m", "m"),
        )

    def _mean_slope(self, mean: NDArray, covariance: NDArray) -> NDArray:
        """Return the slopes (tensions, 6), averaged over a Gaussian motion of the platform."""
        # Gauss-Hermite quadrature along the principal axes of the horizontal offset.
        variance, axes = np.linalg.eigh(self.motion @ covariance @ self.motion.T)
        nodes, weights = np.polynomial.hermite_e.hermegauss(_NODES)
        spread = axes * np.sqrt(np.maximum(variance, 0.0))
        points = self.motion @ mean + np.array(list(product(nodes, nodes))) @ spread.T
        values, slopes = self._tangent(points)
        expected = partial(np.average, axis=0, weights=np.outer(weights, weights).ravel())
        slope = expected(slopes)

        # As in `QuasiStaticMooring`, an anchor that is unloaded at times gets the slope that
        # reproduces the variance of its tension.
        true_variance = expected((values - expected(values)) ** 2)
        linear_variance = np.einsum("ki,ij,kj->k", slope, covariance, slope)
        is_anchor = np.char.startswith(self.outputs, "T_a")
        unloaded = is_anchor & (values.min(axis=0) <= 0) & (linear_variance > 0)
        slope[unloaded] *= np.sqrt(true_variance[unloaded] / linear_variance[unloaded])[:, None]
        return slope

    def _tangent(self, at: NDArray) -> tuple[NDArray, NDArray]:
        """Interpolate the tensions (..., tensions) at horizontal fairlead offsets (..., 2) [m].

        Also returns their slopes (..., tensions, 6) with respect to the platform motions.
        `self.motion` (2, 6) is the fairlead offset per unit of these.
        """
        cells = len(self.coefficients) - 3  # a cubic spline has three further coefficients
        knots = np.arange(-3.0, cells + 4)
        spline = NdBSpline((knots, knots), self.coefficients, k=3)
        position = np.clip((at - self.first) / self.step, 0, cells)
        per_cell = np.stack([spline(position, nu=nu) for nu in ((1, 0), (0, 1))], axis=-1)
        return spline(position), per_cell / self.step @ self.motion


def tension_table(
    system: System, mean: MeanPosition, means: Sequence[NDArray], reach: NDArray
) -> TensionTable:
    """Return a spline table of the static line tensions over the horizontal fairlead offset.

    Parameters
    ----------
    system : System
        A floater with moorings.
    mean : MeanPosition
        The origin of the offsets.
    means : sequence of (6,) array
        Offsets of the mean positions that the table covers.
    reach : (2,) array
        How far it goes beyond them in surge and sway [m].
    """
    mooring = system.mooring
    assert mooring is not None
    fairlead_centre = mooring.position[mooring.points["vessel"]].mean(axis=0)
    motion = point_motion(fairlead_centre)[:2]  # its x and y per unit of each platform motion

    positions = np.asarray(means) @ motion.T
    first = positions.min(axis=0) - reach
    last = positions.max(axis=0) + reach
    x, y = np.linspace(first, last, CELLS + 1).T
    offset = np.stack(np.meshgrid(x, y, indexing="ij"), axis=-1)

    # A tensor-product spline is fitted along one axis after the other.
    along_x = _spline(_tensions_at(system, mean, offset))
    coefficients = _spline(along_x.swapaxes(0, 1)).swapaxes(0, 1)
    return TensionTable(
        outputs=tension_names(len(mooring.line_names)),
        motion=motion,
        first=first,
        step=(last - first) / CELLS,
        coefficients=np.round(coefficients),
    )


def _spline(values: NDArray) -> NDArray:
    """Return the coefficients (n + 2, ...) of the uniform cubic spline through values (n, ...)."""
    n = len(values)
    return make_interp_spline(
        np.arange(n), values, k=3, t=np.arange(-3.0, n + 3), bc_type="natural"
    ).c


def _tensions_at(system: System, mean: MeanPosition, offset: NDArray) -> NDArray:
    """Return fairlead and anchor tensions (..., 2 lines) [N] at horizontal offsets (..., 2) [m].

    Where lines pull the floater down as it moves aside, heave follows: tension legs keep their
    tension.
    """
    assert system.mooring is not None
    assert mean.mooring is not None
    z = 2  # the index of heave; `:z` selects surge and sway
    at_mean = mean.mooring
    shift = np.zeros((*offset.shape[:-1], 6))
    shift[..., :z] = offset
    state = mooring_state(system.mooring, at_mean.offset + shift)

    if "heave" in system.dofs:
        # The linear model already responds to `linear_force`, the vertical mooring force that is
        # linear in the offset. Newton's method finds the further heave at which the stiffness of
        # the hull without moorings balances the rest of the mooring force.
        heave = system.dofs.index("heave")
        hull_stiffness = mean.stiffness[heave, heave] - at_mean.stiffness[z, z]
        linear_force = at_mean.force[z] - offset @ at_mean.stiffness[z, :z]
        for _ in range(_STEPS):
            imbalance = state.force[..., z] - linear_force - hull_stiffness * shift[..., z]
            shift[..., z] += imbalance / (hull_stiffness + state.stiffness[..., z, z])
            state = mooring_state(system.mooring, at_mean.offset + shift, near=state)
    return np.concatenate([state.fairlead_tension, state.anchor_tension], axis=-1)
