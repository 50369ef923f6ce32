"""A frame of Timoshenko beams, cables and rigid links, clamped at the tower base.

A field is a displacement of the whole frame. Mode shapes are fields, and so is the influence field
of a section load: by Betti's theorem, the work of any loads on it is the section load that they
cause (Müller-Breslau's principle). It jumps at its section, so it is exact in statics however the
loads are distributed and however long the elements are.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Literal

import numpy as np
from numpy.typing import ArrayLike, NDArray
from scipy.linalg import block_diag, eigh
from scipy.sparse import coo_array
from scipy.sparse.csgraph import connected_components

from model.beam import SHEAR_STRAIN, bending_shapes
from model.conventions import point_motion
from model.describe import brief_repr
from model.dynamics.rigid_body import RigidBody
from model.hull.sections import BeamSection
from model.reuse import cached_property, read_only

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
    """

    name: str
    joints: tuple[int, int]
    axes: NDArray
    sections: tuple[BeamSection, ...]
    ends: tuple[BeamSection, ...] = ()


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
        Of a spring on each free rotation between every two members [N m/rad].
    """

    joint: int
    kind: Literal["universal", "pin", "ball"]
    axis: NDArray
    stiffness: float = 0.0


def beam_axes(direction: NDArray) -> NDArray:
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
    joints : (j, 3) array
        [m]
    base : tuple of int
        The joints that move with the tower base.
    damping : tuple of float
        Damping ratios of the clamped modes in air; the last one applies to all higher modes.
    """

    joints: NDArray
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
    """r fields, by the motions (e, 12, r) of both ends of each element in its own axes.

    The `nodal` motions are those of the nodes; those `inside` the element differ by any jump.
    """

    mesh: FrameMesh
    nodal: NDArray
    inside: NDArray

    def at(self, points: ArrayLike, anchors: ArrayLike | None = None) -> NDArray:
        """Return translation and rotation (p, 6, r) of points (p, 3).

        A point is fixed to the section that is nearest to it, or to its anchor (p, 3).
        """
        anchors = np.reshape(points if anchors is None else anchors, (-1, 3))
        element, at_node, shapes = self.mesh.sampling(np.reshape(points, (-1, 3)), anchors)
        return shapes @ np.stack([self.inside, self.nodal])[at_node, element]

    def work_of(self, points: NDArray, anchors: NDArray, loads: NDArray) -> NDArray:
        """Return the work (r, s) of loads (p, 6, s) at points, without evaluating the fields."""
        element, at_node, shapes = self.mesh.sampling(points, anchors)
        on_ends = np.zeros((2, *self.nodal.shape[:2], loads.shape[2]))
        np.add.at(on_ends, (at_node, element), shapes.mT @ loads)
        return work(self.inside, on_ends[0]) + work(self.nodal, on_ends[1])

    @property
    def work_of_pretension(self) -> NDArray:
        """The work (r,) of the cables, which pull their ends together."""
        pretension = np.array([section.pretension or 0.0 for section in self.mesh.sections])
        start, end = self.inside[:, 2], self.inside[:, 8]
        return pretension @ (start - end)


def work(motion: NDArray, loads: NDArray) -> NDArray:
    """Return the work (r, s) of loads (p, c, s) on the motions (p, c, r) of their points."""
    return np.tensordot(motion, loads, ((0, 1), (0, 1)))


def rigid_motion(points: ArrayLike) -> NDArray:
    """Return translation and rotation (..., 6, 6) of points (..., 3) per motion of the origin."""
    translation = point_motion(points)
    return np.concatenate([translation, np.zeros_like(translation) + np.eye(6)[3:]], axis=-2)


class FrameMesh:
    """The e elements of a frame, with d degrees of freedom that no rigid link constrains.

    Attributes
    ----------
    nodes : (n, 3) array
        The joints, followed by the nodes within the beams [m].
    ends : (e, 2) int array
    first : dict of str to int
        Index of the first element of each beam.
    unit : Fields
        Of the d degrees of freedom.
    stiffness : (d, d) array
    """

    def __init__(self, frame: BeamFrame):
        nodes = list(frame.joints)
        ends: list[tuple[int, int]] = []
        self.first = {}
        for beam in frame.beams:
            start, end = beam.joints
            inner = np.linspace(nodes[start], nodes[end], len(beam.sections) + 1)[1:-1]
            self.first[beam.name] = len(ends)
            ends += pairwise([start, *range(len(nodes), len(nodes) + len(inner)), end])
            nodes += list(inner)
        self.frame = frame
        self._samplings: dict[bytes, tuple[NDArray, NDArray, NDArray]] = {}
        self.nodes = np.array(nodes)
        self.ends = np.array(ends)
        self.sections = [section for beam in frame.beams for section in beam.sections]
        self.rigidity = np.array([section.rigidity for section in self.sections])
        self.rigid = np.isinf(self.rigidity[:, 2])
        self.cable = np.array([section.pretension is not None for section in self.sections])
        axes = [beam.axes for beam in frame.beams for _ in beam.sections]
        self.turn = np.kron(np.eye(2), axes)
        self.chord = np.diff(self.nodes[self.ends], axis=1)[:, 0]
        self.length = np.linalg.norm(self.chord, axis=1)
        self.rigidity[self.rigid] = 1.0  # a rigid link is never strained, so any value serves
        against_shear = np.where(self.cable[:, None], np.inf, self.rigidity[:, :2])
        self.shear = 12 * self.rigidity[:, [4, 3]] / against_shear / self.length[:, None] ** 2

        values = self._constrained_motions()
        springs = np.zeros((values.shape[2],) * 2)
        for hinge in frame.hinges:
            values, spring = self._released(values, hinge)
            springs = block_diag(springs, spring)
        self.end_loads = self._element_stiffness() @ values
        self.stiffness = work(values, self.end_loads) + springs
        if frame.hinges or self.cable.any():
            basis = self._resisted_motions(values)
            values, self.end_loads = values @ basis, self.end_loads @ basis
            self.stiffness = basis.T @ self.stiffness @ basis
        self.unit = Fields(self, values, values)

    def _groups(self, links: NDArray) -> NDArray:
        """Label the nodes (n,) that some elements join, counting the tower base as a link."""
        base = self.frame.base
        pairs = np.vstack([self.ends[links], [(base[0], joint) for joint in base]])
        graph = coo_array((np.ones(len(pairs)), pairs.T), shape=[len(self.nodes)] * 2)
        return connected_components(graph, directed=False)[1]

    def _constrained_motions(self) -> NDArray:
        """Return the ends (e, 12, d) per unit motion of the first node of each rigid group."""
        if not self.frame.base:
            raise ValueError("it has no interface joint")
        base = self.frame.base[0]
        part = self._groups(np.arange(len(self.ends)))
        if loose := [b.name for b in self.frame.beams if part[b.joints[0]] != part[base]]:
            raise ValueError(f"no beam joins member {', '.join(loose)} to the tower base")
        group = self._groups(self.rigid)
        if (group[self.ends] == group[base]).all():
            raise ValueError("rigid links hold all of its members")
        leader = np.unique(group, return_index=True)[1][group]
        free = np.setdiff1d(group[self.ends], group[base])
        follows = group[self.ends][..., None] == free
        motion = self.turn[:, None] @ rigid_motion((self.nodes - self.nodes[leader])[self.ends])
        return np.einsum("eng,enij->enigj", follows, motion).reshape(len(self.ends), 12, -1)

    def _released(self, values: NDArray, hinge: Hinge) -> tuple[NDArray, NDArray]:
        """Append the h rotations of a hinge to the ends (e, 12, d); also return its spring (h, h).

        The first beam turns with the node, and each further one relative to the first.
        """
        meeting = self.ends == hinge.joint
        if hinge.joint in self.frame.base or meeting[self.rigid].any():
            raise ValueError("a joint that turns lies at the interface or on a rigid link")
        beams = np.argwhere(meeting & ~self.cable[:, None])
        if len(beams) < 2:
            return values, np.zeros((0, 0))
        first, *others = (np.s_[element, 6 * end + 3 : 6 * end + 6] for element, end in beams)
        for rotation in others:
            axes = self.turn[rotation[0], :3, :3]  # those of a ball joint, in the element's axes
            if hinge.kind == "pin":
                axes = axes @ hinge.axis[:, None] / np.linalg.norm(hinge.axis)
            elif hinge.kind == "universal":
                axes = np.eye(3, 2)
                values[rotation] = values[first]
            released = np.zeros((*values.shape[:2], axes.shape[1]))
            released[rotation] = axes
            values = np.dstack([values, released])
        # Springs k between all pairs of n members act as springs n k to their mean rotation.
        about_mean = np.kron(np.eye(len(others)) - 1 / len(beams), np.eye(axes.shape[1]))
        return values, meeting.sum() * hinge.stiffness * about_mean

    def _resisted_motions(self, values: NDArray) -> NDArray:
        """Return a basis (d, k) without the idle rotations, such as that of a strut between balls.

        Raises
        ------
        ValueError
            A motion without stiffness displaces a member.
        """
        diagonal = np.abs(self.stiffness.diagonal())
        scale = np.where(diagonal > 0, diagonal, 1.0) ** -0.5
        energy, motions = eigh(scale[:, None] * self.stiffness * scale)
        motions *= scale[:, None]
        idle = energy < _NO_STIFFNESS
        if idle.any():
            ends = np.abs(values @ motions[:, idle]).reshape(len(values), 2, 6, -1)
            displaced = (ends[:, :, :3] > _AT_NODE * ends.max(axis=(0, 1, 2))).any(axis=(1, 2, 3))
            if loose := [name for name, element in self.first.items() if displaced[element]]:
                raise ValueError(f"no stiffness resists a motion of member {', '.join(loose)}")
        return motions[:, ~idle]

    def shapes(self, element: NDArray, xi: NDArray) -> tuple[NDArray, NDArray]:
        """Return motion and strain (..., 6, 12) at fractions xi of elements, per end motion."""
        length = self.length[element][..., None]
        motion, strain = np.zeros((2, *xi.shape, 6, 12))
        for axial in (2, 5):  # stretching and torsion
            motion[..., axial, axial::6] = np.stack([1 - xi, xi], axis=-1)
            strain[..., axial, axial::6] = [-1.0, 1.0] / length
        for plane, (columns, sign) in enumerate(_PLANES):
            shear = self.shear[element, plane][..., None]
            deflection, rotation, curvature = bending_shapes(xi, length[..., 0], shear[..., 0])
            signs = np.array([1.0, sign, 1.0, sign])
            slip = shear / (1 + shear) * SHEAR_STRAIN * length ** np.array([-1, 0, -1, 0])
            motion[..., plane, columns] = signs * deflection
            motion[..., 4 - plane, columns] = sign * signs * rotation
            strain[..., plane, columns] = signs * slip
            strain[..., 4 - plane, columns] = sign * signs * curvature
        cable = self.cable[element]
        for shape in (motion, strain):  # a cable stays straight: it moves sideways as it does along
            shape[cable] = np.kron(shape[cable][:, 2:3, 2::6], np.diag([1, 1, 1, 0, 0, 0]))
        return motion, strain

    @property
    def gauss_points(self) -> tuple[NDArray, NDArray]:
        """Element and fraction (e, g) of the points that integrate along the elements."""
        element, xi = np.meshgrid(np.arange(len(self.ends)), _ALONG, indexing="ij")
        return element, xi

    def _element_stiffness(self) -> NDArray:
        """Return the stiffness matrices (e, 12, 12) in the axes of the elements."""
        strain = self.shapes(*self.gauss_points)[1]
        rigidity = self.rigidity * (self.length * ~self.rigid)[:, None]
        return np.tensordot(strain.mT @ (rigidity[:, None, :, None] * strain), _WEIGHTS / 2, (1, 0))

    def points(self, element: NDArray, xi: NDArray) -> NDArray:
        """Return the points (..., 3) at fractions (...) of elements."""
        return self.nodes[self.ends[element, 0]] + xi[..., None] * self.chord[element]

    def sampling(self, points: NDArray, anchors: NDArray) -> tuple[NDArray, NDArray, NDArray]:
        """Return the element (p,) nearest to anchors (p, 3), and 1 at one of its nodes, else 0.

        The third array is the global motion (p, 6, 12) of the points per motion of its ends.
        """
        key = points.tobytes() + anchors.tobytes()
        if key not in self._samplings:
            offset = anchors[:, None] - self.nodes[self.ends[:, 0]]
            xi = (np.vecdot(offset, self.chord) / self.length**2).clip(0.0, 1.0)
            # A cable carries only what lies on it, and leaves its ends to any beam there.
            reach = _AT_NODE * self.length * self.cable
            beside = np.linalg.norm(offset - xi[..., None] * self.chord, axis=2) > reach
            xi = np.where(self.cable & beside, xi.round(), xi)
            distance = np.linalg.norm(offset - xi[..., None] * self.chord, axis=2)
            element = (distance + reach).argmin(axis=1)
            xi = xi[np.arange(len(points)), element]
            from_axis = rigid_motion(points - self.points(element, xi)) @ self.turn[element].mT
            shapes = from_axis @ self.shapes(element, xi)[0]
            at_node = np.abs(xi - 0.5) > 0.5 - _AT_NODE
            self._samplings[key] = read_only((element, at_node.astype(int), shapes))
        return self._samplings[key]

    @cached_property
    def masses(self) -> list[RigidBody]:
        """The mass of the elements, concentrated in the `gauss_points`."""
        points = self.points(*self.gauss_points)
        return [
            RigidBody(
                mass=share * section.inertia[0],
                centre=point,
                inertia=share * turn[:3, :3].T * section.inertia[1:] @ turn[:3, :3],
            )
            for section, turn, length, own in zip(
                self.sections, self.turn, self.length, points, strict=True
            )
            for share, point in zip(length * _WEIGHTS / 2, own, strict=True)
        ]

    def mass_matrix(self, points: NDArray, anchors: NDArray, mass: NDArray) -> NDArray:
        """Return the mass matrix (d, d) of masses (p, 6, 6) about their points."""
        element, _, shapes = self.sampling(points, anchors)
        of_elements = np.zeros((len(self.ends), 12, 12))
        np.add.at(of_elements, element, shapes.mT @ mass @ shapes)
        return work(self.unit.nodal, of_elements @ self.unit.nodal)

    def damping(self, mass: NDArray) -> NDArray:
        """Return the modal damping (d, d) of the frame with a mass matrix (d, d)."""
        squared_times, shapes = eigh(mass, self.stiffness)  # 1 / ω², and unit modal stiffness
        ratios = np.take(self.frame.damping, np.arange(len(mass)), mode="clip")[::-1]
        loads = self.stiffness @ shapes
        return loads * 2 * ratios * np.sqrt(np.abs(squared_times)) @ loads.T

    def influence(self, shapes: NDArray, loads: Sequence[tuple[int, int]]) -> Fields:
        """Return the fields of shapes (d, k), followed by the influence fields of section loads.

        A section load is given by its element, and by its index among the twelve loads on the
        ends. It is the load of the part towards the end on that towards the start, so that tension
        is positive.
        """
        element, index = np.reshape(loads, (-1, 2)).astype(int).T
        sign = np.where(index < 6, -1.0, 1.0)
        relaxed = np.linalg.solve(self.stiffness, sign * self.end_loads[element, index].T)
        nodal = self.unit.nodal @ np.hstack([shapes, relaxed])
        inside = nodal.copy()
        inside[element, index, shapes.shape[1] + np.arange(len(sign))] -= sign
        return Fields(self, nodal, inside)
