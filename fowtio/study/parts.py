"""Parts of the floating turbine that a study gives itself, without a deck or in place of its own."""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np

from fowtio.study.form import entry
from fowtio.study.kinds import FILE, Kind, number, numbers


def vector(size: int, unit: str) -> Kind:
    """Return the type of a fixed count of numbers, which are read as an array."""
    plain = numbers(unit)

    def read(written: str, folder: Path) -> np.ndarray:
        values = plain.read(written, folder)
        if len(values) != size:
            raise ValueError(f"there are {len(values)}")
        return np.array(values)

    return replace(plain, expected=f"{size} numbers", read=read)


def matrix(size: int, unit: str) -> Kind:
    """Return the type of a square matrix, given by its diagonal or row by row."""
    plain = numbers(unit)

    def read(written: str, folder: Path) -> np.ndarray:
        values = plain.read(written.replace(";", " "), folder)
        if len(values) not in (size, size**2):
            raise ValueError(f"there are {len(values)}")
        return np.diag(values) if len(values) == size else np.reshape(values, (size, size))

    def write(value: np.ndarray) -> str:
        diagonal = np.diag(value)
        rows = [diagonal] if np.array_equal(value, np.diag(diagonal)) else value
        return "; ".join(map(plain.write, rows))

    expected = f"{size} numbers of the diagonal, or {size**2} row by row"
    return replace(plain, expected=expected, read=read, write=write)


MATRIX, FORCE = matrix(6, "SI"), vector(6, "N, N m")
_POINT, _INERTIA = vector(3, "m"), matrix(3, "kg m2")
_LENGTH, _MASS = number("m", above=0), number("kg", above=0)
_DENSITY, _GRAVITY = number("kg/m3", above=0), number("m/s2", above=0)


@dataclass(frozen=True, eq=False, kw_only=True)
class Parts:
    """Water, platform, mooring and additional matrices; None leaves a value to the deck."""

    depth: float | None = entry("WtrDpth", _LENGTH, "water depth", None)
    density: float | None = entry("WtrDens", _DENSITY, "water density", None)
    gravity: float | None = entry("Gravity", _GRAVITY, "gravitational acceleration", None)
    mooring: Path | None = entry("MooringFile", FILE, "MAP++, MoorDyn or FEAMooring file", None)
    platform_mass: float | None = entry(
        "PtfmMass", _MASS, "platform mass with ballast, without tower and turbine", None
    )
    platform_centre: np.ndarray | None = entry(
        "PtfmCM", _POINT, "centre of that mass, x y z from the origin at still water", None
    )
    platform_inertia: np.ndarray | None = entry(
        "PtfmIner", _INERTIA, "roll, pitch and yaw inertia of the platform about PtfmCM", None
    )
    preload: np.ndarray | None = entry("AddF0", FORCE, "constant load at the origin", None)
    stiffness: np.ndarray | None = entry("AddCLin", MATRIX, "additional stiffness", None)
    damping: np.ndarray | None = entry("AddBLin", MATRIX, "additional linear damping", None)
    quadratic_damping: np.ndarray | None = entry(
        "AddBQuad", MATRIX, "additional quadratic damping", None
    )
