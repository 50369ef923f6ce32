"""The experiments behind docs/validation_examples.md on the embedded case.

    python benchmarks/validation_experiments.py NAME

drag      third-order drag against quadratic drag in synthetic waves
memory    linear and third-order drag with HydroDyn's radiation memory, delayed by 0 to 1.5 steps
moorings  surge RAO error with the tangent and with the statistically linearised mooring stiffness
thrust    slope of the thrust over the hub-height wind speed in the turbulent records
tower     tower-base loads from the tower-top deflection of the reference
"""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path

import numpy as np

import fowtio
from fowtio.analysis.analyse import state_spectra, state_wind
from fowtio.analysis.assembly import Assembly
from fowtio.formats.openfast.output import read_timeseries
from fowtio.validation.choices import compare_tower_loads
from fowtio.validation.comparison import validate
from fowtio.validation.prediction import effective_wind
from fowtio.validation.records import reference_records
from fowtio.validation.state_model import state_model
from model.environment.wind import coherence_rate, wind_spectrum
from model.hydro.convolution import convolved_radiation
from model.system.response import prepare, solve
from model.timeseries.estimation import estimate
from model.timeseries.harmonic_balance import record_model, solve_record

CASE = Path(__file__).resolve().parents[1] / "validation" / "oc4_deepcwind" / "oc4.fowt"
SHOWN = {"PtfmSurge": "surge", "PtfmHeave": "heave", "PtfmPitch": "pitch", "TTDspFA": "tower_fa1"}


def with_drag(model: Assembly, drag: str) -> Assembly:
    """Return the model with another drag model."""
    return replace(
        model, case=replace(model.case, options=replace(model.case.options, drag_model=drag))
    )


def drag(model: Assembly, records: int = 40, count: int = 16000, step: float = 0.5) -> None:
    """Print errors of RAOs and coherence against quadratic drag on random waves."""
    point, state = model.at(0.0), model.states[0]
    drive = state_spectra(
        model, state, 2 * np.pi * np.arange(1, int(0.6 * count * step)) / (count * step)
    )
    grid = prepare(point.system, drive.omega, drive.heading)
    answers = {
        d: solve(point.system, point.mean, drive, grid=grid, drag=d)
        for d in ("relative", "third_order")
    }
    ready = record_model(
        point.system,
        point.mean,
        count,
        step,
        0.0,
        answers["relative"].drag_damping,
        restoring=answers["third_order"].restoring,
    )
    hz = ready.omega / (2 * np.pi)
    inside = (hz > 0.005) & (hz < 0.2)
    rng = np.random.default_rng(1)
    transfer = []
    for _ in range(records):
        lines = np.where(inside, np.sqrt(2 * hz[0]) * count / 2, 0.0) * np.exp(
            2j * np.pi * rng.uniform(size=len(hz))
        )
        full = np.zeros(count // 2 + 1, complex)
        full[1 : 1 + len(lines)] = lines
        transfer.append(
            solve_record(ready, np.fft.irfft(full, count)).amplitude[inside] / lines[inside, None]
        )
    transfer, hz = np.array(transfer), hz[inside]
    print(
        f"{records} records of {count * step:g} s; errors in per cent over 0.006 to 0.199 Hz, "
        f"smoothed over {9 * (hz[1] - hz[0]):.4f} Hz"
    )
    for dof in SHOWN.values():
        k = point.system.dofs.index(dof)
        whole, coherent = (
            (np.abs(transfer[..., k]) ** 2).mean(axis=0),
            np.abs(transfer[..., k].mean(axis=0)) ** 2,
        )
        coherent = (coherent - whole / records) / (1 - 1 / records)
        for name, answer in answers.items():
            follows = np.interp(hz, drive.omega / (2 * np.pi), np.abs(answer.to_wave[0, :, k]) ** 2)
            rest = np.interp(
                hz, drive.omega / (2 * np.pi), answer.incoherent[:, k, k].real * 2 * np.pi
            )
            figures = [_error(a, b, hz) for a, b in ((follows + rest, whole), (follows, coherent))]
            at = np.argmax(np.convolve(whole, np.ones(9) / 9, "same"))
            near = slice(at - 4, at + 5)
            shares = [
                x[near].sum() / y[near].sum()
                for x, y in ((follows, follows + rest), (coherent, whole))
            ]
            sigma = np.sqrt((follows + rest).sum() / whole.sum()) - 1
            print(
                f"{dof:10s} {name:12s} |H|2 {figures[0]:5.2f}  H1 {figures[1]:5.2f}  sigma "
                f"{100 * sigma:+5.2f}  coherence at peak {shares[0]:.3f} (drag itself "
                f"{shares[1]:.3f})"
            )


def _error(model, truth, hz) -> float:
    band = (hz > 0.006) & (hz < 0.199)
    a, b = (np.sqrt(np.convolve(x, np.ones(9) / 9, "same"))[band] for x in (model, truth))
    return 100 * np.sqrt(((a - b) ** 2).sum() / (b**2).sum())


def memory(model: Assembly) -> None:
    """Print errors in white noise with HydroDyn's radiation memory, late by some steps."""
    for kind in ("relative", "third_order"):
        for lag in (None, 0.5, 1.0, 1.5):
            changed = with_drag(model, kind)
            if lag is not None:
                hydro = convolved_radiation(model.hydro, 60.0, 0.05, lag)
                points = tuple(
                    replace(p, system=replace(p.system, hydro=hydro)) for p in model.points
                )
                changed = replace(changed, points=points, hydro=hydro)
            found = validate(changed, model.case.references[0], quadratic_drag=False)
            print(kind, "as the data" if lag is None else f"late by {lag} steps")
            for c in found.channels:
                if c.name in SHOWN:
                    bands = " ".join(f"{100 * b:5.2f}" for b in c.rao_error_bands)
                    print(
                        f"  {c.name:10s} sigma {100 * c.std_error:+5.2f}  RAO "
                        f"{100 * c.rao_error:5.2f}  bands {bands}  same waves "
                        f"{100 * c.rao_error_same_waves:5.2f}"
                    )


def moorings(model: Assembly) -> None:
    """Print surge RAO errors in white noise for two linearisations of the mooring stiffness."""
    points = tuple(replace(p, mean=replace(p.mean, mooring=None)) for p in model.points)
    for name, changed in (("tangent", replace(model, points=points)), ("statistical", model)):
        found = validate(changed, model.case.references[0])
        surge = next(c for c in found.channels if c.name == "PtfmSurge")
        print(
            f"{name:12s} prediction {surge.rao_error:.2%}  replay {surge.rao_error_same_waves:.2%}"
            f"  replay with quadratic drag {surge.rao_error_quadratic_drag:.2%}"
            f"  sampling error {surge.estimator_error:.2%}"
        )


def thrust(model: Assembly) -> None:
    """Print spectrum and slope of the wind that the rotor felt, records over model."""
    reference, state = model.case.references[1], model.states[1]
    steady = fowtio.build(replace(model.case, thrust_table=None))
    point = steady.at(state.wind_speed)
    records = reference_records(
        [read_timeseries(p) for p in reference.files],
        reference,
        point.outputs.names,
        point.outputs.units,
    )
    expected = state_model(steady, state, records.names, 1000.0, records.step)
    felt = effective_wind(expected, records)
    found = estimate(
        records.cut(records.wind), [f[:, None] for f in records.cut(felt)], records.step, 500.0
    )
    f = found.frequency[1:]
    wind = state_wind(steady, state)
    hub = wind_spectrum(wind, 2 * np.pi * f) * 2 * np.pi
    share = point.rotor.weight * point.rotor.step
    follows = (
        np.exp(-np.outer(coherence_rate(wind, 2 * np.pi * f), point.rotor.radius))
        @ share
        / share.sum()
    )
    print(
        "band [Hz]        hub's spectrum  rotor's spectrum  slope over hub's wind   coherence of "
        "both (model's)"
    )
    for low, high in (
        (0.001, 0.003),
        (0.003, 0.006),
        (0.006, 0.01),
        (0.01, 0.015),
        (0.015, 0.02),
        (0.02, 0.03),
        (0.03, 0.06),
    ):
        i = (f >= low) & (f < high)
        seen, rotor, cross = (
            x[1:][i].sum(axis=0)
            for x in (found.input_spectrum, found.output_spectrum[:, 0], found.cross_spectrum[:, 0])
        )
        steady_rotor = np.interp(f[i], expected.frequency, expected.wind).sum()
        shared = (follows[i] * hub[i]).sum()
        slope, coherence = (
            np.abs(cross) / seen / (shared / hub[i].sum()),
            np.abs(cross) ** 2 / (seen * rotor),
        )
        print(
            f"{low:.3f} to {high:.3f}   {seen / hub[i].sum():8.3f}        "
            f"{rotor / steady_rotor:8.3f}          {slope:8.3f}               {coherence:.3f} "
            f"({shared**2 / hub[i].sum() / steady_rotor:.3f})"
        )
    print(*(n for n in model.notes if n.startswith("thrust")), sep="\n")


def tower(model: Assembly) -> None:
    """Print errors of tower-base loads that follow from the deflection of the reference."""
    for reference in model.case.references[:2]:
        found = validate(model, reference, quadratic_drag=False)
        top = [c.name for c in found.channels].index("TTDspFA")
        spectrum = found.prediction.spectrum
        recorded = np.where(spectrum[:, [top]] > 0, found.estimate.output_spectrum, 0.0)
        scaled = spectrum * recorded[:, [top]] / np.maximum(spectrum[:, [top]], 1e-300)
        changed = replace(
            found,
            estimate=replace(found.estimate, output_spectrum=recorded),
            prediction=replace(found.prediction, spectrum=scaled),
        )
        for row in compare_tower_loads(model, changed):
            errors = f"integrated {100 * row.full:5.1f}  modal stiffness {100 * row.modal:5.1f}"
            print(
                f"{row.state:12s} {row.channel} {row.band[0]:5.3f} to {row.band[1]:5.3f}  {errors}"
            )


if __name__ == "__main__":
    experiments = {f.__name__: f for f in (drag, memory, moorings, thrust, tower)}
    experiments[sys.argv[1]](fowtio.build(fowtio.load(CASE)))
