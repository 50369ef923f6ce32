"""The lines of a mooring system between given points, each an elastic catenary in its own plane.

A line with a strain curve is solved with the straight line that fits the curve at its tension. The
seabed under a line is straight between the depths at its ends. The drag of a current changes the
end forces to first order; it is the drag on the line's shape in still water.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from fowtio_model.environment.current import current_velocity
from fowtio_model.mooring.catenary import EndForces, LineState, line_profile, solve_lines
from fowtio_model.mooring.network import SEABED_TOLERANCE, MooringSystem
from fowtio_model.mooring.seabed import Contact, contact_profile, solve_contact

MIN_TENSION = 1e-3  # of the line's weight: slack parts keep a stiffness

_CURVE_ITERATIONS = 50
_DIFFERENCE = 1e-6  # of the length of a line, for central differences
_LIFT = 1e-14  # of the length of a line
_DRAG_ELEMENTS = 16  # in each of the two hanging parts and in the grounded part
_HANGING_A, _GROUNDED, _HANGING_B = range(3)  # these parts of a line, from end a to end b


@dataclass(frozen=True, eq=False, kw_only=True)
class Spans:
    """Solved lines (..., lines).

    Attributes
    ----------
    lines : LineState
        In still water. It does not hold for lines that are `sloping`.
    ends : (..., lines, 2, 3) array
        Positions of ends a and b [m].
    resting : (..., lines, 2) bool array
        Which of them lie on the seabed.
    basis : (..., lines, 3, 3) array
        Its columns are the horizontal direction from end a to end b, up, and the normal.
    span : tuple of (..., lines) array
        Horizontal and vertical distance from end a to end b [m].
    length, stiffness, friction : (..., lines) array
        Unstretched length [m], EA [N] and friction coefficient of the catenaries.
    force : (..., lines, 2, 3) array
        On the points at ends a and b [N].
    floor : (..., lines, 2) array
        Height of the seabed under both ends [m].
    contact : Contact, optional
        With a bathymetry.
    """

    lines: LineState
    ends: np.ndarray
    resting: np.ndarray
    basis: np.ndarray
    span: tuple[np.ndarray, np.ndarray]
    length: np.ndarray
    stiffness: np.ndarray
    friction: np.ndarray
    force: np.ndarray
    floor: np.ndarray
    contact: Contact | None = None

    @property
    def sloping(self) -> np.ndarray:
        """Which lines (..., lines) rest on a seabed that is given by a bathymetry."""
        if self.contact is None:
            return np.zeros(self.span[0].shape, dtype=bool)
        return (self.contact.hanging.sum(axis=0) < 1) & (self.lines.weight > 0)

    @property
    def touchdown(self) -> np.ndarray:
        """Parts of the length (..., lines, 2) from end a to both ends of what is on the seabed."""
        if self.contact is None:
            return self.lines.touchdown / self.length[..., None]
        lower, upper = self.contact.hanging
        return self.sloping[..., None] * np.stack([lower, 1 - upper], axis=-1)

    def plane_profile(self, part: np.ndarray) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        """Return shape and tension (..., lines, points) of the lines in their vertical planes.

        `part` locates the points as fractions of the unstretched length. The results are their
        horizontal and vertical distance x, z from end a [m], and the tension there [N].
        """
        x, z, tension = line_profile(
            self.lines, *self.span, self.length, self.stiffness, self.friction, part
        )
        if self.contact is None:
            return x, z, tension

        # Lines on a slope have their own solution, in units of their length and weight.
        weight = np.abs(self.lines.weight) * self.length
        horizontal_span, _ = self.span
        scaled_x, scaled_z, scaled_tension = contact_profile(
            self.contact, horizontal_span / self.length, weight / self.stiffness, part
        )
        sloping = self.sloping[..., None]
        return (
            np.where(sloping, scaled_x * self.length[..., None], x),
            np.where(sloping, scaled_z * self.length[..., None], z),
            np.where(sloping, scaled_tension * weight[..., None], tension),
        )

    def profile(self, part: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return positions (..., lines, points, 3) [m] and tension [N] at length fractions."""
        x, z, tension = self.plane_profile(part)
        along, up = self.basis[..., None, :, 0], self.basis[..., None, :, 1]
        return self.ends[..., :1, :] + x[..., None] * along + z[..., None] * up, tension


def solve_spans(
    system: MooringSystem, position: np.ndarray, start: LineState | EndForces | None = None
) -> Spans:
    """Solve the lines between positions (..., points, 3) [m], optionally from a solution nearby."""
    ends = position[..., system.ends, :]
    is_held = ~np.isin(system.ends, system.points["connect"])  # anchors and fairleads
    height = ends[..., 2] - _seabed_height(system, ends)
    # Anchors and fairleads rest within a tolerance. Connect points must reach the seabed.
    tolerance = np.where(is_held, SEABED_TOLERANCE * system.length_scale, 0.0)
    resting = height <= tolerance
    return _solve(system, ends, resting, start)


def span_gradient(system: MooringSystem, spans: Spans) -> np.ndarray:
    """Return d(forces on both ends) / d(their positions) (..., lines, 6, 6) [N/m]."""
    if system.bathymetry is None and system.flow is None:
        return _analytic_gradient(spans.lines, spans.basis, rise=spans.span[1])
    # The gradient of the catenary omits slope and current, so differences replace it.
    ends = spans.ends
    step = np.broadcast_to(_DIFFERENCE * system.length, ends.shape[:-2])[..., None, None]
    # A new first axis has twelve perturbations: each of the six coordinates forwards, then back.
    units = np.eye(6).reshape(6, *[1] * (ends.ndim - 2), 2, 3)
    moved_ends = ends + step * np.concatenate([units, -units])
    force = _solve(system, moved_ends, spans.resting, spans.lines).force
    ahead, behind = force[:6], force[6:]
    gradient = np.moveaxis((ahead - behind) / (2 * step), 0, -1)
    return gradient.reshape(*gradient.shape[:-3], 6, 6)


def cylinder_drag(
    velocity: np.ndarray, axis: np.ndarray, normal: np.ndarray, axial: np.ndarray
) -> np.ndarray:
    """Return the drag (..., 3) [N] for factors ½ ρ Cd A (...) across and along unit axes."""
    along = (velocity * axis).sum(axis=-1, keepdims=True)
    across = velocity - along * axis
    speed = np.linalg.norm(across, axis=-1, keepdims=True)
    return normal[..., None] * speed * across + axial[..., None] * np.abs(along) * along * axis


def omitted_tension(system: MooringSystem, spans: Spans) -> np.ndarray:
    """Return the relative tension (lines,) that the first-order drag of a current leaves out.

    A drag across the plane of a line adds to its sag in second order. The estimate is that of a
    parabolic line between fixed ends:
    ΔT / T = Q² / (2 W² + 24 T³ / EA), with the drag Q and the weight W normal to the chord.

    Source: Irvine (1981), chapter 2.
    """
    # Each line is divided into straight elements, with the drag [N/m] at their middles.
    fraction = np.linspace(0, 1, _DRAG_ELEMENTS + 1)
    position, tension = spans.profile(fraction)
    tangent, middle_z = _tangents_and_heights(position)
    drag = _drag_per_length(system, middle_z[:, None], tangent[:, None])[:, 0]

    # Only the elements that are clear of the seabed count.
    touchdown_a, touchdown_b = spans.touchdown.T[..., None]
    hanging = (fraction[1:] <= touchdown_a) | (fraction[1:] > touchdown_b)
    across = spans.basis[..., 2:]  # the normal of the plane of each line
    side_drag = (hanging * (drag @ across)[..., 0]).mean(axis=1) * spans.length
    weight = np.abs(spans.lines.weight) * spans.length * hanging.mean(axis=1)
    x, z = spans.span
    weight *= x / np.maximum(np.hypot(x, z), 1e-100)  # its part normal to the chord
    mean_tension = np.maximum(tension.mean(axis=1), 1e-30)
    return side_drag**2 / (2 * weight**2 + 24 * mean_tension**3 / spans.stiffness)


def _tangents_and_heights(position: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return unit tangents and middle heights z [m] of the elements between nodes (..., nodes, 3).

    An element without length has a zero tangent.
    """
    chord = np.diff(position, axis=-2)
    tangent = chord / np.maximum(np.linalg.norm(chord, axis=-1, keepdims=True), 1e-100)
    return tangent, position[..., 1:, 2] - chord[..., 2] / 2


def _seabed_height(system: MooringSystem, ends: np.ndarray) -> np.ndarray:
    """Return z (..., lines, 2) [m] of the seabed under the ends (..., lines, 2, 3) of lines."""
    return -system.depth_at(ends) - system.seabed_offset[..., None]


def _solve(
    system: MooringSystem,
    ends: np.ndarray,
    resting: np.ndarray,
    start: LineState | EndForces | None,
) -> Spans:
    """Solve lines between `ends` (..., lines, 2, 3), with their strain curves and the current.

    `resting` (..., lines, 2) marks the ends on the seabed, and `start` is a solution nearby.
    """
    strain = np.zeros(ends.shape[:-2])
    stiffness = system.axial_stiffness
    spans = _catenaries(system, ends, resting, strain, stiffness, start)

    # A strain curve is replaced by its tangent at the last tensions, until these settle. The
    # tangent has the slope `stiffness`, and the value `strain` at zero tension.
    for _ in range(_CURVE_ITERATIONS if system.strain_curves else 0):
        tension = np.linalg.norm(spans.force, axis=-1)
        strain = np.zeros(strain.shape)
        stiffness = np.array(np.broadcast_to(stiffness, strain.shape))
        for line, curve in enumerate(system.strain_curves):
            if curve is not None:
                at_a, at_b = tension[..., line, 0], tension[..., line, 1]
                strain[..., line], compliance = curve.tangent(at_a, at_b)
                stiffness[..., line] = 1 / compliance
        spans = _catenaries(system, ends, resting, strain, stiffness, spans.lines)
        if np.allclose(np.linalg.norm(spans.force, axis=-1), tension, rtol=1e-7, atol=0.0):
            break
    return spans if system.flow is None else _in_current(system, spans)


def _plane_axes(chord: np.ndarray, horizontal_span: np.ndarray) -> np.ndarray:
    """Return the axes (..., 3, 3) of the vertical planes through chords (..., 3).

    The columns are along, up and across. A vertical chord gets the x-z plane.
    """
    nonzero_span = np.where(horizontal_span > 0, horizontal_span, 1.0)
    cosine = np.where(horizontal_span > 0, chord[..., 0] / nonzero_span, 1.0)
    sine = chord[..., 1] / nonzero_span
    along, up, across = range(3)
    axes = np.zeros(horizontal_span.shape + (3, 3))
    axes[..., 0, along], axes[..., 1, along] = cosine, sine
    axes[..., 2, up] = 1.0
    axes[..., 0, across], axes[..., 1, across] = -sine, cosine
    return axes


def _catenaries(
    system: MooringSystem,
    ends: np.ndarray,
    resting: np.ndarray,
    strain: np.ndarray,
    stiffness: np.ndarray,
    start: LineState | EndForces | None,
) -> Spans:
    """Solve lines in still water whose strain is `strain` + tension / `stiffness`.

    `resting` marks those `ends` (..., lines, 2, 3) on the seabed, and `start` is a solution nearby.
    """
    chord = ends[..., 1, :] - ends[..., 0, :]
    # Friction lowers the tension towards the lower end, which must be that nearer the anchor.
    # If a line lies flat and this end is b, end a is therefore lifted by a negligible height.
    lift = _LIFT * system.length * (system.reversed_lines & resting.all(axis=-1))
    x = np.sqrt(chord[..., 0] ** 2 + chord[..., 1] ** 2)
    z = chord[..., 2] - lift

    # A strain without tension is a longer line with the same total weight and the same EA / L.
    length = system.length * (1 + strain)
    weight = system.weight_per_length / (1 + strain)
    stiffness = stiffness * (1 + strain)
    friction = system.seabed_friction + 0 * strain  # broadcast to all lines

    # Over a bathymetry, the lines are first solved as if there were no seabed.
    floor = np.where(resting, ends[..., 2], _seabed_height(system, ends))
    height = np.maximum(ends[..., 2] - floor, 0.0) + lift[..., None] * [1, 0]  # lifts end a only
    clearance = height.min(axis=-1) if system.bathymetry is None else np.full(x.shape, np.inf)
    lines = solve_lines(x, z, length, weight, stiffness, friction, clearance, start)

    basis = _plane_axes(chord, x)
    pull = [[lines.anchor_horizontal, lines.horizontal], [lines.anchor_vertical, lines.vertical]]
    spans = Spans(
        lines=lines,
        ends=ends,
        resting=resting,
        basis=basis,
        span=(x, z),
        length=length,
        stiffness=stiffness,
        friction=friction,
        force=_end_forces(np.array(pull), basis),
        floor=floor,
    )
    return spans if system.bathymetry is None else _on_slope(spans, height)


def _end_forces(pull: np.ndarray, basis: np.ndarray) -> np.ndarray:
    """Return the global forces (..., lines, 2, 3) on the ends from [[H_a, H_b], [V_a, V_b]]."""
    return np.moveaxis(pull, (0, 1), (-1, -2)) * [[1], [-1]] @ basis[..., :2].mT


def _analytic_gradient(lines: LineState, basis: np.ndarray, rise: np.ndarray) -> np.ndarray:
    """Return d(forces on both ends) / d(their positions) (..., lines, 6, 6) over a flat seabed.

    `basis` has the axes of the plane of each line, and `rise` is the height of end b above end a.
    """
    a, b = 0, 1
    # The first two local axes lie in the plane of the line, and the third is across it.
    local = np.zeros(rise.shape + (2, 3, 3))
    local[..., a, :2, :2] = lines.anchor_stiffness
    local[..., a, 2, 2] = lines.anchor_lateral
    local[..., b, :2, :2] = -lines.stiffness
    local[..., b, 2, 2] = -lines.lateral

    # The forces depend on the chord, which is the position of b less that of a.
    axes = basis[..., None, :, :]
    d_chord = (axes @ local @ axes.mT).reshape(*rise.shape, 6, 3)
    gradient = np.concatenate([-d_chord, d_chord], axis=-1)

    # If the sag rests on the seabed, they also depend on the height of the lower end.
    if lines.clearance_stiffness is not None:
        h_b, v_b, h_a, v_a = np.moveaxis(lines.clearance_stiffness, -1, 0)
        d_height = _end_forces(np.array([[h_a, h_b], [v_a, v_b]]), basis).reshape(*rise.shape, 6)
        z_a, z_b = 2, 5
        gradient[..., z_a] += d_height * (rise >= 0)[..., None]
        gradient[..., z_b] += d_height * (rise < 0)[..., None]
    return gradient


def _on_slope(spans: Spans, height: np.ndarray) -> Spans:
    """Return suspended lines, with those that would cross a sloping seabed laid on it.

    `height` (..., lines, 2) is that of their ends above the seabed [m].
    """
    x, z = spans.span
    weight = np.abs(spans.lines.weight) * spans.length
    seabed_rise = np.diff(spans.floor)[..., 0]  # from end a to end b
    angle = np.arctan2(seabed_rise, np.maximum(x, 1e-3 * spans.length))

    # The contact is solved along and normal to the slope, in units of length and weight.
    distance = (x * np.cos(angle) + z * np.sin(angle)) / spans.length
    clearance = np.moveaxis(height, -1, 0) * np.cos(angle) / spans.length
    suspended = np.array([spans.lines.anchor_horizontal, spans.lines.anchor_vertical]) / weight
    weight_over_ea = weight / spans.stiffness
    contact = solve_contact(distance, clearance, angle, weight_over_ea, spans.friction, suspended)

    spans = replace(spans, contact=contact)
    force = _end_forces(weight * contact.pull, spans.basis)
    return replace(spans, force=np.where(spans.sloping[..., None, None], force, spans.force))


def _in_current(system: MooringSystem, spans: Spans) -> Spans:
    """Add the change of the end forces by the drag of the current.

    The drag changes the internal force along a line. With the line's flexibility this would open a
    gap at its end, which a constant change of the internal force closes. The seabed carries
    vertical loads, so each hanging part has its own vertical change.
    """
    # The arrays have the axes (..., lines, parts, nodes or elements).
    touchdown = spans.touchdown
    fraction = _node_fractions(touchdown)
    position, tension = spans.profile(fraction.reshape(*touchdown.shape[:-1], -1))
    position, tension = position.reshape(*fraction.shape, 3), tension.reshape(fraction.shape)
    length = np.diff(fraction) * spans.length[..., None, None]
    tangent, middle_z = _tangents_and_heights(position)

    # The drag from end a to the middle of each element. Only x and y pass from part to part.
    drag = length[..., None] * _drag_per_length(system, middle_z, tangent)
    drag[..., _GROUNDED, :, 2] = 0.0
    part_drag = drag.sum(axis=-2)
    earlier_drag = (np.cumsum(part_drag, axis=-2) - part_drag) * [1, 1, 0]
    cumulative = earlier_drag[..., None, :] + np.cumsum(drag, axis=-2) - drag / 2

    flexibility = _element_flexibility(spans, length, tangent, tension)
    change_a, change_b = _redundant_forces(spans, flexibility, cumulative)

    # End a takes the redundant force, and end b the rest of the drag.
    touches_seabed = touchdown[..., 1:] > 0
    at_a = np.where(touches_seabed, change_a, change_b)
    at_b = earlier_drag[..., _HANGING_B, :] + part_drag[..., _HANGING_B, :] - change_b
    return replace(spans, force=spans.force + np.stack([at_a, at_b], axis=-2))


def _node_fractions(touchdown: np.ndarray) -> np.ndarray:
    """Return length fractions (..., 3 parts, nodes) that divide each part of a line evenly.

    The grounded part lies between the fractions `touchdown` (..., 2), with a hanging part on either
    side. A line that is clear of the seabed consists of the last part alone.
    """
    zero = 0 * touchdown[..., :1]
    edges = np.concatenate([zero, touchdown, zero + 1], axis=-1)
    within_part = np.linspace(0, 1, _DRAG_ELEMENTS + 1)
    return edges[..., :-1, None] + np.diff(edges)[..., None] * within_part


def _element_flexibility(
    spans: Spans, length: np.ndarray, tangent: np.ndarray, node_tension: np.ndarray
) -> np.ndarray:
    """Return the flexibility (..., lines, parts, elements, 3, 3) [m/N] of straight line elements.

    It is L / EA along the unit `tangent` of an element, and L / T across it. L is its `length`
    [m], and T is the mean of the `node_tension` [N] at its two ends.
    """
    min_tension = MIN_TENSION * np.abs(spans.lines.weight) * spans.length
    mean_tension = (node_tension[..., 1:] + node_tension[..., :-1]) / 2
    tension = np.maximum(mean_tension, min_tension[..., None, None])
    along = tangent[..., :, None] * tangent[..., None, :]
    flexibility = (length / tension)[..., None, None] * (np.eye(3) - along)
    flexibility += (length / spans.stiffness[..., None, None])[..., None, None] * along
    return flexibility


def _redundant_forces(
    spans: Spans, flexibility: np.ndarray, drag: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the forces (..., lines, 3) [N] in hanging parts a and b that keep the ends in place.

    The elements (..., lines, parts, elements) each have a `flexibility` (3, 3) [m/N]. The `drag`
    (3,) [N] that is accumulated up to an element deforms it, which opens a gap at the line's end.
    """
    # The force method: four redundant forces close the gap. They are the changes of the internal
    # force in x and y along the whole line, and in z along each of the two hanging parts.
    x, y, z_a, z_b = range(4)
    unit_forces = np.zeros((3, 3, 4))  # (parts, directions, redundants)
    unit_forces[:, 0, x] = unit_forces[:, 1, y] = 1.0
    unit_forces[_HANGING_A, 2, z_a] = unit_forces[_HANGING_B, 2, z_b] = 1.0

    # The first two sums run over the elements of a part, and the next two over the parts.
    part_flexibility = flexibility.sum(axis=-3)
    part_gap = (flexibility @ drag[..., None]).sum(axis=-3)
    matrix = (unit_forces.mT @ part_flexibility @ unit_forces).sum(axis=-3)
    gap = (unit_forces.mT @ part_gap).sum(axis=-3)
    matrix += 1e-9 * (spans.length / spans.stiffness)[..., None, None] * np.eye(4)  # empty parts
    redundant = np.linalg.solve(matrix, gap)[..., 0]
    return redundant[..., [x, y, z_a]], redundant[..., [x, y, z_b]]


def _drag_per_length(system: MooringSystem, z: np.ndarray, tangent: np.ndarray) -> np.ndarray:
    """Return the current's drag (..., lines, parts, elements, 3) [N/m] at heights z [m].

    It is ½ ρ D Cd |u| u for the flow u across the unit `tangent` of a line, plus ½ ρ π D Cd |u| u
    with the axial coefficient for the flow along it.
    """
    dynamics, flow = system.dynamics, system.flow
    assert dynamics is not None
    assert flow is not None
    half_rho_d = 0.5 * system.density * system.diameter
    normal, axial = half_rho_d * dynamics.drag, half_rho_d * np.pi * dynamics.axial_drag
    factors = normal[..., None, None], axial[..., None, None]
    return cylinder_drag(current_velocity(flow, z), tangent, *factors)
