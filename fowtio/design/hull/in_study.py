"""The hull file that a study names, for the core."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.design.hull.file import read_hull
from fowtio.design.hull.meshes import hull_meshes
from fowtio.design.hull.panels import whole
from fowtio.design.hull.union_mesh import union_surface
from fowtio.formats.mesh import is_mesh, read_mesh
from fowtio.results.scene.hull import member_hull
from fowtio.study.hull_file import StudyHull
from fowtio_model.hull.elastic import ElasticHull
from fowtio_model.sizing.frame import hull_with_frame
from fowtio_model.sizing.hull import Hull
from fowtio_model.turbine.structure.turbine import TurbineStructure


class HullUnderTurbine(StudyHull):
    """The contents of a hull file, in the frame of a turbine's `structure`."""

    def __init__(self, path: Path, structure: TurbineStructure) -> None:
        file = read_hull(path, tower_base=structure.tower.base_height)
        self._file = file.under_tower(structure.reference_point)
        self._folder = path.parent
        self._structure = structure

    @property
    def hull(self) -> Hull | None:
        """The members and tanks; None if the file only names a mesh."""
        return self._file.hull

    @property
    def has_members(self) -> bool:
        """Whether it describes each member, and is no standard kind of hull."""
        return self._file.kind == "members"

    def elastic(self) -> ElasticHull:
        """Return the frame of the members, with the mass of the structure's platform."""
        assert self.hull is not None
        return hull_with_frame(self.hull, self._structure.platform, self._structure.tower_base)

    def panels(self) -> np.ndarray:
        """Return the panels (panels, 4, 3) [m] of the mesh or the hull that the file gives."""
        file = self._file
        if file.hull is None and is_mesh(mesh := self._folder / file.shape["file"]):
            return read_mesh(mesh) * file.shape.get("scale", 1.0)
        if file.hull is None or file.kind == "barge":  # a moonpool is no member
            return whole(hull_meshes(file)[0])
        if file.kind == "members":
            return union_surface(file.hull.members)
        return member_hull(file.hull.members).panels
