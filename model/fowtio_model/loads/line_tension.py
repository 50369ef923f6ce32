"""Tension along dynamic mooring lines, and tension and curvature along cables.

The "drives" of a line are the six platform motions, followed by the waves of each heading. Lines
are solved per unit of each drive at their own frequencies, the `grid`, and then interpolated.

Theory: docs/theory/floater.md#moorings
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np

from fowtio_model.conventions import platform_indices, unit_vector
from fowtio_model.describe import brief_repr
from fowtio_model.frequencies import integration_weights
from fowtio_model.loads.extremes import peak_factor, upcrossing_rate
from fowtio_model.mooring.coupling import lines_and_shapes
from fowtio_model.mooring.dynamic import at_frequencies
from fowtio_model.mooring.line_model import axial_stiffness, mesh_response
from fowtio_model.mooring.lumped_mass import shape_effect
from fowtio_model.mooring.mesh import ELEMENTS, Mesh
from fowtio_model.mooring.network import MooringSystem
from fowtio_model.mooring.system import MooringState
from fowtio_model.system.response import Response

STATIONS = (np.arange(ELEMENTS) + 0.5) / ELEMENTS
"""Where `tension_along` evaluates a line, as parts of its unstretched length from end a."""

_DIRECTIONS = np.linspace(0, 2 * np.pi, 36, endpoint=False)  # of bending; 10° apart lose 0.4 %


@dataclass(frozen=True, eq=False, kw_only=True)
class CableLoads:
    """Tension [N] and curvature [1/m] at the n nodes of one line with bending stiffness.

    Maxima and minima are expected values of Gaussian responses. The curvature is the magnitude of a
    vector. Its maximum is that in the worst plane of bending.

    Attributes
    ----------
    line : int
        Index in the mooring system.
    arc : (nodes,) array
        Unstretched length from end a [m].
    position : (nodes, 3) array
        Mean positions of the nodes [m].
    converged : bool
        See `Mesh`.
    """

    line: int
    arc: np.ndarray
    position: np.ndarray
    tension: np.ndarray
    tension_std: np.ndarray
    tension_max: np.ndarray
    tension_min: np.ndarray
    curvature: np.ndarray
    curvature_max: np.ndarray
    converged: bool

    __repr__ = brief_repr

    def utilisation(
        self, tension: float | None, radius: float | None
    ) -> tuple[float | None, float | None]:
        """Return the largest tension and curvature over their limits, or None without a limit.

        The limits are the maximum tension [N] and the minimum bend radius [m].
        """
        return (  # `and` passes a limit of None on to the result
            tension and float(self.tension_max.max()) / tension,
            radius and float(self.curvature_max.max()) * radius,
        )


def tension_along(
    system: MooringSystem, state: MooringState, response: Response
) -> tuple[np.ndarray, np.ndarray]:
    """Return transfer functions and spectra of the tension along the lines of one floater.

    They are those of the linearised lines; see `nonlinear_variance_factor`.

    Parameters
    ----------
    system : MooringSystem
        The moorings, which must have `dynamics`.
    state : MooringState
        Their static state at the mean position of the response.
    response : Response
        The response to one sea state.

    Returns
    -------
    transfer : (lines, stations, inputs, frequencies) complex array
        Tension [N] at the `STATIONS` of each line, per unit of each input.
    spectra : (lines, stations, frequencies) array
        One-sided PSDs of these tensions [N²/(rad/s)].
    """
    by_line = {}  # tension (stations, drives, grid) per unit platform motion or wave
    for mesh, motion, grid in _legs(system, state, response, wanted=system.length > 0):
        tension = _tension(system, mesh, motion, grid)
        for k in mesh.lines:
            at_stations = _element_weights(mesh, k, STATIONS * system.length[k])
            by_line[k] = np.tensordot(at_stations, tension, 1)

    # The drives are the platform motions and the waves. All legs have the same grid.
    per_drive = _on_grid(np.stack([by_line[k] for k in sorted(by_line)]), grid, response)
    # Sum over the drives g, for each line l, station e, input r and frequency n.
    transfer = np.einsum("legn,grn->lern", per_drive, _drives(response, per_drive.shape[-2]))
    spectra = _cross_spectra(per_drive[:, :, None], response)  # a 1 × 1 matrix at each station
    return transfer, spectra[:, :, 0, 0]


def shape_effects(system: MooringSystem, state: MooringState, response: Response) -> np.ndarray:
    """Return the `shape_effect` (legs,) of a response with dynamic lines about their `state`."""
    assert response.lines is not None
    dynamic, _ = response.lines.tension  # at the fairleads, (lines, drives, grid)
    static = np.zeros_like(dynamic)
    static[:, :6] = state.tension_gradient[..., None]
    parts = np.stack([static, dynamic, static + dynamic])[:, :, None]
    spectra = _cross_spectra(_on_grid(parts, response.lines.omega, response), response)
    variance = spectra[:, :, 0, 0] @ integration_weights(response.excitation.omega)
    return shape_effect(system, state, *np.sqrt(np.maximum(variance, 0.0)))


def cable_loads(
    system: MooringSystem, state: MooringState, response: Response, duration: float
) -> list[CableLoads]:
    """Return the loads along the lines with bending stiffness, with extremes in a duration [s].

    `state` is the static state of the moorings at the mean position of the `response`.
    """
    omega = response.excitation.omega
    # The weights (frequencies, 2) give the spectral moments m0 and m2 in Hz.
    weights = integration_weights(omega)[:, None] * (omega[:, None] / (2 * np.pi)) ** [0, 2]
    cables = []
    for mesh, motion, grid in _legs(system, state, response, system.cables):
        curvature, curvature_max = _curvature(mesh, motion, grid, response, weights, duration)
        # The tensions of the elements per unit platform motion or wave, at the frequencies omega.
        tension = _on_grid(_tension(system, mesh, motion, grid), grid, response)
        is_cable = system.cables[mesh.lines]  # a leg may also have lines without bending stiffness
        for k in mesh.lines[is_cable]:
            on_cable = mesh.line == k
            at_nodes = _element_weights(mesh, k, mesh.arc[on_cable])
            spectra = _cross_spectra(np.tensordot(at_nodes, tension, 1)[:, None], response)
            moments = (spectra[:, 0, 0] @ weights).T  # each node has a 1 × 1 matrix of spectra
            variance, _ = moments
            mean = at_nodes @ mesh.tension
            extreme = _extreme(moments, duration)
            loads = CableLoads(
                line=int(k),
                arc=mesh.arc[on_cable],
                position=mesh.position[: len(on_cable)][on_cable],
                tension=mean,
                tension_std=np.sqrt(variance),
                tension_max=mean + extreme,
                tension_min=mean - extreme,
                curvature=curvature[on_cable],
                curvature_max=curvature_max[on_cable],
                converged=mesh.converged,
            )
            cables.append(loads)
    return sorted(cables, key=lambda loads: loads.line)


def _legs(
    system: MooringSystem, state: MooringState, response: Response, wanted: np.ndarray
) -> Iterator[tuple[Mesh, np.ndarray, np.ndarray]]:
    """Yield the motion of the nodes of each leg, with the linearised line drag of a response.

    A leg is a set of connected lines. It is solved only if it has a line of the mask `wanted`.

    Yields
    ------
    mesh : Mesh
        The finite elements of the leg.
    motion : (nodes, 3, drives, grid) complex array
        Displacement of its nodes per unit of each drive: the platform motions, then the waves.
    grid : array
        The frequencies of the lines [rad/s].
    """
    assert response.lines is not None
    lines, shapes = lines_and_shapes(
        system, state, response.excitation.heading, response.lines.omega
    )
    design = 0  # the arrays of the legs have a leading axis for designs or offsets; here just one
    # Legs of the same layout are stacked under one key, and k selects one of them.
    for key, legs in lines.legs.items():
        for k in np.flatnonzero(wanted[legs.lines].any(axis=1)):
            leg, waves = shapes[key][k], legs.waves[design, k]
            # The water's displacement (frequencies, 3, nodes, headings) is a sum of a few shapes
            # with the amplitudes `waves`. In `legs.motion`, these follow the leg's own shapes.
            wave_columns = slice(leg.shapes.shape[-1], None)
            # `legs.motion` is that of the nodes relative to the water, hence the minus sign.
            water = -legs.motion[design, k, ..., wave_columns] @ waves[:, None]
            # Only the waves move the water, and only the platform moves the fairleads. Zeros fill
            # the columns of the other drives.
            water = np.pad(water, [(0, 0)] * 3 + [(lines.motions, 0)])
            fairleads = np.pad(legs.fairleads[design, k], [(0, 0), (0, waves.shape[-1])])
            drag = response.lines.coefficients[key][k]
            motion = mesh_response(system, leg, lines.omega, drag, fairleads, water)
            yield leg.mesh, motion, lines.omega


def _tension(system: MooringSystem, mesh: Mesh, motion: np.ndarray, grid: np.ndarray) -> np.ndarray:
    """Return the tension EA Δl / l (elements, drives, grid) of a leg per unit of each drive."""
    _, _, elongation = mesh.element_motion(motion.reshape(len(motion), 3, -1))
    elongation = elongation.reshape(-1, *motion.shape[2:])
    return elongation * (axial_stiffness(system, mesh, grid) / mesh.unstretched[:, None])[:, None]


def _curvature(
    mesh: Mesh,
    motion: np.ndarray,
    grid: np.ndarray,
    response: Response,
    weights: np.ndarray,
    duration: float,
) -> np.ndarray:
    """Return the mean and the expected maximum (2, nodes) of the curvature of a leg [1/m].

    `motion` (nodes, 3, drives, grid) is the displacement of the nodes per unit platform motion or
    wave, at the frequencies `grid`. The weights (frequencies, 2) give the spectral moments m0 and
    m2, and the maximum is that in a duration [s].
    """
    # The curvature is a vector with two components normal to the line, at the nodes that bend.
    nodes, *_ = mesh.hinges
    normal_axes = mesh.node_axes[:2, nodes].swapaxes(0, 1)
    mean = (normal_axes @ mesh.curvature[..., None])[..., 0]
    change = normal_axes @ mesh.curvature_change(motion.reshape(len(motion), 3, -1))
    change = _on_grid(change.reshape(len(nodes), 2, *motion.shape[2:]), grid, response)
    moments = _cross_spectra(change, response) @ weights

    out = np.zeros((2, len(mesh.line)))
    out[:, nodes] = np.linalg.norm(mean, axis=1), _largest_projection(mean, moments, duration)
    return out


def _largest_projection(mean: np.ndarray, moments: np.ndarray, duration: float) -> np.ndarray:
    """Return the expected maxima (nodes,) of plane Gaussian vectors in their worst directions.

    The vectors have a `mean` (nodes, 2). `moments` (nodes, 2, 2, 2) are those of the cross spectra
    of their components, with m0 and m2 along the last axis. The duration is in s.
    """
    angle_of_mean = np.arctan2(mean[:, 1], mean[:, 0])
    unit = unit_vector(angle_of_mean[:, None] + _DIRECTIONS)  # (nodes, directions, 2)
    # Moment m of the projection at node h on direction d, from those of the components i and j.
    projected_moments = np.maximum(np.einsum("hdi,hijm,hdj->mhd", unit, moments, unit), 0.0)
    projected_mean = (unit @ mean[..., None])[..., 0]
    return (projected_mean + _extreme(projected_moments, duration)).max(axis=1)


def _extreme(moments: np.ndarray, duration: float) -> np.ndarray:
    """Return the expected largest deviation (...) for the moments m0 and m2 (2, ...) in Hz."""
    return np.sqrt(moments[0]) * peak_factor(upcrossing_rate(*moments), duration)


def _element_weights(mesh: Mesh, line: int, arc: np.ndarray) -> np.ndarray:
    """Return the matrix (places, elements) that interpolates element tensions along one line.

    The places lie at the unstretched lengths `arc` [m]. The interpolation is linear between the
    midpoints of the elements, and extrapolates to the ends of the line.
    """
    on_line = np.flatnonzero(mesh.element_line == line)
    middle = mesh.arc[mesh.first[on_line]] + mesh.unstretched[on_line] / 2
    weights = np.zeros((len(arc), len(mesh.first)))
    below = np.clip(np.searchsorted(middle, arc) - 1, 0, len(on_line) - 2)
    fraction = (arc - middle[below]) / np.diff(middle)[below]
    places = np.arange(len(arc))
    weights[places, on_line[below]] = 1 - fraction
    weights[places, on_line[below + 1]] = fraction
    return weights


def _on_grid(values: np.ndarray, grid: np.ndarray, response: Response) -> np.ndarray:
    """Interpolate values (..., drives, grid) to a response's frequencies; omit locked drives."""
    _, free = platform_indices(response.dofs)
    values = values[..., np.r_[free, 6 : values.shape[-2]], :]  # the waves follow the six motions
    static = values[..., :1]  # at the lowest frequency
    return static + (values - static) @ at_frequencies(grid, response.excitation.omega)


def _drives(response: Response, count: int) -> np.ndarray:
    """Return the `count` drives (drives, inputs, frequencies) per unit input: motions, waves."""
    platform, _ = platform_indices(response.dofs)
    motion = response.motion[platform]
    # The waves are themselves the first inputs, at all frequencies.
    waves = np.eye(count - len(motion), motion.shape[1])[..., None] + 0 * motion[:1]
    return np.concatenate([motion, waves])


def _cross_spectra(per_drive: np.ndarray, response: Response) -> np.ndarray:
    """Return the real cross spectra Re{H S Hᴴ} (..., outputs, outputs, frequencies).

    H (..., outputs, drives, frequencies) is `per_drive`. S holds the cross spectra of the drives,
    which are the platform motions and the waves.
    """
    # The drives per wave or wind input (drives, inputs, frequencies), and the PSDs of these inputs.
    drives = _drives(response, per_drive.shape[-2])
    inputs = response.excitation.stacked(drives.shape[1])
    spectra = np.einsum("grn,hrn->ngh", drives * inputs, drives.conj())
    if np.any(response.incoherent):  # motion that is independent of the inputs, such as slow drift
        platform, _ = platform_indices(response.dofs)
        motions = slice(len(platform))
        spectra[:, motions, motions] += response.incoherent[:, platform[:, None], platform]
    transfer = np.moveaxis(per_drive, -1, -3)
    return np.moveaxis((transfer @ spectra @ transfer.conj().mT).real, -3, -1)
