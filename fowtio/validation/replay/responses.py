"""Responses of the model to the recorded waves and wind of a reference."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

import numpy as np
from scipy.fft import next_fast_len

from fowtio.analysis.results import LoadCaseResult
from fowtio.analysis.simulation import Realisation, simulate_channels
from fowtio.progress import log
from fowtio.validation.reference.counting import SampleStatistics, counted, of_all
from fowtio.validation.reference.records import Records
from fowtio.validation.replay.drift import whole, with_drift_of_records
from fowtio.validation.replay.transfer import MEMORY, TransferModel
from model import fourier
from model.hydro.convolution import convolved_radiation
from model.loads.fatigue import stress_moments
from model.loads.statistics import Statistics, moment_statistics, with_periodic, with_range_factor
from model.loads.synthesis import range_factor
from model.timeseries.errors import seen_by_record
from model.timeseries.estimation import Estimate, estimate
from model.timeseries.reconstruct import driven_by
from model.timeseries.sampling import ratio

THRUST_TOP = 0.2  # Hz: below the passing of the blades
OTHER_STARTS = 8  # replays after other waves, which show the effect of the unknown initial state
_THRUST_WIND = "the low-frequency rotor-effective wind speed, computed from thrust and hub motion"


@dataclass(frozen=True, eq=False, kw_only=True)
class RecordsResponse:
    """Response of the model to the wave records themselves.

    Attributes
    ----------
    std : (c,) array
        Standard deviations.
    rao : (n, c) array, or None
        RAO magnitudes, estimated as those of the reference.
    """

    std: np.ndarray
    rao: np.ndarray | None = None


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
    phase : (n, c) array
        [rad]
    """

    magnitude: np.ndarray
    smoothed: np.ndarray
    unsmoothed: np.ndarray
    phase: np.ndarray
    coherence: np.ndarray


@dataclass(frozen=True, eq=False, kw_only=True)
class Replay:
    """The model on the frequencies (n) and for the channels (c) of a reference.

    Attributes
    ----------
    statistics : Statistics or SampleStatistics
        From spectra, or from simulated time series.
    from_reference : tuple of str
        Everything that the replay takes from the reference.
    each : tuple of SampleStatistics
        In the inputs of each record; only of a simulation.
    random_fraction : (c,) array, or None
        Fraction of the variance of a simulation that follows neither waves nor wind of the records.
    std_hub_wind : (c,) array, or None
        Standard deviations in the wind of the load case, scaled to the spectrum of the records at
        the hub.
    spectrum, wave_spectrum : (n, c) arrays
        Response spectra per Hz in the inputs of the records, and the part that waves cause.
    spectrum_unsmoothed : (n, c) array, or None
        The first as it is, without the window of the estimate.
    fine_spectrum : (k, c) array, or None
        Response spectra per Hz on the frequencies of the `TransferModel`; None in operation.
    rao : ModelRaos or None
        Only in one long-crested sea without turbulence.
    series : list of (t, c) arrays, or None
        Time series of the model for the waves (and the rotor wind) of each record.
    responses : dict of str to RecordsResponse
        "same_waves" of the linear model, "quadratic_drag", and "memory" with HydroDyn's radiation
        memory too.
    other_starts : tuple of RecordsResponse
        "same_waves" again, each with other waves before the records; only with `rao`.
    rotor_wind : list of (t,) arrays, or None
        Rotor-effective wind speed in each record [m/s].
    rotor_wind_source : str
        Channels that it was found from.
    """

    statistics: Statistics | SampleStatistics
    from_reference: tuple[str, ...]
    each: tuple[SampleStatistics, ...] = ()
    random_fraction: np.ndarray | None = None
    std_hub_wind: np.ndarray | None = None
    spectrum: np.ndarray
    wave_spectrum: np.ndarray
    spectrum_unsmoothed: np.ndarray | None = None
    fine_spectrum: np.ndarray | None = None
    rao: ModelRaos | None = None
    series: list[np.ndarray] | None
    responses: dict[str, RecordsResponse] = field(default_factory=dict)
    other_starts: tuple[RecordsResponse, ...] = ()
    rotor_wind: list[np.ndarray] | None = None
    rotor_wind_source: str = ""


def replay_waves(model: TransferModel, records: Records, reference: Estimate) -> Replay:
    """Replay the records of one long-crested sea without wind."""
    model, drift = with_drift_of_records(model, records)
    smoothed, unsmoothed = _rao(model)
    frequency = reference.frequency
    # the waves before the cut still act after it
    waves = estimate(
        records.waves, [w[:, None] for w in records.waves], records.step, model.segment
    ).input_spectrum[:, None]
    usable = (frequency >= model.band[0] / 3) & np.isfinite(smoothed).all(axis=1)
    spectrum = np.where(usable[:, None], np.nan_to_num(smoothed) ** 2 * waves, 0.0)
    outside_waves = (model.incoherent - model.incoherent_in_waves).sum(axis=0) * model.spacing
    to_wave = model.to_wave[model.main_heading]
    series = [_driven(w, to_wave, model, records) for w in records.waves]
    incoherent_rao = _incoherent_rao(model)

    def response(linear: Sequence[np.ndarray]) -> RecordsResponse:
        spectra = estimate(records.cut(records.waves), linear, records.step, model.segment)
        return RecordsResponse(
            std=np.hypot(spectra.std, model.std(model.incoherent)),
            rao=np.hypot(spectra.energy_rao, incoherent_rao),
        )

    same_waves = response(series)
    assert same_waves.rao is not None
    random = np.random.default_rng(0)
    other_starts = [_after_random_waves(model, records, random) for _ in range(OTHER_STARTS)]
    fine = (
        np.abs(to_wave) ** 2 * np.interp(model.frequency, frequency, waves[:, 0])[:, None]
        + model.incoherent
    )
    std = np.sqrt(spectrum.sum(axis=0) * frequency[1] + outside_waves)
    mean = _mean_with_recorded_thrust(model, records)
    return Replay(
        statistics=_statistics(model, fine, mean, std, records.duration),
        from_reference=("the wave spectrum", *_drift_source(drift), *_mean_source(model, records)),
        rao=ModelRaos(
            magnitude=same_waves.rao,
            smoothed=smoothed,
            unsmoothed=unsmoothed,
            phase=np.angle(model.at_estimate(to_wave)),
            coherence=model.coherence,
        ),
        spectrum=spectrum,
        spectrum_unsmoothed=np.nan_to_num(unsmoothed) ** 2 * waves,
        wave_spectrum=spectrum,
        fine_spectrum=fine,
        series=[a + b for a, b in zip(series, drift, strict=True)],
        responses={"same_waves": same_waves},
        other_starts=tuple(map(response, other_starts)),
    )


def replay_spectra(model: TransferModel, records: Records, reference: Estimate) -> Replay:
    """Replay the records of any sea and wind with the rotor speed and pitch held, or parked."""
    model, drift = with_drift_of_records(model, records)
    rotor_wind = effective_wind(model, records)
    waves, wind = _recorded_waves(model, reference), _recorded_wind(model, records, rotor_wind)
    ratio = _hub_wind_ratio(model, records)
    of_waves, of_wind = model.response_spectra(waves, wind)
    spectrum = of_waves + of_wind
    seen = seen_by_record(model.frequency, records.duration)[:, None]

    def std(spectra: np.ndarray) -> np.ndarray:
        return model.std(spectra * seen)

    std_hub_wind = None
    if ratio is not None:
        expected = model.response_spectra(waves, model.wind)[1]
        std_hub_wind = std(of_waves + expected * ratio[:, None])
    series, responses = None, {}
    if rotor_wind is not None and len(model.waves) == 1:
        series = [
            _driven(w, model.to_wave[0], model, records) + _driven(u, model.to_wind, model, records)
            for w, u in zip(records.waves, rotor_wind, strict=True)
        ]
        variance = np.mean([s.var(axis=0) for s in series], axis=0)
        total = np.sqrt(variance + model.std(model.incoherent + model.of_cross_wind) ** 2)
        responses["same_waves"] = RecordsResponse(std=total)
        series = [a + b for a, b in zip(series, drift, strict=True)]
    mean, deviation = _mean_with_recorded_thrust(model, records), std(spectrum)
    return Replay(
        statistics=_statistics(model, spectrum, mean, deviation, records.duration),
        from_reference=(
            "the wave spectrum",
            *_drift_source(drift),
            *([_THRUST_WIND] if rotor_wind is not None else []),
            *_mean_source(model, records),
        ),
        spectrum=model.through_window(spectrum),
        spectrum_unsmoothed=model.at_estimate(spectrum),
        wave_spectrum=model.through_window(of_waves),
        fine_spectrum=spectrum,
        std_hub_wind=std_hub_wind,
        series=series,
        responses=responses,
        rotor_wind=rotor_wind,
        rotor_wind_source="" if rotor_wind is None else "thrust",
    )


def replay_in_wind(
    model: TransferModel,
    records: Records,
    reference: Estimate,
    winds: Sequence[Mapping[str, Any]],
    source: str,
) -> Replay:
    """Simulate the model in the waves and the wind of each record.

    Parameters
    ----------
    winds : sequence of mapping
        For each record, the attributes of `Realisation` that describe its wind.
    source : str
        What the wind was taken from.
    """
    azimuths = records.rotor.get("Azimuth", [None] * len(winds))
    simulated = [
        _simulated(model.prediction, records, k, azimuth=azimuths[k], **wind)
        for k, wind in enumerate(winds)
    ]
    series = [_compared(one, records) for one in simulated]
    each = tuple(counted(one, records.step, model.names) for one in series)
    statistics = of_all(each, model.names)
    # Without a field, the wind inputs other than the rotor-effective one have random phases.
    random = model.std(model.of_cross_wind) ** 2 * ("field" not in winds[0])
    spectra = estimate(records.cut(records.waves), series, records.step, model.segment)
    of_waves, _ = model.response_spectra(_recorded_waves(model, reference), model.wind)
    return Replay(
        statistics=statistics,
        from_reference=(
            "the wave elevation",
            f"the wind, from {source}",
            *(["the azimuth of the rotor"] if "Azimuth" in records.rotor else []),
        ),
        each=each,
        random_fraction=np.minimum(ratio(random, statistics.std**2), 1.0),
        spectrum=spectra.output_spectrum,
        wave_spectrum=model.through_window(of_waves),
        series=series,
        rotor_wind=[one["RotorWind"] for one in simulated],
        rotor_wind_source=source,
    )


def _simulated(
    result: LoadCaseResult, records: Records, k: int, **wind: Any
) -> dict[str, np.ndarray]:
    """Return the `simulate_channels` in the waves of a record."""
    log.info(f"simulating record {k + 1} of {len(records.waves)}")
    waves = records.waves[k]
    given = Realisation(count=len(waves), step=records.step, seed=k, elevation=waves, **wind)
    return simulate_channels(result, given)


def _compared(series: Mapping[str, np.ndarray], records: Records) -> np.ndarray:
    """Return the channels (t, c) of the records among simulated ones, after the transient."""
    return np.column_stack([series[name][records.start :] for name in records.names])


def _statistics(
    model: TransferModel, spectrum: np.ndarray, mean: np.ndarray, std: np.ndarray, duration: float
) -> Statistics:
    """Return the statistics of replayed spectra (k, c) per Hz in a record of a duration [s].

    The non-Gaussian parameters are those of the prediction. `std` is the part that a record
    resolves.
    """
    predicted = model.prediction.statistics.select(model.names)
    random = np.maximum(spectrum - model.lines, 0.0).T / (2 * np.pi)
    omega = 2 * np.pi * model.frequency
    shape = predicted.skewness, predicted.kurtosis
    found = moment_statistics(
        model.names,
        predicted.units,
        mean,
        stress_moments(random, omega),
        duration,
        nonlinearity=predicted.nonlinearity,
        shape=shape,
    )
    found = with_periodic(found, model.periodic)
    factor = range_factor(random, omega, found.exponent, model.periodic, found.nonlinearity)
    found = with_range_factor(found, factor)
    return replace(found, moments=np.column_stack([std**2, found.moments[:, 1:]]))


def _drift_source(drift: Sequence[np.ndarray]) -> list[str]:
    return ["the wave groups, for the variance of slow drift"] if np.any(drift[0]) else []


def _mean_source(model: TransferModel, records: Records) -> list[str]:
    return ["the mean thrust and mean platform pitch"] if _mean_wind_change(model, records) else []


def effective_wind(model: TransferModel, records: Records) -> list[np.ndarray] | None:
    """Rotor-effective wind speed at constant rotor speed and pitch, from thrust and motion.

    With the model's thrust per wind speed k and the velocity v of the hub, the thrust is
    F = F0 + k (u - v), so that u = (F - F0) / k + v. Frequencies above 0.2 Hz are left out.

    Returns
    -------
    list of (t,) arrays, or None
        [m/s]; None when the records have no thrust or no surge, and for a parked turbine: the wind
        drives it by the drag of its tower too, which the thrust does not hold.
    """
    turbine = model.point.turbine
    per_speed = float(
        turbine.wind_force @ turbine.frame.inverse.motion(turbine.dofs, ["surge"])[:, 0]
    )
    if model.point.operation.parked is not None or per_speed <= 0:
        return None
    if records.thrust is None or "PtfmSurge" not in records.names:
        return None
    arms = model.point.hub_displacement(model.prediction.model.structure, records.names)
    out = []
    for thrust, channels in zip(records.thrust, records.channels, strict=True):
        hub = channels @ arms
        effective = thrust * np.cos(model.prediction.model.structure.rotor.tilt) / per_speed
        count = len(effective) - 1
        hertz = np.fft.rfftfreq(count, records.step)
        wind = fourier.amplitudes(effective[:count]) + 2j * np.pi * hertz * fourier.amplitudes(
            hub[:count]
        )
        wind[(hertz == 0) | (hertz > THRUST_TOP / model.time_scale)] = 0.0
        series = fourier.series(wind, count)
        out.append(np.append(series, series[0]))
    return out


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
    result, system = model.prediction, model.point.system
    variants = {"quadratic_drag": result}
    if radiation_memory is not None:
        system = replace(system, hydro=convolved_radiation(system.hydro, *radiation_memory))
        variants["memory"] = replace(result, point=replace(model.point, system=system))
    responses = {}
    for name, variant in variants.items():
        series = [
            _compared(_simulated(variant, records, k), records) for k in range(len(records.waves))
        ]
        spectra = estimate(records.cut(records.waves), series, records.step, model.segment)
        responses[name] = RecordsResponse(std=spectra.std, rao=spectra.energy_rao)
    return responses


def _rao(model: TransferModel) -> tuple[np.ndarray, np.ndarray]:
    """RAO magnitudes (n, c) for the main heading through the window, and as they are.

    All energy of the response counts: the incoherent part too, where the waves have energy.
    """
    waves = model.waves[model.main_heading][:, None]
    transfer = np.abs(model.to_wave[model.main_heading])
    power = transfer**2 * waves + model.incoherent_in_waves
    with np.errstate(divide="ignore", invalid="ignore"):
        magnitude = np.where(waves > 0, np.sqrt(power / waves), transfer)
        smooth = np.sqrt(model.through_window(power) / model.through_window(waves))
    return smooth, model.at_estimate(magnitude)


def _incoherent_rao(model: TransferModel) -> np.ndarray:
    """Incoherent part of the RAO magnitudes (n, c) through the window."""
    waves = model.through_window(model.waves[model.main_heading][:, None])
    with np.errstate(divide="ignore", invalid="ignore"):
        return np.sqrt(model.through_window(model.incoherent_in_waves) / waves)


def _driven(record: np.ndarray, transfer: np.ndarray, model: TransferModel, records: Records):
    """Channels (t, c) for a whole periodic record, after the transient."""
    return whole(driven_by(record[:-1], records.step, transfer, model.frequency), records)


def _after_random_waves(
    model: TransferModel, records: Records, random: np.random.Generator
) -> list[np.ndarray]:
    """Channels (t, c) of each record if random waves of the load case precede it."""
    step, heading = records.step, model.main_heading
    colour = np.sqrt(model.waves[heading] / (2 * step))[:, None]  # of noise with unit variance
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


def _recorded_wind(model: TransferModel, records: Records, rotor_wind) -> np.ndarray:
    """Spectrum (k) of the rotor-effective wind speed, above 0.2 Hz that of the load case."""
    if rotor_wind is None:
        return model.wind
    recorded = _spectrum(rotor_wind, model, records)
    effective = np.interp(model.frequency, recorded.frequency[1:], recorded.input_spectrum[1:])
    return np.where(model.frequency < THRUST_TOP / model.time_scale, effective, model.wind)


def _hub_wind_ratio(model: TransferModel, records: Records) -> np.ndarray | None:
    """Spectrum of the recorded hub wind over that of the load case (k), None without either."""
    if records.wind is None or not np.any(model.hub_wind):
        return None
    recorded = _spectrum(records.wind, model, records)
    smooth = model.through_window(model.hub_wind[:, None])[:, 0]
    usable = (recorded.frequency >= 2 / model.segment) & np.isfinite(smooth)
    usable &= recorded.frequency < 0.2 / records.step
    ratio = recorded.input_spectrum[usable] / smooth[usable]
    return np.interp(model.frequency, recorded.frequency[usable], ratio)


def _spectrum(series: Sequence[np.ndarray], model: TransferModel, records: Records) -> Estimate:
    cut = records.cut(series)
    return estimate(cut, [s[:, None] for s in cut], records.step, model.segment)


def _mean_with_recorded_thrust(model: TransferModel, records: Records) -> np.ndarray:
    """Channel means (c) with the recorded mean thrust instead of that in steady wind."""
    wind = _mean_wind_change(model, records)
    return model.mean_with(model.point.system.wind_force * wind, wind)


def _mean_wind_change(model: TransferModel, records: Records) -> float:
    """Change of the wind speed [m/s] that gives the mean thrust of the records."""
    point, per_speed = model.point, float(model.point.system.wind_force[0])
    if records.thrust is None or per_speed <= 0 or point.mean.mooring is None:
        return 0.0
    if point.operation.parked is not None:  # the tower's drag is no thrust
        return 0.0
    if "PtfmPitch" not in records.names:
        return 0.0
    column = records.names.index("PtfmPitch")
    pitch = np.mean([c[:, column].mean() for c in records.cut(records.channels)])
    thrust = np.mean([t.mean() for t in records.cut(records.thrust)])
    thrust *= np.cos(model.prediction.model.structure.rotor.tilt - pitch)
    pushed = thrust + point.turbine.tower_drag
    return float((pushed + point.mean.mooring.force[0]) / per_speed)
