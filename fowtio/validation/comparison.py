"""Code-to-code validation: the model of a load case against time series."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

import numpy as np
from scipy.stats import kurtosis

from fowtio.alerts import concerning
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.assembly import Assembly, as_assembly
from fowtio.analysis.model import Model
from fowtio.analysis.results import LoadCaseResult
from fowtio.checks import loads_alerts
from fowtio.deck.deck import Deck
from fowtio.errors import FormatError
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.turbsim import read_turbsim
from fowtio.formats.series.channels import ERROR, Finding
from fowtio.formats.series.read import SeriesSource
from fowtio.progress import accepts_progress, log
from fowtio.study.references import Reference, Tolerance
from fowtio.validation.record_checks import MIN_PERIODS, check_records, too_short
from fowtio.validation.reference.counting import SampleStatistics, counted, of_all
from fowtio.validation.reference.records import Records, reference_records
from fowtio.validation.reference.rotor_wind import recorded_rotor_wind
from fowtio.validation.reference.wind_field import SAME, start_in_field
from fowtio.validation.replay.closed_loop import TRANSIENT, respond_in_operation, surge_period
from fowtio.validation.replay.responses import (
    THRUST_TOP,
    Replay,
    replay_closed_loop,
    replay_spectra,
    replay_waves,
    respond_with_quadratic_drag,
)
from fowtio.validation.replay.transfer import TransferModel, slowest_period, transfer_model
from fowtio.validation.results import (
    FAIL,
    HISTOGRAM_EDGES,
    INCONCLUSIVE,
    MEAN,
    NAN,
    NOT_EVALUATED,
    PASS,
    SPECTRA,
    WAVES,
    ChannelComparison,
    ChannelErrors,
    Histories,
    SpectralValidation,
    Validation,
)
from fowtio.validation.tables import channel_tables
from fowtio.validation.unmodelled import unmodelled_terms
from model.loads.statistics import ESTIMATES, Statistics
from model.system.assemble import Modes
from model.timeseries.errors import (
    BANDS,
    WHOLE_BAND,
    amplitude_error,
    deviation_interval,
    log_error,
    peak,
    relative_mean_error,
    seed_interval,
    seen_by_record,
)
from model.timeseries.estimation import FEWEST, SEGMENT, Estimate, choose_segment, estimate
from model.timeseries.reconstruct import correlation, with_phases_of

MAX_FREQUENCY = 0.45  # Hz, of reconstructed time histories
MIN_DAMPING = 0.02  # damping ratio that drag gives a resonance at least


@accepts_progress
def validate(
    model: Model | Assembly,
    reference: Reference,
    *,
    quadratic_drag: bool = True,
    series: Sequence[SeriesSource] | None = None,
) -> Validation:
    """Compare the prediction of a load case, and then its replay, with reference time series.

    Parameters
    ----------
    model : Model or StudyResults
        A model has the load cases and settings of its study; the results of `analyse` have their
        own.
    reference : Reference
        Row of the study's reference table: load case, files, tolerances.
    quadratic_drag : bool
        Also solve every record with quadratic drag, which shows the error of its linearisation.
        Only for one long-crested sea without wind and current.
    series : sequence of TimeSeries, optional
        The time series, if they have been read already.

    Raises
    ------
    ModelError, FormatError
        The load case is not in the study, a file cannot be read, or nothing in it can be compared.
    """
    assembly = as_assembly(model)
    (prediction,) = solve_cases(assembly, [assembly.named_case(reference.state)])
    log.info(f"reading the reference of {reference.state}")
    records = reference_records(reference, prediction, series)
    slowest = slowest_period(prediction.point.modes, records.names)
    if not _excited(records):
        found = _compare_means(prediction, reference, records)
    elif records.duration < FEWEST * slowest:
        finding = Finding(ERROR, "record length", too_short(records.duration, slowest))
        found = _compare_means(
            prediction,
            replace(reference, tolerances=(Tolerance(channel="*", std=None),)),
            replace(records, findings=(*records.findings, finding)),
        )
    else:
        found = _compare_spectra(prediction, reference, records, quadratic_drag)
    alerts = concerning(loads_alerts(assembly.model, [prediction]), [reference.state])
    return replace(found, alerts=alerts, tables=channel_tables(found))


def _compare_spectra(
    prediction: LoadCaseResult, reference: Reference, records: Records, quadratic_drag: bool
) -> SpectralValidation:
    point = prediction.point
    stationary = records if point.controlled is None else _without_transient(records, point.modes)
    segment = _segment(point.modes, stationary.duration)
    model = transfer_model(prediction, records.names, segment, records.step)
    log.info("estimating spectra")
    spectra = estimate(
        stationary.cut(records.waves), stationary.cut(records.channels), records.step, segment
    )
    replay = _replay(model, reference, stationary, spectra, quadratic_drag)
    return _compare(model, reference, records, stationary, spectra, replay)


def _replay(
    model: TransferModel,
    reference: Reference,
    records: Records,
    spectra: Estimate,
    quadratic_drag: bool,
) -> Replay:
    """Replay the records with as much of their waves and wind as their channels reveal."""
    point, source = model.point, model.prediction.model.source
    deck = source.deck if source else None
    if point.controlled is not None:
        fields = reference.wind_fields or (_field_of_deck(deck, records) if deck else ())
        if wind := recorded_rotor_wind(point, records, point.wind, fields):
            log.info(f"simulating the rotor in the wind of {len(records.files)} records")
            return replay_closed_loop(
                model, records, wind, respond_in_operation(model, records, wind)
            )
    if not model.in_long_crested_waves:
        return replay_spectra(model, records, spectra)
    replay = replay_waves(model, records, spectra)
    # The harmonic balance includes neither a current nor the user's forces.
    if not quadratic_drag or point.system.current is not None or model.prediction.model.forces:
        return replay
    memory = _radiation_memory(deck) if deck else None
    responses = respond_with_quadratic_drag(model, records, radiation_memory=memory)
    return replace(replay, responses=replay.responses | responses)


def _without_transient(records: Records, modes: Modes) -> Records:
    """Return records without the initial transient of a closed-loop replay."""
    seconds = max(TRANSIENT, surge_period(modes))
    start = min(round(seconds / records.step), min(map(len, records.waves)) // 2)
    return replace(records, start=max(records.start, start))


def _field_of_deck(deck: Deck, records: Records) -> tuple[Path, ...]:
    """Return the wind field that a deck names, if the only record was made with it."""
    path = None if deck.inflow is None else deck.inflow.turbsim
    if path is None or not path.is_file() or records.wind is None or len(records.wind) > 1:
        return ()
    _, agreement = start_in_field(read_turbsim(path), records.wind[0], records.step)
    return (path,) if agreement > SAME else ()


def _excited(records: Records) -> bool:
    """Whether waves or a changing wind excite the records."""
    if any(np.ptp(w) > 0 for w in records.cut(records.waves)):
        return True
    wind = records.cut(records.wind or [])
    return any(np.std(w) > 1e-3 * abs(np.mean(w)) for w in wind)


def _segment(modes: Modes, duration: float) -> float:
    """Length of the segments [s] for the narrowest resonance and the shortest record."""
    hertz = modes.frequency / (2 * np.pi)
    widths = 2 * np.maximum(modes.damping_ratio, MIN_DAMPING) * hertz
    inside = (hertz > WHOLE_BAND[0]) & (hertz < WHOLE_BAND[1])
    narrowest = float(widths[inside].min()) if inside.any() else None
    return choose_segment(duration, narrowest, longest=SEGMENT)


def _radiation_memory(deck: Deck) -> tuple[float, float] | None:
    """Length and step [s] of HydroDyn's radiation kernel, None without one."""
    hydrodyn = deck.hydrodyn
    if hydrodyn is None or hydrodyn.radiation_model != 1:
        return None
    try:
        length = hydrodyn.input.number("RdtnTMax", 0.0)
        if hydrodyn.input.is_default("RdtnDT"):
            step = read_input(deck.path).number("DT")
        else:
            step = hydrodyn.input.number("RdtnDT")
    except FormatError:
        return None
    return (length, step) if 0 < step < length else None


def _compare(
    model: TransferModel,
    reference: Reference,
    records: Records,
    stationary: Records,
    spectra: Estimate,
    replay: Replay,
) -> SpectralValidation:
    """Compare the prediction with the whole records, and the replay with their stationary part."""
    kind = WAVES if model.in_long_crested_waves else SPECTRA
    histories, correlations = _histories(model, stationary, replay)
    seen, predicted = seen_by_record(model.frequency, records.duration), model.predicted_spectrum
    resolved = predicted if kind == WAVES else predicted * seen[:, None]
    interval = deviation_interval(resolved, model.spacing, records.duration * len(records.files))
    bias = model.std(predicted) / np.maximum(model.std(resolved), 1e-300) - 1
    figures = (
        _variants(spectra, replay)
        | _amplitude_errors(model, spectra, replay)
        | _record_figures(model, stationary, spectra)
        | {"interval": interval, "record_bias": bias}
        | correlations
    )
    each = _counted(stationary)
    errors = _errors(replay.statistics, of_all(each, records.names))
    parts: dict[str, Sequence] = {"prediction": _prediction_errors(model.prediction, records)}
    if replay.random_fraction is not None:
        # of a sum whose random part, a fraction r of the variance, is another one in the records
        fraction = replay.random_fraction
        figures["interval_in_records"] = interval * np.sqrt(fraction * (2 - fraction))
        one_by_one = [_errors(a, b) for a, b in zip(replay.each, each, strict=True)]
        parts["in_each_record"] = list(zip(*one_by_one, strict=True))
    by_spectra = any(
        t.std is not None or t.rao is not None for t in map(reference.tolerance_of, records.names)
    )
    evaluated = records.duration >= MIN_PERIODS * slowest_period(model.modes, model.names)
    widths = [2 * z * f for f, z in model.resonances if WHOLE_BAND[0] < f < WHOLE_BAND[1]]
    top = np.inf if replay.each else THRUST_TOP
    rotor_wind = np.where(model.frequency < top, model.wind, 0.0)
    return SpectralValidation(
        **_description(kind, model.prediction, reference, records),
        channels=_channels(kind, reference, records, errors, figures | parts, by_spectra=evaluated),
        findings=check_records(
            model, records, spectra, by_spectra=by_spectra, as_series=bool(replay.each)
        ),
        estimate=spectra,
        replay=replay,
        predicted_spectrum=model.through_window(predicted),
        histograms=_histograms(records),
        histories=histories,
        unmodelled=()
        if replay.each
        else unmodelled_terms(model, records, spectra, replay.waves, replay.wind),
        narrowest=float(min(widths, default=NAN)),
        wave_error=_input_error(model, records, records.waves, model.waves.sum(axis=0)),
        wind_error=_input_error(model, records, records.wind, model.hub_wind * seen),
        rotor_wind_error=_input_error(model, records, replay.rotor_wind, rotor_wind * seen),
    )


def _compare_means(
    prediction: LoadCaseResult, reference: Reference, records: Records
) -> Validation:
    """Compare records without waves and turbulence, or too short for spectra, by their means.

    The former are compared with the static equilibrium of the load case.
    """
    predicted = _prediction_errors(prediction, records)
    source = prediction.statistics if _excited(records) else prediction.point.all_outputs
    errors = [
        ChannelErrors(
            mean=float(mean),
            mean_reference=own.mean_reference,
            mean_error=float(relative_mean_error(mean, own.mean_reference, own.std_reference)),
            std_reference=own.std_reference,
        )
        for mean, own in zip(source.select(records.names).mean, predicted, strict=True)
    ]
    figures: dict[str, Sequence] = {
        "prediction": predicted if _excited(records) else errors,
        "mean_error_rest": [own.mean_error for own in errors],
    }
    return Validation(
        **_description(MEAN, prediction, reference, records),
        channels=_channels(MEAN, reference, records, errors, figures),
        findings=records.findings,
    )


def _description(
    kind: str, prediction: LoadCaseResult, reference: Reference, records: Records
) -> dict:
    """Fields of a Validation that describe its records."""
    return {
        "state": reference.state,
        "kind": kind,
        "files": records.files,
        "tolerance": reference.tolerance,
        "discard": reference.discard,
        "duration": records.duration,
        "prediction_duration": prediction.settings.duration,
        "step": records.step,
        "unmatched": records.unmatched,
        "missing": records.missing,
    }


def _counted(records: Records) -> list[SampleStatistics]:
    """Statistics of each record."""
    return [counted(c, records.step, records.names) for c in records.cut(records.channels)]


def _prediction_errors(prediction: LoadCaseResult, records: Records) -> list[ChannelErrors]:
    predicted = prediction.statistics.select(records.names)
    return _errors(predicted, of_all(_counted(records), records.names))


def _errors(
    model: Statistics | SampleStatistics, reference: SampleStatistics
) -> list[ChannelErrors]:
    """Statistics of model and records beside each other, for each channel."""
    figures: dict[str, np.ndarray] = {}
    for side, suffix in ((model, ""), (reference, "_reference")):
        figures |= {name + suffix: getattr(side, name) for name in ESTIMATES}
        figures[f"extreme{suffix}"] = np.maximum(side.maximum - side.mean, side.mean - side.minimum)
    with np.errstate(divide="ignore", invalid="ignore"):
        figures |= {
            "mean_error": relative_mean_error(model.mean, reference.mean, reference.std),
            "std_error": model.std / reference.std - 1,
            "equivalent_error": model.equivalent / reference.equivalent - 1,
        }
    columns = zip(*figures.values(), strict=True)
    return [ChannelErrors(**dict(zip(figures, map(float, c), strict=True))) for c in columns]


def _variants(spectra: Estimate, replay: Replay) -> dict[str, np.ndarray]:
    """Errors (c) of the standard deviations of variants of the model."""
    values = {"std_error_hub_wind": replay.std_hub_wind} | {
        f"std_error_{name}": r.std for name, r in replay.responses.items()
    }
    return {name: std / spectra.std - 1 for name, std in values.items() if std is not None}


def _amplitude_errors(
    model: TransferModel, spectra: Estimate, replay: Replay
) -> dict[str, np.ndarray]:
    """Errors (c) of amplitudes over frequency: of RAOs in waves, else of the roots of spectra."""
    frequency = spectra.frequency
    if replay.rao is not None:
        target, amplitude, unsmoothed = map(
            np.nan_to_num, (spectra.energy_rao, replay.rao.magnitude, replay.rao.unsmoothed)
        )
        weight, confidence = np.sqrt(spectra.input_spectrum)[:, None], spectra.coherence
    else:
        exact = replay.spectrum_unsmoothed
        if exact is None:  # the model's records are seen through the window alone
            exact = np.zeros_like(replay.spectrum)
        target, amplitude, unsmoothed = (
            np.sqrt(np.nan_to_num(s)) for s in (spectra.output_spectrum, replay.spectrum, exact)
        )
        weight, confidence = np.ones((1, 1)), np.ones_like(target)

    def error(values: np.ndarray, against: np.ndarray = target, band=WHOLE_BAND) -> np.ndarray:
        return amplitude_error(
            np.nan_to_num(values) * weight, np.nan_to_num(against) * weight, frequency, band
        )

    raos = {name: r.rao for name, r in replay.responses.items() if r.rao is not None}
    if "same_waves" in raos:
        estimator = error(amplitude, raos["same_waves"])
    else:
        estimator = np.full(target.shape[1], 0.5 / np.sqrt(spectra.averages))
    return (
        {
            "rao_error": error(amplitude),
            "rao_error_bands": np.stack([error(amplitude, band=b) for b in BANDS], axis=1),
            "estimator_error": estimator,
            "log_error": log_error(amplitude, target, confidence, frequency),
        }
        | {f"rao_error_{name}": error(rao) for name, rao in raos.items()}
        | _peaks(model, frequency, target, amplitude, unsmoothed)
    )


def _peaks(
    model: TransferModel, frequency: np.ndarray, target, amplitude, unsmoothed
) -> dict[str, np.ndarray]:
    """Largest resonance of each channel in the reference, and errors of the model there."""
    rows = []
    for columns in zip(target.T, amplitude.T, unsmoothed.T, strict=True):
        band = _resonance(model, columns[0], frequency)
        (f_reference, reference), (f_model, height), (_, full) = (
            (f[0], h[0]) for f, h in (peak(c[:, None], frequency, band) for c in columns)
        )
        with np.errstate(divide="ignore", invalid="ignore"):  # a channel at rest in the model
            rows.append(
                (f_reference, f_model / f_reference - 1, height / reference - 1, 1 - height / full)
            )
    names = ("peak_frequency", "peak_frequency_error", "peak_error", "peak_leakage")
    return dict(zip(names, np.transpose(rows), strict=True))


def _resonance(model: TransferModel, target: np.ndarray, frequency) -> tuple[float, float]:
    """Band [Hz] around the natural frequency at which the reference (n) is largest."""
    natural = model.point.modes.frequency / (2 * np.pi)
    natural = natural[(natural > WHOLE_BAND[0]) & (natural < WHOLE_BAND[1])]
    if not len(natural):
        return WHOLE_BAND
    heights = [
        target[(frequency > 0.85 * n) & (frequency < 1.15 * n)].max(initial=0.0) for n in natural
    ]
    largest = natural[int(np.argmax(heights))]
    return 0.75 * largest, 1.25 * largest


def _record_figures(
    model: TransferModel, records: Records, spectra: Estimate
) -> dict[str, np.ndarray]:
    """Scatter between seeds, error of the mean at rest, coherence and kurtosis (c)."""
    inside = (spectra.frequency >= WHOLE_BAND[0]) & (spectra.frequency <= WHOLE_BAND[1])
    deviations = [y - y.mean(axis=0) for y in records.cut(records.channels)]
    size = np.maximum(np.abs(spectra.mean), spectra.std)
    return {
        "scatter": spectra.scatter,
        "mean_error_rest": relative_mean_error(model.mean, spectra.mean, spectra.std),
        "mean_interval": seed_interval(spectra.mean_each) / size,
        "coherence_mean": spectra.coherence[inside].mean(axis=0),
        "excess_kurtosis": kurtosis(np.concatenate([y / y.std(axis=0) for y in deviations])),
    }


def _histories(
    model: TransferModel, records: Records, replay: Replay
) -> tuple[Histories, dict[str, np.ndarray]]:
    """Histories of the first record, and the correlations (c) over all records."""
    reference = [y - y.mean(axis=0) for y in records.cut(records.channels)]
    phases, replayed, correlations = None, None, {}
    if replay.fine_spectrum is not None:
        phases = [_with_phases(y, records.step, model, replay.fine_spectrum) for y in reference]
        correlations["correlation"] = _mean_correlation(phases, reference)
    if replay.series is not None:
        correlations["correlation_same_waves"] = _mean_correlation(replay.series, reference)
        replayed = replay.series[0] - replay.series[0].mean(axis=0)
    time = (records.start + np.arange(len(reference[0]))) * records.step
    first = Histories(
        time=time, reference=reference[0], phases=phases[0] if phases else None, replayed=replayed
    )
    return first, correlations


def _with_phases(
    reference: np.ndarray, step: float, model: TransferModel, spectrum: np.ndarray
) -> np.ndarray:
    """Series (t, c) with the amplitudes of the model and the phases of a record."""
    columns = zip(reference.T, spectrum.T, strict=True)
    return np.stack(
        [with_phases_of(y, step, s, model.frequency, MAX_FREQUENCY) for y, s in columns], axis=1
    )


def _mean_correlation(series, reference) -> np.ndarray:
    return np.mean([correlation(a, b) for a, b in zip(series, reference, strict=True)], axis=0)


def _histograms(records: Records) -> np.ndarray:
    """Densities (b, c) of the deviations from the mean, in standard deviations."""
    pooled = np.concatenate(
        [(y - y.mean(axis=0)) / y.std(axis=0) for y in records.cut(records.channels)]
    )
    return np.stack([np.histogram(c, HISTOGRAM_EDGES, density=True)[0] for c in pooled.T], axis=1)


def _input_error(
    model: TransferModel, records: Records, series: list[np.ndarray] | None, spectrum: np.ndarray
) -> float:
    """Error of the standard deviation of waves or wind (k), NaN without records of it."""
    if series is None:
        return NAN
    recorded = np.sqrt(np.mean([s.var() for s in records.cut(series)]))
    return float(model.std(spectrum) / recorded - 1) if recorded > 0 else NAN


def _channels(
    kind: str,
    reference: Reference,
    records: Records,
    errors: Sequence[ChannelErrors],
    figures: Mapping[str, Sequence | np.ndarray],
    *,
    by_spectra: bool = True,
) -> tuple[ChannelComparison, ...]:
    """Channel figures (c) with verdicts; short records are not evaluated by spectra."""
    out = []
    for k, name in enumerate(records.names):
        channel = ChannelComparison(
            name=name,
            unit=records.units[k],
            name_in_files=records.names_in_files[k],
            tolerance=reference.tolerance_of(name),
            **asdict(errors[k]),
            **{key: _plain(values[k]) for key, values in figures.items()},
        )
        out.append(_with_verdicts(kind, channel, by_spectra))
    return tuple(out)


def _plain(value: Any) -> Any:
    """Return one figure, numbers of numpy as those of Python."""
    if isinstance(value, np.ndarray):
        return tuple(map(float, value))
    return float(value) if isinstance(value, np.floating) else value


def _with_verdicts(kind: str, channel: ChannelComparison, by_spectra: bool) -> ChannelComparison:
    """Verdicts on one channel; the length of the records is allowed for where chance matters."""
    allowed = channel.tolerance
    if kind == MEAN:
        return replace(channel, mean_verdict=_verdict(channel.mean_error, allowed.mean))
    if not by_spectra:
        allowed = replace(allowed, std=None, rao=None)
    if np.isnan(channel.std_error_quadratic_drag):  # this replay was not computed
        allowed = replace(allowed, same_waves=None)
    in_records = channel.interval if kind == SPECTRA else 0.0
    if np.isfinite(channel.std_error_same_waves):
        in_records = 0.0
    elif channel.in_each_record:
        in_records = channel.interval_in_records
    alone = kind == SPECTRA and not channel.in_each_record
    mean_interval = channel.mean_interval if alone else 0.0
    error = channel.prediction.std_error
    uncertainty = channel.interval + (channel.record_bias if error > 0 else 0.0)
    return replace(
        channel,
        prediction_verdict=_verdict(error, allowed.std, uncertainty),
        std_verdict=_verdict(channel.std_error, allowed.std, in_records),
        same_waves_verdict=_verdict(channel.std_error_quadratic_drag, allowed.same_waves),
        mean_verdict=_verdict(channel.mean_error, allowed.mean, mean_interval),
        rao_verdict=_verdict(channel.rao_error, allowed.rao, channel.rao_error - _own(channel)),
    )


def _own(channel: ChannelComparison) -> float:
    """RAO error of the model itself, without that of the estimate; their squares add up."""
    return float(np.sqrt(max(channel.rao_error**2 - channel.estimator_error**2, 0.0)))


def _verdict(error: float, tolerance: float | None, interval: float = 0.0) -> str:
    """Verdict on an error that is known within an interval to both sides."""
    if tolerance is None:
        return NOT_EVALUATED
    if abs(error) <= tolerance:
        return PASS
    return INCONCLUSIVE if abs(error) - interval <= tolerance else FAIL
