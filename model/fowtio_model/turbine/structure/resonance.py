"""The coupled modes in which the tower bends, and their margin to the harmonics of the rotor.

Source: DNV-ST-0126, natural frequencies of the tower.

Theory: docs/theory/turbine.md#tower-resonance
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import product

import numpy as np

REQUIRED_MARGIN = 0.05
"""DNV-ST-0126 keeps the ratio of exciting to natural frequency outside 0.95 to 1.05."""
TOWER_SHARE = 0.2
"""The participation of the tower from which a coupled mode counts as a tower mode."""


@dataclass(frozen=True, kw_only=True)
class FrequencyMargin:
    """The distance between a mode and a harmonic of the rotor.

    Attributes
    ----------
    value : float
        As a fraction of the natural frequency. If the harmonic crosses the mode, it is the negative
        distance to the nearer end of the harmonic's range.
    mode : str
        Name of the mode.
    frequency : float
        Natural frequency [rad/s].
    order : int
        Multiple of the rotor speed: 1, or the number of blades.
    """

    value: float
    mode: str
    frequency: float
    order: int


def frequency_margin(
    modes: Mapping[str, float], speeds: Sequence[float], blades: int
) -> FrequencyMargin | None:
    """Return the smallest margin of modes to the rotor frequency and the blade-passing frequency.

    Source: DNV-ST-0126, natural frequencies of the tower.

    Parameters
    ----------
    modes : mapping
        Natural frequencies [rad/s] by name. Without any, the result is None.
    speeds : sequence of float
        The rotor runs at all speeds from the lowest to the highest of these [rad/s].
    blades : int
        Number of blades.
    """
    margins = []
    for (mode, frequency), order in product(modes.items(), (1, blades)):
        ratios = order * np.abs(speeds) / frequency
        # The margin is positive if the harmonic stays above the mode, or stays below it.
        value = float(max(ratios.min() - 1, 1 - ratios.max()))
        margins.append(FrequencyMargin(value=value, mode=mode, frequency=frequency, order=order))
    return min(margins, key=lambda margin: margin.value, default=None)
