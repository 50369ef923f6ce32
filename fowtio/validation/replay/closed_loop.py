"""The model of a turbine in operation in the waves and wind of its records.

Rotor and controller are simulated in the wind of every record, on the floater that its waves and
wind move. The channels of the model are time series then, from which everything is computed as from
the records.
"""

from __future__ import annotations

from dataclasses import dataclass, replace

import numpy as np

from fowtio.analysis.analyse import point_response
from fowtio.progress import log
from fowtio.validation.reference.records import Records
from fowtio.validation.reference.rotor_wind import RotorWind
from fowtio.validation.replay.drift import recorded_drift
from fowtio.validation.replay.transfer import TransferModel, interpolated, with_response
from model import fourier
from model.dynamics.excitation import Excitation
from model.loads.channels import ROTOR_CHANNELS
from model.system.assemble import Modes
from model.system.closed_loop import PASS_TOLERANCE, ClosedLoopSolution, solve_closed_loop
from model.system.response import Response
from model.turbine.control.closed_loop import RotorInWind
from model.turbine.control.records import RandomRecords
from model.turbine.control.response import ROTOR_SIGNALS, RotorResponse

TRANSIENT = 200.0  # s, at least a period of surge, of the initial transient of the model
_BRIDGE = 60.0  # s from the end of a record to its beginning, at least a period of surge
_STEP = 0.25  # s, of the simulation
_SMOOTH = 13  # lines of a record's spectrum that are averaged for the linearisation of drag
_DRAWS = 6  # of random phases: one changes DELs by 2 to 3 %


@dataclass(frozen=True, eq=False, kw_only=True)
class OperationInRecord:
    """The model in one record.

    Attributes
    ----------
    model : TransferModel
        Linear model of the floater with the rotor's response in this record.
    series : (d, t, c) array
        Channels after the transient. What follows neither waves nor wind has random phases, others
        in each of d draws; so has the initial azimuth of the periodic loads.
    by_waves : (t, c) array
        The part that follows the waves.
    random_fraction : (c,) array
        Fraction of the variance that has random phases.
    """

    model: TransferModel
    series: np.ndarray
    by_waves: np.ndarray
    random_fraction: np.ndarray


def respond_in_operation(
    model: TransferModel, records: Records, wind: RotorWind
) -> list[OperationInRecord]:
    """Simulate a turbine in operation in the waves and wind of each record of a load case."""
    harmonics, recorded = _harmonics(model, records), inputs_of_records(model, records, wind)
    found = [_solve(model, rotor, inputs) for rotor, inputs in recorded]
    return [
        _in_record(
            with_response(model, one.response), one, one.sample.records, records.only(k), harmonics
        )
        for k, one in enumerate(found)
    ]


def inputs_of_records(
    model: TransferModel, records: Records, wind: RotorWind
) -> list[tuple[RotorInWind, RandomRecords]]:
    """Return waves and wind of records as a simulation of the rotor takes them."""
    harmonics = _harmonics(model, records)
    rotor = model.point.rotor_in_wind
    return [
        (
            replace(rotor, speed=rotor.wind_factor * float(effective.mean()), within=within),
            harmonics.inputs(waves, effective, model),
        )
        for waves, effective, within in zip(records.waves, wind.series, wind.within, strict=True)
    ]


@dataclass(frozen=True, kw_only=True)
class _Harmonics:
    """Time series of records as Fourier series, continued so that they can repeat.

    `total` samples of `step` seconds are `count` steps of the simulation.
    """

    step: float
    total: int
    count: int

    @property
    def hertz(self) -> np.ndarray:
        """Frequencies of the simulation [Hz]."""
        return np.arange(self.count // 2 + 1) / (self.total * self.step)

    def closed(self, values: np.ndarray) -> np.ndarray:
        """Return a record (t,) about its mean, continued (total,) so that it can repeat.

        After the record its mirrored end fades into its mirrored beginning.
        """
        more = self.total - len(values)
        after, before = (np.pad(values, side, "reflect") for side in ((0, more), (more, 0)))
        fade = np.sin(np.pi / 2 * (np.arange(more) + 0.5) / more) ** 2
        bridge = (1 - fade) * after[len(values) :] + fade * before[:more]
        return np.append(values, bridge) - values.mean()

    def amplitudes(self, series: np.ndarray) -> np.ndarray:
        """Return the Fourier amplitudes (f,) of a series (total,) without its mean."""
        lines = fourier.amplitudes(series)[: len(self.hertz)]
        lines[0] = 0.0
        return np.pad(lines, (0, len(self.hertz) - len(lines)))

    def series(self, amplitudes: np.ndarray) -> np.ndarray:
        """Return time series (total, c) of Fourier amplitudes (f, c)."""
        return fourier.series(amplitudes, self.total)

    def resampled(self, values: np.ndarray) -> np.ndarray:
        """Return a series (total,) of one of the simulation (count,)."""
        steps = np.arange(self.total) * (self.count / self.total)
        return np.interp(steps, np.arange(self.count), values)

    def inputs(self, waves: np.ndarray, wind: np.ndarray, model: TransferModel) -> RandomRecords:
        """Return waves and wind (t,) of a record for the simulation.

        A record does not say where its waves come from: in a sea of several headings they are
        shared as in the load case, with random phases.
        """
        elevation = self.amplitudes(self.closed(waves))[None]
        if len(model.waves) > 1:
            fraction = np.stack([np.interp(self.hertz, model.frequency, s) for s in model.waves])
            fraction = np.sqrt(fraction / np.maximum(fraction.sum(axis=0), 1e-300))
            elevation = fraction * _random_phases(model, fraction.shape) * elevation
        return RandomRecords(
            step=self.total * self.step / self.count,
            count=self.count,
            waves=elevation[..., None],
            wind=self.amplitudes(self.closed(wind))[:, None],
        )


def _harmonics(model: TransferModel, records: Records) -> _Harmonics:
    """Return those of the longest record."""
    bridge = max(_BRIDGE, surge_period(model.modes))
    total = 2 * round((max(map(len, records.waves)) + bridge / records.step) / 2)
    count = 2 * round(total * records.step / _STEP / 2)
    return _Harmonics(step=records.step, total=total, count=count)


def surge_period(modes: Modes) -> float:
    """Return the natural period of surge [s], 0 without surge."""
    periods = dict(zip(modes.names, 2 * np.pi / modes.frequency, strict=True))
    return float(periods.get("surge", 0.0))


def _random_phases(model: TransferModel, shape: tuple[int, ...], stream: int = 0) -> np.ndarray:
    seed = [stream, model.prediction.settings.seed]
    return fourier.random_phasors(np.random.default_rng(seed), shape)


def _solve(model: TransferModel, wind: RotorInWind, inputs: RandomRecords) -> ClosedLoopSolution:
    """Solve rotor and floater in the waves and wind of one record."""
    result, point = model.prediction, model.point
    spectra = _spectra_of(inputs, result.response.excitation)
    start = point.system.rotor if result.rotor is None else result.rotor.response
    assert start is not None

    def solve_with(rotor: RotorResponse) -> Response:
        changed = replace(point, system=replace(point.system, rotor=rotor))
        return point_response(result.model, changed, spectra, result.solver_settings)

    found = solve_closed_loop(wind, inputs, solve_with, start)
    if not found.residual < PASS_TOLERANCE:
        log.warning(
            f"the force 'rotor' did not converge in the replay of {result.case.name!r}: "
            f"its residual is {found.residual:.2g}"
        )
    return replace(found, response=solve_with(found.rotor))


def _spectra_of(record: RandomRecords, expected: Excitation) -> Excitation:
    """Return the spectra of a load case with those of a record's waves and wind."""

    def smooth(amplitudes: np.ndarray) -> np.ndarray:
        power = np.abs(amplitudes[1:, 0]) ** 2 / (2 * record.omega[1])
        mean = np.convolve(power, np.full(_SMOOTH, 1 / _SMOOTH), "same")
        return np.interp(expected.omega, record.omega[1:], mean)

    waves = np.stack([smooth(heading) for heading in record.waves])
    return replace(expected, wave_spectrum=waves, wind_spectrum=smooth(record.wind))


def _in_record(
    model: TransferModel,
    found: ClosedLoopSolution,
    inputs: RandomRecords,
    record: Records,
    harmonics: _Harmonics,
) -> OperationInRecord:
    """Return the channels of the model in one record."""
    motion = found.motion()[..., 0]
    by_waves, by_wind = _driven_parts(model, motion, inputs, harmonics.hertz)
    expected, (drift,) = recorded_drift(model, record)
    random = np.maximum(model.incoherent - model.lines - expected, 0.0) + model.of_cross_wind
    driven = harmonics.series(by_waves + by_wind)
    driven += _from_start(model, driven + _mean(model, found), record, harmonics)
    after = slice(record.start, len(record.waves[0]))
    rest = _apart(_random_part(model, random, harmonics), driven, after)
    series = _mean(model, found) + driven[after] + drift + rest
    signals = [harmonics.resampled(values) for values in found.sample.signals[..., 0].T]
    for channel, dof, signal in zip(ROTOR_CHANNELS, ROTOR_SIGNALS, signals, strict=True):
        if channel in model.names:  # the channel also has the vibration of nacelle and drivetrain
            c, q = model.names.index(channel), model.response.dofs.index(dof)
            vibration = harmonics.series((by_waves + by_wind)[:, c] - motion[:, q])
            series[..., c] = (signal + vibration)[after] + rest[..., c]
    speed = signals[ROTOR_SIGNALS.index("rotor_speed")][after]
    series += _periodic_part(model, np.cumsum(speed) * harmonics.step)
    random_fraction = (rest.var(axis=1) / np.maximum(series.var(axis=1), 1e-300)).mean(axis=0)
    return OperationInRecord(
        model=model,
        series=series,
        by_waves=harmonics.series(by_waves)[after] + drift,
        random_fraction=np.minimum(random_fraction, 1.0),
    )


def _mean(model: TransferModel, found: ClosedLoopSolution) -> np.ndarray:
    """Return the means (c) with the mean thrust and torque of the simulation."""
    signals = np.isin(model.point.system.dofs, ROTOR_SIGNALS)
    change = np.zeros(len(signals))
    change[signals] = found.sample.means[0] - model.point.mean.offset[signals]
    return model.mean_with(change)


def _driven_parts(
    model: TransferModel, motion: np.ndarray, inputs: RandomRecords, hertz: np.ndarray
) -> tuple[np.ndarray, np.ndarray]:
    """Return Fourier amplitudes (f, c) of the channels that follow the waves, and the wind.

    The motion (f, q) is that due to both.
    """
    response, solved = model.response, 2 * np.pi * model.frequency
    omega, waves = response.excitation.omega, inputs.waves
    by_waves = (interpolated(model.to_wave, solved, hertz) * waves).sum(axis=0)
    moved_by_waves = (interpolated(response.to_wave, omega, hertz) * waves).sum(axis=0)
    moved_by_wind = motion - moved_by_waves
    moved_by_wind[(hertz == 0) | (2 * np.pi * hertz > omega[-1])] = 0.0
    rows = interpolated(model.per_motion.reshape(len(omega), -1), omega, hertz)
    rows = rows.reshape(len(hertz), len(model.names), -1)
    by_wind = (rows @ moved_by_wind[..., None])[..., 0]
    direct = model.outputs.to_wind(response.excitation)[:, 0].T
    direct = interpolated(np.broadcast_to(direct, (len(omega), len(model.names))), omega, hertz)
    return by_waves, by_wind + direct * inputs.wind


def _from_start(
    model: TransferModel, series: np.ndarray, record: Records, harmonics: _Harmonics
) -> np.ndarray:
    """Return what channels (total, c) lack because the record begins with the floater elsewhere.

    The surge transient outlasts its first period. Two pulses of force before the record bring the
    model to the surge that the record has in that period.
    """
    width = round(surge_period(model.modes) / 4 / harmonics.step)
    first = slice(0, min(4 * width, len(record.waves[0])))
    if "PtfmSurge" not in model.names or width == 0:
        return np.zeros_like(series)
    column, solved = model.names.index("PtfmSurge"), 2 * np.pi * model.frequency
    per_force = interpolated(model.to_platform_force()[..., 0], solved, harmonics.hertz)
    pulse = np.zeros(harmonics.total)
    pulse[-width:] = np.sin(np.pi * np.arange(width) / width) ** 2
    moved = [
        harmonics.series(harmonics.amplitudes(np.roll(pulse, -k * width))[:, None] * per_force)
        for k in (0, 1)
    ]
    difference = record.channels[0][first, column] - series[first, column]
    known = np.stack([*(m[first, column] for m in moved), np.ones(len(difference))], axis=1)
    size = np.abs(known).max(axis=0)
    factors = np.linalg.lstsq(known / size, difference, rcond=None)[0] / size
    return factors[0] * moved[0] + factors[1] * moved[1]


def _apart(rest: np.ndarray, driven: np.ndarray, part: slice) -> np.ndarray:
    """Return the part of random series (d, total, c) that is uncorrelated with the driven one."""
    size, rest, driven = rest.std(axis=1, keepdims=True), rest[:, part], driven[part]
    rest, driven = rest - rest.mean(axis=1, keepdims=True), driven - driven.mean(axis=0)
    shared = (rest * driven).sum(axis=1, keepdims=True)
    rest = rest - shared / np.maximum((driven**2).sum(axis=0), 1e-300) * driven
    return rest * size / np.maximum(rest.std(axis=1, keepdims=True), 1e-300)


def _random_part(model: TransferModel, spectra: np.ndarray, harmonics: _Harmonics) -> np.ndarray:
    """Return time series (d, total, c) with spectra (k, c) per Hz and random phases."""
    hertz = harmonics.hertz
    density = interpolated(spectra, 2 * np.pi * model.frequency, hertz)
    phases = _random_phases(model, (len(hertz), _DRAWS, 1)) * (hertz > 0)[:, None, None]
    return harmonics.series(np.sqrt(2 * density * hertz[1])[:, None] * phases).swapaxes(0, 1)


def _periodic_part(model: TransferModel, azimuth: np.ndarray) -> np.ndarray | float:
    """Return the periodic loads (d, t, c) at azimuths (t,), from another start in each draw."""
    if model.periodic is None:
        return 0.0
    start = np.angle(_random_phases(model, (_DRAWS, 1), 1))
    turns = np.exp(1j * (start + azimuth)[..., None] * model.periodic.orders)
    return (turns @ model.periodic.amplitude.T).real
