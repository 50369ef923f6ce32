"""InflowWind input files: the stationary wind at the hub, for every WindType."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np
from numpy.typing import ArrayLike

from fowtio.errors import FormatError
from fowtio.formats.deck.layouts import INFLOW, with_distinct_names
from fowtio.formats.format import Format
from fowtio.formats.openfast import wind_files
from fowtio.formats.openfast.input import InputFile, gives, read_input
from fowtio.formats.openfast.turbsim import WindField, hub_wind
from fowtio.formats.text import find_file

_NEGLIGIBLE = 0.01  # of the wind speed, or rad
_LOWEST_ROW = 0.05  # of the hub height; a power law cannot be fitted at the surface
_TURBSIM, _BLADED = 3, 4


@dataclass(frozen=True, kw_only=True)
class HubWind:
    """The stationary wind at the hub.

    Attributes
    ----------
    speed, std : float
        Mean and standard deviation [m/s].
    nominal_speed : float or None
        The mean speed for which a turbulent wind was made, at its own reference height [m/s].
    grid_std, grid_duration : float
        σ over all points [m/s] and the whole time [s] of a wind field. It exceeds `std` if the hub
        lies between grid points, because interpolation averages the turbulence.
    heading : float
        Direction of propagation, counter-clockwise from +x [rad].
    shear : float
        Power-law exponent that gives the vertical gradient at the hub.
    omitted : tuple of str
        What else the wind file contains.
    grid : WindField or None
        The first time step of a wind field.
    """

    speed: float = 0.0
    std: float = 0.0
    nominal_speed: float | None = None
    grid_std: float = 0.0
    grid_duration: float = 0.0
    heading: float = 0.0
    shear: float = 0.0
    omitted: tuple[str, ...] = ()
    grid: WindField | None = None


@dataclass(frozen=True, eq=False, kw_only=True)
class InflowWind:
    """An InflowWind file. The wind files that it names need not exist until `at_hub` is called."""

    path: Path
    kind: str
    field: Path | None
    input: InputFile

    @property
    def heading(self) -> float:
        """The angle by which the wind of its files is turned, counter-clockwise [rad]."""
        return _heading(self.input)

    @property
    def upflow(self) -> float:
        """Inclination of the wind [rad]."""
        return float(np.radians(self.input.number("VFlowAng", 0.0)))

    def shear(self, height: float, duration: float) -> float:
        """Return the exponent of `at_hub`, or that of the steady wind if a wind file is missing."""
        try:
            return self.at_hub(height, duration).shear
        except FormatError:
            return self.input.number("PLexp", 0.0)

    def at_hub(self, height: float, duration: float) -> HubWind:
        """Return the wind at a height [m] during a run [s]; raise FormatError for its files."""
        return _KINDS[self.input.integer("WindType")][1](self.input, height, duration)


def read_inflowwind(path: str | Path) -> InflowWind:
    """Read an InflowWind file of any version; raise FormatError."""
    return inflow_of(with_distinct_names(read_input(path, INFLOW)))


def inflow_of(source: InputFile) -> InflowWind:
    """Return the wind of a file with the inputs of InflowWind in OpenFAST 5; raise FormatError."""
    known = ", ".join(f"{k} ({name})" for k, (name, _) in _KINDS.items())
    kind = source.choice("WindType", _KINDS, f"a WindType of {known}")
    field = _field_path(source) if kind in (_TURBSIM, _BLADED) else None
    return InflowWind(path=source.path, kind=_KINDS[kind][0], field=field, input=source)


def _field_files(source: InputFile) -> tuple[str, list[str]]:
    """Return the input that names the wind field, and the field's files, the velocities first."""
    if source.integer("WindType") == _TURBSIM:
        return "FileName_BTS", [source.text("FileName_BTS")]
    return "FileNameRoot", [source.text("FileNameRoot") + suffix for suffix in (".wnd", ".sum")]


def _field_path(source: InputFile) -> Path:
    """Return the wind field of a file that names one; it need not exist."""
    _, (name, *_) = _field_files(source)
    return find_file(source.path.parent, name) or source.path.parent / name.replace("\\", "/")


def _heading(source: InputFile) -> float:
    """PropagationDir is positive clockwise."""
    return 0.0 - float(np.radians(source.number("PropagationDir", 0.0)))


def _steady(source: InputFile, height: float, duration: float) -> HubWind:
    shear = source.number("PLexp", 0.0)
    speed = source.number("HWindSpeed") * (height / source.positive("RefHt", height)) ** shear
    return HubWind(speed=abs(speed), heading=_heading(source) + np.pi * (speed < 0), shear=shear)


def _uniform(source: InputFile, height: float, duration: float) -> HubWind:
    """Return the mean of a uniform wind file at the hub height [m] over a run's duration [s].

    The first and last rows apply beyond the times of the file.
    """
    table = wind_files.read_uniform_wind(source.file("FileName_Uni"))
    time, *columns = table._replace(direction=np.unwrap(np.radians(table.direction)))
    samples = np.linspace(0.0, duration, 10_001)
    speed, direction, vertical, lateral_shear, exponent, linear_shear, gust, upflow = (
        np.interp(samples, time, column) for column in columns
    )

    # The speed at the hub is the sum of a power law, a linear vertical shear and the gust.
    reference = source.positive("RefHt_Uni")
    slope = speed * linear_shear / source.positive("RefLength") if linear_shear.any() else 0.0
    profile = speed * (height / reference) ** exponent
    hub = profile + slope * (height - reference) + gust
    if not (mean := float(hub.mean())):
        return HubWind()

    # A stationary wind lacks these features. Their sizes are relative or in radians.
    omitted_sizes: dict[str, ArrayLike] = {
        f"variation of the speed ({hub.min():.3g} to {hub.max():.3g} m/s)": np.ptp(hub) / mean,
        "variation of the direction": np.ptp(direction),
        "upflow": vertical / mean + np.radians(upflow),
        "horizontal shear": lateral_shear,
    }
    return HubWind(
        speed=abs(mean),
        heading=_heading(source) - float(direction.mean()) + np.pi * (mean < 0),
        # The equivalent exponent is (z / U) dU/dz at the hub.
        shear=float(np.mean(exponent * profile + slope * height) / mean),
        omitted=tuple(
            name for name, size in omitted_sizes.items() if np.abs(size).max() > _NEGLIGIBLE
        ),
    )


def _of_field(source: InputFile, height: float, duration: float) -> HubWind:
    """Return the statistics of a whole TurbSim or Bladed wind field at the hub height [m].

    `duration` is not used; the readers of all wind types have the same parameters.
    """
    name, files = _field_files(source)
    for file in files:
        if find_file(source.path.parent, file) is None:
            raise source.missing(name, file)
    field = wind_files.read_wind_field(_field_path(source), height)
    u, v, w = hub_wind(field).T.astype(float)
    # The direction of the mean wind is rounded to 0.1 degrees.
    angle = float(np.radians(np.degrees(np.arctan2(v.mean(), u.mean())).round(1)))
    along = u * np.cos(angle) + v * np.sin(angle)
    along_in_grid = field.velocity[..., :2] @ np.array([np.cos(angle), np.sin(angle)], np.float32)
    # `grid` keeps the geometry of the field, with only its first time step.
    return HubWind(
        speed=float(along.mean()),
        std=float(along.std()),
        nominal_speed=field.mean_speed,
        grid_std=float(np.sqrt(along_in_grid.var(axis=0, dtype=float).mean())),
        grid_duration=float(np.ptp(field.time)),
        heading=_heading(source) + angle,
        shear=_shear(field),
        grid=replace(field, time=field.time[:1], velocity=field.velocity[:1].copy()),
        omitted=("upflow",) if abs(w.mean()) > _NEGLIGIBLE * along.mean() else (),
    )


def _shear(field: WindField) -> float:
    """Return the exponent of the power law that fits the mean wind speeds of a field."""
    profile = np.hypot(*field.velocity[..., :2].mean(axis=(0, 2), dtype=float).T)
    rows = (field.z > _LOWEST_ROW * field.hub_height) & (profile > 0)
    if rows.sum() < 2:
        return 0.0
    return round(float(np.polyfit(np.log(field.z[rows]), np.log(profile[rows]), 1)[0]), 3)


def _hawc(source: InputFile, height: float, duration: float) -> HubWind:
    """Return the wind of a HAWC turbulence box (WindType 5) at the hub height [m]."""
    speed = source.number("URef")
    reference_height = source.positive("RefHt_Hawc")
    shear = 0.0
    profile = source.integer("WindProfile")
    if profile == 1:  # logarithmic; `shear` is the exponent that has the same slope at the hub
        roughness = source.positive("Z0")
        shear = float(1 / np.log(height / roughness))
        speed *= float(np.log(height / roughness) / np.log(reference_height / roughness))
    elif profile == 2:  # power law
        shear = source.number("PLExp_Hawc")
        speed *= (height / reference_height) ** shear

    method = source.integer("ScaleMethod")
    if method == 2:  # the box is scaled to a given standard deviation
        std = source.number("SigmaFx")
    else:
        shape = (source.integer(f"n{axis}") for axis in "xyz")
        centre = wind_files.read_hawc_centre(source.file("FileName_u"), *shape)
        if method == 1:  # the box is scaled by a given factor
            centre *= source.number("SFx")
        speed += float(centre.mean())
        std = float(centre.std())
    return HubWind(
        speed=speed,
        std=std,
        nominal_speed=source.number("URef"),
        heading=_heading(source),
        shear=shear,
    )


def _user(source: InputFile, height: float, duration: float) -> HubWind:
    raise source.error("WindType", "a WindType of steady wind or a file", "a user's routine")


def _bladed_native(source: InputFile, height: float, duration: float) -> HubWind:
    """Return the wind of a native Bladed scaling file (WindType 7) at the hub height [m].

    The file's direction, which is positive clockwise, replaces PropagationDir.
    """
    scaling = wind_files.read_bladed_scaling(source.file("FileNameRoot"))
    speed, reference, intensity, direction, upflow, shear = scaling
    if reference <= 0:
        raise FormatError(source.file("FileNameRoot"), None, "REFHT above zero", f"{reference:g}")
    return HubWind(
        speed=speed * (height / reference) ** shear,
        std=intensity * speed,
        nominal_speed=speed,
        heading=0.0 - direction,
        shear=shear,
        omitted=("upflow",) if abs(upflow) > _NEGLIGIBLE else (),
    )


_KINDS: dict[int, tuple[str, Callable[[InputFile, float, float], HubWind]]] = {
    1: ("steady", _steady),
    2: ("uniform, from a file", _uniform),
    _TURBSIM: ("TurbSim", _of_field),
    _BLADED: ("Bladed", _of_field),
    5: ("HAWC", _hawc),
    6: ("user-defined", _user),
    7: ("Bladed native", _bladed_native),
}


def _describe(wind: InflowWind) -> list[tuple[str, str]]:
    source, kind = wind.input, wind.kind
    if kind == "steady":
        kind += f", {source.number('HWindSpeed'):g} m/s at {source.text('RefHt', '?')} m"
    return [("wind", kind), ("wind direction", f"{np.degrees(_heading(source)):g} deg")]


INFLOWWIND = Format(
    name="InflowWind input file",
    recognises=gives("WindType", "HWindSpeed"),
    read=read_inflowwind,
    describe=_describe,
)
