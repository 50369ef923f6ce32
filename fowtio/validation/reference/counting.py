"""Statistics of channels, counted in time series or expected from spectra."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np

from fowtio.analysis.rainflow import counted_equivalent
from fowtio.validation.replay.transfer import TransferModel
from model.loads.channels import ROTOR_CHANNELS, channel_growth
from model.loads.fatigue import stress_moments, wohler_exponents
from model.loads.non_gaussian import channel_shape
from model.loads.statistics import moment_statistics
from model.timeseries.errors import seen_by_record


@dataclass(frozen=True, eq=False, kw_only=True)
class ChannelStatistics:
    """Statistics of c channels.

    Attributes
    ----------
    mean, std : (c,) array
    equivalent : (c,) array
        Damage-equivalent range at 1 Hz.
    extreme : (c,) array
        Largest deviation from the mean in a record.
    """

    mean: np.ndarray
    std: np.ndarray
    equivalent: np.ndarray
    extreme: np.ndarray


def counted(series: np.ndarray, step: float, names: Sequence[str]) -> ChannelStatistics:
    """Return the statistics of a time series (t, c) by rainflow counting."""
    mean = series.mean(axis=0)
    return ChannelStatistics(
        mean=mean,
        std=series.std(axis=0),
        equivalent=counted_equivalent([series - mean], step, wohler_exponents(names)),
        extreme=np.abs(series - mean).max(axis=0),
    )


def of_all(each: Sequence[ChannelStatistics], names: Sequence[str]) -> ChannelStatistics:
    """Return the statistics of several records of one length together."""
    exponent = wohler_exponents(names)
    mean, std, equivalent, extreme = (
        np.array([getattr(one, name) for one in each])
        for name in ("mean", "std", "equivalent", "extreme")
    )
    return ChannelStatistics(
        mean=mean.mean(axis=0),
        std=np.sqrt((std**2).mean(axis=0)),
        equivalent=(equivalent**exponent).mean(axis=0) ** (1 / exponent),
        extreme=extreme.mean(axis=0),
    )


def expected(
    model: TransferModel, spectrum: np.ndarray, mean: np.ndarray, std: np.ndarray, duration: float
) -> ChannelStatistics:
    """Return the statistics for response spectra (k, c) per Hz.

    Parameters
    ----------
    spectrum : (k, c) array
    mean, std : (c,) array
    duration : float
        For which the largest deviation is expected [s].
    """
    found = moment_statistics(
        model.names,
        model.outputs_at_rest.units,
        mean,
        stress_moments(spectrum.T / (2 * np.pi), 2 * np.pi * model.frequency),
        duration,
        growth=channel_growth(model.outputs_at_rest, model.response),
        shape=channel_shape(
            model.outputs_at_rest, model.response, spectrum.sum(axis=0) * model.spacing
        ),
    )
    return ChannelStatistics(
        mean=mean,
        std=std,
        equivalent=found.equivalent,
        extreme=np.maximum(found.extreme, found.extreme_below),
    )


def statistics_of_state(
    model: TransferModel, duration: float
) -> tuple[ChannelStatistics, np.ndarray]:
    """Return the statistics of a state, with nothing taken from its records, and its spectra.

    Parameters
    ----------
    duration : float
        Of a record, which does not show what is slower [s].

    Returns
    -------
    statistics : ChannelStatistics
    spectrum : (k, c) array
        Per Hz.
    """
    spectrum = sum(model.response_spectra(model.waves, model.wind, model.cross_wind))
    if not model.in_long_crested_waves:
        spectrum = spectrum * seen_by_record(model.frequency, duration)[:, None]
    std = model.std(spectrum)
    if model.rotor is not None:  # as simulated, with the switches of the controller
        for channel, simulated in zip(ROTOR_CHANNELS, model.rotor.std, strict=True):
            if channel in model.names:
                std[model.names.index(channel)] = simulated
    return expected(model, spectrum, model.mean, std, duration), spectrum
