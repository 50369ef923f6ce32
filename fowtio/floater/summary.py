"""Masses, ballast and stability of a parametric semisubmersible."""

from __future__ import annotations

from pathlib import Path

import numpy as np

from fowtio.atomic import atomic_folder
from fowtio.errors import ModelError
from fowtio.floater.references import CHAIN, WIRE, ten_megawatt_floater, write_semi
from fowtio.floater.report import quantity_rows
from fowtio.floater.scene import floater_scene
from fowtio.floater.scene_drawing import draw_scene
from fowtio.floater.turbine import ten_megawatt_structure
from fowtio.report.document import Document, Verbatim
from fowtio.report.plot import save_figure
from model.design.families import semisubmersible
from model.design.floater import Floater


def describe_semi(
    size: tuple[float, float, float],
    anchor_radius: float,
    length: float,
    *,
    depth: float,
    wire: bool = False,
    figure: Path | None = None,
    folder: Path | None = None,
) -> tuple[Floater, Path | None]:
    """Return a semisubmersible under the 10 MW turbine; optionally write a picture and a study.

    Parameters
    ----------
    size : (float, float, float)
        Diameter of the offset columns, radius and draft [m].
    anchor_radius, length, depth : float
        Of the mooring lines and the water [m].
    wire : bool
        Whether the lines are spiral strand wire instead of chain.

    Returns
    -------
    Floater
    Path or None
        The study file.
    """
    diameter, radius, draft = size
    try:
        hull = semisubmersible(*size)
    except ValueError as error:
        raise ModelError(f"the hull cannot be built: {error}") from None
    semi = ten_megawatt_floater(
        hull, anchor_radius, length, depth=depth, line=WIRE if wire else CHAIN
    )
    if figure is not None:
        save_figure(draw_scene(floater_scene(semi, ten_megawatt_structure())).figure, figure)
    title = f"a semisubmersible {diameter:g} x {radius:g} x {draft:g} m"
    if folder is None:
        return semi, None
    with atomic_folder(folder) as temporary:
        study = write_semi(semi, temporary, title=title)
    return semi, Path(folder) / study.name


def _quantities(semi: Floater) -> list[tuple[str, str, float, str]]:
    """Return key, label, value and unit of the quantities of a semisubmersible."""
    hull, body, rest = semi.hull, semi.body, semi.at_rest
    inertia, buoyancy = np.diag(body.inertia), hull.centre_of_buoyancy[2]
    rows = (
        ("displaced_volume", "displaced volume", hull.volume, "m3"),
        ("steel_mass", "steel", hull.steel_mass, "kg"),
        ("ballast_mass", "ballast", semi.ballast_mass, "kg"),
        ("ballast_level", "ballast level above the keel", semi.ballast_level + hull.draft, "m"),
        ("platform_mass", "platform", body.mass, "kg"),
        ("centre_of_mass", "its centre of mass above still water", body.centre[2], "m"),
        ("centre_of_buoyancy", "centre of buoyancy above still water", buoyancy, "m"),
        ("roll_inertia", "roll and pitch inertia about the centre of mass", inertia[0], "kg m2"),
        ("yaw_inertia", "yaw inertia", inertia[2], "kg m2"),
        ("metacentric_height", "metacentric height with the turbine", semi.metacentric_height, "m"),
        ("mooring_surge_stiffness", "mooring surge stiffness at rest", rest.stiffness[0, 0], "N/m"),
        ("mooring_pull", "pull of the lines downwards", -rest.force[2], "N"),
    )
    return [(key, label, float(value), unit) for key, label, value, unit in rows]


def semi_document(semi: Floater, study: Path | None) -> Document:
    """Return the masses and stability of a semisubmersible."""
    rows, data = quantity_rows(_quantities(semi))
    return Document(
        title="Semisubmersible",
        summary=[rows, Verbatim(f"study {study}") if study else None],
        data={"study": study, **data},
    )
