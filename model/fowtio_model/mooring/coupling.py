"""Dynamic mooring lines on a platform: what drives them, and what their ends exert.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

import numpy as np

from fowtio_model.conventions import attitude_rate
from fowtio_model.describe import brief_repr
from fowtio_model.dynamics import batch
from fowtio_model.environment.airy import wave_kinematics, wavenumber
from fowtio_model.environment.current import current_velocity
from fowtio_model.frequencies import distinct
from fowtio_model.mooring.line_model import LegShapes, leg_matrices, leg_shapes, rope_stiffening
from fowtio_model.mooring.mesh import Mesh, leg_meshes, node_properties
from fowtio_model.mooring.network import MooringSystem
from fowtio_model.mooring.spans import solve_spans
from fowtio_model.mooring.system import MooringState, vessel_motion

# Frequencies that lines are solved at, over sqrt(g / h). In a depth h of 200 m they are 0.08 rad/s
# apart up to 0.9 rad/s, then 9 % up to 14 rad/s.
FREQUENCIES = np.concatenate([[0.005], np.arange(1, 11) * 4 / 11, np.geomspace(4, 64, 33)])

_DRAG_FREQUENCIES = FREQUENCIES[np.r_[0, 2:10, 11:22:2, 25:44:6]]  # that drag is iterated at
_PROBES = (FREQUENCIES[2:28] + FREQUENCIES[3:29]) / 2  # at which their interpolation is tested
_CREEP_FREQUENCIES = np.r_[np.geomspace(0.01, 0.25, 7), 0.54]  # further ones for viscoelastic ropes
_WATER_SHAPES = 8  # of each line, that the motion of the water along a leg is combined of
_LONGEST = 1  # index of the frequency below which the displacement of the water is held constant


@dataclass(frozen=True, eq=False, kw_only=True)
class Legs:
    """Reduced models of legs with the same layout, at several platform offsets or designs.

    A leg moves in a combination of "shapes": first its modes with fixed ends, then the shapes that
    the fairlead coordinates and the water impose. Its "equations" are those of the modes, then the
    "end loads": the forces on the fairlead coordinates, and the tensions at ends b and at ends a.

    Attributes
    ----------
    lines : (legs, lines) int array
        Indices in the mooring system.
    blocks : tuple of int
        Numbers of modes in groups that do not couple. Two groups are the motions in and across the
        plane of the leg; every third fairlead coordinate is then across.
    matrices : (offsets, legs, 3 + ropes, equations, shapes) array
        Stiffness, damping, mass, and the stiffness per EA of each viscoelastic rope. They omit
        drag, and the static stiffness of the imposed shapes.
    stiffening : (offsets, legs, ropes, frequencies) complex array
        What viscoelasticity adds to the static EA [N].
    motion : (offsets, legs, 3, nodes, shapes) array
        Displacement of the nodes relative to the water, in their axes.
    virtual : (offsets, legs, 3, nodes, equations) array
        Virtual displacement of the nodes, which projects their loads on the equations.
    drag, flow : (offsets, legs, 3, nodes) array
        ½ ρ Cd A [kg/m], and the velocity of the current [m/s].
    fairleads : (offsets, legs, fairlead coordinates, dofs) array
        Imposed amplitudes per platform motion.
    waves : (offsets, legs, frequencies, water shapes, headings) complex array
        Imposed amplitudes per wave of each heading.
    """

    lines: np.ndarray = field(metadata=batch.UNBATCHED)
    blocks: tuple[int, ...]
    matrices: np.ndarray
    stiffening: np.ndarray
    motion: np.ndarray
    virtual: np.ndarray
    drag: np.ndarray
    flow: np.ndarray
    fairleads: np.ndarray
    waves: np.ndarray

    def rounded(self) -> Legs:
        """Return the legs in single precision."""
        real = {
            n: getattr(self, n).astype(np.float32)
            for n in ("matrices", "motion", "virtual", "drag")
        }
        return replace(self, stiffening=self.stiffening.astype(np.complex64), **real)

    def per_input(self, values: np.ndarray, at: np.ndarray | slice = slice(None)) -> np.ndarray:
        """Convert responses to the motion of fairleads and water into those to platform and waves.

        `values` is (cases, legs, frequencies, any, imposed shapes), at the frequencies with the
        indices `at`. The imposed shapes are the displacements of the fairleads, then of the water.
        In the result, the last axis has the platform motions, then the wave headings.
        """
        fairlead_count = self.fairleads.shape[-2]
        per_motion = values[..., :fairlead_count] @ self.fairleads[:, :, None]
        per_wave = values[..., fairlead_count:] @ self.waves[:, :, at]
        return np.concatenate([per_motion, per_wave], axis=-1)


@dataclass(frozen=True, eq=False, kw_only=True)
class PlatformLines:
    """The dynamic lines of a mooring system at several platform offsets, or of several designs.

    Their "inputs" are the motions of the platform, followed by the waves of each heading if these
    move the water around the lines.

    Attributes
    ----------
    omega : (frequencies,) array
        Frequencies that the lines are solved at [rad/s].
    bands : int array
        Indices of those that their drag is iterated at.
    probes : (probes,) array
        Frequencies between them, which follow them in the arrays of the legs [rad/s]. Lines that
        are not interpolated have none.
    motions : int
        Number of platform motions.
    legs : dict of Legs
        By the index of their first line.
    gradient : (offsets, 2, lines, 1, inputs) array
        Quasi-static tension at fairleads and anchors per unit of each input.
    """

    omega: np.ndarray = field(metadata=batch.UNBATCHED)
    bands: np.ndarray = field(metadata=batch.UNBATCHED)
    probes: np.ndarray = field(metadata=batch.UNBATCHED)
    motions: int
    legs: dict[int, Legs]
    gradient: np.ndarray

    __repr__ = brief_repr


def platform_lines(
    system: MooringSystem,
    state: MooringState,
    heading: Sequence[float] | np.ndarray = (),
    omega: np.ndarray | None = None,
) -> PlatformLines:
    """Return the reduced dynamic models of all mooring lines, linearised about one offset.

    Parameters
    ----------
    system : MooringSystem
        One design, with `dynamics`.
    state : MooringState
        Its static solution at the offset about which the lines are linearised.
    heading : (headings,) array
        Directions of wave propagation [rad].
    omega : (frequencies,) array, optional
        Frequencies for the lines and for their drag [rad/s], by default the coarse `FREQUENCIES`.
    """
    lines, _ = lines_and_shapes(system, state, heading, omega)
    return lines


def resolving_frequencies(system: MooringSystem, omega: np.ndarray) -> np.ndarray:
    """Return frequencies for the lines that include those of a load case, `omega` [rad/s].

    Below the resonances of the lines (`low`), the coarse frequencies are kept. The grid ends at the
    highest frequency at which lines are solved (`high`).
    """
    coarse = _coarse_frequencies(system)
    low, high = FREQUENCIES[[_LONGEST, -1]] * system.frequency_scale
    grid = np.r_[coarse[coarse <= low], omega[(omega > low) & (omega < high)], high]
    return grid[distinct(grid)]


def _coarse_frequencies(system: MooringSystem) -> np.ndarray:
    assert system.dynamics is not None
    further = _CREEP_FREQUENCIES if system.dynamics.viscoelastic.any() else []
    return np.union1d(FREQUENCIES, further) * system.frequency_scale


def lines_and_shapes(
    system: MooringSystem,
    state: MooringState,
    heading: Sequence[float] | np.ndarray = (),
    omega: np.ndarray | None = None,
) -> tuple[PlatformLines, dict[int, list[LegShapes]]]:
    """Return reduced dynamic models of the mooring lines about a static `state`, and their shapes.

    A leg is a group of connected lines. Its motion is reduced to a combination of a few shapes: its
    modes with fixed ends, and the displacements that fairleads and water impose. `heading` holds
    the wave directions [rad]. The lines are solved at `omega` [rad/s], or else at a coarse grid.

    Source: Craig and Bampton (1968).

    Returns
    -------
    lines : PlatformLines
        The models. Legs with arrays of equal size form one stack, which is solved at once.
    shapes : dict of list of LegShapes
        The mesh and shapes of each leg in each stack. As in `lines.legs`, the key of a stack is the
        index of its first line.
    """
    spans = solve_spans(system, state.point_position)
    assert system.dynamics is not None
    heading = np.asarray(heading if system.dynamics.in_waves else (), dtype=float)
    # The interpolation between the frequencies is tested at the `probes`. `bands` indexes the
    # frequencies at which the drag is iterated.
    if omega is None:
        omega = _coarse_frequencies(system)
        probes = _PROBES * system.frequency_scale
        bands = np.searchsorted(omega, _DRAG_FREQUENCIES * system.frequency_scale)
    else:  # nothing is interpolated
        probes = np.zeros(0)
        bands = np.arange(len(omega))

    # Reduce each leg, and sort it by its layout: the sizes of its arrays and of its `blocks`, the
    # sets of modes that do not couple with each other.
    jacobian = _point_jacobian(system, state.offset)
    by_layout: dict[tuple, list[tuple[Legs, LegShapes]]] = {}
    for mesh, coordinates in leg_meshes(system, state, spans):
        shapes = leg_shapes(system, spans, mesh, coordinates)
        leg = _reduced_leg(system, shapes, jacobian, np.r_[omega, probes], heading)
        layout = leg.blocks, leg.lines.shape, leg.matrices.shape, leg.motion.shape
        by_layout.setdefault(layout, []).append((leg, shapes))

    legs, shapes_of_legs = {}, {}
    for group in by_layout.values():
        stacked = _stack_legs([leg for leg, _ in group])
        first_line = int(stacked.lines[0, 0])
        legs[first_line] = stacked
        shapes_of_legs[first_line] = [shapes for _, shapes in group]

    # The gradient of the quasi-static tension at fairleads and anchors gets the axes (1 offset,
    # 2 ends, lines, 1 frequency, inputs). The inputs are the platform motions, then the waves of
    # each heading. Waves cause no quasi-static tension, so their columns are zero.
    gradient = np.stack([state.tension_gradient, state.anchor_tension_gradient])[None, :, :, None]
    gradient = np.pad(gradient, [(0, 0)] * 4 + [(0, len(heading))])
    lines = PlatformLines(
        omega=omega,
        bands=bands,
        probes=probes,
        motions=system.motions,
        legs=legs,
        gradient=gradient,
    )
    return lines, shapes_of_legs


def _stack_legs(legs: Sequence[Legs]) -> Legs:
    """Return single legs of one layout as a batch with the leading axes (1 offset, legs)."""
    names = [name for name in vars(legs[0]) if name not in ("lines", "blocks")]
    arrays: dict = {name: np.stack([getattr(leg, name) for leg in legs])[None] for name in names}
    return replace(legs[0], lines=np.stack([leg.lines for leg in legs]), **arrays)


def _point_jacobian(system: MooringSystem, offset: np.ndarray) -> np.ndarray:
    """Return displacement and rotation (points, 2, 3, dofs) of the points per platform motion."""
    translation, rotation = 0, 1
    vessel = system.points["vessel"]
    jacobian = np.zeros((len(system.point_names), 2, 3, system.motions))
    jacobian[vessel, translation] = vessel_motion(system, offset)

    # A fairlead rotates with its floater, whose angles refer to the axes of its heading.
    angles = offset.reshape(-1, 6)[:, 3:]
    for floater, rotation_per_angle in enumerate(attitude_rate(angles)):
        fairleads = vessel[system.point_floater[vessel] == floater]
        jacobian[fairleads, rotation, :, 6 * floater + 3 : 6 * floater + 6] = rotation_per_angle
    jacobian[vessel, rotation] = system.vessel_axes @ jacobian[vessel, rotation]
    return jacobian


def _reduced_leg(
    system: MooringSystem,
    leg: LegShapes,
    jacobian: np.ndarray,
    omega: np.ndarray,
    heading: np.ndarray,
) -> Legs:
    """Project the equations of one leg on its shapes; the arrays lack the axes (offsets, legs).

    `jacobian` (points, 2, 3, dofs) is displacement and rotation of the points per platform motion.

    The shapes are the modes with fixed ends, in uncoupled groups of the sizes `leg.blocks`,
    followed by the displacements that the fairleads impose.
    """
    stiffness, mass = 0, 2  # among the matrices
    mesh = leg.mesh
    mode_count = sum(leg.blocks)
    shape_count = leg.shapes.shape[-1]

    # Each of the `pulls` moves one end along its line, so its virtual work is the tension there.
    virtual_shapes = np.concatenate([leg.shapes, leg.pulls], axis=-1)
    virtual = mesh.node_motion(virtual_shapes)
    matrices = leg_matrices(system, mesh, virtual_shapes, leg.shapes)
    matrices[stiffness, :, mode_count:] = 0.0  # the quasi-static moorings have this part

    # The shapes of the water are further columns, with the inertia force of Morison's equation.
    _, inertia, drag = node_properties(system, mesh)
    water, waves = _water_shapes(system, leg, omega, heading)
    matrices = np.pad(matrices, [(0, 0), (0, 0), (0, water.shape[-1])])
    inertia_force = np.tensordot(virtual, inertia[..., None] * water, ((0, 1), (0, 1)))
    matrices[mass, :, shape_count:] = -inertia_force

    current = current_velocity(system.flow, mesh.position[:, 2]) if system.flow else 0.0
    # The translations and rotations of the fairleads per platform motion, in the axes of the leg.
    fairleads = [
        leg.coordinates.axes.T @ jacobian[point, int(rotates)] for point, rotates in leg.fairleads
    ]
    return Legs(
        lines=mesh.lines,
        blocks=leg.blocks,
        matrices=matrices,
        stiffening=rope_stiffening(system, mesh, omega),
        motion=np.concatenate([virtual[..., :shape_count], -water], axis=-1),  # relative to water
        virtual=virtual,
        drag=drag,
        flow=(mesh.node_axes * current).sum(axis=-1),
        fairleads=np.reshape(fairleads, (-1, system.motions)),
        waves=waves,
    )


def _water_shapes(
    system: MooringSystem, leg: LegShapes, omega: np.ndarray, heading: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Expand the displacement of the water along a leg in a few real shapes.

    Returns
    -------
    shapes : (3, nodes, water shapes) array
        Principal components of the displacement at the coarse frequencies, in the node axes.
    amplitude : (frequencies, water shapes, headings) complex array
        Their amplitudes in unit waves of the frequencies `omega`.
    """
    mesh = leg.mesh
    if not len(heading):
        return np.zeros((3, len(mesh.position), 0)), np.zeros((len(omega), 0, 0))
    water = _water_displacement(system, mesh, np.r_[omega, _coarse_frequencies(system)], heading)
    at_omega, sampled = np.hsplit(water, [len(omega) * len(heading)])

    # The leading singular vectors are orthonormal, so the amplitudes follow by projection.
    principal, _, _ = np.linalg.svd(np.hstack([sampled.real, sampled.imag]), full_matrices=False)
    principal = principal[:, : _WATER_SHAPES * len(mesh.lines)]
    amplitude = (principal.T @ at_omega).reshape(-1, len(omega), len(heading)).swapaxes(0, 1)
    return principal.reshape(3, len(mesh.position), -1), amplitude


def _water_displacement(
    system: MooringSystem, mesh: Mesh, omega: np.ndarray, heading: np.ndarray
) -> np.ndarray:
    """Return the displacement u / (i ω) of the water in Airy waves, in the axes of the nodes.

    The shape is (3 × nodes, frequencies × headings), per unit elevation at the first floater.
    """
    depth = system.depth
    # The displacement grows without bound as ω → 0, so it is held constant in the longest waves.
    omega = np.maximum(omega, FREQUENCIES[_LONGEST] * system.frequency_scale)
    # The waves are not defined below the water depth, so deeper nodes are raised to it.
    position = np.maximum(mesh.position - system.floater_origin[0], [-np.inf, -np.inf, -depth])
    k = wavenumber(omega, depth, system.gravity)
    velocity = wave_kinematics(omega, k, depth, position[None], heading[:, None]).velocity
    # k: node axis, e: node, i: global axis, m: heading, c: frequency
    water = np.einsum("kei,meci->kecm", mesh.node_axes, velocity) / (1j * omega[:, None])
    return water.reshape(-1, len(omega) * len(heading))
