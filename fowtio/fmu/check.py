"""Checks of an FMU: rules of the standard, compiler warnings, size, responses."""

from __future__ import annotations

import tempfile
import zipfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from fowtio.errors import ModelError
from fowtio.fmu.export import FLAGS, Exported, compile_library, find_compilers
from fowtio.fmu.simulation.runner import Runner, need_fmpy
from fowtio.progress import accepts_progress, log
from model import fourier
from model.reduce.sensitivity import excited, force_gain

LARGEST = 500_000  # bytes
MAGNITUDE, PHASE = 0.02, np.radians(2.0)  # largest errors allowed
STEP = 0.1  # s
AMPLITUDE = 1e-3  # m of every wave: line tensions are linear in small ones only
REPEAT = 2 * np.pi / 0.00625  # s: the period of the waves holds all multiples of 0.025 rad/s
LONGEST_START = 20000.0  # s, for transients; beyond, directional derivatives are compared
DECAY = 8.0  # exponent to which transients must have fallen
FORCES = ("ForceX", "ForceY", "ForceZ", "MomentX", "MomentY", "MomentZ")


@dataclass(frozen=True, kw_only=True)
class Finding:
    """Result of one check."""

    name: str
    passed: bool
    text: str


@dataclass(frozen=True, eq=False, kw_only=True)
class Comparison:
    """RAOs of an FMU beside those of the frequency-domain model.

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


@accepts_progress
def check_fmu(exported: Exported) -> list[Finding]:
    """Check all files of an export."""
    out = []
    drives = {name: f"the {name.replace('_', ' ')}" for name in exported.linearised.excitation}
    drives.pop("live_elevation", None)
    if "Wave.ForceX" in {v.name for v in exported.description.of_kind("input")}:
        drives = {"wave_force": "wave forces", **drives}
    reason = "there is no wave input"
    if exported.description.inside.rotor is not None:
        drives, reason = {}, "the rotor inside is nonlinear"
    for version, path in exported.files.items():
        log.info(f"validating FMI {version}")
        out += check_file(path)
        if not drives:
            text = f"not compared, {reason}"
            out.append(Finding(name=f"{path.name}: responses", passed=True, text=text))
        for drive, name in drives.items():
            label = f"responses to {name}"
            log.info(f"comparing {label}, FMI {version}")
            comparison = compare_responses(exported, path, drive)
            out.append(_evaluated(f"{path.name}: {label}", comparison))
    return out


def check_file(path: str | Path) -> list[Finding]:
    """Check one FMU with FMPy's validation, a compiler with warnings as errors, and by its size."""
    need_fmpy()
    from fmpy.validation import validate_fmu

    path = Path(path)
    problems, warnings = validate_fmu(str(path)), _compiler_messages(path)
    with zipfile.ZipFile(path) as archive:
        binaries = sum(name.startswith("binaries/") for name in archive.namelist())
    size = path.stat().st_size / max(binaries, 1)
    return [
        Finding(
            name=f"{path.name}: rules of the standard (FMPy)",
            passed=not problems,
            text="; ".join(problems) or "no finding",
        ),
        Finding(
            name=f"{path.name}: its sources compile",
            passed=not warnings,
            text=warnings or "no warning",
        ),
        Finding(
            name=f"{path.name}: size", passed=size < LARGEST, text=f"{size / 1e3:.0f} kB a binary"
        ),
    ]


def compare_responses(
    exported: Exported, path: str | Path, drive: str, *, low: float = 0.005, high: float = 0.5
) -> Comparison:
    """Compare the RAOs of an FMU with those of the model.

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
    linearised, point = exported.linearised, exported.linearised.point
    lines = np.arange(int(np.ceil(low * REPEAT)), int(high * REPEAT) + 1)
    omega = 2 * np.pi * lines / REPEAT
    number = drive.removeprefix("elevation").strip("_") if drive != "wave_force" else ""
    force = linearised.waves.at(omega, linearised.columns[int(number or 1) - 1])
    elevation = np.exp(1j * omega * linearised.space.time_shift)
    if drive != "wave_force":
        inputs = {f"Wave.Elevation{number}": elevation}
    else:
        inputs = {f"Wave.{name}": force[:, k] for k, name in enumerate(FORCES)}
    outputs = exported.description.of_kind("output")
    channels = {v.channel: v.name for v in outputs if v.channel in point.outputs.names}
    slowest = -np.linalg.eigvals(linearised.space.a).real.max()
    with Runner(path) as runner:
        if slowest * LONGEST_START > DECAY:
            periods = int(np.ceil(DECAY / slowest / REPEAT))
            fmu = _simulated_raos(runner, inputs, list(channels.values()), lines, periods)
        else:
            fmu = _derived_raos(runner, inputs, list(channels.values()), omega)
    gain = force_gain(
        point.system, point.mean, point.outputs, linearised.response.drag_damping, omega
    )
    index = [point.outputs.names.index(n) for n in channels]
    model = np.einsum("nck,nk->nc", gain, force)[:, index]
    units = [point.outputs.units[k] for k in index]
    return Comparison(
        omega=omega,
        channels=tuple(channels),
        fmu=fmu,
        model=model,
        counted=excited(np.abs(model), units),
    )


def _evaluated(name: str, comparison: Comparison) -> Finding:
    """Result of a comparison of RAOs."""
    magnitude, phase = comparison.magnitude_error(), comparison.phase_error()
    worst = comparison.channels[int(np.argmax(magnitude))]
    errors = f"{100 * magnitude.max():.2f} % ({worst}) and {np.degrees(phase.max()):.2f} deg"
    passed = bool(magnitude.max() <= MAGNITUDE and phase.max() <= PHASE)
    return Finding(name=name, passed=passed, text=f"largest error {errors}")


def _compiler_messages(path: Path) -> str:
    """Errors and warnings of a compiler for the sources in an FMU, empty without any."""
    with tempfile.TemporaryDirectory() as scratch:
        with zipfile.ZipFile(path) as archive:
            archive.extractall(scratch)
        library = Path(scratch) / "check.so"
        try:
            compiler = find_compilers("linux64")["linux64"]
            compile_library(Path(scratch) / "sources", library, compiler, flags=FLAGS)
        except ModelError as error:
            return str(error)
    return ""


def _simulated_raos(
    runner: Runner, inputs: dict[str, np.ndarray], outputs: Sequence[str], lines, periods: int
) -> np.ndarray:
    """RAOs (n, c) of one period after some periods of transients.

    inputs holds the complex amplitude of every input per metre of wave, at the harmonics `lines`
    (n).
    """
    count = round(REPEAT / STEP)
    phase = fourier.random_phasors(np.random.default_rng(1), len(lines))
    series = {}
    for name, amplitude in inputs.items():
        spectrum = np.zeros(count // 2 + 1, dtype=complex)
        spectrum[lines] = AMPLITUDE * phase * amplitude
        period = fourier.series(spectrum, count)
        series[name] = np.append(np.tile(period, periods + 1), period[0])
    values = runner.run(count * (periods + 1), REPEAT / count, series, outputs)
    last = fourier.amplitudes(values[count * periods : count * (periods + 1)], axis=0)[lines]
    interpolation = np.sinc(lines / count) ** 2  # inputs are linear between their samples
    return last / (AMPLITUDE * phase * interpolation)[:, None]


def _derived_raos(
    runner: Runner, inputs: dict[str, np.ndarray], outputs: Sequence[str], omega: np.ndarray
) -> np.ndarray:
    """RAOs (n, c) that follow from the directional derivatives."""
    a, b, c, d = runner.matrices(list(inputs), outputs)
    drive = np.stack(list(inputs.values()), axis=1)
    dynamic = 1j * omega[:, None, None] * np.eye(len(a)) - a
    state = np.linalg.solve(dynamic, (drive @ b.T)[..., None])[..., 0]
    return state @ c.T + drive @ d.T
