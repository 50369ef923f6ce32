"""Export of a study as an FMU: description, sources, compiler, archive."""

from __future__ import annotations

import importlib.util
import platform as host
import re
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

import numpy as np

from fowtio.alerts import Alert, by_severity, concerning
from fowtio.analysis.assembly import Assembly, as_assembly
from fowtio.analysis.build import build
from fowtio.analysis.model import Model
from fowtio.analysis.wind import turbulence_intensity
from fowtio.atomic import atomic_file, inside, remove_file, work_folder
from fowtio.checks import all_alerts
from fowtio.errors import ModelError
from fowtio.fmu.description import GROUPS, Description, OperatingRange, describe
from fowtio.fmu.linear_model import Linearised, linearise
from fowtio.fmu.omissions import jonswap_sea, omission_alerts
from fowtio.fmu.reference import write_reference
from fowtio.fmu.sources import write_sources
from fowtio.fmu.tables import (
    SEA_TOP,
    Inside,
    RotorTable,
    SeaTable,
    TurbulenceTable,
    rotor_table,
    sea_table,
    turbulence_table,
)
from fowtio.formats.text import is_number, number
from fowtio.progress import accepts_progress, log
from fowtio.study.case import load
from model.describe import brief_repr
from model.environment.sea import SeaState
from model.environment.wind import WindState
from model.reduce.equations import mechanical_dofs, sensor_rows
from model.reduce.state_space import modal_form
from model.reduce.wind_filter import averaging_filter, rotor_gain

VERSIONS = ("2.0", "3.0")
CONTROLLERS = ("deck", "none")
SEA_STEP = 0.05  # rad/s, largest step of the internal sea's table of forces
PLATFORMS = {
    "linux64": ("linux64", "x86_64-linux", ".so", ("gcc", "cc", "clang"), ("-fPIC",)),
    "win64": ("win64", "x86_64-windows", ".dll", ("x86_64-w64-mingw32-gcc",), ("-static-libgcc",)),
    "aarch64": ("aarch64-linux", "aarch64-linux", ".so", ("aarch64-linux-gnu-gcc",), ("-fPIC",)),
    "darwin64": ("darwin64", "x86_64-darwin", ".dylib", (), ("-fPIC",)),
    "darwin_arm": ("aarch64-darwin", "aarch64-darwin", ".dylib", (), ("-fPIC",)),
}  # folders of FMI 2.0 and 3.0, suffix, compilers, compiler options
ZIG_TARGETS = {
    "linux64": "x86_64-linux-gnu.2.17",
    "win64": "x86_64-windows-gnu",
    "aarch64": "aarch64-linux-gnu.2.17",
    "darwin64": "x86_64-macos",
    "darwin_arm": "aarch64-macos",
}  # of the compiler in the package ziglang
FLAGS = (
    "-std=c99",
    "-O3",
    "-Wall",
    "-Wextra",
    "-Wpedantic",
    "-Wshadow",
    "-Wstrict-prototypes",
    "-Werror",
    "-fvisibility=hidden",
)


@dataclass(frozen=True, eq=False, kw_only=True)
class Exported:
    """An exported study.

    Attributes
    ----------
    files : dict of str to Path
        FMU of each FMI version.
    linearised : Linearised
        The model behind.
    alerts : tuple of Alert
        Warnings about the model in the exported load case, and what the FMU omits.
    """

    files: dict[str, Path]
    description: Description
    linearised: Linearised
    alerts: tuple[Alert, ...] = ()

    __repr__ = brief_repr


@accepts_progress
def export_fmu(
    model: Model | Assembly,
    path: str | Path,
    *,
    state: str | None = None,
    versions: Sequence[str] = ("2.0",),
    inputs: Sequence[str] = GROUPS,
    controller: str = "deck",
    points: Mapping[str, Sequence[float]] | None = None,
    headings: Sequence[float] = (),
    moorings: bool = True,
    model_exchange: bool = True,
    order: int | None = None,
    platform: str = "linux64",
) -> Exported:
    """Write the model of a study as an FMU that covers its wind speeds.

    Parameters
    ----------
    model : Model or StudyResults
        A model has the load cases and settings of its study; the results of `analyse` have their
        own.
    path : str or Path
        File to write, which gets the suffix .fmu, or a folder for one that is named after the
        study; with several versions "_fmi2" and "_fmi3" are added to its stem.
    state : str, optional
        Name of the load case whose operating point, drag and exciting forces are taken, by default
        the first.
    versions : sequence of str
        FMI versions, of VERSIONS.
    inputs : sequence of str
        Groups of inputs, of GROUPS; those that the load case cannot have are left out, such as wind
        in a calm.
    controller : str
        "deck": the controller that the deck names, if there is one, acts inside; "none": blade
        pitch and generator torque are inputs.
    points : mapping of str to (x, y, z), optional
        Points where something is attached, from the origin [m]: their motions
        become outputs, forces there become inputs.
    headings : sequence of float
        Of the waves that elevations from outside belong to [rad], by default that of the load case.
        The inputs are Wave.Elevation, Wave.Elevation2, ...
    moorings : bool
        False leaves the mooring lines out; their fairleads are then points.
    model_exchange : bool
        Whether Model Exchange is offered beside Co-Simulation; never with the controller inside.
    order : int, optional
        States to keep by balanced reduction, by default all.
    platform : str
        Of PLATFORMS.

    Raises
    ------
    ModelError
        A name is not known, drag does not converge, or no compiler for the platform is installed.
    """
    _check_names("group of inputs", inputs, GROUPS)
    _check_names("FMI version", versions, VERSIONS)
    _check_names("platform", [platform], (*PLATFORMS, "all"))
    _check_names("controller", [controller], CONTROLLERS)
    find_compilers(platform)  # before the work
    assembly = as_assembly(model)
    source = assembly.model.source
    path = _target(Path(path), source.study.path.stem if source else "model")
    linearised = linearise(
        assembly,
        state,
        inputs=inputs,
        points=points,
        headings=headings,
        moorings=moorings,
        order=order,
    )
    log.info("splitting into modes")
    complete = linearised.complete
    omitted = list(omission_alerts(complete, linearised.exported, internal_sea="sea" in inputs))
    doubts = concerning(all_alerts(assembly.model, [complete]), [complete.case.name])
    alerts = tuple(by_severity([*doubts, *omitted]))
    description = _describe(linearised, path, inputs, controller, model_exchange, omitted)
    files = {}
    for version in versions:
        log.info(f"compiling for FMI {version}")
        target = path if len(versions) == 1 else path.with_name(f"{path.stem}_fmi{version[0]}.fmu")
        files[version] = write_fmu(description, target, version=version, platform=platform)
    return Exported(files=files, description=description, linearised=linearised, alerts=alerts)


def _target(path: Path, name: str) -> Path:
    """The file to write: in a folder it is named after the study."""
    if path.is_dir():
        return path / f"{name}.fmu"
    return path if path.suffix == ".fmu" else path.with_name(f"{path.name}.fmu")


def export_study(study: Path, path: Path | None = None, **options) -> Exported:
    """Write a study as an FMU.

    Parameters
    ----------
    path : Path, optional
        As in `export_fmu`, by default named after the study.
    """
    model = build(load(study))
    return export_fmu(model, path or inside(".", f"{study.stem}.fmu"), **options)


def parse_options(
    fmi: str, inputs: str, interface: str, points: Sequence[str], headings: Sequence[float]
) -> dict:
    """Return options of `export_fmu` from texts.

    Parameters
    ----------
    fmi : str
        "2", "3" or "both".
    inputs : str
        Groups of inputs, separated by commas, or "all".
    interface : str
        "cs" or "both".
    points : sequence of str
        Such as "crane=20,0,15".
    headings : sequence of float
        [deg]

    Raises
    ------
    ModelError
        A text is another one.
    """
    versions = {"2": VERSIONS[:1], "3": VERSIONS[1:], "both": VERSIONS}
    if fmi.removesuffix(".0") not in versions:
        raise ModelError(f"FMI version is {fmi!r}; there are 2, 3 and both")
    if interface not in ("cs", "both"):
        raise ModelError(f"interface is {interface!r}; there are cs and both")
    groups = tuple(part.strip() for part in inputs.split(",") if part.strip())
    return {
        "versions": versions[fmi.removesuffix(".0")],
        "inputs": GROUPS if inputs == "all" else groups,
        "model_exchange": interface == "both",
        "points": dict(map(_named_point, points)),
        "headings": [float(np.radians(heading)) for heading in headings],
    }


def _named_point(text: str) -> tuple[str, tuple[float, ...]]:
    """Name and position of a text such as "crane=20,0,15"."""
    name, _, position = text.partition("=")
    parts = [part.strip() for part in position.split(",")]
    if len(parts) != 3 or not all(map(is_number, parts)):
        raise ModelError(f"--point is {text!r}; expected a name and a place, such as crane=20,0,15")
    return name.strip(), tuple(map(number, parts))


def write_fmu(
    description: Description, path: str | Path, *, version: str = "2.0", platform: str = "linux64"
) -> Path:
    """Write an FMU from its description. The same description gives the same bytes.

    Parameters
    ----------
    version, platform : str
        Of VERSIONS and PLATFORMS; "all" for binaries of all platforms in one file.

    Raises
    ------
    ModelError
        There is no compiler, or it fails.
    """
    compilers, path = find_compilers(platform), Path(path)
    with atomic_file(path) as temporary:
        folder = temporary.parent.absolute() / "unpacked"
        write_sources(description, version, folder)
        for name, compiler in compilers.items():
            folder_2, folder_3, suffix, *_ = PLATFORMS[name]
            binaries = work_folder(folder, "binaries", folder_2 if version == "2.0" else folder_3)
            library = binaries / (description.identifier + suffix)
            compile_library(folder / "sources", library, compiler)
            for other in set(binaries.iterdir()) - {library}:  # import libraries
                remove_file(binaries, other.name)
            if name == this_platform():
                write_reference(description, version, library, folder / "documentation")
        _pack(folder, temporary)
    return path


def compile_library(
    sources: Path, binary: Path, compiler: Sequence[str], flags: Sequence[str] = FLAGS
) -> None:
    """Compile the sources of an FMU.

    Parameters
    ----------
    sources : Path
        Folder with `fmi2.c` or `fmi3.c`.

    Raises
    ------
    ModelError
        With the messages of the compiler.
    """
    main = "fmi2.c" if (sources / "fmi2.c").is_file() else "fmi3.c"
    strip = () if any(f.startswith(("-g", "-fsanitize")) for f in flags) else ("-s",)
    options = (*flags, "-shared", *strip)
    command = [*compiler, *options, "-o", str(binary), main, "-lm"]
    done = subprocess.run(command, cwd=sources, capture_output=True, text=True, check=False)
    if done.returncode:
        raise ModelError(f"{compiler[0]} could not compile the FMU:\n{done.stderr.strip()[:2000]}")


def find_compilers(platform: str) -> dict[str, Sequence[str]]:
    """Return the command of an installed compiler for a platform, or for each of "all".

    Raises
    ------
    ModelError
        With the package to install.
    """
    zig = importlib.util.find_spec("ziglang") is not None
    if platform == "all" and not zig:
        raise ModelError("binaries of all platforms need the compiler zig: pip install ziglang")
    return {name: _compiler(name, zig) for name in (PLATFORMS if platform == "all" else [platform])}


def this_platform() -> str:
    """Platform of this computer, of PLATFORMS; empty for another."""
    arm = host.machine().lower() in ("arm64", "aarch64")
    known = {"linux": ("linux64", "aarch64"), "darwin": ("darwin64", "darwin_arm")}
    return known.get(sys.platform, ("win64" if sys.platform == "win32" else "", ""))[arm]


def _compiler(platform: str, zig: bool) -> Sequence[str]:
    """Command of the compiler of one platform."""
    names = PLATFORMS[platform][3]
    for name in names:
        if shutil.which(name):
            return (name, *PLATFORMS[platform][4])
    if zig:
        quiet = "-Wno-unused-command-line-argument"  # -fPIC says nothing on Windows
        target = ("-target", ZIG_TARGETS[platform])
        return (sys.executable, "-m", "ziglang", "cc", *target, "-fPIC", quiet)
    package = {"linux64": "gcc", "win64": "gcc-mingw-w64-x86-64"}.get(platform)
    debian = f"; on Debian: apt-get install {package}" if package else ""
    raise ModelError(f"no compiler for {platform} is installed: pip install ziglang{debian}")


def _check_names(kind: str, names: Sequence[str], known: Sequence[str]) -> None:
    for name in names:
        if name not in known:
            raise ModelError(f"{kind} {name!r} is unknown; there are {', '.join(known)}")


def _describe(
    linearised: Linearised,
    path: Path,
    inputs: Sequence[str],
    controller: str,
    model_exchange: bool,
    omitted: Sequence[Alert],
) -> Description:
    model = linearised.exported.model
    inside = _inside(model, linearised, inputs, controller)
    outside = {*inputs, "point"}
    if inside.rotor is not None and inside.rotor.control is not None:
        outside -= {"rotor"}
        model_exchange = False  # the controller works in steps of its own
    return describe(
        linearised.space,
        modal_form(linearised.space),
        identifier=re.sub(r"\W|^(?=\d)", "_", path.stem),
        title=_title(model, linearised),
        operating=_operating_range(linearised),
        inside=inside,
        inputs=[n for n in linearised.ports[0].inputs if _group(n) in outside],
        model_exchange=model_exchange,
        notes=_notes(model, linearised) | {"omitted": [alert.message for alert in omitted]},
    )


def _study_title(model: Model) -> str:
    return model.source.study.title if model.source else "Floating wind turbine"


def _title(model: Model, linearised: Linearised) -> str:
    speeds = sorted({p.wind_speed for p in (linearised.points[0], linearised.points[-1])})
    wind = " to ".join(f"{s:g}" for s in speeds) + " m/s" if speeds[-1] > 0 else "parked"
    return f"{_study_title(model)}, load case {linearised.case.name}, {wind}"


def _operating_range(linearised: Linearised) -> OperatingRange:
    """Inputs, outputs and mean positions of all operating points."""
    q, speeds = len(linearised.reach), [point.wind_speed for point in linearised.points]
    offsets = [(p.mean.offset - linearised.point.mean.offset)[:q] for p in linearised.points]
    return OperatingRange(
        ports=linearised.ports,
        wind_speed=tuple(speeds),
        own=speeds.index(linearised.case.wind_speed),
        start=np.pad(offsets, ((0, 0), (0, len(linearised.space.initial_names) - q))),
        reach=linearised.reach,
    )


def _inside(model: Model, linearised: Linearised, inputs: Sequence[str], controller: str) -> Inside:
    """All that the FMU has inside beside the motions."""
    point, measured, turbulence = linearised.point, None, None
    rotor = _rotor(linearised, controller == "deck")
    if linearised.case.wind_speed > 0 and point.rotor is not None:
        if "turbulence" in inputs:
            turbulence = _turbulence(model, linearised, inputs)
        if "wind" in inputs and (rotor is not None or len(linearised.points) > 1):
            winds = [(_wind(model, p.wind_speed), p.rotor) for p in linearised.points if p.rotor]
            measured = np.stack([averaging_filter(wind, blades) for wind, blades in winds])
    return Inside(
        sea=_sea(linearised) if "sea" in inputs else None,
        turbulence=turbulence,
        drag=linearised.drag,
        rotor=rotor,
        tension=linearised.tension,
        wind_filter=measured,
    )


def _rotor(linearised: Linearised, controller: bool) -> RotorTable | None:
    """Rotor of a turbine whose deck has a controller; None for another."""
    point = linearised.point
    if point.controlled is None or point.system.rotor is None:
        return None
    dofs, rows = mechanical_dofs(point.system), []
    for each in linearised.points:
        position, velocity = sensor_rows(each.system)[:, 0, : len(dofs)]
        offset = (each.mean.offset - point.mean.offset)[: len(dofs)]
        rows.append(np.r_[position, velocity, -position @ offset])
    return rotor_table(
        [each.rotor_in_wind for each in linearised.points],
        point.controlled.performance(point.controlled.within),
        point.system.rotor.nacelle.rows(dofs),
        np.array(rows),
        controller=controller,
    )


def _notes(model: Model, linearised: Linearised) -> dict:
    """What the FMU says of its origin and of the errors of its fits."""
    case, radiation = linearised.case, linearised.radiation
    excitation = linearised.excitation.get("elevation")
    live = linearised.excitation.get("live_elevation")
    names = linearised.point.outputs.names
    hub = linearised.point.hub_displacement(linearised.point.structure, names).round(9)
    return {
        "study": _study_title(model),
        "state": case.name,
        "wind_speed_m_s": case.wind_speed,
        "states": linearised.space.order,
        "radiation_error_of_peak": radiation.largest_error,
        "radiation_blocks": [list(b) for b in radiation.blocks],
        "radiation_orders": list(radiation.orders),
        "radiation_least_damping": radiation.min_damping[1],
        "excitation_error_of_peak": None if excitation is None else float(excitation.error.max()),
        "excitation_shift_s": None if excitation is None else excitation.shift,
        "live_motion_error": None if live is None else [round(float(e), 3) for e in live.error],
        "reduction_bound": linearised.reduction_bound,
        "wave_heading_rad": linearised.headings,
        "hub_height_m": model.structure.hub_height,
        "hub_displacement": {n: float(arm) for n, arm in zip(names, hub, strict=True) if arm},
        **_rotor_gain(model, linearised),
        **_coefficients(linearised),
    }


def _group(column: str) -> str:
    """Group that an input of the state space belongs to; none for signals of the rotor."""
    if column in ("blade_pitch", "generator_torque"):
        return "rotor"
    if column == "live_elevation":
        return "elevation"
    known = ("elevation", "wave_force", "wind", "platform_force", "tower_force", "point")
    return next((group for group in known if column.startswith(group)), "")


def _sea(linearised: Linearised) -> SeaTable:
    """Table of the internal sea, at the start the load case's or a JONSWAP sea as high."""
    first, *others = linearised.case.seas
    none = SeaState(significant_height=0.0, peak_period=15.0, heading=first.heading)
    start = [jonswap_sea(sea) for sea in (first, *(others[:1] or [none]))]
    waves, data = linearised.waves, linearised.data
    between = [np.linspace(a, b, 1 + int(np.ceil((b - a) / SEA_STEP))) for a, b in pairwise(data)]
    above = np.linspace(data[-1], 2 * np.pi * SEA_TOP, 12)
    omega = np.unique(np.concatenate([[0.01, 0.03], *between, above]))
    omega = omega[(omega >= waves.omega[0]) & (omega <= waves.omega[-1])]
    headings = range(linearised.column + 1, len(waves.heading) - len(linearised.headings) + 1)
    return sea_table(waves, headings, omega, start, linearised.drift)


def _turbulence(model: Model, linearised: Linearised, inputs: Sequence[str]) -> TurbulenceTable:
    """Table of the internal wind, steady at the start where the wind can come from outside."""
    intensity = 0.0 if "wind" in inputs else turbulence_intensity(linearised.case, model.options)
    points = linearised.points
    winds = [_wind(model, point.wind_speed) for point in points]
    return turbulence_table(winds, [point.rotor for point in points if point.rotor], intensity)


def _wind(model: Model, speed: float) -> WindState:
    """Turbulent wind of a study at a mean speed."""
    options = model.options
    return WindState(
        mean_speed=speed,
        hub_height=model.structure.hub_height,
        spectrum="kaimal" if options.wind_spectrum == "api" else options.wind_spectrum,
        averaging=options.wind_averaging,
        turbulence_intensity=0.5,
    )


def _coefficients(linearised: Linearised) -> dict:
    """Coefficients of a controlled rotor, and the factor on their wind over the wind speed."""
    if (controlled := linearised.point.controlled) is None:
        return {}
    values = {k: np.asarray(v) for k, v in vars(controlled.performance(controlled.within)).items()}
    kept = ("pitch", "tip_speed_ratio", "power", "thrust", "radius", "air_density")
    factors = [(p.wind_speed, round(p.rotor_in_wind.wind_factor, 6)) for p in linearised.points]
    return {
        "rotor": {name: values[name].round(6).tolist() for name in kept},
        "wind_factor": np.transpose(factors).tolist(),
    }


def _rotor_gain(model: Model, linearised: Linearised) -> dict:
    """Amplitude of the wind over the rotor for that at the hub, by frequency."""
    speed, rotor = linearised.case.wind_speed, linearised.point.rotor
    if speed == 0 or rotor is None:
        return {}
    hertz = np.geomspace(1e-3, 1.0, 31)
    gain = rotor_gain(_wind(model, speed), rotor, 2 * np.pi * hertz)
    return {
        "rotor_gain_hz": [round(float(f), 5) for f in hertz],
        "rotor_gain": [round(float(g), 4) for g in gain],
    }


def _pack(folder: Path, path: Path) -> None:
    """Write the archive with sorted files and without times, so that equal FMUs are equal files."""
    with (
        atomic_file(path) as temporary,
        zipfile.ZipFile(temporary, "w", zipfile.ZIP_DEFLATED, compresslevel=9) as archive,
    ):
        for file in sorted(p for p in folder.rglob("*") if p.is_file()):
            info = zipfile.ZipInfo(file.relative_to(folder).as_posix(), (1980, 1, 1, 0, 0, 0))
            info.compress_type = zipfile.ZIP_DEFLATED
            info.external_attr = (0o755 if file.suffix in (".so", ".dll") else 0o644) << 16
            archive.writestr(info, file.read_bytes())
