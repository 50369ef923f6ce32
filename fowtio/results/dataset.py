"""The results of a study as labelled arrays in SI units."""

from __future__ import annotations

import datetime
import json
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from operator import attrgetter
from typing import NamedTuple

import numpy as np

from fowtio import __version__
from fowtio.alerts import Alert
from fowtio.analysis.model import Model
from fowtio.formats.results import variable
from fowtio.lazy import xr
from fowtio.report.provenance import Provenance
from fowtio.report.quantities import channel_label
from fowtio.report.serialise import plain
from fowtio.results.case_values import CaseValues
from fowtio.results.inputs import origin
from fowtio.results.point_result import PointResult
from fowtio_model.conventions import PLATFORM_DOFS, dof_unit
from fowtio_model.hydro.coefficients import infinite_added_mass, tabulated
from fowtio_model.loads.statistics import Statistics, stack
from fowtio_model.mooring.system import force_offset_curve
from fowtio_model.system.matrices import SystemMatrices

CONVENTIONS = (
    "SI units and radians; frequency is in Hz, and heading in degrees. Complex amplitudes X in "
    "Re{X e^(+i omega t)}; phase 0 is a crest at the origin. "
    "Origin on the tower axis at still water, x downwind, z up; wave heading is the direction of "
    "propagation, "
    "counter-clockwise from +x. Spectra are one-sided, per Hz. Channel names are those of "
    "OpenFAST; in SI units, "
    "so rotations in rad. The wind inputs are uncorrelated: each lacks the part that is coherent "
    "with those before it. Response spectra also contain finer turbulence and periodic loads."
)
_MATRIX = "SI (N, m, rad) of row and column"
_DOF, _CHANNEL = "unit of the dof", "unit of the channel"
_PER_HERTZ = 2 * np.pi  # from a spectrum per rad/s
_SPECTRUM = f"({_CHANNEL})2/Hz"
_STATISTICS = {  # description and unit
    "mean": ("mean", _CHANNEL),
    "std": ("standard deviation", _CHANNEL),
    "expected_maximum": ("expected maximum in statistics_duration", _CHANNEL),
    "expected_minimum": ("expected minimum in statistics_duration", _CHANNEL),
    "skewness": ("skewness", "1"),
    "kurtosis": ("excess kurtosis", "1"),
    "zero_crossing_period": ("mean zero-upcrossing period", "s"),
    "equivalent_range": ("damage-equivalent load (range at 1 Hz)", _CHANNEL),
    "wohler_exponent": ("Wohler exponent of the damage-equivalent load", "1"),
}


class _Inputs(NamedTuple):
    """The small arrays of `CaseSpectra`, which stay in memory for all load cases."""

    omega: np.ndarray
    heading: np.ndarray
    wave_spectrum: np.ndarray
    wind_spectrum: np.ndarray
    turbulence_spectra: np.ndarray


def study_dataset(
    model: Model,
    points: Sequence[PointResult],
    loads: Sequence[CaseValues],
    alerts: Sequence[Alert],
    provenance: Provenance,
    outline: bool = False,
) -> xr.Dataset:
    """Return the results of load cases with their operating points, hull and moorings.

    To the dimensions of `case_dataset` it adds operating_point, dof, mode, line and those of the
    hydrodynamic coefficients. See that function for `outline`.
    """
    operations = [point.operation for point in points]
    indices = [operations.index(item.case.operation) for item in loads]
    variables = {
        "case_operating_point": variable("case", indices, "index along operating_point"),
        **_points(points),
        **_hydro(model),
        **_moorings(model, points),
        **_line_tensions(loads),
    }
    alerts = [alert.with_texts(provenance.without_folders) for alert in alerts]
    now = datetime.datetime.now(datetime.UTC).isoformat(timespec="seconds")
    return (
        case_dataset(loads, outline=outline)
        .assign(variables)
        .set_coords("dof_unit")
        .assign_attrs(
            origin(model),
            history=f"{now} {provenance.command_line()}",
            provenance=provenance.json(),
            notes="\n".join(f"{alert.severity}: {alert}" for alert in alerts),
            alerts=json.dumps(plain(alerts)),
            gravity=model.gravity,
            water_density=model.density,
            water_depth=model.depth,
            reference_point=model.reference_point,
        )
    )


def case_dataset(loads: Sequence[CaseValues], *, outline: bool = False) -> xr.Dataset:
    """Return transfer functions, spectra and statistics over case, heading, frequency and channel.

    Where the frequency grids or headings differ, their coordinates have a row for each load
    case. A channel that a load case lacks is NaN. An `outline` lacks the values of the large
    variables, which `response_rows` gives for one load case after another.
    """
    if not loads:
        raise ValueError("no load case has a result; the alerts give the reasons")
    statistics = stack([item.statistics for item in loads])
    resultants = stack([item.resultants for item in loads])
    inputs = [_Inputs(*attrgetter(*_Inputs._fields)(item.spectral)) for item in loads]
    coordinates = _coordinates(loads, inputs, statistics) | {
        "resultant": variable("resultant", np.array(resultants.names, str)),
        "resultant_unit": variable("resultant", np.array(resultants.units, str)),
    }
    responses = _response_outline(xr.Dataset(coords=coordinates).sizes)
    variables = {**_load_cases(loads, inputs), **responses, **_statistics(statistics)}
    variables |= _statistics(resultants, "resultant")
    attributes = {
        "source": f"fowtio {__version__}",
        "conventions": CONVENTIONS,
        "settings": json.dumps(plain(loads[0].settings)),
        "statistics_duration": float(statistics.duration),
    }
    data = xr.Dataset(variables, coordinates, attributes)
    if outline:
        return data

    for name in responses:
        data.variables[name].values = data.variables[name].values.copy()
    for k, row in enumerate(response_rows(data, loads)):
        for name in responses:
            data.variables[name].values[k] = row.variables[name].values
    return data


def _coordinates(
    loads: Sequence[CaseValues], inputs: Sequence[_Inputs], channels: Statistics
) -> dict[str, xr.Variable]:
    """Return the coordinates of `case_dataset`, with frequencies in Hz and headings in degrees."""
    dims, omega = _axis("frequency", [item.omega for item in inputs])
    # Rounding lets a user select 30°, which does not survive the conversion to radians and back.
    headings = [np.degrees(item.heading).round(9) for item in inputs]
    return {
        "case": variable("case", [item.name for item in loads]),
        "frequency": variable(dims, omega / (2 * np.pi), "frequency", "Hz"),
        "heading": variable(*_axis("heading", headings), "direction of propagation", "deg"),
        "gradient": variable("gradient", ["vertical", "lateral"]),
        "motion": variable("motion", PLATFORM_DOFS),
        "motion_column": variable("motion_column", PLATFORM_DOFS),
        "channel": variable("channel", channels.names),
        "unit": variable("channel", channels.units),
        "channel_label": variable("channel", [channel_label(n) for n in channels.names]),
    }


def _axis(name: str, by_case: Sequence[np.ndarray]) -> tuple[str, np.ndarray]:
    """Return dimensions and values of a coordinate, with a row per load case if these differ."""
    rows = _padded(by_case)
    return (name, rows[0]) if np.all(rows == rows[0]) else (f"case {name}", rows)


def _load_cases(loads: Sequence[CaseValues], inputs: Sequence[_Inputs]) -> dict[str, xr.Variable]:
    """Return the variables with the conditions, input spectra and drag of each load case."""
    cases = [item.case for item in loads]

    def sea_variable(name: str, text: str, unit: str = "") -> xr.Variable:
        values = [getattr(case.sea, name) for case in cases]
        return variable("case", [np.nan if v is None else v for v in values], text, unit)

    kinds = ["regular" if case.sea.regular else case.sea.kind for case in cases]
    periods = [
        2 / sum(sea.band) if sea.band and sea.regular else sea.peak_period or np.nan
        for sea in (case.sea for case in cases)
    ]
    turbulence = [str(case.turbulence or "none") for case in cases]
    waves = _PER_HERTZ * _padded([e.wave_spectrum for e in inputs])
    wind = _PER_HERTZ * _padded([e.wind_spectrum for e in inputs])
    # The turbulence spectra are those of the lateral wind, and then of the wind gradients.
    lateral = _PER_HERTZ * _padded([e.turbulence_spectra[0] for e in inputs])
    gradients = _PER_HERTZ * _padded([e.turbulence_spectra[1:] for e in inputs])
    drag = [item.drag_damping for item in loads]
    iterations = [item.drag_iterations for item in loads]
    return {
        "case_wind_speed": variable(
            "case", [case.wind_speed for case in cases], "mean wind", "m/s"
        ),
        "case_turbulence": variable("case", turbulence, "turbulence class or intensity"),
        "sea_kind": variable("case", kinds, "wave spectrum, or regular wave"),
        "significant_height": sea_variable("significant_height", "significant wave height", "m"),
        "wave_peak_period": variable("case", periods, "peak period of the waves", "s"),
        "sea_heading": sea_variable("heading", "mean direction of wave propagation", "rad"),
        "wave_psd": variable(
            "case heading frequency", waves, "wave spectrum of each heading", "m2/Hz"
        ),
        "wind_psd": variable(
            "case frequency", wind, "spectrum of the rotor-effective wind speed", "(m/s)2/Hz"
        ),
        "lateral_psd": variable(
            "case frequency",
            lateral,
            "spectrum of the lateral wind speed over the rotor, without its coherent part",
            "(m/s)2/Hz",
        ),
        "gradient_psd": variable(
            "case gradient frequency",
            gradients,
            "spectra of the gradients of the wind, without their coherent parts",
            "(1/s)2/Hz",
        ),
        "drag_damping": variable("case motion motion_column", drag, "linearised drag", _MATRIX),
        "drag_iterations": variable("case", iterations, "drag iterations"),
    }


def response_rows(data: xr.Dataset, loads: Iterable[CaseValues]) -> Iterator[xr.Dataset]:
    """Yield the transfer functions and spectra of each load case, in the shape that `data` has.

    Channels, headings and frequencies that a load case lacks are NaN.
    """
    names = data["channel"].values.tolist()
    for item in loads:
        spectral = item.spectral
        arrays = {
            "rao": spectral.to_wave,
            "rao_wind": spectral.to_wind,
            "rao_lateral": spectral.to_lateral,
            "rao_gradient": spectral.to_gradients,
            "psd": _PER_HERTZ * spectral.total,
            "psd_waves": _PER_HERTZ * spectral.from_waves,
            "psd_wind": _PER_HERTZ * spectral.from_wind,
        }
        row = {}
        for name, values in arrays.items():
            whole = data.variables[name]
            padded = np.full(whole.shape[1:], np.nan, whole.dtype)
            values = _aligned(values, item.statistics.names, names)
            padded[tuple(map(slice, values.shape))] = values
            row[name] = xr.Variable(whole.dims[1:], padded, fastpath=True)
        yield xr.Dataset(row)


def _response_outline(sizes: Mapping[Hashable, int]) -> dict[str, xr.Variable]:
    """Return the variables of `response_rows` for all load cases, as NaN that takes no memory."""

    def unfilled(dims: str, kind: type, text: str, unit: str) -> xr.Variable:
        shape = [sizes[name] for name in dims.split()]
        return variable(dims, np.broadcast_to(kind(np.nan), shape), text, unit)

    inputs = (  # variable, extra dimension, description, unit
        ("rao", "heading", "a wave of unit amplitude", "m"),
        ("rao_wind", "", "the wind speed", "(m/s)"),
        ("rao_lateral", "", "the lateral wind speed", "(m/s)"),
        ("rao_gradient", "gradient", "a gradient of the wind", "(m/s/m)"),
    )
    transfers = {
        name: unfilled(
            f"case {dimension} frequency channel",
            complex,
            f"transfer function of each channel to {excitation}",
            f"{_CHANNEL} per {unit}",
        )
        for name, dimension, excitation, unit in inputs
    }
    dims = "case frequency channel"
    part = "part of the response spectrum that {} cause"
    return transfers | {
        "psd": unfilled(dims, float, "response spectrum", _SPECTRUM),
        "psd_waves": unfilled(dims, float, part.format("waves"), _SPECTRUM),
        "psd_wind": unfilled(dims, float, part.format("wind and rotation"), _SPECTRUM),
    }


def _statistics(statistics: Statistics, dim: str = "channel") -> dict[str, xr.Variable]:
    """Return a variable over load case and channel, or resultant, for each statistic and error."""
    prefix = "" if dim == "channel" else f"{dim}_"
    variables = {}
    for key, values in statistics.columns().items():
        name = key.removesuffix("_standard_error")
        text, unit = _STATISTICS[name]
        text = text if name == key else f"standard error of the {text}"
        variables[prefix + key] = variable(f"case {dim}", values, text, unit)
    return variables


def _points(points: Sequence[PointResult]) -> dict[str, xr.Variable]:
    """Return the equilibrium, matrices and natural modes of each operating point as variables.

    Modes and degrees of freedom that a point lacks are NaN.
    """
    mode_names = list(dict.fromkeys(name for point in points for name in point.modes.names))
    dofs = list(dict.fromkeys(dof for point in points for dof in point.matrix_dofs))
    matrix_dims, mode_dims = "operating_point dof dof_column", "operating_point mode"

    period, damping, shape = [], [], []
    for point in points:
        modes = point.modes
        with np.errstate(divide="ignore"):  # a motion without stiffness
            period.append(_aligned(2 * np.pi / modes.frequency, modes.names, mode_names))
        damping.append(_aligned(modes.damping_ratio, modes.names, mode_names))
        # The shapes (dofs, modes) are extended to all DOFs first, and then to all modes.
        by_dof = _aligned(modes.shape.T.astype(complex), point.dofs, dofs).T
        shape.append(_aligned(by_dof, modes.names, mode_names))

    offset = [_on_dofs(np.array([*p.mean_offset.values()]), p.dofs, dofs) for p in points]
    rotor_speeds = [p.rotor_speed for p in points]
    matrices = {
        name: variable(
            matrix_dims,
            [_on_dofs(p.matrices[name], p.matrix_dofs, dofs) for p in points],
            SystemMatrices.contents[name],
            _MATRIX,
        )
        for name in ("mass", "damping", "stiffness")
    }
    wind_speeds = [p.operation.wind_speed for p in points]
    return {
        "operating_point": variable("operating_point", wind_speeds, "mean wind", "m/s"),
        "dof": variable("dof", dofs),
        "dof_column": variable("dof_column", dofs),
        "dof_unit": variable("dof", [dof_unit(d) for d in dofs]),
        "mode": variable("mode", mode_names),
        "mean_offset": variable("operating_point dof", offset, "equilibrium without waves", _DOF),
        "rotor_speed": variable(
            "operating_point", rotor_speeds, "rotor speed of the linearisation", "rad/s"
        ),
        **matrices,
        "period": variable(mode_dims, period, "undamped natural period", "s"),
        "damping_ratio": variable(mode_dims, damping, "damping ratio without drag", "1"),
        "mode_shape": variable("operating_point dof mode", shape, "natural mode", _DOF),
    }


def _hydro(model: Model) -> dict[str, xr.Variable]:
    """Return the hydrodynamic coefficients as variables, on their own frequencies and headings."""
    hydro = tabulated(model.hydro)
    frequency, heading = "hydro_frequency", "hydro_heading"  # names of dimensions
    matrix_dims = "motion motion_column"
    omega_text = "angular frequency of the hydrodynamic coefficients"
    infinite = infinite_added_mass(hydro)
    damping = hydro.radiation_damping
    out = {
        frequency: variable(frequency, hydro.omega, omega_text, "rad/s"),
        "added_mass": variable(
            f"{frequency} {matrix_dims}", hydro.added_mass, "added mass", _MATRIX
        ),
        "radiation_damping": variable(
            f"{frequency} {matrix_dims}", damping, "radiation damping", _MATRIX
        ),
        "added_mass_infinite": variable(
            matrix_dims, infinite, "added mass at infinite frequency", _MATRIX
        ),
    }
    if hydro.hydrostatic_stiffness is not None:
        text = "stiffness of buoyancy, without weight"
        out["hydrostatic_stiffness"] = variable(
            matrix_dims, hydro.hydrostatic_stiffness, text, _MATRIX
        )
    if hydro.excitation is not None and hydro.heading is not None:
        text, dims = "wave heading of the excitation", f"{heading} {frequency} motion"
        out[heading] = variable(heading, hydro.heading, text, "rad")
        out["excitation"] = variable(dims, hydro.excitation, "wave excitation", "N/m, N m/m")
    return out


def _moorings(model: Model, points: Sequence[PointResult]) -> dict[str, xr.Variable]:
    """Return the static moorings at each operating point, and their force-offset curve along x."""
    system, states = model.mooring, [point.mooring for point in points if point.mooring]
    if system is None:
        return {}
    point_dim, line_dims = "operating_point", "operating_point line"
    shapes = [point.lines.position for point in points if point.lines]
    tensions = [point.lines.tension for point in points if point.lines]
    offset, force, offset_states = force_offset_curve(
        system, heading=0.0, mean_offsets=[s.offset for s in states]
    )
    out = {
        "line": variable("line", [str(n) for n in system.line_names], "mooring line"),
        "line_position": variable(
            f"{line_dims} line_node axis", shapes, "shape of the lines, x, y, z", "m"
        ),
        "line_tension": variable(
            f"{line_dims} line_node",
            tensions,
            "static tension along the lines, from their first ends",
            "N",
        ),
        "mooring_offset": variable("mooring_offset", offset, "platform moved along x", "m"),
        "mooring_offset_force": variable(
            "mooring_offset", force, "restoring force of the moorings", "N"
        ),
        "mooring_offset_tension": variable(
            "mooring_offset line",
            offset_states.fairlead_tension,
            "fairlead tension of the platform moved along x",
            "N",
        ),
    }
    for name, dims, text, unit in (
        (
            "fairlead_tension",
            line_dims,
            "static tension at end B, the fairlead of a whole line",
            "N",
        ),
        ("anchor_tension", line_dims, "static tension at end A, the anchor of a whole line", "N"),
        ("grounded_length", line_dims, "length on the seabed", "m"),
        ("tension_gradient", f"{line_dims} motion", "fairlead tension per motion", "N/m, N/rad"),
        ("mooring_force", f"{point_dim} motion", "force of the moorings", "N, N m"),
        ("mooring_stiffness", f"{point_dim} motion motion_column", "mooring stiffness", _MATRIX),
    ):
        attribute = name.removeprefix("mooring_")  # of `StaticMooring`
        values = [getattr(state, attribute) for state in states]
        out[name] = variable(dims, values, text, unit)
    return out


def _line_tensions(loads: Sequence[CaseValues]) -> dict[str, xr.Variable]:
    """Return the dataset variable with the standard deviation of the tension along each line.

    The result is empty unless every load case was solved with dynamic mooring lines.
    """
    deviation = [std for item in loads if (std := item.line_tension_std) is not None]
    if len(deviation) < len(loads):
        return {}
    text = "standard deviation of the tension along dynamic lines, from their first ends"
    return {"line_tension_std": variable("case line line_element", deviation, text, "N")}


def _padded(arrays: Sequence[np.ndarray]) -> np.ndarray:
    """Stack arrays of different shapes, padded with NaN."""
    shape = np.max([array.shape for array in arrays], axis=0)
    out = np.full((len(arrays), *shape), np.nan, dtype=arrays[0].dtype)
    for row, array in zip(out, arrays, strict=True):
        row[tuple(map(slice, array.shape))] = array
    return out


def _aligned(values: np.ndarray, old_names: Sequence[str], names: Sequence[str]) -> np.ndarray:
    """Change the last axis from its own names to others, with NaN for the added ones."""
    out = np.full((*values.shape[:-1], len(names)), np.nan, dtype=values.dtype)
    common = [k for k, name in enumerate(old_names) if name in names]
    out[..., [names.index(old_names[k]) for k in common]] = values[..., common]
    return out


def _on_dofs(values: np.ndarray, old_dofs: Sequence[str], dofs: Sequence[str]) -> np.ndarray:
    """Extend a vector or a square matrix to all degrees of freedom."""
    for _ in range(values.ndim):
        values = _aligned(values, old_dofs, dofs).T
    return values
