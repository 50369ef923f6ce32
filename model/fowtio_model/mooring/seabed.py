"""A seabed that is not flat, and elastic catenaries that rest on a slope.

In the vertical plane of a line the seabed is straight. A line in contact with it consists of a
straight part and of a hanging part at either end, which leaves the seabed tangentially.

Source: Batista and Perkovič (2022), for one hanging part.

Theory: docs/how-to/analyse.md#seabed-and-current
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np

from fowtio_model.conventions import about_axis, freeze
from fowtio_model.describe import brief_repr

_SLACK = 1e-12  # smallest tension over the weight of the line
_ITERATIONS = 60


@dataclass(frozen=True, eq=False, kw_only=True)
class Bathymetry:
    """Water depth on a rectangular grid, bilinear within it and constant beyond its edges.

    Attributes
    ----------
    x, y : (i,), (j,) array
        Ascending [m].
    depth : (j, i) array
        Water depth at y[j] and x[i] [m].
    axes : (float, float, float)
        Origin [m] and heading [rad], on the grid, of the axes in which positions are given.

    Raises
    ------
    ValueError
        The shapes differ, or the coordinates do not ascend.
    """

    x: np.ndarray
    y: np.ndarray
    depth: np.ndarray
    axes: tuple[float, float, float] = (0.0, 0.0, 0.0)

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        freeze(self, x=("i",), y=("j",), depth=("j", "i"))
        if np.any(np.diff(self.x) <= 0) or np.any(np.diff(self.y) <= 0):
            raise ValueError("the coordinates of a bathymetry must ascend")

    def at(self, position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the depth (...) [m] and its gradient (..., 2) at positions (..., 2 or 3)."""
        origin = self.axes[:2]
        position = position[..., :2] @ self._to_grid.T + origin  # x and y in the axes of the grid
        # Bilinear interpolation between the four corners of each position's cell.
        i, weight_x, d_weight_x = _linear_weights(self.x, position[..., 0])
        j, weight_y, d_weight_y = _linear_weights(self.y, position[..., 1])
        corners = self.depth[j[..., :, None], i[..., None, :]]

        def weighted(rows: np.ndarray, columns: np.ndarray) -> np.ndarray:
            return (rows[..., :, None] * corners * columns[..., None, :]).sum(axis=(-1, -2))

        gradient = np.stack(
            [weighted(weight_y, d_weight_x), weighted(d_weight_y, weight_x)], axis=-1
        )
        return weighted(weight_y, weight_x), gradient @ self._to_grid

    def seen_from(self, x: float, y: float, heading: float) -> Bathymetry:
        """Return the same seabed in axes with another origin [m] and heading [rad]."""
        x, y = self._to_grid @ [x, y] + self.axes[:2]
        return replace(self, axes=(x, y, self.axes[2] + heading))

    @property
    def _to_grid(self) -> np.ndarray:
        return about_axis(self.axes[2], 2)[:2, :2]


def _linear_weights(grid: np.ndarray, at: np.ndarray) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return indices, weights and derivatives of the weights (..., 2) of a linear interpolation."""
    upper = np.searchsorted(grid, at, side="right")
    index = np.clip(np.stack([upper - 1, upper], axis=-1), 0, len(grid) - 1)
    width = np.diff(grid[index])
    # Beyond the grid both indices are equal, and the value is constant.
    per_width = np.where(width > 0, 1 / np.where(width > 0, width, 1.0), 0.0)
    fraction = (at[..., None] - grid[index[..., :1]]) * per_width
    return index, np.concatenate([1 - fraction, fraction], axis=-1), per_width * [-1, 1]


class Contact(NamedTuple):
    """Lines (...) on a slope. Lengths are parts of the line's length, forces of its weight.

    Attributes
    ----------
    tension, hanging : (2, ...) array
        Tension at the touchdown point and unstretched length of the hanging part, of ends a and b.
        The line is clear of the seabed if the hanging parts are longer than 1 together.
    angle : (...) array
        Rise of the seabed from a to b [rad].
    """

    tension: np.ndarray
    hanging: np.ndarray
    angle: np.ndarray

    @property
    def pull(self) -> np.ndarray:
        """Horizontal and vertical components (2, 2, ...) of the tension at ends a and b."""
        weight = np.array([-self.hanging[0], self.hanging[1]])
        horizontal, vertical = self.tension * np.cos(self.angle), self.tension * np.sin(self.angle)
        return np.array([horizontal, vertical + weight])


def solve_contact(
    distance: np.ndarray,
    clearance: np.ndarray,
    angle: np.ndarray,
    e: np.ndarray,
    friction: np.ndarray,
    suspended: np.ndarray,
) -> Contact:
    """Return touchdown tensions and hanging lengths of heavy lines (...) on a sloping seabed.

    Friction acts only on lines with an end on the seabed, and lowers the tension towards that end.

    Lengths are fractions of the line's length, and forces of its weight.

    Parameters
    ----------
    distance : (...) array
        Distance between the ends, measured along the seabed.
    clearance : (2, ...) array
        Height of ends a and b, normal to the seabed.
    angle : (...) array
        Rise of the seabed from a to b [rad].
    e : (...) array
        Weight of the line over EA.
    friction : (...) array
        Seabed friction coefficient.
    suspended : (2, ...) array
        Horizontal and vertical component of the tension at end a, without a seabed.
    """
    suspended_h, v = suspended
    clearance_a, _ = clearance
    h = np.maximum(suspended_h, _SLACK)
    # A line rests if, suspended, its point nearest to the seabed would lie below it. There the line
    # is parallel to the seabed: (v + s) / h = tan(angle), at the arc length s = `lowest` from a.
    lowest = h * np.tan(angle) - v
    x, z, _ = _arc(h, v, np.clip(lowest, 0.0, 1.0), e)
    rests = (lowest > 0) & (lowest < 1) & (clearance_a + z * np.cos(angle) < x * np.sin(angle))

    # Hanging lengths that add up to more than 1 mark a line as clear of the seabed.
    tension, hanging = np.ones(clearance.shape), np.ones(clearance.shape)
    if rests.any():
        resting_lines = (
            array[..., rests] for array in (distance, clearance, angle, e, friction, h)
        )
        tension[:, rests], hanging[:, rests] = _resting(*resting_lines)
    return Contact(tension, hanging, angle)


def _resting(
    distance: np.ndarray,
    clearance: np.ndarray,
    angle: np.ndarray,
    e: np.ndarray,
    friction: np.ndarray,
    guess: np.ndarray,
) -> tuple[np.ndarray, np.ndarray]:
    """Return touchdown tensions and hanging lengths (2, lines) of lines that rest on a slope.

    Such a line lies on the seabed, with a hanging part at either end. The unknown, `pull`, is the
    tension at the touchdown point of the higher end. It is varied from a `guess` until the reach of
    the line along the seabed equals the `distance` between its ends.

    Lengths are fractions of the line's length, and forces of its weight. `e` is that weight over
    EA, `clearance` (2, lines) the height of ends a and b above the seabed, `angle` the rise of the
    seabed from a to b [rad], and `friction` its friction coefficient.
    """
    # The ends are ordered so that b is the higher above the seabed.
    a, b = 0, 1
    swapped = clearance[a] > clearance[b]
    heights = np.where(swapped, clearance[::-1], clearance)
    angle = np.where(swapped, -angle, angle)
    # From b towards a, weight and friction lower the tension by this much per grounded length.
    # Friction is included only if end a lies on the seabed.
    loss = np.sin(angle) + np.where(heights[a] > 0, 0.0, friction) * np.cos(angle)

    # The bracket runs from a slack line to one whose stretch alone exceeds the distance.
    low = np.full(distance.shape, _SLACK)
    slack_reach, _, _ = _reach(low, heights, angle, e, loss)
    is_slack = slack_reach >= distance
    high = np.where(is_slack, low, (distance + 1) / e + np.abs(loss) + 1)
    pull = np.minimum(guess, high)

    # Newton's method, with the slope from the reach `further` at a slightly larger pull. A step out
    # of the bracket is replaced by the geometric mean of its limits.
    for _ in range(_ITERATIONS):
        trials = np.stack([pull, pull * (1 + 1e-6)])
        (reach, further), tension, hanging = _reach(trials, heights[:, None], angle, e, loss)
        gap = distance - reach
        low, high = np.where(gap > 0, pull, low), np.where(gap > 0, high, pull)
        step = 1e-6 * pull * gap / np.maximum(further - reach, 1e-18)
        done = (np.abs(step) <= 1e-11 * pull) | (np.abs(gap) < 1e-13) | (high - low < 10 * _SLACK)
        if done.all():
            break
        inside = (pull + step > low) & (pull + step < high)
        pull = np.where(done, pull, np.where(inside, pull + step, np.sqrt(low * high)))

    tension, hanging = tension[:, 0], hanging[:, 0]  # of the first trial
    return np.where(swapped, tension[::-1], tension), np.where(swapped, hanging[::-1], hanging)


def _reach(
    tension_b: np.ndarray, heights: np.ndarray, angle: np.ndarray, e: np.ndarray, loss: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the distance that a line spans along a slope, given one touchdown tension.

    The ends are at `heights` (2, ...) above the seabed, and end b is the higher. From its touchdown
    point, the tension falls by `loss` per grounded length. Also returns the touchdown tensions and
    the hanging lengths (2, ...) of ends a and b.

    Lengths are fractions of the line's length, and forces of its weight. `e` is that weight over
    EA, and `angle` the rise of the seabed from a to b [rad].
    """
    height_a, height_b = heights
    hanging_b, reach_b = _hanging(tension_b, height_b, angle, e)

    # Tension and hanging length at a depend on each other. Each pass cuts the error by the slope.
    hanging_a = reach_a = np.zeros(tension_b.shape)
    for _ in range(8):
        grounded = np.maximum(1 - hanging_b - hanging_a, 0.0)
        tension_a = np.maximum(tension_b - loss * grounded, _SLACK)
        if not height_a.any():
            break
        previous = hanging_a
        hanging_a, reach_a = _hanging(tension_a, height_a, -angle, e)
        if np.abs(hanging_a - previous).max() < 1e-13:
            break

    # The grounded part stretches only as far as it has a tension.
    taut_share = np.minimum(1.0, tension_b / np.maximum(loss * grounded, _SLACK))
    straight = (1 - hanging_b - hanging_a) * (1 + e * taut_share * (tension_b + tension_a) / 2)
    distance = reach_b + reach_a + straight
    return distance, np.array([tension_a, tension_b]), np.array([hanging_a, hanging_b])


def _hanging(
    tension: np.ndarray, height: np.ndarray, angle: np.ndarray, e: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the unstretched length of a hanging part, and the distance it spans along a slope.

    It leaves the slope tangentially with a `tension`, and ends at a `height` normal to it.

    Lengths are fractions of the line's length, and forces of its weight. `e` is that weight over
    EA, and `angle` the rise of the slope [rad].
    """
    cosine, sine = np.cos(angle), np.sin(angle)
    # Newton's method starts near the length of an inextensible catenary on a flat seabed.
    length = np.sqrt(height * (height + 2 * tension)) / cosine
    for _ in range(_ITERATIONS):
        # x and z are the horizontal and the vertical span of a catenary of this length.
        x, z, end_tension = _arc(tension * cosine, tension * sine, length, e)
        missing_height = height - z * cosine + x * sine
        height_per_length = length * cosine * (1 / end_tension + e)
        step = missing_height / np.maximum(height_per_length, 1e-300)
        length = length + step
        if np.all(np.abs(step) <= 1e-8 * length):
            break
    x, z, _ = _arc(tension * cosine, tension * sine, length, e)
    return length, x * cosine + z * sine


def _arc(
    h: np.ndarray, v: np.ndarray, length: np.ndarray, e: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the span x, z and the final tension of a catenary that begins with forces h, v."""
    first, last = np.hypot(h, v), np.hypot(h, v + length)
    x = h * (np.arcsinh((v + length) / h) - np.arcsinh(v / h) + e * length)
    return x, length * (2 * v + length) * (1 / (first + last) + e / 2), last


def contact_profile(
    contact: Contact, x: np.ndarray, e: np.ndarray, part: np.ndarray
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return x, z from end a and the tension (..., points) along lines that rest on a slope.

    `part` (..., points) are fractions of the length, x (...) is the horizontal distance of the
    ends, and e is the weight over EA. The line has unit length and unit weight.
    """
    a, b = 0, 1
    # The horizontal and vertical components of the tension, each at ends a and b.
    h, v = contact.pull[..., None]
    e = e[..., None]
    # A line hangs from end a, lies straight on the seabed of slope `angle`, and rises to end b.
    # `hanging` has the lengths of both hanging parts, and `tension` is that where they touch down.
    tension, hanging, angle = (array[..., None] for array in contact)

    # `_arc` gives the spans x, z and the final tension of a catenary. Each hanging part counts with
    # its length before the point: the first from end a, and the second from its touchdown.
    x_a, z_a, tension_a = _arc(h[a], v[a], np.minimum(part, hanging[a]), e)
    touchdown_v = tension[b] * np.sin(angle)
    x_b, z_b, tension_b = _arc(h[b], touchdown_v, np.maximum(part - 1 + hanging[b], 0.0), e)

    # The straight part fills the space between them evenly.
    grounded = np.maximum(1 - hanging.sum(axis=0), 1e-12)
    share = np.clip((part - hanging[a]) / grounded, 0.0, 1.0)
    span_a, _, _ = _arc(h[a], v[a], hanging[a], e)
    span_b, _, _ = _arc(h[b], touchdown_v, hanging[b], e)
    x_straight = share * (x[..., None] - span_a - span_b)
    return (
        x_a + x_straight + x_b,
        z_a + x_straight * np.tan(angle) + z_b,
        tension_a + share * (tension[b] - tension[a]) + tension_b - tension[b],
    )
