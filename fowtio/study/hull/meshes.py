"""Panel meshes of the hull families and of mesh files."""

from __future__ import annotations

import logging
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from types import ModuleType
from typing import Any

import numpy as np

from fowtio.errors import FormatError, ModelError, install_hint
from fowtio.formats.mesh import is_mesh, read_mesh
from fowtio.study.hull.file import HullFile
from fowtio.study.hull.panels import (
    WATERLINE_POWER,
    HullMesh,
    PanelSize,
    box,
    box_lid,
    end_cap,
    lid_disc,
    revolved,
    tube,
)
from model.sizing.hull import Hull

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
    """Return the mesh of the wetted members, with the symmetry of the hull's family.

    Parameters
    ----------
    size, around, refine
        Panel size [m], number of panels on a circle, and subdivisions of each side of a panel.
    braces : bool
        Whether circular pontoons and braces are included.
    omega : float
        Frequency [rad/s]. At infinity the Green function vanishes at still water, so a deck that
        closes a moonpool there is lowered by SUNK_DECK.

    Raises
    ------
    ValueError
        If the hull belongs to no family, so that its symmetry is unknown.
    """
    if not hull.family:
        raise ValueError("only hulls of model.sizing.families can be meshed; use a mesh file")
    if hull.family == "semi":
        return semi_mesh(hull, braces=braces, size=size, around=around, refine=refine)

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
    column = spar_mesh(_profile(hull, centre=(0.0, 0.0)), size=size, around=around, refine=refine)
    pontoons = _radial_pontoons(hull, refine, *_brace_panels(size, around)) if braces else []
    return replace(column, part=np.concatenate([column.part, *pontoons]))


def _profile(hull: Hull, centre: tuple[float, float]) -> list[tuple[float, float]]:
    """Return the outline of the wetted column whose axis is at `centre` (x, y) [m].

    The outline is a list of (radius, elevation) [m], from still water down to the keel.
    """
    stack = [m for m in hull.wetted if m.upright and np.allclose(m.start[:2], centre)]
    corners = []
    for member in sorted(stack, key=lambda m: -m.start[2]):
        lower, upper = member.diameters
        corners += [(upper / 2, member.end[2]), (lower / 2, member.start[2])]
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
    hull = replace(
        file.hull, members=tuple(m for m in file.hull.members if file.braced or m.upright)
    )
    stiffness = hull.hydrostatic_stiffness(file.bem["density"], file.bem["gravity"])
    return {"volume": hull.volume, "C33": float(stiffness[2, 2]), "C55": float(stiffness[4, 4])}


def semi_mesh(
    hull: Hull,
    *,
    braces: bool = False,
    size: PanelSize = 6.0,
    around: int = 12,
    refine: int = 1,
    power: float = WATERLINE_POWER,
) -> HullMesh:
    """Return the mesh of a semisubmersible with three columns, with three-fold and mirror symmetry.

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
    if braces:
        panels = _brace_panels(size, around)
        parts += [_brace(*brace, refine, *panels) for brace in _semi_braces(hull)]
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


def _semi_braces(
    hull: Hull,
) -> list[tuple[np.ndarray, np.ndarray, float, tuple, tuple, tuple | None]]:
    """Return the wetted braces in a sixth of a hull, each as the first six arguments of `_brace`.

    These are start, end, radius, the sector of the circumference, and the surfaces at both ends.
    A surface is ("wall", axis, radius) for a vertical cylinder, ("surface",) for still water, or
    None for a square cut. Only the braces number 1 are taken; symmetry gives the others.
    Braces end at the wall of a column or plate, or at still water; no holes are cut in the walls.
    """
    walls = {m.name: ("wall", m.start[:2], m.diameter / 2) for m in hull.members}
    central, outer = walls["central column"], walls["heave plate 1"]
    half, whole = (-np.pi / 2, np.pi / 2), (0.0, 2 * np.pi)
    braces: list[tuple] = []
    for member in hull.wetted:
        if member.name.endswith("pontoons 1") or member.name == "cross braces 1":
            start, end, radius = member.start, member.end, float(member.diameter) / 2
            if "delta" in member.name:
                # It joins two offset columns, and a plane of symmetry cuts it in the middle.
                # Its mirror image in the xz plane is the one that is meshed.
                start, end = start * [1, -1, 1], end * [1, -1, 1]
                braces.append((start, (start + end) / 2, radius, whole, outer, None))
            else:
                # It is radial, and a plane of symmetry cuts it lengthwise.
                last = ("surface",) if abs(end[2]) < 1e-9 else outer
                braces.append((start, end, radius, half, central, last))
    return braces


def _brace_panels(size: PanelSize, around: int) -> tuple[float, int]:
    """Return panel length [m] and circumferential count of a brace, refined with the hull."""
    length = 3.0 if isinstance(size, Sequence | np.ndarray) else min(3.0, 0.6 * size)
    return length, 2 * max(3, round(3 * around / 16))


def _brace(
    start: np.ndarray,
    end: np.ndarray,
    radius: float,
    side: tuple[float, float],
    start_surface: tuple | None,
    end_surface: tuple | None,
    refine: int,
    size: float,
    around: int,
) -> np.ndarray:
    """Return the panels of one pontoon or brace between two surfaces.

    The tube is cut where it meets `start_surface` and `end_surface`, which are as in `_reach`. Only
    the sector `side` [rad] of the circumference is meshed. Panels are about `size` [m] long, with
    `around` on a full circle, before `refine` divides their sides.
    """
    length = float(np.linalg.norm(end - start))

    def trim(lines: np.ndarray, direction: np.ndarray) -> np.ndarray:
        """Return the distances (lines, 2) [m] at which lines along the tube begin and end."""
        reach = [
            _reach(lines, direction, surface, nominal)
            for surface, nominal in ((start_surface, 0.0), (end_surface, length))
        ]
        return np.stack(reach, axis=1)

    along = refine * max(2, round(length / size))
    return tube(start, end, radius, along, around * refine, side=side, trim=trim)


def _reach(
    lines: np.ndarray, direction: np.ndarray, surface: tuple | None, nominal: float
) -> np.ndarray:
    """Return the distance [m] along each of some parallel lines to a surface.

    `lines` (lines, 3) are their starting points. The surface is ("surface",) for still water,
    ("wall", axis, radius) for a vertical cylinder, or None for the `nominal` distance.
    """
    if surface is None:
        return np.full(len(lines), nominal)
    if surface[0] == "surface":
        return -lines[:, 2] / direction[2]

    # In plan, |from_axis + t direction| = radius. Take the root t nearer to the nominal distance.
    _, axis, radius = surface
    from_axis = lines[:, :2] - axis
    a = direction[:2] @ direction[:2]
    b = from_axis @ direction[:2]
    root = np.sqrt(b**2 - a * (np.sum(from_axis**2, axis=1) - radius**2))
    crossings = np.stack([(-b - root) / a, (-b + root) / a], axis=1)
    return crossings[np.arange(len(lines)), np.argmin(np.abs(crossings - nominal), axis=1)]


def _radial_pontoons(hull: Hull, refine: int, size: float, around: int) -> list[np.ndarray]:
    """Return the panels of one quarter of the pontoons along ±x and ±y of a single column.

    Panels are about `size` [m] long, with `around` on a full circle, before `refine` divides their
    sides. Each pontoon begins at the wall of the column and is closed at its free end.
    """
    pontoons = [pontoon for pontoon in hull.wetted if not pontoon.upright]
    if len(pontoons) not in (0, 4):
        raise ValueError(f"the hull has {len(pontoons)} pontoons; the symmetric mesh takes 4")

    # The quarter holds one half of the circumference of each of the first two pontoons. A `side`
    # is the range of angles [rad] of that half around the pontoon's axis.
    sides = ((np.pi / 2, 3 * np.pi / 2), (-np.pi / 2, np.pi / 2))
    parts = []
    for pontoon, side in zip(pontoons, sides, strict=False):
        # The tube is cut at a vertical cylinder, given by the (x, y) of its axis and its radius.
        column_wall = ("wall", np.zeros(2), np.hypot(*pontoon.start[:2]))
        radius = pontoon.diameter / 2
        parts.append(
            _brace(
                pontoon.start,
                pontoon.end,
                radius,
                side,
                start_surface=column_wall,
                end_surface=None,
                refine=refine,
                size=size,
                around=around,
            )
        )
        parts.append(
            end_cap(
                pontoon.end,
                (pontoon.end - pontoon.start) / pontoon.length,
                radius,
                side,
                refine,
                around // 2,
            )
        )
    return parts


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
