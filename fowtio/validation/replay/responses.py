"""Responses of the model to the recorded waves and wind of a reference."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

import numpy as np
from scipy.fft import next_fast_len

from fowtio.alerts import with_count
from fowtio.analysis.results import CaseSolution
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.errors import ModelError
from fowtio.parallel import in_threads
from fowtio.progress import log
from fowtio.validation.reference.records import Records
from fowtio.validation.reference.sample_statistics import (
    SampleStatistics,
    pooled_statistics,
    sample_statistics,
)
from fowtio.validation.replay.start import from_recorded_state, initial_state_text
from fowtio.validation.replay.transfer import MEMORY, TransferModel
from fowtio_model import fourier
from fowtio_model.hydro.convolution import convolved_radiation
from fowtio_model.loads.fatigue import stress_moments
from fowtio_model.loads.periodic import Harmonics
from fowtio_model.loads.statistics import moment_statistics, with_periodic
from fowtio_model.loads.synthesis import range_factor
from fowtio_model.timeseries.estimation import Estimate, estimate
from fowtio_model.timeseries.reconstruct import driven_by
from fowtio_model.timeseries.sampling import ratio

THRUST_TOP = 0.2  # Hz: below the passing of the blades
SHORT_REFERENCE = 7200.0  # s of records at full scale, below which a random wind is drawn twice
OTHER_STARTS = 8  # replays after other waves, which show the effect of the unknown initial state


class ReplayError(ModelError):
    """The model cannot be simulated in the inputs of the record with the index `record`."""

    def __init__(self, message: str, record: int) -> None:
        super().__init__(message)
        self.record = record


@dataclass(frozen=True, eq=False, kw_only=True)
class RecordsResponse:
    """Response of the model to the wave records themselves.

    Attributes
    ----------
    std : (c,) array
        Standard deviations.
    rao, coherent_rao : (n, c) arrays
        RAO magnitudes and complex RAOs, estimated as those of the reference.
    series : sequence of (t, c) arrays
        Time series of the channels in each record; empty for the other starts of a replay.
    """

    std: np.ndarray
    rao: np.ndarray
    coherent_rao: np.ndarray
    series: Sequence[np.ndarray] = ()

    @property
    def raos(self) -> tuple[np.ndarray, np.ndarray]:
        """The magnitudes and the complex RAOs."""
        return self.rao, self.coherent_rao


@dataclass(frozen=True, eq=False, kw_only=True)
class ModelRaos:
    """RAOs (n, c) of the model.

    Attributes
    ----------
    magnitude : (n, c) array
        Estimated like that of the reference, from the response to the recorded waves. Both then
        have the same leakage and the same scatter due to these waves.
    smoothed, unsmoothed : (n, c) array
        The expected value of that estimate in any waves, and the magnitude without the window.
    hertz, own : (k,) and (k, c) array
        Finer frequencies [Hz], and the magnitudes that `fowtio run` gives there.
    """

    magnitude: np.ndarray
    smoothed: np.ndarray
    unsmoothed: np.ndarray
    hertz: np.ndarray
    own: np.ndarray
    coherence: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class Replay:
    """The model on the frequencies (n) and for the channels (c) of a reference.

    Attributes
    ----------
    statistics : SampleStatistics
        Over the same part of the records as those of the reference.
    from_reference : tuple of str
        Everything that the replay takes from the reference.
    statistics_by_record : tuple of SampleStatistics
        In the inputs of each record; only of a simulation.
    random_fraction : (c,) array, or None
        Fraction of the variance of a simulation that follows neither waves nor wind of the records.
    spectrum, wave_spectrum : (n, c) arrays
        Response spectra per Hz in the inputs of the records, and the part that waves cause.
    coherent_rao : (n, c) complex array
        The response that follows the waves, estimated like that of the reference.
    rao : ModelRaos or None
        Only in one long-crested sea without turbulence.
    series : list of (t, c) arrays
        Time series of the model for the waves and the wind of each record.
    responses : dict of str to RecordsResponse
        "same_waves" of the linear model, "quadratic_drag", and "memory" with HydroDyn's radiation
        memory too.
    other_starts : tuple of RecordsResponse
        "same_waves" again, each with other waves before the records; only with `rao`.
    rotor_wind : list of (t,) arrays, or None
        Rotor-effective wind speed in each record [m/s].
    rotor_wind_source : str
        Channels that it was found from.
    cross_wind_share : (c,) array or 0
        If only the rotor-effective wind is known, the share of the variance due to the other wind.
    needs_wind_field : bool
        Whether the wind field of the records would make the replay follow them more closely.
    """

    statistics: SampleStatistics
    from_reference: tuple[str, ...]
    statistics_by_record: tuple[SampleStatistics, ...] = ()
    random_fraction: np.ndarray | None = None
    spectrum: np.ndarray
    wave_spectrum: np.ndarray
    coherent_rao: np.ndarray
    rao: ModelRaos | None = None
    series: list[np.ndarray]
    responses: dict[str, RecordsResponse] = field(default_factory=dict)
    other_starts: tuple[RecordsResponse, ...] = ()
    rotor_wind: list[np.ndarray] | None = None
    rotor_wind_source: str = ""
    cross_wind_share: np.ndarray | float = 0.0
    needs_wind_field: bool = False


def replay_waves(model: TransferModel, records: Records, reference: Estimate) -> Replay:
    """Return the model's linear response to the recorded waves of a long-crested sea without wind.

    `reference` holds the spectra that were estimated from the records. The model's `incoherent`
    spectra are not linear in the waves: they stem from quadratic drag, slow drift and the rotor.
    """
    # The RAOs are (frequencies, channels). "Smoothed" ones have passed through the same window as
    # the spectral estimate of the records.
    smoothed, unsmoothed, incoherent_rao = _rao(model)
    # The transfer functions turn each wave record into time series (samples, channels).
    to_wave = model.to_wave[model.main_heading]
    series = [_driven(w, to_wave, model, records) for w in records.waves]

    def response(linear: Sequence[np.ndarray]) -> RecordsResponse:
        """Return σ and RAOs of linear time series, with the model's incoherent part added."""
        spectra = estimate(records.cut_waves, linear, records.step, model.segment)
        return RecordsResponse(
            std=np.hypot(spectra.std, model.std(model.incoherent)),
            rao=np.hypot(spectra.energy_rao, incoherent_rao),
            coherent_rao=spectra.coherent_rao,
        )

    same_waves = replace(response(series), series=series)
    # Repeating the replay after random earlier waves shows the effect of the unknown initial state.
    random = np.random.default_rng(0)
    other_starts = [_after_random_waves(model, records, random) for _ in range(OTHER_STARTS)]

    linear_spectrum = estimate(records.cut_waves, series, records.step, model.segment)
    spectrum = linear_spectrum.output_spectrum
    spectrum = spectrum + np.nan_to_num(model.through_window(model.incoherent))
    # If the records have a thrust, the model's means are shifted to agree with its mean.
    wind_change = _mean_wind_change(model, records)
    mean = model.mean_with(model.point.system.wind_force * wind_change, wind_change)
    return Replay(
        statistics=_with_nonlinear_parts(model, records, reference, series, mean, same_waves.std),
        from_reference=(
            "the wave elevation",
            *(["the mean thrust and mean platform pitch"] if wind_change else []),
        ),
        rao=ModelRaos(
            magnitude=same_waves.rao,
            smoothed=smoothed,
            unsmoothed=unsmoothed,
            hertz=model.frequency,
            own=np.abs(to_wave),
            coherence=model.coherence,
        ),
        spectrum=spectrum,
        wave_spectrum=spectrum,
        coherent_rao=same_waves.coherent_rao,
        series=series,
        responses={"same_waves": same_waves},
        other_starts=tuple(map(response, other_starts)),
    )


def replay_simulated(
    model: TransferModel,
    records: Records,
    reference: Estimate,
    mean_from: int,
    winds: Sequence[Mapping[str, Any]],
    source: str,
) -> Replay:
    """Simulate the model in the waves and the wind of each record.

    Parameters
    ----------
    mean_from : int
        First sample of the means. They include the transient, which oscillates about them, because
        the random part of the wind has a mean of zero only over the whole record.
    winds : sequence of mapping
        For each record, the attributes of `Realisation` that describe its wind.
    source : str
        What the wind was taken from; empty if it is unknown.
    """
    azimuths = records.rotor.get("Azimuth", [None] * len(winds))
    realisations = [
        _realisation(model.prediction, records, k, azimuth=azimuths[k], **wind)
        for k, wind in enumerate(winds)
    ]
    # By chance, a random wind input is correlated with the given wind. This changes σ by several
    # per cent in an hour, and falls with the square root of the duration. In a short reference, a
    # second draw with the opposite sign cancels it (Hammersley and Morton 1956, "A new Monte Carlo
    # technique: antithetic variates").
    is_partly_random = "rotor_wind" in winds[0] and model.point.wind is not None
    is_paired = is_partly_random and records.total_duration < SHORT_REFERENCE * model.time_scale
    opposite = [replace(given, antithetic=True) for given in realisations if is_paired]
    simulated = _simulated(model.prediction, realisations + opposite)
    series = [_compared(one, records) for one in simulated]
    count = len(realisations)
    by_record = tuple(_of_draws(series[k::count], records) for k in range(count))
    means = [
        np.concatenate([one[name][mean_from:] for one in simulated]).mean() for name in model.names
    ]
    statistics = replace(pooled_statistics(by_record, model.names), mean=np.array(means))
    waves = [records.cut_waves[given.seed] for given in realisations + opposite]
    spectra = estimate(waves, series, records.step, model.segment)

    # These are the response spectra due to waves and to wind. `model.of_cross_wind` is the part of
    # the latter that is due to wind inputs other than the rotor-effective speed.
    of_waves, of_wind = model.response_spectra(_recorded_waves(model, reference))
    # The simulation draws at random what the records do not determine: the wind inputs that were
    # not recorded, unless there is a wind field, and the waves if they have several headings.
    lacks_field = "field" not in winds[0]
    has_several_headings = len(model.waves) > 1
    # As factors, these two flags keep a spectrum or make it zero.
    random_wind = (model.of_cross_wind if source else of_wind) * lacks_field
    random_variance = model.std(random_wind + of_waves * has_several_headings) ** 2
    return Replay(
        statistics=statistics,
        from_reference=(
            "the wave elevation",
            *([f"the wind, from {source}"] if source else []),
            *(["the azimuth of the rotor"] if "Azimuth" in records.rotor else []),
            *dict.fromkeys(initial_state_text(given) for given in realisations if given.lead_in),
        ),
        statistics_by_record=by_record,
        random_fraction=np.minimum(ratio(random_variance, statistics.std**2), 1.0),
        spectrum=spectra.output_spectrum,
        wave_spectrum=model.through_window(of_waves),
        coherent_rao=spectra.coherent_rao,
        series=series[:count],
        rotor_wind=[one["RotorWind"] for one in simulated[:count]] if source else None,
        rotor_wind_source=source,
        cross_wind_share=ratio(model.std(random_wind), statistics.std) ** 2 if source else 0.0,
        needs_wind_field=lacks_field and model.point.system.linear_turbine.turbulence is not None,
    )


def _realisation(result: CaseSolution, records: Records, k: int, **wind: Any) -> Realisation:
    """Return what the replay takes from record k; `wind` holds attributes of `Realisation`."""
    waves = records.waves[k]
    given = Realisation(count=len(waves), step=records.step, seed=k, elevation=waves, **wind)
    return from_recorded_state(result, given, records, k)


def _simulated(
    result: CaseSolution, realisations: Sequence[Realisation]
) -> list[dict[str, np.ndarray]]:
    """Simulate all channels in the `_realisation` of each record."""

    def simulate(given: Realisation) -> dict[str, np.ndarray]:
        try:
            return simulate_channels(result, given)
        except ModelError as error:
            raise ReplayError(f"the simulation of the model fails: {error}", given.seed) from error

    record_count = len({given.seed for given in realisations})
    log.info(f"simulating {with_count(record_count, 'record')}")
    return in_threads(simulate, realisations)


def _of_draws(draws: Sequence[np.ndarray], records: Records) -> SampleStatistics:
    """Return the statistics of one record from its replays (t, c) with different random inputs."""
    each = [sample_statistics(draw, records.step, records.names) for draw in draws]
    return replace(pooled_statistics(each, records.names), duration=each[0].duration)


def _compared(series: Mapping[str, np.ndarray], records: Records) -> np.ndarray:
    """Return the channels (t, c) of the records among simulated ones, after the transient."""
    return np.column_stack([series[name][records.start :] for name in records.names])


def _with_nonlinear_parts(
    model: TransferModel,
    records: Records,
    reference: Estimate,
    series: Sequence[np.ndarray],
    mean: np.ndarray,
    std: np.ndarray,
) -> SampleStatistics:
    """Return the statistics of the linear time series (samples, channels) of some records.

    The series lack the incoherent response and the nonlinearity of the tensions. The `std` includes
    these parts, and the DELs grow by the factor that these parts give to the DELs of the spectra.
    """
    by_record = [sample_statistics(one, records.step, model.names) for one in series]
    counted = pooled_statistics(by_record, model.names)
    waves = np.interp(model.frequency, reference.frequency, reference.input_spectrum)
    linear = np.abs(model.to_wave[model.main_heading]) ** 2 * waves[:, None]
    nonlinearity = model.prediction.statistics.select(model.names).nonlinearity
    of_linear = _spectral_del(model, linear, np.ones_like(nonlinearity), None)
    random = np.maximum(linear + model.incoherent - model.lines, 0.0)
    of_whole = _spectral_del(model, random, nonlinearity, model.periodic)

    gain = ratio(std, counted.std)
    return replace(
        counted,
        mean=mean,
        std=std,
        equivalent_range=np.where(of_linear > 0, ratio(counted.equivalent_range, of_linear), 1.0)
        * of_whole,
        maximum=mean + gain * (counted.maximum - counted.mean),
        minimum=mean + gain * (counted.minimum - counted.mean),
    )


def _spectral_del(
    model: TransferModel, spectrum: np.ndarray, nonlinearity: np.ndarray, periodic: Harmonics | None
) -> np.ndarray:
    """Return the DELs of random spectra (frequencies, channels) per Hz with rotor harmonics."""
    per_omega = spectrum.T / (2 * np.pi)
    omega = 2 * np.pi * model.frequency
    predicted = model.prediction.statistics.select(model.names)
    statistics = moment_statistics(
        model.names,
        predicted.units,
        predicted.mean,
        stress_moments(per_omega, omega),
        model.prediction.settings.duration,
        nonlinearity=nonlinearity,
    )
    statistics = with_periodic(statistics, periodic)
    # Correct Dirlik's DEL to that of a time series synthesised from spectrum and harmonics.
    factor = range_factor(per_omega, omega, statistics.exponent, periodic, nonlinearity)
    return statistics.equivalent_range * factor


def wind_of_thrust(model: TransferModel, records: Records) -> tuple[list[dict[str, Any]], str]:
    """Infer the rotor-effective wind of each record from its thrust, at constant speed and pitch.

    With the model's thrust per wind speed k and the velocity v of the hub, the thrust is
    F = F0 + k (u - v), so that u = (F - F0) / k + v.

    The wind stays unknown when the records have no thrust or no surge, and for a parked turbine:
    the wind drives it by the drag of its tower too, which the thrust does not hold.

    As in `recorded_winds`, the results are the wind attributes of a `Realisation` for each record,
    and a description of their source.
    """
    turbine = model.point.turbine
    # k is the wind force per m/s, projected on a unit surge in the turbine's own frame.
    thrust_per_speed = float(
        turbine.wind_force @ turbine.frame.inverse.motion(turbine.dofs, ["surge"])[:, 0]
    )
    is_held_rotor = (
        thrust_per_speed > 0 and model.point.operation.parked is None and not model.point.controlled
    )
    if not is_held_rotor or records.thrust is None or "PtfmSurge" not in records.names:
        return [{}] * len(records.waves), ""

    mean_wind = model.point.wind_speed + _mean_wind_change(model, records)
    cut_off = THRUST_TOP / model.time_scale
    # `arms` is the displacement of the hub per unit of each recorded channel.
    arms = model.point.hub_displacement(model.prediction.model.structure, records.names)
    winds = []
    for thrust, channels in zip(records.thrust, records.channels, strict=True):
        hub_displacement = channels @ arms
        # (F - F0) / k is this series without its mean, which is replaced below.
        effective = thrust * np.cos(model.prediction.model.structure.rotor.tilt) / thrust_per_speed
        count = len(effective) - 1  # the last sample of a periodic record repeats the first
        hertz = np.fft.rfftfreq(count, records.step)
        wind = fourier.amplitudes(effective[:count])
        wind = wind + 2j * np.pi * hertz * fourier.amplitudes(hub_displacement[:count])
        wind[0] = 2 * mean_wind  # the amplitude at zero frequency is twice the mean
        series = fourier.series(wind * (hertz <= cut_off), count)
        winds.append({"rotor_wind": np.append(series, series[0]), "known_below": cut_off})
    return winds, "thrust and hub motion"


def respond_with_quadratic_drag(
    model: TransferModel, records: Records, *, radiation_memory: tuple[float, float] | None
) -> dict[str, RecordsResponse]:
    """Simulate every wave record with quadratic drag and the other nonlinear forces.

    Parameters
    ----------
    model : TransferModel
        Model of one long-crested sea.
    radiation_memory : tuple of float, or None
        Length and step [s] of HydroDyn's radiation kernel.

    Returns
    -------
    dict of str to RecordsResponse
        "quadratic_drag", and "memory" with the radiation forces of that kernel as well.

    Raises
    ------
    ModelError
        The iteration does not converge on a record.
    """
    result = model.prediction
    system = model.point.system
    variants = {"quadratic_drag": result}
    if radiation_memory is not None:
        system = replace(system, hydro=convolved_radiation(system.hydro, *radiation_memory))
        variants["memory"] = replace(result, point=replace(model.point, system=system))
    realisations = [_realisation(result, records, k) for k in range(len(records.waves))]
    responses = {}
    for name, variant in variants.items():
        series = [_compared(channels, records) for channels in _simulated(variant, realisations)]
        spectra = estimate(records.cut_waves, series, records.step, model.segment)
        responses[name] = RecordsResponse(
            std=spectra.std,
            rao=spectra.energy_rao,
            coherent_rao=spectra.coherent_rao,
            series=series,
        )
    return responses


def _rao(model: TransferModel) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Return the RAO magnitudes √(S_response / S_waves) of the model for the main heading.

    The response includes the part that is incoherent with the waves, where these have energy.

    Returns
    -------
    smoothed, unsmoothed : (frequencies, channels) arrays
        With and without the window of the spectral estimate of the records.
    incoherent : (frequencies, channels) array
        The incoherent part alone, with that window.
    """
    waves = model.waves[model.main_heading][:, None]
    linear_rao = np.abs(model.to_wave[model.main_heading])
    response = linear_rao**2 * waves + model.incoherent_in_waves
    with np.errstate(divide="ignore", invalid="ignore"):
        unsmoothed = np.where(waves > 0, np.sqrt(response / waves), linear_rao)
        smoothed_waves = model.through_window(waves)
        smoothed = np.sqrt(model.through_window(response) / smoothed_waves)
        incoherent = np.sqrt(model.through_window(model.incoherent_in_waves) / smoothed_waves)
    return smoothed, model.at_estimate(unsmoothed), incoherent


def _driven(
    record: np.ndarray, transfer: np.ndarray, model: TransferModel, records: Records
) -> np.ndarray:
    """Channels (t, c) for a whole periodic record, after the transient."""
    series = driven_by(record[:-1], records.step, transfer, model.frequency)
    return np.concatenate([series, series[:1]])[records.start :]


def _after_random_waves(
    model: TransferModel, records: Records, random: np.random.Generator
) -> list[np.ndarray]:
    """Return the linear response (samples, channels) to each wave record, with a random past.

    The waves before a record are unknown. Here a random sea precedes it, of at least MEMORY seconds
    at full scale, which shows how much the initial state affects the response.
    """
    step = records.step
    heading = model.main_heading
    # This filter turns white noise of unit variance, whose spectrum is 2 Δt, into the sea state.
    colour = np.sqrt(model.waves[heading] / (2 * step))[:, None]
    series = []
    for waves in records.waves:
        count = next_fast_len(len(waves) + round(MEMORY * model.time_scale / step), real=True)
        elevation = driven_by(random.normal(size=count), step, colour, model.frequency)[:, 0]
        elevation[: len(waves)] = waves  # the series is periodic, so its end precedes the record
        response = driven_by(elevation, step, model.to_wave[heading], model.frequency)
        series.append(response[records.start : len(waves)])
    return series


def _recorded_waves(model: TransferModel, reference: Estimate) -> np.ndarray:
    """Wave spectra (m, k) of the records, shared between the headings as in the load case."""
    total = model.waves.sum(axis=0)
    recorded = np.interp(model.frequency, reference.frequency, reference.input_spectrum)
    with np.errstate(divide="ignore", invalid="ignore"):
        return np.where(total > 0, model.waves / total * recorded, 0.0)


def _mean_wind_change(model: TransferModel, records: Records) -> float:
    """Return the change of the mean wind speed [m/s] that gives the model the recorded mean thrust.

    It follows from the balance of the mean surge forces, and is zero where that does not apply.
    """
    point = model.point
    surge = 0
    thrust_per_speed = float(point.system.wind_force[surge])
    if records.thrust is None or thrust_per_speed <= 0 or point.mean.mooring is None:
        return 0.0
    # The wind load of a parked turbine includes the drag of its tower, which is no thrust.
    if point.operation.parked is not None or "PtfmPitch" not in records.names:
        return 0.0
    # The balance below holds only if the moorings resist nothing but a wind along x.
    current = model.prediction.case.current or model.prediction.model.current
    if point.operation.wind_heading or (current is not None and not current.still):
        return 0.0

    column = records.names.index("PtfmPitch")
    pitch = np.mean([c[:, column].mean() for c in records.cut_channels])
    thrust = np.mean([t.mean() for t in records.cut(records.thrust)])
    # The thrust acts along the shaft; shaft tilt and platform pitch give its horizontal part.
    thrust *= np.cos(model.prediction.model.structure.rotor.tilt - pitch)
    # The mooring force is minus the model's mean load, so the sum is the load that the model lacks.
    wind_load = thrust + point.turbine.tower_drag
    return float((wind_load + point.mean.mooring.force[surge]) / thrust_per_speed)
