"""Few conditions that stand for many: their selection, their weights, and the sampling error.

Source: Särndal et al. (1992), chapters 3 and 6; Deville and Särndal (1992); Chromy (1987).

Theory: docs/theory/methods.md#long-term-statistics
"""

from __future__ import annotations

import numpy as np
import scipy

_ITERATIONS = 20  # of the algorithms of Lloyd and of Chromy
_MAX_DISTANCES = 2**20  # at a time; all those of 20 years to 1,000 solved rows would take 1.4 GB


def most_dissimilar(points: np.ndarray, count: int, weight: np.ndarray | float = 1.0) -> np.ndarray:
    """Select up to `count` points (points, coordinates) by maximum dissimilarity; return indices.

    The first is farthest from the centroid, and each further one is farthest from those before it.
    The squared distances are multiplied by the `weight` of each point.

    Source: Camus et al. (2011).
    """

    def squared_distance(centre: np.ndarray) -> np.ndarray:
        return ((points - centre) ** 2).sum(axis=1)

    chosen = [int((weight * squared_distance(points.mean(axis=0))).argmax())]
    to_nearest_chosen = np.full(len(points), np.inf)
    while len(chosen) < count:
        to_nearest_chosen = np.minimum(to_nearest_chosen, squared_distance(points[chosen[-1]]))
        dissimilarity = weight * to_nearest_chosen
        if not dissimilarity.any():  # only duplicates and points without weight are left
            break
        chosen.append(int(dissimilarity.argmax()))
    return np.array(chosen)


def nearest(points: np.ndarray, centres: np.ndarray) -> np.ndarray:
    """Return the index of the closest centre for each of the points (points, coordinates)."""
    parts = np.array_split(points, 1 + len(points) * len(centres) // _MAX_DISTANCES)
    return np.concatenate([scipy.cluster.vq.vq(part, centres)[0] for part in parts])


def representatives(
    points: np.ndarray, weight: np.ndarray, count: int
) -> tuple[np.ndarray, np.ndarray]:
    """Select up to `count` of the points (points, coordinates) by k-means with positive weights.

    Returns
    -------
    indices : (clusters,) int array
        The point that is nearest to the centre of each cluster.
    weights : (clusters,) array
        The total weight of the points that it stands for.
    """
    centres = points[most_dissimilar(points, count, weight)]
    for _ in range(_ITERATIONS):  # Lloyd's algorithm moves each centre to the mean of its cluster
        labels = nearest(points, centres)
        in_cluster = labels == np.unique(labels)[:, None]  # (clusters, points)
        member_weights = in_cluster * weight
        centres = member_weights @ points / member_weights.sum(axis=1, keepdims=True)
    chosen = np.unique(nearest(centres, points))
    nearest_chosen = nearest(points, points[chosen])
    return chosen, np.bincount(nearest_chosen, weights=weight, minlength=len(chosen))


def minimax_sizes(errors: np.ndarray) -> np.ndarray:
    """Return the sampling probabilities (items,) that estimate several sums equally well.

    Sums over all items, such as fatigue damages over sea states, are estimated from a sample. If
    the items are drawn with the probabilities p, an estimate has a variance proportional to
    Σ e² / p, where e are their typical `errors` (items, sums). The result p adds up to 1 and
    minimises the largest of these variances, so similar sums count only once.

    Source: Chromy (1987).
    """
    squares = errors**2 + 1e-200
    multipliers = np.ones(errors.shape[1])
    for _ in range(_ITERATIONS):
        # p ∝ `size` minimises the sum of the variances weighted by the multipliers. The sums with
        # the largest variances then get more weight in the next round.
        size = np.sqrt(squares @ multipliers)
        variances = (1 / size) @ squares
        multipliers *= variances
        multipliers /= multipliers.max()
    return size / size.sum()


def proportional_sample(
    size: np.ndarray, count: int, rng: np.random.Generator
) -> tuple[np.ndarray, np.ndarray]:
    """Draw `count` items with probabilities proportional to their positive sizes (items,).

    Source: Särndal et al. (1992).

    Returns
    -------
    indices, probability : (drawn,) array
        The items, and the probability with which each was included.
    """
    if count >= len(size):
        return np.arange(len(size)), np.ones(len(size))

    # An item whose probability would exceed 1 is certain, and the rest share the other draws.
    probability = count * size / size.sum()
    while probability.max() > 1:
        rest = probability < 1
        draws_left = count - (~rest).sum()
        probability = np.where(rest, size * draws_left / size[rest].sum(), 1.0)

    # Systematic sampling: lay the probabilities end to end in random order, and mark unit steps.
    order = rng.permutation(len(size))
    marks = np.searchsorted(np.cumsum(probability[order]), rng.random() + np.arange(count))
    chosen = np.unique(order[np.minimum(marks, len(size) - 1)])
    return chosen, probability[chosen]


def estimated_sum(values: np.ndarray, probability: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Estimate sums (sums,) over all items and their standard errors from a `proportional_sample`.

    The n drawn items have the `values` y (drawn, sums) and the inclusion `probability` π. The
    estimate is Σ y / π. Its variance is n / (n - 1) Σ (1 - π) (y / π - m)², where m is the mean of
    y / π with the weights 1 - π (Hájek).

    Source: Horvitz and Thompson (1952), for the sums.
    """
    expanded = values / probability[:, None]
    weight = 1 - probability
    mean = weight @ expanded / max(weight.sum(), 1e-300)
    correction = len(values) / max(len(values) - 1, 1)
    variance = correction * weight @ (expanded - mean) ** 2
    return expanded.sum(axis=0), np.sqrt(variance)


def calibrated_weights(start: np.ndarray, fractions: np.ndarray, slack: float) -> np.ndarray:
    """Adjust the weights `start` (items,) of a sample so that it reproduces some known sums.

    `fractions` (items, sums) is what a unit weight of each item contributes to these sums, relative
    to them, so the new weights w satisfy w @ fractions ≈ 1. They are positive, and minimise the
    relative entropy to `start` (raking) plus the squared misfits over twice the `slack`.
    Conflicting sums thus give a compromise.

    Source: Deville and Särndal (1992).
    """
    total = start.sum()
    prior = start / total
    columns = total * fractions

    def weights(multipliers: np.ndarray) -> np.ndarray:
        """Return the optimal weights over `total`, for given Lagrange multipliers (sums,)."""
        return prior * np.exp(np.clip(columns @ multipliers, -30.0, 30.0))

    # The dual problem is convex, and has one Lagrange multiplier x for each sum.
    optimum = scipy.optimize.minimize(
        lambda x: weights(x).sum() - x.sum() + slack / 2 * x @ x,
        np.zeros(fractions.shape[1]),
        jac=lambda x: weights(x) @ columns - 1 + slack * x,
        hess=lambda x: columns.T * weights(x) @ columns + slack * np.eye(len(x)),
        method="trust-exact",
        options={"gtol": 1e-7},
    )
    return total * weights(optimum.x)
