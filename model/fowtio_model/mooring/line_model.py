"""Dynamics of the legs of a mooring system, each reduced to a few shapes.

The response of a leg with drag is close to a combination of few shapes: those that its fairleads
impose statically, and the responses to moving ends at some frequencies and speeds. All matrices of
its mesh are projected on these shapes (Galerkin's method), so that many sea states are solved at
the cost of a few degrees of freedom. In a plane leg, motions in the plane do not couple with those
across it.

Source: Craig and Bampton (1968), for shapes that ends impose, and shapes with fixed ends.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy

from fowtio_model.mooring.mesh import (
    Coordinates,
    Mesh,
    node_properties,
    solve_combined,
    weighted_product,
)
from fowtio_model.mooring.network import MooringSystem
from fowtio_model.mooring.rope import complex_stiffness
from fowtio_model.mooring.spans import Spans

_PLANE_SHAPES = (8, 4), (6, 3)  # in and across the plane: of the first and of each further line
_SPATIAL_SHAPES, _CABLE_SHAPES = 10, 16  # of each line of other legs
_SAMPLE_FREQUENCIES = np.array([0.9, 2.3, 4.1, 7.2, 13.5])  # of sqrt(g / h) in the depth h
# In the plane of a leg, further samples cover the mode in which a catenary stretches.
_PLANE_FREQUENCIES = np.r_[_SAMPLE_FREQUENCIES, 10.0, 18.0, 25.0]
_CABLE_FREQUENCIES = np.geomspace(0.3, 13.5, 14)  # cables have many more modes
_SAMPLE_SPEEDS = np.array([0.0011, 0.011, 0.056])  # of sqrt(g h): 0.05 to 2.5 m/s in 200 m


@dataclass(frozen=True, eq=False, kw_only=True)
class LegShapes:
    """The shapes of a leg: modes with fixed ends, then those that the fairleads impose.

    Attributes
    ----------
    shapes : (nodes + joints, 3, modes + fairlead coordinates) array
        Motions of the mesh.
    pulls : (nodes + joints, 3, 2 lines) array
        Virtual motions whose work is the tension at ends b, then at ends a. Each moves one end
        along its line, with the other points held.
    blocks : tuple of int
        Numbers of the shapes with fixed ends in groups that do not couple.
    fairleads : list of (int, bool)
        For each three of the imposed shapes: its point, and whether they are rotations. The
        directions are `Coordinates.axes`.
    """

    mesh: Mesh
    coordinates: Coordinates
    shapes: np.ndarray
    pulls: np.ndarray
    blocks: tuple[int, ...]
    fairleads: list[tuple[int, bool]]


def leg_shapes(
    system: MooringSystem, spans: Spans, mesh: Mesh, coordinates: Coordinates
) -> LegShapes:
    """Return the Craig-Bampton basis of one leg of a mooring system with `dynamics`.

    It consists of modes with fixed ends, and the static shapes that moving fairleads impose. The
    `coordinates` come in threes: first the free ones, then the held ones of anchors and fairleads.

    Source: Craig and Bampton (1968).
    """
    motions = coordinates.motions  # of the mesh, (nodes + joints, 3, coordinates)
    free_count = coordinates.free
    # Stiffness, damping, mass and rope terms, and then the drag, each (coordinates, coordinates).
    matrices = leg_matrices(system, mesh, motions, motions)
    node_motion = _flat(mesh.node_motion(motions))
    _, _, node_drag = node_properties(system, mesh)
    drag = weighted_product(node_motion, node_drag.ravel(), node_motion)

    # The motions in the plane of a leg (two axes) and across it (one axis) are reduced separately.
    # A spatial leg has a single group of three axes.
    directions, mode_counts = _blocks(system, mesh)
    index = np.arange(motions.shape[-1])
    static = np.eye(len(index))[:, free_count:]  # all coordinates per unit of each held one
    modes = []
    for axes, count in zip(directions, mode_counts, strict=True):
        group = index[np.isin(index % 3, axes)]  # the coordinates in these directions
        free, held = group[group < free_count], group[group >= free_count]
        equations = np.concatenate([matrices, drag[None]])[:, free]
        # The modes are extracted from responses at typical frequencies and drag speeds. The
        # `factors` combine the matrices into the impedance of each such sample.
        factors = _sample_factors(system, mesh, in_plane=len(axes) == 2)
        group_modes, group_static = _modes_and_static_shapes(
            factors, equations[..., free], equations[..., held], count
        )
        modes.append(motions[..., free] @ group_modes)
        static[free[:, None], held - free_count] = group_static

    # Anchors do not move, so only the static shapes of the fairleads are needed.
    moving = [system.point_kind[point] == "vessel" for point, _ in coordinates.prescribed]
    return LegShapes(
        mesh=mesh,
        coordinates=coordinates,
        shapes=np.concatenate([*modes, motions @ static[:, np.repeat(moving, 3)]], axis=-1),
        pulls=_tension_shapes(
            spans, mesh, motions[..., : coordinates.inner], stiffness=matrices[0]
        ),
        blocks=mode_counts,
        fairleads=[end for end, moves in zip(coordinates.prescribed, moving, strict=True) if moves],
    )


def leg_matrices(
    system: MooringSystem, mesh: Mesh, left: np.ndarray, right: np.ndarray
) -> np.ndarray:
    """Return the matrices A of a mesh, projected as leftᵀ A right on two sets of its motions.

    The motions are (nodes + joints, 3, count). The result (3 + ropes, left count, right count) has
    the static stiffness, the internal damping, the mass, and for each viscoelastic rope the
    stiffness per unit of EA.
    """
    dynamics = system.dynamics
    assert dynamics is not None
    # Each matrix is Σ (left deformation) × constant × (right deformation), over springs or nodes.
    left_strain = right_strain = mesh.deformation(left)
    left_nodes = right_nodes = _flat(mesh.node_motion(left))
    if right is not left:
        right_strain = mesh.deformation(right)
        right_nodes = _flat(mesh.node_motion(right))

    line = mesh.element_line
    stretch = slice(2 * len(line), 3 * len(line))  # the axial rows, after two transverse sets

    def axial_matrix(force_per_strain: np.ndarray) -> np.ndarray:
        springs = force_per_strain / mesh.unstretched
        return weighted_product(left_strain[stretch], springs, right_strain[stretch])

    node_mass, _, _ = node_properties(system, mesh)
    stiffness = weighted_product(left_strain, mesh.springs, right_strain)
    # The damping of a viscoelastic rope is omitted here, because its complex EA includes it.
    damping = axial_matrix((dynamics.damping * ~dynamics.viscoelastic)[line])
    mass = weighted_product(left_nodes, node_mass.ravel(), right_nodes)
    per_rope = [axial_matrix(line == rope) for rope in ropes(system, mesh)]
    return np.stack([stiffness, damping, mass, *per_rope])


def mesh_response(
    system: MooringSystem,
    leg: LegShapes,
    omega: np.ndarray,
    coefficients: np.ndarray,
    fairleads: np.ndarray,
    water: np.ndarray,
) -> np.ndarray:
    """Return the motions (nodes + joints, 3, inputs, frequencies) of the whole mesh of a leg.

    Stiff elements turn small errors of the reduced shapes into large ones of their tension, so
    results along a leg need all coordinates.

    Parameters
    ----------
    system : MooringSystem
        One design, with `dynamics`.
    leg : LegShapes
        The mesh of the leg, and the static shapes of its fairleads.
    omega : (frequencies,) array
        Angular frequencies [rad/s].
    coefficients : (3, nodes) array
        Coefficients of the linearised drag [m/s].
    fairleads : (fairlead coordinates, inputs) array
        Amplitudes of the imposed shapes per unit of each platform motion and wave.
    water : (frequencies, 3, nodes, inputs) complex array
        Displacement of the water in the axes of the nodes.
    """
    mesh = leg.mesh
    # `motions` (nodes + joints, 3, free coordinates + inputs) has the motion of the mesh per unit
    # of each unknown coordinate, and then the static shape that the fairleads impose per input.
    free_count = leg.coordinates.free
    free = leg.coordinates.motions[..., :free_count]
    mode_count = sum(leg.blocks)  # in `leg.shapes`, these modes with fixed ends come first
    imposed = leg.shapes[..., mode_count:] @ fairleads
    motions = np.concatenate([free, imposed], axis=-1)
    node_motion = _flat(mesh.node_motion(motions))

    # The impedance is K + s B + s² M + Σ ΔEA K_rope + s B_drag: factors times matrices.
    s = 1j * omega
    _, inertia, drag = node_properties(system, mesh)
    drag = drag * coefficients
    damping = weighted_product(node_motion, drag.ravel(), node_motion)
    matrices = np.concatenate([leg_matrices(system, mesh, motions, motions), damping[None]])
    matrices = matrices[:, :free_count]  # only the free coordinates have equations
    factors = np.array([s**0, s, s**2, *rope_stiffening(system, mesh, omega), s]).T

    # The free coordinates are loaded by Morison's force and by the motion of the fairleads.
    morison = (np.multiply.outer(s**2, inertia) + np.multiply.outer(s, drag))[..., None] * water
    water_loads = _generalised_forces(node_motion[:, :free_count], morison)
    loads = water_loads - np.tensordot(factors, matrices[..., free_count:], 1)

    # The mesh moves by the response of the free coordinates plus the imposed shapes.
    amplitudes = _side_by_side(solve_combined(factors, matrices[..., :free_count], loads))
    dynamic = scipy.sparse.csr_array(_flat(free)) @ amplitudes
    return dynamic.reshape(*free.shape[:2], len(omega), -1).mT + imposed[..., None]


def _generalised_forces(node_motion: np.ndarray, forces: np.ndarray) -> np.ndarray:
    """Return the virtual work (frequencies, coordinates, inputs) of forces on the nodes.

    `node_motion` (3 × nodes, coordinates) is the motion of the nodes per unit of each coordinate,
    and the `forces` are (frequencies, 3, nodes, inputs).
    """
    frequency_count = len(forces)
    row_count, coordinate_count = node_motion.shape
    # Frequencies and inputs become the columns of one matrix, for a single sparse product.
    columns = _side_by_side(forces.reshape(frequency_count, row_count, -1))
    work = scipy.sparse.csr_array(node_motion.T) @ columns
    return work.reshape(coordinate_count, frequency_count, -1).swapaxes(0, 1)


def ropes(system: MooringSystem, mesh: Mesh) -> np.ndarray:
    """Return the indices (ropes,) of the viscoelastic lines of a leg."""
    assert system.dynamics is not None
    return mesh.lines[system.dynamics.viscoelastic[mesh.lines]]


def rope_stiffening(system: MooringSystem, mesh: Mesh, omega: np.ndarray) -> np.ndarray:
    """Return what viscoelasticity adds to the static EA (ropes, frequencies) in a leg [N]."""
    dynamics = system.dynamics
    lines = ropes(system, mesh)[:, None]
    assert dynamics is not None

    # EA and tension are averaged over the length of each rope.
    share = (mesh.element_line == lines) * mesh.unstretched / system.length[lines]
    static_ea = share @ mesh.axial[:, None]
    tension = share @ mesh.tension[:, None]

    # Under fast loads, a rope has a dynamic EA that grows linearly with its mean tension. Two
    # spring-dashpot pairs in series give the transition from the static to that dynamic EA.
    stiffening = dynamics.stiffness_per_tension[lines] * tension
    dynamic_ea = dynamics.dynamic_stiffness[lines] + stiffening
    dashpots = dynamics.damping[lines], dynamics.creep_damping[lines]
    return complex_stiffness(omega, static_ea, dynamic_ea, stiffening, *dashpots) - static_ea


def axial_stiffness(system: MooringSystem, mesh: Mesh, omega: np.ndarray) -> np.ndarray:
    """Return the complex EA (elements, frequencies) [N] of a leg at frequencies [rad/s]."""
    dynamics = system.dynamics
    assert dynamics is not None
    # An ordinary line has EA + iω × damping. A viscoelastic rope instead adds its complex
    # `rope_stiffening` (ropes, frequencies), which already includes the damping.
    damping = (dynamics.damping * ~dynamics.viscoelastic)[mesh.element_line]
    elastic = mesh.axial[:, None] + 1j * np.outer(damping, omega)
    in_rope = mesh.element_line[:, None] == ropes(system, mesh)  # (elements, ropes)
    return elastic + in_rope @ rope_stiffening(system, mesh, omega)


def _flat(motion: np.ndarray) -> np.ndarray:
    return motion.reshape(-1, motion.shape[-1])


def _side_by_side(stack: np.ndarray) -> np.ndarray:
    return np.concatenate(list(stack), axis=1)


def _blocks(system: MooringSystem, mesh: Mesh) -> tuple[list[list[int]], tuple[int, ...]]:
    """Return the uncoupled groups of directions of a leg, and how many modes to keep for each.

    A plane leg has two groups, in and across its plane, and a spatial leg has one. The result must
    not depend on the offset, so that the legs of all load cases form one batch.
    """
    along, up, across = range(3)
    lines = len(mesh.lines)
    points = mesh.points
    cables = int(np.count_nonzero(mesh.bending[mesh.ends[:, 0]]))
    lines_at_point = np.bincount(system.ends[mesh.lines].ravel(), minlength=len(system.point_names))
    in_series = len(points) == lines - 1 and np.all(lines_at_point[points] == 2)
    horizontal_force = system.point_force[points, :2]
    side_load = system.flow or system.bathymetry or horizontal_force.any()

    # Cables, branches, free bodies and side loads on connect points make a leg spatial.
    if cables or not in_series or system.point_body[points].any() or (len(points) and side_load):
        mode_count = _CABLE_SHAPES * cables + _SPATIAL_SHAPES * (lines - cables)
        return [[along, up, across]], (mode_count,)

    (first_in_plane, first_across), (further_in_plane, further_across) = _PLANE_SHAPES
    modes_in_plane = first_in_plane + (lines - 1) * further_in_plane
    modes_across = first_across + (lines - 1) * further_across
    return [[along, up], [across]], (modes_in_plane, modes_across)


def _sample_factors(system: MooringSystem, mesh: Mesh, *, in_plane: bool) -> np.ndarray:
    """Return the factors (samples, 4 + ropes) that combine a leg's matrices into impedances.

    The impedance is K + iω B - ω² M + Σ ΔEA K_rope + iω c B_drag, with the `rope_stiffening` ΔEA of
    each rope and the speed c of the linearised drag. The shapes of the reduced model are found from
    samples of it, at all pairs of some typical ω and c, which are scaled to the system's size.
    `in_plane` selects the frequencies for the motion of a plane leg within its plane.
    """
    if mesh.bending.any():
        frequencies = _CABLE_FREQUENCIES
    else:
        frequencies = _PLANE_FREQUENCIES if in_plane else _SAMPLE_FREQUENCIES
    omega = np.repeat(frequencies, len(_SAMPLE_SPEEDS)) * system.frequency_scale
    speed = np.tile(_SAMPLE_SPEEDS, len(frequencies)) * system.frequency_scale * system.length_scale
    stiffening = rope_stiffening(system, mesh, omega)
    return np.array([omega**0, 1j * omega, -(omega**2), *stiffening, 1j * omega * speed]).T


def _modes_and_static_shapes(
    factors: np.ndarray, matrices: np.ndarray, coupling: np.ndarray, count: int
) -> tuple[np.ndarray, np.ndarray]:
    """Return modes (free, count) with fixed ends, and static shapes (free, held) of moving ends.

    The modes are the principal components, by elastic energy, of sampled dynamic responses.

    Parameters
    ----------
    factors : (samples, terms) complex array
        Factors that combine the matrices into the impedance of each sample.
    matrices, coupling : (terms, free, free) and (terms, free, held) array
        Loads on the free coordinates per free and per held one. The first term is the stiffness.
    count : int
        Number of modes.
    """
    cholesky = np.linalg.cholesky(matrices[0])
    static = -scipy.linalg.cho_solve((cholesky, True), coupling[0], check_finite=False)
    response = -solve_combined(factors, matrices, np.tensordot(factors, coupling, 1))

    # The snapshots are the real and imaginary parts of the responses, less the static shapes.
    # With K = L Lᵀ, the norm of Lᵀ x measures elastic energy. All snapshots get the same energy.
    snapshots = cholesky.T @ np.concatenate([*(response.real - static), *response.imag], axis=-1)
    snapshots /= np.maximum(np.linalg.norm(snapshots, axis=0), 1e-150)
    largest = len(cholesky) - count, len(cholesky) - 1  # index range of the largest eigenvalues
    _, principal = scipy.linalg.eigh(
        snapshots @ snapshots.T, subset_by_index=largest, check_finite=False
    )
    return scipy.linalg.solve_triangular(cholesky.T, principal, check_finite=False), static


def _tension_shapes(
    spans: Spans, mesh: Mesh, inner: np.ndarray, stiffness: np.ndarray
) -> np.ndarray:
    """Return the virtual motions (nodes + joints, 3, 2 lines) whose work is an end tension.

    Each pulls one end outwards along its line by one unit: first the ends b, then the ends a.
    `inner` (nodes + joints, 3, coordinates) is the motion of the mesh per unit of each coordinate
    of the nodes within the lines. These coordinates come first in the `stiffness` matrix.
    """
    # Both arrays have the axes (lines, ends a and b), and are reordered to all b, then all a.
    end_nodes = mesh.ends.T[::-1].ravel()
    force = spans.force[mesh.lines].swapaxes(0, 1)[::-1].reshape(-1, 3)
    tension = np.linalg.norm(force, axis=-1, keepdims=True)
    pulled = np.zeros((*inner.shape[:2], len(force)))
    pulled[end_nodes, :, np.arange(len(force))] = -force / np.where(tension > 0, tension, 1.0)

    # The inner nodes follow statically, by -K_ii⁻¹ K_ip. `load` is the stiffness K_ip that couples
    # the inner coordinates to the pulled ends.
    count = inner.shape[-1]
    load = weighted_product(mesh.deformation(inner), mesh.springs, mesh.deformation(pulled))
    one_system = np.ones((1, 1))  # of a single matrix, with the factor 1
    (relaxation,) = solve_combined(one_system, stiffness[None, :count, :count], load[None])
    return pulled - inner @ relaxation
