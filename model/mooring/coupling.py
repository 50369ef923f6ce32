"""Dynamic mooring lines on a platform: what drives them, and what their ends exert."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, replace

import numpy as np

from model.conventions import attitude_rate
from model.describe import brief_repr
from model.dynamics import batch
from model.environment.airy import wave_kinematics, wavenumber
from model.environment.current import current_velocity
from model.mooring.line_model import LegShapes, leg_matrices, leg_shapes, rope_stiffening
from model.mooring.mesh import Mesh, leg_meshes, node_properties
from model.mooring.network import MooringSystem
from model.mooring.spans import solve_spans
from model.mooring.system import MooringState, vessel_motion

# Frequencies that lines are solved at, over sqrt(g / h). In a depth h of 200 m they are 0.08 rad/s
# apart up to 0.9 rad/s, then 9 % up to 14 rad/s.
FREQUENCIES = np.concatenate([[0.005], np.arange(1, 11) * 4 / 11, np.geomspace(4, 64, 33)])

_DRAG_FREQUENCIES = FREQUENCIES[np.r_[0, 2:10, 11:22:2, 25:44:6]]  # that drag is iterated at
_PROBES = (FREQUENCIES[2:28] + FREQUENCIES[3:29]) / 2  # at which their interpolation is tested
_CREEP_FREQUENCIES = np.r_[np.geomspace(0.01, 0.25, 7), 0.54]  # further ones for viscoelastic ropes
_SAME = 1e-8  # relative difference of the two frequencies at the cut-off of a spectrum
_WATER_SHAPES = 8  # of each line, that the motion of the water along a leg is combined of
_LONGEST = 1  # index of the frequency below which the displacement of the water is held constant


@dataclass(frozen=True, eq=False, kw_only=True)
class Legs:
    """k legs of the same layout, with l lines and n nodes each, for a offsets or designs.

    The columns of the matrices are r shapes with fixed ends, then d imposed ones: f of the
    fairleads, and those of the water. Their rows are the r shapes, the f forces on the fairleads,
    and the tensions at ends b and at ends a.

    Attributes
    ----------
    lines : (k, l) int array
        Indices in the mooring system.
    blocks : tuple of int
        See `LegShapes`. With two blocks, every third imposed shape of the fairleads is across.
    matrices : (a, k, 3 + v, r + f + 2 l, r + d) array
        See `leg_matrices`; without drag, and without the static stiffness of the imposed shapes.
    stiffening : (a, k, v, c) complex array
        See `rope_stiffening`.
    motion, virtual : (a, k, 3, n, columns or rows) array
        Of the nodes in their axes, the former relative to the water.
    drag, flow : (a, k, 3, n) array
        ½ ρ Cd A [kg/m], and the velocity of the current [m/s].
    fairleads : (a, k, f, p) array
        Imposed amplitudes per platform motion.
    waves : (a, k, c, d - f, m) complex array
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

    def per_drive(self, values: np.ndarray, at: np.ndarray | slice = slice(None)) -> np.ndarray:
        """Convert values (s, k, c, i, d) per imposed shape to values (s, k, c, i, g) per drive."""
        f = self.fairleads.shape[-2]
        by_motions = values[..., :f] @ self.fairleads[:, :, None]
        by_waves = values[..., f:] @ self.waves[:, :, at]
        return np.concatenate([by_motions, by_waves], axis=-1)


@dataclass(frozen=True, eq=False, kw_only=True)
class PlatformLines:
    """The l lines of a mooring system at a offsets, or of a designs.

    They are driven by g = p + m motions: those of the platform, and waves of m headings where these
    move the water around the lines.

    Attributes
    ----------
    omega : (c,) array
        Frequencies that the lines are solved at [rad/s].
    bands : int array
        Indices of those that their drag is iterated at.
    probes : (e,) array
        Frequencies between them, which follow them in the arrays of the legs [rad/s]. Lines that
        are not interpolated have none.
    motions : int
        Number p of platform motions.
    legs : dict of Legs
        By the index of their first line.
    gradient : (a, 2, l, 1, g) array
        Quasi-static tension at fairleads and anchors.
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
    """Return the lines of a mooring system with `dynamics` at one offset.

    Parameters
    ----------
    heading : (m,) array
        Directions of wave propagation [rad].
    omega : (c,) array, optional
        Frequencies for the lines and for their drag [rad/s], by default the coarse `FREQUENCIES`.
    """
    return lines_and_shapes(system, state, heading, omega)[0]


def resolving_frequencies(system: MooringSystem, omega: np.ndarray) -> np.ndarray:
    """Return frequencies for the lines that include those of a load case (n,) [rad/s].

    Below and above the resonances of the lines, the coarse frequencies are kept.
    """
    coarse = _coarse_frequencies(system)
    low, high = FREQUENCIES[[_LONGEST, -1]] * system.frequency_scale
    grid = np.r_[coarse[coarse <= low], omega[(omega > low) & (omega < high)], high]
    return grid[np.diff(grid, prepend=0.0) > _SAME * grid]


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
    """Return `platform_lines`, and the shapes and meshes of its legs."""
    dynamics, spans = system.dynamics, solve_spans(system, state.point_position)
    assert dynamics is not None
    heading = np.asarray(heading if dynamics.in_waves else (), dtype=float)
    if omega is None:
        omega, probes = _coarse_frequencies(system), _PROBES * system.frequency_scale
        bands = np.searchsorted(omega, _DRAG_FREQUENCIES * system.frequency_scale)
    else:
        bands, probes = np.arange(len(omega)), np.zeros(0)
    rates = _fairlead_rates(system, state.offset)
    alike: dict[tuple, list[tuple[Legs, LegShapes]]] = {}
    for mesh, coordinates in leg_meshes(system, state, spans):
        shapes = leg_shapes(system, spans, mesh, coordinates)
        leg = _leg(system, shapes, rates, np.r_[omega, probes], heading)
        layout = leg.blocks, leg.lines.shape, leg.matrices.shape, leg.motion.shape
        alike.setdefault(layout, []).append((leg, shapes))
    legs, meshes = {}, {}
    for group in alike.values():
        (first, _), names = group[0], [n for n in vars(group[0][0]) if n not in ("lines", "blocks")]
        arrays: dict = {n: np.stack([getattr(leg, n) for leg, _ in group])[None] for n in names}
        key, lines = int(first.lines[0]), np.stack([leg.lines for leg, _ in group])
        legs[key], meshes[key] = replace(first, lines=lines, **arrays), [s for _, s in group]
    gradient = np.stack([state.tension_gradient, state.anchor_tension_gradient])[None, :, :, None]
    gradient = np.pad(gradient, [(0, 0)] * 4 + [(0, len(heading))])
    on_platform = PlatformLines(
        omega=omega,
        bands=bands,
        probes=probes,
        motions=system.motions,
        legs=legs,
        gradient=gradient,
    )
    return on_platform, meshes


def _fairlead_rates(system: MooringSystem, offset: np.ndarray) -> np.ndarray:
    """Return displacement and rotation (points, 2, 3, p) of the points per platform motion."""
    out, vessel = np.zeros((len(system.point_names), 2, 3, system.motions)), system.points["vessel"]
    out[vessel, 0] = vessel_motion(system, offset)
    for k, turning in enumerate(attitude_rate(offset.reshape(-1, 6)[:, 3:])):
        out[vessel[system.point_floater[vessel] == k], 1, :, 6 * k + 3 : 6 * k + 6] = turning
    out[vessel, 1] = system.vessel_axes @ out[vessel, 1]
    return out


def _leg(
    system: MooringSystem, leg: LegShapes, rates: np.ndarray, omega: np.ndarray, heading: np.ndarray
) -> Legs:
    """Return one leg, without the axes a and k."""
    mesh, r = leg.mesh, sum(leg.blocks)
    rows = np.concatenate([leg.shapes, leg.pulls], axis=-1)
    matrices, virtual = leg_matrices(system, mesh, rows, leg.shapes), mesh.node_motion(rows)
    matrices[0, :, r:] = 0.0
    (_, inertia, drag), columns = node_properties(system, mesh), leg.shapes.shape[-1]
    water, waves = _water_shapes(system, leg, omega, heading)
    matrices = np.pad(matrices, [(0, 0), (0, 0), (0, water.shape[-1])])
    matrices[2, :, columns:] = -np.tensordot(virtual, inertia[..., None] * water, ((0, 1), (0, 1)))
    current = current_velocity(system.flow, mesh.position[:, 2]) if system.flow else 0.0
    fairleads = [
        leg.coordinates.axes.T @ rates[point, int(rotates)] for point, rotates in leg.fairleads
    ]
    return Legs(
        lines=mesh.lines,
        blocks=leg.blocks,
        matrices=matrices,
        stiffening=rope_stiffening(system, mesh, omega),
        motion=np.concatenate([virtual[..., :columns], -water], axis=-1),
        virtual=virtual,
        drag=drag,
        flow=(mesh.node_axes * current).sum(axis=-1),
        fairleads=np.reshape(fairleads, (-1, system.motions)),
        waves=waves,
    )


def _water_shapes(
    system: MooringSystem, leg: LegShapes, omega: np.ndarray, heading: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return shapes (3, n, j) of the water at the nodes, and their amplitudes (c, j, m) in waves.

    The shapes are the principal components of its displacement at the coarse frequencies.
    """
    mesh, coarse = leg.mesh, _coarse_frequencies(system)
    if not len(heading):
        return np.zeros((3, len(mesh.position), 0)), np.zeros((len(omega), 0, 0))
    water = _water_displacement(system, mesh, np.r_[omega, coarse], heading)
    sampled = water[:, len(omega) * len(heading) :]
    principal = np.linalg.svd(np.hstack([sampled.real, sampled.imag]), full_matrices=False)[0]
    principal = principal[:, : _WATER_SHAPES * len(mesh.lines)]
    amplitude = principal.T @ water[:, : len(omega) * len(heading)]
    amplitude = amplitude.reshape(-1, len(omega), len(heading)).swapaxes(0, 1)
    return principal.reshape(3, len(mesh.position), -1), amplitude


def _water_displacement(
    system: MooringSystem, mesh: Mesh, omega: np.ndarray, heading: np.ndarray
) -> np.ndarray:
    """Return the displacement (3 n, c m) in the node axes, per wave at the first floater."""
    depth = system.depth
    omega = np.maximum(omega, FREQUENCIES[_LONGEST] * system.frequency_scale)
    position = np.maximum(mesh.position - system.floater_origin[0], [-np.inf, -np.inf, -depth])
    number = wavenumber(omega, depth, system.gravity)
    velocity = wave_kinematics(omega, number, depth, position[None], heading[:, None]).velocity
    water = np.einsum("kei,meci->kecm", mesh.node_axes, velocity) / (1j * omega[:, None])
    return water.reshape(-1, len(omega) * len(heading))
