"""Masses, ballast and stability of a semisubmersible of a few dimensions: terminal, JSON and a
picture.
"""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.atomic import atomic_folder
from fowtio.floater.new_output import quantity_rows
from fowtio.floater.scene import Scene
from fowtio.floater.scene_drawing import draw_scene
from fowtio.floater.semisubmersible import CHAIN, WIRE, semisubmersible, write_semi
from fowtio.floater.turbine import ten_megawatt_structure
from fowtio.report.document import Document, Verbatim
from fowtio.report.plot import save_figure
from model.design.hull import Semisubmersible, hull_members
from model.design.moored import MooredHull


def describe_semi(
    size: tuple[float, float, float],
    anchor_radius: float,
    length: float,
    *,
    depth: float,
    wire: bool = False,
    figure: Path | None = None,
    folder: Path | None = None,
) -> tuple[MooredHull, Path | None]:
    """Return a semisubmersible under the 10 MW turbine, with a picture and a study of it where they
    are asked for.

    Parameters
    ----------
    size : (float, float, float)
        Diameter of the offset columns, radius and draft [m].
    anchor_radius, length, depth : float
        Of the mooring lines and the water [m].
    wire : bool
        Whether the lines are spiral strand wire instead of chain.
    figure : path, optional
        Picture to draw.
    folder : path, optional
        Folder to write a deck and a study into.

    Returns
    -------
    MooredHull
    Path or None
        The study file.
    """
    diameter, radius, draft = size
    hull = Semisubmersible(diameter=diameter, radius=radius, draft=draft)
    semi = semisubmersible(hull, anchor_radius, length, depth=depth, line=WIRE if wire else CHAIN)
    if figure is not None:
        _draw_semi(semi, figure)
    title = f"a semisubmersible {diameter:g} x {radius:g} x {draft:g} m"
    if folder is None:
        return semi, None
    with atomic_folder(folder) as temporary:
        study = write_semi(semi, temporary, title=title)
    return semi, Path(folder) / study.name


def _draw_semi(semi: MooredHull, path: Path) -> None:
    """Draw hull, tower, rotor and mooring lines in three dimensions, all axes to the same scale."""
    members = hull_members(semi.hull)
    start, end = (np.array([getattr(m, name) for m in members]) for name in ("start", "end"))
    scene = Scene(
        structure=ten_megawatt_structure(),
        start=start,
        end=end,
        diameter=np.array([[m.diameter, m.diameter] for m in members]),
        mooring=semi.mooring,
        depth=semi.depth,
    )
    save_figure(draw_scene(scene).figure, path)


def _quantities(semi: MooredHull) -> list[tuple[str, str, float, str]]:
    """Return key, label, value and unit of the quantities of a semisubmersible."""
    f, rest = semi.floating, semi.at_rest
    rows = (
        ("displaced_volume", "displaced volume", f.volume, "m3"),
        ("steel_mass", "steel", f.steel_mass, "kg"),
        ("ballast_mass", "ballast", f.ballast_mass, "kg"),
        ("ballast_level", "ballast level above the keel", f.ballast_level, "m"),
        ("platform_mass", "platform", f.mass, "kg"),
        ("centre_of_mass", "its centre of mass above still water", f.centre_of_mass, "m"),
        ("centre_of_buoyancy", "centre of buoyancy above still water", f.centre_of_buoyancy, "m"),
        ("roll_inertia", "roll and pitch inertia about the centre of mass", f.inertia[0], "kg m2"),
        ("yaw_inertia", "yaw inertia", f.inertia[2], "kg m2"),
        ("metacentric_height", "metacentric height with the turbine", f.metacentric_height, "m"),
        ("mooring_surge_stiffness", "mooring surge stiffness at rest", rest.stiffness[0, 0], "N/m"),
        ("mooring_pull", "pull of the lines downwards", -rest.force[2], "N"),
    )
    return [(key, label, float(value), unit) for key, label, value, unit in rows]


def semi_document(semi: MooredHull, study: Path | None) -> Document:
    """Return the masses and stability of a semisubmersible."""
    rows, data = quantity_rows(_quantities(semi))
    return Document(
        title="Semisubmersible",
        summary=[rows, Verbatim(f"study {study}") if study else None],
        data={"study": study, **data},
    )
