"""An elastic hull as a value, and its reduction to modes about the mean axes.

The six platform motions are those of the mean axes: the rigid motion that is nearest to the
displacement of the hull, weighted by its mass and added mass. Everything that is known of the rigid
hull therefore remains valid for them, and the modes add the deformation. A load of which only the
resultant is known does no work on a mode. It is thus distributed as mass and added mass are.

Source: Meirovitch and Tuzcu (2004), for mean axes; Craig and Kurdila (2006), chapter 17, for free
modes with attachment modes.

Theory: docs/theory/floater.md#mean-axes-and-modes
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike
from scipy.linalg import eigh

from fowtio_model.catalogue import MEMBER_LOADS
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics.dofs import PLATFORM, Dofs
from fowtio_model.dynamics.rigid_body import RigidBody, joined
from fowtio_model.hull.frame import Beam, BeamFrame, Fields, rigid_motion, work
from fowtio_model.hull.strips import hydrostatic_elements, wave_elements
from fowtio_model.hydro.coefficients import HydroCoefficients, infinite_added_mass
from fowtio_model.hydro.strip.members import Members
from fowtio_model.mooring.system import MooringSystem, mooring_state
from fowtio_model.reuse import cached_property, read_only

DEFAULT_MODES = 15  # resolves the first six modes of a semisubmersible within 1 %
FEWEST_MODES = 6  # the static deflections under the tower base
COMPONENTS = tuple(MEMBER_LOADS)
_LEVERS = np.repeat([[1.0], [2.0]], 3, axis=0)  # m; torsion does not displace the axis of a beam
_DEPENDENT = 1e-9  # of the strain energy of a shape, below which the others already span it


class AttachedMass(NamedTuple):
    """A body that is fixed to the section of the frame nearest to an anchor (3,) [m]."""

    anchor: np.ndarray
    body: RigidBody


class PotentialBody(NamedTuple):
    """The coefficients, about the origin, of one of several bodies; and its anchor (3,) [m]."""

    anchor: np.ndarray
    hydro: HydroCoefficients


class SectionLoad(NamedTuple):
    """One of the `COMPONENTS`, by its index, at the node nearest to a fraction of a beam."""

    name: str
    beam: str
    length_fraction: float
    component: int

    @property
    def unit(self) -> str:
        """That of a force or of a moment."""
        return "N m" if self.component > 2 else "N"


@dataclass(frozen=True, eq=False, kw_only=True)
class ElasticHull:
    """The structure of a hull, and the places where its masses and the water act on it.

    The rigid hull already has the resultants of all these loads.

    Attributes
    ----------
    masses : tuple of AttachedMass
        Beside that of the beams.
    members : Members
        Those in the potential flow give an estimate of its distribution, unless there are `bodies`.
    modes : int
        Largest number of modes; six of them are the static deflections under the tower base.
    outputs : tuple of SectionLoad
        Those that are standard channels.
    tower : tuple of Beam
        Those of the frame that belong to the tower, from the top down; usually none.
    """

    frame: BeamFrame
    masses: tuple[AttachedMass, ...] = ()
    members: Members = field(default_factory=Members)
    bodies: tuple[PotentialBody, ...] = ()
    modes: int = DEFAULT_MODES
    outputs: tuple[SectionLoad, ...] = ()
    tower: tuple[Beam, ...] = ()

    __repr__ = brief_repr

    @property
    def is_estimated(self) -> bool:
        """Whether members give the distribution of the loads of one potential-flow body."""
        return not self.bodies and any(member.potential for member in self.members.segments)

    @property
    def body(self) -> RigidBody:
        """The beams and the `masses` as one."""
        return joined([*self.frame.mesh.masses, *(mass.body for mass in self.masses)])

    @cached_property
    def _last_modes(self) -> dict[tuple[HydroCoefficients, MooringSystem | None], HullModes]:
        """Cache of `modes_in`, with one entry. It lives only as long as this hull."""
        return {}

    def modes_in(self, hydro: HydroCoefficients, mooring: MooringSystem | None) -> HullModes:
        """Return the modes in some water and moorings; those of the last call are kept."""
        key = hydro, mooring  # both compare by identity
        modes = self._last_modes.get(key)
        if modes is None:
            modes = read_only(HullModes(self, hydro, mooring))
            self._last_modes.clear()
            self._last_modes[key] = modes
        return modes


def end_load(beam: Beam, end: int, component: int) -> SectionLoad:
    """Return a load at the start (0) or the end (1), named as by SubDyn's OutAll: M7J1FKze."""
    return SectionLoad(f"M{beam.name}J{end + 1}{COMPONENTS[component]}", beam.name, end, component)


def end_loads(frame: BeamFrame) -> tuple[SectionLoad, ...]:
    """Return all loads at both ends of every beam, and the axial force of every cable."""
    loads: list[SectionLoad] = []
    for beam in frame.beams:
        is_elastic = np.isfinite(beam.sections[0].rigidity).all()
        is_cable = beam.sections[0].pretension is not None
        if is_elastic:
            components = [COMPONENTS.index("FKze")] if is_cable else range(len(COMPONENTS))
            loads += [end_load(beam, end, component) for end in (0, 1) for component in components]
    return tuple(loads)


@dataclass(frozen=True, eq=False)
class Deformations:
    """A `Body` with six platform motions and some fields, less their `rigid` parts (6, fields)."""

    dofs: Dofs
    fields: Fields
    rigid: np.ndarray

    def motion(self, points: ArrayLike, anchors: ArrayLike | None = None) -> np.ndarray:
        """Return translation and rotation (points, 6, 6 + fields) of points; see `Fields.at`."""
        of_axes = rigid_motion(np.reshape(points, (-1, 3)))
        return np.dstack([of_axes, self.fields.at(points, anchors) - of_axes @ self.rigid])

    def displacement(self, points: ArrayLike) -> np.ndarray:
        """Return the translation (points, 3, 6 + fields) of points (points, 3)."""
        return self.motion(points)[:, :3]

    @property
    def base(self) -> np.ndarray:
        """Motion (6, fields) of the tower base, as a rigid motion about the origin."""
        return -self.rigid


class HullModes:
    """The modes of an elastic hull in its water and on its moorings.

    Attributes
    ----------
    dofs : tuple of str
        "hull1" and so on; each has a largest displacement of 1 m, or rotation of 0.5 rad.
    body : Deformations
        The displacement of the hull in the platform motions and the modes.
    stiffness, damping : (modes, modes) array
        Modal matrices of the structure alone.
    points, anchors, mass : (points, 3), (points, 3), (points, 6, 6) array
        All masses and added masses, each about its point.
    weight : (points,) array
        Weight of these masses [N], zero for added mass.
    in_waves, in_still_water : InertiaElements or None
        See `fowtio_model.hull.strips`.
    lines : MooringSystem or None
        The moorings, with each of their `fairleads` (fairleads, 3) on a floater of its own.

    Raises
    ------
    ValueError
        A member is not connected to the tower base.
    """

    def __init__(self, hull: ElasticHull, hydro: HydroCoefficients, mooring: MooringSystem | None):
        """Place the masses and the strips on the frame, and reduce it to its modes.

        The modes are deformations relative to the mean axes, the mass-weighted best fit of a rigid
        motion to the hull. Each mass is fixed to the section of the frame nearest to its anchor.
        """
        self.hull = hull
        self.hydro = hydro
        self.mooring = mooring
        mesh = hull.frame.mesh

        nodes = self._strip_boundaries()
        self.in_waves = wave_elements(hull.members, hydro, nodes, estimate=hull.is_estimated)
        self.in_still_water = hydrostatic_elements(
            hull.members, hydro, nodes, estimate=hull.is_estimated
        )
        self.lines, self.fairleads = _with_separate_fairleads(mooring)
        self._collect_masses()
        self._mean_axes = self._weights_of_mean_axes()

        # The damping ratios belong to the frame in air, without the (weightless) added masses.
        dry_mass = self.mass * (self.weight > 0)[:, None, None]
        damping = mesh.damping(mesh.mass_matrix(self.points, self.anchors, dry_mass))

        # The shapes are the lowest free modes, and the static deflections under the tower's loads.
        mean_axes_motion = self._rigid_part(mesh.unit)  # (6, dofs of the frame)
        shapes = _mode_shapes(
            self._deformation_mass(mean_axes_motion), mesh.stiffness, mean_axes_motion, hull.modes
        )
        self.dofs = tuple(f"hull{k + 1}" for k in range(shapes.shape[1]))

        self.shapes = self._normalised(shapes, mean_axes_motion)
        self.stiffness = self.shapes.T @ mesh.stiffness @ self.shapes
        self.damping = self.shapes.T @ damping @ self.shapes
        self.body = self.with_influence(loads=())

    def _normalised(self, shapes: np.ndarray, mean_axes_motion: np.ndarray) -> np.ndarray:
        """Scale mode shapes (dofs, modes) so that the largest displacement of a mass is +1 in each.

        Displacements are relative to the mean axes, which move by `mean_axes_motion` (6, dofs).
        """
        fields = self.hull.frame.mesh.influence(shapes, loads=())
        unscaled = Deformations(dofs=(), fields=fields, rigid=mean_axes_motion @ shapes)
        motion = unscaled.motion(self.points, self.anchors)[..., 6:]  # without the platform motions
        # A rotation counts as a displacement at a lever, because torsion displaces no beam axis.
        displacement = (_LEVERS * motion).reshape(-1, shapes.shape[1])
        largest_rows = np.abs(displacement).argmax(axis=0)  # one for each mode
        return shapes / displacement[largest_rows].diagonal()

    def _strip_boundaries(self) -> np.ndarray:
        """Return the points (points, 3) [m] at which the strips of the wetted members must end.

        These are the joints, and the sections whose loads are output. Each strip thus loads only
        one side of such a section.
        """
        frame = self.hull.frame
        output_nodes = []
        for element, load_index in self._at_ends(self.hull.outputs):
            end = load_index // 6  # an element has six loads at its start, then six at its end
            output_nodes.append(frame.mesh.ends[element, end])
        return np.vstack([frame.joints, frame.mesh.nodes[output_nodes]])

    def _deformation_mass(self, rigid: np.ndarray) -> np.ndarray:
        """Return the mass matrix (dofs, dofs) of the frame's motion relative to the mean axes.

        It is (U - N R)ᵀ M (U - N R). The masses M move by U per DOF of the frame and by N per rigid
        motion, and the mean axes move by R = `rigid` (6, dofs).
        """
        mesh = self.hull.frame.mesh
        with_axes = rigid_motion(self.points)
        momentum = self.mass @ with_axes
        # `work_of` gives Uᵀ M N, and `work` below gives Nᵀ M N.
        coupling = mesh.unit.work_of(self.points, self.anchors, momentum) @ rigid
        mass = mesh.mass_matrix(self.points, self.anchors, self.mass) - coupling - coupling.T
        mass += rigid.T @ work(with_axes, momentum) @ rigid
        return mass

    def _collect_masses(self) -> None:
        """Gather all masses and added masses in `points`, `anchors`, `mass` and `weight`.

        Each mass matrix (6, 6) refers to its point, and is fixed to the section of the frame that
        is nearest to its anchor.
        """
        beam_masses = (AttachedMass(body.centre, body) for body in self.hull.frame.mesh.masses)
        anchors, bodies = zip(*beam_masses, *self.hull.masses, strict=True)
        mass = np.zeros((len(bodies), 6, 6))
        mass[:, :3, :3] = np.multiply.outer([body.mass for body in bodies], np.eye(3))
        mass[:, 3:, 3:] = [body.inertia for body in bodies]

        # Each group is (points, anchors, mass matrices). The added mass of a potential-flow body
        # refers to the origin.
        groups: list[tuple] = [([body.centre for body in bodies], anchors, mass)]
        if strips := self.in_waves:
            groups.append((strips.position, strips.position, _translational(strips.added_mass)))
        for anchor, body in self.hull.bodies:
            groups.append(([np.zeros(3)], [anchor], [infinite_added_mass(body)]))
        self.points, self.anchors, self.mass = map(np.concatenate, zip(*groups, strict=True))

        # The added masses come last and weigh nothing.
        self.weight = self.hydro.gravity * np.pad(mass[:, 0, 0], (0, len(self.mass) - len(mass)))

    def _weights_of_mean_axes(self) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
        """Return points and anchors (points, 3), and the weights (points, 6, 6) of the mean axes.

        The mean axes follow the rigid motion x = Σ Wᵀ u that best fits the motions u of the points,
        each of which is fixed to the frame at its anchor. With their masses M and rigid motions N,
        the weights are W = M N (Σ Nᵀ M N)⁻¹.

        The nonlinear moorings are solved for the motion of these axes, so the axes must follow the
        fairleads of stiff tendons. Each fairlead therefore counts as a mass K / ω₀², with the
        stiffness K of its lines and the hull's frequency scale ω₀.
        """
        points, anchors, weights = self.points, self.anchors, self.mass
        if self.lines is not None:
            count = len(self.fairleads)
            stiffness = mooring_state(self.lines, np.zeros(6 * count)).stiffness
            by_fairlead = np.einsum("fifj->fij", stiffness.reshape(count, 6, count, 6))
            translational_stiffness = by_fairlead[:, :3, :3]
            fairlead_mass = _translational(translational_stiffness) / self.hydro.frequency_scale**2
            weights = np.vstack([weights, fairlead_mass])
            points, anchors = (np.vstack([p, self.fairleads]) for p in (points, anchors))
        momentum = weights @ rigid_motion(points)
        rigid_mass = work(momentum, rigid_motion(points))
        return points, anchors, momentum @ np.linalg.inv(rigid_mass)

    def _rigid_part(self, fields: Fields) -> np.ndarray:
        """Return the motion (6, fields) of the mean axes in some fields."""
        points, anchors, weights = self._mean_axes
        return fields.work_of(points, anchors, weights).T

    def _at_ends(self, loads: Sequence[SectionLoad]) -> list[tuple[int, int]]:
        """Locate section loads in the finite elements, as pairs of an element and an index.

        Each load is taken at the nearest node of its beam. The index is 0 to 5 for the components
        at the start of the element, and 6 to 11 for those at its end.
        """
        frame = self.hull.frame
        element_counts = {beam.name: len(beam.sections) for beam in frame.beams}
        at_ends = []
        for load in loads:
            node = round(load.length_fraction * element_counts[load.beam])
            element = frame.mesh.first[load.beam] + node
            if node == element_counts[load.beam]:  # no element starts at the last node
                at_ends.append((element - 1, 6 + load.component))
            else:
                at_ends.append((element, load.component))
        return at_ends

    def with_influence(self, loads: Sequence[SectionLoad]) -> Deformations:
        """Return the modes, then the influence fields of loads at joints or among the outputs."""
        fields = self.hull.frame.mesh.influence(self.shapes, self._at_ends(loads))
        dofs = (*PLATFORM.dofs, *self.dofs, *(load.name for load in loads))
        return Deformations(dofs, fields, self._rigid_part(fields))


def _translational(matrices: np.ndarray) -> np.ndarray:
    return np.pad(matrices, [(0, 0), (0, 3), (0, 3)])


def _with_separate_fairleads(
    mooring: MooringSystem | None,
) -> tuple[MooringSystem | None, np.ndarray]:
    """Return a copy of the moorings in which each fairlead moves as a separate floater.

    Its solution has the force and the stiffness at every fairlead, instead of their resultant. The
    second result is the positions (fairleads, 3) [m]. Without fairleads, the copy is None.
    """
    if mooring is None or not len(mooring.points["vessel"]):
        return None, np.zeros((0, 3))
    fairleads = mooring.points["vessel"]
    is_fairlead = np.isin(np.arange(len(mooring.position)), fairleads)
    # Counting the fairleads gives fairlead k the floater k. Other points only need a valid index.
    separate = replace(
        mooring,
        point_floater=is_fairlead.cumsum().clip(1) - 1,
        floater_origin=mooring.floater_origin.repeat(len(fairleads), axis=0),
        floater_heading=np.zeros(len(fairleads)),
    )
    return separate, mooring.position[fairleads]


def _mode_shapes(
    mass: np.ndarray, stiffness: np.ndarray, rigid: np.ndarray, count: int
) -> np.ndarray:
    """Return at most `count` orthogonal shapes (dofs, modes), in ascending order of frequency.

    They span the lowest modes of the free hull, and its static deflections under the six loads of
    the tower base. The flexibility that the tower meets is therefore exact. `mass` and `stiffness`
    are the matrices M and K of the frame. `rigid` (6, dofs) is the motion per DOF of the mean axes,
    the best fit of a rigid motion to the deformed hull.
    """
    # M φ = K φ / ω² allows a singular mass, and gives the lowest modes last, with φᵀ K φ = 1.
    _, free_modes = eigh(mass, stiffness)
    lowest = free_modes[:, ::-1][:, : max(count - 6, 0)]  # six places are left for the deflections

    # Inertia balances a load on the tower base. The deflections are normalised as the modes are.
    static = np.linalg.solve(stiffness, rigid.T)
    energy = np.einsum("ij,ji->i", rigid, static)
    basis = np.hstack([lowest, static / np.sqrt(np.where(energy > 0, energy, np.inf))])

    # Without its dependent shapes, the basis is made orthogonal in stiffness and then in mass.
    energy, directions = eigh(basis.T @ stiffness @ basis)
    independent = energy > _DEPENDENT
    basis = basis @ directions[:, independent] / np.sqrt(energy[independent])
    _, combinations = eigh(basis.T @ mass @ basis)
    return basis @ combinations[:, ::-1]
