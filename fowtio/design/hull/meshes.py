"""Panel meshes of hulls and of mesh files."""

from __future__ import annotations

import logging
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from types import ModuleType
from typing import Any

import numpy as np

from fowtio.design.hull.file import HullFile
from fowtio.design.hull.panels import (
    WATERLINE_POWER,
    HullMesh,
    PanelSize,
    box,
    box_lid,
    lid_disc,
    revolved,
)
from fowtio.design.hull.union_mesh import union_mesh
from fowtio.errors import FormatError, ModelError, install_hint
from fowtio.formats.mesh import is_mesh, read_mesh
from fowtio_model.sizing.hull import Hull

_THIN_PLATE = 0.05  # thickness over diameter
SUNK_DECK = 0.05  # m

SIXTH = (2 * np.pi / 3, np.pi)
HALF = (0.0, np.pi)
QUARTER = (0.0, np.pi / 2)


def hull_meshes(file: HullFile, omega: float = 1.0) -> list[HullMesh]:
    """Return the coarse and the fine `panel_mesh` of a hull file, or the mesh of a mesh file."""
    if file.hull is None:
        return [_file_mesh(file.path.parent / file.shape["file"], file.shape.get("scale", 1.0))]
    panels = {"size": file.bem["panel_size"], "around": file.bem["around"], "braces": file.braced}
    return [panel_mesh(file.hull, refine=k, omega=omega, **panels) for k in (1, 2)]


def panel_mesh(
    hull: Hull,
    *,
    size: float = 4.0,
    around: int = 16,
    refine: int = 1,
    braces: bool = True,
    omega: float = 1.0,
) -> HullMesh:
    """Return the mesh of the wetted members, with the symmetry of the hull.

    The bare columns of the families need no union.

    Parameters
    ----------
    size, around, refine
        Panel size [m], number of panels on a circle, and subdivisions of each side of a panel.
    braces : bool
        Whether the slender members are included.
    omega : float
        Frequency [rad/s]. At infinity the Green function vanishes at still water, so a deck that
        closes a moonpool there is lowered by SUNK_DECK.
    """
    members = [m for m in hull.members if braces or not hull.is_slender(m)]
    if not hull.family or any(not m.upright and m.start[2] < 0 for m in members):
        return union_mesh(members, size=size, around=around, refine=refine)
    if hull.family == "semi":
        return semi_mesh(hull, size=size, around=around, refine=refine)

    # A rectangular first member is a barge, and a hole in it is its moonpool.
    if sides := hull.members[0].sides:
        moonpool, cap = 0.0, None
        for member in hull.members:
            if member.hole and member.sides:
                moonpool = member.sides[0]
                cap = None if member.pierces else -float(member.end[2])
        cap = SUNK_DECK if cap == 0 and np.isinf(omega) else cap
        return barge_mesh(*sides, hull.draft, moonpool=moonpool, cap=cap, size=size, refine=refine)

    # A spar or a TLP has one round column.
    return spar_mesh(_profile(hull, centre=(0.0, 0.0)), size=size, around=around, refine=refine)


def _profile(hull: Hull, centre: tuple[float, float]) -> list[tuple[float, float]]:
    """Return the outline of the wetted column whose axis is at `centre` (x, y) [m].

    The outline is a list of (radius, elevation) [m], from still water down to the keel.
    """
    stack = [m for m in hull.wetted if m.upright and np.allclose(m.start[:2], centre)]
    corners = []
    for member in sorted(stack, key=lambda m: -m.start[2]):
        lower, upper = member.diameters
        corners += [(upper / 2, member.end[2]), (lower / 2, member.start[2])]
    (rim, top), (_, keel) = corners[-2:]
    if len(corners) > 2 and corners[-3][0] < rim and top - keel < _THIN_PLATE * 2 * rim:
        corners.append((corners[-3][0], keel))  # so that both faces have the same panels
    # The bottom closes the profile at the axis; corners that members share are listed once.
    return list(dict.fromkeys([*corners, (0.0, corners[-1][1])]))


def _file_mesh(path: Path, scale: float = 1.0) -> HullMesh:
    """Return the wetted panels of a mesh file, and a lid of panels on its inner waterplane.

    Parameters
    ----------
    path : Path
        GDF, Nemoh or STL, or another format that Capytaine reads, such as MSH.
    scale : float
        Factor on its lengths.

    Raises
    ------
    FormatError
        When the file cannot be read or has no panels below still water.
    """
    cpt = load_capytaine()
    if not path.is_file():
        raise FormatError(path, expected="a mesh file", found="nothing there")
    if is_mesh(path):  # a format that fowtio reads itself
        # A triangle is stored with a repeated corner, which is removed.
        faces = [list(dict.fromkeys(map(tuple, panel))) for panel in read_mesh(path).tolist()]
        mesh = cpt.Mesh.from_list_of_faces([face for face in faces if len(face) > 2])
    else:
        mesh = _other_mesh(path)
    wet = mesh.immersed_part()
    if not wet.nb_faces:
        raise FormatError(
            path,
            expected="panels below still water (z < 0)",
            found=f"{mesh.nb_faces} panels, none of them wet",
        )
    # Look up the corners of each face, which gives arrays (panels, 4, 3).
    part, lid = [
        np.asarray(m.vertices)[np.asarray(m.faces)] * scale for m in (wet, wet.generate_lid())
    ]
    return HullMesh(part=part, lid=lid, symmetry="none")


def _other_mesh(path: Path) -> Any:
    """Read a mesh with Capytaine."""
    is_gmsh = path.suffix.lower() == ".msh"
    try:
        mesh = load_capytaine().load_mesh(_gmsh(path) if is_gmsh else str(path))
    except Exception as error:
        remedy = f"This format needs meshio: {install_hint('bem')}"
        raise FormatError(
            path,
            expected="a mesh that Capytaine reads",
            found=f"{type(error).__name__}: {error}",
            hint=remedy if isinstance(error, ImportError) else "",
        ) from None
    return mesh.merged() if hasattr(mesh, "merged") else mesh


def _gmsh(path: Path) -> Any:
    """Read a Gmsh mesh; Capytaine 3.0 passes meshio a format name that it does not know."""
    import meshio

    return meshio.read(path)


def closed_form(file: HullFile) -> dict[str, float]:
    """Return volume [m³], C33 [N/m] and C55 [N m/rad] of the members that are in the mesh.

    The result is empty for a mesh file.
    """
    if file.hull is None:
        return {}
    meshed = tuple(m for m in file.hull.members if file.braced or not file.hull.is_slender(m))
    hull = replace(file.hull, members=meshed)
    stiffness = hull.hydrostatic_stiffness(file.bem["density"], file.bem["gravity"])
    return {"volume": hull.volume, "C33": float(stiffness[2, 2]), "C55": float(stiffness[4, 4])}


def semi_mesh(
    hull: Hull,
    *,
    size: PanelSize = 6.0,
    around: int = 12,
    refine: int = 1,
    power: float = WATERLINE_POWER,
) -> HullMesh:
    """Return the mesh of the columns of a semisubmersible, with three-fold and mirror symmetry.

    Parameters
    ----------
    size : float or sequence of int
        Size of the panels along the profile [m], or their numbers along column, plate top, plate
        side and bottom.
    around : int
        Number of panels on a circle.
    refine : int
        Number of parts into which each side of a panel is divided.
    power : float
        How fine the columns are near still water, see `revolved`.
    """
    if len(hull.columns) != 4:
        raise ValueError(f"the hull has {len(hull.columns) - 1} offset columns; the mesh takes 3")
    # Each circle is x, y and radius; the central column comes first.
    (_, _, central_radius), (x, y, offset_radius), *_ = hull.waterline_circles
    centre = (x, y)
    profile = _profile(hull, centre)
    central_profile = _profile(hull, (0.0, 0.0))

    # Choose the rings of an offset column's lid, and the panels of the central column.
    central_size: PanelSize
    if isinstance(size, Sequence | np.ndarray):
        rings = 2
        central_size = (size[0], 1)
        central_around = 6
    else:
        rings = max(1, round(offset_radius / size))
        central_size = size
        central_around = 6 * max(1, round(2 * np.pi * central_radius / size / 6))

    # By symmetry, half of one offset column and a sixth of the central one describe the hull.
    parts = [
        revolved(profile, size, around, power=power, refine=refine, centre=centre, sector=HALF),
        revolved(
            central_profile, central_size, central_around, power=power, refine=refine, sector=SIXTH
        ),
    ]
    lid = [
        lid_disc(offset_radius, rings, around, refine=refine, centre=centre, sector=HALF),
        lid_disc(central_radius, 1, central_around, refine=refine, sector=SIXTH),
    ]
    return HullMesh(part=np.concatenate(parts), lid=np.concatenate(lid), symmetry="three-fold xz")


def spar_mesh(
    profile: Sequence[tuple[float, float]] | np.ndarray,
    *,
    size: PanelSize = 4.0,
    around: int = 16,
    refine: int = 1,
) -> HullMesh:
    """Return the mesh of a body of revolution about the z axis, with two planes of symmetry.

    Parameters
    ----------
    profile : (k, 2) array
        Radius and elevation [m] from the waterline down; a disc closes one that does not end on the
        axis.
    size, around, refine
        Panel size [m] or counts along the profile, panels on a circle, and subdivisions of each.
    """
    profile = [(radius, z) for radius, z in profile]
    bottom_radius, bottom_z = profile[-1]
    if bottom_radius > 0:
        profile.append((0.0, bottom_z))
    waterline_radius, _ = profile[0]
    # The lid closes the waterplane with concentric rings of panels.
    if isinstance(size, Sequence | np.ndarray):
        rings = max(1, around // 8)
    else:
        rings = max(1, round(waterline_radius / size))
    lid = lid_disc(waterline_radius, rings, around, refine=refine, sector=QUARTER)
    return HullMesh(
        part=revolved(profile, size, around, refine=refine, sector=QUARTER),
        lid=lid,
        symmetry="xz yz",
    )


def barge_mesh(
    length: float,
    width: float,
    draft: float,
    *,
    moonpool: float = 0.0,
    cap: float | None = None,
    size: float = 4.0,
    refine: int = 1,
) -> HullMesh:
    """Return the mesh of a box barge, with two planes of symmetry.

    Parameters
    ----------
    length, width, draft : float
        Dimensions of the wetted box [m].
    moonpool : float
        Side of a square moonpool [m], 0 for none.
    cap : float, optional
        Depth of a deck that closes the moonpool [m]. Under little water it needs panels as small as
        the water is thin; at still water (0) it needs none.
    size : float
        Side length of the panels [m].
    refine : int
        Number of parts into which each side of a panel is divided.
    """
    shape = (length / 2, width / 2)
    return HullMesh(
        part=box(*shape, draft, size, refine=refine, moonpool=moonpool, cap=cap),
        lid=box_lid(*shape, size, refine=refine, moonpool=0.0 if cap else moonpool),
        symmetry="xz yz",
    )


def load_capytaine() -> ModuleType:
    """Return the module capytaine without its log; raise ModelError when it is not installed."""
    # Capytaine configures the root logger of the user's process unless that has a handler.
    placeholder = logging.NullHandler()
    logging.root.addHandler(placeholder)
    try:
        import capytaine
    except ImportError as error:
        raise ModelError(
            "the boundary-element solver needs Capytaine, which is not installed: "
            + install_hint("bem")
        ) from error
    finally:
        logging.root.removeHandler(placeholder)
    logging.getLogger("capytaine").setLevel(logging.ERROR)
    return capytaine
