"""OrcaFlex vessel types in a text data file (.yml), as OrcaFlex and OrcaWave write them.

Source of the format: OrcaFlex's help, pages on vessel types (conventions, structure, load RAOs,
stiffness, added mass and damping). SI there means tonnes, kilonewtons, metres. The file states its
own conventions of frequency, phase and sign, and they are obeyed. OrcaFlex's hydrostatic stiffness
has the weight's term; it is taken off with the draught's mass and centre of mass. OrcaFlex has no
gravity setting in SI: 9.80665 m/s2.
"""

from __future__ import annotations

import reprlib
from collections.abc import Callable
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.bounded import parse_yaml
from fowtio.formats.format import Format, head_text
from fowtio.formats.hydro.common import (
    WEIGHT_SUBTRACTED,
    CoefficientFields,
    choose_body,
    coefficients,
    describe_hydro,
    finite,
    hydro_problems,
    mark_missing,
    phase_to_origin,
    wave_number,
)
from fowtio.formats.text import number, read_lines
from fowtio_model.conventions import STANDARD_GRAVITY, move_force, weight_stiffness
from fowtio_model.hydro.bodies import HydroBody
from fowtio_model.hydro.coefficients import HydroCoefficients

_KILO = 1000.0  # tonnes, kilonewtons
_MODES = ("Surge", "Sway", "Heave", "Roll", "Pitch", "Yaw")
_AXES = ("X", "Y", "Z", "Rx", "Ry", "Rz")
_SIGNS = {
    "SurgePositive": ("forward", "aft"),
    "SwayPositive": ("port", "starboard"),
    "HeavePositive": ("up", "down"),
    "RollPositiveStarboard": ("down", "up"),
    "PitchPositiveBow": ("down", "up"),
    "YawPositiveBow": ("port", "starboard"),
}
_EVENTS = {
    "crest": 0.0,
    "zero up-crossing": 0.5 * np.pi,
    "trough": np.pi,
    "zero down-crossing": -0.5 * np.pi,
}
YamlMapping = dict[str, Any]  # of texts, lists and further mappings


def read_orcaflex(
    path: str | Path,
    *,
    body: str | int | None = None,
    draught: str | int | None = None,
    depth: float | None = None,
    repair: bool = True,
) -> HydroCoefficients:
    """Return the coefficients of a vessel type of an OrcaFlex text file.

    Parameters
    ----------
    body : str or int, optional
        Name or number (from 1) of the vessel type of a file with several.
    draught : str or int, optional
        Name or number of the draught of a type with several.
    depth : float, optional
        Water depth [m] of the diffraction run, where it is not that of the file's Environment.

    Returns
    -------
    HydroCoefficients
        Moments are about the vessel's origin, and phases refer to a wave crest there.

    Raises
    ------
    FormatError
        The file is incomplete, has units other than SI, or has a constant added mass.
    """
    path = Path(path)
    tree = parse_yaml(path, "\n".join(read_lines(path)), as_texts=True)
    units = _get(path, tree, "General", "UnitsSystem")
    if units != "SI":
        raise FormatError(
            path,
            expected="UnitsSystem SI",
            found=str(units),
            hint="Change the units in OrcaFlex and save again",
        )

    types = _get(path, tree, "VesselTypes", kind=list)
    vessel = types[choose_body(path, body, [_get(path, t, "Name") for t in types], "vessel type")]
    draughts = _get(path, vessel, "Draughts", kind=list)
    draught_data = draughts[
        choose_body(path, draught, [_get(path, d, "Name") for d in draughts], "draught")
    ]

    if "DisplacementRAOs" in draught_data and "LoadRAOs" not in draught_data:
        hint = "fowtio writes displacement RAOs, but reads only hydrodynamic coefficients"
        raise FormatError(path, None, "a vessel type with load RAOs", "displacement RAOs", hint)

    density = _KILO * _number(path, _get(path, tree, "Environment", "Density"))
    depth = _number(path, _get(path, tree, "Environment", "WaterDepth")) if depth is None else depth
    to_omega = _frequency(path, vessel)
    point = _point(path, draught_data, "ReferenceOrigin")
    by_period = _get(path, vessel, "WavesReferredToBy").startswith("period")
    radiation = _radiation(path, draught_data, to_omega, by_period)
    volume = _number(path, _get(path, draught_data, "DisplacedVolume"))
    buoyancy_centre = _point(path, draught_data, "CentreOfBuoyancy")
    stiffness = _stiffness(
        path, draught_data, point, density * STANDARD_GRAVITY * volume, buoyancy_centre
    )
    force = _load_raos(path, vessel, draught_data, to_omega, radiation["omega"], depth, point)
    fields = radiation | force
    fields |= {"hydrostatic_stiffness": stiffness, "contents": WEIGHT_SUBTRACTED}
    fields |= {"density": density, "gravity": STANDARD_GRAVITY, "depth": depth}
    vessel_body = HydroBody(position=point, volume=volume, centre_of_buoyancy=buoyancy_centre)
    return coefficients(path, [vessel_body], repair=repair, **fields)


def _get(path: Path, tree: Any, *keys: str, kind: type = str) -> Any:
    """Return the text, list or mapping under nested keys."""
    for key in keys:
        if not isinstance(tree, dict) or not tree.get(key):
            raise FormatError(
                path, expected=f"'{key}:' with a value", found="none", hint="Is the file complete?"
            )
        tree = tree[key]
    if not isinstance(tree, kind):
        what = {"str": "one value", "list": "a list", "dict": "further keys"}[kind.__name__]
        raise FormatError(path, expected=f"{what} under {keys[-1]}", found=reprlib.repr(tree))
    return tree


def _number(path: Path, text: Any) -> float:
    if isinstance(text, float) or text == "Infinity":
        return float(text)
    try:
        return number(text)
    except ValueError, AttributeError, TypeError:
        raise FormatError(path, expected="a number", found=reprlib.repr(text).strip("'")) from None


def _point(
    path: Path, tree: YamlMapping, key: str, otherwise: np.ndarray | None = None
) -> np.ndarray:
    """Return the point (3) [m] under a key.

    '~' stands for the coordinate of `otherwise` where that is given.
    """
    values = _get(path, tree, key, kind=list)
    if len(values) != 3:
        raise FormatError(
            path, expected=f"three coordinates under {key}", found=reprlib.repr(values)
        )
    if otherwise is not None:
        values = [o if v == "~" else v for v, o in zip(values, otherwise, strict=True)]
    return np.array([_number(path, v) for v in values])


def _matrix(path: Path, tree: YamlMapping, key: str, shape: tuple[int | None, int]) -> np.ndarray:
    """Return the table of numbers under a key; shape[0] None is any number of rows."""
    rows = _get(path, tree, key, kind=list)
    widths = {len(r) if isinstance(r, list) else 0 for r in rows}
    if widths != {shape[1]} or (shape[0] is not None and len(rows) != shape[0]):
        what = f"{shape[0] or 'rows'} x {shape[1]} numbers under {key.split(',')[0]}"
        raise FormatError(
            path,
            expected=what,
            found=f"{len(rows)} rows of {sorted(widths)}",
            hint="Is the file complete?",
        )
    try:
        return finite([[number(mark_missing(v).strip()) for v in row] for row in rows])
    except ValueError, AttributeError, TypeError:
        raise FormatError(
            path, expected=f"numbers under {key.split(',')[0]}", found="others"
        ) from None


def _frequency(path: Path, vessel: YamlMapping) -> Callable[[np.ndarray], np.ndarray]:
    """Return the function from the file's frequency or period to omega."""
    text = _get(path, vessel, "WavesReferredToBy")
    functions = {
        "frequency (rad/s)": lambda w: w,
        "frequency (Hz)": lambda f: 2 * np.pi * f,
        "period (s)": lambda t: 2 * np.pi / np.where(np.asarray(t) == 0, 1e-300, t),
    }
    if text not in functions:
        raise FormatError(path, expected=" or ".join(functions), found=text)
    return functions[text]


def _radiation(
    path: Path,
    draught_data: YamlMapping,
    to_omega: Callable[[np.ndarray], np.ndarray],
    by_period: bool,
) -> CoefficientFields:
    """Return the frequencies, added mass and radiation damping of a draught, in SI units.

    `to_omega` converts the file's frequencies, or its periods if `by_period`, to rad/s. The added
    mass at zero and at infinite frequency is returned separately.
    """
    method = _get(path, draught_data, "AMDMethod")
    if method != "Frequency dependent":
        raise FormatError(path, expected="AMDMethod 'Frequency dependent'", found=method)
    blocks = _get(path, draught_data, "FrequencyDependentAddedMassAndDamping", kind=list)
    values = np.array([_number(path, _get(path, b, "AMDPeriodOrFrequency")) for b in blocks])
    keys = [", ".join(name + axis for axis in _AXES) for name in ("AddedMassMatrix", "Damping")]
    # The key of a matrix is the list of its column names: "DampingX, DampingY, ...".
    added, damping = _KILO * np.array([[_matrix(path, b, k, (6, 6)) for b in blocks] for k in keys])

    infinite = np.isinf(values)
    zero = values == 0
    if by_period:  # a period of zero is the infinite frequency
        infinite, zero = zero, infinite
    finite = ~(infinite | zero)
    if np.any(values < 0) or not np.any(finite):
        raise FormatError(
            path, expected="added mass and damping at finite frequencies", found=f"{values}"
        )
    return {
        "omega": np.asarray(to_omega(values[finite]), dtype=float),
        "added_mass": added[finite],
        "radiation_damping": damping[finite],
        "added_mass_zero": added[zero][0] if np.any(zero) else None,
        "added_mass_infinite": added[infinite][0] if np.any(infinite) else None,
    }


def _stiffness(
    path: Path,
    draught_data: YamlMapping,
    point: np.ndarray,
    buoyancy_force: float,
    buoyancy_centre: np.ndarray,
) -> np.ndarray:
    """Return the buoyancy stiffness (6, 6) about the reference origin `point`.

    The file has the heave, roll and pitch terms of weight and buoyancy together. The weight's terms
    are subtracted, and the roll-yaw and pitch-yaw terms of the buoyancy are added.
    """
    matrix = np.zeros((6, 6))
    key = "HydrostaticStiffnessz, HydrostaticStiffnessRx, HydrostaticStiffnessRy"
    matrix[2:5, 2:5] = _KILO * _matrix(path, draught_data, key, (3, 3))
    mass = _KILO * _number(path, _get(path, draught_data, "Mass"))
    is_old = "CentreOfGravity" in draught_data  # up to OrcaFlex 11.1
    centre = _point(path, draught_data, "CentreOfGravity" if is_old else "CentreOfMass")
    matrix[2:5, 2:5] -= weight_stiffness(mass, centre - point, STANDARD_GRAVITY)[2:5, 2:5]
    # The buoyancy [N] acts like a negative mass under unit gravity.
    matrix[3:5, 5] = weight_stiffness(-buoyancy_force, buoyancy_centre - point, gravity=1.0)[3:5, 5]
    return matrix


def _load_raos(
    path: Path,
    vessel: YamlMapping,
    draught_data: YamlMapping,
    to_omega: Callable[[np.ndarray], np.ndarray],
    omega: np.ndarray,
    depth: float,
    point: np.ndarray,
) -> CoefficientFields:
    """Return headings [rad] and excitation (headings, frequencies, 6) of a draught's load RAOs.

    Moments are about `point`, and phases refer to a crest at the vessel's origin. The result is
    empty if the draught has no RAOs.
    """
    raos = _get(path, draught_data, "LoadRAOs", kind=dict)
    tables = raos.get("RAOs")
    if not tables:
        return {}
    names = ", ".join(
        ["RAOPeriodOrFrequency", *(f"RAO{m}{part}" for m in _MODES for part in ("Amp", "Phase"))]
    )
    origin = _point(path, raos, "RAOOrigin")
    phase_origin = _point(path, raos, "PhaseOrigin", origin)
    heading, force = [], []
    for table in tables:
        heading.append(_number(path, _get(path, table, "RAODirection")))
        rows = _matrix(path, table, names, (None, 13))  # frequency, and six amplitudes with phases

        rao_omega = np.asarray(to_omega(rows[:, 0]), dtype=float)
        sorted_rows = _in_radiation_order(path, rows, rao_omega, omega)
        amplitude = sorted_rows[:, 1::2]
        phase = sorted_rows[:, 2::2]
        force.append(_phasors(path, vessel, amplitude, phase))

    angle = np.radians(heading)
    excitation = move_force(np.array(force), point - origin)
    return {
        "heading": angle,
        "excitation": phase_to_origin(
            excitation, angle, wave_number(path, omega, depth, STANDARD_GRAVITY), phase_origin
        ),
    }


def _in_radiation_order(
    path: Path, rows: np.ndarray, rao_omega: np.ndarray, omega: np.ndarray
) -> np.ndarray:
    """Reorder RAO rows from their frequencies `rao_omega` to those of the added mass, `omega`."""
    rao_order, radiation_order = np.argsort(rao_omega), np.argsort(omega)
    if len(rows) != len(omega) or not np.allclose(
        rao_omega[rao_order], omega[radiation_order], rtol=1e-6
    ):
        raise FormatError(
            path,
            expected=f"load RAOs at the {len(omega)} frequencies of the added mass",
            found=f"at {len(rows)}",
        )
    sorted_rows = np.empty_like(rows)
    sorted_rows[radiation_order] = rows[rao_order]
    return sorted_rows


def _phasors(
    path: Path, vessel: YamlMapping, amplitude: np.ndarray, phase: np.ndarray
) -> np.ndarray:
    """Return complex forces [N, N m per metre of amplitude] by the vessel type's conventions."""
    if _choice(path, vessel, "RAOPhaseUnitsConvention", ("degrees", "radians")) == "degrees":
        phase = np.radians(phase)
    phase_convention = _choice(path, vessel, "RAOPhaseConvention", ("leads", "lags"))
    phase_sign = 1.0 if phase_convention == "leads" else -1.0
    # The phases may refer to a crest, a trough or a zero crossing of the wave.
    reference_phase = _EVENTS[_choice(path, vessel, "RAOPhaseRelativeToConvention", tuple(_EVENTS))]
    wave_unit = _choice(path, vessel, "RAOWaveUnit", ("amplitude", "double amplitude"))
    to_amplitude = 1.0 if wave_unit == "amplitude" else 2.0
    # The first of the two possible directions of each mode is the positive one in fowtio.
    signs = [
        1.0 if _choice(path, vessel, key, values) == values[0] else -1.0
        for key, values in _SIGNS.items()
    ]
    return (
        _KILO
        * to_amplitude
        * np.array(signs)
        * amplitude
        * np.exp(1j * (phase_sign * phase + reference_phase))
    )


def _choice(path: Path, vessel: YamlMapping, key: str, values: tuple[str, ...]) -> str:
    text = _get(path, vessel, key)
    if text not in values:
        raise FormatError(path, expected=f"{key}: {' or '.join(values)}", found=text)
    return text


def _recognises(path: Path, head: bytes) -> bool:
    return "OrcaFlex" in head_text(head)[:400] and Path(path).suffix.lower() in (".yml", ".yaml")


ORCAFLEX = Format(
    name="OrcaFlex vessel type (.yml)",
    recognises=_recognises,
    read=read_orcaflex,
    describe=describe_hydro,
    problems=hydro_problems,
)
