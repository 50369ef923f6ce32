"""The FMU in its own sea and turbulence, against the statistics of `fowtio run`.

The short form compares σ in one hour, and the long form σ and the DEL in six. A statistic that
misses its tolerance is not blamed at once. It is measured again in more hours, and with linear
moorings: `run` linearises them, so a difference that then vanishes is no fault of the FMU.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import compress

import numpy as np

from fowtio.alerts import with_count
from fowtio.analysis.analyse import analyse
from fowtio.analysis.load_case import LoadCase
from fowtio.analysis.results import LoadCaseResult
from fowtio.export.fmu.description import SEAS
from fowtio.export.fmu.linear_model import Linearised
from fowtio.export.fmu.omissions import fits_internal_sea, has_waves, jonswap_sea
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
    Finding,
    listed,
)
from fowtio.report.quantities import compared_channels
from model.environment.sea import SeaState
from model.loads.periodic import refine_peaks
from model.loads.statistics import Statistics
from model.turbine.control.cycles import record_damage

NAME = "load case"
SEEDS = 6  # hours of the long form; their scatter gives the standard error
MORE_SEEDS = 18  # if a statistic fails; its standard error, and so its limit, is then smaller
GROSS = 2.0  # factor on σ
_STEP = 0.1  # s
_LONGEST_TRANSIENT = 4 * REPEAT_PERIOD
_OVERLAP = 300.0  # s by which a record exceeds its period, to show whether it repeats
_SETTLED = 0.2  # of σ; a transient of this size raises σ by 2 %
# These rest at a limit for much of the time, so that one hour can miss most of their variance.
_INTERMITTENT = ("BldPitch1", "GenTq", "GenPwr", "T_a[")


def load_case_trial(bench: Bench) -> Iterator[Finding]:
    """Run the FMU without inputs, and yield the comparison of its statistics with `analyse`."""
    linearised = bench.linearised
    case, difference = _case_inside(linearised)
    if reason := _why_not_simulated(linearised, case):
        yield Finding(name=NAME, passed=None, text=f"It is not simulated, because {reason}.")
        return

    records = LoadCaseRecords(bench, case)
    hours = SEEDS if bench.thorough and not difference else 1
    errors = records.errors(hours)
    if not errors:
        text = "It is not compared, because no channel has a stationary response."
        yield Finding(name=NAME, passed=None, text=text)
    elif gross := _confirmed(records, hours, [e for e in errors if _is_gross(e)], gross=True):
        text = f"σ from the binary is not even within a factor of {GROSS:g} of that from fowtio"
        text += f" run: {listed(gross)}."
        yield Finding(name=NAME, passed=False, text=text, errors=errors, gross=True)
    elif difference:
        text = (
            f"{_measured(errors, hours)} The FMU differs from its load case in that {difference}."
        )
        text += " The comparison allows for that, but applies no tolerance."
        yield Finding(name=NAME, passed=None, text=text, errors=errors)
    else:
        yield _judged(records, hours)


def _judged(records: LoadCaseRecords, hours: int) -> Finding:
    """Return the verdict on some hours, or on more if a statistic fails in these."""
    most_hours = MORE_SEEDS if records.bench.thorough else SEEDS

    def missed() -> list[ChannelError]:
        return [error for error in records.errors(hours) if error.excess > 1]

    # A few hours with rare events give a poor estimate of the sampling error.
    if _confirmed(records, hours, missed()):
        hours = most_hours
    failed = _confirmed(records, hours, missed())
    errors = records.errors(hours)
    sentences = [_measured(errors, hours)]
    if failed:
        sentences.append(
            f"The limits of {100 * TOLERANCE:g} % for σ and {100 * FATIGUE_TOLERANCE:g} % for the"
            f" DEL, plus {STANDARD_ERRORS:g} standard errors, are exceeded by {listed(failed)}."
        )
    if nonlinear := [error for error in missed() if error not in failed]:
        sentences.append(
            f"These differences vanish with {LINEAR_MOORING}=1, so they come from the nonlinear"
            f" moorings, which fowtio run linearises: {listed(nonlinear)}."
        )
    if records.resonant:
        names = ", ".join(records.resonant)
        sentences.append(f"An almost undamped resonance prevents the comparison of {names}.")
    return Finding(name=NAME, passed=not failed, text=" ".join(sentences), errors=errors)


def _confirmed(
    records: LoadCaseRecords, hours: int, suspects: list[ChannelError], *, gross: bool = False
) -> list[ChannelError]:
    """Return the suspected errors that remain, or remain `gross`, with linear moorings."""
    if not suspects or LINEAR_MOORING not in records.bench.runner.variables:
        return suspects
    cleared = {
        (error.channel, error.statistic)
        for error in records.errors(hours, linear_moorings=True)
        if not (_is_gross(error) if gross else error.excess > 1)
    }
    return [error for error in suspects if (error.channel, error.statistic) not in cleared]


def _is_gross(error: ChannelError) -> bool:
    if error.statistic != "σ" or error.channel.startswith(_INTERMITTENT):
        return False
    # The scatter between hours grows with the error, so only the lower bound allows for it.
    too_low = 1 + error.error + STANDARD_ERRORS * error.standard_error < 1 / GROSS
    return too_low or not 1 + error.error < GROSS


def _measured(errors: Sequence[ChannelError], hours: int) -> str:
    """Return in words the typical and the largest error of each statistic in some hours."""
    sizes = {}
    for statistic in dict.fromkeys(error.statistic for error in errors):
        group = [error for error in errors if error.statistic == statistic]
        median = np.median([abs(error.error) for error in group])
        worst = max(group, key=lambda error: abs(error.error))
        sizes[statistic] = (
            f"by {100 * median:.1f} % in the median, and at most by {100 * abs(worst.error):.1f} %"
            f" ({worst.channel}, sampling error {100 * worst.standard_error:.1f} %)"
        )
    channels = with_count(len({error.channel for error in errors}), "channel")
    text = f"In {with_count(hours, 'hour')}, σ of {channels} differs from fowtio run {sizes['σ']}."
    return f"{text} The DEL differs {sizes['DEL']}." if "DEL" in sizes else text


def _case_inside(linearised: Linearised) -> tuple[LoadCase, str]:
    """Return the load case that the FMU generates, and how it differs from the exported one."""
    case, tables = linearised.case, linearised.tables
    seas = [sea for sea in case.seas if sea.kind != "still"]
    differences = []
    if has_waves(case) and tables.sea is None:
        case = replace(case, sea=SeaState(kind="still"), more_seas=())
        differences.append("it has no sea inside")
    elif not fits_internal_sea(seas) or any(sea.on_current for sea in seas):
        first, *others = (replace(jonswap_sea(sea), on_current=None) for sea in seas[: len(SEAS)])
        case = replace(case, sea=first, more_seas=tuple(others))
        differences.append("its internal sea has another spectrum")
    if linearised.point.wind is not None and tables.turbulence is None:
        case = replace(case, turbulence=None)
        differences.append("it has no turbulence inside")
    return case, " and ".join(differences)


def _why_not_simulated(linearised: Linearised, case: LoadCase) -> str:
    """Return why the FMU cannot run the load case `case` by itself; empty if it can."""
    tables = linearised.tables
    if tables.mooring is None and linearised.point.system.mooring is not None:
        return "its moorings are not inside"
    if tables.rotor is not None and not tables.controlled:
        return "its controller is not inside"
    is_turbulent = linearised.point.wind is not None and tables.turbulence is not None
    return "" if has_waves(case) or is_turbulent else "the FMU generates no waves or turbulence"


class LoadCaseRecords:
    """Hours of a load case with different seeds, which are simulated when they are first needed.

    Attributes
    ----------
    resonant : list of str
        Channels that are not compared, because they consist of a resonance that falls between the
        harmonics of the internal sea and wind, and does not build up in the time before a record.
    """

    def __init__(self, bench: Bench, case: LoadCase) -> None:
        """Choose the channels to compare. `case` is the load case that the FMU has inside."""
        self.bench = bench
        result = bench.linearised.result
        if case != result.case:
            (result,) = analyse(result.model, [case], result.settings)
        self._result = result
        transient = transient_duration(bench.linearised, bench.description)
        self._transient = min(transient, _LONGEST_TRANSIENT)
        self._records: dict[tuple[int, bool], np.ndarray | None] = {}

        known = result.statistics
        names = [known.names[k] for k in compared_channels(known.names, known.units, known.std)]
        names = [name for name in names if name in bench.outputs]
        if not bench.thorough:
            names = [name for name in names if not name.startswith(_INTERMITTENT)]
        variance, of_square = _spectral_integrals(result, names)
        # For a single mode this is 1 / (ζ ω), the time in which its response builds up.
        build_up = 2 * np.pi * of_square / variance**2
        self.resonant = list(compress(names, build_up > 2 * self._transient))
        self._names = [name for name in names if name not in self.resonant]

    def errors(self, hours: int, *, linear_moorings: bool = False) -> tuple[ChannelError, ...]:
        """Return the errors of σ in some hours, and in the long form also those of the DEL.

        There are none if the response does not become stationary.
        """
        if not self._names:
            return ()
        reference = self._reference(with_standard_errors=hours > 1)
        samples = []
        for seed in range(1, hours + 1):
            if (key := (seed, linear_moorings)) not in self._records:
                self._records[key] = self._moments(seed, linear_moorings, reference)
            if (moments := self._records[key]) is None:
                return ()
            samples.append(moments)

        mean, variance, damage = np.moveaxis(samples, 1, 0)  # each is (hours, channels)
        # Each variance is about the mean of its own record. Refer it to the mean of all records.
        variance = variance + (mean - mean.mean(axis=0)) ** 2
        _, std_error, del_error, _, _ = reference.standard_error.T
        errors = self._errors_of("σ", variance, 2.0, reference.std, std_error)
        if self.bench.thorough and hours > 1:
            exponent, equivalent_range = reference.exponent, reference.equivalent_range
            errors += self._errors_of("DEL", damage, exponent, equivalent_range, del_error)
        return tuple(errors)

    def _reference(self, *, with_standard_errors: bool) -> Statistics:
        """Return the statistics of `analyse`, with the sampling errors of a simulated rotor."""
        result = self._result
        if with_standard_errors and result.rotor and not result.settings.standard_errors:
            settings = replace(result.settings, standard_errors=True)
            (self._result,) = analyse(result.model, [result.case], settings)
        return self._result.statistics.select(self._names)

    def _errors_of(
        self,
        statistic: str,
        powers: np.ndarray,
        exponent: np.ndarray | float,
        reference: np.ndarray,
        reference_error: np.ndarray,
    ) -> list[ChannelError]:
        """Compare the m-th root of the mean of `powers` (hours, channels) with a reference."""
        hours = len(powers)
        mean = powers.mean(axis=0)
        ratio = mean ** (1 / exponent) / reference
        if hours > 1:
            scatter = np.std(powers, axis=0, ddof=1) / np.sqrt(hours) / np.where(mean > 0, mean, 1)
            sampling = np.hypot(ratio * scatter / exponent, reference_error / reference)
        else:
            sampling = _scatter_of_an_hour(self._result, self._names)
        return [
            ChannelError(
                source=NAME,
                wind_speed=self._result.case.wind_speed,
                channel=name,
                statistic=statistic,
                error=float(ratio[k] - 1),
                standard_error=float(sampling[k]),
                limit=TOLERANCE if statistic == "σ" else FATIGUE_TOLERANCE,
            )
            for k, name in enumerate(self._names)
        ]

    def _moments(
        self, seed: int, linear_moorings: bool, reference: Statistics
    ) -> np.ndarray | None:
        """Simulate one period, and return mean, variance and rate of damage (3, channels).

        The result is None if a transient remains.
        """
        bench = self.bench
        # An elastic rotor needs 20 samples a second for its cycles, but σ does not.
        step = min(2 * bench.description.substep, _STEP) if bench.thorough else 2 * _STEP
        step *= bench.time_scale
        count, overlap = round(REPEAT_PERIOD / step), round(_OVERLAP / step)
        start: Mapping[str, float] = {"Sea.Seed": seed, "Wind.Seed": seed}
        start = bench.available({**start, LINEAR_MOORING: int(linear_moorings)})
        outputs = [bench.outputs[name] for name in self._names]
        settling = self._transient - _OVERLAP + self._azimuth_delay(seed)
        values = bench.runner.run(overlap + count - 1, step, {}, outputs, start, settling=settling)

        record = values[overlap:]
        if self._result.point.wind is None:  # turbulence masks a transient, and damps it
            motions = np.isin(self._names, PLATFORM_CHANNELS)
            transient = np.sqrt(np.mean((values[:overlap] - values[-overlap:]) ** 2, axis=0))
            if (transient > _SETTLED * np.maximum(reference.std, record.std(axis=0)))[
                motions
            ].any():
                return None
        damage = _damage_rates(record, reference) if bench.thorough else np.zeros(len(outputs))
        return np.array([record.mean(axis=0), record.var(axis=0), damage])

    def _azimuth_delay(self, seed: int) -> float:
        """Return the delay [s] of a record, which spreads the azimuth of an idling rotor."""
        speed = abs(self._result.point.turbine.rotor_speed)
        revolution = min(2 * np.pi / speed, REPEAT_PERIOD) if speed else 0.0
        return revolution * ((seed - 1) % SEEDS) / SEEDS


def _spectral_integrals(result: LoadCaseResult, names: Sequence[str]) -> np.ndarray:
    """Return the integrals (2, channels) of the spectra of some channels, and of their squares."""
    spectra = result.spectra[:, [result.channels.index(name) for name in names]].T
    return np.trapezoid([spectra, spectra**2], result.omega)


def _scatter_of_an_hour(result: LoadCaseResult, names: Sequence[str]) -> np.ndarray:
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


def _damage_rates(record: np.ndarray, reference: Statistics) -> np.ndarray:
    """Return Σ rangeᵐ per second (channels,) of the cycles in a record (times, channels)."""
    # In units of the DEL of `analyse`, the powers of the ranges cannot overflow.
    scaled = np.ascontiguousarray(record.T / reference.equivalent_range[:, None])
    refine_peaks(scaled)  # the true peaks lie between the samples
    channels = zip(scaled[:, None], reference.exponent.astype(float), strict=True)
    damage = np.concatenate([record_damage(*pair) for pair in channels])
    return damage * reference.equivalent_range**reference.exponent / REPEAT_PERIOD
