"""What the core needs of a study's HullFile, which the design tool reads."""

from __future__ import annotations

import pkgutil
from pathlib import Path
from typing import Protocol

import numpy as np

from fowtio.analysis.model import BallastedHull
from fowtio_model.hull.elastic import ElasticHull
from fowtio_model.turbine.structure.turbine import TurbineStructure

# The core imports nothing from the design tool, and loads it only for a study with a hull file.
_READER = "fowtio.design.hull.in_study:HullUnderTurbine"


class StudyHull(Protocol):
    """A hull file, in the frame of the turbine that stands on it."""

    @property
    def hull(self) -> BallastedHull | None:
        """The hull with its tanks; None if the file only names a mesh."""

    @property
    def has_members(self) -> bool:
        """Whether it describes each member, and is no standard kind of hull."""

    def elastic(self) -> ElasticHull:
        """Return the frame of the `hull`; raise ValueError if it is no frame of beams."""

    def panels(self) -> np.ndarray:
        """Return the corners (panels, 4, 3) of its surface [m], for a drawing."""


def read_study_hull(path: Path, structure: TurbineStructure) -> StudyHull:
    """Read the HullFile of a study whose turbine has a `structure`."""
    return pkgutil.resolve_name(_READER)(path, structure)
