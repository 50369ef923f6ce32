"""Results of a comparison with time series: errors, verdicts, spectra, histories."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, fields
from pathlib import Path
from typing import NamedTuple

import numpy as np

from fowtio.alerts import FAIL, INCONCLUSIVE, PASS, Alert
from fowtio.errors import FowtioError
from fowtio.formats.series.channels import ERROR, ChannelFinding, FileChannel
from fowtio.formats.series.spectra import FrequencyTable
from fowtio.report.table import Table
from fowtio.study.references import Reference, Tolerance
from fowtio.validation.bands import BandError
from fowtio.validation.criteria import GROUPS, NOT_EVALUATED, PREDICTION, RAO, REPLAY, Check, worst
from fowtio.validation.reference.missing_parts import Lack
from fowtio.validation.replay.responses import Replay
from fowtio_model.describe import brief_repr, internal, quantity, reported
from fowtio_model.timeseries.estimation import Estimate

WAVES, SPECTRA, STATISTICS, MEAN, TABLE = "waves", "spectra", "statistics", "mean", "table"
REGULAR = "regular"
NAN = float("nan")
_UNIT = "unit of the channel"


class Case(NamedTuple):
    """A reference or decay test as the verdict sees it; `use` is "validation" or "calibration"."""

    title: str
    use: str
    checks: tuple[Check, ...]
    findings: tuple[ChannelFinding, ...]
    lacking: tuple[Lack, ...] = ()

    @property
    def groups(self) -> dict[str, str]:
        """The verdict of each of the `GROUPS` that has one.

        A group cannot pass if the model lacks a part of it, or if the data have an error or a
        mismatch that concerns all channels.
        """
        channels = {check.channel for check in self.checks}
        is_faulty = any(f.prevents_pass and f.subject not in channels for f in self.findings)
        verdicts = {}
        for group in GROUPS:
            verdict = worst(check.verdict for check in self.checks if check.group == group)
            is_lacking = any(lack.group == group for lack in self.lacking)
            if is_lacking or (is_faulty and verdict == PASS):
                verdict = worst([verdict, INCONCLUSIVE])
            if verdict != NOT_EVALUATED:
                verdicts[group] = verdict
        return verdicts

    @property
    def has_errors(self) -> bool:
        """Whether the reference data have an error."""
        return any(finding.severity == ERROR for finding in self.findings)


@dataclass(frozen=True)
class NotCompared:
    """Records that could not be compared with the model, and the error that prevented it."""

    files: tuple[Path, ...]
    error: FowtioError

    def __str__(self) -> str:
        reason = str(self.error).removeprefix(str(self.files[0])).lstrip(":, ")
        end = "" if reason.endswith((".", "?")) else "."
        return f"{', '.join(map(str, self.files))}: {reason}{end}"


@dataclass(frozen=True, kw_only=True)
class LocatedDifference:
    """The worst check of a channel that exceeds its tolerance, and where its difference lies.

    Attributes
    ----------
    band : (float, float) or None
        The narrowest range of frequencies with two thirds of the difference [Hz].
    peaks : tuple of str
        The resonances and rotor harmonics in that range.
    evidence : str
        What the spectra and the replay show.
    """

    check: Check
    band: tuple[float, float] | None = quantity("Hz", default=None)
    peaks: tuple[str, ...] = ()
    evidence: str


@dataclass(frozen=True, kw_only=True)
class Improvement:
    """A failed check that a change mends, with the model's value `before` and `after` it.

    For an RAO the values are its errors, and `reference` is zero.
    """

    check: Check
    unit: str
    reference: float = quantity(_UNIT)
    before: float = quantity(_UNIT)
    after: float = quantity(_UNIT)


@dataclass(frozen=True, kw_only=True)
class Cause:
    """A change of the study with which a load case was compared again, and fails fewer checks.

    Attributes
    ----------
    subject : str
        What was changed, such as "line dynamics".
    setting : str
        The line of the study that makes the change, or the cells of the row in LOAD CASES.
    failed_before, failed_after : int
        The numbers of failed checks.
    fitted : bool
        Whether the value in `setting` was chosen to fit the records.
    doubt : str
        Why the change is not established as the cause; empty if it is.
    improvements : tuple of Improvement
        The checks that no longer fail and whose difference is at most half, the worst first.
    """

    subject: str
    setting: str
    failed_before: int
    failed_after: int
    fitted: bool
    doubt: str
    improvements: tuple[Improvement, ...]

    @reported
    def established(self) -> bool:
        """Whether this change, and no other that was tried, removes most of the difference."""
        return not self.doubt


@dataclass(frozen=True, kw_only=True)
class CauseSearch:
    """The result of the experiments with a failing load case.

    Attributes
    ----------
    causes : tuple of Cause
        The changes that help, the best first.
    tried : tuple of str
        The subjects of all changes that were solved.
    untried : tuple of str
        The subjects that were left out, because the cause was found or the trials were used up.
    unsolved : tuple of str
        The settings with which the model could not be built or solved.
    """

    causes: tuple[Cause, ...]
    tried: tuple[str, ...]
    untried: tuple[str, ...]
    unsolved: tuple[str, ...]


def verdict_of(cases: Sequence[Case]) -> str:
    """Return the worst verdict: FAIL with an error in the data, INCONCLUSIVE without any check."""
    if any(case.has_errors for case in cases):
        return FAIL
    return worst((verdict for case in cases for verdict in case.groups.values()), INCONCLUSIVE)


def as_flag(verdict: str) -> bool | None:
    """Return the JSON value `passed` of a verdict."""
    return {PASS: True, FAIL: False}.get(verdict)


def _verdict_on(**wanted: str) -> reported:
    """The worst verdict of the checks with these attributes, as a property."""
    return reported(
        lambda self: worst(c.verdict for c in self.checks if wanted.items() <= vars(c).items())
    )


@dataclass(frozen=True, eq=False, kw_only=True)
class ChannelErrors:
    """Statistics of one channel of the model and of the records, and the errors of the model.

    Errors are fractions of the reference; NaN where a figure does not apply.

    Attributes
    ----------
    std, std_reference, std_error : float
        Standard deviation.
    equivalent, equivalent_reference, equivalent_error : float
        DEL at 1 Hz.
    maximum, minimum, maximum_reference, minimum_reference : float
        Extremes in a record; those of the prediction are expected in `Settings.duration`.
    extreme, extreme_reference : float
        The larger of their distances from the mean.
    """

    mean: float = quantity(_UNIT)
    mean_reference: float = quantity(_UNIT)
    mean_error: float
    std: float = quantity(_UNIT, default=NAN)
    std_reference: float = quantity(_UNIT)
    std_error: float = NAN
    equivalent: float = quantity(_UNIT, default=NAN)
    equivalent_reference: float = quantity(_UNIT, default=NAN)
    equivalent_error: float = NAN
    maximum: float = quantity(_UNIT, default=NAN)
    maximum_reference: float = quantity(_UNIT, default=NAN)
    minimum: float = quantity(_UNIT, default=NAN)
    minimum_reference: float = quantity(_UNIT, default=NAN)
    extreme: float = quantity(_UNIT, default=NAN)
    extreme_reference: float = quantity(_UNIT, default=NAN)


@dataclass(frozen=True, eq=False, kw_only=True)
class ChannelComparison(ChannelErrors):
    """One channel of the model against the reference.

    The figures of `ChannelErrors` are those of the replay, or of the prediction without one.
    Errors are fractions of the reference; NaN where a figure does not apply.
    `docs/how-to/validate.md#error-measures` defines them.

    Attributes
    ----------
    in_each_record : tuple of ChannelErrors
        The same figures for each record by itself, if the replay is a simulation.
    prediction : ChannelErrors
        The result of `fowtio run`, with nothing taken from the records.
    interval : float
        1.96 standard errors of `prediction.std_error` in records of this length.
    record_bias : float
        The `prediction.std_error` of a perfect model, because a record omits slower variations.
    equivalent_interval, step_bias : float
        The same two for the DEL; the bias is due to peaks between the samples.
    interval_in_records, equivalent_interval_in_records, mean_interval_in_records : float
        The intervals of the errors of σ, DEL and mean in the replay.
    cross_wind_share : float
        The share of the variance due to lateral wind and gradients, which the records lack.
    rests_at_limit : bool
        Whether it leaves a limit of the controller in a few events, whose wind is only inferred.
    std_error_same_waves, equivalent_error_same_waves : float
        Errors with the linear model driven by the records of the waves themselves.
    std_error_quadratic_drag, std_error_memory : float
        Besides, with quadratic drag, and with the radiation memory of HydroDyn as well.
    scatter : float
        Scatter of the reference from seed to seed.
    mean_error_rest, mean_interval : float
        Error of the mean at the position at rest; half width of the 95 % interval of the mean.
    start_interval : float
        Half width of the 95 % interval of `std_error` due to the unknown initial state.
    ringing_excess, equivalent_ringing_excess : float
        The fractions by which ringing from the start may have raised the recorded σ and DEL.
    rao_error : float
        Error of the amplitudes in the recorded waves, weighted by energy, over the whole band.
    rao_bands : tuple of BandError
        The errors of magnitude and phase in each band, which are the ones that are judged.
    rao_error_smoothed : float
        The same error of the model's expected RAO, which includes the scatter of the estimate.
    rao_error_quadratic_drag, rao_error_memory : float
        As for the standard deviation.
    log_error : float
        Logarithmic error of the amplitudes.
    peak_frequency, peak_frequency_error, peak_error : float
        Largest resonance of the reference, and errors of its frequency and height.
    peak_leakage : float
        Fraction of the model's peak that the window of the estimate takes away.
    coherence_mean : float
        Mean coherence of the reference with its waves.
    excess_kurtosis : float
        Kurtosis of the reference, less 3.
    correlation_same_waves : float
        Correlation of the reference with the model driven by its waves (and rotor wind). The model
        has quadratic drag if that was simulated.
    checks : tuple of Check
        The errors with their tolerances, from which all verdicts follow.
    """

    name: str = internal()
    unit: str
    name_in_files: str
    prediction: ChannelErrors
    in_each_record: tuple[ChannelErrors, ...] = ()
    record_bias: float = 0.0
    step_bias: float = 0.0
    equivalent_interval: float = NAN
    interval: float = NAN
    interval_in_records: float = NAN
    equivalent_interval_in_records: float = NAN
    mean_interval_in_records: float = NAN
    cross_wind_share: float = 0.0
    rests_at_limit: bool = False
    std_error_same_waves: float = NAN
    equivalent_error_same_waves: float = NAN
    std_error_quadratic_drag: float = quantity(key="std_error_nonlinear", default=NAN)
    std_error_memory: float = NAN
    scatter: float = NAN
    mean_error_rest: float = NAN
    mean_interval: float = NAN
    start_interval: float = 0.0
    ringing_excess: float = 0.0
    equivalent_ringing_excess: float = 0.0
    rao_error: float = NAN
    rao_bands: tuple[BandError, ...] = ()
    rao_error_smoothed: float = NAN
    rao_error_quadratic_drag: float = quantity(key="rao_error_nonlinear", default=NAN)
    rao_error_memory: float = NAN
    log_error: float = NAN
    peak_frequency: float = quantity("Hz", default=NAN)
    peak_frequency_error: float = NAN
    peak_error: float = NAN
    peak_leakage: float = NAN
    coherence_mean: float = NAN
    excess_kurtosis: float = NAN
    correlation_same_waves: float = NAN
    tolerance: Tolerance = internal()
    checks: tuple[Check, ...] = ()

    @reported
    def replay(self) -> ChannelErrors:
        """The statistics of the replay alone."""
        return ChannelErrors(**{f.name: getattr(self, f.name) for f in fields(ChannelErrors)})

    def band_error(self, check: Check) -> BandError | None:
        """Return the error of the RAO that has the band and the quantity of a check."""
        wanted = check.band, check.quantity
        return next((e for e in self.rao_bands if (e.band, e.quantity) == wanted), None)

    verdict = _verdict_on()
    prediction_verdict = _verdict_on(stage=PREDICTION)
    replay_verdict = _verdict_on(stage=REPLAY)
    std_verdict = _verdict_on(stage=REPLAY, quantity="std")
    mean_verdict = _verdict_on(quantity="mean")
    rao_verdict = _verdict_on(stage=RAO)
    same_waves_verdict = _verdict_on(quantity="same_waves")

    @reported
    def passed(self) -> bool | None:
        """True for a pass, False for a fail, otherwise None."""
        return as_flag(self.verdict)


@dataclass(frozen=True, eq=False, kw_only=True)
class ComparedHistories:
    """The first record beside the model, deviations from the mean.

    Attributes
    ----------
    time : (t,) array
        [s]
    reference : (t, c) array
    replayed : (t, c) array
        The model driven by the waves (and rotor wind) of the record.
    """

    time: np.ndarray
    reference: np.ndarray
    replayed: np.ndarray

    __repr__ = brief_repr


@dataclass(frozen=True, eq=False, kw_only=True)
class Validation:
    """A comparison of one load case with its reference time series.

    Attributes
    ----------
    kind : str
        WAVES (one long-crested sea), SPECTRA (wind or several headings), STATISTICS (no replay),
        REGULAR (one regular wave), MEAN (no waves or turbulence) or TABLE (spectra or RAOs).
    channels, constant : tuple of ChannelComparison
        Channels that vary in the reference, and those of which only the mean is compared.
    description, origins
        Header of the first file, and its columns by channel.
    duration, step : float
        Length of the shortest record after its transient, and time step [s].
    time_scale : float
        Factor on time constants, 1 at full scale.
    suffix : str
        Distinguishes several references of one load case.
    unmatched, missing : tuple of str
        Channels of the files that are not compared, and of the model that some or all files lack.
    lacking : tuple of Lack
        What the records have and the model lacks.
    findings : tuple of ChannelFinding
        Remarks on the reference data.
    prediction_duration : float
        Reference period of the predicted extremes [s].
    alerts : tuple of Alert
        Errors and warnings about the predicted response.
    deck_warnings : tuple of Alert
        What the model lacks of the deck that made the records; each is a possible cause.
    differences : tuple of LocatedDifference
        The channels beyond their tolerances.
    search : CauseSearch or None
        The experiments with a failing load case; None if none were made.
    tables : tuple of Table
        Errors by channel, those of the RAOs first.
    """

    case: str
    kind: str
    files: tuple[str, ...]
    channels: tuple[ChannelComparison, ...]
    constant: tuple[ChannelComparison, ...] = ()
    reference: Reference
    description: str
    origins: dict[str, FileChannel]
    duration: float = NAN
    step: float = NAN
    time_scale: float = 1.0
    suffix: str = ""
    unmatched: tuple[str, ...]
    missing: tuple[str, ...]
    lacking: tuple[Lack, ...] = ()
    findings: tuple[ChannelFinding, ...]
    prediction_duration: float
    alerts: tuple[Alert, ...] = ()
    deck_warnings: tuple[Alert, ...] = ()
    differences: tuple[LocatedDifference, ...] = ()
    search: CauseSearch | None = None
    tables: tuple[Table, ...] = ()

    __repr__ = brief_repr

    def _repr_html_(self) -> str:
        """Return the errors of every channel as HTML, for notebooks."""
        return "\n".join(table._repr_html_() for table in self.tables)

    @property
    def title(self) -> str:
        """Name in reports."""
        return self.case + self.suffix

    @property
    def heading(self) -> str:
        """The title with the use of the case."""
        return f"{self.reference.use.capitalize()} case {self.title}"

    @property
    def checks(self) -> tuple[Check, ...]:
        """The checks of all channels."""
        return tuple(check for c in (*self.channels, *self.constant) for check in c.checks)

    @property
    def failures(self) -> int:
        """The number of checks that fail."""
        return sum(check.verdict == FAIL for check in self.checks)

    @property
    def causes(self) -> tuple[Cause, ...]:
        """The changes of the study that were found to help, the best first."""
        return self.search.causes if self.search else ()

    @property
    def evidence(self) -> Case:
        """What the verdict depends on."""
        return Case(self.title, self.reference.use, self.checks, self.findings, self.lacking)

    @property
    def groups(self) -> dict[str, str]:
        """The verdict of each group of channels, such as "tower" or "moorings"."""
        return self.evidence.groups

    @property
    def verdict(self) -> str:
        """One of "pass", "fail" and "inconclusive"."""
        return verdict_of([self.evidence])

    @property
    def passed(self) -> bool:
        """Whether the verdict is a pass."""
        return self.verdict == PASS


@dataclass(frozen=True, eq=False, kw_only=True)
class TableValidation(Validation):
    """A comparison with a table; `curves` are the model's PSDs or RAOs (n,) at `omega` [rad/s]."""

    table: FrequencyTable
    omega: np.ndarray
    curves: dict[str, np.ndarray]

    __repr__ = brief_repr


@dataclass(frozen=True, eq=False, kw_only=True)
class RegularValidation(Validation):
    """A comparison in a regular wave of the frequency `wave_omega` [rad/s].

    `recorded_raos` (c,) are the magnitudes there, and `model_raos` (n, c) those at `omega` (n,).
    """

    wave_omega: float
    recorded_raos: np.ndarray
    omega: np.ndarray
    model_raos: np.ndarray

    __repr__ = brief_repr


@dataclass(frozen=True, eq=False, kw_only=True)
class SpectralValidation(Validation):
    """A comparison with records that are long enough for spectra and a replay.

    Attributes
    ----------
    predicted_spectrum : (n, c) array
        Spectra of the prediction per Hz, through the window of the estimate.
    estimate : Estimate
        Spectra of the reference.
    replay : Replay
        Those of the model, on the same frequencies.
    band : (float, float)
        Range of the RAO or spectrum errors [Hz].
    wave_error, wind_error, rotor_wind_error : float
        Errors of the standard deviation of the load case's waves, wind at the hub and wind over the
        rotor.
    """

    predicted_spectrum: np.ndarray
    estimate: Estimate
    replay: Replay
    histories: ComparedHistories
    band: tuple[float, float]
    wave_error: float
    wind_error: float
    rotor_wind_error: float

    __repr__ = brief_repr
