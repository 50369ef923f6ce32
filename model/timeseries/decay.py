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
from itertools import groupby

import numpy as np
from scipy.ndimage import gaussian_filter1d, median_filter
from scipy.optimize import least_squares
from scipy.signal import find_peaks, periodogram
from scipy.special import exprel

from model.conventions import PLATFORM_DOFS
from model.dynamics.excitation import calm
from model.dynamics.motion import Motion
from model.hydro.drag.elements import element_motion, linear_drag, resisted_directions
from model.mooring.line_force import DynamicMooring
from model.system.assemble import MeanPosition, Modes, System, natural_modes, to_platform

HARMONIC = 8 / (3 * np.pi)  # |v| v dissipates as much as this times the amplitude times v
SMOOTHING = 1 / 16  # σ of a Gaussian filter in periods: gain 0.93, and 0.04 at 6.5 times ω
SMALLEST_RANGE = 0.02  # of the range of the record; smaller half cycles are not used
MAX_RESIDUAL = 0.02  # of the variance; the OC4 and FOCAL decays leave less than a fifth of it
MIN_HALF_CYCLES = 3  # fewer cannot separate offset, drift and two damping terms


@dataclass(frozen=True, eq=False, kw_only=True)
class Decay:
    """Fit of a free decay.

    Attributes
    ----------
    period : float
        Damped period [s].
    linear, quadratic : float
        Damping ratio without amplitude, and its increase per unit of amplitude.
    covariance : (2, 2) array
        Of `linear` and `quadratic`.
    offset, drift : float
        Equilibrium at the start of the fit, and its change per second.
    start, end, phase : float
        First and last amplitude, and first phase [rad] of the motion.
    amplitude, cycle_damping : (k,) array
        Mean amplitude and damping ratio of cycles by logarithmic decrement.
    time : (t,) array
        Of the part of the record that is fitted [s].
    residual : float
        Fraction of the variance of the smoothed oscillation that the fit leaves.
    others : tuple of float
        Times [s] of further decays in the record, which are not used.
    resumes : bool
        Whether the oscillation grows again without a pause, as in beats or waves.
    """

    period: float
    linear: float
    quadratic: float
    covariance: np.ndarray
    offset: float
    drift: float
    start: float
    end: float
    phase: float
    amplitude: np.ndarray
    cycle_damping: np.ndarray
    time: np.ndarray
    residual: float
    others: tuple[float, ...]
    resumes: bool

    def damping(self, amplitude):
        """Return the equivalent damping ratios at amplitudes."""
        return self.linear + self.quadratic * np.asarray(amplitude)

    @property
    def release(self) -> float:
        """Time of the release [s], half a period before the first extreme of the fit."""
        return float(self.time[0] - self.period / 2)

    @property
    def levels(self) -> np.ndarray:
        """The amplitudes (2,) at a quarter and three quarters of the measured range."""
        return self.end + np.array([0.25, 0.75]) * (self.start - self.end)

    @property
    def level_covariance(self) -> np.ndarray:
        """Covariance (2, 2) of the damping ratios at `levels`."""
        rows = np.vander(self.levels, increasing=True)
        return rows @ self.covariance @ rows.T

    @property
    def defect(self) -> str:
        """Why the fit is poor; empty for a good one."""
        if self.residual > MAX_RESIDUAL:
            return f"the decay fit leaves {100 * self.residual:.0f} % of the variance"
        if self.resumes:
            return "the oscillation grows again after the decay"
        if round(2 * np.ptp(self.time) / self.period) < MIN_HALF_CYCLES:
            return f"the decay has fewer than {MIN_HALF_CYCLES} free half cycles"
        significant = self.damping(self.levels) ** 2 > 4 * np.diag(self.level_covariance)
        if self.end > 0.99 * self.start or not significant.all():
            return "the amplitude does not decrease significantly"
        return ""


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

    The record may include rest, pull and hold. The first half cycle after the release, in which
    other motions still decay, is left out. The fit allows for an offset, a linear drift, and a
    frequency that changes with the amplitude.

    Parameters
    ----------
    time, motion : (t,) array
        Evenly spaced times [s], motion in any unit.
    period : float
        First guess [s], within a factor of two.

    Raises
    ------
    ValueError
        For a record with fewer than three extremes.
    """
    time, motion = np.asarray(time, dtype=float), np.asarray(motion, dtype=float)
    where, value = extremes(time, motion, period)
    runs = _free_runs(where, value)
    if not runs:
        raise ValueError(
            "a decay record needs three extremes or more at regular intervals after the release;"
            f" none were found in {np.ptp(time):.4g} s at periods near {period:.3g} s"
        )
    others = [where[r.start] for r in runs[1:] if np.ptp(value[r]) > np.ptp(value[runs[0]]) / 2]
    resumes = _resumes(where, value, runs[0])
    where, value = where[runs[0]], value[runs[0]]
    keep = (time >= where[0]) & (time <= where[-1])
    time, motion = time[keep], motion[keep]
    x, covariance = _fit(time, motion, where, value)
    w, z1, z2, start, phase, offset, drift, _ = x.tolist()
    period, fitted = 2 * np.pi / w, _history(x, time)
    oscillation = motion - offset - drift * (time - time[0])
    left, whole = (_smoothed(time, y, period).var() for y in (fitted - motion, oscillation))
    amplitude, cycle_damping = _cycles(value - drift * where)
    return Decay(
        period=period,
        linear=z1,
        quadratic=z2,
        covariance=covariance[1:3, 1:3],
        offset=offset,
        drift=drift,
        start=start,
        end=float(_envelope(time, w, z1, z2, start)[-1]),
        phase=phase,
        amplitude=amplitude,
        cycle_damping=cycle_damping,
        time=time,
        residual=float(left / whole),
        others=tuple(sorted(others)),
        resumes=resumes,
    )


def _free_runs(where: np.ndarray, value: np.ndarray) -> list[slice]:
    """Return the slices of extremes (k,) that are free decays, the largest first.

    A free half cycle lasts as long as the others and is not much larger than the last two. The
    release is the largest half cycle in or just before a run of free ones.
    """
    size, duration = np.abs(np.diff(value)), np.diff(where)
    if len(size) < 2:
        return []
    alike = np.abs(duration / duration[:, None] - 1) < 0.3
    usual = alike[np.argmax(alike @ np.sqrt(size))]
    before = np.pad(size, (2, 0), mode="edge")
    free = np.abs(duration / np.median(duration[usual]) - 1) < 0.3
    free &= size < 1.25 * np.maximum(before[:-2], before[1:-1])
    runs = []
    for first, last in np.flatnonzero(np.diff(free, prepend=False, append=False)).reshape(-1, 2):
        largest = first + np.argmax(size[first:last])
        start = first if first and size[first - 1] > size[largest] else largest + 1
        pulled_again = size[last : last + 2].max(initial=0) > 2 * size[last - 1]
        runs.append(slice(start, last + 1 - pulled_again))
    runs = [run for run in runs if run.stop - run.start >= 3]
    return sorted(runs, key=lambda run: -np.sum(np.diff(value[run]) ** 2))


def _resumes(where: np.ndarray, value: np.ndarray, run: slice) -> bool:
    """Whether two half cycles of a third of the first follow a run before any rest or hold."""
    size, duration = np.abs(np.diff(value)), np.diff(where)
    unbroken = np.cumprod(duration[run.stop - 1 :] < 4 * duration[run.start])
    large = size[run.stop - 1 :] > max(size[run.start] / 3, 1.25 * size[run.stop - 2])
    return bool(unbroken @ large > 1)


def _fit(time, motion, where, value) -> tuple[np.ndarray, np.ndarray]:
    """Return the parameters (8,) of `_history` and their covariance, starting from extremes.

    Only noise near the natural frequency disturbs the fit, so the covariance uses the PSD of the
    residual in that band, less the degrees of freedom of the six oscillation parameters.
    """
    half, w = np.abs(np.diff(value)) / 2, np.pi / np.mean(np.diff(where))
    ratio = np.clip(np.log(half[0] / half[-1]) / (np.pi * (len(half) - 1)), 1e-3, 0.3)
    guess = [w, ratio, 0, half[0], np.pi * (value[0] < value[1]), value[-2:].mean(), 0, 0]
    scale = np.array([w / 100, 0.01, 0.01 / half[0], half[0], 1, half[0], half[0] * w / 100, 0.01])
    found = least_squares(
        lambda u: (_history(u * scale, time) - motion) / half[0], guess / scale, max_nfev=40
    )
    hertz, density = periodogram(found.fun)
    distance = np.abs(2 * np.pi * hertz / (w * (time[1] - time[0])) - 1)
    near = density[np.argsort(distance)[: max(np.sum(distance < 0.5), 8)]]
    variance = near.sum() / max(2 * len(near) - 6, 1)
    inverse = scale[:, None] * np.linalg.pinv(found.jac)
    return found.x * scale, variance * inverse @ inverse.T


def _cycles(value: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return amplitudes and damping ratios of groups of cycles that lose about 15 %."""
    half = np.abs(np.diff(value)) / 2
    loss = max(np.log(half[0] / half[-1]) / len(half), 1e-4)
    apart = int(np.clip(np.ceil(0.15 / loss), 1, max(len(half) - 2, 1)))
    first, last = half[:-apart], half[apart:]
    return np.sqrt(first * last), np.log(first / last) / (apart * np.pi)


def _history(x, time) -> np.ndarray:
    """The frequency rises by `hardening` a / a₀ about its mean w over the energy of the record."""
    w, z1, z2, start, phase, offset, drift, hardening = x
    angle, amplitude = w * (time - time[0]), _envelope(time, w, z1, z2, start)
    shift = np.cumsum(amplitude / start) * angle[1]
    shift -= np.polyval(np.polyfit(angle, shift, 1, w=np.clip(amplitude / start, 1e-3, 1)), angle)
    return offset + drift * (time - time[0]) + amplitude * np.cos(angle + phase + hardening * shift)


def _envelope(time, w: float, z1: float, z2: float, start: float) -> np.ndarray:
    angle = w / np.sqrt(max(1 - z1**2, 0.1)) * (time - time[0])
    gone = np.exp(-np.clip(z1 * angle, -50, 50))
    growth = angle * exprel(-np.clip(z1 * angle, -50, 50))
    return start * gone / np.maximum(1 + z2 * start * growth, 0.05)


def amplitude_history(
    time, w: float, z1: float, z2: float, start: float, phase: float
) -> np.ndarray:
    """Return a decaying motion (t,) whose amplitude obeys a' = -ω (ζ₁ a + ζ₂ a²).

    Parameters
    ----------
    time : (t,) array
        [s]
    w, z1, z2 : float
        Damped frequency [rad/s], damping ratios ζ₁ and ζ₂.
    start, phase : float
        First amplitude and first phase [rad].
    """
    return _envelope(time, w, z1, z2, start) * np.cos(w * (time - time[0]) + phase)


def _smoothed(time: np.ndarray, motion: np.ndarray, period: float) -> np.ndarray:
    width = min(SMOOTHING * period / (time[1] - time[0]), len(time))
    return gaussian_filter1d(motion, width)


def extremes(time, motion, period: float) -> tuple[np.ndarray, np.ndarray]:
    """Return times and values (k,) of the alternating extremes that stand out from the noise.

    The motion (t,) is smoothed for its approximate period [s]. Its first sample can be an extreme.
    """
    samples = period / (time[1] - time[0])
    motion = median_filter(motion, 3) if samples > 40 else motion  # removes single spikes
    smooth = _smoothed(time, motion, period)
    noise = np.median(np.abs(np.diff(motion, 4))) / np.sqrt(samples) if len(time) > 4 else 0.0
    height = max(SMALLEST_RANGE * np.ptp(smooth), 3 * noise)  # about 6 σ of smoothed white noise
    mirrored, last = np.concatenate([smooth[:0:-1], smooth]), len(smooth) - 1
    peaks = [(k - last, s) for s in (1, -1) for k in find_peaks(s * mirrored, prominence=height)[0]]
    groups = groupby(sorted(peak for peak in peaks if peak[0] >= 0), key=lambda peak: peak[1])
    at = np.array([max(g, key=lambda p: p[1] * smooth[p[0]])[0] for _, g in groups], dtype=int)
    a, b, c = (mirrored[at + last + k] for k in (-1, 0, 1))
    shift = (a - c) / (2 * np.where(a - 2 * b + c == 0, np.inf, a - 2 * b + c))
    gain, centre = np.exp(-((2 * np.pi * SMOOTHING) ** 2) / 2), np.median(smooth)
    return time[at] + shift * (time[1] - time[0]), centre + (
        b - (a - c) * shift / 4 - centre
    ) / gain


def model_decay(
    system: System, mean: MeanPosition, modes: Modes, dof: str, amplitude
) -> ModelDecay:
    """Return the mode that a degree of freedom leads, at amplitudes of its motion.

    Drag is linearised for harmonic motion in the shape of the mode, 8 / (3π) |v| for every element.
    Dynamic mooring lines add their damping.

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
        each = HARMONIC * a * speed
        damping, _ = linear_drag(elements, motion, each[:, None, None] * np.eye(2))
        damping = damping + system.quadratic.linear(HARMONIC * a * own)
        damping = damping + _line_damping(system, mean, modes.frequency[mode], a * body)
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


def _line_damping(system: System, mean: MeanPosition, w: float, body: np.ndarray) -> np.ndarray:
    """Return the damping (6, 6) of the lines in a harmonic platform motion (6,) at w [rad/s]."""
    if not (system.mooring and system.mooring.dynamics and body.any()):
        return np.zeros((6, 6))
    omega, rest = np.array([w, 2 * w]), to_platform(system, mean.offset)
    lines = DynamicMooring(system.mooring, rest).linearise(rest[None], calm(omega, [0.0]))
    amplitude = np.zeros((1, 2, 2))  # the first cause is the waves
    amplitude[0, 1, 0] = HARMONIC / np.sqrt(8 / np.pi)  # σ of Gaussian motion with the same drag
    motion = Motion(
        dofs=PLATFORM_DOFS,
        omega=omega,
        mean=rest[None],
        transfer=np.multiply.outer(body[None], np.ones((2, 2))),
        amplitude=amplitude,
        receptance=lambda: np.zeros((1, 6, 6, 2)),
    )
    drag = lines.update(motion, lines.update(motion, None))
    return np.asarray(lines.terms(drag).dynamic_stiffness)[0, 0].imag / w
