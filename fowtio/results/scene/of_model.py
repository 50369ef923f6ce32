"""The scene of a model, with the best description of its hull that the input files give."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.analysis.model import Model
from fowtio.results.scene.geometry import Scene
from fowtio.results.scene.hull import HullShape, member_hull, mesh_beside, mesh_hull, outline_hull
from fowtio.results.scene.panels import displaced_volume, joined
from fowtio.study.building.source import Source, source_of
from fowtio.study.hull_file import read_study_hull
from fowtio_model.conventions import about_axis

_MOST_OF_THE_HULL = 0.7  # of the displaced volume; members with less are drag elements only


def model_scene(model: Model) -> Scene:
    """Return the scene of a model."""
    return Scene(
        structure=model.structure,
        shape=_hull(model),
        mooring=model.mooring,
        depth=model.depth,
        aerodynamics=model.aerodynamics,
    )


def _hull(model: Model) -> HullShape:
    """Return the shape of the hull for a drawing, from the best source that the model has.

    In this order, these are HullFile, the members, a mesh beside the hydrodynamic coefficients, and
    an outline that follows from volume and waterplane area.
    """
    source = source_of(model)
    volume = model.hydro.volume or model.platform.mass / model.density
    freeboard = max(model.tower.base_height, 0.0)
    members = source.members.segments if source else ()
    # A mesh lacks the members that are not part of the potential-flow body.
    slender_panels = member_hull([member for member in members if not member.potential]).panels

    def with_mesh(panels: np.ndarray, name: str) -> HullShape:
        shape = mesh_hull(panels, name, freeboard)
        return replace(shape, panels=joined([shape.panels, slender_panels]))

    if source and source.study.hull:
        panels = read_study_hull(source.study.hull, model.structure).panels()
        return with_mesh(panels, source.study.hull.name)

    of_members = member_hull(members)
    if displaced_volume(of_members.panels) >= _MOST_OF_THE_HULL * volume:
        return of_members

    mesh = _mesh(source, volume - displaced_volume(slender_panels)) if source else None
    if mesh is not None:
        return with_mesh(*mesh)

    points = model.platform.centre[None]
    if model.mooring is not None:
        fairleads = model.mooring.position[model.mooring.points["vessel"]]
        points = np.vstack([points, fairleads])
    stiffness = model.hydro.hydrostatic_stiffness  # in heave, ρ g times the waterplane area
    waterplane = 0.0 if stiffness is None else stiffness[2, 2] / (model.density * model.gravity)
    return replace(outline_hull(volume, waterplane, points, freeboard), panels=of_members.panels)


def _mesh(source: Source, volume: float) -> tuple[np.ndarray, str] | None:
    """Return the panels and the name of a mesh beside the coefficients, placed as HydroDyn does.

    The result is None unless a mesh there displaces the `volume` [m³].
    """
    hydrodyn = None if source.study.hydro else source.hydrodyn
    coefficients = hydrodyn.coefficients if hydrodyn else source.study.hydro
    if coefficients is None or (mesh := mesh_beside(coefficients, volume)) is None:
        return None
    path, panels = mesh
    if hydrodyn:
        body = hydrodyn.files[0].bodies[0]
        # The mesh is rotated about z and shifted horizontally.
        panels = panels @ about_axis(body.rotation + hydrodyn.yaw, 2).T + body.position * [1, 1, 0]
    return panels, f"the mesh {path.name} beside the coefficients"
