"""A study without a deck, for the files that a folder contains."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, fields, replace
from math import isnan
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import first_few
from fowtio.atomic import slug, write_file
from fowtio.errors import FormatError, FowtioError
from fowtio.formats.deck.aerodyn import is_aerodyn, read_aerodyn
from fowtio.formats.deck.deck import OPENFAST_DECK, read_deck
from fowtio.formats.deck.turbine.elastodyn import read_elastodyn
from fowtio.formats.deck.turbine.servodyn import SERVODYN
from fowtio.formats.format import Format
from fowtio.formats.hydro.read import HYDRO_FORMATS, hydro_options
from fowtio.formats.hydro.wamit import WAMIT_RADIATION
from fowtio.formats.openfast.discon import DISCON
from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.openfast.input import OPENFAST_INPUT, read_input
from fowtio.formats.openfast.linearisation import has_free_generator
from fowtio.formats.openfast.rotor_table import ROTOR_TABLE
from fowtio.formats.registry import recognise
from fowtio.formats.series.read import SERIES_FORMATS
from fowtio.study.building.model import build
from fowtio.study.building.parts import MOORINGS, missing_inputs, study_hydro
from fowtio.study.folder_values import (
    FolderFiles,
    Sourced,
    balanced_depth,
    coefficient_values,
    hydrodyn_values,
    platform_of_inputs,
    platform_of_linearisations,
    water_values,
)
from fowtio.study.from_deck import TURBULENCE, find_linearisations, linearisation_rows, paths_below
from fowtio.study.parts import Parts
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE, LinearisationEntry, Study, load
from fowtio.study.turbine.lin_files import LinFiles
from model.hydro.coefficients import HydroCoefficients
from model.hydro.evidence import depth_of_run
from model.reuse import cached_property

_SEA = {"spectrum": "jonswap", "significant_height": 2.0, "peak_period": 8.0, "heading": 0.0}


Records = Callable[[Study, Path], tuple[dict[str, Any], list[str]]]
"""For a study and a folder, it returns the values that add the records there, and notes."""


@dataclass
class _Draft:
    """The study for a folder, while its values are being collected."""

    path: Path
    title: str
    entries: tuple[LinearisationEntry, ...]
    notes: list[str]
    files: dict[str, Path | None] = field(default_factory=dict)
    values: dict[str, Sourced] = field(default_factory=dict)

    @cached_property
    def linearisations(self) -> list[LinFiles]:
        return [LinFiles(entry) for entry in self.entries]

    @property
    def study(self) -> Study:
        """The study with the files and values that have been found so far."""
        values = {key: found.value for key, found in self.values.items() if key != "members"}
        values |= self.files
        parts = {item.name: values[item.name] for item in fields(Parts) if item.name in values}
        options = {k.removeprefix("hydro_"): v for k, v in values.items() if k.startswith("hydro_")}
        return Study(
            path=self.path,
            title=self.title,
            hydro=self.files.get("hydro"),
            hydro_options=options,
            parts=Parts(**parts),
            linearisations=self.entries,
        )

    def missing(self) -> dict[str, str]:
        """Return a message by name for each input that the study still lacks."""
        study = self.study
        stiffness = study.parts.stiffness
        if stiffness is not None and not stiffness[0, 0]:  # a yaw spring is no mooring
            study = replace(study, parts=replace(study.parts, stiffness=None))
        problems = missing_inputs(study, self.linearisations)
        return {problem.text.split()[0]: problem.text for problem in problems}

    def coefficients(self) -> HydroCoefficients | None:
        """Return the hydrodynamic coefficients; None if they cannot be read yet."""
        with suppress(FormatError):
            if self.files.get("hydro"):
                return study_hydro(self.study, None)
        return None


def write_files_study(
    location: str | Path, folder: str | Path, records: Records | None = None
) -> tuple[Path, list[str]]:
    """Write a study into a folder for the files in `location`; return it with notes.

    Files are recognised by their content and are not copied. The study names the source of each
    value, and values that no file gives are written as UNKNOWN. `records` adds the load cases and
    references of time series.

    Raises
    ------
    FowtioError
        The study exists, no file is of use, or the files are those of several floaters.
    """
    location, path = Path(location), Path(folder) / "study.fowt"
    if path.exists():
        raise FowtioError(f"{path} exists; name another folder")
    entries, notes = find_linearisations(location, unknown=True)
    draft = _Draft(
        path, f"Floating turbine from the folder {location.resolve().name}", entries, notes
    )
    files = FolderFiles(dict(_formats(location)))
    _add_floater(draft, files)
    if not (entries or any(draft.files.values())):
        expected = "a folder with linearisation (.lin), mooring or coefficient files"
        raise FormatError(location, None, expected, "none")
    _add_turbine(draft, files)
    if list(draft.missing()) == ["WtrDpth"]:
        _add_estimated_depth(draft)

    needed = draft.missing()
    names = {item.key: item.name for item in STUDY_FILE.items().values()}
    notes += [f"{names[key]}: from {found.source}" for key, found in draft.values.items()]
    notes += _omissions(draft, files, location)
    notes.append("the load cases wind_* have Hs 2 m and Tp 8 s; change them")
    if not draft.values.keys() & {"members", "members_file", "damping", "quadratic_damping"}:
        notes.append(
            "the platform has no viscous damping yet; give table DRAG MEMBERS, AddBQuad or AddBLin"
        )
    write_file(path, _study_text(draft, needed))

    series = files.paths(*SERIES_FORMATS)
    if series and records and is_complete(path):
        try:
            of_records, record_notes = records(load(path), location)
        except FowtioError as error:
            notes.append(f"the records are not added: {error}")
        else:
            write_file(path, _study_text(draft, needed, of_records))
            notes += record_notes
    elif series:
        notes.append(
            f"to compare the complete study with the records: fowtio validate {path} {location}"
        )
    return path, [*notes, *needed.values()]


def _omissions(draft: _Draft, files: FolderFiles, location: Path) -> Iterator[str]:
    """Yield a note on each part in the files of a folder that its study lacks."""
    dampers = {control.path.name for servo in files.read(SERVODYN) for control in servo.controls}
    if dampers:
        yield f"the dampers of {first_few(sorted(dampers))} and their masses need a deck"
    if (controllers := files.paths(DISCON)) and not draft.files.get("controller"):
        yield f"{controllers[0]} is not used, because no linearisations have a free generator"
    if path := draft.files.get("elastodyn"):
        try:
            read_elastodyn(path)
        except FormatError as error:
            yield f"the study cannot run until EDFile can be read: {error}"
    if decks := [path for path in files.paths(OPENFAST_DECK) if path.parent == location]:
        yield f"for all parts and switches of {decks[0].name}, use fowtio init --deck instead"


def is_complete(study: Path) -> bool:
    """Return whether a study file has no value UNKNOWN."""
    return "UNKNOWN " not in study.read_text("utf-8")


def _formats(location: Path) -> Iterator[tuple[Path, Format]]:
    """Yield the files below a folder with their formats, then those that its top decks name."""
    paths = [path for path in paths_below(location, "*") if path.suffix != ".lin"]
    known = {path.resolve() for path in paths}
    for primary in location.glob("*.fst"):
        with suppress(FormatError):
            deck = read_deck(primary)
            stem = deck.hydrodyn.coefficients if deck.hydrodyn else None
            named = [*deck.files, deck.aerodyn, stem and stem.with_name(f"{stem.name}.1")]
            paths += [path for path in named if path and path.resolve() not in known]
    for path in dict.fromkeys(paths):
        with suppress(FormatError):
            yield path, recognise(path)


def _add_floater(draft: _Draft, files: FolderFiles) -> None:
    """Choose the coefficients and the moorings, and add the water, the platform and its drag."""
    hydrodyn = files.hydrodyn()
    coefficient_files = files.paths(WAMIT_RADIATION, *HYDRO_FORMATS)
    # The files that HydroDyn names come first, even if they were copied to another folder.
    named = hydrodyn.coefficients.name.lower() if hydrodyn and hydrodyn.coefficients else ""
    coefficient_files.sort(key=lambda path: path.stem.lower() != named)
    hydro = draft.files["hydro"] = _chosen("HydroFile", coefficient_files, files, draft.notes)
    draft.files["mooring"] = _chosen("MooringFile", files.paths(*MOORINGS), files, draft.notes)

    draft.values |= water_values(files, hydrodyn)
    water = {key: found.value for key, found in draft.values.items()}
    if hydrodyn is not None:
        draft.values |= hydrodyn_values(hydrodyn, water)
        if hydro is not None:
            draft.values |= coefficient_values(hydrodyn, hydro_options(hydro))
        if len(hydrodyn.files) > 1 or hydrodyn.yaw or len(hydrodyn.quadratic_motion) > 6:
            draft.notes.append(
                f"{hydrodyn.path.name} has several or rotated bodies, which only a deck describes"
                " in full; use fowtio init --deck"
            )

    elastodyn = files.elastodyn()
    platform = platform_of_inputs(files, elastodyn, hydrodyn, water) if elastodyn else None
    coefficients = draft.coefficients()
    displaced = coefficients.density * (coefficients.volume or 0.0) if coefficients else 0.0
    # The deck that linearises a turbine alone has a platform of almost no mass.
    if coefficients is not None and (platform is None or platform.value.mass < 0.01 * displaced):
        platform = platform_of_linearisations(draft.linearisations, coefficients)
    if platform is not None:
        for name in ("mass", "centre", "inertia"):
            value = getattr(platform.value, name)
            draft.values[f"platform_{name}"] = Sourced(_significant(value), platform.source)


def _significant(values: Any) -> Any:
    """Round a number or an array to seven digits of its largest magnitude."""
    return np.round(values, 6 - int(np.log10(np.abs(values).max() + 1))) + 0.0


def _add_turbine(draft: _Draft, files: FolderFiles) -> None:
    """Choose those files of structure, blades, rotor table and controller that are of use."""
    notes, elastodyn = draft.notes, files.elastodyn()
    aerodyn = [file for file in files.paths(OPENFAST_INPUT) if is_aerodyn(read_input(file))]
    # ElastoDyn's file is named only if AeroDyn's needs it or the turbine is otherwise incomplete.
    is_incomplete = draft.missing().keys() & {"EDFile", "TowerHt", "LINEARISATIONS"}
    if elastodyn is not None and (aerodyn or is_incomplete):
        draft.files["elastodyn"] = elastodyn.path
        notes.append(f"EDFile: {elastodyn.path}, the structure of the turbine")
    elif elastodyn is not None and not any(entry.deck for entry in draft.entries):
        sensor = elastodyn.vector("NcIMUxn", "NcIMUyn", "NcIMUzn")
        draft.values["accelerometer"] = Sourced(sensor, elastodyn.path.name)
    draft.files["aerodyn"] = _blade_data(aerodyn, draft.files.get("elastodyn"), notes)

    # A controller can act only on linearisations whose generator is free.
    in_wind = [entry.files[0] for entry in draft.entries if entry.wind_speed != 0]
    if in_wind and all(map(has_free_generator, in_wind)):
        draft.files["controller"] = _chosen("ControllerFile", files.paths(DISCON), files, notes)
        if draft.files["controller"] is None:
            notes.append(
                "the generator is free; to close the loop, name a DISCON.IN as ControllerFile"
            )
    elif in_wind and draft.files["aerodyn"] is None:
        draft.files["thrust_table"] = _chosen("ThrustTable", files.paths(ROTOR_TABLE), files, notes)


def _add_estimated_depth(draft: _Draft) -> None:
    """Add the water depth if the coefficients and the balance of the floater agree on it."""
    coefficients, mooring = draft.coefficients(), draft.files["mooring"]
    of_waves = depth_of_run(coefficients) if coefficients else None
    if of_waves is None or mooring is None:
        return
    study = draft.study
    calm = tuple(entry for entry in draft.entries if entry.wind_speed == 0) or draft.entries
    trial = replace(study, parts=replace(study.parts, depth=of_waves), linearisations=calm)
    depth = None
    with suppress(FowtioError):
        depth = balanced_depth(build(trial), mooring)
    if depth is None:
        draft.notes.append(
            f"the excitation in long waves suggests a depth of about {of_waves:.0f} m"
        )
    else:
        source = (
            "the balance of weight, buoyancy and moorings, because no file states it; the"
            f" excitation in long waves gives {of_waves:.0f} m"
        )
        draft.values["depth"] = Sourced(float(f"{depth:.4g}"), source)


def _chosen(name: str, paths: list[Path], files: FolderFiles, notes: list[str]) -> Path | None:
    """Return the first of some files for the study's input `name`, and note the choice.

    WAMIT's files are named by their common stem.
    """
    formats = files.formats
    if not paths:
        return None
    others = f"; not used: {', '.join(map(str, paths[1:]))}" if paths[1:] else ""
    notes.append(f"{name}: {paths[0]}, {formats[paths[0]].name}{others}")
    return paths[0].with_suffix("") if formats[paths[0]] is WAMIT_RADIATION else paths[0]


def _blade_data(paths: list[Path], elastodyn: Path | None, notes: list[str]) -> Path | None:
    """Return the first of AeroDyn's files that can be read, and note why others are not used."""
    if elastodyn is None:
        notes += [f"to use the blade data in {path}, name AeroFile and EDFile" for path in paths]
        return None
    for path in paths:
        try:
            read_aerodyn(path, elastodyn)
        except FormatError as error:
            notes.append(f"AeroFile: {path} is not used: {error}")
        else:
            notes.append(f"AeroFile: {path}, blades and aerofoils")
            return path
    return None


def _study_text(
    draft: _Draft, needed: Collection[str], of_records: Mapping[str, Any] | None = None
) -> str:
    """Return the text of a study with a load case for each linearisation, and those of records.

    The inputs that are named in `needed` are written as UNKNOWN.
    """
    folder, entries = draft.path.parent, draft.entries
    # These inputs are written as DEFAULT unless a value was found, for the user to fill in.
    optional = ["AddCLin", "AddBLin", "AddBQuad"]
    if draft.files["hydro"] is None:
        optional += ["WtrDpth", "HydroVolume"]
    if "controller" in draft.files:  # it was looked for
        optional.append("ControllerFile")
    keys = {item.name: item.key for item in STUDY_FILE.items().values()}
    values: dict[str, Any] = {keys[name]: None for name in (*needed, *optional) if name in keys}
    if "members_file" not in draft.values:
        values["members"] = []
    found = {key: found.value for key, found in draft.values.items()}
    for key, value in (found | draft.files).items():
        if value is not None:
            values[key] = relative_path(value, folder) if isinstance(value, Path) else value
    values["linearisations"] = linearisation_rows(entries, folder)
    # Without linearisations, there is one load case in calm air.
    winds = [(_name(entry), entry.wind_speed) for entry in entries] or [("0", 0.0)]
    values["cases"] = [
        {"name": f"wind_{name}", "wind_speed": speed, **_SEA}
        | {"turbulence": TURBULENCE if speed else None}
        for name, speed in winds
    ]
    if of_records:
        values |= {**of_records, "cases": [*values["cases"], *of_records["cases"]]}
    text = text_by_schema(STUDY_FILE, draft.title, values)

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
