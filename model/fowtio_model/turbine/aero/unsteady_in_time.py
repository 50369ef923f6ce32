"""The unsteady aerofoil models of `unsteady` in a time series of the angle of attack.

The static relations and the filters are the same. Here the separation point follows the polar over
the whole range of angles, and the time constants follow the relative speed. Time is measured in
semichords of travel. Pitch rate and leading-edge vortex are omitted, as in the linearisation.

Source: Damiani and Hayman (2019); Hansen et al. (2004).

Theory: docs/theory/turbine.md#blade-loads-in-time
"""

from __future__ import annotations

from functools import cache

import numpy as np
import scipy
from numpy.lib.stride_tricks import sliding_window_view

from fowtio_model.compiled import compiled
from fowtio_model.turbine.aero.blade_element import BladeSections, polar_coefficients
from fowtio_model.turbine.aero.unsteady import (
    GONZALEZ,
    MAX_MACH,
    MIN_SPEED,
    MINNEMA_PIERCE,
    OYE,
    StaticRelations,
    UnsteadyAerofoils,
)

# Of the filters of attached flow in one step. Without them, the trapezoidal rule would shift the
# frequency of the second tower modes so much that their response is a tenth too low.
_SUBSTEPS = 3
_REACH = 10  # instants on each side, from which a substep is interpolated


def unsteady_coefficients(
    blade: BladeSections,
    unsteady: UnsteadyAerofoils,
    attack: np.ndarray,
    speed: np.ndarray,
    step: float,
) -> np.ndarray:
    """Return Cl and Cd (2, instants, sections) in a flow that was steady before the first instant.

    Source: Damiani and Hayman (2019); Hansen et al. (2004).

    Parameters
    ----------
    blade : BladeSections
        Chords and steady polars.
    unsteady : UnsteadyAerofoils
        The model and its constants.
    attack, speed : (instants, sections) array
        Angle of attack from -π to π [rad], and relative speed [m/s].
    step : float
        Time step [s].
    """
    polar = np.array(polar_coefficients(blade, attack))
    speed = np.maximum(speed, MIN_SPEED)
    travel = 2 * speed * step / blade.chord  # semichords per step
    # Beyond the cut-out the model has no weight, and its states must not follow reversed flow.
    limited_attack = np.clip(attack, -unsteady.cutout, unsteady.cutout)
    if unsteady.model in (GONZALEZ, MINNEMA_PIERCE):
        mach = np.minimum(speed / unsteady.sound_speed, MAX_MACH)
        lagging = _beddoes_leishman(blade, unsteady, limited_attack, travel, mach)
    else:
        lagging = _hgm(blade, unsteady, limited_attack, travel)
    lagging[1] += unsteady.zero_lift_drag  # from Cd - Cd0 to Cd
    return polar + unsteady.share(attack) * (lagging - polar)


def _hgm(
    blade: BladeSections, unsteady: UnsteadyAerofoils, attack: np.ndarray, travel: np.ndarray
) -> np.ndarray:
    """Return Cl and Cd - Cd0 (2, instants, sections) of the Hansen-Gaunaa-Madsen or the Øye model.

    The shed wake delays the angle of `attack` [rad] to the effective angle, and the pressure lags
    further; Øye's model has neither lag. The angle of the pressure sets a steady separation point
    (1 in attached flow, 0 in full stall), which the actual one follows with a third lag.

    `attack` and the time step `travel` [semichords] have the shape (instants, sections).
    """
    # The static relations take their arrays as (sections, instants), hence the transposes.
    static = StaticRelations(blade, unsteady, unsteady.slope[:, None])
    effective = pressure_angle = attack
    if unsteady.model != OYE:
        effective = _behind_shed_wake(unsteady, *_in_substeps(attack, travel))
        pressure_angle = _lagged(effective.copy(), travel / unsteady.pressure_lag)
    steady_point, _ = static.separation(pressure_angle.T)  # that of the chordwise force is unused
    point = _lagged(steady_point.T, travel / unsteady.separation_lag)
    point = point.clip(0, 1)  # the trapezoidal rule overshoots after a jump
    return static.coefficients(attack.T, effective.T, point.T[None]).mT


def _beddoes_leishman(
    blade: BladeSections,
    unsteady: UnsteadyAerofoils,
    attack: np.ndarray,
    travel: np.ndarray,
    mach: np.ndarray,
) -> np.ndarray:
    """Return Cl and Cd - Cd0 (2, instants, sections) of the Beddoes-Leishman models.

    See equations 1.7 to 1.36 of Damiani and Hayman. The angle of attack [rad], the time step
    `travel` [semichords] and the Mach number have the shape (instants, sections).
    """
    beta = np.sqrt(1 - mach**2)
    slope = np.where(unsteady.active, unsteady.slope, 1.0) / beta

    # Attached flow: the angle passes AeroDyn's low-pass filter, and then the lag of the shed wake.
    cutoff = unsteady.filter_cutoff
    refined, substep = _in_substeps(attack, travel)
    filtered = _lagged(refined, substep * cutoff)
    effective = _behind_shed_wake(unsteady, filtered, substep * (beta**2).repeat(_SUBSTEPS, axis=0))
    rate = _lagged(2 * cutoff * (refined - filtered), substep * cutoff)  # q = (dα/dt) c / U
    filtered, rate = filtered[::_SUBSTEPS], rate[::_SUBSTEPS].copy()

    # The non-circulatory normal force of plunge and pitch
    plunge, pitch = unsteady.impulsive_times(mach)
    added_normal = 4 * plunge * _lagged(rate, travel / (2 * mach * plunge))
    added_normal -= (rate - _lagged(rate, travel / (2 * mach * pitch))) / mach

    # Separated flow: the pressure lags the normal force, and the boundary layer lags the pressure.
    static = StaticRelations(blade, unsteady, slope.T)
    pressure_angle = _lagged(effective + added_normal / slope, travel / unsteady.pressure_lag)
    steady_points = np.ascontiguousarray(static.separation(pressure_angle.T).mT)
    rising = rate * (filtered - unsteady.zero_lift_angle) > 0  # α moves away from zero lift
    points = _separation_points(steady_points, travel / unsteady.separation_lag, rising)
    lift, drag = static.coefficients(attack.T, effective.T, points.mT).mT
    if unsteady.model == GONZALEZ:
        added_normal += (slope / 2 - 1) * rate
        added_normal += _behind_shed_wake(unsteady, rate, travel * beta**2, stride=1)
    return np.stack([lift + added_normal * np.cos(attack), drag + added_normal * np.sin(attack)])


def _in_substeps(attack: np.ndarray, travel: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Resample angle and travel to the substeps. Ten instants at each end are inaccurate."""
    padded = np.pad(attack - attack[0], ((_REACH, _REACH), (0, 0)), "edge")
    neighbours = sliding_window_view(padded, 2 * _REACH + 1, axis=0).mT
    refined = (_substep_weights().astype(attack.dtype) @ neighbours).reshape(-1, attack.shape[1])
    return refined + attack[0], (travel / _SUBSTEPS).repeat(_SUBSTEPS, axis=0)


@cache
def _substep_weights() -> np.ndarray:
    """Return the weights (substeps, neighbours) with which SciPy interpolates after an instant.

    A product of matrices applies them ten times faster than its polyphase filter.
    """
    impulse_responses = scipy.signal.resample_poly(np.eye(2 * _REACH + 1), _SUBSTEPS, 1)
    return impulse_responses[_REACH * _SUBSTEPS : (_REACH + 1) * _SUBSTEPS]


def _behind_shed_wake(
    unsteady: UnsteadyAerofoils, angle: np.ndarray, travel: np.ndarray, stride: int = _SUBSTEPS
) -> np.ndarray:
    """Return every `stride`th of angles (instants, sections) less the shed wake's downwash."""
    kept = slice(None, None, stride)
    effective = angle[kept].copy()
    for gain, rate in zip(unsteady.wake_gains.T, unsteady.wake_rates.T, strict=True):
        effective -= gain * (angle[kept] - _lagged(angle, travel * rate)[kept])
    return effective


@compiled
def _lagged(values: np.ndarray, steps: np.ndarray) -> np.ndarray:
    """Return the response y (instants, sections) of the first-order lag T y' + y = values.

    `steps` holds h = Δt / T for each value u. From y[0] = u[0], the trapezoidal rule gives

        y[k] = y[k-1] + (u[k] + u[k-1] - 2 y[k-1]) h / (2 + h).

    This rule preserves the gain of several lags in series, even if T is shorter than Δt.
    """
    lagged = values.copy()
    for k in range(1, len(values)):
        for n in range(values.shape[1]):
            gap = values[k, n] + values[k - 1, n] - 2 * lagged[k - 1, n]
            lagged[k, n] = lagged[k - 1, n] + gap * steps[k, n] / (2 + steps[k, n])
    return lagged


@compiled
def _separation_points(steady: np.ndarray, steps: np.ndarray, rising: np.ndarray) -> np.ndarray:
    """Return the separation points (2, instants, sections) that lag behind their `steady` values.

    The time constant is T_f0 / σ1, where the factor σ1 switches with the state of the flow. `steps`
    (instants, sections) is Δt / T_f0, and `rising` tells whether the angle of attack moves away
    from that of zero lift.
    """
    points = steady.copy()
    for k in range(1, len(steps)):
        for n in range(steps.shape[1]):
            # The state of the flow follows from point 0, that of the normal force.
            target = (steady[0, k, n] + steady[0, k - 1, n]) / 2
            if target >= points[0, k - 1, n]:  # the flow reattaches
                factor = 0.75 if rising[k, n] else 0.5
            elif not rising[k, n]:
                factor = 2.0
            else:
                factor = 1.0
            step = factor * steps[k, n]
            # The trapezoidal rule, for the points of the normal and the chordwise force
            for i in range(2):
                gap = steady[i, k, n] + steady[i, k - 1, n] - 2 * points[i, k - 1, n]
                points[i, k, n] = max(points[i, k - 1, n] + gap * step / (2 + step), 0.0)
    return points
