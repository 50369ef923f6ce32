"""The Froude scale, which tells a basin model from a floating turbine at full scale.

Time steps, frequency bands and limits of plausibility are stated at full scale. For a basin model,
lengths are multiplied by the scale λ, and times and speeds by √λ.

Theory: docs/theory/floater.md#discretisation
"""

from __future__ import annotations

import numpy as np

# The OC4 semisubmersible with the NREL 5 MW turbine stands for the full scale.
_HULL_SIZE, _HUB_HEIGHT = 24.06, 90.0  # m
_LARGEST_MODEL = 1 / 3


def froude_scale(hull_size: float, hub_height: float) -> float:
    """Return the length scale λ of a basin model, and 1 for any floating turbine of real size.

    Both hull and turbine must be small, so that a wrong unit in one of them is still noticed.

    Parameters
    ----------
    hull_size, hub_height : float
        The cube root of the displaced volume, and the height of the hub above still water [m].
    """
    scale = max(hull_size / _HULL_SIZE, hub_height / _HUB_HEIGHT)
    return scale if scale < _LARGEST_MODEL else 1.0


def frequency_factor(time_scale: float) -> float:
    """Return the frequencies of a model over those at full scale, rounded to a power of 2.

    State spaces and FMUs use this factor, so that their time steps remain round numbers.
    `time_scale` is √λ.
    """
    return 2.0 ** round(-np.log2(time_scale))
