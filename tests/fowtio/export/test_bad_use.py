"""Bad use: FMI-conformant errors, never a crash, under sanitizers and valgrind; and the FMI 3
functions through ctypes.
"""

import ctypes
import math
import os
import shutil
import subprocess
from dataclasses import replace
from itertools import product
from pathlib import Path

import fmpy
import numpy as np
import pytest

import fowtio
from fowtio.export.fmu.archive import write_fmu
from fowtio.export.fmu.runtime.arrays import model_arrays, pack_arrays
from fowtio.export.fmu.runtime.binary import find_compiler, runtime_sources
from fowtio.export.fmu.tables import rotor_table
from fowtio_model.turbine.control.closed_loop import RotorInWind
from tests.support.fmu_samples import WIND_SPEEDS, make, oscillator, scheduled
from tests.support.models import shared_model

pytestmark = pytest.mark.extended

DRIVER, INSTANCES = (Path(__file__).with_name(name) for name in ("driver.c", "instances.c"))
FMI2 = runtime_sources("2.0")[0]
SANITIZERS = ("-g", "-fsanitize=address,undefined,float-cast-overflow", "-fno-sanitize-recover=all")
WARNINGS = ("-Wall", "-Wextra", "-Wpedantic", "-Wshadow", "-Wstrict-prototypes", "-Wconversion")


def _names() -> list[str]:
    """Return the compiler's definitions of token and value references that the driver needs."""
    d = make(oscillator(), "Spring")
    return [
        f'-DTOKEN="{d.token}"',
        f"-DFORCE={d.reference('Force')}u",
        f"-DPOSITION={d.reference('Position')}u",
    ]


def _compiled(program: Path, *arguments) -> Path:
    subprocess.run(
        ["gcc", "-std=c99", f"-I{FMI2.parent}", "-o", program, *arguments, "-lm"], check=True
    )
    return program


def _resources(path: Path, folder: Path) -> str:
    """Unpack an FMU, and return the URI of its resources."""
    return Path(fmpy.extract(path, folder / "unpacked"), "resources").as_uri()


def _output(*command, **environment) -> str:
    done = subprocess.run(command, capture_output=True, text=True, env=os.environ | environment)
    if "LeakSanitizer has encountered a fatal error" in done.stderr:  # where tracing is forbidden
        return _output(*command, ASAN_OPTIONS="detect_leaks=0")
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_bad_use_under_the_sanitizers(spring, tmp_path):
    program = _compiled(tmp_path / "driver", *SANITIZERS, *_names(), DRIVER, FMI2)
    assert "refusals told" in _output(program, _resources(spring["2.0"], tmp_path))


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("valgrind") is None, reason="valgrind is not installed")
def test_bad_use_under_valgrind(spring, tmp_path):
    program = _compiled(tmp_path / "driver", "-g", *_names(), DRIVER, FMI2)
    options = "--quiet --error-exitcode=9 --leak-check=full --errors-for-leak-kinds=definite"
    _output("valgrind", *options.split(), program, _resources(spring["2.0"], tmp_path))


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("wine") is None, reason="Wine is not installed")
def test_the_binary_for_windows_under_wine(tmp_path):
    """The driver against the DLL, whose URI has a drive, a space and a non-ASCII letter."""
    pytest.importorskip("ziglang")
    path = write_fmu(make(oscillator(), "Spring"), tmp_path / "spring.fmu", platform="win64")
    resources = _resources(path, tmp_path / "a ø").replace("file:///", "file:///Z:/")
    library = shutil.copy(tmp_path / "a ø/unpacked/binaries/win64/Spring.dll", tmp_path)
    program = tmp_path / "driver.exe"
    # The runtime's own name is in its table of exports, and the driver asks for that.
    library = Path(library).rename(tmp_path / "fowtio.dll")
    subprocess.run(
        [*find_compiler("win64"), "-s", *_names(), "-o", program, DRIVER, library], check=True
    )
    prefix = os.environ.get("WINEPREFIX", str(tmp_path / "prefix"))
    found = _output(
        "wine", program, resources, WINEPREFIX=prefix, WINEDEBUG="-all", LC_ALL="C.UTF-8"
    )
    assert "refusals told" in found


@pytest.fixture(scope="module")
def sanitized(tmp_path_factory) -> Path:
    """The program instances.c with the sanitizers."""
    return _compiled(
        tmp_path_factory.mktemp("instances") / "instances", "-O1", *SANITIZERS, INSTANCES
    )


@pytest.mark.slow
def test_many_instances_of_a_whole_model(parked, sanitized, tmp_path):
    """The sanitizers find nothing; the memory of 2,000 instances stays flat."""
    token, resources = parked.description.token, _resources(parked.files["2.0"], tmp_path)
    _output(sanitized, token, "20", resources, ASAN_OPTIONS="detect_leaks=0")  # the count tells
    program = _compiled(tmp_path / "instances", "-O3", INSTANCES)
    # A fixed threshold makes glibc return freed series to the system.
    grown = int(_output(program, token, "2000", resources, MALLOC_MMAP_THRESHOLD_="131072"))
    print(f"2,000 instances: {grown} kB")
    assert grown < 200  # kB: sixteen bytes are kept of each, 32 allocated


@pytest.mark.slow
def test_an_individual_pitch_with_sound_and_damaged_data(oc4_folder, sanitized, tmp_path):
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    options = {"inputs": ["wind", "individual_pitch"], "controller": "none", "wind_speeds": []}
    exported = fowtio.export_fmu(model, tmp_path, check=None, **options)
    d = exported.description
    resources = _resources(exported.files["2.0"], tmp_path)
    _output(sanitized, d.token, "3", resources, ASAN_OPTIONS="detect_leaks=0")
    folders = []
    for k, (name, damaged) in enumerate(_damaged(model_arrays(d))):
        if name.startswith("blade_pitch"):
            folders.append(tmp_path / f"{k}_{name}")
            folders[-1].mkdir()
            (folders[-1] / "model.bin").write_bytes(pack_arrays(d.token, damaged))
    loaded = int(_output(sanitized, d.token, "0", *folders, ASAN_OPTIONS="detect_leaks=0"))
    assert 0 < loaded < len(folders)


@pytest.mark.slow
def test_a_moving_base_under_the_sanitizers(oc4_folder, sanitized, tmp_path):
    model = shared_model(oc4_folder / "oc4_operating.fowt")
    exported = fowtio.export_fmu(model, tmp_path, inputs=["motion"], wind_speeds=[12], check=None)
    resources = _resources(exported.files["2.0"], tmp_path)
    grown = _output(
        sanitized, exported.description.token, "3", resources, ASAN_OPTIONS="detect_leaks=0"
    )
    assert grown.strip().lstrip("-").isdecimal()  # it has reached its last line


def _damaged(arrays: dict):
    """Yield a name and all arrays, with the named one missing, resized or out of range."""
    for name, values in arrays.items():
        array = np.atleast_1d(values)
        yield name, {key: kept for key, kept in arrays.items() if key != name}
        changed = [array * np.float64(0) + value for value in (-1.0, 0.0, 99.0, 1e300)]
        changed += [array[:-1], array[..., :0], np.concatenate([array, array])]
        yield from ((name, arrays | {name: other}) for other in changed)


@pytest.mark.slow
def test_data_files_with_a_valid_checksum_and_wrong_contents(oc4_folder, sanitized, tmp_path):
    """Each array of a model with all parts is damaged in eight ways, under the sanitizers."""
    model = shared_model(oc4_folder / "input" / "operating.fst")
    rotor = model.turbines[0].rotor(model)
    winds = [RotorInWind(rotor=rotor, speed=speed, disk_wind_std=0.0) for speed in WIND_SPEEDS]
    table = rotor_table(winds, WIND_SPEEDS, rotor.performance, controller=True, step=0.05)
    d = scheduled(replace(table, wake=table.control.wake))
    arrays, folders = model_arrays(d), []
    for k, (name, damaged) in enumerate([("period", arrays), *_damaged(arrays)]):
        series = name.startswith(("sea", "turbulence1", "parameter", "period", "drag"))
        folders.append(tmp_path / f"{k}_{name}{'_series' * series}")
        folders[-1].mkdir()
        (folders[-1] / "model.bin").write_bytes(pack_arrays(d.token, damaged))
    _output(sanitized, d.token, "3", folders[0], ASAN_OPTIONS="detect_leaks=0")
    loaded = int(_output(sanitized, d.token, "0", *folders, ASAN_OPTIONS="detect_leaks=0"))
    print(f"{len(folders) - 1} damaged files, of which {loaded - 1} were loaded")
    assert 1 < loaded < len(folders)


@pytest.mark.slow
def test_the_sources_compile_without_warnings(tmp_path):
    """Without optimisation; the slow test adds what only the optimiser finds."""
    for version in ("2.0", "3.0"):
        _without_warnings(tmp_path, version, "-O0")


@pytest.mark.slow
def test_the_optimiser_has_no_warnings(tmp_path):
    for version, level in product(("2.0", "3.0"), ("-O2", "-O3")):
        _without_warnings(tmp_path, version, level)


def _without_warnings(folder: Path, version: str, level: str) -> None:
    flags = (*WARNINGS, "-Wno-sign-conversion", "-Werror", level)
    _compiled(folder / "object.o", "-c", *flags, runtime_sources(version)[0])


@pytest.fixture
def three(spring, tmp_path):
    """The FMI 3 library of the oscillator through ctypes, and a maker of instances."""
    folder = Path(fmpy.extract(spring["3.0"], tmp_path / "unpacked"))
    library = ctypes.CDLL(str(next(folder.glob("binaries/*/*"))))
    library.fmi3InstantiateCoSimulation.restype = ctypes.c_void_p
    d = make(oscillator(), "Spring")

    def instance(token=d.token, event_mode=False):
        make_one = library.fmi3InstantiateCoSimulation
        return make_one(
            b"one",
            token.encode(),
            os.fsencode(folder / "resources"),
            False,
            False,
            ctypes.c_bool(event_mode),
            False,
            None,
            ctypes.c_size_t(0),
            None,
            None,
            None,
        )

    def call(name, c, *arguments):
        return getattr(library, name)(ctypes.c_void_p(c), *arguments)

    return instance, call, d


ERROR = 3


def test_fmi3_refuses_what_it_should(three):
    instance, call, d = three
    assert instance(token="another model") is None
    assert instance(event_mode=True) is None
    c = instance()
    force = (ctypes.c_uint32 * 1)(d.reference("Force"))
    value = (ctypes.c_double * 1)(1.0)
    one = ctypes.c_size_t(1)
    step = [ctypes.c_bool() for _ in range(3)]
    last = ctypes.c_double()

    def advance(t, h):
        return call(
            "fmi3DoStep",
            c,
            ctypes.c_double(t),
            ctypes.c_double(h),
            True,
            *(ctypes.byref(s) for s in step),
            ctypes.byref(last),
        )

    assert advance(0.0, 0.1) == ERROR  # before initialisation
    start = (
        ctypes.c_bool(False),
        ctypes.c_double(0),
        ctypes.c_double(0),
        ctypes.c_bool(True),
        ctypes.c_double(1.0),
    )
    assert call("fmi3EnterInitializationMode", c, *start) == 0
    assert call("fmi3EnterInitializationMode", c, *start) == ERROR
    assert call("fmi3ExitInitializationMode", c) == 0
    for bad in (math.nan, math.inf):
        assert call("fmi3SetFloat64", c, force, one, (ctypes.c_double * 1)(bad), one) == ERROR
    assert call("fmi3SetFloat64", c, (ctypes.c_uint32 * 1)(999999), one, value, one) == ERROR
    assert call("fmi3SetFloat64", c, force, one, value, ctypes.c_size_t(2)) == ERROR
    for name in (
        "fmi3GetFloat32",
        "fmi3GetInt8",
        "fmi3GetUInt64",
        "fmi3GetBoolean",
        "fmi3GetString",
    ):
        assert call(name, c, force, one, value, one) == ERROR
    for h in (0.0, -1.0, math.nan, 5.0):  # the last beyond the stop time
        assert advance(0.0, h) == ERROR
    assert advance(0.0, 0.5) == 0
    assert last.value == 0.5
    for name in ("fmi3EnterConfigurationMode", "fmi3EnterStepMode", "fmi3EnterContinuousTimeMode"):
        assert call(name, c) == ERROR
    assert call("fmi3Terminate", c) == 0
    assert advance(0.5, 0.1) == ERROR
    for _ in range(3):
        call("fmi3FreeInstance", c)
    assert advance(0.0, 0.1) == ERROR
    assert call("fmi3Reset", None) == ERROR
