"""Period and damping of a free decay, from a record and from the model.

A motion with the damping b₁ v + b₂ |v| v has, while it decays slowly, the equivalent damping ratio
ζ(a) = ζ₁ + ζ₂ a at the amplitude a, with ζ₂ = 4 b₂ / (3π m): the harmonic equivalent of |v| v is
8 / (3π) a ω v. Its amplitude obeys a' = -ω (ζ₁ a + ζ₂ a²), which has a closed solution.

References
----------
Faltinsen, "Sea Loads on Ships and Offshore Structures", 1990, chapter 7.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from scipy.optimize import least_squares
from scipy.signal import savgol_filter

from model.drag.elements import element_motion, linear_drag, resisted_directions
from model.system.assemble import MeanPosition, Modes, System, natural_modes, to_platform


@dataclass(frozen=True, eq=False, kw_only=True)
class Decay:
    """Fit of a free decay.

    Attributes
    ----------
    period : float
        Damped period [s].
    linear, quadratic : float
        Damping ratio without amplitude, and its increase per unit of amplitude.
    offset, start, phase : float
        Mean, first amplitude and first phase [rad] of the motion.
    amplitude, cycle_period, cycle_damping : (k,) array
        Mean amplitude, period [s] and damping ratio of cycles by logarithmic decrement.
    time, fitted : (t,) array
        [s], fitted motion.
    residual : float
        Fraction of the variance of the record that the fit leaves.
    """

    period: float
    linear: float
    quadratic: float
    offset: float
    start: float
    phase: float
    amplitude: np.ndarray
    cycle_period: np.ndarray
    cycle_damping: np.ndarray
    time: np.ndarray
    fitted: np.ndarray
    residual: float

    def damping(self, amplitude):
        """Return the equivalent damping ratios at amplitudes."""
        return self.linear + self.quadratic * np.asarray(amplitude)


@dataclass(frozen=True, eq=False, kw_only=True)
class ModelDecay:
    """A mode of the model at k amplitudes, with drag linearised for each.

    Attributes
    ----------
    amplitude : (k,) array
        [m, rad]
    period : (k,) array
        Damped period [s].
    damping : (k,) array
        Damping ratio.
    """

    amplitude: np.ndarray
    period: np.ndarray
    damping: np.ndarray


def free_decay(time, motion, period: float) -> Decay:
    """Return period and damping of a record of a free decay.

    The first half cycle, in which other motions still decay, is left out.

    Parameters
    ----------
    time, motion : (t,) array
        [s], motion in any unit.
    period : float
        First guess [s].

    Raises
    ------
    ValueError
        For a record with fewer than three extremes.
    """
    time, motion = np.asarray(time, dtype=float), np.asarray(motion, dtype=float)
    where, value = extremes(time, motion, period)
    if len(where) < 3:
        raise ValueError(
            f"a decay record needs three extremes or more; this one of {time[-1] - time[0]:.0f} s "
            f"has {len(where)}"
        )
    keep = time >= where[0]
    time, motion = time[keep], motion[keep]
    half = np.abs(np.diff(value)) / 2
    centre = np.median(motion[-len(motion) // 3 :])
    fall = np.log(half[0] / np.maximum(half[-1], 1e-9 * half[0])) / (np.pi * max(len(half) - 1, 1))
    guess = [
        2 * np.pi / period,
        np.clip(fall, 1e-3, 0.3),
        0.0,
        half[0],
        0.0 if value[0] > centre else np.pi,
        centre,
    ]
    scale = [2 * np.pi / period, 0.01, 0.01 / half[0], half[0], 1.0, half[0]]

    def residual(x):
        return (_history(x, time) - motion) / half[0]

    x = least_squares(residual, guess, x_scale=scale).x
    left = np.var(_history(x, time) - motion) / np.var(motion)
    apart = int(
        np.clip(
            np.ceil(0.15 / (np.pi * max(x[1] + x[2] * half.mean(), 1e-4))), 1, max(len(half) - 2, 1)
        )
    )
    first, last = half[:-apart], half[apart:]
    large = last > 0.03 * half[0]
    with np.errstate(divide="ignore", invalid="ignore"):
        ratio = np.log(first / last) / (apart * np.pi)
    periods = (where[1 + apart :] - where[: -1 - apart]) * 2 / (1 + apart)
    return Decay(
        period=2 * np.pi / x[0],
        linear=x[1],
        quadratic=x[2],
        offset=x[5],
        start=x[3],
        phase=x[4],
        amplitude=np.sqrt(first * last)[large],
        cycle_period=periods[large],
        cycle_damping=ratio[large],
        time=time,
        fitted=_history(x, time),
        residual=float(left),
    )


def _history(x, time) -> np.ndarray:
    w, z1, z2, start, phase, offset = x
    return offset + amplitude_history(time, w, z1, z2, start, phase)


def amplitude_history(
    time, w: float, z1: float, z2: float, start: float, phase: float
) -> np.ndarray:
    """Return a decaying motion (t,) whose amplitude obeys a' = -ω (ζ₁ a + ζ₂ a²).

    Parameters
    ----------
    time : (t,) array
        [s]
    w, z1, z2 : float
        Frequency ω [rad/s], damping ratios ζ₁ and ζ₂.
    start, phase : float
        First amplitude and first phase [rad].
    """
    elapsed = time - time[0]
    gone = np.exp(-np.clip(z1 * w * elapsed, -50, 50))
    growth = (1 - gone) / z1 if abs(z1) > 1e-9 else w * elapsed
    amplitude = start * gone / np.maximum(1 + z2 * start * growth, 0.05)
    return amplitude * np.cos(w * elapsed + phase)


def extremes(time, motion, period: float) -> tuple[np.ndarray, np.ndarray]:
    """Return the extremes of an oscillation, one in each half cycle.

    The record is smoothed over a tenth of the period; of extremes less than a third of the period
    apart the larger one counts.

    Parameters
    ----------
    time, motion : (t,) array
        [s], motion in any unit.
    period : float
        Approximate period [s].

    Returns
    -------
    time, value : (k,) array
    """
    step = float(np.median(np.diff(time)))
    window = max(int(0.1 * period / step) // 2 * 2 + 1, 3)
    smooth = savgol_filter(motion, window, 2) if window > 3 else np.asarray(motion)
    turn = np.flatnonzero(np.diff(np.sign(np.diff(smooth))) != 0) + 1
    kept: list[int] = []
    centre = np.median(smooth[-len(smooth) // 3 :])
    for k in turn.tolist():
        up = smooth[k] > smooth[k - 1]
        if (kept and (smooth[kept[-1]] > smooth[kept[-1] - 1]) == up) or (
            kept and time[k] - time[kept[-1]] < period / 3
        ):
            if abs(smooth[k] - centre) > abs(smooth[kept[-1]] - centre):
                kept[-1] = k
        elif time[k] - time[0] > period / 8:
            kept.append(k)
    at = np.array(kept, dtype=int)
    a, b, c = smooth[at - 1], smooth[at], smooth[at + 1]
    curve = np.where(a - 2 * b + c == 0, 1.0, a - 2 * b + c)
    shift = np.where(a - 2 * b + c == 0, 0.0, (a - c) / (2 * curve)).clip(-0.5, 0.5)
    return time[at] + shift * step, b - (a - c) * shift / 4


def model_decay(
    system: System, mean: MeanPosition, modes: Modes, dof: str, amplitude
) -> ModelDecay:
    """Return the mode that a degree of freedom leads, at amplitudes of its motion.

    Drag is linearised for harmonic motion in the shape of the mode, 8 / (3π) |v| for every element.

    Parameters
    ----------
    amplitude : (k,) array
        [m, rad]

    Raises
    ------
    ValueError
        When no mode is led by the degree of freedom.
    """
    if dof not in modes.names:
        raise ValueError(f"the model has no mode led by {dof}; there are {', '.join(modes.names)}")
    mode, row = modes.names.index(dof), system.dofs.index(dof)
    shape = modes.shape[:, mode] / modes.shape[row, mode]
    body = to_platform(system, shape)
    motion = element_motion(system.drag, resisted_directions(system.drag))
    speed = modes.frequency[mode] * np.sqrt((np.abs(motion @ body) ** 2).sum(axis=1))
    own = modes.frequency[mode] * np.abs(system.quadratic_motion @ body)
    elements, periods, ratios = system.drag.in_oscillation(modes.frequency[mode]), [], []
    for a in np.atleast_1d(amplitude):
        each = 8 / (3 * np.pi) * a * speed
        damping, _ = linear_drag(elements, motion, each[:, None, None] * np.eye(2))
        damping = damping + system.quadratic.linear(8 / (3 * np.pi) * a * own)
        damped = natural_modes(system, mean, damping)
        ratio = damped.damping_ratio[damped.names.index(dof)]
        frequency = damped.frequency[damped.names.index(dof)]
        ratios.append(ratio)
        periods.append(2 * np.pi / frequency / np.sqrt(max(1 - ratio**2, 1e-6)))
    return ModelDecay(
        amplitude=np.atleast_1d(amplitude).astype(float),
        period=np.array(periods),
        damping=np.array(ratios),
    )
