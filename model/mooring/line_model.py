"""Dynamics of mooring lines about their mean shape, reduced to a few shapes of each line.

A line is divided into elements along its elastic catenary, with nodes where it leaves the seabed.
The nodes carry the mass of the line, added mass and drag, and rest on the seabed. Motions in the
plane of the line do not couple with those across it.

The response of a line with drag is close to a combination of few shapes: those that its ends
impose statically, and the responses to moving ends at some frequencies and speeds. All matrices are
projected on these shapes (Galerkin's method), so that many sea states are solved at the cost of a
few degrees of freedom.

References
----------
M. Hall, MoorDyn, https://moordyn.readthedocs.io (forces on the nodes of a line).
R. R. Craig and M. C. C. Bampton, Coupling of substructures for dynamic analyses, AIAA Journal 6
(1968) 1313, https://doi.org/10.2514/3.4741 (shapes that ends impose, and shapes with fixed ends).
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from model.mooring.catenary import LineState, line_profile
from model.mooring.system import MooringState, MooringSystem, solved_lines

IN_PLANE = slice(0, 6), slice(10, 14)
"""Indices of the shapes in the plane of a line: with fixed ends, and moving the anchor along and
up, then the fairlead.
"""
ACROSS = slice(6, 10), slice(14, 16)
"""Indices of the shapes across the plane: with fixed ends, and moving anchor and fairlead."""
ENDS = slice(10, 16)
"""Indices of all shapes that move ends."""

_ELEMENTS = 20
_SAMPLE_FREQUENCIES = np.array([0.9, 2.3, 4.1, 7.2, 13.5])  # of sqrt(g / h) in the depth h
_SAMPLE_SPEEDS = np.array([0.0011, 0.011, 0.056])  # of sqrt(g h): 0.05 to 2.5 m/s in 200 m
_SEABED_STIFFNESS = 3e6  # Pa/m, MoorDyn's default (kBot)
_MIN_TENSION = 1e-3  # of the line's weight: slack parts keep a stiffness


@dataclass(frozen=True, eq=False, kw_only=True)
class LineShapes:
    """Lines (...) reduced to r shapes, the indices of which are in `IN_PLANE` and `ACROSS`.

    Directions of the e nodes are normal to the line in its plane, across the plane, and along it.

    Attributes
    ----------
    mass, damping, stiffness : (..., r, r) array
        Without drag.
    motion : (..., 3, e, r) array
        Motion of the nodes in their directions per unit of each shape.
    drag : (..., 3, e) array
        Half the density times drag coefficient and area [kg/m].
    inertia : (..., 3, e) array
        Force per acceleration of the water [kg].
    position : (..., e, 3) array
        [m]
    directions : (..., 3, e, 3) array
        Unit vectors.
    stretch : (..., e - 1, r) array
        Tension between the nodes per unit of each shape [N/m].
    """

    mass: NDArray
    damping: NDArray
    stiffness: NDArray
    motion: NDArray
    drag: NDArray
    inertia: NDArray
    position: NDArray
    directions: NDArray
    stretch: NDArray


@dataclass(frozen=True, eq=False, kw_only=True)
class _Chain:
    """Lines (...) of e elements between e + 1 nodes, with axes along the line, up and across.

    Elements have an unstretched length, a length and a tension; nodes have a position (3), a part
    of the unstretched length, and some rest on the seabed. Directions are those of `LineShapes`.
    """

    unstretched: NDArray
    stretched: NDArray
    tension: NDArray
    elements: NDArray
    position: NDArray
    node_length: NDArray
    nodes: NDArray
    resting: NDArray


def line_shapes(system: MooringSystem, state: MooringState) -> LineShapes:
    """Return the lines (..., l) of a mooring system about their mean shape.

    Parameters
    ----------
    system : MooringSystem
        With `dynamics`.
    """
    dynamics = system.dynamics
    assert dynamics is not None
    lines, basis, span = solved_lines(system, state)
    chain = _chain(system, lines, span)
    water = system.density * np.pi / 4 * system.diameter**2
    added = [c * water for c in [dynamics.added_mass] * 2 + [dynamics.axial_added_mass]]
    half = 0.5 * system.density * system.diameter
    mass = _per_node(chain, [system.mass_per_length + a for a in added])
    drag = _per_node(chain, [half * c for c in [dynamics.drag] * 2 + [np.pi * dynamics.axial_drag]])
    damping = dynamics.damping[..., None] / chain.unstretched
    matrices = (
        _stiffness(system, chain),
        _joined(_outer(chain.elements[..., 2, :, :], damping)),
        _diagonal(_blocks(chain.nodes, mass)),
    )
    shapes = _shapes(system, *matrices, _diagonal(_blocks(chain.nodes, drag)))
    stiffness, damping, mass = (shapes.swapaxes(-1, -2) @ m @ shapes for m in matrices)
    moved = shapes.reshape(*shapes.shape[:-2], 1, -1, 3, shapes.shape[-1])
    longer = (chain.elements[..., 2, :, :, None] * np.diff(moved[..., 0, :, :, :], axis=-3)).sum(-2)
    anchor = state.point_position[..., system.end_a, :][..., None, :]
    axes = basis.swapaxes(-1, -2)
    return LineShapes(
        mass=mass,
        damping=damping,
        stiffness=stiffness,
        motion=(chain.nodes[..., None] * moved).sum(axis=-2),
        drag=drag,
        inertia=_per_node(chain, [water + a for a in added]),
        position=anchor + chain.position @ axes,
        directions=chain.nodes @ axes[..., None, :, :],
        stretch=system.axial_stiffness[..., None, None] / chain.unstretched[..., None] * longer,
    )


def _chain(system: MooringSystem, lines: LineState, span: tuple[NDArray, NDArray]) -> _Chain:
    """Return the elements and nodes of the lines."""
    length = np.broadcast_to(system.length, lines.tension.shape)[..., None]
    touchdown = lines.touchdown / length
    part = _parts(touchdown)
    given = length[..., 0], system.axial_stiffness, system.seabed_friction
    x, z, tension = line_profile(lines, *span, *given, part)
    way = np.stack([np.diff(x), np.diff(z)], axis=-1)
    stretched, unstretched = np.linalg.norm(way, axis=-1), np.diff(part) * length
    tangent = way / stretched[..., None]
    minimum = _MIN_TENSION * np.abs(system.weight_per_length)[..., None] * length
    doubled = np.concatenate([tangent[..., :1, :], tangent, tangent[..., -1:, :]], axis=-2)
    around = doubled[..., 1:, :] + doubled[..., :-1, :]
    padded = np.concatenate([0 * length, unstretched, 0 * length], axis=-1)
    first, last = touchdown[..., :1], touchdown[..., 1:]
    return _Chain(
        unstretched=unstretched,
        stretched=stretched,
        tension=np.maximum((tension[..., 1:] + tension[..., :-1]) / 2, minimum),
        elements=_directions(tangent),
        position=np.stack([x, z, 0 * x], axis=-1),
        node_length=(padded[..., 1:] + padded[..., :-1]) / 2,
        nodes=_directions(around / np.linalg.norm(around, axis=-1, keepdims=True)),
        resting=(last > first) & (part > first - 1e-9) & (part < last + 1e-9),
    )


def _parts(touchdown: NDArray) -> NDArray:
    """Return the nodes as parts of the length, the nearest ones moved to the touchdown points."""
    even = np.linspace(0, 1, _ELEMENTS + 1)
    out = np.array(np.broadcast_to(even, (*touchdown.shape[:-1], len(even))))
    for k in (0, 1):
        at = touchdown[..., k : k + 1]
        nearest = np.clip(np.rint(at * _ELEMENTS), 1, _ELEMENTS - 1).astype(int)
        moved = np.where((at > 0) & (at < 1), at, np.take_along_axis(out, nearest, -1))
        np.put_along_axis(out, nearest, moved, -1)
    return out


def _directions(tangent: NDArray) -> NDArray:
    """Return the directions (..., 3, e, 3) that belong to tangents (..., e, 2)."""
    out = np.zeros((*tangent.shape[:-2], 3, tangent.shape[-2], 3))
    out[..., 0, :, 0], out[..., 0, :, 1] = -tangent[..., 1], tangent[..., 0]
    out[..., 1, :, 2] = 1.0
    out[..., 2, :, :2] = tangent
    return out


def _per_node(chain: _Chain, per_length: list[NDArray]) -> NDArray:
    """Return what three values per length (..., l) give the nodes (..., l, 3, e)."""
    return np.stack([value[..., None] * chain.node_length for value in per_length], axis=-2)


def _stiffness(system: MooringSystem, chain: _Chain) -> NDArray:
    """Return the sum (..., n, n) of axial, geometric, bending and seabed stiffness."""
    turn = chain.tension / chain.stretched
    stretch = system.axial_stiffness[..., None] / chain.unstretched
    out = _joined(_blocks(chain.elements, np.stack([turn, turn, stretch], axis=-2)))
    up = 3 * np.arange(chain.node_length.shape[-1]) + 1
    area = system.diameter[..., None] * chain.node_length
    out[..., up, up] += _SEABED_STIFFNESS * area * chain.resting
    assert system.dynamics is not None
    bending = np.asarray(system.dynamics.bending_stiffness)
    if np.any(bending):
        turning = _turning(chain)
        stiff = bending[..., None, None] / chain.node_length[..., None, 1:-1, None]
        out += (turning.swapaxes(-1, -2) @ (stiff * turning)).sum(axis=-3)
    return out


def _turning(chain: _Chain) -> NDArray:
    """Return the relative rotation (..., 2, e - 1, n) of adjacent elements, in and out of plane."""
    per_length = chain.elements[..., :2, :, :] / chain.stretched[..., None, :, None]
    e, k = per_length.shape[-2], np.arange(per_length.shape[-2] - 1)
    out = np.zeros((*per_length.shape[:-2], e - 1, e + 1, 3))
    before, after = per_length[..., :-1, :], per_length[..., 1:, :]
    out[..., k, k, :], out[..., k, k + 2, :] = before, after
    out[..., k, k + 1, :] = -before - after
    return out.reshape(*out.shape[:-2], -1)


def _outer(direction: NDArray, size: NDArray) -> NDArray:
    return size[..., None, None] * direction[..., :, None] * direction[..., None, :]


def _blocks(directions: NDArray, sizes: NDArray) -> NDArray:
    """Return matrices (..., e, 3, 3) from their sizes (..., 3, e) in three directions."""
    return _outer(directions, sizes).sum(axis=-4)


def _joined(elements: NDArray) -> NDArray:
    """Return the matrix (..., n, n) of a chain of springs (..., e, 3, 3)."""
    e = elements.shape[-3]
    out = np.zeros((*elements.shape[:-3], e + 1, 3, e + 1, 3))
    k, block = np.arange(e), np.moveaxis(elements, -3, 0)
    for i, j, sign in ((k, k, 1), (k + 1, k + 1, 1), (k, k + 1, -1), (k + 1, k, -1)):
        out[..., i, :, j, :] += sign * block
    return out.reshape(*out.shape[:-4], 3 * e + 3, 3 * e + 3)


def _diagonal(blocks: NDArray) -> NDArray:
    """Return the matrix (..., n, n) with blocks (..., e, 3, 3) on its diagonal."""
    e = blocks.shape[-3]
    out = np.zeros((*blocks.shape[:-3], e, 3, e, 3))
    out[..., np.arange(e), :, np.arange(e), :] = np.moveaxis(blocks, -3, 0)
    return out.reshape(*out.shape[:-4], 3 * e, 3 * e)


def _shapes(
    system: MooringSystem, stiffness: NDArray, damping: NDArray, mass: NDArray, drag: NDArray
) -> NDArray:
    """Return the shapes (..., n, r) in the plane of the lines and across it."""
    n = stiffness.shape[-1]
    out = np.zeros((*stiffness.shape[:-1], ENDS.stop))
    for (free, ends), kept in ((IN_PLANE, np.arange(n) % 3 < 2), (ACROSS, np.arange(n) % 3 == 2)):
        rows = np.flatnonzero(kept)
        d = (ends.stop - ends.start) // 2
        blocks = [m[..., rows[:, None], rows] for m in (stiffness, damping, mass, drag)]
        leading, static = _leading_shapes(system, blocks, d, free.stop - free.start)
        out[..., rows[d:-d], free], out[..., rows[d:-d], ends] = leading, static
        out[..., np.r_[rows[:d], rows[-d:]], np.arange(ends.start, ends.stop)] = 1.0
    return out


def _leading_shapes(
    system: MooringSystem, matrices: list[NDArray], d: int, count: int
) -> tuple[NDArray, NDArray]:
    """Return the shapes of the inner nodes: some with fixed ends, and those that the ends impose.

    The ends have d degrees of freedom each. The former shapes are the principal components, by
    elastic energy, of sampled dynamic responses.
    """
    stiffness, damping, mass, drag = matrices
    n = stiffness.shape[-1]
    inner, outer = slice(d, n - d), np.r_[:d, n - d : n]
    own = stiffness[..., inner, inner]
    static = -np.linalg.solve(own, stiffness[..., inner, outer])
    samples = []
    for omega in _SAMPLE_FREQUENCIES * system.frequency_scale:
        for speed in _SAMPLE_SPEEDS * system.frequency_scale * system.length_scale:
            dynamic = stiffness + 1j * omega * (damping + speed * drag) - omega**2 * mass
            moved = -np.linalg.solve(dynamic[..., inner, inner], dynamic[..., inner, outer])
            samples += [moved.real - static, moved.imag]
    root = np.linalg.cholesky(own)  # of the elastic energy
    found = root.swapaxes(-1, -2) @ np.concatenate(samples, axis=-1)
    found /= np.maximum(np.linalg.norm(found, axis=-2, keepdims=True), 1e-150)
    vector = np.linalg.eigh(found @ found.swapaxes(-1, -2))[1][..., -count:]
    return np.linalg.solve(root.swapaxes(-1, -2), vector), static
