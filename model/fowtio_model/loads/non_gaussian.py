"""Skewness and kurtosis of non-Gaussian responses, and their effect on the extremes.

A response of first and second order, y = Re{vᵀz} + z*Mz with independent complex Gaussian z, has
the cumulants κₙ = (n - 1)! tr Mⁿ + n!/4 v*Mⁿ⁻²v (the linear part from n = 2 on). The waves of slow
drift are such z; so are the motions that a tension depends on by its first and second derivative.

Source: Naess (1985); Winterstein et al. (1994), for the Hermite model of extremes.

Theory: docs/theory/floater.md#statistics
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio_model.cumulants import quadratic_cumulants
from fowtio_model.dynamics import batch
from fowtio_model.dynamics.dofs import reindex, unit_platform_forces
from fowtio_model.dynamics.motion import as_real
from fowtio_model.frequencies import resampling_weights
from fowtio_model.hydro.slow_drift import DriftingSea
from fowtio_model.loads.channels import (
    LinearOutputs,
    about_mean,
    channel_output_matrix,
    channel_transfer,
)
from fowtio_model.system.response import Response

_EVERY = 2  # of the frequencies of slow drift: moments need fewer than variances
_MINIMUM_ENERGY = 1.5e-2  # of the largest value of the wave spectrum


def channel_shape(
    outputs: LinearOutputs, response: Response, variance: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return skewness and excess kurtosis (..., channels) of channels.

    They are due to slow drift in waves of one heading, the chordwise force on parked and idling
    blades, and tensions that grow more than linearly with the offset. The cumulants of these add
    up. Drag is left out, and `record_peaks` has the effect of an operating rotor.

    Parameters
    ----------
    outputs : LinearOutputs
        The channels.
    response : Response
        The response in one load case, or in many with a leading axis.
    variance : (..., channels) array
        Total variances of the channels, which normalise the cumulants.
    """
    excitation = response.excitation
    headings = len(excitation.heading)
    sea = excitation if isinstance(excitation, DriftingSea) and headings == 1 else None

    third, fourth = _tension_cumulants(outputs, response)
    further_cumulants = []  # pairs of the third and the fourth
    if sea is not None:
        to_waves = channel_transfer(outputs, response.to_rotor_inputs())[..., 0, :]  # one heading
        further_cumulants.append(_drift_cumulants(outputs, response, sea, to_waves))
    if outputs.gust_cumulants is not None:
        by_name = outputs.gust_cumulants(excitation.omega)
        by_channel = [by_name.get(name, np.zeros(2)) for name in outputs.names]
        further_cumulants.append(tuple(np.reshape(by_channel, (-1, 2)).T))
    for added_third, added_fourth in further_cumulants:
        third = third + added_third
        fourth = fourth + added_fourth

    varies = variance > 0
    variance = np.where(varies, variance, 1.0)
    return np.where(varies, third / variance**1.5, 0.0), np.where(varies, fourth / variance**2, 0.0)


def _tension_cumulants(outputs: LinearOutputs, response: Response) -> tuple[np.ndarray, np.ndarray]:
    """Return the third and fourth cumulants (..., channels) due to the curvature of channels."""
    shape = (*response.motion.shape[:-3], len(outputs.names))
    has_curvature = np.atleast_2d(outputs.curvature.any(axis=(-2, -1)))  # (designs, channels)
    curved = np.flatnonzero(has_curvature.any(axis=0))
    third, fourth = np.zeros((2, *shape))
    if len(curved):
        linearised = about_mean(outputs, response)
        covariance = response.covariance[..., None, :, :]
        slope = linearised.position[..., curved, :]
        curvature = outputs.curvature[..., curved, :, :]
        third[..., curved], fourth[..., curved] = quadratic_cumulants(slope, curvature, covariance)

    kinked = None if response.restoring is None else response.restoring.clipped_tensions
    if kinked is not None:
        # Where seabed friction at times reduces a tension to zero, that tension is tabulated in
        # `clipped_tensions`. The table contains the curvature already, which must not count twice.
        tension_names = response.force_channels[0].names  # the moorings come first
        is_smooth = ~reindex(kinked, tension_names, outputs.names, -2).any(axis=-1)
        return third * is_smooth, fourth * is_smooth
    return third, fourth


def _drift_cumulants(
    outputs: LinearOutputs, response: Response, sea: DriftingSea, to_waves: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the third and fourth cumulants (..., channels) due to the slow drift of one heading.

    `to_waves` (..., channels, frequencies) are the first-order transfer functions. Each load case
    is computed in the band of frequencies in which its own waves have energy.
    """
    # Cumulants need fewer frequencies than variances do, so the uniform grid is thinned.
    grid = sea.drift.grid[::_EVERY]
    step = _EVERY * sea.drift.step
    spectrum = sea.waves[..., 0, ::_EVERY]
    spectra = spectrum.reshape(-1, spectrum.shape[-1])  # (cases, grid)
    bands = [_with_energy(values) for values in spectra]

    # The quadratic transfer function (QTF), on all DOFs on which it or the drag acts.
    kernel = sea.drift.kernel(response.excitation.heading[0])
    dofs = kernel.dofs
    drag = response.drift_drag
    if drag is not None:
        dofs = np.union1d(dofs, drag.dofs)
        drag = replace(drag, force=drag.force[..., dofs])
    qtf = np.zeros((len(grid), len(grid), len(dofs)), dtype=np.complex64)
    qtf[..., np.searchsorted(dofs, kernel.dofs)] = kernel.transfer[::_EVERY, ::_EVERY]

    # A channel responds to each wave, and to the force of each pair at its difference frequency.
    differences = np.arange(max(2, *map(len, bands))) * step
    to_force = _channels_per_force(outputs, response, differences, dofs)
    to_force[..., differences > sea.drift.band[1], :, :] = 0.0
    to_force = to_force.reshape(-1, *to_force.shape[-3:])  # (cases, differences, channels, dofs)
    per_wave = to_waves[..., _nearest(response.excitation.omega, grid)]
    per_wave = per_wave.reshape(-1, *per_wave.shape[-2:])  # (cases, channels, grid)

    # Channels that the slow forces do not move keep zero cumulants.
    shape = (*spectrum.shape[:-1], len(outputs.names))
    responding = np.flatnonzero(to_force.any(axis=(0, 1, 3)))
    if not len(responding):
        return np.zeros(shape), np.zeros(shape)

    cumulants = np.zeros((2, len(spectra), len(outputs.names)))
    to_force = to_force[:, :, responding]
    per_wave = per_wave[:, responding]
    for case, band in enumerate(bands):
        in_band = slice(band[0], band[-1] + 1)
        case_qtf = qtf[in_band, in_band]
        if drag is not None:
            has_case_axis = drag.force.ndim != 2
            case_drag = batch.take(drag, case) if has_case_axis else drag
            case_qtf = case_qtf + case_drag.at(grid[band]).transfer
        # Each wave has the amplitude √(2 S Δω), and the force of a pair grows with their product.
        amplitude = np.sqrt(2 * step * spectra[case, band]).astype(np.float32)
        pair_forces = case_qtf * (amplitude[:, None] * amplitude)[..., None]
        linear_response = per_wave[case][:, band] * amplitude
        cumulants[:, case, responding] = _cumulants(to_force[case], pair_forces, linear_response)
    third, fourth = cumulants.reshape(2, *shape)
    return third, fourth


def _with_energy(spectrum: np.ndarray) -> np.ndarray:
    """Return the indices from the first to the last frequency with wave energy."""
    energetic = np.flatnonzero(spectrum >= _MINIMUM_ENERGY * spectrum.max())
    return np.arange(energetic[0], energetic[-1] + 1)


def _cumulants(
    to_force: np.ndarray, forces: np.ndarray, waves: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return the third and fourth cumulants (channels,) of the channels of one load case.

    κ₃ = 2 tr M³ + 3/2 v*Mv and κ₄ = 6 tr M⁴ + 6 v*M²v, where v is the linear response to each wave
    and the Hermitian M[i, j] the slow response to the pair of waves i and j (Naess 1985).

    Parameters
    ----------
    to_force : (differences, channels, dofs) complex array
        Channels per unit slow force at multiples of the step between the waves, from zero.
    forces : (waves, waves, dofs) complex array
        Slow forces of pairs of waves.
    waves : (channels, waves) complex array
        Linear responses to the waves.
    """
    count = len(forces)
    channels = to_force.shape[1]

    # Both factors of M are normalised, so that its fourth power fits single precision.
    tiny = np.finfo(np.float32).tiny
    largest_gain = np.abs(to_force).max(axis=(0, 2), initial=tiny)
    largest_force = np.abs(forces).max(initial=tiny)
    scale = largest_gain * largest_force
    gain = (to_force[:count] / largest_gain[:, None]).transpose(1, 2, 0)
    gain = gain.astype(np.complex64, order="C")
    scaled_forces = np.moveaxis(forces / largest_force, -1, 0).astype(np.complex64, order="C")
    matrix = _pair_response(gain, scaled_forces)

    # The trace of a product of Hermitian matrices is the scalar product of their elements.
    m = as_real(matrix).reshape(channels, -1)
    m_squared = as_real(matrix @ matrix).reshape(channels, -1)
    v = waves.astype(np.complex64)
    mv = (matrix @ v[..., None])[..., 0]
    third = 2 * scale**3 * _products(m, m_squared) + 1.5 * scale * _products(v, mv)
    fourth = 6 * scale**4 * _products(m_squared, m_squared) + 6 * scale**2 * _products(mv, mv)
    return third, fourth


def _pair_response(gain: np.ndarray, forces: np.ndarray) -> np.ndarray:
    """Return the response M (channels, waves, waves) to the slow force of each pair of waves.

    M[i, j] is the sum of gain[i - j] forces[i, j] over the DOFs. `forces` is (dofs, waves, waves),
    and `gain` (channels, dofs, waves) is the response per force at the differences 0, 1, 2, ...
    """
    count = forces.shape[-1]
    at_negative_differences = gain[..., :0:-1].conj()
    both_signs = np.concatenate([at_negative_differences, gain], axis=-1)
    # A Toeplitz view (channels, dofs, waves, waves) has the gain at the difference i - j.
    pair_gain = np.lib.stride_tricks.sliding_window_view(both_signs, count, axis=-1)[..., ::-1]
    matrix = np.multiply(pair_gain[:, 0], forces[0], order="C")
    for dof in range(1, len(forces)):
        matrix += pair_gain[:, dof] * forces[dof]
    return matrix


def _products(one: np.ndarray, other: np.ndarray) -> np.ndarray:
    """Return the real parts of the scalar products (channels,) of vectors (channels, n)."""
    return np.einsum("cn,cn->c", one.conj(), other).real


def _channels_per_force(
    outputs: LinearOutputs, response: Response, uniform: np.ndarray, dofs: np.ndarray
) -> np.ndarray:
    """Return the transfer functions (..., uniform, channels, dofs) from forces to channels.

    The forces act on the platform DOFs with the indices `dofs`, at the `uniform` frequencies 0, Δ,
    2Δ, ... [rad/s]. Channels per force are channels per motion times motion per force.
    """
    unit_forces = unit_platform_forces(response.dofs)[:, dofs]
    motion_per_force = _resampled_motion(response, unit_forces, uniform)
    nearest_frequencies = _nearest(response.excitation.omega, uniform)
    channels_per_motion = channel_output_matrix(outputs, response, nearest_frequencies)
    return channels_per_motion @ motion_per_force


def _resampled_motion(response: Response, forces: np.ndarray, uniform: np.ndarray) -> np.ndarray:
    """Return the motion (..., uniform, dofs, forces) due to harmonic forces (dofs, forces).

    A slow resonance may lie between two of the `uniform` frequencies [rad/s]. The motion x is
    therefore solved on the grid of the response, and averaged around each uniform frequency. Near
    zero, that average includes negative frequencies, where x(-ω) is the conjugate of x(ω).
    """
    positive_weights, negative_weights = resampling_weights(response.excitation.omega, uniform)
    _, frequency_count = positive_weights.shape  # the averages need no higher frequencies
    motion = np.linalg.solve(response.stiffness_at(np.arange(frequency_count)), forces)

    batch_shape = motion.shape[:-3]
    by_frequency = motion.reshape(*batch_shape, frequency_count, -1)
    averaged = positive_weights @ by_frequency + negative_weights @ by_frequency.conj()
    return averaged.reshape(*batch_shape, len(uniform), *forces.shape)


def _nearest(omega: np.ndarray, wanted: np.ndarray) -> np.ndarray:
    """Return the indices of the nearest frequencies."""
    right = np.clip(np.searchsorted(omega, wanted), 1, len(omega) - 1)
    return right - (wanted - omega[right - 1] < omega[right] - wanted)
