"""How far quasi-static moorings depart from their linearisation within the motion of a floater.

Theory: docs/theory/methods.md#load-cases-beyond-the-linear-range
"""

import numpy as np

from fowtio_model.loads.extremes import nonlinear_amplitude, peak_factor
from fowtio_model.loads.statistics import Statistics
from fowtio_model.mooring.quasi_static import MeanRestoring
from fowtio_model.mooring.system import MooringSystem, mooring_state, tension_names


def tension_shortfall(
    mooring: MooringSystem, restoring: MeanRestoring, tensions: Statistics, *, dynamic: bool
) -> np.ndarray:
    """Return by what share (tensions,) expected maxima fall short, because the lines stiffen.

    The statistics know the curvature of a tension at the mean position, but not beyond. Each
    catenary is therefore solved at the most probable position of the floater at which its linear
    tension has the expected maximum (the design point of first-order reliability). The share is 1
    if the lines cannot reach the floater there.

    The maximum of a `dynamic` line would hide that shortfall. Its static part is taken instead from
    the parabola through the static tensions at the mean and at ±σ.
    """
    all_ends = tension_names(len(restoring.tension) // 2)  # the ends B, then the ends A
    ends = [all_ends.index(name) for name in tensions.names]
    gradient = restoring.gradient[ends]
    covariance = gradient @ restoring.covariance  # of each tension with the motions
    std = np.sqrt((covariance * gradient).sum(axis=1).clip(0.0))
    # `nonlinearity` is the power with which an amplitude grows with a Gaussian one. A power below 1
    # is kept, because a regular wave has only one amplitude. A power above 1 comes from the drag on
    # the lines, which does not enlarge the offset, and so is replaced by 1.
    peak_over_std = nonlinear_amplitude(
        peak_factor(tensions.rate, tensions.duration),
        std=1.0,
        nonlinearity=np.minimum(tensions.nonlinearity, 1.0),
    )
    # The design point of a tension T, n standard deviations above its mean, is
    # x = mean + cov(x, T) n / σ_T.
    one_std = covariance / np.where(std > 0, std, np.inf)[:, None]

    def static_at(multiple: np.ndarray | float) -> np.ndarray:
        """Return the tension of each line at a multiple of its own standard deviation."""
        state = mooring_state(mooring, restoring.mean + one_std * np.reshape(multiple, (-1, 1)))
        return np.hstack([state.fairlead_tension, state.anchor_tension])[:, ends].diagonal()

    try:
        included = tensions.maximum
        if dynamic:
            below, middle, above = map(static_at, (-1.0, 0.0, 1.0))
            slope, curvature = (above - below) / 2, above + below - 2 * middle
            included = middle + slope * peak_over_std + curvature * peak_over_std**2 / 2
        missing = static_at(peak_over_std) - included
    except ValueError:
        return np.ones(len(ends))
    whole = tensions.maximum + missing
    return missing / np.where(whole > 0, whole, np.inf)


def stiffness_range(mooring: MooringSystem, restoring: MeanRestoring) -> np.ndarray:
    """Return the lower and the higher stiffness (2 axes, 2) [N/m] at ±σ of the horizontal offset.

    The axes are the principal ones of that offset.
    """
    variances, principal_axes = np.linalg.eigh(restoring.covariance[:2, :2])
    axes = principal_axes.T @ np.eye(2, len(restoring.mean))  # zero-padded to (2 axes, dofs)
    one_std = np.sqrt(np.abs(variances))[:, None] * axes
    offsets = one_std[:, None] * [[-1], [1]]  # (2 axes, 2 sides, dofs)
    stiffness = mooring_state(mooring, restoring.mean + offsets).stiffness
    return np.sort(np.einsum("ai,asij,aj->as", axes, stiffness, axes))
