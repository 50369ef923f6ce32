"""How well any passive radiation kernel can follow given data, as a reference for the fit."""

import numpy as np
from scipy.optimize import linprog

from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.radiation import retardation_transform


def error_bound(hydro: HydroCoefficients, dof: int, top: float = np.inf) -> float:
    """Return the smallest possible largest error of any passive kernel for one motion.

    The kernel has damping that is nowhere negative, linear between the frequencies of the data and
    some beyond, and the added mass that follows from it by causality. The infinite-frequency added
    mass is free. This is a linear programme, with the modulus in sixteen directions. The result is
    above zero where added mass and damping of the data contradict each other.

    Parameters
    ----------
    dof : int
        Index of the platform motion.
    top : float
        Frequency below which the data count [rad/s].

    Returns
    -------
    float
        Relative to the peak of K.
    """
    omega = hydro.omega
    ends = omega[0] * np.array([0.0, 0.3, 0.6]), omega[-1] * np.geomspace(1.02, 15, 50)
    grid = np.concatenate([ends[0], omega, ends[1]])
    omega = omega[omega < top]
    known = retardation_transform(hydro, omega)[:, dof, dof]
    known = known / np.abs(known).max()
    implied = omega[:, None] * _added_mass_of_hats(grid, omega)
    damping = (grid[1:-1] == omega[:, None]).astype(float)
    turn = np.exp(-1j * np.arange(16) * np.pi / 8)[:, None, None]
    each = np.concatenate([damping + 1j * implied, 1j * omega[:, None]], axis=1)
    rows = (turn * each).real.reshape(-1, each.shape[1])
    limit = np.concatenate([rows, -np.ones((len(rows), 1))], axis=1)
    cost = np.zeros(limit.shape[1])
    cost[-1] = 1.0
    bounds = [(0, None)] * (len(grid) - 2) + [(None, None), (0, None)]
    solution = linprog(cost, A_ub=limit, b_ub=(turn[..., 0] * known).real.ravel(), bounds=bounds)
    return float(solution["fun"])


def _added_mass_of_hats(grid, omega) -> np.ndarray:
    """Return A - A_inf (n, k) at omega (n) of damping in the shape of hats on a grid (k + 2).

    A hat is one at an inner point and falls linearly to zero at its neighbours. A - A_inf is 2/pi
    times the principal value of the integral of B(x) / (x² - omega²).
    """
    w, x = omega[:, None], grid[None]
    with np.errstate(divide="ignore"):
        minus, plus = np.log(np.maximum(np.abs(x - w), 1e-14)), np.log(x + w)
    # integrals of 1 and x over each interval
    even, odd = np.diff((minus - plus) / (2 * w), axis=1), np.diff(minus + plus, axis=1) / 2
    slope = 1 / np.diff(grid)
    rise = slope[:-1] * (odd[:, :-1] - grid[:-2] * even[:, :-1])
    fall = slope[1:] * (grid[2:] * even[:, 1:] - odd[:, 1:])
    return 2 / np.pi * (rise + fall)
