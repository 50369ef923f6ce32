"""The values of a model that `Model.with_value` takes by name, with their units."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, fields, is_dataclass, replace
from typing import Any

import numpy as np

from fowtio.analysis.input_names import INPUTS, input_path, with_yaw_inertia_of
from fowtio.analysis.model import Model
from fowtio.errors import ModelError
from fowtio_model.values import element

_MOST_NUMBERS = 200  # of an array that is written out
_LONGEST = 4000  # characters of a list that is written out
_ATTRIBUTES = {
    "tower.diameter": ("m", "diameter of the tower's tube; mass and stiffness follow"),
    "tower.wall": ("m", "its wall thickness; mass and stiffness follow"),
    "tower.damping_ratio": ("-", "damping of the tower's modes, as a fraction of critical"),
    "rotor.node_mass": ("kg", "mass of a blade, by node"),
    "blade.damping_ratio": ("-", "damping of the blades' modes, as a fraction of critical"),
    "drag.factor": ("kg/m", "ρ Cd A / 2 of the hull's drag elements below still water"),
    "mooring.dynamics.drag": ("-", "transverse drag coefficient, by line"),
    "mooring.dynamics.added_mass": ("-", "transverse added-mass coefficient, by line"),
    "mooring.position": ("m", "anchors, fairleads and connections"),
    "hydro.volume": ("m^3", "displaced volume of all parts; it changes only the buoyancy"),
    "hydro.hydrostatic_stiffness": ("N/m, N, N m", "stiffness of the buoyancy"),
}
_GAINS = {
    "PC_GS_angles": ("rad", "blade pitch at which the pitch controller's gains apply"),
    "PC_GS_KP": ("s", "proportional gain of the pitch controller"),
    "PC_GS_KI": ("-", "its integral gain"),
    "VS_KP": ("N m s/rad", "proportional gain of the torque controller"),
    "VS_KI": ("N m/rad", "its integral gain"),
    "Fl_Kp": ("s", "gain of the floating feedback"),
    "F_FlCornerFreq": ("rad/s", "corner frequency of its filter"),
    "FA_KI": ("rad s/m", "gain of the tower damper"),
}


@dataclass(frozen=True, eq=False)
class Parameter:
    """A number or an array that `with_value` and `scaled` change; its unit is SI."""

    name: str
    value: Any
    unit: str
    meaning: str


def parameter_unit(name: str) -> str:
    """Return the unit of a value or its elements by any of its names; "SI" for an unlisted one."""
    path = re.sub(r"(\.\d+)+$", "", input_path(name) or name)
    listed = {item.path: (item.unit,) for item in INPUTS.values()} | _ATTRIBUTES | _GAINS
    return listed.get(path, ("SI",))[0]


def parameters_of(model: Model) -> Iterator[Parameter]:
    """Yield the named values that a model has."""
    described = {name: (item.unit, item.meaning) for name, item in INPUTS.items()}
    gains = {name: _GAINS[name] for name in model.gains}
    for name, (unit, meaning) in (described | _ATTRIBUTES | gains).items():
        with suppress(ModelError, ValueError):  # not every tower is a tube
            value = model.value(name)
            if value is not None and np.size(value):
                yield Parameter(name, value, unit, meaning)


def changed_values(model: Model) -> dict[str, str]:
    """Return the values that differ from the input files, as texts with their units.

    A value has the name and the meaning of the input files, if these have it.
    """
    if not model.changes or model.source is None:
        return {}
    as_read = replace(model.source.original, source=model.source)
    whole_inputs = {item.path: name for name, item in reversed(INPUTS.items())}
    units = {item.name: item.unit for item in parameters_of(model)}
    texts = {
        name: f"{value_text(gain)} {units[name]}"
        for name, gain in model.gains.items()
        if not np.array_equal(gain, as_read.gains.get(name, ()))
    }
    # NacYIner stays with NacMass and NacCM, although the inertia about the centre then changes.
    nacelle = replace(model.nacelle, inertia=as_read.nacelle.inertia)
    as_in_deck = with_yaw_inertia_of(as_read.nacelle, nacelle).inertia
    for path in model.changes:
        if path == "nacelle.inertia" and _is_close(model.nacelle.inertia, as_in_deck):
            continue
        name = whole_inputs.get(path, path)
        value = model.value(name) if name in INPUTS else element(model, path)
        # The centre of a platform with ballast moves with PtfmMass, although PtfmCM stays.
        if name not in INPUTS or not _is_close(value, as_read.value(name)):
            texts[name] = f"{value_text(value)} {units.get(name, '')}"
    return {name: text.removesuffix(" -").strip() for name, text in texts.items()}


def _is_close(value: Any, other: Any) -> bool:
    if value is None or other is None or np.shape(value) != np.shape(other):
        return False
    return np.allclose(value, other, rtol=0.0, atol=1e-12 * np.abs(other).max(initial=1.0))


def value_text(value: Any) -> str:
    """Return a value with twelve digits. A large array is identified by its SHA-256."""
    if is_dataclass(value):
        parts = (f"{item.name}={value_text(getattr(value, item.name))}" for item in fields(value))
        return f"{type(value).__name__}({', '.join(parts)})"
    if isinstance(value, np.ndarray) and value.size > _MOST_NUMBERS:
        digest = hashlib.sha256(value.tobytes()).hexdigest()
        return f"array of {' × '.join(map(str, value.shape))} with the SHA-256 {digest}"
    if isinstance(value, np.ndarray | np.generic):
        return value_text(value.tolist())
    if isinstance(value, tuple | list):
        text = f"[{', '.join(map(value_text, value))}]"
        digest = hashlib.sha256(text.encode()).hexdigest()
        return text if len(text) <= _LONGEST else f"{len(value)} items with the SHA-256 {digest}"
    if isinstance(value, float | complex):
        return f"{value:.12g}"
    is_plain = value is None or isinstance(value, str | int)
    return str(value) if is_plain else getattr(value, "name", type(value).__name__)
