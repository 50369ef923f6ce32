"""A study for the files that a folder contains."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, fields, replace
from math import isnan
from pathlib import Path, PureWindowsPath
from typing import Any

import numpy as np

from fowtio.alerts import WARNING, Alert, first_few
from fowtio.atomic import slug, write_file
from fowtio.errors import FormatError, FowtioError
from fowtio.formats.deck.aerodyn import is_aerodyn, read_aerodyn
from fowtio.formats.deck.coverage.entries import input_coverage, omissions
from fowtio.formats.deck.deck import Deck, read_deck, refuse_modules
from fowtio.formats.deck.fast7_input import read_module
from fowtio.formats.deck.hydrodyn import HYDRODYN, HydroDyn
from fowtio.formats.deck.inflowwind import INFLOWWIND
from fowtio.formats.deck.layouts import ELASTODYN_MAIN
from fowtio.formats.deck.modules import read_hydrodynamics
from fowtio.formats.deck.qtf import asks_for_drift
from fowtio.formats.deck.seastate import SEASTATE
from fowtio.formats.deck.subdyn import SUBDYN
from fowtio.formats.deck.turbine.elastodyn import ELASTODYN, platform_body, read_elastodyn
from fowtio.formats.deck.turbine.servodyn import SERVODYN
from fowtio.formats.format import SeveralBodies
from fowtio.formats.hydro.aqwa_qtf import AQWA_QTF
from fowtio.formats.hydro.read import HYDRO_FORMATS, read_hydro
from fowtio.formats.hydro.wamit import WAMIT_EXCITATION, WAMIT_RADIATION
from fowtio.formats.hydro.wamit_qtf import WAMIT_DRIFT, WAMIT_SECOND_ORDER
from fowtio.formats.mooring.fast7 import FAST7_PLATFORM
from fowtio.formats.mooring.feamooring import FEAMOORING
from fowtio.formats.mooring.map import MAP
from fowtio.formats.mooring.moordyn import MOORDYN
from fowtio.formats.openfast.discon import DISCON
from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.openfast.fast7 import read_records
from fowtio.formats.openfast.input import OPENFAST_INPUT, read_input
from fowtio.formats.openfast.linearisation import has_free_generator
from fowtio.formats.openfast.rotor_table import ROTOR_TABLE
from fowtio.formats.series.read import SERIES_FORMATS
from fowtio.formats.text import read_bytes
from fowtio.study.building.model import read_model
from fowtio.study.building.parts import (
    given,
    is_placeholder,
    missing_inputs,
    mooring_format,
    study_hydro,
    study_modules,
)
from fowtio.study.building.source import source_of
from fowtio.study.estimates import (
    OF_MASS_MATRIX,
    SAME_TABLE,
    Sourced,
    balanced_depth,
    depth_of_moorings,
    platform_of_linearisations,
    reference_of_linearisations,
    table_fit,
)
from fowtio.study.folder import InputFolder, choice_warning, displaces_water, require_one_floater
from fowtio.study.from_deck import (
    TURBULENCE,
    deck_values,
    find_linearisations,
    linearisation_rows,
    sea_columns,
)
from fowtio.study.linearised_floater import linearised_floater
from fowtio.study.parts import Parts
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE, LinearisationEntry, Study, load
from fowtio.study.turbine.lin_files import LinFiles
from fowtio.study.turbine.linearised.comparison import MASS_RTOL
from fowtio.study.turbine.structure import without_masses
from fowtio_model.dynamics.rigid_body import joined
from fowtio_model.hydro.coefficients import HydroCoefficients
from fowtio_model.hydro.evidence import depth_of_run
from fowtio_model.reuse import cached_property

# The names of the mooring modules in the headers of OpenFAST's outputs, the most complete first
_MOORING_MODULES = {MOORDYN: b"MoorDyn", MAP: b"MAP++", FEAMOORING: b"FEAM", FAST7_PLATFORM: b"(v7"}
_SAME_HULL = 0.3  # relative; the added mass at the end of a table can be so far from its limit
_CONSTANTS = {
    "depth": "WtrDpth",
    "density": "WtrDens",
    "gravity": "Gravity",
    "air_density": "AirDens",
}

Records = Callable[[Study, Path], tuple[dict[str, Any], list[str]]]
"""For a study and a folder, it returns the values that add the records there, and notes."""


@dataclass
class _Draft:
    """The study for a folder, while its values are being collected."""

    path: Path
    folder: InputFolder
    entries: tuple[LinearisationEntry, ...]
    files: dict[str, Path | None] = field(default_factory=dict)
    values: dict[str, Sourced] = field(default_factory=dict)

    @cached_property
    def linearisations(self) -> list[LinFiles]:
        return [LinFiles(entry) for entry in self.entries]

    @property
    def can_be_controlled(self) -> bool:
        """Whether a controller can act on the blade model, or on linearised free generators."""
        has_structure = self.files.get("elastodyn") is not None
        return has_structure or self.has_free_generator

    @property
    def has_free_generator(self) -> bool:
        """Whether the generator is free in all linearisations in wind."""
        return all(has_free_generator(e.files[0]) for e in self.entries if e.wind_speed != 0)

    @property
    def is_control_off(self) -> bool:
        """Whether the primary file switches ServoDyn off."""
        primary = self.folder.primary
        return primary is not None and primary.integer("CompServo", 1) == 0

    @property
    def study(self) -> Study:
        """The study with the files and values that have been found so far."""
        values: dict[str, Any] = {key: found.value for key, found in self.values.items()}
        values |= self.files
        parts = {item.name: values[item.name] for item in fields(Parts) if item.name in values}
        return Study(
            path=self.path,
            title=f"Floating turbine from the folder {self.folder.location.resolve().name}",
            hydro=self.files.get("hydro"),
            hydro_options=given(
                volume=values.get("hydro_volume"), length=values.get("hydro_length")
            ),
            hydro_stiffness=values.get("hydro_stiffness", Study.hydro_stiffness),
            parts=Parts(**parts),
            geometry=given(reference_point=values.get("reference_point")),
            linearisations=self.entries,
        )

    def missing(self) -> dict[str, str]:
        """Return a message by name for each input that the study still lacks."""
        problems = missing_inputs(self.study, self.linearisations)
        return {problem.text.split()[0]: problem.text for problem in problems}

    def coefficients(self) -> HydroCoefficients | None:
        """Return the hydrodynamic coefficients; None if they cannot be read yet."""
        with suppress(FormatError):
            if self.files.get("hydro") or self.files["hydrodyn"]:
                return study_hydro(self.study, study_modules(self.study))
        return None


def write_files_study(
    location: str | Path, folder: str | Path, records: Records | None = None
) -> tuple[Path, list[str | Alert]]:
    """Write a study into a folder for the files in `location`; return it with notes and warnings.

    Files are recognised by their content and are not copied. If they make a whole deck, the study
    names that. Otherwise it names the single files, and values that no file gives are written as
    UNKNOWN. `records` adds the load cases and references of time series.

    Raises
    ------
    FowtioError
        The study exists, no file is of use, or the files are those of several floaters.
    """
    location, path = Path(location), Path(folder) / "study.fowt"
    if path.exists():
        raise FowtioError(f"{path} exists; name another folder")
    entries, linearisation_notes = find_linearisations(location, unknown=True)
    files = InputFolder(location)
    # The last file of a run is the one that an interruption cuts short.
    entries = tuple(entry for entry in entries if files.readable(entry.files[-1:], read_records))
    draft = _Draft(path, files, entries)
    notes = draft.folder.notes
    if primary := draft.folder.primary:
        refuse_modules(primary)
    _choose_hull(draft)
    _choose_turbine(draft)
    _omit_unusable(draft)
    _choose_mooring(draft)
    if not (entries or any(draft.files.values())):
        expected = "a folder with linearisation (.lin), mooring or coefficient files"
        reasons = " ".join(note.message for note in notes if isinstance(note, Alert))
        raise FormatError(location, None, expected, "none", reasons)
    entries = draft.entries
    notes += [*_unused_drift_files(draft), *_moved_excitation(draft), *linearisation_notes]

    needed: dict[str, str] = {}
    remarks = ""
    if deck := _whole_deck(draft):
        speeds = [entry.wind_speed for entry in entries if entry.wind_speed > 0]
        values, deck_notes, remarks = deck_values(deck, path.parent, entries, speeds)
        notes += [f"{deck.path} is a whole deck, so the study names it", *deck_notes]
    else:
        notes += draft.folder.choices
        notes += _add_values(draft)
        needed = draft.missing()
        notes += _omissions(draft)
        values = _single_file_values(draft, needed)
    remarks += "".join(f"! {' '.join(str(n).split())}\n" for n in notes if isinstance(n, Alert))
    write_file(path, _study_text(draft, values, needed) + remarks)

    series = draft.folder.paths(*SERIES_FORMATS)
    if series and records and is_complete(path):
        try:
            of_records, record_notes = records(load(path), location)
        except FowtioError as error:
            notes.append(f"the records are not added: {error}")
        else:
            cases = {row["name"].lower(): row for row in (*values["cases"], *of_records["cases"])}
            values |= of_records | {"cases": list(cases.values())}
            write_file(path, _study_text(draft, values, needed) + remarks)
            notes += record_notes
    elif series:
        notes.append(
            f"to compare the complete study with the records: fowtio validate {path} {location}"
        )
    return path, list(dict.fromkeys([*notes, *needed.values()]))


def is_complete(study: Path) -> bool:
    """Return whether a study file has no value UNKNOWN."""
    return "UNKNOWN " not in study.read_text("utf-8")


# --- the choice of files --------------------------------------------------------------------------


def _choose_hull(draft: _Draft) -> None:
    """Choose the files of the hydrodynamics and the sea."""
    folder, files = draft.folder, draft.files
    candidates = folder.paths(HYDRODYN, FAST7_PLATFORM)
    modules: dict[Path, HydroDyn] = {}
    for candidate in candidates:
        with suppress(FormatError):  # the choice below reports it
            modules[candidate], _ = read_hydrodynamics(candidate)
    supports = {path: module for path, module in modules.items() if not displaces_water(module)}
    if folder.primary is None:
        require_one_floater([module for p, module in modules.items() if not folder.is_old(p)])
    candidates = [path for path in candidates if path not in supports]
    path = files["hydrodyn"] = folder.module_file("HydroDynFile", candidates, read_hydrodynamics)
    hydrodyn, sea = read_hydrodynamics(path) if path else (None, None)

    if sea is None:
        of_other_decks = {file.resolve() for file in folder.named_by_any("SeaStFile")}
        seas = [file for file in folder.paths(SEASTATE) if file.resolve() not in of_other_decks]
        files["seastate"] = folder.module_file("SeaStFile", seas, SEASTATE.read)
    if hydrodyn is None or hydrodyn.lacks_coefficients:
        zeros = {file.coefficients.resolve() for h in supports.values() for file in h.files}
        sets = folder.paths(WAMIT_RADIATION, *HYDRO_FORMATS)
        sets = [file for file in sets if file.with_suffix("").resolve() not in zeros]
        _choose_coefficients(draft, sets, hydrodyn)


def _choose_mooring(draft: _Draft) -> None:
    """Choose the mooring file: one of the module that was run, and with the linearised lines."""
    folder = draft.folder

    def evidence(file: Path) -> tuple[bool, ...]:
        kind = folder.formats[file]
        has_rivals = len(folder.paths(kind)) > 1
        is_linearised = has_rivals and _reproduces_floater(draft, file)
        return *folder.was_linked(_MOORING_MODULES[kind]), is_linearised

    candidates = folder.paths(*_MOORING_MODULES)
    draft.files["mooring"] = folder.module_file(
        "MooringFile", candidates, lambda file: mooring_format(file).read(file), evidence
    )


def _reproduces_floater(draft: _Draft, mooring: Path) -> bool:
    """Return whether a study with a mooring file would agree with a linearised floater."""
    if not any(row.has_mooring_module for row in draft.linearisations):
        return False
    trial = replace(draft, files=draft.files | {"mooring": mooring}, values={})
    trial.linearisations = draft.linearisations
    try:
        _add_values(trial)
        source = source_of(read_model(trial.study))
    except FowtioError:
        return False
    assert source is not None
    return not any(isinstance(n, Alert) and n.kind == "other_floater" for n in source.notes)


def _choose_coefficients(draft: _Draft, candidates: list[Path], hydrodyn: HydroDyn | None) -> None:
    """Choose the hydrodynamic coefficients, for lack of HydroDyn's file or of its PotFile."""
    folder = draft.folder
    stem = hydrodyn.coefficients if hydrodyn else None

    def has_its_name(file: Path) -> bool:
        return stem is not None and file.stem.lower() == stem.name.lower()

    def read(file: Path) -> None:
        with suppress(SeveralBodies):
            read_hydro(file)

    def evidence(file: Path) -> tuple[bool, ...]:
        fit = table_fit(draft.linearisations, file)
        misfit = fit.misfit if fit else np.inf
        return has_its_name(file), misfit < SAME_TABLE, misfit < _SAME_HULL

    path = folder.best("HydroFile", candidates, read, evidence)
    if path is None:
        return
    if folder.formats[path] is WAMIT_RADIATION:
        draft.files["potential" if hydrodyn else "hydro"] = path.with_suffix("")
    else:
        draft.files["hydro"] = path
    if hydrodyn and not has_its_name(path):
        text = f"PotFile in {hydrodyn.path} names {stem}, which does not exist"
        text += f"; {path} takes its place."
        folder.notes.append(choice_warning(text, "Check that it describes the same hull."))


def _choose_turbine(draft: _Draft) -> None:
    """Choose the files of structure, blades, controller and rotor table."""
    folder, files = draft.folder, draft.files

    def choose(name: str, candidates: list[Path], read: Callable[[Path], Any]) -> Path | None:
        # The decks that linearise a turbine alone differ only in their operating points.
        return folder.module_file(name, folder.named_by_any(name)[:1] or candidates, read)

    elastodyn = files["elastodyn"] = folder.module_file(
        "EDFile", _elastodyn_files(draft), read_elastodyn
    )
    blades = [file for file in folder.paths(OPENFAST_INPUT) if is_aerodyn(read_input(file))]
    servodyn = None
    if elastodyn is not None:
        files["aerodyn"] = choose("AeroFile", blades, lambda file: read_aerodyn(file, elastodyn))
        files["servodyn"] = servodyn = choose("ServoFile", folder.paths(SERVODYN), SERVODYN.read)
        files["subdyn"] = folder.module_file("SubFile", _frames(draft), SUBDYN.read)
    elif unused := [*blades, *folder.paths(SUBDYN, SERVODYN)]:
        text = f"Without ElastoDyn's files, the study cannot use {first_few(map(str, unused))}."
        folder.notes.append(choice_warning(text, "Add them, and repeat the command."))

    in_wind = any(entry.wind_speed != 0 for entry in draft.entries)
    if files.get("aerodyn") and not in_wind:  # linearisations have a shear of their own
        files["inflowwind"] = choose("InflowFile", folder.paths(INFLOWWIND), INFLOWWIND.read)
    has_rotor = in_wind or files.get("aerodyn")
    can_operate = draft.can_be_controlled and (has_rotor or elastodyn)
    controllers = _controller_files(draft, servodyn) if can_operate else []
    if not (has_rotor and elastodyn):  # without blades, the closed loop needs a rotor table
        lacking = [path for path in controllers if not _has_rotor_table(path)]
        controllers = [path for path in controllers if path not in lacking]
        folder.notes += [f"{path} is not used, for lack of its rotor table" for path in lacking]
    if controllers or (has_rotor and draft.can_be_controlled):
        files["controller"] = folder.best("ControllerFile", controllers, DISCON.read)
    if in_wind and not (files.get("aerodyn") or files.get("controller")):
        tables = folder.paths(ROTOR_TABLE)
        files["thrust_table"] = folder.best("ThrustTable", tables, ROTOR_TABLE.read)


def _controller_files(draft: _Draft, servodyn: Path | None) -> list[Path]:
    """Return the candidates for ROSCO's input file: the one that ServoDyn names, or else all.

    ServoDyn names it even in a deck for linearisation, whose switches call no library. The search
    finds the file by its name if it has been moved.
    """
    folder = draft.folder
    found = folder.paths(DISCON)
    # Without ElastoDyn's file the study has no ServoFile, but the folder may have one.
    servo_files = [servodyn] if servodyn else folder.named_by_any("ServoFile")[:1]
    servo_files = servo_files or folder.paths(SERVODYN)
    servos = folder.readable(servo_files, SERVODYN.read).values()
    if draft.is_control_off or any(servo.names_baseline for servo in servos if servodyn):
        return []

    named = []
    for servo in servos:
        written = read_input(servo.path).text("DLL_InFile", "")
        path = servo.controller_input
        if path is not None and DISCON.recognises(path, read_bytes(path)):
            named.append(path)
        else:
            name = PureWindowsPath(written).name.lower()
            named += [path for path in found if path.name.lower() == name]
    return list(dict.fromkeys(named)) or found


def _has_rotor_table(controller: Path) -> bool:
    """Return whether the rotor table of ROSCO's input file exists, or that file is faulty."""
    try:
        return DISCON.read(controller).performance_file is not None
    except FormatError:  # the choice reports it
        return True


def _omit_unusable(draft: _Draft) -> None:
    """Omit linearisations that lack the wind loads or the masses, if no other file gives these.

    If nothing else gives a turbine, they remain, so that the study says what they lack.
    """
    rows, files = draft.linearisations, draft.files

    def omit(unusable: list[LinFiles], reason: str, remedy: str) -> None:
        if unusable and (files["elastodyn"] or len(unusable) < len(rows)):
            rows[:] = [row for row in rows if row not in unusable]
            text = f"The study omits {first_few(row.name for row in unusable)}: {reason}."
            draft.folder.notes.append(choice_warning(text, remedy))

    controller = files.get("controller")
    has_table = files["elastodyn"] and controller and _has_rotor_table(controller)
    if not (files.get("aerodyn") or has_table):
        remedy = "For the wind loads, add AeroDyn's files, or linearise with both motions free."
        omit([row for row in rows if row.lacks_wind_loads], "surge or pitch is locked", remedy)
    if not (files["elastodyn"] or any(row.entry.deck for row in rows)):
        remedy = "Add ElastoDyn's files, or linearise with LinInputs 2 and six platform motions."
        omit(without_masses(rows), "no file gives their mass matrix", remedy)

    if len(rows) < len(draft.entries) and all(row.entry.wind_speed == 0 for row in rows):
        for name in ("controller", "thrust_table"):
            if unused := files.pop(name, None):
                draft.folder.notes.append(f"{unused} is not used, for lack of wind loads")
    draft.entries = tuple(row.entry for row in rows)


def _elastodyn_files(draft: _Draft) -> list[Path]:
    """Return the candidates for ElastoDyn's file: those with a platform, if there are any."""
    folder = draft.folder
    named = folder.named_by_any("EDFile")
    paths = {path.resolve(): path for path in (*named, *folder.paths(ELASTODYN))}.values()
    platforms = {}
    for path in paths:
        with suppress(FormatError):  # the choice reports it
            platforms[path] = platform_body(read_module(path, ELASTODYN_MAIN))
    heaviest = max((platform.mass for platform in platforms.values()), default=0.0)
    heavy = [p for p in paths if p not in platforms or platforms[p].mass >= 0.01 * heaviest]
    # A deck without a floater may stand on any mass, so a file of its own comes first.
    of_decks = {path.resolve() for path in named}
    return [path for path in heavy if path.resolve() not in of_decks] or heavy[:1]


def _frames(draft: _Draft) -> list[Path]:
    """Return SubDyn's files, but for those that ElastoDyn's platform evidently includes."""
    folder = draft.folder
    paths = folder.paths(SUBDYN)
    hydro = draft.coefficients() if paths and folder.primary is None else None
    if hydro is None or not hydro.volume:
        return paths
    elastodyn = study_modules(draft.study).elastodyn
    assert elastodyn is not None
    reserve = hydro.density * hydro.volume - elastodyn.structure.platform.mass
    frames = folder.readable(paths, SUBDYN.read)
    too_heavy = [path for path, subdyn in frames.items() if subdyn.body.mass > reserve]
    folder.notes += [f"{path} is not used, because the floater would sink" for path in too_heavy]
    return [path for path in frames if path not in too_heavy]


def _whole_deck(draft: _Draft) -> Deck | None:
    """Return the deck of the primary file, unless the single files give the study more."""
    files, primary = draft.files, draft.folder.primary
    if primary is None:
        return None
    try:
        deck = read_deck(primary.path)
    except FormatError as error:
        draft.folder.notes.append(
            f"the study names single files, as the deck is not whole: {error}"
        )
        return None
    calls_library = deck.servodyn and "library" in deck.servodyn.controller
    # Linearisations give the turbine, but only a deck has the controllers that need no file.
    only_deck_controls = (
        deck.has_controller and draft.has_free_generator and not files.get("controller")
    )
    single_files_add = {
        "coefficients": deck.hydrodyn and deck.hydrodyn.lacks_coefficients,
        "blades": files.get("aerodyn") and deck.blade_error,
        "ServoDyn": files.get("servodyn") and not deck.servodyn,
        "controller": files.get("controller") and calls_library and not deck.can_operate,
        "linearisations": draft.entries and not only_deck_controls,
    }
    return None if any(single_files_add.values()) else deck


def _unused_drift_files(draft: _Draft) -> Iterator[Alert]:
    """Yield a warning on second-order forces that no switch of HydroDyn decides on."""
    folder = draft.folder
    paths = folder.paths(WAMIT_SECOND_ORDER, AQWA_QTF, WAMIT_DRIFT)
    is_linearised = folder.primary and folder.primary.flag("Linearize", False)
    is_decided = False
    if draft.files["hydrodyn"] and not draft.files.get("hydro"):
        hydrodyn, _ = read_hydrodynamics(draft.files["hydrodyn"])
        is_decided = asks_for_drift(hydrodyn) or not is_linearised
    if paths and not is_decided and not folder.is_old(paths[0]):
        text = f"Nothing shows whether the second-order wave forces of {paths[0]} are meant to act"
        text += ", because a deck for linearisation cannot have them." if is_linearised else "."
        remedy = "The study leaves them out; to include slow drift, name the file as DriftFile."
        yield choice_warning(text, remedy)


def _moved_excitation(draft: _Draft) -> Iterator[Alert]:
    """Yield a warning on exciting forces that have been separated from their WAMIT files."""
    folder = draft.folder
    stems = {path.with_suffix("") for path in folder.paths(WAMIT_RADIATION)}
    forces = [path for path in folder.paths(WAMIT_EXCITATION) if not folder.is_old(path)]
    for stem in sorted(stems - {path.with_suffix("") for path in forces}):
        for path in forces:
            if path.stem == stem.name and path.with_suffix("") not in stems:
                text = f"{stem}.1 has no exciting forces, because {path} is in another folder."
                yield choice_warning(text, "Put them together, and repeat the command.")


def _omissions(draft: _Draft) -> Iterator[str | Alert]:
    """Yield a note or a warning on each part that a study of single files lacks."""
    folder, modules = draft.folder, study_modules(draft.study)
    if not modules.has_drag:
        yield "the platform has no drag yet; give table DRAG MEMBERS or AddBQuad"
    in_wind = any(entry.wind_speed for entry in draft.entries)
    if in_wind and draft.files["elastodyn"] and not draft.files.get("aerodyn"):
        yield (
            "the rotor is generic, for lack of AeroDyn's file; in wind, yaw, torsion and side-side"
            " loads can then be 30 % off, and other results 10 %"
        )
    if not draft.can_be_controlled and (controllers := folder.paths(DISCON)):
        yield (
            f"{controllers[0]} is not used, because a closed loop needs ElastoDyn's file or"
            " linearisations with a free generator"
        )
    elif draft.is_control_off and (controllers := folder.paths(DISCON)):
        yield f"{controllers[0]} is not used, because the primary file has CompServo 0"
    elif modules.servodyn and modules.servodyn.names_baseline:
        text = (
            f"The study lacks the controller of {modules.servodyn.path}, which needs a whole deck."
        )
        yield choice_warning(text, "Complete the deck, or name a DISCON.IN as ControllerFile.")
    elif "controller" in draft.files and draft.files["controller"] is None:
        yield "the study has no controller; to close the loop, name a DISCON.IN as ControllerFile"
    if modules.sea and not (modules.sea.density or "density" in draft.values):
        yield Alert(
            severity=WARNING,
            code="constants",
            message=f"{modules.sea.input.path} leaves the water density to a primary file that is"
            f" missing, so the study assumes {modules.density:g} kg/m³.",
            remedy="If they are not the usual ones, give WtrDens, AirDens and Gravity.",
        )
    if primary := folder.primary:
        lacking = omissions(input_coverage("main", primary.path))
        names = [e.name for e in lacking if (e.module, e.part, e.code) == ("main", "always", "")]
        if names:
            text = f"The study does not follow {', '.join(names)} of {primary.path}."
            yield choice_warning(
                text, f"For the effects, run fowtio check {primary.path} --inputs."
            )


# --- values that the chosen files leave open ------------------------------------------------------


def _add_values(draft: _Draft) -> list[str | Alert]:
    """Add the constants of the primary file and all values that the files imply; return notes."""
    folder = draft.folder
    modules = study_modules(draft.study)
    for primary in [folder.primary] if folder.primary else folder.primaries[:1]:
        for key, name in _CONSTANTS.items():
            is_in_sea = getattr(modules.sea, key, None)  # that file prevails, as in OpenFAST
            applies = key in ("gravity", "air_density") or primary.integer("CompHydro", 0)
            if applies and not is_in_sea and (value := primary.number(name, 0.0)) > 0:
                draft.values[key] = Sourced(value, f"{name} in {primary.path.name}")
    mooring = draft.files["mooring"]
    if "WtrDpth" in draft.missing() and mooring and (depth := depth_of_moorings(mooring)):
        draft.values["depth"] = depth

    _add_scale_of_tables(draft)

    if not draft.files.get("elastodyn"):
        point = reference_of_linearisations(draft.linearisations, modules.hydrodyn)
        draft.values |= {"reference_point": point} if point else {}
    if platform := _platform(draft):
        for name in ("mass", "centre", "inertia"):
            rounded = _significant(getattr(platform.value, name))
            draft.values[f"platform_{name}"] = Sourced(rounded, platform.source)

    adjusts_mass = platform is not None and platform.source.startswith(OF_MASS_MATRIX)
    values, notes = linearised_floater(draft.study, draft.linearisations, adjusts_mass=adjusts_mass)
    draft.values |= values
    # A panel code's volume and depth need not be those of the deck, so the linearised ones prevail.
    _add_values_of_listing(draft)
    if list(draft.missing()) == ["WtrDpth"]:
        notes += _add_estimated_depth(draft)
    names = {item.key: item.name for item in STUDY_FILE.items().values()}
    return notes + [f"{names[key]}: from {found.source}" for key, found in draft.values.items()]


def _add_scale_of_tables(draft: _Draft) -> None:
    """Add the length scale and the water density with which WAMIT's tables were linearised."""
    modules = study_modules(draft.study)
    path = draft.files.get("hydro") or (modules.hydrodyn and modules.hydrodyn.coefficients)
    fit = table_fit(draft.linearisations, path) if path else None
    if fit is None or fit.misfit > SAME_TABLE:
        return
    if fit.length != 1 and draft.files.get("hydro"):
        draft.values["hydro_length"] = Sourced(fit.length, fit.source)
    is_stated = "density" in draft.values or (modules.sea and modules.sea.density)
    if not is_stated and fit.density != modules.density:
        draft.values["density"] = Sourced(fit.density, fit.source)


def _add_values_of_listing(draft: _Draft) -> None:
    """Add volume and depth from another output of the run of WAMIT's tables, such as .out."""
    if (stem := draft.files.get("hydro")) is None:
        return
    listings = [path for path in draft.folder.paths(*HYDRO_FORMATS) if path.with_suffix("") == stem]
    for path in listings:
        with suppress(FormatError):
            listed, missing = read_hydro(path), draft.missing()
            if "HydroVolume" in missing and listed.volume:
                draft.values["hydro_volume"] = Sourced((float(listed.volume),), path.name)
            if "WtrDpth" in missing and np.isfinite(listed.depth):
                draft.values["depth"] = Sourced(float(listed.depth), path.name)


def _platform(draft: _Draft) -> Sourced | None:
    """Return the platform that the study must state; None if EDFile gives it, or nothing does.

    It is that of an ElastoDyn file without its tower and blades, or that of the .lin files. These
    also include the ballast that ElastoDyn's platform lacks if HydroDyn's file is absent.
    """
    folder, hydro, modules = draft.folder, draft.coefficients(), study_modules(draft.study)
    stated = None
    if "PtfmMass" not in draft.missing():
        assert modules.elastodyn is not None
        mass = modules.elastodyn.structure.platform.mass
    else:
        named = folder.primary and folder.named(folder.primary, "EDFile")
        for path in [named] if named else _elastodyn_files(draft)[:1]:
            with suppress(FormatError):  # the choice of EDFile has reported it
                platform = platform_body(read_module(path, ELASTODYN_MAIN))
                if not is_placeholder(platform, hydro.volume if hydro else None):
                    masses = modules.platform_masses
                    source = f"{path.name} with HydroDyn's masses" if masses else path.name
                    stated = Sourced(joined([platform, *masses]), source)
        mass = stated.value.mass if stated else 0.0
    if mass and modules.hydrodyn:
        return stated

    rows = [row for row in draft.linearisations if row.has_mooring_module or not mass]
    point = modules.elastodyn.structure.reference_point if modules.elastodyn else np.zeros(3)
    if any(row.inputs.body_position is not None for row in rows):  # ElastoDyn's may be another
        linearised_point = reference_of_linearisations(rows, modules.hydrodyn)
        point = linearised_point.value if linearised_point else np.zeros(3)
    linearised = platform_of_linearisations(rows, hydro, point, modules.gravity)
    if linearised is None or linearised.value.mass < (1 + MASS_RTOL) * mass:
        return stated
    lack = f", because ElastoDyn's {mass / 1e3:.0f} t seem to lack the ballast" if mass else ""
    return Sourced(linearised.value, linearised.source + lack)


def _significant(values: Any) -> Any:
    """Round a number or an array to seven digits of its largest magnitude."""
    return np.round(values, 6 - int(np.log10(np.abs(values).max() + 1))) + 0.0


def _add_estimated_depth(draft: _Draft) -> list[str]:
    """Add the water depth if coefficients and balance agree on it; otherwise return a note."""
    coefficients, mooring = draft.coefficients(), draft.files["mooring"]
    of_waves = depth_of_run(coefficients) if coefficients else None
    if of_waves is None or mooring is None:
        return []
    study = draft.study
    calm = tuple(entry for entry in draft.entries if entry.wind_speed == 0) or draft.entries
    trial = replace(study, parts=replace(study.parts, depth=of_waves), linearisations=calm)
    depth = None
    with suppress(FowtioError):
        depth = balanced_depth(read_model(trial), mooring)
    if depth is None:
        return [f"the excitation in long waves suggests a depth of about {of_waves:.0f} m"]
    source = (
        "the balance of weight, buoyancy and moorings, because no file states it; the excitation"
        f" in long waves gives {of_waves:.0f} m"
    )
    draft.values["depth"] = Sourced(float(f"{depth:.4g}"), source)
    return []


# --- the text of the study ------------------------------------------------------------------------


def _single_file_values(draft: _Draft, needed: Collection[str]) -> dict[str, Any]:
    """Return the inputs of a study of single files, with a load case for each linearisation."""
    folder, entries = draft.path.parent, draft.entries
    # These inputs are written as DEFAULT unless a value was found, for the user to fill in.
    optional = ["AddCLin", "AddBLin", "AddBQuad"]
    if "HydroFile" in needed:
        optional += ["WtrDpth", "HydroVolume"]
    if "controller" in draft.files:  # it was looked for
        optional.append("ControllerFile")
    keys = {item.name: item.key for item in STUDY_FILE.items().values()}
    values: dict[str, Any] = {keys[name]: None for name in (*needed, *optional) if name in keys}
    modules = study_modules(draft.study)
    if not modules.has_drag:
        values["members"] = []
    values |= {key: found.value for key, found in draft.values.items()}
    values |= {key: relative_path(path, folder) for key, path in draft.files.items() if path}
    values["linearisations"] = linearisation_rows(entries, folder)

    hydro = draft.coefficients()
    sea, noise_band, notes = sea_columns(modules, waves=not hydro or hydro.excitation is not None)
    draft.folder.notes += notes
    # Without linearisations, there is one load case in calm air.
    winds = [(_name(entry), entry.wind_speed) for entry in entries] or [("0", 0.0)]
    values["cases"] = [
        {"name": f"wind_{name}", "wind_speed": speed, **sea}
        | {"turbulence": TURBULENCE if speed else None}
        for name, speed in winds
    ]
    return values | noise_band


def _study_text(draft: _Draft, values: Mapping[str, Any], needed: Collection[str]) -> str:
    """Return the text of a study, in which the inputs that are named in `needed` are UNKNOWN."""
    text = text_by_schema(STUDY_FILE, draft.study.title, values)
    if name := re.search(r"\S*[\udc80-\udcff]\S*", text):  # bytes of a name in another encoding
        raise FowtioError(f"a study cannot name {name[0]!a}, which is not UTF-8. Rename it.")
    keys = {item.name: item.key for item in STUDY_FILE.items().values()}

    # The source of a value follows its description, in a line `value  Name  - description`.
    sources = {name: draft.values[key].source for name, key in keys.items() if key in draft.values}
    if sources:
        line = rf"(?m)^.* ({'|'.join(sources)}) +- .*"
        text = re.sub(line, lambda match: f"{match[0]}; from {sources[match[1]]}", text)
    # UNKNOWN replaces a wind speed of NaN, at the start of a row or after a load case's name.
    text = re.sub(r"(?m)^((?:wind_\S+ +)?)nan {1,5}", r"\1UNKNOWN ", text)
    # It also replaces DEFAULT in the lines `"DEFAULT"  Name  - ...` of the needed inputs.
    return re.sub(rf'"DEFAULT"(?= +({"|".join(needed)}) +-)', "UNKNOWN  ", text)


def _name(entry: LinearisationEntry) -> str:
    """Return the wind speed for the name of a load case, or the file's name if it is unknown."""
    return slug(entry.files[0].stem if isnan(entry.wind_speed) else f"{entry.wind_speed:g}")
