"""InflowWind's wind files other than TurbSim's: uniform wind, Bladed-style fields, HAWC boxes."""

from __future__ import annotations

import re
import struct
from pathlib import Path

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.openfast.input import plain_numbers
from fowtio.formats.openfast.turbsim import WindField
from fowtio.formats.text import is_number, number, read_bytes, read_lines

_BLADED_HEADER = struct.Struct("<2hi24x3fif20x2i24x")
_NUMBER = r"([-+]?[\d.]+(?:e[-+]?\d+)?)"


def read_uniform_wind(path: Path) -> np.ndarray:
    """Return the columns (9, t) of a uniform wind file, in its units.

    They are time, speed, direction, vertical speed, horizontal linear shear, power-law exponent,
    vertical linear shear, gust speed and upflow angle, which is optional.
    """
    rows: list[list[float]] = []
    for line, text in enumerate(read_lines(path), start=1):
        if not (cells := re.split("[!#%]", text)[0].strip()):
            continue
        row = plain_numbers(cells)
        if len(row) < 8 or (rows and row[0] < rows[-1][0]):
            raise FormatError(path, line, "8 or 9 numbers, the first an ascending time", cells)
        rows.append([*row, 0.0][:9])
    if not rows:
        raise FormatError(path, None, "rows of time, wind speed, direction and shear", "none")
    return np.transpose(rows)


def read_bladed_field(path: Path, summary: Path) -> WindField:
    """Return a Bladed-style field (.wnd) as TurbSim writes it, scaled by its summary (.sum)."""
    data, size = read_bytes(path), _BLADED_HEADER.size
    *kind, dz, dy, dx, half, speed, nz, ny = _BLADED_HEADER.unpack(data[:size].ljust(size))
    count = 2 * half * nz * ny * 3
    if kind != [-99, 4, 3] or min(half, speed, nz, ny) <= 0 or len(data) < size + 2 * count:
        raise FormatError(path, None, "a complete field in TurbSim's .wnd layout", "other data")
    text = "\n".join(read_lines(summary)).lower()
    hub = _find(summary, text, "{} +hub height")
    intensity = np.array([_find(summary, text, rf"ti\({c}\) *= *{{}}") for c in "uvw"]) / 100
    offset = _find(summary, text, "height offset *= *{}") if "height offset" in text else 0.0
    if "left-hand rule" in text:
        intensity[1] *= -1
    scaled = np.frombuffer(data, "<i2", count, size).reshape(-1, nz, ny, 3)
    velocity = scaled * (speed * intensity / 1000).astype(np.float32)
    velocity[..., 0] += speed
    return WindField(
        time=np.arange(2 * half) * dx / speed,
        y=dy * (np.arange(ny) - (ny - 1) / 2),
        z=dz * (np.arange(nz) - (nz - 1) / 2) + hub - offset,
        velocity=velocity[:, :, ::-1] if re.search(r"\bt +clockwise", text) else velocity,
        mean_speed=speed,
        hub_height=hub,
        periodic="periodic" in text,
        description="",
        source=str(path),
    )


def read_bladed_scaling(path: Path) -> list[float]:
    """Return UBAR, REFHT, TI, WDIR, FLINC and WSHEAR of a native Bladed scaling file (SI)."""
    text = "\n".join(read_lines(path)).lower()
    names = ("ubar", "refht", "ti", "wdir", "flinc", "wshear")
    return [_find(path, text, rf"\b{name}\s+{{}}") for name in names]


def read_hawc_centre(path: Path, nx: int, ny: int, nz: int) -> np.ndarray:
    """Return the unscaled velocity (nx,) at the centre of a HAWC turbulence box."""
    if min(nx, ny, nz) < 1 or path.stat().st_size < 4 * nx * ny * nz:
        expected = f"nx × ny × nz = {nx} × {ny} × {nz} numbers of 4 bytes"
        raise FormatError(path, None, expected, f"{path.stat().st_size} bytes")
    return np.array(
        np.memmap(path, "<f4", "r", shape=(nx, ny, nz))[:, ny // 2, (nz - 1) // 2], float
    )


def _find(path: Path, text: str, pattern: str) -> float:
    """Return the number that stands in place of the braces of a pattern."""
    found = re.search(pattern.format(_NUMBER), text)
    if found is None or not is_number(found[1]):
        name = re.sub(r"\\[bs]|[^a-z() ]", "", pattern).strip().upper()
        raise FormatError(path, None, f"a value of {name}", "none")
    return number(found[1])
