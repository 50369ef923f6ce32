"""The turbine of linearisation files, after subtracting hydrodynamics and moorings."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.turbine.lin_files import (
    FAST7,
    SPEED_TOLERANCE,
    deck_beside,
    entry_records,
    record_alerts,
    span,
    written_mass,
)
from fowtio.analysis.turbine.subtracted_parts import has_ballast, subtracted_parts
from fowtio.analysis.turbine.tabulated import with_structure
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.deck.aerodyn import read_aerodynamics
from fowtio.deck.deck import Deck, read_deck
from fowtio.deck.turbine.elastodyn import ElastoDyn
from fowtio.errors import FormatError, ModelError
from fowtio.formats.openfast.input import read_input
from fowtio.study.case import LinearisationEntry
from model.aero.performance import RotorDerivatives, rotor_frame
from model.aero.tower import with_tower_drag
from model.conventions import PLATFORM_DOFS, platform_indices
from model.dynamics.force import ConstantMatrices, widen
from model.linearisation.blade_inputs import sensitivity, wind_from_blade_inputs
from model.linearisation.rotor import linearised_rotor_point
from model.linearisation.state_space import Linearisation
from model.linearisation.turbine import (
    SecondOrder,
    has_load_inputs,
    in_model_axes,
    mechanical_dofs,
    second_order,
    turbine_of_linearisation,
    with_mass,
)
from model.structure.contributions import platform_contribution, turbine_contribution
from model.structure.flexible import finite_step_stiffness, mass_and_weight
from model.structure.frame import Frame, displaced_point
from model.structure.tower import TOWER_MODES, top_position
from model.structure.turbine import (
    TurbineMatrices,
    TurbineStructure,
    condense,
    mounted,
    structural_matrices,
    tower_top_motion,
)
from model.values import differences

PITCH_TOLERANCE = 0.5  # deg
MASS_TOLERANCE = 0.01
TOWER_TOLERANCE = 0.1  # of its stiffness; gravity and air change it by up to 5 %
SLOWEST_HELD = 0.5  # rad/s; a softer degree of freedom cannot be condensed statically


def linearised_turbine(
    entry: LinearisationEntry, deck: Deck, by_blades: bool = False
) -> TurbinePoint:
    """Read the turbine from the OpenFAST or FAST v7 linearisation files of one wind speed.

    Parameters
    ----------
    deck : Deck
        The study's deck, used if the entry names none.
    by_blades : bool
        Take the wind gradients and the rotational sampling from the blade node inputs.

    Raises
    ------
    FormatError
        The files do not match the study or the deck.
    ModelError
        The matrices cannot be recovered.
    """
    records, lin_deck, parts, notes = _checked_records(entry, deck)
    try:
        turbine, more = _turbine_alone(entry, records, *_at_reference(lin_deck, parts), by_blades)
        turbine, free = without_free_dofs(turbine)
        height = lin_deck.elastodyn.structure.reference_point[2]
        turbine = replace(mounted(turbine, Frame((0.0, 0.0, height))), frame=Frame())
        notes += tower_alerts(entry, turbine, lin_deck.elastodyn)
    except ValueError as error:
        raise ModelError(str(error)) from None
    more += free
    own = deck.elastodyn.structure
    original = _as_linearised(own, lin_deck.elastodyn.structure)
    if changed := differences(original, own):
        turbine = with_structure(turbine, original, own)
        more.append(f"{', '.join(changed)} taken from the study's deck instead of LinDeck")
    notes += [f"{span(entry.files)}: {note}" for note in more]
    turbine = replace(turbine, wind_speed=entry.wind_speed)
    return TurbinePoint(matrices=turbine, notes=tuple(notes), subtracted_parts=parts)


def _as_linearised(own: TurbineStructure, linearised: TurbineStructure) -> TurbineStructure:
    """Return a study's structure with the tower properties and top masses that were linearised."""
    tower = replace(
        linearised.tower,
        base_height=own.tower.base_height,
        top_height=own.tower.top_height,
        modes=own.tower.modes,
    )
    rotor = replace(own.rotor, hub_mass=linearised.rotor.hub_mass)
    return replace(own, tower=tower, nacelle=linearised.nacelle, rotor=rotor)


def linearised_rotor(
    entry: LinearisationEntry, deck: Deck
) -> tuple[RotorDerivatives, list[str | Alert]]:
    """Return thrust and torque of a linearisation whose generator turns freely, with notes.

    Parameters
    ----------
    deck : Deck
        The study's, used where the entry names none.

    Raises
    ------
    FormatError
        For files that do not fit the study or the deck, or lack the inputs.
    ModelError
        When the matrices cannot be recovered.
    """
    records, lin_deck, parts, notes = _checked_records(entry, deck)
    lin_deck, parts = _at_reference(lin_deck, parts)
    structure, record = lin_deck.elastodyn.structure, records[0]
    drivetrain = read_input(lin_deck.elastodyn.path)
    torque_ratio = drivetrain.number("GBRatio", 1.0) * 100 / drivetrain.positive("GBoxEff", 100.0)
    inputs = zip(record.input_names, record.input_point, strict=True)
    torque = next((v for name, v in inputs if name.startswith("ED Generator torque")), None)
    try:
        linearised, _ = _in_second_order(entry, records, lin_deck, parts)
    except ValueError as error:
        raise ModelError(str(error)) from None
    if linearised.pitch_force is None or linearised.wind_force is None or torque is None:
        raise FormatError(
            record.source,
            expected="inputs for wind, collective blade pitch and generator torque",
            found=f"{len(record.input_names)} inputs, not all of these",
            hint="Linearise with LinInputs 1",
        )
    turbine = turbine_of_linearisation(linearised, parts, source=span(entry.files))
    modes = [d for d in turbine.dofs if d in TOWER_MODES]
    bent = [turbine.point[turbine.dofs.index(d)] for d in modes]
    turbine = replace(turbine, wind_speed=entry.wind_speed)
    if lin_deck.blades is not None and (tower := read_aerodynamics(lin_deck).tower) is not None:
        turbine = with_tower_drag(turbine, structure, tower, -lin_deck.air_density)  # subtracts it
    rotor = linearised_rotor_point(
        turbine,
        linearised.pitch_force,
        rotor_frame(structure, modes, bent).axis,
        pitch=blade_pitch(record, lin_deck.elastodyn.blade_pitch),
        torque=float(torque) * torque_ratio,
    )
    return rotor, [*notes, *tower_alerts(entry, without_free_dofs(turbine)[0], lin_deck.elastodyn)]


def deck_second_order(records: Sequence[Linearisation], path: Path) -> SecondOrder:
    """Return M, B and K of all that was linearised, with the mass of the deck that made the files.

    Raises FormatError or ValueError if the deck does not match the files or gives no mass.
    """
    files, speed = tuple(Path(r.source) for r in records), records[0].wind_speed or 0.0
    entry = LinearisationEntry(wind_speed=speed, files=files, deck=path, mass="deck")
    return _in_second_order(entry, *_checked_records(entry, read_deck(path))[:3])[0]


def _checked_records(
    entry: LinearisationEntry, deck: Deck
) -> tuple[list[Linearisation], Deck, tuple[ConstantMatrices, ...], list[str | Alert]]:
    """Records in the model's axes, their deck, its parts beside the turbine, and notes."""
    records = entry_records(entry)
    lin_deck, notes = _deck_of(entry, deck, records[0])
    _check_modules(records[0], lin_deck)
    _check_alignment(lin_deck)
    notes += _check_operating_point(entry, records, lin_deck)
    euler_angles = FAST7 not in records[0].modules and read_input(lin_deck.path).has("CompSeaSt")
    records = [in_model_axes(record, euler_angles) for record in records]
    reference = lin_deck.elastodyn.structure.reference_point
    offset, _ = displaced_point(
        -reference, lin_deck.elastodyn.locked_offset + _platform_offset(records)
    )
    return records, lin_deck, subtracted_parts(lin_deck, offset.tolist()), notes


def _at_reference(
    deck: Deck, parts: Sequence[ConstantMatrices]
) -> tuple[Deck, tuple[ConstantMatrices, ...]]:
    """Move the origin of structure and parts to ElastoDyn's reference point, that of the states."""
    elastodyn, point = deck.elastodyn, deck.elastodyn.structure.reference_point

    def moved(structure: TurbineStructure) -> TurbineStructure:
        base, top = np.array([structure.tower.base_height, structure.tower.top_height]) - point[2]
        return replace(
            structure,
            tower=replace(structure.tower, base_height=base, top_height=top),
            platform=replace(structure.platform, centre=structure.platform.centre - point),
            reference_point=np.zeros(3),
        )

    elastodyn = replace(
        elastodyn,
        structure=moved(elastodyn.structure),
        own_structure=moved(elastodyn.own_structure),
    )
    origin = Frame(tuple(-point))
    return replace(deck, elastodyn=elastodyn), tuple(
        replace(p, **origin.equations(p)) for p in parts
    )


def _check_alignment(lin_deck: Deck) -> None:
    """The matrices must be those of a turbine along x, because a load case rotates them."""
    if abs(yaw := np.degrees(lin_deck.condition.nacelle_yaw)) > 1.0:
        hint = "Linearise with nacelle and wind along x, and give WindDir in the study"
        raise FormatError(lin_deck.elastodyn.path, None, "NacYaw 0", f"{yaw:g} deg", hint)


def _in_second_order(
    entry: LinearisationEntry,
    records: list[Linearisation],
    lin_deck: Deck,
    parts: Sequence[ConstantMatrices],
) -> tuple[SecondOrder, bool]:
    """Second-order form of records, and whether its mass comes from the deck."""
    from_deck = _takes_mass_from_deck(entry, records[0], lin_deck)
    if from_deck:
        records = _with_deck_mass(records, lin_deck, parts)
    structure = lin_deck.elastodyn.structure
    return second_order(
        records, _top_position(structure, records), structure.rotor.blades
    ), from_deck


def _turbine_alone(
    entry: LinearisationEntry,
    records: list[Linearisation],
    lin_deck: Deck,
    parts: Sequence[ConstantMatrices],
    by_blades: bool,
) -> tuple[TurbineMatrices, list[str]]:
    """Turbine of records less the other parts of their deck, and notes."""
    structure, notes = lin_deck.elastodyn.structure, []
    linearised, from_deck = _in_second_order(entry, records, lin_deck, parts)
    if from_deck and entry.deck is None:
        notes.append(f"mass matrix from the structural data of {lin_deck.path.name}")
    turbine = turbine_of_linearisation(
        linearised,
        parts,
        source=span(entry.files),
        gravity=None if from_deck else lin_deck.gravity,
        rigid_mass=_rigid_mass(lin_deck, linearised.dofs, linearised.point),
        hub_motion=hub_motion(structure, linearised.dofs),
    )
    if linearised.wind_force is None and entry.wind_speed > 0:
        notes.append("no wind input; the wind force follows from the aerodynamic surge damping")
    if has_ballast(lin_deck):
        turbine = _with_structural_weight(turbine, structure)
        notes.append(
            "HydroDyn's linearised restoring of filled members is incorrect, so the stiffness of"
            " the turbine in the platform motions is computed from its weight"
        )
    if by_blades:
        turbine, note = with_blade_inputs(turbine, records, linearised, structure.rotor.blades)
        notes.append(note)
    return turbine, notes


def with_blade_inputs(
    turbine: TurbineMatrices, records: Sequence[Linearisation], whole: SecondOrder, blades: int
) -> tuple[TurbineMatrices, str]:
    """Take the wind gradients and the rotational sampling from the blade node inputs."""
    wind = wind_from_blade_inputs(records, whole, blades)
    sampling = sensitivity(wind, whole.rotor_speed)
    note = (
        f"wind gradients and rotational sampling from the inputs of {len(wind.radius)} nodes per"
        " blade"
    )
    return replace(turbine, gradient_force=wind.gradient_force, sampling=sampling), note


def hub_motion(structure: TurbineStructure, dofs: Sequence[str]) -> np.ndarray:
    """Translation of the hub in platform motions and tower modes.

    Parameters
    ----------
    dofs : sequence of str
        Others than platform motions and tower modes are passed over.

    Returns
    -------
    (3, r) array
    """
    rigid = [d for d in dofs if d in PLATFORM_DOFS + TOWER_MODES]
    return tower_top_motion(structure, rigid, structure.rotor.apex)[:3]


# --- files and the deck that made them ------------------------------------------------------------


def _deck_of(
    entry: LinearisationEntry, deck: Deck, record: Linearisation
) -> tuple[Deck, list[str | Alert]]:
    """Deck that made a linearisation: the one named, the one beside it, or the study's own."""
    if entry.deck is not None:
        return read_deck(entry.deck), []
    source = span(entry.files)
    if FAST7 in record.modules:
        dry = replace(deck, hydrodyn=None, mooring=None, mooring_path=None)
        return dry, [
            f"{source}: no LinDeck named, taken as made with the study's turbine and platform, "
            "without water and moorings"
        ]
    if beside := deck_beside(entry.files[0]):
        return read_deck(beside), [f"{source}: made by the deck beside it, {beside.name}"]
    message = f"{source}: the files are assumed to contain all parts of the study's deck."
    remedy = "Name in LinDeck the deck that made the files."
    return deck, [Alert(severity=WARNING, code="linearisation", message=message, remedy=remedy)]


def _check_modules(record: Linearisation, lin_deck: Deck) -> None:
    """Check that the modules that were linked are those of the deck."""
    linked = {name.lower().split()[0] for name in record.modules}
    if not linked or FAST7 in record.modules:
        return
    wanted = (
        (("HydroDyn",), lin_deck.hydrodyn is not None),
        (("MAP++", "MoorDyn"), lin_deck.mooring is not None),
    )
    for names, present in wanted:
        there = any(name.lower() in linked for name in names)
        if there != present:
            has, not_ = ("was", "does not use it") if there else ("was not", "does")
            raise FormatError(
                record.source,
                expected=f"the modules of {lin_deck.path}",
                found=", ".join(record.modules),
                hint=f"{' or '.join(names)} {has} linked, but the deck {not_}; "
                "name in LinDeck the deck that made the file",
            )


def _check_operating_point(
    entry: LinearisationEntry, records: Sequence[Linearisation], lin_deck: Deck
) -> list[Alert]:
    """Return alerts about the records, and for a rotor speed or pitch that is not the deck's."""
    first, deck = records[0], lin_deck.elastodyn
    notes = list(record_alerts(entry, records, deck.structure.rotor.blades))
    if entry.deck is None or "generator_azimuth" in first.state_dof:
        return notes
    turns = [x * 30 / np.pi for x in (first.rotor_speed, deck.rotor_speed)]
    pitch = np.degrees([blade_pitch(first, lin_deck.elastodyn.blade_pitch), deck.blade_pitch])
    for differs, name, unit, (found, expected) in (
        (
            abs(turns[0] - turns[1]) > SPEED_TOLERANCE * max(turns[1], 1.0),
            "rotor speed",
            "rpm",
            turns,
        ),
        (abs(pitch[0] - pitch[1]) > PITCH_TOLERANCE, "blade pitch", "deg", pitch),
    ):
        if differs:
            text = f"{name} {found:.4g} {unit}, in {deck.path.name} at {expected:.4g} {unit}"
            notes.append(
                Alert(
                    severity=WARNING,
                    code="linearisation",
                    message=f"{span(entry.files)}: {text}.",
                    remedy="Name in LinDeck the deck that made the files.",
                )
            )
    return notes


def tower_alerts(
    entry: LinearisationEntry, turbine: TurbineMatrices, elastodyn: ElastoDyn
) -> list[Alert]:
    """Alert when the tower of a linearisation is not that of its deck."""
    name = TOWER_MODES[0]
    if name not in turbine.dofs:
        return []
    turbine = condense(turbine, PLATFORM_DOFS + TOWER_MODES)
    parked = structural_matrices(elastodyn.structure, (name,))
    own, expected = (float(np.diag(t.stiffness)[t.dofs.index(name)]) for t in (turbine, parked))
    if abs(own / expected - 1) < TOWER_TOLERANCE:
        return []
    return [
        Alert(
            severity=WARNING,
            code="linearisation",
            message=f"{span(entry.files)}: the tower's fore-aft stiffness is {own / expected:.1f} "
            f"times that of {elastodyn.path.name}.",
            remedy="Name in LinDeck the deck that made the files.",
        )
    ]


def blade_pitch(record: Linearisation, default: float) -> float:
    """Blade pitch [rad] at the operating point: of an input or an output, else the default."""
    for name, value in zip(record.input_names, record.input_point, strict=True):
        if name.startswith(
            ("ED Blade 1 pitch", "rotor collective blade pitch", "individual pitch")
        ):
            return float(value)
    for name, value in zip(record.output_names, record.output_point, strict=True):
        if name.startswith(("ED BldPitch1,", "ED BlPitch1,")):
            return float(np.radians(value))
    return default


# --- mass -----------------------------------------------------------------------------------------


def _takes_mass_from_deck(entry: LinearisationEntry, record: Linearisation, lin_deck: Deck) -> bool:
    """Whether the mass matrix comes from the deck.

    Load inputs give it where each degree of freedom that moves freely has a load of its own and all
    of the platform's mass is ElastoDyn's.
    """
    if entry.mass != "auto":
        return entry.mass == "deck"
    without_load = {"tower_fa2", "tower_ss2", "nacelle_yaw", "generator_azimuth"}
    return (
        not has_load_inputs(record)
        or not without_load.isdisjoint(record.state_dof)
        or has_ballast(lin_deck)
    )


def _with_deck_mass(
    records: Sequence[Linearisation], lin_deck: Deck, subtracted_parts: Sequence[ConstantMatrices]
) -> list[Linearisation]:
    """Records with generalised forces of the deck's structure, free of ElastoDyn's finite steps."""
    elastodyn = lin_deck.elastodyn
    pitch, loaded = blade_pitch(records[0], elastodyn.blade_pitch), elastodyn.structure
    own = loaded if FAST7 in records[0].modules else elastodyn.own_structure
    dofs, indices, rates = mechanical_dofs(records[0])
    point = np.stack([record.state_point[indices] for record in records])
    azimuth = np.array([record.azimuth for record in records])
    acceleration = np.stack(
        [
            np.zeros(len(dofs)) if r.state_derivative is None else r.state_derivative[rates]
            for r in records
        ]
    )
    added = sum(widen(p, dofs).mass for p in subtracted_parts if "added mass" in p.name)
    masses = mass_and_weight(loaded, dofs, point, azimuth, pitch)[0]
    errors = finite_step_stiffness(own, dofs, point, azimuth, acceleration, pitch)
    return [
        with_mass(record, _mass_of_file(record, dofs, mass) + added, error)
        for record, mass, error in zip(records, masses, errors, strict=True)
    ]


def _mass_of_file(record: Linearisation, dofs: Sequence[str], expected: np.ndarray) -> np.ndarray:
    """Mass matrix of the deck, or of a second-order FAST v7 file; FormatError when they differ."""
    if (mass := written_mass(record)) is None:
        return expected
    for k, dof in enumerate(dofs):
        if dof in PLATFORM_DOFS[:3] and abs(mass[k, k] / expected[k, k] - 1) > MASS_TOLERANCE:
            raise FormatError(
                record.source,
                expected=f"the deck's mass in {dof}, {expected[k, k]:.5g} kg",
                found=f"{mass[k, k]:.5g} kg",
                hint="Name in LinDeck an OpenFAST deck with the masses of the FAST v7 model",
            )
    return mass


def _platform_offset(records: Sequence[Linearisation]) -> list[float]:
    """Mean position (6) of the platform at the operating point."""
    dofs, indices, _ = mechanical_dofs(records[0])
    mean = dict(zip(dofs, np.mean([r.state_point[indices] for r in records], axis=0), strict=True))
    return [float(mean.get(d, 0.0)) for d in PLATFORM_DOFS]


def _top_position(structure: TurbineStructure, records: Sequence[Linearisation]) -> np.ndarray:
    """Position (3) of the tower top at the operating point."""
    dofs, indices, _ = mechanical_dofs(records[0])
    modes = [(d, k) for d, k in zip(dofs, indices, strict=True) if d in TOWER_MODES]
    bent = np.mean([[r.state_point[k] for _, k in modes] for r in records], axis=0)
    return top_position(structure.tower, tuple(d for d, _ in modes), bent)


def _rigid_mass(lin_deck: Deck, dofs: Sequence[str], point: np.ndarray) -> np.ndarray:
    """Structural mass (r, r) of a deck in platform motions and tower modes."""
    rigid = [d for d in dofs if d in PLATFORM_DOFS + TOWER_MODES]
    modes = tuple(d for d in rigid if d in TOWER_MODES)
    turbine = structural_matrices(
        lin_deck.elastodyn.structure, modes, [point[list(dofs).index(m)] for m in modes]
    )
    parts = (
        turbine_contribution(turbine),
        platform_contribution(lin_deck.elastodyn.structure.platform, lin_deck.gravity, ""),
    )
    return np.sum([widen(p, rigid).mass for p in parts], axis=0)


# --- degrees of freedom ---------------------------------------------------------------------------


def _with_structural_weight(
    turbine: TurbineMatrices, structure: TurbineStructure
) -> TurbineMatrices:
    """Turbine whose stiffness in the platform's motions is that of its weight."""
    modes = tuple(d for d in turbine.dofs if d in TOWER_MODES)
    parked = structural_matrices(
        structure, modes, [turbine.point[turbine.dofs.index(m)] for m in modes]
    )
    indices, known = platform_indices(turbine.dofs)
    stiffness = np.array(turbine.stiffness)
    stiffness[np.ix_(indices, indices)] = parked.stiffness[np.ix_(known, known)]
    return replace(turbine, stiffness=stiffness)


def without_free_dofs(turbine: TurbineMatrices) -> tuple[TurbineMatrices, list[str]]:
    """Turbine with rotor and nacelle held where nothing restores them, and a note on it.

    Such a degree of freedom cannot be condensed statically.
    """
    own = np.diag(turbine.stiffness) / np.diag(turbine.mass)
    free = [
        d
        for d, square in zip(turbine.dofs, own, strict=True)
        if d == "generator_azimuth"
        or (d not in PLATFORM_DOFS + TOWER_MODES and square < SLOWEST_HELD**2)
    ]
    if not free:
        return turbine, []
    kept = tuple(d for d in turbine.dofs if d not in free)
    return turbine.with_dofs(kept), [f"locked for lack of stiffness: {', '.join(free)}"]
