"""InflowWind's wind files, and the checks of a wind field against the turbine that stands in it."""

from __future__ import annotations

import re
import struct
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.file_log import note_opened
from fowtio.formats.openfast.input import plain_numbers
from fowtio.formats.openfast.turbsim import WindField, read_turbsim
from fowtio.formats.text import find_file, is_number, number, read_bytes, read_lines

_SAME_INCLINATION = 1e-3  # rad; IECWind rounds the wind speeds to 1 mm/s
_BLADED_HEADER = struct.Struct("<2hi24x3fif20x2i24x")
_NUMBER = r"([-+]?[\d.]+(?:e[-+]?\d+)?)"
_SWEPT = 0.99  # of the radius; cone and tilt draw the blade tips inwards


def read_wind_field(path: Path, hub_height: float) -> WindField:
    """Return a field of TurbSim (.bts, or .wnd with its .sum) for a hub at a height [m].

    That height replaces the one of the header, which is often raised to get a taller grid. The
    `mean_speed` remains that of the header, because InflowWind moves the field with it.

    Raises
    ------
    FormatError
        The file cannot be read, or the hub is outside its grid.
    """
    field = _read_bladed_field(path) if path.suffix.lower() == ".wnd" else read_turbsim(path)
    if not field.z[0] <= hub_height <= field.z[-1]:
        expected = f"a grid around the hub at {hub_height:g} m"
        raise FormatError(path, None, expected, f"{field.z[0]:g} to {field.z[-1]:g} m")
    return replace(field, hub_height=hub_height)


def require_rotor_inside(field: WindField, diameter: float, lateral: float = 0.0) -> None:
    """Raise FormatError unless the grid covers a rotor whose hub is at y = `lateral` [m]."""
    hub = field.hub_height
    room = min(field.y[-1] - abs(lateral), hub - field.z[0], field.z[-1] - hub)
    if room < _SWEPT * diameter / 2:
        raise FormatError(
            field.source,
            expected=f"a grid around the rotor of {diameter:.4g} m at a height of {hub:.4g} m",
            found=f"a width of {np.ptp(field.y):.4g} m at {field.z[0]:.4g} to {field.z[-1]:.4g} m",
            hint="OpenFAST stops when a blade leaves the grid; increase GridWidth and GridHeight",
        )


class UniformWindTable(NamedTuple):
    """The columns (t,) of a uniform wind file, in its units: s, m/s and degrees."""

    time: np.ndarray
    speed: np.ndarray
    direction: np.ndarray
    vertical_speed: np.ndarray
    horizontal_shear: np.ndarray
    exponent: np.ndarray
    vertical_shear: np.ndarray
    gust: np.ndarray
    upflow: np.ndarray

    @property
    def hub_speed(self) -> np.ndarray:
        """The wind speed (t,) of a hub at the reference height [m/s]; negative if it reverses."""
        horizontal = self.speed + self.gust
        return np.sign(horizontal) * np.hypot(horizontal, self.vertical_speed)

    @property
    def inclination(self) -> np.ndarray:
        """The angle (t,) of that wind above the horizontal [rad]."""
        return np.arctan2(self.vertical_speed, self.speed + self.gust) + np.radians(self.upflow)

    @property
    def other_changes(self) -> list[str]:
        """What the table has beside a varying speed with a constant power law and inclination."""
        present = {
            "a wind direction": self.direction.any(),
            "a varying upflow": np.ptp(self.inclination) > _SAME_INCLINATION,
            "linear shear": self.horizontal_shear.any() or self.vertical_shear.any(),
            "a varying shear exponent": np.ptp(self.exponent) > 0,
        }
        return [name for name, is_present in present.items() if is_present]

    def text(self) -> str:
        """Return the lines of the file."""
        rows = (" ".join(f"{value:.9g}" for value in row) for row in zip(*self, strict=True))
        return "\n".join([f"! {' '.join(self._fields)}", *rows])


def is_uniform_wind(path: Path) -> bool:
    """Whether a wind file is text. The suffix .wnd also belongs to binary wind fields."""
    return path.suffix.lower() != ".bts" and b"\0" not in read_bytes(path)[: _BLADED_HEADER.size]


def read_uniform_wind(path: Path) -> UniformWindTable:
    """Read a uniform wind file, whose last column is optional; raise FormatError."""
    rows: list[list[float]] = []
    for line, text in enumerate(read_lines(path), start=1):
        if not (cells := re.split("[!#%]", text)[0].strip()):
            continue
        row = plain_numbers(cells)
        if len(row) < 8 or (rows and row[0] < rows[-1][0]):
            raise FormatError(path, line, "8 or 9 numbers, the first an ascending time", cells)
        rows.append([*row, 0.0][:9])  # the upflow is zero by default
    if not rows:
        raise FormatError(path, None, "rows of time, wind speed, direction and shear", "none")
    return UniformWindTable(*np.transpose(rows))


def _read_bladed_field(path: Path) -> WindField:
    """Return a Bladed-style field (.wnd) as TurbSim writes it, scaled by its summary (.sum)."""
    data, header_size = read_bytes(path), _BLADED_HEADER.size
    *signature, dz, dy, dx, half_steps, speed, nz, ny = _BLADED_HEADER.unpack(
        data[:header_size].ljust(header_size)
    )
    count = 2 * half_steps * nz * ny * 3  # 16-bit values; the header has half the time steps
    # The signature is the marker -99, turbulence model 4, and three velocity components.
    if (
        signature != [-99, 4, 3]
        or min(half_steps, speed, nz, ny) <= 0
        or len(data) < header_size + 2 * count
    ):
        raise FormatError(path, None, "a complete field in TurbSim's .wnd layout", "other data")

    # The summary gives the hub height, the turbulence intensities and the directions of the axes.
    summary = find_file(path.parent, f"{path.stem}.sum")
    if summary is None:
        expected = f"TurbSim's summary {path.stem}.sum beside it"
        raise FormatError(path, None, expected, "none", "Add that file, which scales the field")
    text = "\n".join(read_lines(summary)).lower()
    hub = _find(summary, text, "{} +hub height")
    intensity = np.array([_find(summary, text, rf"ti\({c}\) *= *{{}}") for c in "uvw"]) / 100
    offset = _find(summary, text, "height offset *= *{}") if "height offset" in text else 0.0
    if "left-hand rule" in text:
        intensity[1] *= -1

    # The integers are the fluctuations in thousandths of their standard deviation.
    scaled = np.frombuffer(data, "<i2", count, header_size).reshape(-1, nz, ny, 3)
    velocity = scaled * (speed * intensity / 1000).astype(np.float32)
    velocity[..., 0] += speed
    return WindField(
        time=np.arange(2 * half_steps) * dx / speed,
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
    note_opened(path)
    return np.array(
        np.memmap(path, "<f4", "r", shape=(nx, ny, nz))[:, ny // 2, (nz - 1) // 2], float
    )


def _find(path: Path, text: str, pattern: str) -> float:
    """Return the number that stands in place of the braces of a pattern."""
    match = re.search(pattern.format(_NUMBER), text)
    if match is None or not is_number(match[1]):
        name = re.sub(r"\\[bs]|[^a-z() ]", "", pattern).strip().upper()
        raise FormatError(path, None, f"a value of {name}", "none")
    return number(match[1])
