"""Sensitivity of the frequency-domain responses to errors of a fitted radiation and wave force.

A state space is to have the responses of the frequency-domain model, between the frequencies of the
hydrodynamic data too. The fits of radiation and wave force are therefore evaluated by the
responses.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import pairwise

import numpy as np
from numpy.typing import NDArray

from model.conventions import freeze
from model.dynamics.dofs import reindex, unit_platform_forces
from model.frequencies import midpoints
from model.state_space.equations import LinearEquations, froude_factor

# A phase error of 2 degrees counts as much as a relative error of 2 % in the magnitude.
PHASE_WEIGHT = 0.02 / np.radians(2.0)
SMALL = 0.1  # of its peak, below which a response needs less relative accuracy
_FAINT = 0.02  # of its peak, below which the relative error of a response does not count
# Of the largest channel of the same unit: a channel with a smaller peak is not excited, for example
# sway in head waves.
_UNEXCITED = 1e-3
# A resonance is too sharp to be followed where this hysteretic damping, for channels and for the
# platform's own motions, changes the response by more than _SHARP.
_LOSS_FACTORS = (5e-5, 2e-3)
_MARGIN = 1.25  # on the size of the responses that count in the fits
_SHARP = 0.3  # that of a mode whose own loss factor is about twice the added one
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
    gain : (n, c, l) array
        Complex response of each channel to unit wave loads in the state space.
    inverse_size : (n, c) array
        One over the complex response of the frequency-domain model, zero where it does not count.
    data : (n,) array
        True at the frequencies of the hydrodynamic data.
    weight, phase_weight : (n, c) array
        Of the relative errors of magnitude and phase; below 1 for small responses.
    """

    omega: NDArray
    gain: NDArray
    inverse_size: NDArray
    data: NDArray
    weight: NDArray | float = 1.0
    phase_weight: NDArray | float = 1.0

    def __post_init__(self) -> None:
        freeze(self, omega=("n",), gain=("n", "c", "l"), inverse_size=("n", "c"))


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
        middle = midpoints(omega)
        np.maximum.at(out, np.searchsorted(middle, self.omega, side="right"), change)
        return np.maximum(out, out.mT)


def largest_of_unit(sizes: NDArray, units: Sequence[str]) -> NDArray:
    """Return for each channel (c,) the largest size among the channels of its unit."""
    return np.where(np.equal.outer(units, units), sizes, 0.0).max(axis=1, initial=0.0)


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
    of_unit = largest_of_unit(peak, units)
    return (size > _FAINT * peak) & (peak > _UNEXCITED * of_unit) & (size > 0)


def fitting_frequencies(
    equations: LinearEquations, data: NDArray, natural: NDArray, step: float
) -> NDArray:
    """Return the frequencies [rad/s] of the data in the band, others between, and at resonances.

    The step is the largest one at full scale.
    """
    (low, high), scale = equations.band, froude_factor(equations.system.hydro)
    nodes = data[(data > low) & (data < high)]
    pieces = [
        np.linspace(a, b, 1 + int(np.ceil((b - a) / (step * min(scale, 8 * a)))))
        for a, b in pairwise([low, *nodes, high])
    ]
    ends = np.outer(nodes[[0, -1]], _AROUND_ENDS).ravel()
    near = np.concatenate([np.outer(natural, _AROUND_RESONANCE).ravel(), ends])
    return np.unique(np.concatenate([*pieces, near[(near > low) & (near < high)]]))


def response_sensitivity(
    equations: LinearEquations, omega: NDArray, wave_loads: NDArray, data: NDArray, natural: NDArray
) -> ResponseSensitivity:
    """Return the responses at `fitting_frequencies` (n,) and their sensitivity to the radiation.

    The wave loads (n, q + c) are those per metre of amplitude at one heading.
    """
    unit, at_nodes = unit_platform_forces(equations.dofs), np.isin(omega, data)
    (motion, gain), (_, lossy), (own_lossy, _) = (
        equations.responses(omega, loss) for loss in (0.0, *_LOSS_FACTORS)
    )
    q, gains, motions, inverses = len(unit), [], [], []
    for loads in (wave_loads[..., None], equations.wind_loads(omega)[..., :1]):
        exact, damped = (gain @ loads)[..., 0], (lossy @ loads)[..., 0]
        used, inverse = _counted(exact, _smooth(exact, damped), equations.outputs.units, at_nodes)
        gains.append(gain[:, used, :q] @ unit)
        motions.append((unit.T @ motion @ loads).mT.repeat(used.sum(), axis=1))
        inverses.append(inverse)
    compliance, damped = (unit.T @ x[..., :q] @ unit for x in (motion, own_lossy))
    exact, damped = np.einsum("knii->kni", [compliance, damped])
    smooth = _smooth(exact, damped) & (omega <= omega[at_nodes][-1])[:, None]
    own, inverse = _counted(exact, smooth, _PLATFORM_UNITS, at_nodes)
    return ResponseSensitivity(
        omega=omega,
        gain=np.concatenate([*gains, compliance[:, own]], axis=1),
        motion=np.concatenate([*motions, compliance.mT[:, own]], axis=1),
        inverse_size=np.concatenate([*inverses, inverse], axis=1),
        compliance=compliance,
        radiation=equations.radiation(omega),
        data=at_nodes,
        natural=natural,
    )


def force_targets(
    exact: LinearEquations,
    fitted: LinearEquations,
    omega: NDArray,
    force: NDArray,
    names: tuple[str, ...],
    data: NDArray,
) -> ForceTargets:
    """Return the responses to named wave loads (n, l) that the fitted equations are to have.

    Those that the radiation fit changes much do not count: at a resonance without damping the wave
    force would have to make up for it.
    """
    radiating = replace(exact, radiation=fitted.radiation)
    gain, lossy, changed, final = (
        reindex(equations.responses(omega, loss)[1], tuple(exact.loads), names)
        for equations, loss in ((exact, 0), (exact, _LOSS_FACTORS[0]), (radiating, 0), (fitted, 0))
    )
    response, damped = (np.einsum("ncl,nl->nc", g, force) for g in (gain, lossy))
    follows = np.linalg.norm(changed - gain, axis=2) < _FOLLOWED * np.linalg.norm(gain, axis=2)
    valid, at_nodes = follows & _smooth(response, damped), np.isin(omega, data)
    used, inverse = _counted(response, valid, exact.outputs.units, at_nodes)
    response, valid = response[:, used], valid[:, used]
    weight = np.minimum(np.abs(response) / (SMALL * np.abs(response[at_nodes]).max(axis=0)), 1.0)
    return ForceTargets(
        omega=omega,
        gain=final[:, used],
        inverse_size=valid / np.where(valid, response, 1.0),
        data=at_nodes,
        weight=np.maximum(weight, inverse != 0),
        phase_weight=np.maximum(weight, PHASE_WEIGHT * (inverse != 0)),
    )


def _smooth(exact: NDArray, damped: NDArray) -> NDArray:
    return np.abs(damped - exact) < _SHARP * np.abs(exact)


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
