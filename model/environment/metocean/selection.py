"""Few conditions that stand for many: their selection, their weights, and the sampling error.

References
----------
Särndal, Swensson and Wretman, "Model Assisted Survey Sampling", 1992, chapters 3 and 6.
Deville and Särndal, "Calibration estimators in survey sampling", JASA 87, 1992.
Chromy, "Design optimization with multiple objectives", Proceedings of the Survey Research Methods
Section of the American Statistical Association, 1987.
"""

from __future__ import annotations

import numpy as np
import scipy

_ITERATIONS = 20  # of the algorithms of Lloyd and of Chromy
_MAX_DISTANCES = 2**20  # at a time; all those of 20 years to 1,000 solved rows would take 1.4 GB


def most_dissimilar(points: np.ndarray, count: int, weight: np.ndarray | float = 1.0) -> np.ndarray:
    """Return the indices of up to `count` points (n, d), each farthest from those before it.

    The squared distances are multiplied by the weights (n,).
    """
    chosen = [int((weight * ((points - points.mean(axis=0)) ** 2).sum(axis=1)).argmax())]
    distance = np.full(len(points), np.inf)
    while len(chosen) < count:
        distance = np.minimum(distance, ((points - points[chosen[-1]]) ** 2).sum(axis=1))
        if not (weight * distance).any():
            break
        chosen.append(int((weight * distance).argmax()))
    return np.array(chosen)


def nearest(points: np.ndarray, centres: np.ndarray) -> np.ndarray:
    """Return the index (n,) of the centre (k, d) that is closest to each point (n, d)."""
    parts = np.array_split(points, 1 + len(points) * len(centres) // _MAX_DISTANCES)
    return np.concatenate([scipy.cluster.vq.vq(part, centres)[0] for part in parts])


def representatives(
    points: np.ndarray, weight: np.ndarray, count: int
) -> tuple[np.ndarray, np.ndarray]:
    """Return the indices (k,) and total weights (k,) of up to `count` central points of clusters.

    The clusters are the weighted k-means of points (n, d) with positive weights (n,).
    """
    centres = points[most_dissimilar(points, count, weight)]
    for _ in range(_ITERATIONS):
        labels = nearest(points, centres)
        members = (labels == np.unique(labels)[:, None]) * weight
        centres = members @ points / members.sum(axis=1, keepdims=True)
    chosen = np.unique(nearest(centres, points))
    return chosen, np.bincount(nearest(points, points[chosen]), weight, len(chosen))


def minimax_sizes(errors: np.ndarray) -> np.ndarray:
    """Return the sizes (n,) of a `proportional_sample` that estimates r sums equally well.

    They add up to 1, and minimise the largest variance if the items have these typical errors
    (n, r). Sums that are similar therefore count once.
    """
    squares, multipliers = errors**2 + 1e-200, np.ones(errors.shape[1])
    for _ in range(_ITERATIONS):
        size = np.sqrt(squares @ multipliers)
        multipliers *= (1 / size) @ squares
        multipliers /= multipliers.max()
    return size / size.sum()


def proportional_sample(
    size: np.ndarray, count: int, rng: np.random.Generator
) -> tuple[np.ndarray, np.ndarray]:
    """Draw `count` of n items with probabilities proportional to their positive sizes (n,).

    Returns
    -------
    indices, probability : (k,) array
        The items, and the probability with which each was included.
    """
    if count >= len(size):
        return np.arange(len(size)), np.ones(len(size))
    probability = count * size / size.sum()
    while probability.max() > 1:
        rest = probability < 1
        probability = np.where(rest, size * (count - (~rest).sum()) / size[rest].sum(), 1.0)
    order = rng.permutation(len(size))
    marks = np.searchsorted(np.cumsum(probability[order]), rng.random() + np.arange(count))
    chosen = np.unique(order[np.minimum(marks, len(size) - 1)])
    return chosen, probability[chosen]


def estimated_sum(values: np.ndarray, probability: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the sums (r,) over all items, and their standard errors, from a `proportional_sample`.

    These are the estimates of Horvitz and Thompson, and of Hájek, for the values (k, r).
    """
    expanded, freedom = values / probability[:, None], 1 - probability
    scatter = expanded - freedom @ expanded / max(freedom.sum(), 1e-300)
    correction = len(values) / max(len(values) - 1, 1)
    return expanded.sum(axis=0), np.sqrt(correction * freedom @ scatter**2)


def calibrated_weights(start: np.ndarray, fractions: np.ndarray, slack: float) -> np.ndarray:
    """Return positive weights (k,) near given ones for which all columns (k, r) add up to 1.

    They minimise the relative entropy to `start` (raking) plus the squared misfits over twice the
    `slack`, so that conflicting columns give a compromise.
    """
    scale = start.sum()
    prior, columns = start / scale, scale * fractions

    def weights(multipliers: np.ndarray) -> np.ndarray:
        return prior * np.exp(np.clip(columns @ multipliers, -30.0, 30.0))

    found = scipy.optimize.minimize(
        lambda x: weights(x).sum() - x.sum() + slack / 2 * x @ x,
        np.zeros(fractions.shape[1]),
        jac=lambda x: weights(x) @ columns - 1 + slack * x,
        hess=lambda x: columns.T * weights(x) @ columns + slack * np.eye(len(x)),
        method="trust-exact",
        options={"gtol": 1e-7},
    )
    return scale * weights(found.x)
