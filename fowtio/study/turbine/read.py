"""Aerodynamic data, controller and turbine models from the files of a study."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import nullcontext, suppress
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.alerts import WARNING, Alert, note
from fowtio.analysis.model import NAME_ELASTODYN, Model, TurbineModel
from fowtio.analysis.turbine.controlled import ControlledTurbine
from fowtio.analysis.turbine.tabulated import TabulatedTurbine
from fowtio.analysis.turbine_point import TurbinePoint
from fowtio.errors import CaseError, ModelError, Problem
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.layouts import PRIMARY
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
from fowtio.study.turbine.linearised.masses import Candidates
from fowtio.study.turbine.linearised.rotor import aerodynamic_loads, free_rotor
from fowtio.study.turbine.linearised.system import (
    LinearisedSystem,
    linearised_system,
    with_shared_damping,
)
from fowtio.study.turbine.linearised.turbine import LinearisedTurbine
from fowtio.study.turbine.structure import KnownTurbine, blade_pitches, tower_alerts
from fowtio_model.turbine.aero.performance import RotorTable, spinning_inertia
from fowtio_model.turbine.control.controller import RotorController
from fowtio_model.turbine.control.fixed_speed import FixedSpeed
from fowtio_model.turbine.control.schedule import RotorSchedule
from fowtio_model.turbine.linearisation.generic_rotor import LinearisedLoads
from fowtio_model.turbine.linearisation.pitch import pitch_actuator
from fowtio_model.turbine.linearisation.rotor import FreeRotor
from fowtio_model.turbine.linearisation.turbine import GENERATOR, yaw_bearing_of
from fowtio_model.turbine.structure.turbine import Drivetrain

INERTIA_RTOL = 0.1  # it changes the frequency of the speed loop by 5 %


class StudyTurbine(NamedTuple):
    """A model with the turbine of its study, where that turbine comes from, and notes on it.

    `systems` has all that was linearised, at each wind speed whose files give a turbine.
    """

    model: Model
    origin: TurbineOrigin
    notes: list[str | Alert]
    systems: tuple[LinearisedSystem, ...]


class _Linearised(NamedTuple):
    """What the linearisation files give; files that the blade model replaces may give nothing."""

    points: dict[LinFiles, TurbinePoint]  # the turbine with rotor speed and pitch held
    rotors: list[FreeRotor]  # the turbine in wind with a free generator, for a closed loop
    loads: dict[LinFiles, LinearisedLoads]  # of the turning rotor, for a generic one
    load_alerts: list[Alert]  # the doubts about these loads
    problems: dict[LinFiles, str]  # why the other files give no turbine
    systems: list[LinearisedSystem]


class _Control(NamedTuple):
    """What sets rotor speed and blade pitch; without a controller, the linearisations do."""

    controller: RotorController | RotorSchedule | None
    table: RotorTable | None  # of the rotor's performance
    closed_loop: bool


def with_turbine(
    model: Model, study: Study, modules: Modules, known: KnownTurbine, files: Sequence[LinFiles]
) -> StudyTurbine:
    """Return a model with the turbine of a study.

    `known` is the turbine's structure, and `files` are the .lin files of each wind speed. The
    operating turbine is either the blade model, with AeroDyn's blades or a generic rotor, or it has
    the matrices of the files. A controller can close the loop with both.
    """
    deck = modules if isinstance(modules, Deck) else None
    model, notes = with_blade_data(model, study, deck, known)
    if study.thrust_table:
        model = replace(model, thrust_table=read_rotor_table(study.thrust_table))
    control = _control(model, study, modules, files)
    has_control = control.controller is not None
    has_table = (control.table or model.thrust_table) is not None
    pitches = blade_pitches(files, known)
    reason = why_matrices(
        model, study, deck, files, pitches, has_control=has_control, has_table=has_table
    )
    by_blades = not reason

    # Even if the blade model replaces the matrices, the files give parts of the turbine.
    replaced = [row for row in files if _is_replaced(row, by_blades)]
    linearised = _linearised(model, study, modules, known, files, control.closed_loop, replaced)
    assembly = _Assembly(study, modules, files, control, linearised, by_blades, notes, pitches)
    model = assembly.with_linearised_parts(model)
    model = assembly.with_wind_loads(model)
    usable = list(linearised.points.values())
    dofs = study_dofs(
        model, study, deck, known, usable, by_blades=by_blades, closed_loop=control.closed_loop
    )
    model = replace(model, dofs=dofs)
    model = assembly.with_turbine_models(model)
    origin = turbine_origin(model, study, reason, assembly.contributions)
    return StudyTurbine(model, origin, assembly.notes, with_shared_damping(linearised.systems))


@dataclass(eq=False)
class _Assembly:
    """The steps from the files that have been read to the turbine of a model.

    Attributes
    ----------
    by_blades : bool
        Whether the operating turbine is the blade model.
    notes, contributions : list
        The steps add their notes, and a phrase for each thing that they take from the .lin files.
    pitches : dict
        The blade pitch of each linearisation in wind [rad]; NaN while it is unknown.
    """

    study: Study
    modules: Modules
    files: Sequence[LinFiles]
    control: _Control
    linearised: _Linearised
    by_blades: bool
    notes: list[str | Alert]
    pitches: dict[LinFiles, float]
    contributions: list[str] = field(default_factory=list)

    @property
    def _deck(self) -> Deck | None:
        return self.modules if isinstance(self.modules, Deck) else None

    def with_linearised_parts(self, model: Model) -> Model:
        """Return the model with the hull modes, yaw bearing and drivetrain that only files give."""
        points = self.linearised.points.values()
        if model.hull is None and self.study.options.hull_modes != 0:
            modes = next((point.base_modes for point in points if point.base_modes), None)
            model = replace(model, base_modes=modes)
            self.notes += substructure_notes(self.files, modes)
            if modes is not None:
                self.contributions.append("the modes of the hull")

        yawing = next((point for point in points if "nacelle_yaw" in point.matrices.dofs), None)
        if yawing is not None and not model.yaw_bearing.stiffness:
            bearing = yaw_bearing_of(yawing.matrices, has_platform_yaw="yaw" not in yawing.locked)
            damping = model.yaw_bearing.damping or bearing.damping
            model = replace(model, yaw_bearing=replace(bearing, damping=damping))
            self.contributions.append(f"the yaw spring of {bearing.stiffness:.3g} N m/rad")

        if self.control.closed_loop and model.equivalent_structure:
            model = replace(model, drivetrain=_drivetrain(self.study, self.linearised.rotors))
        return model

    def with_wind_loads(self, model: Model) -> Model:
        """Return the model with its tower drag and mean wind, and if need be with a generic rotor.

        Beside the matrices of the files, that rotor gives the wind loads of the parked turbine.
        """
        loads, table = self.linearised.loads, self.control.table or model.thrust_table
        if model.aerodynamics is None and not model.equivalent_structure and (loads or table):
            fit = rotor_fit(model, list(loads.values()), table)
            model = replace(model, aerodynamics=fit.aerodynamics)
            self.pitches |= dict(zip(loads, fit.pitches.tolist(), strict=True))
            self.notes += [*fit_alerts(fit, table), *self.linearised.load_alerts]
            if loads:
                self.contributions.append("the loads to which the generic rotor is fitted")

        # The blade model can do without a faulty linearisation, unless it has no other source.
        lacks_pitch = self.control.controller is None and np.isnan([*self.pitches.values()]).any()
        if self.by_blades and self.pitches and (model.aerodynamics is None or lacks_pitch):
            _raise_problems(self.study, self.linearised.problems)

        model = with_tower_drag(model, self.study, self._deck)
        if self._deck is None and model.aerodynamics is not None:
            model, notes = with_mean_wind(model, self.study, self.files)
            self.notes += notes
        return model

    def with_turbine_models(self, model: Model) -> Model:
        """Return the model with its `turbines` and its controller."""
        study, points = self.study, self.linearised.points
        used = self._used_matrices(model)
        in_wind = [point for row, point in used.items() if row.entry.wind_speed > 0]
        # A closed loop has a table of its own for the matrices in wind.
        of_loop = in_wind if self.control.closed_loop else []
        open_loop = [point for point in used.values() if point not in of_loop]
        turbines: tuple[TurbineModel, ...] = _tabulated(model, study, open_loop)

        is_checked = self.by_blades and bool(self.pitches) and not _is_generic(model)
        if self.control.controller is not None:
            model = self._with_controlled_turbine(model, self.control.controller, of_loop)
            turbines += model.turbines
            if is_checked:  # a held turbine makes this check at each wind speed
                self.notes += blade_data_alerts(model, study, self.pitches, points)
        elif self.by_blades and self.pitches:
            turbines += (held_turbine(study, self._deck, self.pitches, points),)
            self.contributions.append("rotor speed and blade pitch")
        elif self._deck is not None and self._deck.aerodynamics and not turbines:
            self.notes.append(why_no_operation(self._deck))
        if is_checked:
            self.contributions.append("a check of the mean wind load")
        return replace(model, turbines=turbines)

    def _used_matrices(self, model: Model) -> dict[LinFiles, TurbinePoint]:
        """Return the linearised turbines that the analysis uses.

        The blade model has no turning rotor in calm air, so it leaves that case to any files that
        lack none of its modes.
        """
        points = self.linearised.points
        used = {
            row: point
            for row, point in points.items()
            if not _is_replaced(row, self.by_blades)
            and (not self.by_blades or has_modes(point, model))
        }
        if used:
            speeds = ", ".join(f"{row.entry.wind_speed:g}" for row in used)
            self.contributions.insert(0, f"the turbine's matrices at {speeds} m/s")

        # The notes of the others would be lost, but only their alerts concern the blade model.
        for row in (row for row in points if row not in used):
            self.notes += [note for note in points[row].notes if isinstance(note, Alert)]
        self.notes += [_unusable(row, problem) for row, problem in self.linearised.problems.items()]
        return used

    def _with_controlled_turbine(
        self,
        model: Model,
        controller: RotorController | RotorSchedule,
        in_wind: Sequence[TurbinePoint],
    ) -> Model:
        """Return the model with a controlled turbine alone, which has any matrices `in_wind`."""
        study = self.study
        # A RotorTable replaces AeroDyn's blades unless the study asks for these.
        wants_blades = _is_generic(model) or study.options.turbine_model == BLADES
        is_scheduled = study.rotor is not None and not self.control.closed_loop
        uses_table = is_scheduled and not (self.by_blades and wants_blades)
        turbine = ControlledTurbine(
            table=self.control.table,
            loads="table" if uses_table else study.options.rotor_loads,
            blade_elements=self.by_blades,
            inflow=dynamic_inflow(study, self._deck),
            control_step=_control_step(self._deck, self.modules.servodyn),
        )
        if in_wind:
            turbine = _with_matrices(model, turbine, in_wind, self.linearised.rotors)

        if isinstance(controller, RotorSchedule):
            model, controller, notes = _scheduled(model, study, self.modules, turbine, controller)
            self.notes += notes
        if isinstance(controller, RotorController):
            controller, notes = _with_actuator(controller, list(self.pitches))
            self.notes += notes
            if notes:
                self.contributions.append("the pitch actuator")
        if study.parts.controller and turbine.table:
            source = turbine.table.source
            self.notes.append(f"the rotor performance table of the controller is {source}")
        self.notes += _inertia_alerts(model, self.linearised.rotors)
        return replace(model, turbines=(turbine,), controller=controller)


def _unusable(files: LinFiles, problem: str) -> str | Alert:
    """Return a note on files that give no turbine; in calm air, they contradict the study."""
    text = f"the blade model is neither fitted to {files.name} nor checked against it: {problem}"
    if files.entry.wind_speed > 0:
        return text
    text = f"The .lin files may describe another turbine than the results, so {text}."
    return files.warning("other_turbine", text, "")


def _is_replaced(files: LinFiles, by_blades: bool) -> bool:
    """Return whether the blade model takes the place of the matrices of some files."""
    return by_blades and (files.entry.wind_speed > 0 or not files.is_turning)


def _is_generic(model: Model) -> bool:
    return model.aerodynamics is not None and model.aerodynamics.is_generic


def _raise_problems(study: Study, problems: Mapping[LinFiles, str]) -> None:
    """Raise CaseError with the reasons why rows of table LINEARISATIONS give no turbine, if any."""
    if problems:
        raise CaseError(
            [Problem(text, study.path, row.entry.line) for row, text in problems.items()]
        )


def _with_matrices(
    model: Model,
    controlled: ControlledTurbine,
    points: Sequence[TurbinePoint],
    rotors: Sequence[FreeRotor],
) -> ControlledTurbine:
    """Return the turbine of a closed loop with the linearisations in wind.

    The rotor is fitted to their thrust and torque, and the turbine has their other loads.
    """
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
    modules: Modules,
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
    deck = modules if isinstance(modules, Deck) else None
    floater = partial(subtracted_parts, deck) if deck else partial(model_parts, model)
    of_study = Candidates(known, floater, hydrodyn=modules.hydrodyn)
    found = _Linearised(points={}, rotors=[], loads={}, load_alerts=[], problems={}, systems=[])
    for lin_files in files:
        candidates, notes = _candidates(lin_files, deck, of_study)
        is_replaced = lin_files in replaced
        turbine = LinearisedTurbine(lin_files, candidates, has_node_inputs, is_replaced)
        try:
            point = turbine.point
            if closed_loop and lin_files.entry.wind_speed > 0:
                with suppress(ValueError) if is_replaced else nullcontext():
                    found.rotors.append(free_rotor(turbine))
        except ValueError as error:
            found.problems[lin_files] = str(error)
            continue
        found.systems.append(linearised_system(turbine, known))
        if lin_files.gives_rotor_loads:
            found.loads[lin_files] = aerodynamic_loads(turbine)
            found.load_alerts.extend(turbine.loads.alerts)
        notes += tower_alerts(lin_files, point.matrices, candidates.turbine, is_replaced)
        # If the study's tower or top masses differ from the linearised ones, they replace them.
        matrices, changed = with_study_structure(
            point.matrices, candidates.turbine.structure, known.structure
        )
        if changed:
            text = f"The study's {', '.join(changed)} replace the values of LinDeck"
            notes.append(note(text, files=[lin_files.name]))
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
        text = f"The linearisation is taken to come from the deck beside it, {path.name}"
        notes.append(note(text, files=[files.name]))
    if path is None:
        return of_study, notes
    made_by = read_deck(path)
    notes += deck_alerts(files, made_by)
    turbine = KnownTurbine(structure=made_by.elastodyn.structure, elastodyn=made_by.elastodyn)
    floater = partial(subtracted_parts, made_by)
    return Candidates(turbine, floater, certain=True, hydrodyn=made_by.hydrodyn), notes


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
                message="The variation of the rotor speed may be wrong, because the closed loop"
                f" uses ElastoDyn's inertia of rotor and generator, {expected:.4g} kg m². The"
                f" linearisation has {inertia:.4g} kg m².",
                remedy="Check GBRatio, GenIner, HubIner and the blades in ElastoDyn's input.",
                files=(rotor.turbine.source,),
            )


def _control_step(deck: Deck | None, servodyn: ServoDyn | None) -> float:
    """Return the interval at which OpenFAST calls the controller library [s]."""
    step = ControlledTurbine.control_step
    if deck is not None:
        step = read_input(deck.path, PRIMARY).positive("DT", step)
    if servodyn is None:
        return step
    servo = read_input(servodyn.path)
    return servo.number("DLL_DT", 0.0) or servo.positive("DT", step)


def _control(model: Model, study: Study, modules: Modules, files: Sequence[LinFiles]) -> _Control:
    """Return the controller or the schedule of a study, with its rotor table."""
    if study.rotor and study.rotor.path and model.equivalent_structure:
        raise ModelError(f"{study.path}: RotorTable needs the structure; {NAME_ELASTODYN}")
    can_fit = not model.equivalent_structure and any(row.gives_rotor_loads for row in files)
    has_blades = can_fit or model.aerodynamics is not None
    deck = modules if isinstance(modules, Deck) else None
    controller, table_path = _controller(study, deck, modules.servodyn, has_blades)
    return _Control(
        controller=controller,
        table=read_rotor_table(table_path) if table_path else None,
        closed_loop=isinstance(controller, RotorController) or study.parts.generic_controller,
    )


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
    OpenFAST's simple variable-speed control, and a controller does not free a fixed speed, unless
    the study frees the generator.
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
    speed = condition.fixed_speed
    if speed and condition.held_pitch is not None and not condition.is_stopped:
        return FixedSpeed.at_pitch(speed, condition.held_pitch), table
    assert servodyn is not None
    controller = deck_controller(servodyn, condition, gear_ratio)
    is_held = condition.state == "fixed speed" and GENERATOR not in (study.dofs or ())
    if speed and is_held and controller.pitch is not None:
        start, time = condition.initial_pitch, deck.duration / 2
        radius = deck.elastodyn.structure.rotor.diameter / 2
        return FixedSpeed.under_control(speed, controller, radius, start, time), table
    return controller, table
