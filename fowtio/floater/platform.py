"""A hull file as a floating platform: closed members, steel, ballast, drag."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from itertools import pairwise

import numpy as np

from fowtio.errors import ModelError
from fowtio.study.hull import HullFile
from model.design.floating import TurbineMass
from model.design.hull import Semisubmersible, around_columns, hull_members
from model.design.members import ClosedMember, FloatingPlatform, float_members

DRAG = {"spar": 0.6, "tlp": 0.6, "rectangle": 2.2}
"""Spar: J. Jonkman, NREL/TP-500-47535. Rectangle: square section, DNV-RP-C205, appendix E."""
DISC_DRAG = 1.12  # disc across the flow, DNV-RP-C205, appendix E
PONTOON_DRAG = 0.63  # A. Robertson et al., NREL/TP-5000-60601


def closed_members(hull: HullFile, top: float) -> list[ClosedMember]:
    """Return the members of a hull, above and below water.

    Parameters
    ----------
    top : float
        Height of the tower base [m], up to which the hull reaches by default.

    Raises
    ------
    ModelError
        For a mesh file, whose masses are not known.
    """
    if hull.kind == "mesh":
        raise ModelError(
            f"{hull.path}: a mesh has no walls and ballast; describe the hull by its dimensions "
            "(kind = spar, semi, barge or tlp)"
        )
    shapes = {"spar": _spar, "semi": _semi, "barge": _barge, "tlp": _tlp}
    made = hull.platform
    drag = {} if made["drag"] is None else {"drag": made["drag"]}
    members = shapes[hull.kind](hull, made["freeboard"] or top)
    return [replace(m, **({"wall": made["wall"]} if not m.wall else {}), **drag) for m in members]


def _upright(name: str, low: float, high: float, **further) -> ClosedMember:
    """Return a member on the tower axis that reaches from one height to another [m]."""
    start, end = np.array([[0.0, 0.0, low], [0.0, 0.0, high]])
    return ClosedMember(name=name, start=start, end=end, **further)


def _spar(hull: HullFile, top: float) -> Iterator[ClosedMember]:
    shape = hull.shape
    profile = [tuple(map(float, pair)) for pair in shape["profile"]]
    pieces = [(a, b) for a, b in pairwise([(profile[0][0], top), *profile[1:]]) if a[1] > b[1]]
    for number, (upper, lower) in enumerate(pieces, start=1):
        yield _upright(
            f"spar {number}",
            lower[1],
            upper[1],
            diameter=2 * lower[0],
            end_diameter=2 * upper[0],
            plated=(float(number == len(pieces)), float(number == 1)),
            ballast=True,
            drag=DRAG["spar"],
            axial_drag=2 * DISC_DRAG * (number == len(pieces)),
        )


def _tlp(hull: HullFile, top: float) -> Iterator[ClosedMember]:
    shape = hull.shape
    draft, radius = shape["draft"], shape["diameter"] / 2
    drag = DRAG["tlp"]
    yield _upright("column", -draft, top, diameter=2 * radius, ballast=True, drag=drag)
    size, length = shape.get("pontoon_diameter", 0.0), shape.get("pontoon_length", 0.0)
    if not length:
        return
    depth = shape.get("pontoon_depth") or draft - size / 2
    for number, (x, y) in enumerate(((1, 0), (0, 1), (-1, 0), (0, -1)), start=1):
        ends = [np.array([x * r, y * r, -depth], dtype=float) for r in (radius, radius + length)]
        yield ClosedMember(
            name=f"pontoon {number}",
            start=ends[0],
            end=ends[1],
            diameter=size,
            plated=(0.0, 1.0),
            drag=PONTOON_DRAG,
        )


def _barge(hull: HullFile, top: float) -> Iterator[ClosedMember]:
    shape = hull.shape
    sides, draft = (shape["length"], shape["width"]), shape["draft"]
    yield _upright(
        "barge", -draft, top, ballast=True, axial_drag=2 * DISC_DRAG, **_rectangle(*sides)
    )
    pool, cap = shape.get("moonpool", 0.0), shape.get("moonpool_cap")
    if pool:
        high = top if cap is None else -cap
        opening = {"hole": True, "plated": (0.0, 0.0), "ballast": True}
        yield _upright("moonpool", -draft, high, **opening, **_rectangle(pool, pool))


def _rectangle(level: float, up: float) -> dict:
    """Return the section of a rectangular member, and the round one with its area and mean drag."""
    diameter = np.sqrt(4 / np.pi * level * up)
    drag = DRAG["rectangle"] * (level + up) / 2 / diameter
    return {"sides": (level, up), "diameter": diameter, "drag": drag}


def _semi(hull: HullFile, top: float) -> Iterator[ClosedMember]:
    shape, semi = hull.shape, hull.semi
    if "central_freeboard" not in shape:
        semi = replace(semi, central_freeboard=top)
    covered = 1 - float(1 / semi.plate_ratio) ** 2  # of a heave plate's top, beside its column
    kinds = {
        "central": {"wall": float(semi.central_wall)},
        "column": {"plated": (0.0, 1.0), "ballast": True},
        "heave": {"plated": (1.0, covered), "ballast": True},
    }
    braced = "pontoon_width" not in shape
    for member in hull_members(semi):
        kind = kinds.get(member.name.split()[0], {"wall": float(semi.brace_wall)})
        if braced or member.name.split()[0] in kinds or member.name.startswith("upper Y"):
            yield ClosedMember(**vars(member) | kind)
    if not braced:
        yield from _pontoons(semi, shape["pontoon_width"], shape["pontoon_height"])


def _pontoons(semi: Semisubmersible, width: float, height: float) -> Iterator[ClosedMember]:
    """Return rectangular pontoons on the keel from the central column to the others."""
    level = height / 2 - semi.draft
    ends = [
        around_columns(semi, radius, level)
        for radius in (semi.central_diameter / 2, semi.radius - semi.diameter / 2)
    ]
    for number, (start, end) in enumerate(zip(*ends, strict=True), start=1):
        yield ClosedMember(
            name=f"pontoon {number}",
            start=start,
            end=end,
            plated=(0.0, 0.0),
            ballast=True,
            **_rectangle(width, height),
        )


def float_platform(
    hull: HullFile, members: list[ClosedMember], turbine: TurbineMass, pull: float
) -> FloatingPlatform:
    """Return a hull ballasted to its draft and trimmed to float upright without wind.

    Parameters
    ----------
    members : list of ClosedMember
        From `closed_members`.
    pull : float
        Downward pull of lines or tendons [N].

    Raises
    ------
    ModelError
        When the hull cannot float upright as described.
    """
    made = hull.platform
    water = {name: hull.bem[name] for name in ("density", "gravity")}
    try:
        platform = float_members(
            members, turbine, pull=pull, ballast_density=made["ballast_density"], **water
        )
    except ValueError as error:
        raise ModelError(f"{hull.path}: {error}") from None
    if hull.kind != "tlp" and platform.metacentric_height <= 0:
        raise ModelError(
            f"{hull.path}: the platform would capsize, its metacentric height with the turbine is "
            f"{platform.metacentric_height:.2f} m; take a wider hull, denser ballast or more draft"
        )
    body = platform.body
    height = body.centre[2] if made["centre_of_mass"] is None else made["centre_of_mass"]
    trim = body.centre[0] - turbine.mass * turbine.forward / body.mass  # upright without wind
    body = replace(body, centre=[trim, body.centre[1], height])
    if made["inertia"] is not None:
        body = replace(body, inertia=np.diag(made["inertia"]))
    return replace(platform, body=body)
