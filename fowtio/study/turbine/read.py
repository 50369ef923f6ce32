"""Aerodynamic data, controller and turbine models from the files of a study."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import nullcontext, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.model import ALL_DOFS, Model, TurbineModel
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.tabulated import TabulatedTurbine
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import CaseError, FormatError, ModelError, Problem
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.modules import Modules
from fowtio.formats.deck.turbine.controller import deck_controller, with_generator
from fowtio.formats.deck.turbine.servodyn import ServoDyn
from fowtio.formats.openfast.discon import read_discon, read_parameters
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio.study.operability import why_no_operation
from fowtio.study.rating import Rating
from fowtio.study.study_file import Study
from fowtio.study.turbine.blade_data import (
    blade_data_alerts,
    dynamic_inflow,
    held_turbine,
    with_blade_data,
    with_tower_drag,
)
from fowtio.study.turbine.generic import generic_controller
from fowtio.study.turbine.lin_deck import (
    deck_alerts,
    model_parts,
    subtracted_parts,
    with_study_structure,
)
from fowtio.study.turbine.lin_files import LinFiles, deck_beside, substructure_notes
from fowtio.study.turbine.linearised import Candidates, LinearisedTurbine
from fowtio.study.turbine.structure import KnownTurbine, tower_alerts
from model.turbine.aero.performance import spinning_inertia
from model.turbine.control.controller import RotorController
from model.turbine.control.schedule import RotorSchedule
from model.turbine.linearisation.pitch import pitch_actuator
from model.turbine.linearisation.rotor import FreeRotor
from model.turbine.linearisation.turbine import GENERATOR, fixed_frame, mechanical_dofs
from model.turbine.structure.kinematics import ROTOR_DOFS
from model.turbine.structure.turbine import Drivetrain

INERTIA_RTOL = 0.1  # it changes the frequency of the speed loop by 5 %


def with_turbine(
    model: Model, study: Study, modules: Modules, known: KnownTurbine, files: Sequence[LinFiles]
) -> tuple[Model, list[str | Alert]]:
    """Return a model with the turbine of a study, and notes on what could not be read.

    `known` is the turbine's structure, and `files` are the .lin files of each wind speed. The model
    gets a turbine of tabulated matrices, one with held speed and pitch, or a controlled one.
    """
    deck = modules if isinstance(modules, Deck) else None
    model, notes = _with_aerodynamic_data(model, study, deck, known, files)
    controller, rotor_table = _controller(study, deck, modules.servodyn)
    closed_loop = isinstance(controller, RotorController) or study.parts.generic_controller
    # With a controller or blade data, the files in wind are not tabulated, because a rotor model
    # replaces them. They follow those in calm air.
    calm_count = sum(row.entry.wind_speed == 0 for row in files)
    of_rotor_model = files[calm_count:] if closed_loop or study.parts.aerodyn else []
    replaced = of_rotor_model if model.aerodynamics is not None else []
    # `by_row` has the turbine's matrices at each wind speed of the files, and `rotors` the
    # linearised rotors that a closed loop needs. Base modes are those of an elastic substructure.
    by_row, rotors, unused = _linearised(model, study, deck, known, files, closed_loop, replaced)
    points = list(by_row.values())
    if model.hull is None and study.options.hull_modes != 0:
        modes = next((point.base_modes for point in points if point.base_modes), None)
        model = replace(model, base_modes=modes)
        notes += substructure_notes(files, modes)

    in_wind = [by_row[row] for row in of_rotor_model if row in by_row]
    tabulated = _tabulated(model, study, points[: len(points) - len(in_wind)])

    if study.dofs is None and deck is None and files:
        model = replace(model, dofs=(*model.dofs, *_common_rotor_dofs(model, files, by_row)))
    elif not tabulated:
        model = _with_elastodyn_dofs(model, study, deck, known)
    if replaced:
        notes += unused
        notes += [note for point in in_wind for note in point.notes if isinstance(note, Alert)]

    # Without a controller, rotor speed and blade pitch are held.
    if controller is None and of_rotor_model:
        notes.append("with AeroFile, the linearisations in wind give only rotor speed and pitch")
        held = held_turbine(study, of_rotor_model, by_row)
        return replace(model, turbines=(*tabulated, held)), notes
    if controller is None:
        if deck is not None and deck.aerodynamics and not tabulated:
            notes.append(why_no_operation(deck))
        return replace(model, turbines=tabulated), notes

    # With a controller, blade data, a rotor table or the linearised rotors give the loads.
    if model.equivalent_structure:
        model = replace(model, drivetrain=_drivetrain(study, rotors))
    controlled = ControlledTurbine(
        table=read_rotor_table(rotor_table) if rotor_table else None,
        loads=study.options.rotor_loads if closed_loop or study.rotor is None else "table",
        inflow=dynamic_inflow(study, deck),
        control_step=_control_step(deck, modules.servodyn),
    )
    if replaced:
        notes.append(
            "the turbine in wind is that of ElastoDyn's and AeroDyn's files; the linearisations in"
            " wind only check it"
        )
        notes += blade_data_alerts(model, study, replaced, by_row)
    elif rotors:
        controlled = replace(
            controlled,
            linearised=tuple(rotor.derivatives(model.drivetrain.torque_ratio) for rotor in rotors),
            remainder=_remainder(model, in_wind, rotors),
        )

    if isinstance(controller, RotorSchedule):
        model, controller, tuning_notes = _scheduled(model, study, modules, controlled, controller)
        notes += tuning_notes
    if isinstance(controller, RotorController):
        controller, actuator_notes = _with_actuator(controller, files[calm_count:])
        notes += actuator_notes
    if study.parts.controller and rotor_table:
        notes.append(f"the rotor performance table of the controller is {rotor_table}")
    notes += _inertia_alerts(model, rotors)
    turbines: tuple[TurbineModel, ...] = (*tabulated, controlled)
    return replace(model, turbines=turbines, controller=controller), notes


def _with_aerodynamic_data(
    model: Model, study: Study, deck: Deck | None, known: KnownTurbine, files: Sequence[LinFiles]
) -> tuple[Model, list[str | Alert]]:
    """Return the model with its thrust table, blade data and tower drag, and notes on them."""
    if study.thrust_table:
        model = replace(model, thrust_table=read_rotor_table(study.thrust_table))
    if study.rotor and study.rotor.path:
        study.require_deck("a RotorTable")
    model, notes = with_blade_data(model, study, deck, known, files)
    return with_tower_drag(model, study, deck), notes


def _with_elastodyn_dofs(
    model: Model, study: Study, deck: Deck | None, known: KnownTurbine
) -> Model:
    """Return the model with the rotor DOFs of ElastoDyn's file, unless the study lists the DOFs."""
    if deck is not None and study.dofs in (None, ALL_DOFS):
        return _with_rotor_dofs(model, deck.elastodyn.dofs, deck.elastodyn.rotor_dofs)
    if deck is None and study.dofs is None and known.elastodyn:
        return _with_rotor_dofs(model, model.dofs, known.elastodyn.rotor_dofs)
    return model


def _scheduled(
    model: Model,
    study: Study,
    modules: Modules,
    controlled: ControlledTurbine,
    schedule: RotorSchedule,
) -> tuple[Model, RotorController | RotorSchedule, list[str]]:
    """Return the model, the control and the notes of a rotor with a steady schedule.

    The schedule becomes a controller if the study asks for one or frees the generator.
    """
    rotor = study.rotor
    if rotor is None:
        return model, schedule, []
    frees_generator = GENERATOR in model.dofs
    model = replace(model, dofs=tuple(dof for dof in model.dofs if dof != GENERATOR))
    if not study.parts.generic_controller:
        return model, controlled.tuned(model, schedule) if frees_generator else schedule, []

    controller, targets = generic_controller(model, controlled, rotor)
    notes = [targets]
    if rotor.rating_source:
        notes.append(str(Rating(rotor.rated_power, rotor.rated_speed, rotor.rating_source)))
    return model, with_generator(controller, modules.servodyn), notes


def _with_actuator(
    controller: RotorController, files: Sequence[LinFiles]
) -> tuple[RotorController, list[str]]:
    """Return a controller that the pitch actuator of the linearisations follows, with a note."""
    actuators = (pitch_actuator(row.whole_records[0]) for row in files)
    if controller.pitch is None or (actuator := next(filter(None, actuators), None)) is None:
        return controller, []
    lag = controller.pitch.actuator.then(actuator)
    hertz = np.sqrt(actuator.denominator[-1]) / (2 * np.pi)
    note = f"the closed loop has the pitch actuator of the linearisations, of {hertz:.3g} Hz"
    return replace(controller, pitch=replace(controller.pitch, actuator=lag)), [note]


def _tabulated(
    model: Model, study: Study, points: list[TurbinePoint]
) -> tuple[TabulatedTurbine, ...]:
    """Return a tabulated turbine for the linearised points and one for the TurbineFile, if any."""
    tables = [points]
    if study.turbine is not None:
        tables.append([TurbinePoint(matrices=t) for t in study.turbine.table.turbines])
    return tuple(TabulatedTurbine.of(model, table) for table in tables if table)


def _with_rotor_dofs(model: Model, dofs: Sequence[str], rotor_dofs: Sequence[str]) -> Model:
    """Return the model with `dofs`, followed by those `rotor_dofs` that its structure has."""
    elastic = (dof for dof in rotor_dofs if dof in model.structure.rotor_dofs)
    return replace(model, dofs=(*dofs, *elastic))


def _remainder(
    model: Model, points: Sequence[TurbinePoint], rotors: Sequence[FreeRotor]
) -> TabulatedTurbine:
    """Return the linearised turbine less the thrust and torque that the simulated rotor supplies.

    There is one point and one rotor for each linearisation in wind.
    """
    torque_ratio = model.drivetrain.torque_ratio
    remainders = [
        replace(point, matrices=rotor.remainder(torque_ratio))
        for point, rotor in zip(points, rotors, strict=True)
    ]
    return TabulatedTurbine.of(model, remainders)


def _linearised(
    model: Model,
    study: Study,
    deck: Deck | None,
    known: KnownTurbine,
    files: Sequence[LinFiles],
    closed_loop: bool,
    replaced: Sequence[LinFiles],
) -> tuple[dict[LinFiles, TurbinePoint], list[FreeRotor], list[str]]:
    """Return the turbine of each linearisation, the free rotors of a closed loop, and notes.

    The turbines have rotor speed and pitch held. There is a rotor for each linearisation in wind if
    `closed_loop` is set, and otherwise none. Files that are `replaced` by the blade model need not
    determine either; the notes say why they do not.

    Raises
    ------
    CaseError
        Rows of table LINEARISATIONS do not determine a turbine; all of them are listed.
    """
    by_blades = study.options.wind_inputs == "blades"
    if by_blades and (study.turbine or study.rotor):
        raise ModelError(
            "WindInputs blades needs linearisations with node inputs (LinInputs = 2); a "
            "TurbineFile or RotorTable has none"
        )

    # Files without a deck of their own are compared with the study's turbine and floater.
    floater = partial(subtracted_parts, deck) if deck else partial(model_parts, model)
    of_study = Candidates(known, floater)
    points = {}
    rotors = []
    unused = []
    problems = []
    for lin_files in files:
        candidates, notes = _candidates(lin_files, deck, of_study)
        is_replaced = lin_files in replaced
        turbine = LinearisedTurbine(lin_files, candidates, by_blades, is_replaced)
        try:
            point = turbine.point
            if closed_loop and lin_files.entry.wind_speed > 0:
                with suppress(ValueError) if is_replaced else nullcontext():
                    rotors.append(turbine.rotor)
        except ValueError as error:
            if is_replaced:
                unused.append(f"the blade model is not checked against {lin_files.name}: {error}")
            else:
                problems.append(Problem(str(error), study.path, lin_files.entry.line))
            continue
        notes += tower_alerts(lin_files, point.matrices, candidates.turbine, is_replaced)
        # If the study's tower or top masses differ from the linearised ones, they replace them.
        matrices, changed = with_study_structure(
            point.matrices, candidates.turbine.structure, known.structure
        )
        if changed:
            notes.append(
                f"{lin_files.name}: {', '.join(changed)} taken from the study, not from LinDeck"
            )
        points[lin_files] = replace(point, matrices=matrices, notes=(*notes, *point.notes))
    if problems:
        raise CaseError(problems)
    return points, rotors, unused


def _candidates(
    files: LinFiles, deck: Deck | None, of_study: Candidates
) -> tuple[Candidates, list[str | Alert]]:
    """Return the turbine and floater that some .lin files are expected to contain, with notes.

    They are those of the deck that made the files, if it is known, and otherwise `of_study`.
    """
    path = files.entry.deck
    notes = list[str | Alert]()
    if path is None and deck is not None and (path := deck_beside(files.entry.files[0])):
        notes.append(f"{files.name}: made by the deck beside it, {path.name}")
    if path is None:
        return of_study, notes
    made_by = read_deck(path)
    notes += deck_alerts(files, made_by)
    turbine = KnownTurbine(structure=made_by.elastodyn.structure, elastodyn=made_by.elastodyn)
    return Candidates(turbine, partial(subtracted_parts, made_by), certain=True), notes


def _common_rotor_dofs(
    model: Model, files: Sequence[LinFiles], points: Mapping[LinFiles, TurbinePoint]
) -> list[str]:
    """Return those of all linearisations; flexible blades filter the blade-passing loads."""
    # The parked turbine comes from the structure, unless that is only an equivalent one.
    possible = ROTOR_DOFS if model.equivalent_structure else model.structure.rotor_dofs
    free = [point.matrices.dofs for point in points.values()]
    others = (fixed_frame(row.records, model.rotor.blades) for row in files if row not in points)
    free += [mechanical_dofs(record)[0] for record in others]
    return [dof for dof in possible if all(dof in dofs for dofs in free)]


def _drivetrain(study: Study, rotors: Sequence[FreeRotor]) -> Drivetrain:
    """Return the drivetrain of a study without ElastoDyn's file, with ROSCO's gear ratio.

    The first linearisation in wind gives the inertia of rotor and generator together, all of which
    is assigned to the generator.
    """
    assert study.parts.controller is not None
    if not rotors:
        raise ModelError(f"{study.path}: ControllerFile needs linearisations in wind, or EDFile")
    ratio = read_parameters(study.parts.controller).number("WE_GearboxRatio", 1.0)
    return Drivetrain(generator_inertia=rotors[0].inertia(ratio) / ratio**2, gear_ratio=ratio)


def _inertia_alerts(model: Model, rotors: Sequence[FreeRotor]) -> Iterator[Alert]:
    """Yield a warning if the first linearised rotor and the model differ in drivetrain inertia."""
    expected = spinning_inertia(model.structure) + model.drivetrain.inertia
    for rotor in rotors[:1]:
        inertia = rotor.inertia(model.drivetrain.torque_ratio)
        if abs(inertia / expected - 1) > INERTIA_RTOL:
            yield Alert(
                severity=WARNING,
                code="linearisation",
                message=f"{rotor.turbine.source}: the inertia of rotor and generator is "
                f"{inertia:.4g} kg m², but the closed loop uses ElastoDyn's {expected:.4g} kg m².",
                remedy="Check GBRatio, GenIner, HubIner and the blades in ElastoDyn's input.",
            )


def _control_step(deck: Deck | None, servodyn: ServoDyn | None) -> float:
    """Return the interval at which OpenFAST calls the controller library [s]."""
    step = ControlledTurbine.control_step
    if deck is not None:
        step = read_input(deck.path).positive("DT", step)
    if servodyn is None:
        return step
    servo = read_input(servodyn.path)
    return servo.number("DLL_DT", 0.0) or servo.positive("DT", step)


def _controller(
    study: Study, deck: Deck | None, servodyn: ServoDyn | None
) -> tuple[RotorController | RotorSchedule | None, Path | None]:
    """Return the controller of a study and the path of its rotor table."""
    if path := study.parts.controller:
        return _of_controller_file(path, study, deck, servodyn)
    if study.rotor and study.parts.generic_controller:
        if not (study.rotor.path or study.parts.aerodyn or (deck and not deck.blade_error)):
            cause = deck.blade_error if deck else "AeroFile is missing"
            raise ModelError(f"{study.path}: GenericController needs blade data; {cause}")
        return study.rotor.schedule, study.rotor.path

    # The study names no controller, so its deck or its RotorTable gives the operation.
    if deck is None:
        return None, None
    return _operation_of_deck(study, deck)


def _of_controller_file(
    path: Path, study: Study, deck: Deck | None, servodyn: ServoDyn | None
) -> tuple[RotorController, Path | None]:
    """Return the controller of a DISCON.IN and the path of its rotor table; raise FormatError."""
    discon = read_discon(path)
    has_blade_data = study.parts.aerodyn or (deck and deck.aerodynamics)
    if discon.performance_file is None and not has_blade_data:
        name = read_parameters(path).text("PerfFileName", "none")
        hint = "Put the table beside this file, or correct PerfFileName"
        raise FormatError(path, None, "the rotor performance table", f"no file {name}", hint)
    controller = with_generator(discon.controller, servodyn)
    return controller, discon.performance_file


def _operation_of_deck(
    study: Study, deck: Deck
) -> tuple[RotorController | RotorSchedule | None, Path | None]:
    """Return the controller or steady schedule of a study that names none, and its rotor table.

    Matrices of the turbine in wind replace the deck's controller. A RotorTable does not replace
    OpenFAST's simple variable-speed control, unless the study frees the generator.
    """
    has_matrices_in_wind = bool(study.wind_speeds)
    servodyn = None if has_matrices_in_wind else deck.servodyn
    condition = deck.condition
    gear_ratio = read_input(deck.elastodyn.path).number("GBRatio", 1.0)
    if study.rotor is not None:
        if servodyn and deck.has_torque_curve and GENERATOR not in (study.dofs or ()):
            return deck_controller(servodyn, condition, gear_ratio), study.rotor.path
        return study.rotor.schedule, study.rotor.path

    if has_matrices_in_wind or not deck.can_operate:
        return None, None
    table = servodyn.discon.performance_file if servodyn and servodyn.discon else None
    if condition.state == "fixed speed" and (speed := condition.fixed_speed):
        fixed = RotorSchedule(
            rated_power=np.inf,
            rated_speed=speed,
            minimum_speed=speed,
            fine_pitch=condition.held_pitch,
        )
        return fixed, table
    assert servodyn is not None
    return deck_controller(servodyn, condition, gear_ratio), table
