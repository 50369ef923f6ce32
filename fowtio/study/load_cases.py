"""Load cases, as study files (.fowt) and optimisation files (.opt) name them."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.analysis.load_case import EXTREME, LoadCase, Shutdown
from fowtio.errors import FormatError
from fowtio.formats.deck.deck import read_deck_sea
from fowtio.formats.series.columns import columns_of
from fowtio.formats.tables.read import table_of
from fowtio.formats.tables.sheets import Sheet
from fowtio.formats.text import read_lines
from fowtio.study.schemas.kinds import FILE, TEXT, Kind, choice, number, opened
from fowtio.study.schemas.schema import Contents, TableSchema, Value
from fowtio_model.environment.current import Current
from fowtio_model.environment.sea import KINDS, SeaState, regular_wave
from fowtio_model.names import nearest
from fowtio_model.turbine.aero.aerodynamics import Parked

TURBULENCE_CLASSES = ("A+", "A", "B", "C")
FROM_REFERENCE = "reference"  # as a spectrum: that of the recorded wave elevation
FROM_DECK = "deck"  # as a spectrum: the sea of the deck with all its options
STILL = "still"  # as a current: none, whatever the deck has
# An apostrophe before such a name keeps it from adding a sea, or from being no name.
_SPECIAL_NAME = re.compile(r"'*(\+|-?\Z)")
MAX_INTENSITY = 250.0  # %; the normal turbulence of class A+ is 215 % at 0.5 m/s
MAX_TIDE = 20.0  # m; twice the highest on Earth, so a larger water level is a depth


def turbulence_kind(classes: Sequence[str], intensity: Kind) -> Kind:
    """Return the type of an input that is either a turbulence class, such as B, or an intensity."""

    def read(written: object, folder: Path) -> str | float:
        word = str(written).upper()
        return word if word in classes else intensity.read(written, folder)

    return Kind(
        expected=f"a class ({', '.join(classes)}) or {intensity.expected}",
        read=read,
        write=lambda value: value if isinstance(value, str) else intensity.write(value),
        unit=intensity.unit,
        options=tuple(map(str.lower, classes)),
    )


def _read_spectrum(path: Path) -> dict[str, np.ndarray]:
    """Frequencies [rad/s] and spectrum [m²/(rad/s)] of a file, whose lines may end in comments.

    It is in Hz and m²/Hz, unless its heading or a comment has the unit rad/s and not Hz.
    """
    lines = read_lines(path)
    table = table_of(Sheet(path=path, lines=[re.split("[#!]", line)[0] for line in lines]))
    values = columns_of(table).values if table else np.zeros(0)
    if values.shape[1:] != (2,) or np.isnan(values).any():
        raise FormatError(path, expected="two numbers, frequency in Hz and spectrum in m2/Hz")
    frequency, density = values[:, 0], values[:, 1]
    text = " ".join(lines).lower()
    if other := re.search(r"\b([cm]m|ft)(\^|\*\*)?[2²]|\bperiod ?[(\[]s|[(\[][km]hz", text):
        hint = "Convert the file"
        raise FormatError(path, None, "frequencies in Hz or rad/s, and m2", other[0], hint)
    factor = 1.0 if "rad/s" in text and "hz" not in text else 2 * np.pi
    return {"omega": factor * frequency, "spectrum": density / factor}


_FILE = opened(_read_spectrum)
_NAMED = choice(
    [*(k for k in KINDS if k != "table"), "regular"],
    {FROM_DECK: FROM_DECK, "pm": "pierson_moskowitz", FROM_REFERENCE: FROM_REFERENCE},
)


def _names_deck(written: object) -> bool:
    return str(written).lower().endswith(".fst")


def _read_sea(written: str, folder: Path) -> Any:
    if _names_deck(written):
        return FILE.read(written, folder)
    return (_FILE if "." in written else _NAMED).read(written, folder)


_SPECTRUM = Kind(
    expected=f"{_NAMED.expected}, a deck (.fst), or a file of frequency (Hz) and spectrum (m2/Hz),"
    " or of both in rad/s if its heading says so",
    read=_read_sea,
    options=_NAMED.options,
    path=True,
)
_CLASSES = (*TURBULENCE_CLASSES, *(EXTREME + c for c in TURBULENCE_CLASSES))
TURBULENCE = turbulence_kind(_CLASSES, number("%", minimum=0, maximum=MAX_INTENSITY))
_SPEED = number("m/s", minimum=0)


def _read_current(written: str, folder: Path) -> Current | float:
    if _names_deck(written):
        return read_deck_sea(FILE.read(written, folder)).current or Current()
    return Current() if str(written).lower() == STILL else _SPEED.read(written, folder)


def _write_current(value: Path | str | float) -> str:
    if isinstance(value, Path):
        return value.as_posix()
    return STILL if value == STILL else _SPEED.write(value)


_CURRENT = replace(
    _SPEED,
    expected=f"{_SPEED.expected}, {STILL}, or a deck (.fst)",
    read=_read_current,
    write=_write_current,
    options=(STILL,),
    path=True,
)
# A spreadsheet takes 1.2 for a number, and may save it as 1,2.
_DESIGN_CASE = replace(TEXT, read=lambda written, folder: re.sub(r"(?<=\d),(?=\d)", ".", written))
_PARKED = ("yaw_error", "blade_pitch", "azimuth")
_SHARED_BY_SEAS = ("operation", "yaw_error", "shear", "shutdown")
_SEA = {  # what a spectrum takes from the table
    "jonswap": ("significant_height", "peak_period", "gamma"),
    "pierson_moskowitz": ("significant_height", "peak_period"),
    "torsethaugen": ("significant_height", "peak_period"),
    "ochi_hubble": ("significant_height",),
    "white_noise": ("significant_height",),
    "regular": ("significant_height", "peak_period"),
    "still": (),
}
_COLUMNS = (
    Value("Name", "name", TEXT, "name; +NAME adds a simultaneous sea to the load case NAME"),
    Value(
        "WindSpeed",
        "wind_speed",
        number("m/s", minimum=0),
        "mean wind speed at hub height; 0: calm air",
        0.0,
    ),
    Value(
        "Turbulence",
        "turbulence",
        TURBULENCE,
        "IEC class or intensity; ETM: extreme turbulence model",
        None,
    ),
    Value(
        "Spectrum",
        "spectrum",
        _SPECTRUM,
        "wave spectrum; deck: the deck's sea; reference: as recorded (REFERENCES); regular: one"
        " wave with the height Hs and the period Tp",
        "jonswap",
    ),
    Value("Hs", "significant_height", number("m", minimum=0), "significant wave height", None),
    Value("Tp", "peak_period", number("s", above=0), "peak period", None),
    Value(
        "Gamma", "gamma", number(), "JONSWAP peak factor; -: by Hs and Tp after IEC 61400-3", None
    ),
    Value(
        "WaveDir",
        "heading",
        number("deg"),
        "direction of propagation, counter-clockwise from +x",
        0.0,
    ),
    Value(
        "Spreading",
        "spreading",
        number(above=0),
        "exponent s of cos-2s spreading; -: long-crested",
        None,
    ),
    Value(
        "SpreadRange",
        "spreading_range",
        number("deg", above=0, maximum=360),
        "full range of the directions of a short-crested sea",
        2 * np.pi,
    ),
)
_SHARE = Value(
    "Share",
    "share",
    number(minimum=0, maximum=1),
    "fraction of the time, for the fatigue of designs",
    None,
)
_CURRENT_PARTS = (
    Value(
        "NearCurrent",
        "near_surface",
        number("m/s"),
        "further current at the surface, which falls linearly with depth",
        0.0,
    ),
    Value(
        "NearDir",
        "near_surface_heading",
        number("deg"),
        "propagation direction of NearCurrent",
        0.0,
    ),
    Value(
        "NearDepth",
        "near_surface_depth",
        number("m", above=0),
        "depth at which NearCurrent ends",
        Current.near_surface_depth,
    ),
    Value(
        "UniformCurrent", "depth_independent", number("m/s"), "further current at all depths", 0.0
    ),
    Value(
        "UniformDir",
        "depth_independent_heading",
        number("deg"),
        "propagation direction of UniformCurrent",
        0.0,
    ),
)
_LOAD_CASE = (
    Value(
        "Turbine",
        "turbine",
        choice(("operating", "parked", "idling")),
        "operating, parked with the rotor locked, or idling",
        "operating",
    ),
    Value(
        "WindDir",
        "wind_heading",
        number("deg"),
        "propagation direction of the wind, counter-clockwise from +x; the nacelle follows it",
        0.0,
    ),
    Value(
        "YawError",
        "yaw_error",
        number("deg"),
        "angle from the nacelle axis to the wind; in operation it needs the blade model",
        0.0,
    ),
    Value(
        "Shear",
        "shear",
        number(minimum=-1, maximum=1),
        "power-law exponent of the wind profile, which needs the blade model; -: as in the files",
        None,
    ),
    Value(
        "BladePitch",
        "blade_pitch",
        number("deg"),
        "blade pitch of a parked or idling turbine. Without wind, the rotor is as in the "
        "deck, unless the row gives BladePitch, Azimuth, RotSpeed or YawError",
        np.pi / 2,
    ),
    Value(
        "Azimuth",
        "azimuth",
        number("deg"),
        "azimuth of blade 1 of a parked turbine, from the top; -: any",
        None,
    ),
    Value(
        "RotSpeed",
        "rotor_speed",
        number("rpm", minimum=0),
        "fixed speed of a parked rotor; without wind, an idling one turns freely at this speed",
        0.0,
    ),
    Value(
        "Current",
        "current",
        _CURRENT,
        "steady current at the surface, with the 1/7 power law below; 0 takes the deck's "
        "current, and still means none",
        0.0,
    ),
    Value(
        "CurrentDir", "current_heading", number("deg"), "propagation direction of the current", 0.0
    ),
    *_CURRENT_PARTS,
    Value(
        "WaterLevel",
        "water_level",
        number("m", minimum=-MAX_TIDE, maximum=MAX_TIDE),
        "height of still water above that of the deck; heave counts from it",
        0.0,
    ),
    Value("Hours", "hours", number("h", minimum=0), "hours in a year, for fatigue", 0.0),
    Value(
        "Safety",
        "safety",
        number(minimum=0),
        "partial safety factor on extremes; 0: a fatigue load case",
        1.0,
    ),
    Value("DLC", "design_case", _DESIGN_CASE, "design load case that the row belongs to", ""),
)
SHUTDOWN_COLUMNS = (
    Value(
        "PitchRate",
        "pitch_rate",
        number("deg/s", above=0, maximum=28),
        "rate at which a shutdown feathers the blades; -: no shutdown",
        None,
    ),
    Value("TorqueTime", "torque_time", number("s", minimum=0), "time to zero torque", 0.0),
    Value(
        "Gust",
        "gust",
        turbulence_kind(TURBULENCE_CLASSES, number("m/s", above=0)),
        "extreme operating gust during the shutdown",
        None,
    ),
    Value(
        "Delay", "delay", number("s", minimum=0), "from the start of the gust to the shutdown", 0.0
    ),
)
LOAD_CASES = TableSchema("NStates", "cases", "LOAD CASES", (*_COLUMNS, *_LOAD_CASE))
DESIGN_LOAD_CASES = replace(
    LOAD_CASES,
    columns=(*_COLUMNS, *(c for c in _LOAD_CASE if c.key not in ("hours", "design_case")), _SHARE),
)
NOISE_BAND = (
    Value("NoiseLow", "noise_low", number("Hz"), "lowest frequency of white noise", 0.005),
    Value("NoiseHigh", "noise_high", number("Hz"), "highest frequency of white noise", 0.2),
)


def load_case_row(case: LoadCase) -> dict[str, Any]:
    """Return the row of a study file for a load case of one sea.

    A row has no columns for the cut-off frequencies of a sea.
    """
    sea = case.sea
    row: dict[str, Any] = {
        "name": f"'{case.name}" if _SPECIAL_NAME.match(case.name) else case.name,
        "wind_speed": case.wind_speed,
        "turbulence": case.turbulence,
        "spectrum": sea.kind,
        "significant_height": sea.significant_height,
        "peak_period": sea.peak_period,
        "gamma": sea.gamma,
        "heading": sea.heading,
    }
    if sea.regular:
        height = sea.height / np.sqrt(2)
        row |= {"spectrum": "regular", "significant_height": height, "peak_period": sea.period}
    if sea.spreading is not None:
        row["spreading"] = sea.spreading
    if sea.spreading_range < 2 * np.pi:
        row["spreading_range"] = sea.spreading_range
    row["wind_heading"] = case.wind_heading
    if case.yaw_error:
        row["yaw_error"] = case.yaw_error
    if case.shear is not None:
        row["shear"] = case.shear
    if case.water_level:
        row["water_level"] = case.water_level
    if case.shutdown:
        row |= asdict(case.shutdown)
    if case.parked is None:
        row["turbine"] = "operating"
    else:
        row["turbine"] = "idling" if case.parked.idling else "parked"
        row |= {key: getattr(case.parked, key) for key in _PARKED}
        if case.parked.rotor_speed:
            row["rotor_speed"] = case.parked.rotor_speed
    if case.current is not None:
        row |= _current_cells(case.current)
    return row


def _row_sea(row: dict[str, Any], band: tuple[float, float]) -> SeaState:
    """Return the sea of a row of table LOAD CASES; raise ValueError if a value is missing.

    `band` holds the lowest and highest frequency of white noise [Hz].
    """
    spectrum = row["spectrum"]
    if spectrum == FROM_REFERENCE:
        raise ValueError(
            "the spectrum 'reference' needs time series in table REFERENCES of a study"
        )
    if isinstance(spectrum, dict):  # a tabulated spectrum
        sea = {"kind": "table", **spectrum}
    else:
        sea = {"kind": spectrum, **{key: row[key] for key in _SEA[spectrum]}}
        for column in (c for c in _COLUMNS if c.key in sea and c.key != "gamma"):
            if sea[column.key] is None:
                raise ValueError(f"{column.name} is missing")
    if spectrum == "regular":
        return regular_wave(row["significant_height"], row["peak_period"], row["heading"])
    if spectrum == "white_noise":
        sea["band"] = band
    sea["spreading_range"] = row["spreading_range"]
    state = SeaState(heading=row["heading"], spreading=row["spreading"], **sea)
    if isinstance(spectrum, dict):
        _check_against_table(row, **spectrum)
    return state


def _check_against_table(row: dict[str, Any], omega: np.ndarray, spectrum: np.ndarray) -> None:
    """Raise ValueError if Hs or Tp of a row contradict its tabulated spectrum, which is not scaled.

    The tolerances admit the nominal values of a measured sea, whose peak scatters most.
    """
    # Hs = 4 √m0, and Tp is the period at the peak of the spectrum.
    height = 4 * np.sqrt(np.trapezoid(spectrum, omega))
    period = 2 * np.pi / max(omega[spectrum.argmax()], 1e-9)
    for name, unit, stated, actual, tolerance in (
        ("Hs", "m", row["significant_height"], height, 0.05),
        ("Tp", "s", row["peak_period"], period, 0.15),
    ):
        if stated is not None and abs(stated - actual) > tolerance * actual:
            raise ValueError(
                f"{name} is {stated:g} {unit}, but the spectrum file has {actual:.3g} {unit} and is"
                f" used as it is; write - for {name}, or change the file"
            )


def _current_cells(current: Current) -> dict[str, Any]:
    """Return the cells of a current; `_row_current` is the inverse."""
    cells: dict[str, Any] = {"current": STILL if current.still else current.sub_surface}
    cells["current_heading"] = current.sub_surface_heading
    if current.near_surface or current.depth_independent:
        cells |= {column.key: getattr(current, column.key) for column in _CURRENT_PARTS}
    return cells


def _row_current(row: dict[str, Any]) -> Current | None:
    """Return the current of a row, or None if it keeps that of the deck."""
    speed, parts = row["current"], {column.key: row[column.key] for column in _CURRENT_PARTS}
    has_parts = parts["near_surface"] or parts["depth_independent"]
    if isinstance(speed, Current):
        if has_parts:
            raise ValueError("NearCurrent and UniformCurrent need a number under Current")
        return speed
    if not (speed or has_parts):
        return None
    return Current(sub_surface=speed, sub_surface_heading=row["current_heading"], **parts)


def _row_parked(row: dict[str, Any], wind_speed: float, given: set[str]) -> Parked | None:
    """Return the parked or idling rotor of a row, or None in operation.

    In calm air, None leaves the rotor as it is in the deck. `given` has the keys of the cells
    that are not blank.
    """
    stopped = row["turbine"] != "operating"
    position = {key: row[key] for key in _PARKED}
    parked = Parked(idling=row["turbine"] == "idling", rotor_speed=row["rotor_speed"], **position)
    if wind_speed > 0:
        if parked.rotor_speed and not stopped:
            raise ValueError("in wind, RotSpeed needs the Turbine parked")
        return parked if stopped else None
    # In calm air, only a yaw error, a blade pitch, an azimuth or a speed overrides the deck.
    yawed = stopped and row["yaw_error"] != 0
    return parked if yawed or given & {"blade_pitch", "azimuth", "rotor_speed"} else None


def _row_shutdown(row: dict[str, Any]) -> Shutdown | None:
    values = {column.key: row[column.key] for column in SHUTDOWN_COLUMNS if row.get(column.key)}
    if values and "pitch_rate" not in values:
        raise ValueError("TorqueTime, Gust and Delay describe a shutdown, which needs a PitchRate")
    return Shutdown(**values) if values else None


def _deck_sea(deck: Path | None, row: dict[str, Any], given: set[str]) -> list[SeaState]:
    """Return the seas of a deck; raise ValueError if it has none, or the row contradicts them.

    `given` has the keys of the row's cells that are not blank.
    """
    deck_sea = read_deck_sea(deck) if deck else None
    if deck_sea is None or deck_sea.sea is None:
        raise ValueError("the spectrum 'deck' needs a study file whose Deck has a wave spectrum")
    for key in given & {*_SEA["jonswap"], "heading", "spreading"}:
        if row[key] != getattr(deck_sea.sea, key):
            raise ValueError(
                "the spectrum 'deck' takes Hs, Tp, Gamma, WaveDir and Spreading from the deck; "
                "write - for them, or choose another spectrum"
            )
    return [deck_sea.sea, *deck_sea.more_seas]


def parse_load_cases(contents: Contents, deck: Path | None = None) -> tuple[LoadCase, ...]:
    """Load cases of a file; problems are added to its contents.

    Parameters
    ----------
    contents : Contents
        The parsed file, with the table `LOAD_CASES` and the values `NOISE_BAND`.
    deck : Path, optional
        Primary file for the spectrum `FROM_DECK`.
    """
    band = (contents["noise_low"], contents["noise_high"])

    def load_case(
        name: str | None, wind_speed: float, turbulence: str | float | None, line: int, **cells: Any
    ) -> LoadCase:
        """Return the load case of one row; `cells` has its further columns by key."""
        # `contents.cells` has the line and key of every cell that is not blank.
        given = {key for key in cells if (line, key) in contents.cells}
        spectrum = cells["spectrum"]
        if isinstance(spectrum, Path):
            seas = _deck_sea(spectrum, cells, given)
        elif spectrum == FROM_DECK:
            seas = _deck_sea(deck, cells, given)
        else:
            seas = [_row_sea(cells, band)]
        parked = _row_parked(cells, wind_speed, given)
        return LoadCase(
            name=name or f"line {line}",
            wind_speed=wind_speed,
            turbulence=turbulence or None,
            sea=seas[0],
            more_seas=tuple(seas[1:]),
            parked=parked,
            yaw_error=cells["yaw_error"] if wind_speed > 0 and not parked else 0.0,
            current=_row_current(cells),
            water_level=cells["water_level"],
            shutdown=_row_shutdown(cells),
            **{
                key: cells[key]
                for key in ("wind_heading", "shear", "hours", "safety", "design_case")
                if key in cells
            },
            line=line,
        )

    return _with_further_seas(contents, contents.rows("cases", load_case))


def _with_further_seas(contents: Contents, rows: Sequence[LoadCase]) -> tuple[LoadCase, ...]:
    """Return the load cases with the seas of their rows +NAME, and note conflicts."""
    cases: dict[str, LoadCase] = {}
    for row in rows:
        name = row.name[1:]
        if row.name.startswith("+") and (first := cases.get(name)):
            _check_same_case(contents, first, row)
            cases[name] = replace(first, more_seas=(*first.more_seas, *row.seas))
            continue
        if re.match(r"\+(?![\d.])", row.name):  # "+30" may name a direction
            hint = nearest(name, cases) or "write the name of its load case behind the sign"
            text = f"{row.name} adds a sea, but no load case {name!r} stands above it; {hint}"
            contents.problem("cases", text, row.line)
        is_guarded = row.name.startswith("'") and _SPECIAL_NAME.match(row.name)
        case = replace(row, name=name) if is_guarded else row
        if (first := cases.setdefault(case.name, case)) is not case:
            text = (
                f"line {first.line} has the name {case.name!r} too. For a load case of its own,"
                f" write another name, such as {case.name}-2. To add a simultaneous sea, write"
                f" +{case.name}"
            )
            contents.problem("cases", text, row.line)
    return tuple(cases.values())


def _check_same_case(contents: Contents, first: LoadCase, row: LoadCase) -> None:
    """Note a problem if a row +NAME differs from its load case in more than the sea."""
    if any(getattr(first, name) != getattr(row, name) for name in _SHARED_BY_SEAS):
        text = f"{row.name} and {first.name} have different winds, currents or water levels"
        contents.problem("cases", f"{text}; repeat those of {first.name} in this row", row.line)
    # A further row may repeat Hours and Safety of the first, or leave them blank or 0.
    safety = row.safety if (row.line, "safety") in contents.cells else first.safety
    if row.hours not in (0.0, first.hours) or safety not in (0.0, first.safety):
        text = f"{row.name} and {first.name} have different Hours or Safety"
        contents.problem("cases", f"{text}; give each load case its own name", row.line)
