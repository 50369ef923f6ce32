"""Nominal longitudinal stresses around the ends of tubular members.

Theory: docs/how-to/elastic_hull.md#stresses-and-fatigue
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray
from scipy.linalg import block_diag

from model.conventions import even_angles
from model.hull.elastic import SectionLoad, end_load
from model.hull.frame import Beam, BeamFrame
from model.hull.sections import BeamSection

POINTS = 8
"""Around a section, as DNV-RP-C203 asks for a tubular joint; the first lies on its x axis."""
YIELD_STRENGTH = 355e6  # Pa, of the structural steel S355


class TubeEnd(NamedTuple):
    """The start (0) or the end (1) of a tubular member."""

    beam: Beam
    end: int

    @property
    def name(self) -> str:
        """As SubDyn's channels begin: M7J1."""
        return f"M{self.beam.name}J{self.end + 1}"

    @property
    def section(self) -> BeamSection:
        """The cross section at the joint."""
        return (self.beam.ends or self.beam.sections)[-self.end]


def tube_ends(frame: BeamFrame) -> list[TubeEnd]:
    """Return both ends of every member with a circular section."""
    tubes = (beam for beam in frame.beams if beam.sections[0].stress is not None)
    return [TubeEnd(beam, end) for beam in tubes for end in (0, 1)]


def stress_channels(frame: BeamFrame) -> tuple[list[SectionLoad], list[str], NDArray]:
    """Return section loads, the names of stresses, and the matrix (stresses, loads) between them.

    Each of the `tube_ends` has `POINTS` stresses σ(θ) = N / A + (M_x sin θ - M_y cos θ) / W.
    """
    axial, about_x, about_y = 2, 3, 4  # among the components of a section load
    ends = tube_ends(frame)
    loads = [end_load(*end, component) for end in ends for component in (axial, about_x, about_y)]
    names = [f"{end.name}Stress{k + 1}" for end in ends for k in range(POINTS)]
    angle = even_angles(POINTS)
    # Each end has a block (points, 3) of the matrix. `section.stress` is (1 / A, 1 / W, 1 / W),
    # with the tube's area A and section modulus W.
    around = np.column_stack([np.ones(POINTS), np.sin(angle), -np.cos(angle)])
    return loads, names, block_diag(*(around * end.section.stress for end in ends))
