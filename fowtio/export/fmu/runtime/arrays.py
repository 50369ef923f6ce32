"""An FMU as the named arrays of templates/fmu/model.h, and the data file that holds them."""

from __future__ import annotations

import struct
import zlib
from collections.abc import Iterable, Mapping, Sequence

import numpy as np
from numpy.typing import ArrayLike

from fowtio.errors import ModelError
from fowtio.export.fmu.description import WIND_MEMORY, Description, FmuVariable
from fowtio.export.fmu.names import COMMAND_MODE, COMMANDS, LINE_FAILURE, MEASURED_WIND, STATUS
from fowtio.export.fmu.runtime.leg_arrays import leg_arrays
from fowtio.export.fmu.runtime.rotor_arrays import grouped, indices, rotor_arrays
from fowtio.export.fmu.tables import (
    DRIFT_STEP,
    REPEAT_PERIOD,
    SEA_TOP,
    MorisonTable,
    NoiseTable,
    PeriodicTable,
    SeaTable,
    ValidRange,
    is_tabulated,
)
from fowtio_model.catalogue import Location, located_at
from fowtio_model.environment.sea import harmonic_variances
from fowtio_model.state_space.equations import WINDS
from fowtio_model.state_space.exciting_drag import EXCITING_DRAG
from fowtio_model.state_space.hull_drag import HullDrag
from fowtio_model.state_space.line_drag import LineDrag
from fowtio_model.state_space.mooring_table import COORDINATES, MooringTable
from fowtio_model.state_space.ports import (
    DEVIATIONS,
    DRAG_VELOCITIES,
    LEVER,
    SENSED_ROWS,
    WAVE_FORCES,
    turning_forces,
)
from fowtio_model.state_space.rounding import with_bits, with_needed_digits
from fowtio_model.state_space.state_space import ModalForm
from fowtio_model.state_space.wave_drift import DriftForm
from fowtio_model.state_space.wave_flow import flow_output_names

# The order of these names is that of the enumerations in model.h.
KINDS = ("time", "input", "parameter", "integer", "constant", "output", "state", "derivative")
EXTRA_STATES = ("Wind", "PointWind1", "PointWind2", "RotorSpeed", "Azimuth", "Wake1", "Wake2")
NAMED_PARAMETERS = (
    "Settings.InputInterpolation",
    "Wind.MeanOffset",
    "Wind.TurbulenceIntensity",
    "Wind.GradientIntensity",
    "Wind.GustGradients",
    "Wind.Seed",
    "Rotor.PeriodicLoads",
    "Settings.LinearDrag",
    "Settings.LinearMooring",
    "Wave.DriftForces",
)
PLAIN_INPUT, WAVE_INPUT, WIND_INPUT, CONTROL_INPUT, ELEVATION_INPUT = range(5)
MODE_INPUT, COMMAND_INPUT, FAILURE_INPUT = range(5, 8)
UNBOUNDED = 1e300
DATA_FILE = "resources/model.bin"
MAGIC = b"fowtio\0\3"  # the last byte is the version of the format
RANK = 5
# Significant bits. A wave load keeps five digits of its largest value. The rounding errors of the
# factors of a random load average out, so three digits of the largest factor are enough. Splines of
# the moorings are differentiated twice.
_WAVE_BITS, _NOISE_BITS, _SPLINE_BITS = 16, 10, 29


def model_arrays(d: Description) -> dict:
    """Return all data that the FMU's C runtime needs, by their names in templates/fmu/model.h.

    Columns are the inputs of the state spaces and rows their outputs; the index -1 means absent.
    """
    tables = d.tables
    springs = tables.mooring.linear_names[:6] if tables.mooring else [""] * 6
    out = {
        "wind_speed": d.wind_speed,
        "column_start": d.column_start,
        # These are the outputs that the nonlinear parts, such as rotor and drag, read in a step.
        "sensor": _positions(d.rows, (*SENSED_ROWS, *DRAG_VELOCITIES, *COORDINATES, *springs)),
        # Number and positions of the states outside the state spaces, such as the azimuth
        "extras": len(d.extra_states),
        "extra": _positions(d.extra_states, EXTRA_STATES),
        "linear": d.linear,
        # This is the longest substep [s], followed by the period of the internal sea and wind.
        "part": d.substep,
        "period": REPEAT_PERIOD,
    }
    for k, point in enumerate(d.points):
        # A single operating point is small, and keeps the exact derivatives of a linear model.
        out |= grouped(
            f"point{k}", _modal(with_needed_digits(point) if len(d.points) > 1 else point)
        )
    if forces := turning_forces(d.rows):
        out |= grouped("lever", _levers(d, forces))
    if tables.blade_pitch is not None:
        out |= grouped("blade_pitch", tables.blade_pitch.arrays(d.columns, d.rows))
    out |= _variables(d) | _wind(d)
    for group, table, arrays_of in (
        ("sea", tables.sea, _sea),
        ("sea_noise", tables.sea_noise, _noise),
        ("drag", tables.drag, _drag),
        ("morison", tables.morison, _morison),
        ("drift", tables.drift, _drift),
        ("mooring", tables.mooring, _mooring),
        ("legs", tables.legs, leg_arrays),
        ("line_drag", tables.line_drag, _line_drag),
        ("periodic", tables.periodic, _periodic),
        ("range", tables.valid_range, _range),
    ):
        if table is not None:
            out |= grouped(group, arrays_of(d, table))  # type: ignore[arg-type]
    return out if tables.rotor is None else out | rotor_arrays(tables.rotor, d.columns, d.rows)


def _positions(names: Sequence[str], wanted: Iterable[str]) -> list[int]:
    """Return the index of each wanted name, -1 for one that is missing."""
    return [names.index(name) if name in names else -1 for name in wanted]


def _modal(m: ModalForm) -> Mapping:
    copied = ("real", "decay", "frequency", "start", "mean", "c", "d", "shared", "shared_mean")
    return {name: getattr(m, name) for name in copied} | {"b": m.b.T, "initial": m.initial.T}


def _levers(d: Description, forces: Sequence[str]) -> dict:
    """Return the inputs of forces at points, the rows of their arms, and the moments' columns."""
    return {
        "input": [d.input_column.index(column) for column in indices(d.columns, forces)],
        "row": indices(d.rows, [LEVER + name for name in forces]),
        "column": indices(d.columns, WAVE_FORCES[3:]),
    }


def _parameters(d: Description) -> dict[str, FmuVariable]:
    """Return the real parameters, then the integers, which the runtime stores together."""
    return {v.name: v for v in d.of_kind("parameter") + d.of_kind("integer")}


def _variables(d: Description) -> dict:
    """Return the arrays that give the C runtime the index, start value and limits of each variable.

    An "input.column" is an input of the state space. "parameter.named" and "parameter.initial" are
    the indices of the `NAMED_PARAMETERS` and of the initial conditions among the parameters.
    """
    inputs = d.of_kind("input")
    names = list(_parameters(d))
    parameters = _parameters(d).values()
    # A variable has its index among those of its kind. Integer parameters share the array of the
    # real ones (kind "parameter"), and are stored after them.
    real_count = len(d.of_kind("parameter"))
    index = [v.index + real_count if v.kind == "integer" else v.index for v in d.variables]
    return {
        "variable.kind": [KINDS.index(v.kind) for v in d.variables],
        "variable.index": index,
        "constant": [v.start for v in d.of_kind("constant")],
        "input.start": [v.start for v in inputs],
        "input.column": d.input_column,
        "input.role": [_input_role(v.name, d.columns[d.input_column[v.index]]) for v in inputs],
        "parameter.start": [v.start for v in parameters],
        "parameter.low": [-UNBOUNDED if v.low is None else v.low for v in parameters],
        "parameter.high": [UNBOUNDED if v.high is None else v.high for v in parameters],
        "parameter.tunable": [v.tunable for v in parameters],
        "parameter.named": _positions(names, NAMED_PARAMETERS),
        "parameter.initial": [k for k, name in enumerate(names) if name.startswith("Initial.")],
    }


def _input_role(name: str, column: str) -> int:
    """Return the role in model.h of an input, from its names in the FMU and the state space."""
    if name.startswith("Wave.Elevation"):
        return ELEVATION_INPUT
    if name.startswith("Wave."):
        return WAVE_INPUT
    if column in ("wind", MEASURED_WIND):
        return WIND_INPUT
    if column.startswith(LINE_FAILURE):
        return FAILURE_INPUT
    if column in COMMANDS:
        return MODE_INPUT if column == COMMAND_MODE else COMMAND_INPUT
    return CONTROL_INPUT if column in ("blade_pitch", "generator_torque") else PLAIN_INPUT


def _wind(d: Description) -> dict:
    """Return the arrays of the wind input, its averaging filter and the internal turbulence.

    The filter turns the wind measured at the hub into the rotor average. The operating point
    follows the wind with the time constant "wind.memory" [s].
    """
    out: dict = {"wind.column": _positions(d.columns, ["wind"]), "wind.memory": WIND_MEMORY}
    if d.tables.wind_filter is not None:
        out["wind.filter"] = d.tables.wind_filter.T
        out["wind.measured"] = d.input_column.index(d.columns.index(MEASURED_WIND))
    if (turbulence := d.tables.turbulence) is not None:
        out["wind.class_std"] = turbulence.class_std or (0.0, turbulence.intensity)
        out["wind.gust_share"] = np.broadcast_to(turbulence.gust_share, (len(d.points), 2)).T
        out["wind.gust_interval"] = turbulence.gust_interval
        for k, table in enumerate(turbulence.points):
            out |= grouped(f"turbulence{k}", _noise(d, table))
    return out


def _sea(d: Description, sea: SeaTable) -> dict:
    """Return the arrays from which the FMU's C runtime generates its own waves and wave loads.

    The wave elevation is appended to the loads (headings, frequencies, loads), with the gain 1.
    """
    names = list(_parameters(d))
    variance = np.zeros((len(sea.start), 1 + round(SEA_TOP * REPEAT_PERIOD)))  # per Hs²
    for row, waves in zip(variance, sea.start, strict=True):
        if is_tabulated(waves):
            row[:] = harmonic_variances(waves, REPEAT_PERIOD, len(row)) / waves.height**2
    return {
        # These are the indices of each sea's first parameter, Hs, and of the seed.
        "first": [names.index(f"{name}.Hs") for name in sea.by_name],
        "seed": names.index("Sea.Seed"),
        "heading": sea.heading,
        "omega": sea.omega,
        # Each load drives one input, or column, of the state space.
        "column": indices(d.columns, (*sea.columns, "sea_elevation")),
        "force": _wave_loads(np.dstack([sea.force, np.ones(sea.force.shape[:2])])),
        # The first of the loads that hold the linearised drag of the waves, or -1.
        "exciting_drag": _positions(sea.columns, EXCITING_DRAG[:1]),
        "drift": sea.drift + 0j,
        "drift_band": sea.drift_band,
        "drift_step": DRIFT_STEP,
        "top": SEA_TOP,
        "is_tabulated": list(map(is_tabulated, sea.start)),
        "variance": variance,
    }


def _wave_loads(loads: np.ndarray) -> np.ndarray:
    """Return wave loads (headings, frequencies, loads) as complex numbers with fewer digits."""
    return with_bits(loads + 0j, _WAVE_BITS, axis=(0, 1))


def _noise(d: Description, table: NoiseTable) -> dict:
    """Return the arrays of random loads, in the single precision that their synthesis has.

    "factor" (bands, sources, loads) is a square root of the cross spectra in the bands between the
    "edges" [Hz]. It holds for the Hs, or the σ of the wind speed, that "scale" gives.
    """
    return {
        "column": indices(d.columns, table.columns),
        "edges": table.edges,
        "factor": with_bits(table.factor + 0j, _NOISE_BITS, axis=1),
        "scale": table.scale,
    }


def _drag(d: Description, drag: HullDrag) -> dict:
    return vars(drag) | {
        "column": indices(d.columns, WAVE_FORCES),
        "flow_row": _positions(d.rows, flow_output_names(drag)[:1]),
    }


def _morison(d: Description, table: MorisonTable) -> dict:
    """Return the arrays for Morison's drag in the flow of the internal sea.

    "profile" is the wave velocity at the drag elements, and "exciting" the linearised drag that the
    wave loads contain. "drift" (the QTF) and "noise" (random loads) exclude the drag.
    """
    arrays = {
        "wavenumber": table.wavenumber,
        "profile": table.profile,
        "exciting": _wave_loads(table.exciting),
        "drift": table.drift + 0j,  # the runtime expects complex numbers
    }
    return arrays if table.noise is None else arrays | grouped("noise", _noise(d, table.noise))


def _drift(d: Description, drift: DriftForm) -> dict:
    return {
        "form": drift.form,
        "first_row": d.rows.index(drift.names[0]),
        "column": indices(d.columns, WAVE_FORCES),
    }


def _mooring(d: Description, table: MooringTable) -> dict:
    """Return the splines of the mooring loads, and the places of these loads in the state space.

    "first" and "step" are the start and the spacing of the splines' grid [m].
    """
    return {
        "table": with_bits(table.coefficients, _SPLINE_BITS),
        "lines": len(located_at(table.outputs, Location.FAIRLEAD)),
        "column": indices(d.columns, WAVE_FORCES),
        "row": indices(d.rows, table.outputs),
        "linear_row": indices(d.rows, table.linear_names),
        "first": table.first,
        "step": table.step,
    }


def _range(d: Description, limits: ValidRange) -> dict:
    """Return the limits of the valid range, and the places of the signals that they apply to."""
    _, *other_winds = WINDS
    return {name: np.minimum(limit, UNBOUNDED) for name, limit in vars(limits).items()} | {
        "row": d.rows.index(STATUS),
        "deviation": indices(d.rows, DEVIATIONS),
        "wind_column": _positions(d.columns, other_winds),
    }


def _line_drag(d: Description, points: Sequence[LineDrag]) -> dict:
    return {
        "row": indices(d.rows, (*points[0].outputs, *points[0].filtered_names)),
        "growth": np.transpose([point.growth for point in points]),
        "inverse_amplitude": np.transpose([1 / point.amplitude for point in points]),
    }


def _periodic(d: Description, table: PeriodicTable) -> dict:
    """Return the arrays of the loads that repeat with the rotor azimuth ψ.

    "column" holds the state-space input of each load. For each blade root moment, "blade" holds
    three outputs: the moment, and the two that are added to it times cos ψ and sin ψ.
    """
    return {
        "order": table.orders,
        "column": indices(d.columns, table.columns),
        "amplitude": table.amplitude + 0j,
        "speed": table.speed,
        "blade": [d.rows.index(name) for rows in table.blade for name in rows],
    }


def pack_arrays(token: str, arrays: Mapping[str, ArrayLike]) -> bytes:
    """Return the file of the model with this GUID or instantiation token.

    A complex array gets a last axis of real and imaginary parts. Single precision is kept, and all
    other numbers become doubles.

    Raises
    ------
    ModelError
        A number is not finite.
    """
    # The header holds the number of arrays and the token. Each array follows with its name, the
    # bytes per value, its shape padded to `RANK` axes, and its values, padded to eight bytes.
    parts = [struct.pack("<I48s", len(arrays), token.encode())]
    for name, values in arrays.items():
        array = np.asarray(values)
        if np.iscomplexobj(array):
            array = np.stack([array.real, array.imag], axis=-1)
        if not np.all(np.isfinite(array)):
            raise ModelError(f"the FMU's array {name} holds a number that is not finite")
        lengths = (*array.shape, *[1] * (RANK - array.ndim))
        width = 4 if array.dtype == np.float32 else 8
        parts += [struct.pack(f"<43sB{RANK}I", name.encode(), width, *lengths)]
        # All first bytes of the values come first, then all second ones, which compresses better.
        by_value = np.frombuffer(array.astype(f"<f{width}").tobytes(), np.uint8).reshape(-1, width)
        parts += [by_value.T.tobytes(), bytes(array.size * width % 8)]
    body = b"".join(parts)
    return MAGIC + struct.pack("<I", zlib.adler32(body)) + body
