"""The velocity of the water at the drag elements, from the states of the wave filters.

A wave filter remembers the elevation around the present time. The water velocities are linear in
that elevation, as the wave forces are, so they are fitted as further outputs of the same states.
So is the linearised drag in the wave forces, which Morison's drag of the actual flow replaces.

Theory: docs/theory/methods.md#drag-of-the-hull
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

import numpy as np

from fowtio_model.environment.airy import doppler_shifted, wave_kinematics, wavenumber
from fowtio_model.interpolation import interpolate
from fowtio_model.state_space.equations import LinearEquations
from fowtio_model.state_space.excitation import ExcitationFit
from fowtio_model.state_space.hull_drag import HullDrag
from fowtio_model.state_space.lead_time import broad_spectrum
from fowtio_model.state_space.rational import frequency_response
from fowtio_model.state_space.reduction import Reduction
from fowtio_model.state_space.state_space import StateSpace
from fowtio_model.system.assemble import System

_FREQUENCIES = 2000  # many times the number of states, so that no pole falls between them
_NOISE = 1e-3  # of the broad spectrum, at all frequencies; it keeps the gain small beside the seas
_RANK = 1e-6  # weaker combinations of the states would amplify the errors of an integrator


def flow_output_names(drag: HullDrag) -> tuple[str, ...]:
    """Return the names of six linearised drag forces, and of two water velocities per element."""
    return tuple(f"wave_flow_{k}" for k in range(6 + 2 * len(drag.motion)))


def fit_flow(
    reduction: Reduction, columns: Mapping[str, int], drag: HullDrag, exciting: np.ndarray
) -> np.ndarray:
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
    omega, weight = filter_grid(equations)
    coefficients = []
    for name, fit in reduction.excitation.items():
        force = interpolate(omega, waves.omega, exciting[columns[name]])
        velocity = _water_velocity(equations.system, drag, omega, waves.heading[columns[name]])
        # The outputs have the same delay as the wave forces, and vanish above the band.
        delay = np.exp(-1j * omega * fit.shift) * (omega <= band_top)
        target = np.hstack([force, velocity]) * delay[:, None]
        coefficients.append(filter_outputs(fit, omega, target, weight))
    return np.hstack(coefficients)


def filter_grid(equations: LinearEquations) -> tuple[np.ndarray, np.ndarray]:
    """Return frequencies [rad/s] and weights (frequencies,) for further outputs of a filter."""
    _, band_top = equations.band
    omega = np.linspace(0.0, 2 * band_top, _FREQUENCIES + 1)[1:]
    return omega, np.sqrt(broad_spectrum(equations, omega) + _NOISE)


def filter_outputs(
    fit: ExcitationFit, omega: np.ndarray, target: np.ndarray, weight: np.ndarray
) -> np.ndarray:
    """Return the output matrix (outputs, states) with which a wave filter best meets a target.

    `target` (frequencies, outputs) is the wanted response to the elevation at omega [rad/s], and
    `weight` (frequencies,) multiplies its errors.
    """
    # The responses (frequencies, states) of the filter's states are the basis of the fit.
    states = frequency_response(fit.a, fit.b[:, None], np.eye(len(fit.a)), omega)[..., 0]
    return _real_least_squares(weight[:, None] * states, weight[:, None] * target).T


def with_filter_outputs(
    space: StateSpace, matrix: np.ndarray, units: Mapping[str, str]
) -> StateSpace:
    """Append outputs, with their `units` by name, that combine the states of all wave filters."""
    # The states of the wave filters are the last of the shared states.
    filter_states = space.shared[len(space.shared) - matrix.shape[1] :]
    return replace(
        space,
        c=np.vstack([space.c, matrix @ filter_states]),
        d=np.pad(space.d, ((0, len(matrix)), (0, 0))),
        mean=np.pad(space.mean, (0, len(matrix))),
        outputs=(*space.outputs, *units),
        output_units=(*space.output_units, *units.values()),
    )


def with_flow(
    space: StateSpace, drag: HullDrag, flow: np.ndarray, growth: np.ndarray
) -> StateSpace:
    """Append the linearised wave drag and the water velocities to the outputs of a state space.

    `flow` (6 + 2 × elements, states) is their output matrix from `fit_flow`. `growth` (6,) is
    the relative increase of that drag from the fitted load case to this operating point.
    """
    grown = flow.copy()
    grown[:6] *= 1 + growth[:, None]  # the drag forces, which precede the velocities
    units = ["N"] * 3 + ["N m"] * 3 + ["m/s"] * (len(flow) - 6)
    return with_filter_outputs(space, grown, dict(zip(flow_output_names(drag), units, strict=True)))


def _water_velocity(
    system: System, drag: HullDrag, omega: np.ndarray, heading: float
) -> np.ndarray:
    """Return the velocities (frequencies, 2 elements) along the drag directions [m/s per m]."""
    depth, gravity = system.hydro.depth, system.hydro.gravity
    intrinsic = doppler_shifted(omega, heading, system.doppler, depth, gravity)
    k = wavenumber(intrinsic, depth, gravity)
    velocity = wave_kinematics(intrinsic, k, depth, drag.position, heading).velocity
    return np.einsum("eai,eni->nea", drag.direction, velocity).reshape(len(omega), -1)


def _real_least_squares(basis: np.ndarray, target: np.ndarray) -> np.ndarray:
    """Return the real matrix x that minimises |basis x - target| for complex matrices."""
    size = np.linalg.norm(basis, axis=0)
    matrix = np.vstack([basis.real, basis.imag]) / size
    solution = np.linalg.lstsq(matrix, np.vstack([target.real, target.imag]), rcond=_RANK)[0]
    return solution / size[:, None]
