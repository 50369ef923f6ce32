"""ServoDyn input files: structural control (tuned masses and liquid columns) and the controller."""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError, Problem
from fowtio.formats.deck.layouts import SERVO, STRUCTURAL_CONTROL
from fowtio.formats.deck.turbine.baseline_control import baseline_control
from fowtio.formats.file_log import note_doubtful
from fowtio.formats.format import Format
from fowtio.formats.openfast.discon import DISCON, Discon, read_discon
from fowtio.formats.openfast.input import InputFile, gives, read_input, unquote
from fowtio.formats.text import find_file, number_table, read_bytes, read_lines
from fowtio_model.conventions import freeze

CONTROL_PARTS = {"S": "platform", "T": "tower", "N": "nacelle", "B": "blade"}
_OLD_PARTS = {"N": "nacelle", "T": "tower"}  # CompNTMD and CompTTMD, up to OpenFAST 2.5
_INDEPENDENT, _OMNI_XY, _OMNI_XYZ, _LIQUID, _PRESCRIBED = (
    1,
    2,
    3,
    5,
    6,
)  # StC_DOF_MODE of version 5
_INSTANTS = 1000  # fewest samples of a prescribed load


@dataclass(frozen=True, eq=False, kw_only=True)
class StructuralControl:
    """A mass on a part of the turbine that moves against springs and dampers, or a load.

    Attributes
    ----------
    name : str
        Stem of its file.
    line : int
        Line of StC_DOF_MODE.
    part : str
        'platform', 'tower', 'nacelle' or 'blade'.
    position : (3,) array
        From the origin of the part (tower: its base; nacelle: tower top; blade: root) [m].
    mass : float
        Total [kg].
    axis : (k, 3) array
        Directions in which a mass is free; none for a fixed mass.
    free_mass, stiffness, damping : (k,) array
        Mass [kg], spring [N/m] and damper [N s/m] along each axis.
    load, follows : (6,) array, bool
        A prescribed force and moment [N, N m], and whether they turn with the part.
    """

    name: str
    path: Path
    line: int
    part: str
    position: np.ndarray
    mass: float
    axis: np.ndarray
    free_mass: np.ndarray
    stiffness: np.ndarray
    damping: np.ndarray
    load: np.ndarray
    follows: bool

    def __post_init__(self) -> None:
        freeze(
            self, position=(3,), axis=("k", 3), free_mass=("k",), stiffness=("k",), damping=("k",)
        )


@dataclass(frozen=True, kw_only=True)
class VariableSpeed:
    """OpenFAST's simple variable-speed control, on the generator's shaft.

    Attributes
    ----------
    rated_speed : float
        [rad/s]
    rated_torque : float
        [N m]
    optimal_gain : float
        Torque over the square of the speed below rated [N m s²/rad²].
    slip : float
        Of the transition to rated torque, as a fraction.
    efficiency : float
        Of the generator [-].
    """

    rated_speed: float
    rated_torque: float
    optimal_gain: float
    slip: float
    efficiency: float

    def curve(self) -> tuple[np.ndarray, np.ndarray]:
        """Return generator speeds [rad/s] and torques [N m] along regions 2, 2½ and 3."""
        synchronous = self.rated_speed / (1 + self.slip)
        slope = self.rated_torque / (self.rated_speed - synchronous)
        # Region 2 ends where its parabola meets the line of region 2½: K ω² = slope (ω - ω_sync).
        discriminant = slope * (slope - 4 * self.optimal_gain * synchronous)
        transition_speed = self.rated_speed
        if self.optimal_gain > 0 and discriminant > 0:
            transition_speed = (slope - np.sqrt(discriminant)) / (2 * self.optimal_gain)
        region_2 = np.linspace(0, transition_speed, 50)
        speed = np.append(region_2, [self.rated_speed, 10 * self.rated_speed])
        torque = np.append(self.optimal_gain * region_2**2, [self.rated_torque] * 2)
        return speed, torque


@dataclass(frozen=True, eq=False, kw_only=True)
class ServoDyn:
    """Content of a ServoDyn file.

    Attributes
    ----------
    controller : str
        'none', 'built-in' or 'Bladed-style library'.
    controller_input : Path or None
        Input file of the library (DLL_InFile), None when it does not exist.
    discon : Discon or None
        Content of that file when it is ROSCO's and can be read, or a published controller of the
        NREL 5 MW turbine.
    torque_curve : VariableSpeed or None
        OpenFAST's simple variable-speed control (VSContrl 1).
    notes : tuple of Problem
        Why ROSCO's input file could not be read.
    """

    path: Path
    controls: tuple[StructuralControl, ...]
    controller: str
    controller_input: Path | None
    discon: Discon | None
    torque_curve: VariableSpeed | None
    notes: tuple[Problem, ...] = ()

    @property
    def names_baseline(self) -> bool:
        """Whether `discon` is a published controller, known only by the name of its library."""
        return self.discon is not None and self.discon.path == self.path


def read_servodyn(path: str | Path, duration: float = 0.0) -> ServoDyn:
    """Return structural control and controller of a ServoDyn file, for a run's `duration` [s].

    Raises
    ------
    FormatError
        The file or a file of structural control cannot be read. A faulty input file of the
        controller only gives a note.
    """
    deck = read_input(path, SERVO)
    pitch_mode, torque_mode = (deck.integer(name, 0) for name in ("PCMode", "VSContrl"))
    uses_library = 5 in (pitch_mode, torque_mode)  # mode 5 is the Bladed-style DLL
    if uses_library:
        controller = "Bladed-style library"
    else:
        controller = "built-in" if pitch_mode or torque_mode else "none"

    controller_input = deck.optional_file("DLL_InFile")
    discon, notes = None, []
    try:
        discon = _discon(controller_input, deck) if uses_library else None
    except FormatError as error:  # load cases without wind need no controller
        notes.append(Problem(f"the controller is not used: {error}"))
    return ServoDyn(
        path=deck.path,
        controls=tuple(
            control
            for file, part in control_files(deck)
            if (control := read_structural_control(file, part, duration)) is not None
        ),
        controller=controller,
        controller_input=controller_input,
        discon=discon,
        torque_curve=_variable_speed(deck) if torque_mode == 1 else None,
        notes=tuple(notes),
    )


def _discon(path: Path | None, deck: InputFile) -> Discon | None:
    """Return ROSCO's input file or else a published controller, None for another one."""
    if path is not None and DISCON.recognises(path, read_bytes(path)):
        return read_discon(path)
    if path is not None:
        note_doubtful(path)
    return baseline_control(deck.text("DLL_FileName", ""), deck.path)


def _variable_speed(deck: InputFile) -> VariableSpeed:
    """Return ServoDyn's inputs of the simple variable-speed control in SI units."""
    rpm = np.pi / 30
    return VariableSpeed(
        rated_speed=deck.number("VS_RtGnSp") * rpm,
        rated_torque=deck.number("VS_RtTq"),
        optimal_gain=deck.number("VS_Rgn2K") / rpm**2,
        slip=deck.number("VS_SlPc") / 100,
        efficiency=deck.number("GenEff", 100.0) / 100,
    )


def control_files(deck: InputFile) -> list[tuple[Path, str]]:
    """Return the file of each structural control in ServoDyn, and the part that carries it."""
    files = []
    for letter, part in CONTROL_PARTS.items():
        count = deck.integer(f"Num{letter}StC", 0)
        names = deck.values(f"{letter}StCfiles")[:count] if count else []
        if len(names) < count:
            expected = f"{count} files of structural control"
            raise deck.error(f"{letter}StCfiles", expected, str(len(names)))
        files += [(_existing(deck, f"{letter}StCfiles", name), part) for name in names]
    # Up to OpenFAST 2.5, nacelle and tower could each have one tuned mass damper.
    for letter, part in _OLD_PARTS.items():
        if deck.flag(f"Comp{letter}TMD", False):
            files.append((deck.file(f"{letter}TMDfile"), part))
    return files


def _existing(deck: InputFile, name: str, text: str) -> Path:
    path = find_file(deck.path.parent, unquote(text))
    if path is None:
        raise deck.missing(name, unquote(text))
    return path


def read_structural_control(
    path: str | Path, part: str = "platform", duration: float = 0.0
) -> StructuralControl | None:
    """Return the mass or the steady load of a structural-control file.

    Parameters
    ----------
    part : str
        Part of the turbine that carries it.
    duration : float
        Of the run [s]; see `prescribed_loads`.

    Returns
    -------
    StructuralControl or None
        None when it is switched off, or a library commands its force.

    Raises
    ------
    FormatError
        The file cannot be read, or a required input is missing.
    """
    has_old_names = read_input(path).has("TMD_DOF_MODE")
    prefix = "TMD" if has_old_names else "StC"
    deck = read_input(path, "" if has_old_names else STRUCTURAL_CONTROL)

    def value(name: str) -> float:
        return deck.number(f"{prefix}_{name}", 0.0)

    # `free_mass` is the mass that can move along x, y and z.
    mode = dof_mode(deck)
    axes = [k for k, c in enumerate("XYZ") if deck.flag(f"{prefix}_{c}_DOF", False)]
    load, follows = np.zeros(6), False
    if mode == _INDEPENDENT:
        free_mass = [value(f"{c}_M") for c in "XYZ"]
        total_mass = sum(free_mass)
    elif mode in (_OMNI_XY, _OMNI_XYZ):
        axes = [0, 1, 2]
        total_mass = value("Omni_M") or value("XY_M") or value("X_M")
        free_mass = [total_mass, total_mass, total_mass if mode == _OMNI_XYZ else 0.0]
    elif mode == _LIQUID:
        axes = []
        total_mass = _liquid_mass(deck)
        free_mass = [0.0] * 3
    elif mode == _PRESCRIBED:
        total_mass = 0.0
        free_mass = [0.0] * 3
        load = prescribed_loads(deck.file("PrescribedForcesFile"), duration).mean(axis=0)
        name = "PrescribedForcesCoord"
        name += "Sys" if deck.has(f"{name}Sys") else ""  # both spellings are in use
        follows = deck.integer(name) == 2
    else:
        return None
    axes = [k for k in axes if free_mass[k] > 0]
    return StructuralControl(
        name=deck.path.stem,
        path=deck.path,
        line=deck.line(f"{prefix}_DOF_MODE"),
        part=part,
        position=np.array([value(f"P_{c}") for c in "XYZ"]),
        mass=total_mass,
        axis=np.eye(3)[axes],
        free_mass=np.array([free_mass[k] for k in axes]),
        stiffness=np.array([value(f"{'XYZ'[k]}_K") for k in axes]),
        damping=np.array([value(f"{'XYZ'[k]}_C") for k in axes]),
        load=load,
        follows=follows,
    )


def prescribed_loads(path: Path, duration: float) -> np.ndarray:
    """Return samples (instants, 6) of the loads in the second half of a run; raise FormatError.

    The analysis is stationary, so a ramp or a pulse at the start does not count. A `duration` [s]
    of zero stands for that of the series. Its last row holds to the end of a longer run.
    """
    lines = [re.split("[#!%]", line)[0] for line in read_lines(path)]
    table, _ = number_table(path, lines, 1, [7], "time, three forces and three moments")
    if not len(table):
        raise FormatError(path, expected="rows of time, forces and moments", found="none")
    time, *loads = table.T
    end = duration or time[-1]
    instants = np.linspace(end / 2, end, 2 * len(time) + _INSTANTS)
    return np.column_stack([np.interp(instants, time, load) for load in loads])


def dof_mode(deck: InputFile) -> int:
    """Return StC_DOF_MODE as numbered in OpenFAST 5, which moved modes 3 to 5 up by two."""
    mode = deck.integer("TMD_DOF_MODE" if deck.has("TMD_DOF_MODE") else "StC_DOF_MODE")
    return mode if deck.has("StC_Omni_M") or mode <= _OMNI_XY else mode + 2


def _liquid_mass(deck: InputFile) -> float:
    """Return the mass of both liquid columns: two vertical legs and the duct between them."""
    total = 0.0
    for c in "XY":
        names = (f"L_{c}", f"B_{c}", f"area_{c}", f"area_ratio_{c}", f"rho_{c}")
        length, width, area, ratio, density = (deck.number(name) for name in names)
        if area == 0:  # there is no column in this direction
            continue
        if ratio <= 0:
            raise deck.error(f"area_ratio_{c}", "a positive ratio of the areas")
        # The legs have the length L - B in all. The duct has the length B and the area / ratio.
        total += density * area * (length - width + width / ratio)
    return total


def _describe(servo: ServoDyn) -> list[tuple[str, str]]:
    listed = ", ".join(f"{c.name} ({c.mass:.4g} kg on the {c.part})" for c in servo.controls)
    return [("controller", servo.controller), ("structural control", listed or "none")]


SERVODYN = Format(
    name="ServoDyn input file",
    recognises=gives("PCMode", "VSContrl"),
    read=read_servodyn,
    describe=_describe,
)
