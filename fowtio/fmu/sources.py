"""The files inside an FMU: C sources and tables, model description, build files."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import jinja2
import numpy as np

import fowtio
from fowtio.atomic import write_file
from fowtio.fmu.c_arrays import c_array, scaled_arrays, sparse_table
from fowtio.fmu.description import (
    LARGEST_PART,
    MEASURED_WIND,
    SEAS,
    WIND_MEMORY,
    Description,
    Variable,
)
from fowtio.fmu.names import UNITS
from fowtio.fmu.rotor_sources import rotor_tables
from fowtio.fmu.tables import DRIFT_STEP, REPEAT_PERIOD, SEA_TOP, WIND_BAND, WIND_SINGLE, WIND_TOP
from fowtio.resources import template_folder
from model.reduce.state_space import ModalForm

LICENCE = "Apache-2.0 (code); the numbers belong to the study"
C_FILES = ("core.h", "controller.h", "instance.h")
AUTHOR = "fowtio"
SAME_RATE = 1e-8  # of the largest entry of a row: the modal form has errors of 1e-10
_KINDS = {
    "time": "V_TIME",
    "input": "V_INPUT",
    "parameter": "V_PARAMETER",
    "integer": "V_INTEGER",
    "constant": "V_CONSTANT",
    "output": "V_OUTPUT",
    "state": "V_STATE",
    "derivative": "V_DERIVATIVE",
}


def write_sources(d: Description, version: str, folder: Path) -> None:
    """Write everything but the binary of an FMU into a folder.

    Parameters
    ----------
    version : str
        FMI version, "2.0" or "3.0".

    Raises
    ------
    ModelError
        A number of the model is not finite.
    """
    templates, connections = template_folder("fmu"), _connections(d)
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(templates),
        keep_trailing_newline=True,
        undefined=jinja2.StrictUndefined,
    )
    main = f"fmi{version[0]}.c"
    values = {
        "d": d,
        "version": fowtio.__version__,
        "edition": f"{fowtio.__version__}+{d.token[1:9]}",
        "author": AUTHOR,
        "copyright": "the study's owner (numbers)",
        "licence": LICENCE,
        "source": main,
        "connections": connections,
        "variables": _documented(d),
        **_structure(d),
        **_c_tables(d),
    }
    icon = "model.png" if version == "2.0" else "terminalsAndIcons/icon.png"
    copied = {f"sources/{name}": name for name in (*C_FILES, main, "LICENSE")}
    copied |= {"documentation/licenses/license.txt": "LICENSE", icon: "icon.png"}
    rendered = {
        "modelDescription.xml": f"modelDescription{version[0]}.xml.j2",
        "sources/model_data.h": "model_data.h.j2",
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
    for target, content in files.items():
        write_file(folder / target, content)


def _about(d: Description) -> dict:
    """What programs read from an FMU beside its description."""
    return {
        "fowtio": fowtio.__version__,
        "title": d.title,
        "time_shift_s": d.time_shift,
        "openfast_channels": {v.name: v.channel for v in d.variables if v.channel},
        "notes": d.notes,
    }


def _documented(d: Description) -> list[tuple[str, list[Variable]]]:
    """Variables for the documentation, by their causality."""
    titles = {"Inputs": "input", "Outputs": "output", "Parameters": "parameter"}
    groups = {t: [v for v in d.variables if v.causality == c] for t, c in titles.items()}
    return [(title, members) for title, members in groups.items() if members]


def _structure(d: Description) -> dict:
    """Units and model structure for the model description, variables by their position."""
    index = {v.name: k for k, v in enumerate(d.variables)}
    states = [index[v.name] for v in d.of_kind("state")]
    used = {v.unit for v in d.variables}

    def unknowns(kind: str, of_states: Callable[[Variable], list[int]]) -> list:
        """Index of each variable, and the indices of what it depends on (None: everything)."""
        return [
            (index[v.name], sorted(of_states(v) + [index[n] for n in v.feeds]) if known else None)
            for v in d.of_kind(kind)
        ]

    known = d.linear or not d.model_exchange
    outputs = unknowns("output", lambda v: states)
    constants: list[tuple[int, list[int]]] = [(index[v.name], []) for v in d.of_kind("constant")]
    derivatives = unknowns("derivative", lambda v: _block(d, v.index, states))
    initial = sorted([p for p, _ in outputs] + states + [p for p, _ in derivatives])
    return {
        "units": [(name, UNITS[name]) for name in UNITS if name in used and name != "1"],
        "outputs": constants + outputs,
        "derivatives": derivatives,
        "initial": initial,
        "first_state": states[0] if states else 0,
    }


def _block(d: Description, index: int, states: list[int]) -> list[int]:
    """Positions of the states in the block of a state of the modal form."""
    if d.scheduled:
        return states
    real = len(d.modal.real)
    first = index if index < real else real + 2 * ((index - real) // 2)
    return states[first : first + (1 if index < real else 2)]


def _connections(d: Description) -> list[tuple[str, str, dict[str, str]]]:
    """Indices where another model connects: name, description, and variables by their role there.

    The roles are the same everywhere, so that two models connect by them.
    """
    known = {v.name for v in d.variables if v.causality in ("input", "output")}
    axes = "XYZ"
    forces = [f"{kind}{axis}" for kind in ("Force", "Moment") for axis in axes]
    motions = ("Surge", "Sway", "Heave", "Roll", "Pitch", "Yaw")
    roles = [f"{kind}{axis}" for kind in ("Position", "Rotation") for axis in axes]
    rates = [f"{kind}{axis}" for kind in ("Velocity", "RotationRate") for axis in axes]
    platform = {f: f"Platform.External{f}" for f in forces}
    platform |= {r: f"Platform.{m}" for r, m in zip(roles, motions, strict=True)}
    platform |= {r: f"Platform.{m}Velocity" for r, m in zip(rates, motions, strict=True)}
    top = {f: f"Tower.Top{f}" for f in forces}
    top |= {f"Velocity{a}": f"Tower.TopVelocity{a}" for a in axes}
    controller = (
        "Rotor.BladePitch",
        "Generator.Torque",
        "Rotor.Speed",
        "Generator.Speed",
        "Rotor.Azimuth",
        "Generator.Power",
        "Nacelle.AccelerationFA",
        "Wind.RelativeSpeed",
    )
    groups = [
        ("PlatformPoint", "platform reference point", platform),
        ("TowerTop", "tower top", top),
        ("WaveLoad", "wave forces about the origin", {f: f"Wave.{f}" for f in forces}),
        ("Controller", "turbine controller", {n.replace(".", ""): n for n in controller}),
    ]
    for name in dict.fromkeys(n.split(".")[1] for n in sorted(known) if n.startswith("Point.")):
        kinds = ("Force", "Position", "Velocity", "Acceleration")
        members = {f"{k}{a}": f"Point.{name}.{k}{a}" for k in kinds for a in axes}
        groups.append((name, f"point {name}", members))
    out = []
    for name, text, members in groups:
        present = {role: variable for role, variable in members.items() if variable in known}
        if any(v.name in present.values() for v in d.of_kind("input")):
            out.append((name, text, present))
    return out


def _c_tables(d: Description) -> dict:
    """Sizes and arrays of model_data.h."""
    sizes: dict[str, object] = {}
    arrays = []
    parts = (
        _modes,
        _maps,
        _drag,
        _range,
        _tensions,
        _variables,
        _sea,
        _turbulence,
        _measured_wind,
        rotor_tables,
    )
    for part in parts:
        more, tables = part(d)
        sizes |= more
        arrays += tables
    kinds = "{" + ", ".join(_KINDS[v.kind] for v in d.variables) + "}"
    indices = "{" + ", ".join(str(v.index) for v in d.variables) + "}"
    return {
        "title": d.title.replace("/*", "/ *").replace("*/", "* /"),
        "token": d.token,
        "sizes": sizes.items(),
        "arrays": arrays,
        "kinds": kinds,
        "indices": indices,
    }


def _modes(d: Description) -> tuple[dict, list]:
    """The system in modal form, and its state at the start."""
    m = d.modal
    positions = _positions(m)
    sizes = {
        "N_REAL": len(m.real),
        "N_PAIR": len(m.frequency),
        "N_MODAL": len(m.a),
        "N_FORCE": m.b.shape[1],
        "N_MOTION": len(m.c),
        "N_PLACE": len(positions),
        "N_RATE": len(m.c) // max(len(positions), 1),
        "N_INITIAL": m.initial.shape[1],
    }
    return sizes, [
        c_array("double", "pole_real", m.real, "N_REAL"),
        c_array("double", "pole_decay", m.decay, "N_PAIR"),
        c_array("double", "pole_frequency", m.frequency, "N_PAIR"),
        c_array("double", "matrix_b", m.b.T, "N_FORCE", "N_MODAL"),
        c_array("double", "matrix_c", positions.T, "N_MODAL", "N_PLACE"),
        c_array("double", "matrix_d", m.d.T, "N_FORCE", "N_MOTION"),
        c_array("double", "matrix_initial", m.initial.T, "N_INITIAL", "N_MODAL"),
    ]


def _positions(m: ModalForm) -> np.ndarray:
    """Rows of C without rates and accelerations, if those are time derivatives of the others."""
    count = len(m.c) // 3
    error = np.abs(m.c[: 2 * count] @ m.a - m.c[len(m.c) - 2 * count :])
    if len(m.c) == 3 * count and np.all(
        error <= SAME_RATE * np.abs(m.c[count:]).max(axis=1, initial=0.0, keepdims=True)
    ):
        return m.c[:count]
    return m.c


def _starts(d: Description) -> np.ndarray:
    """Mean position (k, i) at every operating point as initial values."""
    if d.operating.start is not None:
        return d.operating.start
    return np.zeros((len(d.ports), d.modal.initial.shape[1]))


def _maps(d: Description) -> tuple[dict, list]:
    """Forces and outputs as sparse tables over motions, columns and one, per operating point."""
    force = [np.hstack([p.feedback, p.force, p.force_constant[:, None]]) for p in d.ports]
    output = [np.hstack([p.motion, p.direct, p.mean[:, None]]) for p in d.ports]
    if d.inside.tension is not None:  # the table has what its tangents have
        rows, q = _tension_rows(d), d.inside.tension.motion.shape[1]
        for k, start in enumerate(_starts(d)):
            value, slope = d.inside.tension.tangent(start[:q])
            output[k][rows, -1] -= value
            output[k][rows, :q] -= slope
    count = max(len(d.ports), 0 if d.inside.drag is None else len(d.inside.drag.height))
    sizes = {
        "N_POINT": len(d.ports),
        "N_COLUMN": len(d.columns),
        "N_OUTPUT": len(d.ports[0].outputs),
        "IS_LINEAR": int(d.linear),
        "HAS_FEEDBACK": int(d.feedback),
        "IS_SCHEDULED": int(d.scheduled),
        "N_VALUE": count,
        "PASSES": 2 if d.inside.rotor is None else 3,
        "WIND_MEMORY": WIND_MEMORY,
        "HAS_WIND": int("wind" in d.columns),
    }
    if "wind" in d.columns:
        sizes["COLUMN_WIND"] = d.columns.index("wind")
    return sizes, [
        c_array("double", "column_start", d.column_start, "N_COLUMN"),
        c_array("double", "point_wind", d.operating.wind_speed, "N_POINT"),
        c_array("double", "point_start", _starts(d), "N_POINT", "N_INITIAL"),
        sparse_table("force", np.stack(force, axis=-1), count),
        sparse_table("output", np.stack(output, axis=-1), count),
    ]


def _drag(d: Description) -> tuple[dict, list]:
    """Change of the drag damping with the height of the sea."""
    drag, q = d.inside.drag, len(d.modal.c) // 3
    if drag is None:
        return {"HAS_DRAG": 0}, []
    count = len(drag.height)
    table = np.zeros((d.modal.b.shape[1], len(d.modal.c), count))
    table[:q, q : 2 * q] = -np.moveaxis(drag.damping, 0, -1)
    sizes = {"HAS_DRAG": 1, "N_DRAG": count, "DRAG_HEIGHT": repr(float(drag.reference))}
    heights = c_array("double", "drag_height", drag.height, "N_DRAG")
    return sizes, [heights, sparse_table("drag", table, max(count, len(d.ports)))]


def _range(d: Description) -> tuple[dict, list]:
    """Motions within which the model is nearly linear."""
    reach = d.operating.reach
    if reach is None:
        return {"HAS_RANGE": 0}, []
    sizes = {"HAS_RANGE": 1, "COLUMN_RANGE": d.columns.index("in_range"), "N_REACH": len(reach)}
    return sizes, [c_array("double", "reach", np.minimum(reach, 1e9), "N_REACH")]


def _tension_rows(d: Description) -> list[int]:
    """Indices of the tensions of the table among the outputs."""
    assert d.inside.tension is not None
    return [d.ports[0].outputs.index(name) for name in d.inside.tension.outputs]


def _tensions(d: Description) -> tuple[dict, list]:
    """Line tensions over the horizontal offset."""
    if d.inside.tension is None:
        return {"N_TENSION": 0}, []
    t = d.inside.tension
    sizes = {"N_TENSION": len(t.outputs), "N_TENSION_CELL": len(t.coefficients) - 3}
    return sizes, [
        c_array("short", "tension_output", _tension_rows(d), "N_TENSION"),
        c_array("double", "tension_motion", t.motion, 2, t.motion.shape[1]),
        c_array("double", "tension_first", t.first, 2),
        c_array("double", "tension_step", t.step, 2),
        c_array("int32_t", "tension_table", t.coefficients, *t.coefficients.shape),
    ]


def _variables(d: Description) -> tuple[dict, list]:
    """Variables with their start values and limits."""
    inputs, constants = d.of_kind("input"), d.of_kind("constant")
    real, integer = d.of_kind("parameter"), d.of_kind("integer")
    index = {v.name: v.index for v in integer}
    sizes = {
        "N_EXTRA": len(d.extra_states),
        "N_STATE": len(d.modal.a) + len(d.extra_states),
        "N_INPUT": len(inputs),
        "N_PARAMETER": len(real),
        "N_INTEGER": len(integer),
        "N_CONSTANT": len(constants),
        "N_VARIABLE": len(d.variables),
        "P_INITIAL": next((v.index for v in real if v.name.startswith("Initial.")), len(real)),
        "I_INTERPOLATION": index.get("Settings.InputInterpolation", len(integer)),
        "EXTRA_WIND": 0,
        "EXTRA_ROTOR": len(d.extra_states) - 2,
        "HAS_MODEL_EXCHANGE": int(d.model_exchange),
        "REPEAT_PERIOD": f"{REPEAT_PERIOD:.1f}",
        "LARGEST_PART": LARGEST_PART,
    }

    def limit(values, otherwise: float) -> list[float]:
        return [otherwise if v is None else v for v in values]

    waves = [v.name.startswith("Wave.") for v in inputs]
    return sizes, [
        c_array("short", "input_column", d.input_column, "N_INPUT"),
        c_array("short", "input_is_wave", waves, "N_INPUT"),
        c_array("double", "input_start", [v.start for v in inputs], "N_INPUT"),
        c_array("double", "parameter_start", [v.start for v in real], "N_PARAMETER"),
        c_array("double", "parameter_least", limit([v.low for v in real], -1e300), "N_PARAMETER"),
        c_array("double", "parameter_most", limit([v.high for v in real], 1e300), "N_PARAMETER"),
        c_array("short", "parameter_tunable", [v.tunable for v in real], "N_PARAMETER"),
        c_array("int32_t", "integer_start", [v.start for v in integer], "N_INTEGER"),
        c_array("int32_t", "integer_least", [v.low for v in integer], "N_INTEGER"),
        c_array("int32_t", "integer_most", [v.high for v in integer], "N_INTEGER"),
        c_array("double", "constant", [v.start for v in constants], "N_CONSTANT"),
    ]


def _parameter_indices(d: Description, **names: str) -> dict:
    index = {v.name: v.index for v in d.of_kind("parameter") + d.of_kind("integer")}
    return {macro: index[name] for macro, name in names.items()}


def _sea(d: Description) -> tuple[dict, list]:
    """The internal sea."""
    if d.inside.sea is None:
        return {"HAS_SEA": 0}, []
    force = np.stack([d.inside.sea.force.real, d.inside.sea.force.imag], axis=-1)
    drift = np.stack([d.inside.sea.drift.real, d.inside.sea.drift.imag], axis=-1).reshape(
        *d.inside.sea.drift.shape[:2], 12
    )
    indices = [v.index for v in d.of_kind("parameter") if v.name in [f"{n}.Hs" for n in SEAS]]
    sizes = _parameter_indices(d, I_SEA_SEED="Sea.Seed") | {
        "HAS_SEA": 1,
        "N_SEA": len(SEAS),
        "N_DRIFT": len(d.inside.sea.drift),
        "DRIFT_STEP": DRIFT_STEP,
        "DRIFT_LOWEST": d.inside.sea.drift_band[0],
        "DRIFT_HIGHEST": d.inside.sea.drift_band[1],
        "COLUMN_WAVE": d.columns.index("wave_force_x"),
        "COLUMN_SEA": d.columns.index("sea_elevation"),
        "N_HEADING": len(d.inside.sea.heading),
        "N_SEA_OMEGA": len(d.inside.sea.omega),
        "SEA_TOP": SEA_TOP,
    }
    return sizes, [
        c_array("short", "sea_place", indices, "N_SEA"),
        c_array("double", "sea_heading", d.inside.sea.heading, "N_HEADING"),
        c_array("double", "sea_omega", d.inside.sea.omega, "N_SEA_OMEGA"),
        *scaled_arrays(
            "sea_force", force.reshape(*force.shape[:2], 12), "N_HEADING", "N_SEA_OMEGA", 12
        ),
        *([] if not len(drift) else scaled_arrays("drift", drift, "N_DRIFT", "N_DRIFT", 12)),
    ]


def _turbulence(d: Description) -> tuple[dict, list]:
    """The internal wind."""
    if d.inside.turbulence is None:
        return {"HAS_TURBULENCE": 0}, []
    sizes = _parameter_indices(
        d,
        P_WIND_OFFSET="Wind.MeanOffset",
        P_WIND_TI="Wind.TurbulenceIntensity",
        P_WIND_GRADIENT="Wind.GradientIntensity",
        I_WIND_SEED="Wind.Seed",
    ) | {
        "HAS_TURBULENCE": 1,
        "N_WIND": int(WIND_TOP * REPEAT_PERIOD),
        "N_WIND_BAND": d.inside.turbulence.amplitude.shape[1],
        "WIND_SINGLE": WIND_SINGLE,
        "WIND_BAND": WIND_BAND,
    }
    return sizes, scaled_arrays(
        "wind_amplitude", d.inside.turbulence.amplitude, "N_POINT", "N_WIND_BAND", 3
    )


def _measured_wind(d: Description) -> tuple[dict, list]:
    """The filter from the wind at the hub to that over the rotor."""
    slow = d.inside.wind_filter
    if slow is None:
        return {"HAS_POINT_WIND": 0}, []
    sizes = {
        "HAS_POINT_WIND": 1,
        "INPUT_POINT_WIND": d.input_column.index(d.columns.index(MEASURED_WIND)),
        "EXTRA_POINT_WIND": d.extra_states.index("PointWind1"),
    }
    return sizes, [c_array("double", "wind_filter", slow, "N_POINT", 3)]
