"""Nominal longitudinal stresses around the ends of steel tubes and boxes.

Theory: docs/how-to/new_floaters.md#stresses-and-fatigue
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
from scipy.linalg import block_diag

from fowtio_model.conventions import even_angles
from fowtio_model.hull.elastic import SectionLoad, end_load
from fowtio_model.hull.frame import Beam, BeamFrame
from fowtio_model.hull.sections import BeamSection

LOADS = 3  # of an end: the axial force and two moments
POINTS = 8
"""Around a section, as DNV-RP-C203 asks for a tubular joint; the first lies on its x axis."""
YIELD_STRENGTH = 355e6  # Pa, of the structural steel S355
_STIFFEST_CONCRETE = 60e9  # Pa; the strength and the S-N curves of steel do not apply below this E


class BeamEnd(NamedTuple):
    """The start (0) or the end (1) of a tube or a box."""

    beam: Beam
    end: int

    @property
    def name(self) -> str:
        """As SubDyn's channels begin: M7J1."""
        return f"M{self.beam.name}J{self.end + 1}"

    @property
    def label(self) -> str:
        """The `name`, after that of the hull's member if it is known."""
        return f"{self.beam.member} ({self.name})" if self.beam.member else self.name

    @property
    def section(self) -> BeamSection:
        """The cross section at the joint."""
        return (self.beam.ends or self.beam.sections)[-self.end]


def stressed_ends(frame: BeamFrame) -> list[BeamEnd]:
    """Return both ends of every beam that is a tube or a box, and not of concrete."""
    return [
        BeamEnd(beam, end)
        for beam in frame.beams
        if beam.sections[0].size and beam.sections[0].material[0] > _STIFFEST_CONCRETE
        for end in (0, 1)
    ]


def stress_channels(frame: BeamFrame) -> tuple[list[SectionLoad], list[str], np.ndarray]:
    """Return section loads, the names of stresses, and the matrix (stresses, loads) between them.

    Each of the `stressed_ends` has `POINTS` stresses.
    """
    axial, about_x, about_y = 2, 3, 4  # among the components of a section load
    ends = stressed_ends(frame)
    loads = [end_load(*end, component) for end in ends for component in (axial, about_x, about_y)]
    names = [f"{end.name}Stress{k + 1}" for end in ends for k in range(POINTS)]
    return loads, names, block_diag(*(_stress_per_load(end.section) for end in ends))


def _stress_per_load(section: BeamSection) -> np.ndarray:
    """Return the factors (points, 3) of σ = N / A + M_x y / I_x - M_y x / I_y.

    The points of a box are its corners and the middles of its sides.
    """
    angle = even_angles(POINTS)
    outline = np.array([np.cos(angle), np.sin(angle)])
    if len(section.size) == 2:
        outline = outline.round()
    x, y = outline * np.reshape(section.size, (-1, 1)) / 2
    young, *_ = section.material
    return np.column_stack([np.ones(POINTS), y, -x]) * young / section.rigidity[2:5]
