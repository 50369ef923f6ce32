"""Checks of the file and the binary of an FMU: rules of the standard, RAOs, the load case."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import compress
from pathlib import Path

import numpy as np

from fowtio.analysis.analyse import analyse
from fowtio.export.fmu.accuracy import FATIGUE_TOLERANCE, TOLERANCE
from fowtio.export.fmu.export import Exported
from fowtio.export.fmu.input_check import INPUT_TOLERANCE, input_responses
from fowtio.export.fmu.names import input_name
from fowtio.export.fmu.omissions import fits_internal_sea
from fowtio.export.fmu.release_check import RELEASE_TOLERANCE, checks_drag, release_errors
from fowtio.export.fmu.simulation.runner import Runner, need_fmpy
from fowtio.export.fmu.tables import REPEAT_PERIOD
from fowtio.export.fmu.transient import moving_channels
from fowtio.progress import entry_point, log
from model import fourier
from model.loads.periodic import refine_peaks
from model.loads.statistics import Statistics
from model.state_space.ports import WAVE_FORCES
from model.state_space.sensitivity import excited
from model.turbine.control.cycles import record_damage

MAGNITUDE, PHASE = 0.02, np.radians(2.0)  # largest errors allowed
STEP = 0.1  # s
AMPLITUDE = 1e-3  # m of every wave: line tensions are linear in small ones only
REPEAT = 2 * np.pi / 0.00625  # s: the period of the waves holds all multiples of 0.025 rad/s
LONGEST_START = 20000.0  # s, for transients; beyond, directional derivatives are compared
DECAY = 8.0  # exponent to which transients must have fallen
SEEDS = 6  # of the simulated load case; their scatter gives the standard error
MORE_SEEDS = 18  # if a statistic fails; its standard error, and so its limit, is then smaller
STANDARD_ERRORS = 3.0  # by which a statistic may exceed its tolerance
_STEADY = {"Wind.TurbulenceIntensity": 0.0, "Rotor.PeriodicLoads": 0.0, "Settings.LinearDrag": 1}


@dataclass(frozen=True, kw_only=True)
class Finding:
    """Result of one check; `passed` is None if it could not be made."""

    name: str
    passed: bool | None
    text: str

    @property
    def verdict(self) -> str:
        """The result in words."""
        return {True: "ok", False: "NOT MET", None: "not checked"}[self.passed]


@dataclass(frozen=True, eq=False, kw_only=True)
class RaoComparison:
    """RAOs of an FMU beside those of its state space.

    Attributes
    ----------
    omega : (n,) array
        [rad/s]
    channels : tuple of str
        Channels (c) by their names in OpenFAST.
    fmu, model : (n, c) arrays
        Complex RAOs.
    counted : (n, c) array of bool
        Where they are large enough to be compared.
    """

    omega: np.ndarray
    channels: tuple[str, ...]
    fmu: np.ndarray
    model: np.ndarray
    counted: np.ndarray

    def magnitude_error(self) -> np.ndarray:
        """Largest relative error of the magnitude by channel (c)."""
        return np.abs(np.abs(self._ratio) - 1).max(axis=0)

    def phase_error(self) -> np.ndarray:
        """Largest error of the phase by channel (c) [rad]."""
        return np.abs(np.angle(self._ratio)).max(axis=0)

    @property
    def _ratio(self) -> np.ndarray:
        return np.where(self.counted, self.fmu, 1.0) / np.where(self.counted, self.model, 1.0)


@dataclass(frozen=True, kw_only=True)
class SimulatedStatistic:
    """σ or DEL of a channel in the FMU relative to `fowtio run`, less 1, and its standard error."""

    channel: str
    statistic: str
    error: float
    standard_error: float

    @property
    def excess(self) -> float:
        """The error beyond sampling, over its tolerance."""
        beyond = abs(self.error) - STANDARD_ERRORS * self.standard_error
        return beyond / (TOLERANCE if self.statistic == "σ" else FATIGUE_TOLERANCE)

    def __str__(self) -> str:
        error = f"{100 * self.error:+.1f} ± {100 * self.standard_error:.1f} %"
        return f"{self.statistic} of {self.channel} {error}"


@entry_point
def check_fmu(exported: Exported) -> list[Finding]:
    """Validate all files of an export, and simulate their binaries.

    Examples
    --------
    >>> model = fowtio.build("my_study/input/oc4.fst")
    >>> from fowtio.export.fmu.check import check_fmu
    >>> findings = check_fmu(fowtio.export_fmu(model, "oc4.fmu"))
    """
    out = []
    for version, path in exported.files.items():
        log.info(f"checking FMI {version}")
        out += [
            *check_file(path),
            check_releases(exported, path),
            *_simulation_findings(exported, path),
        ]
    return out


def check_releases(exported: Exported, path: Path) -> Finding:
    """Start the FMU from each initial value (`Initial.*`) in turn, and report the largest error.

    The motion at the start is checked and, where possible, the free decay that follows.
    """
    # The checks leave the range of linear drag on purpose, so the log would mislead.
    with Runner(path, silent=True) as runner:
        errors = release_errors(exported, runner)
    worst = max(errors, key=errors.__getitem__)
    text = f"largest error {100 * errors[worst]:.1f} % ({worst})"
    if not checks_drag(exported):
        text += (
            " at the start; the decay is compared only for a rigid hull with drag and wave_force"
        )
    name = f"{path.name}: release of each initial value"
    return Finding(name=name, passed=errors[worst] <= RELEASE_TOLERANCE, text=text)


def check_file(path: str | Path) -> list[Finding]:
    """Check one FMU with FMPy's validation."""
    need_fmpy()
    from fmpy.validation import validate_fmu

    problems, name = validate_fmu(str(path)), f"{Path(path).name}: rules of the standard (FMPy)"
    return [Finding(name=name, passed=not problems, text="; ".join(problems) or "no finding")]


def _simulation_findings(exported: Exported, path: Path) -> Iterator[Finding]:
    """Simulate the FMU, and yield the checks of its RAOs, its inputs and its load case."""
    linearised = exported.linearised
    groups = linearised.groups
    if linearised.tables.rotor is None:
        # Without a nonlinear rotor, the RAOs can be compared with those of the state space. Waves
        # can enter as forces, or through each elevation input (the keys of `columns`).
        drives = ["wave_force"] if "wave_force" in groups else []
        for drive in (*drives, *(linearised.columns if "elevation" in groups else ())):
            name = f"{path.name}: responses to {drive.replace('_', ' ')}"
            yield _evaluated(name, compare_responses(exported, path, drive))
    if exported.description.of_kind("input"):
        yield check_inputs(exported, path)

    name = f"{path.name}: load case"
    if reason := _not_simulated(exported):
        yield Finding(name=name, passed=None, text=f"it is not simulated, because {reason}")
        return
    statistics = simulate_load_case(exported, path)
    if statistics:
        # An `excess` above 1 is an error beyond both the sampling error and the tolerance.
        if any(statistic.excess > 1 for statistic in statistics):
            # A few hours with rare events give a poor estimate of the sampling error, so the
            # simulation is repeated with more seeds before it is judged.
            statistics = simulate_load_case(exported, path, MORE_SEEDS)
        yield _judged(name, statistics, _resonant_channels(exported))


def check_inputs(exported: Exported, path: Path) -> Finding:
    """Drive every input of the binary; name those whose response is wrong, or else the worst."""
    with Runner(path, silent=True) as runner:
        responses = input_responses(exported, runner, _linear_channels(exported), _STEADY)
    ranked = sorted(responses, key=lambda response: -response.error)
    failed = [response for response in ranked if not response.error <= INPUT_TOLERANCE]
    errors = (f"{100 * r.error:.1f} % from {r.input} to {r.output}" for r in failed or ranked[:1])
    text = f"largest error {', '.join(errors)}; the limit is {100 * INPUT_TOLERANCE:g} %"
    return Finding(name=f"{path.name}: response to each input", passed=not failed, text=text)


def _judged(
    name: str, statistics: Sequence[SimulatedStatistic], left_out: Sequence[str]
) -> Finding:
    """Return the finding that names all statistics beyond their tolerance, or else the worst.

    `excess` is the error beyond sampling over the tolerance. `left_out` names uncompared channels.
    """
    ranked = sorted(statistics, key=lambda statistic: -statistic.excess)
    failed = [statistic for statistic in ranked if statistic.excess > 1]
    text = f"largest error beyond sampling: {', '.join(map(str, failed or ranked[:1]))}"
    if failed:
        text += (
            f"; the limits are {100 * TOLERANCE:g} % for σ and {100 * FATIGUE_TOLERANCE:g} % for"
            f" the DEL, plus {STANDARD_ERRORS:g} standard errors; for these statistics, use"
            " fowtio run instead of the FMU"
        )
    if left_out:
        text += f"; not compared, because a resonance is almost undamped: {', '.join(left_out)}"
    return Finding(name=name, passed=not failed, text=text)


def _resonant_channels(exported: Exported) -> list[str]:
    """Return the channels that consist of a resonance too narrow for the simulation.

    Such a resonance falls between the harmonics of the internal sea and wind, and does not build up
    within the initial transient.
    """
    result = exported.linearised.result
    names = moving_channels(exported.linearised, exported.description)
    spectra = result.spectra[:, [result.channels.index(name) for name in names]].T
    variance, integral_of_square = np.trapezoid([spectra, spectra**2], result.omega)
    # For a single mode this is 1 / (ζ ω), the time in which its response builds up.
    build_up = 2 * np.pi * integral_of_square / variance**2
    return list(compress(names, build_up > 2 * exported.transient))


def _not_simulated(exported: Exported) -> str:
    """Return why an FMU alone cannot reproduce its load case; empty if it can."""
    linearised = exported.linearised
    tables = linearised.tables
    seas = [sea for sea in linearised.case.seas if sea.kind != "still"]
    if tables.sea is None or (linearised.point.wind is not None and tables.turbulence is None):
        return "its sea or its turbulence is not inside"
    if tables.tension is None and linearised.point.system.mooring is not None:
        return "its moorings are not inside"
    if tables.rotor is not None and tables.rotor.control is None:
        return "its controller is not inside"
    if not fits_internal_sea(seas) or any(sea.on_current for sea in seas):
        return "the internal sea has another spectrum"
    if exported.transient > REPEAT_PERIOD:
        return "its initial transient lasts more than an hour"
    return "" if seas or linearised.point.wind is not None else "nothing excites the floater"


def simulate_load_case(
    exported: Exported, path: str | Path, seeds: int = SEEDS
) -> list[SimulatedStatistic]:
    """Simulate the load case with the FMU, and return the errors of σ and DEL against `analyse`.

    Each seed gives a record of one period of the internal sea and wind. The scatter between the
    records gives the standard errors.
    """
    result = exported.linearised.result
    # The analysis simulates a controlled rotor, so it has a sampling error too.
    if result.rotor is not None:
        settings = replace(result.settings, standard_errors=True)
        (result,) = analyse(result.model, [result.case], settings)
    reference = result.statistics
    outputs = {v.channel: v.name for v in exported.description.of_kind("output")}
    left_out = _resonant_channels(exported)
    reference = reference.select(
        [
            name
            for name in moving_channels(exported.linearised, exported.description)
            if name not in left_out
        ]
    )
    step = min(2 * exported.description.substep, STEP)  # an elastic rotor needs 20 samples a second

    # Each record gives a variance and a rate of damage, both relative to those of `analyse`.
    count = round(REPEAT_PERIOD / step)
    means = []
    relative_powers = []
    with Runner(path) as runner:
        for seed, start_time in enumerate(_record_starts(exported, seeds), start=1):
            start = {name: seed for name in ("Sea.Seed", "Wind.Seed") if name in runner.variables}
            steps = round(start_time / step) + count
            names = [outputs[n] for n in reference.names]
            # The FMU runs without inputs, {}. Only the last period (times, channels) is kept.
            values = runner.run(steps, step, {}, names, start)[-count:]
            damage = _relative_damage(values, reference)
            means.append(values.mean(axis=0))
            relative_powers.append([values.var(axis=0) / reference.std**2, damage])
    powers = np.array(relative_powers)  # (seeds, variance and damage, channels)
    # Each variance is about the mean of its own record. Refer it to the mean of all records.
    powers[:, 0] += ((means - np.mean(means, axis=0)) / reference.std) ** 2

    # σ is the square root of the mean variance, and the DEL the m-th root of the mean damage.
    exponent = np.stack([np.full_like(reference.exponent, 2), reference.exponent])
    ratio, fmu_error = _root_of_mean(powers, exponent)
    _, std_error, del_error, _, _ = reference.standard_error.T
    analysis_error = np.array([std_error, del_error]) / [reference.std, reference.equivalent_range]
    spread = np.hypot(fmu_error, analysis_error)
    return [
        SimulatedStatistic(
            channel=name,
            statistic=statistic,
            error=float(ratio[i, k] - 1),
            standard_error=float(spread[i, k]),
        )
        for i, statistic in enumerate(("σ", "DEL"))
        for k, name in enumerate(reference.names)
    ]


def _relative_damage(values: np.ndarray, reference: Statistics) -> np.ndarray:
    """Return the rainflow damage rates of one period (times, channels) over those of `analyse`."""
    # In units of the DEL of `analyse`, a record with that DEL has a damage rate of 1.
    records = np.ascontiguousarray(values.T / reference.equivalent_range[:, None])
    refine_peaks(records)  # the true peaks lie between the samples
    channels = zip(records[:, None], reference.exponent.astype(float), strict=True)
    return np.concatenate([record_damage(*pair) for pair in channels]) / REPEAT_PERIOD


def _root_of_mean(samples: np.ndarray, exponent: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """Return the m-th root of the mean of `samples` (seeds, ...), and its standard error.

    The relative standard error of the root is that of the mean, divided by the `exponent` m.
    """
    mean = np.mean(samples, axis=0)
    root = mean ** (1 / exponent)
    scatter = np.std(samples, axis=0, ddof=1)
    return root, root * scatter / np.sqrt(len(samples)) / (exponent * mean + 1e-300)


def _record_starts(exported: Exported, seeds: int) -> np.ndarray:
    """Return the times (seeds,) before the records, which spread the azimuth of an idling rotor."""
    speed = abs(exported.linearised.point.turbine.rotor_speed)
    revolution = min(2 * np.pi / speed, REPEAT_PERIOD) if speed else 0.0
    return min(exported.transient, REPEAT_PERIOD) + revolution * np.arange(seeds) / seeds


def compare_responses(
    exported: Exported, path: str | Path, drive: str, *, low: float = 0.005, high: float = 0.5
) -> RaoComparison:
    """Compare the RAOs of an FMU without a nonlinear rotor with those of its state space.

    The FMU is driven in co-simulation by periodic waves of equal amplitude and random phases until
    its transients have decayed; the Fourier coefficients of one period are the RAOs without
    leakage. If they decay too slowly, as for a hull without drag, the RAOs follow from the
    directional derivatives.

    Parameters
    ----------
    drive : str
        "wave_force", "elevation", or "elevation_2", ...
    low, high : float
        Band [Hz].
    """
    linearised = exported.linearised
    space = linearised.spaces[linearised.case_index]
    harmonics = np.arange(int(np.ceil(low * REPEAT)), int(high * REPEAT) + 1)
    omega = 2 * np.pi * harmonics / REPEAT
    # The complex amplitude of each driven input, per metre of wave. `columns` has them by their
    # names in the state space, and `inputs` by those in the FMU.
    columns = {drive: np.exp(1j * omega * space.time_shift)}
    if drive == "wave_force":
        force = linearised.solved[linearised.case_index].waves.at(
            omega, linearised.columns["elevation"]
        )
        columns = dict(zip(WAVE_FORCES, force.T, strict=False))
    inputs = {input_name(column)[0]: amplitude for column, amplitude in columns.items()}
    channels = _linear_channels(exported)

    # Transients must fall to exp(-DECAY), for which about `LONGEST_START` seconds are allowed.
    slowest_decay = -np.linalg.eigvals(space.a).real.max()
    with Runner(path, silent=True) as runner:
        if slowest_decay * LONGEST_START > DECAY or not exported.description.linear:
            transient = DECAY / max(slowest_decay, DECAY / LONGEST_START)  # s
            periods = int(np.ceil(transient / REPEAT))
            fmu = _simulated_raos(runner, inputs, list(channels.values()), harmonics, periods)
        else:
            fmu = _derived_raos(runner, inputs, list(channels.values()), omega)

    # The RAOs of the state space are the sum of the responses to these inputs.
    rows = [space.outputs.index(name) for name in channels]
    modal_form = exported.description.points[linearised.case_index]
    # D + C (iω - A)⁻¹ B, with the shape (frequencies, channels, inputs)
    gain = (modal_form.d + modal_form.state_response(omega))[:, rows]
    model = np.sum([gain[..., space.inputs.index(n)] * v[:, None] for n, v in columns.items()], 0)
    # Only responses that are large enough count in the comparison.
    counted = excited(np.abs(model), [space.output_units[k] for k in rows])
    return RaoComparison(
        omega=omega, channels=tuple(channels), fmu=fmu, model=model, counted=counted
    )


def _linear_channels(exported: Exported) -> dict[str, str]:
    """Return the outputs by their channels, without those that a table or the azimuth changes."""
    tables, known = exported.linearised.tables, exported.linearised.point.outputs.names
    others = [*(tables.tension.outputs if tables.tension else ())]
    others += [rows[0] for rows in (tables.periodic.blade if tables.periodic else ())]
    outputs = exported.description.of_kind("output")
    return {v.channel: v.name for v in outputs if v.channel in known and v.channel not in others}


def _evaluated(name: str, comparison: RaoComparison) -> Finding:
    """Result of a comparison of RAOs."""
    magnitude, phase = comparison.magnitude_error(), comparison.phase_error()
    worst = comparison.channels[int(np.argmax(magnitude))]
    errors = f"{100 * magnitude.max():.2f} % ({worst}) and {np.degrees(phase.max()):.2f} deg"
    passed = bool(magnitude.max() <= MAGNITUDE and phase.max() <= PHASE)
    return Finding(name=name, passed=passed, text=f"largest error {errors}")


def _linear_settings(runner: Runner) -> dict[str, float]:
    """Return the parameters that give an FMU linear drag, and no turbulence or periodic loads."""
    return {name: value for name, value in _STEADY.items() if name in runner.variables}


def _simulated_raos(
    runner: Runner,
    inputs: dict[str, np.ndarray],
    outputs: Sequence[str],
    harmonics: np.ndarray,
    periods: int,
) -> np.ndarray:
    """Return the RAOs (harmonics, outputs) from one period, after some `periods` of transients.

    `inputs` holds the complex amplitudes of every input per metre of wave, at the `harmonics` of
    the period `REPEAT`.
    """
    count = round(REPEAT / STEP)
    phase = fourier.random_phasors(np.random.default_rng(1), len(harmonics))
    # Each input repeats one period with random phases, and ends on its first sample.
    series = {}
    for name, amplitude in inputs.items():
        spectrum = np.zeros(count // 2 + 1, dtype=complex)
        spectrum[harmonics] = AMPLITUDE * phase * amplitude
        period = fourier.series(spectrum, count)
        series[name] = np.append(np.tile(period, periods + 1), period[0])

    start = _linear_settings(runner)
    values = runner.run(count * (periods + 1), REPEAT / count, series, outputs, start)
    last_period = values[count * periods : count * (periods + 1)]
    response = fourier.amplitudes(last_period, axis=0)[harmonics]
    interpolation = np.sinc(harmonics / count) ** 2  # inputs are linear between their samples
    return response / (AMPLITUDE * phase * interpolation)[:, None]


def _derived_raos(
    runner: Runner, inputs: dict[str, np.ndarray], outputs: Sequence[str], omega: np.ndarray
) -> np.ndarray:
    """Return the RAOs C (iω − A)⁻¹ B u + D u, with the FMU's directional derivatives as matrices.

    `inputs` holds the complex amplitudes u per metre of wave. The result has the shape
    (frequencies, outputs).
    """
    a, b, c, d = runner.matrices(list(inputs), outputs, _linear_settings(runner))
    drive = np.stack(list(inputs.values()), axis=1)
    dynamic = 1j * omega[:, None, None] * np.eye(len(a)) - a
    state = np.linalg.solve(dynamic, (drive @ b.T)[..., None])[..., 0]
    return state @ c.T + drive @ d.T
