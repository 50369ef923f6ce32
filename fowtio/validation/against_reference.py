"""One load case against its reference: the RAOs, the prediction and the replay."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, replace
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
import scipy

from fowtio.alerts import FAIL, INCONCLUSIVE, PASS, WARNING, Alert, concerning, has_errors
from fowtio.analysis.analyse import solve_cases
from fowtio.analysis.load_case_points import Analysis, OperatingPoints, as_operating_points
from fowtio.analysis.model import Model
from fowtio.analysis.results import CaseSolution
from fowtio.errors import FormatError, ModelError
from fowtio.formats.deck.deck import Deck
from fowtio.formats.deck.layouts import PRIMARY
from fowtio.formats.deck.modules import Modules
from fowtio.formats.openfast.input import read_input
from fowtio.formats.openfast.wind_files import read_wind_field
from fowtio.formats.series.channels import ERROR, MISMATCH, WAVE, ChannelFinding
from fowtio.formats.series.read import SeriesSource
from fowtio.formats.series.spectra import is_frequency_table
from fowtio.formats.timeseries import TimeSeries
from fowtio.lazy import pd
from fowtio.progress import log
from fowtio.results.checks import loads_alerts
from fowtio.study.building.source import source_of
from fowtio.study.references import Reference
from fowtio.validation.bands import band_errors
from fowtio.validation.criteria import (
    MOTIONS,
    SMALL_MEAN,
    Check,
    design_range,
    group_of,
    mean_error,
)
from fowtio.validation.evaluation import (
    channel_errors,
    negligible_quantities,
    unable_to_pass,
    with_checks,
)
from fowtio.validation.explanation import differences
from fowtio.validation.hydro_loads import in_recorded_motion, with_recorded_loads
from fowtio.validation.reference.records import LIMIT, Constant, Records, reference_records
from fowtio.validation.reference.rotor_wind import recorded_winds
from fowtio.validation.reference.sample_statistics import (
    SampleStatistics,
    pooled_statistics,
    sample_statistics,
)
from fowtio.validation.reference.solver_raos import is_solver_file, solver_columns
from fowtio.validation.reference.wind_field import (
    SAME,
    on_grid_of_records,
    start_in_field,
    wind_grid_findings,
)
from fowtio.validation.regular import (
    model_raos,
    regular_figures,
    regular_frequency,
    without_slow_transient,
)
from fowtio.validation.replay.record_checks import HINT, check_constant, check_records
from fowtio.validation.replay.responses import (
    Replay,
    ReplayError,
    replay_simulated,
    replay_waves,
    respond_with_quadratic_drag,
    wind_of_thrust,
)
from fowtio.validation.replay.start import LEAD_IN, after_lead_in, ringing
from fowtio.validation.replay.transfer import TransferModel, slowest_period, transfer_model
from fowtio.validation.results import (
    MEAN,
    NAN,
    REGULAR,
    SPECTRA,
    STATISTICS,
    WAVES,
    ChannelComparison,
    ChannelErrors,
    ComparedHistories,
    RegularValidation,
    SpectralValidation,
    Validation,
)
from fowtio.validation.tables import channel_tables
from fowtio.validation.tabulated import compare_table
from fowtio.validation.uncertainty import (
    RINGING,
    replay_figures,
    ringing_figures,
    rotor_widths,
    sampling_figures,
)
from fowtio.validation.wave_grid import with_wave_grid_check
from fowtio_model.loads.fatigue import wohler_exponents
from fowtio_model.rainflow import rainflow_del
from fowtio_model.system.assemble import Modes
from fowtio_model.timeseries.errors import (
    WHOLE_BAND,
    amplitude_error,
    log_error,
    peak,
    seen_by_record,
)
from fowtio_model.timeseries.estimation import FEWEST, Estimate, choose_segment, estimate
from fowtio_model.timeseries.reconstruct import correlation
from fowtio_model.timeseries.sampling import ratio, sample_width
from fowtio_model.timeseries.transient import settled_mean

STILL_WATER = 0.05  # m, σ of the noise of a wave probe: 1 mm at 1:50
SHORTEST_SEGMENT = 50.0  # s, five wave periods
_STRONG_MOTION = 0.1  # σ over the `design_range`: 0.6° of pitch, or 2 m of surge for a hub at 90 m
MIN_DAMPING = 0.02  # damping ratio that drag gives a resonance at least


def validate_reference(
    model: Model | OperatingPoints | Analysis,
    reference: Reference,
    *,
    quadratic_drag: bool | None = None,
    series: SeriesSource | Sequence[SeriesSource] | None = None,
) -> Validation:
    """Compare the RAOs, the prediction and the replay of a load case with a reference.

    Parameters
    ----------
    model : Model or StudyResults
        A model has the load cases and settings of its study; the results of `analyse` have their
        own.
    reference : Reference
        Row of the study's reference table: load case, files, tolerances.
    quadratic_drag : bool, optional
        Also solve every record with quadratic drag, which shows the error of its linearisation.
        Only for one long-crested sea without turbulence. By default, this is done if a channel has
        the tolerance SameWaves, or if an RAO, σ or DEL exceeds its tolerance.
    series : DataFrame, TimeSeries or path, or a sequence of them, optional
        Data in place of the files of the reference: the time series of each seed, or one table of
        spectra or RAOs. See `read_timeseries`.

    Returns
    -------
    Validation
        The errors of the `channels`, the `checks` against the tolerances, and the `verdict`.

    Raises
    ------
    ModelError, FormatError
        The load case is not in the study, a file cannot be read, or nothing in it can be compared.
    """
    log.info(f"reading the reference of {reference.case}")
    files_or_series = reference.files if series is None else series
    if isinstance(files_or_series, str | Path | TimeSeries | pd.DataFrame):
        files_or_series = [files_or_series]
    sources = list(files_or_series)
    # The reference holds the RAOs of a diffraction program, a frequency table, or time series.
    is_of_solver = len(sources) == 1 and is_solver_file(sources[0])
    is_table = is_of_solver or _is_table(sources, reference)

    operating_points = on_grid_of_records(as_operating_points(model), reference)
    if sources and not is_table:
        operating_points = with_recorded_loads(operating_points, reference, sources)
    with_standard_errors = replace(
        operating_points, settings=replace(operating_points.settings.linear, standard_errors=True)
    )
    (prediction,) = solve_cases(with_standard_errors, [operating_points.named_case(reference.case)])

    validation: Validation
    if is_of_solver:
        heading = prediction.case.sea.heading
        raos = solver_columns(Path(str(sources[0])), operating_points.model, heading)
        validation = compare_table(prediction, reference, raos)
    else:
        if is_table:
            validation = compare_table(prediction, reference, sources[0])
        else:
            records = reference_records(reference, prediction, sources)
            validation = _compare_records(prediction, reference, records, quadratic_drag)
            validation = in_recorded_motion(validation, prediction, records)
        findings = (*validation.findings, *wind_grid_findings(prediction))
        validation = replace(validation, findings=findings)
    alerts = concerning(loads_alerts(operating_points.model, [prediction]), [reference.case])
    if has_errors(alerts):
        reason = "the prediction has an error alert"
        validation = replace(
            validation,
            channels=tuple(unable_to_pass(c, reason) for c in validation.channels),
            constant=tuple(unable_to_pass(c, reason) for c in validation.constant),
        )
    validation = _reconciled(validation)
    validation = replace(validation, differences=differences(validation, prediction))
    return replace(
        validation, alerts=(*validation.alerts, *alerts), tables=channel_tables(validation)
    )


def _is_table(sources: Sequence[SeriesSource], reference: Reference) -> bool:
    """Return whether a reference is a table of spectra or RAOs; raise ModelError for several."""
    first = sources[0] if sources else None
    if first is None or isinstance(first, TimeSeries):
        return False
    is_table = is_frequency_table(first, reference.sheet)
    if is_table and len(sources) > 1:
        raise ModelError(
            f"{reference.case}: give each table of spectra or RAOs its own row in REFERENCES"
        )
    return is_table


def _reconciled(comparison: Validation) -> Validation:
    """Return a comparison whose verdicts agree with the findings on the reference data.

    A channel with an error in its data cannot pass, and a channel that passes loses its hints.
    """
    reasons = {
        ERROR: "the reference data of the channel have an error",
        MISMATCH: "the signs of model and reference differ",
    }
    obstacles = {f.subject: reasons[f.severity] for f in comparison.findings if f.prevents_pass}
    channels = tuple(
        unable_to_pass(c, obstacles[c.name]) if c.name in obstacles else c
        for c in comparison.channels
    )
    passing = {c.name for c in channels if c.verdict == PASS}
    findings = (f for f in comparison.findings if f.severity != HINT or f.subject not in passing)
    return replace(comparison, channels=channels, findings=tuple(findings))


def _compare_records(
    prediction: CaseSolution, reference: Reference, records: Records, quadratic_drag: bool | None
) -> Validation:
    """Compare a load case with time series, by the most detailed method that they allow.

    Records without excitation give only means, and a regular wave gives one point of each RAO.
    Spectra and a replay need the wave elevation and long records; otherwise only the statistics of
    the `prediction` are compared.
    """
    lacks_waves = _lacks_waves(prediction, records)
    if not lacks_waves and not is_excited(prediction, records):
        return _compare_means(prediction, reference, records)
    omega = regular_frequency(prediction, records)
    if omega:
        return _compare_regular(prediction, reference, records, omega)
    needed_duration = _needed_duration(prediction, records)
    if lacks_waves:
        text = (
            "without the wave elevation there are no RAOs and no replay, and sea state, signs and"
            " scale are not checked"
        )
        return _compare_statistics(prediction, reference, records, WAVE, text)
    if records.duration < needed_duration:
        text = (
            f"{records.duration:.0f} s remain, but RAOs and a replay need {needed_duration:.0f} s"
        )
        return _compare_statistics(prediction, reference, records, "record length", text)
    try:
        return _compare_spectra(prediction, reference, records, quadratic_drag)
    except ReplayError as error:
        if len(records.files) > 1:
            raise  # the other seeds can still be replayed
        text = f"only the prediction is compared, because {error}".rstrip(".")
        message = f"In load case {reference.case!r}, {text}."
        alert = Alert(
            severity=WARNING,
            code="no_replay",
            kind="failed",
            message=message,
            states=(reference.case,),
        )
        comparison = _compare_statistics(prediction, reference, records, "replay", text)
        return replace(comparison, alerts=(alert,))


def _compare_statistics(
    prediction: CaseSolution, reference: Reference, records: Records, subject: str, limit: str
) -> Validation:
    """Compare the records with the prediction alone, without a replay.

    `subject` and `limit` are the subject and text of the finding that says what prevents a replay.
    """
    records = replace(records, findings=(*records.findings, ChannelFinding(LIMIT, subject, limit)))
    errors = _prediction_errors(prediction, records)
    figures = {"prediction": errors, **sampling_figures(prediction, records)}
    figures |= ringing_figures(records, ringing(prediction, records))
    comparison = Validation(
        **_validation_fields(STATISTICS, prediction, reference, records, errors, figures)
    )
    if records.duration > slowest_period(prediction.point.modes, records.names):
        return comparison
    # Such a record shows where the floater started rather than its mean position.
    reason = "the record is shorter than the longest natural period"
    channels = (
        replace(channel, checks=tuple(replace(check, obstacle=reason) for check in channel.checks))
        for channel in comparison.channels
    )
    return replace(comparison, channels=tuple(channels))


def _compare_regular(
    prediction: CaseSolution, reference: Reference, records: Records, omega: float
) -> RegularValidation:
    """Compare the steady response to a regular wave of the frequency `omega` [rad/s]."""
    steady = without_slow_transient(records, omega)
    errors = _prediction_errors(prediction, steady)
    recorded_raos, rao_figures = regular_figures(prediction, steady, omega)
    sampling = sampling_figures(prediction, records)
    # These are fields of `ChannelComparison`, each with one value per channel.
    figures = {"prediction": errors, "mean_interval": sampling["mean_interval"], **rao_figures}
    return RegularValidation(
        **_validation_fields(REGULAR, prediction, reference, records, errors, figures),
        wave_omega=omega,
        recorded_raos=recorded_raos,
        omega=prediction.omega,
        model_raos=np.abs(model_raos(prediction, records.names)),
    )


def _needed_duration(prediction: CaseSolution, records: Records) -> float:
    """Return the time [s] that spectra and a replay need after the discarded transient."""
    for_spectra = FEWEST * SHORTEST_SEGMENT * records.time_scale  # by Welch's method
    point = prediction.point
    lacking_lead_in = max(LEAD_IN * records.time_scale - records.start * records.step, 0.0)
    if not np.any(prediction.response.excitation.wind_spectrum):
        return for_spectra if point.controlled is None else for_spectra + lacking_lead_in
    # The turbulence drives the slowest mode, of which σ needs two periods after the lead-in.
    return max(for_spectra, 2 * slowest_period(point.modes, records.names)) + lacking_lead_in


def _lacks_waves(prediction: CaseSolution, records: Records) -> bool:
    """Whether the load case has waves, and the wave channel is missing or its probe has failed."""
    if not np.any(prediction.response.excitation.wave_spectrum):
        return False
    recorded = np.concatenate(records.cut_channels).std(axis=0)
    moving = np.mean(recorded > 0.3 * prediction.statistics.select(records.names).std) > 0.5
    return WAVE not in records.origins or bool(moving and not any(map(np.ptp, records.waves)))


def _compare_spectra(
    prediction: CaseSolution, reference: Reference, records: Records, quadratic_drag: bool | None
) -> SpectralValidation:
    """Estimate the spectra of the records, replay their waves and wind, and compare both.

    In one long-crested sea without turbulence, the RAOs are those of the linear transfer functions.
    So are the statistics, unless a controller, slow drift or ringing need a simulation in time.
    """
    point = prediction.point
    source = source_of(prediction.model)
    deck, modules = (source.deck, source.modules) if source else (None, None)
    fields = reference.wind_fields or (
        _field_of_deck(deck, records, point.operation.wind_heading) if deck else ()
    )
    # `winds` is the wind of each record and the name of its source, or None if it is unknown.
    winds = recorded_winds(point, records, fields)

    stationary = after_lead_in(point, records) if winds else records
    segment = _segment(point.modes, stationary)
    model = transfer_model(prediction, records.names, segment, records.step)
    log.info("estimating spectra")
    spectra = estimate(stationary.cut_waves, stationary.cut_channels, records.step, segment)

    linear = model.in_long_crested_waves
    is_nonlinear = bool(winds) or prediction.drift is not None
    if not winds:  # a simulation then uses the wind that the recorded thrust implies, if any
        winds = wind_of_thrust(model, stationary)
    simulated = partial(replay_simulated, model, stationary, spectra, records.start, *winds)
    free_response = ringing(prediction, records)
    replay = replay_waves(model, stationary, spectra) if linear else simulated()
    if linear and is_nonlinear:
        replay = _with_simulated(replay, simulated())
    elif linear and ringing_figures(records, free_response)["ringing_excess"].max() > RINGING:
        with suppress(ReplayError):  # the ringing then remains part of the uncertainty
            replay = _with_simulated(replay, simulated())

    compare = partial(_compare, model, reference, records, stationary, spectra, free_response)
    validation = compare(replay)
    if linear and quadratic_drag is not False:
        is_judged = any(c.tolerance.same_waves is not None for c in validation.channels)
        if quadratic_drag or is_judged:
            validation = compare(_with_quadratic_drag(replay, model, stationary, modules))
        elif any(map(_may_be_due_to_drag, validation.checks)):
            try:
                validation = compare(_with_quadratic_drag(replay, model, stationary, modules))
            except ReplayError as error:  # the verdict does not depend on its explanation
                log.warning(f"{reference.case} has no replay with quadratic drag, because {error}")

    small = {(c.channel, c.quantity) for c in validation.checks if c.negligible}
    findings = validation.findings + check_records(model, records, small)
    return with_wave_grid_check(replace(validation, findings=findings), model, stationary, spectra)


def _may_be_due_to_drag(check: Check) -> bool:
    """Whether a fluctuation exceeds its tolerance, which the linearised drag may explain."""
    return check.quantity != "mean" and check.verdict in (FAIL, INCONCLUSIVE) and not check.obstacle


def _with_quadratic_drag(
    linear: Replay, model: TransferModel, records: Records, modules: Modules | None
) -> Replay:
    """Return a linear replay with the responses of simulations that have quadratic drag."""
    memory = _radiation_memory(modules) if modules else None
    nonlinear = respond_with_quadratic_drag(model, records, radiation_memory=memory)
    return replace(linear, responses=linear.responses | nonlinear)


def _with_simulated(linear: Replay, simulated: Replay) -> Replay:
    """Return a replay with the RAO magnitudes of a linear one, and all else of a simulated one.

    Transfer functions miss the slow drift in the wave groups of a record, and its initial state.
    """
    return replace(
        simulated, rao=linear.rao, responses=linear.responses, other_starts=linear.other_starts
    )


def _field_of_deck(deck: Deck, records: Records, heading: float) -> tuple[Path, ...]:
    """Return the deck's turbulent wind file if the only record was made with it, or else ().

    The hub winds of file and record must correlate. `heading` is the wind direction [rad].
    """
    path = None if deck.inflow is None else deck.inflow.field
    if path is None or not path.is_file() or records.wind_x is None or len(records.wind_x) > 1:
        return ()
    field = read_wind_field(path, deck.elastodyn.structure.hub_height)
    _, wind_correlation = start_in_field(field, records.wind_x[0], records.step, heading)
    return (path,) if wind_correlation > SAME else ()


def is_excited(prediction: CaseSolution, records: Records) -> bool:
    """Whether waves or a changing wind excite the records."""
    excitation = prediction.response.excitation
    has_sea = np.any(excitation.wave_spectrum)
    # By Froude scaling, lengths go with the square of the time scale.
    wave_threshold = 0 if has_sea else STILL_WATER * records.time_scale**2
    if any(np.std(elevation) > wave_threshold for elevation in records.cut_waves):
        return True

    if records.wind_x is None:  # without a recorded wind, the load case decides
        return bool(np.any(excitation.wind_spectrum)) and not has_sea
    wind_threshold = 1e-3 * prediction.case.wind_speed
    return any(np.std(wind) > wind_threshold for wind in records.cut(records.wind_x))


def _segment(modes: Modes, records: Records) -> float:
    """Return the segment length [s] for Welch's method.

    It is chosen from the width of the narrowest resonance and the length of the shortest record.
    """
    # The segment is chosen at full scale. A resonance has the half-power bandwidth 2 ζ f.
    scale = records.time_scale
    hertz = scale * modes.frequency / (2 * np.pi)
    widths = 2 * np.maximum(modes.damping_ratio, MIN_DAMPING) * hertz
    low, high = WHOLE_BAND
    inside = (hertz > low) & (hertz < high)
    narrowest = float(widths[inside].min()) if inside.any() else None
    return scale * choose_segment(records.duration / scale, narrowest)


def _radiation_memory(modules: Modules) -> tuple[float, float] | None:
    """Length and step [s] of HydroDyn's radiation kernel, None without one."""
    hydrodyn = modules.hydrodyn
    if hydrodyn is None or hydrodyn.radiation_model != 1:  # RdtnMod 1 is the convolution
        return None
    try:
        length = hydrodyn.input.number("RdtnTMax", 0.0)
        if hydrodyn.input.is_default("RdtnDT"):
            step = read_input(modules.path, PRIMARY).number("DT")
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
    free_response: Sequence[np.ndarray],
    replay: Replay,
) -> SpectralValidation:
    """Compare the prediction with the whole records, and the replay with their stationary part.

    The prediction is the result of the load case. The replay is the response of the model to the
    recorded waves and wind. `stationary` is `records` with a later start, and `spectra` is its
    spectral estimate. `free_response` is the `ringing` of the records.
    """
    kind = WAVES if model.in_long_crested_waves else SPECTRA
    histories, correlations = _histories(stationary, replay)
    by_record = _statistics_by_record(stationary)
    datum = records.datum
    mean = np.concatenate(records.cut_channels).mean(axis=0)
    recorded = replace(pooled_statistics(by_record, records.names), mean=mean)
    errors = channel_errors(replay.statistics, recorded, datum)

    # These are fields of `ChannelComparison`, each with one value per channel.
    figures: dict[str, Any] = {
        "prediction": _prediction_errors(model.prediction, records),
        **sampling_figures(model.prediction, records),
        **_variants(spectra, replay),
        **ringing_figures(records, free_response),
        **_amplitude_errors(model, spectra, replay),
        "rao_bands": band_errors(model, stationary, spectra, replay, free_response),
        **_record_figures(model, stationary, spectra),
        "correlation_same_waves": correlations,
    }
    if linear := replay.responses.get("same_waves"):
        dels = rainflow_del(linear.series, records.step, wohler_exponents(records.names))
        figures["equivalent_error_same_waves"] = ratio(dels, recorded.equivalent_range) - 1
    if replay.random_fraction is not None:
        figures |= replay_figures(stationary, replay, figures)
        errors_by_record = [
            channel_errors(a, b, datum)
            for a, b in zip(replay.statistics_by_record, by_record, strict=True)
        ]
        # Regroup the errors from (records, channels) to (channels, records).
        figures["in_each_record"] = list(zip(*errors_by_record, strict=True))

    # A finite record lacks the slowest part of the wind's variance, which goes into its mean.
    resolved_share = seen_by_record(model.frequency, records.duration)
    return SpectralValidation(
        **_validation_fields(kind, model.prediction, reference, records, errors, figures),
        estimate=spectra,
        replay=replay,
        predicted_spectrum=model.through_window(model.predicted_spectrum),
        histories=histories,
        band=_band(model),
        wave_error=_input_error(model, records, records.waves, model.waves.sum(axis=0)),
        wind_error=_input_error(model, records, records.wind, model.hub_wind * resolved_share),
        rotor_wind_error=_input_error(
            model, records, replay.rotor_wind, model.wind * resolved_share
        ),
    )


def _band(model: TransferModel) -> tuple[float, float]:
    """Range of the amplitude errors [Hz]. RAOs exist only where the waves have energy."""
    return model.excited_band if model.in_long_crested_waves else model.band


def _compare_means(prediction: CaseSolution, reference: Reference, records: Records) -> Validation:
    """Compare records without waves and turbulence with the static equilibrium."""
    point = prediction.point
    period = slowest_period(point.modes, point.outputs.names)
    periods = records.duration / period if period else np.inf
    mean, width = np.mean([settled_mean(y, periods) for y in records.cut_channels], axis=0)
    std = np.concatenate(records.cut_channels).std(axis=0)
    # `datum` holds the values at rest that were added to zeroed records; otherwise it is zero.
    recorded = mean - records.datum
    static = point.outputs.select(records.names).mean - records.datum
    errors = list(map(_mean_errors, static, recorded, std, strict=True))
    figures = {
        "prediction": errors,
        "mean_error_rest": [channel.mean_error for channel in errors],
        "mean_interval": mean_error(recorded + width, recorded, std),
    }
    means = Validation(**_validation_fields(MEAN, prediction, reference, records, errors, figures))

    def unless_swinging(channel: ChannelComparison) -> ChannelComparison:
        """Keep a motion that varies strongly from passing by its mean alone."""
        strong = _STRONG_MOTION * design_range(channel.name, point.structure.hub_height)
        if group_of(channel.name) != MOTIONS or not 0 < strong < channel.std_reference:
            return channel
        checks = tuple(replace(check, negligible=False) for check in channel.checks)
        reason = "it varies strongly in the record, and only its mean is compared"
        return replace(channel, checks=tuple(replace(c, obstacle=reason) for c in checks))

    return replace(means, channels=tuple(map(unless_swinging, means.channels)))


def _mean_errors(model: float, mean: float, std: float, model_std: float = NAN) -> ChannelErrors:
    """Compare the mean of the `model` with a reference that has this `mean` and `std`.

    The error is infinite if the reference is zero throughout and the model is not.
    """
    return ChannelErrors(
        mean=float(model),
        mean_reference=float(mean),
        mean_error=float(mean_error(model, mean, std)) if mean or std or not model else np.inf,
        std=float(model_std),
        std_reference=float(std),
    )


def _validation_fields(
    kind: str,
    prediction: CaseSolution,
    reference: Reference,
    records: Records,
    errors: Sequence[ChannelErrors],
    figures: Mapping[str, Any],
) -> dict[str, Any]:
    """Check all channels against their tolerances, and return the fields of a `Validation`.

    `errors` has one entry for each varying channel. So has each value of `figures`, whose keys are
    fields of `ChannelComparison`. Channels at rest are compared by their means. `kind`, such as
    MEAN or SPECTRA, says what the records allow to be compared.
    """
    predicted = prediction.statistics
    # `fields` holds the arguments of the `ChannelComparison` of each channel, by channel name.
    fields = {
        name: asdict(errors[k]) | {key: _plain(values[k]) for key, values in figures.items()}
        for k, name in enumerate(records.names)
    }
    for constant in records.at_rest:
        fields[constant.name] = _fields_at_rest(constant, prediction, records, kind)

    # `small` has the negligible pairs of channel and quantity, such as ("PtfmSway", "std").
    # `small_differences` has the difference of the means that is negligible in each channel.
    small, small_differences = negligible_quantities(
        prediction, reference, {n: f["prediction"] for n, f in fields.items()}
    )

    # Find the channels that are constant in the reference but should move, unless their σ is
    # negligible (`small`) or has no tolerance.
    excluded = {(name, "std") for name in fields if reference.tolerance_of(name).std is None}
    inactive = () if kind == MEAN else check_constant(predicted, records, small | excluded)
    for finding in inactive:  # these channels move only in the model
        at_rest = fields[finding.subject]
        at_rest["prediction"] = replace(at_rest["prediction"], std_error=np.inf)

    def channel(name: str) -> ChannelComparison:
        return ChannelComparison(
            name=name,
            unit=predicted.units[predicted.index(name)],
            name_in_files=records.origins[name].name,
            tolerance=reference.tolerance_of(name),
            **fields[name],
        )

    kinds = {channel(name): kind if name in records.names else MEAN for name in fields}
    checked = with_checks(kinds, reference, small, small_differences)

    copied_from_records = (
        "files",
        "description",
        "origins",
        "duration",
        "step",
        "time_scale",
        "unmatched",
        "missing",
        "lacking",
    )
    return {key: getattr(records, key) for key in copied_from_records} | {
        "case": reference.case,
        "kind": kind,
        "reference": reference,
        "channels": tuple(checked[name] for name in records.names),
        "constant": tuple(checked[c.name] for c in records.at_rest),
        "findings": records.findings + inactive,
        "prediction_duration": prediction.settings.duration,
    }


def _fields_at_rest(
    recorded: Constant, prediction: CaseSolution, records: Records, kind: str
) -> dict[str, Any]:
    """Compare the mean of a channel at rest, and return the fields of its `ChannelComparison`.

    The means count from the zero of the records. In a comparison of the `kind` MEAN, the model's
    mean is that of the operating point, and it has no σ.
    """
    name, mean, std, datum = recorded
    if kind == MEAN:
        model_mean = prediction.point.outputs.select([name]).mean[0]
        errors = _mean_errors(model_mean - datum, mean - datum, std)
        return asdict(errors) | {"prediction": errors}

    predicted = prediction.statistics.select([name])
    errors = _mean_errors(predicted.mean[0] - datum, mean - datum, std, predicted.std[0])
    (width,), _ = rotor_widths(prediction, (name,), records.total_duration)
    if width:  # the controller holds a limit throughout these records, but would not in all
        scale = max(abs(errors.mean_reference), SMALL_MEAN * errors.std)
        errors = replace(errors, mean_error=(errors.mean - errors.mean_reference) / scale)
        width /= scale
    return asdict(errors) | {"prediction": errors, "mean_interval": float(width)}


def _statistics_by_record(records: Records) -> list[SampleStatistics]:
    """Statistics of each record."""
    return [sample_statistics(c, records.step, records.names) for c in records.cut_channels]


def _prediction_errors(prediction: CaseSolution, records: Records) -> list[ChannelErrors]:
    predicted = prediction.statistics.select(records.names)
    return channel_errors(
        predicted, pooled_statistics(_statistics_by_record(records), records.names), records.datum
    )


def _variants(spectra: Estimate, replay: Replay) -> dict[str, np.ndarray]:
    """Errors (c) of the standard deviations of variants of the model."""
    errors = {f"std_error_{name}": r.std / spectra.std - 1 for name, r in replay.responses.items()}
    if replay.other_starts:
        changes = [start.std - replay.responses["same_waves"].std for start in replay.other_starts]
        errors["start_interval"] = sample_width(changes) / spectra.std
    return errors


def _amplitude_errors(
    model: TransferModel, spectra: Estimate, replay: Replay
) -> dict[str, np.ndarray]:
    """Return the errors of the replay over all frequencies, by field of `ChannelComparison`.

    In one long-crested sea without turbulence, RAO magnitudes are compared, weighted by the wave
    amplitude. Otherwise, the square roots of the response spectra are compared.
    """
    frequency = spectra.frequency
    whole_band = _band(model)
    # Each variant of the model, such as that with quadratic drag, gets an error of its own. The
    # response "same_waves" is no variant, but the linear model itself.
    other_raos = {name: r.rao for name, r in replay.responses.items() if name != "same_waves"}
    # The amplitudes have the shape (frequencies, channels). `replayed` is estimated like `recorded`
    # and so is smoothed by the same spectral window. `unsmoothed` is the model without that window,
    # if it is known. `confidence` weights the logarithmic error.
    if replay.rao is not None:
        recorded = np.nan_to_num(spectra.energy_rao)
        replayed = np.nan_to_num(replay.rao.magnitude)
        unsmoothed = np.nan_to_num(replay.rao.unsmoothed)
        weight = np.sqrt(spectra.input_spectrum)[:, None]
        confidence = spectra.coherence
        other_raos["smoothed"] = replay.rao.smoothed
    else:
        recorded = np.sqrt(spectra.output_spectrum)
        replayed = np.sqrt(replay.spectrum)
        unsmoothed = np.zeros_like(recorded)  # a simulation is seen through the window alone
        weight = np.ones((1, 1))
        confidence = np.ones_like(recorded)

    def error(values: np.ndarray) -> np.ndarray:
        return amplitude_error(values * weight, recorded * weight, frequency, whole_band)

    return {
        "rao_error": error(replayed),
        "log_error": log_error(replayed, recorded, confidence, frequency, whole_band),
        **{f"rao_error_{name}": error(rao) for name, rao in other_raos.items()},
        **_peaks(model, frequency, recorded, replayed, unsmoothed),
    }


def _peaks(
    model: TransferModel,
    frequency: np.ndarray,
    recorded: np.ndarray,
    replayed: np.ndarray,
    unsmoothed: np.ndarray,
) -> dict[str, np.ndarray]:
    """Return the largest recorded resonance [Hz] of each channel, and the model's errors there.

    The amplitudes have the shape (frequencies, channels), and the keys of the result are fields of
    `ChannelComparison`. The leakage is the fraction of the model's `unsmoothed` peak that the
    window of the spectral estimate removes.
    """

    def peak_of(amplitude: np.ndarray, band: tuple[float, float]) -> tuple[float, float]:
        hertz, height = peak(amplitude[:, None], frequency, band)
        return hertz[0], height[0]

    rows = []
    for channel in range(recorded.shape[1]):
        band = _resonance(model, recorded[:, channel], frequency)
        recorded_hertz, recorded_height = peak_of(recorded[:, channel], band)
        model_hertz, model_height = peak_of(replayed[:, channel], band)
        _, unsmoothed_height = peak_of(unsmoothed[:, channel], band)
        with np.errstate(divide="ignore", invalid="ignore"):  # a channel at rest in the model
            frequency_error = model_hertz / recorded_hertz - 1
            height_error = model_height / recorded_height - 1
            leakage = 1 - model_height / unsmoothed_height
        rows.append((recorded_hertz, frequency_error, height_error, leakage))
    names = ("peak_frequency", "peak_frequency_error", "peak_error", "peak_leakage")
    return dict(zip(names, np.transpose(rows), strict=True))


def _resonance(
    model: TransferModel, amplitude: np.ndarray, frequency: np.ndarray
) -> tuple[float, float]:
    """Return a band [Hz] of ±25 % around the natural frequency with the largest recorded peak.

    `amplitude` is that of the reference at `frequency` [Hz]. Peaks are sought within ±15 %.
    """
    natural = model.point.modes.frequency / (2 * np.pi)
    low, high = _band(model)
    natural = natural[(natural > low) & (natural < high)]
    if not len(natural):
        return low, high
    heights = [
        amplitude[(frequency > 0.85 * n) & (frequency < 1.15 * n)].max(initial=0.0) for n in natural
    ]
    largest = natural[int(np.argmax(heights))]
    return max(0.75 * largest, low), min(1.25 * largest, high)


def _record_figures(
    model: TransferModel, records: Records, spectra: Estimate
) -> dict[str, np.ndarray]:
    """Return seed scatter, error of the mean, coherence and excess kurtosis of each channel.

    The keys are fields of `ChannelComparison`. The means are measured from `records.datum`, the
    values at rest that were added to zeroed records.
    """
    low, high = _band(model)
    in_band = spectra.frequency == spectra.frequency.clip(low, high)
    # For the kurtosis, each record is scaled to zero mean and unit σ before all are joined.
    deviations = [y - y.mean(axis=0) for y in records.cut_channels]
    model_mean = model.mean - records.datum
    recorded_mean = spectra.mean - records.datum
    return {
        "scatter": spectra.scatter,
        "mean_error_rest": mean_error(model_mean, recorded_mean, spectra.std),
        "coherence_mean": spectra.coherence[in_band].mean(axis=0),
        "excess_kurtosis": scipy.stats.kurtosis(
            np.concatenate([y / y.std(axis=0).clip(1e-300) for y in deviations])
        ),
    }


def _histories(records: Records, replay: Replay) -> tuple[ComparedHistories, np.ndarray]:
    """Return the first record beside its replay, and each channel's correlation in all records."""
    reference = records.cut_channels
    # The replay is the model's response to the recorded inputs, with quadratic drag if available.
    simulated = replay.responses.get("quadratic_drag", replay).series
    first = ComparedHistories(
        time=(records.start + np.arange(len(reference[0]))) * records.step,
        reference=reference[0] - reference[0].mean(axis=0),
        replayed=simulated[0] - simulated[0].mean(axis=0),
    )
    return first, np.mean(list(map(correlation, simulated, reference, strict=True)), axis=0)


def _input_error(
    model: TransferModel, records: Records, series: list[np.ndarray] | None, spectrum: np.ndarray
) -> float:
    """Return the relative error in σ of a wave or wind `spectrum` against its recorded `series`.

    The result is NaN if the series are missing or constant.
    """
    if series is None:
        return NAN
    parts = records.cut(series)
    recorded = np.sqrt(np.average([s.var() for s in parts], weights=list(map(len, parts))))
    return float(model.std(spectrum) / recorded - 1) if recorded > 0 else NAN


def _plain(value: Any) -> Any:
    """Return one figure, numbers of numpy as those of Python."""
    return value.item() if isinstance(value, np.generic) else value
