"""Names and units of degrees of freedom and channels in engineering texts."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

import numpy as np
from numpy.typing import ArrayLike

from fowtio.formats.units import converted_unit
from fowtio_model.catalogue import (
    BLADE_EXPONENT,
    HYDRO_LOADS,
    STEEL_EXPONENT,
    Location,
    definition,
    located_at,
)
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.settings import Settings
from fowtio_model.loads.channels import MOTION_CHANNELS

CHANNEL_DOFS = {MOTION_CHANNELS[dof][0]: dof for dof in (*PLATFORM_DOFS, "tower_fa1", "tower_ss1")}
MOTIONS = tuple(CHANNEL_DOFS)
TOWER_BASE = ("TwrBsFxt", "TwrBsFyt", "TwrBsMyt", "TwrBsMxt")
ROTOR_LOADS = ("TwrBsMzt", "YawBrMyp", "RootMyb1", "RootMxb1")
"""The loads that the rotor governs, for figures."""
_ENGINEERING_UNITS = {
    "rad": "deg",
    "N": "kN",
    "N m": "MN m",
    "m/s^2": "m/s²",
    "rad/s": "rpm",
    "W": "MW",
    "Pa": "MPa",
}
LOAD_UNITS = ("N", "N m")
DEL_NOTE = (
    f"Damage-equivalent loads (DEL) are ranges at 1 Hz, with a Wöhler exponent of "
    f"{BLADE_EXPONENT:g} for blades and {STEEL_EXPONENT:g} otherwise."
)
WORST_DIRECTION = (
    "For resultants (offset, heel, and accelerations and tower loads without a named"
    " direction), the mean is a vector magnitude. All other values refer to the worst horizontal"
    " direction."
)
_AT_REST = {"m": 5e-4, "deg": 5e-4, "kN": 5e-2, "MN m": 5e-4, "m/s²": 5e-5, "rpm": 5e-3}
SECONDARY = 0.1  # of the main component; a component that small adds 0.5 % to the resultant
_VECTORS = (
    ("PtfmSurge", "PtfmSway"),
    ("PtfmRoll", "PtfmPitch", "PtfmYaw"),
    ("TTDspFA", "TTDspSS"),
    ("NcIMUTAxs", "NcIMUTAys"),
    ("TwrBsFxt", "TwrBsFyt"),
    ("TwrBsMxt", "TwrBsMyt", "TwrBsMzt"),
    *(vector for six in HYDRO_LOADS.values() for vector in (six[:3], six[3:])),
)
_NEGLIGIBLE = 0.02  # of the largest channel of its kind
_BLADE_DOF = re.compile(r"^(flap|edge)(\d)_.+")


def display_unit(unit: str) -> tuple[str, float]:
    """Return the engineering unit of an SI unit, and the factor that converts to it."""
    return converted_unit(unit, _ENGINEERING_UNITS)


def del_note(settings: Settings) -> str:
    """Return the definition of the DELs with their method."""
    return f"{DEL_NOTE[:-1]} ({'rainflow' if settings.rainflow else 'Dirlik'})."


def dof_label(dof: str) -> str:
    """Return the label of a degree of freedom or mode, such as "surge" or "tower_fa1"."""
    tower = {"tower_fa": "Tower fore-aft ", "tower_ss": "Tower side-side "}
    dof = re.sub(r"^hull(\d+)$", r"hull mode \1", dof)
    stem, number = dof[:-1], dof[-1:]
    if stem in tower:
        return tower[stem] + number
    dof = re.sub(r"^([a-z]+)(\d+)_", r"\1 \2, ", dof)  # flap1_sine: Flap 1, sine
    return dof.replace("_", " ").capitalize()


def dof_list(dofs: Iterable[str]) -> str:
    """Return degrees of freedom as a text, with the three coordinates of a blade mode as one."""
    names = (
        re.sub(r"^hull\d+$", "hull modes", _BLADE_DOF.sub(r"blade \1 \2", dof)) for dof in dofs
    )
    return ", ".join(dict.fromkeys(dof_label(name).lower() for name in names))


def channel_label(name: str) -> str:
    """Return the label of an OpenFAST channel, such as "PtfmSurge" or "T[1]"."""
    return definition(name).label


def channel_phrase(*names: str) -> str:
    """Return channels for a sentence, such as "surge (PtfmSurge) and line tension 1 (T[1])"."""
    phrases = []
    for name in names:
        label = channel_label(name)
        in_sentence = re.sub(r"^[A-Z](?=[a-z])", lambda first: first[0].lower(), label)
        phrases.append(name if label == name else f"{in_sentence} ({name})")
    return " and ".join(filter(None, (", ".join(phrases[:-1]), *phrases[-1:])))


def panel_label(name: str) -> str:
    """Return the short label of an OpenFAST channel, for the panels of figures."""
    return definition(name).short_label or channel_label(name)


def squared(unit: str) -> str:
    """Return the square of a unit."""
    return f"({unit})²" if " " in unit or "/" in unit else f"{unit}²"


def tension_channels(names: Sequence[str]) -> list[int]:
    """Return the indices of the fairlead tensions among channel names."""
    return [k for k, name in enumerate(names) if definition(name).location is Location.FAIRLEAD]


def tension_names(names: Iterable[str]) -> list[str]:
    """Return the names of the `tension_channels`."""
    return located_at(names, Location.FAIRLEAD)


def unique_labels(paths: Sequence[str | Path]) -> list[str]:
    """Return a short label for every path: its name, with folders where names repeat."""
    absolute = [Path(p).absolute() for p in paths]
    # The root, the suffix of a file and a final folder "results" are left out.
    parts = [(p if p.is_dir() else p.with_suffix("")).parts[1:] for p in absolute]
    parts = [p[:-1] if p[-1:] == ("results",) and len(p) > 1 else p for p in parts]

    # Parent folders are added until the labels differ; if they never do, they are numbered.
    longest = max(map(len, parts))
    for count in range(1, longest + 1):
        labels = ["/".join(p[-count:]) for p in parts]
        if len(set(labels)) == len(labels):
            return labels
    return [f"{label} ({k})" for k, label in enumerate(labels, start=1)]


def at_rest(std: float, unit: str) -> bool:
    """Return whether a standard deviation in its engineering unit rounds to zero in tables."""
    return abs(std) < _AT_REST.get(unit, 0.0)


def main_component(name: str, values: Mapping[str, float]) -> float:
    """Return the largest value among the components of the vector that a channel belongs to."""
    vector = next((v for v in _VECTORS if name in v), (name,))
    return max(values[component] for component in vector if component in values)


def worth_drawing(names: Sequence[str], units: Sequence[str], size: ArrayLike) -> list[int]:
    """Return the channels that are not negligible beside others of the same unit.

    Parameters
    ----------
    names, units : sequence of str
        Channels and their units. Tower deflections are not compared with platform motions.
    size : (channels,) array
        Standard deviations, or largest values.

    Returns
    -------
    list of int
        Indices of the channels.
    """
    size = np.asarray(size)
    deflections = located_at(names, Location.TOWER_TOP)
    kinds = [(unit, name in deflections) for name, unit in zip(names, units, strict=True)]
    # Each channel is compared with the largest one of its kind.
    largest = {kind: max(size[[other == kind for other in kinds]]) for kind in kinds}
    return [k for k, kind in enumerate(kinds) if size[k] > max(_NEGLIGIBLE * largest[kind], 1e-12)]


def compared_channels(names: Sequence[str], units: Sequence[str], std: np.ndarray) -> list[int]:
    """Return the indices of the channels whose σ is neither negligible nor zero in tables.

    A channel is negligible beside much larger ones of the same unit, or below the fraction
    `SECONDARY` of the largest component of its vector.
    """
    std_by_name = dict(zip(names, std, strict=True))
    indices = []
    for k in worth_drawing(names, units, std):
        unit, factor = display_unit(units[k])
        varies = not at_rest(std[k] * factor, unit)
        if varies and std[k] > SECONDARY * main_component(names[k], std_by_name):
            indices.append(k)
    return indices
