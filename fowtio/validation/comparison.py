"""Code-to-code validation: the model of a state against time series."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

import numpy as np
from scipy.stats import kurtosis

from fowtio.analysis.analyse import solve_cases, state_wind
from fowtio.analysis.assembly import Assembly
from fowtio.analysis.turbine.blade_root import BLADE_ROOT
from fowtio.deck.deck import Deck
from fowtio.errors import FormatError, ModelError
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.output import TimeSeries, read_timeseries
from fowtio.formats.openfast.turbsim import read_turbsim
from fowtio.progress import accepts_progress, log
from fowtio.study.load_cases import LoadCase
from fowtio.study.references import Reference, Tolerance
from fowtio.validation.record_checks import MIN_PERIODS, check_records, too_short
from fowtio.validation.reference.counting import (
    ChannelStatistics,
    counted,
    of_all,
    statistics_of_state,
)
from fowtio.validation.reference.records import ERROR, Finding, Records, reference_records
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
    Validation,
)
from fowtio.validation.unmodelled import unmodelled_terms
from model.loads.channels import ROTOR_CHANNELS, LinearOutputs, about_mean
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
    model: Assembly,
    reference: Reference,
    *,
    quadratic_drag: bool = True,
    series: Sequence[TimeSeries] | None = None,
) -> Validation:
    """Compare a state of the model with reference time series of all seeds.

    Parameters
    ----------
    reference : Reference
        Row of the study's reference table: state, files, tolerances.
    quadratic_drag : bool
        Also solve every record with quadratic drag, which shows the error of its linearisation.
        Only for one long-crested sea without wind and current.
    series : sequence of TimeSeries, optional
        The time series, if they have been read already.

    Raises
    ------
    ModelError, FormatError
        The state is not in the study, a file cannot be read, or nothing in it can be compared.
    """
    state = next((s for s in model.states if s.name == reference.state), None)
    if state is None:
        raise ModelError(
            f"the reference names state {reference.state!r}, which the study does not have"
        )
    if series is None:
        log.info(f"reading {len(reference.files)} time series")
        series = [read_timeseries(path) for path in reference.files]
    point = model.at_state(state)
    outputs = point.all_outputs
    left_out: tuple[str, ...] = ()
    if point.controlled is None:  # no controller at work, and an idling blade can be anywhere
        parked = point.operation.parked
        moving = parked is not None and parked.idling
        left_out = (*ROTOR_CHANNELS, BLADE_ROOT) if moving else ROTOR_CHANNELS
    compared = [
        (name, unit)
        for name, unit in zip(outputs.names, outputs.units, strict=True)
        if name not in left_out
    ]
    records = reference_records(series, reference, *zip(*compared, strict=True))
    if not _excited(records):
        return _compare_means(outputs, reference, records)
    slowest = slowest_period(point.modes, records.names)
    if records.duration < FEWEST * slowest:
        return _compare_short(model, state, reference, records, slowest)
    log.info("evaluating the model")
    stationary = (
        _without_transient(records, point.modes) if point.controlled is not None else records
    )
    segment = _segment(point.modes, stationary.duration)
    solved = transfer_model(model, state, records.names, segment, records.step)
    log.info("estimating spectra")
    spectra = estimate(
        stationary.cut(records.waves), stationary.cut(records.channels), records.step, segment
    )
    wind = None
    if point.controlled is not None:
        fields = reference.wind_fields or _field_of_deck(model.deck, records)
        wind = recorded_rotor_wind(point, stationary, state_wind(model, state), fields)
    if wind is not None:
        log.info(f"simulating the rotor in the wind of {len(records.files)} records")
        found = respond_in_operation(model, state, solved, stationary, wind)
        replay = replay_closed_loop(solved, stationary, wind, found)
    elif solved.in_long_crested_waves:
        replay = replay_waves(solved, stationary, spectra)
        if quadratic_drag and point.system.current is None:
            responses = respond_with_quadratic_drag(
                solved,
                stationary,
                low_frequency=model.case.options.low_frequency_excitation,
                radiation_memory=_radiation_memory(model.deck),
            )
            replay = replace(replay, responses=replay.responses | responses)
    else:
        replay = replay_spectra(solved, stationary, spectra)
    return _compare(solved, reference, records, stationary, spectra, replay)


def _without_transient(records: Records, modes: Modes) -> Records:
    """Return records without the time in which the model of a turbine in operation settles."""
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
) -> Validation:
    """Compare estimated spectra with predicted ones.

    The records are settled where the model in their inputs is compared; the state is compared with
    all of them.
    """
    kind = WAVES if model.in_long_crested_waves else SPECTRA
    histories, correlations = _histories(model, stationary, replay)
    from_state, predicted_spectrum = statistics_of_state(model, records.duration)
    together = records.duration * len(records.files)
    interval = deviation_interval(predicted_spectrum, model.spacing, together)
    figures = (
        _variants(spectra, replay)
        | _amplitude_errors(kind, model, spectra, replay)
        | _record_figures(model, stationary, spectra)
        | {"interval": interval}
        | correlations
    )
    each = _counted(stationary)
    errors = _errors(replay.statistics, of_all(each, records.names))
    parts = {"from_state": _errors(from_state, of_all(_counted(records), records.names))}
    if replay.each:
        # of a sum whose random part, a share r of the variance, is another one in the records
        fraction = replay.random_fraction
        figures["interval_in_records"] = interval * np.sqrt(fraction * (2 - fraction))
        one_by_one = [_errors(a, b) for a, b in zip(replay.each, each, strict=True)]
        parts["in_each_record"] = list(zip(*one_by_one, strict=True))
    by_spectra = any(
        t.std is not None or t.rao is not None for t in map(reference.tolerance_of, records.names)
    )
    evaluated = records.duration >= MIN_PERIODS * slowest_period(model.modes, model.names)
    widths = [2 * z * f for f, z in model.resonances if WHOLE_BAND[0] < f < WHOLE_BAND[1]]
    seen = seen_by_record(model.frequency, records.duration)
    top = np.inf if replay.each else THRUST_TOP
    rotor_wind = np.where(model.frequency < top, model.wind, 0.0)
    return Validation(
        **_description(kind, reference, records),
        channels=_channels(kind, reference, records, errors, figures | parts, by_spectra=evaluated),
        findings=check_records(
            model, records, spectra, by_spectra=by_spectra, as_series=bool(replay.each)
        ),
        estimate=spectra,
        replay=replace(replay, predicted_spectrum=model.through_window(predicted_spectrum)),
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


def _compare_short(
    model: Assembly, state: LoadCase, reference: Reference, records: Records, slowest: float
) -> Validation:
    """Compare the means of records too short for spectra, and judge nothing."""
    (solved,) = solve_cases(model, [state])
    finding = Finding(ERROR, "record length", too_short(records.duration, slowest))
    return _compare_means(
        about_mean(solved.point.all_outputs, solved.response),
        replace(reference, tolerances=(Tolerance(channel="*", std=None),)),
        replace(records, findings=(*records.findings, finding)),
    )


def _compare_means(outputs: LinearOutputs, reference: Reference, records: Records) -> Validation:
    """Compare means alone."""
    cut = records.cut(records.channels)
    mean = np.mean([c.mean(axis=0) for c in cut], axis=0)
    std = np.sqrt(np.mean([c.var(axis=0) for c in cut], axis=0))
    model = outputs.mean[[outputs.names.index(n) for n in records.names]]
    error = relative_mean_error(model, mean, std)
    errors = [
        ChannelErrors(
            mean=float(model[k]),
            mean_reference=float(mean[k]),
            mean_error=float(error[k]),
            std_reference=float(std[k]),
        )
        for k in range(len(mean))
    ]
    return Validation(
        **_description(MEAN, reference, records),
        channels=_channels(MEAN, reference, records, errors, {"mean_error_rest": error}),
        findings=records.findings,
    )


def _description(kind: str, reference: Reference, records: Records) -> dict:
    """Fields of a Validation that describe its records."""
    return {
        "state": reference.state,
        "kind": kind,
        "files": records.files,
        "tolerance": reference.tolerance,
        "discard": reference.discard,
        "duration": records.duration,
        "step": records.step,
        "unmatched": records.unmatched,
        "missing": records.missing,
    }


def _counted(records: Records) -> list[ChannelStatistics]:
    """Statistics of each record."""
    return [counted(c, records.step, records.names) for c in records.cut(records.channels)]


def _errors(model: ChannelStatistics, reference: ChannelStatistics) -> list[ChannelErrors]:
    """Statistics of model and records beside each other, for each channel."""
    figures = {
        f"{name}{suffix}": getattr(statistics, name)
        for statistics, suffix in ((model, ""), (reference, "_reference"))
        for name in ("mean", "std", "equivalent", "extreme")
    }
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
    kind: str, model: TransferModel, spectra: Estimate, replay: Replay
) -> dict[str, np.ndarray]:
    """Errors (c) of amplitudes over frequency: of RAOs in waves, else of the roots of spectra."""
    frequency = spectra.frequency
    if kind == WAVES:
        target, amplitude, unsmoothed = map(
            np.nan_to_num, (spectra.energy_rao, replay.rao, replay.rao_unsmoothed)
        )
        weight, confidence = np.sqrt(spectra.input_spectrum)[:, None], spectra.coherence
    else:
        unsmoothed = replay.spectrum_unsmoothed
        if unsmoothed is None:  # the model's records are seen through the window alone
            unsmoothed = np.zeros_like(replay.spectrum)
        target, amplitude, unsmoothed = (
            np.sqrt(np.nan_to_num(s))
            for s in (spectra.output_spectrum, replay.spectrum, unsmoothed)
        )
        weight, confidence = 1.0, np.ones_like(target)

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
        phases = [_with_phases(y, records.step, model, replay) for y in reference]
        correlations["correlation"] = _mean_correlation(phases, reference)
    if replay.series is not None:
        correlations["correlation_same_waves"] = _mean_correlation(replay.series, reference)
        replayed = replay.series[0] - replay.series[0].mean(axis=0)
    time = (records.start + np.arange(len(reference[0]))) * records.step
    first = Histories(
        time=time, reference=reference[0], phases=phases and phases[0], replayed=replayed
    )
    return first, correlations


def _with_phases(
    reference: np.ndarray, step: float, model: TransferModel, replay: Replay
) -> np.ndarray:
    """Series (t, c) with the amplitudes of the model and the phases of a record."""
    columns = zip(reference.T, replay.fine_spectrum.T, strict=True)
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
    figures: dict[str, Sequence],
    *,
    by_spectra: bool = True,
) -> tuple[ChannelComparison, ...]:
    """Figures (c) of all channels with their verdicts; short records are not judged by spectra."""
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
        out.append(replace(channel, **_verdicts(kind, channel, by_spectra)))
    return tuple(out)


def _plain(value: Any) -> Any:
    """Return one figure, numbers of numpy as those of Python."""
    if isinstance(value, np.ndarray):
        return tuple(map(float, value))
    return float(value) if isinstance(value, np.floating) else value


def _verdicts(kind: str, channel: ChannelComparison, by_spectra: bool) -> dict[str, str]:
    """Verdicts on one channel; the length of the records is allowed for where chance matters."""
    allowed = channel.tolerance
    if kind == MEAN:
        return {"mean_verdict": _verdict(channel.mean_error, allowed.mean)}
    if not by_spectra:
        allowed = replace(allowed, std=None, rao=None)
    interval = channel.interval if kind == SPECTRA else 0.0
    in_records = interval
    if np.isfinite(channel.std_error_same_waves):
        in_records = 0.0
    elif channel.in_each_record:
        in_records = channel.interval_in_records
    alone = kind == SPECTRA and not channel.in_each_record
    mean_interval = channel.mean_interval if alone else 0.0
    return {
        "std_verdict": _verdict(channel.std_error, allowed.std, in_records),
        "same_waves_verdict": _verdict(channel.std_error_quadratic_drag, allowed.same_waves),
        "state_verdict": _verdict(channel.std_error_state, allowed.std, interval)
        if kind == SPECTRA
        else NOT_EVALUATED,
        "mean_verdict": _verdict(channel.mean_error, allowed.mean, mean_interval),
        "rao_verdict": _verdict(channel.rao_error, allowed.rao, channel.rao_error - _own(channel)),
    }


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
