"""The runtime that all FMUs share: its cache, its data file, and its parts against closed forms."""

import re
import struct
import subprocess
import sys
import zipfile
import zlib
from dataclasses import replace
from pathlib import Path

import fmpy
import numpy as np
import pytest
from fmpy.fmi1 import FMICallException
from fmpy.simulation import instantiate_fmu

from fowtio.errors import ModelError, install_hint
from fowtio.export.fmu.archive import write_fmu
from fowtio.export.fmu.description import describe
from fowtio.export.fmu.runtime import binary
from fowtio.export.fmu.runtime.arrays import DATA_FILE, model_arrays, pack_arrays
from fowtio.export.fmu.simulation.runner import Runner
from fowtio.export.fmu.tables import REPEAT_PERIOD, FmuTables
from fowtio_model.mooring.dynamic import nonlinear_variance_factor
from fowtio_model.state_space.line_drag import LineDrag
from tests.support import ROOT
from tests.support.fmu_samples import (
    DRIFT_PER_WIND,
    HARMONIC,
    INTENSITY,
    MASS,
    NOISE_EDGES,
    NOISE_FACTOR,
    NOISE_SCALE,
    OMEGA,
    ROTOR_SPEED,
    WIND_SPEEDS,
    absorber,
    make,
    oscillator,
    scheduled,
)

STEADY = {"Wind.TurbulenceIntensity": 0.0}


@pytest.fixture(scope="module")
def two_points(tmp_path_factory) -> Path:
    return write_fmu(scheduled(), tmp_path_factory.mktemp("scheduled") / "scheduled.fmu")


def _binary(path: Path) -> bytes:
    with zipfile.ZipFile(path) as archive:
        (name,) = (n for n in archive.namelist() if n.startswith("binaries/"))
        return archive.read(name)


def _without_compilers(monkeypatch) -> None:
    monkeypatch.setenv("PATH", "")
    monkeypatch.setitem(sys.modules, "ziglang", None)


# --- platforms, compilers and the cache


def test_all_models_share_one_cached_binary(spring, tmp_path, monkeypatch):
    _without_compilers(monkeypatch)
    other = write_fmu(make(absorber(), "Absorber"), tmp_path / "absorber.fmu")
    assert _binary(other) == _binary(spring["2.0"])


def test_a_damaged_cache_entry_is_not_used(spring, tmp_path, monkeypatch):
    """Without a compiler the error names the one command that installs it."""
    for entry in binary.cache_folder().glob("fmi2-*"):
        (tmp_path / entry.name).write_bytes(entry.read_bytes()[1:])
    monkeypatch.setenv(binary.CACHE_VARIABLE, str(tmp_path))
    _without_compilers(monkeypatch)
    with pytest.raises(ModelError, match=re.escape(install_hint("fmu"))):
        write_fmu(make(oscillator(), "Spring"), tmp_path / "spring.fmu")
    assert not (tmp_path / "spring.fmu").exists()


@pytest.mark.parametrize(
    ("system", "machine", "expected"),
    [
        ("win32", "AMD64", "win64"),
        ("darwin", "arm64", "darwin_arm"),
        ("linux", "x86_64", "linux64"),
    ],
)
def test_the_default_target_is_the_host(monkeypatch, system, machine, expected):
    monkeypatch.setattr(sys, "platform", system)
    monkeypatch.setattr(binary.host, "machine", lambda: machine)
    assert binary.target_platforms("host") == (expected,)
    assert binary.target_platforms(f"aarch64, host,{expected}") == ("aarch64", expected)
    monkeypatch.setattr(binary.host, "machine", lambda: "riscv64")
    with pytest.raises(ModelError, match="--platform"):
        binary.target_platforms("host")


@pytest.mark.slow
def test_export_and_simulation_with_ziglang_alone(oc4_folder, tmp_path):
    """An empty cache and no program on PATH; the FMU has the binaries of all five platforms."""
    pytest.importorskip("ziglang")
    root = ROOT
    environment = {"PATH": "", "HOME": str(Path.home()), "PYTHONPATH": str(root)}
    environment[binary.CACHE_VARIABLE] = str(tmp_path / "cache")
    for arguments in (
        [
            "fmu",
            oc4_folder / "oc4.fowt",
            "--case",
            "white_noise",
            "--inputs",
            "sea",
            "--platform",
            "all",
        ],
        ["simulate", "oc4.fmu", "--duration", "60", "--no-figures"],
    ):
        command = [sys.executable, "-m", "fowtio", *arguments]
        subprocess.run(command, cwd=tmp_path, env=environment, check=True)
    with zipfile.ZipFile(tmp_path / "oc4.fmu") as archive:
        folders = {name.split("/")[1] for name in archive.namelist() if "binaries/" in name}
    assert folders == {"linux64", "win64", "aarch64-linux", "darwin64", "aarch64-darwin"}


# --- the data file


def _repacked(**changed) -> bytes:
    """Return the oscillator's file with other arrays and a valid checksum."""
    d = make(oscillator(), "Spring")
    return pack_arrays(d.token, model_arrays(d) | changed)


def _with_single(start: int, replacement: bytes) -> bytes:
    """Return a file with a valid checksum that ends with one float, and has changed bytes."""
    data = bytearray(_repacked(single=np.float32(1)))
    data[start : start + len(replacement)] = replacement
    data[8:12] = struct.pack("<I", zlib.adler32(data[12:]))
    return bytes(data)


DAMAGE = {
    "single has an unknown precision": lambda data: _with_single(-29, b"\2"),
    "it ends within single": lambda data: _with_single(-28, b"\3"),
    "single holds a number that is not": lambda data: _with_single(-8, struct.pack("<f", np.inf)),
    "cannot be opened": lambda data: None,
    "size is not that of a model": lambda data: b"",
    "checksum is wrong": lambda data: data[:-9] + bytes([data[-9] ^ 4]) + data[-8:],
    "it is damaged": lambda data: data[: len(data) // 2],
    "not a model for this binary": lambda data: data[:7] + b"\1" + data[8:],
    "another model": lambda data: pack_arrays("{0}", model_arrays(make(absorber(), "Absorber"))),
    "point0.b is missing or has another shape": lambda data: _repacked(**{"point0.b": [[1.0]]}),
    "input.column holds 1": lambda data: _repacked(**{"input.column": [1]}),
    "part lies outside": lambda data: _repacked(part=0.0),
}


@pytest.mark.parametrize("version", ["2.0", "3.0"])
@pytest.mark.parametrize("message", DAMAGE)
def test_a_damaged_data_file_is_an_fmi_error(spring, tmp_path, capfd, version, message):
    """No instance is made, and the logger gives the reason."""
    folder = Path(fmpy.extract(spring[version], tmp_path / "unpacked"))
    data = DAMAGE[message]((folder / DATA_FILE).read_bytes())
    (folder / DATA_FILE).unlink()
    if data is not None:
        (folder / DATA_FILE).write_bytes(data)
    with pytest.raises(Exception, match="Failed to instantiate"):
        instantiate_fmu(str(folder), fmpy.read_model_description(folder), "CoSimulation")
    assert message in capfd.readouterr().out


def test_a_runner_leaves_the_logger_of_fmpy_alone(spring, tmp_path, capfd):
    """FMPy has one logger for FMI 2 in a process; a freed one ends that process."""
    folder = Path(fmpy.extract(spring["2.0"], tmp_path / "unpacked"))
    (folder / DATA_FILE).unlink()
    with Runner(spring["2.0"]) as runner:
        runner.run(1, 0.1, {}, ["Position"])
    with pytest.raises(Exception, match="Failed to instantiate"):
        instantiate_fmu(str(folder), fmpy.read_model_description(folder), "CoSimulation")
    assert "cannot be opened" in capfd.readouterr().out


def test_simulate_reports_a_damaged_data_file(cli, spring, tmp_path):
    path = tmp_path / "damaged.fmu"
    with zipfile.ZipFile(spring["2.0"]) as source, zipfile.ZipFile(path, "w") as target:
        for name in source.namelist():
            target.writestr(name, source.read(name) + struct.pack("d", 1.0) * (name == DATA_FILE))
    done = cli("simulate", path, "-o", tmp_path / "out", "--json")
    assert done.code == 1
    assert "checksum is wrong" in done.err
    assert "internal error" not in done.err


@pytest.mark.parametrize("version", ["2.0", "3.0"])
def test_resources_in_a_folder_whose_uri_has_escapes(spring, tmp_path, version):
    folder = fmpy.extract(spring[version], tmp_path / "a b%41#ø")
    found = fmpy.simulate_fmu(folder, stop_time=1.0, fmi_type="CoSimulation")
    assert found["Position"][-1] == 2.0


def test_a_model_that_diverges_is_an_error(tmp_path):
    description = make(oscillator(zeta=-0.5), "Unstable")
    path = write_fmu(replace(description, model_exchange=False), tmp_path / "unstable.fmu")
    with Runner(path) as runner, pytest.raises(ModelError, match="diverged"):
        runner.run(10, 500.0, {}, ["Position"], {"Initial.Position": 1.0})


# --- turbulence, periodic loads and operating points


@pytest.mark.extended
def test_turbulence_has_the_cross_spectra_of_its_table(two_points):
    """Over one period, in which lines of fixed amplitude have their exact variance."""
    names, start = ["Wind.HubSpeed", "SmallLoad", "LargeLoad"], {"Rotor.PeriodicLoads": 0.0}
    with Runner(two_points) as runner:
        series = runner.run(12000, 0.3, {}, names, start)
        other = runner.run(12000, 0.3, {}, names, start | {"Wind.Seed": 2})
        between = runner.run(300, 0.01, {}, names, start)
    assert series[-1] == pytest.approx(series[0], rel=1e-6)
    factor = NOISE_FACTOR * INTENSITY * WIND_SPEEDS[0] / NOISE_SCALE
    known = np.einsum("n,nri,nrj->ij", np.diff(NOISE_EDGES), factor, factor.conj()).real
    size = np.sqrt(np.outer(np.diag(known), np.diag(known)))
    # The wind has one source. Products of two sources average out over 3,240 lines: 1 / sqrt(3240).
    assert series[:-1, 0].var() == pytest.approx(known[0, 0], rel=1e-5)
    assert np.cov(series[:-1].T) / size == pytest.approx(known / size, abs=0.05)
    assert abs(np.corrcoef(series[:, 0], other[:, 0])[0, 1]) < 0.1
    # Between the samples of 0.05 s, a cubic errs by 3 (ω h)^4 / 128 = 2e-4 at 1 Hz.
    lines = np.fft.rfft(series[:-1, 0]) / 6000
    phase = 2j * np.pi * np.outer(np.arange(301) * 0.01, np.arange(1, len(lines))) / REPEAT_PERIOD
    exact = WIND_SPEEDS[0] + (np.exp(phase) @ lines[1:]).real
    assert np.abs(between[:, 0] - exact).max() < 1e-3 * series[:, 0].std()


def test_wind_from_outside_ends_the_turbulence_unless_it_is_set(two_points):
    with Runner(two_points) as runner:
        names, wind = ["Wind.HubSpeed", "LargeLoad"], {"Wind.Speed": 10.5}
        ended = runner.run(200, 0.1, wind, names)
        gradients = runner.run(200, 0.1, wind, names, {"Wind.GradientIntensity": 0.1})
        kept = runner.run(200, 0.1, wind, names, {"Wind.TurbulenceIntensity": 0.2})
    moving = [list(np.ptp(series, axis=0) > 1e-9) for series in (ended, gradients, kept)]
    assert moving == [[False, False], [False, True], [True, True]]


def test_periodic_loads_follow_the_azimuth(two_points):
    names, azimuth = (
        ["SmallLoad", "Root", "Position", "Velocity"],
        np.arange(201) * 0.1 * ROTOR_SPEED,
    )
    with Runner(two_points) as runner:
        found = runner.run(200, 0.1, {}, names, STEADY | {"Initial.Position": 1.0})
    load, root, position, velocity = found.T
    assert load == pytest.approx((HARMONIC * np.exp(3j * azimuth)).real, abs=1e-9)
    assert root == pytest.approx(position * np.cos(azimuth) + velocity * np.sin(azimuth), abs=1e-9)


@pytest.mark.parametrize("kind", ["CoSimulation", "ModelExchange"])
def test_the_motion_continues_from_one_operating_point_to_the_next(two_points, kind):
    """The wind jumps from below the first point to above the second, and back.

    Both points have the same static response, so the position is known when the motion has decayed.
    """
    time = [0, 100, 100, 700, 700, 1300]
    wind = np.array(
        list(zip(time, [9, 9, 15, 15, 9, 9], strict=True)),
        dtype=[("time", float), ("Wind.Speed", float)],
    )
    found = fmpy.simulate_fmu(
        two_points,
        fmi_type=kind,
        stop_time=1300,
        output_interval=1.0,
        input=wind,
        relative_tolerance=1e-7,
        start_values={"Wind.Speed": 9.0},
    )
    position = np.interp([99, 699, 1299], found["time"], found["Position"])
    assert position == pytest.approx(DRIFT_PER_WIND * np.array([9, 15, 9]), abs=1e-3)
    # The first point alone would overshoot by exp(-π ζ / sqrt(1 - ζ²)) of the jump, for ζ = 0.1.
    overshoot = found["Position"].max() / DRIFT_PER_WIND - 15
    assert overshoot == pytest.approx(6 * 0.729, rel=0.02)  # samples of 1 s miss the peak
    # The second point takes over after 11 s without a jump: the energy of the motion only falls.
    late = (found["time"] > 101) & (found["time"] < 150)
    energy = (found["Position"] - 15 * DRIFT_PER_WIND) ** 2 + (found["Velocity"] / OMEGA) ** 2
    late &= np.diff(found["time"], prepend=-1.0) > 0  # an event of the status repeats its time
    ratio = energy[late][1:] / energy[late][:-1]
    assert np.all((ratio < 1) & (ratio > np.exp(-4 * 0.14 * OMEGA)))


def test_each_operating_point_has_its_own_dynamics(two_points):
    """The amplitude at resonance is F / (2 ζ k); between the points, the mean of both."""
    time = np.arange(2001) * 0.1
    for wind, zetas in ((10.0, [0.1]), (12.0, [0.1, 0.14]), (14.0, [0.14])):
        with Runner(two_points) as runner:
            inputs = {"Wind.Speed": wind, "Force": np.sin(OMEGA * time)}
            found = runner.run(2000, 0.1, inputs, ["Position"], STEADY)[1700:]
        known = np.mean(1 / (2 * np.array(zetas) * MASS * OMEGA**2))
        assert np.ptp(found) / 2 == pytest.approx(known, rel=0.002)  # sampling: (ω h)² / 5


@pytest.mark.parametrize(("growth", "gains"), [(0.8, [0.6, 1, 2.6]), (-0.4, [1.2, 1, 0.6])])
@pytest.mark.extended
def test_line_drag_grows_with_the_amplitude(tmp_path, growth, gains):
    """A sine at 0.5, 1 and 3 times the reference amplitude, on a constant that is not changed."""
    drag = LineDrag(
        outputs=("Position",),
        growth=np.array([growth]),
        amplitude=np.ones(1),
        centre=np.ones(1),
        corner=0.1,
    )
    direct = replace(oscillator(), c=np.zeros((3, 2)), d=np.eye(3, 1))
    description = make(drag.filtered(direct), "Line", tables=FmuTables(line_drag=(drag,)))
    time, passed = np.arange(4001) * 0.05, 1j / (1j + 0.1)
    scale = np.sqrt(nonlinear_variance_factor(np.array(1 + growth)))
    with Runner(write_fmu(description, tmp_path / "line.fmu")) as runner:
        for amplitude, gain in zip((0.5, 1.0, 3.0), gains, strict=True):
            wave = amplitude / abs(passed) * np.exp(1j * time)
            found = runner.run(4000, 0.05, {"Force": scale * (5 + wave.real)}, ["Position"])[:, 0]
            known = 2 + 5 + (wave * (1 + (gain - 1) * passed)).real
            # inputs are straight within a step: (ω h)² / 12 of an amplitude of up to 8
            assert found[3000:] == pytest.approx(known[3000:], abs=3e-3)
        a, b, c, d = runner.matrices(["Force"], ["Position"])
    at_rest = (d + c @ np.linalg.solve(1j * np.eye(len(a)) - a, b)).item() * scale
    assert at_rest == pytest.approx(1 - growth * passed)


def test_a_stored_state_restores_the_turbulence(two_points, tmp_path):
    folder = fmpy.extract(two_points, tmp_path / "unpacked")
    model = fmpy.read_model_description(folder)
    reference = {v.name: v.valueReference for v in model.modelVariables}
    fmu = instantiate_fmu(folder, model, "CoSimulation")
    fmu.setupExperiment()
    fmu.enterInitializationMode()
    fmu.exitInitializationMode()
    fmu.doStep(0.0, 1.0)
    state, found = fmu.getFMUstate(), []
    for intensity in (None, 0.3, None):
        fmu.setFMUstate(state)
        if intensity:
            fmu.setReal([reference["Wind.TurbulenceIntensity"]], [intensity])
        fmu.doStep(1.0, 2.0)
        found += fmu.getReal([reference["Position"]])
    fmu.freeInstance()
    assert found[0] == found[2] != found[1]


@pytest.mark.extended  # it compiles the runtime of FMI 3
@pytest.mark.parametrize("interface", ["CoSimulation", "ModelExchange"])
def test_fmi3_returns_its_start_values_before_the_initialisation(interface, tmp_path):
    """FMI 3.0, "State: Instantiated": they are those of modelDescription.xml, or those set."""
    path = write_fmu(scheduled(), tmp_path / "scheduled.fmu", version="3.0")
    description = fmpy.read_model_description(path)
    variables = {variable.name: variable for variable in description.modelVariables}
    starts = {name: float(v.start) for name, v in variables.items() if v.start is not None}
    fmu = instantiate_fmu(fmpy.extract(path, tmp_path / "unpacked"), description, interface)

    def get(name: str) -> float:
        return getattr(fmu, f"get{variables[name].type}")([variables[name].valueReference])[0]

    assert {variables[name].type for name in starts} == {"Float64", "Int32"}
    assert {name: get(name) for name in starts} == starts
    for name in variables.keys() - starts:  # time, outputs, states and their derivatives
        with pytest.raises(FMICallException):
            get(name)

    changed = {"Sea.Hs": 2.5, "Sea.Seed": 7, "Force": -3.0, "Wind.Speed": 12.0}
    for name, value in changed.items():
        getattr(fmu, f"set{variables[name].type}")([variables[name].valueReference], [value])
    assert {name: get(name) for name in starts} == starts | changed
    fmu.reset()
    assert {name: get(name) for name in starts} == starts
    fmu.freeInstance()


@pytest.mark.parametrize(
    ("zetas", "before", "after"), [((0, 0, 0.5), 16, 9), ((0.5, 0, 0), 12, 19)]
)
def test_a_new_operating_point_continues_the_motion_of_its_neighbour(
    tmp_path, zetas, before, after
):
    """The point in the middle is undamped, and the motion of the far one has decayed."""
    speeds = 10.0, 14.0, 18.0
    calm = {
        "inputs": ("wind",),
        "input_units": ("m/s",),
        "b": np.zeros((2, 1)),
        "d": np.zeros((3, 1)),
    }
    spaces = (
        replace(oscillator(zeta=zeta), start=np.array([speed]), **calm)
        for speed, zeta in zip(speeds, zetas, strict=True)
    )
    description = describe(*spaces, identifier="Three", wind_speed=speeds, model_exchange=False)
    wind = {"Wind.Speed": np.repeat([before, after], [500, 2501])}
    with Runner(write_fmu(description, tmp_path / "three.fmu")) as runner:
        position = runner.run(3000, 0.1, wind, ["Position"], {"Initial.Position": 1.0})
    assert np.ptp(position[-100:]) / 2 == pytest.approx(1.0, rel=0.01)
