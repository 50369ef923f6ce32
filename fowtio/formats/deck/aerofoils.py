"""AeroDyn's aerofoil files: polars and the constants of unsteady aerodynamics."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import islice
from pathlib import Path
from typing import Any

import numpy as np

from fowtio.errors import FormatError
from fowtio.formats.openfast.input import InputFile, input_of_lines, is_comment, read_input, tokens
from fowtio.formats.openfast.syntax import included_lines, usual_form
from fowtio.formats.recording import take
from fowtio.formats.text import LARGEST, number
from fowtio_model.frequencies import midpoints
from fowtio_model.reuse import shared_results
from fowtio_model.turbine.aero.unsteady import (
    HGM,
    HGM_VORTEX,
    MINNEMA_PIERCE,
    MODELS,
    OYE,
    UnsteadyAerofoils,
)

POLAR_ANGLES = np.radians(np.arange(-720, 721) / 4)  # to which all polars are brought

_COLUMNS = ("InCol_Alfa", "InCol_Cl", "InCol_Cd")
_NEAREST_MODEL = {1: MINNEMA_PIERCE, 7: OYE, 8: HGM_VORTEX}  # original, Boeing-Vertol, HGMV360

# How AeroDyn finds the range of attached flow in a polar
_SEARCH_RANGE = np.radians(20.0)
_SMOOTHING_RADIUS = np.radians(2.0)
_SLOPE_FRACTION = 0.9  # of the steepest slope, at which the range ends
_FIT_MARGIN = 0.2  # fraction of the range that the fit omits at each end
_MIN_LIFT = 0.01  # below it the section is a cylinder


def polar_columns(aerodyn: InputFile) -> tuple[int, ...]:
    """Return the indices of the columns of angle, lift and drag."""
    return tuple(aerodyn.integer(name, k) - 1 for k, name in enumerate(_COLUMNS, 1))


def header_lines(lines: Sequence[str]) -> Sequence[str]:
    """Return the lines of an aerofoil file above its first polar; all if it lacks NumAlf."""
    for count, line in enumerate(lines, 1):
        mentioned = "numalf" in line.lower() and not is_comment(line)
        if mentioned and "numalf" in tokens(usual_form(line).lower())[:2]:
            return lines[:count]
    return lines


def polar_table(path: Path, columns: tuple[int, ...]) -> np.ndarray:
    """Return angle [rad], lift and drag coefficient (3, a) of the first table of a file."""
    return _first_table(path, columns)[1]


def _first_table(path: Path, columns: tuple[int, ...]) -> tuple[InputFile, np.ndarray]:
    """Return the inputs above the first polar, and that polar. Further tables repeat the names."""
    source, polar = _parsed_table(path, tuple(included_lines(path)), columns)
    take(path, source.line("NumAlf"))  # also if the table was parsed for another deck
    return source, polar


@shared_results(256)
def _parsed_table(
    path: Path, lines: tuple[str, ...], columns: tuple[int, ...]
) -> tuple[InputFile, np.ndarray]:
    """Return the inputs above the first polar, and its angle [rad], lift and drag (3, angles).

    `columns` are the indices of these three in the file's table.
    """
    header = input_of_lines(path, list(map(usual_form, header_lines(lines))))
    source = replace(header, repeated={})  # the first value of a repeated name counts
    row_count = int(source.positive("NumAlf"))
    count_line = source.line("NumAlf")
    # The polar is the next NumAlf lines that are neither blank nor comments.
    below = enumerate(lines[count_line:], count_line + 1)
    data_lines = ((line, text) for line, text in below if text.strip() and not is_comment(text))
    rows = dict(islice(data_lines, min(row_count, len(lines))))
    if len(rows) < row_count:
        raise FormatError(path, count_line, f"{row_count} rows in the polar", f"{len(rows)} rows")
    angle, lift, drag = _polar_numbers(path, rows, columns).T
    return source, np.stack([np.radians(angle), lift, drag])


def _polar_numbers(path: Path, rows: dict[int, str], columns: tuple[int, ...]) -> np.ndarray:
    """Return angle [deg], lift and drag (rows, 3); `rows` maps line numbers to their texts."""
    with suppress(ValueError, IndexError):
        table = np.loadtxt(list(rows.values()), comments="!", ndmin=2)[:, columns]
        if np.all(np.abs(table) < LARGEST):
            return table
    # Only the slow way reads all of Fortran's syntax, and finds the line of an error.
    values = []
    for line, text in rows.items():
        try:
            cells = tokens(usual_form(text))
            values.append([number(cells[k]) for k in columns])
        except ValueError, IndexError:
            raise FormatError(path, line, expected="angle, lift and drag", found=text) from None
    return np.array(values)


def resampled_polar(angle: np.ndarray, lift: np.ndarray, drag: np.ndarray) -> np.ndarray:
    """Return lift and drag coefficient (2, a) at `POLAR_ANGLES`, given them at angles [rad]."""
    return np.stack([np.interp(POLAR_ANGLES, angle, values) for values in (lift, drag)])


def unsteady_aerofoils(
    aerodyn: InputFile, hub_radius: float, sound_speed: float
) -> UnsteadyAerofoils | None:
    """Return the unsteady model of the first blade, or None for steady polars.

    `sound_speed` [m/s] applies unless AeroDyn's file has its own.
    """
    # Older files need AFAeroMod 2 for UAMod to apply. The empty name gives model 0, steady polars.
    if aerodyn.has("AFAeroMod"):
        name = "UAMod" if aerodyn.integer("AFAeroMod") == 2 else ""
    else:
        name = "UA_Mod"
    model = aerodyn.integer(name, 0)
    model = _NEAREST_MODEL.get(model, model)
    if model == 0:
        return None
    if model not in MODELS:
        raise aerodyn.error(name, f"{name} from 0 to 8", str(model))

    blade = read_input(aerodyn.moved_file("ADBlFile(1)")).table("NumBlNds")
    paths = aerodyn.files("AFNames", "NumAFfiles")
    columns = polar_columns(aerodyn)
    aerofoils = [aerofoil_constants(path, model, columns) for path in paths]
    sections = [aerofoils[k - 1] for k in blade.integers("BlAFID")]

    # The model acts between two fractions of the tip radius.
    radius = hub_radius + blade.numbers("BlSpn")
    start = aerodyn.number("UAStartRad", 0.0)
    end = aerodyn.number("UAEndRad", 1.0)
    return UnsteadyAerofoils(
        model=model,
        active=(radius >= start * radius[-1]) & (radius <= end * radius[-1]),
        sound_speed=aerodyn.positive("SpdSound", sound_speed),
        **{key: np.array([section[key] for section in sections]) for key in sections[0]},
    )


def aerofoil_constants(path: Path, model: int, columns: tuple[int, ...]) -> dict[str, Any]:
    """Return the fields of `UnsteadyAerofoils` for one aerofoil, with AeroDyn's defaults.

    `model` is UA_Mod, and `columns` are the indices of angle, lift and drag in the polar.
    """
    source, (angle, lift, drag) = _first_table(path, columns)
    if not source.flag("InclUAdata", True):
        source = replace(source, entries={})  # every constant takes its default
    near_zero = np.flatnonzero(np.abs(angle) <= _SEARCH_RANGE)
    zero_lift_drag = source.number("Cd0", drag[near_zero].min() if len(near_zero) else drag.min())

    # The defaults are straight-line fits in attached flow. They stay zero for a cylinder.
    normal_slope = lift_slope = zero_lift_angle = 0.0
    if len(near_zero) > 1 and np.ptp(drag[near_zero]) > 0 and lift[near_zero].max() >= _MIN_LIFT:
        normal_force = lift * np.cos(angle) + (drag - zero_lift_drag) * np.sin(angle)
        minimum_drag_row = near_zero[np.argmin(drag[near_zero])]
        rows = _linear_rows(source, angle, normal_force, minimum_drag_row)
        normal_slope, intercept = np.polyfit(angle[rows], normal_force[rows], 1)
        lift_slope = np.polyfit(angle[rows], lift[rows], 1)[0]
        zero_lift_angle = -intercept / normal_slope if normal_slope else 0.0

    slope_name, default_slope = (
        ("C_lalpha", lift_slope) if model in (HGM, OYE) else ("C_nalpha", normal_slope)
    )
    is_flat_polar = np.ptp(lift) == 0 and np.ptp(drag) == 0
    return {
        "slope": source.number(slope_name, default_slope) * (not is_flat_polar),
        "zero_lift_angle": _angle(source, "alpha0", zero_lift_angle),
        "zero_lift_drag": zero_lift_drag,
        **lag_constants(source),
    }


def lag_constants(source: InputFile) -> dict[str, Any]:
    """Return the constants of unsteady aerodynamics whose defaults do not depend on the polar.

    The keys are fields of `UnsteadyAerofoils`, and the defaults are AeroDyn's.
    """
    return {
        "wake_gains": (source.number("A1", 0.3), source.number("A2", 0.7)),
        "wake_rates": (_positive(source, "b1", 0.14), _positive(source, "b2", 0.53)),
        "pressure_lag": _positive(source, "T_p", 1.7),
        "separation_lag": _positive(source, "T_f0", 3.0),
        "filter_cutoff": _positive(source, "filtCutOff", 0.5),
        "cutout": _angle(source, "UACutout", np.radians(45.0)),
        "cutout_width": _angle(source, "UACutout_delta", np.radians(5.0)),
    }


def _angle(source: InputFile, name: str, default: float) -> float:
    return float(np.radians(source.number(name, np.degrees(default))))


def _positive(source: InputFile, name: str, default: float) -> float:
    """Files of cylinders have zeros here, which must not become poles at the origin."""
    value = source.number(name, default)
    return value if value > 0 else default


def _linear_rows(source: InputFile, angle: np.ndarray, normal: np.ndarray, start: int) -> slice:
    """Return the rows of a polar to which the lift slope is fitted: attached flow, less its ends.

    `normal` is the normal force coefficient at each `angle` [rad]. Unless the file gives alphaLower
    and alphaUpper, the range extends both ways from `start`, the row of minimum drag, until the
    slope flattens towards stall.
    """
    centre, slope = _smoothed_slope(angle, normal)
    # The search is limited to the intervals `first` to `last`, which cover ±20°.
    first = max(int(np.searchsorted(centre, -_SEARCH_RANGE, "right")) - 1, 0)
    last = min(int(np.searchsorted(centre, _SEARCH_RANGE)), len(centre) - 1)
    start = min(max(start, first), last)

    def end(direction: int, limit: int) -> float:
        """Return the last angle before the slope falls clearly below the steepest one so far."""
        rows = np.arange(start, limit + direction, direction)
        # The steepest slope so far is at least that at the starting angle.
        steepest = np.maximum.accumulate(slope[rows]).clip(np.interp(angle[start], centre, slope))
        too_flat = rows[slope[rows] < _SLOPE_FRACTION * steepest]
        stop = next(iter(too_flat), limit)  # the first flat interval, or else the end of the search
        return angle[start] if stop == start else centre[stop - direction]

    lower = _angle(source, "alphaLower", end(direction=-1, limit=first))
    upper = _angle(source, "alphaUpper", end(direction=1, limit=last))
    # Omit both ends of the range, and convert its angles to rows of the polar.
    margin = _FIT_MARGIN * (upper - lower)
    low = max(first, min(int(np.searchsorted(angle, lower + margin)), last - 1))
    high = min(int(np.searchsorted(angle, upper - margin, "right")) - 1, last)
    return slice(low, max(high, low + 1) + 1)  # a fit needs two rows


def _smoothed_slope(angle: np.ndarray, normal: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the angles [rad] midway between the rows of a polar, and dCn/dα [1/rad] there."""
    # The slope between adjacent rows is smoothed with a triweight kernel.
    centre = midpoints(angle)
    kernel = np.maximum(1 - ((centre[:, None] - centre) / _SMOOTHING_RADIUS) ** 2, 0) ** 3
    slope = kernel @ _ratio(np.diff(normal), np.diff(angle)) / kernel.sum(axis=1)
    return centre, slope


def _ratio(rise: np.ndarray, step: np.ndarray) -> np.ndarray:
    return np.divide(rise, step, out=np.zeros_like(rise), where=step != 0)
