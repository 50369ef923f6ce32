"""The deck that made a linearisation: its agreement with the files, and its floater."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.model import Model
from fowtio.analysis.turbine.tabulated import with_structure
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.hydro import deck_hydro
from fowtio.formats.deck.hydrodyn import HydroDyn
from fowtio.study.study_file import LinearisationEntry
from fowtio.study.turbine.lin_files import FAST7, SPEED_TOLERANCE, LinFiles
from fowtio.study.turbine.structure import Below, KnownTurbine
from fowtio_model.conventions import PLATFORM_DOFS, move_matrix
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.dynamics.force import ConstantMatrices
from fowtio_model.hydro.drag.elements import (
    DragMembers,
    element_motion,
    linear_drag,
    resisted_directions,
)
from fowtio_model.hydro.drag.linearisation import QuadraticDamping
from fowtio_model.hydro.strip.drag import drag_members
from fowtio_model.turbine.linearisation.finite_steps import ROTATION_STEP
from fowtio_model.turbine.linearisation.state_space import Linearisation
from fowtio_model.turbine.linearisation.turbine import SecondOrder, fixed_frame, second_order
from fowtio_model.turbine.structure.contributions import (
    added_mass_contribution,
    additional_contribution,
    hydrostatic_contribution,
    mooring_contribution,
    platform_contribution,
)
from fowtio_model.turbine.structure.frame import with_platform
from fowtio_model.turbine.structure.turbine import TurbineMatrices, TurbineStructure
from fowtio_model.values import differences

PITCH_TOLERANCE = 0.5  # deg


def deck_alerts(files: LinFiles, deck: Deck) -> Iterator[Alert]:
    """Yield alerts if the rotor speed or blade pitch of files is not that of their LinDeck.

    Raises
    ------
    FormatError
        The deck has other modules than the files, or a yawed nacelle.
    """
    first = files.records[0]
    elastodyn = deck.elastodyn
    _check_modules(first, deck)
    if abs(yaw := np.degrees(deck.condition.nacelle_yaw)) > 1.0:  # a load case rotates the turbine
        hint = "Linearise with nacelle and wind along x, and give WindDir in the study"
        raise FormatError(elastodyn.path, None, "NacYaw 0", f"{yaw:g} deg", hint)

    # With a free generator, the deck's rotor speed and pitch are only initial values.
    if files.entry.deck is None or "generator_azimuth" in first.state_dof:
        return
    remedy = "Name in LinDeck the deck that made the files."
    name = elastodyn.path.name
    speed, expected = np.array([first.rotor_speed, elastodyn.rotor_speed]) * 30 / np.pi
    if abs(speed - expected) > SPEED_TOLERANCE * max(expected, 1.0):
        yield files.warning(
            "rotor_speed",
            "The wind loads may be wrong, because LinDeck is not the linearised deck: the .lin"
            f" files have a rotor speed of {speed:.4g} rpm, but {name} has {expected:.4g} rpm.",
            remedy,
            abs(speed - expected),
        )
    pitch, expected = np.degrees([files.blade_pitch(elastodyn.blade_pitch), elastodyn.blade_pitch])
    if abs(pitch - expected) > PITCH_TOLERANCE:
        yield files.warning(
            "blade_pitch",
            "The wind loads may be wrong, because LinDeck is not the linearised deck: the .lin"
            f" files have a blade pitch of {pitch:.4g}°, but {name} has {expected:.4g}°.",
            remedy,
            abs(pitch - expected),
        )


def _check_modules(record: Linearisation, lin_deck: Deck) -> None:
    """Raise FormatError unless file and deck agree on having HydroDyn and a mooring module."""
    linked = {name.lower().split()[0] for name in record.modules}
    if not linked or FAST7 in record.modules:
        return
    wanted = (
        (("HydroDyn",), lin_deck.hydrodyn is not None),
        (("MAP++", "MoorDyn"), lin_deck.mooring is not None),
    )
    for names, in_deck in wanted:
        in_file = any(name.lower() in linked for name in names)
        if in_file != in_deck:
            of_file, of_deck = ("was", "does not use it") if in_file else ("was not", "does")
            raise FormatError(
                record.source,
                expected=f"the modules of {lin_deck.path}",
                found=", ".join(record.modules),
                hint=f"{' or '.join(names)} {of_file} linked, but the deck {of_deck}; "
                "name in LinDeck the deck that made the file",
            )


def with_study_structure(
    turbine: TurbineMatrices, linearised: TurbineStructure, study: TurbineStructure
) -> tuple[TurbineMatrices, list[str]]:
    """Return the matrices of a LinDeck's turbine with the study's tower and top masses.

    The second result names the properties that differ between the two structures.
    """
    # `original` is the study's structure with the tower, nacelle and hub mass of the LinDeck. It
    # keeps the study's geometry and mode shapes, so that only these properties are exchanged.
    tower = replace(
        linearised.tower,
        base_height=study.tower.base_height,
        top_height=study.tower.top_height,
        modes=study.tower.modes,
    )
    rotor = replace(study.rotor, hub_mass=linearised.rotor.hub_mass)
    original = replace(study, tower=tower, nacelle=linearised.nacelle, rotor=rotor)
    changed = list(differences(original, study))
    return with_structure(turbine, original, study) if changed else turbine, changed


def deck_second_order(records: Sequence[Linearisation], path: Path) -> SecondOrder:
    """Return M, B and K of all that was linearised, with the mass of the deck that made the files.

    Raises FormatError or ValueError if the deck does not match the files or gives no mass.
    """
    paths = tuple(Path(r.source) for r in records)
    speed = records[0].wind_speed or 0.0
    files = LinFiles(LinearisationEntry(wind_speed=speed, files=paths))
    deck = read_deck(path)
    _check_modules(files.records[0], deck)

    # The mass matrix is the sum of those of the platform, its added mass and the turbine.
    structure = deck.elastodyn.structure
    dofs = files.inputs.dofs
    # The parts below the tower are the platform, and then the terms of water and moorings.
    platform, *others = subtracted_parts(deck, offset=np.zeros(6).tolist())
    added_mass = sum((part.mass for part in others), np.zeros((6, 6)))
    reference = structure.reference_point
    below = Below(
        contents="system",  # the files contain the whole floating system
        platform=move_matrix(platform.mass, reference),
        added=move_matrix(added_mass, reference),
    )
    # Both masses are taken at the operating point. Their rows and columns (axes 0 and 1) are
    # rearranged to the degrees of freedom of the files.
    support_mass = reindex(below.mass(files.inputs.point[:6]), PLATFORM_DOFS, dofs, 0, 1)
    turbine_mass = KnownTurbine(structure=structure, elastodyn=deck.elastodyn).mean_mass(files)
    mass = reindex(turbine_mass, with_platform(dofs), dofs, 0, 1) + support_mass
    return second_order(fixed_frame(files.records, structure.rotor.blades), mass)


def subtracted_parts(lin_deck: Deck, offset: Sequence[float]) -> tuple[ConstantMatrices, ...]:
    """Return the terms to subtract from the linearisation of a deck to leave the turbine alone.

    They are the platform, hydrostatics, infinite-frequency added mass, additional springs and
    dampers, moorings, and what HydroDyn's linearisation adds. `offset` (6,) is the position of the
    platform at the operating point [m, rad].
    """
    platform = lin_deck.elastodyn.structure.platform
    hydrodyn = lin_deck.hydrodyn
    parts = [platform_contribution(platform, lin_deck.gravity, lin_deck.elastodyn.path.name)]
    if hydrodyn is not None:
        name = hydrodyn.path.name
        if hydrodyn.floats:
            hydro = deck_hydro(lin_deck)
            parts += [hydrostatic_contribution(hydro, name), added_mass_contribution(hydro, name)]
        springs = (hydrodyn.preload, hydrodyn.stiffness, hydrodyn.damping)
        parts.append(additional_contribution(*springs, name))
        if lin_deck.has_drag:
            drag = drag_members(hydrodyn.members, lin_deck.density)
            parts.append(drag_of_finite_steps(drag, hydrodyn, lin_deck.depth, name))
        # A file without NPropSetsCyl is older than OpenFAST 4.1.
        if hydrodyn.fillings and not hydrodyn.input.has("NPropSetsCyl"):
            parts.append(_early_ballast(lin_deck, hydrodyn))
    if lin_deck.mooring is not None and lin_deck.mooring_path is not None:
        parts.append(mooring_contribution(lin_deck.mooring, offset, lin_deck.mooring_path.name))
    return tuple(parts)


def model_parts(model: Model, offset: Sequence[float]) -> tuple[ConstantMatrices, ...]:
    """Return the terms of a model's floater and moorings, as a linearisation would contain them.

    Subtracting them leaves the turbine alone. `offset` (6,) is the platform position [m, rad].
    """
    source = "study"
    return (
        platform_contribution(model.platform, model.gravity, source),
        hydrostatic_contribution(model.hydro, source),
        added_mass_contribution(model.hydro, source),
        drag_of_finite_steps(model.drag, model, model.depth, source),
        *([model.additional] if model.additional else []),
        *([mooring_contribution(model.mooring, offset, source)] if model.mooring else []),
    )


def velocity_step(depth: float) -> float:
    """Return HydroDyn's step of the translational velocities [m/s] in a water depth [m]."""
    return np.radians(0.02) * (max(depth, 1.0) if np.isfinite(depth) else 1.0)


def drag_of_finite_steps(
    members: DragMembers, floater: HydroDyn | Model, depth: float, source: str
) -> ConstantMatrices:
    """Return the linear damping that HydroDyn's linearisation makes of drag in still water.

    A quadratic drag c |v| v has no slope at rest. HydroDyn, however, takes a central difference
    with the finite step Δv, which gives the linear damping c Δv.
    """
    step = velocity_step(depth)
    quadratic = QuadraticDamping(floater.quadratic_damping, floater.quadratic_motion)
    steps_of_body = np.repeat([step, ROTATION_STEP], 3)  # three translations, three rotations
    damping = quadratic.linear(np.resize(steps_of_body, len(quadratic.matrix)))  # for each body
    if len(members):
        motion = element_motion(members, resisted_directions(members))
        # |v| v becomes Δv v in both directions in which an element resists the flow.
        member_damping, _ = linear_drag(members, motion, coefficients=step * np.eye(2))
        damping = damping + member_damping
    return ConstantMatrices(
        "drag at HydroDyn's velocity step", PLATFORM_DOFS, source=source, damping=damping
    )


def _early_ballast(lin_deck: Deck, hydrodyn: HydroDyn) -> ConstantMatrices:
    """Return the error of HydroDyn before OpenFAST 4.1 in the mass matrix of filled members.

    The inertia of each element about its own centre has the opposite sign there (corrected in
    OpenFAST pull request 2646). Input files of those versions have no NPropSetsCyl.
    """
    inertia = np.zeros((3, 3))
    for filling in hydrodyn.fillings:
        for tank in filling.tanks:
            length = tank.length * tank.fraction_below(filling.level)
            axis = tank.frame[2]
            diameter = np.mean(tank.diameters)
            density = lin_deck.density if filling.density is None else filling.density
            mass = density * np.pi / 4 * diameter**2 * length
            # Thin discs have m D² / 16 about a diameter, and twice that about their axis.
            inertia += mass * diameter**2 / 16 * (np.eye(3) + np.outer(axis, axis))
    out = np.zeros((6, 6))
    out[3:, 3:] = -2 * inertia  # turns the correct inertia into its opposite
    return ConstantMatrices(
        "ballast's own inertia (as added mass)", PLATFORM_DOFS, source=hydrodyn.path.name, mass=out
    )
