"""The blades and aerofoils of AeroDyn 13 and 14, which belong to FAST v7 and v8.

References
----------
D. J. Laino and A. C. Hansen, User's guide to the wind turbine aerodynamics computer software
AeroDyn, version 12.50, 2002 (the layout of both kinds of file).
"""

from __future__ import annotations

from pathlib import Path
from typing import Any, NamedTuple

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.deck.aerofoils import POLAR_ANGLES, lag_constants, resampled_polar
from fowtio.formats.openfast.input import InputFile, InputTable, plain_numbers, tokens
from fowtio.formats.text import read_lines
from fowtio_model.turbine.aero.aerodynamics import Aerodynamics
from fowtio_model.turbine.aero.blade_element import PITT_PETERS, BladeSections, WakeModel
from fowtio_model.turbine.aero.unsteady import MINNEMA_PIERCE, UnsteadyAerofoils

_KEYWORDS = {
    "StallMod": ("STEADY", "BEDDOES"),
    "InfModel": ("EQUIL", "DYNIN"),
    "IndModel": ("NONE", "WAKE", "SWIRL"),
    "TLModel": ("NONE", "PRAND", "GTECH"),
    "HLModel": ("NONE", "PRAND"),
}
_COLUMNS = "RNodes AeroTwst DRNodes Chord NFoil PrnElm?"
_ROOT_RTOL = 0.005  # of the rotor radius; it allows for rounded radii

# The values of an aerofoil file have no names. These are their line numbers.
_TABLE_COUNT, _ZERO_LIFT_ANGLE, _NORMAL_SLOPE, _MINIMUM_DRAG, _FIRST_ROW = 3, 9, 10, 14, 15


class _Aerofoil(NamedTuple):
    """Lift and drag (2, a) at `POLAR_ANGLES`, and the fields of `UnsteadyAerofoils`."""

    polar: np.ndarray
    constants: dict[str, Any]


def is_aerodyn14(source: InputFile) -> bool:
    """Return whether a file has the layout of AeroDyn 13 or 14."""
    return source.has("NumFoil")


def keyword(source: InputFile, name: str) -> str:
    """Return the option with which a value begins, in capitals; raise FormatError for none."""
    for option in _KEYWORDS[name]:
        if source.text(name).upper().startswith(option):
            return option
    raise source.error(name, f"{' or '.join(_KEYWORDS[name])} for {name}")


def element_table(source: InputFile) -> InputTable:
    """Return the table of the blade elements; raise FormatError."""
    return source.table("BldNodes", columns=_COLUMNS)


def aerodyn14_aerodynamics(
    source: InputFile, hub_radius: float, sound_speed: float
) -> Aerodynamics:
    """Return blades and wake model, given the hub radius [m] and the speed of sound [m/s].

    Raises
    ------
    FormatError
        An input or an aerofoil file is invalid, or the blade does not begin at the hub radius.
    """
    elements = element_table(source)
    radius = _section_radii(elements, hub_radius)
    # The sections at root and tip repeat the elements that end there.
    element_of_section = np.pad(np.arange(len(elements)), 1, mode="edge")
    element_aerofoils = _element_aerofoils(source, elements)
    aerofoils = [element_aerofoils[k] for k in element_of_section]
    lift, drag = np.stack([aerofoil.polar for aerofoil in aerofoils], axis=1)
    blade = BladeSections(
        radius=radius,
        chord=elements.numbers("Chord")[element_of_section],
        twist=np.radians(elements.numbers("AeroTwst"))[element_of_section],
        angle=POLAR_ANGLES,
        lift=lift,
        drag=drag,
    )
    unsteady = None
    if keyword(source, "StallMod") == "BEDDOES":
        constants: dict[str, Any] = {
            name: np.array([aerofoil.constants[name] for aerofoil in aerofoils])
            for name in aerofoils[0].constants
        }
        active = np.ones(len(radius), bool)
        unsteady = UnsteadyAerofoils(
            model=MINNEMA_PIERCE, active=active, sound_speed=sound_speed, **constants
        )
    return Aerodynamics(blade=blade, hub_radius=hub_radius, wake=_wake(source), unsteady=unsteady)


def _wake(source: InputFile) -> WakeModel:
    """Return the momentum balance. As in NREL's conversions to AeroDyn 15, it is without drag."""
    # The generalised dynamic wake has a tip loss of its own, whatever TLModel says.
    dynamic = keyword(source, "InfModel") == "DYNIN"
    return WakeModel(
        tip_loss=keyword(source, "TLModel") != "NONE" or dynamic,
        hub_loss=keyword(source, "HLModel") != "NONE",
        rotation=keyword(source, "IndModel") == "SWIRL",
        drag_axial=False,
        drag_tangential=False,
        skew_factor=PITT_PETERS,
    )


def _section_radii(elements: InputTable, hub_radius: float) -> np.ndarray:
    """Return the radii (n + 2,) of the root, the centres of n elements and the tip [m]."""
    centres = elements.numbers("RNodes")
    lengths = elements.numbers("DRNodes")
    if len(centres) == 0 or (np.diff(centres) <= 0).any() or (lengths <= 0).any():
        raise elements.error(0, "elements with ascending RNodes and DRNodes above 0", "others")
    root = centres[0] - lengths[0] / 2
    tip = centres[-1] + lengths[-1] / 2
    if abs(root - hub_radius) > _ROOT_RTOL * tip or centres[0] <= hub_radius:
        expected = f"a first element that begins at ElastoDyn's HubRad, {hub_radius:g} m"
        hint = "Check that both files describe the same rotor"
        raise elements.error(0, expected, f"{root:.4g} m", hint)
    return np.array([hub_radius, *centres, tip])


def _element_aerofoils(source: InputFile, elements: InputTable) -> list[_Aerofoil]:
    aerofoils = [_read_aerofoil(path) for path in source.files("FoilNm", "NumFoil")]
    numbers = elements.integers("NFoil")
    for row, number in enumerate(numbers):
        if not 1 <= number <= len(aerofoils):
            raise elements.error(row, f"NFoil from 1 to NumFoil, {len(aerofoils)}", str(number))
    return [aerofoils[number - 1] for number in numbers]


def _read_aerofoil(path: Path) -> _Aerofoil:
    """Read an aerofoil file of AeroDyn 13 or 14, whose values are known by their line numbers."""
    lines = read_lines(path)

    def leading(line: int, count: int, meaning: str) -> list[float]:
        """Return the first `count` numbers of a line; `meaning` describes them in an error."""
        text = lines[line - 1] if line <= len(lines) else "the end of the file"
        values = plain_numbers(" ".join(tokens(text)[:count]))
        if len(values) < count:
            raise FormatError(path, line, meaning, text)
        return values

    (tables,) = leading(_TABLE_COUNT, 1, "the number of aerofoil tables")
    if tables != 1:
        hint = "Keep only the table that applies in operation"
        raise FormatError(path, _TABLE_COUNT, "one aerofoil table", f"{tables:g}", hint)
    # These files lack the lag constants. An empty input file gives their defaults.
    constants = lag_constants(InputFile(path, [])) | {
        "zero_lift_angle": np.radians(leading(_ZERO_LIFT_ANGLE, 1, "the angle of zero lift")[0]),
        "slope": leading(_NORMAL_SLOPE, 1, "the slope of the normal force")[0],
        "zero_lift_drag": leading(_MINIMUM_DRAG, 1, "the minimum drag coefficient")[0],
    }

    # The polar has no row count. It ends with the row whose angle reaches 180°.
    rows: list[list[float]] = []
    while not rows or rows[-1][0] < 180:
        rows.append(leading(_FIRST_ROW + len(rows), 3, "angle, lift and drag, up to 180°"))
    angle, lift, drag = np.transpose(rows)
    if angle[0] > -180 or (np.diff(angle) < 0).any():
        raise FormatError(path, _FIRST_ROW, "angles that ascend from -180°", "others")
    return _Aerofoil(resampled_polar(np.radians(angle), lift, drag), constants)
