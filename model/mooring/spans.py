"""The lines of a mooring system between given points, each an elastic catenary in its own plane.

A line with a strain curve is solved with the straight line that fits the curve at its tension. The
seabed under a line is straight between the depths at its ends. The drag of a current changes the
end forces to first order; it is the drag on the line's shape in still water.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from model.environment.current import current_velocity
from model.mooring.catenary import EndForces, LineState, line_profile, solve_lines
from model.mooring.network import SEABED_TOLERANCE, MooringSystem
from model.mooring.seabed import Contact, contact_profile, solve_contact

MIN_TENSION = 1e-3  # of the line's weight: slack parts keep a stiffness

_CURVE_ITERATIONS = 50
_DIFFERENCE = 1e-6  # of the length of a line, for central differences
_LIFT = 1e-14  # of the length of a line
_DRAG_ELEMENTS = 16  # in each of the two hanging parts and in the grounded part


@dataclass(frozen=True, eq=False, kw_only=True)
class Spans:
    """Solved lines (..., l).

    Attributes
    ----------
    lines : LineState
        In still water. It does not hold for lines that are `sloping`.
    ends : (..., l, 2, 3) array
        Positions of ends a and b [m].
    resting : (..., l, 2) bool array
        Which of them lie on the seabed.
    basis : (..., l, 3, 3) array
        Its columns are the horizontal direction from end a to end b, up, and the normal.
    span : tuple of (..., l) array
        Horizontal and vertical distance from end a to end b [m].
    length, stiffness, friction : (..., l) array
        Unstretched length [m], EA [N] and friction coefficient of the catenaries.
    force : (..., l, 2, 3) array
        On the points at ends a and b [N].
    floor : (..., l, 2) array
        Height of the seabed under both ends [m].
    contact : Contact, optional
        With a bathymetry.
    """

    lines: LineState
    ends: NDArray
    resting: NDArray
    basis: NDArray
    span: tuple[NDArray, NDArray]
    length: NDArray
    stiffness: NDArray
    friction: NDArray
    force: NDArray
    floor: NDArray
    contact: Contact | None = None

    @property
    def sloping(self) -> NDArray:
        """Which lines (..., l) rest on a seabed that is given by a bathymetry."""
        if self.contact is None:
            return np.zeros(self.span[0].shape, dtype=bool)
        return (self.contact.hanging.sum(axis=0) < 1) & (self.lines.weight > 0)

    @property
    def touchdown(self) -> NDArray:
        """Parts of the length (..., l, 2) from end a to both ends of what is on the seabed."""
        if self.contact is None:
            return self.lines.touchdown / self.length[..., None]
        lower, upper = self.contact.hanging
        return self.sloping[..., None] * np.stack([lower, 1 - upper], axis=-1)

    def plane_profile(self, part: NDArray) -> tuple[NDArray, NDArray, NDArray]:
        """Return x, z from end a [m] and tension [N] (..., l, n) at parts of the length."""
        given = self.length, self.stiffness, self.friction
        x, z, tension = line_profile(self.lines, *self.span, *given, part)
        if self.contact is None:
            return x, z, tension
        weight, sloping = np.abs(self.lines.weight) * self.length, self.sloping[..., None]
        scaled = contact_profile(
            self.contact, self.span[0] / self.length, weight / self.stiffness, part
        )
        return (
            np.where(sloping, scaled[0] * self.length[..., None], x),
            np.where(sloping, scaled[1] * self.length[..., None], z),
            np.where(sloping, scaled[2] * weight[..., None], tension),
        )

    def profile(self, part: NDArray) -> tuple[NDArray, NDArray]:
        """Return positions (..., l, n, 3) [m] and tension [N] at parts (..., n) of the length."""
        x, z, tension = self.plane_profile(part)
        along, up = self.basis[..., None, :, 0], self.basis[..., None, :, 1]
        return self.ends[..., :1, :] + x[..., None] * along + z[..., None] * up, tension


def solve_spans(
    system: MooringSystem, position: NDArray, start: LineState | EndForces | None = None
) -> Spans:
    """Solve the lines between points at positions (..., p, 3), from those of a state nearby."""
    ends = position[..., system.ends, :]
    anchored = ~np.isin(system.ends, system.points["connect"])
    height = ends[..., 2] - _seabed(system, ends)
    resting = height <= anchored * SEABED_TOLERANCE * system.length_scale
    return _solve(system, ends, resting, start)


def span_gradient(system: MooringSystem, spans: Spans) -> NDArray:
    """Return d(forces on both ends) / d(their positions) (..., l, 6, 6) [N/m]."""
    if system.bathymetry is None and system.flow is None:
        return _gradient(spans.lines, spans.basis, spans.span[1])
    # The gradient of the catenary omits slope and current, so differences replace it.
    ends = spans.ends
    step = np.broadcast_to(_DIFFERENCE * system.length, ends.shape[:-2])[..., None, None]
    units = np.eye(6).reshape(6, *[1] * (ends.ndim - 2), 2, 3)
    moved_ends = ends + step * np.concatenate([units, -units])
    moved = _solve(system, moved_ends, spans.resting, spans.lines).force
    gradient = np.moveaxis((moved[:6] - moved[6:]) / (2 * step), 0, -1)
    return gradient.reshape(*gradient.shape[:-3], 6, 6)


def cylinder_drag(velocity: NDArray, axis: NDArray, normal: NDArray, axial: NDArray) -> NDArray:
    """Return the drag (..., 3) [N] for factors ½ ρ Cd A (...) across and along unit axes."""
    along = (velocity * axis).sum(axis=-1, keepdims=True)
    across = velocity - along * axis
    speed = np.linalg.norm(across, axis=-1, keepdims=True)
    return normal[..., None] * speed * across + axial[..., None] * np.abs(along) * along * axis


def omitted_tension(system: MooringSystem, spans: Spans) -> NDArray:
    """Return the relative tension (l,) that the first-order drag of a current leaves out.

    A drag across the plane of a line adds to its sag in second order. The estimate is that of a
    parabolic line between fixed ends (H. M. Irvine, Cable Structures, MIT Press, 1981, chapter 2).
    """
    part = np.linspace(0, 1, _DRAG_ELEMENTS + 1)
    position, tension = spans.profile(part)
    way, (first, last) = np.diff(position, axis=1), spans.touchdown.T[..., None]
    tangent = way / np.maximum(np.linalg.norm(way, axis=-1, keepdims=True), 1e-100)
    drag = _drag(system, position[:, None, 1:, 2] - way[:, None, :, 2] / 2, tangent[:, None])[:, 0]
    hanging = (part[1:] <= first) | (part[1:] > last)
    across = (hanging * (drag @ spans.basis[..., 2:])[..., 0]).mean(axis=1) * spans.length
    weight = np.abs(spans.lines.weight) * spans.length * hanging.mean(axis=1)
    weight *= spans.span[0] / np.maximum(np.hypot(*spans.span), 1e-100)
    tension = np.maximum(tension.mean(axis=1), 1e-30)
    return across**2 / (2 * weight**2 + 24 * tension**3 / spans.stiffness)


def _seabed(system: MooringSystem, ends: NDArray) -> NDArray:
    """Return the height (..., l, 2) [m] of the seabed under the ends (..., l, 2, 3) of lines."""
    return -system.depth_at(ends) - system.seabed_offset[..., None]


def _solve(system, ends, resting, start) -> Spans:
    """Solve lines between ends (..., l, 2, 3), of which some (..., l, 2) rest on the seabed."""
    strain, stiffness = np.zeros(ends.shape[:-2]), system.axial_stiffness
    spans = _catenaries(system, ends, resting, strain, stiffness, start)
    for _ in range(_CURVE_ITERATIONS if system.strain_curves else 0):
        tension = np.linalg.norm(spans.force, axis=-1)
        strain, stiffness = (
            np.zeros(strain.shape),
            np.array(np.broadcast_to(stiffness, strain.shape)),
        )
        for k, curve in enumerate(system.strain_curves):
            if curve is not None:
                strain[..., k], compliance = curve.tangent(tension[..., k, 0], tension[..., k, 1])
                stiffness[..., k] = 1 / compliance
        spans = _catenaries(system, ends, resting, strain, stiffness, spans.lines)
        if np.allclose(np.linalg.norm(spans.force, axis=-1), tension, rtol=1e-7, atol=0.0):
            break
    return spans if system.flow is None else _in_current(system, spans)


def _catenaries(system, ends, resting, strain, stiffness, start) -> Spans:
    """Solve lines with the strain `strain` + tension / `stiffness`."""
    way = ends[..., 1, :] - ends[..., 0, :]
    # Friction lowers the tension towards the lower end, which must be that nearer the anchor.
    lift = _LIFT * system.length * (system.reversed_lines & resting.all(axis=-1))
    x, z = np.sqrt(way[..., 0] ** 2 + way[..., 1] ** 2), way[..., 2] - lift
    length, weight = system.length * (1 + strain), system.weight_per_length / (1 + strain)
    stiffness, friction = stiffness * (1 + strain), system.seabed_friction + 0 * strain
    floor = np.where(resting, ends[..., 2], _seabed(system, ends))
    height = np.maximum(ends[..., 2] - floor, 0.0) + lift[..., None] * [1, 0]
    clearance = height.min(axis=-1) if system.bathymetry is None else np.full(x.shape, np.inf)
    lines = solve_lines(x, z, length, weight, stiffness, friction, clearance, start)
    basis = np.zeros(x.shape + (3, 3))
    safe = np.where(x > 0, x, 1.0)
    cosine, sine = np.where(x > 0, way[..., 0] / safe, 1.0), way[..., 1] / safe
    basis[..., 0, 0] = basis[..., 1, 2] = cosine
    basis[..., 1, 0], basis[..., 0, 2] = sine, -sine
    basis[..., 2, 1] = 1.0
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


def _end_forces(pull, basis):
    """Return forces on the ends (..., l, 2, 3) from tension components (2, 2, ..., l) by end."""
    return np.moveaxis(pull, (0, 1), (-1, -2)) * [[1], [-1]] @ basis[..., :2].mT


def _gradient(lines, basis, rise):
    """Return d(forces on both ends) / d(their positions) (..., l, 6, 6) over a flat seabed."""
    local = np.zeros(rise.shape + (2, 3, 3))
    local[..., 0, :2, :2], local[..., 1, :2, :2] = lines.anchor_stiffness, -lines.stiffness
    local[..., 0, 2, 2], local[..., 1, 2, 2] = lines.anchor_lateral, -lines.lateral
    axes = basis[..., None, :, :]
    by_span = (axes @ local @ axes.mT).reshape(*rise.shape, 6, 3)
    out = np.concatenate([-by_span, by_span], axis=-1)
    if lines.clearance_stiffness is not None:
        pull = np.moveaxis(lines.clearance_stiffness, -1, 0)[np.array([[2, 0], [3, 1]])]
        by_height = _end_forces(pull, basis).reshape(*rise.shape, 6)
        out[..., 2] += by_height * (rise >= 0)[..., None]
        out[..., 5] += by_height * (rise < 0)[..., None]
    return out


def _on_slope(spans: Spans, height: NDArray) -> Spans:
    """Replace suspended lines that would cross the seabed; `height` is that of their ends."""
    (x, z), weight = spans.span, np.abs(spans.lines.weight) * spans.length
    angle = np.arctan2(np.diff(spans.floor)[..., 0], np.maximum(x, 1e-3 * spans.length))
    distance = (x * np.cos(angle) + z * np.sin(angle)) / spans.length
    clearance = np.moveaxis(height, -1, 0) * np.cos(angle) / spans.length
    suspended = np.array([spans.lines.anchor_horizontal, spans.lines.anchor_vertical]) / weight
    e = weight / spans.stiffness
    contact = solve_contact(distance, clearance, angle, e, spans.friction, suspended)
    spans = replace(spans, contact=contact)
    resting = _end_forces(weight * contact.pull, spans.basis)
    return replace(spans, force=np.where(spans.sloping[..., None, None], resting, spans.force))


def _in_current(system: MooringSystem, spans: Spans) -> Spans:
    """Add the change of the end forces by the drag of the current.

    The drag changes the internal force along a line. With the line's flexibility this would open a
    gap at its end, which a constant change of the internal force closes. The seabed carries
    vertical loads, so each hanging part has its own vertical change.
    """
    n, touchdown = _DRAG_ELEMENTS, spans.touchdown
    edges = np.concatenate([0 * touchdown[..., :1], touchdown, 0 * touchdown[..., :1] + 1], axis=-1)
    part = edges[..., :-1, None] + np.diff(edges)[..., None] * np.linspace(0, 1, n + 1)
    profile = spans.profile(part.reshape(*edges.shape[:-1], -1))
    position, tension = profile[0].reshape(*part.shape, 3), profile[1].reshape(part.shape)
    way, size = np.diff(position, axis=-2), np.diff(part) * spans.length[..., None, None]
    tangent = way / np.maximum(np.linalg.norm(way, axis=-1, keepdims=True), 1e-100)
    load = size[..., None] * _drag(system, position[..., 1:, 2] - way[..., 2] / 2, tangent)
    load[..., 1, :, 2] = 0.0
    total = load.sum(axis=-2)
    before = (np.cumsum(total, axis=-2) - total) * [1, 1, 0]
    gathered = before[..., None, :] + np.cumsum(load, axis=-2) - load / 2
    slack = MIN_TENSION * np.abs(spans.lines.weight) * spans.length
    tension = np.maximum((tension[..., 1:] + tension[..., :-1]) / 2, slack[..., None, None])
    along = tangent[..., :, None] * tangent[..., None, :]
    flexibility = (size / tension)[..., None, None] * (np.eye(3) - along)
    flexibility += (size / spans.stiffness[..., None, None])[..., None, None] * along
    unknowns = np.zeros((3, 3, 4))  # x, y, and z in the first and in the last part
    unknowns[:, 0, 0] = unknowns[:, 1, 1] = unknowns[0, 2, 2] = unknowns[2, 2, 3] = 1.0
    matrix = (unknowns.mT @ flexibility.sum(axis=-3) @ unknowns).sum(axis=-3)
    gap = (unknowns.mT @ (flexibility @ gathered[..., None]).sum(axis=-3)).sum(axis=-3)
    matrix += 1e-9 * (spans.length / spans.stiffness)[..., None, None] * np.eye(4)
    change = np.linalg.solve(matrix, gap)[..., 0]
    at_a = np.where(touchdown[..., 1:] > 0, change[..., :3], change[..., [0, 1, 3]])
    at_b = before[..., 2, :] + total[..., 2, :] - change[..., [0, 1, 3]]
    return replace(spans, force=spans.force + np.stack([at_a, at_b], axis=-2))


def _drag(system: MooringSystem, z: NDArray, tangent: NDArray) -> NDArray:
    """Return the drag per length (..., l, 3, n, 3) [N/m] of the current at heights z."""
    dynamics, flow = system.dynamics, system.flow
    assert dynamics is not None
    assert flow is not None
    half = 0.5 * system.density * system.diameter
    normal, axial = half * dynamics.drag, half * np.pi * dynamics.axial_drag
    factors = normal[..., None, None], axial[..., None, None]
    return cylinder_drag(current_velocity(flow, z), tangent, *factors)
