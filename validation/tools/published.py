"""Published designs, of which the source gives only some dimensions."""

import numpy as np
from numpy.typing import ArrayLike

from fowtio_model.sizing.space import DesignSpace


def completed(space: DesignSpace, designs: ArrayLike) -> np.ndarray:
    """Return designs (N, d) with NaN replaced by the fixed dimensions and the length rule."""
    out = np.array(np.atleast_2d(designs), dtype=float)
    for name, value in space.fixed.items():
        column = out[:, space.names.index(name)]
        column[np.isnan(column)] = value
    open_length = np.isnan(out[:, -1])
    if space.length_rule is not None and open_length.any():
        out[open_length, -1] = space.length_rule(out[open_length])
    return out
