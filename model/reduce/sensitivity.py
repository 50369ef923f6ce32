"""Sensitivity of the frequency-domain responses to errors of a fitted radiation and wave force.

A state space is to have the responses of the frequency-domain model, between the frequencies of the
hydrodynamic data too. The fits of radiation and wave force are therefore evaluated by the
responses.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import pairwise

import numpy as np
from numpy.typing import ArrayLike, NDArray

from model.conventions import freeze
from model.dynamics.dofs import platform_matrix, unit_platform_forces
from model.hydro.coefficients import infinite_added_mass
from model.hydro.radiation import retardation_transform
from model.loads.channels import LinearOutputs
from model.system.assemble import MeanPosition, System

# A phase error of 2 degrees counts as much as a relative error of 2 % in the magnitude.
PHASE_WEIGHT = 0.02 / np.radians(2.0)
_FAINT = 0.02  # of its peak, below which the relative error of a response does not count
# Of the largest channel of the same unit: a channel with a smaller peak is not excited, for example
# sway in head waves.
_UNEXCITED = 1e-3
# A resonance is too sharp to be followed where this hysteretic damping, for channels and for the
# platform's own motions, changes the response by more than _SHARP.
_LOSS_FACTORS = (5e-5, 2e-3)
_MARGIN = 1.25  # on the size of the responses that count in the fits
_SHARP = 0.3
_FOLLOWED = 0.05  # relative change of a response by the error of the radiation fit
_PLATFORM_UNITS = ("m",) * 3 + ("rad",) * 3
# Frequencies about each end of the data and about each resonance, relative to them
_AROUND_ENDS = 1 + np.linspace(-0.02, 0.02, 17)
_FLANKS = np.array([0.0003, 0.001, 0.003, 0.007, 0.015, 0.03])
_AROUND_RESONANCE = 1 + np.concatenate([-_FLANKS[::-1], [0.0], _FLANKS])


@dataclass(frozen=True, eq=False, kw_only=True)
class ForceTargets:
    """Responses that a fitted wave force is to produce in a state space.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    gain : (n, c, 6) array
        Complex response of each channel to unit wave forces in the state space.
    inverse_size : (n, c) array
        One over the complex response of the frequency-domain model, zero where it does not count.
    data : (n,) array
        True at the frequencies of the hydrodynamic data.
    """

    omega: NDArray
    gain: NDArray
    inverse_size: NDArray
    data: NDArray

    def __post_init__(self) -> None:
        freeze(self, omega=("n",), gain=("n", "c", 6), inverse_size=("n", "c"))


@dataclass(frozen=True, eq=False, kw_only=True)
class ResponseSensitivity:
    """Responses (r) of the frequency-domain model and their dependence on the radiation.

    The responses are channels to waves, channels to wind, and each platform motion to a force in
    its own direction.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    gain : (n, r, 6) array
        Complex response to unit forces on the platform.
    motion : (n, r, 6) array
        Complex motion of the platform that goes with the response.
    inverse_size : (n, r) array
        One over the complex response, zero where it does not count.
    by_waves : (r,) array
        True for channels to waves.
    compliance : (n, 6, 6) array
        Complex motion of the platform under unit forces.
    radiation : (n, 6, 6) array
        K = B + i omega (A - A_inf) of the data.
    data : (n,) array
        True at the frequencies of the hydrodynamic data.
    natural : (k,) array
        Frequencies of the modes [rad/s].
    """

    omega: NDArray
    gain: NDArray
    motion: NDArray
    inverse_size: NDArray
    by_waves: NDArray
    compliance: NDArray
    radiation: NDArray
    data: NDArray
    natural: NDArray

    def __post_init__(self) -> None:
        freeze(
            self,
            omega=("n",),
            gain=("n", "r", 6),
            motion=("n", "r", 6),
            inverse_size=("n", "r"),
            compliance=("n", 6, 6),
            radiation=("n", 6, 6),
            natural=("k",),
        )

    def gain_with(self, radiation: NDArray) -> NDArray:
        """Return the gain (n, r, 6) with another K (n, 6, 6) in place of that of the data."""
        change = 1j * self.omega[:, None, None] * (radiation - self.radiation)
        return self.gain @ np.linalg.inv(np.eye(6) + change @ self.compliance)

    def force_targets(self, radiation: NDArray) -> ForceTargets:
        """Return the responses to waves for a state space whose radiation is K (n, 6, 6).

        Those that the error of K changes much do not count: at a resonance without damping the wave
        force would have to make up for it.
        """
        gain = self.gain_with(radiation)
        change = np.linalg.norm(gain - self.gain, axis=2)
        follows = change < _FOLLOWED * np.linalg.norm(self.gain, axis=2)
        return ForceTargets(
            omega=self.omega,
            gain=gain[:, self.by_waves],
            inverse_size=np.where(follows, self.inverse_size, 0.0)[:, self.by_waves],
            data=self.data,
        )

    def to_radiation(self, omega: NDArray) -> NDArray:
        """Return the largest relative change of a response per unit error of K.

        Parameters
        ----------
        omega : (k,) array
            Ascending frequencies [rad/s]. Each one takes the largest value up to halfway to its
            neighbours.

        Returns
        -------
        (k, 6, 6) array
        """
        force = np.abs(self.gain * self.inverse_size[..., None])
        rate = self.omega[:, None, None] * np.abs(self.motion)
        change = (force[..., None] * rate[..., None, :]).max(axis=1)
        out = np.zeros((len(omega), 6, 6))
        middle = (omega[1:] + omega[:-1]) / 2
        np.maximum.at(out, np.searchsorted(middle, self.omega, side="right"), change)
        return np.maximum(out, np.swapaxes(out, 1, 2))


def excited(size: NDArray, units: Sequence[str], peak: NDArray | None = None) -> NDArray:
    """Return where responses are large enough to be compared.

    Parameters
    ----------
    size : (n, c) array
        Magnitudes of the responses.
    units : (c,) sequence of str
        Channels of one unit are compared with each other.
    peak : (c,) array, optional
        By default the largest of `size`.

    Returns
    -------
    (n, c) array of bool
    """
    peak = size.max(axis=0) if peak is None else peak
    largest: dict[str, float] = {}
    for p, unit in zip(peak, units, strict=True):
        largest[unit] = max(p, largest.get(unit, 0.0))
    of_unit = np.array([largest[unit] for unit in units])
    return (size > _FAINT * peak) & (peak > _UNEXCITED * of_unit) & (size > 0)


def force_gain(
    system: System,
    mean: MeanPosition,
    outputs: LinearOutputs,
    drag_damping: NDArray,
    omega: ArrayLike,
) -> NDArray:
    """Return the response of the channels to unit forces and moments on the platform.

    Parameters
    ----------
    drag_damping : (6, 6) array
        Of the solved response.
    omega : (n,) array
        Angular frequency [rad/s].

    Returns
    -------
    (n, c, 6) array
        Complex.
    """
    omega = np.asarray(omega, dtype=float)
    motion = _motion_under(system, mean, drag_damping, omega, unit_platform_forces(system.dofs))[0]
    return _output_rows(outputs, omega) @ motion


def response_sensitivity(
    system: System,
    mean: MeanPosition,
    outputs: LinearOutputs,
    drag_damping: NDArray,
    wave_force: Callable[[NDArray], NDArray],
    band: tuple[float, float],
    *,
    data: ArrayLike | None = None,
    natural: ArrayLike = (),
    step: float = 0.01,
) -> ResponseSensitivity:
    """Return the responses of the frequency-domain model and their sensitivity to the radiation.

    Parameters
    ----------
    system, mean, outputs, drag_damping
        As in `force_gain`.
    wave_force : callable
        Takes frequencies (n) [rad/s], returns the wave force (n, 6) per metre of wave amplitude.
    band : tuple of float
        Lowest and highest frequency [rad/s].
    data : (d,) array, optional
        Frequencies of the hydrodynamic data [rad/s]. The default is those of the system.
    natural : (k,) array
        Frequencies of the modes [rad/s].
    step : float
        Largest distance between frequencies [rad/s].

    Returns
    -------
    ResponseSensitivity
        At the frequencies of the data, in steps between them, and about resonances.
    """
    nodes = np.asarray(system.hydro.omega if data is None else data, dtype=float)
    nodes = nodes[(nodes > band[0]) & (nodes < band[1])]
    natural = np.asarray(natural, dtype=float)
    omega = _frequencies(nodes, band, natural, step)
    at_nodes, rows = np.isin(omega, nodes), _output_rows(outputs, omega)
    unit = unit_platform_forces(system.dofs)
    wind = system.wind_force[:, None][:, : int(np.any(system.wind_force))]
    forces, waves = np.concatenate([unit, wind], axis=1), wave_force(omega)

    def responses(motion: NDArray) -> list[NDArray]:
        """Return the channels (n, c) to waves and to wind, and the platform to its own forces."""
        by_force = rows @ motion
        to_wind = np.moveaxis(by_force[..., 6:], 2, 0) + outputs.wind[:, 0]
        own = np.einsum("nii->ni", unit.T @ motion[..., :6])
        return [np.einsum("ncj,nj->nc", by_force[..., :6], waves), *to_wind, own]

    motion, *damped = _motion_under(system, mean, drag_damping, omega, forces, _LOSS_FACTORS)
    exact, (lossy, own_lossy) = responses(motion), map(responses, damped)
    smooth = [
        np.abs(y - x) < _SHARP * np.abs(x)
        for x, y in zip(exact, [*lossy[:-1], own_lossy[-1]], strict=True)
    ]
    smooth[-1] &= (omega <= nodes[-1])[:, None]
    units = [outputs.units] * (len(exact) - 1) + [_PLATFORM_UNITS]
    counted = [_counted(*item, at_nodes) for item in zip(exact, smooth, units, strict=True)]

    gain, compliance = rows @ motion[..., :6], unit.T @ motion[..., :6]
    causes = [
        np.einsum("nij,nj->ni", compliance, waves),
        *np.moveaxis(unit.T @ motion[..., 6:], 2, 0),
    ]
    channels = [used for used, _ in counted[:-1]]
    own = counted[-1][0]
    gains = [gain[:, used] for used in channels]
    driven = [np.broadcast_to(x[:, None], g.shape) for x, g in zip(causes, gains, strict=True)]
    gains.append(compliance[:, own])
    return ResponseSensitivity(
        omega=omega,
        gain=np.concatenate(gains, axis=1),
        motion=np.concatenate([*driven, np.swapaxes(compliance, 1, 2)[:, own]], axis=1),
        inverse_size=np.concatenate([inverse for _, inverse in counted], axis=1),
        by_waves=np.arange(sum(g.shape[1] for g in gains)) < gains[0].shape[1],
        compliance=compliance,
        radiation=retardation_transform(system.hydro, omega),
        data=at_nodes,
        natural=natural,
    )


def _frequencies(nodes, band, natural, step: float) -> NDArray:
    """Return the nodes and band ends with steps between them, and frequencies about resonances."""
    edges = np.concatenate([band[:1], nodes, band[1:]])
    pieces = [
        np.linspace(a, b, 1 + int(np.ceil((b - a) / min(step, 8 * step * a))))
        for a, b in pairwise(edges)
    ]
    ends = np.outer(nodes[[0, -1]], _AROUND_ENDS).ravel()
    near = np.concatenate([np.outer(natural, _AROUND_RESONANCE).ravel(), ends])
    return np.unique(np.concatenate([*pieces, near[(near > band[0]) & (near < band[1])]]))


def _output_rows(outputs: LinearOutputs, omega: NDArray) -> NDArray:
    """Return the channels (n, c, q) per unit motion of the degrees of freedom."""
    iw = 1j * omega[:, None, None]
    return outputs.position + iw * outputs.velocity + iw**2 * outputs.acceleration


def _motion_under(
    system: System, mean: MeanPosition, drag_damping, omega, forces, loss_factors=()
) -> NDArray:
    """Return the motions (1 + l, n, q, k) under forces (q, k), without and with hysteretic damping.

    The radiation is symmetric, as that of the state space.
    """
    iw = 1j * omega[:, None, None]
    stiffness = mean.stiffness + iw * system.damping + iw**2 * system.mass
    water = iw * (retardation_transform(system.hydro, omega) + drag_damping)
    water = water + iw**2 * infinite_added_mass(system.hydro)
    stiffness += platform_matrix(system.dofs, water)
    loss = 1j * np.array([0.0, *loss_factors])[:, None, None, None] * mean.stiffness
    return np.linalg.solve(
        stiffness + loss, np.broadcast_to(forces + 0j, (len(omega), *forces.shape))
    )


def _counted(response, smooth, units, at_nodes) -> tuple[NDArray, NDArray]:
    """Return which of the responses (n, c) count anywhere, and one over those (n, used).

    The peak is that at the frequencies of the data, since the peak of an undamped resonance depends
    on the distance between frequencies.
    """
    size = np.abs(response)
    # The margin is for comparisons at other frequencies, where the peaks may be lower.
    counts = excited(_MARGIN * size, units, size[at_nodes].max(axis=0)) & smooth
    used = counts.any(axis=0)
    return used, np.where(counts, 1 / np.where(counts, response, 1.0), 0.0)[:, used]
