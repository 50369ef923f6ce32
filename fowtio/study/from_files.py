"""A study without a deck, for the files that a folder contains."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from math import isnan
from pathlib import Path
from typing import Any

from fowtio.atomic import slug, write_file
from fowtio.errors import FormatError, FowtioError
from fowtio.formats.deck.aerodyn import is_aerodyn, read_aerodyn
from fowtio.formats.deck.turbine.elastodyn import ELASTODYN
from fowtio.formats.format import Format
from fowtio.formats.hydro.read import HYDRO_FORMATS
from fowtio.formats.hydro.wamit import WAMIT_RADIATION
from fowtio.formats.openfast.discon import DISCON
from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.openfast.input import OPENFAST_INPUT, read_input
from fowtio.formats.openfast.linearisation import has_free_generator
from fowtio.formats.openfast.output import OPENFAST_OUT
from fowtio.formats.registry import recognise
from fowtio.study.building.parts import MOORINGS, missing_inputs
from fowtio.study.from_deck import TURBULENCE, find_linearisations, linearisation_rows, paths_below
from fowtio.study.parts import Parts
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE, LinearisationEntry, Study
from fowtio.study.turbine.lin_files import LinFiles

_SEA = {"spectrum": "jonswap", "significant_height": 2.0, "peak_period": 8.0, "heading": 0.0}


def write_files_study(location: str | Path, folder: str | Path) -> tuple[Path, list[str]]:
    """Write a study into a folder for the files in `location`; return it with notes.

    Files are recognised by their content and are not copied. Values that they do not give are
    written as UNKNOWN.

    Raises
    ------
    FowtioError
        The study exists, or no file is of use.
    """
    location, path = Path(location), Path(folder) / "study.fowt"
    if path.exists():
        raise FowtioError(f"{path} exists; name another folder")

    entries, notes = find_linearisations(location, unknown=True)
    formats = dict(_formats(location))
    files = [LinFiles(entry) for entry in entries]
    hydro = _chosen("HydroFile", formats, (WAMIT_RADIATION, *HYDRO_FORMATS), notes)
    part_files = {"mooring": _chosen("MooringFile", formats, MOORINGS, notes)}
    if not (entries or hydro or part_files["mooring"]):
        expected = "a folder with linearisation (.lin), mooring or coefficient files"
        raise FormatError(location, None, expected, "none")

    def missing() -> dict[str, str]:
        """Return a message by name for each input that the files chosen so far leave open."""
        parts = Parts(mooring=part_files["mooring"], elastodyn=part_files.get("elastodyn"))
        study = Study(path=path, title="", hydro=hydro, parts=parts, linearisations=entries)
        return {problem.text.split()[0]: problem.text for problem in missing_inputs(study, files)}

    # ElastoDyn's file is named only if AeroDyn's needs it or the turbine is otherwise incomplete.
    inputs = (file for file, kind in formats.items() if kind is OPENFAST_INPUT)
    aerodyn = [file for file in inputs if is_aerodyn(read_input(file))]
    needed = missing()
    if aerodyn or needed.keys() & {"EDFile", "TowerHt", "LINEARISATIONS"}:
        part_files["elastodyn"] = _chosen("EDFile", formats, (ELASTODYN,), notes)
        needed = missing()
    part_files["aerodyn"] = _blade_data(aerodyn, part_files.get("elastodyn"), notes)

    # A controller can act only on linearisations whose generator is free.
    in_wind = [entry.files[0] for entry in entries if entry.wind_speed != 0]
    if in_wind and all(map(has_free_generator, in_wind)):
        part_files["controller"] = _chosen("ControllerFile", formats, (DISCON,), notes)
    values = {
        k: relative_path(v, path.parent) for k, v in (part_files | {"hydro": hydro}).items() if v
    }

    # These inputs are written without a value, for the user to fill in.
    optional = ["AddCLin", "AddBLin", "AddBQuad"]
    if hydro is None:
        optional += ["WtrDpth", "HydroVolume"]
        notes.append("give WtrDpth and HydroVolume too, unless the HydroFile states them")
    if "controller" in part_files.keys() - values.keys():  # it was looked for, but not found
        optional.append("ControllerFile")
        notes.append("the generator is free; to close the loop, name a DISCON.IN as ControllerFile")
    write_file(
        path, _study_text(location.resolve().name, values, entries, needed, optional, path.parent)
    )

    notes.append("all load cases have Hs 2 m and Tp 8 s; change them")
    notes.append(
        "the platform has no viscous damping yet; give table DRAG MEMBERS, AddBQuad or AddBLin"
    )
    if records := [file for file, kind in formats.items() if kind is OPENFAST_OUT]:
        notes.append(f"to validate against records such as {records[0]}, add table REFERENCES")
    return path, [*notes, *needed.values()]


def _formats(location: Path) -> Iterator[tuple[Path, Format]]:
    for path in paths_below(location, "*"):
        if path.suffix != ".lin":
            with suppress(FormatError):
                yield path, recognise(path)


def _chosen(
    name: str, formats: Mapping[Path, Format], wanted: Collection[Format], notes: list[str]
) -> Path | None:
    """Return the file for the study's input `name`, or None if there is none of a `wanted` format.

    `formats` has the format of every file found. Earlier `wanted` formats are preferred, and
    WAMIT's files are named by their common stem. A note on the choice is appended to `notes`.
    """
    paths = [
        path for kind in wanted for path, file_format in formats.items() if file_format is kind
    ]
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
    title: str,
    part_files: Mapping[str, Path],
    entries: tuple[LinearisationEntry, ...],
    needed: Collection[str],
    optional: Collection[str],
    folder: Path,
) -> str:
    """Return the text of a study in `folder`, with a load case for each linearisation.

    The inputs that are named in `needed` are written as UNKNOWN, and those in `optional` as
    DEFAULT.
    """
    keys = {item.name: item.key for item in STUDY_FILE.items().values()}
    names = [name for name in (*needed, *optional) if name in keys]
    # These inputs get the value None, which is written as "DEFAULT", unless a file was found.
    values: dict[str, Any] = {**dict.fromkeys(keys[name] for name in names), **part_files}
    values |= {"members": [], "linearisations": linearisation_rows(entries, folder)}
    # Without linearisations, there is one load case in calm air.
    winds = [(_name(entry), entry.wind_speed) for entry in entries] or [("0", 0.0)]
    values["cases"] = [
        {"name": f"wind_{name}", "wind_speed": speed, **_SEA}
        | {"turbulence": TURBULENCE if speed else None}
        for name, speed in winds
    ]
    text = text_by_schema(STUDY_FILE, f"Floating turbine from the folder {title}", values)

    # UNKNOWN replaces a wind speed of NaN, at the start of a row or after a load case's name.
    text = re.sub(r"(?m)^((?:wind_\S+ +)?)nan {1,5}", r"\1UNKNOWN ", text)
    # It also replaces DEFAULT in the lines `"DEFAULT"  Name  - ...` of the needed inputs.
    return re.sub(rf'"DEFAULT"(?= +({"|".join(needed)}) +-)', "UNKNOWN  ", text)


def _name(entry: LinearisationEntry) -> str:
    """Return the wind speed for the name of a load case, or the file's name if it is unknown."""
    return slug(entry.files[0].stem if isnan(entry.wind_speed) else f"{entry.wind_speed:g}")
