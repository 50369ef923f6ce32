"""Periodic loads, and the loads of a single blade in the rotating frame.

A blade channel is collective + cosine cos ψ + sine sin ψ at the azimuth ψ. The collective part is
an ordinary channel. The mean cyclic parts are its 1P harmonic, and their spectra move by the rotor
speed. Periodic loads in the fixed frame excite the turbine at multiples of the rotor speed.

Theory: docs/theory/turbine.md
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from fowtio_model.dynamics.dofs import reindex
from fowtio_model.frequencies import band_edges, integration_weights
from fowtio_model.interpolation import interpolate
from fowtio_model.loads.channels import (
    ChannelResponse,
    LinearOutputs,
    channel_output_matrix,
    channel_response,
    response_spectra,
)
from fowtio_model.loads.periodic import Harmonics
from fowtio_model.system.response import Response
from fowtio_model.turbine.structure.channels import turning_channels
from fowtio_model.turbine.structure.interface import SWEPT, LinearTurbine

_NEGLIGIBLE = 2e-3  # probability of a frequency of the grid, over the largest of that harmonic
_COSINE, _SINE = slice(0, None, 2), slice(1, None, 2)  # they alternate among the cyclic channels


@dataclass(frozen=True, eq=False)
class RotatingLoads:
    """What the rotation adds to c channels of a response.

    Attributes
    ----------
    spectra : (..., frequencies, channels) array
        One-sided PSDs per rad/s of the random cyclic parts of the blade channels.
    periodic : Harmonics or None
        None if `spectra` contains them.
    lines : (..., frequencies, channels) array
        The variances of the harmonics as PSDs, which the variation of the rotor speed widens.
    speed_factors : (speeds, frequencies) array or None
        Factors on the spectra due to wind at equally probable rotor speeds; None at a fixed one.
    """

    spectra: np.ndarray
    periodic: Harmonics | None
    lines: np.ndarray
    speed_factors: np.ndarray | None = None


def rotating_loads(
    turbine: LinearTurbine, outputs: LinearOutputs, cyclic: LinearOutputs, response: Response
) -> RotatingLoads:
    """Return the harmonics of the rotor speed in all channels, and the cyclic loads of a blade.

    `cyclic` has the cosine and the sine part of each blade channel of the `outputs`; these are the
    `CYCLIC_ROWS` of the turbine.
    """
    omega = response.excitation.omega
    speed = turbine.matrices.rotor_speed
    fixed_orders, _ = turbine.periodic
    orders = np.arange(1, fixed_orders[-1] + 2)  # a blade feels one more than the fixed frame
    # As the rotor speed varies, each harmonic has a probability (orders, frequencies) on the grid.
    levels = np.array(turbine.speed_levels)
    speeds = np.abs(speed + levels)
    std = orders * SWEPT * speeds.std()
    weights = np.mean([_line_weights(omega, orders * level, std) for level in speeds], axis=0)

    # The harmonics in the fixed frame; order n has the index n - 1.
    of_outputs, of_cyclic = _periodic_response(
        turbine, (outputs, cyclic), response, weights[fixed_orders - 1]
    )
    amplitude = np.zeros((*of_outputs.shape[:-1], len(orders)), dtype=complex)
    amplitude[..., fixed_orders - 1] = of_outputs

    # A blade channel also gets its cyclic parts, transformed to the rotating frame.
    spectra = np.zeros((*of_outputs.shape[:-2], len(omega), len(outputs.names)))
    on_blade = [outputs.names.index(name) for name in turning_channels(cyclic.names)]
    if on_blade:
        channels = channel_response(cyclic, response)
        amplitude[..., on_blade, :] += _blade_harmonics(channels.mean, of_cyclic, fixed_orders)
        spectra[..., on_blade] = _blade_spectra(channels, response, speed)

    variance = np.abs(amplitude) ** 2 / 2 * (speed != 0)  # a rotor at rest has constant loads
    is_modulated = any(turbine.speed_levels) and turbine.turbulence
    return RotatingLoads(
        spectra=np.maximum(spectra, 0.0),
        periodic=Harmonics(fundamental=speed, orders=orders, amplitude=amplitude),
        lines=(variance @ (weights / integration_weights(omega))).mT,
        speed_factors=turbine.wind_at_rotor_speeds(omega, levels) if is_modulated else None,
    )


def _blade_harmonics(mean: np.ndarray, amplitude: np.ndarray, orders: np.ndarray) -> np.ndarray:
    """Return the harmonics of c cos ψ + s sin ψ, from order 1 to one above the highest given.

    This is the cyclic load on a blade at the azimuth ψ, where c and s are its cosine and sine parts
    in the fixed frame. They alternate along the channels. Their means (..., channels) give order 1,
    and their amplitudes (..., channels, orders) of order k give (c ∓ i s) / 2 at the orders k ± 1.
    """
    cosine, sine = amplitude[..., _COSINE, :], amplitude[..., _SINE, :]
    by_order = np.zeros((*cosine.shape[:-1], orders[-1] + 2), dtype=complex)
    by_order[..., 1] = mean[..., _COSINE] - 1j * mean[..., _SINE]
    by_order[..., orders + 1] += (cosine - 1j * sine) / 2
    by_order[..., orders - 1] += (cosine + 1j * sine) / 2
    return by_order[..., 1:]


def _blade_spectra(cyclic: ChannelResponse, response: Response, speed: float) -> np.ndarray:
    """Return the PSDs (..., frequencies, blade channels) of c cos ψ + s sin ψ for random c and s.

    The parts (c ∓ i s) / 2 have the PSDs (S_cc + S_ss) / 4 ± Im S_cs / 2. On the blade, their
    frequencies are shifted by ± the rotor speed [rad/s].
    """
    omega = response.excitation.omega
    spectra = response_spectra(cyclic, response)
    auto = (spectra[..., _COSINE] + spectra[..., _SINE]) / 4

    # Im S_cs / 2, summed over the uncorrelated inputs.
    cross = cyclic.transfer[..., _COSINE, :, :].conj() * cyclic.transfer[..., _SINE, :, :]
    input_spectra = response.excitation.stacked(cross.shape[-2])[..., None, :, :]
    quadrature = (cross.imag * input_spectra).sum(axis=-2).mT / 2
    return _shifted(auto + quadrature, omega, speed) + _shifted(auto - quadrature, omega, -speed)


def _line_weights(omega: np.ndarray, centre: np.ndarray, std: np.ndarray) -> np.ndarray:
    """Return the probability (orders, frequencies) that a harmonic lies in each band of a grid.

    Its frequency is Gaussian with the mean `centre` and the deviation `std` (orders,) [rad/s],
    widened by half a band so that the grid resolves it. A harmonic above the grid has zeros.
    """
    width = np.diff(band_edges(omega))
    spread = np.hypot(std, 0.5 * np.interp(centre, omega, width))[:, None]
    z = (omega - np.maximum(centre, omega[0])[:, None]) / spread
    weights = np.exp(-0.5 * np.minimum(z**2, 100.0)) * width  # an underflow would be slow
    is_significant = weights > _NEGLIGIBLE * weights.max(axis=1, keepdims=True)
    is_on_grid = centre < omega[-1]
    weights *= is_significant & is_on_grid[:, None]
    return weights / np.maximum(weights.sum(axis=1, keepdims=True), 1e-300)


def _periodic_response(
    turbine: LinearTurbine,
    groups: tuple[LinearOutputs, ...],
    response: Response,
    weights: np.ndarray,
) -> list[np.ndarray]:
    """Return the amplitudes (..., channels, orders) that the periodic loads cause in each group.

    `groups` are sets of output channels, and the orders are the harmonics nP of the rotor speed. As
    that speed varies, `weights` (orders, frequencies) is the probability that a harmonic lies at
    each frequency. An amplitude is the root mean square over these, with the phase of the mean.
    """
    index = np.flatnonzero(weights.any(axis=0))  # only frequencies with a harmonic are solved
    weights = weights.T[index, None]  # (frequencies, 1, orders)

    # If the azimuth decreases, the conjugate amplitudes are those of the positive frequencies.
    backward = turbine.matrices.rotor_speed < 0
    _, load_amplitudes = turbine.periodic
    loads = load_amplitudes.T.conj() if backward else load_amplitudes.T
    # The first rows of the loads act on the DOFs, and the others enter the channels directly.
    forces = reindex(loads[: len(turbine.dofs)], turbine.dofs, response.dofs, 0)
    motion = np.linalg.solve(response.stiffness_at(index), forces)

    amplitudes = []
    for outputs in groups:
        output_matrix = channel_output_matrix(outputs, response, index)
        values = output_matrix @ motion + outputs.of_turbine(loads)
        phase = np.angle((values * weights).sum(axis=-3)) * (-1 if backward else 1)
        rms = np.sqrt((np.abs(values) ** 2 * weights).sum(axis=-3))
        amplitudes.append(rms * np.exp(1j * phase))
    return amplitudes


def _shifted(psd: np.ndarray, omega: np.ndarray, change: float) -> np.ndarray:
    """Move PSDs (..., frequencies, channels) by a frequency [rad/s], and keep their variances."""
    edges = band_edges(omega)
    weights = integration_weights(omega)[:, None]
    # The variance above each edge. Summing from the top keeps the small tail accurate.
    above = np.cumsum((psd * weights)[..., ::-1, :], axis=-2)[..., ::-1, :]
    above = np.concatenate([above, np.zeros_like(above[..., :1, :])], axis=-2)

    # The outer bands take all that leaves the grid, and negative frequencies are folded back.
    limits = np.r_[0.0, edges[1:-1], np.inf]
    direct = -np.diff(interpolate(limits - change, edges, above, axis=-2), axis=-2)
    folded = np.diff(interpolate(-limits - change, edges, above, axis=-2), axis=-2)
    return (direct + folded) / weights
