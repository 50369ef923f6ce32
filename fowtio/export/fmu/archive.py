"""The archive of an FMU: description, data file, binaries, sources and documentation."""

from __future__ import annotations

import io
import json
import tempfile
import zipfile
from collections.abc import Mapping, Sequence
from pathlib import Path

import fowtio
from fowtio.atomic import atomic_file, write_file
from fowtio.errors import ModelError
from fowtio.export.fmu.blade_pitch import MOMENT_NAMES, OFFSET_NAMES
from fowtio.export.fmu.description import Description, FmuVariable
from fowtio.export.fmu.names import BASE_UNITS, unit_definition
from fowtio.export.fmu.reference import reference_files
from fowtio.export.fmu.runtime.arrays import DATA_FILE, model_arrays, pack_arrays
from fowtio.export.fmu.runtime.binary import (
    PLATFORMS,
    runtime_binary,
    runtime_sources,
    target_platforms,
)
from fowtio.formats.version import FORMAT_KEY, FORMAT_VERSION
from fowtio.lazy import jinja2
from fowtio.progress import log
from fowtio.resources import template_folder

LICENCE = "Apache-2.0 (code); the numbers belong to the study"
AUTHOR = "fowtio"


def write_fmu(
    description: Description, path: str | Path, *, version: str = "2.0", platform: str = "host"
) -> Path:
    """Write an FMU. The same description and runtime give the same bytes.

    Parameters
    ----------
    version : str
        FMI version, "2.0" or "3.0".
    platform : str
        "host", "all", or names of `runtime.binary.PLATFORMS`, separated by commas.

    Raises
    ------
    ModelError
        A number of the model is not finite, or the runtime cannot be compiled.
    """
    files = _text_files(description, version)
    files[DATA_FILE] = pack_arrays(description.token, model_arrays(description))
    for name in target_platforms(platform):
        target = PLATFORMS[name]
        member = f"binaries/{target.folder(version)}/{description.identifier}{target.suffix}"
        files[member] = runtime_binary(name, version)
    files |= _reference_result(description, version, files[DATA_FILE])
    _pack(files, Path(path))
    return Path(path)


def add_accuracy(path: Path, findings: Sequence[str]) -> None:
    """Add the findings of its trials to the documentation of an FMU that is being written."""
    stream = io.BytesIO(path.read_bytes())
    with zipfile.ZipFile(stream, "a") as archive:
        _add(archive, "documentation/accuracy.txt", "\n\n".join(findings).encode() + b"\n")
    write_file(path, stream.getvalue())


def _reference_result(description: Description, version: str, data: bytes) -> dict[str, bytes]:
    """Return the files with the result of the default experiment, by their path in the archive.

    The simulation runs the binary for this computer on the model's `data` file, whichever binaries
    the archive gets. There are no files if that binary cannot be compiled.
    """
    try:
        (host,) = target_platforms("host")
        binary = runtime_binary(host, version)
    except ModelError as error:
        log.warning(f"The FMU gets no reference result: {error}")
        return {}
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as scratch:
        library = write_file(Path(scratch, f"runtime{PLATFORMS[host].suffix}"), binary)
        resources = write_file(Path(scratch, DATA_FILE), data).parent
        return reference_files(description, version, library, resources)


def _pack(files: Mapping[str, bytes], path: Path) -> None:
    """Write the archive with sorted files and without times, so that equal FMUs are equal files."""
    with atomic_file(path) as temporary, zipfile.ZipFile(temporary, "w") as archive:
        for name in sorted(files):
            _add(archive, name, files[name])


def _add(archive: zipfile.ZipFile, name: str, data: bytes) -> None:
    info = zipfile.ZipInfo(name, (1980, 1, 1, 0, 0, 0))
    permissions = 0o755 if name.startswith("binaries/") else 0o644
    info.external_attr = permissions << 16  # ZIP has the Unix mode in the upper 16 bits
    # Higher levels take twice as long, and make the model's numbers only 2 % smaller.
    archive.writestr(info, data, zipfile.ZIP_DEFLATED, compresslevel=1)


def _text_files(d: Description, version: str) -> dict[str, bytes]:
    """Return the FMU's XML files, sources, documentation and icon, by their path in the archive.

    `d` describes the FMU's variables and model, and `version` is that of FMI, "2.0" or "3.0".
    """
    templates = template_folder("fmu")
    connections = _connections(d)
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader([templates, template_folder("report")]),
        keep_trailing_newline=True,
        undefined=jinja2.StrictUndefined,
    )
    sources = [source.name for source in runtime_sources(version)]
    # These are the variables of the Jinja templates. The "edition" identifies this very model by
    # the first eight digits of its GUID, which follow an opening brace.
    values = {
        "d": d,
        "version": fowtio.__version__,
        "edition": f"{fowtio.__version__}+{d.token[1:9]}",
        "author": AUTHOR,
        "copyright": "the study's owner (numbers)",
        "licence": LICENCE,
        "source": sources[0],
        "connections": connections,
        "variables": _documented(d),
        **_model_structure(d),
    }

    # Both dictionaries map a member of the archive to its file among the templates.
    icon = "model.png" if version == "2.0" else "terminalsAndIcons/icon.png"
    copied = {f"sources/{name}": name for name in (*sources, "LICENSE")}
    copied |= {"documentation/licenses/license.txt": "LICENSE", icon: "icon.png"}
    rendered = {
        "modelDescription.xml": f"modelDescription{version[0]}.xml.j2",
        "sources/CMakeLists.txt": "CMakeLists.txt.j2",
        "sources/buildDescription.xml": "buildDescription.xml.j2",
        "documentation/index.html": "index.html.j2",
    }
    if connections and version == "3.0":
        rendered["terminalsAndIcons/terminalsAndIcons.xml"] = "terminalsAndIcons.xml.j2"
    if connections and version == "2.0":
        rendered["extra/OspModelDescription.xml"] = "OspModelDescription.xml.j2"

    files = {target: (templates / name).read_bytes() for target, name in copied.items()}
    for target, name in rendered.items():
        files[target] = environment.get_template(name).render(values).encode()
    files["resources/fowtio.json"] = json.dumps(_about(d), indent=1, allow_nan=False).encode()
    return files


def _about(d: Description) -> dict:
    """Return the metadata that is stored in the FMU as resources/fowtio.json."""
    return {
        "fowtio": fowtio.__version__,
        FORMAT_KEY: FORMAT_VERSION,
        "title": d.title,
        "time_shift_s": d.time_shift,
        "openfast_channels": {v.name: v.channel for v in d.variables if v.channel},
        "notes": d.notes,
        "provenance": d.provenance,
    }


def _documented(d: Description) -> list[tuple[str, list[FmuVariable]]]:
    """Variables for the documentation, by their causality."""
    titles = {"Inputs": "input", "Outputs": "output", "Parameters": "parameter"}
    groups = {t: [v for v in d.variables if v.causality == c] for t, c in titles.items()}
    return [(title, members) for title, members in groups.items() if members]


def _model_structure(d: Description) -> dict:
    """Return the units and FMI's ModelStructure for the template of modelDescription.xml.

    Variables are given by their index in `d.variables`. The `feeds` of a variable are the inputs
    that act on it without delay, and "initial" lists FMI's InitialUnknowns.
    """
    index = {v.name: k for k, v in enumerate(d.variables)}
    states = [index[v.name] for v in d.of_kind("state")]
    used_units = {v.unit for v in d.variables}

    def dependencies(v: FmuVariable, on_states: list[int]) -> list[int]:
        return sorted(on_states + [index[name] for name in v.feeds])

    # Each entry is the index of a variable, and those of the states and inputs it depends on.
    outputs = [(index[v.name], dependencies(v, states)) for v in d.of_kind("output")]
    constants: list[tuple[int, list[int]]] = [(index[v.name], []) for v in d.of_kind("constant")]
    # Nonlinear parts couple all modes. In FMI, a missing list means all variables.
    parts = d.tables.drag, d.tables.mooring, d.tables.drift
    is_modal = d.linear and all(part is None for part in parts)
    derivatives = [
        (index[v.name], dependencies(v, _own_states(d, v.index, states)) if is_modal else None)
        for v in d.of_kind("derivative")
    ]
    initial = sorted([p for p, _ in outputs] + states + [p for p, _ in derivatives])
    return {
        "units": [(u, unit_definition(u)) for u in BASE_UNITS if u in used_units and u != "1"],
        "outputs": constants + outputs,
        "derivatives": derivatives,
        "initial": initial,
        "first_state": states[0] if states else 0,
    }


def _own_states(d: Description, index: int, states: list[int]) -> list[int]:
    """Return the positions of the states on which the rate of the state `index` depends.

    `states` holds the positions of all states among the variables. The state of a real pole is
    independent, and the two states of a complex pair, which follow, depend on each other.
    """
    # `d.points` holds the state space of each operating point in modal form, real poles first.
    real_poles = len(d.points[0].real)
    if index < real_poles:
        return states[index : index + 1]
    first_of_pair = real_poles + 2 * ((index - real_poles) // 2)
    return states[first_of_pair : first_of_pair + 2]


def _along_axes(*kinds: str) -> list[str]:
    """Names of the components of vectors."""
    return [kind + axis for kind in kinds for axis in "XYZ"]


def _connections(d: Description) -> list[tuple[str, str, dict[str, str]]]:
    """Return the terminals for other models: name, description, and variables by their role.

    A terminal is a group of inputs and outputs that an importer connects in one step. A role, such
    as "ForceX", has the same name in all models, so that the importer can match the variables.
    """
    signal_names = {v.name for v in d.variables if v.causality in ("input", "output")}
    forces = _along_axes("Force", "Moment")
    motions = ("Surge", "Sway", "Heave", "Roll", "Pitch", "Yaw")
    roles, rates = _along_axes("Position", "Rotation"), _along_axes("Velocity", "RotationRate")
    platform = {f: f"Platform.External{f}" for f in forces}
    platform |= {r: f"Platform.{m}" for r, m in zip(roles, motions, strict=True)}
    platform |= {r: f"Platform.{m}Velocity" for r, m in zip(rates, motions, strict=True)}
    top = {role: f"Tower.Top{role}" for role in _along_axes("Force", "Moment", "Velocity")}
    controller = (
        "Rotor.BladePitch",
        "Generator.Torque",
        "Rotor.Speed",
        "Generator.Speed",
        "Rotor.Azimuth",
        "Generator.Power",
        "Nacelle.AccelerationFA",
        "Nacelle.PitchAcceleration",
        "Tower.TopAccelerationX",
        "Wind.HubSpeed",
        "Wind.RelativeSpeed",
        *OFFSET_NAMES,
        *MOMENT_NAMES,
    )

    groups = [
        ("PlatformPoint", "platform reference point", platform),
        ("TowerTop", "tower top", top),
        ("WaveLoad", "wave forces about the origin", {f: f"Wave.{f}" for f in forces}),
        ("Controller", "turbine controller", {n.replace(".", ""): n for n in controller}),
    ]
    # Each connection point has the variables Point.<name>.<role>.
    point_names = (n.split(".")[1] for n in sorted(signal_names) if n.startswith("Point."))
    for name in dict.fromkeys(point_names):
        roles = _along_axes("Force", "Position", "Velocity", "Acceleration")
        members = {role: f"Point.{name}.{role}" for role in roles}
        groups.append((name, f"point {name}", members))

    # A terminal is offered only if the FMU has one of its inputs.
    terminals = []
    for name, text, members in groups:
        present = {role: variable for role, variable in members.items() if variable in signal_names}
        if any(v.name in present.values() for v in d.of_kind("input")):
            terminals.append((name, text, present))
    return terminals
