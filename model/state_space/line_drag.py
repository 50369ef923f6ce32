"""The amplitude nonlinearity of dynamic line tensions, as filters of a state space.

With quadratic drag, the amplitude of the dynamic tension grows faster than that of the motion.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from model.frequencies import integration_weights
from model.mooring.dynamic import nonlinear_variance_factor
from model.state_space.state_space import StateSpace

HIGH_PASS = 0.1  # rad/s at full scale, between the surge mode of a catenary mooring and the waves
_REFERENCE = 1.5 * np.sqrt(np.pi / 2)  # E[A³] / E[A²] of Rayleigh amplitudes, over σ


@dataclass(frozen=True, eq=False, kw_only=True)
class LineDrag:
    """The amplitude nonlinearity of k tensions at one operating point.

    A high-pass filter gives the fast part x of a linear tension, and an all-pass filter its
    quadrature. With their envelope A, the tension gains growth (A / amplitude - 1) x. This is the
    tangent of the power law of `model.loads.extremes.nonlinear_amplitude`, and it leaves the best
    linear approximation in the load case unchanged.

    Attributes
    ----------
    outputs : (k,) tuple of str
    growth : (k,) array
        The power of the amplitude, less 1.
    amplitude : (k,) array
        At which the tension is linear [N].
    centre : (k,) array
        Median frequency of x, at which the all-pass filter turns the phase by 90° [rad/s].
    corner : float
        Of the high-pass filter [rad/s].
    """

    outputs: tuple[str, ...]
    growth: NDArray
    amplitude: NDArray
    centre: NDArray
    corner: float

    @property
    def rows(self) -> tuple[str, ...]:
        """Names (2 k,) of the fast parts, then of their quadratures."""
        return tuple(f"{name}_{part}" for part in ("fast", "quadrature") for name in self.outputs)

    def filtered(self, space: StateSpace) -> StateSpace:
        """Return a state space with the `rows`, whose tensions lack the variance that they add."""
        k, n = len(self.outputs), space.order
        rows = [space.outputs.index(name) for name in self.outputs]
        whole = np.hstack([space.c, np.zeros((len(space.c), 2 * k)), space.d])
        whole[rows] /= np.sqrt(nonlinear_variance_factor(1 + self.growth))[:, None]
        slow, lagging = np.split(np.eye(2 * k, whole.shape[1], n), 2)
        fast = whole[rows] - slow
        own = np.hstack([space.a, np.zeros((n, 2 * k)), space.b])
        rates = np.vstack([own, self.corner * fast, self.centre[:, None] * (fast - lagging)])
        a, b = np.hsplit(rates, [n + 2 * k])
        c, d = np.hsplit(np.vstack([whole, fast, fast - 2 * lagging]), [n + 2 * k])
        return replace(
            space,
            a=a,
            b=b,
            c=c,
            d=d,
            mean=np.pad(space.mean, (0, 2 * k)),
            outputs=(*space.outputs, *self.rows),
            output_units=(*space.output_units, *["N"] * (2 * k)),
            initial=np.pad(space.initial, ((0, 2 * k), (0, 0))),
            shared=np.pad(space.shared, ((0, 0), (0, 2 * k))),
        )


def line_drag(
    outputs: tuple[str, ...], nonlinearity: NDArray, omega: NDArray, spectra: NDArray, corner: float
) -> LineDrag:
    """Return the drag of tensions (k,) with spectra (n, k), as `analyse` gives them, at omega."""
    passed = integration_weights(omega) * omega**2 / (omega**2 + corner**2)
    below = np.cumsum(passed[:, None] * spectra / nonlinear_variance_factor(nonlinearity), axis=0)
    varies = below[-1] > 0
    return LineDrag(
        outputs=outputs,
        growth=(nonlinearity - 1) * varies,
        amplitude=np.where(varies, _REFERENCE * np.sqrt(below[-1]), 1.0),
        centre=np.maximum(omega[np.argmax(below >= below[-1] / 2, axis=0)], 2 * corner),
        corner=corner,
    )
