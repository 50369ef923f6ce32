"""The hull of a drawing: its members, a panel mesh, or an outline if its shape is unknown."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.mesh import is_mesh, read_mesh
from fowtio.report.table import number
from fowtio.results.scene import panels as surface
from fowtio_model.hydro.strip.shape import MemberShape

SAME_VOLUME = 0.05  # a coarse mesh displaces a few per cent less than the hull
_AROUND, _AROUND_BRACE = 20, 6  # panels on the circumference of members
_BRACE = 0.25  # of the largest diameter


@dataclass(frozen=True, eq=False, kw_only=True)
class HullShape:
    """What is drawn of a hull.

    Attributes
    ----------
    panels : (p, 4, 3) array
        Corners of the panels [m].
    source : str
        Sentences for the caption.
    outline : tuple of (k, 3) array
        Lines [m] in place of an unknown shape, which the drawing labels with `label`.
    """

    panels: np.ndarray = field(default_factory=lambda: np.zeros((0, 4, 3)))
    source: str
    outline: tuple[np.ndarray, ...] = ()
    label: str = ""


def member_hull(members: Sequence[MemberShape]) -> HullShape:
    """Return the hull that consists of members."""
    brace = _BRACE * max((member.diameter for member in members), default=0.0)
    panels = (m.panels(_AROUND if m.diameter > brace else _AROUND_BRACE) for m in members)
    return HullShape(panels=surface.joined(panels), source="The hull is drawn from its members.")


def mesh_hull(panels: np.ndarray, name: str, freeboard: float) -> HullShape:
    """Return the hull of a mesh. One that ends at still water is given a freeboard [m]."""
    source = f"The hull is drawn from {name}."
    if surface.displaced_volume(panels) < 0:
        panels = panels[:, ::-1]  # turns the normals outwards
    if surface.is_wetted_only(panels):
        panels = surface.with_freeboard(panels, freeboard)
        if freeboard > 0:
            source += " Its waterline is extended upwards to the tower base."
    return HullShape(panels=surface.coarsened(panels), source=source)


def mesh_beside(coefficients: Path, volume: float) -> tuple[Path, np.ndarray] | None:
    """Return a mesh with a displaced volume [m³] near a file, stem or folder of coefficients.

    The folder and its subfolders are searched, and a mesh with the name of the coefficients comes
    first. The volume excludes other floaters, other units and another origin; files that cannot
    be read are passed over.
    """
    for path in sorted(_meshes(coefficients), key=lambda path: path.stem != coefficients.stem):
        try:
            panels = read_mesh(path)
        except FormatError:
            continue
        if abs(abs(surface.displaced_volume(panels)) - volume) <= SAME_VOLUME * volume:
            return path, panels
    return None


def _meshes(coefficients: Path) -> Iterator[Path]:
    """Yield the mesh files in the folder of the coefficients and in its direct subfolders."""
    folder = coefficients if coefficients.is_dir() else coefficients.parent
    if folder.name.lower() == "results":  # of Nemoh
        folder = folder.parent
    for path in (*sorted(folder.glob("*.*")), *sorted(folder.glob("*/*.*"))):
        try:
            if path.is_file() and is_mesh(path):
                yield path
        except FormatError, OSError:
            continue


def outline_hull(
    volume: float, waterplane: float, points: np.ndarray, freeboard: float
) -> HullShape:
    """Return a dashed cylinder that stands for a hull of unknown shape.

    The cylinder is upright, and has at least the displaced `volume` [m³] and the `waterplane` area
    [m²]. It contains the `points` (points, 3) [m], such as the fairleads, and reaches up to the
    `freeboard` [m].
    """
    waterplane_radius = np.sqrt(max(waterplane, 0.0) / np.pi)
    point_radii = np.hypot(*points.T[:2])
    smallest_radius = volume ** (1 / 3) / 5  # for a hull without waterplane or points off its axis
    radius = max(waterplane_radius, *point_radii, smallest_radius)
    draft = max(volume / (np.pi * radius**2), *-points[:, 2])
    circle = surface.level_circle(radius, count=49)
    rings = np.array([circle + np.array([0, 0, z]) for z in (-draft, 0.0, freeboard)])
    # Eight vertical lines (lines, 2 ends, 3) join every sixth point of the lowest ring to the
    # highest ring. The last point of a ring repeats its first.
    verticals = rings[::2, :-1:6].swapaxes(0, 1)
    return HullShape(
        outline=(*rings, *verticals),
        label=f"Hull shape unknown; {number(volume, 'm³')} m³ displaced",
        source="The shape of the hull is unknown: it has no members that make up its volume, no"
        " HullFile is named, and no mesh of that volume lies beside the coefficients. The dashed"
        " cylinder contains the fairleads and the displaced volume.",
    )
