"""A leg of a mooring system as nodes and straight elements about its mean shape.

Each line is divided along its catenary, with nodes where it leaves the seabed. The nodes carry
mass, added mass and drag, and rest on the seabed. Every line has its own end nodes, and every
connect point has one more; the coordinates of the leg tie them together. A joint has three
rotations. It belongs to a free body, or to a point that clamps a cable.

The elements are shortest at the touchdown point, because the curvature there determines the
frequency at which a slack line stretches.

Cables resist bending at their nodes. Their mean shape is the equilibrium of the mesh, which
includes bending, clamped ends and the current.

Source: Hall et al. (2021), for the forces on the nodes.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np
import scipy

from fowtio_model.conventions import attitude, rotation, skew
from fowtio_model.environment.current import current_velocity
from fowtio_model.mooring.network import MooringSystem
from fowtio_model.mooring.spans import MIN_TENSION, Spans, cylinder_drag
from fowtio_model.mooring.system import MooringState, point_axes, point_loads, point_rotations
from fowtio_model.reuse import cached_property

ELEMENTS = 20  # of a line
CABLE_ELEMENTS = 48

_SEABED_STIFFNESS = 3e6  # Pa/m, MoorDyn's default (kBot)
_SEAT = 0.05  # side of the area on which a connect point rests, over the water depth
_SPIN = 1e-7  # of the stiffness of a joint; nothing else holds it about the axis of a cable or rod
_EVEN = 30  # weight of the even distribution of elements; a clamp or a touchdown has about 12
_TOUCHDOWN_REACH = 0.1  # of the length; at this distance from a touchdown, elements are halved
_TOUCHDOWN_WIDTH = 0.005  # of the length; within this distance, they become no shorter
_SEABED_DENSITY = 0.2  # of the elements on the seabed, which only stretch, over that of the others
_SPARSE = 100  # coordinates above which sparse matrices are faster
_BANDED = 0.1  # half-width of the band over the coordinates, below which its solver is faster
_MAX_TURN = 0.3  # of an element in one Newton step [rad]
_SHAPE_RTOL = 1e-6  # last step over the length of the cable
_MAX_STEPS = 100


@dataclass(frozen=True, eq=False, kw_only=True)
class Mesh:
    """One leg as nodes and elements, with the clamps of its cables and the joints that rotate.

    A set of motions is an array (nodes + joints, 3, motions) of the displacements of the nodes and
    the rotations of the joints.

    Attributes
    ----------
    lines, points : int array
        Indices of the lines and of the connect points in the mooring system.
    line : (n - len(points),) int array
        Line of each node. The nodes of the connect points follow.
    arc : (n - len(points),) array
        Unstretched length from end a [m].
    position : (nodes, 3) array
        Mean position [m].
    across : (nodes, 3) array
        Normal of the plane of the catenary.
    axis : (len(points), 3) array
        Unit vectors along the axes of the connect points.
    tension, axial : (elements,) array
        Mean tension and static axial stiffness of the elements [N].
    seabed : (nodes, 3) array
        Unit normal of the seabed.
    gap : (nodes,) array
        Height above the seabed along this normal [m].
    contact : (nodes,) array
        Stiffness of the seabed [N/m], which acts where the gap is not positive.
    bending : (n - len(points),) array
        EI [N m²].
    clamp_node, clamp_joint : (clamps,) int array
    clamp : (clamps, 3) array
        Tangent that the joint holds.
    joint_stiffness : (joints, 3, 3) array
        Rotational stiffness of the joints by the mean forces on their points [N m].
    converged : bool
        False if no equilibrium of a cable was found, which then has the shape of its catenary.
    """

    lines: np.ndarray
    points: np.ndarray
    line: np.ndarray
    arc: np.ndarray
    position: np.ndarray
    across: np.ndarray
    axis: np.ndarray
    tension: np.ndarray
    axial: np.ndarray
    seabed: np.ndarray
    gap: np.ndarray
    contact: np.ndarray
    bending: np.ndarray
    clamp_node: np.ndarray
    clamp_joint: np.ndarray
    clamp: np.ndarray
    joint_stiffness: np.ndarray
    converged: bool = True

    @cached_property
    def first(self) -> np.ndarray:
        """First node (elements,) of each element; the next node is its second."""
        return np.flatnonzero(np.diff(self.line) == 0)

    @cached_property
    def element_line(self) -> np.ndarray:
        """The line (elements,) of each element."""
        return self.line[self.first]

    @cached_property
    def ends(self) -> np.ndarray:
        """Nodes (len(lines), 2) at ends a and b."""
        return np.searchsorted(self.line, self.lines[:, None] + [0, 1]) - [0, 1]

    @cached_property
    def unstretched(self) -> np.ndarray:
        """Length (elements,) of the elements [m]."""
        return np.diff(self.arc)[self.first]

    @cached_property
    def stretched(self) -> np.ndarray:
        """Distance (elements,) between the nodes of the elements [m]."""
        return np.linalg.norm(self._element_difference(self.position), axis=-1)

    @cached_property
    def node_length(self) -> np.ndarray:
        """Unstretched length of line that belongs to each of its nodes [m]."""
        return self._sum_on_nodes(self.unstretched / 2)

    @cached_property
    def element_axes(self) -> np.ndarray:
        """Directions (3, elements, 3): normal to the element in the plane, across it, and along."""
        return _axes(self._element_difference(self.position), self.across[self.first])

    @cached_property
    def node_axes(self) -> np.ndarray:
        """Directions (3, nodes, 3) of the nodes, as those of the elements."""
        return _axes(
            np.concatenate([self._sum_on_nodes(self.element_axes[2]), self.axis]), self.across
        )

    @cached_property
    def hinges(self) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        """Nodes that resist bending, and the indices of what lies before and after them.

        Each side of such a node is an element, or a clamp that holds the direction of a cable's
        end. The indices count the elements, followed by the clamps. Element e joins the nodes
        `first[e]` and `first[e] + 1`.
        """
        elements = np.arange(len(self.first))
        before, after = np.full((2, len(self.line)), -1)  # -1 remains beyond a pinned end
        # A clamp is entered on both sides of its node; the element then overwrites its own side.
        clamps = len(elements) + np.arange(len(self.clamp))
        before[self.clamp_node] = after[self.clamp_node] = clamps
        before[self.first + 1] = elements
        after[self.first] = elements
        nodes = np.flatnonzero((before >= 0) & (after >= 0) & (self.bending > 0))
        return nodes, before[nodes], after[nodes]

    @property
    def curvature(self) -> np.ndarray:
        """Curvature vectors (hinges, 3) at the `hinges` [1/m]."""
        nodes, before, after = self.hinges
        tangent = np.r_[self.element_axes[2], self.clamp]
        return (tangent[after] - tangent[before]) / self.node_length[nodes, None]

    def curvature_change(self, motions: np.ndarray) -> np.ndarray:
        """Return the change (hinges, 3, motions) of the curvature at the nodes that resist bending.

        Each column of `motions` (nodes + joints, 3, motions) holds displacements of the nodes and
        rotations of the joints. The curvature is the jump of the tangent at a node, per length.
        """
        nodes, before, after = self.hinges
        if not len(nodes):
            return motions[:0]
        # An element's tangent t changes by the transverse motion of its ends over its length.
        _, _, tangent = self.element_axes
        relative = self._element_difference(motions)
        transverse = relative - tangent[..., None] * (tangent[:, None] @ relative)
        element_change = transverse / self.stretched[:, None, None]
        # That of a clamp changes by θ × t, with the rotation θ of its joint.
        clamp_change = -skew(self.clamp) @ motions[len(self.position) + self.clamp_joint]
        change = np.concatenate([element_change, clamp_change])
        return (change[after] - change[before]) / self.node_length[nodes, None, None]

    def element_motion(self, motions: np.ndarray) -> np.ndarray:
        """Return the relative motion (3, elements, motions) of each element's ends, in its axes."""
        return (self.element_axes.swapaxes(0, 1) @ self._element_difference(motions)).swapaxes(0, 1)

    def node_motion(self, motions: np.ndarray) -> np.ndarray:
        """Return the motion (3, nodes, motions) of the nodes in their axes."""
        return (self.node_axes.swapaxes(0, 1) @ motions[: len(self.position)]).swapaxes(0, 1)

    def deformation(self, motions: np.ndarray) -> np.ndarray:
        """Return the deformations (springs, motions) of elements, hinges, seabed and joints.

        Each column of `motions` (nodes + joints, 3, motions) holds displacements of the nodes and
        rotations of the joints. The rows of the result match the stiffnesses in `springs`.
        """
        nodes = len(self.position)
        resting = self.gap <= 0
        off_seabed = self.seabed[resting, None] @ motions[:nodes][resting]
        _, joint_axes = self._joint_springs
        joints = joint_axes.mT @ motions[nodes:]
        parts = self.element_motion(motions), self.curvature_change(motions), off_seabed, joints
        return np.concatenate([part.reshape(-1, motions.shape[-1]) for part in parts])

    @cached_property
    def springs(self) -> np.ndarray:
        """Stiffness (springs,) of the springs that represent the mesh, as ordered in `deformation`.

        These are T / L twice across each element, EA / L along it, EI times the node's length at
        each hinge, the seabed under the resting nodes, and the rotational springs of the joints.
        """
        geometric = self.tension / self.stretched  # in both transverse directions
        axial = self.axial / self.unstretched
        hinge_nodes, _, _ = self.hinges
        bending = np.repeat((self.bending * self.node_length)[hinge_nodes], 3)  # for x, y and z
        seabed = self.contact[self.gap <= 0]
        joint_stiffness, _ = self._joint_springs
        joints = joint_stiffness.ravel()
        return np.concatenate([geometric, geometric, axial, bending, seabed, joints])

    @cached_property
    def _joint_springs(self) -> tuple[np.ndarray, np.ndarray]:
        """Principal stiffnesses (joints, 3) [N m], made positive, and their axes (joints, 3, 3)."""
        stiffness, axes = np.linalg.eigh(self.joint_stiffness + self.joint_stiffness.mT)
        typical = np.abs(stiffness).max(initial=0.0) + (self.bending / self.node_length).max()
        typical += (self.tension * self.unstretched).min()
        return np.maximum(stiffness / 2, 0.0) + _SPIN * typical, axes

    def _element_difference(self, values: np.ndarray) -> np.ndarray:
        return values[self.first + 1] - values[self.first]

    def _sum_on_nodes(self, values: np.ndarray) -> np.ndarray:
        out = np.zeros((len(self.line), *values.shape[1:]))
        out[self.first] += values
        out[self.first + 1] += values
        return out


@dataclass(frozen=True, eq=False, kw_only=True)
class Coordinates:
    """The coordinates of a leg, in threes along the `axes` (3, 3) of its first line.

    Attributes
    ----------
    motions : (nodes + joints, 3, coordinates) array
        Motion of the mesh per unit of each coordinate.
    inner, free : int
        The first `inner` coordinates are those of the nodes within lines. Those of connect points
        and bodies follow, up to `free`. The others belong to anchors and fairleads.
    prescribed : list of (int, bool)
        For each three of the others: its point, and whether they are rotations.
    """

    motions: np.ndarray
    axes: np.ndarray
    inner: int
    free: int
    prescribed: list[tuple[int, bool]]


class _LineNodes(NamedTuple):
    """Fraction of the length, position [m] and tension [N] at the nodes of one line."""

    fraction: np.ndarray
    position: np.ndarray
    tension: np.ndarray


def weighted_product(left: np.ndarray, weight: np.ndarray, right: np.ndarray) -> np.ndarray:
    """Return leftᵀ diag(weight) right, by sparse products if the matrices are large."""
    if min(left.shape[1], right.shape[1]) < _SPARSE:
        return left.T @ (weight[:, None] * right)
    return (
        scipy.sparse.csr_array(left).T @ scipy.sparse.csr_array(weight[:, None] * right)
    ).toarray()


def solve_combined(factors: np.ndarray, matrices: np.ndarray, loads: np.ndarray) -> np.ndarray:
    """Solve (Σ_j factors[i, j] matrices[j]) x = loads[i] for each system i.

    `factors` is (systems, terms), and `matrices` is (terms, coordinates, coordinates). The loads
    and the solutions have the shape (systems, coordinates, columns).
    """
    # All systems share one sparsity pattern.
    size = matrices.shape[-1]
    columns, rows = np.nonzero(matrices.any(axis=0).T)
    width = int(np.abs(rows - columns).max(initial=0))
    if width >= _BANDED * size and size < _SPARSE:
        return np.linalg.solve(np.tensordot(factors, matrices, 1), loads)

    nonzeros = factors @ matrices[:, rows, columns]  # (systems, entries)
    if width < _BANDED * size:  # as in a leg without branches; the systems form one band matrix
        diagonals = np.zeros((2 * width + 1, len(factors), size), dtype=nonzeros.dtype)
        diagonals[width + rows - columns, :, columns] = nonzeros.T
        band = diagonals.reshape(len(diagonals), -1)
        stacked = loads.reshape(band.shape[1], -1)
        solved = scipy.linalg.solve_banded((width, width), band, stacked, check_finite=False)
        return solved.reshape(loads.shape)

    starts = np.searchsorted(columns, np.arange(size + 1))  # of the compressed-column format
    systems = (scipy.sparse.csc_array((entries, rows, starts)) for entries in nonzeros)
    pairs = zip(systems, loads, strict=True)
    return np.stack([scipy.sparse.linalg.splu(matrix).solve(load) for matrix, load in pairs])


def leg_meshes(
    system: MooringSystem, state: MooringState, spans: Spans
) -> list[tuple[Mesh, Coordinates]]:
    """Return mesh and coordinates of each leg of one design, given its static solution.

    A leg is a set of lines that connect points join. `spans` holds the catenaries of all lines.
    Cables have a bending stiffness, and get a finer mesh near clamps and touchdown points.
    """

    def nodes_at(fractions: np.ndarray) -> list[_LineNodes]:
        positions, tensions = spans.profile(fractions)
        return list(map(_LineNodes, fractions, positions, tensions, strict=True))

    is_cable = system.cables
    nodes = nodes_at(np.array([_catenary_fractions(touchdown) for touchdown in spans.touchdown]))
    if is_cable.any():
        graded = nodes_at(_graded_fractions(system, spans))
        for line in np.flatnonzero(is_cable):
            nodes[line] = graded[line]

    legs = []
    for lines, points in system.legs:
        mesh = _catenary_mesh(system, state, spans, lines, points, nodes)
        mesh, coordinates = _with_joints(system, state, spans, mesh)
        if is_cable[lines].any():  # bending takes a cable off its catenary
            mesh = _equilibrium(system, state, mesh, coordinates)
        legs.append((mesh, coordinates))
    return legs


def node_properties(system: MooringSystem, mesh: Mesh) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the coefficients of Morison's equation, lumped at the nodes of a mesh.

    The three results are the mass with added mass [kg], the force per acceleration of the water
    [kg], and ½ ρ Cd A [kg/m]. Each is (3, nodes): two directions across the line, then along it.

    Source: Morison et al. (1950); Hall and Goupee (2015).
    """
    dynamics = system.dynamics
    assert dynamics is not None

    def lumped(normal: np.ndarray, axial: np.ndarray, of_points: np.ndarray) -> np.ndarray:
        """Return nodal values from values per length of the lines, and those of connect points."""
        on_lines = np.array([normal, axial])[:, mesh.line] * mesh.node_length
        on_points = of_points[mesh.points].T * np.ones((2, 1))  # a single value serves for both
        return np.concatenate([on_lines, on_points], axis=1)[[0, 0, 1]]  # normal, normal, axial

    diameter = system.diameter
    water = system.density * np.pi / 4 * diameter**2  # displaced mass per length
    added = lumped(
        water * dynamics.added_mass, water * dynamics.axial_added_mass, system.point_added_mass
    )
    mass = lumped(system.mass_per_length, system.mass_per_length, system.point_mass)
    displaced = lumped(water, water, system.density * system.point_volume)
    drag_area = lumped(
        diameter * dynamics.drag, np.pi * diameter * dynamics.axial_drag, system.point_drag
    )
    return mass + added, displaced + added, system.density / 2 * drag_area


def _axes(along: np.ndarray, across: np.ndarray) -> np.ndarray:
    """Return orthonormal axes (3, count, 3): normal to both vectors, nearest `across`, `along`."""
    along = along / np.linalg.norm(along, axis=-1, keepdims=True)
    parallel = np.abs((across * along).sum(axis=-1, keepdims=True)) > 0.99
    normal = (skew(np.where(parallel, [0.0, 0.0, 1.0], across)) @ along[..., None])[..., 0]
    normal /= np.linalg.norm(normal, axis=-1, keepdims=True)
    return np.stack([normal, (skew(along) @ normal[..., None])[..., 0], along])


# --- nodes and coordinates ------------------------------------------------------------------------


def _catenary_fractions(touchdown: np.ndarray) -> np.ndarray:
    """Return the nodes (ELEMENTS + 1,) of a line without bending, as fractions of its length.

    `touchdown` (2,) bounds the part on the seabed. A catenary is most curved where it leaves the
    seabed, and the node there cannot lift. Long elements beside that node would therefore lower the
    frequency of the mode in which the line stretches, which can lie near that of the tower.
    """
    start, stop = touchdown.round(9)  # rounding errors must not make an empty element
    contacts = np.array([fraction for fraction in (start, stop) if 0 < fraction < 1])

    # The density of elements peaks at the touchdown points. It is integrated on a fine grid.
    fractions = np.union1d(np.linspace(0, 1, 1001), contacts)
    middles = (fractions[1:] + fractions[:-1]) / 2
    distance = np.hypot(middles - contacts[:, None], _TOUCHDOWN_WIDTH)
    density = 1 + (_TOUCHDOWN_REACH / distance).sum(axis=0)
    density[(middles > start) & (middles < stop)] *= _SEABED_DENSITY
    elements_before = np.r_[0, np.cumsum(density * np.diff(fractions))]
    elements_before *= ELEMENTS / elements_before[-1]

    # Stretch the numbering, so that a node falls on each touchdown point.
    at_contacts = np.interp(contacts, fractions, elements_before)
    nearest = np.clip(np.rint(at_contacts), 1, ELEMENTS - 1)
    numbers = np.interp(
        np.arange(ELEMENTS + 1), np.r_[0, nearest, ELEMENTS], np.r_[0, at_contacts, ELEMENTS]
    )
    return np.interp(numbers, elements_before, fractions)


def _graded_fractions(system: MooringSystem, spans: Spans) -> np.ndarray:
    """Return the nodes (lines, nodes) of cables, as fractions of the length.

    They resolve the boundary layers of length √(EI / T) at clamps and touchdown points. At a
    distance d from one, the density of nodes gains weight / √(d² + width²).
    """
    assert system.dynamics is not None
    touchdown = spans.touchdown
    length = system.length[:, None]

    # Each line has four possible layers: at both ends, and at both touchdown points.
    centre = np.concatenate([np.tile([0.0, 1.0], (len(length), 1)), touchdown], axis=1)
    # A connect point outside a free body carries no moment, so a clamp on it does not count.
    clamped = system.dynamics.clamp.any(axis=-1) & ~np.isin(system.ends, system.points["single"])
    exists = np.concatenate([clamped, (touchdown > 0) & (touchdown < 1)], axis=1)
    weight = (exists * [2, 2, 1, 1])[..., None]  # a clamp counts twice as much as a touchdown
    _, tension = spans.profile(centre)
    tension = tension + MIN_TENSION * np.abs(spans.lines.weight)[:, None] * length
    layer = np.sqrt(system.dynamics.bending_stiffness[:, None] / tension) / length
    width = (layer * [0.25, 0.25, 1, 1])[..., None] + 1e-5  # narrower at the two clamps

    # The nodes divide the integral of the density evenly. It is inverted on a fine grid.
    fine = (1 - np.cos(np.linspace(0, np.pi, 2001))) / 2
    distance = fine - centre[..., None]
    integrals = _EVEN * fine + (weight * np.arcsinh(distance / width)).sum(axis=1)
    return np.array(
        [
            np.interp(np.linspace(integral[0], integral[-1], CABLE_ELEMENTS + 1), integral, fine)
            for integral in integrals
        ]
    )


def _seabed_gap(
    system: MooringSystem,
    spans: Spans,
    line: np.ndarray,
    fraction: np.ndarray,
    position: np.ndarray,
) -> tuple[np.ndarray, np.ndarray]:
    """Return the seabed's normal (nodes, 3) under nodes, and their height along it [m].

    Each node has the index of its `line`, a `fraction` of that line's length, and a `position`.
    """
    # The seabed under a line is straight between the depths at its ends.
    rise = np.diff(spans.floor)[:, 0] if system.bathymetry else 0.0
    horizontal_span, _ = spans.span
    slope = rise / (horizontal_span + 1e-9)
    along, up = spans.basis[..., 0], spans.basis[..., 1]
    normal = ((up - slope[:, None] * along) / np.hypot(1, slope)[:, None])[line]
    end_a = spans.ends[line, 0]
    height_of_a = end_a[:, 2] - np.maximum(spans.floor[line, 0], -1e30)  # finite without a seabed
    gap = ((position - end_a) * normal).sum(axis=1) + height_of_a * normal[:, 2]

    # The catenary decides which nodes rest, so that rounding of the gap does not.
    start, stop = spans.touchdown[line].T
    resting = (stop > start) & (fraction > start - 1e-9) & (fraction < stop + 1e-9)
    return normal, np.where(resting, 0.0, np.maximum(gap, 1e-12))


def _catenary_mesh(
    system: MooringSystem,
    state: MooringState,
    spans: Spans,
    lines: np.ndarray,
    points: np.ndarray,
    nodes: list[_LineNodes],
) -> Mesh:
    """Return the mesh of a leg on its catenaries, without joints.

    `lines` and `points` index the leg's lines and connect points; `nodes` covers all lines.
    """
    assert system.dynamics is not None
    fraction = np.concatenate([nodes[k].fraction for k in lines])
    position = np.concatenate([nodes[k].position for k in lines])
    tension = np.concatenate([nodes[k].tension for k in lines])
    line = np.repeat(lines, [len(nodes[k].fraction) for k in lines])
    normal, gap = _seabed_gap(system, spans, line, fraction, position)

    first = np.flatnonzero(np.diff(line) == 0)  # the first node of each element
    line_weight = np.abs(system.weight_per_length) * system.length
    element_tension = (tension[first] + tension[first + 1]) / 2
    connectors = state.point_position[points]
    mesh = Mesh(
        lines=lines,
        points=points,
        line=line,
        arc=fraction * system.length[line],
        position=np.concatenate([position, connectors]),
        # The connect points take the plane of the first line.
        across=spans.basis[np.r_[line, np.full(len(points), lines[0])], :, 2],
        axis=point_axes(system, state.point_position)[points],
        tension=np.maximum(element_tension, MIN_TENSION * line_weight[line[first]]),
        # A strain curve lengthens the catenary. Its EA / L is referred to the original length.
        axial=(spans.stiffness * system.length / spans.length)[line[first]],
        seabed=np.concatenate([normal, np.tile([0.0, 0, 1], (len(points), 1))]),
        gap=np.r_[gap, connectors[:, 2] + system.depth_at(connectors)],
        contact=np.zeros(0),
        bending=system.dynamics.bending_stiffness[line],
        clamp_node=np.zeros(0, dtype=int),
        clamp_joint=np.zeros(0, dtype=int),
        clamp=np.zeros((0, 3)),
        joint_stiffness=np.zeros((0, 3, 3)),
    )

    # The contact area needs the length of line per node, which only the mesh gives.
    point_area = np.full(len(points), (_SEAT * system.length_scale) ** 2)
    area = np.r_[system.diameter[line] * mesh.node_length, point_area]
    return replace(mesh, contact=_SEABED_STIFFNESS * area)


def _coordinates(
    system: MooringSystem, position: np.ndarray, mesh: Mesh, axes: np.ndarray, joints: np.ndarray
) -> Coordinates:
    """Return the coordinates of a leg, in which the nodes at one point or body move together.

    `position` (points, 3) is that of all points [m], the columns of `axes` are the directions of
    the coordinates, and `joints` are the sorted indices of the points that also rotate.
    """
    node_count = len(mesh.position)
    # The end nodes of the lines and the nodes of the connect points, which come last, are tied to
    # points of the mooring system. The inner nodes move independently.
    tied_node = np.r_[mesh.ends.ravel(), len(mesh.line) : node_count]
    tied_point = np.r_[system.ends[mesh.lines].ravel(), mesh.points]
    owner = system.owner[tied_point]  # the point whose coordinates move each tied node
    inner = np.setdiff1d(np.arange(node_count), tied_node)

    # Each triple of coordinates is (point, whether it is a rotation).
    # Those of connect points are free, and those of anchors and fairleads are held.
    triples = [(point, False) for point in np.unique(owner)] + [(point, True) for point in joints]
    free = [(point, rotates) for point, rotates in triples if point in mesh.points]
    held = [(point, rotates) for point, rotates in triples if point not in mesh.points]

    # Unit motions of the mesh, as (nodes + joints, 3, triples, 3); those of inner nodes are first.
    motions = np.zeros((node_count + len(joints), 3, len(inner) + len(triples), 3))
    motions[inner, :, np.arange(len(inner))] = axes
    for column, (point, rotates) in enumerate(free + held, start=len(inner)):
        follows = owner == point
        if rotates:
            # A rotation θ moves the tied nodes by θ × arm, and turns the joint itself.
            arm = position[tied_point[follows]] - position[point]
            motions[tied_node[follows], :, column] = -skew(arm) @ axes
            motions[node_count + np.searchsorted(joints, point), :, column] = axes
        else:
            motions[tied_node[follows], :, column] = axes
    return Coordinates(
        motions=motions.reshape(len(motions), 3, -1),
        axes=axes,
        inner=3 * len(inner),
        free=3 * (len(inner) + len(free)),
        prescribed=held,
    )


def _with_joints(
    system: MooringSystem, state: MooringState, spans: Spans, mesh: Mesh
) -> tuple[Mesh, Coordinates]:
    """Return the mesh with its joints, and the coordinates that tie its nodes together.

    A joint is a point that has rotations as well as translations.
    """
    assert system.dynamics is not None
    position = state.point_position
    owner = system.owner  # the point whose coordinates move a point

    # Free bodies and points that clamp a cable have rotations. `points` begins with the ends a and
    # b of each line, in the order of the rows of `clamp`, so `clamped` indexes both. A row is the
    # tangent that an end is held to, or zero for a pinned end.
    points = np.r_[system.ends[mesh.lines].ravel(), mesh.points]
    clamp = system.dynamics.clamp[mesh.lines].reshape(-1, 3)
    clamped = np.flatnonzero(clamp.any(axis=1))
    body_points = points[system.point_body[points] > 0]
    joints = np.unique(owner[np.r_[points[clamped], body_points]])
    coordinates = _coordinates(system, position, mesh, spans.basis[mesh.lines[0]], joints)
    if not len(joints):
        return mesh, coordinates

    stiffness = _geometric_joint_stiffness(system, spans, position)

    clamp_node = mesh.ends.ravel()[clamped]
    tangent = mesh.node_axes[2, clamp_node]
    mesh = replace(
        mesh,
        clamp_node=clamp_node,
        clamp_joint=np.searchsorted(joints, owner[points[clamped]]),
        clamp=_clamp_tangents(system, state, points[clamped], clamp[clamped], tangent),
        joint_stiffness=stiffness[joints],
    )
    return mesh, coordinates


def _geometric_joint_stiffness(
    system: MooringSystem, spans: Spans, position: np.ndarray
) -> np.ndarray:
    """Return the rotational stiffness (points, 3, 3) [N m] that mean forces give to the points.

    The force F on a point is its own load, such as weight, plus the pull of the lines that end
    there. It adds -skew(F) skew(r) to the owner: the point that carries it at the arm r.
    """
    force = np.array(point_loads(system, position))
    np.add.at(force, system.ends, spans.force)
    owner = system.owner
    arm = position - position[owner]
    stiffness = np.zeros((len(position), 3, 3))
    np.add.at(stiffness, owner, -skew(force) @ skew(arm))
    return stiffness


def _clamp_tangents(
    system: MooringSystem,
    state: MooringState,
    point: np.ndarray,
    clamp: np.ndarray,
    tangent: np.ndarray,
) -> np.ndarray:
    """Return the directions (clamps, 3) that clamps hold in a static state.

    Each direction at zero offset, `clamp`, rotates with the floater or free body of its `point`. A
    single connect point carries no moment, so it aligns with the `tangent` of the line.
    """
    rotations = point_rotations(system, state.point_position)
    vessel = system.points["vessel"]
    angles = state.offset.reshape(-1, 6)[system.point_floater[vessel], 3:]
    rotations[vessel] = system.vessel_axes @ attitude(angles)
    for k in np.flatnonzero(np.isin(point, system.points["single"])):
        aligning, _ = scipy.spatial.transform.Rotation.align_vectors(tangent[k], clamp[k])
        rotations[point[k]] = aligning.as_matrix()
    return (rotations[point] @ clamp[..., None])[..., 0]


# --- the mean shape of cables ---------------------------------------------------------------------


def _equilibrium(
    system: MooringSystem, state: MooringState, start: Mesh, coordinates: Coordinates
) -> Mesh:
    """Return the static shape of a cable with bending, by Newton's method from its catenary.

    The tensions are separate unknowns, because those computed from the strain are far off after a
    step in which stiff elements rotate. Without convergence, the result is the `start`, marked as
    not converged.
    """
    motions = coordinates.motions[..., : coordinates.free]
    nodes, elements = len(start.position), len(start.first)
    weight = system.weight_per_length[start.line] * start.node_length
    on_points = point_loads(system, state.point_position)[start.points]
    on_nodes = np.r_[np.outer(weight, [0, 0, -1]), on_points]
    load = np.tensordot(on_nodes, motions[:nodes], 2)  # on the coordinates, by virtual work
    rest_length = _rest_lengths(system, start)
    min_tension = MIN_TENSION * np.abs(weight).sum() / len(start.lines)

    mesh = start
    total_step = np.zeros(coordinates.free)
    for _ in range(_MAX_STEPS):
        # The mesh is a set of springs. The first are two across and one along each element.
        deformation = mesh.deformation(motions)  # (springs, coordinates)
        stretch = mesh.stretched - rest_length
        spring_force = _spring_forces(mesh, stretch, deformation, total_step)

        drag, drag_gradient = _current_drag(
            system, mesh, motions, sideways=deformation[: 2 * elements]
        )
        stiffness = weighted_product(deformation, mesh.springs, deformation) - drag_gradient
        residual = load + drag - spring_force @ deformation
        one_system = np.ones((1, 1))  # of a single matrix, with the factor 1
        step = solve_combined(one_system, stiffness[None], residual[None, :, None])[0, :, 0]

        # The step is shortened so that no element rotates too far for the linearisation.
        change = (deformation[: 3 * elements] @ step).reshape(3, elements)
        transverse, axial = change[:2], change[2]
        share = _MAX_TURN / max(np.abs(transverse / mesh.stretched).max(), _MAX_TURN)
        full_step_tension = mesh.axial / mesh.unstretched * (stretch + axial)
        tension = mesh.tension + share * (full_step_tension - mesh.tension)
        displacement = motions @ (share * step)
        total_step = total_step + share * step

        was_resting = mesh.gap <= 0
        mesh = _displaced_mesh(mesh, displacement, np.maximum(tension, min_tension))
        step_is_small = np.abs(displacement[:nodes]).max() < _SHAPE_RTOL * rest_length.sum()
        if step_is_small and np.array_equal(was_resting, mesh.gap <= 0):
            return mesh
    return replace(start, converged=False)


def _spring_forces(
    mesh: Mesh, stretch: np.ndarray, deformation: np.ndarray, total_step: np.ndarray
) -> np.ndarray:
    """Return the forces (springs,) in the `springs` of a mesh whose elements have a `stretch` [m].

    The mesh does not store the rotations of its joints. They follow from the `total_step` of its
    coordinates, by the last rows of the Jacobian `deformation` (springs, coordinates).
    """
    transverse = np.zeros(2 * len(stretch))  # the geometric stiffness carries no force
    seabed = mesh.gap[mesh.gap <= 0]
    deflections = [transverse, stretch, mesh.curvature.ravel(), seabed]
    joint_rows = slice(sum(map(len, deflections)), None)
    joint_rotation = deformation[joint_rows] @ total_step
    return mesh.springs * np.concatenate([*deflections, joint_rotation])


def _displaced_mesh(mesh: Mesh, displacement: np.ndarray, tension: np.ndarray) -> Mesh:
    """Return a mesh after a displacement (nodes + joints, 3) [m, rad], with a new tension [N]."""
    node_count = len(mesh.position)
    translation, joint_rotation = displacement[:node_count], displacement[node_count:]
    clamp_rotation = rotation(joint_rotation[mesh.clamp_joint])
    return replace(
        mesh,
        position=mesh.position + translation,
        gap=mesh.gap + (mesh.seabed * translation).sum(axis=1),
        tension=tension,
        clamp=(clamp_rotation @ mesh.clamp[..., None])[..., 0],
    )


def _rest_lengths(system: MooringSystem, mesh: Mesh) -> np.ndarray:
    """Return the lengths (elements,) [m] at which the elements' axial springs have no tension.

    A strain curve is replaced by its tangent, whose strain at zero tension adds to the length.
    """
    lengths = np.array(mesh.unstretched)
    for line, curve in enumerate(system.strain_curves):
        on_line = mesh.element_line == line
        if curve is not None and on_line.any():
            tension = mesh.tension[on_line]
            unloaded_strain, _ = curve.tangent(tension[0], tension[-1])
            lengths[on_line] *= 1 + unloaded_strain
    return lengths


def _current_drag(
    system: MooringSystem, mesh: Mesh, motions: np.ndarray, sideways: np.ndarray
) -> tuple[np.ndarray | float, np.ndarray | float]:
    """Return the drag of the current on the coordinates of a mesh, and its Jacobian matrix.

    Per unit of each coordinate, `motions` (nodes + joints, 3, coordinates) is the motion of the
    mesh. `sideways` (2 × elements, coordinates) is how far one end of each element moves relative
    to the other: along the first transverse axis for all elements, and then along the second.
    """
    if system.flow is None:
        return 0.0, 0.0
    assert system.dynamics is not None
    first, line = mesh.first, mesh.element_line  # the first node and the line of each element
    half_rho_area = 0.5 * system.density * system.diameter[line] * mesh.unstretched
    normal = half_rho_area * system.dynamics.drag[line]
    axial = half_rho_area * np.pi * system.dynamics.axial_drag[line]
    middle_z = (mesh.position[first, 2] + mesh.position[first + 1, 2]) / 2
    middle_motion = (motions[first] + motions[first + 1]) / 2
    velocity = current_velocity(system.flow, middle_z)
    transverse_axes, tangent = mesh.element_axes[:2], mesh.element_axes[2]
    drag = cylinder_drag(velocity, tangent, normal, axial)

    # The drag changes as an element tilts by the angle sideways / length; by forward differences.
    angle = 1e-6
    tilted = tangent + angle * transverse_axes
    drag_per_angle = (cylinder_drag(velocity, tilted, normal, axial) - drag) / angle
    # Virtual work turns these forces (2, elements, 3) into loads (2 × elements, coordinates).
    load_per_angle = (drag_per_angle[:, :, None] @ middle_motion).reshape(len(sideways), -1)
    jacobian = weighted_product(load_per_angle, np.tile(1 / mesh.stretched, 2), sideways)
    return np.tensordot(drag, middle_motion, 2), jacobian
