"""The effects that take a load case beyond the range of the linear model.

Theory: docs/theory/methods.md#load-cases-beyond-the-linear-range
"""

from collections.abc import Iterator, Mapping, Sequence
from itertools import compress

import numpy as np

from fowtio.alerts import WARNING_EFFECT
from fowtio.analysis.results import CaseSolution, Nonlinearity
from fowtio_model.catalogue import is_horizontal_motion
from fowtio_model.loads.line_tension import shape_effects
from fowtio_model.loads.non_gaussian import channel_shape
from fowtio_model.loads.resultants import COMPONENTS, HEEL, OFFSET
from fowtio_model.loads.taut_lines import stiffness_range, tension_shortfall
from fowtio_model.mooring.channels import is_tension, upper_tensions
from fowtio_model.mooring.lumped_mass import can_be_integrated
from fowtio_model.mooring.system import tension_names

ROTATION, LARGE_OFFSETS, TAUT, SHAPE = "rotation", "offset", "taut", "shape"  # the kinds
LARGE_ANGLE, LARGE_OFFSET = 15.0, 0.25  # degrees, and a fraction of the depth
CAPSIZING_ANGLE = 60.0  # degrees
_VARYING = 1 / 3  # of those limits; the nonlinear terms of a smaller deviation are nine times less
# With this ratio of stiffnesses, linear σ of offset and tension are a tenth too large. They are
# 7 % too large for the DTU 10 MW turbine of the validation, whose ratio is 3.
_STIFFENING = 3.9
_SKEWED_TENSION = 2 / 3  # skewness; above it, linear DELs are about a tenth too low
# The expected extremes fail beyond this skewness. At 2.1, a maximum was 18 % too high.
_SKEWED_EXTREMES = 1.5


def nonlinearities(
    result: CaseSolution, kinds: Sequence[str] = (ROTATION, LARGE_OFFSETS, TAUT, SHAPE)
) -> tuple[Nonlinearity, ...]:
    """Return the effects of some kinds that the linear statistics of a load case lack."""
    if result.known_nonlinearities is not None:
        return tuple(effect for effect in result.known_nonlinearities if effect.kind in kinds)
    searches = {
        ROTATION: _large_rotations,
        LARGE_OFFSETS: _large_offsets,
        TAUT: _taut_lines,
        SHAPE: _changing_shapes,
    }
    return tuple(effect for kind in kinds for effect in searches[kind](result))


def largest_angles(result: CaseSolution) -> dict[str, float]:
    """Return the expected maxima of "heel" and "yaw" [deg]."""
    heel = _largest_magnitude(result.largest, HEEL)
    return {"heel": np.degrees(heel), "yaw": np.degrees(result.largest.get("PtfmYaw", 0.0))}


def largest_offset(largest: Mapping[str, float]) -> float:
    """Return the expected maximum of the horizontal offset [m], from those of the channels."""
    return _largest_magnitude(largest, OFFSET)


def _largest_magnitude(largest: Mapping[str, float], vector: str) -> float:
    """Return the maximum of a resultant; the variants of a sweep have only its components."""
    return max(largest.get(name, 0.0) for name in (vector, *COMPONENTS[vector]))


def _of_moorings(result: CaseSolution) -> tuple[str, ...]:
    """Return the tensions and the horizontal motions of platform and points."""
    names = result.all_statistics.names
    follows_lines = is_tension(names) | list(map(is_horizontal_motion, names))
    return tuple(compress(names, follows_lines))


def _varies(result: CaseSolution, channels: Sequence[str], limit: float) -> bool:
    """Return whether a motion near its limit is more than that of the equilibrium."""
    statistics = result.all_statistics
    deviations = np.maximum(statistics.extreme, statistics.extreme_below)
    return bool((deviations[np.isin(statistics.names, channels)] > _VARYING * limit).any())


def _large_rotations(result: CaseSolution) -> Iterator[Nonlinearity]:
    angles = largest_angles(result)
    large = [f"{name} of {size:.0f}°" for name, size in angles.items() if size > LARGE_ANGLE]
    if large and _varies(result, [*COMPONENTS[HEEL], "PtfmYaw"], np.radians(LARGE_ANGLE)):
        cause = f"the floater reaches a {' and a '.join(large)}"
        yield Nonlinearity(ROTATION, cause, result.all_statistics.names, max(angles.values()))


def _large_offsets(result: CaseSolution) -> Iterator[Nonlinearity]:
    depth, offset = result.model.depth, largest_offset(result.largest)
    if offset > LARGE_OFFSET * depth and _varies(result, COMPONENTS[OFFSET], LARGE_OFFSET * depth):
        cause = f"the floater reaches an offset of {offset:.0f} m in {depth:g} m of water"
        yield Nonlinearity(LARGE_OFFSETS, cause, _of_moorings(result), offset)


def _taut_lines(result: CaseSolution) -> Iterator[Nonlinearity]:
    """Yield a line that is taut at the extreme offset, in rare large ones or in usual ones."""
    mooring, restoring = result.point.system.mooring, result.response.restoring
    if mooring is None or restoring is None:
        return
    all_ends = tension_names(len(mooring.line_names))
    upper = [name for name in upper_tensions(mooring, result.statistics.names) if name in all_ends]
    if not upper:
        return

    tensions = result.statistics.select(upper)
    is_dynamic = result.response.lines is not None
    shortfall = tension_shortfall(mooring, restoring, tensions, dynamic=is_dynamic)
    # In operation, a few large offsets can dominate the damage. The linear DEL lacks that if the
    # line causes most of the skewness, rather than the thrust.
    skewness = tensions.skewness
    limit = _SKEWED_EXTREMES if result.rotor_simulation is None else _SKEWED_TENSION
    if skewness.max() > limit:
        outputs = result.point.outputs.select(upper)
        of_line, _ = channel_shape(outputs, result.response, tensions.std**2)
        skewness = np.where(of_line > skewness / 2, skewness, 0.0)
    softer, stiffer = stiffness_range(mooring, restoring).T
    if shortfall.max() > WARNING_EFFECT:
        cause = f"line {mooring.line_names[shortfall.argmax()]} is pulled taut"
    elif skewness.max() > limit:
        cause = f"line {mooring.line_names[skewness.argmax()]} stiffens in a few large offsets"
    elif (stiffer > _STIFFENING * softer).any():
        cause = "the stiffness of the moorings changes greatly with the offset"
    else:
        return
    yield Nonlinearity(TAUT, cause, _of_moorings(result), max(shortfall.max(), 0.0))


def _changing_shapes(result: CaseSolution) -> Iterator[Nonlinearity]:
    """Yield the dynamic catenary whose shape changes most, of those with and without a remedy."""
    mooring = result.point.system.mooring
    if mooring is None or result.response.lines is None or result.mooring is None:
        return
    names = result.all_statistics.names
    tensions = tuple(compress(names, is_tension(names)))
    effects = shape_effects(mooring, result.mooring, result.response)
    is_integrated = np.array([can_be_integrated(mooring, *leg) for leg in mooring.legs])
    obstacles = {"": is_integrated, "fowtio cannot integrate such a line in time": ~is_integrated}
    for obstacle, legs in obstacles.items():
        if (effect := (effects * legs).max()) > WARNING_EFFECT:
            lines, _ = mooring.legs[(effects * legs).argmax()]
            cause = f"line {mooring.line_names[lines[0]]} changes its shape as the floater moves"
            yield Nonlinearity(SHAPE, cause, tensions, effect, obstacle)
