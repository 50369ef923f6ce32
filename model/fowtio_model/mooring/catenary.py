"""Elastic catenary lines: end forces, stiffness, grounded length, shape and tension along the line.

Inside this module lengths are divided by the unstretched length L and forces by the submerged
weight w L. The private functions share these symbols, each an array with one value per line:

    x, z       horizontal and vertical span, from the lower to the upper end
    h, v       horizontal and vertical force at the upper end, (H, V) / (w L)
    e          w L / EA, the strain under a tension that equals the weight of the line
    cb         seabed friction coefficient
    on_seabed  whether the lower end lies on the seabed

The flexibility is (dx/dh, dx/dv, dz/dh, dz/dv). A line is in one of these conditions:

    slack      on the seabed with its upper part hanging vertically, h = 0
    flat       wholly on the seabed, v = 0
    grounded   its lower end lies on the seabed, the rest hangs, v < 1
    suspended  clear of the seabed; with v < 1 it sags below its lower end
    touching   both ends are above the seabed and the sag rests on it, without friction

Source: Jonkman (2007), section 2.7; Irvine (1981), for suspended lines and the starting values of
taut lines.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike

# A line lighter than this part of EA / L is given this weight. It is then straight when taut and
# carries next to nothing when slack, which is the limit of neutrally buoyant ropes, and the
# equations stay regular.
_MIN_WEIGHT = 1e-12
# Relative Newton step after which the quadratically convergent next state is exact to rounding.
_STEP = 1e-8
# Of the length: a line is vertical below this horizontal distance, flat below this height.
_NOTHING = 1e-13
_TINY = 1e-150
_STEPS_NEARBY = 5  # Newton steps from the solution of a line nearby


@dataclass(frozen=True, eq=False, kw_only=True)
class LineState:
    """End forces and stiffness of lines of shape (...).

    Attributes
    ----------
    horizontal, vertical : (...) array
        Force of the line on its fairlead, towards the anchor and down [N].
    anchor_horizontal, anchor_vertical : (...) array
        Force of the line on its anchor, towards the fairlead and up [N].
    grounded : (...) array
        Unstretched length on the seabed [m].
    stiffness : (..., 2, 2) array
        d(horizontal, vertical) / d(x, z) of the fairlead [N/m].
    anchor_stiffness : (..., 2, 2) array
        d(anchor_horizontal, anchor_vertical) / d(x, z) [N/m].
    lateral, anchor_lateral : (...) array
        Stiffness across the plane of the line, H / x [N/m].
    weight : (...) array
        Submerged weight per length that was used [N/m].
    clearance_stiffness : (..., 4) array, optional
        d(H, V, anchor H, anchor V) / d(clearance) [N/m], None unless a line is touching.
    """

    horizontal: np.ndarray
    vertical: np.ndarray
    anchor_horizontal: np.ndarray
    anchor_vertical: np.ndarray
    grounded: np.ndarray
    stiffness: np.ndarray
    anchor_stiffness: np.ndarray
    lateral: np.ndarray
    anchor_lateral: np.ndarray
    weight: np.ndarray
    clearance_stiffness: np.ndarray | None = None

    def __post_init__(self) -> None:
        for value in vars(self).values():
            if isinstance(value, np.ndarray):
                value.setflags(write=False)

    @property
    def tension(self) -> np.ndarray:
        """Fairlead tension (...) [N]."""
        return np.hypot(self.horizontal, self.vertical)

    @property
    def anchor_tension(self) -> np.ndarray:
        """Anchor tension (...) [N]."""
        return np.hypot(self.anchor_horizontal, self.anchor_vertical)

    @property
    def touchdown(self) -> np.ndarray:
        """Unstretched length (..., 2) from the anchor to both ends of what is on the seabed [m]."""
        hanging = np.maximum(-self.anchor_vertical, 0.0) / np.abs(self.weight)
        first = np.where(self.grounded > 0, hanging, 0.0)
        return np.stack([first, first + self.grounded], axis=-1)


class EndForces(NamedTuple):
    """Forces (...) at the ends of lines, as in `LineState`, to start a solution from."""

    horizontal: np.ndarray
    vertical: np.ndarray
    anchor_horizontal: np.ndarray
    anchor_vertical: np.ndarray


class _ScaledLines(NamedTuple):
    """The quantities of `LineState` in scaled units, at the upper and the lower end.

    Each stiffness is d(h, v) / d(x, z), with the shape (2, 2, ...).
    """

    upper_h: np.ndarray
    upper_v: np.ndarray
    lower_h: np.ndarray
    lower_v: np.ndarray
    grounded: np.ndarray
    upper_stiffness: np.ndarray
    lower_stiffness: np.ndarray
    upper_lateral: np.ndarray
    lower_lateral: np.ndarray


def line_profile(
    state: LineState,
    horizontal: ArrayLike,
    vertical: ArrayLike,
    length: ArrayLike,
    stiffness: ArrayLike,
    friction: ArrayLike = 0.0,
    n: int | np.ndarray = 101,
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return shape and tension along solved lines.

    The excess length of a slack line is distributed evenly along the seabed. H, V and T are the
    horizontal force, the vertical force and the tension in the line, and w its weight per length.

    Source: Jonkman (2007).

    Parameters
    ----------
    state : LineState
        From `solve_lines`.
    horizontal, vertical, length, stiffness, friction : (...) array
        Spans x and z [m], unstretched length [m], EA [N] and seabed friction coefficient [-] for
        which the lines were solved.
    n : int or (..., points) array
        Number of points, equally spaced in unstretched length, or their position as part of it.

    Returns
    -------
    x, z : (..., points) array
        Horizontal and vertical distance from the anchor [m].
    tension : (..., points) array
        Tension at these points [N].
    """

    def with_point_axis(*values: ArrayLike) -> list[np.ndarray]:
        return [np.asarray(value, dtype=float)[..., None] for value in values]

    x, z, length, ea, cb = with_point_axis(horizontal, vertical, length, stiffness, friction)
    grounded, anchor_v, w = with_point_axis(state.grounded, state.anchor_vertical, state.weight)

    # Unstretched length from the anchor to each point, and how much of it rests or hangs.
    arc = (n if isinstance(n, np.ndarray) else np.linspace(0, 1, n)) * length
    resting = np.clip(arc - state.touchdown[..., 0, None], 0.0, grounded)
    hanging = arc - resting

    # Where the line hangs, H is constant and V grows by its weight.
    v = anchor_v + w * hanging
    h = np.maximum(state.horizontal, state.anchor_horizontal)[..., None]
    nonzero_h = np.maximum(h, 1e-250)
    t = np.hypot(nonzero_h, v)
    anchor_t = np.hypot(nonzero_h, anchor_v)

    # Friction reduces the tension from the touchdown point of a line with one end on the seabed.
    end_rests = (state.vertical == 0) | (state.anchor_vertical == 0)
    loss_per_length = np.where((grounded > 0) & end_rests[..., None], cb * np.abs(w), 0.0)
    local_h, resting_integral = _force_along_seabed(
        h, loss_per_length, resting, grounded, anchor_is_upper=z < 0
    )
    stretch = (h * hanging + resting_integral) / ea  # horizontally, ∫ H ds / EA

    # The resting part of a slack line is compressed to the horizontal span.
    slack_factor = np.where(
        (h > 0) | (grounded == 0), 1.0, x / np.where(grounded > 0, grounded, 1.0)
    )
    hanging_x = (
        nonzero_h / w * _arcsinh_difference(nonzero_h, v, anchor_v, t, anchor_t, w * hanging)
    )
    point_x = slack_factor * resting + hanging_x + stretch
    # z = (T - T_anchor) / w + (V² - V_anchor²) / (2 w EA), in a form without cancellation.
    point_z = (v + anchor_v) * hanging * (1 / (t + anchor_t) + 0.5 / ea)
    return point_x, point_z, np.hypot(local_h, v)


def _force_along_seabed(
    h: np.ndarray,
    loss_per_length: np.ndarray,
    resting: np.ndarray,
    grounded: np.ndarray,
    anchor_is_upper: np.ndarray,
) -> tuple[np.ndarray, np.ndarray]:
    """Return the horizontal force H [N] at points of a line, and ∫ H ds over `resting` [N m].

    The length `grounded` [m] lies on the seabed, of which `resting` is between the anchor and each
    point. From h at the touchdown point, friction reduces H by `loss_per_length` [N/m].
    """
    from_touchdown = np.where(anchor_is_upper, resting, grounded - resting)
    local_h = np.maximum(h - loss_per_length * from_touchdown, 0.0)
    lower_end_h = np.maximum(h - loss_per_length * grounded, 0.0)

    # With friction, ∫ H ds = Δ(H²) / (2 loss_per_length).
    has_friction = loss_per_length > 0
    change_of_square = np.where(anchor_is_upper, h**2 - local_h**2, local_h**2 - lower_end_h**2)
    integral = 0.5 * change_of_square / np.where(has_friction, loss_per_length, 1.0)
    return local_h, np.where(has_friction, integral, h * resting)


def solve_lines(
    x: np.ndarray,
    z: np.ndarray,
    length: np.ndarray,
    w: np.ndarray,
    ea: np.ndarray,
    cb: np.ndarray,
    clear: np.ndarray,
    start: LineState | EndForces | None = None,
) -> LineState:
    """Solve elastic catenary lines between two ends, partly on the seabed or suspended.

    A line longer than the way along the seabed and up to the fairlead has no horizontal force. The
    lower end is the anchor or the fairlead, whichever is lower. Buoyant lines do not touch the
    seabed.

    Source: Jonkman (2007), section 2.7, whose derivatives give the stiffness.

    Parameters
    ----------
    x, z : (...) array
        Horizontal and vertical distance from anchor to fairlead [m].
    length : (...) array
        Unstretched length [m].
    w : (...) array
        Submerged weight per length [N/m], negative for a buoyant line.
    ea : (...) array
        Axial stiffness [N].
    cb : (...) array
        Seabed friction coefficient [-].
    clear : (...) array
        Clearance of the lower end above the seabed [m], zero on the seabed, inf without a seabed.
    start : LineState or EndForces, optional
        Lines of the same shape nearby to start from.
    """
    # A buoyant line is the mirror image of a heavy one without a seabed.
    weight = _effective_weight(w, length, ea)
    buoyant = weight < 0
    anchor_is_upper = np.where(buoyant, -z, z) < 0
    cb = np.where(buoyant, 0.0, cb)

    # From here on, lengths are divided by L and forces by w L.
    line_weight = np.abs(weight) * length
    e = line_weight / ea
    clearance = np.where(buoyant, np.inf, clear) / length
    x, z = x / length, np.abs(z) / length

    guess = None if start is None else _start_from(start, line_weight, anchor_is_upper)
    h, v, is_grounded, flexibility = _solve(x, z, e, cb, clearance <= _NOTHING, guess)
    lines = _both_ends(x, h, v, is_grounded, flexibility, cb)

    # Suspended lines that would sag through the seabed are solved again, resting on it.
    touching = (clearance > _NOTHING) & (v < 1) & (_sag(h, v - 1, e) > clearance)
    d_clearance = None
    if touching.any():
        lines, d_clearance = _merge_touching(touching, lines, x, z, e, clearance)
    return _in_si_units(lines, d_clearance, length, weight, anchor_is_upper)


def _start_from(
    start: LineState | EndForces, line_weight: np.ndarray, anchor_is_upper: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return (h, v) at the upper end from the end forces of lines nearby."""
    h = np.where(anchor_is_upper, start.anchor_horizontal, start.horizontal)
    v = np.abs(np.where(anchor_is_upper, start.anchor_vertical, start.vertical))
    return np.maximum(h / line_weight, 1e-9), np.maximum(v / line_weight, 1e-9)


def _effective_weight(weight: np.ndarray, length: np.ndarray, stiffness: np.ndarray) -> np.ndarray:
    """Return the submerged weight per length [N/m], no closer to zero than _MIN_WEIGHT EA / L."""
    minimum = _MIN_WEIGHT * stiffness / length
    return np.where(np.abs(weight) < minimum, minimum, weight)


# --- one state: (h, v) to (x, z) and its Jacobian -------------------------------------------------


def _grounded(
    h: np.ndarray, v: np.ndarray, e: np.ndarray, cb: np.ndarray
) -> tuple[np.ndarray, ...]:
    """Return x, z, dx/dh, dx/dv, dz/dh, dz/dv of lines with their lower part on the seabed.

    With the tension t = √(h² + v²) and the grounded length g = 1 - v (Jonkman 2007, section 2.7):

        x = g + h asinh(v / h) + e (h - cb g² / 2 + max(cb g - h, 0)² / (2 cb))
        z = t - h + e v² / 2

    The spans x, z are in units of the length, and the forces h, v at the upper end in units of the
    line's weight. e is that weight over EA, and cb the seabed friction coefficient.
    """
    t = np.sqrt(h * h + v * v)
    grounded = 1 - v
    arcsinh = np.arcsinh(v / h)
    nonzero_cb = np.where(cb > 0, cb, 1.0)
    # Friction acts only until the tension has come down to zero.
    unused_friction = np.maximum(cb * grounded - h, 0.0)
    stretch = e * (h - 0.5 * cb * grounded**2 + 0.5 * unused_friction**2 / nonzero_cb)
    x = grounded + h * arcsinh + stretch
    z = v * v * (1 / (t + h) + 0.5 * e)  # t - h = v² / (t + h), without cancellation

    dz_dh = -v * v / (t * (t + h))
    dz_dv = v / t + e * v
    dx_dh = arcsinh - v / t + e * (1 - unused_friction / nonzero_cb)
    dx_dv = dz_dh + e * (cb * grounded - unused_friction)
    return x, z, dx_dh, dx_dv, dz_dh, dz_dv


def _arcsinh_difference(
    h: np.ndarray,
    v_top: np.ndarray,
    v_bottom: np.ndarray,
    t_top: np.ndarray,
    t_bottom: np.ndarray,
    weight: np.ndarray | float,
) -> np.ndarray:
    """Return asinh(v_top / h) - asinh(v_bottom / h), which is x / h of an inextensible catenary.

    v and t are the vertical force and the tension at its ends. Its `weight` is v_top - v_bottom
    without rounding errors.
    """
    # In a taut line both terms nearly cancel. Their difference d is therefore found without a
    # subtraction, from sinh(d/2) = tanh(d/2) cosh(d/2) with tanh(d/2) = weight / (t_top + t_bottom)
    # and `factor` = cosh²(d/2). Where the two v differ in sign, nothing cancels.
    product = v_top * v_bottom
    same_sign = product > 0
    denominator = np.where(same_sign, t_top * t_bottom + product, 1.0)
    factor = 0.5 + 0.5 * (h * h + v_top * v_top + v_bottom * v_bottom) / denominator
    difference = 2 * np.arcsinh(weight * np.sqrt(factor) / (t_top + t_bottom))
    if same_sign.all():
        return difference
    return np.where(same_sign, difference, np.arcsinh(v_top / h) - np.arcsinh(v_bottom / h))


def _suspended(h: np.ndarray, v: np.ndarray, e: np.ndarray) -> tuple[np.ndarray, ...]:
    """Return x, z, dx/dh, dx/dv, dz/dh, dz/dv of lines clear of the seabed.

    With the tensions t and t_lower at both ends (Jonkman 2007, section 2.7):

        x = h (asinh(v / h) - asinh((v - 1) / h) + e)
        z = t - t_lower + e (v - 1/2)

    The spans x, z are in units of the length, and the forces h, v at the upper end in units of the
    line's weight. e is that weight over EA.
    """
    v_lower = v - 1
    t = np.sqrt(h * h + v * v)
    t_lower = np.sqrt(h * h + v_lower * v_lower)
    arcsinh = _arcsinh_difference(h, v, v_lower, t, t_lower, weight=1.0)
    x = h * (arcsinh + e)
    z = (2 * v - 1) * (1 / (t + t_lower) + 0.5 * e)

    # The sines of the slopes at both ends. In a taut line they cancel, so a quotient is used.
    sine_change = v / t - v_lower / t_lower
    taut = v * v_lower > 0
    if taut.any():
        denominator = np.where(taut, v_lower * t + v * t_lower, 1.0) * t * t_lower
        sine_change = np.where(taut, h * h * (2 * v - 1) / denominator, sine_change)

    dx_dh = arcsinh + e - sine_change
    dx_dv = dz_dh = -h * (2 * v - 1) / ((t + t_lower) * t * t_lower)
    dz_dv = sine_change + e
    return x, z, dx_dh, dx_dv, dz_dh, dz_dv


def _span_and_flexibility(
    h: np.ndarray, v: np.ndarray, e: np.ndarray, cb: np.ndarray, on_seabed: np.ndarray
) -> tuple[np.ndarray, ...]:
    """Return x, z, dx/dh, dx/dv, dz/dh, dz/dv of lines that are either grounded or suspended.

    x, z are the spans over the length, and h, v the forces at the upper end over the line's weight.
    e is that weight over EA, and cb the friction coefficient. With v < 1, a part of the line rests
    on the seabed if its lower end does (`on_seabed`).
    """
    contact = on_seabed & (v < 1)
    if contact.all():
        return _grounded(h, v, e, cb)
    if not contact.any():
        return _suspended(h, v, e)
    return tuple(np.where(contact, np.array(_grounded(h, v, e, cb)), np.array(_suspended(h, v, e))))


def _sag(h: np.ndarray, v: np.ndarray | float, e: np.ndarray) -> np.ndarray:
    """Return the depth of the lowest point below an end with vertical force v."""
    return v * v * (1 / (np.sqrt(h * h + v * v) + h + _TINY) + 0.5 * e)


# --- the inverse: (x, z) to (h, v) ----------------------------------------------------------------


def _solve(
    x: np.ndarray,
    z: np.ndarray,
    e: np.ndarray,
    cb: np.ndarray,
    on_seabed: np.ndarray,
    guess: tuple[np.ndarray, np.ndarray] | None,
) -> tuple[np.ndarray, np.ndarray, np.ndarray, tuple[np.ndarray, ...]]:
    """Solve the catenary equations for the spans x and z, optionally from a guess of (h, v).

    Returns h, v, whether a part of each line lies on the seabed, and the flexibility
    (dx/dh, dx/dv, dz/dh, dz/dv).

    The spans are in units of the length, and the forces h, v at the upper end in units of the
    line's weight. e is that weight over EA, and cb the seabed friction coefficient.
    """
    h, v = _first_guess(x, z, e, on_seabed) if guess is None else guess
    # Slack, flat and vertical lines have a solution in closed form. The others are iterated.
    closed_form, h, v = _closed_forms(x, z, e, cb, on_seabed, h, v)
    steps = 40 if guess is None else _STEPS_NEARBY
    h, v, failed = _newton(h, v, x, z, e, cb, on_seabed, closed_form, steps)

    if failed.any():
        lines = x[failed], z[failed], e[failed], cb[failed], on_seabed[failed]
        if guess is not None:
            # A line that has become slack or taut is solved sooner without the guess.
            h[failed], v[failed], *_ = _solve(*lines, guess=None)
        else:
            start = _bisection(*lines)  # always succeeds, and Newton's method refines it
            refining_steps = 4
            h[failed], v[failed], _ = _newton(*start, *lines, closed_form[failed], refining_steps)

    flexibility = _span_and_flexibility(h, v, e, cb, on_seabed)[2:]  # without x and z
    if closed_form.any():
        h, flexibility = _closed_flexibility(closed_form, h, v, z, e, cb, on_seabed, flexibility)
    return h, v, on_seabed & (v < 1), flexibility


def _first_guess(
    x: np.ndarray, z: np.ndarray, e: np.ndarray, on_seabed: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the end forces (h, v) from which Newton's method starts for the spans x and z.

    Spans are in units of the line's length, and forces in units of its weight; e is weight / EA.
    """
    # Jonkman's values, from the catenary parameter λ, which is at least 0.2.
    lambda_squared = 3 * ((1 - z * z) / np.maximum(x, _NOTHING) ** 2 - 1)
    lambda_ = np.sqrt(np.maximum(lambda_squared, 0.04))
    h = 0.5 * x / lambda_
    v = 0.5 * (z / np.tanh(lambda_) + 1)

    # A nearly straight line pulls along its chord, and each end carries half of its weight.
    taut = lambda_squared < 0.04
    if taut.any():
        chord = np.sqrt(x * x + z * z)
        chord = np.where(chord > 0, chord, 1.0)
        tension = _taut_tension(chord - 1, x / chord, e)
        h = np.where(taut, tension * x / chord, h)
        v = np.where(taut, tension * z / chord + 0.5, v)
    h = np.maximum(h, _TINY)

    # An inextensible line that rises from the seabed to the height z has v² = z (z + 2 h).
    v_squared = z * (z + 2 * h)
    return h, np.where(on_seabed & (v_squared < 1), np.sqrt(v_squared), v)


def _taut_tension(stretch: np.ndarray, cosine: np.ndarray, e: np.ndarray) -> np.ndarray:
    """Return the tension t of a line with a shallow, parabolic sag (Irvine 1981).

    It is the positive root of e t³ - stretch t² - cosine² / 24 = 0, where `stretch` is the length
    of the chord less 1, and `cosine` is that of its inclination.

    Lengths are in units of the line's length, and t in units of its weight; e is weight / EA.
    """
    sag_term = cosine**2 / 24
    e = np.maximum(e, 1e-15)

    # Newton's method converges monotonically from an upper bound of the root.
    t = np.maximum(stretch, 0) / e + np.cbrt(sag_term / e)
    inextensible = np.sqrt(sag_term / np.where(stretch < 0, -stretch, 1.0))
    t = np.where(stretch < 0, np.minimum(t, inextensible), t) + 1e-12
    for _ in range(4):
        residual = t * t * (e * t - stretch) - sag_term
        slope = t * np.maximum(3 * e * t - 2 * stretch, e * t)
        t = t - residual / slope
    return t


def _closed_forms(
    x: np.ndarray,
    z: np.ndarray,
    e: np.ndarray,
    cb: np.ndarray,
    on_seabed: np.ndarray,
    h: np.ndarray,
    v: np.ndarray,
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return which lines are slack, flat or vertical, and (h, v) with their solution filled in.

    The spans x, z are in units of the length, and the end forces h, v in units of the weight. e is
    the weight over EA, and cb the friction coefficient.
    """
    # The length s that hangs vertically to the seabed solves s + e s² / 2 = z.
    hanging = 2 * z / (1 + np.sqrt(1 + 2 * e * z))
    slack = on_seabed & (hanging <= 1) & (x <= 1 - hanging)
    flat = on_seabed & (z <= _NOTHING) & ~slack
    vertical = (x <= _NOTHING) & ~slack
    closed_form = slack | flat | vertical
    if not closed_form.any():
        return closed_form, h, v

    # A flat line is a bar whose tension falls by cb over its length, but not below zero.
    mean_tension = np.maximum(x - 1, 0) / np.maximum(e, _TINY)
    anchor_loaded = 2 * mean_tension >= cb
    flat_h = np.where(anchor_loaded, mean_tension + 0.5 * cb, np.sqrt(2 * cb * mean_tension))

    # A vertical line is either a taut bar, or hangs in a loop below its lower end.
    taut = z > 1 + 0.5 * e
    vertical_v = np.where(taut, 0.5 + (z - 1) / np.maximum(e, _TINY), 0.5 + z / (2 + e))

    h = np.select([slack | vertical, flat], [_TINY, np.maximum(flat_h, _TINY)], h)
    v = np.select([slack, flat, vertical], [hanging, 0.0, vertical_v], v)
    return closed_form, h, v


def _closed_flexibility(
    closed_form: np.ndarray,
    h: np.ndarray,
    v: np.ndarray,
    z: np.ndarray,
    e: np.ndarray,
    cb: np.ndarray,
    on_seabed: np.ndarray,
    flexibility: tuple[np.ndarray, ...],
) -> tuple[np.ndarray, tuple[np.ndarray, ...]]:
    """Return h and the flexibility, with the exact limits for slack, flat and vertical lines.

    The general equations are singular for these lines, which `closed_form` marks. The flexibility
    is (dx/dh, dx/dv, dz/dh, dz/dv). The spans x, z are in units of the length, and the end forces
    h, v in units of the line's weight. e is weight / EA, and cb the seabed friction coefficient.
    """
    dx_dh, dx_dv, dz_dh, dz_dv = (np.array(entry) for entry in flexibility)
    h_vanishes = closed_form & (h <= _TINY)
    h = np.where(h_vanishes, 0.0, h)

    # A slack line, or a vertical loop, moves sideways freely. Only its weight resists lifting:
    # z = v + e v² / 2 if it hangs down to the seabed, and z = (2 + e) (v - 1/2) in a loop.
    loose = h_vanishes & ((v < 1) | on_seabed & (v == 1))
    dx_dh[loose] = np.inf
    dz_dv[loose] = np.where(on_seabed, 1 + e * v, 2 + e)[loose]

    # A flat line stretches as far as friction leaves it a tension. It has no vertical stiffness.
    flat = closed_form & on_seabed & (z <= _NOTHING) & ~loose
    loaded_length = np.where(cb > 0, np.minimum(h / np.where(cb > 0, cb, 1.0), 1.0), 1.0)
    dx_dh[flat] = (e * loaded_length)[flat]
    dz_dv[flat] = np.inf

    dx_dv[loose | flat] = dz_dh[loose | flat] = 0.0
    return h, (dx_dh, dx_dv, dz_dh, dz_dv)


def _newton(
    h: np.ndarray,
    v: np.ndarray,
    x: np.ndarray,
    z: np.ndarray,
    e: np.ndarray,
    cb: np.ndarray,
    on_seabed: np.ndarray,
    closed_form: np.ndarray,
    max_steps: int,
) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return h, v after Newton steps towards the spans x, z, and which lines have not converged.

    The spans are in units of the length, and the end forces h, v in units of the line's weight. e
    is weight / EA, and cb the seabed friction. Lines marked in `closed_form` keep their forces.
    """
    any_closed = closed_form.any()
    for _ in range(max_steps):
        # Cramer's rule solves flexibility · (dh, dv) = (gap_x, gap_z).
        x_now, z_now, dx_dh, dx_dv, dz_dh, dz_dv = _span_and_flexibility(h, v, e, cb, on_seabed)
        gap_x, gap_z = x - x_now, z - z_now
        determinant = dx_dh * dz_dv - dx_dv * dz_dh
        if any_closed:
            determinant = np.where(closed_form, 1.0, determinant)
        dh = (dz_dv * gap_x - dx_dv * gap_z) / determinant
        dv = (dx_dh * gap_z - dz_dh * gap_x) / determinant
        unconverged = ~((np.abs(dh) <= _STEP * h) & (np.abs(dv) <= _STEP * v))
        if any_closed:
            dh, dv = np.where(closed_form, 0.0, dh), np.where(closed_form, 0.0, dv)
            unconverged = unconverged & ~closed_form

        # The forces must stay positive, so a step leaves at least a tenth of them.
        h_limited = dh < -0.9 * h
        h = np.where(h_limited, 0.1 * h, h + dh)
        v = np.maximum(v + dv, 0.1 * v)
        if not unconverged.any():
            break
        if h_limited.any():  # on the seabed, v must give the height z with the limited h
            matching_v = np.minimum(np.sqrt(z * (z + 2 * h)), np.maximum(v, 1.0))
            v = np.where(h_limited & on_seabed, matching_v, v)
    return h, v, unconverged


def _bisection(
    x: np.ndarray, z: np.ndarray, e: np.ndarray, cb: np.ndarray, on_seabed: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return h, v by bisection on log h; x grows with h when z is held, so this always succeeds.

    The spans x, z are in units of the length, and the forces h, v at the upper end in units of the
    line's weight. e is that weight over EA, and cb the seabed friction coefficient.
    """
    # The bracket runs from a slack line to one whose stretch e h alone exceeds the span.
    low = np.full(x.shape, np.log(1e-30))
    high = np.log(np.minimum((x + 1) / np.maximum(e, 1e-15) + cb + 1, 1e15))
    for _ in range(100):
        middle = 0.5 * (low + high)
        h = np.exp(middle)
        lift_off_height = _sag(h, v=1.0, e=e)  # at which the whole line has left the seabed
        v = _vertical_force(h, z, e, on_seabed & (z < lift_off_height))
        reach, *_ = _span_and_flexibility(h, v, e, cb, on_seabed)
        too_short = reach < x
        low, high = np.where(too_short, middle, low), np.where(too_short, high, middle)
    return h, v


def _vertical_force(
    h: np.ndarray, z: np.ndarray, e: np.ndarray, contact: np.ndarray | bool
) -> np.ndarray:
    """Return the vertical force v that gives the height z at a horizontal force h.

    z(v) is convex with seabed `contact` and concave without, so Newton's method converges from
    above and from below, respectively.

    z is in units of the line's length, and the forces in units of its weight; e is weight / EA.
    """
    # With contact, the start is the inextensible solution. Without, it is the solution for z = 0.
    v = np.where(contact, np.sqrt(z * z + 2 * h * z), 0.5)
    for _ in range(60):
        # t and t_lower are the tensions at the upper end, and at the lower end of a suspended line.
        t = np.sqrt(h * h + v * v)
        t_lower = np.sqrt(h * h + (v - 1) ** 2)
        suspended_z = (2 * v - 1) * (1 / (t + t_lower) + 0.5 * e)
        gap = z - np.where(contact, _sag(h, v, e), suspended_z)
        dz_dv = np.where(contact, v / t, v / t - (v - 1) / t_lower) + e * np.where(contact, v, 1)
        step = gap / np.maximum(dz_dv, _TINY)
        v = v + step
        if np.all(np.abs(step) <= 1e-14 * v):
            break
    return v


# --- from (h, v) to forces and stiffness ----------------------------------------------------------


def _inverse_flexibility(
    dx_dh: np.ndarray, dx_dv: np.ndarray, dz_dh: np.ndarray, dz_dv: np.ndarray
) -> np.ndarray:
    """Return the stiffness d(h, v) / d(x, z) (2, 2, ...), also where a flexibility is infinite.

    h, v are a line's horizontal and vertical end force, and x, z its spans. dx/dh is infinite for a
    slack line, and dz/dv for one that lies flat on the seabed; that stiffness is then zero.
    """
    stiffness = np.zeros((2, 2) + np.shape(dx_dh))
    slack, flat = np.isinf(dx_dh), np.isinf(dz_dv)
    regular: np.ndarray | bool = True
    if slack.any() or flat.any():
        # The flexibility of these lines is diagonal, so its entries are inverted one by one.
        # A divisor of 1.0 only keeps finite a quotient that is discarded or overwritten below.
        uncoupled = flat | ~slack & (dx_dv == 0)
        stiffness[0, 0] = np.where(slack, 0.0, 1 / np.where(uncoupled, dx_dh, 1.0))
        stiffness[1, 1] = np.where(flat, 0.0, 1 / np.where(slack, dz_dv, 1.0))
        regular = ~(slack | flat)
        dx_dh, dz_dv = np.where(regular, dx_dh, 1.0), np.where(regular, dz_dv, 1.0)

    # All other (regular) lines get the inverse of the full 2 × 2 matrix.
    determinant = dx_dh * dz_dv - dx_dv * dz_dh
    adjugate = {(0, 0): dz_dv, (0, 1): -dx_dv, (1, 0): -dz_dh, (1, 1): dx_dh}
    for (i, j), entry in adjugate.items():
        stiffness[i, j] = np.where(regular, entry / determinant, stiffness[i, j])
    return stiffness


def _both_ends(
    x: np.ndarray,
    h: np.ndarray,
    v: np.ndarray,
    is_grounded: np.ndarray,
    flexibility: tuple[np.ndarray, ...],
    cb: np.ndarray,
) -> _ScaledLines:
    """Return forces and stiffness at both ends, from the solution (h, v) at the upper end.

    The span x is in units of the length, and the horizontal and vertical forces h, v in units of
    the line's weight. `flexibility` is (dx/dh, dx/dv, dz/dh, dz/dv), and cb the seabed friction.
    """
    upper = _inverse_flexibility(*flexibility)

    # The lower end has the forces (h, v - 1) if the line hangs, else (h - cb (1 - v), 0).
    grounded = np.where(is_grounded, 1 - v, 0.0)
    lower_h = np.where(is_grounded, np.maximum(h - cb * grounded, 0.0), h)
    lower = np.where(is_grounded, 0.0, upper)
    dh, dv = 0, 1  # the rows of a stiffness
    lower[dh] = np.where(is_grounded & (lower_h > 0), upper[dh] + cb * upper[dv], lower[dh])

    # The stiffness across the plane is h / x, which tends to dh/dx in a vertical line.
    inclined = x > _NOTHING
    nonzero_x = np.where(inclined, x, 1.0)
    return _ScaledLines(
        upper_h=h,
        upper_v=v,
        lower_h=lower_h,
        lower_v=np.where(is_grounded, 0.0, v - 1),
        grounded=grounded,
        upper_stiffness=upper,
        lower_stiffness=lower,
        upper_lateral=np.where(inclined, h / nonzero_x, upper[0, 0]),
        lower_lateral=np.where(inclined, lower_h / nonzero_x, lower[0, 0]),
    )


def _in_si_units(
    lines: _ScaledLines,
    d_clearance: np.ndarray | None,
    length: np.ndarray,
    weight: np.ndarray,
    anchor_is_upper: np.ndarray,
) -> LineState:
    """Convert dimensionless results at upper and lower ends to SI units at fairleads and anchors.

    `weight` is the submerged weight per length [N/m], negative for a buoyant line. `d_clearance`
    is d(upper h, upper v, lower h, lower v) / d(clearance) (4, ...), if any line is touching.
    """
    any_swapped = anchor_is_upper.any()

    def at_fairlead_and_anchor(
        upper: np.ndarray, lower: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray]:
        if not any_swapped:
            return upper, lower
        return np.where(anchor_is_upper, lower, upper), np.where(anchor_is_upper, upper, lower)

    h, anchor_h = at_fairlead_and_anchor(lines.upper_h, lines.lower_h)
    v, anchor_v = at_fairlead_and_anchor(lines.upper_v, lines.lower_v)
    lateral, anchor_lateral = at_fairlead_and_anchor(lines.upper_lateral, lines.lower_lateral)
    w = np.abs(weight)
    stiffnesses = w * np.stack(at_fairlead_and_anchor(lines.upper_stiffness, lines.lower_stiffness))

    # Mirroring a buoyant line reverses z and v, and so does swapping the ends. In the stiffnesses
    # (ends, 2, 2, ...), this changes the sign of dh/dz and dv/dx.
    sign = np.where((weight < 0) != anchor_is_upper, -1.0, 1.0)
    stiffnesses[:, 0, 1] *= sign
    stiffnesses[:, 1, 0] *= sign
    stiffness, anchor_stiffness = np.moveaxis(stiffnesses, (1, 2), (-2, -1))

    clearance_stiffness = None
    if d_clearance is not None:
        ends_swapped = [2, 3, 0, 1]
        slopes = np.where(anchor_is_upper, d_clearance[ends_swapped], d_clearance) * w
        slopes[1::2] *= sign  # the vertical forces
        clearance_stiffness = np.moveaxis(slopes, 0, -1)

    line_weight = w * length
    return LineState(
        horizontal=line_weight * h,
        vertical=sign * line_weight * v,
        anchor_horizontal=line_weight * anchor_h,
        anchor_vertical=sign * line_weight * anchor_v,
        grounded=lines.grounded * length,
        stiffness=stiffness,
        anchor_stiffness=anchor_stiffness,
        lateral=w * lateral,
        anchor_lateral=w * anchor_lateral,
        weight=weight,
        clearance_stiffness=clearance_stiffness,
    )


# --- touching: both ends above the seabed, the sag on it ------------------------------------------


def _merge_touching(
    touching: np.ndarray,
    lines: _ScaledLines,
    x: np.ndarray,
    z: np.ndarray,
    e: np.ndarray,
    clearance: np.ndarray,
) -> tuple[_ScaledLines, np.ndarray]:
    """Return the lines, with those marked as `touching` solved with their sag on the seabed.

    Also returns d(upper h, upper v, lower h, lower v) / d(clearance) (4, ...), zero for the others.

    The spans x, z and the `clearance` of the lower end are over the length; e is weight / EA.
    """
    solved, slopes = _touching(x[touching], z[touching], e[touching], clearance[touching])
    merged = _ScaledLines(*(np.array(quantity) for quantity in lines))
    for quantity, values in zip(merged, solved, strict=True):
        quantity[..., touching] = values
    d_clearance = np.zeros((4,) + x.shape)
    d_clearance[:, touching] = slopes
    return merged, d_clearance


def _touching(
    x: np.ndarray, z: np.ndarray, e: np.ndarray, clearance: np.ndarray
) -> tuple[_ScaledLines, np.ndarray]:
    """Solve lines whose sag rests on the seabed, a `clearance` below their lower end.

    Such a line is two grounded catenaries with the same h. Also returns the derivatives (4, lines)
    of upper h, upper v, lower h and lower v with respect to the clearance.

    The spans x, z are in units of the length, and the horizontal and vertical end forces h, v in
    units of the line's weight. e is that weight over EA.
    """
    upper, lower = 0, 1
    h, v = _touching_forces(x, np.stack([clearance + z, clearance]), e)
    slack = h <= _TINY

    # Flexibility (2, lines) of both hanging parts. At a fixed height, v follows h.
    t = np.sqrt(h * h + v * v)
    dz_dv = v / t + e * v
    dz_dh = dx_dv = -v * v / (t * (t + h))
    dv_dh = -dz_dh / dz_dv
    dv_dz = 1 / dz_dv  # at a fixed h
    dx_dh = np.where(slack, 1.0, e + (np.arcsinh(v / h) - v / t + dx_dv * dv_dh).sum(axis=0))
    dh_dx = np.where(slack, 0.0, 1 / dx_dh)

    # By reciprocity, dh/dz of each end equals its dv/dx. The lower end has the force -v.
    dh_dz = dv_dx = dv_dh * dh_dx
    h_gradient = [dh_dx, dh_dz[upper]]
    upper_v_gradient = [dv_dx[upper], dv_dz[upper] + dv_dh[upper] * dh_dz[upper]]
    lower_v_gradient = [-dv_dx[lower], -dv_dh[lower] * dh_dz[upper]]

    # The clearance c raises both ends.
    dh_dc = dh_dz[upper] + dh_dz[lower]
    dv_dc = dv_dz + dv_dh * dh_dc
    d_clearance = np.stack([dh_dc, dv_dc[upper], dh_dc, -dv_dc[lower]])

    h = np.where(slack, 0.0, h)
    lateral = h / np.maximum(x, _NOTHING)
    lines = _ScaledLines(
        upper_h=h,
        upper_v=v[upper],
        lower_h=h,
        lower_v=-v[lower],
        grounded=1 - v[upper] - v[lower],
        upper_stiffness=np.stack([h_gradient, upper_v_gradient]),
        lower_stiffness=np.stack([h_gradient, lower_v_gradient]),
        upper_lateral=lateral,
        lower_lateral=lateral,
    )
    return lines, d_clearance


def _touching_forces(
    x: np.ndarray, heights: np.ndarray, e: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return h and both vertical end forces v (2, lines) of lines whose sag rests on the seabed.

    The ends are at `heights` (2, lines) above it. Newton's method solves
    x = 1 + e h + Σ (h asinh(v / h) - v) for h, with the sum over both hanging parts.

    Lengths are in units of the line's length, and forces in units of its weight; e is weight / EA.
    """
    # A slack line hangs vertically from both ends, with lengths s of s + e s² / 2 = height.
    hanging = 2 * heights / (1 + np.sqrt(1 + 2 * e * heights))
    slack = x <= 1 - hanging.sum(axis=0)

    # The bracket of h runs from a slack line to one whose stretch e h alone exceeds the span.
    low, high = np.full(x.shape, 1e-30), (x + 1) / np.maximum(e, 1e-15) + 1
    h = np.sqrt(low * high)
    for _ in range(200):
        v = _vertical_force(np.broadcast_to(h, heights.shape), heights, e, contact=True)
        t = np.sqrt(h * h + v * v)
        dz_dv = v / t + e * v
        dz_dh = -v * v / (t * (t + h))
        arcsinh = np.arcsinh(v / h)
        gap = x - (1 + e * h + (h * arcsinh - v).sum(axis=0))
        low, high = np.where(gap > 0, h, low), np.where(gap > 0, high, h)
        # The last term is the change of v with h, which keeps the ends at their heights.
        dx_dh = e + (arcsinh - v / t - dz_dh * dz_dh / dz_dv).sum(axis=0)
        step = gap / dx_dh
        done = slack | (np.abs(step) <= 1e-14 * h)

        # A step that leaves the bracket is replaced by bisection on log h.
        inside = (h + step > low) & (h + step < high)
        h = np.where(done, h, np.where(inside, h + step, np.sqrt(low * high)))
        if done.all():
            break
    return np.where(slack, _TINY, h), np.where(slack, hanging, v)
