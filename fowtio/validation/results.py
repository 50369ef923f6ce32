"""Results of a comparison with time series: errors, verdicts, spectra, histories."""

from __future__ import annotations

from dataclasses import dataclass, fields
from operator import attrgetter

import numpy as np

from fowtio.alerts import Alert
from fowtio.formats.series.channels import ERROR, Finding
from fowtio.report.table import Table
from fowtio.study.references import Tolerance
from fowtio.validation.replay.responses import Replay
from fowtio.validation.unmodelled import UnmodelledTerms
from model.describe import brief_repr, internal, quantity, reported
from model.timeseries.estimation import Estimate

PASS, INCONCLUSIVE, FAIL, NOT_EVALUATED = "pass", "inconclusive", "fail", "not evaluated"
WAVES, SPECTRA, MEAN = "waves", "spectra", "mean"  # kinds of comparison
HISTOGRAM_EDGES = np.linspace(-5, 5, 51)  # standard deviations
NAN = float("nan")
_UNIT = "unit of the channel"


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

    The figures of `ChannelErrors` are those of the replay.
    Errors are fractions of the reference; NaN where a figure does not apply. `docs/validate.md`
    defines them.

    Attributes
    ----------
    in_each_record : tuple of ChannelErrors
        The same figures for each record by itself, of a turbine in operation.
    prediction : ChannelErrors
        The result of `fowtio run`, with nothing taken from the records.
    interval : float
        Half width of the 95 % interval of `prediction.std_error` that the length of the records
        allows.
    record_bias : float
        The `prediction.std_error` of a perfect model, because a record omits slower variations.
    interval_in_records : float
        The same of `std_error` of a turbine in operation: for the part that follows neither waves
        nor wind of the records.
    std_error_hub_wind : float
        Error with the load case's wind scaled to that of the records at the hub.
    std_error_same_waves : float
        Error with the model driven by the records of waves (and rotor wind) themselves.
    std_error_quadratic_drag, std_error_memory : float
        Besides, with quadratic drag, and with the radiation memory of HydroDyn as well.
    scatter : float
        Scatter of the reference from seed to seed.
    mean_error_rest, mean_interval : float
        Error of the mean at the position at rest; half width of the 95 % interval of the seeds.
    rao_error : float
        Error of the amplitudes, weighted by energy, over the whole band.
    rao_error_same_waves, rao_error_quadratic_drag, rao_error_memory : float
        As for the standard deviation.
    rao_error_bands : tuple of float
        The same in each of `model.timeseries.errors.BANDS`.
    estimator_error : float
        The `rao_error` that a perfect model would have.
    log_error : float
        Logarithmic error of the amplitudes.
    peak_frequency, peak_frequency_error, peak_error : float
        Largest resonance of the reference, and errors of its frequency and height.
    peak_leakage : float
        Fraction of the model's peak that the window of the estimate takes away.
    coherence_mean : float
        Mean coherence of the reference with its waves.
    excess_kurtosis : float
        Of the reference.
    correlation : float
        Of the reference with a series of the model's amplitudes and the reference's phases.
    correlation_same_waves : float
        Of the reference with the model driven by its waves (and rotor wind).
    std_verdict, same_waves_verdict, prediction_verdict, mean_verdict, rao_verdict : str
        PASS, INCONCLUSIVE, FAIL or NOT_EVALUATED.
    """

    name: str = internal()
    unit: str
    name_in_files: str
    prediction: ChannelErrors
    in_each_record: tuple[ChannelErrors, ...] = ()
    record_bias: float = 0.0
    interval: float = NAN
    interval_in_records: float = NAN
    std_error_hub_wind: float = NAN
    std_error_same_waves: float = NAN
    std_error_quadratic_drag: float = quantity(key="std_error_nonlinear", default=NAN)
    std_error_memory: float = NAN
    scatter: float = NAN
    mean_error_rest: float
    mean_interval: float = NAN
    rao_error: float = NAN
    rao_error_same_waves: float = NAN
    rao_error_quadratic_drag: float = quantity(key="rao_error_nonlinear", default=NAN)
    rao_error_memory: float = NAN
    rao_error_bands: tuple[float, ...] = (NAN,) * 4
    estimator_error: float = NAN
    log_error: float = NAN
    peak_frequency: float = quantity("Hz", default=NAN)
    peak_frequency_error: float = NAN
    peak_error: float = NAN
    peak_leakage: float = NAN
    coherence_mean: float = NAN
    excess_kurtosis: float = NAN
    correlation: float = NAN
    correlation_same_waves: float = NAN
    tolerance: Tolerance = internal()
    std_verdict: str = NOT_EVALUATED
    same_waves_verdict: str = NOT_EVALUATED
    prediction_verdict: str = NOT_EVALUATED
    mean_verdict: str = NOT_EVALUATED
    rao_verdict: str = NOT_EVALUATED

    @reported
    def replay(self) -> ChannelErrors:
        """The statistics of the replay alone."""
        return ChannelErrors(**{f.name: getattr(self, f.name) for f in fields(ChannelErrors)})

    # The names and JSON keys of version 0.3
    from_state = reported(attrgetter("prediction"))
    in_records = reported(attrgetter("replay"))
    std_error_state = reported(attrgetter("prediction.std_error"))
    state_verdict = reported(attrgetter("prediction_verdict"))

    @property
    def verdicts(self) -> list[str]:
        """Verdicts on everything that has a tolerance."""
        verdicts = (
            self.std_verdict,
            self.same_waves_verdict,
            self.prediction_verdict,
            self.mean_verdict,
            self.rao_verdict,
        )
        return [v for v in verdicts if v != NOT_EVALUATED]

    @reported
    def verdict(self) -> str:
        """The worst verdict."""
        return next((v for v in (FAIL, INCONCLUSIVE, PASS) if v in self.verdicts), NOT_EVALUATED)

    @reported
    def passed(self) -> bool:
        """Whether nothing is outside its tolerance."""
        return self.verdict != FAIL


@dataclass(frozen=True, eq=False, kw_only=True)
class Histories:
    """The first record beside the model, deviations from the mean.

    Attributes
    ----------
    time : (t,) array
        [s]
    reference : (t, c) array
    phases : (t, c) array, or None
        Amplitudes of the model with the phases of the reference; not of a turbine in operation.
    replayed : (t, c) array, or None
        The model driven by the waves (and rotor wind) of the record.
    """

    time: np.ndarray
    reference: np.ndarray
    phases: np.ndarray | None
    replayed: np.ndarray | None

    __repr__ = brief_repr


@dataclass(frozen=True, eq=False, kw_only=True)
class Validation:
    """A comparison of one load case with its reference time series.

    Attributes
    ----------
    kind : str
        WAVES (RAOs in one long-crested sea), SPECTRA (wind or several headings) or MEAN (nothing
        moves).
    files : tuple of str
        Time series.
    tolerance : float
        On standard deviations of channels without a tolerance of their own.
    discard, duration, step : float
        Transient, length of the shortest record after it, time step [s].
    unmatched, missing : tuple of str
        Channels of the files that are not compared, and of the model that the files do not have.
    findings : tuple of Finding
        Remarks on the reference data.
    prediction_duration : float
        Reference period of the predicted extremes [s].
    alerts : tuple of Alert
        Errors and warnings about the predicted response.
    tables : tuple of Table
        Errors by channel, those of the prediction first.
    """

    state: str
    kind: str
    files: tuple[str, ...]
    channels: tuple[ChannelComparison, ...]
    tolerance: float
    discard: float
    duration: float
    step: float
    unmatched: tuple[str, ...]
    missing: tuple[str, ...]
    findings: tuple[Finding, ...]
    prediction_duration: float
    alerts: tuple[Alert, ...] = ()
    tables: tuple[Table, ...] = ()

    __repr__ = brief_repr

    def _repr_html_(self) -> str:
        """Return the errors of every channel as HTML, for notebooks."""
        return "\n".join(table._repr_html_() for table in self.tables)

    @property
    def passed(self) -> bool:
        """Whether every channel is within its tolerances and the reference data have no error."""
        return all(c.passed for c in self.channels) and not any(
            f.severity == ERROR for f in self.findings
        )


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
    histograms : (b, c) array
        Densities of the reference over HISTOGRAM_EDGES.
    unmodelled : tuple of UnmodelledTerms
        Damping and stiffness that the linear model does not have.
    narrowest : float
        Smallest half-power width of a resonance [Hz].
    wave_error, wind_error, rotor_wind_error : float
        Errors of the standard deviation of the load case's waves, wind at the hub and wind over the
        rotor.
    """

    predicted_spectrum: np.ndarray
    estimate: Estimate
    replay: Replay
    histograms: np.ndarray
    histories: Histories
    unmodelled: tuple[UnmodelledTerms, ...]
    narrowest: float
    wave_error: float
    wind_error: float
    rotor_wind_error: float

    __repr__ = brief_repr

    @property
    def in_operation(self) -> bool:
        """Whether the closed-loop rotor was simulated in the wind of the records."""
        return bool(self.replay.each)
