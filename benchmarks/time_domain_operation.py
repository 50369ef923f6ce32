"""Compare the turbine in operation with its integration in the time domain.

    python benchmarks/time_domain_operation.py [--records] [STATE ...]

The floater of the study `oc4_records` is integrated with quadratic drag, catenary moorings and the
memory of radiation; rotor and controller are those of the frequency-domain model. Both meet the
same waves and winds, in records of one hour. Printed are the error of the standard deviation, its
deviation from record to record, and how far the records are from each other, then skewness and the
largest deviations from the mean beside those that a run expects. Three minutes a state. With
--records the integration is compared with OpenFAST in the waves and the wind of its own records.
"""

from __future__ import annotations

import sys
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np
from numpy.polynomial.chebyshev import chebvander

import fowtio
from fowtio.analysis.analyse import channel_loads, solve_states, state_spectra, state_wind
from fowtio.analysis.assembly import Assembly, OperatingPoint
from fowtio.formats.openfast.output import read_timeseries
from fowtio.study.load_cases import LoadCase
from fowtio.validation.channel_statistics import counted
from fowtio.validation.operation import inputs_of_records
from fowtio.validation.records import reference_records
from fowtio.validation.rotor_wind import recorded_rotor_wind
from fowtio.validation.state_model import state_model
from model.hydro.coefficients import infinite_added_mass
from model.hydro.radiation import retardation_transform
from model.mooring.system import MooringSystem, mooring_state
from model.rotor.closed_loop import (
    ControlledResponse,
    Floater,
    Records,
    RotorInWind,
    solve_controlled,
)
from model.rotor.response import ROTOR_SIGNALS, THRUST
from model.rotor.simulation import OUTPUTS, RotorStep
from model.system.response import prepare, solve

STUDY = Path(__file__).parent.parent / "validation/oc4_deepcwind/oc4_records.fowt"
SETTLED = 600.0  # s after which surge has forgotten where it began
MOTIONS = ("PtfmSurge", "PtfmHeave", "PtfmPitch", "TTDspFA")
CASES, HOUR, STEP, LEAD, MEMORY = 16, 3600.0, 0.125, 300.0, 30.0  # s
PLANE, ACROSS = [0, 2, 4], [1, 3, 5]  # platform motions in the plane of the wind, and across it
SPAN = np.array([[-8.0, 22.0], [-1.5, 1.5], [-0.07, 0.16]])  # m, m, rad: of the tabulated moorings
HIGHEST = 2 * np.pi * 0.6  # rad/s, of the waves


@dataclass(frozen=True)
class Moorings:
    """Force (3) in the plane of the wind as a polynomial of surge, heave and pitch."""

    factors: np.ndarray

    def force(self, place: np.ndarray) -> np.ndarray:
        """Return the force (3, c) at places (3, c)."""
        return (_polynomials(place) @ self.factors).T


def _polynomials(place: np.ndarray) -> np.ndarray:
    scaled = 2 * (place.T - SPAN[:, 0]) / (SPAN[:, 1] - SPAN[:, 0]) - 1
    parts = [chebvander(scaled[:, k], order) for k, order in enumerate((8, 2, 3))]
    return np.einsum("ci,cj,ck->cijk", *parts).reshape(len(scaled), -1)


def tabulated(system: MooringSystem) -> Moorings:
    """Fit the force of moorings within 0.05 %."""
    axes = [np.linspace(*span, n) for span, n in zip(SPAN, (16, 4, 5), strict=True)]
    grid = np.stack(np.meshgrid(*axes, indexing="ij"), axis=-1).reshape(-1, 3)
    offsets = np.zeros((len(grid), 6))
    offsets[:, PLANE] = grid
    force = np.array([mooring_state(system, offset).force[PLANE] for offset in offsets])
    return Moorings(np.linalg.lstsq(_polynomials(grid.T), force, rcond=None)[0])


def independent_records(model: Assembly, state: LoadCase) -> Records:
    """Draw records of one hour with random amplitudes and phases."""
    spectra, count = state_spectra(model, state), round(4 * HOUR)
    omega, rng = 2 * np.pi * np.fft.rfftfreq(count, 0.25), np.random.default_rng(3)

    def draw(spectrum: np.ndarray) -> np.ndarray:
        density = np.interp(omega, spectra.omega, spectrum, left=0.0, right=0.0)
        density[0] = 0.0
        shape = (2, len(omega), CASES)
        real, imaginary = np.sqrt(density * omega[1])[:, None] * rng.normal(size=shape)
        return real + 1j * imaginary

    waves = draw(spectra.wave_spectrum[0])[None]
    return Records(step=0.25, count=count, waves=waves, wind=draw(spectra.wind_spectrum))


def integrate(point: OperatingPoint, records: Records) -> tuple[np.ndarray, np.ndarray]:
    """Return motions (t, q, c) and outputs (t, o, c) of the rotor by the trapezoidal rule."""
    system, step = point.system, STEP
    q, platform = system.dofs.index(ROTOR_SIGNALS[0]), np.array(system.platform)
    mass, damping, stiffness = (m[:q, :q] for m in (system.mass, system.damping, system.stiffness))
    mass = mass.copy()
    mass[np.ix_(platform, platform)] += infinite_added_mass(system.hydro)
    signals = point.mean.offset[q:]
    constant = sum(p.force + p.stiffness @ p.point for p in system.parts)[:q]
    constant = constant - system.stiffness[:q, q:] @ signals
    inverse = np.linalg.inv(mass + step / 2 * damping + step**2 / 4 * stiffness)
    pushed = system.rotor.nacelle.rows(system.dofs)[0, :q]
    memory, taps = _memory(system.hydro, step)
    lines, rest = tabulated(system.mooring), point.mean.mooring
    wave_force, water, drag = _waves(system, records, step)
    cases, total = records.wind.shape[1], round(records.count * records.step / step)
    wind = point.wind_speed + _series(records.wind, total)
    advance = RotorStep(point.controlled.rotor, step, point.controlled.within)
    state, still = advance.start(np.full(cases, point.wind_speed)), np.zeros(cases)
    x = np.repeat(point.mean.offset[:q, None], cases, axis=1)
    v, a, past = np.zeros((q, cases)), np.zeros((q, cases)), np.zeros((taps, 6, cases))
    motion, outputs = np.empty((total, q, cases)), np.empty((total, len(OUTPUTS), cases))
    for k in range(-round(LEAD / step), total):
        here, speed = x + step * v + step**2 / 2 * a, v + step * a
        x, v = x + step * v + step**2 / 4 * a, v + step / 2 * a
        state, out = advance(state, wind[k], pushed @ speed, still)
        force = constant[:, None] + pushed[:, None] * (
            out[OUTPUTS.index("thrust")] - signals[THRUST]
        )
        force -= damping @ v + stiffness @ x
        force[PLANE] += lines.force(here[PLANE])
        force[ACROSS] += rest.force[ACROSS, None] - rest.stiffness[ACROSS] @ (
            here[platform] - point.mean.offset[platform, None]
        )
        relative = (water[k] - drag.motion[0] @ speed[platform]).reshape(-1, 2, cases)
        size = drag.factor[0][:, None] * np.sqrt((relative**2).sum(axis=1))
        force[platform] += drag.motion[0].T @ (relative * size[:, None]).reshape(-1, cases)
        past = np.roll(past, 1, axis=0)
        past[0] = speed[platform]
        force[platform] += wave_force[k] - memory @ past.reshape(-1, cases)
        a = inverse @ force
        x, v = x + step**2 / 4 * a, v + step / 2 * a
        if k >= 0:
            motion[k], outputs[k] = x, out
    return motion, outputs


def _series(amplitudes: np.ndarray, total: int) -> np.ndarray:
    """Return time series (t, c) of Fourier amplitudes (f, c)."""
    kept = amplitudes[: total // 2 + 1] * (total / 2)
    return np.fft.irfft(kept, total, axis=0)


def _memory(hydro, step: float) -> tuple[np.ndarray, int]:
    """Return the retardation functions (6, taps 6) times the step."""
    omega, taps = np.linspace(0.0, 6.0, 1500)[1:], round(MEMORY / step)
    transform = retardation_transform(hydro, omega).real
    lags = np.cos(omega[:, None] * np.arange(taps) * step)
    functions = np.einsum("wij,wt->itj", transform, lags) * omega[0] * 2 / np.pi * step
    functions[:, 0] /= 2
    return functions.reshape(6, -1), taps


def _waves(system, records: Records, step: float):
    """Return exciting forces (t, 6, c), velocities of the water (t, 2 e, c) and the drag
    elements.
    """
    omega, total = records.omega, round(records.count * records.step / step)
    kept = np.flatnonzero((omega > 0) & (omega < HIGHEST))
    grid = prepare(system, omega[kept], np.zeros(1))

    def series(transfer: np.ndarray) -> np.ndarray:
        out = np.empty((total, len(transfer), records.waves.shape[2]), np.float32)
        for k, row in enumerate(transfer):
            lines = np.zeros((total // 2 + 1, out.shape[2]), dtype=complex)
            lines[kept] = row[:, None] * records.waves[0][kept]
            out[:, k] = _series(lines, total)
        return out

    return series(grid.wave_force[:, 0, 0]), series(grid.drag.water_along()[0, :, 0]), grid.drag


def in_frequency_domain(model: Assembly, state: LoadCase, records: Records) -> ControlledResponse:
    """Return the response of the frequency-domain model in the same records."""
    point, spectra = model.at_state(state), state_spectra(model, state)
    grid = prepare(point.system, spectra.omega, spectra.heading)
    wind = RotorInWind(speed=point.wind_speed, within=point.controlled.within, records=records)

    def solve_with(rotor):
        return solve(replace(point.system, rotor=rotor), point.mean, spectra, grid=grid)

    floater = Floater(solve_with=solve_with, start=point.system.rotor)
    return solve_controlled(point.controlled.rotor, [wind], [floater], limit=3)[0]


def compare(model: Assembly, state: LoadCase) -> None:
    """Print the comparison of one state."""
    records, point = independent_records(model, state), model.at_state(state)
    motion, outputs = integrate(point, records)
    found = in_frequency_domain(model, state, records)
    rows = [(d, motion[:, k], found.motion[k]) for k, d in enumerate(point.system.dofs[:7])]
    names = (("rotor speed", 0, 0), ("blade pitch", 1, 1), ("thrust", 4, THRUST))
    rows += [(name, outputs[:, i], found.signals[j]) for name, i, j in names]
    for name, exact, ours in rows:
        std = exact.std(axis=0)
        if name in ("sway", "roll", "yaw"):
            continue
        ratio = 100 * (ours.std(axis=0) / std - 1)
        print(
            f"{state.name:6s} {name:12s} {ratio.mean():+6.1f} %   from record to record"
            f" {ratio.std(ddof=1):4.1f} %, one hour to another"
            f" {100 * std.std(ddof=1) / std.mean():4.1f} %",
            flush=True,
        )
    compare_extremes(model, state, motion[:, [0, 2, 4, 6]].swapaxes(0, 1))


def compare_extremes(model: Assembly, state: LoadCase, series: np.ndarray) -> None:
    """Print skewness and extremes of `MOTIONS` (k, t, c) beside those that a run expects."""
    (loads,) = channel_loads(solve_states(model, [state]))
    for name, motion in zip(MOTIONS, series, strict=True):
        index, away, std = loads.channels.index(name), motion - motion.mean(), motion.std()
        found = [getattr(loads.statistics, k)[index] for k in ("extreme", "extreme_below")]
        above, below = np.array(found) / loads.statistics.std[index]
        print(
            f"{state.name:6s} {name:12s} skewness {np.mean(away**3) / std**3:+.2f}, run"
            f" {loads.statistics.skewness[index]:+.2f}; largest {away.max(axis=0).mean() / std:.2f}"
            f" σ, run {above:.2f}; smallest {away.min(axis=0).mean() / std:.2f} σ, run"
            f" {-below:.2f}",
            flush=True,
        )


def compare_with_record(model: Assembly, state: LoadCase) -> None:
    """Print the errors of the integration against OpenFAST's record of one state."""
    point = model.at_state(state)
    reference = next(r for r in model.case.references if r.state == state.name)
    names, units = point.outputs.names, point.outputs.units
    series = [read_timeseries(reference.files[0])]
    records = reference_records(series, reference, names, units)
    solved = state_model(model, state, records.names, 500.0, records.step)
    wind = recorded_rotor_wind(point, records, state_wind(model, state))
    (place,) = inputs_of_records(solved, records, wind)
    point = replace(point, controlled=replace(point.controlled, within=place.within))
    place.records.wind[0] = 2 * (place.speed - point.wind_speed)  # half the first amplitude: mean
    motion, outputs = integrate(point, place.records)
    found = dict(zip(MOTIONS, motion[:, [0, 2, 4, 6], 0].T, strict=True))
    for name, row in (("RotSpeed", "rotor_speed"), ("BldPitch1", "pitch"), ("RtAeroFxh", "thrust")):
        found[name] = outputs[:, OUTPUTS.index(row), 0]
    time = np.arange(round(SETTLED / records.step), len(records.waves[0])) * records.step
    for name in (n for n in found if n in records.names):
        ours = np.interp(time, np.arange(len(motion)) * STEP, found[name])
        known = records.channels[0][-len(time) :, records.names.index(name)]
        ours, known = (counted(x[:, None], records.step, [name]) for x in (ours, known))
        errors = [
            100 * (getattr(ours, k) / getattr(known, k) - 1)[0] for k in ("std", "equivalent")
        ]
        print(f"{state.name:6s} {name:10s} std {errors[0]:+5.1f} %, range {errors[1]:+5.1f} %")


if __name__ == "__main__":
    wanted = [name for name in sys.argv[1:] if name != "--records"]
    study = fowtio.build(fowtio.load(STUDY))
    for entry in study.states:
        if entry.name in (wanted or [s.name for s in study.states]):
            (compare_with_record if "--records" in sys.argv else compare)(study, entry)
