"""Reading the files of a study into a `Model`."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import fields, replace
from typing import Any, NamedTuple

import numpy as np

from fowtio.alerts import WARNING, Alert
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.model import Model, ModelOptions
from fowtio.errors import CaseError, CheckError, Problem
from fowtio.formats.deck.coverage.entries import (
    Entry,
    file_coverage,
    input_coverage,
    joint_coverage,
    omissions,
)
from fowtio.formats.deck.coverage.rules import NO_EFFECT
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.modules import Modules
from fowtio.formats.deck.qtf import (
    NoSecondOrderFile,
    deck_drift,
    deck_sum_forces,
    file_forces,
    stretches_waves,
)
from fowtio.formats.file_log import logged_files
from fowtio.formats.openfast.linearisation import has_pitch_states
from fowtio.formats.recording import Recording, recording
from fowtio.progress import log
from fowtio.study.building.coefficients import coefficient_problems, damping_fields, with_drag
from fowtio.study.building.hull import study_hull, tower_alerts, with_study_tower
from fowtio.study.building.hydrostatics import ballast_counted_once, counted_once
from fowtio.study.building.parts import (
    deck_members,
    given,
    missing_inputs,
    mooring_format,
    study_additional,
    study_hydro,
    study_members,
    study_modules,
    study_mooring,
    study_turbine,
    study_water,
)
from fowtio.study.building.source import Source, source_of, why_no_excitation
from fowtio.study.building.variants import variant_models
from fowtio.study.completeness import still_water_alerts
from fowtio.study.deck_case import deck_load_case, with_deck_rotor
from fowtio.study.points import misplaced_points
from fowtio.study.study_file import Options, Study
from fowtio.study.turbine.lin_files import LinFiles, deck_beside
from fowtio.study.turbine.linearised.comparison import compare
from fowtio.study.turbine.read import with_turbine
from fowtio.study.turbine.structure import KnownTurbine
from fowtio_model.environment.sea import SeaState
from fowtio_model.hydro.drag.surface import SurfaceDrag
from fowtio_model.hydro.member_qtf import DriftMembers
from fowtio_model.hydro.qtf import QTF
from fowtio_model.hydro.strip.drag import drag_members, surface_drag
from fowtio_model.hydro.strip.inertia import drift_members
from fowtio_model.hydro.strip.members import Members
from fowtio_model.mooring.connections import power_cables
from fowtio_model.mooring.network import MooringSystem, assumed_dynamics
from fowtio_model.turbine.aero.aerodynamics import Parked
from fowtio_model.turbine.structure.contributions import additional_contribution
from fowtio_model.turbine.structure.dampers import Damper
from fowtio_model.turbine.structure.turbine import TurbineStructure, YawBearing

_CONTROLLER_INPUTS = ("pcmode", "vscontrl", "vs_", "dll_filename", "dll_infile")
QUASI_STATIC_NOTE = "mooring lines are quasi-static"
_SLOW_FORCES = "difference-frequency wave forces, which drive offset and slow drift"
_FAST_FORCES = "sum-frequency wave forces, which excite tower modes and tendons"


def read_model(study: Study) -> Model:
    """Read all files that a study names; see `fowtio.build` for the errors."""
    study.require_one_floater()
    # The record notes which inputs the readers take, for the input coverage.
    with logged_files() as files, recording() as record:
        model = _read(study)
    points = study.options.extras.points
    if problems := list(misplaced_points(points, model.structure, study.path, study.point_lines)):
        raise CaseError(problems)
    source = source_of(model)
    assert source is not None
    source = replace(source, inputs=_inputs(source, record), log=study.log | files)
    model = replace(model, source=source)
    model = with_coefficients(model, study) if study.parts.coefficients else model
    variant_models(model)  # a wrong row must not wait until the original is solved
    return model


def with_coefficients(model: Model, study: Study) -> Model:
    """Apply the damping and drag of the study's table COEFFICIENTS to a model.

    `model` must have been built from the same study without that table. No file is read again.

    Raises
    ------
    CaseError
        A row names no member, or two rows set the same coefficient.
    """
    source, rows = source_of(model), study.parts.coefficients
    assert source is not None
    if problems := list(coefficient_problems(rows, source.members, study.path)):
        raise CaseError(problems)
    members = with_drag(source.members, rows)
    model = replace(model, source=None, **damping_fields(model, rows))
    if members is not source.members:  # the table sets drag coefficients
        assert source.modules is not None
        surface = _surface_drag(model, study, source.modules, members)
        model = replace(model, drag=drag_members(members, model.density), surface_drag=surface)

    # The source records how the model was read. Its `original` is the model itself, without a
    # source, and includes the coefficients because they are part of the study.
    values = ", ".join(f"{c.name} = {c.value:.4g}" for c in rows if c.value is not None)
    notes = (*source.notes, f"table COEFFICIENTS sets {values}") if values else source.notes
    source = replace(source, study=study, members=members, original=model, notes=notes)
    return replace(model, source=source)


def _inputs(source: Source, record: Recording) -> tuple[Entry, ...]:
    """Return the inputs in the files of a model, each with the use that the model makes of it.

    That use is, for example, "used" or "not modelled". `record` tells which values the readers
    took.
    """
    deck = source.deck
    parts = source.study.parts
    of_study = given(YawSpr=source.original.yaw_bearing.stiffness or None)
    entries: tuple[Entry, ...] = ()
    if deck is not None:
        entries = input_coverage(
            "main", deck.path, record, has_controller=deck.has_controller, of_study=of_study
        )
    else:
        entries = _of_module_files(source.study, record, of_study)
    entries += tuple(e for e in _of_linearised_decks(source, record) if e not in entries)

    if any(
        row.wind_speed and has_pitch_states(row.files[0]) for row in source.study.linearisations
    ):
        entries = tuple(map(_with_linearised_actuator, entries))

    # A controller or a mooring system of the study replaces that of the deck.
    if parts.has_controller or deck is None:
        entries = tuple(_without_controller(entries))
    if parts.controller:
        entries += input_coverage("rosco", parts.controller, record)
    if parts.mooring is None:
        return entries
    mooring_modules = ("map", "moordyn", "feamooring")
    others = [e for e in entries if e.module not in mooring_modules and e.part != "mooring"]
    return (*others, *file_coverage(parts.mooring, mooring_format(parts.mooring), record))


def _of_module_files(
    study: Study, record: Recording, of_study: dict[str, float]
) -> tuple[Entry, ...]:
    """Return the inputs of the modules that a study without a deck names."""
    parts = study.parts
    modules = ("elastodyn", "hydrodyn", "seastate", "subdyn", "servodyn", "aerodyn", "inflowwind")
    files = given(**{module: getattr(parts, module) for module in modules})
    switches = {"Linearize": bool(study.linearisations), "CompMooring": bool(parts.mooring)}
    entries = joint_coverage(files, record, of_study=of_study | switches)

    # The primary file of FAST v7 has further inputs, which EDFile does not stand for.
    named = list(files)
    if parts.hydrodyn:
        named += ["seastate", "fast7_platform"]
    if parts.aerodyn:
        named.append("aerofoil")
    if parts.servodyn:
        named.append("structural_control")
    return tuple(entry for entry in entries if entry.module.startswith(tuple(named)))


def _with_linearised_actuator(entry: Entry) -> Entry:
    if "PitchDOF" not in (entry.name, *entry.of):
        return entry
    return entry._replace(state=NO_EFFECT, effect="The linearisations give the pitch actuator.")


def _without_controller(entries: Sequence[Entry]) -> Iterator[Entry]:
    """Yield the entries of a deck whose controller the study replaces."""
    for entry in entries:
        if entry.module == "servodyn" and entry.name.lower().startswith(_CONTROLLER_INPUTS):
            yield entry._replace(state=NO_EFFECT, effect="The study chooses the controller.")
        elif entry.module != "rosco":
            yield entry


def _of_linearised_decks(source: Source, record: Recording) -> dict[Entry, None]:
    """Return the inputs that fowtio does not model in the decks that made the .lin files.

    Only general inputs and those of the platform are listed, without the minor ones, because the
    floater is subtracted from these files. `record` tells which values the readers took. The inputs
    are the keys of the result, which serves as an ordered set.
    """
    paths = (entry.deck or deck_beside(entry.files[0]) for entry in source.study.linearisations)
    read_decks = dict.fromkeys(path for path in paths if path and path in record.taken)
    omitted = (
        entry for path in read_decks for entry in omissions(input_coverage("main", path, record))
    )
    return dict.fromkeys(e for e in omitted if e.part in ("always", "platform") and not e.minor)


def _read(study: Study) -> Model:
    """Return the model; each part comes from the study if it is named there, else from the deck."""
    log.info("reading the deck" if study.deck else "reading the files")
    files = [LinFiles(entry) for entry in study.linearisations]
    if study.deck is None and (missing := list(missing_inputs(study, files))):
        text = "without a Deck, the study must give the following (see fowtio init --files)"
        raise CaseError([Problem(text, study.path), *missing])
    original_deck = read_deck(study.deck) if study.deck else None
    # The study may change the water. Linearisations still belong to the deck as it was read.
    deck = replace(original_deck, **study_water(study)) if original_deck else None
    modules = deck or study_modules(study)

    hydro = study_hydro(study, modules)
    mooring = study_mooring(study, deck, modules)
    turbine = study_turbine(study, modules, files, hydro)
    model_fields = _of_modules(modules)
    model_fields |= _of_deck(deck) if deck else _of_single_files(study, turbine)
    members = study_members(study, modules)
    model_fields["drag"] = drag_members(members, modules.density)
    # The steps add their notes to these lists. Those on hydrostatics and load cases come first.
    first_notes: list[str | Alert] = []
    notes: list[str | Alert] = []
    model_fields["hull"] = study_hull(study, modules, turbine.structure, notes)
    notes += tower_alerts(modules, model_fields["hull"], turbine.structure.tower)
    try:
        model = _floater(study, turbine, model_fields | {"hydro": hydro, "mooring": mooring})
    except CheckError as error:
        raise CheckError(error.alerts, study.deck or study.path) from None

    model = ballast_counted_once(model, study, modules, first_notes)
    # The file's hydrostatic stiffness is reduced to buoyancy, so that no term is counted twice.
    model = counted_once(model, study, modules, members, first_notes)
    mooring, mooring_notes = with_line_dynamics(mooring, study.options.line_dynamics)
    model = replace(model, mooring=mooring)
    # Compute the cached modal equations of an elastic hull now, so that all load cases and copies
    # of the model share them.
    _ = model.hull_loads
    model, turbine_origin, turbine_notes, systems = with_turbine(
        model, study, original_deck or modules, turbine, files
    )
    notes += (*mooring_notes, *turbine.notes, *turbine_notes)
    model = _with_second_order(model, study, modules, notes)
    model = with_study_tower(model, study, notes)
    cases = _load_cases(study, deck, model, first_notes, waves=hydro.excitation is not None)
    if hydro.excitation is None:
        cause = why_no_excitation(study, modules.hydrodyn)
        first_notes.append(f"no exciting forces, so the water is still: {cause}")
    # The calmest files show the floater best. Their damping may include drag that a study lacks.
    if floaters := [system for system in systems if system.has_floater and not system.has_deck]:
        notes += compare(floaters[0], model).alerts(of_damping=modules.has_drag)
    source = Source(
        study=study,
        deck=original_deck,
        modules=modules,
        members=members,
        original=model,
        load_cases=cases,
        turbine_origin=turbine_origin,
        linearised=systems,
        notes=(*first_notes, *notes),
    )
    return replace(model, source=source)


def _load_cases(
    study: Study, deck: Deck | None, model: Model, notes: list[str | Alert], *, waves: bool
) -> tuple[LoadCase, ...]:
    """Return the load cases of the study, else that of the deck, else still water; add `notes`.

    `waves` says whether the model has wave excitation.
    """
    notes += study.alerts
    if study.cases:
        cases = with_deck_rotor(study.cases, deck) if deck else study.cases
    elif deck is not None:
        case, alerts = deck_load_case(deck, model.can_operate, waves=waves)
        cases = (case,)
        notes += alerts
    else:
        still = SeaState(kind="still")
        cases = (LoadCase(name="still", wind_speed=0.0, turbulence=None, sea=still),)
        notes += still_water_alerts(study.path, study.alerts)
    return cases


def _floater(study: Study, turbine: KnownTurbine, values: dict[str, Any]) -> Model:
    """Return the model of a turbine's structure, with further fields of `Model` in `values`.

    The yaw bearing, additional matrices and DOFs that the study gives replace those in `values`.
    """
    # `given` returns those of its keyword arguments that are not None.
    bearing = given(stiffness=study.parts.yaw_stiffness, damping=study.parts.yaw_damping)
    of_study = given(
        yaw_bearing=replace(values.get("yaw_bearing", YawBearing()), **bearing),
        additional=study_additional(study, values.get("additional")),
        quadratic_damping=study.parts.quadratic_damping,
        quadratic_motion=None if study.parts.quadratic_damping is None else np.eye(6),
        dofs=study.dofs,
    )
    # Without ElastoDyn's file, the structure was identified from the linearisations.
    equivalent = turbine.elastodyn is None
    return model_with(
        turbine.structure, study.options, equivalent_structure=equivalent, **values | of_study
    )


def model_with(structure: TurbineStructure, options: Options, **values: Any) -> Model:
    """Return a model of a structure with the options of a study; `values` are its other fields."""
    return Model(
        platform=structure.platform,
        tower=structure.tower,
        nacelle=structure.nacelle,
        rotor=structure.rotor,
        accelerometer=structure.accelerometer,
        reference_point=structure.reference_point,
        gravity=structure.gravity,
        blade=structure.blade,
        drivetrain=structure.drivetrain,
        options=ModelOptions(**_values(ModelOptions, options)),
        **values,
    )


def _of_modules(modules: Modules) -> dict[str, Any]:
    """Return the optional arguments of `Model` that modules give, such as damping and current."""
    controls = modules.servodyn.controls if modules.servodyn else ()
    values: dict[str, Any] = {
        "dampers": tuple(Damper(**_values(Damper, c)) for c in controls if c.part != "blade"),
        "yaw_bearing": modules.yaw_bearing,
    }
    if hydrodyn := modules.hydrodyn:
        values["quadratic_damping"] = hydrodyn.quadratic_damping
        values["quadratic_motion"] = hydrodyn.quadratic_motion
        added = (hydrodyn.preload, hydrodyn.stiffness, hydrodyn.damping)
        if any(np.any(term) for term in added):
            source = f"{hydrodyn.path.name} (AddF0, AddCLin, AddBLin)"
            values["additional"] = additional_contribution(*added, source)
    if sea := modules.sea:
        values |= {"current": sea.current, "doppler": bool(sea.interaction)}
    if elastodyn := modules.elastodyn:
        values |= {"dofs": elastodyn.dofs, "locked_offset": elastodyn.locked_offset}
    return values


def _of_single_files(study: Study, turbine: KnownTurbine) -> dict[str, Any]:
    """Return the arguments of `Model` that a study without a deck adds to those of its modules."""
    values = given(air_density=study.parts.air_density)
    if elastodyn := turbine.elastodyn:
        azimuth = elastodyn.locked_azimuth or 0.0
        values["standstill"] = Parked(blade_pitch=elastodyn.blade_pitch, azimuth=azimuth)
    return values


def _of_deck(deck: Deck) -> dict[str, Any]:
    """Return the arguments of `Model` that a deck adds to those of its modules."""
    # The position of the rotor at standstill
    azimuth = deck.condition.azimuth or 0.0
    standstill = replace(deck.condition.parked(), azimuth=azimuth, idling=False, rotor_speed=0.0)
    return {
        "standstill": standstill,
        "air_density": deck.air_density,
        "shear": deck.shear,
        "upflow": deck.upflow,
    }


def _values(kind: type[Damper | ModelOptions], source: object) -> dict[str, Any]:
    """Return the attributes of a source that are fields of a dataclass."""
    return {item.name: getattr(source, item.name) for item in fields(kind)}


def with_line_dynamics(
    mooring: MooringSystem | None, choice: str
) -> tuple[MooringSystem | None, list[str | Alert]]:
    """Make the mooring dynamic or quasi-static as `LineDynamics` selects, with a note."""
    if mooring is None:
        return None, []
    source = "the deck"
    dynamics = None if choice == "quasi_static" else mooring.dynamics
    if choice == "dynamic" and dynamics is None:
        dynamics = assumed_dynamics(mooring)
        source = "DNV-OS-E301, the deck has none"
    chosen = replace(mooring, dynamics=dynamics)
    if dynamics is None:
        # Power cables are identified before the dynamic properties of the lines are dropped.
        cables = np.array(mooring.line_names)[power_cables(mooring)]
        chosen = replace(chosen, cable_names=tuple(cables.tolist()))
        return chosen, [QUASI_STATIC_NOTE, *_lost_ropes(mooring)]

    # The note lists the distinct values of each coefficient.
    names = {"drag": "Cd", "axial_drag": "CdAx", "added_mass": "Ca", "axial_added_mass": "CaAx"}
    values = ", ".join(
        f"{symbol} {' and '.join(f'{v:.3g}' for v in np.unique(getattr(dynamics, name)))}"
        for name, symbol in names.items()
    )
    water = "with wave kinematics" if dynamics.in_waves else "in still water (WaterKin)"
    notes: list[str | Alert] = [
        f"mooring lines are dynamic, with inertia and drag: {values} ({source}); {water}"
    ]
    if dynamics.viscoelastic.any():
        notes.append("natural periods use the static stiffness of the viscoelastic ropes")
    return chosen, notes


def _lost_ropes(mooring: MooringSystem) -> Iterator[Alert]:
    """Yield a warning if quasi-static lines replace viscoelastic ropes."""
    if mooring.dynamics is not None and (ropes := mooring.dynamics.viscoelastic).any():
        names = ", ".join(np.array(mooring.line_names)[ropes])
        yield Alert(
            severity=WARNING,
            code="rope_stiffness",
            message=f"The dynamic tension of line {names} is too low, because quasi-static lines"
            " have only the static stiffness of a rope. The error can reach the ratio of dynamic"
            " to static stiffness.",
            remedy="Set LineDynamics to dynamic.",
        )


def _with_second_order(
    model: Model, study: Study, modules: Modules, notes: list[str | Alert]
) -> Model:
    """Return the model with second-order wave forces and surface drag, and add `notes`.

    The forces come from the study's DriftFile, or else from the files of the deck. Published decks
    often lack these files, which gives a warning instead of an error.
    """
    wanted = study.options.wave_drift
    if wanted == "none":
        notes.append("second-order wave forces are omitted (WaveDrift none)")
        return model

    from_files = _read_qtfs(model, study, modules)

    # The members give an estimate of the drift forces, on request or for lack of a file.
    members = None
    if wanted == "members" or from_files.missing_drift_file:
        members = _members_for_drift(model, study, modules)
    drift = from_files.drift  # beside members, it supplies the mean drift
    if wanted == "members" and members is None:
        drift = None
        notes.append("no wave drift forces: the members do not make up the hull")

    if file := from_files.missing_drift_file:
        notes.append(_missing_file_alert(file, _SLOW_FORCES, estimated=members is not None))
    if file := from_files.missing_sum_file:
        notes.append(_missing_file_alert(file, _FAST_FORCES, estimated=False))

    surface = _surface_drag(model, study, modules, study_members(study, modules))
    return replace(
        model,
        drift=drift,
        sum_forces=from_files.sum_forces,
        drift_members=members,
        surface_drag=surface,
    )


class _FileQTFs(NamedTuple):
    """The quadratic transfer functions (QTFs) of the wave forces that were read from files."""

    drift: QTF | None  # at difference frequencies
    sum_forces: QTF | None  # at sum frequencies
    # Each of these names a file that the deck asks for but lacks, and is otherwise empty.
    missing_drift_file: str
    missing_sum_file: str


def _read_qtfs(model: Model, study: Study, modules: Modules) -> _FileQTFs:
    """Read the QTFs of the study's DriftFile, and from the deck those that it does not give."""
    # The readers know the approximations "full", "newman" and "mean", but not "members".
    wanted = study.options.wave_drift
    approximation = "full" if wanted == "members" else wanted

    drift = sum_forces = None
    missing_drift_file = missing_sum_file = ""
    if path := study.drift_file:
        options = study.hydro_options if study.hydro else None
        drift, sum_forces = file_forces(
            path, model.hydro, approximation, options, modules, study.hydro
        )
    else:
        drift, missing_drift_file = _from_file(deck_drift, modules, approximation)
        if wanted == "members" and drift is not None and drift.transfer is not None:
            drift = None  # the members replace a whole QTF, and improve only on mean forces
    if sum_forces is None:
        sum_forces, missing_sum_file = _from_file(deck_sum_forces, modules, approximation)
    return _FileQTFs(drift, sum_forces, missing_drift_file, missing_sum_file)


def _members_for_drift(model: Model, study: Study, modules: Modules) -> DriftMembers | None:
    """Return the members that estimate the drift forces; None if they do not make up the hull."""
    members = drift_members(study_members(study, modules), model.hydro)
    if members is None and study.parts.members:
        # Table DRAG MEMBERS may have only the parts with drag, so the deck's members are tried.
        return drift_members(deck_members(modules), model.hydro)
    return members


def _missing_file_alert(file: str, forces: str, *, estimated: bool) -> Alert:
    """Return the warning that second-order forces are estimated or omitted for lack of a file."""
    how = "estimated from the members of the hull" if estimated else "left out"
    text = f"The {forces}, are {how}, because there is no {file}."
    switch = "SumQTF to 0 in HydroDyn's file" if forces == _FAST_FORCES else "WaveDrift to none"
    remedy = f"Add the file, or set {switch}."
    return Alert(severity=WARNING, code="second_order_file", message=text, remedy=remedy)


def _surface_drag(
    model: Model, study: Study, modules: Modules, members: Members
) -> SurfaceDrag | None:
    """Return the drag between still water and the wave surface, if SurfaceDrag selects it."""
    if has_surface_drag(study.options, modules):
        return surface_drag(members, model.density, model.gravity, model.depth)
    return None


def has_surface_drag(options: Options, modules: Modules | None = None) -> bool:
    """Return whether the options select drag between still water and the wave surface."""
    choice = "no" if options.wave_drift in ("none", "mean") else options.surface_drag
    return choice == "yes" or (
        choice == "deck" and modules is not None and stretches_waves(modules)
    )


def _from_file(
    read: Callable[..., QTF | None], modules: Modules, use: str
) -> tuple[QTF | None, str]:
    """Return the second-order forces of a file, and the name of the file where it is missing."""
    try:
        return read(modules, use), ""
    except NoSecondOrderFile as error:
        return None, f"{error.expected.removeprefix('a ')} ({error.path}, line {error.line})"
