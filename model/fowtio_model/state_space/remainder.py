"""Rational fits of forces that are known only by their frequency response.

These are dynamic mooring lines, third-order and filtered drag, forces added by the user, unsteady
aerodynamics, and the best linear approximation of a rotor in turbulence. Each input gets the fewest
poles with which the error changes no response by more than a tolerance.

Theory: docs/theory/methods.md#frequency-dependent-forces
"""

from __future__ import annotations

import operator
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from itertools import compress
from typing import Any, NamedTuple

import numpy as np

from fowtio_model.blocks import Block, Signals, connect, numbered
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.mooring.channels import is_tension
from fowtio_model.state_space.equations import (
    LinearEquations,
    Transfer,
    force_signals,
    motion_signals,
)
from fowtio_model.state_space.proper import fit_proper
from fowtio_model.state_space.rational import RationalFit, realisation
from fowtio_model.state_space.sensitivity import SMALL, excited
from fowtio_model.turbine.control.tangent import SENSED, SIGNALS

_TOLERANCE = 0.003  # of a response, per fitted term; several terms add up within the total of 2 %
_ORDERS = (0, 2, 4, 6, 8, 12, 16, 24)  # tried in turn
# The same for lines whose resonances are resolved; each needs a pair, and has little damping.
_LINE_ORDERS, _LINE_DAMPING = (0, 4, 8, 16, 24, 32, 48, 64), 0.001
_IMPROVEMENT = 1.2  # a higher order must reduce the error by this factor
_PATIENCE = 3  # higher orders without that improvement, after which no more are tried
_NODES = 200  # frequencies of a fit: more than eight for each pole of the highest order
_SPEED_DECAY = 0.1  # of the highest frequency of the band; the fit can cancel any such pole
# Weights above the band. Turbulence excites the modes of blades and tower there, whose responses
# then err by 1 % per term. Lines have too many resonances to follow, and only keep their damping.
_ABOVE_BAND, _LINES_ABOVE_BAND = 0.3, 0.03


class PoleSearch(NamedTuple):
    """A fit, and the weighted error that the last full search for its poles has reached."""

    fit: RationalFit
    error: float


Searches = Mapping[str, PoleSearch]
"""The searches of an operating point, by their fit and input."""
Caller = Callable[..., Any]
"""Calls a fit with its arguments, and may do so through a cache."""


class RemainderFitter:
    """Fits frequency-dependent loads, with weights that are their effect on the responses.

    The responses are those to several excitations: the `wave_loads` (frequencies, loads, headings)
    at omega [rad/s], the `winds`, the controls of the rotor, and a force on each moving DOF.
    On a moving base, its `base_loads` take the place of the waves.

    Attributes
    ----------
    motion : (frequencies, dofs, excitations) complex array
        The motion per unit of each excitation.
    per_load : (frequencies, loads, excitations) array
        The largest relative change of a response per unit error of each load.
    first_wind : int
        Index of the wind speed among the excitations.
    searches : Searches
        The results of the searches for poles, beginning with the `similar` ones of another
        operating point. A fit starts from these, and searches only if it stays less accurate.
    """

    def __init__(
        self,
        equations: LinearEquations,
        omega: np.ndarray,
        wave_loads: np.ndarray,
        similar: Searches | None = None,
        call: Caller = operator.call,
    ) -> None:
        """Solve the equations for all excitations, and weight each load by its effect on them.

        The excitations are the `wave_loads` (frequencies, loads, headings), the wind inputs, the
        rotor's controls, and a unit force on each moving DOF. This sets `motion`, the motion under
        each excitation, and `per_load`, the largest relative change of a response per unit error
        of a load.
        """
        self.equations = equations
        self.omega = omega
        self.call = call
        self.searches = dict(similar or {})
        self.first_wind = wave_loads.shape[2]
        loads = np.concatenate([wave_loads, equations.wind_loads(omega)], axis=2)
        if equations.rotor is not None:
            # Any control inputs of the rotor follow those that it senses.
            control_loads = equations.rotor_loads(omega)[..., len(SENSED) :]
            loads = np.dstack([loads, control_loads])
        # The DOFs and the output channels per unit load, (frequencies, dofs or channels, loads).
        receptance, gain = equations.responses(omega)

        _, band_top = equations.band
        in_band = omega <= band_top
        weights = [
            _load_sensitivity(gain, response, in_band, equations.outputs.units)
            for response in np.moveaxis(np.abs(gain @ loads), 2, 0)  # of each excitation
        ]

        # The receptances count too, so that modes that waves and wind do not excite stay damped.
        moving = [equations.dofs.index(dof) for dof in equations.state_dofs]
        weights += [np.abs(receptance[:, k] / receptance[:, k, k, None]) for k in moving]

        # The mask `line_loads` selects the loads of dynamic mooring lines. They count least above
        # the band, where lines have too many resonances to follow.
        above_band = np.where(line_loads(equations), _LINES_ABOVE_BAND, _ABOVE_BAND)
        band_weight = np.where(in_band[:, None], 1, above_band)
        self.per_load = np.stack(weights, axis=2) * band_weight[..., None]
        self.motion = np.concatenate([receptance @ loads, receptance[..., moving]], axis=2)
        if equations.moving_base:  # its velocities are the second six excitations
            self.motion[..., 6:12] += equations.base_motion / (1j * omega[:, None, None])

    def remainder(self) -> Block:
        """Fit a state space to the frequency-dependent loads other than radiation and control.

        Examples are dynamic mooring lines and unsteady aerodynamics. The inputs are the velocities
        of the mechanical DOFs, and the values of the rotor signals.
        """
        equations = self.equations
        assert equations.remainder is not None
        inputs: dict[str, str] = {}
        for dof in equations.dofs:
            derivative = 1 if dof in equations.mechanical_dofs else 0
            inputs |= motion_signals([dof], derivative)
        # The amplitudes of these inputs under each excitation weight the fit.
        drive = equations.drive(self.omega).mT * self.motion
        fit = self._fit("memory", equations.remainder(self.omega), drive, inputs, equations.loads)

        # In the connected model, a rotor signal has the name of its force, which it equals.
        forces = dict(zip(equations.dofs, force_signals(equations.dofs), strict=True))
        return replace(fit, inputs={forces.get(name, name): unit for name, unit in inputs.items()})

    def wind_lag(self) -> Block:
        """Fit what unsteady aerodynamics adds to the loads per unit of the `winds`."""
        equations = self.equations
        assert equations.wind_lag is not None
        # Each wind input has a unit amplitude in its own excitation, and is zero in the others.
        winds = equations.winds
        drive = np.eye(len(winds), self.motion.shape[2], self.first_wind)[None]
        return self._fit("lag", equations.wind_lag(self.omega), drive, winds, equations.loads)

    def rotor(self) -> Block:
        """Fit a state space from wind and nacelle motion (`SENSED`) to the rotor's `SIGNALS`.

        The inertial loads need the rate of the rotor speed Ω, so Ω must be a state. The fit is
        therefore made for the "leading speed" Ω + Ω' / decay, which is Ω times the `lead`
        1 + iω / decay. A first-order lag, whose state is Ω, then undoes that factor.
        """
        equations = self.equations
        assert equations.rotor is not None
        # The inputs (frequencies, sensed, excitations) under each wave, wind or other excitation.
        drive = equations.sensed(self.omega) @ self.motion
        winds = slice(self.first_wind, self.first_wind + len(equations.winds))
        drive[:, 0, winds] += equations.effective_wind  # they are part of the relative wind

        speed, *others = SIGNALS  # the names; `SIGNALS` maps each to its unit
        _, band_top = equations.band
        decay = _SPEED_DECAY * band_top
        lead = np.ones((len(self.omega), len(SIGNALS), 1), dtype=complex)
        lead[:, 0, 0] += 1j * self.omega / decay  # only the speed, which is the first signal
        values = equations.rotor(self.omega) * lead
        signals = [equations.dofs.index(name) for name in SIGNALS]
        # An error of a signal acts as a load on its DOF, and is weighted by the effect of that load
        # on the responses. The lag divides an error of the leading speed by the lead.
        per_load = self.per_load[:, signals] / np.abs(lead)
        leading_speed = {"leading_speed": SIGNALS[speed]}
        outputs = leading_speed | {name: SIGNALS[name] for name in others}
        fit = self._fit("rotor", values, drive, SENSED, outputs, per_load)

        state = {speed: SIGNALS[speed]}
        # The lag is speed' = decay (leading speed - speed), written as [[A, B], [C, D]].
        lag = Block.of([[-decay, decay], [1, 0]], state, inputs=leading_speed, outputs=state)
        return connect([lag, fit], SENSED, SIGNALS)

    def misfit(self, fitted: LinearEquations, wave: int) -> tuple[tuple[str, ...], np.ndarray]:
        """Return names and values (frequencies, names) of the loads that the fits miss in a wave.

        Interpolated or simulated frequency responses are not exactly causal, so no stable fit
        follows them. The wave filter can supply the difference, because its input is advanced.

        `fitted` are the equations with the fits in place of the exact terms, and `wave` is the
        index of the wave heading in `self.motion`.
        """
        error = self.equations.motion_loads(self.omega) - fitted.motion_loads(self.omega)
        loads = np.einsum("nlq,nq->nl", error, self.motion[..., wave])
        # Keep the loads that change a response by more than twice the relative tolerance.
        matters = (np.abs(loads) * self.per_load[..., wave]).max(axis=0) > 2 * _TOLERANCE
        return tuple(compress(self.equations.loads, matters)), loads[:, matters]

    def _fit(
        self,
        prefix: str,
        values: np.ndarray,
        drive: np.ndarray,
        inputs: Signals,
        outputs: Signals,
        per_load: np.ndarray | None = None,
    ) -> Block:
        """Fit a transfer matrix `values` (frequencies, outputs, inputs), with poles for each input.

        `drive` (frequencies, inputs, excitations) holds the amplitudes of the inputs under each
        excitation of the floater, such as a wave heading. `per_load`
        (frequencies, outputs, excitations) is the largest relative change of a response per unit
        error of an output; by default the outputs are the loads. The names of the states begin with
        `prefix`.
        """
        if per_load is None:
            per_load = self.per_load
        blocks = []
        for k, (name, unit) in enumerate(inputs.items()):
            # The weight is the relative change of a response per error of a term. Terms whose
            # whole effect is well within the tolerance are omitted.
            weight = (per_load * np.abs(drive[:, k, None])).max(axis=2)
            matters = (weight * np.abs(values[..., k])).max(axis=0) > _TOLERANCE / 3

            # Weakly damped resonances of the mooring lines need more poles.
            resonant = self.equations.resonant and name.removesuffix("_velocity") in PLATFORM_DOFS
            search = _resonant_poles if resonant and matters.any() else _fewest_poles
            key = f"{prefix}_{name}"
            similar = self.searches.get(key)
            terms = values[:, matters, k], weight[:, matters]
            self.searches[key] = PoleSearch(*self.call(search, self.omega, *terms, similar))
            fit = self.searches[key].fit

            # The state space [[A, B], [C, D]] from this input to the outputs that matter.
            a, b = realisation(fit.poles)
            matrix = np.block([[a, b[:, None]], [fit.coefficients.T, fit.constant[:, None]]])
            states = numbered(key, len(a))
            fitted_outputs = dict(compress(outputs.items(), matters))
            blocks.append(Block.of(matrix, states, {name: unit}, fitted_outputs))
        return connect(blocks, inputs, outputs)


def _load_sensitivity(
    gain: np.ndarray, response: np.ndarray, in_band: np.ndarray, units: tuple[str, ...]
) -> np.ndarray:
    """Return the largest relative change of any channel per unit load (frequencies, loads).

    `gain` (frequencies, channels, loads) is the absolute change. It is divided by the amplitude
    `response` (frequencies, channels), or by a part of its peak `in_band` if that is larger.
    Channels that are not excited do not count.
    """
    peak = response[in_band].max(axis=0)
    is_excited = excited(response[in_band], units).any(axis=0)
    reference = np.where(is_excited, np.maximum(response, SMALL * peak), np.inf)
    return (np.abs(gain) / reference[..., None]).max(axis=1)


def line_loads(equations: LinearEquations) -> np.ndarray:
    """Return a mask of the loads that dynamic lines cause: platform forces and direct tensions."""
    mooring = equations.system.mooring
    acts = np.append(np.isin(equations.dofs, PLATFORM_DOFS), is_tension(equations.outputs.names))
    return acts & (mooring is not None and mooring.dynamics is not None)


def with_exact_tensions(equations: LinearEquations, fit: Block) -> Transfer:
    """Return the fit of the remainder, with the unfitted direct terms of dynamic tensions."""
    exact = equations.remainder
    tensions = line_loads(equations)
    tensions[: len(equations.dofs)] = False
    assert exact is not None
    return lambda omega: np.where(tensions[:, None], exact(omega), fit(omega))


def missed_line_loads(
    equations: LinearEquations, fit: Block, omega: np.ndarray, loads: np.ndarray
) -> np.ndarray:
    """Return the loads (frequencies, loads, inputs) of dynamic mooring lines that a `fit` misses.

    `analyse` interpolates the impedance of lines across their weakly damped resonances. That is not
    causal, so no stable fit follows it. Waves and turbulence, whose `loads` of the same shape are
    known in advance, can supply the difference.
    """
    assert equations.remainder is not None
    # `remainder` is the exact load per velocity, and `line_loads` is a mask of the lines' loads.
    error = (equations.remainder(omega) - fit(omega)) * line_loads(equations)[:, None]
    receptance, _ = equations.responses(omega)
    # `receptance @ loads` is the motion, which the factor `drive` = iω turns into a velocity.
    return (error * equations.drive(omega)) @ (receptance @ loads)


def _fewest_poles(
    omega: np.ndarray, values: np.ndarray, weight: np.ndarray, similar: PoleSearch | None = None
) -> PoleSearch:
    """Fit values (frequencies, responses) with more poles until they suffice or no longer help."""
    if not values.size:
        empty = np.zeros(0)
        return PoleSearch(
            RationalFit(poles=empty, coefficients=np.zeros((0, 0)), constant=empty), 0
        )

    # The frequencies are thinned to the centres of bins. The values are smooth, unlike the weights,
    # so each bin takes its largest weight.
    bin_starts = np.unique(np.linspace(0, len(omega), _NODES, endpoint=False).astype(int))
    nodes = (bin_starts + np.append(bin_starts[1:], len(omega))) // 2
    weight = np.maximum.reduceat(weight, bin_starts)

    fit_of_order = partial(fit_proper, omega[nodes], values[nodes], weight)
    if adapted := _adapted(similar, fit_of_order):
        return adapted
    fits = []
    for order in _ORDERS:
        fits.append(fit_of_order(order))
        errors = [error for _, error in fits]
        earlier_best = min(errors[:-_PATIENCE], default=np.inf)  # before the last few orders
        stalled = _IMPROVEMENT * min(errors) > earlier_best
        if errors[-1] < _TOLERANCE or stalled:
            break
    return _first_sufficient(fits)


def _resonant_poles(
    omega: np.ndarray, values: np.ndarray, weight: np.ndarray, similar: PoleSearch | None = None
) -> PoleSearch:
    """Fit values (frequencies, responses) that have the sharp resonances of mooring lines.

    The number of poles rises until the error is within the tolerance. Unlike `_fewest_poles`, the
    search continues while the error stalls, because it falls only when all resonances have their
    poles. Even if no fit meets the tolerance, the result is the one with the fewest poles whose
    error is close to the smallest.
    """
    fit_of_order = partial(fit_proper, omega, values, weight, min_damping=_LINE_DAMPING)
    if adapted := _adapted(similar, fit_of_order):
        return adapted
    fits = []
    for order in _LINE_ORDERS:
        fit, error = fit_of_order(order)
        fits.append((fit, error))
        if error < _TOLERANCE:
            break
    return _first_sufficient(fits)


def _adapted(
    similar: PoleSearch | None, fit_of_order: Callable[..., tuple[RationalFit, float]]
) -> PoleSearch | None:
    """Return the fit that starts from the poles of a similar one, if it becomes as accurate."""
    if similar is None:
        return None
    enough = max(_TOLERANCE, _IMPROVEMENT * similar.error)
    fit, error = fit_of_order(similar.fit.order, start=similar.fit.poles, sufficient=enough)
    return PoleSearch(fit, similar.error) if error < enough else None


def _first_sufficient(fits: list[tuple[RationalFit, float]]) -> PoleSearch:
    """Return the first of some (fit, error) whose error is close to the smallest."""
    enough = _IMPROVEMENT * min(error for _, error in fits)
    return next(PoleSearch(fit, error) for fit, error in fits if error <= enough)
