"""A seabed that is not flat, and elastic catenaries that rest on a slope.

In the vertical plane of a line the seabed is straight. A line in contact with it consists of a
straight part and of a hanging part at either end, which leaves the seabed tangentially.

References
----------
M. Batista and M. Perkovic, Computation of mooring chain with the touchdown on an inclined seabed,
Journal of Marine Engineering and Technology 21 (2022) 9 (one hanging part).
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from model.conventions import about_axis, freeze
from model.describe import brief_repr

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
        [m]
    axes : (float, float, float)
        Origin [m] and heading [rad], on the grid, of the axes in which positions are given.

    Raises
    ------
    ValueError
        The shapes differ, or the coordinates do not ascend.
    """

    x: NDArray
    y: NDArray
    depth: NDArray
    axes: tuple[float, float, float] = (0.0, 0.0, 0.0)

    __repr__ = brief_repr

    def __post_init__(self) -> None:
        freeze(self, x=("i",), y=("j",), depth=("j", "i"))
        if np.any(np.diff(self.x) <= 0) or np.any(np.diff(self.y) <= 0):
            raise ValueError("the coordinates of a bathymetry must ascend")

    def at(self, position: NDArray) -> tuple[NDArray, NDArray]:
        """Return the depth (...) [m] and its gradient (..., 2) at positions (..., 2 or 3)."""
        position = position[..., :2] @ self._turn.T + self.axes[:2]
        i, across, per_x = _cell(self.x, position[..., 0])
        j, along, per_y = _cell(self.y, position[..., 1])
        corners = self.depth[j[..., :, None], i[..., None, :]]

        def weighted(rows: NDArray, columns: NDArray) -> NDArray:
            return (rows[..., :, None] * corners * columns[..., None, :]).sum(axis=(-1, -2))

        gradient = np.stack([weighted(along, per_x), weighted(per_y, across)], axis=-1)
        return weighted(along, across), gradient @ self._turn

    def seen_from(self, x: float, y: float, heading: float) -> Bathymetry:
        """Return the same seabed in axes with another origin [m] and heading [rad]."""
        x, y = self._turn @ [x, y] + self.axes[:2]
        return replace(self, axes=(x, y, self.axes[2] + heading))

    @property
    def _turn(self) -> NDArray:
        return about_axis(self.axes[2], 2)[:2, :2]


def _cell(grid: NDArray, at: NDArray) -> tuple[NDArray, NDArray, NDArray]:
    """Return indices, weights and derivatives of the weights (..., 2) of a linear interpolation."""
    upper = np.searchsorted(grid, at, side="right")
    index = np.clip(np.stack([upper - 1, upper], axis=-1), 0, len(grid) - 1)
    width = np.diff(grid[index])
    rate = np.where(width > 0, 1 / np.where(width > 0, width, 1.0), 0.0)
    part = (at[..., None] - grid[index[..., :1]]) * rate
    return index, np.concatenate([1 - part, part], axis=-1), rate * [-1, 1]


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

    tension: NDArray
    hanging: NDArray
    angle: NDArray

    @property
    def pull(self) -> NDArray:
        """Horizontal and vertical components (2, 2, ...) of the tension at ends a and b."""
        weight = np.array([-self.hanging[0], self.hanging[1]])
        horizontal, vertical = self.tension * np.cos(self.angle), self.tension * np.sin(self.angle)
        return np.array([horizontal, vertical + weight])


def solve_contact(
    distance: NDArray,
    clearance: NDArray,
    angle: NDArray,
    e: NDArray,
    friction: NDArray,
    suspended: NDArray,
) -> Contact:
    """Solve heavy lines (...) on a slope, in the units of `Contact`.

    Friction acts only on lines with an end on the seabed, and lowers the tension towards that end.

    Parameters
    ----------
    distance : (...) array
        Between the ends, measured along the seabed.
    clearance : (2, ...) array
        Of ends a and b, normal to the seabed.
    e : (...) array
        Weight of the line over EA.
    suspended : (2, ...) array
        Horizontal and vertical component of the tension at end a, without a seabed.
    """
    h = np.maximum(suspended[0], _SLACK)
    lowest = h * np.tan(angle) - suspended[1]  # where the suspended line is parallel to the seabed
    x, z, _ = _arc(h, suspended[1], np.clip(lowest, 0.0, 1.0), e)
    rests = (lowest > 0) & (lowest < 1) & (clearance[0] + z * np.cos(angle) < x * np.sin(angle))
    tension, hanging = np.ones(clearance.shape), np.ones(clearance.shape)
    if rests.any():
        given = (array[..., rests] for array in (distance, clearance, angle, e, friction, h))
        tension[:, rests], hanging[:, rests] = _resting(*given)
    return Contact(tension, hanging, angle)


def _resting(distance, clearance, angle, e, friction, pull):
    """Return tensions and hanging lengths of lines in contact, from a guess of the tension."""
    turned = clearance[0] > clearance[1]
    heights, rise = np.where(turned, clearance[::-1], clearance), np.where(turned, -angle, angle)
    loss = np.sin(rise) + np.where(heights[0] > 0, 0.0, friction) * np.cos(rise)
    low, high = np.full(distance.shape, _SLACK), (distance + 1) / e + np.abs(loss) + 1
    lightest = _reach(low, heights, rise, e, loss)[0]
    high = np.where(lightest >= distance, low, high)  # slack
    pull = np.minimum(pull, high)
    for _ in range(_ITERATIONS):  # Newton's method inside a shrinking bracket
        trials = np.stack([pull, pull * (1 + 1e-6)])
        (reach, further), tension, hanging = _reach(trials, heights[:, None], rise, e, loss)
        gap = distance - reach
        low, high = np.where(gap > 0, pull, low), np.where(gap > 0, high, pull)
        step = 1e-6 * pull * gap / np.maximum(further - reach, 1e-18)
        done = (np.abs(step) <= 1e-11 * pull) | (np.abs(gap) < 1e-13) | (high - low < 10 * _SLACK)
        if done.all():
            break
        inside = (pull + step > low) & (pull + step < high)
        pull = np.where(done, pull, np.where(inside, pull + step, np.sqrt(low * high)))
    return [np.where(turned, a[::-1, 0], a[:, 0]) for a in (tension, hanging)]


def _reach(pull, heights, rise, e, loss):
    """Return the distance between the ends, and tensions and hanging lengths (2, ...) as `Contact`.

    End b is the higher above the seabed, and `pull` is the tension at its touchdown point. The
    tension falls by `loss` per grounded length towards end a.
    """
    upper, upper_reach = _hanging(pull, heights[1], rise, e)
    lower = lower_reach = np.zeros(pull.shape)
    for _ in range(8 if heights[0].any() else 1):  # the error shrinks by the slope in each pass
        lying = np.maximum(1 - upper - lower, 0.0)
        other = np.maximum(pull - loss * lying, _SLACK)
        if heights[0].any():
            before, (lower, lower_reach) = lower, _hanging(other, heights[0], -rise, e)
            if np.abs(lower - before).max() < 1e-13:
                break
    taut = np.minimum(1.0, pull / np.maximum(loss * lying, _SLACK))
    straight = (1 - upper - lower) * (1 + e * taut * (pull + other) / 2)
    return upper_reach + lower_reach + straight, np.array([other, pull]), np.array([lower, upper])


def _hanging(tension, height, rise, e):
    """Return the length of a hanging part that gains a height above a slope, and its reach."""
    cosine, sine = np.cos(rise), np.sin(rise)
    length = np.sqrt(height * (height + 2 * tension)) / cosine
    for _ in range(_ITERATIONS):
        x, z, top = _arc(tension * cosine, tension * sine, length, e)
        step = (height - z * cosine + x * sine) / np.maximum(
            length * cosine * (1 / top + e), 1e-300
        )
        length = length + step
        if np.all(np.abs(step) <= 1e-8 * length):
            break
    x, z, _ = _arc(tension * cosine, tension * sine, length, e)
    return length, x * cosine + z * sine


def _arc(h, v, length, e):
    """Return the span x, z and the final tension of a catenary that begins with forces h, v."""
    first, last = np.hypot(h, v), np.hypot(h, v + length)
    x = h * (np.arcsinh((v + length) / h) - np.arcsinh(v / h) + e * length)
    return x, length * (2 * v + length) * (1 / (first + last) + e / 2), last


def contact_profile(
    contact: Contact, x: NDArray, e: NDArray, part: NDArray
) -> tuple[NDArray, NDArray, NDArray]:
    """Return x, z from end a and the tension (..., n) at parts (..., n) of the length.

    The ends are a horizontal distance x (...) apart. The straight part fills the space between the
    hanging ones evenly.
    """
    (h, v), e = contact.pull[..., None], e[..., None]
    tension, hanging, angle = (array[..., None] for array in contact)
    lying = np.maximum(1 - hanging.sum(axis=0), 1e-12)
    flat = np.clip((part - hanging[0]) / lying, 0.0, 1.0)
    first = _arc(h[0], v[0], np.minimum(part, hanging[0]), e)
    lift = tension[1] * np.sin(angle)
    last = _arc(h[1], lift, np.maximum(part - 1 + hanging[1], 0.0), e)
    room = x[..., None] - _arc(h[0], v[0], hanging[0], e)[0] - _arc(h[1], lift, hanging[1], e)[0]
    return (
        first[0] + flat * room + last[0],
        first[1] + flat * room * np.tan(angle) + last[1],
        first[2] + flat * (tension[1] - tension[0]) + last[2] - tension[1],
    )
