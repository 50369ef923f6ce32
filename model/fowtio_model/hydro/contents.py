"""What a file of hydrodynamic coefficients says about the run that made it.

Theory: docs/reference/formats.md#every-term-is-counted-once
"""

from __future__ import annotations

from dataclasses import dataclass, field

import numpy as np

WEIGHT = "weight"
SPRINGS = "additional stiffness"
ADDITIONAL = ("mass", "damping", "stiffness")


@dataclass(frozen=True, eq=False, kw_only=True)
class PrintedMotions:
    """The response amplitude operators (RAOs) that a diffraction program has computed.

    Attributes
    ----------
    omega, heading : (frequencies,), (headings,) array
        Wave frequencies [rad/s] and directions of propagation [rad].
    raos : (headings, frequencies, 6) array
        At the body's point and in its axes, for a crest at the origin [m/m, rad/m].
    motion : (6, 6) array
        Those motions per motion of the origin.
    mass : (6, 6) array, optional
        Mass matrix of the run, for those motions.
    """

    omega: np.ndarray
    heading: np.ndarray
    raos: np.ndarray
    motion: np.ndarray
    mass: np.ndarray | None = None


@dataclass(frozen=True, eq=False, kw_only=True)
class HydroContents:
    """The terms of a run besides buoyancy, radiation and diffraction.

    Attributes
    ----------
    stiffness : str
        What the hydrostatic stiffness contains and how that is known, in words.
    may_include : str
        WEIGHT or SPRINGS if the file does not tell whether that stiffness includes it.
    additional : dict of str to (6, 6) array
        The matrices that the user added to the run, about the origin, by the names ADDITIONAL.
        The coefficients do not include them.
    has_deck_centre : bool
        Whether the centre of buoyancy is that of a deck whose own coefficients the file replaces.
    other_depth : float or None
        The water depth of the run [m], if it is not that of the model.
    """

    stiffness: str = "buoyancy alone"
    may_include: str = ""
    additional: dict[str, np.ndarray] = field(default_factory=dict)
    motions: PrintedMotions | None = None
    has_deck_centre: bool = False
    other_depth: float | None = None
