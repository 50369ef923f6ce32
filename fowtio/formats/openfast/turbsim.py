"""TurbSim wind fields (.bts): three velocity components on a vertical grid over time.

Source of the layout: TurbSim User's Guide (B. J. Jonkman, NREL), appendix on full-field files in
TurbSim format: little-endian header, then 16-bit integers scaled by a slope and an offset per
component, the component running fastest, then y, then z, then time; points of the tower below the
grid follow each time step.
"""

from __future__ import annotations

import struct
from pathlib import Path

import numpy as np

from fowtio.atomic import write_file
from fowtio.errors import FormatError
from fowtio.formats.format import Format, span
from fowtio.formats.text import read_bytes
from fowtio_model.environment.wind_field import WindField
from fowtio_model.interpolation import interpolate

_IDS = {7: False, 8: True}
_FASTEST = 300.0  # m/s
_MOST_POINTS = 100_000  # along one axis
_HEADER = struct.Struct("<h4i12fi")


def _is_turbsim(head: bytes) -> bool:
    """Return whether the first bytes are those of a TurbSim wind field."""
    if len(head) < _HEADER.size:
        return False
    ident, nz, ny, tower_points, steps = struct.unpack_from("<h4i", head)
    # Only the points have a limit, which tells the header from other data. A field can be any
    # length, and may have no tower points.
    has_grid = min(nz, ny) > 0 and tower_points >= 0 and max(nz, ny, tower_points) < _MOST_POINTS
    return ident in _IDS and has_grid and steps > 0


def read_turbsim(path: str | Path) -> WindField:
    """Return a TurbSim .bts wind field without the tower points below the grid.

    Raises
    ------
    FormatError
        The header is invalid, the size of the file does not match it, or the velocities are
        implausible.
    """
    path = Path(path)
    data = read_bytes(path)
    if not _is_turbsim(data[: _HEADER.size]):
        raise FormatError(
            path,
            expected="a TurbSim wind field (.bts, identifier 7 or 8)",
            found=data[:8].decode("latin-1"),
        )
    ident, nz, ny, tower_points, steps, *values, text_length = _HEADER.unpack_from(data)
    dz, dy, dt, speed, hub, bottom, *scales = values
    slope, offset = np.array(scales[0::2]), np.array(scales[1::2])  # of u, v and w
    if (
        not np.all(np.isfinite(values))
        or np.any(slope == 0)
        or dt <= 0
        or (nz > 1 and dz <= 0)
        or (ny > 1 and dy <= 0)
    ):
        raise FormatError(
            path, expected="finite scales, positive steps in time and space", found=f"{values}"
        )

    # A time step has three 16-bit components at each grid point, and then at each tower point.
    values_per_step = 3 * (nz * ny + tower_points)
    start = _HEADER.size + text_length
    file_size = start + 2 * values_per_step * steps
    if text_length < 0 or len(data) != file_size:
        raise FormatError(
            path,
            expected=f"{file_size} bytes for {steps} steps of {ny} x {nz} points",
            found=f"{len(data)} bytes",
            hint="Is the file complete?",
        )

    all_points = np.frombuffer(data, "<i2", values_per_step * steps, start)
    grid_points = all_points.reshape(steps, values_per_step)[:, : 3 * nz * ny]
    # A field of hours has gigabytes, so it is scaled and checked without further copies.
    velocity = grid_points.astype(np.float32).reshape(steps, nz, ny, 3)
    with np.errstate(over="ignore", invalid="ignore"):  # what overflows is refused below
        velocity -= offset.astype(np.float32)
        velocity /= slope.astype(np.float32)
    if not -_FASTEST < velocity.min() <= velocity.max() < _FASTEST:
        raise FormatError(
            path,
            expected=f"velocities below {_FASTEST:g} m/s",
            found=f"slopes {slope}, offsets {offset}",
        )
    return WindField(
        time=np.arange(steps) * float(dt),
        y=(np.arange(ny) - (ny - 1) / 2) * dy,
        z=bottom + np.arange(nz) * dz,
        velocity=velocity,
        mean_speed=float(speed),
        hub_height=float(hub),
        periodic=_IDS[ident],
        description=data[_HEADER.size : start].decode("latin-1").strip(),
        source=str(path),
    )


def write_turbsim(field: WindField, path: str | Path) -> Path:
    """Write a field on an even grid about y = 0 as a .bts file without tower points.

    Each velocity component is stored as 16-bit integers, with 65000 steps over its range, or over
    1 m/s if its range is smaller.
    """
    lowest, highest = field.velocity.min(axis=(0, 1, 2)), field.velocity.max(axis=(0, 1, 2))
    slope = (65000 / np.maximum(highest - lowest, 1.0)).astype(np.float32)
    offset = (-slope * (lowest + highest) / 2).astype(np.float32)
    packed = np.round(field.velocity * slope + offset).astype("<i2")
    description = field.description.encode("latin-1", "replace")
    header = _HEADER.pack(
        8 if field.periodic else 7,  # the identifier of the format
        *(len(field.z), len(field.y), 0, len(field.time)),  # 0 is the number of tower points
        *(axis[1] - axis[0] for axis in (field.z, field.y, field.time)),  # dz, dy and dt
        *(field.mean_speed, field.hub_height, field.z[0]),
        *np.column_stack([slope, offset]).ravel(),
        len(description),
    )
    return write_file(path, header + description + packed.tobytes())


def hub_wind(field: WindField) -> np.ndarray:
    """Return the velocity on the rotor axis at hub height.

    Returns
    -------
    (t, 3) array
        [m/s], interpolated linearly between grid points.
    """
    centre = interpolate(0.0, field.y, field.velocity, axis=2)
    return interpolate(field.hub_height, field.z, centre, axis=1)


def _describe(field: WindField) -> list[tuple[str, str]]:
    hub = hub_wind(field)
    return [
        (
            "time",
            f"{span(field.time, 's')}, {len(field.time)} steps"
            + (", periodic" if field.periodic else ""),
        ),
        (
            "grid",
            (
                f"{len(field.y)} x {len(field.z)} points, y {span(field.y, 'm')}, z"
                f" {span(field.z, 'm')}"
            ),
        ),
        (
            "hub",
            (
                f"{field.hub_height:g} m; mean {hub[:, 0].mean():.4g} m/s, standard deviation"
                f" {hub[:, 0].std():.4g} m/s"
            ),
        ),
        ("description", field.description or "none"),
    ]


TURBSIM = Format(
    name="TurbSim wind field (.bts)",
    recognises=lambda path, head: _is_turbsim(head),
    read=read_turbsim,
    describe=_describe,
)
