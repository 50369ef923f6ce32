"""The results of a study as labelled arrays in SI units."""

from __future__ import annotations

import datetime
import json
from collections.abc import Sequence
from typing import Any

import numpy as np

from fowtio import __version__
from fowtio.alerts import Alert
from fowtio.analysis.load_case_points import OperatingPoints
from fowtio.analysis.operating_point import OperatingPoint
from fowtio.analysis.results import LoadCaseResult
from fowtio.formats.results import StoredVariable
from fowtio.report.quantities import channel_label, display_unit
from fowtio.report.serialise import plain
from fowtio.results.inputs import origin, repeat_command
from model.conventions import PLATFORM_DOFS, dof_unit
from model.dynamics.excitation import WIND_INPUTS
from model.frequencies import integration_weights
from model.hydro.coefficients import infinite_added_mass, tabulated
from model.loads.channels import ChannelResponse
from model.loads.line_tension import tension_along
from model.loads.statistics import ESTIMATES, Statistics, stack
from model.mooring.system import force_offset_curve, line_profiles
from model.system.matrices import SystemMatrices
from model.system.response import Response

CONVENTIONS = (
    "SI units, radians, rad/s. Complex amplitudes X in Re{X e^(+i omega t)}; phase 0 is a crest "
    "at the origin. "
    "Origin on the tower axis at still water, x downwind, z up; wave heading is the direction of "
    "propagation, "
    "counter-clockwise from +x. Spectra are one-sided, per rad/s. Channel names are those of "
    "OpenFAST; in SI units, "
    "so rotations in rad. The wind inputs are uncorrelated: each lacks the part that is coherent "
    "with those before it. Response spectra also contain finer turbulence and periodic loads."
)
_MATRIX = "SI (N, m, rad) of row and column"
_DOF, _CHANNEL = "unit of the dof", "unit of the channel"
_SPECTRUM = f"({_CHANNEL})2/(rad/s)"


def attributes(
    assembly: OperatingPoints, loads: Sequence[LoadCaseResult], alerts: Sequence[Alert] = ()
) -> dict[str, Any]:
    """Return the global attributes of the results of a study.

    Returns
    -------
    dict
        Title, origin, conventions and site.
    """
    now = datetime.datetime.now(datetime.UTC).isoformat(timespec="seconds")
    return {
        **origin(assembly.model),
        "history": f"{now} {repeat_command(assembly)}",
        "notes": "\n".join(f"{a.severity}: {a}" for a in alerts),
        "gravity": assembly.model.gravity,
        "water_density": assembly.model.density,
        "water_depth": assembly.model.depth,
        **case_attributes(loads),
    }


def case_attributes(loads: Sequence[LoadCaseResult]) -> dict[str, Any]:
    """Return the global attributes of the results of load cases without their model."""
    return {
        "source": f"fowtio {__version__}",
        "conventions": CONVENTIONS,
        "coordinates": "omega dof_unit channel_unit channel_people_unit channel_label",
        "settings": json.dumps(plain(loads[0].settings)),
        "statistics_duration": float(loads[0].statistics.duration),
    }


def variables(
    assembly: OperatingPoints, loads: Sequence[LoadCaseResult]
) -> dict[str, StoredVariable]:
    """Return the results of a study as labelled arrays.

    Returns
    -------
    dict of str to Variable
        Dimensions: state, operating_point, frequency, heading (of a load case; not a number where
        it has fewer than others), dof, mode, channel, gradient, line, motion (the six of the
        platform), contribution, and those of the hydrodynamic coefficients.
    """
    points = [point.operation for point in assembly.points]
    own = [points.index(item.point.operation) for item in loads]
    return {
        **case_variables(loads, assembly.points),
        "state_operating_point": StoredVariable("state", own, "index along operating_point"),
        **_points(assembly),
        **_contributions(assembly),
        **_hydro(assembly),
        **_moorings(assembly),
        **_line_tensions(assembly, loads),
    }


def case_variables(
    loads: Sequence[LoadCaseResult], points: Sequence[OperatingPoint] = ()
) -> dict[str, StoredVariable]:
    """Return transfer functions, spectra and statistics of load cases as labelled arrays.

    Where the frequency grids differ, the coordinates `frequency` and `omega` have a row for each
    load case. A channel or degree of freedom that a load case lacks is NaN. The degrees of freedom
    are those of the `points`, by default those of the load cases.
    """
    if not loads:
        raise ValueError("no load case has a result; the alerts give the reasons")
    dofs = _dofs(points or [item.point for item in loads])
    found = stack([item.statistics for item in loads])
    return {
        **_coordinates(loads, dofs, found),
        **_load_cases(loads),
        **_transfers("dof", dofs, [(item.response, item.response.dofs) for item in loads]),
        **_transfers("channel", found.names, [(i.channels, i.channels.names) for i in loads]),
        **_spectra(loads, found.names),
        **_statistics(found),
    }


def _coordinates(
    loads: Sequence[LoadCaseResult], dofs: Sequence[str], channels: Statistics
) -> dict[str, StoredVariable]:
    grids = _padded([item.omega for item in loads])
    dims, omega = (
        ("frequency", grids[0]) if np.all(grids == grids[0]) else ("state frequency", grids)
    )
    return {
        "state": StoredVariable("state", [item.case.name for item in loads]),
        "frequency": StoredVariable(dims, omega / (2 * np.pi), "frequency", "Hz"),
        "omega": StoredVariable(dims, omega, "angular frequency", "rad/s"),
        "dof": StoredVariable("dof", dofs),
        "dof_column": StoredVariable("dof_column", dofs),
        "dof_unit": StoredVariable("dof", [dof_unit(d) for d in dofs]),
        "gradient": StoredVariable("gradient", ["vertical", "lateral"]),
        "motion": StoredVariable("motion", PLATFORM_DOFS),
        "motion_column": StoredVariable("motion_column", PLATFORM_DOFS),
        "channel": StoredVariable("channel", channels.names),
        "channel_unit": StoredVariable("channel", channels.units),
        "channel_people_unit": StoredVariable(
            "channel", [display_unit(u)[0] for u in channels.units]
        ),
        "channel_label": StoredVariable("channel", [channel_label(n) for n in channels.names]),
    }


def _load_cases(loads: Sequence[LoadCaseResult]) -> dict[str, StoredVariable]:
    cases, responses = [item.case for item in loads], [item.response for item in loads]
    drives = [r.excitation for r in responses]

    def sea(name: str, text: str, unit: str = "") -> StoredVariable:
        values = [getattr(s.sea, name) for s in cases]
        return StoredVariable("state", [np.nan if v is None else v for v in values], text, unit)

    turbulence = [str(s.turbulence or "none") for s in cases]
    headings = _padded([d.heading for d in drives])
    waves = _padded([d.wave_spectrum for d in drives])
    wind = _padded([d.wind_spectrum for d in drives])
    lateral = _padded([d.turbulence_spectra[0] for d in drives])
    gradients = _padded([d.turbulence_spectra[1 : WIND_INPUTS - 1] for d in drives])
    drag = [r.drag_damping for r in responses]
    return {
        "state_wind_speed": StoredVariable(
            "state", [s.wind_speed for s in cases], "mean wind", "m/s"
        ),
        "state_turbulence": StoredVariable("state", turbulence, "turbulence class or intensity"),
        "sea_kind": sea("kind", "wave spectrum"),
        "significant_height": sea("significant_height", "significant wave height", "m"),
        "wave_peak_period": sea("peak_period", "peak period of the waves", "s"),
        "sea_heading": sea("heading", "mean direction of wave propagation", "rad"),
        "wave_heading": StoredVariable(
            "state heading", headings, "direction of propagation", "rad"
        ),
        "wave_spectrum": StoredVariable(
            "state heading frequency", waves, "wave spectrum of each heading", "m2/(rad/s)"
        ),
        "wind_spectrum": StoredVariable(
            "state frequency", wind, "spectrum of the rotor-effective wind speed", "(m/s)2/(rad/s)"
        ),
        "lateral_spectrum": StoredVariable(
            "state frequency",
            lateral,
            "spectrum of the lateral wind speed over the rotor, without its coherent part",
            "(m/s)2/(rad/s)",
        ),
        "gradient_spectrum": StoredVariable(
            "state gradient frequency",
            gradients,
            "spectra of the gradients of the wind, without their coherent parts",
            "(1/s)2/(rad/s)",
        ),
        "drag_damping": StoredVariable(
            "state motion motion_column", drag, "linearised drag", _MATRIX
        ),
        "drag_iterations": StoredVariable(
            "state", [r.iterations for r in responses], "drag iterations"
        ),
    }


def _transfers(
    kind: str,
    names: Sequence[str],
    responses: Sequence[tuple[Response | ChannelResponse, Sequence[str]]],
) -> dict[str, StoredVariable]:
    """Return the transfer functions of degrees of freedom or channels, given with their names."""
    return {
        f"{kind}_{key}": StoredVariable(
            f"state {dimension} frequency {kind}",
            _padded([_aligned(getattr(response, key), own, names) for response, own in responses]),
            f"transfer function of each {kind} to {cause}",
            f"unit of the {kind} per {unit}",
        )
        for key, dimension, cause, unit in (
            ("to_wave", "heading", "a wave of unit amplitude", "m"),
            ("to_wind", "", "the wind speed", "(m/s)"),
            ("to_lateral", "", "the lateral wind speed", "(m/s)"),
            ("to_gradients", "gradient", "a gradient of the wind", "(m/s/m)"),
        )
    }


def _spectra(loads: Sequence[LoadCaseResult], names: Sequence[str]) -> dict[str, StoredVariable]:
    spectra = [
        _aligned(np.stack([i.spectra, *i.spectra_by_cause]), i.channels.names, names) for i in loads
    ]
    total, waves, wind = _padded(spectra).swapaxes(0, 1)
    peaks = [_aligned(item.peak_period, item.channels.names, names) for item in loads]
    dims, part = "state frequency channel", "part of the response spectrum that {} cause"
    return {
        "spectrum": StoredVariable(dims, total, "response spectrum", _SPECTRUM),
        "spectrum_waves": StoredVariable(dims, waves, part.format("waves"), _SPECTRUM),
        "spectrum_wind": StoredVariable(dims, wind, part.format("wind and rotation"), _SPECTRUM),
        "peak_period": StoredVariable("state channel", peaks, "period of the spectral peak", "s"),
    }


def _statistics(found: Statistics) -> dict[str, StoredVariable]:
    deviation = "expected maximum deviation {} the mean in statistics_duration"
    out = {
        name: StoredVariable(
            "state channel", np.full(found.mean.shape, getattr(found, name)), text, unit
        )
        for name, text, unit in (
            ("mean", "mean", _CHANNEL),
            ("std", "standard deviation", _CHANNEL),
            ("maximum", "expected maximum in statistics_duration", _CHANNEL),
            ("minimum", "expected minimum in statistics_duration", _CHANNEL),
            ("extreme", deviation.format("above"), _CHANNEL),
            ("extreme_below", deviation.format("below"), _CHANNEL),
            ("skewness", "skewness", "1"),
            ("kurtosis", "excess kurtosis", "1"),
            ("zero_crossing_period", "mean zero-upcrossing period", "s"),
            ("equivalent", "damage-equivalent load (range at 1 Hz)", _CHANNEL),
            ("exponent", "Wohler exponent of the damage-equivalent load", "1"),
        )
    }
    for k, name in enumerate(ESTIMATES):
        text, errors = f"standard error of the {out[name].long_name}", found.standard_error[..., k]
        out[f"{name}_standard_error"] = StoredVariable("state channel", errors, text, _CHANNEL)
    return out


def _points(assembly: OperatingPoints) -> dict[str, StoredVariable]:
    points, names, dofs = assembly.points, _modes(assembly), _dofs(assembly.points)
    square, by_mode = "operating_point dof dof_column", "operating_point mode"
    shape = np.full((len(points), len(dofs), len(names)), np.nan, dtype=complex)
    frequency, damping = np.full((2, len(points), len(names)), np.nan)
    for i, point in enumerate(points):
        at = [names.index(n) for n in point.modes.names]
        frequency[i, at] = point.modes.frequency
        damping[i, at] = point.modes.damping_ratio
        shape[i][:, at] = _aligned(point.modes.shape.T, point.system.dofs, dofs).T
    offset = [_on_dofs(np.array([*p.mean_offset.values()]), p.system.dofs, dofs) for p in points]
    speed = [p.turbine.rotor_speed for p in points]
    undamped = "undamped natural frequency"
    matrices = {
        name: StoredVariable(
            square,
            [_on_dofs(getattr(p.matrices, name), p.matrices.dofs, dofs) for p in points],
            SystemMatrices.contents[name],
            _MATRIX,
        )
        for name in ("mass", "damping", "stiffness")
    }
    speeds = [p.wind_speed for p in points]
    return {
        "operating_point": StoredVariable("operating_point", speeds, "mean wind", "m/s"),
        "mode": StoredVariable("mode", names),
        "mean_offset": StoredVariable(
            "operating_point dof", offset, "equilibrium without waves", _DOF
        ),
        "rotor_speed": StoredVariable(
            "operating_point", speed, "rotor speed of the linearisation", "rad/s"
        ),
        **matrices,
        "natural_frequency": StoredVariable(by_mode, frequency, undamped, "rad/s"),
        "damping_ratio": StoredVariable(by_mode, damping, "damping ratio without drag", "1"),
        "mode_shape": StoredVariable("operating_point dof mode", shape, "natural mode", _DOF),
    }


def _contributions(assembly: OperatingPoints) -> dict[str, StoredVariable]:
    """Return the parts of the equation of motion, zero where an operating point lacks one."""
    parts = [{p.name: p for p in point.matrices.parts} for point in assembly.points]
    names = list(dict.fromkeys(n for of_point in parts for n in of_point))
    sources = [[p[n].source if n in p else "" for n in names] for p in parts]
    line, dofs = "operating_point contribution dof", _dofs(assembly.points)
    out = {
        "contribution": StoredVariable("contribution", names),
        "contribution_source": StoredVariable("operating_point contribution", sources),
    }
    for key, dims, text, unit in (
        ("mass", f"{line} dof_column", "mass of each part", _MATRIX),
        ("damping", f"{line} dof_column", "damping of each part", _MATRIX),
        ("stiffness", f"{line} dof_column", "stiffness of each part", _MATRIX),
        ("force", line, "force of each part at its point", "N, N m"),
        ("point", line, "offset at which that force acts", _DOF),
    ):
        wide = [{n: _on_dofs(getattr(c, key), c.dofs, dofs) for n, c in p.items()} for p in parts]
        nothing = np.zeros_like(wide[0][names[0]])
        values = [[p.get(n, nothing) for n in names] for p in wide]
        out[f"contribution_{key}"] = StoredVariable(dims, values, text, unit)
    return out


def _hydro(assembly: OperatingPoints) -> dict[str, StoredVariable]:
    hydro = tabulated(assembly.model.hydro)
    frequency, heading, square = "hydro_frequency", "hydro_heading", "motion motion_column"
    omega_text = "angular frequency of the hydrodynamic coefficients"
    infinite = infinite_added_mass(hydro)
    damping = hydro.radiation_damping
    out = {
        frequency: StoredVariable(frequency, hydro.omega, omega_text, "rad/s"),
        "added_mass": StoredVariable(
            f"{frequency} {square}", hydro.added_mass, "added mass", _MATRIX
        ),
        "radiation_damping": StoredVariable(
            f"{frequency} {square}", damping, "radiation damping", _MATRIX
        ),
        "added_mass_infinite": StoredVariable(
            square, infinite, "added mass at infinite frequency", _MATRIX
        ),
    }
    if hydro.hydrostatic_stiffness is not None:
        text = "stiffness of buoyancy, without weight"
        out["hydrostatic_stiffness"] = StoredVariable(
            square, hydro.hydrostatic_stiffness, text, _MATRIX
        )
    if hydro.excitation is not None:
        text, dims = "wave heading of the excitation", f"{heading} {frequency} motion"
        out[heading] = StoredVariable(heading, hydro.heading, text, "rad")
        out["excitation"] = StoredVariable(dims, hydro.excitation, "wave excitation", "N/m, N m/m")
    return out


def _moorings(assembly: OperatingPoints) -> dict[str, StoredVariable]:
    system, states = assembly.model.mooring, assembly.mooring_states
    if system is None:
        return {}
    point, line = "operating_point", "operating_point line"
    profiles = [line_profiles(system, s) for s in states]
    shapes, tensions = ([profile[k] for profile in profiles] for k in (0, 1))
    offset, force, moved = force_offset_curve(system, 0.0, [s.offset for s in states])
    out = {
        "line": StoredVariable("line", [str(n) for n in system.line_names], "mooring line"),
        "line_position": StoredVariable(
            f"{line} line_node axis", shapes, "shape of the lines, x, y, z", "m"
        ),
        "line_tension": StoredVariable(
            f"{line} line_node",
            tensions,
            "static tension along the lines, from their first ends",
            "N",
        ),
        "mooring_offset": StoredVariable("mooring_offset", offset, "platform moved along x", "m"),
        "mooring_offset_force": StoredVariable(
            "mooring_offset", force, "restoring force of the moorings", "N"
        ),
        "mooring_offset_tension": StoredVariable(
            "mooring_offset line",
            moved.fairlead_tension,
            "fairlead tension of the platform moved along x",
            "N",
        ),
    }
    for key, name, dims, text, unit in (
        (
            "fairlead_tension",
            "",
            line,
            "static tension at end B, the fairlead of a whole line",
            "N",
        ),
        ("anchor_tension", "", line, "static tension at end A, the anchor of a whole line", "N"),
        ("grounded_length", "", line, "length on the seabed", "m"),
        ("tension_gradient", "", f"{line} motion", "fairlead tension per motion", "N/m, N/rad"),
        ("force", "mooring_", f"{point} motion", "force of the moorings", "N, N m"),
        ("stiffness", "mooring_", f"{point} motion motion_column", "mooring stiffness", _MATRIX),
    ):
        out[name + key] = StoredVariable(dims, [getattr(s, key) for s in states], text, unit)
    return out


def _line_tensions(
    assembly: OperatingPoints, loads: Sequence[LoadCaseResult]
) -> dict[str, StoredVariable]:
    """Return the deviation of the tension along dynamic lines."""
    if assembly.model.mooring is None or any(item.response.lines is None for item in loads):
        return {}
    deviation = []
    for item in loads:
        assert item.point.system.mooring is not None
        assert item.mooring is not None
        _, spectra = tension_along(item.point.system.mooring, item.mooring, item.response)
        deviation.append(np.sqrt(spectra @ integration_weights(item.omega)))
    text = "standard deviation of the tension along dynamic lines, from their first ends"
    return {"line_tension_std": StoredVariable("state line line_element", deviation, text, "N")}


def _padded(arrays: Sequence[np.ndarray]) -> np.ndarray:
    """Stack arrays of different shapes, padded with NaN."""
    shape = np.max([array.shape for array in arrays], axis=0)
    out = np.full((len(arrays), *shape), np.nan, dtype=arrays[0].dtype)
    for row, array in zip(out, arrays, strict=True):
        row[tuple(map(slice, array.shape))] = array
    return out


def _aligned(values: np.ndarray, own: Sequence[str], names: Sequence[str]) -> np.ndarray:
    """Change the last axis from its own names to others, with NaN for the added ones."""
    out = np.full((*values.shape[:-1], len(names)), np.nan, dtype=values.dtype)
    kept = [k for k, name in enumerate(own) if name in names]
    out[..., [names.index(own[k]) for k in kept]] = values[..., kept]
    return out


def _on_dofs(values: np.ndarray, own: Sequence[str], dofs: Sequence[str]) -> np.ndarray:
    """Extend a vector or a square matrix to all degrees of freedom."""
    for _ in range(values.ndim):
        values = _aligned(values, own, dofs).T
    return values


def _dofs(points: Sequence[OperatingPoint]) -> list[str]:
    return list(dict.fromkeys(dof for point in points for dof in point.matrices.dofs))


def _modes(assembly: OperatingPoints) -> list[str]:
    return list(dict.fromkeys(n for p in assembly.points for n in p.modes.names))
