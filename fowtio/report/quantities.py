"""Names and units of degrees of freedom and channels in engineering texts."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

import numpy as np
from numpy.typing import ArrayLike

from model.dynamics.settings import Settings
from model.hull.elastic import COMPONENTS, MEMBER_CHANNEL
from model.loads.fatigue import BLADE_EXPONENT, STEEL_EXPONENT

CHANNEL_DOFS = {
    "PtfmSurge": "surge",
    "PtfmSway": "sway",
    "PtfmHeave": "heave",
    "PtfmRoll": "roll",
    "PtfmPitch": "pitch",
    "PtfmYaw": "yaw",
    "TTDspFA": "tower_fa1",
    "TTDspSS": "tower_ss1",
}
_CHANNELS = {  # label, short label
    "TTDspFA": ("Tower-top fore-aft", "Tower top x"),
    "TTDspSS": ("Tower-top side-side", "Tower top y"),
    "NcIMUTAxs": ("Nacelle acceleration fore-aft", "Nacelle acc. x"),
    "NcIMUTAys": ("Nacelle acceleration side-side", "Nacelle acc. y"),
    "NcIMUTAzs": ("Nacelle acceleration vertical", "Nacelle acc. z"),
    "RotSpeed": ("Rotor speed", "Rotor speed"),
    "BldPitch1": ("Blade pitch", "Blade pitch"),
    "GenTq": ("Generator torque", "Torque"),
    "GenPwr": ("Generator power", "Power"),
    "RtAeroFxh": ("Rotor thrust", "Thrust"),
    "OoPDefl1": ("Blade-tip deflection out of plane", "Blade tip x"),
    "IPDefl1": ("Blade-tip deflection in plane", "Blade tip y"),
    "RootFxb1": ("Blade-root shear flapwise", "Root shear x"),
    "RootFyb1": ("Blade-root shear edgewise", "Root shear y"),
    "RootFzb1": ("Blade-root axial force", "Root force z"),
    "RootMxb1": ("Blade-root moment edgewise", "Blade root x"),
    "RootMyb1": ("Blade-root moment flapwise", "Blade root y"),
    "TwrBsFxt": ("Tower-base shear fore-aft", "Base shear x"),
    "TwrBsFyt": ("Tower-base shear side-side", "Base shear y"),
    "TwrBsFzt": ("Tower-base axial force", "Base force z"),
    "TwrBsMyt": ("Tower-base moment fore-aft", "Base moment y"),
    "TwrBsMxt": ("Tower-base moment side-side", "Base moment x"),
    "TwrBsMzt": ("Tower-base torsion", "Base moment z"),
    "YawBrFxp": ("Yaw-bearing shear fore-aft", "Bearing shear x"),
    "YawBrFyp": ("Yaw-bearing shear side-side", "Bearing shear y"),
    "YawBrFzp": ("Yaw-bearing axial force", "Bearing force z"),
    "YawBrMxp": ("Yaw-bearing roll moment", "Yaw bearing x"),
    "YawBrMyp": ("Yaw-bearing tilt moment", "Yaw bearing y"),
    "YawBrMzp": ("Yaw-bearing yaw moment", "Yaw bearing z"),
    "YawBrMxyp": ("Yaw-bearing bending moment", "Bearing moment"),
    "NcIMUTAxys": ("Nacelle acceleration", "Nacelle acc."),
    "TwrBsFxyt": ("Tower-base shear", "Base shear"),
    "TwrBsMxyt": ("Tower-base moment", "Base moment"),
}
MOTIONS = tuple(CHANNEL_DOFS)
TOWER_BASE = ("TwrBsFxt", "TwrBsFyt", "TwrBsMyt", "TwrBsMxt")
ROTOR_LOADS = ("TwrBsMzt", "YawBrMyp", "RootMyb1", "RootMxb1")
"""The loads that the rotor governs, for figures."""
_UNITS = {
    "rad": ("deg", 180 / np.pi),
    "N": ("kN", 1e-3),
    "N m": ("MN m", 1e-6),
    "m/s^2": ("m/s²", 1.0),
    "rad/s": ("rpm", 30 / np.pi),
    "W": ("MW", 1e-6),
    "Pa": ("MPa", 1e-6),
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
)
_NEGLIGIBLE = 0.02  # of the largest channel of its kind
_TENSION = re.compile(r"T\[(\d+)\]")
_ANCHOR_TENSION = re.compile(r"T_a\[(\d+)\]")
_BLADE_DOF = re.compile(r"^(flap|edge)(\d)_.+")
_MEMBER_LOADS = ("shear x", "shear y", "axial force", "moment x", "moment y", "torsion")
_SECTION = re.compile(r"Twr([FM][xyz]|Mxy)@(.+)m")


def display_unit(unit: str) -> tuple[str, float]:
    """Return the engineering unit of an SI unit, and the factor that converts to it."""
    return _UNITS.get(unit, (unit, 1.0))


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
    if line := _TENSION.fullmatch(name):
        return f"Line tension {line[1]}"
    if line := _ANCHOR_TENSION.fullmatch(name):
        return f"Anchor tension {line[1]}"
    if section := _SECTION.fullmatch(name):  # TwrMy@40m is labelled like TwrBsMyt, with its height
        component, height = section.groups()
        load = channel_label(f"TwrBs{component}t").replace("-base", "")
        return f"{load} at {height} m"
    if member := MEMBER_CHANNEL.fullmatch(name):
        node, component = name[:-4], member[4]  # the last four letters name the load
        return f"{node} {_MEMBER_LOADS[COMPONENTS.index(component)]}"
    if name in _CHANNELS:
        label, _ = _CHANNELS[name]
        return label
    return name.removeprefix("Ptfm").replace("RelElev", "Relative wave elevation ")


def panel_label(name: str) -> str:
    """Return the short label of an OpenFAST channel, for the panels of figures."""
    return _CHANNELS[name][1] if name in _CHANNELS else channel_label(name)


def squared(unit: str) -> str:
    """Return the square of a unit."""
    return f"({unit})²" if " " in unit or "/" in unit else f"{unit}²"


def tension_channels(names: Sequence[str]) -> list[int]:
    """Return the indices of the fairlead tensions among channel names."""
    return [k for k, name in enumerate(names) if _TENSION.fullmatch(name)]


def tension_names(names: Iterable[str]) -> list[str]:
    """Return the names of the `tension_channels`."""
    return list(filter(_TENSION.fullmatch, names))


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
    kinds = [(unit, name.startswith("TTDsp")) for name, unit in zip(names, units, strict=True)]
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
