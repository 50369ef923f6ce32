"""Parts of a linearised deck beside its turbine, as OpenFAST's linearisation has them."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from fowtio.analysis.model import Model
from fowtio.deck.deck import Deck
from fowtio.deck.hydro import deck_hydro
from fowtio.deck.hydrodyn import HydroDyn
from model.conventions import PLATFORM_DOFS
from model.drag.elements import DragMembers, element_motion, linear_drag, resisted_directions
from model.drag.linearisation import QuadraticDamping
from model.dynamics.force import ConstantMatrices
from model.strip.drag import drag_members
from model.structure.contributions import (
    added_mass_contribution,
    additional_contribution,
    hydrostatic_contribution,
    mooring_contribution,
    platform_contribution,
)
from model.structure.flexible import ROTATION_STEP


def subtracted_parts(lin_deck: Deck, offset: Sequence[float]) -> tuple[ConstantMatrices, ...]:
    """Parts of a linearised deck beside its turbine.

    Parameters
    ----------
    offset : (6,) sequence
        Position of the platform at the operating point [m, rad].

    Returns
    -------
    tuple of Contribution
        Platform, hydrostatics, infinite-frequency added mass, additional springs and dampers,
        moorings, and what HydroDyn's linearisation adds.
    """
    platform, hydrodyn = lin_deck.elastodyn.structure.platform, lin_deck.hydrodyn
    out = [platform_contribution(platform, lin_deck.gravity, lin_deck.elastodyn.path.name)]
    if hydrodyn is not None:
        name = hydrodyn.path.name
        if hydrodyn.floats:
            hydro = deck_hydro(lin_deck)
            out += [hydrostatic_contribution(hydro, name), added_mass_contribution(hydro, name)]
        springs = (hydrodyn.preload, hydrodyn.stiffness, hydrodyn.damping)
        out.append(additional_contribution(*springs, name))
        if lin_deck.has_drag:
            drag = drag_members(hydrodyn.members, lin_deck.density)
            out.append(_drag_of_finite_steps(drag, hydrodyn, lin_deck.depth, name))
        if has_ballast(lin_deck) and not hydrodyn.input.has("NPropSetsCyl"):
            out.append(_early_ballast(lin_deck, hydrodyn))
    if lin_deck.mooring is not None and lin_deck.mooring_path is not None:
        out.append(mooring_contribution(lin_deck.mooring, offset, lin_deck.mooring_path.name))
    return tuple(out)


def model_parts(model: Model, offset: Sequence[float]) -> tuple[ConstantMatrices, ...]:
    """Return the `subtracted_parts` of a deck that has the platform and mooring of a model."""
    source = "study"
    return (
        platform_contribution(model.platform, model.gravity, source),
        hydrostatic_contribution(model.hydro, source),
        added_mass_contribution(model.hydro, source),
        _drag_of_finite_steps(model.drag, model, model.depth, source),
        *([model.additional] if model.additional else []),
        *([mooring_contribution(model.mooring, offset, source)] if model.mooring else []),
    )


def has_ballast(lin_deck: Deck) -> bool:
    """Whether HydroDyn carries ballast in filled members."""
    return lin_deck.hydrodyn is not None and bool(lin_deck.hydrodyn.fillings)


def _drag_of_finite_steps(
    members: DragMembers, floater: HydroDyn | Model, depth: float, source: str
) -> ConstantMatrices:
    """Damping that HydroDyn's finite velocity steps make of quadratic drag in still water."""
    step = np.radians(0.02) * max(depth, 1.0) if np.isfinite(depth) else 0.0
    quadratic = QuadraticDamping(floater.quadratic_damping, floater.quadratic_motion)
    damping = quadratic.linear(
        np.resize(np.repeat([step, ROTATION_STEP], 3), len(quadratic.matrix))
    )
    if len(members):
        motion = element_motion(members, resisted_directions(members))
        damping = damping + linear_drag(members, motion, step * np.eye(2))[0]
    return ConstantMatrices(
        "drag at HydroDyn's velocity step", PLATFORM_DOFS, source=source, damping=damping
    )


def _early_ballast(lin_deck: Deck, hydrodyn: HydroDyn) -> ConstantMatrices:
    """What HydroDyn before OpenFAST 4.1 adds to the mass of filled members.

    The inertia of each element about its own centre has the opposite sign there (corrected in
    OpenFAST pull request 2646). Input files of those versions have no NPropSetsCyl.
    """
    inertia = np.zeros((3, 3))
    for filling in hydrodyn.fillings:
        for tank in filling.tanks:
            length = tank.length * tank.fraction_below(filling.level)
            axis, diameter = tank.frame[2], np.mean(tank.diameters)
            density = lin_deck.density if filling.density is None else filling.density
            mass = density * np.pi / 4 * diameter**2 * length
            inertia += mass * diameter**2 / 16 * (np.eye(3) + np.outer(axis, axis))
    out = np.zeros((6, 6))
    out[3:, 3:] = -2 * inertia
    return ConstantMatrices(
        "ballast's own inertia (as added mass)", PLATFORM_DOFS, source=hydrodyn.path.name, mass=out
    )
