"""Responses of a floating turbine whose controller is at work.

The floater is solved in the frequency domain, rotor and controller in the time domain. Both are
coupled by iteration: the simulated rotor meets the wind and the motion of the hub, and the linear
response that fits its signals best goes back into the equations of motion, together with the
spectrum of what that response leaves over.

References
----------
R. Pintelon and J. Schoukens, System Identification: A Frequency Domain Approach, 2nd ed., Wiley,
2012, chapter 3 (best linear approximation).
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np
from numpy.typing import NDArray

from model.dynamics.excitation import EffectiveWind, Excitation
from model.frequencies import integration_weights
from model.rotor.response import ROTOR_SIGNALS, THRUST, NacelleMotion, RotorResponse
from model.rotor.simulation import OUTPUTS, ControlledRotor, RotorStep, linear_response
from model.system.response import Response

_LEAD = 80.0  # s of each record before its beginning, in which the controller settles
_PART = 200.0  # s of a record, simulated beside its other parts: a step of few cases takes as long
_BAND = 0.08  # half width of the frequency band that a response is averaged over, as a share
_CALM = 1e-6  # of the largest spectrum of the wind: no part of the signals is given to less
_SETTLED = 0.02  # change of the hub's velocity over its standard deviation
_PROBE = 1e-5  # m/s and rad/s, amplitude at each frequency: no limit of the controller is reached
_SLOW = 0.1  # Hz: faster gusts do not make the motions of floaters less Gaussian
_NO_NACELLE = NacelleMotion(dofs=(), along=np.zeros(0), pitch=np.zeros(0), blades=np.zeros(0))


@dataclass(frozen=True, eq=False, kw_only=True)
class Records:
    """Periodic records of waves and wind for several cases.

    Attributes
    ----------
    step : float
        [s]
    count : int
        Number t of time steps.
    waves : (m, f, c) complex array
        Fourier amplitudes of the wave elevation at each heading [m], zero frequency included.
    wind : (f, c) complex array
        Of the wind over the rotor about its mean [m/s].
    """

    step: float
    count: int
    waves: NDArray
    wind: NDArray

    @property
    def omega(self) -> NDArray:
        """Angular frequencies (f) [rad/s]."""
        return 2 * np.pi * np.fft.rfftfreq(self.count, self.step)

    def series(self, amplitudes: NDArray) -> NDArray:
        """Return the time series (t, c) of Fourier amplitudes (f, c)."""
        return np.fft.irfft(amplitudes * (self.count / 2), self.count, axis=0)

    def amplitudes(self, series: NDArray) -> NDArray:
        """Return the Fourier amplitudes (f, c) of time series (t, c)."""
        return np.fft.rfft(series, axis=0) * (2 / self.count)


def random_records(
    spectra: Excitation, *, cases: int, duration: float, step: float, seed: int = 0
) -> Records:
    """Return records with the spectra of one state and random phases.

    Every second record is the negative of the one before it, so that even powers of the inputs do
    not disturb the linear response. What of the wind is slower than the records changes their
    means.

    Parameters
    ----------
    cases : int
        Even.
    duration, step : float
        [s]
    """
    count = 2 * round(duration / step / 2)
    omega = 2 * np.pi * np.fft.rfftfreq(count, step)
    rng = np.random.default_rng(seed)

    def draw(spectrum: NDArray) -> NDArray:
        density = np.interp(omega, spectra.omega, spectrum, left=0.0, right=0.0)
        phase = rng.uniform(0, 2 * np.pi, (len(omega), cases // 2))
        return np.sqrt(2 * density * omega[1])[:, None] * np.exp(1j * phase)

    waves = np.zeros((len(spectra.heading), len(omega), cases // 2), dtype=complex)
    for out, spectrum in zip(waves, spectra.wave_spectrum, strict=True):
        out[1:] = draw(spectrum)[1:]
    wind = draw(spectra.wind_spectrum)
    slow = np.minimum(spectra.omega, omega[1] / 2)
    variance = float(np.trapezoid(spectra.wind_spectrum, slow))
    wind[0] = 2 * np.sqrt(variance) * rng.permutation(_half_normal(cases // 2))
    return Records(
        step=step,
        count=count,
        waves=np.stack([waves, -waves], axis=-1).reshape(*waves.shape[:2], cases),
        wind=np.stack([wind, -wind], axis=-1).reshape(len(omega), cases),
    )


def _half_normal(count: int) -> NDArray:
    """Return values of a standard normal variable above zero, equally probable, of variance 1."""
    from scipy.special import ndtri  # slow to import, needed with a controller only

    values = ndtri(0.5 + (np.arange(count) + 0.5) / (2 * count))
    return values / np.sqrt(np.mean(values**2))


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorStatistics:
    """Statistics of `ROTOR_SIGNALS` in simulated records.

    Attributes
    ----------
    mean, std, lowest, highest : (k,) array
        The extremes are those expected in `duration`.
    duration : float
        [s]
    """

    mean: NDArray
    std: NDArray
    lowest: NDArray
    highest: NDArray
    duration: float


def rotor_statistics(
    signals: NDArray, records: Records, duration: float = 3600.0
) -> RotorStatistics:
    """Return the statistics of a rotor's signals.

    Parameters
    ----------
    signals : (k, t, c) array
    duration : float
        For which extremes are expected [s]. It is rounded to whole records.
    """
    length = records.count * records.step
    joined = min(max(round(duration / length), 1), signals.shape[2])
    groups = signals.shape[2] // joined
    some = signals[..., : groups * joined].reshape(len(signals), -1, groups, joined)
    return RotorStatistics(
        mean=signals.mean(axis=(1, 2)),
        std=signals.std(axis=(1, 2)),
        lowest=some.min(axis=(1, 3)).mean(axis=1),
        highest=some.max(axis=(1, 3)).mean(axis=1),
        duration=joined * length,
    )


def signal_deviations(response: Response) -> NDArray:
    """Return the standard deviations (..., k) of `ROTOR_SIGNALS` in responses."""
    places = [response.dofs.index(name) for name in ROTOR_SIGNALS]
    spectra, weights = response.excitation, integration_weights(response.excitation.omega)
    motion = response.motion[..., places, :, :]
    power = np.abs(motion) ** 2 * spectra.stacked(motion.shape[-2])[..., None, :, :]
    left = response.incoherent[..., places, places].real
    return np.sqrt(power.sum(axis=-2) @ weights + np.swapaxes(left, -1, -2) @ weights)


@dataclass(frozen=True, eq=False, kw_only=True)
class ControlledResponse:
    """Response with the controller at work.

    Attributes
    ----------
    signals : (k, t, c) array
        Time series of `ROTOR_SIGNALS` in the records.
    rest : (f, c) complex array
        Fourier amplitudes of the thrust that does not follow the relative wind linearly [N].
    """

    response: Response
    rotor: RotorResponse
    records: Records
    signals: NDArray
    rest: NDArray
    iterations: int

    @cached_property
    def motion(self) -> NDArray:
        """Motions (q, t, c) of all degrees of freedom about their means in the records."""
        rows = np.eye(len(self.response.dofs))
        motion, _ = _motion(self.response, self.rotor, self.records, self.rest, rows)
        return np.stack([self.records.series(row) for row in motion])

    @property
    def effective_wind(self) -> EffectiveWind:
        """Slow part of the wind that the thrust would follow linearly.

        The records follow one another, for a floater in resonance remembers more than one of them.
        """
        records, cases = self.records, self.records.wind.shape[1]
        gust, per_thrust = _felt_gusts(self.rotor, records.omega)
        linear = gust * records.wind
        joined = replace(records, count=records.count * cases)
        in_turn = np.r_[0:cases:2, 1:cases:2]  # a record does not follow its negative
        slow = round(_SLOW * joined.count * joined.step)
        whole, linear = (
            joined.amplitudes(records.series(wind)[:, in_turn].T.reshape(-1, 1))[:slow, 0]
            for wind in (linear + per_thrust * self.rest, linear)
        )
        return EffectiveWind(omega=joined.omega[:slow], whole=whole, linear=linear)


@dataclass(frozen=True, eq=False, kw_only=True)
class RotorInWind:
    """Wind in which a rotor is simulated.

    Attributes
    ----------
    speed : float
        Mean over the rotor [m/s].
    within : float
        Standard deviation of the wind within the disk [m/s].
    """

    speed: float
    within: float
    records: Records


def rotors_at_rest(
    rotor: ControlledRotor, winds: Sequence[RotorInWind]
) -> list[tuple[NDArray, RotorResponse]]:
    """Return the signals of a rotor whose hub is at rest, and its frequency responses.

    Parameters
    ----------
    winds : sequence of RotorInWind
        With records of equal length and step.

    Returns
    -------
    list of (signals, response)
        Time series (k, t, c) of `ROTOR_SIGNALS`, and the response without the motion of a nacelle.
    """
    still = [np.zeros((3, len(w.records.omega), w.records.wind.shape[1])) for w in winds]
    out = []
    for wind, calm, (signals, back) in zip(
        winds, still, _simulate(rotor, winds, still), strict=True
    ):
        reference = wind.records.wind
        response, _ = _identify(_NO_NACELLE, wind.records, signals, back, calm, reference)
        out.append((signals, response))
    return out


def linear_rotor(
    rotor: ControlledRotor, wind: float, omega: NDArray
) -> tuple[NDArray, RotorResponse]:
    """Return the signals (k) of a rotor in steady wind, and its responses to small changes.

    Parameters
    ----------
    wind : float
        [m/s]
    omega : (n,) array
        [rad/s]
    """
    steady, changes = linear_response(rotor, wind, omega)
    per_input = _signals(rotor, changes.transpose(1, 2, 0))
    follow, velocity, rate = per_input.swapaxes(0, 1)
    response = RotorResponse(
        omega=omega,
        to_relative_wind=follow,
        to_wind=follow,
        to_feedback=np.stack([velocity + follow, rate], axis=1),
        nacelle=_NO_NACELLE,
    )
    return _signals(rotor, steady), response


def _signals(rotor: ControlledRotor, outputs: NDArray) -> NDArray:
    """Return `ROTOR_SIGNALS` (k, ...) from outputs (o, ...) of the simulation."""
    names = ("rotor_speed", "pitch", "torque", "power", "thrust")
    signals = outputs[[OUTPUTS.index(name) for name in names]]
    signals[ROTOR_SIGNALS.index("generator_torque")] /= rotor.gear_ratio
    return signals


@dataclass(frozen=True, eq=False, kw_only=True)
class Floater:
    """A floater for a rotor in wind.

    Attributes
    ----------
    solve_with : callable
        Returns the response of the floater for the frequency responses of its rotor.
    start : RotorResponse
        To begin with, such as that at rest.
    """

    solve_with: Callable[[RotorResponse], Response]
    start: RotorResponse


def solve_controlled(
    rotor: ControlledRotor,
    winds: Sequence[RotorInWind],
    floaters: Sequence[Floater],
    *,
    limit: int = 8,
) -> list[ControlledResponse]:
    """Return the responses of floating turbines with one controller.

    Parameters
    ----------
    winds : sequence of RotorInWind
        With records of equal length and step.
    floaters : sequence of Floater
        One for each wind.
    limit : int
        Largest number of simulations.
    """
    follow = [floater.start for floater in floaters]
    rest = [np.zeros_like(wind.records.wind) for wind in winds]
    before: list[NDArray] = [np.zeros(1)] * len(winds)
    for iteration in range(limit + 1):
        solved = [f.solve_with(r) for f, r in zip(floaters, follow, strict=True)]
        moved, driven = [], []
        for response, responds, wind, left in zip(solved, follow, winds, rest, strict=True):
            nacelle = responds.nacelle.rows(response.dofs)
            rates = 1j * wind.records.omega[:, None]
            motion, alone = _motion(response, responds, wind.records, left, nacelle)
            moved.append(rates * motion)
            driven.append(rates * alone[2])
        settled = [_change(a, b) < _SETTLED for a, b in zip(before, moved, strict=True)]
        if iteration == limit or (iteration and all(settled)):
            break
        before, simulated = moved, _simulate(rotor, winds, moved)
        for k, (signals, back) in enumerate(simulated):
            records = winds[k].records
            follow[k], rest[k] = _identify(
                follow[k].nacelle, records, signals, back, moved[k], records.wind - driven[k]
            )
    return [
        ControlledResponse(
            response=response,
            rotor=responds,
            records=wind.records,
            signals=signals,
            rest=left,
            iterations=iteration,
        )
        for response, responds, wind, (signals, _), left in zip(
            solved, follow, winds, simulated, rest, strict=True
        )
    ]


def _change(before: NDArray, moved: NDArray) -> float:
    """Return the change of the hub's velocity (3, f, c) over its size."""
    return float(np.linalg.norm(moved[0] - before[0]) / (np.linalg.norm(moved[0]) + 1e-9))


def _motion(
    response: Response, rotor: RotorResponse, records: Records, rest: NDArray, rows: NDArray
) -> tuple[NDArray, NDArray]:
    """Return Fourier amplitudes (k, f, c) of motions, and without the rest (f, c) of the thrust.

    The motions are combinations (k, q) of the degrees of freedom. The rest is the thrust that does
    not follow the relative wind linearly.
    """
    omega, grid = records.omega, response.excitation.omega

    def at(transfer: NDArray) -> NDArray:
        return np.array([np.interp(omega, grid, row, right=0.0) for row in rows @ transfer.T])[
            ..., None
        ]

    driven = sum(at(t) * w for t, w in zip(response.to_wave, records.waves, strict=True))
    linear, per_thrust = _felt_gusts(rotor, omega)
    to_wind = at(response.to_wind)
    driven = driven + to_wind * (linear * records.wind)
    return driven + to_wind * (per_thrust * rest), driven


def _felt_gusts(rotor: RotorResponse, omega: NDArray) -> tuple[NDArray, NDArray]:
    """Return the wind (f, 1) that acts as a gust and as thrust do, per m/s and per N.

    The linear response to the wind contains the rest of the thrust. That to the gust alone is less.
    """
    linear = np.interp(omega, rotor.omega, rotor.to_relative_wind[THRUST])[:, None]
    per_thrust = 1 / rotor.to_gusts(omega)[THRUST][:, None]
    return linear * per_thrust, per_thrust


def _simulate(
    rotor: ControlledRotor, winds: Sequence[RotorInWind], moved: Sequence[NDArray]
) -> list[tuple[NDArray, NDArray]]:
    """Simulate a rotor in periodic records, after a lead in which it settles.

    moved (3, f, c) are Fourier amplitudes of the nacelle's velocity along the shaft, its pitch
    rate, and the velocity of the blades along the shaft. Returns for every wind the time series
    (k, t, c) of `ROTOR_SIGNALS` and the responses (k, 2, f) to small changes of the motion that the
    controller feeds back.
    """
    records = winds[0].records
    widths = [w.records.wind.shape[1] for w in winds]
    inputs = np.concatenate(
        [
            np.stack(
                [
                    w.speed + records.series(w.records.wind + hub - blades),
                    records.series(hub),
                    records.series(rate),
                ]
            )
            for w, (hub, rate, blades) in zip(winds, moved, strict=True)
        ],
        axis=2,
    )
    within = np.repeat([w.within for w in winds], widths)
    fed_back = sorted({int(part.rotational) for part in rotor.controller.feedback})
    probe = _probe(records)
    changed = [inputs]
    for kind in fed_back:
        changed.append(inputs.copy())
        changed[-1][[2] if kind else [0, 1]] += records.series(probe)
    signals = _run(rotor, records, np.concatenate(changed, axis=2), np.tile(within, len(changed)))
    first, *others = np.split(signals, len(changed), axis=2)
    back = np.zeros((len(widths), len(signals), 2, len(records.omega)), dtype=complex)
    ends = np.cumsum(widths)[:-1]
    for kind, other in zip(fed_back, others, strict=True):
        for k, change in enumerate(np.split(other - first, ends, axis=2)):
            back[k, :, kind, 1:] = records.amplitudes(change.mean(axis=2).T).T[:, 1:] / probe[1:, 0]
    return list(zip(np.split(first, ends, axis=2), back, strict=True))


def _probe(records: Records) -> NDArray:
    """Return Fourier amplitudes (f, 1) of a small motion with equal parts at all frequencies."""
    phase = np.random.default_rng(1).uniform(0, 2 * np.pi, len(records.omega))
    return _PROBE * np.exp(1j * phase)[:, None] * (records.omega > 0)[:, None]


def _run(rotor: ControlledRotor, records: Records, inputs: NDArray, within: NDArray) -> NDArray:
    """Return `ROTOR_SIGNALS` (k, t, c) for wind, velocity and pitch rate (3, t, c).

    The parts of each record are simulated side by side, each with a lead of its own.
    """
    count, together = records.count, max(round(records.count * records.step / _PART), 1)
    length = -(-count // together)
    begins = np.minimum(length * np.arange(together), count - length)
    lead = min(round(_LEAD / records.step), count)
    steps = np.arange(-lead, length)[:, None] + begins
    parts = inputs[:, steps % count].reshape(3, len(steps), -1)
    advance = RotorStep(rotor, records.step, np.tile(within, together))
    state = advance.start(parts[0].mean(axis=0))
    out = np.empty((length, len(OUTPUTS), parts.shape[2]))
    for k, now in enumerate(parts.swapaxes(0, 1), start=-lead):
        state, outputs = advance(state, *now)
        if k >= 0:
            out[k] = outputs
    whole = np.empty((len(OUTPUTS), count, inputs.shape[2]))
    whole[:, steps[lead:]] = out.reshape(length, len(OUTPUTS), together, -1).swapaxes(0, 1)
    return _signals(rotor, whole)


def _identify(
    nacelle: NacelleMotion,
    records: Records,
    signals: NDArray,
    back: NDArray,
    moved: NDArray,
    reference: NDArray,
) -> tuple[RotorResponse, NDArray]:
    """Return the responses that fit the signals (k, t, c) best, and the rest (f, c) of the thrust.

    back (k, 2, f) are the responses to what the controller feeds back, moved (3, f, c) the motion
    of nacelle and blades. The reference (f, c) is the relative wind as far as waves and wind drive
    it linearly. It has no part of the rest, which the loop feeds back into the relative wind.
    """
    power = (np.abs(reference) ** 2).sum(axis=1)
    driven = power > _CALM**2 * power.max()
    omega, gusts = records.omega[driven], records.wind[driven]
    mean = signals.mean(axis=(1, 2), keepdims=True)
    amplitudes = np.stack([records.amplitudes(s) for s in signals - mean])[:, driven]
    smooth = _smoother(omega)
    back = smooth(back[..., driven])
    if np.any(back):
        amplitudes -= np.einsum("kjf,jfc->kfc", back, moved[:2, driven])
    relative, reference = (records.wind - moved[2])[driven], reference[driven]
    cross = smooth((amplitudes * reference.conj()).sum(axis=-1))
    follow = cross / smooth((relative * reference.conj()).sum(axis=-1))
    rest = amplitudes - follow[..., None] * relative
    power = smooth((np.abs(gusts) ** 2).sum(axis=-1))
    left = smooth((np.abs(rest) ** 2).sum(axis=-1))
    left = np.where(power > _CALM * power.max(), left / np.maximum(power, 1e-300), 0.0)
    size = np.maximum(np.abs(follow), 1e-12)
    out = RotorResponse(
        omega=omega,
        to_relative_wind=follow,
        to_wind=follow * np.sqrt(1 + left / size**2),
        to_feedback=back,
        nacelle=nacelle,
    )
    thrust = np.zeros_like(records.wind)
    thrust[driven] = rest[THRUST]
    return out, thrust


def _smoother(omega: NDArray) -> Callable[[NDArray], NDArray]:
    """Return the moving average over a band whose width grows with the frequency."""
    width = omega[1] - omega[0]
    half = np.maximum(np.round(_BAND * omega / width), 1).astype(int)
    place = np.arange(len(omega))
    low, high = np.maximum(place - half, 0), np.minimum(place + half + 1, len(omega))

    def smooth(values: NDArray) -> NDArray:
        total = np.concatenate([np.zeros((*values.shape[:-1], 1)), np.cumsum(values, -1)], -1)
        return (total[..., high] - total[..., low]) / (high - low)

    return smooth
