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
_OF_ROTOR = ("flap", "edge", "drivetrain")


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


def tower_on_lower_branch(
    names: Sequence[str], dofs: Sequence[str], participation: np.ndarray
) -> tuple[str, ...]:
    """Return the mode names, with those of the first tower modes moved to the lower coupled mode.

    Tower and rotor modes of similar frequency couple into two branches that share the bending of
    the tower. A name that follows the larger `participation` (dofs, modes) would change branch just
    where the coupling is strongest. The lower branch therefore takes the tower's name if the
    tower's participation in it is at least `TOWER_SHARE`. The modes ascend in frequency.
    """
    renamed = list(names)
    for tower in ("tower_fa1", "tower_ss1"):
        if tower not in renamed:
            continue
        upper = renamed.index(tower)
        share = participation[dofs.index(tower)]
        for lower in range(upper):
            if renamed[lower].startswith(_OF_ROTOR) and share[lower] >= TOWER_SHARE:
                renamed[lower], renamed[upper] = tower, renamed[lower]
                break
    return tuple(renamed)
