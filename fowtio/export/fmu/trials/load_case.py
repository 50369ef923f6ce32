"""The FMU in its own sea and turbulence, against the statistics of `fowtio run`.

The short form compares σ in one hour, and the long form σ and the DEL in six. `run` linearises the
moorings and the rotor, whereas the FMU does not, so a statistic that misses its tolerance is not
blamed at once. It is measured again with linear moorings, and compared with `simulate`, which has
the nonlinear rotor. What then remains is measured in more hours.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import compress
from typing import NamedTuple

import numpy as np

from fowtio.alerts import with_count
from fowtio.analysis.analyse import solve_model
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.errors import ModelError
from fowtio.export.fmu.linear_model import Linearised
from fowtio.export.fmu.omissions import has_mean_root_moments, has_waves
from fowtio.export.fmu.tables import REPEAT_PERIOD
from fowtio.export.fmu.transient import transient_duration
from fowtio.export.fmu.trials.bench import (
    FATIGUE_TOLERANCE,
    LINEAR_MOORING,
    PLATFORM_CHANNELS,
    STANDARD_ERRORS,
    TOLERANCE,
    Bench,
    ChannelError,
    TrialFinding,
    listed,
)
from fowtio.parallel import in_threads
from fowtio.report.quantities import compared_channels
from fowtio_model.catalogue import Location, definition
from fowtio_model.environment.sea import SeaState
from fowtio_model.loads.periodic import refine_peaks
from fowtio_model.loads.statistics import Statistics
from fowtio_model.rainflow import record_damage
from fowtio_model.reuse import cached_property

NAME = "load case"
SEEDS = 6  # hours of the long form; their scatter gives the standard error
MORE_SEEDS = 18  # if a statistic fails; its standard error, and so its limit, is then smaller
GROSS = 2.0  # factor on σ
_STEP = 0.1  # s
_LONGEST_TRANSIENT = 4 * REPEAT_PERIOD
_OVERLAP = 300.0  # s by which a record exceeds its period, to show whether it repeats
_SETTLED = 0.2  # of σ; a transient of this size raises σ by 2 %


def load_case_trial(bench: Bench) -> Iterator[TrialFinding]:
    """Run the FMU without inputs, and yield the comparison of its statistics with `analyse`."""
    linearised = bench.linearised
    case, difference = _case_inside(linearised)
    if reason := _why_not_simulated(linearised, case):
        yield TrialFinding(name=NAME, passed=None, text=f"It is not simulated, because {reason}.")
        return

    records = LoadCaseRecords(bench, case)
    hours = SEEDS if bench.thorough and not difference else 1
    errors = records.errors(hours)
    gross = [error for error in errors if _is_gross(error)]
    if gross and records.has_moorings:
        gross = _remaining(gross, records.errors(hours, linear_moorings=True), _is_gross)

    if not errors:
        text = "It is not compared, because the start-up transient or an almost undamped resonance"
        text += " outlasts the time before the record."
        yield TrialFinding(name=NAME, passed=None, text=text)
    elif gross:
        text = f"σ from the binary is not even within a factor of {GROSS:g} of that from fowtio"
        text += f" run: {listed(gross)}."
        yield TrialFinding(name=NAME, passed=False, text=text, errors=errors, gross=True)
    elif difference:
        text = f"{accuracy_statement(errors, hours)} No tolerance applies, because {difference};"
        text += " fowtio run was given the conditions that the FMU has."
        yield TrialFinding(name=NAME, passed=None, text=text, errors=errors)
    else:
        yield _judged(records, hours)


def _judged(records: LoadCaseRecords, hours: int) -> TrialFinding:
    """Return the verdict on some hours, or on more if a statistic fails in these."""
    thorough = records.bench.thorough
    failed, undecided, explanations = _unexplained(records, hours)
    # A few hours with rare events give a poor estimate of the sampling error.
    if failed or undecided:
        hours = MORE_SEEDS if thorough else SEEDS
        failed, undecided, explanations = _unexplained(records, hours)

    errors = records.errors(hours)
    limit = f"{100 * TOLERANCE:g} %"
    limit += f" for σ and {100 * FATIGUE_TOLERANCE:g} % for the DEL" if thorough else ""
    sentences = [
        accuracy_statement(errors, hours),
        f"The limit is {limit}, plus {STANDARD_ERRORS:g} times the sampling error.",
    ]
    if failed:
        sentences.append(f"It is exceeded by {listed(failed)}.")
    sentences += explanations
    if undecided:
        sentences.append(
            f"There is no verdict on {listed(undecided)}, because the further records do not"
            " show whether the FMU or fowtio run is wrong."
        )
    if records.resonant:
        names = ", ".join(records.resonant)
        sentences.append(f"An almost undamped resonance prevents the comparison of {names}.")
    if records.intermittent:
        sentences.append(f"Only --check compares {', '.join(records.intermittent)}.")
    passed = None if undecided and not failed else not failed
    return TrialFinding(name=NAME, passed=passed, text=" ".join(sentences), errors=errors)


class _Misses(NamedTuple):
    """The errors that the FMU is to blame for, those in doubt, and the causes of the others."""

    failed: list[ChannelError]
    undecided: list[ChannelError]
    explanations: list[str]


def _unexplained(records: LoadCaseRecords, hours: int) -> _Misses:
    """Return the statistics that miss their limit in some hours, sorted by what is to blame."""
    failed = [error for error in records.errors(hours) if _is_missed(error)]
    undecided: list[ChannelError] = []
    explanations = []

    def retry(others: Sequence[ChannelError], explanation: str) -> list[ChannelError]:
        remaining = _remaining(failed, others, _is_missed)
        passing = [error for error in failed if error not in remaining]
        cleared = [error for error in passing if _is_resolved(error, others)]
        undecided.extend(error for error in passing if error not in cleared)
        if cleared:
            explanations.append(f"{explanation}: {listed(cleared)}.")
        return remaining

    if failed and records.has_moorings:
        failed = retry(
            records.errors(hours, linear_moorings=True),
            f"These differences vanish with {LINEAR_MOORING}=1, so they come from the nonlinear"
            " moorings, which fowtio run linearises",
        )
    if failed and hours > 1 and records.bench.linearised.tables.rotor is not None:
        failed = retry(
            records.errors_against_simulate(hours),
            "These differ from fowtio run, which linearises the rotor, but are within the limit of"
            " fowtio simulate, which does not",
        )
    return _Misses(failed, undecided, explanations)


def _remaining(
    suspects: Sequence[ChannelError],
    others: Sequence[ChannelError],
    is_wrong: Callable[[ChannelError], bool],
) -> list[ChannelError]:
    """Return the suspected errors that another measurement of their statistic does not clear."""
    cleared = {(error.channel, error.statistic) for error in others if not is_wrong(error)}
    return [error for error in suspects if (error.channel, error.statistic) not in cleared]


def _is_resolved(suspect: ChannelError, others: Sequence[ChannelError]) -> bool:
    """Return whether another measurement has a smaller error, and could show one of this size."""
    return any(
        max(STANDARD_ERRORS * other.standard_error, abs(other.error)) < abs(suspect.error)
        for other in others
        if (other.channel, other.statistic) == (suspect.channel, suspect.statistic)
    )


def _is_intermittent(channel: str) -> bool:
    """Return whether a channel can rest at a limit so long that an hour misses its variance."""
    is_anchor = definition(channel).location is Location.ANCHOR
    return is_anchor or channel in ("BldPitch1", "GenTq", "GenPwr")


def _is_missed(error: ChannelError) -> bool:
    return not error.excess <= 1


def _is_gross(error: ChannelError) -> bool:
    if error.statistic != "σ" or _is_intermittent(error.channel):
        return False
    # The scatter between hours grows with the error, so only the lower bound allows for it.
    too_low = 1 + error.error + STANDARD_ERRORS * error.standard_error < 1 / GROSS
    return too_low or not 1 + error.error < GROSS


def accuracy_statement(errors: Sequence[ChannelError], hours: int) -> str:
    """Return in words the typical and the largest error of each statistic in some hours.

    A channel whose sampling error exceeds the tolerance is only counted, because its difference
    shows the chance of the record rather than the accuracy of the FMU.
    """
    sentences = [f"The FMU was simulated for {with_count(hours, 'hour')}."]
    for statistic in dict.fromkeys(error.statistic for error in errors):
        name = "the DEL" if statistic == "DEL" else statistic
        group = [error for error in errors if error.statistic == statistic]
        resolved = [error for error in group if error.standard_error <= error.limit]
        if resolved:
            median = np.median([abs(error.error) for error in resolved])
            worst = max(resolved, key=lambda error: abs(error.error))
            sentences.append(
                f"In {with_count(len(resolved), 'channel')}, {name} differs from fowtio run by"
                f" {100 * median:.1f} % in the median, and at most by {100 * abs(worst.error):.1f}"
                f" % ({worst.channel}, sampling error {100 * worst.standard_error:.1f} %)."
            )
        if unresolved := len(group) - len(resolved):
            channels = with_count(unresolved, "further channel" if resolved else "channel")
            sentences.append(
                f"The simulation is too short to resolve {name} of {channels}, whose sampling"
                f" error exceeds {100 * group[0].limit:g} %."
            )
    return " ".join(sentences)


def _case_inside(linearised: Linearised) -> tuple[LoadCase, str]:
    """Return the load case that the FMU generates, and how it differs from the exported one."""
    case, tables = linearised.case, linearised.tables
    differences = []
    if has_waves(case) and tables.sea is None:
        case = replace(case, sea=SeaState(kind="still"), more_seas=())
        differences.append("it has no sea inside")
    if linearised.point.wind is not None and tables.turbulence is None:
        case = replace(case, turbulence=None)
        differences.append("it has no turbulence inside")
    return case, " and ".join(differences)


def _why_not_simulated(linearised: Linearised, case: LoadCase) -> str:
    """Return why the FMU cannot run the load case `case` by itself; empty if it can."""
    tables = linearised.tables
    if "motion" in linearised.groups:
        return "its hull is not inside"
    if tables.mooring is None and linearised.point.system.mooring is not None:
        return "its moorings are not inside"
    if tables.rotor is not None and not tables.controlled:
        return "its controller is not inside"
    is_turbulent = linearised.point.wind is not None and tables.turbulence is not None
    return "" if has_waves(case) or is_turbulent else "the FMU generates no waves or turbulence"


class _Sampled(NamedTuple):
    """σ and DEL (2, channels) in SI units, and their standard errors."""

    values: np.ndarray
    errors: np.ndarray | float = 0.0


class LoadCaseRecords:
    """Hours of a load case with different seeds, which are simulated when they are first needed.

    Attributes
    ----------
    resonant : list of str
        Channels that are not compared, because they consist of a resonance that falls between the
        harmonics of the internal sea and wind, and does not build up in the time before a record.
    intermittent : list of str
        Channels that only the long form compares.
    """

    def __init__(self, bench: Bench, case: LoadCase) -> None:
        """Choose the channels to compare. `case` is the load case that the FMU has inside."""
        self.bench = bench
        self.has_moorings = LINEAR_MOORING in bench.runner.variables
        result = bench.linearised.result
        has_tangent_rotor = result.point.controlled is not None and result.rotor_simulation is None
        if case != result.case or has_tangent_rotor:
            (result,) = solve_model(result.model, [case], result.settings)
        self._result = result
        transient = transient_duration(bench.linearised, bench.description)
        self._transient = min(transient, _LONGEST_TRANSIENT)
        self._records: dict[tuple[int, bool], np.ndarray | None] = {}
        # An elastic rotor needs 20 samples a second for its cycles, but not for σ.
        step = min(2 * bench.description.substep, _STEP) if bench.thorough else 2 * _STEP
        self._step = step * bench.time_scale

        known = result.statistics
        names = [known.names[k] for k in compared_channels(known.names, known.units, known.std)]
        names = [name for name in names if name in bench.outputs]
        if has_mean_root_moments(result):  # `run` has those of one blade; an alert says so
            names = [name for name in names if definition(name).location is not Location.BLADE_ROOT]
        variance, of_square = _spectral_integrals(result, names)
        # For a single mode this is 1 / (ζ ω), the time in which its response builds up.
        build_up = 2 * np.pi * of_square / variance**2
        self.resonant = list(compress(names, build_up > 2 * self._transient))
        self.intermittent = [n for n in names if _is_intermittent(n) and not bench.thorough]
        self._names = [name for name in names if name not in self.resonant + self.intermittent]

    def errors(self, hours: int, *, linear_moorings: bool = False) -> tuple[ChannelError, ...]:
        """Return the errors of σ in some hours, and in the long form also those of the DEL.

        There are none if the response does not become stationary.
        """
        estimate = self._estimate(hours, linear_moorings) if self._names else None
        if estimate is None:
            return ()
        result = self._result
        if hours > 1 and result.rotor_simulation and not result.settings.standard_errors:
            # The analysis simulates a controlled rotor, so it has a sampling error too.
            settings = replace(result.settings, standard_errors=True)
            (self._result,) = solve_model(result.model, [result.case], settings)
        known = self._statistics
        _, std_error, del_error, _, _ = known.standard_error.T
        values = np.array([known.std, known.equivalent_range])
        if hours == 1:  # the scatter of one hour is estimated, and includes that of the analysis
            scatter = _scatter_of_an_hour(result, self._names) * known.std
            return self._compared(_Sampled(estimate.values[:1], scatter[None]), _Sampled(values))
        return self._compared(estimate, _Sampled(values, np.array([std_error, del_error])))

    def errors_against_simulate(self, hours: int) -> tuple[ChannelError, ...]:
        """Return the errors of some hours against records of `simulate`, if that converges."""
        estimate, reference = self._estimate(hours, linear_moorings=False), self._of_simulate
        return () if estimate is None or reference is None else self._compared(estimate, reference)

    @property
    def _statistics(self) -> Statistics:
        return self._result.statistics.select(self._names)

    @cached_property
    def _of_simulate(self) -> _Sampled | None:
        step = min(self._step, _STEP * self.bench.time_scale)
        samples = []
        for seed in range(1, SEEDS + 1):
            given = Realisation(count=round(REPEAT_PERIOD / step), step=step, seed=seed)
            try:
                channels = simulate_channels(self._result, given)
            except ModelError:
                return None
            record = np.column_stack([channels[name] for name in self._names])
            samples.append(_moments(record, self._statistics))
        return _estimate_of(samples, self._statistics)

    def _compared(self, estimate: _Sampled, reference: _Sampled) -> tuple[ChannelError, ...]:
        """Return the errors of σ, and in the long form those of the DEL if it was estimated."""
        count = len(estimate.values) if self.bench.thorough else 1
        statistics = (("σ", TOLERANCE), ("DEL", FATIGUE_TOLERANCE))[:count]
        sampling = np.hypot(estimate.errors, reference.errors) / reference.values
        return tuple(
            ChannelError(
                source=NAME,
                wind_speed=self._result.case.wind_speed,
                channel=name,
                statistic=statistic,
                error=float(estimate.values[i, k] / reference.values[i, k] - 1),
                standard_error=float(sampling[i, k]),
                limit=limit,
            )
            for i, (statistic, limit) in enumerate(statistics)
            for k, name in enumerate(self._names)
        )

    def _estimate(self, hours: int, linear_moorings: bool) -> _Sampled | None:
        """Return the statistics of the FMU in some hours; None if a transient remains."""
        keys = [(seed, linear_moorings) for seed in range(1, hours + 1)]
        missing = [key for key in keys if key not in self._records]
        self._records.update(zip(missing, in_threads(self._settled, missing), strict=True))
        samples = [moments for key in keys if (moments := self._records[key]) is not None]
        return _estimate_of(samples, self._statistics) if len(samples) == hours else None

    def _settled(self, key: tuple[int, bool]) -> np.ndarray | None:
        """Return the `_moments` for a seed and a kind of mooring; None if a transient remains."""
        moments = self._simulated(*key, self._transient)
        if moments is None:  # the drag that damps a slow mode may be less than estimated
            moments = self._simulated(*key, max(2 * self._transient, REPEAT_PERIOD))
        return moments

    def _simulated(self, seed: int, linear_moorings: bool, settling: float) -> np.ndarray | None:
        """Return the `_moments` of one period after a time [s]; None if a transient remains."""
        bench, known = self.bench, self._statistics
        count, overlap = round(REPEAT_PERIOD / self._step), round(_OVERLAP / self._step)
        start = {"Sea.Seed": seed, "Wind.Seed": seed, LINEAR_MOORING: int(linear_moorings)}
        values = bench.runner.run(
            overlap + count - 1,
            self._step,
            inputs={},
            outputs=[bench.outputs[name] for name in self._names],
            start=bench.available(start),
            settling=settling - _OVERLAP + self._azimuth_delay(seed),
        )
        record = values[overlap:]
        if self._result.point.wind is None:  # turbulence masks a transient, and damps it
            transient = np.sqrt(np.mean((values[:overlap] - values[-overlap:]) ** 2, axis=0))
            remains = transient > _SETTLED * np.maximum(known.std, record.std(axis=0))
            if remains[np.isin(self._names, PLATFORM_CHANNELS)].any():
                return None
        return _moments(record, known)

    def _azimuth_delay(self, seed: int) -> float:
        """Return the delay [s] of a record, which spreads the azimuth of an idling rotor."""
        speed = abs(self._result.point.turbine.rotor_speed)
        revolution = min(2 * np.pi / speed, REPEAT_PERIOD) if speed else 0.0
        return revolution * ((seed - 1) % SEEDS) / SEEDS


def _spectral_integrals(result: CaseSolution, names: Sequence[str]) -> np.ndarray:
    """Return the integrals (2, channels) of the spectra of some channels, and of their squares."""
    spectra = result.spectra[:, [result.channels.index(name) for name in names]].T
    return np.trapezoid([spectra, spectra**2], result.omega)


def _scatter_of_an_hour(result: CaseSolution, names: Sequence[str]) -> np.ndarray:
    """Return the relative standard errors (channels,) of σ in one period of the FMU's records.

    The variance of a Gaussian record of the duration T scatters by √(2π ∫ S² dω / T) (Bendat and
    Piersol, Random Data, 2010, section 8.2). The waves of the internal sea have fixed amplitudes,
    so the response to those of a single heading adds nothing to that integral by itself.
    """
    variance, of_square = _spectral_integrals(result, names)
    wave_spectrum = result.response.excitation.wave_spectrum
    if len(result.case.seas) == 1 and len(wave_spectrum) == 1:
        gain = result.channels.to_wave[0][:, [result.channels.index(name) for name in names]]
        of_waves = np.abs(gain.T) ** 2 * wave_spectrum
        of_square = np.maximum(of_square - np.trapezoid(of_waves**2, result.omega), 0.0)
    return np.sqrt(2 * np.pi * of_square / REPEAT_PERIOD) / variance / 2


def _moments(record: np.ndarray, known: Statistics) -> np.ndarray:
    """Return mean, variance and rate of damage (3, channels) of one period (times, channels).

    The damage is in units of the `known` DELs, so that the powers of the ranges cannot overflow.
    """
    scaled = np.ascontiguousarray(record.T / known.equivalent_range[:, None])
    refine_peaks(scaled)  # the true peaks lie between the samples
    channels = zip(scaled[:, None], known.exponent.astype(float), strict=True)
    damage = np.concatenate([record_damage(*pair) for pair in channels]) / REPEAT_PERIOD
    return np.array([record.mean(axis=0), record.var(axis=0), damage])


def _estimate_of(samples: Sequence[np.ndarray], known: Statistics) -> _Sampled:
    """Return σ and DEL of the `_moments` of some records. One record gives no standard errors."""
    mean, variance, damage = np.stack(samples, axis=1)  # each is (records, channels)
    # Each variance is about the mean of its own record. Refer it to the mean of all records.
    powers = np.stack([variance + (mean - mean.mean(axis=0)) ** 2, damage], axis=1)
    exponent = np.stack([np.full_like(known.exponent, 2), known.exponent])
    average = powers.mean(axis=0)
    values = average ** (1 / exponent) * [np.ones_like(known.std), known.equivalent_range]
    if len(samples) == 1:
        return _Sampled(values)
    # The relative standard error of an m-th root is that of the mean, divided by m.
    scatter = powers.std(axis=0, ddof=1) / np.sqrt(len(samples)) / np.where(average > 0, average, 1)
    return _Sampled(values, values * scatter / exponent)
