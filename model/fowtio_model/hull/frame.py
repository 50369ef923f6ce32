"""A frame of Timoshenko beams, cables and rigid links, clamped at the tower base.

A field is a displacement of the whole frame. Mode shapes are fields, and so is the influence field
of a section load: by Betti's theorem, the work of any loads on it is the section load that they
cause (Müller-Breslau's principle). It jumps at its section, so it is exact in statics however the
loads are distributed and however long the elements are.

Theory: docs/theory/floater.md#frame
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Literal

import numpy as np
import scipy
from numpy.typing import ArrayLike
from scipy.linalg import block_diag, eigh

from fowtio_model.beam import SHEAR_STRAIN, bending_shapes
from fowtio_model.conventions import point_motion
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.rigid_body import RigidBody
from fowtio_model.hull.sections import BeamSection
from fowtio_model.reuse import cached_property, read_only

_NODES, _WEIGHTS = np.polynomial.legendre.leggauss(4)  # exact for the mass of cubic shapes
_ALONG = (_NODES + 1) / 2
_AT_NODE = 0.002  # of the length of an element; the joints of two input files differ by rounding
_NO_STIFFNESS = 1e-13  # of the diagonal of the stiffness matrix; the rest is rounding
# For bending along x and y: the nodal values of `bending_shapes` among the twelve, and the sign of
# the rotation, which is about y and -x.
_PLANES = ([0, 4, 6, 10], 1.0), ([1, 3, 7, 9], -1.0)


@dataclass(frozen=True, eq=False)
class Beam:
    """A straight beam, cable or rigid link between two joints.

    Attributes
    ----------
    joints : (int, int)
        Indices of start and end.
    axes : (3, 3) array
        The local x, y and z as rows; z runs from start to end.
    sections : tuple of BeamSection
        One for each of its elements, which are equally long.
    ends : tuple of BeamSection
        At the joints, if it tapers.
    member : str
        Name of the hull's member to which it belongs, if that is known.
    """

    name: str
    joints: tuple[int, int]
    axes: np.ndarray
    sections: tuple[BeamSection, ...]
    ends: tuple[BeamSection, ...] = ()
    member: str = ""


@dataclass(frozen=True, eq=False)
class Hinge:
    """A joint at which the beams turn relative to each other, as SubDyn defines it.

    Attributes
    ----------
    joint : int
        Its index.
    kind : str
        A pin frees the rotation about the `axis`, and a ball joint all three. In a universal joint
        the beams share only the rotation about their own z axes.
    axis : (3,) array
    stiffness : float
        Spring constant on each free rotation between every two members [N m/rad].
    """

    joint: int
    kind: Literal["universal", "pin", "ball"]
    axis: np.ndarray
    stiffness: float = 0.0


def beam_axes(direction: np.ndarray) -> np.ndarray:
    """Return SubDyn's axes as rows (3, 3): z is along a direction (3,), and x is horizontal."""
    z = direction / np.linalg.norm(direction)
    level = np.hypot(*z[:2])
    x = np.array([z[1], -z[0], 0.0]) / level if level > 1e-7 else np.array([1.0, 0.0, 0.0])
    return np.array([x, np.cross(z, x), z])


@dataclass(frozen=True, eq=False, kw_only=True)
class BeamFrame:
    """The structure of a hull.

    Attributes
    ----------
    joints : (joints, 3) array
        Positions of the joints [m].
    base : tuple of int
        The joints that move with the tower base.
    damping : tuple of float
        Damping ratios of the clamped modes in air; the last one applies to all higher modes.
    """

    joints: np.ndarray
    beams: tuple[Beam, ...]
    base: tuple[int, ...]
    damping: tuple[float, ...] = (0.01,)
    hinges: tuple[Hinge, ...] = ()

    __repr__ = brief_repr

    @cached_property
    def mesh(self) -> FrameMesh:
        """The finite elements; ValueError if a member can move freely against the tower base."""
        return FrameMesh(self)


@dataclass(frozen=True, eq=False)
class Fields:
    """Displacement fields, as motions (elements, 12, fields) of the element ends in local axes.

    The `nodal` motions are those of the nodes; those `inside` the element differ by any jump.
    """

    mesh: FrameMesh
    nodal: np.ndarray
    inside: np.ndarray

    def at(self, points: ArrayLike, anchors: ArrayLike | None = None) -> np.ndarray:
        """Interpolate the displacement fields of the beam frame to `points` (points, 3) [m].

        A point need not lie on a beam. A rigid arm joins it to the cross section that is nearest to
        its entry in `anchors` (points, 3), by default to the point itself. The result
        (points, 6, fields) has three translations and three rotations in global axes.
        """
        points = np.reshape(points, (-1, 3))
        anchors = points if anchors is None else np.reshape(anchors, (-1, 3))
        element, at_node, shape_functions = self.mesh.sampling(points, anchors)

        # A field may have a gap between the end of an element and its node (`FrameMesh.influence`).
        # A cross section at a node follows the node, and any other follows the element's own ends.
        end_motion = self.inside[element]  # a copy, (points, 12, fields)
        follows_node = at_node == 1
        end_motion[follows_node] = self.nodal[element[follows_node]]
        return shape_functions @ end_motion

    def work_of(self, points: np.ndarray, anchors: np.ndarray, loads: np.ndarray) -> np.ndarray:
        """Return the work (fields, loads) of loads (points, 6, loads), via their nodal loads."""
        element, at_node, shapes = self.mesh.sampling(points, anchors)
        on_ends = np.zeros((2, *self.nodal.shape[:2], loads.shape[2]))
        np.add.at(on_ends, (at_node, element), shapes.mT @ loads)
        return work(self.inside, on_ends[0]) + work(self.nodal, on_ends[1])

    @property
    def work_of_pretension(self) -> np.ndarray:
        """The work (fields,) of the cables, which pull their ends together."""
        pretension = np.array([section.pretension or 0.0 for section in self.mesh.sections])
        start, end = self.inside[:, 2], self.inside[:, 8]
        return pretension @ (start - end)


def work(motion: np.ndarray, loads: np.ndarray) -> np.ndarray:
    """Return the work (fields, loads) of loads on the motion of their points.

    `motion` is (points, components, fields), and `loads` is (points, components, loads).
    """
    return np.tensordot(motion, loads, ((0, 1), (0, 1)))


def rigid_motion(points: ArrayLike) -> np.ndarray:
    """Return translation and rotation (..., 6, 6) of points (..., 3) per motion of the origin."""
    translation = point_motion(points)
    return np.concatenate([translation, np.zeros_like(translation) + np.eye(6)[3:]], axis=-2)


class FrameMesh:
    """The finite elements of a frame, with the degrees of freedom that no rigid link constrains.

    Attributes
    ----------
    nodes : (nodes, 3) array
        The joints, followed by the nodes within the beams [m].
    ends : (elements, 2) int array
    first : dict of str to int
        Index of the first element of each beam.
    unit : Fields
        The displacement per unit of each degree of freedom.
    stiffness : (dofs, dofs) array
    """

    def __init__(self, frame: BeamFrame):
        """Divide the beams into elements, and assemble their stiffness matrix."""
        self.frame = frame
        self.nodes, self.ends, self.first = _divide_beams(frame)
        self._samplings: dict[bytes, tuple[np.ndarray, np.ndarray, np.ndarray]] = {}

        self.sections = [section for beam in frame.beams for section in beam.sections]
        self.rigidity = np.array([section.rigidity for section in self.sections])
        lateral, axial, about_x, about_y = slice(2), 2, 3, 4  # columns of the rigidity
        self.rigid = np.isinf(self.rigidity[:, axial])
        self.cable = np.array([section.pretension is not None for section in self.sections])
        axes = [beam.axes for beam in frame.beams for _ in beam.sections]
        self.to_local = np.kron(np.eye(2), axes)  # (elements, 6, 6), from global axes
        self.chord = np.diff(self.nodes[self.ends], axis=1)[:, 0]
        self.length = np.linalg.norm(self.chord, axis=1)
        self.rigidity[self.rigid] = 1.0  # a rigid link is never strained, so any value serves

        # Timoshenko's shear parameter Φ = 12 EI / (G A_s L²), for deflections along x and y.
        shear_rigidity = np.where(self.cable[:, None], np.inf, self.rigidity[:, lateral])
        bending_rigidity = self.rigidity[:, [about_y, about_x]]
        self.shear = 12 * bending_rigidity / shear_rigidity / self.length[:, None] ** 2

        # Rigid links remove DOFs, and hinges add some. Those without any stiffness are dropped.
        end_motion = self._constrained_motions()
        springs = np.zeros((end_motion.shape[2],) * 2)
        for hinge in frame.hinges:
            end_motion, spring = self._released(end_motion, hinge)
            springs = block_diag(springs, spring)
        # `end_motion` and `end_loads` (elements, 12, dofs) give K = Σ Tᵀ k T over the elements.
        self.end_loads = self._element_stiffness() @ end_motion
        self.stiffness = work(end_motion, self.end_loads) + springs
        if frame.hinges or self.cable.any():
            basis = self._resisted_motions(end_motion)
            end_motion, self.end_loads = end_motion @ basis, self.end_loads @ basis
            self.stiffness = basis.T @ self.stiffness @ basis
        self.unit = Fields(self, end_motion, end_motion)

    def _groups(self, links: np.ndarray) -> np.ndarray:
        """Label the nodes (nodes,) that some elements join, counting the tower base as a link."""
        base = self.frame.base
        pairs = np.vstack([self.ends[links], [(base[0], joint) for joint in base]])
        graph = scipy.sparse.coo_array((np.ones(len(pairs)), pairs.T), shape=[len(self.nodes)] * 2)
        return scipy.sparse.csgraph.connected_components(graph, directed=False)[1]

    def _constrained_motions(self) -> np.ndarray:
        """Return the motion (elements, 12, dofs) of the element ends, in their axes, per unit DOF.

        Nodes that rigid links join form a group, with the six DOFs of its first node. The group of
        the tower base is clamped. Raises ValueError if the frame is not held, or is wholly rigid.
        """
        if not self.frame.base:
            raise ValueError("it has no interface joint")
        base = self.frame.base[0]
        # `_groups` gives equal labels to the nodes that the chosen elements connect.
        component = self._groups(np.arange(len(self.ends)))
        loose = [b.name for b in self.frame.beams if component[b.joints[0]] != component[base]]
        if loose:
            raise ValueError(f"no beam joins member {', '.join(loose)} to the tower base")
        group = self._groups(self.rigid)
        if (group[self.ends] == group[base]).all():
            raise ValueError("rigid links hold all of its members")

        _, first_nodes = np.unique(group, return_index=True)
        leader = first_nodes[group]  # the node that each node follows
        free_groups = np.setdiff1d(group[self.ends], group[base])
        follows = group[self.ends][..., None] == free_groups
        from_leader = (self.nodes - self.nodes[leader])[self.ends]  # (elements, 2, 3)
        motion = self.to_local[:, None] @ rigid_motion(from_leader)
        # e: element, n: its end, i: component of the motion, g: free group, j: its DOF
        return np.einsum("eng,enij->enigj", follows, motion).reshape(len(self.ends), 12, -1)

    def _released(self, end_motion: np.ndarray, hinge: Hinge) -> tuple[np.ndarray, np.ndarray]:
        """Add the free rotations of a hinge to the DOFs of the frame.

        Of the beams that meet there, the first rotates with the node, and each further one relative
        to the first. Returns `end_motion` (elements, 12, dofs), the motion of the element ends per
        DOF, with the new DOFs appended; and the stiffness matrix of the hinge's springs on these.
        """
        meeting = self.ends == hinge.joint  # (elements, 2): whether start and end are at the hinge
        if hinge.joint in self.frame.base or meeting[self.rigid].any():
            raise ValueError("a joint that turns lies at the interface or on a rigid link")
        beams = np.argwhere(meeting & ~self.cable[:, None])  # pairs of element and end
        if len(beams) < 2:
            return end_motion, np.zeros((0, 0))

        rotations_at = slice(3, 6), slice(9, 12)  # start and end
        (first, first_end), *others = beams
        for element, end in others:
            axes = _free_axes(hinge, self.to_local[element, :3, :3])
            if hinge.kind == "universal":
                # The beam twists as the first one does. Its bending rotations are copied too, but
                # are then released.
                end_motion[element, rotations_at[end]] = end_motion[first, rotations_at[first_end]]
            released = np.zeros((*end_motion.shape[:2], axes.shape[1]))
            released[element, rotations_at[end]] = axes
            end_motion = np.dstack([end_motion, released])

        # Springs k between all pairs of n members act as springs n k to their mean rotation.
        # As in SubDyn, cables count among the members, but their free ends follow that mean.
        # The matrix subtracts the mean; it omits the first beam, whose relative rotation is zero.
        about_mean = np.kron(np.eye(len(others)) - 1 / len(beams), np.eye(axes.shape[1]))
        return end_motion, meeting.sum() * hinge.stiffness * about_mean

    def _resisted_motions(self, end_motion: np.ndarray) -> np.ndarray:
        """Return a basis (dofs, shapes) of the motions that have a stiffness.

        It omits idle rotations, such as the spin of a strut between two ball joints, which would
        make the stiffness matrix singular. `end_motion` (elements, 12, dofs) is the motion of the
        element ends per DOF.

        Raises
        ------
        ValueError
            A motion without stiffness displaces a member.
        """
        # With a unit diagonal, one threshold finds the null space for translations and rotations.
        diagonal = np.abs(self.stiffness.diagonal())
        scale = np.where(diagonal > 0, diagonal, 1.0) ** -0.5
        energy, motions = eigh(scale[:, None] * self.stiffness * scale)
        motions *= scale[:, None]
        idle = energy < _NO_STIFFNESS
        if idle.any():  # they are harmless only if they translate no end of an element
            ends = np.abs(end_motion @ motions[:, idle]).reshape(len(end_motion), 2, 6, -1)
            translation = ends[:, :, :3]  # (elements, ends, 3, idle motions)
            negligible = _AT_NODE * ends.max(axis=(0, 1, 2))
            displaced = (translation > negligible).any(axis=(1, 2, 3))
            loose = [name for name, element in self.first.items() if displaced[element]]
            if loose:
                raise ValueError(f"no stiffness resists a motion of member {', '.join(loose)}")
        return motions[:, ~idle]

    def shapes(self, element: np.ndarray, xi: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the shape functions of Timoshenko elements (...) at fractions xi of their length.

        Returns
        -------
        motion : (..., 6, 12) array
            Translation and rotation in the element's axes, per unit of the twelve end motions.
        strain : (..., 6, 12) array
            Shear along x and y, axial strain, curvature about x and y, and rate of twist.
        """
        length = self.length[element][..., None]
        motion, strain = np.zeros((2, *xi.shape, 6, 12))
        for axial in (2, 5):  # stretching and torsion are linear between both ends
            motion[..., axial, axial::6] = np.stack([1 - xi, xi], axis=-1)
            strain[..., axial, axial::6] = [-1.0, 1.0] / length

        # In each plane of bending, the four columns are deflection and rotation at the start and at
        # the end.
        for along, (columns, sign) in enumerate(_PLANES):
            about = 4 - along  # a deflection along x bends about y, and one along y about x
            phi = self.shear[element, along][..., None]  # Φ = 12 EI / (G A_s L²)
            deflection, rotation, curvature = bending_shapes(xi, length[..., 0], phi[..., 0])
            shear_strain = phi / (1 + phi) * SHEAR_STRAIN * length ** np.array([-1, 0, -1, 0])
            # The slope is a rotation about y in the first plane, but about -x in the second.
            signs = np.array([1.0, sign, 1.0, sign])
            motion[..., along, columns] = signs * deflection
            motion[..., about, columns] = sign * signs * rotation
            strain[..., along, columns] = signs * shear_strain
            strain[..., about, columns] = sign * signs * curvature

        # A cable stays straight, so all its translations have the axial shape functions.
        cable = self.cable[element]
        for shape in (motion, strain):
            axial_shapes = shape[cable][:, 2:3, 2::6]
            shape[cable] = np.kron(axial_shapes, np.diag([1, 1, 1, 0, 0, 0]))
        return motion, strain

    @property
    def gauss_points(self) -> tuple[np.ndarray, np.ndarray]:
        """Element and fraction (elements, points) of the quadrature points."""
        element, xi = np.meshgrid(np.arange(len(self.ends)), _ALONG, indexing="ij")
        return element, xi

    def _element_stiffness(self) -> np.ndarray:
        """Return the stiffness matrices (elements, 12, 12) in the axes of the elements."""
        strain = self.shapes(*self.gauss_points)[1]
        rigidity = self.rigidity * (self.length * ~self.rigid)[:, None]
        return np.tensordot(strain.mT @ (rigidity[:, None, :, None] * strain), _WEIGHTS / 2, (1, 0))

    def points(self, element: np.ndarray, xi: np.ndarray) -> np.ndarray:
        """Return the points (..., 3) at fractions (...) of elements."""
        return self.nodes[self.ends[element, 0]] + xi[..., None] * self.chord[element]

    def sampling(
        self, points: np.ndarray, anchors: np.ndarray
    ) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        """Return how points (points, 3) move with the finite elements; the result is cached.

        Each point is rigidly attached to the cross section that is nearest to its entry in
        `anchors` (points, 3), which is usually the point itself.

        Returns
        -------
        element : (points,) int array
            The element of each section.
        at_node : (points,) int array
            1 if the section is at an end of that element, else 0.
        shapes : (points, 6, 12) array
            Global translation and rotation of the points per end motion of their elements.
        """
        key = points.tobytes() + anchors.tobytes()
        if key in self._samplings:
            return self._samplings[key]

        element, xi = self._nearest_sections(anchors)  # xi is the fraction of the element's length
        at_node = np.abs(xi - 0.5) > 0.5 - _AT_NODE

        # A point moves with its section, plus the section's rotation times its arm.
        arm = points - self.points(element, xi)
        section_to_point = rigid_motion(arm) @ self.to_local[element].mT
        section_motion, _ = self.shapes(element, xi)
        shapes = section_to_point @ section_motion
        self._samplings[key] = read_only((element, at_node.astype(int), shapes))
        return self._samplings[key]

    def _nearest_sections(self, points: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the element nearest to each point (points, 3), and the fraction of its length."""
        # Project every point on the axis of every element; xi is (points, elements).
        from_start = points[:, None] - self.nodes[self.ends[:, 0]]
        xi = (np.vecdot(from_start, self.chord) / self.length**2).clip(0.0, 1.0)

        # A cable carries only points on its axis; any other is measured from the nearer end.
        cable_tolerance = _AT_NODE * self.length * self.cable  # zero for beams
        off_axis = np.linalg.norm(from_start - xi[..., None] * self.chord, axis=2) > cable_tolerance
        xi = np.where(self.cable & off_axis, xi.round(), xi)

        # Adding the tolerance prefers a beam to a cable where both end in the same node.
        distance = np.linalg.norm(from_start - xi[..., None] * self.chord, axis=2)
        element = (distance + cable_tolerance).argmin(axis=1)
        return element, xi[np.arange(len(points)), element]

    @cached_property
    def masses(self) -> list[RigidBody]:
        """The mass of the elements, concentrated in the `gauss_points`."""
        bodies = []
        for element, centres in enumerate(self.points(*self.gauss_points)):
            per_length = self.sections[element].inertia  # mass, then the three rotary inertias
            axes = self.to_local[element, :3, :3]
            for length, centre in zip(self.length[element] * _WEIGHTS / 2, centres, strict=True):
                inertia = length * axes.T * per_length[1:] @ axes
                bodies.append(
                    RigidBody(mass=length * per_length[0], centre=centre, inertia=inertia)
                )
        return bodies

    def mass_matrix(self, points: np.ndarray, anchors: np.ndarray, mass: np.ndarray) -> np.ndarray:
        """Return the mass matrix (dofs, dofs) of masses (points, 6, 6) about their points."""
        element, _, shapes = self.sampling(points, anchors)
        of_elements = np.zeros((len(self.ends), 12, 12))
        np.add.at(of_elements, element, shapes.mT @ mass @ shapes)
        return work(self.unit.nodal, of_elements @ self.unit.nodal)

    def damping(self, mass: np.ndarray) -> np.ndarray:
        """Return the modal damping K Φ diag(2 ζ / ω) Φᵀ K (dofs, dofs) for a mass matrix."""
        squared_times, shapes = eigh(mass, self.stiffness)  # 1 / ω², and unit modal stiffness
        ratios = np.take(self.frame.damping, np.arange(len(mass)), mode="clip")[::-1]
        loads = self.stiffness @ shapes
        return loads * 2 * ratios * np.sqrt(np.abs(squared_times)) @ loads.T

    def influence(self, shapes: np.ndarray, loads: Sequence[tuple[int, int]]) -> Fields:
        """Return the displacement fields of `shapes` (dofs, count), then those of section `loads`.

        The field of a section load is its influence field: the work of any external loads on it
        equals the section load that they cause.

        Each of the `loads` is a pair of an element and an index among its twelve end loads, six at
        the start and six at the end. The sign is that of the load which the side towards the end of
        the beam exerts on the side towards its start, so that tension is positive.
        """
        element, index = np.reshape(loads, (-1, 2)).astype(int).T
        at_start = index < 6
        sign = np.where(at_start, -1.0, 1.0)
        # Müller-Breslau: the section is opened by one unit, and the nodes find their equilibrium.
        # By reciprocity, the opening loads each DOF as much as that DOF loads the section.
        relaxed = np.linalg.solve(self.stiffness, sign * self.end_loads[element, index].T)
        end_nodes_per_dof = self.unit.nodal  # (elements, 12, dofs)
        nodal = end_nodes_per_dof @ np.hstack([shapes, relaxed])
        inside = nodal.copy()  # the element ends, which differ from their nodes by the opening
        load_fields = shapes.shape[1] + np.arange(len(sign))
        inside[element, index, load_fields] -= sign
        return Fields(self, nodal, inside)


def _free_axes(hinge: Hinge, to_local: np.ndarray) -> np.ndarray:
    """Return the unit axes (3, rotations) about which a hinge lets an element rotate.

    They are in the axes of the element, to which `to_local` (3, 3) converts global vectors.
    """
    if hinge.kind == "pin":
        return to_local @ hinge.axis[:, None] / np.linalg.norm(hinge.axis)
    if hinge.kind == "universal":
        return np.eye(3, 2)  # the element's bending axes x and y
    return to_local  # a ball joint frees all three global axes


def _divide_beams(frame: BeamFrame) -> tuple[np.ndarray, np.ndarray, dict[str, int]]:
    """Divide each beam into elements of equal length, one for each of its sections.

    Returns the nodes (nodes, 3) [m] with the joints first, the indices (elements, 2) of the nodes
    of each element, and the index of the first element of each beam by its name.
    """
    nodes = list(frame.joints)
    ends: list[tuple[int, int]] = []
    first_element = {}
    for beam in frame.beams:
        start, end = beam.joints
        inner_nodes = np.linspace(nodes[start], nodes[end], len(beam.sections) + 1)[1:-1]
        inner_indices = range(len(nodes), len(nodes) + len(inner_nodes))
        first_element[beam.name] = len(ends)
        ends += pairwise([start, *inner_indices, end])
        nodes += list(inner_nodes)
    return np.array(nodes), np.array(ends), first_element
