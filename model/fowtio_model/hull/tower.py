"""A tower that is a part of the beam frame, so that the turbine's own tower is only its top.

Theory: docs/reference/formats.md#inputs-of-a-deck
"""

from __future__ import annotations

import numpy as np

from fowtio_model.hull.elastic import SectionLoad, end_load
from fowtio_model.hull.frame import Beam, BeamFrame

_UPRIGHT = np.cos(np.radians(1.0))


def tower_beams(frame: BeamFrame, highest_deck: float) -> tuple[Beam, ...]:
    """Return the beams of a SubDyn frame that are the lower part of the tower, from the top down.

    The search follows upright beams down from the interface joint, `frame.base[0]`. The tower's
    real base is the first joint below the height `highest_deck` [m] at which the frame branches, or
    else the last one above still water. A lattice or an inclined tower gives no beams.
    """
    heights = frame.joints[:, 2]
    cables = [beam for beam in frame.beams if beam.sections[0].pretension is not None]
    members = [beam for beam in frame.beams if beam not in cables]

    # Walk down from the interface along upright members, cables aside.
    joint = frame.base[0]
    column = []
    while True:
        meeting = [beam for beam in members if joint in beam.joints]
        # `axes[2, 2]` is the cosine of the angle between a beam and the vertical.
        upright = (beam for beam in meeting if abs(beam.axes[2, 2]) > _UPRIGHT)
        below = next((b for b in upright if b.joints[_lower_end(b)] != joint), None)
        if below is None:
            break
        lower_joint = below.joints[_lower_end(below)]
        at_deck = heights[joint] <= highest_deck
        if at_deck and (len(meeting) > 2 or heights[lower_joint] <= 0):
            break
        column.append(below)
        joint = lower_joint
    if heights[joint] > highest_deck:  # the upright beams do not reach down to a deck
        return ()
    # Rigid links, whose rigidity is infinite, are left out.
    return tuple(beam for beam in column if np.isfinite(beam.sections[0].rigidity).all())


def base_moments(beam: Beam) -> tuple[SectionLoad, SectionLoad]:
    """Return the moments at the foot of an upright beam: most nearly fore-aft, then side-side."""
    about_x, about_y = (end_load(beam, _lower_end(beam), component) for component in (3, 4))
    is_spun = abs(beam.axes[0, 1]) > abs(beam.axes[1, 1])
    return (about_x, about_y) if is_spun else (about_y, about_x)


def _lower_end(beam: Beam) -> int:
    return 0 if beam.axes[2, 2] > 0 else 1
