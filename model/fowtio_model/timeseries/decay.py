"""Period and damping of a free decay, from a record and from the model.

A motion with the damping b₁ v + b₂ |v| v has, while it decays slowly, the equivalent damping ratio
ζ(a) = ζ₁ + ζ₂ a at the amplitude a, with ζ₂ = 4 b₂ / (3π m): the harmonic equivalent of |v| v is
8 / (3π) a ω v. Its amplitude obeys a' = -ω (ζ₁ a + ζ₂ a²), which has a closed solution.

Source: Faltinsen (1990), chapter 7.

Theory: docs/how-to/validate.md#error-measures
"""

from __future__ import annotations

from dataclasses import dataclass
from itertools import groupby

import numpy as np
import scipy
from numpy.typing import ArrayLike
from scipy.special import exprel

from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.excitation import calm
from fowtio_model.dynamics.motion import Motion
from fowtio_model.hydro.drag.elements import element_motion, linear_drag, resisted_directions
from fowtio_model.mooring.line_force import DynamicMooring
from fowtio_model.system.assemble import MeanPosition, Modes, System, natural_modes, to_platform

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
        Covariance of the estimates `linear` and `quadratic`.
    offset, drift : float
        Equilibrium at the start of the fit, and its change per second.
    start, end, phase : float
        First and last amplitude, and first phase [rad] of the motion.
    amplitude, cycle_damping : (k,) array
        Mean amplitude and damping ratio of cycles by logarithmic decrement.
    time : (times,) array
        Instants of the part of the record that is fitted [s].
    residual : float
        Fraction of the variance of the smoothed oscillation that the fit leaves.
    other_decay_times : tuple of float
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
    other_decay_times: tuple[float, ...]
    resumes: bool

    def damping(self, amplitude: ArrayLike) -> np.ndarray:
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
        # A damping ratio is significant if it lies more than two standard errors from zero.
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
        Amplitudes of the leading degree of freedom [m, rad].
    period : (k,) array
        Damped period [s].
    damping : (k,) array
        Damping ratio.
    """

    amplitude: np.ndarray
    period: np.ndarray
    damping: np.ndarray


def free_decay(time: ArrayLike, motion: ArrayLike, period: float) -> Decay:
    """Return period and damping of a record of a free decay.

    The record may include rest, pull and hold. The first half cycle after the release, in which
    other motions still decay, is left out. The fit allows for an offset, a linear drift, and a
    frequency that changes with the amplitude.

    Source: Faltinsen (1990), for the linear and quadratic damping.

    Parameters
    ----------
    time, motion : (times,) array
        Evenly spaced times [s], motion in any unit.
    period : float
        First guess [s], within a factor of two.

    Raises
    ------
    ValueError
        For a record with fewer than three extremes.
    """
    time, motion = np.asarray(time, dtype=float), np.asarray(motion, dtype=float)
    peak_times, peaks = extremes(time, motion, period)
    runs = _free_runs(peak_times, peaks)
    if not runs:
        raise ValueError(
            "a decay record needs three extremes or more at regular intervals after the release;"
            f" none were found in {np.ptp(time):.4g} s at periods near {period:.3g} s"
        )

    # The largest decay is fitted. Others are reported if they reach half of its range.
    largest, *smaller = runs
    threshold = np.ptp(peaks[largest]) / 2
    others = [peak_times[run.start] for run in smaller if np.ptp(peaks[run]) > threshold]
    resumes = _resumes(peak_times, peaks, largest)
    peak_times, peaks = peak_times[largest], peaks[largest]
    in_decay = (time >= peak_times[0]) & (time <= peak_times[-1])
    time, motion = time[in_decay], motion[in_decay]

    parameters, covariance = _fit(time, motion, peak_times, peaks)
    omega, linear, quadratic, start, phase, offset, drift, _ = parameters.tolist()
    period = 2 * np.pi / omega

    # The quality of the fit is judged after smoothing, which removes the noise of the sensor.
    oscillation = motion - offset - drift * (time - time[0])
    unexplained = _smoothed(time, _history(parameters, time) - motion, period).var()
    variance = _smoothed(time, oscillation, period).var()
    amplitude, cycle_damping = _cycles(peaks - drift * peak_times)
    return Decay(
        period=period,
        linear=linear,
        quadratic=quadratic,
        covariance=covariance[1:3, 1:3],  # of `linear` and `quadratic`
        offset=offset,
        drift=drift,
        start=start,
        end=float(_envelope(time, omega, linear, quadratic, start)[-1]),
        phase=phase,
        amplitude=amplitude,
        cycle_damping=cycle_damping,
        time=time,
        residual=float(unexplained / variance),
        other_decay_times=tuple(sorted(others)),
        resumes=resumes,
    )


def _free_runs(peak_times: np.ndarray, peaks: np.ndarray) -> list[slice]:
    """Return the slices of alternating extremes that are free decays, the largest first.

    In a decay test the floater is pulled aside and released, perhaps several times. Half cycle k
    runs from extreme k to k + 1. It is free if it has the usual duration and is not much larger
    than the two before it. The release is the largest half cycle in or just before a free run.
    """
    size = np.abs(np.diff(peaks))  # of each half cycle
    duration = np.diff(peak_times)
    if len(size) < 2:
        return []

    free = np.abs(duration / _usual_duration(duration, size) - 1) < 0.3
    padded = np.pad(size, (2, 0), mode="edge")
    larger_of_previous_two = np.maximum(padded[:-2], padded[1:-1])
    free &= size < 1.25 * larger_of_previous_two

    # Each run of free half cycles starts after its release, and stops before any new pull.
    runs = []
    # The mask `free` changes at the first half cycle of a run and just after its last.
    limits = np.flatnonzero(np.diff(free, prepend=False, append=False)).reshape(-1, 2)
    for first, last in limits:
        largest = first + np.argmax(size[first:last])
        released_before = first > 0 and size[first - 1] > size[largest]
        start = first if released_before else largest + 1
        # Extreme `last` ends the run. It is left out if a much larger half cycle follows.
        pulled_again = size[last : last + 2].max(initial=0) > 2 * size[last - 1]
        runs.append(slice(start, last if pulled_again else last + 1))
    runs = [run for run in runs if run.stop - run.start >= 3]  # a fit needs three extremes
    return sorted(runs, key=lambda run: -np.sum(np.diff(peaks[run]) ** 2))


def _usual_duration(duration: np.ndarray, size: np.ndarray) -> float:
    """Return the duration that most half cycles share within 30 %; large ones count more."""
    alike = np.abs(duration / duration[:, None] - 1) < 0.3  # for each pair of half cycles
    votes = alike @ np.sqrt(size)
    return float(np.median(duration[alike[np.argmax(votes)]]))


def _resumes(peak_times: np.ndarray, peaks: np.ndarray, run: slice) -> bool:
    """Return whether the oscillation grows again after a decay without a pause, as in beats.

    `run` selects the extremes of the decay. Two later half cycles must exceed a third of its first
    and 1.25 times its last. A half cycle that lasts four times as long as the first is a pause.
    """
    size, duration = np.abs(np.diff(peaks)), np.diff(peak_times)
    unbroken = np.cumprod(duration[run.stop - 1 :] < 4 * duration[run.start])
    large = size[run.stop - 1 :] > max(size[run.start] / 3, 1.25 * size[run.stop - 2])
    large_before_pause = unbroken @ large  # their number
    return bool(large_before_pause > 1)


def _fit(
    time: np.ndarray, motion: np.ndarray, peak_times: np.ndarray, peaks: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Fit a decaying cosine to a motion; return the parameters (8,) of `_history` and covariance.

    The first guess comes from the alternating extremes `peaks` at the `peak_times` [s].
    """
    # The first guess has the mean period and the logarithmic decrement of the extremes.
    amplitudes = np.abs(np.diff(peaks)) / 2
    start = amplitudes[0]
    omega = np.pi / np.mean(np.diff(peak_times))
    ratio = np.clip(np.log(start / amplitudes[-1]) / (np.pi * (len(amplitudes) - 1)), 1e-3, 0.3)
    phase = np.pi if peaks[0] < peaks[1] else 0.0
    offset = peaks[-2:].mean()
    quadratic = drift = hardening = 0
    guess = [omega, ratio, quadratic, start, phase, offset, drift, hardening]

    # The unknowns are the parameters over their typical changes.
    scale = np.array([omega / 100, 0.01, 0.01 / start, start, 1, start, start * omega / 100, 0.01])
    fit = scipy.optimize.least_squares(
        lambda u: (_history(u * scale, time) - motion) / start, guess / scale, max_nfev=40
    )

    noise_variance = _noise_variance(fit.fun, omega * (time[1] - time[0]))
    sensitivity = scale[:, None] * np.linalg.pinv(fit.jac)  # of the parameters to each sample
    return fit.x * scale, noise_variance * sensitivity @ sensitivity.T


def _noise_variance(residual: np.ndarray, radians_per_sample: float) -> float:
    """Return the variance of white noise with the PSD of a residual near the natural frequency.

    Only noise near that frequency, `radians_per_sample`, disturbs the fit of a decay. It is
    measured within 50 % of the frequency, in at least eight bins.
    """
    cycles_per_sample, density = scipy.signal.periodogram(residual)
    detuning = np.abs(2 * np.pi * cycles_per_sample / radians_per_sample - 1)
    near = density[np.argsort(detuning)[: max(np.sum(detuning < 0.5), 8)]]
    # Each bin has two degrees of freedom, and the fitted oscillation has taken six in all.
    return near.sum() / max(2 * len(near) - 6, 1)


def _cycles(peaks: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return amplitudes and damping ratios along a decay, by the logarithmic decrement.

    `peaks` are its alternating extremes. Each ratio is ln(a₁ / a₂) / (n π) for two amplitudes that
    lie n half cycles apart and differ by about 15 %. It belongs to their geometric mean.
    """
    amplitudes = np.abs(np.diff(peaks)) / 2
    loss = max(np.log(amplitudes[0] / amplitudes[-1]) / len(amplitudes), 1e-4)  # per half cycle
    apart = int(np.clip(np.ceil(0.15 / loss), 1, max(len(amplitudes) - 2, 1)))
    first, last = amplitudes[:-apart], amplitudes[apart:]
    return np.sqrt(first * last), np.log(first / last) / (apart * np.pi)


def _history(parameters: np.ndarray, time: np.ndarray) -> np.ndarray:
    """Return the motion (times,) that is fitted to a decay: a decaying cosine on a linear trend.

    It is offset + drift t + a(t) cos(ω t + phase + hardening shift(t)). The amplitude a decays from
    a₀ = `start` with the damping ratio `linear` + `quadratic` a. The frequency depends on the
    amplitude: it is higher by the fraction `hardening` a / a₀ than in small motions.
    """
    omega, linear, quadratic, start, phase, offset, drift, hardening = parameters
    angle = omega * (time - time[0])
    amplitude = _envelope(time, omega, linear, quadratic, start)

    # The phase per unit of hardening is shift = ∫ (a / a₀) ω dt. Its linear trend is removed, so
    # that omega remains the mean frequency of the record, weighted with the energy.
    angle_step = angle[1]
    shift = np.cumsum(amplitude / start) * angle_step
    trend = np.polyfit(angle, shift, deg=1, w=np.clip(amplitude / start, 1e-3, 1))
    shift -= np.polyval(trend, angle)
    return offset + drift * (time - time[0]) + amplitude * np.cos(angle + phase + hardening * shift)


def _envelope(time: np.ndarray, w: float, z1: float, z2: float, start: float) -> np.ndarray:
    """Return the amplitude a (times,) that solves a' = -ω (ζ₁ a + ζ₂ a²) from a₀ = `start`.

    It is a₀ E / (1 + ζ₂ a₀ (1 - E) / ζ₁) with E = exp(-ζ₁ ω t), where ω is the undamped frequency
    that belongs to the damped one w [rad/s]. The limits keep the trials of a fit finite.
    """
    angle = w / np.sqrt(max(1 - z1**2, 0.1)) * (time - time[0])
    exponential = np.exp(-np.clip(z1 * angle, -50, 50))
    integral = angle * exprel(-np.clip(z1 * angle, -50, 50))  # (1 - E) / ζ₁, finite at ζ₁ = 0
    return start * exponential / np.maximum(1 + z2 * start * integral, 0.05)


def amplitude_history(
    time: np.ndarray, w: float, z1: float, z2: float, start: float, phase: float
) -> np.ndarray:
    """Return a decaying motion (times,) whose amplitude obeys a' = -ω (ζ₁ a + ζ₂ a²).

    Parameters
    ----------
    time : (times,) array
        Instants [s]; the decay begins at the first.
    w, z1, z2 : float
        Damped frequency [rad/s], damping ratios ζ₁ and ζ₂.
    start, phase : float
        First amplitude and first phase [rad].
    """
    return _envelope(time, w, z1, z2, start) * np.cos(w * (time - time[0]) + phase)


def _smoothed(time: np.ndarray, motion: np.ndarray, period: float) -> np.ndarray:
    width = min(SMOOTHING * period / (time[1] - time[0]), len(time))
    return scipy.ndimage.gaussian_filter1d(motion, width)


def extremes(time: np.ndarray, motion: np.ndarray, period: float) -> tuple[np.ndarray, np.ndarray]:
    """Return the times and the values of the alternating extremes that stand out from the noise.

    The motion is smoothed for its approximate period [s]. Its first sample can be an extreme.
    """
    step = time[1] - time[0]
    samples = period / step  # per period
    motion = (
        scipy.ndimage.median_filter(motion, 3) if samples > 40 else motion
    )  # removes single spikes
    smooth = _smoothed(time, motion, period)
    # Fourth differences remove the smooth motion and leave the noise.
    noise = np.median(np.abs(np.diff(motion, 4))) / np.sqrt(samples) if len(time) > 4 else 0.0
    height = max(SMALLEST_RANGE * np.ptp(smooth), 3 * noise)  # about 6 σ of smoothed white noise

    # Mirroring the record about its first sample lets that sample be a peak.
    mirrored = np.concatenate([smooth[:0:-1], smooth])
    origin = len(smooth) - 1
    indices = _alternating_peaks(mirrored, origin, height)
    shift, vertex = _parabola_vertices(mirrored, indices)

    # The smoothing has reduced the oscillation about its centre, which is undone here.
    gain = np.exp(-((2 * np.pi * SMOOTHING) ** 2) / 2)  # of the Gaussian filter at the period
    centre = np.median(smooth)
    return time[indices - origin] + shift * step, centre + (vertex - centre) / gain


def _alternating_peaks(series: np.ndarray, first: int, prominence: float) -> np.ndarray:
    """Return the indices, from `first` on, of alternating maxima and minima of some prominence."""
    peaks: list[tuple[int, int]] = []  # the index, and 1 for a maximum or -1 for a minimum
    for sign in (1, -1):
        positions, _ = scipy.signal.find_peaks(sign * series, prominence=prominence)
        peaks += [(k, sign) for k in positions if k >= first]
    peaks.sort()

    # Of successive maxima, or successive minima, only the most extreme counts.
    alternating = []
    for sign, group in groupby(peaks, key=lambda peak: peak[1]):
        indices = [k for k, _ in group]
        alternating.append(indices[np.argmax(sign * series[indices])])
    return np.array(alternating, dtype=int)


def _parabola_vertices(series: np.ndarray, indices: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Refine extremes by parabolas through three samples; return shifts [samples] and values."""
    before, here, after = (series[indices + k] for k in (-1, 0, 1))
    curvature = before - 2 * here + after
    shift = (before - after) / (2 * np.where(curvature == 0, np.inf, curvature))  # 0 on a plateau
    return shift, here - (before - after) * shift / 4


def model_decay(
    system: System, mean: MeanPosition, modes: Modes, dof: str, amplitude: ArrayLike
) -> ModelDecay:
    """Return the period and the damping ratio of one mode of the model at several amplitudes.

    Drag is linearised for harmonic motion in the shape of the mode, 8 / (3π) |v| for every element.
    Dynamic mooring lines add their damping.

    Parameters
    ----------
    system : System
        The assembled model.
    mean : MeanPosition
        Its static equilibrium.
    modes : Modes
        Its natural modes, which give the shape and the frequency of the motion.
    dof : str
        The degree of freedom after which the mode is named.
    amplitude : (amplitudes,) array
        Amplitudes of that degree of freedom [m, rad].

    Raises
    ------
    ValueError
        When no mode is led by the degree of freedom.
    """
    if dof not in modes.names:
        raise ValueError(f"the model has no mode led by {dof}; there are {', '.join(modes.names)}")
    mode = modes.names.index(dof)
    omega = modes.frequency[mode]

    # The speeds of the drag elements and of the additional quadratic damping, per unit amplitude.
    shape = modes.shape[:, mode] / modes.shape[system.dofs.index(dof), mode]
    platform = to_platform(system, shape)
    motion = element_motion(system.drag, resisted_directions(system.drag))
    element_speed = omega * np.sqrt((np.abs(motion @ platform) ** 2).sum(axis=1))
    platform_speed = omega * np.abs(system.quadratic_motion @ platform)
    elements = system.drag.in_oscillation(omega)

    periods, ratios = [], []
    for a in np.atleast_1d(amplitude):
        # The modes are solved again with the damping (6, 6) of all drag at this amplitude.
        coefficients = HARMONIC * a * element_speed
        damping, _ = linear_drag(elements, motion, coefficients[:, None, None] * np.eye(2))
        damping = damping + system.quadratic.linear(HARMONIC * a * platform_speed)
        damping = damping + _line_damping(system, mean, omega, a * platform)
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


def _line_damping(system: System, mean: MeanPosition, w: float, platform: np.ndarray) -> np.ndarray:
    """Return the damping (6, 6) of the lines in a harmonic platform motion (6,) at w [rad/s]."""
    if not (system.mooring and system.mooring.dynamics and platform.any()):
        return np.zeros((6, 6))
    omega = np.array([w, 2 * w])  # a grid needs a second frequency, which has no energy
    rest = to_platform(system, mean.offset)
    lines = DynamicMooring(system.mooring, rest).linearise(rest[None], calm(omega, [0.0]))

    # The lines expect a random motion. Its first input is the waves, so a second one drives it.
    amplitude = np.zeros((1, 2, 2))  # (cases, inputs, frequencies)
    amplitude[0, 1, 0] = HARMONIC / np.sqrt(8 / np.pi)  # σ of Gaussian motion with the same drag
    motion = Motion(
        dofs=PLATFORM_DOFS,
        omega=omega,
        mean=rest[None],
        transfer=np.multiply.outer(platform[None], np.ones((2, 2))),
        amplitude=amplitude,
        receptance=lambda: np.zeros((1, 6, 6, 2)),
    )
    first_estimate = lines.update(motion, coefficients=None)
    drag = lines.update(motion, first_estimate)  # a second pass refines the drag coefficients
    # The damping is that of the only case, at the first frequency.
    return np.asarray(lines.terms(drag).dynamic_stiffness)[0, 0].imag / w
