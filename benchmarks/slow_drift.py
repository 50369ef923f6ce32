"""Slow drift of a study's first state against wave records with the drag force itself.

    python benchmarks/slow_drift.py STUDY [RECORDS]

The study's deck or its DriftFile has second-order forces. Each record is 8192 s of the state's own
wave spectrum. Printed are the errors of the standard deviation with and without second-order forces
and of the variance that they add, and skewness and excess kurtosis, with the standard errors of the
records.
"""

from __future__ import annotations

import sys
from dataclasses import replace

import numpy as np

import fowtio
from fowtio.analysis.analyse import channel_loads, solve_states
from model.environment.sea import wave_spectrum
from model.hydro.slow_drift import force_in_record
from model.loads.channels import about_mean
from model.timeseries.harmonic_balance import record_channels, record_model, solve_record

STEP, COUNT = 0.5, 16384
CHANNELS = ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TTDspFA", "TwrBsMyt")


def records(model, loads, channels, count):
    """Return time series (r, 2, t, c) without and with second-order forces."""
    point, response = loads.point, loads.response
    heading = float(response.excitation.heading[0])
    ready = record_model(
        point.system, point.mean, COUNT, STEP, heading, response.drag_damping, lines=response.lines
    )
    omega = 2 * np.pi * np.fft.rfftfreq(COUNT, STEP)
    size = np.sqrt(2 * np.append(0, wave_spectrum(loads.state.sea, omega[1:])) * omega[1])
    outputs = about_mean(point.outputs, response)
    rng, out = np.random.default_rng(5), []
    for _ in range(count):
        phases = np.exp(2j * np.pi * rng.random(len(omega)))
        waves = np.fft.irfft(size * phases * COUNT / 2, COUNT)
        second = force_in_record(model.drift, heading, waves, STEP)
        moved = [solve_record(ready, waves, added_force=f) for f in (None, second)]
        out.append([record_channels(outputs, m, channels) for m in moved])
    return np.array(out)


def main() -> None:
    """Print the comparison."""
    model = fowtio.build(fowtio.load(sys.argv[1]))
    (whole,) = channel_loads(solve_states(model, model.states[:1]))
    (first,) = channel_loads(solve_states(replace(model, drift=None), model.states[:1]))
    names = [n for n in CHANNELS if n in whole.channels.names]
    count = int(sys.argv[2]) if len(sys.argv) > 2 else 10
    series = records(model, whole, names, count)
    series -= series.mean(axis=2, keepdims=True)
    variance = (series**2).mean(axis=2)
    scale = np.sqrt(variance[:, 1])
    shapes = [(series[:, 1] ** n).mean(axis=1) / scale**n - 3 * (n == 4) for n in (3, 4)]
    known = variance.mean(axis=0)
    chance = variance[:, 1].std(axis=0) / np.sqrt(count) / known[1] / 2
    print(f"{'':12}{'σ error':>9}{'±':>6}{'first':>8}{'added σ²':>10}", end="")
    print(f"{'skewness':>12}{'records':>9}{'±':>6}{'kurtosis':>10}{'records':>9}{'±':>6}")
    for c, name in enumerate(names):
        k = whole.channels.index(name)
        both = np.array([loads.statistics.std[k] for loads in (first, whole)]) ** 2
        added = 100 * (np.diff(both)[0] / np.diff(known[:, c])[0] - 1)
        errors = 100 * (np.sqrt(both / known[:, c]) - 1)
        row = f"{name:12}{errors[1]:8.1f}%{100 * chance[c]:6.1f}{errors[0]:7.1f}%{added:9.0f}%"
        found = whole.statistics.skewness[k], whole.statistics.kurtosis[k]
        for value, shape in zip(found, shapes, strict=True):
            error = shape[:, c].std() / np.sqrt(count)
            row += f"{value:12.2f}{shape[:, c].mean():8.2f}{error:7.2f}"
        print(row)


if __name__ == "__main__":
    main()
