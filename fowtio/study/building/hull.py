"""The elastic hull of a study, from SubDyn's file or from the members of a hull file."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.model import Model
from fowtio.errors import CaseError, ModelError, Problem
from fowtio.formats.deck.hydro import deck_bodies
from fowtio.formats.deck.modules import Modules
from fowtio.study.building.parts import deck_members, study_members
from fowtio.study.hull_file import read_study_hull
from fowtio.study.study_file import Study
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hull.elastic import FEWEST_MODES, ElasticHull, SectionLoad, end_loads
from fowtio_model.hull.tower import base_moments, tower_beams
from fowtio_model.turbine.structure.tower import Tower
from fowtio_model.turbine.structure.turbine import TurbineStructure

_SAME_CENTRE = 0.02  # of the size of the frame


def study_hull(
    study: Study, modules: Modules, structure: TurbineStructure, notes: list[str | Alert]
) -> ElasticHull | None:
    """Return the elastic hull in the water, or None for a rigid one, and add `notes`.

    Raises
    ------
    CaseError
        HullModes is too small or the hull has no frame, or MemberLoads names no elastic beam.
    """
    hull = modules.hull
    mode_count = study.options.hull_modes
    if hull and mode_count is None:  # the study leaves HullModes to the deck
        mode_count = hull.modes
    if not mode_count:
        if study.options.member_loads:
            raise _error(study, "MemberLoads needs an elastic hull; set HullModes to 15")
        if hull and hull.modes:
            notes.append("the hull is rigid (HullModes 0)")
        return None
    if mode_count < FEWEST_MODES:
        raise _error(study, f"HullModes is {mode_count}; expected 0, or {FEWEST_MODES} or more")

    if hull is None:
        hull = _of_hull_file(study, structure)
    else:
        # Table DRAG MEMBERS replaces only the drag, so it gives the shape only if the deck has
        # none.
        members = deck_members(modules)
        hull = replace(hull, members=members if members.segments else study_members(study, modules))
    try:
        nodes = hull.frame.mesh.nodes
    except ValueError as error:
        text = f"The hull is rigid, because its frame cannot be solved: {error}."
        remedy = "Replace springs by beams, give free joints a JointStiff, or set HullModes to 0."
        notes.append(Alert(severity=WARNING, code="rigid_hull", message=text, remedy=remedy))
        return None

    if modules.hull and not study.hydro:
        hull = _with_potential_bodies(hull, nodes, study, modules)

    loads = _member_loads(study, hull)
    # If SubDyn has the lower part of the tower, the moments at the real base are outputs too.
    in_subdyn = modules.hull and structure.tower.is_upper_part
    if in_subdyn and (beams := tower_beams(hull.frame, structure.tower.highest_deck)):
        hull = replace(hull, tower=beams)
        loads += base_moments(beams[-1])
    hull = replace(hull, modes=mode_count, outputs=tuple(dict.fromkeys((*hull.outputs, *loads))))
    notes += _distribution_notes(hull, modules)
    notes += _mass_centre_alerts(hull, structure.platform)
    return hull


def _with_potential_bodies(
    hull: ElasticHull, nodes: np.ndarray, study: Study, modules: Modules
) -> ElasticHull:
    """Return the hull with the deck's potential-flow bodies attached to its nodes (nodes, 3).

    As in OpenFAST, a body acts at the node nearest to its reference point (`anchor`).
    """
    bodies = []
    for body in deck_bodies(modules, **study.hydro_options):
        nearest = np.linalg.norm(nodes - body.anchor, axis=1).argmin()
        bodies.append(body._replace(anchor=nodes[nearest]))
    if len(bodies) <= 1 and hull.is_estimated:
        return hull  # the members distribute the loads of a single body over the hull instead
    return replace(hull, bodies=tuple(bodies))


def _member_loads(study: Study, hull: ElasticHull) -> list[SectionLoad]:
    """Return the end loads of the beams that MemberLoads names; raise CaseError."""
    member_numbers = {f"{number:g}" for number in study.options.member_loads}
    loads = [load for load in end_loads(hull.frame) if load.beam in member_numbers]
    if unknown := member_numbers - {load.beam for load in loads}:
        text = f"MemberLoads: {', '.join(sorted(unknown))} is no beam of the hull"
        raise _error(study, f"{text}; rigid links and springs have no section loads")
    return loads


def tower_alerts(modules: Modules, hull: ElasticHull | None, tower: Tower) -> Iterator[Alert]:
    """Yield a warning if the channels of the tower base and the platform lie up in the tower."""
    if not (modules.hull and tower.is_upper_part):
        return
    text = (
        "The tower-base loads (TwrBs), the platform motions and the heel refer to a height of"
        f" {tower.base_height:g} m, because the tower is part of SubDyn up to there. OpenFAST"
        " reports them at the same height."
    )
    remedy = "Judge the tower by the section loads of its members; see HullModes and MemberLoads."
    if hull and hull.tower:
        fore_aft, side_side = base_moments(hull.tower[-1])
        remedy = f"For the real base, use {fore_aft.name} (fore-aft) and {side_side.name}."
    yield Alert(severity=WARNING, code="tower_in_subdyn", message=text, remedy=remedy)


def _mass_centre_alerts(hull: ElasticHull, platform: RigidBody) -> Iterator[Alert]:
    """Yield a warning if the masses on the frame do not have the platform's centre of mass."""
    distance = np.linalg.norm(hull.body.centre - platform.centre)
    if distance > _SAME_CENTRE * np.ptp(hull.frame.joints, axis=0).max():
        text = (
            "The hull's section loads are uncertain, because the centre of the masses on its"
            f" frame lies {distance:.2g} m from the platform's centre of mass. The difference is"
            " spread over the hull."
        )
        remedy = "Give the frame the walls and the ballast of the platform."
        yield Alert(severity=WARNING, code="hull_loads", message=text, remedy=remedy)


def _of_hull_file(study: Study, structure: TurbineStructure) -> ElasticHull:
    """Return the elastic hull whose frame follows from the study's HullFile; raise CaseError."""
    file = read_study_hull(study.hull, structure) if study.hull else None
    if file is None or file.hull is None:
        text = "HullModes needs a deck with SubDyn (CompSub 1), or a HullFile with dimensions"
        raise _error(study, text)
    try:
        return file.elastic()
    except ValueError as error:
        raise _error(study, f"HullModes cannot be used with {study.hull}: {error}") from None


def with_study_tower(model: Model, study: Study, notes: list[str | Alert]) -> Model:
    """Return the model with the designed hull and the tower of a study, and add `notes`."""
    if study.reballast and study.hull:
        hull = read_study_hull(study.hull, model.structure).hull
        if hull is None:
            raise _error(study, f"Reballast needs a hull with tanks, but {study.hull} is a mesh")
        model = replace(model, designed_hull=hull)
    if study.parts.tower is None:
        return model
    if (study.deck or study.parts.subdyn) and model.tower.is_upper_part:
        raise _error(study, "table TOWER needs a deck with the whole tower in ElastoDyn")
    try:
        changed = model.with_value("tower", study.parts.tower)
    except ModelError as error:
        raise _error(study, f"table TOWER: {error}") from None
    ballast = "the ballast makes up for it" if model.designed_hull else "the ballast is unchanged"
    notes.append(
        f"table TOWER gives a tower of {changed.tower.mass / 1e3:.0f} t in place of"
        f" {model.tower.mass / 1e3:.0f} t, and a hub height of"
        f" {changed.structure.hub_height:.1f} m; {ballast}"
    )
    return changed


def _distribution_notes(hull: ElasticHull, modules: Modules) -> list[str | Alert]:
    """Return a note or warning on how the loads of a single potential-flow body reach the hull.

    Such a body has only total loads, whereas an elastic hull needs their distribution. If the hull
    has members (`is_estimated`), strip theory estimates it.
    """
    potential = modules.hydrodyn is None or modules.hydrodyn.potential_flow
    if len(hull.bodies) > 1 or not potential:
        return []
    if hull.is_estimated:
        return [
            "the loads of the potential-flow body are distributed over the members by strip theory;"
            " on OC4 this changes σ of the section loads by -30 to +11 %"
        ]
    place = "act on one node, as in OpenFAST" if hull.bodies else "follow the mass of the hull"
    text = (
        "The hull's section loads are not usable, because no members describe the potential-flow"
        f" body. Its buoyancy and wave loads {place}."
    )
    remedy = "Add the members to HydroDyn with PropPot True."
    return [Alert(severity=WARNING, code="hull_loads", message=text, remedy=remedy)]


def _error(study: Study, text: str) -> CaseError:
    return CaseError([Problem(text, study.path)])
