"""Aerodynamic data, controller and turbine models from the files of a study."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import nullcontext, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.model import NAME_ELASTODYN, Model, TurbineModel
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.tabulated import TabulatedTurbine
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import CaseError, ModelError, Problem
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
    with_mean_wind,
    with_tower_drag,
)
from fowtio.study.turbine.choice import BLADES, TurbineOrigin, turbine_origin, why_matrices
from fowtio.study.turbine.dofs import has_modes, study_dofs
from fowtio.study.turbine.fitted_rotor import fit_alerts, rotor_fit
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
from model.turbine.linearisation.generic_rotor import LinearisedLoads
from model.turbine.linearisation.pitch import pitch_actuator
from model.turbine.linearisation.rotor import FreeRotor
from model.turbine.linearisation.turbine import GENERATOR, yaw_bearing_of
from model.turbine.structure.turbine import Drivetrain

INERTIA_RTOL = 0.1  # it changes the frequency of the speed loop by 5 %


class StudyTurbine(NamedTuple):
    """A model with the turbine of its study, where that turbine comes from, and notes on it."""

    model: Model
    origin: TurbineOrigin
    notes: list[str | Alert]


class _Linearised(NamedTuple):
    """What the linearisation files give; files that the blade model replaces may give nothing."""

    points: dict[LinFiles, TurbinePoint]  # the turbine with rotor speed and pitch held
    rotors: list[FreeRotor]  # the turbine in wind with a free generator, for a closed loop
    loads: dict[LinFiles, LinearisedLoads]  # of the turning rotor, for a generic one
    load_alerts: list[Alert]  # the doubts about these loads
    problems: dict[LinFiles, str]  # why the other files give no turbine


def with_turbine(
    model: Model, study: Study, modules: Modules, known: KnownTurbine, files: Sequence[LinFiles]
) -> StudyTurbine:
    """Return a model with the turbine of a study.

    `known` is the turbine's structure, and `files` are the .lin files of each wind speed. The
    operating turbine is either the blade model, with AeroDyn's blades or a generic rotor, or it has
    the matrices of the files. A controller can close the loop with both.
    """
    deck = modules if isinstance(modules, Deck) else None
    if study.rotor and study.rotor.path and model.equivalent_structure:
        raise ModelError(f"{study.path}: RotorTable needs the structure; {NAME_ELASTODYN}")
    model, notes = with_blade_data(model, study, deck, known)
    can_fit = not model.equivalent_structure and any(row.gives_rotor_loads for row in files)
    has_blades = can_fit or model.aerodynamics is not None
    controller, table_path = _controller(study, deck, modules.servodyn, has_blades)
    closed_loop = isinstance(controller, RotorController) or study.parts.generic_controller
    table = read_rotor_table(table_path) if table_path else None
    if study.thrust_table:
        model = replace(model, thrust_table=read_rotor_table(study.thrust_table))
    any_table = table or model.thrust_table
    reason = why_matrices(
        model,
        study,
        deck,
        files,
        has_control=controller is not None,
        has_table=any_table is not None,
    )
    by_blades = not reason

    # Even if the blade model replaces the matrices, the files give parts of the turbine.
    in_wind = [row for row in files if row.entry.wind_speed > 0]
    replaced = in_wind if by_blades else []
    linearised = _linearised(model, study, deck, known, files, closed_loop, replaced)
    model, contributions, part_notes = _with_linearised_parts(model, study, linearised.points)
    notes += part_notes
    if closed_loop and model.equivalent_structure:
        model = replace(model, drivetrain=_drivetrain(study, linearised.rotors))

    # Without blade data, a generic rotor gives the wind loads, at least those of a parked turbine.
    pitches = {row: row.blade_pitch(np.nan) for row in in_wind}
    lacks_blades = model.aerodynamics is None and not model.equivalent_structure
    if lacks_blades and (linearised.loads or any_table):
        fit = rotor_fit(model, list(linearised.loads.values()), any_table)
        model = replace(model, aerodynamics=fit.aerodynamics)
        pitches |= dict(zip(linearised.loads, fit.pitches.tolist(), strict=True))
        if linearised.loads:
            contributions.append("the loads to which the generic rotor is fitted")
        notes += [*fit_alerts(fit, any_table), *linearised.load_alerts]
    if by_blades and (model.aerodynamics is None or _lacks_pitch(controller, pitches)):
        _raise_problems(study, linearised.problems)
    model = with_tower_drag(model, study, deck)
    if deck is None and model.aerodynamics is not None:
        model, wind_notes = with_mean_wind(model, study, files)
        notes += wind_notes

    # The remaining files are a table of matrices. In closed loop, those in wind are a table apart.
    model = replace(model, dofs=study_dofs(model, study, deck, known, files, by_blades))
    own = {row: point for row, point in linearised.points.items() if row not in replaced}
    if by_blades:
        own = {row: point for row, point in own.items() if has_modes(point, model)}
        notes += _notes_on_replaced(linearised, [row for row in files if row not in own])
    open_loop = [point for row, point in own.items() if not (closed_loop and row in in_wind)]
    turbines: tuple[TurbineModel, ...] = _tabulated(model, study, open_loop)
    contributions = [*_matrices_at(own), *contributions]

    if controller is not None:
        # A RotorTable replaces AeroDyn's blades unless the study asks for these.
        prefers_blades = by_blades and (_is_generic(model) or study.options.turbine_model == BLADES)
        uses_table = study.rotor is not None and not closed_loop and not prefers_blades
        controlled = ControlledTurbine(
            table=table,
            loads="table" if uses_table else study.options.rotor_loads,
            blade_elements=by_blades,
            inflow=dynamic_inflow(study, deck),
            control_step=_control_step(deck, modules.servodyn),
        )
        if closed_loop and not by_blades:
            in_wind_points = [own[row] for row in in_wind]
            controlled = _with_matrices(model, controlled, in_wind_points, linearised.rotors)
        model, control_notes = _with_control(model, study, modules, controlled, controller, in_wind)
        notes += [*control_notes, *_inertia_alerts(model, linearised.rotors)]
        turbines += model.turbines
        if replaced and not _is_generic(model):
            notes += blade_data_alerts(model, study, pitches, linearised.points)
    elif replaced:
        turbines += (held_turbine(study, deck, pitches, linearised.points),)
        contributions.append("rotor speed and blade pitch")
    elif deck is not None and deck.aerodynamics and not turbines:
        notes.append(why_no_operation(deck))
    if replaced and not _is_generic(model):
        contributions.append("a check of the mean wind load")

    model = replace(model, turbines=turbines)
    return StudyTurbine(model, turbine_origin(model, study, reason, contributions), notes)


def _is_generic(model: Model) -> bool:
    return model.aerodynamics is not None and model.aerodynamics.is_generic


def _lacks_pitch(controller: object, pitches: Mapping[LinFiles, float]) -> bool:
    """Return whether neither a controller nor the files nor the fit give a blade pitch."""
    return controller is None and bool(np.isnan(list(pitches.values())).any())


def _raise_problems(study: Study, problems: Mapping[LinFiles, str]) -> None:
    """Raise CaseError with the reasons why rows of table LINEARISATIONS give no turbine, if any."""
    if problems:
        raise CaseError(
            [Problem(text, study.path, row.entry.line) for row, text in problems.items()]
        )


def _matrices_at(files: Collection[LinFiles]) -> list[str]:
    """Return a phrase on the wind speeds whose matrices are used; none without any."""
    speeds = ", ".join(f"{row.entry.wind_speed:g}" for row in files)
    return [f"the turbine's matrices at {speeds} m/s"] if files else []


def _with_linearised_parts(
    model: Model, study: Study, points: Mapping[LinFiles, TurbinePoint]
) -> tuple[Model, list[str], list[str | Alert]]:
    """Return a model with the elastic hull and the yaw bearing that only the files give.

    The other results are a phrase for each part that was taken, and notes.
    """
    taken, notes = [], list[str | Alert]()
    if model.hull is None and study.options.hull_modes != 0:
        modes = next((point.base_modes for point in points.values() if point.base_modes), None)
        model = replace(model, base_modes=modes)
        notes += substructure_notes(list(points), modes)
        taken += ["the modes of the hull"] if modes else []

    yawing = (point for point in points.values() if "nacelle_yaw" in point.matrices.dofs)
    if not model.yaw_bearing.stiffness and (point := next(yawing, None)):
        bearing = yaw_bearing_of(point.matrices, has_platform_yaw="yaw" not in point.locked)
        damping = model.yaw_bearing.damping or bearing.damping
        model = replace(model, yaw_bearing=replace(bearing, damping=damping))
        taken.append(f"the yaw spring of {bearing.stiffness:.3g} N m/rad")
    return model, taken, notes


def _notes_on_replaced(linearised: _Linearised, files: Sequence[LinFiles]) -> list[str | Alert]:
    """Return the alerts on files that the blade model replaces, and why some tell it nothing."""
    notes: list[str | Alert] = [
        f"the blade model is neither fitted to {row.name} nor checked against it: {problem}"
        for row, problem in linearised.problems.items()
    ]
    points = (linearised.points[row] for row in files if row in linearised.points)
    return notes + [note for point in points for note in point.notes if isinstance(note, Alert)]


def _with_matrices(
    model: Model,
    controlled: ControlledTurbine,
    points: Sequence[TurbinePoint],
    rotors: Sequence[FreeRotor],
) -> ControlledTurbine:
    """Return the turbine of a closed loop with the linearisations in wind, if any.

    The rotor is fitted to their thrust and torque, and the turbine has their other loads.
    """
    if not rotors:
        return controlled
    torque_ratio = model.drivetrain.torque_ratio
    remainders = [
        replace(point, matrices=rotor.remainder(torque_ratio))
        for point, rotor in zip(points, rotors, strict=True)
    ]
    return replace(
        controlled,
        linearised=tuple(rotor.derivatives(torque_ratio) for rotor in rotors),
        remainder=TabulatedTurbine.of(model, remainders),
    )


def _with_control(
    model: Model,
    study: Study,
    modules: Modules,
    controlled: ControlledTurbine,
    controller: RotorController | RotorSchedule,
    files: Sequence[LinFiles],
) -> tuple[Model, list[str]]:
    """Return a model with a controlled turbine and its controller or schedule, and notes."""
    notes = []
    if isinstance(controller, RotorSchedule):
        model, controller, notes = _scheduled(model, study, modules, controlled, controller)
    if isinstance(controller, RotorController):
        controller, actuator_notes = _with_actuator(controller, files)
        notes += actuator_notes
    if study.parts.controller and controlled.table:
        notes.append(f"the rotor performance table of the controller is {controlled.table.source}")
    return replace(model, turbines=(controlled,), controller=controller), notes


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


def _linearised(
    model: Model,
    study: Study,
    deck: Deck | None,
    known: KnownTurbine,
    files: Sequence[LinFiles],
    closed_loop: bool,
    replaced: Sequence[LinFiles],
) -> _Linearised:
    """Return what the linearisation files give.

    There is a free rotor for each linearisation in wind if `closed_loop` is set, and otherwise
    none. Files that are `replaced` by the blade model need not determine a turbine or a rotor.

    Raises
    ------
    CaseError
        Rows of table LINEARISATIONS do not determine a turbine; all of them are listed.
    """
    has_node_inputs = study.options.wind_inputs == "blades"
    if has_node_inputs and (study.turbine or study.rotor):
        raise ModelError(
            "WindInputs blades needs linearisations with node inputs (LinInputs = 2); a "
            "TurbineFile or RotorTable has none"
        )

    # Files without a deck of their own are compared with the study's turbine and floater.
    floater = partial(subtracted_parts, deck) if deck else partial(model_parts, model)
    of_study = Candidates(known, floater)
    found = _Linearised(points={}, rotors=[], loads={}, load_alerts=[], problems={})
    for lin_files in files:
        candidates, notes = _candidates(lin_files, deck, of_study)
        is_replaced = lin_files in replaced
        turbine = LinearisedTurbine(lin_files, candidates, has_node_inputs, is_replaced)
        try:
            point = turbine.point
            if closed_loop and lin_files.entry.wind_speed > 0:
                with suppress(ValueError) if is_replaced else nullcontext():
                    found.rotors.append(turbine.rotor)
        except ValueError as error:
            found.problems[lin_files] = str(error)
            continue
        if lin_files.gives_rotor_loads:
            found.loads[lin_files] = turbine.aerodynamic_loads
            found.load_alerts.extend(turbine.load_alerts)
        notes += tower_alerts(lin_files, point.matrices, candidates.turbine, is_replaced)
        # If the study's tower or top masses differ from the linearised ones, they replace them.
        matrices, changed = with_study_structure(
            point.matrices, candidates.turbine.structure, known.structure
        )
        if changed:
            notes.append(
                f"{lin_files.name}: {', '.join(changed)} taken from the study, not from LinDeck"
            )
        found.points[lin_files] = replace(point, matrices=matrices, notes=(*notes, *point.notes))
    _raise_problems(study, {r: text for r, text in found.problems.items() if r not in replaced})
    return found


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


def _drivetrain(study: Study, rotors: Sequence[FreeRotor]) -> Drivetrain:
    """Return the drivetrain of a study without ElastoDyn's file, with ROSCO's gear ratio.

    The first linearisation in wind gives the inertia of rotor and generator together, all of which
    is assigned to the generator.
    """
    if study.parts.controller is None:
        raise ModelError(f"{study.path}: GenericController needs ElastoDyn's file (EDFile)")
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
    study: Study, deck: Deck | None, servodyn: ServoDyn | None, has_blades: bool
) -> tuple[RotorController | RotorSchedule | None, Path | None]:
    """Return the controller of a study and the path of its rotor table.

    `has_blades` says whether AeroDyn's blades or a generic rotor can take the place of that table.
    """
    if path := study.parts.controller:
        return _of_controller_file(path, servodyn, has_blades)
    if study.rotor and study.parts.generic_controller:
        if not (study.rotor.path or has_blades):
            cause = deck.blade_error if deck else "AeroFile is missing"
            raise ModelError(f"{study.path}: GenericController needs blade data; {cause}")
        return study.rotor.schedule, study.rotor.path

    # The study names no controller, so its deck or its RotorTable gives the operation.
    if deck is None:
        return (study.rotor.schedule, study.rotor.path) if study.rotor else (None, None)
    return _operation_of_deck(study, deck)


def _of_controller_file(
    path: Path, servodyn: ServoDyn | None, has_blades: bool
) -> tuple[RotorController, Path | None]:
    """Return the controller of a DISCON.IN and the path of its rotor table; raise FormatError."""
    discon = read_discon(path)
    if discon.performance_file is None and not has_blades:
        parameters = read_parameters(path)
        name = parameters.text("PerfFileName", "none")
        raise parameters.missing("PerfFileName", name, "The table may also lie beside this file")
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
