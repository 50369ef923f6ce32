"""ROSCO's input file (DISCON.IN), versions 1 to 2.10.

Each line is `value ! Name - description`. Values are found by name, so the order and the number of
lines do not matter. Where the meaning of a value changed between versions, the names that a file
has tell its version, and `read_parameters` translates it to version 2.10.

References
----------
ROSCO documentation, API changes between versions,
https://rosco.readthedocs.io/en/latest/source/api_change.html
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import reduce
from pathlib import Path

import numpy as np
from numpy.typing import ArrayLike

from fowtio.atomic import copy_path, path_inside, write_file
from fowtio.errors import FormatError
from fowtio.formats.format import Format, head_text
from fowtio.formats.openfast.input import InputFile, tokens
from fowtio.formats.openfast.native import NativeLibrary
from fowtio.formats.openfast.rotor_table import read_rotor_table
from fowtio.formats.text import find_file_or_beside, is_number, number, read_lines
from fowtio_model.turbine.control.controller import (
    FLOATING_HIGH_PASS,
    PASS,
    Filter,
    MotionFeedback,
    PitchControl,
    RotorController,
    SetPointSmoother,
    TorqueControl,
    WindEstimator,
    high_pass,
    low_pass,
    notch,
)

_NAMED = re.compile(r"([^!]*)!\s*([A-Za-z]\w*)")
_VERSION = re.compile(r"ROSCO (?:version |v)?(\d+)\.(\d+)")
_FIRST, _LAST = (1, 0), (2, 10)  # versions that are read
_SCHEDULE_FRACTION, _SCHEDULE_DAMPING = 0.25, 0.7  # ROSCO: filters of pitch and torque
_NOTCH_OF_SPEED, _NOTCH_OF_TOWER_TOP = 1, 2  # values of F_NotchType
_FIXED_HIGH_PASS = 0.0167  # rad/s, in Filters.f90 of the early versions
_POWER_MODE = 3  # of VS_ControlMode, since 2.9
_NEW_IN_2_10 = ("F_VSRefSpdCornerFreq", "VS_FBP", "SU_Mode", "SD_Method")
_MEASURED_WIND_FRACTION = 0.1  # of F_WECornerFreq; in ControllerBlocks.f90 since 2.10, before 1
_NEW_WITH_MODE = {
    "PRC_Mode": {"PRC_Comm": 0},
    "OL_Mode": {"OL_BP_Mode": 0, "OL_BP_FiltFreq": 0},
    "AWC_Mode": {"AWC_phaseoffset": 0},
    "CC_Mode": {"Ext_Interface": 1},
    "StC_Mode": {"Ext_Interface": 1},
}


@dataclass(frozen=True, kw_only=True)
class Discon:
    """Content of a DISCON.IN file.

    Attributes
    ----------
    performance_file : Path or None
        Rotor performance table; None when it does not exist.
    shutdown_speed : float or None
        Of the rotor, at which the turbine shuts down [rad/s]; None when the file has none.
    """

    path: Path
    controller: RotorController
    performance_file: Path | None
    shutdown_speed: float | None


def read_discon(path: str | Path) -> Discon:
    """Return the controller of a DISCON.IN file.

    Raises
    ------
    FormatError
        The file is not ROSCO's, or an input that the controller needs is missing or invalid.
    """
    try:
        return _discon(read_parameters(Path(path)), is_current=_is_current(Path(path)))
    except FormatError as error:
        raise _with_version(error, Path(path)) from None


def _is_current(path: Path) -> bool:
    """Return whether a DISCON.IN file is one for ROSCO 2.10."""
    return any(map(parameters_of_lines(path, read_lines(path)).has, _NEW_IN_2_10))


def _with_version(error: FormatError, path: Path) -> FormatError:
    """Return an error with a hint if an unsupported version of ROSCO is, or may be, its cause."""
    if not error.expected:  # the file does not exist
        return error
    stated = _VERSION.search(" ".join(read_lines(path)[:3]))
    if stated and not _FIRST <= (int(stated[1]), int(stated[2])) <= _LAST:
        cause = f"is for ROSCO {stated[1]}.{stated[2]}, which is not supported"
    elif not stated and error.expected.startswith("a line with"):  # an input is missing
        cause = "may be for a version of ROSCO that is not supported"
    else:
        return error
    known = " to ".join(f"{major}.{minor}" for major, minor in (_FIRST, _LAST))
    hint = f"The file {cause}; fowtio reads the versions {known}"
    return FormatError(path, error.line, error.expected, error.found, hint)


def _discon(file: InputFile, *, is_current: bool) -> Discon:
    """Return the controller of a file with the names and meanings of ROSCO 2.10."""
    gear_ratio = file.number("WE_GearboxRatio", 1.0)
    pitch = _pitch_control(file, gear_ratio)
    smoother = None
    if file.integer("SS_Mode", 0):
        smoother = SetPointSmoother(
            torque_gain=file.number("SS_VSGain"),
            pitch_gain=file.number("SS_PCGain"),
            filter=low_pass(file.number("F_SSCornerFreq")),
        )
    controller = RotorController(
        speed_filter=_speed_filter(file),
        notches=_in_series(_notches(file, "GenSpd")),
        pitch=pitch if file.integer("PC_ControlMode", 1) else None,
        held_pitch=pitch.fine,
        torque=_torque_control(file, gear_ratio),
        smoother=smoother,
        estimator=_estimator(file, is_current=is_current),
        floating=_floating_feedback(file),
        tower_damper=_tower_damper(file),
        source=str(file.path),
    )
    name = file.text("PerfFileName", "")
    # Files in which the shutdown is off may have any placeholder as its speed.
    has_limit = file.integer("SD_Mode", 0) and file.integer("SD_EnableGenSpeed", 0)
    shutdown_speed = file.number("SD_MaxGenSpd", 0.0) / gear_ratio if has_limit else 0.0
    return Discon(
        path=file.path,
        controller=controller,
        performance_file=find_file_or_beside(file.path.parent, name),
        shutdown_speed=shutdown_speed or None,
    )


def read_parameters(path: Path) -> InputFile:
    """Return the values of a DISCON.IN file with the names and meanings of ROSCO 2.10.

    Existing lines keep their numbers, and new inputs are appended.

    Raises
    ------
    FormatError
        The file is not ROSCO's, or an input that must be translated is invalid.
    """
    file = parameters_of_lines(path, read_lines(path))
    if not file.has("PC_GS_KP"):
        raise FormatError(path, None, "an input file of ROSCO (DISCON.IN)", "no PC_GS_KP")
    new = {name: value for name, value in _new_inputs(file).items() if not file.has(name)}
    return _with_values(file, new | _redefined_inputs(file) | _notch_inputs(file))


def write_parameters(path: Path, folder: Path) -> Path:
    """Write a DISCON.IN file for ROSCO 2.10 into a folder and return its path.

    Its tables are copied beside it: ROSCO cannot read paths that are long or contain blanks.

    Raises
    ------
    FormatError
        The file cannot be read, or a table that the controller needs is missing.
    """
    file = read_parameters(path)
    values = {} if _is_current(path) else _measured_wind_inputs(file)
    # A table is copied if it exists. It must exist if the switch that uses it is on.
    for name, mode in (("PerfFileName", "WE_Mode"), ("OL_Filename", "OL_Mode")):
        if file.integer(mode, 0) or file.optional_file(name):
            table = find_file_or_beside(file.path.parent, file.text(name, "")) or file.file(name)
            is_rotor = name == "PerfFileName"
            if is_rotor_table(table) if is_rotor else _is_own_table(table, path):
                copy_path(table, path_inside(folder, f"{name}.txt"))
                values[name] = f'"{name}.txt"'
            elif file.integer(mode, 0):
                expected = (
                    "a rotor performance table" if is_rotor else f"numbers beside {path.name}"
                )
                raise FormatError(table, expected=f"{expected} for {name}", found="another file")
            else:
                values[name] = '"unused"'

    # An external controller is not copied, so it needs absolute paths.
    for name in ("DLL_FileName", "DLL_InFile"):
        if library_file := file.optional_file(name):
            values[name] = (
                f'"{library_file.resolve()}"' if file.integer("Ext_Mode", 0) else '"unused"'
            )
    text = "\n".join(_with_values(file, values).lines)
    return write_file(path_inside(folder, "DISCON.IN"), text + "\n")


def _measured_wind_inputs(file: InputFile) -> dict[str, object]:
    """Return the filters with which ROSCO 2.10 follows the measured wind as earlier versions did.

    Without an estimator, these filter the wind twice at F_WECornerFreq ω. In 2.10, the first filter
    has a tenth of that input. The second has the whole for peak shaving and gain schedules, and
    F_VSRefSpdCornerFreq for the speed reference.
    """
    if file.integer("WE_Mode", 0):
        return {}
    corner = file.number("F_WECornerFreq")
    has_scheduled_feedback = file.integer("Fl_Mode", 0) and file.integer("Fl_n", 1) > 1
    if not (file.integer("PS_Mode", 0) or has_scheduled_feedback):  # this is exact
        return {"F_WECornerFreq": corner / _MEASURED_WIND_FRACTION}
    # No input gives the schedules two equal filters, so all signals keep their delay of 2 / ω.
    same_delay = corner * (1 + 1 / _MEASURED_WIND_FRACTION) / 2
    values: dict[str, object] = {"F_WECornerFreq": same_delay}
    if _torque_mode(file)[0] == "wind_estimate":
        values["F_VSRefSpdCornerFreq"] = same_delay
    return values


def is_rotor_table(path: Path) -> bool:
    """Return whether a file is a rotor performance table, and not some private text."""
    try:
        read_rotor_table(path)
    except FormatError:
        return False
    return True


def _is_own_table(table: Path, parameters: Path) -> bool:
    """Return whether a file can hold open-loop commands: mostly numbers, in ROSCO's folder."""
    rows = (line.replace(",", " ").split() for line in read_lines(table))
    is_numeric = [all(map(is_number, row)) for row in rows if row and row[0][0] not in "#!"]
    is_beside = table.resolve().is_relative_to(parameters.resolve().parent)
    return is_beside and 2 * sum(is_numeric) > len(is_numeric)


def with_gains(path: Path, gains: Mapping[str, ArrayLike]) -> bytes:
    """Return a DISCON.IN file with other values; all other lines and all comments stay as they are.

    A nonzero `Fl_Kp` switches the floating feedback on, as the file's version of ROSCO requires.
    Inputs that the file lacks are appended; only versions that read by name allow such files.
    """
    content = path.read_bytes().decode("latin-1")  # this encoding preserves every byte
    file = parameters_of_lines(path, content.split("\n"))
    values = dict(gains)
    if np.any(values.get("Fl_Kp", 0)) and not file.integer("Fl_Mode", 0):
        values |= _feedback_switches(file)
    texts = {name: " ".join(f"{x:.6g}" for x in np.ravel(value)) for name, value in values.items()}
    return "\n".join(_with_values(file, texts).lines).encode("latin-1")


def has_floating_feedback(path: Path) -> bool:
    """Return whether the floating feedback can be switched on in this DISCON.IN file.

    The first versions of ROSCO have no Fl_Mode. The next ones need their only notch filter for the
    feedback, so that filter must not be assigned to the generator speed.
    """
    file = parameters_of_lines(path, read_lines(path))
    if not _has_fixed_high_pass(file):  # a later version, without these limits
        return True
    return file.has("Fl_Mode") and file.integer("F_NotchType") != _NOTCH_OF_SPEED


def _feedback_switches(file: InputFile) -> dict[str, ArrayLike]:
    """Return the DISCON.IN values that switch on floating feedback of the nacelle's pitch rate.

    The feedback gets a single gain (Fl_n 1), and the filters that this version of ROSCO requires.
    """
    values: dict[str, ArrayLike] = {"Fl_Mode": _rotational_mode(file)}
    if file.integer("Fl_n", 1) != 1:
        values["Fl_n"] = 1
    if not _has_fixed_high_pass(file) and file.number("F_FlHighPassFreq", 0.0) <= 0:
        values["F_FlHighPassFreq"] = _floating_high_pass(file)
    if not file.has("VS_ConstPower") and not _notch_inputs(file):  # before 2.9, it needs a notch
        values["F_NotchType"] = _NOTCH_OF_TOWER_TOP
        values["F_NotchCornerFreq"] = 1.0
        values["F_NotchBetaNumDen"] = [0.25, 0.25]  # equal zeros and poles have no effect
    return values


def _has_fixed_high_pass(file: InputFile) -> bool:
    """Return whether a file is for the early versions, in which F_FlHighPassFreq is no input."""
    # Later files may omit that input, but not the other one that came with it.
    is_later = file.has("F_FlHighPassFreq") or file.has("F_WECornerFreq")
    return file.has("F_NotchType") and not is_later


def _floating_high_pass(file: InputFile) -> float:
    """Return the corner frequency [rad/s] of the high-pass filter of the floating feedback."""
    if _has_fixed_high_pass(file):
        return _FIXED_HIGH_PASS
    corner = file.number("F_FlHighPassFreq", 0.0)
    return corner if corner > 0 else FLOATING_HIGH_PASS


def _rotational_mode(file: InputFile) -> int:
    """Return the Fl_Mode of the pitch rate, which was 1 until the translation was added.

    That change came between F_FlHighPassFreq and F_WECornerFreq, and brought no input of its own.
    In files without the latter, only the description of Fl_Mode tells.
    """
    description = file.lines[file.line("Fl_Mode") - 1] if file.has("Fl_Mode") else ""
    is_early = file.has("F_NotchType") and not file.has("F_WECornerFreq")
    return 1 if is_early and "rotational" not in description else 2


def external_controllers(path: Path) -> list[NativeLibrary]:
    """Return the library that ROSCO would load for Ext_Mode, which need not be an existing path.

    As in ROSCO, the name of an input is the second word of a line. If several lines set Ext_Mode,
    any of them counts, so that a line which only ROSCO ignores cannot hide the library.
    """
    rows = [re.findall(r"[^ \t\r,;!'\"]+", line) for line in read_lines(path)]
    inputs = [(row[1].strip().lower(), row[0]) for row in rows if len(row) > 1]
    if all(value == "0" for name, value in inputs if name == "ext_mode"):
        return []
    values = dict(inputs)
    return [NativeLibrary(Path(values.get("dll_filename", "")), f"Ext_Mode in {path.name}")]


def parameters_of_lines(path: Path, lines: list[str]) -> InputFile:
    """Return the file with its values by name, the first where a name is repeated."""
    out = InputFile(path, lines)
    for i, line in enumerate(lines, start=1):
        named = _NAMED.match(line)
        if named and named[1].strip():
            out.entries.setdefault(named[2].lower(), (i, tokens(named[1]), named[2]))
    return out


def _with_values(file: InputFile, values: Mapping[str, object]) -> InputFile:
    """Return a file with new values by name, keeping the comments and appending new inputs."""
    lines = list(file.lines)
    for name, value in values.items():
        if file.has(name):
            old, _, comment = lines[file.line(name) - 1].partition("!")
            lines[file.line(name) - 1] = f"{value} ".ljust(min(len(old), 20)) + f"!{comment}"
        else:  # an empty last line stands for the final line break, and stays last
            end = len(lines) if lines[-1] else len(lines) - 1
            lines.insert(end, f"{value}   ! {name}")
    return parameters_of_lines(file.path, lines)


def _new_inputs(file: InputFile) -> dict[str, object]:
    """Return inputs that ROSCO 2.10 requires, with the values that act as earlier versions did."""
    corner = file.text("F_WECornerFreq", "0.20944")  # rad/s, a constant in early versions
    values: dict[str, object] = {"F_WECornerFreq": corner, "F_VSRefSpdCornerFreq": corner}
    if file.integer("Fl_Mode", 0) or _has_fixed_high_pass(file):
        values["F_FlHighPassFreq"] = _floating_high_pass(file)
    if file.has("F_NotchType") and file.number("FA_KI", 0.0) > 0:  # -1 switched the damper off
        values |= {"TD_Mode": 1, "FA_HPFCornerFreq": file.text("FA_HPF_CornerFreq", "0")}
    if file.integer("IPC_ControlMode", 0):  # active at all wind speeds
        values |= {"IPC_Vramp": "0 0.1", "IPC_SatMode": 0, "IPC_KP": "0 0"}
    if file.integer("SD_Mode", 0) and file.has("SD_CornerFreq"):  # triggered by the pitch alone
        corners = (f"SD_{signal}CornerFreq" for signal in ("Pitch", "YawError", "GenSpd"))
        values |= dict.fromkeys(corners, file.text("SD_CornerFreq"))
        off = "TimeActivate EnableYawError EnableGenSpeed EnableTime MaxYawError MaxGenSpd Time"
        values |= {f"SD_{name}": 0 for name in off.split()}
        values |= {"SD_EnablePitch": 1, "SD_Method": 1, "SD_Stage_N": 1, "SD_StageTime": 1e6}
        values["SD_MaxPitchRate"] = file.text("PC_MaxRat")
        values["SD_MaxTorqueRate"] = file.text("VS_MaxRat")
    for mode, inputs in _NEW_WITH_MODE.items():
        if file.integer(mode, 0):
            values |= inputs
    return values


def _redefined_inputs(file: InputFile) -> dict[str, object]:
    """Return the values for ROSCO 2.10 of those inputs whose meaning has changed."""
    values: dict[str, object] = {}
    if not file.has("VS_ConstPower"):  # before 2.9 the odd modes held the power constant
        mode = file.choice("VS_ControlMode", range(4), "a VS_ControlMode of 0, 1, 2, 3")
        # The old modes 0 and 1 become 1 (k ω²), and 2 and 3 become 2 (tip-speed-ratio tracking).
        values = {"VS_ControlMode": 1 + mode // 2, "VS_ConstPower": mode % 2}
    elif file.integer("VS_ControlMode", 0) == _POWER_MODE and not any(map(file.has, _NEW_IN_2_10)):
        # The speed reference of 2.9 is (P / k)^⅓ for the electrical power P, filtered at
        # VS_PwrFiltF. That of 2.10 is (P / η k)^⅓, with the generator's efficiency η.
        efficiency = file.number("VS_GenEff", 100.0) / 100
        values["VS_Rgn2K"] = file.number("VS_Rgn2K") / efficiency
        if file.has("VS_PwrFiltF"):
            values["F_VSRefSpdCornerFreq"] = file.text("VS_PwrFiltF")
    if file.integer("Fl_Mode", 0) == _rotational_mode(file):
        values["Fl_Mode"] = 2  # feedback of the pitch rate
    if len(_numbers(file, "Ind_BldPitch")) == 1:  # now one index for each blade
        values["Ind_BldPitch"] = " ".join(3 * file.values("Ind_BldPitch"))
    return values


def _notch_inputs(file: InputFile) -> dict[str, object]:
    """Return the inputs of ROSCO 2.10 that replace the single notch filter of earlier versions.

    Before 2.9, F_NotchType assigned it to the generator speed (1), the tower top (2) or both (3).
    """
    kind = file.integer("F_NotchType", 0)
    if not kind or file.number("F_NotchCornerFreq") <= 0:
        return {}
    numerator, denominator = file.array("F_NotchBetaNumDen", 1, 2)[0]
    return {
        "F_NumNotchFilts": 1,
        "F_NotchFreqs": file.text("F_NotchCornerFreq"),
        "F_NotchBetaNum": numerator,
        "F_NotchBetaDen": denominator,
        "F_GenSpdNotch_N": kind % 2,  # one filter for the types 1 and 3
        "F_GenSpdNotch_Ind": 1,
        "F_TwrTopNotch_N": kind // 2,  # one filter for the types 2 and 3
        "F_TwrTopNotch_Ind": 1,
    }


def _numbers(file: InputFile, name: str) -> np.ndarray:
    """Return all numbers of a name, an empty array when it is absent."""
    if not file.has(name):
        return np.zeros(0)
    try:
        return np.array([number(token) for token in file.values(name)])
    except ValueError:
        written = " ".join(file.values(name))
        raise file.error(name, f"numbers for {name}", written) from None


def _table(file: InputFile, count: str, *names: str) -> tuple[np.ndarray, ...]:
    """Return columns of equal length, with at most as many rows as the input `count` gives."""
    columns = tuple(_numbers(file, name)[: file.integer(count, None)] for name in names)
    for name, column in zip(names[1:], columns[1:], strict=True):
        if len(column) != len(columns[0]):
            expected = f"{len(columns[0])} numbers for {name}, as many as for {names[0]}"
            line = file.line(name) if file.has(name) else None
            raise FormatError(file.path, line, expected, f"{len(column)}")
    return columns


def _in_series(filters: list[Filter]) -> Filter:
    return reduce(Filter.then, filters, PASS)


def _speed_filter(file: InputFile) -> Filter:
    second = file.integer("F_LPFType", 1) == 2
    return low_pass(file.number("F_LPFCornerFreq"), file.number("F_LPFDamping") if second else None)


def _notches(file: InputFile, signal: str) -> list[Filter]:
    """Return the notch filters of the generator speed ('GenSpd') or the tower top ('TwrTop').

    ROSCO defines all notch filters in one table. Each signal lists the rows that it uses, counted
    from 1.
    """
    count = file.integer(f"F_{signal}Notch_N", 0)
    index = _numbers(file, f"F_{signal}Notch_Ind")[:count].astype(int) - 1
    rows = np.array(
        _table(file, "F_NumNotchFilts", "F_NotchFreqs", "F_NotchBetaNum", "F_NotchBetaDen")
    ).T
    if count and (len(index) < count or index.min() < 0 or index.max() >= len(rows)):
        name = f"F_{signal}Notch_Ind"
        expected = f"{count} indices of the {len(rows)} notch filters"
        written = " ".join(file.values(name)) if file.has(name) else "none"
        raise file.error(f"F_{signal}Notch_N", expected, written)
    # A row has the frequency and the two damping ratios. A frequency of zero means no filter.
    return [notch(*rows[k]) for k in index if rows[k, 0] > 0]


def _pitch_control(file: InputFile, gear_ratio: float) -> PitchControl:
    """Return ROSCO's pitch control, with set point and gains referred to the rotor speed."""
    schedule, proportional, integral = _table(
        file, "PC_GS_n", "PC_GS_angles", "PC_GS_KP", "PC_GS_KI"
    )
    wind, minimum = np.zeros((2, 0))
    if file.integer("PS_Mode", 0):  # a minimum pitch that depends on the wind speed
        wind, minimum = _table(file, "PS_BldPitchMin_N", "PS_WindSpeeds", "PS_BldPitchMin")
    actuator_order = file.integer("PA_Mode", 0)
    actuator = PASS
    if actuator_order:
        damping = file.number("PA_Damping") if actuator_order == 2 else None
        actuator = low_pass(file.number("PA_CornerFreq"), damping)
    corner = _SCHEDULE_FRACTION * file.number("F_LPFCornerFreq")
    return PitchControl(
        speed=file.number("PC_RefSpd") / gear_ratio,
        schedule=schedule,
        proportional=proportional * gear_ratio,
        integral=integral * gear_ratio,
        schedule_filter=low_pass(corner, _SCHEDULE_DAMPING),
        lowest=file.number("PC_MinPit"),
        highest=file.number("PC_MaxPit"),
        fine=file.number("PC_FinePit"),
        rate=file.number("PC_MaxRat"),
        minimum_wind=wind,
        minimum_pitch=minimum,
        actuator=actuator,
    )


def _torque_mode(file: InputFile) -> tuple[str, bool]:
    """Return the mode of the torque control and whether it holds the power above rated wind."""
    names = {0: "none", 1: "optimal", 2: "wind_estimate", 3: "power", 4: "torque"}
    mode = file.choice("VS_ControlMode", names, "a VS_ControlMode of 0, 1, 2, 3, 4")
    return names[mode], bool(file.integer("VS_ConstPower"))


def _torque_control(file: InputFile, gear_ratio: float) -> TorqueControl:
    """Return ROSCO's torque control, referred from the generator to the rotor shaft.

    With the gear ratio N, speeds are divided by N and torques multiplied by N. A gain of torque per
    speed therefore takes N², and one of torque per squared speed N³.
    """
    mode, constant = _torque_mode(file)
    corner = file.number("F_VSRefSpdCornerFreq")
    return TorqueControl(
        mode=mode,
        rated_speed=file.number("VS_RefSpd") / gear_ratio,
        minimum_speed=file.number("VS_MinOMSpd") / gear_ratio,
        rated_torque=file.number("VS_RtTq") * gear_ratio,
        lowest=file.number("VS_MinTq", 0.0) * gear_ratio,
        highest=file.number("VS_MaxTq") * gear_ratio,
        transition=file.number("VS_ArSatTq", file.number("VS_RtTq")) * gear_ratio,
        rate=file.number("VS_MaxRat") * gear_ratio,
        proportional=_numbers(file, "VS_KP")[0] * gear_ratio**2,
        integral=_numbers(file, "VS_KI")[0] * gear_ratio**2,
        optimal_gain=file.number("VS_Rgn2K") * gear_ratio**3,
        tip_speed_ratio=file.number("VS_TSRopt", 0.0),
        reference_filter=low_pass(corner),
        switch_pitch=file.number("PC_Switch", 0.0),
        constant_power=constant,
        rated_power=file.number("VS_RtPwr"),
        efficiency=file.number("VS_GenEff", 100.0) / 100,
        curve_speed=np.zeros(0),
        curve_torque=np.zeros(0),
    )


def _estimator(file: InputFile, *, is_current: bool) -> WindEstimator:
    """Return ROSCO's wind speed estimator with the filters of its inputs and its output.

    Since 2.10 (`is_current`), the measured wind is filtered at a tenth of the corner frequency.
    """
    corner = file.number("F_WECornerFreq")
    wind, pole = _table(file, "WE_FOPoles_N", "WE_FOPoles_v", "WE_FOPoles")
    return WindEstimator(
        kind={1: "immersion", 2: "kalman"}.get(file.integer("WE_Mode", 0), "filter"),
        gain=file.number("WE_Gamma", 0.0),
        measured=low_pass(corner * _MEASURED_WIND_FRACTION if is_current else corner),
        output=low_pass(corner),
        torque=low_pass(file.number("F_LPFCornerFreq"), _SCHEDULE_DAMPING),
        pole_wind=wind,
        pole=pole,
        radius=file.number("WE_BladeRadius", None),
        air_density=file.number("WE_RhoAir", None),
        inertia=file.number("WE_Jtot", None),
    )


def _floating_feedback(file: InputFile) -> MotionFeedback:
    """Return ROSCO's floating feedback, a blade pitch in proportion to the nacelle's velocity.

    It has its filters even if Fl_Mode is 0, so that a gain can be given later.
    """
    mode = file.integer("Fl_Mode", 0)
    high = high_pass(_floating_high_pass(file))
    corner = _numbers(file, "F_FlCornerFreq")
    feedback = MotionFeedback(
        rotational=mode != 1,  # Fl_Mode 1 feeds back the translation, and 2 the pitch rate
        # Frequency and damping ratio of the low-pass filter. Those that the file omits are taken
        # from the defaults 0 (no filter) and 1.
        corner=np.append(corner, [0.0, 1.0][len(corner) :])[:2],
        filter=_in_series([high, *_notches(file, "TwrTop")]),
    )
    if not mode:
        return feedback
    # The gains Fl_Kp apply at the wind speeds Fl_U, and Fl_n is their number.
    gain, wind = (_table(file, "Fl_n", name)[0] for name in ("Fl_Kp", "Fl_U"))
    if len(wind) != len(gain):  # without a schedule, the first gain applies at all wind speeds
        wind = np.zeros(1)
    return replace(feedback, wind=wind, gain=-gain[: len(wind)])


def _tower_damper(file: InputFile) -> MotionFeedback:
    if not file.integer("TD_Mode", 0):
        return MotionFeedback()
    gain = np.array([file.number("FA_KI")])
    return MotionFeedback(gain=gain, filter=high_pass(file.number("FA_HPFCornerFreq")))


def _recognises(path: Path, head: bytes) -> bool:
    return "PC_GS_KP" in head_text(head) and "VS_ControlMode" in head_text(head)


def _describe(content: Discon) -> list[tuple[str, str]]:
    controller = content.controller
    torque, pitch = controller.torque, controller.pitch
    law = torque.mode.replace("_", " ")
    above = "constant power" if torque.constant_power else "constant torque"
    speed = torque.rated_speed * 30 / np.pi
    table = content.performance_file.name if content.performance_file else "not found"
    return [
        ("rated", f"{torque.rated_power / 1e6:.4g} MW at {speed:.4g} rpm of the rotor"),
        ("torque", f"{law} below rated wind, {above} above"),
        ("pitch", f"PI, {len(pitch.schedule)} gains" if pitch else "fixed"),
        ("feedback of the nacelle's motion", str(len(controller.feedback) or "none")),
        ("rotor performance table", table),
    ]


DISCON = Format(
    name="ROSCO input file (DISCON.IN)",
    recognises=_recognises,
    read=read_discon,
    describe=_describe,
)
