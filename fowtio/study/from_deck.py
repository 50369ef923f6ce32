"""A study file for an OpenFAST deck, with what is found around the deck."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.alerts import Alert
from fowtio.analysis.load_case import SAME_SPEED, Operation
from fowtio.atomic import write_file
from fowtio.errors import FormatError, FowtioError
from fowtio.formats.deck.deck import Deck, read_deck
from fowtio.formats.deck.modules import Modules
from fowtio.formats.format import head_text, read_head
from fowtio.formats.openfast.edit import relative_path
from fowtio.formats.openfast.linearisation import (
    WIND_SPEED,
    has_free_generator,
    is_numbered,
    root_name,
    system_files,
)
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio.formats.text import find_file, find_paths, read_bytes, read_lines
from fowtio.study.deck_case import deck_load_case
from fowtio.study.folder import choice_warning, is_old_copy, paths_below
from fowtio.study.load_cases import FROM_DECK, load_case_row
from fowtio.study.operability import why_no_operation
from fowtio.study.rating import RPM, deck_rating
from fowtio.study.schemas.writing import text_by_schema
from fowtio.study.study_file import STUDY_FILE, LinearisationEntry
from fowtio_model.environment.sea import SeaState
from fowtio_model.turbine.aero.performance import operating_schedule, rotor_performance

_USUAL_POWER = 0.45  # coefficient of a rotor at rated wind
_USUAL_RATED_WIND = 11.0  # m/s
TURBULENCE = "B"  # IEC class of load cases whose turbulence the deck does not give
_DEGREE = np.pi / 180
_CUT_IN, _CUT_OUT = 4.0, 25.0  # m/s, of the wind speeds at which a rated one is looked for
_SETTING = re.compile(r"^\s*(.+?)\s*!\s*(\w+)")  # a line of ROSCO's file: value ! Name - meaning
_WIND = (WIND_SPEED, re.compile(r"horizontal hub-height wind speed\s+\(m/s\)\s+(\S+)\s+op"))
_SPEED = r"(\d{1,2}(?:[.p]\d+)?)"
_NAMED_SPEED = re.compile(
    rf"(?<![a-z\d])(?:(?:u|ws|wsp|wind)[_-]?{_SPEED}(?![a-z\d])|{_SPEED}_?mps)", re.IGNORECASE
)
_CONTROLLER_KEPT = (
    "the linearisation files near the deck give only the wind speeds of the load cases; to use"
    " them in place of the deck's rotor and controller, add --files with their folder"
)
_CONTROLLER_REPLACED = (
    "the deck's controller is not used: rotor speed and blade pitch are held as linearised, unless"
    " you remove the table LINEARISATIONS"
)


def write_deck_study(
    deck: str | Path,
    folder: str | Path,
    files: str | Path | None = None,
    *,
    generic_controller: bool = False,
) -> tuple[Path, list[str | Alert]]:
    """Write a study file for a deck.

    The study names the deck where it is; nothing is copied. Load cases are those of the deck's sea
    in the deck's wind and at the operating points of the turbine.

    Parameters
    ----------
    deck : str or Path
        OpenFAST primary file (.fst).
    folder : str or Path
        Folder of the study; it is made when it does not exist.
    files : str or Path, optional
        Folder of linearisation files to use.
    generic_controller : bool
        Replace the controller of the deck by a generic one.

    Returns
    -------
    path : Path
        The study file.
    notes : list of str or Alert
        What was found and what was assumed.

    Raises
    ------
    FormatError
        The deck cannot be read.
    FowtioError
        The study file exists, or the generic controller lacks the blade data.
    """
    parsed_deck, folder = read_deck(deck), Path(folder)
    path = folder / f"{parsed_deck.path.stem}.fowt"
    if path.exists():
        raise FowtioError(f"{path} exists; name another folder")

    # Linearisations that merely lie near the deck do not replace a working controller.
    entries, file_notes = find_linearisations(Path(files or parsed_deck.path.parent))
    if files and not entries:
        raise FormatError(files, None, "a folder with linearisation files (.lin)", "none")
    speeds = [entry.wind_speed for entry in entries if entry.wind_speed > 0]
    if entries and not files and (parsed_deck.can_operate or generic_controller):
        entries, file_notes = (), [_CONTROLLER_KEPT]
    elif parsed_deck.servodyn and any(
        e.wind_speed and not has_free_generator(e.files[0]) for e in entries
    ):
        file_notes.append(_CONTROLLER_REPLACED)

    values, notes, remarks = deck_values(
        parsed_deck, folder, entries, speeds, generic_controller=generic_controller
    )
    text = text_by_schema(STUDY_FILE, parsed_deck.title or parsed_deck.path.stem, values)
    write_file(path, text + remarks)
    return path, [*file_notes, *notes]


def deck_values(
    deck: Deck,
    folder: Path,
    entries: Sequence[LinearisationEntry],
    speeds: Sequence[float],
    *,
    generic_controller: bool = False,
) -> tuple[dict[str, Any], list[str], str]:
    """Return the inputs of the study of a deck by their keys, notes, and comment lines for it.

    `speeds` [m/s] are those of the load cases in operation; without any, the turbine gives them.
    See `write_deck_study` for the other arguments and the errors.
    """
    linearisations = linearisation_rows(entries, folder)
    tabulated = bool(entries and speeds)  # linearisations give the turbine in wind

    # Choose what describes the turbine in wind; unless linearisations give the wind speeds of the
    # load cases, it gives these too. The choices are, in turn: a generic controller; linearisations
    # with a rotor table for their thrust; the rotor table that ROSCO's input names
    # (`rotor_values`); the deck's own controller; and nothing. `values` are the study's inputs.
    rotor_values, notes = _rotor_values(deck)
    values: dict[str, Any] = {"deck": relative_path(deck.path, folder)}
    if generic_controller:
        if cause := deck.blade_error:
            raise FowtioError(f"--generic-controller needs the blade data of AeroDyn: {cause}")
        rating, notes = _rating(deck)
        values |= rating | {"generic_controller": True, "torque_law": "constant_torque"}
        speeds = speeds or _speeds_about_rated(deck, rating["rated_power"])
    elif rotor_values and tabulated:
        values["thrust_table"] = relative_path(rotor_values["path"], folder)
    elif rotor_values:
        speeds = speeds or _operating_speeds(deck, rotor_values)
        if not deck.can_operate:
            values |= rotor_values | {"path": relative_path(rotor_values["path"], folder)}
    elif deck.has_controller and deck.library_controller and not speeds:
        law = deck.library_controller.controller.torque
        speeds, notes = _speeds_about_rated(deck, law.rated_power / law.efficiency), []
    elif not speeds:
        notes.append("no linearisation in wind and no rotor performance table: no wind is added")
        if not deck.can_operate:
            notes.append(why_no_operation(deck))

    at_any_wind = generic_controller or (deck.can_operate and not tabulated)
    sea, noise_band, sea_notes = sea_columns(deck, waves=_has_wave_force(deck))
    values |= noise_band
    if linearisations:
        values["linearisations"] = linearisations
    values["cases"], case_notes = _load_case_rows(deck, speeds, sea, at_any_wind=at_any_wind)
    # A later reader of the study must learn where its row "deck" departs from the deck.
    remarks = "".join(f"! Load case deck: {note}\n" for note in case_notes)
    return values, [*notes, *case_notes, *sea_notes], remarks


# --- linearisations -------------------------------------------------------------------------------


def find_linearisations(
    location: Path, *, unknown: bool = False
) -> tuple[tuple[LinearisationEntry, ...], list[str | Alert]]:
    """Return the linearisations below a folder in ascending order of wind speed, with notes.

    The .lin files of all azimuths of one run make one entry. If several runs have the same wind
    speed, the one whose folder has the most sibling folders with runs is taken. With `unknown`,
    files with no wind speed in header or name come last, with NaN; otherwise they are left out.
    """
    entries: list[LinearisationEntry] = []
    notes: list[str | Alert] = []
    current = (path for kind in ("*.lin", "*.fst") for path in paths_below(location, kind))
    has_current = any(not is_old_copy(path, location) for path in current)
    for pattern, files in _runs_by_preference(location).items():
        if has_current and is_old_copy(pattern, location):
            notes.append(f"{pattern}: left out as an old copy")
            continue
        speed = _header_speed(files[0])
        origin = ""
        if speed is None:
            speed = _named_speed(files[0])
            origin = "; only its name tells the wind speed, so check it"
        if speed is None and unknown:
            entries.append(LinearisationEntry(wind_speed=np.nan, files=files))
            notes.append(f"{pattern}: its header has no wind speed; give it in both tables")
        elif speed is None:
            notes.append(
                f"{pattern}: left out, its header has no wind speed; add its row to LINEARISATIONS"
            )
        elif taken := [e.files[0] for e in entries if abs(speed - e.wind_speed) < SAME_SPEED]:
            text = f"{pattern}: left out, because {_pattern(taken[0])} is at {speed:g} m/s too"
            is_copy = read_bytes(files[0]) == read_bytes(taken[0])
            remedy = "Check table LINEARISATIONS."
            notes.append(text if is_copy else choice_warning(f"{text}.", remedy))
        else:
            deck = _deck_of(pattern, location)
            entries.append(LinearisationEntry(wind_speed=speed, files=files, deck=deck))
            count = f"{len(files)} files" if len(files) > 1 else "1 file"
            made = f", made by {deck.name}" if deck else ""
            notes.append(f"linearisation at {speed:g} m/s: {count} {pattern}{made}{origin}")
    order = np.argsort([entry.wind_speed for entry in entries], kind="stable")
    return tuple(entries[k] for k in order), notes


def _runs_by_preference(location: Path) -> dict[Path, tuple[Path, ...]]:
    """Return the .lin files of each run below a folder, by the pattern of their names.

    A moored floater in calm air comes first, because it tells the most. Then come the runs whose
    folder has the most sibling folders with runs, and among these the runs with the most azimuths.
    """
    files_by_pattern: dict[Path, list[Path]] = {}
    for file in system_files(filter(Path.is_file, paths_below(location, "*.lin"))):
        files_by_pattern.setdefault(_pattern(file), []).append(file)
    run_folders = {pattern.parent for pattern in files_by_pattern}
    folders_by_parent = Counter(folder.parent for folder in run_folders)

    def rank(pattern: Path) -> tuple[bool, int, int]:
        first = files_by_pattern[pattern][0]
        is_moored = re.search(rb"MAP\+\+|MoorDyn", read_head(first)[:1500]) is not None
        siblings = folders_by_parent[pattern.parent.parent]
        azimuths = len(files_by_pattern[pattern])
        return not (is_moored and _header_speed(first) == 0), -siblings, -azimuths

    patterns = sorted(files_by_pattern, key=rank)
    return {pattern: tuple(files_by_pattern[pattern]) for pattern in patterns}


def linearisation_rows(entries: Sequence[LinearisationEntry], folder: Path) -> list[dict[str, Any]]:
    """Return the rows of the table of linearisations for a study in a folder."""
    return [
        {
            "wind_speed": e.wind_speed,
            "files": relative_path(_pattern(e.files[0]), folder).as_posix(),
        }
        | ({"deck": relative_path(e.deck, folder)} if e.deck else {})
        for e in entries
    ]


def _pattern(file: Path) -> Path:
    """Return the pattern of the files of all azimuths."""
    return file.with_name(f"{root_name(file)}.*[0-9].lin") if is_numbered(file) else file


def _deck_of(pattern: Path, location: Path) -> Path | None:
    """Return the deck that made the files of a pattern; None if it is absent or unreadable.

    It lies beside the files and has their root name. In a subfolder of `location`, the folder that
    is searched, a single deck may have any name.
    """
    decks = list(pattern.parent.glob("*.fst"))
    if len(decks) > 1 or pattern.parent == location:
        decks = [
            deck
            for deck in decks
            if deck.stem == pattern.name.removesuffix(".*[0-9].lin").removesuffix(".lin")
        ]
    try:
        return read_deck(decks[0]).path if decks else None
    except FormatError:
        return None


def _named_speed(file: Path) -> float | None:
    """Return the wind speed in the name of a file or its folder, as in U18, ws11p4 or 8mps."""
    for name in (root_name(file), file.parent.name):
        if match := _NAMED_SPEED.search(name):
            return float((match[1] or match[2]).lower().replace("p", "."))
    return None


def _header_speed(file: Path) -> float | None:
    """Return the wind speed in a header; without one, zero if the rotor stands still."""
    head = head_text(read_head(file))[:20_000]
    if match := next((m for pattern in _WIND if (m := pattern.search(head))), None):
        return float(match[1])
    return (
        0.0
        if re.search(r"(Rotor Speed:|RotSpeed +\(rad/s\)) +-?0\.00\d*(E\+00)?\s", head)
        else None
    )


# --- rotor performance table ----------------------------------------------------------------------


def _rotor_values(deck: Deck) -> tuple[dict[str, Any], list[str]]:
    """Return the study's values for the rotor table that ROSCO's input file names, and a note.

    The values are empty without a readable table.
    """
    controller = deck.servodyn.controller_input if deck.servodyn else None
    if controller is None or not deck.aerodynamics:
        return {}, []
    try:
        settings = _controller_settings(controller)
        tables = [
            path
            for location in (controller.parent, deck.path.parent)
            for path in find_paths(location, settings["PerfFileName"].strip("\"'"))
        ]
        read_rotor_table(tables[0])  # only to check that it exists and can be read
        rotor = {"path": tables[0], **_operation(settings)}
    except FormatError as error:
        return {}, [f"no rotor performance table: {error}"]
    except KeyError, IndexError, ValueError:
        return {}, [
            f"no rotor performance table: PerfFileName in {controller} names none that exists"
        ]
    return rotor, [f"rotor performance table and operation of the turbine from {controller}"]


def _controller_settings(path: Path) -> dict[str, str]:
    """Values of ROSCO's input file by name, as text."""
    return {m[2]: m[1] for line in read_lines(path) if (m := _SETTING.match(line))}


def _operation(settings: Mapping[str, str]) -> dict[str, Any]:
    """Return the rotor's rating, speed range, fine pitch and torque law from ROSCO's inputs.

    The speeds and the torque among these `settings` refer to the generator shaft.
    """
    gear_ratio = float(settings.get("WE_GearboxRatio", 1.0))
    generator_speed = float(settings["PC_RefSpd"])
    mode = settings.get("VS_ConstPower", settings.get("VS_ControlMode", "1")).split()[0]
    # Constant power is selected by VS_ConstPower 1, or before ROSCO 2.9 by an odd VS_ControlMode.
    holds_power = int(mode) % 2 == 1
    return {
        "rated_power": float(f"{float(settings['VS_RtTq']) * generator_speed:.5g}"),
        "rated_speed": _rounded(generator_speed / gear_ratio, RPM),
        "minimum_speed": _rounded(float(settings.get("VS_MinOMSpd", 0.0)) / gear_ratio, RPM)
        or None,
        "fine_pitch": _rounded(float(settings.get("PC_FinePit", 0.0)), _DEGREE),
        "torque_law": "constant_power" if holds_power else "constant_torque",
    }


def _rounded(value: float, unit: float) -> float:
    """Return a value with five digits in the unit in which the study holds it."""
    return float(f"{value / unit:.5g}") * unit


def _operating_speeds(deck: Deck, rotor: Mapping[str, Any]) -> list[float]:
    """Return wind speeds [m/s] of about 0.7, 1 and 1.5 times rated, for the load cases.

    `rotor` has the path of the rotor table and the rated values. If rated power is never reached,
    only the highest wind speed with a steady operating point is returned.
    """
    winds = np.arange(_CUT_IN, _CUT_OUT + 0.1, 0.5)
    table = read_rotor_table(rotor["path"])
    radius = deck.elastodyn.structure.rotor.diameter / 2
    possible = []  # each wind speed with an operating point, and whether it gives rated power
    for wind in winds:
        try:
            operation = operating_schedule(
                rotor_performance(table, radius, deck.air_density, wind),
                wind,
                rated_power=rotor["rated_power"],
                rated_speed=rotor["rated_speed"],
                minimum_speed=rotor["minimum_speed"] or 0.0,
                fine_pitch=rotor["fine_pitch"],
            )
        except ValueError:
            continue
        possible.append((float(wind), bool(operation.power[0] > 0.999 * rotor["rated_power"])))

    at_rated_power = [wind for wind, rated in possible if rated]
    if not at_rated_power:
        return [wind for wind, _ in possible[-1:]]
    wanted = np.array([0.7, 1.0, 1.5]) * at_rated_power[0]
    speeds = np.array([wind for wind, _ in possible])
    return sorted({float(speeds[np.argmin(np.abs(speeds - wind))]) for wind in wanted})


def _rating(deck: Deck) -> tuple[dict[str, Any], list[str]]:
    """Return the rated power [W] and speed [rad/s] of the rotor by name, and a note on the source.

    They are None if the deck does not tell them.
    """
    if (rating := deck_rating(deck)) is None:
        note = "the deck does not state its rating; give RotorPower and RatedSpeed in the study"
        return {"rated_power": None, "rated_speed": None}, [note]
    power, speed = _rounded(rating.power, unit=1.0), _rounded(rating.speed, RPM)
    return {"rated_power": power, "rated_speed": speed}, [f"{rating}; check them"]


def _speeds_about_rated(deck: Deck, power: float | None) -> list[float]:
    """Wind speeds [m/s] below, at and above that of a rated power [W], for a usual rotor."""
    radius = deck.elastodyn.structure.rotor.diameter / 2
    # P = Cp ρ/2 π R² U³, with the power coefficient Cp of a usual rotor
    disk = deck.air_density / 2 * np.pi * radius**2
    rated = np.cbrt(power / (_USUAL_POWER * disk)) if power else _USUAL_RATED_WIND
    # Rounded to 0.5 m/s
    return [round(2 * float(ratio * rated)) / 2 for ratio in (0.7, 1.0, 1.5)]


# --- load cases -----------------------------------------------------------------------------------


def _load_case_rows(
    deck: Deck, speeds: Sequence[float], sea: dict[str, Any], *, at_any_wind: bool
) -> tuple[list[dict[str, Any]], list[str]]:
    """Return the rows of calm air, of the deck's own load case, and of every operating point.

    `speeds` [m/s] are those of the operating points, and `sea` holds the wave columns of the added
    rows. `at_any_wind` says that the turbine also operates at other speeds. The second result has
    a sentence for each way in which the deck's own load case differs from its simulation.
    """

    def can_operate(operation: Operation) -> bool:
        if at_any_wind:
            return True
        return bool(speeds) and min(speeds) <= operation.wind_speed <= max(speeds)

    case, alerts = deck_load_case(deck, can_operate, waves=_has_wave_force(deck))
    # The row does not copy the deck's waves. Its spectrum FROM_DECK refers to them instead.
    deck_row = load_case_row(replace(case, sea=SeaState(kind="still")))
    deck_row |= {"spectrum": "still" if case.sea.kind == "still" else FROM_DECK, "heading": None}
    rows = [deck_row]
    # Published natural periods are those in calm air. Such a row is added if the deck's own case
    # has wind, or if it has no waves although the added rows have.
    if case.wind_speed or (case.sea.kind == "still" and sea["spectrum"] != "still"):
        rows.insert(0, {"name": "no_wind", "wind_speed": 0.0, **sea})
    for speed in speeds:
        name = f"wind_{speed:g}".replace(".", "p")
        rows.append({"name": name, "wind_speed": speed, "turbulence": TURBULENCE, **sea})
    return rows, [" ".join(alert.message.splitlines()) for alert in alerts]


def sea_columns(
    modules: Modules, *, waves: bool
) -> tuple[dict[str, Any], dict[str, Any], list[str]]:
    """Return the waves for the load cases that are added to a study, from its modules.

    `waves` says whether there are exciting forces.
    The results are the wave columns of table LOAD CASES, the study's NoiseLow and NoiseHigh (empty
    unless the sea has such a band), and notes on what was assumed.
    """
    sea = modules.sea.sea if modules.sea else None
    notes = []
    if not waves:
        sea = SeaState(kind="still")
        notes.append(
            "no exciting forces beside the radiation data (.3): still water in all load cases"
        )
    elif (
        sea is None
        or sea.regular
        or sea.kind not in ("jonswap", "white_noise", "pierson_moskowitz")
    ):
        sea = SeaState(kind="jonswap", significant_height=2.0, peak_period=8.0)
        notes.append("the files give no wave spectrum: Hs 2 m and Tp 8 s in the added load cases")

    columns = {"spectrum": sea.kind, "heading": sea.heading}
    names = ("significant_height", "peak_period", "gamma", "spreading")
    if sea.spreading is not None:
        columns["spreading_range"] = sea.spreading_range
    columns |= {name: getattr(sea, name) for name in names if getattr(sea, name) is not None}
    if sea.gamma is not None:
        columns["gamma"] = _rounded(sea.gamma, unit=1.0)
    band = dict(zip(("noise_low", "noise_high"), sea.band, strict=True)) if sea.band else {}
    return columns, band, notes


def _has_wave_force(deck: Deck) -> bool:
    """Whether there are exciting forces, of the potential flow or of members."""
    stem = deck.hydrodyn.coefficients if deck.hydrodyn else None
    if stem is None:
        return deck.hydrodyn is not None
    return any(find_file(stem.parent, stem.name + suffix) for suffix in (".3", ".2"))
