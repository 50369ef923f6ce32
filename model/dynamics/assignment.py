"""Assignment of columns to rows with the least total cost, by shortest augmenting paths.

`scipy.optimize` has it as well, but takes a third of the time of a study to import.

References
----------
R. Jonker and A. Volgenant, A shortest augmenting path algorithm for dense and sparse linear
assignment problems, Computing 38 (1987) 325.
"""

from __future__ import annotations

import numpy as np


def paired_columns(cost: np.ndarray) -> np.ndarray:
    """Return for each row of costs (m, n >= m) a column (m,) of its own, with the least total
    cost.
    """
    m, n = cost.shape
    prices, owner = np.zeros(n), np.full(n, -1)
    for start in range(m):
        row, length, path = start, 0.0, np.full(n, -1)
        distance, done = np.full(n, np.inf), np.zeros(n, dtype=bool)
        last = -1
        while row >= 0:
            saved = 0.0 if last < 0 else cost[row, last] - prices[last]
            reach = length + cost[row] - prices - saved
            closer = ~done & (reach < distance)
            distance[closer], path[closer] = reach[closer], last
            last = int(np.argmin(np.where(done, np.inf, distance)))
            length, row, done[last] = distance[last], owner[last], True
        prices[done] += distance[done] - length
        while last >= 0:
            owner[last] = start if path[last] < 0 else owner[path[last]]
            last = path[last]
    return np.argsort(np.where(owner < 0, n, owner), kind="stable")[:m]
