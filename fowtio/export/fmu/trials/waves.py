"""The response of the binary to supplied waves, against the frequency-domain equations.

The waves are periodic, with equal amplitudes and random phases, so that the Fourier coefficients
of one period are RAOs. The floater is linear, and the wind is steady. The equations take the
signals of a nonlinear rotor from the simulation, so that they hold whatever the controller does.

The error of a time series is the root mean square of the difference between the two responses in
the sea of the load case, over σ. It bounds the error of σ, and includes the phase. The fatigue
error weights the spectra by ω^(2/m), for the Wöhler exponent m, and so bounds the error of the DEL.

References
----------
C. E. Larsen and L. D. Lutes, Predicting the fatigue life of offshore structures by the
single-moment spectral method, Probabilistic Engineering Mechanics 6 (1991).
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

import numpy as np

from fowtio.export.fmu.names import input_name
from fowtio.export.fmu.trials.bench import (
    FATIGUE_TOLERANCE,
    LINEAR,
    PLATFORM_CHANNELS,
    STEADY,
    TOLERANCE,
    Bench,
    ChannelError,
    TrialFinding,
    largest_errors,
    listed,
)
from fowtio.export.fmu.trials.inputs import INPUT_TOLERANCE, floater_equations
from fowtio.export.state_space.fit import separation
from fowtio.parallel import in_threads
from fowtio.report.quantities import compared_channels
from fowtio_model import fourier
from fowtio_model.conventions import PLATFORM_DOFS
from fowtio_model.dynamics.dofs import reindex
from fowtio_model.hydro.slow_drift import force_in_record
from fowtio_model.loads.channels import MOTION_CHANNELS
from fowtio_model.loads.fatigue import wohler_exponents
from fowtio_model.state_space.equations import LinearEquations, force_signals
from fowtio_model.state_space.lead_time import broad_spectrum
from fowtio_model.state_space.ports import WAVE_FORCES
from fowtio_model.state_space.sensitivity import excited
from fowtio_model.turbine.control.response import ROTOR_SIGNALS

FORCES = "wave_force"
MAGNITUDE, PHASE = 0.02, np.radians(2.0)  # largest errors of an RAO against the state space
# Times, frequencies and lengths are those at full scale.
_PERIOD = 2 * np.pi / 0.00625  # s; every second harmonic has a wave
_BAND = (0.005, 0.5)  # Hz
_STEP = 0.05  # s
_AMPLITUDE = 0.02  # m of every wave
_DECAY = 8.0  # exponent to which the transient of a mode must have fallen
_LONGEST_WAIT = 20  # periods
_GAP = 2.5  # harmonics around a mode with a longer transient, in which there are no waves
_SLOW = 0.2  # rad/s; the drift forces are compared below
_DRIFT_WAVES = 1.0  # m, their σ in that comparison


def wave_trials(bench: Bench) -> Iterator[TrialFinding]:
    """Yield the errors of the responses to each input of waves.

    The short form takes the wave forces only if there is no elevation input. The long form repeats
    the first input at all other wind speeds.
    """
    linearised = bench.linearised
    sources = list(linearised.columns) if "elevation" in linearised.groups else []
    if FORCES in linearised.groups and (bench.thorough or not sources):
        sources.append(FORCES)
    for source in sources:
        yield _at_own_wind_speed(bench, source)
    if bench.thorough and sources and len(linearised.solved) > 1:
        yield _at_other_wind_speeds(bench, sources[0])


def _at_own_wind_speed(bench: Bench, source: str) -> TrialFinding:
    name = f"responses to {source.replace('_', ' ')}"
    raos = compare_responses(bench, source)
    errors = raos.errors()
    if not errors:
        return TrialFinding(name=name, passed=None, text="These waves move no channel.")
    in_time = [error for error in errors if error.statistic == "time series"]
    sentences = [
        f"In waves from {_label(source)}, the time series differ from the frequency-domain model"
        f" by up to {largest_errors(in_time)}, relative to σ."
    ]
    passed = _judge(bench, source, errors, sentences)

    if bench.thorough and raos.of_state_space is not None:
        magnitude, phase = raos.deviations(raos.of_state_space)
        sentences.append(
            f"The RAOs differ from those of the state space by up to {100 * magnitude.max():.2f} %"
            f" ({raos.channels[magnitude.argmax()]}) and {np.degrees(phase.max()):.2f}°; the limits"
            f" are {100 * MAGNITUDE:g} % and {np.degrees(PHASE):g}°."
        )
        is_close = bool(magnitude.max() <= MAGNITUDE and phase.max() <= PHASE)
        passed = is_close and passed is not False
    if bench.thorough and len(raos.gaps):
        hertz = ", ".join(dict.fromkeys(f"{omega / (2 * np.pi):.2g}" for omega in raos.gaps))
        sentences.append(f"The resonances at {hertz} Hz decay too slowly to be compared.")
    return TrialFinding(name=name, passed=passed, text=" ".join(sentences), errors=errors)


def _at_other_wind_speeds(bench: Bench, source: str) -> TrialFinding:
    name = "responses at the other wind speeds"
    linearised = bench.linearised
    others = [k for k in range(len(linearised.solved)) if k != linearised.case_index]
    if source != FORCES and _heading_index(bench, source, others[0]) is None:
        text = f"They were not solved for the heading of {_label(source)}."
        return TrialFinding(name=name, passed=None, text=text)
    brief = replace(bench, thorough=False)
    comparisons = in_threads(lambda k: compare_responses(brief, source, k), others)
    errors = tuple(error for raos in comparisons for error in raos.errors())
    if not errors:
        return TrialFinding(name=name, passed=None, text="These waves move no channel.")
    in_time = [error for error in errors if error.statistic == "time series"]
    worst = max(errors, key=lambda error: error.excess)
    sentences = [
        f"In waves from {_label(source)}, the time series differ by up to"
        f" {largest_errors(in_time)}, and most at {worst.wind_speed:g} m/s."
    ]
    passed = _judge(bench, source, errors, sentences)
    return TrialFinding(name=name, passed=passed, text=" ".join(sentences), errors=errors)


def _judge(
    bench: Bench, source: str, errors: tuple[ChannelError, ...], sentences: list[str]
) -> bool | None:
    """Return whether the errors are tolerable, and append a sentence on those that are not."""
    if source != FORCES and bench.linearised.lead_time is not None:
        return None  # the user has chosen to bear these errors, and `lead_alerts` states them
    if failed := [error for error in errors if not error.excess <= 1]:
        limits = " and ".join(dict.fromkeys(f"{100 * error.limit:g} %" for error in failed))
        sentences.append(f"The limit of {limits} is exceeded by {listed(failed)}.")
    return not failed


def drift_trial(bench: Bench) -> Iterator[TrialFinding]:
    """Compare the slow motion that Wave.DriftForces adds with that of the whole QTF."""
    linearised = bench.linearised
    form, drift = linearised.tables.drift, linearised.result.drift
    if form is None or drift is None:
        return
    waves = _PeriodicWaves(bench, linearised.case_index)
    # The waves have the spectrum of the load case, and the forces are compared far below it.
    elevation = waves.phasors * np.sqrt(2 * waves.spectrum / waves.spectrum.sum())
    elevation *= _DRIFT_WAVES * bench.time_scale**2
    advance = np.exp(1j * waves.omega * linearised.reduction.time_advance)
    inputs = {"Wave.Elevation": elevation * advance}
    outputs = bench.linear_outputs
    without, with_drift = (
        waves.response(inputs, list(outputs.values()), {"Wave.DriftForces": factor})
        for factor in (0.0, 1.0)
    )
    slow = waves.omega * bench.time_scale < _SLOW
    omega = waves.omega[slow]
    binary = dict(zip(outputs, (with_drift - without)[slow].T, strict=True))

    whole = replace(drift, band=(0.0, np.inf))
    record = force_in_record(whole, linearised.headings[0], waves.period_of(elevation), waves.step)
    force = fourier.amplitudes(record)[waves.harmonics[slow]]
    force *= np.exp(-1j * omega * form.lag)[:, None]
    equations = floater_equations(linearised, linearised.case_index)
    expected = _expected(bench, equations, omega, _on_platform(force, equations), binary)

    # Rotations count by the displacement that they cause across the hull.
    levers = np.repeat([1.0, linearised.result.model.hydro.length_scale], 3)
    motions = {n: lever for n, lever in zip(PLATFORM_CHANNELS, levers, strict=True) if n in binary}
    size = np.linalg.norm([lever * expected[name] for name, lever in motions.items()])
    misses = [lever * (binary[name] - expected[name]) for name, lever in motions.items()]
    error = np.linalg.norm(misses) / size
    text = (
        "The slow motion in waves from Wave.Elevation differs from that under the whole QTF by"
        f" {100 * error:.1f} % of σ; the limit is {100 * INPUT_TOLERANCE:g} %."
    )
    yield TrialFinding(name="slow drift", passed=bool(error <= INPUT_TOLERANCE), text=text)


@dataclass(frozen=True, eq=False, kw_only=True)
class RaoComparison:
    """RAOs of the binary at one wind speed [m/s], beside those that it should have.

    Attributes
    ----------
    source : str
        The input of the waves.
    omega, spectrum : (frequencies,) array
        [rad/s], and the variance of the waves of the load case around each frequency [m²].
    gaps : (resonances,) array
        Frequencies [rad/s] around which there were no waves.
    channels, units : tuple of str
        Names in OpenFAST, and SI units.
    binary, of_equations, of_state_space : (frequencies, channels) complex array
        An FMU with a nonlinear rotor has no RAOs of its state space.
    limits : (float, float)
        Tolerances of the errors of the time series, plain and weighted for fatigue.
    """

    source: str
    wind_speed: float
    omega: np.ndarray
    spectrum: np.ndarray
    gaps: np.ndarray
    channels: tuple[str, ...]
    units: tuple[str, ...]
    binary: np.ndarray
    of_equations: np.ndarray
    of_state_space: np.ndarray | None
    limits: tuple[float, float]

    def errors(self) -> tuple[ChannelError, ...]:
        """Return the errors against the equations of the channels that the waves move."""
        power = np.outer([0.0, 2.0], 1 / wohler_exponents(self.channels))[:, None]
        weights = self.spectrum[:, None] * self.omega[:, None] ** power
        exact, difference = (
            np.sqrt((weights * np.abs(raos) ** 2).sum(axis=1))  # (plain and fatigue, channels)
            for raos in (self.of_equations, self.binary - self.of_equations)
        )
        return tuple(
            ChannelError(
                source=_label(self.source),
                wind_speed=self.wind_speed,
                channel=self.channels[c],
                statistic=statistic,
                error=float(difference[i, c] / exact[i, c]),
                limit=self.limits[i],
            )
            for i, statistic in enumerate(("time series", "fatigue"))
            for c in compared_channels(self.channels, self.units, exact[0])
        )

    def deviations(self, expected: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Return the largest errors (channels,) of magnitude [-] and phase [rad] of large RAOs."""
        counted = excited(np.abs(expected), self.units)
        ratio = np.divide(self.binary, expected, out=np.ones_like(expected), where=counted)
        return np.abs(np.abs(ratio) - 1).max(axis=0), np.abs(np.angle(ratio)).max(axis=0)


def compare_responses(bench: Bench, source: str, k: int | None = None) -> RaoComparison:
    """Drive the binary with periodic waves, and return its RAOs with the expected ones.

    Parameters
    ----------
    source : str
        "wave_force", "elevation", "elevation_2", ...
    k : int, optional
        Index of the operating point, by default that of the load case.
    """
    linearised = bench.linearised
    k = linearised.case_index if k is None else k
    waves = _PeriodicWaves(bench, k)
    omega = waves.omega
    equations = floater_equations(linearised, k)

    # `columns` has the complex amplitude of each driven input per metre of wave, and `loads`
    # (frequencies, loads) what these should exert.
    exact = linearised.exact_waves if k == linearised.case_index else linearised.solved[k].waves
    if source == FORCES:
        force = linearised.exact_waves.at(omega, linearised.columns["elevation"])[:, :6]
        columns = dict(zip(WAVE_FORCES, force.T, strict=True))
        loads = _on_platform(force, equations)
    else:
        columns = {source: np.exp(1j * omega * linearised.reduction.time_advance)}
        heading = _heading_index(bench, source, k)
        assert heading is not None
        loads = exact.loads(equations, omega, [heading])[..., 0]

    outputs = bench.linear_outputs
    amplitude = _AMPLITUDE * bench.time_scale**2 * waves.phasors
    inputs = {input_name(column)[0]: amplitude * gain for column, gain in columns.items()}
    raos = waves.response(inputs, list(outputs.values())) / amplitude[:, None]
    binary = dict(zip(outputs, raos.T, strict=True))

    expected = _expected(bench, equations, omega, loads, binary)
    units = dict(zip(equations.outputs.names, equations.outputs.units, strict=True))
    channels = tuple(name for name in outputs if name in expected)
    # Forces do not bring the loads by which the FMU's own waves correct the fit of dynamic lines.
    is_coarse = source == FORCES and linearised.tables.line_drag is not None
    return RaoComparison(
        source=source,
        wind_speed=linearised.points[k].wind_speed,
        omega=omega,
        spectrum=waves.spectrum,
        gaps=waves.gaps,
        channels=channels,
        units=tuple(units[name] for name in channels),
        binary=np.transpose([binary[name] for name in channels]),
        of_equations=np.transpose([expected[name] for name in channels]),
        of_state_space=None
        if linearised.tables.rotor
        else _state_space_raos(bench, k, omega, columns, channels),
        limits=(INPUT_TOLERANCE,) * 2 if is_coarse else (TOLERANCE, FATIGUE_TOLERANCE),
    )


def _on_platform(force: np.ndarray, equations: LinearEquations) -> np.ndarray:
    """Return the loads (frequencies, loads) of forces (frequencies, 6) on the platform."""
    return reindex(force, tuple(force_signals(PLATFORM_DOFS)), tuple(equations.loads))


def _expected(
    bench: Bench,
    equations: LinearEquations,
    omega: np.ndarray,
    loads: np.ndarray,
    binary: Mapping[str, np.ndarray],
) -> dict[str, np.ndarray]:
    """Return the amplitudes (frequencies,) of the channels under loads (frequencies, loads).

    The channels of a nonlinear rotor are taken from the amplitudes of the `binary`, and are not
    among the results.
    """
    names = equations.outputs.names
    _, per_load = equations.responses(omega)
    response = per_load @ loads[..., None]
    if bench.linearised.tables.rotor is None:
        return dict(zip(names, response[..., 0].T, strict=True))

    # The signals of the rotor are DOFs. Their loads follow from the condition that their channels
    # are those of the simulation. Pitch and torque from outside are no outputs, and are constant.
    of_rotor = [MOTION_CHANNELS[signal][0] for signal in ROTOR_SIGNALS]
    rows = [names.index(name) for name in of_rotor]
    per_signal = per_load[..., [equations.dofs.index(signal) for signal in ROTOR_SIGNALS]]
    recorded = np.transpose([binary.get(name, np.zeros(len(omega))) for name in of_rotor])
    signals = np.linalg.solve(per_signal[:, rows], recorded[..., None] - response[:, rows])
    response = response + per_signal @ signals
    return {n: x for n, x in zip(names, response[..., 0].T, strict=True) if n not in of_rotor}


def _state_space_raos(
    bench: Bench,
    k: int,
    omega: np.ndarray,
    columns: Mapping[str, np.ndarray],
    channels: tuple[str, ...],
) -> np.ndarray:
    """Return the RAOs (frequencies, channels) of operating point k under inputs per metre."""
    description = bench.description
    modes = description.points[k]
    driven = [description.columns.index(name) for name in columns]
    rows = [description.rows.index(name) for name in channels]
    part = replace(modes, b=modes.b[:, driven], c=modes.c[rows])
    gain = modes.d[np.ix_(rows, driven)] + part.state_response(omega)
    return np.einsum("nci,in->nc", gain, np.array(list(columns.values())))


def _heading_index(bench: Bench, source: str, k: int) -> int | None:
    """Return the index of an elevation input's heading in the wave loads of operating point k."""
    linearised = bench.linearised
    heading = linearised.exact_waves.heading[linearised.columns[source]]
    (distances,) = separation([heading], linearised.solved[k].waves.heading)
    return int(distances.argmin()) if distances.min() < 1e-9 else None


def _label(source: str) -> str:
    return "the force inputs" if source == FORCES else input_name(source)[0]


class _PeriodicWaves:
    """Simulations at one operating point in periodic inputs, which are ramped up in one period.

    Attributes
    ----------
    harmonics, omega : (frequencies,) array
        Frequencies of the waves, as multiples of that of the period and in rad/s.
    phasors, spectrum : (frequencies,) array
        Their random phases as complex numbers, and the variance of the waves of the load case
        around each [m²]. Still water is replaced by a broad spectrum.
    gaps : (resonances,) array
        Frequencies [rad/s] of the modes whose transients last too long. They are not excited.
    """

    def __init__(self, bench: Bench, k: int) -> None:
        self.bench = bench
        linearised = bench.linearised
        period = _PERIOD * bench.time_scale
        self.count = round(_PERIOD / _STEP)
        self.step = period / self.count
        low, high = np.multiply(_BAND, _PERIOD / 2)
        harmonics = 2 * np.arange(int(np.ceil(low)), int(high) + 1)

        # A long wait is of no use with a nonlinear rotor, whose controller changes the modes.
        modes = bench.description.points[k]
        in_band = modes.frequency < 2 * np.pi * harmonics[-1] / period
        needed = np.ceil(_DECAY / np.maximum(modes.decay[in_band] * period, 1e-9)) - 1
        longest = _LONGEST_WAIT if bench.thorough and not linearised.tables.rotor else 0
        self._wait = int(needed[needed <= longest].max(initial=0))
        self.gaps = modes.frequency[in_band][needed > longest]
        distance = np.abs(harmonics[:, None] - self.gaps * period / (2 * np.pi))
        self.harmonics = harmonics[(distance > _GAP).all(axis=1)]

        self.omega = 2 * np.pi * self.harmonics / period
        self.phasors = fourier.random_phasors(np.random.default_rng(1), len(self.omega))
        sea = linearised.result.response.excitation.wave_spectrum.sum(axis=0)
        density = np.interp(self.omega, linearised.result.omega, sea, left=0, right=0)
        if not density.any():
            density = broad_spectrum(linearised.reduction.equations, self.omega)
        self.spectrum = density * 4 * np.pi / period

        self._start = bench.available(LINEAR | STEADY)
        self._wind = {}
        offset = linearised.points[k].wind_speed - linearised.case.wind_speed
        if "Wind.MeanOffset" in bench.runner.variables:
            self._start["Wind.MeanOffset"] = offset
        elif offset:
            self._wind["Wind.Speed"] = linearised.points[k].wind_speed

    def period_of(self, amplitudes: np.ndarray) -> np.ndarray:
        """Return one period (times,) of the waves with complex amplitudes (frequencies,)."""
        spectrum = np.zeros(self.count // 2 + 1, dtype=complex)
        spectrum[self.harmonics] = amplitudes
        return fourier.series(spectrum, self.count)

    def response(
        self,
        inputs: Mapping[str, np.ndarray],
        outputs: list[str],
        parameters: Mapping[str, float] | None = None,
    ) -> np.ndarray:
        """Return the complex amplitudes (frequencies, outputs) under inputs of such amplitudes."""
        start = self._start | dict(parameters or {})
        periods = 2 + self._wait
        steps = periods * self.count - 1
        ramp = np.sin(np.pi / 2 * np.minimum(np.arange(steps + 1) / self.count, 1.0)) ** 2
        series = {name: ramp * np.tile(self.period_of(x), periods) for name, x in inputs.items()}
        first = steps + 1 - self.count
        values = self.bench.runner.run(
            steps, self.step, series | self._wind, outputs, start, first=first
        )
        # Hann's window keeps transients near their own frequencies. It spreads each wave only to
        # the two adjacent harmonics, which have none.
        window = 2 * np.sin(np.pi * np.arange(self.count) / self.count) ** 2
        amplitudes = fourier.amplitudes(window[:, None] * values)[self.harmonics]
        return amplitudes / np.sinc(self.harmonics / self.count)[:, None] ** 2  # of linear inputs
