"""Panel meshes of hulls: semisubmersible, spar, barge, tension-leg platform, and those of mesh
files.
"""

from __future__ import annotations

from dataclasses import replace
from importlib.util import find_spec
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError, install_hint
from fowtio.floater.bem.mesh import (
    WATERLINE_POWER,
    HullMesh,
    box,
    box_lid,
    lid_disc,
    revolved,
    tube,
)
from fowtio.floater.bem.solver import load_capytaine
from fowtio.study.hull import HullFile
from model.design.floating import displaced, waterplane
from model.design.hull import Semisubmersible, wetted_members

SUNK_DECK = 0.05  # m

SIXTH = (2 * np.pi / 3, np.pi)
HALF = (0.0, np.pi)
QUARTER = (0.0, np.pi / 2)


def hull_meshes(hull: HullFile, omega: float = 1.0) -> list[HullMesh]:
    """Return the coarse and the fine mesh of a hull.

    Parameters
    ----------
    omega : float
        Frequency that the meshes are for [rad/s].

    Returns
    -------
    list of HullMesh
        One mesh of a mesh file.
    """
    shape = hull.shape
    if hull.kind == "mesh":
        return [_file_mesh(hull.path.parent / shape["file"], shape.get("scale", 1.0))]
    panels = {"size": hull.bem["panel_size"], "around": hull.bem["around"]}
    if hull.kind == "semi":
        return [semi_mesh(hull.semi, braces=hull.braced, refine=k, **panels) for k in (1, 2)]
    if hull.kind == "spar":
        return [spar_mesh(shape["profile"], refine=k, **panels) for k in (1, 2)]
    if hull.kind == "barge":
        size = shape["length"], shape["width"], shape["draft"]
        deck = {"moonpool": shape.get("moonpool", 0.0), "cap": _deck_depth(shape, omega)}
        return [barge_mesh(*size, **deck, size=panels["size"], refine=k) for k in (1, 2)]
    return [tlp_mesh(**shape, refine=k, **panels) for k in (1, 2)]


def _deck_depth(shape: dict, omega: float) -> float | None:
    """Return how far below still water a deck closes the moonpool [m], None without one.

    At infinite frequency the Green function vanishes at still water: a deck there is solved
    SUNK_DECK below.
    """
    cap = shape.get("moonpool_cap")
    return SUNK_DECK if cap == 0 and np.isinf(omega) else cap


def _file_mesh(path: Path, scale: float = 1.0) -> HullMesh:
    """Return the wetted part of a mesh file with a lid.

    Parameters
    ----------
    path : Path
        A file that Capytaine reads (GDF, STL, MSH, ...).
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
    try:
        mesh = cpt.load_mesh(_gmsh(path) if path.suffix.lower() == ".msh" else str(path))
    except Exception as error:
        lacking = path.suffix.lower() in (".stl", ".msh") and find_spec("meshio") is None
        remedy = f"STL and MSH need meshio: {install_hint('bem')}"
        raise FormatError(
            path,
            expected="a mesh that Capytaine reads",
            found=f"{type(error).__name__}: {error}",
            hint=remedy if lacking or isinstance(error, ImportError) else "",
        ) from None
    mesh = mesh.merged() if hasattr(mesh, "merged") else mesh
    wet = mesh.immersed_part()
    if not wet.nb_faces:
        raise FormatError(
            path,
            expected="panels below still water (z < 0)",
            found=f"{mesh.nb_faces} panels, none of them wet",
        )
    panels = [
        np.asarray(m.vertices)[np.asarray(m.faces)] * scale for m in (wet, wet.generate_lid())
    ]
    return HullMesh(part=panels[0], lid=panels[1], symmetry="none")


def _gmsh(path: Path):
    """Return a mesh of Gmsh's; Capytaine 3.0 asks meshio for its format by a name that meshio does
    not know.
    """
    import meshio

    return meshio.read(path)


def closed_form(hull: HullFile) -> dict[str, float]:
    """Return the hydrostatics of a hull's shape in closed form.

    Returns
    -------
    dict
        volume [m³], C33 [N/m] and C55 [N m/rad] of buoyancy; empty for mesh files and tension legs.
    """
    shape, weight = hull.shape, hull.bem["density"] * hull.bem["gravity"]
    if hull.kind == "barge":
        volume, height, area, moment = _barge_form(shape)
    elif hull.kind == "spar":
        volume, height, area, moment = _spar_form(np.array(shape["profile"], dtype=float))
    elif hull.kind == "semi":
        semi = hull.semi if hull.braced else replace(hull.semi, brace_diameter=1e-6)
        (volume, height), (area, moment) = displaced(semi), waterplane(semi)
    else:
        return {}
    return {
        "volume": float(volume),
        "C33": float(weight * area),
        "C55": float(weight * (moment + volume * height)),
    }


def _barge_form(shape: dict) -> tuple[float, float, float, float]:
    """Return volume, height of its centre, waterplane area and its second moment about the y axis
    of a barge.
    """
    pool, cap = shape.get("moonpool", 0.0), shape.get("moonpool_cap")
    area = shape["length"] * shape["width"] - pool**2
    moment = (shape["length"] ** 3 * shape["width"] - pool**4) / 12
    volume, height = area * shape["draft"], -shape["draft"] / 2
    if cap is None:
        return volume, height, area, moment
    above = pool**2 * cap
    height = (volume * height - above * cap / 2) / (volume + above)
    return volume + above, height, area + pool**2, moment + pool**4 / 12


def _spar_form(profile: np.ndarray) -> tuple[float, float, float, float]:
    """Return the same of a body of revolution, a pile of truncated cones."""
    (r1, z1), (r2, z2) = profile[:-1].T, profile[1:].T
    volume = np.pi * (z1 - z2) * (r1**2 + r1 * r2 + r2**2) / 3
    upper, lower = 3 * r1**2 + 2 * r1 * r2 + r2**2, r1**2 + 2 * r1 * r2 + 3 * r2**2
    first = np.pi * (z1 - z2) * (z1 * upper + z2 * lower) / 12
    radius = profile[0, 0]
    return volume.sum(), first.sum() / volume.sum(), np.pi * radius**2, np.pi * radius**4 / 4


def semi_mesh(
    hull: Semisubmersible,
    *,
    braces: bool = False,
    size=6.0,
    around: int = 12,
    refine: int = 1,
    power: float = WATERLINE_POWER,
) -> HullMesh:
    """Return the mesh of a semisubmersible with three columns, with three-fold and mirror symmetry.

    Parameters
    ----------
    hull : Semisubmersible
        One hull.
    braces : bool
        With pontoons and braces.
    size : float or sequence of int
        Size of the panels along the profile [m], or their numbers along column, plate top, plate
        side and bottom.
    around : int
        Number of panels on a circle.
    refine : int
        Divides the sides of the panels.
    power : float
        How fine the columns are near still water, see `revolved`.
    """
    r, plate, middle = (
        float(d) / 2 for d in (hull.diameter, hull.plate_diameter, hull.central_diameter)
    )
    centre, keel = (-float(hull.radius), 0.0), -float(hull.draft)
    top = keel + float(hull.plate_height)
    corners = [(r, 0.0), (r, top), (plate, top), (plate, keel), (0.0, keel)]
    profile = list(dict.fromkeys(corners))  # columns without plates have a corner less
    rings, inner, inner_around = 2, (size[0], 1) if not np.isscalar(size) else size, 6
    if np.isscalar(size):
        rings = max(1, round(r / size))
        inner_around = 6 * max(1, round(2 * np.pi * middle / size / 6))
    column = {"refine": refine, "centre": centre, "sector": HALF}
    central = {"refine": refine, "sector": SIXTH}
    shaft = [(middle, 0.0), (middle, keel), (0.0, keel)]
    parts = [
        revolved(profile, size, around, power=power, **column),
        revolved(shaft, inner, inner_around, power=power, **central),
    ]
    if braces:
        panels = _brace_panels(size, around)
        parts += [_brace(*brace, refine, *panels) for brace in _semi_braces(hull)]
    lid = [lid_disc(r, rings, around, **column), lid_disc(middle, 1, inner_around, **central)]
    return HullMesh(part=np.concatenate(parts), lid=np.concatenate(lid), symmetry="three-fold xz")


def spar_mesh(profile, *, size=4.0, around: int = 16, refine: int = 1) -> HullMesh:
    """Return the mesh of a body of revolution about the z axis, with two planes of symmetry.

    Parameters
    ----------
    profile : (k, 2) array
        Radius and elevation [m] from the waterline down; a disc closes one that does not end on the
        axis.
    size, around, refine
        As in `revolved`.
    """
    profile = [tuple(p) for p in profile]
    if profile[-1][0] > 0:
        profile.append((0.0, profile[-1][1]))
    rings = max(1, round(profile[0][0] / size)) if np.isscalar(size) else max(1, around // 8)
    lid = lid_disc(profile[0][0], rings, around, refine=refine, sector=QUARTER)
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
        [m]
    moonpool : float
        Side of a square moonpool [m], 0 for none.
    cap : float, optional
        Depth of a deck that closes the moonpool [m]. Under little water it needs panels as small as
        the water is thin; at still water (0) it needs none.
    size : float
        Of the panels [m].
    refine : int
        Divides the sides of the panels.
    """
    shape = (length / 2, width / 2)
    return HullMesh(
        part=box(*shape, draft, size, refine=refine, moonpool=moonpool, cap=cap),
        lid=box_lid(*shape, size, refine=refine, moonpool=0.0 if cap else moonpool),
        symmetry="xz yz",
    )


def _semi_braces(hull: Semisubmersible) -> list[tuple]:
    """Return the wet pontoons and braces of one sixth of a hull: (start, end, radius, side, start
    and end surface).

    They end on the columns' and plates' walls and at still water; their joints' small openings stay
    in the walls.
    """
    central = ("wall", np.zeros(2), float(hull.central_diameter) / 2)
    outer = ("wall", np.array([-float(hull.radius), 0.0]), float(hull.plate_diameter) / 2)
    half, whole = (-np.pi / 2, np.pi / 2), (0.0, 2 * np.pi)
    out = []
    for member in wetted_members(hull):
        if member.name.endswith("pontoons 1") or member.name == "cross braces 1":
            start, end, radius = member.start, member.end, float(member.diameter) / 2
            if "delta" in member.name:
                start, end = start * [1, -1, 1], end * [1, -1, 1]
                out.append((start, (start + end) / 2, radius, whole, outer, None))
            else:
                last = ("surface",) if abs(end[2]) < 1e-9 else outer
                out.append((start, end, radius, half, central, last))
    return out


def _brace_panels(size, around: int) -> tuple[float, int]:
    """Return the length of a slender member's panels [m] and their number on its circle, finer with
    the hull's.
    """
    return (min(3.0, 0.6 * size) if np.isscalar(size) else 3.0), 2 * max(3, round(3 * around / 16))


def _brace(
    start, end, radius, side, first, last, refine: int, size: float, around: int
) -> np.ndarray:
    """Return the panels of one pontoon or brace between two surfaces."""
    length = np.linalg.norm(end - start)

    def trim(lines, direction):
        reach = [
            _reach(lines, direction, surface, nominal)
            for surface, nominal in ((first, 0.0), (last, length))
        ]
        return np.stack(reach, axis=1)

    along = refine * max(2, round(length / size))
    return tube(start, end, radius, along, around * refine, side=side, trim=trim)


def _reach(lines, direction, surface, nominal: float) -> np.ndarray:
    """Return how far along lines (k, 3) a surface lies, nearest to a nominal distance [m]."""
    if surface is None:
        return np.full(len(lines), nominal)
    if surface[0] == "surface":
        return -lines[:, 2] / direction[2]
    _, axis, radius = surface
    flat = lines[:, :2] - axis
    a, b = direction[:2] @ direction[:2], flat @ direction[:2]
    root = np.sqrt(b**2 - a * (np.sum(flat**2, axis=1) - radius**2))
    both = np.stack([(-b - root) / a, (-b + root) / a], axis=1)
    return both[np.arange(len(lines)), np.argmin(np.abs(both - nominal), axis=1)]


def tlp_mesh(
    diameter: float,
    draft: float,
    *,
    pontoon_length: float = 0.0,
    pontoon_diameter: float = 0.0,
    pontoon_depth: float | None = None,
    pontoons: int = 4,
    size: float = 4.0,
    around: int = 16,
    refine: int = 1,
) -> HullMesh:
    """Return the mesh of a tension-leg platform: a column, and pontoons along ±x and ±y from its
    wall.

    Parameters
    ----------
    diameter, draft : float
        Of the column [m].
    pontoon_length, pontoon_diameter : float
        Length from the wall, and diameter [m]; 0 for no pontoons.
    pontoon_depth : float, optional
        Of their axes [m]; by default they end at the column's bottom.
    pontoons : int
        4
    size, around, refine
        As in `revolved`.
    """
    column = spar_mesh(
        [(diameter / 2, 0.0), (diameter / 2, -draft)], size=size, around=around, refine=refine
    )
    if not pontoon_length:
        return column
    if pontoons != 4:
        raise ValueError(f"pontoons is {pontoons}; the mesh has two planes of symmetry and takes 4")
    r, h = (
        pontoon_diameter / 2,
        -(draft - pontoon_diameter / 2 if pontoon_depth is None else pontoon_depth),
    )
    wall, half = ("wall", np.zeros(2), diameter / 2), (-np.pi / 2, np.pi / 2)
    parts, panels = [column.part], _brace_panels(size, around)
    for direction, side in (((1.0, 0.0, 0.0), (np.pi / 2, 3 * np.pi / 2)), ((0.0, 1.0, 0.0), half)):
        d = np.array(direction)
        start, end = d * diameter / 2 + [0, 0, h], d * (diameter / 2 + pontoon_length) + [0, 0, h]
        parts.append(_brace(start, end, r, side, wall, None, refine, *panels))
        parts.append(_cap(end, d, r, side, refine, panels[1] // 2))
    return HullMesh(part=np.concatenate(parts), lid=column.lid, symmetry="xz yz")


def _cap(centre, direction, radius: float, side, refine: int, around: int) -> np.ndarray:
    """Return the half disc that closes a pontoon's free end."""
    right = np.cross(direction, [0.0, 0.0, 1.0])
    upper = np.cross(right, direction)
    angle = np.linspace(*side, around * refine + 1)
    step = angle[1] - angle[0]
    rings = radius * np.sqrt(step / np.sin(step)) * np.linspace(1.0, 0.0, refine + 1)
    points = centre + rings[:, None, None] * (
        np.cos(angle)[:, None] * right + np.sin(angle)[:, None] * upper
    )
    lower, inner = points[:-1], points[1:]
    return np.stack([inner[:, :-1], lower[:, :-1], lower[:, 1:], inner[:, 1:]], axis=2).reshape(
        -1, 4, 3
    )
