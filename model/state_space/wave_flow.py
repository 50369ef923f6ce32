"""The velocity of the water at the drag elements, from the states of the wave filters.

A wave filter remembers the elevation around the present time. The water velocities are linear in
that elevation, as the wave forces are, so they are fitted as further outputs of the same states.
So is the linearised drag in the wave forces, which Morison's drag of the actual flow replaces.

Theory: docs/theory/fmu_model.md#drag-of-the-hull
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

import numpy as np
from numpy.typing import NDArray

from model.environment.airy import doppler_shifted, wave_kinematics, wavenumber
from model.interpolation import interpolate
from model.state_space.hull_drag import HullDrag
from model.state_space.lead_time import broad_spectrum
from model.state_space.rational import frequency_response
from model.state_space.reduction import Reduction
from model.state_space.state_space import StateSpace
from model.system.assemble import System

_FREQUENCIES = 2000  # many times the number of states, so that no pole falls between them
_NOISE = 1e-3  # of the broad spectrum, at all frequencies; it keeps the gain small beside the seas
_RANK = 1e-6  # weaker combinations of the states would amplify the errors of an integrator


def flow_output_names(drag: HullDrag) -> tuple[str, ...]:
    """Return the names of six linearised drag forces, and of two water velocities per element."""
    return tuple(f"wave_flow_{k}" for k in range(6 + 2 * len(drag.motion)))


def fit_flow(
    reduction: Reduction, columns: Mapping[str, int], drag: HullDrag, exciting: NDArray
) -> NDArray:
    """Return the output matrix (6 + 2 × elements, states) of drag forces and water velocities.

    Parameters
    ----------
    reduction : Reduction
        The wave filters, whose states are combined by least squares.
    columns : mapping of str to int
        Index among the headings of the wave loads, by the name of each elevation input.
    drag : HullDrag
        The elements at which the velocity is needed.
    exciting : (headings, frequencies, 6) complex array
        The linearised drag in the wave loads [N/m, N m/m].
    """
    equations = reduction.equations
    waves = reduction.waves
    _, band_top = equations.band
    omega = np.linspace(0.0, 2 * band_top, _FREQUENCIES + 1)[1:]
    weight = np.sqrt(broad_spectrum(equations, omega) + _NOISE)[:, None]
    coefficients = []
    for name, fit in reduction.excitation.items():
        force = interpolate(omega, waves.omega, exciting[columns[name]])
        velocity = _water_velocity(equations.system, drag, omega, waves.heading[columns[name]])
        # The outputs have the same delay as the wave forces, and vanish above the band.
        delay = np.exp(-1j * omega * fit.shift) * (omega <= band_top)
        target = np.hstack([force, velocity]) * delay[:, None]
        # The responses (frequencies, states) of the filter's states are the basis of the fit.
        states = frequency_response(fit.a, fit.b[:, None], np.eye(len(fit.a)), omega)[..., 0]
        coefficients.append(_real_least_squares(weight * states, weight * target))
    return np.vstack(coefficients).T


def with_flow(space: StateSpace, drag: HullDrag, flow: NDArray, growth: NDArray) -> StateSpace:
    """Append the linearised wave drag and the water velocities to the outputs of a state space.

    `flow` (6 + 2 × elements, states) is their output matrix from `fit_flow`. `growth` (6,) is
    the relative increase of that drag from the fitted load case to this operating point.
    """
    # The states of the wave filters are the last of the shared states.
    filter_states = space.shared[len(space.shared) - flow.shape[1] :]
    output_matrix = flow @ filter_states
    output_matrix[:6] *= 1 + growth[:, None]  # the drag forces, which precede the velocities
    units = ["N"] * 3 + ["N m"] * 3 + ["m/s"] * (len(output_matrix) - 6)
    return replace(
        space,
        c=np.vstack([space.c, output_matrix]),
        d=np.pad(space.d, ((0, len(output_matrix)), (0, 0))),
        mean=np.pad(space.mean, (0, len(output_matrix))),
        outputs=(*space.outputs, *flow_output_names(drag)),
        output_units=(*space.output_units, *units),
    )


def _water_velocity(system: System, drag: HullDrag, omega: NDArray, heading: float) -> NDArray:
    """Return the velocities (frequencies, 2 elements) along the drag directions [m/s per m]."""
    depth, gravity = system.hydro.depth, system.hydro.gravity
    intrinsic = doppler_shifted(omega, heading, system.doppler, depth, gravity)
    k = wavenumber(intrinsic, depth, gravity)
    velocity = wave_kinematics(intrinsic, k, depth, drag.position, heading).velocity
    return np.einsum("eai,eni->nea", drag.direction, velocity).reshape(len(omega), -1)


def _real_least_squares(basis: NDArray, target: NDArray) -> NDArray:
    """Return the real matrix x that minimises |basis x - target| for complex matrices."""
    size = np.linalg.norm(basis, axis=0)
    matrix = np.vstack([basis.real, basis.imag]) / size
    solution = np.linalg.lstsq(matrix, np.vstack([target.real, target.imag]), rcond=_RANK)[0]
    return solution / size[:, None]
