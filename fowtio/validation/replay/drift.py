"""Slow drift that the waves of records cause.

In an hour there are few wave groups as long as the slow resonances, so that the variance of a
record is far from the expected one.
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from fowtio.validation.reference.records import Records
from fowtio.validation.replay.transfer import TransferModel, interpolated
from model.hydro.drag.drift_damping import damped
from model.hydro.slow_drift import DriftingSea, force_in_record, with_drift_of
from model.timeseries.reconstruct import driven_by


def recorded_drift(model: TransferModel, records: Records) -> tuple[np.ndarray, list[np.ndarray]]:
    """Return the slow drift of the channels that is expected in the load case, and that of records.

    Returns
    -------
    expected : (k, c) array
        Spectra per Hz; zero without second-order forces, or in a sea of several headings.
    series : list of (t, c) arrays
        In each record after the transient.
    """
    excitation, drag = model.response.excitation, model.response.drift_drag
    sea = excitation if isinstance(excitation, DriftingSea) else None
    heading, series = float(excitation.heading[0]), []
    if sea is None or len(model.waves) > 1:
        return np.zeros_like(model.incoherent), [0 * c for c in records.cut(records.channels)]
    drift = sea.drift if drag is None else damped(sea.drift, heading, drag)
    expected = with_drift_of(excitation, drift, sea.waves).added_force
    assert expected is not None  # with_drift_of adds it
    transfer, omega = model.to_platform_force(), excitation.omega
    for waves in records.waves:
        force = force_in_record(drift, heading, waves[:-1], records.step)
        parts = [
            driven_by(force[:, k], records.step, transfer[..., k], model.frequency)
            for k in np.flatnonzero(force.any(axis=0))
        ]
        series.append(whole(np.sum(parts, axis=0), records))
    spectra = interpolated(expected.reshape(len(omega), -1) * 2 * np.pi, omega, model.frequency)
    spectra = spectra.reshape(-1, 6, 6)
    return ((transfer @ spectra) * transfer.conj()).sum(axis=-1).real, series


def with_drift_of_records(
    model: TransferModel, records: Records
) -> tuple[TransferModel, list[np.ndarray]]:
    """Return the model with the variance of the drift in the records, and its series (t, c)."""
    slow, series = recorded_drift(model, records)
    if not np.any(slow):
        return model, series
    ratio = np.mean([s.var(axis=0) for s in series], axis=0) / model.std(slow) ** 2
    return replace(model, incoherent=model.incoherent + (ratio - 1) * slow), series


def whole(series: np.ndarray, records: Records) -> np.ndarray:
    """Return a periodic series (t, c) with its first value repeated, after the transient."""
    return np.concatenate([series, series[:1]])[records.start :]
